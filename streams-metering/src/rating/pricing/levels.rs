//! The shares of a level. It is priced by its mean, which starts again only where its price really changes.

use std::ops::Range;

use super::runs::{Run, is_present};
use super::shares::charge_parts;
use super::steps::measure_of;
use super::{Pass, changes, length_ms};
use crate::price::Position;
use crate::rating::LevelTiers;
use crate::rating::calculation::StepKind;
use crate::rating::measure::MEAN;
use crate::rating::ratio::Ratio;
use crate::rating::words::{amount, counted};
use crate::{Decimal, Price, Quantity, Time};

/// A priced run with its level.
struct Held<'r, 'a> {
    price: &'a Price,
    holding: Holding,
    run: &'r mut Run<'a>,
}

/// A level over some time.
#[derive(Default)]
struct Holding {
    /// Its integral.
    area: Decimal,
    length_ms: i64,
    events: i64,
    /// That time, in periods of the plan's schedule.
    share: Ratio,
}

impl Holding {
    fn of(pass: Pass<'_>, run: &Run<'_>) -> Self {
        let range = pass.at.elapsed(&run.range);
        // Another subscription can take a line for part of the time.
        let owned = run.lines.iter().map(|line| Vec::from_iter(line.owned_within(&range)));
        let total_ms = |ranges: &Vec<Range<Time>>| ranges.iter().map(length_ms).sum::<i64>();
        let owned = owned.max_by_key(total_ms).unwrap_or_default();
        let (length_ms, share) = match pass.level_tiers {
            LevelTiers::Mean => (total_ms(&owned), owned.iter().map(|range| pass.span.share(range)).sum()),
            LevelTiers::ProratedMean => (length_ms(&pass.span.whole), Ratio::new(1, 1)),
        };
        Holding {
            area: Vec::from_iter(run.lines.iter().map(|line| line.area(&range)))
                .iter()
                .sum(),
            length_ms,
            events: run.within(pass.at.until).events,
            share,
        }
    }

    fn sum<'h>(holdings: impl Iterator<Item = &'h Holding>) -> Self {
        holdings.fold(Holding::default(), |sum, it| Holding {
            area: &sum.area + &it.area,
            length_ms: sum.length_ms + it.length_ms,
            events: sum.events + it.events,
            share: &sum.share + &it.share,
        })
    }

    fn mean(&self) -> Quantity {
        Quantity {
            events: self.events,
            ..Quantity::of(Ratio::new(1, self.length_ms).times(&self.area).round(MEAN))
        }
    }

    /// Returns the prorated price of the mean.
    fn cost(&self, price: &Price) -> Ratio {
        self.share.times(&price.unchecked_amount(&self.mean()))
    }

    /// Like [`cost`](Self::cost), without the flat fees.
    fn cost_of_units(&self, price: &Price) -> Ratio {
        let quantity = &self.mean();
        self.share.times(&price.amount_at(Position {
            flat_fees: Some(&[]),
            ..Position::end(quantity)
        }))
    }
}

/// Returns the mean level of a run's own time.
pub(super) fn mean(pass: Pass<'_>, run: &Run<'_>) -> Quantity {
    Holding::of(pass, run).mean()
}

pub(super) fn charge(pass: Pass<'_>, runs: &mut Vec<Run<'_>>) {
    runs.retain(|run| pass.at.has_reached(run.range.start));
    let mut held = Vec::new();
    for run in runs {
        if let Some(price) = run.price() {
            let holding = Holding::of(pass, run);
            held.push(Held { price, holding, run });
        }
    }
    for stretch in changes::stretches(&held, |old, new, all| is_same_price(pass, old, new, all)) {
        let same = held.get_mut(stretch).unwrap_or_default();
        share_mean(pass, same);
        let end = same.last().map_or(pass.span.range.end, |last| last.run.range.end);
        for Held { run, .. } in same {
            run.is_unused = end < pass.span.range.end && !run.lines.iter().any(|line| is_present(pass, line, end));
        }
    }
}

/// Returns whether two runs differ in nothing that the means of `all` reach.
fn is_same_price(pass: Pass<'_>, old: &Held<'_, '_>, new: &Held<'_, '_>, all: &[Held<'_, '_>]) -> bool {
    let schedule = |held: &Held<'_, '_>| pass.span.schedule_at(held.run.range.start);
    if pass.level_tiers != LevelTiers::Mean || schedule(old) != schedule(new) {
        return false;
    }
    // Sharing the mean of a linear price only rounds it once.
    if old.price == new.price && old.price.is_linear() {
        return true;
    }
    if old.run.range.end != new.run.range.start || old.run.discount() != new.run.discount() {
        return false;
    }
    let agree = |holding: &Holding| {
        old.price
            .compares_up_to(new.price, &holding.mean().units, |a, b| a == b)
    };
    if old.price != new.price && !all.iter().all(|held| agree(&held.holding)) {
        return false;
    }
    if old.run.cap() == new.run.cap() {
        return true;
    }
    let cost = Holding::sum(all.iter().map(|held| &held.holding)).cost(old.price);
    !old.run.exceeds_cap(&cost) && !new.run.exceeds_cap(&cost)
}

/// Shares the price of one mean among its runs: the flat fees by time, and the rest by what each run would cost alone.
fn share_mean(pass: Pass<'_>, held: &mut [Held<'_, '_>]) {
    let Some(price) = held.first().map(|first| first.price) else {
        return;
    };
    let whole = Holding::sum(held.iter().map(|held| &held.holding));
    let alone = Vec::from_iter(held.iter().map(|held| held.holding.cost_of_units(price)));
    let (sum, cost): (Ratio, _) = (alone.iter().cloned().sum(), whole.cost(price));
    let factor = match sum.is_positive() && !alone.iter().any(Ratio::is_negative) {
        true => whole.cost_of_units(price).over(&sum),
        false => Ratio::new(1, 1),
    };
    let rest = &cost - &(&sum * &factor);
    charge_parts(held.iter_mut().zip(alone).map(|(Held { price, holding, run }, alone)| {
        let part = &(&alone * &factor) + &(&rest * &holding.share.over(&whole.share));
        if pass.is_detailed {
            let rounding = run.plan.plan.rounding;
            let (mean, share) = match part.round(rounding) == holding.cost(price).round(rounding) {
                true => (holding.mean(), holding.share.clone()),
                false if cost.is_positive() => (whole.mean(), &part.over(&cost) * &whole.share),
                false => (whole.mean(), holding.share.clone()),
            };
            run.set_items(price.items(None, Position::end(&mean)), &share);
        }
        if pass.explains() {
            let (mut steps, mean) = (pass.start_steps(run), holding.mean());
            let share = pass.share(holding.share.clone(), &run.range);
            let rest = if share.ratio.is_one() {
                ""
            } else {
                ", which the line's quantity prorates"
            };
            steps.note(format!("{} is {}{rest}", measure_of(run), counted(&mean.units, "")));
            steps.add_price(price, None, Position::end(&mean), &share);
            let saving = &part - &steps.exact;
            if !saving.round(steps.rounding).is_zero() {
                let text = format!(
                    "This line's part of pricing one mean for all plans with this price (it is {}, and costs {})",
                    counted(&whole.mean().units, ""),
                    amount(&cost.round(steps.rounding))
                );
                steps.add(StepKind::Mean, text, &saving);
            }
            run.steps = Some(steps);
        }
        (&mut **run, part)
    }));
}
