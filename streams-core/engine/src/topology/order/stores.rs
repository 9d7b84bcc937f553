//! The effects of event-time order on stores: which inputs feed tables, which stores forward immediately, and which
//! changelogs tasks purge.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{own_name, read_topics, written_topic};
use crate::topology::{ChangelogKind, StoreDefinition, SubtopologyPlan, Topology, TopologyPlan, makes_table};

impl Topology {
    /// Returns the stage of each input topic: 0 if it is read as a table, and otherwise a number above the stages of all
    /// topics that fill a table which its records look up.
    pub(super) fn lookup_stages(&self, plan: &TopologyPlan) -> BTreeMap<Arc<str>, i64> {
        // The topics upstream of each node within its task. Children come after their parents.
        let mut upstream: BTreeMap<&Arc<str>, BTreeSet<Arc<str>>> = BTreeMap::new();
        let mut tables = BTreeSet::new();
        for node in &self.nodes {
            let inherited = node.parents.iter().filter_map(|parent| upstream.get(parent)).flatten();
            let topics = inherited.cloned().chain(read_topics(node, plan)).collect();
            upstream.insert(&node.name, topics);
            if makes_table(node) {
                let sources = self.nodes.iter().filter(|parent| node.parents.contains(&parent.name));
                tables.extend(sources.flat_map(|source| read_topics(source, plan)));
            }
        }
        let mut lookups = Vec::new();
        for name in self.stores.keys() {
            let users = self.nodes.iter().filter(|node| node.stores.contains(name));
            let users = users.filter(|node| self.uses_tables(node));
            let mut users = users.filter_map(|node| upstream.get(&node.name));
            if let Some(writer) = users.next() {
                lookups.extend(
                    users
                        .filter(|reader| reader.is_disjoint(writer))
                        .map(|reader| (reader, writer)),
                );
            }
        }
        let stage = |topic: &Arc<str>| {
            let (mut reached, mut open) = (BTreeSet::from([topic]), vec![topic]);
            while let Some(topic) = open.pop() {
                let looked_up = lookups.iter().filter(|(reader, _)| reader.contains(topic));
                let writers = looked_up.flat_map(|(_, writer)| *writer);
                open.extend(writers.filter(|writer| !tables.contains(*writer) && reached.insert(writer)));
            }
            i64::try_from(reached.len()).unwrap_or(0)
        };
        let topics = upstream.values().flatten().collect::<BTreeSet<_>>().into_iter();
        topics
            .map(|topic| (Arc::clone(topic), if tables.contains(topic) { 0 } else { stage(topic) }))
            .collect()
    }

    /// Returns the topics of partial results, each with whether its reader does nothing but merge them and write the result.
    pub(super) fn partial_result_topics<'p>(&self, plan: &'p TopologyPlan) -> Vec<(&'p Arc<str>, bool)> {
        let only_merges = |sub: &SubtopologyPlan| {
            let nodes = || sub.nodes.iter().filter_map(|at| self.nodes.get(*at));
            nodes().filter(|node| !node.stores.is_empty()).count() == 1
                && !nodes().any(|node| self.has_timers(node))
                && sub.source_topics.len() == 1
                && sub.repartition_sinks.is_empty()
        };
        let readers = plan.subtopologies.iter();
        let topics = readers.flat_map(|sub| sub.repartition_sources.iter().map(move |topic| (&topic.name, sub)));
        let declared = topics.filter(|(topic, _)| self.partial_results.contains(own_name(topic, plan)));
        declared.map(|(topic, sub)| (topic, only_merges(sub))).collect()
    }

    pub(super) fn immediate_stores(
        &self,
        plan: &TopologyPlan,
        ordered_topics: &BTreeSet<Arc<str>>,
    ) -> BTreeSet<Arc<str>> {
        let partial = self.partial_result_topics(plan);
        let needs_each_update = |topic: Arc<str>| ordered_topics.contains(&topic) && !partial.contains(&(&topic, true));
        // The nodes with a descendant whose results depend on the order of its input. Children come after their parents.
        let mut feeding: BTreeSet<&Arc<str>> = BTreeSet::new();
        for node in self.nodes.iter().rev() {
            let is_sensitive = !node.stores.is_empty()
                || self.has_timers(node)
                || written_topic(node, plan).is_some_and(needs_each_update);
            if is_sensitive || feeding.contains(&node.name) {
                feeding.extend(&node.parents);
            }
        }
        let is_immediate = |store: &&Arc<str>| {
            let mut users = self.nodes.iter().filter(|node| node.stores.contains(store));
            // The other users of a source table's store only read it.
            match users.clone().find(|node| makes_table(node)) {
                Some(table) => feeding.contains(&table.name),
                None => users.any(|node| feeding.contains(&node.name)),
            }
        };
        self.stores.keys().filter(is_immediate).cloned().collect()
    }

    pub(super) fn purged_stores(&self) -> BTreeSet<Arc<str>> {
        let is_purged = |store: &StoreDefinition| {
            store.changelog.as_ref().is_some_and(|log| {
                let is_given = ["retention.ms", "cleanup.policy"]
                    .iter()
                    .any(|key| log.configs.contains_key(*key));
                matches!(
                    log.kind,
                    ChangelogKind::Windowed { .. } | ChangelogKind::JoinWindow { .. }
                ) && !is_given
            })
        };
        let purged = self.stores.iter().filter(|(_, store)| is_purged(store));
        purged.map(|(name, _)| Arc::clone(name)).collect()
    }
}

/// Declares that a repartition topic carries partial results, each of which replaces the last one of its part. A cache can
/// then merge them in any order of processing. `topic` lacks the application id.
pub fn declare_partial_results(topology: &mut Topology, topic: &str) {
    topology.partial_results.insert(topic.to_owned());
}
