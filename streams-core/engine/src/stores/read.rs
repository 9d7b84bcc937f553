//! Reads of a typed store: by key through the cache, and by range from the task's state.

use std::ops::Bound;

use streams_state::{Direction, KeyRange, RangeIter};

use super::KeyValueStore;
use super::cache::Held;
use super::decode::{Decoder, unreadable};
use super::key_range::{KeyBounds, RangePlan, Scan, Selected, check_prefix};
use super::layout::{KeyValueLayout, Layout};
use super::managed::ValueAndTimestamp;
use super::typed::TypedStore;
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::{OpenIterator, StoreOp};
use crate::murmur3::hash128;
use crate::processor::TaskContext;
use crate::serde::SharedSerde;

/// The serialized form of a row's value in its store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoredBytes {
    /// The row has an update in the cache that has not been forwarded yet.
    Pending,
    /// The [Murmur3 hash](crate::murmur3::hash128) of the stored value.
    Hash([u8; 16]),
    /// The value is not stored.
    Absent,
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Returns the state of a row's stored bytes, without serializing the value again.
    ///
    /// # Errors
    /// Fails if the store cannot be read.
    pub fn stored_bytes(&self, cx: &mut TaskContext, key: &L::Key) -> ProcessResult<StoredBytes> {
        let Some(key) = self.encode(cx, key)? else {
            return Ok(StoredBytes::Absent);
        };
        let stored = match self.forwards_later() && self.has_dirty_entry(&key) {
            true => StoredBytes::Pending,
            false => self
                .read_bytes(cx, &key, |this, _, bytes| Ok(hash128(this.without_timestamp(bytes))))?
                .map_or(StoredBytes::Absent, StoredBytes::Hash),
        };
        *self.key_buffer.borrow_mut() = key;
        Ok(stored)
    }

    /// Returns whether a row has an update in the cache that has not been forwarded yet. Does not read the storage.
    ///
    /// # Errors
    /// Fails if the key cannot be serialized.
    pub fn is_pending(&self, cx: &TaskContext, key: &L::Key) -> ProcessResult<bool> {
        if !self.forwards_later() {
            return Ok(false);
        }
        let Some(key) = self.encode(cx, key)? else {
            return Ok(false);
        };
        let is_pending = self.has_dirty_entry(&key);
        *self.key_buffer.borrow_mut() = key;
        Ok(is_pending)
    }

    pub(super) fn has_dirty_entry(&self, key: &[u8]) -> bool {
        let mut cache = self.cache.borrow_mut();
        let slot = cache.find(key).and_then(|at| cache.slot(at));
        slot.is_some_and(|slot| slot.context.is_some())
    }

    /// Returns the serde's bytes within the stored form of a value.
    pub(super) fn without_timestamp<'b>(&self, stored: &'b [u8]) -> &'b [u8] {
        stored.get(8..).filter(|_| self.options.timestamped).unwrap_or(stored)
    }

    /// Passes a row's value and event time (ms since the Unix epoch) to `read`, or `None` if it is absent or the key is
    /// null. `read` must not use this store.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn read<R>(
        &self,
        cx: &mut TaskContext,
        key: &L::Key,
        read: impl FnOnce(Option<(&V, i64)>) -> R,
    ) -> ProcessResult<R> {
        let Some(key) = self.encode(cx, key)? else {
            return Ok(read(None));
        };
        let meter = &self.base.meter;
        let started = meter.start();
        let result = self.read_identity(cx, &key, read);
        meter.done(meter.read_op(), started);
        *self.key_buffer.borrow_mut() = key;
        result
    }

    fn read_identity<R>(
        &self,
        cx: &TaskContext,
        key: &[u8],
        read: impl FnOnce(Option<(&V, i64)>) -> R,
    ) -> ProcessResult<R> {
        let row = if self.options.caching {
            let at = self.load(cx, key)?;
            self.decode_if_large(cx, at)?;
            match self.cache.borrow().slot(at).map(|slot| &slot.held) {
                Some(Held::Bytes(bytes, _)) => Some(self.decode_value(cx, bytes)?),
                held => return Ok(read(held.and_then(Held::value))),
            }
        } else {
            self.read_stored(cx, key, |this, cx, bytes| this.decode_value(cx, bytes))?
        };
        Ok(read(row.as_ref().map(|row| (&row.value, row.timestamp_ms))))
    }

    /// Returns a clone of a row, or `None` if it is absent.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn get(&self, cx: &mut TaskContext, key: &L::Key) -> ProcessResult<Option<ValueAndTimestamp<V>>>
    where
        V: Clone,
    {
        self.read(cx, key, |row| {
            row.map(|(value, timestamp_ms)| ValueAndTimestamp {
                value: value.clone(),
                timestamp_ms,
            })
        })
    }

    /// Returns a key's cache slot, loading it from the task's storage on a miss. Makes at most one RocksDB read.
    pub(super) fn load(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<u32> {
        let found = self.cache.borrow_mut().find(key);
        self.cache.borrow_mut().lookups += 1;
        let meter = &self.base.meter;
        meter.lookups.set(meter.lookups.get() + 1);
        if let Some(at) = found {
            let out = self
                .cache
                .borrow()
                .slot(at)
                .is_some_and(|slot| matches!(slot.held, Held::Out));
            if !out {
                meter.hits.set(meter.hits.get() + 1);
                return Ok(at);
            }
            // The stored bytes are older than the borrowed value.
            if self.cache.borrow().slot(at).is_some_and(|slot| slot.context.is_some()) {
                return Err(self.base.row_not_returned(cx));
            }
        }
        let mut len = 0;
        let is_new = |time_ms: &i64| found.is_none() && self.is_known_absent(cx, key, *time_ms);
        let new_row_ms = self.layout.bucket_time_ms(key).filter(is_new);
        let row = match new_row_ms {
            Some(_) => None,
            None => self.read_stored(cx, key, |this, cx, bytes| {
                len = bytes.len();
                this.cached_form(cx, bytes)
            })?,
        };
        let held = row.unwrap_or(Held::Absent);
        let mut cache = self.cache.borrow_mut();
        let at = match found {
            Some(at) => {
                if let Some(slot) = cache.slot_mut(at) {
                    slot.held = held;
                }
                at
            }
            None => {
                let bytes = self.heap_bytes(&held, len);
                self.charging(&mut cache, |cache| cache.insert(key, held, bytes))
            }
        };
        if let Some(start_ms) = new_row_ms {
            self.note_new_row(start_ms, at);
        }
        Ok(at)
    }

    /// Converts a row's stored bytes to the contents of its cache slot.
    pub(super) fn cached_form(&self, cx: &TaskContext, bytes: &[u8]) -> ProcessResult<Held<V>> {
        if self.caches_bytes.get() {
            return Ok(Held::Bytes(bytes.into(), -1));
        }
        let row = self.decode_value(cx, bytes)?;
        Ok(Held::Value(row.value, row.timestamp_ms))
    }

    /// Decodes the stored bytes of a key, bypassing the cache.
    pub(super) fn read_stored<R>(
        &self,
        cx: &TaskContext,
        key: &[u8],
        mut decode: impl FnMut(&Self, &TaskContext, &[u8]) -> ProcessResult<R>,
    ) -> ProcessResult<Option<R>> {
        let mut result = None;
        let mut read = |bytes: Option<&[u8]>| result = bytes.map(|bytes| decode(self, cx, bytes));
        self.layout
            .read(&cx.state, self.base.id, key, &mut read)
            .map_err(|source| Error::state(cx.task(), source))?;
        result.transpose()
    }
}

