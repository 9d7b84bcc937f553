//! A topology's tasks on this cluster, and the topics that they read.

use std::collections::BTreeMap;
use std::ops::Deref;

use crate::membership::GroupTopology;
use crate::membership::codec::consumer_heartbeat::TopicId;
use crate::membership::codec::structs::TopicPartitions;
use crate::record::TaskId;

/// The tasks of all sub-topologies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskLayout {
    /// By the number of the sub-topology.
    pub subtopologies: BTreeMap<u32, SubtopologyLayout>,
    /// The ids of the topics that are read, by name.
    pub topic_ids: BTreeMap<String, TopicId>,
}

/// The tasks of one sub-topology.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SubtopologyLayout {
    /// The number of tasks.
    pub tasks: i32,
    /// Whether they have changelogs, and so can have standby replicas.
    pub is_stateful: bool,
    /// The topics that they read, with their partition counts.
    pub sources: BTreeMap<String, i32>,
}

/// A plan that tasks can be derived from. The engine implements it for `TopologyPlan`.
pub trait TaskPlan {
    /// The plan's topics on a cluster.
    type Resolved;

    /// Returns the tasks of each sub-topology. `partitions` returns the partition count of a topic.
    fn subtopology_layouts(
        &self,
        resolved: &Self::Resolved,
        partitions: &dyn Fn(&str) -> i32,
    ) -> BTreeMap<u32, SubtopologyLayout>;
}

/// Accepts whatever dereferences to a plan, as a parameter of type `&TopologyPlan` would.
impl<D: Deref<Target: TaskPlan>> TaskPlan for D {
    type Resolved = <D::Target as TaskPlan>::Resolved;

    fn subtopology_layouts(
        &self,
        resolved: &Self::Resolved,
        partitions: &dyn Fn(&str) -> i32,
    ) -> BTreeMap<u32, SubtopologyLayout> {
        (**self).subtopology_layouts(resolved, partitions)
    }
}

impl TaskLayout {
    /// Derives the tasks of a plan. `topic` returns a topic's partition count and id.
    #[must_use]
    pub fn new<P: TaskPlan>(plan: &P, resolved: &P::Resolved, topic: impl Fn(&str) -> Option<(i32, TopicId)>) -> Self {
        let count = |name: &str| topic(name).map_or(0, |(partitions, _)| partitions);
        let subtopologies = plan.subtopology_layouts(resolved, &count);
        let topics = subtopologies.values().flat_map(|sub| sub.sources.keys());
        let topic_ids = topics.filter_map(|name| Some((name.clone(), topic(name)?.1)));
        Self {
            topic_ids: topic_ids.collect(),
            subtopologies,
        }
    }

    /// Returns all tasks in ascending order.
    pub fn task_ids(&self) -> impl Iterator<Item = TaskId> {
        self.ids(|_| true)
    }

    /// Returns the stateful tasks in ascending order.
    pub fn stateful_ids(&self) -> impl Iterator<Item = TaskId> {
        self.ids(|sub| sub.is_stateful)
    }

    fn ids(&self, wanted: impl Fn(&SubtopologyLayout) -> bool) -> impl Iterator<Item = TaskId> {
        let wanted = self.subtopologies.iter().filter(move |(_, sub)| wanted(sub));
        wanted.flat_map(|(id, sub)| (0..sub.tasks).map(|partition| TaskId::new(*id, partition)))
    }

    /// Returns the partitions that these tasks read, by topic. If a topic has fewer partitions than its sub-topology
    /// has tasks, only the first tasks read it.
    #[must_use]
    pub fn partitions_of<'a>(&self, tasks: impl IntoIterator<Item = &'a TaskId>) -> Vec<TopicPartitions> {
        let mut read: BTreeMap<&str, Vec<i32>> = BTreeMap::new();
        for task in tasks {
            let sources = self.subtopologies.get(&task.subtopology).map(|sub| &sub.sources);
            for (topic, count) in sources.into_iter().flatten() {
                if task.partition < *count {
                    read.entry(topic).or_default().push(task.partition);
                }
            }
        }
        let of_topic = |(topic, partitions): (&str, Vec<i32>)| TopicPartitions {
            topic: topic.to_owned(),
            partitions,
        };
        read.into_iter().map(of_topic).collect()
    }
}

/// Returns a hash that distinguishes topologies with different tasks. It covers the sub-topologies, their sources and
/// their changelogs, but not topic configs. Members compare it, so it must stay stable for an unchanged topology.
#[must_use]
pub fn fingerprint(topology: &GroupTopology) -> i64 {
    let mut lines: Vec<String> = Vec::new();
    for sub in &topology.subtopologies {
        let mut add = |kind: char, name: &str| lines.push(format!("{} {kind} {name}\n", sub.id));
        sub.source_topics.iter().for_each(|topic| add('s', topic));
        let repartition = &sub.repartition_source_topics;
        repartition.iter().for_each(|topic| add('r', &topic.name));
        let changelogs = &sub.state_changelog_topics;
        changelogs.iter().for_each(|topic| add('c', &topic.name));
    }
    lines.sort();
    // FNV-1a, 64 bits.
    let bytes = lines.iter().flat_map(|line| line.bytes());
    let hash = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    hash.cast_signed()
}
