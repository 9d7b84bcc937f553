//! Reads partition counts and changelog metadata from the cluster. Every request has a timeout.

mod compaction_lag;
mod departed;
pub(super) mod dropped_records;
pub(super) mod inputs;
pub(super) mod internal_topics;
mod time_limits;
pub(super) mod topic_creation;
pub(super) mod topic_limits;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use streams_state::{ChangelogFacts, Cleanup};

use super::conditions::Conditions;
use super::sync::lock;
use crate::TopicPartition;
use crate::error::{ProcessResult, is_unknown_topic};
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec, TopicOperation};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::membership::grant_text;
use crate::runtime::{CallFailure, FailureClass, StartAt};
use crate::topics::Topics;
use crate::topology::{Topology, TopologyPlan, versioned_changelogs};
use dropped_records::DroppedRecordsTopic;
use internal_topics::check_settings;
use streams_core_client::at_time::offsets_at;
use streams_core_client::deadline::Deadline;
use topic_creation::TopicCreation;
use topic_limits::LimitCache;

/// The timeout of each request, in milliseconds.
pub(super) const REQUEST_TIMEOUT_MS: u64 = 10_000;

/// The pause before a broker is asked again for a new topic.
const METADATA_PAUSE: Duration = Duration::from_millis(100);

/// A broker's default `delete.retention.ms`.
const DEFAULT_DELETE_RETENTION_MS: i64 = 86_400_000;

/// Converts a client error to the failure of a core step.
pub(super) fn failure_of(error: &ClientError) -> CallFailure {
    let class = match error.kind {
        kind if kind.is_transient() => FailureClass::Retriable,
        // A new topic takes time to propagate to all brokers.
        ClientErrorKind::UnknownTopic => FailureClass::Retriable,
        _ => FailureClass::Stop,
    };
    CallFailure {
        class,
        code: error.name.clone(),
        message: error.to_string(),
    }
}

/// Returns every topic that a topology reads or writes.
pub(super) fn topics_of(plan: &TopologyPlan) -> Vec<&str> {
    let mut names: Vec<&str> = Vec::new();
    for sub in &plan.subtopologies {
        names.extend(sub.source_topics.keys().chain(&sub.sink_topics).map(|name| &**name));
        names.extend(sub.changelogs.iter().map(|changelog| &*changelog.topic.name));
    }
    names.extend(plan.global.iter().map(|global| &*global.topic));
    names.sort_unstable();
    names.dedup();
    names
}

/// A stream thread's source of cluster metadata.
pub(super) struct Cluster {
    admin: AdminClient,
    policies: BTreeMap<String, (Cleanup, i64)>,
    limits: Arc<LimitCache>,
    /// The wait for internal topics, while the group reports that some are missing.
    creation: Mutex<Option<TopicCreation>>,
    /// The internal topics whose timestamp limits this client may not lift.
    keeps_time_limits: Mutex<BTreeSet<String>>,
    /// The changelogs whose compaction lag this client may not raise.
    keeps_compaction_lag: Mutex<BTreeSet<String>>,
    dropped_records: Option<DroppedRecordsTopic>,
}

impl Cluster {
    pub(super) fn new(admin: AdminClient, conditions: &Arc<Conditions>) -> Self {
        Cluster {
            limits: Arc::new(LimitCache::new(admin.clone(), Arc::clone(conditions))),
            admin,
            policies: BTreeMap::new(),
            creation: Mutex::default(),
            keeps_time_limits: Mutex::default(),
            keeps_compaction_lag: Mutex::default(),
            dropped_records: None,
        }
    }

    /// Sets the topic that [`prepare_dropped_records`](Self::prepare_dropped_records) creates.
    pub(super) fn with_dropped_records(mut self, topic: Option<DroppedRecordsTopic>) -> Self {
        self.dropped_records = topic;
        self
    }

    /// Creates the topic of dropped records if the application needs it. The inner error is a failed request.
    pub(super) fn prepare_dropped_records(&self, timeout_ms: u64) -> ProcessResult<Result<(), ClientError>> {
        match &self.dropped_records {
            Some(topic) => topic.prepare(&self.admin, &self.limits, timeout_ms),
            None => Ok(Ok(())),
        }
    }

    /// Returns the name of the topic of dropped records, unless a dead-letter topic replaces it.
    pub(super) fn dropped_records_topic(&self) -> Option<&str> {
        self.dropped_records.as_ref()?.own_name()
    }

    /// Creates the topic of dropped records again if a write to `topic` failed because it was deleted. Returns whether the
    /// write is worth repeating.
    pub(super) fn replaces_deleted(&self, topic: &str, code: &str) -> ProcessResult<bool> {
        if self.dropped_records_topic() != Some(topic) || !is_unknown_topic(code) {
            return Ok(false);
        }
        if let Err(error) = self.prepare_dropped_records(REQUEST_TIMEOUT_MS)? {
            tracing::debug!(%error, "failed to create the topic of dropped records; will retry");
        }
        Ok(true)
    }

    pub(super) fn admin(&self) -> &AdminClient {
        &self.admin
    }

