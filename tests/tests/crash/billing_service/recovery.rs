//! Bills after a bad release, after retention and after a move.

#[path = "recovery/moves.rs"]
mod moves;
#[path = "recovery/program.rs"]
mod program;
#[path = "recovery/rules_date.rs"]
mod rules_date;
#[path = "recovery/startup.rs"]
mod startup;
#[path = "recovery/verify.rs"]
mod verify;

use streams_testkit::KafkaOptions;
use streams_tests::postgres::Postgres;

use self::program::{Bill, expect_contradiction, stop};
use super::*;

const CONTRADICTION: &str = "was issued for 20.00 USD (20.00 due), but this replay gives 29.00 USD";
const RESTORE: &str = "streams savepoint restore --replace --apply";
/// A grant of 1,000 pays for ten periods. The last amount is that of half a period.
const AGED_DUES: [i64; 15] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 100, 100, 100, 100, 50];

/// Runs a release with a horizon of 35 hours, which rejects a late event for 9.
fn run_a_bad_release(bill: &Bill<'_>) {
    bill.send("tokens", [bill.day(8)], 9);
    bill.cancel(10);
    bill.serve("--horizon-hours 35", &[20]);
}

/// Returns a service that has imported 435 days, and the flag with its cut-over. A period costs 20, 50 for seats and 30 for tokens.
fn aged(kafka: &Kafka) -> (Bill<'_>, String) {
    let bill = Bill::subscribed(kafka, 435, 20);
    bill.command(json!({"action": "grant", "id": "g", "amount": 1000, "starts": bill.start}));
    bill.send("seats", [bill.start], 10);
    bill.send("tokens", (0..430).map(|day| bill.day(day)), 1);
    let cutover = format!("--set=log.time.cutover={}", now_ms() + 1);
    bill.serve(&cutover, &AGED_DUES[..14]);
    (bill, cutover)
}

/// Sends the rest of the aged service's last half period.
fn finish(bill: &Bill<'_>) {
    bill.send("tokens", (430..435).map(|day| bill.day(day)), 1);
    bill.cancel(435);
}

