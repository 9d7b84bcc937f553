//! Orders commands by their timestamps, or else by the times at which they take effect.

use std::collections::BTreeMap;

use streams_dsl::BoxError;

use super::warnings::{self, OrderWarning};
use super::{Coverage, FileRecord, ImportMarker, sequence, written};
use crate::digest::digest;
use crate::inspect::Pipeline;
use crate::ledger::CommandId;
use crate::{AccountAction, AccountCommand, Time};

/// The digest of a name.
pub(super) type Name = [u8; 12];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Withdraw,
    Cancel,
    Subscribe,
    Rerate,
    Grant,
    Revoke,
}

#[derive(Clone, Copy)]
pub(super) struct Entry {
    /// Its position among the records.
    pub(super) position: usize,
    pub(super) customer: Name,
    /// The customer's subscription or grant.
    target: Name,
    /// The ledger recognizes a retry by this digest of its id or its content.
    pub(super) retry_key: Option<Name>,
    pub(super) has_id: bool,
    pub(super) kind: Kind,
    /// It says that it replaces or withdraws what is scheduled.
    pub(super) replaces: bool,
    /// It is meant to replace earlier lines, so effective times do not move those across it.
    pub(super) is_barrier: bool,
    /// It is listed before the first `subscribe`, where it would be rejected.
    pub(super) is_orphan: bool,
    /// When it takes effect.
    pub(super) time: Time,
    pub(super) timestamp: Option<Time>,
    /// Its key among its target's commands, where timestamps do not decide.
    pub(super) sort_time: Time,
    /// Its key among its customer's commands.
    order: (Time, Time),
    /// It can be given an earlier timestamp.
    pub(super) is_movable: bool,
    /// Its place in event-time order.
    pub(super) due: Time,
}

impl Entry {
    /// Returns whether both have timestamps, and this one's is later.
    pub(super) fn is_written_after(&self, other: &Entry) -> bool {
        other.timestamp.is_some() && self.timestamp > other.timestamp
    }

    /// Returns whether this cancels and `next` subscribes at one instant, which is another way to replace what is scheduled.
    pub(super) fn switches_to(&self, next: Option<&Entry>) -> bool {
        self.kind == Kind::Cancel && next.is_some_and(|next| next.kind == Kind::Subscribe && next.time == self.time)
    }
}

/// The place of a command in the sorted input.
#[derive(Clone, Copy, Default)]
#[non_exhaustive]
pub struct Placement {
    /// Its position from 1, or 0 if the record is not a valid command.
    pub rank: usize,
    /// The timestamp that it needs there, if not its own.
    pub timestamp: Option<Time>,
}

/// An order of commands that suits every processing order.
#[non_exhaustive]
pub struct SortedCommands {
    /// The placement of each record.
    pub placements: Vec<Placement>,
    /// Whether the commands would have another effect as they are in the file.
    pub is_needed: bool,
    /// Whether the file's order would lose something in event-time order.
    pub has_late_command: bool,
    /// The warnings, by the positions of their commands in the file.
    pub warnings: BTreeMap<usize, Vec<OrderWarning>>,
    /// When each customer is subscribed.
    pub coverage: Coverage,
}

/// Examines the records of the accounts topic. It keeps about 200 bytes for each.
pub struct CommandOrder<'a> {
    pipeline: &'a Pipeline,
    /// The timestamp of a record that has none. Without it, such a command must state its time.
    now: Option<Time>,
    entries: Vec<Entry>,
    records: usize,
}

impl<'a> CommandOrder<'a> {
    /// `now` is the timestamp of a record that has none.
    #[must_use]
    pub fn new(pipeline: &'a Pipeline, now: Option<Time>) -> Self {
        CommandOrder {
            pipeline,
            now,
            entries: Vec::new(),
            records: 0,
        }
    }

    /// Returns the customer of a command.
    pub fn customer(record: FileRecord<'_>) -> Result<String, BoxError> {
        Ok(AccountCommand::parse(record.value.unwrap_or_default())?.customer)
    }

    /// Returns the time that a command states.
    #[must_use]
    pub fn stated_time(json: &[u8]) -> Option<Time> {
        AccountCommand::parse(json).ok()?.action.time()
    }

    /// Notes the next record. One that fails goes first.
    pub fn note(&mut self, record: FileRecord<'_>) -> Result<(), BoxError> {
        self.records += 1;
        let json = record.value.unwrap_or_default();
        let timestamp = record.timestamp.map(|time| written(record.headers, time));
        let rules = self.pipeline.settings().rules_at(timestamp.unwrap_or(Time::MAX));
        let command = match AccountCommand::parse_by(json, rules) {
            Err(_) if ImportMarker::is_marker(json) => return Ok(()),
            parsed => parsed?,
        };
        command.check(&self.pipeline.settings().meters)?;
        let action = &command.action;
        let written = timestamp.or(self.now).or(action.time());
        let written = written.ok_or("the command has no time; add `at` or `starts`, or give its record a timestamp")?;
        let target = match action.is_of_grant() {
            true => ["grant", command.id.as_deref().unwrap_or_default()],
            false => ["subscription", command.subscription.as_deref().unwrap_or_default()],
        };
        let kind = match action {
            AccountAction::Subscribe { .. } => Kind::Subscribe,
            AccountAction::Cancel { .. } => Kind::Cancel,
            AccountAction::Withdraw { .. } => Kind::Withdraw,
            AccountAction::Rerate { .. } => Kind::Rerate,
            AccountAction::Grant(_) => Kind::Grant,
            AccountAction::Revoke { .. } => Kind::Revoke,
        };
        let (time, replaces) = (action.time().unwrap_or(written), action.replaces_scheduled());
        let needs_timestamp = kind == Kind::Rerate || (kind == Kind::Cancel && replaces && timestamp.is_some());
        self.entries.push(Entry {
            position: self.records - 1,
            customer: digest([&*command.customer]),
            target: digest([&*command.customer].into_iter().chain(target)),
            retry_key: CommandId::of(&command)?.map(|known| known.id),
            has_id: command.id.is_some(),
            kind,
            replaces,
            is_barrier: replaces,
            is_orphan: false,
            time,
            timestamp,
            sort_time: time,
            order: Default::default(),
            is_movable: action.time().is_some() && !needs_timestamp,
            due: command.processing_time(written),
        });
        Ok(())
    }

