//! The rules of the guide as a batch computation in integers. It shares no code with the crate.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::DateTime;
use jiff::{Span, tz::TimeZone};

pub(super) const METERS: [&str; 8] = ["count", "sum", "min", "max", "mean", "latest", "distinct", "level"];
/// Quantities are integers of this many per unit.
const UNIT: i128 = 1_000_000_000_000;

#[derive(Clone)]
pub(super) struct Used {
    pub(super) id: usize,
    pub(super) customer: usize,
    pub(super) time_ms: i64,
    pub(super) group: u8,
    pub(super) value: i64,
}

/// In thousandths of the currency.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Prices {
    /// Per unit, graduated, volume or package.
    pub(super) model: u8,
    pub(super) limit: i128,
    pub(super) low: i128,
    pub(super) high: i128,
    /// Whether the groups of the meter `sum` are pooled.
    pub(super) is_pooled: bool,
}

#[derive(Clone)]
pub(super) struct Terms {
    pub(super) anchor: DateTime,
    pub(super) zone: &'static str,
    /// The length in days, or a month if 0.
    pub(super) days: i64,
    pub(super) keeps_period: bool,
    pub(super) prices: Prices,
    pub(super) fee: i128,
    pub(super) minimum: i128,
}

pub(super) struct Credit {
    pub(super) cents: i128,
    pub(super) starts_ms: i64,
    pub(super) expires_ms: Option<i64>,
    pub(super) revoked_ms: Option<i64>,
    pub(super) is_foreign: bool,
    pub(super) is_for_usage: bool,
    pub(super) is_recurring: bool,
}

#[derive(Default)]
pub(super) struct Customer {
    /// The unnamed subscription, and an add-on that prices only the meter `sum`. Each ends with a cancellation.
    pub(super) subscriptions: [BTreeMap<i64, Option<Terms>>; 2],
    /// In the order of priority.
    pub(super) grants: Vec<Credit>,
    pub(super) events: Vec<Used>,
}

struct Period<'a> {
    subscription: usize,
    start: i64,
    end: i64,
    whole_ms: i64,
    parts: Vec<(i64, i64, &'a Terms)>,
}

fn rounded(dividend: i128, divisor: i128, ties_to_even: bool) -> i128 {
    let (quotient, twice) = (dividend.abs() / divisor, 2 * (dividend.abs() % divisor));
    let is_up = twice > divisor || (twice == divisor && (!ties_to_even || quotient % 2 == 1));
    dividend.signum() * (quotient + i128::from(is_up))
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

impl Prices {
    /// Returns a share of the price of a quantity.
    fn cents(&self, quantity: i128, part: i64, whole: i64) -> i128 {
        let limit = self.limit * UNIT;
        let amount = match self.model {
            1 if quantity > limit => limit * self.low + (quantity - limit) * self.high,
            2 if quantity > limit => quantity * self.high,
            3 => (quantity.max(0) + limit - 1) / limit * self.low * UNIT,
            _ => quantity * self.low,
        };
        rounded(amount * i128::from(part), 10 * UNIT * i128::from(whole), false)
    }
}

impl Period<'_> {
    /// Returns the stretches that start before `until` in which something stays the same.
    fn runs<T: PartialEq>(&self, until: i64, of: impl Fn(&Terms) -> T) -> Vec<(i64, i64, T)> {
        let runs = self.parts.chunk_by(|a, b| of(a.2) == of(b.2));
        let runs = runs.map(|parts| (parts[0].0, parts[parts.len() - 1].1, of(parts[0].2)));
        runs.filter(|(start, ..)| *start < until).collect()
    }
}

