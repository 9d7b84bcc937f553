//! Explains lines that were stored without their calculations, as far as their items and their plans allow.

use std::collections::{BTreeMap, BTreeSet};

use super::{Calculation, StepKind, Steps};
use crate::price::item_amount;
use crate::rating::words::{number, product};
use crate::{Charge, Decimal, Line, LineKind, PricePlan, Rounding, RoundingMode};

fn charge_key(line: &Line) -> (&str, u32, &str, Option<usize>) {
    (&line.plan, line.plan_version, &line.meter, line.charge)
}

/// Returns a line's charge, unless it has expired, or several plans with its name and version differ in it.
fn charge_of<'p>(line: &Line, plans: &'p [PricePlan]) -> Option<&'p Charge> {
    let index = line.charge?;
    let namesakes = plans
        .iter()
        .filter(|it| it.plan.name == line.plan && it.plan.version == line.plan_version);
    let mut charges = namesakes.map(|it| it.plan.charges.get(index));
    let first = charges.next()??;
    (first.meter == line.meter && charges.all(|other| other == Some(first))).then_some(first)
}

/// Returns calculations that cover each line once. `plans` are those that may have priced the lines.
pub(crate) fn reconstruct(lines: &[Line], plans: &[PricePlan]) -> Vec<Calculation> {
    // The first line of a pool has the items of all its lines.
    let shares = lines.iter().filter(|it| it.items.is_empty() && !it.amount.is_zero());
    let pooled = BTreeSet::from_iter(shares.filter(|it| it.charge.is_some()).map(charge_key));
    let (mut all, mut pools) = (Vec::<Calculation>::new(), BTreeMap::new());
    for (index, line) in lines.iter().enumerate() {
        let place = match pooled.contains(&charge_key(line)) {
            true => *pools.entry(charge_key(line)).or_insert(all.len()),
            false => all.len(),
        };
        if place == all.len() {
            all.push(Calculation::default());
        }
        if let Some(calculation) = all.get_mut(place) {
            calculation.add_line(index, line);
        }
    }
    for calculation in &mut all {
        let own = Vec::from_iter(calculation.lines.iter().filter_map(|index| lines.get(*index)));
        if let Some(line) = own.first() {
            let bound = own.iter().filter_map(|it| it.bound.as_ref()).sum();
            add_steps(calculation, line.kind, charge_of(line, plans), &bound);
        }
    }
    all
}

fn add_steps(calculation: &mut Calculation, kind: LineKind, charge: Option<&Charge>, bound: &Decimal) {
    let (amount, text) = (&calculation.amount - bound, calculation.amount.to_string());
    let places = text.split_once('.').map_or(0, |(_, digits)| digits.len());
    let rounding = Rounding::new(RoundingMode::HalfAway, i8::try_from(places).unwrap_or(i8::MAX));
    let mut steps = Steps::new(rounding);
    calculation.per_event = charge.and_then(|it| it.price.per_event().cloned());
    for item in &calculation.items {
        let text = match calculation.per_event {
            Some(_) => "The sum of what each event costs".to_owned(),
            None => format!("Price: {}", product(&item.quantity, "", &item.unit_price, rounding)),
        };
        steps.add(StepKind::Price, text, &item_amount(item).into());
    }
    if let Some(Charge { adjust, .. }) = charge.filter(|_| !calculation.items.is_empty()) {
        steps.discount(&adjust.discount_percent);
        if let Some(cap) = adjust.cap.as_ref().filter(|cap| **cap == amount) {
            steps.reach(&amount, StepKind::Cap, Some(cap), format!("Cap of {}", number(cap)));
        } else if let Some(least) = adjust.minimum.as_ref().filter(|least| **least == amount) {
            let text = format!("Raised to the minimum of {}", number(least));
            steps.reach(&amount, StepKind::Minimum, Some(least), text);
        }
    }
    let rest = &amount - &steps.all.iter().map(|step| &step.amount).sum();
    let (step, text) = match kind {
        LineKind::Fee => (StepKind::Fee, "The fee, by the time for which it applied"),
        LineKind::Minimum => (StepKind::PlanMinimum, "The plan's minimum, minus the other lines"),
        _ if steps.all.is_empty() => (StepKind::Other, "The amount, whose calculation is not stored"),
        _ if rest.clone().max(-&rest) <= Decimal::unit(rounding) => (StepKind::Rounding, "Rounding"),
        _ => (StepKind::Other, "Adjustments whose details are not stored"),
    };
    steps.reach(&amount, step, None, text);
    let text = "Kept between what each plan alone would cost";
    steps.reach(&calculation.amount, StepKind::Bound, None, text);
    calculation.steps = steps.all;
}
