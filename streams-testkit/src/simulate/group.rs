//! The group that the members are in: one of the streams protocol, or a classic one.
//!
//! A classic group's coordinator delays its responses until all members have joined or the assignment is available. In
//! the meantime a member receives commands from its stream thread, and may abandon the request.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::TaskId;
use streams_core::membership::classic::{ClassicMember, ClassicStep, TaskLayout, TopicsReport};
use streams_core::membership::codec::classic::{CodeResponse, JoinGroupResponse, SyncGroupResponse};
use streams_core::membership::member::{Member, Step};
use streams_core::membership::{MembershipCommand, MembershipEvent, Status, StatusCode};
use streams_core::runtime::{CommittedOffset, GroupIdentity};
use streams_core::test_driver::{ClassicCoordinator, HeldAnswer};

use super::coordinator::{Coordinator, Refusal};
use super::fates::{Fate, RequestKind};
use super::process::{Key, Thread};
use super::scenario::Scenario;
use super::world::{Event, HeartbeatReply, World};

/// How long a member waits for a delayed response, in ms: its rebalance timeout plus the shell's margin.
const RESPONSE_TIMEOUT_MS: i64 = 25_000;
/// How often a waiting member checks its commands, in ms.
const LISTEN_MS: i64 = 100;

/// The group.
#[derive(Debug)]
pub(super) enum Group {
    Streams(Coordinator),
    Classic(ClassicGroup),
}

/// A classic group, with the requests that are waiting for a response.
#[derive(Debug)]
pub(super) struct ClassicGroup {
    coordinator: ClassicCoordinator,
    tasks: BTreeSet<TaskId>,
    layout: TaskLayout,
    /// By connection: the sender, its request number, and whether the response will arrive.
    held: BTreeMap<u64, (Key, u64, bool)>,
    connections: u64,
    standbys: bool,
    /// Until then internal topics are missing.
    ready_at_ms: i64,
}

impl ClassicGroup {
    /// Creates a classic group on the same cluster.
    pub(super) fn instead_of(group: &Coordinator, scenario: &Scenario) -> Self {
        ClassicGroup {
            coordinator: ClassicCoordinator::default(),
            tasks: group.tasks().clone(),
            layout: scenario.layout.clone(),
            held: BTreeMap::new(),
            connections: 0,
            standbys: group.standbys,
            ready_at_ms: group.ready_at_ms,
        }
    }

    /// Returns the responses that are due: the recipient, the request number, the response, and whether it arrives.
    fn due(&mut self) -> Vec<(Key, u64, ClassicResponse, bool)> {
        let answers = self.coordinator.take_answers().into_iter();
        let due = answers.filter_map(|(connection, answer)| {
            let (key, request, arrives) = self.held.remove(&connection)?;
            let answer = match answer {
                HeldAnswer::Joined(response) => ClassicResponse::Joined(response),
                HeldAnswer::Synced(response) => ClassicResponse::Synced(response),
            };
            Some((key, request, answer, arrives))
        });
        due.collect()
    }

    fn check_topics(&self, now_ms: i64) -> TopicsReport {
        if now_ms >= self.ready_at_ms {
            return TopicsReport::Ready(self.layout.clone());
        }
        let detail = "Internal topics are missing.".to_owned();
        TopicsReport::NotReady(vec![Status {
            code: StatusCode::MissingInternalTopics,
            detail,
        }])
    }
}

impl Group {
    pub(super) fn tasks(&self) -> &BTreeSet<TaskId> {
        match self {
            Group::Streams(group) => group.tasks(),
            Group::Classic(group) => &group.tasks,
        }
    }

    /// Returns whether every member has its target assignment.
    pub(super) fn is_stable(&self) -> bool {
        match self {
            Group::Streams(group) => group.is_stable(),
            Group::Classic(group) => group.coordinator.is_stable(),
        }
    }

    /// Returns whether stateful tasks have standbys.
    pub(super) fn standbys(&self) -> bool {
        match self {
            Group::Streams(group) => group.standbys,
            Group::Classic(group) => group.standbys,
        }
    }

    /// Starts a rebalance. If the coordinator assigns the tasks, it does so randomly.
    pub(super) fn reshuffle(&mut self, seed: u64, now_ms: i64) {
        match self {
            Group::Streams(group) => group.reshuffle(seed),
            Group::Classic(group) => group.coordinator.disturb(now_ms),
        }
    }

    /// Removes members that were silent for too long.
    pub(super) fn expire(&mut self, now_ms: i64) -> Vec<String> {
        match self {
            Group::Streams(group) => group.expire(now_ms),
            Group::Classic(group) => group.coordinator.tick(now_ms),
        }
    }

