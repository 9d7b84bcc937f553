//! Keeps the amount of a line or a pool between what its plans would charge alone, if they differ in only one direction.

use super::runs::Run;
use super::tracks::Track;
use super::{Pass, bounds, levels, shares};
use crate::meter::Aggregation;
use crate::rating::LevelTiers;
use crate::rating::calculation::StepKind;
use crate::rating::words::amount;
use crate::{Decimal, Quantity};

/// A plan's charge, applied to the whole period.
struct Alone<'a> {
    run: Run<'a>,
    /// Whether some quantity of the period exceeds its cap.
    is_capped: bool,
}

pub(super) fn apply(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    if !pass.own_periods.is_empty() || pass.level_tiers != LevelTiers::Mean {
        return;
    }
    for Track { runs, .. } in tracks {
        let started = runs.partition_point(|run| pass.at.has_reached(run.range.start));
        let Some(change) = change_of(pass, runs, started).filter(|change| !change.is_zero()) else {
            continue;
        };
        let shares: Decimal = runs.iter().map(|run| &run.amount).sum();
        if let Some(last) = runs.get_mut(started - 1) {
            last.amount += &change;
            if let Some(steps) = &mut last.steps {
                let text = format!(
                    "The plans' shares add up to {}, but the {} plan alone would cost {} for the whole period",
                    amount(&shares),
                    if change.is_negative() {
                        "most expensive"
                    } else {
                        "cheapest"
                    },
                    amount(&(&shares + &change))
                );
                steps.reach(&last.amount, StepKind::Bound, None, text);
            }
            last.bound = Some(change);
        }
    }
}

/// Returns what takes the amount of a track into its range. Only the plans of the runs that have `started` count.
fn change_of(pass: Pass<'_>, all: &[Run<'_>], started: usize) -> Option<Decimal> {
    let runs = all
        .get(..started)
        .filter(|runs| started > 1 && are_comparable(pass, runs))?;
    let quantities = quantities(pass, runs)?;
    let most = quantities.iter().map(|quantity| &quantity.units).max()?;
    let mut plans = Vec::new();
    for run in runs {
        let price = run.price()?;
        plans.push(Alone {
            run: charge_alone(pass, run)?,
            is_capped: quantities
                .iter()
                .any(|it| run.exceeds_cap(&price.unchecked_amount(it).into())),
        });
    }
    let amount: Decimal = all.iter().map(|run| &run.amount).sum();
    let amounts = plans.iter().map(|plan| &plan.run.amount);
    let (lowest, highest) = (amounts.clone().min()?, amounts.max()?);
    if amount > *highest && has_extreme(&plans, |worst, other| other.is_at_most(worst, most)) {
        Some(highest - &amount)
    } else if amount < *lowest && has_extreme(&plans, |best, other| best.is_at_most(other, most)) {
        Some(lowest - &amount)
    } else {
        None
    }
}

/// Returns whether runs price the same lines in the same way for all the time so far.
fn are_comparable(pass: Pass<'_>, runs: &[Run<'_>]) -> bool {
    let Some(first) = runs.first() else { return false };
    let mut end = pass.span.range.start;
    for run in runs {
        if run.range.start != end
            || (run.pool(), run.plan.plan.rounding) != (first.pool(), first.plan.plan.rounding)
            || !run.keys().eq(first.keys())
        {
            return false;
        }
        end = run.range.end;
    }
    end == pass.span.range.end || !pass.at.has_reached(end)
}

/// Returns the quantities that the prices see, with that of the whole period. Returns `None` if some usage is negative.
fn quantities(pass: Pass<'_>, runs: &[Run<'_>]) -> Option<Vec<Quantity>> {
    let mut quantities = vec![runs.first()?.before(pass.at.until)];
    for run in runs {
        let own = match run.aggregation() {
            Aggregation::Count | Aggregation::Sum => run.within(pass.at.until),
            Aggregation::Level => levels::mean(pass, run),
            _ => run.during(&run.range, pass.at.until),
        };
        quantities.push(own);
    }
    let is_negative = quantities.iter().any(|quantity| quantity.units.is_negative());
    (!is_negative).then_some(quantities)
}

fn charge_alone<'a>(pass: Pass<'_>, run: &Run<'a>) -> Option<Run<'a>> {
    let mut whole = Run::new(pass.span, pass.span.range.clone(), run.plan, run.keys().next()?);
    whole.lines.clone_from(&run.lines);
    let (runs, is_detailed) = (vec![whole], false);
    let (mut tracks, pass) = ([Track { runs, family: 0 }], Pass { is_detailed, ..pass });
    shares::charge(pass, &mut tracks);
    bounds::apply_caps(pass, &mut tracks);
    let [Track { mut runs, .. }] = tracks;
    runs.pop()
}

/// Returns whether one of the plans `precedes` all of them.
fn has_extreme(plans: &[Alone<'_>], precedes: impl Fn(&Alone<'_>, &Alone<'_>) -> bool) -> bool {
    let extreme = plans
        .iter()
        .reduce(|first, next| if precedes(next, first) { next } else { first });
    extreme.is_some_and(|extreme| plans.iter().all(|other| precedes(extreme, other)))
}

impl Alone<'_> {
    /// Returns whether none of its terms is worse than those of `other`. A tier or a cap that is not reached makes no difference.
    fn is_at_most(&self, other: &Self, most: &Decimal) -> bool {
        let (own_cap, other_cap) = (self.run.cap(), other.run.cap());
        let has_lower_cap = other_cap.is_none() || (own_cap.is_some() && own_cap <= other_cap);
        let prices = self.run.price().zip(other.run.price());
        (has_lower_cap || !(self.is_capped || other.is_capped))
            && self.run.discount() >= other.run.discount()
            && prices.is_some_and(|(own, others)| own.is_at_most(others, most))
    }
}
