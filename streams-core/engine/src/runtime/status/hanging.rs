//! Detects inputs that are stalled below their log end offset by another producer's hanging transaction.
//!
//! A `read_committed` consumer cannot pass the partition's oldest open transaction. The broker ends every transaction
//! within `transaction.max.timeout.ms` (15 minutes), so one that is open for longer is hanging.

use crate::restore::job::HANGING_MS;
use std::collections::{BTreeMap, BTreeSet};

use crate::TopicPartition;
use crate::fetch::PartitionId;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::effect::Effect;
use crate::runtime::slot::Slot;

/// How often positions are checked.
const CHECK_INTERVAL_MS: i64 = 60_000;

/// A partition whose reader is stalled before the log end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HangingTransaction {
    /// The partition.
    pub topic_partition: TopicPartition,
    /// The offset that its reader cannot pass.
    pub offset: i64,
    /// The end of the log.
    pub end: i64,
    /// When the reader reached this position, in milliseconds since the Unix epoch.
    pub since_ms: i64,
}

struct InputPosition {
    topic_partition: TopicPartition,
    position: i64,
    since_ms: i64,
}

/// Each input's position, and when it got there.
#[derive(Default)]
pub(in crate::runtime) struct HangingWatch {
    standing: BTreeMap<PartitionId, InputPosition>,
    found: BTreeMap<PartitionId, HangingTransaction>,
    /// Partitions already reported, so that each is reported once.
    told: BTreeSet<TopicPartition>,
    next_ms: i64,
}

impl HangingWatch {
    pub(in crate::runtime) fn found(&self) -> Vec<HangingTransaction> {
        self.found.values().cloned().collect()
    }
}

impl StreamThreadCore {
    /// Records the inputs' positions. Returns whether some have been stalled long enough to request their end offsets.
    pub(in crate::runtime) fn is_check_due(&mut self, now_ms: i64) -> bool {
        if now_ms < self.reports.hanging.next_ms {
            return false;
        }
        self.reports.hanging.next_ms = now_ms + CHECK_INTERVAL_MS;
        let before = std::mem::take(&mut self.reports.hanging.standing);
        let running = self.tasks.values().filter_map(|slot| match slot {
            Slot::Running(task) => Some(task),
            _ => None,
        });
        // Queued records are waiting for this thread, not for a transaction.
        let idle = running.flat_map(|task| task.waiting_positions());
        let stand = |(id, topic_partition, position): (PartitionId, &TopicPartition, i64)| {
            let known = before.get(&id).filter(|standing| standing.position == position);
            let standing = InputPosition {
                topic_partition: topic_partition.clone(),
                position,
                since_ms: known.map_or(now_ms, |standing| standing.since_ms),
            };
            (id, standing)
        };
        let standing: BTreeMap<_, _> = idle.map(stand).collect();
        self.reports.hanging.found.retain(|id, found| {
            standing
                .get(id)
                .is_some_and(|standing| standing.position == found.offset)
        });
        self.reports.hanging.standing = standing;
        self.stuck(now_ms).next().is_some()
    }

    fn stuck(&self, now_ms: i64) -> impl Iterator<Item = &TopicPartition> {
        let long = move |standing: &&InputPosition| now_ms - standing.since_ms >= HANGING_MS;
        self.reports
            .hanging
            .standing
            .values()
            .filter(long)
            .map(|standing| &standing.topic_partition)
    }

    pub(in crate::runtime) fn ends_effect(&self, now_ms: i64) -> Option<Effect> {
        let partitions: Vec<_> = self.stuck(now_ms).cloned().collect();
        (!partitions.is_empty()).then_some(Effect::ListEnds { partitions })
    }

    pub(in crate::runtime) fn ends_known(&mut self, ends: &BTreeMap<TopicPartition, i64>, now_ms: i64) {
        let HangingWatch {
            standing, found, told, ..
        } = &mut self.reports.hanging;
        for (id, standing) in standing {
            let Some(end) = ends.get(&standing.topic_partition).copied() else {
                continue;
            };
            if standing.position >= end {
                // The topic is idle; check again after the same delay.
                standing.since_ms = now_ms;
                found.remove(id);
                continue;
            }
            let (at, offset) = (&standing.topic_partition, standing.position);
            if told.insert(at.clone()) {
                tracing::error!(
                    topic = &*at.topic,
                    partition = at.partition,
                    offset,
                    end,
                    waited_ms = now_ms - standing.since_ms,
                    "the input is blocked by another producer's hanging transaction; find it with \
                     kafka-transactions.sh find-hanging. Aborting it loses its records, even if its other partitions are \
                     committed, so read them first"
                );
            }
            found.insert(
                *id,
                HangingTransaction {
                    topic_partition: at.clone(),
                    offset,
                    end,
                    since_ms: standing.since_ms,
                },
            );
        }
    }
}
