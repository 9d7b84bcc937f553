//! Notices an input that was deleted and created again. librdkafka continues such a topic at the old position.
//!
//! The consumer fetches by topic id, so it must receive metadata before it reads the new topic. The ids are therefore compared
//! after each such response, before the next records are accepted.
//!
//! The brokers delete a topic's offsets with it, but a commit can be under way. So each offset has a mark with its topic's id,
//! which the engine never sees.

use std::collections::BTreeMap;

use streams_core_client::deadline::Deadline;

use super::logs::retry;
use crate::codec::CommitMetadata;
use crate::kafka::admin::AdminClient;
use crate::kafka::group::{GroupTarget, cluster_metadata};
use crate::kafka::mirrored::{TOPIC_MARK, topic_mark_prefix};
use crate::membership::MembershipError;
use crate::runtime::{CallFailure, CommittedOffset};

/// The longest time between two comparisons, in milliseconds. Brokers before Kafka 3.1 are fetched from by name.
const INTERVAL_MS: u64 = 30_000;
/// The timeout of a comparison, and the pause after one that has failed, in milliseconds. The thread waits for it.
const TIMEOUT_MS: u64 = 1_000;
const PAUSE_MS: u64 = 10_000;

type TopicId = [u8; 16];

/// The ids of the topics that a thread reads, except repartition topics.
pub(super) struct TopicIds {
    /// Empty if the brokers report none.
    pub(super) cluster_id: Option<String>,
    /// The topics that the tasks' offsets refer to.
    known: BTreeMap<String, TopicId>,
    /// The topics that have another id by now.
    changed: BTreeMap<String, TopicId>,
    /// The number of the consumer's metadata responses at the last comparison.
    responses: u64,
    due: Deadline,
    pause: Deadline,
}

impl TopicIds {
    pub(super) fn new() -> Self {
        TopicIds {
            cluster_id: None,
            known: BTreeMap::new(),
            changed: BTreeMap::new(),
            responses: 0,
            due: Deadline::after_ms(INTERVAL_MS),
            pause: Deadline::after_ms(0),
        }
    }

    pub(super) fn find_cluster(&mut self, target: &GroupTarget) -> Result<(), CallFailure> {
        if self.cluster_id.is_none() {
            self.cluster_id = Some(match cluster_metadata(target, &[], false) {
                Err(error @ MembershipError::Unreachable { .. }) => return Err(retry(error.to_string())),
                found => found.ok().and_then(|found| found.cluster_id).unwrap_or_default(),
            });
        }
        Ok(())
    }

    /// Takes the current id of a topic. Brokers without topic ids report zeros.
    pub(super) fn observe(&mut self, topic: &str, id: TopicId) {
        if id != [0; 16] && *self.known.entry(topic.to_owned()).or_insert(id) != id {
            self.changed.insert(topic.to_owned(), id);
        }
    }

    pub(super) fn retain(&mut self, is_read: impl Fn(&str) -> bool) {
        self.known.retain(|topic, _| is_read(topic));
        self.changed.retain(|topic, _| is_read(topic));
    }

    /// Compares the ids with the brokers', if that is due. `responses` counts the consumer's metadata responses.
    pub(super) fn compare(&mut self, admin: &AdminClient, responses: u64) {
        if (responses == self.responses && !self.due.has_passed()) || !self.pause.has_passed() {
            return;
        }
        let topics = Vec::from_iter(self.known.keys().map(String::as_str));
        match admin.describe_topics(&topics, TIMEOUT_MS) {
            Ok(described) => {
                (self.responses, self.due) = (responses, Deadline::after_ms(INTERVAL_MS));
                // The consumer reports a topic that is missing.
                for (topic, found) in described {
                    found.iter().for_each(|found| self.observe(&topic, found.topic_id));
                }
            }
            Err(error) => {
                tracing::debug!(%error, "failed to check the ids of the input topics");
                self.pause = Deadline::after_ms(PAUSE_MS);
            }
        }
    }

    /// Returns whether the tasks must restart before any other starts.
    pub(super) fn has_changed(&self) -> bool {
        !self.changed.is_empty()
    }

