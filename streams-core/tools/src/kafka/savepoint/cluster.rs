//! Sends the requests of savepoints to a Kafka cluster.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::codec::SavedRecord;
use crate::kafka::admin::{Isolation, OffsetSpec, TopicSpec, own_settings};
use crate::kafka::at_time::offsets_at;
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::group::{EmptyGroupOutcome, delete_group, offsets_so_far};
use crate::kafka::mirrored::Mirrored;
use crate::kafka::transaction_logs::ClusterTransactions;
use crate::kafka::upgrade::{Clients, Copier, Topics as _, UpgradeError};
use crate::membership::codec::fetch::BatchHead;
use crate::runtime::Ranges;
use crate::runtime::commit_check::{Missing, Reach, Survey, TransactionLogs as _, walk};
use crate::savepoint::{
    ClusterGroup, ClusterTopic, Edge, Layout, RecordVisitor, RestoreCluster, SaveCluster, SavepointError,
    SavepointInfo, TopicSettings,
};
use crate::topology::{Topology, TopologyLock, savepoints_topic, with_cluster_topics};
use crate::{GroupOffset, TopicPartition, config};

type Result<T> = std::result::Result<T, SavepointError>;

/// Parts of the names of topic configs that depend on the cluster. The target's `topic.` settings apply instead.
const OF_THE_CLUSTER: [&str; 3] = ["replicas", "remote.", "confluent."];
const MESSAGE_BYTES: &str = "max.message.bytes";
/// Kafka's default for that setting.
const DEFAULT_MESSAGE_BYTES: i64 = 1_048_588;

impl From<UpgradeError> for SavepointError {
    fn from(error: UpgradeError) -> Self {
        SavepointError::cluster(error)
    }
}

impl From<ClientError> for SavepointError {
    fn from(error: ClientError) -> Self {
        SavepointError::cluster(error)
    }
}

pub(super) struct KafkaCluster<'c> {
    clients: &'c Clients,
    logs: ClusterTransactions,
    copier: Option<Copier<'static>>,
}

impl<'c> KafkaCluster<'c> {
    pub(super) fn new(clients: &'c Clients) -> Self {
        KafkaCluster {
            clients,
            logs: clients.transactions(),
            copier: None,
        }
    }

    pub(super) fn layout(&self, topology: &Topology) -> Result<Layout> {
        let Clients {
            config,
            admin,
            timeout_ms,
            ..
        } = self.clients;
        let listed = admin.list_topics(*timeout_ms)?;
        let mut matched = with_cluster_topics(topology, config, listed.iter().map(|(name, _)| &**name));
        matched.time.max_time_ahead_ms = config::effective_max_time_ahead_ms(config);
        let mut layout = Layout::new(&config.application_id, topology, &matched)?;
        layout.cluster = super::inspect::cluster_id(config)?;
        Ok(layout)
    }

    /// Fails if the offsets were copied from another cluster, without the state that belongs to them.
    pub(super) fn refuse_mirror(&mut self) -> Result<()> {
        let offsets = Vec::from_iter(self.group()?.offsets.into_values());
        match Mirrored::find(self.clients, &offsets)? {
            Some(mirrored) => Err(SavepointError::Refused(format!(
                "{}. Restore a savepoint instead",
                mirrored.reason()
            ))),
            None => Ok(()),
        }
    }

    /// Tells the instances and `streams doctor` the time of the newest savepoint.
    pub(super) fn announce(&self, info: &SavepointInfo) -> Result<()> {
        let topic = savepoints_topic(&self.clients.config.application_id);
        if self.clients.partitions_of([&*topic].into_iter())?.is_empty() {
            let configs = [("cleanup.policy", "compact"), ("message.timestamp.type", "CreateTime")];
            let settings = TopicSettings {
                partitions: 1,
                configs: configs.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
            };
            self.clients.create_everywhere(&self.spec(&topic, &settings))?;
        }
        let mut writer = Copier::new(self.clients, "its time", &topic)?;
        writer.push(0, info.time_ms, Some(b"newest"), Some(info.name.as_bytes()), [])?;
        Ok(writer.finish().map(drop)?)
    }

