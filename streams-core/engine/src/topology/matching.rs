//! Decides which of a cluster's topics the pattern sources of an application read.

use super::{
    NodeKind, Topology, TopologyError, TopologyPlan, is_repartition_name, outputs_of, source_patterns, store_inputs,
};
use crate::codec::offset_copy;
use crate::config::StreamsConfig;
use crate::dead_letters::details::dropped_records_topic;

/// Returns the patterns that have no topics.
pub fn unmatched_patterns(topology: &Topology) -> Vec<&str> {
    let patterns = topology.nodes.iter().filter_map(|node| match &node.kind {
        NodeKind::Source { topics, pattern, .. } if topics.is_empty() => pattern.as_ref(),
        _ => None,
    });
    patterns.map(|pattern| pattern.as_str()).collect()
}

/// Returns whether a topic matches one of the patterns.
pub fn matches_pattern(topology: &Topology, topic: &str) -> bool {
    source_patterns(topology).any(|(_, pattern)| pattern.matches(topic))
}

/// Returns the topic in which `streams savepoint create` records an application's newest savepoint.
#[must_use]
pub fn savepoints_topic(application_id: &str) -> String {
    format!("{application_id}-savepoints")
}

/// Returns whether no pattern may read a topic, because the application writes it or it is one of Kafka's own.
pub fn is_reserved(topology: &Topology, config: &StreamsConfig, topic: &str) -> bool {
    let id = &*config.application_id;
    let name = topic.strip_prefix(id).filter(|name| name.starts_with('-'));
    let is_planned = |name: &str| {
        topology
            .repartition_topics
            .contains_key(name.get(1..).unwrap_or_default())
    };
    // By their names, this includes the internal topics of other versions.
    name.is_some_and(|name| name.ends_with("-changelog") || name == "-topology-history" || is_planned(name))
        || is_repartition_name(id, topic)
        || topic == offset_copy::topic_name(id)
        || topic == savepoints_topic(id)
        || topic == dropped_records_topic(id)
        || topic.starts_with("__")
        || config.errors_dead_letter_queue_topic_name.as_deref() == Some(topic)
        || outputs_of(topology).contains(topic)
}

/// Returns the topology as it would run on a cluster with these topics. Patterns that were given their topics keep them.
pub fn with_cluster_topics<'t>(
    topology: &Topology,
    config: &StreamsConfig,
    topics: impl IntoIterator<Item = &'t str>,
) -> Topology {
    if unmatched_patterns(topology).is_empty() {
        return topology.clone();
    }
    let is_read = |topic: &&str| matches_pattern(topology, topic) && !is_reserved(topology, config, topic);
    topology.with_topics(topics.into_iter().filter(is_read))
}

/// Checks that the topics of a pattern whose records reach a store directly have equal partition counts. Otherwise a key would
/// have rows in several tasks.
pub fn check_pattern_counts(
    topology: &Topology,
    plan: &TopologyPlan,
    partitions_of: impl Fn(&str) -> Option<i32>,
) -> Result<(), TopologyError> {
    let mut findings = Vec::new();
    for sub in &plan.subtopologies {
        let store_inputs = store_inputs(topology, sub);
        for node in sub.nodes.iter().filter_map(|at| topology.nodes.get(*at)) {
            let NodeKind::Source {
                topics,
                pattern: Some(pattern),
                ..
            } = &node.kind
            else {
                continue;
            };
            let topics = topics.iter().filter(|topic| store_inputs.contains(&topic.name));
            let mut counts = topics.filter_map(|topic| Some((&topic.name, partitions_of(&topic.name)?)));
            let Some((first, expected)) = counts.next() else {
                continue;
            };
            findings.extend(counts.find(|(_, count)| *count != expected).map(|(other, count)| {
                TopologyError::Invalid(format!(
                    "the topics of the pattern `{}` feed a store but have different partition counts ({first}: {expected}, \
                     {other}: {count}), so a key would have rows in several tasks; give them the same count, or call \
                     `repartition()` before the store",
                    pattern.as_str()
                ))
            }));
        }
    }
    TopologyError::all(findings)
}

