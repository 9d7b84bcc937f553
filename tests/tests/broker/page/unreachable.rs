//! An instance without brokers: its status page, its log and its shutdown. Each instance runs in a child process, whose
//! threads, log and exit status are its own.

use std::process::Command;
use std::time::Duration;

use streams_core::config::ProcessingOrder;
use streams_core::kafka::client_set::ClientSet;
use streams_core::kafka::upgrade::RollingDeploy;
use streams_core::topology::TopologyLock;
use streams_dsl::{KafkaStreams, StreamsBuilder, StreamsConfig, Topology};
use streams_http::StateServer;
use streams_testkit::{Kafka, KafkaOptions, Link, Listener, NewRecord, Proxy, Transaction, wait_until};
use streams_tests::local::{LIMIT, wait_running};

use super::{finds, wait_status};

const UNREACHABLE: &str = "No broker has responded";
/// The child prints these lines around the outage.
const MARKS: [&str; 2] = ["outage begins", "outage ends"];

/// Runs an ignored test of this module, and returns its output.
fn run_child(test: &str) -> String {
    let child = Command::new(std::env::current_exe().unwrap())
        .args([
            "--exact",
            &format!("page::unreachable::{test}"),
            "--ignored",
            "--nocapture",
        ])
        .output()
        .unwrap();
    let output = String::from_utf8_lossy(&[child.stdout, child.stderr].concat()).into_owned();
    assert!(
        child.status.success() && output.contains("1 passed"),
        "{}: {output}",
        child.status
    );
    output
}

/// Returns the status lines of this process's librdkafka threads.
fn native_threads() -> Vec<String> {
    /// The kernel lists a thread with this flag for a moment after it has been joined.
    const PF_EXITING: u64 = 4;
    let flags = |line: &str| {
        line.rsplit(") ")
            .next()
            .unwrap()
            .split(' ')
            .nth(6)
            .unwrap()
            .parse::<u64>()
            .unwrap()
    };
    let threads = std::fs::read_dir("/proc/self/task").unwrap();
    let lines = threads.filter_map(|thread| std::fs::read_to_string(thread.ok()?.path().join("stat")).ok());
    lines
        .filter(|line| line.contains("(rdk:") && flags(line) & PF_EXITING == 0)
        .collect()
}

fn counting() -> Topology {
    let builder = StreamsBuilder::new();
    let grouped = builder
        .stream::<String, String>("in")
        .group_by(|_, value| value.clone());
    grouped.count("c").to_stream().to("out");
    builder.build().unwrap()
}

#[test]
#[cfg(target_os = "linux")]
fn a_silent_cluster_is_reported_and_close_ends_all_clients() {
    run_child("child_without_brokers");
}

