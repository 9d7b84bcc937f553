//! Checks the settings of an application's internal topics, and creates them where the coordinator does not. Under the
//! classic protocol, the group leader creates them.
//!
//! Names, partition counts and configs come from the plan and match Java's. Java counterpart: `InternalTopicManager`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, Mutex};

use super::REQUEST_TIMEOUT_MS;
use super::departed::Departed;
use super::inputs::{InputTopics, NO_MATCH};
use super::topic_limits::{Described, LimitCache};
use super::{compaction_lag, time_limits};
use crate::config;
use crate::config::{ClientIds, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, TopicDescription, TopicSpec, actual_setting};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::group::InternalTopicManager;
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::with_tokens;
use crate::membership::classic::{MatchedTopics, TaskLayout, TopicsReport};
use crate::membership::{ORDER_MARK, Status, StatusCode};
use crate::topology::{
    ResolvedTopics, TopologyError, TopologyPlan, requirements, resolve_existing, versioned_changelogs,
};
use streams_core_client::deadline::Deadline;

/// The pause between checks for newly created topics, in milliseconds.
const PAUSE_MS: u64 = 50;
/// The group's setting for standby tasks.
const GROUP_STANDBYS: &str = "streams.num.standby.replicas";
/// The start of the status that the leader of a classic group reports for topics that the brokers have rejected.
pub(crate) const CREATION_FAILED: &str = "The group leader failed to create internal topics";

/// The manager of one application's topics, shared by the stream threads of an instance.
pub(crate) struct InternalTopics {
    inputs: Arc<InputTopics>,
    config: StreamsConfig,
    ids: ClientIds,
    short_session_ms: Option<i32>,
    departed: Departed,
    /// Created when a member first becomes the leader.
    admin: Mutex<Option<AdminClient>>,
}

impl fmt::Debug for InternalTopics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let application_id = &self.config.application_id;
        f.debug_struct("InternalTopics")
            .field("application_id", application_id)
            .finish_non_exhaustive()
    }
}

/// A reason why tasks cannot be assigned.
enum Obstacle {
    /// A condition that an operator must fix, or that may have cleared by the next check.
    Status(StatusCode, String),
    /// The cluster is not responding.
    Silence(String),
}

impl From<ClientError> for Obstacle {
    fn from(error: ClientError) -> Self {
        Self::Silence(error.to_string())
    }
}

impl From<TopologyError> for Obstacle {
    fn from(error: TopologyError) -> Self {
        match error {
            TopologyError::MissingTopics { topics } => {
                let detail = format!("Source topics {} are missing.", topics.join(", "));
                Self::Status(StatusCode::MissingSourceTopics, detail)
            }
            error => Self::Status(StatusCode::IncorrectlyPartitionedTopics, format!("{error}.")),
        }
    }
}

impl InternalTopicManager for InternalTopics {
    fn look(&self, timeout_ms: u64) -> TopicsReport {
        match self.prepare(Deadline::after_ms(timeout_ms)) {
            Ok(layout) => TopicsReport::Ready(layout),
            Err(Obstacle::Status(code, detail)) => {
                // Each member reports that once.
                if !detail.starts_with(NO_MATCH) {
                    tracing::warn!(?code, detail, "the application's topics are missing or misconfigured");
                }
                TopicsReport::NotReady(vec![Status { code, detail }])
            }
            Err(Obstacle::Silence(cause)) => {
                tracing::warn!(cause, "failed to describe the application's topics");
                TopicsReport::Unknown(cause)
            }
        }
    }

    fn group_standbys(&self, timeout_ms: u64) -> Option<u32> {
        let admin = self.admin().ok()?;
        let configs = admin
            .describe_group_configs(&self.config.application_id, timeout_ms)
            .ok()?;
        configs.get(GROUP_STANDBYS)?.value.as_ref()?.parse().ok()
    }

