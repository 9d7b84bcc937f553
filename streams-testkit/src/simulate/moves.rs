//! Instances that come and go while state is slow to restore, and the oracle for that: no task waits for a restore while a
//! live member has its state. In the end, the tasks must be balanced.
//!
//! The changelog records that exist at the first step stand for large state. Reading them takes half a minute.

use std::collections::BTreeMap;

use streams_core::membership::MembershipEvent;
use streams_core::restore::{positions_of, replays};
use streams_core::runtime::TaskPhase;
use streams_core::topology::find_store;
use streams_core::{TaskId, TopicPartition};
use streams_state::MemoryDisk;

use super::disruption::Disruption;
use super::process::{Instance, Thread};
use super::retention::DELETE_RETENTION_MS;
use super::watch::WATCH_MS;
use super::world::{Event, World};

/// How long the old records of one changelog partition take to read, in ms.
const RESTORE_MS: i64 = 30_000;
/// How long a task may wait after a restart, in ms. The instance must join, and the task must be handed over.
const RESTART_MS: i64 = 4_000;
/// How long closed state counts, in ms. A little later, it is too old to resume from.
const USABLE_MS: i64 = DELETE_RETENTION_MS / 4;

/// The state of the sequence and its oracle.
#[derive(Default)]
pub(super) struct Moves {
    /// The end of each changelog's old records.
    old_ends: BTreeMap<TopicPartition, i64>,
    /// When each instance last had a task's state open, with all the old records, and the sum of its positions then.
    complete: BTreeMap<(usize, TaskId), (i64, i64)>,
    /// How much longer each task may wait.
    allowance_ms: BTreeMap<TaskId, i64>,
    /// Whether the next revocation of an active task kills an instance.
    kills_at_handover: bool,
}

impl Thread {
    /// Tells the membership what state the thread has.
    pub(super) fn report_copies(&mut self, clock_ms: i64) {
        let replays = replays(self.restorer.reader());
        self.has_warm_up = !self.copies.update(&self.core, &replays, clock_ms).is_empty();
    }
}

