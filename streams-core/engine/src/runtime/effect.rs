//! Effects, which the core requests from its shell, and the outcomes that the shell returns.

use std::collections::BTreeMap;

use streams_state::ChangelogFacts;

use crate::fetch::PartitionId;
use crate::record::CommittedOffset;
pub use crate::restore::job::{
    Assignment, CallFailure, ChangelogRestore, FailureClass, RestoreFailure, RestoreJob, Restored,
};
use crate::{TaskId, TopicPartition};

/// The identity that fences a commit: the member id and epoch of the last membership event that the thread has applied.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct GroupIdentity {
    /// The member's id.
    pub member_id: String,
    /// The member's epoch (or generation).
    pub member_epoch: i32,
}

/// Where a partition without a committed offset starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResetTo {
    /// At the oldest record.
    Earliest,
    /// At the end.
    Latest,
    /// At the first record that is no older than this, or at the end if all are older.
    ByDuration(std::time::Duration),
}

impl ResetTo {
    /// Returns the offset lookup to make at `now_ms` (wall clock, milliseconds since the Unix epoch).
    pub(super) fn start_at(self, now_ms: i64) -> StartAt {
        match self {
            Self::Earliest => StartAt::Beginning,
            Self::Latest => StartAt::End,
            Self::ByDuration(duration) => {
                let back_ms = i64::try_from(duration.as_millis()).unwrap_or(i64::MAX);
                StartAt::Time(now_ms.saturating_sub(back_ms))
            }
        }
    }
}

/// A place in a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StartAt {
    /// The oldest record.
    Beginning,
    /// The log end offset.
    End,
    /// The first record with at least this timestamp (milliseconds since the Unix epoch); the end if there is none.
    Time(i64),
}

/// An action for the shell to execute. Effects run one at a time: the next is returned once the outcome is reported.
/// Only a restore runs concurrently with others; its result goes to
/// [`StreamThreadCore::on_restored`](super::StreamThreadCore::on_restored).
#[derive(Debug)]
#[allow(clippy::large_enum_variant, reason = "one at a time, and a restore owns its state")]
pub enum Effect {
    /// Resolve any transaction left by an earlier producer with this transactional id. Nothing is read until this
    /// returns.
    InitTransactions,
    /// Create a non-transactional producer, if there is none.
    OpenProducer,
    /// Read the group's committed offsets, waiting for pending transactions (require-stable).
    FetchCommitted {
        /// The partitions.
        partitions: Vec<TopicPartition>,
    },
    /// Find where partitions without a committed offset start.
    ResolveReset {
        /// The partitions and where they start.
        partitions: Vec<(TopicPartition, StartAt)>,
    },
    /// List the changelogs' starts and (uncommitted) ends, topic ids and policies.
    ListChangelogs {
        /// The partitions.
        partitions: Vec<TopicPartition>,
    },
    /// List the high watermarks of inputs that have been stalled for a long time.
    ListEnds {
        /// The partitions.
        partitions: Vec<TopicPartition>,
    },
    /// Start a restore without waiting for it.
    Restore(RestoreJob),
    /// Fetch these partitions too.
    Assign {
        /// The partitions.
        partitions: Vec<Assignment>,
    },
    /// Fetch these partitions no more.
    Unassign {
        /// The partitions.
        partitions: Vec<PartitionId>,
    },
    /// Stop fetching until resumed: their queues are full.
    Pause {
        /// The partitions.
        partitions: Vec<PartitionId>,
    },
    /// Resume fetching.
    Resume {
        /// The partitions.
        partitions: Vec<PartitionId>,
    },
    /// Begin a transaction.
    BeginTransaction,
    /// Hand every task's outbox to the producer ([`StreamThreadCore::outboxes`](super::StreamThreadCore::outboxes)).
    Send {
        /// The epoch that the delivery reports carry.
        epoch: u32,
    },
    /// Wait until every record of the epoch is acknowledged.
    Flush {
        /// The epoch.
        epoch: u32,
    },
    /// Add the offsets to the transaction.
    SendOffsets {
        /// The epoch.
        epoch: u32,
        /// The offsets.
        offsets: Vec<CommittedOffset>,
        /// The identity used to fence the commit.
        group: GroupIdentity,
    },
    /// Commit the transaction.
    CommitTransaction {
        /// The epoch.
        epoch: u32,
    },
    /// Abort the transaction.
    AbortTransaction,
    /// Without transactions: commit these offsets with this library's own OffsetCommit request, which carries the
    /// member's identity. All of them are committed when it succeeds.
    CommitOffsets {
        /// The offsets.
        offsets: Vec<CommittedOffset>,
        /// The identity used to fence the commit.
        group: GroupIdentity,
    },
    /// Leave the group and rejoin with a new member id, so that an in-flight request of the old member is rejected.
    /// [`on_lost`](super::StreamThreadCore::on_lost) follows.
    Rejoin,
    /// Destroy the producer; `InitTransactions` (with the same transactional id) or `OpenProducer` follows.
    RecreateProducer,
    /// Write the committed epoch into the stores ([`StreamThreadCore::apply`](super::StreamThreadCore::apply)).
    Apply {
        /// The epoch.
        epoch: u32,
    },
    /// Report to the group which tasks this thread now owns.
    Acknowledge {
        /// The active tasks.
        tasks: Vec<TaskId>,
        /// The standby tasks.
        standbys: Vec<TaskId>,
    },
    /// Send a heartbeat immediately to confirm that this membership is still valid.
    HeartbeatNow,
    /// Delete repartition records below offsets whose commit is known to have succeeded. Failures are only logged.
    Purge {
        /// The first offset to keep, per partition.
        before: Vec<(TopicPartition, i64)>,
    },
}

