//! Tests warm-ups on a model of a group, whose members do what their assignments say.
#![cfg(test)]
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic)]

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::tests::{layout, task};
use super::*;
use crate::membership::codec::warm_up::StateCopy;

/// A member with the process of the same number, or with a shared one.
#[derive(Clone, Debug, Default)]
struct Thread {
    candidate: Candidate,
    rack: Option<String>,
    is_leaving: bool,
    /// Whether its restores make no progress.
    is_stalled: bool,
    advice: Advice,
}

#[derive(Debug)]
struct Model {
    layout: TaskLayout,
    threads: Vec<Thread>,
    /// The positions on each process's disk.
    disks: BTreeMap<String, BTreeMap<TaskId, i64>>,
    /// The end of every changelog.
    end: i64,
    replicas: usize,
    max_warm_ups: usize,
    placement: Placement,
    /// The most active tasks that a process has had.
    peak: usize,
    joined: usize,
    rebalances: usize,
    revocations: usize,
    /// The warm-ups that were given up before they were warm.
    abandoned: usize,
    slowest: std::time::Duration,
}

impl Model {
    /// Creates a balanced group that has processed records, with one member for each given process.
    fn running(tasks: &[i32], processes: &[usize], replicas: usize) -> Self {
        let mut model = Model {
            layout: layout(tasks),
            threads: Vec::new(),
            disks: BTreeMap::new(),
            end: 0,
            replicas,
            max_warm_ups: 2,
            placement: Placement::Sticky,
            peak: 0,
            joined: 0,
            rebalances: 0,
            revocations: 0,
            abandoned: 0,
            slowest: std::time::Duration::ZERO,
        };
        processes.iter().for_each(|process| model.join(*process));
        model.settle();
        model.process_records();
        model.rebalances = 0;
        model
    }

    fn join(&mut self, process: usize) {
        self.joined += 1;
        let candidate = Candidate {
            member_id: format!("m{:03}", self.joined),
            process_id: format!("p{process}"),
            ..Candidate::default()
        };
        self.threads.push(Thread {
            candidate,
            ..Thread::default()
        });
    }

    fn stop(&mut self, process: usize) {
        let name = format!("p{process}");
        self.threads.retain(|thread| thread.candidate.process_id != name);
    }

    fn position(&self, thread: &Thread, task: TaskId) -> i64 {
        let disk = self.disks.get(&thread.candidate.process_id);
        disk.and_then(|disk| disk.get(&task)).copied().unwrap_or(0)
    }

    fn set_position(&mut self, member: usize, task: TaskId, position: i64) {
        let process = self.threads[member].candidate.process_id.clone();
        self.disks.entry(process).or_default().insert(task, position);
    }

    /// Returns the members with each of their open tasks.
    fn open(&self) -> Vec<(usize, TaskId)> {
        let of = |(member, thread): (usize, &Thread)| {
            let tasks = thread.candidate.active.iter().chain(&thread.candidate.standby);
            Vec::from_iter(tasks.map(|task| (member, *task)))
        };
        self.threads.iter().enumerate().flat_map(of).collect()
    }

    fn is_warm(&self, member: usize, task: TaskId) -> bool {
        self.position(&self.threads[member], task) == self.end
    }

    /// Extends the changelogs. The warm copies follow them.
    fn process_records(&mut self) {
        let mut warm = self.open();
        warm.retain(|(member, task)| self.is_warm(*member, *task));
        self.end += 1_000;
        for (member, task) in warm {
            self.set_position(member, task, self.end);
        }
    }

    /// Completes the restores that `chosen` accepts by their number. Returns whether there were any restores.
    fn restore(&mut self, chosen: impl Fn(usize) -> bool) -> bool {
        let mut cold = self.open();
        cold.retain(|(member, task)| !self.is_warm(*member, *task) && !self.threads[*member].is_stalled);
        for (_, (member, task)) in cold.iter().enumerate().filter(|(number, _)| chosen(*number)) {
            self.set_position(*member, *task, self.end);
        }
        !cold.is_empty()
    }