#[test]
#[ignore = "run by a_silent_cluster_is_reported_and_close_ends_all_clients"]
fn child_without_brokers() {
    let (proxy, state) = (Proxy::start().unwrap(), tempfile::tempdir().unwrap());
    proxy.set(Link::Cut);
    let config = StreamsConfig::new("alone", proxy.address().to_string()).state_dir(state.path());
    let streams = KafkaStreams::new(counting(), config).unwrap();
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    streams.start().unwrap();
    let status = wait_status(&server, "the outage", |status| finds(status, UNREACHABLE));
    assert!(finds(&status, "status/runbooks.html#brokers-unreachable"), "{status:#}");
    assert!(!native_threads().is_empty());
    assert!(streams.close(LIMIT));
    assert_eq!(native_threads(), [""; 0]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn closing_ends_a_stalled_read_of_the_topology_history() {
    const FETCH: i16 = 1;
    let options = KafkaOptions::own_broker().listener(Listener::new("NET", "PLAINTEXT").proxied());
    let kafka = Kafka::start(options).unwrap();
    kafka.create_topic("stalled-topology-history", 1, &[]).unwrap();
    let open = Transaction::begin(kafka.bootstrap(), "open").unwrap();
    open.send("stalled-topology-history", [NewRecord::new("-1", "")])
        .unwrap();
    let mut config = StreamsConfig::new("stalled", kafka.listener("NET").unwrap());
    let clients = ClientSet::attach(&mut config);
    let deploy = RollingDeploy::new(&config, TopologyLock::of(&counting()).unwrap()).unwrap();
    let reader = std::thread::spawn(move || deploy.admission(None).err().unwrap().to_string());
    let has_fetched = || Ok(kafka.proxy("NET").unwrap().take_request_counts().contains_key(&FETCH));
    wait_until("a fetch", LIMIT, has_fetched).unwrap();
    clients.close();
    let error = reader.join().unwrap();
    assert!(error.contains("the instance is closed"), "{error}");
    assert!(clients.wait_destroyed(LIMIT));
}

/// With `LD_DEBUG`, the dynamic loader reports whether the libraries' destructors are run.
#[test]
#[cfg(all(target_os = "linux", target_env = "gnu"))]
fn an_exit_runs_static_destructors_only_if_the_instance_has_ended() {
    for (closes, runs_destructors) in [("yes", true), ("no", false)] {
        let state = tempfile::tempdir().unwrap();
        let child = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", "page::unreachable::child_that_exits", "--ignored"])
            .envs([
                ("LD_DEBUG", "files"),
                ("CLOSES", closes),
                ("SERVERS", streams_tests::broker().bootstrap()),
            ])
            .envs([
                ("INPUT", streams_tests::topic("exit", 1).as_ref()),
                ("STATE", state.path().as_os_str()),
            ])
            .output()
            .unwrap();
        let has_run = String::from_utf8_lossy(&child.stderr).contains("calling fini");
        assert_eq!((child.status.code(), has_run), (Some(7), runs_destructors), "{child:?}");
    }
}

#[test]
#[ignore = "run by an_exit_runs_static_destructors_only_if_the_instance_has_ended"]
fn child_that_exits() {
    let [servers, input, state, closes] =
        ["SERVERS", "INPUT", "STATE", "CLOSES"].map(|name| std::env::var(name).unwrap());
    let builder = StreamsBuilder::new();
    builder.stream::<String, String>(&input).group_by_key().count("c");
    let config = StreamsConfig::new(format!("app-{input}"), servers).state_dir(state);
    let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
    streams.start().unwrap();
    wait_running(&streams);
    assert!(closes == "no" || streams.close(LIMIT));
    std::process::exit(7);
}

#[test]
#[cfg(target_os = "linux")]
#[ignore = "run by cargo xtask nightly slow"]
fn an_outage_logs_a_few_lines_a_minute() {
    let output = run_child("child_with_outages");
    let lines = output.lines().skip_while(|line| !line.contains(MARKS[0])).skip(1);
    let lines: Vec<&str> = lines.take_while(|line| !line.contains(MARKS[1])).collect();
    println!("{output}\n{} lines in 90 s", lines.len());
    assert!(lines.len() <= 30 && lines.iter().any(|line| line.contains("no broker has responded")));
}

#[test]
#[ignore = "run by an_outage_logs_a_few_lines_a_minute"]
fn child_with_outages() {
    tracing_subscriber::fmt().with_ansi(false).init();
    let options = KafkaOptions::own_broker().listener(Listener::new("NET", "PLAINTEXT").proxied());
    let (mut kafka, state) = (Kafka::start(options).unwrap(), tempfile::tempdir().unwrap());
    kafka.create_topic("in", 2, &[]).unwrap();
    kafka.create_topic("out", 1, &[]).unwrap();
    let link = kafka.proxy("NET").unwrap().clone();
    let start = |servers: &str| {
        let config = StreamsConfig::new("outage", servers).processing_order(ProcessingOrder::EventTime);
        let streams = KafkaStreams::new(counting(), config.state_dir(state.path())).unwrap();
        streams.enable_rolling_deploys().unwrap();
        streams.start().unwrap();
        wait_running(&streams);
        streams
    };
    let streams = start(kafka.bootstrap());
    let server = StateServer::of(&streams).listen_on_loopback(0).unwrap();
    println!("{}", MARKS[0]);
    kafka.stop().unwrap();
    // The length of the outage; nothing waits on it.
    std::thread::sleep(Duration::from_secs(90));
    println!("{}", MARKS[1]);
    let status = wait_status(&server, "the status", |_| true);
    assert!(finds(&status, UNREACHABLE), "{status:#}");
    let task = &status["tasks"][0];
    assert!(
        task["stalled"] == true && task["inputs"][0]["lag"].is_null(),
        "{status:#}"
    );
    kafka.restart().unwrap();
    wait_status(&server, "the recovery", |status| {
        status["findings"] == serde_json::json!([])
    });
    assert!(streams.close(LIMIT));

    // The brokers disappear under load. The last instance is closed just before the process exits.
    for fault in [Link::Cut, Link::Silent] {
        let streams = start(&kafka.listener("NET").unwrap());
        let records = (0..20_000).map(|n| NewRecord::new("k", n.to_string()));
        kafka.produce("in", records).unwrap();
        link.set(fault);
        let began = std::time::Instant::now();
        assert!(streams.close(LIMIT));
        println!("{fault:?}: closed in {:?}", began.elapsed());
        // If the link failed while offsets were being sent, `close` leaves that one producer to end in the background.
        let threads = native_threads();
        let clients = threads.iter().filter(|line| line.contains("(rdk:main)"));
        assert!(clients.count() <= 1, "{threads:?}");
        link.set(Link::Open);
        wait_until("the end of all clients", LIMIT, || Ok(native_threads().is_empty())).unwrap();
    }
}
