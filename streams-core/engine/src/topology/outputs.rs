//! Adapts a topology to a second run, which works alongside the first.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{NodeKind, SinkTopic, SourceTopic, Topology, TopologyError, written_topic};
use crate::dead_letters::RedriveNotes;
use crate::processor::dropped::routing::repeats::SavedRepeats;

/// How a run differs from the live application whose input it reads.
#[derive(Clone, Debug, Default)]
pub struct ReplayOptions {
    /// The live application's redrives. The run repeats those whose copies went to repartition topics.
    pub redrives: Arc<RedriveNotes>,
    /// Whether a late record that a `late` stream or a join takes has a dead letter too, with only its place and time.
    pub lists_late_records: bool,
    pub(crate) repeats: Arc<SavedRepeats>,
}

/// Returns the options of a run with this topology.
pub fn replay_options(topology: &mut Topology) -> &mut ReplayOptions {
    &mut topology.replay
}

/// Returns the statically known external topics that the sinks write to.
#[must_use]
pub fn outputs_of(topology: &Topology) -> BTreeSet<Arc<str>> {
    let written = topology.nodes.iter().filter_map(written_topic);
    let external = written.filter(|topic| !topic.internal);
    external.map(|topic| Arc::clone(&topic.name)).collect()
}

/// Returns the names of the sinks that choose a topic for each record.
pub fn dynamic_sinks(topology: &Topology) -> impl Iterator<Item = &str> {
    topology.nodes.iter().filter_map(|node| match &node.kind {
        NodeKind::Sink {
            topic: SinkTopic::Dynamic(_),
            ..
        } => Some(&*node.name),
        _ => None,
    })
}

/// Returns a copy of the topology with its outputs redirected. `other` maps old topic names to new ones. The names
/// of nodes, stores and internal topics are unchanged.
///
/// # Errors
/// Fails if no sink writes to an old name, if a sink was built manually without a
/// [`TypedSink`](crate::processor::TypedSink), or if the topology also reads the output, which would be left unfed.
pub fn with_outputs(topology: &Topology, other: &BTreeMap<String, String>) -> Result<Topology, TopologyError> {
    let (outputs, mut findings, mut changed) = (outputs_of(topology), Vec::new(), topology.clone());
    let read: BTreeSet<&str> = topology.named_sources().map(|topic| &*topic.name).collect();
    for old in other.keys() {
        if !outputs.contains(&**old) {
            let known: Vec<&str> = outputs.iter().map(|topic| &**topic).collect();
            findings.push(TopologyError::Invalid(format!(
                "no sink writes to `{old}`; the outputs are {}",
                known.join(", ")
            )));
        } else if read.contains(&**old) {
            findings.push(TopologyError::Invalid(format!(
                "cannot redirect `{old}`: it is also an input, and nothing would write to it any more"
            )));
        }
    }
    for node in &mut changed.nodes {
        let NodeKind::Sink {
            topic: SinkTopic::Static(topic),
            factory,
        } = &mut node.kind
        else {
            continue;
        };
        let Some(new) = other.get(&*topic.name).filter(|_| !topic.internal) else {
            continue;
        };
        *topic = SourceTopic::external(new);
        match factory.writing_to(topic) {
            Some(other) => *factory = other,
            None => findings.push(TopologyError::Invalid(format!(
                "cannot redirect sink `{}` to another topic, because it is a custom sink",
                node.name
            ))),
        }
    }
    TopologyError::all(findings)?;
    Ok(changed)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::collections::BTreeMap;

    use super::super::test_support::topology;
    use super::{outputs_of, with_outputs};

    #[test]
    fn outputs_that_are_none_or_are_read_again_are_refused() {
        let topology = topology(&["source s: in loop", "sink l: loop < s", "sink o: out < s"]);
        let outputs: Vec<_> = outputs_of(&topology).into_iter().collect();
        assert_eq!(outputs, ["loop".into(), "out".into()]);
        let with = |old: &str| with_outputs(&topology, &BTreeMap::from([(old.to_owned(), "x".to_owned())]));
        let refused = |old| with(old).err().unwrap().to_string();
        assert!(refused("other").contains("the outputs are loop, out"));
        assert!(refused("loop").contains("also an input"));
        assert!(refused("out").contains("custom sink"), "these sinks are no typed ones");
        assert!(with_outputs(&topology, &BTreeMap::new()).is_ok());
    }
}
