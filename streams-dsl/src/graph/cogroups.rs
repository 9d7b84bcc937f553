//! Gives each repartition topic of a cogroup its own name.

use std::collections::BTreeMap;

use streams_core::topology::SourceTopic;

use super::{Graph, Kind, NodeId};

/// The nodes that a cogroup reads. Its unnamed repartitions are all named after `store` at first.
#[derive(Clone)]
pub(crate) struct CogroupInputs {
    pub(crate) store: String,
    pub(crate) nodes: Vec<NodeId>,
}

impl Graph {
    /// Adds the input's position to each topic of a cogroup whose name an earlier input has taken.
    ///
    /// Must run after repartitions are merged. A merge can free the name, and running applications then use it for a later input.
    pub(super) fn name_cogroup_topics(&mut self, merged: &BTreeMap<NodeId, NodeId>) {
        for CogroupInputs { store, nodes } in std::mem::take(&mut self.cogroups) {
            let shared_topic = self.names.repartition(&store).topic;
            let mut owner = None;
            for (position, id) in nodes.iter().enumerate() {
                let id = *merged.get(id).unwrap_or(id);
                if let Some(node) = self.nodes.get_mut(id.0)
                    && let Kind::Repartition(repartition) = &mut node.kind
                    && *repartition.topic == shared_topic
                    && *owner.get_or_insert(id) != id
                {
                    let names = self.names.repartition(&format!("{store}-{position}"));
                    node.name = names.source.into();
                    repartition.sink_name = names.sink.into();
                    if let Some((name, _)) = &mut repartition.filter {
                        *name = names.filter.into();
                    }
                    if let Some(sink) = repartition.sink.writing_to(&SourceTopic::internal(&names.topic)) {
                        repartition.sink = sink;
                    }
                    repartition.topic = names.topic.into();
                }
            }
        }
    }
}
