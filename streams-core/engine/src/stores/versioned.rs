//! A typed versioned store: each key's values with their validity intervals (KIP-889). As in Java, no write is cached.

pub(crate) mod late;
mod latest;

use crate::processor::GuardedSerde;
use crate::processor::dropped::loss::Loss;
use crate::processor::dropped::released::RowBytes;
use std::any::Any;
use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use streams_state::{Direction, Version, VersionPut, VersionRow};

use self::late::{LATE_VERSIONS, LookupTimes};
use super::cache::Cache;
use super::decode::unreadable;
use super::key_check::KeyCheck;
use super::managed::{ManagedStore, StoreBuilder, ValueAndTimestamp};
use super::own_writes::OwnWrites;
use super::read::StoredBytes;
use super::typed::Update;
use crate::error::{Error, ProcessResult};
use crate::fetch::FetchedRecord;
use crate::metrics::meters::StoreOp;
use crate::murmur3::hash128;
use crate::processor::{Downstream, DropReason, ReadAhead, TaskContext};
use crate::serde::{SerdeError, SharedSerde};
use crate::{Change, Headers, Record};

/// The header of a changelog record that a repair has written again, later than the store accepted it. A
/// versioned store also adds it to a version that arrives out of order. A restore accepts both, whatever its history.
pub(crate) const REPAIRED_HEADER: &str = "__streams.repaired";

/// The header of a changelog record whose version begins after the record's timestamp: eight bytes, big-endian, in milliseconds.
const VALID_FROM_HEADER: &str = "valid-from";

pub(crate) fn valid_from(record: &FetchedRecord<'_>) -> Option<i64> {
    let (_, value) = record.headers.clone().find(|(name, _)| *name == VALID_FROM_HEADER)?;
    Some(i64::from_be_bytes(value?.try_into().ok()?))
}

/// A version of a key's value. Times are event time, milliseconds since the Unix epoch. Java: `VersionedRecord`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionedValue<V> {
    /// The value.
    pub value: V,
    /// The start of its validity (inclusive).
    pub from_ms: i64,
    /// The end of its validity (exclusive); `None` for the latest version.
    pub to_ms: Option<i64>,
}

/// A versioned store in one task. Java: `VersionedKeyValueStore`.
pub struct VersionedStore<K, V> {
    key: SharedSerde<K>,
    keys: KeyCheck,
    value: SharedSerde<V>,
    base: StoreBuilder,
    send_old: Cell<bool>,
    value_buffer: RefCell<Vec<u8>>,
    /// The latest versions that joins have read.
    cache: RefCell<Cache<V>>,
    own_writes: OwnWrites,
    /// Weak, because the nodes downstream of a listener may use this store.
    on_expired: RefCell<Vec<Weak<dyn Downstream<K, Option<V>>>>>,
    /// Whether a stream of the topology receives the updates that are older than the history.
    has_late_stream: Cell<bool>,
    /// Set once the store is open.
    lookups: Cell<Option<LookupTimes>>,
    on_late: RefCell<Vec<Weak<dyn Downstream<K, Option<V>>>>>,
}

