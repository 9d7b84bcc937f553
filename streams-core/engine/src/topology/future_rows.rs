//! Which inputs accept a record that is more than `max.time.ahead.ms` in the future, as a versioned table's next row.

use super::timing::Delay;
use super::{NodeDefinition, NodeKind, SinkTopic, Topology, makes_table};
use crate::order::FutureRows;

/// What the nodes downstream of a source do with a record.
#[derive(Default)]
struct Uses {
    has_versioned_table: bool,
    is_repartitioned: bool,
    /// The records are also events for something else, such as a window.
    has_other_store: bool,
    /// A store or a topic would receive the row as one of the present.
    is_applied_at_once: bool,
}

#[derive(Clone, Copy)]
enum Side {
    BeforeTable,
    AfterTable,
}

impl Topology {
    pub(crate) fn future_rows(&self, source: &NodeDefinition) -> FutureRows {
        let mut uses = Uses::default();
        self.find_uses(source, Side::BeforeTable, &mut Vec::new(), &mut uses);
        if !uses.has_versioned_table || uses.has_other_store {
            return FutureRows::Dropped;
        }
        if uses.is_applied_at_once {
            FutureRows::Unusable
        } else if uses.is_repartitioned {
            FutureRows::Repartitioned
        } else {
            FutureRows::Scheduled
        }
    }

    fn find_uses<'t>(&'t self, node: &'t NodeDefinition, side: Side, seen: &mut Vec<&'t str>, uses: &mut Uses) {
        if seen.contains(&&*node.name) {
            return;
        }
        seen.push(&node.name);
        let is_table = self.is_versioned_table(node);
        let keeps_record = !is_table && (!node.stores.is_empty() || self.has_timers(node));
        uses.has_versioned_table |= is_table;
        match (&node.kind, side) {
            (
                NodeKind::Sink {
                    topic: SinkTopic::Static(topic),
                    ..
                },
                Side::BeforeTable,
            ) if topic.internal => {
                uses.is_repartitioned = true;
            }
            (NodeKind::Sink { .. }, _) => uses.is_applied_at_once = true,
            (_, Side::BeforeTable) => uses.has_other_store |= keeps_record,
            (_, Side::AfterTable) => uses.is_applied_at_once |= keeps_record,
        }
        let side = if is_table { Side::AfterTable } else { side };
        for reader in self.readers_of(node) {
            // The streams of late and bad records do not receive the record.
            if self.timing(reader).delay != Delay::DroppedRecords {
                self.find_uses(reader, side, seen, uses);
            }
        }
    }

    fn is_versioned_table(&self, node: &NodeDefinition) -> bool {
        makes_table(node) && self.timing(node).versions.is_some()
    }

    /// Returns the nodes that receive a node's output, directly or through a repartition topic.
    fn readers_of(&self, node: &NodeDefinition) -> Vec<&NodeDefinition> {
        let reads = |reader: &&NodeDefinition| match (&node.kind, &reader.kind) {
            (
                NodeKind::Sink {
                    topic: SinkTopic::Static(topic),
                    ..
                },
                NodeKind::Source { topics, .. },
            ) => topic.internal && topics.contains(topic),
            _ => reader.parents.contains(&node.name),
        };
        self.nodes.iter().filter(reads).collect()
    }
}
