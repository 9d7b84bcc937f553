//! Changes that operators make at runtime: pauses, threads, throttling and handlers.

use streams_core::kafka::{Applications, apply_change, control_handle};
use streams_core::operations::{Change, Operations as _};
use streams_dsl::{KafkaStreams, StreamsBuilder, StreamsConfig};
use streams_http::{Security, StateServer};
use streams_testkit::wait_until;
use streams_tests::broker;
use streams_tests::local::{LIMIT, Local, stop, wait_running};

/// Two sub-topologies: a pass-through, and a count after a repartition.
fn app(case: &str) -> Local {
    let app = Local::new(case, &[("in", 2), ("copy", 2), ("out", 2)], |builder, names| {
        let stream = builder.stream::<String, i64>(names.of("in"));
        stream.to(names.of("copy"));
        stream
            .select_key(|_, value| value % 10)
            .group_by_key()
            .count("counts")
            .to_stream()
            .to(names.of("out"));
    });
    app.with("streams.heartbeat.max.ms", "500")
}

fn feed(app: &Local, count: i64) {
    let records = (0..count).map(|at| {
        let value = at.to_be_bytes().to_vec();
        streams_testkit::NewRecord::new(at.to_string(), value).at(at)
    });
    app.kafka().produce(app.name("in"), records).unwrap();
}

fn wait(what: &str, streams: &KafkaStreams, mut is: impl FnMut() -> bool) {
    let came = wait_until(what, LIMIT, || {
        assert!(!streams.state().is_final(), "{:?}", streams.error());
        Ok(is())
    });
    came.unwrap_or_else(|error| panic!("{error}: {:?}", streams.threads()));
}

/// Returns the number of queued records, including those of paused tasks, and whether a transaction is open.
fn waiting(streams: &KafkaStreams) -> (usize, bool) {
    let statuses: Vec<_> = streams
        .threads()
        .into_iter()
        .filter_map(|thread| thread.status)
        .collect();
    let buffered = statuses
        .iter()
        .flat_map(|status| &status.tasks)
        .map(|task| task.buffered)
        .sum();
    (
        buffered,
        statuses.iter().any(|status| status.transaction_began_ms.is_some()),
    )
}

#[test]
fn paused_application_keeps_tasks_without_processing_or_open_transactions() {
    let app = app("paused");
    let streams = app.instance_at(app.state.path());
    // Before the start, as in Java.
    streams.pause();
    streams.start().unwrap();
    wait_running(&streams);
    feed(&app, 100);
    wait("the records to be fetched", &streams, || {
        waiting(&streams) == (100, false)
    });
    assert!(streams.is_paused() && streams.is_ready());
    assert_eq!((app.records("copy").len(), app.records("out").len()), (0, 0));
    streams.resume();
    wait("the records to be processed", &streams, || {
        app.records("out").len() == 100
    });

    // Pause one sub-topology. The other continues, and its results wait in the repartition topic.
    let pause = |paused| Change::SubtopologyPaused { subtopology: 1, paused };
    let changed = apply_change(&streams, &pause(true)).unwrap();
    assert_eq!((&*changed.old, &*changed.new), ("false", "true"));
    feed(&app, 50);
    wait("the first half to go on", &streams, || app.records("copy").len() == 150);
    assert_eq!(app.records("out").len(), 100);
    apply_change(&streams, &pause(false)).unwrap();
    wait("the second half to go on", &streams, || app.records("out").len() == 150);
    let unknown = apply_change(
        &streams,
        &Change::SubtopologyPaused {
            subtopology: 7,
            paused: true,
        },
    );
    assert!(unknown.unwrap_err().to_string().contains("the sub-topologies are 0, 1"));
    stop(&streams);
}

