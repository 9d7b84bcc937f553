//! Store definitions, both for user processors and for DSL operators.

mod of_operators;
mod partitioned;
mod shape;
mod special;
mod timed;

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use streams_core::query::{ComputedValues, StoreSerdes};
use streams_core::serde::{DefaultSerde, Serde, SharedSerde};
use streams_core::stores::{
    Layout, ManagedStore, StoreBuilder, StoreFactory, StoreFormats, StoreOptions, TypedStore, WindowEnds,
};
use streams_core::topology::{ChangelogDefinition, Placement, StoreDefinition, StoreRole};
use streams_state::StoreSpec;

use crate::config::{Materialized, StoreSettings, store_settings};
use crate::windows::millis;
pub(crate) use of_operators::{join_window_store, suppress_buffer, unmatched_store};
pub(crate) use shape::{KeyValueShape, SessionShape, Shape, StoreShape, WindowShape};
use streams_core::codec::MetadataKey;
use timed::{Retention, VersionedFactory};

/// Constructors for the named stores that processors use. Add each store to the builder. Java counterpart: `Stores`.
///
/// Key-value, window, session, TTL and LRU stores have `delete` and `all`. A versioned store has `delete` but no `all`:
/// as in Java, it is read by key only.
///
/// Rows in `Stores::window` and `Stores::session` expire by the latest window start or session end in the store.
/// Commits delete them in buckets of half the retention, at least one minute. Until then, a processor can still read
/// them.
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// /// Forwards a value only if it differs from the last one of its key.
/// struct Changes;
/// impl Processor<String, i64, String, i64> for Changes {
///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
///         let last = cx.key_value_store::<String, i64>("last")?;
///         if last.get(cx, record.key)?.is_some_and(|row| row.value == *record.value) {
///             return Ok(());
///         }
///         last.put(cx, record.key, Some(*record.value), record)?;
///         Ok(cx.forward(record)?)
///     }
/// }
/// run(|b| {
///     b.add_state_store(Stores::key_value::<String, i64>("last"));
///     b.stream::<String, i64>("in").process_with(|| Changes, Connect::stores(["last"])).to("out")
/// })
/// .pipe("in", [("a", 1, at(0)), ("a", 1, at(1)), ("a", 2, at(2))])
/// .gives("out", [("a", 1, at(0)), ("a", 2, at(2))]);
/// ```
pub struct Stores;

impl Stores {
    /// Defines a key-value store whose values carry the event time of their last update. Java:
    /// `timestampedKeyValueStoreBuilder`.
    #[must_use]
    pub fn key_value<K: DefaultSerde, V: DefaultSerde>(name: &str) -> StateStore<K, V> {
        StateStore::new(name, K::shared(), V::shared(), KeyValueShape)
    }

    /// Defines a store like [`key_value`](Self::key_value), with explicit serdes.
    #[must_use]
    pub fn key_value_with<K: 'static, V: 'static>(
        name: &str,
        key: impl Serde<K>,
        value: impl Serde<V>,
    ) -> StateStore<K, V> {
        StateStore::new(name, Arc::new(key), Arc::new(value), KeyValueShape)
    }

    /// Defines a window store, keyed by key and window start, for windows of `size`.
    ///
    /// A row expires once the latest window start written is `retention` past its own, and is removed with its time
    /// bucket at a commit. Java: `timestampedWindowStoreBuilder`.
    #[must_use]
    pub fn window<K: DefaultSerde, V: DefaultSerde>(
        name: &str,
        retention: Duration,
        size: Duration,
    ) -> StateStore<K, V> {
        let shape = WindowShape {
            ends: WindowEnds::Size(millis(size)),
            retention_ms: millis(retention),
            bucket_ms: None,
        };
        StateStore::new(name, K::shared(), V::shared(), shape)
    }

