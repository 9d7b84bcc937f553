//! Global stores: fully replicated to every instance, written by one global task and read by every stream thread.

use crate::processor::GuardedSerde;
use std::collections::BTreeMap;
use std::sync::Arc;

use streams_state::{Direction, RangeIter, StateReader, StateSnapshot, StoreId};

use super::decode::Decoder;
use super::key_range::{KeyBounds, RangePlan, Scan, Selected, check_prefix};
use super::read::key_of;
use super::{Rows, StoreSerdes, ValueAndTimestamp};
use crate::error::{Error, ProcessResult, bug};
use crate::processor::TaskContext;
use crate::serde::{SerdeError, SharedSerde};

/// An application's global stores, readable from any thread. Reads see the last applied update. As in Java, those
/// updates are not ordered relative to a stream's records.
#[derive(Clone, Debug, Default)]
pub struct GlobalStores {
    readers: BTreeMap<Arc<str>, StateReader>,
    serdes: BTreeMap<Arc<str>, StoreSerdes>,
}

impl GlobalStores {
    /// Creates the set from each store's name and state reader.
    #[must_use]
    pub fn new(readers: BTreeMap<Arc<str>, StateReader>) -> Self {
        GlobalStores {
            readers,
            serdes: BTreeMap::new(),
        }
    }

    pub(crate) fn with_serdes(self, serdes: BTreeMap<Arc<str>, StoreSerdes>) -> Self {
        GlobalStores { serdes, ..self }
    }

    /// Returns the serdes that write a store. A custom store has none.
    pub(crate) fn serdes(&self, store: &str) -> Option<&StoreSerdes> {
        self.serdes.get(store)
    }

    pub(crate) fn reader(&self, store: &str) -> Option<&StateReader> {
        self.readers.get(store)
    }
}

/// A typed, read-only global key-value store.
pub struct GlobalStore<K, V> {
    name: Arc<str>,
    reader: StateReader,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
}

impl<K: 'static, V: 'static> GlobalStore<K, V> {
    pub(crate) fn new(name: Arc<str>, reader: StateReader, key: SharedSerde<K>, value: SharedSerde<V>) -> Self {
        GlobalStore {
            name,
            reader,
            key,
            value,
        }
    }

    /// Returns a row with its event time (ms since the Unix epoch), or `None` if it is absent or the key is null.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn get(&self, cx: &TaskContext, key: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        let task = cx.task();
        let Some(bytes) = self.encode(cx, key)? else {
            return Ok(None);
        };
        let stored = self.reader.get(&self.name, &bytes);
        let stored = stored.map_err(|source| Error::state(task, source))?;
        let Some((time, value)) = stored.as_deref().and_then(<[u8]>::split_first_chunk::<8>) else {
            return Ok(None);
        };
        let value = self.value.deserialize_guarded(&self.name, Some(value));
        Ok(Some(ValueAndTimestamp {
            value: value.map_err(|error| self.corrupted(cx, &error))?,
            timestamp_ms: i64::from_be_bytes(*time),
        }))
    }

    /// Returns a snapshot of all rows, ordered by key bytes. Java: `all`.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn all(&self, cx: &TaskContext) -> ProcessResult<Rows<K, V>> {
        self.run(cx, RangePlan::ALL)
    }

    /// Returns a snapshot of the rows in a range of keys.
    pub(super) fn select(&self, cx: &TaskContext, bounds: &KeyBounds<'_, K>) -> ProcessResult<Rows<K, V>> {
        let plan = bounds.plan(&self.key, &self.name);
        self.run(cx, plan.map_err(|error| self.corrupted(cx, &error))?)
    }

    fn run(&self, cx: &TaskContext, plan: RangePlan) -> ProcessResult<Rows<K, V>> {
        self.scan(cx, |snapshot, id| {
            let open = |scan: &Scan| {
                let [lower, upper] = scan.bounds();
                let rows = snapshot.range(id, lower, upper, scan.direction);
                rows.map_err(|source| Error::state(cx.task(), source))
            };
            plan.rows(open, key_of, |error| self.corrupted(cx, &error))
        })
    }

    /// Returns a snapshot of the rows whose serialized key starts with `prefix`, ordered by key bytes. Java: `prefixScan`.
    ///
    /// # Errors
    /// As [`KeyValueStore::prefix_scan`](super::KeyValueStore::prefix_scan).
    pub fn prefix_scan(&self, cx: &TaskContext, prefix: &[u8]) -> ProcessResult<Rows<K, V>> {
        check_prefix(&self.key, prefix).map_err(|error| self.corrupted(cx, &error))?;
        self.scan(cx, |snapshot, id| {
            let rows = snapshot.prefix(id, prefix, Direction::Forward);
            rows.map(Selected::One)
                .map_err(|source| Error::state(cx.task(), source))
        })
    }

    fn scan(
        &self,
        cx: &TaskContext,
        open: impl FnOnce(&StateSnapshot, StoreId) -> ProcessResult<Selected<RangeIter>>,
    ) -> ProcessResult<Rows<K, V>> {
        let task = cx.task();
        let snapshot = self.reader.snapshot().map_err(|source| Error::state(task, source))?;
        let Some(id) = snapshot.store_id(&self.name) else {
            return Err(bug(format!("the global state has no store {}", self.name)));
        };
        Ok(Rows {
            rows: open(&snapshot, id)?,
            _open: None,
            key: Arc::clone(&self.key),
            decoder: Decoder {
                value: Arc::clone(&self.value),
                topic: Arc::clone(&self.name),
                store: Arc::clone(&self.name),
                task,
                timestamped: true,
                timestamp_ms: -1,
            },
        })
    }

    /// Serializes a key. Returns `None` for a null key.
    fn encode(&self, cx: &TaskContext, key: &K) -> ProcessResult<Option<Vec<u8>>> {
        let mut bytes = Vec::new();
        match self.key.serialize_guarded(&self.name, key, &mut bytes) {
            Ok(present) => Ok(present.then_some(bytes)),
            Err(error) => Err(self.corrupted(cx, &error)),
        }
    }

    fn corrupted(&self, cx: &TaskContext, error: &SerdeError) -> Box<Error> {
        if let Some(stop) = Error::if_unavailable(cx.task(), cx.place(), error) {
            return stop.noted();
        }
        let corrupted = Error::TaskCorrupted {
            task: cx.task(),
            store: self.name.to_string(),
            reason: error.to_string(),
        };
        corrupted.noted()
    }
}
