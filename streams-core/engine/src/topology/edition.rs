//! What an edition requires of a topology, and the warning for an application without one.

use streams_state::StoreKind;

use super::collisions::key_collisions;
use super::timing::{ClosingRule, Delay};
use super::{NodeDefinition, Topology, TopologyError, TopologyPlan};
use crate::config::{OnError, StreamsConfig};

impl Topology {
    /// Under an edition, fails if results would depend on something that the topology leaves open.
    pub(super) fn check_edition(&self, plan: &TopologyPlan) -> Result<(), TopologyError> {
        if self.edition.is_none() {
            return Ok(());
        }
        let messages = key_collisions(self, plan);
        TopologyError::all(messages.into_iter().map(TopologyError::Invalid).collect())
    }

    /// Returns whether records can be too late for a node, and no stream receives them.
    fn loses_late_records(&self, node: &NodeDefinition) -> bool {
        let mut specs = node.stores.iter().filter_map(|store| self.store_spec(store));
        let has_history = specs.any(|spec| matches!(spec.kind, StoreKind::Versioned { .. }));
        let mut children = self.nodes.iter().filter(|child| child.parents.contains(&node.name));
        let has_outlet = children.any(|child| self.timing(child).delay == Delay::DroppedRecords);
        let timing = self.timing(node);
        (timing.closing != ClosingRule::Never || has_history) && timing.delay != Delay::DroppedRecords && !has_outlet
    }
}

/// Returns a warning if an application without an edition can lose records that an edition would keep.
#[must_use]
pub fn edition_warning(topology: &Topology, plan: &TopologyPlan, config: &StreamsConfig) -> Option<String> {
    if topology.edition.is_some() {
        return None;
    }
    let mut losses = Vec::new();
    if let Some(node) = topology.nodes.iter().find(|node| topology.loses_late_records(node)) {
        losses.push(format!("records that are too late for {} are only counted", node.name));
    }
    if topology.order_plan(plan).is_some_and(|order| order.has_foreign_inputs) {
        losses.push("a table or another input can close the windows of a delayed sender".to_owned());
    }
    let handlers = [
        config.deserialization_exception_handler,
        config.processing_exception_handler,
        config.production_exception_handler,
    ];
    if handlers.contains(&OnError::Continue) && config.errors_dead_letter_queue_topic_name.is_none() {
        losses.push("records that fail are skipped without a dead-letter topic".to_owned());
    }
    if losses.is_empty() {
        return None;
    }
    Some(format!(
        "no edition is selected, so this application can lose records: {}. To keep them, call `edition(Edition::V2027)` on \
         `App` or `StreamsConfig`, or set edition=2027; docs/guide/src/editions.md has the steps for a running application",
        losses.join("; ")
    ))
}
