//! The lines and pools of one meter in the batch computation.

use std::collections::BTreeMap;

use super::oracle::{Customer, POOLED, Part, Period, Plan};
use super::prices::{FirstFee, Held, Run, Share, capped, level_shares, level_stretches, money, sum_shares};

/// One meter in a period, before a time.
pub(super) struct Metered<'a> {
    pub(super) customer: &'a Customer,
    pub(super) period: &'a Period<'a>,
    pub(super) meter: &'a str,
    pub(super) until: i64,
}

impl Metered<'_> {
    /// Returns the times and values of the events that some groups have in this subscription.
    pub(super) fn events(&self, groups: &[u8], from: i64, until: i64) -> Vec<(i64, i64)> {
        let is_own = |time| self.meter != "sum" || self.customer.has_add_on(time) == (self.period.subscription == 1);
        let events = self
            .customer
            .events
            .iter()
            .filter(|it| groups.contains(&it.group) && is_own(it.time_ms));
        let events = events.filter(|it| (from..until.min(self.until)).contains(&it.time_ms));
        Vec::from_iter(events.map(|it| (it.time_ms, if self.meter == "count" { 1 } else { it.value })))
    }

    fn area(&self, groups: &[u8], from: i64, until: i64) -> i64 {
        let changes = self.events(groups, 0, until).into_iter();
        changes
            .map(|(time, by)| by * (until.min(self.until) - time.max(from)))
            .sum()
    }

    pub(super) fn has_usage(&self, group: u8, until: i64) -> bool {
        let has_events = |until| !self.events(&[group], self.period.start, until).is_empty();
        match self.meter {
            "count" | "sum" => has_events(until),
            "level" => has_events(until) || self.area(&[group], self.period.start, until) != 0,
            _ => has_events(self.period.end),
        }
    }

    /// Orders groups by the price or own period of their first use, and then by their numbers.
    fn rank(&self, group: u8) -> (i64, u8) {
        let period = self.period;
        let runs = period.runs(self.meter, |Part { plan, .. }| {
            let special = plan.special.filter(|_| group == 0);
            Some((special.unwrap_or(plan.charge_of(self.meter)), vec![group]))
        });
        let mut first_use = period.start;
        for same in runs.chunk_by(|a, b| a.is_special == b.is_special && a.charge.starts_like(&b.charge)) {
            let price = Run {
                end: same[same.len() - 1].end,
                ..same[0].clone()
            };
            for Run { start, .. } in period.by_own_period(&price) {
                let is_held = self.meter == "level" && self.has_usage(group, start);
                if !is_held && self.events(&[group], period.start, start).is_empty() {
                    first_use = start;
                }
            }
        }
        (first_use, group)
    }

    pub(super) fn cost(&self) -> f64 {
        let (period, meter) = (self.period, self.meter);
        let is_pooled = self.is_pooled();
        let general = |plan: &Plan, groups| (!is_pooled).then_some((plan.charge_of(meter), groups));
        let first = period.runs(meter, |Part { plan, .. }| {
            plan.special.map(|it| (it, vec![0])).or(general(plan, vec![0]))
        });
        // A line exists under a charge if it has usage by the time that it leaves that charge.
        let stretches = first.chunk_by(|a, b| (a.is_special, a.end) == (b.is_special, b.start));
        let exists = stretches.flat_map(|runs| vec![self.has_usage(0, runs[runs.len() - 1].end); runs.len()]);
        let exists = Vec::from_iter(exists);
        let has_idle_special = first.iter().zip(&exists).any(|(run, exists)| run.is_special && !exists);
        let first = first
            .into_iter()
            .zip(exists)
            .filter(|(run, exists)| *exists || run.is_special);
        let mut first = Vec::from_iter(first.map(|(run, _)| run));
        let shared = Vec::from_iter(first.iter().filter(|run| !run.is_special));

        // Where a charge has no line, it has one that is idle. That is like the group 1 without usage.
        let is_idle = !is_pooled && !self.has_usage(1, period.end);
        let mut second = period.runs(meter, |part| {
            let groups = Vec::from_iter(u8::from(!is_pooled || part.plan.special.is_some())..2);
            let has_line = shared.iter().any(|run| (run.start..run.end).contains(&part.start));
            (!(is_idle && has_line)).then_some((part.plan.charge_of(meter), groups))
        });

        // A charge's first line reaches its first tier at once, and the other one when it is used.
        let rank = |group, runs: &[&Run]| Some((runs.first()?.start, self.rank(group)));
        let ranks = [rank(0, &shared), rank(1, &Vec::from_iter(&second)).filter(|_| !is_idle)];
        let leader = ranks.into_iter().flatten().min().map(|(_, (_, group))| group);
        let joined = shared
            .first()
            .map(|run| run.start)
            .filter(|_| is_idle && !second.is_empty());
        for (group, runs) in [(0, &mut first), (1, &mut second)] {
            let leads = is_pooled || leader.is_none_or(|leader| leader == group) || (group == 1 && is_idle);
            runs.iter_mut().for_each(|run| run.waits_for_usage = !leads);
        }
        let mut tracks = [first, second].map(|runs| self.divided(runs));
        self.choose_later_leaders(&mut tracks);

        // What has one minimum: each line, unless a charge is idle for part of the time.
        let mut sums = BTreeMap::<_, (f64, Option<f64>)>::new();
        for (group, runs) in tracks.iter().enumerate() {
            let mut amounts = capped(runs, self.shares(&tracks, group));
            let bound = self.bound(runs, amounts.iter().sum());
            amounts.iter_mut().take(1).for_each(|first| *first += bound);
            for (run, amount) in runs.iter().zip(amounts) {
                let is_apart = run.is_special && (has_idle_special || joined.is_some());
                let (sum, least) = sums.entry((group == 1 && joined.is_none(), is_apart)).or_default();
                *sum += amount;
                if let Some(minimum) = run.charge.minimum.filter(|_| self.until == period.end) {
                    *least.get_or_insert(0.0) += money(minimum) * period.periods(run.start, run.end);
                }
            }
        }
        sums.into_values()
            .map(|(sum, least)| sum.max(least.unwrap_or(f64::MIN)))
            .sum()
    }

    pub(super) fn is_pooled(&self) -> bool {
        self.period.parts[0].plan.is_pooled && POOLED.contains(&self.meter)
    }

    pub(super) fn is_sum(&self) -> bool {
        ["count", "sum"].contains(&self.meter)
    }

    /// Tiers, packages and the prices of gauges count per period of their own plan.
    fn divided(&self, runs: Vec<Run>) -> Vec<Run> {
        let mut all = Vec::<Run>::new();
        for run in runs {
            if self.meter == "level" || (self.is_sum() && run.charge.price.is_linear()) {
                let counts_from = all.last().map_or(run.counts_from, |last| last.counts_from);
                all.push(Run { counts_from, ..run });
                continue;
            }
            let pieces = self.period.by_own_period(&run);
            for count in pieces.chunk_by(|a, b| self.is_sum() && a.counts_from == b.counts_from) {
                let mut piece = Run {
                    end: count[count.len() - 1].end,
                    ..count[0].clone()
                };
                if piece.counts_from > self.period.start {
                    piece.is_fee_deferred = self.period.is_continued(self.customer, piece.counts_from);
                }
                all.push(piece);
            }
        }
        all
    }

    /// After a count has started again, an unused line pays a flat fee only if no line is used.
    fn choose_later_leaders(&self, tracks: &mut [Vec<Run>; 2]) {
        let all = tracks.concat();
        let order = |run: &Run| (run.start, self.rank(run.groups[0]));
        for run in tracks.iter_mut().flatten() {
            let is_alike = |other: &&Run| (other.is_special, other.counts_from) == (run.is_special, run.counts_from);
            if run.counts_from > self.period.start {
                let is_used = all.iter().filter(is_alike).any(|other| self.is_used(other, other.end));
                let is_first = all.iter().filter(is_alike).all(|other| order(run) <= order(other));
                run.waits_for_usage = !self.is_pooled() && (is_used || !is_first);
            }
        }
    }

    /// Returns whether a run's count has an event before `end`.
    pub(super) fn is_used(&self, run: &Run, end: i64) -> bool {
        !self.events(&run.groups, run.counts_from, end).is_empty()
    }

    pub(super) fn started<'r>(&self, runs: &'r [Run]) -> &'r [Run] {
        &runs[..runs.partition_point(|run| run.start < self.until)]
    }

    pub(super) fn held(&self, runs: &[Run]) -> Vec<Held> {
        Vec::from_iter(runs.iter().map(|run| Held {
            area: self.area(&run.groups, run.start, run.end),
            length_ms: run.end.min(self.until) - run.start,
            events: self.events(&run.groups, run.start, run.end).len(),
            periods: self.period.periods(run.start, run.end.min(self.until)),
        }))
    }

    /// Returns what the runs of a line or a pool cost before their caps, as far as they have started.
    pub(super) fn shares(&self, tracks: &[Vec<Run>; 2], track: usize) -> Vec<Share> {
        let runs = self.started(&tracks[track]);
        if self.is_sum() {
            let values =
                |run: &Run, from, until| Vec::from_iter(self.events(&run.groups, from, until).iter().map(|it| it.1));
            return sum_shares(runs, &self.first_fees(&tracks[track]), values);
        } else if self.meter != "level" {
            return self.gauge_shares(tracks, track);
        }
        let unused = tracks.each_ref().map(|runs| {
            let (runs, mut unused) = (self.started(runs), Vec::new());
            for stretch in level_stretches(runs, &self.held(runs)) {
                let Run { end, groups, .. } = &stretch[stretch.len() - 1];
                unused.extend(vec![
                    *end < self.period.end && !self.has_usage(groups[0], *end);
                    stretch.len()
                ]);
            }
            unused
        });
        let mut shares = level_shares(runs, &self.held(runs));
        for (index, (share, _)) in shares.iter_mut().enumerate() {
            if self.charged_ms(tracks, &unused, track, index) == 0 {
                *share = 0.0;
            }
        }
        shares
    }

    /// Each fee is due for its time. The one at a line's first use is also due for the time before, unless that had a lower one.
    fn first_fees(&self, runs: &[Run]) -> Vec<FirstFee> {
        let terms = |Run { charge, .. }: &Run| {
            let fee = charge.price.of(0.0, 0);
            (
                fee,
                charge.discount_percent,
                charge.cap.filter(|_| charge.exceeds_cap(fee)),
            )
        };
        let amount = |run: &Run| match terms(run) {
            (_, _, Some(cap)) => money(cap),
            (fee, ..) => fee * run.charge.rate(),
        };
        let mut fees = Vec::new();
        for count in runs.chunk_by(|a, b| a.counts_from == b.counts_from) {
            let mut waiting = Vec::<Run>::new();
            for same in count.chunk_by(|a, b| a.end == b.start && terms(a) == terms(b)) {
                let (earlier, until) = (waiting.clone(), same[same.len() - 1].end);
                waiting.extend_from_slice(same);
                let start = waiting[0].start;
                for run in same {
                    let is_alone = run.is_special && run.counts_from == self.period.start;
                    let is_due = !run.waits_for_usage || is_alone || self.is_used(run, run.end);
                    waiting.retain(|_| !is_due);
                    let events = self.events(&run.groups, self.period.start, self.period.end);
                    let is_unused = events.iter().map(|(_, value)| value).sum::<i64>() == 0;
                    let share_of = |start, end| -> f64 {
                        let times = self.period.by_own_period(&Run {
                            start,
                            end,
                            ..run.clone()
                        });
                        times.iter().map(|it| self.time_share(it, is_unused)).sum()
                    };
                    let mut share = share_of(start, until);
                    for old in earlier.iter().filter(|old| amount(old) < amount(run)) {
                        share -= share_of(old.start, old.end) * (1.0 - amount(old) / amount(run));
                    }
                    let is_charged = is_due && !run.is_fee_deferred;
                    fees.push(if is_charged {
                        FirstFee { until, share }
                    } else {
                        FirstFee::default()
                    });
                }
            }
        }
        fees
    }

    /// Returns the time that a run pays for. While its line is unused, that is only where the charge has no other line to pay.
    pub(super) fn charged_ms(
        &self,
        tracks: &[Vec<Run>; 2],
        unused: &[Vec<bool>; 2],
        track: usize,
        index: usize,
    ) -> i64 {
        let run = &tracks[track][index];
        let mut length_ms = run.end - run.start;
        for (other, is_unused) in tracks[1 - track].iter().zip(&unused[1 - track]) {
            if unused[track][index]
                && other.is_special == run.is_special
                && (!is_unused || self.rank(other.groups[0]) < self.rank(run.groups[0]))
            {
                length_ms -= (run.end.min(other.end) - run.start.max(other.start)).max(0);
            }
        }
        length_ms
    }
}
