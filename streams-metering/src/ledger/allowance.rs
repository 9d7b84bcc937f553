//! Answers whether a customer may continue: the limits of the current periods, and the balance.

use serde::Serialize;

use super::Fallible;
use super::book::Book;
use super::window::period_id;
use crate::rating::Balance;
use crate::{Account, Decimal, Plan, Time};

/// What a customer has used and has left.
#[derive(Clone, Debug, Serialize)]
pub struct Allowance {
    /// The time of the last event or command that it includes.
    pub as_of: Time,
    /// The time for which periods and grants were evaluated.
    pub at: Time,
    /// Whether a subscription covers that time.
    pub subscribed: bool,
    /// One for each threshold with a fixed level.
    pub limits: Vec<Limit>,
    /// What is left of the valid grants.
    pub balance: Decimal,
    /// The currency of the balance.
    pub currency: Option<String>,
}

/// The highest fixed level of a threshold in a current period.
#[derive(Clone, Debug, Serialize)]
pub struct Limit {
    /// The threshold's name.
    pub name: String,
    /// Its meter; `None` limits the amount.
    pub meter: Option<String>,
    /// The period's id.
    pub period: String,
    /// The end of the period.
    pub resets_at: Time,
    /// The quantity or amount so far.
    pub used: Decimal,
    /// The level.
    pub limit: Decimal,
    /// The level minus what is used, and at least 0.
    pub remaining: Decimal,
}

fn limits(plan: &Plan, (period, end): (&str, Time), used: impl Fn(Option<&String>) -> Decimal) -> Vec<Limit> {
    let limits = plan.thresholds.iter().filter_map(|threshold| {
        let (limit, used) = (threshold.at.levels.iter().max()?, used(threshold.meter.as_ref()));
        Some(Limit {
            name: threshold.name.clone(),
            meter: threshold.meter.clone(),
            period: period.to_owned(),
            resets_at: end,
            remaining: (limit - &used).max(Decimal::default()).normalized(),
            used: used.normalized(),
            limit: limit.normalized(),
        })
    });
    limits.collect()
}

impl Allowance {
    /// Reads an account in format 1, which is only known as of its last change.
    pub(super) fn of_account(account: &Account) -> Self {
        let running = Vec::from_iter(account.periods.iter().filter(|period| period.end > account.as_of));
        let limits = running.iter().flat_map(|period| {
            let used = |meter: Option<&String>| meter.map_or_else(|| period.total.clone(), |it| period.quantity(it));
            limits(&period.plan, (&period.id, period.end), used)
        });
        Allowance {
            as_of: account.as_of,
            at: account.as_of,
            subscribed: !running.is_empty(),
            limits: limits.collect(),
            balance: account.balance.clone(),
            currency: running.first().map(|period| period.plan.currency.clone()),
        }
    }
}

impl Book<'_> {
    /// Rates the account as of `now`, so that a grant or a period counts from its start, even if time has not reached the task.
    pub(super) fn allowance(&mut self, now: Time) -> Fallible<Allowance> {
        let (as_of, at) = (self.now(), self.now().max(now));
        self.head.as_of = at;
        let contract = self.contract()?;
        let window = self.open_window(&contract)?;
        let (mut periods, balances) = self.rate(&contract, &window, false)?;
        periods.retain(|period| period.range.contains(&at));
        let limits = periods.iter().flat_map(|period| {
            let used = |meter: Option<&String>| meter.map_or(Some(&period.spend), |meter| period.quantities.get(meter));
            let id = period_id(self.customer, period.range.start, &period.subscription);
            limits(&period.plan, (&id, period.range.end), |meter| {
                used(meter).cloned().unwrap_or_default()
            })
        });
        let currency = contract.currency_from(at, "");
        Ok(Allowance {
            as_of,
            at,
            subscribed: !periods.is_empty(),
            limits: limits.collect(),
            balance: Balance::total(&balances, at, currency),
            currency: currency.map(str::to_owned),
        })
    }
}
