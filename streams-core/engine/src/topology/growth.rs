//! Partition counts of an application whose inputs have gained partitions since its internal topics were created.
//!
//! A repartition topic can keep its count, because its writers partition by the count that it has. Only an input that
//! reaches a store without passing through a repartition topic must not grow. Java stops in both cases.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{ResolvedTopics, SubtopologyPlan, Topology, TopologyError, TopologyPlan, source_patterns};
use crate::TaskId;
use crate::topics::Topics;

/// Returns the inputs of a sub-topology whose records reach a node with one of its stores.
#[must_use]
pub fn store_inputs<'s>(topology: &Topology, sub: &'s SubtopologyPlan) -> BTreeSet<&'s Arc<str>> {
    let mut upstream = BTreeSet::new();
    for node in sub.nodes.iter().rev().filter_map(|at| topology.nodes.get(*at)) {
        if upstream.contains(&node.name) || node.stores.iter().any(|store| sub.stores.contains(store)) {
            upstream.extend(node.parents.iter().chain([&node.name]));
        }
    }
    let reaches = |source: usize| {
        topology
            .nodes
            .get(source)
            .is_some_and(|node| upstream.contains(&node.name))
    };
    let inputs = sub.source_topics.iter().filter(|(_, source)| reaches(**source));
    inputs.map(|(topic, _)| topic).collect()
}

/// Like [`TopologyPlan::resolve`] followed by [`ResolvedTopics::check_existing`], but existing internal topics keep
/// their counts where no key changes its task.
pub fn resolve_existing(
    topology: &Topology,
    plan: &TopologyPlan,
    partitions_of: impl Fn(&str) -> Option<i32>,
) -> Result<ResolvedTopics, TopologyError> {
    let derived = plan.resolve(&partitions_of)?;
    let Err(mismatch) = derived.check_existing(&partitions_of) else {
        return Ok(derived);
    };
    // Without a changelog, only the repartition topics downstream reveal that a store's input has grown.
    let is_unchecked = |sub: &SubtopologyPlan| {
        sub.changelogs.iter().all(|log| log.source_topic)
            && store_inputs(topology, sub)
                .iter()
                .any(|topic| !sub.reads_repartition(topic))
    };
    // Inputs never shrink, so a count above the derived one is wrong, unless a pattern has lost its largest topic.
    let may_shrink = source_patterns(topology).next().is_some();
    let may_keep = |topic: &str, actual: i32| {
        let writes = |sub: &SubtopologyPlan| sub.repartition_sinks.contains(topic);
        let upstream = plan.feeding(writes);
        let mut subs = plan.subtopologies.iter();
        (may_shrink || derived.repartition.get(topic) >= Some(&actual))
            && !subs.any(|sub| (writes(sub) || upstream.contains(&sub.id)) && is_unchecked(sub))
    };
    let mut resolved = plan.resolve_keeping(&partitions_of, may_keep).ok_or(mismatch)?;
    // Tasks that read only inputs which bypass the stores need no changelog partition.
    for sub in &plan.subtopologies {
        let count = |topic: &Arc<str>| resolved.repartition.get(topic).copied().or(partitions_of(topic));
        let Some(needed) = store_inputs(topology, sub).into_iter().filter_map(count).max() else {
            continue;
        };
        for topic in sub.changelogs.iter().map(|log| &log.topic.name) {
            if let (Some(tasks), Some(actual)) = (resolved.changelogs.get_mut(topic), partitions_of(topic)) {
                *tasks = actual.max(needed).min(*tasks);
            }
        }
    }
    resolved.check_existing(&partitions_of).map(|()| resolved)
}

impl TopologyPlan {
    /// Resolves the plan again, with the counts of the existing repartition topics that `may_keep` accepts. Returns
    /// `None` if a join does not allow that.
    pub(crate) fn resolve_keeping(
        &self,
        partitions_of: impl Fn(&str) -> Option<i32>,
        may_keep: impl Fn(&str, i32) -> bool,
    ) -> Option<ResolvedTopics> {
        let mut kept = self.clone();
        let subs = kept.subtopologies.iter_mut();
        for topic in subs.flat_map(|sub| &mut sub.repartition_sources) {
            let is_kept = |actual: &i32| may_keep(&topic.name, *actual);
            topic.partitions = topic.partitions.or(partitions_of(&topic.name).filter(is_kept));
        }
        kept.resolve(partitions_of).ok()
    }
}

impl TopologyPlan {
    /// Returns whether the partition counts are consistent with the group having created this task: all its inputs exist, and
    /// one of them has its partition.
    #[must_use]
    pub fn has_task(&self, task: TaskId, topics: &Topics) -> bool {
        let inputs = self.subtopology(task.subtopology).into_iter();
        let inputs = inputs.flat_map(|plan| plan.source_topics.keys());
        let counts: Option<Vec<i32>> = inputs.map(|topic| topics.partitions(topic)).collect();
        counts.is_some_and(|counts| counts.iter().any(|count| task.partition < *count))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::topology::InternalTopicDefaults;
    use crate::topology::plan_of;
    use crate::topology::test_support::topology;

    /// `in` reaches the store through `r`. `side` is merged in after the store.
    const BEHIND: [&str; 7] = [
        "repartition r",
        "source a: in",
        "sink k: =r < a",
        "source b: =r",
        "source c: side",
        "proc count < b [s]",
        "sink o: out < count c",
    ];

    /// Returns the task counts. Topics that are not listed have two partitions.
    fn tasks(topology: &Topology, grown: &[(&str, i32)]) -> Result<Vec<i32>, String> {
        let plan = plan_of(topology, "app", &InternalTopicDefaults::default()).unwrap();
        let count = |topic: &str| Some(grown.iter().find(|(name, _)| *name == topic).map_or(2, |it| it.1));
        let resolved = resolve_existing(topology, &plan, count);
        let resolved = resolved.map_err(|error| error.to_string())?;
        Ok(resolved.tasks.into_values().collect())
    }

    #[test]
    fn inputs_that_bypass_the_stores_may_grow() {
        let topology = topology(&BEHIND);
        assert_eq!(tasks(&topology, &[("in", 5)]), Ok(vec![5, 2]));
        assert_eq!(tasks(&topology, &[("side", 3)]), Ok(vec![2, 3]));
        let grown = tasks(&topology, &[("in", 5), ("app-r", 3)]);
        assert!(grown.unwrap_err().contains("app-s-changelog"));
    }

    #[test]
    fn an_input_of_a_store_must_not_grow() {
        let mut topology = topology(&[
            "repartition r",
            "source a: in",
            "proc count < a [s]",
            "sink k: =r < count",
            "source b: =r",
            "sink o: out < b",
        ]);
        assert!(tasks(&topology, &[("in", 3)]).unwrap_err().contains("app-s-changelog"));
        topology.stores.get_mut("s").unwrap().changelog = None;
        assert!(tasks(&topology, &[("in", 3)]).unwrap_err().contains("app-r"));
    }

    #[test]
    fn an_input_that_is_joined_with_a_repartition_topic_must_not_grow() {
        let topology = topology(&[&BEHIND[..], &["copartition =r side"]].concat());
        assert_eq!(tasks(&topology, &[("in", 3)]), Ok(vec![3, 2]));
        assert!(tasks(&topology, &[("side", 3)]).unwrap_err().contains("app-r"));
    }
}
