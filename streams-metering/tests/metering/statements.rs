//! Drafts, final statements and corrections.

use serde_json::json;
use streams_metering::*;

use crate::harness::*;

fn volume() -> serde_json::Value {
    json!({"volume": [{"up_to": 15, "unit": 10}, {"unit": 5}]})
}

#[test]
fn period_statement_is_drafted_at_end_and_finalized_after_grace() {
    let mut service = Service::subscribed(per_unit("0.125"));
    service.send(&units("a", "01-10", 1));
    service.pass("02-01");
    let [draft] = &service.read::<Statement>("statements")[..] else {
        panic!("expected one draft")
    };
    assert_eq!(
        (&*draft.id, draft.total.to_string()),
        ("acme/2026-01-01T00:00:00.000Z/draft", "0.13".into())
    );

    service.send(&units("b", "01-31T23:59", 1));
    service.pass("02-01T00:59");
    assert_eq!(service.totals(), [""; 0]);
    service.pass("02-01T01:00");
    let [last] = &service.read::<Statement>("statements")[..] else {
        panic!("expected one statement")
    };
    assert_eq!((last.kind, last.due.to_string()), (StatementKind::Final, "0.25".into()));
    let line = &last.lines[0];
    assert_eq!(
        (&line.quantity, &*line.plan, line.plan_version),
        (&number("2"), "pro", 1)
    );
    assert_eq!(
        (line.offsets.len(), line.offsets[0].first, line.offsets[0].last),
        (1, 0, 1)
    );
}

#[test]
fn a_customer_without_events_owes_the_minimum_until_cancellation() {
    let mut service = Service::subscribed(plan(json!({"per_unit": 1}), json!({"fee": 20, "minimum": 62})));
    service.command(
        "01-02",
        &json!({"customer": "acme", "action": "cancel", "at": time("03-11")}),
    );
    service.driver.restart().unwrap();
    service.pass("12-01");
    assert_eq!(
        service.totals(),
        ["01-01/final 62.00", "02-01/final 62.00", "03-01/final 20.00"]
    );
}

#[test]
fn a_correction_is_the_difference_of_the_prices_of_the_totals() {
    let mut service = Service::subscribed(plan(volume(), json!({})));
    service.send(&units("a", "01-10", 15));
    service.pass("02-02");
    let late = units("b", "01-20", 1);
    service.send(&late);
    service.driver.restart().unwrap();
    let amended = units("b", "01-21", 5);
    service.send(&correction("1", time("02-03"), &late, Some(&amended)));
    service.send(&correction("2", time("02-04"), &amended, None));
    let expected = [
        "final 150.00",
        "correction-1 -70.00",
        "correction-2 20.00",
        "correction-3 50.00",
    ];
    assert_eq!(service.totals(), expected.map(|total| format!("01-01/{total}")));

    // Retries of any version and of both corrections change nothing.
    service.send(&late);
    service.send(&correction("1", time("02-05"), &late, Some(&amended)));
    service.send(&correction("2", time("02-05"), &amended, None));
    assert_eq!((service.totals(), service.rejects()), (vec![], vec![]));
    service.send(&correction("3", time("02-05"), &amended, None));
    service.send(&correction("4", time("02-05"), &units("never", "01-20", 1), None));
    assert_eq!(service.rejects(), [RejectReason::UnknownOriginal; 2]);
}

#[test]
fn an_amendment_can_move_usage_to_another_period_and_customer() {
    let mut service = Service::subscribed(per_unit("1"));
    let mut other = subscribe("01-01", per_unit("2"));
    other["customer"] = "acme/2026".into();
    service.command("01-01", &other);
    let original = units("a", "01-10", 7);
    service.send(&original);
    service.pass("02-02");
    assert_eq!(service.totals().len(), 2);
    let mut moved = units("a", "02-01", 7);
    moved["subject"] = "acme/2026".into();
    service.send(&correction("1", time("02-03"), &original, Some(&moved)));
    assert_eq!(service.totals(), ["01-01/correction-1 -7.00"]);
    service.pass("03-02");
    let mut totals = service.totals();
    totals.sort();
    assert_eq!(totals, ["02-01/final 0.00", "02-01/final 14.00"]);
}

