//! Brings an account up to date: emits what is due, and sets its timer.

use super::Fallible;
use super::book::Book;
use super::window::{PeriodRow, Window, period_key};
use crate::Time;
use crate::rating::{Contract, Headroom};

/// While a threshold or a balance is watched, levels accrue at this interval.
const ACCRUAL_MS: i64 = 3_600_000;
/// A rating for alerts, which is likely to be repeated, first folds more new facts than this.
const MAX_UNFOLDED: u32 = 32;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Emit {
    Alerts,
    Everything,
}

impl Book<'_> {
    /// Notes that the facts or the contract have changed from `time` on. Returns whether a correction was already waiting.
    pub(super) fn note_change(&mut self, time: Time) -> bool {
        let known = self.head.changed_from;
        self.head.changed_from = Some(known.map_or(time, |known| known.min(time)));
        known.is_some()
    }

    pub(super) fn settle(&mut self, emit: Emit) -> Fallible {
        let stored = &*self.contract()?;
        let (now, grace_ms) = (self.now(), self.settings.grace_ms);
        let changed_from = self.head.changed_from.take_if(|_| emit == Emit::Everything);
        let from = self.progress()?.open_from.min(changed_from.unwrap_or(now));
        let mut window = self.window(stored, from)?;
        window.unchanged_until = changed_from.or(self.head.changed_from).unwrap_or(Time::MAX);
        let spans = stored.spans(window.range.start, now);

        let is_watched = stored.grants.values().any(|credit| credit.terms.low_balance.is_some())
            || spans.iter().any(|span| !span.plan_at(now).plan.thresholds.is_empty());
        let has_statements = !window.rows.is_empty() || spans.iter().any(|span| span.range.end <= now);
        self.head.headroom = Headroom::default();
        if is_watched || has_statements {
            for slice in window
                .slices
                .iter_mut()
                .filter(|slice| emit == Emit::Alerts && slice.unfolded() > MAX_UNFOLDED)
            {
                self.slices().fold(slice, stored)?;
            }
            let mut contract = stored.clone();
            let levels = self.emit_due(&mut contract, &window, emit)?;
            self.head.headroom.note_prices(&spans);
            self.head.headroom.accrues = levels.iter().any(|meter| self.head.headroom.watches(meter));
            self.set_contract(contract)?;
        }

        let (closed, open): (Vec<_>, Vec<_>) = spans.iter().partition(|span| span.range.end.plus(grace_ms) <= now);
        let mut next = Vec::from_iter(
            self.head
                .headroom
                .accrues
                .then(|| Time(now.0 - now.0 % ACCRUAL_MS + ACCRUAL_MS)),
        );
        let expiry = closed.first().map(|span| self.settings.expiry(span.whole.end));
        let progress = self.progress()?;
        match emit {
            Emit::Alerts => next.extend(progress.timer),
            Emit::Everything => {
                next.extend(open.iter().map(|span| span.range.end.plus(grace_ms)));
                next.extend(Some(stored.segment(now).0.end).filter(|cut| *cut < Time::MAX));
                progress.open_from = open.first().map_or(now, |span| span.range.start);
                progress.expires_at = progress.expires_at.or(expiry);
            }
        }
        progress.timer = next.into_iter().min();
        Ok(())
    }

    /// Rates a window and emits what results. Returns the levels that are accruing.
    fn emit_due(&mut self, contract: &mut Contract, window: &Window, emit: Emit) -> Fallible<Vec<String>> {
        let (periods, balances) = self.rate(contract, window, false)?;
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
        let running = periods.into_iter().filter(|period| period.range.end > self.now());
        Ok(running.flat_map(|period| period.levels).collect())
    }
}
