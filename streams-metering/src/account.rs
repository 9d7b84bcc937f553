//! What queries return about a customer.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::level::Level;
use crate::{Credits, Decimal, Drawn, Group, Line, LineKind, OffsetRange, Plan, Quantity, Time};

/// A customer's current state, as a query of [`ACCOUNTS_STORE`](crate::pipeline::ACCOUNTS_STORE) returns it.
///
#[doc = include_str!("../docs/queries.md")]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Account {
    /// The time of the last change.
    pub as_of: Time,
    /// The periods that are not final, oldest first.
    pub periods: Vec<Period>,
    /// What is left of the grants that are valid now, in the currency of the plan.
    pub balance: Decimal,
    /// The grants.
    pub credits: Credits,
    /// The currencies of the grants that the balance leaves out for that reason, by their ids.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub other_currencies: BTreeMap<String, String>,
    /// The events whose time is in no period.
    pub outside_periods: Counts,
}

/// Event counts by outcome.
///
#[doc = include_str!("../docs/counts.md")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Counts {
    /// Events, with retries and the replacements of amendments.
    pub received: u64,
    /// Events that count in the meters.
    pub billed: u64,
    /// Events that were voided or replaced.
    pub voided: u64,
    /// Retries.
    pub duplicate: u64,
    /// Rejects and conflicts.
    pub rejected: u64,
    /// Events that wait for a subscription.
    pub pending: u64,
}

/// A period of the schedule, or the part of it that one subscription covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    /// `CUSTOMER/START`, followed by `@NAME` for a named subscription.
    pub id: String,
    /// The subscription, or `None` for the unnamed one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscription: Option<String>,
    /// The start.
    pub start: Time,
    /// The end, exclusive.
    pub end: Time,
    /// The last statement that was emitted.
    pub state: PeriodState,
    /// The sum of the [`lines`](Self::lines).
    pub total: Decimal,
    /// How the amount that has accrued so far is paid. After the period's end, that is the total.
    pub drawn: Drawn,
    /// The counts of the customer's events in the period.
    pub counts: Counts,
    /// The plan that is in force, or the last one.
    pub plan: Plan,
    /// The period of the schedule, over which the fee and the minimums are prorated.
    pub(crate) whole: Range<Time>,
    /// Sorted by meter and group.
    pub(crate) usage: Vec<LineTotal>,
    pub(crate) corrections: u32,
    #[serde(flatten)]
    pub(crate) detail: Detail,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum Detail {
    Lines {
        lines: Vec<Line>,
    },
    /// Format 1, whose lines follow from the usage.
    Totals {
        /// What charges cost without usage, by their index.
        idle_amounts: BTreeMap<String, Decimal>,
        /// The highest value that each threshold has seen.
        peaks: BTreeMap<String, Decimal>,
        /// The lines and credits of the final statement with all corrections.
        billed: (Vec<Line>, Decimal),
    },
}

/// The usage of one meter and group in a period.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LineTotal {
    pub(crate) meter: String,
    pub(crate) group: Group,
    pub(crate) quantity: Quantity,
    /// The index of the matching charge, and the rounded amount.
    pub(crate) priced: Option<(usize, Decimal)>,
    pub(crate) offsets: Vec<OffsetRange>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) state: Option<RunningState>,
}

/// What format 1 has stored besides a quantity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RunningState {
    /// The sum behind a mean.
    Sum(Decimal),
    /// The key of the member that is the minimum, the maximum or the latest.
    Extreme(String),
    Level(Level),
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

impl Counts {
    pub(crate) fn add(&mut self, other: &Counts) {
        self.combine(other, u64::saturating_add);
    }

    pub(crate) fn combine(&mut self, other: &Counts, by: fn(u64, u64) -> u64) {
        self.received = by(self.received, other.received);
        self.billed = by(self.billed, other.billed);
        self.voided = by(self.voided, other.voided);
        self.duplicate = by(self.duplicate, other.duplicate);
        self.rejected = by(self.rejected, other.rejected);
        self.pending = by(self.pending, other.pending);
    }
}

/// Returns whether every received event has exactly one outcome.
#[must_use]
pub fn is_conserved(counts: &Counts) -> bool {
    counts.received == counts.billed + counts.voided + counts.duplicate + counts.rejected + counts.pending
}

impl Period {
    /// Returns the lines that the period's statement has if nothing more happens. Like those of a large statement, they can be
    /// summarized by charge.
    #[must_use]
    pub fn lines(&self) -> Vec<Line> {
        let idle_amounts = match &self.detail {
            Detail::Lines { lines } => return lines.clone(),
            Detail::Totals { idle_amounts, .. } => idle_amounts,
        };
        let (plan, length) = (&self.plan, |range: &Range<Time>| {
            Decimal::from(range.end.0 - range.start.0)
        });
        let fee = (&plan.fee * &length(&(self.start..self.end))).divide(&length(&self.whole), plan.rounding);
        let fee = fee.ok().filter(|_| !plan.fee.is_zero());
        let mut lines = Vec::from_iter(fee.map(|fee| Line::fixed(LineKind::Fee, fee, plan)));
        for total in &self.usage {
            let (charge, amount) = total.priced.clone().unzip();
            let mut line = Line::of_meter(&total.meter, &total.group, charge, amount.unwrap_or_default(), plan);
            (line.quantity, line.offsets) = (total.quantity.units.normalized(), total.offsets.clone());
            lines.push(line);
        }
        for (index, charge) in plan.charges.iter().enumerate() {
            let is_idle = lines.iter().all(|line| line.charge != Some(index));
            if let Some(amount) = idle_amounts.get(&index.to_string()).filter(|_| is_idle) {
                lines.push(Line::of_meter(
                    &charge.meter,
                    &charge.when,
                    Some(index),
                    amount.clone(),
                    plan,
                ));
            }
        }
        let shortfall = Some(&self.total - &lines.iter().map(|line| &line.amount).sum()).filter(Decimal::is_positive);
        lines.extend(shortfall.map(|amount| Line::fixed(LineKind::Minimum, amount, plan)));
        lines
    }

    /// Returns a meter's quantity, summed over its groups.
    #[must_use]
    pub fn quantity(&self, meter: &str) -> Decimal {
        let totals = self.usage.iter().filter(|total| total.meter == meter);
        totals.map(|total| &total.quantity.units).sum()
    }
}
