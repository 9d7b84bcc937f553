//! Peaks, packages and schedules that change within a period. Unless a test says otherwise, that is on 16 April.

use serde_json::{Value, json};
use streams_dsl::ProcessingOrder;
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

const NEXT_YEAR: &str = "2027-01-02T00:00:00Z";

pub(crate) fn peak() -> Meter {
    Meter::max("units", "units").group_by(["model"])
}

pub(crate) fn seats() -> Meter {
    Meter::level("units", "units").group_by(["model"])
}

fn users() -> Meter {
    Meter::distinct("units", "units")
}

pub(crate) fn unit(price: i64) -> Value {
    json!({"per_unit": price})
}

fn package(size: i64, price: i64) -> Value {
    json!({"package": {"size": size, "price": price}})
}

pub(crate) fn entry(flat: i64) -> Value {
    json!({"graduated": [{"up_to": 100, "unit": 0, "flat": flat}, {"unit": 1}]})
}

pub(crate) fn monthly(at: &str, price: Value) -> Step<'_> {
    (at, change(at, with(priced(price, json!({})), json!({"name": at}))))
}

pub(crate) fn yearly(at: &str, price: Value) -> Step<'_> {
    let mut step = monthly(at, price);
    step.1["schedule"]["unit"] = "year".into();
    step
}

pub(crate) fn by_model<'a>(at: &'a str, model: &str, units: i64) -> Step<'a> {
    (
        at,
        event(
            &format!("{at}{model}{units}"),
            at,
            json!({"model": model, "units": units}),
        ),
    )
}

fn ten_users(at: &str) -> Vec<Step<'_>> {
    Vec::from_iter((1..=10).map(|user| by_model(at, "a", user)))
}

pub(crate) fn halves(old: Value, before: i64, new: Value, after: i64) -> [Step<'static>; 4] {
    [
        monthly("04-01", old),
        used("04-05", before),
        monthly("04-16", new),
        used("04-20", after),
    ]
}

pub(crate) fn adjust(step: &mut Step<'_>, adjustments: Value) {
    step.1["plan"]["charges"][0]["adjust"] = adjustments;
}

fn quantities(service: &Service) -> Vec<String> {
    Vec::from_iter(
        service.statements()[0]
            .lines
            .iter()
            .map(|line| line.quantity.to_string()),
    )
}

#[test]
fn an_ended_price_sees_no_later_usage() {
    for meter in [Meter::max, Meter::mean, Meter::latest] {
        let upgrade = |before| halves(included(10, 5), before, included(1_000, 5), 1_000);
        let service = check(meter("units", "units"), &upgrade(10), "05-02", "0");
        assert_eq!(quantities(&service)[0], "10");
        check(meter("units", "units"), &upgrade(20), "05-02", "25");
    }
    check(users(), &halves(included(1, 5), 1, included(2, 5), 2), "05-02", "0");
    check(peak(), &halves(unit(1), 2, unit(3), 8), "05-02", "13");
}

#[test]
fn an_earlier_peak_is_no_overage_after_a_downgrade() {
    for (old, before, new, after, due) in [
        (included(1_000, 5), 1_000, included(10, 5), 10, "0"),
        (included(1_000, 5), 1_000, included(10, 5), 20, "25"),
        (included(1_000, 5), 5_000, included(10, 1), 10, "10000"),
        (unit(1), 1_000, included(10, 5), 10, "500"),
        (unit(0), 1_000, unit(5), 10, "25"),
        (package(1_000, 100), 1_000, package(10, 6), 10, "53"),
    ] {
        check(peak(), &halves(old, before, new, after), "05-02", due);
    }
}

#[test]
fn a_charged_peak_continues_after_other_changes() {
    check(peak(), &halves(unit(1), 8, unit(3), 2), "05-02", "16");
    check(peak(), &halves(included(10, 5), 50, included(20, 5), 5), "05-02", "175");
}

