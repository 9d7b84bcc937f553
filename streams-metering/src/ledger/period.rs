//! One billing period of one customer: its tallies and their prices.

mod statements;

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::books::{Books, Output};
use super::tally::{Span, Tally};
use super::{Counts, Stored};
use crate::error::ensure;
use crate::meter::Aggregation;
use crate::pipeline::wire::Usage;
use crate::price::clamp;
use crate::{Alert, Charge, Decimal, Drawn, Error, Group, Line, LineKind, Plan, Quantity, Subscription, Time};

/// A period of the schedule, or the part of it that one subscription covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    /// `CUSTOMER/START`.
    pub id: String,
    /// The start.
    pub start: Time,
    /// The end, exclusive.
    pub end: Time,
    /// The last statement that was emitted.
    pub state: PeriodState,
    /// The sum of the [`lines`](Self::lines).
    pub total: Decimal,
    /// How the total is paid.
    pub drawn: Drawn,
    /// The period's event counts.
    pub counts: Counts,
    /// The plan.
    pub plan: Plan,
    /// The period of the schedule, over which the fee and the minimums are prorated.
    pub(super) whole: Range<Time>,
    /// Sorted by meter and group.
    usage: Vec<Tally>,
    /// What charges cost without usage, by their index: a minimum or the first tier's fee.
    idle_amounts: BTreeMap<usize, Decimal>,
    /// The highest value that each threshold has seen.
    peaks: BTreeMap<String, Decimal>,
    /// The lines and credits of the final statement with all corrections.
    billed: (Vec<Line>, Decimal),
    corrections: u32,
}

/// How far a [`Period`] has progressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PeriodState {
    /// It has not ended.
    Open,
    /// It has ended, and the grace period is running.
    Draft,
    /// Changes produce corrections.
    Final,
}

impl Period {
    /// Returns the lines that a statement would have now.
    #[must_use]
    pub fn lines(&self) -> Vec<Line> {
        let mut lines = Vec::new();
        self.each_line(|kind, tally, amount| {
            lines.push(Line {
                kind,
                meter: tally.map(|tally| tally.meter.clone()).unwrap_or_default(),
                group: tally.map(|tally| tally.group.clone()).unwrap_or_default(),
                quantity: tally.map_or(1.into(), |tally| tally.quantity.units.normalized()),
                amount: amount.clone(),
                plan: self.plan.name.clone(),
                plan_version: self.plan.version,
                offsets: tally.map(|tally| tally.offsets.clone()).unwrap_or_default(),
            });
        });
        lines
    }

    /// Returns a meter's quantity, summed over its groups.
    #[must_use]
    pub fn quantity(&self, meter: &str) -> Decimal {
        let tallies = self.usage.iter().filter(|tally| tally.meter == meter);
        tallies.map(|tally| &tally.quantity.units).sum()
    }

    /// Opens the period that starts at the start of `term`, with the levels that carry over.
    pub(super) fn open(
        books: &Books<'_>,
        term: Range<Time>,
        subscription: &Subscription,
        levels: &[(String, Group, Decimal)],
    ) -> Period {
        let whole = subscription.schedule.period_of(term.start);
        let mut period = Period {
            id: books.period_id(term.start),
            start: term.start,
            end: term.end.min(whole.end),
            state: PeriodState::Open,
            total: Decimal::default(),
            drawn: Drawn::default(),
            counts: Counts::default(),
            plan: subscription.plan.clone(),
            whole,
            usage: Vec::new(),
            idle_amounts: BTreeMap::new(),
            peaks: BTreeMap::new(),
            billed: Default::default(),
            corrections: 0,
        };
        for (meter, group, level) in levels {
            let mut tally = Tally::new(meter, group);
            tally.change_level(&period.span(), term.start, level);
            period.put(tally);
        }
        period.reprice();
        period
    }

    pub(super) fn contains(&self, time: Time) -> bool {
        (self.start..self.end).contains(&time)
    }

    /// Returns an estimate of the size of its lines as JSON.
    pub(super) fn bytes(&self) -> usize {
        let plan = 2 * self.plan.name.len();
        self.usage.iter().map(|tally| tally.bytes() + plan).sum()
    }

    /// Returns by how many bytes its lines grow with `usage`.
    pub(super) fn growth(&self, usage: &Usage) -> usize {
        let growth = usage.readings.iter().map(|reading| {
            let tally = self.position(&reading.meter, &reading.group).ok();
            let new = || Tally::new(&reading.meter, &reading.group).bytes();
            let tally = tally.and_then(|at| self.usage.get(at));
            tally.map_or_else(new, |tally| tally.growth(&usage.origin))
        });
        growth.sum()
    }

    /// Adds (`sign` 1) or removes (-1) usage. Of usage before the period, only changes of levels count.
    pub(super) fn book(&mut self, books: &mut Books<'_>, usage: &Usage, sign: i64) -> Stored {
        let is_inside = self.contains(usage.time);
        for reading in &usage.readings {
            if !is_inside && reading.aggregation != Aggregation::Level {
                continue;
            }
            let mut tally = match self.position(&reading.meter, &reading.group) {
                Ok(at) => self.usage.remove(at),
                Err(_) => Tally::new(&reading.meter, &reading.group),
            };
            match is_inside {
                true => tally.book(books, &self.span(), (reading, usage.time, &usage.origin), sign)?,
                false => tally.change_level(&self.span(), usage.time, &(&reading.value * &sign.into())),
            }
            let charge = self.plan.charge(&tally.meter, &tally.group);
            if let Some(percentage) = charge.and_then(|(_, charge)| charge.price.per_event()) {
                tally.quantity.event_fees += &(&percentage.fee(&reading.value) * &sign.into());
            }
            self.put(tally);
        }
        self.update_total();
        Ok(())
    }

