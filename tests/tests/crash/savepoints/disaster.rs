//! The loss of a whole cluster, with real MirrorMaker 2.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use streams_testkit::{Kafka, KafkaOptions, Mirror, NewRecord, Seeded, Transaction, wait_until};

use super::site::{APPEND_TIME, Site, Version};
use crate::application::LIMIT;

const CUSTOMERS: usize = 300;
/// The cleaner and the purge then run while a savepoint is created.
const EAGER_CLEANING: [(&str, &str); 4] = [
    ("STREAMS_TOPIC_SEGMENT_MS", "2000"),
    ("STREAMS_TOPIC_MIN_CLEANABLE_DIRTY_RATIO", "0.01"),
    ("STREAMS_REPARTITION_PURGE_INTERVAL_MS", "1000"),
    ("STREAMS_NUM_STREAM_THREADS", "1"),
];

/// Ends the load, also when the test fails.
struct Stop<'f>(&'f AtomicBool);

impl Drop for Stop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

fn send_until(site: &Site<'_>, is_stopped: &AtomicBool) {
    let usage = site.spec.topic("usage");
    while !is_stopped.load(Ordering::Relaxed) {
        let aborted = Transaction::begin(site.kafka.bootstrap(), "sender").unwrap();
        aborted.send(&usage, [NewRecord::new("sender", "c0 1000")]).unwrap();
        aborted.abort().unwrap();
        for _ in 0..5 {
            site.kafka.produce(&usage, site.events(CUSTOMERS, 1)).unwrap();
        }
    }
}

/// Waits until every partition of the internal topics has lost its first record.
fn wait_for_cleaning(site: &Site<'_>) {
    for suffix in ["totals-changelog", "by-customer-repartition"] {
        let topic = format!("{}-{suffix}", site.spec.id);
        let mut last_error = None;
        let waited = wait_until(&format!("the cleaning of {topic}"), LIMIT, || {
            match site.kafka.collect(&topic) {
                Ok(left) => Ok(!left.is_empty() && left.iter().all(|record| record.offset > 0)),
                // The topic may not exist yet, and a purge can overtake the read.
                Err(error) => {
                    last_error = Some(error);
                    Ok(false)
                }
            }
        });
        assert!(waited.is_ok(), "{waited:?}; the last failed read: {last_error:?}");
    }
}

/// Returns the savepoints of three instances under load. One of them is killed while each is created.
fn save_under_load(site: &Site<'_>, rng: &mut Seeded) -> Vec<String> {
    let start = |number: usize| {
        let program = site.program(&format!("old-{number}"));
        EAGER_CLEANING
            .iter()
            .fold(program, |program, (name, value)| program.env(name, value))
            .start()
            .unwrap()
    };
    let (is_stopped, mut names) = (AtomicBool::new(false), Vec::new());
    std::thread::scope(|scope| {
        let _stop = Stop(&is_stopped);
        scope.spawn(|| send_until(site, &is_stopped));
        let mut instances = [0, 1, 2].map(start);
        wait_for_cleaning(site);
        for victim in 0..instances.len() {
            for instance in &mut instances {
                instance
                    .wait_for_line(LIMIT, |line| line.contains("task running"))
                    .unwrap();
            }
            let before = site.totals();
            wait_until("new totals", LIMIT, || Ok(site.totals() != before)).unwrap();
            names.push(site.save());
            let saving = scope.spawn(|| site.save());
            assert!(
                instances[victim]
                    .wait(rng.duration(&(Duration::ZERO..=Duration::from_secs(2))))
                    .is_err()
            );
            instances[victim].kill().unwrap();
            instances[victim] = start(victim);
            names.push(saving.join().unwrap());
        }
    });
    names
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn totals_are_exact_after_the_loss_of_the_cluster() {
    let mut rng = Seeded::from_env().unwrap();
    let options = || KafkaOptions::own_broker().for_busy_host();
    let old_cluster = Kafka::start(options().setting("log.cleaner.backoff.ms", "3000")).unwrap();
    let new_cluster = Kafka::start(options()).unwrap();
    let old = Site::new(&old_cluster, Version::Good);
    let (new, usage) = (old.on(&new_cluster), old.spec.topic("usage"));
    let mut mirror = Mirror::start(&old_cluster, &new_cluster, &[&usage]).unwrap();
    let names = save_under_load(&old, &mut rng);
    mirror.catch_up(&old_cluster, &new_cluster, 2 * LIMIT).unwrap();
    assert_ne!(
        old_cluster.topics().end_offsets(&usage).unwrap(),
        new_cluster.topics().end_offsets(&usage).unwrap()
    );
    drop((mirror, old));
    drop(old_cluster);

    new.command("restore --apply", 2, "Let the mirror finish");
    new_cluster.topics().replace_configs(&usage, &APPEND_TIME).unwrap();
    for name in names {
        let mut killed = new.program("job").env("JOB", &name).start().unwrap();
        if killed
            .wait(rng.duration(&(Duration::ZERO..=Duration::from_secs(4))))
            .is_err()
        {
            killed.kill().unwrap();
        }
        new.command(&format!("restore {name} --replace --apply"), 0, "Done");
        new_cluster.produce(&usage, new.events(CUSTOMERS, 1)).unwrap();
        new.run("new");
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_example_recovers_from_its_lost_cluster() {
    assert_eq!(lost_cluster::run().unwrap(), 1_501);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_guides_savepoint_commands_work() {
    let read = |path| std::fs::read_to_string(streams_tests::project_file(path)).unwrap();
    let guide = read("docs/guide/src/savepoints.md");
    assert!(guide.contains(&read("streams-testkit/assets/mirror.properties")));
    let mut commands = Vec::from_iter(
        guide
            .lines()
            .filter_map(|line| line.trim().strip_prefix("billing streams savepoint ")),
    );
    let (old_cluster, new_cluster) = (
        streams_tests::broker(),
        // A topic that MirrorMaker creates here would lose the timestamps.
        Kafka::start(KafkaOptions::own_broker().setting("log.message.timestamp.type", "LogAppendTime")).unwrap(),
    );
    let on_new_cluster = commands
        .pop()
        .unwrap()
        .replace("new-kafka:9092", new_cluster.bootstrap());
    let old = Site::new(old_cluster, Version::Good);
    let (new, usage) = (old.on(&new_cluster), old.spec.topic("usage"));
    let create = guide.lines().find(|line| line.contains("kafka-topics.sh")).unwrap();
    assert!(create.contains("--replication-factor 3") && guide.contains("\nreplication.factor = 3"));
    let configs = Vec::from_iter(create.split(' ').filter_map(|word| word.split_once('=')));
    new_cluster
        .create_topic(&usage, super::site::PARTITIONS, &configs)
        .unwrap();
    let mut mirror = Mirror::start(old_cluster, &new_cluster, &[&usage]).unwrap();
    for command in commands {
        old.send();
        old.run("old");
        old.command(command, 0, "");
    }
    old.assert_cannot_start("retired");
    mirror.catch_up(old_cluster, &new_cluster, 2 * LIMIT).unwrap();
    new.command("restore --copy-complete", 0, "Nothing was changed");
    drop(mirror);
    old.command(&on_new_cluster, 0, "Done");
    new.send();
    new.run("new");
}
