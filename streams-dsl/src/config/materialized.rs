//! Settings for a table's store.

use std::sync::Arc;
use std::time::Duration;

use streams_core::serde::{DefaultSerde, Serde, SharedSerde};

use super::common::{StoreSettings, store_settings};
use crate::graph::Shared;
use crate::names::NameKind;
use crate::serdes::Chosen;
use crate::windows::millis;

/// Settings for a table's store: name, serdes, caching, changelog and storage type.
///
/// A string converts into a named store. Name your stores so that their state survives changes to the topology:
///
/// ```
/// use streams_dsl::{Materialized, StreamsBuilder};
/// let builder = StreamsBuilder::new();
/// let bytes = builder.stream::<String, i64>("bytes").group_by_key();
/// bytes.count("samples");
/// bytes.reduce(|_key, bytes, sum| sum + bytes, Materialized::named("sum").caching(false));
/// assert!(builder.build()?.describe().contains("(stores: [sum])"));
/// # Ok::<(), streams_dsl::TopologyError>(())
/// ```
///
/// Java counterpart: `Materialized`.
pub struct Materialized<K, V> {
    pub(crate) name: Option<String>,
    pub(crate) key: Option<SharedSerde<K>>,
    pub(crate) value: Chosen<V>,
    /// Whether the user passed a `Materialized`. In Java that allocates name indexes, even without a name.
    pub(crate) explicit: bool,
    pub(crate) store: StoreSettings,
    pub(crate) retention: Option<Duration>,
    /// The history retention, if the store is versioned.
    pub(crate) history: Option<Duration>,
}

impl<K: 'static, V: 'static> Materialized<K, V> {
    fn of(name: Option<String>, key: Option<SharedSerde<K>>, value: Chosen<V>, explicit: bool) -> Self {
        Materialized {
            name,
            key,
            value,
            explicit,
            store: StoreSettings::with_caching(true),
            retention: None,
            history: None,
        }
    }

    /// Returns the same settings for keys of another type.
    pub(crate) fn without_key_serde<K2>(self) -> Materialized<K2, V> {
        Materialized {
            name: self.name,
            key: None,
            value: self.value,
            explicit: self.explicit,
            store: self.store,
            retention: self.retention,
            history: self.history,
        }
    }

    /// Creates settings that request no store.
    pub(crate) fn none(key: SharedSerde<K>, value: SharedSerde<V>) -> Self {
        Self::of(None, Some(key), Chosen::Given(value), false)
    }

    /// Creates settings for a store named `name`.
    #[must_use]
    pub fn named(name: impl Into<String>) -> Self
    where
        V: DefaultSerde,
    {
        Self::of(Some(name.into()), None, Chosen::default(), true)
    }

    /// Creates settings for a store with a generated name, like Java's overloads without a `Materialized`.
    ///
    /// Editing the topology can change the name and lose the state, so name every store that matters.
    #[must_use]
    pub fn unnamed() -> Self
    where
        V: DefaultSerde,
    {
        Self::of(None, None, Chosen::default(), false)
    }

    /// Creates settings with these serdes. The store has a generated name unless you call
    /// [`with_name`](Self::with_name).
    #[must_use]
    pub fn with(key: impl Serde<K>, value: impl Serde<V>) -> Self {
        Self::of(None, Some(Arc::new(key)), Chosen::given(value), true)
    }

    /// Uses the stream's value serde unless one was set explicitly.
    pub(crate) fn or_value_serde(mut self, upstream: &SharedSerde<V>) -> Self {
        self.value = Chosen::Given(self.value.resolve(Some(upstream)));
        self
    }

    /// Returns whether a step that needs no store by itself gets one: for a name, or for a TTL.
    pub(crate) fn requests_store(&self) -> bool {
        self.name.is_some() || self.store.ttl_ms.is_some()
    }

    /// Returns the store's name, or generates one.
    pub(crate) fn store_name(&self, builder: &Shared, step: NameKind) -> String {
        builder.with(|graph| graph.names.store(step.prefix(), self.name.as_deref()))
    }

    /// Returns the name of the store, if one is [requested](Self::requests_store).
    pub(crate) fn requested_store(&self, builder: &Shared, step: NameKind) -> Option<String> {
        self.requests_store().then(|| self.store_name(builder, step))
    }

