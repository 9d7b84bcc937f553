//! The queue of planned steps, each of which becomes one effect.

use crate::TaskId;
use crate::fetch::PartitionId;

/// A planned step. Any other data that its effect needs is read from the core when the step runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    InitTransactions,
    /// Without transactions there is nothing to resolve, only a producer to create.
    OpenProducer,
    FetchCommitted,
    ResolveReset,
    ListChangelogs,
    Restore(TaskId),
    Assign(TaskId),
    Unassign,
    /// Fetches a partition of this task again from an earlier offset.
    Rewind(TaskId),
    Pause(Vec<PartitionId>),
    Resume(Vec<PartitionId>),
    Begin,
    Send,
    Flush,
    SendOffsets,
    Commit,
    Abort,
    /// Without transactions: the offsets of records that are processed.
    CommitOffsets,
    /// At most once: the offsets of records that are about to be processed.
    Claim,
    /// At most once: the operator clocks, before any output that depends on them is sent.
    ClaimClocks,
    /// Check whether a claim that got no response took effect.
    ReadBack,
    /// Join the group as a new member, which invalidates any requests that the old one sent.
    Rejoin,
    /// Without transactions: wait until sent records are delivered or abandoned before the log is read again.
    Settle,
    /// Continue at this time, or as soon as the group assigns a different member epoch.
    Wait {
        until_ms: i64,
        member_epoch: Option<i32>,
    },
    /// Continue when the group responds, or at this time.
    Hear {
        until_ms: i64,
        heard: u64,
    },
    RecreateProducer,
    Apply,
    /// Release the revoked tasks. Produces no effect.
    Release,
    Acknowledge,
    HeartbeatNow,
    Purge,
    ListEnds,
    /// Committed offsets of the source topics that are changelogs of standbys.
    StandbyOffsets,
    /// List the changelogs of the standbys that are about to start.
    StandbyChangelogs,
    /// Let the restorer follow a standby's changelogs.
    Follow(TaskId),
}

impl Step {
    /// Returns whether the step belongs to a commit.
    pub(super) fn is_of_commit(&self) -> bool {
        matches!(
            self,
            Step::Begin
                | Step::Send
                | Step::Flush
                | Step::SendOffsets
                | Step::Commit
                | Step::Apply
                | Step::CommitOffsets
        )
    }

    /// Returns whether the step belongs to task start-up, which is retried later instead of blocking commits.
    pub(super) fn is_start_up(&self) -> bool {
        matches!(self, Step::FetchCommitted | Step::ResolveReset | Step::ListChangelogs)
    }

    /// Returns whether the step concerns standbys, whose failures block nothing and are retried.
    pub(super) fn is_of_standbys(&self) -> bool {
        matches!(self, Step::StandbyOffsets | Step::StandbyChangelogs | Step::Follow(_))
    }

    /// Returns whether the step may be in flight while the next epoch is processed.
    pub(super) fn is_in_background(&self) -> bool {
        matches!(
            self,
            Step::Flush
                | Step::SendOffsets
                | Step::Commit
                | Step::CommitOffsets
                | Step::Claim
                | Step::ClaimClocks
                | Step::Settle
        )
    }
}
