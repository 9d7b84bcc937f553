//! Confirms with the brokers that no input is waiting, for windows that close by the wall clock and tables that load first.
//!
//! An empty queue proves nothing: the partition may have no leader, the network may be down, or an upstream task may be
//! blocked. So a *progress poll* reads the group's committed offsets and then the high watermarks, in that order: whatever an
//! upstream task had committed by the first request, it had written by the second.
//!
//! If the upstream tasks have committed all their input, the high watermarks are a [`Fence`] for the time of the poll. Under
//! steady traffic that never holds, so a barrier follows the records of one moment instead. Each time the upstream tasks pass
//! it, those records have moved on by one topic. After one round per topic they have all arrived, even through a cycle.

use crate::error::ProcessResult;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::TopicPartition;
use crate::processor::context::progress::held::HeldTimes;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::task::{Awaited, Fence, Snapshot, Task};
use crate::topics::Topics;
use crate::topology::TopologyPlan;

/// How long polls do not advance time after one has failed, in milliseconds. Producers were probably cut off too, and what they have
/// buffered is not in the log yet. librdkafka waits up to 10 s between attempts to reconnect.
const RECONNECT_MS: i64 = 15_000;
/// A poll that takes longer than this many milliseconds counts as a short outage.
const SLOW_POLL_MS: i64 = 1_000;

/// The offsets that a progress poll must read. See [`StreamThreadCore::progress_request`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ProgressRequest {
    /// Partitions whose committed offsets are read first. Offsets of open transactions do not count. The thread leaves out those
    /// that it knows.
    pub committed: Vec<TopicPartition>,
    /// Partitions whose high watermarks are read afterwards.
    pub ends: Vec<TopicPartition>,
}

/// The result of a [`ProgressRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProgressResponse {
    /// The committed offsets; partitions without one are left out.
    pub committed: BTreeMap<TopicPartition, i64>,
    /// The high watermarks.
    pub ends: BTreeMap<TopicPartition, i64>,
    /// The metadata of the committed offsets.
    pub metadata: BTreeMap<TopicPartition, String>,
}

#[derive(Default)]
pub(in crate::runtime) struct ProgressPolls {
    /// Whether the caller of the core runs polls at all.
    pub(super) is_enabled: bool,
    last_started_ms: Option<i64>,
    is_running: bool,
    /// Polls that start earlier do not advance time.
    trusted_from_ms: i64,
    /// The committed offsets of the thread's own tasks at the start of the running poll.
    known: Vec<(TopicPartition, i64, String)>,
    /// By sub-topology.
    upstream: BTreeMap<(u32, Awaited), Upstream>,
}

/// Everything that feeds some inputs of a sub-topology.
#[derive(Default)]
struct Upstream {
    partitions: BTreeSet<TopicPartition>,
    /// An upper bound on the number of topics that a record passes through.
    hops: usize,
    /// With the number of rounds that remain.
    barrier: Option<(Fence, usize)>,
}

impl Upstream {
    /// Follows `feeders_of` from `inputs`. Returns `None` while the partition count of a topic is unknown.
    fn of<'p>(mut inputs: Vec<&'p str>, feeders_of: impl Fn(&str) -> Vec<&'p str>, topics: &Topics) -> Option<Self> {
        let mut upstream_topics = BTreeSet::new();
        while let Some(topic) = inputs.pop() {
            inputs.extend(
                feeders_of(topic)
                    .into_iter()
                    .filter(|feeder| upstream_topics.insert(*feeder)),
            );
        }
        let mut upstream = Upstream {
            hops: 1,
            ..Upstream::default()
        };
        for topic in upstream_topics {
            upstream.hops += usize::from(!feeders_of(topic).is_empty());
            let partitions = (0..topics.partitions(topic)?).map(|number| TopicPartition::new(topic, number));
            upstream.partitions.extend(partitions);
        }
        Some(upstream)
    }

    /// Returns the newest fence that `poll` establishes for the readers downstream.
    fn advance(&mut self, poll: &Snapshot, committed: &BTreeMap<TopicPartition, i64>) -> Option<Fence> {
        let is_committed = |fence: &Fence| {
            let offsets = self.partitions.iter();
            fence.is_reached_by(offsets.map(|at| (at, committed.get(at).copied().unwrap_or(0))))
        };
        // The records of the origin can have stopped in an operator's buffer in any round.
        let since = |mut origin: Snapshot| {
            origin.held.include(&poll.held);
            let ends = Rc::clone(&poll.ends);
            Fence { origin, ends }
        };
        let now = since(poll.clone());
        let (barrier, arrived) = match self.barrier.take() {
            _ if is_committed(&now) => (None, Some(now)),
            Some((fence, rounds)) if !is_committed(&fence) => (Some((fence, rounds)), None),
            Some((fence, rounds @ 2..)) => (Some((since(fence.origin), rounds - 1)), None),
            done => (Some((now, self.hops)), done.map(|(fence, _)| since(fence.origin))),
        };
        self.barrier = barrier;
        arrived
    }
}

