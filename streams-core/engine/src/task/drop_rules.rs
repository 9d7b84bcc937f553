//! Derives from the topology where a task keeps the records that it drops, and how a redriven one can reach its step.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::TaskId;
use crate::dead_letters::details::dropped_records_topic;
use crate::processor::dropped::loss::DropRules;
use crate::processor::dropped::routing::graph::{Fills, Graph, Rerun, Step, kind_of};
use crate::record::GLOBAL_TASK;
use crate::topics::Topics;
use crate::topology::timing::{Buffer, Delay, Forwards, Lookups};
use crate::topology::{NodeDefinition, NodeKind, Topology, is_generated, makes_table, nodes_of, written_topic};

pub(super) fn drop_rules(topology: &Topology, topics: &Topics, task: TaskId) -> DropRules {
    let mut rules = DropRules::default();
    // Every instance reads the input of a global store, and none writes for it.
    if task == GLOBAL_TASK {
        return rules;
    }
    rules.own_topic = Some(dropped_records_topic(topics.application_id()).into());
    rules.replay.clone_from(&topology.replay);
    rules.unskippable.clone_from(&topology.unskippable);
    for node in nodes_of(topology) {
        if let Some(topic) = written_topic(node) {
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

pub(crate) fn route_graph(topology: &Topology) -> Graph {
    let nodes = nodes_of(topology);
    let numbers = BTreeMap::from_iter(nodes.iter().enumerate().map(|(number, node)| (&node.name, number)));
    let mut steps = Vec::from_iter(nodes.iter().map(|node| step_of(topology, node)));
    for (number, node) in nodes.iter().enumerate() {
        let parents = Vec::from_iter(node.parents.iter().filter_map(|parent| numbers.get(parent).copied()));
        for parent in &parents {
            // A task connects a stream that is merged with itself once.
            if let Some(step) = steps.get_mut(*parent).filter(|step| !step.children.contains(&number)) {
                step.children.push(number);
            }
        }
        if let Some(step) = steps.get_mut(number) {
            step.parents = parents;
        }
    }
    Graph::new(steps)
}

/// Describes a node, without its edges.
fn step_of(topology: &Topology, node: &NodeDefinition) -> Step {
    let timing = topology.timing(node);
    let only_looks_up = matches!(timing.lookups, Lookups::Tables | Lookups::Windows) && timing.buffer == Buffer::None;
    let label = match (node.stores.first(), written_topic(node)) {
        (Some(store), _) => format!("store {store}"),
        (None, Some(topic)) => format!("topic {}", topic.name),
        (None, None) => kind_of(&node.name).to_owned(),
    };
    let is_operator = matches!(node.kind, NodeKind::Processor { .. });
    Step {
        name: Arc::clone(&node.name),
        label,
        named_store: node.stores.iter().find(|store| !is_generated(store)).cloned(),
        parents: Vec::new(),
        children: Vec::new(),
        rerun: match node.stores.is_empty() || only_looks_up {
            true => Rerun::Harmless,
            false => Rerun::Counts,
        },
        has_store: !node.stores.is_empty(),
        is_processor: is_operator && timing.lookups == Lookups::Unknown,
        takes_late: timing.delay == Delay::DroppedRecords,
        forwards: match node.kind {
            NodeKind::Source { .. } => Forwards::All,
            _ => timing.forwards,
        },
        fills: match makes_table(node) {
            true if timing.versions.is_some() => Some(Fills::Versions),
            true => Some(Fills::Rows),
            false => (written_topic(node).is_some() && only_fills_tables(topology, node)).then_some(Fills::Repartition),
        },
    }
}

/// Returns whether all records of a sink become rows of tables, through repartition topics and steps without stores.
fn only_fills_tables(topology: &Topology, sink: &NodeDefinition) -> bool {
    let (mut pending, mut seen) = (vec![sink], BTreeSet::new());
    while let Some(node) = pending.pop() {
        if makes_table(node) || !seen.insert(&node.name) {
            continue;
        }
        let topic = written_topic(node).filter(|topic| topic.internal);
        let follows = |next: &&NodeDefinition| match (&next.kind, topic) {
            (NodeKind::Source { topics, .. }, Some(topic)) => topics.contains(topic),
            _ => next.parents.contains(&node.name),
        };
        let known = pending.len();
        pending.extend(nodes_of(topology).iter().filter(follows));
        if !node.stores.is_empty() || pending.len() == known {
            return false;
        }
    }
    true
}
