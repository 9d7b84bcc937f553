//! Random histories, and random orders in which their records can arrive.

use fastrand::Rng;
use jiff::civil::date;
use serde_json::{Value, json};
use streams_metering::Time;

use super::oracle::{Credit, Customer, METERS, POOLED, Plan, Terms, Used};
use super::prices::{Charge, Model, Price};
use crate::harness::{correction, time, with};

pub(super) const DAY_MS: i64 = 86_400_000;

/// The time at which it is written, the topic, the key and the value.
pub(super) type Input = (i64, &'static str, u8, Value);

#[derive(Clone)]
pub(super) struct History {
    pub(super) meters: Vec<&'static str>,
    pub(super) has_negative_usage: bool,
    /// The decimal places of amounts.
    pub(super) places: i32,
    pub(super) customers: Vec<Customer>,
    /// The versions of each event, and whether the last one is voided.
    events: Vec<(Vec<Used>, bool)>,
}

/// Returns a time in five months, which outlast the two horizons for which a period is kept. Many of them coincide.
fn moment(random: &mut Rng) -> i64 {
    let step_ms = random.choice([DAY_MS, DAY_MS / 48, 1]).unwrap();
    random.i64(time("02-10").0 / step_ms..time("07-10").0 / step_ms) * step_ms
}

fn price(random: &mut Rng, model: Model) -> Price {
    let flat = |random: &mut Rng| random.i64(0..3) * 3_335;
    let (limit, units) = (random.i64(1..12), [random.i64(1..5_000), random.i64(0..5_000)]);
    let flat = [flat(random), flat(random)];
    // What a model does not read must not tell two prices apart.
    match model {
        Model::Graduated | Model::Volume => Price {
            model,
            limit,
            units,
            flat,
        },
        Model::GraduatedBlocks | Model::VolumeBlocks => Price {
            model,
            limit,
            units,
            flat: [0; 2],
        },
        Model::Package => Price {
            model,
            limit,
            units: [units[0], 0],
            flat: [0; 2],
        },
        Model::PerUnit => Price {
            model,
            limit: 0,
            units: [units[0], 0],
            flat: [0; 2],
        },
        Model::Percentage | Model::BoundedPercentage => Price {
            model,
            limit: 0,
            units: [units[0], 0],
            flat: [flat[0], 0],
        },
    }
}

fn charge(random: &mut Rng, model: Model) -> Charge {
    Charge {
        price: price(random, model),
        discount_percent: random.choice([0, 0, 15]).unwrap(),
        minimum: (random.u8(0..3) == 0).then(|| random.i64(0..4) * 1_500),
        cap: (random.u8(0..3) == 0).then(|| random.i64(3..8) * 10_000),
    }
}

/// What all plans of a subscription have in common.
#[derive(Clone, Copy)]
struct Kind {
    is_pooled: bool,
    has_special: bool,
}

/// Returns a plan that often keeps parts of the previous one.
fn plan(random: &mut Rng, kind: Kind, previous: Option<Plan>) -> Plan {
    use Model::*;
    let models = [
        PerUnit,
        Graduated,
        Graduated,
        Volume,
        Volume,
        Package,
        GraduatedBlocks,
        VolumeBlocks,
        Percentage,
        BoundedPercentage,
    ];
    let model = random.choice(models).unwrap();
    let model = previous
        .filter(|_| random.bool())
        .map_or(model, |it| it.charge.price.model);
    let special = (kind.has_special && random.bool()).then(|| Charge {
        cap: None,
        ..charge(random, PerUnit)
    });
    let mut plan = Plan {
        charge: charge(random, model),
        is_pooled: kind.is_pooled,
        special,
        fee: random.i64(0..3) * 9_995,
        minimum: random.i64(0..3) * 70_005,
    };
    match (previous, random.u8(0..5)) {
        (Some(previous), 0) => plan.charge = previous.charge,
        (Some(previous), 1) => plan.charge.price = previous.charge.price,
        (Some(previous), 2) => {
            plan.charge = Charge {
                price: plan.charge.price,
                ..previous.charge
            }
        }
        _ => {}
    }
    plan
}

fn terms(random: &mut Rng, kind: Kind, previous: Option<Terms>) -> Terms {
    let mut terms = Terms {
        anchor: date(2025, 12, random.choice([1, 15, 29, 30, 31]).unwrap()).at(random.i8(0..4), 30, 0, 0),
        zone: random
            .choice(["UTC", "America/New_York", "Europe/Berlin", "+05:30"])
            .unwrap(),
        days: random.choice([0, 0, 0, 20, 90]).unwrap(),
        keeps_period: random.u8(0..4) > 0,
        plan: plan(random, kind, previous.as_ref().map(|terms| terms.plan)),
        disguise: 0,
    };
    if let Some(previous) = previous.filter(|_| random.bool()) {
        (terms.anchor, terms.zone, terms.days) = (previous.anchor, previous.zone, previous.days);
    }
    terms
}

impl History {
    pub(super) fn random(random: &mut Rng) -> History {
        let count = random.choice([1, 1, 1, 2]).unwrap();
        let mut customers = Vec::from_iter((0..count).map(|_| Customer::default()));
        let has_negative_usage = random.u8(0..3) == 0;
        for customer in &mut customers {
            // The batch computation does not know what a line that leaves a pool has paid, which limits its refunds.
            let kinds = [(); 2].map(|()| {
                let is_pooled = random.bool();
                Kind {
                    is_pooled,
                    has_special: random.bool() && !(is_pooled && has_negative_usage),
                }
            });
            for (timeline, (changes, kind)) in customer
                .subscriptions
                .iter_mut()
                .zip([random.usize(1..9), random.usize(0..3)].into_iter().zip(kinds))
            {
                let (mut times, mut previous) = (Vec::from_iter((0..changes).map(|_| moment(random))), None);
                times
                    .iter_mut()
                    .take(1)
                    .filter(|_| random.bool())
                    .for_each(|first| *first = time("02-01").0);
                times.sort_unstable();
                times.dedup();
                for at in times {
                    let is_cancelled = previous.is_some() && random.u8(0..6) == 0;
                    previous = (!is_cancelled).then(|| terms(random, kind, previous));
                    timeline.insert(at, previous.clone());
                }
                timeline.extend(previous.map(|_| (time("07-20").0, None)));
            }
            let periods = Vec::from_iter(customer.periods().iter().map(|it| (it.start, it.subscription)));
            for period in periods.into_iter().filter(|_| random.u8(0..8) == 0).collect::<Vec<_>>() {
                customer.rerated.insert(period, plan(random, kinds[period.1], None));
            }
            for _ in 0..random.usize(0..4) {
                let starts_ms = moment(random);
                customer.grants.push(Credit {
                    cents: random.i64(0..20_000),
                    starts_ms,
                    expires_ms: random.bool().then(|| starts_ms + random.i64(1..60) * DAY_MS),
                    revoked_ms: (random.u8(0..4) == 0).then(|| starts_ms + random.i64(0..40) * DAY_MS),
                    is_foreign: random.u8(0..8) == 0,
                    is_for_usage: random.bool(),
                    is_recurring: random.u8(0..4) == 0,
                });
            }
        }
        let mut events = Vec::new();
        for id in 0..random.usize(0..50) {
            let first_ms = moment(random);
            let mut version = |delay_ms| Used {
                id,
                customer: random.usize(0..count),
                time_ms: first_ms + random.i64(0..=delay_ms),
                group: random.u8(0..2),
                value: random.i64(if has_negative_usage { -6 } else { 0 }..9),
            };
            let mut versions = vec![version(0), version(3 * DAY_MS), version(3 * DAY_MS)];
            versions.truncate(random.choice([1, 1, 1, 2, 3]).unwrap());
            let (last, is_voided) = (versions.last().unwrap(), random.u8(0..5) == 0);
            customers[last.customer]
                .events
                .extend((!is_voided).then(|| last.clone()));
            events.push((versions, is_voided));
        }
        // A level has the most rules, and an add-on needs the sum.
        let mut meters = vec![
            "sum",
            random.choice(METERS).unwrap(),
            random.choice(["level", "max"]).unwrap(),
        ];
        meters.sort_unstable();
        meters.dedup();
        History {
            meters,
            has_negative_usage,
            places: random.choice([2, 8, 8]).unwrap(),
            customers,
            events,
        }
    }

    /// Makes the units of each first tier free.
    pub(super) fn include_first_tiers(&mut self) {
        let timelines = self.customers.iter_mut().flat_map(|it| &mut it.subscriptions);
        for terms in timelines.flat_map(|timeline| timeline.values_mut().flatten()) {
            let price = &mut terms.plan.charge.price;
            if [Model::Graduated, Model::Volume, Model::GraduatedBlocks].contains(&price.model) {
                price.units[0] = 0;
            }
        }
    }

    /// Returns the records in an order of arrival. Events are up to three weeks late, and commands a month early or late.
    pub(super) fn inputs(&self, random: &mut Rng) -> Vec<Input> {
        let (mut inputs, lateness_ms) = (Vec::new(), random.choice([1, DAY_MS, DAY_MS]).unwrap());
        for (versions, is_voided) in &self.events {
            let (key, first) = (random.u8(..), &versions[0]);
            let mut written_ms = first.time_ms + random.i64(0..20 * lateness_ms);
            inputs.push((written_ms, "usage", key, event(first, first.time_ms)));
            let retried_ms = written_ms + random.i64(0..9 * DAY_MS);
            inputs.extend(
                random
                    .bool()
                    .then(|| (retried_ms, "usage", key, event(first, retried_ms))),
            );
            let replacements = versions.iter().skip(1).map(Some).chain(is_voided.then_some(None));
            for (number, (original, replacement)) in versions.iter().zip(replacements).enumerate() {
                written_ms = written_ms.max(first.time_ms + 3 * DAY_MS) + random.i64(1..3 * DAY_MS);
                let [original, replacement] =
                    [Some(original), replacement].map(|used| used.map(|used| event(used, used.time_ms)));
                let record = correction(
                    &number.to_string(),
                    Time(written_ms),
                    &original.unwrap(),
                    replacement.as_ref(),
                );
                inputs.extend(vec![(written_ms, "usage", key, record); random.usize(1..3)]);
            }
        }
        for (
            customer,
            own @ Customer {
                subscriptions, grants, ..
            },
        ) in self.customers.iter().enumerate()
        {
            let mut write = |due_ms: i64, after_ms: i64, mut command: Value| {
                command["customer"] = format!("c{customer}").into();
                let written_ms = (due_ms + random.i64(-30 * DAY_MS..30 * lateness_ms)).max(after_ms + 1);
                inputs.extend(vec![
                    (written_ms, "accounts", customer as u8, command);
                    random.usize(1..3)
                ]);
                written_ms
            };
            for (number, (name, timeline)) in [None, Some("add-on")].into_iter().zip(subscriptions).enumerate() {
                // A cancellation needs a subscription, and would withdraw a later change that arrived before it.
                let (mut first_ms, mut cancelled_ms) = (None, 0);
                let mut written = Vec::new();
                for (at, terms) in timeline {
                    let cancel = json!({"action": "cancel"});
                    let mut command = terms
                        .as_ref()
                        .map_or(cancel, |terms| self.subscribe(terms, *at, name.is_some()));
                    (command["at"], command["subscription"]) = (json!(Time(*at)), json!(name));
                    let written_ms = write(
                        *at,
                        cancelled_ms.max(first_ms.filter(|_| terms.is_none()).unwrap_or(0)),
                        command,
                    );
                    first_ms.get_or_insert(written_ms);
                    cancelled_ms = if terms.is_none() { written_ms } else { cancelled_ms };
                    written.push((*at, written_ms));
                }
                // A change that arrives after a re-rating would end it.
                for period in own.periods().iter().filter(|period| period.subscription == number) {
                    let Some(plan) = own.rerated.get(&(period.start, number)) else {
                        continue;
                    };
                    let earlier = written
                        .iter()
                        .filter(|(at, _)| *at <= period.end)
                        .map(|(_, written_ms)| *written_ms);
                    let mut after_ms = earlier.fold(period.start, i64::max);
                    for apply in [false, true] {
                        let command = json!({"action": "rerate", "id": format!("{number}-{}", period.start), "subscription": name,
                            "period": Time(period.start), "plan": self.plan_json(plan, (1, 0), name.is_some()), "apply": apply});
                        after_ms = write(period.end, after_ms, command);
                    }
                }
            }
            for (priority, grant) in grants.iter().enumerate() {
                let id = format!("g{priority}");
                let command = json!({"action": "grant", "id": id, "amount": format!("{}e-2", grant.cents), "priority": priority,
                    "starts": Time(grant.starts_ms), "expires": grant.expires_ms.map(Time), "recurring": grant.is_recurring,
                    "currency": grant.is_foreign.then_some("USD"), "scope": if grant.is_for_usage { "usage" } else { "all" }});
                let written_ms = write(grant.starts_ms, 0, command);
                if let Some(at) = grant.revoked_ms {
                    write(at, written_ms, json!({"action": "revoke", "id": id, "at": Time(at)}));
                }
            }
        }
        inputs.sort_by_key(|(written_ms, ..)| *written_ms);
        inputs
    }
}

fn event(used: &Used, time_ms: i64) -> Value {
    json!({"specversion": "1.0", "source": "s", "type": "t", "id": used.id.to_string(), "subject": format!("c{}", used.customer),
        "time": Time(time_ms), "data": {"value": used.value, "group": used.group}})
}

fn money(thousandths: i64) -> String {
    format!("{thousandths}e-3")
}

fn charge_json(meter: &str, charge: Charge, disguise: u8) -> Value {
    let Price {
        model,
        limit,
        units,
        flat,
    } = charge.price;
    let ([low, high], [first, second]) = (units.map(money), flat.map(money));
    let mut tiers = vec![
        json!({"up_to": limit, "unit": low, "flat": first}),
        json!({"unit": high, "flat": second}),
    ];
    if disguise == 1 {
        tiers[1]["up_to"] = 1_000_000.into();
        tiers.push(json!({"unit": 7, "flat": 7}));
    }
    let blocks = json!([{"size": 2, "max_blocks": limit, "price": low}, {"size": 3, "price": high}]);
    let percentage = json!({"percent": money(100 * units[0]), "per_event": first});
    let price = match model {
        Model::PerUnit => json!({"per_unit": low}),
        Model::Graduated => json!({"graduated": tiers}),
        Model::Volume => json!({"volume": tiers}),
        Model::Package => json!({"package": {"size": limit, "price": low, "free": 1}}),
        Model::GraduatedBlocks => json!({"graduated_blocks": blocks}),
        Model::VolumeBlocks => json!({"volume_blocks": blocks}),
        Model::Percentage => json!({"percentage": percentage}),
        Model::BoundedPercentage => json!({"percentage": with(percentage, json!({"min": 1, "max": 9}))}),
    };
    let cap = charge.cap.or((disguise == 2).then_some(1_000_000_000));
    json!({"meter": meter, "price": price,
        "adjust": {"discount_percent": charge.discount_percent, "minimum": charge.minimum.map(money), "cap": cap.map(money)}})
}

impl History {
    fn plan_json(&self, plan: &Plan, (at, disguise): (i64, u8), is_add_on: bool) -> Value {
        let mut charges = Vec::new();
        for meter in self
            .meters
            .iter()
            .copied()
            .filter(|meter| !is_add_on || *meter == "sum")
        {
            let unused = (disguise == 3).then(|| (Charge::default(), "9"));
            for (charge, group) in unused.into_iter().chain(plan.special.map(|charge| (charge, "0"))) {
                charges.push(with(
                    charge_json(meter, charge, disguise),
                    json!({"when": {"group": group}}),
                ));
            }
            let is_pooled = plan.is_pooled && POOLED.contains(&meter);
            charges.push(with(
                charge_json(meter, plan.charge_of(meter), disguise),
                json!({"pooled": is_pooled}),
            ));
        }
        // Alerts make the ledger rate an account at other moments too.
        let thresholds = (plan.charge.price.units[0] % 2 == 0)
            .then(|| json!({"name": "calls", "meter": "sum", "at": {"then_every": 8}}));
        json!({"name": "p", "version": at % i64::from(u32::MAX), "currency": "EUR", "charges": charges,
            "thresholds": Vec::from_iter(thresholds), "fee": money(plan.fee), "minimum": money(plan.minimum),
            "rounding": {"mode": "half_away", "places": self.places}})
    }

    fn subscribe(&self, terms: &Terms, at: i64, is_add_on: bool) -> Value {
        json!({"action": "subscribe", "keep_period": terms.keeps_period,
            "schedule": {"anchor": terms.anchor.to_string(), "zone": terms.zone, "every": terms.days.max(1),
                "unit": if terms.days == 0 { "month" } else { "day" }},
            "plan": self.plan_json(&terms.plan, (at, terms.disguise), is_add_on)})
    }

    /// Returns the history with further changes within periods, none of which affects its usage.
    pub(super) fn disguised(&self, random: &mut Rng) -> History {
        let mut history = self.clone();
        for timeline in history.customers.iter_mut().flat_map(|it| &mut it.subscriptions) {
            for at in [(); 4].map(|()| moment(random)) {
                if let Some((_, Some(terms))) = timeline.range(..=at).next_back() {
                    let terms = Terms {
                        keeps_period: true,
                        disguise: random.u8(1..4),
                        ..terms.clone()
                    };
                    timeline.entry(at).or_insert(Some(terms));
                }
            }
        }
        history
    }
}
