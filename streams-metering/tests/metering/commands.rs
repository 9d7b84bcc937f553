//! Command ids, commands that undo others, and the limits on backdating.

use serde_json::{Value, json};
use streams_core::test_driver::broker_of;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

fn rerate(price: &str, apply: bool) -> Value {
    command(
        "rerate",
        json!({"id": "fix-1", "period": time("04-05"), "plan": per_unit(price), "apply": apply}),
    )
}

#[test]
fn a_preview_leaves_its_id_free() {
    let commands = [false, false, true, true, false].map(|apply| ("05-03", rerate("2", apply)));
    let steps = [&[april(json!({})), used("04-05", 10)], &commands[..]].concat();
    let totals = check(sum(), &steps, "05-04", "20").totals();
    assert_eq!(
        Vec::from_iter(totals.iter().map(|it| &it[6..11])),
        ["final", "previ", "corre"]
    );
}

#[test]
fn an_id_with_other_content_is_rejected() {
    let commands = ["2", "2.0", "3"].map(|price| ("05-03", rerate(price, true)));
    let mut service = live(
        &[&[april(json!({})), used("04-05", 10)], &commands[..]].concat(),
        "05-04",
    );
    assert_eq!(
        (service.due(), service.rejects()),
        (number("20"), vec![RejectReason::Refused])
    );
}

#[test]
fn an_id_of_an_earlier_release_ignores_any_content() {
    const CHANGELOG: &str = "billing-metering-ledger-changelog";
    let mut service = Service::partitioned(Metering::new().meter(sum()), ProcessingOrder::EventTime, 1);
    service.command("04-01", &with(april(json!({"fee": 30})).1, json!({"id": "start"})));
    let rows = broker_of(&service.driver).read_committed(CHANGELOG).into_iter();
    let key = rows
        .filter_map(|(_, row)| row.key)
        .find(|key| key.starts_with(b"acme\0d"));
    service
        .driver
        .pipe(CHANGELOG, key.as_deref(), Some(&[1]), 0, Headers::empty())
        .unwrap();
    service.driver.restart().unwrap();
    service.command("04-02", &with(cancel("04-16"), json!({"id": "start"})));
    service.pass("05-02");
    assert_eq!((service.due(), service.rejects()), (number("30"), vec![]));
}

#[test]
fn undoing_a_change_restores_a_re_rating() {
    let cheaper = with(subscribe("04-20", per_unit("0.5")), json!({"keep_period": true}));
    for (at, change) in [
        ("04-20", cancel("04-20")),
        ("04-20", cheaper),
        ("04-01", cancel("04-01")),
    ] {
        let steps = [
            april(json!({})),
            used("04-05", 10),
            ("04-10", rerate("2", true)),
            ("04-11", change),
            ("04-12", subscribe(at, per_unit("1"))),
            used("04-25", 10),
        ];
        check(sum(), &steps, "05-02", "40");
    }
}

#[test]
fn a_cancellation_reports_a_withdrawn_subscription() {
    let start = |at| subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": 30})));
    for again in ["03-01", "02-01"] {
        let steps = [
            ("01-01", start("01-01")),
            ("01-20", cancel("02-01")),
            ("01-25", start(again)),
            ("04-05", with(cancel("02-01"), json!({"id": "again"}))),
        ];
        let rejects = live(&steps, "04-06").read::<Reject>("rejects");
        let [
            Reject {
                reason: RejectReason::Adjusted,
                message,
                ..
            },
        ] = &rejects[..]
        else {
            panic!("{rejects:?}")
        };
        assert!(message.contains(&format!("started at {}", time(again))), "{message}");
    }
}

fn limited() -> Metering {
    Metering::new().meter(sum()).max_backdating(40 * DAY, time("03-01"))
}

#[test]
fn mistyped_year_is_rejected() {
    let start = |at| subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": 30})));
    for order in [ProcessingOrder::LogTime, ProcessingOrder::EventTime] {
        let steps = [
            ("04-01", start("2016-04-01T00:00:00Z")),
            ("04-02", start("03-01")),
            ("05-20", start("03-01")),
        ];
        let mut service = run(order, limited(), &steps, "05-21");
        assert_eq!(
            (service.due(), service.rejects()),
            (number("60"), vec![RejectReason::Refused])
        );

        let mut earlier = run(order, limited(), &[("02-28", start("01-01"))], "03-02");
        assert_eq!((earlier.due(), earlier.rejects()), (number("60"), vec![]));
    }
}

