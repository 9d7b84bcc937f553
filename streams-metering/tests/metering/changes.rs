//! Changes within a period. Each falls on 16 April, halfway through the month.

use serde_json::{Value, json};
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

fn by_model<'a>(at: &'a str, model: &str, amount: i64) -> Step<'a> {
    (
        at,
        event(&format!("{at}{model}"), at, json!({"model": model, "units": amount})),
    )
}

/// Returns the steps of an April whose plan changes, sorted by time.
fn changed<'a>(before: Value, after: Value, more: &[Step<'a>]) -> Vec<Step<'a>> {
    let mut steps = [
        &[
            april(before),
            ("04-15", change("04-16", with(after, json!({"version": 2})))),
        ],
        more,
    ]
    .concat();
    steps.sort_by_key(|(written, _)| *written);
    steps
}

#[track_caller]
fn check_change(meter: Meter, [before, after]: [Value; 2], more: &[Step<'_>], due: &str) {
    check(meter, &changed(before, after, more), "05-02", due);
}

fn only(price: Value) -> Value {
    priced(price, json!({}))
}

fn adjusted(price: Value, adjust: Value) -> Value {
    priced(price, json!({"adjust": adjust}))
}

fn volume(low: &str, high: &str) -> Value {
    json!({"volume": [{"up_to": 100, "unit": low}, {"unit": high}]})
}

/// A flat fee for the first 100 units, and then a price for each.
fn entry(flat: i64, unit: i64) -> Value {
    json!({"graduated": [{"up_to": 100, "unit": 0, "flat": flat}, {"unit": unit}]})
}

fn level() -> Meter {
    Meter::level("units", "units").group_by(["model"])
}

fn yearly(command: Value) -> Value {
    with(
        command,
        json!({"schedule": {"anchor": "2026-01-01", "zone": "UTC", "unit": "year"}}),
    )
}

#[test]
fn a_yearly_fee_is_prorated_over_a_year() {
    let steps = [
        april(json!({"fee": 100})),
        ("04-16", yearly(change("04-16", json!({"fee": 1200})))),
    ];
    check(sum(), &steps, "05-02", "99.32");
    // The shortened year has 245 days, and costs 805.48.
    check(sum(), &steps, "2027-01-02T00:00:00Z", "904.80");
}

#[test]
fn a_monthly_fee_is_due_for_each_month_of_a_kept_year() {
    let start = (
        "01-01",
        yearly(subscribe("01-01", plan(json!({"per_unit": 1}), json!({"fee": 365})))),
    );
    // 105 days of the year, half of April and eight months.
    check(
        sum(),
        &[start, ("04-16", change("04-16", json!({"fee": 100})))],
        "2027-01-02T00:00:00Z",
        "955",
    );
}

#[test]
fn minimums_levels_and_grants_follow_their_schedule() {
    let seats = |price: i64| only(json!({"per_unit": price}));
    let least = |amount: i64| adjusted(json!({"per_unit": 0}), json!({"minimum": amount}));
    let recurring = ("04-01", grant("04-01", 730, json!({"recurring": true})));
    for (before, after, more, due) in [
        (json!({"minimum": 100}), json!({"minimum": 730}), vec![], "80"),
        (least(100), least(730), vec![], "80"),
        (seats(10), seats(73), vec![used("04-01", 10)], "80"),
        (seats(73), seats(73), vec![used("04-01", 10)], "395"),
        (json!({"fee": 1000}), json!({}), vec![recurring], "105"),
    ] {
        let steps = [
            vec![april(before)],
            more,
            vec![("04-16", yearly(change("04-16", after)))],
        ]
        .concat();
        check(level(), &steps, "05-02", due);
    }
}

#[test]
fn a_volume_tier_reprices_units_by_their_own_plan() {
    let usage = [used("04-05", 100), used("04-20", 20)];
    for (after, due) in [
        (volume("3", "0.5"), "60"),
        (volume("3", "2"), "90"),
        (json!({"per_unit": 2}), "140"),
    ] {
        check_change(sum(), [only(volume("1", "0.5")), only(after)], &usage, due);
    }
    check_change(
        sum(),
        [only(json!({"per_unit": 1})), only(volume("3", "0.5"))],
        &usage,
        "110",
    );
    let blocks = |first: i64| {
        only(json!({"volume_blocks": [{"size": 10, "max_blocks": 10, "price": first}, {"size": 10, "price": 5}]}))
    };
    check_change(sum(), [blocks(10), blocks(30)], &usage, "60");
}

#[test]
fn negative_usage_refunds_no_more_than_was_charged() {
    let price = |price: i64| only(json!({"per_unit": price}));
    for (before, after, units, due) in [
        (1, 3, -20, "80"),
        (1, 3, -100, "0"),
        (3, 1, -20, "280"),
        (1, 3, -110, "-30"),
    ] {
        check_change(
            sum(),
            [price(before), price(after)],
            &[used("04-05", 100), used("04-20", units)],
            due,
        );
    }
}

/// Returns a pooled charge, and the same after the model `a` has got its own.
fn pools(price: Value, adjust: Value) -> [Value; 2] {
    let pool = json!({"meter": "units", "price": price, "pooled": true, "adjust": adjust});
    let own = json!({"meter": "units", "when": {"model": "a"}, "price": {"per_unit": 2}});
    [json!({"charges": [pool]}), json!({"charges": [own, pool]})]
}

fn unpooled(mut plans: [Value; 2]) -> [Value; 2] {
    (plans[0]["charges"][0]["pooled"], plans[1]["charges"][1]["pooled"]) = (false.into(), false.into());
    plans
}

#[test]
fn a_pool_remembers_a_line_that_has_left() {
    let usage = [by_model("04-05", "a", 100), by_model("04-20", "b", 100)];
    for (price, adjust, due) in [
        (json!({"per_unit": 1}), json!({"cap": 100}), "100"),
        (json!({"per_unit": 1}), json!({"minimum": 300}), "300"),
        (included(150, 1), json!({}), "50"),
        (volume("1", "0.5"), json!({}), "100"),
        (entry(20, 1), json!({}), "120"),
    ] {
        check_change(sum(), pools(price, adjust), &usage, due);
    }
}

#[test]
fn a_line_that_joins_a_pool_brings_no_earlier_usage() {
    let [after, before] = pools(included(100, 1), json!({}));
    check_change(
        sum(),
        [before, after],
        &[by_model("04-05", "a", 100), by_model("04-20", "b", 100)],
        "200",
    );
}

#[test]
fn a_new_pool_continues_its_lines() {
    let plans = |adjust: Value| [false, true].map(|it| priced(entry(20, 1), json!({"pooled": it, "adjust": adjust})));
    let both = [
        by_model("04-05", "a", 60),
        by_model("04-05", "b", 30),
        by_model("04-20", "b", 30),
    ];
    check_change(sum(), plans(json!({})), &both, "60");
    check_change(sum(), plans(json!({"cap": 45})), &both, "45");
    // A pool of one line is that line.
    let [line, pool] = plans(json!({"minimum": 50}));
    for plans in [[line.clone(), pool.clone()], [pool, line]] {
        check_change(sum(), plans, &[by_model("04-20", "a", 110)], "50");
    }
}

#[test]
fn a_flat_fee_counts_towards_the_minimum() {
    let plans = [1, 2].map(|unit| adjusted(entry(20, unit), json!({"minimum": 50})));
    check_change(sum(), plans, &[by_model("04-20", "a", 6)], "50");
}

#[test]
fn each_line_pays_its_flat_fee_once() {
    let usage = [by_model("04-05", "a", 6), by_model("04-20", "b", 6)];
    check_change(sum(), [only(entry(20, 1)), only(entry(20, 2))], &usage, "40");
    check_change(sum(), [only(entry(20, 1)), only(entry(30, 1))], &usage, "50");
    // The first line pays what the idle line would.
    let later = ["a", "b", "c"].map(|model| by_model("04-20", model, 6));
    check_change(sum(), [only(entry(20, 1)), only(entry(0, 1))], &later, "10");
    let pooled = |it| priced(entry(20, 1), json!({"pooled": it, "adjust": {"minimum": 50}}));
    check_change(sum(), [pooled(false), pooled(true)], &later, "50");
    check_change(sum(), [json!({"charges": []}), only(entry(30, 1))], &usage, "30");
}

#[test]
fn a_moved_tier_charges_its_flat_fee_once() {
    let from =
        |up_to: i64, flat: i64| only(json!({"graduated": [{"up_to": up_to, "unit": 0}, {"unit": 0, "flat": flat}]}));
    let usage = [used("04-05", 150), used("04-20", 100)];
    check_change(sum(), [from(100, 10), from(200, 30)], &usage, "10");
    check_change(sum(), [from(200, 10), from(100, 30)], &usage, "30");
}

#[test]
fn a_grant_for_usage_pays_no_fee() {
    let plans = [30, 60].map(|fee| with(only(volume("1", "0.5")), json!({"fee": fee})));
    let credit = ("04-01", grant("04-01", 500, json!({"scope": "usage"})));
    check_change(
        sum(),
        plans,
        &[credit.clone(), used("04-05", 100), used("04-20", 20)],
        "45",
    );
    let plans = [1, 2].map(|version| json!({"fee": 30, "name": version.to_string()}));
    check_change(sum(), plans, &[credit, used("04-05", -50), used("04-20", 60)], "30");
}

#[test]
fn a_level_keeps_its_mean_while_its_price_stays() {
    let seats = [used("04-01", 10), used("04-16", -10)];
    let capped = [900, 1_000].map(|cap| adjusted(included(5, 10), json!({"cap": cap})));
    check_change(level(), capped, &seats, "0");
    let far_tier = json!({"graduated": [{"up_to": 5, "unit": 0}, {"up_to": 100, "unit": 10}, {"unit": 8}]});
    check_change(level(), [only(included(5, 10)), only(far_tier)], &seats, "0");
    check_change(level(), [only(included(5, 10)), only(included(5, 12))], &seats, "0");
}

#[test]
fn a_level_that_has_ended_pays_its_minimum_once() {
    let plans = [10, 12].map(|price| adjusted(json!({"per_unit": price}), json!({"minimum": 50})));
    check_change(
        level(),
        plans,
        &[by_model("04-01", "eu", 20), by_model("04-10", "eu", -20)],
        "60",
    );
}

#[test]
fn an_idle_line_costs_as_much_as_one_with_a_zero() {
    for meter in [Meter::max, Meter::min, Meter::mean, Meter::latest, Meter::level] {
        for usage in [vec![], vec![used("04-05", 0)], vec![used("04-20", 0)]] {
            check_change(
                meter("units", "units"),
                [only(entry(30, 1)), only(entry(60, 1))],
                &usage,
                "45",
            );
        }
    }
    let start = ("04-16", subscribe("04-16", plan(entry(30, 1), json!({}))));
    check(level(), &[start], "05-02", "15");
}

#[test]
fn a_flat_fee_is_due_only_for_a_plans_own_units() {
    let tiers =
        |first: i64, second: i64| json!([{"up_to": 100, "unit": 1, "flat": first}, {"unit": "0.5", "flat": second}]);
    let plans = [json!({"volume": tiers(10, 0)}), json!({"graduated": tiers(10, 50)})].map(only);
    check_change(sum(), plans, &[used("04-05", 50), used("04-20", 100)], "185");
    let plans = [json!({"per_unit": 1}), json!({"graduated": tiers(0, 50)})].map(only);
    check_change(sum(), plans.clone(), &[used("04-05", 500)], "500");
    check_change(sum(), plans.clone(), &[used("04-05", 500), used("04-20", 10)], "505");
    check_change(sum(), plans, &[used("04-05", 50), used("04-20", 100)], "175");
}

#[test]
fn a_refund_knows_the_cost_of_a_bounded_percentage() {
    let [plain, least, most] = [
        json!({"percent": 2}),
        json!({"percent": 2, "min": "0.5"}),
        json!({"percent": 6, "max": 100}),
    ]
    .map(|percentage| only(json!({"percentage": percentage})));
    for plans in [[least, plain.clone()], [plain, most]] {
        check_change(sum(), plans, &[used("04-05", 1_000), used("04-20", -500)], "10");
    }
}

#[test]
fn a_refund_follows_a_line_into_and_out_of_a_pool() {
    let usage = |units| [by_model("04-05", "a", 100), by_model("04-20", "a", units)];
    check_change(sum(), pools(json!({"per_unit": 1}), json!({})), &usage(-20), "80");
    let [pool, own] = pools(json!({"per_unit": 3}), json!({}));
    check_change(sum(), [own, pool], &usage(-100), "0");
}

#[test]
fn a_charge_keeps_its_minimum_when_its_line_leaves() {
    let plans = unpooled(pools(json!({"per_unit": 1}), json!({"minimum": 50})));
    for (before, after, due) in [(1, 0, "50"), (100, 0, "100"), (1, 1_000, "2050")] {
        check_change(
            sum(),
            plans.clone(),
            &[by_model("04-05", "a", before), by_model("04-20", "a", after)],
            due,
        );
    }
}

#[test]
fn a_final_period_that_is_extended_is_corrected_at_its_new_end() {
    let mut quarterly = subscribe("04-01", per_unit("1"));
    quarterly["schedule"]["unit"] = "quarter".into();
    let steps = [
        april(json!({})),
        used("04-05", 1),
        ("05-03", quarterly),
        used("06-05", 20),
    ];
    check(sum(), &steps, "07-02", "21");
}

#[test]
fn a_refunded_grant_pays_a_later_fee() {
    let plans = [30, 60].map(|fee| with(only(volume("1", "0.5")), json!({"fee": fee})));
    let credit = ("04-01", grant("04-01", 105, json!({})));
    check_change(sum(), plans, &[credit, used("04-05", 100), used("04-20", 20)], "0");
}

#[test]
fn usage_repays_an_earlier_credit() {
    let plans = [3, 1].map(|price| only(json!({"per_unit": price})));
    check_change(sum(), plans, &[used("04-05", -50), used("04-20", 60)], "10");
}

#[test]
fn an_added_tier_leaves_the_flat_fees_of_the_others() {
    let (first, last) = (json!({"up_to": 100, "unit": 1}), json!({"unit": 1, "flat": 50}));
    let [two, three] =
        [json!([first, last]), json!([{"up_to": 10, "unit": 0}, first, last])].map(|it| only(json!({"graduated": it})));
    check_change(
        sum(),
        [two.clone(), three.clone()],
        &[used("04-05", 150), used("04-20", 10)],
        "210",
    );
    check_change(sum(), [three, two], &[used("04-05", 50), used("04-20", 100)], "190");
}

#[test]
fn a_charge_keeps_its_flat_fee_when_a_line_joins() {
    let [after, before] = unpooled(pools(entry(20, 1), json!({})));
    check_change(
        sum(),
        [before, after],
        &[by_model("04-05", "a", 5), by_model("04-20", "a", 5)],
        "30",
    );
}

#[test]
fn a_new_line_pays_its_flat_fee_after_a_pool() {
    let plans = [true, false].map(|it| priced(entry(20, 1), json!({"pooled": it})));
    check_change(
        sum(),
        plans,
        &[
            by_model("04-05", "a", 6),
            by_model("04-20", "b", 6),
            by_model("04-20", "c", 6),
        ],
        "60",
    );
}

#[test]
fn a_pools_cap_is_not_refunded_to_a_leaving_line() {
    let usage = [by_model("04-05", "a", 500), by_model("04-20", "a", -200)];
    check_change(sum(), pools(json!({"per_unit": 1}), json!({"cap": 100})), &usage, "100");
}

#[test]
fn an_earlier_minimum_does_not_exceed_a_later_cap() {
    let plans =
        [json!({"minimum": 200}), json!({"minimum": 40, "cap": 40})].map(|it| adjusted(json!({"per_unit": 1}), it));
    let [before, after] = plans;
    let service = check(
        sum(),
        &changed(before, after, &[used("04-05", 10), used("04-20", 30)]),
        "05-02",
        "120",
    );
    assert_eq!(service.statements()[0].lines[1].amount, number("30"));
}
