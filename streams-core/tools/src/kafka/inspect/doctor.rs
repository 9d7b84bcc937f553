//! Collects the facts for the doctor's rules. Facts that cannot be read are omitted, and listed as skipped checks.

use std::collections::{BTreeMap, BTreeSet};

use super::cluster::{READ, TOPIC_AUTHORIZATION_FAILED, lacking, may, partition_mismatch};
use super::{HEADS_MS, InspectError, Inspector, ReadFrom, ReadPart, ReadRecord};
use crate::config::{OffsetReset, ProcessingGuarantee};
use crate::inspect::IdField;
use crate::inspect::doctor::{Facts, ReaderFacts, Role, Sample, TopicFacts};
use crate::kafka::admin::Isolation;
use crate::kafka::clock::Clock;
use crate::kafka::group::{batch_heads, cluster_metadata, offsets_so_far};
use crate::membership::codec::fetch::BatchKind;
use crate::membership::codec::metadata::{Metadata, TopicMetadata};
use crate::topology::{InternalTopicDefaults, Topology, TopologyPlan, order_warning, plan_of};
use crate::upgrade::topics;
use crate::{TopicPartition, config};

/// How many offsets before the end of each partition the batch headers are inspected.
const HEADS: i64 = 1_000;
/// The number of example keys shown among those that occur in several partitions.
const SHOWN_KEYS: usize = 3;

/// The checks that could not be made, by their description, each with the topics or other subjects that it skipped.
type Skipped = BTreeMap<&'static str, Vec<String>>;

const TOPIC_CONFIGS: &str = "the retention and min.insync.replicas (needs DescribeConfigs)";
const RECORDS: &str = "the recent records and open transactions (needs Read)";
const BROKER_CONFIGS: &str = "the brokers' transaction.max.timeout.ms (needs DescribeConfigs on the cluster)";
const GROUP: &str = "the members of the group";
const TRANSACTIONS: &str = "the open transactions";

/// What the doctor checks in addition to the group's description.
#[derive(Clone, Default)]
pub struct DoctorOptions {
    /// The application's topology; without it outputs are not known.
    pub topology: Option<Topology>,
    /// The application's output topics.
    pub outputs: Vec<String>,
    /// Groups that read its outputs.
    pub readers: Vec<String>,
    /// How many of each partition's latest records to sample; 0 disables sampling.
    pub sample: i64,
    /// The location of event ids in the inputs.
    pub id: Option<IdField>,
}

impl std::fmt::Debug for DoctorOptions {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DoctorOptions")
            .field("outputs", &self.outputs)
            .finish_non_exhaustive()
    }
}

impl Inspector {
    /// Collects the facts about the application. [`Facts::findings`] returns its problems.
    ///
    /// # Errors
    /// Fails if the brokers do not respond.
    pub fn examine(&self, examination: &DoctorOptions) -> Result<Facts, InspectError> {
        Ok(self.examine_with_skipped(examination)?.0)
    }

