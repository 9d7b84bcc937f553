//! Which usage each price of a *gauge* sees. A gauge is a meter that does not add up, such as a peak or a distinct count.
//!
//! A price sees nothing after its end. It sees the usage before its start only if that was charged, and the change is no downgrade.

use std::collections::BTreeMap;
use std::ops::Range;

use super::runs::{Run, Seen};
use super::tracks::Track;
use super::{Pass, length_ms};
use crate::rating::tally::LineKey;
use crate::{Decimal, Quantity, Time};

/// A run with its position among those of the meter.
#[derive(Clone, Copy)]
struct Entry<'r, 'a> {
    index: usize,
    run: &'r Run<'a>,
}

struct Gauge<'p> {
    pass: Pass<'p>,
    /// By run and times, because each line of a pool asks for the same.
    quantities: BTreeMap<(usize, Time, Time), Quantity>,
}

/// Sets what the runs of a meter see of each line.
pub(super) fn measure(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    let mut by_line = BTreeMap::<&LineKey, Vec<Entry<'_, '_>>>::new();
    for (index, run) in tracks.iter().flat_map(|track| &track.runs).enumerate() {
        if run.charge.is_some() && !run.aggregation().adds_up() {
            for line in run.keys() {
                by_line.entry(line).or_default().push(Entry { index, run });
            }
        }
    }
    let (mut ranges, quantities) = (BTreeMap::new(), BTreeMap::new());
    let mut gauge = Gauge { pass, quantities };
    for (line, mut entries) in by_line {
        entries.sort_by_key(|entry| entry.run.range.start);
        for count in entries.chunk_by(|a, b| is_same_count(a.run, b.run)) {
            for (entry, range) in count.iter().zip(gauge.ranges(count)) {
                ranges.insert((entry.index, line), range);
            }
        }
    }
    for (index, run) in tracks.iter_mut().flat_map(|track| &mut track.runs).enumerate() {
        for line in &run.lines {
            if let Some(range) = ranges.remove(&(index, line.key)) {
                let quantity = line.during(&range, pass.at.until);
                run.seen.push(Seen { range, quantity });
            }
        }
        if let Some(end) = run.seen.first().map(|seen| seen.range.end) {
            run.is_unused = !run.has_events(pass, end);
        }
    }
}

/// Lets a run show the period's quantity if that has the same price. A replay then repeats the statements of releases up to
/// 0.1.3 wherever their amounts were right.
pub(super) fn prefer_whole_period(pass: Pass<'_>, run: &mut Run<'_>) {
    if let Some(price) = run.price()
        && !run.seen.is_empty()
        && run.waived_ms == 0
        && pass.own_periods.is_empty()
        && price.unchecked_amount(&run.gauge(pass)) == price.unchecked_amount(&run.before(pass.at.until))
    {
        run.seen.clear();
    }
}

/// Returns whether one run follows another, and counts the same thing.
fn is_same_count(old: &Run<'_>, new: &Run<'_>) -> bool {
    let both = |has: fn(&Run<'_>) -> bool| has(old) && has(new);
    let is_pooled_alike = old.pool() == new.pool() || both(|run| run.lines.len() == 1) || both(|run| run.is_linear());
    is_pooled_alike && old.range.end == new.range.start && old.counts_from == new.counts_from
}

fn range_of(entries: &[Entry<'_, '_>]) -> Range<Time> {
    let ends = entries.first().zip(entries.last());
    ends.map(|(first, last)| first.run.range.start..last.run.range.end)
        .unwrap_or_default()
}

impl Gauge<'_> {
    /// Returns the times that each of a line's consecutive runs sees.
    fn ranges(&mut self, entries: &[Entry<'_, '_>]) -> Vec<Range<Time>> {
        let (mut ranges, mut previous, mut stack) = (Vec::<Range<Time>>::new(), None, vec![entries]);
        while let Some(entries) = stack.pop() {
            let mut range = range_of(entries);
            // The last change goes first, so that the usage after it has no effect on the earlier ones.
            let mut pairs = entries.iter().zip(entries.iter().skip(1));
            if let Some(last) = pairs.rposition(|(old, new)| !self.is_same_price(*old, *new, &range)) {
                let (earlier, later) = entries.split_at(last + 1);
                stack.extend([later, earlier]);
                continue;
            }
            if let (Some(old), Some(new), Some(earlier)) = (previous, entries.first(), ranges.last())
                && self.takes_over(old, new.run, earlier)
            {
                range.start = earlier.start;
            }
            previous = entries.last().copied();
            ranges.extend(std::iter::repeat_n(range, entries.len()));
        }
        ranges
    }

    /// Returns whether two runs differ in nothing that the usage in `range` reaches.
    fn is_same_price(&mut self, old: Entry<'_, '_>, new: Entry<'_, '_>, range: &Range<Time>) -> bool {
        let (Some(first), Some(second)) = (old.run.price(), new.run.price()) else {
            return false;
        };
        if old.run.period != new.run.period || old.run.discount() != new.run.discount() {
            return false;
        }
        let change = new.run.range.start;
        let measures = [
            (old, range.start..change),
            (new, change..range.end),
            (old, range.clone()),
            (new, range.clone()),
        ];
        first == second
            || measures
                .iter()
                .all(|(entry, range)| first.compares_up_to(second, &self.quantity(*entry, range).units, |a, b| a == b))
    }

    /// Returns whether a new price also counts the `earlier` usage that the old one has seen.
    fn takes_over(&mut self, old: Entry<'_, '_>, new: &Run<'_>, earlier: &Range<Time>) -> bool {
        let (Some(first), Some(second)) = (old.run.price(), new.price()) else {
            return false;
        };
        let used = self.quantity(old, earlier);
        let [old_base, new_base] = [first, second].map(|price| price.unchecked_amount(&Quantity::default()));
        if old.run.rate().is_zero() || first.unchecked_amount(&used) <= old_base {
            return false;
        }
        // Each price is for a period of its own schedule.
        let old_weight = &old.run.rate() * &length_ms(&new.period).into();
        let new_weight = &new.rate() * &length_ms(&old.run.period).into();
        let costs_no_more =
            |old: &Decimal, new: &Decimal| &(new - &new_base) * &new_weight <= &(old - &old_base) * &old_weight;
        (first.is_linear() && second.is_linear()) || first.compares_up_to(second, &used.units, costs_no_more)
    }

    fn quantity(&mut self, entry: Entry<'_, '_>, range: &Range<Time>) -> Quantity {
        let known = self.quantities.entry((entry.index, range.start, range.end));
        known
            .or_insert_with(|| entry.run.during(range, self.pass.at.until))
            .clone()
    }
}
