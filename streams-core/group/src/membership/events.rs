//! The protocol-independent messages between a stream thread and its group membership.

use std::collections::VecDeque;
use std::fmt;

use super::MembershipError;
use super::codec::structs::{EndpointPartitions, WireStatus};
use crate::record::TaskId;

/// The identity that a commit carries. A commit uses the pair of the last event that the stream thread has applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberEpoch {
    /// Member id.
    pub member_id: String,
    /// Member epoch (generation under the classic protocol).
    pub epoch: i32,
}

/// An event from the group for a stream thread. Events are ordered, and each is applied completely before the next.
#[derive(Clone, Debug)]
pub enum MembershipEvent {
    /// The full assignment, not a delta. The thread must stop, commit and release owned tasks that are not listed, then
    /// acknowledge with [`MembershipCommand::Owned`] and this `assignment` number. If several are queued, only the
    /// latest needs to be applied.
    Assigned {
        /// The assignment's number, which increases with every `Assigned` and `Lost`.
        assignment: u64,
        /// The identity for subsequent commits. While tasks are being revoked, the epoch is still the old one.
        member: MemberEpoch,
        /// Active tasks, sorted.
        active: Vec<TaskId>,
        /// Standby and warm-up tasks, sorted.
        standby: Vec<TaskId>,
        /// Whether the tasks may run; `false` while source topics are missing or the topology is not valid yet. An
        /// assignment that is not ready must still be acknowledged.
        ready: bool,
        /// Statuses of the group.
        status: Vec<Status>,
    },
    /// The group is rebalancing and its epoch is about to change (classic groups). The thread keeps processing, but
    /// starts no commit until the next event with an epoch. Once no commit is in flight, it acknowledges with
    /// [`MembershipCommand::Owned`] and this `assignment` number. The group waits only briefly: a commit that arrives
    /// in the new epoch is rejected, and its records are processed again.
    Rebalancing {
        /// Number; see `Assigned`.
        assignment: u64,
    },
    /// The epoch changed and the tasks did not.
    Epoch {
        /// Identity for commits from now on.
        member: MemberEpoch,
    },
    /// Statuses changed and the tasks did not.
    Status {
        /// As in `Assigned`.
        ready: bool,
        /// All current statuses.
        status: Vec<Status>,
    },
    /// Which partitions the group's query endpoints have (`application.server`); replaces the last such map.
    Endpoints {
        /// The entries. Members of one process repeat its endpoint, and their entries must be merged.
        endpoints: Vec<EndpointPartitions>,
    },
    /// Every task is lost and must be closed without a commit. The member rejoins automatically, unless the reason says
    /// otherwise. A commit that was started before this event must not be sent.
    Lost {
        /// Number; see `Assigned`.
        assignment: u64,
        /// The reason.
        reason: LostReason,
    },
    /// The coordinator rejected a request or is unreachable. The member keeps its tasks and retries.
    Refused {
        /// The error and its remedy.
        error: MembershipError,
    },
    /// The membership has ended and every task is lost. No event follows.
    Fatal {
        /// The error and its remedy.
        error: MembershipError,
    },
    /// The member has left, as commanded. No event follows.
    Left,
}

/// Returns whether `events` contains a loss, and drops the assignments before it. A loss must not wait behind events
/// that the stream thread cannot apply yet.
///
/// ```
/// use std::collections::VecDeque;
/// use streams_core::membership::{LostReason, MembershipEvent, overtaken_by_loss};
/// let status = || MembershipEvent::Status { ready: true, status: Vec::new() };
/// let mut events = VecDeque::from([status(), status()]);
/// assert!(!overtaken_by_loss(&mut events) && events.len() == 2);
/// events.push_back(MembershipEvent::Lost { assignment: 3, reason: LostReason::Fenced });
/// events.push_back(status());
/// assert!(overtaken_by_loss(&mut events));
/// assert!(matches!(events.pop_front(), Some(MembershipEvent::Lost { .. })) && events.len() == 1);
/// ```
pub fn overtaken_by_loss(events: &mut VecDeque<MembershipEvent>) -> bool {
    let is_loss = |event: &MembershipEvent| matches!(event, MembershipEvent::Lost { .. });
    let Some(loss) = events.iter().rposition(is_loss) else {
        return false;
    };
    let mut at = 0;
    events.retain(|event| {
        at += 1;
        let is_given = matches!(
            event,
            MembershipEvent::Assigned { .. }
                | MembershipEvent::Rebalancing { .. }
                | MembershipEvent::Epoch { .. }
                | MembershipEvent::Status { .. }
        );
        at > loss || !is_given
    });
    true
}

