//! Fits an account's slices to a changed contract.

use super::Fallible;
use super::assignment::Charges;
use super::book::Book;
use super::slices::Slice;
use crate::Time;
use crate::pipeline::counter;
use crate::rating::Contract;

impl Book<'_> {
    /// Splits and tallies the slices that end after `from` as a new contract needs them, which changes no rating under the stored
    /// one. Returns `false` if it has stopped early, so that the task is not blocked.
    pub(super) fn prepare(&mut self, contract: &Contract, from: Time) -> Fallible<bool> {
        let mut read = 0;
        for old in self.slices_from(from)?.into_iter().filter(|slice| slice.facts > 0) {
            let is_cut = contract.segment(old.times.start).0.end < old.times.end;
            if !is_cut && self.has_fees(&old, contract)? {
                continue;
            }
            if self.can_wait && read > 0 && read + old.facts > self.settings.slice_facts {
                return Ok(false);
            }
            read += old.facts;
            let slices = if is_cut {
                let facts = self.facts_by_time(&old)?;
                self.repack(&old, &facts, |time| (contract.segment(time).0, old.is_covered))?
            } else {
                vec![old]
            };
            for mut slice in slices {
                if !self.has_fees(&slice, contract)? {
                    self.add_fees(&mut slice, contract)?;
                    self.put_slice(slice)?;
                }
            }
        }
        Ok(true)
    }

    /// Fits the ranges of the [prepared](Self::prepare) slices that end after `from` to the contract, which is now stored.
    pub(super) fn align(&mut self, from: Time) -> Fallible {
        let contract = &*self.contract()?;
        for old in self.slices_from(from)? {
            let (segment, is_covered) = contract.segment(old.start());
            let range = segment.start.max(old.range.start)..segment.end.min(old.range.end);
            let charges = Charges::at(contract, old.start());
            let checksum = charges.checksum()?;
            if (&range, is_covered, checksum) == (&old.range, old.is_covered, old.charges) {
                continue;
            }
            if is_covered && (checksum != old.charges || !old.is_covered) {
                self.check_slice_prices(&old, contract, &charges)?;
            }
            self.delete_slice_row(&old)?;
            let (was_covered, events) = (old.is_covered, old.counts.billed);
            let mut slice = Slice {
                range,
                is_covered,
                charges: checksum,
                ..old
            };
            if is_covered && !was_covered {
                counter("released").increment(events);
                counter("billed").increment(events);
                self.change_pending(-events.cast_signed())?;
            } else if was_covered && !is_covered {
                counter("held").increment(events);
                self.change_pending(events.cast_signed())?;
                slice.waits_since = self.now();
                self.watch_pending(&slice)?;
            }
            self.put_slice_row(&slice)?;
        }
        self.recount_from(from)
    }
}
