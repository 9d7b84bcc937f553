//! The time from which the new rules apply, and the order of processing, across restarts and replays.

use streams_core::codec::CommitMetadata;
use streams_core::kafka::inspect::Inspector;
use streams_core::kafka::upgrade::Clients;

use super::moves::{ALL, copy, end_the_copy, other_cluster, switch};
use super::*;

const RESET: &str = "streams reset --apply";
/// A statement as 0.1.5 has written it.
const RELEASED: &str = concat!(
    r#"{"id":"acme/2026-01-01T00:00:00.000Z/final","kind":"final","customer":"acme","start":"2026-01-01T00:00:00.000Z","#,
    r#""end":"2026-02-01T00:00:00.000Z","currency":"USD","lines":[],"total":"50.00","credits":"0.00","due":"50.00"}"#
);

/// Pins the stored formats: an entry in the ledger's offsets, and a field of the last statement.
pub(super) fn assert_recorded(bill: &Bill<'_>, date: Time) {
    bill.wait_for_empty_group();
    let offsets = Clients::new(&bill.config(), "test")
        .unwrap()
        .group_now()
        .unwrap()
        .offsets;
    let ledger = offsets.iter().find(|it| it.topic.contains("by-customer")).unwrap();
    assert_eq!(
        CommitMetadata::decode(&ledger.metadata).unwrap().entries["~rules-from"],
        date.0
    );
    let last = bill.kafka.collect(&bill.topic("statements")).unwrap().pop().unwrap();
    assert!(
        last.value_text().ends_with(&format!(r#","rules_from":"{date}"}}"#)),
        "{}",
        last.value_text()
    );
}

fn has_cutover(bill: &Bill<'_>) -> bool {
    Inspector::new(&bill.config())
        .unwrap()
        .stored_cutover()
        .unwrap()
        .is_some()
}

/// Copies the topics without their headers, and without `LogAppendTime`.
fn mirror<'a>(bill: &mut Bill<'a>, to: &'a Kafka) {
    switch(bill, to);
    bill.create_topics(&[]);
    copy(bill, to, &ALL);
}

#[test]
fn statements_of_an_earlier_release_need_a_later_date() {
    let (bill, issued_ms) = (Bill::subscribed(broker(), 10, 60), now_ms() - DAY_MS);
    let statement = NewRecord::new("acme", RELEASED).at(issued_ms);
    bill.kafka.produce(&bill.topic("statements"), [statement]).unwrap();
    let refusal = bill.expect("", 2, "after `Metering::new()`");
    let suggested = program::word_after(&refusal, ".new_rules_from(\"")
        .split('"')
        .next()
        .unwrap();
    assert!(
        suggested.parse::<Time>().unwrap().0 > now_ms() + 6 * DAY_MS,
        "{refusal}"
    );
    bill.expect(&format!("--new-rules-from {}", Time(issued_ms)), 2, "cannot begin at");
    // The topics look like a mirror, which can lack what was invoiced.
    bill.expect("reconcile --apply 0-0", 2, "reconcile --invoiced FILE");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_new_service_never_needs_a_date() {
    let (other, mut bill) = (other_cluster(), Bill::subscribed(broker(), 10, 60));
    bill.send("tokens", [bill.day(1)], 7);
    bill.send("tokens", [bill.day(2)], -1_000_000);
    bill.cancel(10);
    bill.serve("", &[27]);
    assert!(has_cutover(&bill));
    bill.save("");
    let dated = format!("--new-rules-from {}", Time(now_ms()));
    bill.expect(&dated, 2, "remove `new_rules_from`");
    bill.disk = TempDir::new().unwrap();
    bill.serve("", &[27]);
    for command in [RESET, RESTORE] {
        bill.wait_for_empty_group();
        bill.expect(command, 0, "Done");
        bill.expect(&dated, 2, "remove `new_rules_from`");
        bill.serve("", &[27]);
    }
    mirror(&mut bill, &other);
    bill.expect(&bill.dry_run_without_invoices("", ""), 0, "Start the service");
    bill.serve("", &[27]);
    bill.expect("verify", 0, "1 equal, 0 different");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn earlier_records_keep_their_rules() {
    let (other, mut bill) = (other_cluster(), Bill::subscribed(broker(), 10, 60));
    bill.send("tokens", [bill.day(1)], 30);
    bill.send("tokens", [bill.day(2)], -7);
    let date = Time(now_ms() + 1);
    wait_until("the date", LIMIT, || Ok(now_ms() > date.0)).unwrap();
    let dated = &format!("--new-rules-from {date}");
    let in_log_time = &format!("{dated} --set=processing.order=log_time");
    bill.serve(in_log_time, &[]);
    bill.save(in_log_time);
    bill.send("tokens", [bill.day(3)], -1_000);
    bill.cancel(10);
    // From now on, only the offsets have the order.
    bill.serve(dated, &[43]);
    let refund = bill.kafka.collect(&bill.topic("usage")).unwrap()[1]
        .value_json::<Value>()
        .unwrap();
    let void = json!({"specversion": "1.0", "source": "support", "id": "v", "type": "metering.void", "data": {"original": refund}});
    bill.kafka
        .produce(&bill.topic("usage"), [NewRecord::keyless(void.to_string())])
        .unwrap();
    bill.serve(dated, &[43, 7]);
    assert!(has_cutover(&bill));
    assert_recorded(&bill, date);

    let replay = |bill: &Bill<'_>, flags: &str| {
        let edit = format!(r#"write `.new_rules_from("{date}".parse()?)`"#);
        for wrong in [String::new(), format!("--new-rules-from {}", Time(date.0 + DAY_MS))] {
            bill.expect(&wrong, 2, &edit);
        }
        bill.serve(flags, &[43, 7]);
        bill.expect("verify", 2, &edit);
        bill.expect(&format!("{dated} verify"), 0, "1 equal, 0 different, 0 not verified");
        bill.wait_for_empty_group();
    };
    replay(&bill, dated);
    for command in [RESET, RESTORE] {
        bill.expect(&format!("{in_log_time} {command}"), 0, "Done");
        replay(&bill, dated);
    }
    mirror(&mut bill, &other);
    end_the_copy(&bill);
    bill.expect(&bill.dry_run_without_invoices(in_log_time, ""), 0, "Start the service");
    replay(&bill, in_log_time);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_service_in_event_time_order_stays_in_it() {
    let bill = Bill::subscribed(broker(), 70, 20);
    for (flags, day, dues) in [
        ("--set=processing.order=event_time", 31, &[20][..]),
        ("", 61, &[20, 20]),
    ] {
        bill.send("tokens", [bill.day(day)], 0);
        let mut running = bill.start(flags);
        bill.wait_for_dues(&mut running, dues);
        stop(running);
    }
    assert!(!has_cutover(&bill));
    bill.expect("verify", 0, "2 equal, 0 different");
}
