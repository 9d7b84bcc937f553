//! Better terms never cost more, and a higher price never less. The oracle bills the same usage under each plan alone.

use std::collections::{BTreeMap, BTreeSet};

use fastrand::Rng;
use serde_json::{Value, json};
use streams_dsl::prelude::*;
use streams_metering::inspect::period_boundary;
use streams_metering::*;

use crate::cases::*;
use crate::changed_prices::*;
use crate::fairness::{METERS, all_meters, check_seeds, day};
use crate::harness::*;

fn latest() -> Meter {
    Meter::latest("units", "units")
}

fn discounted() -> [Step<'static>; 4] {
    let mut steps = halves(unit(1), 1_000, unit(1), 10);
    adjust(&mut steps[2], json!({"discount_percent": 10}));
    steps
}

#[test]
fn a_discount_raises_no_bill() {
    let statement = json!(check(latest(), &discounted(), "05-02", "10").statements()[0]);
    assert_eq!(statement["lines"][1]["bound"], "-494.50");
}

#[test]
fn a_discount_in_its_own_charge_raises_no_bill() {
    let mut steps = discounted();
    (steps[1], steps[3]) = (by_model("04-05", "a", 1_000), by_model("04-20", "a", 10));
    steps[2].1["plan"]["charges"][0]["when"] = json!({"model": "a"});
    check(latest().group_by(["model"]), &steps, "05-02", "10");
}

#[test]
fn a_new_fee_of_a_higher_tier_is_a_mixed_change() {
    let tiers = |price, flat| json!({"graduated": [{"up_to": 10, "unit": 0}, {"unit": price, "flat": flat}]});
    let statement = json!(check(peak(), &halves(tiers(1, 0), 110, tiers(1, 50), 10), "05-02", "50").statements()[0]);
    assert_eq!(statement["lines"][1]["bound"], Value::Null);
}

#[test]
fn a_second_line_pays_a_larger_bundle_only_for_its_time() {
    let steps = [
        monthly("04-01", entry(99)),
        by_model("04-05", "a", 1),
        monthly("04-30", entry(999)),
        by_model("2026-04-30T12:00:00Z", "b", 1),
    ];
    check(sum(), &steps, "05-02", "258");
}

#[test]
fn a_last_reading_of_zero_prorates_no_earlier_usage() {
    let mut steps = halves(entry(10), 1_100, entry(20), 0).to_vec();
    steps.push(("04-21", cancel("04-21")));
    check(latest(), &steps, "05-02", "760.83");
}

#[test]
fn a_higher_price_lowers_no_bill() {
    let dearer = json!({"graduated": [{"up_to": 10, "unit": 0}, {"unit": "1.10"}]});
    let mut steps = halves(included(10, 1), 1_010, dearer, 10).to_vec();
    check(peak(), &steps, "05-02", "1000");
    steps.pop();
    check(latest(), &steps, "05-02", "1000");
}

#[test]
fn an_open_period_is_bounded_by_the_plans_that_have_started() {
    let mut steps = discounted().to_vec();
    steps.insert(1, ("04-02", monthly("04-25", entry(500)).1));
    let mut service = crate::cases::run(
        ProcessingOrder::LogTime,
        Metering::new().meter(latest()),
        &steps,
        "04-21",
    );
    assert_eq!(service.account().periods[0].drawn.overage, number("10"));
}

#[test]
fn a_mixed_change_charges_no_free_units() {
    check(sum(), &halves(included(100, 5), 100, unit(4), 100), "05-02", "400");
}

#[test]
fn a_correction_takes_back_a_bound() {
    let steps = [&discounted()[..], &[("05-03", units("late", "04-25", 1_000))]].concat();
    let statement = json!(check(latest(), &steps, "05-04", "950").statements()[1]);
    assert_eq!(statement["lines"][0]["bound"], "494.50");
}

