//! Rejects usage that has waited for the whole horizon, and removes what is no longer kept.

use super::Fallible;
use super::book::Book;
use super::rows::Table;
use super::slices::Slice;
use super::window::period_key;
use crate::meter::Aggregation;
use crate::pipeline::{RunMode, counter};
use crate::rating::{Contract, FactKind, Opening, without_voided};
use crate::{RejectReason, Time};

/// A timer stops after it has handled this many rows or events, and continues a millisecond later.
const STEP: usize = 10_000;

impl Book<'_> {
    pub(super) fn reject_pending(&mut self) -> Fallible {
        let (mut next, mut rejected) = (None, 0);
        for slice in self.slices().after(Time(0))? {
            match slice.pending_until(self.settings.horizon_ms) {
                Some(due) if due <= self.now() && rejected < STEP => rejected += self.reject_slice(slice)?,
                due => next = next.into_iter().chain(due).min(),
            }
        }
        self.progress()?.pending_at = next;
        Ok(())
    }

    /// Rejects the events of a slice, and returns their number. Their changes of levels stay.
    fn reject_slice(&mut self, slice: Slice) -> Fallible<usize> {
        let (facts, mut kept) = (self.slices().facts(&slice)?, Vec::new());
        let events = slice.events();
        for mut fact in without_voided(&facts).into_iter().cloned() {
            if fact.kind != FactKind::Added {
                kept.push(fact);
                continue;
            }
            let message = "no subscription covers the event's time; subscribe the customer and send it again with the \
                           current time (its changes of levels already count)";
            self.reject_fact(&fact, RejectReason::NoSubscription, message);
            fact.kind = FactKind::Unbilled;
            fact.readings
                .retain(|reading| reading.aggregation == Aggregation::Level);
            kept.extend(Some(fact).filter(|fact| !fact.readings.is_empty()));
        }
        counter("released").increment(events);
        self.change_pending(-events.cast_signed())?;
        let contract = self.contract()?;
        self.slices().reject(slice, &kept, &contract)?;
        Ok(usize::try_from(events)?)
    }

    /// Removes what precedes the first period or pending event that is still kept. The account must be settled. The usage has
    /// reached `usage_until`.
    pub(super) fn expire(&mut self, usage_until: Time) -> Fallible {
        let (stored, was_kept_from, settings) = (self.contract()?, self.progress()?.kept_from, self.settings);
        let (slices, limit) = (
            self.slices().after(Time(0))?,
            settings.expired_until(self.now().min(usage_until)),
        );
        let mut kept = stored.spans(was_kept_from, limit);
        kept.retain(|span| span.whole.end > limit);
        let pending = slices.iter().filter(|slice| slice.pending_until(0).is_some());
        let starts = kept
            .iter()
            .map(|span| span.range.start)
            .chain(pending.map(|slice| slice.range().start));
        let kept_from = starts.fold(limit, Time::min).max(was_kept_from);
        if kept_from > was_kept_from {
            self.freeze(&stored, kept_from)?;
            self.progress()?.kept_from = kept_from;
        }

        // A period that is still kept needs its usage, and the plans of the other subscriptions, from its start.
        let (first, mut contract) = (stored.first_start(kept_from), Contract::clone(&stored));
        for (id, credit) in contract.forget_before(first, kept_from) {
            let key = self.tables.key(Table::PastGrants, &[id.as_bytes()]);
            self.tables.put_bytes(&key, Some(serde_json::to_vec(&credit.terms)?))?;
        }
        self.set_contract(contract)?;

        let (mut ends, mut deleted) = (Vec::new(), 0);
        let straddling = Vec::from_iter(
            stored
                .spans(kept_from, kept_from)
                .iter()
                .map(|span| period_key(span.range.start, span.subscription)),
        );
        let deletes = settings.readers.mode() != RunMode::Explanation;
        for row in self.period_rows(Time(0))? {
            let key = row.key();
            if row.start >= kept_from || straddling.contains(&key) {
                ends.push(row.end);
            } else if deletes {
                for table in [Table::Periods, Table::Issued, Table::Extents, Table::Calculations] {
                    self.tables.delete_all(table, &key)?;
                }
            }
        }
        for slice in slices {
            if slice.range().end > first {
                ends.push(slice.range().end);
            } else if deletes && deleted < STEP {
                deleted += self.slices().delete(&slice)?;
                match slice.is_covered() {
                    true => self.progress()?.expired.add(&slice.outcomes()),
                    false => self.progress()?.outside.add(&slice.outcomes()),
                }
            }
        }
        let next = kept.iter().map(|span| span.whole.end).min().or(ends.into_iter().min());
        // What is held back is tried again after a while.
        let later = |end: Time| {
            if settings.expiry(end) > self.now() {
                self.removal_at(end)
            } else {
                self.now().plus(settings.horizon_ms)
            }
        };
        let next = if deleted >= STEP {
            Some(self.now())
        } else {
            next.map(later)
        };
        self.progress()?.expires_at = next;
        Ok(())
    }

    /// Records the draws before `time` of the periods that straddle it, because the others that share their grants are removed.
    fn freeze(&mut self, contract: &Contract, time: Time) -> Fallible {
        if contract.first_start(time) == time {
            return Ok(());
        }
        let mut window = self.window(contract, time)?;
        window.range.end = time;
        for period in self
            .rate(contract, &window, false)?
            .0
            .into_iter()
            .filter(|period| period.range.end > time)
        {
            let Some(row) = window
                .rows
                .get_mut(&period_key(period.range.start, &period.subscription))
            else {
                continue;
            };
            if row.opening.as_ref().is_none_or(|opening| opening.until < time) {
                row.opening = Some(Opening {
                    until: time,
                    changed: None,
                    total: period.spend,
                    payments: period.payments,
                    level_tiers: row
                        .opening
                        .as_ref()
                        .map(|opening| opening.level_tiers)
                        .unwrap_or_default(),
                });
                self.put_period_row(row)?;
            }
        }
        Ok(())
    }
}
