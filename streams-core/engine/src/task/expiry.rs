//! In arrival order, timers fire after the record that makes them due. But a row must expire before that record finds it.

use super::Task;
use crate::error::ProcessResult;

impl Task {
    /// Expires the first rows whose time the head of a queue would reach. Returns `false` if there were none.
    pub(super) fn expire_before_head(&mut self, at: usize) -> ProcessResult<bool> {
        let mut time_ms = self.cx.stream_time_ms;
        // The other records do not advance stream time, or feed nothing but versioned tables.
        if let Some(queue) = self.queues.get(at).filter(|queue| !queue.future_rows.are_accepted())
            && let Some(head_ms) = queue
                .head_timestamp_ms
                .filter(|head_ms| *head_ms <= self.cx.source.latest_ms)
        {
            time_ms = time_ms.max(head_ms.min(queue.max_event_time_ms));
        }
        let fired = self.run_punctuations(time_ms, |queue| queue.take_due_before_record(time_ms))?;
        if self.budget.is_over() {
            self.stores.evict(&mut self.cx, &self.budget)?;
        }
        Ok(fired > 0)
    }
}
