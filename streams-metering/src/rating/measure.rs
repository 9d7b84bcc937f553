//! The quantities of a period's lines over time, and which subscription a reading belongs to.

use std::collections::BTreeSet;
use std::ops::Range;

use super::contract::precedence;
use super::extent::Measurement;
use super::span::Span;
use super::tally::{LineKey, LineUsage, Tally, UsageByLine, best};
use crate::meter::Aggregation;
use crate::{Charge, Decimal, Meter, OffsetRange, PricePlan, Quantity, Rounding, RoundingMode, Time};

/// The rounding of means.
pub(super) const MEAN: Rounding = Rounding::new(RoundingMode::HalfEven, 12);

/// The plans that are in force together, so that each reading is charged once.
pub(super) struct Owners<'a> {
    /// From each time on: the indexes of periods with their plans, in the order of precedence.
    plans: Vec<(Time, Vec<(usize, &'a PricePlan)>)>,
}

/// A line of one period.
pub(super) struct MeasuredLine<'a> {
    pub(super) key: &'a LineKey,
    usage: &'a LineUsage,
    /// The times at which its readings belong to this period.
    owned: Vec<Range<Time>>,
    /// The start of each tally, and the period's quantity up to and including it.
    steps: Vec<(Time, Quantity)>,
    pub(super) offsets: Vec<OffsetRange>,
}

impl<'a> Owners<'a> {
    pub(super) fn new(spans: &[Span<'a>]) -> Self {
        let parts = spans.iter().flat_map(|span| &span.parts);
        let cuts = BTreeSet::from_iter(parts.flat_map(|(part, _)| [part.start, part.end]));
        let mut plans = Vec::from_iter(cuts.into_iter().map(|cut| (cut, Vec::new())));
        let mut spans = Vec::from_iter(spans.iter().enumerate());
        spans.sort_by_key(|(_, span)| precedence(span.subscription));
        for (index, span) in spans {
            let first = plans.partition_point(|(cut, _)| *cut < span.range.start);
            for (cut, plans) in plans
                .iter_mut()
                .skip(first)
                .take_while(|(cut, _)| *cut < span.range.end)
            {
                plans.push((index, span.plan_at(*cut)));
            }
        }
        Owners { plans }
    }

    /// Returns the times at which a period or a plan changes.
    pub(super) fn cuts(&self) -> impl Iterator<Item = Time> {
        self.plans.iter().map(|(cut, _)| *cut)
    }

    /// Returns the times at which a line belongs to a period: the first one that prices it, or else the last one.
    fn owned(&self, index: usize, span: &Span<'_>, line: &LineKey) -> Vec<Range<Time>> {
        let first = self.plans.partition_point(|(cut, _)| *cut < span.range.start);
        let stretches = self.plans.iter().skip(first).zip(self.plans.iter().skip(first + 1));
        let stretches = stretches.take_while(|((from, _), _)| *from < span.range.end);
        let is_owner = |plans: &[(usize, &PricePlan)]| {
            let prices = |(_, plan): &&(usize, &PricePlan)| plan.plan.charge(&line.meter, &line.group).is_some();
            let owner = plans
                .split_last()
                .map(|(last, others)| others.iter().find(prices).unwrap_or(last));
            owner.is_some_and(|(owner, _)| *owner == index)
        };
        let owned = stretches.filter(|((_, plans), _)| is_owner(plans));
        owned.map(|((from, _), (until, _))| *from..*until).collect()
    }

    /// Returns the lines that have usage in a period, sorted by meter and group.
    pub(super) fn measure<'u>(&self, index: usize, span: &Span<'_>, usage: &'u UsageByLine) -> Vec<MeasuredLine<'u>> {
        let measure = |(key, usage): (&'u LineKey, &'u LineUsage)| {
            let is_level = key.aggregation == Aggregation::Level;
            (is_level || usage.within(&span.range).next().is_some()).then_some(())?;
            let line = MeasuredLine::new(key, usage, self.owned(index, span, key));
            (!line.steps.is_empty() || (is_level && !line.area(&span.range).is_zero())).then_some(line)
        };
        usage.iter().filter_map(measure).collect()
    }
}

/// Returns the lines of a period's [`idle_usage`].
pub(super) fn measure_idle<'u>(span: &Span<'_>, idle: &'u UsageByLine) -> Vec<MeasuredLine<'u>> {
    let measure = |(key, usage)| MeasuredLine::new(key, usage, vec![span.range.clone()]);
    idle.iter().map(measure).collect()
}

/// Returns a line without usage for the `when` of each charge in a period.
pub(super) fn idle_usage(span: &Span<'_>, meters: &[Meter]) -> UsageByLine {
    let line = |charge: &Charge| {
        let meter = meters.iter().find(|meter| meter.name() == charge.meter);
        LineKey {
            meter: charge.meter.clone(),
            group: charge.when.clone(),
            aggregation: meter.map_or(Aggregation::Sum, Meter::aggregation),
        }
    };
    let charges = span.parts.iter().flat_map(|(_, plan)| &plan.plan.charges);
    charges.map(|charge| (line(charge), LineUsage::default())).collect()
}

impl LineUsage {
    fn within(&self, range: &Range<Time>) -> impl Iterator<Item = &(Time, Tally)> + use<'_> {
        let [first, end] = [range.start, range.end].map(|time| self.tallies.partition_point(|(from, _)| *from < time));
        self.tallies.get(first..end).into_iter().flatten()
    }
}

