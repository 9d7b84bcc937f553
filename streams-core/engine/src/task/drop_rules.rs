//! Derives from the topology where a task keeps the records that it drops.

use std::sync::Arc;

use crate::TaskId;
use crate::dead_letters::details::dropped_records_topic;
use crate::processor::dropped::loss::DropRules;
use crate::record::GLOBAL_TASK;
use crate::topics::Topics;
use crate::topology::{NodeKind, SinkTopic, Topology, is_generated, nodes_of};

pub(super) fn drop_rules(topology: &Topology, topics: &Topics, task: TaskId) -> DropRules {
    let mut rules = DropRules::default();
    // Every instance reads the input of a global store, and none writes for it.
    if task == GLOBAL_TASK {
        return rules;
    }
    rules.own_topic = Some(dropped_records_topic(topics.application_id()).into());
    rules.unskippable.clone_from(&topology.unskippable);
    for node in nodes_of(topology) {
        if let NodeKind::Sink {
            topic: SinkTopic::Static(topic),
            ..
        } = &node.kind
        {
            let topic = topic.full_name(topics.application_id());
            rules.sinks.entry(topic).or_insert_with(|| Arc::clone(&node.name));
        }
        if let NodeKind::Source { topics: read, .. } = &node.kind {
            for topic in read {
                let topic = topic.full_name(topics.application_id());
                rules.sources.insert(topic, Arc::clone(&node.name));
            }
        }
        if is_generated(&node.name)
            && let Some(store) = node.stores.iter().find(|store| !is_generated(store))
        {
            rules.named_stores.insert(Arc::clone(&node.name), Arc::clone(store));
        }
        if !node.stores.is_empty() && topology.timing(node).delay.max_ms() > 0 {
            rules.buffering.insert(Arc::clone(&node.name));
        }
    }
    rules
}
