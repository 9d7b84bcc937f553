//! Keeps negative usage of a count or a sum from refunding more than the units that it takes back have cost. Likewise, usage
//! that makes up for a negative total repays at least what that was credited.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Pass;
use super::runs::Run;
use super::tracks::Track;
use crate::price::Position;
use crate::rating::calculation::StepKind;
use crate::rating::tally::LineKey;
use crate::{Charge, Decimal, Quantity, Rounding, RoundingMode, Time};

const RATE: Rounding = Rounding::new(RoundingMode::HalfEven, 24);

/// The part of a track's running total that one run has added.
#[derive(Clone)]
pub(super) struct Units {
    pub(super) range: Range<Decimal>,
    /// The running total from which their price counts.
    pub(super) origin: Decimal,
    /// The total that selects a volume tier.
    pub(super) total: Decimal,
    /// Their cost, where that does not follow from their position.
    pub(super) amount: Decimal,
}

impl Units {
    /// Returns the running total after them.
    pub(super) fn end(&self) -> &Decimal {
        &self.range.end
    }

    fn count(&self) -> Decimal {
        &self.range.end - &self.range.start
    }

    /// Returns what some of them cost under a charge, without fees. Without a charge, they have their share of the amount.
    fn cost(&self, charge: Option<&Charge>, [from, to]: [&Decimal; 2]) -> Decimal {
        let cost = match charge.filter(|charge| charge.price.per_event().is_none()) {
            None => (&self.amount * &(to - from))
                .divide(&self.count(), RATE)
                .unwrap_or_default(),
            Some(Charge { price, .. }) => {
                let [start, end] = [from, to].map(|units| {
                    let (quantity, total) = (&Quantity::of(units - &self.origin), &self.total);
                    price.amount_at(Position {
                        quantity,
                        total,
                        flat_fees: Some(&[]),
                    })
                });
                &end - &start
            }
        };
        charge.map(|charge| charge.adjust.discounted(&cost)).unwrap_or(cost)
    }
}

/// Units that were charged or credited, as far as they have not been taken back.
struct Held<'a> {
    units: Units,
    charge: Option<&'a Charge>,
    /// The end of those that are left.
    until: Decimal,
}

impl Held<'_> {
    /// Takes back those that `own` cancels. Returns by how much its charge for that falls short of undoing their cost.
    fn take_back(&mut self, own: &Units, charge: Option<&Charge>) -> Decimal {
        let (start, zero) = (&self.units.range.start, Decimal::default());
        let kept = match self.units.count().is_negative() {
            true => start.min(&zero).min(own.end()).max(&self.until),
            false => start.max(own.end()).min(&self.until),
        };
        if *kept == self.until {
            return zero;
        }
        // Bounds per event give each run another mean rate, even under one price.
        let is_same = |it: &Charge| it.price.per_event().is_some() && charge.is_some_and(|own| own.price == it.price);
        let paid = if self.charge.is_some_and(is_same) {
            own
        } else {
            &self.units
        };
        let units = [kept, &self.until];
        let excess = &own.cost(charge, units) - &paid.cost(self.charge, units);
        self.until = kept.clone();
        excess
    }
}

/// What each run has charged a line: the run's end, the line's units and its amount.
type History<'a> = BTreeMap<&'a LineKey, Vec<(Time, Decimal, Decimal)>>;

pub(super) fn limit(pass: Pass<'_>, tracks: &mut [Track<'_>]) {
    let is_refund = |run: &Run<'_>| run.units.as_ref().is_some_and(|units| units.count().is_negative());
    let runs = || tracks.iter().flat_map(|track| &track.runs);
    if pass.span.parts.len() == 1 || !runs().any(is_refund) {
        return;
    }
    let mut history = History::new();
    for run in runs() {
        for (line, amount) in run.lines.iter().zip(pass.allocate(&run.amount, run)) {
            let units = line.within(&run.range, pass.at.until).units;
            history
                .entry(line.key)
                .or_default()
                .push((run.range.end, units, amount));
        }
    }
    tracks.iter_mut().for_each(|track| limit_track(track, &history));
}

fn limit_track<'a>(track: &mut Track<'a>, history: &History<'a>) {
    let (mut held, mut known, mut bottom) = (Vec::<Held<'a>>::new(), BTreeSet::new(), None);
    for run in &mut track.runs {
        let (Some(own), charge) = (run.units.clone(), run.charge.map(|(_, charge)| charge)) else {
            continue;
        };
        // The units that lines bring from other tracks are taken back last.
        let newcomers = run.lines.iter().filter(|line| known.insert(line.key));
        let brought = newcomers.filter_map(|line| history.get(line.key)).flatten();
        let brought = Vec::from_iter(brought.filter(|(end, ..)| *end <= run.range.start));
        let top = bottom.unwrap_or_else(|| own.range.start.clone());
        let range = &top
            - &brought
                .iter()
                .map(|(_, units, _)| units)
                .sum::<Decimal>()
                .max(Decimal::default())..top.clone();
        bottom = Some(range.start.clone());
        let units = Units {
            range,
            origin: Decimal::default(),
            total: top.clone(),
            amount: brought.iter().map(|(.., amount)| amount).sum(),
        };
        held.push(Held {
            units,
            charge: None,
            until: top,
        });

        let excess = Vec::from_iter(held.iter_mut().map(|other| other.take_back(&own, charge)));
        let excess: Decimal = excess.iter().sum();
        if charge.is_some() && excess.is_positive() {
            run.amount += &excess.round(run.plan.plan.rounding);
            if let Some(steps) = &mut run.steps {
                let text = match own.count().is_negative() {
                    true => "A refund is limited to what those units have cost",
                    false => "Units that cancel a refund repay what it has credited",
                };
                steps.reach(&run.amount, StepKind::Refund, None, text);
            }
        }
        held.push(Held {
            until: own.end().clone(),
            units: own,
            charge,
        });
    }
}
