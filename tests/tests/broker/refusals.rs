//! Injects each error code that a coordinator can return for a transactional call, once before and once after the
//! request is executed, and the codes that a leader can return for records. The application must continue with exact
//! output.

use streams_testkit::{Isolation, Kafka, KafkaOptions, Record, wait_until};
use streams_tests::local::{LIMIT, Local, expected, stop, wait_running};

use crate::membership::proxy::{ADD_OFFSETS_TO_TXN, END_TXN, PRODUCE, Proxy, TXN_OFFSET_COMMIT};

/// The error codes that an application must survive, by name.
const CODES: [(&str, i16); 16] = [
    ("UNKNOWN_SERVER_ERROR", -1),
    ("COORDINATOR_LOAD_IN_PROGRESS", 14),
    ("COORDINATOR_NOT_AVAILABLE", 15),
    ("NOT_COORDINATOR", 16),
    ("REQUEST_TIMED_OUT", 7),
    ("OUT_OF_ORDER_SEQUENCE_NUMBER", 45),
    ("INVALID_PRODUCER_EPOCH", 47),
    ("INVALID_TXN_STATE", 48),
    ("INVALID_PRODUCER_ID_MAPPING", 49),
    ("CONCURRENT_TRANSACTIONS", 51),
    ("UNKNOWN_PRODUCER_ID", 59),
    ("UNKNOWN_TOPIC_OR_PARTITION", 3),
    ("PRODUCER_FENCED", 90),
    ("THROTTLING_QUOTA_EXCEEDED", 89),
    ("TRANSACTION_ABORTABLE", 120),
    ("a code that is not known yet", 999),
];

/// Sets the code in a response that consists of a throttle time and a code.
pub(crate) fn with_code(code: i16) -> impl FnOnce(&mut Vec<u8>) + Send {
    move |answer| answer[8..10].copy_from_slice(&code.to_be_bytes())
}

/// The position of the topics in a Produce response of versions 9 to 12, after the correlation id and tags.
const TOPICS_OF_PRODUCE: usize = 4 + 1;
/// The same for TxnOffsetCommit, version 3, which has a throttle time before them.
const TOPICS_OF_COMMIT: usize = 4 + 1 + 4;

/// Sets the code in a response with one partition.
fn with_code_of_partition(topics_at: usize, code: i16) -> impl FnOnce(&mut Vec<u8>) + Send {
    move |answer| {
        // Number of topics; name; number of partitions, partition.
        let name_at = topics_at + 1;
        let code_at = name_at + usize::from(answer[name_at]) + 1 + 4;
        assert_eq!(answer[code_at..code_at + 2], [0, 0], "{answer:?}");
        answer[code_at..code_at + 2].copy_from_slice(&code.to_be_bytes());
    }
}

pub(crate) fn counting(proxy: &Proxy, case: &str) -> Local {
    Local::new(case, &[("in", 1), ("out", 1)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    })
    .with("bootstrap.servers", &proxy.address())
}

