//! The cluster's state for the old and the new application.

use super::{Reshard, ReshardBlocker, ReshardError};
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::dead_letters::RedriveDecision;
use crate::kafka::admin::OffsetSpec;
use crate::kafka::errors::ClientErrorKind;
use crate::kafka::redrive::Redrive;
use crate::kafka::upgrade::{Clients, UpgradeError};
use crate::murmur2::partition_for_key;
use crate::reshard::{Facts, Input, Plan};
use crate::topology::{
    InternalTopicDefaults, NodeKind, SubtopologyPlan, is_reserved, nodes_of, plan_of, with_cluster_topics,
};
use crate::upgrade::GroupOffset;

/// The current state of both applications, and the resulting plan.
pub(super) struct ClusterState<'a> {
    asked: &'a Reshard,
    facts: Facts,
    pub(super) old: Clients,
    pub(super) new: Clients,
    pub(super) plan: Plan,
    /// The inputs that must gain the partitions which a dry run assumes.
    pub(super) conditions: Vec<String>,
}

impl<'a> ClusterState<'a> {
    pub(super) fn at(asked: &'a Reshard, partitions: Option<i32>) -> Result<Self, ReshardError> {
        let mut config = asked.config.clone();
        config.application_id.clone_from(&asked.new_id);
        let (old, new) = (
            Clients::new(&asked.config, "reshard")?,
            Clients::new(&config, "reshard")?.for_topology(&asked.topology),
        );
        let mut facts = Facts {
            application_id: asked.config.application_id.clone(),
            offsets: old.whole_group()?.offsets,
            partitions: old.admin.list_topics(old.timeout_ms)?.into_iter().collect(),
            instead_of: asked.instead_of.clone(),
        };
        UpgradeError::check_metadata(&facts.offsets)?;
        old.check_commits()?;
        // The topics of an earlier attempt are not inputs.
        let topics = facts.partitions.keys().map(String::as_str);
        let topics = topics.filter(|topic| !is_reserved(&asked.topology, &config, topic));
        let topology = with_cluster_topics(&asked.topology, &asked.config, topics);
        let planned = plan_of(&topology, &asked.new_id, &InternalTopicDefaults::default())?;
        let topology = topology.with_time_settings(&asked.config);
        let inputs = planned.subtopologies.iter().flat_map(SubtopologyPlan::external_sources);
        let mut actual = Vec::new();
        for (topic, count) in inputs.filter_map(|topic| Some((topic.to_string(), partitions?))) {
            actual.extend(
                facts
                    .partitions
                    .insert(topic.clone(), count)
                    .map(|count| (topic, count)),
            );
        }
        let plan = Plan::of(&topology, &planned, &facts)?;
        let mut conditions = Vec::new();
        for (topic, count) in actual.into_iter().filter(|(_, count)| Some(*count) != partitions) {
            let mut unchanged = facts.clone();
            unchanged.partitions.insert(topic.clone(), count);
            let problems = Plan::count_problems(&topology, &planned, &unchanged).into_iter();
            conditions.extend(
                problems
                    .map(|problem| format!("--apply is refused if {topic} keeps its {count} partitions: {problem}")),
            );
        }
        let mut look = ClusterState {
            asked,
            facts,
            old,
            new,
            plan,
            conditions,
        };
        let found = look
            .unread()?
            .into_iter()
            .chain(look.new_id_taken()?)
            .chain(look.dead_letters()?);
        look.plan.obstacles.extend(found);
        let failures = look.late_failures()?.into_iter();
        look.plan.obstacles.extend(failures.map(ReshardBlocker::WouldFail));
        Ok(look)
    }

    /// Tries the steps that change something, without executing them.
    fn late_failures(&self) -> Result<Vec<String>, ReshardError> {
        let clocks = self.plan.inputs.iter().flat_map(|input| &input.clocks);
        let errors = clocks.filter_map(|clocks| clocks.encode().err()).take(1);
        let errors = errors.map(|error| error.to_string());
        let mut failures = Vec::from_iter(errors.chain(self.retired_offsets().err().map(|error| error.to_string())));
        let mut specs = Vec::new();
        for (topic, (before, counts)) in &self.plan.topics {
            specs.push(self.new.spec_like(before, topic, counts.new)?);
        }
        let results = self.new.admin.validate_topics(&specs, self.new.timeout_ms)?;
        let errors = results.into_iter().filter_map(|(_, result)| result.err());
        let errors = errors.filter(|error| error.kind != ClientErrorKind::TopicExists);
        failures.extend(errors.map(|error| error.to_string()));
        Ok(failures)
    }

