//! Prices a period up to any point in it.
//!
//! Each plan charges the share that belongs to its own time. [`tracks`] follows each line or pool through the period's plans,
//! [`shares`] prices them, and [`refunds`], [`bounds`] and [`plan_bound`] limit the results.

mod bill;
mod blocks;
mod bounds;
mod changes;
mod first_fees;
mod first_use;
mod flat_fees;
mod gauges;
mod levels;
mod own_periods;
mod plan_bound;
mod refunds;
mod runs;
mod shares;
mod steps;
mod sums;
mod tracks;

use std::collections::BTreeMap;
use std::ops::Range;

use self::bill::Bill;
pub(super) use self::bill::Closed;
use self::runs::{Run, Seen, charges_of};
use super::LevelTiers;
use super::credits::Cost;
use super::extent::{Extent, Extents};
use super::measure::{MEAN, MeasuredLine};
use super::ratio::Ratio;
use super::segments::{Segment, Segments};
use super::span::{OwnPeriod, Span};
use super::tally::LineKey;
use crate::account::LineTotal;
use crate::decimal::allocate;
use crate::meter::Aggregation;
use crate::{Decimal, Line, Quantity, Time};

/// A point in a period.
#[derive(Clone, Copy)]
pub(super) struct Cutoff {
    /// Usage before this time counts. No tally straddles it.
    pub(super) until: Time,
    /// Levels, fees and minimums count only as far as this time has come.
    pub(super) now: Time,
}

pub(super) struct Pricing<'a> {
    pub(super) span: &'a Span<'a>,
    /// Empty unless the schedule changes.
    pub(super) own_periods: Vec<OwnPeriod>,
    /// The lines with usage, sorted by meter and group.
    pub(super) lines: Vec<MeasuredLine<'a>>,
    /// A line without usage for the `when` of each charge, sorted likewise.
    pub(super) idle: Vec<MeasuredLine<'a>>,
    pub(super) level_tiers: LevelTiers,
    /// Whether its lines get calculations.
    pub(super) needs_steps: bool,
}

/// One computation of a period's price.
#[derive(Clone, Copy)]
struct Pass<'a> {
    span: &'a Span<'a>,
    own_periods: &'a [OwnPeriod],
    at: Cutoff,
    level_tiers: LevelTiers,
    /// Whether it gives lines, or only their sum.
    is_detailed: bool,
    needs_steps: bool,
}

/// What a line has used in a run.
struct RunUsage {
    /// What the statement shows.
    quantity: Decimal,
    is_used: bool,
    /// The period has had no usage that the run's price depends on.
    is_idle: bool,
}

fn length_ms(range: &Range<Time>) -> i64 {
    range.end.0 - range.start.0
}

fn by_meter<'l, 'a>(lines: &'l [MeasuredLine<'a>]) -> impl Iterator<Item = (&'a String, &'l [MeasuredLine<'a>])> {
    let meters = lines.chunk_by(|a, b| a.key.meter == b.key.meter);
    meters.filter_map(|lines| Some((&lines.first()?.key.meter, lines)))
}

impl Cutoff {
    fn has_reached(self, time: Time) -> bool {
        time < self.until && time <= self.now
    }

    /// Returns the part of `range` in which levels have accrued.
    fn elapsed(self, range: &Range<Time>) -> Range<Time> {
        range.start..range.end.min(self.until).min(self.now)
    }
}

impl Pass<'_> {
    fn is_end(self) -> bool {
        self.at.until.min(self.at.now) >= self.span.range.end
    }

    /// Returns a level's mean over the whole period, counting only its time within `range`.
    fn level(self, line: &MeasuredLine<'_>, range: &Range<Time>) -> Decimal {
        let area = line.area(&self.at.elapsed(range));
        Ratio::new(1, length_ms(&self.span.whole)).times(&area).round(MEAN)
    }

    /// Returns the usage of each of a run's lines.
    fn usages(self, run: &Run<'_>) -> Vec<RunUsage> {
        let lines = run.lines.iter().enumerate();
        lines
            .map(|(index, line)| self.usage(line, &run.range, run.seen.get(index)))
            .collect()
    }

    fn usage(self, line: &MeasuredLine<'_>, run: &Range<Time>, seen: Option<&Seen>) -> RunUsage {
        let aggregation = line.key.aggregation;
        let own = match aggregation {
            Aggregation::Count | Aggregation::Sum => line.within(run, self.at.until),
            Aggregation::Level => Quantity {
                units: self.level(line, run),
                ..line.within(run, self.at.until)
            },
            _ => seen.map_or_else(|| line.before(self.at.until), |seen| seen.quantity.clone()),
        };
        let is_used = !own.is_empty();
        RunUsage {
            quantity: own.units,
            is_used,
            is_idle: !is_used && (aggregation == Aggregation::Level || line.before(run.start).is_empty()),
        }
    }

    /// Splits an amount among a run's lines, in proportion to their quantities.
    fn allocate(self, amount: &Decimal, run: &Run<'_>) -> Vec<Decimal> {
        let (amount, rounding) = (amount.clone(), run.plan.plan.rounding);
        if run.lines.len() == 1 {
            return vec![amount];
        }
        let quantities = self.usages(run).into_iter().map(|usage| usage.quantity);
        let weights = Vec::from_iter(quantities.map(|quantity| quantity.max(Decimal::default())));
        allocate(&amount, &weights, rounding.places).unwrap_or_else(|_| {
            let (first, zero) = (run.first_key(), Decimal::default().round(rounding));
            let parts = run.keys().map(|key| if Some(key) == first { &amount } else { &zero });
            parts.cloned().collect()
        })
    }
}

