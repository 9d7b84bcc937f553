//! Versioned stores and stores with a time to live (TTL).

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use streams_core::query::StoreSerdes;
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::stores::{
    ManagedStore, StoreBuilder, StoreFactory, StoreFormats, new_ttl_store, new_versioned_store,
};

use super::{KeyValueShape, StateStore, Stores};
use crate::windows::millis;

/// The retention policy for a key's values.
#[derive(Clone, Copy, Debug)]
pub(super) enum Retention {
    /// Keeps the latest value indefinitely.
    Last,
    /// Keeps all versions within `history_ms`.
    Versions { history_ms: i64 },
    /// Keeps the latest value for `ttl_ms`, unless it has its own expiry time.
    Ttl { ttl_ms: i64 },
}

impl Stores {
    /// Defines a versioned store, which keeps each key's values with their validity intervals.
    ///
    /// Lookups and late updates can reach back `history` in event time. Processors access it with `versioned_store`.
    /// Java: `versionedKeyValueStoreBuilder` (KIP-889).
    #[must_use]
    pub fn versioned<K: DefaultSerde, V: DefaultSerde>(name: &str, history: Duration) -> StateStore<K, V> {
        StateStore {
            life: Retention::Versions {
                history_ms: millis(history),
            },
            ..StateStore::new(name, K::shared(), V::shared(), KeyValueShape)
        }
    }

    /// Defines a store whose rows expire `ttl` of event time after they are written, or at the time passed to
    /// [`put_until`](crate::TtlStore::put_until).
    ///
    /// An expired row is invisible. The next commit removes it and writes a tombstone, so the changelog and all
    /// replicas shrink too. Expiry follows the task's stream time: without new records, nothing expires. Processors
    /// access the store with `ttl_store`. For a table, use [`Materialized::ttl`](crate::Materialized::ttl). Not in Java.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// /// Forwards the first record of each key in a minute.
    /// struct First;
    /// impl Processor<String, i64, String, i64> for First {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         let seen = cx.ttl_store::<String, bool>("seen")?;
    ///         if seen.get(cx, record.key)?.is_none() {
    ///             seen.put(cx, record.key, Some(&true), record)?;
    ///             cx.forward(record)?;
    ///         }
    ///         Ok(())
    ///     }
    /// }
    /// run(|b| {
    ///     b.add_state_store(Stores::ttl::<String, bool>("seen", MINUTE));
    ///     b.stream::<String, i64>("in").process_with(|| First, Connect::stores(["seen"])).to("out")
    /// })
    /// .pipe("in", [("a", 1, at(0)), ("a", 2, at(59_999)), ("a", 3, at(60_000))])
    /// .gives("out", [("a", 1, at(0)), ("a", 3, at(60_000))]);
    /// ```
    #[must_use]
    pub fn ttl<K: DefaultSerde, V: DefaultSerde>(name: &str, ttl: Duration) -> StateStore<K, V> {
        let (key, value, ttl_ms) = (K::shared(), V::shared(), millis(ttl));
        StateStore {
            life: Retention::Ttl { ttl_ms },
            special: Some(Arc::new(TtlFactory { key, value, ttl_ms })),
            ..StateStore::new(name, K::shared(), V::shared(), KeyValueShape)
        }
    }
}

pub(super) struct VersionedFactory<K, V> {
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    /// Kept only so that `build` can reject it.
    pub(super) ttl_ms: Option<i64>,
}

impl<K: 'static, V: 'static> StoreFactory for VersionedFactory<K, V> {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        Rc::new(new_versioned_store(builder, key, value))
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        Some(StoreSerdes::of(&self.key, &self.value))
    }

    fn formats(&self) -> Option<StoreFormats> {
        Some(StoreFormats::of(&*self.key, &*self.value))
    }

    fn ttl_ms(&self) -> Option<i64> {
        self.ttl_ms
    }

    fn is_timestamped(&self) -> bool {
        false
    }
}

struct TtlFactory<K, V> {
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    ttl_ms: i64,
}

impl<K: 'static, V: 'static> StoreFactory for TtlFactory<K, V> {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        Rc::new(new_ttl_store(builder, key, value, self.ttl_ms))
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        Some(StoreSerdes::of(&self.key, &self.value))
    }

    fn formats(&self) -> Option<StoreFormats> {
        Some(StoreFormats::of(&*self.key, &*self.value))
    }
}
