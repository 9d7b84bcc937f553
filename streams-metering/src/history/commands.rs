//! Orders commands. A customer's commands keep their order, unless one of them precedes what it refers to.

use std::collections::{BTreeMap, BTreeSet};

use streams_dsl::BoxError;

use super::{FileRecord, written};
use crate::digest::digest;
use crate::inspect::Pipeline;
use crate::{AccountAction, AccountCommand, Time};

/// The digest of a name.
type Name = [u8; 12];

#[derive(Clone, Copy)]
struct Entry {
    /// Its position among the records.
    position: usize,
    customer: Name,
    /// The customer's subscription or grant.
    target: Name,
    /// Whether it creates its target, or else needs it.
    creates: bool,
    is_of_grant: bool,
    /// When it takes effect.
    time: Time,
    timestamp: Option<Time>,
    /// Its effect does not depend on its timestamp.
    is_movable: bool,
    /// Its place in event-time order.
    due: Time,
}

/// What the commands so far have said about a subscription or a grant.
#[derive(Default)]
struct Target {
    start: Option<Time>,
    /// The latest time for which a command has needed it before its start.
    needed: Option<Time>,
    /// The latest timestamp.
    written: Option<Time>,
}

/// The place of a command in the sorted input.
#[derive(Clone, Copy, Default)]
#[non_exhaustive]
pub struct Placement {
    /// Its position.
    pub rank: usize,
    /// The timestamp that it needs there, if not its own.
    pub timestamp: Option<Time>,
}

/// Examines the records of the accounts topic. It keeps about 100 bytes for each.
pub struct CommandOrder<'a> {
    pipeline: &'a Pipeline,
    /// The timestamp of a record that has none. Without it, such a command must state its time.
    now: Option<Time>,
    entries: Vec<Entry>,
    records: usize,
}

