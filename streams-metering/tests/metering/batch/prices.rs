//! What one line or pool costs in a period, by the guide's rule. It goes unit by unit, and does not round.

use std::collections::BTreeMap;

use super::gauges::always;

/// A charge. Amounts are in thousandths of the currency.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct Charge {
    pub(super) price: Price,
    pub(super) discount_percent: i64,
    pub(super) minimum: Option<i64>,
    pub(super) cap: Option<i64>,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct Price {
    pub(super) model: Model,
    /// The end of the first tier, or the size of a package.
    pub(super) limit: i64,
    /// The price of a unit, package or block in each tier.
    pub(super) units: [i64; 2],
    /// The flat fee of each tier. A percentage has the first for each event.
    pub(super) flat: [i64; 2],
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Model {
    #[default]
    PerUnit,
    Graduated,
    Volume,
    /// One unit is free.
    Package,
    /// At most `limit` blocks of 2, and then blocks of 3.
    GraduatedBlocks,
    VolumeBlocks,
    Percentage,
    /// Each event costs from 1 to 9.
    BoundedPercentage,
}

/// A time in which a line or pool has one charge.
#[derive(Clone)]
pub(super) struct Run {
    pub(super) start: i64,
    pub(super) end: i64,
    pub(super) charge: Charge,
    pub(super) is_special: bool,
    /// The next period charges the fee of its first tier.
    pub(super) is_fee_deferred: bool,
    /// It reaches no tier before its first event.
    pub(super) waits_for_usage: bool,
    /// The period of its plan's schedule.
    pub(super) own_period: (i64, i64),
    pub(super) counts_from: i64,
    /// The groups in it.
    pub(super) groups: Vec<u8>,
    /// For a level, its schedule if that has other periods than the first one.
    pub(super) schedule: Option<(jiff::civil::DateTime, &'static str, i64)>,
}

pub(super) fn money(thousandths: i64) -> f64 {
    thousandths as f64 / 1_000.0
}

impl Price {
    pub(super) fn is_linear(&self) -> bool {
        [Model::PerUnit, Model::Percentage, Model::BoundedPercentage].contains(&self.model)
    }

    pub(super) fn has_blocks(&self) -> bool {
        [Model::Package, Model::GraduatedBlocks, Model::VolumeBlocks].contains(&self.model)
    }

    /// Returns the size of the block that the unit `nth` is in, and how many units follow in it, unless it is free.
    fn block(&self, nth: i64, total: f64) -> Option<(i64, i64)> {
        let (first, size, price) = match self.model {
            Model::Package => (1, self.limit, self.units[0]),
            Model::GraduatedBlocks if nth > 2 * self.limit => (2 * self.limit, 3, self.units[1]),
            Model::VolumeBlocks if total > 2.0 * self.limit as f64 => (0, 3, self.units[1]),
            Model::GraduatedBlocks | Model::VolumeBlocks => (0, 2, self.units[0]),
            _ => return None,
        };
        (nth > first && price > 0).then_some((size, (first - nth).rem_euclid(size)))
    }

    pub(super) fn tier(&self, quantity: f64) -> usize {
        usize::from(quantity > self.limit as f64)
    }

    /// Returns the price of the first units of a total, without fees.
    fn of_units(&self, units: f64, total: f64) -> f64 {
        let ([low, high], limit) = (self.units.map(money), self.limit as f64);
        let blocks = |units: f64, size: f64| (units / size).ceil().max(0.0);
        match self.model {
            Model::PerUnit | Model::Percentage => units * low,
            Model::Graduated => units.min(limit) * low + (units - limit).max(0.0) * high,
            Model::Volume => units * [low, high][self.tier(total)],
            Model::Package => blocks(units - 1.0, limit) * low,
            Model::GraduatedBlocks => blocks(units, 2.0).min(limit) * low + blocks(units - 2.0 * limit, 3.0) * high,
            Model::VolumeBlocks if total > 2.0 * limit => blocks(units, 3.0) * high,
            Model::VolumeBlocks => blocks(units, 2.0) * low,
            Model::BoundedPercentage => 0.0,
        }
    }

    pub(super) fn of_event(&self, value: i64) -> f64 {
        match self.model {
            Model::Percentage => money(self.flat[0]),
            Model::BoundedPercentage => money(value * self.units[0] + self.flat[0]).clamp(1.0, 9.0),
            _ => 0.0,
        }
    }

    fn flat_fees(&self, quantity: f64) -> f64 {
        match self.model {
            Model::Graduated => money(self.flat[..=self.tier(quantity)].iter().sum()),
            Model::Volume => money(self.flat[self.tier(quantity)]),
            _ => 0.0,
        }
    }

    /// Returns the price of a quantity without its flat fees.
    fn variable(&self, quantity: f64, events: usize) -> f64 {
        self.of_units(quantity, quantity) + events as f64 * self.of_event(0)
    }

    pub(super) fn of(&self, quantity: f64, events: usize) -> f64 {
        self.variable(quantity, events) + self.flat_fees(quantity)
    }
}

impl Run {
    pub(super) fn has_tiers(&self) -> bool {
        [Model::Graduated, Model::Volume].contains(&self.charge.price.model)
    }
}

impl Charge {
    /// Returns whether two charges differ at most in their second tiers, their minimums, and caps above their first fees.
    pub(super) fn starts_like(&self, other: &Charge) -> bool {
        let [own, others] = [self, other].map(|charge| {
            let Price {
                model,
                limit,
                units,
                flat,
            } = charge.price;
            let price = match model {
                Model::PerUnit => (model, 0, 0),
                Model::Package => (model, limit, 0),
                Model::Graduated | Model::Volume => (Model::Graduated, limit, flat[0]),
                Model::GraduatedBlocks | Model::VolumeBlocks => (model, limit, units[1]),
                Model::Percentage | Model::BoundedPercentage => (model, 0, flat[0]),
            };
            let low_cap = charge.cap.filter(|_| charge.exceeds_cap(charge.price.of(0.0, 0)));
            let is_free = charge.cap == Some(0) || charge.discount_percent == 100;
            (price, units[0], charge.discount_percent, low_cap, is_free)
        });
        own == others
    }

    pub(super) fn exceeds_cap(&self, amount: f64) -> bool {
        self.cap.is_some_and(|cap| self.rate() * amount > money(cap) + 1e-9)
    }

    pub(super) fn rate(&self) -> f64 {
        1.0 - self.discount_percent as f64 / 100.0
    }
}

/// What a run charges before its cap, and whether the usage so far is negative.
pub(super) type Share = (f64, bool);

/// The part of its first tier's fee that a run can charge, which pays for the time `until`.
#[derive(Clone, Copy, Default)]
pub(super) struct FirstFee {
    pub(super) until: i64,
    pub(super) share: f64,
}

/// Prices a count or a sum, given the values that a run's groups have between two times.
pub(super) fn sum_shares(
    runs: &[Run],
    first_fees: &[FirstFee],
    between: impl Fn(&Run, i64, i64) -> Vec<i64>,
) -> Vec<Share> {
    let values = Vec::from_iter(runs.iter().map(|run| between(run, run.start, run.end)));
    // The running totals from which the tiers and the blocks count, and the block that was charged last.
    let (mut zero, mut origin, mut paid) = (0, 0, None);
    let total_through = |run: usize| values[..=run].iter().flatten().sum::<i64>();
    // The charged and the credited units by their positions, each with its charge and its cost.
    let mut open: [BTreeMap<i64, (Charge, f64)>; 2] = Default::default();
    let (mut is_second_entered, mut volume_tier, mut paid_until, mut shares) = (false, None, 0, Vec::new());
    for (number, run @ Run { charge, .. }) in runs.iter().enumerate() {
        let (price, through) = (charge.price, total_through(number));
        let before = through - values[number].iter().sum::<i64>();
        let previous = runs[..number].last().filter(|it| it.counts_from == run.counts_from);
        if previous.is_none() {
            zero = before - between(run, run.counts_from, run.start).iter().sum::<i64>();
            (is_second_entered, volume_tier, paid) = (before - zero > price.limit, None, None);
        }
        let alike = runs[number..]
            .iter()
            .take_while(|it| it.charge.price.model == price.model && it.counts_from == run.counts_from);
        let total = (total_through(number + alike.count() - 1) - zero) as f64;
        if previous.is_none_or(|it| it.charge.price != price) {
            origin = zero
                + match (price.block(before - zero, total), paid) {
                    (Some((size, left)), Some((paid_size, paid_left @ 1..))) if size == paid_size => paid_left - left,
                    (Some((size, left)), _) => (size - left) % size,
                    (None, _) => 0,
                };
        }
        if through != before {
            paid = price.block(through - origin, total);
        }
        let up_to = |nth: i64| price.of_units((nth - origin) as f64, total);
        let mut fees: f64 = values[number].iter().map(|value| price.of_event(*value)).sum();
        let is_bounded = price.model == Model::BoundedPercentage;
        let mean_fee = if is_bounded {
            fees / (through - before) as f64
        } else {
            0.0
        };
        let unit = |nth: i64| mean_fee + up_to(nth) - up_to(nth - 1);
        let mut amount = charge.rate() * (up_to(through) - up_to(before));

        // Units that cancel earlier ones at least undo their cost.
        let (sign, units) = if through < before {
            (-1.0, through + 1..=before)
        } else {
            (1.0, before + 1..=through)
        };
        let mut excess = 0.0;
        for nth in units {
            if let Some((earlier, cost)) = open[usize::from(sign > 0.0)].remove(&nth) {
                let cost = if is_bounded && earlier.price == price {
                    unit(nth)
                } else {
                    cost
                };
                excess += sign * (earlier.rate() * cost - charge.rate() * unit(nth));
            }
            if sign > 0.0 || nth <= 0 {
                open[usize::from(sign < 0.0)].insert(nth, (*charge, unit(nth)));
            }
        }
        amount += f64::max(excess, 0.0);

        let (reached, last) = (
            if through > before {
                price.tier((through - zero) as f64)
            } else {
                0
            },
            price.tier(total),
        );
        // A new tier has no fee if the count's earlier usage has reached it.
        if before > zero && run.has_tiers() && !previous.is_some_and(Run::has_tiers) {
            is_second_entered |= price.tier((before - zero) as f64) == 1;
        }
        let is_volume = price.model == Model::Volume;
        volume_tier = volume_tier.filter(|_| is_volume);
        let is_waiting = run.waits_for_usage && between(run, run.counts_from, run.end).is_empty();
        if run.has_tiers() && !is_waiting && volume_tier.is_none() && (!is_volume || reached >= last) {
            let is_new = reached.min(last) == 1 && !std::mem::replace(&mut is_second_entered, true);
            if is_new {
                fees += money(price.flat[1]);
            }
            volume_tier = (is_volume && (is_new || last == 0) && price.flat[last] > 0).then_some(last);
        }
        let FirstFee { until, share } = first_fees[number];
        if run.has_tiers() && until > paid_until && !(is_volume && (last == 1 || volume_tier == Some(1))) {
            (fees, paid_until) = (fees + share * money(price.flat[0]), until);
        }
        shares.push((amount + charge.rate() * fees, through < 0 || is_bounded));
    }
    shares
}

/// A level in a run.
#[derive(Clone, Copy, Default)]
pub(super) struct Held {
    pub(super) area: i64,
    pub(super) length_ms: i64,
    pub(super) events: usize,
    /// In periods of the run's schedule.
    pub(super) periods: f64,
}

impl Held {
    fn total(all: &[Held]) -> Held {
        all.iter().fold(Held::default(), |sum, it| Held {
            area: sum.area + it.area,
            length_ms: sum.length_ms + it.length_ms,
            events: sum.events + it.events,
            periods: sum.periods + it.periods,
        })
    }

    pub(super) fn mean(&self) -> f64 {
        self.area as f64 / self.length_ms as f64
    }
}

/// Returns the runs that share one mean.
pub(super) fn level_stretches<'r>(runs: &'r [Run], held: &[Held]) -> Vec<&'r [Run]> {
    let whole = Held::total(held);
    for at in (1..runs.len()).rev() {
        let (before, after) = (&runs[at - 1], &runs[at]);
        let (old, new) = (before.charge, after.charge);
        let cost = old.price.of(whole.mean(), whole.events) * whole.periods;
        let is_same = (before.end, old.discount_percent) == (after.start, new.discount_percent)
            && (old.cap == new.cap || !(old.exceeds_cap(cost) || new.exceeds_cap(cost)))
            && held
                .iter()
                .all(|it| always(old.price, new.price, it.mean(), |a, b| (a - b).abs() < 1e-11));
        if before.schedule != after.schedule || !(is_same || (old.price == new.price && old.price.is_linear())) {
            return [
                level_stretches(&runs[..at], &held[..at]),
                level_stretches(&runs[at..], &held[at..]),
            ]
            .concat();
        }
    }
    Vec::from_iter((!runs.is_empty()).then_some(runs))
}

