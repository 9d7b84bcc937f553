//! What each run charges before caps and minimums: the share of its own plan's price that belongs to its own time.

use std::collections::BTreeSet;
use std::ops::Range;

use super::runs::Run;
use super::steps::measure_of;
use super::tracks::Track;
use super::{Pass, gauges, length_ms, levels, own_periods, sums};
use crate::meter::Aggregation;
use crate::price::Position;
use crate::rating::calculation::{StepKind, Steps};
use crate::rating::measure::MEAN;
use crate::rating::ratio::Ratio;
use crate::rating::words::counted;
use crate::{Decimal, Item, Price, Quantity, Time};

const WAIVED: &str = "Another line pays the flat fee for the time before this line's first use";

/// Sets the amounts and items of a meter's runs, and removes those that charge nothing yet.
pub(super) fn charge(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    own_periods::divide(pass, tracks);
    // During a rollout, an instance can lack a meter, and then takes its idle line for a sum.
    let kind = |track: &Track<'_>| track.runs.first().map(Run::aggregation);
    for tracks in tracks.chunk_by_mut(|a, b| kind(a) == kind(b)) {
        match tracks.first().and_then(kind) {
            Some(Aggregation::Count | Aggregation::Sum) => sums::charge(pass, tracks),
            Some(Aggregation::Level) => {
                tracks
                    .iter_mut()
                    .for_each(|track| levels::charge(pass, &mut track.runs));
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
    runs.sort_by_key(|run| (run.is_unused, run.rank));
    let mut paid = BTreeSet::new();
    for run in runs {
        for (part, _) in &pass.span.parts {
            let shared = part.start.max(run.range.start)..part.end.min(run.range.end);
            if !shared.is_empty() && !paid.insert((run.when(), shared.start)) && run.is_unused {
                run.waived_ms += charged_ms(pass, &shared);
            }
        }
        if run.waived_ms == charged_ms(pass, &run.range) {
            (run.amount, run.items) = (Decimal::default().round(run.plan.plan.rounding), Vec::new());
            if let Some(steps) = &mut run.steps {
                steps.reach(&run.amount, StepKind::OtherLines, None, WAIVED);
            }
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
        if let Some((_, charge)) = self.charge {
            let rate = self.rate();
            let [start, end] = [start, end].map(|price| price.times(&rate).round(self.plan.plan.rounding));
            self.amount = &end - &start;
            if let Some(steps) = &mut self.steps {
                steps.discount(&charge.adjust.discount_percent);
                steps.round_to(&self.amount);
            }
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
pub(super) fn charge_parts<'r, 'a: 'r>(parts: impl Iterator<Item = (&'r mut Run<'a>, Ratio)>) {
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
        let basis = match price.tiers() {
            Some(_) if quantity.units.is_zero() => Basis::of_fee(pass, &run.before(pass.at.until).units),
            _ => Basis::of_usage(pass),
        };
        let mut share = basis.share(pass, &run.range, &run.period);
        if run.waived_ms > 0 {
            let charged_ms = charged_ms(pass, &run.range);
            share = &share * &Ratio::new(charged_ms - run.waived_ms, charged_ms);
        }
        if pass.is_detailed && share.is_positive() {
            run.set_items(price.items(None, Position::end(&quantity)), &share);
        }
        if pass.explains() {
            run.steps = Some(gauge_steps(pass, run, price, &share));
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

fn gauge_steps(pass: Pass<'_>, run: &Run<'_>, price: &Price, share: &Ratio) -> Steps {
    let (mut steps, quantity) = (pass.start_steps(run), run.gauge(pass));
    let seen = run.seen.first().map_or(&pass.span.range, |seen| &seen.range);
    let time = if run.seen.iter().any(|other| other.range != *seen) {
        "in the time that this price sees".to_owned()
    } else if *seen == pass.span.range {
        "in the period".to_owned()
    } else {
        format!("from {}", pass.times(seen))
    };
    steps.note(format!(
        "{} {time} is {}",
        measure_of(run),
        counted(&quantity.units, "")
    ));
    if run.waived_ms > 0 {
        steps.note(WAIVED.to_owned());
    }
    let share = pass.share(share.clone(), &run.range);
    steps.add_price(price, None, Position::end(&quantity), &share);
    steps
}

/// How a billing period that is cut short charges a gauge's price, or the fee of a first tier.
#[derive(Clone, Copy)]
pub(super) enum Basis {
    /// In full.
    Whole,
    /// By time, like the plan's fee.
    Prorated,
}

impl Basis {
    fn of_usage(pass: Pass<'_>) -> Self {
        if pass.span.is_gap() {
            Basis::Prorated
        } else {
            Basis::Whole
        }
    }

    /// `units` is the line's quantity in the period.
    pub(super) fn of_fee(pass: Pass<'_>, units: &Decimal) -> Self {
        if units.is_zero() {
            Basis::Prorated
        } else {
            Basis::of_usage(pass)
        }
    }

    /// Returns the part of a price for `period` that is due for `range`.
    pub(super) fn share(self, pass: Pass<'_>, range: &Range<Time>, period: &Range<Time>) -> Ratio {
        match self {
            Basis::Whole => Ratio::new(charged_ms(pass, range), priced_ms(pass, period)),
            Basis::Prorated => Ratio::new(length_ms(range), length_ms(period)),
        }
    }
}

/// Returns the time that a whole price for `period` is divided by.
pub(super) fn priced_ms(pass: Pass<'_>, period: &Range<Time>) -> i64 {
    if pass.own_periods.is_empty() {
        length_ms(&pass.span.range)
    } else if *period == pass.span.whole {
        length_ms(&(pass.span.range.start..period.end))
    } else {
        length_ms(period)
    }
}

/// Returns the time that a gauge pays for in `range`. After a change of schedule, the last price pays as if the billing period
/// had not been cut short within its own period.
pub(super) fn charged_ms(pass: Pass<'_>, range: &Range<Time>) -> i64 {
    match pass.own_periods.last() {
        Some(last) if last.range.end == range.end => length_ms(&(range.start..last.whole.end.min(pass.span.whole.end))),
        _ => length_ms(range),
    }
}
