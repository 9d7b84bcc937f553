//! Assigns tasks to the members of a classic group. The leader calls this pure function.
//!
//! It first computes a balanced *target* for the active tasks (`balance`) and their standbys (`standbys`). It then goes
//! only as far towards that as the members' state allows. These hold for every assignment:
//!
//! * An active task has one member. It is reassigned only after any member that may still be processing it has released
//!   it and rejoined.
//! * A running task moves only to a process whose copy is warm. Until then its target warms it up, as a standby task.
//! * Any other task goes to a warm copy, or else to the most complete one.
//! * A task's standbys are on different processes, none of them that of the active task. A warm standby is kept until
//!   its replacement is warm.
//!
//! In the target, active task counts differ by at most one between members, and between processes per thread.
//!
//! The unit is the task, not the partition, so the topics of a task stay together whatever their partition counts. Java
//! counterpart: `StreamsPartitionAssignor` with `HighAvailabilityTaskAssignor`.

mod balance;
mod group;
mod standbys;

use std::collections::{BTreeMap, BTreeSet};

use self::group::{Group, Member, Task};
use super::layout::TaskLayout;
use crate::membership::codec::warm_up::{Advice, Report};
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

/// What an assignment aims for, besides balance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Placement {
    /// Few moves and few rebalances.
    #[default]
    Sticky,
    /// Staying balanced while a deploy stops one instance after another. Each instance's standbys are spread over the
    /// others, running tasks make room for those of a stopped instance, and the advice lists every cold standby.
    ForDeploys,
}

/// Assigns the tasks without warm-ups. `replicas` is `num.standby.replicas`. Returns one assignment per member, in the
/// same order. The result depends only on the arguments.
#[must_use]
pub fn assign(layout: &TaskLayout, members: &[Candidate], replicas: usize) -> Vec<Share> {
    let members = Vec::from_iter(members.iter().map(|member| (member, None)));
    let assigned = assign_with(layout, &members, replicas, None, Placement::Sticky);
    assigned.into_iter().map(|(share, _)| share).collect()
}

/// Like [`assign`], with each member's report. `max_warm_ups` is `max.warmup.replicas`; with `None`, members have no
/// reports and tasks move at once.
pub(super) fn assign_with(
    layout: &TaskLayout,
    members: &[(&Candidate, Option<&Report>)],
    replicas: usize,
    max_warm_ups: Option<usize>,
    placement: Placement,
) -> Vec<(Share, Advice)> {
    let group = Group::new(layout, members);
    let targets = balance::targets(&group, max_warm_ups.is_some(), placement);
    let wanted = standbys::targets(&group, &targets, replicas, placement);
    let has_no_heir = (members.iter()).all(|(_, report)| report.is_none_or(|report| report.is_leaving));
    let empty = |(_, report): &(&Candidate, Option<&Report>)| {
        let advice = Advice {
            has_no_heir,
            ..Advice::confirming(*report)
        };
        (Share::default(), advice)
    };
    let mut outcome = Outcome {
        members: members.iter().map(empty).collect(),
        warms_up: max_warm_ups.is_some(),
        under_way: 0,
        by_process: BTreeMap::new(),
        waiting: Vec::new(),
    };
    for ((task, target), wanted) in group.tasks.iter().zip(targets).zip(&wanted) {
        let holder = outcome.holder(&group, task, target);
        outcome.hand_out(task, holder, target);
        outcome.place_standbys(task, holder, target, wanted);
    }
    outcome.start_warm_ups(max_warm_ups.unwrap_or(0));
    if placement == Placement::ForDeploys {
        outcome.await_cold_standbys(members);
    }
    outcome.members
}

/// The assignment while it is built.
struct Outcome {
    members: Vec<(Share, Advice)>,
    warms_up: bool,
    /// The warm-ups that count towards `max.warmup.replicas`. Stalled ones do not, or they would block the whole group.
    under_way: usize,
    /// The warm-ups of each process, including the stalled ones. The same limit applies.
    by_process: BTreeMap<usize, usize>,
    /// The warm-ups that have not started.
    waiting: Vec<(Urgency, TaskId, Member)>,
}

/// What a warm-up is for, most urgent first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Urgency {
    ScaleIn,
    Active,
    Standby,
}

impl Outcome {
    fn change(&mut self, member: Member, change: impl FnOnce(&mut Share, &mut Advice)) {
        if let Some((share, advice)) = self.members.get_mut(member.index) {
            change(share, advice);
        }
    }

    /// Returns the member that runs the task next: its target, its owner, or the least loaded one with its state.
    fn holder(&self, group: &Group, task: &Task, target: Member) -> Member {
        if !self.warms_up || task.can_run_at(target) {
            return target;
        }
        let load = |member: Member| self.members.get(member.index).map(|(share, _)| share.active.len());
        let others = task.copies.iter().flat_map(|copy| group.members_for(copy));
        let others = others.filter(|member| task.can_run_at(*member));
        let owner = task.owner().filter(|owner| task.can_run_at(*owner));
        let best = owner.or_else(|| others.min_by_key(|member| (member.is_leaving, load(*member), *member)));
        best.unwrap_or(target)
    }

