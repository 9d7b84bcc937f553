//! What `streams-billing` needs to run, query, explain and verify a pipeline.
//!
//! **This module is internal, and may change in any release.**
#![allow(clippy::missing_errors_doc, reason = "every error is a row that cannot be read")]

use std::any::TypeId;
use std::sync::Arc;

use streams_core::query::TaskRows;
use streams_core::topology::attachments;
use streams_dsl::prelude::*;

pub use crate::account::is_conserved;
pub use crate::credits::{add_grant, charge_credits, drawn_credits};
pub use crate::decimal::allocate;
use crate::error::{ensure, quoted};
use crate::event::Decoded;
pub use crate::import::{
    CommandOrder, Coverage, FileRecord, ImportMarker, MARKER_KEY, NewEvent, Placement, SortedCommands, UNSORTED,
    UsageOrder, UsagePlace, WRITTEN_HEADER, written,
};
pub use crate::issued::{APPROVAL_HEADER, APPROVAL_VERSION, Approval, Issued, Settlement, amounts, number_of, settle};
pub use crate::ledger::{
    AccountReader, Allowance, COMPARED, CORRECTION_DELAY_MS, Change, CommandRecord, CopiedRows, ExplainedEvent,
    ExplainedUsage, LEDGER_STORE, LevelRow, Limit, Memo, Outcome, Outcomes, Preview, RecentReject, Remembered, Series,
    SeriesPosition, SeriesQuery, SeriesRow, SubscriptionHistory, UnpricedObserver, UnpricedReading, command_records,
    compared_mark, explain_open, levels_at, migration, remembered, statement_by_id, subscriptions,
};
pub use crate::ledger::{ClosedPeriod, ExplainedLines, OpenBill, PlanInForce, StatementSummary, Workings};
pub use crate::level::Level;
use crate::meter::Aggregation;
pub use crate::output::{LinePage, split_id};
pub use crate::pipeline::naming::RecordId;
pub use crate::pipeline::revisions::Setting;
pub use crate::pipeline::{ACCOUNTS_STORE, LINES_STORE, PERIODS_STORE, RunMode, slice_facts};
use crate::pipeline::{Metered, Metering, key_of};
pub use crate::price::{adjust, item_amount, percentage_fee, price_difference, tier_amount, tier_containing};
pub use crate::rating::{Calculation, Step, StepKind, ZONE_DIFFERENCE_MS};
use crate::rules::Rules;
pub use crate::schedule::{local_days, period_boundary, period_index, share_in_days};
pub use crate::thresholds::crossed_levels;
pub use crate::time::date_in;
use crate::{AccountCommand, CloudEvent, Error, Message, Meter, Origin, Statement, Time, UsageEvent};

/// The name of the node whose output is the statements.
pub const LEDGER_NODE: &str = "metering-ledger";
/// The name of the problem that counts unpriced events.
pub const UNPRICED: &str = crate::problems::UNPRICED.name;
/// The topic that the ledger reads, without the application's id.
pub const LEDGER_INPUT: &str = "metering-by-customer-repartition";

/// Gets the record and the reason of each reject and conflict. After an abort, it gets them again.
pub type RejectObserver = Box<dyn Fn(&Origin, &str) + Send + Sync>;

/// The pipeline in a topology.
#[derive(Clone)]
pub struct Pipeline {
    settings: Arc<Metering>,
    /// Whether the usage topic has `CloudEvents`.
    reads_cloud_events: bool,
    attach: fn(Metering, &StreamsBuilder, &str, &str) -> Result<Metered, Error>,
    decode: fn(&str, Option<&[u8]>, &Headers, Time, Rules) -> Result<Decoded, BoxError>,
}

/// A topic's settings can replace a record's timestamp, and compact the records of one key.
struct KeyByTime;

impl Processor<String, Statement, String, Statement> for KeyByTime {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, Statement>,
        record: Record<'_, String, Statement>,
    ) -> Result<(), BoxError> {
        let key = format!("{} {}", record.timestamp_ms, record.value.id);
        Ok(cx.forward(Record::new(&key, record.value, record.timestamp_ms))?)
    }
}

impl Pipeline {
    pub(crate) fn new<E: UsageEvent>(settings: &Arc<Metering>) -> Self {
        Pipeline {
            settings: Arc::clone(settings),
            reads_cloud_events: TypeId::of::<E>() == TypeId::of::<CloudEvent>(),
            attach: Metering::attach::<E>,
            decode: |topic, value, headers, time, rules| {
                E::shared().deserialize(topic, value)?.decode(headers, time, rules)
            },
        }
    }