#[test]
fn only_a_real_change_ends_a_price() {
    let far_tier = json!({"graduated": [{"up_to": 100, "unit": 1}, {"unit": 2}]});
    check(peak(), &halves(unit(1), 2, far_tier, 8), "05-02", "8");
    for (adjustments, due) in [(json!({"cap": 90}), "8"), (json!({"discount_percent": 100}), "1")] {
        let mut steps = halves(unit(1), 2, unit(1), 8);
        adjust(&mut steps[2], adjustments);
        check(peak(), &steps, "05-02", due);
    }
}

#[test]
fn a_cap_that_is_reached_ends_a_price() {
    for (old, before, new, after, due) in [
        (None, 10, Some(100), 1_000, "100"),
        (None, 10, Some(0), 1_000, "0"),
        (Some(3_000), 10, Some(100), 1_000, "100"),
        (Some(100), 10, None, 1_000, "2475"),
        (Some(100), 1_000, None, 10, "100"),
        (Some(0), 1_000, Some(3_000), 10, "0"),
    ] {
        let mut steps = halves(included(10, 5), before, included(10, 5), after);
        adjust(&mut steps[0], json!({"cap": old}));
        adjust(&mut steps[2], json!({"cap": new}));
        check(peak(), &steps, "05-02", due);
    }
}

#[test]
fn a_later_level_raises_no_ended_price() {
    let step = |up_to: i64| json!({"graduated": [{"up_to": up_to, "unit": 0}, {"unit": 0, "flat": 100}]});
    let mut steps = halves(step(10), 5, step(20), 1_000);
    // Each plan alone charges 100.
    check(seats(), &steps, "05-02", "100");
    adjust(&mut steps[0], json!({"discount_percent": 10}));
    check(seats(), &steps, "05-02", "50");
    for adjustments in [json!({"cap": 0}), json!({"discount_percent": 100})] {
        let mut steps = halves(step(10), 5, step(10), 1_000);
        adjust(&mut steps[2], adjustments);
        check(seats(), &steps, "05-02", "0");
    }
    // Only the third plan's seats reach the tier in which the first two differ.
    let far_tier = json!({"graduated": [{"up_to": 5, "unit": 0}, {"up_to": 100, "unit": 10}, {"unit": 8}]});
    let steps = [
        monthly("04-01", included(5, 10)),
        used("04-01", 10),
        monthly("04-11", far_tier),
        used("04-11", -10),
        monthly("04-21", unit(0)),
        used("04-21", 1_000),
    ];
    check(seats(), &steps, "05-02", "0");
}

#[test]
fn a_later_line_gets_the_discount_on_its_flat_fee() {
    let mut steps = [
        monthly("04-01", entry(20)),
        by_model("04-05", "b", 1),
        monthly("04-16", entry(20)),
        by_model("04-20", "a", 1),
    ];
    adjust(&mut steps[2], json!({"discount_percent": 50}));
    // "b" pays 10 + 5, and "a" 10.
    check(sum(), &steps, "05-02", "25");
}

#[test]
fn a_right_bill_keeps_its_released_quantities() {
    let service = check(peak(), &halves(entry(30), 2, entry(60), 8), "05-02", "45");
    assert_eq!(quantities(&service), ["8", "8"]);
}

#[test]
fn a_later_line_pays_no_ended_flat_fee() {
    for meter in [peak(), seats()] {
        for first_use in ["04-05", "04-19"] {
            let mut steps = [
                monthly("04-01", entry(30)),
                monthly("04-16", entry(60)),
                by_model(first_use, "b", 1),
                by_model("04-20", "a", 1),
            ];
            steps.sort_by_key(|(written, _)| *written);
            check(meter.clone(), &steps, "05-02", "75");
        }
    }
}

#[test]
fn the_line_used_first_pays_an_unused_price() {
    for meter in [peak(), seats()] {
        let mut steps = [
            monthly("04-01", entry(30)),
            monthly("04-11", entry(60)),
            by_model("04-15", "b", 1),
            monthly("04-21", entry(90)),
            by_model("04-25", "a", 1),
        ];
        adjust(&mut steps[1], json!({"cap": 20}));
        // "b" pays 10, the other 10 of its cap, and 30. "a" pays 30.
        check(meter, &steps, "05-02", "80");
    }
}