#[test]
fn threads_rate_and_handlers_can_change_at_runtime() {
    let app = app("operated");
    let streams = app.start_running();
    let operator = control_handle(&streams);
    assert_eq!(operator.change("ann", &Change::StreamThreads(3)).unwrap().new, "3");
    assert_eq!(operator.status().stream_threads, 3);
    assert_eq!(operator.change("ann", &Change::StreamThreads(1)).unwrap().old, "3");
    let none = operator.change("ann", &Change::StreamThreads(0)).unwrap_err();
    assert!(none.to_string().contains("pause or close the instance"), "{none}");
    wait_running(&streams);

    // A record that cannot be deserialized would end the thread.
    let key = "deserialization.exception.handler".to_owned();
    let value = "LogAndContinueExceptionHandler".to_owned();
    let changed = operator
        .change(
            "ann",
            &Change::Handler {
                key: key.clone(),
                value,
            },
        )
        .unwrap();
    assert_eq!(changed.old, "LogAndFailExceptionHandler");
    assert!(
        operator
            .change(
                "ann",
                &Change::Handler {
                    key,
                    value: "Mine".to_owned()
                }
            )
            .is_err()
    );
    assert!(operator.change("ann", &Change::RecordsPerSecond(Some(0))).is_err());
    assert!(
        operator.change("ann", &Change::LogLevel("debug".to_owned())).is_err(),
        "nobody said how"
    );
    operator.change("ann", &Change::RecordsPerSecond(Some(1_000))).unwrap();
    let log = std::sync::Arc::new(std::sync::Mutex::new("info".to_owned()));
    streams.set_log_level_setter(move |level| Ok(std::mem::replace(&mut *log.lock().unwrap(), level.to_owned())));
    assert_eq!(
        operator
            .change("ann", &Change::LogLevel("debug".to_owned()))
            .unwrap()
            .old,
        "info"
    );
    app.produce("in", &[("bad", Some("no number"), 1)]);
    feed(&app, 100);
    wait("what can be read", &streams, || app.records("out").len() == 100);
    stop(&streams);
    assert_eq!(operator.status().log_level.as_deref(), Some("debug"));
}

#[test]
fn two_applications_of_one_process_share_memory_and_port() {
    let topics = Local::new("shared", &[("in", 1)], |_, _| {});
    let state = tempfile::tempdir().unwrap();
    let part = |name: &str| {
        let builder = StreamsBuilder::new();
        builder
            .stream::<String, i64>(topics.name("in"))
            .group_by_key()
            .count("counts");
        let id = format!("{}-{name}", topics.id);
        (
            builder.build().unwrap(),
            StreamsConfig::new(id, broker().bootstrap()).state_dir(state.path()),
        )
    };
    let applications = Applications::new(Some(256 << 20), [part("billing"), part("audit")]).unwrap();
    applications.start().unwrap();
    let mut server = StateServer::new().security(Security::default().bearer_token("secret"));
    for (id, streams) in applications.iter() {
        assert_eq!(streams.config().memory_max_bytes, Some(128 << 20));
        wait_running(streams);
        server = server.application(id, StateServer::of(streams));
    }
    let server = server.listen("127.0.0.1:0".parse().unwrap()).unwrap();
    let get = |path: &str| {
        use std::io::{Read as _, Write as _};
        let mut stream = std::net::TcpStream::connect(server.address()).unwrap();
        let headers = "Host: localhost\r\nConnection: close\r\nAuthorization: Bearer secret\r\n";
        write!(stream, "GET {path} HTTP/1.1\r\n{headers}\r\n").unwrap();
        let mut text = String::new();
        stream.read_to_string(&mut text).unwrap();
        text
    };
    assert!(get("/ready").starts_with("HTTP/1.1 200"));
    for (id, streams) in applications.iter() {
        assert!(get(&format!("/{id}/stores")).contains("counts"));
        streams.pause();
        assert!(get(&format!("/{id}/operations")).contains("\"paused\":true"));
    }
    assert!(applications.close(LIMIT));
}

#[test]
fn operator_changes_are_logged_at_warn_level() {
    let builder = StreamsBuilder::new();
    builder.stream::<String, i64>("in").to("out");
    let streams = KafkaStreams::new(builder.build().unwrap(), StreamsConfig::new("audited", "localhost:1")).unwrap();
    // With only one subscriber, a callsite that another test's thread reaches first would be disabled for this one.
    let _second = tracing::Dispatch::new(tracing::subscriber::NoSubscriber::new());
    let file = tempfile::NamedTempFile::new().unwrap();
    let log = tracing_subscriber::fmt()
        .with_ansi(false)
        .with_max_level(tracing::Level::WARN);
    tracing::subscriber::with_default(log.with_writer(file.reopen().unwrap()).finish(), || {
        control_handle(&streams)
            .change("ann", &Change::RecordsPerSecond(Some(7)))
            .unwrap();
        control_handle(&streams)
            .change("bob", &Change::RecordsPerSecond(Some(0)))
            .unwrap_err();
    });
    let log = std::fs::read_to_string(file.path()).unwrap();
    for words in [
        r#"an operator changed the application application_id="audited" who="ann""#,
        r#"old="unlimited" new="7""#,
        r#"rejected an operator's change application_id="audited" who="bob""#,
    ] {
        assert!(log.contains(words), "{words}: {log}");
    }
}
