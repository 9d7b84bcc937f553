//! Runs the records and timers that [`Order`](super::Order) selects, and passes watermarks and rewinds to the queues.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::{Input, Next, Watermarks};
use crate::TopicPartition;

use crate::error::ProcessResult;
use crate::fetch::PartitionId;
use crate::order::Timeline;
use crate::processor::{PunctuationType, TaskContext};
use crate::task::queue::PartitionQueue;
use crate::task::reorder::{OrderFence, OutsideView, Polled};
use crate::task::{Task, TaskInput};

/// The interval of progress polls while records wait for a watermark.
const WAITING_POLL_MS: i64 = 20;
/// The interval while only timers or other tasks wait.
const TIMER_POLL_MS: i64 = 1_000;
/// The shortest time between two warnings about out-of-order records.
const WARN_EVERY_MS: i64 = 60_000;

impl super::Order {
    /// Returns the time from the last poll to the next. In log time, that poll is the first to find the timer due. The polls for
    /// a timer that is overdue become rarer, because the task is then waiting for a backlog or for another task.
    fn timer_poll_ms(&self) -> i64 {
        let distance_ms = |elapsed_ms: i64| self.timer_ms().saturating_sub(elapsed_ms).saturating_abs();
        let interval_ms = self.elapsed_ms.map_or(TIMER_POLL_MS, distance_ms);
        interval_ms.clamp(WAITING_POLL_MS, TIMER_POLL_MS)
    }

    /// Returns whether a writer that is ahead of its peers still does this. It reads its heads, because they advance its
    /// watermark. It also lets a timeline catch up with the task, because a peer may be waiting for that timeline.
    fn runs_while_paused(&self, next: &Next, queues: &[PartitionQueue], task_ms: i64) -> bool {
        match *next {
            Next::ReadHead(_) => true,
            Next::Timers(_, time_ms) => time_ms < task_ms,
            Next::Record(at) => self
                .inputs
                .get(at)
                .zip(queues.get(at))
                .is_some_and(|(input, queue)| input.timeline != Timeline::Task && queue.source_time_ms() < task_ms),
        }
    }

    /// Returns whether a timeline's result of `time_ms` finds the same state as in a replay.
    fn is_result_in_time(&self, cx: &TaskContext, queues: &[PartitionQueue], timeline: Timeline, time_ms: i64) -> bool {
        let has_overtaken = |(input, queue): (&Input, &PartitionQueue)| {
            let lead_ms = input.max_leads.get(&timeline);
            lead_ms.is_some_and(|lead_ms| queue.partition_time_ms > time_ms.saturating_add(*lead_ms))
        };
        time_ms >= cx.source.time_of(timeline) && !self.inputs.iter().zip(queues).any(has_overtaken)
    }

    /// Returns whether a record or timer must wait for the end of a hold. Heads are still read, so the watermark reaches
    /// the hold's time and the tasks downstream process everything before it.
    fn holds(&self, next: &Next, queues: &[PartitionQueue]) -> bool {
        self.alignment.hold_ms.is_some_and(|hold_ms| match *next {
            Next::ReadHead(_) => false,
            Next::Timers(_, time_ms) => time_ms >= hold_ms,
            Next::Record(at) => {
                let mut ranked = self.ranked(queues);
                ranked.any(|(index, _, queue)| index == at && queue.source_time_ms() >= hold_ms)
            }
        })
    }
}

impl Task {
    /// Makes the records and timers from a source time on wait. `None` ends the hold.
    pub(crate) fn hold_from(&mut self, time_ms: Option<i64>) {
        if let Some(order) = self.order.as_mut().filter(|order| order.alignment.hold_ms != time_ms) {
            order.alignment.hold_ms = time_ms;
            order.unblock();
        }
    }

