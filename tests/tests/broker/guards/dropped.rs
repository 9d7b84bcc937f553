//! The topic of dropped records, and the commands that read or keep it.

use std::time::UNIX_EPOCH;

use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_dsl::{FailedRecord, Headers};
use streams_http::StateServer;
use streams_testkit::{Record, wait_until};
use streams_tests::acls::{Operation, Resource, deny};
use streams_tests::local::{LIMIT, stop, wait_error};
use streams_tests::unique;

use super::service::{Service, assert_exits, assert_fails, assert_succeeds};
use crate::page::wait_status;
use crate::permissions::{settle, strict_broker};
use crate::sizes::produce_large;

/// 2020-01-01T00:00:00Z.
const OLD_MS: i64 = 1_577_836_800_000;

fn hourly(builder: &StreamsBuilder, id: &str) {
    let usage = builder.stream::<String, String>(&format!("{id}.in"));
    let hours = usage
        .group_by_key()
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
        .count("hours");
    let counts = hours.to_stream().map(|hour, count| (hour.key.clone(), *count));
    counts.to(&format!("{id}.out"));
}

fn now_ms() -> i64 {
    UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap()
}

fn topic_of(app: &Service) -> String {
    format!("{}-dropped-records", app.id)
}

fn drops(app: &Service) -> Vec<Record> {
    app.kafka().collect(&topic_of(app)).unwrap()
}

/// Sends one record on time, and then a late one.
fn send_late(app: &Service, value: &str) {
    app.produce(
        "in",
        &[("ann", Some("on time"), now_ms()), ("ann", Some(value), OLD_MS)],
    );
}

fn run_until(app: &Service, offset: i64) {
    let streams = app.start();
    app.wait_committed(&streams, "in", offset);
    stop(&streams);
}

#[test]
fn the_topic_is_created_and_an_old_drop_does_not_expire_early() {
    let (app, started_ms) = (Service::new(hourly), now_ms());
    assert_eq!(app.findings("missing-topic"), [""; 0]);
    send_late(&app, "late");
    let streams = app.start();
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    app.wait_committed(&streams, "in", 2);
    let status = wait_status(&server, "the drop", |status| status["dropped"][0]["records"] == 1);
    assert_eq!(status["dropped_records_topic"], topic_of(&app));
    stop(&streams);

    let topics = app.kafka().topics();
    let configs = topics.configs(&topic_of(&app)).unwrap();
    assert_eq!(topics.partitions(&topic_of(&app)).unwrap(), 1);
    assert_eq!(configs["cleanup.policy"], "delete");
    assert_eq!(configs["retention.ms"], (90 * 86_400_000_i64).to_string());
    assert_eq!(configs["retention.bytes"], "-1");
    let [record] = &drops(&app)[..] else {
        panic!("{:?}", drops(&app))
    };
    assert!(record.timestamp >= started_ms, "{record:?}");
    let mut headers = Headers::default();
    for (name, value) in &record.headers {
        headers.add(name, value.as_deref());
    }
    let letter = FailedRecord::of(record.key.clone(), record.value.clone(), record.timestamp, &headers).unwrap();
    assert_eq!((letter.timestamp_ms, letter.value), (OLD_MS, Some(b"late".to_vec())));
    let (_, diagnosis) = app.own("doctor");
    assert!(!diagnosis.contains(&topic_of(&app)), "{diagnosis}");
}

#[test]
fn the_topic_is_not_created_beside_a_dead_letter_topic() {
    let app = &Service::new(hourly).with_dead_letters();
    send_late(app, "late");
    run_until(app, 2);
    assert!(!app.kafka().topics().list().unwrap().contains(&topic_of(app)));
    assert!(!app.own("describe --acls").1.contains(&topic_of(app)));
    assert_eq!(app.records("side")[0].value_text(), "late");
    assert_fails(app.plain("dlq list"), "errors.dead.letter.queue.topic.name");
}

