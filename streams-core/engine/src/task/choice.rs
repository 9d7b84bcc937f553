//! Chooses a task's next record, the one with the smallest event time, and decides whether the task may process it.
//!
//! Java counterpart: `processor.internals.PartitionGroup` (`readyToProcess`, KIP-695).

use super::queue::PartitionQueue;

/// Whether a task may process now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Readiness {
    /// Every input has a record, or waiting is over.
    Ready,
    /// Like `Ready`, but the wait for an empty input timed out (`enforced-processing`).
    Enforced,
    /// Nothing to process.
    Empty,
    /// An input may still deliver older records; wait at most until this time (ms since the Unix epoch), if there is one.
    Waiting(Option<i64>),
}

/// Decides by `max.task.idle.ms`: -1 never waits; otherwise an empty input whose broker may still hold records is waited
/// for without limit, and a drained one for `max_idle_ms` after it was first seen drained.
#[derive(Clone, Debug, Default)]
pub(crate) struct IdleClock {
    idle_since_ms: Option<i64>,
    /// Whether processing is enforced, so that no input is waited for.
    pub(crate) enforced: bool,
}

impl IdleClock {
    pub(crate) fn readiness(&mut self, queues: &[PartitionQueue], max_idle_ms: i64, now_ms: i64) -> Readiness {
        if queues.iter().all(|queue| queue.ready() == 0) {
            return Readiness::Empty;
        }
        // Neither a record that is not due yet nor an input that has ended blocks the other inputs.
        let is_waited_for = |queue: &&PartitionQueue| queue.ready() == 0 && !queue.is_delayed() && !queue.has_ended();
        let empty = || queues.iter().filter(is_waited_for);
        if empty().next().is_none() {
            self.idle_since_ms = None;
            return Readiness::Ready;
        }
        if max_idle_ms < 0 {
            return Readiness::Ready;
        }
        if self.enforced {
            return Readiness::Enforced;
        }
        if !empty().all(PartitionQueue::is_drained) {
            return Readiness::Waiting(None);
        }
        let until_ms = self.idle_since_ms.get_or_insert(now_ms).saturating_add(max_idle_ms);
        match now_ms >= until_ms {
            true if max_idle_ms == 0 => Readiness::Ready,
            true => Readiness::Enforced,
            false => Readiness::Waiting(Some(until_ms)),
        }
    }
}

/// Breaks ties between heads with the same event time. Any order is valid, and the same seed always gives the same
/// order.
#[derive(Debug)]
pub(crate) struct Ties {
    /// 0 = always the first input.
    state: u64,
}

impl Ties {
    pub(crate) fn of(seed: u64) -> Self {
        Ties { state: seed }
    }

    /// Returns a number below `among`, from a xorshift generator.
    fn pick(&mut self, among: usize) -> usize {
        self.state ^= self.state << 13;
        self.state ^= self.state >> 7;
        self.state ^= self.state << 17;
        let among = u64::try_from(among.max(1)).unwrap_or(1);
        usize::try_from(self.state % among).unwrap_or(0)
    }
}

/// Returns the queue whose head has the smallest event time, using `ties` to break ties.
pub(crate) fn smallest_head(queues: &[PartitionQueue], ties: &mut Ties) -> Option<usize> {
    let heads = || {
        let heads = queues.iter().enumerate();
        heads.filter_map(|(at, queue)| queue.head_timestamp_ms.map(|time| (time, at)))
    };
    let (time, first) = heads().min()?;
    if ties.state == 0 {
        return Some(first);
    }
    let equal = || heads().filter(|(other, _)| *other == time).map(|(_, at)| at);
    equal().nth(ties.pick(equal().count()))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]
    use super::*;
    use crate::TopicPartition;
    use crate::fetch::{PartitionBatch, PartitionId};

    fn queues(records: [&[i64]; 2]) -> Vec<PartitionQueue> {
        let make = |(at, times): (usize, &&[i64])| {
            let id = PartitionId(u32::try_from(at).unwrap());
            let mut queue = PartitionQueue::unmetered(TopicPartition::new("in", 0), id, 0);
            let mut batch = PartitionBatch::new(id, 1);
            for (offset, time) in times.iter().enumerate() {
                assert!(batch.push(
                    i64::try_from(offset).unwrap(),
                    *time,
                    -1,
                    None,
                    None,
                    std::iter::empty::<(&str, _)>()
                ));
            }
            queue.push_records(batch);
            queue.head_timestamp_ms = times.first().copied();
            queue
        };
        records.iter().enumerate().map(make).collect()
    }

    #[test]
    fn smallest_timestamp_wins_and_ties_go_to_the_first_partition() {
        let first = |records| smallest_head(&queues(records), &mut Ties::of(0));
        assert_eq!(first([&[7], &[5]]), Some(1));
        assert_eq!(first([&[5], &[5]]), Some(0));
        assert_eq!(first([&[], &[]]), None);
    }

    #[test]
    fn seed_affects_only_ties_between_equal_timestamps() {
        let mut ties = Ties::of(7);
        let equal: Vec<_> = (0..64)
            .map(|_| smallest_head(&queues([&[5], &[5]]), &mut ties))
            .collect();
        assert!(equal.contains(&Some(0)) && equal.contains(&Some(1)), "{equal:?}");
        let mut again = Ties::of(7);
        let replayed: Vec<_> = (0..64)
            .map(|_| smallest_head(&queues([&[5], &[5]]), &mut again))
            .collect();
        assert_eq!(replayed, equal);
        for _ in 0..64 {
            assert_eq!(smallest_head(&queues([&[7], &[5]]), &mut ties), Some(1));
        }
    }

    #[test]
    fn an_input_that_may_still_deliver_is_waited_for_without_limit() {
        let mut clock = IdleClock::default();
        let mut queues = queues([&[5], &[]]);
        assert_eq!(clock.readiness(&queues, 0, 1_000), Readiness::Waiting(None));
        queues[1].push_eof(0);
        assert_eq!(clock.readiness(&queues, 0, 1_000), Readiness::Ready);
    }

    #[test]
    fn an_input_that_has_ended_is_not_waited_for() {
        let mut clock = IdleClock::default();
        let mut queues = queues([&[5], &[]]);
        queues[1].end_at(0);
        assert_eq!(clock.readiness(&queues, i64::MAX, 1_000), Readiness::Ready);
    }

    #[test]
    fn drained_input_is_awaited_for_max_task_idle_ms() {
        let mut clock = IdleClock::default();
        let mut queues = queues([&[5], &[]]);
        queues[1].push_eof(0);
        assert_eq!(clock.readiness(&queues, 100, 1_000), Readiness::Waiting(Some(1_100)));
        assert_eq!(clock.readiness(&queues, 100, 1_099), Readiness::Waiting(Some(1_100)));
        assert_eq!(clock.readiness(&queues, 100, 1_100), Readiness::Enforced);
        assert_eq!(clock.readiness(&queues, -1, 0), Readiness::Ready);
    }
}
