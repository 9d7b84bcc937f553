//! Derives from the topology and the cluster which changelogs move, and the initial clocks of the new tasks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Counts, Move, ReshardBlocker};
use crate::TopicPartition;
use crate::codec::{CommitMetadata, HistoryMark, MetadataKey, MetadataKind, RestoreMarks};
use crate::topology::timing::awaited_clocks;
use crate::topology::{
    Placement, ResolvedTopics, SubtopologyPlan, Topology, TopologyError, TopologyPlan, inputs_of_state, store_inputs,
};
use crate::upgrade::GroupOffset;

/// The facts about the old application.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// Its id.
    pub application_id: String,
    /// The partition counts of the cluster's topics. Inputs have their new counts.
    pub partitions: BTreeMap<String, i32>,
    /// Its group's committed offsets.
    pub offsets: Vec<GroupOffset>,
    /// For each replacement input, the topic that it replaces.
    pub instead_of: BTreeMap<String, String>,
}

/// A topic that the new application reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Input {
    /// Its name.
    pub topic: String,
    /// The index of its source node among the topology's nodes.
    pub source: usize,
    /// The topic that it replaces, which the old application must have read to the end; `None` if unchanged.
    pub instead_of: Option<String>,
    /// Whether its records access rows that move, so that each must be in its key's murmur2 partition.
    pub meets_moved_rows: bool,
    /// The initial clocks, one per partition.
    pub clocks: Vec<CommitMetadata>,
}

impl Input {
    fn old_topic(&self) -> &str {
        self.instead_of.as_ref().unwrap_or(&self.topic)
    }
}

/// A resharding plan.
#[derive(Clone, Default)]
pub struct Plan {
    /// The new application's internal topics, each with its predecessor and both partition counts.
    pub topics: BTreeMap<String, (String, Counts)>,
    /// The changelogs.
    pub moves: Vec<Move>,
    /// The inputs, including repartition topics.
    pub inputs: Vec<Input>,
    /// Stores without a changelog, which start empty.
    pub unlogged: Vec<String>,
    /// The largest jump in any key's stream time, in ms. A task starts with the latest stream time of its parents.
    pub clocks_apart_ms: i64,
    /// The blockers that can be found without reading records.
    pub obstacles: Vec<ReshardBlocker>,
}

impl Plan {
    /// Returns the problems that `new` has with the partition counts in `facts`.
    #[cfg(feature = "kafka")]
    pub(crate) fn count_problems(topology: &Topology, new: &TopologyPlan, facts: &Facts) -> Vec<String> {
        let obstacles = match Plan::of(topology, new, facts) {
            Ok(plan) => plan.obstacles.into_iter(),
            Err(error) => return vec![error.to_string()],
        };
        let unequal = obstacles.filter(|obstacle| matches!(obstacle, ReshardBlocker::UnequalInputs(_)));
        unequal.map(|obstacle| obstacle.to_string()).collect()
    }

    /// Creates the plan. `new` is the plan of `topology` under the new application id.
    ///
    /// # Errors
    /// Fails if inputs are missing, or joined inputs have different partition counts.
    pub fn of(topology: &Topology, new: &TopologyPlan, facts: &Facts) -> Result<Plan, TopologyError> {
        let resolved = new.resolve(|topic| facts.partitions.get(topic).copied())?;
        let mut planner = Planner {
            topology,
            new,
            facts,
            plan: Plan::default(),
        };
        planner.internal_topics(&resolved);
        planner.replaced_inputs();
        new.subtopologies.iter().for_each(|sub| planner.subtopology(sub));
        Ok(planner.plan)
    }
}

struct Planner<'a> {
    topology: &'a Topology,
    new: &'a TopologyPlan,
    facts: &'a Facts,
    plan: Plan,
}

