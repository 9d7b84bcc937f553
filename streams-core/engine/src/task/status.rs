//! Reports to the runtime which work a task has, what it waits for, and how much memory it holds.

use super::choice::Readiness;
use super::queue::PartitionQueue;
use super::{Horizon, Task};
use crate::fetch::PartitionId;
use crate::metrics::meters::TaskMeters;
use crate::stores::TaskStores;

impl Task {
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
}