/// Why tasks are lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum LostReason {
    /// The coordinator no longer knows the member or its epoch, because its session timed out or it did not release
    /// revoked tasks in time.
    Fenced,
    /// The group was deleted.
    GroupDeleted,
    /// The stream thread did not poll within `max.poll.interval.ms`. The member rejoins when the thread polls again.
    PollIntervalExceeded,
    /// The coordinator's state could not be determined after a response was lost.
    OutOfStep,
    /// The stream thread requested a new member, because a claim of this one may still be in flight.
    ClaimInDoubt,
}

impl fmt::Display for LostReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Fenced => "the coordinator has removed this member",
            Self::GroupDeleted => "the group was deleted",
            Self::PollIntervalExceeded => "the stream thread did not poll within max.poll.interval.ms",
            Self::OutOfStep => {
                "a response from the coordinator was lost, and this member's state could not be read back"
            }
            Self::ClaimInDoubt => "the outcome of this member's claim is unknown",
        })
    }
}

/// A condition of the group. Java counterpart: `StreamsGroupHeartbeatResponse.Status`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The kind of status.
    pub code: StatusCode,
    /// The coordinator's message, with topic names.
    pub detail: String,
}

/// Kinds of [`Status`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StatusCode {
    /// 0: the member's topology is older than the group's.
    StaleTopology,
    /// 1: source topics do not exist.
    MissingSourceTopics,
    /// 2: co-partitioned topics have different counts, or an internal topic has a wrong one.
    IncorrectlyPartitionedTopics,
    /// 3: internal topics do not exist yet; normal for one or two heartbeats after the first start.
    MissingInternalTopics,
    /// 4: a member asked all members to stop.
    ShutdownApplication,
    /// 5: no new assignment yet (initial delay or assignment interval).
    AssignmentDelayed,
    /// A code of a newer broker.
    Unknown(i8),
}

impl StatusCode {
    /// Returns the code on the wire.
    #[must_use]
    pub fn number(self) -> i8 {
        match self {
            Self::StaleTopology => 0,
            Self::MissingSourceTopics => 1,
            Self::IncorrectlyPartitionedTopics => 2,
            Self::MissingInternalTopics => 3,
            Self::ShutdownApplication => 4,
            Self::AssignmentDelayed => 5,
            Self::Unknown(code) => code,
        }
    }
}

impl Status {
    /// Returns whether tasks may run despite this status. A delayed assignment does not stop tasks that are already
    /// assigned.
    pub fn lets_tasks_run(&self) -> bool {
        !matches!(
            self.code,
            StatusCode::MissingSourceTopics
                | StatusCode::IncorrectlyPartitionedTopics
                | StatusCode::MissingInternalTopics
        )
    }
}

impl From<&WireStatus> for Status {
    fn from(status: &WireStatus) -> Self {
        let code = match status.code {
            0 => StatusCode::StaleTopology,
            1 => StatusCode::MissingSourceTopics,
            2 => StatusCode::IncorrectlyPartitionedTopics,
            3 => StatusCode::MissingInternalTopics,
            4 => StatusCode::ShutdownApplication,
            5 => StatusCode::AssignmentDelayed,
            code => StatusCode::Unknown(code),
        };
        Self {
            code,
            detail: status.detail.clone(),
        }
    }
}

/// A command from a stream thread to its group membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MembershipCommand {
    /// Assignment number `assignment` is applied: these tasks are owned, and all others are committed and released. An
    /// acknowledgement of any assignment but the latest is ignored.
    Owned {
        /// The number of the acknowledged assignment.
        assignment: u64,
        /// Active tasks.
        active: Vec<TaskId>,
        /// Standby tasks.
        standby: Vec<TaskId>,
    },
    /// The positions of standby and warm-up tasks: the next offsets to apply and the changelog end offsets, summed over
    /// a task's stores. Only the latest command counts. They are sent to the coordinator with the next task lists, and
    /// then at the interval that it requests.
    TaskOffsets {
        /// Task, sum of offsets, sum of end offsets.
        offsets: Vec<(TaskId, i64, i64)>,
    },
    /// Send a heartbeat immediately, for example because the coordinator has rejected a commit.
    HeartbeatNow,
    /// The stream thread polled at this time, in milliseconds of the membership's clock.
    Alive {
        /// The time.
        at_ms: i64,
    },
    /// Leave the group and rejoin with this previously unused id, so that the old member's requests are void, including
    /// those in flight. [`Lost`](MembershipEvent::Lost) follows.
    Rejoin {
        /// The new member id.
        member_id: String,
    },
    /// Leave the group; tasks are closed already.
    Leave {
        /// Ask all members of the group to stop too.
        shutdown_application: bool,
    },
}
