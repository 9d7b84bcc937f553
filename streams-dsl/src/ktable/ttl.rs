//! Connects each table that has a TTL to the timers of its rows, and rejects a TTL that would give wrong results.

use std::sync::Arc;

use streams_core::processor::{AnyNode, NodeBuilder, NodeFactory};
use streams_core::stores::{expiry_store, start_expiry};
use streams_core::topology::{StoreDefinition, StoreRole, TopologyError};
use streams_state::StoreKind;

use crate::graph::{Delay, Graph, Kind, NodeId};

const REGROUPED: &str = "a grouped table would later subtract rows that it has forgotten; give the TTL to the table \
                         before `group_by`";
const WINDOWED: &str = "its rows expire with their windows; remove `ttl`";

impl Graph {
    /// Gives each table with a TTL a store and timers.
    pub(crate) fn add_expiries(&mut self) {
        // Of the stores that belong to no node, only the items of windows and the ranks of `top_n` inherit a TTL.
        for store in self.stores.clone() {
            if store.factory.ttl_ms().is_some() {
                let is_ranks = matches!(store.spec.kind, StoreKind::KeyValue) && store.spec.name.ends_with("-ranks");
                self.reject_ttl(&store, if is_ranks { REGROUPED } else { WINDOWED });
            }
        }
        for id in (0..self.nodes.len()).map(NodeId) {
            let store = match self.node(id).map(|node| &node.kind) {
                Some(Kind::Processor(processor)) => processor.store.clone(),
                Some(Kind::TableSource(table)) => Some(table.store.clone()),
                Some(Kind::GlobalTable(table)) => Some(table.store.clone()),
                _ => None,
            };
            let Some(store) = store else { continue };
            let Some(timers) = expiry_store(&store) else { continue };
            if let Some(reason) = self.obstacle_to_ttl(id, &store) {
                self.reject_ttl(&store, reason);
                // A table's source is connected to its timers in any case, which must cause no second finding.
                if !matches!(self.node(id).map(|node| &node.kind), Some(Kind::TableSource(_))) {
                    continue;
                }
            }
            self.materialize(id);
            self.connect_timers(self.emitter_of(id), &store, &timers);
            self.stores.push(timers);
        }
    }

    fn reject_ttl(&mut self, store: &StoreDefinition, reason: &str) {
        self.found(format!("the store `{}` cannot have a TTL: {reason}", store.spec.name));
    }

    fn obstacle_to_ttl(&self, id: NodeId, store: &StoreDefinition) -> Option<&'static str> {
        let node = self.node(id)?;
        let is_regrouped = |parent: &NodeId| self.node(*parent).is_some_and(|parent| parent.flags.regroups_table);
        Some(match store.spec.kind {
            StoreKind::Versioned { .. } => {
                "it is versioned, and the tombstone of an expiry would end a version that arrives after it; remove `ttl`, or \
                 limit the age of a joined row with `AsOf::at_most`"
            }
            StoreKind::Window { .. } | StoreKind::Session { .. } => WINDOWED,
            _ if matches!(node.kind, Kind::GlobalTable(_)) => {
                "a global table has no event time of its own; write tombstones to its topic, or use `table_with`"
            }
            _ if matches!(store.role, StoreRole::Buffer(_)) => {
                "the records of an incomplete window would be lost; remove `ttl`"
            }
            _ if node.parents.iter().any(is_regrouped) => REGROUPED,
            _ if self
                .partial_results
                .contains(&format!("{}-repartition", store.spec.name)) =>
            {
                "the parts of a total would expire separately; remove `ttl` or `spread_over`"
            }
            _ if store.factory.ttl_ms() == Some(0) => "every row would expire at once; pass at least 1 ms to `ttl`",
            _ => return None,
        })
    }

    /// Returns the node whose watermark covers all writers of a node's store. In a cogroup, that is the merge of its inputs.
    fn emitter_of(&self, id: NodeId) -> NodeId {
        if !self.node(id).is_some_and(|node| node.flags.is_cogroup_input) {
            return id;
        }
        let merge = self.nodes.iter().position(|node| node.parents.contains(&id));
        merge.map_or(id, NodeId)
    }

    fn connect_timers(&mut self, id: NodeId, table: &StoreDefinition, timers: &StoreDefinition) {
        let factory = match self.node_mut(id).map(|node| &mut node.kind) {
            Some(Kind::Processor(processor)) => {
                processor.uses.push(timers.spec.name.as_str().into());
                processor.timing.delay = Delay::UpTo(0);
                &mut processor.factory
            }
            // Its timing and stores are declared when it is written.
            Some(Kind::TableSource(source)) => &mut source.factory,
            _ => return,
        };
        *factory = Arc::new(Expiring {
            table: table.spec.name.clone(),
            factory: Arc::clone(factory),
        });
    }
}

struct Expiring {
    table: String,
    factory: Arc<dyn NodeFactory>,
}

impl NodeFactory for Expiring {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        start_expiry(builder, &self.table)?;
        self.factory.build(builder)
    }

    fn makes_table(&self) -> bool {
        self.factory.makes_table()
    }
}
