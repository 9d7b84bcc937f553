//! The relay's interface to the database that holds the outbox.

use std::fmt::Debug;

use async_trait::async_trait;

use super::choose::{Refusal, Retry};
use super::steps::{Outcome, Receipt, Slot};
use crate::error::OutboxError;

/// One relay's access to the rows of an outbox.
///
/// [`PostgresSource`](super::PostgresSource) is the built-in implementation. For other tables or databases, implement
/// this trait or wrap that type, and pass it to `relay_config_with_source`, which has an example.
///
/// Each event is sent exactly once if the implementation follows three rules:
///
/// 1. Each method is one transaction, which is durable when the method returns.
/// 2. A method that takes a [`Slot`] checks the epoch in that transaction. If the slot has a newer epoch, it changes
///    nothing and returns [`Outcome::Lost`].
/// 3. A slot's batch numbers increase across all its owners.
///
/// Unless stated otherwise, a method returns [`Outcome::Done`] on success. The source must enforce its own timeouts.
///
/// # Errors
/// After [`OutboxError::Store`] or a panic, the step's outcome is unknown; the relay restarts and determines it. An
/// error that [needs a decision](crate::internal::needs_a_decision) stops the relay.
#[async_trait]
pub trait OutboxSource: Debug + Send {
    /// Takes an unowned slot below [`MAX_RELAYS`](super::MAX_RELAYS), preferably one with claimed rows, and increments
    /// its epoch. Returns [`Outcome::Slot`].
    async fn take_slot(&mut self) -> Result<Outcome, OutboxError>;

    /// Marks the receipt's batch as sent and releases the slot's other claims. Returns [`OutboxError::DatabaseIsOlder`]
    /// if that batch was never claimed.
    async fn settle(&mut self, slot: Slot, receipt: Option<Receipt>) -> Result<Outcome, OutboxError>;

    /// Claims up to `most` due rows as the slot's next batch, none ahead of an unsent row of its aggregate
    /// ([`choose`](super::choose::choose)). Returns [`Outcome::Claimed`] and the rows, in order.
    async fn claim(&mut self, slot: Slot, most: usize) -> Result<(Outcome, Vec<ClaimedEvent>), OutboxError>;

    /// Marks a batch as sent and stores its receipt with the slot.
    async fn mark_sent(&mut self, slot: Slot, receipt: Receipt) -> Result<Outcome, OutboxError>;

    /// Releases an uncommitted batch. Rejected rows wait or become stuck according to [`SourceSettings::retry`].
    async fn release(&mut self, slot: Slot, batch: i64, refusals: &[Refusal]) -> Result<Outcome, OutboxError>;

    /// Renews the lease, deletes expired sent rows and checks for orphaned claims. Returns [`Outcome::Kept`].
    async fn keep_house(&mut self, slot: Slot) -> Result<Outcome, OutboxError>;

    /// Releases the slot. An already lost slot is not an error.
    async fn leave(&mut self, slot: Slot) -> Result<Outcome, OutboxError>;

    /// Returns the values of the relay's gauges.
    async fn measure(&mut self) -> Result<Measures, OutboxError>;

    /// Drops the connection, whose state may be unknown. Called after a failure.
    fn disconnect(&mut self);
}

/// A claimed row, ready to be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClaimedEvent {
    /// The row's sequence number.
    pub seq: i64,
    /// The event id, sent as a header.
    pub event_id: String,
    /// The destination topic.
    pub topic: String,
    /// The partition, or `None` to partition by key.
    pub partition: Option<i32>,
    /// The key.
    pub key: Option<Vec<u8>>,
    /// The value.
    pub value: Option<Vec<u8>>,
    /// The headers.
    pub headers: Vec<(String, Option<Vec<u8>>)>,
    /// The event time, in milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
}

/// The values of the relay's gauges.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Measures {
    /// The age of the oldest unsent event in seconds, or 0 if there is none.
    pub oldest_unsent_s: f64,
    /// The number of stuck events.
    pub stuck: i64,
}

/// The relay settings that its source needs.
#[derive(Clone, Debug)]
pub struct SourceSettings {
    /// The outbox's name in Kafka.
    pub outbox: String,
    /// How long an unresponsive owner keeps its slot, in milliseconds.
    pub lease_ms: i64,
    /// How long sent events are kept, in milliseconds.
    pub retention_ms: i64,
    /// The retry policy for rejected events.
    pub retry: Retry,
    /// The maximum bytes of keys and values in a batch of several events.
    pub most_bytes: u64,
    /// Whether to continue with a database that is behind the receipts.
    pub after_restore: bool,
}
