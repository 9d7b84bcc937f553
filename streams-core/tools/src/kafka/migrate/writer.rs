//! Appends rows to a changelog, unless another producer has written to it.
//!
//! An instance can start during a migration. Its writes *after* a rewritten row correctly win, but its writes between
//! the migration's read and write would be undone. So a transaction is committed only if the partition has grown by
//! exactly the migration's own records.

use super::{MigrateError, end_of};
use crate::TopicPartition;
use crate::fetch::FetchedRecord;
use crate::kafka::producer::TransactionalProducer;
use crate::kafka::upgrade::Clients;
use crate::output::OutputBuffer;

/// The timeout of a transactional call, in milliseconds.
const CALL_MS: u64 = 60_000;

pub(super) struct Writer<'a> {
    clients: &'a Clients,
    producer: TransactionalProducer,
    outbox: OutputBuffer,
    records: i64,
    transaction_bytes: usize,
}

impl<'a> Writer<'a> {
    /// Creates a writer. This resolves any transaction that an earlier run left open, and fences a run that is still
    /// active.
    pub(super) fn new(clients: &'a Clients, transaction_bytes: usize) -> Result<Self, MigrateError> {
        let id = format!("{}-migrate", clients.config.application_id);
        let producer = TransactionalProducer::new(clients.transactional_properties(&id)).map_err(sending)?;
        producer.init_transactions(CALL_MS).map_err(sending)?;
        Ok(Writer {
            clients,
            producer,
            outbox: OutputBuffer::default(),
            records: 0,
            transaction_bytes,
        })
    }

    /// Appends a copy of a record with a new value. `end` is the partition's expected end offset if no other producer
    /// writes.
    pub(super) fn add(
        &mut self,
        to: &TopicPartition,
        old: &FetchedRecord<'_>,
        value: Option<&[u8]>,
        end: &mut i64,
    ) -> Result<(), MigrateError> {
        let (topic, headers) = (self.outbox.topic(&to.topic), old.headers.clone());
        let pushed = self
            .outbox
            .push(topic, to.partition, old.timestamp_ms, old.key, value, headers, 0);
        pushed.map_err(sending)?;
        self.records += 1;
        match self.outbox.bytes() >= self.transaction_bytes {
            true => self.commit(to, end),
            false => Ok(()),
        }
    }

    pub(super) fn commit(&mut self, to: &TopicPartition, end: &mut i64) -> Result<(), MigrateError> {
        if self.records == 0 {
            return Ok(());
        }
        *end += std::mem::take(&mut self.records);
        if let Err(error) = self.send(to, *end) {
            // If this fails too, the brokers abort the transaction when it times out.
            let _ = self.producer.abort(CALL_MS);
            return Err(error);
        }
        self.producer.commit(CALL_MS).map_err(sending)?;
        // Count the marker, which the brokers write before they accept a record of the next transaction.
        *end += 1;
        self.outbox.clear();
        Ok(())
    }

    fn send(&mut self, to: &TopicPartition, end: i64) -> Result<(), MigrateError> {
        let epoch = self.producer.begin().map_err(sending)?;
        self.producer.send_all(&self.outbox).map_err(sending)?;
        self.producer.flush(CALL_MS).map_err(sending)?;
        if let Some(failed) = self.producer.reports(epoch).cause() {
            return Err(sending(failed));
        }
        // An instance that restored during the migration would keep the old rows on its disk. One that starts later
        // waits for this transaction.
        self.clients.group_now()?;
        match end_of(self.clients, to)? == end {
            true => Ok(()),
            false => Err(MigrateError::Disturbed(to.clone())),
        }
    }
}

fn sending(error: impl ToString) -> MigrateError {
    MigrateError::Sending(error.to_string())
}