    /// Ends the period at `end`, or on schedule if that is earlier.
    pub(super) fn end_by(&mut self, end: Time) {
        self.end = end.min(self.whole.end);
        self.reprice();
    }

    /// Returns the period under another plan.
    pub(super) fn with_plan(&self, plan: Plan) -> Result<Period, Error> {
        let currency = &self.plan.currency;
        ensure!(
            plan.currency == *currency,
            "the period is billed in {currency:?}; re-rate it in the same currency"
        );
        let mut period = Period { plan, ..self.clone() };
        for Tally {
            meter, group, quantity, ..
        } in &mut period.usage
        {
            let [old, new] = [&self.plan, &period.plan].map(|plan| plan.charge(meter, group)?.1.price.per_event());
            ensure!(
                new.is_none() || new == old,
                "the price of {meter:?} has new bounds per event, and single events are not kept; reprocess the input"
            );
            if new.is_none() {
                quantity.event_fees = Decimal::default();
            }
        }
        period.reprice();
        Ok(period)
    }

    /// Emits an alert for each level that is reached for the first time.
    pub(super) fn raise_alerts(&mut self, books: &mut Books<'_>) {
        for threshold in &self.plan.thresholds {
            let meter = threshold.meter.as_ref();
            let value = meter.map_or_else(|| self.total.clone(), |meter| self.quantity(meter));
            if self.peaks.get(&threshold.name).is_some_and(|peak| *peak >= value) {
                continue;
            }
            let peak = self.peaks.entry(threshold.name.clone()).or_default();
            for level in threshold.at.crossed(peak, &value) {
                books.output.push(Output::Alert(Alert {
                    id: format!("{}/{}/{}", self.id, threshold.name, level.normalized()),
                    customer: books.customer.to_owned(),
                    start: self.start,
                    threshold: threshold.name.clone(),
                    level,
                    value: value.clone(),
                }));
            }
            *peak = value.max(std::mem::take(peak));
        }
    }

    fn span(&self) -> Span<'_> {
        Span {
            id: &self.id,
            period: self.start..self.end,
            whole: &self.whole,
        }
    }

    fn position(&self, meter: &str, group: &Group) -> Result<usize, usize> {
        let usage = &self.usage;
        usage.binary_search_by(|tally| (tally.meter.as_str(), &tally.group).cmp(&(meter, group)))
    }

    /// Prices a tally and inserts it, unless it is empty.
    fn put(&mut self, mut tally: Tally) {
        if !tally.is_empty() {
            let charge = self.plan.charge(&tally.meter, &tally.group);
            tally.priced = charge.map(|(index, charge)| (index, self.price(charge, &tally.quantity)));
            let (Ok(at) | Err(at)) = self.position(&tally.meter, &tally.group);
            self.usage.insert(at, tally);
        }
    }

    fn reprice(&mut self) {
        let charges = self
            .plan
            .charges
            .iter()
            .filter_map(|charge| self.plan.charge(&charge.meter, &charge.when));
        let amounts = charges.map(|(index, charge)| (index, self.price(charge, &Quantity::default())));
        self.idle_amounts = amounts.filter(|(_, amount)| !amount.is_zero()).collect();
        for mut tally in std::mem::take(&mut self.usage) {
            tally.measure_level(&self.span());
            self.put(tally);
        }
        self.update_total();
    }

    fn update_total(&mut self) {
        let mut total = Decimal::default();
        self.each_line(|_, _, amount| total += amount);
        self.total = total;
    }

    /// Returns a line's amount. Rounding is monotonic, so bounding by rounded values still rounds the result once.
    fn price(&self, charge: &Charge, quantity: &Quantity) -> Decimal {
        let (adjust, rounding) = (&charge.adjust, self.plan.rounding);
        let amount = adjust.discounted(&charge.price.checked_amount(quantity));
        let minimum = adjust.minimum.as_ref().map(|minimum| self.prorate(minimum));
        let cap = adjust.cap.as_ref().map(|cap| cap.round(rounding));
        clamp(amount.round(rounding), &minimum, &cap)
    }

    fn prorate(&self, amount: &Decimal) -> Decimal {
        let (part, whole) = (self.end.0 - self.start.0, self.whole.end.0 - self.whole.start.0);
        let share = (amount * &part.into()).divide(&whole.into(), self.plan.rounding);
        share.unwrap_or_default()
    }

    /// Passes the kind, the tally and the amount of each line.
    fn each_line(&self, mut line: impl FnMut(LineKind, Option<&Tally>, &Decimal)) {
        let mut total = Decimal::default();
        let mut add = |kind, tally: Option<&Tally>, amount: &Decimal| {
            total += amount;
            line(kind, tally, amount);
        };
        if !self.plan.fee.is_zero() {
            add(LineKind::Fee, None, &self.prorate(&self.plan.fee));
        }
        for tally in &self.usage {
            match &tally.priced {
                Some((_, amount)) => add(LineKind::Usage, Some(tally), amount),
                None => add(LineKind::Unpriced, Some(tally), &Decimal::default()),
            }
        }
        for (index, amount) in &self.idle_amounts {
            let is_idle = !self
                .usage
                .iter()
                .any(|tally| tally.priced.as_ref().is_some_and(|(by, _)| by == index));
            if let Some(charge) = self.plan.charges.get(*index).filter(|_| is_idle) {
                add(LineKind::Usage, Some(&Tally::new(&charge.meter, &charge.when)), amount);
            }
        }
        let shortfall = self
            .plan
            .minimum
            .as_ref()
            .map(|minimum| &self.prorate(minimum) - &total);
        if let Some(shortfall) = shortfall.filter(Decimal::is_positive) {
            line(LineKind::Minimum, None, &shortfall);
        }
    }
}
