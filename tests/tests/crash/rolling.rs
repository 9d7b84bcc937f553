//! Rolling deploys of an `App` with a changed topology, in event-time order and under load.
#![allow(clippy::disallowed_methods, reason = "the tests measure the pause")]

#[path = "rolling/buffers.rs"]
mod buffers;
#[path = "rolling/coordinator.rs"]
mod coordinator;
#[path = "rolling/failover.rs"]
mod failover;
#[path = "rolling/halves.rs"]
mod halves;
#[path = "rolling/order.rs"]
mod order;
#[path = "rolling/rollback.rs"]
mod rollback;
#[path = "rolling/warm_ups.rs"]
mod warm_ups;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Once};
use std::time::{Duration, Instant};

use clap::Parser as _;
use streams_app::{App, AppArgs, Companion};
use streams_core::kafka::group::{GroupTarget, describe_classic_group};
use streams_core::kafka::upgrade::Upgrade;
use streams_dsl::prelude::*;
use streams_testkit::{ChildApp, Collector, Exit, Kafka, NewRecord, RunningApp, is_child_of_test, wait_until};
use streams_tests::{broker, classic_groups, unique};
use tempfile::TempDir;

use crate::application::{LIMIT, assert_exits};

const APP: &str = "rolling::instance";
const KEYS: usize = 30;
const PARTITIONS: i32 = 3;

/// Every version writes `VERSION COUNT` to `.out` for each record. Its name lists its other parts: `r` repartitions the
/// input, `l` logs every value in a store, `s` adds a store, `t` adds a store behind a new repartition topic, `x` renames the first store and `m` reads a
/// missing topic. `w` has count windows, and `p` turns rolling deploys off. The version `b` is the example `saas-billing` instead.
fn topology(id: &str, version: &str) -> Topology {
    if version == "b" {
        return saas_billing::topology(&format!("{id}.")).unwrap();
    }
    let builder = StreamsBuilder::new();
    let mut input = builder.stream::<String, String>(&format!("{id}.in"));
    if version.contains('r') {
        input = input.repartition_with(Repartitioned::named("all"));
    }
    let (store, name) = (
        if version.contains('x') { "totals" } else { "counts" },
        version.to_owned(),
    );
    if version.contains('c') {
        // Another type of value in the same store.
        let _ = input.group_by_key().reduce(|_, value, _| value.clone(), store);
        return builder.build().unwrap();
    }
    let counts = input.group_by_key().count(store).to_stream();
    counts
        .map_values(move |_, count| format!("{name} {}", count.unwrap()))
        .to(&format!("{id}.out"));
    if version.contains('l') {
        let _ = input.group_by_key().reduce(|_, value, _| value.clone(), "large");
    }
    if version.contains('t') {
        input = input.repartition_with(Repartitioned::named("again"));
    }
    if version.contains(['s', 't']) {
        input
            .group_by_key()
            .count("added")
            .to_stream()
            .to(&format!("{id}.added"));
    }
    if version.contains('w') {
        let halves = builder.stream::<String, String>(&format!("{id}.pairs")).group_by_key();
        let _ = halves.count_windowed(2).reduce(|_, half, pair| pair + half, "pairs");
    }
    if version.contains('m') {
        builder
            .stream::<String, String>(&format!("{id}.missing"))
            .to(&format!("{id}.out"));
    }
    builder.build().unwrap()
}

fn config(id: &str, bootstrap: &str) -> StreamsConfig {
    let config = StreamsConfig::new(id, bootstrap).processing_order(ProcessingOrder::EventTime);
    config.property("statestore.cache.max.bytes", "0").unwrap()
}

