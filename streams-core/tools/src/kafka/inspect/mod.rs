//! Requests the data for the reports of [`crate::inspect`] from the brokers.

mod cluster;
mod doctor;
mod drops;
mod error;
mod log_time;
pub(super) mod new_topics;
mod partitioning;
mod read;
pub(super) mod recovery;
mod replay;
mod transactions;
mod watermarks;

use std::collections::BTreeMap;

use super::admin::{Isolation, OffsetSpec};
use super::group::{batch_heads, describe_classic_group, describe_consumer_group, describe_group, offsets_so_far};
use super::upgrade::Clients;
use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::membership::codec::describe::DescribedGroup;
use crate::membership::codec::fetch::BatchKind;
use crate::membership::{GroupTopology, MembershipError};
use crate::upgrade::{outline, topics};

pub use crate::inspect::doctor::{Facts, Finding, Severity};
pub use crate::inspect::{
    ApplicationSummary, Audit, AuditReport, BlockingProducer, Effect, Explainer, GroupReport, IdCount, IdField,
    InputRecord, LagReport, LogEnds, MemberReport, PartitionLag, Permission, RecordState, TransactionReport,
};
pub use crate::metrics::DroppedRecords;
pub use crate::test_driver::LogRecord;
pub use doctor::DoctorOptions;
pub use error::InspectError;
pub use new_topics::{NewTopics, create_topics};
pub use read::{AuditedTopics, PartitionPart, ReadFrom, ReadPart, ReadRecord};
pub use recovery::examine_recovery;
pub use replay::ReplayInput;
pub use transactions::{AbortTarget, Aborted};
pub use watermarks::InputWatermark;

/// The timeout for reading batch headers, in milliseconds.
const HEADS_MS: u64 = 20_000;

/// A client that inspects an application and its topics from outside, using the application's settings. Only
/// [`abort`](Self::abort) changes anything.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::inspect::Inspector;
/// # fn run() -> Result<(), streams_core::kafka::inspect::InspectError> {
/// let inspector = Inspector::new(&StreamsConfig::new("billing", "localhost:9092"))?;
/// for partition in inspector.lag()?.partitions {
///     println!("{}-{} waits with {} records", partition.topic, partition.partition, partition.lag);
/// }
/// # Ok(()) }
/// ```
///
/// Java has `kafka-streams-groups.sh`, `kafka-transactions.sh` and `org.apache.kafka.clients.admin.Admin`.
pub struct Inspector {
    clients: Clients,
}

impl std::fmt::Debug for Inspector {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Inspector").finish_non_exhaustive()
    }
}

impl Inspector {
    /// Creates an inspector for the application with these settings. Sends no request yet.
    ///
    /// # Errors
    /// Fails if the client settings are invalid.
    pub fn new(config: &StreamsConfig) -> Result<Self, InspectError> {
        Ok(Inspector {
            clients: Clients::new(config, "inspect")?,
        })
    }

    /// Sets the request timeout in milliseconds. The default is the application's own.
    #[must_use]
    pub fn within_ms(mut self, timeout_ms: u64) -> Self {
        self.clients.timeout_ms = timeout_ms;
        self.clients.target.request_timeout_ms = timeout_ms;
        self
    }

    /// Returns the group's lag in all partitions that it reads.
    ///
    /// # Errors
    /// [`InspectError::NoGroup`]; also if a broker request fails.
    pub fn lag(&self) -> Result<LagReport, InspectError> {
        let application_id = &self.clients.target.group_id;
        // Read these first, so that they are not above the end offsets that are requested afterwards.
        let committed = offsets_so_far(&self.clients.target)?;
        let mut names: Vec<String> = match self.streams_group()? {
            Some(group) => sources(&group),
            None => committed.iter().map(|offset| offset.topic.clone()).collect(),
        };
        names.sort_unstable();
        names.dedup();
        if names.is_empty() {
            return Err(InspectError::NoGroup(application_id.clone()));
        }
        let partitions = self.clients.partitions_of(names.iter().map(String::as_str))?;
        let mut report = LagReport::of(application_id, &self.ends(&partitions)?, &committed);
        for partition in report.partitions.iter_mut().filter(|partition| partition.lag > 0) {
            let next = partition.committed.unwrap_or(0).max(partition.ends.start);
            let log = TopicPartition::new(&*partition.topic, partition.partition);
            batch_heads(&self.clients.target, &log, next, HEADS_MS, |batch| {
                // A batch that compaction has emptied has no time.
                let is_record = !matches!(batch.kind, BatchKind::Marker { .. }) && batch.timestamp_ms >= 0;
                if is_record {
                    partition.oldest_waiting_ms = Some(batch.timestamp_ms);
                }
                !is_record
            })?;
        }
        Ok(report)
    }

