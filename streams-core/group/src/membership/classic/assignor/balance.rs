//! Computes a balanced target for the active tasks. It moves few tasks, and moves them to existing state. It starts from
//! the last target, which therefore stays the same until the members change.

use std::cmp::{Ordering, Reverse};
use std::collections::{BTreeMap, BTreeSet};

use super::Placement;
use super::group::{Group, Member, Task};

/// Returns the target of each task of the group. Without warm-ups, copies only break ties.
pub(super) fn targets(group: &Group, warms_up: bool, placement: Placement) -> Vec<Member> {
    let mut plan = Plan::new(group);
    plan.seed();
    if warms_up {
        plan.move_to_copies();
    }
    // Only after a member has left. A new member would be filled with stateless tasks.
    let is_orphan = |task: &Task| task.owners.is_empty() && task.heir.is_none();
    if placement == Placement::ForDeploys && group.tasks.iter().any(is_orphan) {
        for member in &group.staying {
            while plan.room(*member) < 0 && plan.pass_on(member.process, &mut BTreeSet::new()) {}
        }
        // A process's threads share its state. Otherwise one gains a task while another's waits for a warm-up elsewhere.
        for process in 0..plan.processes.len() {
            let threads = Vec::from_iter(plan.staying().filter(|member| member.process == process));
            plan.balance(&threads);
        }
    }
    plan.balance(&group.staying);
    plan.targets.into_iter().flatten().collect()
}

/// A task with its index in the group.
type Numbered<'a> = (usize, &'a Task);

struct Plan<'a> {
    group: &'a Group,
    /// By task.
    targets: Vec<Option<Member>>,
    /// By member.
    members: Vec<Planned>,
    /// By process.
    processes: Vec<Load>,
}

/// The tasks that are planned for a member.
#[derive(Clone, Default)]
struct Planned {
    tasks: BTreeSet<usize>,
    by_subtopology: BTreeMap<u32, i64>,
    /// How many of them it does not own yet.
    gained: i64,
}

/// Tasks and threads of a process.
#[derive(Clone, Copy, Debug, Default)]
struct Load {
    tasks: i64,
    threads: i64,
}

impl Load {
    /// Returns what the last task adds to `tasks * tasks / threads`, whose sum over all processes is minimized.
    fn of_last_task(self) -> Load {
        let tasks = (2 * self.tasks - 1).max(0);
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
    fn new(group: &'a Group) -> Self {
        let (members, processes) = group.size();
        let mut processes = vec![Load::default(); processes];
        for member in &group.staying {
            if let Some(load) = processes.get_mut(member.process) {
                load.threads += 1;
            }
        }
        Plan {
            group,
            targets: vec![None; group.tasks.len()],
            members: vec![Planned::default(); members],
            processes,
        }
    }

    fn staying(&self) -> impl Iterator<Item = Member> + use<'a> {
        self.group.staying.iter().copied()
    }

    fn load(&self, member: Member) -> usize {
        self.members.get(member.index).map_or(0, |planned| planned.tasks.len())
    }

    fn process(&self, member: Member) -> Load {
        self.processes.get(member.process).copied().unwrap_or_default()
    }

    /// Returns the member's number of tasks of the same sub-topology.
    fn alike(&self, member: Member, task: &Task) -> i64 {
        let planned = self.members.get(member.index);
        let count = planned.and_then(|planned| planned.by_subtopology.get(&task.id.subtopology));
        count.copied().unwrap_or(0)
    }

    /// Makes `to` the task's target.
    fn give(&mut self, (number, task): Numbered<'_>, to: Member) {
        let from = self.targets.get_mut(number).and_then(|target| target.replace(to));
        for (member, change) in from.map(|from| (from, -1)).into_iter().chain([(to, 1)]) {
            if let Some(planned) = self.members.get_mut(member.index) {
                match change {
                    1 => planned.tasks.insert(number),
                    _ => planned.tasks.remove(&number),
                };
                *planned.by_subtopology.entry(task.id.subtopology).or_default() += change;
                planned.gained += if task.owner() == Some(member) { 0 } else { change };
            }
            if let Some(load) = self.processes.get_mut(member.process) {
                load.tasks += change;
            }
        }
    }