#[test]
#[ignore = "run by three_instances_roll_over_to_a_new_store_under_sigkills"]
fn instance() {
    if !is_child_of_test(APP) {
        return;
    }
    tracing_subscriber::fmt()
        .with_ansi(false)
        .with_writer(std::io::stderr)
        .init();
    let [id, bootstrap, state, version, settings] =
        ["ID", "KAFKA_BOOTSTRAP", "STATE", "VERSION", "SETTINGS"].map(|name| std::env::var(name).unwrap());
    let settings = settings
        .split_whitespace()
        .map(|setting| setting.split_once('=').unwrap());
    let config = config(&id, &bootstrap).state_dir(state);
    let config = settings.fold(config, |config, (key, value)| config.property(key, value).unwrap());
    let http = std::env::var("HTTP").map(|address| format!("--http={address}"));
    let args = AppArgs::parse_from(["instance".to_owned()].into_iter().chain(http));
    let app = App::new(&id, topology(&id, &version)).args(args);
    let app = app.defaults(|_| config).companion(|streams| {
        let (streams, printed) = (Arc::clone(streams), Once::new());
        Ok(PrintsReady { streams, printed })
    });
    let app = match version.contains('p') {
        true => app.without_rolling_deploys(),
        false => app,
    };
    if let Err(error) = app.try_run() {
        eprintln!("{error}");
        std::process::exit(error.exit() as i32);
    }
}

/// Prints `READY` when the instance first is. `App` polls its companions.
struct PrintsReady {
    streams: Arc<KafkaStreams>,
    printed: Once,
}

impl Companion for PrintsReady {
    fn is_running(&self) -> bool {
        if self.streams.is_ready() {
            self.printed.call_once(|| println!("READY"));
        }
        true
    }

    fn stop(self: Box<Self>, _: Duration) -> Result<(), BoxError> {
        Ok(())
    }
}

struct Service<'k> {
    kafka: &'k Kafka,
    id: String,
    /// In these, `@` stands for the instance's name, and `#` for a name that is unique on the broker.
    settings: &'static str,
    state: TempDir,
    /// The number of records written for each key.
    rounds: Mutex<usize>,
    /// The version that wrote the latest output of each key, and when it arrived.
    latest: Mutex<BTreeMap<String, (String, Instant)>>,
}

/// Stops the load also when the test panics.
struct Stop<'a>(&'a AtomicBool);

impl Drop for Stop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::SeqCst);
    }
}

impl<'k> Service<'k> {
    fn new(settings: &'static str) -> Self {
        Service::on(broker(), settings)
    }

    fn on(kafka: &'k Kafka, settings: &'static str) -> Self {
        Service::with_partitions(kafka, settings, PARTITIONS)
    }

    fn with_partitions(kafka: &'k Kafka, settings: &'static str, partitions: i32) -> Self {
        let id = unique("rolling");
        for topic in ["in", "out", "added"] {
            kafka.create_topic(&format!("{id}.{topic}"), partitions, &[]).unwrap();
        }
        Service {
            kafka,
            id,
            settings,
            state: TempDir::new().unwrap(),
            rounds: Mutex::default(),
            latest: Mutex::default(),
        }
    }

    fn spawn(&self, instance: &str, version: &str, settings: &str) -> RunningApp {
        self.child(instance, version, settings).start().unwrap()
    }

    fn child(&self, instance: &str, version: &str, settings: &str) -> ChildApp {
        let child = ChildApp::this_test(APP).unwrap().env("ID", &self.id);
        let child = child
            .env("KAFKA_BOOTSTRAP", self.kafka.bootstrap())
            .env("VERSION", version);
        let shared = self.settings.replace('@', instance);
        let shared = shared.replace('#', &format!("{}-{instance}", self.id));
        let child = child.env("SETTINGS", format!("{shared} {settings}"));
        child.env("STATE", self.state.path().join(instance))
    }

    fn start(&self, instance: &str, version: &str) -> RunningApp {
        ready(self.spawn(instance, version, ""))
    }

    fn assert_refused(&self, instance: &str, version: &str, settings: &str, reason: &str) {
        assert_exits(&mut self.spawn(instance, version, settings), 2, reason);
    }

    /// Writes `rounds` records for each key.
    fn produce(&self, rounds: usize, value: &str) {
        let records = (0..rounds * KEYS).map(|at| NewRecord::new(format!("k{}", at % KEYS), value));
        self.kafka.produce(&format!("{}.in", self.id), records).unwrap();
        *self.rounds.lock().unwrap() += rounds;
    }

