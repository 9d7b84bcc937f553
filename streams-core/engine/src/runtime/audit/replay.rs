//! Names the replay that a finding would cause, so that `allow.input.replay` accepts it and no later one.
//!
//! The offsets of a replay are missing or set manually, so they cannot show that an override was used before. Their copy and the
//! state directory do.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Audit, CallFailure, Finding, Logs, Verdict};
use crate::codec::AcceptedMarks;
use crate::config::NumberedLosses;
use crate::error::Error;
use crate::{TaskId, TopicPartition};

impl Audit<'_> {
    /// Returns whether the checks skip the findings that a replay resolves.
    pub(super) fn allows_replay(&self) -> bool {
        !self.settings.accepted.replays.0.is_empty()
    }

    /// Audits the rest if the setting names this replay. Otherwise returns the finding with the value that would.
    pub(super) fn accept_or_offer_replay(&self, mut finding: Finding, task: TaskId, logs: &mut dyn Logs) -> Verdict {
        let topics = self.replayed_topics(logs)?;
        if topics.is_empty() {
            return Ok(Some(finding));
        }
        let named = &self.settings.accepted.replays;
        if topics.iter().all(|(topic, used)| named.accepts(topic, *used)) {
            return self.examine(task, logs);
        }
        if let (Some(condition), Error::TaskCorrupted { reason, .. }) = (finding.replay_if, &mut *finding.error) {
            let entries = topics.iter().map(|(topic, used)| NumberedLosses::entry(topic, *used));
            let value = Vec::from_iter(entries).join(",");
            *reason = format!("{reason}. {condition}, start with `allow.input.replay={value}`");
        }
        Ok(Some(finding))
    }

    /// Returns the topics that may be read again, each with the number of its last accepted replay. Tasks that commit only remove
    /// topics from the result, so a value stays valid while the instances start one by one.
    fn replayed_topics(&self, logs: &mut dyn Logs) -> Result<BTreeMap<Arc<str>, i64>, CallFailure> {
        let doubtful = Vec::from_iter(self.inputs().into_iter().filter(|at| !self.offsets.is_live(at)));
        let (ranges, copies) = (logs.ranges(&doubtful)?, logs.saved_offsets()?);
        let (mut topics, mut set_by_hand) = (BTreeMap::new(), BTreeMap::new());
        for at in doubtful {
            let range = ranges.get(&at).cloned().unwrap_or_default();
            // The replay itself writes to repartition topics, so only a purge shows that one was read before.
            let may_be_read = if self.plan.reads_repartition(&at.topic) {
                range.start > 0
            } else {
                range.end > 0
            };
            let copy = copies.get(&at).filter(|saved| saved.processed_to() > 0);
            let by_copy = copy.map(|saved| AcceptedMarks::of(&saved.metadata()).replay);
            let used = by_copy.max(self.replay_by_history(&at));
            if may_be_read || used.is_some() {
                let known = topics.entry(at.topic).or_insert(0);
                *known = used.unwrap_or(0).max(*known);
            } else if self.offsets.has(&at) {
                set_by_hand.insert(at.topic, 0);
            }
        }
        // An upgrade also sets the offsets of new repartition topics, so these count only if nothing else explains the finding.
        Ok(if topics.is_empty() { set_by_hand } else { topics })
    }

    /// Returns this instance's last accepted replay of the topic, if the instance has seen the partition further on since.
    fn replay_by_history(&self, at: &TopicPartition) -> Option<i64> {
        let (history, topic) = self.history.zip(self.topics.get(&*at.topic))?;
        let offset = self.offsets.0.get(at).map(|committed| committed.offset);
        let was_further = history.offset(&at.topic, topic.id, at.partition) > offset;
        (was_further || history.knows_another(&at.topic, topic.id)).then(|| history.accepted_replay(&at.topic))
    }
}