#[test]
fn a_restore_after_a_bad_release_gives_a_correction() {
    let bill = Bill::subscribed(broker(), 10, 60);
    bill.serve("", &[]);
    let output = bill.expect("streams savepoint create", 0, "100 % saving");
    let saved = program::word_after(&output, "Saved ");
    run_a_bad_release(&bill);
    rules_date::assert_recorded(&bill, Time(0));
    bill.expect(RESTORE, 0, "% restoring");
    bill.expect("", 1, CONTRADICTION);
    bill.wait_for_empty_group();
    bill.expect(&bill.dry_run("", "new correction-1: 9.00 USD"), 0, "Issued 1 ");
    bill.serve("", &[20, 9]);
    bill.expect(&format!("verify --savepoint {saved}"), 0, "1 equal, 0 different");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_reset_after_a_bad_release_gives_a_correction() {
    let (bill, server) = (Bill::partitioned(broker(), 2, 10, 60), Postgres::start());
    let url = server.database("bills");
    run_a_bad_release(&bill);
    bill.export(&url, "--horizon-hours 35", &[20]);
    bill.expect("reconcile", 2, "nothing to reconcile");
    bill.expect("streams reset --apply", 0, "Done");
    bill.expect("reconcile", 2, "reconcile --invoiced FILE");
    let apply = bill.dry_run_without_invoices("", "new correction-1: 9.00 USD");
    bill.expect(&format!("--grace-hours 240 {apply}"), 2, "not that of the dry run");
    // The instance that takes over the customer's task stops too.
    bill.start_two().into_iter().for_each(expect_contradiction);
    bill.wait_for_empty_group();
    expect_contradiction(bill.start("--lenient"));
    bill.wait_for_empty_group();
    assert_eq!(bill.dues(), [20]);

    // An event after the dry run does not change what is applied.
    bill.send("tokens", [bill.day(9)], 2);
    // The second kill comes as soon as the correction is in the log, committed or not.
    let mut killed = bill.start(&apply);
    killed
        .wait_for_line(LIMIT, |line| line.contains("Recomputing"))
        .unwrap();
    killed.kill().unwrap();
    let ends = || bill.kafka.topics().end_offsets(&bill.topic("statements")).unwrap();
    let (before, mut killed) = (ends(), bill.start(&apply));
    wait_until("the correction", LIMIT, || Ok(ends() != before)).unwrap();
    killed.kill().unwrap();
    // This is rejected if the correction was committed.
    bill.start(&apply).wait(LIMIT).unwrap();

    let [mut first, mut second] = bill.start_two();
    bill.wait_for_dues(&mut first, &[20, 9, 2]);
    first.kill().unwrap();
    bill.wait_for_present(&mut second);
    bill.wait_for_dues(&mut second, &[20, 9, 2]);
    stop(second);
    bill.wait_for_empty_group();
    bill.expect("verify", 0, "1 equal, 0 different");
    for flags in ["", "--replay"] {
        let id = format!("tokens-{}", bill.day(9));
        bill.expect(&format!("explain acme/{}/correction-2 {flags}", bill.start), 0, &id);
    }
    bill.save("");
    for command in ["streams reset --apply", RESTORE] {
        bill.expect(command, 0, "");
        bill.export(&url, "", &[20, 9, 2]);
    }
    assert_explained_both_ways(&bill);
    assert_eq!(bill.kafka.collect(&bill.topic("rejects")).unwrap().len(), 1);

    let foreign = json!(bill.statements("statements")[1])
        .to_string()
        .replace("acme", "foreign");
    bill.kafka
        .produce(&bill.topic("statements"), [NewRecord::new("foreign", foreign)])
        .unwrap();
    bill.expect(RESTORE, 0, "");
    let list = bill.expect("reconcile", 1, "NOT COMPARED foreign/");
    assert!(list.contains("nothing to issue"), "{list}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn event_time_order_is_reconciled() {
    let (bill, order) = (Bill::subscribed(broker(), 70, 20), "--set=processing.order=event_time");
    let serve = |flags: &str, dues: &[i64]| {
        let mut running = bill.start(&format!("{order} {flags}"));
        bill.wait_for_dues(&mut running, dues);
        stop(running);
    };
    for (day, tokens) in [(20, 0), (8, 9), (31, 0)] {
        bill.send("tokens", [bill.day(day)], tokens);
    }
    serve("--horizon-hours 35", &[20]);
    bill.expect(&format!("{order} streams reset --apply"), 0, "Done");
    bill.expect(order, 1, CONTRADICTION);
    bill.wait_for_empty_group();
    bill.expect(
        &bill.dry_run_without_invoices(order, "new correction-1: 9.00 USD"),
        0,
        "Issued 1 ",
    );
    for (day, tokens) in [(32, 0), (9, 2), (61, 0)] {
        bill.send("tokens", [bill.day(day)], tokens);
    }
    serve("", &[20, 9, 2, 20]);
    bill.expect(&format!("{order} verify"), 0, "2 equal, 0 different");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_savepoint_replaces_usage_that_has_expired() {
    let (bill, _) = aged(broker());
    let saved = bill.save("");
    bill.cut_usage(316);
    let reprocess = format!(
        "streams reprocess --as again-{} --output-suffix -again --apply",
        bill.id
    );
    bill.expect("streams reset --apply", 2, "--accept-missing-history");
    bill.expect(&reprocess, 2, "--savepoint NAME");
    bill.expect("streams reset --apply --accept-missing-history", 0, "Done");
    finish(&bill);
    bill.expect("", 1, "was issued for 100.00 USD");
    assert_eq!(bill.dues(), AGED_DUES[..14]);

    bill.wait_for_empty_group();
    bill.expect(&bill.reconcile_without_invoices(), 2, "--accept-missing-history");
    bill.expect(RESTORE, 0, "");
    bill.serve("", &AGED_DUES);
    bill.expect("verify", 0, "1 equal, 0 different, 0 not verified");
    for (day, total) in [(420, "total 50.00"), (390, "total 100.00")] {
        bill.expect(&format!("explain acme/{}/final --replay", bill.day(day)), 0, total);
    }
    for _ in 0..2 {
        bill.expect(&format!("{reprocess} --savepoint {saved}"), 0, "statements-again: 2");
    }
    assert_eq!(bill.statements("statements-again")[1].due, 50.into());
}

/// Compares `explain` of a reconciled period's corrections with and without a running instance.
fn assert_explained_both_ways(bill: &Bill<'_>) {
    let explain = |number: u32| {
        bill.expect(
            &format!("explain acme/{}/correction-{number}", bill.start),
            0,
            "tokens-",
        )
    };
    let address = std::net::TcpListener::bind("127.0.0.1:0")
        .unwrap()
        .local_addr()
        .unwrap();
    let mut running = bill.start(&format!("--http {address}"));
    running
        .wait_for_line(LIMIT, |line| line.contains("listening for HTTP"))
        .unwrap();
    super::wait_for_response(&address.to_string(), "acme/statements", |it| {
        it["statements"][2].is_object()
    });
    let asked = [1, 2].map(explain);
    stop(running);
    bill.wait_for_empty_group();
    for (asked, scanned) in asked.into_iter().zip([1, 2].map(explain)) {
        let outputs = [&asked, &scanned];
        assert_eq!(
            outputs.map(|it| it.contains("Scanning the changelogs")),
            [false, true],
            "{asked}"
        );
        // The test harness prints lines too.
        let is_result = |line: &&str| line.starts_with("  ") || line.contains("total");
        let [asked, scanned] = outputs.map(|it| Vec::from_iter(it.lines().filter(is_result)));
        assert_eq!(asked, scanned);
    }
}
