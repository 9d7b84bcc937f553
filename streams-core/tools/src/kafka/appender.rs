//! Writes records in transactions, for tools that must not write one twice.

use super::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use super::upgrade::Clients;
use crate::codec::OutputRange;
use crate::output::OutputBuffer;
use crate::{BoxError, TopicPartition};

/// The timeout of a transactional call, in milliseconds.
const CALL_MS: u64 = 60_000;

/// A transactional producer with the records of its next transaction.
pub struct Appender {
    producer: TransactionalProducer,
    buffer: OutputBuffer,
    /// The number of records in the buffer that were sent.
    sent: usize,
}

#[allow(clippy::missing_errors_doc, reason = "every error is one of the Kafka client")]
impl Appender {
    /// Creates the producer `APP-NAME`. This resolves any transaction that an earlier run left open, and fences a run that is still
    /// active.
    pub fn new(clients: &Clients, name: &str) -> Result<Self, BoxError> {
        Self::with_id(clients, &format!("{}-{name}", clients.config.application_id))
    }

    pub(super) fn with_id(clients: &Clients, transactional_id: &str) -> Result<Self, BoxError> {
        let producer = TransactionalProducer::new(clients.transactional_properties(transactional_id))?;
        producer.init_transactions(CALL_MS)?;
        Ok(Appender {
            producer,
            buffer: OutputBuffer::default(),
            sent: 0,
        })
    }

    /// Adds a record to the next transaction.
    pub fn push<'h>(
        &mut self,
        (to, timestamp_ms): (&TopicPartition, i64),
        [key, value]: [Option<&[u8]>; 2],
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
    ) -> Result<(), BoxError> {
        let topic = self.buffer.topic(&to.topic);
        self.buffer
            .push(topic, to.partition, timestamp_ms, key, value, headers, 0)?;
        Ok(())
    }

    /// Returns the size of the next transaction.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.buffer.bytes()
    }

    /// Returns whether the next transaction has no record.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.buffer.is_empty()
    }

    /// Begins a transaction unless one is open, and waits until the brokers have its records.
    pub fn send(&mut self) -> Result<(), BoxError> {
        if self.sent == 0 {
            self.producer.begin()?;
        }
        let first = std::mem::replace(&mut self.sent, self.buffer.len());
        (self.producer.send_from(&self.buffer, first)).map_err(|error| error.to_string())?;
        self.producer.flush(CALL_MS)?;
        self.producer
            .reports(self.producer.epoch())
            .cause()
            .map_or(Ok(()), |failed| Err(failed.to_string().into()))
    }

    /// Returns the offsets of what was sent.
    pub(super) fn outputs(&self) -> Vec<OutputRange> {
        self.producer.reports(self.producer.epoch()).outputs
    }

    /// Adds the offsets of a group without members to the transaction.
    pub(super) fn send_offsets(&mut self, group_id: &str, offsets: &[OffsetCommit]) -> Result<(), BoxError> {
        let group = GroupIdentity {
            group_id: group_id.to_owned(),
            member_id: String::new(),
            member_epoch: -1,
            instance_id: None,
        };
        Ok(self.producer.send_offsets(offsets, &group, CALL_MS)?)
    }

    /// Commits what was sent.
    pub fn commit(&mut self) -> Result<(), BoxError> {
        self.producer.commit(CALL_MS)?;
        self.buffer.clear();
        self.sent = 0;
        Ok(())
    }

    /// Aborts what was sent. If that fails, the brokers abort the transaction when it times out.
    pub fn abort(&mut self) {
        let _ = self.producer.abort(CALL_MS);
        self.sent = 0;
    }
}
