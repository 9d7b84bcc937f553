//! The rows of an account that are too many to keep in the account's own row.

use std::rc::Rc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use streams_dsl::TaskContext;
use streams_dsl::prelude::*;

use super::{Account, Context, Period, Stored};
use crate::pipeline::wire::{Usage, binary_by_default};
use crate::pipeline::{ACCOUNTS_STORE, Metering, PERIODS_STORE, counter};
use crate::{Alert, Decimal, Origin, Reject, RejectReason, Statement, Time};

pub(super) const TIMERS_STORE: &str = "metering-timers";
/// Usage that waits for a subscription, by customer, time and event key.
const PENDING_STORE: &str = "metering-pending";
/// The multisets behind minimum, maximum, latest and distinct meters, and the keys of rejected events.
const MEMBERS_STORE: &str = "metering-members";

/// How often a value occurs in a multiset.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Member {
    pub(super) count: i64,
    pub(super) value: Decimal,
}
binary_by_default!(Member);

/// Adds the ledger's stores and returns their names.
pub(crate) fn add_stores(builder: &StreamsBuilder, settings: &Metering) -> [&'static str; 5] {
    fn before_zero(key: &[u8]) -> Option<&[u8]> {
        key.split(|byte| *byte == 0).next()
    }
    fn before_last_slash(key: &[u8]) -> Option<&[u8]> {
        key.rsplitn(2, |byte| *byte == b'/').nth(1)
    }
    let ttl = Duration::from_millis(settings.horizon_ms.unsigned_abs());
    let accounts = Stores::key_value::<String, Account>(ACCOUNTS_STORE);
    builder
        .add_state_store(accounts.caching(true).partitioned_by_key())
        .add_state_store(Stores::ttl::<String, Period>(PERIODS_STORE, ttl).partitioned_by(before_last_slash))
        .add_state_store(Stores::ttl::<Vec<u8>, Member>(MEMBERS_STORE, ttl).partitioned_by(before_zero))
        .add_state_store(Stores::key_value::<Vec<u8>, Usage>(PENDING_STORE).partitioned_by(before_zero))
        .add_state_store(Stores::timers::<String>(TIMERS_STORE));
    [
        ACCOUNTS_STORE,
        PERIODS_STORE,
        MEMBERS_STORE,
        PENDING_STORE,
        TIMERS_STORE,
    ]
}

pub(super) struct Handles {
    pub(super) accounts: Rc<KeyValueStore<String, Account>>,
    periods: Rc<TtlStore<String, Period>>,
    members: Rc<TtlStore<Vec<u8>, Member>>,
    pending: Rc<KeyValueStore<Vec<u8>, Usage>>,
    pub(super) billed: metrics::Counter,
}

impl Handles {
    pub(super) fn new(cx: &Context<'_>) -> Result<Self, TopologyError> {
        Ok(Handles {
            accounts: cx.key_value_store(ACCOUNTS_STORE)?,
            periods: cx.ttl_store(PERIODS_STORE)?,
            members: cx.ttl_store(MEMBERS_STORE)?,
            pending: cx.key_value_store(PENDING_STORE)?,
            billed: counter("billed"),
        })
    }
}

pub(super) enum Output {
    Statement(Statement),
    Alert(Alert),
    Reject(Reject),
}

/// What one change of an account can read and write.
pub(super) struct Books<'a> {
    pub(super) cx: &'a mut TaskContext,
    pub(super) stores: &'a Handles,
    pub(super) settings: &'a Metering,
    pub(super) customer: &'a str,
    pub(super) now: Time,
    pub(super) output: &'a mut Vec<Output>,
}

