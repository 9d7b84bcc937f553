//! When the next send and the next commit are due.

use super::adaptive::BUSY_MARKERS_MS;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::task::Task;

impl StreamThreadCore {
    /// Returns whether a commit is due: one was requested, the interval has elapsed, memory is full, or (adaptive
    /// commits) the input is drained. Transaction markers alone never make a commit due, because each commit writes new
    /// markers.
    pub(in crate::runtime) fn is_commit_due(&self, now_ms: i64) -> bool {
        if self.membership.holds_commits(now_ms) {
            return false;
        }
        if self.claims() {
            return self.is_claimed_epoch_due(now_ms);
        }
        let touched = self.running().any(Task::is_touched) || self.producer.began_ms().is_some();
        if !touched {
            // After a crash, the next owner would start at a later log end. Tasks that start together share the commit.
            let is_next = |slot: &Slot| matches!(slot, Slot::Restored { .. });
            if self.running().any(Task::has_uncommitted_start) && !self.tasks.values().any(is_next) {
                return true;
            }
            if self.has_awaited_progress() {
                return now_ms >= self.next_progress_commit_ms(now_ms);
            }
            // Positions that advanced only past transaction markers are committed at the interval, so that the lag
            // reaches 0. A bounded run has no minimum delay, because its caller is waiting for it to finish.
            let least_ms = if self.settings.ends.is_some() { 0 } else { 1_000 };
            let is_time = now_ms - self.commit.last_commit_ms >= self.settings.commit_interval_ms.max(least_ms);
            return is_time && self.running().any(Task::has_passed_markers);
        }
        self.is_full() || self.is_commit_due_by_time(now_ms)
    }

    /// Returns whether a commit is due for a reason other than memory pressure.
    pub(in crate::runtime) fn is_commit_due_by_time(&self, now_ms: i64) -> bool {
        let since_ms = now_ms - self.commit.last_commit_ms;
        self.commit.is_requested
            || since_ms >= self.settings.commit_interval_ms
            || (self.settings.commit_adaptive && self.is_caught_up() && since_ms >= self.adaptive_pause_ms())
    }

    /// Returns when the next commit is due if no more records arrive.
    pub(in crate::runtime) fn next_commit_ms(&self, now_ms: i64) -> i64 {
        if self.commit.is_requested {
            return now_ms;
        }
        // The size of the last fetch does not matter: the next fetch, which waits until then, shows whether there is
        // more.
        let after_ms = if self.settings.commit_adaptive && self.buffered() == 0 {
            self.adaptive_pause_ms().min(self.settings.commit_interval_ms)
        } else {
            self.settings.commit_interval_ms
        };
        self.commit.last_commit_ms.saturating_add(after_ms)
    }

    /// Returns when a position or watermark is committed that no record has moved.
    pub(in crate::runtime) fn next_progress_commit_ms(&self, now_ms: i64) -> i64 {
        const PAUSE_MS: i64 = 20;
        match self.commit.is_requested {
            true => now_ms,
            false => {
                self.commit.last_commit_ms
                    + PAUSE_MS
                        .max(self.adaptive_pause_ms())
                        .min(self.settings.commit_interval_ms)
            }
        }
    }

    fn adaptive_pause_ms(&self) -> i64 {
        match self.can_commit_wait() {
            true => self.settings.commit_interval_ms,
            false => self.commit.pace.pause_ms(self.settings.commit_pipelined),
        }
    }

    /// Call this after a transaction has ended and been applied. If the next one must wait for its markers, `watch` is
    /// called. By returning `true`, the shell promises to watch them and call [`on_markers`](Self::on_markers).
    /// Otherwise their duration is estimated.
    ///
    /// ```
    /// # use streams_core::runtime::StreamThreadCore;
    /// fn applied(core: &mut StreamThreadCore, questions: &std::sync::mpsc::Sender<()>) {
    ///     core.watch_markers(|| questions.send(()).is_ok());
    /// }
    /// ```
    pub fn watch_markers(&mut self, watch: impl FnOnce() -> bool) {
        let waits = self.is_transactional() && self.settings.commit_pipelined && self.is_commit_near();
        if waits && self.has_uncommitted() && watch() {
            self.commit.pace.watched();
        }
    }

    /// Ends a [watch](Self::watch_markers). `are_written` is whether the markers are known to be written at `now_ms`,
    /// the wall clock.
    pub fn on_markers(&mut self, are_written: bool, now_ms: i64) {
        self.commit
            .pace
            .on_markers(are_written.then(|| now_ms - self.commit.last_commit_ms));
    }

    /// Returns whether all received records are processed. This does not require being at the log end, or records that
    /// arrive one by one, each before the previous is committed, would always wait for the interval. A large fetch
    /// indicates a backlog; throughput then matters more, and the interval applies.
    fn is_caught_up(&self) -> bool {
        const FEW_RECORDS: usize = 1_000;
        self.processing.fetched_records() <= FEW_RECORDS && self.buffered() == 0
    }

    /// Returns whether uncommitted data has used up its memory budget.
    pub(in crate::runtime) fn is_full(&self) -> bool {
        let overlays: usize = self.running().map(Task::overlay_bytes).sum();
        overlays + self.outbox_bytes() >= self.settings.max_uncommitted_bytes
    }

    /// Returns whether enough output is buffered to send it before the epoch closes. Nothing is sent right after a
    /// commit, while its markers are in flight.
    ///
    /// Without transactions, output is sent immediately: there is nothing to begin, and the client does its own
    /// batching (`linger.ms`).
    pub(in crate::runtime) fn is_send_due(&self, now_ms: i64) -> bool {
        if !self.is_transactional() {
            return self.outbox_bytes() > 0 && !self.has_unclaimed_clocks();
        }
        self.next_send_ms().is_some_and(|send_ms| send_ms <= now_ms)
    }

    /// Returns the earliest time at which buffered output may be sent in a transaction, or `None` while there is too
    /// little.
    pub(in crate::runtime) fn next_send_ms(&self) -> Option<i64> {
        let (after_ms, least_bytes) = match self.is_commit_near() {
            true => (self.commit.pace.markers_ms(), 1),
            false if self.has_ordered_output() => (BUSY_MARKERS_MS, 1),
            false => (BUSY_MARKERS_MS, self.settings.send_bytes),
        };
        (self.outbox_bytes() >= least_bytes).then(|| match self.producer.began_ms() {
            Some(_) => i64::MIN,
            None => self.commit.last_commit_ms.saturating_add(after_ms),
        })
    }

    /// Returns whether a commit is imminent. Every record is then sent immediately, so the broker learns of the
    /// transaction and its partitions before the commit, which shortens it (measured at 5,000 records a second: p50
    /// from record to reader 24 instead of 32 ms, for the same CPU time). Returns `false` after slow user code caused a
    /// transaction timeout, because that code would run inside an open transaction again.
    fn is_commit_near(&self) -> bool {
        let is_early = self.settings.commit_adaptive && self.is_caught_up() && !self.can_commit_wait();
        is_early && self.commit.epoch_size.limit().is_none()
    }
}
