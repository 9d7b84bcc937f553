//! Assigns tasks to the members of a classic group. The leader calls this pure function.
//!
//! Invariants of every assignment (`assignor_tests.rs`):
//!
//! * An active task has one member. It is reassigned only after any member that may still be processing it has released
//!   it and rejoined.
//! * Active task counts differ by at most one between members, and between processes per thread.
//! * Members keep their tasks where balance allows. A departed member's task goes to a holder of its state.
//! * A task's standby replicas are on different processes, none of them that of the active task.
//!
//! The unit is the task, not the partition, so the topics of a task stay together whatever their partition counts. Java
//! counterpart: `StreamsPartitionAssignor` with `StickyTaskAssignor`.

use std::cmp::{Ordering, Reverse};
use std::collections::{BTreeMap, BTreeSet};

use super::layout::TaskLayout;
use crate::record::TaskId;

/// A member as the assignor sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Candidate {
    /// Its id.
    pub member_id: String,
    /// Its process.
    pub process_id: String,
    /// Active tasks that it may still be processing.
    pub active: BTreeSet<TaskId>,
    /// Standby tasks that it has.
    pub standby: BTreeSet<TaskId>,
}

/// One member's assignment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// Active tasks.
    pub active: BTreeSet<TaskId>,
    /// Standby tasks.
    pub standby: BTreeSet<TaskId>,
    /// Whether it must rejoin after releasing its revoked tasks, because other members are waiting for them.
    pub join_again: bool,
}

/// Assigns the tasks. `replicas` is `num.standby.replicas`. Returns one assignment per member, in the same order. The
/// result depends only on the arguments.
#[must_use]
pub fn assign(layout: &TaskLayout, members: &[Candidate], replicas: usize) -> Vec<Share> {
    let mut plan = Plan::new(members);
    plan.keep_and_allot(layout);
    plan.balance();
    let mut shares = plan.hand_out();
    plan.copy(layout, replicas, &mut shares);
    shares
}

struct Plan<'a> {
    members: &'a [Candidate],
    /// The process of each member, and the members and active tasks of each process.
    process_of: Vec<usize>,
    processes: Vec<Load>,
    /// The target assignment of active tasks, by member.
    tasks: Vec<BTreeSet<TaskId>>,
    /// The members that may still be processing each task.
    holders: BTreeMap<TaskId, Vec<usize>>,
}

/// Tasks and threads of a process.
#[derive(Clone, Copy, Debug, Default)]
struct Load {
    tasks: usize,
    threads: usize,
}

impl Load {
    /// Returns what the last task adds to `tasks * tasks / threads`, whose sum over all processes is minimized.
    fn of_last_task(self) -> Load {
        let tasks = (2 * self.tasks).saturating_sub(1);
        Load { tasks, ..self }
    }

    /// Returns what one more task would add to it.
    fn of_next_task(self) -> Load {
        let tasks = 2 * self.tasks + 1;
        Load { tasks, ..self }
    }

    /// Compares by tasks per thread.
    fn compare(self, other: Load) -> Ordering {
        (self.tasks * other.threads).cmp(&(other.tasks * self.threads))
    }
}

impl<'a> Plan<'a> {
    fn new(members: &'a [Candidate]) -> Self {
        let names: BTreeSet<&str> = members.iter().map(|member| &*member.process_id).collect();
        let names: Vec<&str> = names.into_iter().collect();
        let place = |member: &Candidate| names.binary_search(&&*member.process_id).unwrap_or(0);
        let process_of: Vec<usize> = members.iter().map(place).collect();
        let mut processes = vec![Load::default(); names.len()];
        for process in &process_of {
            if let Some(load) = processes.get_mut(*process) {
                load.threads += 1;
            }
        }
        let mut holders: BTreeMap<TaskId, Vec<usize>> = BTreeMap::new();
        for (index, member) in members.iter().enumerate() {
            for task in &member.active {
                holders.entry(*task).or_default().push(index);
            }
        }
        Self {
            members,
            process_of,
            processes,
            tasks: vec![BTreeSet::new(); members.len()],
            holders,
        }
    }

