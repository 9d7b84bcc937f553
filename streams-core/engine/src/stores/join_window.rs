//! The window store for one side of a stream–stream join. Records are stored by key and time. A sequence number
//! separates records with the same time; it continues from the largest stored one, so a restart overwrites no rows.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use streams_state::{Direction, StateError, StoreKind, WindowIter};

use super::bytes::ByteRows;
use super::key_check::{self, KeyCheck};
use super::layout::first_window_keys;
use super::managed::{ManagedStore, StoreBuilder};
use super::own_writes::OwnWrites;
use super::recent_rows::{RecentRow, RecentRows};
use crate::Record;
use crate::codec::WindowKey;
use crate::error::ProcessResult;
use crate::metrics::meters::{OpenIterator, StoreOp};
use crate::processor::{OperatorTime, ReadAhead, RowBytes, TaskContext, operator};
use crate::serde::SharedSerde;

/// The retention and late-record policy of a join window store.
#[derive(Clone, Copy, Debug)]
pub struct JoinWindowOptions {
    /// How long a row stays visible after its timestamp, in ms of the store's stream time (inclusive).
    pub retention_ms: i64,
    /// Whether a late row is dropped as soon as it would be invisible (like Java's in-memory stores), rather than when
    /// its time bucket expires (like Java's RocksDB stores).
    pub exact: bool,
}

/// A copy of a stored row.
#[derive(Clone)]
struct CachedRow {
    time_ms: i64,
    sequence: u32,
    value: Rc<[u8]>,
}

impl RecentRow for CachedRow {
    fn order(&self) -> (i64, i64) {
        (self.time_ms, self.sequence.into())
    }

    fn bytes(&self) -> usize {
        /// The reference counts, the allocator's overhead and the spare capacity of the key's list.
        const OVERHEAD_BYTES: usize = 48;
        size_of::<Self>() + OVERHEAD_BYTES + self.value.len()
    }
}

/// The records of one side of a join in one task. The store is write-through. It also keeps the rows written since
/// it was opened in memory, as long as they fit in the cache budget.
///
/// Its clock is the highest timestamp written to it. A row is visible until the clock is more than the retention ahead.
/// (Java hides it one millisecond earlier, when a match can still arrive.) Java counterpart: the window store of
/// `StreamJoinedStoreFactory`, retaining duplicates.
pub struct JoinWindowStore<K, V> {
    rows: ByteRows,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    options: JoinWindowOptions,
    clock: Cell<Option<OperatorTime>>,
    bucket_ms: Cell<i64>,
    recent: RefCell<RecentRows<CachedRow>>,
    /// The latest time that a row could have when the store was opened. Later rows are numbered without gaps.
    opened_until_ms: Cell<i64>,
    own_writes: OwnWrites,
    keys: KeyCheck,
}

impl<K: 'static, V: 'static> JoinWindowStore<K, V> {
    /// Creates the store for a task.
    pub fn new(base: StoreBuilder, key: SharedSerde<K>, value: SharedSerde<V>, options: JoinWindowOptions) -> Self {
        JoinWindowStore {
            own_writes: OwnWrites::new(base.id),
            rows: ByteRows::new(base),
            key,
            value,
            options,
            clock: Cell::new(None),
            bucket_ms: Cell::new(1),
            recent: RefCell::default(),
            opened_until_ms: Cell::new(i64::MAX),
            keys: KeyCheck::of::<K>(),
        }
    }

    /// Initializes the store's clock, which is committed under `key` in the offset metadata. Every node that uses the
    /// store must call this before its first record.
    pub fn start(&self, cx: &mut TaskContext, key: &str) {
        self.clock.set(Some(operator::operator_time(cx, key)));
        let width = cx.state_ref().specs().find_map(|(id, spec)| match spec.kind {
            StoreKind::Window {
                segment_interval_ms, ..
            } if id == self.rows.base.id => Some(segment_interval_ms),
            _ => None,
        });
        self.bucket_ms.set(width.unwrap_or(1).max(1));
    }

    /// Returns the highest timestamp written to the store (ms since the Unix epoch), or -1 if there is none.
    #[must_use]
    pub fn observed_ms(&self, cx: &TaskContext) -> i64 {
        self.clock.get().map_or(-1, |clock| operator::observed(cx, clock))
    }

    /// Returns `true` if a row with this timestamp would be visible now.
    #[must_use]
    pub fn sees(&self, cx: &TaskContext, timestamp_ms: i64) -> bool {
        timestamp_ms >= self.seen_from_ms(cx)
    }

    fn seen_from_ms(&self, cx: &TaskContext) -> i64 {
        self.observed_ms(cx).saturating_sub(self.options.retention_ms)
    }

    /// Advances the store's clock to a record's timestamp.
    pub fn observe(&self, cx: &mut TaskContext, timestamp_ms: i64) {
        if let Some(clock) = self.clock.get() {
            operator::observe(cx, clock, timestamp_ms);
        }
    }