impl Customer {
    fn periods(&self) -> Vec<Period<'_>> {
        let mut periods: Vec<Period<'_>> = Vec::new();
        for (subscription, timeline) in self.subscriptions.iter().enumerate() {
            // The end that the schedule gives the last period.
            let mut scheduled_end = 0;
            for ((from, terms), until) in timeline.iter().zip(timeline.keys().skip(1)) {
                let (mut start, Some(terms)) = (*from, terms) else {
                    scheduled_end = 0;
                    continue;
                };
                while start < *until {
                    if !(terms.keeps_period && start < scheduled_end) {
                        let whole = terms.period_of(start);
                        scheduled_end = whole.1;
                        let (end, whole_ms, parts) = (start, whole.1 - whole.0, Vec::new());
                        periods.push(Period {
                            subscription,
                            start,
                            end,
                            whole_ms,
                            parts,
                        });
                    }
                    let period = periods.last_mut().unwrap();
                    period.end = scheduled_end.min(*until);
                    period.parts.push((start, period.end, terms));
                    start = period.end;
                }
            }
        }
        periods.sort_by_key(|period| period.start);
        periods
    }

    fn has_add_on(&self, time_ms: i64) -> bool {
        self.subscriptions[1]
            .range(..=time_ms)
            .next_back()
            .is_some_and(|(_, terms)| terms.is_some())
    }

    /// Returns the fee, the usage and the shortfall of a period before `until`, in cents.
    fn cost(&self, period: &Period<'_>, until: i64) -> [i128; 3] {
        let whole = i128::from(period.whole_ms);
        let fees = period.runs(until, |terms| terms.fee).into_iter();
        let fee: i128 = fees
            .map(|(start, end, fee)| rounded(fee * i128::from(end - start), 10 * whole, false))
            .sum();
        let (mut usage, is_add_on) = (0, period.subscription == 1);
        let select = |groups: &[u8], until: i64| {
            let selected = self
                .events
                .iter()
                .filter(|event| groups.contains(&event.group) && event.time_ms < until);
            Vec::from_iter(selected.map(|event| (event.time_ms, i128::from(event.value))))
        };
        let inside = |groups: &[u8], until: i64| {
            Vec::from_iter(
                select(groups, until)
                    .into_iter()
                    .filter(|(time, _)| *time >= period.start),
            )
        };

        for (start, end, prices) in period.runs(until, |terms| terms.prices) {
            for groups in [0, 1].chunks(if prices.is_pooled { 2 } else { 1 }) {
                let price = |until| {
                    let own = inside(groups, until)
                        .into_iter()
                        .filter(|(time, _)| self.has_add_on(*time) == is_add_on);
                    prices.cents(own.map(|(_, value)| value * UNIT).sum(), 1, 1)
                };
                usage += price(end.min(until)) - price(start);
            }
        }
        let runs = period.runs(until, |terms| Prices {
            is_pooled: false,
            ..terms.prices
        });
        for (&(start, end, prices), group) in runs.iter().filter(|_| !is_add_on).flat_map(|run| [(run, 0), (run, 1)]) {
            let reached = end.min(until);
            let count = |until| prices.cents(inside(&[group], until).len() as i128 * UNIT, 1, 1);
            usage += count(reached) - count(start);

            let changes = select(&[group], reached).into_iter();
            let area: i128 = changes
                .map(|(time, by)| by * i128::from(reached - time.max(start)))
                .sum();
            usage += prices.cents(
                rounded(area * UNIT, (reached - start).into(), true),
                reached - start,
                period.whole_ms,
            );

            let events = inside(&[group], until);
            let Some((_, latest)) = events.iter().max() else {
                continue;
            };
            let values = || events.iter().map(|(_, value)| *value);
            let quantities = [
                values().min().unwrap() * UNIT,
                values().max().unwrap() * UNIT,
                latest * UNIT,
                BTreeSet::from_iter(values()).len() as i128 * UNIT,
                rounded(values().sum::<i128>() * UNIT, events.len() as i128, true),
            ];
            usage += quantities
                .map(|quantity| prices.cents(quantity, end - start, period.end - period.start))
                .iter()
                .sum::<i128>();
        }
        let minimum = period
            .parts
            .iter()
            .map(|(start, end, terms)| terms.minimum * i128::from(end - start));
        let shortfall = rounded(minimum.sum(), 10 * whole, false) - fee - usage;
        [fee, usage, if until == period.end { shortfall.max(0) } else { 0 }]
    }

    /// Returns the total and the credits of each period in cents, by its start and subscription.
    pub(super) fn bills(&self) -> BTreeMap<(i64, usize), [i128; 2]> {
        let periods = self.periods();
        let mut cuts = BTreeSet::from_iter(
            periods
                .iter()
                .flat_map(|period| &period.parts)
                .flat_map(|part| [part.0, part.1]),
        );
        let mut balances = Vec::new();
        for grant in &self.grants {
            let valid = grant.starts_ms
                ..grant
                    .expires_ms
                    .into_iter()
                    .chain(grant.revoked_ms)
                    .fold(i64::MAX, i64::min);
            cuts.extend([valid.start, valid.end].into_iter().filter(|_| !valid.is_empty()));
            for period in periods
                .iter()
                .filter(|period| grant.is_recurring && period.subscription == 0)
            {
                let cents = rounded(
                    grant.cents * i128::from(period.end - period.start),
                    period.whole_ms.into(),
                    false,
                );
                balances.push((grant, valid.start.max(period.start)..valid.end.min(period.end), cents));
            }
            balances.extend((!grant.is_recurring).then_some((grant, valid, grant.cents)));
        }

        let mut costs = Vec::new();
        for (index, period) in periods.iter().enumerate() {
            let mut before = [0; 3];
            for (from, until) in cuts
                .range(period.start..)
                .zip(cuts.range(period.start + 1..=period.end))
            {
                let through = self.cost(period, *until);
                costs.extend((0..3).map(|part| (*from, part, index, through[part] - before[part])));
                before = through;
            }
        }
        costs.sort_unstable();
        // For each period: its total, and what each balance or else the customer has paid.
        let mut paid = vec![(0, Vec::<(Option<usize>, i128)>::new()); periods.len()];
        for (time, part, index, cents) in costs {
            let (total, payments) = &mut paid[index];
            let mut change = (*total + cents).max(0) - (*total).max(0);
            *total += cents;
            for (payer, amount) in payments.iter_mut().rev() {
                let refund = (-change).clamp(0, *amount);
                (*amount, change) = (*amount - refund, change + refund);
                payer.iter().for_each(|payer| balances[*payer].2 += refund);
            }
            for (payer, (grant, valid, left)) in balances.iter_mut().enumerate() {
                if valid.contains(&time) && !grant.is_foreign && (part == 1 || !grant.is_for_usage) {
                    let amount = change.min(*left);
                    (*left, change) = (*left - amount, change - amount);
                    payments.push((Some(payer), amount));
                }
            }
            payments.push((None, change));
        }
        let bill = |(period, (total, payments)): (&Period<'_>, (i128, Vec<(Option<usize>, i128)>))| {
            let credits = payments
                .iter()
                .filter(|(payer, _)| payer.is_some())
                .map(|(_, amount)| amount)
                .sum();
            ((period.start, period.subscription), [total, credits])
        };
        periods.iter().zip(paid).map(bill).collect()
    }
}