impl<K: 'static, V: 'static> TypedStore<KeyValueLayout<K>, V> {
    /// Returns a snapshot of the rows in a range of keys.
    pub(super) fn select(&self, cx: &mut TaskContext, bounds: &KeyBounds<'_, K>) -> ProcessResult<Rows<K, V>> {
        let plan = bounds.plan(self.layout.key_serde(), &self.base.topic);
        let plan = plan.map_err(|source| self.base.unwritable(cx, "key", source))?;
        match bounds.from.or(bounds.to) {
            Some(_) => self.run(cx, plan, StoreOp::Range),
            None => self.run(cx, plan, StoreOp::All),
        }
    }

    pub(super) fn run(&self, cx: &mut TaskContext, plan: RangePlan, op: StoreOp) -> ProcessResult<Rows<K, V>> {
        let (started, task) = (self.base.meter.start(), cx.task());
        self.serialize_dirty(cx)?;
        let open = |scan: &Scan| {
            let [lower, upper] = scan.bounds();
            let rows = cx.state.range(self.base.id, lower, upper, scan.direction);
            rows.map_err(|source| Error::state(task, source))
        };
        let rows = plan.rows(open, key_of, |source| unreadable(task, &self.base.name, &source))?;
        self.base.meter.done(op, started);
        Ok(self.decoded(cx, rows))
    }

