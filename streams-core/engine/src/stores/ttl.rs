//! A typed store whose rows expire individually, with a tombstone in the changelog. Not in Java.

mod packs;

use crate::processor::GuardedSerde;
use std::any::Any;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

use streams_state::{Direction, Expiring, ExpiringRows, StateError, StoreView};

use super::decode::{read_stored_value, unreadable};
use super::key_check::{self, KeyCheck};
use super::key_range::{KeyBounds, RangePlan, Scan, Selected};
use super::managed::{ManagedStore, StoreBuilder, ValueAndTimestamp};
use crate::codec::row_pack::{PackedRow, RowPack};
use crate::error::{Error, ProcessResult};
use crate::fetch::FetchedRecord;
use crate::metrics::meters::{OpenIterator, StoreOp};
use crate::processor::{ReadAhead, TaskContext};
use crate::serde::SharedSerde;
use crate::{Headers, Record};

/// The changelog header with a row's expiry time: eight bytes, big-endian, in milliseconds since the Unix epoch.
/// Releases before 0.2.0 omitted it for a row with the store's default TTL.
pub const DIES_AT_HEADER: &str = crate::codec::row_pack::EXPIRY_HEADER;

/// A commit removes at most this many expired rows more than it writes. The others wait, invisible, for the next one.
const EXTRA_REMOVALS: usize = 10_000;
/// The expiry index is read at least once in this much stream time, which finds the rows of raw writes.
const CHECK_EVERY_MS: i64 = 60_000;

/// Returns the expiry time of a changelog record's row, if the record specifies one.
pub(crate) fn dies_at(record: &FetchedRecord<'_>) -> Option<i64> {
    let mut headers = record.headers.clone();
    let (_, value) = headers.find(|(name, _)| *name == DIES_AT_HEADER)?;
    Some(i64::from_be_bytes(value?.try_into().ok()?))
}

/// A key-value store with a time to live (TTL). An expired row is invisible, and the next commit removes it with a
/// changelog tombstone. Expiry follows the task's stream time, so nothing expires without new records or timers.
pub struct TtlStore<K, V> {
    key: SharedSerde<K>,
    keys: KeyCheck,
    value: SharedSerde<V>,
    base: StoreBuilder,
    ttl_ms: i64,
    buffer: RefCell<Vec<u8>>,
    /// No row expires before this time. The store is recreated after an abort.
    earliest_ms: Cell<i64>,
    /// When the expiry index is read next.
    due_ms: Cell<i64>,
    /// The number of rows written since the last flush.
    written: Cell<usize>,
    /// The last key that had no row, not even an expired one, and the state's write count at that time.
    absent: Cell<Option<(Vec<u8>, u64)>>,
    /// The packed rows that are not logged yet.
    open_pack: RefCell<RowPack>,
    /// No pack expires before this time.
    earliest_pack_ms: Cell<i64>,
}

