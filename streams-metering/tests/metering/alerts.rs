//! An alert comes from exactly the event that reaches its level, although most events cause no rating.

use std::collections::BTreeSet;

use fastrand::Rng;
use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::inspect::{Memo, slice_facts};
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
        let metering = Metering::new().meter(meter("units", "units").group_by(["model"]).allowing_negative());
        let mut service = Service::new(slice_facts(metering, random.choice([4, 30_000]).unwrap()));
        // At a price of 1, the amount is the quantity. Its rounding does not matter at whole levels with so few events.
        let watched = random.bool().then_some("units");
        let threshold = json!({"name": "n", "meter": watched, "at": {"levels": [7], "then_every": 7}});
        let more = json!({"thresholds": [threshold], "rounding": {"mode": "half_away", "places": 6}});
        service.command("01-01", &subscribe("01-01", plan(json!({"per_unit": 1}), more)));
        let (mut billed, mut reached) = (Vec::<(usize, i64, Value)>::new(), 0.0);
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

fn price_with_steps(random: &mut Rng) -> Value {
    let tier = |random: &mut Rng, up_to: Option<u8>| json!({"up_to": up_to, "unit": format!("{}e-3", 333 * random.u16(..3)), "flat": 3 * random.u8(..3)});
    let block = |random: &mut Rng, max: Option<u8>| json!({"size": random.u8(3..14), "max_blocks": max, "price": random.u8(1..6)});
    let tiers = [Some(random.u8(..15)), Some(random.u8(15..45)), None].map(|up_to| tier(random, up_to));
    let blocks = [Some(random.u8(..3)), Some(2), None].map(|max| block(random, max));
    match random.u8(..5) {
        0 => json!({"package": {"size": random.u8(3..14), "price": random.u8(1..6), "free": random.u8(..9)}}),
        1 => json!({"graduated": tiers}),
        2 => json!({"volume": tiers}),
        3 => json!({"graduated_blocks": blocks}),
        _ => json!({"volume_blocks": blocks}),
    }
}

/// The expected alerts follow from the amount and the balance that a query finds after each event.
#[test]
fn steps_of_a_price_delay_no_alert() {
    for seed in 0..40 {
        let mut random = Rng::with_seed(seed);
        let (is_sum, other) = (random.bool(), random.choice([Meter::max, Meter::distinct]).unwrap());
        let meter = if is_sum { Meter::sum } else { other };
        let mut service =
            Service::new(Metering::new().meter(meter("units", "units").group_by(["model"]).allowing_negative()));
        let draw_plan = |random: &mut Rng, version: u8| {
            let whens = [json!({"model": "0"}), json!({})].into_iter().skip(random.usize(..2));
            let charge = |when| json!({"meter": "units", "when": when, "pooled": random.bool(), "price": price_with_steps(random)});
            let budget = json!([{"name": "budget", "at": {"levels": [4], "then_every": 4}}]);
            with(
                per_unit("1"),
                json!({"version": version, "charges": Vec::from_iter(whens.map(charge)), "thresholds": budget}),
            )
        };
        service.command("01-01", &subscribe("01-01", draw_plan(&mut random, 1)));
        let grant = json!({"customer": "acme", "action": "grant", "id": "g", "amount": 100,
            "starts": time(random.choice(["01-01", "01-03"]).unwrap()), "low_balance": random.u8(70..95)});
        service.command("01-01", &grant);
        if random.u8(..4) == 0 {
            let change = crate::cases::change("01-03", draw_plan(&mut random, 2));
            service.command("01-01", &change);
        }
        service.pass("01-04");
        assert_eq!(service.rejects(), []);
        let (mut next_level, mut low) = (number("4"), Some(number(&grant["low_balance"].to_string())));
        // Flat fees have raised alerts already.
        for alert in service.read::<Alert>("alerts") {
            match &*alert.threshold {
                "budget" => next_level = &alert.level + &number("4"),
                _ => low = None,
            }
        }
        let mut reached_levels = |service: &mut Service, now: Time| {
            let found = service.inspect("acme", |account| account.allowance(now, &mut Memo::default()).unwrap());
            let mut levels = Vec::new();
            while next_level <= found.limits[0].used {
                levels.push(next_level.clone());
                next_level += &number("4");
            }
            levels.extend(low.take_if(|low| found.balance <= *low));
            levels
        };
        for step in 0..80 {
            let (now, is_rare) = (Time(time("01-04").0 + step), random.u8(..12) == 0);
            let at = if is_rare && random.bool() { time("01-02") } else { now };
            let value = match is_sum {
                true if is_rare => random.i64(-3..3),
                true => random.i64(0..4),
                false => random.i64(0..2 + step / 2),
            };
            let usage = event(
                &step.to_string(),
                &at.to_string(),
                json!({"units": value, "model": random.u8(..3).to_string()}),
            );
            service.write("usage", now, usage.to_string().as_bytes(), Headers::empty());
            let expected = reached_levels(&mut service, now);
            let levels = Vec::from_iter(service.read::<Alert>("alerts").into_iter().map(|alert| alert.level));
            assert_eq!(levels, expected, "seed {seed}, step {step}");
        }
    }
}

#[test]
fn a_late_event_or_a_refund_can_cross_a_step() {
    let package = json!({"package": {"size": 10, "price": 4}});
    let blocks = json!({"volume_blocks": [{"size": 10, "max_blocks": 1, "price": 8}, {"size": 10, "price": 2}]});
    // January has 4.00 until the last event, which makes it 8.00.
    for (price, events) in [
        (package, [("01-20", 10), ("02-01T00:10", 1), ("01-21", 1)]),
        (blocks, [("01-20", 14), ("01-21", 1), ("01-22", -6)]),
    ] {
        let budget = json!({"thresholds": [{"name": "budget", "at": {"levels": [5]}}]});
        let (mut service, mut now) = (Service::refunding(plan(price, budget)), Time(0));
        let alerts = events.map(|(at, value)| {
            now = now.max(time(at));
            service.write(
                "usage",
                now,
                units(at, at, value).to_string().as_bytes(),
                Headers::empty(),
            );
            service.read::<Alert>("alerts").len()
        });
        assert_eq!(alerts, [0, 0, 1]);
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
    let upgraded = topology(slice_facts(Metering::new().meter(Meter::max("units", "units")), 160));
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
