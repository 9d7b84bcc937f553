//! The admin client: topics, their configs and ids, log offsets, and record deletion.
//!
//! Every call has a timeout. A missing response is an error, never an empty result.

mod replicas;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::client_set::SharedClient;
use super::deadline::{Deadline, native_ms};
use super::errors::{CREATE_TOPICS, ClientError, ClientErrorKind, DELETE_RECORDS, DELETE_TOPICS, DESCRIBE_CONFIGS};
use super::ffi::admin as native;
use super::ffi::client::{Client, Kind};
use super::ffi::error::{NativeError, check, code};
use super::ffi::list::{ListEntry, PartitionList};
use super::properties::ClientProperties;
use crate::TopicPartition;
use crate::topology::requirements::Actual;

/// A topic to create.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicSpec {
    /// The topic's name.
    pub name: String,
    /// The partition count; -1 uses the broker's default.
    pub partitions: i32,
    /// The replication factor; -1 leaves it to [`AdminClient::choose_replicas`].
    pub replication_factor: i32,
    /// Settings such as `cleanup.policy`.
    pub configs: Vec<(String, String)>,
}

/// A broker's description of a topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicDescription {
    /// The topic id, which changes when the topic is recreated. All zero from brokers before 2.8.
    pub topic_id: [u8; 16],
    /// The partition count.
    pub partitions: i32,
    /// Whether it is one of Kafka's own topics.
    pub internal: bool,
    /// The replicas of each partition.
    pub replicas: Vec<PartitionReplicas>,
}

/// The replicas of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartitionReplicas {
    /// The number of assigned replicas.
    pub assigned: usize,
    /// The number of in-sync replicas, including the leader.
    pub in_sync: usize,
}

/// The value of one setting of a topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicConfig {
    /// The value; `None` when the broker hides it.
    pub value: Option<String>,
    /// Whether it is a default, not set on the topic itself.
    pub is_default: bool,
}

/// Returns the configs that are set on the topic itself, which suffice to create an equivalent topic.
pub fn own_settings(
    configs: impl IntoIterator<Item = (String, TopicConfig)>,
) -> impl Iterator<Item = (String, String)> {
    let own = configs.into_iter().filter(|(_, config)| !config.is_default);
    own.filter_map(|(name, config)| Some((name, config.value?)))
}

/// Returns the value of a setting, unless the broker hides it.
#[must_use]
pub fn actual_setting<'c>(configs: &'c BTreeMap<String, TopicConfig>, setting: &str) -> Option<Actual<'c>> {
    let config = configs.get(setting)?;
    let (value, inherited) = (config.value.as_deref()?, config.is_default);
    Some(Actual { value, inherited })
}

/// An ACL operation on a topic, numbered as in `org.apache.kafka.common.acl.AclOperation`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TopicOperation {
    /// Fetching its records.
    Read = 3,
    /// Writing records.
    Write = 4,
    /// Reading its metadata.
    Describe = 8,
}

/// Which offset of a log to list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OffsetSpec {
    /// The log start offset.
    Earliest,
    /// The end: the high watermark for read-uncommitted, the last stable offset for read-committed.
    Latest,
    /// The first record with at least this timestamp (ms since the Unix epoch).
    Timestamp(i64),
}

/// The isolation level that determines the end of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Isolation {
    /// Up to the high watermark, open transactions included.
    ReadUncommitted,
    /// Up to the last stable offset.
    ReadCommitted,
}

/// A listed offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ListedOffset {
    /// The offset; -1 if no record matches the requested timestamp.
    pub offset: i64,
    /// The leader epoch; -1 when unknown.
    pub leader_epoch: i32,
}

/// A client for topic administration. Clones share one connection.
///
/// Java counterpart: `org.apache.kafka.clients.admin.Admin`, as far as Kafka Streams uses it.
#[derive(Clone, Debug)]
pub struct AdminClient(Arc<SharedClient>);

impl AdminClient {
    /// Creates an admin client from librdkafka properties.
    ///
    /// # Errors
    /// Fails if librdkafka rejects a property.
    pub fn new(config: impl Into<ClientProperties>) -> Result<Self, ClientError> {
        let client = Client::new(Kind::Admin, &config.into()).and_then(SharedClient::new);
        client
            .map(AdminClient)
            .map_err(|e| ClientError::new("creating an admin client", "", e))
    }

