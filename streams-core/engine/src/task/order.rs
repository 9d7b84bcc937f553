//! A task in event-time or log-time order: it takes records and fires timers in the order of source time, and commits its
//! progress for the tasks downstream. `docs/internals.md` explains the protocol.

mod processing;
mod report;
mod selection;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use super::TaskInput;
use super::alignment::Alignment;
use super::queue::PartitionQueue;
use super::reorder::{Polled, ReorderBuffer};
use crate::codec::{CommitMetadata, TaskProgress, Written, task_progress};
use crate::error::{Error, INPUTS, ProcessResult};
use crate::order::{MaxLeads, OrderPlan, Timeline};
use crate::processor::{TaskContext, operator};
use crate::topology::{Topology, TopologyPlan};
use crate::{TaskId, TopicPartition};

pub(super) use report::Reported;

/// The result of a progress poll for one timeline in the tasks of connected sub-topologies.
pub(crate) struct Watermarks {
    pub(crate) ends: Rc<BTreeMap<TopicPartition, i64>>,
    /// The watermark of each task as a writer.
    pub(crate) writers: Rc<BTreeMap<TaskId, i64>>,
    /// The watermark of each input partition that producers have stopped writing to.
    pub(crate) idle: BTreeMap<TopicPartition, i64>,
    /// The wall clock at the poll minus `max.input.delay.ms`, unless producers may still be reconnecting.
    pub(crate) delivered_ms: Option<i64>,
    /// The log time up to which timers fire without input.
    pub(crate) elapsed_ms: Option<i64>,
    /// The highest source time in each group of connected sub-topologies.
    pub(crate) highest_ms: BTreeMap<u32, i64>,
    /// See [`OutsideView::may_overtake`](super::reorder::OutsideView::may_overtake).
    pub(crate) may_overtake: bool,
    /// The input that is furthest behind in each task.
    pub(crate) slowest_inputs: BTreeMap<TaskId, TopicPartition>,
    /// The writer with the lowest watermark for each ordered topic.
    pub(crate) slowest_writers: BTreeMap<Arc<str>, (i64, TaskId)>,
}

pub(super) struct Order {
    /// One for each queue.
    inputs: Vec<Input>,
    /// The rank of the last record's input.
    rank: i64,
    /// The task's timeline, and then those of its inputs.
    timelines: Vec<TimelineState>,
    /// [`Watermarks::elapsed_ms`] of the last poll.
    elapsed_ms: Option<i64>,
    committed: Option<Reported>,
    /// Whether the task writes ordered topics, whose readers need to know of its pending records.
    has_readers: bool,
    /// Nothing can be processed until a record or a poll arrives.
    is_blocked: bool,
    warned_ms: Option<i64>,
    out_of_order: i64,
    pub(super) alignment: Alignment,
    /// The slowest input of the slowest peer, and whether the task pauses for it.
    peer_input: Option<TopicPartition>,
    is_ahead: bool,
}

struct TimelineState {
    id: Timeline,
    highest_ms: i64,
    timer_ms: i64,
    /// For its timers: the smallest leads of its inputs.
    max_leads: MaxLeads,
}

struct Input {
    timeline: Timeline,
    max_leads: MaxLeads,
    /// Timers of its timeline write to it, so its records can be in order although the task has passed their time.
    has_deferred_results: bool,

    /// Decides between equal source times. `None` for a topic on a cycle, whose records are processed on arrival.
    rank: Option<i64>,
    /// For an input topic: the last poll, which holds once the queue's position has reached that poll's high watermark.
    polled: Option<Polled>,
    /// For an ordered topic: the slowest input of its slowest writer.
    upstream: Option<TopicPartition>,
    /// The wall-clock time since which all its records have been rejected. Such an input is as good as idle, but the other tasks
    /// see only that it keeps growing.
    rejecting_since_ms: Option<i64>,
    /// For an input topic: an offset, and when the records below it had been written.
    written: Option<(i64, Written)>,
    /// The committed offset and its metadata.
    committed: Option<(i64, String)>,
    /// It had no committed offset, so the records that it has at the start are history.
    is_new: bool,
}

enum Next {
    /// Find the source time of this queue's head.
    ReadHead(usize),
    Record(usize),
    Timers(Timeline, i64),
}

