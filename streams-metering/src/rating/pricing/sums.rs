//! The shares of a count or a sum: each run's own units, and the flat fees of the tiers that it reaches first.

use std::collections::BTreeMap;
use std::mem::discriminant;

use super::Pass;
use super::blocks::{OpenBlock, Paid};
use super::first_fees::{self, FeeShare, FirstFees};
use super::flat_fees::Reached;
use super::refunds::Units;
use super::runs::Run;
use super::steps::{Share, tier_name};
use super::tracks::Track;
use crate::price::Position;
use crate::rating::calculation::{StepKind, Steps};
use crate::rating::measure::MEAN;
use crate::rating::ratio::Ratio;
use crate::rating::words::{counted, product};
use crate::{Decimal, Item, Price, Quantity};

/// A running total that tiers and included units apply to. A track has several if the schedule changes.
#[derive(Default)]
struct Count<'a> {
    used: Quantity,
    /// The track's units before the count began.
    earlier: Decimal,
    reached: Reached<'a>,
    first_fees: FirstFees,
    block: OpenBlock<'a>,
}

pub(super) fn charge(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    // The blocks that ended tracks leave to their successors.
    let mut blocks = BTreeMap::new();
    for Track { runs, .. } in tracks {
        for count in runs.chunk_by_mut(|a, b| a.counts_from == b.counts_from) {
            first_fees::divide(pass, count);
        }
        runs.retain(|run| pass.at.has_reached(run.range.start));
        let Some(first) = runs.first() else { continue };
        let mut paid = {
            let mut brought = first
                .keys()
                .filter_map(|line| blocks.remove(&(first.range.start, line)));
            if first.lines.len() > 1 {
                Paid::pooled(brought)
            } else {
                brought.next()
            }
        };
        let mut units = first.before(first.range.start).units;
        for runs in runs.chunk_by_mut(|a, b| a.counts_from == b.counts_from) {
            let mut count = Count::default();
            if let Some(first) = runs.first().filter(|first| first.counts_from < first.range.start) {
                count.used = first.during(&(first.counts_from..first.range.start), pass.at.until);
                count.block.paid = paid;
                count.reached.began_without_tiers = lacked_tiers(pass, first);
            }
            count.earlier = &units - &count.used.units;
            for runs in runs.chunk_by_mut(|a, b| a.price().map(discriminant) == b.price().map(discriminant)) {
                count.add_all(pass, runs);
            }
            (units, paid) = (&count.earlier + &count.used.units, count.block.paid);
        }
        if let Some(last) = runs.last().filter(|last| last.range.end < pass.span.range.end) {
            let heir = last.used_keys(pass, last.range.end).next().or(last.keys().next());
            blocks.extend(heir.map(|line| (last.range.end, line)).zip(paid));
        }
    }
}

/// Returns whether a line that was used before a run last had a price without tiers.
fn lacked_tiers(pass: Pass<'_>, run: &Run<'_>) -> bool {
    let earlier = run.counts_from..run.range.start;
    for line in run.used_keys(pass, earlier.end) {
        let parts = pass.span.parts.iter().rev();
        let last = parts
            .filter(|(part, _)| part.start < earlier.end && earlier.start < part.end)
            .find_map(|(_, plan)| plan.plan.charge(&line.meter, &line.group));
        if last.is_some_and(|(_, charge)| charge.price.tiers().is_none()) {
            return true;
        }
    }
    false
}