    /// Returns whether the file's order would lose something in event-time order: a subscription whose usage has stopped waiting,
    /// or a command for a period that has expired.
    fn has_late_command(&self) -> bool {
        let (horizon_ms, mut reached, mut starts) = (self.pipeline.settings().horizon_ms, Time(0), BTreeMap::new());
        self.entries.iter().any(|entry| {
            let start = starts.entry(entry.target).or_insert(Time::MAX);
            let is_first = entry.kind == Kind::Subscribe && entry.time < *start;
            (reached, *start) = (reached.max(entry.due), if is_first { entry.time } else { *start });
            entry.due.plus(if is_first { horizon_ms } else { 2 * horizon_ms }) <= reached
        })
    }

    /// Sorts the commands that were noted.
    #[must_use]
    pub fn sort(mut self) -> SortedCommands {
        let mut sorted = SortedCommands {
            placements: vec![Placement::default(); self.records],
            is_needed: false,
            has_late_command: self.has_late_command(),
            warnings: BTreeMap::new(),
            coverage: Coverage::default(),
        };
        self.entries.sort_by_key(|entry| entry.customer);
        let mut places = Vec::with_capacity(self.entries.len());
        for own in self.entries.chunk_by_mut(|a, b| a.customer == b.customer) {
            sort_customer(own, &mut sorted);
            places.extend(places_of(own));
        }
        places.sort_by_key(|place| place.time);
        for (rank, place) in (1..).zip(places) {
            if let Some(placement) = sorted.placements.get_mut(place.position) {
                (placement.rank, placement.timestamp) = (rank, place.timestamp);
            }
        }
        sorted
    }
}

/// Sorts one customer's commands. They stay as they are unless a timestamp or the commands of some target are out of order.
fn sort_customer(entries: &mut [Entry], sorted: &mut SortedCommands) {
    let mut is_in_order = entries.iter().filter_map(|entry| entry.timestamp).is_sorted();
    entries.sort_by_key(|entry| entry.target);
    for target in entries.chunk_by_mut(|a, b| a.target == b.target) {
        sequence::sort(target);
        is_in_order &= target.is_sorted_by_key(|entry| entry.position);
        sorted.is_needed |= sequence::date_postponements(target);
        sorted.warnings.extend(warnings::find(target));
        sorted.coverage.add(target);
        // With ascending keys, the targets can be merged without changing the order of any.
        let mut next = (Time::MAX, Time::MAX);
        for entry in target.iter_mut().rev() {
            next = next.min((entry.timestamp.unwrap_or(entry.sort_time), entry.sort_time));
            entry.order = next;
        }
    }
    if is_in_order {
        entries.sort_by_key(|entry| entry.position);
    } else {
        entries.sort_by_key(|entry| (entry.order, matches!(entry.kind, Kind::Grant | Kind::Revoke)));
        sorted.is_needed = true;
    }
}

struct Place {
    /// The command's position in the file.
    position: usize,
    /// Its key among the commands of all customers.
    time: Time,
    /// The timestamp that it needs, if not its own.
    timestamp: Option<Time>,
}

/// Dates a customer's commands: each is early enough to let the next one be on time, and never before the previous one.
fn places_of(sorted: &[Entry]) -> Vec<Place> {
    let (mut times, mut next) = (Vec::new(), Time::MAX);
    for entry in sorted.iter().rev() {
        next = if entry.is_movable {
            entry.due.min(next)
        } else {
            entry.due
        };
        times.push(next);
    }
    let (mut places, mut time) = (Vec::new(), Time(0));
    for (entry, wanted) in sorted.iter().zip(times.into_iter().rev()) {
        time = time.max(wanted);
        let timestamp = match (entry.is_movable, entry.timestamp) {
            (true, Some(_)) => (time < entry.due).then_some(time),
            (true, None) => Some(time),
            (false, Some(_)) => None,
            (false, None) => Some(entry.due),
        };
        let position = entry.position;
        places.push(Place {
            position,
            time,
            timestamp,
        });
    }
    // The commands that wait behind a re-rating are applied by their timestamps, so those must not decrease.
    let first_waiting = sorted.iter().take_while(|entry| entry.kind != Kind::Rerate).count();
    let mut next = Some(Time::MAX);
    for (entry, place) in sorted.iter().zip(&mut places).skip(first_waiting).rev() {
        if entry.is_movable && entry.timestamp > next {
            place.timestamp = Some(place.time);
        }
        next = next.min(place.timestamp.or(entry.timestamp));
    }
    places
}