    fn decoded(&self, cx: &TaskContext, rows: Selected<RangeIter>) -> Rows<K, V> {
        Rows {
            _open: Some(OpenIterator::new(&self.base.meter)),
            rows,
            decoder: self.decoder(cx),
            key: std::sync::Arc::clone(self.layout.key_serde()),
        }
    }

    /// Returns a snapshot of the rows whose serialized key starts with `prefix`, ordered by key bytes. Later writes do
    /// not affect it. Java: `prefixScan`.
    ///
    /// # Errors
    /// Fails if rows cannot be read, or if no key of the format can have the prefix: a tuple does not start with the text of
    /// its first field.
    pub fn prefix_scan(&self, cx: &mut TaskContext, prefix: &[u8]) -> ProcessResult<Rows<K, V>> {
        check_prefix(self.layout.key_serde(), prefix).map_err(|source| self.base.unwritable(cx, "key", source))?;
        let (started, task) = (self.base.meter.start(), cx.task());
        self.serialize_dirty(cx)?;
        let rows = cx.state.prefix(self.base.id, prefix, Direction::Forward);
        let rows = rows.map_err(|source| Error::state(task, source))?;
        self.base.meter.done(StoreOp::PrefixScan, started);
        Ok(self.decoded(cx, Selected::One(rows)))
    }
}

/// Like [`prefix_scan`](TypedStore::prefix_scan), but starts at the bytes `from`, which must have the prefix.
///
/// # Errors
/// Fails if rows cannot be read.
pub fn prefix_scan_from<K: 'static, V: 'static>(
    store: &KeyValueStore<K, V>,
    cx: &mut TaskContext,
    prefix: &[u8],
    from: &[u8],
) -> ProcessResult<Rows<K, V>> {
    let (started, task) = (store.base.meter.start(), cx.task());
    store.serialize_dirty(cx)?;
    let until = KeyRange::prefix(prefix).until;
    let upper = until.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
    let rows = cx
        .state
        .range(store.base.id, Bound::Included(from), upper, Direction::Forward);
    let rows = rows.map_err(|source| Error::state(task, source))?;
    store.base.meter.done(StoreOp::PrefixScan, started);
    Ok(store.decoded(cx, Selected::One(rows)))
}

/// Returns a snapshot of the rows whose key bytes are between those of two keys (inclusive), in the order of the bytes.
///
/// # Errors
/// Fails if rows cannot be read.
pub fn range_by_bytes<K: 'static, V: 'static>(
    store: &KeyValueStore<K, V>,
    cx: &mut TaskContext,
    [from, to]: &[K; 2],
    direction: Direction,
) -> ProcessResult<Rows<K, V>> {
    let encode = |key| store.base.encode_key(cx, store.layout.key_serde(), key);
    let (from, to) = (
        Some(encode(from)?.unwrap_or_default()),
        Some(encode(to)?.unwrap_or_default()),
    );
    store.run(cx, RangePlan::One(Scan { from, to, direction }), StoreOp::Range)
}

/// Returns the key of a row of [`RangeIter`].
pub(super) fn key_of(row: &(Box<[u8]>, Box<[u8]>)) -> &[u8] {
    &row.0
}

/// An iterator over the rows of a key-value store, as of the moment it was created.
pub struct Rows<K, V> {
    pub(super) rows: Selected<RangeIter>,
    /// `None` for a global store, whose metrics belong to another thread.
    pub(super) _open: Option<OpenIterator>,
    pub(super) decoder: Decoder<V>,
    pub(super) key: SharedSerde<K>,
}

impl<K: 'static, V: 'static> Iterator for Rows<K, V> {
    type Item = ProcessResult<(K, ValueAndTimestamp<V>)>;

    fn next(&mut self) -> Option<Self::Item> {
        let decoder = &self.decoder;
        let row = self.rows.next()?.map_err(|source| Error::state(decoder.task, source));
        Some(row.and_then(|(key, value)| Ok((decoder.decode_key(&self.key, &key)?, decoder.decode(&value)?))))
    }
}