    /// Returns the store's name.
    #[must_use]
    pub fn name(&self) -> &Arc<str> {
        &self.rows.base.name
    }

    /// Serializes a row for a dead letter.
    pub fn row_bytes(&self, key: &K, value: &V) -> Option<RowBytes> {
        RowBytes::of(&self.rows.base.topic, &*self.key, key, &*self.value, Some(value))
    }

    /// Adds a record, unless its key or value is null or it is [too late](Self::is_too_late). The join reports those.
    ///
    /// # Errors
    /// Fails if the record cannot be written.
    pub fn put(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let Some(key) = self
            .rows
            .base
            .encode_checked_key(cx, &self.keys, &self.key, record.key)?
        else {
            return Ok(());
        };
        if self.keys.is_sampled() {
            self.rows.base.check_plain_keys(cx, &self.key, Ok(vec![key.clone()]))?;
        }
        let Some(value) = self.rows.encode(cx, "value", &*self.value, record.value)? else {
            return Ok(());
        };
        self.observe(cx, record.timestamp_ms);
        if self.is_too_late(cx, record.timestamp_ms) {
            return Ok(());
        }
        let started = self.rows.base.meter.start();
        let written = self.write(cx, &key, record.timestamp_ms, &value);
        self.rows.base.meter.done(StoreOp::Put, started);
        let Some(sequence) = self.rows.state(cx, written)? else {
            return Ok(());
        };
        let row = WindowKey {
            key: &key,
            start_ms: record.timestamp_ms,
            sequence,
        };
        self.rows.log(
            cx,
            &row.to_changelog_key(),
            Some(&value),
            record.timestamp_ms,
            record.headers,
        )
    }

    /// Stores a row and returns its sequence number.
    fn write(&self, cx: &mut TaskContext, key: &[u8], time_ms: i64, value: &[u8]) -> Result<Option<u32>, StateError> {
        let next_after = |rows: &[CachedRow]| rows.last().map_or(1, |row| row.sequence + 1);
        let (id, sequence) = (
            self.rows.base.id,
            self.find_recent(cx, key, time_ms, time_ms, next_after),
        );
        let sequence = match sequence {
            Some(sequence) => sequence,
            None if time_ms > self.opened_until_ms.get() && self.own_writes.are_all(cx) => {
                cx.state().next_window_sequence(id, key, time_ms)?
            }
            None => {
                let put = |cx: &mut TaskContext| cx.state().window_put(id, key, time_ms, Some(value));
                return self.own_writes.run(cx, put);
            }
        };
        let row = WindowKey {
            key,
            start_ms: time_ms,
            sequence,
        };
        self.own_writes
            .run(cx, |cx| cx.state().window_put_numbered(id, &row, value))?;
        let row = CachedRow {
            time_ms,
            sequence,
            value: value.into(),
        };
        self.change_recent(|recent| recent.insert(key, row));
        Ok(Some(sequence))
    }

    /// Passes a key's rows from `from_ms` to `to_ms` (inclusive) to `read`, if all of them are in memory.
    fn find_recent<R>(
        &self,
        cx: &TaskContext,
        key: &[u8],
        from_ms: i64,
        to_ms: i64,
        read: impl FnOnce(&[CachedRow]) -> R,
    ) -> Option<R> {
        let recent = self.recent.borrow();
        let rows = recent.find(key, from_ms, to_ms);
        rows.filter(|_| self.own_writes.are_all(cx)).map(read)
    }

    /// Changes the rows in memory, and charges the difference in their size to the thread's budget.
    fn change_recent(&self, change: impl FnOnce(&mut RecentRows<CachedRow>)) {
        let mut recent = self.recent.borrow_mut();
        let before = recent.bytes();
        change(&mut recent);
        self.rows.base.budget.charge(before, recent.bytes());
    }

    /// Returns whether the store rejects a row with this timestamp.
    #[must_use]
    pub fn is_too_late(&self, cx: &TaskContext, timestamp_ms: i64) -> bool {
        let seen_from = self.seen_from_ms(cx);
        let width = self.bucket_ms.get();
        match self.options.exact {
            true => timestamp_ms < seen_from,
            false => timestamp_ms / width < seen_from / width,
        }
    }

