//! What each run of a track charges before caps and minimums: its own plan's price of the period's usage, as far as that belongs to
//! its own time.

use std::mem::discriminant;
use std::ops::Range;

use super::flat_fees::Reached;
use super::refunds::Units;
use super::runs::Run;
use super::tracks::Track;
use super::{Pass, length_ms};
use crate::meter::Aggregation;
use crate::price::Position;
use crate::rating::LevelTiers;
use crate::rating::measure::MEAN;
use crate::rating::ratio::Ratio;
use crate::{Decimal, Item, Price, Quantity, Time};

/// Sets the amounts and items of a track's runs, and removes those that charge nothing yet.
pub(super) fn charge(pass: Pass<'_>, track: &mut Track<'_>) {
    let first = track.runs.first().and_then(|run| run.lines.first());
    match first.map(|line| line.key.aggregation) {
        Some(Aggregation::Count | Aggregation::Sum) => by_units(pass, track),
        Some(Aggregation::Level) => by_level(pass, &mut track.runs),
        _ => by_time(pass, &mut track.runs),
    }
}

impl Run<'_> {
    pub(super) fn before(&self, until: Time) -> Quantity {
        Vec::from_iter(self.lines.iter().map(|line| line.before(until)))
            .iter()
            .collect()
    }

    fn within(&self, until: Time) -> Quantity {
        let quantities = self.lines.iter().map(|line| line.within(&self.range, until));
        Vec::from_iter(quantities).iter().collect()
    }

    fn discount(&self) -> Option<&Decimal> {
        self.charge.map(|(_, charge)| &charge.adjust.discount_percent)
    }

    /// Charges the growth of a price. Both ends are rounded, so that consecutive runs add up to one rounded price.
    fn charge_between(&mut self, start: &Ratio, end: &Ratio) {
        if let Some((_, charge)) = self.charge {
            let rate = charge.adjust.discounted(&1.into());
            let [start, end] = [start, end].map(|price| price.times(&rate).round(self.plan.plan.rounding));
            self.amount = &end - &start;
        }
    }

    fn set_items(&mut self, mut items: Vec<Item>, share: &Ratio) {
        for item in &mut items {
            if !share.is_one() {
                item.quantity = share.times(&item.quantity).round(MEAN);
            }
            item.quantity = item.quantity.normalized();
        }
        self.items = items;
    }
}

/// Charges runs their parts of one price, which is rounded once unless the discount or the rounding changes.
fn charge_parts<'r, 'a: 'r>(parts: impl Iterator<Item = (&'r mut Run<'a>, Ratio)>) {
    let (mut terms, mut start) = (None, Ratio::default());
    for (run, part) in parts {
        let own = Some((run.discount().cloned(), run.plan.plan.rounding));
        if terms != own {
            (terms, start) = (own, Ratio::default());
        }
        let end = &start + &part;
        run.charge_between(&start, &end);
        start = end;
    }
}

/// For a count or a sum, a run's share is its own units, and the flat fees of the tiers that it reaches first.
fn by_units(pass: Pass<'_>, track: &mut Track<'_>) {
    track.runs.retain(|run| pass.at.has_reached(run.range.start));
    let Some(mut running) = track.runs.first().map(|run| run.before(run.range.start)) else {
        return;
    };
    let mut steps = Vec::from_iter(track.runs.iter_mut().map(|run| {
        let through = Quantity::from_iter([&running, &run.within(pass.at.until)]);
        (run, std::mem::replace(&mut running, through.clone()), through)
    }));
    let mut reached = Reached::default();
    for steps in steps.chunk_by_mut(|(a, ..), (b, ..)| a.price().map(discriminant) == b.price().map(discriminant)) {
        let total = &steps
            .last()
            .map(|(.., through)| through.units.clone())
            .unwrap_or_default();
        for (run, before, through) in steps {
            let (range, total_units) = (before.units.clone()..through.units.clone(), total.clone());
            run.units = Some(Units::new(range, total_units, &through.event_fees - &before.event_fees));
            let Some(price) = run.price() else { continue };
            reached.change(price, &before.units, run.is_first_tier_paid);
            let paid = reached.flags.clone();
            if !run.is_dormant {
                // Without units of its own, it reaches only the first tier.
                let zero = Decimal::default();
                reached.reach(
                    if through.units > before.units {
                        &through.units
                    } else {
                        &zero
                    },
                    total,
                );
            }
            let [start, end] = [(&*before, &paid), (&*through, &reached.flags)].map(|(quantity, due)| Position {
                quantity,
                total,
                flat_fees: Some(due),
            });
            run.charge_between(&price.amount_at(start).into(), &price.amount_at(end).into());
            if pass.is_detailed {
                run.set_items(price.items(Some(start), end), &Ratio::new(1, 1));
            }
        }
    }
}

