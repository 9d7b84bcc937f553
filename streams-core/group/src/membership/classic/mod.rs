//! The state machine of a classic group member (`group.protocol=classic`, brokers before 4.2). Given the time,
//! responses and commands, it returns the next request. The leader inspects the topics and assigns the tasks.
//!
//! These rules prevent a member from committing work for a task that it no longer owns:
//!
//! * **A task has one owner.** Members keep processing during a rebalance and report the tasks that they may still
//!   hold. The leader revokes such a task before reassigning it. Its owner commits, releases it and rejoins.
//! * **Claims last one generation.** They count in generation *g* if and only if they were made in *g* - 1. Both leader
//!   and member apply this rule ([`claims_count`]). A member that missed a generation has lost all tasks, and knows
//!   that before it can commit in the new generation, which the coordinator would accept for any partition.
//! * **A commit stays in one generation.** The coordinator accepts only the current one. So the stream thread is
//!   notified of a rebalance, and starts no commit between its acknowledgement and the new generation. This is only an
//!   optimization: a late commit is rejected and its records are reprocessed.
//!
//! Every member is static (KIP-345), with an identity stored with the state. After a crash it regains its tasks with
//! the first response, and any other user of the identity is fenced. It still leaves the group when it is closed.
//!
//! Source: `AbstractCoordinator`, `ConsumerCoordinator`, `GroupMetadataManager.classicGroupJoin`, KIP-429.

mod assignor;
pub(crate) mod deploy;
pub(crate) mod inventory;
mod layout;
mod leader;
pub(crate) mod matched;
mod responses;
pub(crate) mod warm_ups;

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use super::codec::classic::{
    ClassicHeartbeatRequest, JoinGroupRequest, JoinedMember, LeaveGroupRequest, MemberAssignment, SyncGroupRequest,
};
use super::codec::consumer_protocol::{MemberData, Subscription, write_subscription};
use super::codec::structs::{Endpoint, EndpointPartitions};
use super::member::cadence::Cadence;
use super::member::tasks::grouped;
use super::notices::{Notices, Pulse};
use super::{GivenTasks, GroupTopology, LostReason, MemberEpoch, MembershipCommand, MembershipEvent, Status};
use crate::record::TaskId;

pub use self::assignor::{Candidate, Share, assign};
pub use self::layout::{SubtopologyLayout, TaskLayout, TaskPlan, fingerprint};
pub use super::member::Coordination;
pub use deploy::claim::ShareClaim;
pub use deploy::{GroupRecovery, ShareClaims, SharePlan, ShareStep};
pub use inventory::{Inventory, OpenCopy, Positions, ProcessInventory};
pub use matched::{MatchedTopics, set_matched_topics};
pub use warm_ups::WarmUps;

/// The name of the assignment strategy. Members with another one, such as Java's `stream`, cannot join the same group.
pub const PROTOCOL: &str = "streams-rust";

/// How long a rebalance waits for the stream thread's acknowledgement, in milliseconds. A thread in slow user code must
/// not delay the group. It starts no commit before it has learned of the new generation.
const QUIET_MS: i64 = 500;
/// How often the stream thread's liveness is checked after it has exceeded `max.poll.interval.ms`, in milliseconds.
const OVERSLEPT_CHECK_MS: i64 = 100;
/// The number of attempts to leave the group.
const LEAVE_ATTEMPTS: u32 = 2;
/// How long a member tries to announce an application shutdown before it leaves, in milliseconds.
const ALARM_MS: i64 = 5_000;

