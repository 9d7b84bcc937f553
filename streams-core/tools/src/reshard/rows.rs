//! Routes each changelog record to its new partitions.

use std::borrow::Cow;
use std::collections::BTreeMap;

use streams_state::StoreKind;

use super::{Counts, ReshardBlocker};
use crate::TopicPartition;
use crate::codec::{SessionKey, Subscription, WindowKey};
use crate::fetch::FetchedRecord;
use crate::murmur2::partition_for_key;
use crate::stores::WindowEnds;
use crate::topology::{Placement, StoreDefinition};

/// A changelog and its successor.
#[derive(Clone)]
pub struct Move {
    /// The store.
    pub store: StoreDefinition,
    /// The old changelog.
    pub from: String,
    /// The new one.
    pub to: String,
    /// Their partitions.
    pub counts: Counts,
    /// The partition counts of a foreign-key join's response topic.
    pub(super) answers: Option<Counts>,
    /// For each operator that the store's final results wait for: up to which close time each old task has emitted.
    pub(super) emitted_ms: Vec<Vec<Option<i64>>>,
}

/// The destination of a record.
#[derive(Debug, PartialEq, Eq)]
pub struct Moved<'r> {
    /// The destination partitions.
    pub partitions: Vec<i32>,
    /// Its value there; `None` is a tombstone.
    pub value: Option<Cow<'r, [u8]>>,
    /// Set if the order across old partitions matters. Records must then be written in order of this time (ms since the
    /// Unix epoch), and in arrival order for equal times.
    pub order_ms: Option<i64>,
}

/// A router for one pass over a changelog, from its beginning.
pub struct Rows<'a> {
    of: &'a Move,
    windows: Option<WindowEnds>,
    /// The latest timestamp so far, by old partition.
    observed_ms: BTreeMap<i32, i64>,
}

impl Move {
    /// Starts a pass at the first record of each partition.
    #[must_use]
    pub fn rows(&self) -> Rows<'_> {
        Rows {
            of: self,
            windows: self.store.factory.serdes().and_then(|serdes| serdes.windows),
            observed_ms: BTreeMap::new(),
        }
    }

    /// Whether a window with this end may be unemitted in its old task, and would count as emitted in the new one.
    fn skips_final_result(&self, old: i32, new: i32, end_ms: i64) -> bool {
        self.emitted_ms.iter().any(|by_task| {
            let emitted = |task: i32| *by_task.get(usize::try_from(task).ok()?)?;
            let (own, latest) = (emitted(old), self.counts.parents_of(new).filter_map(emitted).max());
            own < latest && (own..=latest).contains(&Some(end_ms))
        })
    }
}

impl Rows<'_> {
    /// Routes the next record of an old partition.
    ///
    /// # Errors
    /// Fails if the record is not in its key's partition, or its final result would be lost.
    pub fn next<'r>(&mut self, at: &TopicPartition, record: &FetchedRecord<'r>) -> Result<Moved<'r>, ReshardBlocker> {
        let (counts, offset) = (self.of.counts, record.offset);
        let misplaced = || ReshardBlocker::MisplacedRow { at: at.clone(), offset };
        let (key, end_ms) = record
            .key
            .and_then(|key| self.without_window(key))
            .ok_or_else(misplaced)?;
        let mut moved = Moved {
            partitions: self.partitions(at.partition, key).ok_or_else(misplaced)?,
            value: record
                .value
                .map(|value| self.value(key, value).ok_or_else(misplaced))
                .transpose()?,
            order_ms: None,
        };
        if let (Some(end_ms), [new]) = (end_ms, &moved.partitions[..])
            && self.of.skips_final_result(at.partition, *new, end_ms)
        {
            let at = at.clone();
            return Err(ReshardBlocker::OpenWindow { at, offset, end_ms });
        }
        // A restore leaves out a version that is older than the history behind the latest one before it. It has to leave out
        // the same ones among other neighbours.
        if let StoreKind::Versioned {
            history_retention_ms, ..
        } = self.of.store.spec.kind
        {
            let observed_ms = self.observed_ms.entry(at.partition).or_default();
            *observed_ms = record.timestamp_ms.max(*observed_ms);
            if record.timestamp_ms.max(0) < observed_ms.saturating_sub(history_retention_ms) {
                moved.partitions.clear();
            }
            moved.order_ms = (counts.parents_of(0).count() > 1).then_some(*observed_ms);
        }
        Ok(moved)
    }

    /// The key of a row, and the end of its window.
    fn without_window<'k>(&self, key: &'k [u8]) -> Option<(&'k [u8], Option<i64>)> {
        match self.of.store.spec.kind {
            StoreKind::Window { .. } => WindowKey::from_changelog_key(key).map(|row| {
                (
                    row.key,
                    self.windows
                        .map(|ends| ends.window_of_key(row.key, row.start_ms).end_ms),
                )
            }),
            StoreKind::Session { .. } => SessionKey::from_changelog_key(key).map(|row| (row.key, Some(row.end_ms))),
            _ => Some((key, None)),
        }
    }

    fn partitions(&self, old: i32, key: &[u8]) -> Option<Vec<i32>> {
        let counts = self.of.counts;
        match &self.of.store.placement {
            _ if !counts.differ() => Some(vec![old]),
            Placement::Unknown => None,
            Placement::Everywhere => Some(counts.children_of(old).collect()),
            Placement::Key(part) | Placement::Subscription { foreign: part, .. } => {
                Some(vec![new_partition(part(key)?, old, counts)?])
            }
        }
    }

    fn value<'v>(&self, key: &[u8], value: &'v [u8]) -> Option<Cow<'v, [u8]>> {
        let answers = self.of.answers.filter(|counts| counts.differ());
        let (Placement::Subscription { primary, .. }, Some(counts)) = (&self.of.store.placement, answers) else {
            return Some(value.into());
        };
        let (mut subscription, mut bytes) = (Subscription::decode(value).ok()?, Vec::new());
        if let Some(partition) = &mut subscription.primary_partition {
            *partition = new_partition(primary(key)?, *partition, counts)?;
        }
        subscription.encode(&mut bytes);
        Some(bytes.into())
    }
}

/// Returns `None` if the key was not in its murmur2 partition, because its future records will not be either.
fn new_partition(key: &[u8], old: i32, counts: Counts) -> Option<i32> {
    (partition_for_key(key, counts.old) == old).then(|| partition_for_key(key, counts.new))
}
