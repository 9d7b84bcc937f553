//! What an account remembers of its statements, and their replacement by those that an operator has approved.

use std::collections::BTreeMap;
use std::ops::Range;

use super::book::Book;
use super::past_statements::statement_expiry;
use super::rows::Table;
use super::window::{PeriodRow, period_key};
use super::{Fallible, Output};
use crate::binary;
use crate::credits::drawn_credits;
use crate::issued::{Approval, Approved, number_of};
use crate::output::split_id;
use crate::rating::{Extents, Legacy};
use crate::{Decimal, Drawn, Line, PeriodState, Rounding, Statement, Time};

/// The [rank](Approval::rank) of the approval that a period has adopted.
type Adopted = (u32, Time);

/// What an account knows about its final statements and corrections. The default is that of a customer without an account.
#[derive(Default)]
pub struct Remembered {
    /// Those that it keeps, by id.
    pub statements: BTreeMap<String, Statement>,
    /// Their number in each period that has not expired, by its id.
    counts: BTreeMap<String, u32>,
    adopted: BTreeMap<Vec<u8>, Adopted>,
    kept_from: Time,
    as_of: Time,
    horizon_ms: i64,
    legacy: Legacy,
    is_in_format_1: bool,
}

impl Remembered {
    pub(super) fn in_format_1() -> Self {
        Remembered {
            is_in_format_1: true,
            ..Remembered::default()
        }
    }

    /// Returns whether this key of the ledger's store is needed to create it.
    #[must_use]
    pub fn needs(key: &[u8]) -> bool {
        use Table::{Adopted, Contract, Overridden, Periods, Progress, Statements};
        let table = key.iter().skip_while(|byte| **byte != 0).nth(1);
        let needed = [Progress, Overridden, Contract, Statements, Adopted, Periods].map(|table| table as u8);
        table.is_some_and(|table| needed.contains(table))
    }

    /// Returns whether the account is past a statement that it does not keep, so that the topic must be trusted.
    #[must_use]
    pub fn has_forgotten(&self, id: &str, period: Range<Time>) -> bool {
        if self.statements.contains_key(id) {
            return false;
        }
        if let Some(count) = self.counts.get(split_id(id).0) {
            return number_of(id) < Some(*count);
        }
        let has_expired = statement_expiry(period.end, self.horizon_ms) <= self.as_of;
        let is_gone = period.start < self.kept_from && (has_expired || self.legacy.has_only_totals(period.start));
        is_gone || self.is_in_format_1
    }

    pub(crate) fn has_adopted(&self, approval: &Approval) -> bool {
        self.adopted.get(&period_key(approval.start, &approval.subscription)) >= Some(&approval.rank())
    }
}

impl Book<'_> {
    pub(super) fn remembered(&mut self) -> Fallible<Remembered> {
        let mut found = Remembered {
            kept_from: self.progress()?.kept_from,
            as_of: self.now(),
            horizon_ms: self.settings.horizon_ms,
            legacy: self.contract()?.legacy,
            ..Remembered::default()
        };
        for (_, json) in self.tables.all(Table::Statements, &[])? {
            let statement: Statement = serde_json::from_slice(&json)?;
            found.statements.insert(statement.id.clone(), statement);
        }
        for row in self.period_rows(Time(0))? {
            let count = row.corrections + u32::from(row.state == PeriodState::Final);
            found.counts.insert(row.id(self.customer), count);
        }
        for (period, row) in self.tables.all(Table::Adopted, &[])? {
            found.adopted.insert(period, binary::decode(&row)?);
        }
        Ok(found)
    }

    /// Returns whether a statement was adopted, and so may not follow from this ledger's facts.
    pub(super) fn is_adopted(&mut self, statement: &Statement) -> Fallible<bool> {
        let period = period_key(statement.start, statement.subscription.as_deref().unwrap_or_default());
        let adopted: Option<Adopted> = self.tables.get(&self.tables.key(Table::Adopted, &[&period]))?;
        Ok((number_of(&statement.id).zip(adopted)).is_some_and(|(number, (count, _))| number < count))
    }

    /// Replaces a period's statements by the approved ones, and emits those. Both have the same sum, so the issued lines and the
    /// draws stay as they are.
    pub(super) fn adopt(&mut self, approved: &Approved) -> Fallible {
        let Approved { approval, statements } = approved;
        let key = period_key(approval.start, &approval.subscription);
        let stored = self
            .period_rows(approval.start)?
            .into_iter()
            .find(|row| row.key() == key);
        let has_expired = stored.is_none() && approval.start < self.progress()?.kept_from;
        let mut row = stored.unwrap_or_else(|| empty_row(approval));
        if !has_expired {
            self.check_sums(&row, approval)?;
            self.replace_extents(&row, approved)?;
            if row.state != PeriodState::Final {
                // Like a period that a command has extended, it is corrected when it closes.
                (row.state, row.end) = (PeriodState::Final, row.start);
            }
            row.corrections = approval.statements.saturating_sub(1);
            self.put_period_row(&row)?;
        }
        self.forget_statements(&key)?;
        for (number, statement) in statements {
            (row.end, row.corrections) = (statement.end, *number);
            self.keep_statement(&row, statement)?;
            self.output.push(Output::Statement(statement.clone()));
        }
        self.tables
            .put(&self.tables.key(Table::Adopted, &[&key]), &approval.rank())
    }

    fn check_sums(&mut self, row: &PeriodRow, approval: &Approval) -> Fallible {
        let (mut total, credits) = (Decimal::default(), drawn_credits(&row.drawn));
        for (_, json) in self.tables.all(Table::Issued, &row.key())? {
            for line in serde_json::from_slice::<Vec<Line>>(&json)? {
                total += &line.amount;
            }
        }
        if total == approval.total && credits == approval.credits {
            return Ok(());
        }
        Err(super::guard::stop(&format!(
            "the period {:?} was reconciled at {} with credits of {}, but this replay gives {total} with credits of {credits}",
            approval.period, approval.total, approval.credits
        )))
    }

    /// Makes each approved statement measure all facts so far, which is what later corrections are explained against.
    fn replace_extents(&mut self, row: &PeriodRow, approved: &Approved) -> Fallible {
        let mut extents = Extents::new();
        if row.state == PeriodState::Final {
            let contract = self.contract()?;
            let window = self.window(&contract, row.start)?;
            for period in self.rate(&contract, &window, true)?.0 {
                if period_key(period.range.start, &period.subscription) == row.key() {
                    extents = period.extents;
                }
            }
        }
        for name in ["final", "correction-"] {
            self.tables
                .delete_all(Table::Extents, &[&row.key(), name.as_bytes()].concat())?;
        }
        let mut row = row.clone();
        for statement in approved.statements.values() {
            row.end = statement.end;
            self.keep_extents(&row, split_id(&statement.id).1, &statement.lines, &extents)?;
        }
        Ok(())
    }
}

/// Returns the row of a period for which the replay has emitted nothing.
fn empty_row(approval: &Approval) -> PeriodRow {
    PeriodRow {
        start: approval.start,
        subscription: approval.subscription.clone(),
        end: approval.start,
        currency: String::new(),
        rounding: Rounding::default(),
        state: PeriodState::Open,
        corrections: 0,
        peaks: BTreeMap::new(),
        drawn: Drawn::default(),
        opening: None,
        published: None,
    }
}
