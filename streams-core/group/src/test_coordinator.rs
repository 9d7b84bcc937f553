//! An in-memory coordinator of a classic group, which handles static members as brokers do.
//!
//! Source: `GroupMetadataManager` (`classicGroupJoinToClassicGroup`, `completeClassicGroupJoin`,
//! `classicGroupSyncToClassicGroup`, `expireClassicGroupMemberHeartbeat`), KIP-345, KIP-814.

use std::collections::BTreeMap;

use crate::membership::codec::classic::{
    ClassicHeartbeatRequest, JoinGroupRequest, JoinGroupResponse, JoinedMember, LeaveGroupRequest, SyncGroupRequest,
    SyncGroupResponse,
};

const ILLEGAL_GENERATION: i16 = 22;
const UNKNOWN_MEMBER: i16 = 25;
const REBALANCING: i16 = 27;
const FENCED: i16 = 82;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Empty,
    /// Joins are awaited.
    Preparing {
        until_ms: i64,
    },
    /// The assignment is awaited.
    Completing {
        until_ms: i64,
    },
    Stable,
}

#[derive(Clone, Debug, Default)]
struct Known {
    instance: String,
    metadata: Vec<u8>,
    assignment: Vec<u8>,
    /// The connection on which it waits for its join response.
    joins: Option<u64>,
    /// The connection on which it waits for its sync response.
    syncs: Option<u64>,
    has_synced: bool,
    seen_ms: i64,
    session_ms: i64,
    rebalance_ms: i64,
}

/// The persisted state that a new coordinator reads.
#[derive(Clone, Debug, Default)]
struct Written {
    generation: i32,
    leader: String,
    members: BTreeMap<String, Known>,
}

/// A response that the coordinator delays until the group is ready.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HeldAnswer {
    /// A join response.
    Joined(JoinGroupResponse),
    /// A sync response.
    Synced(SyncGroupResponse),
}

/// A mock coordinator of one classic group with static members (KIP-345), for member tests and simulators. It is passed
/// the time and requests, and returns responses. A delayed response is tied to a numbered connection, and a member that
/// has disconnected ignores it.
///
/// # Example
/// ```
/// use streams_core::membership::codec::classic::JoinGroupRequest;
/// use streams_core::test_driver::{ClassicCoordinator, HeldAnswer};
///
/// let mut group = ClassicCoordinator::default();
/// let join = JoinGroupRequest { instance_id: Some("a".into()), session_timeout_ms: 10_000, ..JoinGroupRequest::default() };
/// group.join(1, &join, 0);
/// let answers = group.take_answers();
/// assert!(matches!(&answers[..], [(1, HeldAnswer::Joined(joined))] if joined.generation == 1));
/// ```
#[derive(Clone, Debug)]
pub struct ClassicCoordinator {
    state: State,
    generation: i32,
    leader: String,
    members: BTreeMap<String, Known>,
    written: Written,
    /// The number of members ever created.
    made: u32,
    answers: Vec<(u64, HeldAnswer)>,
}

impl Default for ClassicCoordinator {
    fn default() -> Self {
        Self {
            state: State::Empty,
            generation: 0,
            leader: String::new(),
            members: BTreeMap::new(),
            written: Written::default(),
            made: 0,
            answers: Vec::new(),
        }
    }
}

fn refused_join(error_code: i16) -> HeldAnswer {
    HeldAnswer::Joined(JoinGroupResponse {
        error_code,
        generation: -1,
        ..JoinGroupResponse::default()
    })
}

fn synced(error_code: i16, assignment: Vec<u8>) -> HeldAnswer {
    HeldAnswer::Synced(SyncGroupResponse {
        error_code,
        assignment,
        ..SyncGroupResponse::default()
    })
}

impl ClassicCoordinator {
    /// Takes the responses that are due, with their connections.
    pub fn take_answers(&mut self) -> Vec<(u64, HeldAnswer)> {
        std::mem::take(&mut self.answers)
    }

    /// Returns whether the members have their assignment and none is about to join.
    #[must_use]
    pub fn is_stable(&self) -> bool {
        self.state == State::Stable
    }

    /// Returns the generation.
    #[must_use]
    pub fn generation(&self) -> i32 {
        self.generation
    }

