//! A sink that writes rows and their source offsets in one transaction.

mod checks;

use std::collections::BTreeMap;

use tokio_postgres::{Client, Row, Transaction};

use self::checks::Checks;
use crate::error::OutboxError;
use crate::inbox::InboxError;
use crate::sql;

/// A sink that writes each record to database tables exactly once. It stores each partition's offset in the same
/// transaction as the rows.
///
/// [`write`](Self::write) skips records that are read again after a crash or a rebalance, or by a zombie process.
/// Concurrent writers of one partition wait for each other, and the second skips the first one's records.
///
/// In a topology, the sink stops the stream thread with [`OutboxError::SinkMismatch`] if its topic was recreated or its
/// database has lost rows. A consumer of your own has no such checks, and must start at the sink's
/// [`positions`](Self::positions).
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
///
/// # When the sink stops
///
/// No error handler can skip these cases:
///
/// - The topic was recreated or truncated, or is on a new cluster. The topic's ID differs from the stored one, or a
///   partition ends before its stored offset. If all records are new, delete the sink's rows in `streams_sink_offset`.
///   For a copy of the old topic, set their `next_offset` to the first unwritten record and `topic_id` to null.
/// - The database was restored, or a lagging replica took over. The group's offset metadata records a later write than
///   the database has. Stop all instances and set the group's offsets to the database's.
/// - A cache or an event-time repartition reorders the records. An offset is lower than the previous one. Write the
///   records to a topic and read that, or use an inbox.
/// - Migration 0004 is missing, so the sink could not detect a recreated topic. Apply it.
///
/// A packed repartition topic has offsets that the sink rejects. Write its input to an ordinary topic.
///
/// Each write checks its own partition, and all partitions at most every 10 s. To detect a restore while no records
/// arrive, call `OffsetSink::verify` from a wall-clock punctuation.
///
/// The checks have limits:
///
/// - An offset from before migration 0004 has no topic ID until the sink next runs. If the topic was recreated in between
///   and has grown past every stored offset, it looks like a replay, which the sink skips with a warning.
/// - Offsets that were set by a tool, restored from their copy or committed by a version before 0.1.2 have no record of
///   the sink's writes. If they are ahead of the database, the sink can only warn. After restoring a database, always
///   use its offsets.
/// - A consumer of your own has no checks. Start it at `OffsetSink::positions`, also after each reconnection to the
///   database.
///
/// If the sink's topic has other offsets after the restore of a savepoint, as on another cluster, the sink stops until
/// you set `streams_sink_offset` as the error describes.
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
    /// records and is not called if there are none. Pass all rows of one offset in one call.
    ///
    /// # Errors
    /// Returns the error of `work` or PostgreSQL, and writes nothing. A commit without a response may have succeeded;
    /// retry with the same records. In a topology, also fails as [`verify`](Self::verify) does.
    pub async fn write<R, E>(
        &self,
        client: &mut Client,
        (topic, partition): (&str, i32),
        records: &[R],
        offset: impl Fn(&R) -> i64,
        work: impl AsyncFnOnce(&Transaction<'_>, &[R]) -> Result<(), E>,
    ) -> Result<usize, InboxError<E>> {
        const LOCKING: &str = "reading a sink's offset";
        let Some(next) = records.last().map(|last| offset(last) + 1) else {
            return Ok(0);
        };
        let checks = Checks {
            sink: &self.sink,
            topic,
        };
        let input = checks.before_write(client, partition, next).await?;
        let transaction = client.transaction().await.map_err(OutboxError::database(LOCKING))?;
        let stored = self.lock(&transaction, topic, partition).await;
        let stored = stored.map_err(OutboxError::database(LOCKING))?;
        if input.as_ref().is_some_and(|input| input.contradicts(&stored)) {
            drop(transaction);
            return Err(checks.explain(client, partition).await.into());
        }
        let old = records.partition_point(|record| offset(record) < stored.next_offset);
        let new = records.get(old..).unwrap_or_default();
        if !new.is_empty() {
            work(&transaction, new).await.map_err(InboxError::Work)?;
            let topic_id = input.as_ref().and_then(|input| input.topic_id.as_deref());
            let moved = self.advance(&transaction, (topic, partition), next, topic_id).await;
            moved.map_err(OutboxError::database("updating a sink's offset"))?;
            let committed = transaction.commit().await;
            committed.map_err(OutboxError::database("committing a sink's rows"))?;
        }
        if let Some(input) = input {
            input.confirm(&self.sink, next);
        }
        Ok(new.len())
    }

    /// Checks that the stored offsets of all partitions match `topic` and the progress of the application. Call it from a
    /// wall-clock punctuation to detect a restored database while no records arrive.
    ///
    /// A stream thread checks after it starts tasks, and then at most every 10 s. Other threads check nothing.
    ///
    /// # Errors
    /// Returns [`OutboxError::SinkMismatch`], which also stops the stream thread, or the failure of a request.
    pub async fn verify(&self, client: &Client, topic: &str) -> Result<(), OutboxError> {
        let checks = Checks {
            sink: &self.sink,
            topic,
        };
        checks.verify_if_due(client, None).await.map(drop)
    }

    async fn lock(
        &self,
        transaction: &Transaction<'_>,
        topic: &str,
        partition: i32,
    ) -> Result<Stored, tokio_postgres::Error> {
        let first = "insert into streams_sink_offset (sink, topic, partition, next_offset) values ($1, $2, $3, 0) on conflict do nothing";
        sql::execute(transaction, first, &[&self.sink, &topic, &partition]).await?;
        let lock = format!("{} and partition = $3 for update", Stored::SELECT);
        Stored::of(&sql::query_one(transaction, &lock, &[&self.sink, &topic, &partition]).await?)
    }

    async fn advance(
        &self,
        transaction: &Transaction<'_>,
        (topic, partition): (&str, i32),
        next: i64,
        topic_id: Option<&str>,
    ) -> Result<u64, tokio_postgres::Error> {
        let update = "update streams_sink_offset set next_offset = $4, topic_id = coalesce(topic_id, $5), updated_at = now() \
                      where sink = $1 and topic = $2 and partition = $3";
        sql::execute_durably(transaction, update, &[&self.sink, &topic, &partition, &next, &topic_id]).await
    }
}

/// A row of `streams_sink_offset`.
struct Stored {
    partition: i32,
    next_offset: i64,
    topic_id: Option<String>,
    /// The time of the last write, in milliseconds since the Unix epoch.
    updated_ms: i64,
}

impl Stored {
    const SELECT: &str = "select partition, next_offset, topic_id, (extract(epoch from updated_at) * 1000)::bigint \
                          from streams_sink_offset where sink = $1 and topic = $2";

    fn of(row: &Row) -> Result<Self, tokio_postgres::Error> {
        Ok(Stored {
            partition: row.try_get(0)?,
            next_offset: row.try_get(1)?,
            topic_id: row.try_get(2)?,
            updated_ms: row.try_get(3)?,
        })
    }

    /// Returns whether both ids are known and differ.
    fn is_of_another_topic(&self, topic_id: Option<&str>) -> bool {
        self.topic_id
            .as_deref()
            .zip(topic_id)
            .is_some_and(|(stored, current)| stored != current)
    }
}
