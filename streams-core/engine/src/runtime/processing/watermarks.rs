//! Computes the watermarks of all connected tasks from a progress poll, in event-time and log-time order.
//!
//! Writers never claim to be idle: a committed claim would still be in effect after days of downtime. A reader
//! establishes it instead, from how far they have read and which records they still hold. Input that is blocked or
//! waiting therefore never counts as silence.

mod earlier_polls;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::clock_skew::clock_skew_ms;
use super::progress::ProgressResponse;
use super::steps::Writer;
use crate::codec::CommitMetadata;
use crate::error::ProcessResult;
use crate::order::{OrderPlan, Timeline};
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::task::Watermarks;
use crate::topology::{Topology, TopologyPlan};
use crate::{TaskId, TopicPartition};

/// What earlier polls have established.
#[derive(Default)]
pub(super) struct PollHistory {
    inputs: BTreeMap<TopicPartition, earlier_polls::Stillness>,
    /// For ordered topics and, in log time, for input topics.
    segments: BTreeMap<(Timeline, TopicPartition), earlier_polls::Segments>,
    metadata: BTreeMap<TopicPartition, DecodedMetadata>,
}

struct DecodedMetadata {
    text: String,
    value: Rc<CommitMetadata>,
}

impl PollHistory {
    fn segments_of(&mut self, timeline: Timeline, input: &TopicPartition) -> &mut earlier_polls::Segments {
        self.segments.entry((timeline, input.clone())).or_default()
    }

    /// Returns the metadata of a committed offset. Most polls find it unchanged, and decoding would be their largest cost.
    pub(super) fn metadata_of(
        &mut self,
        at: &TopicPartition,
        response: &ProgressResponse,
    ) -> Option<Rc<CommitMetadata>> {
        let text = response.metadata.get(at)?;
        if let Some(known) = self.metadata.get(at)
            && known.text == *text
        {
            return Some(Rc::clone(&known.value));
        }
        let value = Rc::new(CommitMetadata::decode(text).unwrap_or_default());
        let decoded = DecodedMetadata {
            text: text.clone(),
            value: Rc::clone(&value),
        };
        self.metadata.insert(at.clone(), decoded);
        Some(value)
    }
}

/// Returns the number of inputs whose tasks have yet to fire a timer that the input has passed, given the metadata of the
/// committed offsets by topic. A bounded run must not end before they have. `end_ms` is its
/// [end in log time](StreamThreadCore::set_end_time).
pub fn timers_due_by<'m>(
    topology: &Topology,
    plan: &TopologyPlan,
    committed: impl Iterator<Item = (&'m str, &'m str)>,
    end_ms: Option<i64>,
) -> usize {
    let Some(order) = topology.order_plan(plan) else {
        return 0;
    };
    let mut highest: BTreeMap<(u32, Timeline), i64> = BTreeMap::new();
    let mut timers = Vec::new();
    for (topic, metadata) in committed {
        let reads = |id| {
            plan.subtopology(id)
                .is_some_and(|sub| sub.source_topics.contains_key(topic))
        };
        let reader = order.subtopologies.iter().find(|(id, _)| reads(*id));
        // The timers of a task without ordered input follow its own records.
        let reader = reader.filter(|_| !order.cyclic_topics.contains(topic));
        let (Some((_, group)), Ok(metadata)) = (reader, CommitMetadata::decode(metadata)) else {
            continue;
        };
        let elapsed_ms = end_ms.filter(|end_ms| metadata.cutover_ms().is_some_and(|cutover_ms| *end_ms >= cutover_ms));
        for timeline in BTreeSet::from([Timeline::Task, order.timelines.of_topic(topic)]) {
            let Some(progress) = order.timelines.polled_progress(timeline, topic, &metadata) else {
                continue;
            };
            let known_ms = highest.entry((*group, timeline)).or_insert(-1);
            *known_ms = progress.highest_ms.max(elapsed_ms.unwrap_or(-1)).max(*known_ms);
            timers.push(((*group, timeline), progress.timer_ms));
        }
    }
    timers
        .iter()
        .filter(|(key, timer_ms)| highest.get(key) >= Some(timer_ms))
        .count()
}

