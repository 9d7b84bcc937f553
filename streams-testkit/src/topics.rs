//! Topic administration: create, delete, describe and fetch offsets.

use std::collections::BTreeMap;
use std::time::Duration;

use rdkafka::admin::{
    AdminClient, AdminOptions, AlterConfig, ConfigEntry, ConfigSource, NewTopic, ResourceSpecifier, TopicReplication,
};
use rdkafka::client::DefaultClientContext;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::error::KafkaError;
use rdkafka::{ClientConfig, Offset, TopicPartitionList};

use crate::collector::Isolation;
use crate::error::{Error, Result};
use crate::produce::{NewRecord, produce};
use crate::wait::{Deadline, POLL_INTERVAL, block_on, pause, poll};

/// The timeout of each request and of each wait for its effect.
pub(crate) const REQUEST_LIMIT: Duration = Duration::from_secs(30);
/// The timeout for reading committed offsets. A killed application's transaction blocks the read until the broker aborts
/// it, by default after 30 to 40 s.
const OFFSETS_LIMIT: Duration = Duration::from_secs(120);

/// Topic helpers for one broker. Each call opens its own connection, so the broker may restart between calls.
#[derive(Debug, Clone)]
pub struct Topics {
    bootstrap: String,
}

impl Topics {
    /// Creates helpers for the broker at `bootstrap` (`host:port`).
    pub fn new(bootstrap: impl Into<String>) -> Self {
        Self {
            bootstrap: bootstrap.into(),
        }
    }

    /// Creates a topic with the broker's default replication factor (1 on a single broker) and waits until every
    /// partition has a leader. `configs` are topic configs such as `("cleanup.policy", "compact")`.
    ///
    /// # Errors
    /// [`Error::Client`] if it exists or a config is rejected; [`Error::Timeout`] after 30 s without a leader.
    pub fn create(&self, name: &str, partitions: i32, configs: &[(&str, &str)]) -> Result<()> {
        let what = || format!("create topic {name}");
        let topic = NewTopic::new(name, partitions, TopicReplication::Fixed(-1));
        let topic = configs.iter().fold(topic, |topic, (key, value)| topic.set(key, value));
        let admin = self.admin()?;
        let results = admin_result(&what(), admin.create_topics([&topic], &options()))?;
        for result in results {
            result.map_err(|(_, code)| Error::client(what())(KafkaError::AdminOp(code)))?;
        }
        self.await_leaders(name, partitions)
    }

    /// Deletes a topic and waits until the broker no longer lists it.
    ///
    /// # Errors
    /// [`Error::Client`] if it does not exist; [`Error::Timeout`] after 30 s.
    pub fn delete(&self, name: &str) -> Result<()> {
        let what = || format!("delete topic {name}");
        let length_before = self.end_offsets(name).ok().map(|ends| ends.values().sum::<i64>());
        let admin = self.admin()?;
        let results = admin_result(&what(), admin.delete_topics(&[name], &options()))?;
        for result in results {
            result.map_err(|(_, code)| Error::client(what())(KafkaError::AdminOp(code)))?;
        }
        crate::wait_until(&format!("the deletion of topic {name}"), REQUEST_LIMIT, || {
            // A streams group's coordinator can recreate an internal topic between two checks.
            let is_recreated = || self.length_now(name).is_some_and(|length| Some(length) < length_before);
            Ok(!self.list()?.iter().any(|listed| listed == name) || is_recreated())
        })
    }

    /// Returns the sum of a topic's end offsets. It does not retry, because a deleted topic never gets a leader again.
    fn length_now(&self, topic: &str) -> Option<i64> {
        let reader = self.reader(Isolation::ReadUncommitted).ok()?;
        let mut length = 0;
        for partition in 0..partitions_of(&reader, topic).ok()? {
            let (_, end) = reader.fetch_watermarks(topic, partition, REQUEST_LIMIT).ok()?;
            length += end;
        }
        Some(length)
    }

