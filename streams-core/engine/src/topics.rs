//! The application's topics as the broker knows them: partition counts and limits, provided by the shell.

pub mod limits;
pub mod retention;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::error::ProcessResult;
use limits::{LimitSource, ProducerLimits, TopicLimits};

/// A topic that a source reads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourceTopic {
    /// The name, without the application id for internal topics.
    pub name: Arc<str>,
    /// Whether it is an internal (repartition) topic.
    pub internal: bool,
}

impl SourceTopic {
    /// Refers to a topic that the application does not create or own.
    #[must_use]
    pub fn external(name: &str) -> Self {
        SourceTopic {
            name: name.into(),
            internal: false,
        }
    }

    /// Refers to a repartition topic of this application, named without the application id.
    #[must_use]
    pub fn internal(name: &str) -> Self {
        SourceTopic {
            name: name.into(),
            internal: true,
        }
    }

    /// Returns the topic's name on the brokers. Source: `InternalTopologyBuilder.decorateTopic`.
    pub(crate) fn full_name(&self, application_id: &str) -> Arc<str> {
        match self.internal {
            true => format!("{application_id}-{}", self.name).into(),
            false => Arc::clone(&self.name),
        }
    }
}

/// Returns the name of a store's own changelog topic.
#[must_use]
pub fn changelog_topic(application_id: &str, store: &str) -> String {
    format!("{application_id}-{store}-changelog")
}

/// Looks up the partition counts of topics that the topology does not list, or that did not exist when the other counts
/// were loaded.
pub trait PartitionSource: std::fmt::Debug + Send + Sync {
    /// Returns a topic's partition count, or `None` if the topic does not exist.
    fn partitions(&self, topic: &str) -> ProcessResult<Option<i32>>;
}

/// Partition counts and record size limits, by full topic name. Immutable: a change creates a new value.
#[derive(Clone, Debug, Default)]
pub struct Topics {
    partitions: BTreeMap<Arc<str>, i32>,
    max_message_bytes: BTreeMap<Arc<str>, usize>,
    prefix: String,
    others: Option<Arc<dyn PartitionSource>>,
    limits: Option<Arc<dyn LimitSource>>,
}

impl Topics {
    /// Creates an empty set. `application_id` is the prefix of internal topics.
    #[must_use]
    pub fn new(application_id: &str) -> Self {
        Topics {
            partitions: BTreeMap::new(),
            max_message_bytes: BTreeMap::new(),
            prefix: format!("{application_id}-"),
            others: None,
            limits: None,
        }
    }

    pub(crate) fn application_id(&self) -> &str {
        self.prefix.strip_suffix('-').unwrap_or_default()
    }

    /// Notes a topic's partition count.
    pub fn set_partitions(&mut self, topic: &str, count: i32) {
        self.partitions.insert(topic.into(), count);
    }

    /// Returns a topic's partition count, if known.
    #[must_use]
    pub fn partitions(&self, topic: &str) -> Option<i32> {
        self.partitions.get(topic).copied()
    }

    /// Sets the source of unknown partition counts.
    pub fn set_source(&mut self, others: Arc<dyn PartitionSource>) {
        self.others = Some(others);
    }

    /// Requests an unknown partition count, which may block on a broker. Returns `None` if the topic does not exist.
    pub(crate) fn request_partitions(&self, topic: &str) -> ProcessResult<Option<i32>> {
        self.others.as_ref().map_or(Ok(None), |others| others.partitions(topic))
    }

    /// Sets the topic's `max.message.bytes`, the size limit of a batch and therefore of a single record. Without it,
    /// records are not checked before they are sent, and the broker rejects oversized ones.
    pub fn set_max_message_bytes(&mut self, topic: &str, bytes: usize) {
        self.max_message_bytes.insert(topic.into(), bytes);
    }

    /// Returns the topic's batch size limit, if known.
    #[must_use]
    pub fn max_message_bytes(&self, topic: &str) -> Option<usize> {
        self.max_message_bytes.get(topic).copied()
    }

    /// Sets the source of limits. Its values replace those that were set directly.
    pub fn set_limit_source(&mut self, limits: Arc<dyn LimitSource>) {
        self.limits = Some(limits);
    }

    /// See [`LimitSource::note_invalid_row`].
    pub(crate) fn note_invalid_row(&self, topic: &str, timestamp_ms: i64) {
        if let Some(source) = &self.limits {
            source.note_invalid_row(topic, timestamp_ms);
        }
    }

    /// Returns the source of limits. Tasks that write to no broker have none.
    pub(crate) fn limit_source(&self) -> Option<&dyn LimitSource> {
        self.limits.as_deref()
    }

    /// Returns the limits of the producer.
    pub(crate) fn producer_limits(&self) -> ProducerLimits {
        self.limit_source().map(LimitSource::producer).unwrap_or_default()
    }

    /// Returns whether an input topic is known not to be compacted. This may wait for a broker.
    pub(crate) fn is_uncompacted(&self, topic: &str) -> bool {
        self.limits.as_ref().is_some_and(|source| source.is_uncompacted(topic))
    }

    /// Returns the limits of a topic. With `current`, this may wait for a broker.
    pub(crate) fn limits(&self, topic: &str, current: bool) -> Arc<TopicLimits> {
        match &self.limits {
            Some(source) if current => source.current(topic),
            Some(source) => source.cached(topic),
            None => {
                let mut limits = TopicLimits::default();
                limits.settings.max_bytes = self.max_message_bytes(topic);
                Arc::new(limits)
            }
        }
    }

    /// Returns all topics with their partition counts.
    pub fn iter(&self) -> impl Iterator<Item = (&str, i32)> {
        self.partitions.iter().map(|(topic, count)| (&**topic, *count))
    }

    /// Returns the full name of an internal topic: `<application.id>-<name>`.
    #[must_use]
    pub fn internal(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }
}

/// Returns the command that changes settings of a topic, in backticks.
#[must_use]
pub fn alter_command(topic: &str, settings: &[(&str, &str)]) -> String {
    let each = settings.iter().map(|(name, value)| match value.contains(',') {
        true => format!("{name}=[{value}]"),
        false => format!("{name}={value}"),
    });
    format!(
        "`kafka-configs.sh --bootstrap-server SERVER --alter --entity-type topics --entity-name {topic} --add-config '{}'`",
        each.collect::<Vec<_>>().join(",")
    )
}
