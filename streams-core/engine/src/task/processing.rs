//! Takes records from a task's queues, and passes them to its sources.

use std::rc::Rc;

use super::choice::{Readiness, smallest_head};
use super::queue::PartitionQueue;
use super::{Task, heads, no_record, no_source};
use crate::error::ProcessResult;
use crate::fetch::FetchedRecord;
use crate::metrics::RecordingLevel;
use crate::metrics::meters::header_bytes;
use crate::order::FutureRows;
use crate::processor::{RawRecord, TaskContext};

impl Task {
    /// Sets whether the task proceeds without the inputs that it would otherwise wait for.
    pub(crate) fn enforce_processing(&mut self, enforced: bool) {
        self.idle.enforced = enforced;
    }

    /// Processes up to `budget` records and returns their number. `now_ms` is the wall clock, in milliseconds since the
    /// Unix epoch. `goes_on` is called after each record.
    pub(crate) fn process(
        &mut self,
        now_ms: i64,
        budget: usize,
        goes_on: &mut dyn FnMut() -> bool,
    ) -> ProcessResult<usize> {
        let span = self.span.clone();
        let _task = span.enter();
        self.cx.now_ms = now_ms;
        self.cx.log_dropped(false);
        if self.has_remainder() {
            return Ok(0);
        }
        let is_traced = self.cx.traces.tracing.is_some() || crate::trace::wants_record_spans();
        self.queues.iter_mut().for_each(|queue| queue.set_wall_clock(now_ms));
        self.release_held_records();
        self.advance_calls()?;
        // The budget may have shrunk because a stream thread was added.
        if self.budget.is_over() {
            self.stores.evict(&mut self.cx, &self.budget)?;
        }
        let done = if self.order.is_some() {
            self.process_in_time_order(budget, is_traced, goes_on)?
        } else {
            self.process_in_arrival_order(budget, is_traced, goes_on)?
        };
        // No later input may follow.
        while self
            .cx
            .repeat_due_ms()
            .is_some_and(|due_ms| due_ms - 1 <= self.cx.input_time_ms())
            && self.queues.iter().all(|queue| queue.is_drained() || queue.has_ended())
            && !self.has_remainder()
        {
            self.repeat_redrive()?;
        }
        self.release_held_records();
        self.release_read_ahead();
        // Records that were processed, or dropped by their source, have made room for more calls.
        self.advance_calls()?;
        Ok(done)
    }

    /// Processes up to `budget` records as Java does, the oldest of the queues' heads first, and returns their number.
    fn process_in_arrival_order(
        &mut self,
        budget: usize,
        is_traced: bool,
        goes_on: &mut dyn FnMut() -> bool,
    ) -> ProcessResult<usize> {
        let mut done = 0;
        while done < budget && !self.has_remainder() {
            let is_enforced = match self
                .idle
                .readiness(&self.queues, self.limits.max_idle_ms, self.cx.now_ms)
            {
                Readiness::Ready => false,
                Readiness::Enforced => true,
                Readiness::Empty | Readiness::Waiting(_) => break,
            };
            self.read_heads()?;
            self.cx.forward_bad_records()?;
            let Some(at) = smallest_head(&self.queues, &mut self.ties) else {
                continue;
            };
            if !self.queues.get(at).is_some_and(|queue| self.horizon.admits(queue)) {
                break;
            }
            if let Some(due_ms) = self.cx.repeat_due_ms()
                && self.queues.get(at).and_then(|queue| queue.head_timestamp_ms) >= Some(due_ms)
            {
                self.repeat_redrive()?;
                continue;
            }
            if self.cx.punctuations.has_early_alarms && self.expire_before_head(at)? {
                done += 1;
                if goes_on() {
                    continue;
                }
                break;
            }
            self.cx.counters.enforced_processing += u64::from(is_enforced);
            self.read_ahead();
            self.process_measured(at, is_traced)?;
            done += 1;
            if self.budget.is_over() {
                self.stores.evict(&mut self.cx, &self.budget)?;
            }
            self.punctuate_stream_time()?;
            if !goes_on() || self.cx.commit_requested {
                break;
            }
        }
        Ok(done)
    }

