//! The library inside a program that has its own runtime, metrics and signal handlers.

use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};

use clap::Parser as _;
use serde_json::Value;
use streams_app::{App, AppArgs};
use streams_dsl::StreamsBuilder;
use streams_testkit::{ChildApp, Exit, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::{broker, topic, unique};
use tempfile::TempDir;
use tokio::runtime::Runtime;
use tokio::signal::unix::{SignalKind, signal};

use crate::application::LIMIT;

const EXAMPLE: &str = "embedding::example";
const HOST: &str = "embedding::host";
const RETURNED: &str = "try_run has returned";
const CUSTOMERS: i64 = 12;

#[test]
#[ignore = "run by two_embedded_instances_answer_for_each_other"]
fn example() {
    if is_child_of_test(EXAMPLE) {
        Runtime::new().unwrap().block_on(axum_service::serve()).unwrap();
    }
}

struct Instance {
    running: RunningApp,
    address: String,
    _state: TempDir,
}

impl Instance {
    fn start(id: &str) -> Self {
        let state = TempDir::new().unwrap();
        let child = ChildApp::this_test(EXAMPLE).unwrap().env("LISTEN", "127.0.0.1:0");
        let child = child.env("STREAMS_APPLICATION_ID", id);
        let child = child.env("STREAMS_BOOTSTRAP_SERVERS", broker().bootstrap());
        let mut running = child.env("STREAMS_STATE_DIR", state.path()).start().unwrap();
        let line = running.wait_for_line(LIMIT, |line| line.contains("listening on"));
        Instance {
            address: line.unwrap().rsplit("http://").next().unwrap().to_owned(),
            running,
            _state: state,
        }
    }

    fn get(&self, path: &str) -> String {
        let mut stream = TcpStream::connect(&self.address).unwrap();
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n").unwrap();
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        response.split_once("\r\n\r\n").unwrap().1.to_owned()
    }

    /// Waits until it returns each customer's total, and this many instances have supplied them.
    fn wait_for_totals(&self, rounds: i64, instances: usize) {
        let has_all = || {
            let mut sources = BTreeSet::new();
            for customer in 1..=CUSTOMERS {
                let answer = self.get(&format!("/streams/stores/totals?key=c{customer}"));
                let answer: Value = serde_json::from_str(&answer).unwrap();
                assert_ne!(answer["decision"], "give_up", "{answer}");
                if answer["rows"][0]["value"] != rounds * customer {
                    return Ok(false);
                }
                sources.insert(answer["source"]["host"].to_string());
            }
            Ok(sources.len() == instances)
        };
        let waited = wait_until("all totals", LIMIT, has_all);
        assert!(waited.is_ok(), "{:#?}", self.running.lines());
    }
}

#[test]
fn two_embedded_instances_answer_for_each_other() {
    let id = unique("embedded");
    let usage = format!("{id}-usage");
    broker().create_topic(&usage, 4, &[]).unwrap();
    let send = || {
        let records = (1..=CUSTOMERS).map(|customer| NewRecord::new(format!("c{customer}"), customer.to_string()));
        broker().produce(&usage, records).unwrap();
    };
    let [mut first, second] = [(); 2].map(|()| Instance::start(&id));
    send();
    first.wait_for_totals(1, 2);
    second.wait_for_totals(1, 2);
    assert!(first.get("/metrics").contains("kafka_streams_"));

    let (url, bootstrap) = (format!("http://{}/streams", first.address), broker().bootstrap());
    let command = format!("doctor --application-id {id} --bootstrap {bootstrap} --instance {url}");
    let doctor = Runtime::new()
        .unwrap()
        .block_on(async { streams_cli::ask(command.split(' '), None) });
    assert!(doctor.exit_code < 2 && !doctor.out.contains(&url), "{doctor:?}");

    assert_eq!(first.running.terminate(LIMIT).unwrap(), Exit::Code(0));
    send();
    second.wait_for_totals(2, 1);
}

fn app(flags: &[&str]) -> App {
    let builder = StreamsBuilder::new();
    let [input, output] = ["INPUT", "OUTPUT"].map(|name| std::env::var(name).unwrap());
    builder.stream::<String, String>(&input).to(&output);
    let arguments = AppArgs::parse_from(std::iter::once(&"host").chain(flags));
    App::new(&format!("app-{input}"), builder.build()).args(arguments)
}

/// Runs an `App`, and continues. `HANDLER` says when it installs its own handler of SIGTERM.
#[test]
#[ignore = "run by sigterm_ends_the_process_after_try_run"]
fn host() {
    if !is_child_of_test(HOST) {
        return;
    }
    let (runtime, when) = (Runtime::new().unwrap(), std::env::var("HANDLER").unwrap());
    let _context = runtime.enter();
    let handler_at = |now: &str| (when == now).then(|| signal(SignalKind::terminate()).unwrap());
    let before = handler_at("before");
    let result = if when == "before" {
        metrics::set_global_recorder(metrics::NoopRecorder).unwrap();
        app(&["--http", "127.0.0.1:0"]).try_run()
    } else {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        app(&["--bootstrap", &closed.to_string(), "--connect-timeout", "1"]).try_run()
    };
    assert_eq!(result.is_ok(), when == "before", "{result:?}");
    let handler = before.or(handler_at("after"));
    println!("{RETURNED}");
    match handler {
        Some(mut handler) => runtime.block_on(handler.recv()).unwrap(),
        None => runtime.block_on(std::future::pending()),
    }
}

fn start_host(handler: &str, state: &TempDir) -> RunningApp {
    let child = ChildApp::this_test(HOST).unwrap().env("HANDLER", handler);
    let child = child.env("INPUT", topic("in", 1)).env("OUTPUT", topic("out", 1));
    let child = child.env("KAFKA_BOOTSTRAP", broker().bootstrap());
    child.current_dir(state.path()).start().unwrap()
}

#[test]
fn sigterm_ends_the_process_after_try_run() {
    let state = TempDir::new().unwrap();
    for (handler, exit) in [("never", Exit::Signal(15)), ("after", Exit::Code(0))] {
        let mut host = start_host(handler, &state);
        host.wait_for_line(LIMIT, |line| line.contains(RETURNED)).unwrap();
        assert_eq!(host.terminate(LIMIT).unwrap(), exit, "{:#?}", host.lines());
    }
}

#[test]
fn the_hosts_handler_and_recorder_stay() {
    let state = TempDir::new().unwrap();
    let mut host = start_host("before", &state);
    let is_warning = |line: &str| line.contains("WARN") && line.contains("its own metrics recorder");
    host.wait_for_line(LIMIT, is_warning).unwrap();
    // One signal must reach both the application and the host.
    assert_eq!(host.terminate(LIMIT).unwrap(), Exit::Code(0), "{:#?}", host.lines());
}
