//! Applies the caps and minimums of charges to the amounts of a meter's tracks.
//!
//! Rounding is monotonic, so bounding by rounded values still rounds each result once.

use std::collections::{BTreeMap, BTreeSet};

use super::Pass;
use super::runs::Run;
use super::tracks::Track;
use crate::rating::ratio::Ratio;
use crate::rating::tally::LineKey;
use crate::{Decimal, Time};

/// What the runs so far have made of a line or a pool.
#[derive(Default)]
struct Charged {
    amount: Decimal,
    /// What caps have cut off.
    above_cap: Decimal,
}

impl Charged {
    /// Limits a run to its cap minus the earlier charges, and a refund to what was charged.
    fn limit(&mut self, run: &mut Run<'_>) {
        let Some((_, charge)) = run.charge else { return };
        let rounding = run.plan.plan.rounding;
        let (uncapped, zero) = (run.amount.clone(), || Decimal::default().round(rounding));
        if uncapped.is_negative() {
            run.amount = (&uncapped + &self.above_cap).min(zero());
        } else if let Some(cap) = &charge.adjust.cap {
            run.amount = uncapped.clone().min((&cap.round(rounding) - &self.amount).max(zero()));
        }
        self.above_cap += &(&uncapped - &run.amount);
        // Rounding must not take usage below zero. With bounds per event, a negative event can be worth more than a positive one.
        let is_only_refund =
            charge.price.per_event().is_none() && run.units.as_ref().is_some_and(|it| !it.end().is_negative());
        if is_only_refund && run.amount.is_negative() && (&self.amount + &run.amount).is_negative() {
            run.amount = (-&self.amount).min(zero());
        }
        self.amount += &run.amount;
    }
}

/// A track starts with what its lines have been charged until then.
pub(super) fn apply_caps(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    let mut history = BTreeMap::<&LineKey, Vec<(Time, Charged)>>::new();
    let last_start = tracks
        .iter()
        .filter_map(|track| Some(track.runs.first()?.range.start))
        .max();
    for Track { runs, .. } in tracks {
        let (Some(first), mut charged) = (runs.first(), Charged::default()) else {
            continue;
        };
        for line in &first.lines {
            let earlier = history.get(line.key).into_iter().flatten();
            for (_, earlier) in earlier.filter(|(end, _)| *end <= first.range.start) {
                charged.amount += &earlier.amount;
                charged.above_cap += &earlier.above_cap;
            }
        }
        for run in runs {
            let before = charged.above_cap.clone();
            charged.limit(run);
            if Some(run.range.end) > last_start {
                continue;
            }
            let [amounts, above_cap] = [&run.amount, &(&charged.above_cap - &before)].map(|it| pass.allocate(it, run));
            for (line, (amount, above_cap)) in run.lines.iter().zip(amounts.into_iter().zip(above_cap)) {
                history
                    .entry(line.key)
                    .or_default()
                    .push((run.range.end, Charged { amount, above_cap }));
            }
        }
    }
}

/// Raises each family of tracks to the sum of its prorated minimums.
pub(super) fn apply_minimums(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    // A charge that a line leaves or joins has its minimum to itself.
    let vacant = tracks.iter().flat_map(|track| {
        track
            .runs
            .iter()
            .filter(|run| run.is_vacant)
            .map(|run| (track.family, run.when()))
    });
    let (vacant, mut families) = (BTreeSet::from_iter(vacant), BTreeMap::<_, Vec<&mut Run<'_>>>::new());
    for Track { runs, family } in tracks {
        for run in runs.iter_mut().filter(|run| run.charge.is_some()) {
            let own = run.when().filter(|when| vacant.contains(&(*family, Some(*when))));
            families.entry((*family, own)).or_default().push(run);
        }
    }
    let minimum = |run: &Run<'_>| -> Option<Ratio> {
        let minimum = run.charge?.1.adjust.minimum.as_ref()?;
        Some(pass.span.share(&run.range).times(minimum))
    };
    for runs in families.into_values() {
        let Some(least) = runs.iter().filter_map(|run| minimum(run)).reduce(|sum, it| &sum + &it) else {
            continue;
        };
        let charged: Decimal = runs.iter().map(|run| &run.amount).sum();
        let has_room = |run: &Run<'_>| {
            let cap = run.charge.and_then(|(_, charge)| charge.adjust.cap.as_ref());
            cap.is_none_or(|cap| !(&Ratio::from(cap.clone()) - &least).is_negative())
        };
        // The shortfall goes to the last run whose cap allows it.
        if let Some(last) = runs.into_iter().max_by_key(|run| (has_room(run), run.range.end)) {
            let others = &charged - &last.amount;
            last.amount = last.amount.clone().max(&least.round(last.plan.plan.rounding) - &others);
        }
    }
}
