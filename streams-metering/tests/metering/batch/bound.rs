//! The guide's bound for plans that differ in only one direction. It compares their prices unit by unit.

use super::metered::Metered;
use super::prices::{Charge, Model, Price, Run, capped};

/// Returns whether `own` has no higher unit price up to `most`, no fewer included units, and the same flat fees.
fn is_at_most(own: Price, other: Price, most: f64) -> bool {
    let [own, other] = [own, other].map(|price| match price.model {
        Model::PerUnit => Price {
            model: Model::Graduated,
            limit: 1_000_000,
            flat: [0, 0],
            ..price
        },
        _ => price,
    });
    let is_cheaper = |tier: usize| own.units[tier] <= other.units[tier];
    match own.model {
        _ if own.model != other.model => false,
        Model::Graduated | Model::Volume => {
            let second_fees = [own, other].map(|price| price.flat[1] * price.tier(most) as i64);
            let mut units = (0..most.ceil() as i32).map(|unit| f64::from(unit) + 1e-6);
            own.flat[0] == other.flat[0]
                && (second_fees == [0, 0] || own.flat[1] == other.flat[1])
                && units.all(|unit| {
                    own.units[own.tier(unit)] <= other.units[other.tier(unit)]
                        && (own.model == Model::Volume || own.of(unit, 0) <= other.of(unit, 0) + 1e-11)
                })
        }
        Model::Package => own.limit == other.limit && is_cheaper(0),
        Model::GraduatedBlocks | Model::VolumeBlocks => {
            let includes_more = own.units[0] + other.units[0] == 0 && own.limit > other.limit;
            (own.limit == other.limit || includes_more)
                && is_cheaper(0)
                && (most <= 2.0 * other.limit as f64 || is_cheaper(1))
        }
        Model::Percentage => is_cheaper(0) && own.flat[0] <= other.flat[0],
        _ => own == other,
    }
}

impl Metered<'_> {
    /// Returns what takes the amount of a line or pool into the range of its plans.
    pub(super) fn bound(&self, all: &[Run], amount: f64) -> f64 {
        let (period, runs) = (self.period, self.started(all));
        let [first, .., last] = runs else { return 0.0 };
        let groups = self.used_groups(all, 0);
        let is_alike = |at: usize| {
            (runs[at].start, &self.used_groups(all, at)) == (runs[at - 1].end, &groups)
                && (runs[at].is_special == first.is_special || !self.is_pooled())
        };
        if period.mixes_schedules()
            || first.start > period.start
            || last.end < self.until
            || !(1..runs.len()).all(is_alike)
        {
            return 0.0;
        }
        let whole = |charge| Run {
            end: period.end,
            charge,
            groups: if groups.is_empty() {
                first.groups[first.groups.len() - 1..].to_vec()
            } else {
                groups.clone()
            },
            waits_for_usage: false,
            ..first.clone()
        };
        let mut times = Vec::from_iter(runs.iter().map(|run| Run {
            start: run.start,
            end: run.end,
            ..whole(run.charge)
        }));
        times.push(whole(first.charge));
        if times.iter().any(|run| self.units(run) < 0.0) {
            return 0.0;
        }
        let most = times.iter().map(|run| self.units(run)).fold(0.0, f64::max);
        let is_capped = |charge: Charge| {
            times
                .iter()
                .any(|run| charge.exceeds_cap(self.price_of(charge.price, run)))
        };
        let is_better = |own: Charge, other: Charge| {
            (own.cap.unwrap_or(i64::MAX) <= other.cap.unwrap_or(i64::MAX) || !(is_capped(own) || is_capped(other)))
                && own.discount_percent >= other.discount_percent
                && is_at_most(own.price, other.price, most)
        };
        let alone = runs.iter().map(|run| {
            let tracks = [vec![whole(run.charge)], Vec::new()];
            capped(&tracks[0], self.shares(&tracks, 0))[0]
        });
        let mut bounded = amount;
        if runs
            .iter()
            .any(|worst| runs.iter().all(|run| is_better(run.charge, worst.charge)))
        {
            bounded = bounded.min(alone.clone().fold(f64::MIN, f64::max));
        }
        if runs
            .iter()
            .any(|best| runs.iter().all(|run| is_better(best.charge, run.charge)))
        {
            bounded = bounded.max(alone.fold(f64::MAX, f64::min));
        }
        bounded - amount
    }

    /// Returns the groups of a run that have usage by the time that they leave its line or pool.
    fn used_groups(&self, all: &[Run], at: usize) -> Vec<u8> {
        let mut groups = all[at].groups.clone();
        groups.retain(|group| {
            let last = all[at..].iter().take_while(|run| run.groups.contains(group)).last();
            self.has_usage(*group, last.unwrap().end)
        });
        groups
    }

    fn units(&self, run: &Run) -> f64 {
        if self.is_sum() {
            self.events(&run.groups, run.start, run.end)
                .iter()
                .map(|it| it.1)
                .sum::<i64>() as f64
        } else if self.meter == "level" {
            self.held(std::slice::from_ref(run))[0].mean()
        } else {
            self.quantity(run, &(run.start..run.end))
        }
    }

    fn price_of(&self, price: Price, run: &Run) -> f64 {
        let events = self.events(&run.groups, run.start, run.end);
        match price.model {
            Model::BoundedPercentage => events.iter().map(|(_, value)| price.of_event(*value)).sum(),
            _ => price.of(self.units(run), events.len()),
        }
    }
}
