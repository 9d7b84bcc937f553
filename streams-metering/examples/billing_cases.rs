//! Runs a file of billing cases through the public API: `cargo xtask billing-cases FILE`.
//!
//! The file has a list `examples`. Each has an `id`, a `kind`, parameters in `given`, and `cases`, whose `input`
//! overrides the parameters and whose `expect` holds the results. Cases of an unknown kind are skipped.

use std::process::ExitCode;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};
use streams_core::text::read_text;
use streams_dsl::BoxError;
use streams_metering::inspect::{
    Level, add_grant, adjust, allocate, charge_credits, crossed_levels, date_in, item_amount, percentage_fee,
    period_boundary, period_index, price_difference, share_in_days, tier_amount, tier_containing,
};
use streams_metering::*;

type Result<T> = std::result::Result<T, BoxError>;

fn main() -> ExitCode {
    run().unwrap_or_else(|error| {
        eprintln!("billing-cases: {error}");
        ExitCode::from(2)
    })
}

fn run() -> Result<ExitCode> {
    let path = std::env::args().nth(1).ok_or("usage: cargo xtask billing-cases FILE")?;
    let text = std::fs::File::open(&path).and_then(read_text);
    let text = text.map_err(|error| format!("cannot read {path}: {error}"))?;
    let file = serde_json::from_str(&text);
    let file = Fields(file.map_err(|error| format!("{path} is not a JSON object: {error}"))?);
    let (mut passed, mut failed, mut skipped) = (0, 0, 0);
    for example in file.list("examples")? {
        let (id, kind) = (example.get::<String>("id")?, example.get::<String>("kind")?);
        for (number, case) in (1..).zip(example.list("cases")?) {
            let mut input = Fields(example.optional("given")?.unwrap_or_default());
            input.0.extend(case.optional::<Map<_, _>>("input")?.unwrap_or_default());
            let expected = Fields(case.get("expect")?);
            match evaluate(&kind, &input, &expected) {
                Ok(Value::Null) => {
                    skipped += 1;
                    println!("skipped {id:?}, case {number}: unknown kind {kind:?}");
                }
                Ok(actual) if contains(&actual, &Value::Object(expected.0.clone())) => passed += 1,
                outcome => {
                    failed += 1;
                    let actual = outcome.map_or_else(|error| format!("the error: {error}"), |value| value.to_string());
                    println!(
                        "FAILED {id:?}, case {number}: expected {}, got {actual}",
                        json!(expected.0)
                    );
                }
            }
        }
    }
    println!("{passed} passed, {failed} failed, {skipped} skipped");
    Ok(ExitCode::from(u8::from(failed > 0 || passed == 0)))
}

/// Returns whether `actual` has all the values of `expected`. Numbers, fractions and times are compared by value.
fn contains(actual: &Value, expected: &Value) -> bool {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let fraction = |value: &Value| {
        let text = text(value);
        let (above, below) = text.split_once('/').unwrap_or((&text, "1"));
        above.parse::<Decimal>().ok().zip(below.parse::<Decimal>().ok())
    };
    match (actual, expected) {
        (Value::Object(actual), Value::Object(expected)) => {
            let has = |(name, expected)| actual.get(name).is_some_and(|actual| contains(actual, expected));
            // An empty expectation must not match everything.
            (!expected.is_empty() || actual.is_empty()) && expected.iter().all(has)
        }
        (Value::Array(actual), Value::Array(expected)) => {
            actual.len() == expected.len() && actual.iter().zip(expected).all(|(a, b)| contains(a, b))
        }
        _ => match (fraction(actual), fraction(expected), text(actual).parse::<Time>()) {
            (Some((a, b)), Some((c, d)), _) => &a * &d == &c * &b,
            (.., Ok(time)) => text(expected).parse() == Ok(time),
            _ => actual == expected,
        },
    }
}

