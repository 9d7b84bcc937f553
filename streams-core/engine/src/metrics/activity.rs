//! The activity of a thread's running tasks, for status pages and commands: rates by node, lag by input and sizes by
//! store. Unlike metrics, it needs no recorder and computes the rates itself.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use streams_state::{ReadCounts, StoreId, TaskState};

use super::float;
use super::meters::{Direction, TaskMeters, TaskSight};
use super::statistics::LogEnds;
use crate::{TaskId, TopicPartition};

/// Between two samples, milliseconds.
const SAMPLE_MS: i64 = 500;
/// The window over which rates are averaged and store sizes are refreshed, in milliseconds.
pub const WINDOW_MS: i64 = 5_000;

/// The activity of a running task.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct TaskActivity {
    /// Input records per second, over the last five seconds.
    pub records_per_second: f64,
    /// Its nodes by name.
    pub nodes: BTreeMap<Arc<str>, NodeActivity>,
    /// Its inputs.
    pub inputs: Vec<InputActivity>,
    /// The sizes of its stores, at most five seconds old.
    pub stores: Vec<StoreSize>,
    /// Its progress in event time; `None` in arrival order.
    pub watermark: Option<WatermarkActivity>,
    /// Its counts of the application's problems, at most five seconds old.
    pub problems: Vec<super::ProblemCount>,
}

/// A task's progress under `processing.order=event_time`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WatermarkActivity {
    /// The source time of its last record or timer, in milliseconds since the Unix epoch; 0 before the first.
    pub time_ms: i64,
    /// The partition that its unprocessed records are waiting for.
    pub awaited: Option<TopicPartition>,
    /// The memory of its reorder buffers.
    pub buffered_bytes: usize,
    /// The value of the metric `out-of-order-records-total`.
    pub out_of_order_records: u64,
}

/// The records that reached a node. Records reprocessed after an abort count again.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct NodeActivity {
    /// Records since the task first ran on this thread.
    pub records: u64,
    /// Records per second, over the last five seconds.
    pub records_per_second: f64,
}

/// A task's lag in one input.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct InputActivity {
    /// The topic.
    pub topic: Arc<str>,
    /// The source node that reads it.
    pub node: Arc<str>,
    /// The value of the metric `records-lag`; `None` until the consumer's next statistics (`statistics.interval.ms`).
    pub lag: Option<u64>,
    /// The value of the metric `last-stable-offset-lag`; `None` as for `lag`.
    pub last_stable_offset_lag: Option<u64>,
}

/// The size and recent reads of one store partition.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoreSize {
    /// The store.
    pub store: Arc<str>,
    /// Its kind, as metrics name it: `rocksdb`, `in-memory-window` ….
    pub scope: &'static str,
    /// The estimated row count, if available. RocksDB may count a key more than once until it is compacted.
    pub rows: Option<u64>,
    /// Its table files; `None` for a store in memory.
    pub disk_bytes: Option<u64>,
    /// Its memtables; `None` for a store in memory.
    pub memtable_bytes: Option<u64>,
    /// Its lookups and seeks in RocksDB in the last interval of five seconds; `None` for a store in memory.
    pub recent_reads: Option<u64>,
    /// Those of `recent_reads` that missed the block cache.
    pub recent_cache_misses: Option<u64>,
    /// The bytes that those misses read from files.
    pub recent_miss_bytes: Option<u64>,
    /// The thousandths of that interval in which the stream thread waited for this store's reads from the disk.
    pub recent_disk_wait_permille: Option<u64>,
}

/// Turns the counts of a thread's tasks into rates.
#[derive(Default)]
pub struct ActivitySampler {
    sampled_ms: i64,
    tasks: BTreeMap<TaskId, History>,
    /// Lag and last-stable-offset lag.
    lags: BTreeMap<TopicPartition, (u64, u64)>,
}

#[derive(Default)]
struct History {
    /// Record counts per node with their time, oldest first: one sample from before the window, then those within it.
    counts: VecDeque<(i64, BTreeMap<Arc<str>, u64>)>,
    sizes: Option<(i64, Vec<StoreSize>)>,
    /// The read counts when `sizes` was last refreshed.
    reads: BTreeMap<StoreId, ReadCounts>,
}

impl ActivitySampler {
    /// Records the inputs' end offsets together with the positions at the same moment.
    pub fn note_ends<'a>(
        &mut self,
        ends: &BTreeMap<TopicPartition, LogEnds>,
        positions: impl Iterator<Item = (TaskId, &'a TopicPartition, i64)>,
    ) {
        let lags = positions.filter_map(|(_, at, position)| Some((at.clone(), ends.get(at)?.lags(position))));
        self.lags = lags.collect();
    }

