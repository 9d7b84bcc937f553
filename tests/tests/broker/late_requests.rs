//! A request from a broken connection reaches the broker after its retry, during the next transaction. The broker cannot
//! tell the two transactions apart if they have the same producer epoch.

use streams_core::kafka::errors::RecoveryAction;
use streams_core::kafka::producer::TransactionalProducer;
use streams_dsl::KafkaStreams;
use streams_testkit::Record;
use streams_tests::local::{Local, expected, stop};
use streams_tests::{broker, topic_with};

use crate::edge::{LIMIT_MS, commit_numbers, config, numbers};
use crate::membership::proxy::{ADD_OFFSETS_TO_TXN, END_TXN, OFFSET_FETCH, PRODUCE, Proxy, TXN_OFFSET_COMMIT};
use crate::refusals::{counting, with_code};

const TRANSACTION_ABORTABLE: i16 = 120;

/// A counting application behind a proxy.
struct Counter {
    proxy: Proxy,
    app: Local,
    streams: KafkaStreams,
}

impl Counter {
    /// Starts the application and counts record 1.
    fn start(case: &str) -> Self {
        let proxy = Proxy::start(broker().bootstrap());
        let app = counting(&proxy, case);
        let streams = app.start_running();
        let counter = Counter { proxy, app, streams };
        counter.count(1);
        counter
    }

    fn count(&self, number: i64) {
        self.app.produce("in", &[("a", Some("x"), number)]);
        self.app.wait_committed(&self.streams, "in", number);
        assert!(!self.proxy.is_armed(), "a fault was not injected");
    }

    /// Counts record 4, and requires each count exactly once.
    fn assert_exact(&self) {
        self.count(4);
        stop(&self.streams);
        let counts = [("a", "1", 1), ("a", "2", 2), ("a", "3", 3), ("a", "4", 4)];
        assert_eq!(self.app.counts("out"), expected(&counts));
    }
}

/// The late request would abort the records, after which the offsets would commit without them.
#[test]
fn late_abort_loses_nothing() {
    let counter = Counter::start("late-abort");
    counter.proxy.reject(ADD_OFFSETS_TO_TXN, TRANSACTION_ABORTABLE);
    let deliver = counter.proxy.hold_back(END_TXN);
    counter.proxy.before_request(ADD_OFFSETS_TO_TXN, deliver);
    counter.count(2);
    counter.count(3);
    counter.assert_exact();
}

/// The late request would commit the records of a transaction that then aborts.
#[test]
fn late_commit_duplicates_nothing() {
    let counter = Counter::start("late-commit");
    let deliver = counter.proxy.hold_back(END_TXN);
    counter.count(2);
    counter.proxy.before_request(ADD_OFFSETS_TO_TXN, deliver);
    counter
        .proxy
        .misreport(ADD_OFFSETS_TO_TXN, with_code(TRANSACTION_ABORTABLE));
    counter.count(3);
    counter.assert_exact();
}

/// Before `EndTxn`, the late request would replace the next transaction's offsets, so that a restart would repeat its
/// records. Before the new producer starts that transaction, it would leave pending offsets that stall the task.
#[test]
fn late_offsets_are_rejected() {
    for arrives_before in [END_TXN, OFFSET_FETCH] {
        let counter = Counter::start("late-offsets");
        let deliver = counter.proxy.hold_back(TXN_OFFSET_COMMIT);
        counter.count(2);
        counter.proxy.before_request(arrives_before, deliver);
        counter.count(3);
        counter.assert_exact();
    }
}

/// Returns a Produce response (versions 9 to 12) that rejects partition 0 of a topic.
fn rejection(topic: &str) -> Vec<u8> {
    let name_length = u8::try_from(topic.len() + 1).unwrap();
    [
        // No header tags, one topic.
        &[0, 2, name_length][..],
        topic.as_bytes(),
        // One partition, and its index.
        &[2, 0, 0, 0, 0],
        &TRANSACTION_ABORTABLE.to_be_bytes(),
        // No base offset, append time or log start offset.
        &[0xff; 24],
        // No record errors, message or tags, and no throttling.
        &[1, 0, 0, 0, 0, 0, 0, 0, 0],
    ]
    .concat()
}

/// The retry is rejected, so the broker still expects the late batch's sequence number. It would join the next
/// transaction, which sends the record again.
#[test]
fn late_records_of_an_aborted_transaction_are_rejected() {
    let topic = topic_with("late-records", 1, &[]);
    let proxy = Proxy::start(broker().bootstrap());
    let start = || {
        let settings = config(&[("bootstrap.servers", &proxy.address()), ("transactional.id", &topic)]);
        let producer = TransactionalProducer::new(settings).unwrap();
        producer.init_transactions(LIMIT_MS).unwrap();
        producer
    };
    let mut producer = start();
    commit_numbers(&mut producer, &topic, 0, 0..1);
    let deliver = proxy.hold_back(PRODUCE);
    proxy.respond(PRODUCE, rejection(&topic));
    let epoch = producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 1..2, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    assert_eq!(producer.reports(epoch).failed_total, 1);

    if let Err(error) = producer.abort(LIMIT_MS).and_then(|()| producer.begin()) {
        assert_eq!(error.reaction(), RecoveryAction::ReplaceProducer, "{error}");
        producer = start();
        producer.begin().unwrap();
    }
    proxy.before_request(PRODUCE, deliver);
    producer.send_all(&numbers(&topic, 0, 1..2, 0)).unwrap();
    producer.commit(LIMIT_MS).unwrap();
    assert!(!proxy.is_armed(), "a fault was not injected");
    let values: Vec<String> = broker()
        .collect(&topic)
        .unwrap()
        .iter()
        .map(Record::value_text)
        .collect();
    assert_eq!(values, ["0", "1"]);
}
