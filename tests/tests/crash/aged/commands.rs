//! Every `streams` command on an aged application, except `new`, `completions` and `outbox`, which do not read Kafka.

use streams_core::kafka::group::{EmptyGroupOutcome, GroupTarget, delete_group};
use streams_testkit::{OldMarkers, latest_by_key, wait_until};

use super::MARKERS;
use super::service::{Kind, Service};
use crate::application::LIMIT;

fn inspect(service: &Service, store: &str) {
    for (words, code, text) in [
        ("topics", 0, "All topics exist"),
        ("describe", 0, store),
        ("lag --max 0", 0, "total lag of 0"),
        ("tasks", 1, "no members"),
        ("doctor", 0, ""),
        ("txn list", 0, "No open transactions"),
        ("txn abort --topic meter-usage --partition 0", 2, "no open transaction"),
        ("txn repair --apply", 0, "nothing to repair"),
        ("read meter-usage --beginning", 0, "meter-usage-1: offsets"),
        ("read meter-STORE-changelog --beginning", 0, "committed  c0"),
        ("changelog STORE --key c0", 0, "  c0  "),
        ("state --store STORE --key c0", 0, "  c0  "),
        ("explain --store STORE --key c0", 0, "records changed this key"),
        ("dlq list --dlq letters", 0, "no matching dead-letter records"),
        ("dlq redrive --dlq letters --apply", 0, "no records redriven"),
    ] {
        service.command(&words.replace("STORE", store), code, text);
    }
}

fn run_all(kind: Kind, store: &str, markers: OldMarkers) {
    let mut service = Service::aged(kind, markers);
    inspect(&service, store);

    let group = GroupTarget::new(service.kafka.bootstrap(), service.id);
    wait_until("the group's deletion", LIMIT, || {
        Ok(delete_group(&group).unwrap() == EmptyGroupOutcome::Done)
    })
    .unwrap();
    service.command("restore-offsets --apply", 0, "meter-usage");
    service.run_round("a");

    service.age(markers);
    service.command("migrate --apply", 0, "older format");
    let offsets = service.disks.path().join("offsets.json");
    service.command(
        &format!("upgrade --offsets {} --apply", offsets.display()),
        0,
        "Start the new version",
    );
    service.add_partition();
    if kind == Kind::Counts {
        service.kind = Kind::CountsInThreePartitions;
    }
    service.command("reshard --as resharded --apply", 0, "records copied");
    service.id = "resharded";
    service.run_round("a");
    replay(&mut service);
}

/// Retention has left only the last round: three events of each customer and, for billing, two retries of deleted events.
fn replay(service: &mut Service) {
    let (copies, events) = match service.kind {
        Kind::Billing => ("meter-usage", 5),
        _ => ("meter-copies", 3),
    };
    service.command(
        &format!("audit --in meter-usage --out {copies} --id key"),
        0,
        &format!("out  {} events", 4 * events),
    );
    for topic in service.kind.outputs() {
        service.kafka.create_topic(&format!("{topic}-replay"), 2, &[]).unwrap();
    }
    let mut reprocess = "reprocess --as replay --output-suffix -replay --apply".to_owned();
    if service.kind == Kind::Billing {
        service.command(&reprocess, 2, "--accept-missing-history");
        reprocess += " --accept-missing-history";
    }
    service.command(&reprocess, 0, "Done");
    if service.kind != Kind::Billing {
        let totals = latest_by_key(&service.kafka.collect("meter-totals-replay").unwrap());
        assert_eq!(Vec::from_iter(totals.into_values()), ["3"; 4]);
    }
    service.command("reset --apply", 2, "--accept-missing-history");
    service.command("reset --apply --accept-missing-history", 0, "Done");
    service.total = events;
    service.run_round("a");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn commands_work_on_aged_counts() {
    for markers in MARKERS {
        run_all(Kind::Counts, "counts", markers);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn commands_work_on_aged_billing() {
    for markers in MARKERS {
        run_all(Kind::Billing, "metering-accounts", markers);
    }
}
