//! Producing: transactions, fencing, delivery reports and rejected records.

use std::time::{Duration, Instant};

use streams_core::kafka::errors::{RecoveryAction, TxnErrorClass};
use streams_core::kafka::producer::Reports;
use streams_testkit::{Isolation, KafkaOptions, Link, Listener, wait_until};

use super::*;
use crate::membership::proxy::{END_TXN, Proxy};

/// The error codes with which the broker and the client reject records.
const MSG_SIZE_TOO_LARGE: i32 = 10;
const UNKNOWN_PARTITION: i32 = -190;

#[test]
fn an_abort_discards_queued_records_and_their_reports() {
    let topic = topic("edge-abort", 1, &[]);
    // Nothing is sent for 15 minutes without a flush, so the records are certain to be queued at the abort.
    let config = config(&[
        ("transactional.id", &topic),
        ("linger.ms", "890000"),
        ("message.timeout.ms", "900000"),
        ("transaction.timeout.ms", "900000"),
    ]);
    let mut producer = TransactionalProducer::new(&config).unwrap();
    producer.init_transactions(LIMIT_MS).unwrap();
    let aborted = producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..9_000, 1)).unwrap();
    assert!(producer.outstanding() >= 9_000);
    producer.abort(LIMIT_MS).unwrap();
    assert_eq!(producer.outstanding(), 0);
    assert_eq!(producer.reports(aborted), Reports::default());

    let next = producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..7, 1)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    producer.commit(LIMIT_MS).unwrap();
    assert!(next > aborted);
    assert_eq!(
        (producer.reports(next).acked, producer.reports(next).failed_total),
        (7, 0)
    );
    assert_eq!(kafka().collect(&topic).unwrap().len(), 7);
}

/// The broker has a batch that the client still wants to retry. The next transaction sends an equal batch.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn records_repeated_after_an_abort_are_not_taken_for_duplicates() {
    let options = KafkaOptions::own_broker().listener(Listener::new("NET", "PLAINTEXT").proxied());
    let kafka = Kafka::start(options).unwrap();
    kafka.create_topic("t", 1, &[]).unwrap();
    let (network, servers) = (kafka.proxy("NET").unwrap(), kafka.listener("NET").unwrap());
    let start = || {
        let settings = [
            ("bootstrap.servers", &*servers),
            ("transactional.id", "t"),
            // Only a flush sends records, and the retry is not due before the abort.
            ("linger.ms", "30000"),
            ("retry.backoff.ms", "8000"),
            ("retry.backoff.max.ms", "8000"),
        ];
        let producer = TransactionalProducer::new(config(&settings)).unwrap();
        producer.init_transactions(LIMIT_MS).unwrap();
        producer
    };
    let mut producer = start();
    producer.begin().unwrap();
    producer.send_all(&numbers("t", 0, 0..1, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    network.set(Link::Unanswered);
    producer.send_all(&numbers("t", 0, 1..4, 0)).unwrap();
    wait_until("the batch in the log", Duration::from_millis(LIMIT_MS), || {
        producer.flush(100).unwrap_err();
        Ok(kafka.topics().end_offsets("t")?[&0] == 4)
    })
    .unwrap();
    network.set(Link::Open);
    producer.flush(500).unwrap_err();

    if let Err(error) = producer.abort(LIMIT_MS).and_then(|()| producer.begin()) {
        assert_eq!(error.reaction(), RecoveryAction::ReplaceProducer, "{error}");
        producer = start();
        producer.begin().unwrap();
    }
    producer.send_all(&numbers("t", 0, 1..4, 0)).unwrap();
    producer.commit(LIMIT_MS).unwrap();
    wait_until("the three records", Duration::from_secs(10), || {
        Ok(kafka.collect("t")?.len() == 3)
    })
    .unwrap();
}

#[test]
fn acknowledged_offsets_are_reported_per_slot_and_epoch() {
    let topic = topic("edge-slots", 2, &[]);
    let mut producer = transactional(&topic);
    let first = producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..10, 1)).unwrap();
    producer.send_all(&numbers(&topic, 1, 0..3, 2)).unwrap();
    producer.send_all(&numbers(&topic, 1, 0..2, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    producer.commit(LIMIT_MS).unwrap();
    let reports = producer.reports(first);
    assert_eq!((reports.acked, reports.failed_total), (15, 0));
    assert_eq!(reports.slots().collect::<Vec<_>>(), [(1, 9), (2, 2)]);

    let second = producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..1, 1)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    producer.commit(LIMIT_MS).unwrap();
    assert_eq!(
        producer.reports(second).highest(1),
        Some(11),
        "offset 10 is the commit marker"
    );
    assert_eq!(producer.reports(second).highest(2), None);
}