#[test]
fn the_line_used_first_pays_an_unused_month() {
    for (meter, price) in [(peak(), 365), (sum(), 31)] {
        let mut steps = [
            yearly("01-01", unit(price)),
            by_model("01-05", "b", 10),
            monthly("02-01", entry(20)),
            monthly("03-01", included(1, 1)),
            by_model("03-05", "a", 3),
            ("03-10", cancel("04-01")),
        ];
        adjust(&mut steps[2], json!({"cap": 100}));
        // 310 + 0 + 2: "b" has used up February's cap.
        check(meter, &steps, "04-02", "312");
    }
}

#[test]
fn the_line_used_first_continues_an_unused_pool() {
    let mut steps = [
        april(priced(entry(30), json!({"pooled": true}))),
        monthly("04-11", entry(60)),
        monthly("04-21", entry(90)),
        by_model("04-22", "b", 1),
        monthly("04-26", unit(6)),
        by_model("04-27", "a", 1),
    ];
    for index in [1, 2, 4] {
        adjust(&mut steps[index], json!({"cap": 10}));
    }
    // The pool's 10 use up the cap of "b". "a" pays 1.
    check(peak(), &steps, "05-02", "11");
}

#[test]
fn a_later_line_raises_no_ended_pool() {
    let pooled = |at, price| (at, change(at, priced(price, json!({"pooled": true}))));
    for model in ["a", "b", "c"] {
        let steps = [
            monthly("04-01", unit(1)),
            by_model("04-05", "b", 10),
            pooled("04-11", entry(20)),
            by_model("04-15", "b", 5),
            pooled("04-21", unit(2)),
            by_model("04-25", model, 3),
        ];
        // 10, a third of 20, and 6.
        check(sum(), &steps, "05-02", "22.67");
    }
}

#[test]
fn a_new_first_fee_is_due_for_its_time() {
    let charge = |price: Value, pooled: bool| json!({"meter": "units", "price": price, "pooled": pooled});
    let own = json!({"meter": "units", "when": {"model": "a"}, "price": entry(20)});
    for was_pooled in [false, true] {
        let old = charge(unit(1), was_pooled);
        for (new, due) in [
            (json!([charge(entry(20), true)]), "25"),
            (json!([charge(entry(20), false)]), "35"),
            (json!([own, old]), "25"),
        ] {
            let steps = [
                april(json!({"charges": [old]})),
                by_model("04-05", "a", 10),
                by_model("04-05", "b", 5),
                ("04-16", change("04-16", json!({"charges": new}))),
                by_model("04-20", "a", 3),
            ];
            check(sum(), &steps, "05-02", due);
        }
    }
}

#[test]
fn only_usage_of_its_own_period_waives_a_fee() {
    for (day, due) in [("01-05", "30"), ("02-05", "10")] {
        let mut steps = [
            yearly("01-01", unit(1)),
            monthly("02-01", unit(1)),
            used(day, 10),
            monthly(
                "02-16",
                json!({"graduated": [{"up_to": 5, "unit": 0}, {"unit": 0, "flat": 20}]}),
            ),
            used("02-18", 10),
            ("02-20", cancel("03-01")),
        ];
        steps.sort_by_key(|(written, _)| *written);
        check(sum(), &steps, "03-02", due);
    }
}

#[test]
fn only_a_mixed_change_ends_the_mean_of_a_level() {
    let mut steps = [
        monthly("04-01", included(5, 10)),
        used("04-01", 10),
        monthly("04-16", included(5, 10)),
        used("04-16", -10),
    ];
    check(seats(), &steps, "05-02", "0");
    adjust(&mut steps[2], json!({"discount_percent": 10}));
    check(seats(), &steps, "05-02", "0");
    steps[2] = monthly("04-16", included(4, 8));
    check(seats(), &steps, "05-02", "25");
}

