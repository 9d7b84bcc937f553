//! `processing.order=log_time` with wrong clocks, and with faults of instances and brokers.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rdkafka::producer::{BaseProducer, BaseRecord, Producer as _};
use streams_dsl::{KafkaStreams, State};
use streams_testkit::{ChildApp, KafkaCluster, KafkaOptions, RunningApp, Seeded, is_child_of_test, wait_until};
use streams_tests::log_time::{APPEND_TIME, WINDOW_MS, Windows, config, now_ms, topology};

use crate::application::LIMIT;
use crate::kills::pause;

const APP: &str = "log_time::app";

#[test]
#[ignore = "run by live_and_replay_agree_under_faults"]
fn app() {
    if !is_child_of_test(APP) {
        return;
    }
    tracing_subscriber::fmt().with_ansi(false).init();
    let [id, bootstrap, state] = ["ID", "KAFKA_BOOTSTRAP", "STATE"].map(|name| std::env::var(name).unwrap());
    let settings = [("group.protocol", "classic"), ("transaction.timeout.ms", "30000")];
    let config = config(&id, &bootstrap, Path::new(&state));
    let config = (settings.into_iter()).fold(config, |config, (key, value)| config.property(key, value).unwrap());
    let streams = KafkaStreams::new(topology(&id).unwrap(), config).unwrap();
    streams.start().unwrap();
    streams.wait_for(Duration::MAX, State::is_final);
    panic!("{:?}", streams.error());
}

/// Starts an instance whose clock is `ahead_ms` fast, if the test hooks are enabled.
fn start(app: &Windows<'_>, instance: usize, ahead_ms: i64) -> RunningApp {
    let child = ChildApp::this_test(APP).unwrap().env("ID", &app.id);
    let child = child.env("KAFKA_BOOTSTRAP", app.kafka.bootstrap());
    let child = child.env("STATE", app.state.path().join(instance.to_string()));
    child
        .env("STREAMS_TEST_CLOCK_MS", ahead_ms.to_string())
        .start()
        .unwrap()
}

#[test]
#[cfg(feature = "test-hooks")]
fn windows_close_by_the_brokers_clock() {
    let kafka = streams_tests::broker();
    let closes_on_time = |ahead_ms: i64| {
        let app = Windows::new(kafka, 1, &[APPEND_TIME]).unwrap();
        let mut running = start(&app, 0, ahead_ms);
        running
            .wait_for_line(LIMIT, |line| line.contains("to=RUNNING"))
            .unwrap();
        let event_ms = now_ms() + WINDOW_MS;
        let event = streams_tests::log_time::event("p", "a", event_ms);
        kafka.produce(&app.topic("usage"), [event]).unwrap();
        let closed = kafka.collector().wait_for_count(&app.topic("out"), 1, LIMIT);
        closed.unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
        assert!(
            now_ms() >= event_ms - event_ms % WINDOW_MS + 2 * WINDOW_MS,
            "it closed early"
        );
    };
    std::thread::scope(|scope| {
        scope.spawn(|| closes_on_time(3_600_000));
        closes_on_time(-3_600_000);
    });
}

/// The topic, the time for which a batch is collected, and how far the event times are ahead, in milliseconds.
type Sender = (&'static str, u64, i64);

const SENDERS: [Sender; 7] = [
    ("usage", 0, 0),
    ("usage", 3_000, 0),
    ("usage", 0, -2_500),
    ("usage", 500, -3 * 3_600_000),
    ("usage", 0, 5_000),
    ("usage", 0, 3_600_000),
    ("prices", 1_500, 0),
];

fn producer(app: &Windows<'_>, linger_ms: u64) -> BaseProducer {
    let mut config = rdkafka::ClientConfig::new();
    config.set("bootstrap.servers", app.kafka.bootstrap());
    config.set("enable.idempotence", "true").set("partitioner", "murmur2");
    config.set("linger.ms", linger_ms.to_string()).create().unwrap()
}

/// Sends until `stopped`. A record that is lost is missing from the replay too.
fn send(app: &Windows<'_>, number: usize, (topic, linger_ms, ahead_ms): Sender, seed: u64, stopped: &AtomicBool) {
    let producer = producer(app, linger_ms);
    let (mut seeded, name) = (Seeded::new(seed), app.topic(topic));
    while !stopped.load(Ordering::SeqCst) {
        let (time_ms, project) = (now_ms() + ahead_ms, format!("p{}", seeded.below(6)));
        let (key, value) = match topic {
            "usage" => (
                format!("{number}-{}", seeded.below(100_000)),
                format!("{time_ms} {project}"),
            ),
            _ => (project, format!("@{}", seeded.below(100))),
        };
        let record = BaseRecord::to(&name).key(&key).payload(&value);
        let _ = producer.send(record.timestamp(time_ms));
        producer.poll(Duration::ZERO);
        pause(seeded.duration(&(Duration::ZERO..=Duration::from_millis(300))));
    }
    let _ = producer.flush(LIMIT);
}

/// Stops the senders also when the test panics.
struct Stop<'a>(&'a AtomicBool);

