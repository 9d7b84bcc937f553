//! Reads the group's committed offsets through the consumer, and bypasses it if it gets no response for too long.

mod audit_state;
mod auditor;
mod copy_topic;
mod inputs;
mod logs;
mod topic_ids;

pub(crate) use audit_state::SharedHistory;
pub(crate) use auditor::Auditor;
pub(crate) use inputs::{InputCheck, Start};

use crate::TopicPartition;
use crate::kafka::consumer::BatchConsumer;
use crate::kafka::errors::ClientError;
use crate::kafka::group::{GroupTarget, committed_offsets};
use crate::record::GroupOffset;

/// A partition with its committed offset and metadata.
type Committed = (TopicPartition, Option<(i64, String)>);

/// Reading committed offsets waits for pending transactions. Other tasks can commit between slices.
const SLICE_MS: u64 = 500;
/// The number of unanswered requests before a separate connection is used. After its coordinator stalls, librdkafka can
/// go minutes without a result, even though the coordinator responds to other clients.
const MAX_UNANSWERED: u32 = 10;
/// The timeout on that connection, in milliseconds.
const OWN_MS: u64 = 3_000;

/// Returns each of these partitions with its entry in a group's offsets.
pub(crate) fn offsets_of(partitions: &[TopicPartition], offsets: &[GroupOffset]) -> Vec<Committed> {
    let of = |at: &TopicPartition| {
        let mut offsets = offsets.iter();
        let offset = offsets.find(|offset| offset.topic == *at.topic && offset.partition == at.partition)?;
        Some((offset.offset, offset.metadata.clone()))
    };
    partitions.iter().map(|at| (at.clone(), of(at))).collect()
}

/// Reads the offsets that a group has committed.
pub(crate) struct CommittedReader {
    target: GroupTarget,
    unanswered: u32,
    /// Whether the last request on a separate connection has found pending offsets.
    is_long_pending: bool,
}

impl CommittedReader {
    pub(crate) fn new(mut target: GroupTarget) -> Self {
        target.request_timeout_ms = OWN_MS;
        CommittedReader {
            target,
            unanswered: 0,
            is_long_pending: false,
        }
    }

    pub(crate) fn target(&self) -> &GroupTarget {
        &self.target
    }

    /// Returns whether the reads since the last call have found offsets that stayed pending for several seconds.
    pub(crate) fn take_long_pending(&mut self) -> bool {
        std::mem::take(&mut self.is_long_pending)
    }

    /// Returns the stable committed offsets of these partitions.
    ///
    /// # Errors
    /// Fails if the offsets are unknown.
    pub(crate) fn read(
        &mut self,
        consumer: &BatchConsumer,
        partitions: &[TopicPartition],
    ) -> Result<Vec<Committed>, ClientError> {
        let error = match consumer.committed(partitions, SLICE_MS) {
            Ok(offsets) => {
                self.unanswered = 0;
                let owned = offsets.into_iter();
                return Ok(owned
                    .map(|(at, found)| (at, found.map(|c| (c.offset, c.metadata))))
                    .collect());
            }
            Err(error) => error,
        };
        if !error.kind.is_transient() {
            return Err(error);
        }
        self.unanswered += 1;
        if self.unanswered < MAX_UNANSWERED {
            return Err(error);
        }
        self.unanswered = 0;
        self.fetch_offsets(partitions).ok_or(error)
    }

    /// Returns `None` if the coordinator does not respond or a transaction is still open.
    fn fetch_offsets(&mut self, partitions: &[TopicPartition]) -> Option<Vec<Committed>> {
        match committed_offsets(&self.target, Some(partitions)) {
            Ok(found) if found.undecided.is_empty() => {
                tracing::info!(
                    "the consumer failed to fetch the committed offsets; fetched them over a separate connection"
                );
                Some(offsets_of(partitions, &found.offsets))
            }
            Ok(found) => {
                self.is_long_pending = true;
                tracing::debug!(
                    undecided = ?found.undecided,
                    "the committed offsets are pending in an open transaction"
                );
                None
            }
            Err(error) => {
                tracing::debug!(%error, "failed to fetch the committed offsets");
                None
            }
        }
    }
}