impl<'a> MeasuredLine<'a> {
    fn new(key: &'a LineKey, usage: &'a LineUsage, owned: Vec<Range<Time>>) -> Self {
        let (mut steps, mut offsets, mut members) = (Vec::new(), Vec::new(), BTreeSet::new());
        let (mut quantity, mut sum, mut extreme) = (Quantity::default(), Decimal::default(), None);
        for (from, tally) in owned.iter().flat_map(|range| usage.within(range)) {
            OffsetRange::merge(&mut offsets, &tally.offsets);
            members.extend(
                tally
                    .members
                    .iter()
                    .filter(|(_, count)| **count > 0)
                    .map(|(member, _)| member),
            );
            extreme = best(extreme, tally.extreme.as_ref(), key.aggregation);
            sum += &tally.sum;
            quantity.events += tally.events;
            tally.fees.iter().for_each(|(_, fees)| quantity.event_fees += fees);
            quantity.units = match key.aggregation {
                Aggregation::Count | Aggregation::Sum => sum.clone(),
                Aggregation::Mean => sum.divide(&quantity.events.into(), MEAN).unwrap_or_default(),
                Aggregation::Distinct => (members.len() as u64).into(),
                Aggregation::Min | Aggregation::Max | Aggregation::Latest => {
                    extreme.map(|(.., value)| value.clone()).unwrap_or_default()
                }
                Aggregation::Level => Decimal::default(),
            };
            steps.push((*from, quantity.clone()));
        }
        MeasuredLine {
            key,
            usage,
            owned,
            steps,
            offsets,
        }
    }

    /// Returns the quantity of the period's events before `until`. A level has only their number.
    pub(super) fn before(&self, until: Time) -> Quantity {
        let steps = self.steps.partition_point(|(from, _)| *from < until);
        let last = steps.checked_sub(1).and_then(|at| self.steps.get(at));
        last.map(|(_, quantity)| quantity.clone()).unwrap_or_default()
    }

    /// Returns the quantity of only the events in `range` that precede `until`.
    pub(super) fn during(&self, range: &Range<Time>, until: Time) -> Quantity {
        let end = range.end.min(until);
        if self.steps.first().is_none_or(|(first, _)| range.start <= *first) {
            return self.before(end);
        }
        let owned = self.owned_within(&(range.start..end)).collect();
        MeasuredLine::new(self.key, self.usage, owned).before(end)
    }

    /// Returns what the events in `range` that precede `until` add to a count or a sum.
    pub(super) fn within(&self, range: &Range<Time>, until: Time) -> Quantity {
        let (before, through) = (self.before(range.start.min(until)), self.before(range.end.min(until)));
        Quantity {
            units: &through.units - &before.units,
            events: through.events - before.events,
            event_fees: &through.event_fees - &before.event_fees,
        }
    }

    /// Returns the parts of `range` in which the line's readings belong to the period.
    pub(super) fn owned_within(&self, range: &Range<Time>) -> impl Iterator<Item = Range<Time>> {
        let parts = self.owned.iter();
        let parts = parts.map(|owned| owned.start.max(range.start)..owned.end.min(range.end));
        parts.filter(|part| !part.is_empty())
    }

    fn level_before(&self, time: Time) -> Decimal {
        let later = self.usage.within(&(time..Time::MAX));
        &self.usage.level - &later.map(|(_, tally)| &tally.sum).sum()
    }

    /// Returns what the line measures within `range`.
    pub(super) fn measurements(&self, range: &Range<Time>) -> Vec<Measurement> {
        let mut all = Vec::<Measurement>::new();
        for range in self.owned_within(range) {
            match all.last_mut().filter(|last| last.range.end == range.start) {
                Some(last) => last.range.end = range.end,
                None => all.push(Measurement {
                    level: (self.key.aggregation == Aggregation::Level).then(|| self.level_before(range.start)),
                    range,
                }),
            }
        }
        all
    }

    /// Returns the integral of a level over the part of `range` that belongs to the period.
    pub(super) fn area(&self, range: &Range<Time>) -> Decimal {
        let mut area = Decimal::default();
        for Range { start, end } in self.owned_within(range) {
            area += &(&self.level_before(start) * &(end.0 - start.0).into());
            for (_, tally) in self.usage.within(&(start..end)) {
                area += &(&(&tally.sum * &end.0.into()) - &tally.moment);
            }
        }
        area
    }
}