#[test]
fn a_second_producer_with_the_same_id_fences_the_first() {
    let topic = topic("edge-fenced", 1, &[]);
    let mut first = transactional(&topic);
    first.begin().unwrap();
    first.send_all(&numbers(&topic, 0, 0..3, 0)).unwrap();
    first.flush(LIMIT_MS).unwrap();
    let mut second = transactional(&topic);
    let error = first.commit(LIMIT_MS).unwrap_err();
    assert_eq!(error.class, TxnErrorClass::Fatal, "{error}");
    assert!(error.is_fenced(), "{error}");
    assert_eq!(error.reaction(), RecoveryAction::ReplaceProducer);
    assert!(first.fatal_error().is_some_and(|error| error.is_fenced()));
    drop(first);
    commit_numbers(&mut second, &topic, 0, 10..12);
    let values: Vec<_> = kafka()
        .collect(&topic)
        .unwrap()
        .iter()
        .map(|record| record.value_text())
        .collect();
    assert_eq!(values, ["10", "11"], "the first one's records were aborted");
}

#[test]
fn commit_by_unknown_member_must_abort() {
    let topic = topic("edge-member", 1, &[]);
    let mut producer = transactional(&topic);
    producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..3, 0)).unwrap();
    // As in a stream thread's commit. The error would purge queued records, after which the producer must be replaced.
    producer.flush(LIMIT_MS).unwrap();
    let member = GroupIdentity {
        member_id: "nobody-knows-me".to_owned(),
        member_epoch: 3,
        ..anonymous_member(&topic)
    };
    let error = producer
        .send_offsets(&[offset_commit(&topic, 0, 3, "")], &member, LIMIT_MS)
        .unwrap_err();
    assert_eq!(error.class, TxnErrorClass::Abortable, "{error}");
    assert_eq!(error.reaction(), RecoveryAction::AbortAndRejoin, "{error}");
    producer.abort(LIMIT_MS).unwrap();
    commit_numbers(&mut producer, &topic, 0, 0..1);
    assert_eq!(
        kafka().collect(&topic).unwrap().len(),
        1,
        "the producer goes on after the abort"
    );
}

#[test]
fn metadata_above_the_brokers_limit_stops_the_commit() {
    let topic = topic("edge-metadata", 1, &[]);
    let producer = transactional(&topic);
    producer.begin().unwrap();
    let commit = offset_commit(&topic, 0, 0, &"x".repeat(4097));
    let error = producer
        .send_offsets(&[commit], &anonymous_member(&topic), LIMIT_MS)
        .unwrap_err();
    assert_eq!(error.reaction(), RecoveryAction::AbortAndStop, "{error}");
    producer.abort(LIMIT_MS).unwrap();
}

#[test]
fn record_over_client_limit_is_rejected_without_other_loss() {
    let topic = topic("edge-large", 1, &[]);
    let mut producer = TransactionalProducer::new(config(&[("message.max.bytes", "2000")])).unwrap();
    let epoch = producer.begin().unwrap();
    let mut outbox = numbers(&topic, 0, 0..2, 0);
    let index = outbox.topic(&topic);
    outbox.push(index, 0, 1, None, Some(&[7; 3_000]), [], 0).unwrap();
    outbox.push(index, 0, 1, None, Some(b"behind"), [], 0).unwrap();
    let error = producer.send_all(&outbox).unwrap_err();
    assert_eq!(
        (error.index, error.code, error.class),
        (2, MSG_SIZE_TOO_LARGE, TxnErrorClass::Other),
        "{error}"
    );
    assert_eq!(producer.send_from(&outbox, error.index + 1).unwrap(), 1);
    producer.flush(LIMIT_MS).unwrap();
    assert_eq!(producer.reports(epoch).acked, 3);
}