/// Returns every input of the sub-topologies that write `topic`.
fn inputs_of_writers<'p>(plan: &'p TopologyPlan, topic: &str) -> Vec<&'p str> {
    let writers = plan.subtopologies.iter().filter(|sub| sub.sink_topics.contains(topic));
    writers
        .flat_map(|sub| sub.source_topics.keys())
        .map(|input| &**input)
        .collect()
}

impl StreamThreadCore {
    /// Returns the offsets to read if a progress poll is due at `now_ms`, the wall clock. The caller must report the result
    /// to [`on_progress`](Self::on_progress); no other poll starts until then.
    ///
    /// Call this before each round of processing. If it is never called, a task with empty queues counts as idle.
    pub fn progress_request(&mut self, now_ms: i64) -> Option<ProgressRequest> {
        self.processing.progress.is_enabled = true;
        let interval_ms = self
            .running()
            .flat_map(|task| [task.progress_interval_ms(), task.watermark_interval_ms()])
            .flatten()
            .min()?;
        let is_early = (self.processing.progress.last_started_ms)
            .is_some_and(|started_ms| now_ms < self.next_poll_ms(started_ms, interval_ms));
        if is_early || self.processing.progress.is_running {
            return None;
        }
        self.start_progress_poll(now_ms)
    }

    /// Returns when the next poll for watermarks is due. The end of a running poll wakes the thread.
    pub(super) fn next_watermark_poll_ms(&self) -> Option<i64> {
        let polls = Some(&self.processing.progress).filter(|polls| self.order.is_some() && !polls.is_running)?;
        let interval_ms = self.running().filter_map(Task::watermark_interval_ms).min()?;
        Some(self.next_poll_ms(polls.last_started_ms?, interval_ms))
    }

    /// Starts a poll whether or not one is due. Returns `None` if no task needs one.
    pub(crate) fn start_progress_poll(&mut self, now_ms: i64) -> Option<ProgressRequest> {
        self.processing.progress.is_enabled = true;
        let mut previous = std::mem::take(&mut self.processing.progress.upstream);
        let (mut current, mut committed, mut ends) = (BTreeMap::new(), BTreeSet::new(), BTreeSet::new());
        for task in self.running().filter(|task| task.progress_interval_ms().is_some()) {
            ends.extend(task.positions().map(|(partition, _)| partition.clone()));
            for awaited in [Awaited::Inputs, Awaited::Tables] {
                let key = (task.id().subtopology, awaited);
                let Some(upstream) = (!current.contains_key(&key))
                    .then(|| self.upstream_of(task, awaited))
                    .flatten()
                else {
                    continue;
                };
                committed.extend(upstream.partitions.iter().cloned());
                // A barrier does not cover partitions that were added after it.
                let unchanged = previous
                    .remove(&key)
                    .filter(|old| old.partitions == upstream.partitions);
                current.insert(key, unchanged.unwrap_or(upstream));
            }
        }
        self.processing.progress.upstream = current;
        committed.extend(self.watermark_partitions());
        if ends.is_empty() && committed.is_empty() {
            return None;
        }
        (
            self.processing.progress.last_started_ms,
            self.processing.progress.is_running,
        ) = (Some(now_ms), true);
        let (ends, mut known) = (ends.union(&committed).cloned().collect(), Vec::new());
        for (partition, offset) in self.running().flat_map(Task::known_offsets) {
            if committed.remove(partition) {
                known.extend(offset.clone().map(|(offset, text)| (partition.clone(), offset, text)));
            }
        }
        self.processing.progress.known = known;
        Some(ProgressRequest {
            ends,
            committed: committed.into_iter().collect(),
        })
    }

    fn upstream_of(&self, task: &Task, awaited: Awaited) -> Option<Upstream> {
        let inputs: Vec<&str> = task.awaited_topics(awaited).collect();
        inputs.first()?;
        let feeders_of = |topic: &str| match awaited {
            Awaited::Inputs => inputs_of_writers(&self.plan, topic),
            Awaited::Tables => self.topology.feeders_of(&self.plan, topic),
        };
        Upstream::of(inputs, feeders_of, &self.topics)
    }

