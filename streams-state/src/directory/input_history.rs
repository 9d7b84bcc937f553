//! The input offsets that this process has seen committed. They are the only evidence of an earlier run that an
//! application without stores leaves, once its group is deleted.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::StateDirectory;
use super::files::write_atomically;
use crate::error::StateError;

pub(super) const NAME: &str = "inputs.json";

/// Offsets that the group had committed at some time. The group may have advanced since.
///
/// ```
/// let mut history = streams_state::InputHistory::default();
/// history.record("usage", [1; 16], 0, 10);
/// assert_eq!(history.offset("usage", [1; 16], 0), Some(10));
/// assert_eq!(history.offset("usage", [2; 16], 0), None, "the topic was recreated");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct InputHistory {
    topics: BTreeMap<String, TopicHistory>,
    /// The number of each topic's last replay that this instance has been started to accept.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    replays: BTreeMap<String, i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct TopicHistory {
    id: String,
    offsets: BTreeMap<i32, i64>,
}

fn hex(topic_id: [u8; 16]) -> String {
    format!("{:032x}", u128::from_be_bytes(topic_id))
}

impl InputHistory {
    /// Records a committed offset, and returns whether the partition had none. Offset 0 is no evidence and removes the
    /// entry.
    pub fn record(&mut self, topic: &str, topic_id: [u8; 16], partition: i32, offset: i64) -> bool {
        let (known, id) = (self.topics.entry(topic.to_owned()).or_default(), hex(topic_id));
        if known.id != id {
            let offsets = BTreeMap::new();
            *known = TopicHistory { id, offsets };
        }
        if offset > 0 {
            return known.offsets.insert(partition, offset).is_none();
        }
        known.offsets.remove(&partition);
        false
    }

    /// Returns the recorded offset of a partition of the topic with this id.
    #[must_use]
    pub fn offset(&self, topic: &str, topic_id: [u8; 16], partition: i32) -> Option<i64> {
        let known = self.topics.get(topic).filter(|known| known.id == hex(topic_id))?;
        known.offsets.get(&partition).copied()
    }

    /// Returns whether offsets are recorded for a topic of this name with another id, which has been deleted since.
    #[must_use]
    pub fn knows_another(&self, topic: &str, topic_id: [u8; 16]) -> bool {
        let known = self.topics.get(topic);
        known.is_some_and(|known| known.id != hex(topic_id) && !known.offsets.is_empty())
    }

    /// Returns the number of the last accepted replay of a topic, or 0.
    #[must_use]
    pub fn accepted_replay(&self, topic: &str) -> i64 {
        self.replays.get(topic).copied().unwrap_or(0)
    }

    /// Records an accepted replay, and returns whether it is new. A new one removes all offsets, so that the offsets recorded
    /// afterwards are evidence of a later loss.
    pub fn accept_replay(&mut self, topic: &str, number: i64) -> bool {
        if number <= self.accepted_replay(topic) {
            return false;
        }
        self.replays.insert(topic.to_owned(), number);
        for known in self.topics.values_mut() {
            known.offsets.clear();
        }
        true
    }

    /// Returns the names of the recorded topics.
    pub fn topics(&self) -> impl Iterator<Item = &str> {
        self.topics.keys().map(String::as_str)
    }

    pub(super) fn store(&self, folder: &Path) -> Result<(), StateError> {
        write_atomically(folder, NAME, |_| Ok(serde_json::to_vec_pretty(self)?))
    }
}

impl StateDirectory {
    /// Returns the stored history. `None` means that an earlier run has left none that can be read, so what it
    /// committed is unknown. A new directory has an empty history.
    #[must_use]
    pub fn input_history(&self) -> Option<InputHistory> {
        serde_json::from_slice(&std::fs::read(self.folder.join(NAME)).ok()?).ok()
    }

    /// Replaces the stored history. Calls must not overlap.
    ///
    /// # Errors
    /// The file could not be written.
    pub fn store_input_history(&self, history: &InputHistory) -> Result<(), StateError> {
        history.store(&self.folder)
    }
}
