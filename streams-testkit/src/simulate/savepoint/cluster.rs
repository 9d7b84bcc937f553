//! Answers the requests of the shipped savepoint logic. While the application runs, the world moves on between any two of them.

use std::collections::BTreeMap;
use std::ops::Range;

use streams_core::TopicPartition;
use streams_core::codec::SavedRecord;
use streams_core::membership::codec::fetch::BatchHead;
use streams_core::record::GroupOffset;
use streams_core::runtime::Ranges;
use streams_core::runtime::commit_check::{LogCopy, Missing, Reach, Survey, TransactionLogs as _, walk};
use streams_core::savepoint::{
    ClusterGroup, ClusterTopic, Edge, RecordVisitor, RestoreCluster, SaveCluster, SavepointError, TopicSettings,
};
use streams_core::test_driver::{Log, LogRecord, MemoryBroker, MemoryTransactions};
use streams_core::topology::TopologyLock;

use super::{Recovery, copy_partition};
use crate::simulate::retention::DELETE_RETENTION_MS;
use crate::simulate::scenario::APPLICATION_ID;
use crate::simulate::world::World;

type Result<T> = std::result::Result<T, SavepointError>;

/// How long a read waits for an open transaction, in ms.
const STALLED_MS: i64 = 90_000;
/// How long a request waits for the next commit, in ms.
const COMMIT_WAIT_MS: i64 = 500;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Application {
    Running,
    Stopped,
}

/// How the world moves on during the requests.
#[derive(Clone, Copy)]
enum Pace {
    /// Each request takes up to this many milliseconds.
    Latency(u64),
    /// Time passes only around the cut, from one commit to the next. Otherwise most inputs would be processed before the cut.
    Commits,
}

/// What the brokers remove while the savepoint is created.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Cleaning {
    Changelogs,
    ChangelogsAndInputs,
}

/// How far an attempt to save has come. It reads the copy of the offsets from its start, and next lists its end as the cut.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Following,
    BeforeCut,
    AfterCut,
}

pub(super) struct SimulatedCluster<'w, 's> {
    world: &'w mut World<'s>,
    application: Application,
    pace: Pace,
    cleaning: Cleaning,
    phase: Phase,
    /// The time that has passed while the world stood still.
    waited_ms: i64,
    pub(super) recovery: Recovery,
    /// An input with `cleanup.policy=compact`.
    pub(super) compacted: Option<std::sync::Arc<str>>,
    /// The version in the topology history.
    pub(super) deployed: Option<TopologyLock>,
    /// The number of changes after which the process is killed.
    pub(super) requests_left: Option<u64>,
    /// The end of the copy of the offsets at the last cut.
    pub(super) cut: i64,
    /// Whether a check has met a marker fault or a missing permission.
    pub(super) has_met_fault: bool,
}

fn failed(cause: impl ToString) -> SavepointError {
    SavepointError::Cluster(cause.to_string().into())
}

pub(super) fn batches(
    broker: &mut MemoryBroker,
    at: &TopicPartition,
    range: Range<i64>,
) -> std::result::Result<Vec<BatchHead>, Missing> {
    let mut batches = Vec::new();
    walk(&mut MemoryTransactions(broker), at, range, Reach::All, |_, batch| {
        batches.push(*batch)
    })?;
    Ok(batches)
}

impl<'w, 's> SimulatedCluster<'w, 's> {
    pub(super) fn new(world: &'w mut World<'s>, application: Application) -> Self {
        SimulatedCluster {
            pace: match world.rng.below(12) {
                step @ 0..4 => Pace::Latency(4 << (2 * step)),
                _ => Pace::Commits,
            },
            cleaning: match world.rng.below(4) {
                0 => Cleaning::ChangelogsAndInputs,
                _ => Cleaning::Changelogs,
            },
            phase: Phase::Following,
            world,
            application,
            waited_ms: 0,
            recovery: Recovery::SameInputs,
            compacted: None,
            deployed: None,
            requests_left: None,
            cut: i64::MAX,
            has_met_fault: false,
        }
    }

    fn pass(&mut self, ms: i64) {
        let until_ms = self.world.now_ms + ms;
        if self.application == Application::Running {
            self.world.run_until(until_ms);
        }
        self.waited_ms += until_ms - self.world.now_ms;
    }

