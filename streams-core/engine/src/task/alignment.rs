//! Keeps a writer of ordered topics from running far ahead of the other writers, whose readers would have to buffer its records
//! or read them again. The distance is measured in bytes: a limit in event time would cap the speed on a sparse backlog.

use std::collections::{BTreeMap, VecDeque};

use crate::TaskId;

/// The number of marks within the allowed distance.
const MARKS: u64 = 16;
/// The least allowed distance in bytes. Each pause costs a commit and a poll.
const MIN_BYTES: u64 = 4_096;

pub(super) struct Alignment {
    peers: Vec<TaskId>,
    limit_bytes: u64,
    /// The lowest watermark of the peers at the last poll.
    lowest_ms: i64,
    /// Source times that the peers have not reached, each with the bytes written by then.
    marks: VecDeque<(i64, u64)>,
    /// The bytes written up to the last mark that they have reached.
    passed_bytes: u64,
    /// Records and timers from this source time on wait, while repartition topics are drained for a rollback.
    pub(super) hold_ms: Option<i64>,
}

impl Alignment {
    pub(super) fn new(peers: Vec<TaskId>) -> Self {
        Alignment {
            peers,
            limit_bytes: u64::MAX,
            lowest_ms: i64::MIN,
            marks: VecDeque::new(),
            passed_bytes: 0,
            hold_ms: None,
        }
    }

    /// Sets the size of a reorder buffer. A full one keeps half of its records.
    pub(super) fn set_buffer_bytes(&mut self, bytes: usize) {
        self.limit_bytes = (bytes as u64 / 2).max(MIN_BYTES);
    }

    /// Notes that the task has written `bytes` in all by source time `time_ms`, and returns whether it must pause. The writer with
    /// the lowest source time never pauses.
    #[inline]
    pub(super) fn is_ahead(&mut self, time_ms: i64, bytes: u64) -> bool {
        if time_ms <= self.lowest_ms || self.peers.is_empty() {
            self.marks.clear();
            self.passed_bytes = bytes;
        } else if bytes - self.marks.back().map_or(self.passed_bytes, |(_, bytes)| *bytes) > self.limit_bytes / MARKS {
            self.marks.push_back((time_ms, bytes));
        }
        bytes - self.passed_bytes > self.limit_bytes
    }

    /// Returns whether the task will soon pause without newer watermarks.
    pub(super) fn needs_poll(&self, bytes: u64) -> bool {
        !self.peers.is_empty() && bytes - self.passed_bytes > self.limit_bytes / 4
    }

    /// Takes the watermarks of a poll, and returns the slowest peer.
    pub(super) fn on_watermarks(&mut self, writers: &BTreeMap<TaskId, i64>) -> Option<TaskId> {
        let peers = self
            .peers
            .iter()
            .map(|peer| (writers.get(peer).copied().unwrap_or(i64::MIN), *peer));
        let (lowest_ms, slowest) = peers.min()?;
        self.lowest_ms = lowest_ms.max(self.lowest_ms);
        let passed = self
            .marks
            .iter()
            .take_while(|(time_ms, _)| *time_ms <= self.lowest_ms)
            .count();
        self.passed_bytes = self
            .marks
            .drain(..passed)
            .next_back()
            .map_or(self.passed_bytes, |(_, bytes)| bytes);
        Some(slowest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_writer_pauses_by_its_bytes_beyond_the_slowest_peer() {
        let peers = [TaskId::new(0, 1), TaskId::new(0, 2)];
        let mut alignment = Alignment::new(peers.to_vec());
        alignment.set_buffer_bytes(20_000);
        let mut write = |from: u32, watermarks: [i64; 2]| {
            alignment.on_watermarks(&peers.into_iter().zip(watermarks).collect());
            (from..100).find(|time| alignment.is_ahead(i64::from(*time), u64::from(*time) * 1_000))
        };
        assert_eq!(write(0, [50, -1]), Some(11));
        assert_eq!(write(11, [50, 5]), Some(16));
        assert_eq!(write(16, [50, 70]), Some(61));
        assert_eq!(write(61, [200, 200]), None);
    }
}