    /// Assigns the task if no other member may still be processing it, and otherwise revokes it.
    fn hand_out(&mut self, task: &Task, holder: Member, target: Member) {
        let is_free = task.is_free_for(holder);
        if is_free {
            self.change(holder, |share, advice| {
                share.active.insert(task.id);
                let best = task.best_position_outside(holder.process);
                advice.best_elsewhere.extend(best.map(|position| (task.id, position)));
            });
        } else {
            // Revoke it from all members that claim it, because it is unknown which claim is valid.
            for owner in &task.owners {
                self.change(*owner, |share, _| share.join_again = true);
            }
        }
        if !is_free || holder != target {
            self.change(target, |_, advice| advice.target.incoming.extend([task.id]));
        }
    }

    /// Places the standbys of a task, and notes the warm-ups that lead to the `wanted` ones and to its target.
    fn place_standbys(&mut self, task: &Task, holder: Member, target: Member, wanted: &[Member]) {
        if !task.is_stateful {
            return;
        }
        for member in wanted {
            self.change(*member, |_, advice| advice.target.standby.extend([task.id]));
        }
        let is_warm = |member: &Member| task.copy_in(member.process).is_some_and(|copy| copy.is_warm);
        let is_open = |member: &Member| task.copy_in(member.process).is_some_and(|copy| copy.is_open);
        let following = task.copy_in(target.process).filter(|copy| copy.is_open);
        let heir = following.map_or(target, |copy| copy.member);
        let mut planned = Vec::from_iter([heir].iter().chain(wanted).copied());
        let is_planned = |member: &Member| planned.iter().any(|other| other.process == member.process);
        let warm = task.copies.iter().filter(|copy| copy.is_warm && self.warms_up);
        let replaced = Vec::from_iter(warm.map(|copy| copy.member).filter(|member| !is_planned(member)));
        planned.retain(|member| member.process != holder.process);
        planned.sort_by_key(|member| (!is_warm(member), !is_open(member)));

        let mut placed = Vec::from_iter(planned.iter().copied().filter(is_warm));
        placed.extend(replaced.into_iter().filter(|member| member.process != holder.process));
        placed.extend(planned.iter().filter(|member| !is_warm(member)));
        placed.truncate(wanted.len());
        planned.retain(|member| self.warms_up && !is_warm(member));
        for member in planned {
            match (placed.contains(&member), member == heir) {
                (true, true) => self.warm_up(task.id, member),
                (true, false) => {}
                (false, _) if is_open(&member) => {
                    self.under_way += usize::from(task.copy_in(member.process).is_none_or(|copy| !copy.is_stalled));
                    *self.by_process.entry(member.process).or_default() += 1;
                    self.warm_up(task.id, member);
                }
                (false, true) if holder.is_leaving => self.waiting.push((Urgency::ScaleIn, task.id, member)),
                (false, true) => self.waiting.push((Urgency::Active, task.id, member)),
                (false, false) => self.waiting.push((Urgency::Standby, task.id, member)),
            }
        }
        if self.warms_up && !task.is_free_for(holder) {
            // Both sides keep the state open until the next rebalance, in case either of them fails. The next warm-up
            // waits for that too, so that it does not slow down the last records of this one.
            self.under_way += 1;
            let sides = [Some(holder), task.owner()].into_iter().flatten();
            for copy in sides.filter_map(|side| task.copy_in(side.process)) {
                if copy.is_open && placed.iter().all(|member| member.process != copy.member.process) {
                    placed.push(copy.member);
                }
            }
        }
        if task.is_free_for(holder) && !placed.is_empty() {
            self.change(holder, |_, advice| {
                advice.best_elsewhere.entry(task.id).or_default();
            });
        }
        let is_restoring = |member: &Member| is_open(member) && !is_warm(member);
        for member in placed {
            if self.warms_up && is_restoring(&holder) && is_restoring(&member) {
                // If the standby finishes first, it rejoins and takes the task over.
                self.warm_up(task.id, member);
            } else {
                self.change(member, |share, _| share.standby.extend([task.id]));
            }
        }
    }

    fn warm_up(&mut self, task: TaskId, member: Member) {
        self.change(member, |share, advice| {
            share.standby.insert(task);
            advice.warm_ups.insert(task);
        });
    }

    /// Makes members rejoin when a standby has caught up, so that the assignment shows whether any is cold.
    fn await_cold_standbys(&mut self, members: &[(&Candidate, Option<&Report>)]) {
        for ((share, advice), (_, report)) in self.members.iter_mut().zip(members) {
            let Some(report) = report else { continue };
            let is_cold = |task: &TaskId| report.copies.get(task).is_none_or(|copy| !copy.is_warm);
            advice.warm_ups.extend(share.standby.iter().copied().filter(is_cold));
        }
    }

    fn start_warm_ups(&mut self, max_warm_ups: usize) {
        let mut waiting = std::mem::take(&mut self.waiting);
        waiting.sort_unstable();
        let mut free = max_warm_ups.saturating_sub(self.under_way);
        for (_, task, member) in waiting {
            let of_process = self.by_process.entry(member.process).or_default();
            if free > 0 && *of_process < max_warm_ups {
                (free, *of_process) = (free - 1, *of_process + 1);
                self.warm_up(task, member);
            }
        }
    }
}

#[cfg(test)]
#[path = "assignor_tests.rs"]
mod tests;
#[cfg(test)]
mod warm_up_tests;