    /// Like [`examine`](Self::examine), but also describes each check that was skipped because its facts could not be read.
    pub fn examine_with_skipped(&self, examination: &DoctorOptions) -> Result<(Facts, Vec<String>), InspectError> {
        let (config, mut skipped) = (&self.clients.config, Skipped::new());
        let mut settings: Vec<_> = match config.validate() {
            Ok(warnings) => warnings
                .into_iter()
                .map(|warning| (warning.key, warning.message))
                .collect(),
            Err(error) => error
                .0
                .into_iter()
                .map(|problem| (problem.key, problem.message))
                .collect(),
        };
        let topology = examination
            .topology
            .clone()
            .map(|topology| topology.with_time_settings(config));
        let plan = |topology: &Topology| plan_of(topology, &config.application_id, &InternalTopicDefaults::default());
        let plan = topology.as_ref().map(plan).transpose();
        let plan = plan.map_err(|error| InspectError::Topology(error.to_string()))?;
        let warning = topology
            .as_ref()
            .zip(plan.as_ref())
            .and_then(|(topology, plan)| order_warning(topology, plan));
        settings.extend(warning.map(|warning| ("processing.order".to_owned(), warning)));
        let roles = self.roles(examination, plan.as_ref())?;
        let names: Vec<&str> = roles.keys().map(String::as_str).collect();
        let metadata = cluster_metadata(&self.clients.target, &names, true)?;
        let (group, transactions) = (self.tasks(), self.transactions(false));
        for (check, error) in [
            (GROUP, group.as_ref().err()),
            (TRANSACTIONS, transactions.as_ref().err()),
        ] {
            if let Some(error) = error.filter(|error| !matches!(error, InspectError::NoGroup(_))) {
                skipped.insert(check, vec![error.to_string()]);
            }
        }
        let mut facts = Facts {
            application_id: config.application_id.clone(),
            is_exactly_once: config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2,
            commit_interval_ms: config.effective_commit_interval_ms(),
            transaction_timeout_ms: config::transaction_timeout_ms(config),
            settings,
            brokers: metadata.brokers.len(),
            group_protocol: Some(config.group_protocol),
            partition_mismatch: (topology.as_ref().zip(plan.as_ref()))
                .and_then(|(topology, plan)| partition_mismatch(topology, plan, &metadata)),
            transaction_max_timeout_ms: self.max_transaction_ms(&metadata),
            group: group.ok(),
            transactions: transactions.unwrap_or_default(),
            now_ms: Clock::new().now_ms(),
            ..Facts::default()
        };
        self.examine_cluster(&metadata, &mut facts);
        if facts.is_exactly_once && facts.transaction_max_timeout_ms.is_none() {
            skipped.insert(BROKER_CONFIGS, Vec::new());
        }
        for (name, role) in &roles {
            let found = metadata.topics.iter().find(|topic| topic.name == *name);
            let mut topic = self.topic(name, *role, found, plan.as_ref(), examination)?;
            let is_sampled = *role != Role::Own && examination.sample > 0;
            let may_read = found.is_some_and(|found| may(found, READ));
            // `examine_inputs` reports the inputs whose configs it needs.
            let lacks_configs = topic.configs.is_empty() && *role != Role::Input;
            for (check, is_skipped) in [(TOPIC_CONFIGS, lacks_configs), (RECORDS, is_sampled && !may_read)] {
                if is_skipped && topic.partitions > 0 {
                    skipped.entry(check).or_default().push(name.clone());
                }
            }
            if is_sampled && may_read && *role == Role::Input && topic.partitions > 0 {
                let waiting_ms = self.oldest_waiting_ms(&topic, plan.as_ref())?;
                topic.sample.oldest_ms = topic.sample.oldest_ms.into_iter().chain(waiting_ms).min();
            }
            facts.topics.push(topic);
        }
        facts.readers = self.readers(examination, &roles)?;
        let describe = |(check, subjects): (&str, Vec<String>)| match subjects.is_empty() {
            true => check.to_owned(),
            false => format!("{check}: {}", subjects.join(", ")),
        };
        Ok((facts, skipped.into_iter().map(describe).collect()))
    }

    /// Returns the lowest timestamp among the next records that the application reads from an input. The latest records
    /// reveal nothing about the age of a backlog.
    fn oldest_waiting_ms(&self, topic: &TopicFacts, plan: Option<&TopologyPlan>) -> Result<Option<i64>, InspectError> {
        let is_global = plan.is_some_and(|plan| plan.global.iter().any(|global| *global.topic == *topic.name));
        // Without the group's offsets, the position is unknown. Other rules report the cause.
        let (false, Ok(committed)) = (is_global, offsets_so_far(&self.clients.target)) else {
            return Ok(None);
        };
        let from_start = config::offset_reset(&self.clients.config) == OffsetReset::Earliest;
        let (mut starts, mut until) = (Vec::new(), Vec::new());
        for (log, ends) in self.ends(&self.existing(&topic.name)?)? {
            let committed = committed
                .iter()
                .find(|it| it.topic == topic.name && it.partition == log.partition);
            let next = committed
                .map(|it| it.offset.max(ends.start))
                .or(from_start.then_some(ends.start));
            starts.push((log, next.unwrap_or(ends.last_stable_offset)));
            until.push(ends.last_stable_offset);
        }
        let mut oldest_ms = None;
        self.clients
            .read_between(&starts, &until, Isolation::ReadCommitted, |_, record| {
                let first_ms = ReadRecord::unpacked(&record).first().map(|first| first.timestamp_ms);
                oldest_ms = first_ms
                    .into_iter()
                    .filter(|time_ms| *time_ms >= 0)
                    .chain(oldest_ms)
                    .min();
                Ok(first_ms.is_none())
            })?;
        Ok(oldest_ms)
    }

