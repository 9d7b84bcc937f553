//! The requests that the checks need. The Kafka shell and the simulator implement them.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::codec::offset_copy::{short_id, topic_name};
use crate::fetch::FetchedRecord;
use crate::membership::codec::fetch::BatchHead;
use crate::membership::codec::probe::LogSlice;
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

    /// Returns the copy of an application, if its topic exists and may be described.
    ///
    /// # Errors
    /// Fails if the brokers do not respond.
    pub fn find(application_id: &str, logs: &mut dyn TransactionLogs) -> Result<Option<Self>, Missing> {
        let topic = topic_name(application_id);
        Ok(Self::among(&topic, &logs.topic_ids(&[&topic])?))
    }

    pub(super) fn among(topic: &str, ids: &TopicIds) -> Option<Self> {
        Some(LogCopy {
            at: TopicPartition::new(topic, 0),
            id: *ids.get(topic)?,
        })
    }
}

/// The [stored part](short_id) of each topic's id.
pub type TopicIds = BTreeMap<String, i64>;

/// The offsets of a group.
#[derive(Debug)]
pub struct GroupState {
    /// The committed ones.
    pub committed: Vec<GroupOffset>,
    /// The partitions with a pending offset. Kafka omits those that have no committed one yet.
    pub pending: Vec<TopicPartition>,
}

/// How a transaction is ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Its records become visible.
    Commit,
    /// Its records are discarded.
    Abort,
}

/// The reason why a request has no answer.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Missing {
    /// The topic or the records were deleted.
    #[error("it was deleted")]
    Deleted,
    /// A permission is missing, the brokers reject the request, or the response cannot be parsed.
    #[error("{0}")]
    Refused(String),
    /// The brokers do not offer a request that describes producers or transactions.
    #[error("{0}")]
    Unsupported(String),
    /// A later attempt may succeed.
    #[error("{0}")]
    Unavailable(String),
}

/// The reason why records cannot be sent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Blocked {
    /// A broker has not responded yet.
    #[error("{0}")]
    Waiting(String),
    /// An earlier transaction is open. It can be ended after this one is aborted.
    #[error("an earlier transaction is still open in {0}")]
    Open(TopicPartition),
    /// A transaction without records may be open, which only a new producer is sure to end.
    #[error("failed to end a transaction that has lost its marker: {0}")]
    Interrupted(Missing),
    /// An earlier transaction is open, and its outcome is unknown.
    #[error("{0}")]
    Unproven(String),
}

impl From<Missing> for Blocked {
    fn from(missing: Missing) -> Self {
        Blocked::Waiting(missing.to_string())
    }
}

/// Returns `None` for an answer that no later attempt would get.
pub(super) fn available<T>(answer: Result<T, Missing>) -> Result<Option<T>, Blocked> {
    match answer {
        Err(Missing::Unavailable(cause)) => Err(Blocked::Waiting(cause)),
        answer => Ok(answer.ok()),
    }
}

/// Returns whether the coordinator has written all markers of the producer's last transaction.
pub(super) fn is_finished(producer: &DescribedTransaction) -> bool {
    ["Empty", "CompleteCommit", "CompleteAbort"].contains(&&*producer.state)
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

    /// Returns a partition's log start offset.
    fn start_of(&mut self, at: &TopicPartition) -> Result<i64, Missing>;

    /// Returns a partition's high watermark.
    fn end_of(&mut self, at: &TopicPartition) -> Result<i64, Missing>;

    /// Returns whether these partitions are known to have never had a record.
    fn are_empty(&mut self, partitions: &[TopicPartition]) -> bool {
        partitions.iter().all(|at| matches!(self.end_of(at), Ok(0)))
    }

    /// Passes the records that are left of a range to `visit`. [`Reach::Stable`] omits the aborted ones.
    fn read(
        &mut self,
        at: &TopicPartition,
        range: Range<i64>,
        reach: Reach,
        visit: &mut dyn FnMut(&FetchedRecord<'_>),
    ) -> Result<(), Missing>;

    /// Returns the group's offsets.
    fn offsets(&mut self) -> Result<GroupState, Missing>;

    /// Returns those of these partitions that have a pending offset, even if it is their first.
    fn pending_among(&mut self, partitions: &[TopicPartition]) -> Result<Vec<TopicPartition>, Missing>;

    /// Returns the ids of those topics that exist and may be described.
    fn topic_ids(&mut self, topics: &[&str]) -> Result<TopicIds, Missing>;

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
        decision: Decision,
    ) -> Result<(), Missing>;

    /// Returns the time in milliseconds since the Unix epoch.
    fn now_ms(&self) -> i64;

    /// Waits between two requests.
    fn pause(&mut self, ms: u32);
}

pub(super) fn fetch_one(
    logs: &mut dyn TransactionLogs,
    at: &TopicPartition,
    offset: i64,
    reach: Reach,
) -> Result<LogSlice, Missing> {
    let answer = logs.fetch(&BTreeMap::from([(at.clone(), offset)]), reach).remove(at);
    answer.unwrap_or_else(|| Err(Missing::Unavailable(format!("no response for {at}"))))
}

/// Passes each batch that is left of a range to `visit`, with the slice that has it. A batch that is not visited is proven to be
/// deleted: the walk fails if the range is not readable to its end.
///
/// # Errors
/// Fails if a request fails.
pub fn walk(
    logs: &mut dyn TransactionLogs,
    at: &TopicPartition,
    mut range: Range<i64>,
    reach: Reach,
    mut visit: impl FnMut(&LogSlice, &BatchHead),
) -> Result<(), Missing> {
    while !range.is_empty() {
        let slice = match fetch_one(logs, at, range.start, reach) {
            Err(Missing::Deleted) => match logs.start_of(at)? {
                start if start > range.start => {
                    range.start = start;
                    continue;
                }
                _ => return Err(Missing::Deleted),
            },
            slice => slice?,
        };
        let Some(last) = slice.log.batches.last() else {
            let readable_end = match reach {
                Reach::Stable => slice.log.last_stable_offset,
                Reach::All => slice.log.high_watermark,
            };
            if readable_end < range.end {
                return Err(Missing::Unavailable(format!(
                    "{at} is readable only up to offset {readable_end}"
                )));
            }
            break;
        };
        for batch in slice.log.batches.iter().filter(|batch| batch.first_offset < range.end) {
            visit(&slice, batch);
        }
        range.start = last.last_offset.max(range.start) + 1;
    }
    Ok(())
}