    fn report(&self, thread: &Thread) -> Report {
        let disk = self.disks.get(&thread.candidate.process_id).into_iter().flatten();
        let copy = |(task, position): (&TaskId, &i64)| {
            let copy = StateCopy {
                position: *position,
                is_warm: *position == self.end,
                is_stalled: thread.is_stalled,
            };
            (*task, copy)
        };
        Report {
            copies: disk.map(copy).collect(),
            target: thread.advice.target.clone(),
            rack: thread.rack.clone(),
            is_leaving: thread.is_leaving,
        }
    }

    /// Rebalances once and checks the invariants. Returns whether a member must rejoin.
    #[allow(clippy::disallowed_types, reason = "the time is printed, not asserted")]
    fn rebalance(&mut self) -> bool {
        let reports = Vec::from_iter(self.threads.iter().map(|thread| self.report(thread)));
        let members = self.threads.iter().zip(&reports);
        let members = Vec::from_iter(members.map(|(thread, report)| (&thread.candidate, Some(report))));
        let started = std::time::Instant::now();
        let assigned = assign_with(
            &self.layout,
            &members,
            self.replicas,
            Some(self.max_warm_ups),
            self.placement,
        );
        self.slowest = self.slowest.max(started.elapsed());
        self.check(&assigned);
        self.rebalances += 1;
        let must_rejoin = assigned.iter().any(|(share, _)| share.join_again);
        let mut loads = BTreeMap::<String, usize>::new();
        for (member, (share, advice)) in assigned.into_iter().enumerate() {
            let dropped = self.threads[member].advice.warm_ups.difference(&share.standby);
            let abandoned = dropped.filter(|task| !self.is_warm(member, **task)).count();
            self.abandoned += abandoned;
            let thread = &mut self.threads[member];
            let load = loads.entry(thread.candidate.process_id.clone()).or_default();
            *load += share.active.len();
            self.peak = self.peak.max(*load);
            self.revocations += thread.candidate.active.difference(&share.active).count();
            (thread.candidate.active, thread.candidate.standby) = (share.active, share.standby);
            thread.advice = advice;
        }
        must_rejoin
    }

    /// Checks that no task waits for a restore while a member has more of its state, and the places of the standbys.
    fn check(&self, assigned: &[(Share, Advice)]) {
        let stateful = BTreeSet::from_iter(self.layout.stateful_ids());
        let mut best: BTreeMap<TaskId, i64> = BTreeMap::new();
        for thread in &self.threads {
            for (task, position) in self.disks.get(&thread.candidate.process_id).into_iter().flatten() {
                best.insert(*task, best.get(task).copied().unwrap_or(0).max(*position));
            }
        }
        let claims = self.threads.iter().enumerate();
        let claims =
            claims.flat_map(|(member, thread)| thread.candidate.active.iter().map(move |task| (*task, member)));
        let claims = BTreeMap::from_iter(claims);
        let mut places = BTreeSet::new();
        for (member, (thread, (share, _))) in self.threads.iter().zip(assigned).enumerate() {
            for task in &share.active {
                assert!(claims.get(task).is_none_or(|owner| *owner == member), "{task}");
                let has_best = self.position(thread, *task) >= best.get(task).copied().unwrap_or(0);
                assert!(
                    has_best || !stateful.contains(task),
                    "{task} waits at {member}: {self:#?}"
                );
            }
            for task in share.active.iter().chain(&share.standby) {
                let is_new = places.insert((*task, &thread.candidate.process_id));
                assert!(is_new, "{task} is twice in one process: {self:#?}");
            }
        }
    }

    /// Returns whether a member would start a rebalance.
    fn is_outdated(&self) -> bool {
        let mut threads = self.threads.iter().enumerate();
        threads.any(|(member, thread)| thread.advice.warm_ups.iter().any(|task| self.is_warm(member, *task)))
    }

    /// Rebalances until no member asks for more, without any progress of restores.
    fn rebalance_fully(&mut self) {
        let before = self.rebalances;
        while self.rebalance() || self.is_outdated() {
            assert!(self.rebalances < before + 10, "the rebalances never end: {self:#?}");
        }
    }

    /// Runs until all restores have ended. Only a member's request starts a rebalance.
    fn settle_by(&mut self, chosen: impl Fn(usize) -> bool) {
        self.rebalance_fully();
        while self.restore(&chosen) {
            assert!(self.rebalances < 2_000, "the group never settles: {self:#?}");
            self.process_records();
            if self.is_outdated() {
                self.rebalance_fully();
            }
        }
    }

