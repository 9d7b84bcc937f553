//! Schedules record processing across tasks, and suspends it when a commit must finish first.

pub(super) mod accept;
pub(crate) mod clock_skew;
pub(super) mod control;
mod in_flight;
pub(super) mod in_time_order;
mod log_time;
pub(super) mod progress;
mod steps;
pub(super) mod waiting;
pub(super) mod watermarks;

use std::collections::BTreeSet;

use super::core::StreamThreadCore;
use super::slot::Slot;
use super::step::Step;
use super::uncaught::guarded;
use crate::TaskId;
use crate::error::ProcessResult;
use crate::task::Task;
use crate::topology::TopologyPlan;

/// Decides which task processes next, and how much.
#[derive(Default)]
pub(super) struct Processing {
    /// The number of records in the last fetch.
    fetched_records: usize,
    /// The task that used up the last budget. It goes last the next time.
    last_served: Option<TaskId>,
    /// The sub-topologies whose tasks advance together, in event-time order.
    in_time_order: BTreeSet<u32>,
    controls: control::Controls,
    /// The sub-topologies that wait for the end of an [outage](crate::external::Outage).
    suspended: BTreeSet<u32>,
    throttle: control::Throttle,
    in_flight: in_flight::InFlight,
    progress: progress::ProgressPolls,
    polls: watermarks::PollHistory,
    log_clock: log_time::LogClock,
    clock_skew: clock_skew::ClockSkew,
    steps: steps::Steps,
}

impl Processing {
    pub(super) fn new(plan: &TopologyPlan, is_bounded: bool) -> Self {
        Processing {
            fetched_records: usize::MAX,
            in_time_order: if is_bounded {
                in_time_order::feeding_windows(plan)
            } else {
                BTreeSet::new()
            },
            ..Processing::default()
        }
    }

    pub(super) fn fetched_records(&self) -> usize {
        self.fetched_records
    }
}

impl StreamThreadCore {
    /// Processes up to `budget` records and runs the wall-clock punctuations due at `now_ms` (milliseconds since the
    /// Unix epoch). Returns the number of records processed. Tasks are served round-robin: the task that was served
    /// last in the previous call goes last.
    ///
    /// # Errors
    /// Fails if user code fails permanently or the state is unusable.
    pub fn process(&mut self, now_ms: i64, budget: usize) -> ProcessResult<usize> {
        self.process_while(now_ms, budget, &mut || true)
    }

    /// Like [`process`](Self::process), but calls `goes_on` after each record and stops, as if the budget were used up,
    /// when it returns `false`. This is needed because the core has no clock, and user code may become slow at any
    /// record.
    ///
    /// ```
    /// # use std::sync::atomic::{AtomicBool, Ordering};
    /// # use streams_core::{error::ProcessResult, runtime::StreamThreadCore};
    /// fn turn(core: &mut StreamThreadCore, now_ms: i64, stop: &AtomicBool) -> ProcessResult<usize> {
    ///     core.process_while(now_ms, 4_000, &mut || !stop.load(Ordering::Relaxed))
    /// }
    /// ```
    ///
    /// # Errors
    /// As [`process`](Self::process).
    pub fn process_while(
        &mut self,
        now_ms: i64,
        budget: usize,
        goes_on: &mut dyn FnMut() -> bool,
    ) -> ProcessResult<usize> {
        self.commit.observe_time(now_ms);
        let closing = self.commit.is_closed() && !self.is_committing();
        let held = self.is_full_and_held(now_ms);
        if closing || held || self.commit_blocks_processing() || self.waits_for_commit() || self.is_rejoining() {
            return Ok(0);
        }
        self.set_horizons(now_ms)?;
        let unthrottled = budget.min(self.commit.epoch_size().room());
        let budget = unthrottled.min(self.throttle_room(now_ms)).min(self.in_flight_room());
        let (mut done, mut is_cut, last_served) = (0, false, self.processing.last_served);
        let portion_bytes = self.portion_bytes();
        for id in self.turns() {
            if self.is_task_paused(id) {
                continue;
            }
            let last_chance = self.is_last_chance(id);
            let budget = if last_chance { unthrottled } else { budget };
            if let Some(Slot::Running(task)) = self.tasks.get_mut(&id) {
                task.enforce_processing(last_chance);
                task.parts().1.remainders.portion_bytes = portion_bytes;
                let started = self.settings.recording.now_ns();
                let room = if is_cut { 0 } else { budget.saturating_sub(done) };
                let done_by_task = guarded(task, |task| {
                    let done = task.process(now_ms, room, &mut || {
                        is_cut = !goes_on();
                        !is_cut
                    })?;
                    if !self.processing.progress.is_enabled {
                        task.assume_drained(now_ms);
                    }
                    task.punctuate_wall_clock(now_ms)?;
                    Ok(done)
                })?;
                done += done_by_task;
                if done_by_task > 0 && self.commit.epoch_size().limit().is_some() {
                    self.commit.overruns.note_record(id, task.parts().1.place());
                }
                if let Some(took_ns) = self.settings.recording.since_ns(started) {
                    let busy_ns = &task.meters().busy_ns;
                    busy_ns.set(busy_ns.get() + took_ns);
                }
                if task.commit_requested() {
                    self.commit.request();
                }
                if (is_cut || done >= budget) && self.processing.last_served.is_none() {
                    self.processing.last_served = Some(id);
                }
            }
        }
        if budget == 0 {
            // No task was served.
            self.processing.last_served = last_served;
        }

        self.note_progress(done);
        self.throttle_took(done);
        self.commit.processed(done, now_ms);
        Ok(done)
    }

