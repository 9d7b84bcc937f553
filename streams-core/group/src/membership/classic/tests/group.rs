//! Tests entire groups against a model coordinator, with members that crash, stall, are partitioned and return. The
//! tests look for the worst failure: two threads that both commit work on one task.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::*;
use crate::test_coordinator::{ClassicCoordinator, HeldAnswer};

const TASKS: i32 = 7;

/// xorshift64*, which always produces the same sequence for a seed.
struct Random(u64);

impl Random {
    fn below(&mut self, end: u64) -> u64 {
        self.0 ^= self.0 >> 12;
        self.0 ^= self.0 << 25;
        self.0 ^= self.0 >> 27;
        (self.0.wrapping_mul(0x2545_f491_4f6c_dd1d) >> 33) % end
    }

    fn one_in(&mut self, times: u64) -> bool {
        self.below(times) == 0
    }
}

/// A model of a stream thread without records. A task is a counter that is read when the task starts, incremented by
/// work, and committed with the identity from the last event.
#[derive(Default)]
struct Thread {
    events: VecDeque<MembershipEvent>,
    identity: Option<MemberEpoch>,
    /// Each task's committed value when it was last read, and its current value.
    tasks: BTreeMap<TaskId, (u64, u64)>,
    holds: bool,
}

struct Node {
    process: String,
    member: ClassicMember,
    thread: Thread,
    /// The connection on which a join or sync is awaited.
    awaits: Option<u64>,
    /// Until when the entire node is frozen, and until when only the stream thread is.
    frozen_until_ms: i64,
    busy_until_ms: i64,
}

struct World {
    now_ms: i64,
    random: Random,
    coordinator: ClassicCoordinator,
    /// Responses in flight, by connection.
    answers: BTreeMap<u64, HeldAnswer>,
    connections: u64,
    nodes: Vec<Node>,
    committed: BTreeMap<TaskId, u64>,
    refused: u32,
    accepted: u32,
    /// The longest time between two steps.
    step_ms: u64,
    trace: Vec<String>,
}

impl Node {
    fn new(process: usize, now_ms: i64) -> Self {
        let process = format!("p{process}");
        Self {
            member: ClassicMember::new(config(&process), now_ms),
            process,
            thread: Thread::default(),
            awaits: None,
            frozen_until_ms: 0,
            busy_until_ms: 0,
        }
    }
}

