//! The store of unmatched records, shared by both sides of a left or outer stream–stream join.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::ops::{Bound, Range};
use std::rc::Rc;
use std::sync::Arc;

use streams_state::Direction;

use super::bytes::ByteRows;
use super::managed::{ManagedStore, StoreBuilder};
use super::queue_front::QueueFront;
use crate::Headers;
use crate::codec::{
    JoinSide, ListEncoding, TimestampedSideKey, decode_list, decode_side_value, encode_list, encode_side_value,
};
use crate::error::ProcessResult;
use crate::processor::TaskContext;
use crate::serde::SharedSerde;

/// For each side, the time (ms since the Unix epoch) before which records no longer wait for a match.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CloseTimes {
    /// The left side's time.
    pub left_ms: i64,
    /// The right side's time.
    pub right_ms: i64,
}

impl CloseTimes {
    fn of(self, side: JoinSide) -> i64 {
        match side {
            JoinSide::Left => self.left_ms,
            JoinSide::Right => self.right_ms,
        }
    }
}

/// The unmatched records of one key, side and time.
pub struct Unmatched<K> {
    /// The side of the join.
    pub side: JoinSide,
    /// Their event time, ms since the Unix epoch.
    pub timestamp_ms: i64,
    /// Their key.
    pub key: K,
    /// Their serialized values, in arrival order.
    pub values: Vec<Vec<u8>>,
    stored_key: Box<[u8]>,
}

/// A store of unmatched records, ordered by time. Each row lists all values of one key, side and time, and is logged in
/// full. Java counterpart: `ListValueStore` of `OuterStreamJoinStoreFactory`.
pub struct UnmatchedStore<K> {
    rows: ByteRows,
    key: SharedSerde<K>,
    /// A lower bound on the time of each side's oldest waiting record, initially unknown. It is precise enough to avoid
    /// useless scans.
    oldest: Cell<CloseTimes>,
    /// No row has a later time. `None` until the store has been read.
    newest_ms: Cell<Option<i64>>,
    /// The rows that close next. The right side has its own if it closes at another time.
    front: RefCell<QueueFront>,
    right_front: RefCell<QueueFront>,
}

