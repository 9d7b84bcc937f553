//! Answers the questions of the commit checks from a Kafka cluster.

use std::collections::BTreeMap;
use std::ops::Range;

use streams_core_client::__private::TransactionClient;
use streams_core_engine::__private::{LogCopy, Missing, Reach, TransactionLogs};
use streams_core_group::__private::LogSlice;
use streams_core_record::__private::Manifest;

use super::admin::{AdminClient, Isolation, OffsetSpec};
use super::errors::{ClientError, ClientErrorKind};
use super::group::{GroupTarget, committed_offsets, offsets_so_far};
use super::upgrade::{Clients, UpgradeError};
use crate::codec::offset_copy::topic_name;
use crate::config::StreamsConfig;
use crate::membership::codec::transactions::{ActiveProducer, DescribedTransaction};
use crate::{GroupOffset, TopicPartition};

/// The transactions of one application on its cluster.
pub struct ClusterTransactions {
    client: TransactionClient,
    target: GroupTarget,
    config: StreamsConfig,
}

impl ClusterTransactions {
    /// Creates a reader that connects on first use.
    #[must_use]
    pub fn new(config: &StreamsConfig, target: &GroupTarget) -> Self {
        ClusterTransactions {
            client: TransactionClient::new(target.clone()),
            target: target.clone(),
            config: config.clone(),
        }
    }

    /// Returns the application's copy of the offsets, if its topic exists and may be described.
    ///
    /// # Errors
    /// Fails if the brokers do not respond.
    pub fn find_copy(&self, admin: &AdminClient) -> Result<Option<LogCopy>, ClientError> {
        let id = &self.config.application_id;
        let described = admin.describe_topics(&[&topic_name(id)], self.target.request_timeout_ms)?;
        match described.into_iter().next().map(|(_, topic)| topic) {
            Some(Ok(topic)) => Ok(Some(LogCopy::new(id, topic.topic_id))),
            Some(Err(error)) if !matches!(error.kind, ClientErrorKind::UnknownTopic | ClientErrorKind::Denied(_)) => {
                Err(error)
            }
            _ => Ok(None),
        }
    }

    fn read_manifests(&self, at: &TopicPartition, range: Range<i64>) -> Result<Vec<Manifest>, UpgradeError> {
        let (clients, mut manifests) = (Clients::new(&self.config, "check")?, Vec::new());
        let from = [(at.clone(), range.start)];
        clients.read_between(&from, &[range.end], Isolation::ReadUncommitted, |_, record| {
            match Manifest::decode(record.key.unwrap_or_default(), record.value.unwrap_or_default()) {
                Ok(manifest) => manifests.extend(manifest),
                Err(error) => tracing::warn!(%error, offset = record.offset, "a transaction cannot be checked"),
            }
            Ok(true)
        })?;
        // A retry writes a manifest twice.
        manifests.sort_by_key(|manifest| manifest.position);
        manifests.dedup_by_key(|manifest| manifest.position);
        Ok(manifests)
    }

    fn start_of(&self, at: &TopicPartition) -> Result<i64, UpgradeError> {
        let clients = Clients::new(&self.config, "check")?;
        let starts = clients.offsets(std::slice::from_ref(at), OffsetSpec::Earliest)?;
        Ok(starts.first().map_or(0, |(_, start)| *start))
    }
}

fn unavailable(error: impl std::fmt::Display) -> Missing {
    Missing::Unavailable(error.to_string())
}

impl TransactionLogs for ClusterTransactions {
    fn fetch(
        &mut self,
        from: &BTreeMap<TopicPartition, i64>,
        reach: Reach,
    ) -> BTreeMap<TopicPartition, Result<LogSlice, Missing>> {
        self.client.fetch(from, reach)
    }

    fn end_of(&mut self, at: &TopicPartition) -> Result<i64, Missing> {
        let end = self.client.ends(std::slice::from_ref(at)).remove(at);
        end.unwrap_or(Err(Missing::Deleted))
    }

    fn are_empty(&mut self, partitions: &[TopicPartition]) -> bool {
        self.client.ends(partitions).values().all(|end| matches!(end, Ok(0)))
    }

    fn manifests(&mut self, at: &TopicPartition, range: Range<i64>) -> Result<Vec<Manifest>, Missing> {
        // Unlike a consumer, this fails at once without a permission or a leader.
        let first = (self.client).fetch(&BTreeMap::from([(at.clone(), range.start)]), Reach::Stable);
        let start = match first.into_values().next() {
            Some(Err(Missing::Deleted)) => self.start_of(at).map_err(unavailable)?.max(range.start),
            Some(Err(missing)) => return Err(missing),
            _ => range.start,
        };
        self.read_manifests(at, start..range.end).map_err(unavailable)
    }

    fn offsets(&mut self) -> Result<(Vec<GroupOffset>, Vec<TopicPartition>), Missing> {
        // An offset that is committed between the two requests is then pending and known, never neither.
        let pending = committed_offsets(&self.target, None).map_err(unavailable)?.undecided;
        Ok((offsets_so_far(&self.target).map_err(unavailable)?, pending))
    }

    fn partitions(&mut self, topics: &[&str]) -> Result<Vec<TopicPartition>, Missing> {
        self.client.partitions(topics)
    }

    fn producers(
        &mut self,
        partitions: &[TopicPartition],
    ) -> BTreeMap<TopicPartition, Result<Vec<ActiveProducer>, Missing>> {
        self.client.producers(partitions)
    }

    fn describe(&mut self, transactional_id: &str) -> Result<DescribedTransaction, Missing> {
        self.client.describe(transactional_id)
    }

    fn write_markers(
        &mut self,
        producer: &DescribedTransaction,
        partitions: &[TopicPartition],
        commits: bool,
    ) -> Result<(), Missing> {
        self.client.write_markers(producer, partitions, commits)
    }
}
