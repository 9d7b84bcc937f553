//! Keeps the facts of usage in slices of event time. Only this module changes a slice, its facts or its tallies.
//!
//! No slice straddles a change of period, plan or grant, so that rating needs only its tallies. A slice is also small, so that a
//! backdated change splits it quickly.

mod facts;
mod slice;
mod tallies;

use std::ops::Range;

use serde::{Deserialize, Serialize};
use streams_dsl::Direction;

pub(super) use self::slice::{Coverage, Slice};
pub use self::tallies::Memo;
use super::Fallible;
use super::assignment::Assignment;
use super::rows::{Table, Tables, time_key};
use crate::binary;
use crate::pipeline::Metering;
use crate::{Counts, Time};

/// What an account's head has of its slices.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Current {
    /// The slice of the last event. It is newer than that slice's row.
    slice: Option<Slice>,
    /// The number of slices that were ever created.
    created: u32,
    /// The end of the last slice, if that is [known](super::head::Known).
    #[serde(skip)]
    end: Option<Time>,
}

/// The slices of one account.
pub(super) struct Slices<'a, 'r> {
    tables: &'a mut Tables<'r>,
    current: &'a mut Current,
    settings: &'a Metering,
    /// The account's number of statements, which each new fact records.
    statements: u32,
}

impl Current {
    pub(super) fn slice(&self) -> Option<&Slice> {
        self.slice.as_ref()
    }

    pub(super) fn contains(&self, time: Time) -> bool {
        self.slice.as_ref().is_some_and(|slice| slice.range.contains(&time))
    }

    /// Returns the end of the last slice, or 0 without slices, if that needs no scan.
    fn end(&self) -> Option<Time> {
        match (self.created, &self.slice) {
            (0, _) => Some(Time(0)),
            (1, Some(only)) => Some(only.range.end),
            _ => self.end,
        }
    }

    pub(super) fn forget(&mut self) {
        self.end = None;
    }

    pub(super) fn heap_bytes(&self) -> usize {
        self.slice.as_ref().map_or(0, |slice| slice.tail.capacity())
    }

    /// Counts events of the current slice that are not facts, such as retries.
    pub(super) fn count(&mut self, counts: &Counts) {
        self.slice.iter_mut().for_each(|slice| slice.counts.add(counts));
    }

    /// Sets since when the current slice's events wait for a subscription.
    pub(super) fn wait_from(&mut self, time: Time) {
        self.slice.iter_mut().for_each(|slice| slice.waits_since = time);
    }
}

impl<'a, 'r> Slices<'a, 'r> {
    pub(super) fn new(
        tables: &'a mut Tables<'r>,
        current: &'a mut Current,
        settings: &'a Metering,
        statements: u32,
    ) -> Self {
        Slices {
            tables,
            current,
            settings,
            statements,
        }
    }

    /// Makes the slice of `time` the current one. If there is none, returns the gap between its neighbours.
    pub(super) fn select(&mut self, time: Time) -> Fallible<Option<Range<Time>>> {
        self.current.end = self.current.end();
        if let Some(slice) = self.current.slice.take() {
            self.put_row(&slice)?;
        }
        // Most events that leave the current slice start a new period, after all slices.
        if self.current.end.is_none() {
            let last = self.next(Time(i64::MAX), Direction::Reverse)?;
            self.current.end = Some(last.map_or(Time(0), |slice| slice.range.end));
        }
        if let Some(end) = self.current.end.filter(|end| *end <= time) {
            return Ok(Some(end..Time::MAX));
        }
        let previous = self.next(time, Direction::Reverse)?;
        if previous.as_ref().is_some_and(|slice| slice.range.contains(&time)) {
            self.current.slice = previous;
            return Ok(None);
        }
        let next = self.next(time, Direction::Forward)?;
        let start = previous.map_or(Time(0), |slice| slice.range.end);
        Ok(Some(start..next.map_or(Time::MAX, |slice| slice.range.start)))
    }

    /// Creates the current slice, within a gap that [`select`](Self::select) has returned.
    pub(super) fn create(&mut self, range: Range<Time>, coverage: Coverage, is_indivisible: bool) -> Fallible {
        let slice = Slice {
            is_indivisible,
            ..self.empty(range, coverage)
        };
        self.put_row(&slice)?;
        self.current.slice = Some(slice);
        Ok(())
    }

