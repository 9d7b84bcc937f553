//! The checks and the repair act only on proof.

use std::path::{Path, PathBuf};
use std::time::Duration;

use streams_core::codec::CommitMetadata;
use streams_core::kafka::group::{list_transactions, offsets_so_far, set_offsets};
use streams_testkit::{Kafka, KafkaCluster, KafkaOptions, NewRecord, Transaction, wait_until};
use streams_tests::acls::{self, Rule};
use streams_tests::{broker, unique};
use tempfile::TempDir;

use super::service::{BATCH, Service};
use super::{PARTS, assert_exact_after_two_batches};
use crate::application::LIMIT;

/// The size of a marker in a log segment.
const MARKER_BYTES: u64 = 78;
/// The limit for what an instance does twice a minute.
const PERIODIC_LIMIT: Duration = Duration::from_secs(120);

/// A broker with an authorizer, whose files the test can edit.
struct OwnBroker {
    cluster: KafkaCluster,
    kafka: &'static Kafka,
    folder: TempDir,
}

impl OwnBroker {
    fn start(options: KafkaOptions) -> Self {
        let authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
        let options = options.setting("authorizer.class.name", authorizer);
        let options = options.setting("allow.everyone.if.no.acl.found", "true");
        let folder = TempDir::new().unwrap();
        let cluster = KafkaCluster::start_in(Some(folder.path()), 1, options).unwrap();
        let kafka = Box::leak(Box::new(cluster.as_external()));
        OwnBroker { cluster, kafka, folder }
    }

    /// Grants an operation on the direct output. The first grant denies all others.
    fn grant(&self, service: &Service, operation: &str) {
        let topic = service.topic("direct");
        let command = format!("--allow-principal User:ANONYMOUS --topic {topic} --operation {operation}");
        acls::create(self.kafka.bootstrap(), &Rule::of_command(&command));
        // The broker applies both in order, so it knows the rule once it lists this topic.
        self.kafka.create_topic(&unique("later"), 1, &[]).unwrap();
    }

    /// Removes the marker at the end of the direct output.
    fn lose_last_marker(&mut self, service: &Service) {
        let topic = service.topic("direct");
        self.cluster.stop(1).unwrap();
        let segment = find(self.folder.path(), &format!("{topic}-0")).unwrap();
        let segment = segment.join("00000000000000000000.log");
        let file = std::fs::File::options().write(true).open(segment).unwrap();
        file.set_len(file.metadata().unwrap().len() - MARKER_BYTES).unwrap();
        self.cluster.restart(1).unwrap();
        let topics = self.kafka.topics();
        let is_open = || {
            let ends = (topics.last_stable_offsets(&topic), topics.end_offsets(&topic));
            Ok(matches!(ends, (Ok(stable), Ok(end)) if stable != end))
        };
        wait_until("the open transaction", LIMIT, is_open).unwrap();
    }
}

fn find(directory: &Path, name: &str) -> Option<PathBuf> {
    if directory.ends_with(name) {
        return Some(directory.to_owned());
    }
    let mut entries = std::fs::read_dir(directory).ok()?;
    entries.find_map(|entry| find(&entry.unwrap().path(), name))
}

/// Processes the first batch, and stops when the offsets show that the checks have passed its commit.
fn run_until_checked(service: &Service) {
    service.send_batch();
    let mut running = service.start("");
    let is_checked = || {
        let offsets = offsets_so_far(&service.target()).unwrap_or_default();
        let Some(input) = offsets.iter().find(|found| found.topic == service.topic("in")) else {
            return Ok(false);
        };
        let entries = CommitMetadata::decode(&input.metadata).unwrap().entries;
        Ok(service.counts("total").len() == BATCH && input.offset > 0 && entries["checked:"] > entries["commit:"])
    };
    wait_until("the check", PERIODIC_LIMIT, is_checked).unwrap();
    service.stop(&mut running);
}

