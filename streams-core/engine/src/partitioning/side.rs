//! One topic that feeds a join, and what the topology declares about how it is written.

use std::sync::Arc;

use super::Placed;
use crate::error::catch_user;
use crate::processor::{NodeFactory, SourceFactory};
use crate::topology::{
    KeyedJoin, NodeDefinition, NodeKind, SinkTopic, SourceTopic, Topology, TopologyPlan, makes_table, nodes_of,
};

pub(super) struct Side {
    /// The full name.
    pub(super) topic: Arc<str>,
    /// The name without the application id.
    pub(super) declared_name: Arc<str>,
    /// Which operand of the join it feeds.
    pub(super) operand: usize,
    pub(super) is_table: bool,
    /// This application writes it with the default partitioner and the join's key format.
    pub(super) is_murmur2: bool,
    /// The writer of a repartition topic.
    pub(super) sink: Option<Arc<dyn NodeFactory>>,
    source: Arc<dyn SourceFactory>,
}

impl Side {
    pub(super) fn all(
        topology: &Topology,
        plan: &TopologyPlan,
        join: &KeyedJoin,
        operands: &[Vec<SourceTopic>],
    ) -> Vec<Side> {
        let mut sides = Vec::new();
        for node in nodes_of(topology) {
            let NodeKind::Source {
                topics,
                factory,
                pattern,
                ..
            } = &node.kind
            else {
                continue;
            };
            let is_read = |topic: &SourceTopic| {
                topics.contains(topic) || pattern.as_ref().is_some_and(|pattern| pattern.as_str() == &*topic.name)
            };
            let fed = (0..).zip(operands).filter(|(_, read)| read.iter().any(is_read));
            for (operand, topic) in fed.flat_map(|(operand, _)| topics.iter().map(move |topic| (operand, topic))) {
                if topology.joins.unchecked.contains(&topic.name) {
                    continue;
                }
                let sink = sink_of(topology, topic);
                let has_join_format =
                    |sink: &Arc<dyn NodeFactory>| sink.written().is_some_and(|(key, _)| key.format == join.key_format);
                sides.push(Side {
                    topic: topic.full_name(&plan.application_id),
                    declared_name: Arc::clone(&topic.name),
                    operand,
                    is_table: is_read_as_table(topology, node),
                    is_murmur2: sink.is_some_and(|sink| !sink.has_partitioner() && has_join_format(sink)),
                    sink: sink.cloned(),
                    source: Arc::clone(factory),
                });
            }
        }
        sides
    }

    /// Returns the key as the join serializes it, so that sides with different key formats can be compared. Returns
    /// `None` for a record that gives no evidence about the partitioner: it is unreadable, or it was sent to several
    /// partitions.
    pub(super) fn key_of(
        &self,
        record: &Placed<'_>,
        count: i32,
        join: &KeyedJoin,
        serde_topic: &str,
    ) -> Option<Vec<u8>> {
        let convert = || {
            let Placed { key, value, .. } = *record;
            if self
                .sink
                .as_ref()
                .is_some_and(|sink| sink.sends_copies(&self.topic, key, value, count))
            {
                return None;
            }
            let typed = self.source.read_key(&self.topic, key)?;
            // The join's key has another type if there are windows between the source and the join.
            (join.write_key)(serde_topic, &*typed).or_else(|| Some(self.source.partition_bytes(key).to_vec()))
        };
        // A serde that panics does so again when the record is processed, and is reported there.
        catch_user(convert).ok()?
    }

    /// Returns whether only a part of this key chooses its partition, as with a windowed key.
    pub(super) fn is_placed_by_part(&self, key: &[u8]) -> bool {
        self.source.partition_bytes(key).len() != key.len()
    }

    pub(super) fn remedy(&self) -> String {
        let topic = &self.topic;
        match (&self.sink, self.is_table) {
            (Some(_), _) => {
                format!("give repartition topic {topic} the same partitioner and key serde as the other input")
            }
            (None, true) => format!(
                "call `.repartition(\"{topic}-by-key\")` on the table of {topic} where it is read (if the application has run \
                 before, follow \"Co-partitioning\" in the guide's chapter on joins)"
            ),
            (None, false) => format!(
                "call `.repartition()` on the stream of {topic} where it is read, with the other input's key serde"
            ),
        }
    }
}

fn sink_of<'t>(topology: &'t Topology, topic: &SourceTopic) -> Option<&'t Arc<dyn NodeFactory>> {
    nodes_of(topology).iter().find_map(|node| match &node.kind {
        NodeKind::Sink {
            topic: SinkTopic::Static(written),
            factory,
        } if topic.internal && written == topic => Some(factory),
        _ => None,
    })
}

fn is_read_as_table(topology: &Topology, source: &NodeDefinition) -> bool {
    let mut children = nodes_of(topology)
        .iter()
        .filter(|node| node.parents.contains(&source.name));
    children.any(makes_table)
}
