//! The state machine of a streams group member. Given the time, responses and commands, it returns the next request.
//! It guarantees three things:
//!
//! * Identity reaches the stream thread only through ordered events, with one for every change of the member epoch.
//! * A task is released only when the stream thread has acknowledged the newest assignment. Until then, the reported
//!   lists include every task that the thread may hold.
//! * A lost response loses no assignment. The coordinator sends tasks only in response to the heartbeat that changed
//!   them, so after a lost response the member describes the group and compares its entry ([`Step::Describe`]).
//!
//! Source: KIP-1071, `StreamsMembershipManager`, `StreamsGroupHeartbeatRequestManager`,
//! `GroupMetadataManager.streamsGroupHeartbeat`.

pub(in crate::membership) mod cadence;
mod offsets;
mod responses;
pub(in crate::membership) mod tasks;

#[cfg(test)]
mod tests;

use self::cadence::Cadence;
use self::offsets::Offsets;
use self::tasks::TaskSet;
use super::codec::describe::DescribeRequest;
use super::codec::heartbeat::{HeartbeatRequest, JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH};
use super::codec::structs::{Endpoint, KeyValue, WireTopology};
use super::notices::{Notices, Pulse};
use super::topology_wire::TopologyError;
use super::{GroupTopology, LostReason, MemberEpoch, MembershipCommand, MembershipError, MembershipEvent, Status};
use crate::record::TaskId;

pub use self::responses::{Answer, Coordination};

/// A member's identity, join data and timeouts.
#[derive(Clone, Debug)]
pub struct MemberConfig {
    /// The group (application id).
    pub group_id: String,
    /// Member id, constant for the stream thread's lifetime.
    pub member_id: String,
    /// Process id, shared by the stream threads of a process.
    pub process_id: String,
    /// The stream thread's static identity. When it leaves, its tasks wait for it until the session times out. Brokers
    /// before 4.4 do not support this; the member then continues without it and logs that.
    pub instance_id: Option<String>,
    /// `client.rack`.
    pub rack_id: Option<String>,
    /// `client.tag.*`.
    pub client_tags: Vec<(String, String)>,
    /// `application.server`: host and port.
    pub endpoint: Option<(String, u16)>,
    /// How long the coordinator waits for revoked tasks, milliseconds (Java: `max.poll.interval.ms`).
    pub rebalance_timeout_ms: i32,
    /// `max.poll.interval.ms`: a stream thread that does not poll for longer than this loses its tasks.
    pub max_poll_interval_ms: i64,
    /// `streams.heartbeat.max.ms`: upper bound of the time between heartbeats; `None` is the coordinator's interval.
    pub heartbeat_max_ms: Option<i64>,
    /// The topology.
    pub topology: GroupTopology,
    /// The bootstrap servers, for error messages.
    pub bootstrap: String,
}

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Send this heartbeat and report the result to [`Member::on_answer`] or [`Member::on_failure`].
    Heartbeat(Box<HeartbeatRequest>),
    /// Describe the group and report the result to [`Member::on_described`] or [`Member::on_failure`].
    Describe(DescribeRequest),
    /// Wait until this time or until a command arrives.
    Wait {
        /// Milliseconds of the clock that `now_ms` is read from.
        until_ms: i64,
    },
    /// The membership has ended.
    End,
}

/// How often the stream thread's liveness is checked after it has exceeded `max.poll.interval.ms`, in milliseconds.
const OVERSLEPT_CHECK_MS: i64 = 100;
/// The number of attempts to leave the group.
const LEAVE_ATTEMPTS: u32 = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    /// Not a member: the next heartbeat joins.
    Joining,
    /// A member with an epoch.
    Joined,
    /// The stream thread exceeded `max.poll.interval.ms`. The leave request is due or was sent.
    Overslept { leave_due: bool },
    /// A leave is to be sent.
    Leaving {
        attempts_left: u32,
        shutdown_application: bool,
    },
    /// The broker rejected the topology. The group is described to find out why.
    Explaining { broker_message: String },
    /// The membership has ended.
    Ended,
}

/// The state machine.
#[derive(Debug)]
pub struct Member {
    config: MemberConfig,
    topology: WireTopology,
    phase: Phase,
    epoch: i32,
    endpoint_epoch: i32,
    /// The newest assignment.
    assigned: TaskSet,
    /// The tasks that the stream thread may hold: those it acknowledged, and those assigned since.
    held: TaskSet,
    /// The next heartbeat carries the task lists.
    send_tasks: bool,
    statuses: Vec<Status>,
    /// Whether a response was lost, so that the coordinator may have made an assignment that this member has not seen.
    in_doubt: bool,
    /// Whether to describe the group now, because a heartbeat has succeeded since the loss.
    describe_due: bool,
    /// The changes since the response was lost.
    deferred: DeferredEvents,
    cadence: Cadence,
    pulse: Pulse,
    /// The standby positions, as last reported.
    offsets: Offsets,
    /// The member id for the next join, if it differs.
    next_member_id: Option<String>,
    notices: Notices,
}

