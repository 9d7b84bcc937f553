//! The processor that keeps each customer's facts, and issues what their rating gives.
//!
//! The stores and their keys are described in [`rows`].

mod adoption;
mod alerts;
mod align;
mod allowance;
mod assignment;
mod bills;
mod book;
mod closing;
mod command_ids;
mod commands;
mod contract;
mod counted;
mod decision;
mod expiry;
mod explain;
mod guard;
mod head;
mod migration;
mod notices;
pub(crate) mod outcomes;
pub(crate) mod page;
mod past_statements;
mod query;
mod read_ahead;
mod rejects;
mod remarks;
mod replay;
mod rows;
mod rules_date;
mod series;
mod settle;
mod slices;
mod statements;
mod subscriptions;
#[cfg(test)]
mod tests;
mod unbilled;
mod update;
mod usage;
mod window;

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use streams_core::codec::MetadataKey;
use streams_core::processor::{operator, restamp_rejected_outputs};
use streams_core::query::ComputedValues;
use streams_dsl::internal::{set_computed_values, set_definitions};
use streams_dsl::prelude::*;
use streams_dsl::serdes::Utf8;
use streams_dsl::{ReadAhead, Upcoming};

pub use self::adoption::Remembered;
pub use self::allowance::{Allowance, Limit};
use self::assignment::KnownSelectors;
pub use self::assignment::{UnpricedObserver, UnpricedReading};
pub use self::bills::{ClosedPeriod, ExplainedLines, OpenBill, PlanInForce, StatementSummary, Workings};
pub(crate) use self::command_ids::CommandId;
use self::contract::ParsedContracts;
pub use self::explain::{ExplainedEvent, ExplainedUsage};
use self::guard::Guard;
pub use self::guard::{COMPARED, compared_mark};
pub(crate) use self::head::{AccountRow, AccountRowSerde};
use self::migration::{MEMBERS_STORE, Member, OldStores, PENDING_STORE};
use self::outcomes::Report;
pub use self::outcomes::{CommandRecord, Outcome, Preview};
pub use self::query::{
    AccountReader, CopiedRows, Outcomes, command_records, explain_open, levels_at, migration, remembered,
    statement_by_id, subscriptions,
};
pub use self::rejects::RecentReject;
pub use self::rows::LEDGER_STORE;
pub(crate) use self::rules_date::RulesStamp;
pub use self::series::{LevelRow, Series, SeriesPosition, SeriesQuery, SeriesRow};
use self::settle::Emit;
pub use self::slices::Memo;
pub use self::subscriptions::{Change, SubscriptionHistory};
use self::unbilled::{PENDING_PREFIX, Pending};
pub use self::usage::CORRECTION_DELAY_MS;
use crate::binary;
use crate::meter::Reading;
use crate::output::LinePage;
use crate::pipeline::wire::{COMMAND_HEADER, Entry, GENERATION_HEADER, Usage};
use crate::pipeline::{ACCOUNTS_STORE, LINES_STORE, Metering, PERIODS_STORE, RunMode, counter, now, revisions};
use crate::rating::{Fact, FactKind};
use crate::{Account, Alert, CountedUsage, Counts, Period, Reject, Statement, Time, problems};

pub(crate) const ALERTS: SideOutput<String, Alert> = SideOutput::new("metering-alerts");
pub(crate) const REJECTS: SideOutput<String, Reject> = SideOutput::new("metering-rejects");
pub(crate) const USAGE: SideOutput<String, CountedUsage> = SideOutput::new("metering-usage");
pub(crate) const CONFLICT: &str = "its id belongs to an event with other content; send it with a new id";

const TIMERS_STORE: &str = "metering-timers";
/// The id of the timer that ends a batch of late changes. The account's own timer has the id 0.
const CORRECTIONS_TIMER: i64 = 1;
/// The id of the timer that continues to move counted usage to other periods.
const RECOUNT_TIMER: i64 = 2;
/// The id of the timer at which a reconciled period adopts the issued statements.
const ADOPTION_TIMER: i64 = 3;
/// The log time between two steps of work that reads many facts. It leaves the task time for other customers.
const STEP_INTERVAL_MS: i64 = 500;

