//! Applications on clusters that lose brokers, delay responses or enforce quotas.

use std::sync::mpsc::channel;
use std::time::{Duration, Instant};

use streams_core::kafka::group::{GroupTarget, committed_offsets};
use streams_dsl::KafkaStreams;
use streams_testkit::{Kafka, KafkaCluster, KafkaOptions, Link, NewRecord, wait_until};
use streams_tests::local::{LIMIT, Local, stop};
use streams_tests::{broker, quotas, unique};

use crate::membership::proxy::{DELETE_RECORDS, Proxy};
use crate::other_brokers::counting;

fn copying(kafka: &'static Kafka, case: &str) -> Local {
    let mut local = Local::on(kafka, case, |builder, names| {
        builder.stream::<String, String>(names.of("in")).to(names.of("out"));
    });
    local.topic("in", 1, &[]);
    local.topic("out", 1, &[]);
    local
}

/// Returns the numbers of commits and of replaced producers.
fn totals(streams: &KafkaStreams) -> (u64, u64) {
    let totals = streams.threads()[0].status.as_ref().unwrap().totals;
    (totals.commits, totals.producers)
}

/// Writes the input's `number`th record, and returns the time until it is committed.
fn time_a_commit(local: &Local, streams: &KafkaStreams, number: i64) -> Duration {
    let (before, _) = totals(streams);
    local.produce("in", &[("key", Some("value"), number)]);
    let started = Instant::now();
    wait_until("a commit", LIMIT, || Ok(totals(streams).0 > before)).unwrap();
    let took = started.elapsed();
    local.wait_committed(streams, "in", number);
    took
}

/// The producer forgets every broker, but keeps the group's coordinator in its cache.
#[test]
fn the_producer_commits_again_after_losing_all_its_connections() {
    let proxy = Proxy::start(broker().bootstrap());
    let local = copying(broker(), "reset").with("bootstrap.servers", &proxy.address());
    let streams = local.start_running();
    time_a_commit(&local, &streams, 1);
    proxy.disconnect_all();
    println!("the next commit took {:?}", time_a_commit(&local, &streams, 2));
    assert_eq!(totals(&streams).1, 0, "the producer was replaced");
    stop(&streams);
    assert_eq!(local.records("out").len(), 2);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_coordinator_shutdown_does_not_replace_the_producer() {
    let mut cluster = KafkaCluster::start(3, KafkaOptions::default().version("4.2.1")).unwrap();
    let local = copying(Box::leak(Box::new(cluster.as_external())), "coordinator");
    let streams = local.start_running();
    let count = |folder: &str| std::fs::read_dir(folder).map_or(0, Iterator::count);
    for round in 0..3 {
        time_a_commit(&local, &streams, 2 * round + 1);
        let coordinator = cluster.coordinator_of(&local.id).unwrap();
        cluster.stop(coordinator).unwrap();
        let took = time_a_commit(&local, &streams, 2 * round + 2);
        let (threads, descriptors) = (count("/proc/self/task"), count("/proc/self/fd"));
        println!("without broker {coordinator}: a commit took {took:?}; {threads} threads, {descriptors} descriptors");
        assert_eq!(totals(&streams).1, 0, "the producer was replaced");
        cluster.restart(coordinator).unwrap();
        wait_until("the replicas", LIMIT, || Ok(cluster.in_sync().unwrap_or(false))).unwrap();
    }
    stop(&streams);
    assert_eq!(local.records("out").len(), 6);
}

/// Copies a backlog that takes longer than a transaction's or a delivery's timeout, and requires each record once.
fn copy_under_a_quota(guarantee: &str, commit_interval_ms: &str) {
    const RECORDS: i64 = 80_000;
    let kafka = Box::leak(Box::new(Kafka::start(KafkaOptions::own_broker()).unwrap()));
    let local = copying(kafka, "quota")
        .with("processing.guarantee", guarantee)
        .with("commit.interval.ms", commit_interval_ms);
    let value = "x".repeat(1_000);
    let backlog = (0..RECORDS).map(|number| NewRecord::new(number.to_string(), &*value));
    kafka.produce(local.name("in"), backlog).unwrap();
    assert!(quotas::limit_producers(kafka.bootstrap(), "ANONYMOUS", Some(1_000_000)));
    let started = Instant::now();
    let streams = local.start();
    local.wait_committed_within(4 * LIMIT, &streams, "in", 0, RECORDS);
    println!("80 MB at 1 MB/s were committed after {:?}", started.elapsed());
    stop(&streams);
    assert_eq!(local.records("out").len(), usize::try_from(RECORDS).unwrap());
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_at_least_once_writes_a_backlog_once_under_a_quota() {
    copy_under_a_quota("at_least_once", "30000");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_exactly_once_commits_a_backlog_under_a_quota() {
    copy_under_a_quota("exactly_once_v2", "100");
}

#[test]
fn group_stays_reachable_after_the_bootstrap_server_fails() {
    let bootstrap = streams_testkit::Proxy::start().unwrap();
    bootstrap.lead_to(broker().bootstrap().parse().unwrap());
    let mut target = GroupTarget::new(bootstrap.address().to_string(), unique("known-brokers"));
    target.request_timeout_ms = 30_000;
    committed_offsets(&target, None).unwrap();
    bootstrap.set(Link::Cut);
    committed_offsets(&target, None).unwrap();
}

#[test]
fn records_are_processed_while_a_purge_waits_for_the_broker() {
    let proxy = Proxy::start(broker().bootstrap());
    let local = counting(broker(), "purge")
        .with("bootstrap.servers", &proxy.address())
        .with("repartition.purge.interval.ms", "1");
    let ((arrived, arrival), (release, released)) = (channel(), channel::<()>());
    proxy.before_response(DELETE_RECORDS, move || {
        arrived.send(()).unwrap();
        let _ = released.recv();
    });
    let streams = local.start_running();
    local.produce("in", &[("1", Some("a"), 10)]);
    arrival.recv_timeout(LIMIT).unwrap();
    // A thread that waited for each purge to time out would not finish these within the limit.
    let started = Instant::now();
    for number in 2..=12 {
        local.produce("in", &[("1", Some("a"), 10)]);
        let left = LIMIT.saturating_sub(started.elapsed());
        broker()
            .wait_until(local.name("out"), left, |out| out.len() == number)
            .unwrap();
    }
    drop(release);
    stop(&streams);
}