impl World {
    fn new(seed: u64, nodes: usize) -> Self {
        Self {
            now_ms: 0,
            random: Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1),
            coordinator: ClassicCoordinator::default(),
            answers: BTreeMap::new(),
            connections: 0,
            nodes: (0..nodes).map(|process| Node::new(process, 0)).collect(),
            committed: BTreeMap::new(),
            refused: 0,
            accepted: 0,
            step_ms: 40,
            trace: Vec::new(),
        }
    }

    fn note(&mut self, index: usize, what: impl std::fmt::Display) {
        self.trace
            .push(format!("{:>6} {} {what}", self.now_ms, self.nodes[index].process));
    }

    /// Returns the recent history, for failure messages.
    fn story(&self) -> String {
        let shown = self.trace.len().saturating_sub(60);
        self.trace[shown..].join("\n")
    }

    /// Runs one step of a node's membership.
    fn membership(&mut self, index: usize) {
        let now_ms = self.now_ms;
        let loses_answer = self.random.one_in(200);
        self.answers.extend(self.coordinator.take_answers());
        let node = &mut self.nodes[index];
        node.member
            .on_command(MembershipCommand::Alive { at_ms: now_ms }, now_ms);
        if let Some(connection) = node.awaits {
            if loses_answer || node.member.gives_up(now_ms) {
                node.awaits = None;
                node.member.on_failure("lost", now_ms);
            } else if let Some(answer) = self.answers.remove(&connection) {
                node.awaits = None;
                match answer {
                    HeldAnswer::Joined(response) => drop(node.member.on_joined(response, now_ms)),
                    HeldAnswer::Synced(response) => drop(node.member.on_synced(&response, now_ms)),
                }
            }
        } else {
            self.connections += 1;
            let connection = self.connections;
            match node.member.next(now_ms) {
                ClassicStep::Join(request) => {
                    self.coordinator.join(connection, &request, now_ms);
                    node.awaits = Some(connection);
                }
                ClassicStep::Sync(request) => {
                    self.coordinator.sync(connection, &request, now_ms);
                    node.awaits = Some(connection);
                }
                ClassicStep::Heartbeat(request) => {
                    let error_code = self.coordinator.heartbeat(&request, now_ms);
                    if loses_answer {
                        node.member.on_failure("lost", now_ms);
                    } else {
                        node.member.on_heartbeat(code(error_code), now_ms);
                    }
                }
                ClassicStep::Leave(request) => {
                    self.coordinator.leave(&request, now_ms);
                    node.member.on_left(code(0));
                }
                ClassicStep::Topics { .. } => node.member.on_topics(TopicsReport::Ready(layout(TASKS)), now_ms),
                ClassicStep::Wait { .. } | ClassicStep::Elsewhere => {}
                ClassicStep::End => panic!(
                    "a membership ended: {:?}\n{}",
                    events(&mut self.nodes[index].member),
                    self.story()
                ),
            }
        }
        let events = events(&mut self.nodes[index].member);
        for event in events {
            self.note(index, format!("{event:?}"));
            self.nodes[index].thread.events.push_back(event);
        }
    }

    /// Commits a node's work. An accepted commit must continue from the task's previous commit.
    fn commit(&mut self, index: usize) {
        let Some(identity) = self.nodes[index].thread.identity.clone() else {
            return;
        };
        let touched: Vec<(TaskId, (u64, u64))> = self.nodes[index].thread.tasks.clone().into_iter().collect();
        let touched: Vec<_> = touched.into_iter().filter(|(_, (read, at))| read != at).collect();
        if touched.is_empty() {
            return;
        }
        let accepted = self.coordinator.check_commit(&identity.member_id, identity.epoch, true);
        let accepted = accepted.is_ok();
        if !accepted || self.random.one_in(50) {
            self.note(index, format!("commits {touched:?} as {identity:?}: {accepted}"));
        }
        if accepted {
            self.accepted += 1;
            for (task, (read, at)) in touched {
                let before = self.committed.insert(task, at).unwrap_or(0);
                assert_eq!(before, read, "{task} was committed by two\n{}", self.story());
                self.nodes[index].thread.tasks.insert(task, (at, at));
            }
        } else {
            // Every task restarts from its committed value.
            self.refused += 1;
            let tasks: Vec<TaskId> = self.nodes[index].thread.tasks.keys().copied().collect();
            for task in tasks {
                let committed = self.committed.get(&task).copied().unwrap_or(0);
                self.nodes[index].thread.tasks.insert(task, (committed, committed));
            }
        }
    }

    /// Runs one step of a node's stream thread: an event, or work and possibly a commit.
    fn thread(&mut self, index: usize) {
        match self.nodes[index].thread.events.pop_front() {
            Some(MembershipEvent::Rebalancing { assignment }) => {
                self.nodes[index].thread.holds = true;
                self.respond(index, assignment);
            }
            Some(MembershipEvent::Epoch { member }) => {
                self.nodes[index].thread.identity = Some(member);
                self.nodes[index].thread.holds = false;
            }
            Some(MembershipEvent::Lost { .. }) => self.nodes[index].thread.tasks.clear(),
            Some(MembershipEvent::Assigned {
                assignment,
                member,
                active,
                ..
            }) => {
                self.nodes[index].thread.identity = Some(member);
                self.nodes[index].thread.holds = false;
                self.commit(index);
                let wanted: BTreeSet<TaskId> = active.into_iter().collect();
                self.nodes[index].thread.tasks.retain(|task, _| wanted.contains(task));
                for task in wanted {
                    let committed = self.committed.get(&task).copied().unwrap_or(0);
                    let tasks = &mut self.nodes[index].thread.tasks;
                    tasks.entry(task).or_insert((committed, committed));
                }
                self.respond(index, assignment);
            }
            // The query endpoints are irrelevant here, and a member that reports an unreachable coordinator keeps retrying.
            Some(
                MembershipEvent::Endpoints { .. }
                | MembershipEvent::Refused {
                    error: MembershipError::Unreachable { .. },
                },
            ) => {}
            Some(event) => panic!("{event:?}"),
            None => {
                let work = self.random.below(3);
                let thread = &mut self.nodes[index].thread;
                thread.tasks.values_mut().for_each(|(_, at)| *at += work);
                // A thread whose acknowledgement was too late for the group still commits.
                if !thread.holds || (self.step_ms > 10 && self.random.one_in(10)) {
                    self.commit(index);
                }
            }
        }
    }

    fn respond(&mut self, index: usize, assignment: u64) {
        let active: Vec<TaskId> = self.nodes[index].thread.tasks.keys().copied().collect();
        self.nodes[index]
            .member
            .on_command(owned(assignment, &active), self.now_ms);
    }

    fn harm(&mut self) {
        let index = self.random.below(self.nodes.len() as u64) as usize;
        match self.random.below(6) {
            5 => {
                self.note(index, "sees the coordinator move");
                self.coordinator.move_to_another_broker(self.now_ms);
                // Connections to the old one break.
                for node in &mut self.nodes {
                    if node.awaits.take().is_some() {
                        node.member.on_failure("moved", self.now_ms);
                    }
                }
            }
            0 => {
                // Killed, and started again with its identity.
                self.note(index, "is killed");
                self.nodes[index] = Node::new(index, self.now_ms);
                self.nodes[index].frozen_until_ms = self.now_ms + self.random.below(15_000) as i64;
            }
            1 => {
                // The entire process is paused, possibly for longer than its session, and then resumes unaware.
                self.note(index, "is stopped");
                self.nodes[index].frozen_until_ms = self.now_ms + self.random.below(25_000) as i64;
            }
            _ => {
                // In slow user code.
                self.note(index, "is slow");
                self.nodes[index].busy_until_ms = self.now_ms + self.random.below(30_000) as i64;
            }
        }
    }

    fn run(&mut self, until_ms: i64, harmful: bool) {
        while self.now_ms < until_ms {
            self.now_ms += self.random.below(self.step_ms) as i64;
            self.coordinator.tick(self.now_ms);
            if harmful && self.random.one_in(600) {
                self.harm();
            }
            let index = self.random.below(self.nodes.len() as u64) as usize;
            if self.now_ms < self.nodes[index].frozen_until_ms {
                continue;
            }
            if self.random.one_in(2) {
                self.membership(index);
            } else if self.now_ms >= self.nodes[index].busy_until_ms {
                self.thread(index);
            }
        }
    }
}