    /// Returns the sorted names of all topics, including internal ones.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn list(&self) -> Result<Vec<String>> {
        let metadata = self
            .reader(Isolation::ReadUncommitted)?
            .fetch_metadata(None, REQUEST_LIMIT)
            .map_err(Error::client("list the topics"))?;
        let mut names: Vec<_> = metadata.topics().iter().map(|topic| topic.name().to_owned()).collect();
        names.sort();
        Ok(names)
    }

    /// Returns a topic's partition count.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist.
    pub fn partitions(&self, topic: &str) -> Result<i32> {
        partitions_of(&self.reader(Isolation::ReadUncommitted)?, topic)
    }

    /// Returns all configs of a topic, including broker defaults.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist.
    pub fn configs(&self, topic: &str) -> Result<BTreeMap<String, String>> {
        self.describe(topic, |_| true)
    }

    /// Returns the configs that are set for the topic itself.
    pub(crate) fn own_configs(&self, topic: &str) -> Result<BTreeMap<String, String>> {
        self.describe(topic, |entry| entry.source == ConfigSource::DynamicTopic)
    }

    fn describe(&self, topic: &str, is_wanted: fn(&ConfigEntry) -> bool) -> Result<BTreeMap<String, String>> {
        let what = || format!("describe topic {topic}");
        let admin = self.admin()?;
        let resource = ResourceSpecifier::Topic(topic);
        let results = admin_result(&what(), admin.describe_configs([&resource], &options()))?;
        let mut configs = BTreeMap::new();
        for result in results {
            let found = result.map_err(|code| Error::client(what())(KafkaError::AdminOp(code)))?;
            configs.extend(
                found
                    .entries
                    .into_iter()
                    .filter(is_wanted)
                    .filter_map(|entry| Some((entry.name, entry.value?))),
            );
        }
        Ok(configs)
    }

    /// Replaces all configs of a topic, and waits until the broker reports them.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist or a config is rejected; [`Error::Timeout`] after 30 s.
    pub fn replace_configs(&self, topic: &str, configs: &[(&str, &str)]) -> Result<()> {
        let what = || format!("configure topic {topic}");
        self.alter(&what(), ResourceSpecifier::Topic(topic), configs)?;
        crate::wait_until(&what(), REQUEST_LIMIT, || {
            let found = self.configs(topic)?;
            Ok(configs
                .iter()
                .all(|(key, value)| found.get(*key).is_some_and(|found| found == value)))
        })
    }

    /// Replaces the dynamic configs of a single test broker.
    pub(crate) fn replace_broker_configs(&self, configs: &[(&str, &str)]) -> Result<()> {
        self.alter("configure the broker", ResourceSpecifier::Broker(1), configs)
    }

    fn alter(&self, what: &str, resource: ResourceSpecifier<'_>, configs: &[(&str, &str)]) -> Result<()> {
        let mut request = AlterConfig::new(resource);
        for (key, value) in configs {
            request = request.set(key, value);
        }
        for result in admin_result(what, self.admin()?.alter_configs([&request], &options()))? {
            result.map_err(|(_, code)| Error::client(what)(KafkaError::AdminOp(code)))?;
        }
        Ok(())
    }

    /// Returns each partition's high watermark, which counts transaction markers and open transactions.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist.
    pub fn end_offsets(&self, topic: &str) -> Result<BTreeMap<i32, i64>> {
        ends(&self.reader(Isolation::ReadUncommitted)?, topic)
    }

    /// Returns each partition's last stable offset: the first offset of an open transaction, or else the high
    /// watermark.
    ///
    /// # Errors
    /// [`Error::Client`] if the topic does not exist.
    pub fn last_stable_offsets(&self, topic: &str) -> Result<BTreeMap<i32, i64>> {
        ends(&self.reader(Isolation::ReadCommitted)?, topic)
    }

    /// Returns a group's committed offsets for a topic, omitting partitions without one. Waits up to 120 s while the
    /// coordinator is loading or a transactional offset commit is pending.
    ///
    /// # Errors
    /// [`Error::Client`].
    pub fn committed_offsets(&self, group: &str, topic: &str) -> Result<BTreeMap<i32, i64>> {
        let what = || format!("fetch the offsets of group {group} for topic {topic}");
        let consumer: BaseConsumer = self
            .config()
            .set("group.id", group)
            .create()
            .map_err(Error::client(what()))?;
        let mut asked = TopicPartitionList::new();
        for partition in 0..partitions_of(&consumer, topic)? {
            asked.add_partition(topic, partition);
        }
        let found = committed(&consumer, &asked, &what())?.into_iter();
        Ok(found.map(|((_, partition), offset)| (partition, offset)).collect())
    }

    /// Produces records and returns the partition and offset of each, in order. Unless a record sets its partition,
    /// Java's default partitioning applies: murmur2 of the key, or random without a key.
    ///
    /// # Errors
    /// [`Error::Client`] with the first record that was not written.
    pub fn produce(&self, topic: &str, records: impl IntoIterator<Item = NewRecord>) -> Result<Vec<(i32, i64)>> {
        produce(&self.bootstrap, topic, records)
    }

    fn await_leaders(&self, topic: &str, partitions: i32) -> Result<()> {
        let reader = self.reader(Isolation::ReadUncommitted)?;
        let ready = poll(Deadline::after(REQUEST_LIMIT), || {
            let metadata = reader
                .fetch_metadata(Some(topic), REQUEST_LIMIT)
                .map_err(Error::client(format!("look up topic {topic}")))?;
            let led = metadata
                .topics()
                .iter()
                .flat_map(|topic| topic.partitions())
                .filter(|partition| partition.error().is_none() && partition.leader() >= 0)
                .count();
            // A broker reports itself as leader before it has created the logs.
            let has_log = |partition| reader.fetch_watermarks(topic, partition, REQUEST_LIMIT).is_ok();
            Ok((i32::try_from(led) == Ok(partitions) && (0..partitions).all(has_log)).then_some(()))
        })?;
        ready.ok_or_else(|| Error::Timeout {
            waiting_for: format!("a leader for each partition of {topic}"),
            waited: REQUEST_LIMIT,
            seen: "some have none".to_owned(),
        })
    }

    fn config(&self) -> ClientConfig {
        let mut config = ClientConfig::new();
        config.set("bootstrap.servers", &self.bootstrap);
        config
    }

    fn admin(&self) -> Result<AdminClient<DefaultClientContext>> {
        self.config().create().map_err(Error::client("create an admin client"))
    }

    fn reader(&self, isolation: Isolation) -> Result<BaseConsumer> {
        self.config()
            .set("isolation.level", isolation.name())
            .create()
            .map_err(Error::client("create a consumer"))
    }
}