    /// Samples the running tasks, or returns `None` while the last sample is fresh. Forgets tasks that no longer run.
    pub fn sample<'a>(
        &mut self,
        meters: impl Iterator<Item = (TaskId, &'a TaskMeters, Option<TaskSight<'a>>)>,
        now_ms: i64,
    ) -> Option<BTreeMap<TaskId, TaskActivity>> {
        if now_ms - self.sampled_ms < SAMPLE_MS {
            return None;
        }
        self.sampled_ms = now_ms;
        let running = meters.filter_map(|(id, meters, sight)| Some((id, self.task(id, meters, sight?.state, now_ms))));
        let running: BTreeMap<_, _> = running.collect();
        self.tasks.retain(|id, _| running.contains_key(id));
        Some(running)
    }

    fn task(&mut self, id: TaskId, meters: &TaskMeters, state: &TaskState, now_ms: i64) -> TaskActivity {
        let reached = meters.reached.borrow();
        let counts = reached.iter().map(|(node, count)| (Arc::clone(node), count.get()));
        let mut counts: BTreeMap<_, _> = counts.collect();
        let mut inputs = Vec::new();
        for meter in meters
            .topics()
            .iter()
            .filter(|meter| meter.direction == Direction::Consumed)
        {
            *counts.entry(Arc::clone(&meter.node)).or_default() += meter.records.get();
            let at = TopicPartition::new(Arc::clone(&meter.topic), id.partition);
            let (lag, last_stable_offset_lag) = self.lags.get(&at).copied().unzip();
            inputs.push(InputActivity {
                topic: at.topic,
                node: Arc::clone(&meter.node),
                lag,
                last_stable_offset_lag,
            });
        }
        let history = self.tasks.entry(id).or_default();
        let nodes = history.rates(counts, now_ms);
        let outdated = history.sizes.take_if(|(asked_ms, _)| now_ms - *asked_ms >= WINDOW_MS);
        let interval_ms = outdated.map(|(asked_ms, _)| now_ms.abs_diff(asked_ms));
        let (_, stores) = history
            .sizes
            .get_or_insert_with(|| (now_ms, sizes(meters, state, &mut history.reads, interval_ms)));
        let sources = nodes
            .iter()
            .filter(|(name, _)| inputs.iter().any(|input| input.node == **name));
        TaskActivity {
            records_per_second: sources.map(|(_, node)| node.records_per_second).sum(),
            stores: stores.clone(),
            problems: meters.problems.borrow().clone(),
            watermark: meters.order.watermark.get().map(|(time_ms, _)| WatermarkActivity {
                time_ms,
                awaited: meters.order.awaited.borrow().clone(),
                buffered_bytes: meters.order.buffered_bytes.get(),
                out_of_order_records: meters.out_of_order_records(),
            }),
            nodes,
            inputs,
        }
    }
}

impl History {
    fn rates(&mut self, counts: BTreeMap<Arc<str>, u64>, now_ms: i64) -> BTreeMap<Arc<str>, NodeActivity> {
        while self.counts.get(1).is_some_and(|(at_ms, _)| now_ms - at_ms >= WINDOW_MS) {
            self.counts.pop_front();
        }
        let rate = |name: &str, records: u64| {
            let (then_ms, then) = self.counts.front()?;
            Some(float(records.saturating_sub(*then.get(name)?)) * 1_000.0 / float(now_ms.abs_diff(*then_ms)))
        };
        let nodes = counts.iter().map(|(name, &records)| {
            let records_per_second = rate(name, records).unwrap_or(0.0);
            (
                Arc::clone(name),
                NodeActivity {
                    records,
                    records_per_second,
                },
            )
        });
        let nodes = nodes.collect();
        self.counts.push_back((now_ms, counts));
        nodes
    }
}

/// `interval_ms` is the time since `reads` were counted, unless this is the first time.
fn sizes(
    meters: &TaskMeters,
    state: &TaskState,
    reads: &mut BTreeMap<StoreId, ReadCounts>,
    interval_ms: Option<u64>,
) -> Vec<StoreSize> {
    let sizes = meters.stores().into_iter().filter_map(|meter| {
        let id = state.store_id(&meter.store)?;
        let now = state.read_counts(id);
        let before = reads.insert(id, now.unwrap_or_default()).unwrap_or_default();
        Some(StoreSize {
            store: Arc::clone(&meter.store),
            scope: meter.scope,
            rows: state.approximate_num_entries(id).ok(),
            disk_bytes: state.property(id, "total-sst-files-size"),
            memtable_bytes: state.property(id, "size-all-mem-tables"),
            recent_reads: now.map(|now| now.reads.saturating_sub(before.reads)),
            recent_cache_misses: now.map(|now| now.misses.saturating_sub(before.misses)),
            recent_miss_bytes: now.map(|now| now.miss_bytes.saturating_sub(before.miss_bytes)),
            recent_disk_wait_permille: now.map(|now| match interval_ms {
                Some(interval_ms) => now.wait_ns.saturating_sub(before.wait_ns) / 1_000 / interval_ms,
                None => 0,
            }),
        })
    });
    sizes.collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]
    use super::*;

    #[test]
    fn rate_is_a_five_second_mean_with_bounded_history() {
        let (task, meters) = (TaskId::new(0, 1), TaskMeters::default());
        let state = &TaskState::in_memory("0_1", Vec::new()).unwrap();
        let mut sampler = ActivitySampler::default();
        let mut rates = Vec::new();
        for second in 1..=9 {
            // One source of two topics, for three seconds.
            for topic in ["a", "b"].into_iter().filter(|_| second <= 3) {
                meters.topic("source", topic, Direction::Consumed).count(30, 0);
            }
            let running = [(task, &meters, Some(TaskSight { state, cache_bytes: 0 }))];
            let sample = sampler.sample(running.into_iter(), second * 1_000).unwrap();
            rates.push(sample[&task].records_per_second);
        }
        assert_eq!(rates, [0.0, 60.0, 60.0, 40.0, 30.0, 24.0, 12.0, 0.0, 0.0]);
        assert_eq!(sampler.tasks[&task].counts.len(), 6);
        let gone = sampler.sample([(task, &meters, None)].into_iter(), 10_000);
        assert!(gone.unwrap().is_empty() && sampler.tasks.is_empty());
    }
}
