//! The steps from a line's quantity to its amount, and the date and cause of each statement.

use std::fmt::Write;

use expect_test::{Expect, expect};
use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::inspect::*;
use streams_metering::*;

use crate::cases::{Step, april, cancel, change, command, grant, included, live, priced, run, used};
use crate::harness::*;

fn float(number: &str) -> f64 {
    number.replace(',', "").parse().unwrap()
}

/// Computes the product after the colon in a step's text, as a reader would.
fn product(text: &str) -> f64 {
    let (_, factors) = text
        .rsplit_once(": ")
        .unwrap_or_else(|| panic!("no product in {text:?}"));
    let mut product = 1.0;
    for factor in factors.split(" × ") {
        product *= match Vec::from_iter(factor.split(' '))[..] {
            [part, "of", whole, _] => float(part) / float(whole),
            [number, ..] => float(number),
            [] => 1.0,
        };
    }
    product
}

/// Checks that the calculations cover each line once, that their steps add up, and that each step is what its text says.
fn check(calculations: &[Calculation], lines: &[Line], is_whole: bool) {
    let mut covered = Vec::from_iter(calculations.iter().flat_map(|it| it.lines.clone()));
    covered.sort_unstable();
    assert_eq!(covered, Vec::from_iter(0..lines.len()));
    for it in calculations {
        assert_eq!(
            it.steps.iter().map(|step| &step.amount).sum::<Decimal>(),
            it.amount,
            "{it:#?}"
        );
        let own: Decimal = it.lines.iter().map(|index| &lines[*index].amount).sum();
        assert!(own == it.amount || (it.pooled && !is_whole), "{it:#?}");
        for step in &it.steps {
            let text = step.amount.to_string();
            let (amount, places) = (float(&text), text.split_once('.').map_or(0, |(_, digits)| digits.len()));
            let unit = 0.1_f64.powi(places as i32);
            let is_right = match step.kind {
                StepKind::Other => false,
                StepKind::Note => step.amount.is_zero(),
                StepKind::Rounding => amount.abs() <= unit * (it.steps.len() as f64 + 0.1),
                StepKind::Price if !step.text.contains(": ") => {
                    step.amount.is_zero()
                        || step.text.contains(", each at ")
                        || step.text.starts_with("A lower flat fee")
                }
                StepKind::Price | StepKind::Fee | StepKind::PlanMinimum => {
                    (product(&step.text) - amount).abs() <= 1.1 * unit + 1e-5 * amount.abs()
                }
                _ => true,
            };
            assert!(is_right, "{step:?} in {it:#?}");
        }
    }
}

/// Checks the calculations of all open periods, and of all statements that are still kept.
pub(crate) fn check_all(service: &mut Service) {
    let statements = service.statements();
    for (customer, _) in service.driver.key_values::<String, Account>(ACCOUNTS_STORE).unwrap() {
        for bill in service.inspect(&customer, |account| account.open_bills().unwrap().1) {
            for page in &bill.pages {
                check(&page.calculations, &page.lines, bill.pages.len() == 1);
            }
        }
        for period in service.inspect(&customer, |account| account.closed_periods(&[], 1_000).unwrap().0) {
            let own = Vec::from_iter(statements.iter().filter(|it| split_id(&it.id).0 == period.id));
            assert_eq!(period.statements.len(), own.len());
            assert_eq!(period.total, own.iter().map(|it| &it.total).sum());
            for statement in own {
                for (page, lines) in (1..).zip(pages_of(service, statement)) {
                    let found = service.inspect(&customer, |it| it.workings(statement, page, &lines).unwrap());
                    check(&found.calculations, &lines, statement.detail_pages == 0);
                    let paid: Decimal = found.grants.iter().map(|(_, amount)| amount).sum();
                    assert_eq!(paid, statement.credits);
                }
            }
        }
    }
}

fn pages_of(service: &mut Service, statement: &Statement) -> Vec<Vec<Line>> {
    if statement.detail_pages == 0 {
        return vec![statement.lines.clone()];
    }
    let page = |number| {
        let key = format!("{}/{number:06}", statement.id);
        let row = service.driver.ttl_value::<String, LinePage>(LINES_STORE, &key).unwrap();
        row.unwrap().value.lines
    };
    (1..=statement.detail_pages).map(page).collect()
}