    // The member cannot state the replicas in its topology, because a group rejects a topology that differs from its own.
    fn create_before_coordinator(&self, timeout_ms: u64) -> bool {
        if self.config.replication_factor != -1 {
            return true;
        }
        let outcome = self.prepare_if_under_replicated(Deadline::after_ms(timeout_ms));
        // A member of a streams group has no further use for this client.
        lock(&self.admin).take();
        // The coordinator reports every other obstacle.
        !matches!(
            outcome,
            Err(Obstacle::Silence(_) | Obstacle::Status(StatusCode::MissingSourceTopics, _))
        )
    }

    fn short_session_ms(&self) -> Option<i32> {
        self.short_session_ms
    }

    fn on_processes(&self, processes: BTreeSet<String>) {
        self.departed.abort_transactions(&self.config, &self.ids, processes);
    }

    fn matched_topics(&self) -> MatchedTopics {
        self.inputs.matched()
    }
}

impl InternalTopics {
    pub(crate) fn new(
        inputs: Arc<InputTopics>,
        config: &StreamsConfig,
        ids: &ClientIds,
        short_session_ms: Option<i32>,
    ) -> Self {
        Self {
            inputs,
            config: config.clone(),
            ids: ids.clone(),
            short_session_ms,
            departed: Departed::default(),
            admin: Mutex::default(),
        }
    }

    fn admin(&self) -> Result<AdminClient, ClientError> {
        let mut admin = lock(&self.admin);
        if let Some(admin) = &*admin {
            return Ok(admin.clone());
        }
        let properties = with_tokens(&self.config, self.config.admin_properties(&self.ids));
        Ok(admin.insert(AdminClient::new(properties)?).clone())
    }

    fn prepare_if_under_replicated(&self, deadline: Deadline) -> Result<(), Obstacle> {
        let (admin, inputs) = (self.admin()?, self.inputs.current());
        let internal = inputs.plan.internal_topics();
        let names = Vec::from_iter(internal.iter().map(|topic| &*topic.name));
        let known = describe(&admin, &names, deadline)?;
        if names.iter().all(|name| known.contains_key(*name)) || admin.has_safe_defaults(deadline.remaining_ms())? {
            return Ok(());
        }
        self.prepare(deadline).map(drop)
    }

    fn prepare(&self, deadline: Deadline) -> Result<TaskLayout, Obstacle> {
        let admin = self.admin()?;
        let inputs = self.inputs.refresh(&admin, deadline.remaining_ms().max(1));
        let inputs = inputs.map_err(|detail| Obstacle::Status(StatusCode::IncorrectlyPartitionedTopics, detail))??;
        if let Some(detail) = inputs.unmatched() {
            return Err(Obstacle::Status(StatusCode::MissingSourceTopics, detail));
        }
        let (topology, plan) = (&inputs.topology, &inputs.plan);
        let mut known = describe_own(&admin, plan, deadline)?;
        let count = |topic: &str| known.get(topic).map(|topic| topic.partitions);
        let resolved = resolve_existing(topology, plan, count)?;
        let mut missing = specs_of_missing(plan, &resolved, &known);
        if !missing.is_empty() {
            let lifted = time_limits::of_brokers(&admin, plan, topology.time.max_time_ahead_ms, deadline);
            let given = config::topic_configs(&self.config)
                .get(ORDER_MARK.0)
                .filter(|value| !value.is_empty());
            let versioned = versioned_changelogs(topology, plan);
            for spec in &mut missing {
                // Only the coordinator of a streams group needs the mark.
                if plan.reads_repartition(&spec.name) {
                    spec.configs.retain(|(key, _)| key != ORDER_MARK.0);
                    spec.configs
                        .extend(given.map(|value| (ORDER_MARK.0.to_owned(), value.clone())));
                }
                let declared = BTreeMap::from_iter(spec.configs.drain(..));
                spec.configs = Vec::from_iter(BTreeMap::from_iter(lifted.iter().cloned().chain(declared)));
                if versioned.contains(&*spec.name) {
                    compaction_lag::raise_before_creation(&admin, spec, deadline);
                }
            }
            known.extend(Self::make(&admin, &resolved, &missing, deadline)?);
        }
        let topic = |name: &str| known.get(name).map(|topic| (topic.partitions, topic.topic_id));
        Ok(TaskLayout::new(plan, &resolved, topic))
    }

