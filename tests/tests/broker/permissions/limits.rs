//! Limits of topics whose settings the application may not read.

use streams_testkit::NewRecord;

use super::*;
use crate::invalid::{AFTER_MAX, HOUR_MS, ONE_DAY_AHEAD, copy, now_ms, produce_around, skip_bad_record, with_topics};

fn deny_describe_configs(app: &Local) {
    deny(
        app.kafka().bootstrap(),
        Resource::Topic,
        &app.id,
        Operation::DescribeConfigs,
    );
    settle(app.kafka());
}

/// The dead-letter topic rejects the timestamp too.
#[test]
fn without_describe_configs_a_rejected_record_is_identified_by_the_brokers_response() {
    let app = Local::on(strict_broker(), &unique("blind"), copy);
    let app = with_topics(app, &[(AFTER_MAX, "3600000")]).with(ONE_DAY_AHEAD.0, ONE_DAY_AHEAD.1);
    let future = now_ms() + 2 * HOUR_MS;
    produce_around(&app, NewRecord::new("a", "x").at(future));
    deny_describe_configs(&app);
    let letter = skip_bad_record(&app, 4, &["INVALID_TIMESTAMP", AFTER_MAX]);
    assert_eq!(letter.timestamp_ms, future);
    assert_eq!((app.records("out").len(), app.records("dead").len()), (4, 1));
}

#[test]
fn without_describe_configs_batches_shrink_until_the_topic_accepts_them() {
    let app = Local::on(strict_broker(), &unique("blind"), copy);
    let app = with_topics(app, &[("max.message.bytes", "70000")]);
    let records = vec![NewRecord::new("a", vec![b'x'; 1_000]); 500];
    app.kafka().produce(app.name("in"), records).unwrap();
    deny_describe_configs(&app);
    let streams = app.start();
    app.wait_committed(&streams, "in", 500);
    stop(&streams);
    assert_eq!(app.records("out").len(), 500);
}

#[test]
fn without_describe_configs_the_default_retention_is_assumed() {
    let app = with_topics(Local::on(strict_broker(), &unique("blind"), copy), &[]);
    deny_describe_configs(&app);
    app.produce("in", &[("a", Some("x"), now_ms() - 6 * 24 * HOUR_MS)]);
    let streams = app.start();
    app.wait_committed(&streams, "in", 1);
    app.produce("in", &[("a", Some("x"), now_ms() - 8 * 24 * HOUR_MS)]);
    let error = wait_error(&streams);
    assert!(error.contains("grant DescribeConfigs"), "{error}");
    assert_eq!(app.records("out").len(), 1);
}

fn repartitioning(timestamp_type: &str, time_ms: i64) -> Local {
    let app = Local::on(strict_broker(), &unique("blind"), |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let named = streams_dsl::Repartitioned::named("keys");
        stream.repartition_with(named).to(names.of("out"));
    });
    let app = with_topics(app, &[]);
    let (topic, configs) = (
        format!("{}-keys-repartition", app.id),
        [("message.timestamp.type", timestamp_type)],
    );
    app.kafka().create_topic(&topic, 1, &configs).unwrap();
    app.produce("in", &[("a", Some("x"), time_ms)]);
    deny_describe_configs(&app);
    app
}

#[test]
fn without_describe_configs_a_repartition_topic_is_used_unless_it_replaces_timestamps() {
    // Within the retention that is assumed for the output.
    let time_ms = now_ms() - HOUR_MS;
    let app = repartitioning("CreateTime", time_ms);
    let streams = app.start();
    let collector = app.kafka().collector();
    let records = collector.wait_for_count(app.name("out"), 1, LIMIT).unwrap();
    assert_eq!(records[0].timestamp, time_ms);
    stop(&streams);

    let app = repartitioning("LogAppendTime", time_ms);
    let error = wait_error(&app.start());
    assert!(
        error.contains("keys-repartition") && error.contains("LogAppendTime"),
        "{error}"
    );
    assert!(app.records("out").is_empty());
}
