//! What an edition requires of a topology, and the warning for an application without one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_state::StoreKind;

use super::collisions::key_collisions;
use super::timing::delays::{Delays, Reference};
use super::timing::{ClosingRule, Delay, Lookups, Timing};
use super::{NodeDefinition, Topology, TopologyError, TopologyPlan, UNBOUNDED};
use crate::config::{OnError, ProcessingOrder, StreamsConfig};

/// What changes for a topology's operators under an edition.
#[derive(Clone, Debug, Default)]
pub struct EditionRules {
    /// Replaces the timings of these nodes.
    pub timings: BTreeMap<Arc<str>, Timing>,
    /// The stores that forward every update at once, in any order of processing.
    pub immediate_stores: BTreeSet<Arc<str>>,
    /// A message for each choice that the program has left open, although results depend on it.
    pub open_choices: Vec<String>,
    /// A message for each step whose results would be wrong in arrival order.
    pub arrival_errors: Vec<String>,
    /// The nodes whose windows become part of the final results of a join or cogroup. They follow the watermark even after a
    /// delay without a bound, and in arrival order they follow each other when they are silent.
    pub combined: BTreeSet<Arc<str>>,
    /// By store: the clocks of the operators that must all emit a window before a join emits its rows.
    pub awaited_clocks: BTreeMap<String, BTreeSet<Arc<str>>>,
    /// The nodes that must not skip an update, because a grouped table would later subtract what it never added.
    pub unskippable: BTreeSet<Arc<str>>,
}

/// Returns the rules that apply to a topology if an edition is selected.
pub fn edition_rules(topology: &mut Topology) -> &mut EditionRules {
    &mut topology.edition_rules
}

/// Returns the entry of [`EditionRules::awaited_clocks`] for a store, if an edition is selected.
pub fn awaited_clocks<'t>(topology: &'t Topology, store: &str) -> impl Iterator<Item = &'t Arc<str>> + use<'t> {
    let clocks = topology.edition.and(topology.edition_rules.awaited_clocks.get(store));
    clocks.into_iter().flatten()
}

impl Topology {
    /// See [`EditionRules::combined`].
    pub(super) fn is_combined(&self, node: &NodeDefinition) -> bool {
        self.edition.is_some() && self.edition_rules.combined.contains(&node.name)
    }

    /// Under an edition, fails if results would depend on something that the topology leaves open.
    pub(super) fn check_edition(&self, plan: &TopologyPlan) -> Result<(), TopologyError> {
        if self.edition.is_none() {
            return Ok(());
        }
        let mut messages = key_collisions(self, plan);
        messages.extend(self.edition_rules.open_choices.iter().cloned());
        if self.time.order == ProcessingOrder::Arrival {
            messages.extend(self.edition_rules.arrival_errors.iter().cloned());
        }
        for (processor, window) in self.undeclared_delays() {
            messages.push(format!(
                "{window} cannot tell how long to wait for the processor {processor}. Declare how far the timestamps that it \
                 forwards can be behind its input: `Connect::with_max_delay(Duration::ZERO)` only if it never holds a record \
                 back, or `Topology::declare_delay` in the Processor API"
            ));
        }
        messages.extend(self.overtaken_processors().into_values());
        TopologyError::all(messages.into_iter().map(TopologyError::Invalid).collect())
    }

    /// Returns each processor without a declared delay that a node would have to wait for, with the first such node.
    fn undeclared_delays(&self) -> BTreeMap<Arc<str>, Arc<str>> {
        let (by_source_time, cyclic) = (self.time.order != ProcessingOrder::Arrival, BTreeSet::new());
        let mut processors = BTreeMap::new();
        for node in &self.nodes {
            let reference = match self.timing(node).closing {
                ClosingRule::WallClock { .. } => Reference::WallClock,
                ClosingRule::EventTime if by_source_time => Reference::SourceTime { cyclic: &cyclic },
                ClosingRule::EventTime | ClosingRule::Never => continue,
            };
            for (name, ancestor) in Delays::new(self, reference).ancestors(node) {
                if self.timing(ancestor).delay == Delay::Undeclared && name != &*node.name {
                    processors.entry(name.into()).or_insert_with(|| Arc::clone(&node.name));
                }
            }
        }
        processors
    }

    /// Returns a message for each processor whose records the final results of a join or cogroup would not wait for.
    fn overtaken_processors(&self) -> BTreeMap<Arc<str>, String> {
        let (mut messages, cyclic) = (BTreeMap::new(), BTreeSet::new());
        let delays = Delays::new(self, Reference::SourceTime { cyclic: &cyclic });
        for node in self.nodes.iter().filter(|node| self.is_combined(node)) {
            for (name, ancestor) in delays.ancestors(node) {
                let timing = self.timing(ancestor);
                if timing.lookups != Lookups::Unknown {
                    continue;
                }
                let remedy = if self.time.order == ProcessingOrder::Arrival && timing.delay.max_ms() > 0 {
                    "Set processing.order=event_time, or declare `Connect::with_max_delay(Duration::ZERO)` if it never holds one"
                } else if timing.delay == Delay::UpTo(UNBOUNDED) {
                    "Declare its longest delay with `Connect::with_max_delay`, instead of `Duration::MAX`"
                } else {
                    continue;
                };
                let message = format!(
                    "the final results of a join or cogroup cannot wait for a record that the processor {name} holds back. {remedy}"
                );
                messages.insert(name.into(), message);
            }
        }
        messages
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
    if let Some((processor, window)) = topology.undeclared_delays().first_key_value() {
        losses.push(format!("{window} does not wait for the records of {processor}"));
    }
    losses.extend(topology.edition_rules.open_choices.iter().cloned());
    let handlers = [
        config.deserialization_exception_handler,
        config.processing_exception_handler,
        config.production_exception_handler,
    ];
    if config.processing_exception_handler == OnError::Continue && !topology.edition_rules.unskippable.is_empty() {
        losses.push("a grouped table stays wrong after it has skipped an update".to_owned());
    }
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
