//! Requests the rows of typed stores that will be read soon, unless their caches have them.

use std::ops::RangeInclusive;
use std::rc::Rc;

use super::cache::{Held, Slot};
use super::layout::{KeyValueLayout, Layout, SessionLayout, WindowLayout};
use super::managed::StoreBuilder;
use super::typed::TypedStore;
use crate::processor::{GuardedSerde, ReadAhead, TaskContext, upcoming_key};
use crate::serde::{SerdeError, SharedSerde};

impl StoreBuilder {
    /// Serializes a key. A failure is reported when its record is processed.
    pub(super) fn key_ahead<K: 'static>(&self, serde: &SharedSerde<K>, key: &K) -> Option<Vec<u8>> {
        let mut bytes = Vec::with_capacity(64);
        let is_present = serde.serialize_guarded(&self.topic, key, &mut bytes).ok()?;
        is_present.then_some(bytes)
    }
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Requests a row that a record will read or write. See
    /// [`Processor::read_ahead`](crate::processor::Processor::read_ahead).
    pub fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &L::Key) {
        let encode = |out: &mut Vec<u8>| self.layout.encode(&self.base.topic, key, out);
        self.with_key(encode, |identity| self.read_identity_ahead(rows, identity));
    }

    fn read_identity_ahead(&self, rows: &mut ReadAhead<'_>, identity: &mut Vec<u8>) {
        let time_ms = self.layout.bucket_time_ms(identity);
        let is_absent = time_ms.is_some_and(|time_ms| self.is_known_absent(rows.cx, identity, time_ms));
        if !is_absent && self.cache.borrow().peek(identity).is_none() {
            self.request(rows, identity);
        }
    }

    /// Requests a row for [`read_bytes`](Self::read_bytes), which takes no value from the cache that the storage has
    /// too.
    pub(super) fn read_bytes_ahead(&self, rows: &mut ReadAhead<'_>, identity: &mut Vec<u8>) {
        let is_answer = |slot: &Slot<V>| slot.unserialized || (self.caches_bytes.get() && slot.held.value().is_none());
        if !self.cache.borrow().peek(identity).is_some_and(is_answer) {
            self.request(rows, identity);
        }
    }

    fn request(&self, rows: &mut ReadAhead<'_>, identity: &mut Vec<u8>) {
        identity.extend_from_slice(self.layout.changelog_suffix());
        rows.requests().row(self.base.id, identity);
    }

    /// Passes the bytes that `encode` writes to `request`, unless it fails or the key is null.
    fn with_key(
        &self,
        encode: impl FnOnce(&mut Vec<u8>) -> Result<bool, SerdeError>,
        request: impl FnOnce(&mut Vec<u8>),
    ) {
        let mut bytes = self.key_buffer.take();
        bytes.clear();
        if matches!(encode(&mut bytes), Ok(true)) {
            request(&mut bytes);
        }
        self.key_buffer.replace(bytes);
    }

    /// Requests the rows that the listener will read for the next entries of a flush.
    pub(super) fn read_ahead_of_flush(&self, cx: &mut TaskContext, entries: std::ops::Range<usize>) {
        let Some(listener) = self.listener.borrow().clone() else {
            return;
        };
        for index in entries {
            let cache = self.cache.borrow();
            let Some(slot) = cache.flushing_slot(index) else { return };
            let timestamp_ms = slot.context.as_ref().map_or(-1, |context| context.timestamp_ms);
            let key = self.layout.decode(&self.base.topic, &slot.key);
            drop(cache);
            if let Ok(key) = key {
                listener.read_ahead(&mut ReadAhead { cx }, upcoming_key(&key, timestamp_ms));
            }
        }
    }
}

/// Returns whether reads take longer than the page cache needs. Only then do prefixes and dependent rows repay a request.
pub fn is_disk_slow(rows: &mut ReadAhead<'_>) -> bool {
    rows.requests().is_disk_slow()
}

