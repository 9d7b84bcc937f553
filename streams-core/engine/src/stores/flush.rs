//! Flushes each dirty entry once to the task's state and changelog, and once to the listener.

use std::ops::Range;
use std::rc::Rc;

use super::cache::{Cache, Held};
use super::layout::Layout;
use super::typed::TypedStore;
use crate::error::{Error, ProcessResult, bug, catch_user};
use crate::processor::context::clocks::may_repeat;
use crate::processor::dropped::released::{RowBytes, forward_released, serialized};
use crate::processor::{Lookahead, RecordContext, TaskContext};
use crate::{Change, Headers, Record};

/// A row to write.
pub(super) enum Row<'a, V> {
    Absent,
    /// A value and its event time.
    Value(&'a V, i64),
    /// The stored form of a value.
    Bytes(&'a [u8]),
}

impl<'a, V> From<&'a Held<V>> for Row<'a, V> {
    fn from(held: &'a Held<V>) -> Self {
        match held {
            Held::Value(value, time) => Row::Value(value, *time),
            Held::Shared(change, time) => change
                .new
                .as_ref()
                .map_or(Row::Absent, |value| Row::Value(value, *time)),
            Held::Bytes(bytes, _) => Row::Bytes(bytes),
            Held::Absent | Held::Out => Row::Absent,
        }
    }
}

