//! Finds the event time of the next record of each input, and drops records without a usable one.

use super::queue::PartitionQueue;
use super::{Task, no_record, no_source};
use crate::dead_letters::is_copy;
use crate::error::ProcessResult;
use crate::fetch::FetchedRecord;
use crate::processor::context::source_time::future::FutureRow;
use crate::processor::{RawRecord, TaskContext};

/// In a repartition topic, when a versioned table's row from the future applies: 8 bytes, big-endian.
pub(super) const VALID_FROM_HEADER: &str = "__streams.valid.from";

impl Task {
    pub(crate) fn set_clock_skew(&mut self, skew_ms: i64) {
        self.cx.source.clock_skew_ms = skew_ms;
    }

    #[inline]
    pub(super) fn read_heads(&mut self) -> ProcessResult {
        for at in 0..self.queues.len() {
            while self
                .queues
                .get(at)
                .is_some_and(|queue| queue.head_timestamp_ms.is_none() && queue.ready() > 0)
            {
                self.read_head(at)?;
            }
        }
        Ok(())
    }

    /// Finds the source time of a queue's head, or removes the head. A log time is known without reading the record, which is
    /// therefore read, and possibly rejected, at its place in the order.
    #[inline]
    pub(super) fn place_head(&mut self, at: usize) -> ProcessResult {
        let queue = self.queues.get_mut(at).ok_or_else(no_source)?;
        if let (Some(cutover_ms), Some((batch, index))) = (queue.log_time_from_ms, queue.head()) {
            let written_ms = self.cx.written_ms(batch, index);
            if written_ms >= cutover_ms && batch.timestamp_ms(index) >= 0 {
                queue.head_source_ms = Some(written_ms);
                return Ok(());
            }
        }
        self.read_head(at)?;
        let queue = self.queues.get_mut(at).ok_or_else(no_source)?;
        queue.head_source_ms = match queue.head_valid_from_ms {
            // It directly follows the record before it.
            Some(_) => Some(-1),
            None => queue
                .head_timestamp_ms
                .map(|time_ms| time_ms.min(queue.max_event_time_ms)),
        };
        Ok(())
    }

    /// Sets the event time of a queue's head, or removes the head.
    #[inline]
    pub(super) fn read_head(&mut self, at: usize) -> ProcessResult {
        let Task {
            cx, sources, queues, ..
        } = self;
        let queue = queues.get_mut(at).ok_or_else(no_source)?;
        let (batch, index) = queue.head().ok_or_else(no_record)?;
        if !queue.is_repartition
            && is_copy(batch.headers(index))
            && cx.skips_copy(&queue.topic_partition.topic, (batch, index), queue.gapless.clone())
        {
            queue.pop();
            self.touched = true;
            return Ok(());
        }
        let source = sources.get(queue.source).ok_or_else(no_source)?;
        let (topic_partition, record_ms) = (&queue.topic_partition, batch.timestamp_ms(index));
        let generation = queue.lineage.generation();
        // The usual case reads only the timestamp.
        let mut time_ms = source.own_timestamp(record_ms);
        let extract = |cx: &mut TaskContext| {
            let record = &batch.get(index).ok_or_else(no_record)?;
            cx.current
                .move_to_record(topic_partition, generation, batch, index, record_ms);
            let raw = RawRecord {
                record,
                topic_partition,
            };
            source.timestamp(cx, raw, queue.partition_time_ms)
        };
        if time_ms.is_none() {
            time_ms = extract(cx)?;
        }
        let is_future = |event_ms: &i64| cx.is_from_the_future(*event_ms, cx.written_ms(batch, index));
        let mut future_ms = time_ms.filter(|_| queue.checks_future).filter(is_future);
        if future_ms == Some(cx.now_ms) {
            // A time that the extractor took from the wall clock is accepted. One that only coincides with it is not.
            cx.now_ms -= 1;
            let again_ms = extract(cx);
            cx.now_ms += 1;
            future_ms = again_ms?.filter(|again_ms| *again_ms == cx.now_ms);
        }
        let valid_from_ms = future_ms.filter(|_| queue.future_rows.are_accepted() && !queue.is_changelog);
        if let Some(event_ms) = future_ms {
            let written_ms = cx.written_ms(batch, index);
            // A restore would bring a rejected row back, so the record is kept with a plausible time.
            time_ms = (queue.is_changelog || valid_from_ms.is_some()).then_some(written_ms);
            if time_ms.is_none() {
                // Brokers would reject a dead letter with the event time.
                cx.current
                    .move_to_record(topic_partition, generation, batch, index, written_ms);
                let source = cx.drops.rules.source_of(&topic_partition.topic);
                cx.reject_future_record(source.as_deref(), event_ms, queue.future_rows)?;
            }
        }
        if let Some(event_ms) = time_ms.filter(|_| cx.screens_input) {
            cx.current
                .move_to_record(topic_partition, generation, batch, index, event_ms);
            time_ms = cx.admits_input()?.then_some(event_ms);
        }
        if time_ms.is_none() {
            queue.pop();
            self.touched = true;
        }
        queue.head_timestamp_ms = time_ms;
        queue.head_valid_from_ms = time_ms.and(valid_from_ms);
        Ok(())
    }
}

/// Returns the times of the record that is about to be processed, if it is a versioned table's row from the future.
#[cold]
pub(super) fn take_future_row(queue: &mut PartitionQueue, record: &FetchedRecord<'_>) -> Option<FutureRow> {
    let mut valid_from_ms = queue.head_valid_from_ms.take();
    if queue.is_repartition {
        let headers: crate::Headers = record.headers.clone().collect();
        let bytes = headers.last(VALID_FROM_HEADER)?.value.as_deref()?;
        valid_from_ms = Some(i64::from_be_bytes(bytes.try_into().ok()?));
    }
    Some(FutureRow {
        valid_from_ms: valid_from_ms?,
        // A changelog record needs a timestamp.
        known_ms: queue.partition_time_ms.max(1),
    })
}