    /// Processes up to `budget` records and timers, and returns their number.
    pub(in crate::task) fn process_in_time_order(
        &mut self,
        budget: usize,
        is_traced: bool,
        goes_on: &mut dyn FnMut() -> bool,
    ) -> ProcessResult<usize> {
        let (mut done, mut is_cut) = (0, false);
        loop {
            let Some(order) = &mut self.order else { return Ok(done) };
            order.refresh_timer(&mut self.cx)?;
            order.is_ahead = order
                .alignment
                .is_ahead(self.cx.source.time_ms, self.cx.source.written_bytes);

            let next = order
                .next(&self.queues)
                .filter(|next| !order.is_ahead || order.runs_while_paused(next, &self.queues, self.cx.source.time_ms));
            let next = next.filter(|next| !order.holds(next, &self.queues));
            order.is_blocked = next.is_none();
            match next.filter(|_| done < budget && !is_cut && !self.cx.has_remainder()) {
                None => break,
                Some(Next::ReadHead(at)) => {
                    self.place_head(at)?;
                    self.note_rejection(at);
                    self.cx.forward_bad_records()?;
                    continue;
                }
                Some(Next::Record(at)) => {
                    self.read_ahead();
                    self.advance_to_head(at);
                    self.process_placed(at, is_traced)?;
                }
                Some(Next::Timers(_, time_ms)) if self.cx.repeat_due_ms().is_some_and(|due_ms| due_ms <= time_ms) => {
                    self.repeat_redrive()?;
                }
                Some(Next::Timers(timeline, time_ms)) => {
                    if time_ms > self.cx.source.time_ms {
                        order.rank = 0;
                    }
                    self.cx.advance_source_time(timeline, time_ms);
                    self.touched = true;
                    self.cx.fire_timers(timeline)?;
                    self.punctuate(timeline, PunctuationType::StreamTime, time_ms)?;
                }
            }
            done += 1;
            if self.budget.is_over() {
                self.stores.evict(&mut self.cx, &self.budget)?;
            }
            is_cut = !goes_on() || self.cx.commit_requested;
        }
        self.measure_order();
        Ok(done)
    }

    /// Processes the head of a queue, which is still unread if it was placed by its log time.
    #[inline]
    fn process_placed(&mut self, at: usize, is_traced: bool) -> ProcessResult {
        let is_read = |task: &Task| {
            task.queues
                .get(at)
                .is_some_and(|queue| queue.head_timestamp_ms.is_some())
        };
        if !is_read(self) {
            self.read_head(at)?;
            if !is_read(self) {
                return self.cx.forward_bad_records();
            }
        }
        self.process_measured(at, is_traced)
    }

    /// Notes whether reading the head of a queue has rejected it.
    fn note_rejection(&mut self, at: usize) {
        let input = self.order.as_mut().and_then(|order| order.inputs.get_mut(at));
        let (Some(input), Some(queue)) = (input, self.queues.get(at)) else {
            return;
        };
        if queue.head_source_ms.is_none() && queue.reorder.is_none() && input.rank.is_some() {
            input.rejecting_since_ms.get_or_insert(self.cx.now_ms);
        } else if input.rejecting_since_ms.take().is_some() {
            input.polled = None;
        }
    }

