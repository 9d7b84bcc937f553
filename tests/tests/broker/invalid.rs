//! Outputs that a broker will never take: the application says so, or drops them where it may. It never tries for ever.

use streams_testkit::NewRecord;
use streams_tests::local::{Local, stop, wait_error};

const GUARANTEES: [&str; 2] = ["exactly_once_v2", "at_least_once"];
/// More than the failures that are kept one by one.
const MANY: usize = 200;

/// Copies the records to a compacted topic that takes no old ones, and would drop what can't be sent.
fn copying(guarantee: &str, records: Vec<NewRecord>) -> Local {
    let mut app = Local::new("invalid", &[("in", 1)], |builder, names| {
        builder
            .stream::<Option<String>, String>(names.of("in"))
            .to(names.of("out"));
    });
    app.topic(
        "out",
        1,
        &[
            ("cleanup.policy", "compact"),
            ("message.timestamp.before.max.ms", "86400000"),
        ],
    );
    app.kafka().produce(app.name("in"), records).unwrap();
    app.with("processing.guarantee", guarantee)
        .with("production.exception.handler", "LogAndContinueExceptionHandler")
        // One batch, however slow the machine.
        .with("producer.linger.ms", "5000")
}

#[test]
fn a_bad_record_among_good_ones_is_named_and_takes_none_of_them_with_it() {
    for guarantee in GUARANTEES {
        for (bad, code) in [
            (NewRecord::new("key", "old").at(1), "INVALID_TIMESTAMP"),
            (NewRecord::keyless("bad"), "INVALID_RECORD"),
        ] {
            let mut records = vec![NewRecord::new("key", "good"); MANY];
            records.insert(MANY / 2, bad);
            let app = copying(guarantee, records);
            let error = wait_error(&app.start());
            assert!(!error.contains("part of a batch"), "a good record is blamed: {error}");
            for word in [code, app.name("out"), "can't be dropped"] {
                assert!(error.contains(word), "{guarantee}: {error}");
            }
        }
    }
}

#[test]
fn without_transactions_any_number_of_bad_records_is_dropped_and_counted() {
    let app = copying("at_least_once", vec![NewRecord::keyless("bad"); MANY]);
    let streams = app.start();
    app.wait_committed(&streams, "in", i64::try_from(MANY).unwrap());
    let totals = streams.threads().remove(0).status.unwrap().totals;
    assert_eq!(totals.dropped_at_send, MANY as u64);
    stop(&streams);
}
