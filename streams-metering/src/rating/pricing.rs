//! Prices a period up to any point in it.
//!
//! A line is priced in *runs*: consecutive parts of the period in which its charge is the same. Within a run, a *unit* is a
//! line, or all lines of a pooled charge.

use std::collections::BTreeMap;
use std::ops::Range;

use super::LevelTiers;
use super::contract::Span;
use super::credits::Cost;
use super::extent::{Extent, Extents};
use super::measure::{MEAN, MeasuredLine};
use crate::account::LineTotal;
use crate::meter::Aggregation;
use crate::{Charge, Decimal, Group, Item, Line, LineKind, OffsetRange, PricePlan, Quantity, Rounding, Time};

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
    pub(super) lines: Vec<MeasuredLine<'a>>,
    pub(super) level_tiers: LevelTiers,
}

/// Consecutive parts, with the plan of the last one.
type Run<'a> = (Range<Time>, &'a PricePlan);

/// A line's quantity in a run.
struct Share<'a> {
    group: &'a Group,
    offsets: &'a [OffsetRange],
    aggregation: Aggregation,
    /// What its line shows.
    shown: Decimal,
    /// The period's quantity at the run's end, or for a level its integral over the run.
    through: Quantity,
    /// For a count or a sum in a later run, the period's quantity at the run's start.
    before: Option<Quantity>,
    /// The part of the price that this run charges, as a fraction.
    fraction: (i64, i64),
}

/// What the runs so far have made of a unit.
#[derive(Default)]
struct Charged {
    amount: Decimal,
    above_cap: Decimal,
}

/// Receives the lines. Without details, it only adds them up.
#[derive(Default)]
struct Bill {
    is_detailed: bool,
    lines: Vec<Line>,
    /// The lines of charges without usage, which follow the others.
    idle: Vec<Line>,
    cost: Cost,
}

fn length_ms(range: &Range<Time>) -> i64 {
    range.end.0 - range.start.0
}

fn scaled(amount: &Decimal, (part, whole): (i64, i64), rounding: Rounding) -> Decimal {
    (amount * &part.into())
        .divide(&whole.into(), rounding)
        .unwrap_or_default()
}

/// Returns what decides the price of a group: its charge and, if that is pooled, the conditions that take lines out of its pool.
fn rule<'p>(plan: &'p PricePlan, meter: &str, group: &Group) -> Option<(&'p Charge, Option<Vec<&'p Group>>)> {
    let (index, charge) = plan.plan.charge(meter, group)?;
    let before = plan
        .plan
        .charges
        .iter()
        .take(index)
        .filter(|other| other.meter == meter);
    Some((
        charge,
        plan.pooled
            .contains(&index)
            .then(|| before.map(|other| &other.when).collect()),
    ))
}

impl<'a> Pricing<'a> {
    pub(super) fn cost(&self, at: Cutoff) -> Cost {
        self.bill(at, false).cost
    }

    /// Returns the lines that the period has at its end.
    pub(super) fn lines(&self) -> Vec<Line> {
        self.bill(self.end(), true).lines
    }

    pub(super) fn levels(&self) -> Vec<String> {
        let meters = self
            .lines
            .chunk_by(|a, b| a.key.meter == b.key.meter)
            .filter_map(<[_]>::first);
        let levels = meters.filter(|line| line.key.aggregation == Aggregation::Level);
        levels.map(|line| line.key.meter.clone()).collect()
    }