    /// Advances source time to the head of a queue, or counts the head as out of order.
    fn advance_to_head(&mut self, at: usize) {
        let (Some(order), Some(queue)) = (&mut self.order, self.queues.get(at)) else {
            return;
        };
        let Some(input) = order.inputs.get(at) else { return };
        let Some(rank) = input.rank else {
            if order.is_all_cyclic() {
                self.cx.advance_source_time(Timeline::Task, queue.source_time_ms());
            }
            return;
        };
        let (time_ms, reached_ms) = (queue.source_time_ms(), self.cx.source.time_ms);
        let is_passed = queue
            .reorder
            .as_ref()
            .is_some_and(|reorder| reorder.head_is_out_of_order());
        let (timeline, is_latest) = (input.timeline, (time_ms, rank) >= (reached_ms, order.rank));
        let is_in_time = is_latest
            || (input.has_deferred_results && order.is_result_in_time(&self.cx, &self.queues, timeline, time_ms));
        let overtakes = order.overtakes_results(&self.queues, input, queue);
        if is_latest && !is_passed {
            order.rank = rank;
        }
        if (is_passed || !is_in_time || overtakes) && time_ms != i64::MIN && !self.cx.source.has_input_ended {
            let count = &self.cx.meters.order.out_of_order;
            count.set(count.get() + 1);
            order.out_of_order += 1;
            if order
                .warned_ms
                .is_none_or(|warned_ms| self.cx.now_ms - warned_ms >= WARN_EVERY_MS)
            {
                order.warned_ms = Some(self.cx.now_ms);
                let cause = if overtakes {
                    "a table is updated while an earlier window that will look it up is still open"
                } else {
                    "a record arrived after its source time had passed"
                };
                let remedy = match self.cx.log_time_ms() {
                    _ if overtakes => "Use a versioned table whose history covers the time for which windows stay open",
                    Some(_) => {
                        "Check that the inputs have LogAppendTime, and that the brokers' clocks agree within max.input.delay.ms"
                    }
                    None => "Use processing.order=log_time, or raise max.input.delay.ms if producers are this slow",
                };
                tracing::warn!(
                    topic_partition = %queue.topic_partition, source_time_ms = time_ms, reached_ms, total = count.get(),
                    "{cause}, so results can differ from a replay; processing it now. {remedy}"
                );
            }
        }
        if self
            .cx
            .source
            .cutover_ms
            .is_some_and(|cutover_ms| time_ms >= cutover_ms)
            && let Some(queue) = self.queues.get_mut(at)
        {
            queue.partition_time_ms = queue.partition_time_ms.max(time_ms);
        }
        self.cx.advance_source_time(timeline, time_ms);
    }

    fn measure_order(&self) {
        let (Some(order), meters) = (&self.order, &self.cx.meters.order) else {
            return;
        };
        let buffers = self.queues.iter().filter_map(|queue| queue.reorder.as_ref());
        meters.buffered_bytes.set(buffers.map(|reorder| reorder.bytes()).sum());
        let time_ms = self.cx.source.time_ms;
        meters
            .watermark
            .set(Some((time_ms.max(0), self.cx.now_ms - time_ms.max(0))));
        meters
            .awaited
            .replace(order.is_blocked.then(|| order.awaited(&self.queues)).flatten());
    }

    fn has_unprocessed(&self) -> bool {
        let waits = |queue: &PartitionQueue| queue.workable() > 0 || queue.is_reordering();
        self.queues.iter().any(waits)
    }

    /// Makes the task commit, with a copy of its offsets, if it has unprocessed records or a timer up to `time_ms`.
    pub(crate) fn touch_if_waiting(&mut self, time_ms: i64) {
        self.touched |= self.has_unprocessed() || self.order.as_ref().is_some_and(|order| order.timer_ms() <= time_ms);
    }

    /// Returns the committed offsets and their metadata that a progress poll need not read, because the task knows them.
    pub(crate) fn known_offsets(&self) -> impl Iterator<Item = (&TopicPartition, &Option<(i64, String)>)> {
        self.order
            .iter()
            .flat_map(|order| order.committed_offsets(&self.queues))
    }

    /// Returns whether the next commit can publish more than state and records of ordered topics.
    pub(crate) fn has_results(&self) -> bool {
        self.cx.source.has_results || (self.touched && self.stores.iter().any(|store| store.forwards_at_flush()))
    }

    /// Returns whether the task's progress differs from the committed one, which other tasks may be waiting for.
    pub(crate) fn has_new_progress(&self) -> bool {
        self.order
            .as_ref()
            .is_some_and(|order| !order.is_reported(&self.cx, &self.queues))
    }

    /// Returns how often the task needs watermarks, in milliseconds.
    pub(crate) fn watermark_interval_ms(&self) -> Option<i64> {
        let order = self.order.as_ref()?;
        let can_wait = self.queues.len() > 1 || self.queues.iter().any(|queue| queue.reorder.is_some());
        let is_near_pause = order.alignment.needs_poll(self.cx.source.written_bytes);
        match order.is_ahead || ((can_wait || is_near_pause) && self.has_unprocessed()) {
            true if order.waits_for_new_input(&self.queues) => Some(TIMER_POLL_MS),
            true => Some(WAITING_POLL_MS),
            false => (order.timer_ms() < i64::MAX || order.is_rejecting()).then(|| order.timer_poll_ms()),
        }
    }

