//! Gives an application with state another number of partitions: carries out what [`crate::reshard`] decides.

mod copy;
mod report;

use std::collections::BTreeMap;

use super::admin::OffsetSpec;
use super::upgrade::Clients;
use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::murmur2::partition_for_key;
use crate::reshard::{Facts, Input, Plan};
use crate::topology::{InternalTopicDefaults, SubtopologyPlan, Topology};
use crate::upgrade::GroupOffset;

pub use crate::reshard::{Counts, Obstacle};
pub use report::{ReshardError, ReshardReport, ReshardedStore};

/// Gives an application another number of partitions, with its state: reads its changelogs, partitions their rows anew by murmur2, and
/// writes them as the changelogs of a new `application.id`. That one then goes on where the old one stopped, with its open windows and
/// its stream time. All instances have to be stopped.
///
/// The new numbers are those that the topology needs now: of inputs that were given more partitions, of
/// [inputs that replace others](Self::input), or of a `repartition` that names its own. Nothing of the old application is changed. Offsets
/// are committed last: start the new id only when [`run`](Self::run) has succeeded, and the old one never again.
///
/// Records pass through in bounded memory, but those of a versioned store are held whole unless the new number is a multiple of the old.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::reshard::{Reshard, ReshardError};
/// # fn run(topology: streams_core::topology::Topology) -> Result<(), ReshardError> {
/// let reshard = Reshard::new(topology, StreamsConfig::new("billing", "localhost:9092"), "billing-24");
/// println!("{}", reshard.preview(Some(24))?); // before partitions are added, which can't be taken back
/// // kafka-topics.sh --alter --topic usage --partitions 24
/// println!("{}", reshard.run(|store| eprintln!("{store}"))?);
/// # Ok(()) }
/// ```
///
/// Not in Java, where the application has to be reset.
#[derive(Clone)]
pub struct Reshard {
    topology: Topology,
    config: StreamsConfig,
    new_id: String,
    instead_of: BTreeMap<String, String>,
    replace: bool,
}

/// Both applications as they are now, and what follows.
struct Look {
    old: Clients,
    new: Clients,
    facts: Facts,
    plan: Plan,
}

impl Reshard {
    /// `config` is that of the application that ran, `new_id` the `application.id` that it goes on with.
    #[must_use]
    pub fn new(topology: Topology, config: StreamsConfig, new_id: impl Into<String>) -> Self {
        Reshard {
            topology,
            config,
            new_id: new_id.into(),
            instead_of: BTreeMap::new(),
            replace: false,
        }
    }

    /// The topology reads `new`, from its beginning, where the old application has read `old` to its end. This is the way to fewer
    /// partitions, and one on which producers need not pause.
    #[must_use]
    pub fn input(mut self, old: impl Into<String>, new: impl Into<String>) -> Self {
        self.instead_of.insert(new.into(), old.into());
        self
    }

    /// Deletes the internal topics of the new id, which an attempt that was stopped has left. Never those of an id with offsets.
    #[must_use]
    pub fn replace(mut self) -> Self {
        self.replace = true;
        self
    }

    /// Reads and checks every row, and changes nothing. With `partitions`, as if every input had so many.
    ///
    /// # Errors
    /// A group that has members; inputs that are missing; brokers that do not answer or refuse. Obstacles stand in the report.
    pub fn preview(&self, partitions: Option<i32>) -> Result<ReshardReport, ReshardError> {
        let Look { old, plan, .. } = self.look(partitions)?;
        let mut report = ReshardReport::of(&self.new_id, &plan);
        for moving in &plan.moves {
            match copy::check(&old, moving) {
                Err(ReshardError::Obstacles(found)) => report.obstacles.extend(found),
                checked => report.stores.push(checked?),
            }
        }
        Ok(report)
    }

    /// Does it, and tells how far each store is: after every million records, and at its end.
    ///
    /// # Errors
    /// As [`preview`](Self::preview); obstacles; an application that ran meanwhile. The new id must not be started then.
    pub fn run(&self, mut tell: impl FnMut(&ReshardedStore)) -> Result<ReshardReport, ReshardError> {
        let look = self.look(None)?;
        if !look.plan.obstacles.is_empty() {
            return Err(ReshardError::Obstacles(look.plan.obstacles));
        }
        let mut report = ReshardReport::of(&self.new_id, &look.plan);
        for (topic, (before, counts)) in &look.plan.topics {
            look.new.make_like(before, topic, counts.new)?;
        }
        for moving in &look.plan.moves {
            report.stores.push(copy::write(&look.old, moving, &mut tell)?);
        }
        let offsets = look.first_offsets()?;
        look.is_undisturbed()?;
        look.new.commit(&offsets)?;
        report.applied = true;
        Ok(report)
    }

