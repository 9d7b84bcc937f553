//! A stream thread's run-time controls: pausing, rate limits and error handlers.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::TaskId;
use crate::processor::ErrorHandlers;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::runtime::status::meter::AbortReason;
use crate::task::Task;

/// Which tasks are paused, and the rate limit for the others.
///
/// A paused task processes no records and runs no punctuations. Everything else continues: its earlier work is
/// committed, its inputs are fetched until their queues are full, it stays in the group, and restores and standbys keep
/// running. Java (KIP-834) also pauses restores and standbys.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Controls {
    /// All tasks are paused.
    pub paused: bool,
    /// The tasks of these sub-topologies are paused.
    pub paused_subtopologies: BTreeSet<u32>,
    /// The records per second that this thread may process, over all tasks; `None` is unlimited.
    pub records_per_second: Option<u32>,
}

/// A token bucket, in thousandths of a record.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::runtime) struct Throttle {
    thousandths: i64,
    filled_ms: i64,
}

impl Throttle {
    /// The maximum credit that accumulates while idle, in milliseconds at the configured rate.
    const BURST_MS: i64 = 100;

    /// Returns how many records may be processed now.
    fn room(&mut self, per_second: Option<u32>, now_ms: i64) -> usize {
        let Some(rate) = per_second.map(i64::from) else {
            return usize::MAX;
        };
        let since_ms = now_ms
            .saturating_sub(self.filled_ms)
            .clamp(0, Self::BURST_MS.max(1_000 / rate.max(1) + 1));
        self.filled_ms = now_ms;
        let most = (rate * Self::BURST_MS).max(1_000);
        self.thousandths = (self.thousandths + rate * since_ms).min(most);
        usize::try_from(self.thousandths / 1_000).unwrap_or(0)
    }

    /// Records were processed.
    fn took(&mut self, records: usize) {
        let records = i64::try_from(records).unwrap_or(i64::MAX / 1_000);
        self.thousandths = self.thousandths.saturating_sub(records.saturating_mul(1_000));
    }
}

impl StreamThreadCore {
    /// Replaces the controls.
    pub fn control(&mut self, controls: Controls) {
        self.processing.controls = controls;
    }

    /// In event-time order, makes the running tasks' records and timers from a source time on wait, so that the
    /// repartition topics drain. `None` ends the hold.
    pub fn hold_from(&mut self, time_ms: Option<i64>) {
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                task.hold_from(time_ms);
            }
        }
    }

    /// Discards all uncommitted work after user code failed in an [outage](crate::external::Outage), and pauses the
    /// sub-topology until [`resume`](Self::resume). The other sub-topologies continue from the last commit.
    pub fn roll_back_and_suspend(&mut self, subtopology: u32) {
        self.processing.suspended.insert(subtopology);
        self.abort_and_rebuild(AbortReason::Refused);
    }

    /// Ends the pause of [`roll_back_and_suspend`](Self::roll_back_and_suspend).
    pub fn resume(&mut self, subtopology: u32) {
        self.processing.suspended.remove(&subtopology);
    }

    /// Replaces the error handlers, including those of running tasks.
    pub fn set_handlers(&mut self, handlers: &Arc<ErrorHandlers>) {
        self.handlers = Arc::clone(handlers);
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                task.parts().1.set_handlers(handlers);
            }
        }
    }

    /// Returns how long the throttle delays the waiting records, in milliseconds, or `None` if they may be processed
    /// now.
    pub(in crate::runtime) fn throttled_ms(&self) -> Option<i64> {
        let rate = i64::from(self.processing.controls.records_per_second?).max(1);
        let missing = 1_000 - self.processing.throttle.thousandths;
        (missing > 0).then(|| (missing + rate - 1) / rate)
    }

    /// Returns how long all queued records will wait for another input of their task (`max.task.idle.ms`) unless more
    /// is fetched, in milliseconds. Returns `None` if some need not wait, or none is queued.
    pub(in crate::runtime) fn idle_ms(&self, now_ms: i64) -> Option<i64> {
        let with_records = self.working().filter(|task| task.workable() > 0);
        // `None` (a task that is not waiting) sorts before any `Some`.
        let until_ms = with_records.map(|task| task.idles_until_ms(now_ms)).min()??;
        Some(until_ms.saturating_sub(now_ms))
    }

    /// Returns how many records the throttle allows now.
    pub(super) fn throttle_room(&mut self, now_ms: i64) -> usize {
        self.processing
            .throttle
            .room(self.processing.controls.records_per_second, now_ms)
    }

    pub(super) fn throttle_took(&mut self, records: usize) {
        if self.processing.controls.records_per_second.is_some() {
            self.processing.throttle.took(records);
        }
    }

    /// Returns whether a task is paused. Claimed records are still processed, because a crash would lose them
    /// (at-most-once).
    pub(super) fn is_task_paused(&self, id: TaskId) -> bool {
        let controls = &self.processing.controls;
        let paused = controls.paused
            || controls.paused_subtopologies.contains(&id.subtopology)
            || self.processing.suspended.contains(&id.subtopology);
        let claimed = || match self.tasks.get(&id) {
            Some(Slot::Running(task)) => self.claims() && task.has_claimed(),
            _ => false,
        };
        paused && !claimed()
    }

    /// Returns the running tasks that are not paused.
    pub(in crate::runtime) fn working(&self) -> impl Iterator<Item = &Task> {
        self.running().filter(move |task| !self.is_task_paused(task.id()))
    }
}