    /// Processes the first copy that the task has created to repeat a live redrive.
    #[cold]
    pub(super) fn repeat_redrive(&mut self) -> ProcessResult {
        self.touched = true;
        self.cx.with_next_repeat(|cx, repeat| {
            let mut queues = self.queues.iter();
            let queue = queues.find(|queue| queue.topic_partition.topic == repeat.topic);
            let queue = queue.ok_or_else(no_source)?;
            let source = self.sources.get(queue.source).ok_or_else(no_source)?;
            let raw = RawRecord {
                record: &repeat.batch.get(0).ok_or_else(no_record)?,
                topic_partition: &queue.topic_partition,
            };
            let (generation, time_ms) = (queue.lineage.generation(), raw.record.timestamp_ms);
            cx.current
                .move_to_record(raw.topic_partition, generation, &repeat.batch, 0, time_ms);
            let processed = cx.route_input(|cx| source.process(cx, raw));
            let processed = processed.and_then(|()| cx.forward_bad_records());
            cx.unlogged().and(processed)
        })
    }

    #[inline]
    pub(super) fn process_measured(&mut self, at: usize, is_traced: bool) -> ProcessResult {
        let started = self.cx.meters.recording.detailed_ns();
        self.process_head(at, is_traced)?;
        if let Some(took_ns) = self.cx.meters.recording.since_ns(started) {
            self.cx.meters.records_ns.note(took_ns);
        }
        Ok(())
    }

    fn process_head(&mut self, at: usize, is_traced: bool) -> ProcessResult {
        let Task {
            cx, sources, queues, ..
        } = self;
        let Some(queue) = queues.get_mut(at) else { return Ok(()) };
        let (Some((batch, index)), Some(time_ms)) = (queue.head(), queue.head_timestamp_ms) else {
            return Ok(());
        };
        let batch = Rc::clone(batch);
        let record = batch.get(index).ok_or_else(no_record)?;
        let source = sources.get(queue.source).ok_or_else(no_source)?;
        queue.pop();
        let future_row = match queue.future_rows {
            FutureRows::Dropped | FutureRows::Unusable => None,
            FutureRows::Scheduled | FutureRows::Repartitioned => heads::take_future_row(queue, &record),
        };
        cx.source.future_row = future_row;
        if time_ms <= cx.source.latest_ms && future_row.is_none() {
            let time_ms = time_ms.min(queue.max_event_time_ms).min(cx.source.history_limit_ms());
            queue.partition_time_ms = queue.partition_time_ms.max(time_ms);
            cx.stream_time_ms = cx.stream_time_ms.max(time_ms);
        }
        self.touched = true;
        cx.counters.processed_records += 1;
        cx.current.move_to_record(
            &queue.topic_partition,
            queue.lineage.generation(),
            &batch,
            index,
            time_ms,
        );
        if let (Some(row), FutureRows::Repartitioned) = (future_row, queue.future_rows) {
            let valid_from = row.valid_from_ms.to_be_bytes();
            cx.current.headers.add(heads::VALID_FROM_HEADER, Some(&valid_from));
        }
        measure(cx, queue, time_ms, &record);
        let raw = RawRecord {
            record: &record,
            topic_partition: &queue.topic_partition,
        };
        let process = |cx: &mut TaskContext| match is_traced {
            true => cx.process_traced(|cx| cx.route_input(|cx| source.process(cx, raw))),
            false => cx.route_input(|cx| source.process(cx, raw)),
        };
        let processed = match &mut queue.partition_check {
            Some(check) => check.process(cx, raw, process),
            None => process(cx),
        };
        cx.source.future_row = None;
        let processed = processed.and_then(|()| cx.forward_bad_records());
        // This error takes precedence over the result of user code.
        cx.unlogged()?;
        processed
    }
}

/// Updates the meters for a record before it is processed. Costs at most a few additions.
fn measure(cx: &TaskContext, queue: &PartitionQueue, time_ms: i64, record: &FetchedRecord<'_>) {
    let (node, topic) = &queue.meters;
    node.records.set(node.records.get() + 1);
    node.e2e_ms.note(u64::try_from(cx.now_ms - time_ms).unwrap_or(0));
    let length = |bytes: Option<&[u8]>| bytes.map_or(0, <[u8]>::len);
    let headers = header_bytes(&cx.current.headers);
    topic.count(1, length(record.key) + length(record.value) + headers);
    if cx.meters.recording.level >= RecordingLevel::Debug {
        cx.meters
            .lateness_ms
            .note(u64::try_from(cx.stream_time_ms - time_ms).unwrap_or(0));
    }
}
