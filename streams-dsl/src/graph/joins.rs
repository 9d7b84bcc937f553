//! The joins of a graph, declared to the topology so that the partitioning of their inputs is checked.

use std::collections::BTreeMap;

use streams_core::serde::SharedSerde;
use streams_core::topology::{Editor, KeyedJoin, Topology, attach, declare_partial_results, load_history_first};

use super::{Graph, Kind, NodeId};

#[derive(Clone)]
pub(crate) struct RecordedJoin {
    join: KeyedJoin,
    inputs: Inputs,
}

#[derive(Clone)]
enum Inputs {
    /// The join's node and the sources of each operand.
    Joined(NodeId, Vec<Vec<NodeId>>),
    /// The aggregation's store and its sources. Each topic is an operand.
    Merged(String, Vec<NodeId>),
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
        let inputs = Inputs::Joined(node, operands);
        self.joins.push(RecordedJoin { join, inputs });
    }

    /// Records that `store` aggregates the records of `sources` without repartitioning them.
    pub(crate) fn aggregate_by_key<K: 'static>(&mut self, key: &SharedSerde<K>, store: &str, sources: &[NodeId]) {
        let (join, inputs) = (
            KeyedJoin::new(key, store).merged(),
            Inputs::Merged(store.to_owned(), sources.to_vec()),
        );
        self.joins.push(RecordedJoin { join, inputs });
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
        let topics = |sources: &Vec<NodeId>| {
            let sources: Vec<NodeId> = sources.iter().copied().filter(|id| !is_retry(id)).collect();
            self.topics_of(&sources, merged)
        };
        for RecordedJoin { join, inputs } in &self.joins {
            let (name, operands): (_, Vec<_>) = match inputs {
                Inputs::Joined(node, operands) => (
                    format!("join {}", self.name(*node)),
                    operands.iter().map(topics).collect(),
                ),
                Inputs::Merged(store, sources) => {
                    Editor::of(topology).group_by_key(join.clone(), topics(sources));
                    let each = topics(sources).into_iter().map(|topic| vec![topic]);
                    (format!("aggregation {store}"), each.collect())
                }
            };
            if operands.len() > 1 {
                Editor::of(topology).join_by_key(&name, join.clone(), operands);
            }
        }
        for topic in &self.loaded_first {
            Editor::of(topology).load_first(topic);
        }
        for topic in &self.required_history {
            topology.require_history(topic);
        }
        for topic in &self.partial_results {
            declare_partial_results(topology, topic);
        }
        for node in self.key_changes.iter().filter_map(|id| self.node(*id)) {
            streams_core::topology::declare_key_change(topology, &node.name);
        }
        for value in &self.attachments {
            attach(topology, value.clone());
        }
        for topic in &self.history_first {
            load_history_first(topology, topic);
        }
    }
}
