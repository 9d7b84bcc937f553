//! A stream thread's standby tasks: replicas of tasks that run elsewhere. Their state is passed to the restorer and
//! later reclaimed (`docs/internals.md`, standby tasks). Their failures never stop the thread.
//!
//! Java counterpart: `StandbyTask`, and `TaskManager.handleAssignment` where tasks are recycled.

pub(crate) mod copy_tracker;
pub(super) mod retained_stores;

use crate::restore::job::{SuspendReason, SuspendedStandby};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_state::{StateError, TaskState};

use super::RestoreJob;
use super::core::StreamThreadCore;
use super::effect::{CallFailure, Effect, RestoreFailure, Restored};
use super::slot::Slot;
use super::startup::BRING_MS;
use super::step::Step;
use crate::error::ProcessResult;
use crate::restore::StorePosition;
use crate::{TaskId, TopicPartition};
use retained_stores::RetainedStores;

/// How long a standby waits, in milliseconds, after a failed call or for state that another thread of the process still
/// holds.
const RETRY_MS: i64 = 100;
/// How long a standby backs off when its state cannot be read or written, in ms. A full disk does not recover
/// immediately.
const REST_MS: i64 = 10_000;

/// A standby's lifecycle state.
#[allow(
    clippy::large_enum_variant,
    reason = "as many as standby tasks, and most have lent their state"
)]
pub(super) enum StandbySlot {
    /// Its changelogs need to be checked. Holds the state if it is open.
    Waiting { state: Option<TaskState>, after_ms: i64 },
    /// Its state is being downloaded. Its changelogs are checked again after this time.
    Downloading { after_ms: i64 },
    /// The state is ready to be handed to the restorer.
    Ready(Option<Box<RestoreJob>>),
    /// The restorer has the state and follows the changelogs.
    Following { lease: u64 },
    /// It was an active task being restored, and the restorer is about to return the state.
    Recalled { lease: u64 },
}

/// The standbys of one stream thread.
pub(super) struct Standbys {
    slots: BTreeMap<TaskId, StandbySlot>,
    /// The standbys of the latest assignment, effective once the thread has applied it.
    pub(super) wanted: BTreeSet<TaskId>,
    /// No request is sent to the cluster before this time.
    after_ms: i64,
    /// The committed offsets of source topics that serve as changelogs, kept until they are used. `None` if nothing is
    /// committed.
    pub(super) committed: BTreeMap<TopicPartition, Option<i64>>,
    suspended: Vec<SuspendedStandby>,
    pub(super) kept: Arc<RetainedStores>,
}

impl Standbys {
    pub(super) fn new(kept: Arc<RetainedStores>) -> Self {
        Standbys {
            slots: BTreeMap::new(),
            wanted: BTreeSet::new(),
            after_ms: 0,
            committed: BTreeMap::new(),
            suspended: Vec::new(),
            kept,
        }
    }

    pub(super) fn tasks(&self) -> impl Iterator<Item = TaskId> {
        self.slots.keys().copied()
    }

    /// Returns a standby's state, unless it is closed or the restorer has it.
    fn state(&self, id: TaskId) -> Option<&TaskState> {
        match self.slots.get(&id)? {
            StandbySlot::Waiting { state, .. } => state.as_ref(),
            StandbySlot::Ready(job) => job.as_ref().map(|job| &job.state),
            StandbySlot::Downloading { .. } | StandbySlot::Following { .. } | StandbySlot::Recalled { .. } => None,
        }
    }

    fn is_downloading(&self, id: TaskId) -> bool {
        matches!(self.slots.get(&id), Some(StandbySlot::Downloading { .. }))
    }

    /// Returns whether the restorer should continue this job.
    pub(super) fn follows(&self, task: TaskId, incarnation: u64) -> bool {
        matches!(self.slots.get(&task), Some(StandbySlot::Following { lease }) if *lease == incarnation)
    }

    /// Turns an active task into a standby, keeping its state open.
    pub(super) fn take_over(&mut self, id: TaskId, slot: Slot) -> ProcessResult {
        let state = match slot {
            Slot::Running(task) => Some(task.close()?),
            Slot::Waiting { state, .. } | Slot::Starting { state, .. } | Slot::Restored { state, .. } => state,
            Slot::Restorable { job, .. } => job.map(|job| job.state),
            Slot::Restoring { lease, .. } | Slot::Recalled { lease, .. } => {
                self.slots.insert(id, StandbySlot::Recalled { lease });
                return Ok(());
            }
        };
        self.slots.insert(id, StandbySlot::Waiting { state, after_ms: 0 });
        Ok(())
    }

