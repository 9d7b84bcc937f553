//! A task: one partition of one sub-topology. It runs the records in its queues through its nodes and reports the
//! offsets to commit.

mod alignment;
mod calls;
mod choice;
mod drop_rules;
mod epoch;
mod expiry;
mod fences;
mod heads;
mod horizon;
mod instantiate;
mod kept_records;
mod lifetimes;
pub(crate) mod lineage;
mod offset_copy;
mod order;
mod purge;
mod queue;
mod read_ahead;
mod reorder;
mod unpack;

use std::rc::Rc;

use crate::TaskId;
use crate::error::{Error, ProcessResult, bug};
use crate::fetch::{FetchedRecord, PartitionBatch, PartitionId};
use crate::metrics::RecordingLevel;
use crate::metrics::meters::{TaskMeters, header_bytes};
use crate::order::{FutureRows, Timeline};
use crate::processor::{Callback, PunctuationQueue, PunctuatorId};
use crate::processor::{PunctuationType, RawRecord, RecordContext, Schedules, SourceNode, TaskContext, TaskCounters};
use crate::query::ServedTask;
use crate::stores::{CacheBudget, TaskStores};

use choice::{IdleClock, Readiness, Ties, smallest_head};
use queue::PartitionQueue;

pub(crate) use drop_rules::route_graph;
pub(crate) use epoch::{Applied, TaskEpoch};
pub(crate) use fences::{Awaited, Fence, Snapshot};
pub(crate) use horizon::Horizon;
pub use instantiate::scope_of;
pub(crate) use instantiate::{TaskInput, TaskSeed, committed_stream_time};
pub(crate) use kept_records::KeptRecords;
pub(crate) use lifetimes::Lifetimes;
pub(crate) use offset_copy::CopyTopic;
pub(crate) use order::Watermarks;

/// How a task waits and buffers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TaskLimits {
    /// `max.task.idle.ms`.
    pub(crate) max_idle_ms: i64,
    /// `buffered.records.per.partition`.
    pub(crate) buffered_per_partition: usize,
    /// [`RuntimeSettings::order_seed`](crate::runtime::RuntimeSettings::order_seed).
    pub(crate) order_seed: u64,
    /// Whether an input without records gets a committed offset too.
    pub(crate) names_every_input: bool,
}

/// A running task with its nodes, stores and queues. It never leaves the thread that created it.
pub(crate) struct Task {
    id: TaskId,
    /// The `task{task_id}` span, entered while the task works.
    span: tracing::Span,
    cx: TaskContext,
    sources: Vec<Rc<dyn SourceNode>>,
    queues: Vec<PartitionQueue>,
    /// Empty unless a step calls other systems.
    calls: Vec<calls::QueueCalls>,
    stores: TaskStores,
    budget: Rc<CacheBudget>,
    /// The logged stores, each with the slot number under which its acknowledged offsets are reported.
    changelogs: Vec<(streams_state::StoreId, u32)>,
    /// Stores whose changelog is a source topic. Their position is the input's position.
    source_changelogs: Vec<(streams_state::StoreId, std::sync::Arc<str>)>,
    close_hooks: Vec<Box<dyn FnOnce(&mut TaskContext)>>,
    idle: IdleClock,
    ties: Ties,
    fences: fences::Fences,
    /// `None` in arrival order.
    order: Option<order::Order>,
    purge: purge::ChangelogPurge,
    pub(crate) kept_records: KeptRecords,
    offset_copy: Option<offset_copy::OffsetCopy>,
    /// The number of records in the output buffer that the copy has counted.
    counted_outputs: usize,
    /// The event time up to which it may process.
    pub(crate) horizon: Horizon,
    limits: TaskLimits,
    /// Something was processed or punctuated since the last commit.
    touched: bool,
    /// Something is applied whose input offsets are not committed (at least once).
    ahead: bool,
    /// Punctuation schedules as of the last commit.
    committed_schedules: Schedules,
    /// Registers the task for queries until the task is dropped.
    served: Option<ServedTask>,
}

impl Task {
    /// Its name.
    pub(crate) fn id(&self) -> TaskId {
        self.id
    }

    /// Returns the task's counters.
    pub(crate) fn counters(&self) -> TaskCounters {
        self.cx.counters
    }

    /// Accepts a fetched batch. Rejects a batch of an unknown partition, which would be lost.
    pub(crate) fn accept(&mut self, batch: PartitionBatch, max_buffer_bytes: usize) -> ProcessResult {
        let tracing = self.cx.traces.tracing.clone();
        self.order
            .iter_mut()
            .for_each(|order| order.alignment.set_buffer_bytes(max_buffer_bytes));
        let task = self.id;
        let queue = self.queue_mut(batch.partition)?;
        let batch = unpack::unpacked(task, queue, batch)?;
        if let Some(tracing) = tracing {
            tracing.polled(&queue.topic_partition, &batch);
        }
        if let Some(check) = &mut queue.partition_check {
            check.check(&queue.topic_partition, &batch)?;
        }
        match &mut queue.reorder {
            None => queue.push_records(batch),
            Some(reorder) => {
                let released = reorder.accept(batch, max_buffer_bytes)?;
                queue.push_released(released);
                queue.set_drained(false);
            }
        }
        Ok(())
    }

