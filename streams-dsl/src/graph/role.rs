//! What a node must know about other nodes. Only the finished graph has that knowledge, so it is passed to the node's factory
//! when a task is built.

use std::cell::OnceCell;
use std::sync::Arc;

use streams_core::processor::{AnyNode, NodeBuilder, NodeFactory};
use streams_core::topology::TopologyError;

use super::{Delay, Graph, GraphNode, Kind, NodeId};

/// What a `suppress` waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Suppression {
    WindowClose,
    TimeLimit,
}

/// A node's relations to other nodes.
#[derive(Clone, Default)]
pub(crate) struct Role {
    /// Whether the node has a store that no other node uses.
    pub(crate) has_private_store: bool,
    /// Set if the node's store is read only by a `suppress`.
    pub(crate) suppressed_by: Option<SuppressedBy>,
}

#[derive(Clone)]
pub(crate) struct SuppressedBy {
    pub(crate) node: Arc<str>,
    pub(crate) suppression: Suppression,
    /// Whether no `filter` or `map_values` is in between.
    pub(crate) is_direct: bool,
}

impl Role {
    /// Returns the role of the node that is being built.
    pub(crate) fn of(builder: &mut NodeBuilder<'_>) -> Role {
        let name = builder.name();
        builder
            .shared::<OnceCell<Role>>(&name)
            .get()
            .cloned()
            .unwrap_or_default()
    }
}

struct WithRole {
    role: Role,
    factory: Arc<dyn NodeFactory>,
}

impl NodeFactory for WithRole {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        let name = builder.name();
        builder
            .shared::<OnceCell<Role>>(&name)
            .get_or_init(|| self.role.clone());
        self.factory.build(builder)
    }

    fn makes_table(&self) -> bool {
        self.factory.makes_table()
    }
}

impl Graph {
    /// Declares that a node computes each row of a table from the same row of its parent, and nothing else.
    pub(crate) fn declare_row_function(&mut self, id: NodeId) {
        if let Some(node) = self.node_mut(id) {
            node.flags.is_row_function = true;
        }
    }

    pub(super) fn assign_roles(&mut self) {
        let mut roles = Vec::new();
        for (at, node) in self.nodes.iter().enumerate() {
            if self.has_private_store(node) && !node.flags.has_shared_store {
                let role = Role {
                    has_private_store: true,
                    suppressed_by: self.suppressed_by(NodeId(at)),
                };
                roles.push((NodeId(at), role));
            }
        }
        for (id, role) in roles {
            if let Some(Kind::Processor(processor)) = self.node_mut(id).map(|node| &mut node.kind) {
                let factory = Arc::clone(&processor.factory);
                processor.factory = Arc::new(WithRole { role, factory });
            }
        }
    }

    fn has_private_store(&self, node: &GraphNode) -> bool {
        let Some(store) = node.processor().and_then(|processor| processor.store.as_ref()) else {
            return false;
        };
        let processors = self.nodes.iter().filter_map(GraphNode::processor);
        processors
            .flat_map(|other| &other.uses)
            .all(|used| **used != *store.spec.name)
    }

    /// Returns the `suppress` that is the only one to see a node's updates.
    fn suppressed_by(&self, id: NodeId) -> Option<SuppressedBy> {
        // `bad_records` must get a failure in between with its own record. The aggregation's own outlet is for late records.
        let is_other_outlet = |node: &GraphNode| node.delay() == Delay::DroppedRecords && !node.parents.contains(&id);
        let may_skip = self.nodes.iter().any(is_other_outlet);
        let mut parent = id;
        loop {
            let child = self.only_reader(parent)?;
            let node = self.node(child)?;
            if let Some(suppression) = node.flags.suppression {
                // A filter decides which update starts a time limit.
                let is_direct = parent == id;
                return (is_direct || suppression == Suppression::WindowClose).then(|| SuppressedBy {
                    node: Arc::clone(&node.name),
                    suppression,
                    is_direct,
                });
            }
            if !node.flags.is_row_function || self.is_materialized(child) || may_skip {
                return None;
            }
            parent = child;
        }
    }

    /// Returns the child that receives a node's results, if there is exactly one.
    fn only_reader(&self, id: NodeId) -> Option<NodeId> {
        let is_reader = |child: &NodeId| !self.node(*child).is_some_and(GraphNode::takes_late_records);
        let mut readers = self.children(id).filter(is_reader);
        readers.next().filter(|_| readers.next().is_none())
    }
}
