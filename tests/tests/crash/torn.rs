//! Commits that Kafka applies only in part. The test ends a paused transaction in some partitions itself, as a deposed coordinator
//! or an operator would.

#[path = "torn/lost_markers.rs"]
mod lost_markers;
#[path = "torn/proof.rs"]
mod proof;
#[path = "torn/service.rs"]
mod service;

use streams_core::kafka::group::describe_classic_group;
use streams_testkit::wait_until;
use streams_tests::broker;

use crate::application::LIMIT;
use service::{BATCH, Service};

/// The parts of a transaction, by the end of their topics' names.
const PARTS: [&str; 5] = [
    "__consumer_offsets",
    "-committed-offsets",
    "-changelog",
    "-repartition",
    "-direct",
];
const ALL: u32 = (1 << PARTS.len()) - 1;

/// Commits the parts whose bits are set, and lets a restart abort the others.
fn tear(committed: u32) {
    tear_next_commit(&Service::with_one_batch(broker(), ""), committed);
}

fn tear_next_commit(service: &Service, committed: u32) {
    let mut paused = service.pause_in_next_batch(&PARTS);
    for (bit, part) in PARTS.iter().enumerate() {
        if committed & (1 << bit) != 0 {
            service.write_marker(part, true);
        }
    }
    paused.kill().unwrap();
    if ![0, ALL].contains(&committed) {
        let error = service.wait_for_alarm(&mut service.start(""));
        let (whole, aborted) = error.split_once("; aborted in ").unwrap();
        for (bit, part) in PARTS.iter().enumerate() {
            let side = if committed & (1 << bit) != 0 { whole } else { aborted };
            let name = if bit == 0 { "the group's offsets" } else { part };
            assert!(side.contains(name), "{committed:05b}: {name}: {error}");
        }
        service.command("doctor", 1, "torn commit: transaction");
        service.command("txn repair", 0, "Nothing was changed");
        service.command("txn repair --apply", 0, "The repair is exact");
        service.command("txn repair --apply", 0, "There is nothing to repair");
    }
    service.finish_on_an_empty_disk(2);
    assert_eq!(
        service.counts("direct"),
        Vec::from_iter(1..=3 * BATCH),
        "{committed:05b}"
    );
    assert_eq!(
        service.counts("total"),
        Vec::from_iter(1..=3 * BATCH),
        "{committed:05b}"
    );
}

#[test]
fn a_commit_torn_by_a_crash_is_repaired_exactly() {
    tear(0b11110);
}

#[test]
fn a_torn_commit_with_zstd_is_repaired_and_restored() {
    // The producer does not compress a batch that would grow. The second setting makes the broker compress those.
    let service = Service::with_one_batch(broker(), "producer.compression.type=zstd topic.compression.type=zstd");
    service.assert_zstd_batches();
    tear_next_commit(&service, 0b00001);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn every_subset_of_a_commit_gives_exact_totals() {
    std::thread::scope(|scope| {
        for first in 0..4 {
            scope.spawn(move || (first..=ALL).step_by(4).for_each(tear));
        }
    });
}

/// Aborts one part of a commit that then succeeds, and sends another batch. Returns the stopped service.
fn tear_a_success(part: &str, setting: &'static str) -> Service {
    let service = Service::with_one_batch(broker(), setting);
    let mut running = service.pause_in_next_batch(&PARTS);
    service.write_marker(part, false);
    service.send_batch();
    service.resume();
    let error = service.wait_for_alarm(&mut running);
    assert!(error.split_once("; aborted in ").unwrap().1.contains(part), "{error}");
    service
}

#[test]
fn a_successful_commit_with_an_aborted_output_stops_the_application() {
    let service = tear_a_success("-direct", "group.protocol=streams");
    service.command("txn repair --apply", 0, "write 10 records to");
    service.finish_on_an_empty_disk(3);
    let mut counts = service.counts("direct");
    counts.sort_unstable();
    assert_eq!(counts, Vec::from_iter(1..=4 * BATCH));
}

#[test]
fn a_repaired_changelog_keeps_its_newer_rows() {
    let service = tear_a_success("-changelog", "");
    service.command("txn repair --apply", 0, "The repair is exact");
    service.finish_on_an_empty_disk(3);
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=4 * BATCH));
}

#[test]
fn the_repair_of_late_repartition_records_names_the_input() {
    let service = tear_a_success("-repartition", "");
    service.command("txn repair --apply", 1, "-in-0 from offset 10 to 19");
}

#[test]
fn a_torn_first_commit_is_repaired() {
    let mut service = Service::new(broker(), -1);
    // In the other orders, the first commit has only the start offsets.
    service.setting = "processing.order=arrival";
    let mut paused = service.pause_in_next_batch(&PARTS);
    service.write_marker("-direct", true);
    paused.kill().unwrap();
    service.wait_for_alarm(&mut service.start(""));
    service.command("txn repair --apply", 0, "The repair is exact");
    service.finish_on_an_empty_disk(1);
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=2 * BATCH));
    assert_eq!(service.counts("total"), Vec::from_iter(1..=2 * BATCH));
}

fn assert_exact_after_two_batches(service: &Service) {
    service.finish_on_an_empty_disk(2);
    assert_eq!(service.counts("direct"), Vec::from_iter(1..=3 * BATCH));
    assert_eq!(service.counts("total"), Vec::from_iter(1..=3 * BATCH));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_killed_repair_can_be_repeated() {
    // The repair can finish before the signal arrives.
    let was_interrupted = (0..5).any(|_| {
        let service = Service::with_one_batch(broker(), "");
        let mut paused = service.pause_in_next_batch(&PARTS);
        service.write_marker("-direct", true);
        paused.kill().unwrap();
        service.wait_for_alarm(&mut service.start(""));
        let mut repair = service.start_command("txn repair --apply");
        while repair.exit().unwrap().is_none() && !service.is_repairing() {}
        drop(repair.kill());
        let was_interrupted = service.is_repairing();
        if was_interrupted {
            service.command("txn repair --apply", 0, "The repair is exact");
        }
        assert_exact_after_two_batches(&service);
        was_interrupted
    });
    assert!(was_interrupted);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_repair_ends_the_open_transaction_of_a_dead_instance() {
    let service = Service::with_one_batch(broker(), "session.timeout.ms=6000");
    let mut paused = service.pause_in_next_batch(&PARTS);
    service.write_marker("-direct", true);
    paused.kill().unwrap();
    let is_empty = || Ok(describe_classic_group(&service.target()).is_ok_and(|group| group.members.is_empty()));
    wait_until("the end of the session", LIMIT, is_empty).unwrap();
    service.command("txn repair", 0, "Would end what was open");
    service.command("txn repair --apply", 0, "Ended what was open");
    assert_exact_after_two_batches(&service);
}
