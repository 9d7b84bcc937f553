//! Kafka 4.4.0 drops the marker for a partition that has no leader (KAFKA-20734).

use streams_core::kafka::group::cluster_metadata;
use streams_testkit::{KafkaCluster, KafkaOptions, wait_until};

use super::service::{BATCH, Service};
use crate::application::LIMIT;

/// Ends a transaction while its output has no leader. The next transaction there ends the other way.
fn lose_a_marker(cluster: &mut KafkaCluster, commits: bool) {
    let service = Service::new(Box::leak(Box::new(cluster.as_external())), 1);
    service.run_next_batch(0);
    let mut running = service.pause_in_next_batch(&["-direct"]);
    let leader = || {
        let metadata = cluster_metadata(&service.target(), &[&service.topic("direct")], false);
        metadata.unwrap().topics[0].partitions[0].leader
    };
    let (node, lost) = (leader(), cluster.forgotten_markers());
    cluster.stop(node).unwrap();
    wait_until("a partition without a leader", LIMIT, || Ok(leader() < 0)).unwrap();
    if commits {
        service.resume();
        wait_until("the lost marker", LIMIT, || Ok(cluster.forgotten_markers() > lost)).unwrap();
    }
    running.kill().unwrap();
    service.send_batch();
    let mut running = service.start(if commits { "after-flush-before-offsets=fail" } else { "" });
    wait_until("the lost marker", LIMIT, || Ok(cluster.forgotten_markers() > lost)).unwrap();
    cluster.restart(node).unwrap();
    service.stop_after(3, &mut running);
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=3 * BATCH));
    let verb = if commits {
        "committing it there"
    } else {
        "aborting it there"
    };
    assert!(
        running.lines().iter().any(|line| line.contains(verb)),
        "{:#?}",
        running.lines()
    );
    wait_until("the replicas", LIMIT, || Ok(cluster.in_sync().unwrap_or(false))).unwrap();
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_lost_marker_never_joins_two_transactions() {
    let mut cluster = KafkaCluster::start(3, KafkaOptions::default().version("4.4.0")).unwrap();
    lose_a_marker(&mut cluster, false);
    lose_a_marker(&mut cluster, true);
}