    /// Moves the group to another coordinator.
    pub(super) fn restart_sessions(&mut self, now_ms: i64) {
        match self {
            Group::Streams(group) => group.restart_sessions(now_ms),
            Group::Classic(group) => group.coordinator.move_to_another_broker(now_ms),
        }
    }

    /// Removes the members whose ids start with `prefix`. Static members of a classic group need not leave, because
    /// they are replaced.
    pub(super) fn leave(&mut self, prefix: &str) {
        if let Group::Streams(group) = self {
            group.leave(prefix);
        }
    }

    /// Removes all members.
    pub(super) fn forget_members(&mut self) {
        match self {
            Group::Streams(group) => group.forget_members(),
            Group::Classic(group) => group.coordinator.forget_members(),
        }
    }

    #[cfg(test)]
    pub(super) fn epoch_of(&self, member: &str) -> Option<i32> {
        match self {
            Group::Streams(group) => group.epoch_of(member),
            Group::Classic(group) => Some(group.coordinator.generation()),
        }
    }

    pub(super) fn check_commit(
        &self,
        identity: &GroupIdentity,
        offsets: &[CommittedOffset],
        transactional: bool,
    ) -> Result<(), Refusal> {
        match self {
            Group::Streams(group) => group.check_commit(identity, offsets),
            Group::Classic(group) => {
                let (member, generation) = (&identity.member_id, identity.member_epoch);
                let checked = group.coordinator.check_commit(member, generation, transactional);
                checked.map_err(Refusal)
            }
        }
    }

    /// Returns a one-line summary for the trace.
    pub(super) fn show(&self) -> String {
        match self {
            Group::Streams(group) => group.show(),
            Group::Classic(group) => format!("{:?}", group.coordinator),
        }
    }
}

/// A member, by its protocol.
pub(super) enum Membership {
    Streams(Box<Member>),
    Classic(Box<ClassicMember>),
}

/// A request of a member.
pub(super) enum MemberRequest {
    Streams(Step),
    /// With its number.
    Classic(ClassicStep, u64),
}

/// A member's next action.
pub(super) enum Due {
    End,
    Wait { until_ms: i64 },
    Streams(Step),
    Classic(ClassicStep),
}

/// A response to a member of a classic group.
pub(super) enum ClassicResponse {
    Joined(JoinGroupResponse),
    Synced(SyncGroupResponse),
    Heartbeat(i16),
    Left(i16),
    Topics(TopicsReport),
    Failed,
}

impl Membership {
    pub(super) fn on_command(&mut self, command: MembershipCommand, clock_ms: i64) {
        match self {
            Membership::Streams(member) => member.on_command(command, clock_ms),
            Membership::Classic(member) => member.on_command(command, clock_ms),
        }
    }

    pub(super) fn next(&mut self, clock_ms: i64) -> Due {
        match self {
            Membership::Streams(member) => match member.next(clock_ms) {
                Step::End => Due::End,
                Step::Wait { until_ms } => Due::Wait { until_ms },
                step => Due::Streams(step),
            },
            Membership::Classic(member) => match member.next(clock_ms) {
                ClassicStep::End | ClassicStep::Elsewhere => Due::End,
                ClassicStep::Wait { until_ms } => Due::Wait { until_ms },
                step => Due::Classic(step),
            },
        }
    }

    pub(super) fn pop_event(&mut self) -> Option<MembershipEvent> {
        match self {
            Membership::Streams(member) => member.pop_event(),
            Membership::Classic(member) => member.pop_event(),
        }
    }
}

impl ClassicResponse {
    pub(super) fn deliver_to(self, member: &mut ClassicMember, clock_ms: i64) {
        match self {
            ClassicResponse::Joined(response) => drop(member.on_joined(response, clock_ms)),
            ClassicResponse::Synced(response) => drop(member.on_synced(&response, clock_ms)),
            ClassicResponse::Heartbeat(error_code) => drop(member.on_heartbeat(code(error_code), clock_ms)),
            ClassicResponse::Left(error_code) => drop(member.on_left(code(error_code))),
            ClassicResponse::Topics(report) => member.on_topics(report, clock_ms),
            ClassicResponse::Failed => member.on_failure("simulated", clock_ms),
        }
    }
}

fn code(error_code: i16) -> CodeResponse {
    CodeResponse {
        error_code,
        ..CodeResponse::default()
    }
}

