//! What a member knows about its local state. The stream thread writes it, and the membership reports it to the leader.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::assignor::Placement;
use crate::membership::codec::warm_up::{Advice, Report, StateCopy};
use crate::record::TaskId;

/// Stands for the position of a copy that has followed a running task since the leader saw it.
pub(super) const ADVANCED: i64 = i64::MAX;

/// The part that the stream threads of a process share.
#[derive(Debug, Default)]
pub struct ProcessInventory {
    /// The positions of the state on disk that no thread has open.
    closed: Mutex<BTreeMap<TaskId, i64>>,
    is_leaving: AtomicBool,
    placement: Mutex<Placement>,
}

impl ProcessInventory {
    /// Records the position of a task's closed state. 0 means that there is none.
    pub fn set_closed(&self, task: TaskId, position: i64) {
        match position {
            ..=0 => lock(&self.closed).remove(&task),
            _ => lock(&self.closed).insert(task, position),
        };
    }

    /// Returns the tasks that have closed state.
    pub fn closed_tasks(&self) -> BTreeSet<TaskId> {
        lock(&self.closed).keys().copied().collect()
    }

    /// Makes a leader in this process prepare its group for losing half of the instances (`deploy.switch.at.half`).
    pub fn prepare_for_deploys(&self) {
        *lock(&self.placement) = Placement::ForDeploys;
    }

    /// Asks the group to take over this process's tasks, or withdraws that. Returns the previous value.
    pub fn set_leaving(&self, is_leaving: bool) -> bool {
        self.is_leaving.swap(is_leaving, Ordering::Relaxed)
    }

    /// Returns whether the process asks the group to take over its tasks.
    pub fn is_leaving(&self) -> bool {
        self.is_leaving.load(Ordering::Relaxed)
    }
}

/// The state of a thread's active or standby task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpenCopy {
    /// `None` until the thread has opened the state.
    pub positions: Option<Positions>,
    /// See [`StateCopy::is_warm`].
    pub is_warm: bool,
    /// See [`StateCopy::is_stalled`].
    pub is_stalled: bool,
}

/// Sums of a task's changelog positions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Positions {
    /// Of all stores.
    pub all: i64,
    /// Of the stores that remain when the state is closed.
    pub on_disk: i64,
}

/// The local state of one member. Open state is reported only by its own member, because a stuck thread never releases it
/// to the others.
#[derive(Debug, Default)]
pub struct Inventory {
    process: Arc<ProcessInventory>,
    open: Mutex<BTreeMap<TaskId, OpenCopy>>,
    advice: Mutex<Option<Advice>>,
}

impl Inventory {
    /// Creates the inventory of a member without tasks.
    #[must_use]
    pub fn new(process: Arc<ProcessInventory>) -> Self {
        Inventory {
            process,
            ..Inventory::default()
        }
    }

    /// Replaces the thread's tasks. The state of those that it no longer has counts as closed.
    pub fn update(&self, tasks: BTreeMap<TaskId, OpenCopy>) {
        for (task, best) in lock(&self.advice)
            .iter_mut()
            .flat_map(|advice| &mut advice.best_elsewhere)
        {
            if tasks.get(task).is_some_and(|copy| copy.is_warm) {
                *best = ADVANCED;
            }
        }
        let mut open = lock(&self.open);
        for (task, copy) in &*open {
            if let Some(positions) = copy.positions.filter(|_| !tasks.contains_key(task)) {
                self.process.set_closed(*task, positions.on_disk);
            }
        }
        let is_opened = |task: &TaskId| tasks.get(task).is_some_and(|copy| copy.positions.is_some());
        lock(&self.process.closed).retain(|task, _| !is_opened(task));
        *open = tasks;
    }

    /// Returns the leader's latest advice. `None` outside a classic group, and under a leader of an earlier release.
    pub fn advice(&self) -> Option<Advice> {
        lock(&self.advice).clone()
    }

    pub(super) fn placement(&self) -> Placement {
        *lock(&self.process.placement)
    }

    pub(super) fn set_advice(&self, advice: Option<Advice>) {
        *lock(&self.advice) = advice;
    }

    pub(super) fn report(&self, rack: Option<String>) -> Report {
        let target = self.advice().unwrap_or_default().target;
        let open = lock(&self.open);
        let closed = lock(&self.process.closed);
        let copy = |task: &TaskId| (*task, copy_of(*task, &open, &closed));
        Report {
            copies: open.keys().chain(closed.keys()).map(copy).collect(),
            target,
            rack,
            is_leaving: self.process.is_leaving(),
        }
    }

    /// Returns why the leader would now assign differently, if it would. Active tasks count only with `compares_active`.
    pub(super) fn outdated_advice(&self, compares_active: bool) -> Option<&'static str> {
        let advice = lock(&self.advice);
        let advice = advice.as_ref()?;
        let open = lock(&self.open);
        let closed = lock(&self.process.closed);
        let is_behind = |(task, best): (&TaskId, &i64)| {
            let copy = copy_of(*task, &open, &closed);
            open.contains_key(task) && !copy.is_warm && copy.position < *best
        };
        let is_stalled = |task| open.get(task).is_some_and(|copy| copy.is_stalled);
        if advice.is_leaving != self.process.is_leaving() {
            Some("a handover was requested or cancelled")
        } else if (advice.warm_ups.iter()).any(|task| copy_of(*task, &open, &closed).is_warm) {
            Some("a warm-up has caught up")
        } else if (advice.warm_ups.difference(&advice.stalled)).any(is_stalled) {
            Some("a warm-up has stalled")
        } else if compares_active && advice.best_elsewhere.iter().any(is_behind) {
            Some("another instance has more of a restoring task's state")
        } else {
            None
        }
    }
}

fn copy_of(task: TaskId, open: &BTreeMap<TaskId, OpenCopy>, closed: &BTreeMap<TaskId, i64>) -> StateCopy {
    let open = open.get(&task).copied().unwrap_or_default();
    let position = open.positions.map(|positions| positions.all);
    StateCopy {
        position: position.or(closed.get(&task).copied()).unwrap_or(0),
        is_warm: open.is_warm,
        is_stalled: open.is_stalled,
    }
}

/// Ignores poisoning, because no change can be left half done.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