#[test]
fn record_over_broker_limit_is_abortable() {
    let topic = topic("edge-refused", 1, &[("max.message.bytes", "500")]);
    let mut producer = transactional(&topic);
    let epoch = producer.begin().unwrap();
    let mut outbox = OutputBuffer::default();
    let index = outbox.topic(&topic);
    outbox.push(index, 0, 1, None, Some(&[7; 3_000]), [], 4).unwrap();
    producer.send_all(&outbox).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    let reports = producer.reports(epoch);
    assert_eq!((reports.acked, reports.failed_total), (0, 1));
    let failure = &reports.failed[0];
    assert_eq!(
        (failure.topic.as_str(), failure.partition, failure.code, failure.slot),
        (&*topic, 0, 10, 4)
    );
    assert_eq!(failure.reaction(), RecoveryAction::AbortAndStop);
    let error = producer.commit(LIMIT_MS).unwrap_err();
    assert_eq!(
        (error.class, error.reaction()),
        (TxnErrorClass::Abortable, RecoveryAction::AbortAndStop),
        "{error}"
    );
    producer.abort(LIMIT_MS).unwrap();
}

#[test]
fn a_partition_that_does_not_exist_is_refused() {
    let topic = topic("edge-partition", 1, &[]);
    let mut producer = TransactionalProducer::new(config(&[])).unwrap();
    let epoch = producer.begin().unwrap();
    // Before the client knows the topic, the rejection arrives as a delivery report; afterwards the send itself fails.
    producer.send_all(&numbers(&topic, 7, 0..1, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    assert_eq!(producer.reports(epoch).failed[0].code, UNKNOWN_PARTITION);
    let error = producer.send_all(&numbers(&topic, 7, 0..1, 0)).unwrap_err();
    assert_eq!(
        (error.index, error.code, error.partition),
        (0, UNKNOWN_PARTITION, 7),
        "{error}"
    );
}

#[test]
fn a_new_partition_is_written_at_once() {
    let topic = topic("edge-grown", 1, &[]);
    let mut producer = TransactionalProducer::new(config(&[])).unwrap();
    let epoch = producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..1, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    // The producer's own metadata stays as it is for five minutes.
    crate::topics::grow(&topic, 3);
    producer.send_all(&numbers(&topic, 2, 1..2, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    assert_eq!(producer.reports(epoch).acked, 2);
}

#[test]
fn a_full_queue_is_waited_for() {
    let topic = topic("edge-full", 1, &[]);
    let mut producer = TransactionalProducer::new(config(&[("queue.buffering.max.messages", "1000")])).unwrap();
    let epoch = producer.begin().unwrap();
    assert_eq!(producer.send_all(&numbers(&topic, 0, 0..20_000, 0)).unwrap(), 20_000);
    producer.flush(LIMIT_MS).unwrap();
    assert_eq!(producer.reports(epoch).acked, 20_000);
    let values: Vec<_> = kafka()
        .collect(&topic)
        .unwrap()
        .iter()
        .map(|record| record.value_text())
        .collect();
    assert_eq!(
        values,
        (0..20_000).map(|n: u32| n.to_string()).collect::<Vec<_>>(),
        "in order"
    );
}

#[test]
fn without_a_broker_waits_end_and_closing_does_not_hang() {
    let nowhere = [("bootstrap.servers".to_owned(), "127.0.0.1:1".to_owned())];
    let mut config = nowhere.to_vec();
    config.push(("queue.buffering.max.messages".to_owned(), "10".to_owned()));
    let mut producer = TransactionalProducer::new(&config).unwrap().with_send_wait_ms(50);
    let error = producer.send_all(&numbers("t", 0, 0..100, 0)).unwrap_err();
    assert_eq!((error.index, error.class), (10, TxnErrorClass::Retriable), "{error}");
    let error = producer.flush(50).unwrap_err();
    assert_eq!(
        (error.class, error.reaction()),
        (TxnErrorClass::Retriable, RecoveryAction::Again),
        "{error}"
    );
    drop(producer);

    let mut config = nowhere.to_vec();
    config.push(("transactional.id".to_owned(), "t".to_owned()));
    let producer = TransactionalProducer::new(&config).unwrap();
    let error = producer.init_transactions(200).unwrap_err();
    assert_eq!(error.reaction(), RecoveryAction::Again, "{error}");
    drop(producer);
}

#[test]
fn an_open_transaction_is_seen_uncommitted_only() {
    let topic = topic("edge-open", 1, &[]);
    let mut producer = transactional(&topic);
    producer.begin().unwrap();
    producer.send_all(&numbers(&topic, 0, 0..4, 0)).unwrap();
    producer.flush(LIMIT_MS).unwrap();
    assert_eq!(
        kafka()
            .collector()
            .isolation(Isolation::ReadUncommitted)
            .collect(&topic)
            .unwrap()
            .len(),
        4
    );
    assert_eq!(kafka().collect(&topic).unwrap().len(), 0);
    producer.abort(LIMIT_MS).unwrap();
}

/// A measurement, not an assertion: the duration of a 100-record commit (flush, offsets, EndTxn). The commits run back
/// to back, so half of them wait 20 ms in librdkafka for the previous markers (CONCURRENT_TRANSACTIONS).
#[test]
fn commits_of_100_records_are_timed() {
    let topic = topic("edge-commit-time", 4, &[]);
    let mut producer = transactional(&topic);
    let mut times_us = Vec::new();
    for round in 0..100_u32 {
        producer.begin().unwrap();
        for partition in 0..4 {
            producer.send_all(&numbers(&topic, partition, 0..25, 0)).unwrap();
        }
        let start = Instant::now();
        producer.flush(LIMIT_MS).unwrap();
        let commit = offset_commit(&topic, 0, i64::from(round), "");
        producer
            .send_offsets(&[commit], &anonymous_member(&topic), LIMIT_MS)
            .unwrap();
        producer.commit(LIMIT_MS).unwrap();
        times_us.push(start.elapsed().as_micros());
    }
    times_us.sort_unstable();
    println!(
        "commit of 100 records: p50 {} us, p90 {} us, max {} us",
        times_us[50], times_us[90], times_us[99]
    );
    assert_eq!(kafka().collect(&topic).unwrap().len(), 10_000);
}

/// The response to a commit arrives after the call has timed out, in any of its steps. Retrying such a call at the
/// wrong moment makes librdkafka abort the process. The producer therefore makes no further requests, and a new one
/// resolves the transaction. The old producers are kept until all responses have arrived.
#[test]
fn rule_1_7_new_producer_resolves_commit_with_late_response() {
    let topic = topic("edge-late", 1, &[]);
    let proxy = Proxy::start(kafka().bootstrap());
    let producer = || {
        let config = [
            ("bootstrap.servers".to_owned(), proxy.address()),
            ("transactional.id".to_owned(), topic.clone()),
        ];
        let producer = TransactionalProducer::new(config.to_vec()).unwrap();
        producer.init_transactions(LIMIT_MS).unwrap();
        producer
    };
    let (mut committed, mut unknown, mut kept) = (Vec::new(), Vec::new(), Vec::new());
    let mut current = producer();
    for (number, wait_ms) in (0..).zip([
        0, 0, 0, 1, 1, 2, 3, 5, 8, 13, 21, 34, 55, 89, 99, 100, 101, 144, LIMIT_MS,
    ]) {
        proxy.before_response(END_TXN, || std::thread::sleep(Duration::from_millis(100)));
        current.begin().unwrap();
        current.send_all(&numbers(&topic, 0, number..number + 1, 0)).unwrap();
        let Err(error) = current.commit(wait_ms) else {
            committed.push(number.to_string());
            continue;
        };
        assert_eq!(error.reaction(), RecoveryAction::ReplaceProducer, "{error}");
        unknown.push(number.to_string());
        for again in [current.commit(wait_ms), current.abort(wait_ms), current.commit(wait_ms)] {
            assert_eq!(again.unwrap_err().reaction(), RecoveryAction::ReplaceProducer);
        }
        kept.push(std::mem::replace(&mut current, producer()));
    }
    // The rest of the last late response arrives before one more complete transaction finishes.
    commit_numbers(&mut current, &topic, 0, 1_000..1_001);
    committed.push("1000".to_owned());
    assert!(committed.len() > 1 && unknown.len() > 5, "{committed:?}, {unknown:?}");
    drop(kept);
    let values: Vec<String> = kafka()
        .collect(&topic)
        .unwrap()
        .iter()
        .map(|r| r.value_text())
        .collect();
    let known: Vec<_> = values
        .iter()
        .filter(|value| !unknown.contains(value))
        .cloned()
        .collect();
    assert_eq!(known, committed, "what was said to be committed is there, once");
    let mut once = values.clone();
    once.dedup();
    assert_eq!(once, values, "nothing is there twice");
}
