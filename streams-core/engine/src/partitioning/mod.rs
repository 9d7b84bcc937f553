//! Checks that the inputs of a join agree on the partition of each key. If they do not, records miss their match in silence.
//! Also checks that the input of an aggregation has each key in one partition, because each partition has its own result.
//!
//! The tasks of an instance pool the keys they read. Tables are also sampled at start-up, because a restored table is not
//! read again. `streams doctor` applies the same check to a sample of every joined topic.

mod evidence;
mod grouping;
mod sampler;
mod side;
mod split;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use evidence::Evidence;
use grouping::GroupingCheck;
use sampler::Sampler;
use side::Side;

use crate::TopicPartition;
use crate::error::{Error, ProcessResult};
use crate::fetch::PartitionBatch;
use crate::processor::{RawRecord, TaskContext};
use crate::topics::Topics;
use crate::topology::{KeyedJoin, Topology, TopologyPlan};

/// A record's key and where it was found.
pub struct Placed<'a> {
    /// The serialized key.
    pub key: &'a [u8],
    /// The serialized value.
    pub value: Option<&'a [u8]>,
    /// The partition that has the record.
    pub partition: i32,
}

/// Two joined topics that are partitioned differently, or an aggregated one whose keys are split.
#[derive(Clone, Debug)]
pub struct Conflict {
    /// The topic to repartition.
    pub topic: Arc<str>,
    /// The evidence, as a message.
    pub reason: String,
    /// The advice that follows it.
    pub remedy: String,
}

/// The checks of all joins and aggregations of a topology, shared by the threads of an instance.
pub struct JoinChecks {
    joins: Vec<JoinCheck>,
    groupings: Vec<GroupingCheck>,
    conflict: OnceLock<Conflict>,
}

struct JoinCheck {
    name: Arc<str>,
    join: KeyedJoin,
    serde_topic: Arc<str>,
    sides: Vec<Side>,
    /// The partition count and the evidence of each side; a side whose rows are in every partition has none.
    evidence: Mutex<(i32, BTreeMap<usize, Evidence>)>,
}

impl JoinChecks {
    /// Creates the checks of a topology's joins.
    pub fn new(topology: &Topology, plan: &TopologyPlan) -> Self {
        let joins = topology.joins.keyed.iter().map(|(name, join, operands)| JoinCheck {
            name: Arc::clone(name),
            join: join.clone(),
            serde_topic: serde_topic(plan, join),
            sides: Side::all(topology, plan, join, operands),
            evidence: Mutex::default(),
        });
        JoinChecks {
            joins: joins.collect(),
            groupings: GroupingCheck::all(topology, plan),
            conflict: OnceLock::new(),
        }
    }

    /// Returns the sides whose keys must be read to know how they are partitioned.
    fn observed(&self) -> impl Iterator<Item = &Side> {
        self.joins
            .iter()
            .flat_map(|join| &join.sides)
            .filter(|side| !side.is_murmur2)
    }

    /// Returns the joined topics that other applications write, and whether each is read as a table.
    pub fn external_topics(&self) -> BTreeMap<&str, bool> {
        let external = self.observed().filter(|side| side.sink.is_none());
        external.map(|side| (&*side.topic, side.is_table)).collect()
    }

    /// Stops checking a table that has a copy of its rows in each of its `count` partitions: any record finds its row.
    pub fn exempt(&self, topic: &str, count: i32) {
        for join in &self.joins {
            join.with_evidence(count, |evidence| {
                evidence.retain(|at, _| join.sides.get(*at).is_some_and(|side| &*side.topic != topic));
            });
        }
    }

    /// Adds a record of `topic`, which has `count` partitions, to the evidence.
    pub fn observe(&self, topic: &str, count: i32, record: &Placed<'_>) {
        for join in &self.joins {
            for (at, side) in join.sides.iter().enumerate().filter(|(_, side)| &*side.topic == topic) {
                let key = side.key_of(record, count, &join.join, &join.serde_topic);
                if let Some(conflict) = key.and_then(|key| join.add(at, &key, record.partition, count)) {
                    self.conflict.get_or_init(|| conflict);
                }
            }
        }
    }

    /// Returns the first conflict that was found.
    pub fn conflict(&self) -> Option<&Conflict> {
        self.conflict.get()
    }

    /// Fails if a conflict has been found.
    pub fn verify(&self) -> ProcessResult {
        self.conflict().map_or(Ok(()), |Conflict { reason, remedy, .. }| {
            let message = format!("{reason}; {remedy}");
            Err(Box::new(Error::Topics { message }))
        })
    }

    /// Returns the check for the records of one partition, if they need one.
    pub(crate) fn of_partition(self: &Arc<Self>, at: &TopicPartition, topics: &Topics) -> Option<PartitionCheck> {
        let count = topics.partitions(&at.topic).filter(|count| *count > 1)?;
        let is_joined = self.observed().any(|side| side.topic == at.topic);
        let is_grouped = self.groupings_of(&at.topic).next().is_some();
        (is_joined || is_grouped).then(|| PartitionCheck {
            checks: Arc::clone(self),
            count,
            joined: is_joined.then(|| Sampler::new(count)),
            grouped: is_grouped.then(|| Sampler::new(count)),
        })
    }