    /// Returns how much output a task buffers before a record with unlimited output pauses. Packing copies it once more.
    fn portion_bytes(&self) -> usize {
        let share_bytes = self.settings.max_uncommitted_bytes / 4 / self.tasks.len().max(1);
        share_bytes.max(self.settings.send_bytes).max(1)
    }

    pub(super) fn has_remainder(&self) -> bool {
        self.running().any(Task::has_remainder)
    }

    /// Makes the running tasks count the records that inner joins of streams leave out.
    pub(crate) fn count_unmatched(&mut self) {
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                task.parts().1.counts_unmatched = true;
            }
        }
    }

    /// Makes the tasks of a sub-topology emit what their operators hold, because the input has ended.
    pub(crate) fn close_windows(&mut self, subtopology: u32) -> ProcessResult {
        for (id, slot) in &mut self.tasks {
            let Slot::Running(task) = slot else { continue };
            task.end_input();
            if id.subtopology == subtopology {
                guarded(task, |task| task.close_windows())?;
            }
        }
        Ok(())
    }

    /// Returns the tasks in the order in which they are served. With slow user code a turn is only a few records, and
    /// without rotation one task with a backlog would take them all until it caught up.
    fn turns(&mut self) -> Vec<TaskId> {
        let mut ids: Vec<TaskId> = self.tasks.keys().copied().collect();
        if let Some(last) = self.processing.last_served.take() {
            let before = ids.partition_point(|id| *id <= last);
            ids.rotate_left(before);
        }
        ids
    }

    /// Returns whether memory is short while the commit that would free it is on hold.
    pub(super) fn is_full_and_held(&self, now_ms: i64) -> bool {
        (self.membership.holds_commits(now_ms) || self.waits_until_ms(now_ms).is_some()) && self.is_full()
    }

    /// A task that is being revoked gets no new work, but finishes the records it has claimed.
    pub(super) fn commit_blocks_processing(&self) -> bool {
        self.changes_tasks() && !self.has_claimed()
    }

    /// Returns whether a closed, fully sent epoch is being committed. The next epoch is processed concurrently on top
    /// of the frozen overlays, and its output stays in the output buffer.
    pub(super) fn is_committing(&self) -> bool {
        self.in_flight.as_ref().is_some_and(Step::is_in_background)
    }

    /// Returns whether processing must wait for the in-flight commit, because commits are not pipelined, tasks are
    /// being revoked or the next epoch is full. A shell that executes effects asynchronously should then wait for the
    /// outcome.
    #[must_use]
    pub fn waits_for_commit(&self) -> bool {
        /// The maximum output buffered during a commit, in multiples of one send. It is what a pass-through topology
        /// writes in 60 ms at full speed, since committing that much takes 30 ms and occasionally twice as long. Half
        /// of it slows the thread down slightly; without a limit, a slow broker triples memory use with no gain in
        /// speed.
        const MAX_BUFFERED_SENDS: usize = 64;
        let much = || self.outbox_bytes() >= self.settings.send_bytes.saturating_mul(MAX_BUFFERED_SENDS);
        // The thread would see the call's outcome only after a slow record, and the transaction would stay open until
        // then.
        let slow = self
            .commit
            .is_too_slow_to_pipeline(self.settings.transaction_timeout_ms);
        let waits = !self.settings.commit_pipelined
            || self.changes_tasks()
            || self.claims()
            || self.commit.has_postponed_rows()
            || self.has_remainder()
            || (self.is_transactional() && slow);
        let has_no_room = self.commit.epoch_size().room() == 0;
        self.is_committing() && (waits || has_no_room || self.is_full() || much() || self.has_ordered_output())
    }
}