#[test]
fn a_scheduled_plan_applies_by_event_time_and_fees_are_prorated() {
    let mut service = Service::subscribed(plan(json!({"per_unit": 1}), json!({"fee": 31})));
    let next = subscribe("01-11", plan(json!({"per_unit": 2}), json!({"fee": 62, "version": 2})));
    service.command("01-02", &next);
    service.command("01-03", &next);
    service.send(&units("new", "01-11", 100));
    service.send(&units("old", "01-10T23:59", 1000));
    service.pass("02-02");
    assert_eq!(service.totals(), ["01-01/final 1010.00", "01-11/final 242.00"]);
    assert_eq!(service.rejects(), []);
}

#[test]
fn re_rating_shows_the_difference_before_it_is_applied() {
    let mut service = Service::subscribed(per_unit("1"));
    service.send(&units("a", "01-10", 20));
    service.pass("02-02");
    let plan = plan(volume(), json!({"version": 2}));
    let mut rerate = json!({"customer": "acme", "action": "rerate", "period": time("01-15"), "plan": plan});
    service.command("02-03", &rerate);
    service.send(&units("b", "01-10", 1));
    rerate["apply"] = true.into();
    service.command("02-04", &rerate);
    service.command("02-04", &rerate);
    let totals: Vec<_> = service
        .read::<Statement>("statements")
        .iter()
        .map(|s| (s.kind, s.total.to_string()))
        .collect();
    use StatementKind::*;
    let expected = [
        (Draft, "20.00"),
        (Final, "20.00"),
        (Preview, "80.00"),
        (Correction, "1.00"),
        (Correction, "84.00"),
    ];
    assert_eq!(totals, expected.map(|(kind, total)| (kind, total.to_owned())));
}

#[test]
fn each_group_has_its_line_and_unpriced_usage_stays_visible() {
    let mut service = Service::new(Metering::new().meter(Meter::sum("units", "units").group_by(["model"])));
    let charge =
        |model, price, adjust| json!({"meter": "units", "when": {"model": model}, "price": price, "adjust": adjust});
    let charges = [
        charge(
            "a",
            json!({"percentage": {"percent": 10, "min": 2, "max": 5}}),
            json!({}),
        ),
        charge("b", json!({"per_unit": 10}), json!({"discount_percent": 50, "cap": 60})),
        charge("idle", json!({"per_unit": 1}), json!({"minimum": 3})),
    ];
    service.command(
        "01-01",
        &subscribe("01-01", plan(json!(null), json!({"charges": charges}))),
    );
    for (id, (model, units)) in [("a", 1), ("a", 30), ("a", 900), ("b", 13), ("c", 4)]
        .into_iter()
        .enumerate()
    {
        service.send(&event(
            &id.to_string(),
            "01-02",
            json!({"model": model, "units": units}),
        ));
    }
    assert_eq!(
        service.lines(),
        ["units 931 10.00", "units 13 60.00", "units 4 0", "units 0 3.00"]
    );
    assert_eq!(service.account().periods[0].lines()[2].kind, LineKind::Unpriced);
}

#[test]
fn scheduled_changes_can_be_sent_in_any_order_withdrawn_and_cancelled() {
    let fee = |fee: i64| plan(json!({"per_unit": 1}), json!({"fee": fee}));
    let mut service = Service::subscribed(fee(31));
    for (at, amount) in [
        ("03-01", 31),
        ("02-01", 5),
        ("01-11", 900),
        ("01-11", 31),
        ("05-01", 900),
    ] {
        service.command("01-02", &subscribe(at, fee(amount)));
    }
    service.command(
        "01-03",
        &json!({"customer": "acme", "action": "cancel", "at": time("04-01")}),
    );
    service.pass("12-01");
    assert_eq!(
        service.totals(),
        ["01-01/final 31.00", "02-01/final 5.00", "03-01/final 31.00"]
    );
}