/// Sorts a customer's commands by their timestamps, or else by their times.
fn sort_by_time(entries: &mut [Entry]) {
    let mut starts = BTreeMap::new();
    for entry in entries.iter().filter(|entry| entry.creates) {
        starts
            .entry(entry.target)
            .and_modify(|start| *start = entry.time.min(*start))
            .or_insert(entry.time);
    }
    entries.sort_by_key(|entry| {
        // At one instant, a subscription can start, end, start again and be re-rated.
        let step = match (entry.creates, entry.is_movable) {
            (true, _) if starts.get(&entry.target) == Some(&entry.time) => 0,
            (false, true) => 1,
            (true, _) => 2,
            (false, false) => 3,
        };
        // Grants go first, because one can be revoked before its start.
        (
            !(entry.creates && entry.is_of_grant),
            entry.timestamp.unwrap_or(entry.time),
            entry.time,
            step,
        )
    });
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

    /// Notes the next record. One that fails goes first.
    pub fn note(&mut self, record: FileRecord<'_>) -> Result<(), BoxError> {
        self.records += 1;
        let command = AccountCommand::parse(record.value.unwrap_or_default())?;
        command.check(&self.pipeline.settings().meters)?;
        let (action, timestamp) = (
            &command.action,
            record.timestamp.map(|time| written(record.headers, time)),
        );
        let written = timestamp.or(self.now).or(action.time());
        let written = written.ok_or("the command has no time; add `at` or `starts`, or give its record a timestamp")?;
        let target = match action.is_of_grant() {
            true => ["grant", command.id.as_deref().unwrap_or_default()],
            false => ["subscription", command.subscription.as_deref().unwrap_or_default()],
        };
        self.entries.push(Entry {
            position: self.records - 1,
            customer: digest([&*command.customer]),
            target: digest([&*command.customer].into_iter().chain(target)),
            creates: matches!(action, AccountAction::Subscribe { .. } | AccountAction::Grant(_)),
            is_of_grant: action.is_of_grant(),
            time: action.time().unwrap_or(written),
            timestamp,
            is_movable: action.time().is_some() && !matches!(action, AccountAction::Rerate { .. }),
            due: command.processing_time(written),
        });
        Ok(())
    }

    /// Returns the customers with a command whose target is created only later in the file, or whose timestamps go back.
    fn reversed(&self) -> BTreeSet<Name> {
        let (mut targets, mut reversed) = (BTreeMap::<Name, Target>::new(), BTreeSet::new());
        for entry in &self.entries {
            let target = targets.entry(entry.target).or_default();
            // A grant can be revoked before its start.
            let time = if entry.is_of_grant { Time(0) } else { entry.time };
            let mut is_reversed = entry.timestamp.is_some() && entry.timestamp < target.written;
            if entry.creates {
                // To move a start to an earlier time, one cancels at that time and subscribes again.
                is_reversed |= target.needed > Some(time) || (target.needed == Some(time) && target.start.is_none());
                target.start = Some(target.start.map_or(time, |start| start.min(time)));
            } else if target.start.is_none_or(|start| time <= start) {
                target.needed = target.needed.max(Some(time));
            }
            target.written = target.written.max(entry.timestamp);
            reversed.extend(is_reversed.then_some(entry.customer));
        }
        reversed
    }

    /// Returns whether the file's order would lose something in event-time order: a subscription whose usage has stopped waiting,
    /// or a command for a period that has expired.
    fn has_late_command(&self) -> bool {
        let (horizon_ms, mut reached, mut starts) = (self.pipeline.settings().horizon_ms, Time(0), BTreeMap::new());
        self.entries.iter().any(|entry| {
            let start = starts.entry(entry.target).or_insert(Time::MAX);
            let is_first = entry.creates && !entry.is_of_grant && entry.time < *start;
            (reached, *start) = (reached.max(entry.due), if is_first { entry.time } else { *start });
            entry.due.plus(if is_first { horizon_ms } else { 2 * horizon_ms }) <= reached
        })
    }

    /// Returns the placement of each record, or `None` if the file's order will do. In log-time order, history's commands precede
    /// all usage, so their times do not matter.
    #[must_use]
    pub fn repair(self, is_event_time: bool) -> Option<Vec<Placement>> {
        let is_needed = !self.reversed().is_empty() || (is_event_time && self.has_late_command());
        is_needed.then(|| self.sort())
    }

    /// Returns the placement of each record in an order that suits every processing order.
    #[must_use]
    pub fn sort(mut self) -> Vec<Placement> {
        let reversed = self.reversed();
        self.entries.sort_by_key(|entry| entry.customer);
        let mut places = Vec::with_capacity(self.entries.len());
        for own in self.entries.chunk_by_mut(|a, b| a.customer == b.customer) {
            if own.first().is_some_and(|entry| reversed.contains(&entry.customer)) {
                sort_by_time(own);
            }
            // A command is written early enough to let the customer's next one be on time, and never before the previous one.
            let (mut times, mut next, mut previous) = (Vec::new(), Time::MAX, Time(0));
            for entry in own.iter().rev() {
                next = if entry.is_movable {
                    entry.due.min(next)
                } else {
                    entry.due
                };
                times.push(next);
            }
            for (entry, time) in own.iter().zip(times.into_iter().rev()) {
                previous = previous.max(time);
                let timestamp = match (entry.is_movable, entry.timestamp) {
                    (true, Some(_)) => Some(previous).filter(|time| *time < entry.due),
                    (true, None) => Some(previous),
                    (false, stated) => Some(entry.due).filter(|_| stated.is_none()),
                };
                places.push((previous, entry.position, timestamp));
            }
        }
        places.sort_by_key(|(time, ..)| *time);
        let mut placements = vec![Placement::default(); self.records];
        for (rank, (_, position, timestamp)) in (1..).zip(places) {
            placements
                .get_mut(position)
                .into_iter()
                .for_each(|it| *it = Placement { rank, timestamp });
        }
        placements
    }
}
