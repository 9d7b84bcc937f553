//! Derives what changes for the steps under an edition.

use streams_core::__private::EditionRules;

use super::{Graph, GraphNode, Kind, NodeId, Timing};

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
            if let Some(store) = node.processor().and_then(|processor| processor.store.as_ref())
                && node.flags.precedes_final_join
            {
                rules.immediate_stores.insert(store.spec.name.as_str().into());
            }
            if let Some(choice) = node.flags.open_choice {
                rules.open_choices.push(format!("{} {choice}", node.name));
            }
            if let (true, Kind::Repartition(repartition)) = (node.flags.regroups_table, &node.kind)
                && !self.regroups_final_results(node)
            {
                rules.unskippable.insert(repartition.sink_name.clone());
                let aggregations = self.children(NodeId(at));
                let steps = aggregations.chain(self.unstored_steps(NodeId(at)));
                rules.unskippable.extend(steps.map(|id| self.name(id)));
            }
        }
        rules
    }

    /// Returns whether a grouped table's rows are never updated, so that nothing is ever subtracted.
    fn regroups_final_results(&self, repartition: &GraphNode) -> bool {
        let select = repartition.parents.first().and_then(|id| self.node(*id));
        let table = select.and_then(|select| select.parents.first());
        table.is_some_and(|table| self.final_clocks(*table).is_some())
    }

    /// Returns `id`, and the steps before it that compute a row's old value instead of reading it from their own store.
    fn unstored_steps(&self, id: NodeId) -> Vec<NodeId> {
        let (mut steps, mut pending) = (Vec::new(), vec![id]);
        while let Some(id) = pending.pop() {
            let Some(node) = self.node(id).filter(|_| !steps.contains(&id)) else {
                continue;
            };
            let is_unstored = match &node.kind {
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
