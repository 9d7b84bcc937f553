//! What each run charges before caps and minimums: the share of its own plan's price that belongs to its own time.

use std::collections::BTreeSet;
use std::ops::Range;

use super::runs::{Run, is_present};
use super::tracks::Track;
use super::{Pass, gauges, length_ms, own_periods, sums};
use crate::meter::Aggregation;
use crate::price::Position;
use crate::rating::LevelTiers;
use crate::rating::measure::MEAN;
use crate::rating::ratio::Ratio;
use crate::{Decimal, Item, Price, Quantity, Time};

/// Sets the amounts and items of a meter's runs, and removes those that charge nothing yet.
pub(super) fn charge(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    own_periods::divide(pass, tracks);
    // During a rollout, an instance can lack a meter, and then takes its idle line for a sum.
    let kind = |track: &Track<'_>| track.runs.first().map(Run::aggregation);
    for tracks in tracks.chunk_by_mut(|a, b| kind(a) == kind(b)) {
        match tracks.first().and_then(kind) {
            Some(Aggregation::Count | Aggregation::Sum) => sums::charge(pass, tracks),
            Some(Aggregation::Level) => {
                tracks.iter_mut().for_each(|track| by_level(pass, &mut track.runs));
                waive_unused(pass, tracks);
            }
            _ => {
                if pass.span.parts.len() > 1 {
                    gauges::measure(pass, tracks);
                    waive_unused(pass, tracks);
                }
                tracks.iter_mut().for_each(|track| by_time(pass, &mut track.runs));
            }
        }
    }
}

/// A price that has ended before a line's first use charges that line nothing, unless the charge has no other line for its flat fee.
fn waive_unused(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    if pass.span.parts.len() == 1 {
        return;
    }
    let has_fee = |price: &Price| !price.unchecked_amount(&Quantity::default()).is_zero();
    let mut runs = Vec::from_iter(tracks.iter_mut().flat_map(|track| &mut track.runs));
    runs.retain(|run| run.price().is_some_and(has_fee));
    runs.sort_by_key(|run| (run.is_unused, run.keys().next()));
    let mut paid = BTreeSet::new();
    for run in runs {
        for (part, _) in &pass.span.parts {
            let shared = part.start.max(run.range.start)..part.end.min(run.range.end);
            if !shared.is_empty() && !paid.insert((run.when(), shared.start)) && run.is_unused {
                run.waived_ms += length_ms(&shared);
            }
        }
        if run.waived_ms == length_ms(&run.range) {
            (run.amount, run.items) = (Decimal::default().round(run.plan.plan.rounding), Vec::new());
        }
    }
}

impl Run<'_> {
    pub(super) fn before(&self, until: Time) -> Quantity {
        Vec::from_iter(self.lines.iter().map(|line| line.before(until)))
            .iter()
            .collect()
    }

    pub(super) fn during(&self, range: &Range<Time>, until: Time) -> Quantity {
        Vec::from_iter(self.lines.iter().map(|line| line.during(range, until)))
            .iter()
            .collect()
    }

    /// Returns the quantity of a gauge that its price sees.
    pub(super) fn gauge(&self, pass: Pass<'_>) -> Quantity {
        if self.seen.is_empty() {
            return self.before(pass.at.until);
        }
        self.seen.iter().map(|seen| &seen.quantity).collect()
    }

    pub(super) fn within(&self, until: Time) -> Quantity {
        let quantities = self.lines.iter().map(|line| line.within(&self.range, until));
        Vec::from_iter(quantities).iter().collect()
    }

    /// Returns the part of a price that its discount leaves.
    pub(super) fn rate(&self) -> Decimal {
        self.charge
            .map(|(_, charge)| charge.adjust.discounted(&1.into()))
            .unwrap_or_default()
    }

    pub(super) fn discount(&self) -> Option<&Decimal> {
        self.charge.map(|(_, charge)| &charge.adjust.discount_percent)
    }

    /// Charges the growth of a price. Both ends are rounded, so that consecutive runs add up to one rounded price.
    pub(super) fn charge_between(&mut self, start: &Ratio, end: &Ratio) {
        if self.charge.is_some() {
            let rate = self.rate();
            let [start, end] = [start, end].map(|price| price.times(&rate).round(self.plan.plan.rounding));
            self.amount = &end - &start;
        }
    }

    pub(super) fn set_items(&mut self, mut items: Vec<Item>, share: &Ratio) {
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

/// A gauge's price is for a whole period, so a run's share is that of its time.
fn by_time(pass: Pass<'_>, runs: &mut Vec<Run<'_>>) {
    // The share of a later run is due at once if it only continues the price.
    let stretches = runs.chunk_by(|a, b| {
        (a.price(), a.discount(), &a.period, a.range.end) == (b.price(), b.discount(), &b.period, b.range.start)
    });
    let started = stretches.take_while(|runs| runs.iter().any(|run| pass.at.has_reached(run.range.start)));
    runs.truncate(started.map(<[_]>::len).sum());
    let mut priced = Vec::from_iter(runs.iter_mut().filter_map(|run| {
        gauges::prefer_whole_period(pass, run);
        let (price, quantity) = (run.price()?, run.gauge(pass));
        // A billing period that is cut short does not lower the price.
        let period = if run.period == pass.span.whole {
            &pass.span.range
        } else {
            &run.period
        };
        let share = Ratio::new(length_ms(&run.range) - run.waived_ms, length_ms(period));
        if pass.is_detailed && share.is_positive() {
            run.set_items(price.items(None, Position::end(&quantity)), &share);
        }
        Some((run, price.unchecked_amount(&quantity), share))
    }));
    for same in priced.chunk_by_mut(|(first, a, _), (second, b, _)| a == b && first.period == second.period) {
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
        let end = same.last().map_or(pass.span.range.end, |(.., run)| run.range.end);
        for (.., run) in same {
            run.is_unused = end < pass.span.range.end && !run.lines.iter().any(|line| is_present(pass, line, end));
        }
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
