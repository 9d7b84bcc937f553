//! Kafka 4.4.0 drops the marker for a partition that has no leader (KAFKA-20734).

use streams_core::TopicPartition;
use streams_core::kafka::group::cluster_metadata;
use streams_testkit::{KafkaCluster, KafkaOptions, wait_until};
use streams_tests::acls;

use super::PARTS;
use super::service::{BATCH, Service};
use crate::application::LIMIT;
use crate::chaos::operator::Unmarked;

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

/// Leaves a partition with one replica, by `AlterPartitionReassignments`, which the client library lacks.
fn keep_only_on(cluster: &mut KafkaCluster, node: i32, at: &TopicPartition) {
    let request = [
        // The key, version 0, the correlation id, an empty client id and no tagged fields. Then the timeout.
        &[0, 45, 0, 0, 0, 0, 0, 1, 0, 0, 0][..],
        &30_000_i32.to_be_bytes(),
        // One topic, with one partition and one replica. Each length is one too high.
        &[2, u8::try_from(at.topic.len() + 1).unwrap()],
        at.topic.as_bytes(),
        &[2],
        &at.partition.to_be_bytes(),
        &[2],
        &node.to_be_bytes(),
        // The tagged fields of three levels.
        &[0; 3],
    ];
    acls::try_exchange(&cluster.bootstrap_of(node).unwrap(), &request.concat()).unwrap();
}

/// Commits a transaction while none of its partitions has a leader, and kills the only process that knows the outcome. Returns
/// those partitions.
fn lose_all_markers(cluster: &mut KafkaCluster, service: &Service) -> Vec<TopicPartition> {
    const NODE: i32 = 1;
    let mut running = service.pause_in_next_batch(&PARTS);
    let mut partitions = Vec::new();
    for topic in service.transaction().topics {
        for partition in topic.partitions {
            partitions.push(TopicPartition::new(&*topic.topic, partition));
        }
    }
    for at in &partitions {
        keep_only_on(cluster, NODE, at);
    }
    cluster.stop(NODE).unwrap();
    for at in &partitions {
        let has_no_leader = || {
            let metadata = cluster_metadata(&service.target(), &[&at.topic], false).unwrap();
            let mut all = metadata.topics[0].partitions.iter();
            Ok(all.any(|found| found.partition == at.partition && found.leader < 0))
        };
        wait_until("a partition without a leader", LIMIT, has_no_leader).unwrap();
    }
    service.resume();
    let is_committed = || Ok(service.transaction().state == "CompleteCommit");
    wait_until("the commit", LIMIT, is_committed).unwrap();
    running.kill().unwrap();
    cluster.restart(NODE).unwrap();
    wait_until("the replicas", LIMIT, || Ok(cluster.in_sync().unwrap_or(false))).unwrap();
    partitions
}

/// Starts the instance, which must stop because the outcome is unknown.
fn start_until_error(service: &Service) -> Unmarked {
    let mut running = service.start("");
    let error = running.wait_for_line(LIMIT, |line| line.starts_with("stopped:"));
    let error = error.unwrap();
    running.wait(LIMIT).unwrap();
    Unmarked::parse(&error).unwrap_or_else(|| panic!("{error}"))
}

/// The second batch must be processed again, and counted once.
fn assert_third_batch_is_exact(service: &Service) {
    service.run_next_batch(2);
    for output in ["direct", "total"] {
        assert_eq!(service.counts(output), Vec::from_iter(1..=3 * BATCH), "{output}");
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_runbook_recovers_a_commit_that_lost_all_markers() {
    let mut cluster = KafkaCluster::start(3, KafkaOptions::default().version("4.4.0")).unwrap();
    let service = Service::with_one_batch(Box::leak(Box::new(cluster.as_external())), "");
    lose_all_markers(&mut cluster, &service);
    let unmarked = start_until_error(&service);
    unmarked.abort(cluster.bootstrap());
    unmarked.delete_tasks(&service.state_dir());
    // The thread must end its offsets without waiting for them, because it may get other tasks.
    let mut running = service.start("");
    let ending = running.wait_for_line(LIMIT, |line| line.contains("offsets are still pending"));
    assert!(ending.unwrap().contains("Abort"));
    service.stop_after(2, &mut running);
    assert_third_batch_is_exact(&service);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_runbook_recovers_lost_markers_without_the_disk() {
    let mut cluster = KafkaCluster::start(3, KafkaOptions::default().version("4.4.0")).unwrap();
    let service = Service::with_one_batch(Box::leak(Box::new(cluster.as_external())), "");
    let partitions = lose_all_markers(&mut cluster, &service);
    start_until_error(&service);
    std::fs::remove_dir_all(service.state_dir()).unwrap();
    for at in partitions {
        service.command(&format!("txn list --topic {}", at.topic), 1, "none (hanging)");
        let abort = format!("txn abort --topic {} --partition {} --apply", at.topic, at.partition);
        service.command(&abort, 0, "Aborted:");
    }
    assert_third_batch_is_exact(&service);
}
