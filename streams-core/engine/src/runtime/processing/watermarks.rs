//! Computes the watermarks of all connected tasks from a progress poll, for `processing.order=event_time`.
//!
//! Writers never claim to be idle: a committed claim would still be in effect after days of downtime. A reader
//! establishes it instead, from committed offsets that have reached the high watermarks. Input that is blocked or
//! waiting therefore never counts as silence.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::progress::ProgressResponse;
use crate::codec::CommitMetadata;
use crate::error::ProcessResult;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::task::Watermarks;
use crate::topology::{OrderPlan, Topology, TopologyPlan};
use crate::{TaskId, TopicPartition};

/// The last high watermark of each input partition, and the wall-clock time since which it has not moved.
pub(super) type StillSince = BTreeMap<TopicPartition, (i64, i64)>;

impl Topology {
    /// Returns the number of inputs whose tasks have yet to fire a timer that the input has passed, given the metadata of the
    /// committed offsets by topic. A bounded run must not end before they have.
    #[doc(hidden)]
    pub fn due_timers<'m>(&self, plan: &TopologyPlan, committed: impl Iterator<Item = (&'m str, &'m str)>) -> usize {
        let Some(order) = self.order_plan(plan) else { return 0 };
        let with_group = |(topic, metadata)| {
            // The timers of a task without ordered input follow its own records.
            (!order.cyclic_topics.contains(topic)).then_some(())?;
            let reads = |id| {
                plan.subtopology(id)
                    .is_some_and(|sub| sub.source_topics.contains_key::<str>(topic))
            };
            let (_, group) = order.subtopologies.iter().find(|(id, _)| reads(*id))?;
            Some((*group, CommitMetadata::decode(metadata).ok()?.progress()?))
        };
        let (tasks, mut highest) = (Vec::from_iter(committed.filter_map(with_group)), BTreeMap::new());
        for (group, progress) in &tasks {
            let known = highest.entry(group).or_insert(-1);
            *known = progress.highest_ms.max(*known);
        }
        tasks
            .iter()
            .filter(|(group, progress)| highest.get(group) >= Some(&progress.timer_ms))
            .count()
    }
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
        let (mut writers, mut idle, mut ends) = (BTreeMap::<TaskId, i64>::new(), BTreeMap::new(), BTreeMap::new());
        let (mut highest, mut of_topics) = (BTreeMap::<u32, i64>::new(), BTreeMap::new());
        let mut slowest_inputs = BTreeMap::new();
        let delivered_ms = trusted_ms.map(|now_ms| now_ms.saturating_sub(self.topology.time.max_input_delay_ms));
        let tasks = self.connected_tasks(&order);
        for (task, group, inputs) in &tasks {
            // The task's committed progress, and the lowest watermark of its inputs if it has committed all of them.
            let (mut committed_ms, mut timer_ms, mut inputs_ms) = (i64::MAX, i64::MAX, i64::MAX);
            let mut slowest: Option<(i64, &TopicPartition)> = None;
            for input in inputs {
                let metadata = response
                    .metadata
                    .get(input)
                    .map(|text| CommitMetadata::decode(text).unwrap_or_default());
                let progress = metadata.as_ref().and_then(CommitMetadata::progress);
                committed_ms = committed_ms.min(progress.map_or(i64::MIN, |progress| progress.watermark_ms));
                timer_ms = timer_ms.min(match (&metadata, progress) {
                    (_, Some(progress)) => progress.timer_ms,
                    // State from arrival order can have timers that are not committed yet.
                    (Some(_), None) => i64::MIN,
                    (None, None) => i64::MAX,
                });
                let known = highest.entry(*group).or_insert(-1);
                *known = progress.map_or(*known, |progress| progress.highest_ms.max(*known));
                let Some((end, idle_ms)) = self.end_and_idle_time(input, response, delivered_ms, finished_ms) else {
                    (inputs_ms, slowest) = (i64::MIN, Some((i64::MIN, input)));
                    continue;
                };
                ends.insert(input.clone(), end);
                let watermark_ms = if order.ordered_topics.contains(&input.topic) {
                    let lowest = of_topics.entry(input.topic.clone()).or_insert_with(|| {
                        let of_writer = |writer| (writers.get(&writer).copied().unwrap_or(i64::MIN), writer);
                        let all = OrderPlan::writers_of(&input.topic, &self.plan, &self.topics).map(of_writer);
                        all.min().unwrap_or((i64::MIN, *task))
                    });
                    lowest.0
                } else {
                    idle.insert(input.clone(), idle_ms);
                    idle_ms.max(
                        metadata
                            .and_then(|metadata| metadata.partition_time_ms)
                            .unwrap_or(i64::MIN),
                    )
                };
                let is_committed = response.committed.get(input).copied().unwrap_or(0) >= end;
                let input_ms = if is_committed { watermark_ms } else { i64::MIN };
                inputs_ms = inputs_ms.min(input_ms);
                slowest = slowest.into_iter().chain([(input_ms, input)]).min();
            }
            slowest_inputs.extend(slowest.map(|(_, input)| (*task, input.clone())));
            writers.insert(*task, committed_ms.max(timer_ms.min(inputs_ms)));
        }
        let watermarks = Watermarks {
            ends: Rc::new(ends),
            writers: Rc::new(writers),
            idle,
            delivered_ms,
            slowest_inputs,
            slowest_writers: of_topics,
        };
        for (id, group, _) in &tasks {
            if let Some(Slot::Running(task)) = self.tasks.get_mut(id) {
                task.on_watermarks(&watermarks, highest.get(group).copied().unwrap_or(-1))?;
            }
        }
        Ok(())
    }

    /// Returns the offset up to which an input is to be read, and the lowest source time of the records after that offset.
    fn end_and_idle_time(
        &mut self,
        input: &TopicPartition,
        response: &ProgressResponse,
        delivered_ms: Option<i64>,
        finished_ms: i64,
    ) -> Option<(i64, i64)> {
        let end = *response.ends.get(input)?;
        // A bounded run reads nothing beyond its end offsets.
        if let Some(bound) = self
            .settings
            .ends
            .as_ref()
            .and_then(|ends| ends.get(input))
            .filter(|bound| **bound <= end)
        {
            return Some((*bound, i64::MAX));
        }
        let still = self
            .processing
            .still_since
            .entry(input.clone())
            .or_insert((end, finished_ms));
        if still.0 != end {
            *still = (end, finished_ms);
        }
        let idle_ms = match self.topology.time.max_input_delay_ms {
            ..0 => Some(i64::MAX),
            _ => delivered_ms.filter(|time_ms| *time_ms >= still.1),
        };
        Some((end, idle_ms.unwrap_or(i64::MIN)))
    }
}
