//! The plan of a topology for one application id: sub-topologies with full topic names and topic configs. Partition
//! counts are added later (`resolve`), once the cluster is known.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::copartition::CopartitionGroup;
use super::groups::NodeGroup;
use super::validate::{check_name, topics_of};
use super::{ChangelogDefinition, InternalTopicDefaults, NodeKind, SourceTopic, Topology, TopologyError, find_store};
use crate::processor::dropped::routing::graph::Graph;
use crate::task::route_graph;
use crate::topics::changelog_topic;

/// An internal topic to create for the application.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InternalTopic {
    /// The full name.
    pub name: Arc<str>,
    /// The count that the user specified. With `None`, it is derived from the sources.
    pub partitions: Option<i32>,
    /// The replication factor; -1 uses the brokers' default.
    pub replication_factor: i16,
    /// Topic configs by key.
    pub configs: BTreeMap<String, String>,
}

/// A store's changelog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangelogPlan {
    /// The store.
    pub store: Arc<str>,
    /// The topic. For a source topic that serves as the changelog, these are the configs that it should have.
    pub topic: InternalTopic,
    /// Whether it is an external source topic, which the application neither creates nor writes to.
    pub source_topic: bool,
}

/// A sub-topology: the nodes of a task, with their input and output topics.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubtopologyPlan {
    /// The number, which is the first part of its task ids.
    pub id: u32,
    /// The nodes' indices in [`nodes_of`](super::nodes_of), parents before children.
    pub nodes: Vec<usize>,
    /// The full names of all input topics, including repartition topics, each with the index of its source node.
    pub source_topics: BTreeMap<Arc<str>, usize>,
    /// The full names of all statically known output topics.
    pub sink_topics: BTreeSet<Arc<str>>,
    /// The repartition topics that are read, sorted by name.
    pub repartition_sources: Vec<InternalTopic>,
    /// The repartition topics that are written and that some sub-topology reads.
    pub repartition_sinks: BTreeSet<Arc<str>>,
    /// The changelogs of the stores that have one, sorted by topic name.
    pub changelogs: Vec<ChangelogPlan>,
    /// The non-global stores, in order of first use.
    pub stores: Vec<Arc<str>>,
    /// Groups of topics, all of them read here, that must have equal partition counts.
    pub copartition_groups: Vec<Vec<Arc<str>>>,
    /// The keys of its operator clocks in the offset-commit metadata, sorted.
    pub operator_clocks: Vec<Arc<str>>,
    /// The paths on which its tasks route dead letters and their copies.
    pub(crate) routes: Graph,
}

impl SubtopologyPlan {
    /// Returns the full names of the external input topics.
    pub fn external_sources(&self) -> impl Iterator<Item = &Arc<str>> {
        self.source_topics.keys().filter(|topic| !self.reads_repartition(topic))
    }

    /// Returns `true` if `topic` is a repartition topic that this sub-topology reads.
    #[must_use]
    pub fn reads_repartition(&self, topic: &str) -> bool {
        self.repartition_sources.iter().any(|source| &*source.name == topic)
    }
}

/// The plan for filling a global store on every instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GlobalPlan {
    /// The sub-topology number. It has no tasks.
    pub id: u32,
    /// The store.
    pub store: Arc<str>,
    /// The topic, which is its changelog too.
    pub topic: Arc<str>,
    /// The indices of the source and the processor in [`nodes_of`](super::nodes_of).
    pub nodes: Vec<usize>,
}

/// A topology planned for one application.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopologyPlan {
    /// The application id, which prefixes the names of internal topics.
    pub application_id: Arc<str>,
    /// The sub-topologies in ascending order. The numbers of global stores are skipped.
    pub subtopologies: Vec<SubtopologyPlan>,
    /// The global stores.
    pub global: Vec<GlobalPlan>,
    /// All groups of topics that must have equal partition counts; some span sub-topologies.
    pub copartition_groups: Vec<Vec<Arc<str>>>,
}

impl TopologyPlan {
    /// Returns the sub-topology with this number.
    #[must_use]
    pub fn subtopology(&self, id: u32) -> Option<&SubtopologyPlan> {
        self.subtopologies.iter().find(|subtopology| subtopology.id == id)
    }

    /// Returns `true` if `topic` is a repartition topic that some sub-topology reads.
    #[must_use]
    pub fn reads_repartition(&self, topic: &str) -> bool {
        self.subtopologies
            .iter()
            .any(|subtopology| subtopology.reads_repartition(topic))
    }

