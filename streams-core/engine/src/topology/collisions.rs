//! Finds the entries of the offset metadata that two operators of one task would share, because keys contain users' names.

use std::collections::BTreeMap;

use super::{NodeDefinition, STANDING, SubtopologyPlan, Topology, TopologyPlan};
use crate::codec::MetadataKey;
use crate::config::ProcessingOrder;
use crate::topology::attachments;

/// The second half of the remedy for a store that needs another name.
pub(super) const KEEP_ROWS: &str =
    "To keep a renamed store's rows, stop all instances and run `streams upgrade --apply` with the new version";

/// An [attachment](super::attach) that declares an entry which a node opens by itself.
#[derive(Clone, Debug)]
pub struct ReservedKey {
    /// The node's name.
    pub node: String,
    /// The entry's key.
    pub key: String,
    /// The order in which the node uses it, or `None` for all.
    pub only_in: Option<ProcessingOrder>,
}

/// Returns a message for each entry that two operators would share.
pub(super) fn key_collisions(topology: &Topology, plan: &TopologyPlan) -> Vec<String> {
    let mut messages = Vec::new();
    for sub in &plan.subtopologies {
        let nodes = Vec::from_iter(sub.nodes.iter().filter_map(|at| topology.nodes.get(*at)));
        let reserved = reserved_keys(topology, sub);
        let mut owners: BTreeMap<&str, &NodeDefinition> = BTreeMap::new();
        for node in nodes {
            for key in topology.clocks_of(node) {
                let first = *owners.entry(key).or_insert(node);
                // The nodes of one operator, such as the sides of a join, share a store and its clock.
                let is_one_operator = first.name == node.name || first.stores.iter().any(|it| node.stores.contains(it));
                let other = match reserved.get(key) {
                    Some(user) => *user,
                    None if is_one_operator => continue,
                    None => &*first.name,
                };
                messages.push(format!(
                    "{} and {other} would share the entry `{key}` of the offset metadata, so windows could close early; rename \
                     the store of {}. {KEEP_ROWS}",
                    node.name, node.name
                ));
            }
        }
    }
    messages
}

/// Returns the keys that are in use without being declared as clocks, each with its user.
fn reserved_keys<'t>(topology: &'t Topology, sub: &SubtopologyPlan) -> BTreeMap<&'t str, &'t str> {
    let mut keys = BTreeMap::from([
        (STANDING, "the count of commits"),
        (MetadataKey::Claim.text(), "the claims of at-most-once"),
    ]);
    for reserved in attachments::<ReservedKey>(topology) {
        let mut nodes = sub.nodes.iter().filter_map(|at| topology.nodes.get(*at));
        if nodes.any(|node| *node.name == reserved.node)
            && reserved.only_in.is_none_or(|order| order == topology.time.order)
        {
            keys.insert(&reserved.key, &reserved.node);
        }
    }
    keys
}