    fn settle(&mut self) {
        self.settle_by(|_| true);
    }

    fn count(&self, of: impl Fn(&Thread) -> usize) -> Vec<usize> {
        self.threads.iter().map(of).collect()
    }

    fn active(&self) -> Vec<usize> {
        self.count(|thread| thread.candidate.active.len())
    }

    fn standbys(&self) -> Vec<usize> {
        self.count(|thread| thread.candidate.standby.len())
    }

    fn assert_balanced(&self) {
        let (leaving, staying): (Vec<_>, Vec<_>) = self.threads.iter().partition(|thread| thread.is_leaving);
        let loads = Vec::from_iter(staying.iter().map(|thread| thread.candidate.active.len()));
        let spread = loads.iter().max().unwrap() - loads.iter().min().unwrap();
        assert!(spread <= 1, "{loads:?} {self:#?}");
        assert_eq!(loads.iter().sum::<usize>(), self.layout.task_ids().count());
        assert!(leaving.iter().all(|thread| thread.candidate.standby.is_empty()));
        let processes = BTreeSet::from_iter(staying.iter().map(|thread| &thread.candidate.process_id));
        let standbys = self.layout.stateful_ids().count() * self.replicas.min(processes.len() - 1);
        assert_eq!(self.standbys().iter().sum::<usize>(), standbys, "{self:#?}");
        let is_waiting =
            |thread: &Thread| !thread.advice.warm_ups.is_empty() || !thread.advice.target.incoming.is_empty();
        assert!(!self.threads.iter().any(is_waiting), "{self:#?}");
    }
}

/// Stops half of the instances, one after another. Returns the most active tasks that an instance has had.
fn lose_half(tasks: &[i32], instances: usize, threads: usize, seed: usize) -> usize {
    let mut model = Model::running(tasks, &[], 1);
    model.placement = Placement::ForDeploys;
    for member in 0..instances * threads {
        model.join(member / threads);
    }
    model.settle();
    let mut left = Vec::from_iter(0..instances);
    for step in 1..=instances / 2 {
        model.process_records();
        model.stop(left.remove(seed * step % left.len()));
        model.rebalance_fully();
        // The new instances rely on the advice to see every cold copy.
        for (member, task) in model.open().into_iter().filter(|(_, task)| task.subtopology == 1) {
            assert!(model.is_warm(member, task) || model.threads[member].advice.warm_ups.contains(&task));
        }
        model.settle();
    }
    model.assert_balanced();
    model.peak
}

#[test]
fn losing_half_of_the_instances_at_most_doubles_the_load() {
    for tasks in [[6, 6], [0, 12], [12, 12], [0, 24]] {
        let total = layout(&tasks).task_ids().count();
        for instances in [4, 6, 8, 12] {
            for threads in [1, 2, 4] {
                for seed in 0..6 {
                    let peak = lose_half(&tasks, instances, threads, seed);
                    assert!(
                        peak <= (2 * total).div_ceil(instances),
                        "{peak} of {tasks:?} with {instances} instances, {threads} threads and seed {seed}"
                    );
                }
            }
        }
    }
}

#[test]
fn tasks_keep_running_while_a_new_member_warms_up() {
    let mut model = Model::running(&[0, 8], &[0], 0);
    model.join(1);
    model.rebalance_fully();
    assert_eq!((model.active(), model.standbys()), (vec![8, 0], vec![0, 2]));
    assert_eq!(model.threads[1].advice.target.incoming.len(), 4);
    model.restore(|number| number == 0);
    model.rebalance_fully();
    assert_eq!((model.active(), model.standbys()), (vec![7, 1], vec![0, 2]));
    model.settle();
    assert_eq!((model.active(), model.revocations, model.abandoned), (vec![4, 4], 4, 0));
}

#[test]
fn max_warmup_replicas_limits_the_extra_copies() {
    for (max_warm_ups, expected) in [(1, 1), (3, 3), (100, 6)] {
        let mut model = Model::running(&[0, 12], &[0], 0);
        model.max_warm_ups = max_warm_ups;
        model.join(1);
        model.rebalance_fully();
        assert_eq!(model.standbys(), [0, expected]);
    }
}

