//! The buffer of a suppressed table: the last update of each key, ordered by buffer time.
//!
//! The changelog format is that of Java's `InMemoryTimeOrderedKeyValueChangeBuffer`. The rows are stored in the task's
//! state, so a restart needs no replay. An update that is released before the next flush is neither stored nor logged.

mod flush;
mod order;

use std::cell::RefCell;
use std::hash::BuildHasher;
use std::ops::Bound;
use std::rc::Rc;

use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};
use streams_state::Direction;

use self::order::{Earliest, Entry, Key, Listed};
use super::bytes::ByteRows;
use super::managed::StoreBuilder;
use super::own_writes::OwnWrites;
use crate::codec::{BufferedValue, RecordContext as StoredContext};
use crate::error::ProcessResult;
use crate::processor::{RecordContext, TaskContext, kept_context, stored_context};
use crate::serde::SharedSerde;
use crate::{Change, Record};

/// The memory cost of an unwritten value in addition to its size as Java counts it.
const UNWRITTEN_OVERHEAD_BYTES: usize = size_of::<BufferedValue>() + 64;
/// A scan for the keys of one time gives up if they are rarer than one in this many rows.
const ROWS_PER_MATCH: u64 = 256;

/// The in-memory part of a buffer.
#[derive(Default)]
struct Index {
    listed: Listed,
    /// The number and the size of all entries.
    len: usize,
    bytes: usize,
    /// The keys to log at the next flush.
    dirty: FxHashSet<Key>,
    /// Values that are newer than the task's state. They count towards the cache budget.
    unwritten: FxHashMap<Key, BufferedValue>,
    unwritten_bytes: usize,
}

/// An update released from the buffer.
pub struct Released<K, V> {
    /// The key.
    pub key: K,
    /// The update. Its old value is the value that was last released.
    pub change: Change<V>,
    /// The update's origin, event time and headers.
    pub context: RecordContext,
}

/// The suppress buffer of one task.
pub struct SuppressBuffer<K, V> {
    rows: ByteRows,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    index: RefCell<Index>,
    own_writes: OwnWrites,
}

impl<K: 'static, V: 'static> SuppressBuffer<K, V> {
    /// Creates the buffer for a task.
    pub fn new(base: StoreBuilder, key: SharedSerde<K>, value: SharedSerde<V>) -> Self {
        base.budget.listed_keys.add_buffer();
        SuppressBuffer {
            own_writes: OwnWrites::new(base.id),
            rows: ByteRows::new(base),
            key,
            value,
            index: RefCell::default(),
        }
    }

