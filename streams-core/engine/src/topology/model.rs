//! The topology model, kept in insertion order because sub-topology numbers and `describe()` depend on it.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_state::{StoreKind, StoreSpec};

use super::{Placement, TopicPattern, TopologyError};
use crate::processor::{NodeFactory, SourceFactory};
use crate::stores::StoreFactory;
use crate::topics::SourceTopic;

/// Where a source starts when the group has no offset. Java: `AutoOffsetReset`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum AutoOffsetReset {
    /// As configured by `auto.offset.reset` (default `earliest`).
    #[default]
    Configured,
    /// At the oldest record.
    Earliest,
    /// At the end.
    Latest,
    /// At the first record at most this old by the wall clock, or at the end if all are older (KIP-1106).
    ByDuration(std::time::Duration),
    /// Stop with an error.
    None,
}

/// Where a sink writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SinkTopic {
    /// One topic. Internal topics are prefixed with the application id.
    Static(SourceTopic),
    /// A topic chosen per record. The string appears in `describe()`, where Java prints the extractor's `toString`.
    Dynamic(String),
}

/// The kind of a node.
#[derive(Clone)]
pub enum NodeKind {
    /// Reads topics.
    Source {
        /// The topics, in the order given.
        topics: Vec<SourceTopic>,
        /// The node's factory.
        factory: Arc<dyn SourceFactory>,
        /// Where to start without an offset.
        reset: AutoOffsetReset,
        /// The topic pattern. If set, `topics` is empty until [`Topology::with_topics`] fills it with the matches.
        pattern: Option<TopicPattern>,
    },
    /// Processes records.
    Processor {
        /// The node's factory.
        factory: Arc<dyn NodeFactory>,
    },
    /// Writes to a topic.
    Sink {
        /// The topic.
        topic: SinkTopic,
        /// The node's factory.
        factory: Arc<dyn NodeFactory>,
    },
}

/// A node of a topology.
#[derive(Clone)]
pub struct NodeDefinition {
    /// The name, unique in the topology.
    pub name: Arc<str>,
    /// The parents' names, in the order given.
    pub parents: Vec<Arc<str>>,
    /// The stores it is connected to, in the order of connection.
    pub stores: Vec<Arc<str>>,
    /// The node's kind.
    pub kind: NodeKind,
}

/// Returns the topic of a sink that always writes to the same one.
#[must_use]
pub fn written_topic(node: &NodeDefinition) -> Option<&SourceTopic> {
    match &node.kind {
        NodeKind::Sink {
            topic: SinkTopic::Static(topic),
            ..
        } => Some(topic),
        _ => None,
    }
}

/// Returns whether a node treats its records as table rows.
#[must_use]
pub fn makes_table(node: &NodeDefinition) -> bool {
    matches!(&node.kind, NodeKind::Processor { factory } if factory.makes_table())
}

/// The retention needs of a changelog topic, which determine its topic configs.
///
/// Java counterparts: `UnwindowedChangelogTopicConfig`, `WindowedChangelogTopicConfig`,
/// `VersionedChangelogTopicConfig`, and the forced policy of `StreamJoinedStoreFactory`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangelogKind {
    /// `compact`: keeps each key's last value indefinitely. Used by key-value stores, suppress and grace buffers, the
    /// shared store of left and outer stream joins, and the subscriptions of foreign-key joins.
    KeyValue,
    /// `compact,delete`: window and session stores.
    Windowed {
        /// The store's retention in milliseconds of event time.
        retention_ms: i64,
    },
    /// `delete` only: the window stores of stream-stream joins, whose keys are never written twice.
    JoinWindow {
        /// The store's retention (`before + after + grace`) in milliseconds of event time.
        retention_ms: i64,
    },
    /// `compact` with a lag: versioned key-value stores, whose older versions must survive compaction.
    Versioned {
        /// The store's history retention in milliseconds of event time.
        history_retention_ms: i64,
    },
}

/// A store's changelog topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangelogDefinition {
    /// The topic's retention needs.
    pub kind: ChangelogKind,
    /// The source topic that serves as the changelog (optimization `reuse.ktable.source.topics`), else an internal
    /// topic `<application.id>-<store>-changelog` is used.
    pub source_topic: Option<Arc<str>>,
    /// Topic configs for this store, which override all others. Java: `withLoggingEnabled(map)`.
    pub configs: BTreeMap<String, String>,
}

impl ChangelogDefinition {
    /// Creates an internal changelog with the default configs of `kind`.
    #[must_use]
    pub fn new(kind: ChangelogKind) -> Self {
        ChangelogDefinition {
            kind,
            source_topic: None,
            configs: BTreeMap::new(),
        }
    }

