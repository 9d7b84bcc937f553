//! A typed store with a write-back cache. Updates happen in place: take the value, call, put it back on success.

use crate::processor::GuardedSerde;
use std::any::Any;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;
use std::sync::Arc;

use super::cache::{Cache, Held, Measure};
use super::decode::{Decoder, read_stored_value, unreadable};
use super::deferred::Deferral;
use super::final_windows::FinalWindows;
use super::flush::Row;
use super::immediate::RowChange;
use super::journal::Repeat;
use super::key_check::{self, KeyCheck};
use super::layout::{KeyValueLayout, Layout};
use super::managed::{FlushListener, ManagedStore, StoreBuilder, ValueAndTimestamp};
use super::own_writes::OwnWrites;
use super::timers::expiry::UpdateExpiring;
use super::undo::{Backup, with_backup};
use super::window::{LiveFrom, Retention};
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::StoreOp;
use crate::processor::TaskContext;
use crate::serde::{SerdeError, SharedSerde};
use crate::{Change, Headers, Record};

/// The outcome of an update.
#[derive(Debug)]
pub enum Update<V> {
    /// The key is null: nothing was done.
    NullKey,
    /// The update's code failed and the handler skipped the record. The row is unchanged.
    Skipped,
    /// The change is in the cache and will be forwarded by the flush.
    Deferred,
    /// The store has the change; forward it now, with this event time (ms since the Unix epoch).
    Changed(RowChange<V>, i64),
}

/// A store's options.
#[derive(Clone, Copy, Debug)]
pub struct StoreOptions {
    /// Whether values stay in the thread's cache until a flush (`withCachingEnabled`).
    pub caching: bool,
    /// Whether event times are stored with the values (all stores of the DSL but sessions).
    pub timestamped: bool,
}

/// A typed store in one task, shared by all nodes connected to it.
pub struct TypedStore<L: Layout, V> {
    pub(super) layout: L,
    pub(super) value_serde: SharedSerde<V>,
    pub(super) base: StoreBuilder,
    pub(super) options: StoreOptions,
    /// Changelog records carry the headers of the update.
    pub(super) logs_headers: bool,
    /// Whether the cache holds the stored bytes of small rows instead of their values. A flush then forwards nothing.
    pub(super) caches_bytes: Cell<bool>,
    pub(super) next_backup: Cell<Backup>,
    pub(super) redos: RefCell<Vec<Repeat<L::Key, V>>>,
    /// Whether a row has needed a journal. Only then are the inputs of updates measured.
    pub(super) has_large_rows: Cell<bool>,
    /// Whether the cache lists each key's recent windows.
    pub(super) has_index: Cell<bool>,
    pub(super) deferral: OnceCell<Deferral<L>>,
    /// For a table with a TTL, the update that also sets the row's timer.
    pub(super) expiry: OnceCell<UpdateExpiring<L, V>>,
    pub(super) final_windows: RefCell<Option<FinalWindows>>,
    /// The size of a session's value that has been taken out of the cache, until the next update puts it back.
    pub(super) moved: Cell<Option<Measure>>,
    pub(super) cache: RefCell<Cache<V>>,
    pub(super) listener: RefCell<Option<Rc<dyn FlushListener<L::Key, V>>>>,
    pub(super) send_old: Cell<bool>,
    pub(super) users: RefCell<Vec<LiveFrom>>,
    pub(super) retention: Option<Retention>,
    /// Every row with a later window start or session end is in the cache, so a miss needs no storage read. This
    /// and the session index hold only while `own_writes` are the only ones.
    pub(super) cached_after_ms: Cell<i64>,
    pub(super) own_writes: OwnWrites,
    pub(super) key_buffer: RefCell<Vec<u8>>,
    pub(super) value_buffer: RefCell<Vec<u8>>,
    pub(super) keys: KeyCheck,
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Creates the store for a task, without a listener.
    pub fn new(base: StoreBuilder, layout: L, value_serde: SharedSerde<V>, options: StoreOptions) -> Self {
        let caching = options.caching && base.budget.max_bytes() > 0;
        TypedStore {
            has_index: Cell::new(caching && layout.has_sessions()),
            layout,
            value_serde,
            own_writes: OwnWrites::new(base.id),
            base,
            options: StoreOptions { caching, ..options },
            logs_headers: false,
            caches_bytes: Cell::new(false),
            next_backup: Cell::default(),
            redos: RefCell::default(),
            has_large_rows: Cell::new(false),
            deferral: OnceCell::new(),
            expiry: OnceCell::new(),
            final_windows: RefCell::default(),
            moved: Cell::new(None),
            cache: RefCell::default(),
            listener: RefCell::default(),
            send_old: Cell::new(false),
            users: RefCell::default(),
            retention: None,
            cached_after_ms: Cell::new(i64::MAX),
            key_buffer: RefCell::default(),
            value_buffer: RefCell::default(),
            keys: KeyCheck::of::<L::Key>(),
        }
    }