impl Order {
    /// Restores source time from the committed offsets. It runs before the nodes are built, whose schedules start from it.
    pub(super) fn restore(cx: &mut TaskContext, inputs: &[TaskInput]) -> ProcessResult<Option<Self>> {
        let plan = cx.source.plan.clone();
        let plan = plan.as_deref();
        let is_ordered =
            |input: &TaskInput| plan.is_some_and(|plan| plan.ordered_topics.contains(&input.topic_partition.topic));
        let is_ahead = |input: &TaskInput| input.metadata().is_some_and(|metadata| metadata.is_processed_ahead());
        if let Some(input) = inputs.iter().find(|input| !is_ordered(input) && is_ahead(input)) {
            return Err(not_drained(cx.task(), input));
        }
        let Some(plan) = plan else { return Ok(None) };
        let progress = committed_progress(Timeline::Task, plan, inputs);
        // Other tasks wait for an offset that has no progress, such as one that a tool has set.
        let is_complete = |input: &TaskInput| input.committed.is_none() || progress_of(input).is_some();
        // After a switch from arrival order, the task continues from its stream time.
        cx.source.time_ms = progress.map_or(cx.stream_time_ms, |progress| progress.time_ms);
        cx.stream_time_ms = cx.stream_time_ms.max(cx.log_time_ms().unwrap_or(-1));
        let mut ids = BTreeSet::from([Timeline::Task]);
        ids.extend(
            inputs
                .iter()
                .map(|input| plan.timelines.of_topic(&input.topic_partition.topic)),
        );
        let (mut timelines, mut committed) = (Vec::new(), Vec::new());
        for id in ids {
            let progress = committed_progress(id, plan, inputs);
            if id != Timeline::Task {
                // After a reshard or a switch from arrival order, it continues from the times of its partitions.
                let times_ms = metadata_of(id, plan, inputs).filter_map(|metadata| metadata.partition_time_ms);
                let highest_ms = times_ms.max().unwrap_or(-1).min(cx.source.time_ms);
                cx.source
                    .own_times_ms
                    .insert(id, progress.map_or(highest_ms, |progress| progress.time_ms));
            }
            committed.extend(progress);
            timelines.push(TimelineState {
                id,
                highest_ms: progress.map_or(-1, |progress| progress.highest_ms),
                timer_ms: i64::MAX,
                max_leads: MaxLeads::new(),
            });
        }
        Ok(Some(Order {
            inputs: Vec::new(),
            rank: progress.map_or(0, |progress| progress.rank),
            timelines,
            elapsed_ms: None,
            committed: progress
                .filter(|_| inputs.iter().all(is_complete))
                .map(|_| Reported::restore(committed, inputs)),
            has_readers: false,
            is_blocked: false,
            warned_ms: None,
            out_of_order: progress.map_or(0, |progress| progress.out_of_order),
            alignment: Alignment::new(Vec::new()),
            peer_input: None,
            is_ahead: false,
        }))
    }

    /// Forgets the partition times that a record from the future has left in arrival order. As source times, they would stall
    /// all tasks downstream.
    pub(super) fn forget_future_times(cx: &TaskContext, inputs: &[TaskInput], partition_times: &mut [i64]) {
        for (input, time_ms) in inputs.iter().zip(partition_times) {
            if cx.source.plan.is_some() && progress_of(input).is_none() && cx.is_from_the_future(*time_ms, cx.now_ms) {
                tracing::warn!(
                    topic_partition = %input.topic_partition, partition_time_ms = *time_ms,
                    "the committed partition time is more than max.time.ahead.ms in the future; resetting it from the \
                     next record. Windows that it closed stay closed"
                );
                *time_ms = -1;
            }
        }
    }

    /// Ranks the queues, and puts a reorder buffer in front of each ordered repartition topic.
    pub(super) fn connect(
        &mut self,
        cx: &TaskContext,
        (topology, plan): (&Topology, &TopologyPlan),
        inputs: &[TaskInput],
        queues: &mut [PartitionQueue],
    ) {
        let Some(order) = &cx.source.plan else { return };
        self.alignment = Alignment::new(order.peers_of(cx.task(), plan, operator::topics(cx)));
        let written = plan
            .subtopology(cx.task().subtopology)
            .map(|sub| &sub.repartition_sinks);
        self.has_readers = written
            .into_iter()
            .flatten()
            .any(|topic| order.ordered_topics.contains(topic));
        let count = i64::try_from(queues.len()).unwrap_or(0);
        let is_ranked = |input: &TaskInput| !order.cyclic_topics.contains(&input.topic_partition.topic);
        let has_ranked = inputs.iter().any(is_ranked);
        for ((queue, input), at) in queues.iter_mut().zip(inputs).zip(0..) {
            let topic = &input.topic_partition.topic;
            let rank = order.lookup_stages.get(topic).unwrap_or(&1) * count + at;
            let rank = is_ranked(input).then_some(rank);
            let is_loaded_first = queue.partition_time_ms < 0 && topology.history.loaded_first.contains(topic);
            queue.max_event_time_ms = match (rank, cx.source.cutover_ms) {
                // A record that returns from another task can be ahead of this one.
                (None, _) if has_ranked => -1,
                (Some(_), Some(_)) if is_loaded_first => -1,
                (Some(_), Some(cutover_ms)) => cutover_ms - 1,
                _ => i64::MAX,
            };
            queue.log_time_from_ms = cx.source.cutover_ms.filter(|_| !plan.reads_repartition(topic));
            let timeline = order.timelines.of_topic(topic);
            let max_leads = order.timelines.max_leads.get(topic).cloned().unwrap_or_default();
            for state in self.timelines.iter_mut().filter(|state| state.id.includes(timeline)) {
                for (other, lead_ms) in &max_leads {
                    let known_ms = state.max_leads.entry(*other).or_insert(*lead_ms);
                    *known_ms = (*known_ms).min(*lead_ms);
                }
            }
            self.inputs.push(Input {
                timeline,
                max_leads,
                has_deferred_results: order.timelines.result_topics.contains(topic),
                rank,
                polled: None,
                upstream: None,
                rejecting_since_ms: None,
                written: queue
                    .committed
                    .zip(input.metadata().and_then(|metadata| metadata.written())),
                committed: input.committed.clone(),
                is_new: input.committed.is_none(),
            });
            if order.ordered_topics.contains(topic) {
                let committed = input.committed.as_ref().zip(input.metadata());
                let cursor = committed.and_then(|((offset, _), metadata)| metadata.processed(*offset));
                let writers = OrderPlan::writers_of(topic, plan, operator::topics(cx));
                queue.reorder = Some(Box::new(ReorderBuffer::new(input.start_offset, cursor, writers)));
            }
        }
    }