    fn roles(
        &self,
        examination: &DoctorOptions,
        plan: Option<&TopologyPlan>,
    ) -> Result<BTreeMap<String, Role>, InspectError> {
        let config = &self.clients.config;
        let mut roles = BTreeMap::new();
        if let Some(plan) = plan {
            for subtopology in &plan.subtopologies {
                roles.extend(
                    subtopology
                        .sink_topics
                        .iter()
                        .map(|topic| (topic.to_string(), Role::Output)),
                );
                roles.extend(
                    subtopology
                        .external_sources()
                        .map(|topic| (topic.to_string(), Role::Input)),
                );
            }
            roles.extend(plan.global.iter().map(|global| (global.topic.to_string(), Role::Input)));
            roles.extend(
                plan.internal_topics()
                    .iter()
                    .map(|topic| (topic.name.to_string(), Role::Own)),
            );
        } else if let Some(group) = self.streams_group()? {
            let outline = super::outline_of(&group);
            roles.extend(topics(&outline).into_iter().map(|topic| (topic, Role::Own)));
            let read = outline.iter().filter_map(|line| line.split_once(" reads "));
            roles.extend(read.map(|(_, topic)| (topic.to_owned(), Role::Input)));
        } else {
            let committed = offsets_so_far(&self.clients.target)?;
            roles.extend(committed.into_iter().map(|offset| (offset.topic, Role::Input)));
        }
        let letters = config.errors_dead_letter_queue_topic_name.iter();
        for topic in examination.outputs.iter().chain(letters) {
            roles.insert(topic.clone(), Role::Output);
        }
        roles.entry(config.effective_dead_letter_topic()).or_insert(Role::Own);
        Ok(roles)
    }

    fn max_transaction_ms(&self, metadata: &Metadata) -> Option<i64> {
        let broker = metadata.brokers.first()?.id;
        let configs = self
            .clients
            .admin
            .describe_broker_configs(broker, self.clients.timeout_ms);
        configs
            .ok()?
            .get("transaction.max.timeout.ms")?
            .value
            .as_ref()?
            .parse()
            .ok()
    }

    fn topic(
        &self,
        name: &str,
        role: Role,
        found: Option<&TopicMetadata>,
        plan: Option<&TopologyPlan>,
        examination: &DoctorOptions,
    ) -> Result<TopicFacts, InspectError> {
        let mut facts = TopicFacts {
            name: name.to_owned(),
            role,
            ..TopicFacts::default()
        };
        let Some(found) = found else { return Ok(facts) };
        facts.lacking = lacking(role, found, plan);
        facts.partitions = found.partitions.len();
        if facts.partitions == 0 {
            // Assume that a topic exists if this client may not describe it.
            facts.partitions = usize::from(found.error_code == TOPIC_AUTHORIZATION_FAILED);
            return Ok(facts);
        }
        let partitions = found.partitions.iter();
        facts.replicas = partitions
            .clone()
            .map(|partition| partition.replicas.len())
            .min()
            .unwrap_or(0);
        facts.in_sync = partitions.map(|partition| partition.in_sync.len()).min().unwrap_or(0);
        if let Ok(configs) = self.clients.admin.describe_configs(name, self.clients.timeout_ms) {
            let configs = configs.into_iter();
            facts.configs = configs.filter_map(|(key, config)| Some((key, config.value?))).collect();
        }
        if role != Role::Own && examination.sample > 0 && may(found, READ) {
            (facts.sample, facts.holders) = self.sample(name, examination)?;
        }
        Ok(facts)
    }

