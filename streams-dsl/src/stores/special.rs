//! LRU stores and custom stores.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::query::StoreSerdes;
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::stores::{
    ManagedStore, StoreBuilder, StoreFactory, StoreFormats, new_lru_store, new_timer_store, timer_record_key,
};
use streams_core::topology::{Holds, Placement, StoreRole};

use super::{KeyValueShape, StateStore, Stores};

/// A constructor for an LRU or custom store.
type Special<K, V> = Arc<dyn Fn(StoreBuilder, SharedSerde<K>, SharedSerde<V>) -> Rc<dyn ManagedStore> + Send + Sync>;

impl Stores {
    /// Defines a store that keeps the `max_rows` most recently used rows.
    ///
    /// Inserting into a full store deletes the least recently read or written row, also from the changelog. After a
    /// restart, recency follows the rows' event times. Processors access it with `cx.store::<LruStore<K, V>>(name)`.
    ///
    /// ```
    /// use streams_dsl::{LruStore, prelude::*, testing::*};
    /// /// Forwards records of the two most recently seen users.
    /// struct Seen;
    /// impl Processor<String, i64, String, i64> for Seen {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         let seen = cx.store::<LruStore<String, i64>>("seen")?;
    ///         let known = seen.get(cx, record.key)?.is_some();
    ///         seen.put(cx, record.key, Some(*record.value), record)?;
    ///         if known { cx.forward(record)?; }
    ///         Ok(())
    ///     }
    /// }
    /// run(|b| {
    ///     b.add_state_store(Stores::lru::<String, i64>("seen", 2));
    ///     b.stream::<String, i64>("in").process_with(|| Seen, Connect::stores(["seen"])).to("out")
    /// })
    /// .pipe("in", [("a", 1, at(0)), ("b", 1, at(1)), ("a", 2, at(2)), ("c", 1, at(3)), ("b", 2, at(4)), ("c", 2, at(5))])
    /// .gives("out", [("a", 2, at(2)), ("c", 2, at(5))]);
    /// ```
    ///
    /// Java counterpart: `Stores.lruMap`.
    #[must_use]
    pub fn lru<K: DefaultSerde, V: DefaultSerde>(name: &str, max_rows: usize) -> StateStore<K, V> {
        let make: Special<K, V> = Arc::new(move |builder, key, value| -> Rc<dyn ManagedStore> {
            Rc::new(new_lru_store(builder, key, value, max_rows))
        });
        StateStore::new(name, K::shared(), V::shared(), KeyValueShape).made_by(make)
    }

    /// Defines a custom store. `make` receives a handle to the store's part of the task state and returns the object
    /// that processors access with `cx.store::<S>(name)`.
    ///
    /// Writes to [`TaskContext::state`](crate::TaskContext::state) under [`StoreBuilder::id`] are committed with the
    /// task's offsets. A restore writes back, unchanged, the keys and values that the store [logs](StoreBuilder::log).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// use std::{any::Any, rc::Rc};
    /// use streams_dsl::{ManagedStore, StoreBuilder, TaskContext};
    /// /// Remembers keys.
    /// struct Set(StoreBuilder);
    /// impl Set {
    ///     /// Returns whether the key is new.
    ///     fn insert(&self, cx: &mut TaskContext, key: &str, timestamp_ms: i64) -> Result<bool, BoxError> {
    ///         if cx.state_ref().get_vec(self.0.id, key.as_bytes())?.is_some() {
    ///             return Ok(false);
    ///         }
    ///         cx.state().put(self.0.id, key.as_bytes(), Some(b"x"))?;
    ///         self.0.log(cx, key.as_bytes(), Some(b"x"), timestamp_ms, Headers::empty())?;
    ///         Ok(true)
    ///     }
    /// }
    /// impl ManagedStore for Set {
    ///     fn as_any(self: Rc<Self>) -> Rc<dyn Any> { self }
    /// }
    /// /// Forwards the first record of each key.
    /// struct First;
    /// impl Processor<String, i64, String, i64> for First {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         let seen = cx.store::<Set>("seen")?;
    ///         if seen.insert(cx, record.key, record.timestamp_ms)? { cx.forward(record)?; }
    ///         Ok(())
    ///     }
    /// }
    /// run(|b| {
    ///     b.add_state_store(Stores::custom("seen", |builder| Rc::new(Set(builder))));
    ///     b.stream::<String, i64>("in").process_with(|| First, Connect::stores(["seen"])).to("out")
    /// })
    /// .pipe("in", [("a", 1, at(0)), ("a", 2, at(1)), ("b", 3, at(2))])
    /// .gives("out", [("a", 1, at(0)), ("b", 3, at(2))]);
    /// ```
    ///
    /// Java counterpart: a custom `StoreBuilder`. In Java, a custom store manages its own storage and may be ahead of
    /// the changelog after a crash. Here its rows are part of the task's state.
    #[must_use]
    pub fn custom(
        name: &str,
        make: impl Fn(StoreBuilder) -> Rc<dyn ManagedStore> + Send + Sync + 'static,
    ) -> StateStore<(), ()> {
        let make: Special<(), ()> = Arc::new(move |builder, _, _| make(builder));
        let store = StateStore::new(name, <()>::shared(), <()>::shared(), KeyValueShape);
        store.without_times().made_by(make)
    }