/// A progress poll, and the [tasks](StreamThreadCore::connected_tasks) that it covers.
#[derive(Clone, Copy)]
struct Poll<'a> {
    response: &'a ProgressResponse,
    trusted_ms: Option<i64>,
    finished_ms: i64,
    tasks: &'a [(TaskId, u32, Vec<TopicPartition>)],
}

impl StreamThreadCore {
    /// Returns the tasks of all instances that are connected to a local task which needs watermarks, writers before readers. Each
    /// has the id of its connected group and its ordered inputs.
    fn connected_tasks(&self, order: &OrderPlan) -> Vec<(TaskId, u32, Vec<TopicPartition>)> {
        let waiting = self.running().filter(|task| task.watermark_interval_ms().is_some());
        let waiting: BTreeSet<u32> = waiting.map(|task| task.id().subtopology).collect();
        let groups = order.subtopologies.iter().filter(|(id, _)| waiting.contains(id));
        let groups: BTreeSet<u32> = groups.map(|(_, group)| *group).collect();
        let mut tasks = Vec::new();
        for (id, group) in order.subtopologies.iter().filter(|(_, group)| groups.contains(group)) {
            let Some(sub) = self.plan.subtopology(*id) else {
                continue;
            };
            for task in OrderPlan::tasks_of(sub, &self.topics) {
                let is_input = |topic: &str| {
                    !order.cyclic_topics.contains(topic) && self.topics.partitions(topic) > Some(task.partition)
                };
                let topics = sub.source_topics.keys().filter(|topic| is_input(topic));
                let inputs = topics.map(|topic| TopicPartition::new(topic.clone(), task.partition));
                tasks.push((task, *group, inputs.collect()));
            }
        }
        tasks
    }

    /// Returns the partitions whose committed offsets and high watermarks the next poll must read.
    pub(super) fn watermark_partitions(&self) -> Vec<TopicPartition> {
        let tasks = self.order.iter().flat_map(|order| self.connected_tasks(order));
        tasks.flat_map(|(_, _, inputs)| inputs).collect()
    }

    /// Passes the watermarks of a poll to the tasks. `trusted_ms` is the poll's start, or `None` while producers may still be
    /// reconnecting after an outage.
    pub(super) fn update_watermarks(
        &mut self,
        response: &ProgressResponse,
        trusted_ms: Option<i64>,
        finished_ms: i64,
    ) -> ProcessResult {
        let Some(order) = self.order.clone() else { return Ok(()) };
        let tasks = self.connected_tasks(&order);
        let poll = Poll {
            response,
            trusted_ms,
            finished_ms,
            tasks: &tasks,
        };
        let mut timelines = BTreeMap::new();
        for timeline in order.timelines.own().into_iter().chain([Timeline::Task]) {
            timelines.insert(timeline, self.watermarks_of(timeline, &order, poll));
        }
        for (id, group, _) in &tasks {
            if let Some(Slot::Running(task)) = self.tasks.get_mut(id) {
                task.on_watermarks(&timelines, *group)?;
            }
        }
        self.refine_broker_time(finished_ms);
        Ok(())
    }