    fn spec(&self, topic: &str, settings: &TopicSettings) -> TopicSpec {
        let mut configs = settings.configs.clone();
        configs.retain(|name, _| !OF_THE_CLUSTER.iter().any(|part| name.contains(part)));
        for (name, value) in config::topic_configs(&self.clients.config) {
            if !value.is_empty() {
                configs.entry(name.clone()).or_insert_with(|| value.clone());
            } else if name != "cleanup.policy" {
                configs.remove(name);
            }
        }
        // `recreate` sets the longest lag that this cluster allows, which can be less than the saved one.
        if self.clients.versioned_changelogs.contains(topic) {
            configs.remove("min.compaction.lag.ms");
        }
        TopicSpec {
            name: topic.to_owned(),
            partitions: settings.partitions,
            replication_factor: self.clients.config.replication_factor,
            configs: configs.into_iter().collect(),
        }
    }
}

impl SaveCluster for KafkaCluster<'_> {
    fn describe(&mut self, topics: &[&str]) -> Result<BTreeMap<String, ClusterTopic>> {
        let Clients { admin, timeout_ms, .. } = self.clients;
        let mut found = BTreeMap::<String, ClusterTopic>::new();
        for (name, described) in admin.describe_topics(topics, *timeout_ms)? {
            match described {
                Ok(described) => {
                    let topic = found.entry(name).or_default();
                    (topic.id, topic.settings.partitions) = (described.topic_id, described.partitions);
                }
                Err(error) if error.kind == ClientErrorKind::UnknownTopic => {}
                Err(error) => return Err(error.into()),
            }
        }
        let described = admin.describe_configs_of(&Vec::from_iter(found.keys().map(String::as_str)), *timeout_ms)?;
        for (name, configs) in described {
            let (topic, configs) = (found.entry(name).or_default(), configs?);
            topic.settings.configs.extend(own_settings(configs.clone()));
            for (name, config) in configs {
                let value = config.value.unwrap_or_default();
                // Another cluster must accept the same records.
                if name == MESSAGE_BYTES && value.parse().is_ok_and(|bytes: i64| bytes > DEFAULT_MESSAGE_BYTES) {
                    topic.settings.configs.insert(name.clone(), value.clone());
                }
                topic.configs.insert(name, value);
            }
        }
        Ok(found)
    }

    fn group(&mut self) -> Result<ClusterGroup> {
        let found = self.clients.group_now();
        let has_topology = found
            .as_ref()
            .is_ok_and(|group| matches!(group.kind, crate::upgrade::GroupType::Streams { .. }));
        let (members, offsets) = match found {
            Ok(group) => (Vec::new(), group.offsets),
            Err(UpgradeError::Live { members, .. }) => (
                members,
                offsets_so_far(&self.clients.target).map_err(SavepointError::cluster)?,
            ),
            Err(error) => return Err(error.into()),
        };
        let offsets = offsets
            .into_iter()
            .map(|it| (TopicPartition::new(&*it.topic, it.partition), it));
        Ok(ClusterGroup {
            members,
            has_topology,
            offsets: offsets.collect(),
        })
    }

    fn list(&mut self, partitions: &[TopicPartition], edge: Edge) -> Result<BTreeMap<TopicPartition, i64>> {
        let list = |which| self.clients.offsets(partitions, which);
        let listed = match edge {
            Edge::Start => list(OffsetSpec::Earliest)?,
            Edge::End => list(OffsetSpec::Latest)?,
            Edge::Time(time_ms) => offsets_at(time_ms, list(OffsetSpec::Latest)?, list)?,
            Edge::Stable => {
                let Clients { admin, timeout_ms, .. } = self.clients;
                let listed =
                    admin.list_offsets(partitions, OffsetSpec::Latest, Isolation::ReadCommitted, *timeout_ms)?;
                listed.into_iter().map(|(at, listed)| (at, listed.offset)).collect()
            }
        };
        Ok(listed.into_iter().collect())
    }

    fn read(&mut self, ranges: &Ranges, reach: Reach, visit: RecordVisitor<'_>) -> Result<()> {
        let starts = Vec::from_iter(ranges.iter().map(|(at, range)| (at.clone(), range.start)));
        let ends = Vec::from_iter(ranges.values().map(|range| range.end));
        let isolation = match reach {
            Reach::Stable => Isolation::ReadCommitted,
            Reach::All => Isolation::ReadUncommitted,
        };
        let mut failure = None;
        let read = self.clients.read_between(&starts, &ends, isolation, |at, record| {
            if failure.is_none() {
                failure = visit(at, &record).err();
            }
            Ok(failure.is_none())
        });
        match failure {
            Some(error) => Err(error),
            None => Ok(read?),
        }
    }

    fn batches(&mut self, at: &TopicPartition, range: Range<i64>) -> std::result::Result<Vec<BatchHead>, Missing> {
        let mut batches = Vec::new();
        walk(&mut self.logs, at, range, Reach::All, |_, batch| batches.push(*batch))?;
        Ok(batches)
    }

    fn survey(&mut self) -> std::result::Result<Option<Survey>, Missing> {
        self.clients.survey()
    }

    fn now_ms(&self) -> i64 {
        self.logs.now_ms()
    }

    fn pause(&mut self, ms: u32) {
        self.logs.pause(ms);
    }
}