    /// Makes changelog records carry the update's headers, as in Java's stores with headers.
    #[must_use]
    pub fn logging_headers(mut self) -> Self {
        self.logs_headers = true;
        self
    }

    /// Returns the store's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.base.name
    }

    /// Returns whether updates are cached, in which case they reach the listener at the flush.
    #[must_use]
    pub fn is_cached(&self) -> bool {
        self.options.caching && !self.caches_bytes.get()
    }

    /// Returns whether a listener receives the cached updates later.
    pub(super) fn forwards_later(&self) -> bool {
        self.is_cached() && self.listener.borrow().is_some()
    }

    /// Sets the listener for flushed changes, and whether it needs old values.
    pub fn set_listener(&self, listener: Rc<dyn FlushListener<L::Key, V>>, send_old: bool) {
        *self.listener.borrow_mut() = Some(listener);
        self.send_old.set(send_old);
    }

    /// Includes old values in changes.
    #[cfg(test)]
    pub(crate) fn enable_send_old(&self) {
        self.send_old.set(true);
    }

    /// Replaces a row with the result of `change`, which receives the row (`None` if absent) and must not use this
    /// store. It returns the new row (`None` deletes), or `Ok(None)` if it failed and the handler skipped the record.
    /// `record` supplies the event time and headers. To keep a row, return it unchanged: the cache hands over its only
    /// copy, and keeps a backup only if a handler may skip failures.
    ///
    /// # Errors
    /// Fails if the row cannot be read or written, or `change` fails fatally.
    pub fn update<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &L::Key,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        if let Some(update) = self.expiry.get() {
            // The closure's type is erased, so that each caller does not compile the update once more.
            let (mut change, record) = (Some(change), record.with_key(key).with_value(&()));
            return update(cx, self, record, &mut |cx, row| match change.take() {
                Some(change) => change(cx, row),
                None => Ok(None),
            });
        }
        match self.encode(cx, key)? {
            Some(key) => self.update_encoded(cx, key, record, change),
            None => Ok(Update::NullKey),
        }
    }

    /// Updates the row whose identity is in the store's key buffer, and returns the buffer to the store.
    pub(super) fn update_encoded<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: Vec<u8>,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let backup = self.next_backup.take();
        self.check_key(cx, &key)?;
        self.observe_row(cx, &key);
        let mut slot = None;
        if self.options.caching {
            let started = self.base.meter.start();
            slot = Some(self.load(cx, &key)?);
            self.base.meter.done(self.base.meter.read_op(), started);
        }
        if let Some(at) = slot
            && (!self.caches_bytes.get() || self.owns_value(cx, at)?)
        {
            *self.key_buffer.borrow_mut() = key;
            return self.update_cached(cx, at, record, backup, change);
        }
        let needs_row = backup != Backup::Overwritten || self.expiry.get().is_some();
        let result = self.update_through(cx, &key, slot, needs_row, record, change);
        *self.key_buffer.borrow_mut() = key;
        result
    }

    /// Writes a row. `None` deletes it. `record` supplies the event time and headers.
    ///
    /// # Errors
    /// Fails if the row cannot be read or written.
    pub fn put<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &L::Key,
        value: Option<V>,
        record: Record<'_, KR, VR>,
    ) -> ProcessResult<Update<V>> {
        let timestamp_ms = record.timestamp_ms;
        let row = value.map(|value| ValueAndTimestamp { value, timestamp_ms });
        with_backup(self, Backup::Overwritten, || {
            self.update(cx, key, record, |_, _| Ok(Some(row)))
        })
    }

    /// Updates a row that is in a slot as bytes, or in the task's storage.
    fn update_through<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        slot: Option<u32>,
        needs_row: bool,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let meter = &self.base.meter;
        let mut old = None;
        let mut decode = |this: &Self, cx: &TaskContext, bytes: &[u8]| {
            if this.send_old.get() {
                old = Some(this.decode_value(cx, bytes)?.value);
            }
            needs_row.then(|| this.decode_value(cx, bytes)).transpose()
        };
        let before = match slot {
            _ if !needs_row && !self.send_old.get() => None,
            Some(at) => match self.cache.borrow().slot(at).map(|slot| &slot.held) {
                Some(Held::Bytes(bytes, _)) => decode(self, cx, bytes)?,
                _ => None,
            },
            None => {
                let started = meter.start();
                let row = self.read_stored(cx, key, decode)?;
                meter.done(meter.read_op(), started);
                row.flatten()
            }
        };
        let Some(after) = change(cx, before)? else {
            return Ok(Update::Skipped);
        };
        let started = meter.start();
        let timestamp_ms = after.as_ref().map_or(record.timestamp_ms, |after| after.timestamp_ms);
        let row = after
            .as_ref()
            .map_or(Row::Absent, |after| Row::Value(&after.value, after.timestamp_ms));
        match slot {
            Some(at) => self.cache_bytes(cx, at, row, timestamp_ms, record.headers)?,
            None => drop(self.store_and_log(cx, key, row, timestamp_ms, record.headers)?),
        }
        meter.done(StoreOp::Put, started);
        Ok(Update::Changed(
            Change::new(after.map(|after| after.value), old).into(),
            timestamp_ms,
        ))
    }

    /// Encodes a key's identity into the store's buffer, which the caller must return afterwards. Returns `None` for a
    /// null key.
    pub(super) fn encode(&self, cx: &TaskContext, key: &L::Key) -> ProcessResult<Option<Vec<u8>>> {
        self.encode_with(cx, |topic, out| self.layout.encode(topic, key, out))
    }

    /// Like `encode`, with a closure that writes the identity.
    pub(super) fn encode_with(
        &self,
        cx: &TaskContext,
        encode: impl FnOnce(&str, &mut Vec<u8>) -> Result<bool, SerdeError>,
    ) -> ProcessResult<Option<Vec<u8>>> {
        let mut bytes = std::mem::take(&mut *self.key_buffer.borrow_mut());
        bytes.clear();
        let present = self
            .keys
            .observe(|| encode(&self.base.topic, &mut bytes))
            .map_err(|source| self.base.unwritable(cx, "key", source))?;
        if present {
            return Ok(Some(bytes));
        }
        *self.key_buffer.borrow_mut() = bytes;
        Ok(None)
    }

    /// Encodes a value for storage: `ts8 ++ value` in a timestamped store (`ValueAndTimestampSerializer`).
    pub(super) fn encode_value(
        &self,
        cx: &TaskContext,
        value: &V,
        timestamp_ms: i64,
        out: &mut Vec<u8>,
    ) -> ProcessResult<bool> {
        if self.options.timestamped {
            out.extend_from_slice(&timestamp_ms.to_be_bytes());
        }
        self.value_serde
            .serialize_guarded(&self.base.topic, value, out)
            .map_err(|source| self.base.unwritable(cx, "value", source))
    }

    /// Returns a decoder for stored values.
    pub(super) fn decoder(&self, cx: &TaskContext) -> Decoder<V> {
        Decoder {
            value: Arc::clone(&self.value_serde),
            topic: Arc::clone(&self.base.topic),
            store: Arc::clone(&self.base.name),
            task: cx.task(),
            timestamped: self.options.timestamped,
            timestamp_ms: cx.record_context().timestamp_ms,
        }
    }

    pub(super) fn decode_value(&self, cx: &TaskContext, bytes: &[u8]) -> ProcessResult<ValueAndTimestamp<V>> {
        let context_ms = cx.record_context().timestamp_ms;
        read_stored_value(
            &*self.value_serde,
            &self.base.topic,
            self.options.timestamped,
            context_ms,
            bytes,
        )
        .map_err(|source| self.unreadable(cx, &source))
    }

    pub(super) fn unreadable(&self, cx: &TaskContext, source: &SerdeError) -> Box<Error> {
        unreadable(cx.task(), &self.base.name, source)
    }
}

