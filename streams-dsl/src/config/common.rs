//! Settings and methods that several config types share.

use std::collections::BTreeMap;

/// The storage settings common to all stores.
#[derive(Clone, Debug)]
pub(crate) struct StoreSettings {
    pub(crate) caching: bool,
    /// The changelog's topic configs, or `None` for no changelog.
    pub(crate) logging: Option<BTreeMap<String, String>>,
    /// `None` uses the topology's default.
    pub(crate) in_memory: Option<bool>,
    /// How long a table's row outlives its timestamp.
    pub(crate) ttl_ms: Option<i64>,
}

impl StoreSettings {
    /// Creates settings with a default changelog and the topology's default storage.
    pub(crate) fn with_caching(caching: bool) -> Self {
        StoreSettings {
            caching,
            logging: Some(BTreeMap::new()),
            in_memory: None,
            ttl_ms: None,
        }
    }

    pub(crate) fn log_with<'a>(&mut self, configs: impl IntoIterator<Item = (&'a str, &'a str)>) {
        let owned = configs.into_iter();
        self.logging = Some(owned.map(|(key, value)| (key.to_owned(), value.to_owned())).collect());
    }
}

/// Implements the store methods for a config with a field `store: StoreSettings`.
macro_rules! store_settings {
    ($config:ident, $caching:literal) => {
        impl<K: 'static, V: 'static> $config<K, V> {
            #[doc = $caching]
            #[must_use]
            pub fn caching(mut self, on: bool) -> Self {
                self.store.caching = on;
                self
            }

            /// Disables the changelog. The rows are lost if the local state is lost.
            #[must_use]
            pub fn without_logging(mut self) -> Self {
                self.store.logging = None;
                self
            }

            /// Sets topic configs for the changelog, overriding the defaults.
            #[must_use]
            pub fn logging<'a>(mut self, configs: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
                self.store.log_with(configs);
                self
            }

            /// Keeps the rows in memory. They are restored from the changelog on every start.
            #[must_use]
            pub fn in_memory(mut self) -> Self {
                self.store.in_memory = Some(true);
                self
            }

            /// Keeps the rows in RocksDB, regardless of `dsl.store.suppliers.class`.
            #[must_use]
            pub fn on_disk(mut self) -> Self {
                self.store.in_memory = Some(false);
                self
            }
        }
    };
}
pub(crate) use store_settings;

/// Implements constructors for a config with the fields `name`, `key` and `value`. Other fields start as `None`.
macro_rules! named_serdes {
    ($config:ident { $($other:ident),* }, $named:literal, $with_name:literal) => {
        impl<K: DefaultSerde, V: DefaultSerde> Default for $config<K, V> {
            fn default() -> Self {
                $config {
                    name: None,
                    key: Chosen::default(),
                    value: Chosen::default(),
                    $($other: None),*
                }
            }
        }

        impl<K: 'static, V: 'static> $config<K, V> {
            /// Creates a configuration with these key and value serdes.
            #[must_use]
            pub fn with(key: impl Serde<K>, value: impl Serde<V>) -> Self {
                $config {
                    name: None,
                    key: Chosen::given(key),
                    value: Chosen::given(value),
                    $($other: None),*
                }
            }

            #[doc = $named]
            #[must_use]
            pub fn named(name: &str) -> Self
            where
                K: DefaultSerde,
                V: DefaultSerde,
            {
                Self::default().with_name(name)
            }

            #[doc = $with_name]
            #[must_use]
            pub fn with_name(mut self, name: &str) -> Self {
                self.name = Some(name.to_owned());
                self
            }
        }
    };
}
pub(crate) use named_serdes;

/// Implements `partitioned_by` for a config with a field `partitioner`.
macro_rules! partitioned {
    ($config:ident) => {
        impl<K: 'static, V: 'static> $config<K, V> {
            /// Sets a partitioner, which takes `(topic, key, value, partition count)`.
            ///
            /// As in Java, the default is the murmur2 hash of the serialized key, and the client chooses the partition
            /// for a null key. Java: `StreamPartitioner`.
            #[must_use]
            pub fn partitioned_by(
                mut self,
                partitioner: impl Fn(&str, &K, &V, i32) -> Partitions + Send + Sync + 'static,
            ) -> Self {
                self.partitioner = Some(Arc::new(partitioner));
                self
            }
        }
    };
}
pub(crate) use partitioned;
