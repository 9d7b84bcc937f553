//! A cached store that forwards each update immediately. The storage and the changelog get only a row's last value before a
//! flush.
//!
//! It caches a small row's stored bytes, so its results are exactly those of a store without a cache. A large row stays
//! deserialized, as in other caches, because each update would otherwise parse and serialize all of it.

use std::ops::Deref;
use std::rc::Rc;

use super::cache::{Held, Slot};
use super::flush::Row;
use super::layout::Layout;
use super::typed::{TypedStore, Update};
use super::undo::Backup;
use crate::error::{ProcessResult, bug};
use crate::processor::TaskContext;
use crate::{Change, Headers};

/// The stored size from which a row stays deserialized.
const LARGE_ROW_BYTES: usize = 512;

/// A change to forward. The cache can share it, so that the nodes downstream can read the row meanwhile.
pub struct RowChange<V>(Owner<V>);

enum Owner<V> {
    Caller(Change<V>),
    Cache(Rc<Change<V>>),
}

impl<V> From<Change<V>> for RowChange<V> {
    fn from(change: Change<V>) -> Self {
        RowChange(Owner::Caller(change))
    }
}

impl<V> Deref for RowChange<V> {
    type Target = Change<V>;

    #[inline]
    fn deref(&self) -> &Change<V> {
        match &self.0 {
            Owner::Caller(change) => change,
            Owner::Cache(change) => change,
        }
    }
}

