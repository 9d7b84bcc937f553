//! Refuses to start a topology whose results would depend on something that it leaves open.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::collisions::key_collisions;
use super::timing::delays::{Delays, Reference};
use super::timing::{ClosingRule, Delay, Lookups, Results};
use super::{Topology, TopologyError, TopologyPlan};
use crate::config::ProcessingOrder;
use crate::order::UNBOUNDED;
use crate::topology::attachments;

/// An [attachment](super::attach) with which an operator stops the start.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// The cause and the remedy.
    pub message: String,
    /// The order in which results would be wrong, or `None` for all.
    pub only_in: Option<ProcessingOrder>,
}

impl Topology {
    /// Returns every reason why the topology must not start in its order of processing.
    pub(super) fn start_problems(&self, plan: &TopologyPlan) -> Vec<TopologyError> {
        self.request_store_formats();
        let mut messages = key_collisions(self, plan);
        for refusal in attachments::<Refusal>(self) {
            if refusal.only_in.is_none_or(|order| order == self.time.order) {
                messages.push(refusal.message.clone());
            }
        }
        for (processor, window) in self.undeclared_delays() {
            messages.push(format!(
                "{window} cannot tell how long to wait for the processor {processor}. Declare how far the timestamps that it \
                 forwards can be behind its input: `Connect::with_max_delay(Duration::ZERO)` only if it never holds a record \
                 back, or `Topology::declare_delay` in the Processor API"
            ));
        }
        messages.extend(self.overtaken_processors().into_values());
        messages.into_iter().map(TopologyError::Invalid).collect()
    }

    /// An Avro serde does not guess a layout unless the engine has requested its format, and so checks it. An instance also
    /// reads the stores of tasks that it never creates, as a standby.
    fn request_store_formats(&self) {
        for store in self.stores.values() {
            store.factory.formats();
        }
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
        for node in &self.nodes {
            if self.timing(node).results != Results::Combined {
                continue;
            }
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
}