impl<K: 'static, V: 'static> TtlStore<K, V> {
    /// Returns the store's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.base.name
    }

    /// Requests a row that a record will read or write. See
    /// [`Processor::read_ahead`](crate::processor::Processor::read_ahead).
    pub fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        if let Some(key) = self.base.key_ahead(&self.key, key) {
            rows.requests().row(self.base.id, &key);
        }
    }

    /// Writes a row that expires one default TTL after the record's event time or, in log-time order, its log time. `None`
    /// deletes it. Returns `false` and does nothing if the key is null.
    ///
    /// # Errors
    /// Fails if the row cannot be read or written.
    pub fn put<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        value: Option<&V>,
        record: Record<'_, KR, VR>,
    ) -> ProcessResult<bool> {
        let dies_at_ms = (cx.log_time_ms().unwrap_or(record.timestamp_ms)).saturating_add(self.ttl_ms);
        self.put_until(cx, key, value, dies_at_ms, record)
    }

    /// Like [`put`](Self::put), but the row expires at `dies_at_ms` (ms since the Unix epoch; `i64::MAX` is never).
    ///
    /// # Errors
    /// Fails if the row cannot be read or written.
    pub fn put_until<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        value: Option<&V>,
        dies_at_ms: i64,
        record: Record<'_, KR, VR>,
    ) -> ProcessResult<bool> {
        self.put_row(cx, (key, value), (record.timestamp_ms, dies_at_ms), false)
    }

    fn put_row(
        &self,
        cx: &mut TaskContext,
        (key, value): (&K, Option<&V>),
        (timestamp_ms, dies_at_ms): (i64, i64),
        may_pack: bool,
    ) -> ProcessResult<bool> {
        let meter = &self.base.meter;
        let started = meter.start();
        let Some(key) = self.base.encode_checked_key(cx, &self.keys, &self.key, key)? else {
            return Ok(false);
        };
        let mut row = self.buffer.take();
        row.clear();
        row.extend_from_slice(&timestamp_ms.to_be_bytes());
        let present = match value {
            Some(value) => self
                .value
                .serialize_guarded(&self.base.topic, value, &mut row)
                .map_err(|source| self.base.unwritable(cx, "value", source))?,
            None => false,
        };
        let writes = cx.state.write_count(self.base.id);
        let is_new = self
            .absent
            .take()
            .is_some_and(|(absent, then)| then == writes && absent == key);
        let (stored, plain) = (present.then_some(&row[..]), row.get(8..).filter(|_| present));
        if let Some(value) = plain.filter(|_| is_new && may_pack) {
            self.with_rows(cx, |rows| rows.insert_packed(&key, &row, dies_at_ms))?;
            self.pack(
                cx,
                PackedRow {
                    key: &key,
                    value,
                    timestamp_ms,
                    expires_ms: dies_at_ms,
                },
            )?;
        } else {
            // The open pack may have an earlier version of the row.
            self.close_pack(cx)?;
            self.with_rows(cx, |rows| match is_new {
                true => rows.insert(&key, stored, dies_at_ms),
                false => rows.put(&key, stored, dies_at_ms),
            })?;
            if present {
                self.earliest_ms.set(self.earliest_ms.get().min(dies_at_ms));
                self.due_ms.set(self.due_ms.get().min(dies_at_ms));
                self.written.set(self.written.get() + 1);
            }
            self.log(cx, &key, plain, (timestamp_ms, dies_at_ms))?;
        }
        *self.buffer.borrow_mut() = row;
        meter.done(StoreOp::Put, started);
        Ok(true)
    }

    fn with_rows<R>(
        &self,
        cx: &mut TaskContext,
        work: impl FnOnce(&mut Expiring<StoreView<'_>>) -> Result<R, StateError>,
    ) -> ProcessResult<R> {
        let task = cx.task();
        let done = cx.state().expiring(self.base.id).and_then(|mut rows| work(&mut rows));
        done.map_err(|source| Error::state(task, source))
    }

    /// Writes the bare value to the changelog. The expiry time is always included, because a later deploy can have
    /// another TTL.
    fn log(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&[u8]>,
        (timestamp_ms, dies_at_ms): (i64, i64),
    ) -> ProcessResult {
        let Some(changelog) = &self.base.changelog else {
            return Ok(());
        };
        let mut headers = Headers::default();
        if value.is_some() {
            headers.add(DIES_AT_HEADER, Some(&dies_at_ms.to_be_bytes()));
        }
        changelog.log(cx, key, value, timestamp_ms, &headers)
    }

    /// Returns a row with its event time, or `None` if it is absent or expired, or the key is null.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn get(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        let meter = &self.base.meter;
        let started = meter.start();
        let Some(key) = self.base.encode_key(cx, &self.key, key)? else {
            return Ok(None);
        };
        let (task, id, now_ms) = (cx.task(), self.base.id, cx.stream_time_ms());
        let (mut row, mut is_absent) = (None, false);
        self.with_rows(cx, |rows| {
            rows.get(&key, &mut |found| {
                is_absent = found.is_none();
                let living = found.filter(|(_, dies_at_ms)| *dies_at_ms > now_ms);
                row = living.map(|(row, _)| decode(&self.value, &self.base.topic, row));
            })
        })?;
        self.absent.set(is_absent.then(|| (key, cx.state.write_count(id))));
        meter.done(StoreOp::Get, started);
        row.transpose()
            .map_err(|source| unreadable(task, &self.base.name, &source))
    }

    /// Returns a snapshot of the unexpired rows in a range of keys.
    pub(super) fn select(&self, cx: &mut TaskContext, bounds: &KeyBounds<'_, K>) -> ProcessResult<TtlIter<K, V>> {
        let plan = bounds.plan(&self.key, &self.base.topic);
        let plan = plan.map_err(|source| self.base.unwritable(cx, "key", source))?;
        self.run(cx, plan)
    }

    pub(super) fn run(&self, cx: &mut TaskContext, plan: RangePlan) -> ProcessResult<TtlIter<K, V>> {
        let task = cx.task();
        let open = |scan: &Scan| {
            let (from, to) = (scan.from.as_deref(), scan.to.as_deref());
            self.with_rows(cx, |rows| rows.range(from, to, scan.direction))
        };
        let rows = plan.rows(open, key_of, |source| unreadable(task, &self.base.name, &source))?;
        Ok(TtlIter {
            rows,
            now_ms: cx.stream_time_ms(),
            key: self.key.clone(),
            value: self.value.clone(),
            topic: self.base.topic.clone(),
            store: self.base.name.clone(),
            task: cx.task(),
            _open: OpenIterator::new(&self.base.meter),
        })
    }
}

/// Returns the key of a row of [`ExpiringRows`].
fn key_of(row: &(Box<[u8]>, Box<[u8]>, i64)) -> &[u8] {
    &row.0
}

