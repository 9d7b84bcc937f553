//! The probes and status page data over an instance's lifecycle.

#[path = "page/browser.rs"]
mod browser;
#[path = "page/drops.rs"]
mod drops;
#[path = "page/retention.rs"]
mod retention;
#[path = "page/series.rs"]
mod series;
#[path = "page/unreachable.rs"]
mod unreachable;

use std::sync::Mutex;
use std::sync::mpsc::{Receiver, Sender, channel};

use serde_json::{Value, json};
use streams_core::TopicPartition;
use streams_core::kafka::StateRestoreListener;
use streams_dsl::KafkaStreams;
use streams_http::{RunningServer, Security, StateServer};
use streams_testkit::{NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, stop};

use crate::membership::proxy::{END_TXN, Proxy};

/// The application's code panics on this value.
const FATAL: i64 = -1;

fn app(case: &str) -> Local {
    let app = Local::new(case, &[("in", 1), ("odd", 1), ("dead", 1)], |builder, names| {
        let odd = builder.stream::<String, i64>(names.of("in")).filter(|_, value| {
            assert!(*value != FATAL, "<img src=x> is no amount");
            value % 2 == 1
        });
        let odd = odd.named("keep-odd").peek(|_, _| {}).named("kept");
        odd.to(names.of("odd"));
        odd.group_by_key().count("counts");
    });
    let dead = app.name("dead").to_owned();
    app.with("deserialization.exception.handler", "LogAndContinueExceptionHandler")
        .with("errors.dead.letter.queue.topic.name", &dead)
        .with("consumer.statistics.interval.ms", "200")
}

fn feed(app: &Local, values: impl IntoIterator<Item = i64>) {
    let record = |value: i64| NewRecord::new(format!("secret-{value}"), value.to_be_bytes().to_vec());
    app.kafka()
        .produce(app.name("in"), values.into_iter().map(record))
        .unwrap();
}

/// Blocks restores until the returned value is dropped.
fn hold_restores(streams: &KafkaStreams) -> Sender<()> {
    struct Held(Mutex<Receiver<()>>);
    impl StateRestoreListener for Held {
        fn on_restore_start(&self, _: &TopicPartition, _: &str, _: i64, _: i64) {
            let _ = self.0.lock().unwrap().recv_timeout(LIMIT);
        }
        fn on_batch_restored(&self, _: &TopicPartition, _: &str, _: i64, _: u64) {}
        fn on_restore_end(&self, _: &TopicPartition, _: &str, _: u64) {}
    }
    let (hold, held) = channel();
    streams
        .set_global_state_restore_listener(Held(Mutex::new(held)))
        .unwrap();
    hold
}

fn get(server: &RunningServer, path: &str) -> (u16, String) {
    let (head, body) = streams_tests::prometheus::get(&server.address().to_string(), path);
    (head.split(' ').nth(1).unwrap().parse().unwrap(), body)
}

pub(crate) fn wait_status(server: &RunningServer, what: &str, mut is: impl FnMut(&Value) -> bool) -> Value {
    let mut status = Value::Null;
    let came = wait_until(what, LIMIT, || {
        status = serde_json::from_str(&get(server, "/status.json").1).unwrap();
        Ok(is(&status))
    });
    came.unwrap_or_else(|error| panic!("{error}: {status:#}"));
    status
}

/// Started, live, ready.
fn wait_probes(server: &RunningServer, expected: [u16; 3]) {
    let probes = || ["/started", "/live", "/ready"].map(|path| get(server, path).0);
    wait_until(&format!("probes {expected:?}"), LIMIT, || Ok(probes() == expected)).unwrap();
}

pub(crate) fn finds(status: &Value, text: &str) -> bool {
    status["findings"].to_string().contains(text)
}

#[test]
fn status_reports_lag_node_rates_and_dead_letter_origins() {
    let app = app("page-numbers");
    feed(&app, 0..10);
    app.produce("in", &[("secret", Some("secret"), 1)]);
    let streams = app.instance_at(app.state.path());
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    streams.pause();
    streams.start().unwrap();
    let status = wait_status(&server, "the lag of a paused task", |status| {
        status["tasks"][0]["inputs"][0]["lag"] == 11 && status["tasks"][0]["phase"] == "paused"
    });
    assert!(finds(&status, "is paused"), "{status:#}");
    // The page finds the numbers of a shape by its name.
    let task = &status["tasks"][0];
    let shapes = status["topology"]["frames"][0]["shapes"].as_array().unwrap();
    assert_eq!(shapes.len(), 6);
    for shape in shapes {
        match shape["kind"] == "store" {
            true => assert_eq!(task["stores"][0]["name"], shape["name"]),
            false => assert_eq!(task["nodes"][shape["name"].as_str().unwrap()]["records"], 0),
        }
    }

    let source = task["inputs"][0]["node"].as_str().unwrap();
    streams.resume();
    let status = wait_status(&server, "every record at its nodes", |status| {
        let task = &status["tasks"][0];
        let counts = [source, "keep-odd", "kept"].map(|node| task["nodes"][node]["records"].clone());
        let repeated = task["processed"].as_u64() > Some(11);
        (counts == [11, 10, 5] || repeated) && task["inputs"][0]["lag"] == 0 && finds(status, "Poison pill")
    });
    let failure = &status["record_failures"][0];
    assert_eq!(
        failure["record"],
        json!({ "topic": app.name("in"), "partition": 0, "offset": 10 })
    );
    assert_eq!(
        [&failure["stage"], &failure["node"], &failure["dead_letter_topic"]],
        ["deserialization", source, app.name("dead")]
    );
    assert!(finds(&status, "status/runbooks.html#poison-pill"), "{status:#}");
    assert!(!status.to_string().contains("secret"), "{status:#}");

    app.produce("in", &[("k", Some("bad"), 1); 70]);
    wait_status(&server, "the newest 50 failures alone", |status| {
        let failures = status["record_failures"].as_array().unwrap();
        failures.len() == 50 && failures[0]["record"]["offset"] == 80
    });
    wait_status(&server, "a lower rate behind the filter", |status| {
        feed(&app, 0..2);
        let rate = |node: &str| status["tasks"][0]["nodes"][node]["records_per_second"].as_f64();
        rate("keep-odd") > rate("kept") && rate("kept") > Some(0.0)
    });
    stop(&streams);
}