    /// Indexes the entries in the task's state. Call it once, before the first record.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn load(&self, cx: &mut TaskContext) -> ProcessResult {
        self.own_writes.open(cx);
        let (mut found, mut len, mut bytes) = (self.earliest(), 0, 0);
        self.scan(cx, &[], |cx, key, _, row| {
            let entry = self.entry_of(cx, key, row)?.0;
            (len, bytes) = (len + 1, bytes + entry.size);
            if found.wants(entry.time_ms, key) {
                found.add(key, entry);
            }
            Ok(true)
        })?;
        let mut index = self.index.borrow_mut();
        (index.len, index.bytes) = (index.len + len, index.bytes + bytes);
        index.listed.extend(found);
        Ok(())
    }

    fn earliest(&self) -> Earliest {
        Earliest::new(self.rows.base.budget.listed_keys.share() / 2)
    }

    /// Passes the key, the buffer time and the row of each entry from the key `from` on to `visit`, until it returns `false`.
    fn scan(
        &self,
        cx: &mut TaskContext,
        from: &[u8],
        mut visit: impl FnMut(&TaskContext, &[u8], i64, &[u8]) -> ProcessResult<bool>,
    ) -> ProcessResult {
        let mut rows = self
            .rows
            .range(cx, Bound::Included(from), Bound::Unbounded, Direction::Forward)?;
        while let Some((key, row)) = self.rows.state(cx, rows.next_row())? {
            // A row ends with its time.
            let time_ms = row.last_chunk().map_or(i64::MIN, |time| i64::from_be_bytes(*time));
            if !visit(cx, key, time_ms, row)? {
                break;
            }
        }
        Ok(())
    }

    /// Lists the next keys if the buffer's first may not be listed.
    fn refill(&self, cx: &mut TaskContext) -> ProcessResult {
        let Some((first_ms, from)) = self.index.borrow().listed.gap() else {
            return Ok(());
        };
        let offer = |found: &mut Earliest, cx: &TaskContext, key: &[u8], time_ms, row: &[u8]| -> ProcessResult {
            if found.wants(time_ms, key) && !self.index.borrow().listed.by_key.contains_key(key) {
                found.add(key, self.entry_of(cx, key, row)?.0);
            }
            Ok(())
        };
        // Keys of one time are released in the store's order. If they are frequent, as in a window, a short scan finds enough.
        let (mut found, mut patience) = (self.earliest(), 16 * ROWS_PER_MATCH);
        self.scan(cx, &from, |cx, key, time_ms, row| {
            if time_ms == first_ms {
                offer(&mut found, cx, key, time_ms, row)?;
                patience += ROWS_PER_MATCH;
            }
            patience -= 1;
            Ok(!found.is_full() && patience > 0)
        })?;
        if !found.is_full() {
            found = self.earliest();
            self.scan(cx, &[], |cx, key, time_ms, row| {
                offer(&mut found, cx, key, time_ms, row).map(|()| true)
            })?;
        }
        self.index.borrow_mut().listed.extend(found);
        Ok(())
    }

    fn entry_of(&self, cx: &TaskContext, key: &[u8], row: &[u8]) -> ProcessResult<(Entry, BufferedValue)> {
        let value = self.read(cx, row)?;
        Ok((
            Entry::of_row(value.time_ms, size_of_entry(key, &value), hash(row)),
            value,
        ))
    }

    /// Returns the entry of a buffered key, and its value if that had to be read.
    fn find(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<Option<(Entry, Option<BufferedValue>)>> {
        let listed = &self.index.borrow().listed;
        let entry = listed.by_key.get(key).map(|entry| (*entry, None));
        if entry.is_some() || listed.complete_until.is_none() {
            return Ok(entry);
        }
        let Some(row) = self.rows.get(cx, key)? else {
            return Ok(None);
        };
        let (entry, value) = self.entry_of(cx, key, &row)?;
        Ok(Some((entry, Some(value))))
    }

    /// Returns the number of buffered keys.
    #[must_use]
    pub fn len(&self) -> usize {
        self.index.borrow().len
    }

    /// Returns `true` if the buffer is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the buffered bytes, counted as in Java: keys, values, topic and headers.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.index.borrow().bytes
    }

    /// Returns the buffer time of the first entry, in ms since the Unix epoch.
    #[must_use]
    pub fn first_time_ms(&self) -> Option<i64> {
        self.index.borrow().listed.first_time_ms()
    }

    /// Buffers an update under `time_ms`. If the key is already buffered, its update is replaced, but it keeps its time
    /// and its last released value.
    ///
    /// # Errors
    /// Fails if it cannot be written.
    pub fn put(&self, cx: &mut TaskContext, time_ms: i64, record: Record<'_, K, Change<V>>) -> ProcessResult {
        let Some(key) = self.rows.encode(cx, "key", &*self.key, record.key)? else {
            return Ok(());
        };
        let encode = |cx: &TaskContext, value: &Option<V>| match value {
            Some(value) => self.rows.encode(cx, "value", &*self.value, value),
            None => Ok(None),
        };
        let (old, new) = (encode(cx, &record.value.old)?, encode(cx, &record.value.new)?);
        let key = Key::from(key);
        self.accept_raw_writes(cx)?;
        let (before, prior, time_ms) = match self.find(cx, &key)? {
            Some((before, Some(value))) => (Some(before), value.prior, before.time_ms),
            Some((before, None)) => (Some(before), self.take_prior(cx, &key, before)?, before.time_ms),
            None => (None, old.clone(), time_ms),
        };
        let context = stored_context(cx.record_context(), &record);
        let value = BufferedValue {
            context,
            prior,
            old,
            new,
            time_ms,
        };
        self.hold(key, value, before);
        self.measure();
        match self.rows.base.budget.max_bytes() > 0 && self.own_writes.are_all(cx) {
            true => Ok(()),
            false => self.write_values(cx),
        }
    }

    /// Discards the unwritten values whose rows a raw write has replaced.
    fn accept_raw_writes(&self, cx: &TaskContext) -> ProcessResult {
        if self.own_writes.are_all(cx) {
            return Ok(());
        }
        let keys = Vec::from_iter(self.index.borrow().unwritten.keys().cloned());
        for key in keys {
            let stored = self.rows.get(cx, &key)?.map(|bytes| hash(&bytes));
            let entry = self.index.borrow().listed.by_key.get(&key).copied();
            if let Some(entry) = entry.filter(|entry| entry.stored != stored) {
                self.take_value(cx, &key, entry)?;
                self.index.borrow_mut().listed.insert(key, Entry { stored, ..entry });
            }
        }
        Ok(())
    }

    fn hold(&self, key: Key, value: BufferedValue, before: Option<Entry>) {
        let mut index = self.index.borrow_mut();
        let was_dirty = !index.dirty.insert(Rc::clone(&key));
        let entry = Entry {
            time_ms: value.time_ms,
            size: size_of_entry(&key, &value),
            stored: before.and_then(|before| before.stored),
            // A dirty key without an entry was released, and its tombstone has not been logged yet.
            is_logged: before.map_or(was_dirty, |before| before.is_logged),
            may_have_prior: value.prior.is_some(),
        };
        index.len += usize::from(before.is_none());
        index.bytes = (index.bytes + entry.size).saturating_sub(before.map_or(0, |before| before.size));
        index.listed.insert(Rc::clone(&key), entry);
        index.unwritten.insert(key, value);
        index.unwritten_bytes += entry.size + UNWRITTEN_OVERHEAD_BYTES;
        self.rows.base.budget.charge(0, entry.size + UNWRITTEN_OVERHEAD_BYTES);
    }

    /// Returns the value of an entry that is being replaced or released.
    fn take_value(&self, cx: &TaskContext, key: &[u8], entry: Entry) -> ProcessResult<BufferedValue> {
        let mut index = self.index.borrow_mut();
        let Some(value) = index.unwritten.remove(key) else {
            return self.stored_value(cx, key);
        };
        index.unwritten_bytes -= entry.size + UNWRITTEN_OVERHEAD_BYTES;
        self.rows.base.budget.charge(entry.size + UNWRITTEN_OVERHEAD_BYTES, 0);
        Ok(value)
    }

    /// Returns the last released value of an entry that is being replaced.
    fn take_prior(&self, cx: &TaskContext, key: &[u8], entry: Entry) -> ProcessResult<Option<Vec<u8>>> {
        if entry.may_have_prior || !self.own_writes.are_all(cx) || self.index.borrow().unwritten.contains_key(key) {
            return Ok(self.take_value(cx, key, entry)?.prior);
        }
        Ok(None)
    }

    /// Releases the first entry.
    ///
    /// # Errors
    /// Fails if the entry cannot be read or deleted.
    pub fn release_first(&self, cx: &mut TaskContext) -> ProcessResult<Option<Released<K, V>>> {
        self.accept_raw_writes(cx)?;
        let Some((key, entry)) = self.index.borrow_mut().listed.take_first() else {
            return Ok(None);
        };
        let mut index = self.index.borrow_mut();
        (index.len, index.bytes) = (index.len.saturating_sub(1), index.bytes.saturating_sub(entry.size));
        drop(index);
        self.measure();
        let waiting = self.take_value(cx, &key, entry)?;
        if entry.stored.is_some() {
            self.own_writes.run(cx, |cx| self.rows.put(cx, &key, None))?;
        }
        self.refill(cx)?;
        let typed_key = self.rows.decode(cx, &*self.key, &key)?;
        match entry.is_logged {
            true => self.index.borrow_mut().dirty.insert(key),
            false => self.index.borrow_mut().dirty.remove(&key),
        };
        let decode = |value: Option<Vec<u8>>| {
            value
                .map(|value| self.rows.decode(cx, &*self.value, &value))
                .transpose()
        };
        let change = Change::new(decode(waiting.new)?, decode(waiting.prior)?);
        let StoredContext {
            timestamp_ms,
            offset,
            topic,
            partition,
            headers,
        } = waiting.context;
        Ok(Some(Released {
            key: typed_key,
            change,
            context: kept_context(topic.as_str().into(), partition, offset, timestamp_ms, headers),
        }))
    }

    fn measure(&self) {
        self.rows.base.meter.buffered(self.len(), self.bytes());
    }

    /// Returns the last released value of a buffered key, or `None` if the key is not buffered.
    ///
    /// # Errors
    /// Fails if it cannot be read.
    pub fn prior(&self, cx: &TaskContext, key: &K) -> ProcessResult<Option<Option<V>>> {
        let Some(key) = self.rows.encode(cx, "key", &*self.key, key)? else {
            return Ok(None);
        };
        self.accept_raw_writes(cx)?;
        let Some((_, stored)) = self.find(cx, &key)? else {
            return Ok(None);
        };
        let index = self.index.borrow();
        let prior = match stored.as_ref().or(index.unwritten.get(key.as_slice())) {
            Some(value) => value.prior.clone(),
            None => self.stored_value(cx, &key)?.prior,
        };
        let prior = prior.map(|prior| self.rows.decode(cx, &*self.value, &prior));
        Ok(Some(prior.transpose()?))
    }

    fn stored_value(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<BufferedValue> {
        match self.rows.get(cx, key)? {
            Some(bytes) => self.read(cx, &bytes),
            None => Err(self.rows.corrupted(cx, "a suppression buffer entry has no row")),
        }
    }

    fn read(&self, cx: &TaskContext, bytes: &[u8]) -> ProcessResult<BufferedValue> {
        BufferedValue::decode_grace(bytes).map_err(|e| self.rows.corrupted(cx, e))
    }
}