/// What may differ between the plans of one charge.
#[derive(Clone, Copy)]
struct Terms {
    /// In cents.
    unit_prices: [i64; 2],
    included: i64,
    discount_percent: i64,
    cap: Option<i64>,
}

impl Terms {
    fn improved(mut self, random: &mut Rng) -> Self {
        for _ in 0..random.u8(..3) {
            match random.u8(..5) {
                0 => self.included += random.choice([1, 5, 500]).unwrap(),
                1 => self.discount_percent = (self.discount_percent + random.i64(1..70)).min(100),
                2 => self.cap = Some(random.i64(20..=self.cap.unwrap_or(3_000))),
                _ => {
                    let price = &mut self.unit_prices[random.usize(..2)];
                    *price = random.i64(0..=*price);
                }
            }
        }
        self
    }

    fn price(self, kind: u8, flat: i64, meter: &str) -> Value {
        let [first, second] = self.unit_prices.map(|cents| format!("{cents}e-2"));
        let tiers = json!([{"up_to": self.included, "unit": 0, "flat": flat}, {"up_to": 3_500, "unit": first, "flat": 2 * flat},
            {"unit": second}]);
        let blocks = json!([{"size": 2, "max_blocks": self.included, "price": 0}, {"size": 3, "max_blocks": 9, "price": first},
            {"size": 50, "price": second}]);
        match kind {
            0 if self.included == 0 => json!({"per_unit": first}),
            0 => json!({"graduated": [{"up_to": self.included, "unit": 0}, {"unit": first}]}),
            1 => json!({"graduated": tiers}),
            2 => json!({"volume": tiers}),
            3 => json!({"package": {"size": 7, "price": first, "free": self.included}}),
            4 => json!({"graduated_blocks": blocks}),
            5 => json!({"volume_blocks": blocks}),
            6 if meter == "sum" => json!({"percentage": {"percent": first, "per_event": second, "min": 1, "max": 9}}),
            _ => json!({"percentage": {"percent": first, "per_event": second}}),
        }
    }
}

/// Returns a meter's charge in each plan. They get better, get worse, or go back and forth.
fn charges(random: &mut Rng, meter: &str, plans: usize) -> Vec<Value> {
    let (kind, flat, is_pooled) = (random.u8(..8), random.choice([0, 0, 9]).unwrap(), random.bool());
    let minimum = (random.u8(..4) == 0).then(|| random.i64(1..20));
    let mut terms = Terms {
        unit_prices: [random.i64(1..900), random.i64(1..900)],
        included: random.choice([0, 2, 20]).unwrap(),
        discount_percent: 0,
        cap: random.bool().then(|| random.i64(20..3_000)),
    };
    let mut charges = Vec::new();
    for _ in 0..plans {
        let adjust = json!({"discount_percent": terms.discount_percent, "cap": terms.cap, "minimum": minimum});
        charges.push(
            json!({"meter": meter, "price": terms.price(kind, flat, meter), "adjust": adjust, "pooled": is_pooled}),
        );
        terms = terms.improved(random);
    }
    match random.u8(..5) {
        0 | 1 => charges.reverse(),
        2 => random.shuffle(&mut charges),
        _ => {}
    }
    charges
}

/// Returns the amounts of a meter's lines by their groups, or that of its pool.
fn amounts(statement: &Statement, charge: &Value) -> BTreeMap<Group, Decimal> {
    let mut amounts = BTreeMap::<_, Decimal>::new();
    for line in statement.lines.iter().filter(|line| charge["meter"] == line.meter) {
        let group = (charge["pooled"] == false).then(|| line.group.clone());
        *amounts.entry(group.unwrap_or_default()).or_default() += &line.amount;
    }
    amounts
}