    /// Lets a request take its time, in which the cleaner may run.
    fn delay(&mut self) {
        if self.application == Application::Stopped {
            return;
        }
        match self.pace {
            Pace::Latency(longest_ms) => {
                let ms = self.world.random_ms(longest_ms);
                self.pass(ms);
            }
            Pace::Commits if self.phase != Phase::Following && self.world.rng.below(4) == 0 => self.wait_for_commit(),
            Pace::Commits => {}
        }
        if self.world.rng.below(12) == 0 {
            self.world.compact();
            if self.cleaning == Cleaning::ChangelogsAndInputs && self.world.trim_inputs() {
                self.world.profile.count("inputs trimmed while saving");
            }
        }
    }

    /// Lets time pass until the copy of the offsets grows.
    fn wait_for_commit(&mut self) {
        let copy = copy_partition();
        let end = self.world.broker.log(&copy).map(Log::high_watermark);
        let deadline_ms = self.now_ms() + COMMIT_WAIT_MS;
        while self.now_ms() < deadline_ms && self.world.broker.log(&copy).map(Log::high_watermark) == end {
            self.pass(1);
        }
    }

    fn change(&mut self) -> Result<&mut MemoryBroker> {
        if let Some(left) = &mut self.requests_left {
            *left = left.checked_sub(1).ok_or_else(|| failed("killed"))?;
        }
        Ok(&mut self.world.broker)
    }

    fn log(&self, at: &TopicPartition) -> Result<&Log> {
        self.world
            .broker
            .log(at)
            .ok_or_else(|| failed(format!("{at} does not exist")))
    }

    fn read_part(
        &mut self,
        at: &TopicPartition,
        range: Range<i64>,
        reach: Reach,
        visit: RecordVisitor<'_>,
    ) -> Result<()> {
        let deadline_ms = self.now_ms() + STALLED_MS;
        while reach == Reach::Stable && self.log(at)?.last_stable_offset() < range.end {
            if self.now_ms() > deadline_ms {
                return Err(failed(format!("{at} has an open transaction")));
            }
            self.pass(20);
        }
        if range.start < self.log(at)?.log_start() {
            return Err(failed(format!("offset {} of {at} is out of range", range.start)));
        }
        let mut result = Ok(());
        let read = MemoryTransactions(&mut self.world.broker).read(at, range, reach, &mut |record| {
            if result.is_ok() {
                result = visit(at, record);
            }
        });
        read.map_err(failed).and(result)
    }
}

impl SaveCluster for SimulatedCluster<'_, '_> {
    fn describe(&mut self, topics: &[&str]) -> Result<BTreeMap<String, ClusterTopic>> {
        let mut described = BTreeMap::new();
        for name in topics {
            let Some(partitions) = self.world.broker.partitions(name) else {
                continue;
            };
            let mut topic = ClusterTopic {
                id: MemoryTransactions::TOPIC_ID,
                ..ClusterTopic::default()
            };
            topic.settings.partitions = partitions;
            if self.world.scenario.changelogs.iter().any(|log| log.topic == *name) {
                topic.id = [7; 16];
                topic.configs.insert("cleanup.policy".to_owned(), "compact".to_owned());
                topic
                    .configs
                    .insert("delete.retention.ms".to_owned(), DELETE_RETENTION_MS.to_string());
            } else if self.recovery == Recovery::Mirror {
                topic.id = [9; 16];
            }
            if self.compacted.as_deref() == Some(name) {
                topic.configs.insert("cleanup.policy".to_owned(), "compact".to_owned());
            }
            described.insert((*name).to_owned(), topic);
        }
        Ok(described)
    }

    fn group(&mut self) -> Result<ClusterGroup> {
        self.delay();
        let committed = MemoryTransactions(&mut self.world.broker)
            .offsets()
            .map_err(failed)?
            .committed;
        Ok(ClusterGroup {
            has_topology: false,
            members: Vec::from_iter((self.application == Application::Running).then(|| "an instance".to_owned())),
            offsets: committed
                .into_iter()
                .map(|it| (TopicPartition::new(&*it.topic, it.partition), it))
                .collect(),
        })
    }