/// Writes a row without reading or caching it, for rows that are rarely read. The store must have no listener.
///
/// # Errors
/// Fails if the row cannot be written.
pub fn put_uncached<K: 'static, V: 'static>(
    store: &TypedStore<KeyValueLayout<K>, V>,
    cx: &mut TaskContext,
    key: &K,
    value: V,
    timestamp_ms: i64,
) -> ProcessResult {
    let Some(bytes) = store.encode(cx, key)? else {
        return Ok(());
    };
    let is_cached = store.cache.borrow_mut().find(&bytes).is_some();
    let written = match is_cached {
        true => store
            .put(cx, key, Some(value), Record::new(&(), &(), timestamp_ms))
            .map(drop),
        false => store
            .store_and_log(
                cx,
                &bytes,
                Row::Value(&value, timestamp_ms),
                timestamp_ms,
                Headers::empty(),
            )
            .map(drop),
    };
    *store.key_buffer.borrow_mut() = bytes;
    written
}

impl<L: Layout, V: 'static> ManagedStore for TypedStore<L, V> {
    fn open(&self, cx: &mut TaskContext) {
        self.open_retention(cx);
        self.open_cache(cx);
    }

    fn check_stored_keys(&self, cx: &mut TaskContext) -> ProcessResult {
        let keys = self.layout.first_keys(&mut cx.state, self.base.id, key_check::SAMPLE);
        let keys = keys.map_err(|source| Error::state(cx.task(), source))?;
        self.base
            .check_keys::<L::Key>(cx, || None, keys, |key| self.rewrite_key(key))
    }

    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        let meter = &self.base.meter;
        let started = meter.start().filter(|_| self.is_dirty());
        self.flush_dirty(cx)?;
        meter.done(StoreOp::Flush, started);
        self.expire_unneeded(cx)
    }

    fn is_dirty(&self) -> bool {
        self.cache.borrow().is_dirty()
    }

    fn forwards_at_flush(&self) -> bool {
        self.forwards_later() && self.is_dirty()
    }

    fn show_dirty(&self, cx: &mut TaskContext) -> ProcessResult {
        self.serialize_dirty(cx)
    }

    fn needed_from(&self, cx: &TaskContext) -> Option<i64> {
        self.live_from(cx)
    }

    fn evict(&self, cx: &mut TaskContext) -> ProcessResult {
        self.shrink_session_index();
        // As in Java, a flush happens only when a dirty entry is next to be evicted, so a full cache keeps merging
        // updates of hot keys.
        self.forget_while_over(Cache::oldest_if_clean);
        if self.base.budget.is_over() {
            self.flush_dirty(cx)?;
            self.forget_while_over(Cache::oldest_clean);
            self.shrink_session_index();
        }
        Ok(())
    }

    fn trim(&self, bytes: usize) {
        let mut cache = self.cache.borrow_mut();
        while let Some(at) = cache.oldest_if_clean().filter(|_| cache.charged() > bytes) {
            self.uncache(&mut cache, at);
        }
    }

    fn age_lookups(&self) -> Option<usize> {
        let lookups = &mut self.cache.borrow_mut().lookups;
        Some(std::mem::replace(lookups, *lookups - lookups.div_ceil(8)))
    }

    fn cached_bytes(&self) -> usize {
        self.cache.borrow().charged()
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}

impl<L: Layout, V> Drop for TypedStore<L, V> {
    fn drop(&mut self) {
        self.base.budget.charge(self.cache.borrow().charged(), 0);
    }
}
