//! The kinds of steps.

use std::any::TypeId;
use std::sync::Arc;

use streams_core::processor::{NodeFactory, SourceFactory};
use streams_core::topology::WindowAdvance;
use streams_core::topology::timing::{Delay, Forwards, Timing};
use streams_core::topology::{AutoOffsetReset, SinkTopic, StoreDefinition, TopicPattern};

/// A node of the recorded graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct NodeId(pub(crate) usize);

/// One step. Some kinds become several nodes of the topology; `name` is the one that children are attached to.
#[derive(Clone)]
pub(crate) struct GraphNode {
    pub(crate) name: Arc<str>,
    pub(crate) parents: Vec<NodeId>,
    pub(crate) kind: Kind,
    pub(crate) flags: NodeFlags,
    /// Nodes are written in this order, parents first (Java: `buildPriority`).
    pub(crate) priority: usize,
    /// The parts that are named after this node when it gets an explicit name, each with its suffix.
    pub(crate) companions: Vec<(Companion, String)>,
    /// The suffix appended to an explicit name to form this node's name.
    pub(crate) own_suffix: &'static str,
    /// How this merge of a stream–stream join is rewritten to use one store, if both sides are the same stream.
    pub(crate) one_store_join: Option<Arc<OneStoreJoin>>,
}

/// Where the late records of one input of a step can be read. It adds nothing to the topology until `late` is called.
#[derive(Clone)]
pub(crate) struct LateOutlet {
    /// The node of the stream or table that the step returned.
    pub(crate) result: NodeId,
    /// The node of the input stream as the caller passed it, before any repartition.
    pub(crate) input: NodeId,
    /// The node that drops the records.
    pub(crate) parent: NodeId,
    /// The sources whose partitions the records are in at that node.
    pub(crate) sources: Vec<NodeId>,
    /// The child that receives them.
    pub(crate) kind: Kind,
}

/// The information that the optimizer needs to run a self join on one store.
pub(crate) struct OneStoreJoin {
    /// The nodes that store each side; the rewrite keeps the first.
    pub(crate) windowed: [NodeId; 2],
    /// The nodes that join each side; the rewrite removes both.
    pub(crate) joins: [NodeId; 2],
    /// The store that stays.
    pub(crate) store: Arc<str>,
    /// The store of unmatched records, which is removed because a record always matches itself.
    pub(crate) shared: Option<Arc<str>>,
    /// Replaces the factory of the storing node that stays: the other side's clock is its own.
    pub(crate) storing: Arc<dyn NodeFactory>,
    /// Creates the node that replaces the merge.
    pub(crate) factory: Arc<dyn NodeFactory>,
}

/// A part of a step that takes its name from another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Companion {
    /// A node.
    Node(NodeId),
    /// The sink of a repartition.
    Sink(NodeId),
}

/// The properties of a node that the optimizer needs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NodeFlags {
    /// The node may change keys, so the repartitions downstream of it can be merged.
    pub(crate) key_changing: bool,
    /// Set for a windowed aggregation.
    pub(crate) windows: Option<WindowSizes>,
    /// Set for a `suppress` whose results depend only on the last update of each key.
    pub(crate) suppression: Option<super::Suppression>,
    /// It aggregates one input of a cogroup.
    pub(crate) is_cogroup_input: bool,
    /// It is a side of a table-table join, or merges the two sides.
    pub(crate) is_table_join: bool,
    /// A join that is not connected to its store reads the keys there.
    pub(crate) has_shared_store: bool,
    /// It is any `suppress`.
    pub(crate) is_suppress: bool,
    /// It is the repartition of a grouped table, whose records subtract old values.
    pub(crate) regroups_table: bool,
    /// What the program must choose for this step before it can start. The text follows the node's name.
    pub(crate) open_choice: Option<&'static str>,
    /// It turns the changes of its parent, a table, into a stream.
    pub(crate) streams_table: bool,
    /// The program has called `as_events` on its stream.
    pub(crate) counts_as_events: bool,
    /// It is a table's `filter` or `map_values`.
    pub(crate) is_row_function: bool,
    /// The node may change values, so a downstream repartition cannot move above it.
    pub(crate) value_changing: bool,
    /// It runs a user's processor, which can have side outputs.
    pub(crate) is_processor: bool,
    /// It joins several streams into one.
    pub(crate) merge: bool,
    /// The node accepts null keys (left joins), so upstream repartitions keep them (KIP-962).
    pub(crate) takes_null_keys: bool,
    /// The key and value types of a windowed aggregation, which forwards its late records to separate children.
    pub(crate) hands_late_on: Option<TypeId>,
    /// Set for a step that cannot handle records of any age.
    pub(crate) late_limit: Option<super::LateLimit>,
    /// How far behind a record can be to revise a window of this aggregation.
    pub(crate) accepted_age_ms: Option<i64>,
    /// Set for the node of `revisions`: how far behind a revision can be when it is emitted.
    pub(crate) revision_age_ms: Option<i64>,
}

/// The windows in the keys of an aggregation's results.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WindowSizes {
    /// How far the timestamp of a result can be before the end of its window.
    pub(crate) span_ms: i64,
    /// The distance between the times at which the windows close, or 1 if that varies.
    pub(crate) step_ms: i64,
    pub(crate) advance: WindowAdvance,
}

impl WindowSizes {
    /// A session's result has the timestamp of its end.
    pub(crate) const SESSIONS: WindowSizes = WindowSizes {
        span_ms: 0,
        step_ms: 1,
        advance: WindowAdvance::Free,
    };
}

impl GraphNode {
    pub(super) fn processor(&self) -> Option<&Processor> {
        match &self.kind {
            Kind::Processor(processor) => Some(processor),
            _ => None,
        }
    }