#[test]
fn rule_1_1_two_members_never_commit_the_same_task() {
    // The nightly property test run also raises the number of these cases.
    let cases = std::env::var("PROPTEST_CASES")
        .ok()
        .and_then(|cases| cases.parse().ok());
    let seeds: u64 = cases.map_or(40, |cases: u64| cases / 50);
    let mut harmed = 0;
    for seed in 0..seeds.max(40) {
        let mut world = World::new(seed, 2 + (seed % 4) as usize);
        world.run(300_000, true);
        harmed += world.refused;
        // Once the group is quiet, every task has exactly one owner.
        for node in &mut world.nodes {
            (node.frozen_until_ms, node.busy_until_ms) = (0, 0);
        }
        let before = world.accepted;
        world.run(400_000, false);
        let mut owned: Vec<TaskId> = world
            .nodes
            .iter()
            .flat_map(|node| node.thread.tasks.keys().copied())
            .collect();
        owned.sort();
        let all: Vec<TaskId> = (0..TASKS).map(task).collect();
        assert_eq!(owned, all, "seed {seed}\n{}", world.story());
        assert!(world.accepted > before, "seed {seed}");
    }
    assert!(harmed > 20, "the test does no harm: {harmed}");
}

#[test]
fn a_rebalance_of_healthy_members_refuses_no_commit() {
    for seed in 0..50 {
        let mut world = World::new(seed, 3);
        world.step_ms = 6;
        world.run(30_000, false);
        let refused = world.refused;
        world.nodes.push(Node::new(3, world.now_ms));
        world.run(60_000, false);
        assert!(world.nodes[3].thread.tasks.len() == 1 || world.nodes[3].thread.tasks.len() == 2);
        assert_eq!(world.refused, refused, "seed {seed}\n{}", world.story());
    }
}