/// Requests a row, and later passes it to `next`, which requests the rows that depend on it. Earlier records can still
/// change the row.
pub fn read_ahead_then<K: 'static, V: 'static>(
    store: &Rc<TypedStore<KeyValueLayout<K>, V>>,
    rows: &mut ReadAhead<'_>,
    key: &K,
    next: impl FnOnce(&mut ReadAhead<'_>, Option<&V>) + 'static,
) {
    if let Some(mut identity) = store.base.key_ahead(store.layout.key_serde(), key) {
        store.read_identity_ahead(rows, &mut identity);
        let store = Rc::clone(store);
        let request = move |rows: &mut ReadAhead<'_>| store.peek(rows, &identity, next);
        rows.cx.dependent_reads.push(Box::new(request));
    }
}

impl<K: 'static, V: 'static> TypedStore<KeyValueLayout<K>, V> {
    /// Reads a row without changing the cache. A failure is reported when its record is processed.
    fn peek(&self, rows: &mut ReadAhead<'_>, identity: &[u8], read: impl FnOnce(&mut ReadAhead<'_>, Option<&V>)) {
        match self.cache.borrow().peek(identity).map(|slot| &slot.held) {
            Some(Held::Value(value, _)) => read(rows, Some(value)),
            Some(Held::Shared(change, _)) => read(rows, change.new.as_ref()),
            Some(Held::Absent) => read(rows, None),
            None if rows.requests().wait_for_row(self.base.id, identity) => {
                if let Ok(row) = self.read_stored(rows.cx, identity, |this, cx, bytes| this.decode_value(cx, bytes)) {
                    read(rows, row.as_ref().map(|row| &row.value));
                }
            }
            // A batch of direct reads could outlast the transaction.
            _ => {}
        }
    }

    /// Requests the rows whose serialized keys start with `prefix`. Up to 32 KiB of them are read ahead.
    pub fn read_prefix_ahead(&self, rows: &mut ReadAhead<'_>, prefix: &[u8]) {
        rows.requests().prefix(self.base.id, prefix);
    }
}

impl<K: 'static, V: 'static> TypedStore<WindowLayout<K>, V> {
    /// Requests a key's row in the window that starts at `start_ms`.
    pub fn read_window_ahead(&self, rows: &mut ReadAhead<'_>, key: &K, start_ms: i64) {
        let encode = |out: &mut Vec<u8>| self.layout.encode_parts(&self.base.topic, key, start_ms, out);
        self.with_key(encode, |identity| self.read_identity_ahead(rows, identity));
    }

    /// Requests the rows that [`fetch_key`](Self::fetch_key) will return for these window starts.
    pub fn read_key_ahead(&self, rows: &mut ReadAhead<'_>, key: &K, starts_ms: RangeInclusive<i64>) {
        let Some(key) = self.base.key_ahead(self.layout.key_serde(), key) else {
            return;
        };
        if !self.is_indexed(rows.cx) {
            return rows.requests().rows_of_key(self.base.id, &key, starts_ms);
        }
        let (from_ms, to_ms) = ((*starts_ms.start()).max(0), *starts_ms.end());
        let cache = self.cache.borrow();
        let Some(listed) = cache.sessions.find(&key, from_ms, to_ms) else {
            let starts_ms = from_ms..=to_ms.max(cache.sessions.latest_ms());
            return rows.requests().rows_of_key(self.base.id, &key, starts_ms);
        };
        for window in listed {
            let mut identity = [&key[..], &window.start_ms.to_be_bytes()].concat();
            self.read_identity_ahead(rows, &mut identity);
        }
    }
}

impl<K: 'static, V: 'static> TypedStore<SessionLayout<K>, V> {
    /// Requests the sessions that [`find`](Self::find) will return for a key and the earliest end.
    pub fn read_key_ahead(&self, rows: &mut ReadAhead<'_>, key: &K, from_end_ms: i64) {
        let Some(key) = self.base.key_ahead(self.layout.key_serde(), key) else {
            return;
        };
        let cache = self.cache.borrow();
        let Some(listed) = cache.sessions.find(&key, from_end_ms, i64::MAX) else {
            let ends_ms = from_end_ms..=cache.sessions.latest_ms();
            return rows.requests().rows_of_key(self.base.id, &key, ends_ms);
        };
        for window in listed {
            let mut identity = key.clone();
            super::layout::append_session(&mut identity, *window);
            self.read_identity_ahead(rows, &mut identity);
        }
    }
}