    /// Returns the sub-topologies whose records reach another one that matches `is`, through one or more repartition
    /// topics. Topics that a sub-topology writes for itself, such as retries, do not count.
    pub(crate) fn feeding(&self, is: impl Fn(&SubtopologyPlan) -> bool) -> BTreeSet<u32> {
        let mut feeding = BTreeSet::new();
        let mut readers: Vec<_> = self.subtopologies.iter().filter(|sub| is(sub)).collect();
        while let Some(reader) = readers.pop() {
            let others = self.subtopologies.iter().filter(|sub| sub.id != reader.id);
            let writers = others.filter(|sub| {
                sub.repartition_sinks
                    .iter()
                    .any(|topic| reader.reads_repartition(topic))
            });
            readers.extend(writers.filter(|sub| feeding.insert(sub.id)));
        }
        feeding
    }

    /// Returns whether any task has a store.
    pub(crate) fn has_stores(&self) -> bool {
        self.subtopologies.iter().any(|sub| !sub.stores.is_empty())
    }

    /// Returns the sub-topologies whose records reach a store, their own or another's.
    pub(crate) fn reaching_stores(&self) -> BTreeSet<u32> {
        let has_stores = |sub: &SubtopologyPlan| !sub.stores.is_empty();
        let mut reaching = self.feeding(has_stores);
        reaching.extend(
            self.subtopologies
                .iter()
                .filter(|sub| has_stores(sub))
                .map(|sub| sub.id),
        );
        reaching
    }

    /// Returns the repartition topics and changelogs that the application needs, each once.
    #[must_use]
    pub fn internal_topics(&self) -> Vec<&InternalTopic> {
        let changelogs = self
            .subtopologies
            .iter()
            .flat_map(|subtopology| &subtopology.changelogs);
        let changelogs = changelogs
            .filter(|changelog| !changelog.source_topic)
            .map(|changelog| &changelog.topic);
        self.subtopologies
            .iter()
            .flat_map(|subtopology| &subtopology.repartition_sources)
            .chain(changelogs)
            .collect()
    }
}

/// Validates the topology and plans it for an application.
///
/// Java counterparts: `InternalTopologyBuilder.rewriteTopology` and `subtopologyToTopicsInfo`.
///
/// # Errors
/// Returns all problems that [`validate`](Topology::validate) finds, or names too long with the application id prefix.
pub fn plan_of(
    topology: &Topology,
    application_id: &str,
    defaults: &InternalTopicDefaults,
) -> Result<TopologyPlan, TopologyError> {
    topology.validate()?;
    check_name(application_id)?;
    let planner = Planner {
        topology,
        application_id,
        defaults,
        routes: route_graph(topology),
    };
    let mut plan = planner.plan();
    if topology.time.is_configured {
        let mut problems = Vec::from_iter(topology.apply_order(&mut plan, defaults).err());
        problems.extend(topology.start_problems(&plan));
        TopologyError::all(problems)?;
    }
    TopologyError::all(
        plan.internal_topics()
            .iter()
            .filter_map(|topic| check_name(&topic.name).err())
            .collect(),
    )?;
    Ok(plan)
}

struct Planner<'a> {
    topology: &'a Topology,
    application_id: &'a str,
    defaults: &'a InternalTopicDefaults,
    routes: Graph,
}

