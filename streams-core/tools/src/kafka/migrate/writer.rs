//! Appends rows to a changelog, unless another producer has written to it.
//!
//! An instance can start during a migration. Its writes *after* a rewritten row correctly win, but its writes between
//! the migration's read and write would be undone. So a transaction is committed only if the partition has grown by
//! exactly the migration's own records.

use super::{MigrateError, end_of};
use crate::TopicPartition;
use crate::fetch::FetchedRecord;
use crate::kafka::appender::Appender;
use crate::kafka::upgrade::Clients;

pub(super) struct Writer<'a> {
    clients: &'a Clients,
    appender: Appender,
    records: i64,
    transaction_bytes: usize,
}

impl<'a> Writer<'a> {
    pub(super) fn new(clients: &'a Clients, transaction_bytes: usize) -> Result<Self, MigrateError> {
        Ok(Writer {
            clients,
            appender: Appender::new(clients, "migrate").map_err(sending)?,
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
        let pushed = self
            .appender
            .push((to, old.timestamp_ms), [old.key, value], old.headers.clone());
        pushed.map_err(sending)?;
        self.records += 1;
        match self.appender.bytes() >= self.transaction_bytes {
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
            self.appender.abort();
            return Err(error);
        }
        self.appender.commit().map_err(sending)?;
        // Count the marker, which the brokers write before they accept a record of the next transaction.
        *end += 1;
        Ok(())
    }

    fn send(&mut self, to: &TopicPartition, end: i64) -> Result<(), MigrateError> {
        self.appender.send().map_err(sending)?;
        // An instance that restored during the migration would keep the old rows on its disk. One that starts later
        // waits for this transaction.
        self.clients.whole_group()?;
        match end_of(self.clients, to)? == end {
            true => Ok(()),
            false => Err(MigrateError::Disturbed(to.clone())),
        }
    }
}

fn sending(error: impl ToString) -> MigrateError {
    MigrateError::Sending(error.to_string())
}