impl Pricing<'_> {
    pub(super) fn cost(&self, at: Cutoff) -> Cost {
        self.bill(self.pass(at, false)).cost
    }

    pub(super) fn at_end(&self) -> Closed {
        self.bill(self.pass(self.end(), true)).close()
    }

    fn pass(&self, at: Cutoff, is_detailed: bool) -> Pass<'_> {
        let (span, level_tiers) = (self.span, self.level_tiers);
        Pass {
            span,
            own_periods: &self.own_periods,
            at,
            level_tiers,
            is_detailed,
            needs_steps: self.needs_steps,
        }
    }

    fn bill(&self, pass: Pass<'_>) -> Bill {
        let (mut bill, mut meters) = (Bill::default(), BTreeMap::<_, (&[_], &[_])>::new());
        pass.bill_fees(&mut bill);
        by_meter(&self.lines).for_each(|(meter, lines)| meters.entry(meter).or_default().0 = lines);
        by_meter(&self.idle).for_each(|(meter, idle)| meters.entry(meter).or_default().1 = idle);
        for (lines, idle) in meters.into_values() {
            pass.bill_meter(lines, idle, &mut bill);
        }
        bill.append_idle();
        if pass.is_end() {
            pass.bill_shortfall(&mut bill);
        }
        bill
    }

    pub(super) fn levels(&self) -> Vec<String> {
        let firsts = by_meter(&self.lines).filter_map(|(_, lines)| lines.first());
        let levels = firsts.filter(|line| line.key.aggregation == Aggregation::Level);
        levels.map(|line| line.key.meter.clone()).collect()
    }

    /// Returns each meter's quantity, summed over its groups.
    pub(super) fn quantities(&self, at: Cutoff) -> BTreeMap<String, Decimal> {
        let total = |lines: &[MeasuredLine<'_>]| {
            let add = |sum, line| &sum + &self.quantity(line, at).units;
            lines.iter().fold(Decimal::default(), add)
        };
        by_meter(&self.lines)
            .map(|(meter, lines)| (meter.clone(), total(lines)))
            .collect()
    }

    /// Returns the segments of the meters whose prices have steps, for events in `range`, which ends at the cutoff.
    ///
    /// A line is left out if its charge or the schedule changes during the period, or if another subscription takes it for some
    /// of `range`.
    pub(super) fn segments(&self, range: Range<Time>, now: Time) -> BTreeMap<String, Segments> {
        let pass = self.pass(Cutoff { until: range.end, now }, false);
        let has_steps = |(meter, _): &(&String, _)| {
            let mut charges = self.span.plan_at(now).plan.charges.iter();
            self.own_periods.is_empty() && charges.any(|it| it.meter == **meter && !it.price.is_linear())
        };
        let is_followed = |line: &&MeasuredLine<'_>| {
            let owned_ms: i64 = line.owned_within(&range).map(|part| length_ms(&part)).sum();
            Segments::can_follow(line.key.aggregation) && owned_ms == length_ms(&range)
        };
        let segment_of = |run: &Run<'_>| {
            (run.range == self.span.range && run.lines.iter().all(is_followed)).then_some(())?;
            let units = Some(run.before(range.end).units).filter(Decimal::is_positive)?;
            let (left, per_unit) = run
                .price()
                .map_or(Some(Default::default()), |it| it.until_next_step(&units))?;
            let rounding = Decimal::unit(run.plan.plan.rounding);
            Some(Segment {
                left,
                per_unit,
                rounding,
            })
        };
        let of_meter = |(meter, lines): (&String, _)| {
            let mut segments = Segments::new(range.clone());
            for run in runs::of(pass, lines, &[]).into_values().flatten() {
                if let Some(segment) = segment_of(&run) {
                    segments.add(segment, run.keys().map(|key| &key.group));
                }
            }
            (meter.clone(), segments)
        };
        by_meter(&self.lines).filter(has_steps).map(of_meter).collect()
    }

    /// Returns the quantity and amount of each meter and group at the period's end, given its `lines`.
    pub(super) fn totals(&self, lines: &[Line]) -> Vec<LineTotal> {
        let mut amounts: BTreeMap<_, (usize, Decimal)> = BTreeMap::new();
        for (line, charge) in lines.iter().filter_map(|line| Some((line, line.charge?))) {
            let (index, amount) = amounts.entry((&line.meter, &line.group)).or_default();
            (*index, *amount) = (charge, &*amount + &line.amount);
        }
        let totals = self.lines.iter().map(|line| LineTotal {
            meter: line.key.meter.clone(),
            group: line.key.group.clone(),
            quantity: self.quantity(line, self.end()),
            priced: amounts.get(&(&line.key.meter, &line.key.group)).cloned(),
            offsets: line.offsets.clone(),
            state: None,
        });
        totals.filter(|total| !total.quantity.is_empty()).collect()
    }

    /// Returns what the lines at the period's end measure.
    pub(super) fn extents(&self) -> Extents {
        let mut seen = self.seen_ranges();
        let extent = |line: &MeasuredLine<'_>| {
            let (key, period) = (line.key, &self.span.range);
            let runs = charges_of(self.span, key).into_iter();
            let (ranges, period_ms) = match key.aggregation {
                Aggregation::Count | Aggregation::Sum => (vec![period.clone()], 0),
                Aggregation::Level => (runs.map(|run| run.range).collect(), length_ms(&self.span.whole)),
                _ => (seen.remove(key).unwrap_or_else(|| vec![period.clone()]), 0),
            };
            let lines = ranges.iter().map(|range| line.measurements(range)).collect();
            ((key.meter.clone(), key.group.clone()), Extent { lines, period_ms })
        };
        self.lines.iter().map(extent).collect()
    }

    /// Returns the times that the prices of each gauge's line see, if the period has several plans.
    fn seen_ranges(&self) -> BTreeMap<&LineKey, Vec<Range<Time>>> {
        let (pass, mut ranges) = (self.pass(self.end(), false), BTreeMap::<_, Vec<_>>::new());
        for (_, lines) in by_meter(&self.lines) {
            if self.span.parts.len() == 1 || lines.iter().all(|line| line.key.aggregation.adds_up()) {
                continue;
            }
            let mut tracks = tracks::of(pass, lines, &[]);
            shares::charge(pass, &mut tracks);
            for run in tracks.iter().flat_map(|track| &track.runs) {
                for (index, line) in run.keys().enumerate() {
                    let range = run.seen.get(index).map_or(&self.span.range, |seen| &seen.range);
                    ranges.entry(line).or_default().push(range.clone());
                }
            }
        }
        ranges
    }

    fn end(&self) -> Cutoff {
        let until = self.span.range.end;
        Cutoff { until, now: until }
    }

    fn quantity(&self, line: &MeasuredLine<'_>, at: Cutoff) -> Quantity {
        let mut quantity = line.before(at.until);
        if line.key.aggregation == Aggregation::Level {
            quantity.units = self.pass(at, false).level(line, &self.span.range);
        }
        quantity
    }
}