pub(super) fn level_shares(runs: &[Run], held: &[Held]) -> Vec<Share> {
    let mut shares = Vec::new();
    for runs in level_stretches(runs, held) {
        let (price, held) = (runs[0].charge.price, &held[shares.len()..][..runs.len()]);
        let cost = |it: &Held| price.variable(it.mean(), it.events) * it.periods;
        let (whole, sum) = (Held::total(held), held.iter().map(cost).sum::<f64>());
        for (run, own) in runs.iter().zip(held) {
            let variable = match sum > 0.0 && held.iter().all(|it| cost(it) >= 0.0) {
                true => cost(own) * cost(&whole) / sum,
                false => cost(own) + (cost(&whole) - sum) * own.periods / whole.periods,
            };
            shares.push((
                run.charge.rate() * (variable + price.flat_fees(whole.mean()) * own.periods),
                true,
            ));
        }
    }
    shares
}

/// Returns the shares of runs within their caps.
pub(super) fn capped(runs: &[Run], shares: Vec<Share>) -> Vec<f64> {
    let (mut charged, mut cut_off) = (0.0_f64, 0.0);
    let amounts = runs.iter().zip(shares).map(|(run, (share, may_pay_out))| {
        let room = run.charge.cap.map_or(f64::MAX, |cap| (money(cap) - charged).max(0.0));
        let amount = if share < 0.0 {
            (share + cut_off).min(0.0)
        } else {
            share.min(room)
        };
        cut_off += share - amount;
        let amount = if may_pay_out {
            amount
        } else {
            amount.max(-charged.max(0.0))
        };
        charged += amount;
        amount
    });
    amounts.collect()
}
