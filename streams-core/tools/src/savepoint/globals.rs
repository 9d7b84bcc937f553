//! Detects changes of a global table. A savepoint has a digest of its rows, which neither compaction nor a mirror changes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::cluster::{ClusterTopic, Edge, SaveCluster, offset_in, partitions_of};
use super::index::Index;
use super::table::Table;
use super::{Result, SavepointError};
use crate::fetch::FetchedRecord;
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;

/// A global table's topic, shortly before the savepoint.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct SavedGlobal {
    pub(super) topic: String,
    id: [u8; 16],
    digest: u64,
    /// By partition, for those that have records.
    ends: BTreeMap<i32, End>,
}

/// The highest offset and timestamp in a partition.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct End {
    offset: i64,
    timestamp_ms: i64,
}

pub(super) enum GlobalState {
    Unchanged,
    Changed,
    Unknown(String),
}

pub(super) fn save(cluster: &mut dyn SaveCluster, topic: &str) -> Result<SavedGlobal> {
    let (found, mut table, mut ends) = (describe(cluster, topic)?, Table::default(), BTreeMap::<_, End>::new());
    read(cluster, topic, &found, |partition, record| {
        table.update(record.key, record.value);
        let end = ends.entry(partition).or_default();
        (end.offset, end.timestamp_ms) = (record.offset, end.timestamp_ms.max(record.timestamp_ms));
    })?;
    Ok(SavedGlobal {
        topic: topic.to_owned(),
        id: found.id,
        digest: table.digest(),
        ends,
    })
}

/// Also finds a row that has changed and then changed back.
pub(super) fn compare(cluster: &mut dyn SaveCluster, topic: &str, index: &Index) -> Result<GlobalState> {
    let saved = index.globals.iter().find(|saved| saved.topic == topic);
    let (found, mut table, mut has_changed) = (describe(cluster, topic)?, Table::default(), false);
    let is_original = saved.is_some_and(|saved| found.has_id(saved.id));
    read(cluster, topic, &found, |partition, record| {
        let is_later = match saved.map(|saved| saved.ends.get(&partition)) {
            None => record.timestamp_ms > index.time_ms,
            Some(None) => true,
            Some(Some(end)) if is_original => record.offset > end.offset,
            Some(Some(end)) => record.timestamp_ms > end.timestamp_ms,
        };
        has_changed |= table.update(record.key, record.value) && is_later;
    })?;
    Ok(match saved {
        _ if has_changed => GlobalState::Changed,
        Some(saved) if saved.digest != table.digest() => GlobalState::Changed,
        Some(_) => GlobalState::Unchanged,
        None => GlobalState::Unknown("the savepoint has no digest of it, so only timestamps were checked".to_owned()),
    })
}

fn describe(cluster: &mut dyn SaveCluster, topic: &str) -> Result<ClusterTopic> {
    let found = cluster.describe(&[topic])?.remove(topic);
    found.ok_or_else(|| SavepointError::cluster("the topic does not exist"))
}

fn read(
    cluster: &mut dyn SaveCluster,
    topic: &str,
    found: &ClusterTopic,
    mut visit: impl FnMut(i32, &FetchedRecord<'_>),
) -> Result<()> {
    let partitions = Vec::from_iter(partitions_of(topic, found.settings.partitions));
    let (starts, mut ranges) = (cluster.list(&partitions, Edge::Start)?, Ranges::new());
    for (at, end) in cluster.list(&partitions, Edge::Stable)? {
        ranges.insert(at.clone(), offset_in(&starts, &at)..end);
    }
    cluster.read(&ranges, Reach::Stable, &mut |at, record| {
        visit(at.partition, record);
        Ok(())
    })
}
