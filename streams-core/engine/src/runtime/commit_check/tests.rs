//! The checks and the repair on the in-memory broker. The simulator tests the protocol as a whole.
#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

mod lost_markers;
mod probes;
mod repairs;

use super::background::{CHECK_MS, REFRESH_MS};
use super::*;
use crate::Headers;
use crate::codec::offset_copy::{CopyWriter, SavedOffset};
use crate::test_driver::broker::markers::{MarkerFate, MemoryTransactions};
use crate::test_driver::{Log, MemoryBroker, ProducerSession};
use crate::topology::test_support::topology;
use crate::topology::{InternalTopicDefaults, plan_of};
use Decision::{Abort, Commit as Commits};
use MarkerFate::{Lost, Reversed, Written};

const ID: &str = "app-1";

/// An application whose transactions each consume one record, and write to one output.
struct Writer {
    broker: MemoryBroker,
    transactional_id: &'static str,
    session: ProducerSession,
    checks: CommitChecks,
    out: TopicPartition,
    /// Where a marker can fail; `None` is the group's offsets.
    faulty: Vec<Option<TopicPartition>>,
    /// The offset of its next input record.
    offset: i64,
    /// Whether it writes manifests, unlike 0.1.2.
    has_manifests: bool,
    now_ms: i64,
}

fn copy() -> LogCopy {
    LogCopy::new("app", MemoryTransactions::TOPIC_ID)
}

fn input() -> TopicPartition {
    TopicPartition::new("in", 0)
}

fn plan_reading(input: &str) -> Arc<TopologyPlan> {
    let topology = topology(&[&format!("source named: {input}")]);
    Arc::new(plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap())
}

fn record(key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>) -> LogRecord {
    LogRecord {
        offset: 0,
        timestamp_ms: 0,
        key: Some(key.into()),
        value: Some(value.into()),
        headers: Headers::default(),
    }
}

impl Writer {
    fn new() -> Self {
        Writer::to("out")
    }

    fn to(topic: &str) -> Self {
        let (mut broker, out) = (MemoryBroker::default(), TopicPartition::new(topic, 0));
        broker.create_topic(&copy().at.topic, 1);
        broker.create_topic("in", 2);
        broker.create_topic(topic, 1);
        broker.delay_markers(true);
        let mut writer = Writer {
            transactional_id: ID,
            session: broker.init_producer(ID),
            broker,
            checks: CommitChecks::new("app", ID, &[]),
            faulty: vec![Some(out.clone())],
            out,
            offset: 0,
            has_manifests: true,
            now_ms: 0,
        };
        writer.restart().unwrap();
        writer
    }

    fn logs(&mut self) -> MemoryTransactions<'_> {
        MemoryTransactions(&mut self.broker)
    }

    fn log(&mut self, at: &TopicPartition) -> &mut Log {
        self.broker.log_mut(at).unwrap()
    }

    /// Starts a new process, and ends what has lost its marker. It does not stop for a torn commit.
    fn restart(&mut self) -> Result<(), Blocked> {
        self.session = self.broker.init_producer(self.transactional_id);
        self.checks = CommitChecks::new("app", self.transactional_id, &[&self.out.topic]);
        self.checks.add_inputs(&plan_reading("in"));
        self.checks.on_producer(ProducerEvent::Initialized, self.now_ms);
        self.settle()?;
        let committed = [(input(), self.broker.committed(&input()).cloned())];
        self.offset = committed[0].1.as_ref().map_or(0, |(offset, _)| *offset);
        let logs = &mut MemoryTransactions(&mut self.broker);
        let (survey, _) = self.checks.survey_start(&committed, logs).unwrap();
        self.checks.unchecked.start(&committed, survey, self.now_ms);
        Ok(())
    }

    fn settle(&mut self) -> Result<(), Blocked> {
        let logs = &mut MemoryTransactions(&mut self.broker);
        let first = self.checks.settle(logs, self.now_ms);
        first.or_else(|_| self.checks.settle(logs, self.now_ms))
    }

    fn send(&mut self, at: &TopicPartition, records: Vec<LogRecord>) -> OutputRange {
        let mut output = OutputRange::new(at.clone());
        for record in records {
            output.add(self.broker.send(&self.session, at, record, 0).unwrap().unwrap());
        }
        output
    }

    /// Runs a transaction up to its commit.
    fn prepare(&mut self, records: Vec<LogRecord>) {
        let mut metadata = CommitMetadata::default();
        metadata.mark_copied(copy().id);
        let saved = SavedOffset::new(self.offset + 1, metadata.clone(), []);
        let (key, value) = CopyWriter::default().encode(&input(), saved);
        let mut outputs = vec![
            self.send(&self.out.clone(), records),
            self.send(&copy().at, vec![record(key, value)]),
        ];
        outputs.retain(|output| output.records > 0);
        let mut offsets = [CommittedOffset {
            topic_partition: input(),
            offset: self.offset + 1,
            leader_epoch: -1,
            metadata: metadata.encode().unwrap(),
        }];
        if self.has_manifests {
            self.checks.on_flushed(&outputs);
            let manifest = self.checks.before_offsets(&mut offsets, 0).unwrap();
            self.send(&copy().at, vec![manifest]);
        }
        let offsets = offsets.map(|sent| (sent.topic_partition, sent.offset, sent.metadata));
        self.broker.send_offsets(&self.session, offsets.into(), 0).unwrap();
    }

    /// Ends the transaction. Its markers in the faulty places have this fate.
    fn end(&mut self, decision: Decision, fate: MarkerFate) {
        self.broker.end_transaction(&self.session, decision == Commits).unwrap();
        self.offset += i64::from(decision == Commits);
        let event = if decision == Commits {
            ProducerEvent::Committed
        } else {
            ProducerEvent::Aborted
        };
        self.checks.on_producer(event, self.now_ms);
        let mut logs = MemoryTransactions(&mut self.broker);
        while logs.send_marker(0, |marker, _| {
            if self.faulty.contains(&marker.at) {
                fate
            } else {
                Written
            }
        }) {}
    }

    /// Runs a transaction that writes its input's offset.
    fn run(&mut self, decision: Decision, fate: MarkerFate) {
        self.prepare(vec![record("key", self.offset.to_string())]);
        self.end(decision, fate);
    }

    fn commit(&mut self, records: Vec<LogRecord>, fate: MarkerFate) {
        self.prepare(records);
        self.end(Commits, fate);
    }

    /// Opens a transaction of another producer in the output.
    fn open_other(&mut self) -> ProducerSession {
        let other = self.broker.init_producer("other");
        self.broker
            .send(&other, &self.out, record("other", "other"), 0)
            .unwrap();
        other
    }

    /// Lets time pass, runs a check, and returns whether it has found a torn commit.
    fn check_after(&mut self, ms: i64) -> bool {
        self.now_ms += ms;
        let mut check = self.checks.next_check(self.now_ms).unwrap();
        check.run(&mut self.logs());
        self.checks.finish(check, self.now_ms).is_err()
    }

    fn torn(&mut self) -> Vec<String> {
        let survey = Survey::of_group(&copy(), &mut self.logs()).unwrap();
        survey.torn().map(ToString::to_string).collect()
    }

    /// Returns the values that readers of the output get.
    fn visible(&self) -> Vec<String> {
        let records = self.broker.read_committed(&self.out.topic).into_iter();
        records
            .map(|(_, record)| String::from_utf8(record.value.unwrap()).unwrap())
            .collect()
    }
}
