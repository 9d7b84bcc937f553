//! Statements that are spread over an interval.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use streams_core::test_driver::{broker_of, pass_time_to};
use streams_dsl::lock::{LockVerdict, TopologyLock};
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

const SPREAD_MS: i64 = 600_000;

fn metering() -> Metering {
    Metering::new().meter(Meter::sum("units", "units"))
}

fn spread(from: &str) -> Metering {
    metering().spread_closing(10 * MINUTE, time(from))
}

fn live(metering: Metering) -> Service {
    Service::in_order(metering, ProcessingOrder::LogTime)
}

fn wait_until(service: &mut Service, time: Time) {
    pass_time_to(&mut service.driver, time.0).unwrap();
}

/// Returns each statement's id, and how long after the end of its period it was issued.
fn delays(service: &Service) -> Vec<(String, i64)> {
    let records = broker_of(&service.driver).read_committed("statements").into_iter();
    let delays = records.map(|(_, record)| {
        let statement: Statement = serde_json::from_slice(&record.value.unwrap()).unwrap();
        (statement.id, record.timestamp_ms - statement.end.0)
    });
    delays.collect()
}

fn with_quota() -> Value {
    let quota = json!({"thresholds": [{"name": "quota", "meter": "units", "at": {"levels": [10]}}]});
    subscribe("01-01", plan(json!({"per_unit": 1}), quota))
}

#[test]
fn each_customer_has_a_constant_closing_delay_within_the_spread() {
    let mut service = live(spread("02-01"));
    for number in 0..50 {
        let customer = json!({"customer": format!("c{number}")});
        service.command("01-01", &with(subscribe("01-01", per_unit("1")), customer));
    }
    wait_until(&mut service, time("04-02"));
    let (all, mut shares) = (delays(&service), BTreeSet::new());
    for number in 0..50 {
        let own = all.iter().filter(|(id, _)| id.starts_with(&format!("c{number}/")));
        let own = Vec::from_iter(own.map(|(_, delay_ms)| *delay_ms));
        let (share, grace) = (own[2], 3_600_000);
        assert_eq!(own, [0, grace, share, share + grace, share, share + grace]);
        assert!((0..SPREAD_MS).contains(&share), "{share}");
        shares.insert(share / 60_000);
    }
    assert!(shares.len() >= 9, "{shares:?}");
}

/// A replay by a later release must give the same statements.
#[test]
fn a_customers_share_never_changes() {
    let mut service = live(spread("01-01"));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    wait_until(&mut service, time("02-01T00:30"));
    assert_eq!(
        delays(&service),
        [("acme/2026-01-01T00:00:00.000Z/draft".to_owned(), ACME_MS)]
    );
}

const ACME_MS: i64 = 589004;

#[test]
fn a_waiting_draft_does_not_delay_the_next_periods_alert() {
    // The second event is for February, and arrives just before or just after its start.
    for written_ms in [-2_000, 2_000] {
        let mut service = live(spread("01-01"));
        service.command("01-01", &with_quota());
        service.send(&units("a", "01-20", 50));
        let (event, written) = (units("b", "02-01", 10), Time(time("02-01").0 + written_ms));
        service.write("usage", written, event.to_string().as_bytes(), Headers::empty());
        wait_until(&mut service, Time(time("02-01").0 + 5_000));
        let starts = Vec::from_iter(service.read::<Alert>("alerts").iter().map(|alert| alert.start));
        assert_eq!(starts, [time("01-01"), time("02-01")], "{written_ms}");
        assert_eq!(delays(&service), []);
        wait_until(&mut service, time("02-02"));
        assert_eq!(
            Vec::from_iter(delays(&service).iter().map(|it| it.1)),
            [ACME_MS, ACME_MS + 3_600_000]
        );
    }
}

#[test]
fn a_grant_that_expires_before_the_draft_still_alerts() {
    let [plain, delayed] = [metering(), spread("01-01")].map(|metering| {
        let mut service = live(metering);
        let grant = json!({"customer": "acme", "action": "grant", "id": "g", "amount": 50, "low_balance": 15,
            "starts": time("01-01"), "expires": time("02-01T00:05")});
        service.command("01-01", &grant);
        service.command(
            "01-01",
            &subscribe("01-01", plan(json!({"per_unit": 1}), json!({"fee": 20}))),
        );
        wait_until(&mut service, time("02-02"));
        Vec::from_iter(service.read::<Alert>("alerts").into_iter().map(|alert| alert.value))
    });
    assert_eq!([plain, delayed], [[number("10")], [number("10")]]);
}

#[test]
fn a_late_event_before_the_delayed_final_needs_no_correction() {
    let mut service = live(spread("01-01"));
    service.command("01-01", &with_quota());
    let written = Time(time("02-01T01:00").0 + ACME_MS - 1);
    service.write(
        "usage",
        written,
        units("a", "01-31", 12).to_string().as_bytes(),
        Headers::empty(),
    );
    let closed_at = service.inspect("acme", |account| account.outcomes(0).unwrap().closed_at);
    assert_eq!(closed_at, Some(Time(written.0 + 1)));
    wait_until(&mut service, time("02-02"));
    assert_eq!(service.totals(), ["01-01/final 12.00"]);
    assert_eq!(service.read::<Alert>("alerts").len(), 1);
}

#[test]
fn timer_set_before_the_spread_does_not_split_a_correction() {
    let [upgraded, replayed] = [metering(), spread("02-15")].map(|first| {
        let mut service = live(first);
        service.command("01-01", &subscribe("01-01", per_unit("1")));
        wait_until(&mut service, time("02-10"));
        let config = StreamsConfig::new("billing", "localhost:9092").processing_order(ProcessingOrder::LogTime);
        (service
            .driver
            .restart_with(topology(spread("02-15")).with_time_settings(&config)))
        .unwrap();
        for (id, written_ms) in [("a", -1_000), ("b", 1_000)] {
            let (event, written) = (units(id, "01-31", 1), Time(time("03-01").0 + written_ms));
            service.write("usage", written, event.to_string().as_bytes(), Headers::empty());
        }
        wait_until(&mut service, time("03-02"));
        delays(&service)
    });
    assert_eq!((upgraded.len(), &upgraded), (5, &replayed));
}

#[test]
fn a_spread_must_fit_in_the_horizon() {
    let metering = metering().spread_closing(35 * DAY, Time(0));
    let error = metering.attach::<CloudEvent>(&StreamsBuilder::new(), "usage", "accounts");
    assert!(error.is_err_and(|error| error.to_string().contains("shorter than the horizon")));
}

#[test]
fn recorded_spread_can_be_superseded_but_not_changed_or_removed() {
    let lock = |metering| TopologyLock::of(&topology(metering)).unwrap();
    let is_compatible = |new| lock(new).compare(&lock(spread("02-01"))).verdict() == Some(LockVerdict::Compatible);
    assert!(is_compatible(spread("02-01").spread_closing(HOUR, time("03-01"))));
    assert!(!is_compatible(spread("03-01")) && !is_compatible(metering()));
}