    fn load(&self, member: usize) -> usize {
        self.tasks.get(member).map_or(0, BTreeSet::len)
    }

    fn process(&self, member: usize) -> Load {
        let process = self.process_of.get(member).copied().unwrap_or(0);
        self.processes.get(process).copied().unwrap_or_default()
    }

    fn give(&mut self, task: TaskId, member: usize) {
        if let Some(tasks) = self.tasks.get_mut(member) {
            tasks.insert(task);
        }
        if let Some(load) = self.process_of.get(member).and_then(|of| self.processes.get_mut(*of)) {
            load.tasks += 1;
        }
    }

    fn take(&mut self, task: TaskId, member: usize) {
        if let Some(tasks) = self.tasks.get_mut(member) {
            tasks.remove(&task);
        }
        if let Some(load) = self.process_of.get(member).and_then(|of| self.processes.get_mut(*of)) {
            load.tasks -= 1;
        }
    }

    /// Keeps every task with its owner. An unowned task goes to a member with a standby replica if that member has
    /// capacity, and otherwise to the least loaded member.
    fn keep_and_allot(&mut self, layout: &TaskLayout) {
        let all: Vec<TaskId> = layout.task_ids().collect();
        let room = all.len().div_ceil(self.members.len().max(1));
        let mut free = Vec::new();
        for task in all {
            match self.holders.get(&task).map(Vec::as_slice) {
                Some(&[holder, ..]) => self.give(task, holder),
                _ => free.push(task),
            }
        }
        let mut cold = Vec::new();
        for task in free {
            let warm = |index: &usize| self.has_copy(*index, task) && self.load(*index) < room;
            let warm = (0..self.members.len()).filter(warm);
            match warm.min_by(|a, b| self.by_load(*a, *b, task)) {
                Some(member) => self.give(task, member),
                None => cold.push(task),
            }
        }
        for task in cold {
            let members = 0..self.members.len();
            if let Some(member) = members.min_by(|a, b| self.by_load(*a, *b, task)) {
                self.give(task, member);
            }
        }
    }

    fn has_copy(&self, member: usize, task: TaskId) -> bool {
        self.members
            .get(member)
            .is_some_and(|member| member.standby.contains(&task))
    }

    /// Orders members by their own load, then their process's load per thread, then their tasks of this sub-topology.
    fn by_load(&self, a: usize, b: usize, task: TaskId) -> Ordering {
        let alike = |member: usize| self.of_subtopology(member, task.subtopology);
        let by_member = self.load(a).cmp(&self.load(b));
        by_member
            .then_with(|| self.process(a).compare(self.process(b)))
            .then_with(|| alike(a).cmp(&alike(b)))
            .then_with(|| self.name(a).cmp(self.name(b)))
    }

    fn name(&self, member: usize) -> &str {
        self.members.get(member).map_or("", |member| &member.member_id)
    }

    fn of_subtopology(&self, member: usize, subtopology: u32) -> usize {
        let range = TaskId::new(subtopology, 0)..=TaskId::new(subtopology, i32::MAX);
        self.tasks.get(member).map_or(0, |tasks| tasks.range(range).count())
    }

    /// Moves tasks one by one from the most to the least loaded member, as long as that balances the members, or
    /// balances the processes without unbalancing the members. Each move lowers a sum of squares, so this terminates.
    fn balance(&mut self) {
        while let Some((task, from, to)) = self.best_move() {
            self.take(task, from);
            self.give(task, to);
        }
    }

    fn gains_tasks(&self, member: usize) -> bool {
        let both = self.tasks.get(member).zip(self.members.get(member));
        both.is_some_and(|(tasks, member)| !tasks.is_subset(&member.active))
    }