    /// Requests the rows that [`fetch`](Self::fetch) will return.
    pub fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K, from_ms: i64, to_ms: i64) {
        let from_ms = from_ms.max(self.seen_from_ms(rows.cx));
        if let Some(key) = self.rows.base.key_ahead(&self.key, key)
            && self.find_recent(rows.cx, &key, from_ms, to_ms, |_| ()).is_none()
        {
            let to_ms = to_ms.min(self.recent.borrow().latest_ms());
            rows.requests().rows_of_key(self.rows.base.id, &key, from_ms..=to_ms);
        }
    }

    /// Returns a snapshot of a key's rows from `from_ms` to `to_ms` (inclusive), ordered by time, then arrival. A null
    /// key has no rows.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn fetch(&self, cx: &mut TaskContext, key: &K, from_ms: i64, to_ms: i64) -> ProcessResult<JoinRows<'_, V>> {
        let mut rows = JoinRows {
            rows: Matches::Cached(Vec::new().into_iter()),
            store: &self.rows,
            value: &self.value,
            _open: OpenIterator::new(&self.rows.base.meter),
        };
        let from_ms = from_ms.max(self.seen_from_ms(cx)).max(0);
        let Some(key) = self.rows.encode(cx, "key", &*self.key, key)? else {
            return Ok(rows);
        };
        let to_ms = match self.own_writes.are_all(cx) {
            true => to_ms.min(self.recent.borrow().latest_ms()),
            false => to_ms,
        };
        if from_ms > to_ms {
            return Ok(rows);
        }
        let started = self.rows.base.meter.start();
        let found = match self.find_recent(cx, &key, from_ms, to_ms, <[_]>::to_vec) {
            Some(cached) => Ok(Matches::Cached(cached.into_iter())),
            None => cx
                .state()
                .window_fetch_key(self.rows.base.id, &key, from_ms, to_ms, Direction::Forward)
                .map(Matches::Stored),
        };
        self.rows.base.meter.done(StoreOp::Fetch, started);
        rows.rows = self.rows.state(cx, found)?;
        Ok(rows)
    }
}

impl<K: 'static, V: 'static> ManagedStore for JoinWindowStore<K, V> {
    fn open(&self, cx: &mut TaskContext) {
        self.own_writes.open(cx);
        let (id, state) = (self.rows.base.id, cx.state());
        let retains_duplicates = state.specs().any(|(of, spec)| {
            of == id && matches!(spec.kind, StoreKind::Window { retain_duplicates, .. } if retain_duplicates)
        });
        // If this fails, every lookup reads the storage and reports the error.
        if retains_duplicates && let Ok(latest_ms) = state.latest_window_ms(id) {
            self.opened_until_ms.set(latest_ms);
            if self.rows.base.budget.max_bytes() > 0 {
                self.change_recent(|recent| *recent = RecentRows::after(latest_ms));
            }
        }
    }

    fn check_stored_keys(&self, cx: &mut TaskContext) -> ProcessResult {
        let keys = first_window_keys(&mut cx.state, self.rows.base.id, key_check::SAMPLE, |key, _| {
            key.to_vec()
        });
        self.rows.base.check_plain_keys(cx, &self.key, keys)
    }

    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        let live_from_ms = cx.outlived(|cx| self.seen_from_ms(cx));
        if live_from_ms <= 0 {
            return Ok(());
        }
        let expired = self
            .own_writes
            .run(cx, |cx| cx.state().expire_windows(self.rows.base.id, live_from_ms));
        if self.rows.state(cx, expired)? > 0 {
            self.change_recent(|recent| recent.keep_from(live_from_ms));
        }
        Ok(())
    }

    fn evict(&self, _cx: &mut TaskContext) -> ProcessResult {
        self.trim(0);
        Ok(())
    }

    fn trim(&self, bytes: usize) {
        if self.cached_bytes() > bytes {
            self.change_recent(RecentRows::clear);
        }
    }

    fn cached_bytes(&self) -> usize {
        self.recent.borrow().bytes()
    }

    fn needed_from(&self, cx: &TaskContext) -> Option<i64> {
        Some(self.seen_from_ms(cx))
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}

impl<K, V> Drop for JoinWindowStore<K, V> {
    fn drop(&mut self) {
        self.rows.base.budget.charge(self.recent.get_mut().bytes(), 0);
    }
}

enum Matches {
    Cached(std::vec::IntoIter<CachedRow>),
    Stored(WindowIter),
}

/// A cursor over the rows of one key.
pub struct JoinRows<'s, V> {
    rows: Matches,
    store: &'s ByteRows,
    value: &'s SharedSerde<V>,
    _open: OpenIterator,
}

impl<V: 'static> JoinRows<'_, V> {
    /// Returns the next row's timestamp (ms since the Unix epoch) and value.
    ///
    /// # Errors
    /// Fails if it cannot be read.
    pub fn next(&mut self, cx: &TaskContext) -> ProcessResult<Option<(i64, V)>> {
        let decode = |time_ms, value: &[u8]| Ok((time_ms, self.store.decode(cx, &**self.value, value)?));
        let row = match &mut self.rows {
            Matches::Cached(rows) => rows.next().map(|row| decode(row.time_ms, &row.value)),
            Matches::Stored(rows) => {
                let row = self.store.state(cx, rows.next_row())?;
                row.map(|(key, value)| decode(key.start_ms, value))
            }
        };
        row.transpose()
    }
}