    /// Runs `deploy` while records arrive for all keys. Returns the longest time without output for one key.
    fn under_load(&self, deploy: impl FnOnce()) -> Duration {
        let stopped = AtomicBool::new(false);
        std::thread::scope(|scope| {
            let stop = Stop(&stopped);
            scope.spawn(|| {
                while !stopped.load(Ordering::SeqCst) {
                    self.produce(1, "x");
                    std::thread::park_timeout(Duration::from_millis(50));
                }
            });
            let reader = scope.spawn(|| {
                let mut output = Collector::new(self.kafka.bootstrap())
                    .follow(&format!("{}.out", self.id))
                    .unwrap();
                let mut longest = Duration::ZERO;
                while !stopped.load(Ordering::SeqCst) {
                    if let Some(record) = output.next(Duration::from_millis(100)).unwrap() {
                        let version = record.value_text().split(' ').next().unwrap().to_owned();
                        let before = self
                            .latest
                            .lock()
                            .unwrap()
                            .insert(record.key_text(), (version, Instant::now()));
                        longest = longest.max(before.map_or(Duration::ZERO, |(_, at)| at.elapsed()));
                    }
                }
                longest
            });
            deploy();
            drop(stop);
            reader.join().unwrap()
        })
    }

    /// Waits for new output of `version` for every key.
    fn wait_for_output(&self, version: &str, running: &[&RunningApp]) {
        let since = Instant::now();
        let done = wait_until("new output for every key", LIMIT, || {
            let latest = self.latest.lock().unwrap();
            Ok(latest.values().filter(|(by, at)| by == version && *at > since).count() == KEYS)
        });
        let printed = || Vec::from_iter(running.iter().map(|app| app.lines().join("\n"))).join("\n=====\n");
        done.unwrap_or_else(|error| panic!("{error} from {version}:\n{}", printed()));
    }

    fn wait_for_members(&self, count: usize) {
        let target = GroupTarget::new(self.kafka.bootstrap(), &self.id);
        let has_them = || Ok(describe_classic_group(&target).unwrap().members.len() == count);
        wait_until("the group's members", LIMIT, has_them).unwrap();
    }

    fn wait_for_workers(&self, count: usize) {
        wait_until("tasks on all instances", LIMIT, || {
            let members = classic_groups::members(self.kafka, &self.id).unwrap_or_default();
            Ok(members.values().filter(|member| !member.active.is_empty()).count() >= count)
        })
        .unwrap();
    }

    /// Asserts that every record was counted once, that the `versions` processed each key in this order, and that the
    /// added store has counted exactly the records that its version has processed.
    fn assert_exact(&self, versions: &[&str]) {
        let (rounds, collector) = (*self.rounds.lock().unwrap(), Collector::new(self.kafka.bootstrap()));
        let by_key = |topic: &str, count: usize| {
            let mut values: BTreeMap<String, Vec<Vec<u8>>> = BTreeMap::new();
            for record in collector
                .wait_for_count(&format!("{}.{topic}", self.id), count, LIMIT)
                .unwrap()
            {
                values.entry(record.key_text()).or_default().extend(record.value);
            }
            values
        };
        let mut added = BTreeMap::new();
        for (key, values) in by_key("out", rounds * KEYS) {
            let values = values
                .iter()
                .map(|value| str::from_utf8(value).unwrap().split_once(' ').unwrap());
            let (mut writers, counts): (Vec<&str>, Vec<&str>) = values.unzip();
            assert_eq!(
                counts,
                Vec::from_iter((1..=rounds).map(|count| count.to_string())),
                "{key}"
            );
            let with_store = (1_i64..).zip(writers.iter().filter(|version| version.contains(['s', 't'])));
            added.insert(
                key.clone(),
                Vec::from_iter(with_store.map(|(count, _)| count.to_be_bytes().to_vec())),
            );
            writers.dedup();
            assert_eq!(writers, versions, "{key}");
        }
        added.retain(|_, counts| !counts.is_empty());
        assert_eq!(by_key("added", added.values().map(Vec::len).sum()), added);
    }
}

fn ready(mut app: RunningApp) -> RunningApp {
    app.wait_for_line(LIMIT, |line| line.ends_with("READY")).unwrap();
    app
}

fn stop(mut app: RunningApp) {
    assert_eq!(app.terminate(LIMIT).unwrap(), Exit::Code(0), "{:#?}", app.lines());
}

