#![allow(clippy::unwrap_used)]

use streams_state::StoreSpec;

use super::*;
use crate::topology::test_support::{store, topology};
use crate::topology::{ChangelogDefinition, Editor, InternalTopicDefaults, StoreDefinition, plan_of};

/// `a` leads forward, and `back` returns to the sub-topology that reads `a`. `windows` is a window store.
fn planned(order: ProcessingOrder) -> (Topology, TopologyPlan) {
    let mut topology = topology(&[
        "repartition a",
        "repartition back",
        "source s0: in",
        "proc table < s0 [rows]",
        "sink k0: =a < table",
        "source s1: =a",
        "source s2: =back",
        "proc last < s1 s2",
        "sink k1: =back < last",
    ]);
    let spec = StoreSpec::window("windows", 1_000, false);
    let changelog = Some(ChangelogDefinition::of(&spec));
    Editor::of(&mut topology).add_store(StoreDefinition {
        spec,
        changelog,
        ..store("windows")
    });
    Editor::of(&mut topology).connect_store("last", "windows");
    let topology = topology.with_time_settings(&StreamsConfig::new("app", "").processing_order(order));
    let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
    (topology, plan)
}

#[test]
fn only_event_time_order_marks_topics_and_disables_retention() {
    let with_config = |order, key: &str, value: &str| {
        let (_, plan) = planned(order);
        let topics = plan.internal_topics().into_iter();
        let topics = topics.filter(|topic| topic.configs.get(key).is_some_and(|found| found == value));
        Vec::from_iter(topics.map(|topic| topic.name.to_string()))
    };
    assert_eq!(
        with_config(ProcessingOrder::EventTime, ORDER_MARK.0, ORDER_MARK.1),
        ["app-a"]
    );
    assert!(with_config(ProcessingOrder::Arrival, ORDER_MARK.0, ORDER_MARK.1).is_empty());
    let is_kept = |order| with_config(order, "retention.ms", "-1").contains(&"app-windows-changelog".to_owned());
    assert!(is_kept(ProcessingOrder::EventTime) && !is_kept(ProcessingOrder::Arrival));
}

#[test]
fn cycle_warns_and_only_stores_feeding_ordered_input_forward_immediately() {
    let (topology, plan) = planned(ProcessingOrder::EventTime);
    assert!(
        order_warning(&topology, &plan)
            .unwrap()
            .starts_with("records of app-back are processed in arrival order")
    );
    assert_eq!(
        topology.order_plan(&plan).unwrap().immediate_stores,
        ["rows".into()].into()
    );
}

#[test]
fn an_empty_setting_keeps_the_mark_from_a_streams_group() {
    let (topology, marked) = planned(ProcessingOrder::EventTime);
    let mut defaults = InternalTopicDefaults::default();
    defaults.topic_configs.insert(ORDER_MARK.0.to_owned(), String::new());
    let is_sent = |plan: &TopologyPlan| format!("{:?}", plan.group_topology().to_wire()).contains(ORDER_MARK.0);
    assert!(is_sent(&marked) && !is_sent(&plan_of(&topology, "app", &defaults).unwrap()));
}
