//! Answers the questions of the commit checks from a Kafka cluster.

use std::collections::BTreeMap;
use std::ops::Range;

use streams_core_client::group::TransactionClient;

use super::admin::{AdminClient, Isolation, OffsetSpec};
use super::clock::Clock;
use super::errors::ClientErrorKind;
use super::group::{GroupTarget, committed_offsets, offsets_so_far};
use super::upgrade::Clients;
use crate::TopicPartition;
use crate::codec::offset_copy::short_id;
use crate::config::StreamsConfig;
use crate::fetch::FetchedRecord;
use crate::membership::codec::probe::LogSlice;
use crate::membership::codec::transactions::{ActiveProducer, DescribedTransaction};
use crate::runtime::commit_check::{Decision, GroupState, Missing, Reach, TopicIds, TransactionLogs};

/// The transactions of one application on its cluster.
pub struct ClusterTransactions {
    client: TransactionClient,
    target: GroupTarget,
    config: StreamsConfig,
    admin: AdminClient,
    clock: Clock,
}

impl ClusterTransactions {
    /// Creates a reader that connects on first use.
    #[must_use]
    pub fn new(config: &StreamsConfig, target: &GroupTarget, admin: &AdminClient) -> Self {
        ClusterTransactions {
            client: TransactionClient::new(target.clone()),
            target: target.clone(),
            config: config.clone(),
            admin: admin.clone(),
            clock: Clock::new(),
        }
    }

    /// Closes the connections to the partitions' leaders.
    pub fn disconnect(&mut self) {
        self.client = TransactionClient::new(self.target.clone());
    }

    fn clients(&self) -> Result<Clients, Missing> {
        Clients::new(&self.config, "check").map_err(unavailable)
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

    fn start_of(&mut self, at: &TopicPartition) -> Result<i64, Missing> {
        // This tells a deleted topic from a failure.
        self.end_of(at)?;
        let starts = self.clients()?.offsets(std::slice::from_ref(at), OffsetSpec::Earliest);
        Ok(starts.map_err(unavailable)?.first().map_or(0, |(_, start)| *start))
    }

    fn end_of(&mut self, at: &TopicPartition) -> Result<i64, Missing> {
        let end = self.client.ends(std::slice::from_ref(at)).remove(at);
        end.unwrap_or(Err(Missing::Deleted))
    }

    fn are_empty(&mut self, partitions: &[TopicPartition]) -> bool {
        self.client.ends(partitions).values().all(|end| matches!(end, Ok(0)))
    }

    fn read(
        &mut self,
        at: &TopicPartition,
        range: Range<i64>,
        reach: Reach,
        visit: &mut dyn FnMut(&FetchedRecord<'_>),
    ) -> Result<(), Missing> {
        // Unlike a consumer, this fails at once without a permission or a leader.
        let first = (self.client).fetch(&BTreeMap::from([(at.clone(), range.start)]), Reach::Stable);
        let start = match first.into_values().next() {
            Some(Err(Missing::Deleted)) => self.start_of(at)?.max(range.start),
            Some(Err(missing)) => return Err(missing),
            _ => range.start,
        };
        let isolation = match reach {
            Reach::Stable => Isolation::ReadCommitted,
            Reach::All => Isolation::ReadUncommitted,
        };
        let read = self
            .clients()?
            .read_between(&[(at.clone(), start)], &[range.end], isolation, |_, record| {
                visit(&record);
                Ok(true)
            });
        read.map_err(unavailable)
    }

    fn offsets(&mut self) -> Result<GroupState, Missing> {
        // An offset that is committed between the two requests is then pending and known, never neither.
        let pending = committed_offsets(&self.target, None).map_err(unavailable)?.undecided;
        let committed = offsets_so_far(&self.target).map_err(unavailable)?;
        Ok(GroupState { committed, pending })
    }

    fn pending_among(&mut self, partitions: &[TopicPartition]) -> Result<Vec<TopicPartition>, Missing> {
        let offsets = committed_offsets(&self.target, Some(partitions)).map_err(unavailable)?;
        Ok(offsets.undecided)
    }

    fn topic_ids(&mut self, topics: &[&str]) -> Result<TopicIds, Missing> {
        let mut ids = TopicIds::new();
        if topics.is_empty() {
            return Ok(ids);
        }
        let described = self.admin.describe_topics(topics, self.target.request_timeout_ms);
        for (name, topic) in described.map_err(unavailable)? {
            match topic {
                Ok(topic) => ids.extend([(name, short_id(topic.topic_id))]),
                Err(error) if matches!(error.kind, ClientErrorKind::UnknownTopic | ClientErrorKind::Denied(_)) => {}
                Err(error) => return Err(unavailable(error)),
            }
        }
        Ok(ids)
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
        decision: Decision,
    ) -> Result<(), Missing> {
        self.client
            .write_markers(producer, partitions, decision == Decision::Commit)
    }

    fn now_ms(&self) -> i64 {
        self.clock.now_ms()
    }

    #[allow(clippy::disallowed_methods, reason = "a pause between requests to the brokers")]
    fn pause(&mut self, ms: u32) {
        std::thread::sleep(std::time::Duration::from_millis(ms.into()));
    }
}