#[test]
fn late_records_are_listed_and_not_sent_to_be_dropped_again() {
    let app = Service::new(hourly);
    send_late(&app, "late");
    run_until(&app, 2);
    let prefix = format!("--topic {}- --resource-pattern-type prefixed", app.id);
    assert_exits(app.own("describe --acls"), 0, &prefix);

    let text = "reason late, window 2020-01-01T00:00:00Z to 2020-01-01T01:00:00Z]";
    assert_exits(app.own("dlq list"), 0, text);
    assert_exits(app.plain("dlq list"), 0, text);
    assert_exits(app.plain("dlq list --topic other"), 0, "no matching");
    let listed: Value = serde_json::from_str(&app.plain("dlq list --output json").1).unwrap();
    let details = &listed["letters"][0]["details"];
    assert_eq!(
        details["window"],
        json!({"start_ms": OLD_MS, "end_ms": OLD_MS + 3_600_000})
    );
    assert!(
        details["reason"] == "late" && details["operator"].is_string(),
        "{listed}"
    );

    assert_exits(app.plain("dlq redrive --apply"), 0, "1 records were held back: late");
    assert_eq!(app.records("in").len(), 2);
}

#[test]
fn a_reset_and_a_restore_keep_the_drops_and_say_that_they_repeat() {
    let app = Service::new(hourly);
    let note = format!("{} is kept. Records that are dropped again", topic_of(&app));
    send_late(&app, "first");
    run_until(&app, 2);
    app.savepoint("create");
    send_late(&app, "second");
    run_until(&app, 4);

    assert!(app.savepoint("restore --replace --apply").contains(&note));
    run_until(&app, 4);
    assert_exits(app.plain("reset"), 0, &note);
    assert_exits(app.own("reset --apply"), 0, &note);
    run_until(&app, 4);
    let values = Vec::from_iter(drops(&app).iter().map(Record::value_text));
    assert_eq!(values, ["first", "second", "second", "first", "second"]);
    assert_succeeds(app.own("dlq list"));
}

#[test]
fn the_topic_takes_the_largest_input_also_if_an_earlier_release_has_created_it() {
    for exists in [false, true] {
        let app = Service::new(hourly);
        let topics = app.kafka().topics();
        if exists {
            topics
                .create(&topic_of(&app), 1, &[("retention.bytes", "1000")])
                .unwrap();
        }
        let limits = [("max.message.bytes", "10000000"), ("retention.ms", "-1")];
        topics.replace_configs(app.name("in"), &limits).unwrap();
        app.produce("in", &[("k", Some("on time"), now_ms())]);
        produce_large(&app, &vec![b'x'; 3_000_000], "none");
        run_until(&app, 2);
        let sizes = drops(&app).into_iter().map(|record| record.value.unwrap().len());
        assert_eq!(Vec::from_iter(sizes), [3_000_000]);
        assert_eq!(topics.configs(&topic_of(&app)).unwrap()["retention.bytes"], "-1");
    }
}

#[test]
fn a_deleted_topic_is_created_again_and_receives_the_next_drop() {
    let app = Service::new(hourly);
    send_late(&app, "before");
    let streams = app.start();
    app.wait_committed(&streams, "in", 2);
    let topics = app.kafka().topics();
    topics.delete(&topic_of(&app)).unwrap();
    send_late(&app, "after");
    app.wait_committed(&streams, "in", 4);
    let is_as_before = || Ok(topics.configs(&topic_of(&app))?["retention.ms"] == (90 * 86_400_000_i64).to_string());
    wait_until("the retention", LIMIT, is_as_before).unwrap();
    stop(&streams);
    assert_eq!(Vec::from_iter(drops(&app).iter().map(Record::value_text)), ["after"]);
}

#[test]
fn a_missing_permission_stops_the_start_and_names_the_grant() {
    // A cluster permission applies to every topic.
    deny(
        strict_broker().bootstrap(),
        Resource::Cluster,
        "kafka-cluster",
        Operation::Create,
    );
    for operation in [Operation::Create, Operation::Write] {
        let app = Service::on(strict_broker(), &unique(&unique("denied")), hourly);
        deny(app.kafka().bootstrap(), Resource::Topic, &topic_of(&app), operation);
        settle(app.kafka());
        let error = wait_error(&app.start());
        let grant = format!("--operation Write --topic {}", topic_of(&app));
        assert!(
            error.contains("the topic for dropped records") && error.contains(&grant),
            "{error}"
        );
    }
}