type Context<'a> = ProcessorContext<'a, String, Statement>;
pub(crate) type Fallible<T = ()> = Result<T, BoxError>;

/// What a change of an account causes outside its own rows.
enum Output {
    Statement(Statement),
    Alert(Alert),
    Reject(Reject),
    Usage(counted::Move),
    /// Events that no charge prices.
    Unpriced(u64),
    /// A change of the number of pending events.
    Pending(i64),
    Timer(Timer),
    /// A row of the final periods, with its expiry.
    Period(String, Option<Box<Period>>, Time),
    /// New counts for a row of the final periods, with its expiry.
    Counts(String, Counts, Time),
    /// The counts of the final periods that contain this time have changed.
    Counted(Time),
    /// A page of a statement's lines, with its expiry.
    Page(String, LinePage, Time),
}

/// Adds the ledger's stores and returns their names.
pub(crate) fn add_stores(builder: &StreamsBuilder, settings: &Arc<Metering>) -> [&'static str; 7] {
    fn before_zero(key: &[u8]) -> Option<&[u8]> {
        key.split(|byte| *byte == 0).next()
    }
    fn customer(key: &[u8]) -> Option<&[u8]> {
        key.strip_prefix(PENDING_PREFIX).or_else(|| before_zero(key))
    }
    fn before_slashes<const N: usize>(key: &[u8]) -> Option<&[u8]> {
        key.rsplitn(N + 1, |byte| *byte == b'/').nth(N)
    }
    let (ttl, shared) = (
        Duration::from_millis(settings.horizon_ms.unsigned_abs()),
        Arc::clone(settings),
    );
    let view = ComputedValues::new((String::shared(), Account::shared()), move |key, row, rows| {
        query::account(&shared, key, row, rows)
    });
    let mut accounts = Stores::key_value_with::<String, _>(ACCOUNTS_STORE, Utf8, AccountRowSerde);
    set_computed_values(&mut accounts, view);
    set_definitions(&mut accounts, settings.definitions());
    let ledger = Stores::key_value::<Vec<u8>, Vec<u8>>(LEDGER_STORE);
    builder
        .add_state_store(accounts.caching(true).partitioned_by_key())
        .add_state_store(ledger.caching(true).partitioned_by(customer))
        .add_state_store(Stores::ttl::<String, Period>(PERIODS_STORE, ttl).partitioned_by(before_slashes::<1>))
        .add_state_store(Stores::ttl::<String, LinePage>(LINES_STORE, ttl).partitioned_by(before_slashes::<3>))
        .add_state_store(Stores::ttl::<Vec<u8>, Member>(MEMBERS_STORE, ttl).partitioned_by(before_zero))
        .add_state_store(Stores::key_value::<Vec<u8>, Usage>(PENDING_STORE).partitioned_by(before_zero))
        .add_state_store(Stores::timers::<String>(TIMERS_STORE));
    [
        ACCOUNTS_STORE,
        PERIODS_STORE,
        MEMBERS_STORE,
        PENDING_STORE,
        TIMERS_STORE,
        LEDGER_STORE,
        LINES_STORE,
    ]
}

/// Advances the time that a task's usage has reached, and returns it. Only in arrival order can commands be far ahead of it, and
/// the periods of the usage that has yet to arrive must not expire.
fn usage_clock(cx: &mut Context<'_>, time_ms: i64) -> Time {
    if cx.processing_order() != ProcessingOrder::Arrival {
        return Time::MAX;
    }
    let clock = operator::operator_time(cx, MetadataKey::MeteringUsage.text());
    Time(operator::advance_clock(cx, clock, time_ms))
}

/// Returns the generation of a command's offset.
fn generation(headers: &Headers) -> i64 {
    let bytes = headers
        .last(GENERATION_HEADER)
        .and_then(|header| header.value.as_deref()?.first_chunk());
    bytes.map_or(0, |bytes| i64::from_be_bytes(*bytes))
}

