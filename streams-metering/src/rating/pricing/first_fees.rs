//! The flat fee of the first tier of a count or a sum. The plans share it by time, as they share their own fees.

use std::ops::Range;

use super::runs::Run;
use super::{Pass, shares};
use crate::rating::ratio::Ratio;
use crate::rating::span::Part;
use crate::{Charge, Decimal, Time};

/// What decides the amount of a charge's first fee.
#[derive(PartialEq)]
struct Terms<'a> {
    fee: &'a Decimal,
    discount_percent: &'a Decimal,
    /// Only one that is below the fee.
    cap: Option<&'a Decimal>,
}

impl<'a> Terms<'a> {
    fn of(charge: &'a Charge) -> Option<Self> {
        let fee = Some(&charge.price.tiers()?.first()?.flat).filter(|fee| !fee.is_zero())?;
        Some(Terms {
            fee,
            discount_percent: &charge.adjust.discount_percent,
            cap: charge
                .adjust
                .cap
                .as_ref()
                .filter(|cap| **cap < charge.adjust.discounted(fee)),
        })
    }

    fn of_run(run: &Run<'a>) -> Option<Self> {
        Terms::of(run.charge?.1)
    }

    /// Returns what the fee costs for a whole period, after the run's discount and cap.
    fn amount(&self, run: &Run<'_>) -> Decimal {
        self.cap.cloned().unwrap_or_else(|| self.fee * &run.rate())
    }
}

/// Sets the time for which each run of a count can charge the fee. The runs of one fee have the same time, and the first charges it.
pub(super) fn divide(pass: Pass<'_>, runs: &mut [Run<'_>]) {
    let (Some(start), Some(end)) = (
        runs.first().map(|it| it.range.start),
        runs.last().map(|it| it.range.end),
    ) else {
        return;
    };
    // At its first use, a line also pays for the time before.
    let mut unused = Vec::<Unused>::new();
    for same in runs.chunk_by_mut(|a, b| a.range.end == b.range.start && Terms::of_run(a) == Terms::of_run(b)) {
        let (Some(first), Some(last)) = (same.first(), same.last()) else {
            continue;
        };
        let mut time = first.range.start..last.range.end;
        // If only the pooling changes, the fee stays. The earlier lines or pool pay all of it.
        if time.end == end {
            let later = pass.span.parts.iter().filter(|(part, _)| part.start >= end);
            time.end = last_regrouped(pass, last, later).map_or(end, |part| part.end);
        }
        if time.start == start {
            let earlier = pass.span.parts.iter().rev().filter(|(part, _)| part.end <= start);
            match last_regrouped(pass, first, earlier) {
                Some(_) if first.takes_over => continue,
                Some(part) => time.start = part.start,
                None => {}
            }
        }
        let amount = Terms::of_run(first)
            .map(|terms| terms.amount(first))
            .unwrap_or_default();
        let (since, mut is_used) = (unused.first().map_or(time.start, |it| it.time.start), false);
        for run in same {
            if !run.waits_for_usage || run.has_events(pass, run.range.end) {
                (run.fee_time, is_used) = (Some(since..time.end), true);
                run.waived_fee = waived_share(pass, run, &unused);
            }
        }
        if is_used {
            unused.clear();
        } else {
            unused.push(Unused { time, amount });
        }
    }
}

/// A time before a line's first use.
struct Unused {
    time: Range<Time>,
    /// What the fee of that time would cost for a whole period.
    amount: Decimal,
}

/// Returns the share of a run's fee by which it exceeds the fees of the `unused` times.
fn waived_share(pass: Pass<'_>, run: &Run<'_>, unused: &[Unused]) -> Ratio {
    let mut waived = Ratio::default();
    let Some(terms) = Terms::of_run(run) else { return waived };
    let own = terms.amount(run);
    for earlier in unused.iter().filter(|earlier| earlier.amount < own) {
        let excess = Ratio::from(&own - &earlier.amount).over(&own.clone().into());
        waived = &waived + &(&excess * &share_of(pass, &earlier.time, &run.before(pass.at.until).units));
    }
    waived
}

/// If the first of `parts` pools a run's charge differently, returns the last of them that continues its fee within its count.
fn last_regrouped<'p>(pass: Pass<'_>, run: &Run<'_>, parts: impl Iterator<Item = &'p Part<'p>>) -> Option<Range<Time>> {
    let ((_, own), terms, mut last) = (run.charge?, Terms::of_run(run)?, None);
    let restart = pass.own_periods.iter().find(|own| own.counts_from > run.counts_from);
    let count = run.counts_from..restart.map_or(pass.span.range.end, |own| own.counts_from);
    for (part, plan) in parts {
        let Some((index, charge)) = plan.plan.charge(&own.meter, &own.when) else {
            break;
        };
        let time = part.start.max(count.start)..part.end.min(count.end);
        let is_regrouped = last.is_some() || plan.pooled.contains(&index) != run.pool().is_some();
        if !is_regrouped || time.is_empty() || charge.when != own.when || Terms::of(charge).as_ref() != Some(&terms) {
            break;
        }
        last = Some(time);
    }
    last
}

/// What a count has paid for its first tier, before discounts.
#[derive(Default)]
pub(super) struct FirstFees {
    pub(super) amount: Ratio,
    until: Time,
}

/// The part of a fee that one run charges.
pub(super) struct FeeShare<'a> {
    pub(super) fee: &'a Decimal,
    pub(super) share: Ratio,
}

impl FirstFees {
    /// Adds the fee of a run, unless its time is paid for.
    pub(super) fn pay<'a>(&mut self, pass: Pass<'_>, run: &Run<'a>) -> Option<FeeShare<'a>> {
        let fee = Terms::of_run(run).filter(|_| !run.is_fee_deferred)?.fee;
        let time = run.fee_time.as_ref().filter(|time| time.end > self.until)?;
        let share = &share_of(pass, time, &run.before(pass.at.until).units) - &run.waived_fee;
        (self.amount, self.until) = (&self.amount + &share.times(fee), time.end);
        Some(FeeShare { fee, share })
    }
}

fn share_of(pass: Pass<'_>, time: &Range<Time>, units: &Decimal) -> Ratio {
    let basis = shares::Basis::of_fee(pass, units);
    if pass.own_periods.is_empty() {
        return basis.share(pass, time, &pass.span.whole);
    }
    let mut share = Ratio::default();
    for own in pass.own_periods {
        let part = own.range.start.max(time.start)..own.range.end.min(time.end);
        if !part.is_empty() {
            share = &share + &basis.share(pass, &part, &own.whole);
        }
    }
    share
}
