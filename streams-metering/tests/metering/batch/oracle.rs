//! The rules of the guide as a batch computation without rounding. It shares no code with the crate.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use jiff::civil::DateTime;
use jiff::{Span, tz::TimeZone};

use super::metered::Metered;
use super::prices::{Charge, Model, Run, money};

pub(super) const METERS: [&str; 8] = ["count", "sum", "min", "max", "mean", "latest", "distinct", "level"];
/// The meters whose charges can be pooled.
pub(super) const POOLED: [&str; 4] = ["count", "sum", "max", "level"];

#[derive(Clone)]
pub(super) struct Used {
    pub(super) id: usize,
    pub(super) customer: usize,
    pub(super) time_ms: i64,
    pub(super) group: u8,
    pub(super) value: i64,
}

/// Amounts are in thousandths of the currency.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Plan {
    /// The charge of each meter.
    pub(super) charge: Charge,
    pub(super) is_pooled: bool,
    /// A price per unit, without a cap, that takes the group 0 out of each charge.
    pub(super) special: Option<Charge>,
    pub(super) fee: i64,
    pub(super) minimum: i64,
}

#[derive(Clone)]
pub(super) struct Terms {
    pub(super) anchor: DateTime,
    pub(super) zone: &'static str,
    /// The length in days, or a month if 0.
    pub(super) days: i64,
    pub(super) keeps_period: bool,
    pub(super) plan: Plan,
    /// Unless it is 0, the plan also has a tier, a cap or a charge that no usage reaches.
    pub(super) disguise: u8,
}

#[derive(Clone)]
pub(super) struct Credit {
    pub(super) cents: i64,
    pub(super) starts_ms: i64,
    pub(super) expires_ms: Option<i64>,
    pub(super) revoked_ms: Option<i64>,
    pub(super) is_foreign: bool,
    pub(super) is_for_usage: bool,
    pub(super) is_recurring: bool,
}

#[derive(Clone, Default)]
pub(super) struct Customer {
    /// The unnamed subscription, and an add-on that prices only the meter `sum`. Each ends with a cancellation.
    pub(super) subscriptions: [BTreeMap<i64, Option<Terms>>; 2],
    /// The plans of re-rated periods, by their starts and subscriptions.
    pub(super) rerated: BTreeMap<(i64, usize), Plan>,
    /// In the order of priority.
    pub(super) grants: Vec<Credit>,
    pub(super) events: Vec<Used>,
}

pub(super) struct Part<'a> {
    pub(super) start: i64,
    pub(super) end: i64,
    pub(super) plan: Plan,
    schedule: &'a Terms,
    /// The schedule that counts follow: the first one since the length last changed.
    counted: &'a Terms,
}

pub(super) struct Period<'a> {
    pub(super) subscription: usize,
    pub(super) start: i64,
    pub(super) end: i64,
    /// Whether it lies between a kept period and the next full one, and has at most 26 hours.
    pub(super) is_gap: bool,
    pub(super) parts: Vec<Part<'a>>,
}

