//! Finds the operators whose windows reach a node.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_core::processor::NodeBuilder;
use streams_core::topology::timing::{Buffer, ClosingRule};

use super::{Graph, GraphNode, Kind, Lookups, NodeId, Processor, Suppression};
use crate::windows::readers::Reader;
use crate::windows::silent_inputs::{self, Aggregation};

/// The steps that lead up to a table of final results in its task.
#[derive(Default)]
pub(super) struct FinalInputs {
    /// The nearest windowed aggregations, and inputs of cogroups.
    pub(super) aggregations: Vec<NodeId>,
    /// The `suppress` steps after them that wait until a window closes.
    pub(super) suppressors: Vec<NodeId>,
    /// Updates also come from a topic, or from a buffer with a time limit.
    pub(super) has_unknown_progress: bool,
}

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
                _ => pending.extend(&node.parents),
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
            let stores = processor.uses.clone();
            self.before_build(NodeId(at), move |builder| {
                for store in &stores {
                    reader.register(builder, store);
                }
            });
        }
    }

    /// Makes each step that combines the windows of several aggregations into final results watch them for silence.
    pub(super) fn watch_silent_inputs(&mut self) {
        for id in (0..self.nodes.len()).map(NodeId) {
            let mut aggregations = Vec::new();
            for input in self.final_inputs(id).aggregations {
                let clock = self.window_clocks(input).pop();
                let node = self.name(input);
                aggregations.extend(clock.map(|clock| Aggregation { node, clock }));
            }
            if aggregations.len() > 1 {
                self.before_build(id, move |builder| silent_inputs::watch(builder, &aggregations));
            }
        }
    }

    fn before_build(&mut self, id: NodeId, prepare: impl Fn(&mut NodeBuilder<'_>) + Send + Sync + 'static) {
        if let Some(Kind::Processor(processor)) = self.node_mut(id).map(|node| &mut node.kind) {
            let factory = Arc::clone(&processor.factory);
            processor.factory = Arc::new(move |builder: &mut NodeBuilder<'_>| {
                prepare(builder);
                factory.build(builder)
            });
        }
    }

    /// Returns whether a node merges the two sides of a join of final results.
    pub(super) fn is_final_join(&self, id: NodeId) -> bool {
        let is_join = |node: &GraphNode| node.flags.is_table_join && node.parents.len() > 1;
        self.node(id).is_some_and(is_join) && self.final_clocks(id).is_some()
    }

    /// Returns the steps whose windows a `suppress`, or a join of final results, waits for. Other nodes have none.
    pub(super) fn final_inputs(&self, id: NodeId) -> FinalInputs {
        let is_suppress = |node: &GraphNode| node.flags.suppression == Some(Suppression::WindowClose);
        let (mut inputs, mut seen, mut pending) = (FinalInputs::default(), Vec::new(), Vec::new());
        if self.node(id).is_some_and(is_suppress) || self.is_final_join(id) {
            pending.push(id);
        }
        while let Some(id) = pending.pop() {
            let Some(node) = self.node(id).filter(|_| !seen.contains(&id)) else {
                continue;
            };
            seen.push(id);
            let Some(processor) = node.processor() else {
                inputs.has_unknown_progress = true;
                continue;
            };
            let is_aggregation = node.flags.windows.is_some() || node.flags.is_cogroup_input;
            if is_aggregation && !processor.timing.clocks.is_empty() {
                inputs.aggregations.push(id);
                continue;
            }
            if is_suppress(node) {
                inputs.suppressors.push(id);
            } else if node.flags.is_suppress {
                inputs.has_unknown_progress = true;
            }
            pending.extend(&node.parents);
        }
        inputs
    }

    /// Returns the clocks of the nearest operators upstream, in the same task, that close windows.
    pub(crate) fn window_clocks(&self, id: NodeId) -> Vec<Arc<str>> {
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