/// Bills the same usage for a customer who changes plans, and for one with each plan alone. Returns them in that order.
fn bill(random: &mut Rng, starts: &BTreeSet<i64>, charges: &[Vec<Value>]) -> Vec<Statement> {
    let mut service = Service::partitioned(all_meters(), ProcessingOrder::EventTime, 1);
    let zone = random
        .choice(["UTC", "America/Los_Angeles", "Europe/Berlin", "+05:30"])
        .unwrap();
    let schedule = Schedule::new("2026-03-31T12:00:00", zone, 32, Unit::Day).unwrap();
    let (start, end) = (random.choice([period_boundary(&schedule, 0), day(0)]).unwrap(), day(30));
    let end = random.choice([period_boundary(&schedule, 1), end]).unwrap();
    let customers = Vec::from_iter((0..=starts.len()).map(|number| format!("c{number}")));
    for (version, change) in starts.iter().enumerate() {
        let charges = Vec::from_iter(charges.iter().map(|own| &own[version]));
        let plan = plan(json!(null), json!({"version": version, "charges": charges}));
        let changed_at = if version == 0 { start } else { day(*change) };
        for (customer, at) in [(&customers[0], changed_at), (&customers[version + 1], start)] {
            let terms = json!({"customer": customer, "at": at, "schedule": schedule, "keep_period": true});
            service.command("03-30", &with(subscribe("04-01", plan.clone()), terms));
        }
    }
    for customer in &customers {
        service.command("03-30", &command("cancel", json!({"customer": customer, "at": end})));
    }
    let mut levels = [0; 2];
    for today in BTreeSet::from_iter((0..random.usize(..12)).map(|_| random.i64(0..30))) {
        let (model, most) = (random.usize(..2), random.choice([3, 30, 1_000]).unwrap());
        let value = random.i64(0..=most);
        let data = json!({"model": model, "value": value, "change": value - levels[model]});
        levels[model] = value;
        for customer in &customers {
            let used = event(&format!("{customer}-{today}"), &day(today).to_string(), data.clone());
            service.send(&with(used, json!({"subject": customer})));
        }
    }
    service.pass("05-04");
    assert_eq!(service.rejects(), []);
    let mut statements = service.statements();
    statements.sort_by_key(|statement| statement.customer.clone());
    assert_eq!(statements.len(), customers.len());
    statements
}

pub(crate) fn check_bound(seed: u64) {
    let random = &mut Rng::with_seed(seed);
    let starts = BTreeSet::from_iter((0..random.usize(1..4)).map(|_| random.i64(1..30)).chain([0]));
    let charges = METERS.map(|meter| charges(random, meter, starts.len()));
    let statements = bill(random, &starts, &charges);
    for own in &charges {
        let all = Vec::from_iter(statements.iter().map(|it| amounts(it, &own[0])));
        let (changed, alone) = all.split_first().unwrap();
        // Each event is priced by its own plan, and only the rounding of each plan's sum can leave the range.
        let is_per_event = own[0]["price"]["percentage"].get("min").is_some();
        let slack = Decimal::from(i64::from(is_per_event) * own.len() as i64).percent(&1.into());
        let (mut least, mut most) = (Decimal::default(), Decimal::default());
        let context = format!(
            "seed {seed}: {changed:?}, alone {alone:?}, days {starts:?}: {}",
            json!(own)
        );
        for group in BTreeSet::from_iter(alone.iter().flat_map(BTreeMap::keys)) {
            let of = |amounts: &BTreeMap<Group, Decimal>| amounts.get(group).cloned().unwrap_or_default();
            let range = &alone.iter().map(of).min().unwrap() - &slack..=&alone.iter().map(of).max().unwrap() + &slack;
            // What a line pays before its first use has no group.
            assert!(
                changed.contains_key(&Group::new()) || range.contains(&of(changed)),
                "{context}"
            );
            least += range.start();
            most += range.end();
        }
        assert!((least..=most).contains(&changed.values().sum()), "{context}");
    }
}

#[test]
fn a_bill_lies_between_those_of_its_plans() {
    check_seeds(check_bound);
}
