//! The jobs that the runtime passes to a restorer, and their results.

use std::collections::BTreeMap;

use streams_state::{StoreId, StoreMetadata, TaskState};

use super::{BufferedRows, SourceRows, StorePosition};
use crate::error::Error;
use crate::fetch::PartitionId;
use crate::{TaskId, TopicPartition};

/// A partition to be fetched from now on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The partition.
    pub topic_partition: TopicPartition,
    /// Where to start.
    pub start_offset: i64,
    /// The number that its records carry.
    pub id: PartitionId,
    /// The incarnation that its records carry.
    pub incarnation: u64,
}

/// One changelog partition to be replayed into a store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangelogRestore {
    /// The store.
    pub store: StoreId,
    /// The store's name.
    pub name: String,
    /// The changelog partition.
    pub topic_partition: TopicPartition,
    /// The first offset to read.
    pub from: i64,
    /// The consumer's position that ends the restore (never a record count, never an EOF).
    pub to: i64,
    /// Whether records at or beyond `to` must not be applied. In a source topic that serves as the changelog, those
    /// records have not been processed yet.
    pub exact_end: bool,
    /// Whether the store is cleared first, and marked as restoring until the restore completes.
    pub from_zero: bool,
    /// Whether this resumes an interrupted full restore, in which case the store is not cleared.
    pub resumed: bool,
    /// Whether the value is stored with the record's timestamp as a prefix.
    pub timestamped: bool,
    /// How a source topic's records are read as rows; `None` for an internal changelog, where every record is a row.
    pub rows: Option<SourceRows>,
    /// How entries of a suppress buffer are read; `None` for every other store.
    pub buffered: Option<BufferedRows>,
    /// The store's metadata after the restore; the final position is filled in.
    pub metadata: StoreMetadata,
    /// The value of `applied_at_ms` until the replay completes. An interrupted replay keeps the age of the state it
    /// started from, because compaction may remove tombstones that it has not read yet.
    pub meanwhile_ms: i64,
    /// The maximum age of state that can resume from this changelog
    /// ([`ChangelogFacts::oldest_state_ms`](streams_state::ChangelogFacts::oldest_state_ms)).
    pub oldest_state_ms: Option<i64>,
}

/// The restore of one task. The state moves to the restorer and is returned with the result.
pub struct RestoreJob {
    /// The task.
    pub task: TaskId,
    /// The lease: results of an older incarnation are not used.
    pub incarnation: u64,
    /// The task's state.
    pub state: TaskState,
    /// The changelogs to replay.
    pub changelogs: Vec<ChangelogRestore>,
    /// The job has no end: its changelogs are followed until the core stops waiting for it
    /// ([`waits_for_restore`](crate::runtime::StreamThreadCore::waits_for_restore)). [`ChangelogRestore::to`] is then
    /// how far a source topic may be applied at first, and the end of the other changelogs when they were listed.
    pub standby: bool,
    /// For a standby with windows, the task's inputs. Their committed metadata says which windows have expired.
    pub inputs: Vec<TopicPartition>,
}

impl std::fmt::Debug for RestoreJob {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RestoreJob")
            .field("task", &self.task)
            .field("changelogs", &self.changelogs)
            .finish_non_exhaustive()
    }
}

/// The end of a restore.
pub struct Restored {
    /// The task.
    pub task: TaskId,
    /// The lease it ran under.
    pub incarnation: u64,
    /// The task's state.
    pub state: TaskState,
    /// Records applied, per store.
    pub records: BTreeMap<String, u64>,
    /// The positions of a standby's stores; empty for a restore.
    pub stores: Vec<StorePosition>,
    /// Why it did not end well.
    pub failure: Option<RestoreFailure>,
}

/// The reason why a restore failed.
#[derive(Debug)]
pub enum RestoreFailure {
    /// A Kafka call failed. Its class determines whether it is retried.
    Call(CallFailure),
    /// State cannot be written or a row cannot be read, so the thread cannot continue.
    Fatal(Box<Error>),
}

impl From<CallFailure> for RestoreFailure {
    fn from(failure: CallFailure) -> Self {
        RestoreFailure::Call(failure)
    }
}

impl From<Box<Error>> for RestoreFailure {
    fn from(error: Box<Error>) -> Self {
        RestoreFailure::Fatal(error)
    }
}

/// The classification of a failed call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureClass {
    /// The call may be retried.
    Retriable,
    /// The transaction has to be aborted.
    Abortable,
    /// The commit was rejected because this member or its member epoch is stale.
    StaleMember,
    /// The producer must be destroyed; the outcome of its transaction is unknown.
    Fatal,
    /// Like `Fatal`: another producer has the same transactional id, or the transaction timed out.
    Fenced,
    /// The outcome is unknown: there was no response, or an ambiguous one. Only applies to non-transactional calls; the
    /// outcome of a transaction is never queried.
    Unknown,
    /// The failure is unrecoverable.
    Stop,
}

/// A call that failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallFailure {
    /// The classification.
    pub class: FailureClass,
    /// The client's error name.
    pub code: String,
    /// The client's error message.
    pub message: String,
}

/// The progress of a task's restore.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RestoreProgress {
    /// Changelog records applied so far.
    pub restored: u64,
    /// The offsets that remain to be read, including transaction markers.
    pub remaining: u64,
    /// The offsets read per second, over the last few seconds.
    pub per_second: u64,
    /// The estimated remaining time at the current rate, in milliseconds. `None` while there is no estimate.
    pub left_ms: Option<u64>,
    /// Whether the restore is waiting for another producer's open transaction, which the broker aborts at its timeout.
    pub waiting: bool,
    /// Whether the restore has been stalled for 15 minutes by another producer's hanging transaction.
    pub hanging: bool,
}

/// The reason why a standby task ended. Java: `StandbyUpdateListener.SuspendReason` (KIP-988).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SuspendReason {
    /// The task becomes active in this thread.
    Promoted,
    /// The standby task is assigned to another member, or closed.
    Migrated,
}

/// A standby that has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SuspendedStandby {
    /// The task.
    pub task: TaskId,
    /// How far its stores were.
    pub stores: Vec<StorePosition>,
    /// Why.
    pub reason: SuspendReason,
}

/// A position that has not moved for this long is investigated. It is the longest time that a broker keeps a
/// transaction open.
pub(crate) const HANGING_MS: i64 = 900_000;