    /// Accepts a partition EOF.
    pub(crate) fn accept_eof(&mut self, partition: PartitionId, offset: i64) -> ProcessResult {
        let queue = self.queue_mut(partition)?;
        queue.first_end.get_or_insert(offset);
        match &mut queue.reorder {
            None => queue.push_eof(offset),
            Some(reorder) => {
                let released = reorder.accept_eof(offset)?;
                queue.push_released(released);
                queue.set_drained(true);
            }
        }
        Ok(())
    }

    fn queue_mut(&mut self, partition: PartitionId) -> ProcessResult<&mut PartitionQueue> {
        let task = self.id;
        self.order.iter_mut().for_each(order::Order::unblock);
        let queue = self.queues.iter_mut().find(|queue| queue.id == partition);
        queue.ok_or_else(|| {
            bug(format!(
                "task {task} received records for a partition that it does not own"
            ))
        })
    }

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

    #[inline]
    fn process_measured(&mut self, at: usize, is_traced: bool) -> ProcessResult {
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

    fn punctuate_stream_time(&mut self) -> ProcessResult {
        if self.cx.punctuations.is_empty() || self.cx.stream_time_ms < 0 {
            return Ok(());
        }
        self.punctuate(Timeline::Task, PunctuationType::StreamTime, self.cx.stream_time_ms)
            .map(|_| ())
    }

    /// Runs the wall-clock punctuations that are due and returns their number.
    pub(crate) fn punctuate_wall_clock(&mut self, now_ms: i64) -> ProcessResult<usize> {
        self.cx.now_ms = now_ms;
        self.touched |= self.cx.check_problems();
        if self.cx.punctuations.is_empty() || self.has_remainder() {
            return Ok(0);
        }
        let span = self.span.clone();
        let _task = span.enter();
        self.advance_drained_time()?;
        self.punctuate(Timeline::Task, PunctuationType::WallClockTime, now_ms)
    }

    /// Notes that only the results of closing windows follow.
    pub(crate) fn end_input(&mut self) {
        self.cx.source.has_input_ended = true;
    }

    pub(crate) fn close_windows(&mut self) -> ProcessResult {
        let span = self.span.clone();
        let _task = span.enter();
        self.touched = true;
        self.cx.close_windows()
    }

    fn has_waiting_input(&self) -> bool {
        let has_nothing = |queue: &PartitionQueue| queue.is_drained() || queue.held_until_ms().is_some();
        !self.queues.iter().all(has_nothing)
    }

    fn punctuate(&mut self, timeline: Timeline, kind: PunctuationType, time_ms: i64) -> ProcessResult<usize> {
        self.run_punctuations(time_ms, |queue| queue.take_due(timeline, kind, time_ms))
    }

    fn run_punctuations(
        &mut self,
        time_ms: i64,
        take_due: impl Fn(&mut PunctuationQueue) -> Option<(PunctuatorId, Callback)>,
    ) -> ProcessResult<usize> {
        let mut done = 0;
        while let Some((id, callback)) = take_due(&mut self.cx.punctuations) {
            self.cx.current = RecordContext::of_punctuation(time_ms);
            let started = self.cx.meters.recording.now_ns();
            let called = callback(&mut self.cx, id, time_ms).and_then(|()| self.cx.forward_bad_records());
            self.cx.unlogged()?;
            called?;
            let meters = &self.cx.meters;
            if let Some(took_ns) = meters.recording.since_ns(started) {
                meters.punctuations_ns.note(took_ns);
                meters.punctuating_ns.set(meters.punctuating_ns.get() + took_ns);
            }
            self.cx.counters.punctuations += 1;
            self.touched = true;
            done += 1;
        }
        self.cx.punctuations.all_succeeded();
        Ok(done)
    }

    /// Returns its schedules, with the punctuations that succeeded or failed.
    pub(crate) fn punctuations(&self) -> &PunctuationQueue {
        &self.cx.punctuations
    }

    /// Returns whether the task has anything to commit.
    pub(crate) fn is_touched(&self) -> bool {
        self.touched || self.ahead
    }

    /// Returns whether a claimed record is waiting to be processed (at-most-once).
    pub(crate) fn has_claimed(&self) -> bool {
        self.queues.iter().any(|queue| queue.ready() > 0)
    }

    /// Returns whether a record is waiting to be claimed (at-most-once).
    pub(crate) fn has_unclaimed(&self) -> bool {
        !self.waits_for_result() && self.queues.iter().any(|queue| queue.workable() > queue.ready())
    }

    /// Returns whether the task has passed transaction markers or advanced its watermark since the last commit.
    pub(crate) fn has_passed_markers(&self) -> bool {
        // An input whose records have yet to arrive gets its offset with them, and needs no commit of its own.
        let must_be_named = |queue: &PartitionQueue| self.limits.names_every_input && queue.is_drained();
        let mut queues = self.queues.iter();
        queues.any(|queue| queue.has_passed_markers(must_be_named(queue))) || self.has_new_progress()
    }

    /// Returns whether a node requested a commit.
    pub(crate) fn commit_requested(&self) -> bool {
        self.cx.commit_requested
    }

    /// Returns the partitions to pause: those over the record limit or `max_bytes`, until they are below it, and those
    /// that have ended.
    pub(crate) fn full_partitions(&self, max_bytes: usize) -> impl Iterator<Item = PartitionId> {
        let limit = self.limits.buffered_per_partition;
        let is_full = move |queue: &&PartitionQueue| {
            queue.buffered() > limit || (queue.buffered() > 0 && queue.bytes() > max_bytes)
        };
        let paused = self
            .queues
            .iter()
            .filter(move |queue| is_full(queue) || queue.has_ended());
        paused.map(|queue| queue.id)
    }

    /// Returns the task's input positions.
    pub(crate) fn positions(&self) -> impl Iterator<Item = (&crate::TopicPartition, i64)> {
        self.queues
            .iter()
            .map(|queue| (&queue.topic_partition, queue.position()))
    }

    /// Returns the positions of the inputs that currently have no record for the task.
    pub(crate) fn waiting_positions(&self) -> impl Iterator<Item = (PartitionId, &crate::TopicPartition, i64)> {
        let waiting = self
            .queues
            .iter()
            .filter(|queue| queue.buffered() == 0 && !queue.is_reordering());
        waiting.map(|queue| (queue.id, &queue.topic_partition, queue.position()))
    }

    /// Records that wait in its queues.
    pub(crate) fn buffered(&self) -> usize {
        self.queues.iter().map(PartitionQueue::buffered).sum()
    }

    /// Returns the number of buffered records that are not waiting for their due time or for a call.
    pub(crate) fn workable(&self) -> usize {
        if let Some(order) = &self.order {
            return order.workable(&self.queues);
        }
        if self.waits_for_result() {
            return 0;
        }
        self.queues.iter().map(PartitionQueue::workable).sum()
    }

    /// Returns the time until which the task's records wait for another input or task, if they do (ms since the Unix
    /// epoch).
    pub(crate) fn idles_until_ms(&self, now_ms: i64) -> Option<i64> {
        if self.order.is_some() {
            return None;
        }
        match self
            .idle
            .clone()
            .readiness(&self.queues, self.limits.max_idle_ms, now_ms)
        {
            Readiness::Waiting(until_ms) => Some(until_ms.unwrap_or(i64::MAX)),
            _ => (self.horizon == Horizon::Unknown).then_some(i64::MAX),
        }
    }

    /// Bytes of the fetched batches that wait in its queues.
    pub(crate) fn queue_bytes(&self) -> usize {
        self.queues.iter().map(PartitionQueue::bytes).sum()
    }

    /// Bytes charged for cached entries of its stores.
    pub(crate) fn cached_bytes(&self) -> usize {
        self.stores.cached_bytes()
    }

    pub(crate) fn stores(&self) -> &TaskStores {
        &self.stores
    }

    /// Returns the task's state.
    pub(crate) fn state(&self) -> &streams_state::TaskState {
        &self.cx.state
    }

    /// Its meters.
    pub(crate) fn meters(&self) -> &TaskMeters {
        &self.cx.meters
    }

    /// Returns the next wall-clock time at which a punctuation, a call or a delayed record is due.
    pub(crate) fn next_wall_clock_ms(&self) -> Option<i64> {
        let held = self.queues.iter().filter_map(PartitionQueue::held_until_ms);
        held.chain(self.calls_due_ms())
            .chain(self.cx.punctuations.next_wall_clock_ms())
            .min()
    }

    /// Bytes of the open and frozen epochs, and of the open one's postponed changelog records.
    pub(crate) fn overlay_bytes(&self) -> usize {
        self.cx.state.overlay_bytes() + self.cx.postponed.bytes()
    }

    /// Returns the task's output buffer.
    pub(crate) fn outbox(&self) -> &crate::output::OutputBuffer {
        &self.cx.outbox
    }

    /// Returns whether a record has yet to produce the [rest of its output](crate::processor::operator::forward_later).
    #[inline]
    pub(crate) fn has_remainder(&self) -> bool {
        self.cx.has_remainder()
    }

    /// Clears the output buffer after it was passed to the client, keeping at most `keep_bytes` of its memory for
    /// reuse.
    pub(crate) fn outbox_sent(&mut self, keep_bytes: usize) {
        self.count_rows();
        self.counted_outputs = 0;
        self.cx.outbox.clear();
        self.cx.outbox.shrink(keep_bytes);
    }

    /// Returns the task's stream time, or -1 before its first record.
    pub(crate) fn stream_time_ms(&self) -> i64 {
        self.cx.stream_time_ms
    }

    /// Its typed stores and context, for the test driver.
    pub(crate) fn parts(&mut self) -> (&TaskStores, &mut TaskContext) {
        (&self.stores, &mut self.cx)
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

#[cold]
fn no_record() -> Box<Error> {
    bug("a queue has a head without a record")
}

#[cold]
fn no_source() -> Box<Error> {
    bug("a queue belongs to a source that the task does not have")
}