/// Returns each statement of `acme` with its date, its cause and its steps.
fn shown(service: &mut Service) -> String {
    let mut text = String::new();
    for statement in service.statements() {
        let found = service.inspect("acme", |it| it.workings(&statement, 1, &statement.lines).unwrap());
        let (period, name) = (found.period.unwrap(), split_id(&statement.id).1);
        let own = &period.statements[number_of(&statement.id).unwrap() as usize];
        let day = own
            .issued
            .map_or("?".to_owned(), |time| time.to_string()[5..10].to_owned());
        writeln!(
            text,
            "{name} of {day}, {} of {}: {}",
            statement.total, period.total, own.cause
        )
        .unwrap();
        for calculation in &found.calculations {
            for step in &calculation.steps {
                match step.kind {
                    StepKind::Note => writeln!(text, "  ({})", step.text).unwrap(),
                    _ => writeln!(text, "  {} | {}", step.text, step.amount).unwrap(),
                }
            }
            writeln!(text, "  = {}", calculation.amount).unwrap();
        }
        for (grant, amount) in found.grants {
            writeln!(text, "  grant {grant} | {amount}").unwrap();
        }
    }
    text
}

#[track_caller]
fn assert_april(meter: Meter, steps: &[Step<'_>], expected: Expect) {
    let mut service = run(ProcessingOrder::LogTime, Metering::new().meter(meter), steps, "05-09");
    check_all(&mut service);
    expected.assert_eq(&shown(&mut service));
}

fn sum() -> Meter {
    Meter::sum("units", "units")
}

fn on_the_4th(old: Value, new: Value, [before, after]: [i64; 2]) -> [Step<'static>; 4] {
    let new = ("04-03", change("04-04", new));
    [april(old), used("04-02", before), new, used("04-20", after)]
}

#[test]
fn each_kind_of_price_is_in_words() {
    let tiers = json!([{"up_to": 100, "unit": 1, "flat": 10}, {"unit": "0.5", "flat": 20}]);
    let blocks = json!([{"size": 25, "max_blocks": 2, "price": 4}, {"size": 50, "price": 1}]);
    let mut text = String::new();
    for price in [
        json!({"per_unit": "0.001"}),
        json!({"graduated": tiers}),
        json!({"volume": tiers}),
        json!({"package": {"size": 40, "price": 5, "free": 10}}),
        json!({"graduated_blocks": blocks}),
        json!({"volume_blocks": blocks}),
        json!({"percentage": {"percent": "2.9", "per_event": "0.30"}}),
        json!({"percentage": {"percent": "2.9", "per_event": "0.30", "min": "0.50", "max": 3}}),
    ] {
        let mut service = live(&[april(priced(price, json!({}))), used("04-02", 120)], "05-09");
        for step in shown(&mut service).lines().skip(1) {
            writeln!(text, "{}", step.trim_start()).unwrap();
        }
    }
    expect![[r#"
        Usage: 120 units × 0.001 | 0.12
        = 0.12
        Flat fee of tier 1 (up to 100): 1 fee × 10 | 10.00
        Tier 1 (up to 100): 100 units × 1 | 100.00
        Tier 2 (above 100): 20 units × 0.5 | 10.00
        Flat fee of tier 2 (above 100): 1 fee × 20 | 20.00
        = 140.00
        The total of 120 puts all units in tier 2 (above 100): 120 units × 0.5 | 60.00
        Flat fee of tier 2 (above 100): 1 fee × 20 | 20.00
        = 80.00
        (The free units cover the first 10 units)
        110 units, in whole packages of 40: 3 packages × 5 | 15.00
        = 15.00
        Tier 1, with at most 2 blocks of 25 units: 2 blocks × 4 | 8.00
        Tier 2, in blocks of 50 units: 2 blocks × 1 | 2.00
        = 10.00
        The total of 120 puts all units in tier 2, in blocks of 50 units: 3 blocks × 1 | 3.00
        = 3.00
        2.9 % of the events' value: 120 × 0.029 | 3.48
        Fee for each event: 1 event × 0.3 | 0.30
        = 3.78
        1 event, each at 2.9 % of its value + 0.3, at least 0.5, at most 3 | 3.00
        = 3.00
    "#]]
    .assert_eq(&text);
}

#[test]
fn a_changed_fee_and_minimum_show_each_plan_with_its_days() {
    let [old, new] = [(30, 300), (60, 90)].map(|(fee, minimum)| json!({"fee": fee, "minimum": minimum}));
    assert_april(
        sum(),
        &on_the_4th(old, new, [1, 1]),
        expect![[r#"
        final of 05-01, 111.00 of 111.00: The period has ended.
          Fee from 2026-04-01 to 2026-04-04: 30 × 3 of 30 days | 3.00
          = 3.00
          Fee from 2026-04-04 to 2026-05-01: 60 × 27 of 30 days | 54.00
          = 54.00
          Usage: 2 units × 1 | 2.00
          = 2.00
          Minimum from 2026-04-01 to 2026-04-04: 300 × 3 of 30 days | 30.00
          Minimum from 2026-04-04 to 2026-05-01: 90 × 27 of 30 days | 81.00
          The other lines | -59.00
          = 52.00
    "#]],
    );
}

#[test]
fn a_share_of_a_day_has_enough_places_to_give_the_cents_of_a_large_fee() {
    let cheaper = ("04-03", change("04-04T00:20", json!({"fee": 30})));
    let text = shown(&mut live(&[april(json!({"fee": 3_000_000})), cheaper], "05-09"));
    let step = text.lines().find(|line| line.contains("3,000,000")).unwrap();
    let (words, amount) = step.split_once(" | ").unwrap();
    assert_eq!(amount, "301388.89");
    assert_eq!(format!("{:.2}", product(words)), amount, "{words}");
}

#[test]
fn a_changed_cap_names_what_the_earlier_plan_has_used() {
    let [old, new] = [100, 150].map(|cap| priced(json!({"per_unit": 1}), json!({"adjust": {"cap": cap}})));
    assert_april(
        sum(),
        &on_the_4th(old, new, [500, 1_000]),
        expect![[r#"
        final of 05-01, 150.00 of 150.00: The period has ended.
          (From 2026-04-01 to 2026-04-04)
          Usage: 500 units × 1 | 500.00
          Cap of 100 | -400.00
          = 100.00
          (From 2026-04-04 to 2026-05-01)
          Usage: 1,000 units × 1 | 1000.00
          Cap of 150, towards which 100.00 was charged earlier in the period | -950.00
          = 50.00
    "#]],
    );
}

#[test]
fn a_changed_minimum_of_a_charge_is_prorated() {
    let adjust = |minimum| json!({"adjust": {"minimum": minimum, "discount_percent": 10}});
    let [old, new] = [300, 30].map(|minimum| priced(json!({"per_unit": 1}), adjust(minimum)));
    assert_april(
        sum(),
        &on_the_4th(old, new, [10, 20]),
        expect![[r#"
        final of 05-01, 57.00 of 57.00: The period has ended.
          (From 2026-04-01 to 2026-04-04)
          Usage: 10 units × 1 | 10.00
          Discount of 10 % | -1.00
          = 9.00
          (From 2026-04-04 to 2026-05-01)
          Usage: 20 units × 1 | 20.00
          Discount of 10 % | -2.00
          Raised to the minimum of 300 × 3 of 30 days + 30 × 27 of 30 days = 57.00, towards which other lines pay 9.00 | 30.00
          = 48.00
    "#]],
    );
}

#[test]
fn a_package_continues_through_a_change() {
    let [old, new] = [10, 12].map(|price| priced(json!({"package": {"size": 100, "price": price}}), json!({})));
    assert_april(
        sum(),
        &on_the_4th(old, new, [30, 100]),
        expect![[r#"
        final of 05-01, 22.00 of 22.00: The period has ended.
          (From 2026-04-01 to 2026-04-04)
          30 units, in whole packages of 100: 1 package × 10 | 10.00
          = 10.00
          (From 2026-04-04 to 2026-05-01)
          (The count continues from 30 units)
          (Packages or blocks that are paid for cover the first 70 units)
          30 units, in whole packages of 100: 1 package × 12 | 12.00
          = 12.00
    "#]],
    );
}

#[test]
fn a_peak_shows_its_value_and_its_days() {
    let [old, new] = [1, 3].map(|price| priced(json!({"per_unit": price}), json!({})));
    assert_april(
        Meter::max("units", "units"),
        &on_the_4th(old, new, [8, 2]),
        expect![[r#"
        final of 05-01, 22.40 of 22.40: The period has ended.
          (From 2026-04-01 to 2026-04-04)
          (The peak in the period is 8)
          Usage: 8 units × 1 × 3 of 30 days | 0.80
          = 0.80
          (From 2026-04-04 to 2026-05-01)
          (The peak in the period is 8)
          Usage: 8 units × 3 × 27 of 30 days | 21.60
          = 21.60
    "#]],
    );
}

#[test]
fn a_level_shows_the_mean_of_each_plan_and_the_bound() {
    let [old, new] = [10, 12].map(|price| priced(included(5, price), json!({})));
    let steps = [
        april(old),
        used("04-01", 10),
        ("04-16", change("04-16", new)),
        used("04-16", -10),
    ];
    assert_april(
        Meter::level("units", "units"),
        &steps,
        expect![[r#"
        final of 05-01, 0.00 of 0.00: The period has ended.
          (From 2026-04-01 to 2026-04-16)
          (The mean level is 10, which the line's quantity prorates)
          Tier 1 (up to 5): 5 units × 0 × 15 of 30 days | 0.00
          Tier 2 (above 5): 5 units × 10 × 15 of 30 days | 25.00
          = 25.00
          (From 2026-04-16 to 2026-05-01)
          (The mean level is 0, which the line's quantity prorates)
          No units are used | 0.00
          The plans' shares add up to 25.00, but the most expensive plan alone would cost 0.00 for the whole period | -25.00
          = -25.00
    "#]],
    );
}

#[test]
fn each_correction_has_its_cause_and_subtracts_what_was_billed() {
    let late = units("late", "04-10", 9_000);
    let terms = with(priced(json!({"per_unit": "0.001"}), json!({})), json!({"fee": 30}));
    let revoke = command("revoke", json!({"id": "04-01", "at": time("04-01")}));
    let steps = [
        april(terms),
        ("04-01", grant("04-01", 7, json!({}))),
        used("04-02", 20_000),
        ("05-03", late.clone()),
        ("05-04", correction("oops", time("05-04"), &late, None)),
        ("05-05", revoke),
        ("05-06", cancel("04-16")),
    ];
    assert_april(
        sum(),
        &steps,
        expect![[r#"
        final of 05-01, 50.00 of 35.00: The period has ended.
          Fee for the period: 30 | 30.00
          = 30.00
          Usage: 20,000 units × 0.001 | 20.00
          = 20.00
          grant 04-01 | 7
        correction-1 of 05-03, 9.00 of 35.00: 1 late event.
          Usage: 29,000 units × 0.001 | 29.00
          Already billed, for a quantity of 20,000 | -20.00
          = 9.00
        correction-2 of 05-04, -9.00 of 35.00: 1 voided event.
          Usage: 20,000 units × 0.001 | 20.00
          Already billed, for a quantity of 29,000 | -29.00
          = -9.00
        correction-3 of 05-05, 0.00 of 35.00: A revoked grant, with the id "04-01".
          grant 04-01 | -7
        correction-4 of 05-06, -15.00 of 35.00: A backdated cancellation.
          Fee from 2026-04-01 to 2026-04-16: 30 × 15 of 30 days | 15.00
          Already billed | -30.00
          = -15.00
    "#]],
    );
}

#[test]
fn a_shortened_period_keeps_its_total_until_all_its_statements_expire() {
    let mut service = live(&[april(json!({"fee": 30})), ("05-06", cancel("04-16"))], "05-09");
    for (now, expected) in [("2027-05-30", vec![number("15")]), ("2027-06-09", vec![])] {
        service.pass(&format!("{now}T00:00:00Z"));
        let periods = service.inspect("acme", |account| account.closed_periods(&[], 9).unwrap().0);
        assert_eq!(Vec::from_iter(periods.into_iter().map(|it| it.total)), expected);
    }
}

#[test]
fn closed_periods_are_paged_newest_first() {
    let mut service = live(&[april(json!({"fee": 30}))], "07-09");
    let (first, next) = service.inspect("acme", |it| it.closed_periods(&[], 2).unwrap());
    let (second, end) = service.inspect("acme", |it| it.closed_periods(next.as_ref().unwrap(), 2).unwrap());
    let months = Vec::from_iter(first.iter().chain(&second).map(|it| &it.id[10..12]));
    assert_eq!((months, end), (vec!["06", "05", "04"], None));
}

#[test]
fn statements_of_an_earlier_release_are_explained_without_their_remarks() {
    let mut service = Service::partitioned(Metering::new().meter(sum()), ProcessingOrder::EventTime, 1);
    let adjust = json!({"adjust": {"discount_percent": 10, "cap": 50}});
    let terms = plan(json!({}), priced(included(100, 1), adjust));
    service.command("04-01", &subscribe("04-01", terms));
    service.send(&units("april", "04-02", 120));
    service.send(&units("may", "05-02", 200));
    service.pass("06-03");
    service.send(&units("late", "04-30", 10));
    let rows = service.driver.key_values::<Vec<u8>, Vec<u8>>(LEDGER_STORE).unwrap();
    for (key, _) in rows.iter().filter(|(key, _)| key.starts_with(b"acme\0g")) {
        let (topic, at) = ("billing-metering-ledger-changelog", time("06-03").0);
        service
            .driver
            .pipe(topic, Some(key), None, at, Headers::empty())
            .unwrap();
    }
    service.driver.restart().unwrap();
    expect![[r#"
        final of ?, 18.00 of 27.00: The period has ended.
          Price: 100 × 0 | 0.00
          Price: 20 × 1 | 20.00
          Discount of 10 % | -2.00
          = 18.00
        final of ?, 50.00 of 50.00: The period has ended.
          Tier 1 (up to 100): 100 units × 0 | 0.00
          Tier 2 (above 100): 100 units × 1 | 100.00
          Discount of 10 % | -10.00
          Cap of 50 | -40.00
          = 50.00
        correction-1 of ?, 9.00 of 27.00: The usage or the plan has changed.
          Price: 10 × 1 | 10.00
          Discount of 10 % | -1.00
          = 9.00
    "#]]
    .assert_eq(&shown(&mut service));
}
