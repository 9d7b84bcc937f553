//! What a customer may expect of any change within a period. These properties do not restate the rule for changes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use fastrand::Rng;
use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::harness::*;

const DAY_MS: i64 = 86_400_000;
const METERS: [&str; 8] = ["count", "sum", "min", "max", "mean", "latest", "distinct", "level"];

struct Used {
    day: i64,
    model: u8,
    value: i64,
}

/// A plan's days of April, from 0, and the length of its schedule's periods.
struct Stay {
    days: Range<i64>,
    period_days: i64,
}

struct April {
    stays: Vec<Stay>,
    events: Vec<Used>,
}

fn day(day: i64) -> Time {
    Time(time("04-01").0 + day * DAY_MS)
}

impl April {
    fn random(random: &mut Rng) -> Self {
        let ends = BTreeSet::from_iter((0..random.usize(1..4)).map(|_| random.i64(1..30)).chain([30]));
        let (mut stays, mut events, mut start) = (Vec::new(), Vec::new(), 0);
        for end in ends {
            let most = random.choice([3, 30, 1_000]).unwrap();
            for _ in 0..random.usize(..6) {
                events.push(Used {
                    day: random.i64(start..end),
                    model: random.u8(..2),
                    value: random.i64(1..=most),
                });
            }
            let period_days = if start == 0 {
                30
            } else {
                random.choice([30, 30, 30, 7, 365]).unwrap()
            };
            stays.push(Stay {
                days: start..end,
                period_days,
            });
            start = end;
        }
        events.sort_by_key(|event| event.day);
        April { stays, events }
    }

    /// Returns the lines of April, with the usage before the day `until`. A plan's version is its position.
    fn bill(&self, charges: &[Vec<Value>], until: i64) -> Vec<Line> {
        let kinds = [
            Meter::sum,
            Meter::min,
            Meter::max,
            Meter::mean,
            Meter::latest,
            Meter::distinct,
            Meter::level,
        ];
        let meters = kinds.iter().zip(&METERS[1..]).map(|(new, name)| new(name, "value"));
        let meters = meters
            .chain([Meter::count("count")])
            .map(|meter| meter.group_by(["model"]));
        let mut service = Service::partitioned(
            meters.fold(Metering::new(), Metering::meter),
            ProcessingOrder::EventTime,
            1,
        );
        for (version, (stay, charges)) in self.stays.iter().zip(charges).enumerate() {
            let plan = plan(json!(null), json!({"version": version, "charges": charges}));
            let schedule = json!({"anchor": "2026-04-01", "zone": "UTC", "unit": "day", "every": stay.period_days});
            let terms = json!({"at": day(stay.days.start), "schedule": schedule, "keep_period": true});
            service.command("03-31", &with(subscribe("04-01", plan), terms));
        }
        for (id, used) in self.events.iter().enumerate().filter(|(_, used)| used.day < until) {
            let data = json!({"model": used.model, "value": used.value});
            service.send(&event(&id.to_string(), &day(used.day).to_string(), data));
        }
        service.pass("05-01T02:00");
        assert_eq!(service.rejects(), []);
        service.statements().remove(0).lines
    }

    /// Returns what a model needs of a plan: the peak of the plan's own time, or the running total in a period of its schedule.
    fn needed(&self, meter: &str, stay: &Stay, model: u8) -> i64 {
        let on = |today: i64| {
            let period_start = today - today % stay.period_days;
            let from = match meter {
                "level" => 0,
                "count" | "sum" => period_start,
                _ => period_start.max(stay.days.start),
            };
            let events = self
                .events
                .iter()
                .filter(|it| it.model == model && (from..=today).contains(&it.day));
            let values = events.map(|it| it.value);
            match meter {
                "count" => values.count() as i64,
                "sum" | "level" => values.sum(),
                "distinct" => BTreeSet::from_iter(values).len() as i64,
                _ => values.max().unwrap_or(0),
            }
        };
        stay.days.clone().map(on).max().unwrap()
    }
}

/// Returns a price whose first `limit` units cost `low`, of one of five kinds. The last two are volume prices.
fn stepped(kind: u8, limit: i64, low: i64, high: i64, flat: i64) -> Value {
    let tiers = json!([{"up_to": limit, "unit": low, "flat": flat}, {"unit": high, "flat": high}]);
    let blocks = json!([{"size": limit.max(1), "max_blocks": 1, "price": low}, {"size": 7, "price": high}]);
    match kind {
        0 => json!({"graduated": tiers}),
        1 => json!({"package": {"size": 5 + low, "price": high, "free": limit}}),
        2 => json!({"graduated_blocks": blocks}),
        3 => json!({"volume": tiers}),
        _ => json!({"volume_blocks": blocks}),
    }
}

/// Returns a kind of price. Consecutive volume prices of a sum share their total, so a sum has one only in every other plan.
fn kind(random: &mut Rng, meter: &str, version: i64) -> u8 {
    let may_follow_volume = ["count", "sum"].contains(&meter) && version % 2 == 1;
    random.u8(..if may_follow_volume { 3 } else { 5 })
}

fn check_included_usage(seed: u64) {
    let random = &mut Rng::with_seed(seed);
    let (april, mut charges) = (April::random(random), Vec::new());
    for (version, stay) in (0..).zip(&april.stays) {
        let is_pooled = random.bool();
        charges.push(Vec::from(METERS.map(|meter| {
            let [a, b] = [0, 1].map(|model| april.needed(meter, stay, model));
            let limit = if is_pooled { a + b } else { a.max(b) };
            let price = stepped(kind(random, meter, version), limit, 0, 101 + version, 0);
            json!({"meter": meter, "price": price, "pooled": is_pooled})
        })));
    }
    for line in april.bill(&charges, 30) {
        assert!(line.amount.is_zero(), "seed {seed}: {line:?}");
    }
}

fn check_ended_prices(seed: u64) {
    let random = &mut Rng::with_seed(seed);
    let (april, mut charges) = (April::random(random), Vec::new());
    // Each plan has other amounts in every tier, so that each price ends with its plan.
    for version in 0..april.stays.len() as i64 {
        let is_pooled = random.bool();
        charges.push(Vec::from(METERS.map(|meter| {
            let [low, high, flat] = [(); 3].map(|()| 4 * random.i64(1..200) + version);
            let price = match random.u8(..5) {
                0 => json!({"per_unit": low}),
                _ => stepped(kind(random, meter, version), random.i64(1..40), low, high, flat),
            };
            json!({"meter": meter, "price": price, "pooled": is_pooled})
        })));
    }
    let last = random.usize(..april.stays.len() - 1);
    let [without, with] = [april.stays[last].days.end, 30].map(|until| {
        let mut amounts = BTreeMap::<_, Decimal>::new();
        for line in april.bill(&charges, until) {
            if line.plan_version as usize <= last {
                *amounts.entry((line.meter, line.plan_version)).or_default() += &line.amount;
            }
        }
        amounts
    });
    for (key, amount) in with {
        let before = without.get(&key).cloned().unwrap_or_default();
        assert!(amount <= before, "seed {seed}: {key:?} rises from {before} to {amount}");
    }
}

/// Checks both properties. The comparison with a batch computation calls this for each of its seeds.
pub(crate) fn check(seed: u64) {
    check_included_usage(seed);
    check_ended_prices(seed);
}

#[test]
fn included_usage_is_free() {
    (10..30).for_each(check_included_usage);
}

#[test]
fn later_usage_raises_no_ended_price() {
    (10..30).for_each(check_ended_prices);
}
