//! Limits of topics whose settings the application may not read.

use streams_core::kafka::ConditionKind;
use streams_testkit::{NewRecord, wait_until};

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

fn wait_for_missing_safeguard(streams: &KafkaStreams, text: &str) {
    let is_reported = || {
        let mut conditions = streams
            .health()
            .overview()
            .into_iter()
            .flat_map(|overview| overview.conditions);
        Ok(conditions.any(|found| found.kind == ConditionKind::SafeguardMissing && found.message.contains(text)))
    };
    wait_until(text, LIMIT, is_reported).unwrap();
}

#[test]
fn required_history_that_cannot_be_checked_refuses_only_a_first_start() {
    let application = || {
        let mut app = Local::on(strict_broker(), &unique("blind"), |builder, names| {
            let input = names.of("in");
            let stream = builder.require_history(input).stream::<String, String>(input);
            stream.to(names.of("out"));
        });
        app.topic("in", 1, &[("retention.ms", "-1")]);
        app.topic("out", 1, &[]);
        app.produce("in", &[("a", Some("x"), now_ms())]);
        app
    };
    let new = application();
    deny_describe_configs(&new);
    assert_names(
        &wait_error(&new.start()),
        &["retention cannot be checked", "DescribeConfigs"],
    );

    let running = application();
    let streams = running.start();
    running.wait_committed(&streams, "in", 1);
    stop(&streams);
    deny_describe_configs(&running);
    let streams = running.start_running();
    wait_for_missing_safeguard(&streams, "history that a replay needs");
    stop(&streams);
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
    wait_for_missing_safeguard(&streams, &format!("configs of {}-keys-repartition", app.id));
    stop(&streams);

    let app = repartitioning("LogAppendTime", time_ms);
    let error = wait_error(&app.start());
    assert!(
        error.contains("keys-repartition") && error.contains("LogAppendTime"),
        "{error}"
    );
    assert!(app.records("out").is_empty());
}