impl<'a> Count<'a> {
    /// Charges consecutive runs with one kind of price. Volume prices share their total.
    fn add_all(&mut self, pass: Pass<'_>, runs: &mut [Run<'a>]) {
        let quantities = Vec::from_iter(runs.iter().map(|run| run.within(pass.at.until)));
        let total = &self.used.units + &quantities.iter().map(|own| &own.units).sum();
        for (run, own) in runs.iter_mut().zip(&quantities) {
            self.add(pass, run, own, &total);
        }
    }

    fn add(&mut self, pass: Pass<'_>, run: &mut Run<'a>, own: &Quantity, total: &Decimal) {
        let skipped = self.block.change(run, &self.used.units, total);
        let mut before = self.used.clone();
        self.used = Quantity::from_iter([&before, own]);
        run.units = Some(Units {
            range: &self.earlier + &before.units..&self.earlier + &self.used.units,
            origin: &self.earlier + &skipped,
            total: total.clone(),
            amount: own.event_fees.clone(),
        });
        before.units -= &skipped;
        let through = Quantity::from_iter([&before, own]);
        if !own.units.is_zero() {
            self.block.reach(&through.units, total);
        }
        let Some(price) = run.price() else { return };
        self.reached.change(price, &before.units);
        let paid = self.reached.flags.clone();
        if own.units.is_positive() {
            self.reached.reach(&through.units, total);
        } else if !run.waits_for_usage || run.has_events(pass, run.range.end) {
            // Without units of its own, it reaches only the first tier.
            self.reached.reach(&Decimal::default(), total);
        }
        let fees_before = self.first_fees.amount.clone();
        let mut first_fee = None;
        if self.reached.is_in_first_tier(total) {
            first_fee = self.first_fees.pay(pass, run);
        }
        let mut due = self.reached.flags.clone();
        let position = |quantity, flat_fees| Position {
            quantity,
            total,
            flat_fees: Some(flat_fees),
        };
        let start = position(&before, &paid[..]);
        let end = position(&through, &self.reached.flags[..]);
        if pass.explains() {
            let mut steps = pass.start_steps(run);
            note_count(&mut steps, pass, run, &(&before.units + &skipped), &paid);
            if !skipped.is_zero() {
                steps.note(
                    "An earlier package or block continues only if it was charged and has the same size".to_owned(),
                );
            }
            if let Some(fee) = &first_fee {
                add_first_fee(&mut steps, pass, run, fee);
            }
            steps.add_price(price, Some(start), end, &Share::whole());
            run.steps = Some(steps);
        }
        let end = price.amount_at(end);
        run.charge_between(
            &(&fees_before + &price.amount_at(start).into()),
            &(&self.first_fees.amount + &end.into()),
        );
        if !pass.is_detailed {
            return;
        }
        // The whole fee takes its place among the items, and is then reduced to its share.
        if let Some(first) = due.first_mut() {
            *first = first_fee.is_some();
        }
        let mut items = price.items(Some(start), position(&through, &due[..]));
        if let Some(FeeShare { fee, share }) = first_fee {
            let (quantity, unit_price) = (&share.round(MEAN) - &1.into(), fee.clone());
            Item::add_to(&mut items, Item { quantity, unit_price });
            items.retain(|item| !item.quantity.is_zero());
        }
        run.set_items(items, &Ratio::new(1, 1));
    }
}

/// Notes where a run's tiers or packages start from. `paid` has the tiers that were reached before.
fn note_count(steps: &mut Steps, pass: Pass<'_>, run: &Run<'_>, used: &Decimal, paid: &[bool]) {
    if run.is_linear() {
        return;
    }
    if !used.is_zero() {
        steps.note(format!("The count continues from {}", counted(used, "unit")));
    } else if run.counts_from > pass.span.range.start {
        steps.note("The count starts from zero in each period of this plan".to_owned());
    }
    let tiers = run.price().and_then(Price::tiers).unwrap_or_default();
    if tiers
        .iter()
        .zip(paid)
        .any(|(tier, is_paid)| *is_paid && !tier.flat.is_zero())
    {
        steps.note("A tier that was reached before charges no further flat fee".to_owned());
    }
}

fn add_first_fee(steps: &mut Steps, pass: Pass<'_>, run: &Run<'_>, FeeShare { fee, share }: &FeeShare<'_>) {
    let time = run.fee_time.as_ref().unwrap_or(&run.range);
    let share = pass.share(share + &run.waived_fee, time);
    let mut name = tier_name(run.price().and_then(Price::tiers).unwrap_or_default(), 0);
    if *time != run.range {
        name = format!("{name} {}", pass.during(time));
    }
    let product = product(&1.into(), "fee", fee, steps.rounding);
    let text = format!("Flat fee of tier {name}: {product}{}", share.text);
    steps.add(StepKind::Price, text, &share.ratio.times(fee));
    if run.waived_fee.is_positive() {
        let text = "A lower flat fee applied before this line's first use".to_owned();
        steps.add(StepKind::Price, text, &run.waived_fee.times(&-*fee));
    }
}