thread_local! {
    /// The periods that were looked up, by time, days, zone and anchor. Each cost asks for the same few.
    static PERIODS: RefCell<BTreeMap<(i64, i64, &'static str, DateTime), (i64, i64)>> = const { RefCell::new(BTreeMap::new()) };
}

impl Terms {
    fn period_of(&self, time_ms: i64) -> (i64, i64) {
        let key = (time_ms, self.days, self.zone, self.anchor);
        PERIODS.with_borrow_mut(|known| *known.entry(key).or_insert_with(|| self.find_period(time_ms)))
    }

    fn find_period(&self, time_ms: i64) -> (i64, i64) {
        let zone = TimeZone::get(&self.zone.replace("+05:30", "Asia/Kolkata")).unwrap();
        let boundary = |index: i64| {
            let span = if self.days == 0 {
                Span::new().months(index)
            } else {
                Span::new().days(index * self.days)
            };
            (self.anchor + span)
                .to_zoned_datetime(zone.clone())
                .unwrap()
                .timestamp()
                .as_millisecond()
        };
        let next = (0..).find(|index| boundary(*index) > time_ms).unwrap();
        (boundary(next - 1), boundary(next))
    }
}

impl Plan {
    pub(super) fn charge_of(&self, meter: &str) -> Charge {
        let mut charge = self.charge;
        if charge.price.model == Model::BoundedPercentage && meter != "sum" {
            charge.price.model = Model::Percentage;
        }
        charge
    }
}

impl Period<'_> {
    /// Returns the period as its first schedule has it.
    pub(super) fn whole(&self) -> (i64, i64) {
        self.parts[0].schedule.period_of(self.start)
    }

    pub(super) fn mixes_schedules(&self) -> bool {
        self.parts
            .iter()
            .any(|part| part.counted.period_of(part.start) != self.whole())
    }

    fn schedule_at(&self, time: i64) -> &Terms {
        self.parts.iter().find(|part| time < part.end).unwrap().counted
    }

    pub(super) fn typical_days(&self, time: i64) -> f64 {
        match self.schedule_at(time).days {
            0 => 365.2425 / 12.0,
            days => days as f64,
        }
    }

    /// Returns whether the own period around `time` outlasts this one, and its rest is billed next.
    pub(super) fn is_continued(&self, customer: &Customer, time: i64) -> bool {
        let own = self.schedule_at(time).period_of(time);
        let (_, next) = customer.subscriptions[self.subscription]
            .range(..=self.end)
            .next_back()
            .unwrap();
        own.1 > self.whole().1 && next.as_ref().is_some_and(|next| next.period_of(self.end) == own)
    }

    /// Divides a run where the period of its plan's own schedule changes.
    pub(super) fn by_own_period(&self, run: &Run) -> Vec<Run> {
        let (mut pieces, mut time, mut counts_from) = (Vec::<Run>::new(), self.start, self.start);
        while time < run.end {
            let part = self.parts.iter().find(|part| time < part.end).unwrap();
            let own_period = part.counted.period_of(time);
            let end = own_period.1.min(part.end);
            if counts_from < own_period.0 {
                counts_from = time;
            }
            match pieces.last_mut() {
                _ if time < run.start => {}
                Some(last) if last.own_period == own_period => last.end = end,
                _ => pieces.push(Run {
                    start: time,
                    end,
                    own_period,
                    counts_from,
                    ..run.clone()
                }),
            }
            time = end;
        }
        pieces
    }

    /// Returns how many periods of the parts' own schedules lie between two times.
    pub(super) fn periods(&self, from: i64, until: i64) -> f64 {
        let mut periods = 0.0;
        for part in &self.parts {
            let (mut time, until) = (from.max(part.start), until.min(part.end));
            while time < until {
                let (start, end) = part.schedule.period_of(time);
                periods += (end.min(until) - time) as f64 / (end - start) as f64;
                time = end;
            }
        }
        periods
    }

    /// Returns the runs in which `select` gives one charge and one set of groups.
    pub(super) fn runs(&self, meter: &str, select: impl Fn(&Part<'_>) -> Option<(Charge, Vec<u8>)>) -> Vec<Run> {
        let (mut runs, whole) = (Vec::<Run>::new(), self.whole());
        for part @ &Part { start, end, .. } in &self.parts {
            let Some((charge, groups)) = select(part) else {
                continue;
            };
            let is_special = part.plan.special.is_some() && groups == [0];
            let own = Some(part.counted).filter(|own| meter == "level" && own.period_of(start) != whole);
            let schedule = own.map(|own| (own.anchor, own.zone, own.days));
            let is_same = |it: &&mut Run| {
                (it.end, it.charge, &it.groups, it.schedule, it.is_special)
                    == (start, charge, &groups, schedule, is_special)
            };
            match runs.last_mut().filter(is_same) {
                Some(last) => last.end = end,
                None => runs.push(Run {
                    start,
                    end,
                    charge,
                    is_special,
                    is_fee_deferred: false,
                    waits_for_usage: false,
                    own_period: whole,
                    counts_from: self.start,
                    groups,
                    schedule,
                }),
            }
        }
        runs
    }
}

/// The balance that has paid, if any, the kind of cost, the amount and its time.
type Payment = (Option<usize>, u8, f64, i64);

fn pay(balances: &mut [(&Credit, Range<i64>, f64)], kind: u8, mut cost: f64, time: i64) -> Vec<Payment> {
    let mut payments = Vec::new();
    for (payer, (grant, valid, left)) in balances.iter_mut().enumerate() {
        if valid.contains(&time) && !grant.is_foreign && (kind == 1 || !grant.is_for_usage) {
            let amount = cost.min(*left);
            (*left, cost) = (*left - amount, cost - amount);
            payments.push((Some(payer), kind, amount, time));
        }
    }
    payments.push((None, kind, cost, time));
    payments.retain(|(_, _, amount, _)| *amount > 0.0);
    payments
}

impl Customer {
    pub(super) fn periods(&self) -> Vec<Period<'_>> {
        let mut periods: Vec<Period<'_>> = Vec::new();
        for (subscription, timeline) in self.subscriptions.iter().enumerate() {
            // The end that the schedule gives the last period.
            let mut scheduled_end = 0;
            for ((from, terms), until) in timeline.iter().zip(timeline.keys().skip(1)) {
                let (mut start, Some(schedule)) = (*from, terms) else {
                    scheduled_end = 0;
                    continue;
                };
                while start < *until {
                    if !(schedule.keeps_period && start < scheduled_end) {
                        let scheduled_start;
                        (scheduled_start, scheduled_end) = schedule.period_of(start);
                        periods.push(Period {
                            subscription,
                            start,
                            end: start,
                            is_gap: start > scheduled_start.max(*from) && scheduled_end - start <= 26 * 3_600_000,
                            parts: Vec::new(),
                        });
                    }
                    let (period, end, plan) = (periods.last_mut().unwrap(), scheduled_end.min(*until), schedule.plan);
                    let last = period.parts.last().map(|part| part.counted);
                    let counted = last.filter(|last| last.days == schedule.days).unwrap_or(schedule);
                    period.parts.push(Part {
                        start,
                        end,
                        plan,
                        schedule,
                        counted,
                    });
                    (period.end, start) = (end, end);
                }
            }
        }
        for period in &mut periods {
            if let Some(plan) = self.rerated.get(&(period.start, period.subscription)) {
                period.parts.truncate(1);
                (period.parts[0].end, period.parts[0].plan) = (period.end, *plan);
            }
        }
        periods.sort_by_key(|period| period.start);
        periods
    }

    pub(super) fn has_add_on(&self, time_ms: i64) -> bool {
        let last = self.subscriptions[1].range(..=time_ms).next_back();
        last.is_some_and(|(_, terms)| terms.is_some())
    }

    /// Returns the fee, the usage and the shortfall of a period before `until`.
    fn cost(&self, meters: &[&str], period: &Period<'_>, until: i64) -> [f64; 3] {
        let fees = period
            .parts
            .chunk_by(|a, b| a.plan.fee == b.plan.fee)
            .filter(|parts| parts[0].start < until);
        let prorated = |part: &Part<'_>, amount| money(amount) * period.periods(part.start, part.end);
        let fee: f64 = fees.flatten().map(|part| prorated(part, part.plan.fee)).sum();
        let meters = meters
            .iter()
            .copied()
            .filter(|meter| period.subscription == 0 || *meter == "sum");
        let usage: f64 = meters
            .map(|meter| {
                Metered {
                    customer: self,
                    period,
                    meter,
                    until,
                }
                .cost()
            })
            .sum();
        let minimum: f64 = period.parts.iter().map(|part| prorated(part, part.plan.minimum)).sum();
        [
            fee,
            usage,
            if until == period.end {
                (minimum - fee - usage).max(0.0)
            } else {
                0.0
            },
        ]
    }

    /// Returns the total and the credits of each period, by its start and subscription.
    pub(super) fn bills(&self, meters: &[&str]) -> BTreeMap<(i64, usize), [f64; 2]> {
        let periods = self.periods();
        let parts = periods.iter().flat_map(|period| &period.parts);
        let (mut cuts, mut balances) = (
            BTreeSet::from_iter(parts.flat_map(|part| [part.start, part.end])),
            Vec::new(),
        );
        for grant in &self.grants {
            let valid = grant.starts_ms
                ..grant
                    .expires_ms
                    .into_iter()
                    .chain(grant.revoked_ms)
                    .fold(i64::MAX, i64::min);
            let amount = money(10 * grant.cents);
            cuts.extend([valid.start, valid.end].into_iter().filter(|_| !valid.is_empty()));
            for period in periods
                .iter()
                .filter(|period| grant.is_recurring && period.subscription == 0)
            {
                let own = valid.start.max(period.start)..valid.end.min(period.end);
                balances.push((grant, own, amount * period.periods(period.start, period.end)));
            }
            balances.extend((!grant.is_recurring).then_some((grant, valid, amount)));
        }

        let mut costs = Vec::new();
        for (index, period) in periods.iter().enumerate() {
            let mut before = [0.0_f64; 3];
            for (from, until) in cuts
                .range(period.start..)
                .zip(cuts.range(period.start + 1..=period.end))
            {
                let through = self.cost(meters, period, *until);
                // Below zero, usage is a discount on the fee.
                let below = through[1].min(0.0) - before[1].min(0.0);
                let above = through[1].max(0.0) - before[1].max(0.0);
                let usage = if below > 0.0 {
                    [(0, below), (1, above)]
                } else {
                    [(1, above), (0, below)]
                };
                costs.push((*from, 0, index, 0, through[0] - before[0]));
                costs.extend(usage.map(|(kind, amount)| (*from, 1, index, kind, amount)));
                costs.push((*from, 2, index, 2, through[2] - before[2]));
                before = through;
            }
        }
        costs.sort_by_key(|(time, step, index, ..)| (*time, *step, *index));
        // For each period: its total, and what each balance or else the customer has paid for each kind of cost.
        let mut paid = vec![(0.0_f64, Vec::<Payment>::new()); periods.len()];
        for (time, _, index, kind, cost) in costs {
            let (total, payments) = &mut paid[index];
            let mut change = (*total + cost).max(0.0) - total.max(0.0);
            *total += cost;
            // Only what the grants get back can pay other costs.
            let kept = Vec::from_iter(balances.iter_mut().map(|(.., left)| std::mem::take(left)));
            for (payer, _, amount, _) in payments.iter_mut().rev().filter(|(_, own, ..)| *own == kind) {
                let refund = (-change).clamp(0.0, *amount);
                (*amount, change) = (*amount - refund, change + refund);
                payer.iter().for_each(|payer| balances[*payer].2 += refund);
            }
            for old @ (payer, own, amount, arisen) in std::mem::take(payments) {
                match payer.is_none() && own != kind {
                    true => payments.extend(pay(&mut balances, own, amount, arisen)),
                    false => payments.push(old),
                }
            }
            balances
                .iter_mut()
                .zip(kept)
                .for_each(|((.., left), kept)| *left += kept);
            payments.extend(pay(&mut balances, kind, change.max(0.0), time));
        }
        let bills = periods.iter().zip(paid).map(|(period, (total, payments))| {
            let credits = payments
                .iter()
                .filter(|(payer, ..)| payer.is_some())
                .map(|(_, _, amount, _)| amount);
            ((period.start, period.subscription), [total, credits.sum()])
        });
        bills.collect()
    }
}
