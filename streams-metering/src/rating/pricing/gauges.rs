//! Which usage each price of a *gauge* sees. A gauge is a meter that does not add up, such as a peak or a distinct count.
//!
//! A price sees nothing after its end. It sees the usage before its start only if that was charged, and the change is no downgrade.

use std::collections::BTreeMap;
use std::ops::Range;

use super::runs::{Run, Seen};
use super::tracks::Track;
use super::{Pass, changes};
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

/// Returns whether one run follows another in the same count.
fn is_same_count(old: &Run<'_>, new: &Run<'_>) -> bool {
    old.range.end == new.range.start && old.counts_from == new.counts_from
}

fn range_of(entries: &[Entry<'_, '_>]) -> Range<Time> {
    let ends = entries.first().zip(entries.last());
    ends.map(|(first, last)| first.run.range.start..last.run.range.end)
        .unwrap_or_default()
}

impl Gauge<'_> {
    /// Returns the times that each of a line's consecutive runs sees.
    fn ranges(&mut self, entries: &[Entry<'_, '_>]) -> Vec<Range<Time>> {
        let (mut ranges, mut previous) = (Vec::<Range<Time>>::new(), None);
        for stretch in changes::stretches(entries, |old, new, all| self.is_same_price(*old, *new, &range_of(all))) {
            let entries = entries.get(stretch).unwrap_or_default();
            let mut range = range_of(entries);
            if let (Some(old), Some(new), Some(earlier)) = (previous, entries.first(), ranges.last())
                && self.takes_over(old, *new, earlier)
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
        if !self.is_pooled_alike(old, new, range) {
            return false;
        }
        if old.run.cap() != new.run.cap() && (self.is_capped(old, range) || self.is_capped(new, range)) {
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
    fn takes_over(&mut self, old: Entry<'_, '_>, new: Entry<'_, '_>, earlier: &Range<Time>) -> bool {
        let (Some(first), Some(second)) = (old.run.price(), new.run.price()) else {
            return false;
        };
        let lifts_cap = new.run.cap().is_none() || new.run.cap() > old.run.cap();
        if !self.is_pooled_alike(old, new, earlier) || (lifts_cap && self.is_capped(old, earlier)) {
            return false;
        }
        let used = self.quantity(old, earlier);
        let [old_base, new_base] = [first, second].map(|price| price.unchecked_amount(&Quantity::default()));
        if old.run.is_free() || first.unchecked_amount(&used) <= old_base {
            return false;
        }
        // Each price is for a period of its own schedule. 120 a year equals 10 a month, however long this month is.
        let [old_ms, new_ms] = [old.run.range.start, new.run.range.start].map(|at| self.pass.span.typical_ms_at(at));
        let old_weight = &old.run.rate() * &new_ms.into();
        let new_weight = &new.run.rate() * &old_ms.into();
        let costs_no_more =
            |old: &Decimal, new: &Decimal| &(new - &new_base) * &new_weight <= &(old - &old_base) * &old_weight;
        (first.is_linear() && second.is_linear()) || first.compares_up_to(second, &used.units, costs_no_more)
    }

    /// Returns whether joining or leaving a pool makes no difference to the usage in `range`.
    fn is_pooled_alike(&mut self, old: Entry<'_, '_>, new: Entry<'_, '_>, range: &Range<Time>) -> bool {
        if old.run.pool() == new.run.pool() || (!self.is_shared(old, range) && !self.is_shared(new, range)) {
            return true;
        }
        old.run.is_linear() && new.run.is_linear() && !self.is_capped(old, range) && !self.is_capped(new, range)
    }

    /// Returns whether several of a run's lines are used in `range`.
    fn is_shared(&self, entry: Entry<'_, '_>, range: &Range<Time>) -> bool {
        let mut used = entry
            .run
            .lines
            .iter()
            .filter(|line| line.within(range, self.pass.at.until).events != 0);
        used.nth(1).is_some()
    }

    /// Returns whether a run's price for the usage in `range` is above its cap.
    fn is_capped(&mut self, entry: Entry<'_, '_>, range: &Range<Time>) -> bool {
        let Some(price) = entry.run.price() else { return false };
        entry
            .run
            .exceeds_cap(&price.unchecked_amount(&self.quantity(entry, range)).into())
    }

    fn quantity(&mut self, entry: Entry<'_, '_>, range: &Range<Time>) -> Quantity {
        let known = self.quantities.entry((entry.index, range.start, range.end));
        known
            .or_insert_with(|| entry.run.during(range, self.pass.at.until))
            .clone()
    }
}