    /// Returns the group's members and their tasks.
    ///
    /// # Errors
    /// [`InspectError::NoGroup`]; also if a broker request fails.
    pub fn tasks(&self) -> Result<GroupReport, InspectError> {
        if let Some(group) = self.streams_group()? {
            let names = sources(&group);
            let mut partitions: BTreeMap<String, i32> = BTreeMap::new();
            for partition in self.clients.partitions_of(names.iter().map(String::as_str))? {
                *partitions.entry(partition.topic.to_string()).or_default() += 1;
            }
            return Ok(GroupReport::of_streams(&group, &partitions));
        }
        if let Some(group) = describe_consumer_group(&self.clients.target)? {
            return Ok(GroupReport::of_consumer(&group));
        }
        let group = describe_classic_group(&self.clients.target)?;
        match &*group.state {
            "Dead" => Err(InspectError::NoGroup(group.group_id)),
            _ => Ok(GroupReport::of_classic(&group)),
        }
    }

    /// Counts the committed records of a topic by reading it.
    pub fn count_records(&self, topic: &str) -> Result<u64, InspectError> {
        Ok(self.clients.unread(&[topic], &[])?.into_values().sum())
    }

    /// Describes the streams group. Returns `None` if the group has another type or does not exist.
    fn streams_group(&self) -> Result<Option<DescribedGroup>, InspectError> {
        match describe_group(&self.clients.target) {
            Ok(group) => Ok(Some(group)),
            Err(MembershipError::NotAStreamsGroup { .. } | MembershipError::StreamsGroupsUnsupported { .. }) => {
                Ok(None)
            }
            Err(error) => Err(error.into()),
        }
    }

    fn ends(&self, partitions: &[TopicPartition]) -> Result<Vec<(TopicPartition, LogEnds)>, InspectError> {
        let (admin, timeout_ms) = (&self.clients.admin, self.clients.timeout_ms);
        let list = |which, isolation| admin.list_offsets(partitions, which, isolation, timeout_ms);
        let starts = list(OffsetSpec::Earliest, Isolation::ReadUncommitted)?;
        let stable = list(OffsetSpec::Latest, Isolation::ReadCommitted)?;
        let ends = list(OffsetSpec::Latest, Isolation::ReadUncommitted)?;
        let all = starts.into_iter().zip(stable).zip(ends);
        let ends = all.map(|(((partition, start), (_, stable)), (_, end))| {
            let ends = LogEnds {
                start: start.offset,
                last_stable_offset: stable.offset,
                high_watermark: end.offset,
            };
            (partition, ends)
        });
        Ok(ends.collect())
    }
}

/// Returns the outline of the group's topology, which is empty while a source topic is missing.
fn outline_of(group: &DescribedGroup) -> Vec<String> {
    let topology = group.topology.as_ref().and_then(GroupTopology::from_described);
    topology.map(|topology| outline(&topology)).unwrap_or_default()
}

/// Returns the topics that a group reads, excluding its changelogs.
fn sources(group: &DescribedGroup) -> Vec<String> {
    let read: Vec<String> = outline_of(group)
        .into_iter()
        .filter(|line| {
            let kind = line.split(' ').nth(1);
            matches!(kind, Some("reads" | "repartition"))
        })
        .collect();
    topics(&read).into_iter().collect()
}