impl World<'_> {
    /// Gives a starting process the positions of the state on its disk.
    pub(super) fn find_closed_state(&mut self, instance: usize) {
        let Some(machine) = self.instances.get(instance) else {
            return;
        };
        for task in self.group.tasks() {
            if let Some(state) = self.state_on(&machine.disk, *task) {
                machine.inventory.set_closed(*task, positions_of(&state).on_disk);
            }
            if machine.life > 1 {
                self.moves.allowance_ms.insert(*task, RESTART_MS);
            }
        }
    }

    /// Returns how long it takes to read the record at this position of a changelog, if it is an old one.
    pub(super) fn read_ms(&self, changelog: &TopicPartition, position: i64) -> Option<i64> {
        let end = self.moves.old_ends.get(changelog).filter(|_| !self.healed)?;
        (position < *end).then(|| RESTORE_MS / end)
    }

    /// Plays one step of the sequence, and plans the next.
    pub(super) fn move_instances(&mut self, step: u32) {
        if step == 0 {
            for (_, at) in self.changelog_partitions() {
                // The task that wrote the last record has them all, although its position is before the marker.
                let records = self.broker.log(&at).map(|log| log.read_committed(0, usize::MAX).0);
                let end = records.unwrap_or_default().last().map_or(0, |last| last.offset + 1);
                self.moves.old_ends.insert(at, end);
            }
        }
        let chosen = usize::try_from(self.rng.below(self.instances.len() as u64)).unwrap_or(0);
        let warms_up = |machine: &Instance| machine.threads.iter().flatten().any(|thread| thread.has_warm_up);
        match (self.rng.below(7), self.instances.iter().position(warms_up)) {
            (choice, _) if step == 0 || choice == 0 => self.disrupt(Disruption::StartAnother),
            (1, _) => self.stop(chosen),
            (2, Some(instance)) => {
                self.profile.count("crash during a warm-up");
                // Either the instance that warms up, or one that may run the task.
                let victim = if self.rng.below(2) == 0 { instance } else { chosen };
                self.crash(victim);
            }
            (3, _) => self.lose_volume(chosen),
            (4, _) => {
                if let Some(machine) = self.instances.get(chosen).filter(|machine| machine.up) {
                    machine.inventory.set_leaving(!machine.inventory.is_leaving());
                    self.profile.count("handover requested or cancelled");
                }
            }
            _ => self.moves.kills_at_handover = true,
        }
        let ms = 1_000 + self.random_ms(30_000);
        self.after(ms, Event::FaultSequence(step + 1));
    }

    /// Restarts an instance at once, with its identity and an empty disk. It gets its tasks back without a rebalance.
    fn lose_volume(&mut self, instance: usize) {
        self.crash(instance);
        self.moves.complete.retain(|(of, _), _| *of != instance);
        if let Some(machine) = self.instances.get_mut(instance) {
            machine.disk = MemoryDisk::default();
        }
        self.profile.count("restart with an empty disk");
        self.plan_start(instance, 100);
    }

    /// Kills an instance soon after an assignment has revoked an active task, if that is planned.
    pub(super) fn inspect_handover(&mut self, thread: &Thread, event: &MembershipEvent) {
        let MembershipEvent::Assigned { active, .. } = event else {
            return;
        };
        let is_revoked = || thread.core.status().tasks.iter().any(|task| !active.contains(&task.id));
        if !(self.moves.kills_at_handover && is_revoked()) {
            return;
        }
        self.moves.kills_at_handover = false;
        // The thread's own instance, or any other.
        let others = self
            .instances
            .iter()
            .flat_map(|machine| machine.threads.iter().flatten());
        let keys = Vec::from_iter(others.map(|other| other.key).chain([thread.key]));
        let chosen = usize::try_from(self.rng.below(keys.len() as u64)).unwrap_or(0);
        if let Some(key) = keys.get(chosen) {
            self.profile.count("crash during a handover");
            let ms = self.random_ms(400);
            self.after(ms, Event::Kill(*key));
        }
    }

    /// Fails if a task replays old records although a live instance has them.
    pub(super) fn check_moves(&mut self) {
        if self.moves.old_ends.is_empty() || self.healed {
            return;
        }
        let mut waiting = Vec::new();
        let live = |machine: &&Instance| machine.up && !machine.stopping;
        for machine in self.instances.iter().filter(live) {
            for thread in machine.threads.iter().flatten() {
                let status = thread.core.status();
                let running = status.tasks.iter().filter(|task| task.phase == TaskPhase::Running);
                // A revocation waits for the thread's commit, which a slow broker can delay.
                let is_settled = thread.copies.settled_tasks(&thread.core).is_some();
                let mut complete = Vec::from_iter(running.map(|task| (task.id, i64::MAX)));
                let replays = replays(thread.restorer.reader());
                for (task, stores) in thread.restorer.reader().stores() {
                    let is_old = |at: &streams_core::restore::StorePosition| {
                        self.read_ms(&at.topic_partition, at.position).is_some()
                    };
                    let position = replays.get(&task).map_or(0, |replay| replay.positions.all);
                    match (stores.iter().any(is_old), status.standbys.contains(&task)) {
                        (true, false) if is_settled && status.tasks.iter().any(|active| active.id == task) => {
                            waiting.push((thread.key, task, position));
                        }
                        (false, true) => complete.push((task, position)),
                        _ => {}
                    }
                }
                for (task, position) in complete {
                    self.moves
                        .complete
                        .insert((machine.number, task), (self.now_ms, position));
                }
            }
        }
        // A rebalance that waits for a dead member cannot move anything.
        for (key, task, own) in waiting
            .into_iter()
            .filter(|_| self.group.is_stable())
            .collect::<Vec<_>>()
        {
            let usable_ms = if self.is_on_disk(task) { USABLE_MS } else { 0 };
            let has_state = |machine: &&Instance| {
                // Members compare offsets. They cannot know that a copy which lacks fewer of them lacks slower ones.
                let is_better = |(at_ms, position): &(i64, i64)| self.now_ms - at_ms <= usable_ms && *position > own;
                machine.number != key.instance
                    && self.moves.complete.get(&(machine.number, task)).is_some_and(is_better)
            };
            let Some(other) = self
                .instances
                .iter()
                .filter(live)
                .find(has_state)
                .map(|other| other.number)
            else {
                continue;
            };
            let allowance_ms = self.moves.allowance_ms.entry(task).or_default();
            *allowance_ms -= WATCH_MS;
            if *allowance_ms < 0 {
                let what = format!("task {task} waits for a restore at {key}, although instance {other} has its state");
                return self.fail(format!("{what}. {}", self.show()));
            }
            self.profile.count("task waited for a returning instance");
        }
    }

    /// Returns whether all of a task's stores remain when it is closed.
    fn is_on_disk(&self, task: TaskId) -> bool {
        let plan = self.scenario.plan.subtopology(task.subtopology);
        let names = plan.into_iter().flat_map(|plan| &plan.stores);
        let mut stores = names.filter_map(|name| find_store(&self.scenario.topology, name));
        stores.all(|store| store.spec.persistent)
    }

    /// Returns `false` until a run with moves has balanced its tasks over the instances that are not leaving.
    pub(super) fn are_moves_done(&self) -> bool {
        let staying = self.instances.iter().filter(|machine| !machine.inventory.is_leaving());
        let threads = staying.flat_map(|machine| machine.threads.iter().flatten());
        let loads = || threads.clone().map(|thread| thread.core.status().tasks.len());
        self.moves.old_ends.is_empty()
            || loads()
                .max()
                .zip(loads().min())
                .is_none_or(|(most, least)| most - least <= 1 && loads().sum::<usize>() == self.group.tasks().len())
    }
}
