//! Creates the topic in which an application keeps its dropped records, fits it to the inputs, and notices its deletion.

use std::collections::BTreeMap;
use std::sync::Mutex;

use super::topic_limits::LimitCache;
use super::topics_of;
use crate::config;
use crate::config::StreamsConfig;
use crate::dead_letters::dropped_records_topic;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, TopicConfig, TopicOperation, TopicSpec, actual_setting};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::shell::sync::lock;
use crate::membership::grant_text;
use crate::processor::ErrorHandlers;
use crate::topics::alter_command;
use crate::topology::TopologyPlan;

const RETENTION: &str = "retention.ms";
const RETENTION_BYTES: &str = "retention.bytes";
const SIZE_SETTING: &str = "max.message.bytes";
/// The records are kept for 90 days from their drop, whatever their event time is.
const RETENTION_MS: i64 = 90 * 86_400_000;
/// Room for the headers that a dropped record gains.
const HEADER_BYTES: i64 = 64 * 1024;

/// The topic `<application.id>-dropped-records`, or the dead-letter topic that replaces it.
pub(crate) struct DroppedRecordsTopic {
    spec: TopicSpec,
    owner: Owner,
    /// The application's other topics. A record of any of them must fit.
    other_topics: Mutex<Vec<String>>,
    /// The topic's id at the last check.
    known_id: Mutex<Option<[u8; 16]>>,
    /// The last change of settings that the brokers have denied, so that it is reported once.
    denied: Mutex<Vec<(String, String)>>,
}

#[derive(Clone, Copy, PartialEq)]
enum Owner {
    Application,
    /// A dead-letter topic is not created here, and keeps every setting that it was given.
    User,
}

impl DroppedRecordsTopic {
    pub(crate) fn of(config: &StreamsConfig, handlers: &ErrorHandlers) -> Option<Self> {
        let name = handlers.dead_letter_topic.as_deref()?.to_owned();
        let is_own = name == dropped_records_topic(&config.application_id);
        let mut configs = config::topic_configs(config).clone();
        // An empty value leaves the setting to the brokers.
        configs.retain(|_, value| !value.is_empty());
        configs.insert("cleanup.policy".to_owned(), "delete".to_owned());
        configs.insert(RETENTION.to_owned(), RETENTION_MS.to_string());
        configs.insert(RETENTION_BYTES.to_owned(), "-1".to_owned());
        Some(DroppedRecordsTopic {
            other_topics: Mutex::default(),
            spec: TopicSpec {
                name,
                partitions: 1,
                replication_factor: config.replication_factor,
                configs: configs.into_iter().collect(),
            },
            owner: if is_own { Owner::Application } else { Owner::User },
            known_id: Mutex::default(),
            denied: Mutex::default(),
        })
    }

    /// Sets the topics whose records must fit. They change when a pattern matches new ones.
    pub(crate) fn fit_to(&self, plan: &TopologyPlan) {
        let others = topics_of(plan).into_iter().filter(|topic| *topic != self.spec.name);
        *lock(&self.other_topics) = others.map(str::to_owned).collect();
    }

    /// Returns the topic's name, if the application creates it.
    pub(crate) fn own_name(&self) -> Option<&str> {
        (self.owner == Owner::Application).then_some(&self.spec.name)
    }

    /// Creates the topic if it is missing, and raises its limits. The outer error needs an operator; the inner one is a request
    /// to repeat.
    pub(crate) fn prepare(
        &self,
        admin: &AdminClient,
        limits: &LimitCache,
        timeout_ms: u64,
    ) -> ProcessResult<Result<(), ClientError>> {
        let name = &self.spec.name;
        if self.owner == Owner::User {
            return Ok(self.raise_limits(admin, limits, timeout_ms));
        }
        let found = self.find_or_create(admin, timeout_ms);
        let problem = match found.and_then(|()| self.raise_limits(admin, limits, timeout_ms)) {
            Ok(()) => match admin.forbidden(TopicOperation::Write, &[name], timeout_ms) {
                Ok(forbidden) if !forbidden.is_empty() => format!("this client may not write it{}", self.grant()),
                // The first write reports what the brokers do not.
                _ => return Ok(Ok(())),
            },
            Err(error) if error.kind.is_transient() || error.kind == ClientErrorKind::UnknownTopic => {
                return Ok(Err(error));
            }
            Err(error) if matches!(error.kind, ClientErrorKind::Denied(_)) => {
                format!("{}{}", error.message, self.grant())
            }
            Err(error) => format!(
                "{error}; adjust replication.factor or the `topic.` settings, create the topic manually, or set \
                 errors.dead.letter.queue.topic.name to an existing one"
            ),
        };
        let message = format!("cannot use {name}, the topic for dropped records: {problem}");
        Err(Box::new(Error::Topics { message }))
    }

    fn grant(&self) -> String {
        let name = &self.spec.name;
        let operations = ["Create", "DescribeConfigs", "Read", "Write"];
        let permission = format!("{} on topic {name}", operations.join(", "));
        grant_text(&permission, &operations, &format!("--topic {name}"))
    }

