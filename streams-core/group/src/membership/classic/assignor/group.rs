//! The members' reports, arranged by task.

use std::collections::{BTreeMap, BTreeSet};

use super::Candidate;
use crate::membership::classic::layout::TaskLayout;
use crate::membership::codec::warm_up::Report;
use crate::record::TaskId;

/// A member. Members are ordered by their ids, so the order in which they are listed has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Member {
    rank: usize,
    /// Its position in the list of candidates.
    pub(super) index: usize,
    pub(super) process: usize,
    pub(super) rack: Option<usize>,
    /// Whether it is to lose all its tasks. Never set for all members.
    pub(super) is_leaving: bool,
}

/// A process's copy of a task's state.
#[derive(Clone, Copy, Debug)]
pub(super) struct ProcessCopy {
    /// The member that has it open, or else any member of the process.
    pub(super) member: Member,
    /// Whether that member has it as an active or standby task.
    pub(super) is_open: bool,
    pub(super) is_warm: bool,
    pub(super) is_stalled: bool,
    pub(super) position: i64,
}

#[derive(Debug)]
pub(super) struct Task {
    pub(super) id: TaskId,
    pub(super) is_stateful: bool,
    /// The members that may still be processing it.
    pub(super) owners: Vec<Member>,
    /// Its target in the last assignment, if it had not arrived there.
    pub(super) heir: Option<Member>,
    /// The targets of its standbys in the last assignment.
    pub(super) standby_targets: Vec<Member>,
    /// At most one for each process.
    pub(super) copies: Vec<ProcessCopy>,
}

pub(super) struct Group {
    /// In ascending order; empty if there are no members.
    pub(super) tasks: Vec<Task>,
    /// The members that are not leaving, in ascending order.
    pub(super) staying: Vec<Member>,
    /// All members, by process.
    processes: Vec<Vec<Member>>,
}

impl Group {
    pub(super) fn new(layout: &TaskLayout, candidates: &[(&Candidate, Option<&Report>)]) -> Self {
        let members = members_of(candidates);
        let stateful: BTreeSet<TaskId> = layout.stateful_ids().collect();
        let task = |id| Task {
            id,
            is_stateful: stateful.contains(&id),
            owners: Vec::new(),
            heir: None,
            standby_targets: Vec::new(),
            copies: Vec::new(),
        };
        let ids = layout.task_ids().filter(|_| !members.is_empty());
        let mut tasks: BTreeMap<TaskId, Task> = ids.map(|id| (id, task(id))).collect();
        let reports = || (members.iter()).filter_map(|member| Some((*member, *candidates.get(member.index)?)));
        for (member, (candidate, report)) in reports() {
            for id in report.into_iter().flat_map(|report| &report.target.incoming) {
                tasks.entry(*id).and_modify(|task| task.heir = Some(member));
            }
            for id in report.into_iter().flat_map(|report| &report.target.standby) {
                tasks.entry(*id).and_modify(|task| task.standby_targets.push(member));
            }
            for id in &candidate.active {
                tasks.entry(*id).and_modify(|task| task.owners.push(member));
            }
        }
        for (member, (candidate, report)) in reports() {
            let reported = report.into_iter().flat_map(|report| report.copies.keys());
            for id in candidate.active.iter().chain(&candidate.standby).chain(reported) {
                if let Some(task) = tasks.get_mut(id).filter(|task| task.is_stateful) {
                    task.add_copy(member, candidate, report);
                }
            }
        }
        let mut processes: BTreeMap<usize, Vec<Member>> = BTreeMap::new();
        for member in &members {
            processes.entry(member.process).or_default().push(*member);
        }
        Group {
            tasks: tasks.into_values().collect(),
            staying: members.into_iter().filter(|member| !member.is_leaving).collect(),
            processes: processes.into_values().collect(),
        }
    }

    /// Returns the numbers of members and of processes, including those that are leaving.
    pub(super) fn size(&self) -> (usize, usize) {
        (self.processes.iter().map(Vec::len).sum(), self.processes.len())
    }