    fn list(&mut self, partitions: &[TopicPartition], edge: Edge) -> Result<BTreeMap<TopicPartition, i64>> {
        self.delay();
        let is_copy = partitions == [copy_partition()];
        if is_copy && edge == Edge::Start {
            self.phase = Phase::BeforeCut;
        }
        let is_cut = is_copy && edge == Edge::End && self.phase == Phase::BeforeCut;
        if is_cut && matches!(self.pace, Pace::Commits) {
            for _ in 0..=self.world.rng.below(6) {
                self.wait_for_commit();
            }
        }
        let mut offsets = BTreeMap::new();
        for at in partitions {
            let log = self.log(at)?;
            let offset = match edge {
                Edge::Start => log.log_start(),
                Edge::Stable => log.last_stable_offset(),
                Edge::End => log.high_watermark(),
                Edge::Time(time_ms) => log.offset_of_time(time_ms),
            };
            if is_cut {
                self.cut = offset;
                self.phase = Phase::AfterCut;
            }
            offsets.insert(at.clone(), offset);
        }
        Ok(offsets)
    }

    fn read(&mut self, ranges: &Ranges, reach: Reach, visit: RecordVisitor<'_>) -> Result<()> {
        for (at, range) in ranges.iter().filter(|(_, range)| !range.is_empty()) {
            let middle = range.start.midpoint(range.end);
            self.read_part(at, range.start..middle, reach, visit)?;
            self.delay();
            self.read_part(at, middle..range.end, reach, visit)?;
        }
        Ok(())
    }

    fn batches(&mut self, at: &TopicPartition, range: Range<i64>) -> std::result::Result<Vec<BatchHead>, Missing> {
        self.delay();
        if *at != copy_partition() && self.compacted.is_none() {
            self.world.profile.count("cut among interleaved transactions");
        }
        batches(&mut self.world.broker, at, range)
    }

    fn survey(&mut self) -> std::result::Result<Option<Survey>, Missing> {
        self.delay();
        self.has_met_fault |= self.world.has_marker_fault() || self.world.has_unchecked_topic();
        let copy = LogCopy::new(APPLICATION_ID, MemoryTransactions::TOPIC_ID);
        Survey::of_group(&copy, &mut MemoryTransactions(&mut self.world.broker)).map(Some)
    }

    fn now_ms(&self) -> i64 {
        self.world.now_ms + self.waited_ms
    }

    fn pause(&mut self, ms: u32) {
        self.pass(ms.into());
    }
}

/// The new cluster has all its topics from the start, and no history.
impl RestoreCluster for SimulatedCluster<'_, '_> {
    fn validate(&mut self, _: &BTreeMap<String, TopicSettings>) -> Result<Vec<String>> {
        Ok(Vec::new())
    }

    fn recreate(&mut self, topic: &str, _: &TopicSettings) -> Result<()> {
        self.delete(topic)
    }

    fn use_append_time(&mut self, topic: &str) -> Result<()> {
        Err(failed(format!("the simulator cannot change the configs of {topic}")))
    }

    fn delete(&mut self, topic: &str) -> Result<()> {
        MemoryTransactions(self.change()?).recreate(topic);
        Ok(())
    }

    fn delete_group(&mut self) -> Result<()> {
        let partitions = self.world.source_partitions();
        let broker = self.change()?;
        for at in &partitions {
            broker.set_committed(at, None);
        }
        Ok(())
    }

    fn restart_history(&mut self, deployed: Option<&TopologyLock>) -> Result<()> {
        self.change()?;
        self.deployed = deployed.cloned();
        Ok(())
    }

    fn append(&mut self, topic: &str, record: &SavedRecord<'_>) -> Result<()> {
        let at = TopicPartition::new(topic, record.partition);
        let record = LogRecord {
            offset: 0,
            timestamp_ms: record.timestamp_ms,
            key: record.key.map(Vec::from),
            value: record.value.map(Vec::from),
            headers: record.headers.iter().copied().collect(),
        };
        let log = self.change()?.log_mut(&at);
        log.ok_or_else(|| failed(format!("{at} does not exist")))?
            .append(record, None);
        Ok(())
    }

    fn flush(&mut self) -> Result<()> {
        self.change().map(drop)
    }

    fn commit(&mut self, offsets: &[GroupOffset]) -> Result<()> {
        for offset in offsets {
            let at = TopicPartition::new(&*offset.topic, offset.partition);
            self.change()?
                .set_committed(&at, Some((offset.offset, offset.metadata.clone())));
        }
        Ok(())
    }
}