/// The events that are withheld from the stream thread while its assignment is in doubt.
#[derive(Debug, Default)]
struct DeferredEvents {
    epoch: bool,
    status: bool,
}

impl Member {
    /// Creates a member that has not joined yet. The stream thread counts as alive at `now_ms`.
    ///
    /// # Errors
    /// [`MembershipError::TopologyNotDescribable`]; [`MembershipError::Setting`] for an empty id, which coordinators
    /// reject.
    pub fn new(config: MemberConfig, now_ms: i64) -> Result<Self, MembershipError> {
        for (key, value) in [
            ("application.id", &config.group_id),
            ("member id", &config.member_id),
            ("process.id", &config.process_id),
        ] {
            if value.is_empty() {
                return Err(MembershipError::Setting {
                    key,
                    value: String::new(),
                    reason: "must not be empty".into(),
                });
            }
        }
        let topology =
            config
                .topology
                .to_wire()
                .map_err(|error: TopologyError| MembershipError::TopologyNotDescribable {
                    reason: error.to_string(),
                })?;
        Ok(Self {
            cadence: Cadence::new(config.heartbeat_max_ms, &config.member_id, now_ms),
            pulse: Pulse::new(config.max_poll_interval_ms, now_ms),
            notices: Notices::new(&config.group_id, &config.bootstrap),
            config,
            topology,
            phase: Phase::Joining,
            epoch: JOIN_EPOCH,
            endpoint_epoch: -1,
            assigned: TaskSet::default(),
            held: TaskSet::default(),
            send_tasks: false,
            statuses: Vec::new(),
            in_doubt: false,
            describe_due: false,
            deferred: DeferredEvents::default(),
            offsets: Offsets::default(),
            next_member_id: None,
        })
    }

    /// Takes over from a member with another protocol, even if this membership had ended because the group used that
    /// protocol. `assignment` is the number of that member's latest event.
    pub fn take_over(&mut self, assignment: u64, now_ms: i64) {
        self.notices.resume_after(assignment);
        self.forget();
        self.phase = Phase::Joining;
        self.cadence.restart(now_ms);
    }

    /// Returns the number of the latest `Assigned` or `Lost` event.
    #[must_use]
    pub fn assignment(&self) -> u64 {
        self.notices.assignment()
    }

    /// Takes the next event for the stream thread.
    pub fn pop_event(&mut self) -> Option<MembershipEvent> {
        self.notices.pop()
    }

    /// Returns the next step. `now_ms` must not decrease. At most one request is in flight.
    pub fn next(&mut self, now_ms: i64) -> Step {
        self.check_poll_interval(now_ms);
        match &self.phase {
            Phase::Ended => Step::End,
            Phase::Overslept { leave_due: true } => {
                self.phase = Phase::Overslept { leave_due: false };
                Step::Heartbeat(Box::new(self.leave(false)))
            }
            Phase::Overslept { leave_due: false } => Step::Wait {
                until_ms: now_ms + OVERSLEPT_CHECK_MS,
            },
            &Phase::Leaving {
                shutdown_application, ..
            } => Step::Heartbeat(Box::new(self.leave(shutdown_application))),
            Phase::Explaining { .. } => self.describe(),
            Phase::Joined if self.describe_due && self.cadence.calm() => self.describe(),
            Phase::Joining | Phase::Joined if now_ms < self.cadence.next_at_ms() => Step::Wait {
                until_ms: self.cadence.next_at_ms().min(self.pulse.deadline_ms()),
            },
            Phase::Joined if self.describe_due => self.describe(),
            Phase::Joining => Step::Heartbeat(Box::new(self.join())),
            Phase::Joined => Step::Heartbeat(Box::new(self.heartbeat(now_ms))),
        }
    }

    /// Handles a command from the stream thread.
    pub fn on_command(&mut self, command: MembershipCommand, now_ms: i64) {
        match command {
            MembershipCommand::Owned {
                assignment,
                active,
                standby,
            } => self.on_owned(assignment, active, standby, now_ms),
            MembershipCommand::TaskOffsets { offsets } => self.offsets.set_offsets(offsets),
            MembershipCommand::HeartbeatNow => self.cadence.hurry(now_ms),
            MembershipCommand::Alive { at_ms } => self.on_alive(at_ms, now_ms),
            MembershipCommand::Rejoin { member_id } => self.on_rejoin(member_id),
            MembershipCommand::Leave { shutdown_application } => self.on_leave(shutdown_application),
        }
    }

    fn on_owned(&mut self, assignment: u64, active: Vec<TaskId>, standby: Vec<TaskId>, now_ms: i64) {
        // Acknowledging an older assignment could make the coordinator consider a task released that a newer assignment
        // revokes and the stream thread still runs.
        if assignment != self.notices.assignment() || self.phase != Phase::Joined {
            return;
        }
        self.held = TaskSet {
            active: active.into_iter().collect(),
            standby: standby.into_iter().collect(),
            ..self.assigned.clone()
        };
        // Send the lists even if they are unchanged. Only explicit lists release revoked tasks; nulls do not.
        self.send_tasks = true;
        self.cadence.at_once(now_ms);
    }

