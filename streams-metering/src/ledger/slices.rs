//! Keeps the facts of usage in slices of event time.
//!
//! No slice straddles a change of period, plan or grant, so that rating needs only its tallies. A slice is also small, so that a
//! backdated change splits it quickly.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use streams_dsl::Direction;

use super::Fallible;
use super::assignment::Charges;
use super::book::Book;
use super::rows::{Table, time_key};
use crate::pipeline::wire::{EncodedFact, encode};
use crate::rating::{Fact, FactKind};
use crate::schedule::DAY_MS;
use crate::{Counts, Time};

/// The newest facts stay in their slice up to this size, so that most events write only the account's row.
const MAX_TAIL_BYTES: usize = 256;
/// The size of the pages of a slice that is split.
const MAX_PAGE_BYTES: usize = 16 * 1024;

#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Slice {
    pub(super) id: u32,
    pub(super) range: Range<Time>,
    /// Whether it is in a period.
    pub(super) is_covered: bool,
    /// The checksum of the [`Charges`] that are in force.
    pub(super) charges: [u8; 4],
    /// It has totals of format 1, which cannot be split.
    pub(super) is_migrated: bool,
    /// The account's number of statements when it last rejected events that had waited for a subscription.
    pub(super) rejected_at: Option<u32>,
    /// The times of its facts.
    pub(super) times: Range<Time>,
    /// Outside periods, when its last event arrived or its period was cancelled.
    pub(super) waits_since: Time,
    pub(super) facts: u32,
    pub(super) pages: u32,
    /// The facts and the pages that the stored tallies contain.
    pub(super) folded: (u32, u32),
    /// Outside periods, `billed` counts the pending events.
    pub(super) counts: Counts,
    /// The facts after its pages. None is folded.
    #[serde(with = "serde_bytes")]
    pub(super) tail: Vec<u8>,
}

impl Slice {
    /// Returns the time of its first fact, or else the start of its range.
    pub(super) fn start(&self) -> Time {
        if self.facts > 0 {
            self.times.start
        } else {
            self.range.start
        }
    }

    pub(super) fn unfolded(&self) -> u32 {
        self.facts - self.folded.0
    }

    pub(super) fn mark_folded(&mut self) {
        self.folded = (self.facts, self.pages);
    }

    /// Returns when its pending events are rejected. By then their ids are forgotten, so they can be sent again.
    pub(super) fn pending_until(&self, horizon_ms: i64) -> Option<Time> {
        let since = self.waits_since.max(self.times.end.plus(-1));
        (!self.is_covered && self.counts.billed > 0).then(|| since.plus(horizon_ms))
    }

    /// Returns the counts as an account shows them.
    pub(super) fn outcomes(&self) -> Counts {
        let mut counts = self.counts;
        if !self.is_covered {
            counts.pending = std::mem::take(&mut counts.billed);
        }
        counts
    }

    fn note(&mut self, kind: &FactKind, time: Time) {
        let first = if self.facts == 0 {
            time
        } else {
            self.times.start.min(time)
        };
        (self.times, self.facts) = (first..self.times.end.max(time.plus(1)), self.facts + 1);
        let counts = &mut self.counts;
        match kind {
            FactKind::Added => (counts.received, counts.billed) = (counts.received + 1, counts.billed + 1),
            FactKind::Voided => (counts.billed, counts.voided) = (counts.billed.saturating_sub(1), counts.voided + 1),
            FactKind::Unbilled | FactKind::Opening { .. } => {}
        }
    }
}

