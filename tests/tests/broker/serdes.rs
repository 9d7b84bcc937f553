//! Values with versions and their migration; an application whose schema registry is away.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Once};
use std::time::Duration;

use streams_core::runtime::StreamThreadExceptionResponse::ReplaceThread;
use streams_core::serde::Utf8;
use streams_dsl::migrate::{Migrate, MigrateError};
use streams_dsl::prelude::*;
use streams_serdes::registry::{HttpRegistry, SchemaRegistry};
use streams_serdes::{Avro, Versioned};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, stop};
use streams_tests::registry::{Fault, TestRegistry};
use streams_tests::{broker, unique};

/// Version 1 is in capitals.
fn both() -> Versioned<String> {
    Versioned::<String>::unmarked(Utf8).then(Utf8, |text| text.to_uppercase())
}

fn marked(text: &str) -> Vec<u8> {
    [b"\xc1\xffv\x01", text.as_bytes()].concat()
}

/// Appends values to those of their key, in three kinds of store.
fn appending(builder: &StreamsBuilder, input: &str, serde: &Versioned<String>) {
    let grouped = builder.stream::<String, String>(input).group_by_key();
    let stored = |name| Materialized::with(Utf8, serde.clone()).with_name(name);
    let append = |_: &String, more: &String, text: String| text + more;
    grouped.reduce(append, stored("all"));
    grouped
        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
        .reduce(append, stored("hours"));
    grouped
        .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO))
        .reduce(append, stored("sessions"));
}

/// The values of the rows that a changelog has, by their keys.
fn rows(changelog: &str) -> Vec<Vec<u8>> {
    let mut rows = BTreeMap::new();
    rows.extend(
        broker()
            .collect(changelog)
            .unwrap()
            .into_iter()
            .map(|record| (record.key, record.value)),
    );
    rows.into_values().flatten().collect()
}

#[test]
fn old_rows_upcast_lazily_until_migration_makes_the_upcaster_unnecessary() {
    let program = Arc::new(Mutex::new(Versioned::unmarked(Utf8)));
    let deployed = Arc::clone(&program);
    let app = Local::new("migrate", &[("in", 2)], move |builder, names| {
        appending(builder, names.of("in"), &deployed.lock().unwrap())
    });
    let now_ms = i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap();
    let live = |records: &[(i32, &str, &str)]| {
        for (partition, key, value) in records {
            app.produce_to("in", *partition, &[(key, Some(value), now_ms)]);
        }
        let streams = app.start();
        app.wait_lag_0(&streams, "in");
        streams
    };
    let assert_rows = |expected: [Vec<u8>; 3]| {
        for store in ["all", "hours", "sessions"] {
            assert_eq!(rows(&app.changelog(store)), expected, "{store}");
        }
    };
    let builder = StreamsBuilder::new();
    appending(&builder, app.name("in"), &both());
    let (topology, config) = (
        builder.build().unwrap(),
        StreamsConfig::new(&app.id, broker().bootstrap()),
    );
    let assert_command = |line: &str, exit_code: u8, text: &str| {
        let printed = streams_cli::ask(line.split(' '), Some((&config, &topology)));
        let all = printed.out + &printed.err;
        assert!(printed.exit_code == exit_code && all.contains(text), "{line}: {all}");
    };

    stop(&live(&[(0, "a", "a"), (0, "b", "b"), (1, "c", "c")]));
    *program.lock().unwrap() = both();
    let streams = live(&[(0, "a", "x")]);
    assert_command("migrate --apply", 2, "has members");
    assert_command("migrate", 1, "hours: rows in an older format: 2");
    stop(&streams);
    assert_rows([marked("Ax"), b"b".into(), b"c".into()]);

    assert_command("migrate --apply", 0, "sessions: rows rewritten: 2");
    assert_command("migrate", 0, "No rows in an older format remain");
    // On the disk that still has the old rows.
    *program.lock().unwrap() = Versioned::since(1, Utf8);
    stop(&live(&[(0, "b", "y"), (1, "c", "z")]));
    assert_rows([marked("Ax"), marked("By"), marked("Cz")]);
}