/// Returns a case's results, or null for an unknown kind. `expected` only tells how many boundaries to list.
fn evaluate(kind: &str, input: &Fields, expected: &Fields) -> Result<Value> {
    let amount = |amount: Decimal| Ok(json!({"amount": input.round(amount)?}));
    let priced = |price: Price| amount(price.amount(&input.quantity("quantity")?)?);
    match kind {
        "graduated" => priced(Price::Graduated(input.get("tiers")?)),
        "volume" => match input.optional("tier_quantity")? {
            None => priced(Price::Volume(input.get("tiers")?)),
            Some(total) => {
                let tiers: Vec<Tier> = input.get("tiers")?;
                amount(tier_amount(
                    tier_containing(&tiers, &total).ok_or("no tier")?,
                    &input.get("quantity")?,
                ))
            }
        },
        "package" => priced(Price::Package {
            size: input.get("size")?,
            price: input.get("price")?,
            free: input.or_zero("free")?,
        }),
        "blocks_graduated" => priced(Price::GraduatedBlocks(input.get("tiers")?)),
        "blocks_volume" => priced(Price::VolumeBlocks(input.get("tiers")?)),
        "percentage" => amount(Price::Percentage(input.percentage()?).amount(&Quantity {
            events: input.optional("events")?.unwrap_or_default(),
            ..input.quantity("sum")?
        })?),
        "percentage_per_event" => {
            let (percentage, values) = (input.percentage()?, input.get::<Vec<Decimal>>("values")?);
            let fees: Vec<_> = values.iter().map(|value| percentage_fee(&percentage, value)).collect();
            amount(fees.iter().sum())
        }
        "running_charges" => running_charges(input),
        "unit_bounded" => {
            let subtotal = Price::PerUnit(input.get("unit")?).amount(&input.quantity("quantity")?)?;
            let adjustments = Adjustments {
                discount_percent: input.or_zero("discount_percent")?,
                minimum: input.optional("min")?,
                cap: input.optional("max")?,
            };
            let amount = &input.round(adjust(&adjustments, &subtotal))? - &input.or_zero("already_billed")?;
            Ok(json!({"subtotal": input.round(subtotal)?, "amount": amount}))
        }
        "delta" => {
            let (billed, now) = (input.quantity("billed_quantity")?, input.quantity("quantity")?);
            let items = price_difference(&Price::Volume(input.get("tiers")?), &billed, &now)?;
            let lines = items
                .iter()
                .map(|item| Ok(json!([item.quantity, item.unit_price, input.round(item_amount(item))?])));
            Ok(json!({"lines": lines.collect::<Result<Vec<_>>>()?}))
        }
        "late_usage" => {
            let price = match input.optional("tiers")? {
                Some(tiers) => Price::Graduated(tiers),
                None => Price::PerUnit(input.get("unit")?),
            };
            let of = |name| input.round(price.amount(&input.quantity(name)?)?);
            let first = of("now_first")?;
            Ok(json!({"correction_first": &first - &of("billed_first")?, "second": &of("now_total")? - &first}))
        }
        "round" => Ok(json!({"value": input.round(input.get("value")?)?})),
        "allocate" => {
            let (amount, weights) = (input.get::<Decimal>("amount")?, input.get::<Vec<Decimal>>("weights")?);
            Ok(json!({"parts": allocate(&amount, &weights, input.get("places")?)?}))
        }
        "time_weighted" => {
            let (period, mut level) = (input.get("from")?..input.get("to")?, Level::default());
            for (time, by) in input.get::<Vec<(Time, Decimal)>>("changes")? {
                level.change(&period, time, &by);
            }
            let rounding = input.rounding()?.unwrap_or(Rounding::new(RoundingMode::HalfAway, 28));
            Ok(json!({"value": level.mean(&period, rounding)?}))
        }
        "credits" => credits(input),
        "thresholds" => thresholds(input),
        _ => calendar(kind, input, expected),
    }
}

fn calendar(kind: &str, input: &Fields, expected: &Fields) -> Result<Value> {
    let length = |name| expected.get::<Vec<Value>>(name).map(|list| list.len() as i64);
    Ok(match kind {
        "boundaries" => {
            let schedule = input.schedule()?;
            let dates = (1..=length("next")?).map(|index| date_in(period_boundary(&schedule, index), schedule.zone()));
            json!({"next": dates.collect::<Vec<_>>()})
        }
        "period_of" => json!(input.schedule()?.period_of(input.get("at")?)),
        "count_by_period" => {
            let (schedule, events) = (input.schedule()?, input.get::<Vec<Time>>("events")?);
            let indexes: Vec<i64> = events.into_iter().map(|time| period_index(&schedule, time)).collect();
            let periods = indexes.iter().map(|index| index + 1).fold(length("counts")?, i64::max);
            let counts = (0..periods).map(|period| indexes.iter().filter(|index| **index == period).count());
            json!({"counts": counts.collect::<Vec<_>>()})
        }
        "local_days" => {
            let range = input.get("from")?..Time(input.get::<Time>("through")?.0 + 1);
            json!({"days": streams_metering::inspect::local_days(&range, &input.get::<Zone>("zone")?)})
        }
        "proration" => {
            let anchor = format!("2000-01-{:02}", input.get::<u8>("billing_day")?);
            let midnight = |name| Ok::<Time, BoxError>(format!("{}T00:00:00Z", input.get::<String>(name)?).parse()?);
            let schedule = Schedule::new(&anchor, "UTC", 1, Unit::Month)?;
            let (part, whole) = share_in_days(&schedule, &(midnight("from")?..midnight("to")?));
            json!({"fraction": format!("{part}/{whole}")})
        }
        _ => Value::Null,
    })
}

