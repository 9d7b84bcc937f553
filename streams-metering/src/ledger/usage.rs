//! Books usage. An event only appends a fact, unless it may raise an alert or is late for a final statement.

use streams_dsl::Timer;

use super::book::Book;
use super::settle::Emit;
use super::{CORRECTIONS_TIMER, Fallible, Output};
use crate::pipeline::counter;
use crate::pipeline::wire::EncodedFact;
use crate::rating::{Fact, FactKind};
use crate::{Counts, Origin, Reject, RejectReason, Time};

/// In log-time order, the late changes of this long share one correction.
const CORRECTION_DELAY_MS: i64 = 5_000;

impl Book<'_> {
    /// Books an event without decoding it, if it belongs to the head's slice and affects nothing else. Returns whether it did.
    pub(super) fn add_plain(&mut self, fact: &EncodedFact) -> Fallible<bool> {
        let is_plain = !fact.has_levels && fact.time >= self.head.final_until && self.head.headroom.is_unlimited();
        Ok(is_plain && !self.settings.emits_usage() && self.add_encoded_fact(fact)?)
    }

    /// Books an event, a void, or the two halves of an amendment. Returns the number of events that it has billed.
    pub(super) fn book(&mut self, facts: &[Fact]) -> Fallible<u64> {
        let (mut billed, mut late, mut has_room) = (0, None, true);
        for fact in facts {
            let is_beyond_horizon = fact.time.plus(self.settings.horizon_ms) <= self.now();
            let is_added = fact.kind == FactKind::Added;
            match self.slice_at(fact.time)? {
                Some(slice) if is_added && slice.is_covered => billed += 1,
                Some(_) if is_added => counter("held").increment(1),
                Some(slice) if !(slice.rejected_at.is_some() && is_beyond_horizon) => {
                    counter("released").increment(u64::from(!slice.is_covered));
                }
                _ => {
                    self.reject_old(fact)?;
                    continue;
                }
            }
            self.add_fact(fact)?;
            if self.head.slice.as_ref().is_some_and(|slice| slice.is_migrated) {
                self.draw_as_before(fact.time)?;
            }
            if fact.time < self.head.final_until {
                late = Some(late.map_or(fact.time, |late: Time| late.min(fact.time)));
            } else if !self.head.headroom.is_unlimited() {
                has_room &= self.head.headroom.take(fact);
            }
        }
        if !has_room {
            self.settle(Emit::Alerts)?;
        }
        late.map_or(Ok(()), |time| self.correct_from(time))?;
        Ok(billed)
    }

    /// Counts a received event that has no other effect.
    pub(super) fn count(&mut self, time: Time, outcome: fn(&mut Counts) -> &mut u64) -> Fallible {
        let mut one = Counts::default();
        (one.received, *outcome(&mut one)) = (1, 1);
        if self.settings.expiry(time) > self.now()
            && let Some(slice) = self.slice_at(time)?
        {
            slice.counts.add(&one);
            return if time < self.head.final_until {
                self.correct_from(time)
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
        self.reject(reason, message, &origin);
    }

    pub(super) fn reject(&mut self, reason: RejectReason, message: impl ToString, origin: &Origin) {
        let reject = Reject::new(reason, message, self.customer, origin);
        self.output.push(Output::Reject(reject));
    }
}