struct Handles {
    accounts: Rc<KeyValueStore<String, AccountRow>>,
    ledger: Rc<KeyValueStore<Vec<u8>, Vec<u8>>>,
    periods: Rc<TtlStore<String, Period>>,
    lines: Rc<TtlStore<String, LinePage>>,
    old: OldStores,
    billed: metrics::Counter,
    pending: Pending,
    charges: KnownSelectors,
    contracts: RefCell<ParsedContracts>,
}

pub(crate) struct Ledger {
    settings: Arc<Metering>,
    stores: Option<Rc<Handles>>,
    /// Present if the task has started behind the topic of statements.
    guard: Option<RefCell<Guard>>,
    /// Whether the guard has examined its first accounts.
    has_stepped: Cell<bool>,
}

impl Processor<String, Entry, String, Statement> for Ledger {
    fn init(&mut self, cx: &mut Context<'_>) -> Fallible {
        restamp_rejected_outputs(cx);
        usage_clock(cx, -1);
        rules_date::record(cx, &self.settings)?;
        self.settings.warn(cx.processing_order());
        let stores = Rc::new(Handles {
            accounts: cx.key_value_store(ACCOUNTS_STORE)?,
            ledger: cx.key_value_store(LEDGER_STORE)?,
            periods: cx.ttl_store(PERIODS_STORE)?,
            lines: cx.ttl_store(LINES_STORE)?,
            old: OldStores {
                members: cx.ttl_store(MEMBERS_STORE)?,
                pending: cx.key_value_store(PENDING_STORE)?,
            },
            billed: counter("billed"),
            pending: Pending::default(),
            charges: KnownSelectors::default(),
            contracts: RefCell::default(),
        });
        self.stores = Some(Rc::clone(&stores));
        let (shared, settings, timers) = (Rc::clone(&stores), Arc::clone(&self.settings), cx.timers(TIMERS_STORE)?);
        cx.watch_problem(&problems::PENDING, move |cx| shared.pending_events(cx));
        cx.watch_problem(&problems::OVERDUE, move |cx| {
            stores.overdue_accounts(cx, &timers, &settings)
        });
        if matches!(self.settings.readers.mode(), RunMode::Service { .. }) {
            revisions::record(cx, &self.settings);
        }
        self.open_guard(cx)
    }

    fn punctuate(&mut self, cx: &mut Context<'_>, id: PunctuatorId, _: i64) -> Fallible {
        if self.examine_next(cx)? {
            cx.cancel(id);
        }
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, String, Entry>) {
        if let Some(stores) = &self.stores {
            read_ahead::request_rows(stores, rows, record);
        }
    }

    fn process(&mut self, cx: &mut Context<'_>, record: Record<'_, String, Entry>) -> Fallible {
        let (customer, now) = (record.key, now(cx));
        if matches!(record.value, Entry::Added(_) | Entry::Facts(_) | Entry::Change { .. }) {
            usage_clock(cx, record.timestamp_ms);
        }
        match record.value {
            // An invalid command can be the first that is known of its customer.
            Entry::Reject(reject, None) if record.headers.last(COMMAND_HEADER).is_some() => {
                let id = record
                    .headers
                    .last(COMMAND_HEADER)
                    .and_then(|header| header.value.as_deref());
                self.update(cx, customer, now, |book| {
                    book.output.push(Output::Reject(reject.clone()));
                    let id = id.map(str::from_utf8).transpose()?;
                    book.name_command(id, &reject.origin);
                    book.generation = generation(record.headers);
                    book.keep_outcome(id, &reject.origin, now, Report::new(Outcome::Rejected, &reject.message))
                })
            }
            Entry::Added(fact) => self.update(cx, customer, now, |book| {
                let billed = match book.add_plain(fact)? {
                    true => 1,
                    false => book.book(&[binary::decode(&fact.bytes)?])?,
                };
                let stores = self.stores()?;
                stores.billed.increment(billed);
                if billed > 0 {
                    let decoded = || binary::decode::<Fact<Reading<&str, &str>>>(&fact.bytes);
                    book.check_prices(&stores.charges, || Ok(decoded()?))?;
                }
                Ok(())
            }),
            Entry::Facts(facts) => self.book(cx, customer, facts),
            Entry::Change { remove, add } => {
                let parts = [(remove, FactKind::Voided), (add, FactKind::Added)];
                let facts = parts
                    .into_iter()
                    .filter_map(|(usage, kind)| Some(usage.clone()?.into_fact(kind)));
                self.book(cx, customer, &Vec::from_iter(facts))
            }
            Entry::Reject(reject, time) => self.on_reject(cx, record.with_value(reject), *time),
            Entry::Conflict(time) => self.on_conflict(cx, record.with_value(time)),
            Entry::Duplicate(time) => self.on_duplicate(cx, record.with_value(time)),
            Entry::Command(json, origin) => {
                self.update(cx, customer, now, |book| book.execute(json, origin, now, true))
            }
            Entry::WrittenCommand(json, origin, written) => {
                let is_history = self.settings.is_history(cx);
                self.update(cx, customer, now, |book| {
                    book.generation = generation(record.headers);
                    book.execute(json, origin, *written, is_history)
                })
            }
        }
    }

