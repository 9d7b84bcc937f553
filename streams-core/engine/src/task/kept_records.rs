//! Delays the purge of processed repartition records, because the repair of a torn commit needs the aborted ones among them.
//!
//! The times are committed with the offsets, so that the delay continues in the next run and on another instance.

use std::collections::{BTreeMap, VecDeque};

use super::TaskInput;
use crate::TopicPartition;
use crate::codec::{CommitMetadata, KeptMarks};

/// For how many whole purge intervals the records are kept.
const KEPT_INTERVALS: i64 = 10;

/// An offset, with the wall clock at its commit.
#[derive(Clone, Copy)]
struct Mark {
    offset: i64,
    time_ms: i64,
}

impl Mark {
    /// All marks of one interval expire together, so that one request purges them.
    fn expiry_ms(self, interval_ms: i64) -> i64 {
        let interval_start_ms = self.time_ms - self.time_ms % interval_ms.max(1);
        interval_start_ms.saturating_add(interval_ms.saturating_mul(KEPT_INTERVALS + 1))
    }
}

/// A task's processed repartition records. By default none is kept.
#[derive(Default)]
pub(crate) struct KeptRecords {
    interval_ms: i64,
    started_ms: i64,
    /// The last commit of each interval, oldest first.
    marks: BTreeMap<TopicPartition, VecDeque<Mark>>,
}

impl KeptRecords {
    /// Keeps the records of these inputs, and continues from their committed marks.
    pub(crate) fn restore<'i>(inputs: impl Iterator<Item = &'i TaskInput>, interval_ms: i64, now_ms: i64) -> Self {
        let mut kept = KeptRecords {
            interval_ms,
            started_ms: now_ms,
            marks: BTreeMap::new(),
        };
        for input in inputs {
            let at = &input.topic_partition;
            kept.marks.insert(at.clone(), VecDeque::new());
            let Some((committed, _)) = input.committed else {
                continue;
            };
            let offset = committed.min(input.start_offset);
            match input.metadata().and_then(|metadata| KeptMarks::of(&metadata)) {
                // A tool may have rewound the offset, and the last owner's clock may have been ahead.
                Some(marks) => {
                    kept.add(at, marks.oldest_offset.min(offset), marks.oldest_ms.min(now_ms));
                    kept.add(at, offset, marks.latest_ms.min(now_ms));
                }
                None => kept.add(at, offset, now_ms),
            }
        }
        kept
    }

    pub(crate) fn keeps(&self, at: &TopicPartition) -> bool {
        self.marks.contains_key(at)
    }

    /// Records an offset that is known to be committed, if its partition's records are kept.
    pub(super) fn add(&mut self, at: &TopicPartition, offset: i64, time_ms: i64) {
        let Some(marks) = self.marks.get_mut(at) else { return };
        let mark = Mark { offset, time_ms };
        match marks.back_mut() {
            Some(last) if last.offset == offset => {}
            Some(last) if last.expiry_ms(self.interval_ms) == mark.expiry_ms(self.interval_ms) => *last = mark,
            _ => marks.push_back(mark),
        }
    }

    /// Adds the oldest mark that has not expired, and the latest, to the metadata of `offset`.
    pub(super) fn save(&self, at: &TopicPartition, offset: i64, now_ms: i64, metadata: &mut CommitMetadata) {
        let Some(marks) = self.marks.get(at) else { return };
        let latest = match marks.back() {
            Some(last) if last.offset == offset => *last,
            _ => Mark {
                offset,
                time_ms: now_ms,
            },
        };
        let oldest = marks
            .iter()
            .find(|mark| mark.expiry_ms(self.interval_ms) > now_ms)
            .unwrap_or(&latest);
        let marks = KeptMarks {
            oldest_offset: oldest.offset,
            oldest_ms: oldest.time_ms,
            latest_ms: latest.time_ms,
        };
        marks.add_to(metadata);
    }

    /// Returns whether the task started less than one purge interval ago.
    pub(crate) fn has_just_started(&self, now_ms: i64) -> bool {
        now_ms - self.started_ms < self.interval_ms
    }

    pub(crate) fn has_expired(&self, now_ms: i64) -> bool {
        let mut oldest = self.marks.values().filter_map(VecDeque::front);
        oldest.any(|mark| mark.expiry_ms(self.interval_ms) <= now_ms)
    }

    /// Moves the ends of the expired records to `purgeable`.
    pub(crate) fn take_expired(&mut self, now_ms: i64, purgeable: &mut BTreeMap<TopicPartition, i64>) {
        for (at, marks) in &mut self.marks {
            while let Some(mark) = marks.front()
                && mark.expiry_ms(self.interval_ms) <= now_ms
            {
                purgeable.insert(at.clone(), mark.offset);
                marks.pop_front();
            }
        }
    }
}