    /// Makes a task active, using its standby's state if there is one.
    pub(super) fn promote(&mut self, id: TaskId) -> Slot {
        let schedules = Vec::new();
        let state = match self.slots.remove(&id) {
            Some(StandbySlot::Following { lease } | StandbySlot::Recalled { lease }) => {
                return Slot::Recalled { lease, schedules };
            }
            Some(StandbySlot::Waiting { state, .. }) => state,
            Some(StandbySlot::Ready(job)) => job.map(|job| job.state),
            Some(StandbySlot::Downloading { .. }) | None => None,
        };
        Slot::Waiting { state, schedules }
    }

    /// Applies the assignment: closes revoked standbys and starts new ones.
    pub(super) fn take_up(&mut self) {
        let leaving: Vec<TaskId> = self.tasks().filter(|id| !self.wanted.contains(id)).collect();
        for id in leaving {
            tracing::info!(task_id = %id, "standby task revoked");
            match self.slots.remove(&id) {
                Some(StandbySlot::Waiting { state: Some(state), .. }) => self.hand_over_state(id, state),
                Some(StandbySlot::Ready(Some(job))) => self.hand_over_state(id, job.state),
                // The restorer notices that the job is no longer wanted and returns the state.
                _ => {}
            }
        }
        for id in &self.wanted {
            self.slots.entry(*id).or_insert(StandbySlot::Waiting {
                state: None,
                after_ms: 0,
            });
        }
    }

    /// Closes the state of a task that may be assigned to this process next.
    fn hand_over_state(&self, id: TaskId, state: TaskState) {
        self.kept.keep(id, &state);
        close(id, state);
    }

    /// Handles the loss of all tasks.
    pub(super) fn lost(&mut self) {
        self.wanted.clear();
        self.take_up();
    }

    /// Handles a failed request to the cluster.
    pub(super) fn failed(&mut self, failure: &CallFailure, now_ms: i64) {
        tracing::warn!(
            code = failure.code,
            message = failure.message,
            "failed to start standby tasks; will retry"
        );
        self.after_ms = now_ms + RETRY_MS * 10;
    }

    /// Returns the standbys whose changelogs should be checked now.
    pub(super) fn due(&self, now_ms: i64) -> Vec<TaskId> {
        let due = |slot: &StandbySlot| match slot {
            StandbySlot::Waiting { after_ms, .. } | StandbySlot::Downloading { after_ms } => *after_ms <= now_ms,
            _ => false,
        };
        if now_ms < self.after_ms {
            return Vec::new();
        }
        let slots = self.slots.iter().filter(|(_, slot)| due(slot));
        slots.map(|(id, _)| *id).collect()
    }

    fn ready(&self) -> Option<TaskId> {
        let mut slots = self.slots.iter();
        let ready = slots.find(|(_, slot)| matches!(slot, StandbySlot::Ready(Some(_))));
        ready.map(|(id, _)| *id)
    }

    /// Takes the state of a waiting standby in order to check it. Returns `None` if it is no longer waiting.
    pub(super) fn take_state(&mut self, id: TaskId) -> Option<Option<TaskState>> {
        match self.slots.get_mut(&id) {
            Some(StandbySlot::Waiting { state, .. }) => Some(state.take()),
            Some(StandbySlot::Downloading { .. }) => Some(None),
            _ => None,
        }
    }

    pub(super) fn ready_with(&mut self, job: RestoreJob) {
        self.slots.insert(job.task, StandbySlot::Ready(Some(Box::new(job))));
    }

    /// Schedules a retry.
    pub(super) fn again(&mut self, id: TaskId, state: Option<TaskState>, now_ms: i64) {
        let after_ms = now_ms + RETRY_MS;
        self.slots.insert(id, StandbySlot::Waiting { state, after_ms });
    }

    /// Makes a standby wait while its state is being downloaded.
    pub(super) fn wait_for_copy(&mut self, id: TaskId, now_ms: i64) {
        let after_ms = now_ms + BRING_MS;
        self.slots.insert(id, StandbySlot::Downloading { after_ms });
    }

    /// Schedules a retry after a longer backoff because the state is unusable. The state is reopened if `state` is
    /// `None`.
    pub(super) fn rest(&mut self, id: TaskId, state: Option<TaskState>, now_ms: i64) {
        let after_ms = now_ms + REST_MS;
        self.slots.insert(id, StandbySlot::Waiting { state, after_ms });
    }

    fn follow(&mut self, id: TaskId) -> Option<RestoreJob> {
        let slot = self.slots.get_mut(&id)?;
        let StandbySlot::Ready(job) = slot else { return None };
        let job = job.take()?;
        *slot = StandbySlot::Following { lease: job.incarnation };
        Some(*job)
    }
}