    /// Keeps every task with its heir, or else with its owner unless it is restoring there and has a better copy. The others
    /// go to their best copy, and those without one to the least loaded member.
    fn seed(&mut self) {
        let (mut free, mut cold) = (Vec::new(), Vec::new());
        for (number, task) in self.group.tasks.iter().enumerate() {
            let owner = task.owner().filter(|owner| task.can_run_at(*owner));
            match task.heir.into_iter().chain(owner).find(|member| !member.is_leaving) {
                Some(member) => self.give((number, task), member),
                None => free.push((number, task)),
            }
        }
        for (number, task) in free {
            let holders = task.copies.iter().flat_map(|copy| self.group.members_for(copy));
            let holders = holders.filter(|member| !member.is_leaving);
            let by_copy = |a: &Member, b: &Member| readiness(task, *b).cmp(&readiness(task, *a));
            match holders.min_by(|a, b| by_copy(a, b).then_with(|| self.by_load(*a, *b, task))) {
                Some(member) => self.give((number, task), member),
                None => cold.push((number, task)),
            }
        }
        for (number, task) in cold {
            if let Some(member) = self.staying().min_by(|a, b| self.by_load(*a, *b, task)) {
                self.give((number, task), member);
            }
        }
    }

    /// Orders members by their own load, then their process's load per thread, then their tasks of this sub-topology.
    fn by_load(&self, a: Member, b: Member, task: &Task) -> Ordering {
        let by_member = self.load(a).cmp(&self.load(b));
        by_member
            .then_with(|| self.process(a).compare(self.process(b)))
            .then_with(|| self.alike(a, task).cmp(&self.alike(b, task)))
            .then(a.cmp(&b))
    }

    /// Orders members by their load, and then by the `cost` of a task for their process.
    fn by_cost(&self, a: Member, b: Member, cost: fn(Load) -> Load) -> Ordering {
        let by_process = || cost(self.process(a)).compare(cost(self.process(b)));
        self.load(a).cmp(&self.load(b)).then_with(by_process).then(b.cmp(&a))
    }

    /// Makes the moves that improve the balance and lead to a copy of the task's state.
    fn move_to_copies(&mut self) {
        let mut usable: BTreeMap<Member, Vec<Numbered<'a>>> = BTreeMap::new();
        for (number, task) in self.group.tasks.iter().enumerate() {
            let holders = task.copies.iter().flat_map(|copy| self.group.members_for(copy));
            for member in holders.filter(|member| !member.is_leaving) {
                usable.entry(member).or_default().push((number, task));
            }
        }
        let (tasks, members) = (self.group.tasks.len(), self.group.staying.len().max(1));
        let (least, most) = (tasks / members, tasks.div_ceil(members));
        // A member that finds nothing to take is not tried again. `best_move` completes the balance.
        while let Some(to) = (usable.keys().copied()).min_by(|a, b| self.by_cost(*a, *b, Load::of_next_task)) {
            let movable = usable.get(&to).into_iter().flatten().filter_map(|(number, task)| {
                let from = (*self.targets.get(*number)?)?;
                let has_room = self.load(from) > least && self.load(to) < most;
                let is_spread = self.alike(from, task) > self.alike(to, task) || task.owner() != Some(from);
                (has_room && is_spread && self.improves(from, to)).then_some(((*number, *task), from))
            });
            match movable.max_by_key(|((_, task), from)| self.preference(task, *from, to)) {
                Some((task, _)) => self.give(task, to),
                None => drop(usable.remove(&to)),
            }
        }
    }

