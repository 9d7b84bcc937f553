//! Books usage. An event only appends a fact, unless it may raise an alert or is late for a final statement.

use std::ops::Range;

use streams_dsl::Timer;

use super::assignment::coverage;
use super::book::Book;
use super::settle::Emit;
use super::slices::Slice;
use super::{CORRECTIONS_TIMER, Fallible, Output};
use crate::pipeline::counter;
use crate::pipeline::naming::RecordId;
use crate::pipeline::wire::EncodedFact;
use crate::rating::{Fact, FactKind};
use crate::schedule::DAY_MS;
use crate::{Counts, Origin, Reject, RejectReason, Time};

/// In log-time order, the late changes of this long share one correction.
pub const CORRECTION_DELAY_MS: i64 = 5_000;

impl Book<'_> {
    /// Books an event without decoding it, if it belongs to the current slice and affects nothing else. Returns whether it did.
    pub(super) fn add_plain(&mut self, fact: &EncodedFact) -> Fallible<bool> {
        let is_plain = !fact.has_levels && fact.time >= self.head.final_until && self.head.headroom.is_unlimited();
        let is_added = is_plain && !self.settings.emits_usage() && self.slices().add_encoded(fact)?;
        if is_added {
            self.compact(false)?;
        }
        Ok(is_added)
    }

    /// Books an event, a void, or the two halves of an amendment. Returns the number of events that it has billed.
    pub(super) fn book(&mut self, facts: &[Fact]) -> Fallible<u64> {
        let (mut billed, mut late, mut has_room) = (0, None, true);
        for fact in facts {
            let is_beyond_horizon = fact.time.plus(self.settings.horizon_ms) <= self.now();
            let is_added = fact.kind == FactKind::Added;
            match self.slice_at(fact.time)? {
                Some(slice) if is_added && slice.is_covered() => billed += 1,
                Some(_) if is_added => counter("held").increment(1),
                Some(slice) if !(slice.rejected_at().is_some() && is_beyond_horizon) => {
                    counter("released").increment(u64::from(!slice.is_covered()));
                }
                _ => {
                    self.reject_old(fact)?;
                    continue;
                }
            }
            let is_late = fact.time < self.head.final_until;
            if !is_late && !self.head.headroom.is_unlimited() {
                has_room &= self.take_headroom(fact)?;
            }
            self.add_fact(fact)?;
            if self.head.slices.slice().is_some_and(Slice::is_indivisible) {
                self.draw_as_before(fact.time)?;
            }
            if is_late {
                late = Some(late.map_or(fact.time, |late: Time| late.min(fact.time)));
            }
        }
        if !has_room || self.has_old_headroom {
            self.settle(Emit::Alerts)?;
        }
        late.map_or(Ok(()), |time| self.correct_from(time))?;
        Ok(billed)
    }

    /// Subtracts the most that a fact can add to the current slice, and returns whether room is left.
    fn take_headroom(&mut self, fact: &Fact) -> Fallible<bool> {
        let mut has_room = true;
        let is_delayed = self
            .head
            .slices
            .slice()
            .is_some_and(|slice| slice.range().end <= self.now());
        for reading in &fact.readings {
            if self.head.headroom.watches(&reading.meter) {
                has_room &= !is_delayed || self.head.headroom.bounds_delayed(reading);
                let growth = self.slices().max_growth(reading)?;
                has_room &=
                    fact.kind == FactKind::Added && self.head.headroom.take(reading, fact.time, growth.as_ref());
            }
        }
        Ok(has_room && self.head.headroom.has_room())
    }

    /// Makes the slice of `time` the current one, and returns it. Returns `None` if that time is no longer kept.
    pub(super) fn slice_at(&mut self, time: Time) -> Fallible<Option<&Slice>> {
        if !self.head.slices.contains(time) {
            if time < self.progress()?.kept_from {
                return Ok(None);
            }
            if let Some(gap) = self.slices().select(time)? {
                self.create_slice(time, gap)?;
            }
        }
        Ok(self.head.slices.slice())
    }

    fn create_slice(&mut self, time: Time, gap: Range<Time>) -> Fallible {
        let contract = self.contract()?;
        let (segment, coverage) = coverage(&contract, time)?;
        let mut range = segment.start.max(gap.start)..segment.end.min(gap.end);
        if !coverage.is_covered {
            // Usage without a subscription has a slice per day, which waits as a whole.
            let day = Time(time.0 - time.0.rem_euclid(DAY_MS));
            range = range.start.max(day)..range.end.min(day.plus(DAY_MS));
            let expiry = self.settings.expiry(range.end);
            self.progress()?.expires_at.get_or_insert(expiry);
        }
        self.has_old_headroom |= coverage.is_covered && self.watch_new_slice(&contract, range.start)?;
        let is_indivisible = coverage.is_covered && contract.legacy.has_only_totals(time);
        self.slices().create(range, coverage, is_indivisible)
    }

    /// Adds a fact to the current slice, which must contain its time.
    pub(super) fn add_fact(&mut self, fact: &Fact) -> Fallible {
        if self.slices().is_full_before(fact.time) {
            let contract = self.contract()?;
            self.slices().start_next(fact.time, &contract)?;
        } else if self.slices().is_overfull_after(fact.time) {
            let contract = self.contract()?;
            self.slices().start_previous(&contract)?;
        }
        self.emit_usage(fact)?;
        let pending = |book: &Self| book.head.slices.slice().map_or(0, |slice| slice.outcomes().pending);
        let before = pending(self);
        self.slices().add(fact)?;
        let after = pending(self);
        self.change_pending(after.cast_signed() - before.cast_signed())?;
        if after > before {
            self.head.slices.wait_from(self.head.as_of);
            let first = self.head.slices.slice().filter(|_| before == 0).cloned();
            first.map_or(Ok(()), |slice| self.watch_pending(&slice))?;
        }
        // A tally cannot take back its extreme by itself.
        let has_extreme = || fact.readings.iter().any(|reading| reading.aggregation.is_extreme());
        self.compact(fact.kind == FactKind::Voided && has_extreme())
    }

    fn compact(&mut self, is_forced: bool) -> Fallible {
        if is_forced || self.slices().needs_compaction() {
            let contract = self.contract()?;
            self.slices().compact(&contract)?;
        }
        Ok(())
    }

    /// Counts a received event that has no other effect.
    pub(super) fn count(&mut self, time: Time, outcome: fn(&mut Counts) -> &mut u64) -> Fallible {
        let mut one = Counts::default();
        (one.received, *outcome(&mut one)) = (1, 1);
        if self.settings.expiry(time) > self.now() && self.slice_at(time)?.is_some() {
            self.head.slices.count(&one);
            let slice = self.head.slices.slice().filter(|_| time < self.head.final_until);
            self.output
                .extend(slice.map(|slice| Output::Counted(slice.range().start)));
            if time < self.head.final_until && self.can_wait {
                // It starts a batch of late changes, because a replay must divide corrections as every release has.
                self.correct_from(Time::MAX)?;
            }
            return if self.has_old_headroom {
                self.settle(Emit::Alerts)
            } else {
                Ok(())
            };
        }
        self.progress()?.outside.add(&one);
        Ok(())
    }

    /// Corrects the final statements from `time` on.
    fn correct_from(&mut self, time: Time) -> Fallible {
        let is_waiting = self.note_change(time);
        if !self.can_wait {
            self.settle(Emit::Everything)?;
        } else if !is_waiting {
            let timer = Timer::event_time(self.now().plus(CORRECTION_DELAY_MS).0);
            self.output.push(Output::Timer(timer.with_id(CORRECTIONS_TIMER)));
        }
        Ok(())
    }

    /// Deduplication rejects what is older than the horizon, so this takes tasks whose clocks are a horizon apart.
    fn reject_old(&mut self, fact: &Fact) -> Fallible {
        let message = "the event's period is no longer kept; bill or correct it with a new event";
        self.reject_fact(fact, RejectReason::TooOld, message);
        match fact.kind {
            FactKind::Added => self.count(Time(0), |counts| &mut counts.rejected),
            _ => Ok(()),
        }
    }

    pub(super) fn reject_fact(&mut self, fact: &Fact, reason: RejectReason, message: &str) {
        counter("rejected").increment(1);
        let origin = Origin {
            topic: self.settings.usage_topic.clone(),
            partition: fact.partition,
            offset: fact.offset,
        };
        if let Some((source, id)) = fact.id.as_deref() {
            self.ids.push((origin.clone(), RecordId::new(source, id)));
        }
        self.reject(reason, message, &origin);
    }

    pub(super) fn reject(&mut self, reason: RejectReason, message: impl ToString, origin: &Origin) {
        let reject = Reject::new(reason, message, self.customer, origin);
        self.output.push(Output::Reject(reject));
    }
}
