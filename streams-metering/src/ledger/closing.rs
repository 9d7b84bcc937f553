//! When an account's statements are due. Their delay must not hold up its alerts.

use super::Fallible;
use super::book::Book;
use super::settle::is_watched;
use super::slices::Slice;
use crate::Time;
use crate::rating::{Contract, Span};

impl Book<'_> {
    pub(super) fn delay_ms(&self, end: Time) -> i64 {
        self.settings.closing_delay_ms(self.customer, end)
    }

    /// Returns when a period that ends at `end` gets its draft.
    pub(super) fn draft_at(&self, end: Time) -> Time {
        end.plus(self.delay_ms(end))
    }

    /// Returns when it gets its final statement.
    pub(super) fn final_at(&self, end: Time) -> Time {
        self.draft_at(end).plus(self.settings.grace_ms)
    }

    /// Returns when its rows are removed.
    pub(super) fn removal_at(&self, end: Time) -> Time {
        self.settings.expiry(self.draft_at(end))
    }

    /// Returns the first time after `now` at which one of these periods gets a statement, or the contract changes. The end of a
    /// period waits for its draft, unless there is usage after it, or the contract changes in between.
    pub(super) fn next_due(
        &self,
        contract: &Contract,
        (spans, slices): (&[Span<'_>], &[Slice]),
        now: Time,
    ) -> Option<Time> {
        let cut = contract.segment(now).0.end;
        let ends = spans.iter().map(|span| span.range.end);
        let has_later_usage = slices.last().is_some_and(|slice| slice.range().start >= cut);
        let is_end = ends.clone().any(|end| end == cut);
        let is_delayed = is_end && !has_later_usage && contract.segment(cut).0.end > self.draft_at(cut);
        let statements = ends.flat_map(|end| [self.draft_at(end), self.final_at(end)]);
        let times = statements.chain((!is_delayed).then_some(cut));
        times.filter(|time| now < *time && *time < Time::MAX).min()
    }

    /// Moves a timer that was set for the end of a period before closing was spread. Returns whether that is all there is to do.
    pub(super) fn postpone_closing(&mut self) -> Fallible<bool> {
        let (now, before) = (self.now(), self.now().just_before());
        if self.delay_ms(now) == 0 || self.head.headroom.accrues {
            return Ok(false);
        }
        let (contract, progress) = (self.contract()?, self.progress()?.clone());
        let spans = contract.spans(progress.open_from.min(before), before);
        if progress.other_times().any(|due| due <= now) || spans.iter().all(|span| span.range.end != now) {
            return Ok(false);
        }
        let slices = self.slices().after(now)?;
        let next = self
            .next_due(&contract, (&spans, &slices), before)
            .filter(|next| *next > now);
        if next.is_some() {
            self.progress()?.timer = next;
        }
        Ok(next.is_some())
    }

    /// Prepares the alerts for a new slice that starts while a draft is waiting, because no timer has done so. Returns whether the
    /// account must be rated now.
    pub(super) fn watch_new_slice(&mut self, contract: &Contract, start: Time) -> Fallible<bool> {
        let (now, spread_ms) = (self.now(), self.settings.max_spread_ms());
        if spread_ms == 0 {
            return Ok(false);
        }
        let spans = contract.spans(now.min(start).plus(-spread_ms - 1), start);
        let mut ends = spans.iter().map(|span| span.range.end);
        let Some(end) = ends.find(|end| *end <= start && now.max(*end) < self.draft_at(*end)) else {
            return Ok(false);
        };
        if now < start {
            let (due, timer) = (if now < end { end } else { start }, &mut self.progress()?.timer);
            *timer = Some(timer.map_or(due, |timer| timer.min(due)));
        }
        Ok(start <= now && is_watched(contract, &spans, now))
    }
}
