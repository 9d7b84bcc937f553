//! Maps a key to the partitions of a store.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{LocalStores, QueryError};
use crate::murmur2::partition_for_key;
use crate::topology::{
    NodeKind, Placement, SinkTopic, SourceTopic, SubtopologyPlan, TopicPattern, Topology, TopologyPlan, nodes_of,
    source_patterns,
};

/// The topics whose records reach each store. Its tasks may also read other topics with more partitions.
pub(super) type StoreSources = BTreeMap<Arc<str>, Sources>;

pub(super) struct Sources {
    topics: Vec<Arc<str>>,
    /// Their topics change while the instance runs.
    patterns: Vec<TopicPattern>,
}

/// Returns a store's source topics. Java: `InternalTopologyBuilder.stateStoreNameToFullSourceTopicNames`.
pub(super) fn store_sources(topology: &Topology, plan: &TopologyPlan) -> StoreSources {
    let subs = plan.subtopologies.iter();
    let stores = subs.flat_map(|sub| sub.stores.iter().map(move |store| (sub, store)));
    stores
        .map(|(sub, store)| (Arc::clone(store), upstream(topology, sub, store)))
        .collect()
}

fn upstream(topology: &Topology, sub: &SubtopologyPlan, store: &Arc<str>) -> Sources {
    let node = |at: &usize| nodes_of(topology).get(*at);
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
    let is_above = |source: &str| above.iter().any(|name| ***name == *source);
    let patterns = source_patterns(topology).filter(|(source, _)| is_above(source));
    Sources {
        topics: sources.map(|(topic, _)| Arc::clone(topic)).collect(),
        patterns: patterns.map(|(_, pattern)| pattern.clone()).collect(),
    }
}

/// Returns the stores whose input topics are all written by this topology with a custom partitioner.
pub(super) fn custom_partitioned(
    topology: &Topology,
    plan: &TopologyPlan,
    sources: &StoreSources,
) -> BTreeSet<Arc<str>> {
    let is_custom = |topic: &SourceTopic| {
        nodes_of(topology).iter().any(|node| {
            matches!(&node.kind, NodeKind::Sink { topic: SinkTopic::Static(written), factory }
                if written == topic && factory.has_partitioner())
        })
    };
    let reads_custom = |name: &Arc<str>| {
        let source = plan.subtopologies.iter().find_map(|sub| sub.source_topics.get(name));
        let source = source.and_then(|at| nodes_of(topology).get(*at));
        source.is_some_and(|node| matches!(&node.kind, NodeKind::Source { topics, .. } if topics.iter().any(is_custom)))
    };
    let stores = sources
        .iter()
        .filter(|(_, read)| read.patterns.is_empty() && read.topics.iter().all(reads_custom));
    stores.map(|(store, _)| Arc::clone(store)).collect()
}

/// The partitions of a store in which a key can have rows; see [`LocalStores::route`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyRoute {
    /// The partition to query first: the one that Kafka's default partitioner gives for the store's placement, or else for the key.
    pub expected: i32,
    /// Whether the store has a placement. If so, rows found in the expected partition are all rows of the key.
    pub is_placed: bool,
    /// The number of partitions to search otherwise.
    pub partitions: i32,
}

impl KeyRoute {
    /// Returns all partitions except the expected one.
    pub fn others(self) -> impl Iterator<Item = i32> {
        (0..self.partitions).filter(move |partition| *partition != self.expected)
    }
}

impl LocalStores {
    /// Returns the partition in which a serialized key is expected: [`KeyRoute::expected`].
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`]; [`QueryError::Moving`] while the number of partitions is not known.
    pub fn partition_of(&self, store: &str, key: &[u8]) -> Result<i32, QueryError> {
        Ok(self.route(store, key)?.expected)
    }

    /// Returns the partitions in which a serialized key can have rows.
    ///
    /// # Errors
    /// As [`partition_of`](Self::partition_of).
    pub fn route(&self, store: &str, key: &[u8]) -> Result<KeyRoute, QueryError> {
        let place = self.place(store)?;
        let Some(sub) = place.sub else {
            return Ok(KeyRoute {
                expected: 0,
                is_placed: true,
                partitions: 1,
            });
        };
        let placed_by = match &place.definition.placement {
            _ if self.custom_partitioned.contains(store) => None,
            Placement::Key(part) | Placement::Subscription { foreign: part, .. } => part(key),
            Placement::Unknown | Placement::Everywhere => None,
        };
        let count = self.partitions(store)?;
        // A punctuator can write in tasks that get no records from the store's own topics.
        let tasks = self.board.tasks_of(sub.id).filter(|_| placed_by.is_none());
        Ok(KeyRoute {
            expected: partition_for_key(placed_by.unwrap_or(key), count),
            is_placed: placed_by.is_some(),
            partitions: tasks.unwrap_or(count).max(count),
        })
    }

    /// Returns the store's partition count, or `None` if it is unknown or the store is global.
    pub(super) fn known_partitions(&self, store: &str) -> Option<i32> {
        let Sources { topics, patterns } = self.sources.get(store)?;
        let of_pattern = |pattern: &TopicPattern| {
            (self.board).max_partitions_where(|topic| pattern.matches(topic) && !self.plan.reads_repartition(topic))
        };
        let matched = patterns.iter().filter_map(of_pattern).max();
        self.board.max_partitions(topics).max(matched)
    }

    /// Returns whether one of a sub-topology's patterns matches a topic.
    pub(super) fn matches_pattern(&self, sub: &SubtopologyPlan, topic: &str) -> bool {
        let mut nodes = sub.nodes.iter().filter_map(|at| nodes_of(&self.topology).get(*at));
        !self.plan.reads_repartition(topic)
            && nodes.any(
                |node| matches!(&node.kind, NodeKind::Source { pattern: Some(pattern), .. } if pattern.matches(topic)),
            )
    }

    pub(super) fn partitions(&self, store: &str) -> Result<i32, QueryError> {
        let count = self.known_partitions(store).or_else(|| {
            self.around.learn_topics();
            self.known_partitions(store)
        });
        count.ok_or_else(|| QueryError::Moving {
            store: store.to_owned(),
            partition: None,
            reason: "the partition count is not known yet".to_owned(),
        })
    }
}
