//! The requests that saving and restoring need. The Kafka tools and the simulator implement them.

use std::collections::BTreeMap;
use std::ops::Range;

use super::Result;
use super::index::TopicSettings;
use crate::codec::SavedRecord;
use crate::fetch::FetchedRecord;
use crate::membership::codec::fetch::BatchHead;
use crate::runtime::Ranges;
use crate::runtime::commit_check::{Missing, Reach, Survey};
use crate::topology::TopologyLock;
use crate::{GroupOffset, TopicPartition};

pub(super) type Offsets = BTreeMap<TopicPartition, i64>;

/// Receives the records of a read.
pub type RecordVisitor<'v> = &'v mut dyn FnMut(&TopicPartition, &FetchedRecord<'_>) -> Result<()>;

/// A place in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edge {
    /// The log start offset.
    Start,
    /// The last stable offset.
    Stable,
    /// The high watermark.
    End,
    /// The first record with at least this timestamp, or the end.
    Time(i64),
}

/// A topic that exists.
#[derive(Clone, Debug, Default)]
pub struct ClusterTopic {
    /// All zeros if the brokers have no topic ids.
    pub id: [u8; 16],
    /// What a topic like it is created with.
    pub settings: TopicSettings,
    /// All its configs, including the brokers' defaults.
    pub configs: BTreeMap<String, String>,
}

impl ClusterTopic {
    fn config(&self, name: &str) -> &str {
        self.configs.get(name).map_or("", String::as_str)
    }

    /// Returns whether it is known to be the topic with this id.
    pub(super) fn has_id(&self, id: [u8; 16]) -> bool {
        self.id == id && id != [0; 16]
    }

    pub(super) fn compaction_lag_ms(&self) -> i64 {
        self.config("min.compaction.lag.ms").parse().unwrap_or(0)
    }

    pub(super) fn is_compacted(&self) -> bool {
        self.config("cleanup.policy").contains("compact")
    }

    pub(super) fn has_append_time(&self) -> bool {
        self.config("message.timestamp.type") == "LogAppendTime"
    }

    /// Returns the age at which records are deleted, if there is one.
    pub(super) fn retention_ms(&self) -> Option<i64> {
        let retention_ms: i64 = self.config("retention.ms").parse().ok()?;
        (retention_ms >= 0 && self.config("cleanup.policy").contains("delete")).then_some(retention_ms)
    }

    pub(super) fn tombstone_retention_ms(&self) -> i64 {
        match self.config("delete.retention.ms").parse() {
            Ok(..0) => i64::MAX,
            configured => configured.unwrap_or(0),
        }
    }
}

/// The application's group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterGroup {
    /// A description of each member.
    pub members: Vec<String>,
    /// Whether it is a streams group, which rejects any other topology.
    pub has_topology: bool,
    /// The committed offsets. Without members, none is pending.
    pub offsets: BTreeMap<TopicPartition, GroupOffset>,
}

/// The requests that change nothing.
#[allow(clippy::missing_errors_doc, reason = "every error is one of the Kafka client")]
pub trait SaveCluster {
    /// Returns those of these topics that exist.
    fn describe(&mut self, topics: &[&str]) -> Result<BTreeMap<String, ClusterTopic>>;

    /// Returns the application's group.
    fn group(&mut self) -> Result<ClusterGroup>;

    /// Returns an offset of each partition.
    fn list(&mut self, partitions: &[TopicPartition], edge: Edge) -> Result<Offsets>;

    /// Reads these ranges to their ends. [`Reach::Stable`] waits for open transactions, and omits aborted records.
    fn read(&mut self, ranges: &Ranges, reach: Reach, visit: RecordVisitor<'_>) -> Result<()>;

    /// Returns the batches that are left of a range.
    fn batches(&mut self, at: &TopicPartition, range: Range<i64>) -> std::result::Result<Vec<BatchHead>, Missing>;

    /// Probes the latest transactions. Returns `None` if the application has no manifests.
    fn survey(&mut self) -> std::result::Result<Option<Survey>, Missing>;

    /// Returns the time in milliseconds since the Unix epoch.
    fn now_ms(&self) -> i64;

    /// Waits between two requests.
    fn pause(&mut self, ms: u32);
}

/// The requests of a restore. Those for the group fail if it has members.
#[allow(clippy::missing_errors_doc, reason = "every error is one of the Kafka client")]
pub trait RestoreCluster: SaveCluster {
    /// Returns the reasons why the brokers would not create these topics.
    fn validate(&mut self, topics: &BTreeMap<String, TopicSettings>) -> Result<Vec<String>>;

    /// Creates an empty topic, in place of any with its name.
    fn recreate(&mut self, topic: &str, settings: &TopicSettings) -> Result<()>;

    /// Makes the brokers set the timestamps of a topic's new records.
    fn use_append_time(&mut self, topic: &str) -> Result<()>;

    /// Deletes a topic.
    fn delete(&mut self, topic: &str) -> Result<()>;

    /// Deletes the group with its offsets.
    fn delete_group(&mut self) -> Result<()>;

    /// Deletes the copy of the offsets, and leaves only this version in the topology history.
    fn restart_history(&mut self, deployed: Option<&TopologyLock>) -> Result<()>;

    /// Sends a record to its partition of a topic.
    fn append(&mut self, topic: &str, record: &SavedRecord<'_>) -> Result<()>;

    /// Waits until the brokers have acknowledged all records.
    fn flush(&mut self) -> Result<()>;

    /// Commits offsets, in this order.
    fn commit(&mut self, offsets: &[GroupOffset]) -> Result<()>;
}

pub(super) fn offset_in(offsets: &Offsets, at: &TopicPartition) -> i64 {
    offsets.get(at).copied().unwrap_or(0)
}

pub(super) fn list_one(cluster: &mut dyn SaveCluster, at: &TopicPartition, edge: Edge) -> Result<i64> {
    Ok(offset_in(&cluster.list(std::slice::from_ref(at), edge)?, at))
}

pub(super) fn partitions_of(topic: &str, count: i32) -> impl Iterator<Item = TopicPartition> {
    (0..count).map(move |partition| TopicPartition::new(topic, partition))
}

/// Counts the records that are left of these ranges.
pub(super) fn count(cluster: &mut dyn SaveCluster, ranges: &Ranges, reach: Reach) -> Result<i64> {
    let mut records = 0;
    cluster.read(ranges, reach, &mut |_, _| {
        records += 1;
        Ok(())
    })?;
    Ok(records)
}