    /// Creates the changelog for a store's layout: `compact` for non-windowed keys, `compact,delete` for windows,
    /// `delete` for windows that retain duplicates, and `compact` with a lag for versions.
    #[must_use]
    pub fn of(spec: &StoreSpec) -> Self {
        Self::new(match spec.kind {
            StoreKind::Window {
                retention_ms,
                retain_duplicates: true,
                ..
            } => ChangelogKind::JoinWindow { retention_ms },
            StoreKind::Window { retention_ms, .. } | StoreKind::Session { retention_ms, .. } => {
                ChangelogKind::Windowed { retention_ms }
            }
            StoreKind::Versioned {
                history_retention_ms, ..
            } => ChangelogKind::Versioned { history_retention_ms },
            _ => ChangelogKind::KeyValue,
        })
    }

    /// Sets topic configs for this store, which override all others.
    #[must_use]
    pub fn with_configs(mut self, configs: BTreeMap<String, String>) -> Self {
        self.configs = configs;
        self
    }

    /// Uses a source topic as the changelog: no topic is created, and changes are not written a second time.
    #[must_use]
    pub fn in_source_topic(mut self, topic: &str) -> Self {
        self.source_topic = Some(topic.into());
        self
    }
}

/// A store of a topology.
#[derive(Clone)]
pub struct StoreDefinition {
    /// The store's name, kind and storage backend.
    pub spec: StoreSpec,
    /// The changelog; `None` = logging is off.
    pub changelog: Option<ChangelogDefinition>,
    /// The factory for each task's typed store.
    pub factory: Arc<dyn StoreFactory>,
    /// Whether it is a global store.
    pub global: bool,
    /// Whether tombstones of its changelog carry the headers of the record that deleted the row
    /// ([`DslStoreFormat::Headers`](super::DslStoreFormat)).
    pub headers_of_deletes: bool,
    /// Whether [`DslStore`](super::DslStore) chooses the backend, because the DSL operation did not specify one.
    pub place_is_open: bool,
    /// Which task a row belongs to.
    pub placement: Placement,
    /// What its rows mean.
    pub role: super::StoreRole,
}

impl StoreDefinition {
    /// Creates a definition with this changelog. `None` disables logging.
    #[must_use]
    pub fn new(spec: StoreSpec, changelog: Option<ChangelogDefinition>, factory: Arc<dyn StoreFactory>) -> Self {
        StoreDefinition {
            spec,
            changelog,
            factory,
            global: false,
            headers_of_deletes: false,
            place_is_open: false,
            placement: Placement::Unknown,
            role: super::StoreRole::Rows,
        }
    }

    /// Applies the topology's store settings.
    #[must_use]
    pub fn by(mut self, config: &super::TopologyConfig) -> Self {
        if self.place_is_open && config.store == super::DslStore::InMemory {
            self.spec = self.spec.in_memory();
        }
        self.headers_of_deletes &= config.store_format == super::DslStoreFormat::Headers;
        self
    }
}

/// A global store, with the two nodes that fill it. Java: `Topology.addGlobalStore`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GlobalStoreDefinition {
    /// The store.
    pub store: Arc<str>,
    /// The node that reads the topic.
    pub source: Arc<str>,
    /// The node that writes the store.
    pub processor: Arc<str>,
    /// The topic.
    pub topic: Arc<str>,
}

/// A graph of sources, processors, sinks and stores. Java counterpart: `Topology` with `InternalTopologyBuilder`.
///
/// Nodes are kept in insertion order, on which sub-topology numbers and [`describe`](Self::describe) depend. Adding to
/// the graph never fails; [`validate`](Self::validate) reports all problems together.
#[derive(Clone, Default)]
pub struct Topology {
    /// The nodes in the order in which they were written.
    pub(crate) nodes: Vec<NodeDefinition>,
    /// The stores by name, global ones among them.
    pub stores: BTreeMap<Arc<str>, StoreDefinition>,
    /// The global stores in the order in which they were added.
    pub(crate) global_stores: Vec<GlobalStoreDefinition>,
    /// Groups of topics (undecorated names) that must have equal partition counts, in the order of registration.
    pub(crate) copartition_groups: Vec<Vec<SourceTopic>>,
    /// Internal (repartition) topics by undecorated name, with their wanted partition count.
    pub(crate) repartition_topics: BTreeMap<Arc<str>, Option<i32>>,
    /// By node name.
    pub(crate) timings: BTreeMap<Arc<str>, super::timing::Timing>,
    pub(crate) joins: super::joins::Joins,
    /// The settings that determine the order of processing.
    pub time: super::TimeSettings,
    pub(crate) history: super::old_records::History,
    /// See [`declare_partial_results`](super::declare_partial_results).
    pub(crate) partial_results: std::collections::BTreeSet<String>,
    /// The nodes that give their records new keys.
    pub(crate) key_changes: std::collections::BTreeSet<Arc<str>>,
    /// The nodes that must not skip an update, because a grouped table would later subtract what it never added.
    pub(crate) unskippable: std::collections::BTreeSet<Arc<str>>,
    pub(crate) replay: super::outputs::ReplayOptions,
    pub(crate) attachments: Vec<super::Attachment>,
    /// The problems found while the topology was built.
    pub(crate) problems: Vec<TopologyError>,
    /// The options that its builder used. `None` for a manually built topology.
    pub(crate) config: Option<super::TopologyConfig>,
}