/// Injects each error code in turn into the calls with this API key. Each code gets a new incarnation of the
/// application, because repeated fencing within a few minutes correctly stops it.
fn play(key: i16, case: &str) {
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = counting(&proxy, case);
    let mut rows = Vec::new();
    for (name, code) in CODES {
        let streams = app.start_running();
        for carried_out in [false, true] {
            if matches!(code, 47 | 90) && carried_out {
                continue;
            }
            if carried_out {
                proxy.misreport(key, with_code(code));
            } else {
                proxy.reject(key, code);
            }
            let at = rows.len() as i64 + 1;
            rows.push(at);
            app.produce("in", &[("a", Some("x"), at)]);
            app.wait_committed(&streams, "in", at);
            assert!(!proxy.is_armed(), "{name} was not met");
            wait_running(&streams);
            assert_eq!(
                app.counts("out").len(),
                rows.len(),
                "{name}, carried out: {carried_out}"
            );
        }
        // It may be recreating its tasks.
        assert!(!streams.state().is_final(), "{name}: {:?}", streams.error());
        stop(&streams);
    }
    let texts: Vec<String> = (1..=rows.len()).map(|count| count.to_string()).collect();
    let counted: Vec<(&str, &str, i64)> = texts
        .iter()
        .zip(&rows)
        .map(|(text, at)| ("a", text.as_str(), *at))
        .collect();
    assert_eq!(app.counts("out"), expected(&counted));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn output_is_exact_after_coordinator_errors_for_end_txn() {
    play(END_TXN, "refused-ends");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn output_is_exact_after_coordinator_errors_for_offsets() {
    play(ADD_OFFSETS_TO_TXN, "refused-offsets");
}

#[test]
fn output_is_exact_after_group_errors_for_offsets() {
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = counting(&proxy, "refused-by-group");
    let streams = app.start_running();
    let codes = [
        ("UNKNOWN_TOPIC_OR_PARTITION", 3),
        ("REQUEST_TIMED_OUT", 7),
        ("COORDINATOR_LOAD_IN_PROGRESS", 14),
        ("NOT_COORDINATOR", 16),
        ("ILLEGAL_GENERATION", 22),
        ("UNKNOWN_MEMBER_ID", 25),
        ("STALE_MEMBER_EPOCH", 113),
        ("TRANSACTION_ABORTABLE", 120),
    ];
    for (at, (name, code)) in (1..).zip(codes) {
        proxy.misreport(TXN_OFFSET_COMMIT, with_code_of_partition(TOPICS_OF_COMMIT, code));
        app.produce("in", &[("a", Some("x"), at)]);
        app.wait_committed(&streams, "in", at);
        assert!(!proxy.is_armed(), "{name} was not met");
        assert_eq!(app.counts("out").len() as i64, at, "{name}");
    }
    // Another process has this one's identity: nothing helps.
    proxy.misreport(TXN_OFFSET_COMMIT, with_code_of_partition(TOPICS_OF_COMMIT, 82));
    app.produce("in", &[("a", Some("x"), 9)]);
    wait_until("the end", LIMIT, || Ok(streams.state().is_final())).unwrap();
    let error = streams.error().unwrap().to_string();
    assert!(error.contains("FENCED_INSTANCE_ID"), "{error}");
    assert_eq!(app.counts("out").len(), codes.len(), "nothing of it is committed");
}

/// The rejected record is in the log anyway, so without an abort it would count twice.
#[test]
fn a_record_that_its_leader_refuses_is_aborted_and_made_again_once() {
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = counting(&proxy, "refused-by-leader");
    let streams = app.start_running();
    // The number of aborts and producer replacements.
    let reactions = || {
        let totals = streams.threads().into_iter().next()?.status?.totals;
        Some((totals.aborts, totals.producers))
    };
    let codes = [
        // An abort replaces the producer only if records of other partitions were still queued.
        ("INVALID_PRODUCER_ID_MAPPING", 49, 1, 0..=1),
        ("UNKNOWN_PRODUCER_ID", 59, 2, 0..=1),
        ("TRANSACTION_ABORTABLE", 120, 3, 0..=1),
        // Fatal for librdkafka when no batch before it is missing: the new producer ends the transaction.
        ("OUT_OF_ORDER_SEQUENCE_NUMBER", 45, 3, 1..=1),
    ];
    for (at, (name, code, aborts, replacements)) in (1..).zip(codes) {
        let before = reactions().map_or(0, |(_, producers)| producers);
        proxy.misreport(PRODUCE, with_code_of_partition(TOPICS_OF_PRODUCE, code));
        app.produce("in", &[("a", Some("x"), at)]);
        app.wait_committed(&streams, "in", at);
        assert!(!proxy.is_armed(), "{name} was not met");
        let is_expected = |(aborted, producers)| aborted == aborts && replacements.contains(&(producers - before));
        let counted = wait_until(name, LIMIT, || Ok(reactions().is_some_and(is_expected)));
        assert!(counted.is_ok(), "{name}: {:?}", reactions());
    }
    stop(&streams);
    let counts = [("a", "1", 1), ("a", "2", 2), ("a", "3", 3), ("a", "4", 4)];
    assert_eq!(app.counts("out"), expected(&counts));
    assert_eq!(app.kafka().collect(&app.changelog("c")).unwrap().len(), counts.len());
}

/// The coordinator expires unused transactional ids (after a week, by default), and brokers expire producer state
/// (after a day).
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_application_that_was_idle_until_its_transactional_id_expired_goes_on() {
    let options = KafkaOptions::own_broker()
        .setting("transactional.id.expiration.ms", "6000")
        .setting("transaction.remove.expired.transaction.cleanup.interval.ms", "500")
        .setting("producer.id.expiration.ms", "2000")
        .setting("producer.id.expiration.check.interval.ms", "500");
    let kafka: &'static Kafka = Box::leak(Box::new(Kafka::start(options).unwrap()));
    let mut app = Local::on(kafka, "expired-id", |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    });
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[]);
    let streams = app.start_running();
    let id = format!("{}-{}-1", app.id, streams.process_id().unwrap());
    for round in 1..=2 {
        app.produce("in", &[("a", Some("x"), round)]);
        app.wait_committed(&streams, "in", round);
        // Its tombstone in the coordinator's log.
        wait_until("the id to expire", LIMIT, || {
            let log = kafka.collector().isolation(Isolation::ReadUncommitted);
            let records = log.collect("__transaction_state")?;
            let is_ours = |record: &&Record| record.key.as_ref().is_some_and(|key| contains(key, id.as_bytes()));
            Ok(records
                .iter()
                .rev()
                .find(is_ours)
                .is_some_and(|last| last.value.is_none()))
        })
        .unwrap();
    }
    app.produce("in", &[("a", Some("x"), 3)]);
    app.wait_committed(&streams, "in", 3);
    stop(&streams);
    assert_eq!(
        app.counts("out"),
        expected(&[("a", "1", 1), ("a", "2", 2), ("a", "3", 3)])
    );
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}
