//! Task assignment and revocation. Group events arrive on one ordered channel together with the member epoch. A commit
//! uses the member id and epoch of the last event applied here, so a thread that was fenced and has rejoined cannot
//! commit old work under its new epoch.

pub(crate) mod outdated;

use crate::query::{AssignedTasks, GroupContact};
use std::collections::BTreeSet;

use super::commit::non_transactional::Offsets;
use super::core::StreamThreadCore;
use super::effect::GroupIdentity;
use super::slot::Slot;
use super::status::meter::AbortReason;
use super::step::Step;
use crate::TaskId;
use crate::error::ProcessResult;
use crate::task::Task;

/// The longest hold, in milliseconds. A rebalance that waits for a dead member must not pause the others' output for long.
const MAX_HOLD_MS: i64 = 2_500;

/// A hold on commits. A classic group's generation is about to change and the coordinator accepts commits of the
/// current one only, so no commit starts until the next one is known.
#[derive(Debug, Default)]
struct Hold {
    /// When the hold expires, in milliseconds since the Unix epoch. Commits then resume even if the group is still
    /// rebalancing.
    until_ms: Option<i64>,
    /// The group is waiting for an acknowledgement.
    unanswered: bool,
}

/// The group's assignment for this thread.
pub(super) struct Membership {
    group: GroupIdentity,
    /// The number of events from the group.
    heard: u64,
    /// An assignment that is not applied yet.
    wanted: Option<BTreeSet<TaskId>>,
    /// The running tasks were created when a topic had another partition count.
    outdated: bool,
    hold: Hold,
    /// The tasks that queries should expect here.
    assigned: AssignedTasks,
}

impl Membership {
    pub(super) fn new(assigned: AssignedTasks) -> Self {
        Membership {
            group: GroupIdentity::default(),
            heard: 0,
            wanted: None,
            outdated: false,
            hold: Hold::default(),
            assigned,
        }
    }

    pub(super) fn event_count(&self) -> u64 {
        self.heard
    }

    /// Returns whether no commit may begin now.
    pub(super) fn holds_commits(&self, now_ms: i64) -> bool {
        self.hold.until_ms.is_some_and(|until_ms| now_ms < until_ms)
    }

    /// Returns whether the task is about to be revoked or recreated.
    pub(super) fn ends(&self, task: TaskId) -> bool {
        self.outdated || self.wanted.as_ref().is_some_and(|wanted| !wanted.contains(&task))
    }

    pub(super) fn tasks_recreated(&mut self) {
        self.outdated = false;
    }
}

impl StreamThreadCore {
    /// Returns the group identity that commits currently carry.
    #[must_use]
    pub fn group(&self) -> &GroupIdentity {
        &self.membership.group
    }

    /// Makes the thread's tasks serve queries only while `contact` confirms that it still owns them.
    pub fn confirm_tasks_by(&self, contact: Box<dyn GroupContact>) {
        self.membership.assigned.confirm_by(contact);
    }

    /// Handles an imminent change of the group's epoch. Processing continues, but no commit starts until the next epoch
    /// is known, for at most 2.5 s and a quarter of the transaction timeout.
    /// [`Effect::Acknowledge`](super::Effect::Acknowledge) follows once no commit is in flight.
    pub fn on_rebalancing(&mut self, now_ms: i64) {
        self.membership.heard += 1;
        self.membership.hold = Hold {
            until_ms: Some(now_ms + MAX_HOLD_MS.min(self.settings.transaction_timeout_ms / 4)),
            unanswered: true,
        };
    }

    /// Handles a new assignment, which lists all tasks that this member should own. Other tasks are committed, applied
    /// and released before the assignment is acknowledged.
    pub fn on_assigned(&mut self, group: GroupIdentity, tasks: impl IntoIterator<Item = TaskId>) {
        self.on_assigned_with(group, tasks, []);
    }

    /// Like [`on_assigned`](Self::on_assigned), with the complete list of this member's standby and warm-up tasks. A
    /// task that is in both lists is active.
    pub fn on_assigned_with(
        &mut self,
        group: GroupIdentity,
        tasks: impl IntoIterator<Item = TaskId>,
        standbys: impl IntoIterator<Item = TaskId>,
    ) {
        self.membership.group = group;
        self.membership.heard += 1;
        self.membership.hold = Hold::default();
        let tasks: BTreeSet<TaskId> = tasks.into_iter().collect();
        let standbys = standbys.into_iter().filter(|task| !tasks.contains(task));
        self.standbys.wanted = standbys.collect();
        self.membership.wanted = Some(tasks);
    }

