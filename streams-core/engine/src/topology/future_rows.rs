//! Which inputs accept a record that is more than `max.time.ahead.ms` in the future, as a versioned table's next row.

use streams_state::StoreKind;

use super::timing::{ClosingRule, Delay};
use super::{NodeDefinition, NodeKind, SinkTopic, Topology};

/// What a source does with a record from the future.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum FutureRows {
    /// It drops the record, which would close windows early or replace a current row.
    #[default]
    Dropped,
    /// It passes the record to a versioned table as a row that applies later.
    Scheduled,
    /// The same, through a repartition topic.
    Repartitioned,
}

/// What the nodes downstream of a source do with a record.
#[derive(Default)]
struct Uses {
    has_versioned_table: bool,
    is_repartitioned: bool,
    /// A node would take the record for one of the present.
    is_applied_at_once: bool,
}

impl Topology {
    pub(crate) fn future_rows(&self, source: &NodeDefinition) -> FutureRows {
        let mut uses = Uses::default();
        self.find_uses(source, &mut Vec::new(), &mut uses);
        match (
            uses.has_versioned_table && !uses.is_applied_at_once,
            uses.is_repartitioned,
        ) {
            (false, _) => FutureRows::Dropped,
            (true, false) => FutureRows::Scheduled,
            (true, true) => FutureRows::Repartitioned,
        }
    }

    fn find_uses<'t>(&'t self, node: &'t NodeDefinition, seen: &mut Vec<&'t str>, uses: &mut Uses) {
        if seen.contains(&&*node.name) {
            return;
        }
        seen.push(&node.name);
        if self.is_versioned_table(node) {
            uses.has_versioned_table = true;
            uses.is_applied_at_once |= self.has_clock_downstream(node);
            return;
        }
        uses.is_applied_at_once |= !node.stores.is_empty() || self.timing(node).delay != Delay::None;
        uses.is_repartitioned |=
            matches!(&node.kind, NodeKind::Sink { topic: SinkTopic::Static(topic), .. } if topic.internal);
        for reader in self.readers_of(node) {
            // The streams of late and bad records do not receive the record.
            if self.timing(reader).delay != Delay::DroppedRecords {
                self.find_uses(reader, seen, uses);
            }
        }
    }

    fn is_versioned_table(&self, node: &NodeDefinition) -> bool {
        let mut specs = node.stores.iter().filter_map(|store| self.store_spec(store));
        matches!(&node.kind, NodeKind::Processor { factory } if factory.makes_table())
            && specs.any(|spec| matches!(spec.kind, StoreKind::Versioned { .. }))
    }

    fn has_clock_downstream(&self, table: &NodeDefinition) -> bool {
        let (mut seen, mut pending) = (Vec::new(), self.readers_of(table));
        while let Some(node) = pending.pop() {
            if self.timing(node).closing != ClosingRule::Never {
                return true;
            }
            if !seen.contains(&&node.name) {
                seen.push(&node.name);
                pending.extend(self.readers_of(node));
            }
        }
        false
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
