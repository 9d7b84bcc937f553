//! What earlier progress polls have established about a partition.

use std::collections::VecDeque;

/// How long a partition that has not been polled before must be seen to stand still, at most, in milliseconds.
const MIN_OBSERVED_MS: i64 = 1_000;
/// The most polls that are remembered for a partition.
const MAX_SEGMENTS: usize = 64;

/// Tracks since when nothing has been written to a partition of an input topic.
pub(in crate::runtime) struct Stillness {
    end: i64,
    /// The wall clock at the first poll that returned `end`.
    since_ms: i64,
    has_moved: bool,
}

impl Stillness {
    pub(super) fn new(end: i64, now_ms: i64) -> Self {
        Stillness {
            end,
            since_ms: now_ms,
            has_moved: false,
        }
    }

    /// Returns whether every poll has returned this high watermark.
    pub(super) fn is_unmoved(&self, end: i64) -> bool {
        self.end == end && !self.has_moved
    }

    /// Takes a poll's high watermark, and returns the time from which the partition counts as still. If its task has committed
    /// a time by which all records had been written, a new observer need not wait for the whole delay.
    pub(super) fn observe(&mut self, end: i64, now_ms: i64, written_by_ms: Option<i64>, delay_ms: i64) -> i64 {
        if self.end != end {
            (self.end, self.since_ms, self.has_moved) = (end, now_ms, true);
        }
        let earliest_ms = self
            .since_ms
            .saturating_sub(delay_ms.saturating_sub(MIN_OBSERVED_MS).max(0));
        let written_by_ms = written_by_ms.filter(|_| !self.has_moved);
        written_by_ms.map_or(self.since_ms, |time_ms| time_ms.clamp(earliest_ms, self.since_ms))
    }
}

/// Lower bounds for the source times in a partition, by offset. Under steady traffic, the partition's reader has
/// never committed the latest high watermark, but it has passed an earlier one.
#[derive(Default)]
pub(in crate::runtime) struct Segments {
    /// A poll's high watermark, and the lowest source time from there to the next one.
    starts: VecDeque<(i64, i64)>,
}

impl Segments {
    /// Takes a poll's high watermark and the writers' watermark, and returns the lowest source time from `offset` on.
    pub(super) fn observe(&mut self, end: i64, watermark_ms: i64, offset: i64) -> i64 {
        while self.starts.back().is_some_and(|(start, _)| *start >= end) {
            self.starts.pop_back();
        }
        if let Some((_, bound_ms)) = self.starts.back_mut()
            && (*bound_ms > watermark_ms || *bound_ms == i64::MAX)
        {
            // The writers counted as idle, and then older input arrived.
            *bound_ms = i64::MIN;
        }
        if self.starts.len() == MAX_SEGMENTS
            && let Some((_, merged_ms)) = self.starts.pop_back()
            && let Some((_, bound_ms)) = self.starts.back_mut()
        {
            *bound_ms = merged_ms.min(*bound_ms);
        }
        self.starts.push_back((end, watermark_ms));
        let passed = self.starts.iter().take_while(|(start, _)| *start <= offset).count();
        self.starts.drain(..passed.saturating_sub(1));
        let bounds = self.starts.iter().map(|(_, bound_ms)| *bound_ms);
        bounds.min().filter(|_| passed > 0).unwrap_or(i64::MIN)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reader_that_is_one_poll_behind_advances() {
        let mut segments = Segments::default();
        let bounds = (1..=4).map(|poll| segments.observe(poll * 10, poll * 100, poll * 10 - 5));
        assert_eq!(Vec::from_iter(bounds), [i64::MIN, 100, 200, 300]);
        assert_eq!(segments.observe(40, 500, 40), 500);
    }

    #[test]
    fn old_input_after_idleness_is_waited_for() {
        let mut segments = Segments::default();
        assert_eq!(segments.observe(10, 9_000, 10), 9_000);
        assert_eq!(segments.observe(20, 7, 10), i64::MIN);
        for poll in 0..100 {
            assert_eq!(segments.observe(20 + poll, 9_100 + poll, 15), i64::MIN);
        }
        assert_eq!(segments.observe(119, 9_500, 119), 9_500);
    }

    #[test]
    fn only_a_new_observer_uses_the_committed_time() {
        let since = |written_by_ms, delay_ms| Stillness::new(5, 100_000).observe(5, 100_500, written_by_ms, delay_ms);
        assert_eq!(
            [None, Some(0), Some(90_000)].map(|time| since(time, 40_000)),
            [100_000, 61_000, 90_000]
        );
        assert_eq!(since(Some(0), 1_000), 100_000);
        assert_eq!(Stillness::new(4, 100_000).observe(5, 100_500, Some(0), 40_000), 100_500);
    }
}
