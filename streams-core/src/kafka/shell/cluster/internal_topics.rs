//! Checks the settings of an application's internal topics, and creates them where the coordinator does not. Under the
//! classic protocol, the group leader creates them.
//!
//! Names, partition counts and configs come from the plan and match Java's. Java counterpart: `InternalTopicManager`.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex};

use super::QUESTION_MS;
use super::topic_limits::LimitCache;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, TopicDescription, TopicSpec};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::group::InternalTopicManager;
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::sync::lock;
use crate::membership::classic::{TaskLayout, TopicsReport};
use crate::membership::{Status, StatusCode};
use crate::topics::requirements::{self, Actual};
use crate::topology::{ResolvedTopics, TopologyError, TopologyPlan};
use streams_core_client::deadline::Deadline;

/// The pause between checks for newly created topics, in milliseconds.
const PAUSE_MS: u64 = 50;
/// The group's setting for standby tasks.
const GROUP_STANDBYS: &str = "streams.num.standby.replicas";

/// The manager of one application's topics, shared by the stream threads of an instance.
pub(crate) struct InternalTopics {
    plan: Arc<TopologyPlan>,
    properties: ClientProperties,
    /// Created when a member first becomes the leader.
    admin: Mutex<Option<AdminClient>>,
}

impl fmt::Debug for InternalTopics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let application_id = &self.plan.application_id;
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
                tracing::warn!(?code, detail, "the application's topics are missing or misconfigured");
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
            .describe_group_configs(&self.plan.application_id, timeout_ms)
            .ok()?;
        configs.get(GROUP_STANDBYS)?.value.as_ref()?.parse().ok()
    }
}

impl InternalTopics {
    pub(crate) fn new(plan: Arc<TopologyPlan>, properties: ClientProperties) -> Self {
        Self {
            plan,
            properties,
            admin: Mutex::default(),
        }
    }

    fn admin(&self) -> Result<AdminClient, ClientError> {
        let mut admin = lock(&self.admin);
        if let Some(admin) = &*admin {
            return Ok(admin.clone());
        }
        Ok(admin.insert(AdminClient::new(self.properties.clone())?).clone())
    }

    fn prepare(&self, deadline: Deadline) -> Result<TaskLayout, Obstacle> {
        let admin = self.admin()?;
        let plan = &self.plan;
        let (mut known, resolved) = resolve(&admin, plan, deadline)?;
        let missing = specs_of_missing(plan, &resolved, &known);
        if !missing.is_empty() {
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
            let detail = format!("Failed to create internal topics: {}.", refused.join("; "));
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

/// Describes the topics that the application reads or owns, and derives the partition counts of the internal ones.
fn resolve(admin: &AdminClient, plan: &TopologyPlan, deadline: Deadline) -> Result<(Known, ResolvedTopics), Obstacle> {
    let sources = plan.subtopologies.iter().flat_map(|sub| sub.source_topics.keys());
    let global = plan.global.iter().map(|global| &global.topic);
    let internal = plan.internal_topics().into_iter().map(|topic| &topic.name);
    let mut names: Vec<&str> = sources.chain(global).chain(internal).map(|name| &**name).collect();
    names.sort_unstable();
    names.dedup();
    let known = describe(admin, &names, deadline)?;
    let count = |topic: &str| known.get(topic).map(|topic| topic.partitions);
    let resolved = plan.resolve(count)?;
    resolved.check_existing(count)?;
    Ok((known, resolved))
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

/// Returns the internal topics that do not exist; `None` if that cannot be determined now.
pub(crate) fn missing_topics(admin: &AdminClient, plan: &TopologyPlan, deadline: Deadline) -> Option<Vec<TopicSpec>> {
    let (known, resolved) = resolve(admin, plan, deadline).ok()?;
    Some(specs_of_missing(plan, &resolved, &known))
}

/// Checks the settings of all internal topics. The outer error lists the unsafe ones; the inner one is a request to
/// repeat.
///
/// A topic whose settings may not be read passes with a warning, because an application without changelogs runs without
/// DescribeConfigs. Delivery reports still reveal whether such a topic replaces timestamps.
pub(super) fn check_settings(limits: &LimitCache, plan: &TopologyPlan) -> ProcessResult<Result<(), ClientError>> {
    let internal = plan.internal_topics().into_iter();
    let internal: BTreeMap<&str, _> = internal.map(|topic| (&*topic.name, topic)).collect();
    let names: Vec<&str> = internal.keys().copied().collect();
    let described = limits.describe(&names, QUESTION_MS);
    let mut problems = Vec::new();
    for (name, configs) in described.unwrap_or_else(|error| vec![(String::new(), Err(error))]) {
        let configs = match configs {
            Ok(configs) => configs,
            Err(error) if error.kind.is_transient() || error.kind == ClientErrorKind::UnknownTopic => {
                return Ok(Err(error));
            }
            Err(error) => {
                tracing::warn!(
                    %error,
                    "failed to check the configs of an internal topic; wrong retention or compaction settings could \
                     lose records"
                );
                continue;
            }
        };
        let Some(topic) = internal.get(&*name) else { continue };
        let found = requirements::unsafe_settings(topic, plan.reads_repartition(&name), |setting| {
            let config = configs.get(setting)?;
            let (value, inherited) = (config.value.as_deref()?, config.is_default);
            Some(Actual { value, inherited })
        });
        if found.iter().any(|setting| setting.stops) {
            problems.push(requirements::describe(&name, &found));
        } else if !found.is_empty() {
            let problem = requirements::describe(&name, &found);
            tracing::warn!(problem, "an internal topic inherits an unsafe default from the brokers");
        }
    }
    if problems.is_empty() {
        return Ok(Ok(()));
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