    fn find_or_create(&self, admin: &AdminClient, timeout_ms: u64) -> Result<(), ClientError> {
        let id = match self.find(admin, timeout_ms) {
            Err(error) if error.kind == ClientErrorKind::UnknownTopic => {
                self.create(admin, timeout_ms)?;
                self.find(admin, timeout_ms)?
            }
            found => found?,
        };
        let previous = std::mem::replace(&mut *lock(&self.known_id), id);
        if previous.is_some() && previous != id {
            tracing::error!(
                topic = self.spec.name,
                "the topic of dropped records was deleted and created again; the records that it had are lost"
            );
        }
        Ok(())
    }

    fn find(&self, admin: &AdminClient, timeout_ms: u64) -> Result<Option<[u8; 16]>, ClientError> {
        match admin.describe_topics(&[&self.spec.name], timeout_ms)?.pop() {
            Some((_, described)) => Ok(Some(described?.topic_id)),
            None => Ok(None),
        }
    }

    fn create(&self, admin: &AdminClient, timeout_ms: u64) -> Result<(), ClientError> {
        let mut spec = self.spec.clone();
        // The size is set here too, because raising it takes another permission.
        if let Some(bytes) = self.needed_bytes(admin, timeout_ms)? {
            let given = spec.configs.iter().find(|(key, _)| key == SIZE_SETTING);
            let bytes = given.and_then(|(_, value)| value.parse().ok()).unwrap_or(0).max(bytes);
            spec.configs.retain(|(key, _)| key != SIZE_SETTING);
            spec.configs.push((SIZE_SETTING.to_owned(), bytes.to_string()));
        }
        for (topic, created) in admin.create_topics(&[spec], timeout_ms)? {
            match created {
                Ok(()) => tracing::info!(topic, "created the topic of dropped records"),
                Err(error) if error.kind == ClientErrorKind::TopicExists => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Returns the size of the largest dropped record, or `None` if no topic's limit can be read.
    fn needed_bytes(&self, admin: &AdminClient, timeout_ms: u64) -> Result<Option<i64>, ClientError> {
        let topics = lock(&self.other_topics).clone();
        let topics = Vec::from_iter(topics.iter().map(String::as_str));
        let mut largest = None;
        for (_, configs) in admin.describe_configs_of(&topics, timeout_ms)? {
            let Ok(configs) = configs else { continue };
            largest = largest.max(number(&configs, SIZE_SETTING).map(|limit| limit.value));
        }
        Ok(largest.map(|bytes| (bytes + HEADER_BYTES).min(i32::MAX.into())))
    }

    /// Raises the limits that would reject or delete records. A change that the brokers deny is reported with its command.
    fn raise_limits(&self, admin: &AdminClient, limits: &LimitCache, timeout_ms: u64) -> Result<(), ClientError> {
        let topic = &self.spec.name;
        // A write reports a missing topic, and the cache of limits a missing permission.
        let Some((_, Ok(configs))) = admin.describe_configs_of(&[topic], timeout_ms)?.pop() else {
            return Ok(());
        };
        let raised = self.raised(&configs, self.needed_bytes(admin, timeout_ms)?);
        let mut denied = lock(&self.denied);
        if raised.is_empty() {
            limits.conditions.safeguard_works(Safeguard::DroppedRecordLimits, topic);
        }
        if raised.is_empty() || raised == *denied {
            return Ok(());
        }
        match admin.set_configs(topic, &raised, timeout_ms) {
            Ok(()) => {
                tracing::info!(topic, settings = ?raised, "raised the limits of the topic of dropped records");
                limits.refresh(&[topic], timeout_ms);
            }
            Err(error) if error.kind.is_transient() || error.kind == ClientErrorKind::UnknownTopic => {
                return Err(error);
            }
            Err(error) => {
                let settings = Vec::from_iter(raised.iter().map(|(key, value)| (&**key, &**value)));
                let cause = format!("{error}; run {}", alter_command(topic, &settings));
                limits
                    .conditions
                    .safeguard_fails(Safeguard::DroppedRecordLimits, topic, cause);
                *denied = raised;
            }
        }
        Ok(())
    }

    /// Returns the settings to change.
    fn raised(&self, configs: &BTreeMap<String, TopicConfig>, needed_bytes: Option<i64>) -> Vec<(String, String)> {
        let is_own = self.owner == Owner::Application;
        let changeable = |key| number(configs, key).filter(|limit| is_own || limit.is_inherited);
        let mut raised = Vec::new();
        if let (Some(limit), Some(needed)) = (changeable(SIZE_SETTING), needed_bytes)
            && limit.value < needed
        {
            raised.push((SIZE_SETTING.to_owned(), needed.to_string()));
        }
        if changeable(RETENTION_BYTES).is_some_and(|limit| limit.value >= 0) {
            raised.push((RETENTION_BYTES.to_owned(), "-1".to_owned()));
        }
        // Brokers that create a deleted topic for a write give it their default.
        if let Some(limit) = number(configs, RETENTION)
            && is_own
            && limit.is_inherited
            && (0..RETENTION_MS).contains(&limit.value)
        {
            raised.push((RETENTION.to_owned(), RETENTION_MS.to_string()));
        }
        raised
    }
}

/// A numeric setting of a topic.
struct Limit {
    value: i64,
    /// Whether it is the brokers' default.
    is_inherited: bool,
}

fn number(configs: &BTreeMap<String, TopicConfig>, key: &str) -> Option<Limit> {
    let setting = actual_setting(configs, key)?;
    Some(Limit {
        value: setting.value.parse().ok()?,
        is_inherited: setting.inherited,
    })
}
