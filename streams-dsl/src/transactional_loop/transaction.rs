//! The API available to a loop's closure.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

use super::node::{AnyQueue, Queue};
use crate::{BoxError, EventId, Headers, NewRecord};

/// An output topic of a loop, with keys `K` and values `V`. Created by
/// [`LoopBuilder::output`](crate::LoopBuilder::output).
#[derive(Debug)]
pub struct LoopOutput<K, V> {
    pub(super) topic: Arc<str>,
    pub(super) types: PhantomData<fn(K, V)>,
}

/// The current record's handle to the open transaction of a [`TransactionalLoop`](crate::TransactionalLoop). One
/// transaction spans many records.
///
/// Output is sent only after the closure returns `Ok`, so a failed record sends nothing, even if a handler skips it.
/// Output that cannot be serialized or is too large goes to the production handler.
///
/// # Example
/// ```
/// use streams_dsl::prelude::*;
///
/// let mut orders = TransactionalLoop::consume::<String, i64>(&["orders"]);
/// let copies = orders.output::<String, i64>("copies");
/// orders.process(move |order, transaction| {
///     let mut copy = NewRecord::after(&order, order.key.clone(), *order.value);
///     copy.headers.add("copy-of", Some(transaction.event_id().to_string().as_bytes()));
///     transaction.send_record(&copies, copy);
///     transaction.request_commit();
///     Ok(())
/// })?;
/// # Ok::<(), BoxError>(())
/// ```
pub struct LoopTransaction<'a> {
    pub(super) queues: &'a mut [(Arc<str>, Box<dyn AnyQueue>)],
    pub(super) event_id: EventId,
    pub(super) timestamp_ms: i64,
    pub(super) headers: &'a Headers,
    pub(super) wants_commit: bool,
    /// Stored here because a caller could ignore an error returned by `send` and lose a record.
    pub(super) mistake: Option<BoxError>,
}

impl LoopTransaction<'_> {
    /// Sends a record with the current record's event time and headers. `None` is written as null.
    ///
    /// Using another loop's output fails the current record. Java: `KafkaProducer.send`.
    pub fn send<K: 'static, V: 'static>(&mut self, output: &LoopOutput<K, V>, key: K, value: V) {
        let record = NewRecord {
            key,
            value,
            timestamp_ms: self.timestamp_ms,
            headers: self.headers.clone(),
        };
        self.send_record(output, record);
    }

    /// Sends a record like [`send`](Self::send), with its own event time and headers. A negative time fails the current
    /// record.
    pub fn send_record<K: 'static, V: 'static>(&mut self, output: &LoopOutput<K, V>, record: NewRecord<K, V>) {
        let topic = &output.topic;
        let queue = self.queues.iter_mut().find(|(own, _)| Arc::ptr_eq(own, topic));
        let queue = queue.and_then(|(_, queue)| (&mut **queue as &mut dyn Any).downcast_mut::<Queue<K, V>>());
        let mistake = match (queue, record.timestamp_ms) {
            (Some(queue), 0..) => return queue.records.push(record),
            (Some(_), time_ms) => format!("a record for {topic} has the negative event time {time_ms}"),
            (None, _) => format!("the output {topic} belongs to another loop; declare it with this loop's `output`"),
        };
        self.mistake.get_or_insert(mistake.into());
    }

    /// Returns the current record's topic, partition and offset. They are stable across rewinds, so they can serve as
    /// an inbox id or an idempotency key.
    #[must_use]
    pub fn event_id(&self) -> &EventId {
        &self.event_id
    }

    /// Requests a commit soon after this record, without waiting for `commit.interval.ms`. Java:
    /// `ProcessingContext.commit`.
    pub fn request_commit(&mut self) {
        self.wants_commit = true;
    }
}