impl Drop for Stop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::SeqCst);
    }
}

fn under_load(app: &Windows<'_>, seed: u64, faults: impl FnOnce()) {
    let stopped = &AtomicBool::new(false);
    std::thread::scope(|scope| {
        let _stop = Stop(stopped);
        for (number, sender) in SENDERS.into_iter().enumerate() {
            scope.spawn(move || send(app, number, sender, seed.wrapping_add(number as u64), stopped));
        }
        faults();
    });
}

/// Waits until `is_done`, while the instances run.
fn wait(what: &str, running: &mut [RunningApp], mut is_done: impl FnMut() -> bool) {
    let waited = wait_until(what, LIMIT, || {
        for app in running.iter_mut() {
            assert_eq!(app.exit()?, None, "{:#?}", app.lines());
        }
        Ok(is_done())
    });
    waited.unwrap_or_else(|error| panic!("{error}: {:#?}", Vec::from_iter(running.iter().map(RunningApp::lines))));
}

/// Pauses a broker that leads nothing. The high watermarks then stay at the committed offsets, while windows become due whose
/// events are already in the leaders' logs.
fn pause_follower(cluster: &mut KafkaCluster, node: i32, app: &Windows<'_>, running: &mut [RunningApp]) {
    let (producer, usage) = (producer(app, 0), app.topic("usage"));
    let send = |name: &str, event_ms: i64| {
        for project in 0..6 {
            let value = format!("{event_ms} p{project}");
            let record = BaseRecord::to(&usage).key(name).payload(&value);
            producer.send(record.partition(project % 3)).unwrap();
        }
    };
    // Time does not pass in silence just after a failed poll.
    let probe = format!("probe-{node}");
    send(&probe, now_ms() + WINDOW_MS);
    producer.flush(LIMIT).unwrap();
    let has_closed = || (app.read("out")).is_ok_and(|outputs| format!("{outputs:?}").matches(&probe).count() == 6);
    wait("windows that close in silence", running, has_closed);

    let start_ms = now_ms();
    (0..6).for_each(|window| send("due", start_ms + window * WINDOW_MS));
    producer.flush(LIMIT).unwrap();
    let is_idle = || app.progress().is_ok_and(|(is_drained, _)| is_drained);
    wait("an idle application", running, is_idle);
    cluster.pause(node).unwrap();
    send("unreplicated", now_ms());
    pause(Duration::from_secs(8));
    cluster.resume(node).unwrap();
    producer.flush(LIMIT).unwrap();
}

#[test]
#[ignore = "run by cargo xtask nightly log-time"]
fn live_and_replay_agree_under_faults() {
    // A restarted broker then leads nothing, and stays in sync while it is paused.
    let options = KafkaOptions::default()
        .setting("auto.leader.rebalance.enable", "false")
        .setting("broker.session.timeout.ms", "15000")
        .setting("replica.lag.time.max.ms", "15000");
    let mut cluster = KafkaCluster::start(3, options).unwrap();
    let (kafka, mut seeded) = (cluster.as_external(), Seeded::from_env().unwrap());
    let app = Windows::new(&kafka, 3, &[APPEND_TIME]).unwrap();
    let clocks_ms = [20_000, -20_000];
    let mut running = [0, 1].map(|instance| start(&app, instance, clocks_ms[instance]));
    let windows = || {
        app.read("out")
            .map_or(0, |outputs| outputs.values().map(Vec::len).sum())
    };
    let wait_for_windows = |running: &mut [RunningApp]| {
        let before = windows();
        wait("more windows", running, || windows() > before + 6);
    };

    for (victim, node) in [(0, 1), (1, 2)] {
        under_load(&app, seeded.next_u64(), || {
            wait_for_windows(&mut running);
            running[victim].kill().unwrap();
            running[victim] = start(&app, victim, clocks_ms[victim]);
            match victim {
                0 => cluster.stop(node).unwrap(),
                _ => cluster.kill(node).unwrap(),
            }
            wait_for_windows(&mut running);
            cluster.restart(node).unwrap();
            wait("all replicas", &mut running, || cluster.in_sync().unwrap_or(false));
        });
        pause_follower(&mut cluster, node, &app, &mut running);
    }

    let closed_ms = now_ms() + 4 * WINDOW_MS;
    wait("the last window's end", &mut running, || now_ms() > closed_ms + 1_000);
    let replay = app.replay().unwrap();
    let count: usize = replay.values().map(Vec::len).sum();
    wait("the last window", &mut running, || windows() >= count);
    let lines = Vec::from_iter(
        running
            .iter()
            .flat_map(RunningApp::lines)
            .filter(|line| line.contains("had passed")),
    );
    assert_eq!(app.progress().unwrap().1, 0, "records out of order: {lines:#?}");
    assert_eq!(app.read("out").unwrap(), replay, "seed {}", seeded.seed());
    let events = replay.values().flatten().map(|names| names.matches(',').count());
    println!("{count} windows with {} events are equal", events.sum::<usize>());
}
