//! Random histories, and random orders in which their records can arrive.

use fastrand::Rng;
use jiff::civil::date;
use serde_json::{Value, json};
use streams_metering::Time;

use super::oracle::{Credit, Customer, METERS, Prices, Terms, Used};
use crate::harness::{correction, time};

pub(super) const DAY_MS: i64 = 86_400_000;

/// The time at which it is written, the topic, the key and the value.
pub(super) type Input = (i64, &'static str, u8, Value);

pub(super) struct History {
    pub(super) customers: Vec<Customer>,
    /// The versions of each event, and whether the last one is voided.
    events: Vec<(Vec<Used>, bool)>,
}

/// Returns a time in five months, which outlast the two horizons for which a period is kept. Many of them coincide.
fn moment(random: &mut Rng) -> i64 {
    let step_ms = random.choice([DAY_MS, DAY_MS / 48, 1]).unwrap();
    random.i64(time("02-10").0 / step_ms..time("07-10").0 / step_ms) * step_ms
}

fn terms(random: &mut Rng, previous: Option<Terms>) -> Terms {
    let mut terms = Terms {
        anchor: date(2025, 12, random.choice([1, 15, 29, 30, 31]).unwrap()).at(random.i8(0..4), 30, 0, 0),
        zone: random
            .choice(["UTC", "America/New_York", "Europe/Berlin", "+05:30"])
            .unwrap(),
        days: random.choice([0, 0, 0, 20, 90]).unwrap(),
        keeps_period: random.bool(),
        prices: Prices {
            model: random.u8(0..4),
            limit: random.i128(1..12),
            low: random.i128(0..5_000),
            high: random.i128(0..5_000),
            is_pooled: random.bool(),
        },
        fee: random.i128(0..3) * 9_995,
        minimum: random.i128(0..3) * 70_005,
    };
    match (previous, random.u8(0..3)) {
        (Some(previous), 0) => terms.prices = previous.prices,
        (Some(previous), 1) => (terms.anchor, terms.zone, terms.days) = (previous.anchor, previous.zone, previous.days),
        _ => {}
    }
    terms
}

impl History {
    pub(super) fn random(random: &mut Rng) -> History {
        let count = random.choice([1, 1, 1, 2]).unwrap();
        let mut customers = Vec::from_iter((0..count).map(|_| Customer::default()));
        for customer in &mut customers {
            for (timeline, changes) in customer
                .subscriptions
                .iter_mut()
                .zip([random.usize(1..6), random.usize(0..3)])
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
                    let is_cancelled = previous.is_some() && random.u8(0..4) == 0;
                    previous = (!is_cancelled).then(|| terms(random, previous));
                    timeline.insert(at, previous.clone());
                }
                timeline.extend(previous.map(|_| (time("07-20").0, None)));
            }
            for _ in 0..random.usize(0..4) {
                let starts_ms = moment(random);
                customer.grants.push(Credit {
                    cents: random.i128(0..20_000),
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
                value: random.i64(-3..9),
            };
            let mut versions = vec![version(0), version(3 * DAY_MS), version(3 * DAY_MS)];
            versions.truncate(random.choice([1, 1, 1, 2, 3]).unwrap());
            let (last, is_voided) = (versions.last().unwrap(), random.u8(0..5) == 0);
            customers[last.customer]
                .events
                .extend((!is_voided).then(|| last.clone()));
            events.push((versions, is_voided));
        }
        History { customers, events }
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
            Customer {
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
            for (name, timeline) in [None, Some("add-on")].into_iter().zip(subscriptions) {
                // A cancellation needs a subscription, and would withdraw a later change that arrived before it.
                let (mut first_ms, mut cancelled_ms) = (None, 0);
                for (at, terms) in timeline {
                    let cancel = json!({"action": "cancel"});
                    let mut command = terms
                        .as_ref()
                        .map_or(cancel, |terms| subscribe(terms, *at, name.is_some()));
                    (command["at"], command["subscription"]) = (json!(Time(*at)), json!(name));
                    let written_ms = write(
                        *at,
                        cancelled_ms.max(first_ms.filter(|_| terms.is_none()).unwrap_or(0)),
                        command,
                    );
                    first_ms.get_or_insert(written_ms);
                    cancelled_ms = if terms.is_none() { written_ms } else { cancelled_ms };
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

fn subscribe(terms: &Terms, at: i64, is_add_on: bool) -> Value {
    let money = |thousandths: i128| format!("{thousandths}e-3");
    let Prices { model, is_pooled, .. } = terms.prices;
    let (low, high, limit) = (
        money(terms.prices.low),
        money(terms.prices.high),
        terms.prices.limit as i64,
    );
    let tiers = json!([{"up_to": limit, "unit": low}, {"unit": high}]);
    let price = match model {
        0 => json!({"per_unit": low}),
        1 => json!({"graduated": tiers}),
        2 => json!({"volume": tiers}),
        _ => json!({"package": {"size": limit, "price": low}}),
    };
    let meters = METERS.iter().filter(|meter| !is_add_on || **meter == "sum");
    let charges = Vec::from_iter(
        meters.map(|meter| json!({"meter": meter, "price": price, "pooled": is_pooled && *meter == "sum"})),
    );
    // Alerts make the ledger rate an account at other moments too.
    let thresholds =
        Vec::from_iter((limit % 2 == 0).then(|| json!({"name": "calls", "meter": "count", "at": {"then_every": 2}})));
    json!({"action": "subscribe", "keep_period": terms.keeps_period,
        "schedule": {"anchor": terms.anchor.to_string(), "zone": terms.zone, "every": terms.days.max(1),
            "unit": if terms.days == 0 { "month" } else { "day" }},
        "plan": {"name": "p", "version": at % i64::from(u32::MAX), "currency": "EUR", "charges": charges, "thresholds": thresholds,
            "fee": money(terms.fee), "minimum": money(terms.minimum)}})
}