    /// Reports the result of the last [`progress_request`](Self::progress_request), or `None` if it failed.
    /// `finished_ms` is the wall clock when it ended.
    ///
    /// # Errors
    /// Fails if released records cannot be copied.
    pub fn on_progress(&mut self, response: Option<ProgressResponse>, finished_ms: i64) -> ProcessResult {
        let polls = &mut self.processing.progress;
        let (true, Some(started_ms)) = (std::mem::take(&mut polls.is_running), polls.last_started_ms) else {
            return Ok(());
        };
        let took_ms = finished_ms - started_ms;
        if response.is_none() || took_ms > SLOW_POLL_MS {
            // Clients back off for about as long as an outage has lasted.
            let pause_ms = response
                .as_ref()
                .map_or(RECONNECT_MS, |_| RECONNECT_MS.min(2 * took_ms));
            polls.trusted_from_ms = polls.trusted_from_ms.max(finished_ms + pause_ms);
        }
        let Some(mut response) = response else { return Ok(()) };
        // An empty response says that nothing is known.
        for (partition, offset, metadata) in polls.known.drain(..).filter(|_| !response.ends.is_empty()) {
            response.committed.insert(partition.clone(), offset);
            response.metadata.insert(partition, metadata);
        }
        let mut is_trusted = started_ms >= polls.trusted_from_ms;
        self.update_watermarks(&response, is_trusted.then_some(started_ms), finished_ms)?;
        let mut held = HeldTimes::default();
        if self.running().any(Task::awaits_held_records) {
            for partition in response.metadata.keys() {
                if let Some(metadata) = self.processing.polls.metadata_of(partition, &response) {
                    held.read(&metadata);
                }
            }
        }
        let (
            ProgressResponse {
                committed, mut ends, ..
            },
            polls,
        ) = (response, &mut self.processing.progress);
        // A bounded run leaves the records past its end offsets waiting.
        for (partition, bound) in self.settings.ends.iter().flat_map(|bounds| bounds.iter()) {
            if let Some(end) = ends.get_mut(partition).filter(|end| **end > *bound) {
                (*end, is_trusted) = (*bound, false);
            }
        }
        let poll = Snapshot {
            at_ms: is_trusted.then_some(started_ms),
            held,
            ends: Rc::new(ends),
        };
        for ((subtopology, awaited), upstream) in &mut polls.upstream {
            let fence = upstream.advance(&poll, &committed);
            for (_, slot) in self.tasks.iter_mut().filter(|(id, _)| id.subtopology == *subtopology) {
                let Slot::Running(task) = slot else { continue };
                if *awaited == Awaited::Tables {
                    task.stop_holding(&upstream.partitions);
                }
                if let Some(fence) = &fence {
                    task.add_fence(*awaited, fence.clone());
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::topology::InternalTopicDefaults;
    use crate::topology::plan_of;
    use crate::topology::test_support::topology;

    /// `in` feeds `app-a`, which feeds `loop`, an ordinary topic that the last sub-topology reads.
    fn upstream_of(input: &str) -> Upstream {
        let topology = topology(&[
            "repartition a",
            "source s0: in",
            "sink k0: =a < s0",
            "source s1: =a",
            "sink k1: loop < s1",
            "source s2: loop",
            "sink k2: out < s2",
        ]);
        let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
        let mut topics = Topics::new("app");
        for topic in ["in", "app-a", "loop"] {
            topics.set_partitions(topic, 1);
        }
        Upstream::of(vec![input], |topic| inputs_of_writers(&plan, topic), &topics).unwrap()
    }

    /// Offsets are those of `in` and `app-a`.
    fn poll(upstream: &mut Upstream, at_ms: i64, committed: [i64; 2], ends: [i64; 2]) -> Option<i64> {
        let partitions = || ["in", "app-a"].map(|topic| TopicPartition::new(topic, 0)).into_iter();
        let ends = Rc::new(partitions().zip(ends).collect());
        let poll = Snapshot {
            at_ms: Some(at_ms),
            held: HeldTimes::default(),
            ends,
        };
        upstream
            .advance(&poll, &partitions().zip(committed).collect())?
            .origin
            .at_ms
    }

    #[test]
    fn upstream_includes_topics_that_are_written_and_read_again() {
        let topics = |input| Vec::from_iter(upstream_of(input).partitions.iter().map(|at| at.topic.to_string()));
        assert!(topics("in").is_empty());
        assert_eq!(topics("app-a"), ["in"]);
        assert_eq!(topics("loop"), ["app-a", "in"]);
    }

    #[test]
    fn a_blocked_task_two_topics_upstream_holds_the_time_back() {
        let mut upstream = upstream_of("loop");
        assert_eq!(poll(&mut upstream, 10, [5, 5], [5, 5]), Some(10));
        assert_eq!(poll(&mut upstream, 20, [5, 5], [6, 5]), None);
        assert_eq!(poll(&mut upstream, 30, [5, 5], [6, 5]), None);
        assert_eq!(poll(&mut upstream, 40, [6, 5], [6, 6]), None);
        assert_eq!(poll(&mut upstream, 50, [6, 6], [6, 6]), Some(50));
    }

    #[test]
    fn under_steady_traffic_the_time_advances_after_one_round_per_topic() {
        let mut upstream = upstream_of("loop");
        let times = (1..=5).map(|n| poll(&mut upstream, n * 10, [n - 1, n - 1], [n, n]));
        assert_eq!(Vec::from_iter(times), [None, None, Some(10), None, Some(30)]);
    }
}