/// A member's identity, join data and timeouts.
#[derive(Clone, Debug)]
pub struct ClassicConfig {
    /// The group (application id).
    pub group_id: String,
    /// The bootstrap servers, for error messages.
    pub bootstrap: String,
    /// Process id, shared by the stream threads of a process.
    pub process_id: String,
    /// Static identity of the stream thread.
    pub instance_id: String,
    /// `application.server`: host and port.
    pub endpoint: Option<(String, u16)>,
    /// Whether the application set the identity (`group.instance.id`). If so, the member is expected to return, and
    /// closing it moves no task.
    pub comes_back: bool,
    /// `session.timeout.ms`.
    pub session_timeout_ms: i32,
    /// `heartbeat.interval.ms`.
    pub heartbeat_interval_ms: i64,
    /// How long the other members wait for this member in a rebalance, milliseconds (Java: `max.poll.interval.ms`).
    pub rebalance_timeout_ms: i32,
    /// `max.poll.interval.ms`: a stream thread that does not poll for longer than this loses its tasks.
    pub max_poll_interval_ms: i64,
    /// `num.standby.replicas`. Only the leader's value is used.
    pub standby_replicas: usize,
    /// `group.protocol=auto`: if the group rejects this protocol, check whether it has become a streams group
    /// ([`ClassicStep::Elsewhere`]).
    pub yields: bool,
    /// The topology.
    pub topology: GroupTopology,
}

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClassicStep {
    /// Send this and pass the response to [`on_joined`](ClassicMember::on_joined). The response may take the slowest
    /// member's rebalance timeout. While waiting, keep passing commands and the time, and poll
    /// [`gives_up`](ClassicMember::gives_up).
    Join(JoinGroupRequest),
    /// Send this and pass the response to [`on_synced`](ClassicMember::on_synced). It may take as long as a join.
    Sync(SyncGroupRequest),
    /// Send this and pass the response to [`on_heartbeat`](ClassicMember::on_heartbeat).
    Heartbeat(ClassicHeartbeatRequest),
    /// Send this and pass the response to [`on_left`](ClassicMember::on_left).
    Leave(LeaveGroupRequest),
    /// Check the topics, create missing internal ones, and pass the result to [`on_topics`](ClassicMember::on_topics).
    Topics {
        /// The timeout of the check, during which the member sends no heartbeats.
        timeout_ms: u64,
    },
    /// Wait until this time or until a command arrives.
    Wait {
        /// Milliseconds of the clock that `now_ms` is read from.
        until_ms: i64,
    },
    /// The group has live members with another protocol, so try to join it as a streams group. If it is not one, this
    /// member resumes ([`take_over`](ClassicMember::take_over)).
    Elsewhere,
    /// The membership has ended.
    End,
}

/// The result of the leader's topic check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TopicsReport {
    /// All topics exist, and these are the tasks.
    Ready(TaskLayout),
    /// A topic is missing or does not fit, so no task can be assigned.
    NotReady(Vec<Status>),
    /// The cluster did not respond.
    Unknown(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    /// The next request joins.
    Joining,
    /// The group is rebalancing, and the stream thread was notified.
    Quieting { until_ms: i64 },
    /// This member leads the rebalance and is checking the topics.
    Leading { members: Vec<JoinedMember> },
    /// The next request asks for the assignment.
    Syncing { assignments: Vec<MemberAssignment> },
    /// A member with an assignment.
    Stable,
    /// The stream thread exceeded `max.poll.interval.ms`. The leave request is due or was sent.
    Overslept { leave_due: bool },
    /// A leave is to be sent.
    Leaving { attempts_left: u32 },
    /// The membership has ended.
    Ended,
}

/// Tasks of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Tasks {
    active: BTreeSet<TaskId>,
    standby: BTreeSet<TaskId>,
}

/// Members of another protocol in the group.
#[derive(Clone, Copy, Debug)]
struct Barred {
    since_ms: i64,
    refusals: u32,
}

/// The state machine.
#[derive(Debug)]
pub struct ClassicMember {
    config: ClassicConfig,
    /// A shorter session timeout, which is requested until the coordinator rejects it.
    short_session_ms: Option<i32>,
    topology: i64,
    phase: Phase,
    /// Assigned by the coordinator; empty until then.
    member_id: String,
    /// Whether the coordinator has persisted that id, so that it survives a coordinator failover.
    is_stored: bool,
    /// The number of times that a possibly unpersisted id was rejected since the last persisted one.
    fences: u32,
    /// -1 before the first join, and when everything is lost.
    generation: i32,
    /// The generation of the claims in the last join.
    claimed: i32,
    assigned: Tasks,
    /// The tasks that the stream thread may be processing: those it acknowledged, and those assigned since.
    held: Tasks,
    /// Whether other members are waiting for tasks that this member must release.
    join_again: bool,
    /// Whether this member is the leader.
    leads: bool,
    /// The topics on which the leader based the assignment, and the time of the next check.
    topics: Option<TopicsReport>,
    check_at_ms: i64,
    matched: matched::PatternSubscription,
    statuses: Vec<Status>,
    /// The query endpoints and their partitions, as last reported.
    endpoints: Vec<EndpointPartitions>,
    /// The deadline for announcing an application shutdown, which is done with a final join.
    alarm_until_ms: Option<i64>,
    cadence: Cadence,
    /// Set while members with another protocol block the join.
    barred: Option<Barred>,
    /// Whether to check next if their group is a streams group.
    checks_group_type: bool,
    pulse: Pulse,
    /// Whether the pending response belongs to an abandoned member.
    void: bool,
    notices: Notices,
    /// `None` if this member reports no state. As the leader, it then moves tasks without a warm-up.
    warm_ups: Option<warm_ups::WarmUps>,
    /// When the latest assignment arrived.
    assigned_at_ms: i64,
    /// Why this member started the current rebalance, if it did. The coordinator logs it.
    reason: Option<&'static str>,
}

