//! Lets nodes request the rows that later records will read, so that other threads can wait for the disk in the
//! meantime.

use std::collections::VecDeque;
use std::ops::{Deref, Range};

use streams_state::{BatchId, ReadRequests};

use super::TaskContext;

/// Reading ahead for a single record would only move its read to another thread.
const MIN_BATCH: usize = 2;
/// Timers and windows are read ahead if they are due within this much event time. Later ones would hold memory for
/// long.
pub(crate) const SOON_MS: i64 = 60_000;

/// Collects the rows to read ahead. Pass it to a store's `read_ahead`.
///
/// Requesting a row changes no result. A row that was not requested is read when it is needed.
pub struct ReadAhead<'a> {
    pub(crate) cx: &'a mut TaskContext,
}

/// Requests the rows that depend on another row, once that has been requested.
pub(crate) type DependentRead = Box<dyn FnOnce(&mut ReadAhead<'_>)>;

impl ReadAhead<'_> {
    pub(crate) fn requests(&mut self) -> ReadRequests<'_> {
        ReadRequests(&mut self.cx.state)
    }
}

/// A record or timer that will probably reach a node soon.
pub struct Upcoming<'a, K, V> {
    key: &'a K,
    value: Value<'a, V>,
    timestamp_ms: i64,
}

enum Value<'a, V> {
    /// It is deserialized at its first use.
    Lazy(&'a dyn Deref<Target = Option<V>>),
    /// A closure upstream will compute it.
    Unknown,
    Timer,
}

impl<K, V> Clone for Upcoming<'_, K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K, V> Copy for Upcoming<'_, K, V> {}

impl<V> Clone for Value<'_, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<V> Copy for Value<'_, V> {}

impl<'a, K, V> Upcoming<'a, K, V> {
    pub(super) fn of_record(key: &'a K, value: &'a dyn Deref<Target = Option<V>>, timestamp_ms: i64) -> Self {
        Upcoming {
            key,
            value: Value::Lazy(value),
            timestamp_ms,
        }
    }

    pub(super) fn of_timer(key: &'a K, timestamp_ms: i64) -> Self {
        Upcoming {
            key,
            value: Value::Timer,
            timestamp_ms,
        }
    }

    /// Returns the key.
    #[must_use]
    pub fn key(&self) -> &'a K {
        self.key
    }

    /// Deserializes the value. Returns `None` for a timer, for an unreadable value, and if a step upstream can change
    /// the record.
    #[must_use]
    pub fn value(&self) -> Option<&'a V> {
        match self.value {
            Value::Lazy(value) => value.deref().as_ref(),
            Value::Unknown | Value::Timer => None,
        }
    }

    /// Returns the event time, or the time of the timer, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn timestamp_ms(&self) -> i64 {
        self.timestamp_ms
    }
}

/// Returns the record as a step that computes another value will forward it.
#[must_use]
pub fn without_value<'a, K, V, V2>(upcoming: Upcoming<'a, K, V>) -> Upcoming<'a, K, V2> {
    upcoming_key(upcoming.key, upcoming.timestamp_ms)
}

/// Describes a record whose value is not known yet.
#[must_use]
pub fn upcoming_key<'a, K, V>(key: &'a K, timestamp_ms: i64) -> Upcoming<'a, K, V> {
    Upcoming {
        key,
        value: Value::Unknown,
        timestamp_ms,
    }
}

/// Returns whether the record is one of the processor's timers.
#[must_use]
pub fn is_timer<'a, K, V>(upcoming: &Upcoming<'a, K, V>) -> bool {
    matches!(upcoming.value, Value::Timer)
}

impl TaskContext {
    /// Counts a record, timer or row that is about to be processed. Returns whether to read ahead.
    #[inline]
    pub(crate) fn reads_ahead(&mut self) -> bool {
        ReadRequests(&mut self.state).note_record()
    }

    /// Returns how many records to read ahead, or 0.
    #[inline]
    pub(crate) fn read_ahead_depth(&mut self) -> usize {
        ReadRequests(&mut self.state).depth()
    }
}

/// Keeps the reads ahead of a sequence of records, timers or rows.
#[derive(Default)]
pub(crate) struct Lookahead {
    /// The number of items that have been taken.
    taken: u64,
    /// The batches that have items left, each with the number of items up to its end.
    batches: VecDeque<(BatchId, u64)>,
    /// Whether the last scan found fewer items than it could have taken.
    is_exhausted: bool,
}

impl Lookahead {
    /// Notes that the first item was taken.
    #[inline]
    pub(crate) fn pop(&mut self) {
        self.taken += 1;
    }

    /// Frees the rows of the items that were taken. Returns the indexes of those of the `waiting` items whose rows
    /// should be requested now. The caller then calls [`submit`](Self::submit).
    pub(crate) fn next_batch(&mut self, cx: &mut TaskContext, waiting: usize) -> Option<Range<usize>> {
        while let Some(&(batch, end)) = self.batches.front()
            && end <= self.taken
        {
            ReadRequests(&mut cx.state).release(batch);
            self.batches.pop_front();
        }
        let named = self.batches.back().map_or(0, |(_, end)| (end - self.taken) as usize);
        let depth = cx.read_ahead_depth();
        let end = waiting.min(depth);
        (named <= depth / 2 && end >= named + MIN_BATCH).then_some(named..end)
    }

    /// Starts the reads for the items of a batch. It waits for those on which further reads depend.
    pub(crate) fn submit(&mut self, cx: &mut TaskContext, items: &Range<usize>) {
        loop {
            let batch = ReadRequests(&mut cx.state).submit();
            self.batches.push_back((batch, self.taken + items.end as u64));
            if cx.dependent_reads.is_empty() {
                return;
            }
            for request in std::mem::take(&mut cx.dependent_reads) {
                request(&mut ReadAhead { cx });
            }
        }
    }

    /// Like [`next_batch`](Self::next_batch), for items that only a scan can count. After a scan that found few, the
    /// next one waits until those are taken.
    pub(crate) fn next_scan(&mut self, cx: &mut TaskContext) -> Option<Range<usize>> {
        let has_items = self.batches.back().is_some_and(|(_, end)| *end > self.taken);
        self.next_batch(cx, if self.is_exhausted && has_items { 0 } else { usize::MAX })
    }

    /// Starts the reads for the first `found` of the items that a scan was to find.
    pub(crate) fn submit_scan(&mut self, cx: &mut TaskContext, items: &Range<usize>, found: usize) {
        self.is_exhausted = found < items.len();
        self.submit(cx, &(items.start..items.start + found));
    }

    /// Frees all rows, at the end of the sequence.
    pub(crate) fn finish(&mut self, cx: &mut TaskContext) {
        for (batch, _) in self.batches.drain(..) {
            ReadRequests(&mut cx.state).release(batch);
        }
    }
}