    /// Returns how many tasks the member's process is below its share, which is rounded up.
    fn room(&self, member: Member) -> i64 {
        let load = self.process(member);
        let threads = usize::try_from(load.threads).unwrap_or(0);
        let share = (self.group.tasks.len() * threads).div_ceil(self.group.staying.len().max(1));
        i64::try_from(share).unwrap_or(i64::MAX) - load.tasks
    }

    /// Moves one task of a process to another that can run it without a restore. If that one has no room, it passes on a
    /// task first. Returns whether there is such a chain.
    fn pass_on(&mut self, process: usize, visited: &mut BTreeSet<usize>) -> bool {
        visited.insert(process);
        let mut moves = Vec::new();
        for (number, (task, from)) in self.group.tasks.iter().zip(&self.targets).enumerate() {
            let Some(from) = from.filter(|from| from.process == process) else {
                continue;
            };
            for to in self.staying().filter(|to| task.can_run_at(*to)) {
                let rank = (self.room(to), Reverse(self.load(to)), self.preference(task, from, to));
                moves.push((rank, (number, task), to));
            }
        }
        moves.sort_by(|a, b| a.0.cmp(&b.0));
        for (_, task, to) in moves.into_iter().rev() {
            if !visited.contains(&to.process) && (self.room(to) > 0 || self.pass_on(to.process, visited)) {
                self.give(task, to);
                return true;
            }
        }
        false
    }

    fn balance(&mut self, members: &[Member]) {
        while let Some((task, to)) = self.best_move(members) {
            self.give(task, to);
        }
    }

    /// Returns a move from the most to the least loaded member, as long as that balances the members, or balances the
    /// processes without unbalancing the members. Each move lowers a sum of squares, so they come to an end.
    fn best_move(&self, members: &[Member]) -> Option<(Numbered<'a>, Member)> {
        let takers = members.iter().copied().filter(|member| !member.is_leaving);
        let to = takers.min_by(|a, b| self.by_cost(*a, *b, Load::of_next_task))?;
        // Tasks that their member does not have yet move first, because that revokes nothing.
        let gains = |member: &Member| self.members.get(member.index).is_some_and(|planned| planned.gained > 0);
        let by_load = |a: &Member, b: &Member| self.by_cost(*a, *b, Load::of_last_task);
        let givers = members.iter().copied().filter(|from| self.improves(*from, to));
        let from = givers.max_by(|a, b| gains(a).cmp(&gains(b)).then_with(|| by_load(a, b)))?;
        let tasks = self.members.get(from.index)?.tasks.iter();
        let tasks = tasks.filter_map(|number| Some((*number, self.group.tasks.get(*number)?)));
        Some((tasks.max_by_key(|(_, task)| self.preference(task, from, to))?, to))
    }

    /// Returns whether moving a task improves the balance.
    fn improves(&self, from: Member, to: Member) -> bool {
        match self.load(from).saturating_sub(self.load(to)) {
            0 => false,
            1 => (self.process(from).of_last_task())
                .compare(self.process(to).of_next_task())
                .is_gt(),
            _ => true,
        }
    }

    /// Ranks a move. The best one revokes nothing, spreads a sub-topology, and needs the least restoring.
    fn preference(&self, task: &Task, from: Member, to: Member) -> impl Ord + use<> {
        let surplus = self.alike(from, task) - self.alike(to, task);
        let copy = task.copy_in(to.process);
        (
            (task.owner() == Some(to), task.owner() != Some(from), surplus > 0),
            copy.map(|copy| (copy.is_warm, copy.is_open)),
            (self.load(from), surplus),
            (copy.map(|copy| copy.position), Reverse(task.id)),
        )
    }
}

/// Ranks the members that have a copy of a task. Those that can run it now are equal.
fn readiness(task: &Task, member: Member) -> Option<(bool, i64)> {
    let copy = task.copy_in(member.process)?;
    Some(match task.can_run_at(member) {
        true => (true, i64::MAX),
        false => (copy.is_open, copy.position),
    })
}