    fn new_id_taken(&self) -> Result<Option<ReshardBlocker>, ReshardError> {
        let there = self
            .plan
            .topics
            .keys()
            .filter(|topic| self.facts.partitions.contains_key(*topic));
        let there: Vec<String> = there.cloned().collect();
        let partitions: usize = self.plan.inputs.iter().map(|input| input.clocks.len()).sum();
        Ok(match self.new.whole_group()?.offsets.len() {
            _ if self.asked.new_id == self.facts.application_id => Some(ReshardBlocker::SameId),
            0 if there.is_empty() || self.asked.replace => None,
            0 => Some(ReshardBlocker::TopicsExist(there)),
            offsets if offsets < partitions => Some(ReshardBlocker::Incomplete(self.asked.new_id.clone())),
            _ => Some(ReshardBlocker::InUse(self.asked.new_id.clone())),
        })
    }

    fn dead_letters(&self) -> Result<Option<ReshardBlocker>, ReshardError> {
        let topic = self.asked.config.effective_dead_letter_topic();
        if self.asked.leave_dead_letters || !self.facts.partitions.contains_key(&topic) {
            return Ok(None);
        }
        let mut waiting = 0;
        Redrive::new(self.asked.config.clone()).list(|letter, fate| {
            let is_owed = match fate {
                RedriveDecision::HeldBack(obstacle) => obstacle.is_problem(),
                _ => matches!(fate, RedriveDecision::Send { .. }),
            };
            waiting += u64::from(is_owed && !letter.is_drop());
        })?;
        Ok((waiting > 0).then_some(ReshardBlocker::DeadLetters(waiting)))
    }

    /// Returns blockers for records that would never be processed, or not together with their key's rows.
    fn unread(&self) -> Result<Vec<ReshardBlocker>, ReshardError> {
        let inputs = &self.plan.inputs;
        let left: Vec<&str> = inputs.iter().filter_map(|input| input.instead_of.as_deref()).collect();
        let unread = self.old.unread(&left, &self.facts.offsets)?.into_iter();
        let mut found: Vec<ReshardBlocker> = unread
            .map(|(topic, records)| ReshardBlocker::Unread { topic, records })
            .collect();
        for input in inputs
            .iter()
            .filter(|input| !self.plan.topics.contains_key(&input.topic))
        {
            if input.meets_moved_rows {
                found.extend(self.first_misplaced(input)?);
            }
            if let Some(old) = &input.instead_of {
                found.extend(self.overlap(old, &input.topic)?);
            }
        }
        Ok(found)
    }

    fn first_misplaced(&self, input: &Input) -> Result<Option<ReshardBlocker>, ReshardError> {
        let count = i32::try_from(input.clocks.len()).unwrap_or(i32::MAX);
        let partition_of = |key: &[u8]| match nodes_of(&self.asked.topology).get(input.source).map(|node| &node.kind) {
            Some(NodeKind::Source { factory, .. }) => partition_for_key(factory.partition_bytes(key), count),
            _ => partition_for_key(key, count),
        };
        let (from, mut found) = (self.old.behind(&[&input.topic], &self.facts.offsets)?, None);
        self.old.read_while(&from, |at, record| {
            let belongs = record.key.map_or(at.partition, partition_of);
            if belongs != at.partition && found.is_none() {
                let (at, offset) = (at.clone(), record.offset);
                found = Some(ReshardBlocker::MisplacedInput { at, offset, belongs });
            }
            Ok(found.is_none())
        })?;
        Ok(found)
    }

    /// Checks the overlap of two inputs. Producers that migrate one by one write to both topics for a while.
    fn overlap(&self, old: &str, new: &str) -> Result<Option<ReshardBlocker>, ReshardError> {
        let mut first_ms = i64::MAX;
        self.old.read_while(&self.old.behind(&[new], &[])?, |_, record| {
            first_ms = first_ms.min(record.timestamp_ms);
            Ok(false)
        })?;
        let (topic, behind_ms) = (
            new.to_owned(),
            self.facts.latest_ms(old).unwrap_or(0).saturating_sub(first_ms),
        );
        Ok((behind_ms > self.asked.overlap_ms).then_some(ReshardBlocker::Overlap { topic, behind_ms }))
    }

    /// Returns an offset for every partition, so that none falls back to `auto.offset.reset` and each task has its
    /// clocks.
    pub(super) fn first_offsets(&self) -> Result<Vec<GroupOffset>, ReshardError> {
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

    /// Marks every offset of the old id as retired, so that it cannot start again.
    pub(super) fn retire_old_id(&self) -> Result<(), ReshardError> {
        Ok(self.old.commit(&self.retired_offsets()?)?)
    }

    fn retired_offsets(&self) -> Result<Vec<GroupOffset>, ReshardError> {
        let mut offsets = self.facts.offsets.clone();
        for offset in &mut offsets {
            let mut metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
            metadata.retire(&self.asked.new_id);
            offset.metadata = metadata.encode()?;
        }
        Ok(offsets)
    }

    /// Checks that no instance or producer ran while rows were copied, which nothing prevents.
    pub(super) fn is_undisturbed(&self) -> Result<(), ReshardError> {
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
