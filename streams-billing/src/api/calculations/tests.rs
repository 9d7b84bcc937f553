use serde_json::{Value, json};

use super::*;

fn plan(adjust: &Value, is_pooled: bool) -> PricePlan {
    let charge = json!({"meter": "units", "price": {"per_unit": 1}, "adjust": adjust, "pooled": is_pooled});
    let plan = json!({"name": "pro", "version": 1, "currency": "USD", "fee": 30, "minimum": 100, "charges": [charge]});
    serde_json::from_value(plan).unwrap()
}

fn line(kind: &str, units: Option<&str>, amount: &str) -> Line {
    let items = Vec::from_iter(units.map(|units| json!({"quantity": units, "unit_price": 1})));
    let line = json!({"kind": kind, "meter": "units", "group": {}, "quantity": 1, "amount": amount, "plan": "pro",
        "plan_version": 1, "offsets": [], "charge": (kind == "usage").then_some(0), "items": items});
    serde_json::from_value(line).unwrap()
}

fn explain(plans: &[PricePlan], lines: &[Line], summary: &[Line], is_correction: bool) -> String {
    let total = &lines.iter().map(|line| &line.amount).sum();
    let (bill, mut texts) = (
        Bill {
            plans,
            total,
            is_correction,
            summary,
        },
        Vec::new(),
    );
    for calculation in bill.calculations(lines) {
        let steps = calculation.steps.iter();
        assert_eq!(
            steps.clone().map(|step| &step.amount).sum::<Decimal>(),
            calculation.amount
        );
        texts.push(Vec::from_iter(steps.map(|step| format!("{:?} {}", step.kind, step.amount))).join(", "));
    }
    texts.join("; ")
}

#[test]
fn each_adjustment_is_named() {
    let plans = [plan(&json!({"discount_percent": 20, "minimum": 10, "cap": 50}), false)];
    for (units, amount, expected) in [
        ("20", "16.00", "Price 20.00, Discount -4.00"),
        ("100", "50.00", "Price 100.00, Discount -20.00, Cap -30.00"),
        ("5", "10.00", "Price 5.00, Discount -1.00, Minimum 6.00"),
        ("20", "15.99", "Price 20.00, Discount -4.00, Rounding -0.01"),
        ("62.51", "50.00", "Price 62.51, Discount -12.50, Cap -0.01"),
    ] {
        assert_eq!(
            explain(&plans, &[line("usage", Some(units), amount)], &[], false),
            expected
        );
    }
}

#[test]
fn a_pool_is_explained_as_a_whole() {
    let plans = [plan(&json!({"discount_percent": 20}), true)];
    let lines = [line("usage", Some("60"), "32.00"), line("usage", None, "16.00")];
    assert_eq!(explain(&plans, &lines, &[], false), "Price 60.00, Discount -12.00");
    assert_eq!(explain(&[], &lines, &[], false), "Price 60.00, Other -12.00");
    let ([_, second_page], summary) = (lines, [line("usage", Some("60"), "48.00")]);
    assert_eq!(
        explain(&plans, &[second_page], &summary, false),
        "Price 60.00, Discount -12.00"
    );
}

#[test]
fn a_short_period_shows_its_proration() {
    let lines = [line("fee", None, "15.00"), line("minimum", None, "35.00")];
    assert_eq!(
        explain(&[plan(&json!({}), false)], &lines, &[], false),
        "Fee 30.00, Proration -15.00; PlanMinimum 100.00, Proration -50.00, OtherLines -15.00"
    );
}

#[test]
fn a_cap_limits_a_refund() {
    let (plans, lines) = (
        [plan(&json!({"cap": 50}), false)],
        [line("usage", Some("-30"), "-10.00")],
    );
    assert_eq!(explain(&plans, &lines, &[], true), "Price -30.00, Cap 20.00");
}

#[test]
fn plans_with_one_version_are_told_apart() {
    let plans = [json!({"cap": 90}), json!({"discount_percent": 50})].map(|adjust| plan(&adjust, false));
    let lines = [line("usage", Some("10"), "10.00"), line("usage", Some("10"), "5.00")];
    assert_eq!(
        explain(&plans, &lines, &[], false),
        "Price 10.00; Price 10.00, Discount -5.00"
    );
}

#[test]
fn the_bound_is_the_last_step() {
    let mut bounded = line("usage", Some("5"), "-490.00");
    bounded.bound = "-494.50".parse().ok();
    assert_eq!(
        explain(&[plan(&json!({"discount_percent": 10}), false)], &[bounded], &[], false),
        "Price 5.00, Discount -0.50, Bound -494.50"
    );
}