    fn on_timer(&mut self, cx: &mut Context<'_>, timer: Record<'_, String, Timer>) -> Fallible {
        if timer.value.id == ADOPTION_TIMER {
            return self.catch_up(cx, timer.key, Time(timer.value.at_ms));
        }
        let usage_until = usage_clock(cx, -1);
        self.update(cx, timer.key, Time(timer.value.at_ms), |book| {
            // The statements must not depend on whether the stream of counted usage is used.
            if timer.value.id == RECOUNT_TIMER {
                return book.recount_from(Time::MAX);
            }
            // The id of a timer that publishes counts is the complement of their time.
            if timer.value.id < 0 {
                return book.publish_counts(Time(!timer.value.id));
            }
            // Retries alone need no correction.
            if timer.value.id == CORRECTIONS_TIMER
                && book.head.changed_from.take_if(|from| *from == Time::MAX).is_some()
            {
                return Ok(());
            }
            book.has_timer_fired = timer.value.id == 0;
            if book.has_timer_fired && book.postpone_closing()? {
                return Ok(());
            }
            book.settle(Emit::Everything)?;
            let (progress, now) = (book.progress()?.clone(), book.now());
            let is_due = |due: Option<Time>| due.is_some_and(|due| due <= now);
            is_due(progress.deferred_at)
                .then(|| book.execute_deferred())
                .transpose()?;
            is_due(progress.pending_at).then(|| book.reject_pending()).transpose()?;
            is_due(progress.expires_at)
                .then(|| book.expire(usage_until))
                .transpose()?;
            (is_due(progress.expires_at) || is_due(progress.history_at))
                .then(|| book.expire_history())
                .transpose()?;
            Ok(())
        })
    }
}

impl Ledger {
    pub(crate) fn new(settings: &Arc<Metering>) -> Self {
        Ledger {
            settings: Arc::clone(settings),
            stores: None,
            guard: None,
            has_stepped: Cell::new(false),
        }
    }

    fn stores(&self) -> Fallible<&Handles> {
        Ok(self.stores.as_ref().ok_or("the ledger is not initialized")?)
    }

    fn book(&self, cx: &mut Context<'_>, customer: &String, mut facts: &[Fact]) -> Fallible {
        let (stores, now) = (self.stores()?, now(cx));
        if let [void, rest @ ..] = facts
            && void.kind == FactKind::Voided
            && stores.old.take_rejected(cx, customer, void)?
        {
            facts = rest;
        }
        self.update(cx, customer, now, |book| {
            let billed = book.book(facts)?;
            stores.billed.increment(billed);
            let added = facts.last().filter(|fact| billed > 0 && fact.kind == FactKind::Added);
            added.map_or(Ok(()), |fact| book.check_prices(&stores.charges, || Ok(fact)))
        })
    }
}
