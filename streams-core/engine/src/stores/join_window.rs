//! The window store for one side of a stream–stream join. Records are stored by key and time. A sequence number
//! separates records with the same time; it continues from the largest stored one, so a restart overwrites no rows.

use std::any::Any;
use std::cell::Cell;
use std::rc::Rc;

use streams_state::{Direction, StoreKind, WindowIter};

use super::bytes::ByteRows;
use super::key_check;
use super::layout::first_window_keys;
use super::managed::{ManagedStore, StoreBuilder};
use crate::Record;
use crate::codec::WindowKey;
use crate::error::ProcessResult;
use crate::metrics::meters::{OpenIterator, StoreOp};
use crate::processor::{DropReason, OperatorTime, TaskContext};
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

/// The records of one side of a join in one task. The store is write-through and never cached.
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
    /// Every later row was written by this instance, which numbers the rows of a key and time from 1. Java does not.
    own_after_ms: Cell<i64>,
    sampler: key_check::Sampler,
}

impl<K: 'static, V: 'static> JoinWindowStore<K, V> {
    /// Creates the store for a task.
    pub fn new(base: StoreBuilder, key: SharedSerde<K>, value: SharedSerde<V>, options: JoinWindowOptions) -> Self {
        JoinWindowStore {
            rows: ByteRows::new(base),
            key,
            value,
            options,
            clock: Cell::new(None),
            bucket_ms: Cell::new(1),
            own_after_ms: Cell::new(i64::MAX),
            sampler: key_check::Sampler::default(),
        }
    }

    /// Initializes the store's clock, which is committed under `key` in the offset metadata. Every node that uses the
    /// store must call this before its first record.
    pub fn start(&self, cx: &mut TaskContext, key: &str) {
        self.clock.set(Some(cx.operator_time(key)));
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
        self.clock.get().map_or(-1, |clock| cx.observed(clock))
    }

    /// Returns `true` if a row with this timestamp would be visible now.
    #[must_use]
    pub fn sees(&self, cx: &TaskContext, timestamp_ms: i64) -> bool {
        timestamp_ms >= self.seen_from_ms(cx)
    }

    fn seen_from_ms(&self, cx: &TaskContext) -> i64 {
        self.observed_ms(cx).saturating_sub(self.options.retention_ms)
    }

    /// Adds a record. A null key or value is not stored; a row that is too late for the store is dropped and counted.
    ///
    /// # Errors
    /// Fails if the record cannot be written.
    pub fn put(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let Some(key) = self.rows.encode(cx, "key", &*self.key, record.key)? else {
            return Ok(());
        };
        if self.sampler.is_due() {
            self.rows.base.check_plain_keys(cx, &self.key, Ok(vec![key.clone()]))?;
        }
        let Some(value) = self.rows.encode(cx, "value", &*self.value, record.value)? else {
            return Ok(());
        };
        if let Some(clock) = self.clock.get() {
            cx.observe(clock, record.timestamp_ms);
        }
        if self.is_too_late(cx, record.timestamp_ms) {
            cx.drop_record(DropReason::Expired);
            return Ok(());
        }
        let started = self.rows.base.meter.start();
        let (id, time_ms) = (self.rows.base.id, record.timestamp_ms);
        let written = match time_ms > self.own_after_ms.get() {
            true => cx.state().window_append(id, &key, time_ms, &value),
            false => cx.state().window_put(id, &key, time_ms, Some(&value)),
        };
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

    fn is_too_late(&self, cx: &TaskContext, timestamp_ms: i64) -> bool {
        let seen_from = self.seen_from_ms(cx);
        let width = self.bucket_ms.get();
        match self.options.exact {
            true => timestamp_ms < seen_from,
            false => timestamp_ms / width < seen_from / width,
        }
    }

    /// Returns a snapshot of a key's rows from `from_ms` to `to_ms` (inclusive), ordered by time, then arrival. A null
    /// key has no rows.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn fetch(&self, cx: &mut TaskContext, key: &K, from_ms: i64, to_ms: i64) -> ProcessResult<JoinRows<'_, V>> {
        let mut rows = JoinRows {
            rows: None,
            store: &self.rows,
            value: &self.value,
            _open: OpenIterator::new(&self.rows.base.meter),
        };
        let from_ms = from_ms.max(self.seen_from_ms(cx)).max(0);
        let Some(key) = self.rows.encode(cx, "key", &*self.key, key)? else {
            return Ok(rows);
        };
        if from_ms > to_ms {
            return Ok(rows);
        }
        let started = self.rows.base.meter.start();
        let found = cx
            .state()
            .window_fetch_key(self.rows.base.id, &key, from_ms, to_ms, Direction::Forward);
        self.rows.base.meter.done(StoreOp::Fetch, started);
        rows.rows = Some(self.rows.state(cx, found)?);
        Ok(rows)
    }
}

impl<K: 'static, V: 'static> ManagedStore for JoinWindowStore<K, V> {
    fn open(&self, cx: &mut TaskContext) {
        let latest_ms = cx.state().latest_window_ms(self.rows.base.id);
        self.own_after_ms.set(latest_ms.unwrap_or(i64::MAX));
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
        let expired = cx.state().expire_windows(self.rows.base.id, live_from_ms);
        self.rows.state(cx, expired).map(|_| ())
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

    fn needed_from(&self, cx: &TaskContext) -> Option<i64> {
        Some(self.seen_from_ms(cx))
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}

/// A cursor over the rows of one key.
pub struct JoinRows<'s, V> {
    rows: Option<WindowIter>,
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
        let Some(rows) = &mut self.rows else { return Ok(None) };
        let row = rows.next_row();
        match self.store.state(cx, row)? {
            Some((key, value)) => Ok(Some((key.start_ms, self.store.decode(cx, &**self.value, value)?))),
            None => Ok(None),
        }
    }
}
