//! What a relay needs of the database that holds the outbox.

use std::fmt::Debug;

use async_trait::async_trait;

use super::choose::{Refusal, Retry};
use super::steps::{Outcome, Receipt, Slot};
use crate::error::OutboxError;

/// The rows of an outbox, as one relay sees them. [`PostgresSource`](super::PostgresSource) is ours; implement it for other tables or
/// another database, or wrap ours, and give it to `RelayConfig::with_source`, which has an example.
///
/// Each event is sent once if the source keeps three rules:
///
/// 1. A method is one transaction, and what it has answered is durable.
/// 2. A method that takes a [`Slot`] compares the epoch in that transaction. If the slot has a newer one, it changes nothing and
///    answers [`Outcome::Lost`].
/// 3. The batch numbers of a slot grow, across all its owners.
///
/// Success is [`Outcome::Done`] where nothing else is said. The source bounds its own waits.
///
/// # Errors
/// After [`OutboxError::Store`] or a panic the step may have happened or not: the relay begins anew, and finds out. An error that
/// [needs a decision](OutboxError::needs_a_decision) stops it.
#[async_trait]
pub trait OutboxSource: Debug + Send {
    /// Takes a slot below [`MAX_RELAYS`](super::MAX_RELAYS) whose owner has gone, first one with claimed rows, and raises its epoch.
    /// Answers [`Outcome::Slot`].
    async fn take_slot(&mut self) -> Result<Outcome, OutboxError>;

    /// Marks the receipt's batch as sent, and lets go what else the slot has claimed. A receipt of a batch that was never claimed is
    /// [`OutboxError::DatabaseIsOlder`].
    async fn settle(&mut self, slot: Slot, receipt: Option<Receipt>) -> Result<Outcome, OutboxError>;

    /// Claims up to `most` rows that are due as the slot's next batch, none ahead of an unsent one of its aggregate
    /// ([`choose`](super::choose::choose)). Answers [`Outcome::Claimed`] and the rows, in order.
    async fn claim(&mut self, slot: Slot, most: usize) -> Result<(Outcome, Vec<ClaimedEvent>), OutboxError>;

    /// Marks a batch as sent, and keeps its receipt with the slot.
    async fn mark_sent(&mut self, slot: Slot, receipt: Receipt) -> Result<Outcome, OutboxError>;

    /// Lets a batch go that was not committed. The rows that Kafka refused wait, or are stuck, as [`SourceSettings::retry`] says.
    async fn release(&mut self, slot: Slot, batch: i64, refusals: &[Refusal]) -> Result<Outcome, OutboxError>;

    /// Renews the lease, deletes sent rows whose time is over, and looks for claims without an owner. Answers [`Outcome::Kept`].
    async fn keep_house(&mut self, slot: Slot) -> Result<Outcome, OutboxError>;

    /// Gives the slot back; one that is lost already is no failure.
    async fn leave(&mut self, slot: Slot) -> Result<Outcome, OutboxError>;

    /// What the relay's gauges show.
    async fn measure(&mut self) -> Result<Measures, OutboxError>;

    /// Called after a failure: drops a connection that may be in the middle of something.
    fn disconnect(&mut self);
}

/// A claimed row, as it is sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClaimedEvent {
    /// Its place in the order.
    pub seq: i64,
    /// Its id, sent as a header.
    pub event_id: String,
    /// Where it goes.
    pub topic: String,
    /// The partition; `None`: by the key.
    pub partition: Option<i32>,
    /// The key.
    pub key: Option<Vec<u8>>,
    /// The value.
    pub value: Option<Vec<u8>>,
    /// The headers.
    pub headers: Vec<(String, Option<Vec<u8>>)>,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
}

/// What the relay's gauges show.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Measures {
    /// The age of the oldest event that is not sent, seconds; 0 when there is none.
    pub oldest_unsent_s: f64,
    /// How many events wait for a decision.
    pub stuck: i64,
}

/// The settings of a relay that concern its source.
#[derive(Clone, Debug)]
pub struct SourceSettings {
    /// The outbox's name in Kafka.
    pub outbox: String,
    /// How long an owner that gives no sign keeps its slot, milliseconds.
    pub lease_ms: i64,
    /// How long sent events are kept, milliseconds.
    pub retention_ms: i64,
    /// When a refused event is tried again.
    pub retry: Retry,
    /// The most bytes of keys and values in a batch of several events.
    pub most_bytes: u64,
    /// Whether to go on with a database that is older than the receipts.
    pub after_restore: bool,
}