    pub(super) fn conditions(&self) -> &Arc<Conditions> {
        &self.limits.conditions
    }

    pub(super) fn limits(&self) -> &Arc<LimitCache> {
        &self.limits
    }

    /// Notes that the group waits for internal topics. `detail` is the text of its status.
    pub(super) fn expect_internal_topics(&self, detail: &str, now_ms: i64) {
        let by_leader = detail.starts_with(internal_topics::CREATION_FAILED);
        lock(&self.creation).get_or_insert_with(|| TopicCreation::new(by_leader, now_ms));
    }

    /// Fails if the group waits for an internal topic that the brokers will not create.
    pub(super) fn check_topic_creation(&self, plan: &TopologyPlan, now_ms: i64, task_timeout_ms: i64) -> ProcessResult {
        let mut creation = lock(&self.creation);
        if let Some(waiting) = &mut *creation
            && !waiting.check(&self.admin, plan, now_ms, task_timeout_ms)?
        {
            *creation = None;
        }
        Ok(())
    }

    /// Returns [`topics`](Self::topics) after preparing the application's own topics for writes. The outer error is an
    /// unsafe setting or a topic that cannot be created; the inner one is a failed request.
    pub(super) fn checked_topics(
        &self,
        topology: &Topology,
        plan: &TopologyPlan,
    ) -> ProcessResult<Result<Topics, ClientError>> {
        let topics = match self.topics(plan) {
            Ok(topics) => topics,
            failed => return Ok(failed),
        };
        if let Some(topic) = &self.dropped_records {
            topic.fit_to(plan);
        }
        if let Err(error) = self.prepare_dropped_records(REQUEST_TIMEOUT_MS)? {
            return Ok(Err(error));
        }
        Ok(check_settings(&self.admin, &self.limits, plan)?.and_then(|described| {
            self.raise_compaction_lags(&described, &versioned_changelogs(topology, plan))?;
            self.lift_time_limits(described, topology.time.max_time_ahead_ms)?;
            Ok(topics)
        }))
    }

    /// Like [`checked_topics`](Self::checked_topics), for a caller that asks only once. A topic that the check has just created
    /// can still be unknown to a broker, so the check is repeated for the time of one request.
    #[allow(clippy::disallowed_methods, reason = "brokers do not announce new metadata")]
    pub(super) fn wait_for_checked_topics(
        &self,
        topology: &Topology,
        plan: &TopologyPlan,
    ) -> ProcessResult<Result<Topics, ClientError>> {
        let deadline = Deadline::after_ms(REQUEST_TIMEOUT_MS);
        loop {
            match self.checked_topics(topology, plan)? {
                Err(error) if error.kind == ClientErrorKind::UnknownTopic && !deadline.has_passed() => {
                    std::thread::sleep(METADATA_PAUSE);
                }
                result => return Ok(result),
            }
        }
    }

    /// Returns the partition counts of the plan's existing topics.
    pub(super) fn topics(&self, plan: &TopologyPlan) -> Result<Topics, ClientError> {
        let mut topics = Topics::new(&plan.application_id);
        let is_written = |name: &str| {
            plan.subtopologies
                .iter()
                .flat_map(|sub| &sub.sink_topics)
                .any(|sink| **sink == *name)
        };
        for (name, described) in self.admin.describe_topics(&topics_of(plan), REQUEST_TIMEOUT_MS)? {
            match described {
                Ok(description) => topics.set_partitions(&name, description.partitions),
                Err(error) if error.kind == ClientErrorKind::UnknownTopic => {}
                Err(error) if is_written(&name) => return Err(error.of_output()),
                Err(error) => return Err(error),
            }
        }
        Ok(topics)
    }

    /// Returns the partition counts of those topics that exist and are described within `timeout_ms`.
    pub(super) fn partitions_of(&self, topics: &[&str], timeout_ms: u64) -> BTreeMap<String, i32> {
        let described = self.admin.describe_topics(topics, timeout_ms).unwrap_or_else(|error| {
            tracing::debug!(%error, "failed to fetch the partition counts");
            Vec::new()
        });
        let known = described
            .into_iter()
            .filter_map(|(name, topic)| Some((name, topic.ok()?.partitions)));
        known.collect()
    }

    /// Returns a message that lists the topics on which this client lacks a permission, with the command to grant it.
    /// Empty if there are none or the cluster does not report it.
    pub(super) fn lacking(&self, operation: TopicOperation, topics: &[&str]) -> String {
        let forbidden = self.admin.forbidden(operation, topics, REQUEST_TIMEOUT_MS);
        let forbidden = forbidden.unwrap_or_else(|error| {
            tracing::debug!(%error, "failed to determine which topics lack the permission");
            Vec::new()
        });
        let name = format!("{operation:?}");
        let each = forbidden.iter().map(|topic| {
            let permission = format!("{name} on topic {topic}");
            grant_text(&permission, &[&name], &format!("--topic {topic}"))
        });
        each.collect()
    }