    /// Returns a task, its member, and the member to which it should move.
    fn best_move(&self) -> Option<(TaskId, usize, usize)> {
        let order = |a: &usize, b: &usize, cost: fn(Load) -> Load| {
            let by_process = cost(self.process(*a)).compare(cost(self.process(*b)));
            (self.load(*a).cmp(&self.load(*b)).then(by_process)).then_with(|| self.name(*b).cmp(self.name(*a)))
        };
        let members = || 0..self.members.len();
        let to = members().min_by(|a, b| order(a, b, Load::of_next_task))?;
        let givers = || members().filter(|from| self.improves(*from, to));
        let by_load = |a: &usize, b: &usize| order(a, b, Load::of_last_task);
        // Tasks that their member does not have yet move first, because that revokes nothing.
        let gaining = givers().filter(|from| self.gains_tasks(*from));
        let from = gaining.max_by(by_load).or_else(|| givers().max_by(by_load))?;
        Some((self.cheapest(from, to)?, from, to))
    }

    /// Returns whether moving a task improves the balance.
    fn improves(&self, from: usize, to: usize) -> bool {
        match self.load(from).saturating_sub(self.load(to)) {
            0 => false,
            1 => (self.process(from).of_last_task())
                .compare(self.process(to).of_next_task())
                .is_gt(),
            _ => true,
        }
    }

    /// Returns the cheapest task to move. It prefers one that `to` already holds, then one that `from` does not hold,
    /// then one of which `to` has a standby replica, then one from the sub-topology in which `from` has the largest surplus
    /// over `to`.
    fn cheapest(&self, from: usize, to: usize) -> Option<TaskId> {
        let tasks = self.tasks.get(from)?.iter().copied();
        let surplus = |task: TaskId| {
            let (here, there) = (
                self.of_subtopology(from, task.subtopology),
                self.of_subtopology(to, task.subtopology),
            );
            here as i64 - there as i64
        };
        tasks.max_by_key(|task| {
            let holds = |member| self.holders.get(task).is_some_and(|holders| holders.contains(&member));
            (
                holds(to),
                !holds(from),
                self.has_copy(to, *task),
                surplus(*task),
                Reverse(*task),
            )
        })
    }

    /// Assigns the tasks that no other member may still be processing, and revokes the rest from their holders.
    fn hand_out(&self) -> Vec<Share> {
        let mut shares = vec![Share::default(); self.members.len()];
        for (index, tasks) in self.tasks.iter().enumerate() {
            for task in tasks {
                let holders = self.holders.get(task).map_or(&[][..], Vec::as_slice);
                let others: Vec<usize> = holders.iter().copied().filter(|holder| *holder != index).collect();
                if others.is_empty() {
                    if let Some(share) = shares.get_mut(index) {
                        share.active.insert(*task);
                    }
                    continue;
                }
                // Revoke it from all members that claim it, because it is unknown which claim is valid.
                for holder in holders {
                    if let Some(share) = shares.get_mut(*holder) {
                        share.join_again = true;
                    }
                }
            }
        }
        shares
    }

    /// Adds the standby replicas, preferring members that already have one, then those with the fewest.
    fn copy(&self, layout: &TaskLayout, replicas: usize, shares: &mut [Share]) {
        let replicas = replicas.min(self.processes.len().saturating_sub(1));
        let stateful: Vec<TaskId> = layout.stateful_ids().collect();
        let room = (stateful.len() * replicas).div_ceil(self.members.len().max(1));
        let owner = |task: &TaskId| self.tasks.iter().position(|tasks| tasks.contains(task));
        let place = |member: usize| self.process_of.get(member).copied();
        for task in stateful {
            let mut taken: BTreeSet<Option<usize>> = owner(&task).map(place).into_iter().collect();
            for _ in 0..replicas {
                let free = (0..self.members.len()).filter(|member| !taken.contains(&place(*member)));
                let key = |member: &usize| {
                    let copies = shares.get(*member).map_or(0, |share| share.standby.len());
                    let was_active = self.holders.get(&task).is_some_and(|holders| holders.contains(member));
                    let stays = (was_active || self.has_copy(*member, task)) && copies < room;
                    (!stays, copies, self.load(*member), self.name(*member))
                };
                let Some(member) = free.min_by_key(key) else { break };
                taken.insert(place(member));
                if let Some(share) = shares.get_mut(member) {
                    share.standby.insert(task);
                }
            }
        }
    }
}

#[cfg(test)]
#[path = "assignor_tests.rs"]
mod tests;
