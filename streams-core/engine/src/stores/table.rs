//! The store of a table, versioned or not, as it was materialized. Java: `KeyValueStoreWrapper`.

use std::rc::Rc;

use super::KeyValueStore;
use super::journal::Redo;
use super::managed::{FlushListener, TaskStores, ValueAndTimestamp};
use super::read::StoredBytes;
use super::timers::expiry::RowExpiry;
use super::typed::Update;
use super::versioned::VersionedStore;
use crate::error::ProcessResult;
use crate::processor::{ReadAhead, TaskContext};
use crate::serde::SharedSerde;
use crate::{BoxError, Record};

/// The store of a non-windowed table.
pub enum TableStore<K: 'static, V> {
    /// Keeps the last value received, regardless of its timestamp.
    Plain(Rc<KeyValueStore<K, V>>),
    /// Like `Plain`, but deletes a row once its TTL has passed.
    Expiring(Rc<KeyValueStore<K, V>>),
    /// Keeps a history of values. The current one has the highest timestamp.
    Versioned(Rc<VersionedStore<K, V>>),
}

impl<K: 'static, V> Clone for TableStore<K, V> {
    fn clone(&self) -> Self {
        match self {
            TableStore::Plain(store) => TableStore::Plain(Rc::clone(store)),
            TableStore::Expiring(store) => TableStore::Expiring(Rc::clone(store)),
            TableStore::Versioned(store) => TableStore::Versioned(Rc::clone(store)),
        }
    }
}

impl<K: 'static, V: 'static> TableStore<K, V> {
    /// Returns the store with this name and these types, if there is one.
    pub(crate) fn find(stores: &TaskStores, name: &str) -> Option<Self> {
        let Some(store) = stores.get::<KeyValueStore<K, V>>(name) else {
            return stores.get::<VersionedStore<K, V>>(name).map(TableStore::Versioned);
        };
        Some(match RowExpiry::attach(stores, &store) {
            true => TableStore::Expiring(store),
            false => TableStore::Plain(store),
        })
    }

    /// Sets the listener for the changes that a cached store flushes, and whether changes include old values.
    pub fn set_listener(&self, listener: Rc<dyn FlushListener<K, V>>, send_old: bool) {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.set_listener(listener, send_old),
            TableStore::Versioned(store) => store.set_send_old(send_old),
        }
    }

    /// Writes a row at the record's event time. `None` deletes it.
    ///
    /// # Errors
    /// Fails if the row cannot be read or written.
    pub fn put<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        value: Option<V>,
        record: Record<'_, KR, VR>,
    ) -> ProcessResult<Update<V>> {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.put(cx, key, value, record),
            TableStore::Versioned(store) => store.put(cx, key, value, record),
        }
    }

    /// Replaces the latest row with the result of `change`; see [`TypedStore::update`](super::TypedStore::update).
    ///
    /// # Errors
    /// Fails if the row cannot be read or written, or `change` fails fatally.
    pub fn update<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.update(cx, key, record, change),
            TableStore::Versioned(store) => store.update(cx, key, record, change),
        }
    }

    /// Registers the function of [`add`](Self::add). A versioned store needs none, because it caches no writes.
    pub fn redo<I: 'static>(
        &self,
        serde: SharedSerde<I>,
        add: impl Fn(&K, &I, V) -> Result<Option<V>, BoxError> + 'static,
    ) -> Option<Redo<I>> {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => Some(Redo::new(store, serde, add)),
            TableStore::Versioned(_) => None,
        }
    }

    /// Like [`update`](Self::update), where `change` adds the record's value to the row as the function of `redo` does.
    ///
    /// # Errors
    /// Fails if the row cannot be read or written, or `change` fails fatally.
    #[inline]
    pub fn add<I: 'static>(
        &self,
        cx: &mut TaskContext,
        redo: Option<&Redo<I>>,
        record: Record<'_, K, I>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let update = || self.update(cx, record.key, record, change);
        match (self, redo) {
            (TableStore::Plain(store) | TableStore::Expiring(store), Some(redo)) => {
                redo.update(store, record.value, update)
            }
            _ => update(),
        }
    }

    /// Passes the latest row's value and event time (ms since the Unix epoch), or `None`, to `read`.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn read<R>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        read: impl FnOnce(Option<(&V, i64)>) -> R,
    ) -> ProcessResult<R> {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.read(cx, key, read),
            TableStore::Versioned(store) => store.read(cx, key, read),
        }
    }

    /// Requests a key's latest row, which a record will read or write.
    pub fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.read_ahead(rows, key),
            TableStore::Versioned(store) => store.read_ahead(rows, key),
        }
    }

    /// Returns the state of the last row's stored bytes, without serializing the value again.
    ///
    /// # Errors
    /// Fails if the store cannot be read.
    pub fn stored_bytes(&self, cx: &mut TaskContext, key: &K) -> ProcessResult<StoredBytes> {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.stored_bytes(cx, key),
            TableStore::Versioned(store) => store.stored_bytes(cx, key),
        }
    }

    /// Passes the row that was valid at `as_of_ms` to `read`. An unversioned store passes its latest row.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn read_as_of<R>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        as_of_ms: i64,
        read: impl FnOnce(Option<(&V, i64)>) -> R,
    ) -> ProcessResult<R> {
        match self {
            TableStore::Plain(store) | TableStore::Expiring(store) => store.read(cx, key, read),
            TableStore::Versioned(store) => store.read_as_of(cx, key, as_of_ms, read),
        }
    }
}