    pub(crate) fn settings(&self) -> &Metering {
        &self.settings
    }

    /// Reads a record of the usage topic.
    pub(crate) fn message(
        &self,
        value: Option<&[u8]>,
        headers: &Headers,
        timestamp: Time,
    ) -> Result<Message, BoxError> {
        let message = self
            .decoded(value, headers, timestamp, self.settings.rules_at(timestamp))?
            .message;
        Ok(message.check().map(|()| message)?)
    }

    pub(crate) fn decoded(
        &self,
        value: Option<&[u8]>,
        headers: &Headers,
        timestamp: Time,
        rules: Rules,
    ) -> Result<Decoded, BoxError> {
        (self.decode)(&self.settings.usage_topic, value, headers, timestamp, rules)
    }

    /// Checks that a record is valid, that a meter selects its new event, and that all such meters can read that.
    pub(crate) fn check_billable(&self, decoded: &Decoded, rules: Rules) -> Result<(), BoxError> {
        let meters = &self.settings.meters;
        decoded.check(meters, rules)?;
        let new = match &decoded.message {
            Message::Usage(event) => Some(event),
            Message::Correction { replacement, .. } => replacement.as_ref(),
        };
        if let Some(event) = new
            && Meter::read_all(meters, event, rules)?.is_empty()
        {
            let kind = &event.kind;
            return Err(format!("no meter selects this event of the `type` {kind:?}; add one and resend it").into());
        }
        Ok(())
    }

    /// Finds the pipeline of a topology.
    pub fn of(topology: &Topology) -> Option<Self> {
        attachments::<Self>(topology).next().cloned()
    }

    /// Returns the usage topic and the accounts topic.
    pub fn topics(&self) -> [&str; 2] {
        [&self.settings.usage_topic, &self.settings.accounts_topic]
    }

    /// Returns the names of the meters.
    pub fn meters(&self) -> impl Iterator<Item = &str> {
        self.settings.meters.iter().map(Meter::name)
    }

    /// Returns the start of a meter, if it has one.
    #[must_use]
    pub fn meter_start(&self, meter: &str) -> Option<Time> {
        self.settings.meters.iter().find(|it| it.name() == meter)?.starts
    }

    /// Returns the names of the declared limits.
    pub fn limits(&self) -> impl Iterator<Item = &str> {
        self.settings.limits.iter().map(String::as_str)
    }

    /// Fails unless the service has declared a limit with this name.
    pub fn check_limit(&self, name: &str) -> Result<(), Error> {
        let names = &self.settings.limits;
        ensure!(
            self.limits().any(|own| own == name),
            "the service has no limit {}; use one of {names:?}, or declare it with `Metering::limit`",
            quoted(name)
        );
        Ok(())
    }

    /// Returns when the new rules begin, if the service says so.
    #[must_use]
    pub fn new_rules_from(&self) -> Option<Time> {
        self.settings.new_rules_from
    }

    /// Returns whether a meter carries its value over from earlier periods.
    pub fn is_level(&self, meter: &str) -> bool {
        let mut meters = self.settings.meters.iter();
        meters.any(|it| it.name() == meter && it.aggregation() == Aggregation::Level)
    }

    /// Returns a topology with only this pipeline, which writes its statements to `topic` and discards its other outputs. A
    /// record's key is the time in milliseconds at which its statement became due, a space and the statement's id.
    pub fn alone(&self, topic: &str) -> Result<Topology, BoxError> {
        let (builder, [usage, accounts]) = (StreamsBuilder::new(), self.topics());
        let metered = (self.attach)(Metering::clone(&self.settings), &builder, usage, accounts)?;
        metered.statements.process(|| KeyByTime).to(topic);
        Ok(builder.build()?)
    }

    /// Sets the observer, unless there is one.
    pub fn observe_rejects(&self, observer: RejectObserver) {
        self.settings.readers.rejects.get_or_init(|| observer);
    }

