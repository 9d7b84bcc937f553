//! The rules of the guide as a batch computation without rounding. It shares no code with the crate.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use jiff::civil::DateTime;
use jiff::{Span, tz::TimeZone};

use super::prices::{Charge, Held, Model, Run, capped, level_shares, money, sum_shares};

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
    start: i64,
    end: i64,
    pub(super) plan: Plan,
    schedule: &'a Terms,
}

pub(super) struct Period<'a> {
    pub(super) subscription: usize,
    pub(super) start: i64,
    pub(super) end: i64,
    pub(super) parts: Vec<Part<'a>>,
}

impl Terms {
    fn period_of(&self, time_ms: i64) -> (i64, i64) {
        let zone = TimeZone::get(&self.zone.replace("+05:30", "Asia/Kolkata")).unwrap();
        let boundary = |index: i64| {
            let span = if self.days == 0 {
                Span::new().months(index)
            } else {
                Span::new().days(index * self.days)
            };
            (self.anchor + span)
                .to_zoned(zone.clone())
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
    /// Returns how many periods of the parts' own schedules lie between two times.
    fn periods(&self, from: i64, until: i64) -> f64 {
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
    fn runs(&self, meter: &str, select: impl Fn(&Part<'_>) -> Option<(Charge, Vec<u8>)>) -> Vec<Run> {
        let (mut runs, whole) = (Vec::<Run>::new(), self.parts[0].schedule.period_of(self.start));
        for part @ &Part { start, end, .. } in &self.parts {
            let Some((charge, groups)) = select(part) else {
                continue;
            };
            let is_special = part.plan.special.is_some() && groups == [0];
            let own = Some(part.schedule).filter(|own| meter == "level" && own.period_of(start) != whole);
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
                    is_first_tier_paid: false,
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
                        scheduled_end = schedule.period_of(start).1;
                        periods.push(Period {
                            subscription,
                            start,
                            end: start,
                            parts: Vec::new(),
                        });
                    }
                    let (period, end, plan) = (periods.last_mut().unwrap(), scheduled_end.min(*until), schedule.plan);
                    period.parts.push(Part {
                        start,
                        end,
                        plan,
                        schedule,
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

    fn has_add_on(&self, time_ms: i64) -> bool {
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

/// One meter in a period, before a time.
struct Metered<'a> {
    customer: &'a Customer,
    period: &'a Period<'a>,
    meter: &'a str,
    until: i64,
}

impl Metered<'_> {
    /// Returns the times and values of the events that some groups have in this subscription.
    fn events(&self, groups: &[u8], from: i64, until: i64) -> Vec<(i64, i64)> {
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

    fn has_usage(&self, group: u8, until: i64) -> bool {
        let has_events = |until| !self.events(&[group], self.period.start, until).is_empty();
        match self.meter {
            "count" | "sum" => has_events(until),
            "level" => has_events(until) || self.area(&[group], self.period.start, until) != 0,
            _ => has_events(self.period.end),
        }
    }

    fn cost(&self) -> f64 {
        let (period, meter) = (self.period, self.meter);
        let is_pooled = period.parts[0].plan.is_pooled && POOLED.contains(&meter);
        let general = |plan: &Plan, groups| Some((plan.charge_of(meter), groups)).filter(|_| !is_pooled);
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
        let rank = |group, runs: &[&Run]| {
            let own = runs.chunk_by(|a, b| a.end == b.start).next()?;
            let fees = own.chunk_by(|a, b| a.charge.price.of(0.0, 0) == b.charge.price.of(0.0, 0));
            let unused = fees.take_while(|runs| !self.has_usage(group, runs[runs.len() - 1].end));
            Some((own[0].start, unused.count(), group))
        };
        let ranks = [rank(0, &shared), rank(1, &Vec::from_iter(&second)).filter(|_| !is_idle)];
        let leader = ranks.into_iter().flatten().min().map(|(.., group)| group);
        let joined = shared
            .first()
            .map(|run| run.start)
            .filter(|_| is_idle && !second.is_empty());
        if let Some(joined) = joined {
            let has_paid = second.iter().any(|run| run.start < joined && run.has_tiers());
            first
                .iter_mut()
                .for_each(|run| run.is_first_tier_paid = has_paid && run.start >= joined);
            second
                .iter_mut()
                .for_each(|run| run.is_first_tier_paid = run.start >= joined);
        }

        // What has one minimum: each line, unless a charge is idle for part of the time.
        let mut sums = BTreeMap::<_, (f64, Option<f64>)>::new();
        for (group, runs) in [(0, first), (1, second)] {
            let unused = runs.iter().take_while(|run| !self.has_usage(group, run.end)).count();
            let leads = is_pooled || leader.is_none_or(|leader| leader == group) || (group == 1 && is_idle);
            for (run, amount) in runs.iter().zip(self.track(&runs, if leads { 0 } else { unused })) {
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

    /// Returns what the runs of a line or a pool cost, as far as they have started.
    fn track(&self, runs: &[Run], unused: usize) -> Vec<f64> {
        let (period, is_gauge) = (self.period, !["count", "sum", "level"].contains(&self.meter));
        let continues = |a: &Run, b: &Run| {
            is_gauge
                && (a.end, a.charge.price, a.charge.discount_percent)
                    == (b.start, b.charge.price, b.charge.discount_percent)
        };
        let runs = &runs[..runs
            .chunk_by(continues)
            .filter(|runs| runs[0].start < self.until)
            .flatten()
            .count()];
        let values =
            |run: &Run| Vec::from_iter(self.events(&run.groups, run.start, run.end).into_iter().map(|it| it.1));
        let held = |run: &Run| Held {
            area: self.area(&run.groups, run.start, run.end),
            length_ms: run.end.min(self.until) - run.start,
            events: values(run).len(),
            periods: period.periods(run.start, run.end.min(self.until)),
        };
        let by_time = |run: &Run| {
            let quantity = run.groups.iter().map(|group| self.gauge(*group)).sum();
            let price = run
                .charge
                .price
                .of(quantity, self.events(&run.groups, period.start, period.end).len());
            (
                run.charge.rate() * price * (run.end - run.start) as f64 / (period.end - period.start) as f64,
                true,
            )
        };
        let shares = match self.meter {
            "count" | "sum" => sum_shares(runs, &Vec::from_iter(runs.iter().map(values)), unused),
            "level" => level_shares(runs, &Vec::from_iter(runs.iter().map(held))),
            _ => runs.iter().map(by_time).collect(),
        };
        capped(runs, shares)
    }

    fn gauge(&self, group: u8) -> f64 {
        let events = self.events(&[group], self.period.start, self.period.end);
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