/// Returns whether claims made in generation `claimed` count in the rebalance that started generation `generation`.
#[must_use]
pub fn claims_count(claimed: i32, generation: i32) -> bool {
    claimed >= 0 && claimed.checked_add(1) == Some(generation)
}

impl ClassicMember {
    /// Creates a member that has not joined yet. The stream thread counts as alive at `now_ms`.
    #[must_use]
    pub fn new(config: ClassicConfig, now_ms: i64) -> Self {
        Self {
            cadence: Cadence::new(None, &config.instance_id, now_ms),
            pulse: Pulse::new(config.max_poll_interval_ms, now_ms),
            notices: Notices::new(&config.group_id, &config.bootstrap),
            topology: fingerprint(&config.topology),
            config,
            short_session_ms: None,
            phase: Phase::Joining,
            member_id: String::new(),
            is_stored: false,
            fences: 0,
            generation: -1,
            claimed: -1,
            assigned: Tasks::default(),
            held: Tasks::default(),
            join_again: false,
            leads: false,
            topics: None,
            check_at_ms: now_ms,
            matched: matched::PatternSubscription::default(),
            statuses: Vec::new(),
            endpoints: Vec::new(),
            alarm_until_ms: None,
            barred: None,
            checks_group_type: false,
            void: false,
            warm_ups: None,
            assigned_at_ms: now_ms,
            reason: None,
        }
    }

    /// Requests this session timeout, and the configured one if the brokers do not allow it.
    pub fn prefer_session_timeout(&mut self, timeout_ms: i32) {
        self.short_session_ms = Some(timeout_ms);
    }

    fn session_timeout_ms(&self) -> i32 {
        self.short_session_ms.unwrap_or(self.config.session_timeout_ms)
    }

    /// Takes over from a member whose protocol the group does not use. `assignment` is the number of that member's
    /// latest event.
    pub fn take_over(&mut self, assignment: u64) {
        if assignment > self.notices.assignment() {
            // The group had accepted that member, so any members that block this one joined later.
            self.barred = None;
        }
        self.notices.resume_after(assignment);
    }

    /// Returns the number of the latest event that needs an acknowledgement.
    #[must_use]
    pub fn assignment(&self) -> u64 {
        self.notices.assignment()
    }

    /// Takes the next event for the stream thread.
    pub fn pop_event(&mut self) -> Option<MembershipEvent> {
        self.notices.pop()
    }

    /// Returns the next step. `now_ms` must not decrease. At most one request is in flight.
    pub fn next(&mut self, now_ms: i64) -> ClassicStep {
        self.check_poll_interval(now_ms);
        self.void = false;
        self.check_advice(now_ms);
        let due_ms = self.cadence.next_at_ms();
        match &mut self.phase {
            Phase::Ended => ClassicStep::End,
            Phase::Overslept { leave_due } if *leave_due => {
                *leave_due = false;
                ClassicStep::Leave(self.leave("the stream thread did not poll within max.poll.interval.ms"))
            }
            Phase::Overslept { .. } => ClassicStep::Wait {
                until_ms: now_ms + OVERSLEPT_CHECK_MS,
            },
            Phase::Leaving { .. } => ClassicStep::Leave(self.leave("the stream thread is closing")),
            Phase::Quieting { until_ms } if now_ms < *until_ms => ClassicStep::Wait { until_ms: *until_ms },
            Phase::Joining if std::mem::take(&mut self.checks_group_type) => ClassicStep::Elsewhere,
            Phase::Joining if now_ms < due_ms => self.wait_until(due_ms),
            Phase::Quieting { .. } | Phase::Joining => {
                self.phase = Phase::Joining;
                ClassicStep::Join(self.join())
            }
            Phase::Leading { .. } => self.check_topics(),
            Phase::Syncing { assignments } => {
                let assignments = std::mem::take(assignments);
                ClassicStep::Sync(self.sync(assignments))
            }
            Phase::Stable if self.leads && self.cadence.calm() && now_ms >= self.check_at_ms => self.check_topics(),
            Phase::Stable if now_ms < due_ms => {
                let looks = self.leads && self.cadence.calm();
                self.wait_until(if looks { due_ms.min(self.check_at_ms) } else { due_ms })
            }
            Phase::Stable => {
                self.cadence.sends();
                ClassicStep::Heartbeat(ClassicHeartbeatRequest {
                    group_id: self.config.group_id.clone(),
                    generation: self.generation,
                    member_id: self.member_id.clone(),
                    instance_id: Some(self.config.instance_id.clone()),
                })
            }
        }
    }

