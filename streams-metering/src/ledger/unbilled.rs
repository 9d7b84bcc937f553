//! Measures the usage that waits for a subscription, and the statements that are overdue.

use std::cell::Cell;

use streams_core::stores::timers_before;
use streams_dsl::prelude::*;
use streams_dsl::{TaskContext, TimerStore};

use super::book::Book;
use super::head::AccountRow;
use super::rows::StoreRows;
use super::slices::Slice;
use super::{CORRECTIONS_TIMER, Fallible, Handles, Output};
use crate::Time;
use crate::binary;
use crate::pipeline::Metering;

/// The ledger's rows with the number of each customer's pending events start with this. The customer follows.
pub(super) const PENDING_PREFIX: &[u8] = b"\0w";
/// A statement is overdue this long after it was due.
const OVERDUE_MS: i64 = 10 * 60_000;
/// The most accounts that a task examines for overdue statements.
const MAX_EXAMINED: usize = 100;

/// The number of a task's pending events. It is read from the stores once, and then follows the changes.
#[derive(Default)]
pub(super) struct Pending(Cell<Option<i64>>);

impl Pending {
    pub(super) fn add(&self, events: i64) {
        self.0.set(self.0.get().map(|known| known + events));
    }
}

impl Book<'_> {
    /// Notes when the pending events of a slice are to be rejected.
    pub(super) fn watch_pending(&mut self, slice: &Slice) -> Fallible {
        let due = slice.pending_until(self.settings.horizon_ms);
        let progress = self.progress()?;
        progress.pending_at = progress.pending_at.into_iter().chain(due).min();
        Ok(())
    }

    pub(super) fn change_pending(&mut self, events: i64) -> Fallible {
        if events == 0 {
            return Ok(());
        }
        let key = [PENDING_PREFIX, self.customer.as_bytes()].concat();
        let before = self.tables.get::<i64>(&key)?.unwrap_or(0);
        let after = (before + events).max(0);
        self.output.push(Output::Pending(after - before));
        match after {
            0 => self.tables.put_bytes(&key, None),
            _ => self.tables.put(&key, &after),
        }
    }
}

impl Handles {
    pub(super) fn pending_events(&self, cx: &mut TaskContext) -> Fallible<u64> {
        let mut events = self.pending.0.get().unwrap_or(0);
        if self.pending.0.get().is_none() {
            for row in self.ledger.prefix_scan(cx, PENDING_PREFIX)? {
                events += binary::decode::<i64>(&row?.1.value)?;
            }
            for row in self.old.pending.range(cx, None, None, Direction::Forward)? {
                events += row.map(|_| 1)?;
            }
            self.pending.0.set(Some(events));
        }
        Ok(u64::try_from(events).unwrap_or(0))
    }

    /// Counts the accounts that have not issued a statement which is due by the wall clock.
    pub(super) fn overdue_accounts(
        &self,
        cx: &mut TaskContext,
        timers: &TimerStore<String>,
        settings: &Metering,
    ) -> Fallible<u64> {
        let (limit, mut overdue) = (Time(cx.now_ms() - OVERDUE_MS), std::collections::BTreeSet::new());
        for (customer, timer) in timers_before(timers, cx, limit.0, MAX_EXAMINED)? {
            let is_overdue = match self.accounts.get(cx, &customer)?.map(|row| row.value) {
                Some(AccountRow::Head(mut head)) if timer.id != CORRECTIONS_TIMER => {
                    let (store, now) = (&*self.ledger, head.as_of);
                    let mut rows = StoreRows { cx, store, now };
                    let mut book = Book::open(&mut rows, settings, &customer, &mut head);
                    let (contract, closed_until) = (
                        book.contract()?,
                        now.plus(-settings.grace_ms - settings.max_spread_ms()),
                    );
                    let spans = contract.spans(closed_until, Time(timer.at_ms));
                    let mut finals = spans.iter().map(|span| book.final_at(span.range.end));
                    finals.any(|due| now < due && due < limit)
                }
                _ => true,
            };
            overdue.extend(is_overdue.then_some(customer));
        }
        Ok(overdue.len() as u64)
    }
}
