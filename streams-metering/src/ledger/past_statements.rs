//! A customer's past statements.

use std::collections::BTreeSet;

use streams_dsl::Direction;

use super::Fallible;
use super::book::Book;
use super::rows::{Table, time_key};
use super::window::PeriodRow;
use crate::schedule::DAY_MS;
use crate::{Statement, Time};

/// Statements are kept this long after the end of their period, and at least as long as the period.
const STATEMENTS_MS: i64 = 400 * DAY_MS;
/// A page of statements ends after this many bytes.
const MAX_PAGE_BYTES: usize = 1 << 20;

/// The parts of a statement's key.
pub(super) struct KeyParts<'k> {
    end: Time,
    pub(super) period: &'k [u8],
    pub(super) number: u32,
}

/// Returns the key of a period's last statement, without its table.
pub(super) fn statement_key(row: &PeriodRow) -> Vec<u8> {
    [&time_key(row.end), &*row.key(), &row.corrections.to_be_bytes()].concat()
}

pub(super) fn split_key(key: &[u8]) -> Fallible<KeyParts<'_>> {
    let (end, rest) = key.split_first_chunk().ok_or("a key is too short")?;
    let (period, number) = rest.split_last_chunk().ok_or("a key is too short")?;
    Ok(KeyParts {
        end: Time(i64::from_be_bytes(*end)),
        period,
        number: u32::from_be_bytes(*number),
    })
}

/// Returns until when the statements of a period that ends at `end` are kept.
pub(super) fn statement_expiry(end: Time, horizon_ms: i64) -> Time {
    end.plus(STATEMENTS_MS.max(2 * horizon_ms))
}

impl Book<'_> {
    /// Keeps a final statement or a correction, by the end and key of its period and its number.
    pub(super) fn keep_statement(&mut self, row: &PeriodRow, statement: &Statement) -> Fallible {
        let key = self.tables.key(Table::Statements, &[&statement_key(row)]);
        self.tables.put_uncached(&key, serde_json::to_vec(statement)?)
    }

    /// Removes the statements of the period with this key.
    pub(super) fn forget_statements(&mut self, period: &[u8]) -> Fallible {
        for (key, _) in self.tables.all(Table::Statements, &[])? {
            if split_key(&key)?.period == period {
                self.delete_statement(&key)?;
            }
        }
        self.tables.delete_all(Table::Calculations, period).map(drop)
    }

    fn delete_statement(&mut self, key: &[u8]) -> Fallible {
        self.tables.delete_all(Table::Remarks, key)?;
        self.tables.put_bytes(&self.tables.key(Table::Statements, &[key]), None)
    }

    /// Returns the statements before the position `before`, newest first, and the position of the next page.
    pub(super) fn statements(&mut self, before: &[u8], limit: usize) -> Fallible<(Vec<Statement>, Option<Vec<u8>>)> {
        let (mut statements, mut bytes, mut last, mut next) = (Vec::new(), 0, Vec::new(), None);
        self.tables
            .scan(Table::Statements, (&[], before), Direction::Reverse, |key, json| {
                if statements.len() >= limit || bytes >= MAX_PAGE_BYTES {
                    next = Some(std::mem::take(&mut last));
                } else if before.is_empty() || key < before {
                    statements.push(serde_json::from_slice(json)?);
                    (bytes, last) = (bytes + json.len(), key.to_vec());
                }
                Ok(next.is_none())
            })?;
        Ok((statements, next))
    }

    /// Returns the final statement or correction with this id.
    pub(super) fn statement(&mut self, id: &str) -> Fallible<Option<Statement>> {
        let (start, mut found) = (format!("{{\"id\":{},", serde_json::to_string(id)?), None);
        self.tables
            .scan(Table::Statements, (&[], &[]), Direction::Reverse, |_, json| {
                found = json
                    .starts_with(start.as_bytes())
                    .then(|| serde_json::from_slice(json))
                    .transpose()?;
                Ok(found.is_none())
            })?;
        Ok(found)
    }

    /// Removes old statements and rejects, and notes when the next of them expires.
    pub(super) fn expire_history(&mut self) -> Fallible {
        let (now, settings, customer) = (self.now(), self.settings, self.customer);
        let (mut expired, mut next) = (Vec::new(), None);
        // A correction that has shortened its period stays as long as the longer statements, so that they give the total.
        let (mut has_corrections, mut kept) = (false, BTreeSet::new());
        self.tables
            .scan(Table::Statements, (&[], &[]), Direction::Forward, |key, _| {
                let KeyParts { end, period, number } = split_key(key)?;
                let expiry = statement_expiry(end, settings.horizon_ms);
                if expiry <= now {
                    has_corrections |= number > 0;
                    expired.push(key.to_vec());
                    return Ok(true);
                }
                next.get_or_insert_with(|| expiry.plus(settings.closing_delay_ms(customer, end)));
                kept.insert(period.to_vec());
                Ok(has_corrections)
            })?;
        for key in expired {
            if !kept.contains(split_key(&key)?.period) {
                self.delete_statement(&key)?;
            }
        }
        let is_last = next.is_none() && self.progress()?.expires_at.is_none();
        let rejects = self.expire_rejects(is_last)?;
        self.progress()?.history_at = next.into_iter().chain(rejects).min();
        Ok(())
    }
}