impl Planner<'_> {
    fn internal_topics(&mut self, resolved: &ResolvedTopics) {
        let Plan { topics, obstacles, .. } = &mut self.plan;
        if self.facts.offsets.is_empty() {
            return obstacles.push(ReshardBlocker::NeverRan(self.facts.application_id.clone()));
        }
        for (topic, new) in resolved.internal() {
            let before = topic.replacen(&*self.new.application_id, &self.facts.application_id, 1);
            match self.facts.partitions.get(&before) {
                Some(&old) => drop(topics.insert(topic.to_string(), (before, Counts { old, new }))),
                None => obstacles.push(ReshardBlocker::MissingTopic(before)),
            }
        }
        if obstacles.is_empty() && !topics.values().any(|(_, counts)| counts.differ()) {
            obstacles.push(ReshardBlocker::NothingChanged);
        }
    }

    /// Detects inputs that were replaced without a declaration, which would lose their last records and their clocks.
    fn replaced_inputs(&mut self) {
        let Facts {
            offsets,
            instead_of,
            application_id,
            partitions,
        } = self.facts;
        let sources = self
            .new
            .subtopologies
            .iter()
            .flat_map(SubtopologyPlan::external_sources);
        let mut now: BTreeSet<&str> = sources.map(|topic| &**topic).collect();
        let mut before: BTreeSet<&str> = offsets.iter().map(|offset| &*offset.topic).collect();
        for (new, old) in instead_of {
            if now.contains(&**old) || !now.contains(&**new) || !partitions.contains_key(old) {
                let (old, new) = (old.clone(), new.clone());
                self.plan.obstacles.push(ReshardBlocker::WrongInput { old, new });
            }
        }
        for (new, old) in instead_of {
            now.remove(&**new);
            now.insert(old);
        }
        let is_internal = |topic: &str| {
            self.plan.topics.values().any(|(old, _)| old == topic)
                || crate::topology::is_repartition_name(application_id, topic)
        };
        before.retain(|topic| !is_internal(topic));
        if let (Some(old), Some(new)) = (before.difference(&now).next(), now.difference(&before).next()) {
            let (old, new) = ((*old).to_owned(), (*new).to_owned());
            self.plan.obstacles.push(ReshardBlocker::UnnamedInput { old, new });
        }
    }

    fn subtopology(&mut self, sub: &SubtopologyPlan) {
        // An input that bypasses the stores can have any partition count.
        let feeding = store_inputs(self.topology, sub);
        let feeds = |input: &&Input| feeding.iter().any(|topic| ***topic == input.topic);
        let counts = self.row_counts(sub, &feeding);
        let input = |(topic, source): (&Arc<str>, &usize)| {
            let mut input = self.input(topic, *source, counts);
            input.meets_moved_rows &= feeding.contains(topic);
            input
        };
        let inputs: Vec<Input> = sub.source_topics.iter().map(input).collect();
        let stays = !counts.is_some_and(Counts::differ) && inputs.iter().filter(feeds).all(|input| self.stays(input));
        if !sub.operator_clocks.is_empty() {
            self.plan
                .obstacles
                .extend(inputs.iter().find_map(|input| self.facts.without_clocks(input)));
        }
        if let Some(counts) = counts.filter(|_| !stays) {
            if inputs
                .iter()
                .filter(feeds)
                .any(|input| i32::try_from(input.clocks.len()) != Ok(counts.new))
            {
                let topics = inputs.iter().filter(feeds).map(|input| input.topic.clone());
                self.plan
                    .obstacles
                    .push(ReshardBlocker::UnequalInputs(topics.collect()));
            }
        }
        // A task has the latest clocks of its inputs.
        let of_task = |task| latest(inputs.iter().map(|input| self.facts.clocks(input.old_topic(), task)));
        let old_clocks: Vec<CommitMetadata> = (0..counts.map_or(0, |counts| counts.old)).map(of_task).collect();
        if let Some(counts) = counts {
            self.plan.clocks_apart_ms = self.plan.clocks_apart_ms.max(apart_ms(counts, &old_clocks));
        }
        let of_sources = sub.changelogs.iter().filter(|log| log.source_topic && !stays);
        self.plan
            .obstacles
            .extend(of_sources.map(|log| ReshardBlocker::SourceTopic(log.store.to_string())));
        sub.stores
            .iter()
            .for_each(|store| self.store(sub, store, counts, &old_clocks));
        self.plan.inputs.extend(inputs);
    }

    /// Returns the numbers of tasks that hold a sub-topology's rows, if it has changelogs. `feeding` are the inputs that
    /// reach its stores.
    fn row_counts(&self, sub: &SubtopologyPlan, feeding: &BTreeSet<&Arc<str>>) -> Option<Counts> {
        let tasks = sub.changelogs.iter().find_map(|log| self.counts_of(&log.topic.name))?;
        // The old count of an external topic is not known.
        let of_input = |topic: &&Arc<str>| {
            let new = self.facts.partitions.get(&***topic).copied().unwrap_or(tasks.new);
            self.counts_of(topic).unwrap_or(Counts { old: tasks.old, new })
        };
        let largest = |a: Counts, b: Counts| Counts {
            old: a.old.max(b.old),
            new: a.new.max(b.new),
        };
        Some(feeding.iter().map(of_input).reduce(largest).unwrap_or(tasks))
    }

    /// Returns whether an input's partition count is known to be unchanged. An added partition has no offset.
    fn stays(&self, input: &Input) -> bool {
        let last = self.facts.partitions.get(&input.topic).map_or(0, |count| count - 1);
        match self.counts_of(&input.topic) {
            Some(counts) => !counts.differ(),
            None => input.instead_of.is_none() && self.facts.committed(&input.topic, last).is_some(),
        }
    }

    fn counts_of(&self, internal: &str) -> Option<Counts> {
        self.plan.topics.get(internal).map(|(_, counts)| *counts)
    }

    /// Plans one input. `tasks` has the task counts of a sub-topology with changelogs.
    fn input(&self, topic: &str, source: usize, tasks: Option<Counts>) -> Input {
        let (instead_of, partitions) = match self.plan.topics.get(topic) {
            Some((old, counts)) => (Some(old), Some(&counts.new)),
            None => (self.facts.instead_of.get(topic), self.facts.partitions.get(topic)),
        };
        let (old, new) = (instead_of.map_or(topic, |old| old), partitions.copied().unwrap_or(0));
        let counts = tasks.unwrap_or(Counts { old: new, new });
        let inherited = |partition| {
            let mut clocks = latest(
                counts
                    .parents_of(partition)
                    .map(|parent| self.facts.clocks(old, parent)),
            );
            // The offsets of an input that stays keep their generation.
            if let Some(marks) = RestoreMarks::of(&self.facts.clocks(topic, partition)) {
                marks.add_to(&mut clocks);
            }
            if instead_of.is_some() && inputs_of_state(self.topology).contains(topic) {
                HistoryMark::EarlierTopic.add_to(&mut clocks);
            }
            clocks
        };
        Input {
            topic: topic.to_owned(),
            source,
            instead_of: instead_of.cloned(),
            meets_moved_rows: counts.differ(),
            clocks: (0..new).map(inherited).collect(),
        }
    }

    fn store(&mut self, sub: &SubtopologyPlan, name: &str, counts: Option<Counts>, old_clocks: &[CommitMetadata]) {
        let Some(log) = sub.changelogs.iter().find(|log| &*log.store == name) else {
            return self.plan.unlogged.push(name.to_owned());
        };
        let (Some(store), Some((from, _)), Some(counts)) = (
            self.topology.stores.get(name),
            self.plan.topics.get(&*log.topic.name),
            counts,
        ) else {
            return; // a source topic, or an obstacle already
        };
        let answers = match &store.placement {
            Placement::Unknown if counts.differ() => {
                return self.plan.obstacles.push(ReshardBlocker::UnknownKeys(name.to_owned()));
            }
            Placement::Subscription { answers, .. } => {
                self.counts_of(&format!("{}-{answers}", self.new.application_id))
            }
            _ => None,
        };
        // The progress of final results is stored under the store's name, as in Java.
        let mut keys = vec![name.to_owned()];
        for clock in awaited_clocks(self.topology, name) {
            let store = MetadataKey::Clock.suffix_of(clock).unwrap_or(clock);
            keys.extend([MetadataKey::Emitted.with(store), MetadataKey::Closed.with(store)]);
        }
        let mut emitted_ms = Vec::new();
        for key in keys {
            emitted_ms.push(
                old_clocks
                    .iter()
                    .map(|clocks| clocks.entries.get(&*key).copied())
                    .collect(),
            );
        }
        self.plan.moves.push(Move {
            store: store.clone(),
            from: from.clone(),
            to: log.topic.name.to_string(),
            counts,
            answers,
            emitted_ms,
        });
    }
}

