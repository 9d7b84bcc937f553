//! The loss of one of two `App` instances.

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use serde_json::json;
use streams_core::kafka::group::{GroupTarget, list_transactions};
use streams_metering::Time;
use streams_testkit::{Kafka, KafkaOptions, NewRecord, RunningApp, wait_until};

use super::{KEYS, LIMIT, PARTITIONS, Service, ready, stop};

/// Settings with which a transaction outlasts the test.
const NEVER_COMMITS: &str = "transaction.timeout.ms=600000 commit.interval.ms=500000 commit.adaptive=false";

fn count_lines(app: &RunningApp, text: &str) -> usize {
    app.lines().iter().filter(|line| line.contains(text)).count()
}

/// Starts a broker that looks for expired transactions at Kafka's default interval.
fn broker() -> Kafka {
    let check = "transaction.abort.timed.out.transaction.cleanup.interval.ms";
    Kafka::start(KafkaOptions::own_broker().setting(check, "10000")).unwrap()
}

/// Prints figures of `docs/benchmarks.md`.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_output_resumes_after_a_kill() {
    let kafka = broker();
    for settings in ["", "num.standby.replicas=1"] {
        // The first instance leads the group.
        for victim in [0, 1] {
            let service = Service::on(&kafka, settings);
            let mut running = Vec::from(["a", "b"].map(|name| service.start(name, "r")));
            service.wait_for_workers(2);
            let pause = service.under_load(|| {
                service.wait_for_output("r", &[&running[0], &running[1]]);
                running.remove(victim).kill().unwrap();
                service.wait_for_members(1);
                service.wait_for_output("r", &[&running[0]]);
            });
            service.assert_exact(&["r"]);
            assert_eq!(count_lines(&running[0], "lost all tasks"), 0);
            running.into_iter().for_each(stop);
            println!("[{settings}] instance {victim} killed: the longest pause of a key was {pause:.1?}");
        }
    }
}

/// Prints figures of `docs/benchmarks.md`. No meter selects the events, so each passes all tasks and becomes a reject.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_metering_resumes_after_a_kill() {
    let kafka = broker();
    for settings in ["", "num.standby.replicas=1"] {
        let service = Service::on(&kafka, settings);
        let topic = |name| format!("{}.{name}", service.id);
        for name in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
            kafka.create_topic(&topic(name), PARTITIONS, &[]).unwrap();
        }
        let meter = |round: usize| {
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
            let event = |key| {
                let event = json!({"specversion": "1.0", "source": "test", "id": format!("{round}-{key}"), "type": "other",
                    "subject": format!("k{key}"), "time": Time(now.as_millis().try_into().unwrap())});
                NewRecord::new(format!("k{key}"), event.to_string())
            };
            kafka.produce(&topic("usage"), (0..KEYS).map(event)).unwrap();
            kafka
                .collector()
                .wait_for_count(&topic("rejects"), round * KEYS, LIMIT)
                .unwrap();
        };
        let [mut victim, survivor] = ["a", "b"].map(|name| service.start(name, "b"));
        service.wait_for_workers(2);
        meter(1);
        let killed = Instant::now();
        victim.kill().unwrap();
        meter(2);
        println!(
            "[{settings}] metering: all events were processed after {:.1?}",
            killed.elapsed()
        );
        assert_eq!(count_lines(&survivor, "lost all tasks"), 0);
        stop(survivor);
    }
}

/// Writes large records until `app` has enough output to begin a transaction. Its log names its transactional id.
fn open_transaction(service: &Service<'_>, app: &RunningApp) {
    let target = GroupTarget::new(service.kafka.bootstrap(), &service.id);
    wait_until("an open transaction", LIMIT, || {
        service.produce(1, &"x".repeat(10_000));
        let open = list_transactions(&target, &["Ongoing"]).unwrap();
        Ok(open
            .iter()
            .any(|(_, open)| count_lines(app, &open.transactional_id) > 0))
    })
    .unwrap();
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_open_transaction_of_a_dead_instance_is_aborted() {
    let service = Service::new("");
    let mut victim = ready(service.spawn("a", "r", NEVER_COMMITS));
    let mut running = Vec::new();
    service.under_load(|| {
        open_transaction(&service, &victim);
        victim.kill().unwrap();
        running.push(service.start("b", "r"));
        service.wait_for_output("r", &[&running[0]]);
    });
    service.assert_exact(&["r"]);
    running.into_iter().for_each(stop);
}

/// The leader fences the paused instance each time, as a second process with its identity would.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_an_instance_survives_repeated_evictions() {
    let service = Service::new("");
    let leader = service.start("a", "r");
    let mut victim = ready(service.spawn("b", "r", NEVER_COMMITS));
    service.under_load(|| {
        for evictions in 1..=6 {
            service.wait_for_workers(2);
            open_transaction(&service, &victim);
            victim.pause().unwrap();
            let is_fenced = || Ok(count_lines(&leader, "aborted the open transaction") >= evictions);
            wait_until("the leader's abort", LIMIT, is_fenced).unwrap();
            victim.resume().unwrap();
            wait_until("a new producer", LIMIT, || {
                assert_eq!(victim.exit()?, None, "{:#?}", victim.lines());
                Ok(count_lines(&victim, "the producer was fenced") >= evictions)
            })
            .unwrap();
        }
    });
    stop(victim);
    service.assert_exact(&["r"]);
    stop(leader);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_backlog_and_a_restore_cause_no_rebalance() {
    const ROUNDS: usize = 5_000;
    let service = Service::new("");
    // The second instance has an empty state directory.
    for instance in ["a", "b"] {
        service.produce(ROUNDS, "x");
        let app = service.start(instance, "r");
        service.assert_exact(&["r"]);
        assert_eq!(count_lines(&app, "received a task assignment"), 1, "{:#?}", app.lines());
        stop(app);
    }
}
