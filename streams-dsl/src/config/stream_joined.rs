//! Settings for stream-stream joins.

use std::collections::BTreeMap;

use streams_core::serde::{DefaultSerde, Serde};

use crate::serdes::Chosen;

/// Settings for a stream-stream join: serdes for its stores and repartition topics, names and storage. Java
/// counterpart: `StreamJoined`.
///
/// ```
/// use std::time::Duration;
/// use streams_dsl::{JoinWindows, MINUTE, StreamJoined, StreamsBuilder};
/// let builder = StreamsBuilder::new();
/// let (orders, payments) = (builder.stream::<String, i64>("orders"), builder.stream::<String, i64>("payments"));
/// let how = StreamJoined::named("paid").store_named("paid");
/// orders.join_with(&payments, |_order, price, paid| price - paid, JoinWindows::of(5 * MINUTE).grace(Duration::ZERO), how).to("open");
/// assert!(builder.build()?.describe().contains("Processor: paid-this-windowed (stores: [paid-this-join-store])"));
/// # Ok::<(), streams_dsl::TopologyError>(())
/// ```
pub struct StreamJoined<K, V, VO> {
    pub(crate) name: Option<String>,
    pub(crate) store: Option<String>,
    pub(crate) key: Chosen<K>,
    pub(crate) value: Chosen<V>,
    pub(crate) other: Chosen<VO>,
    /// The changelogs' topic configs, or `None` for no changelogs.
    pub(crate) logging: Option<BTreeMap<String, String>>,
    /// `None` uses the topology's default.
    pub(crate) in_memory: Option<bool>,
}

impl<K: DefaultSerde, V: DefaultSerde, VO: DefaultSerde> Default for StreamJoined<K, V, VO> {
    fn default() -> Self {
        Self::of(Chosen::default(), Chosen::default(), Chosen::default())
    }
}

impl<K: 'static, V: 'static, VO: 'static> StreamJoined<K, V, VO> {
    fn of(key: Chosen<K>, value: Chosen<V>, other: Chosen<VO>) -> Self {
        StreamJoined {
            name: None,
            store: None,
            key,
            value,
            other,
            logging: Some(BTreeMap::new()),
            in_memory: None,
        }
    }

    /// Creates settings with serdes for the key, this stream's values and the other stream's values.
    #[must_use]
    pub fn with(key: impl Serde<K>, value: impl Serde<V>, other: impl Serde<VO>) -> Self {
        Self::of(Chosen::given(key), Chosen::given(value), Chosen::given(other))
    }

    /// Creates settings that name the nodes and repartition topics. Serdes are inherited from the streams, or else are
    /// the types' defaults.
    #[must_use]
    pub fn named(name: &str) -> Self
    where
        K: DefaultSerde,
        V: DefaultSerde,
        VO: DefaultSerde,
    {
        Self::default().with_name(name)
    }

    /// Names the nodes (`NAME-this-windowed`, …, `NAME-merge`) and the repartition topics (`NAME-left`, `NAME-right`).
    #[must_use]
    pub fn with_name(mut self, name: &str) -> Self {
        self.name = Some(name.to_owned());
        self
    }

    /// Names the stores (`NAME-this-join-store`, …) and their changelogs. The default names contain generated numbers,
    /// which change when the topology is edited.
    #[must_use]
    pub fn store_named(mut self, name: &str) -> Self {
        self.store = Some(name.to_owned());
        self
    }

    /// Disables the changelogs. The rows are lost if the local state is lost.
    #[must_use]
    pub fn without_logging(mut self) -> Self {
        self.logging = None;
        self
    }

    /// Sets topic configs for the changelogs, overriding the defaults. `cleanup.policy` is always `delete`.
    #[must_use]
    pub fn logging<'a>(mut self, configs: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        let owned = configs.into_iter();
        self.logging = Some(owned.map(|(key, value)| (key.to_owned(), value.to_owned())).collect());
        self
    }

    /// Keeps the rows in memory. They are restored from the changelogs on every start.
    #[must_use]
    pub fn in_memory(mut self) -> Self {
        self.in_memory = Some(true);
        self
    }

    /// Keeps the rows in RocksDB, regardless of `dsl.store.suppliers.class`.
    #[must_use]
    pub fn on_disk(mut self) -> Self {
        self.in_memory = Some(false);
        self
    }
}