    fn sample(
        &self,
        topic: &str,
        examination: &DoctorOptions,
    ) -> Result<(Sample, Vec<crate::inspect::BlockingProducer>), InspectError> {
        let part = ReadPart {
            topic: topic.to_owned(),
            partitions: Vec::new(),
            from: ReadFrom::Last(examination.sample),
            limit: usize::try_from(examination.sample).unwrap_or(usize::MAX),
            uncommitted: false,
        };
        let (mut sample, mut holders) = (Sample::default(), Vec::new());
        let mut places: BTreeMap<Vec<u8>, BTreeSet<i32>> = BTreeMap::new();
        let (mut first_ms, mut last_ms) = (i64::MAX, i64::MIN);
        for part in self.read(&part)? {
            for record in &part.records {
                sample.oldest_ms = sample.oldest_ms.into_iter().chain([record.timestamp_ms]).min();
                sample.newest_ms = sample.newest_ms.max(Some(record.timestamp_ms));
                if let Some(key) = &record.key {
                    places.entry(key.clone()).or_default().insert(part.partition);
                }
                for id in examination.id.iter().flat_map(|field| ids_of(field, record)) {
                    sample.ids += 1;
                    sample.random_ids += u64::from(is_random(&id));
                }
            }
            holders.extend(part.held_by);
            let log = TopicPartition::new(topic, part.partition);
            let from = (part.ends.high_watermark - HEADS).max(part.ends.start);
            if from >= part.ends.high_watermark {
                continue;
            }
            batch_heads(&self.clients.target, &log, from, HEADS_MS, |batch| {
                match batch.kind {
                    BatchKind::Marker { .. } if batch.producer_id < 0 => {}
                    BatchKind::Marker { .. } => {
                        sample.transactions += 1;
                        // Records carry event time, and markers carry the broker's time.
                        first_ms = first_ms.min(batch.timestamp_ms);
                        last_ms = last_ms.max(batch.timestamp_ms);
                    }
                    _ => sample.records += (batch.last_offset - batch.first_offset + 1).unsigned_abs(),
                }
                true
            })?;
        }
        sample.span_ms = last_ms.saturating_sub(first_ms).max(0);
        let split = places.into_iter().filter(|(_, partitions)| partitions.len() > 1);
        let text = |key: Vec<u8>| String::from_utf8_lossy(&key).into_owned();
        sample.split_keys = split.take(SHOWN_KEYS).map(|(key, _)| text(key)).collect();
        Ok((sample, holders))
    }

    fn readers(
        &self,
        examination: &DoctorOptions,
        roles: &BTreeMap<String, Role>,
    ) -> Result<Vec<ReaderFacts>, InspectError> {
        let mut readers = Vec::new();
        for group in &examination.readers {
            let mut target = self.clients.target.clone();
            target.group_id.clone_from(group);
            let mut committed = offsets_so_far(&target)?;
            committed.retain(|offset| roles.get(&offset.topic) == Some(&Role::Output));
            let partitions = committed
                .iter()
                .map(|offset| TopicPartition::new(&*offset.topic, offset.partition));
            let ends = self.ends(&partitions.collect::<Vec<_>>())?;
            readers.extend(
                committed
                    .iter()
                    .zip(ends)
                    .map(|(offset, (partition, ends))| ReaderFacts {
                        group: group.clone(),
                        partition: partition.to_string(),
                        committed: offset.offset,
                        last_stable_offset: ends.last_stable_offset,
                    }),
            );
        }
        Ok(readers)
    }
}

fn ids_of(field: &IdField, record: &ReadRecord) -> Vec<String> {
    let headers = record.headers.iter().map(|(name, value)| (&**name, value.as_deref()));
    field.ids_in(record.key.as_deref(), record.value.as_deref(), headers)
}

fn is_random(id: &str) -> bool {
    uuid::Uuid::parse_str(id).is_ok_and(|id| id.get_version_num() == 4)
}