    /// Returns the members that can use a copy as it is: the one that has it open, or else all of its process.
    pub(super) fn members_for(&self, copy: &ProcessCopy) -> impl Iterator<Item = Member> {
        let members = self.processes.get(copy.member.process).into_iter().flatten().copied();
        members.filter(|member| !copy.is_open || *member == copy.member)
    }
}

/// Returns the members in ascending order.
fn members_of(candidates: &[(&Candidate, Option<&Report>)]) -> Vec<Member> {
    fn rack_of(report: Option<&Report>) -> Option<&str> {
        report?.rack.as_deref()
    }
    let sorted = |names: BTreeSet<_>| Vec::<&str>::from_iter(names);
    let processes = sorted(candidates.iter().map(|(member, _)| &*member.process_id).collect());
    let racks = sorted(candidates.iter().filter_map(|(_, report)| rack_of(*report)).collect());
    let leaves = |report: Option<&Report>| report.is_some_and(|report| report.is_leaving);
    let is_any_staying = !candidates.iter().all(|(_, report)| leaves(*report));
    let mut ranked = Vec::from_iter(candidates.iter().copied().enumerate());
    ranked.sort_by_key(|(_, (candidate, _))| &candidate.member_id);
    let members = ranked.into_iter().enumerate();
    let members = members.map(|(rank, (index, (candidate, report)))| Member {
        rank,
        index,
        process: processes.binary_search(&&*candidate.process_id).unwrap_or(0),
        rack: rack_of(report).and_then(|rack| racks.binary_search(&rack).ok()),
        is_leaving: is_any_staying && leaves(report),
    });
    members.collect()
}

impl Task {
    fn add_copy(&mut self, member: Member, candidate: &Candidate, report: Option<&Report>) {
        let is_owner = candidate.active.contains(&self.id);
        let is_open = is_owner || candidate.standby.contains(&self.id);
        let reported = report.map(|report| report.copies.get(&self.id).copied().unwrap_or_default());
        let (position, is_warm) = match reported {
            Some(copy) => (copy.position, copy.is_warm && is_open),
            // Without warm-ups, progress is unknown. An active task is assumed to run. A standby is assumed to be
            // complete only if no owner is left, so that no task is revoked for it.
            None if is_owner || self.owners.is_empty() => (i64::MAX, true),
            None => (0, false),
        };
        let new = ProcessCopy {
            member,
            is_open,
            is_warm,
            is_stalled: reported.is_some_and(|copy| copy.is_stalled),
            position,
        };
        let owner = self.owner();
        let rank = |copy: &ProcessCopy| (Some(copy.member) == owner, copy.is_warm, copy.is_open, copy.position);
        match self.copies.iter_mut().find(|old| old.member.process == member.process) {
            Some(old) if rank(old) < rank(&new) => *old = new,
            None if is_open || position > 0 => self.copies.push(new),
            _ => {}
        }
    }

    pub(super) fn owner(&self) -> Option<Member> {
        self.owners.first().copied()
    }

    /// Returns whether no other member may still be processing the task.
    pub(super) fn is_free_for(&self, member: Member) -> bool {
        self.owners.iter().all(|owner| *owner == member)
    }

    pub(super) fn copy_in(&self, process: usize) -> Option<&ProcessCopy> {
        self.copies.iter().find(|copy| copy.member.process == process)
    }

    /// Returns the highest position that another process has reported.
    pub(super) fn best_position_outside(&self, process: usize) -> Option<i64> {
        let others = self.copies.iter().filter(|copy| copy.member.process != process);
        others.map(|copy| copy.position).max()
    }

    /// Returns whether the task would wait for its state no longer at `member` than anywhere else.
    pub(super) fn can_run_at(&self, member: Member) -> bool {
        let here = self.copy_in(member.process);
        let best = self.copies.iter().map(|copy| copy.position).max().unwrap_or(0);
        let owner = self.owner().and_then(|owner| self.copy_in(owner.process));
        // The owner is past the position that it reported, so no other position can be compared with it.
        let is_running = owner.is_some_and(|copy| copy.is_warm);
        best <= 0 || here.is_some_and(|copy| copy.is_warm || (!is_running && copy.position >= best))
    }
}
