//! An alert comes from exactly the event that reaches its level, although most events cause no rating.

use std::collections::BTreeSet;

use fastrand::Rng;
use serde_json::json;
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

type Quantity = fn(&[i64]) -> f64;

#[allow(clippy::cast_precision_loss, reason = "small numbers")]
const METERS: [(fn(&str, &str) -> Meter, Quantity); 5] = [
    (Meter::distinct, |values| BTreeSet::from_iter(values).len() as f64),
    (Meter::max, |values| values.iter().max().copied().unwrap_or(0) as f64),
    (Meter::min, |values| values.iter().min().copied().unwrap_or(0) as f64),
    (Meter::latest, |values| values.last().copied().unwrap_or(0) as f64),
    (Meter::mean, |values| {
        values.iter().sum::<i64>() as f64 / values.len().max(1) as f64
    }),
];

#[test]
fn each_level_is_reported_by_the_event_that_reaches_it() {
    for seed in 0..40 {
        let (mut random, (meter, quantity)) = (Rng::with_seed(seed), METERS[seed as usize % METERS.len()]);
        let metering = Metering::new().meter(meter("units", "units").group_by(["model"]));
        let mut service = Service::new(metering.slice_facts(random.choice([4, 30_000]).unwrap()));
        // At a price of 1, the amount is the quantity. Its rounding does not matter at whole levels with so few events.
        let watched = random.bool().then_some("units");
        let threshold = json!({"name": "n", "meter": watched, "at": {"levels": [7], "then_every": 7}});
        let more = json!({"thresholds": [threshold], "rounding": {"mode": "half_away", "places": 6}});
        service.command("01-01", &subscribe("01-01", plan(json!({"per_unit": 1}), more)));
        let (mut billed, mut reached) = (Vec::<(usize, i64, serde_json::Value)>::new(), 0.0);
        for step in 0..60 {
            let now = Time(time("01-02").0 + step);
            if !billed.is_empty() && random.u8(..8) == 0 {
                let (.., original) = billed.remove(random.usize(..billed.len()));
                service.send(&correction(&step.to_string(), now, &original, None));
            } else {
                let (model, value) = (random.usize(..2), random.i64(0..4 + step));
                let event = event(
                    &step.to_string(),
                    &now.to_string(),
                    json!({"units": value, "model": model}),
                );
                service.send(&event);
                billed.push((model, value, event));
            }
            let values = |model| Vec::from_iter(billed.iter().filter(|it| it.0 == model).map(|it| it.1));
            let levels = ((quantity(&values(0)) + quantity(&values(1)) + 1e-9) / 7.0)
                .floor()
                .max(reached);
            let is_due = std::mem::replace(&mut reached, levels) < levels;
            assert_eq!(
                !service.read::<Alert>("alerts").is_empty(),
                is_due,
                "seed {seed}, step {step}"
            );
        }
    }
}

#[test]
fn headroom_from_an_earlier_release_misses_no_alert() {
    // For a sum, the ledger stores the headroom that 0.1.2 stored for any meter.
    let mut service = Service::summing();
    let budget = json!({"thresholds": [{"name": "budget", "at": {"levels": [100]}}]});
    let price = json!({"percentage": {"percent": 0, "per_event": 1}});
    service.command("01-01", &subscribe("01-01", plan(price, budget)));
    service.send(&with(units("other", "01-02", 1), json!({"subject": "globex"})));
    assert_eq!(
        service.inspect("acme", |account| account.account().unwrap().periods.len()),
        1
    );
    let config = StreamsConfig::new("billing", "localhost:9092").processing_order(ProcessingOrder::EventTime);
    let upgraded = topology(Metering::new().meter(Meter::max("units", "units")).slice_facts(160));
    service
        .driver
        .restart_with(upgraded.with_time_settings(&config))
        .unwrap();
    for id in 0..100 {
        service.send(&units(&id.to_string(), "01-02", if id == 0 { 9 } else { 1 }));
    }
    service.send(&units("later", "01-03", 1));
    let values = Vec::from_iter(service.read::<Alert>("alerts").into_iter().map(|alert| alert.value));
    assert_eq!(values, [number("100")]);
}
