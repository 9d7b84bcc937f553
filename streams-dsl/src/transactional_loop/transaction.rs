//! What a loop's closure can do.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

use super::node::{AnyQueue, Queue};
use crate::{BoxError, EventId, Headers, NewRecord};

/// A topic that a loop sends keys `K` and values `V` to; [`LoopBuilder::output`](crate::LoopBuilder::output) makes it.
#[derive(Debug)]
pub struct LoopOutput<K, V> {
    pub(super) topic: Arc<str>,
    pub(super) types: PhantomData<fn(K, V)>,
}

/// The open transaction, as one record of a [`TransactionalLoop`](crate::TransactionalLoop) sees it. A transaction spans many records.
///
/// Nothing leaves before the closure has returned `Ok`: a record that fails has sent nothing, even when a handler passes it over. An
/// output that can't be serialized or is too large goes to the production handler.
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
    /// Kept here rather than returned by `send`, where ignoring it would lose a record.
    pub(super) mistake: Option<BoxError>,
}

impl LoopTransaction<'_> {
    /// Sends a record with the event time and the headers of the one in hand. `None` of an `Option` is null. An output of another loop
    /// fails the record in hand. Java: `KafkaProducer.send`.
    pub fn send<K: 'static, V: 'static>(&mut self, output: &LoopOutput<K, V>, key: K, value: V) {
        let record = NewRecord {
            key,
            value,
            timestamp_ms: self.timestamp_ms,
            headers: self.headers.clone(),
        };
        self.send_record(output, record);
    }

    /// As [`send`](Self::send), with an event time and headers of its own. A negative time fails the record in hand.
    pub fn send_record<K: 'static, V: 'static>(&mut self, output: &LoopOutput<K, V>, record: NewRecord<K, V>) {
        let topic = &output.topic;
        let queue = self.queues.iter_mut().find(|(own, _)| Arc::ptr_eq(own, topic));
        let queue = queue.and_then(|(_, queue)| (&mut **queue as &mut dyn Any).downcast_mut::<Queue<K, V>>());
        let mistake = match (queue, record.timestamp_ms) {
            (Some(queue), 0..) => return queue.records.push(record),
            (Some(_), time_ms) => format!("a record for {topic} has the negative event time {time_ms}"),
            (None, _) => format!("the output {topic} belongs to another loop: declare it with `output` of this one"),
        };
        self.mistake.get_or_insert(mistake.into());
    }

    /// Topic, partition and offset of the record in hand. They are the same after a rewind, so they serve as the id for an inbox and as
    /// an idempotency key.
    #[must_use]
    pub fn event_id(&self) -> &EventId {
        &self.event_id
    }

    /// Asks for a commit soon after this record, without waiting for `commit.interval.ms`. Java: `ProcessingContext.commit`.
    pub fn request_commit(&mut self) {
        self.wants_commit = true;
    }
}