/// Commits only the copy of the offsets, and lets a restart abort the rest.
fn tear_next_batch(service: &Service) {
    let mut paused = service.pause_in_next_batch(&PARTS);
    service.write_marker("-committed-offsets", true);
    paused.kill().unwrap();
    service.wait_for_alarm(&mut service.start(""));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_commit_marker_lost_before_read_was_granted_is_committed() {
    let mut broker = OwnBroker::start(KafkaOptions::default());
    let service = Service::new(broker.kafka, -1);
    broker.grant(&service, "Write");
    run_until_checked(&service);
    broker.lose_last_marker(&service);
    broker.grant(&service, "Read");
    service.run_next_batch(1);
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=2 * BATCH));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn granting_read_turns_the_checks_on_without_a_restart() {
    let broker = OwnBroker::start(KafkaOptions::default());
    let service = Service::new(broker.kafka, -1);
    broker.grant(&service, "Write");
    service.send_batch();
    let mut running = service.start("");
    let is_warning = |line: &str| line.contains("can go unnoticed");
    let warning = running.wait_for_line(LIMIT, is_warning).unwrap();
    let topic = service.topic("direct");
    assert!(warning.contains(&topic) && warning.contains("Read"), "{warning}");
    let is_shown = |line: &str| line.starts_with("unchecked: 1") && line.contains(&topic);
    running.wait_for_line(LIMIT, is_shown).unwrap();
    broker.grant(&service, "Read");
    let is_cleared = |line: &str| line == "unchecked: 0";
    running.wait_for_line(PERIODIC_LIMIT, is_cleared).unwrap();
    let is_logged = |line: &&String| line.contains("WARN") && is_warning(line);
    assert_eq!(running.lines().iter().filter(is_logged).count(), 1);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn doctor_advises_the_repair_for_a_lost_commit_marker() {
    let mut broker = OwnBroker::start(KafkaOptions::default());
    let service = Service::new(broker.kafka, -1);
    run_until_checked(&service);
    broker.lose_last_marker(&service);
    let doctor = format!("doctor --out {}", service.topic("direct"));
    let report = service.command(&doctor, 1, "txn repair --apply");
    assert!(!report.contains("txn abort"), "{report}");
    service.command("txn repair --apply", 0, "The repair is exact");
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=BATCH));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_repair_names_the_steps_for_an_expired_transactional_id() {
    let options = KafkaOptions::default()
        .setting("transactional.id.expiration.ms", "40000")
        .setting("transaction.remove.expired.transaction.cleanup.interval.ms", "500");
    let mut broker = OwnBroker::start(options);
    let service = Service::with_one_batch(broker.kafka, "");
    let has_expired = || Ok(list_transactions(&service.target(), &[]).unwrap().is_empty());
    wait_until("the expiry", PERIODIC_LIMIT, has_expired).unwrap();
    broker.lose_last_marker(&service);
    let abort = format!("txn abort --topic {} --partition 0 --apply", service.topic("direct"));
    service.command("txn repair --apply", 2, &abort);
    service.command(&abort, 0, "Aborted");
    service.command("txn repair --apply", 0, "The repair is exact");
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=BATCH));
}

#[test]
fn the_repair_changes_nothing_beside_another_open_transaction() {
    let service = Service::with_one_batch(broker(), "");
    let (id, topic) = (unique("other"), service.topic("direct"));
    let other = Transaction::begin(broker().bootstrap(), &id).unwrap();
    other.send(&topic, [NewRecord::new("other", "value")]).unwrap();
    tear_next_batch(&service);
    service.command("txn repair --apply", 2, &id);
    other.abort().unwrap();
    service.command("txn repair --apply", 0, "The repair is exact");
    assert_exact_after_two_batches(&service);
}

#[test]
fn the_repair_asks_before_repeating_an_at_least_once_run() {
    let mut service = Service::with_one_batch(broker(), "processing.order=arrival");
    tear_next_batch(&service);
    service.setting = "processing.order=arrival processing.guarantee=at_least_once";
    service.run_next_batch(2);
    service.setting = "processing.order=arrival";
    service.wait_for_alarm(&mut service.start(""));
    service.command("txn repair --apply", 2, "--if-unknown");
    service.command("txn repair --apply --if-unknown skip", 1, "not exact");
    service.finish_on_an_empty_disk(3);
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=4 * BATCH));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_recreated_output_raises_no_alarm() {
    let service = Service::with_one_batch(broker(), "processing.order=arrival");
    let topic = service.topic("direct");
    broker().topics().delete(&topic).unwrap();
    broker().create_topic(&topic, 1, &[]).unwrap();
    service.pause_in_next_batch(&PARTS).kill().unwrap();
    service.stop_after(1, &mut service.start(""));
    assert_eq!(service.counts("direct"), Vec::from_iter(BATCH + 1..=2 * BATCH));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_alarm_over_restored_offsets_names_that_cause() {
    let service = Service::with_one_batch(broker(), "");
    let saved = offsets_so_far(&service.target()).unwrap();
    service.run_next_batch(1);
    set_offsets(&service.target(), &saved).unwrap();
    let error = service.wait_for_alarm(&mut service.start(""));
    assert!(error.contains("without their metadata"), "{error}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_upgrade_keeps_the_evidence_of_a_torn_commit() {
    let service = Service::with_one_batch(broker(), "group.protocol=streams");
    tear_next_batch(&service);
    let folder = TempDir::new().unwrap();
    let file = folder.path().join("offsets.json");
    let upgrade = format!("upgrade --anyway --apply --offsets {}", file.display());
    service.command(&upgrade, 2, "txn repair");
    service.command("txn repair --apply", 0, "The repair is exact");
    assert_exact_after_two_batches(&service);
}