    fn watermarks_of(&mut self, timeline: Timeline, order: &OrderPlan, poll: Poll<'_>) -> Watermarks {
        let Poll {
            response,
            trusted_ms,
            finished_ms,
            tasks,
        } = poll;
        let (mut writers, mut idle, mut ends) = (BTreeMap::<TaskId, i64>::new(), BTreeMap::new(), BTreeMap::new());
        let (mut highest, mut of_topics) = (BTreeMap::<u32, i64>::new(), BTreeMap::new());
        let (mut slowest_inputs, mut with_readers) = (BTreeMap::new(), Vec::new());
        let delivered_ms = trusted_ms.map(|now_ms| now_ms.saturating_sub(self.topology.time.max_input_delay_ms));
        let log_time = trusted_ms.and_then(|now_ms| Some((self.written_until_ms(now_ms)?, now_ms)));
        let written_until_ms = log_time.map(|(time_ms, now_ms)| self.stepped_ms(time_ms, now_ms));
        // In log time, a partition need not stand still: whatever is written later has a later source time.
        let (is_log_time, delivered_ms) = match self.cutover_ms() {
            Some(cutover_ms) => (written_until_ms >= Some(cutover_ms), written_until_ms.and(delivered_ms)),
            None => (false, delivered_ms),
        };
        // A fast wall clock must not promise a time that the log has yet to reach.
        let skew_ms = clock_skew_ms(self).min(0);
        let promised = |time_ms: i64| (time_ms.saturating_add(skew_ms)).min(written_until_ms.unwrap_or(i64::MAX));

        let has_only_history = self.has_only_history(response);
        for (task, group, inputs) in tasks {
            // The task's committed progress, and the lowest watermark of its inputs if it has committed all of them.
            let (mut committed_ms, mut timer_ms, mut inputs_ms) = (i64::MAX, i64::MAX, i64::MAX);
            let mut slowest: Option<(i64, &TopicPartition)> = None;
            for input in inputs
                .iter()
                .filter(|input| timeline.includes(order.timelines.of_topic(&input.topic)))
            {
                let metadata = self.processing.polls.metadata_of(input, response);
                let progress = metadata
                    .as_deref()
                    .and_then(|metadata| order.timelines.polled_progress(timeline, &input.topic, metadata));
                committed_ms = committed_ms.min(progress.map_or(i64::MIN, |progress| progress.watermark_ms));
                timer_ms = timer_ms.min(match (&metadata, progress) {
                    (_, Some(progress)) => progress.timer_ms,
                    // State from arrival order can have timers that are not committed yet.
                    (Some(_), None) => i64::MIN,
                    (None, None) => i64::MAX,
                });
                let known = highest.entry(*group).or_insert(-1);
                *known = progress.map_or(*known, |progress| progress.highest_ms.max(*known));
                let Some((end, is_bound)) = self.end_of(input, response) else {
                    (inputs_ms, slowest) = (i64::MIN, Some((i64::MIN, input)));
                    continue;
                };
                ends.insert(input.clone(), end);
                let (offset, metadata) = (
                    response.committed.get(input).copied().unwrap_or(0),
                    metadata.unwrap_or_default(),
                );
                let pending = metadata.pending(offset);
                let input_ms = if order.ordered_topics.contains(&input.topic) {
                    let (writers_ms, _) = *of_topics.entry(input.topic.clone()).or_insert_with(|| {
                        let of_writer = |writer| (writers.get(&writer).copied().unwrap_or(i64::MIN), writer);
                        let all = OrderPlan::writers_of(&input.topic, &self.plan, &self.topics).map(of_writer);
                        all.min().unwrap_or((i64::MIN, *task))
                    });
                    let (read_to, held_ms) = pending.map_or((offset, i64::MAX), |held| (held.read_to, held.time_ms));
                    let segments = self.processing.polls.segments_of(timeline, input);
                    segments.observe(end, writers_ms, read_to).min(held_ms)
                } else {
                    let is_committed = offset >= end;
                    let written = metadata.written().filter(|_| is_committed);
                    let written_by_ms = written.map(|written| if has_only_history { 0 } else { written.by_ms });
                    let idle_ms = match written_until_ms {
                        _ if is_bound || self.topology.time.max_input_delay_ms < 0 => i64::MAX,
                        Some(time_ms) if is_log_time => time_ms,
                        _ => promised(self.idle_time_ms(input, end, written_by_ms, delivered_ms, finished_ms)),
                    };
                    idle.insert(input.clone(), idle_ms);
                    let watermark_ms = idle_ms.max(metadata.partition_time_ms.unwrap_or(i64::MIN));
                    // Source time never decreases within a partition.
                    let mut head_ms = pending.map_or(i64::MIN, |held| held.time_ms);
                    if is_log_time {
                        let segments = self.processing.polls.segments_of(timeline, input);
                        head_ms = head_ms.max(segments.observe(end, idle_ms, offset));
                    }
                    if is_committed { watermark_ms } else { head_ms }
                };
                inputs_ms = inputs_ms.min(input_ms);
                slowest = slowest.into_iter().chain([(input_ms, input)]).min();
            }
            slowest_inputs.extend(slowest.map(|(_, input)| (*task, input.clone())));
            let watermark_ms = committed_ms.max(timer_ms.min(inputs_ms));
            writers.insert(*task, watermark_ms);
            let written = self
                .plan
                .subtopology(task.subtopology)
                .map(|sub| &sub.repartition_sinks);
            if written.is_some_and(|topics| !topics.is_disjoint(&order.ordered_topics)) {
                with_readers.push(Writer {
                    id: *task,
                    watermark_ms,
                    is_waiting: Some(watermark_ms) == written_until_ms,
                });
            }
        }
        if let Some((time_ms, started_ms)) = log_time.filter(|_| is_log_time) {
            self.observe_writers(&with_readers, time_ms, started_ms);
        }
        // A bounded run gets no more input, and the wall clock closes windows only once no record waits.
        let cannot_wait = self.settings.ends.is_some() || self.topology.closes_by_wall_clock();
        Watermarks {
            may_overtake: cannot_wait && writers.values().min() > highest.values().max(),
            highest_ms: highest,
            ends: Rc::new(ends),
            writers: Rc::new(writers),
            idle,
            delivered_ms: delivered_ms.map(promised),
            elapsed_ms: self.elapsed_ms(written_until_ms),
            slowest_inputs,
            slowest_writers: of_topics,
        }
    }

