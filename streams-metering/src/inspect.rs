//! What `streams-billing` needs to query, explain and verify a pipeline. Not public API.
#![allow(clippy::missing_errors_doc, reason = "every error is a row that cannot be read")]

use std::any::TypeId;
use std::sync::Arc;

use streams_dsl::prelude::*;
use streams_dsl::queries::TaskRows;

use crate::event::Decoded;
pub use crate::ledger::{
    AccountReader, Allowance, CopiedRows, ExplainedEvent, ExplainedUsage, LEDGER_STORE, Limit, Memo, Outcomes,
    RecentReject, Series, SeriesPosition, SeriesQuery, SeriesRow, migration,
};
use crate::meter::Aggregation;
pub use crate::output::split_id;
use crate::pipeline::{ACCOUNTS_STORE, Metered, Metering, key_of};
use crate::{CloudEvent, Error, Message, Meter, Origin, Statement, Time, UsageEvent};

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
    pub(crate) reads_cloud_events: bool,
    attach: fn(Metering, &StreamsBuilder, &str, &str) -> Result<Metered, Error>,
    decode: fn(&str, Option<&[u8]>, &Headers, Time) -> Result<Decoded, BoxError>,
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
            decode: |topic, value, headers, time| E::shared().deserialize(topic, value)?.decode(headers, time),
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
        let message = self.decoded(value, headers, timestamp)?.message;
        Ok(message.check().map(|()| message)?)
    }

    pub(crate) fn decoded(
        &self,
        value: Option<&[u8]>,
        headers: &Headers,
        timestamp: Time,
    ) -> Result<Decoded, BoxError> {
        (self.decode)(&self.settings.usage_topic, value, headers, timestamp)
    }

    /// Checks that a record is valid, that a meter selects its new event, and that all such meters can read that.
    pub(crate) fn check_billable(&self, decoded: &Decoded) -> Result<(), BoxError> {
        let meters = &self.settings.meters;
        decoded.check(meters)?;
        let new = match &decoded.message {
            Message::Usage(event) => Some(event),
            Message::Correction { replacement, .. } => replacement.as_ref(),
        };
        if let Some(event) = new
            && Meter::read_all(meters, event)?.is_empty()
        {
            let kind = &event.kind;
            return Err(format!("no meter selects this event of the `type` {kind:?}; add one and resend it").into());
        }
        Ok(())
    }

    /// Finds the pipeline of a topology.
    pub fn of(topology: &Topology) -> Option<Self> {
        topology.attachments::<Self>().next().cloned()
    }

    /// Returns the usage topic and the accounts topic.
    pub fn topics(&self) -> [&str; 2] {
        [&self.settings.usage_topic, &self.settings.accounts_topic]
    }

    /// Returns the names of the meters.
    pub fn meters(&self) -> impl Iterator<Item = &str> {
        self.settings.meters.iter().map(Meter::name)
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
