//! Declares the roles of stores that depend on the steps around them.

use streams_core::topology::{Emits, Holds, StoreRole};

use super::{Delay, Graph, Kind, NodeId, Suppression};

impl Graph {
    /// Sets the role of a node's own store.
    pub(crate) fn set_store_role(&mut self, id: NodeId, role: StoreRole) {
        if let Some(Kind::Processor(processor)) = self.node_mut(id).map(|node| &mut node.kind)
            && let Some(store) = &mut processor.store
        {
            store.role = role;
        }
    }

    pub(super) fn declare_store_roles(&mut self) {
        for id in (0..self.nodes.len()).map(NodeId) {
            let Some(node) = self.node(id) else { continue };
            if let Some(windows) = node.flags.windows {
                // A cogroup's store belongs to its first input.
                let is_input = |parent: &NodeId| self.node(*parent).is_some_and(|it| it.flags.is_cogroup_input);
                let (owner, emits) = match node.parents.iter().copied().find(is_input) {
                    Some(input) => (input, Emits::CogroupUpdates),
                    None if node.delay() != Delay::None => (id, Emits::FinalResults),
                    None if self.grouped_table_after(id).is_some() => (id, Emits::GroupedUpdates),
                    None if self.only_feeds_suppress(id) => (id, Emits::SuppressedUpdates),
                    None => (id, Emits::Updates),
                };
                self.set_store_role(
                    owner,
                    StoreRole::Windows {
                        advance: windows.advance,
                        emits,
                    },
                );
            } else if node.flags.is_suppress {
                let is_final = node.flags.suppression == Some(Suppression::WindowClose);
                let windows = self.aggregation_before(id).filter(|_| is_final);
                let store_of = |id: Option<NodeId>| self.store_of(id?).map(Into::into);
                let role = StoreRole::Suppressed {
                    holds: if is_final { Holds::FinalResults } else { Holds::Updates },
                    windows: store_of(windows),
                    grouped_by: store_of(self.grouped_table_after(id)),
                };
                self.set_store_role(id, role);
            }
        }
    }

    /// Returns the aggregation of a grouped table that a table's updates reach without waiting for their windows to close.
    fn grouped_table_after(&self, table: NodeId) -> Option<NodeId> {
        for id in self.children(table) {
            let flags = self.node(id)?.flags;
            if flags.regroups_table {
                return self.children(id).next();
            }
            let ends_updates = flags.streams_table
                || flags.revision_age_ms.is_some()
                || flags.suppression == Some(Suppression::WindowClose);
            if !ends_updates && let Some(found) = self.grouped_table_after(id) {
                return Some(found);
            }
        }
        None
    }

    /// Returns whether a table has readers, and all of them wait for its windows to close.
    fn only_feeds_suppress(&self, table: NodeId) -> bool {
        let mut has_readers = false;
        for id in self.children(table) {
            let Some(node) = self.node(id).filter(|node| !node.takes_late_records()) else {
                continue;
            };
            has_readers = node.flags.suppression == Some(Suppression::WindowClose)
                || (node.flags.is_row_function && self.only_feeds_suppress(id));
            if !has_readers {
                return false;
            }
        }
        has_readers
    }

    /// Returns the windowed aggregation whose rows reach a step through nothing but `filter` and `map_values`.
    fn aggregation_before(&self, id: NodeId) -> Option<NodeId> {
        let parent = *self.node(id)?.parents.first()?;
        let flags = self.node(parent)?.flags;
        if flags.windows.is_some() {
            return Some(parent);
        }
        self.aggregation_before(parent).filter(|_| flags.is_row_function)
    }
}
