//! Keeps a copy from replacing a later record with its key: in a table, or in a compacted topic.
//!
//! A task cannot always tell. A table may have no store or have deleted the key, and compaction and restores ignore routes.

use std::collections::{BTreeMap, BTreeSet};

use crate::TopicPartition;
use crate::dead_letters::{FailedRecord, RedriveObstacle, RedrivenCopy};
use crate::kafka::admin::OffsetSpec;
use crate::kafka::upgrade::{Clients, UpgradeError};

/// The last records of the keys that a redrive would send.
#[derive(Default)]
pub(super) struct LastRows {
    compacted: BTreeSet<String>,
    partitions: BTreeMap<TopicPartition, Rows>,
}

#[derive(Default)]
struct Rows {
    /// The offset of the first lost record.
    first_offset: Option<i64>,
    /// The offset and the value of the last record of each key.
    values: BTreeMap<Vec<u8>, (i64, Option<Vec<u8>>)>,
}

impl LastRows {
    /// Finds out which of the topics are compacted.
    pub(super) fn of(clients: &Clients, topics: &BTreeSet<String>) -> Result<Self, UpgradeError> {
        let (mut rows, topics) = (LastRows::default(), Vec::from_iter(topics.iter().map(String::as_str)));
        for (topic, settings) in clients.admin.describe_configs_of(&topics, clients.timeout_ms)? {
            let settings = settings.inspect_err(|error| {
                tracing::warn!(topic, %error, "cannot check whether the topic is compacted; if so, a redriven record replaces a later one with its key");
            });
            let policy = settings.ok().and_then(|mut it| it.remove("cleanup.policy")?.value);
            if policy.is_some_and(|it| it.contains("compact")) {
                rows.compacted.insert(topic);
            }
        }
        Ok(rows)
    }

    /// Returns why a copy must not be sent if its key has a later record.
    fn obstacle_for(&self, letter: &FailedRecord, copy: &RedrivenCopy) -> Option<RedriveObstacle> {
        if copy.is_row {
            return Some(RedriveObstacle::Outdated);
        }
        self.compacted
            .contains(&*letter.place.topic)
            .then_some(RedriveObstacle::NewerRow)
    }

    /// Adds a copy that would be sent.
    pub(super) fn add(&mut self, letter: &FailedRecord, copy: RedrivenCopy) {
        if let (Some(_), Some(key)) = (self.obstacle_for(letter, &copy), copy.key) {
            let rows = self.partitions.entry(letter.place.clone()).or_default();
            rows.first_offset = Some(rows.first_offset.unwrap_or(i64::MAX).min(letter.offset));
            rows.values.insert(key, (letter.offset, copy.value));
        }
    }

    /// Reads the last values of the added keys.
    pub(super) fn read(&mut self, clients: &Clients) -> Result<(), UpgradeError> {
        if self.partitions.is_empty() {
            return Ok(());
        }
        let partitions = Vec::from_iter(self.partitions.keys().cloned());
        let (mut starts, ends) = (
            clients.offsets(&partitions, OffsetSpec::Earliest)?,
            BTreeMap::from_iter(clients.offsets(&partitions, OffsetSpec::Latest)?),
        );
        for (at, start) in &mut starts {
            // An offset from before a move can be beyond the end.
            let first = self.partitions.get(at).and_then(|rows| rows.first_offset);
            *start = first
                .filter(|first| Some(first) < ends.get(at))
                .unwrap_or(0)
                .max(*start);
        }
        clients.read(&starts, |at, record| {
            let rows = self.partitions.get_mut(at).zip(record.key);
            if let Some(value) = rows.and_then(|(rows, key)| rows.values.get_mut(key)) {
                *value = (record.offset, record.value.map(<[u8]>::to_vec));
            }
            Ok(())
        })
    }

    /// Returns why a copy must not be sent, if its key now has another value.
    pub(super) fn check(&self, letter: &FailedRecord, copy: &RedrivenCopy) -> Option<RedriveObstacle> {
        let (offset, value) = self.partitions.get(&letter.place)?.values.get(copy.key.as_ref()?)?;
        // A handler can have changed the value of the lost record itself.
        self.obstacle_for(letter, copy)
            .filter(|_| *offset != letter.offset && *value != copy.value)
    }
}
