//! Probes of transactions on the in-memory broker. The simulator tests the protocol as a whole.
#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use streams_core_record::__private::OutputRange;

use super::*;
use crate::Headers;
use crate::test_driver::broker::markers::{MarkerFate, MemoryTransactions};
use crate::test_driver::{LogRecord, MemoryBroker, ProducerSession};

struct Writer {
    broker: MemoryBroker,
    session: ProducerSession,
    checks: CommitChecks,
    /// Whether another producer opens a transaction in `out` before the marker.
    interrupts: bool,
    /// Where a marker can fail; `None` is the group's offsets.
    faulty: Option<TopicPartition>,
}

fn copy() -> LogCopy {
    LogCopy::new("app", [1; 16])
}

fn out() -> TopicPartition {
    TopicPartition::new("out", 0)
}

impl Writer {
    fn new() -> Self {
        let (mut broker, mut checks) = (MemoryBroker::default(), CommitChecks::new("app-1"));
        broker.create_topic(&copy().at.topic, 1);
        broker.create_topic("out", 1);
        broker.delay_markers(true);
        checks.set_copy(Some(copy()));
        let session = broker.init_producer("app-1");
        Writer {
            broker,
            session,
            checks,
            interrupts: false,
            faulty: Some(out()),
        }
    }

    fn send(&mut self, at: &TopicPartition, (key, value): (String, Vec<u8>)) -> i64 {
        let record = LogRecord {
            offset: 0,
            timestamp_ms: 0,
            key: Some(key.into_bytes()),
            value: Some(value),
            headers: Headers::default(),
        };
        self.broker.send(&self.session, at, record, 0).unwrap().unwrap()
    }

    /// Runs a transaction whose marker in the faulty place has this fate.
    fn run(&mut self, commits: bool, fate: MarkerFate) {
        let outputs = [out(), copy().at].map(|at| {
            let mut output = OutputRange::new(at.clone());
            output.add(self.send(&at, ("in:0".to_owned(), Vec::new())));
            output
        });
        if self.interrupts {
            let own = std::mem::replace(&mut self.session, self.broker.init_producer("other"));
            self.send(&out(), Default::default());
            self.session = own;
        }
        let mut metadata = CommitMetadata::default();
        metadata.mark_copied(copy().id);
        let mut offsets = [CommittedOffset {
            topic_partition: TopicPartition::new("in", 0),
            offset: outputs[0].last + 1,
            leader_epoch: -1,
            metadata: metadata.encode().unwrap(),
        }];
        let manifest = self.checks.prepare(&outputs, &mut offsets).unwrap().encode();
        self.send(&copy().at, manifest);
        let offsets = offsets.map(|sent| (sent.topic_partition, sent.offset, sent.metadata));
        self.broker.send_offsets(&self.session, offsets.into(), 0).unwrap();
        self.broker.end_transaction(&self.session, commits).unwrap();
        commits.then(|| self.checks.committed(0));
        while MemoryTransactions(&mut self.broker).send_marker(0, |marker, _| match marker.at == self.faulty {
            true => fate,
            false => MarkerFate::Written,
        }) {}
    }

    fn torn(&mut self) -> Vec<String> {
        let logs = &mut MemoryTransactions(&mut self.broker);
        let (commits, _) = survey_group(&copy(), &mut Prober::default(), logs).unwrap();
        Commit::torn(&commits).map(ToString::to_string).collect()
    }

    /// Settles as a restarted producer, and returns the number of visible records in `out`.
    fn restart(&mut self) -> usize {
        self.session = self.broker.init_producer("app-1");
        let (mut checks, mut lost) = (CommitChecks::new("app-1"), LostMarkers::new(["out"]));
        checks.set_copy(Some(copy()));
        lost.restarted();
        let logs = &mut MemoryTransactions(&mut self.broker);
        let settled = [0, 1].map(|_| lost.settle(&checks, (&mut Prober::default(), logs), 0).is_ok());
        assert_eq!(settled, [false, true]);
        self.broker.read_committed("out").len()
    }
}

#[test]
fn a_torn_commit_is_found_between_whole_and_aborted_ones() {
    let mut writer = Writer::new();
    writer.run(false, MarkerFate::Written);
    writer.run(true, MarkerFate::Written);
    writer.run(true, MarkerFate::Reversed);
    writer.run(false, MarkerFate::Written);
    writer.run(true, MarkerFate::Written);
    let expected = "transaction 6 of app-1 is committed in app-committed-offsets-0; aborted in out-0";
    assert_eq!(writer.torn(), [expected]);
}