    /// Returns the members' ids with their static identities.
    pub fn members(&self) -> impl Iterator<Item = (&str, &str)> {
        self.members
            .iter()
            .map(|(id, member)| (id.as_str(), member.instance.as_str()))
    }

    /// Checks whether the group accepts a commit with this identity. Fails with the error's name.
    ///
    /// # Errors
    /// `UNKNOWN_MEMBER_ID`, `ILLEGAL_GENERATION`; without a transaction also `REBALANCE_IN_PROGRESS`.
    pub fn check_commit(&self, member: &str, generation: i32, transactional: bool) -> Result<(), &'static str> {
        if !self.members.contains_key(member) {
            return Err("UNKNOWN_MEMBER_ID");
        }
        if generation != self.generation {
            return Err("ILLEGAL_GENERATION");
        }
        match self.state {
            State::Completing { .. } if !transactional => Err("REBALANCE_IN_PROGRESS"),
            _ => Ok(()),
        }
    }

    /// Handles a join request.
    pub fn join(&mut self, connection: u64, request: &JoinGroupRequest, now_ms: i64) {
        let instance = request.instance_id.as_deref().unwrap_or_default();
        let known = self.members.iter().find(|(_, member)| member.instance == instance);
        let known = known.map(|(id, _)| id.clone());
        match known {
            None if request.member_id.is_empty() => {
                let member = Known {
                    instance: instance.to_owned(),
                    ..Known::default()
                };
                self.enter(member, connection, request, now_ms);
                self.joined(now_ms);
            }
            Some(old) if request.member_id.is_empty() => self.replace(&old, connection, request, now_ms),
            Some(known) if known == request.member_id => self.rejoin(&known, connection, request, now_ms),
            Some(_) => self.answers.push((connection, refused_join(FENCED))),
            None => self.answers.push((connection, refused_join(UNKNOWN_MEMBER))),
        }
    }

    /// Gives a member a new id and records the connection on which it waits.
    fn enter(&mut self, mut member: Known, connection: u64, request: &JoinGroupRequest, now_ms: i64) -> String {
        self.made += 1;
        let id = format!("m{}", self.made);
        member.hear(connection, request, now_ms);
        self.members.insert(id.clone(), member);
        id
    }

    /// Replaces a member with a new one of the same static identity, fencing the old one. A stable group does not
    /// rebalance.
    fn replace(&mut self, old: &str, connection: u64, request: &JoinGroupRequest, now_ms: i64) {
        let Some(mut member) = self.members.remove(old) else {
            return;
        };
        if let Some(connection) = member.joins.take() {
            self.answers.push((connection, refused_join(FENCED)));
        }
        if let Some(connection) = member.syncs.take() {
            self.answers.push((connection, synced(FENCED, Vec::new())));
        }
        let id = self.enter(member, connection, request, now_ms);
        let led = self.leader == old;
        if led {
            self.leader.clone_from(&id);
        }
        if self.state == State::Stable {
            self.write();
            return self.send_join_response(&id, led);
        }
        self.joined(now_ms);
    }

    fn rejoin(&mut self, id: &str, connection: u64, request: &JoinGroupRequest, now_ms: i64) {
        let leads = self.leader == id;
        let Some(member) = self.members.get_mut(id) else { return };
        let same = member.metadata == request.metadata;
        member.hear(connection, request, now_ms);
        match self.state {
            State::Completing { .. } if same => self.send_join_response(id, false),
            State::Stable if same && !leads => self.send_join_response(id, false),
            _ => self.joined(now_ms),
        }
    }

    /// Handles a member that is waiting to join, which starts a rebalance.
    fn joined(&mut self, now_ms: i64) {
        match self.state {
            State::Preparing { .. } => self.complete_if_all(now_ms),
            _ => self.prepare(now_ms),
        }
    }

    /// Sends a member its join response.
    fn send_join_response(&mut self, id: &str, skip_assignment: bool) {
        let response = self.response(id, skip_assignment);
        let connection = self.members.get_mut(id).and_then(|member| member.joins.take());
        let answer = connection.map(|connection| (connection, HeldAnswer::Joined(response)));
        self.answers.extend(answer);
    }

    fn response(&self, id: &str, skip_assignment: bool) -> JoinGroupResponse {
        let member = |(id, member): (&String, &Known)| JoinedMember {
            member_id: id.clone(),
            instance_id: Some(member.instance.clone()),
            metadata: member.metadata.clone(),
        };
        let all = self.members.iter().filter(|_| self.leader == id);
        JoinGroupResponse {
            generation: self.generation,
            leader: self.leader.clone(),
            member_id: id.to_owned(),
            skip_assignment,
            members: all.map(member).collect(),
            ..JoinGroupResponse::default()
        }
    }

    fn max_rebalance_ms(&self) -> i64 {
        let all = self.members.values().map(|member| member.rebalance_ms);
        all.max().unwrap_or(0)
    }

    /// Requires all members to rejoin. A pending assignment becomes void.
    fn prepare(&mut self, now_ms: i64) {
        if matches!(self.state, State::Completing { .. }) {
            for member in self.members.values_mut() {
                member.assignment.clear();
                let waits = member.syncs.take();
                self.answers
                    .extend(waits.map(|connection| (connection, synced(REBALANCING, Vec::new()))));
            }
        }
        let until_ms = now_ms + self.max_rebalance_ms();
        self.state = State::Preparing { until_ms };
        self.complete_if_all(now_ms);
    }

    fn complete_if_all(&mut self, now_ms: i64) {
        if self.members.values().all(|member| member.joins.is_some()) {
            self.complete(now_ms);
        }
    }

    /// Starts a generation. Static members that have not rejoined are unchanged.
    fn complete(&mut self, now_ms: i64) {
        let until_ms = now_ms + self.max_rebalance_ms();
        let joins = |member: &Known| member.joins.is_some();
        if !self.members.is_empty() && !self.members.values().any(joins) {
            self.state = State::Preparing { until_ms };
            return;
        }
        self.generation += 1;
        if !self.members.get(&self.leader).is_some_and(joins) {
            let first = self.members.iter().find(|(_, member)| joins(member));
            self.leader = first.map(|(id, _)| id.clone()).unwrap_or_default();
        }
        if self.members.is_empty() {
            self.state = State::Empty;
            return self.write();
        }
        self.state = State::Completing { until_ms };
        for id in self.members.keys().cloned().collect::<Vec<_>>() {
            if let Some(member) = self.members.get_mut(&id) {
                (member.seen_ms, member.has_synced) = (now_ms, false);
            }
            self.send_join_response(&id, false);
        }
    }

    /// Handles a sync request.
    pub fn sync(&mut self, connection: u64, request: &SyncGroupRequest, now_ms: i64) {
        let refused = self.refusal(&request.member_id, request.instance_id.as_deref(), request.generation);
        let refused = refused.or(matches!(self.state, State::Preparing { .. }).then_some(REBALANCING));
        let Some(member) = self.members.get_mut(&request.member_id).filter(|_| refused.is_none()) else {
            let code = refused.unwrap_or(UNKNOWN_MEMBER);
            return self.answers.push((connection, synced(code, Vec::new())));
        };
        member.has_synced = true;
        if self.state == State::Stable {
            let answer = synced(0, member.assignment.clone());
            return self.answers.push((connection, answer));
        }
        member.syncs = Some(connection);
        if self.leader != request.member_id {
            return;
        }
        for (id, member) in &mut self.members {
            let given = request.assignments.iter().find(|given| given.member_id == *id);
            member.assignment = given.map(|given| given.assignment.clone()).unwrap_or_default();
            member.seen_ms = now_ms;
            let waits = member.syncs.take();
            self.answers
                .extend(waits.map(|connection| (connection, synced(0, member.assignment.clone()))));
        }
        self.state = State::Stable;
        self.write();
    }

    /// Handles a heartbeat.
    pub fn heartbeat(&mut self, request: &ClassicHeartbeatRequest, now_ms: i64) -> i16 {
        let refused = self.refusal(&request.member_id, request.instance_id.as_deref(), request.generation);
        if let Some(code) = refused {
            return code;
        }
        if let Some(member) = self.members.get_mut(&request.member_id) {
            member.seen_ms = now_ms;
        }
        match self.state {
            State::Preparing { .. } => REBALANCING,
            _ => 0,
        }
    }

    fn refusal(&self, member: &str, instance: Option<&str>, generation: i32) -> Option<i16> {
        match self.members.get(member) {
            None if self.members.values().any(|known| Some(&*known.instance) == instance) => Some(FENCED),
            None => Some(UNKNOWN_MEMBER),
            Some(_) if generation != self.generation => Some(ILLEGAL_GENERATION),
            Some(_) => None,
        }
    }

    /// Handles a leave request. Without a member id, the static identity selects the member.
    pub fn leave(&mut self, request: &LeaveGroupRequest, now_ms: i64) -> i16 {
        let instance = request.instance_id.as_deref().unwrap_or_default();
        let fits = |id: &str, member: &Known| {
            member.instance == instance && (request.member_id.is_empty() || request.member_id == id)
        };
        if self.remove(fits, now_ms).is_empty() {
            UNKNOWN_MEMBER
        } else {
            0
        }
    }

    /// Removes members. Those that are waiting are notified, and the others rebalance.
    fn remove(&mut self, is_gone: impl Fn(&str, &Known) -> bool, now_ms: i64) -> Vec<String> {
        let gone = self.members.iter().filter(|(id, member)| is_gone(id, member));
        let gone: Vec<String> = gone.map(|(id, _)| id.clone()).collect();
        for id in &gone {
            let member = self.members.remove(id);
            let waits = member.and_then(|member| member.joins);
            self.answers
                .extend(waits.map(|connection| (connection, refused_join(UNKNOWN_MEMBER))));
        }
        match self.state {
            _ if gone.is_empty() => {}
            State::Preparing { .. } => self.complete_if_all(now_ms),
            State::Completing { .. } | State::Stable => self.prepare(now_ms),
            State::Empty => {}
        }
        gone
    }

    /// Advances time: removes members whose sessions have expired, and completes a timed-out rebalance without the
    /// missing members. Returns the removed members.
    pub fn tick(&mut self, now_ms: i64) -> Vec<String> {
        let is_silent = |_: &str, member: &Known| {
            member.joins.is_none() && member.syncs.is_none() && now_ms - member.seen_ms > member.session_ms
        };
        let mut gone = self.remove(is_silent, now_ms);
        match self.state {
            State::Preparing { until_ms } if now_ms >= until_ms => self.complete(now_ms),
            State::Completing { until_ms } if now_ms >= until_ms => {
                gone.extend(self.remove(|_, member| !member.has_synced, now_ms));
            }
            _ => {}
        }
        gone
    }

    /// Removes all members without notifying them.
    pub fn forget_members(&mut self) {
        self.members.clear();
        self.leader.clear();
        self.generation += 1;
        self.state = State::Empty;
        self.write();
    }

    /// Starts a rebalance, as when a member's metadata changes.
    pub fn disturb(&mut self, now_ms: i64) {
        if matches!(self.state, State::Stable | State::Completing { .. }) {
            self.prepare(now_ms);
        }
    }

    /// Simulates a coordinator failover. The new coordinator reads the persisted state and restarts every session.
    /// Pending requests get no response.
    pub fn move_to_another_broker(&mut self, now_ms: i64) {
        let Written {
            generation,
            leader,
            members,
        } = self.written.clone();
        (self.generation, self.leader, self.members) = (generation, leader, members);
        self.answers.clear();
        for member in self.members.values_mut() {
            member.seen_ms = now_ms;
        }
        self.state = if self.members.is_empty() {
            State::Empty
        } else {
            State::Stable
        };
    }

    fn write(&mut self) {
        let mut members = self.members.clone();
        for member in members.values_mut() {
            (member.joins, member.syncs) = (None, None);
        }
        self.written = Written {
            generation: self.generation,
            leader: self.leader.clone(),
            members,
        };
    }
}

impl Known {
    fn hear(&mut self, connection: u64, request: &JoinGroupRequest, now_ms: i64) {
        self.metadata.clone_from(&request.metadata);
        self.joins = Some(connection);
        self.seen_ms = now_ms;
        self.session_ms = i64::from(request.session_timeout_ms);
        self.rebalance_ms = i64::from(request.rebalance_timeout_ms);
    }
}