    /// Returns the recreated topics. The caller must restart the tasks.
    pub(super) fn take_changed(&mut self) -> BTreeMap<String, TopicId> {
        let changed = std::mem::take(&mut self.changed);
        self.known.extend(changed.clone());
        changed
    }

    /// Returns the start of the name that the marks of a topic have, and the whole name with its current id. A mirror of the
    /// cluster has other ids, so a mark applies only to the cluster in which it was made.
    fn mark_of(&self, topic: &str) -> Option<(String, String)> {
        let cluster_id = self.cluster_id.as_ref().filter(|id| !id.is_empty())?;
        let id = crate::codec::offset_copy::short_id(*self.known.get(topic)?);
        let prefix = topic_mark_prefix(cluster_id, topic);
        let name = format!("{prefix}{id:016x}");
        Some((prefix, name))
    }

    pub(super) fn mark(&self, offset: &mut CommittedOffset) {
        let marked = || {
            let (_, name) = self.mark_of(&offset.topic_partition.topic)?;
            let mut metadata = CommitMetadata::decode(&offset.metadata).ok()?;
            metadata.set_if_they_fit(&[(&name, offset.offset)]);
            metadata.encode().ok()
        };
        if let Some(metadata) = marked() {
            offset.metadata = metadata;
        }
    }

    /// Returns whether a committed offset belongs to a deleted topic. Java copies marks to later offsets, so a mark applies only
    /// to the offset that is its value.
    pub(super) fn is_stale(&self, topic: &str, offset: i64, metadata: &str) -> bool {
        let (Some((prefix, own)), Ok(metadata)) = (self.mark_of(topic), CommitMetadata::decode(metadata)) else {
            return false;
        };
        let marks = metadata.entries.iter().filter(|(_, value)| **value == offset);
        let marks = Vec::from_iter(marks.map(|(name, _)| &**name).filter(|name| name.starts_with(&prefix)));
        !marks.is_empty() && !marks.contains(&&*own)
    }
}

/// Restores the metadata that the engine has committed.
pub(super) fn remove_marks(text: &mut String) {
    let Ok(mut metadata) = CommitMetadata::decode(text) else {
        return;
    };
    let entries = metadata.entries.len();
    metadata.entries.retain(|name, _| !name.starts_with(TOPIC_MARK));
    if let Some(unmarked) = metadata.encode().ok().filter(|_| metadata.entries.len() < entries) {
        *text = unmarked;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(cluster_id: &str, id: u8) -> TopicIds {
        let mut ids = TopicIds::new();
        ids.cluster_id = Some(cluster_id.to_owned());
        for topic in ["in", "other"] {
            ids.observe(topic, [id; 16]);
        }
        ids
    }

    #[test]
    fn a_mark_applies_to_one_cluster_topic_and_offset() {
        let unmarked = "Av//////////";
        let mut offset = CommittedOffset {
            topic_partition: crate::TopicPartition::new("in", 0),
            offset: 5,
            leader_epoch: -1,
            metadata: unmarked.to_owned(),
        };
        ids("a", 1).mark(&mut offset);
        // The stored format: `topic:5fa0d143:0101010101010101` = 5.
        assert_eq!(
            offset.metadata,
            "Av//////////AAAAAQAAAB90b3BpYzo1ZmEwZDE0MzowMTAxMDEwMTAxMDEwMTAxAAAAAAAAAAU="
        );
        let is_stale = |ids: TopicIds, topic, at| ids.is_stale(topic, at, &offset.metadata);
        assert!(is_stale(ids("a", 2), "in", 5));
        assert!(!is_stale(ids("a", 1), "in", 5) && !is_stale(ids("a", 0), "in", 5));
        assert!(!is_stale(ids("mirror", 2), "in", 5));
        assert!(!is_stale(ids("a", 2), "other", 5) && !is_stale(ids("a", 2), "in", 6));
        remove_marks(&mut offset.metadata);
        assert_eq!(offset.metadata, unmarked);
    }
}
