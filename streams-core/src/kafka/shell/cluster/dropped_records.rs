//! Creates the topic in which an application keeps its dropped records, and notices its deletion.

use std::sync::Mutex;

use crate::config;
use crate::config::StreamsConfig;
use crate::dead_letters::dropped_records_topic;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, TopicOperation, TopicSpec, actual_setting};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::shell::sync::lock;
use crate::membership::grant_text;
use crate::processor::ErrorHandlers;
use crate::topics::alter_command;

/// The records are kept for 90 days from their drop, whatever their event time is.
const SETTINGS: [(&str, &str); 2] = [("cleanup.policy", "delete"), ("retention.ms", "7776000000")];

/// The topic `<application.id>-dropped-records`.
pub(crate) struct DroppedRecordsTopic {
    spec: TopicSpec,
    /// The topic's id at the last check.
    known_id: Mutex<Option<[u8; 16]>>,
}

impl DroppedRecordsTopic {
    /// Returns `None` if the application has a dead-letter topic instead.
    pub(crate) fn of(config: &StreamsConfig, handlers: &ErrorHandlers) -> Option<Self> {
        let name = dropped_records_topic(&config.application_id);
        if handlers.dead_letter_topic.as_deref() != Some(&name) {
            return None;
        }
        let mut configs = config::topic_configs(config).clone();
        // An empty value leaves the setting to the brokers.
        configs.retain(|_, value| !value.is_empty());
        for (key, value) in SETTINGS {
            configs.insert(key.to_owned(), value.to_owned());
        }
        let spec = TopicSpec {
            name,
            partitions: 1,
            replication_factor: config.replication_factor,
            configs: configs.into_iter().collect(),
        };
        Some(DroppedRecordsTopic {
            spec,
            known_id: Mutex::default(),
        })
    }

    /// Creates the topic if it is missing. The outer error needs an operator; the inner one is a request to repeat.
    pub(crate) fn prepare(&self, admin: &AdminClient, timeout_ms: u64) -> ProcessResult<Result<(), ClientError>> {
        let name = &self.spec.name;
        let problem = match self.find_or_create(admin, timeout_ms) {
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
        if previous == id {
            return Ok(());
        }
        if previous.is_some() {
            tracing::error!(
                topic = self.spec.name,
                "the topic of dropped records was deleted and created again; the records that it had are lost"
            );
        }
        self.check_settings(admin, timeout_ms);
        Ok(())
    }

    fn find(&self, admin: &AdminClient, timeout_ms: u64) -> Result<Option<[u8; 16]>, ClientError> {
        match admin.describe_topics(&[&self.spec.name], timeout_ms)?.pop() {
            Some((_, described)) => Ok(Some(described?.topic_id)),
            None => Ok(None),
        }
    }

    fn create(&self, admin: &AdminClient, timeout_ms: u64) -> Result<(), ClientError> {
        for (topic, created) in admin.create_topics(std::slice::from_ref(&self.spec), timeout_ms)? {
            match created {
                Ok(()) => tracing::info!(topic, "created the topic of dropped records"),
                Err(error) if error.kind == ClientErrorKind::TopicExists => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Warns of a topic with the brokers' default retention, such as one that they have created for a write.
    fn check_settings(&self, admin: &AdminClient, timeout_ms: u64) {
        let topic = &self.spec.name;
        if let Ok(configs) = admin.describe_configs(topic, timeout_ms)
            && let Some(retention) = actual_setting(&configs, "retention.ms")
            && retention.inherited
        {
            tracing::warn!(
                topic,
                retention_ms = retention.value,
                remedy = alter_command(topic, &SETTINGS),
                "the topic of dropped records has the brokers' default retention instead of 90 days"
            );
        }
    }
}