    fn groupings_of(&self, topic: &str) -> impl Iterator<Item = &GroupingCheck> {
        self.groupings.iter().filter(move |grouping| grouping.reads(topic))
    }
}

/// Returns the topic name that the store passes to its serde, so that no new subject appears in a schema registry.
fn serde_topic(plan: &TopologyPlan, join: &KeyedJoin) -> Arc<str> {
    let mut changelogs = plan.subtopologies.iter().flat_map(|sub| &sub.changelogs);
    let changelog = changelogs.find(|changelog| changelog.store == join.store);
    Arc::clone(changelog.map_or(&join.store, |changelog| &changelog.topic.name))
}

impl JoinCheck {
    /// Evidence about another partition count is discarded.
    fn with_evidence<R>(&self, count: i32, work: impl FnOnce(&mut BTreeMap<usize, Evidence>) -> R) -> R {
        let mut evidence = self.evidence.lock().unwrap_or_else(PoisonError::into_inner);
        if evidence.0 != count {
            let sides = self
                .sides
                .iter()
                .map(|side| Evidence::new(count, side.is_murmur2, side.is_table));
            *evidence = (count, sides.enumerate().collect());
        }
        work(&mut evidence.1)
    }

    fn add(&self, at: usize, key: &[u8], partition: i32, count: i32) -> Option<Conflict> {
        self.with_evidence(count, |evidence| {
            let (side, mut found) = (self.sides.get(at)?, evidence.remove(&at)?);
            found.add(key, partition);
            let others = evidence
                .iter()
                .filter_map(|(at, found)| Some((self.sides.get(*at)?, found)));
            let mut others = others.filter(|(other, _)| other.operand != side.operand && other.topic != side.topic);
            let other = others.find(|(_, other)| {
                found.clashes(other, key, partition) || (self.join.needs_matches && found.contradicts(other))
            });
            let conflict = other.map(|other| self.conflict([(side, &found), other]));
            evidence.insert(at, found);
            conflict
        })
    }

    fn conflict(&self, mut sides: [(&Side, &Evidence); 2]) -> Conflict {
        sides.sort_by_key(|(_, found)| std::cmp::Reverse(found.murmur2_misfits()));
        let [(side, found), (other, other_found)] = sides;
        let mut fixes = vec![side.remedy()];
        fixes.extend((other_found.murmur2_misfits() > 0).then(|| other.remedy()));
        Conflict {
            topic: Arc::clone(&side.topic),
            reason: format!(
                "{} would miss records because its inputs put the same key in different partitions: the keys of {} {}, \
                 and those of {} {}",
                self.name,
                side.topic,
                found.description(),
                other.topic,
                other_found.description()
            ),
            remedy: format!(
                "{}. To accept the misses instead, call `assume_copartitioned({:?})` on the topology",
                fixes.join(", and "),
                side.declared_name
            ),
        }
    }
}

/// Checks the records of one partition.
pub(crate) struct PartitionCheck {
    checks: Arc<JoinChecks>,
    count: i32,
    /// Present if the topic is joined.
    joined: Option<Sampler>,
    /// Present if the topic is grouped by its key.
    grouped: Option<Sampler>,
}

impl PartitionCheck {
    /// Checks the fetched records of a joined topic.
    pub(crate) fn check(&mut self, at: &TopicPartition, batch: &PartitionBatch) -> ProcessResult {
        if let Some(sampler) = &mut self.joined {
            for record in batch.iter() {
                if let Some(placed) = sampler.select(&record, at.partition) {
                    self.checks.observe(&at.topic, self.count, &placed);
                }
            }
        }
        self.checks.verify()
    }

    /// Processes a record, and checks it if it reaches an aggregation by its key. A record that a filter removes may be in
    /// any partition.
    #[inline]
    pub(crate) fn process(
        &mut self,
        cx: &mut TaskContext,
        raw: RawRecord<'_>,
        process: impl FnOnce(&mut TaskContext) -> ProcessResult,
    ) -> ProcessResult {
        let at = raw.topic_partition;
        let sampler = self.grouped.as_mut();
        let Some(placed) = sampler.and_then(|sampler| sampler.select(raw.record, at.partition)) else {
            return process(cx);
        };
        let groupings = self.checks.groupings_of(&at.topic);
        let before = Vec::from_iter(groupings.map(|grouping| (grouping, grouping.records(cx))));
        process(cx)?;
        for (grouping, records) in before {
            if grouping.records(cx) != records
                && let Some(conflict) = grouping.add(&placed, self.count)
            {
                self.checks.conflict.get_or_init(|| conflict);
            }
        }
        self.checks.verify()
    }
}