    /// Creates topics and waits until the cluster reports them. Another member may be creating them concurrently.
    fn make(
        admin: &AdminClient,
        resolved: &ResolvedTopics,
        specs: &[TopicSpec],
        deadline: Deadline,
    ) -> Result<Known, Obstacle> {
        let (mut denied, mut refused) = (Vec::new(), Vec::new());
        let results = match admin.create_topics(specs, deadline.remaining_ms()) {
            Err(error) if error.kind == ClientErrorKind::Invalid => vec![(String::new(), Err(error))],
            results => results?,
        };
        for (name, made) in results {
            match made {
                Ok(()) => tracing::info!(topic = name, "created an internal topic"),
                Err(error) => match error.kind {
                    ClientErrorKind::TopicExists => {}
                    ClientErrorKind::Denied(_) => denied.push(name),
                    kind if kind.is_transient() => return Err(error.into()),
                    _ => refused.push(error.to_string()),
                },
            }
        }
        if !denied.is_empty() {
            // The same message that a broker returns for a streams group.
            let detail = format!("Unauthorized to CREATE on topics {}.", denied.join(", "));
            return Err(Obstacle::Status(StatusCode::MissingInternalTopics, detail));
        }
        if !refused.is_empty() {
            let detail = format!("{CREATION_FAILED}: {}.", refused.join("; "));
            return Err(Obstacle::Status(StatusCode::MissingInternalTopics, detail));
        }
        let names: Vec<&str> = specs.iter().map(|spec| &*spec.name).collect();
        loop {
            let known = describe(admin, &names, deadline)?;
            resolved.check_existing(|topic| known.get(topic).map(|topic| topic.partitions))?;
            if names.iter().all(|name| known.contains_key(*name)) {
                return Ok(known);
            }
            if deadline.has_passed() {
                return Err(Obstacle::Silence(
                    "internal topics were created but are not in the metadata yet".to_owned(),
                ));
            }
            std::thread::park_timeout(std::time::Duration::from_millis(PAUSE_MS));
        }
    }
}

/// Describes the topics that the application reads or owns.
fn describe_own(admin: &AdminClient, plan: &TopologyPlan, deadline: Deadline) -> Result<Known, ClientError> {
    let sources = plan.subtopologies.iter().flat_map(|sub| sub.source_topics.keys());
    let global = plan.global.iter().map(|global| &global.topic);
    let internal = plan.internal_topics().into_iter().map(|topic| &topic.name);
    let mut names: Vec<&str> = sources.chain(global).chain(internal).map(|name| &**name).collect();
    names.sort_unstable();
    names.dedup();
    describe(admin, &names, deadline)
}

fn specs_of_missing(plan: &TopologyPlan, resolved: &ResolvedTopics, known: &Known) -> Vec<TopicSpec> {
    let planned = plan.internal_topics();
    let mut specs: Vec<TopicSpec> = Vec::new();
    for (name, partitions) in resolved.internal().filter(|(name, _)| !known.contains_key(&***name)) {
        let topic = planned.iter().find(|topic| topic.name == *name);
        // Two stores may share a changelog.
        if let Some(topic) = topic.filter(|_| specs.iter().all(|spec| *spec.name != **name)) {
            specs.push(TopicSpec {
                name: name.to_string(),
                partitions,
                replication_factor: topic.replication_factor.into(),
                configs: topic.configs.clone().into_iter().collect(),
            });
        }
    }
    specs
}

