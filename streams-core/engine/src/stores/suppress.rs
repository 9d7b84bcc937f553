//! The buffer of a suppressed table: the last update of each key, ordered by buffer time.
//!
//! The changelog format is that of Java's `InMemoryTimeOrderedKeyValueChangeBuffer`. The rows are stored in the task's
//! state, so a restart needs no replay.

use std::any::Any;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;
use std::rc::Rc;

use streams_state::Direction;

use super::bytes::ByteRows;
use super::managed::{ManagedStore, StoreBuilder};
use crate::codec::{BufferedValue, RecordContext as StoredContext, SUPPRESS_VERSION_HEADER, SUPPRESS_VERSION_VALUE};
use crate::error::ProcessResult;
use crate::processor::{RecordContext, TaskContext};
use crate::serde::SharedSerde;
use crate::{Change, Headers, Record};

type Bytes = Box<[u8]>;

/// An index of the buffered entries, without their values.
#[derive(Default)]
struct Index {
    /// The bytes charged for each entry, by time and key.
    by_time: BTreeMap<(i64, Bytes), usize>,
    by_key: HashMap<Bytes, i64>,
    bytes: usize,
}

impl Index {
    /// Records an entry, which keeps its position if it is already buffered.
    fn set(&mut self, time_ms: i64, key: &[u8], size: usize) {
        let time_ms = *self.by_key.entry(key.into()).or_insert(time_ms);
        let before = self.by_time.insert((time_ms, key.into()), size);
        self.bytes = self.bytes + size - before.unwrap_or(0);
    }

    fn take_first(&mut self) -> Option<Bytes> {
        let ((_, key), size) = self.by_time.pop_first()?;
        self.by_key.remove(&key);
        self.bytes -= size;
        Some(key)
    }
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
    /// Keys that are to be logged at the next flush.
    dirty: RefCell<BTreeSet<Bytes>>,
}

impl<K: 'static, V: 'static> SuppressBuffer<K, V> {
    /// Creates the buffer for a task.
    pub fn new(base: StoreBuilder, key: SharedSerde<K>, value: SharedSerde<V>) -> Self {
        SuppressBuffer {
            rows: ByteRows::new(base),
            key,
            value,
            index: RefCell::default(),
            dirty: RefCell::default(),
        }
    }

    /// Indexes the entries in the task's state. Call it once, before the first record.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn load(&self, cx: &mut TaskContext) -> ProcessResult {
        let rows = self
            .rows
            .range(cx, Bound::Unbounded, Bound::Unbounded, Direction::Forward)?;
        for row in rows {
            let (key, bytes) = self.rows.state(cx, row)?;
            let value = self.read(cx, &bytes)?;
            self.index
                .borrow_mut()
                .set(value.time_ms, &key, size_of_entry(&key, &value));
        }
        Ok(())
    }

    /// Returns the number of buffered keys.
    #[must_use]
    pub fn len(&self) -> usize {
        self.index.borrow().by_key.len()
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
        self.index
            .borrow()
            .by_time
            .first_key_value()
            .map(|((time, _), _)| *time)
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
        let waiting = self.get(cx, &key)?;
        let (prior, time_ms) = match waiting {
            Some(waiting) => (waiting.prior, waiting.time_ms),
            None => (old.clone(), time_ms),
        };
        let from = cx.record_context();
        let context = StoredContext {
            timestamp_ms: record.timestamp_ms,
            offset: from.offset,
            topic: from.topic.to_string(),
            partition: from.partition,
            headers: record.headers.clone(),
        };
        let value = BufferedValue {
            context,
            prior,
            old,
            new,
            time_ms,
        };
        let mut bytes = Vec::new();
        value.encode(&mut bytes).map_err(|e| self.rows.corrupted(cx, e))?;
        self.rows.put(cx, &key, Some(&bytes))?;
        self.index.borrow_mut().set(time_ms, &key, size_of_entry(&key, &value));
        self.measure();
        self.dirty.borrow_mut().insert(key.into());
        Ok(())
    }

    /// Releases the first entry.
    ///
    /// # Errors
    /// Fails if the entry cannot be read or deleted.
    pub fn release_first(&self, cx: &mut TaskContext) -> ProcessResult<Option<Released<K, V>>> {
        let Some(key) = self.index.borrow_mut().take_first() else {
            return Ok(None);
        };
        self.measure();
        let Some(waiting) = self.get(cx, &key)? else {
            return Err(self.rows.corrupted(cx, "a suppression buffer entry has no row"));
        };
        self.rows.put(cx, &key, None)?;
        let typed_key = self.rows.decode(cx, &*self.key, &key)?;
        self.dirty.borrow_mut().insert(key);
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
            context: RecordContext::of_kept(topic.as_str().into(), partition, offset, timestamp_ms, headers),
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
        if !self.index.borrow().by_key.contains_key(key.as_slice()) {
            return Ok(None);
        }
        let waiting = self.get(cx, &key)?;
        let prior = waiting.and_then(|waiting| waiting.prior);
        let prior = prior.map(|prior| self.rows.decode(cx, &*self.value, &prior));
        Ok(Some(prior.transpose()?))
    }

    fn get(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<Option<BufferedValue>> {
        let bytes = self.rows.get(cx, key)?;
        bytes.map(|bytes| self.read(cx, &bytes)).transpose()
    }

    fn read(&self, cx: &TaskContext, bytes: &[u8]) -> ProcessResult<BufferedValue> {
        BufferedValue::decode_grace(bytes).map_err(|e| self.rows.corrupted(cx, e))
    }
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

impl<K: 'static, V: 'static> ManagedStore for SuppressBuffer<K, V> {
    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        let dirty = std::mem::take(&mut *self.dirty.borrow_mut());
        let version: Headers = [(SUPPRESS_VERSION_HEADER, Some(&SUPPRESS_VERSION_VALUE[..]))]
            .into_iter()
            .collect();
        // Java sets no timestamp on these records, so they get the producer's.
        let now_ms = cx.now_ms();
        for key in dirty {
            match self.rows.get(cx, &key)? {
                Some(row) => self.rows.log(cx, &key, Some(&row), now_ms, &version)?,
                None => self.rows.log(cx, &key, None, now_ms, Headers::empty())?,
            }
        }
        Ok(())
    }

    fn is_dirty(&self) -> bool {
        !self.dirty.borrow().is_empty()
    }

    fn evict(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    fn cached_bytes(&self) -> usize {
        0
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}
