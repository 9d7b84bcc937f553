//! Finds the operators whose windows reach a node.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_core::__private::{Buffer, ClosingRule};
use streams_core::processor::NodeBuilder;

use super::{Graph, GraphNode, Kind, Lookups, NodeId, Processor, Suppression};
use crate::windows::readers::Reader;

impl Graph {
    /// Returns the clocks of the operators that emit a table's rows as final results, or `None` if a row can still change.
    pub(crate) fn final_clocks(&self, id: NodeId) -> Option<Vec<Arc<str>>> {
        let node = self.node(id)?;
        if closes_windows(node) {
            let Buffer::Timed { clock, .. } = &node.processor()?.timing.buffer else {
                return None;
            };
            return Some(vec![Arc::clone(clock)]);
        }
        if !node.flags.is_row_function && !node.flags.is_table_join {
            return None;
        }
        let mut clocks = Vec::new();
        for parent in &node.parents {
            clocks.extend(self.final_clocks(*parent)?);
        }
        Some(clocks)
    }

    /// Returns the stores of the nearest windowed aggregations upstream of a table, and keeps their closed windows readable.
    pub(crate) fn share_window_stores(&mut self, id: NodeId) -> Vec<Arc<str>> {
        let (mut stores, mut pending) = (Vec::new(), vec![id]);
        while let Some(node) = pending.pop().and_then(|id| self.node_mut(id)) {
            let is_aggregation = node.flags.windows.is_some() || node.flags.is_cogroup_input;
            match node.processor() {
                Some(Processor { store: Some(store), .. }) if is_aggregation => {
                    stores.push(store.spec.name.as_str().into());
                    node.flags.has_shared_store = true;
                }
                // Another input of the cogroup has the store.
                Some(_) if node.flags.is_cogroup_input => {}
                _ => {
                    node.flags.precedes_final_join = node.flags.is_row_function || node.flags.is_table_join;
                    pending.extend(&node.parents);
                }
            }
        }
        stores
    }

    /// Makes each node that looks up rows tell their stores how old its windows can be.
    pub(super) fn register_readers(&mut self) {
        let mut delays_ms = BTreeMap::new();
        for at in 0..self.nodes.len() {
            let Some(processor) = self.node(NodeId(at)).and_then(GraphNode::processor) else {
                continue;
            };
            let timing = &processor.timing;
            if !matches!(timing.lookups, Lookups::Tables | Lookups::Windows) || timing.closing != ClosingRule::Never {
                continue;
            }
            let reader = Reader {
                clocks: self.window_clocks(NodeId(at)),
                delay_ms: self.upstream_delay_ms(NodeId(at), &mut delays_ms),
            };
            if let Some(Kind::Processor(processor)) = self.node_mut(NodeId(at)).map(|node| &mut node.kind) {
                let (factory, stores) = (Arc::clone(&processor.factory), processor.uses.clone());
                processor.factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
                    for store in &stores {
                        reader.register(builder, store);
                    }
                    factory.build(builder)
                });
            }
        }
    }

    /// Returns the clocks of the nearest operators upstream, in the same task, that close windows.
    pub(super) fn window_clocks(&self, id: NodeId) -> Vec<Arc<str>> {
        let (mut clocks, mut seen, mut pending) = (Vec::new(), Vec::new(), vec![id]);
        while let Some(id) = pending.pop() {
            let Some(node) = self.node(id).filter(|_| !seen.contains(&id)) else {
                continue;
            };
            seen.push(id);
            let Some(processor) = node.processor() else { continue };
            // A cogroup has no clock of its own, but each of its inputs has.
            let has_windows = closes_windows(node) || node.flags.is_cogroup_input;
            match processor.timing.clocks.first() {
                Some(clock) if has_windows => clocks.push(Arc::clone(clock)),
                _ => pending.extend(&node.parents),
            }
        }
        clocks
    }

    /// Returns the highest sum of the bounded delays on a path to a node.
    fn upstream_delay_ms(&self, id: NodeId, known: &mut BTreeMap<NodeId, i64>) -> i64 {
        if let Some(delay_ms) = known.get(&id) {
            return *delay_ms;
        }
        // A cycle of retries ends here.
        known.insert(id, 0);
        let mut highest_ms = 0;
        for parent in self.node(id).map_or(&[][..], |node| &node.parents) {
            let own_ms = self.node(*parent).map_or(0, |parent| parent.delay().max_ms());
            let own_ms = if own_ms == i64::MAX { 0 } else { own_ms };
            highest_ms = self
                .upstream_delay_ms(*parent, known)
                .saturating_add(own_ms)
                .max(highest_ms);
        }
        known.insert(id, highest_ms);
        highest_ms
    }
}

fn closes_windows(node: &GraphNode) -> bool {
    node.flags.windows.is_some() || node.flags.suppression == Some(Suppression::WindowClose)
}
