//! Computes a balanced target for the standby tasks. A standby goes to another rack than the task's other copies if there
//! is one, and otherwise stays at its last target or where its state is.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::Placement;
use super::group::{Group, Member, Task};

/// Returns the members that should have a standby of each task, given the `active` targets.
pub(super) fn targets(group: &Group, active: &[Member], replicas: usize, placement: Placement) -> Vec<Vec<Member>> {
    let processes = BTreeSet::from_iter(group.staying.iter().map(|member| member.process));
    let mut plan = Plan {
        group,
        loads: vec![(0, 0); group.size().0],
        placement,
        shared: BTreeMap::new(),
        copies: BTreeMap::new(),
    };
    for member in active {
        *plan.copies.entry(member.process).or_default() += 1;
        if let Some((_, active)) = plan.loads.get_mut(member.index) {
            *active += 1;
        }
    }
    // The first member of each task is that of the active task.
    let mut placed = Vec::from_iter(active.iter().map(|member| vec![*member]));
    let mut tasks = Vec::from_iter(group.tasks.iter().zip(&mut placed).filter(|(task, _)| task.is_stateful));
    // Tasks with a choice of copies go last, when the loads are known.
    tasks.sort_by_key(|(task, _)| task.copies.iter().filter(|copy| copy.is_open).count());
    for count in 1..=replicas.min(processes.len().saturating_sub(1)) {
        for choose in [Plan::best_copy, Plan::least_loaded] {
            for (task, members) in tasks.iter_mut().filter(|(_, members)| members.len() == count) {
                if let Some(member) = choose(&plan, task, members) {
                    plan.add(member, members, 1);
                    members.push(member);
                }
            }
        }
    }
    for moves_warm in [false, true] {
        while (tasks.iter_mut()).fold(false, |moved, (task, members)| {
            plan.balance(task, members, moves_warm) | moved
        }) {}
    }
    placed.into_iter().map(|mut members| members.split_off(1)).collect()
}

struct Plan<'a> {
    group: &'a Group,
    /// The standby and active tasks of each member.
    loads: Vec<(i64, i64)>,
    placement: Placement,
    /// The number of tasks that each [`pair`] of processes has in common. Only counted for [`Placement::ForDeploys`].
    shared: BTreeMap<[usize; 2], i64>,
    /// The number of active and standby tasks of each process.
    copies: BTreeMap<usize, i64>,
}

fn pair(a: Member, b: Member) -> [usize; 2] {
    [a.process.min(b.process), a.process.max(b.process)]
}

impl Plan<'_> {
    fn load(&self, member: Member) -> (i64, i64) {
        self.loads.get(member.index).copied().unwrap_or_default()
    }

    fn add(&mut self, member: Member, others: &[Member], change: i64) {
        *self.copies.entry(member.process).or_default() += change;
        if self.placement == Placement::ForDeploys {
            for other in others {
                *self.shared.entry(pair(member, *other)).or_default() += change;
            }
        }
        if let Some((standbys, _)) = self.loads.get_mut(member.index) {
            *standbys += change;
        }
    }

    /// Returns a test for the members that may have a standby of a task whose other copies are at `others`.
    fn eligible<'o>(&self, others: &'o [Member]) -> impl Fn(&Member) -> bool + use<'o> {
        let is_free =
            |member: &Member| !member.is_leaving && others.iter().all(|other| other.process != member.process);
        let is_apart = |member: &Member| member.rack.is_none() || others.iter().all(|other| other.rack != member.rack);
        let can_be_apart = (self.group.staying.iter()).any(|member| is_free(member) && is_apart(member));
        move |member| is_free(member) && (is_apart(member) || !can_be_apart)
    }

    /// Returns the last target, or else a member with a copy. While no copy is warm, the most complete one comes first.
    fn best_copy(&self, task: &Task, others: &[Member]) -> Option<Member> {
        let holders = task.copies.iter().flat_map(|copy| self.group.members_for(copy));
        let members = holders.chain(task.standby_targets.iter().copied());
        let members = Vec::from_iter(members.filter(self.eligible(others)));
        let is_warm = |member: &Member| task.copy_in(member.process).is_some_and(|copy| copy.is_warm);
        let is_any_warm = members.iter().any(is_warm);
        members.into_iter().min_by_key(|member| {
            let copy = task.copy_in(member.process).filter(|_| !is_any_warm);
            let position = Reverse(copy.map_or(0, |copy| copy.position));
            let is_new = !task.standby_targets.contains(member);
            (position, is_new, !is_warm(member), self.load(*member).0, *member)
        })
    }

    fn least_loaded(&self, task: &Task, others: &[Member]) -> Option<Member> {
        let members = self.group.staying.iter().copied().filter(self.eligible(others));
        members.min_by_key(|member| {
            let (standbys, active) = self.load(*member);
            let is_new = task.copy_in(member.process).is_none();
            (standbys, is_new, self.crowding(*member, others), active, *member)
        })
    }

    /// Ranks a member for [`Placement::ForDeploys`]. Processes that share tasks only with each other could pass none on
    /// when one of them stops, so the last tie goes to the next process in a ring.
    fn crowding(&self, member: Member, others: &[Member]) -> Option<impl Ord + use<>> {
        if self.placement != Placement::ForDeploys {
            return None;
        }
        let shared: i64 = others
            .iter()
            .filter_map(|other| self.shared.get(&pair(member, *other)))
            .sum();
        let copies = self.copies.get(&member.process).copied().unwrap_or(0);
        let distance = member.process.wrapping_sub(others.first()?.process);
        let (_, active) = self.load(member);
        Some((shared, copies, active, distance))
    }

    /// Moves a task's standbys to members that have at least two fewer. Returns whether any moved.
    fn balance(&mut self, task: &Task, members: &mut Vec<Member>, moves_warm: bool) -> bool {
        let mut has_moved = false;
        for slot in 1..members.len() {
            let from = members.remove(slot);
            let may_move = moves_warm || !task.copy_in(from.process).is_some_and(|copy| copy.is_warm);
            let to = may_move.then(|| self.least_loaded(task, members)).flatten();
            let to = to.filter(|to| self.load(*to).0 + 2 <= self.load(from).0);
            if let Some(to) = to {
                self.add(from, members, -1);
                self.add(to, members, 1);
                has_moved = true;
            }
            members.insert(slot, to.unwrap_or(from));
        }
        has_moved
    }
}
