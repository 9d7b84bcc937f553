//! `verify` after changes that a replay from the first day does not repeat, and its cost after a year.

use streams_metering::inspect::CORRECTION_DELAY_MS;
use streams_testkit::Transaction;

use super::program::{plan, word_after};
use super::*;

/// Bills the third period after a savepoint. `verify` must find it equal, and must notice a release that rejects its event.
fn verify_the_next_period(bill: &Bill<'_>, flags: &str, dues: &[i64]) {
    let verify = format!("verify --savepoint {}", bill.save(flags));
    bill.send("tokens", [bill.day(61)], 3);
    bill.cancel(63);
    bill.serve(flags, &[dues, &[5]].concat());
    bill.expect(&format!("{flags} {verify}"), 0, "1 equal, 0 different, 0 not verified");
    let different = format!("DIFFERENT acme/{}", bill.day(60));
    bill.expect(&format!("--horizon-hours 96 {verify}"), 1, &different);
}

#[test]
fn a_reject_is_not_a_drop_and_a_replay_leaves_no_topic() {
    let bill = Bill::subscribed(broker(), 35, 20);
    bill.send("tokens", [bill.day(29)], 9);
    bill.send("tokens", [bill.day(-100)], 5);
    let unreadable = NewRecord::new("acme", "no event");
    bill.kafka.produce(&bill.topic("usage"), [unreadable]).unwrap();
    // Another application has lost an event. Its copy has a new id here, so that no deduplication hides a second count.
    let route = r#"{"application":"other","pass":7,"number":0,"offset":1,"route":{}}"#;
    let copy = program::event("acme", "tokens", bill.day(28), 9).header("__streams.redrive", route);
    bill.kafka.produce(&bill.topic("usage"), [copy]).unwrap();
    bill.serve("", &[20, 9]);
    assert_eq!(bill.kafka.collect(&bill.topic("rejects")).unwrap().len(), 2);
    let drops = format!("{}-dropped-records", bill.id);
    assert_eq!(bill.kafka.collect(&drops).unwrap(), []);

    bill.expect("verify", 0, "equal, 0 different, 0 not verified");
    let is_left = |topic: &String| topic.starts_with(&bill.id) && topic.contains("verify");
    let are_deleted = || Ok(!bill.kafka.topics().list()?.iter().any(is_left));
    wait_until("the replay's topics to be deleted", LIMIT, are_deleted).unwrap();
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_longer_horizon_is_no_difference() {
    let bill = Bill::subscribed(broker(), 70, 20);
    bill.send("tokens", [bill.day(29)], 9);
    bill.serve("", &[20, 20]);
    let longer = "--horizon-hours 1680";
    bill.send("tokens", [bill.day(59)], 2);
    bill.serve("", &[20, 20, 2]);
    bill.expect(&format!("{longer} verify"), 1, "1 equal, 1 different");
    bill.serve(longer, &[20, 20, 2]);
    bill.expect(&format!("{longer} verify"), 1, "1 equal, 0 different, 1 not verified");
    verify_the_next_period(&bill, longer, &[20, 20, 2]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn another_grace_period_is_no_difference() {
    let (bill, longer) = (Bill::subscribed(broker(), 65, 20), "--grace-hours 240");
    bill.send("tokens", [bill.day(59)], 9);
    bill.serve(longer, &[20]);
    bill.serve("", &[20]);
    bill.expect("verify", 1, "1 equal, 0 different, 1 not verified");
    // A command makes the account use the new grace period.
    bill.command(json!({"action": "grant", "id": "g", "amount": 0}));
    bill.serve("", &[20, 29]);
    bill.expect("verify", 0, "2 equal, 0 different");
    bill.serve(longer, &[20, 29]);
    bill.expect(&format!("{longer} verify"), 1, "1 equal, 0 different, 1 not verified");
    bill.serve("", &[20, 29]);
    verify_the_next_period(&bill, "", &[20, 29]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_replaced_input_is_no_difference() {
    let ((mut bill, _), flag) = (aged(broker()), "--usage new");
    let (old, new, id) = (bill.topic("usage"), bill.topic("new"), unique("resharded"));
    bill.send("tokens", (430..435).map(|day| bill.day(day)), 1);
    bill.serve("", &AGED_DUES[..14]);
    broker().create_topic(&new, 2, &[APPEND_TIME]).unwrap();
    bill.expect(
        &format!("{flag} streams reshard --as {id} --input {old}={new} --apply"),
        0,
        "Done",
    );
    (bill.id, bill.usage) = (id, "new");
    bill.serve(flag, &AGED_DUES[..14]);
    bill.expect(&format!("{flag} verify"), 1, "0 different, 14 not verified");
    bill.save(flag);
    bill.cancel(435);
    bill.serve(flag, &AGED_DUES);
    bill.expect(&format!("{flag} verify"), 0, "1 equal, 0 different, 0 not verified");
}

/// Time passes with the events, because the cut-over is tomorrow.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn the_twelfth_period_replays_no_more_than_the_first() {
    const EVENTS: i64 = 1_000;
    let bill = Bill::subscribed(broker(), 370, 0);
    let mut running = bill.start(&format!("--set=log.time.cutover={}", now_ms() + DAY_MS));
    let mut bill_periods = |periods: std::ops::Range<i64>| {
        for period in periods.clone() {
            let time = |event| Time(bill.day(30 * period + 2).0 + event * (28 * DAY_MS / EVENTS));
            bill.send("tokens", (0..EVENTS).map(time), 1);
            bill.send("tokens", [bill.day(30 * period + 31)], 0);
            bill.wait_for_dues(&mut running, &vec![EVENTS; period as usize + 1]);
        }
    };
    let measure = || {
        let output = bill.expect(
            &format!("verify --since {}", Time(now_ms())),
            0,
            ": 1 equal, 0 different",
        );
        word_after(&output, "Recomputing ").parse::<u64>().unwrap()
    };
    bill_periods(0..1);
    let first = measure();
    bill_periods(1..11);
    bill.save("");
    bill_periods(11..12);
    let twelfth = measure();
    assert!(twelfth <= first, "{first} offsets, and then {twelfth}");
    stop(running);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_quiet_task_hides_no_difference() {
    let bill = Bill::subscribed(broker(), 10, 60);
    bill.cancel(10);
    let mut running = bill.start("--horizon-hours 35");
    bill.wait_for_dues(&mut running, &[20]);
    // This release rejects the event, so its watermark does not pass the time of the replay's correction.
    bill.send("tokens", [bill.day(1)], 9);
    bill.wait_for_present(&mut running);
    let due_ms = now_ms() + CORRECTION_DELAY_MS + bill.config().max_input_delay_ms;
    wait_until("the correction's time", LIMIT, || Ok(now_ms() > due_ms)).unwrap();
    bill.expect("verify", 1, "correction-1: not issued");
    bill.expect("--horizon-hours 35 verify", 0, "1 equal, 0 different");
    stop(running);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_upgrade_excuses_only_periods_with_a_change() {
    for (day, code, verdict) in [
        (0, 1, "quantity of tokens: issued 9, recomputed 0"),
        (5, 0, "1 equal, 0 different"),
    ] {
        let (bill, mut free) = (Bill::subscribed(broker(), 10, 60), plan(60));
        free["charges"][0]["price"]["per_unit"] = 0.into();
        let schedule = Schedule::new(&bill.start.to_string()[..10], "UTC", 30, Unit::Day).unwrap();
        bill.command(
            json!({"action": "subscribe", "at": bill.day(day), "schedule": schedule, "plan": free,
            "keep_period": true}),
        );
        bill.send("tokens", [bill.day(8)], 9);
        bill.cancel(10);
        bill.serve("--unguarded", &[20]);
        bill.serve("", &[20]);
        // This replay rejects the event, which changes a quantity and no amount.
        bill.expect("--horizon-hours 35 verify", code, verdict);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn an_open_transaction_is_no_difference() {
    const INCOMPLETE: &str = "the replay is incomplete";
    let bill = Bill::subscribed(broker(), 10, 60);
    let expect_while_open = |command: &str, code: i32, text: &str| {
        let open = Transaction::begin(bill.kafka.bootstrap(), &unique("open")).unwrap();
        open.send(&bill.topic("usage"), [NewRecord::keyless("")]).unwrap();
        bill.expect(command, code, text);
        open.abort().unwrap();
    };
    bill.cancel(10);
    let mut running = bill.start("");
    bill.wait_for_dues(&mut running, &[20]);
    // A timer issues the correction, and no record follows it.
    bill.send("tokens", [bill.day(1)], 9);
    bill.wait_for_dues(&mut running, &[20, 9]);
    stop(running);
    expect_while_open("verify", 2, INCOMPLETE);
    bill.expect("verify", 0, "1 equal, 0 different");
    // Now a record has passed that timer.
    bill.serve("", &[20, 9]);
    expect_while_open("verify", 0, "1 equal, 0 different");
    bill.wait_for_empty_group();
    bill.expect("streams reset --apply", 0, "Done");
    expect_while_open(&bill.reconcile_without_invoices(), 2, INCOMPLETE);
}
