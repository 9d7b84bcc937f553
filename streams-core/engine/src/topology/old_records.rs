//! What a topology declares about the old records of its input topics.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{Attachment, Topology, TopologyPlan};
use crate::topology::attachments;

#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    required: BTreeSet<Arc<str>>,
    pub(crate) loaded_first: BTreeSet<Arc<str>>,
}

struct CumulativeInput(String);

/// Returns the declaration that the state depends on every record of an input topic. Unlike with
/// [`Topology::require_history`], the topic may have finite retention, because savepoints replace its old records.
#[must_use]
pub fn cumulative_input(topic: &str) -> Attachment {
    Arc::new(CumulativeInput(topic.to_owned()))
}

/// Returns the topics that were declared with [`cumulative_input`].
pub fn cumulative_inputs(topology: &Topology) -> impl Iterator<Item = &str> {
    attachments::<CumulativeInput>(topology).map(|input| &*input.0)
}

/// Returns the input topics that must be complete for the state to be computed again.
#[must_use]
pub fn inputs_of_state(topology: &Topology) -> BTreeSet<&str> {
    if topology.stores.is_empty() {
        return BTreeSet::new();
    }
    cumulative_inputs(topology).chain(required_history(topology)).collect()
}

/// Returns the input topics whose records reach a store.
#[must_use]
pub fn inputs_feeding_stores(plan: &TopologyPlan) -> BTreeSet<&str> {
    let reaching = plan.reaching_stores();
    let mut inputs = BTreeSet::new();
    for sub in &plan.subtopologies {
        if reaching.contains(&sub.id) {
            inputs.extend(sub.external_sources().map(|topic| &**topic));
        }
    }
    inputs
}

impl Topology {
    /// Declares that a replay needs every record that was ever written to an input topic. Finite retention or
    /// compaction then refuses a first start, and raises an alert in an application that has run. `streams reprocess` does not
    /// skip the topic's beginning.
    pub fn require_history(&mut self, topic: &str) -> &mut Self {
        self.history.required.insert(topic.into());
        self
    }
}

/// Under `processing.order=log_time`, makes a new application process the records that were written to `topic` before the
/// cut-over ahead of all other input, whatever their times. In arrival order, its records do not advance the stream time of the
/// tasks that read it.
pub fn load_history_first(topology: &mut Topology, topic: &str) {
    topology.history.loaded_first.insert(topic.into());
}

/// Returns the topics that were passed to [`require_history`](Topology::require_history).
pub fn required_history(topology: &Topology) -> impl Iterator<Item = &str> {
    topology.history.required.iter().map(|topic| &**topic)
}
