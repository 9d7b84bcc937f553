//! Changes one account in its task's stores, and emits the result.

use streams_core::stores::{timers_reached_ms, without_backup};
use streams_dsl::TaskContext;
use streams_dsl::prelude::*;

use super::book::Book;
use super::head::Head;
use super::rows::StoreRows;
use super::rules_date::stamp;
use super::{ALERTS, AccountRow, CORRECTION_DELAY_MS, Context, Fallible, Ledger, Output, REJECTS, TIMERS_STORE, USAGE};
use crate::pipeline::RunMode;
use crate::{Reject, RejectReason, Time, problems};

impl Ledger {
    pub(super) fn reject(&self, cx: &mut Context<'_>, record: Record<'_, String, Reject>) -> Fallible {
        let Reject {
            reason,
            origin,
            message,
            ..
        } = record.value;
        if !matches!(reason, RejectReason::Adjusted | RejectReason::Unpriced) {
            self.settings.report(cx, &problems::REJECTED, origin, message);
        }
        cx.forward_side(&REJECTS, record)
    }

    /// Publishes the counts of final periods. Those of many retries share one write.
    fn note_counts(&self, cx: &mut Context<'_>, customer: &String, (time, now): (Time, Time)) -> Fallible {
        let (timers, id) = (cx.timers(TIMERS_STORE)?, !time.0);
        if timers.get(cx, customer, id)?.is_some() {
            return Ok(());
        }
        // Only log time passes without input. In the other orders, the first retry does not wait.
        let reached = cx.log_time_ms().is_none().then(|| Time(timers_reached_ms(&timers)));
        let due = now.max(reached.unwrap_or(now)).plus(CORRECTION_DELAY_MS);
        timers.set(cx, customer, Timer::event_time(due.0).with_id(id))?;
        match reached {
            Some(_) => self.update(cx, customer, now, |book| book.publish_counts(time)),
            None => Ok(()),
        }
    }

    /// Changes an account at the time `now`, and emits what results.
    pub(super) fn update(
        &self,
        cx: &mut Context<'_>,
        customer: &String,
        now: Time,
        change: impl FnOnce(&mut Book<'_>) -> Fallible,
    ) -> Fallible {
        self.catch_up(cx, customer, now)?;
        self.change(cx, customer, now, change)
    }

    pub(super) fn change(
        &self,
        cx: &mut Context<'_>,
        customer: &String,
        now: Time,
        change: impl FnOnce(&mut Book<'_>) -> Fallible,
    ) -> Fallible {
        let (stores, mut result) = (self.stores()?, Ok(Vec::new()));
        let (record, can_wait) = (Record::new(customer, &(), now.0), cx.log_time_ms().is_some());
        let update = |cx: &mut TaskContext, row: Option<ValueAndTimestamp<AccountRow>>| {
            let (mut head, json) = match row.map(|row| row.value) {
                Some(AccountRow::Head(head)) => (head, None),
                Some(AccountRow::Json(json)) => (Box::default(), Some(json)),
                None => (Head::of_new_account(), None),
            };
            head.as_of = head.as_of.max(now);
            let old = json
                .as_ref()
                .map(|json| stores.old.take(cx, &stores.periods, (customer, json)));
            let store = &stores.ledger;
            let mut rows = StoreRows { cx, store, now };
            let mut book = Book::open(&mut rows, &self.settings, customer, &mut head);
            book.can_wait = can_wait;
            book.contracts = Some(&stores.contracts);
            let migrated = old.map_or(Ok(()), |old| book.migrate(old?));
            let json = json.filter(|_| migrated.is_err());
            result = migrated
                .and_then(|()| change(&mut book))
                .and_then(|()| book.reject_unpriced())
                .and_then(|()| book.keep_rejects())
                .and_then(|()| book.save());
            if result.is_err() {
                head.forget();
            }
            let (timestamp_ms, value) = (head.as_of.0, json.map_or(AccountRow::Head(head), AccountRow::Json));
            Ok(Some(Some(ValueAndTimestamp { value, timestamp_ms })))
        };
        // The update always returns the head, because the rows that a failed change has written cannot be undone.
        without_backup(&stores.accounts, || {
            stores.accounts.update(cx, customer, record, update)
        })?;
        let mut outputs = result?;
        if let Some(guard) = &self.guard {
            guard.borrow_mut().screen(customer, now, &mut outputs)?;
        }
        for output in outputs {
            match output {
                Output::Statement(statement) => {
                    cx.forward(record.with_value(&stamp(&self.settings, statement, now)))?;
                }
                Output::Alert(alert) => cx.forward_side(&ALERTS, record.with_value(&alert))?,
                Output::Reject(reject) => self.reject(cx, record.with_value(&reject))?,
                Output::Usage(moved) => {
                    let mut records = moved.records(customer);
                    records.try_for_each(|usage| cx.forward_side(&USAGE, record.with_value(&usage)))?;
                }
                Output::Unpriced(events) => cx.count_problem(&problems::UNPRICED, events),
                Output::Pending(events) => stores.pending.add(events),
                Output::Timer(timer) => cx.timers(TIMERS_STORE)?.set(cx, customer, timer)?,
                Output::Period(id, period, until) => {
                    stores.periods.put_until(cx, &id, period.as_deref(), until.0, record)?;
                }
                Output::Counts(id, counts, until) => {
                    let period = stores.periods.get(cx, &id)?.map(|row| row.value);
                    if let Some(mut period) = period.filter(|period| period.counts != counts) {
                        period.counts = counts;
                        stores.periods.put_until(cx, &id, Some(&period), until.0, record)?;
                    }
                }
                Output::Counted(time) => self.note_counts(cx, customer, (time, now))?,
                Output::Page(key, page, until) => {
                    let until = match self.settings.readers.mode() {
                        RunMode::Explanation => Time(i64::MAX / 2),
                        _ => until,
                    };
                    stores.lines.put_until(cx, &key, Some(&page), until.0, record)?;
                }
            }
        }
        Ok(())
    }
}
