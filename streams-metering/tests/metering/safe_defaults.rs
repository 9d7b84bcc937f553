//! Mistakes of senders that a pipeline without any option must not bill.

use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::inspect::Pipeline;
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

const ORDERS: [ProcessingOrder; 2] = [ProcessingOrder::LogTime, ProcessingOrder::EventTime];

/// Checks the amount due and the rejects in both orders.
#[track_caller]
fn check_rejects(meter: &Meter, steps: &[Step<'_>], due: &str, reasons: &[RejectReason]) {
    for order in ORDERS {
        let mut service = run(order, Metering::new().meter(meter.clone()), steps, "05-04");
        assert_eq!(
            (service.due(), &service.rejects()[..]),
            (number(due), reasons),
            "{order:?}"
        );
    }
}

fn yen(fee: i64) -> Step<'static> {
    april(json!({"currency": "JPY", "fee": fee}))
}

fn credit(amount: &str, more: Value) -> Step<'static> {
    ("03-31", grant("04-01", 0, with(json!({"amount": amount}), more)))
}

#[test]
fn only_a_level_accepts_negative_values() {
    let steps = [april(json!({})), used("04-01", 30), used("04-16", -10)];
    for new in [Meter::sum, Meter::min, Meter::max, Meter::mean, Meter::latest] {
        check_rejects(&new("units", "units"), &steps, "30", &[RejectReason::Invalid]);
    }
    check(Meter::level("units", "units"), &steps, "05-02", "25");
    check(Meter::distinct("units", "units"), &steps, "05-02", "2");
    check(Meter::sum("units", "units").allowing_negative(), &steps, "05-02", "20");
}

#[test]
fn an_amendment_cannot_be_negative_and_zero_is_not() {
    let (first, negative) = (units("a", "04-05", 30), units("a", "04-05", -30));
    let steps = [
        april(json!({})),
        ("04-05", first.clone()),
        ("04-06", correction("1", time("04-06"), &first, Some(&negative))),
        ("04-07", event("zero", "04-07", json!({"units": "-0.0"}))),
    ];
    check_rejects(&Meter::sum("units", "units"), &steps, "30", &[RejectReason::Invalid]);
}