#[cfg(test)]
mod tests {
    use super::super::test_support::{source, topology};
    use super::super::{AutoOffsetReset, InternalTopicDefaults, TopicPattern, TopologyLock};
    use super::*;
    use crate::topology::plan_of;
    use crate::topology::resolve_existing;
    use crate::topology::rolling_hazards;

    /// Returns a topology in which the source `all` reads `pattern`.
    fn reading(pattern: &str, rest: &[&str]) -> Topology {
        let mut topology = topology(&[&["source all: placeholder"], rest].concat());
        topology.nodes[0].kind = NodeKind::Source {
            topics: Vec::new(),
            factory: source(),
            reset: AutoOffsetReset::Configured,
            pattern: Some(TopicPattern::new(pattern).unwrap()),
        };
        topology
    }

    fn plan(topology: &Topology) -> TopologyPlan {
        plan_of(topology, "app", &InternalTopicDefaults::default()).unwrap()
    }

    const REPARTITIONED: [&str; 5] = [
        "repartition r",
        "sink k: =r < all",
        "source b: =r",
        "proc count < b [s]",
        "sink o: out < count",
    ];

    #[test]
    fn a_pattern_skips_the_topics_that_the_application_writes() {
        let config = StreamsConfig::new("app", "localhost:9092").errors_dead_letter_queue_topic_name("dead");
        let own = [
            "app-r",
            "app-old-repartition",
            "app-s-changelog",
            "app-committed-offsets",
            "app-topology-history",
            "app-dropped-records",
            "__consumer_offsets",
            "dead",
            "out",
        ];
        let inputs = ["app-events", "db-changelog"];
        let topology = with_cluster_topics(&reading(".*", &REPARTITIONED), &config, own.into_iter().chain(inputs));
        let plan = plan(&topology);
        assert_eq!(
            Vec::from_iter(plan.subtopologies[0].source_topics.keys().map(|topic| &**topic)),
            inputs
        );
    }

    #[test]
    fn partition_counts_may_differ_only_before_a_repartition_topic() {
        let check = |rest: &[&str]| {
            let topology = reading("in-.*", rest).with_topics(["in-a", "in-b"]);
            check_pattern_counts(&topology, &plan(&topology), |topic| {
                Some(if topic == "in-a" { 4 } else { 2 })
            })
        };
        assert_eq!(check(&REPARTITIONED), Ok(()));
        let error = check(&["proc count < all [s]"]).unwrap_err().to_string();
        assert!(error.contains("in-a: 4, in-b: 2"), "{error}");
    }

    #[test]
    fn internal_topics_keep_their_counts_after_the_largest_topic_is_deleted() {
        let topology = reading("in-.*", &REPARTITIONED).with_topics(["in-a"]);
        let count = |topic: &str| Some(if topic == "in-a" { 2 } else { 4 });
        let resolved = resolve_existing(&topology, &plan(&topology), count).unwrap();
        assert_eq!(Vec::from_iter(resolved.tasks.into_values()), [2, 4]);
    }

    #[test]
    fn a_lock_records_the_pattern() {
        let lock = |pattern, rest: &[&str]| TopologyLock::of(&reading(pattern, rest)).unwrap();
        let old = lock("in-.{1,9}", &REPARTITIONED);
        assert_eq!(TopologyLock::parse(&old.to_text()).unwrap(), old);
        assert!(lock("other-.*", &REPARTITIONED).compare(&old).verdict().is_some());
        let extended = lock("in-.{1,9}", &[&REPARTITIONED[..], &["proc more < b [t]"]].concat());
        assert_eq!(rolling_hazards(&extended, &old), [""; 0]);
    }
}