    /// Names the store.
    #[must_use]
    pub fn with_name(mut self, name: &str) -> Self {
        self.name = Some(name.to_owned());
        self
    }

    /// Makes the store versioned: it keeps each row's versions by event time, regardless of arrival order.
    ///
    /// Lookups and late updates can reach back `history` in event time. Older updates are rejected and counted as
    /// dropped. The latest version is kept indefinitely.
    ///
    /// Table joins and `group_by` skip updates older than the latest version. A stream-table join uses the version at
    /// the record's event time. Versioned stores are not cached and do not support windowed or global tables.
    ///
    /// The table's changelog keeps every version, because compaction would remove old ones that a restore needs. The
    /// application raises the topic's `min.compaction.lag.ms` for that, or logs the command if it lacks the permission.
    /// To let it be compacted, set that config in the store's `logging`. Until it is raised, the config is `history`
    /// plus one day.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let rates = b.table_with::<String, i64>("rates", Consumed::default(), Materialized::named("rates").versioned(HOUR));
    ///     b.stream::<String, i64>("orders").join_table(&rates, |_currency, amount, rate| amount * rate).to("worth")
    /// })
    /// .pipe("rates", [("eur", 2, at(10)), ("eur", 3, at(20))])
    /// .pipe("orders", [("eur", 100, at(15)), ("eur", 100, at(20)), ("eur", 100, at(5))])
    /// .gives("worth", [("eur", 200, at(15)), ("eur", 300, at(20))]);
    /// ```
    ///
    /// Java: `Materialized.as(Stores.persistentVersionedKeyValueStore(name, historyRetention))` (KIP-889, KIP-914).
    #[must_use]
    pub fn versioned(mut self, history: Duration) -> Self {
        self.history = Some(history);
        self
    }

    /// Deletes each row `ttl` of event time after its timestamp, and emits a tombstone for it.
    ///
    /// A table's row has the timestamp of its last update, and an aggregate that of its latest record. The row expires when the
    /// watermark reaches that time plus `ttl`, before any record of that time. So nothing expires without input, except in log-time
    /// order. An aggregate then starts again from its initial value. In `count_distinct`, each item expires by itself.
    ///
    /// The tombstone has the time of the expiry, or the watermark if the row was overdue when it was written. Even with a record
    /// cache, the table emits each row's last value and then its tombstone.
    ///
    /// An existing table can gain, change or lose its TTL, and the new setting applies to all its rows. A task that finds rows
    /// from before the TTL reads them once before it continues. Without exactly-once, it does so at every start.
    ///
    /// The table gets a store even without a name, and a second one, `<name>-expiry`. It needs a changelog of its own, so
    /// `reuse_source_topics` does not apply. Rows that a processor writes to the table's store expire too.
    ///
    /// `build` rejects a TTL where it would give wrong results: on windowed, versioned and global tables, after `spread_over`, and
    /// on the aggregate of a grouped table. For the last, give the TTL to the table before `group_by`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let clicks = b.stream::<String, i64>("clicks").group_by_key();
    ///     clicks.count(Materialized::named("recent-clicks").ttl(MINUTE)).to_stream().to("counts")
    /// })
    /// .pipe("clicks", [("ann", 1, at(0)), ("ann", 1, at(10_000)), ("ann", 1, at(90_000))])
    /// .gives("counts", [("ann", Some(1), at(0)), ("ann", Some(2), at(10_000)), ("ann", None, at(70_000)), ("ann", Some(1), at(90_000))]);
    /// ```
    ///
    /// Not in Java. Flink's state TTL counts processing time, and emits nothing.
    #[must_use]
    pub fn ttl(mut self, ttl: Duration) -> Self {
        self.store.ttl_ms = Some(millis(ttl));
        self
    }

    /// Sets how long windowed rows are retained, in event time from the window start. The default and minimum is size +
    /// grace.
    #[must_use]
    pub fn retention(mut self, retention: Duration) -> Self {
        self.retention = Some(retention);
        self
    }
}

store_settings!(
    Materialized,
    "Enables or disables the record cache, which emits one update per key and commit. It is on by default."
);

impl<K: 'static, V: DefaultSerde> From<&str> for Materialized<K, V> {
    fn from(name: &str) -> Self {
        Materialized::named(name)
    }
}

impl<K: 'static, V: DefaultSerde> From<String> for Materialized<K, V> {
    fn from(name: String) -> Self {
        Materialized::named(name)
    }
}