impl RestoreCluster for KafkaCluster<'_> {
    fn validate(&mut self, topics: &BTreeMap<String, TopicSettings>) -> Result<Vec<String>> {
        let specs = Vec::from_iter(topics.iter().map(|(name, settings)| self.spec(name, settings)));
        let mut refusals = Vec::new();
        for (_, result) in self.clients.admin.validate_topics(&specs, self.clients.timeout_ms)? {
            match result {
                Err(error) if error.kind != ClientErrorKind::TopicExists => refusals.push(error.to_string()),
                _ => {}
            }
        }
        Ok(refusals)
    }

    fn recreate(&mut self, topic: &str, settings: &TopicSettings) -> Result<()> {
        let mut spec = self.spec(topic, settings);
        self.clients.recreate_topic(&spec)?;
        // Only an existing topic shows whether the brokers would reject old timestamps, and how long they can delay compaction.
        let configs = self.clients.admin.describe_configs(topic, self.clients.timeout_ms)?;
        let needed = self.clients.settings_for_old_records(topic, &configs);
        if !needed.is_empty() {
            spec.configs.extend(needed);
            self.clients.recreate_topic(&spec)?;
        }
        Ok(())
    }

    fn use_append_time(&mut self, topic: &str) -> Result<()> {
        let config = ("message.timestamp.type".to_owned(), "LogAppendTime".to_owned());
        let (admin, timeout_ms) = (&self.clients.admin, self.clients.timeout_ms);
        admin.set_configs(topic, &[config], timeout_ms).map_err(|error| {
            SavepointError::Refused(format!(
                "--take-over needs AlterConfigs on {topic}, and has failed: {error}"
            ))
        })
    }

    fn delete(&mut self, topic: &str) -> Result<()> {
        Ok(self.clients.delete_everywhere(topic)?)
    }

    fn delete_group(&mut self) -> Result<()> {
        match delete_group(&self.clients.target).map_err(SavepointError::cluster)? {
            EmptyGroupOutcome::HasMembers => Err(self.clients.live().into()),
            _ => Ok(()),
        }
    }

    fn restart_history(&mut self, deployed: Option<&TopologyLock>) -> Result<()> {
        match deployed {
            Some(lock) => self.clients.restart_history(lock)?,
            None => self.clients.clear_history()?,
        }
        Ok(self.clients.delete_saved_offsets()?)
    }

    fn append(&mut self, topic: &str, record: &SavedRecord<'_>) -> Result<()> {
        let copier = match &mut self.copier {
            Some(copier) => copier,
            none => none.insert(Copier::new(self.clients, "the savepoint", "the internal topics")?),
        };
        let headers = record.headers.iter().copied();
        Ok(copier.push_to(
            topic,
            record.partition,
            record.timestamp_ms,
            record.key,
            record.value,
            headers,
        )?)
    }

    fn flush(&mut self) -> Result<()> {
        self.copier.take().map(Copier::finish).transpose()?;
        Ok(())
    }

    fn commit(&mut self, offsets: &[GroupOffset]) -> Result<()> {
        Ok(self.clients.set_offsets(offsets)?)
    }
}