/// A quantity such as a maximum belongs to the period as a whole, so a run's share is that of its time.
fn by_time(pass: Pass<'_>, runs: &mut Vec<Run<'_>>) {
    // The share of a later run is due at once if it only continues the price.
    let stretches =
        runs.chunk_by(|a, b| (a.price(), a.discount(), a.range.end) == (b.price(), b.discount(), b.range.start));
    let started = stretches.take_while(|runs| runs.iter().any(|run| pass.at.has_reached(run.range.start)));
    runs.truncate(started.map(<[_]>::len).sum());
    let mut priced = Vec::from_iter(runs.iter_mut().filter_map(|run| {
        let (price, quantity) = (run.price()?, run.before(pass.at.until));
        let share = Ratio::new(length_ms(&run.range), length_ms(&pass.span.range));
        if pass.is_detailed {
            run.set_items(price.items(None, Position::end(&quantity)), &share);
        }
        Some((run, price.unchecked_amount(&quantity), share))
    }));
    for same in priced.chunk_by_mut(|(_, a, _), (_, b, _)| a == b) {
        charge_parts(
            same.iter_mut()
                .map(|(run, price, share)| (&mut **run, share.times(price))),
        );
    }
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

/// A level is priced by its mean, which starts again only where the price of the period's levels changes.
fn by_level(pass: Pass<'_>, runs: &mut Vec<Run<'_>>) {
    runs.retain(|run| pass.at.has_reached(run.range.start));
    let held = runs
        .iter_mut()
        .filter_map(|run| Some((run.price()?, Holding::of(pass, run), run)));
    let mut held = Vec::from_iter(held);
    let whole = Holding::sum(held.iter().map(|(_, holding, _)| holding));
    let means = Vec::from_iter(held.iter().map(|(_, holding, _)| holding.mean()).chain([whole.mean()]));
    let agree =
        |a: &Price, b: &Price| a == b || means.iter().all(|it| a.unchecked_amount(it) == b.unchecked_amount(it));
    let schedule = |run: &Run<'_>| pass.span.schedule_at(run.range.start);
    for same in held.chunk_by_mut(|(a, _, first), (b, _, second)| {
        pass.level_tiers == LevelTiers::Mean && schedule(first) == schedule(second) && agree(a, b)
    }) {
        share_level(pass, same);
    }
}

/// Shares the price of one mean among its runs: the flat fees by time, and the rest by what each run would cost alone.
fn share_level(pass: Pass<'_>, held: &mut [(&Price, Holding, &mut Run<'_>)]) {
    let Some(price) = held.first().map(|(price, ..)| *price) else {
        return;
    };
    let whole = Holding::sum(held.iter().map(|(_, holding, _)| holding));
    let alone = Vec::from_iter(held.iter().map(|(_, holding, _)| holding.cost_of_units(price)));
    let (sum, cost): (Ratio, _) = (alone.iter().cloned().sum(), whole.cost(price));
    let factor = match sum.is_positive() && !alone.iter().any(Ratio::is_negative) {
        true => whole.cost_of_units(price).over(&sum),
        false => Ratio::new(1, 1),
    };
    let rest = &cost - &(&sum * &factor);
    charge_parts(held.iter_mut().zip(alone).map(|((price, holding, run), alone)| {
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
        (&mut **run, part)
    }));
}
