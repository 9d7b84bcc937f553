//! A customer's past statements and last rejects, which only queries read.

use serde::{Deserialize, Serialize};
use streams_dsl::Direction;

use super::Fallible;
use super::rows::{Book, Table, time_key};
use super::window::PeriodRow;
use crate::schedule::DAY_MS;
use crate::{Origin, RejectReason, Statement, Time};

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

impl Book<'_> {
    /// Keeps a final statement or a correction, by the end and key of its period and its number.
    pub(super) fn keep_statement(&mut self, row: &PeriodRow, statement: &Statement) -> Fallible {
        let parts = [&time_key(row.end), &*row.key(), &row.corrections.to_be_bytes()];
        let key = self.key(Table::Statements, &parts);
        self.rows.put_page(&key, serde_json::to_vec(statement)?)
    }

    /// Returns the statements before the position `before`, newest first, and the position of the next page.
    pub(super) fn statements(&mut self, before: &[u8], limit: usize) -> Fallible<(Vec<Statement>, Option<Vec<u8>>)> {
        let (mut statements, mut bytes, mut last, mut next) = (Vec::new(), 0, Vec::new(), None);
        self.scan(Table::Statements, (&[], before), Direction::Reverse, |key, json| {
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

    pub(super) fn keep_reject(&mut self, reject: Option<(RejectReason, &Origin)>, message: &str) -> Fallible {
        let mut rejects = self.rejects()?;
        rejects.truncate(MAX_REJECTS - 1);
        let reject = RecentReject {
            time: self.now(),
            reason: reject.map(|(reason, _)| reason),
            message: message.chars().take(MAX_MESSAGE_CHARS).collect(),
            origin: reject.map(|(_, origin)| origin.clone()),
        };
        rejects.insert(0, reject);
        self.put(&self.key(Table::Rejects, &[]), &rejects)
    }

    /// Keeps the last rejects of the current change.
    pub(super) fn keep_rejects(&mut self) -> Fallible {
        let rejects = self.output.iter().rev().filter_map(|output| match output {
            super::Output::Reject(reject) => Some(reject.clone()),
            _ => None,
        });
        for reject in Vec::from_iter(rejects.take(MAX_REJECTS)).iter().rev() {
            self.keep_reject(Some((reject.reason, &reject.origin)), &reject.message)?;
        }
        Ok(())
    }

    /// Returns the last rejects, newest first.
    pub(super) fn rejects(&mut self) -> Fallible<Vec<RecentReject>> {
        Ok(self.get(&self.key(Table::Rejects, &[]))?.unwrap_or_default())
    }

    /// Removes old statements and rejects, and returns when the next of them expires.
    pub(super) fn expire_history(&mut self) -> Fallible<Option<Time>> {
        let (now, settings) = (self.now(), self.settings);
        let (mut expired, mut next) = (Vec::new(), None);
        self.scan(Table::Statements, (&[], &[]), Direction::Forward, |key, _| {
            let end = Time(i64::from_be_bytes(*key.first_chunk().ok_or("a key is too short")?));
            next = Some(end.plus(STATEMENTS_MS).max(settings.expiry(end))).filter(|expiry| *expiry > now);
            expired.extend(next.is_none().then(|| key.to_vec()));
            Ok(next.is_none())
        })?;
        for key in expired {
            self.rows.put(&self.key(Table::Statements, &[&key]), None)?;
        }
        let rejects = self.rejects()?.first().map(|last| settings.expiry(last.time));
        if rejects.is_some_and(|expiry| expiry <= now) {
            self.rows.put(&self.key(Table::Rejects, &[]), None)?;
        }
        Ok(next.into_iter().chain(rejects.filter(|expiry| *expiry > now)).min())
    }
}
