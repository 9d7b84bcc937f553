//! The graph that a builder records: its steps in call order, before they become a topology.

mod cogroups;
mod explicit_names;
mod finals;
mod joins;
mod node;
mod optimize;
mod revisions;
mod role;
mod store_roles;
mod traps;
mod windows;
mod write;

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use streams_core::topology::{StoreDefinition, TopologyError};
use streams_state::StoreKind;

use crate::names::Names;

pub(crate) use cogroups::CogroupInputs;
pub(crate) use node::{
    Companion, FilterFactory, GlobalTable, GraphNode, Kind, LateOutlet, NodeFlags, NodeId, OneStoreJoin, Processor,
    Repartition, RetryTier, Source, TableSource, WindowSizes,
};
pub(crate) use revisions::LateLimit;
pub(crate) use role::{Role, Suppression};
pub(crate) use streams_core::topology::timing::{Delay, Forwards, Lookups, Timing};
pub(crate) use traps::TableLookup;

/// The recorded graph, shared by the builder and all handles.
#[derive(Clone, Default)]
pub(crate) struct Shared(Arc<Mutex<Graph>>);

impl Shared {
    /// Runs a closure on the graph. Calls must not be nested.
    pub(crate) fn with<R>(&self, work: impl FnOnce(&mut Graph) -> R) -> R {
        work(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns whether two handles belong to the same builder.
    pub(crate) fn same_as(&self, other: &Shared) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

/// The steps of a builder.
#[derive(Clone, Default)]
pub(crate) struct Graph {
    pub(crate) names: Names,
    pub(crate) nodes: Vec<GraphNode>,
    /// Stores added by name, for processors.
    pub(crate) stores: Vec<StoreDefinition>,
    /// Groups of sources that must have equal partition counts.
    pub(crate) copartitions: Vec<Vec<NodeId>>,
    joins: Vec<joins::RecordedJoin>,
    pub(crate) cogroups: Vec<CogroupInputs>,
    /// The repartition topics of tables, which tasks load before their other inputs.
    pub(crate) loaded_first: Vec<String>,
    /// The input topics whose whole history a replay needs.
    pub(crate) required_history: Vec<String>,
    /// The input topics whose records before the cut-over are processed first.
    pub(crate) history_first: Vec<String>,
    pub(crate) attachments: Vec<streams_core::topology::Attachment>,
    pub(crate) partial_results: Vec<String>,
    /// The nodes of `select_key`, `map` and `flat_map`.
    pub(crate) key_changes: Vec<NodeId>,
    /// The repartitions created for joins under a generated name, by parent node, so that a second join reuses them.
    pub(crate) join_repartitions: BTreeMap<NodeId, NodeId>,
    /// Where `late` can attach a stream.
    pub(crate) late_outlets: Vec<LateOutlet>,
    /// The aggregations for which `revisions` can be called, each with what that needs to know.
    pub(crate) revisable: BTreeMap<NodeId, Arc<dyn Any + Send + Sync>>,
    /// Why the topology must not start, although it can be built and described.
    pub(crate) refusals: Vec<String>,
    /// The problems found so far.
    pub(crate) findings: Vec<TopologyError>,
}

impl Graph {
    /// Adds a node; its place in the order is its build priority.
    pub(crate) fn add(&mut self, name: String, parents: &[NodeId], kind: Kind) -> NodeId {
        let id = NodeId(self.nodes.len());
        self.nodes.push(GraphNode {
            name: name.into(),
            parents: parents.to_vec(),
            kind,
            flags: NodeFlags::default(),
            priority: id.0,
            companions: Vec::new(),
            own_suffix: "",
            one_store_join: None,
        });
        id
    }

    pub(crate) fn node(&self, id: NodeId) -> Option<&GraphNode> {
        self.nodes.get(id.0)
    }

    pub(crate) fn node_mut(&mut self, id: NodeId) -> Option<&mut GraphNode> {
        self.nodes.get_mut(id.0)
    }

    /// Returns the name by which children refer to a node.
    pub(crate) fn name(&self, id: NodeId) -> Arc<str> {
        self.node(id)
            .map_or_else(|| Arc::from(""), |node| Arc::clone(&node.name))
    }

    /// Replaces a node's generated name.
    pub(crate) fn rename(&mut self, id: NodeId, name: &str) {
        let Some(node) = self.node_mut(id) else { return };
        match &mut node.kind {
            Kind::Repartition(_) => {
                let sentence = format!(
                    "cannot rename an existing repartition to `{name}`; use `Repartitioned::named(\"{name}\")`"
                );
                self.findings.push(TopologyError::Invalid(sentence));
                return;
            }
            Kind::TableSource(table) => table.source_name = format!("{name}-source").into(),
            _ => {}
        }
        if let Some(node) = self.node_mut(id) {
            node.name = format!("{name}{}", node.own_suffix).into();
            let companions = node.companions.clone();
            for (companion, suffix) in companions {
                self.rename_companion(companion, format!("{name}{suffix}").into());
            }
        }
    }

    fn rename_companion(&mut self, companion: Companion, name: Arc<str>) {
        let (Companion::Node(id) | Companion::Sink(id)) = companion;
        let Some(node) = self.node_mut(id) else { return };
        match (companion, &mut node.kind) {
            (Companion::Sink(_), Kind::Repartition(repartition)) => repartition.sink_name = name,
            _ => node.name = name,
        }
    }

    /// Records a problem, which `build` reports with all others.
    pub(crate) fn found(&mut self, sentence: impl Into<String>) {
        self.findings.push(TopologyError::Invalid(sentence.into()));
    }

    /// Returns whether a table is materialized so far.
    pub(crate) fn is_materialized(&self, id: NodeId) -> bool {
        match self.node(id).map(|node| &node.kind) {
            Some(Kind::TableSource(table)) => table.materialized,
            Some(Kind::Processor(processor)) => processor.materialized,
            _ => false,
        }
    }

    /// Returns whether lookups find versioned rows, which requires a single, versioned store. The rows of a join come
    /// from two stores and have no versions.
    pub(crate) fn is_versioned(&self, stored_by: &[NodeId]) -> bool {
        self.history_ms(stored_by).is_some()
    }

    /// Returns how long those versions are kept, in ms of event time.
    pub(crate) fn history_ms(&self, stored_by: &[NodeId]) -> Option<i64> {
        let [id] = stored_by else { return None };
        let store = match self.node(*id).map(|node| &node.kind) {
            Some(Kind::TableSource(table)) => Some(&table.store),
            Some(Kind::Processor(processor)) => processor.store.as_ref(),
            _ => None,
        };
        match store?.spec.kind {
            StoreKind::Versioned {
                history_retention_ms, ..
            } => Some(history_retention_ms),
            _ => None,
        }
    }

    /// Materializes a table because a downstream step looks up its rows.
    pub(crate) fn materialize(&mut self, id: NodeId) {
        if let Some(GraphNode {
            kind: Kind::TableSource(table),
            ..
        }) = self.node_mut(id)
        {
            table.materialized = true;
        }
        if let Some(GraphNode {
            kind: Kind::Processor(processor),
            ..
        }) = self.node_mut(id)
        {
            processor.materialized = true;
        }
    }
}