/// Returns the internal topics that do not exist; `None` if that cannot be determined now. `by_leader` is set if the leader
/// of a classic group creates them.
pub(crate) fn missing_topics(
    admin: &AdminClient,
    plan: &TopologyPlan,
    by_leader: bool,
    deadline: Deadline,
) -> Option<Vec<TopicSpec>> {
    let known = describe_own(admin, plan, deadline).ok()?;
    let resolved = plan.resolve(|topic| known.get(topic).map(|topic| topic.partitions));
    let mut specs = specs_of_missing(plan, &resolved.ok()?, &known);
    for configs in specs.iter_mut().map(|spec| &mut spec.configs) {
        configs.retain(|(key, value)| key != ORDER_MARK.0 || !(by_leader || value.is_empty()));
    }
    Some(specs)
}

/// Checks and returns the settings of all internal topics. An unsafe one that a topic only inherits is corrected. The outer error
/// lists the others; the inner one is a request to repeat.
///
/// A topic whose settings may not be read passes with an alert, because an application without changelogs runs without
/// DescribeConfigs. Delivery reports still reveal whether such a topic replaces timestamps.
pub(super) fn check_settings(
    admin: &AdminClient,
    limits: &LimitCache,
    plan: &TopologyPlan,
) -> ProcessResult<Result<Described, ClientError>> {
    let internal = plan.internal_topics().into_iter();
    let internal: BTreeMap<&str, _> = internal.map(|topic| (&*topic.name, topic)).collect();
    let names: Vec<&str> = internal.keys().copied().collect();
    let described = limits.describe(&names, REQUEST_TIMEOUT_MS);
    let mut problems = Vec::new();
    let described = described.unwrap_or_else(|error| {
        let failed = |name: &&str| ((*name).to_owned(), Err(error.clone()));
        names.iter().map(failed).collect()
    });
    for (name, configs) in &described {
        let configs = match configs {
            Ok(configs) => configs,
            Err(error) if error.kind.is_transient() || error.kind == ClientErrorKind::UnknownTopic => {
                return Ok(Err(error.clone()));
            }
            Err(error) => {
                limits
                    .conditions
                    .safeguard_fails(Safeguard::InternalTopicSettings, name, error);
                continue;
            }
        };
        limits
            .conditions
            .safeguard_works(Safeguard::InternalTopicSettings, name);
        let Some(topic) = internal.get(&**name) else { continue };
        let found = requirements::unsafe_settings(topic, plan.reads_repartition(name), |setting| {
            actual_setting(configs, setting)
        });
        if found.is_empty() {
            continue;
        }
        if found.iter().all(|setting| setting.is_inherited) {
            let corrections = Vec::from_iter(found.iter().map(requirements::UnsafeSetting::correction));
            match admin.set_configs(name, &corrections, REQUEST_TIMEOUT_MS) {
                Ok(()) => {
                    tracing::info!(topic = name, ?corrections, "overrode an unsafe default of the brokers");
                    continue;
                }
                Err(error) if error.kind.is_transient() || error.kind == ClientErrorKind::UnknownTopic => {
                    return Ok(Err(error));
                }
                Err(error) => {
                    tracing::warn!(topic = name, %error, "failed to override an unsafe default of the brokers")
                }
            }
        }
        problems.push(requirements::describe(name, &found));
    }
    if problems.is_empty() {
        return Ok(Ok(described));
    }
    let message = problems.join("; ");
    Err(Box::new(Error::Topics { message }))
}

/// Topics by name.
type Known = BTreeMap<String, TopicDescription>;

/// Describes the topics that exist. A topic that this client may not describe counts as missing.
fn describe(admin: &AdminClient, names: &[&str], deadline: Deadline) -> Result<Known, ClientError> {
    let mut known = Known::new();
    for (name, described) in admin.describe_topics(names, deadline.remaining_ms().max(1))? {
        match described {
            Ok(described) => drop(known.insert(name, described)),
            Err(error) => match error.kind {
                ClientErrorKind::UnknownTopic => {}
                ClientErrorKind::Denied(_) => tracing::warn!(
                    topic = name, %error,
                    "not authorized to describe a topic"
                ),
                _ => return Err(error),
            },
        }
    }
    Ok(known)
}
