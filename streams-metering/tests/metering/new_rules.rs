//! The records before `Metering::new_rules_from` keep the rules of 0.1.5.

use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::inspect::WRITTEN_HEADER;
use streams_metering::*;

use crate::cases::*;
use crate::harness::*;

const ORDERS: [ProcessingOrder; 2] = [ProcessingOrder::LogTime, ProcessingOrder::EventTime];

fn upgraded(at: &str) -> Metering {
    Metering::new()
        .meter(Meter::sum("units", "units"))
        .new_rules_from(time(at))
}

fn spelled(time: &str, amount: i64) -> Value {
    with(units(time, "04-01", amount), json!({"time": time}))
}

/// Returns one case for each rule. Its last record is written on 20 April. The amounts are due by 2 June, under the earlier rules
/// and under the new ones.
fn cases() -> Vec<(Vec<Step<'static>>, [&'static str; 2])> {
    let (free, paid) = (april(json!({})), april(json!({"fee": 30})));
    let monthly = |at| subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": 30})));
    let long_cancel = command("cancel", json!({"at": "2026-05-01T00:00:00.000000000001Z"}));
    let offset_cancel = command("cancel", json!({"at": "2026-05-02T00:00:00+24:00"}));
    let yen = april(json!({"currency": "JPY", "fee": 10}));
    let last = |record| ("04-20", record);
    vec![
        (vec![free.clone(), last(units("a", "04-05", -30))], ["-30", "0"]),
        (vec![last(monthly("01-01"))], ["150", "0"]),
        (
            vec![yen, last(grant("04-01", 0, json!({"amount": "0.4"})))],
            ["19.6", "20"],
        ),
        (
            vec![free.clone(), last(spelled("2026-04-05T00:00:00.123456789012Z", 7))],
            ["0", "7"],
        ),
        (vec![free, last(spelled("2026-04-05T00:00:00+24:00", 7))], ["7", "0"]),
        (vec![paid.clone(), last(long_cancel)], ["60", "30"]),
        (vec![paid.clone(), last(offset_cancel)], ["30", "60"]),
        (
            vec![paid.clone(), ("04-05", cancel("05-01")), last(monthly("04-16"))],
            ["30", "60"],
        ),
        (
            vec![
                paid,
                ("04-05", cancel("04-16")),
                ("04-06", monthly("05-01")),
                last(cancel("04-16")),
            ],
            ["15", "45"],
        ),
    ]
}

#[test]
fn the_time_at_which_a_record_was_written_decides() {
    for (steps, due) in cases() {
        for (from, due) in ["2026-04-20T00:00:00.001Z", "04-20"].into_iter().zip(due) {
            for order in ORDERS {
                let service = run(order, upgraded(from), &steps, "06-02");
                assert_eq!(service.due(), number(due), "{order:?} from {from}: {steps:?}");
            }
        }
    }
}

#[test]
fn two_types_select_nothing_under_the_earlier_rules() {
    let metering = Metering::new().meter(sum().of_type("call").of_type("chat"));
    let (early, late) = (used("04-05", 1), used("04-15", 20));
    let void = ("04-21", correction("1", time("04-21"), &late.1, None));
    let steps = [april(json!({})), early, late, used("04-16", 300), void];
    let mut service = run(
        ProcessingOrder::LogTime,
        metering.new_rules_from(time("04-10")),
        &steps,
        "05-02",
    );
    assert_eq!(
        (service.due(), service.rejects()),
        (number("300"), vec![RejectReason::NoMeter])
    );
}

#[test]
fn earlier_events_can_be_retried_voided_and_amended() {
    let earlier = [
        units("a", "04-05", -30),
        units("b", "04-05", -400),
        spelled("2026-04-05T00:00:00+24:00", 7),
    ];
    let mut steps = vec![april(json!({}))];
    steps.extend(earlier.iter().map(|event| ("04-06", event.clone())));
    let [voided, amended, offset] = &earlier;
    let later = [
        voided.clone(),
        correction("1", time("05-03"), voided, None),
        correction("2", time("05-03"), amended, Some(&units("b", "04-05", 400))),
        correction("3", time("05-03"), offset, None),
    ];
    steps.extend(later.map(|record| ("05-03", record)));
    for order in ORDERS {
        let mut service = run(order, upgraded("05-02"), &steps, "05-04");
        assert_eq!(service.statements()[0].total, number("-423"));
        assert_eq!((service.due(), service.rejects()), (number("400"), vec![]), "{order:?}");
    }
}

#[test]
fn a_sender_cannot_backdate_a_record_into_the_earlier_rules() {
    let old = time("04-05").to_string();
    let header = Headers::from_iter([(WRITTEN_HEADER, Some(old.as_bytes()))]);
    for (timestamp, headers) in [("04-20", &header), ("04-05", Headers::empty())] {
        let mut service = Service::partitioned(upgraded("04-10"), ProcessingOrder::LogTime, 1);
        service.command("03-31", &april(json!({"currency": "JPY"})).1);
        service.send(&units("a", "04-20", 10));
        service.pass("04-20");
        for (topic, record) in [
            ("usage", units("b", "04-05", -30)),
            ("accounts", grant("04-01", 0, json!({"amount": "0.4"}))),
            ("accounts", subscribe("01-01", per_unit("1"))),
        ] {
            service.write(topic, time(timestamp), record.to_string().as_bytes(), headers);
        }
        service.pass("05-02");
        assert_eq!(
            (service.due(), service.rejects().len()),
            (number("10"), 3),
            "{timestamp}"
        );
    }
}

#[test]
fn an_earlier_grant_pays_its_fraction_after_the_new_rules_have_begun() {
    let mut service = Service::partitioned(upgraded("04-10"), ProcessingOrder::EventTime, 1);
    let (_, start) = april(json!({"currency": "JPY", "fee": 10}));
    service.command("03-31", &start);
    service.command("04-09", &grant("04-01", 0, json!({"amount": "0.4"})));
    service.driver.restart().unwrap();
    service.pass("05-02");
    assert_eq!((service.due(), service.rejects()), (number("9.6"), vec![]));
}

#[test]
fn a_limit_from_before_the_upgrade_stays() {
    let start = |at| [("04-20", subscribe(at, plan(json!({"per_unit": 1}), json!({"fee": 30}))))];
    for from in ["04-10", "05-01"] {
        for (days, at, due) in [(10, "04-01", "0"), (200, "01-01", "120")] {
            let metering = upgraded(from).max_backdating(days * DAY, Time(0));
            assert_eq!(
                run(ProcessingOrder::LogTime, metering, &start(at), "05-02").due(),
                number(due)
            );
        }
    }
}

#[test]
fn a_time_that_has_passed_cannot_be_changed() {
    // The driver's wall clock is in 2030.
    for (old, new, is_accepted) in [
        ("04-10", "04-10", true),
        ("04-10", "04-20", false),
        ("04-10", "04-01", false),
        ("2031-01-01T00:00:00Z", "2032-01-01T00:00:00Z", true),
        ("2072-01-01T00:00:00Z", "2032-01-01T00:00:00Z", true),
        ("2072-01-01T00:00:00Z", "04-10", false),
    ] {
        let mut service = Service::partitioned(upgraded(old), ProcessingOrder::EventTime, 1);
        service.send(&units("a", "04-15", 1));
        let error = service.driver.restart_with(topology(upgraded(new))).err();
        assert_eq!(error.is_none(), is_accepted, "{old} to {new}: {error:?}");
        assert!(error.is_none_or(|error| error.to_string().contains("new_rules_from")));
    }
}
