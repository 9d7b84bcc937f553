//! Adds the topics of pattern sources to a member's subscription. The coordinator expires the offsets of a topic to which no
//! member subscribes. The fingerprint does not cover these topics, so members that know different ones still share tasks.

use super::{ClassicMember, Phase};

/// The topics that match a topology's patterns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MatchedTopics {
    /// The number of changes. The stream thread may have seen topics that have changed back since.
    pub version: u64,
    /// Their names.
    pub names: Vec<String>,
}

#[derive(Debug, Default)]
pub(super) struct PatternSubscription {
    current: MatchedTopics,
    /// The version in the last join.
    joined: u64,
}

impl PatternSubscription {
    /// Returns the topics for a join.
    pub(super) fn join(&mut self, mut topics: Vec<String>) -> Vec<String> {
        self.joined = self.current.version;
        topics.extend_from_slice(&self.current.names);
        topics.sort_unstable();
        topics.dedup();
        topics
    }
}

/// Sets the matching topics, and starts a rebalance if they have changed since the last join.
pub fn set_matched_topics(member: &mut ClassicMember, topics: MatchedTopics, now_ms: i64) {
    if member.phase == Phase::Stable && topics.version != member.matched.joined {
        member.rebalance(now_ms);
    }
    member.matched.current = topics;
}