/// Blocks on a future of the admin client.
fn admin_result<T>(what: &str, future: impl Future<Output = Result<T, KafkaError>>) -> Result<T> {
    // Let the client time out first, because its message is better.
    let limit = REQUEST_LIMIT + Duration::from_secs(5);
    block_on(future, Deadline::after(limit))
        .ok_or_else(|| Error::Timeout {
            waiting_for: format!("the response to: {what}"),
            waited: limit,
            seen: "none arrived".to_owned(),
        })?
        .map_err(Error::client(what))
}

/// Returns the stable committed offsets of the consumer's group, omitting partitions without one.
pub(crate) fn committed(
    consumer: &BaseConsumer,
    asked: &TopicPartitionList,
    what: &str,
) -> Result<BTreeMap<(String, i32), i64>> {
    let deadline = Deadline::after(OFFSETS_LIMIT);
    let found = loop {
        let limit = deadline.remaining().max(Duration::from_secs(1));
        match consumer.committed_offsets(asked.clone(), limit) {
            Err(error) if is_settling(&error) && !deadline.expired() => pause(POLL_INTERVAL),
            answer => break answer.map_err(Error::client(what))?,
        }
    };
    let offsets = found
        .elements()
        .into_iter()
        .filter_map(|element| match element.offset() {
            Offset::Offset(offset) => Some(((element.topic().to_owned(), element.partition()), offset)),
            _ => None,
        });
    Ok(offsets.collect())
}

/// Returns whether the coordinator's topic is being created or loaded (on first use or after a restart), or a
/// transaction is pending.
fn is_settling(error: &KafkaError) -> bool {
    use rdkafka::types::RDKafkaErrorCode as Code;
    matches!(
        error.rdkafka_error_code(),
        Some(
            Code::NotCoordinator
                | Code::CoordinatorLoadInProgress
                | Code::CoordinatorNotAvailable
                | Code::UnstableOffsetCommit
        )
    )
}

fn options() -> AdminOptions {
    AdminOptions::new()
        .request_timeout(Some(REQUEST_LIMIT))
        .operation_timeout(Some(REQUEST_LIMIT))
}

