//! Appends facts to slices, reads them, and divides them among new slices.

use std::ops::Range;

use streams_dsl::Direction;

use super::{Slice, Slices};
use crate::Time;
use crate::binary::encode;
use crate::ledger::Fallible;
use crate::ledger::page::{self, PageWriter};
use crate::ledger::rows::Table;
use crate::pipeline::wire::EncodedFact;
use crate::rating::{Contract, Fact, FactKind, Tally};

/// The newest facts stay in their slice up to this size, so that most events write only the account's row.
const MAX_TAIL_BYTES: usize = 256;
/// The size of the pages of a slice that is split.
const MAX_PAGE_BYTES: usize = 16 * 1024;
const NO_SLICE: &str = "the fact has no slice";

impl Slices<'_, '_> {
    /// Adds new usage to the current slice, if that is an ordinary one with room for it. Returns whether it did.
    pub(crate) fn add_encoded(&mut self, fact: &EncodedFact) -> Fallible<bool> {
        let fits = |slice: &mut Slice| slice.range.contains(&fact.time) && slice.is_covered() && !slice.is_indivisible;
        let full = self.settings.slice_facts;
        let Some(mut slice) = self.current.slice.take_if(|slice| fits(slice) && slice.facts < full) else {
            return Ok(false);
        };
        self.append(&mut slice, (&FactKind::Added, fact.time), &fact.bytes)?;
        self.current.slice = Some(slice);
        Ok(true)
    }

    /// Adds a fact to the current slice, which must contain its time.
    pub(crate) fn add(&mut self, fact: &Fact) -> Fallible {
        let mut slice = self.current.slice.take().ok_or(NO_SLICE)?;
        self.append(&mut slice, (&fact.kind, fact.time), &encode(fact)?)?;
        self.current.slice = Some(slice);
        self.change_levels(fact)
    }

    /// Returns whether the current slice is full, and all its facts precede `time`.
    pub(crate) fn is_full_before(&self, time: Time) -> bool {
        let is_full = |slice: &Slice| slice.facts >= self.settings.slice_facts && !slice.is_indivisible;
        self.current
            .slice()
            .is_some_and(|slice| is_full(slice) && time >= slice.times.end)
    }

    /// Ends the current slice at `time`, where a new one starts.
    pub(crate) fn start_next(&mut self, time: Time, contract: &Contract) -> Fallible {
        let mut slice = self.current.slice.take().ok_or(NO_SLICE)?;
        let end = std::mem::replace(&mut slice.range.end, time);
        self.fold(&mut slice, contract)?;
        self.create(time..end, slice.coverage, false)
    }

    /// Returns whether the current slice is as large as one that is split, and all its facts follow `time`. Only a slice whose facts
    /// have one timestamp can be larger.
    pub(crate) fn is_overfull_after(&self, time: Time) -> bool {
        let is_overfull = |slice: &Slice| slice.facts >= 2 * self.settings.slice_facts && !slice.is_indivisible;
        (self.current.slice()).is_some_and(|slice| is_overfull(slice) && time < slice.times.start)
    }

    /// Starts a new slice for the time before the current one's facts.
    pub(crate) fn start_previous(&mut self, contract: &Contract) -> Fallible {
        let mut slice = self.current.slice.take().ok_or(NO_SLICE)?;
        // The new slice replaces the old row, because it has the same start.
        let start = std::mem::replace(&mut slice.range.start, slice.times.start);
        self.fold(&mut slice, contract)?;
        self.create(start..slice.range.start, slice.coverage, false)?;
        (self.current.slice.iter_mut()).for_each(|earlier| earlier.rejected_at = slice.rejected_at);
        Ok(())
    }

    /// Returns whether [`compact`](Self::compact) is due.
    pub(crate) fn needs_compaction(&self) -> bool {
        let is_due = |slice: &Slice| self.is_batch_complete(slice) || self.is_too_large(slice);
        self.current.slice().is_some_and(is_due)
    }

    /// Facts are added to the stored tallies in batches, so that most events write none.
    fn is_batch_complete(&self, slice: &Slice) -> bool {
        slice.unfolded() > self.settings.slice_facts / 16 + 1
    }

    /// Late facts can double a full slice before it is split.
    fn is_too_large(&self, slice: &Slice) -> bool {
        let can_split = !slice.is_indivisible && slice.times.end > slice.times.start.just_after();
        can_split && slice.facts >= 2 * self.settings.slice_facts
    }

    /// Adds the current slice's new facts to its tallies, or splits it in half if it is too large.
    pub(crate) fn compact(&mut self, contract: &Contract) -> Fallible {
        let mut slice = self.current.slice.take().ok_or(NO_SLICE)?;
        if !self.is_too_large(&slice) {
            self.fold_new_facts(&mut slice, contract)?;
            self.current.slice = Some(slice);
            return Ok(());
        }
        let facts = self.facts_by_time(&slice)?;
        let median = facts.get(facts.len() / 2).map_or(slice.times.start, |fact| fact.time);
        let cut = median.max(slice.times.start.just_after());
        let half = |time| if time < cut { Time(0)..cut } else { cut..Time::MAX };
        self.repack(&slice, &facts, half, contract).map(drop)
    }