    fn on_alive(&mut self, at_ms: i64, now_ms: i64) {
        self.pulse.beat(at_ms);
        if matches!(self.phase, Phase::Overslept { leave_due: false }) && now_ms < self.pulse.deadline_ms() {
            self.phase = Phase::Joining;
            if let Some(member_id) = self.next_member_id.take() {
                self.config.member_id = member_id;
            }
            self.cadence.restart(now_ms);
        }
    }

    /// Rejoins with a new id. The old member's leave is sent once, as after an exceeded poll interval. If it is lost,
    /// the coordinator keeps that member and its tasks until the session times out, and only then can the new member
    /// get them.
    fn on_rejoin(&mut self, member_id: String) {
        match self.phase {
            Phase::Joining | Phase::Joined => {
                self.lose(LostReason::ClaimInDoubt);
                self.next_member_id = Some(member_id);
                self.phase = Phase::Overslept { leave_due: true };
            }
            // The next join uses the new id.
            Phase::Overslept { .. } => self.next_member_id = Some(member_id),
            Phase::Leaving { .. } | Phase::Explaining { .. } | Phase::Ended => {}
        }
    }

    fn on_leave(&mut self, shutdown_application: bool) {
        match self.phase {
            Phase::Ended | Phase::Leaving { .. } => {}
            // The coordinator has already received the leave, or never accepted this member.
            Phase::Overslept { leave_due: false } | Phase::Explaining { .. } => self.end(MembershipEvent::Left),
            _ => {
                self.phase = Phase::Leaving {
                    attempts_left: LEAVE_ATTEMPTS,
                    shutdown_application,
                }
            }
        }
    }

    fn check_poll_interval(&mut self, now_ms: i64) {
        if matches!(self.phase, Phase::Joining | Phase::Joined) && now_ms >= self.pulse.deadline_ms() {
            self.lose(LostReason::PollIntervalExceeded);
            self.phase = Phase::Overslept { leave_due: true };
        }
    }

    /// Drops all tasks and the epoch, and notifies the stream thread.
    fn lose(&mut self, reason: LostReason) {
        self.forget();
        self.notices.lost(reason);
    }

    fn forget(&mut self) {
        self.epoch = JOIN_EPOCH;
        self.assigned = TaskSet::default();
        self.held = TaskSet::default();
        self.statuses.clear();
        self.in_doubt = false;
        self.describe_due = false;
        self.deferred = DeferredEvents::default();
    }

    fn end(&mut self, last: MembershipEvent) {
        self.phase = Phase::Ended;
        self.notices.notify(last);
    }

    fn identity(&self) -> MemberEpoch {
        MemberEpoch {
            member_id: self.config.member_id.clone(),
            epoch: self.epoch,
        }
    }

    fn describe(&self) -> Step {
        Step::Describe(DescribeRequest {
            group_id: self.config.group_id.clone(),
        })
    }

    fn request(&self, member_epoch: i32) -> HeartbeatRequest {
        HeartbeatRequest {
            group_id: self.config.group_id.clone(),
            member_id: self.config.member_id.clone(),
            member_epoch,
            endpoint_epoch: self.endpoint_epoch,
            instance_id: self.config.instance_id.clone(),
            rebalance_timeout_ms: -1,
            ..HeartbeatRequest::default()
        }
    }

    /// Builds the leave request. A static member leaves only temporarily, unless the entire application stops.
    fn leave(&self, shutdown_application: bool) -> HeartbeatRequest {
        let comes_back = self.config.instance_id.is_some() && !shutdown_application;
        HeartbeatRequest {
            shutdown_application,
            ..self.request(if comes_back { STATIC_LEAVE_EPOCH } else { LEAVE_EPOCH })
        }
    }

    /// Builds a regular heartbeat. Null lists mean unchanged.
    fn heartbeat(&mut self, now_ms: i64) -> HeartbeatRequest {
        self.cadence.sends();
        let offsets = self.offsets.due(&self.held.standby, self.send_tasks, now_ms);
        let (task_offsets, task_end_offsets) = offsets.unzip();
        HeartbeatRequest {
            tasks: self.send_tasks.then(|| self.held.to_wire()),
            task_offsets,
            task_end_offsets,
            ..self.request(self.epoch)
        }
    }

    fn join(&self) -> HeartbeatRequest {
        let config = &self.config;
        let tags = config.client_tags.iter();
        HeartbeatRequest {
            rack_id: config.rack_id.clone(),
            rebalance_timeout_ms: config.rebalance_timeout_ms,
            topology: Some(self.topology.clone()),
            tasks: Some(TaskSet::default().to_wire()),
            process_id: Some(config.process_id.clone()),
            endpoint: config.endpoint.clone().map(|(host, port)| Endpoint { host, port }),
            client_tags: Some(
                tags.map(|(key, value)| KeyValue {
                    key: key.clone(),
                    value: value.clone(),
                })
                .collect(),
            ),
            ..self.request(JOIN_EPOCH)
        }
    }
}
