//! Fits an account's slices to a changed contract.

use super::Fallible;
use super::assignment::coverage;
use super::book::Book;
use crate::Time;
use crate::pipeline::counter;
use crate::rating::Contract;

impl Book<'_> {
    /// Splits and tallies the slices that end after `from` as a new contract needs them, which changes no rating under the stored
    /// one. Returns `false` if it has stopped early, so that the task is not blocked.
    pub(super) fn prepare(&mut self, contract: &Contract, from: Time) -> Fallible<bool> {
        let (stored, mut read) = (self.contract()?, 0);
        for old in self.slices().after(from)?.into_iter().filter(|slice| slice.facts() > 0) {
            let is_cut = contract.cuts(old.times());
            if !is_cut && self.slices().has_fees(&old, contract)? {
                continue;
            }
            if self.can_wait && read > 0 && read + old.facts() > self.settings.slice_facts {
                return Ok(false);
            }
            read += old.facts();
            let slices = if is_cut {
                let facts = self.slices().facts_by_time(&old)?;
                self.slices()
                    .repack(&old, &facts, |time| contract.segment(time).0, &stored)?
            } else {
                vec![old]
            };
            for mut slice in slices {
                if !self.slices().has_fees(&slice, contract)? {
                    self.slices().add_fees(&mut slice, &stored, contract)?;
                }
            }
        }
        Ok(true)
    }

    /// Splits the slices after `from` that straddle the periods of a changed schedule, as those of releases up to 0.1.3 can.
    /// Until that is done, each rating reads their facts.
    pub(super) fn split_old_slices(&mut self, contract: &Contract, from: Time) -> Fallible {
        if !contract.mixes_schedules() {
            return Ok(());
        }
        let slices = self.slices().after(from.max(contract.legacy.first_cut()))?;
        if let Some(first) = slices.iter().find(|slice| contract.cuts(slice.range()))
            && self.prepare(contract, first.range().start)?
        {
            self.align(first.range().start)?;
        }
        Ok(())
    }

    /// Fits the ranges of the [prepared](Self::prepare) slices that end after `from` to the contract, which is now stored.
    pub(super) fn align(&mut self, from: Time) -> Fallible {
        let contract = &*self.contract()?;
        for mut slice in self.slices().after(from)? {
            let (segment, new) = coverage(contract, slice.start())?;
            let range = segment.start.max(slice.range().start)..segment.end.min(slice.range().end);
            let (old, events, now) = (slice.coverage(), slice.events(), self.now());
            if (&range, new) == (slice.range(), old) {
                continue;
            }
            if new.is_covered && new != old {
                self.check_slice_prices(&slice, contract)?;
            }
            self.slices().fit(&mut slice, range, new, now)?;
            if new.is_covered && !old.is_covered {
                counter("released").increment(events);
                counter("billed").increment(events);
                self.change_pending(-events.cast_signed())?;
            } else if old.is_covered && !new.is_covered {
                counter("held").increment(events);
                self.change_pending(events.cast_signed())?;
                self.watch_pending(&slice)?;
            }
        }
        self.recount_from(from)
    }
}
