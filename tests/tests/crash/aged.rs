//! Applications whose topics have been through compaction and retention, and whose producer ids have expired.

#[path = "aged/commands.rs"]
mod commands;
#[path = "aged/service.rs"]
mod service;
#[path = "aged/upgrade.rs"]
mod upgrade;

use streams_testkit::{Aging, Kafka, Mirror, OldMarkers, wait_until};
use streams_tests::classic_groups::members;
use streams_tests::log_time::APPEND_TIME;

use crate::application::LIMIT;
use service::{Kind, Service};

const MARKERS: [OldMarkers; 2] = [OldMarkers::Expiring, OldMarkers::Deleted];

/// The new partition has no committed marks, so the start reads the compacted part of the logs.
fn add_a_partition(markers: OldMarkers) {
    let mut service = Service::aged(Kind::Counts, markers);
    service.add_partition();
    service.run_round("a");
    service.command("txn repair", 0, "nothing to repair");
    service.command("read meter-counts-changelog --beginning", 0, "committed");
    service.run_round("empty");
}

#[test]
fn starts_with_a_new_partition_and_expiring_markers() {
    add_a_partition(OldMarkers::Expiring);
}

#[test]
fn starts_with_a_new_partition_and_empty_markers() {
    add_a_partition(OldMarkers::Deleted);
}

/// Each step is the first to read a newly aged log.
fn start_restore_and_warm_up(kind: Kind, markers: OldMarkers) {
    let mut service = Service::aged(kind, markers);
    service.run_round("a");
    service.age(markers);
    service.run_round("b");
    service.age(markers);
    warm_up(&mut service);
}

/// Moves the tasks from the disk `b` to an instance with an empty disk.
fn warm_up(service: &mut Service) {
    let start = |disk| service.start(service.program().env("STREAMS_ACCEPTABLE_RECOVERY_LAG", "0"), disk);
    let mut first = start("b");
    first.wait_for_log("task running");
    let mut second = start("c");
    let mut seen = None;
    let balanced = wait_until("a balanced group", LIMIT, || {
        seen = members(&service.kafka, service.id);
        let all = Vec::from_iter(seen.iter().flat_map(|members| members.values()));
        Ok(all.len() == 2
            && all
                .iter()
                .all(|member| member.standby.is_empty() && member.active.iter().any(|task| task.subtopology > 0)))
    });
    balanced.unwrap_or_else(|error| panic!("{error}: {seen:?}\n{}", second.log()));
    second.wait_for_log("standby store caught up");
    service.round(&mut second);
    first.stop();
    service.round(&mut second);
    second.stop();
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_counts_start_restore_and_warm_up() {
    for markers in MARKERS {
        start_restore_and_warm_up(Kind::Counts, markers);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_billing_starts_restores_and_warms_up() {
    for markers in MARKERS {
        start_restore_and_warm_up(Kind::Billing, markers);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_counts_take_a_rolling_deploy() {
    let mut service = Service::aged(Kind::Counts, OldMarkers::Deleted);
    let mut old = service.start(service.program(), "a");
    old.wait_for_log("task running");
    service.kind = Kind::CountsWithNewStore;
    let mut new = service.start(service.program(), "b");
    new.wait_for_log("all tasks are warm");
    new.wait_for_log("task running");
    service.round(&mut new);
    new.stop();
}

/// The first savepoint is of a stopped application, and the second of a running one. Both follow input that has expired.
fn save_and_restore(kind: Kind, markers: OldMarkers) {
    let mut service = Service::aged(kind, markers);
    let location = service.disks.path().join("savepoints");
    let [create, restore] = ["create", "restore --replace --apply"]
        .map(|words| format!("savepoint {words} --location {}", location.display()));
    service.command(&create, 0, "Saved");
    service.run_round("a");
    service.command(&restore, 0, "meter-usage");
    service.run_round("a");

    service.age(markers);
    let mut instance = service.start(service.program(), "a");
    service.round(&mut instance);
    service.command(&create, 0, "Saved");
    service.round(&mut instance);
    instance.stop();
    service.command(&format!("{restore} --as restored"), 0, "meter-usage");
    service.id = "restored";
    service.run_round("b");
    warm_up(&mut service);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_counts_are_saved_and_restored() {
    for markers in MARKERS {
        save_and_restore(Kind::Counts, markers);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_billing_is_saved_and_restored() {
    for markers in MARKERS {
        save_and_restore(Kind::Billing, markers);
    }
}

/// The mirror lacks the expired input, so its offsets differ. One round follows the savepoint.
fn lose_the_cluster(mut service: Service, inputs: &[&str]) {
    let location = service.disks.path().join("savepoints").display().to_string();
    let mut instance = service.start(service.program(), "a");
    service.round(&mut instance);
    service.command(&format!("savepoint create --location {location}"), 0, "Saved");
    service.round(&mut instance);
    instance.kill();

    let (new_cluster, topics) = (start_broker(), [inputs, service.kind.outputs()].concat());
    let mut mirror = Mirror::start(&service.kafka, &new_cluster, &topics).unwrap();
    mirror.catch_up(&service.kafka, &new_cluster, 2 * LIMIT).unwrap();
    drop(mirror);
    let ends = |kafka: &Kafka| kafka.topics().end_offsets("meter-usage").unwrap();
    assert_ne!(ends(&service.kafka), ends(&new_cluster));
    service.kafka = new_cluster;
    for input in inputs {
        service.kafka.topics().replace_configs(input, &[APPEND_TIME]).unwrap();
    }
    service.command(&format!("savepoint restore --apply --location {location}"), 0, "Done");
    if service.kind == Kind::Billing {
        service.reconcile();
    }
    service.run_round("b");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_counts_are_restored_on_a_mirror() {
    lose_the_cluster(Service::aged(Kind::Counts, OldMarkers::Expiring), &["meter-usage"]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn aged_billing_is_restored_on_a_mirror() {
    lose_the_cluster(
        Service::aged(Kind::Billing, OldMarkers::Deleted),
        &["meter-usage", "meter-accounts"],
    );
}

fn start_broker() -> Kafka {
    Kafka::start(Aging::broker().for_busy_host()).unwrap()
}

/// Returns all compacted topics except Kafka's own.
fn compacted_topics(kafka: &Kafka) -> Vec<String> {
    let mut topics = kafka.topics().list().unwrap();
    topics.retain(|topic| {
        !topic.starts_with("__") && kafka.topics().configs(topic).unwrap()["cleanup.policy"].contains("compact")
    });
    topics
}