    /// Handles a new member epoch with the same tasks, or the confirmation of the current one after a [heartbeat
    /// request](super::Effect::HeartbeatNow).
    pub fn on_epoch(&mut self, group: GroupIdentity) {
        self.membership.group = group;
        self.membership.heard += 1;
        self.membership.hold = Hold::default();
    }

    /// Handles the loss of all tasks. Uncommitted work is dropped and never sent, and a new incarnation starts.
    ///
    /// # Errors
    /// Currently never fails. The result is reserved for stores that cannot be closed.
    pub fn on_lost(&mut self) -> ProcessResult {
        self.membership.heard += 1;
        self.totals.memberships_lost += 1;
        self.producer.evicted();
        self.membership.hold = Hold::default();
        self.membership.wanted = None;
        self.membership.outdated = false;
        self.standbys.lost();
        let kept = self.clear_steps();
        self.forget_epoch();
        self.partitions.release_all();
        self.start_ups.forget_all();
        self.membership.assigned.set(BTreeSet::new());
        self.totals.tasks_closed += self.tasks.len() as u64;
        for (id, slot) in std::mem::take(&mut self.tasks) {
            tracing::info!(task_id = %id, "task lost");
            if let Slot::Running(task) = slot {
                self.retire(id, task.counters());
                drop(task.into_committed());
            }
        }
        // An in-flight effect completes first; its outcome then finds the core empty.
        self.producer.abort_reason = AbortReason::TasksLost;
        self.plan_settling(kept.and_acknowledge());
        Ok(())
    }

    /// Plans what the group or a changed partition count requires. Returns `false` if they require nothing.
    pub(super) fn plan_membership(&mut self, now_ms: i64) -> ProcessResult<bool> {
        if self.changes_tasks() && self.has_claimed() && self.has_remainder() {
            // The claimed records must be processed first, and they wait for the rest of an earlier one's output.
            self.plan_commit(now_ms, self.offsets_due(now_ms))?;
        } else if self.membership.wanted.is_some() {
            if !self.has_claimed() {
                self.plan_reassignment(now_ms)?;
            }
        } else if std::mem::take(&mut self.membership.hold.unanswered) {
            self.steps.push_back(Step::Acknowledge);
        } else if self.membership.outdated {
            self.plan_fresh_tasks(now_ms)?;
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Plans a change of tasks: commit what is uncommitted while every task is still here, then release and acknowledge.
    fn plan_reassignment(&mut self, now_ms: i64) -> ProcessResult {
        let Some(wanted) = &self.membership.wanted else {
            return Ok(());
        };
        let leaves = self.tasks.keys().any(|task| !wanted.contains(task));
        if leaves && self.has_uncommitted() {
            self.plan_commit(now_ms, Offsets::Named)?;
        }
        self.steps.push_back(Step::Release);
        Ok(())
    }

    /// Releases the revoked tasks and activates the new ones.
    pub(super) fn release_and_take_up(&mut self) -> ProcessResult {
        // An assignment arrived after this step was planned, so the step is planned again.
        let leaves = |task: &Task| {
            self.membership
                .wanted
                .as_ref()
                .is_some_and(|wanted| !wanted.contains(&task.id()))
        };
        let is_unfinished = |task: &Task| self.claims() && leaves(task) && (task.has_claimed() || task.is_touched());
        if self.running().any(is_unfinished) {
            return Ok(());
        }
        let Some(wanted) = self.membership.wanted.take() else {
            return Ok(());
        };
        self.totals.rebalances += 1;
        let leaving: Vec<TaskId> = self
            .tasks
            .keys()
            .filter(|task| !wanted.contains(task))
            .copied()
            .collect();
        for id in leaving {
            let slot = self.tasks.remove(&id);
            if let Some(Slot::Running(task)) = &slot {
                self.retire(id, task.counters());
            }
            let standby = self.standbys.wanted.contains(&id);
            match slot {
                Some(slot) if standby => self.standbys.take_over(id, slot)?,
                Some(Slot::Running(task)) => drop(task.close()?),
                _ => {}
            }
            tracing::info!(task_id = %id, standby, "task revoked");
            self.totals.tasks_closed += 1;
            self.partitions.release(id);
            self.start_ups.forget_task(id, &self.plan);
            self.commit.take_undecided(id);
        }
        self.take_up(&wanted);
        self.membership.assigned.set(wanted);
        self.standbys.take_up();
        self.steps.push_back(Step::Unassign);
        self.steps.push_back(Step::Acknowledge);
        Ok(())
    }

    fn take_up(&mut self, wanted: &BTreeSet<TaskId>) {
        for id in wanted {
            if !self.tasks.contains_key(id) {
                // Uses its standby's state, now or as soon as the restorer returns it.
                self.tasks.insert(*id, self.standbys.promote(*id));
            }
        }
    }
}
