//! Finds the outputs that lose the order of time. After a change of the key, several tasks write each partition at their own pace.
//! Only a repartition topic can merge them, and adding one would change the topology.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::config::is_ordered;
use crate::topology::{NodeKind, SinkTopic, Topology};

/// Declares that a node gives its records new keys.
pub fn declare_key_change(topology: &mut Topology, node: &str) {
    topology.key_changes.insert(node.into());
}

/// Returns a warning if an ordered application writes records with new keys to an output topic.
pub fn unordered_output_warning(topology: &Topology) -> Option<String> {
    is_ordered(topology.time.order).then_some(())?;
    let (mut rekeyed, mut outputs) = (BTreeSet::<&Arc<str>>::from_iter(&topology.key_changes), BTreeSet::new());
    // Parents come before their children.
    for node in &topology.nodes {
        if !node.parents.iter().any(|parent| rekeyed.contains(parent)) {
            continue;
        }
        rekeyed.insert(&node.name);
        if let NodeKind::Sink { topic, .. } = &node.kind {
            outputs.extend(match topic {
                SinkTopic::Static(topic) => (!topic.internal).then(|| topic.name.to_string()),
                SinkTopic::Dynamic(_) => Some(format!("the topics of {}", node.name)),
            });
        }
    }
    let outputs = outputs.into_iter().reduce(|all, next| format!("{all}, {next}"))?;
    Some(format!(
        "the key changes before records are written to {outputs}, so a backlog can arrive there out of order. If another \
         application reads it with windows or joins, call `repartition()` before `to`; otherwise that application can drop \
         records as late"
    ))
}