#[test]
fn migration_is_resumable_and_preserves_newer_writes_and_deletes() {
    let (kafka, id) = (broker(), unique("migrate"));
    let changelog = format!("{id}-all-changelog");
    kafka.create_topic(&changelog, 1, &[("retention.ms", "-1")]).unwrap();
    let row = |key: &str| NewRecord::new(key, key).at(7).header("dies-at", "then");
    let unreadable = |key: &str| NewRecord::new(key, [0xff]);
    let records = [
        unreadable("a"),
        row("a"),
        row("gone"),
        NewRecord::tombstone("gone"),
        row("b"),
        row("c"),
        unreadable("d"),
    ];
    kafka.produce(&changelog, records).unwrap();
    // An instance writes `c` after the migration has read it.
    let (once, topic) = (Once::new(), changelog.clone());
    let serde: Versioned<String> = Versioned::<String>::unmarked(Utf8).then(Utf8, move |text| {
        if text == "c" {
            once.call_once(|| drop(kafka.produce(&topic, [NewRecord::new("c", "newer")]).unwrap()));
        }
        text.to_uppercase()
    });
    let builder = StreamsBuilder::new();
    let stored = |name| Materialized::<String, String>::with(Utf8, serde.clone()).with_name(name);
    for stored in [
        stored("all"),
        stored("history").versioned(HOUR),
        stored("local").without_logging(),
    ] {
        builder
            .stream::<String, String>(&unique("in"))
            .group_by_key()
            .reduce(|_, _, kept| kept, stored);
    }
    let migrate =
        Migrate::new(builder.build().unwrap(), StreamsConfig::new(&id, kafka.bootstrap())).transaction_bytes(0);

    let error = migrate.run().unwrap_err();
    assert!(matches!(error, MigrateError::Disturbed(_)), "{error}");
    assert_eq!(
        rows(&changelog),
        [marked("A"), marked("B"), b"newer".into(), vec![0xff]]
    );
    let error = migrate.run().unwrap_err();
    assert!(matches!(error, MigrateError::Row { offset: 6, .. }), "{error}");

    kafka.produce(&changelog, [row("d")]).unwrap();
    let report = migrate.run().unwrap();
    assert_eq!(
        (report.stores[0].old_rows, report.left.len(), report.is_complete()),
        (2, 2, false),
        "{report}"
    );
    assert_eq!(rows(&changelog), ["A", "B", "NEWER", "D"].map(marked));
    let last = kafka.collect(&changelog).unwrap().pop().unwrap();
    assert_eq!((last.timestamp, last.header("dies-at")), (7, Some(&b"then"[..])));
}

#[test]
fn application_survives_a_registry_outage_without_extra_dead_letters() {
    let server = TestRegistry::start(None);
    let registry = SchemaRegistry::new(HttpRegistry::new(&server.url).unwrap())
        .unwrap()
        .retry_for(Duration::ZERO);
    let serde = registry.avro::<String>(Avro::schema(r#""string""#).unwrap());
    assert_eq!(serde.id_for("elsewhere").unwrap(), 1);
    server.contents().fault = Some(Fault::HangUp);
    let app = Local::new(
        "registry",
        &[("in", 1), ("out", 1), ("dead", 1)],
        move |builder, names| {
            let input = builder.stream_with::<String, String>(names.of("in"), Consumed::with(Utf8, serde.clone()));
            input.to_with(names.of("out"), Produced::with(Utf8, serde.clone()));
        },
    );
    let dead = app.name("dead").to_owned();
    let app = app
        .with("deserialization.exception.handler", "LogAndContinueExceptionHandler")
        .with("errors.dead.letter.queue.topic.name", &dead);
    let values = ["\0\0\0\0\x01\x02a", "garbage", "\0\0\0\0\x01\x02b"];
    broker()
        .produce(app.name("in"), values.map(|value| NewRecord::new("k", value)))
        .unwrap();

    let (streams, errors) = (app.instance_at(app.state.path()), Arc::new(Mutex::new(Vec::new())));
    let told = Arc::clone(&errors);
    streams
        .set_uncaught_exception_handler(move |error| {
            told.lock().unwrap().push(error.to_string());
            ReplaceThread
        })
        .unwrap();
    streams.start().unwrap();
    wait_until("the thread to end", LIMIT, || Ok(!errors.lock().unwrap().is_empty())).unwrap();
    let error = errors.lock().unwrap()[0].clone();
    assert!(
        error.contains("in-0 at offset 0") && error.contains(&server.url),
        "{error}"
    );
    server.contents().fault = None;
    app.wait_lag_0(&streams, "in");
    stop(&streams);
    let written = |topic| {
        app.rows(topic)
            .into_iter()
            .map(|(_, value, _)| value)
            .collect::<Vec<_>>()
    };
    assert_eq!(written("out"), [values[0], values[2]]);
    assert_eq!(written("dead"), ["garbage"]);
}

#[test]
fn migration_commits_nothing_if_an_instance_starts_concurrently() {
    let app = Arc::new(Local::new("migrate-started", &[("in", 1)], |builder, names| {
        appending(builder, names.of("in"), &Versioned::unmarked(Utf8))
    }));
    app.produce("in", &[("a", Some("a"), 1)]);
    let streams = app.start();
    app.wait_lag_0(&streams, "in");
    stop(&streams);
    let started = Arc::new(std::sync::OnceLock::new());
    let (starting, instance) = (Arc::clone(&app), Arc::clone(&started));
    let serde = Versioned::<String>::unmarked(Utf8).then(Utf8, move |text| {
        instance.get_or_init(|| starting.start_running());
        text
    });
    let builder = StreamsBuilder::new();
    appending(&builder, app.name("in"), &serde);
    let migrate = Migrate::new(
        builder.build().unwrap(),
        StreamsConfig::new(&app.id, broker().bootstrap()),
    );
    let error = migrate.run().unwrap_err().to_string();
    assert!(error.contains("has members"), "{error}");
    assert_eq!(rows(&app.changelog("all")), [b"a"]);
    stop(started.get().unwrap());
}