    fn append(&mut self, slice: &mut Slice, (kind, time): (&FactKind, Time), bytes: &[u8]) -> Fallible {
        let mut tail = PageWriter::resume(std::mem::take(&mut slice.tail))?;
        self.write(&mut tail, self.statements, bytes)?;
        let is_full = tail.size() >= MAX_TAIL_BYTES;
        slice.tail = tail.finish();
        slice.note(kind, time);
        if is_full { self.store_tail(slice) } else { Ok(()) }
    }

    fn write(&mut self, page: &mut PageWriter, statements: u32, fact: &[u8]) -> Fallible {
        Ok(page.push(statements, fact)?)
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
        let mut page = PageWriter::default();
        for (number, fact) in (1..).zip(facts) {
            self.write(&mut page, fact.statements, &encode(fact)?)?;
            slice.note(&fact.kind, fact.time);
            if page.size() >= MAX_PAGE_BYTES || number == facts.len() {
                self.add_page(slice, std::mem::take(&mut page).finish())?;
            }
        }
        Ok(())
    }

    fn add_page(&mut self, slice: &mut Slice, page: Vec<u8>) -> Fallible {
        let key = self
            .tables
            .key(Table::Facts, &[&slice.id.to_be_bytes(), &slice.pages.to_be_bytes()]);
        slice.pages += 1;
        self.tables.put_uncached(&key, page)
    }

    /// Returns the facts of a slice in the order of their arrival.
    pub(crate) fn facts(&mut self, slice: &Slice) -> Fallible<Vec<Fact>> {
        Ok(page::decode(&self.plain_facts(slice, 0)?)?)
    }

    /// Returns the facts of a slice from a page on, as one plain page.
    pub(super) fn plain_facts(&mut self, slice: &Slice, page: u32) -> Fallible<Vec<u8>> {
        let (id, mut plain) = (slice.id.to_be_bytes(), Vec::new());
        if page < slice.pages {
            let from = [id, page.to_be_bytes()].concat();
            self.tables
                .scan(Table::Facts, (&from, &id), Direction::Forward, |_, bytes| {
                    page::expand_into(bytes, &mut plain)?;
                    Ok(true)
                })?;
        }
        page::expand_into(&slice.tail, &mut plain)?;
        Ok(plain)
    }

    /// Returns the facts of a slice by time. A void stays after its event.
    pub(crate) fn facts_by_time(&mut self, slice: &Slice) -> Fallible<Vec<Fact>> {
        let mut facts = self.facts(slice)?;
        facts.sort_by_key(|fact| fact.time);
        Ok(facts)
    }

    /// Counts the pending events of a slice as rejected, and replaces its facts by those that are `kept`.
    pub(crate) fn reject(&mut self, mut slice: Slice, kept: &[Fact], contract: &Contract) -> Fallible {
        slice.counts.rejected += std::mem::take(&mut slice.counts.billed);
        slice.rejected_at = Some(self.statements);
        self.repack(&slice, kept, |_| slice.range.clone(), contract).map(drop)
    }

    /// Replaces a slice by one for each segment that has any of `facts`, which are sorted by time. Returns the new slices.
    pub(crate) fn repack(
        &mut self,
        old: &Slice,
        facts: &[Fact],
        segment: impl Fn(Time) -> Range<Time>,
        contract: &Contract,
    ) -> Fallible<Vec<Slice>> {
        let assignment = self.assignment(old)?;
        self.delete(old)?;
        let (mut slices, mut rest, mut uncounted) = (Vec::new(), facts, old.counts);
        while slices.is_empty() || !rest.is_empty() {
            let range = segment(rest.first().map_or(old.range.start, |fact| fact.time));
            let within = range.start.max(old.range.start)..range.end.min(old.range.end);
            let mut slice = self.empty(within, old.coverage);
            (slice.rejected_at, slice.waits_since) = (old.rejected_at, old.waits_since);
            if let Some(assignment) = &assignment {
                self.put_assignment(&slice, assignment)?;
            }
            let (own, later) = rest.split_at(rest.partition_point(|fact| fact.time < range.end));
            self.append_all(&mut slice, own)?;
            if self.is_batch_complete(&slice) || slice.counts.voided > 0 {
                let tallies = Tally::all(own, contract.event_bounds(slice.range.start));
                self.fold_tallies(&mut slice, tallies, contract)?;
            }
            uncounted.combine(&slice.counts, u64::saturating_sub);
            slices.push(slice);
            rest = later;
        }
        // Retries and rejects are not facts, so they stay with the first part.
        slices.iter_mut().take(1).for_each(|first| first.counts.add(&uncounted));
        slices.iter().try_for_each(|slice| self.put_row(slice))?;
        Ok(slices)
    }
}