fn roll_three_instances(service: &Service<'_>, old: &str, new: &str) {
    let mut running = Vec::new();
    let pause = service.under_load(|| {
        let [a, mut b, c] = ["a", "b", "c"].map(|name| service.spawn(name, old, "")).map(ready);
        service.wait_for_workers(3);
        service.wait_for_output(old, &[&a, &b, &c]);
        stop(c);
        // An old instance dies at work, and restarts after the first new one has recorded its topology.
        let mut c = service.spawn("c", new, "");
        c.wait_for_line(LIMIT, |line| line.contains("this version takes over"))
            .unwrap();
        b.kill().unwrap();
        let b = service.start("b", old);
        let mut c = ready(c);
        service.wait_for_output(new, &[&a, &b, &c]);
        c.kill().unwrap();
        let c = service.start("c", new);
        service.wait_for_output(new, &[&a, &b, &c]);
        stop(b);
        let b = service.start("b", new);
        stop(a);
        let a = service.start("a", new);
        service.wait_for_output(new, &[&a, &b, &c]);
        running = vec![a, b, c];
    });
    service.assert_exact(&[old, new]);
    running.into_iter().for_each(stop);
    println!("{old} to {new}: the longest pause of a key was {pause:.1?}");
}

#[test]
fn three_instances_roll_over_to_a_new_store_under_sigkills() {
    roll_three_instances(&Service::new(""), "r", "rs");
}

/// The first repartition topic in event-time order changes the name of the group's protocol.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_static_members_roll_over_to_their_first_repartition_topic() {
    roll_three_instances(&Service::new("num.stream.threads=2 group.instance.id=@"), "v", "t");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_unsafe_changes_are_refused_while_the_old_version_keeps_running() {
    let service = Service::new("");
    service.under_load(|| {
        // The group starts as a streams group, and becomes a classic one once it is empty.
        let plain = service.start("a", "rp");
        service.wait_for_output("rp", &[&plain]);
        let joined = service.start("b", "r");
        assert!(
            joined
                .lines()
                .iter()
                .any(|line| line.contains("runs as a streams group"))
        );
        stop(joined);
        stop(plain);
        let old = service.start("a", "r");
        service.assert_refused("b", "rx", "", "the store `counts` was renamed to `totals`");
        service.assert_refused("b", "v", "", "the repartition topic `all-repartition` was removed");
        assert_exits(&mut service.spawn("b", "rm", ""), 3, ".missing are missing");
        service.assert_refused(
            "b",
            "r",
            "processing.order=arrival",
            "previously processing.order=event_time",
        );
        service.wait_for_output("r", &[&old]);
        stop(old);
        service.assert_refused("b", "rc", "", "`streams upgrade` cannot keep this state");
        service.assert_refused("b", "rx", "", "streams upgrade --application-id");
        // The old lockfile comes from the history.
        let lock = streams_dsl::lock::TopologyLock::of(&topology(&service.id, "rx")).unwrap();
        let upgrade = Upgrade::new(config(&service.id, broker().bootstrap())).to(lock);
        upgrade
            .saved_in(service.state.path().join("offsets"))
            .apply(|_| {})
            .unwrap();
        let new = service.start("b", "rx");
        service.wait_for_output("rx", &[&new]);
        stop(new);
    });
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_old_version_resumes_only_after_a_rollback() {
    let service = Service::new("session.timeout.ms=6000");
    let mut running = Vec::new();
    service.under_load(|| {
        let mut old = service.start("a", "r");
        service.wait_for_output("r", &[&old]);
        let mut new = service.start("b", "rs");
        service.wait_for_output("rs", &[&old, &new]);
        new.kill().unwrap();
        old.kill().unwrap();
        let old = service.start("a", "r");
        service.wait_for_members(0);
        service.assert_refused("empty", "r", "", "with an empty state directory");
        let new = service.start("b", "rs");
        service.wait_for_output("rs", &[&old, &new]);
        stop(new);
        let rolled_back = service.start("b", "r");
        service.wait_for_members(2);
        service.wait_for_output("r", &[&old, &rolled_back]);
        stop(rolled_back);
        service.assert_refused("b", "rs", "", "lacks the records processed since");
        service.wait_for_output("r", &[&old]);
        running.push(old);
    });
    service.assert_exact(&["r", "rs", "r"]);
    running.into_iter().for_each(stop);
}
