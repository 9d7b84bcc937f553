//! Store access for tests.

use std::rc::Rc;
use std::sync::Arc;

use streams_state::StorePage;

use super::computed::query_failed;
use super::driver::TopologyTestDriver;
use crate::error::{Error, ProcessResult};
use crate::processor::TaskContext;
use crate::query::{
    LocalStores, QueryEnvironment, QueryError, ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyVersionedStore,
    ReadOnlyWindowStore, StoreRequest,
};
use crate::runtime::GlobalCore;
use crate::stores::{
    KeyValueStore, SessionStore, TtlStore, ValueAndTimestamp, VersionedStore, VersionedValue, WindowStore,
};
use crate::test_driver::planned_topology;
use crate::{TaskId, Window, Windowed};

impl TopologyTestDriver {
    /// Returns a read-only view of a key-value store's committed state, like `KafkaStreams::store`, so that a test can
    /// run production queries.
    ///
    /// ```
    /// # use streams_core::test_driver::TopologyTestDriver;
    /// # use streams_core::query::QueryError;
    /// fn bill(driver: &TopologyTestDriver, tenant: &String) -> Result<Option<i64>, QueryError> {
    ///     let bills = driver.store::<String, i64>("bills")?;
    ///     Ok(bills.get(tenant)?.result.map(|row| row.value))
    /// }
    /// ```
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types.
    pub fn store<K: 'static, V: 'static>(&self, name: &str) -> Result<ReadOnlyKeyValueStore<K, V>, QueryError> {
        local_stores(self).store(name)
    }

    /// Returns a window store, like [`store`](Self::store).
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types.
    pub fn window_store<K: 'static, V: 'static>(&self, name: &str) -> Result<ReadOnlyWindowStore<K, V>, QueryError> {
        local_stores(self).store(name)
    }

    /// Returns a session store, like [`store`](Self::store).
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types.
    pub fn session_store<K: 'static, V: 'static>(&self, name: &str) -> Result<ReadOnlySessionStore<K, V>, QueryError> {
        local_stores(self).store(name)
    }

    /// Returns a versioned store, like [`store`](Self::store).
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types.
    pub fn versioned_store<K: 'static, V: 'static>(
        &self,
        name: &str,
    ) -> Result<ReadOnlyVersionedStore<K, V>, QueryError> {
        local_stores(self).store(name)
    }

    /// Returns a key's row from whichever task has it, or `None`. Java: `getKeyValueStore(name).get(key)`.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or the row cannot be read.
    pub fn key_value<K: 'static, V: Clone + 'static>(
        &mut self,
        store: &str,
        key: &K,
    ) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        if let Some(serdes) = self.computed_serdes::<K, V>(store) {
            let key = serdes.key_bytes(key).map_err(query_failed)?;
            return Ok(self.computed_rows(&serdes, Some(key))?.pop().map(|(_, row)| row));
        }
        let kind = kind::<K, V>("key-value");
        self.first_in(store, &kind, |typed: &KeyValueStore<K, V>, cx| typed.get(cx, key))
    }

    /// Returns all rows of a key-value store, ordered by task, then key bytes. Java: `getKeyValueStore(name).all()`.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or a row cannot be read.
    pub fn key_values<K: 'static, V: 'static>(&mut self, store: &str) -> ProcessResult<Vec<(K, ValueAndTimestamp<V>)>> {
        if let Some(serdes) = self.computed_serdes::<K, V>(store) {
            return self.computed_rows(&serdes, None);
        }
        let mut all = Vec::new();
        self.first_in(store, &kind::<K, V>("key-value"), |typed: &KeyValueStore<K, V>, cx| {
            for row in typed.all(cx)? {
                all.push(row?);
            }
            Ok(None::<()>)
        })?;
        Ok(all)
    }

    /// Returns a key's row in the window that starts at `start_ms` (ms since the Unix epoch), or `None`. Java:
    /// `getWindowStore(name).fetch(key, time)`.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or the row cannot be read.
    pub fn window_value<K: Clone + 'static, V: Clone + 'static>(
        &mut self,
        store: &str,
        key: &K,
        start_ms: i64,
    ) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        let windowed = Windowed::new(key.clone(), Window::new(start_ms, start_ms));
        let kind = kind::<K, V>("window");
        self.first_in(store, &kind, |typed: &WindowStore<K, V>, cx| typed.get(cx, &windowed))
    }

    /// Returns all rows whose windows start from `from_ms` to `to_ms` (inclusive, ms since the Unix epoch), ordered by
    /// task, time bucket, key bytes and start. Java: `getWindowStore(name).fetchAll(from, to)`.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or a row cannot be read.
    pub fn window_values<K: 'static, V: 'static>(
        &mut self,
        store: &str,
        from_ms: i64,
        to_ms: i64,
    ) -> ProcessResult<Vec<(Windowed<K>, ValueAndTimestamp<V>)>> {
        let mut all = Vec::new();
        self.first_in(store, &kind::<K, V>("window"), |typed: &WindowStore<K, V>, cx| {
            let mut rows = typed.fetch_all(cx, from_ms, to_ms)?;
            while let Some(row) = typed.next_row(cx, &mut rows)? {
                all.push(row);
            }
            Ok(None::<()>)
        })?;
        Ok(all)
    }

    /// Returns a key's sessions from whichever task has them, ordered by end. Java: `getSessionStore(name).fetch(key)`.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or a row cannot be read.
    pub fn session_values<K: 'static, V: 'static>(&mut self, store: &str, key: &K) -> ProcessResult<Vec<(Window, V)>> {
        let kind = kind::<K, V>("session");
        let found = self.first_in(store, &kind, |typed: &SessionStore<K, V>, cx| {
            let sessions = typed.find(cx, key, 0, i64::MAX)?;
            Ok((!sessions.is_empty()).then_some(sessions))
        })?;
        Ok(found.unwrap_or_default())
    }

    /// Returns a key's row in a TTL store, unless it has expired.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or the row cannot be read.
    pub fn ttl_value<K: 'static, V: 'static>(
        &mut self,
        store: &str,
        key: &K,
    ) -> ProcessResult<Option<ValueAndTimestamp<V>>> {
        let kind = kind::<K, V>("ttl");
        self.first_in(store, &kind, |typed: &TtlStore<K, V>, cx| typed.get(cx, key))
    }

    /// Returns the version of a key that was valid at `as_of_ms` (ms since the Unix epoch; `i64::MAX` for the latest),
    /// from whichever task has it. Java: `getVersionedKeyValueStore(name).get(key, time)`.
    ///
    /// # Errors
    /// Fails if there is no store with this name and these types, or the row cannot be read.
    pub fn version_as_of<K: 'static, V: 'static>(
        &mut self,
        store: &str,
        key: &K,
        as_of_ms: i64,
    ) -> ProcessResult<Option<VersionedValue<V>>> {
        let kind = kind::<K, V>("versioned");
        self.first_in(store, &kind, |typed: &VersionedStore<K, V>, cx| {
            typed.get_as_of(cx, key, as_of_ms)
        })
    }

    /// Queries each task's store and the global store until one returns a result.
    fn first_in<S: 'static, R>(
        &mut self,
        store: &str,
        kind: &str,
        mut ask: impl FnMut(&S, &mut TaskContext) -> ProcessResult<Option<R>>,
    ) -> ProcessResult<Option<R>> {
        let tasks: Vec<TaskId> = self.core.status().tasks.iter().map(|task| task.id).collect();
        let mut found = false;
        for task in tasks {
            let Some((stores, cx)) = self.core.task_parts(task) else {
                continue;
            };
            let Some(typed): Option<Rc<S>> = stores.get(store) else {
                continue;
            };
            found = true;
            if let Some(row) = ask(&typed, cx)? {
                return Ok(Some(row));
            }
        }
        if let Some((stores, cx)) = self.global.as_mut().map(GlobalCore::task_parts)
            && let Some(typed) = stores.get::<S>(store)
        {
            return ask(&typed, cx);
        }
        if found {
            Ok(None)
        } else {
            Err(self.no_store(store, kind))
        }
    }

    fn no_store(&self, store: &str, kind: &str) -> Box<Error> {
        let stores: Vec<&str> = planned_topology(self)
            .subtopologies
            .iter()
            .flat_map(|sub| &sub.stores)
            .chain(planned_topology(self).global.iter().map(|global| &global.store))
            .map(|name| &**name)
            .collect();
        Box::new(Error::Topics {
            message: format!(
                "no task has a {kind} named `{store}`; available stores (of any kind): {}",
                stores.join(", ")
            ),
        })
    }
}