impl Planner<'_> {
    fn plan(&self) -> TopologyPlan {
        let groups = self.topology.node_groups();
        let copartition_groups = self.topology.merged_copartition_groups(|topic| self.full_name(topic));
        let sources = self
            .topology
            .nodes
            .iter()
            .filter(|node| matches!(node.kind, NodeKind::Source { .. }));
        let read: BTreeSet<Arc<str>> = sources
            .flat_map(topics_of)
            .filter(|topic| topic.internal)
            .map(|topic| self.full_name(topic))
            .collect();
        let tasks = groups.iter().filter(|group| !group.global);
        TopologyPlan {
            application_id: self.application_id.into(),
            subtopologies: tasks
                .map(|group| self.subtopology(group, &read, &copartition_groups))
                .collect(),
            global: groups.iter().filter_map(|group| self.global(group)).collect(),
            copartition_groups,
        }
    }

    fn subtopology(
        &self,
        group: &NodeGroup,
        read: &BTreeSet<Arc<str>>,
        copartition_groups: &[CopartitionGroup],
    ) -> SubtopologyPlan {
        let source_topics = self.source_topics(group);
        let sink_topics = self.sink_topics(group);
        let stores = self.stores(group);
        let read_here = |group: &CopartitionGroup| group.iter().all(|topic| source_topics.contains_key(topic));
        SubtopologyPlan {
            id: group.id,
            nodes: group.nodes.clone(),
            repartition_sources: self.repartition_sources(group),
            repartition_sinks: sink_topics.intersection(read).cloned().collect(),
            changelogs: self.changelogs(&stores),
            copartition_groups: copartition_groups
                .iter()
                .filter(|group| read_here(group))
                .cloned()
                .collect(),
            operator_clocks: self
                .topology
                .clock_keys(&group.nodes)
                .into_iter()
                .map(Arc::from)
                .collect(),
            source_topics,
            sink_topics,
            stores,
            routes: self.routes.clone(),
        }
    }

    fn source_topics(&self, group: &NodeGroup) -> BTreeMap<Arc<str>, usize> {
        let mut topics = BTreeMap::new();
        for index in &group.nodes {
            let Some(node) = self.topology.nodes.get(*index) else {
                continue;
            };
            if let NodeKind::Source { topics: read, .. } = &node.kind {
                topics.extend(read.iter().map(|topic| (self.full_name(topic), *index)));
            }
        }
        topics
    }

    fn sink_topics(&self, group: &NodeGroup) -> BTreeSet<Arc<str>> {
        let nodes = group.nodes.iter().filter_map(|node| self.topology.nodes.get(*node));
        let sinks = nodes.filter(|node| matches!(node.kind, NodeKind::Sink { .. }));
        sinks.flat_map(topics_of).map(|topic| self.full_name(topic)).collect()
    }

    fn repartition_sources(&self, group: &NodeGroup) -> Vec<InternalTopic> {
        let nodes = group.nodes.iter().filter_map(|node| self.topology.nodes.get(*node));
        let sources = nodes.filter(|node| matches!(node.kind, NodeKind::Source { .. }));
        let internal: BTreeSet<&Arc<str>> = sources
            .flat_map(topics_of)
            .filter(|topic| topic.internal)
            .map(|topic| &topic.name)
            .collect();
        let topic = |name: &Arc<str>| InternalTopic {
            name: self.internal_name(name),
            partitions: self.topology.repartition_topics.get(name).copied().flatten(),
            replication_factor: self.defaults.replication_factor,
            configs: self.defaults.repartition(),
        };
        internal.into_iter().map(topic).collect()
    }

    fn stores(&self, group: &NodeGroup) -> Vec<Arc<str>> {
        let mut stores: Vec<Arc<str>> = Vec::new();
        let nodes = group.nodes.iter().filter_map(|node| self.topology.nodes.get(*node));
        for store in nodes
            .flat_map(|node| &node.stores)
            .filter(|store| !self.topology.is_global(store))
        {
            if !stores.contains(store) {
                stores.push(Arc::clone(store));
            }
        }
        stores
    }

    fn changelogs(&self, stores: &[Arc<str>]) -> Vec<ChangelogPlan> {
        let logged = stores.iter().filter_map(|name| {
            let changelog = find_store(self.topology, name)?.changelog.as_ref()?;
            Some(self.changelog(name, changelog))
        });
        let mut changelogs: Vec<ChangelogPlan> = logged.collect();
        changelogs.sort_by(|a, b| a.topic.name.cmp(&b.topic.name));
        changelogs
    }

    fn changelog(&self, store: &Arc<str>, changelog: &ChangelogDefinition) -> ChangelogPlan {
        let own = || changelog_topic(self.application_id, store).into();
        let topic = InternalTopic {
            name: changelog.source_topic.as_ref().map_or_else(own, Arc::clone),
            partitions: None,
            replication_factor: self.defaults.replication_factor,
            configs: self.defaults.changelog(changelog),
        };
        ChangelogPlan {
            store: Arc::clone(store),
            topic,
            source_topic: changelog.source_topic.is_some(),
        }
    }

    fn global(&self, group: &NodeGroup) -> Option<GlobalPlan> {
        let names: Vec<&Arc<str>> = group
            .nodes
            .iter()
            .filter_map(|node| self.topology.nodes.get(*node))
            .map(|node| &node.name)
            .collect();
        let global = self
            .topology
            .global_stores
            .iter()
            .find(|global| names.contains(&&global.source))?;
        let (store, topic) = (Arc::clone(&global.store), Arc::clone(&global.topic));
        Some(GlobalPlan {
            id: group.id,
            store,
            topic,
            nodes: group.nodes.clone(),
        })
    }

    fn full_name(&self, topic: &SourceTopic) -> Arc<str> {
        topic.full_name(self.application_id)
    }

    /// Changelogs are named like repartition topics. Source: `ProcessorStateManager.storeChangelogTopic`.
    fn internal_name(&self, name: &str) -> Arc<str> {
        self.full_name(&SourceTopic::internal(name))
    }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