impl Effect {
    /// Returns the effect's name in logs.
    #[must_use]
    pub fn name(&self) -> &'static str {
        match self {
            Effect::InitTransactions => "init-transactions",
            Effect::OpenProducer => "open-producer",
            Effect::FetchCommitted { .. } => "fetch-committed",
            Effect::ResolveReset { .. } => "resolve-reset",
            Effect::ListChangelogs { .. } => "list-changelogs",
            Effect::ListEnds { .. } => "list-ends",
            Effect::Restore(_) => "restore",
            Effect::Assign { .. } => "assign",
            Effect::Unassign { .. } => "unassign",
            Effect::Pause { .. } => "pause",
            Effect::Resume { .. } => "resume",
            Effect::BeginTransaction => "begin",
            Effect::Send { .. } => "send",
            Effect::Flush { .. } => "flush",
            Effect::SendOffsets { .. } => "send-offsets",
            Effect::CommitTransaction { .. } => "commit",
            Effect::AbortTransaction => "abort",
            Effect::CommitOffsets { .. } => "commit-offsets",
            Effect::Rejoin => "rejoin",
            Effect::RecreateProducer => "recreate-producer",
            Effect::Apply { .. } => "apply",
            Effect::Acknowledge { .. } => "acknowledge",
            Effect::HeartbeatNow => "heartbeat",
            Effect::Purge { .. } => "purge",
        }
    }
}

/// Acknowledged changelog offsets of an epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reports {
    /// The highest acknowledged offset by slot.
    pub highest: BTreeMap<u32, i64>,
    /// Records acknowledged.
    pub acknowledged: u64,
    /// The size of their keys and values, for metrics only.
    pub bytes: u64,
    /// The number of partitions they were sent to, for metrics only.
    pub partitions: usize,
}

/// A record that was not delivered, outside of transactions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Undelivered {
    /// Where it was to go.
    pub topic_partition: TopicPartition,
    /// The client's error name.
    pub code: String,
    /// The client's error message.
    pub message: String,
    /// Whether a retry of the same record may succeed.
    pub retriable: bool,
    /// Whether it is a changelog record.
    pub changelog: bool,
    /// Whether it was rejected only because of another record in its batch.
    pub bystander: bool,
}

/// How an effect ended.
#[derive(Debug)]
pub enum Outcome {
    /// The effect succeeded.
    Done,
    /// The result of `FetchCommitted`: each offset with its metadata string, or `None` if nothing is committed.
    Committed(Vec<(TopicPartition, Option<(i64, String)>)>),
    /// The result of `ResolveReset`.
    Started(Vec<(TopicPartition, i64)>),
    /// The result of `ListChangelogs`.
    Changelogs(Vec<(TopicPartition, ChangelogFacts)>),
    /// The result of `ListEnds`.
    Ends(Vec<(TopicPartition, i64)>),
    /// The result of `Flush`.
    Flushed(Reports),
    /// The result of a non-transactional `Flush` that failed to deliver some records.
    PartlyFlushed {
        /// The acknowledged records.
        reports: Reports,
        /// At least one undelivered record of each kind (topic, error code, changelog or not).
        undelivered: Vec<Undelivered>,
        /// The total number of undelivered records.
        total: u64,
    },
    /// It failed.
    Failed(CallFailure),
}