pub(crate) fn partitions_of(consumer: &BaseConsumer, topic: &str) -> Result<i32> {
    let what = || format!("look up topic {topic}");
    let metadata = consumer
        .fetch_metadata(Some(topic), REQUEST_LIMIT)
        .map_err(Error::client(what()))?;
    let found = metadata.topics().iter().find(|candidate| candidate.name() == topic);
    match found {
        Some(found) if found.error().is_none() && !found.partitions().is_empty() => {
            Ok(i32::try_from(found.partitions().len()).unwrap_or(i32::MAX))
        }
        _ => Err(Error::client(what())(KafkaError::MetadataFetch(
            rdkafka::types::RDKafkaErrorCode::UnknownTopicOrPartition,
        ))),
    }
}

/// Retries `call` while it fails transiently because a topic is new or has just lost its leader.
pub(crate) fn settled<T>(call: impl Fn() -> Result<T>) -> Result<T> {
    let deadline = Deadline::after(REQUEST_LIMIT);
    let answer = poll(deadline, || match call() {
        Err(Error::Client { source, .. }) if is_passing(&source) && !deadline.expired() => Ok(None),
        answer => answer.map(Some),
    })?;
    answer.ok_or_else(|| Error::Timeout {
        waiting_for: "the leaders of the topic's partitions".to_owned(),
        waited: REQUEST_LIMIT,
        seen: "some have none".to_owned(),
    })
}

fn is_passing(error: &KafkaError) -> bool {
    use rdkafka::types::RDKafkaErrorCode as Code;
    let code = match error {
        KafkaError::MetadataFetch(code) => Some(*code),
        other => other.rdkafka_error_code(),
    };
    matches!(
        code,
        Some(
            Code::NotLeaderForPartition
                | Code::LeaderNotAvailable
                | Code::UnknownTopicOrPartition
                | Code::UnknownPartition
        )
    )
}

/// Returns a partition's start and end offsets. Its leader can move at any time, such as minutes after a broker's restart.
pub(crate) fn watermarks(consumer: &BaseConsumer, topic: &str, partition: i32) -> Result<(i64, i64)> {
    settled(|| {
        let found = consumer.fetch_watermarks(topic, partition, REQUEST_LIMIT);
        found.map_err(Error::client(format!("fetch the end offset of {topic}-{partition}")))
    })
}

/// Returns the end offsets at the consumer's isolation level.
pub(crate) fn ends(consumer: &BaseConsumer, topic: &str) -> Result<BTreeMap<i32, i64>> {
    (0..partitions_of(consumer, topic)?)
        .map(|partition| {
            let (_, end) = watermarks(consumer, topic, partition)?;
            Ok((partition, end))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use rdkafka::mocking::MockCluster;
    use rdkafka::types::{RDKafkaApiKey, RDKafkaErrorCode, RDKafkaRespErr};

    use super::*;

    #[test]
    fn end_offsets_are_requested_again_after_the_leader_has_moved() -> Result<()> {
        let cluster = MockCluster::new(1).map_err(Error::client("start the mock"))?;
        cluster
            .create_topic("moved", 1, 1)
            .map_err(Error::client("create the topic"))?;
        let topics = Topics::new(cluster.bootstrap_servers());
        // More failures than the client retries by itself.
        let errors = [RDKafkaRespErr::RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION; 8];
        cluster.request_errors(RDKafkaApiKey::ListOffsets, &errors);
        let reader = topics.reader(Isolation::ReadUncommitted)?;
        let single_attempt = reader.fetch_watermarks("moved", 0, REQUEST_LIMIT);
        assert_eq!(
            single_attempt,
            Err(KafkaError::MetadataFetch(RDKafkaErrorCode::NotLeaderForPartition))
        );

        cluster.request_errors(RDKafkaApiKey::ListOffsets, &errors);
        assert_eq!(topics.end_offsets("moved")?, BTreeMap::from([(0, 0)]));
        Ok(())
    }

    #[test]
    fn a_deletion_does_not_wait_for_the_leader_of_a_topic_that_is_still_listed() -> Result<()> {
        let cluster = MockCluster::new(1).map_err(Error::client("start the mock"))?;
        cluster
            .create_topic("deleted", 1, 1)
            .map_err(Error::client("create the topic"))?;
        let topics = Topics::new(cluster.bootstrap_servers());
        assert_eq!(topics.length_now("deleted"), Some(0));

        // Retries would outlast these failures, and get the length.
        let errors = [RDKafkaRespErr::RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART; 8];
        cluster.request_errors(RDKafkaApiKey::ListOffsets, &errors);
        assert_eq!(topics.length_now("deleted"), None);
        Ok(())
    }
}
