//! Examples of the guide that no other test computes.

use serde_json::{Value, json};
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

#[test]
fn included_units_continue_only_in_a_kept_period() {
    let first = priced(included(100, 1), json!({}));
    for (keeps, due) in [(true, "60"), (false, "0")] {
        let second = change("04-16", with(first.clone(), json!({"version": 2})));
        let second = ("04-16", with(second, json!({"keep_period": keeps})));
        let steps = [april(first.clone()), used("04-05", 80), second, used("04-20", 80)];
        check(sum(), &steps, "05-02", due);
    }
}

#[test]
fn a_change_of_currency_ends_the_period() {
    let euros = ("04-16", change("04-16", json!({"fee": 60, "currency": "EUR"})));
    let mut service = live(&[april(json!({"fee": 30})), euros], "05-02");
    assert_eq!(service.totals(), ["04-01/final 15.00", "04-16/final 30.00"]);
}

#[test]
fn a_percentage_is_bounded_for_each_event() {
    let price = priced(json!({"percentage": {"percent": 2, "min": 1, "max": 5}}), json!({}));
    let steps = [april(price), used("04-05", 10), used("04-06", 100), used("04-07", 1000)];
    check(sum(), &steps, "05-02", "8");
}

#[test]
fn a_plan_rounds_in_its_own_mode() {
    for (mode, due) in [
        ("half_away", "0.13"),
        ("ceil", "0.13"),
        ("half_even", "0.12"),
        ("floor", "0.12"),
    ] {
        let price = priced(json!({"per_unit": "0.125"}), json!({}));
        let plan = with(price, json!({"rounding": {"mode": mode, "places": 2}}));
        check(sum(), &[april(plan), used("04-05", 1)], "05-02", due);
    }
}

#[test]
fn negative_usage_gives_a_bill_below_zero() {
    let steps = [april(json!({})), used("04-05", 10), used("04-06", -30)];
    check(sum(), &steps, "05-02", "-20");
}

#[test]
fn a_maximum_costs_the_same_in_a_short_period() {
    let steps = [april(json!({})), used("04-05", 8), ("04-10", cancel("04-16"))];
    check(Meter::max("units", "units"), &steps, "05-02", "8");
}

#[test]
fn a_seat_is_prorated_by_each_schedule() {
    let yearly = json!({"schedule": {"anchor": "2026-01-01", "zone": "UTC", "unit": "year"}});
    let second = with(change("04-16", priced(json!({"per_unit": 730}), json!({}))), yearly);
    let first = april(priced(json!({"per_unit": 100}), json!({})));
    let steps = [first, used("04-01", 1), ("04-16", second)];
    check(Meter::level("units", "units"), &steps, "05-02", "80");
}

#[test]
fn grants_for_usage_and_older_grants_pay_first() {
    for (first, second) in [
        (
            grant("03-31", 10, json!({"scope": "usage"})),
            grant("03-01", 10, json!({})),
        ),
        (grant("03-01", 10, json!({"id": "z"})), grant("04-01", 10, json!({}))),
    ] {
        let ids = [&first, &second].map(|it| it["id"].as_str().unwrap().to_owned());
        let steps = [("03-01", second), ("03-01", first), april(json!({})), used("04-05", 15)];
        let drawn = live(&steps, "04-06").account().periods.remove(0).drawn.grants;
        assert_eq!(drawn, Vec::from_iter(ids.into_iter().zip([number("10"), number("5")])));
    }
}

#[test]
fn an_alert_has_the_fields_that_the_guide_shows() {
    let quota = json!({"thresholds": [{"name": "quota", "meter": "units", "at": {"levels": [1_000_000]}}]});
    let mut service = live(&[april(quota), used("04-05", 1_000_250)], "04-06");
    let shown = json!({
        "id": "acme/2026-04-01T00:00:00.000Z/quota/1000000", "customer": "acme", "start": "2026-04-01T00:00:00.000Z",
        "threshold": "quota", "level": "1000000", "value": "1000250",
    });
    let alerts: Vec<Value> = Vec::from_iter(service.read::<Alert>("alerts").iter().map(|it| json!(it)));
    assert_eq!(alerts, [shown]);
}

#[test]
fn commands_that_cannot_be_moved_are_rejected() {
    let rerate = command(
        "rerate",
        json!({"period": time("06-05"), "plan": per_unit("2"), "apply": true}),
    );
    for late in [
        cancel("04-16"),
        grant("04-16", 5, json!({"expires": time("06-01")})),
        rerate,
    ] {
        let steps = [
            april(json!({})),
            ("05-01", change("05-01", json!({"fee": 5}))),
            ("09-20", late),
        ];
        assert_eq!(
            live(&steps, "09-21").rejects(),
            [RejectReason::Refused],
            "{:?}",
            steps[2]
        );
    }
}

#[test]
fn a_grant_can_have_the_id_of_another_command() {
    let subscription = with(april(json!({"fee": 30})).1, json!({"id": "one"}));
    let steps = [
        ("03-31", subscription),
        ("03-31", grant("04-01", 10, json!({"id": "one"}))),
    ];
    check(sum(), &steps, "05-02", "20");
}

#[test]
fn a_number_or_boolean_in_when_selects_its_line() {
    for (when, model) in [
        (json!(4), json!(4)),
        (json!(4.50), json!("4.5")),
        (json!(true), json!(true)),
    ] {
        let plan = priced(json!({"per_unit": 2}), json!({"when": {"model": when}}));
        let usage = event("a", "04-05", json!({"model": model, "units": 7}));
        check(sum(), &[april(plan), ("04-05", usage)], "05-02", "14");
    }
}

#[test]
fn the_residue_of_a_float_is_billed() {
    for residue in [0.1 + 0.2 - 0.3, f64::MIN_POSITIVE] {
        let usage = event("a", "04-06", json!({"units": residue}));
        check(
            sum(),
            &[april(json!({})), used("04-05", 7), ("04-06", usage)],
            "05-02",
            "7",
        );
    }
}