impl<K: 'static, V: 'static> VersionedStore<K, V> {
    /// Returns the store's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.base.name
    }

    /// Requests a key's latest version, which a record will read or replace. See
    /// [`Processor::read_ahead`](crate::processor::Processor::read_ahead).
    pub fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        if let Some(key) = self.base.key_ahead(&self.key, key) {
            rows.requests().row(self.base.id, &key);
        }
    }

    /// Sets whether changes include the previous latest value.
    pub(crate) fn set_send_old(&self, send_old: bool) {
        self.send_old.set(send_old);
    }

    /// Adds a version that is valid from `from_ms` until the next one. `None` is a tombstone. A version older than the
    /// store's history is rejected and counted as dropped. Does nothing for a null key.
    ///
    /// # Errors
    /// Fails if the version cannot be written.
    pub fn put_at(&self, cx: &mut TaskContext, key: &K, value: Option<&V>, from_ms: i64) -> ProcessResult<VersionPut> {
        match self.base.encode_checked_key(cx, &self.keys, &self.key, key)? {
            Some(key) => self.put_encoded(cx, &key, value, from_ms),
            None => Ok(VersionPut::Expired),
        }
    }

    /// Adds a version that is valid from the record's event time. Returns the change, or [`Update::Skipped`] if the
    /// version is older than the history.
    ///
    /// # Errors
    /// Fails if rows cannot be read or written.
    pub fn put<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        value: Option<V>,
        record: Record<'_, KR, VR>,
    ) -> ProcessResult<Update<V>> {
        let record = record.with_key(key).with_value(&());
        let Some(key) = self.base.encode_checked_key(cx, &self.keys, &self.key, key)? else {
            return Ok(Update::NullKey);
        };
        let old = match self.send_old.get() {
            true => self.latest(cx, &key)?.map(|old| old.value),
            false => None,
        };
        self.put_change(cx, &key, value, old, record)
    }

    /// Replaces the latest version with the result of `change`, like [`TypedStore::update`](super::TypedStore::update).
    /// A delete is never older than the version that it deletes.
    ///
    /// # Errors
    /// Fails if rows cannot be read or written, or `change` fails fatally.
    pub fn update<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let record = record.with_key(key).with_value(&());
        let Some(key) = self.base.encode_checked_key(cx, &self.keys, &self.key, key)? else {
            return Ok(Update::NullKey);
        };
        let mut old = None;
        let before = self.latest_and(cx, &key, self.send_old.get().then_some(&mut old))?;
        let before_ms = before.as_ref().map_or(record.timestamp_ms, |before| {
            before.timestamp_ms.max(record.timestamp_ms)
        });
        let Some(after) = change(cx, before)? else {
            return Ok(Update::Skipped);
        };
        let (value, from_ms) = match after {
            Some(after) => (Some(after.value), after.timestamp_ms),
            None => (None, before_ms),
        };
        self.put_change(cx, &key, value, old, record.with_timestamp(from_ms))
    }

    fn put_change(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<V>,
        old: Option<V>,
        record: Record<'_, K, ()>,
    ) -> ProcessResult<Update<V>> {
        let from_ms = record.timestamp_ms;
        let (_, valid_from_ms) = times_of_version(cx, from_ms);
        let is_late = self.is_late(cx, key, value.as_ref(), valid_from_ms)?;
        let put = self.put_encoded(cx, key, value.as_ref(), from_ms)?;
        if is_late {
            cx.count_problem(&LATE_VERSIONS, 1);
            for listener in self.on_late.borrow().iter().filter_map(Weak::upgrade) {
                listener.process(cx, record.with_value(&value).with_timestamp(valid_from_ms))?;
            }
        }
        let is_latest = match put {
            VersionPut::Expired => {
                for listener in self.on_expired.borrow().iter().filter_map(Weak::upgrade) {
                    listener.process(cx, record.with_value(&value))?;
                }
                return Ok(Update::Skipped);
            }
            VersionPut::Latest => true,
            VersionPut::Before(_) => false,
        };
        let change = Change {
            new: value,
            old,
            is_latest,
        };
        Ok(Update::Changed(change.into(), from_ms))
    }

    fn put_encoded(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&V>,
        from_ms: i64,
    ) -> ProcessResult<VersionPut> {
        let meter = &self.base.meter;
        let started = meter.start();
        self.forget_latest(key);
        let mut buffer = self.value_buffer.take();
        buffer.clear();
        let present = match value {
            Some(value) => self
                .value
                .serialize_guarded(&self.base.topic, value, &mut buffer)
                .map_err(|source| self.base.unwritable(cx, "value", source))?,
            None => false,
        };
        let bytes = present.then_some(buffer.as_slice());
        let (task, id) = (cx.task(), self.base.id);
        let (known_ms, from_ms) = times_of_version(cx, from_ms);
        // A version that is ahead of log time expires no others. Only the store's own changelog can tell a restore so.
        let log_time_ms = cx.log_time_ms().filter(|_| self.base.changelog.is_some());
        let known_ms = log_time_ms.map_or(known_ms, |time_ms| time_ms.min(known_ms));
        let mut headers = Headers::default();
        let put = self.own_writes.run(cx, |cx| {
            if known_ms >= from_ms {
                return cx.state().version_put(id, key, from_ms, bytes);
            }
            headers.add(VALID_FROM_HEADER, Some(&from_ms.to_be_bytes()));
            cx.state().versioned(id)?.put_scheduled(key, (known_ms, from_ms), bytes)
        });
        let put = put.map_err(|source| Error::state(task, source))?;
        if cx.advance_history(&self.base.name, known_ms) {
            // A restore with a shorter history would otherwise reject it, although it can be its key's latest version.
            headers.add(REPAIRED_HEADER, None);
        }
        if put == VersionPut::Expired {
            let row = |_: &str| {
                Some(RowBytes {
                    key: Some(key.to_vec()),
                    value: bytes.map(<[u8]>::to_vec),
                    window: None,
                })
            };
            let loss = Loss::new(&self.base.name, DropReason::Expired).or_serialized(&row);
            cx.lose_or_stop(loss.unless_kept(self.has_late_stream.get()));
        } else if let Some(changelog) = &self.base.changelog {
            changelog.log(cx, key, bytes, known_ms, &headers)?;
        }
        *self.value_buffer.borrow_mut() = buffer;
        meter.done(StoreOp::Put, started);
        Ok(put)
    }

    /// Passes the latest version's value and start time (ms since the Unix epoch) to `read`, or `None` if the key is
    /// absent or deleted.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn read<R>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        read: impl FnOnce(Option<(&V, i64)>) -> R,
    ) -> ProcessResult<R> {
        let Some(key) = self.base.encode_key(cx, &self.key, key)? else {
            return Ok(read(None));
        };
        let meter = &self.base.meter;
        let started = meter.start();
        let row = self.latest(cx, &key)?;
        meter.done(StoreOp::Get, started);
        Ok(read(row.as_ref().map(|row| (&row.value, row.timestamp_ms))))
    }

    /// Returns the state of the newest version's stored bytes.
    pub(super) fn stored_bytes(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<StoredBytes> {
        let (task, mut hash) = (cx.task(), None);
        if let Some(key) = self.base.encode_key(cx, &self.key, key)? {
            let mut read = |version: Option<Version<'_>>| hash = version.and_then(|version| version.value).map(hash128);
            let found = cx.state().version_get(self.base.id, &key, &mut read);
            found.map_err(|source| Error::state(task, source))?;
        }
        Ok(hash.map_or(StoredBytes::Absent, StoredBytes::Hash))
    }

    /// Returns the latest version, or `None` if the key is absent or deleted. Java: `get(key)`.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn get(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<Option<VersionedValue<V>>> {
        let Some(key) = self.base.encode_key(cx, &self.key, key)? else {
            return Ok(None);
        };
        let row = self.latest(cx, &key)?;
        Ok(row.map(|row| VersionedValue {
            value: row.value,
            from_ms: row.timestamp_ms,
            to_ms: None,
        }))
    }

    /// Returns the version valid at `as_of_ms` (ms since the Unix epoch), or `None` if the key was absent or deleted
    /// then. For a time before the store's history, only the latest version can be found, if it was already valid.
    /// Java: `get(key, asOfTimestamp)`.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn get_as_of(&self, cx: &mut TaskContext, key: &K, as_of_ms: i64) -> ProcessResult<Option<VersionedValue<V>>> {
        let Some(key) = self.base.encode_key(cx, &self.key, key)? else {
            return Ok(None);
        };
        let meter = &self.base.meter;
        let started = meter.start();
        let (task, id) = (cx.task(), self.base.id);
        let row = cx
            .state()
            .version_as_of(id, &key, as_of_ms)
            .map_err(|source| Error::state(task, source))?;
        meter.done(StoreOp::Get, started);
        row.map(|row| self.decode(cx, &row)).transpose()
    }

    /// Returns the versions valid at any time from `from_ms` to `to_ms` (inclusive, ms since the Unix epoch), ordered
    /// by time and without tombstones. Java: `MultiVersionedKeyQuery`.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn versions(
        &self,
        cx: &mut TaskContext,
        key: &K,
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> ProcessResult<Vec<VersionedValue<V>>> {
        let Some(key) = self.base.encode_key(cx, &self.key, key)? else {
            return Ok(Vec::new());
        };
        let (task, id) = (cx.task(), self.base.id);
        let rows = cx
            .state()
            .versions(id, &key, from_ms, to_ms, direction)
            .map_err(|source| Error::state(task, source))?;
        rows.iter().map(|row| self.decode(cx, row)).collect()
    }

    fn latest(&self, cx: &mut TaskContext, key: &[u8]) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        self.latest_and(cx, key, None)
    }

    /// Returns the latest version, and optionally a second copy of its value in `twin`, because values need not be
    /// `Clone`.
    fn latest_and(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        twin: Option<&mut Option<V>>,
    ) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        let (task, id, topic) = (cx.task(), self.base.id, &self.base.topic);
        let (mut row, mut second) = (None, None);
        cx.state()
            .version_get(id, key, &mut |version| {
                let read = |version: &Version<'_>| self.value.deserialize_guarded(topic, version.value);
                second = twin.is_some().then(|| version.as_ref().map(read)).flatten();
                row = version.map(|version| {
                    read(&version).map(|value| ValueAndTimestamp {
                        value,
                        timestamp_ms: version.from_ms,
                    })
                });
            })
            .map_err(|source| Error::state(task, source))?;
        let unread = |source: SerdeError| unreadable(task, &self.base.name, &source);
        if let Some(twin) = twin {
            *twin = second.transpose().map_err(unread)?;
        }
        row.transpose().map_err(unread)
    }

    fn decode(&self, cx: &TaskContext, row: &VersionRow) -> ProcessResult<VersionedValue<V>> {
        let value = self.value.deserialize_guarded(&self.base.topic, Some(&row.value));
        Ok(VersionedValue {
            value: value.map_err(|source| unreadable(cx.task(), &self.base.name, &source))?,
            from_ms: row.from_ms,
            to_ms: row.to_ms,
        })
    }
}

