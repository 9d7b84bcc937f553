//! Declares what final results and grouped tables need from the steps before them.

use std::sync::Arc;

use streams_core::config::ProcessingOrder;
use streams_core::topology::timing::{Results, declare_unskippable};
use streams_core::topology::{Refusal, Topology, attach};

use super::{Graph, GraphNode, Kind, NodeId, Suppression, Timing};

impl Graph {
    /// Declares what each `suppress`, and each join of final results, needs to emit a window once.
    pub(super) fn declare_final_results(&mut self, topology: &mut Topology) {
        for id in (0..self.nodes.len()).map(NodeId) {
            let Some(flags) = self.node(id).map(|node| node.flags) else {
                continue;
            };
            // A cache can forward a later update first, which would close the window of an earlier one.
            let joins_windows = flags.is_table_join && !self.window_clocks(id).is_empty();
            if joins_windows || flags.suppression == Some(Suppression::WindowClose) {
                self.require_every_update(id);
            }

            let inputs = self.final_inputs(id);
            if inputs.aggregations.len() > 1 {
                for step in inputs.aggregations.iter().chain(&inputs.suppressors) {
                    if let Some(timing) = self.timing_mut(*step) {
                        timing.results = Results::Combined;
                    }
                }
            }
            if self.is_final_join(id) {
                let clocks = self.final_clocks(id).unwrap_or_default();
                for aggregation in &inputs.aggregations {
                    if let Some(timing) = self.timing_mut(*aggregation) {
                        timing.awaited_clocks.extend(clocks.iter().cloned());
                    }
                }
            } else if inputs.has_unknown_progress {
                attach(
                    topology,
                    Arc::new(Refusal {
                        message: format!(
                            "in arrival order, {} cannot tell when a window is complete, because its updates pass a topic or a \
                         time limit; move it before that step, or set processing.order=event_time",
                            self.name(id)
                        ),
                        only_in: Some(ProcessingOrder::Arrival),
                    }),
                );
            }
        }
    }

    /// Makes sure that each grouped table subtracts only what it has added.
    pub(super) fn protect_grouped_tables(&mut self, topology: &mut Topology) {
        for id in (0..self.nodes.len()).map(NodeId) {
            let Some(node) = self.node(id).filter(|node| node.flags.regroups_table) else {
                continue;
            };
            let Kind::Repartition(repartition) = &node.kind else {
                continue;
            };
            if self.regroups_final_results(node) {
                continue;
            }
            declare_unskippable(topology, &repartition.sink_name);
            for aggregation in self.children(id) {
                declare_unskippable(topology, &self.name(aggregation));
            }
            for step in self.unstored_steps(id) {
                declare_unskippable(topology, &self.name(step));
                if self.node(step).is_some_and(|node| node.flags.is_table_join) {
                    self.require_every_update(step);
                }
            }
        }
    }

    /// Keeps the caches of the stores before a step from combining updates.
    fn require_every_update(&mut self, id: NodeId) {
        let stores = self.upstream_stores(id);
        if let Some(timing) = self.timing_mut(id) {
            timing.immediate_stores = stores;
        }
    }

    fn timing_mut(&mut self, id: NodeId) -> Option<&mut Timing> {
        match &mut self.node_mut(id)?.kind {
            Kind::Processor(processor) => Some(&mut processor.timing),
            _ => None,
        }
    }

    /// Returns whether a grouped table's rows are never updated, so that nothing is ever subtracted.
    fn regroups_final_results(&self, repartition: &GraphNode) -> bool {
        let select = repartition.parents.first().and_then(|id| self.node(*id));
        let table = select.and_then(|select| select.parents.first());
        table.is_some_and(|table| self.final_clocks(*table).is_some())
    }

    /// Returns the stores of the steps before `id` in its task.
    fn upstream_stores(&self, id: NodeId) -> Vec<Arc<str>> {
        let (mut stores, mut seen) = (Vec::new(), Vec::new());
        let mut pending = self.node(id).map(|node| node.parents.clone()).unwrap_or_default();
        while let Some(id) = pending.pop() {
            if let Some(node) = self.node(id).filter(|_| !seen.contains(&id))
                && let Some(processor) = node.processor()
            {
                seen.push(id);
                stores.extend(processor.store.iter().map(|store| store.spec.name.as_str().into()));
                pending.extend(&node.parents);
            }
        }
        stores
    }

    /// Returns `id`, and the steps before it that compute a row's old value instead of reading it from their own store.
    fn unstored_steps(&self, id: NodeId) -> Vec<NodeId> {
        let (mut steps, mut pending) = (Vec::new(), vec![id]);
        while let Some(id) = pending.pop() {
            let Some(node) = self.node(id).filter(|_| !steps.contains(&id)) else {
                continue;
            };
            let is_unstored = match &node.kind {
                // The steps before a cogroup process streams.
                Kind::Processor(_) if node.flags.is_cogroup_input => false,
                Kind::Processor(processor) => !processor.materialized || node.flags.is_suppress,
                _ => node.flags.regroups_table,
            };
            if is_unstored {
                steps.push(id);
                pending.extend(&node.parents);
            }
        }
        steps
    }
}