#[test]
fn probes_and_status_follow_an_instance_through_start_restore_and_failure() {
    let app = app("page-life");
    feed(&app, 0..10);
    let first = app.start();
    app.wait_committed(&first, "in", 10);
    stop(&first);

    let state = tempfile::tempdir().unwrap();
    let streams = app.instance_at(state.path());
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    let hold = hold_restores(&streams);
    wait_probes(&server, [503, 200, 503]);
    streams.start().unwrap();
    wait_status(&server, "the restore", |status| {
        let of = |field: &str| status["tasks"][0]["restore"][field].as_u64().unwrap_or(0);
        of("restored") + of("remaining") >= 5 && finds(status, "Restore slow")
    });
    wait_probes(&server, [200, 200, 503]);
    drop(hold);
    wait_probes(&server, [200, 200, 200]);
    wait_status(&server, "the restored rows", |status| {
        status["tasks"][0]["stores"][0]["rows"].as_u64() >= Some(5)
    });
    // Each new key is a read, which the filters answer without a miss.
    let mut new_keys = (11..).step_by(2);
    wait_status(&server, "reads without cache misses", |status| {
        feed(&app, new_keys.next());
        let count = |field: &str| status["tasks"][0]["stores"][0][field].as_u64().unwrap();
        count("recent_reads") > 0 && count("recent_cache_misses") == 0 && count("recent_miss_bytes") == 0
    });

    feed(&app, [FATAL]);
    let status = wait_status(&server, "the end", |status| status["state"] == "ERROR");
    wait_probes(&server, [200, 503, 503]);
    assert_eq!(status["findings"][0]["severity"], "critical");
    assert!(finds(&status, "is no amount"), "{status:#}");
    assert_eq!(status["thread_failures"][0]["thread"], 1);
}

/// After a transaction's timeout, the broker aborts it and fences its producer.
#[test]
fn a_fenced_transaction_counts_as_an_abort() {
    const PRODUCER_FENCED: i16 = 90;
    let proxy = Proxy::start(streams_tests::broker().bootstrap());
    let app = crate::refusals::counting(&proxy, "page-fenced");
    proxy.reject(END_TXN, PRODUCER_FENCED);
    app.produce("in", &[("a", Some("x"), 1)]);
    let streams = app.start();
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    wait_status(&server, "the abort", |status| {
        status["threads"][0]["aborts"]["producer-replaced"] == 1
    });
    stop(&streams);
}

#[test]
fn status_data_needs_the_token_but_static_files_do_not() {
    let app = Local::without_topics("page-token", |builder, _| {
        builder.stream::<String, i64>("in").to("out");
    });
    let streams = app.instance_at(app.state.path());
    let server = StateServer::of(&streams).application("other", StateServer::of(&streams));
    let server = server.security(Security::default().bearer_token("secret"));
    let server = server.listen_on_loopback(0).unwrap();
    assert!(server.address().ip().is_loopback());
    assert_eq!(get(&server, "/").0, 307);
    for prefix in ["", "/other"] {
        assert_eq!(get(&server, &format!("{prefix}/status.json")).0, 401);
        let (head, _) = streams_tests::prometheus::get(&server.address().to_string(), &format!("{prefix}/status/"));
        assert!(head.contains(" 307 ") && head.contains("location: ../status"), "{head}");
        let (_, runbooks) = get(&server, &format!("{prefix}/status/runbooks.md"));
        assert!(runbooks.contains("## Poison pill"));
        for file in
            std::fs::read_dir(streams_tests::project_file("streams-http/src/status/page/index.html").with_file_name(""))
                .unwrap()
        {
            let file = file.unwrap();
            let path = format!("{prefix}/status/{}", file.file_name().display()).replace("/index.html", "");
            assert_eq!(
                get(&server, &path),
                (200, std::fs::read_to_string(file.path()).unwrap())
            );
        }
    }
}

#[test]
fn the_command_line_takes_stores_and_formats_from_an_instance() {
    let app = app("lock-of-instance");
    let streams = app.instance_at(app.state.path());
    let describe = |security: Security| {
        let server = StateServer::of(&streams).security(security);
        let server = server.listen("127.0.0.1:0".parse().unwrap()).unwrap();
        let url = format!("http://{}", server.address());
        streams_cli::ask(["describe", "--lock", &url, "--application-id", &app.id], None)
    };
    let told = describe(Security::default());
    assert!(told.out.contains(&app.changelog("counts")), "{}{}", told.out, told.err);
    assert_eq!(describe(Security::default().bearer_token("unknown-to-it")).exit_code, 2);
}
