//! Derives what changes for the steps under an edition.

use std::sync::Arc;

use streams_core::__private::EditionRules;

use super::{Graph, GraphNode, Kind, NodeId, Suppression, Timing};

impl Graph {
    /// Replaces a node's timing under an edition.
    pub(crate) fn set_edition_timing(&mut self, id: NodeId, timing: Timing) {
        if let Some(node) = self.node_mut(id) {
            node.edition_timing = Some(timing);
        }
    }

    pub(super) fn edition_rules(&self) -> EditionRules {
        let mut rules = EditionRules::default();
        for (at, node) in self.nodes.iter().enumerate() {
            if let Some(timing) = &node.edition_timing {
                rules.timings.insert(node.name.clone(), timing.clone());
            }
            self.add_final_rules(NodeId(at), &mut rules);
            if let Some(choice) = node.flags.open_choice {
                rules.open_choices.push(format!("{} {choice}", node.name));
            }
            // A cache can forward a later update first, which would close the window of an earlier one.
            let joins_windows = node.flags.is_table_join && !self.window_clocks(NodeId(at)).is_empty();
            if joins_windows || node.flags.suppression == Some(Suppression::WindowClose) {
                rules.immediate_stores.extend(self.upstream_stores(NodeId(at)));
            }
            if let (true, Kind::Repartition(repartition)) = (node.flags.regroups_table, &node.kind)
                && !self.regroups_final_results(node)
            {
                rules.unskippable.insert(repartition.sink_name.clone());
                let aggregations = self.children(NodeId(at));
                let unstored = self.unstored_steps(NodeId(at));
                for join in unstored
                    .iter()
                    .filter(|id| self.node(**id).is_some_and(|node| node.flags.is_table_join))
                {
                    rules.immediate_stores.extend(self.upstream_stores(*join));
                }
                let steps = aggregations.chain(unstored);
                rules.unskippable.extend(steps.map(|id| self.name(id)));
            }
        }
        rules
    }

    /// Adds what a `suppress`, or a join of final results, needs to emit each window once.
    fn add_final_rules(&self, id: NodeId, rules: &mut EditionRules) {
        let inputs = self.final_inputs(id);
        if inputs.aggregations.len() > 1 {
            let steps = inputs.aggregations.iter().chain(&inputs.suppressors);
            rules.combined.extend(steps.map(|id| self.name(*id)));
        }
        if self.is_final_join(id) {
            for aggregation in inputs.aggregations.iter().filter_map(|id| self.node(*id)?.processor()) {
                let Some(store) = &aggregation.store else { continue };
                let clocks = rules.awaited_clocks.entry(store.spec.name.clone()).or_default();
                clocks.extend(self.final_clocks(id).unwrap_or_default());
            }
        } else if inputs.has_unknown_progress {
            rules.arrival_errors.push(format!(
                "in arrival order, {} cannot tell when a window is complete, because its updates pass a topic or a time limit; \
                 move it before that step, or set processing.order=event_time",
                self.name(id)
            ));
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
