//! A sink that writes rows and their source offsets in one transaction.

use std::collections::BTreeMap;

use tokio_postgres::{Client, Transaction};

use crate::error::OutboxError;
use crate::inbox::InboxError;
use crate::sql;

/// A sink that writes each record to database tables exactly once, without Kafka transactions or group offsets. It
/// stores each partition's offset in the same transaction as the rows.
///
/// Start consuming at its [`positions`](Self::positions). [`write`](Self::write) skips records that are read again
/// after a crash or a rebalance, or by a zombie process. Concurrent writers of one partition wait for each other, and
/// the second skips the first one's records.
///
/// # Example
/// ```no_run
/// # async fn run(client: &mut tokio_postgres::Client, records: Vec<(i64, String)>) -> Result<(), Box<dyn std::error::Error>> {
/// use streams_outbox::OffsetSink;
/// let sink = OffsetSink::new("invoices-table");
/// let begin = sink.positions(client, "invoices").await?; // partition -> the next offset to read
/// let written = sink
///     .write(client, ("invoices", 3), &records, |record| record.0, async |transaction, new| {
///         for (_, invoice) in new {
///             transaction.execute("insert into invoices (body) values ($1)", &[invoice]).await?;
///         }
///         Ok::<_, tokio_postgres::Error>(())
///     })
///     .await?;
/// # drop((begin, written));
/// # Ok(()) }
/// ```
#[derive(Clone, Debug)]
pub struct OffsetSink {
    sink: String,
}

impl OffsetSink {
    /// Creates a sink named `sink`. A new name starts from the beginning.
    pub fn new(sink: impl Into<String>) -> Self {
        OffsetSink { sink: sink.into() }
    }

    /// Returns the next offset to read for each partition that has been written.
    ///
    /// # Errors
    /// Fails if the query fails.
    pub async fn positions(&self, client: &Client, topic: &str) -> Result<BTreeMap<i32, i64>, OutboxError> {
        let positions = "select partition, next_offset from streams_sink_offset where sink = $1 and topic = $2";
        let read = async {
            let rows = sql::query(client, positions, &[&self.sink, &topic]).await?;
            let positions = rows.iter().map(|row| Ok((row.try_get(0)?, row.try_get(1)?)));
            positions.collect::<Result<_, tokio_postgres::Error>>()
        };
        read.await.map_err(OutboxError::database("reading a sink's offsets"))
    }

    /// Writes one partition's records in offset order and returns how many were new. `work` receives only the new
    /// records and is not called if there are none.
    ///
    /// # Errors
    /// Returns the error of `work` or PostgreSQL, and writes nothing. A commit without a response may have succeeded;
    /// retry with the same records.
    pub async fn write<R, E>(
        &self,
        client: &mut Client,
        (topic, partition): (&str, i32),
        records: &[R],
        offset: impl Fn(&R) -> i64,
        work: impl AsyncFnOnce(&Transaction<'_>, &[R]) -> Result<(), E>,
    ) -> Result<usize, InboxError<E>> {
        const LOCKING: &str = "reading a sink's offset";
        let Some(last) = records.last() else { return Ok(0) };
        let transaction = client.transaction().await.map_err(OutboxError::database(LOCKING))?;
        let next = self.lock(&transaction, topic, partition).await;
        let next = next.map_err(OutboxError::database(LOCKING))?;
        let old = records.partition_point(|record| offset(record) < next);
        let new = records.get(old..).unwrap_or_default();
        if new.is_empty() {
            return Ok(0);
        }
        work(&transaction, new).await.map_err(InboxError::Work)?;
        let moved = "update streams_sink_offset set next_offset = $4, updated_at = now() where sink = $1 and topic = $2 and partition = $3";
        let next = offset(last) + 1;
        let moved = sql::execute(&transaction, moved, &[&self.sink, &topic, &partition, &next]).await;
        moved.map_err(OutboxError::database("updating a sink's offset"))?;
        let committed = transaction.commit().await;
        committed.map_err(OutboxError::database("committing a sink's rows"))?;
        Ok(new.len())
    }

    async fn lock(
        &self,
        transaction: &Transaction<'_>,
        topic: &str,
        partition: i32,
    ) -> Result<i64, tokio_postgres::Error> {
        let first = "insert into streams_sink_offset (sink, topic, partition, next_offset) values ($1, $2, $3, 0) on conflict do nothing";
        sql::execute(transaction, first, &[&self.sink, &topic, &partition]).await?;
        let lock =
            "select next_offset from streams_sink_offset where sink = $1 and topic = $2 and partition = $3 for update";
        let row = sql::query_one(transaction, lock, &[&self.sink, &topic, &partition]).await?;
        row.try_get(0)
    }
}