    /// Returns the ordered inputs with their indexes and ranks.
    fn ranked<'q>(&self, queues: &'q [PartitionQueue]) -> impl Iterator<Item = (usize, i64, &'q PartitionQueue)> {
        let inputs = self.inputs.iter().zip(queues).enumerate();
        inputs.filter_map(|(at, (input, queue))| Some((at, input.rank?, queue)))
    }

    /// Returns whether no input is ordered. Source time is then the task's stream time.
    fn is_all_cyclic(&self) -> bool {
        self.inputs.iter().all(|input| input.rank.is_none())
    }

    fn is_rejecting(&self) -> bool {
        self.inputs.iter().any(|input| input.rejecting_since_ms.is_some())
    }

    /// Returns whether the records of the queue with this index advance a timeline.
    fn advances(&self, at: usize, timeline: Timeline) -> bool {
        self.inputs
            .get(at)
            .is_some_and(|input| timeline.includes(input.timeline))
    }

    /// Returns the ordered inputs of a timeline with their indexes.
    fn inputs_of<'q>(
        &self,
        timeline: Timeline,
        queues: &'q [PartitionQueue],
    ) -> impl Iterator<Item = (usize, &'q PartitionQueue)> {
        self.ranked(queues)
            .filter_map(move |(at, _, queue)| self.advances(at, timeline).then_some((at, queue)))
    }

    /// Returns the source time of the earliest timer, or `i64::MAX`.
    fn timer_ms(&self) -> i64 {
        self.timelines
            .iter()
            .map(|state| state.timer_ms)
            .fold(i64::MAX, i64::min)
    }

    pub(super) fn refresh_timer(&mut self, cx: &mut TaskContext) -> ProcessResult {
        for state in &mut self.timelines {
            state.timer_ms = cx.next_timer_ms(state.id)?;
            if let Some(due_ms) = cx.repeat_due_ms().filter(|_| state.id == Timeline::Task) {
                state.timer_ms = state.timer_ms.min(due_ms.max(cx.source.time_ms));
            }
        }
        Ok(())
    }

    pub(super) fn unblock(&mut self) {
        self.is_blocked = false;
    }

    /// Returns the number of records and timers that may be ready.
    pub(super) fn workable(&self, queues: &[PartitionQueue]) -> usize {
        let records: usize = queues.iter().map(PartitionQueue::workable).sum();
        if self.is_blocked { 0 } else { records.max(1) }
    }
}

fn progress_of(input: &TaskInput) -> Option<TaskProgress> {
    input.metadata()?.progress()
}

/// Returns the committed metadata of a timeline's inputs.
fn metadata_of(timeline: Timeline, plan: &OrderPlan, inputs: &[TaskInput]) -> impl Iterator<Item = CommitMetadata> {
    let is_own = move |input: &&TaskInput| timeline.includes(plan.timelines.of_topic(&input.topic_partition.topic));
    inputs.iter().filter(is_own).filter_map(TaskInput::metadata)
}

fn committed_progress(timeline: Timeline, plan: &OrderPlan, inputs: &[TaskInput]) -> Option<TaskProgress> {
    let progress = metadata_of(timeline, plan, inputs).filter_map(|metadata| match timeline {
        Timeline::Task => task_progress(&metadata),
        Timeline::Own(_) => metadata.progress(),
    });
    progress.max_by_key(|progress| (progress.time_ms, progress.rank))
}

fn not_drained(task: TaskId, input: &TaskInput) -> Box<Error> {
    let reason = format!(
        "{} was read in event-time order, and records above its committed offset are already processed; reading it in arrival \
         order would process them again. Start the previous topology with processing.order=event_time, and let it drain its \
         repartition topics before switching",
        input.topic_partition
    );
    Box::new(Error::TaskCorrupted {
        task,
        store: INPUTS.to_owned(),
        reason,
    })
}
