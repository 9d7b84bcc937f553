//! The event-time limit of a task that advances together with others (`runtime/processing/in_time_order.rs`).

use super::Task;
use super::choice::Readiness;
use super::queue::PartitionQueue;
use crate::error::ProcessResult;

/// Which records a task may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Horizon {
    /// Those up to this event time, milliseconds since the Unix epoch.
    UpTo(i64),
    /// None, until the buffered output is sent.
    Unsent,
    /// None, until the next record of another task is known.
    Unknown,
}

impl Horizon {
    /// The task is not ordered relative to other tasks.
    pub(crate) const OPEN: Horizon = Horizon::UpTo(i64::MAX);

    /// Returns whether the head of a queue may be processed.
    pub(super) fn admits(self, queue: &PartitionQueue) -> bool {
        matches!(self, Horizon::UpTo(time_ms) if queue.head_timestamp_ms <= Some(time_ms))
    }
}

impl Task {
    /// Returns the event time of the task's next record, in milliseconds since the Unix epoch: `i64::MAX` if its inputs
    /// have none, or `None` if that is not known yet.
    pub(crate) fn next_time_ms(&mut self, now_ms: i64) -> ProcessResult<Option<i64>> {
        let span = self.span.clone();
        let _task = span.enter();
        self.cx.now_ms = now_ms;
        self.release_held_records();
        self.advance_calls()?;
        self.read_heads()?;
        self.cx.forward_bad_records()?;
        let has_nothing = |queue: &PartitionQueue| {
            !queue.waits_for_table() && (queue.is_drained() || queue.has_ended() || queue.is_delayed())
        };
        Ok(
            match self.idle.readiness(&self.queues, self.limits.max_idle_ms, now_ms) {
                Readiness::Ready | Readiness::Enforced => {
                    self.queues.iter().filter_map(|queue| queue.head_timestamp_ms).min()
                }
                Readiness::Empty => self.queues.iter().all(has_nothing).then_some(i64::MAX),
                Readiness::Waiting(_) => None,
            },
        )
    }
}
