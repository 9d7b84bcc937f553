//! Tracks the tasks that move to or from an instance: its threads report them here, and operators read them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use super::conditions::{ConditionKind, Conditions};
use super::sync::lock;
use crate::TaskId;
use crate::membership::classic::{Inventory, ProcessInventory};
use crate::membership::codec::warm_up::Advice;
use crate::metrics::RecordingLevel;
use crate::operations::{HandOver, WarmUp, hand_over_of};
use crate::publish::WarmUpMetrics;
use crate::restore::Replay;
use crate::runtime::{CopyTracker, StreamThreadCore};

/// The moves of an instance.
#[derive(Debug, Default)]
pub(super) struct Moves {
    pub(super) inventory: Arc<ProcessInventory>,
    /// By thread name.
    threads: Mutex<BTreeMap<String, ThreadMoves>>,
    /// Whether all threads have been running. Until then, they also wait for the tasks that are to move to them.
    pub(super) has_run: AtomicBool,
    /// Whether the standbys have been warm since then.
    was_warm: AtomicBool,
    awaits_switch: AtomicBool,
}

#[derive(Clone, Debug, Default)]
struct ThreadMoves {
    warm_ups: Vec<WarmUp>,
    /// Whether any of them is not stalled.
    is_cold: bool,
    /// The advice of the assignment that the thread has applied.
    advice: Option<Advice>,
    /// Its active and standby tasks.
    tasks: usize,
}

impl Moves {
    /// Returns the warm-ups of all threads, by task.
    pub(super) fn warm_ups(&self) -> Vec<WarmUp> {
        let mut all = Vec::from_iter(lock(&self.threads).values().flat_map(|thread| thread.warm_ups.clone()));
        all.sort_by_key(|warm_up| warm_up.task);
        all
    }

    /// Returns the active tasks that will move here.
    pub(super) fn incoming(&self) -> Vec<TaskId> {
        let threads = lock(&self.threads);
        let advice = threads.values().flat_map(|thread| &thread.advice);
        let mut all = Vec::from_iter(advice.flat_map(|advice| advice.target.incoming.iter().copied()));
        all.sort_unstable();
        all
    }

    /// Returns whether a leader that can hand over tasks has assigned any thread's tasks.
    pub(super) fn is_advised(&self) -> bool {
        lock(&self.threads).values().any(|thread| thread.advice.is_some())
    }

    /// Returns `false` while the first standbys of a classic group's member are catching up, unless they are stalled.
    pub(super) fn has_warmed_up(&self) -> bool {
        let is_cold = |thread: &ThreadMoves| thread.advice.is_some() && thread.is_cold;
        self.was_warm.load(Ordering::Relaxed) || !lock(&self.threads).values().any(is_cold)
    }

    /// Stops cold standbys from delaying readiness.
    pub(super) fn set_warmed_up(&self) {
        self.was_warm.store(true, Ordering::Relaxed);
    }

    /// Returns whether the instance has warmed up its share for a deploy, and needs the rollout to continue.
    pub(super) fn awaits_switch(&self) -> bool {
        self.awaits_switch.load(Ordering::Relaxed)
    }

    pub(super) fn set_awaits_switch(&self, awaits: bool) {
        self.awaits_switch.store(awaits, Ordering::Relaxed);
    }

    /// Returns the status of the requested handover. Of the `expected` threads, those that have not started may own tasks.
    pub(super) fn hand_over(&self, expected: usize) -> Option<HandOver> {
        let threads = lock(&self.threads);
        let absent = std::iter::repeat_n((0, None), expected.saturating_sub(threads.len()));
        let threads = threads.values().map(|thread| (thread.tasks, thread.advice.as_ref()));
        let threads = threads.chain(absent);
        self.inventory.is_leaving().then(|| hand_over_of(threads))
    }
}

/// One thread's part.
pub(super) struct MoveReporter {
    moves: Arc<Moves>,
    thread: String,
    tracker: CopyTracker,
    metrics: WarmUpMetrics,
    conditions: Arc<Conditions>,
    advice: Option<Advice>,
}

