//! The flat fee of a first tier, and schedules that change only their zone or anchor.

use serde_json::{Value, json};
use streams_metering::*;

use crate::cases::*;
use crate::changed_prices::*;

fn bundle(kind: &str, units: i64, flat: i64) -> Value {
    json!({kind: [{"up_to": units, "unit": 0, "flat": flat}, {"unit": 1}]})
}

#[test]
fn a_changed_bundle_is_shared_by_time() {
    for kind in ["graduated", "volume"] {
        let (small, large) = (bundle(kind, 1_000, 99), bundle(kind, 50_000, 999));
        for (old, new, units, due) in [
            (&small, &large, 900, "969"),
            (&large, &small, 500, "129"),
            (&unit(1), &large, 50_000, "965.70"),
            (&large, &unit(1), 0, "33.30"),
        ] {
            let steps = [
                monthly("04-01", old.clone()),
                monthly("04-02", new.clone()),
                used("04-20", units),
            ];
            check(sum(), &steps, "05-02", due);
        }
    }
    let steps = [
        monthly("04-01", bundle("graduated", 1_000, 99)),
        monthly("04-02", bundle("graduated", 50_000, 999)),
        used("04-20", 50_000),
    ];
    let lines = check(sum(), &steps, "05-02", "969").statements().remove(0).lines;
    let fees = lines
        .iter()
        .flat_map(|line| &line.items)
        .filter(|item| item.unit_price > 1.into());
    let shares = Vec::from_iter(fees.map(|item| format!("{} of {}", item.quantity, item.unit_price)));
    assert_eq!(shares, ["0.966666666667 of 999", "0.033333333333 of 99"]);
}

#[test]
fn a_trial_pays_for_no_bundle() {
    for adjustments in [json!({"cap": 0}), json!({"discount_percent": 100})] {
        let mut steps = halves(entry(100), 1, entry(100), 1);
        adjust(&mut steps[0], adjustments);
        check(sum(), &steps, "05-02", "50");
    }
}

#[test]
fn two_unused_seconds_cost_no_flat_fee() {
    const LATE: &str = "2026-05-01T00:00:02Z";
    let upgrade = crate::harness::with(monthly(LATE, entry(99)).1, json!({"keep_period": false}));
    for meter in [sum(), peak(), seats()] {
        for (command, until) in [(cancel(LATE), "06-02"), (upgrade.clone(), "05-02")] {
            let steps = [monthly("04-01", entry(99)), used("04-05", 1), (LATE, command)];
            check(meter.clone(), &steps, until, "99");
        }
    }
}

#[test]
fn a_shortened_period_with_usage_costs_the_whole_fee() {
    for meter in [sum(), peak()] {
        let mut steps = vec![monthly("04-01", entry(99)), ("04-02", cancel("04-11"))];
        check(meter.clone(), &steps, "05-02", "33");
        steps.push(used("04-05", 1));
        check(meter, &steps, "05-02", "99");
    }
}

/// Returns the same price from 16 April, with one field of the schedule changed.
fn moved(price: Value, [field, value]: [&str; 2]) -> Step<'static> {
    let mut step = monthly("04-16", price);
    step.1["schedule"][field] = value.into();
    step
}

const WEST: [&str; 2] = ["zone", "America/Los_Angeles"];

#[test]
fn another_zone_or_anchor_restarts_no_count() {
    for change in [
        WEST,
        ["zone", "Europe/Berlin"],
        ["anchor", "2026-01-10"],
        ["anchor", "2026-01-18"],
    ] {
        for (meter, due) in [(sum(), "150"), (Meter::distinct("units", "units"), "0"), (peak(), "20")] {
            let steps = [
                monthly("04-01", included(100, 1)),
                used("04-05", 120),
                moved(included(100, 1), change),
                used("04-20", 100),
                used("04-30T23:00", 30),
            ];
            check(meter, &steps, "05-01T02:00", due);
        }
        let steps = [
            monthly("04-01", included(5, 10)),
            used("04-01", 10),
            moved(included(5, 10), change),
            used("04-16", -10),
        ];
        check(seats(), &steps, "05-01T02:00", "0");
    }
}

#[test]
fn the_hours_after_a_move_cost_no_whole_month() {
    for meter in [sum(), peak()] {
        let steps = [
            monthly("04-01", entry(99)),
            used("04-05", 1),
            moved(entry(99), WEST),
            used("05-01T03:00", 1),
            used("05-20", 1),
        ];
        // Seven of April's 720 hours in Los Angeles lie in May.
        check(meter, &steps, "06-02", "198.96");
    }
}
