//! A customer's last rejects, conflicts and duplicates.

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};
use streams_dsl::prelude::*;

use super::book::Book;
use super::rows::Table;
use super::{CONFLICT, Context, Fallible, Ledger, Output};
use crate::binary;
use crate::pipeline::naming::{RecordId, Role, Tag};
use crate::pipeline::now;
use crate::{Origin, Reject, RejectReason, Time};

const MAX_REJECTS: usize = 20;
const MAX_MESSAGE_CHARS: usize = 400;

/// A reject, a conflict or a duplicate of a customer.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecentReject {
    /// When it arrived, or was rejected.
    pub time: Time,
    /// `None` for a conflict or a duplicate.
    pub reason: Option<RejectReason>,
    /// The cause and the remedy.
    pub message: String,
    /// Where the record is. Earlier releases have not stored that for a conflict.
    pub origin: Option<Origin>,
    /// A row has it at its end, where earlier releases ignore it.
    #[serde(skip)]
    pub id: Option<RecordId>,
}

/// The times of a record that was rejected because it is from the future.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct TimeAhead {
    /// The time that it states.
    pub time: Time,
    /// When it was written.
    pub written: Time,
    /// The value of `max.time.ahead.ms`.
    pub limit_ms: i64,
}

impl RecentReject {
    /// Returns the times if the record was from the future. Rows store them only in the engine's message.
    #[must_use]
    pub fn time_ahead(&self) -> Option<TimeAhead> {
        let (_, rest) = self.message.split_once("the event time ")?;
        let (time, rest) = rest.split_once(" is more than max.time.ahead.ms (")?;
        let (limit_ms, rest) = rest.split_once(") after ")?;
        let (written, _) = rest.split_once(',')?;
        Some(TimeAhead {
            time: Time(time.parse().ok()?),
            written: Time(written.parse().ok()?),
            limit_ms: limit_ms.parse().ok()?,
        })
    }
}

/// A list in [`Table::Recent`]. Its first row counts the entries, which take turns in the others. An entry thus costs one
/// small write, even in a flood of retries.
#[derive(Clone, Copy)]
#[repr(u8)]
enum Ring {
    Duplicates = b'd',
    /// The rejects and conflicts that are [only listed](Role::Listed).
    Rejects = b'r',
}

/// The number of an entry in its ring, the entry, and its id.
type RingRow = (u64, RecentReject, Option<RecordId>);

impl Ledger {
    fn has_account(&self, cx: &mut Context<'_>, customer: &String) -> Fallible<bool> {
        Ok(self.stores()?.accounts.get(cx, customer)?.is_some())
    }

    /// Emits a reject of an earlier step. It counts in the period that contains `time`.
    pub(super) fn on_reject(
        &self,
        cx: &mut Context<'_>,
        record: Record<'_, String, Reject>,
        time: Option<Time>,
    ) -> Fallible {
        let (customer, reject, now, tag) = (record.key, record.value, now(cx), Tag::read(record.headers));
        if time.is_none() && !self.has_account(cx, customer)? {
            return self.reject(cx, Record::new(customer, reject, now.0));
        }
        if let Some(tag) = tag.as_ref().filter(|tag| tag.role == Role::Listed) {
            self.update(cx, customer, now, |book| {
                let recent = book.recent(Some(reject.reason), &reject.message, Some(tag));
                book.add_to(Ring::Rejects, recent)
            })?;
            return self.reject(cx, Record::new(customer, reject, now.0));
        }
        self.update(cx, customer, now, |book| {
            book.output.push(Output::Reject(reject.clone()));
            book.ids.extend(tag.map(|tag| (reject.origin.clone(), tag.id)));
            time.map_or(Ok(()), |time| book.count(time, |counts| &mut counts.rejected))
        })
    }

    /// The record's value is the event's time.
    pub(super) fn on_conflict(&self, cx: &mut Context<'_>, record: Record<'_, String, Time>) -> Fallible {
        let (tag, time, now) = (Tag::read(record.headers), *record.value, now(cx));
        if let Some(tag) = tag.as_ref().filter(|tag| tag.role == Role::Listed) {
            let message = "its id belongs to another void or amendment of this event; send it with a new id";
            return self.only_list(cx, record.key, (Ring::Rejects, message), tag);
        }
        self.update(cx, record.key, now, |book| {
            let recent = book.recent(None, &format!("an event of {time}: {CONFLICT}"), tag.as_ref());
            book.add_rejects(vec![recent])?;
            book.count(time, |counts| &mut counts.rejected)
        })
    }

    /// The record's value is the time of the event that it repeats.
    pub(super) fn on_duplicate(&self, cx: &mut Context<'_>, record: Record<'_, String, Time>) -> Fallible {
        let (tag, time, now) = (Tag::read(record.headers), *record.value, now(cx));
        if let Some(tag) = tag.as_ref().filter(|tag| tag.role == Role::Listed) {
            let message = "it repeats a void or an amendment, which applies once";
            return self.only_list(cx, record.key, (Ring::Duplicates, message), tag);
        }
        self.update(cx, record.key, now, |book| {
            let message = format!("it repeats an event of {time}, which counts once");
            let recent = book.recent(None, &message, tag.as_ref());
            book.add_to(Ring::Duplicates, recent)?;
            book.count(time, |counts| &mut counts.duplicate)
        })
    }

