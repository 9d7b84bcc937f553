//! What a customer may expect of any change within a period. These properties do not restate the rule for changes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use fastrand::Rng;
use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::*;

use crate::cases::cancel;
use crate::harness::*;

const DAY_MS: i64 = 86_400_000;
pub(crate) const METERS: [&str; 8] = ["count", "sum", "min", "max", "mean", "latest", "distinct", "level"];

#[derive(Clone, Debug)]
struct Used {
    day: i64,
    model: u8,
    value: i64,
}

/// A plan's days of April, from 0, and the length of its schedule's periods.
#[derive(Debug)]
struct Stay {
    days: Range<i64>,
    period_days: i64,
}

#[derive(Debug)]
struct April {
    stays: Vec<Stay>,
    events: Vec<Used>,
    cancelled_day: Option<i64>,
}

pub(crate) fn day(day: i64) -> Time {
    Time(time("04-01").0 + day * DAY_MS)
}

/// Returns the `METERS`, by model. The level reads `change`, and the others `value`.
pub(crate) fn all_meters() -> Metering {
    let kinds = [
        Meter::sum,
        Meter::min,
        Meter::max,
        Meter::mean,
        Meter::latest,
        Meter::distinct,
    ];
    let meters = kinds.iter().zip(&METERS[1..]).map(|(new, name)| new(name, "value"));
    let meters = meters.chain([Meter::level("level", "change"), Meter::count("count")]);
    meters.fold(Metering::new(), |all, meter| {
        all.meter(meter.group_by(["model"]).allowing_negative())
    })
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
        April {
            stays,
            events,
            cancelled_day: None,
        }
    }

    /// Returns the lines of April, with the usage before the day `until`. A plan's version is its position, and a null is no charge.
    fn bill(&self, charges: &[Vec<Value>], until: i64) -> Vec<Line> {
        let mut service = Service::partitioned(all_meters(), ProcessingOrder::EventTime, 1);
        for (version, (stay, charges)) in self.stays.iter().zip(charges).enumerate() {
            let charges = Vec::from_iter(charges.iter().filter(|charge| !charge.is_null()));
            let plan = plan(json!(null), json!({"version": version, "charges": charges}));
            let schedule = json!({"anchor": "2026-04-01", "zone": "UTC", "unit": "day", "every": stay.period_days});
            let terms = json!({"at": day(stay.days.start), "schedule": schedule, "keep_period": true});
            service.command("03-31", &with(subscribe("04-01", plan), terms));
        }
        if let Some(end) = self.cancelled_day {
            service.command("03-31", &cancel(&day(end).to_string()));
        }
        for (id, used) in self.events.iter().enumerate().filter(|(_, used)| used.day < until) {
            let data = json!({"model": used.model, "value": used.value, "change": used.value});
            service.send(&event(&id.to_string(), &day(used.day).to_string(), data));
        }
        service.pass("05-01T02:00");
        // Some plans charge only one model.
        assert!(service.rejects().iter().all(|reason| *reason == RejectReason::Unpriced));
        service.statements().remove(0).lines
    }

    /// Returns the amounts of the plans up to `last`, by meter and plan.
    fn amounts(&self, charges: &[Vec<Value>], until: i64, last: usize) -> BTreeMap<(String, u32), Decimal> {
        let mut amounts = BTreeMap::<_, Decimal>::new();
        for line in self.bill(charges, until) {
            if line.plan_version as usize <= last {
                *amounts.entry((line.meter, line.plan_version)).or_default() += &line.amount;
            }
        }
        amounts
    }

    /// Returns the least that one of the plans would charge for a meter if it applied to the whole month.
    fn cheapest_alone(&self, charges: &[Vec<Value>], meter: &str) -> Decimal {
        let whole_month = April {
            stays: vec![Stay {
                days: 0..30,
                period_days: 30,
            }],
            events: self.events.clone(),
            cancelled_day: None,
        };
        let alone = |plan: &Vec<Value>| {
            let mut amounts = whole_month.amounts(std::slice::from_ref(plan), 30, 0);
            amounts.remove(&(meter.to_owned(), 0)).unwrap_or_default()
        };
        charges.iter().map(alone).min().unwrap()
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

fn is_sum(meter: &str) -> bool {
    ["count", "sum"].contains(&meter)
}

/// Returns whether two consecutive charges share one total, as the volume prices of a sum do.
fn share_total(meter: &str, old: &Value, new: &Value) -> bool {
    let both_are = |kind: &str| old["price"].get(kind).is_some() && new["price"].get(kind).is_some();
    is_sum(meter) && (both_are("volume") || both_are("volume_blocks"))
}

/// Returns a charge that includes any usage, in one of the ways that leave its `price` alone.
fn unlimited(random: &mut Rng, charge: &Value) -> Value {
    match random.u8(..3) {
        0 => with(charge.clone(), json!({"adjust": {"cap": 0}})),
        1 => with(charge.clone(), json!({"adjust": {"discount_percent": 100}})),
        _ => Value::Null,
    }
}

/// Returns a charge whose amounts in every tier differ from those of other versions.
fn new_charge(random: &mut Rng, meter: &str, version: usize) -> Value {
    let [low, high, flat] = [(); 3].map(|()| 4 * random.i64(1..200) + version as i64);
    let price = match random.u8(..6) {
        5 => json!({"per_unit": low}),
        kind => stepped(kind, random.i64(1..40), low, high, flat),
    };
    json!({"meter": meter, "price": price, "pooled": random.bool()})
}

/// Returns a charge with at most a small difference, which the usage may or may not reach.
fn similar(random: &mut Rng, charge: &Value) -> Value {
    let mut charge = charge.clone();
    match random.u8(..5) {
        0 => charge["adjust"]["cap"] = random.i64(2_000..50_000).into(),
        1 => charge["adjust"]["discount_percent"] = random.i64(1..50).into(),
        2 => charge["pooled"] = random.bool().into(),
        _ => {
            for path in ["graduated/1/unit", "volume/1/unit", "graduated_blocks/1/price"] {
                if let Some(amount) = charge["price"].pointer_mut(&format!("/{path}")) {
                    *amount = random.i64(1..800).into();
                }
            }
        }
    }
    charge
}

/// Returns the charges of each plan. Many resemble their predecessors, but those of the plan `last` really end.
fn ending_charges(random: &mut Rng, plans: usize, last: usize) -> Vec<Vec<Value>> {
    let mut charges = vec![Vec::new(); plans];
    for meter in METERS {
        let mut previous = new_charge(random, meter, 0);
        for (version, own) in charges.iter_mut().enumerate() {
            let mut charge = if random.u8(..3) == 0 {
                new_charge(random, meter, version)
            } else if version == last + 1 {
                unlimited(random, &previous)
            } else {
                similar(random, &previous)
            };
            while version == last + 1 && share_total(meter, &previous, &charge) {
                charge = new_charge(random, meter, version);
            }
            if !charge.is_null() {
                previous = charge.clone();
            }
            own.push(charge);
        }
    }
    charges
}

fn describe(april: &April, charges: &[Vec<Value>], meter: &str) -> String {
    let index = METERS.iter().position(|it| *it == meter).unwrap();
    format!(
        "{april:?}\n{}",
        Value::from_iter(charges.iter().map(|own| own[index].clone()))
    )
}

fn check_included_usage(seed: u64) {
    let random = &mut Rng::with_seed(seed);
    let april = April::random(random);
    let mut charges = vec![Vec::new(); april.stays.len()];
    for meter in METERS {
        let mut own = Vec::new();
        for (version, stay) in (0..).zip(&april.stays) {
            let ([a, b], is_pooled) = ([0, 1].map(|model| april.needed(meter, stay, model)), random.bool());
            let limit = if is_pooled { a + b } else { a.max(b) };
            let price = stepped(random.u8(..5), limit, 0, 101 + version, 0);
            own.push(json!({"meter": meter, "price": price, "pooled": is_pooled}));
        }
        if random.bool() {
            let later = random.usize(1..own.len());
            let (from, to) = if random.bool() {
                (later - 1, later)
            } else {
                (later, later - 1)
            };
            own[to] = unlimited(random, &own[from]);
        }
        for (version, plan) in charges.iter_mut().enumerate() {
            let is_exempt = version > 0 && share_total(meter, &own[version - 1], &own[version]);
            plan.push(if is_exempt { Value::Null } else { own[version].clone() });
        }
    }
    let lines = april.bill(&charges, 30);
    for line in &lines {
        // The lines of a pool share its amount and its bound.
        let index = METERS.iter().position(|it| *it == line.meter).unwrap();
        let (mut amount, mut bound) = (line.amount.clone(), line.bound.clone());
        if charges[line.plan_version as usize][index]["pooled"] == true {
            let is_in_pool = |other: &&Line| (&other.meter, other.plan_version) == (&line.meter, line.plan_version);
            amount = lines.iter().filter(is_in_pool).map(|other| &other.amount).sum();
            bound = lines.iter().filter(is_in_pool).find_map(|other| other.bound.clone());
        }
        // Usage that exceeds the included units of every plan in the whole month does not become free by a change.
        let is_owed = || bound.as_ref() == Some(&amount) && amount <= april.cheapest_alone(&charges, &line.meter);
        assert!(
            line.amount.is_zero() || is_owed(),
            "seed {seed}: {line:?}\n{}",
            describe(&april, &charges, &line.meter)
        );
    }
}

fn check_ended_prices(seed: u64) {
    let random = &mut Rng::with_seed(seed);
    let mut april = April::random(random);
    let last = random.usize(..april.stays.len() - 1);
    let (charges, next) = (
        ending_charges(random, april.stays.len(), last),
        april.stays[last + 1].days.clone(),
    );
    let before = april.amounts(&charges, next.start, last);
    let mut later = Vec::from_iter(april.amounts(&charges, 30, last));
    // Under one schedule, the plans of a shortened period share the price of a whole one.
    if april.stays[..=last + 1].iter().any(|stay| stay.period_days != 30) {
        april.cancelled_day = Some(random.i64(next.clone()) + 1);
        let mut cancelled = april.amounts(&charges, next.start, last);
        // The last week pays the flat fee that the next statement would have charged.
        cancelled.retain(|(meter, version), _| !is_sum(meter) || april.stays[*version as usize].days.end <= 28);
        later.extend(cancelled);
    }
    for (key, amount) in later {
        let before = before.get(&key).cloned().unwrap_or_default();
        assert!(
            amount <= before,
            "seed {seed}: {key:?} rises from {before} to {amount} after plan {last}\n{}",
            describe(&april, &charges, &key.0)
        );
    }
}

/// Checks all properties. The comparison with a batch computation calls this for each of its seeds.
pub(crate) fn check(seed: u64) {
    check_included_usage(seed);
    check_ended_prices(seed);
    crate::better_terms::check_bound(seed);
}

/// Checks a property for each seed. `METERING_APRILS=FROM..TO` chooses others.
pub(crate) fn check_seeds(property: fn(u64)) {
    let range = std::env::var("METERING_APRILS").unwrap_or("10..40".into());
    let (from, to) = range.split_once("..").unwrap();
    let seeds = from.parse::<u64>().unwrap()..to.parse().unwrap();
    let failed = seeds.filter(|seed| std::panic::catch_unwind(|| property(*seed)).is_err());
    assert_eq!(Vec::from_iter(failed.take(10)), [0; 0], "these seeds have failed");
}

#[test]
fn included_usage_is_free() {
    check_seeds(check_included_usage);
}

#[test]
fn a_pool_shares_what_its_bound_adds() {
    for seed in [4029, 4530, 4775] {
        check_included_usage(seed);
    }
}

#[test]
fn nothing_later_raises_an_ended_price() {
    check_seeds(check_ended_prices);
}

fn flat_fee(included: i64, flat: i64, pooled: bool) -> Vec<Value> {
    vec![json!({"meter": "sum", "price": stepped(0, included, 0, 1, flat), "pooled": pooled})]
}

#[test]
fn a_later_line_pays_an_equal_fee_in_its_own_plan() {
    let april = April {
        stays: [0..15, 15..30].map(|days| Stay { days, period_days: 30 }).into(),
        events: [(5, 1), (20, 0)]
            .map(|(day, model)| Used { day, model, value: 1 })
            .into(),
        cancelled_day: None,
    };
    let charges = [flat_fee(100, 20, false), flat_fee(1_000, 20, false)];
    let mut amounts = april.amounts(&charges, 30, 1);
    amounts.retain(|(meter, _), _| meter == "sum");
    assert_eq!(Vec::from_iter(amounts.into_values()), [number("20"), number("20")]);
}

#[test]
fn later_usage_moves_no_fee_to_an_ended_pool() {
    let stays = [(0..7, 30), (7..9, 7), (9..11, 7), (11..30, 7)];
    let april = April {
        stays: stays.map(|(days, period_days)| Stay { days, period_days }).into(),
        events: vec![Used {
            day: 12,
            model: 0,
            value: 1,
        }],
        cancelled_day: None,
    };
    let charges = [10, 20, 30, 40].map(|flat| flat_fee(100, flat, flat == 30));
    let amounts = Vec::from_iter(april.amounts(&charges, 30, 2).into_values());
    // Seven days of a month, and two days of a week for each of the others.
    assert_eq!(amounts, ["2.33", "5.71", "8.58"].map(number));
}

/// These seeds switch `pooled`, or leave a price unused, before a second line's first use.
#[test]
fn an_unused_line_raises_no_ended_price() {
    for seed in [150, 364, 782, 1772] {
        check_ended_prices(seed);
    }
}
