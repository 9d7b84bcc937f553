//! Shows the queued records to the nodes, which request the rows that those will read.

use super::Task;
use crate::processor::{RawRecord, ReadAhead, RecordTimes};

impl Task {
    /// Call it between two records.
    #[inline]
    pub(super) fn read_ahead(&mut self) {
        if self.cx.reads_ahead() {
            self.read_queues_ahead();
        }
    }

    fn read_queues_ahead(&mut self) {
        let cx = &mut self.cx;
        for queue in &mut self.queues {
            let waiting = queue.buffered();
            let (Some(records), Some(source)) =
                (queue.lookahead.next_batch(cx, waiting), self.sources.get(queue.source))
            else {
                continue;
            };
            for (batch, index) in queue.records_after(records.start).take(records.len()) {
                let Some(record) = &batch.get(index) else { break };
                let raw = RawRecord {
                    record,
                    topic_partition: &queue.topic_partition,
                };
                let times = RecordTimes {
                    record_ms: record.timestamp_ms,
                    partition_ms: queue.partition_time_ms,
                    now_ms: cx.now_ms,
                };
                if source.read_ahead(&mut ReadAhead { cx }, raw, times).is_break() {
                    break;
                }
            }
            queue.lookahead.submit(cx, &records);
        }
    }

    /// Frees the rows of a queue that has run empty, so that an idle task takes no share of the memory.
    pub(super) fn release_read_ahead(&mut self) {
        if self.cx.read_ahead_depth() > 0 {
            for queue in self.queues.iter_mut().filter(|queue| queue.buffered() == 0) {
                queue.lookahead.finish(&mut self.cx);
            }
        }
    }
}