    fn look(&self, partitions: Option<i32>) -> Result<Look, ReshardError> {
        let planned = self.topology.plan(&self.new_id, &InternalTopicDefaults::default())?;
        let mut config = self.config.clone();
        config.application_id.clone_from(&self.new_id);
        let (old, new) = (
            Clients::new(&self.config, "reshard")?,
            Clients::new(&config, "reshard")?,
        );
        let mut facts = Facts {
            application_id: self.config.application_id.clone(),
            offsets: old.group_now()?.offsets,
            partitions: old.admin.list_topics(old.timeout_ms)?.into_iter().collect(),
            instead_of: self.instead_of.clone(),
        };
        let inputs = planned.subtopologies.iter().flat_map(SubtopologyPlan::external_sources);
        let assumed = inputs.filter_map(|topic| Some((topic.to_string(), partitions?)));
        facts.partitions.extend(assumed);
        let mut plan = Plan::of(&self.topology, &planned, &facts)?;
        let there = plan.topics.keys().filter(|topic| facts.partitions.contains_key(*topic));
        let there: Vec<String> = there.cloned().collect();
        if !new.group_now()?.offsets.is_empty() {
            plan.obstacles.push(Obstacle::InUse(self.new_id.clone()));
        } else if !there.is_empty() && !self.replace {
            plan.obstacles.push(Obstacle::TopicsExist(there));
        }
        let mut look = Look { old, new, facts, plan };
        let unread = look.unread()?;
        look.plan.obstacles.extend(unread);
        Ok(look)
    }
}

impl Look {
    /// Records that nobody would process, or not with the rows of their key.
    fn unread(&self) -> Result<Vec<Obstacle>, ReshardError> {
        let inputs = &self.plan.inputs;
        let left: Vec<&str> = inputs.iter().filter_map(|input| input.instead_of.as_deref()).collect();
        let unread = self.old.unread(&left, &self.facts.offsets)?.into_iter();
        let mut found: Vec<Obstacle> = unread
            .map(|(topic, records)| Obstacle::Unread { topic, records })
            .collect();
        for input in inputs {
            if input.meets_moved_rows && !self.plan.topics.contains_key(&input.topic) {
                found.extend(self.first_misplaced(input)?);
            }
        }
        Ok(found)
    }

    fn first_misplaced(&self, input: &Input) -> Result<Option<Obstacle>, ReshardError> {
        let from = self.old.behind(&[&input.topic], &self.facts.offsets)?;
        let count = i32::try_from(input.clocks.len()).unwrap_or(i32::MAX);
        let mut found = None;
        self.old.read_while(&from, |at, record| {
            let belongs = record.key.map_or(at.partition, |key| partition_for_key(key, count));
            if belongs != at.partition && found.is_none() {
                let (at, offset) = (at.clone(), record.offset);
                found = Some(Obstacle::MisplacedInput { at, offset, belongs });
            }
            Ok(found.is_none())
        })?;
        Ok(found)
    }

    /// An offset for every partition, so that none is left to `auto.offset.reset`, and each task has its clocks.
    fn first_offsets(&self) -> Result<Vec<GroupOffset>, ReshardError> {
        let mut offsets = Vec::new();
        for Input { topic, clocks, .. } in &self.plan.inputs {
            let partitions = (0..).zip(clocks).map(|(at, _)| TopicPartition::new(&**topic, at));
            let starts = self
                .new
                .offsets(&partitions.collect::<Vec<_>>(), OffsetSpec::Earliest)?;
            for ((at, start), clocks) in starts.into_iter().zip(clocks) {
                let committed = self.facts.committed(topic, at.partition);
                offsets.push(GroupOffset {
                    topic: topic.clone(),
                    partition: at.partition,
                    offset: committed.map_or(start, |committed| committed.offset),
                    leader_epoch: committed.map_or(-1, |committed| committed.leader_epoch),
                    metadata: clocks.encode()?,
                });
            }
        }
        Ok(offsets)
    }

    /// Nothing keeps an instance or a producer from starting while rows are copied.
    fn is_undisturbed(&self) -> Result<(), ReshardError> {
        for (clients, expected) in [(&self.old, &self.facts.offsets[..]), (&self.new, &[])] {
            if clients.group_now()?.offsets != expected {
                return Err(ReshardError::Disturbed(clients.config.application_id.clone()));
            }
        }
        match self.unread()? {
            unread if unread.is_empty() => Ok(()),
            unread => Err(ReshardError::Obstacles(unread)),
        }
    }
}
