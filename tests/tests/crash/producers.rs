//! Tests the producer recipes of `order-copy` through a proxy that drops the acknowledgement. They prevent the
//! duplicate that occurs without them.

use std::sync::{LazyLock, Mutex, MutexGuard, PoisonError};

use order_copy::producers::{Import, Sender, idempotent};
use streams_testkit::{Isolation, Kafka, KafkaOptions, Link, Listener, Record};
use streams_tests::unique;

use crate::shop::LIMIT;

pub(crate) const NET: &str = "NET";
const ORDERS: [(&str, &str); 3] = [("a", "1"), ("b", "2"), ("c", "3")];

/// A broker with a proxy on its listener [`NET`], used by one test at a time.
pub(crate) fn proxied_broker() -> MutexGuard<'static, Kafka> {
    static BROKER: LazyLock<Mutex<Kafka>> = LazyLock::new(|| {
        let options = KafkaOptions::own_broker().listener(Listener::new(NET, "PLAINTEXT").proxied());
        Mutex::new(Kafka::start(options).unwrap())
    });
    let kafka = BROKER.lock().unwrap_or_else(PoisonError::into_inner);
    kafka.proxy(NET).unwrap().set(Link::Open);
    kafka
}

fn topic(kafka: &Kafka) -> String {
    let topic = unique("orders");
    kafka.create_topic(&topic, 1, &[]).unwrap();
    topic
}

/// The keys up to the last order, in a row.
fn keys(kafka: &Kafka, topic: &str, isolation: Isolation) -> String {
    let has_last = |records: &[Record]| records.iter().any(|record| record.key_text() == "c");
    let records = kafka
        .collector()
        .isolation(isolation)
        .wait_until(topic, LIMIT, has_last);
    records.unwrap().iter().map(Record::key_text).collect()
}

/// Runs `call` while responses are dropped. Once the second order is readable, runs `meanwhile` and restores the
/// network.
fn unacknowledged<T: Send>(kafka: &Kafka, topic: &str, call: impl FnOnce() -> T + Send, meanwhile: impl FnOnce()) -> T {
    let proxy = kafka.proxy(NET).unwrap();
    proxy.set(Link::Unanswered);
    std::thread::scope(|scope| {
        let call = scope.spawn(call);
        kafka.collector().wait_for_count(topic, 2, LIMIT).unwrap();
        assert!(!call.is_finished(), "it has had an answer");
        meanwhile();
        // The response may not have reached the proxy yet.
        proxy.set(Link::Cut);
        proxy.set(Link::Open);
        call.join().unwrap()
    })
}

#[test]
fn retry_after_lost_ack_duplicates_unless_the_producer_is_idempotent() {
    let kafka = proxied_broker();
    let with = idempotent(&kafka.listener(NET).unwrap());
    let mut without = with.clone();
    without.remove("enable.idempotence");
    for (config, expected) in [(without, "abbc"), (with, "abc")] {
        let (topic, sender) = (topic(&kafka), Sender::new(&config).unwrap());
        sender.send(&topic, &ORDERS[..1]).unwrap();
        unacknowledged(&kafka, &topic, || sender.send(&topic, &ORDERS[1..2]), || ()).unwrap();
        sender.send(&topic, &ORDERS[2..]).unwrap();
        assert_eq!(keys(&kafka, &topic, Isolation::ReadCommitted), expected);
    }
}

#[test]
fn idempotent_successor_duplicates_unacknowledged_records() {
    let kafka = proxied_broker();
    let topic = topic(&kafka);
    let first = Sender::new(&idempotent(&kafka.listener(NET).unwrap())).unwrap();
    first.send(&topic, &ORDERS[..1]).unwrap();
    let successor = || {
        Sender::new(&idempotent(kafka.bootstrap()))
            .unwrap()
            .send(&topic, &ORDERS[1..])
            .unwrap()
    };
    unacknowledged(&kafka, &topic, || first.send(&topic, &ORDERS[1..2]), successor).unwrap();
    assert_eq!(keys(&kafka, &topic, Isolation::ReadCommitted), "abbc");
}

/// Takes an import over, past the proxy, and finishes it; it has to find `position`.
fn finish_import(kafka: &Kafka, topic: &str, position: usize) {
    let import = Import::resume(kafka.bootstrap(), topic, topic).unwrap();
    assert_eq!(import.position(), position);
    import.stage(&ORDERS[position..]).unwrap().commit().unwrap();
}

#[test]
fn transactional_successor_detects_an_unacknowledged_commit() {
    let kafka = proxied_broker();
    let topic = topic(&kafka);
    let first = Import::resume(&kafka.listener(NET).unwrap(), &topic, &topic).unwrap();
    let staged = first.stage(&ORDERS[..2]).unwrap();
    let told = unacknowledged(&kafka, &topic, || staged.commit(), || finish_import(&kafka, &topic, 2));
    assert!(told.is_err(), "the first never learns that it has succeeded");
    assert_eq!(keys(&kafka, &topic, Isolation::ReadCommitted), "abc");
}

#[test]
fn a_transactional_successor_fences_a_transaction_that_was_left_open() {
    let kafka = proxied_broker();
    let topic = topic(&kafka);
    let first = Import::resume(kafka.bootstrap(), &topic, &topic).unwrap();
    let staged = first.stage(&ORDERS[..2]).unwrap();
    finish_import(&kafka, &topic, 0);
    assert!(staged.commit().is_err());
    assert_eq!(keys(&kafka, &topic, Isolation::ReadCommitted), "abc");
    assert_eq!(keys(&kafka, &topic, Isolation::ReadUncommitted), "ababc");
}