/// Creates a store for a task, with a default TTL of `ttl_ms` in event time. `base` must refer to an expiring
/// store.
pub fn new_ttl_store<K: 'static, V: 'static>(
    base: StoreBuilder,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    ttl_ms: i64,
) -> TtlStore<K, V> {
    TtlStore {
        key,
        keys: KeyCheck::of::<K>(),
        value,
        base,
        ttl_ms,
        buffer: RefCell::default(),
        earliest_ms: Cell::new(0),
        due_ms: Cell::new(0),
        written: Cell::new(0),
        absent: Cell::new(None),
        open_pack: RefCell::default(),
        earliest_pack_ms: Cell::new(0),
    }
}

/// Returns how long after its timestamp the first row expires, which reveals the TTL of the release that wrote it.
///
/// # Errors
/// Fails if rows cannot be read.
pub fn first_lifetime_ms<K: 'static, V: 'static>(
    store: &TtlStore<K, V>,
    cx: &mut TaskContext,
) -> ProcessResult<Option<i64>> {
    let first = store.all(cx)?.rows.next().transpose();
    let first = first.map_err(|source| Error::state(cx.task(), source))?;
    Ok(first.and_then(|(_, row, dies_at_ms)| dies_at_ms.checked_sub(i64::from_be_bytes(*row.first_chunk()?))))
}

/// Like [`put_until`](TtlStore::put_until), but cheaper for a key that [`get`](TtlStore::get) has just not found: the row shares its
/// changelog record and its tombstone with others. Such a row must not be deleted, because a restore could bring it back
/// until it expires. No key of the store may be 8 bytes longer than another.
pub fn put_packed<K: 'static, V: 'static>(
    store: &TtlStore<K, V>,
    cx: &mut TaskContext,
    key: &K,
    value: &V,
    times_ms: (i64, i64),
) -> ProcessResult<bool> {
    store.put_row(cx, (key, Some(value)), times_ms, store.base.changelog.is_some())
}

impl<K: 'static, V: 'static> ManagedStore for TtlStore<K, V> {
    fn check_stored_keys(&self, cx: &mut TaskContext) -> ProcessResult {
        let rows = cx.state().expiring(self.base.id);
        let rows = rows.and_then(|mut rows| rows.range(None, None, Direction::Forward));
        let keys = rows.and_then(|rows| rows.take(key_check::SAMPLE).map(|row| Ok(row?.0.to_vec())).collect());
        self.base.check_plain_keys(cx, &self.key, keys)
    }

    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        let (task, now_ms) = (cx.task(), cx.outlived(TaskContext::stream_time_ms));
        self.close_pack(cx)?;
        self.expire_packs(cx, now_ms)?;
        let mut removals = EXTRA_REMOVALS + self.written.take();
        if now_ms < self.due_ms.get() {
            return Ok(());
        }
        let until_ms = now_ms.saturating_add(CHECK_EVERY_MS);
        let mut keys = self.with_rows(cx, |rows| rows.expired_between(self.earliest_ms.get(), until_ms))?;
        self.due_ms.set(until_ms);
        while let Some(key) = keys.next() {
            let key = key.map_err(|source| Error::state(task, source))?;
            if keys.reached_ms() > now_ms || removals == 0 {
                self.due_ms.set(keys.reached_ms());
                break;
            }
            removals -= 1;
            self.with_rows(cx, |rows| rows.remove_expired(&key, keys.reached_ms()))?;
            self.log(cx, &key, None, (now_ms, 0))?;
        }
        self.earliest_ms.set(keys.reached_ms().min(now_ms));
        Ok(())
    }

    fn is_dirty(&self) -> bool {
        !self.open_pack.borrow().value().is_empty()
    }

    fn evict(&self, _: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    fn cached_bytes(&self) -> usize {
        0
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}

/// An iterator over the unexpired rows of a [`TtlStore`], as of the moment it was created.
pub struct TtlIter<K, V> {
    rows: Selected<ExpiringRows>,
    now_ms: i64,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    topic: std::sync::Arc<str>,
    store: std::sync::Arc<str>,
    task: crate::TaskId,
    _open: OpenIterator,
}

impl<K: 'static, V: 'static> Iterator for TtlIter<K, V> {
    type Item = ProcessResult<(K, ValueAndTimestamp<V>)>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let (key, row, dies_at_ms) = match self.rows.next()? {
                Ok(row) => row,
                Err(source) => return Some(Err(Error::state(self.task, source))),
            };
            if dies_at_ms <= self.now_ms {
                continue;
            }
            let key = self.key.deserialize_guarded(&self.topic, Some(&key));
            let row = key.and_then(|key| Ok((key, decode(&self.value, &self.topic, &row)?)));
            return Some(row.map_err(|source| unreadable(self.task, &self.store, &source)));
        }
    }
}

/// Decodes `time8 ++ value`, as in a timestamped store.
fn decode<V: 'static>(
    serde: &SharedSerde<V>,
    topic: &str,
    row: &[u8],
) -> Result<ValueAndTimestamp<V>, crate::SerdeError> {
    read_stored_value(&**serde, topic, true, -1, row)
}
