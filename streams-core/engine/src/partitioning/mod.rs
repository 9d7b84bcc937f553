//! Checks that the inputs of a join agree on the partition of each key. If they do not, records miss their match in silence.
//!
//! The tasks of an instance pool the keys they read. Tables are also sampled at start-up, because a restored table is not
//! read again. `streams doctor` applies the same check to a sample of every joined topic.

mod evidence;
mod side;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use evidence::{Evidence, Partitioner};
use side::Side;

use crate::TopicPartition;
use crate::error::{Error, ProcessResult};
use crate::fetch::PartitionBatch;
use crate::topics::Topics;
use crate::topology::{KeyedJoin, Topology, TopologyPlan};

/// The first records of a partition that are checked in full. After them only a key that breaks the pattern is.
const FULL_CHECKS: usize = 256;

/// A record's key and where it was found.
pub struct Placed<'a> {
    /// The serialized key.
    pub key: &'a [u8],
    /// The serialized value.
    pub value: Option<&'a [u8]>,
    /// The partition that has the record.
    pub partition: i32,
}

/// Two joined topics that are partitioned differently.
#[derive(Clone, Debug)]
pub struct Conflict {
    /// The topic to repartition.
    pub topic: Arc<str>,
    /// The evidence, as a message.
    pub reason: String,
    /// The advice that follows it.
    pub remedy: String,
}

/// The checks of all joins of a topology, shared by the threads of an instance.
pub struct JoinChecks {
    joins: Vec<JoinCheck>,
    conflict: OnceLock<Conflict>,
}

struct JoinCheck {
    name: Arc<str>,
    join: KeyedJoin,
    /// The topic name that the join's store passes to its serde, so that no new subject appears in a schema registry.
    serde_topic: Arc<str>,
    sides: Vec<Side>,
    /// The partition count and the evidence of each side; a side whose rows are in every partition has none.
    evidence: Mutex<(i32, BTreeMap<usize, Evidence>)>,
}

impl JoinChecks {
    /// Creates the checks of a topology's joins.
    pub fn new(topology: &Topology, plan: &TopologyPlan) -> Self {
        let joins = topology.joins.keyed.iter().map(|(name, join, operands)| {
            let mut changelogs = plan.subtopologies.iter().flat_map(|sub| &sub.changelogs);
            let changelog = changelogs.find(|changelog| changelog.store == join.store);
            JoinCheck {
                name: Arc::clone(name),
                join: join.clone(),
                serde_topic: Arc::clone(changelog.map_or(&join.store, |changelog| &changelog.topic.name)),
                sides: Side::all(topology, plan, join, operands),
                evidence: Mutex::default(),
            }
        });
        JoinChecks {
            joins: joins.collect(),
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
        self.observed()
            .any(|side| side.topic == at.topic)
            .then(|| PartitionCheck {
                checks: Arc::clone(self),
                count,
                full_checks: FULL_CHECKS,
                fitting: [0; 3],
            })
    }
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

/// Checks the records of one partition as they are fetched.
pub(crate) struct PartitionCheck {
    checks: Arc<JoinChecks>,
    count: i32,
    /// How many more records are checked in full.
    full_checks: usize,
    /// How many of those records fit each of [`Partitioner::ALL`], by the raw bytes of their keys.
    fitting: [usize; 3],
}

impl PartitionCheck {
    pub(crate) fn check(&mut self, at: &TopicPartition, batch: &PartitionBatch) -> ProcessResult {
        for record in batch.iter() {
            // librdkafka spreads empty keys at random, like null keys.
            let Some(key) = record.key.filter(|key| !key.is_empty()) else {
                continue;
            };
            if self.needs_full_check(key, at.partition) {
                let (value, partition) = (record.value, at.partition);
                self.checks
                    .observe(&at.topic, self.count, &Placed { key, value, partition });
            }
        }
        self.checks.verify()
    }

    fn needs_full_check(&mut self, key: &[u8], partition: i32) -> bool {
        let count = self.count;
        let fits = |known: Partitioner| known.partition(key, count) == partition;
        let mut known = Partitioner::ALL.into_iter().zip(&mut self.fitting);
        if self.full_checks == 0 {
            let usual = known.find(|(_, fitting)| **fitting > FULL_CHECKS * 3 / 4);
            return usual.is_some_and(|(usual, _)| !fits(usual));
        }
        self.full_checks -= 1;
        known.for_each(|(known, fitting)| *fitting += usize::from(fits(known)));
        true
    }
}
