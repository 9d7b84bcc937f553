#![cfg(test)]
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

use super::super::test_support::{store, topology};
use super::*;
use crate::topology::{Editor, plan_of};

fn names(topics: impl IntoIterator<Item = Arc<str>>) -> Vec<String> {
    topics.into_iter().map(|topic| topic.to_string()).collect()
}

#[test]
fn plan_prefixes_internal_topics_and_separates_global_stores() {
    let mut topology = topology(&[
        "global g: tg gs gp",
        "repartition r 5",
        "source s: t2 t1",
        "proc p < s [z g a]",
        "sink k: =r < p",
        "sink o: out < p",
        "source s2: =r",
        "proc q < s2 [y]",
    ]);
    topology
        .declare_operator_clock("p", "z")
        .declare_operator_clock("p", "a")
        .declare_operator_clock("q", "y");
    let defaults = InternalTopicDefaults {
        replication_factor: 3,
        ..InternalTopicDefaults::default()
    };
    let plan = plan_of(&topology, "app", &defaults).unwrap();
    assert_eq!(
        (
            plan.global[0].id,
            plan.global[0].nodes.as_slice(),
            &*plan.global[0].topic
        ),
        (0, &[0, 1][..], "tg")
    );
    let [first, second] = &plan.subtopologies[..] else {
        panic!("two sub-topologies")
    };
    assert_eq!((first.id, first.nodes.as_slice()), (1, &[2, 3, 4, 5][..]));
    assert_eq!(names(first.source_topics.keys().cloned()), ["t1", "t2"]);
    assert_eq!(names(first.sink_topics.clone()), ["app-r", "out"]);
    assert_eq!(names(first.repartition_sinks.clone()), ["app-r"]);
    assert_eq!(names(first.stores.clone()), ["z", "a"]);
    assert_eq!(
        names(first.changelogs.iter().map(|c| Arc::clone(&c.topic.name))),
        ["app-a-changelog", "app-z-changelog"]
    );
    assert_eq!(names(first.operator_clocks.clone()), ["a", "z"]);
    assert_eq!(second.repartition_sources[0].partitions, Some(5));
    assert_eq!(second.repartition_sources[0].replication_factor, 3);
    assert_eq!(names(second.external_sources().cloned()), Vec::<String>::new());
    assert_eq!(plan.subtopology(2), Some(second));
    assert_eq!(plan.subtopology(0), None);
    assert_eq!(plan.internal_topics().len(), 4);
}

#[test]
fn source_topic_changelog_needs_no_internal_topic() {
    let mut topology = topology(&["source s: t", "proc p < s [unlogged]"]);
    topology.stores.get_mut("unlogged").unwrap().changelog = None;
    let mut table = store("table");
    table.changelog = table.changelog.map(|changelog| changelog.in_source_topic("t"));
    Editor::of(&mut topology).add_store(table).connect_store("p", "table");
    let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
    let changelogs = &plan.subtopologies[0].changelogs;
    assert_eq!(
        (changelogs.len(), &*changelogs[0].topic.name, changelogs[0].source_topic),
        (1, "t", true)
    );
    assert!(plan.internal_topics().is_empty());
}

#[test]
fn prefixed_topic_name_that_is_too_long_is_rejected() {
    let store_name = "s".repeat(236);
    let topology = topology(&["source s: t", &format!("proc p < s [{store_name}]")]);
    assert!(plan_of(&topology, "ap", &InternalTopicDefaults::default()).is_ok());
    let error = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap_err();
    assert_eq!(
        error,
        TopologyError::InvalidName {
            name: format!("app-{store_name}-changelog")
        }
    );
    assert!(plan_of(&topology, "my app", &InternalTopicDefaults::default()).is_err());
}

#[test]
fn copartition_group_spanning_subtopologies_belongs_only_to_the_plan() {
    let topology = topology(&[
        "source a: ta",
        "source b: tb",
        "source c: tc",
        "proc j < a c",
        "copartition ta tb",
        "copartition tc",
    ]);
    let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
    assert_eq!(plan.copartition_groups.len(), 2);
    assert_eq!(plan.subtopologies[0].copartition_groups, [[Arc::from("tc")]]);
    assert!(plan.subtopologies[1].copartition_groups.is_empty());
}