    /// Reads an account, given its row of [`ACCOUNTS_STORE`] without the timestamp, and the state of its task.
    pub fn read<'a>(
        &'a self,
        customer: &'a str,
        row: &[u8],
        task: &'a mut TaskRows<'_>,
    ) -> Result<AccountReader<'a>, BoxError> {
        AccountReader::new(&self.settings, customer, row, task)
    }

    /// Like [`read`](Self::read), with a copy of the customer's rows.
    pub fn read_copy<'a>(
        &'a self,
        customer: &'a str,
        row: &[u8],
        rows: &'a mut CopiedRows,
    ) -> Result<AccountReader<'a>, BoxError> {
        AccountReader::new(&self.settings, customer, row, rows)
    }

    /// Returns a customer's row of [`ACCOUNTS_STORE`]. It changes with every change of the account.
    pub fn row(task: &mut TaskRows<'_>, customer: &str) -> Result<Option<Vec<u8>>, BoxError> {
        get(task, ACCOUNTS_STORE, customer)
    }

    /// Sets the source and id of `event` from a record of the usage topic, if that is the event's.
    pub fn identify(&self, event: &mut ExplainedEvent, value: Option<&[u8]>, headers: &Headers, time: Time) {
        let message = self.message(value, headers, time).ok();
        if let Some(own) = message
            .as_ref()
            .map(Message::event)
            .filter(|own| key_of(own) == event.key)
        {
            event.id = Some((own.source.clone(), own.id.clone()));
        }
    }

    /// Sets how the pipeline is run.
    pub fn run_as(&self, mode: RunMode) {
        self.settings.readers.set_mode(mode);
    }

    /// Returns the generation of the accounts topic's offsets, which is 0 outside a service.
    #[must_use]
    pub fn generation(&self) -> i64 {
        match self.settings.readers.mode() {
            RunMode::Service { generation } => generation,
            _ => 0,
        }
    }

    /// Returns the longest delay of a statement by `spread_closing`, in milliseconds.
    #[must_use]
    pub fn max_spread_ms(&self) -> i64 {
        self.settings.max_spread_ms()
    }

    /// Returns the horizon in milliseconds.
    #[must_use]
    pub fn horizon_ms(&self) -> i64 {
        self.settings.horizon_ms
    }

    /// Returns the grace period in milliseconds.
    #[must_use]
    pub fn grace_ms(&self) -> i64 {
        self.settings.grace_ms
    }

    /// Returns whether the usage topic has `CloudEvents`.
    #[must_use]
    pub fn reads_cloud_events(&self) -> bool {
        self.reads_cloud_events
    }

    /// Returns a command unless it is invalid for any account.
    pub fn check_command(&self, json: &[u8]) -> Result<AccountCommand, Error> {
        let command = AccountCommand::parse_by(json, Rules::Current)?;
        command.check(&self.settings.meters).map(|()| command)
    }

    /// Checks an event that is written `now` as far as that needs no state. Returns the id of the event that it adds or corrects.
    pub fn check_event(
        &self,
        event: &CloudEvent,
        headers: &Headers,
        (now, max_ahead_ms): (Time, i64),
    ) -> Result<String, BoxError> {
        let rules = self.settings.rules_at(now);
        let decoded = event.decode(headers, now, rules)?;
        self.check_billable(&decoded, rules)?;
        if decoded.message.time().0 - now.0 > max_ahead_ms {
            return Err(
                format!("`time` is more than {max_ahead_ms} ms after {now}; correct the sender's clock").into(),
            );
        }
        Ok(decoded.message.event().id.clone())
    }

    /// Returns the digest of the source and id in a record of the usage topic.
    #[must_use]
    pub fn event_key(&self, value: Option<&[u8]>, headers: &Headers, time: Time) -> Option<[u8; 12]> {
        Some(key_of(self.message(value, headers, time).ok()?.event()))
    }

    /// Makes the ledger compare its statements with `issued` until it has caught up with them.
    pub fn compare_with(&self, issued: Issued) {
        self.settings.readers.issued.get_or_init(|| issued.into());
    }

    /// Sets the observer of unpriced readings, unless there is one.
    pub fn observe_unpriced(&self, observer: UnpricedObserver) {
        self.settings.readers.unpriced.get_or_init(|| observer);
    }
}

/// Returns a page of a large statement's lines, unless it has expired. The first has the number 1.
pub fn line_page(task: &mut TaskRows<'_>, statement: &str, number: usize) -> Result<Option<LinePage>, BoxError> {
    let json = get(task, LINES_STORE, &LinePage::key(statement, number))?;
    Ok(json.map(|json| serde_json::from_slice(&json)).transpose()?)
}

/// Returns the value of one key in a task's store.
pub(crate) fn get(task: &mut TaskRows<'_>, store: &str, key: &str) -> Result<Option<Vec<u8>>, BoxError> {
    let (key, mut found) = (key.as_bytes().to_vec(), None);
    task.scan(store, (key.clone()..=key, Direction::Forward), &mut |_, value| {
        found = Some(value.to_vec());
        Ok(false)
    })?;
    Ok(found)
}
