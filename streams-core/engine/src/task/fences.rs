//! Log end offsets that a task must reach before its input counts as drained. See `runtime/processing/progress.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::Task;
use super::queue::PartitionQueue;
use crate::TopicPartition;
use crate::error::ProcessResult;
use crate::processor::context::progress::held::HeldTimes;

/// How often the brokers are polled while a record waits for a table that is loaded first, in milliseconds.
const HOLDING_POLL_MS: i64 = 50;
/// How often they are polled for such a table while no record waits.
pub(super) const LOAD_FIRST_POLL_MS: i64 = 10_000;

/// The result of one progress poll.
#[derive(Clone, Debug)]
pub(crate) struct Snapshot {
    /// The wall clock when the poll started; `None` if the poll must not advance time.
    pub(crate) at_ms: Option<i64>,
    /// What the tasks upstream held back. In a fence's origin, this includes the later polls up to the fence.
    pub(crate) held: HeldTimes,
    /// The high watermarks.
    pub(crate) ends: Rc<BTreeMap<TopicPartition, i64>>,
}

/// A reader that has reached `ends` has processed everything that had been written upstream at `origin`.
#[derive(Clone, Debug)]
pub(crate) struct Fence {
    pub(crate) origin: Snapshot,
    pub(crate) ends: Rc<BTreeMap<TopicPartition, i64>>,
}

impl Fence {
    /// Returns whether every position is at or past its end offset. An unknown end offset is never reached.
    pub(crate) fn is_reached_by<'p>(&self, mut positions: impl Iterator<Item = (&'p TopicPartition, i64)>) -> bool {
        positions.all(|(partition, position)| self.ends.get(partition).is_some_and(|end| position >= *end))
    }
}

/// What a task waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Awaited {
    /// All its inputs, before the wall clock closes windows.
    Inputs,
    /// The tables that it loads first, before it takes records from its other inputs.
    Tables,
}

impl Awaited {
    fn includes(self, queue: &PartitionQueue) -> bool {
        self == Awaited::Inputs || queue.is_loaded_first
    }
}

/// The fences that a task has not reached: the oldest and the newest, since a busy task may never reach the newest.
#[derive(Default)]
pub(super) struct Fences(BTreeMap<Awaited, Vec<Fence>>);

impl Fences {
    /// Removes the fences that the queues have reached and returns the origin of the newest.
    fn take_reached(&mut self, awaited: Awaited, queues: &[PartitionQueue]) -> Option<Snapshot> {
        let fences = self.0.get_mut(&awaited)?;
        let queues = || queues.iter().filter(|queue| awaited.includes(queue));
        let is_reached =
            |fence: &Fence| fence.is_reached_by(queues().map(|queue| (&queue.topic_partition, queue.position())));
        let newest = fences.iter().rposition(is_reached)?;
        fences.drain(..=newest).next_back().map(|fence| fence.origin)
    }
}

impl Task {
    /// Returns how often the task wants the brokers polled, in milliseconds.
    pub(crate) fn progress_interval_ms(&self) -> Option<i64> {
        let interval_ms = self.cx.progress.poll_interval_ms?;
        let is_holding = self.queues.iter().any(PartitionQueue::waits_for_table);
        Some(if is_holding {
            interval_ms.min(HOLDING_POLL_MS)
        } else {
            interval_ms
        })
    }

    /// Returns the input topics that the task waits for.
    pub(crate) fn awaited_topics(&self, awaited: Awaited) -> impl Iterator<Item = &str> {
        let queues = self.queues.iter().filter(move |queue| awaited.includes(queue));
        queues.map(|queue| &*queue.topic_partition.topic)
    }

    pub(crate) fn add_fence(&mut self, awaited: Awaited, fence: Fence) {
        let fences = self.fences.0.entry(awaited).or_default();
        fences.truncate(1);
        fences.push(fence);
    }

    /// Advances the drained time to the newest fence that the task has reached. A record in a cache has not passed the
    /// operators after that cache, so this waits for a flush.
    pub(super) fn advance_drained_time(&mut self) -> ProcessResult {
        if self.progress_interval_ms().is_none() || self.stores.iter().any(|store| store.forwards_at_flush()) {
            return Ok(());
        }
        if let Some(origin) = self.fences.take_reached(Awaited::Inputs, &self.queues)
            && origin.at_ms >= self.cx.progress.drained_at_ms
        {
            self.cx.progress.drained_at_ms = origin.at_ms;
            if let Some(others) = &mut self.cx.progress.holders.others {
                *others = origin.held;
            }
            self.cx.note_held_times()?;
        }
        Ok(())
    }

    /// Returns whether a window of the task waits for records that other tasks hold back.
    pub(crate) fn awaits_held_records(&self) -> bool {
        self.cx.progress.holders.others.is_some()
    }

    /// Releases the records of the other inputs that are older than what the tables have loaded.
    pub(super) fn release_held_records(&mut self) {
        let Some(origin) = self.fences.take_reached(Awaited::Tables, &self.queues) else {
            return;
        };
        for queue in &mut self.queues {
            if let (Some(held_from), Some(end)) = (&mut queue.held_from, origin.ends.get(&queue.topic_partition)) {
                *held_from = (*held_from).max(*end);
            }
        }
    }

    /// Stops holding the inputs that feed the tables themselves, which would wait for each other.
    pub(crate) fn stop_holding(&mut self, feeders: &BTreeSet<TopicPartition>) {
        let feeding = self
            .queues
            .iter_mut()
            .filter(|queue| feeders.contains(&queue.topic_partition));
        feeding.for_each(|queue| queue.held_from = None);
    }

    /// Treats empty queues as drained input, for a caller of the core that does not poll the brokers.
    pub(crate) fn assume_drained(&mut self, now_ms: i64) {
        if self.progress_interval_ms().is_some() {
            self.queues.iter_mut().for_each(|queue| queue.held_from = None);
            if !self.has_waiting_input() {
                self.cx.progress.drained_at_ms = Some(now_ms);
            }
        }
    }
}