    fn client(&self) -> Result<Arc<Client>, ClientError> {
        self.0
            .get()
            .map_err(|error| ClientError::new("sending an admin request", "", error))
    }

    /// Returns the time since a broker last responded to any client of the same instance.
    #[must_use]
    pub fn silence(&self) -> Option<Duration> {
        self.0.get().ok()?.set()?.silence()
    }

    /// Creates topics and waits until the controller has them. Returns one result per topic.
    ///
    /// # Errors
    /// Fails if the entire request fails or times out. The topics may exist anyway, so retry.
    pub fn create_topics(
        &self,
        specs: &[TopicSpec],
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> {
        self.request_replicated(specs, false, timeout_ms)
    }

    /// Returns the results that [`create_topics`](Self::create_topics) would have, without creating a topic.
    pub fn validate_topics(
        &self,
        specs: &[TopicSpec],
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> {
        self.request_replicated(specs, true, timeout_ms)
    }

    fn request_replicated(
        &self,
        specs: &[TopicSpec],
        validate_only: bool,
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> {
        if specs.iter().all(|spec| spec.replication_factor != -1) {
            return self.request_topics(specs, validate_only, timeout_ms);
        }
        let deadline = Deadline::after_ms(timeout_ms);
        let specs = self.choose_replicas(specs, timeout_ms)?;
        self.request_topics(&specs, validate_only, deadline.remaining_ms().max(1))
    }

    fn request_topics(
        &self,
        specs: &[TopicSpec],
        validate_only: bool,
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> {
        if specs.is_empty() {
            return Ok(Vec::new());
        }
        let specs: Vec<_> = specs
            .iter()
            .map(|spec| native::TopicSpec {
                name: &spec.name,
                partitions: spec.partitions,
                replication_factor: spec.replication_factor,
                configs: &spec.configs,
            })
            .collect();
        let created = native::create_topics(&*self.client()?, &specs, validate_only, native_ms(timeout_ms));
        created
            .map(|results| per_item(CREATE_TOPICS, results))
            .map_err(|e| ClientError::new(CREATE_TOPICS, "", e))
    }

    /// Deletes topics. Returns one result per topic.
    ///
    /// # Errors
    /// Fails if the entire request fails or times out.
    pub fn delete_topics(
        &self,
        topics: &[&str],
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<(), ClientError>)>, ClientError> {
        if topics.is_empty() {
            return Ok(Vec::new());
        }
        let deleted = native::delete_topics(&*self.client()?, topics, native_ms(timeout_ms));
        deleted
            .map(|results| per_item(DELETE_TOPICS, results))
            .map_err(|e| ClientError::new(DELETE_TOPICS, "", e))
    }

    /// Returns the partition count and id of each topic, or
    /// [`UnknownTopic`](super::errors::ClientErrorKind::UnknownTopic) for a missing one. Never creates a topic.
    ///
    /// # Errors
    /// Fails if the entire request fails or times out.
    pub fn describe_topics(
        &self,
        topics: &[&str],
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<TopicDescription, ClientError>)>, ClientError> {
        describe_topics(&*self.client()?, topics, timeout_ms)
    }

    /// Returns the topics on which this client may not perform `operation`, including those that it may not describe.
    /// Topics that do not exist are omitted.
    ///
    /// # Errors
    /// Fails if the entire request fails or times out.
    pub fn forbidden(
        &self,
        operation: TopicOperation,
        topics: &[&str],
        timeout_ms: u64,
    ) -> Result<Vec<String>, ClientError> {
        const DESCRIBING: &str = "checking the permissions on topic";
        if topics.is_empty() {
            return Ok(Vec::new());
        }
        let described = native::describe_topics(&*self.client()?, topics, true, native_ms(timeout_ms));
        let described = described.map_err(|error| ClientError::new(DESCRIBING, topics.join(", "), error))?;
        let forbidden = |(name, topic): native::PerItem<native::DescribedTopic>| match topic {
            Ok(topic) => (!topic.authorized.contains(&(operation as i32))).then_some(name),
            Err(error) => {
                let denied = ClientError::new(DESCRIBING, "", error).kind;
                matches!(denied, ClientErrorKind::Denied(_)).then_some(name)
            }
        };
        Ok(described.into_iter().filter_map(forbidden).collect())
    }

    /// Returns a topic's configs by name.
    ///
    /// # Errors
    /// Fails if the topic is missing, access is denied, or the request fails or times out.
    pub fn describe_configs(&self, topic: &str, timeout_ms: u64) -> Result<BTreeMap<String, TopicConfig>, ClientError> {
        let mut settings = BTreeMap::new();
        for (_, described) in self.describe_configs_of(&[topic], timeout_ms)? {
            settings.extend(described?);
        }
        Ok(settings)
    }

    /// Returns the configs of several topics in one request, with one result per topic.
    ///
    /// # Errors
    /// Fails if the entire request fails or times out.
    pub fn describe_configs_of(
        &self,
        topics: &[&str],
        timeout_ms: u64,
    ) -> Result<Vec<(String, Result<BTreeMap<String, TopicConfig>, ClientError>)>, ClientError> {
        if topics.is_empty() {
            return Ok(Vec::new());
        }
        let failed = |error| ClientError::new(DESCRIBE_CONFIGS, topics.join(", "), error);
        let described = native::describe_configs(
            &*self.client()?,
            native::Configured::Topic,
            topics,
            native_ms(timeout_ms),
        );
        let described = described.map_err(failed)?;
        Ok(per_item(
            DESCRIBE_CONFIGS,
            described.into_iter().map(settings_of).collect(),
        ))
    }

    /// Sets configs of a topic and keeps its other configs.
    pub fn set_configs(&self, topic: &str, configs: &[(String, String)], timeout_ms: u64) -> Result<(), ClientError> {
        native::set_topic_configs(&*self.client()?, topic, configs, native_ms(timeout_ms))
            .map_err(|error| ClientError::new(super::errors::ALTER_CONFIGS, topic.to_owned(), error))
    }

    /// Returns a group's broker-side configs by name (`kafka-configs.sh --entity-type groups`).
    ///
    /// # Errors
    /// Fails if access is denied, or the request fails or times out.
    pub fn describe_group_configs(
        &self,
        group: &str,
        timeout_ms: u64,
    ) -> Result<BTreeMap<String, TopicConfig>, ClientError> {
        self.configs_of(native::Configured::Group, group, timeout_ms)
    }

    /// Returns a broker's configs by name.
    ///
    /// # Errors
    /// Fails if access is denied (`DescribeConfigs` on the cluster), or the request fails or times out.
    pub fn describe_broker_configs(
        &self,
        broker: i32,
        timeout_ms: u64,
    ) -> Result<BTreeMap<String, TopicConfig>, ClientError> {
        self.configs_of(native::Configured::Broker, &broker.to_string(), timeout_ms)
    }

    fn configs_of(
        &self,
        kind: native::Configured,
        name: &str,
        timeout_ms: u64,
    ) -> Result<BTreeMap<String, TopicConfig>, ClientError> {
        let failed = |error| ClientError::new(DESCRIBE_CONFIGS, name.to_owned(), error);
        let described = native::describe_configs(&*self.client()?, kind, &[name], native_ms(timeout_ms));
        let described = described.map_err(failed)?.into_iter().map(settings_of);
        let mut settings = BTreeMap::new();
        for (_, found) in per_item(DESCRIBE_CONFIGS, described.collect()) {
            settings.extend(found?);
        }
        Ok(settings)
    }

    /// Deletes the records below the given offsets. Returns the new log start offset of each partition.
    ///
    /// # Errors
    /// Fails if the entire request fails or times out.
    pub fn delete_records(
        &self,
        before: &[(TopicPartition, i64)],
        timeout_ms: u64,
    ) -> Result<Vec<(TopicPartition, Result<i64, ClientError>)>, ClientError> {
        if before.is_empty() {
            return Ok(Vec::new());
        }
        let names = || before.iter().map(|(partition, _)| partition.to_string());
        let failed = |error| ClientError::new(DELETE_RECORDS, names().collect::<Vec<_>>().join(", "), error);
        let mut list = PartitionList::with_capacity(before.len()).map_err(failed)?;
        for (partition, offset) in before {
            list.add(&partition.topic, partition.partition, *offset, -1)
                .map_err(failed)?;
        }
        let client = self.client()?;
        let deleted = native::delete_records(&client, &list, native_ms(timeout_ms));
        let deleted =
            refresh_if_failed(&client, before.iter().map(|(partition, _)| partition), deleted).map_err(failed)?;
        let result = |entry: ListEntry| {
            let partition = TopicPartition::new(entry.topic, entry.partition);
            let start = check(entry.code).map(|()| entry.offset);
            let start = start.map_err(|error| ClientError::new(DELETE_RECORDS, partition.to_string(), error));
            (partition, start)
        };
        Ok(deleted.into_iter().map(result).collect())
    }

    /// Lists log offsets. A restore must reach [`OffsetSpec::Latest`] with [`Isolation::ReadUncommitted`].
    ///
    /// # Errors
    /// Fails if the request fails or times out for any partition. There are no partial results.
    pub fn list_offsets(
        &self,
        partitions: &[TopicPartition],
        which: OffsetSpec,
        isolation: Isolation,
        timeout_ms: u64,
    ) -> Result<Vec<(TopicPartition, ListedOffset)>, ClientError> {
        list_offsets(&*self.client()?, partitions, which, isolation, timeout_ms)
    }

    /// Returns the names and partition counts of all topics visible to this client.
    ///
    /// # Errors
    /// Fails if the request fails or times out.
    pub fn list_topics(&self, timeout_ms: u64) -> Result<Vec<(String, i32)>, ClientError> {
        self.client()?
            .list_topics(native_ms(timeout_ms))
            .map_err(|error| ClientError::new("listing topics", "", error))
    }

    /// Creates a compacted topic that is read from its start. Small segments and a short life of transaction markers keep that read
    /// short. These and `more` are only defaults for `spec`, and are left out if the brokers' policy rejects them.
    pub fn create_short_log(
        &self,
        spec: &TopicSpec,
        more: &[(&str, &str)],
        timeout_ms: u64,
    ) -> Result<(), ClientError> {
        // Confluent Cloud rejects smaller segments.
        const DEFAULTS: [(&str, &str); 2] = [("segment.bytes", "52428800"), ("delete.retention.ms", "3600000")];
        let create = |defaults: &[(&str, &str)]| {
            let is_unset = |(name, _): &&(&str, &str)| spec.configs.iter().all(|(set, _)| set != name);
            let defaults = defaults.iter().filter(is_unset);
            let mut spec = spec.clone();
            (spec.configs).extend(defaults.map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
            // An empty value leaves the setting to the brokers.
            spec.configs.retain(|(_, value)| !value.is_empty());
            let results = self.create_topics(&[spec], timeout_ms)?;
            results.into_iter().try_for_each(|(_, result)| result)
        };
        create(&[&DEFAULTS, more].concat()).or_else(|error| match &*error.name {
            "POLICY_VIOLATION" | "INVALID_CONFIG" => create(&[]),
            _ => Err(error),
        })
    }
}

pub(super) fn describe_topics(
    client: &Client,
    topics: &[&str],
    timeout_ms: u64,
) -> Result<Vec<(String, Result<TopicDescription, ClientError>)>, ClientError> {
    const DESCRIBING: &str = "describing topic";
    if topics.is_empty() {
        return Ok(Vec::new());
    }
    let described = native::describe_topics(client, topics, false, native_ms(timeout_ms));
    let described = described.map_err(|error| ClientError::new(DESCRIBING, topics.join(", "), error))?;
    let convert = |(name, topic): native::PerItem<native::DescribedTopic>| {
        let topic = topic.map(|topic| TopicDescription {
            topic_id: topic.topic_id,
            partitions: topic.partitions,
            internal: topic.internal,
            replicas: topic
                .replicas
                .into_iter()
                .map(|(assigned, in_sync)| PartitionReplicas { assigned, in_sync })
                .collect(),
        });
        (name, topic)
    };
    Ok(per_item(DESCRIBING, described.into_iter().map(convert).collect()))
}

pub(super) fn list_offsets(
    client: &Client,
    partitions: &[TopicPartition],
    which: OffsetSpec,
    isolation: Isolation,
    timeout_ms: u64,
) -> Result<Vec<(TopicPartition, ListedOffset)>, ClientError> {
    const LISTING: &str = "listing offsets of";
    if partitions.is_empty() {
        return Ok(Vec::new());
    }
    let all = || {
        partitions
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>()
            .join(", ")
    };
    let failed = |error| ClientError::new(LISTING, all(), error);
    let spec = match which {
        OffsetSpec::Earliest => -2,
        OffsetSpec::Latest => -1,
        // Brokers read negative timestamps as the special offsets above.
        OffsetSpec::Timestamp(timestamp_ms) => timestamp_ms.max(0),
    };
    let mut list = PartitionList::with_capacity(partitions.len()).map_err(failed)?;
    for partition in partitions {
        list.add(&partition.topic, partition.partition, spec, -1)
            .map_err(failed)?;
    }
    let committed = isolation == Isolation::ReadCommitted;
    let mut listed = BTreeMap::new();
    let entries = native::list_offsets(client, &list, committed, native_ms(timeout_ms));
    for entry in refresh_if_failed(client, partitions.iter(), entries).map_err(failed)? {
        let partition = TopicPartition::new(entry.topic, entry.partition);
        check(entry.code).map_err(|error| ClientError::new(LISTING, partition.to_string(), error))?;
        listed.insert(
            partition,
            ListedOffset {
                offset: entry.offset,
                leader_epoch: entry.leader_epoch,
            },
        );
    }
    let found = |partition: &TopicPartition| {
        let missing = || ClientError::invalid(LISTING, partition.to_string(), "missing from the broker's response");
        listed
            .get(partition)
            .map(|offset| (partition.clone(), *offset))
            .ok_or_else(missing)
    };
    partitions.iter().map(found).collect()
}

/// Refreshes the metadata after any failure of a request to partition leaders. librdkafka routes these requests by its
/// cache and does not refresh it, so each retry would fail in the same way.
fn refresh_if_failed<'p>(
    client: &Client,
    mut partitions: impl Iterator<Item = &'p TopicPartition>,
    result: Result<Vec<ListEntry>, NativeError>,
) -> Result<Vec<ListEntry>, NativeError> {
    match &result {
        Ok(entries) if entries.iter().all(|entry| entry.code == code::NO_ERROR) => return result,
        // Every request that times out refreshes the metadata.
        Err(error) if error.code == code::TIMED_OUT => return result,
        _ => {}
    }
    let topics = client.refresh_metadata();
    let exists = |at: &TopicPartition| {
        let is_listed = |(name, count): &(String, i32)| *name == *at.topic && at.partition < *count;
        topics.as_ref().is_none_or(|topics| topics.iter().any(is_listed))
    };
    match result {
        // librdkafka's "No leaders found" stands for both missing topics and partitions that are offline.
        Err(error) if error.code == code::NOENT && partitions.all(exists) => {
            Err(NativeError::from_code(code::LEADER_NOT_AVAILABLE))
        }
        result => result,
    }
}

fn per_item<T>(operation: &'static str, results: Vec<native::PerItem<T>>) -> Vec<(String, Result<T, ClientError>)> {
    let convert = |(name, result): (String, Result<T, NativeError>)| {
        let result = result.map_err(|error| ClientError::new(operation, name.clone(), error));
        (name, result)
    };
    results.into_iter().map(convert).collect()
}
fn settings_of(
    (name, entries): native::PerItem<Vec<native::ConfigEntry>>,
) -> native::PerItem<BTreeMap<String, TopicConfig>> {
    let setting = |entry: native::ConfigEntry| {
        let config = TopicConfig {
            value: entry.value,
            is_default: entry.is_default,
        };
        (entry.name, config)
    };
    let entries = entries.map(|entries| entries.into_iter().map(setting).collect());
    (name, entries)
}