    /// Takes a poll's results. `group` identifies the connected sub-topologies.
    pub(crate) fn on_watermarks(&mut self, timelines: &BTreeMap<Timeline, Watermarks>, group: u32) -> ProcessResult {
        let (Some(order), Some(watermarks)) = (&mut self.order, timelines.get(&Timeline::Task)) else {
            return Ok(());
        };
        order.elapsed_ms = watermarks.elapsed_ms;
        let elapsed_ms = watermarks.elapsed_ms.unwrap_or(-1);
        let highest_of = |timeline: &Watermarks| elapsed_ms.max(timeline.highest_ms.get(&group).copied().unwrap_or(-1));
        let end_of = |queue: &PartitionQueue| watermarks.ends.get(&queue.topic_partition).copied();
        let ends: Rc<[i64]> = self.queues.iter().map(|queue| end_of(queue).unwrap_or(0)).collect();
        for (input, queue) in order.inputs.iter_mut().zip(&mut self.queues) {
            let Some(own) = timelines.get(&input.timeline) else {
                continue;
            };
            let writer = own.slowest_writers.get(&queue.topic_partition.topic);
            input.upstream = writer.and_then(|(_, writer)| own.slowest_inputs.get(writer).cloned());
            let Some(end) = end_of(queue) else { continue };
            let idle_ms = watermarks.idle.get(&queue.topic_partition).copied().unwrap_or(i64::MIN);
            input.rejecting_since_ms.take_if(|_| idle_ms > i64::MIN);
            let has_waited = |time_ms: &i64| input.rejecting_since_ms.is_some_and(|since_ms| since_ms <= *time_ms);
            let watermark_ms = watermarks.delivered_ms.filter(has_waited).unwrap_or(idle_ms);
            let slowest_task = watermarks.slowest_writers.get(&queue.topic_partition.topic);
            let outside = OutsideView {
                watermark_ms: slowest_task.map_or(watermark_ms, |(time_ms, _)| *time_ms),
                highest_ms: highest_of(watermarks),
                may_overtake: own.may_overtake,
            };
            let polled = Polled {
                watermark_ms,
                highest_ms: highest_of(own),
                outside: (input.timeline != Timeline::Task).then_some(outside),
                ends: Rc::clone(&ends),
            };
            match &mut queue.reorder {
                None => input.polled = Some(polled),
                Some(reorder) => {
                    let writers = Rc::clone(&own.writers);
                    let released = reorder.add_fence(OrderFence { end, writers, polled })?;
                    queue.push_released(released);
                }
            }
        }
        let slowest = order.alignment.on_watermarks(&watermarks.writers);
        order.peer_input = slowest.and_then(|peer| watermarks.slowest_inputs.get(&peer).cloned());
        order.unblock();
        Ok(())
    }

    pub(crate) fn reorder_buffers(&self) -> usize {
        self.queues.iter().filter(|queue| queue.reorder.is_some()).count()
    }

    /// Returns a partition that must be fetched again from an earlier offset.
    pub(crate) fn partition_to_rewind(&self) -> Option<PartitionId> {
        let mut queues = self.queues.iter();
        let queue = queues.find(|queue| queue.reorder.as_ref().is_some_and(|reorder| reorder.wants_rewind()))?;
        Some(queue.id)
    }

    /// Rewinds that partition, which is fetched under a new id from now on.
    pub(crate) fn rewind(&mut self, old: PartitionId, id: PartitionId) -> Option<TaskInput> {
        let queue = self.queues.iter_mut().find(|queue| queue.id == old)?;
        let start_offset = queue.reorder.as_mut()?.rewind();
        queue.id = id;
        let rewinds = &self.cx.meters.order.rewinds;
        rewinds.set(rewinds.get() + 1);
        Some(TaskInput {
            topic_partition: queue.topic_partition.clone(),
            id,
            start_offset,
            committed: None,
        })
    }
}