    fn empty(&mut self, range: Range<Time>, coverage: Coverage) -> Slice {
        self.current.created += 1;
        Slice {
            id: self.current.created,
            range,
            coverage,
            ..Slice::default()
        }
    }

    /// Returns the first slice that starts at `time` or beyond it in a direction.
    fn next(&mut self, time: Time, direction: Direction) -> Fallible<Option<Slice>> {
        let (time, mut found) = (time_key(time), None);
        let keys: (&[u8], &[u8]) = if direction == Direction::Forward {
            (&time, &[])
        } else {
            (&[], &time)
        };
        self.tables.scan(Table::Slices, keys, direction, |_, row| {
            found = Some(binary::decode(row)?);
            Ok(false)
        })?;
        Ok(found)
    }

    /// Returns the slices that end after `time`, in order.
    pub(super) fn after(&mut self, time: Time) -> Fallible<Vec<Slice>> {
        let (mut slices, current, mut last_end) = (Vec::new(), self.current.slice.as_ref(), Time(0));
        if let Some(end) = self.current.end() {
            if end <= time {
                return Ok(slices);
            }
            if let Some(last) = current.filter(|it| it.range.end == end && it.range.start <= time) {
                return Ok(vec![last.clone()]);
            }
        }
        self.tables
            .scan(Table::Slices, (&[], &[]), Direction::Reverse, |_, row| {
                let stored: Slice = binary::decode(row)?;
                let slice = current.filter(|it| it.id == stored.id).cloned().unwrap_or(stored);
                let is_wanted = slice.range.end > time;
                last_end = last_end.max(slice.range.end);
                slices.extend(is_wanted.then_some(slice));
                Ok(is_wanted)
            })?;
        self.current.end = Some(last_end);
        slices.reverse();
        Ok(slices)
    }

    /// Gives a slice a range that still contains its facts, and a new coverage. If that ends, its events wait from `now`.
    pub(super) fn fit(&mut self, slice: &mut Slice, range: Range<Time>, coverage: Coverage, now: Time) -> Fallible {
        self.delete_row(slice)?;
        if slice.is_covered() && !coverage.is_covered {
            slice.waits_since = now;
        }
        (slice.range, slice.coverage) = (range, coverage);
        self.put_row(slice)
    }

    /// Stores a slice whose start has not changed.
    fn put(&mut self, slice: &Slice) -> Fallible {
        match &mut self.current.slice {
            Some(current) if current.id == slice.id => current.clone_from(slice),
            _ => self.put_row(slice)?,
        }
        Ok(())
    }

    fn row_key(&self, slice: &Slice) -> Vec<u8> {
        self.tables.key(Table::Slices, &[&time_key(slice.range.start)])
    }

    fn put_row(&mut self, slice: &Slice) -> Fallible {
        // A slice only shrinks if a new one takes the rest of its range, or after its row was deleted.
        self.current.end = self.current.end.map(|end| end.max(slice.range.end));
        self.tables.put(&self.row_key(slice), slice)
    }

    fn delete_row(&mut self, slice: &Slice) -> Fallible {
        self.current.slice.take_if(|current| current.id == slice.id);
        self.current.forget();
        self.tables.put_bytes(&self.row_key(slice), None)
    }

    /// Deletes a slice with its facts and tallies, and returns the number of rows.
    pub(super) fn delete(&mut self, slice: &Slice) -> Fallible<usize> {
        self.delete_row(slice)?;
        if self.assignment(slice)?.is_some() {
            self.tables.put_bytes(&self.assignment_key(slice), None)?;
        }
        let id = slice.id.to_be_bytes();
        Ok(1 + self.tables.delete_all(Table::Facts, &id)? + self.tables.delete_all(Table::Tallies, &id)?)
    }

    fn assignment_key(&self, slice: &Slice) -> Vec<u8> {
        self.tables.key(Table::Counted, &[&slice.id.to_be_bytes()])
    }

    /// Returns the periods under which a slice was emitted as counted usage, unless nothing reads that stream.
    pub(super) fn assignment(&mut self, slice: &Slice) -> Fallible<Option<Assignment>> {
        match self.settings.emits_usage() {
            true => self.tables.get(&self.assignment_key(slice)),
            false => Ok(None),
        }
    }

    pub(super) fn put_assignment(&mut self, slice: &Slice, assignment: &Assignment) -> Fallible {
        self.tables.put(&self.assignment_key(slice), assignment)
    }
}
