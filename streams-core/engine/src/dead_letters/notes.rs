//! The notes of a dead-letter topic, by the loss that they cover. One record can be lost in several places, and again in a replay.

use std::collections::{BTreeMap, BTreeSet};

use super::route::{ROUTE_HEADER, Ticket};
use super::{FailedRecord, REDRIVEN_HEADER, Redriven, place_in_generation};
use crate::{Headers, TopicPartition};

/// The header that limits a note to one loss of each record: `<pass>/<index>/<application id>`.
/// Releases before 0.2.0 do not write it.
pub const SCOPE_HEADER: &str = "__streams.redriven.loss";

/// The header of a note that a task writes when it processes a copy from a repartition topic: `<record id>/<task's time>`.
pub const DELIVERY_HEADER: &str = "__streams.redriven.at";

/// Returns whether a record of a dead-letter topic is a note, which may be malformed.
#[must_use]
pub fn is_note(headers: &Headers) -> bool {
    headers.last(REDRIVEN_HEADER).is_some()
}

/// The value of a [`SCOPE_HEADER`].
struct Scope<'a> {
    pass: i64,
    index: u32,
    application: &'a str,
}

impl<'a> Scope<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        let mut parts = text.splitn(3, '/');
        Some(Scope {
            pass: parts.next()?.parse().ok()?,
            index: parts.next()?.parse().ok()?,
            application: parts.next()?,
        })
    }
}

/// The losses that were redriven.
#[derive(Clone, Debug, Default)]
pub struct RedriveNotes {
    /// The scope of a note without one is empty.
    by_scope: BTreeMap<String, Redriven>,
    /// The record id and the time of each [`DELIVERY_HEADER`].
    deliveries: BTreeSet<(u64, i64)>,
}

impl RedriveNotes {
    /// Adds a record of a dead-letter topic, and returns whether it is a note.
    pub fn read(&mut self, headers: &Headers) -> bool {
        if !is_note(headers) {
            return false;
        }
        let delivery = headers.last(DELIVERY_HEADER).and_then(|header| header.value.as_deref());
        self.deliveries.extend(delivery.and_then(parse_delivery));
        let scope = headers.last(SCOPE_HEADER).and_then(|header| header.value.as_deref());
        let scope = String::from_utf8_lossy(scope.unwrap_or_default()).into_owned();
        self.by_scope.entry(scope).or_default().read(headers)
    }

    /// Adds one loss. `place` is the [name of its partition](super::place_in_generation).
    pub fn insert(&mut self, scope: &str, place: &TopicPartition, offset: i64) {
        self.by_scope.entry(scope.to_owned()).or_default().insert(place, offset);
    }

    /// Returns the headers of the records that list these losses.
    #[must_use]
    pub fn records(&self) -> Vec<Headers> {
        let mut records = Vec::new();
        for (scope, sent) in &self.by_scope {
            for note in sent.notes() {
                let headers = [(REDRIVEN_HEADER, &note), (SCOPE_HEADER, scope)];
                records.push(Headers::from_iter(
                    headers.map(|(name, text)| (name, Some(text.as_bytes()))),
                ));
            }
        }
        records
    }

    /// Returns whether the loss of this dead letter was redriven. Another loss of its record does not count.
    #[must_use]
    pub fn covers(&self, letter: &FailedRecord) -> bool {
        let place = place_in_generation(letter);
        let is_sent = match Ticket::of(&letter.headers, ROUTE_HEADER) {
            Some(ticket) => ticket.is_ok_and(|ticket| self.holds(&ticket.scope(), &place, letter.offset)),
            None => self.scopes_of(&place, letter.offset).any(|scope| scope.pass < 0),
        };
        is_sent || self.holds("", &place, letter.offset)
    }

    /// Returns whether a task has processed any copy of a repartitioned record.
    pub(crate) fn has_deliveries(&self) -> bool {
        !self.deliveries.is_empty()
    }

    /// Returns the first time after `after_ms` at which a task has processed a copy of a repartitioned record.
    pub(crate) fn next_delivery_ms(&self, record_id: u64, after_ms: i64) -> Option<i64> {
        let later = (record_id, after_ms.checked_add(1)?)..=(record_id, i64::MAX);
        self.deliveries.range(later).next().map(|(_, time_ms)| *time_ms)
    }

    pub(super) fn holds(&self, scope: &str, place: &TopicPartition, offset: i64) -> bool {
        self.by_scope.get(scope).is_some_and(|sent| sent.holds(place, offset))
    }

    /// Returns whether the record was redriven after another pass had lost it.
    pub(super) fn holds_in_other_pass(&self, pass: i64, place: &TopicPartition, offset: i64) -> bool {
        self.scopes_of(place, offset).any(|it| it.pass != pass) || self.holds("", place, offset)
    }

    /// Returns whether the record was redriven after another pass of the same application had lost it.
    pub(super) fn holds_in_other_own_pass(&self, ticket: &Ticket, place: &TopicPartition) -> bool {
        (self.scopes_of(place, ticket.offset)).any(|it| it.application == ticket.application && it.pass != ticket.pass)
    }

    /// Returns whether the same dead letter without a route was redriven for another application.
    pub(super) fn holds_for_other_application(&self, ticket: &Ticket, place: &TopicPartition) -> bool {
        let mut scopes = self.scopes_of(place, ticket.offset);
        scopes.any(|it| it.application != ticket.application && it.pass < 0 && it.index == ticket.index)
    }

    fn scopes_of(&self, place: &TopicPartition, offset: i64) -> impl Iterator<Item = Scope<'_>> {
        let holding = self.by_scope.iter().filter(move |(_, sent)| sent.holds(place, offset));
        holding.filter_map(|(scope, _)| Scope::parse(scope))
    }

    pub(super) fn has_malformed(&self) -> bool {
        self.by_scope.values().any(Redriven::has_malformed)
    }
}

fn parse_delivery(value: &[u8]) -> Option<(u64, i64)> {
    let (record_id, time_ms) = str::from_utf8(value).ok()?.split_once('/')?;
    Some((record_id.parse().ok()?, time_ms.parse().ok()?))
}