    /// Returns whether the pending response is no longer needed, because the member is leaving or rejoining as a new
    /// member.
    #[must_use]
    pub fn gives_up(&mut self, now_ms: i64) -> bool {
        self.check_poll_interval(now_ms);
        if self.alarm_until_ms.is_some_and(|until_ms| now_ms >= until_ms) {
            self.leave_now();
        }
        let over = matches!(
            self.phase,
            Phase::Leaving { .. } | Phase::Overslept { .. } | Phase::Ended
        );
        over || self.void
    }

    /// Handles a command from the stream thread.
    pub fn on_command(&mut self, command: MembershipCommand, now_ms: i64) {
        match command {
            MembershipCommand::Owned {
                assignment,
                active,
                standby,
            } => self.on_owned(assignment, GivenTasks { active, standby }, now_ms),
            // The leader does not use standby positions.
            MembershipCommand::TaskOffsets { .. } => {}
            MembershipCommand::HeartbeatNow => self.cadence.hurry(now_ms),
            MembershipCommand::Alive { at_ms } => self.on_alive(at_ms, now_ms),
            MembershipCommand::Rejoin { .. } => self.on_rejoin(now_ms),
            MembershipCommand::Leave { shutdown_application } => self.on_leave(shutdown_application, now_ms),
        }
    }

    fn on_owned(&mut self, assignment: u64, owned: GivenTasks, now_ms: i64) {
        if assignment != self.notices.assignment() {
            return;
        }
        let mut owned = Tasks {
            active: owned.active.into_iter().collect(),
            standby: owned.standby.into_iter().collect(),
        };
        let released = owned.active.is_subset(&self.assigned.active);
        // The acknowledgement may predate the latest assignment, which the thread is then about to apply.
        owned.active.extend(&self.assigned.active);
        owned.standby.extend(&self.assigned.standby);
        match self.phase {
            Phase::Quieting { .. } => {
                self.held = owned;
                self.phase = Phase::Joining;
                self.cadence.at_once(now_ms);
            }
            Phase::Stable => {
                self.held = owned;
                if released && std::mem::take(&mut self.join_again) {
                    self.rebalance(now_ms);
                }
            }
            _ => {}
        }
    }

    fn on_alive(&mut self, at_ms: i64, now_ms: i64) {
        self.pulse.beat(at_ms);
        if matches!(self.phase, Phase::Overslept { leave_due: false }) && now_ms < self.pulse.deadline_ms() {
            self.member_id.clear();
            self.phase = Phase::Joining;
            self.cadence.restart(now_ms);
        }
    }

    /// Rejoins without a member id, which replaces the member with a new one of the same static identity. From then on,
    /// the old member's requests are rejected, including those in flight.
    fn on_rejoin(&mut self, now_ms: i64) {
        if !matches!(
            self.phase,
            Phase::Leaving { .. } | Phase::Overslept { .. } | Phase::Ended
        ) {
            self.lose(LostReason::ClaimInDoubt);
            self.member_id.clear();
            self.void = true;
            self.phase = Phase::Joining;
            self.cadence.restart(now_ms);
        }
    }

    fn on_leave(&mut self, shutdown_application: bool, now_ms: i64) {
        match self.phase {
            Phase::Ended | Phase::Leaving { .. } => {}
            // The coordinator has already received the leave request.
            Phase::Overslept { leave_due: false } => self.end(MembershipEvent::Left),
            _ if shutdown_application && self.generation >= 0 => {
                // The tasks are closed. A final join informs the leader, which notifies all members.
                self.held = Tasks::default();
                self.alarm_until_ms = Some(now_ms + ALARM_MS);
                self.phase = Phase::Joining;
            }
            _ if self.config.comes_back => self.end(MembershipEvent::Left),
            _ => self.leave_now(),
        }
    }

