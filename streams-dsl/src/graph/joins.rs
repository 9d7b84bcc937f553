//! The joins of a graph, declared to the topology so that the partitioning of their inputs is checked.

use std::collections::BTreeMap;

use streams_core::serde::SharedSerde;
use streams_core::topology::{KeyedJoin, Topology};

use super::{Graph, Kind, NodeId};

#[derive(Clone)]
pub(crate) struct RecordedJoin {
    node: NodeId,
    join: KeyedJoin,
    /// The sources of each operand.
    operands: Vec<Vec<NodeId>>,
}

impl Graph {
    /// Records that `node` matches its operands by key. `store` is one that holds those keys.
    pub(crate) fn join_by_key<K: 'static>(
        &mut self,
        node: NodeId,
        (key, store): (&SharedSerde<K>, Option<&str>),
        operands: Vec<Vec<NodeId>>,
    ) {
        let join = KeyedJoin::new(key, store.unwrap_or(&self.name(node)));
        self.joins.push(RecordedJoin { node, join, operands });
    }

    /// Returns the name of the store that a processor brings along.
    pub(crate) fn store_of(&self, node: NodeId) -> Option<String> {
        match &self.node(node)?.kind {
            Kind::Processor(processor) => Some(processor.store.as_ref()?.spec.name.to_string()),
            _ => None,
        }
    }

    pub(super) fn write_joins(&self, topology: &mut Topology, merged: &BTreeMap<NodeId, NodeId>) {
        // A retry returns to the partition that it came from.
        let is_retry = |id: &NodeId| {
            self.node(*id)
                .is_some_and(|node| matches!(node.kind, Kind::RetryTier(_)))
        };
        for RecordedJoin { node, join, operands } in &self.joins {
            let topics = operands.iter().map(|sources| {
                let sources: Vec<NodeId> = sources.iter().copied().filter(|id| !is_retry(id)).collect();
                self.topics_of(&sources, merged)
            });
            topology.join_by_key(&self.name(*node), join.clone(), topics.collect());
        }
        for topic in &self.loaded_first {
            topology.load_first(topic);
        }
    }
}