impl MoveReporter {
    /// Returns a thread's reporter, and the inventory for its membership.
    pub(super) fn new(
        moves: &Arc<Moves>,
        thread: &str,
        level: RecordingLevel,
        conditions: &Arc<Conditions>,
    ) -> (Self, Arc<Inventory>) {
        let inventory = Arc::new(Inventory::new(Arc::clone(&moves.inventory)));
        lock(&moves.threads).insert(thread.to_owned(), ThreadMoves::default());
        let reporter = MoveReporter {
            moves: Arc::clone(moves),
            thread: thread.to_owned(),
            tracker: CopyTracker::new(Arc::clone(&inventory)),
            metrics: WarmUpMetrics::new(level, thread),
            conditions: Arc::clone(conditions),
            advice: None,
        };
        (reporter, inventory)
    }

    /// Notes that the thread has got an assignment, or has lost its tasks.
    pub(super) fn reassigned(&mut self) {
        self.advice = self.tracker.inventory().advice();
    }

    /// Returns whether the instance is new, and active tasks are yet to move to this thread.
    pub(super) fn expects_tasks(&self) -> bool {
        !self.moves.has_run.load(Ordering::Relaxed)
            && (self.advice.as_ref()).is_some_and(|advice| !advice.target.incoming.is_empty())
    }

    /// Reports the state of the thread's tasks to its membership and to operators. Returns whether all standbys are warm.
    pub(super) fn report(&mut self, core: &StreamThreadCore, replays: &BTreeMap<TaskId, Replay>, now_ms: i64) -> bool {
        let warm_ups = self.tracker.update(core, replays, now_ms);
        self.metrics.publish(&warm_ups);
        let stalled = warm_ups.iter().filter(|warm_up| warm_up.is_stalled);
        let stalled = Vec::from_iter(stalled.map(|warm_up| warm_up.task.to_string()));
        if stalled.is_empty() {
            self.conditions.clear(ConditionKind::WarmUpStalled, &self.thread);
        } else {
            let message = format!(
                "the warm-up of task {} has not gained on its changelogs for a minute, so the task cannot move here; check \
                 the log for errors, and then standby.update.max.bytes.per.second, the fetch quota and the disk",
                stalled.join(", ")
            );
            (self.conditions).raise(ConditionKind::WarmUpStalled, &self.thread, &message, now_ms);
        }
        let are_all_warm = warm_ups.is_empty();
        let mut threads = lock(&self.moves.threads);
        let own = threads.entry(self.thread.clone()).or_default();
        own.is_cold = warm_ups.iter().any(|warm_up| !warm_up.is_stalled);
        own.warm_ups = warm_ups;
        // The advice counts only together with the tasks that it came with.
        if let Some(tasks) = self.tracker.settled_tasks(core) {
            own.tasks = tasks;
            own.advice.clone_from(&self.advice);
        }
        drop(threads);
        if self.moves.has_run.load(Ordering::Relaxed) && self.moves.has_warmed_up() {
            self.moves.set_warmed_up();
        }
        are_all_warm
    }
}

impl Drop for MoveReporter {
    fn drop(&mut self) {
        self.metrics.publish(&[]);
        self.conditions.clear(ConditionKind::WarmUpStalled, &self.thread);
        lock(&self.moves.threads).remove(&self.thread);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_member_is_not_ready_while_a_standby_is_cold() {
        let moves = Moves::default();
        let has_warmed_up = |(advice, is_cold)| {
            let thread = ThreadMoves {
                is_cold,
                advice,
                ..ThreadMoves::default()
            };
            lock(&moves.threads).insert(String::new(), thread);
            moves.has_warmed_up()
        };
        let classic = || Some(Advice::default());
        assert_eq!(
            [(classic(), true), (classic(), false), (None, true)].map(has_warmed_up),
            [false, true, true]
        );
    }

    #[test]
    fn a_thread_that_has_not_started_prevents_a_stop() {
        let moves = Moves::default();
        moves.inventory.set_leaving(true);
        let can_stop = [0, 1].map(|threads| moves.hand_over(threads).map(|status| status.can_stop));
        assert_eq!(can_stop, [Some(true), Some(false)]);
    }
}
