//! The metadata of a task's state: each store's changelog position and the input offsets that the state includes.

use std::collections::BTreeMap;

use crate::spec::StoreId;

/// A store's changelog position.
///
/// Java stores only the offset (KIP-1035).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoreMetadata {
    /// The changelog's topic id, if the broker reported it. It detects a deleted and recreated topic.
    pub changelog_topic_id: Option<[u8; 16]>,
    /// The next offset to apply; all earlier records are in the store. After a restore, it is the consumer's position
    /// (at most the listed end offset). After a commit, it is 1 + the highest acknowledged offset of the epoch's
    /// changelog records.
    pub position: i64,
    /// Whether the last apply followed this task's exactly-once commit, whose transaction marker is at `position`.
    pub own_commit: bool,
    /// Wall-clock time of the last apply, milliseconds since the Unix epoch. An apply of the task counts for all its
    /// stores, because the task was the only writer of their changelogs then.
    pub applied_at_ms: i64,
}

impl StoreMetadata {
    /// Returns the first changelog offset that a store still needs. The marker of its own transaction is not needed.
    #[must_use]
    pub fn next_offset(&self) -> i64 {
        self.position + i64::from(self.own_commit)
    }
}

/// A store's position at the time of a snapshot.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StateMark {
    /// The store's name.
    pub store: String,
    /// The store's metadata.
    pub metadata: StoreMetadata,
}

/// The metadata that is written together with the frozen epoch's rows.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EpochMetadata {
    /// New metadata of the stores that have some; the others keep theirs.
    pub stores: Vec<(StoreId, StoreMetadata)>,
    /// New next offsets of the task's inputs, (topic, partition); the others keep theirs.
    pub input_offsets: Vec<((String, i32), i64)>,
    /// Operator times by name, in ms of event time. The authoritative values are in the offset-commit metadata.
    pub operator_times: Vec<(String, i64)>,
    /// Wall-clock time of the apply, milliseconds since the Unix epoch.
    pub now_ms: i64,
}

/// The metadata of an entire task.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct TaskMetadata {
    pub(crate) stores: Vec<Option<StoreMetadata>>,
    pub(crate) input_offsets: BTreeMap<(String, i32), i64>,
    pub(crate) operator_times: BTreeMap<String, i64>,
}

impl TaskMetadata {
    pub(crate) fn empty(stores: usize) -> Self {
        Self {
            stores: vec![None; stores],
            ..Self::default()
        }
    }

    /// Merges an epoch's metadata into this.
    pub(crate) fn merge(&mut self, epoch: &EpochMetadata) {
        for (id, metadata) in &epoch.stores {
            self.set_store(*id, Some(*metadata));
        }
        for metadata in self.stores.iter_mut().flatten() {
            metadata.applied_at_ms = metadata.applied_at_ms.max(epoch.now_ms);
        }
        for (partition, offset) in &epoch.input_offsets {
            match self.input_offsets.get_mut(partition) {
                Some(known) => *known = *offset,
                None => drop(self.input_offsets.insert(partition.clone(), *offset)),
            }
        }
        for (name, time_ms) in &epoch.operator_times {
            match self.operator_times.get_mut(name) {
                Some(known) => *known = *time_ms,
                None => drop(self.operator_times.insert(name.clone(), *time_ms)),
            }
        }
    }

    pub(crate) fn set_store(&mut self, id: StoreId, metadata: Option<StoreMetadata>) {
        if let Some(slot) = self.stores.get_mut(id.index()) {
            *slot = metadata;
        }
    }
}