    /// Defines a session store, keyed by key and session.
    ///
    /// A row expires once the latest session end written is `retention` past its own, and is removed with its time
    /// bucket at a commit. Java: `sessionStoreBuilder`.
    #[must_use]
    pub fn session<K: DefaultSerde, V: DefaultSerde>(name: &str, retention: Duration) -> StateStore<K, V> {
        let shape = SessionShape {
            retention_ms: millis(retention),
        };
        StateStore::new(name, K::shared(), V::shared(), shape)
    }
}

/// The definition of a store: name, serdes, caching, changelog and storage type. Java counterpart: `StoreBuilder`.
pub struct StateStore<K, V> {
    name: String,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    shape: Shape,
    store: StoreSettings,
    /// Whether a DSL operator owns the store, in which case the topology's store settings apply.
    of_operation: bool,
    logs_headers: bool,
    life: Retention,
    timestamped: bool,
    open: Open<K, V>,
    /// Replaces the factory of a `TypedStore`.
    special: Option<Arc<dyn StoreFactory>>,
    placement: Placement,
    role: StoreRole,
    pub(crate) computed: Option<ComputedValues>,
    pub(crate) definitions: Vec<(String, String)>,
}

impl<K: 'static, V: 'static> StateStore<K, V> {
    fn new(name: &str, key: SharedSerde<K>, value: SharedSerde<V>, shape: impl StoreShape) -> Self {
        StateStore {
            name: name.to_owned(),
            key,
            value,
            shape: shape.shape(),
            open: Arc::new(move |factory, builder, forwarding| shape.open(factory, builder, forwarding)),
            store: StoreSettings {
                in_memory: Some(false),
                ..StoreSettings::with_caching(false)
            },
            of_operation: false,
            placement: Placement::Unknown,
            role: StoreRole::Rows,
            logs_headers: false,
            life: Retention::Last,
            timestamped: true,
            special: None,
            computed: None,
            definitions: Vec::new(),
        }
    }

    /// Defines the store of a DSL operator.
    pub(crate) fn of(
        name: &str,
        key: SharedSerde<K>,
        value: SharedSerde<V>,
        shape: impl StoreShape,
        materialized: &Materialized<K, V>,
    ) -> Self {
        StateStore {
            placement: Placement::by_key(&key),
            store: materialized.store.clone(),
            of_operation: true,
            life: materialized
                .history
                .map_or(Retention::Last, |history| Retention::Versions {
                    history_ms: millis(history),
                }),
            ..StateStore::new(name, key, value, shape)
        }
    }

    /// Stores rows without their event time.
    pub(crate) fn without_times(mut self) -> Self {
        self.timestamped = false;
        self
    }

    /// Writes each update's headers to its changelog record.
    pub(crate) fn logging_headers(mut self) -> Self {
        self.logs_headers = true;
        self
    }

    pub(crate) fn in_role(mut self, role: StoreRole) -> Self {
        self.role = role;
        self
    }

    pub(crate) fn definition(self) -> StoreDefinition {
        let mut spec = match (self.shape, self.life) {
            (Shape::KeyValue, Retention::Versions { history_ms }) => StoreSpec::versioned(&*self.name, history_ms),
            (Shape::KeyValue, Retention::Ttl { ttl_ms }) => StoreSpec::expiring(&*self.name, ttl_ms),
            (shape, _) => shape.spec(&self.name),
        };
        if self.store.in_memory == Some(true) {
            spec = spec.in_memory();
        }
        let versioned = matches!(self.life, Retention::Versions { .. });
        let place_is_open = self.store.in_memory.is_none() && !versioned;
        let headers_of_deletes = self.of_operation && !versioned;
        let changelog = self
            .store
            .logging
            .map(|configs| ChangelogDefinition::of(&spec).with_configs(configs));
        let options = StoreOptions {
            caching: self.store.caching,
            // A session has no timestamp other than its end, as in Java's session stores.
            timestamped: self.timestamped && !matches!(self.shape, Shape::Session(_)),
        };
        let (key, value, ttl_ms) = (self.key, self.value, self.store.ttl_ms);
        let factory: Arc<dyn StoreFactory> = match (self.shape, self.life, self.special) {
            (_, _, Some(factory)) => factory,
            (Shape::KeyValue, Retention::Versions { .. }, None) => Arc::new(VersionedFactory { key, value, ttl_ms }),
            (shape, _, None) => Arc::new(TypedFactory {
                key,
                value,
                options,
                ttl_ms,
                logs_headers: self.logs_headers,
                clock_key: (!self.of_operation && !matches!(shape, Shape::KeyValue))
                    .then(|| MetadataKey::Clock.with(&self.name).into()),
                shape,
                open: self.open,
                computed: self.computed,
                definitions: self.definitions,
            }),
        };
        StoreDefinition {
            spec,
            changelog,
            factory,
            global: false,
            headers_of_deletes,
            place_is_open,
            placement: self.placement,
            role: self.role,
        }
    }
}

