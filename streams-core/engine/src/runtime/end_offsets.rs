//! Decides when a bounded run is done: which inputs have fixed end offsets, and how much input remains.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::TopicPartition;
use crate::topology::TopologyPlan;

/// The topics that an application reads, by how they end.
///
/// ```
/// use streams_core::runtime::EndingInputs;
/// use streams_core::topology::TopologyPlan;
/// fn reads_only_what_others_write(plan: &TopologyPlan) -> bool {
///     EndingInputs::of(plan).drained.is_empty()
/// }
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EndingInputs {
    /// Written by other producers, and read up to an end offset.
    pub given: BTreeSet<Arc<str>>,
    /// Topics that the application writes itself, such as repartition topics. They are read until drained.
    pub drained: BTreeSet<Arc<str>>,
}

impl EndingInputs {
    /// Collects the topics of a topology. Topics that it chooses per record are not known in advance. Global stores
    /// have no end offset, because they are loaded before the first record is processed.
    #[must_use]
    pub fn of(plan: &TopologyPlan) -> Self {
        let subs = || plan.subtopologies.iter();
        let written: BTreeSet<&Arc<str>> = subs().flat_map(|sub| &sub.sink_topics).collect();
        let read = subs().flat_map(|sub| sub.source_topics.keys()).cloned();
        let (drained, given) = read.partition(|topic| plan.reads_repartition(topic) || written.contains(topic));
        EndingInputs { given, drained }
    }
}

/// Returns how many offsets remain until every input is committed up to its end. 0 means that the application is done.
///
/// `committed` must be fetched before the end offsets of topics that the application writes itself, because everything
/// it had committed by then was also written by then. A result of 0 therefore holds until another producer writes.
#[must_use]
pub fn offsets_left(
    ends: impl IntoIterator<Item = (TopicPartition, i64)>,
    committed: &BTreeMap<TopicPartition, i64>,
) -> u64 {
    let left = ends
        .into_iter()
        .map(|(partition, end)| match committed.get(&partition) {
            Some(offset) => u64::try_from(end - offset).unwrap_or(0),
            // Every input is committed once, an empty one too.
            None => u64::try_from(end).unwrap_or(0).max(1),
        });
    left.sum()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::topology::InternalTopicDefaults;
    use crate::topology::plan_of;
    use crate::topology::test_support::topology;

    #[test]
    fn self_written_inputs_are_drained_and_others_have_end_offsets() {
        let topology = topology(&[
            "repartition r",
            "source s: in loop",
            "sink k: =r < s",
            "source s2: =r",
            "sink l: loop < s2",
            "sink o: out < s2",
        ]);
        let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
        let inputs = EndingInputs::of(&plan);
        assert_eq!(inputs.given, BTreeSet::from(["in".into()]));
        assert_eq!(inputs.drained, BTreeSet::from(["app-r".into(), "loop".into()]));
    }

    #[test]
    fn empty_input_without_a_commit_counts_as_remaining() {
        let at = |partition| TopicPartition::new("in", partition);
        let ends = [(at(0), 0), (at(1), 7), (at(2), 3)];
        let committed = BTreeMap::from([(at(1), 5), (at(2), 9)]);
        assert_eq!(offsets_left(ends.clone(), &committed), 1 + 2);
        let committed = BTreeMap::from([(at(0), 0), (at(1), 7), (at(2), 9)]);
        assert_eq!(offsets_left(ends, &committed), 0);
    }
}
