//! Several brokers: the group's coordinator is killed, or a partition moves.

use std::collections::BTreeMap;

use streams_core::TopicPartition;
use streams_core::kafka::admin::AdminClient;
use streams_core::kafka::group::{GroupTarget, LogEnds, cluster_metadata};
use streams_dsl::KafkaStreams;
use streams_testkit::{KafkaCluster, KafkaOptions, wait_until};
use streams_tests::local::{LIMIT, Local, stop};

use crate::cases::count;
use crate::membership::proxy::raw_call;
use crate::threads::{PARTITIONS, feed, wait_tasks};

#[test]
#[ignore = "run by cargo xtask nightly coordinators"]
fn members_of_a_streams_group_follow_their_coordinator() {
    follow("streams");
}

#[test]
#[ignore = "run by cargo xtask nightly coordinators"]
fn members_of_a_classic_group_follow_their_coordinator() {
    follow("classic");
}

/// Each new coordinator must be reached, because tasks move while its predecessor is down: first to a second instance,
/// then back.
fn follow(protocol: &str) {
    // Shown when the test fails. The second test finds it installed.
    let _ = tracing_subscriber::fmt().with_ansi(false).with_test_writer().try_init();
    let mut cluster = KafkaCluster::start(3, KafkaOptions::default()).unwrap();
    let mut app = Local::on(Box::leak(Box::new(cluster.as_external())), "coordinators", count)
        .with("group.protocol", protocol)
        .with("streams.heartbeat.max.ms", "500");
    app.topic("in", PARTITIONS, &[]);
    app.topic("out", PARTITIONS, &[]);
    let first = app.start_running();
    feed(&app, 1);
    wait_round(&app, &first, 1);

    feed(&app, 2);
    let killed = kill_coordinator(&mut cluster, &app.id);
    let other_state = tempfile::tempdir().unwrap();
    let second = app.instance_at(other_state.path());
    second.start().unwrap();
    wait_tasks(&second, &[2]);
    wait_tasks(&first, &[2]);
    feed(&app, 3);
    wait_round(&app, &first, 3);

    cluster.restart(killed).unwrap();
    wait_until("all replicas", LIMIT, || Ok(cluster.in_sync().unwrap_or(false))).unwrap();
    feed(&app, 4);
    kill_coordinator(&mut cluster, &app.id);
    wait_round(&app, &first, 4);
    stop(&second);
    wait_tasks(&first, &[4]);
    feed(&app, 5);
    wait_round(&app, &first, 5);
    stop(&first);

    let totals = first.threads()[0].status.as_ref().unwrap().totals;
    assert_eq!(totals.memberships_lost, 0, "it was a member throughout");
    let mut counted: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (key, count, _) in app.counts("out") {
        counted.entry(key).or_default().push(count);
    }
    let once_each = |partition| (format!("p{partition}"), (1..=5).map(|n| n.to_string()).collect());
    assert_eq!(counted, (0..PARTITIONS).map(once_each).collect());
}

fn wait_round(app: &Local, streams: &KafkaStreams, round: i64) {
    for partition in 0..PARTITIONS {
        app.wait_committed_of(streams, "in", partition, round);
    }
}

/// Kills the coordinator and returns its node id once another has replaced it.
fn kill_coordinator(cluster: &mut KafkaCluster, group: &str) -> i32 {
    let killed = cluster.coordinator_of(group).unwrap();
    // Brokers name any one of them as the controller, so some of these clients will wait for the dead one.
    let settings = vec![("bootstrap.servers".to_owned(), cluster.bootstrap().to_owned())];
    let admins: Vec<_> = (0..12).map(|_| AdminClient::new(settings.clone()).unwrap()).collect();
    let all_are_answered = || {
        for admin in &admins {
            let answered = || Ok(admin.describe_topics(&["any"], 1_000).is_ok());
            wait_until("an answer to an admin client", LIMIT, answered).unwrap();
        }
    };
    all_are_answered();
    cluster.kill(killed).unwrap();
    let moved = || Ok(cluster.coordinator_of(group).is_ok_and(|node| node != killed));
    wait_until("another coordinator", LIMIT, moved).unwrap();
    all_are_answered();
    killed
}

/// Returns the request that makes `node` the only replica of partition 0: AlterPartitionReassignments, version 0.
fn reassignment(topic: &str, node: i32) -> Vec<u8> {
    // The key, the version, the correlation id, a null client id and no tags.
    let mut request = vec![0, 45, 0, 0, 0, 0, 0, 1, 255, 255, 0];
    request.extend(30_000_i32.to_be_bytes());
    // A compact length is one more than the number of elements.
    request.extend([2, u8::try_from(topic.len() + 1).unwrap()]);
    request.extend(topic.bytes());
    request.extend([2, 0, 0, 0, 0, 2]);
    request.extend(node.to_be_bytes());
    request.extend([0, 0, 0]);
    [&u32::try_from(request.len()).unwrap().to_be_bytes()[..], &request].concat()
}

/// A failed progress poll counts as an outage, after which time stands still for 15 s.
#[test]
#[ignore = "run by cargo xtask nightly coordinators"]
fn no_progress_poll_fails_while_a_partition_moves() {
    let cluster = KafkaCluster::start(2, KafkaOptions::default()).unwrap();
    cluster.topics().create("moving", 1, &[]).unwrap();
    let target = GroupTarget::new(cluster.bootstrap(), "app");
    let metadata = || cluster_metadata(&target, &["moving"], false).unwrap();
    let brokers = metadata().brokers;
    let address = format!("{}:{}", brokers[0].host, brokers[0].port);
    let (mut reader, mut failures) = (LogEnds::new(target.clone()), Vec::new());
    std::thread::scope(|scope| {
        let moves = scope.spawn(|| {
            for node in brokers.iter().map(|broker| broker.id).cycle().take(10) {
                raw_call(&address, &reassignment("moving", node));
                let has_moved = || Ok(metadata().topics[0].partitions[0].leader == node);
                wait_until("the new leader", LIMIT, has_moved).unwrap();
            }
        });
        while !moves.is_finished() {
            let mut ends = BTreeMap::from([(TopicPartition::new("moving", 0), 0)]);
            failures.extend(reader.raise(&mut ends).err().map(|error| error.to_string()));
        }
    });
    assert_eq!(failures, [""; 0]);
}