/// Returns when a version with this timestamp became known, and when it takes effect. They differ for a row from the future.
fn times_of_version(cx: &TaskContext, timestamp_ms: i64) -> (i64, i64) {
    if timestamp_ms != cx.record_context().timestamp_ms {
        return (timestamp_ms, timestamp_ms);
    }
    match cx.source.future_row {
        Some(row) => (row.known_ms.min(timestamp_ms), row.valid_from_ms),
        None => (timestamp_ms, cx.source.effective_ms.unwrap_or(timestamp_ms)),
    }
}

/// Creates the store for a task. `base` must refer to a versioned store in the task's state.
pub fn new_versioned_store<K: 'static, V: 'static>(
    base: StoreBuilder,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
) -> VersionedStore<K, V> {
    VersionedStore {
        key,
        keys: KeyCheck::of::<K>(),
        value,
        own_writes: OwnWrites::new(base.id),
        base,
        send_old: Cell::new(false),
        value_buffer: RefCell::default(),
        cache: RefCell::default(),
        on_expired: RefCell::default(),
        has_late_stream: Cell::new(false),
        lookups: Cell::new(None),
        on_late: RefCell::default(),
    }
}

/// Passes the updates that [`put`](VersionedStore::put) and [`update`](VersionedStore::update) reject as older than the history to `listener`,
/// for as long as the caller keeps it alive.
pub fn on_expired<K: 'static, V: 'static>(store: &VersionedStore<K, V>, listener: &Rc<dyn Downstream<K, Option<V>>>) {
    store.on_expired.borrow_mut().push(Rc::downgrade(listener));
}

/// Declares that a stream that is read receives the updates which `store` rejects, so that they are not written as dropped records.
pub fn take_expired_updates<K, V>(store: &VersionedStore<K, V>) {
    store.has_late_stream.set(true);
}

impl<K: 'static, V: 'static> ManagedStore for VersionedStore<K, V> {
    fn open(&self, cx: &mut TaskContext) {
        self.own_writes.open(cx);
        self.lookups.set(Some(LookupTimes::open(cx, &self.base.name)));
    }

    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        let (task, id) = (cx.task(), self.base.id);
        self.own_writes
            .run(cx, |cx| cx.state().expire_versions(id))
            .map_err(|source| Error::state(task, source))
    }

    fn evict(&self, _: &mut TaskContext) -> ProcessResult {
        self.forget_while(|_| self.base.budget.is_over());
        Ok(())
    }

    fn trim(&self, bytes: usize) {
        self.forget_while(|cache| cache.charged() > bytes);
    }

    fn cached_bytes(&self) -> usize {
        self.cache.borrow().charged()
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}
