//! Copies records to a topic and confirms their delivery.

use super::{Clients, UpgradeError, WRITE_LIMIT_MS};
use crate::kafka::clock::Clock;
use crate::kafka::producer::TransactionalProducer;
use crate::output::OutputBuffer;
use crate::topics::limits::INVALID_TIMESTAMP;

/// The number of bytes that are sent together.
const COPY_BYTES: usize = 8 << 20;

pub(in crate::kafka) struct Copier<'a> {
    from: &'a str,
    to: &'a str,
    producer: TransactionalProducer,
    epoch: u32,
    outbox: OutputBuffer,
    records: u64,
}

impl<'a> Copier<'a> {
    pub(in crate::kafka) fn new(clients: &Clients, from: &'a str, to: &'a str) -> Result<Self, UpgradeError> {
        let mut properties = clients.producer.clone();
        properties.retain(|(name, _)| name != "transactional.id");
        let producer = TransactionalProducer::new(clients.with_tokens(properties))?;
        producer.request_id();
        Ok(Copier {
            from,
            to,
            epoch: producer.begin()?,
            producer,
            outbox: OutputBuffer::default(),
            records: 0,
        })
    }

    pub(in crate::kafka) fn push<'h>(
        &mut self,
        partition: i32,
        timestamp_ms: i64,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
    ) -> Result<(), UpgradeError> {
        self.push_to(self.to, partition, timestamp_ms, key, value, headers)
    }

    /// Like [`push`](Self::push), for a copy to several topics.
    pub(in crate::kafka) fn push_to<'h>(
        &mut self,
        topic: &str,
        partition: i32,
        timestamp_ms: i64,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
    ) -> Result<(), UpgradeError> {
        let topic = self.outbox.topic(topic);
        let pushed = self.outbox.push(topic, partition, timestamp_ms, key, value, headers, 0);
        pushed.map_err(|error| self.failed(error))?;
        self.records += 1;
        if self.outbox.bytes() > COPY_BYTES {
            self.send()?;
        }
        Ok(())
    }

    /// Finishes the copy and returns the number of records written.
    pub(in crate::kafka) fn finish(mut self) -> Result<u64, UpgradeError> {
        self.send()?;
        self.producer
            .flush(WRITE_LIMIT_MS)
            .map_err(|error| self.failed(error))?;
        let reports = self.producer.reports(self.epoch);
        if let Some(failure) = reports.failed.iter().find(|failure| failure.name == INVALID_TIMESTAMP) {
            return Err(UpgradeError::Timestamp {
                topic: failure.topic.clone(),
                now: jiff::Timestamp::from_millisecond(Clock::new().now_ms()).unwrap_or_default(),
            });
        }
        if reports.acked != self.records {
            let first = reports.cause().map(ToString::to_string).unwrap_or_default();
            return Err(self.failed(format!(
                "only {} of {} records were acknowledged. {first}",
                reports.acked, self.records
            )));
        }
        Ok(self.records)
    }

    fn send(&mut self) -> Result<(), UpgradeError> {
        self.producer
            .send_all(&self.outbox)
            .map_err(|error| self.failed(error))?;
        self.outbox.clear();
        Ok(())
    }

    fn failed(&self, reason: impl ToString) -> UpgradeError {
        UpgradeError::copying(self.from, self.to, reason)
    }
}
