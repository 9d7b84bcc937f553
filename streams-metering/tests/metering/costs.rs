//! Budgets for work that an event or a period must not cause. Allocations stand for time, because a rating allocates for each line.

use serde_json::{Value, json};
use streams_core::test_driver::broker_of;
use streams_metering::inspect::{PERIODS_STORE, slice_facts};
use streams_metering::*;

use crate::harness::*;

fn allocations(work: impl FnOnce()) -> u64 {
    allocation_counter::measure(work).count_total
}

fn use_of(id: usize, model: usize, value: usize) -> Value {
    event(&id.to_string(), "01-10", json!({"units": value, "model": model}))
}

/// Returns a service whose customer has 100 lines of `units`, and one of `watched` with these thresholds.
fn with_many_lines(watched: fn(&str, &str) -> Meter, thresholds: &Value) -> Service {
    let metering = Metering::new().meter(Meter::sum("units", "units").group_by(["model"]));
    let mut service = Service::new(metering.meter(watched("watched", "units")));
    let plan = plan(json!({"per_unit": 1}), json!({"thresholds": thresholds}));
    service.command("01-01", &subscribe("01-01", plan));
    (0..100).for_each(|id| service.send(&use_of(id, id, 1 + id % 9)));
    service
}

#[test]
fn events_just_below_a_threshold_cause_no_rating() {
    for meter in [Meter::distinct, Meter::max, Meter::min, Meter::latest, Meter::mean] {
        let [near, far] = [10, 1_000_000].map(|level| {
            let mut service = with_many_lines(
                meter,
                &json!([{"name": "n", "meter": "watched", "at": {"levels": [level]}}]),
            );
            allocations(|| (100..300).for_each(|id| service.send(&use_of(id, 0, 1 + id % 9))))
        });
        assert!(near < 2 * far, "{:?}: {near} and {far}", meter("", "").name());
    }
}

#[test]
fn events_between_the_steps_of_a_price_cause_no_rating() {
    let blocks = json!([{"size": 1_000, "max_blocks": 2, "price": 10}, {"size": 500, "price": 10}]);
    for price in [
        json!({"package": {"size": 1_000, "price": 10}}),
        json!({"graduated": [{"up_to": 1_000, "unit": "0.0001", "flat": 10}, {"unit": "0.0001", "flat": 10}]}),
        json!({"volume": [{"up_to": 1_000, "unit": "0.0001", "flat": 10}, {"unit": 1}]}),
        json!({"graduated_blocks": blocks}),
        json!({"volume_blocks": blocks}),
    ] {
        // The 100 lines cost 1,000, and the next step of any of them raises the alert.
        let [watched, far] = [(price.clone(), 1_005), (json!({"per_unit": 1}), 1_000_000)].map(|(price, level)| {
            let mut service = Service::new(Metering::new().meter(Meter::sum("units", "units").group_by(["model"])));
            let budget = json!({"thresholds": [{"name": "budget", "at": {"levels": [level]}}]});
            service.command("01-01", &subscribe("01-01", plan(price, budget)));
            (0..100).for_each(|id| service.send(&use_of(id, id, 1)));
            allocations(|| (100..300).for_each(|id| service.send(&use_of(id, id % 100, 3))))
        });
        assert!(watched < 2 * far, "{price}: {watched} and {far}");
    }
}

#[test]
fn retries_for_a_final_period_cause_no_rating() {
    let [open, closed] = ["01-20", "02-03"].map(|now| {
        let mut service = with_many_lines(Meter::max, &json!([]));
        service.pass(now);
        let count = allocations(|| (0..300).for_each(|id| service.send(&use_of(id % 100, id % 100, 1 + id % 100 % 9))));
        service.pass("02-04");
        let id = format!("acme/{}", time("01-01"));
        let period: Period = service.driver.ttl_value(PERIODS_STORE, &id).unwrap().unwrap().value;
        assert_eq!((period.counts.duplicate, period.counts.billed), (300, 100));
        count
    });
    assert!(closed < 2 * open, "{closed} and {open}");
}

#[test]
fn an_earlier_event_does_not_rewrite_many_of_one_timestamp() {
    let mut service = Service::new(slice_facts(Metering::new().meter(Meter::sum("units", "units")), 20));
    service.command("01-01", &subscribe("01-01", per_unit("1")));
    (0..300).for_each(|id| service.send(&units(&id.to_string(), "01-15", 1)));
    let rows = |service: &Service| {
        broker_of(&service.driver)
            .read_committed("billing-metering-ledger-changelog")
            .len()
    };
    let before = rows(&service);
    service.send(&units("earlier", "01-14", 1_000));
    assert!(rows(&service) - before <= 5, "{} rows", rows(&service) - before);
    service.send(&units("same", "01-15", 10_000));
    service.pass("02-02");
    assert_eq!(service.totals(), ["01-01/final 11300.00"]);
}

#[test]
fn closing_a_period_stays_within_its_budget() {
    let mut service = Service::subscribed(per_unit("0.25"));
    (0..100).for_each(|id| service.send(&units(&id.to_string(), "01-15", 3)));
    let idle = allocations(|| service.pass("01-31"));
    let [draft, last] = ["02-01T00:01", "02-02"].map(|now| allocations(|| service.pass(now)).saturating_sub(idle));
    assert_eq!(service.totals(), ["01-01/final 75.00"]);
    // The final statement does not read the events again.
    assert!(
        draft <= 1_100 && last <= 1_100,
        "{draft} allocations for the draft, {last} for the final statement"
    );
}
