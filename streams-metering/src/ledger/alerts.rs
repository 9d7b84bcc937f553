//! Raises alerts for thresholds and low balances, and notes how far the next ones are.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::Output;
use super::book::Book;
use super::window::PeriodRow;
use crate::Alert;
use crate::rating::{Balance, Contract, Rated};
use crate::thresholds::crossed_levels;

/// The `threshold` of a grant's alert.
const LOW_BALANCE: &str = "low_balance";

impl Book<'_> {
    /// Emits an alert for each level that a period reaches for the first time.
    pub(super) fn watch_thresholds(&mut self, row: &mut PeriodRow, period: &Rated) {
        for threshold in &period.plan.thresholds {
            let meter = threshold.meter.as_ref();
            let value = meter.map_or(Some(&period.spend), |meter| period.quantities.get(meter));
            let value = value.cloned().unwrap_or_default();
            let mut peak = row.peaks.get(&threshold.name).cloned().unwrap_or_default();
            for level in crossed_levels(&threshold.at, &peak, &value) {
                peak = level.clone();
                row.peaks.insert(threshold.name.clone(), level.clone());
                self.output.push(Output::Alert(Alert {
                    id: format!("{}/{}/{}", row.id(self.customer), threshold.name, level.normalized()),
                    customer: self.customer.to_owned(),
                    start: row.start,
                    threshold: threshold.name.clone(),
                    level,
                    value: value.clone(),
                }));
            }
            let is_open = self.now() < self.final_at(period.range.end);
            if let Some(next) = threshold.at.next_above(&peak).filter(|_| is_open) {
                self.head.headroom.limit(meter, &next - &value);
            }
        }
    }

    /// Emits the alert of each valid grant whose level the balance has fallen to.
    pub(super) fn watch_balances(&mut self, contract: &mut Cow<'_, Contract>, balances: &[Balance]) {
        let (now, mut totals) = (self.now(), BTreeMap::new());
        for Balance {
            grant,
            credit,
            currency,
            ..
        } in balances.iter().filter(|balance| balance.grant.is_valid(now))
        {
            let Some(watcher) = contract.grants.get(credit) else {
                continue;
            };
            let Some(level) = watcher
                .terms
                .low_balance
                .clone()
                .filter(|_| watcher.alerted < Some(grant.starts))
            else {
                continue;
            };
            let total = || Balance::total(balances, now, currency.as_deref());
            let value = totals.entry(currency).or_insert_with(total).clone();
            if value > level {
                self.head.headroom.limit(None, &value - &level);
                continue;
            }
            if let Some(watcher) = contract.to_mut().grants.get_mut(credit) {
                watcher.alerted = Some(grant.starts);
            }
            self.output.push(Output::Alert(Alert {
                id: format!("{}/{}/{LOW_BALANCE}/{credit}", self.customer, grant.starts),
                customer: self.customer.to_owned(),
                start: grant.starts,
                threshold: LOW_BALANCE.to_owned(),
                level,
                value,
            }));
        }
    }
}