store_settings!(
    StateStore,
    "Enables or disables the record cache, which writes one update per key and commit. It is off by default."
);

/// Creates a store with the layout of its shape.
type Open<K, V> = Arc<dyn Fn(&TypedFactory<K, V>, StoreBuilder, Forwarding) -> Rc<dyn ManagedStore> + Send + Sync>;

/// When a store with a cache forwards its updates.
#[derive(Clone, Copy)]
pub(crate) enum Forwarding {
    AtFlush,
    Immediately,
}

pub(crate) struct TypedFactory<K, V> {
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    options: StoreOptions,
    ttl_ms: Option<i64>,
    logs_headers: bool,
    shape: Shape,
    open: Open<K, V>,
    /// Set for a processor's window or session store, whose rows expire by the store's own clock.
    clock_key: Option<Arc<str>>,
    pub(crate) computed: Option<ComputedValues>,
    pub(crate) definitions: Vec<(String, String)>,
}

impl<K: 'static, V: 'static> TypedFactory<K, V> {
    fn with_layout(
        &self,
        builder: StoreBuilder,
        layout: impl Layout,
        retention_ms: Option<i64>,
        forwarding: Forwarding,
    ) -> Rc<dyn ManagedStore> {
        let store = TypedStore::new(builder, layout, Arc::clone(&self.value), self.options);
        let store = match (retention_ms, &self.clock_key) {
            (Some(retention_ms), Some(key)) => store.expiring(retention_ms, Arc::clone(key)),
            (None, _) if self.logs_headers => store.logging_headers(),
            _ => store,
        };
        Rc::new(match forwarding {
            Forwarding::AtFlush => store,
            Forwarding::Immediately => store.forwarding_immediately(),
        })
    }
}

impl<K: 'static, V: 'static> StoreFactory for TypedFactory<K, V> {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        (self.open)(self, builder, Forwarding::AtFlush)
    }

    fn build_forwarding_immediately(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        (self.open)(self, builder, Forwarding::Immediately)
    }

    fn clock_key(&self) -> Option<&str> {
        self.clock_key.as_deref()
    }

    fn ttl_ms(&self) -> Option<i64> {
        self.ttl_ms
    }

    fn computed_values(&self) -> Option<&ComputedValues> {
        self.computed.as_ref()
    }

    fn definitions(&self) -> &[(String, String)] {
        &self.definitions
    }

    fn is_timestamped(&self) -> bool {
        self.options.timestamped
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        let serdes = StoreSerdes::of(&self.key, &self.value);
        Some(match self.shape {
            Shape::Window(shape) => serdes.in_windows(shape.ends),
            Shape::KeyValue | Shape::Session(_) => serdes,
        })
    }

    fn formats(&self) -> Option<StoreFormats> {
        let mut formats = StoreFormats::of(&*self.key, &*self.value);
        if let Shape::Window(shape) = self.shape {
            match shape.ends {
                WindowEnds::Size(size_ms) => formats.window_size_ms = Some(size_ms),
                // Windows in another zone are different windows, even if their keys look the same.
                WindowEnds::Rule(rule) => formats.key.format = format!("{} by {rule:?}", formats.key.format),
            }
        }
        Some(formats)
    }
}
