//! The parts common to all typed stores: creation, flushing and logging.

use crate::processor::GuardedSerde;
use std::any::Any;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use streams_state::StoreId;

use super::{CacheBudget, Changelog, StoreSerdes};
use crate::error::{Error, ProcessResult, bug};
use crate::metrics::meters::StoreMeter;
use crate::processor::{ReadAhead, TaskContext, Upcoming};
use crate::serde::{Format, Serde, SerdeError, SharedSerde};
use crate::{Change, Headers, Record};

/// A value with the event time (ms since the Unix epoch) of its last update. Java: `ValueAndTimestamp`.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ValueAndTimestamp<V> {
    /// The value.
    pub value: V,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
}

/// The task's interface to a typed store. The default methods suit a store without a cache.
pub trait ManagedStore {
    /// Runs once when the store is created, before any node is built.
    fn open(&self, _cx: &mut TaskContext) {}

    /// Checks a sample of the stored keys, once, before the task processes a record.
    ///
    /// # Errors
    /// Fails if a key has different bytes when it is serialized again, so that its row would not be found.
    fn check_stored_keys(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    /// Writes every dirty entry to the task's state and changelog, and forwards pending changes, in the order in which
    /// the entries became dirty. May write to downstream stores.
    ///
    /// # Errors
    /// Returns any processing error.
    fn flush(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    /// Returns `true` if `flush` has work to do.
    fn is_dirty(&self) -> bool {
        false
    }

    /// Returns `true` if `flush` will forward changes.
    fn forwards_at_flush(&self) -> bool {
        false
    }

    /// Writes dirty entries to the task's state for readers between two records, without forwarding them.
    ///
    /// # Errors
    /// Returns any processing error.
    fn show_dirty(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    /// Flushes, then evicts clean entries in LRU order until the cache is within its budget.
    ///
    /// # Errors
    /// Returns any processing error.
    fn evict(&self, _cx: &mut TaskContext) -> ProcessResult {
        Ok(())
    }

    /// Evicts clean entries in LRU order until the cache has at most `bytes`. Never flushes.
    fn trim(&self, _bytes: usize) {}

    /// Returns the number of recent lookups in the cache, if they are counted. Each call lets them count for less.
    fn age_lookups(&self) -> Option<usize> {
        None
    }

    /// Returns the bytes charged for cached entries.
    fn cached_bytes(&self) -> usize {
        0
    }

    /// Returns the time (ms since the Unix epoch) from which rows are still needed, or `None` if unknown. The next
    /// flush drops older rows.
    fn needed_from(&self, _cx: &TaskContext) -> Option<i64> {
        None
    }

    /// Returns the store as `Any`, for downcasting.
    fn as_any(self: Rc<Self>) -> Rc<dyn Any>;
}

/// A listener for the changes that a cached store flushes.
pub trait FlushListener<K, V> {
    /// Receives one change. The record has the time and headers of the entry's last update.
    ///
    /// # Errors
    /// Returns any processing error.
    fn flushed(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult;

    /// Like [`Downstream::read_ahead`](crate::processor::Downstream::read_ahead), for a later change of the flush.
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _record: Upcoming<'_, K, Change<V>>) {}
}

/// The inputs of a store factory.
#[derive(Clone)]
pub struct StoreBuilder {
    /// The store's name.
    pub name: Arc<str>,
    /// The store's id in the task's state.
    pub id: StoreId,
    /// Whether its rows are in RocksDB.
    pub persistent: bool,
    /// [`StoreDefinition::headers_of_deletes`](crate::topology::StoreDefinition::headers_of_deletes).
    pub headers_of_deletes: bool,
    /// The changelog; `None` if logging is disabled.
    pub changelog: Option<Changelog>,
    /// The topic name passed to serdes: the changelog topic, or the store's name if logging is disabled.
    pub topic: Arc<str>,
    /// The thread's cache budget.
    pub budget: Rc<CacheBudget>,
    /// The store's metrics.
    pub meter: Rc<StoreMeter>,
}

impl StoreBuilder {
    /// Writes a row, or a tombstone for `None`, to the changelog if there is one, so that a restore can replay it.
    /// `timestamp_ms` is event time.
    ///
    /// # Errors
    /// Fails if the record is larger than Kafka can carry.
    pub fn log(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        match &self.changelog {
            Some(changelog) => changelog.log(cx, key, value, timestamp_ms, headers),
            None => Ok(()),
        }
    }

    /// Serializes a key. Returns `None` for a null key.
    pub(super) fn encode_key<K: 'static>(
        &self,
        cx: &TaskContext,
        serde: &SharedSerde<K>,
        key: &K,
    ) -> ProcessResult<Option<Vec<u8>>> {
        // Most keys then need a single allocation.
        let mut bytes = Vec::with_capacity(32);
        let present = serde
            .serialize_guarded(&self.topic, key, &mut bytes)
            .map_err(|source| self.unwritable(cx, "key", source))?;
        Ok(present.then_some(bytes))
    }

    /// Creates the error for an update that took the only copy of a cached row and did not return it.
    #[cold]
    pub(super) fn row_not_returned(&self, cx: &TaskContext) -> Box<Error> {
        Box::new(Error::TaskCorrupted {
            task: cx.task(),
            store: self.name.to_string(),
            reason: format!(
                "a cached row was lost at {}, because an `update` did not return it; this work was not committed. To \
                 leave a row unchanged, return it as it was passed in",
                cx.place()
            ),
        })
    }

    pub(super) fn unwritable(&self, cx: &TaskContext, what: &'static str, source: SerdeError) -> Box<Error> {
        if let Some(stop) = Error::if_unavailable(cx.task(), cx.place(), &source) {
            return stop.noted();
        }
        Error::Serialize {
            what,
            node: self.name.to_string(),
            task: cx.task(),
            topic: self.topic.to_string(),
            place: Some(cx.place()),
            source,
        }
        .noted()
    }
}

/// A factory for one typed store per task.
pub trait StoreFactory: Send + Sync {
    /// Builds the store.
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore>;

    /// Builds the store so that it forwards each update immediately. Event-time order needs this where the time of a
    /// cache flush could change a result. The default builds it with a cache budget of 0.
    fn build_forwarding_immediately(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        let budget = builder.budget.without_caching();
        self.build(StoreBuilder { budget, ..builder })
    }

    /// Returns whether stored values have an event-time prefix, which a restore takes from the changelog record.
    fn is_timestamped(&self) -> bool {
        true
    }

    /// Returns the key of the store's own clock in the offset-commit metadata, if it has one.
    fn clock_key(&self) -> Option<&str> {
        None
    }

    /// Returns how long after its timestamp a table's row [expires](super::expiry_store), in milliseconds.
    fn ttl_ms(&self) -> Option<i64> {
        None
    }

    /// Returns whether this is a suppress buffer, whose changelog records may use an older format version.
    fn is_suppress_buffer(&self) -> bool {
        false
    }

    /// Returns the serdes with which [queries](crate::query) read the rows, or `None` if the rows are internal.
    fn serdes(&self) -> Option<StoreSerdes> {
        None
    }

    /// Returns what queries get instead of the stored values, if anything.
    fn computed_values(&self) -> Option<&crate::stores::ComputedValues> {
        None
    }

    /// Returns named definitions that give the stored rows their meaning. A lockfile records them: one may be added, but
    /// neither changed nor removed.
    fn definitions(&self) -> &[(String, String)] {
        &[]
    }

    /// Returns the row formats that a lockfile records, if known.
    fn formats(&self) -> Option<StoreFormats> {
        None
    }
}

/// The formats of a store's rows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreFormats {
    /// The key format, excluding the window.
    pub key: Format,
    /// The value format, excluding the event time.
    pub value: Format,
    /// The window size in milliseconds. Rows store only the window start.
    pub window_size_ms: Option<i64>,
}

impl StoreFormats {
    /// Returns the formats of these key and value serdes.
    #[must_use]
    pub fn of<K, V>(key: &(impl Serde<K> + ?Sized), value: &(impl Serde<V> + ?Sized)) -> Self {
        StoreFormats {
            key: Format::of(key),
            value: Format::of(value),
            window_size_ms: None,
        }
    }
}

#[derive(Clone)]
struct Entry {
    managed: Rc<dyn ManagedStore>,
    any: Rc<dyn Any>,
}

/// The typed stores of one task, by name and in topological order. Cloning shares them.
#[derive(Clone, Default)]
pub struct TaskStores {
    by_name: Rc<BTreeMap<Arc<str>, Entry>>,
    order: Rc<Vec<Rc<dyn ManagedStore>>>,
}

impl TaskStores {
    /// Creates the set from the stores in flush order.
    pub(crate) fn new(stores: Vec<(Arc<str>, Rc<dyn ManagedStore>)>) -> Self {
        let order = stores.iter().map(|(_, store)| Rc::clone(store)).collect();
        let entry = |managed: Rc<dyn ManagedStore>| Entry {
            any: Rc::clone(&managed).as_any(),
            managed,
        };
        let by_name = stores.into_iter().map(|(name, store)| (name, entry(store))).collect();
        TaskStores {
            by_name: Rc::new(by_name),
            order: Rc::new(order),
        }
    }

    /// Returns the named store as an `S`, or `None` if no store has that name and type.
    #[must_use]
    pub fn get<S: 'static>(&self, name: &str) -> Option<Rc<S>> {
        Rc::clone(&self.by_name.get(name)?.any).downcast::<S>().ok()
    }

    /// Returns the time from which each store's rows are needed; see [`ManagedStore::needed_from`].
    pub(crate) fn needed_from(&self, cx: &mut TaskContext) -> BTreeMap<Arc<str>, i64> {
        cx.outlived(|cx| {
            let told = self
                .by_name
                .iter()
                .map(|(name, store)| (name, store.managed.needed_from(cx)));
            let told = told.filter_map(|(name, time)| Some((Arc::clone(name), time.filter(|time| *time > 0)?)));
            told.collect()
        })
    }

    /// Flushes every store in topological order, repeating until nothing is dirty. A flush may dirty a downstream store
    /// and, through a processor, even an upstream one.
    pub(crate) fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        const ROUNDS: usize = 100;
        for _ in 0..ROUNDS {
            for store in self.order.iter() {
                store.flush(cx)?;
            }
            if !self.order.iter().any(|store| store.is_dirty()) {
                return Ok(());
            }
        }
        Err(bug(format!(
            "the stores of task {} are still dirty after {ROUNDS} flushes",
            cx.task()
        )))
    }

    /// Writes one store's dirty cache entries to the task's storage.
    pub(crate) fn show_dirty(&self, cx: &mut TaskContext, store: &str) -> ProcessResult {
        let entry = self.by_name.get(store);
        entry.map_or(Ok(()), |entry| entry.managed.show_dirty(cx))
    }

    /// Returns whether there is anything to flush.
    pub(crate) fn is_dirty(&self) -> bool {
        self.order.iter().any(|store| store.is_dirty())
    }

    /// Returns the stores in flush order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &dyn ManagedStore> {
        self.order.iter().map(|store| &**store)
    }

    /// Bytes charged for cached entries of all stores.
    pub(crate) fn cached_bytes(&self) -> usize {
        self.order.iter().map(|store| store.cached_bytes()).sum()
    }

    /// Brings the caches back under the budget; called between records.
    pub(crate) fn evict(&self, cx: &mut TaskContext, budget: &CacheBudget) -> ProcessResult {
        let mut largest: Vec<_> = self.by_name.values().map(|entry| &entry.managed).collect();
        largest.sort_by_key(|store| std::cmp::Reverse(store.cached_bytes()));
        for store in largest {
            if budget.is_over() {
                store.evict(cx)?;
            }
        }
        Ok(())
    }
}