    /// Returns whether nothing has been written to any input since the application's first start. History is written before
    /// that start, so it counts as old.
    fn has_only_history(&mut self, response: &ProgressResponse) -> bool {
        let mut inputs = response
            .ends
            .iter()
            .filter(|(at, _)| !self.plan.reads_repartition(&at.topic));
        inputs.all(|(at, end)| {
            let written = self
                .processing
                .polls
                .metadata_of(at, response)
                .and_then(|metadata| metadata.written());
            let stillness = self.processing.polls.inputs.get(at);
            stillness.is_none_or(|stillness| stillness.is_unmoved(*end))
                && written.is_some_and(|written| written.is_history)
        })
    }

    /// Returns the offset up to which an input is to be read, and whether that is the end of a bounded run.
    fn end_of(&self, input: &TopicPartition, response: &ProgressResponse) -> Option<(i64, bool)> {
        let end = *response.ends.get(input)?;
        let bound = self.settings.ends.as_ref().and_then(|ends| ends.get(input));
        Some(
            bound
                .filter(|bound| **bound <= end)
                .map_or((end, false), |bound| (*bound, true)),
        )
    }

    /// Returns the lowest source time of the records from `end` on, if the partition is idle, and otherwise `i64::MIN`.
    fn idle_time_ms(
        &mut self,
        input: &TopicPartition,
        end: i64,
        written_by_ms: Option<i64>,
        delivered_ms: Option<i64>,
        finished_ms: i64,
    ) -> i64 {
        let delay_ms = self.topology.time.max_input_delay_ms;
        let stillness = self.processing.polls.inputs.entry(input.clone());
        let stillness = stillness.or_insert_with(|| earlier_polls::Stillness::new(end, finished_ms));
        let since_ms = stillness.observe(end, finished_ms, written_by_ms, delay_ms);
        delivered_ms.filter(|time_ms| *time_ms >= since_ms).unwrap_or(i64::MIN)
    }
}
