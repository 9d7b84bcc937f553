//! The settings that must be known when a topology is built.

use std::fmt;

use super::StreamsConfig;
use crate::error::TopologyError;

/// The enabled optimizations; none by default. Java: `topology.optimization`. They change the names of internal topics,
/// so a deployed application must keep its original setting.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Optimization {
    /// `reuse.ktable.source.topics`: the store of a `table` uses its source topic as changelog.
    pub reuse_source_topics: bool,
    /// `merge.repartition.topics`: merges the repartitions downstream of one key-changing step.
    pub merge_repartition_topics: bool,
    /// `single.store.self.join`: a stream joined with itself keeps its records once.
    pub single_store_self_join: bool,
}

impl Optimization {
    /// `all`.
    pub const ALL: Optimization = Optimization {
        reuse_source_topics: true,
        merge_repartition_topics: true,
        single_store_self_join: true,
    };
}

/// Parses `topology.optimization`: `none`, `all`, or a comma-separated list of the three names above.
///
/// # Errors
/// Fails on an unknown name, or on `none` or `all` in a list.
pub fn parse_optimization(text: &str) -> Result<Optimization, TopologyError> {
    match text.trim() {
        "none" | "" => return Ok(Optimization::default()),
        "all" => return Ok(Optimization::ALL),
        _ => {}
    }
    let mut optimization = Optimization::default();
    for name in text.split(',').map(str::trim) {
        match name {
            "reuse.ktable.source.topics" => optimization.reuse_source_topics = true,
            "merge.repartition.topics" => optimization.merge_repartition_topics = true,
            "single.store.self.join" => optimization.single_store_self_join = true,
            "none" | "all" => {
                return Err(TopologyError::Invalid(format!(
                    "invalid topology.optimization `{text}`: `{name}` cannot be combined with other values"
                )));
            }
            other => {
                return Err(TopologyError::Invalid(format!(
                    "invalid topology.optimization `{other}`; use none, all, reuse.ktable.source.topics, \
                     merge.repartition.topics or single.store.self.join"
                )));
            }
        }
    }
    Ok(optimization)
}

impl fmt::Display for Optimization {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = [
            (self.reuse_source_topics, "reuse.ktable.source.topics"),
            (self.merge_repartition_topics, "merge.repartition.topics"),
            (self.single_store_self_join, "single.store.self.join"),
        ];
        let names: Vec<&str> = names.iter().filter(|(on, _)| *on).map(|(_, name)| *name).collect();
        match names.len() {
            0 => f.write_str("none"),
            3 => f.write_str("all"),
            _ => f.write_str(&names.join(",")),
        }
    }
}

/// The backend of DSL stores that do not specify one. Java: `dsl.store.suppliers.class`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DslStore {
    /// RocksDB.
    #[default]
    RocksDb,
    /// Memory, restored from the changelogs at each start. Versioned stores and the stores of joins with a grace period
    /// still use RocksDB.
    InMemory,
}

/// The data that DSL stores keep with values. Java: `dsl.store.format` (KIP-1271). The on-disk format is private. In
/// the Java-compatible changelogs, only deletes differ, because operations store no headers with values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DslStoreFormat {
    /// Event times, except in session stores.
    #[default]
    Default,
    /// Headers too: changelog tombstones carry the headers of the record that deleted the row.
    Headers,
}

/// The options for building a topology. All of them can come from the application's configuration:
///
/// ```
/// use streams_core::config::StreamsConfig;
/// use streams_core::topology::{DslStore, TopologyConfig};
/// let config = StreamsConfig::from_properties([
///     ("application.id", "billing"),
///     ("bootstrap.servers", "localhost:9092"),
///     ("topology.optimization", "all"),
///     ("default.dsl.store", "in_memory"),
/// ])?;
/// let how = TopologyConfig::of(&config);
/// assert!(how.optimization.single_store_self_join);
/// assert_eq!(how.store, DslStore::InMemory);
/// # Ok::<(), streams_core::config::ConfigError>(())
/// ```
///
/// Java counterpart: `TopologyConfig`, and the properties given to `StreamsBuilder.build`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TopologyConfig {
    /// `topology.optimization`: the enabled optimizations.
    pub optimization: Optimization,
    /// `ensure.explicit.internal.resource.naming`: a generated name of a store or repartition topic is an error (KIP-1111).
    pub explicit_names: bool,
    /// `dsl.store.suppliers.class`, `default.dsl.store`.
    pub store: DslStore,
    /// `dsl.store.format`.
    pub store_format: DslStoreFormat,
}

impl TopologyConfig {
    /// Takes the options from the application's configuration.
    #[must_use]
    pub fn of(config: &StreamsConfig) -> Self {
        TopologyConfig {
            optimization: config.topology_optimization,
            explicit_names: config.ensure_explicit_internal_resource_naming,
            store: config.dsl_store,
            store_format: config.dsl_store_format,
        }
    }
}
