//! A store that evicts its least recently used rows.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::layout::{KeyValueLayout, Layout};
use super::managed::{ManagedStore, StoreBuilder, ValueAndTimestamp};
use super::read::Rows;
use super::typed::{StoreOptions, TypedStore, Update};
use crate::Record;
use crate::error::ProcessResult;
use crate::processor::TaskContext;
use crate::serde::SharedSerde;

type Bytes = Rc<[u8]>;

/// The keys by their last use.
#[derive(Default)]
struct Order {
    by_key: FxHashMap<Bytes, u64>,
    by_use: BTreeMap<u64, Bytes>,
    next: u64,
}

impl Order {
    fn used(&mut self, key: &[u8]) {
        let known = self.by_key.get(key).and_then(|before| self.by_use.remove(before));
        let key = known.unwrap_or_else(|| key.into());
        self.by_key.insert(Rc::clone(&key), self.next);
        self.by_use.insert(self.next, key);
        self.next += 1;
    }

    fn remove(&mut self, key: &[u8]) {
        if let Some(before) = self.by_key.remove(key) {
            self.by_use.remove(&before);
        }
    }
}

/// A key-value store with a maximum number of rows. When it is full, a new row evicts the least recently read or
/// written one, which is also deleted from the changelog.
///
/// The usage order is not persisted: after a restart, rows are ordered by event time. The store is never cached. Java
/// counterpart: `MemoryLRUCache` (`Stores.lruMap`), which uses changelog order after a restart.
pub struct LruStore<K: 'static, V> {
    rows: TypedStore<KeyValueLayout<K>, V>,
    max_rows: usize,
    /// `None` until the first use.
    order: RefCell<Option<Order>>,
}

impl<K: 'static, V: 'static> LruStore<K, V> {
    /// Returns the store's name.
    #[must_use]
    pub fn name(&self) -> &str {
        self.rows.name()
    }

    /// Returns a row and marks it as used, or returns `None` if it is absent or the key is null.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn get(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<Option<ValueAndTimestamp<V>>>
    where
        V: Clone,
    {
        self.learn(cx)?;
        let row = self.rows.get(cx, key)?;
        if let (Some(_), Some(bytes)) = (&row, self.identity(cx, key)?) {
            self.with_order(|order| order.used(&bytes));
        }
        Ok(row)
    }

    /// Writes a row and evicts any excess rows. `None` deletes it. `record` supplies the event time and headers.
    ///
    /// # Errors
    /// Fails if a row cannot be read or written.
    pub fn put<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        value: Option<V>,
        record: Record<'_, KR, VR>,
    ) -> ProcessResult<Update<V>> {
        self.learn(cx)?;
        let Some(bytes) = self.identity(cx, key)? else {
            return Ok(Update::NullKey);
        };
        let deletes = value.is_none();
        let update = self.rows.put(cx, key, value, record)?;
        self.with_order(|order| match deletes {
            true => order.remove(&bytes),
            false => order.used(&bytes),
        });
        while let Some(eldest) = self.take_excess() {
            let eldest = self.rows.layout.decode(&self.rows.base.topic, &eldest);
            let eldest = eldest.map_err(|source| self.rows.unreadable(cx, &source))?;
            self.rows.put(cx, &eldest, None, record)?;
        }
        Ok(update)
    }

    /// Returns the number of rows.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn len(&self, cx: &mut TaskContext) -> ProcessResult<usize> {
        self.learn(cx)?;
        Ok(self.with_order(|order| order.by_key.len()).unwrap_or(0))
    }

    /// Returns `true` if there are no rows.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn is_empty(&self, cx: &mut TaskContext) -> ProcessResult<bool> {
        Ok(self.len(cx)? == 0)
    }

    /// Returns all rows, ordered by key bytes, without marking them as used.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn all(&self, cx: &mut TaskContext) -> ProcessResult<Rows<K, V>> {
        self.rows.all(cx)
    }

    /// Records the order of the rows in the task's state, before the first use.
    fn learn(&self, cx: &mut TaskContext) -> ProcessResult {
        if self.order.borrow().is_some() {
            return Ok(());
        }
        let mut stored = Vec::new();
        for row in self.rows.all(cx)? {
            let (key, value) = row?;
            stored.push((value.timestamp_ms, self.identity(cx, &key)?.unwrap_or_default()));
        }
        stored.sort();
        let mut order = Order::default();
        stored.iter().for_each(|(_, key)| order.used(key));
        *self.order.borrow_mut() = Some(order);
        Ok(())
    }

    fn identity(&self, cx: &TaskContext, key: &K) -> ProcessResult<Option<Vec<u8>>> {
        self.rows.base.encode_key(cx, self.rows.layout.key_serde(), key)
    }

    fn with_order<R>(&self, work: impl FnOnce(&mut Order) -> R) -> Option<R> {
        self.order.borrow_mut().as_mut().map(work)
    }

    /// Takes the least recently used key if the store is over capacity.
    fn take_excess(&self) -> Option<Bytes> {
        let mut order = self.order.borrow_mut();
        let order = order.as_mut().filter(|order| order.by_key.len() > self.max_rows)?;
        let (_, key) = order.by_use.pop_first()?;
        order.by_key.remove(&key);
        Some(key)
    }
}

/// Creates a store for a task that holds up to `max_rows` rows (at least one).
pub fn new_lru_store<K: 'static, V: 'static>(
    base: StoreBuilder,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    max_rows: usize,
) -> LruStore<K, V> {
    let options = StoreOptions {
        caching: false,
        timestamped: true,
    };
    LruStore {
        rows: TypedStore::new(base, KeyValueLayout::new(key), value, options),
        max_rows: max_rows.max(1),
        order: RefCell::new(None),
    }
}

impl<K: 'static, V: 'static> ManagedStore for LruStore<K, V> {
    fn check_stored_keys(&self, cx: &mut TaskContext) -> ProcessResult {
        self.rows.check_stored_keys(cx)
    }

    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        self.rows.flush(cx)
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}
