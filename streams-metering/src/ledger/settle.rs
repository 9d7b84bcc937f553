//! Brings an account up to date: emits what is due, and sets its timer.

use std::borrow::Cow;

use super::Fallible;
use super::book::Book;
use super::window::{PeriodRow, Window, period_key};
use crate::rating::{Contract, Headroom, Rated, Span};
use crate::{Threshold, Time};

/// While a threshold or a balance is watched, levels accrue at this interval.
const ACCRUAL_MS: i64 = 3_600_000;
/// A rating first folds more new facts than this, because the next alert or statement would read them again.
const MAX_UNFOLDED: u32 = 32;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Emit {
    Alerts,
    Everything,
}

/// Returns whether usage in one of these periods can raise an alert.
pub(super) fn is_watched(contract: &Contract, spans: &[Span<'_>], now: Time) -> bool {
    has_alert(contract, spans, now, |_| true)
}

/// Returns whether the account has a low balance, or one of these periods has a threshold that `counts`.
fn has_alert(contract: &Contract, spans: &[Span<'_>], now: Time, counts: fn(&Threshold) -> bool) -> bool {
    let mut thresholds = spans.iter().flat_map(|span| &span.plan_at(now).plan.thresholds);
    let mut grants = contract.grants.values();
    grants.any(|credit| credit.terms.low_balance.is_some()) || thresholds.any(counts)
}

impl Book<'_> {
    /// Notes that the facts or the contract have changed from `time` on. Returns whether a correction was already waiting.
    pub(super) fn note_change(&mut self, time: Time) -> bool {
        let known = self.head.changed_from;
        self.head.changed_from = Some(known.map_or(time, |known| known.min(time)));
        known.is_some()
    }

    pub(super) fn settle(&mut self, emit: Emit) -> Fallible {
        let (stored, now) = (&*self.contract()?, self.now());
        let changed_from = self.head.changed_from.take_if(|_| emit == Emit::Everything);
        let from = self.progress()?.open_from.min(changed_from.unwrap_or(now));
        self.split_old_slices(stored, from)?;
        let mut window = self.window(stored, from)?;
        window.unchanged_until = changed_from.or(self.head.changed_from).unwrap_or(Time::MAX);
        let spans = stored.spans(window.range.start, now);

        let is_watched = is_watched(stored, &spans, now);
        // Segments bound the spend, which a threshold on a quantity does not watch.
        window.needs_segments = is_watched && has_alert(stored, &spans, now, |threshold| threshold.meter.is_none());
        if emit == Emit::Everything {
            let ends = spans.iter().map(|span| span.range.end);
            window.explained_until = ends.filter(|end| self.final_at(*end) <= now).max().unwrap_or(Time(0));
        }
        let has_statements = !window.rows.is_empty() || spans.iter().any(|span| span.range.end <= now);
        (self.head.headroom, self.has_old_headroom) = (Headroom::default(), false);
        if is_watched || has_statements {
            // The headroom of such a meter depends on what the stored tallies have.
            let folds_all = is_watched && self.settings.meters.iter().any(|it| !it.aggregation().adds_up());
            let max_unfolded = if folds_all { 0 } else { MAX_UNFOLDED };
            for slice in window.slices.iter_mut().filter(|slice| slice.unfolded() > max_unfolded) {
                self.slices().fold(slice, stored)?;
            }
            if !is_watched && stored.grants.is_empty() {
                window.leave_out_running(&spans, now);
            }
            let mut contract = Cow::Borrowed(stored);
            let running = self.emit_due(&mut contract, &window, emit)?;
            self.head.headroom.note_prices(&spans, &self.settings.meters);
            if folds_all && !self.head.headroom.is_unlimited() {
                self.head.headroom.mark_folded();
            }
            let mut levels = running.iter().flat_map(|period| &period.levels);
            self.head.headroom.accrues = levels.any(|meter| self.head.headroom.watches(meter));
            self.head.headroom.note_segments(running);
            if let Cow::Owned(contract) = contract {
                self.set_contract(contract)?;
            }
        }

        let (closed, open): (Vec<_>, Vec<_>) = spans.iter().partition(|span| self.final_at(span.range.end) <= now);
        let expiry = closed.first().map(|span| self.removal_at(span.whole.end));
        let accrual = self.head.headroom.accrues.then(|| self.next_accrual());
        let due = self.next_due(stored, (&spans, &window.slices), now);
        let progress = self.progress()?;
        if emit == Emit::Everything {
            progress.timer = due;
            progress.open_from = open.first().map_or(now, |span| span.range.start);
            progress.expires_at = progress.expires_at.or(expiry);
        }
        progress.timer = progress.timer.into_iter().chain(accrual).min();
        Ok(())
    }

    /// Returns the next full hour, delayed like the end of a period.
    fn next_accrual(&self) -> Time {
        let hour = Time(self.now().0 - self.now().0 % ACCRUAL_MS);
        let delayed = |hour: Time| hour.plus(self.delay_ms(hour) % ACCRUAL_MS);
        Some(delayed(hour))
            .filter(|time| *time > self.now())
            .unwrap_or_else(|| delayed(hour.plus(ACCRUAL_MS)))
    }

    /// Rates a window and emits what results. Returns the periods that are running.
    fn emit_due(&mut self, contract: &mut Cow<'_, Contract>, window: &Window, emit: Emit) -> Fallible<Vec<Rated>> {
        let (mut periods, balances) = self.rate(contract, window, false)?;
        let mut removed = window.rows.clone();
        let rows = Vec::from_iter(periods.iter().map(|period| {
            let row = removed.remove(&period_key(period.range.start, &period.subscription));
            row.unwrap_or_else(|| PeriodRow::new(period))
        }));
        for before in removed.into_values().filter(|_| emit == Emit::Everything) {
            let mut row = before.clone();
            self.withdraw(contract, &mut row)?;
            if row != before {
                self.put_period_row(&row)?;
            }
        }
        for (period, before) in periods.iter().zip(rows) {
            let mut row = before.clone();
            self.watch_thresholds(&mut row, period);
            if emit == Emit::Everything && !window.keeps(&row, period) {
                self.issue(contract, &mut row, period, window)?;
            }
            if row != before {
                self.put_period_row(&row)?;
            }
        }
        self.watch_balances(contract, &balances);
        periods.retain(|period| period.range.end > self.now());
        Ok(periods)
    }
}