#[test]
fn warm_ups_under_way_count_for_the_whole_group() {
    let mut model = Model::running(&[0, 12], &[0], 0);
    model.join(1);
    model.rebalance_fully();
    model.join(2);
    model.rebalance_fully();
    model.rebalance_fully();
    assert_eq!(model.standbys().iter().sum::<usize>(), 2);
}

#[test]
fn stalled_warm_ups_do_not_block_other_members() {
    let mut model = Model::running(&[0, 12], &[0], 0);
    model.join(1);
    model.rebalance_fully();
    (0..12).for_each(|partition| model.set_position(1, task(1, partition), 0));
    model.threads[1].is_stalled = true;
    model.join(2);
    model.settle();
    assert_eq!((model.active(), model.standbys()), (vec![8, 0, 4], vec![0, 2, 0]));
}

#[test]
fn owner_is_notified_of_an_empty_standby() {
    let mut model = Model::running(&[0, 2], &[0], 1);
    model.join(1);
    model.rebalance();
    assert_eq!(model.threads[0].advice.best_elsewhere.len(), 2);
}

#[test]
fn stateless_and_empty_tasks_move_at_once() {
    let mut model = Model::running(&[4, 4], &[0], 0);
    model.join(1);
    model.rebalance_fully();
    assert_eq!(model.threads[1].candidate.active, [task(0, 0), task(0, 1)].into());

    let mut model = Model::running(&[0, 4], &[0], 0);
    (model.end, model.disks) = (0, BTreeMap::new());
    model.join(1);
    model.rebalance_fully();
    assert_eq!(model.active(), [2, 2]);
}

#[test]
fn a_new_thread_needs_no_warm_up() {
    let mut model = Model::running(&[0, 4], &[0], 0);
    model.join(0);
    model.rebalance_fully();
    assert_eq!((model.active(), model.standbys()), (vec![2, 2], vec![0, 0]));
}

#[test]
fn a_restoring_task_goes_back_to_a_returning_disk() {
    let mut model = Model::running(&[0, 4], &[0, 1], 0);
    let own = model.threads[1].candidate.active.clone();
    model.stop(1);
    model.rebalance_fully();
    assert_eq!(model.active(), [4]);
    own.iter().for_each(|task| model.set_position(0, *task, 300));
    model.join(1);
    model.rebalance_fully();
    assert_eq!(model.threads[1].candidate.active, own);
}

#[test]
fn a_restoring_task_moves_to_a_standby_that_finishes_first() {
    let mut model = Model::running(&[0, 2], &[0, 1], 1);
    model.disks.clear();
    model.rebalance_fully();
    let slow = *model.threads[0].candidate.active.first().unwrap();
    model.set_position(1, slow, model.end);
    assert!(model.is_outdated());
    model.rebalance_fully();
    assert!(model.threads[1].candidate.active.contains(&slow));
    model.settle();
    model.assert_balanced();
}

#[test]
fn a_task_without_an_owner_prefers_state_to_balance() {
    let mut model = Model::running(&[0, 6], &[0, 1, 2], 0);
    let lost = model.threads[2].candidate.active.clone();
    for task in &lost {
        model.set_position(0, *task, 900);
        model.set_position(1, *task, 100);
    }
    model.stop(2);
    model.rebalance_fully();
    assert_eq!((model.active(), model.standbys()), (vec![4, 2], vec![0, 1]));
    model.settle();
    model.assert_balanced();
}

#[test]
fn warm_standbys_stay_until_their_replacements_are_warm() {
    let mut model = Model::running(&[0, 12], &[0, 1], 1);
    model.join(2);
    model.rebalance_fully();
    while model.restore(|number| number == 0) {
        model.rebalance_fully();
        for task in model.layout.task_ids() {
            let is_warm = |(member, open): &(usize, TaskId)| *open == task && model.is_warm(*member, task);
            assert!(model.open().into_iter().filter(is_warm).count() >= 2, "{task}");
        }
    }
    assert_eq!((model.active(), model.standbys()), (vec![4; 3], vec![4; 3]));
    assert_eq!((model.revocations, model.abandoned), (4, 0));
}