/// Serializes a row as `store` does, without its timestamp. Returns `None` if a serde fails.
#[cold]
pub fn row_bytes<L: Layout, V: 'static>(store: &TypedStore<L, V>, key: &L::Key, value: Option<&V>) -> Option<RowBytes> {
    let (topic, mut bytes) = (&store.base.topic, Vec::with_capacity(64));
    Some(RowBytes {
        key: store.layout.encode(topic, key, &mut bytes).ok()?.then_some(bytes),
        value: serialized(topic, &*store.value_serde, value).ok()?,
        window: store.layout.window_of(key),
    })
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Writes and forwards the dirty entries, in dirtying order. The list is taken first and no entry is borrowed while
    /// it is forwarded, so whatever happens downstream may use this store.
    pub(super) fn flush_dirty(&self, cx: &mut TaskContext) -> ProcessResult {
        if !self.cache.borrow().is_dirty() {
            return Ok(());
        }
        let outer = cx.current.clone();
        let discardable = self.discardable_starts(cx);
        self.cache.borrow_mut().begin_flush();
        let (mut lookahead, forwards) = (Lookahead::default(), self.forwards_later());
        loop {
            if forwards && cx.reads_ahead() {
                let left = self.cache.borrow().flushing();
                if let Some(entries) = lookahead.next_batch(cx, left) {
                    self.read_ahead_of_flush(cx, entries.clone());
                    lookahead.submit(cx, &entries);
                }
            }
            let next = self.cache.borrow_mut().next_to_flush();
            let Some(at) = next else { break };
            lookahead.pop();
            self.flush_entry(cx, at, &discardable)?;
        }
        lookahead.finish(cx);
        self.log_tombstones(cx)?;
        cx.current = outer;
        if let Some(deferral) = self.deferral.get() {
            deferral.clear();
        }
        self.cache.borrow_mut().forget_serialized();
        Ok(())
    }

    fn flush_entry(&self, cx: &mut TaskContext, at: u32, discardable: &Range<i64>) -> ProcessResult {
        let mut key = std::mem::take(&mut *self.key_buffer.borrow_mut());
        key.clear();
        let taken = {
            let mut cache = self.cache.borrow_mut();
            self.take_journal(&mut cache, at);
            let Some(slot) = cache.slot_mut(at) else {
                return Err(bug("a dirty cache slot is missing"));
            };
            let Some(context) = slot.context.take() else {
                return Ok(());
            };
            slot.unserialized = false;
            slot.held.unshare();
            key.extend_from_slice(&slot.key);
            let written_for_scan = std::mem::take(&mut slot.written_for_scan);
            (
                slot.held.take(),
                slot.old.take(),
                context,
                slot.existed,
                written_for_scan,
                slot.suppressed,
            )
        };
        let (held, old, context, existed, written_for_scan, suppressed) = taken;
        cx.current = context;
        let start_ms = self.layout.bucket_time_ms(&key);
        let is_discarded = start_ms.is_some_and(|start_ms| discardable.contains(&start_ms));
        let is_change = match held {
            Held::Value(..) if is_discarded => true,
            _ => self.write_entry(cx, &key, &held, (at, existed, written_for_scan))?,
        };
        let is_news = (is_change || suppressed.is_buffered) && !suppressed.is_forwarded;
        let held = match is_news && !self.caches_bytes.get() {
            true => self.forward(cx, &key, held, old.as_deref())?,
            false => held,
        };
        let mut cache = self.cache.borrow_mut();
        // A downstream node may have read or written the row in the meantime, in which case its value is newer.
        if let Some(slot) = cache.slot_mut(at).filter(|slot| matches!(slot.held, Held::Out)) {
            slot.held = held;
            if is_discarded {
                self.uncache(&mut cache, at);
            }
        }
        *self.key_buffer.borrow_mut() = key;
        Ok(())
    }

    /// Writes an entry to the task's storage and the changelog. Returns `false` for a delete of a missing row, which is
    /// neither written nor forwarded.
    fn write_entry(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        held: &Held<V>,
        (at, existed, written_for_scan): (u32, bool, bool),
    ) -> ProcessResult<bool> {
        let timestamp_ms = cx.current.timestamp_ms;
        match held {
            Held::Value(_, time) | Held::Bytes(_, time) | Held::Shared(_, time) => {
                let headers = cx.current.headers.clone();
                let len = self.store_and_log(cx, key, held.into(), *time, &headers)?;
                self.recharge(at, self.heap_bytes(held, len));
                Ok(true)
            }
            Held::Absent => {
                if existed {
                    let headers = cx.current.headers.clone();
                    self.store_and_log(cx, key, Row::Absent, timestamp_ms, &headers)?;
                } else if written_for_scan {
                    self.store(cx, key, Row::Absent)?;
                }
                Ok(existed)
            }
            Held::Out => Err(bug(format!(
                "store {}: a dirty value is still borrowed",
                self.base.name
            ))),
        }
    }

    pub(super) fn forward(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        held: Held<V>,
        old: Option<&[u8]>,
    ) -> ProcessResult<Held<V>> {
        let listener = self.listener.borrow().as_ref().map(Rc::clone);
        let Some(listener) = listener else { return Ok(held) };
        let typed_key = self
            .layout
            .decode(&self.base.topic, key)
            .map_err(|source| self.unreadable(cx, &source))?;
        let old = old
            .map(|bytes| self.decode_value(cx, bytes))
            .transpose()?
            .map(|old| old.value);
        let (new, time) = match held {
            Held::Value(value, time) => (Some(value), Some(time)),
            Held::Absent | Held::Out | Held::Bytes(..) | Held::Shared(..) => (None, None),
        };
        let RecordContext {
            timestamp_ms, headers, ..
        } = cx.current.clone();
        let change = Change::new(new, old);
        let record = Record {
            key: &typed_key,
            value: &change,
            timestamp_ms: time.unwrap_or(timestamp_ms),
            headers: &headers,
        };
        let row = |_: &mut TaskContext| row_bytes(self, &typed_key, change.new.as_ref());
        forward_released(cx, &self.base.name, |cx| listener.flushed(cx, record), row)?;
        Ok(change
            .new
            .map_or(Held::Absent, |value| Held::Value(value, time.unwrap_or(timestamp_ms))))
    }

    /// Puts the dirty entries into the task's byte store without logging or forwarding them, so that a scan sees them.
    pub(super) fn serialize_dirty(&self, cx: &mut TaskContext) -> ProcessResult {
        let unserialized = self.cache.borrow_mut().take_unserialized();
        for at in unserialized {
            let mut cache = self.cache.borrow_mut();
            self.take_journal(&mut cache, at);
            let Some(slot) = cache.slot_mut(at) else { continue };
            if !std::mem::take(&mut slot.unserialized) {
                continue;
            }
            slot.written_for_scan = true;
            self.store(cx, &slot.key, Row::from(&slot.held))?;
        }
        Ok(())
    }

    /// Replaces the contents of `out` with the stored form of a row. Returns `false` if the row is absent or null.
    pub(super) fn encode_row(&self, cx: &TaskContext, row: Row<'_, V>, out: &mut Vec<u8>) -> ProcessResult<bool> {
        out.clear();
        match row {
            Row::Absent => Ok(false),
            Row::Value(value, time) => self.encode_value(cx, value, time, out),
            Row::Bytes(bytes) => {
                out.extend_from_slice(bytes);
                Ok(true)
            }
        }
    }

    /// Writes a row into the task's byte store. Returns the stored length, or `None` for a delete. The bytes stay in
    /// the value buffer.
    fn store(&self, cx: &mut TaskContext, key: &[u8], row: Row<'_, V>) -> ProcessResult<Option<usize>> {
        let mut buffer = std::mem::take(&mut *self.value_buffer.borrow_mut());
        let bytes = self.encode_row(cx, row, &mut buffer)?.then_some(buffer.as_slice());
        self.note_written_row(key);
        let (task, len) = (cx.task(), bytes.map(<[u8]>::len));
        let result = self
            .own_writes
            .run(cx, |cx| self.layout.write(&mut cx.state, self.base.id, key, bytes));
        *self.value_buffer.borrow_mut() = buffer;
        result.map(|()| len).map_err(|source| Error::state(task, source))
    }

    /// Stores a row and logs the same bytes: the plain value, with the event time as the record's timestamp. Returns the stored
    /// length.
    pub(super) fn store_and_log(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        row: Row<'_, V>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult<usize> {
        let stored = self.store(cx, key, row)?;
        let (present, len) = (stored.is_some(), stored.unwrap_or(0));
        let Some(changelog) = &self.base.changelog else {
            return Ok(len);
        };
        let mut buffer = std::mem::take(&mut *self.value_buffer.borrow_mut());
        buffer.truncate(len);
        buffer.extend_from_slice(key);
        buffer.extend_from_slice(self.layout.changelog_suffix());
        let (value, key) = buffer.split_at(len);
        let value = self.without_timestamp(value);
        let headers = match self.logs_headers || self.base.headers_of_deletes && !present {
            true => headers,
            false => Headers::empty(),
        };
        if !(self.layout.has_sessions() && may_repeat(cx)) {
            changelog.log(cx, key, present.then_some(value), timestamp_ms, headers)?;
        } else if present {
            changelog.log(cx, key, Some(value), timestamp_ms, headers)?;
            self.cache.borrow_mut().tombstones.remove(key);
            // In a flush, the rows that replace other sessions may still follow.
            if !self.options.caching {
                self.log_tombstones(cx)?;
            }
        } else {
            self.cache.borrow_mut().tombstones.insert(key, timestamp_ms, headers);
        }
        *self.value_buffer.borrow_mut() = buffer;
        Ok(len)
    }

    fn log_tombstones(&self, cx: &mut TaskContext) -> ProcessResult {
        let tombstones = std::mem::take(&mut self.cache.borrow_mut().tombstones);
        tombstones.log(cx, &self.base)
    }

    /// Evicts the entries that `next` returns until the thread's caches fit their budget.
    pub(super) fn forget_while_over(&self, next: fn(&Cache<V>) -> Option<u32>) {
        let mut cache = self.cache.borrow_mut();
        while self.base.budget.is_over() {
            let Some(at) = next(&cache) else { break };
            self.uncache(&mut cache, at);
        }
    }

    /// Removes a clean entry. Its row is read from the task's storage the next time.
    pub(super) fn uncache(&self, cache: &mut Cache<V>, at: u32) {
        if let Some(time_ms) = cache.slot(at).and_then(|slot| self.layout.bucket_time_ms(&slot.key)) {
            self.cached_after_ms.set(self.cached_after_ms.get().max(time_ms));
        }
        self.charging(cache, |cache| cache.remove(at));
    }

    /// Estimates the heap memory of a slot's contents, whose stored form has `len` bytes.
    pub(super) fn heap_bytes(&self, held: &Held<V>, len: usize) -> usize {
        match held.value() {
            Some((value, _)) if std::mem::needs_drop::<V>() => {
                let estimate = catch_user(|| self.value_serde.heap_bytes(value));
                estimate.ok().flatten().map_or(4 * len, |bytes| bytes.max(len))
            }
            _ => len,
        }
    }

    pub(super) fn recharge(&self, at: u32, bytes: usize) {
        self.charging(&mut self.cache.borrow_mut(), |cache| cache.recharge(at, bytes));
    }

    /// Changes the cache, and charges the difference in its size to the thread's budget.
    pub(super) fn charging<R>(&self, cache: &mut Cache<V>, change: impl FnOnce(&mut Cache<V>) -> R) -> R {
        let before = cache.charged();
        let result = change(cache);
        self.base.budget.charge(before, cache.charged());
        result
    }
}
