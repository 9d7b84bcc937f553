//! In which partition of a store a key lies.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{LocalStores, QueryError};
use crate::murmur2::partition_for_key;
use crate::topology::{SubtopologyPlan, Topology, TopologyPlan};

/// The topics whose records reach each store. Its tasks may read others too, with more partitions.
pub(super) type StoreSources = BTreeMap<Arc<str>, Vec<Arc<str>>>;

/// Java: `InternalTopologyBuilder.stateStoreNameToFullSourceTopicNames`.
pub(super) fn store_sources(topology: &Topology, plan: &TopologyPlan) -> StoreSources {
    let subs = plan.subtopologies.iter();
    let stores = subs.flat_map(|sub| sub.stores.iter().map(move |store| (sub, store)));
    stores
        .map(|(sub, store)| (Arc::clone(store), upstream(topology, sub, store)))
        .collect()
}

fn upstream(topology: &Topology, sub: &SubtopologyPlan, store: &Arc<str>) -> Vec<Arc<str>> {
    let node = |at: &usize| topology.nodes().get(*at);
    let mut above = BTreeSet::new();
    // Children before their parents.
    for node in sub.nodes.iter().rev().filter_map(node) {
        if node.stores.contains(store) || above.contains(&node.name) {
            above.insert(&node.name);
            above.extend(&node.parents);
        }
    }
    let sources = sub.source_topics.iter();
    let sources = sources.filter(|(_, at)| node(at).is_some_and(|source| above.contains(&source.name)));
    sources.map(|(topic, _)| Arc::clone(topic)).collect()
}

impl LocalStores {
    /// The partition of a serialized key, by Kafka's default partitioner: that of the topics from which the store is filled.
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`]; [`QueryError::Moving`] while the number of partitions is not known.
    pub fn partition_of(&self, store: &str, key: &[u8]) -> Result<i32, QueryError> {
        match self.place(store)?.sub {
            Some(_) => Ok(partition_for_key(key, self.partitions(store)?)),
            None => Ok(0),
        }
    }

    /// `None` for a global store too.
    pub(super) fn known_partitions(&self, store: &str) -> Option<i32> {
        self.board.most_partitions(self.sources.get(store)?)
    }

    pub(super) fn partitions(&self, store: &str) -> Result<i32, QueryError> {
        let count = self.known_partitions(store).or_else(|| {
            self.around.learn_topics();
            self.known_partitions(store)
        });
        count.ok_or_else(|| QueryError::Moving {
            store: store.to_owned(),
            partition: None,
            reason: "how many partitions there are is not known yet".to_owned(),
        })
    }
}