#[test]
fn compacted_aborted_records_are_not_reported_as_a_torn_commit() {
    let mut writer = Writer::new();
    writer.run(true, MarkerFate::Written);
    writer.run(false, MarkerFate::Written);
    // The cleaner removes the records, the marker and the entry of the index.
    let log = writer.broker.log_mut(&out()).unwrap();
    log.truncate(2);
    let other = log.read_committed(0, 1).0.remove(0);
    for _ in 0..3 {
        log.append(other.clone(), None);
    }
    assert_eq!(writer.torn(), [""; 0]);
}

#[test]
fn a_lost_marker_is_written_with_its_true_outcome() {
    for commits in [false, true] {
        let mut writer = Writer::new();
        writer.run(true, MarkerFate::Written);
        writer.run(commits, MarkerFate::Lost);
        assert_eq!(writer.restart(), 1 + usize::from(commits));
        assert_eq!(writer.torn(), [""; 0]);
    }
}

#[test]
fn an_aborted_transaction_joined_to_a_commit_never_becomes_visible() {
    let mut writer = Writer::new();
    writer.run(true, MarkerFate::Lost);
    writer.run(false, MarkerFate::Lost);
    assert_eq!(writer.restart(), 0);
    assert_eq!(writer.torn().len(), 1);
}

#[test]
fn offsets_from_before_another_owners_commit_raise_no_alarm() {
    let mut writer = Writer::new();
    writer.run(true, MarkerFate::Written);
    let input = TopicPartition::new("in", 0);
    let stale = Offsets::of_inputs(&[(input.clone(), writer.broker.committed(&input).cloned())], &copy());
    writer.run(true, MarkerFate::Written);
    let logs = &mut MemoryTransactions(&mut writer.broker);
    let (mut commits, _) = survey::read(&copy(), &stale, logs).unwrap();
    Prober::default().probe(&mut commits, &copy().at, logs);
    assert_eq!(Commit::torn(&commits).count(), 1);
    assert!(survey::confirm_offsets(&mut commits, &copy(), logs));
    assert_eq!(Commit::torn(&commits).count(), 0);
}

#[test]
fn a_torn_commit_is_found_behind_another_producers_open_transaction() {
    let mut writer = Writer::new();
    writer.interrupts = true;
    writer.run(true, MarkerFate::Reversed);
    assert_eq!(writer.torn().len(), 1);
}

#[test]
fn offsets_that_lost_their_marker_get_their_true_outcome() {
    let input = TopicPartition::new("in", 0);
    for (commits, offset) in [(false, 1), (true, 3)] {
        let mut writer = Writer::new();
        writer.faulty = None;
        writer.run(true, MarkerFate::Written);
        writer.run(commits, MarkerFate::Lost);
        assert!(!writer.broker.is_stable(&input));
        let (mut checks, mut lost) = (CommitChecks::new("app-1"), LostMarkers::new(["out"]));
        checks.set_copy(Some(copy()));
        lost.restarted();
        let logs = &mut MemoryTransactions(&mut writer.broker);
        lost.settle_offsets(&checks, (&mut Prober::default(), logs)).unwrap();
        assert!(writer.broker.is_stable(&input));
        assert_eq!(writer.broker.committed(&input).unwrap().0, offset);
    }
}

#[test]
fn only_an_input_with_records_is_searched_far_back() {
    let (mut writer, input) = (Writer::new(), TopicPartition::new("in", 0));
    writer.broker.create_topic("in", 1);
    writer.faulty = None;
    writer.run(true, MarkerFate::Reversed);
    for _ in 0..1_500 {
        writer.send(&copy().at, ("other:0".to_owned(), Vec::new()));
    }
    let manifests = |writer: &mut Writer| {
        let offsets = Offsets::of_inputs(&[(input.clone(), None)], &copy());
        let logs = &mut MemoryTransactions(&mut writer.broker);
        survey::read(&copy(), &offsets, logs).unwrap().0.len()
    };
    assert_eq!(manifests(&mut writer), 0);
    writer.send(&input, Default::default());
    let logs = &mut MemoryTransactions(&mut writer.broker);
    assert!(!logs.are_empty(std::slice::from_ref(&input)));
    assert_eq!(manifests(&mut writer), 1);
}