    /// Returns each meter's quantity, summed over its groups.
    pub(super) fn quantities(&self, at: Cutoff) -> BTreeMap<String, Decimal> {
        let meters = self.lines.chunk_by(|a, b| a.key.meter == b.key.meter);
        let total = |lines: &[MeasuredLine<'_>]| {
            let units = lines
                .iter()
                .fold(Decimal::default(), |sum, line| &sum + &self.quantity(line, at).units);
            Some((lines.first()?.key.meter.clone(), units))
        };
        meters.filter_map(total).collect()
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
        let extent = |line: &MeasuredLine<'_>| {
            let (key, period) = (line.key, &self.span.range);
            let runs = self.runs_of(&key.meter, &key.group, self.end());
            let (ranges, period_ms) = match key.aggregation {
                Aggregation::Count | Aggregation::Sum => (vec![period.clone()], 0),
                Aggregation::Level => (runs.map(|((run, _), _)| run).collect(), length_ms(&self.span.whole)),
                _ => (runs.map(|_| period.clone()).collect(), 0),
            };
            let lines = ranges.iter().map(|range| line.measurements(range)).collect();
            ((key.meter.clone(), key.group.clone()), Extent { lines, period_ms })
        };
        self.lines.iter().map(extent).collect()
    }

    fn end(&self) -> Cutoff {
        let until = self.span.range.end;
        Cutoff { until, now: until }
    }

    fn quantity(&self, line: &MeasuredLine<'_>, at: Cutoff) -> Quantity {
        let mut quantity = line.before(at.until);
        if line.key.aggregation == Aggregation::Level {
            let (area, _) = line.area(&(self.span.range.start..at.until.min(at.now)));
            quantity.units = scaled(&area, (1, length_ms(&self.span.whole)), MEAN);
        }
        quantity
    }

    /// Returns the runs of parts whose plans are `alike`, as far as they have started.
    fn runs(&self, at: Cutoff, alike: impl Fn(&PricePlan, &PricePlan) -> bool) -> Vec<Run<'a>> {
        let runs = self
            .span
            .parts
            .chunk_by(|(_, a), (_, b)| a.plan.rounding == b.plan.rounding && alike(a, b));
        let runs = runs.filter_map(|parts| Some((parts.first()?.0.start..parts.last()?.0.end, parts.last()?.1)));
        runs.filter(|(run, _)| run.start < at.until && run.start <= at.now)
            .collect()
    }

    /// Returns the sum of an amount of each part's plan, prorated by time, or `None` if no plan has it.
    fn prorated(&self, amount: impl Fn(&'a PricePlan) -> Option<&'a Decimal>, rounding: Rounding) -> Option<Decimal> {
        let parts = self.span.parts.iter();
        let weighted = parts.filter_map(|(part, plan)| Some(amount(plan)? * &length_ms(part).into()));
        let sum = weighted.reduce(|sum, amount| &sum + &amount)?;
        Some(scaled(&sum, (1, length_ms(&self.span.whole)), rounding))
    }

    fn bill(&self, at: Cutoff, is_detailed: bool) -> Bill {
        let mut bill = Bill {
            is_detailed,
            ..Bill::default()
        };
        for (run, PricePlan { plan, .. }) in self.runs(at, |a, b| a.plan.fee == b.plan.fee) {
            if !plan.fee.is_zero() {
                let fee = scaled(&plan.fee, (length_ms(&run), length_ms(&self.span.whole)), plan.rounding);
                bill.cost.fee += &fee;
                bill.lines
                    .extend(is_detailed.then(|| Line::fixed(LineKind::Fee, fee, plan)));
            }
        }
        let charges = self.span.parts.iter().flat_map(|(_, plan)| &plan.plan.charges);
        let mut meters: BTreeMap<&str, &[MeasuredLine<'_>]> = charges.map(|charge| (&*charge.meter, &[][..])).collect();
        for lines in self.lines.chunk_by(|a, b| a.key.meter == b.key.meter) {
            meters.extend(lines.first().map(|line| (&*line.key.meter, lines)));
        }
        for (meter, lines) in meters {
            self.bill_meter(meter, lines, at, &mut bill);
        }
        bill.idle.sort_by_key(|line| line.charge);
        bill.lines.append(&mut bill.idle);

        let plan = &self.span.plan_at(self.span.range.end).plan;
        let minimum = self.prorated(|plan| plan.plan.minimum.as_ref(), plan.rounding);
        let shortfall = minimum
            .filter(|_| self.is_end(at))
            .map(|minimum| &minimum - &bill.cost.total());
        if let Some(shortfall) = shortfall.filter(Decimal::is_positive) {
            bill.cost.shortfall = shortfall.clone();
            bill.lines
                .extend(is_detailed.then(|| Line::fixed(LineKind::Minimum, shortfall, plan)));
        }
        bill
    }

    fn is_end(&self, at: Cutoff) -> bool {
        at.until.min(at.now) >= self.span.range.end
    }

    /// Returns the runs in which a group of a meter has one charge, each with the index of that charge in its plan.
    fn runs_of(&self, meter: &str, group: &Group, at: Cutoff) -> impl Iterator<Item = (Run<'a>, Option<usize>)> {
        let runs = self.runs(at, |a, b| rule(a, meter, group) == rule(b, meter, group));
        runs.into_iter()
            .map(move |(run, plan)| ((run, plan), plan.plan.charge(meter, group).map(|(index, _)| index)))
    }

    fn bill_meter(&self, meter: &str, lines: &'a [MeasuredLine<'a>], at: Cutoff, bill: &mut Bill) {
        // In the order of the runs' ends. The last part is true for a charge without usage.
        let mut charges: BTreeMap<_, (Run<'a>, Vec<Share<'a>>, bool)> = BTreeMap::new();
        for line in lines {
            for (run, index) in self.runs_of(meter, &line.key.group, at) {
                if let Some(share) = self.share(line, &run.0, at) {
                    let entry = charges.entry((run.0.end, index, run.0.start));
                    entry.or_insert((run, Vec::new(), false)).1.push(share);
                }
            }
        }
        let all = self.span.parts.iter().flat_map(|(_, plan)| &plan.plan.charges);
        for charge in all.filter(|charge| charge.meter == meter) {
            for (run, index) in self.runs_of(meter, &charge.when, at) {
                // A plan of an earlier release can have a charge that another one hides.
                let is_own = |index: Option<usize>, plan: &PricePlan| {
                    index.and_then(|index| plan.plan.charges.get(index)) == Some(charge)
                };
                let mut others = charges
                    .iter()
                    .filter(|((end, _, start), _)| *start < run.0.end && run.0.start < *end);
                if is_own(index, run.1) && !others.any(|((_, index, _), ((_, plan), ..))| is_own(*index, plan)) {
                    let share = Share::idle(charge, run.0.start > self.span.range.start);
                    charges.insert((run.0.end, index, run.0.start), (run, vec![share], true));
                }
            }
        }

        let (first, mut by_group) = (bill.lines.len(), BTreeMap::<&Group, Charged>::new());
        for ((_, index, _), (run, shares, is_idle)) in charges {
            let plan = run.1;
            let charge = index.and_then(|index| plan.plan.charges.get(index));
            let is_pooled = index.is_some_and(|index| plan.pooled.contains(&index));
            for unit in shares.chunks(if is_pooled { usize::MAX } else { 1 }) {
                let mut earlier = Charged::default();
                for share in unit {
                    let Some(charged) = by_group.get_mut(share.group) else {
                        continue;
                    };
                    earlier.amount += &charged.amount;
                    earlier.above_cap += &std::mem::take(&mut charged.above_cap);
                }
                let priced = charge.map(|charge| self.price(unit, charge, &run, &mut earlier, at, bill.is_detailed));
                let (amount, mut items) = priced.unwrap_or_default();
                bill.cost.usage += &amount;
                for (share, amount) in unit.iter().zip(allocate(amount, unit, plan.plan.rounding)) {
                    if run.0.end < self.span.range.end {
                        let charged = by_group.entry(share.group).or_default();
                        (charged.amount, charged.above_cap) =
                            (&charged.amount + &amount, std::mem::take(&mut earlier.above_cap));
                    }
                    if bill.is_detailed && (share.is_used() || !amount.is_zero()) {
                        let mut line = share.line(meter, plan, index, amount);
                        line.items = std::mem::take(&mut items);
                        if is_idle { &mut bill.idle } else { &mut bill.lines }.push(line);
                    }
                }
            }
        }
        if let Some(lines) = bill.lines.get_mut(first..) {
            lines.sort_by(|a, b| a.group.cmp(&b.group));
        }
    }

    /// Returns a line's quantity in a run, or `None` if it has had no usage so far.
    fn share(&self, line: &'a MeasuredLine<'a>, run: &Range<Time>, at: Cutoff) -> Option<Share<'a>> {
        let (period, until) = (&self.span.range, at.until.min(run.end));
        let (mut through, mut before, mut fraction) = (line.before(until), None, (1, 1));
        let shown = match line.key.aggregation {
            Aggregation::Count | Aggregation::Sum => {
                before = (run.start > period.start).then(|| line.before(run.start));
                before
                    .as_ref()
                    .map_or_else(|| through.units.clone(), |before| &through.units - &before.units)
            }
            Aggregation::Level => {
                let (area, elapsed_ms) = line.area(&(run.start..until.min(at.now)));
                through.events -= line.before(run.start).events;
                (through.units, fraction) = (area, (elapsed_ms, length_ms(&self.span.whole)));
                scaled(&through.units, (1, fraction.1), MEAN)
            }
            // These quantities belong to the period as a whole, so each run charges its share of their price.
            _ => {
                (through, fraction) = (line.before(at.until), (length_ms(run), length_ms(period)));
                through.units.clone()
            }
        };
        let share = Share {
            group: &line.key.group,
            offsets: &line.offsets,
            aggregation: line.key.aggregation,
            shown,
            through,
            before,
            fraction,
        };
        (!share.through.is_empty() || share.is_used()).then_some(share)
    }

    /// Returns what a unit costs in a run, after `earlier` in the runs before it, and the items of its price.
    fn price(
        &self,
        unit: &[Share<'_>],
        charge: &Charge,
        (run, PricePlan { plan, .. }): &Run<'_>,
        earlier: &mut Charged,
        at: Cutoff,
        is_detailed: bool,
    ) -> (Decimal, Vec<Item>) {
        let mut through: Quantity = unit.iter().map(|share| &share.through).collect();
        let is_later = unit.iter().any(|share| share.before.is_some());
        let before = is_later.then(|| {
            unit.iter()
                .filter_map(|share| share.before.as_ref())
                .collect::<Quantity>()
        });
        let mut fraction = unit.iter().map(|share| share.fraction).max().unwrap_or((1, 1));
        if unit.iter().any(|share| share.aggregation == Aggregation::Level) {
            // The tiers apply to the mean level, and the price is prorated.
            let over_ms = if self.level_tiers == LevelTiers::ProratedMean {
                fraction.1
            } else {
                fraction.0
            };
            (through.units, fraction.0) = (scaled(&through.units, (1, over_ms), MEAN), over_ms);
        }
        let cost = |quantity| {
            let amount = charge.adjust.discounted(&charge.price.unchecked_amount(quantity));
            scaled(&amount, fraction, plan.rounding)
        };
        let mut amount = cost(&through);
        before.iter().for_each(|before| amount -= &cost(before));

        // Rounding is monotonic, so bounding by rounded values still rounds the result once.
        let (uncapped, zero) = (amount.clone(), Decimal::default().round(plan.rounding));
        if amount.is_negative() {
            // What a cap has cut off cannot be refunded.
            amount = (&amount + &earlier.above_cap).min(zero);
        } else if let Some(cap) = &charge.adjust.cap {
            amount = amount.min((&cap.round(plan.rounding) - &earlier.amount).max(zero));
        }
        earlier.above_cap += &(&uncapped - &amount);
        let group = unit.first().map_or(&charge.when, |share| share.group);
        let charge_of = |plan: &'a PricePlan| Some(plan.plan.charge(&charge.meter, group)?.1);
        let mut later = self.span.parts.iter().filter(|(part, _)| part.start >= run.end);
        if self.is_end(at)
            && later.all(|(_, plan)| charge_of(plan).is_none())
            && let Some(minimum) = self.prorated(|plan| charge_of(plan)?.adjust.minimum.as_ref(), plan.rounding)
        {
            amount = amount.max(&minimum - &earlier.amount);
        }
        let mut items = if is_detailed {
            charge.price.items(before.as_ref(), &through)
        } else {
            Vec::new()
        };
        for item in &mut items {
            if fraction.0 != fraction.1 {
                item.quantity = scaled(&item.quantity, fraction, MEAN);
            }
            item.quantity = item.quantity.normalized();
        }
        (amount, items)
    }
}

