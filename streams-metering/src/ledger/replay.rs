//! Connects the ledger's processor to its [`Guard`].

use std::sync::Arc;
use std::time::Duration;

use streams_core::stores::timers_reached_ms;
use streams_dsl::prelude::*;

use super::adoption::Remembered;
use super::book::Book;
use super::guard::Guard;
use super::rows::StoreRows;
use super::{ADOPTION_TIMER, AccountRow, Context, Fallible, Ledger, TIMERS_STORE};
use crate::Time;
use crate::pipeline::now;

/// Accounts without input are examined in steps of this many, so that no commit waits for all of them.
const STEP: usize = 500;
const STEP_INTERVAL: Duration = Duration::from_millis(100);

impl Ledger {
    pub(super) fn open_guard(&mut self, cx: &mut Context<'_>) -> Fallible {
        let guard = Guard::open(cx, self.settings.readers.issued.get())?;
        // A punctuation also makes a task without input commit that it has caught up, so the next start reads no statements.
        if self.settings.readers.issued.get().is_some() {
            cx.schedule_every(STEP_INTERVAL, PunctuationType::WallClockTime);
        }
        (self.guard, self.has_stepped) = (guard.map(Into::into), false.into());
        Ok(())
    }

    /// Examines the next accounts. Returns whether the task has caught up with the topic.
    pub(super) fn examine_next(&self, cx: &mut Context<'_>) -> Fallible<bool> {
        let Some(guard) = &self.guard else { return Ok(true) };
        let (guard, now) = (&mut *guard.borrow_mut(), now(cx));
        for customer in Vec::from_iter(guard.unexamined.iter().take(STEP).cloned()) {
            self.examine(cx, guard, &customer)?;
        }
        Ok(guard.finish(cx, now))
    }

    fn examine(&self, cx: &mut Context<'_>, guard: &mut Guard, customer: &String) -> Fallible {
        let stores = self.stores()?;
        let account = match stores.accounts.get(cx, customer)?.map(|row| row.value) {
            None => None,
            Some(AccountRow::Json(_)) => Some(Remembered::in_format_1()),
            Some(AccountRow::Head(mut head)) => {
                let (store, now) = (&stores.ledger, head.as_of);
                let mut rows = StoreRows { cx, store, now };
                Some(Book::open(&mut rows, &self.settings, customer, &mut head).remembered()?)
            }
        };
        guard.examine(customer, account.as_ref());
        set_timer(cx, guard, customer)
    }

    /// Examines an account before its first change, and adopts the approvals that are due.
    pub(super) fn catch_up(&self, cx: &mut Context<'_>, customer: &String, now: Time) -> Fallible {
        let Some(guard) = &self.guard else { return Ok(()) };
        if !self.has_stepped.replace(true) {
            self.examine_next(cx)?;
        }
        if guard.borrow().unexamined.contains(customer) {
            self.examine(cx, &mut guard.borrow_mut(), customer)?;
        }
        loop {
            let Some(period) = guard.borrow_mut().take_due(customer, now) else {
                return Ok(());
            };
            let issued = Arc::clone(&guard.borrow().issued);
            if let Some(approved) = issued.customers.get(customer).and_then(|it| it.approved.get(&period)) {
                self.change(cx, customer, now, |book| book.adopt(approved))?;
            }
            set_timer(cx, &guard.borrow(), customer)?;
        }
    }
}

fn set_timer(cx: &mut Context<'_>, guard: &Guard, customer: &String) -> Fallible {
    let Some(due) = guard.next_adoption(customer) else {
        return Ok(());
    };
    let timers = cx.timers(TIMERS_STORE)?;
    // A later timer does no harm, because any change of the account adopts first.
    let due = due.max(now(cx).max(Time(timers_reached_ms(&timers))).just_after());
    timers.set(cx, customer, Timer::event_time(due.0).with_id(ADOPTION_TIMER))
}