impl Book<'_> {
    /// Makes the slice of `time` the head's, and returns it. Returns `None` if that time is no longer kept.
    pub(super) fn slice_at(&mut self, time: Time) -> Fallible<Option<&mut Slice>> {
        if !self
            .head
            .slice
            .as_ref()
            .is_some_and(|slice| slice.range.contains(&time))
        {
            if time < self.progress()?.kept_from {
                return Ok(None);
            }
            self.park()?;
            let previous = self.next_slice(time, Direction::Reverse)?;
            self.head.slice = Some(match previous {
                Some(slice) if slice.range.contains(&time) => slice,
                _ => self.create_slice(time, previous.map_or(Time(0), |slice| slice.range.end))?,
            });
        }
        Ok(self.head.slice.as_mut())
    }

    fn create_slice(&mut self, time: Time, earliest: Time) -> Fallible<Slice> {
        let contract = self.contract()?;
        let (mut range, is_covered) = contract.segment(time);
        let next = self.next_slice(time, Direction::Forward)?;
        range = range.start.max(earliest)..range.end.min(next.map_or(Time::MAX, |slice| slice.range.start));
        if !is_covered {
            // Usage without a subscription has a slice per day, which waits as a whole.
            let day = Time(time.0 - time.0.rem_euclid(DAY_MS));
            range = range.start.max(day)..range.end.min(day.plus(DAY_MS));
            let expiry = self.settings.expiry(range.end);
            self.progress()?.expires_at.get_or_insert(expiry);
        }
        let mut slice = self.new_slice(range, is_covered);
        slice.charges = Charges::at(&contract, time).checksum()?;
        slice.is_migrated = is_covered && time < contract.migrated_until;
        self.put_slice_row(&slice)?;
        Ok(slice)
    }

    fn new_slice(&mut self, range: Range<Time>, is_covered: bool) -> Slice {
        self.head.slices += 1;
        Slice {
            id: self.head.slices,
            range,
            is_covered,
            ..Slice::default()
        }
    }

    /// Returns the first slice that starts at `time` or beyond it in a direction.
    fn next_slice(&mut self, time: Time, direction: Direction) -> Fallible<Option<Slice>> {
        let (time, mut found) = (time_key(time), None);
        let keys: (&[u8], &[u8]) = if direction == Direction::Forward {
            (&time, &[])
        } else {
            (&[], &time)
        };
        self.tables.scan(Table::Slices, keys, direction, |_, row| {
            found = Some(postcard::from_bytes(row)?);
            Ok(false)
        })?;
        Ok(found)
    }

    /// Returns the slices that end after `time`, in order.
    pub(super) fn slices_from(&mut self, time: Time) -> Fallible<Vec<Slice>> {
        let (mut slices, newest) = (Vec::new(), self.head.slice.clone());
        self.tables
            .scan(Table::Slices, (&[], &[]), Direction::Reverse, |_, row| {
                let stored: Slice = postcard::from_bytes(row)?;
                let slice = newest
                    .as_ref()
                    .filter(|newest| newest.id == stored.id)
                    .cloned()
                    .unwrap_or(stored);
                let is_wanted = slice.range.end > time;
                slices.extend(is_wanted.then_some(slice));
                Ok(is_wanted)
            })?;
        slices.reverse();
        Ok(slices)
    }

    /// Moves the head's slice to its row.
    fn park(&mut self) -> Fallible {
        self.head
            .slice
            .take()
            .map_or(Ok(()), |slice| self.put_slice_row(&slice))
    }

    /// Stores a slice whose start has not changed.
    pub(super) fn put_slice(&mut self, slice: Slice) -> Fallible {
        match &mut self.head.slice {
            Some(newest) if newest.id == slice.id => *newest = slice,
            _ => self.put_slice_row(&slice)?,
        }
        Ok(())
    }

    pub(super) fn put_slice_row(&mut self, slice: &Slice) -> Fallible {
        self.tables
            .put(&self.tables.key(Table::Slices, &[&time_key(slice.range.start)]), slice)
    }

    pub(super) fn delete_slice_row(&mut self, slice: &Slice) -> Fallible {
        self.head.slice.take_if(|newest| newest.id == slice.id);
        self.tables
            .put_bytes(&self.tables.key(Table::Slices, &[&time_key(slice.range.start)]), None)
    }

    /// Deletes a slice with its facts and tallies, and returns the number of rows.
    pub(super) fn delete_slice(&mut self, slice: &Slice) -> Fallible<usize> {
        self.delete_slice_row(slice)?;
        if self.assignment(slice)?.is_some() {
            self.put_assignment(slice, None)?;
        }
        let id = slice.id.to_be_bytes();
        Ok(1 + self.tables.delete_all(Table::Facts, &id)? + self.tables.delete_all(Table::Tallies, &id)?)
    }

    /// Adds new usage to the head's slice, if that is an ordinary one with room for it. Returns whether it did.
    pub(super) fn add_encoded_fact(&mut self, fact: &EncodedFact) -> Fallible<bool> {
        let full = self.settings.slice_facts;
        let fits = |slice: &mut Slice| {
            slice.range.contains(&fact.time) && slice.is_covered && !slice.is_migrated && slice.facts < full
        };
        let Some(mut slice) = self.head.slice.take_if(fits) else {
            return Ok(false);
        };
        self.append(&mut slice, (&FactKind::Added, fact.time), &fact.bytes)?;
        if self.is_batch_complete(&slice) {
            self.fold(&mut slice)?;
        }
        self.head.slice = Some(slice);
        Ok(true)
    }

    /// Adds a fact to the head's slice, which must contain its time. A full slice ends before a fact that is later than all of
    /// its own. Earlier facts can double it before it is split.
    pub(super) fn add_fact(&mut self, fact: &Fact) -> Fallible {
        let mut slice = self.head.slice.take().ok_or("the fact has no slice")?;
        let full = self.settings.slice_facts;
        let (is_full, is_last) = (slice.facts >= full && !slice.is_migrated, fact.time >= slice.times.end);
        if is_full && is_last {
            let end = std::mem::replace(&mut slice.range.end, fact.time);
            self.fold(&mut slice)?;
            self.put_slice_row(&slice)?;
            slice = Slice {
                charges: slice.charges,
                ..self.new_slice(fact.time..end, slice.is_covered)
            };
            self.put_slice_row(&slice)?;
        }
        let before = slice.outcomes().pending;
        self.emit_usage(&slice, fact)?;
        self.append(&mut slice, (&fact.kind, fact.time), &encode(fact)?)?;
        self.change_pending(slice.outcomes().pending.cast_signed() - before.cast_signed())?;
        self.change_levels(fact)?;
        if !slice.is_covered && fact.kind == FactKind::Added {
            slice.waits_since = self.now();
            if before == 0 {
                self.watch_pending(&slice)?;
            }
        }
        // A tally cannot take back its extreme by itself.
        let voids_extreme =
            fact.kind == FactKind::Voided && fact.readings.iter().any(|reading| reading.aggregation.is_extreme());
        if voids_extreme || self.is_batch_complete(&slice) {
            self.fold(&mut slice)?;
        }
        if is_full && slice.facts >= 2 * full && slice.times.end > slice.times.start.plus(1) {
            let facts = self.facts_by_time(&slice)?;
            let median = facts.get(facts.len() / 2).map_or(slice.times.start, |fact| fact.time);
            let (cut, is_covered) = (median.max(slice.times.start.plus(1)), slice.is_covered);
            let half = |time| (if time < cut { Time(0)..cut } else { cut..Time::MAX }, is_covered);
            return self.repack(&slice, &facts, half).map(drop);
        }
        self.head.slice = Some(slice);
        Ok(())
    }

    /// Facts are added to the stored tallies in batches, so that most events write none.
    fn is_batch_complete(&self, slice: &Slice) -> bool {
        slice.unfolded() > self.settings.slice_facts / 16 + 1
    }

    fn append(&mut self, slice: &mut Slice, (kind, time): (&FactKind, Time), bytes: &[u8]) -> Fallible {
        let mut buffer = [0; 5];
        let statements = postcard::to_slice(&self.head.statements, &mut buffer)?;
        slice.tail.reserve_exact(statements.len() + bytes.len());
        slice.tail.extend_from_slice(statements);
        slice.tail.extend_from_slice(bytes);
        slice.note(kind, time);
        match slice.tail.len() {
            ..MAX_TAIL_BYTES => Ok(()),
            _ => self.store_tail(slice),
        }
    }

    /// Moves the newest facts of a slice to a page.
    pub(super) fn store_tail(&mut self, slice: &mut Slice) -> Fallible {
        let tail = std::mem::take(&mut slice.tail);
        if tail.is_empty() {
            Ok(())
        } else {
            self.add_page(slice, tail)
        }
    }

    fn append_all(&mut self, slice: &mut Slice, facts: &[Fact]) -> Fallible {
        let mut page = Vec::new();
        for (number, fact) in (1..).zip(facts) {
            page = postcard::to_extend(&(fact.statements, fact), page)?;
            slice.note(&fact.kind, fact.time);
            if page.len() >= MAX_PAGE_BYTES || number == facts.len() {
                self.add_page(slice, std::mem::take(&mut page))?;
            }
        }
        Ok(())
    }

    fn add_page(&mut self, slice: &mut Slice, page: Vec<u8>) -> Fallible {
        let key = self
            .tables
            .key(Table::Facts, &[&slice.id.to_be_bytes(), &slice.pages.to_be_bytes()]);
        slice.pages += 1;
        self.tables.put_page(&key, page)
    }

    /// Returns the facts of a slice from a page on, in the order of their arrival.
    pub(super) fn facts(&mut self, slice: &Slice, page: u32) -> Fallible<Vec<Fact>> {
        let (id, mut facts) = (slice.id.to_be_bytes(), Vec::new());
        let mut decode = |_: &[u8], mut page: &[u8]| {
            while !page.is_empty() {
                let ((statements, fact), rest) = postcard::take_from_bytes(page)?;
                facts.push(Fact { statements, ..fact });
                page = rest;
            }
            Ok(true)
        };
        if page < slice.pages {
            let from = [id, page.to_be_bytes()].concat();
            self.tables
                .scan(Table::Facts, (&from, &id), Direction::Forward, &mut decode)?;
        }
        decode(&[], &slice.tail)?;
        Ok(facts)
    }

    /// Returns the facts of a slice by time. A void stays after its event.
    pub(super) fn facts_by_time(&mut self, slice: &Slice) -> Fallible<Vec<Fact>> {
        let mut facts = self.facts(slice, 0)?;
        facts.sort_by_key(|fact| fact.time);
        Ok(facts)
    }

    /// Replaces a slice by one for each segment that has any of `facts`, which are sorted by time. Returns the new slices.
    pub(super) fn repack(
        &mut self,
        old: &Slice,
        facts: &[Fact],
        segment: impl Fn(Time) -> (Range<Time>, bool),
    ) -> Fallible<Vec<Slice>> {
        let assignment = self.assignment(old)?;
        self.delete_slice(old)?;
        let (mut slices, mut rest, mut uncounted) = (Vec::new(), facts, old.counts);
        while slices.is_empty() || !rest.is_empty() {
            let (range, is_covered) = segment(rest.first().map_or(old.range.start, |fact| fact.time));
            let mut slice = self.new_slice(
                range.start.max(old.range.start)..range.end.min(old.range.end),
                is_covered,
            );
            (slice.rejected_at, slice.waits_since, slice.charges) = (old.rejected_at, old.waits_since, old.charges);
            if assignment.is_some() {
                self.put_assignment(&slice, assignment.as_ref())?;
            }
            let (own, later) = rest.split_at(rest.partition_point(|fact| fact.time < range.end));
            self.append_all(&mut slice, own)?;
            if self.is_batch_complete(&slice) || slice.counts.voided > 0 {
                self.fold_facts(&mut slice, own)?;
            }
            uncounted.combine(&slice.counts, u64::saturating_sub);
            slices.push(slice);
            rest = later;
        }
        // Retries and rejects are not facts, so they stay with the first part.
        slices.iter_mut().take(1).for_each(|first| first.counts.add(&uncounted));
        slices.iter().try_for_each(|slice| self.put_slice_row(slice))?;
        Ok(slices)
    }

    pub(super) fn watch_pending(&mut self, slice: &Slice) -> Fallible {
        let due = slice.pending_until(self.settings.horizon_ms);
        let progress = self.progress()?;
        progress.pending_at = progress.pending_at.into_iter().chain(due).min();
        Ok(())
    }
}