/// Returns the byte-level query interface, for example for a server.
#[must_use]
pub fn local_stores(driver: &TopologyTestDriver) -> Arc<LocalStores> {
    let process = &driver.process;
    Arc::new(LocalStores::new(
        Arc::clone(&process.topology),
        Arc::clone(&process.plan),
        Arc::clone(&process.queries),
        Box::new(HandMovedClock(driver.now_ms)),
    ))
}

/// Calls `ask` with the store of each task in turn, or with the global store, until it returns `Some`. Its writes
/// are committed with the next record. Java: `getStateStore(name)`.
///
/// ```
/// # use streams_core::test_driver::TopologyTestDriver;
/// # use streams_core::ProcessResult;
/// use streams_core::stores::{Direction, KeyValueStore};
/// /// The highest key.
/// fn last(driver: &mut TopologyTestDriver) -> ProcessResult<Option<String>> {
///     streams_core::test_driver::ask_store(driver, "counts", |counts: &KeyValueStore<String, i64>, cx| {
///         counts.range(cx, None, None, Direction::Reverse)?.next().map(|row| Ok(row?.0)).transpose()
///     })
/// }
/// ```
///
/// # Errors
/// Fails if there is no store with this name and type, or if `ask` fails.
pub fn ask_store<S: 'static, R>(
    driver: &mut TopologyTestDriver,
    store: &str,
    ask: impl FnMut(&S, &mut TaskContext) -> ProcessResult<Option<R>>,
) -> ProcessResult<Option<R>> {
    let kind = format!("store of type `{}`", std::any::type_name::<S>());
    driver.first_in(store, &kind, ask)
}

/// The driver's clock at the time the stores were requested.
struct HandMovedClock(i64);

impl QueryEnvironment for HandMovedClock {
    fn now_ms(&self) -> i64 {
        self.0
    }

    fn ask(&self, _: TaskId, request: &StoreRequest) -> Result<StorePage, QueryError> {
        Err(QueryError::Invalid {
            store: request.store.clone(),
            reason: "the test driver has no stream thread to query; use `ask_store` to read uncommitted state"
                .to_owned(),
        })
    }
}

/// Describes the requested store type.
fn kind<K, V>(kind: &str) -> String {
    let (key, value) = (std::any::type_name::<K>(), std::any::type_name::<V>());
    format!("{kind} store with keys `{key}` and values `{value}`")
}
