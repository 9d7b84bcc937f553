//! What the programs have in common that use the clients without a topology.

use std::env;

use anyhow::{Context, Result, ensure};
use streams_core::TopicPartition;
use streams_core::fetch::{Fetched, PartitionBatch, PartitionId};
use streams_core::kafka::admin::{Isolation, OffsetSpec};
use streams_core::kafka::consumer::{AssignedPartition, BatchConsumer, MAX_BATCH_RECORDS};
use streams_core::kafka::producer::OffsetCommit;

/// How long Kafka may take to answer, milliseconds.
pub const LIMIT_MS: u64 = 60_000;

/// Where the broker is, these settings, and more from the environment (`name=value,name=value`); a later one wins.
pub fn settings(variable: &str, own: &[(&str, &str)]) -> Vec<(String, String)> {
    let bootstrap = env::var("KAFKA_BOOTSTRAP").unwrap_or_else(|_| "127.0.0.1:9092".to_owned());
    let mut all = vec![("bootstrap.servers".to_owned(), bootstrap)];
    all.extend(
        own.iter()
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned())),
    );
    let given = env::var(variable).unwrap_or_default();
    let pairs = given.split(',').filter_map(|pair| pair.split_once('='));
    all.extend(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())));
    all
}

/// A consumer at the committed offsets of the group (or the start), and the ends of the log.
#[derive(Debug)]
pub struct Input {
    /// The client.
    pub consumer: BatchConsumer,
    partitions: Vec<Position>,
}

#[derive(Debug)]
struct Position {
    topic_partition: TopicPartition,
    next: i64,
    end: i64,
    moved: bool,
}

impl Input {
    /// Opens all partitions of a topic.
    ///
    /// # Errors
    /// What Kafka answers.
    pub fn open(topic: &str, group: &str) -> Result<Self> {
        Self::open_to(topic, group, Isolation::ReadCommitted)
    }

    /// As [`open`](Self::open), with the ends behind transactions whose markers are not written yet.
    ///
    /// # Errors
    /// What Kafka answers.
    pub fn open_to_the_last(topic: &str, group: &str) -> Result<Self> {
        Self::open_to(topic, group, Isolation::ReadUncommitted)
    }

    fn open_to(topic: &str, group: &str, ends: Isolation) -> Result<Self> {
        let own = [("group.id", group), ("isolation.level", "read_committed")];
        let consumer = BatchConsumer::new(settings("CONSUMER", &own))?;
        let (_, described) = consumer
            .metadata(&[topic], LIMIT_MS)?
            .pop()
            .context("no answer about the topic")?;
        let all: Vec<_> = (0..described?.partitions)
            .map(|number| TopicPartition::new(topic, number))
            .collect();
        let ends = consumer.list_offsets(&all, OffsetSpec::Latest, ends, LIMIT_MS)?;
        let starts = consumer.committed(&all, LIMIT_MS)?;
        let position = |((topic_partition, committed), (_, end)): ((TopicPartition, Option<_>), (_, _))| {
            let next = committed.map_or(0, |committed: streams_core::kafka::consumer::CommittedOffset| {
                committed.offset
            });
            let end: streams_core::kafka::admin::ListedOffset = end;
            Position {
                topic_partition,
                next,
                end: end.offset,
                moved: false,
            }
        };
        let partitions: Vec<Position> = starts.into_iter().zip(ends).map(position).collect();
        let mut input = Input { consumer, partitions };
        input.assign(1)?;
        Ok(input)
    }

    /// Returns the topic's partitions.
    pub fn topic_partitions(&self) -> Vec<TopicPartition> {
        Vec::from_iter(self.partitions.iter().map(|it| it.topic_partition.clone()))
    }

    /// Skips all records that the topic has now, committed or not.
    ///
    /// # Errors
    /// Fails if Kafka does not respond.
    pub fn skip_to_the_last(&mut self) -> Result<()> {
        let (all, uncommitted) = (self.topic_partitions(), Isolation::ReadUncommitted);
        let ends = self
            .consumer
            .list_offsets(&all, OffsetSpec::Latest, uncommitted, LIMIT_MS)?;
        for (position, (_, end)) in self.partitions.iter_mut().zip(ends) {
            (position.next, position.end) = (end.offset, end.offset);
        }
        self.assign(2)
    }

    fn assign(&mut self, incarnation: u64) -> Result<()> {
        let assigned = (0..).zip(&self.partitions).map(|(id, position)| AssignedPartition {
            topic: position.topic_partition.topic.to_string(),
            partition: position.topic_partition.partition,
            start_offset: position.next,
            id: PartitionId(id),
            incarnation,
        });
        Ok(self.consumer.assign(&assigned.collect::<Vec<_>>())?)
    }

    /// Returns the topic's partition count.
    pub fn partitions(&self) -> usize {
        self.partitions.len()
    }

    /// The sum of their end offsets.
    pub fn ends(&self) -> i64 {
        self.partitions.iter().map(|position| position.end).sum()
    }

    /// Notes that everything before `next` is read.
    ///
    /// # Errors
    /// When the partition is not of this topic.
    pub fn advance(&mut self, partition: PartitionId, next: i64) -> Result<()> {
        let position = self
            .partitions
            .get_mut(partition.0 as usize)
            .context("an unknown partition")?;
        position.next = position.next.max(next);
        position.moved = true;
        Ok(())
    }

    /// Whether everything is read that was there when it was opened.
    pub fn at_end(&self) -> bool {
        self.partitions.iter().all(|position| position.next >= position.end)
    }

    /// Hands over everything that was there when it was opened, and maybe more.
    ///
    /// # Errors
    /// What Kafka answers, or that nothing comes for [`LIMIT_MS`].
    pub fn read_to_end(&mut self, mut take: impl FnMut(&PartitionBatch)) -> Result<()> {
        let mut fetched = Vec::new();
        while !self.at_end() {
            self.consumer.fetch(MAX_BATCH_RECORDS, LIMIT_MS, &mut fetched)?;
            ensure!(!fetched.is_empty(), "nothing more comes: {:?}", self.partitions);
            for element in fetched.drain(..) {
                match element {
                    Fetched::Records(batch) => {
                        take(&batch);
                        self.advance(batch.partition, batch.offset(batch.len().saturating_sub(1)) + 1)?;
                    }
                    Fetched::Eof { partition, offset, .. } => self.advance(partition, offset)?,
                    Fetched::Error(error) => return Err(error.into()),
                }
            }
        }
        Ok(())
    }

    /// The positions that moved since the last call.
    pub fn commits(&mut self) -> Vec<OffsetCommit> {
        let commit = |position: &mut Position| {
            std::mem::take(&mut position.moved).then(|| OffsetCommit {
                topic: position.topic_partition.topic.to_string(),
                partition: position.topic_partition.partition,
                offset: position.next,
                leader_epoch: -1,
                metadata: String::new(),
            })
        };
        self.partitions.iter_mut().filter_map(commit).collect()
    }
}