#[test]
fn backdating_limits_do_not_reject_old_history() {
    let mut hourly = subscribe("2024-01-01T00:00:00Z", per_unit("1"));
    hourly["schedule"]["unit"] = "hour".into();
    for order in [ProcessingOrder::LogTime, ProcessingOrder::EventTime] {
        let config = StreamsConfig::new("billing", "localhost:9092").processing_order(order);
        let (config, metering) = match order {
            ProcessingOrder::LogTime => (
                config.property("log.time.cutover", "2027-01-01T00:00:00Z").unwrap(),
                limited(),
            ),
            _ => (
                config,
                Metering::new().meter(sum()).max_backdating(2_000 * DAY, Time(0)),
            ),
        };
        let mut service = Service::configured(topology(metering), &config, 1, |_| {});
        service.command("12-31", &hourly);
        for at in ["2024-01-01T00:10:00Z", "2024-01-01T03:10:00Z"] {
            service.write(
                "usage",
                time("12-31"),
                units(at, at, 1).to_string().as_bytes(),
                Headers::empty(),
            );
        }
        assert_eq!((service.due(), service.rejects()), (number("1"), vec![]), "{order:?}");
    }
}

#[test]
fn commands_make_no_usage_too_old_in_arrival_order() {
    let mut service = Service::in_order(Metering::new().meter(sum()), ProcessingOrder::Arrival);
    service.command("03-01", &subscribe("03-01", per_unit("1")));
    service.command("06-01", &cancel("06-01"));
    service.pass("12-01");
    service.driver.restart().unwrap();
    for at in ["03-02", "04-20"] {
        service.send(&units(at, at, 1));
    }
    assert_eq!((service.due(), service.rejects()), (number("2"), vec![]));
}

#[test]
fn a_meter_rejects_negative_values_from_an_instant() {
    let (earlier, metering) = (
        used("04-05", -3),
        Metering::new()
            .meter(sum().rejecting_negative_from(time("04-10")))
            .new_rules_from(time("12-01")),
    );
    let void = ("04-21", correction("1", time("04-21"), &earlier.1, None));
    let steps = [
        april(json!({})),
        earlier,
        used("04-06", -1),
        used("04-10", -5),
        used("04-20", 9),
        void,
    ];
    let mut service = run(ProcessingOrder::LogTime, metering, &steps, "05-02");
    assert_eq!(
        (service.due(), service.rejects()),
        (number("8"), vec![RejectReason::Invalid])
    );
}

/// Sends the `late` commands on 20 September, when June has expired. Returns what `rejects` has for the last one.
fn reported_in_september(before: &[Step<'_>], late: &[Value]) -> Vec<RejectReason> {
    let mut service = live_with_backdating(&[&[april(json!({"fee": 30}))], before].concat(), "09-20");
    let reasons = late.iter().map(|command| {
        service.command("09-20", command);
        service.pass("09-20T00:01");
        service.rejects()
    });
    Vec::from_iter(reasons).pop().unwrap()
}

#[test]
fn a_change_only_to_expired_periods_is_reported() {
    let revoke = command("revoke", json!({"id": "04-01", "at": time("04-01")}));
    let gift = |amount, more| ("04-01", grant("04-01", amount, more));
    for (before, late) in [
        (("05-20", cancel("06-01")), cancel("04-16")),
        (("05-20", change("06-01", json!({}))), change("04-16", json!({}))),
        (gift(10, json!({})), revoke.clone()),
        (gift(900, json!({"expires": time("05-10")})), revoke),
    ] {
        let reasons = reported_in_september(&[before], std::slice::from_ref(&late));
        assert_eq!(reasons, [RejectReason::Adjusted], "{late}");
    }
}

#[test]
fn a_repeated_command_for_expired_periods_is_not_reported() {
    let revoke = command("revoke", json!({"id": "04-01", "at": time("05-20")}));
    let gift = ("04-01", grant("04-01", 900, json!({"expires": time("05-10")})));
    for (before, late) in [
        (vec![], vec![april(json!({"fee": 30})).1]),
        (vec![("05-20", cancel("06-01"))], vec![cancel("06-01")]),
        (vec![], vec![with(cancel("04-16"), json!({"id": "bye"})); 2]),
        (vec![gift], vec![revoke]),
    ] {
        assert_eq!(reported_in_september(&before, &late), [], "{late:?}");
    }
}