/// Returns the key that [`release_first`](SuppressBuffer::release_first) would release.
///
/// # Errors
/// Fails if the key cannot be read.
pub fn first_suppressed_key<K: 'static, V>(
    buffer: &SuppressBuffer<K, V>,
    cx: &TaskContext,
) -> ProcessResult<Option<K>> {
    let index = buffer.index.borrow();
    let first = index.listed.first_key();
    first.map(|key| buffer.rows.decode(cx, &*buffer.key, key)).transpose()
}

fn hash(row: &[u8]) -> u64 {
    FxBuildHasher.hash_one(row)
}

/// Returns an entry's size as Java calculates it (`computeRecordSize`, `residentMemorySizeEstimate`).
fn size_of_entry(key: &[u8], value: &BufferedValue) -> usize {
    const NUMBERS: usize = 8 + 8 + 8 + 4;
    let len = |bytes: &Option<Vec<u8>>| bytes.as_ref().map_or(0, Vec::len);
    let old = if value.old == value.prior { 0 } else { len(&value.old) };
    let header = |header: &crate::Header| header.key.chars().count() + header.value.as_deref().map_or(0, <[u8]>::len);
    let headers: usize = value.context.headers.iter().map(header).sum();
    NUMBERS + key.len() + len(&value.prior) + old + len(&value.new) + value.context.topic.chars().count() + headers
}

impl<K, V> Drop for SuppressBuffer<K, V> {
    fn drop(&mut self) {
        let budget = &self.rows.base.budget;
        budget.charge(self.index.get_mut().unwritten_bytes, 0);
        budget.listed_keys.remove_buffer();
    }
}