impl World<'_> {
    /// Sends a classic member's request, or looks up the topics for it.
    pub(super) fn send_classic(&mut self, thread: &mut Thread, step: ClassicStep) {
        thread.beating = true;
        thread.request += 1;
        thread.listens = matches!(step, ClassicStep::Join(_) | ClassicStep::Sync(_));
        let (key, request) = (thread.key, thread.request);
        let fate = self.profile.fate(&mut self.rng, RequestKind::Question, self.now_ms);
        let there_ms = self.profile.latency_ms(&mut self.rng, self.now_ms);
        if let ClassicStep::Topics { timeout_ms } = step {
            let timeout_ms = i64::try_from(timeout_ms).unwrap_or(i64::MAX);
            let (after_ms, report) = match (&self.group, fate) {
                (Group::Classic(group), Fate::Served) => (there_ms, group.check_topics(self.now_ms)),
                _ => (timeout_ms, TopicsReport::Unknown("simulated".to_owned())),
            };
            return self.respond_classic(after_ms, key, request, ClassicResponse::Topics(report));
        }
        if thread.listens {
            self.respond_classic(RESPONSE_TIMEOUT_MS, key, request, ClassicResponse::Failed);
            self.wake_beat(thread, LISTEN_MS);
        }
        if fate == Fate::Lost {
            return self.respond_classic(there_ms + 1_000, key, request, ClassicResponse::Failed);
        }
        let asked = MemberRequest::Classic(step, request);
        self.after(
            there_ms,
            Event::BeatArrives(key, Box::new(asked), fate != Fate::AnswerLost),
        );
    }

    fn respond_classic(&mut self, after_ms: i64, key: Key, request: u64, answer: ClassicResponse) {
        let answer = Box::new(HeartbeatReply::Classic(request, answer));
        self.after(after_ms, Event::HeartbeatReply(key, answer));
    }

    /// Handles the arrival of a classic member's request at the coordinator.
    pub(super) fn classic_arrives(&mut self, key: Key, step: &ClassicStep, request: u64, answered: bool) {
        let now_ms = self.now_ms;
        let away = self.coordinator_down;
        let Group::Classic(group) = &mut self.group else { return };
        if matches!(step, ClassicStep::Join(_) | ClassicStep::Sync(_)) && !away {
            group.connections += 1;
            group.held.insert(group.connections, (key, request, answered));
        }
        let answer = match step {
            _ if away => Some(ClassicResponse::Failed),
            ClassicStep::Join(join) => {
                group.coordinator.join(group.connections, join, now_ms);
                None
            }
            ClassicStep::Sync(sync) => {
                group.coordinator.sync(group.connections, sync, now_ms);
                None
            }
            ClassicStep::Heartbeat(beat) => Some(ClassicResponse::Heartbeat(group.coordinator.heartbeat(beat, now_ms))),
            ClassicStep::Leave(leave) => Some(ClassicResponse::Left(group.coordinator.leave(leave, now_ms))),
            _ => return,
        };
        if let Some(answer) = answer {
            self.send_back(key, request, answer, answered);
        }
        self.send_held_back();
    }

    fn send_back(&mut self, key: Key, request: u64, answer: ClassicResponse, arrives: bool) {
        let back_ms = self.profile.latency_ms(&mut self.rng, self.now_ms);
        let (more_ms, answer) = if arrives {
            (0, answer)
        } else {
            (1_000, ClassicResponse::Failed)
        };
        self.respond_classic(back_ms + more_ms, key, request, answer);
    }

    /// Sends the delayed responses that are now due.
    pub(super) fn send_held_back(&mut self) {
        let Group::Classic(group) = &mut self.group else { return };
        for (key, request, answer, arrives) in group.due() {
            self.send_back(key, request, answer, arrives);
        }
    }

    /// Breaks the connections with pending requests, because the coordinator is gone.
    pub(super) fn break_connections(&mut self) {
        let Group::Classic(group) = &mut self.group else { return };
        for (key, request, _) in std::mem::take(&mut group.held).into_values() {
            self.send_back(key, request, ClassicResponse::Failed, true);
        }
    }

    /// Lets a waiting member receive commands from its stream thread, and checks whether the response is still needed.
    pub(super) fn listen(&mut self, mut thread: Box<Thread>) {
        let clock_ms = self.clock_ms(thread.key.instance);
        let at_ms = thread.alive_at_ms;
        let Membership::Classic(member) = &mut thread.member else {
            return self.put_back(thread);
        };
        if !thread.listens {
            return self.put_back(thread);
        }
        member.on_command(MembershipCommand::Alive { at_ms }, clock_ms);
        for command in std::mem::take(&mut thread.commands) {
            member.on_command(command, clock_ms);
        }
        let gives_up = member.gives_up(clock_ms);
        thread.beating = !gives_up;
        self.hand_over(&mut thread);
        self.wake_beat(&mut thread, if gives_up { 0 } else { LISTEN_MS });
        self.put_back(thread);
    }
}
