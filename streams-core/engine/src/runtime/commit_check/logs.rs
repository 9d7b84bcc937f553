//! The requests that the checks need. The Kafka shell and the simulator implement them.

use std::collections::BTreeMap;
use std::ops::Range;

use streams_core_group::__private::LogSlice;
use streams_core_record::__private::Manifest;

use crate::codec::offset_copy::{short_id, topic_name};
use crate::membership::codec::transactions::{ActiveProducer, DescribedTransaction};
use crate::{GroupOffset, TopicPartition};

/// The partition with the copy of the offsets and the manifests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogCopy {
    /// The partition.
    pub at: TopicPartition,
    /// The stored part of its topic's id.
    pub id: i64,
}

impl LogCopy {
    /// Returns the copy of an application, whose topic has this id.
    #[must_use]
    pub fn new(application_id: &str, topic_id: [u8; 16]) -> Self {
        LogCopy {
            at: TopicPartition::new(topic_name(application_id), 0),
            id: short_id(topic_id),
        }
    }
}

/// The reason why a request has no answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Missing {
    /// The topic or the records were deleted.
    #[error("it was deleted")]
    Deleted,
    /// A permission is missing, or the brokers do not support the request.
    #[error("{0}")]
    Refused(String),
    /// A later attempt may succeed.
    #[error("{0}")]
    Unavailable(String),
}

/// What a fetch returns. Either has at least one batch if there is any.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// A few kilobytes below the last stable offset, with the aborted transactions.
    Stable,
    /// A larger part of the log, up to the high watermark.
    All,
}

/// An answer for each partition of a request.
pub(super) type Answers<T> = BTreeMap<TopicPartition, Result<T, Missing>>;

/// What the brokers know about transactions.
#[allow(clippy::missing_errors_doc, reason = "`Missing` describes them")]
pub trait TransactionLogs {
    /// Returns the batch headers of each partition from its offset on.
    fn fetch(&mut self, from: &BTreeMap<TopicPartition, i64>, reach: Reach) -> Answers<LogSlice>;

    /// Returns a partition's high watermark.
    fn end_of(&mut self, at: &TopicPartition) -> Result<i64, Missing>;

    /// Returns whether these partitions are known to have never had a record.
    fn are_empty(&mut self, partitions: &[TopicPartition]) -> bool {
        partitions.iter().all(|at| matches!(self.end_of(at), Ok(0)))
    }

    /// Returns the manifests in this part of the copy, committed or not.
    fn manifests(&mut self, at: &TopicPartition, range: Range<i64>) -> Result<Vec<Manifest>, Missing>;

    /// Returns the group's offsets, and the partitions with a pending offset.
    fn offsets(&mut self) -> Result<(Vec<GroupOffset>, Vec<TopicPartition>), Missing>;

    /// Returns the partitions of those topics that exist.
    fn partitions(&mut self, topics: &[&str]) -> Result<Vec<TopicPartition>, Missing>;

    /// Returns the producers that each partition knows.
    fn producers(&mut self, partitions: &[TopicPartition]) -> Answers<Vec<ActiveProducer>>;

    /// Returns what the coordinator knows about a transactional id.
    fn describe(&mut self, transactional_id: &str) -> Result<DescribedTransaction, Missing>;

    /// Runs a transaction without records as that producer, over these partitions or, if there are none, the group's offsets.
    fn write_markers(
        &mut self,
        producer: &DescribedTransaction,
        partitions: &[TopicPartition],
        commits: bool,
    ) -> Result<(), Missing>;
}