#[test]
fn backdating_is_limited_to_two_horizons() {
    let start = |at| [("04-01", subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": 31}))))];
    for at in ["2016-04-01T00:00:00Z", "01-20T23:59"] {
        check_rejects(&sum(), &start(at), "0", &[RejectReason::Refused]);
    }
    check_rejects(&sum(), &start("01-21"), "104", &[]);
    let longer = Metering::new().meter(sum()).max_backdating(100 * DAY, Time(0));
    assert_eq!(
        run(ProcessingOrder::LogTime, longer, &start("01-01"), "04-02").due(),
        number("93")
    );
}

#[test]
fn a_grant_that_its_currency_cannot_pay_is_refused() {
    let refused = [RejectReason::Refused];
    for terms in [json!({}), json!({"recurring": true}), json!({"currency": "jpy"})] {
        check_rejects(&sum(), &[yen(10), credit("0.4", terms)], "10", &refused);
    }
    check_rejects(
        &sum(),
        &[credit("0.4", json!({"currency": "JPY"})), yen(10)],
        "10",
        &refused,
    );
    check_rejects(
        &sum(),
        &[april(json!({"fee": 10})), credit("0.005", json!({}))],
        "10",
        &refused,
    );
    let points = april(json!({"currency": "points", "fee": 10, "rounding": {"mode": "ceil", "places": 0}}));
    check_rejects(&sum(), &[points, credit("0.5", json!({}))], "10", &refused);

    check_rejects(&sum(), &[yen(10), credit("4.00", json!({}))], "6", &[]);
    for (places, amount, due) in [(0, "0.50", "9.5"), (4, "0.0005", "9.9995")] {
        let plan = april(json!({"fee": 10, "rounding": {"mode": "ceil", "places": places}}));
        check_rejects(&sum(), &[plan, credit(amount, json!({}))], due, &[]);
    }
}

#[test]
fn a_grant_that_precedes_its_currency_pays_whole_units() {
    let steps = [credit("4.6", json!({})), yen(10)];
    check_rejects(&sum(), &steps, "6", &[RejectReason::Adjusted]);
    assert_eq!(live(&steps, "04-02").account().balance, number("0"));
}

#[test]
fn the_rest_of_a_finer_plan_pays_whole_units() {
    let fine = april(json!({"fee": "0.0005", "rounding": {"mode": "ceil", "places": 4}}));
    let steps = [
        fine,
        credit("1", json!({})),
        ("04-20", change("05-01", json!({"fee": 10}))),
    ];
    check(sum(), &steps, "06-02", "9.01");
}

#[test]
fn a_meter_reads_each_of_its_types() {
    let of_type = |kind, at| (at, with(units(at, at, 10), json!({"type": kind})));
    let steps = [
        april(json!({})),
        of_type("chat", "04-05"),
        of_type("image", "04-06"),
        of_type("login", "04-07"),
    ];
    check_rejects(
        &sum().of_type("chat").of_type("image"),
        &steps,
        "20",
        &[RejectReason::NoMeter],
    );
}

#[test]
fn a_repeated_cancellation_without_an_id_ends_no_later_subscription() {
    let start = |at| subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": 30})));
    for (again, due) in [("03-01", "90"), ("02-01", "120")] {
        for repeated in ["01-26", "04-05"] {
            let steps = [
                ("01-01", start("01-01")),
                ("01-20", cancel("02-01")),
                ("01-25", start(again)),
                (repeated, cancel("02-01")),
            ];
            check_rejects(&sum(), &steps, due, &[RejectReason::Refused]);
        }
    }
}

#[test]
fn a_withdrawn_cancellation_can_be_sent_again_without_an_id() {
    let (leave, stay) = (cancel("05-01"), command("withdraw", json!({"id": "stay"})));
    let steps = [
        april(json!({"fee": 30})),
        ("04-05", leave.clone()),
        ("04-06", stay),
        ("04-07", leave),
    ];
    check(sum(), &steps, "07-02", "30");
}

#[test]
fn usage_that_misses_its_price_is_reported_and_can_be_billed() {
    let large = with(
        priced(json!({"per_unit": 1}), json!({"when": {"model": "large"}})),
        json!({"fee": 20}),
    );
    let mut steps = vec![
        april(large),
        ("04-05", event("a", "04-05", json!({"units": 7, "model": "Large"}))),
    ];
    check_rejects(&sum(), &steps, "20", &[RejectReason::Unpriced]);
    let reject = live(&steps, "05-02").read::<Reject>("rejects").remove(0);
    assert!(
        reject.message.contains("\"Large\"") && reject.origin.offset == 0,
        "{reject:?}"
    );

    let plan = plan(json!({"per_unit": 1}), json!({"fee": 20}));
    steps.push((
        "05-03",
        command("rerate", json!({"period": time("04-05"), "plan": plan, "apply": true})),
    ));
    check_rejects(&sum(), &steps, "27", &[RejectReason::Unpriced]);
    // A meter that a plan does not charge at all is free, even if the next plan charges it.
    let upgrade = ("04-16", change("04-16", json!({})));
    check_rejects(
        &sum(),
        &[april(json!({"charges": []})), used("04-05", 7), upgrade],
        "0",
        &[],
    );
}

#[test]
fn only_declared_limits_can_be_asked_for() {
    let pipeline = Pipeline::of(&topology(Metering::new().meter(sum()).limit("quota"))).unwrap();
    assert!(pipeline.check_limit("quota").is_ok());
    let error = pipeline.check_limit("qouta").unwrap_err().to_string();
    assert!(error.contains("\"qouta\"") && error.contains("[\"quota\"]"), "{error}");
}