    /// Returns a store of durable timers by key, for one processor whose input keys are `K`. The processor finds it with
    /// `cx.timers(name)`, and its `on_timer` runs when a timer is due. Timers are committed with the task's offsets, so under
    /// exactly-once each fires once, also after a crash or a rebalance.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// /// Reports the keys that have been silent for a second of event time.
    /// struct Silence;
    /// impl Processor<String, i64, String, i64> for Silence {
    ///     fn process(&mut self, cx: &mut ProcessorContext<'_, String, i64>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
    ///         cx.timers("silence")?.set(cx, record.key, Timer::event_time(record.timestamp_ms + 1_000))
    ///     }
    ///     fn on_timer(&mut self, cx: &mut ProcessorContext<'_, String, i64>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
    ///         Ok(cx.forward(timer.with_value(&0))?)
    ///     }
    /// }
    /// run(|b| {
    ///     b.add_state_store(Stores::timers::<String>("silence"));
    ///     b.stream::<String, i64>("in").process_with(|| Silence, Connect::stores(["silence"])).to("silent")
    /// })
    /// .pipe("in", [("a", 1, at(0)), ("b", 1, at(100)), ("a", 1, at(900)), ("c", 1, at(1_500))])
    /// .gives("silent", [("b", 0, at(1_100))]);
    /// ```
    ///
    /// Java has no counterpart. Flink: `TimerService`.
    #[must_use]
    pub fn timers<K: DefaultSerde>(name: &str) -> StateStore<K, ()> {
        let make: Special<K, ()> = Arc::new(|builder, key, _| Rc::new(new_timer_store(builder, key)));
        let store = StateStore {
            placement: Placement::Key(Placement::key_part(&K::shared(), timer_record_key)),
            role: StoreRole::Buffer(Holds::Timers),
            ..StateStore::new(name, K::shared(), <()>::shared(), KeyValueShape)
        };
        store.without_times().made_by(make)
    }
}

impl<K: 'static, V: 'static> StateStore<K, V> {
    fn made_by(mut self, make: Special<K, V>) -> Self {
        self.special = Some(Arc::new(SpecialFactory {
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            make,
            timestamped: self.timestamped,
        }));
        self
    }
}

/// Creates special stores.
struct SpecialFactory<K, V> {
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    make: Special<K, V>,
    timestamped: bool,
}

impl<K: 'static, V: 'static> StoreFactory for SpecialFactory<K, V> {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        (self.make)(builder, Arc::clone(&self.key), Arc::clone(&self.value))
    }

    fn is_timestamped(&self) -> bool {
        self.timestamped
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        self.timestamped.then(|| StoreSerdes::of(&self.key, &self.value))
    }

    /// Returns `None` for a custom store, whose format is opaque.
    fn formats(&self) -> Option<StoreFormats> {
        self.timestamped.then(|| StoreFormats::of(&*self.key, &*self.value))
    }
}
