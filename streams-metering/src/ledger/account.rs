//! A customer's account, and what the passing of time does to it.

use serde::{Deserialize, Serialize};

use super::books::{Books, Output};
use super::{Period, PeriodState, Stored};
use crate::{Credits, Decimal, Group, Subscription, Time};

/// A customer's current state, as stored in [`ACCOUNTS_STORE`](crate::ACCOUNTS_STORE).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// The event time of the last change.
    pub as_of: Time,
    /// The periods that are not final, oldest first.
    pub periods: Vec<Period>,
    /// What is left of the grants that are valid now.
    pub balance: Decimal,
    /// The grants.
    pub credits: Credits,
    /// The events whose time is in no period.
    pub outside_periods: Counts,
    /// The subscription from each time on, in ascending order. `None` is a cancellation.
    pub(super) terms: Vec<(Time, Option<Subscription>)>,
    /// All periods before this time have been opened.
    pub(super) opened_until: Time,
    /// Before this time there is metered usage or a draft, so the terms cannot change.
    pub(super) locked_until: Time,
    /// The current value of each level, by meter and group.
    pub(super) levels: Vec<(String, Group, Decimal)>,
    /// No pending event is older than this.
    pub(super) pending_since: Option<Time>,
    timer: Option<Time>,
}

/// Event counts by outcome.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Counts {
    /// Events, with retries and the replacements of amendments.
    pub received: u64,
    /// Events that count in the meters.
    pub billed: u64,
    /// Events that were voided or replaced.
    pub voided: u64,
    /// Retries.
    pub duplicate: u64,
    /// Rejects and conflicts.
    pub rejected: u64,
    /// Events that wait for a subscription.
    pub pending: u64,
}

impl Counts {
    /// Returns whether every received event has exactly one outcome.
    #[must_use]
    pub fn is_conserved(&self) -> bool {
        self.received == self.billed + self.voided + self.duplicate + self.rejected + self.pending
    }

    pub(super) fn add(&mut self, other: &Counts) {
        self.received += other.received;
        self.billed += other.billed;
        self.voided += other.voided;
        self.duplicate += other.duplicate;
        self.rejected += other.rejected;
        self.pending += other.pending;
    }
}

impl Account {
    /// Opens and closes the periods that are due, emits their statements, and moves final ones to their store.
    pub(super) fn advance(&mut self, books: &mut Books<'_>) -> Stored {
        self.open_periods(books);
        self.expire_pending(books)?;
        for period in &mut self.periods {
            period.raise_alerts(books);
            while let Some(statement) = period.next_statement(books) {
                books.output.push(Output::Statement(statement));
                self.locked_until = self.locked_until.max(period.end);
            }
        }
        for period in self.periods.extract_if(.., |period| period.state == PeriodState::Final) {
            books.store_period(&period)?;
        }
        let superseded = |(from, _): &&(Time, _)| *from < self.locked_until;
        let superseded = self.terms.iter().skip(1).take_while(superseded).count();
        self.terms.drain(..superseded);
        self.credits
            .remove_expired(books.now.plus(-2 * books.settings.horizon_ms));
        (self.as_of, self.balance) = (books.now, self.credits.balance(books.now));
        Ok(())
    }

    /// Returns whether time may have changed the account since its last update.
    pub(super) fn is_due(&self, now: Time) -> bool {
        self.timer.is_none_or(|timer| timer <= now)
    }

    pub(super) fn open_periods(&mut self, books: &Books<'_>) {
        while let Some((start, subscription, until)) = self.next_period().filter(|(start, ..)| *start <= books.now) {
            let mut period = Period::open(books, start..until, subscription, &self.levels);
            self.credits.charge(&mut period.drawn, &period.total, start);
            self.opened_until = period.end;
            self.periods.push(period);
        }
    }

    /// Returns the terms that differ from their predecessor.
    pub(super) fn changes(&self) -> impl Iterator<Item = &(Time, Option<Subscription>)> {
        self.terms.chunk_by(|a, b| a.1 == b.1).filter_map(<[_]>::first)
    }

    /// Returns the start of the next period to open, its subscription and the end of that subscription.
    fn next_period(&self) -> Option<(Time, &Subscription, Time)> {
        let ends = self.changes().skip(1).map(|(from, _)| *from).chain([Time::MAX]);
        let mut terms = self.changes().zip(ends);
        terms.find_map(|((from, subscription), until)| {
            let start = self.opened_until.max(*from);
            (start < until).then_some((start, subscription.as_ref()?, until))
        })
    }

    /// Returns the position in `periods` of the period that contains `time`. A final period is loaded into the list,
    /// and stays there until the next [`advance`](Self::advance).
    pub(super) fn find_period(&mut self, books: &mut Books<'_>, time: Time) -> Stored<Option<usize>> {
        let position = self.periods.iter().position(|period| period.contains(time));
        if position.is_some() || time >= self.opened_until {
            return Ok(position);
        }
        let period = books.period_before(time)?.filter(|period| period.contains(time));
        Ok(period.map(|period| self.insert(period)))
    }

    /// Loads all final periods that start after `time`.
    pub(super) fn load_periods_after(&mut self, books: &mut Books<'_>, time: Time) -> Stored {
        let mut before = self.opened_until;
        while let Some(period) = books.period_before(before)?.filter(|period| period.start > time) {
            before = period.start.plus(-1);
            if !self.periods.iter().any(|loaded| loaded.start == period.start) {
                self.insert(period);
            }
        }
        Ok(())
    }

    fn insert(&mut self, period: Period) -> usize {
        let position = self.periods.partition_point(|other| other.start < period.start);
        self.periods.insert(position, period);
        position
    }

    /// Returns the next time at which the account changes without input, if that differs from its timer. A timer that
    /// is no longer needed fires without effect.
    pub(super) fn move_timer(&mut self, books: &Books<'_>) -> Option<Time> {
        let statements = self.periods.iter().map(|period| period.next_statement_at(books));
        let others = [
            self.next_period().map(|(start, ..)| start),
            self.pending_since.map(|time| time.plus(books.settings.horizon_ms)),
            self.credits.next_change(books.now),
        ];
        let next = statements.chain(others).flatten().min();
        next.filter(|_| std::mem::replace(&mut self.timer, next) != next)
    }
}
