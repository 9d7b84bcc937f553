//! The transaction coordinator crashes during a commit and restarts at once.
//!
//! It then completes the commit from its own log, although no follower has that entry. Its successor still sees an open
//! transaction. If the successor aborts it, the partitions that already have a commit marker disagree with the others.

use std::path::Path;
use std::time::Duration;

use streams_core::kafka::group::{GroupTarget, list_transactions};
use streams_testkit::{KafkaCluster, KafkaOptions, wait_until};

use super::{LIMIT, Service, ready, stop};

/// Longer than a follower's fetch waits for records (500 ms), so that no fetch is pending afterwards.
const FOLLOWER_STALL: Duration = Duration::from_millis(700);

fn transaction_log_bytes(folder: &Path, node: i32) -> u64 {
    let segment = format!("broker-{node}/data/__transaction_state-0/00000000000000000000.log");
    folder.join(segment).metadata().unwrap().len()
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_commit_survives_a_quick_coordinator_restart() {
    let folder = tempfile::tempdir().unwrap();
    let options = KafkaOptions::own_broker()
        .version("4.2.1")
        .setting("transaction.state.log.num.partitions", "1")
        // Kafka's defaults.
        .setting("broker.session.timeout.ms", "9000")
        .setting("broker.heartbeat.interval.ms", "2000");
    let mut cluster = KafkaCluster::start_in(Some(folder.path()), 3, options).unwrap();
    let kafka = cluster.as_external();
    let service = Service::on(&kafka, "");
    let resume = folder.path().join("resume");
    let child = service.child("a", "v", "").env("STREAMS_TEST_HOOKS_GO_ON", &resume);
    let child = child.env("STREAMS_TEST_HOOKS", "after-offsets-sent-before-commit=pause@5");
    let app = ready(child.start().unwrap());
    wait_until("the pause before a commit", LIMIT, || {
        service.produce(1, "x");
        Ok(app.lines().iter().any(|line| line.contains("paused at a test hook")))
    })
    .unwrap();

    let target = GroupTarget::new(kafka.bootstrap(), &service.id);
    let coordinator = list_transactions(&target, &["Ongoing"]).unwrap()[0].0.id;
    let followers = Vec::from_iter((1..=3).filter(|node| *node != coordinator));
    followers.iter().for_each(|node| cluster.pause(*node).unwrap());
    std::thread::sleep(FOLLOWER_STALL);
    let replicated_bytes = transaction_log_bytes(folder.path(), coordinator);
    std::fs::write(&resume, "").unwrap();
    let is_prepared = || Ok(transaction_log_bytes(folder.path(), coordinator) > replicated_bytes);
    wait_until("the commit in the coordinator's log", LIMIT, is_prepared).unwrap();
    cluster.kill(coordinator).unwrap();
    followers.iter().for_each(|node| cluster.resume(*node).unwrap());
    cluster.restart(coordinator).unwrap();

    wait_until("all replicas", LIMIT, || Ok(cluster.in_sync().unwrap_or(false))).unwrap();
    service.produce(1, "x");
    service.assert_exact(&["v"]);
    let printed = app.lines().join("\n");
    // Whether an abort tears the transaction depends on a race between the two coordinators' markers.
    for abort in ["the producer was fenced", "step=Commit", "open for longer than"] {
        assert!(!printed.contains(abort), "{printed}");
    }
    stop(app);
}