#[test]
fn a_pool_sees_no_peak_of_a_line_that_has_left() {
    let pool = json!({"meter": "units", "price": included(10, 5), "pooled": true});
    let own = json!({"meter": "units", "when": {"model": "a"}, "price": included(1_000, 5)});
    let steps = [
        april(json!({"charges": [pool]})),
        by_model("04-05", "a", 5),
        by_model("04-05", "b", 5),
        ("04-16", change("04-16", json!({"charges": [own, pool]}))),
        by_model("04-20", "a", 1_000),
    ];
    check(peak(), &steps, "05-02", "0");
}

#[test]
fn a_yearly_price_per_user_is_for_a_year() {
    let mut steps = [
        vec![monthly("04-01", unit(10))],
        ten_users("04-05"),
        vec![yearly("04-16", unit(120))],
    ]
    .concat();
    check(users(), &steps, "05-02", "99.32");
    steps.extend([ten_users("04-20"), ten_users("05-20")].concat());
    check(users(), &steps, NEXT_YEAR, "1299.32");
}

#[test]
fn a_monthly_peak_is_priced_for_each_month() {
    let steps = [
        yearly("01-01", unit(365)),
        used("01-05", 9),
        monthly("04-16", unit(10)),
        used("04-20", 2),
        used("05-05", 7),
        used("07-05", 3),
    ];
    // 9 for 105 days, 2 for half a month, and then 7 and 3 for a month each.
    check(peak(), &steps, NEXT_YEAR, "1055");
}

#[test]
fn a_cancellation_changes_no_own_periods_price() {
    for end in ["02-15", "03-01", NEXT_YEAR] {
        let steps = [
            yearly("01-01", unit(365)),
            used("01-05", 10),
            monthly("02-01", unit(40)),
            used("02-05", 10),
            ("02-10", cancel(end)),
        ];
        check(peak(), &steps, NEXT_YEAR, "710");
    }
    let mut steps = halves(unit(10), 10, json!(null), 10).to_vec();
    steps[2] = yearly("04-16", unit(120));
    steps.push(("04-21", cancel("04-21")));
    check(peak(), &steps, "05-02", "99.32");
}

#[test]
fn twelve_months_for_a_year_are_no_downgrade() {
    let steps = [
        monthly("05-01", included(2, 10)),
        used("05-05", 12),
        yearly("05-16", included(2, 120)),
    ];
    // 100 for 15 of 31 days, and 1,200 for 16 of 365.
    check(peak(), &steps, "06-02", "100.99");
}

#[test]
fn a_flat_fee_is_due_if_no_statement_follows() {
    // Half of April's 20, and 30 for 15 of the next 61 days. The next statement charges 9 unused days instead.
    for (written, end, due) in [
        ("04-21", "04-25", "17.38"),
        ("04-21", "05-01", "17.38"),
        ("04-21", "05-10", "14.43"),
        ("05-03", "05-01", "17.38"),
    ] {
        let mut steps = halves(entry(20), 100, entry(30), 100).to_vec();
        steps[2].1["schedule"] = json!({"anchor": "2026-02-16", "zone": "UTC", "unit": "month", "every": 2});
        steps.push((written, cancel(end)));
        check(sum(), &steps, "05-17", due);
    }
}

#[test]
fn included_units_count_per_own_period() {
    let days = Vec::from_iter((1..=12).map(|month| format!("{month:02}-05")));
    // The last change is backdated.
    for (written, price, march, due) in [
        ("02-01", included(100, 1), 100, "0"),
        ("02-01", entry(20), 100, "220"),
        ("02-01", package(1_000, 3), 100, "33"),
        ("11-20", included(100, 1), 150, "50"),
    ] {
        let mut steps = vec![
            yearly("01-01", included(1_200, 1)),
            (written, monthly("02-01", price).1),
        ];
        steps.extend(
            days.iter()
                .map(|day| used(day, if day == "03-05" { march } else { 100 })),
        );
        steps.sort_by_key(|(written, _)| *written);
        for order in [ProcessingOrder::EventTime, ProcessingOrder::LogTime] {
            let mut service = run(order, with_backdating(), &steps, NEXT_YEAR);
            assert_eq!((service.due(), service.rejects()), (number(due), vec![]));
        }
    }
    let mut steps = halves(included(100, 1), 100, json!(null), 1_150);
    steps[2] = yearly("04-16", included(1_200, 1));
    check(sum(), &steps, "05-02", "50");
}

