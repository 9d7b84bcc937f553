//! A customer's past statements and last rejects.

use serde::{Deserialize, Serialize};
use streams_dsl::Direction;

use super::book::Book;
use super::rows::{Table, time_key};
use super::window::PeriodRow;
use super::{Fallible, Output};
use crate::schedule::DAY_MS;
use crate::{Origin, Reject, RejectReason, Statement, Time};

/// Statements are kept this long after the end of their period, and at least as long as the period.
const STATEMENTS_MS: i64 = 400 * DAY_MS;
const MAX_REJECTS: usize = 20;
const MAX_MESSAGE_CHARS: usize = 400;
/// A page of statements ends after this many bytes.
const MAX_PAGE_BYTES: usize = 1 << 20;

/// A reject or a conflict of a customer.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecentReject {
    /// When it was rejected.
    pub time: Time,
    /// `None` for a conflict.
    pub reason: Option<RejectReason>,
    /// The cause and the remedy.
    pub message: String,
    /// Where the record is; `None` for a conflict.
    pub origin: Option<Origin>,
}

impl RecentReject {
    fn new(time: Time, message: &str, reject: Option<&Reject>) -> Self {
        RecentReject {
            time,
            reason: reject.map(|reject| reject.reason),
            message: message.chars().take(MAX_MESSAGE_CHARS).collect(),
            origin: reject.map(|reject| reject.origin.clone()),
        }
    }
}

/// Returns until when the statements of a period that ends at `end` are kept.
pub(super) fn statement_expiry(end: Time, horizon_ms: i64) -> Time {
    end.plus(STATEMENTS_MS.max(2 * horizon_ms))
}

impl Book<'_> {
    /// Keeps a final statement or a correction, by the end and key of its period and its number.
    pub(super) fn keep_statement(&mut self, row: &PeriodRow, statement: &Statement) -> Fallible {
        let parts = [&time_key(row.end), &*row.key(), &row.corrections.to_be_bytes()];
        let key = self.tables.key(Table::Statements, &parts);
        self.tables.put_uncached(&key, serde_json::to_vec(statement)?)
    }

    /// Removes the statements of the period with this key.
    pub(super) fn forget_statements(&mut self, period: &[u8]) -> Fallible {
        for (key, _) in self.tables.all(Table::Statements, &[])? {
            if key
                .get(size_of::<Time>()..)
                .is_some_and(|rest| rest.starts_with(period))
            {
                self.tables
                    .put_bytes(&self.tables.key(Table::Statements, &[&key]), None)?;
            }
        }
        Ok(())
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

    pub(super) fn keep_conflict(&mut self, message: &str) -> Fallible {
        self.add_rejects(vec![RecentReject::new(self.now(), message, None)])
    }

    /// Keeps the last rejects of the current change.
    pub(super) fn keep_rejects(&mut self) -> Fallible {
        let rejects = self.output.iter().rev().filter_map(|output| match output {
            Output::Reject(reject) => Some(RecentReject::new(self.now(), &reject.message, Some(reject))),
            _ => None,
        });
        self.add_rejects(rejects.take(MAX_REJECTS).collect())
    }

    fn add_rejects(&mut self, mut newest: Vec<RecentReject>) -> Fallible {
        if newest.is_empty() {
            return Ok(());
        }
        newest.extend(self.rejects()?);
        newest.truncate(MAX_REJECTS);
        self.tables.put(&self.tables.key(Table::Rejects, &[]), &newest)
    }

    /// Returns the last rejects, newest first.
    pub(super) fn rejects(&mut self) -> Fallible<Vec<RecentReject>> {
        Ok(self
            .tables
            .get(&self.tables.key(Table::Rejects, &[]))?
            .unwrap_or_default())
    }

    /// Removes old statements and rejects, and notes when the next of them expires.
    pub(super) fn expire_history(&mut self) -> Fallible {
        let (now, settings, customer) = (self.now(), self.settings, self.customer);
        let (mut expired, mut next) = (Vec::new(), None);
        self.tables
            .scan(Table::Statements, (&[], &[]), Direction::Forward, |key, _| {
                let end = Time(i64::from_be_bytes(*key.first_chunk().ok_or("a key is too short")?));
                let expiry = statement_expiry(end, settings.horizon_ms);
                next = (expiry > now).then(|| expiry.plus(settings.closing_delay_ms(customer, end)));
                expired.extend(next.is_none().then(|| key.to_vec()));
                Ok(next.is_none())
            })?;
        for key in expired {
            self.tables
                .put_bytes(&self.tables.key(Table::Statements, &[&key]), None)?;
        }
        let rejects = self.rejects()?.first().map(|last| settings.expiry(last.time));
        if rejects.is_some_and(|expiry| expiry <= now) {
            self.tables.put_bytes(&self.tables.key(Table::Rejects, &[]), None)?;
        }
        self.progress()?.history_at = next.into_iter().chain(rejects.filter(|expiry| *expiry > now)).min();
        Ok(())
    }
}
