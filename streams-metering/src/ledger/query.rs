//! Answers a query for an account by rating its facts.

use streams_dsl::Serde;
use streams_dsl::queries::TaskRows;

use super::Fallible;
use super::rows::{AccountRow, AccountRowSerde, Book};
use super::window::{PeriodRow, period_key};
use crate::pipeline::{ACCOUNTS_STORE, Metering};
use crate::rating::Balance;
use crate::{Account, Credits, PeriodState, Time};

/// Returns the JSON of the [`Account`] with this row.
pub(super) fn account(settings: &Metering, key: &[u8], row: &[u8], rows: &mut TaskRows<'_>) -> Fallible<Vec<u8>> {
    let mut head = match AccountRowSerde.deserialize(ACCOUNTS_STORE, Some(row))? {
        AccountRow::Head(head) => head,
        AccountRow::Json(json) => return Ok(json),
    };
    let mut book = Book {
        rows,
        settings,
        customer: str::from_utf8(key)?,
        head: &mut head,
        output: &mut Vec::new(),
        can_wait: false,
    };
    Ok(serde_json::to_vec(&book.account()?)?)
}

impl Book<'_> {
    fn account(&mut self) -> Fallible<Account> {
        let (contract, progress, now) = (self.contract()?, self.progress()?, self.now());
        let window = self.window(&contract, progress.open_from.min(self.head.changed_from.unwrap_or(now)))?;
        let (rated, balances) = self.rate(&contract, &window, true)?;
        let periods = rated.iter().filter_map(|period| {
            let row = window.rows.get(&period_key(period.range.start, &period.subscription));
            let row = row.cloned().unwrap_or_else(|| PeriodRow::new(period));
            (row.state != PeriodState::Final || now < period.range.end).then(|| self.period(&row, period, &window))
        });
        let periods = periods.collect();
        let mut outside_periods = progress.outside;
        for slice in self.slices_from(Time(0))?.iter().filter(|slice| !slice.is_covered) {
            outside_periods.add(&slice.outcomes());
        }
        Ok(Account {
            as_of: now,
            periods,
            balance: Balance::total(&balances, now, contract.currency_from(now, "")),
            credits: Credits::of(balances.into_iter().map(|balance| (balance.grant, balance.left))),
            outside_periods,
        })
    }
}