/// Splits a unit's amount among its lines, in proportion to their quantities.
fn allocate(amount: Decimal, unit: &[Share<'_>], rounding: Rounding) -> Vec<Decimal> {
    if unit.len() == 1 {
        return vec![amount];
    }
    let weights = Vec::from_iter(unit.iter().map(|share| share.shown.clone().max(Decimal::default())));
    amount.allocate(&weights, rounding.places).unwrap_or_else(|_| {
        let zero = Decimal::default().round(rounding);
        std::iter::once(amount)
            .chain(std::iter::repeat(zero))
            .take(unit.len())
            .collect()
    })
}

impl<'a> Share<'a> {
    /// Returns the line of a charge without usage, which can still have a minimum or a flat fee.
    fn idle(charge: &'a Charge, is_later_run: bool) -> Self {
        Share {
            group: &charge.when,
            offsets: &[],
            aggregation: Aggregation::Sum,
            shown: Decimal::default(),
            through: Quantity::default(),
            before: is_later_run.then(Quantity::default),
            fraction: (1, 1),
        }
    }

    /// Returns whether the line has usage in the run.
    fn is_used(&self) -> bool {
        !self.shown.is_zero() || self.through.events != self.before.as_ref().map_or(0, |before| before.events)
    }

    fn line(&self, meter: &str, plan: &PricePlan, charge: Option<usize>, amount: Decimal) -> Line {
        Line {
            quantity: self.shown.normalized(),
            offsets: self.offsets.to_vec(),
            ..Line::of_meter(meter, self.group, charge, amount, &plan.plan)
        }
    }
}