    fn leave_now(&mut self) {
        self.phase = Phase::Leaving {
            attempts_left: LEAVE_ATTEMPTS,
        };
    }

    fn check_poll_interval(&mut self, now_ms: i64) {
        let over = matches!(
            self.phase,
            Phase::Overslept { .. } | Phase::Leaving { .. } | Phase::Ended
        );
        if !over && self.alarm_until_ms.is_none() && now_ms >= self.pulse.deadline_ms() {
            self.lose(LostReason::PollIntervalExceeded);
            self.phase = Phase::Overslept { leave_due: true };
        }
    }

    fn wait_until(&self, until_ms: i64) -> ClassicStep {
        ClassicStep::Wait {
            until_ms: until_ms.min(self.pulse.deadline_ms()),
        }
    }

    /// Joins a rebalance. The stream thread is asked to start no commit and to report its tasks.
    fn rebalance(&mut self, now_ms: i64) {
        self.phase = Phase::Quieting {
            until_ms: now_ms + QUIET_MS,
        };
        let assignment = self.notices.number();
        self.notices.notify(MembershipEvent::Rebalancing { assignment });
    }

    /// Drops all tasks and the generation, and notifies the stream thread.
    fn lose(&mut self, reason: LostReason) {
        self.generation = -1;
        self.assigned = Tasks::default();
        self.held = Tasks::default();
        self.join_again = false;
        self.leads = false;
        self.statuses.clear();
        self.set_advice(None);
        self.notices.lost(reason);
    }

    fn end(&mut self, last: MembershipEvent) {
        self.phase = Phase::Ended;
        self.notices.notify(last);
    }

    fn identity(&self) -> MemberEpoch {
        MemberEpoch {
            member_id: self.member_id.clone(),
            epoch: self.generation,
        }
    }

    fn join(&mut self) -> JoinGroupRequest {
        self.claimed = self.generation;
        let subscription = Subscription {
            topics: self.matched.join(self.config.topology.source_topics()),
            data: Some(MemberData {
                process_id: self.config.process_id.clone(),
                topology: self.topology,
                active: grouped(&self.held.active),
                standby: grouped(&self.held.standby),
                endpoint: self.config.endpoint.clone().map(|(host, port)| Endpoint { host, port }),
                shutdown_application: self.alarm_until_ms.is_some(),
            }),
            generation: self.claimed,
        };
        JoinGroupRequest {
            group_id: self.config.group_id.clone(),
            session_timeout_ms: self.session_timeout_ms(),
            rebalance_timeout_ms: self.config.rebalance_timeout_ms,
            member_id: self.member_id.clone(),
            instance_id: Some(self.config.instance_id.clone()),
            protocol: self.protocol().to_owned(),
            metadata: write_subscription(&subscription, self.report().as_ref()),
            reason: match self.reason.take() {
                _ if self.generation < 0 => "a stream thread is joining",
                reason => reason.unwrap_or("the group is rebalancing"),
            }
            .to_owned(),
        }
    }

    /// Members that order by event time use another protocol name, so the coordinator never puts both kinds into one
    /// group.
    fn protocol(&self) -> &'static str {
        let topics = self
            .config
            .topology
            .subtopologies
            .iter()
            .flat_map(|sub| &sub.repartition_source_topics);
        match topics
            .flat_map(|topic| &topic.configs)
            .any(|(key, value)| key == super::ORDER_MARK.0 && [super::ORDER_MARK.1, ""].contains(&&**value))
        {
            true => "streams-rust-event-time",
            false => PROTOCOL,
        }
    }

    fn sync(&self, assignments: Vec<MemberAssignment>) -> SyncGroupRequest {
        SyncGroupRequest {
            group_id: self.config.group_id.clone(),
            generation: self.generation,
            member_id: self.member_id.clone(),
            instance_id: Some(self.config.instance_id.clone()),
            protocol: self.protocol().to_owned(),
            assignments,
        }
    }

    fn leave(&self, reason: &str) -> LeaveGroupRequest {
        LeaveGroupRequest {
            group_id: self.config.group_id.clone(),
            member_id: self.member_id.clone(),
            instance_id: Some(self.config.instance_id.clone()),
            reason: reason.to_owned(),
        }
    }
}
