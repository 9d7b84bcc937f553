//! Lets log time pass in steps while a writer of ordered topics waits for a quiet input.
//!
//! Steady traffic would otherwise cause a commit as soon as the last one ends, and a poll every 20 ms. Each record would wait
//! for both, before and after that writer. With steps, it waits for the next step instead. Then a poll, a commit and another poll
//! follow without a pause, and no commit is early for the writers that are far ahead. So latency stays about the same.

use std::collections::BTreeSet;

use crate::TaskId;
use crate::runtime::core::StreamThreadCore;
use crate::task::Task;

/// The length of a step in milliseconds, unless the commit interval is shorter. All threads step at the same log times.
const STEP_MS: i64 = 80;
/// A writer is far ahead if it leads the quiet input by this many commit intervals.
const LEAD_COMMITS: i64 = 3;
/// Steps end when no poll has found a writer waiting for this many milliseconds.
const HOLD_MS: i64 = 500;

/// What a poll has found about a writer of ordered topics.
pub(super) struct Writer {
    pub(super) id: TaskId,
    pub(super) watermark_ms: i64,
    /// Whether only the time that passes on a quiet input advances it.
    pub(super) is_waiting: bool,
}

#[derive(Default)]
pub(super) struct Steps {
    /// The wall clock until which time passes in steps.
    until_ms: i64,
    /// The writers that are not far ahead.
    behind: BTreeSet<TaskId>,
    /// The wall clock of the next step, once all writers have passed the last.
    next_ms: Option<i64>,
}

impl StreamThreadCore {
    fn step_ms(&self) -> i64 {
        self.settings.commit_interval_ms.clamp(1, STEP_MS)
    }

    /// Returns the last step up to a log time, or that time itself if it does not pass in steps at the wall clock `now_ms`.
    pub(super) fn stepped_ms(&self, log_time_ms: i64, now_ms: i64) -> i64 {
        match now_ms < self.processing.steps.until_ms {
            true => log_time_ms.saturating_sub(log_time_ms.rem_euclid(self.step_ms())),
            false => log_time_ms,
        }
    }

    /// Takes the result of a poll that started at `started_ms`, and by which the log was written until `log_time_ms`.
    pub(super) fn observe_writers(&mut self, writers: &[Writer], log_time_ms: i64, started_ms: i64) {
        let (step_ms, passed_ms) = (self.step_ms(), self.stepped_ms(log_time_ms, started_ms));
        let lead_ms = self.settings.commit_interval_ms.max(1).saturating_mul(LEAD_COMMITS);
        let behind = writers
            .iter()
            .filter(|writer| writer.watermark_ms < log_time_ms.saturating_add(lead_ms));
        let steps = &mut self.processing.steps;
        steps.behind = behind.map(|writer| writer.id).collect();
        if steps.behind.len() == writers.len() || !self.settings.commit_adaptive {
            steps.until_ms = i64::MIN;
        } else if writers.iter().any(|writer| writer.is_waiting) {
            steps.until_ms = started_ms + HOLD_MS;
        }
        let has_passed = writers.iter().all(|writer| writer.watermark_ms >= passed_ms);
        steps.next_ms = has_passed.then(|| started_ms + step_ms - log_time_ms.rem_euclid(step_ms));
    }

    /// Returns whether an early commit would speed nothing up.
    pub(in crate::runtime) fn can_commit_wait(&self) -> bool {
        let steps = &self.processing.steps;
        let is_awaited = |task: &Task| task.has_results() || (task.is_touched() && steps.behind.contains(&task.id()));
        self.commit.last_commit_ms() < steps.until_ms && !self.running().any(is_awaited)
    }

    /// Returns when the poll after the one that started at `started_ms` is due.
    pub(super) fn next_poll_ms(&self, started_ms: i64, interval_ms: i64) -> i64 {
        let (steps, usual_ms) = (&self.processing.steps, started_ms.saturating_add(interval_ms));
        match steps.next_ms {
            _ if started_ms >= steps.until_ms || interval_ms > self.step_ms() => usual_ms,
            Some(next_ms) if next_ms > started_ms => next_ms,
            // The poll for that step has failed.
            Some(_) => usual_ms,
            None if self.commit.last_commit_ms() > started_ms => self.commit.last_commit_ms(),
            // The poll should follow the commit.
            None if self.commit.is_closed() || !self.can_commit_wait() => started_ms + self.step_ms(),
            None => usual_ms,
        }
    }
}
