//! Applies the caps and minimums of charges to the amounts of a meter's tracks.
//!
//! Rounding is monotonic, so bounding by rounded values still rounds each result once.

use std::collections::{BTreeMap, BTreeSet};

use super::Pass;
use super::runs::Run;
use super::tracks::Track;
use crate::Decimal;
use crate::rating::calculation::StepKind;
use crate::rating::ratio::Ratio;
use crate::rating::tally::LineKey;
use crate::rating::words::{amount, number};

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
            if let Some(steps) = &mut run.steps {
                let text = "Usage that a cap has left uncharged is not refunded";
                steps.reach(&run.amount, StepKind::Refund, None, text);
            }
        } else if let Some(cap) = &charge.adjust.cap {
            run.amount = uncapped.clone().min((&cap.round(rounding) - &self.amount).max(zero()));
            if let Some(steps) = run.steps.as_mut().filter(|_| run.amount != uncapped) {
                let mut text = format!("Cap of {}", number(cap));
                if !self.amount.is_zero() {
                    text += &format!(
                        ", towards which {} was charged earlier in the period",
                        amount(&self.amount)
                    );
                }
                steps.reach(&run.amount, StepKind::Cap, Some(cap), text);
            }
        }
        self.above_cap += &(&uncapped - &run.amount);
        // Rounding must not take usage below zero. With bounds per event, a negative event can be worth more than a positive one.
        let is_only_refund =
            charge.price.per_event().is_none() && run.units.as_ref().is_some_and(|it| !it.end().is_negative());
        if is_only_refund && run.amount.is_negative() && (&self.amount + &run.amount).is_negative() {
            run.amount = (-&self.amount).min(zero());
            if let Some(steps) = &mut run.steps {
                let text = format!("A refund is limited to the {} that was charged", amount(&self.amount));
                steps.reach(&run.amount, StepKind::Refund, None, text);
            }
        }
        self.amount += &run.amount;
    }
}

/// A run with its place in a track.
struct PlacedRun<'r, 'a> {
    track: usize,
    run: &'r mut Run<'a>,
    /// The lines that bring their earlier charges into the track.
    brought: Vec<&'a LineKey>,
}

/// Returns the runs of all tracks by their starts.
fn steps<'r, 'a>(tracks: &'r mut [Track<'a>]) -> Vec<PlacedRun<'r, 'a>> {
    let mut steps = Vec::<PlacedRun<'r, 'a>>::new();
    for (track, Track { runs, .. }) in tracks.iter_mut().enumerate() {
        for run in runs {
            let brought = match steps.last().filter(|last| last.track == track) {
                None => run.keys().collect(),
                Some(last) if last.run.pool() == run.pool() => Vec::new(),
                Some(last) => {
                    let known = BTreeSet::from_iter(last.run.keys());
                    run.keys().filter(|line| !known.contains(line)).collect()
                }
            };
            steps.push(PlacedRun { track, run, brought });
        }
    }
    steps.sort_by_key(|step| step.run.range.start);
    steps
}

/// A new track or pool starts with what its lines have been charged until then.
pub(super) fn apply_caps(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    let mut history = BTreeMap::<&LineKey, Charged>::new();
    let mut totals = Vec::from_iter(tracks.iter().map(|_| Charged::default()));
    let steps = steps(tracks);
    let last = steps.iter().rfind(|step| !step.brought.is_empty());
    let last_start = last.map(|step| step.run.range.start);
    for PlacedRun { track, run, brought } in steps {
        let Some(charged) = totals.get_mut(track) else { continue };
        for earlier in brought.into_iter().filter_map(|line| history.get(line)) {
            charged.amount += &earlier.amount;
            charged.above_cap += &earlier.above_cap;
        }
        let before = charged.above_cap.clone();
        charged.limit(run);
        if Some(run.range.end) > last_start {
            continue;
        }
        let [amounts, above_cap] = [&run.amount, &(&charged.above_cap - &before)].map(|it| pass.allocate(it, run));
        for (line, (amount, above_cap)) in run.lines.iter().zip(amounts.into_iter().zip(above_cap)) {
            let own = history.entry(line.key).or_default();
            own.amount += &amount;
            own.above_cap += &above_cap;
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
        let terms = pass.explains().then(|| prorated_minimums(pass, &runs));
        // The shortfall goes to the last run whose cap allows it.
        if let Some(last) = runs.into_iter().max_by_key(|run| (has_room(run), run.range.end)) {
            let others = &charged - &last.amount;
            let least = least.round(last.plan.plan.rounding);
            last.amount = last.amount.clone().max(&least - &others);
            if let Some((steps, terms)) = last.steps.as_mut().zip(terms) {
                let mut text = format!("Raised to the minimum of {terms}");
                if terms != number(&least) {
                    text += &format!(" = {}", amount(&least));
                }
                if !others.is_zero() {
                    text += &format!(", towards which other lines pay {}", amount(&others));
                }
                steps.reach(&last.amount, StepKind::Minimum, Some(&least.normalized()), text);
            }
        }
    }
}

/// Returns a text such as `50 × 15 of 30 days + 70 × 15 of 30 days`.
fn prorated_minimums(pass: Pass<'_>, runs: &[&mut Run<'_>]) -> String {
    let mut terms = Vec::new();
    for run in runs {
        if let Some(minimum) = run.charge.and_then(|(_, charge)| charge.adjust.minimum.as_ref()) {
            let share = pass.share(pass.span.share(&run.range), &run.range);
            terms.push(format!("{}{}", number(minimum), share.text));
        }
    }
    terms.join(" + ")
}
