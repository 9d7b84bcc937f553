//! Output that is older than its topic's retention when it is written.

use serde_json::Value;
use streams_dsl::StreamsBuilder;
use streams_http::StateServer;
use streams_tests::local::{Local, Names, stop, wait_error};

use super::{finds, wait_status};
use crate::invalid::{copy, failed_record, now_ms};

const ONE_WEEK: (&str, &str) = ("retention.ms", "604800000");
const STOP: &str = "stop.on.expired.output";

fn app(topology: fn(&StreamsBuilder, &Names), outputs: &[(&str, &[(&str, &str)])]) -> Local {
    let mut app = Local::without_topics("retention", topology);
    app.topic("in", 1, &[]);
    for (name, configs) in outputs {
        app.topic(name, 1, configs);
    }
    app.with("processing.order", "event_time")
        .with("group.protocol", "classic")
}

/// Writes each record to the topic in its value.
fn route(builder: &StreamsBuilder, names: &Names) {
    let stream = builder.stream::<String, String>(names.of("in"));
    stream.to_dynamic(|_, topic, _| topic.clone());
}

fn month_ago_ms() -> i64 {
    now_ms() - 30 * 86_400_000
}

/// Returns the doctor's findings about retention.
fn doctor(app: &Local, more: &[&str]) -> Vec<Value> {
    let target = ["--bootstrap", app.kafka().bootstrap(), "--application-id", &app.id];
    let arguments = ["doctor", "--output", "json"].into_iter().chain(target);
    let printed = streams_cli::ask(arguments.chain(more.iter().copied()), None);
    let findings: Vec<Value> = serde_json::from_str(&printed.out).unwrap_or_else(|_| panic!("{}", printed.err));
    findings.into_iter().filter(|it| it["rule"] == "retention").collect()
}

#[test]
fn expired_output_is_reported() {
    let app = app(copy, &[("out", &[ONE_WEEK])]).with(STOP, "false");
    app.produce("in", &[("a", Some("x"), month_ago_ms())]);
    let streams = app.start_running();
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    let status = wait_status(&server, "the warning", |status| finds(status, "retention.ms"));
    assert!(finds(&status, app.name("out")) && finds(&status, STOP), "{status:#}");
    let url = format!("http://{}", server.address());
    let found = doctor(&app, &["--sample", "0", "--instance", &url]);
    assert!(found.len() == 1 && found[0]["subject"] == app.name("out"), "{found:?}");
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
    assert_eq!(app.records("out").len(), 1);
}

#[test]
fn doctor_finds_old_records_at_the_start_of_a_backlog() {
    let app = app(copy, &[("out", &[ONE_WEEK])]).with(STOP, "false");
    let options = ["--sample", "1", "--out", app.name("out")];
    let process = |offset| {
        let streams = app.start();
        app.wait_committed(&streams, "in", offset);
        stop(&streams);
    };
    app.produce("in", &[("a", Some("x"), now_ms())]);
    process(1);
    app.produce("in", &[("a", Some("x"), month_ago_ms()), ("a", Some("x"), now_ms())]);
    assert_eq!(doctor(&app, &options).len(), 1);
    process(3);
    assert_eq!(doctor(&app, &options), [] as [Value; 0]);
}

#[test]
fn stops_before_expired_output_and_resumes_once_the_topic_keeps_it() {
    for topology in [copy, route] {
        let app = app(topology, &[("out", &[ONE_WEEK])])
            .with("production.exception.handler", "LogAndContinueExceptionHandler");
        let (out, times) = (app.name("out"), [now_ms(), month_ago_ms(), now_ms()]);
        app.produce("in", &times.map(|time_ms| ("a", Some(out), time_ms)));
        let error = wait_error(&app.start());
        assert!(
            [out, "retention.ms=-1", STOP].iter().all(|it| error.contains(it)),
            "{error}"
        );
        assert!(app.uncommitted("out").iter().all(|it| it.timestamp != times[1]));

        let topics = app.kafka().topics();
        topics.replace_configs(out, &[("retention.ms", "-1")]).unwrap();
        let streams = app.start();
        app.wait_committed(&streams, "in", 3);
        stop(&streams);
        assert_eq!(Vec::from_iter(app.records("out").iter().map(|it| it.timestamp)), times);
    }
}

#[test]
fn topics_that_keep_old_records_do_not_stop_the_application() {
    let outputs: [(&str, &[_]); 4] = [
        ("unlimited", &[("retention.ms", "-1")]),
        ("longer", &[("retention.ms", "3000000000")]),
        ("compacted", &[ONE_WEEK, ("cleanup.policy", "compact")]),
        ("restamped", &[ONE_WEEK, ("message.timestamp.type", "LogAppendTime")]),
    ];
    let app = app(route, &outputs);
    app.produce(
        "in",
        &outputs.map(|(name, _)| ("a", Some(app.name(name)), month_ago_ms())),
    );
    let streams = app.start();
    app.wait_committed(&streams, "in", 4);
    stop(&streams);
}

#[test]
fn an_expired_dead_letter_gets_the_current_time() {
    let numbers = |builder: &StreamsBuilder, names: &Names| {
        builder.stream::<String, i64>(names.of("in")).to(names.of("out"));
    };
    let app = app(numbers, &[("out", &[]), ("dead", &[ONE_WEEK])]);
    let (dead, started_ms, old_ms) = (app.name("dead").to_owned(), now_ms(), month_ago_ms());
    let app = app
        .with("deserialization.exception.handler", "LogAndContinueExceptionHandler")
        .with("errors.dead.letter.queue.topic.name", &dead);
    app.produce("in", &[("a", Some("x"), old_ms)]);
    let streams = app.start();
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
    let letter = app.records("dead").pop().unwrap();
    assert!(letter.timestamp >= started_ms, "{}", letter.timestamp);
    assert_eq!(failed_record(letter).timestamp_ms, old_ms);
}
