//! Settings that only the brokers can judge.

use std::time::{SystemTime, UNIX_EPOCH};

use streams_testkit::NewRecord;
use streams_tests::local::{LIMIT, Local, stop, wait_error};

#[test]
fn excessive_transaction_timeout_stops_with_both_settings() {
    let app = Local::new("long-transactions", &[("in", 1), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    })
    // The brokers allow at most 15 minutes.
    .with("producer.transaction.timeout.ms", "900001");
    let error = wait_error(&app.start());
    assert!(
        error.contains("`transaction.timeout.ms`") && error.contains("`transaction.max.timeout.ms`"),
        "{error}"
    );
}

#[test]
fn a_reset_by_duration_starts_at_recent_records_or_end() {
    let app = Local::new("by-duration", &[("in", 3), ("out", 1)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    })
    .with("auto.offset.reset", "by_duration:PT1H");
    let now_ms = i64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap();
    let produce = |records: &[(i32, &str, i64)]| {
        let records = records.iter().map(|(partition, value, age_minutes)| {
            NewRecord::new("k", *value)
                .partition(*partition)
                .at(now_ms - age_minutes * 60_000)
        });
        app.kafka().produce(app.name("in"), records).unwrap();
    };
    // Partition 1 has no young record, and 2 none at all.
    produce(&[
        (0, "old", 90),
        (0, "young", 30),
        (0, "old behind young", 90),
        (1, "old", 90),
    ]);
    let streams = app.start_running();
    produce(&[(1, "later 1", 90), (2, "later 2", 90)]);
    let collector = app.kafka().collector();
    collector.wait_for_count(app.name("out"), 4, LIMIT).unwrap();
    stop(&streams);
    let mut values: Vec<_> = collector
        .collect(app.name("out"))
        .unwrap()
        .iter()
        .map(|record| record.value_text())
        .collect();
    values.sort();
    assert_eq!(values, ["later 1", "later 2", "old behind young", "young"]);
}