#[test]
fn standbys_go_to_another_rack() {
    let mut model = Model::running(&[0, 8], &[0, 1, 2, 3], 1);
    for (thread, rack) in model.threads.iter_mut().zip(["a", "a", "a", "b"]) {
        thread.rack = Some(rack.to_owned());
    }
    model.settle();
    model.assert_balanced();
    assert_eq!(model.standbys()[3], 6);
    assert!(
        model.threads[3]
            .candidate
            .standby
            .is_disjoint(&model.threads[3].candidate.active)
    );
}

#[test]
fn a_leaving_member_keeps_its_tasks_until_they_are_warm_elsewhere() {
    let mut model = Model::running(&[0, 6], &[0, 1], 0);
    model.threads[0].is_leaving = true;
    model.rebalance_fully();
    assert_eq!((model.active(), model.standbys()), (vec![3, 3], vec![0, 2]));
    model.settle();
    assert_eq!((model.active(), model.standbys()), (vec![0, 6], vec![0, 0]));
    // The last member has no one to take its tasks.
    model.threads[1].is_leaving = true;
    model.stop(0);
    model.settle();
    assert_eq!(model.active(), [6]);
    assert!(model.threads[0].advice.has_no_heir);
}

#[test]
fn a_group_of_200_members_and_2000_tasks_converges() {
    for (before, replicas) in [(1, 0), (100, 1)] {
        let mut model = Model::running(
            &[400, 800, 0, 800],
            &Vec::from_iter((0..before).map(|n| n / 2)),
            replicas,
        );
        model.max_warm_ups = 500;
        (before..200).for_each(|member| model.join(member / 2));
        model.settle();
        assert_eq!(model.active(), [10; 200]);
        model.assert_balanced();
        let Model {
            rebalances,
            revocations,
            slowest,
            ..
        } = model;
        assert!(revocations <= 2_000 - 10 * before, "{revocations} tasks moved");
        println!("from {before} members: {rebalances} rebalances, slowest assignment {slowest:?}");
    }
}

#[derive(Clone, Debug)]
enum Change {
    Join(usize),
    Stop(usize),
    Leave(usize),
    Restore(usize),
}

fn changes() -> impl Strategy<Value = Vec<Change>> {
    let kinds = [Change::Join, Change::Join, Change::Stop, Change::Leave, Change::Restore];
    prop::collection::vec(
        (0..kinds.len(), 0usize..5).prop_map(move |(kind, n)| kinds[kind](n)),
        1..10,
    )
}

proptest! {
    #[test]
    fn any_history_converges_without_a_needless_restore(
        tasks in prop::collection::vec(1i32..9, 2..5),
        processes in prop::collection::vec(0usize..5, 1..6),
        changes in changes(),
        (replicas, max_warm_ups, racks, every) in (0usize..3, 1usize..4, 0usize..4, 1usize..4),
    ) {
        let mut model = Model::running(&tasks, &processes, replicas);
        model.max_warm_ups = max_warm_ups;
        for change in changes {
            let is_staying = |thread: &Thread, other: usize| {
                !thread.is_leaving && thread.candidate.process_id != format!("p{other}")
            };
            match change {
                Change::Join(process) => model.join(process),
                Change::Restore(number) => drop(model.restore(|other| other == number)),
                Change::Stop(process) | Change::Leave(process)
                    if !model.threads.iter().any(|thread| is_staying(thread, process)) => {}
                Change::Stop(process) => model.stop(process),
                Change::Leave(process) => {
                    model.threads.iter_mut().for_each(|thread| thread.is_leaving = !is_staying(thread, process));
                }
            }
            for thread in &mut model.threads {
                let process: usize = thread.candidate.process_id[1..].parse().unwrap();
                thread.rack = process.checked_rem(racks).map(|rack| rack.to_string());
            }
            model.rebalance_fully();
            model.process_records();
        }
        model.settle_by(|number| number % every == 0);
        model.assert_balanced();
        let before = (model.revocations, model.open());
        model.rebalance_fully();
        prop_assert_eq!(before, (model.revocations, model.open()));
    }
}
