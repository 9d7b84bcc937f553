//! The guide's rule for peaks, distinct counts and similar meters. It compares prices unit by unit.

use std::collections::BTreeSet;
use std::ops::Range;

use super::metered::Metered;
use super::prices::{Model, Price, Run, Share};

/// Returns whether `holds` for the amounts of two prices at every quantity up to `most`.
pub(super) fn always(old: Price, new: Price, most: f64, holds: impl Fn(f64, f64) -> bool) -> bool {
    let has_same_first_tier = old.model == new.model && old.model != Model::Package && old.units[0] == new.units[0];
    let has_same_blocks = old == new || (has_same_first_tier && most <= 2.0 * old.limit.min(new.limit) as f64);
    let quantities = (0..most.ceil() as i32).map(f64::from).flat_map(|it| [it, it + 1e-6]);
    (has_same_blocks || !(old.has_blocks() || new.has_blocks()))
        && holds(old.of(0.0, 1), new.of(0.0, 1))
        && quantities
            .chain([0.0, most])
            .all(|it| holds(old.of(it, 0), new.of(it, 0)))
}

impl Metered<'_> {
    pub(super) fn gauge_shares(&self, tracks: &[Vec<Run>; 2], track: usize) -> Vec<Share> {
        let unused = tracks.each_ref().map(|runs| {
            Vec::from_iter(
                runs.iter()
                    .map(|run| !self.is_used(run, self.seen(tracks, run, run.groups[0]).end)),
            )
        });
        let terms = |run: &Run| (run.charge.price, run.charge.discount_percent, run.own_period);
        let prices = tracks[track].chunk_by(|a, b| a.end == b.start && terms(a) == terms(b));
        let (mut shares, mut uncut) = (Vec::new(), tracks.clone());
        for run in uncut.iter_mut().flatten() {
            if run.end == self.period.end && self.period.mixes_schedules() {
                run.end = run.own_period.1.min(self.period.whole().1);
            }
        }
        for (index, run) in prices.filter(|runs| runs[0].start < self.until).flatten().enumerate() {
            let (mut quantity, mut events) = (0.0, 0);
            for group in &run.groups {
                let seen = self.seen(tracks, run, *group);
                quantity += self.gauge(*group, &seen);
                events += self.events(&[*group], seen.start, seen.end).len();
            }
            let whole = self.quantity(run, &(self.period.start..self.period.end));
            let paid =
                self.charged_ms(&uncut, &unused, track, index) as f64 / (uncut[track][index].end - run.start) as f64;
            let share = paid * self.time_share(run, run.has_tiers() && whole == 0.0 && quantity == 0.0);
            shares.push((run.charge.rate() * run.charge.price.of(quantity, events) * share, true));
        }
        shares
    }

    /// Returns a run's part of a price for its own period. That price is prorated only if it `is_unused`, or in a gap.
    pub(super) fn time_share(&self, run: &Run, is_unused: bool) -> f64 {
        let (period, (mut start, mut end), mut until) = (self.period, run.own_period, run.end);
        if !is_unused && !period.is_gap {
            if run.own_period == period.whole() {
                start = period.start;
            }
            if !period.mixes_schedules() {
                end = period.end;
            } else if run.end == period.end {
                until = end.min(period.whole().1);
            }
        }
        (until - run.start) as f64 / (end - start) as f64
    }

    /// Returns the times of a group's events that a run prices.
    fn seen(&self, tracks: &[Vec<Run>; 2], run: &Run, group: u8) -> Range<i64> {
        let mut runs = tracks.concat();
        runs.retain(|it| it.groups.contains(&group) && it.counts_from == run.counts_from);
        runs.sort_by_key(|it| it.start);
        let (mut seen, mut previous) = (0..0, None);
        for same in self
            .prices(&runs)
            .into_iter()
            .take_while(|same| same[0].start <= run.start)
        {
            if !previous.is_some_and(|old| self.continues(old, &same[0], &seen)) {
                seen.start = same[0].start;
            }
            (seen.end, previous) = (same[same.len() - 1].end, same.last());
        }
        seen
    }

    /// Divides runs where the price really changes.
    fn prices<'r>(&self, runs: &'r [Run]) -> Vec<&'r [Run]> {
        let (start, end) = (runs[0].start, runs[runs.len() - 1].end);
        for at in (1..runs.len()).rev() {
            let (old, new) = (&runs[at - 1], &runs[at]);
            let reached = [
                (old, start..old.end),
                (new, old.end..end),
                (old, start..end),
                (new, start..end),
            ];
            let is_same = reached.iter().all(|(run, times)| {
                always(old.charge.price, new.charge.price, self.quantity(run, times), |a, b| {
                    (a - b).abs() < 1e-11
                })
            });
            let times = start..end;
            if !is_same
                || !self.counts_alike(old, new, &times)
                || (old.charge.cap != new.charge.cap && (self.is_capped(old, &times) || self.is_capped(new, &times)))
                || (old.own_period, old.charge.discount_percent) != (new.own_period, new.charge.discount_percent)
            {
                return [self.prices(&runs[..at]), self.prices(&runs[at..])].concat();
            }
        }
        vec![runs]
    }

    /// Returns whether the earlier usage was charged, and the change is no downgrade.
    fn continues(&self, old: &Run, new: &Run, earlier: &Range<i64>) -> bool {
        let [old_cap, new_cap] = [old, new].map(|run| run.charge.cap.unwrap_or(i64::MAX));
        if !self.counts_alike(old, new, earlier) || (new_cap > old_cap && self.is_capped(old, earlier)) {
            return false;
        }
        let daily = |run: &Run, amount: f64| {
            let days = self.period.typical_days(run.start);
            run.charge.rate() * (amount - run.charge.price.of(0.0, 0)) / days
        };
        let (first, second, used) = (old.charge.price, new.charge.price, self.quantity(old, earlier));
        let events = self.events(&old.groups, earlier.start, earlier.end).len();
        let is_no_dearer = always(first, second, used, |a, b| daily(new, b) <= daily(old, a) + 1e-12);
        daily(old, first.of(used, events)) > 1e-12 && (is_no_dearer || (first.is_linear() && second.is_linear()))
    }

    /// Returns whether it makes no difference that only one of two runs is a pool.
    fn counts_alike(&self, old: &Run, new: &Run, times: &Range<i64>) -> bool {
        let is_plain = |run: &Run| run.charge.price.is_linear() && !self.is_capped(run, times);
        let has_one_line = (0..2).any(|group| self.events(&[group], times.start, times.end).is_empty());
        !self.is_pooled() || old.is_special == new.is_special || has_one_line || (is_plain(old) && is_plain(new))
    }

    fn is_capped(&self, run: &Run, times: &Range<i64>) -> bool {
        let events = self.events(&run.groups, times.start, times.end).len();
        run.charge
            .exceeds_cap(run.charge.price.of(self.quantity(run, times), events))
    }

    pub(super) fn quantity(&self, run: &Run, times: &Range<i64>) -> f64 {
        run.groups.iter().map(|group| self.gauge(*group, times)).sum()
    }

    fn gauge(&self, group: u8, times: &Range<i64>) -> f64 {
        let events = self.events(&[group], times.start, times.end);
        let values = events.iter().map(|(_, value)| *value);
        let quantity = match self.meter {
            "min" => values.min(),
            "max" => values.max(),
            "latest" => events.iter().max().map(|(_, value)| *value),
            "distinct" => Some(BTreeSet::from_iter(values).len() as i64),
            _ => return values.sum::<i64>() as f64 / events.len().max(1) as f64,
        };
        quantity.unwrap_or(0) as f64
    }
}