impl<V: std::fmt::Debug> std::fmt::Debug for RowChange<V> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        (**self).fmt(f)
    }
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Makes every update return [`Update::Changed`](super::Update::Changed), so that the results do not depend on when
    /// the cache is flushed.
    #[must_use]
    pub fn forwarding_immediately(self) -> Self {
        self.caches_bytes.set(self.options.caching);
        self
    }

    /// Decodes the current bytes of a row.
    pub(super) fn read_bytes<R>(
        &self,
        cx: &TaskContext,
        key: &[u8],
        mut decode: impl FnMut(&Self, &TaskContext, &[u8]) -> ProcessResult<R>,
    ) -> ProcessResult<Option<R>> {
        let at = match self.caches_bytes.get() {
            true => Some(self.load(cx, key)?),
            false => self.cache.borrow_mut().find(key),
        };
        let cache = self.cache.borrow();
        match at.and_then(|at| cache.slot(at)) {
            Some(Slot {
                held: Held::Bytes(bytes, _),
                ..
            }) => decode(self, cx, bytes).map(Some),
            Some(Slot { held: Held::Absent, .. }) => Ok(None),
            Some(slot) if slot.unserialized => {
                let mut bytes = self.value_buffer.take();
                let is_present = self.encode_row(cx, Row::from(&slot.held), &mut bytes)?;
                let row = is_present.then(|| decode(self, cx, &bytes)).transpose()?;
                self.value_buffer.replace(bytes);
                Ok(row)
            }
            _ => self.read_stored(cx, key, decode),
        }
    }

    /// Returns the event time of a row in a timestamped store, without serializing its value.
    pub(super) fn row_time_ms(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<Option<i64>> {
        if let Some((value, time_ms)) = self.cache.borrow().peek(key).and_then(|slot| slot.held.value())
            && !self.value_serde.is_null(value)
        {
            return Ok(Some(time_ms));
        }
        self.read_bytes(cx, key, |_, _, row| {
            Ok(row.first_chunk().map_or(-1, |time| i64::from_be_bytes(*time)))
        })
    }

    /// Replaces the bytes of a large row with its value. A store without timestamps is left out: it holds sessions, which
    /// move to another slot with each update.
    #[inline]
    pub(super) fn decode_if_large(&self, cx: &TaskContext, at: u32) -> ProcessResult {
        let mut cache = self.cache.borrow_mut();
        if let Some(slot) = cache.slot_mut(at)
            && let Held::Bytes(bytes, _) = &slot.held
            && bytes.len() >= LARGE_ROW_BYTES
            && self.options.timestamped
        {
            let (row, len) = (self.decode_value(cx, bytes)?, bytes.len());
            slot.held = Held::Value(row.value, row.timestamp_ms);
            let heap_bytes = self.heap_bytes(&slot.held, len);
            self.charging(&mut cache, |cache| cache.recharge(at, heap_bytes));
        }
        Ok(())
    }

    /// Prepares a slot for an update, and returns whether it holds a value instead of bytes.
    pub(super) fn owns_value(&self, cx: &TaskContext, at: u32) -> ProcessResult<bool> {
        self.decode_if_large(cx, at)?;
        let mut cache = self.cache.borrow_mut();
        let slot = cache.slot_mut(at).ok_or_else(|| bug("a cache slot is missing"))?;
        slot.held.unshare();
        // A node downstream of the last change updates the row again, so the serde makes a copy.
        if matches!(slot.held, Held::Shared(..)) {
            let mut bytes = Vec::new();
            self.encode_row(cx, Row::from(&slot.held), &mut bytes)?;
            let row = self.decode_value(cx, &bytes)?;
            slot.held = Held::Value(row.value, row.timestamp_ms);
        }
        Ok(matches!(slot.held, Held::Value(..)))
    }

    /// Returns the change that an in-place update has just made.
    pub(super) fn share_change(
        &self,
        cx: &TaskContext,
        at: u32,
        timestamp_ms: i64,
        backup: Backup,
    ) -> ProcessResult<Update<V>> {
        let mut cache = self.cache.borrow_mut();
        let slot = cache.slot_mut(at).ok_or_else(|| bug("a cache slot is missing"))?;
        let old_len = slot.old.as_ref().map_or(0, Vec::len);
        // The new value can have any size, and the slot keeps the old one until its next update or flush.
        let is_measured = backup == Backup::Overwritten || old_len > 0;
        let bytes = if is_measured {
            self.heap_bytes(&slot.held, old_len) + 2 * old_len
        } else {
            0
        };
        let old = slot.old.take().map(|bytes| self.decode_value(cx, &bytes));
        let old = old.transpose()?.map(|old| old.value);
        let change = match std::mem::replace(&mut slot.held, Held::Absent) {
            Held::Value(value, _) if self.value_serde.is_null(&value) => Owner::Caller(Change::new(Some(value), old)),
            Held::Value(value, _) => {
                let change = Rc::new(Change::new(Some(value), old));
                slot.held = Held::Shared(Rc::clone(&change), timestamp_ms);
                Owner::Cache(change)
            }
            _ => Owner::Caller(Change::new(None, old)),
        };
        self.charging(&mut cache, |cache| cache.raise_charge(at, bytes));
        self.update_index(cx, &mut cache, at);
        Ok(Update::Changed(RowChange(change), timestamp_ms))
    }

    /// Replaces the bytes in a cache slot. The next flush writes them.
    pub(super) fn cache_bytes(
        &self,
        cx: &TaskContext,
        at: u32,
        row: Row<'_, V>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let mut buffer = self.value_buffer.take();
        let is_present = self.encode_row(cx, row, &mut buffer)?;
        let mut cache = self.cache.borrow_mut();
        self.take_journal(&mut cache, at);
        let slot = cache.slot_mut(at).ok_or_else(|| bug("a cache slot is missing"))?;
        if slot.context.is_none() {
            slot.existed = matches!(slot.held, Held::Bytes(..));
        }
        slot.held = match slot.held.take() {
            _ if !is_present => Held::Absent,
            Held::Bytes(mut bytes, _) if bytes.len() == buffer.len() => {
                bytes.copy_from_slice(&buffer);
                Held::Bytes(bytes, timestamp_ms)
            }
            _ => Held::Bytes(buffer.as_slice().into(), timestamp_ms),
        };
        self.update_index(cx, &mut cache, at);
        cache.mark_dirty(at, cx.record_context(), timestamp_ms, headers);
        self.charging(&mut cache, |cache| cache.recharge(at, buffer.len()));
        self.value_buffer.replace(buffer);
        Ok(())
    }
}