impl Books<'_> {
    pub(super) fn reject(&mut self, reason: RejectReason, message: impl ToString, origin: &Origin) {
        let reject = Reject::new(reason, message, self.customer, origin);
        self.output.push(Output::Reject(reject));
    }

    /// Returns the expiry time of the rows for events at `time`. It is a horizon later than the last moment at which
    /// deduplication lets a change pass, because that step has its own clock.
    pub(super) fn expiry(&self, time: Time) -> Time {
        time.plus(2 * self.settings.horizon_ms)
    }

    pub(super) fn period_id(&self, start: Time) -> String {
        format!("{}/{start}", self.customer)
    }

    pub(super) fn store_period(&mut self, period: &Period) -> Stored {
        let (until, record) = (self.expiry(period.whole.end), self.record());
        let periods = &self.stores.periods;
        periods.put_until(self.cx, &period.id, Some(period), until.0, record)?;
        Ok(())
    }

    /// Returns the last final period that starts at or before `time`.
    pub(super) fn period_before(&mut self, time: Time) -> Stored<Option<Period>> {
        let (from, to) = (self.period_id(Time(0)), self.period_id(time));
        let periods = &self.stores.periods;
        for row in periods.range(self.cx, Some(&from), Some(&to), Direction::Reverse)? {
            let (id, row) = row?;
            // Another customer's name may start with this one's and a slash.
            if id.len() == to.len() {
                return Ok(Some(row.value));
            }
        }
        Ok(None)
    }

    /// Returns a key in the customer's part of a store. A customer's name has no zero byte.
    pub(super) fn key(&self, parts: &[&[u8]]) -> Vec<u8> {
        [self.customer.as_bytes(), &[0], &parts.concat()].concat()
    }

    pub(super) fn member(&mut self, key: &Vec<u8>) -> Stored<Option<Member>> {
        Ok(self.stores.members.get(self.cx, key)?.map(|row| row.value))
    }

    /// Writes a member of a multiset for events up to `time`, or deletes it if it no longer occurs.
    pub(super) fn put_member(&mut self, key: &Vec<u8>, member: &Member, time: Time) -> Stored {
        let (until, record) = (self.expiry(time), self.record());
        let member = Some(member).filter(|member| member.count > 0);
        self.stores.members.put_until(self.cx, key, member, until.0, record)?;
        Ok(())
    }

    /// Returns the first or last member whose key starts with `prefix`, and the rest of that key.
    pub(super) fn extreme_member(
        &mut self,
        prefix: &Vec<u8>,
        direction: Direction,
    ) -> Stored<Option<(String, Member)>> {
        let end = [prefix.as_slice(), &[u8::MAX]].concat();
        let mut rows = self
            .stores
            .members
            .range(self.cx, Some(prefix), Some(&end), direction)?;
        Ok(rows.next().transpose()?.map(|(key, row)| {
            let text = String::from_utf8_lossy(key.get(prefix.len()..).unwrap_or_default());
            (text.into_owned(), row.value)
        }))
    }

    pub(super) fn is_pending(&mut self, usage: &Usage) -> Stored<bool> {
        let key = self.pending_key(usage);
        self.stores.pending.read(self.cx, &key, |row| row.is_some())
    }

    pub(super) fn set_pending(&mut self, usage: &Usage, is_pending: bool) -> Stored {
        let (key, record) = (self.pending_key(usage), self.record());
        let value = is_pending.then(|| usage.clone());
        self.stores.pending.put(self.cx, &key, value, record).map(drop)
    }

    /// Returns the pending usage from `time` on, oldest first. Later writes do not affect the iterator.
    pub(super) fn pending(&mut self, time: Time) -> Stored<impl Iterator<Item = Stored<Usage>> + use<>> {
        let (from, to) = (self.key(&[&time.0.to_be_bytes()]), self.key(&[&[u8::MAX]]));
        let pending = &self.stores.pending;
        let rows = pending.range(self.cx, Some(&from), Some(&to), Direction::Forward)?;
        Ok(rows.map(|row| Ok(row?.1.value)))
    }

    fn pending_key(&self, usage: &Usage) -> Vec<u8> {
        self.key(&[&usage.time.0.to_be_bytes(), &usage.key])
    }

    fn record(&self) -> Record<'static, (), ()> {
        Record::new(&(), &(), self.now.0)
    }
}