fn running_charges(input: &Fields) -> Result<Value> {
    let price = Price::Graduated(input.get("tiers")?);
    let (mut total, mut billed, mut charges) = (Quantity::default(), Decimal::default(), Vec::new());
    for value in input.get::<Vec<Decimal>>("values")? {
        total.units += &value;
        let amount = input.round(price.amount(&total)?)?;
        charges.push(&amount - &billed);
        billed = amount;
    }
    Ok(json!({"charges": charges}))
}

fn credits(input: &Fields) -> Result<Value> {
    let (mut credits, mut drawn) = (Credits::default(), Drawn::default());
    for grant in input.list("grants")? {
        add_grant(
            &mut credits,
            Grant {
                id: grant.get("id")?,
                amount: grant.get("amount")?,
                priority: grant.optional("priority")?.unwrap_or_default(),
                starts: Time(0),
                expires: grant
                    .optional::<i32>("expires_after_days")?
                    .map(|days| Time(i64::from(days) * 86_400_000)),
            },
        )?;
    }
    charge_credits(&mut credits, &mut drawn, &input.get("usage")?, Time(0));
    let left: Map<_, _> = credits
        .iter()
        .map(|(grant, left)| (grant.id.clone(), json!(left)))
        .collect();
    Ok(json!({"left": left, "overage": drawn.overage}))
}

/// Falling thresholds are rising ones on the negated values. Both are listed in ascending order.
fn thresholds(input: &Fields) -> Result<Value> {
    let is_falling = input
        .optional::<String>("direction")?
        .is_some_and(|direction| direction != "up");
    let signed = |value: Decimal| if is_falling { -&value } else { value };
    let fixed = input.optional::<Vec<Decimal>>("levels")?.unwrap_or_default();
    let levels = Levels {
        levels: fixed.into_iter().map(signed).collect(),
        then_every: input.optional("then_every")?,
    };
    let crossed = crossed_levels(&levels, &signed(input.get("before")?), &signed(input.get("now")?));
    let mut crossed: Vec<_> = crossed.into_iter().map(signed).collect();
    crossed.sort();
    Ok(json!({"crossed": crossed}))
}

/// A JSON object.
struct Fields(Map<String, Value>);

impl Fields {
    fn optional<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>> {
        let value = self.0.get(name).unwrap_or(&Value::Null);
        serde_json::from_value(value.clone()).map_err(|error| format!("`{name}`: {error}").into())
    }

    fn get<T: DeserializeOwned>(&self, name: &str) -> Result<T> {
        self.optional(name)?
            .ok_or_else(|| format!("`{name}` is missing").into())
    }

    fn or_zero(&self, name: &str) -> Result<Decimal> {
        Ok(self.optional(name)?.unwrap_or_default())
    }

    fn list(&self, name: &str) -> Result<Vec<Fields>> {
        Ok(self.get::<Vec<_>>(name)?.into_iter().map(Fields).collect())
    }

    fn quantity(&self, name: &str) -> Result<Quantity> {
        Ok(Quantity::of(self.get::<Decimal>(name)?))
    }

    fn percentage(&self) -> Result<Percentage> {
        Ok(Percentage {
            percent: self.get("percent")?,
            per_event: self.or_zero("per_event")?,
            min: self.optional("min")?,
            max: self.optional("max")?,
        })
    }

    fn schedule(&self) -> Result<Schedule> {
        let (anchor, zone) = (self.get::<String>("anchor")?, self.get::<String>("zone")?);
        Ok(Schedule::new(
            &anchor,
            &zone,
            self.optional("every")?.unwrap_or(1),
            self.get("unit")?,
        )?)
    }

    fn rounding(&self) -> Result<Option<Rounding>> {
        let mode = self.optional("mode")?.unwrap_or(RoundingMode::HalfAway);
        Ok(self.optional("places")?.map(|places| Rounding::new(mode, places)))
    }

    /// Rounds a value if the case has `places`.
    fn round(&self, value: Decimal) -> Result<Decimal> {
        Ok(self.rounding()?.map(|rounding| value.round(rounding)).unwrap_or(value))
    }
}