impl StreamThreadCore {
    /// Returns the next step for standbys. None starts before all active tasks run: its first fetches are large, and would
    /// delay the few records that a promoted task still needs.
    pub(super) fn next_standby_step(&self, now_ms: i64) -> Option<Step> {
        if self.standbys.slots.is_empty() || !self.status_settled() {
            return None;
        }
        if let Some(task) = self.standbys.ready() {
            return Some(Step::Follow(task));
        }
        let due = self.standbys.due(now_ms);
        if due.is_empty() {
            return None;
        }
        let unknown = self.standby_sources(&due);
        match unknown.iter().all(|at| self.standbys.committed.contains_key(at)) {
            true => Some(Step::StandbyChangelogs),
            false => Some(Step::StandbyOffsets),
        }
    }

    pub(super) fn follow_effect(&mut self, task: TaskId) -> Option<Effect> {
        self.standbys.follow(task).map(Effect::Restore)
    }

    /// Reclaims the state of an ended standby job. Returns the job if it was not a standby's.
    pub(super) fn on_standby_back(&mut self, restored: Restored, now_ms: i64) -> Option<Restored> {
        let (id, lease) = (restored.task, restored.incarnation);
        self.totals.standby_records += restored.stores.iter().map(|store| store.records).sum::<u64>();
        if let Some(Slot::Recalled { lease: recalled, .. }) = self.tasks.get(&id)
            && *recalled == lease
        {
            self.promoted(id, restored);
            return None;
        }
        match self.standbys.slots.get(&id) {
            Some(StandbySlot::Following { lease: held }) if *held == lease => self.standby_failed(restored, now_ms),
            Some(StandbySlot::Recalled { lease: held }) if *held == lease => {
                let state = usable(restored);
                self.standbys
                    .slots
                    .insert(id, StandbySlot::Waiting { state, after_ms: 0 });
            }
            _ if self.waits_for_restore(id, lease) => return Some(restored),
            _ => {
                self.suspended(&restored, SuspendReason::Migrated);
                match restored.failure {
                    Some(RestoreFailure::Fatal(_)) => close(id, restored.state),
                    _ => self.standbys.hand_over_state(id, restored.state),
                }
            }
        }
        None
    }

    fn promoted(&mut self, id: TaskId, restored: Restored) {
        if !restored.stores.is_empty() {
            self.totals.standbys_promoted += 1;
            let lag: i64 = restored.stores.iter().map(StorePosition::lag).sum();
            tracing::info!(task_id = %id, lag, "promoting the standby task to active, reusing its open state");
        }
        self.suspended(&restored, SuspendReason::Promoted);
        if let Some(Slot::Recalled { schedules, .. }) = self.tasks.get_mut(&id) {
            let schedules = std::mem::take(schedules);
            let state = usable(restored);
            self.tasks.insert(id, Slot::Waiting { state, schedules });
        }
    }

    /// Handles a failed standby, for example because its changelog is out of range, the consumer is lost or the disk is
    /// full.
    fn standby_failed(&mut self, restored: Restored, now_ms: i64) {
        let id = restored.task;
        match restored.failure {
            Some(RestoreFailure::Fatal(error)) => {
                tracing::error!(task_id = %id, %error, "failed to update the standby's state; it will be reopened after a delay");
                close(id, restored.state);
                self.standbys.rest(id, None, now_ms);
            }
            Some(RestoreFailure::Call(failure)) => {
                tracing::info!(
                    task_id = %id, code = failure.code, message = failure.message,
                    "rechecking the standby's changelogs"
                );
                self.standbys.again(id, Some(restored.state), now_ms);
            }
            None => self.standbys.again(id, Some(restored.state), now_ms),
        }
    }

    fn suspended(&mut self, restored: &Restored, reason: SuspendReason) {
        if !restored.stores.is_empty() {
            self.standbys.suspended.push(SuspendedStandby {
                task: restored.task,
                stores: restored.stores.clone(),
                reason,
            });
        }
    }

    /// Standbys that have ended since the last call.
    pub fn take_suspended_standbys(&mut self) -> Vec<SuspendedStandby> {
        std::mem::take(&mut self.standbys.suspended)
    }
}

/// Returns the state if it is still usable. State that could not be written is reopened instead.
fn usable(restored: Restored) -> Option<TaskState> {
    match restored.failure {
        Some(RestoreFailure::Fatal(error)) => {
            tracing::warn!(task_id = %restored.task, %error, "reopening the task's state");
            close(restored.task, restored.state);
            None
        }
        _ => Some(restored.state),
    }
}

fn close(id: TaskId, state: TaskState) {
    match state.close() {
        Ok(()) | Err(StateError::TaskBusy { .. }) => {}
        Err(error) => tracing::warn!(task_id = %id, %error, "failed to close the standby's state cleanly"),
    }
}
