//! Commands that replace or withdraw what is scheduled, and the notices for those that do not.

use serde_json::{Value, json};
use streams_metering::inspect::command_records;
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

fn fee(at: &str, fee: i64) -> Value {
    change(at, json!({"fee": fee}))
}

fn replacing(command: Value) -> Value {
    with(command, json!({"replace_scheduled": true}))
}

fn withdraw(at: Option<&str>) -> Value {
    command("withdraw", json!({"id": "stay", "at": at.map(time)}))
}

/// Returns a subscription for 30 from April that is cancelled for 1 May, followed by further steps.
fn cancelled<'a>(more: &[Step<'a>]) -> Vec<Step<'a>> {
    [&[april(json!({"fee": 30})), ("04-05", cancel("05-01"))], more].concat()
}

/// Checks what is due through July, and that only the last command has a notice, in its outcome and in the rejects.
#[track_caller]
fn check_notice(steps: &[Step<'_>], text: &str, due: &str) {
    let mut steps = steps.to_vec();
    steps.last_mut().unwrap().1["id"] = "last".into();
    let mut service = live(&steps, "08-02");
    let rejects = service.read::<Reject>("rejects");
    let [reject] = &rejects[..] else { panic!("{rejects:?}") };
    assert!(
        reject.reason == RejectReason::Adjusted && reject.message.contains(text),
        "{reject:?}"
    );
    let records = service.inspect("acme", |account| command_records(account, "last").unwrap());
    assert_eq!(records[0].message.as_ref(), Some(&reject.message));
    assert_eq!(service.due(), number(due));
}

#[test]
fn an_upgrade_replaces_what_is_scheduled() {
    for scheduled in [fee("05-01", 30), fee("06-01", 10), cancel("04-25")] {
        let steps = cancelled(&[("04-06", scheduled), ("04-16", replacing(fee("04-16", 90)))]);
        check(sum(), &steps, "08-02", "330");
    }
}

#[test]
fn a_backdated_plan_replaces_the_sign_up() {
    let steps = [
        ("04-01T12:05", fee("04-01T12:05", 90)),
        ("05-03", replacing(fee("04-01", 30))),
    ];
    check(sum(), &steps, "06-02", "60");
}

#[test]
fn a_cancellation_is_undone() {
    for undo in [
        withdraw(None),
        withdraw(Some("05-01")),
        replacing(fee("04-16", 30)),
        replacing(april(json!({"fee": 30})).1),
    ] {
        check(sum(), &cancelled(&[("04-16", undo)]), "08-02", "120");
    }
    check(
        sum(),
        &cancelled(&[used("05-02", 7), ("05-03", withdraw(Some("05-01")))]),
        "08-02",
        "127",
    );
}

#[test]
fn a_cancellation_is_moved() {
    for (at, due) in [("07-01", "90"), ("05-01", "30"), ("04-21", "20")] {
        check(sum(), &cancelled(&[("04-16", replacing(cancel(at)))]), "08-02", due);
    }
}

#[test]
fn earlier_entries_stay() {
    let (resume, leave) = (("04-06", fee("06-01", 10)), ("04-07", replacing(cancel("07-01"))));
    check(sum(), &cancelled(&[resume.clone(), leave.clone()]), "08-02", "40");
    check(
        sum(),
        &cancelled(&[resume, leave, ("04-08", withdraw(Some("07-01")))]),
        "08-02",
        "50",
    );
}

#[test]
fn a_postponed_start_names_the_earlier_entry() {
    let start = |at| ("04-16", replacing(fee(at, 30)));
    check_notice(&[start("05-01"), start("06-01")], "at 2026-05-01", "90");
    check_notice(&cancelled(&[start("06-01")]), "cancellation at 2026-05-01", "90");
    // The remedy that the notice names.
    let again = ("04-16", with(start("06-01").1, json!({"id": "again"})));
    let steps = [
        start("05-01"),
        start("06-01"),
        ("04-16", withdraw(Some("05-01"))),
        again,
    ];
    let mut service = live(&steps, "08-02");
    assert_eq!((service.due(), service.rejects().len()), (number("60"), 1));
}

#[test]
fn a_retry_withdraws_nothing_new() {
    for undo in [withdraw(None), with(replacing(fee("04-16", 30)), json!({"id": "stay"}))] {
        let steps = cancelled(&[("04-16", undo.clone()), ("04-17", cancel("06-01")), ("04-18", undo)]);
        check(sum(), &steps, "08-02", "60");
    }
}

#[test]
fn a_retry_without_an_id_undoes_no_cancellation() {
    for undo in [
        command("withdraw", json!({"at": time("05-01")})),
        replacing(fee("04-16", 30)),
        replacing(cancel("08-01")),
    ] {
        let mut steps = cancelled(&[("04-16", undo.clone()), ("04-16", undo.clone())]);
        check(sum(), &steps, "08-02", "120");
        steps.extend([("04-17", cancel("06-01")), ("04-18", undo.clone())]);
        let mut service = live(&steps, "08-02");
        assert_eq!(
            (service.rejects(), service.due()),
            (vec![RejectReason::Refused], number("60"))
        );
        steps.push(("04-19", with(undo, json!({"id": "again"}))));
        assert_eq!(live(&steps, "08-02").due(), number("120"));
    }
}

#[test]
fn only_the_named_subscription_is_withdrawn() {
    let add_on = |command| with(command, json!({"subscription": "support"}));
    let steps = cancelled(&[("04-06", add_on(fee("06-01", 10))), ("04-07", add_on(withdraw(None)))]);
    check(sum(), &steps, "08-02", "30");
}

#[test]
fn a_withdrawal_restores_a_re_rating() {
    let rerate = command(
        "rerate",
        json!({"period": time("04-05"), "plan": per_unit("2"), "apply": true}),
    );
    let steps = [
        april(json!({})),
        ("04-10", rerate),
        ("04-11", cancel("04-20")),
        ("04-12", withdraw(None)),
        used("04-25", 10),
    ];
    check(sum(), &steps, "05-02", "20");
}

#[test]
fn an_impossible_withdrawal_is_rejected() {
    let late = ("09-20", withdraw(Some("05-01")));
    let changed = |at| vec![april(json!({"fee": 30})), ("04-05", fee(at, 0)), late.clone()];
    for (steps, due) in [
        (vec![late.clone()], "0"),
        (changed("05-01"), "30"),
        (changed("07-01"), "90"),
        (cancelled(std::slice::from_ref(&late)), "30"),
    ] {
        let mut service = live_with_backdating(&steps, "10-02");
        assert_eq!(
            (service.rejects(), service.due()),
            (vec![RejectReason::Refused], number(due))
        );
    }
}

#[test]
fn the_entry_that_ends_a_plan_is_named() {
    let upgrade = ("04-16", fee("04-16", 90));
    let undone = cancelled(&[("04-06", fee("05-01", 30)), upgrade.clone()]);
    check_notice(&undone, "\"pro\" (version 1) at 2026-05-01", "150");
    check_notice(&cancelled(&[upgrade]), "cancellation at 2026-05-01", "60");
    let corrected = [("04-01T12:00", fee("04-01T12:00", 90)), ("04-02", fee("04-01", 30))];
    check_notice(&corrected, "at 2026-04-01T12:00", "359");
}

#[test]
fn subscribing_to_the_running_plan_withdraws_its_end() {
    for at in ["04-01", "04-16"] {
        check_notice(
            &cancelled(&[("04-16", fee(at, 30))]),
            "withdrawn the cancellation at 2026-05-01",
            "120",
        );
    }
    // A possible retry, a cancellation that has taken effect, and a pause.
    check(
        sum(),
        &cancelled(&[("04-16", april(json!({"fee": 30})).1)]),
        "08-02",
        "30",
    );
    check_notice(
        &cancelled(&[("05-03", fee("04-16", 30))]),
        "until the cancellation",
        "30",
    );
    let paused = cancelled(&[("04-06", fee("07-01", 30)), ("04-16", fee("04-16", 30))]);
    check_notice(&paused, "until the cancellation", "60");
}

#[test]
fn a_defeated_command_is_reported() {
    check_notice(
        &cancelled(&[("04-16", cancel("07-01"))]),
        "cancellation at 2026-05-01",
        "30",
    );
    check_notice(
        &cancelled(&[("05-03", replacing(cancel("07-01")))]),
        "send `withdraw`",
        "30",
    );
    check_notice(&cancelled(&[("05-03", withdraw(None))]), "nothing is scheduled", "30");
}

#[test]
fn a_grant_that_cannot_pay_is_reported() {
    let main = (
        "04-01",
        with(
            change("04-01", json!({"fee": 30, "charges": []})),
            json!({"subscription": "main"}),
        ),
    );
    for (terms, cause) in [
        (json!({"recurring": true}), "the unnamed subscription"),
        (json!({"recurring": true, "subscription": "mine"}), "\"mine\""),
        (json!({"currency": "EUR"}), "no plan is in \"EUR\""),
        (json!({"scope": "usage"}), "only usage"),
        (json!({"expires": time("04-01")}), "no subscription"),
    ] {
        let credit = ("04-01", grant("03-20", 10, terms));
        check_notice(&[main.clone(), credit.clone()], cause, "120");
        check_notice(&[credit, main.clone()], cause, "120");
    }
    let mut steps = cancelled(&[("04-05", grant("06-01", 10, json!({})))]);
    check_notice(&steps, "no subscription", "30");
    steps.swap(1, 2);
    check_notice(&steps, "no subscription", "30");
    let right = grant(
        "04-01",
        10,
        json!({"recurring": true, "subscription": "main", "currency": "usd"}),
    );
    check(sum(), &[("04-01", right), main], "05-02", "20");
}