    fn only_list(&self, cx: &mut Context<'_>, customer: &String, (ring, message): (Ring, &str), tag: &Tag) -> Fallible {
        if !self.has_account(cx, customer)? {
            return Ok(());
        }
        let now = now(cx);
        self.update(cx, customer, now, |book| {
            let recent = book.recent(None, message, Some(tag));
            book.add_to(ring, recent)
        })
    }
}

impl Book<'_> {
    fn recent(&self, reason: Option<RejectReason>, message: &str, tag: Option<&Tag>) -> RecentReject {
        let end = message.char_indices().nth(MAX_MESSAGE_CHARS).map(|(end, _)| end);
        RecentReject {
            time: self.now(),
            reason,
            message: end.and_then(|end| message.get(..end)).unwrap_or(message).to_owned(),
            origin: tag.map(|tag| Origin {
                topic: self.settings.usage_topic.clone(),
                partition: tag.partition,
                offset: tag.offset,
            }),
            id: tag.map(|tag| tag.id.clone()),
        }
    }

    /// Gives the rejects of a command its id.
    pub(super) fn name_command(&mut self, id: Option<&str>, origin: &Origin) {
        self.ids.extend(id.map(|id| (origin.clone(), RecordId::new("", id))));
    }

    /// Keeps the last rejects of the current change.
    pub(super) fn keep_rejects(&mut self) -> Fallible {
        let mut newest = Vec::new();
        for output in self.output.iter().rev() {
            if let Output::Reject(reject) = output
                && newest.len() < MAX_REJECTS
            {
                let id = self.ids.iter().rfind(|(origin, _)| *origin == reject.origin);
                newest.push(RecentReject {
                    origin: Some(reject.origin.clone()),
                    id: id.map(|(_, id)| id.clone()),
                    ..self.recent(Some(reject.reason), &reject.message, None)
                });
            }
        }
        self.add_rejects(newest)
    }

    fn add_rejects(&mut self, mut newest: Vec<RecentReject>) -> Fallible {
        if newest.is_empty() {
            return Ok(());
        }
        newest.extend(self.booked_rejects()?);
        newest.truncate(MAX_REJECTS);
        let ids = Vec::from_iter(newest.iter().map(|reject| &reject.id));
        self.tables.put(&self.tables.key(Table::Rejects, &[]), &(&newest, ids))
    }

    fn booked_rejects(&mut self) -> Fallible<Vec<RecentReject>> {
        let Some(row) = self.tables.get_bytes(&self.tables.key(Table::Rejects, &[]))? else {
            return Ok(Vec::new());
        };
        let mut rest = &row[..];
        let mut rejects: Vec<RecentReject> = binary::take(&mut rest)?;
        if !rest.is_empty() {
            for (reject, id) in rejects.iter_mut().zip(binary::decode::<Vec<Option<RecordId>>>(rest)?) {
                reject.id = id;
            }
        }
        Ok(rejects)
    }

    fn add_to(&mut self, ring: Ring, mut recent: RecentReject) -> Fallible {
        let counter = self.tables.key(Table::Recent, &[&[ring as u8]]);
        let number = self.tables.get::<u64>(&counter)?.unwrap_or(0);
        self.tables.put(&counter, &(number + 1))?;
        let (slot, id) = (u8::try_from(number % MAX_REJECTS as u64)?, recent.id.take());
        let key = self.tables.key(Table::Recent, &[&[ring as u8, slot]]);
        self.tables.put_uncached(&key, binary::encode(&(number, recent, id))?)
    }

    /// Returns a ring's entries, newest first.
    fn entries(&mut self, ring: Ring) -> Fallible<Vec<RecentReject>> {
        let mut rows = Vec::<RingRow>::new();
        for (_, row) in self.tables.all(Table::Recent, &[ring as u8])?.iter().skip(1) {
            rows.push(binary::decode(row)?);
        }
        rows.sort_by_key(|(number, ..)| Reverse(*number));
        Ok(rows.into_iter().map(|(_, it, id)| RecentReject { id, ..it }).collect())
    }

    /// Returns the last rejects and conflicts, newest first.
    pub(super) fn rejects(&mut self) -> Fallible<Vec<RecentReject>> {
        let mut all = self.booked_rejects()?;
        all.extend(self.entries(Ring::Rejects)?);
        all.sort_by_key(|reject| Reverse(reject.time));
        all.truncate(MAX_REJECTS);
        Ok(all)
    }

    /// Returns the last duplicates, newest first.
    pub(super) fn duplicates(&mut self) -> Fallible<Vec<RecentReject>> {
        self.entries(Ring::Duplicates)
    }

    /// Removes the lists whose last entry has expired, and returns when to look again. The rings set no timer, so they also go
    /// if this `is_last` of the account's timers.
    pub(super) fn expire_rejects(&mut self, is_last: bool) -> Fallible<Option<Time>> {
        let (now, settings) = (self.now(), self.settings);
        let expiry = |list: Vec<RecentReject>| list.first().map(|last| settings.expiry(last.time));
        let mut next = expiry(self.booked_rejects()?);
        if next.take_if(|expiry| *expiry <= now).is_some() {
            self.tables.put_bytes(&self.tables.key(Table::Rejects, &[]), None)?;
        }
        for ring in [Ring::Duplicates, Ring::Rejects] {
            if expiry(self.entries(ring)?).is_some_and(|expiry| expiry <= now || (is_last && next.is_none())) {
                self.tables.delete_all(Table::Recent, &[ring as u8])?;
            }
        }
        Ok(next)
    }
}