    /// Returns the changelogs' start offsets, uncommitted end offsets, topic ids and cleanup policies.
    pub(super) fn changelogs(
        &mut self,
        partitions: &[TopicPartition],
    ) -> Result<Vec<(TopicPartition, ChangelogFacts)>, ClientError> {
        let mut names: Vec<&str> = partitions.iter().map(|partition| &*partition.topic).collect();
        names.sort_unstable();
        names.dedup();
        let unknown: Vec<&str> = names
            .iter()
            .copied()
            .filter(|name| !self.policies.contains_key(*name))
            .collect();
        // Send the requests concurrently, so that startup waits only for the slowest.
        let asked = &*self;
        let list = |which| asked.offsets(partitions, which, Isolation::ReadUncommitted);
        let (starts, ends, topics, policies) = std::thread::scope(|scope| {
            let starts = scope.spawn(|| list(OffsetSpec::Earliest));
            let topics = scope.spawn(|| asked.admin.describe_topics(&names, REQUEST_TIMEOUT_MS));
            let policies: Vec<_> = unknown
                .iter()
                .map(|name| scope.spawn(|| asked.policy(name).map(|policy| ((*name).to_owned(), policy))))
                .collect();
            let ends = list(OffsetSpec::Latest);
            (
                starts.join(),
                ends,
                topics.join(),
                policies.into_iter().map(|asked| asked.join()).collect::<Vec<_>>(),
            )
        });
        let (starts, ends) = (propagate_panic(starts)?, ends?);
        let mut ids = BTreeMap::new();
        for (name, described) in propagate_panic(topics)? {
            ids.insert(name, described?.topic_id);
        }
        for policy in policies {
            let (name, policy) = propagate_panic(policy)?;
            self.policies.insert(name, policy);
        }
        let mut facts = Vec::new();
        for partition in partitions {
            let (cleanup, delete_retention_ms) = match self.policies.get(&*partition.topic) {
                Some(policy) => *policy,
                None => self.policy(&partition.topic)?,
            };
            let fact = ChangelogFacts {
                // Brokers without topic ids report zero.
                topic_id: ids.get(&*partition.topic).copied().filter(|id| *id != [0; 16]),
                log_start: starts.get(partition).copied().unwrap_or(0),
                high_watermark: ends.get(partition).copied().unwrap_or(0),
                cleanup,
                delete_retention_ms,
                source_topic_committed: None,
                store: streams_state::StoreKind::KeyValue,
            };
            facts.push((partition.clone(), fact));
        }
        Ok(facts)
    }

    pub(super) fn offsets(
        &self,
        partitions: &[TopicPartition],
        which: OffsetSpec,
        isolation: Isolation,
    ) -> Result<BTreeMap<TopicPartition, i64>, ClientError> {
        let listed = self
            .admin
            .list_offsets(partitions, which, isolation, REQUEST_TIMEOUT_MS)?;
        Ok(listed
            .into_iter()
            .map(|(partition, listed)| (partition, listed.offset))
            .collect())
    }

    /// Resolves these start positions to offsets, under `read_committed`.
    pub(super) fn starts(
        &self,
        places: Vec<(TopicPartition, StartAt)>,
    ) -> Result<Vec<(TopicPartition, i64)>, ClientError> {
        let mut by_place = BTreeMap::<StartAt, Vec<TopicPartition>>::new();
        for (partition, place) in places {
            by_place.entry(place).or_default().push(partition);
        }
        let mut starts = Vec::new();
        for (place, partitions) in by_place {
            let list = |which| self.offsets(&partitions, which, Isolation::ReadCommitted);
            match place {
                StartAt::Beginning => starts.extend(list(OffsetSpec::Earliest)?),
                StartAt::End => starts.extend(list(OffsetSpec::Latest)?),
                StartAt::Time(time_ms) => starts.extend(offsets_at(time_ms, list(OffsetSpec::Latest)?, list)?),
            }
        }
        Ok(starts)
    }

    fn policy(&self, topic: &str) -> Result<(Cleanup, i64), ClientError> {
        let configs = self.admin.describe_configs(topic, REQUEST_TIMEOUT_MS)?;
        let value = |key: &str| configs.get(key).and_then(|config| config.value.as_deref());
        let policy = value("cleanup.policy").unwrap_or("delete");
        let cleanup = match (policy.contains("compact"), policy.contains("delete")) {
            (true, true) => Cleanup::CompactDelete,
            (true, false) => Cleanup::Compact,
            _ => Cleanup::Delete,
        };
        let retention = value("delete.retention.ms")
            .and_then(|text| text.parse().ok())
            .unwrap_or(DEFAULT_DELETE_RETENTION_MS);
        Ok((cleanup, retention))
    }
}

/// Returns the result of a concurrent request, propagating its panic to this thread.
fn propagate_panic<T>(asked: std::thread::Result<Result<T, ClientError>>) -> Result<T, ClientError> {
    asked.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

/// Creates an admin client. The error states the client's purpose.
pub(crate) fn admin(config: crate::kafka::properties::ClientProperties) -> ProcessResult<AdminClient> {
    AdminClient::new(config).map_err(|error| {
        Box::new(crate::Error::Kafka {
            what: "creating an admin client".to_owned(),
            code: error.name.clone(),
            message: error.to_string(),
        })
    })
}