    pub(crate) fn delay(&self) -> Delay {
        self.processor().map_or(Delay::None, |processor| processor.timing.delay)
    }

    /// Returns whether it handles the records that its parent would drop, instead of its parent's results.
    pub(super) fn takes_late_records(&self) -> bool {
        self.delay() == Delay::DroppedRecords || self.flags.revision_age_ms.is_some()
    }
}

#[derive(Clone)]
pub(crate) enum Kind {
    Source(Source),
    Processor(Processor),
    Sink {
        topic: SinkTopic,
        factory: Arc<dyn NodeFactory>,
    },
    Repartition(Box<Repartition>),
    RetryTier(RetryTier),
    TableSource(Box<TableSource>),
    GlobalTable(Box<GlobalTable>),
}

#[derive(Clone)]
pub(crate) struct Source {
    pub(crate) topics: Vec<Arc<str>>,
    /// A pattern for topic names, used instead of a list of topics.
    pub(crate) pattern: Option<TopicPattern>,
    pub(crate) reset: AutoOffsetReset,
    pub(crate) factory: Arc<dyn SourceFactory>,
    /// The types it reads; sources of equal topics are one node, so their types must be equal.
    pub(crate) types: (TypeId, &'static str),
}

impl Source {
    /// Returns the topics, or the pattern.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        let pattern = self.pattern.iter().map(TopicPattern::as_str);
        self.topics.iter().map(|topic| &**topic).chain(pattern)
    }
}

#[derive(Clone)]
pub(crate) struct Processor {
    pub(crate) factory: Arc<dyn NodeFactory>,
    /// The store it brings along.
    pub(crate) store: Option<StoreDefinition>,
    /// Whether its store is created.
    pub(crate) materialized: bool,
    /// Stores of others it uses.
    pub(crate) uses: Vec<Arc<str>>,
    pub(crate) timing: Box<Timing>,
}

impl Processor {
    /// Creates a processor that has no store and forwards immediately.
    pub(crate) fn stateless(factory: Arc<dyn NodeFactory>) -> Kind {
        Self::forwarding(factory, Forwards::Anything)
    }

    /// Like [`stateless`](Self::stateless), and declares which records keep their keys.
    pub(crate) fn forwarding(factory: Arc<dyn NodeFactory>, forwards: Forwards) -> Kind {
        Self::using(factory, Vec::new(), Timing::stateless(forwards))
    }

    /// Creates a processor that uses other nodes' stores.
    pub(crate) fn using(factory: Arc<dyn NodeFactory>, uses: Vec<Arc<str>>, timing: Timing) -> Kind {
        Kind::Processor(Processor {
            factory,
            store: None,
            materialized: false,
            uses,
            timing: Box::new(timing),
        })
    }

    /// Creates a processor with its own store.
    pub(crate) fn with_store(factory: Arc<dyn NodeFactory>, store: StoreDefinition, timing: Timing) -> Kind {
        Kind::Processor(Processor {
            factory,
            store: Some(store),
            materialized: true,
            uses: Vec::new(),
            timing: Box::new(timing),
        })
    }
}

impl Kind {
    /// Also connects the processor to these stores of other nodes.
    pub(crate) fn using_too(mut self, stores: Vec<Arc<str>>) -> Self {
        if let Kind::Processor(processor) = &mut self {
            processor.uses.extend(stores);
        }
        self
    }
}

/// Creates the filter upstream of a repartition topic. With `true`, null keys pass.
pub(crate) type FilterFactory = Arc<dyn Fn(bool) -> Arc<dyn NodeFactory> + Send + Sync>;

/// A write to a repartition topic and the read of it. The node's name is the source's.
#[derive(Clone)]
pub(crate) struct Repartition {
    pub(crate) topic: Arc<str>,
    pub(crate) sink_name: Arc<str>,
    /// The null-key filter. Without one, the input has no null keys.
    pub(crate) filter: Option<(Arc<str>, FilterFactory)>,
    /// The requested partition count.
    pub(crate) partitions: Option<i32>,
    /// Whether it may be merged with others, which an explicit `repartition()` may not.
    pub(crate) optimizable: bool,
    /// Creates the sink and the source for a topic.
    pub(crate) sink: Arc<dyn NodeFactory>,
    pub(crate) source: Arc<dyn SourceFactory>,
}

/// The source of a retry topic. The step that reads the topic also writes it, through a dedicated sink.
#[derive(Clone)]
pub(crate) struct RetryTier {
    pub(crate) topic: Arc<str>,
    pub(crate) source: Arc<dyn SourceFactory>,
}

/// A source and the table built from it. The node has the table's name.
#[derive(Clone)]
pub(crate) struct TableSource {
    pub(crate) source_name: Arc<str>,
    pub(crate) topic: Arc<str>,
    pub(crate) reset: AutoOffsetReset,
    pub(crate) source: Arc<dyn SourceFactory>,
    pub(crate) factory: Arc<dyn NodeFactory>,
    pub(crate) store: StoreDefinition,
    /// Its rows can take effect in the future, which only its own changelog records.
    pub(crate) is_scheduled: bool,
    /// Whether the store is created, because it was named or a step looks up its rows.
    pub(crate) materialized: bool,
}

/// A global table: a source, the table and its store, in every instance. The node's name is the table's.
#[derive(Clone)]
pub(crate) struct GlobalTable {
    pub(crate) source_name: Arc<str>,
    pub(crate) topic: Arc<str>,
    pub(crate) source: Arc<dyn SourceFactory>,
    pub(crate) factory: Arc<dyn NodeFactory>,
    pub(crate) store: StoreDefinition,
}