#[test]
fn a_moved_anchor_charges_a_flat_fee_once_per_period() {
    let mut steps = halves(entry(20), 5, entry(20), 5);
    steps[2].1["schedule"]["anchor"] = "2026-01-16".into();
    // The first half of May is unused.
    check(sum(), &steps, "05-17", "30");
}

#[test]
fn only_a_charged_package_is_paid() {
    let blocks = |kind: &str| json!({kind: [{"size": 10_000, "price": 500}]});
    for (old, before, new, after, due) in [
        (package(100, 10), 100, package(10_000, 500), 9_900, "510"),
        (package(100, 10), 100, package(10_000, 500), 10_000, "510"),
        (package(100, 10), 100, package(10_000, 500), 0, "10"),
        (package(100, 10), 100, blocks("graduated_blocks"), 9_900, "510"),
        (package(100, 10), 100, blocks("volume_blocks"), 9_900, "510"),
        (package(100, 10), 50, package(100, 12), 50, "10"),
        (package(100, 10), 50, package(100, 12), 51, "22"),
        (package(100, 0), 50, package(100, 12), 50, "12"),
        (unit(1), 150, package(100, 10), 20, "160"),
        (included(200, 1), 150, package(100, 10), 20, "10"),
    ] {
        check(sum(), &halves(old, before, new, after), "05-02", due);
    }
}

#[test]
fn a_trial_pays_for_no_package() {
    for adjustments in [json!({"cap": 0}), json!({"discount_percent": 100})] {
        let mut steps = halves(package(10_000, 500), 100, package(10_000, 500), 9_900);
        adjust(&mut steps[0], adjustments);
        check(sum(), &steps, "05-02", "500");
    }
}

#[test]
fn a_pool_gets_only_the_units_left_in_paid_packages() {
    let own = json!({"meter": "units", "when": {"model": "a"}, "price": package(100, 10)});
    for (after, due) in [(10, "30"), (11, "40")] {
        let steps = [
            april(json!({"charges": [own, {"meter": "units", "price": unit(1)}]})),
            by_model("04-05", "a", 90),
            by_model("04-05", "b", 20),
            (
                "04-16",
                change("04-16", priced(package(100, 10), json!({"pooled": true}))),
            ),
            by_model("04-20", "b", after),
        ];
        check(sum(), &steps, "05-02", due);
    }
}

#[test]
fn packages_follow_lines_into_and_out_of_a_pool() {
    for is_pooled in [false, true] {
        let plan = |pooled: bool| priced(package(100, 10), json!({"pooled": pooled}));
        let steps = [
            april(plan(is_pooled)),
            by_model("04-05", "a", 30),
            by_model("04-05", "b", 30),
            ("04-16", change("04-16", plan(!is_pooled))),
            by_model("04-20", "a", 5),
            by_model("04-20", "b", 5),
        ];
        check(sum(), &steps, "05-02", "20");
    }
}

#[test]
fn a_delayed_user_raises_the_alert_of_the_next_price() {
    let mut upgrade = monthly("04-16", included(11, 11));
    upgrade.1["plan"]["thresholds"] = json!([{"name": "budget", "at": {"levels": [50]}}]);
    let mut steps = [
        vec![monthly("04-01", included(10, 10))],
        ten_users("04-05"),
        vec![upgrade],
    ]
    .concat();
    steps.extend((11..=20).map(|user| by_model("04-20", "a", user)));
    steps.extend([
        ("04-21", grant("04-21", 0, json!({}))),
        ("04-22", units("late", "04-06", 21)),
    ]);
    let alerts = check(users(), &steps, "04-23", "0").read::<Alert>("alerts");
    assert_eq!(
        Vec::from_iter(alerts.into_iter().map(|alert| alert.value)),
        [number("60")]
    );
}