impl<K: 'static> UnmatchedStore<K> {
    /// Creates the store for a task.
    pub fn new(base: StoreBuilder, key: SharedSerde<K>) -> Self {
        UnmatchedStore {
            rows: ByteRows::new(base),
            key,
            oldest: Cell::new(CloseTimes {
                left_ms: i64::MIN,
                right_ms: i64::MIN,
            }),
            newest_ms: Cell::new(None),
            front: RefCell::default(),
            right_front: RefCell::default(),
        }
    }

    /// Returns the topic name that is passed to serdes.
    #[must_use]
    pub fn topic(&self) -> &Arc<str> {
        &self.rows.base.topic
    }

    /// Returns a lower bound for the timestamps of each side's records. [`closed`](Self::closed) updates it.
    #[must_use]
    pub fn oldest(&self) -> CloseTimes {
        self.oldest.get()
    }

    fn encoded(&self, cx: &TaskContext, side: JoinSide, key: &K, timestamp_ms: i64) -> ProcessResult<Option<Vec<u8>>> {
        let Some(key) = self.rows.encode(cx, "key", &*self.key, key)? else {
            return Ok(None);
        };
        let mut out = Vec::with_capacity(key.len() + 9);
        TimestampedSideKey {
            timestamp_ms,
            side,
            key: &key,
        }
        .encode(&mut out);
        Ok(Some(out))
    }

    /// Stores a record to wait for a match.
    ///
    /// # Errors
    /// Fails if it cannot be written.
    pub fn add(&self, cx: &mut TaskContext, side: JoinSide, key: &K, value: &[u8], timestamp_ms: i64) -> ProcessResult {
        let Some(stored_key) = self.encoded(cx, side, key, timestamp_ms)? else {
            return Ok(());
        };
        let newest_ms = self.newest_ms(cx)?;
        self.newest_ms.set(Some(newest_ms.max(timestamp_ms)));
        let before = if timestamp_ms <= newest_ms {
            self.rows.get(cx, &stored_key)?
        } else {
            None
        };
        let mut elements = match &before {
            Some(list) => decode_list(ListEncoding::Variable, list).map_err(|e| self.rows.corrupted(cx, e))?,
            None => Vec::new(),
        };
        let mut element = Vec::with_capacity(value.len() + 1);
        encode_side_value(side, value, &mut element);
        elements.push(Some(&element));
        let mut list = Vec::with_capacity(element.len() + 16);
        encode_list(ListEncoding::Variable, elements, &mut list).map_err(|e| self.rows.corrupted(cx, e))?;
        let mut oldest = self.oldest.get();
        match side {
            JoinSide::Left => oldest.left_ms = oldest.left_ms.min(timestamp_ms),
            JoinSide::Right => oldest.right_ms = oldest.right_ms.min(timestamp_ms),
        }
        self.oldest.set(oldest);
        self.write(cx, &stored_key, Some(&list))
    }

    fn newest_ms(&self, cx: &mut TaskContext) -> ProcessResult<i64> {
        if let Some(newest_ms) = self.newest_ms.get() {
            return Ok(newest_ms);
        }
        let mut rows = (self.rows).range(cx, Bound::Unbounded, Bound::Unbounded, Direction::Reverse)?;
        let Some((key, _)) = self.rows.state(cx, rows.next_row())? else {
            return Ok(-1);
        };
        let key = TimestampedSideKey::decode(key).map_err(|error| self.rows.corrupted(cx, error))?;
        Ok(key.timestamp_ms)
    }

    /// Removes the records of a key, side and time because they found a match. Returns whether there were any.
    ///
    /// # Errors
    /// Fails if the row cannot be read or written.
    pub fn remove(&self, cx: &mut TaskContext, side: JoinSide, key: &K, timestamp_ms: i64) -> ProcessResult<bool> {
        if timestamp_ms < self.oldest.get().of(side) {
            return Ok(false);
        }
        match self.encoded(cx, side, key, timestamp_ms)? {
            Some(stored_key) if self.rows.get(cx, &stored_key)?.is_some() => {
                self.write(cx, &stored_key, None)?;
                Ok(true)
            }
            _ => Ok(false),
        }
    }

    /// Returns the records older than their side's close time, ordered by time, side (right first) and key. Costs
    /// nothing if there are none. Call [`settle`](Self::settle) on each after emitting it.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn closed(&self, cx: &mut TaskContext, close: CloseTimes) -> ProcessResult<Vec<Unmatched<K>>> {
        let (mut oldest, mut closed) = (self.oldest.get(), Vec::new());
        if close.left_ms == close.right_ms {
            let times_ms = oldest.left_ms.min(oldest.right_ms)..close.left_ms;
            let next_ms = self.collect_closed(cx, None, times_ms, &mut closed)?;
            oldest.left_ms = oldest.left_ms.max(next_ms);
            oldest.right_ms = oldest.right_ms.max(next_ms);
        } else {
            // One scan would pass the waiting rows of the later side again for each record.
            let (left, right) = (Some(JoinSide::Left), Some(JoinSide::Right));
            oldest.left_ms = self.collect_closed(cx, left, oldest.left_ms..close.left_ms, &mut closed)?;
            oldest.right_ms = self.collect_closed(cx, right, oldest.right_ms..close.right_ms, &mut closed)?;
            closed.sort_by(|one, other| one.stored_key.cmp(&other.stored_key));
        }
        self.oldest.set(oldest);
        Ok(closed)
    }

    /// Adds the records of one side, or of both, that are within `times_ms`. Returns a lower bound for the time of the next.
    fn collect_closed(
        &self,
        cx: &mut TaskContext,
        side: Option<JoinSide>,
        times_ms: Range<i64>,
        closed: &mut Vec<Unmatched<K>>,
    ) -> ProcessResult<i64> {
        if times_ms.is_empty() {
            return Ok(times_ms.start);
        }
        let mut front = match side {
            Some(JoinSide::Right) => self.right_front.borrow_mut(),
            Some(JoinSide::Left) | None => self.front.borrow_mut(),
        };
        let mut lower = Vec::with_capacity(64);
        lower.extend_from_slice(&times_ms.start.max(0).to_be_bytes());
        while let Some(row) = front.first_from(&lower, || self.rows.queued(cx, &lower, Bound::Unbounded))? {
            let parts = TimestampedSideKey::decode(&row.key).map_err(|error| self.rows.corrupted(cx, error))?;
            if parts.timestamp_ms >= times_ms.end {
                return Ok(parts.timestamp_ms);
            }
            if side.is_none_or(|side| side == parts.side) {
                closed.push(Unmatched {
                    side: parts.side,
                    timestamp_ms: parts.timestamp_ms,
                    key: self.rows.decode(cx, &*self.key, parts.key)?,
                    values: self.values(cx, &row.value)?,
                    stored_key: row.key.clone(),
                });
            }
            lower.clear();
            lower.extend_from_slice(&row.key);
            lower.push(0);
        }
        Ok(i64::MAX)
    }

    fn values(&self, cx: &TaskContext, list: &[u8]) -> ProcessResult<Vec<Vec<u8>>> {
        let elements = decode_list(ListEncoding::Variable, list).map_err(|e| self.rows.corrupted(cx, e))?;
        let mut values = Vec::with_capacity(elements.len());
        for element in elements.into_iter().flatten() {
            let (_, value) = decode_side_value(element).map_err(|e| self.rows.corrupted(cx, e))?;
            values.push(value.to_vec());
        }
        Ok(values)
    }

    /// Deletes records that were emitted.
    ///
    /// # Errors
    /// Fails if it cannot be written.
    pub fn settle(&self, cx: &mut TaskContext, emitted: &Unmatched<K>) -> ProcessResult {
        self.write(cx, &emitted.stored_key, None)
    }

    fn write(&self, cx: &mut TaskContext, stored_key: &[u8], list: Option<&[u8]>) -> ProcessResult {
        self.rows.put(cx, stored_key, list)?;
        self.front.borrow_mut().write(stored_key, list);
        self.right_front.borrow_mut().write(stored_key, list);
        let timestamp_ms = cx.record_context().timestamp_ms;
        self.rows.log(cx, stored_key, list, timestamp_ms, Headers::empty())
    }
}

/// Returns the earliest timestamp from `from_ms` on that a waiting record has.
///
/// # Errors
/// Fails if rows cannot be read.
pub fn first_unmatched_ms<K>(
    store: &UnmatchedStore<K>,
    cx: &mut TaskContext,
    from_ms: i64,
) -> ProcessResult<Option<i64>> {
    let (rows, lower) = (&store.rows, from_ms.max(0).to_be_bytes());
    let mut found = rows.range(cx, Bound::Included(&lower), Bound::Unbounded, Direction::Forward)?;
    let Some((key, _)) = rows.state(cx, found.next_row())? else {
        return Ok(None);
    };
    let key = TimestampedSideKey::decode(key).map_err(|error| rows.corrupted(cx, error))?;
    Ok(Some(key.timestamp_ms))
}

impl<K: 'static> ManagedStore for UnmatchedStore<K> {
    fn flush(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    fn is_dirty(&self) -> bool {
        false
    }

    fn evict(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    fn cached_bytes(&self) -> usize {
        0
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}
