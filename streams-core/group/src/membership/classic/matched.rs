//! Adds the topics of pattern sources to a member's subscription. The coordinator expires the offsets of a topic to which no
//! member subscribes. The fingerprint does not cover these topics, so members that know different ones still share tasks.

use super::ClassicMember;

#[derive(Debug, Default)]
pub(super) struct MatchedTopics {
    /// `None` if the topology has no pattern.
    current: Option<Vec<String>>,
    /// Those in the last join.
    subscribed: Option<Vec<String>>,
}

impl MatchedTopics {
    /// Returns the topics for a join.
    pub(super) fn subscribe(&mut self, named: Vec<String>) -> Vec<String> {
        self.subscribed.clone_from(&self.current);
        let mut topics = Vec::from_iter(self.current.iter().flatten().cloned().chain(named));
        topics.sort_unstable();
        topics.dedup();
        topics
    }

    pub(super) fn has_patterns(&self) -> bool {
        self.current.is_some()
    }

    pub(super) fn have_changed(&self) -> bool {
        self.subscribed != self.current
    }
}

/// Sets the topics that match the patterns. A leader rejoins if it has subscribed to others.
pub fn set_matched_topics(member: &mut ClassicMember, topics: Option<Vec<String>>) {
    member.matched.current = topics;
}