impl Facts {
    /// Returns the group's committed offset for a partition.
    #[must_use]
    pub fn committed(&self, topic: &str, partition: i32) -> Option<&GroupOffset> {
        let mut offsets = self.offsets.iter();
        offsets.find(|offset| offset.partition == partition && offset.topic == topic)
    }

    /// Returns the latest event time processed from a topic, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn latest_ms(&self, topic: &str) -> Option<i64> {
        latest((0..*self.partitions.get(topic)?).map(|partition| self.clocks(topic, partition))).partition_time_ms
    }

    /// Returns a blocker for an offset without clocks. The old task has a copy of them on disk, but the new one would
    /// not.
    fn without_clocks(&self, input: &Input) -> Option<ReshardBlocker> {
        let mut offsets = self
            .offsets
            .iter()
            .filter(|offset| offset.topic == input.old_topic() && offset.offset > 0);
        let bare = offsets.find(|offset| MetadataKind::of(&offset.metadata) != MetadataKind::Readable)?;
        Some(ReshardBlocker::NoClocks(TopicPartition::new(
            &*bare.topic,
            bare.partition,
        )))
    }

    fn clocks(&self, topic: &str, partition: i32) -> CommitMetadata {
        let text = self.committed(topic, partition).map_or("", |offset| &offset.metadata);
        // Marks, passes, drop counts and cursors are about the topics and tasks of the old id.
        let mut metadata = CommitMetadata::decode(text).unwrap_or_default();
        let passes = crate::codec::MetadataKey::Pass.text();
        metadata.entries.retain(|key, _| !key.starts_with(passes));
        metadata.without_marks().without_drop_counts().without_order()
    }
}

/// Returns the latest of each clock. An earlier one would reopen windows whose final results were emitted.
fn latest(all: impl Iterator<Item = CommitMetadata>) -> CommitMetadata {
    all.fold(CommitMetadata::default(), |mut latest, one| {
        latest.merge_entries(&one);
        latest.partition_time_ms = latest.partition_time_ms.max(one.partition_time_ms);
        latest
    })
}

fn apart_ms(counts: Counts, old_clocks: &[CommitMetadata]) -> i64 {
    let time_of = |task: i32| old_clocks.get(usize::try_from(task).ok()?)?.partition_time_ms;
    let times = |task| counts.parents_of(task).filter_map(time_of);
    let apart = (0..counts.new).filter_map(|task| Some(times(task).max()?.saturating_sub(times(task).min()?)));
    apart.max().unwrap_or(0)
}
