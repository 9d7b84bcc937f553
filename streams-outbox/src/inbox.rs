//! Database work that runs once per event, however often the event is delivered.

mod store;

use std::fmt::Display;
use std::time::Duration;

use tokio_postgres::{Client, Transaction};

pub use self::store::{InboxStore, Seen};
use crate::blocking::BlockingDatabase;
use crate::database::interval_ms;
use crate::error::OutboxError;
use crate::sql;

/// The maximum number of ids deleted per batch.
const MAX_DELETED_IDS: i64 = 5_000;

/// The outcome of processing an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Once<T> {
    /// The work ran and returned this value.
    Now(T),
    /// The event was already processed, so the work did not run.
    Before,
}

/// An inbox that runs PostgreSQL work once per event, by writing the event's id in the same transaction as the work.
///
/// The id must be the same on every delivery: use the `event-id` header of an [outbox](crate::OutboxEvent) or the
/// record's position ([`EventId`](streams_core::EventId)).
///
/// Ids are deleted after a time that you [choose](Self::purge), and an event redelivered after that **is processed
/// again**. Keep ids for longer than the topic's retention, the group's longest downtime and the furthest offset reset
/// that you would make.
///
/// # Example
/// ```no_run
/// # async fn credit(client: &mut tokio_postgres::Client) -> Result<(), Box<dyn std::error::Error>> {
/// use streams_outbox::{Inbox, Once, OutboxError};
/// let inbox = Inbox::new("ledger");
/// let done = inbox
///     .process_once(client, "payments-3@1041", async |transaction| {
///         let credit = "update accounts set cents = cents + $1 where id = $2";
///         transaction.execute(credit, &[&1_250_i64, &17_i64]).await
///     })
///     .await?;
/// assert!(matches!(done, Once::Now(1) | Once::Before));
/// # Ok(()) }
/// ```
#[derive(Clone, Debug)]
pub struct Inbox {
    consumer: String,
}

/// An error while processing an event. It is safe to retry the event.
#[derive(Debug, thiserror::Error)]
pub enum InboxError<E> {
    /// The work failed and its transaction was rolled back.
    #[error("{0}")]
    Work(E),
    /// PostgreSQL failed. A failed commit may have taken effect; the inbox detects that on retry.
    #[error(transparent)]
    Database(#[from] OutboxError),
}

impl Inbox {
    /// Creates the inbox of a consumer. Each consumer of a database has its own set of ids.
    pub fn new(consumer: impl Into<String>) -> Self {
        Inbox {
            consumer: consumer.into(),
        }
    }

    /// Runs `work` unless this event was already processed. Concurrent calls for one event wait for each other.
    ///
    /// # Errors
    /// See [`InboxError`].
    pub async fn process_once<T, E>(
        &self,
        client: &mut Client,
        event_id: &str,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<T, E>,
    ) -> Result<Once<T>, InboxError<E>> {
        // This does not call `process_once_in`: with a closure around `work`, the compiler cannot prove that the future
        // is `Send`.
        let mut store = begin(client).await?;
        if let Seen::Before(_) = store.note(&self.consumer, event_id).await? {
            return Ok(Once::Before);
        }
        let given = work(&store).await.map_err(InboxError::Work)?;
        store.finish(&self.consumer, event_id, None).await?;
        Ok(Once::Now(given))
    }

    /// Runs `work` like [`process_once`](Self::process_once), in the caller's transaction. Use this for another
    /// isolation level, driver or database. See [`InboxStore`] for an example.
    ///
    /// # Errors
    /// See [`InboxError`].
    pub async fn process_once_in<S: InboxStore + ?Sized, T, E>(
        &self,
        mut store: Box<S>,
        event_id: &str,
        work: impl AsyncFnOnce(&mut S) -> Result<T, E>,
    ) -> Result<Once<T>, InboxError<E>> {
        if let Seen::Before(_) = store.note(&self.consumer, event_id).await? {
            return Ok(Once::Before);
        }
        let given = work(&mut store).await.map_err(InboxError::Work)?;
        store.finish(&self.consumer, event_id, None).await?;
        Ok(Once::Now(given))
    }

    /// Runs `work` once, stores its result and returns that result on every delivery.
    ///
    /// Use this in the middle of a topology: when a record is replayed after an abort, the work is not repeated but
    /// downstream steps still get its result.
    ///
    /// # Errors
    /// See [`InboxError`].
    pub async fn answer_once<E>(
        &self,
        client: &mut Client,
        event_id: &str,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<Vec<u8>, E>,
    ) -> Result<Vec<u8>, InboxError<E>> {
        let mut store = begin(client).await?;
        if let Seen::Before(answer) = store.note(&self.consumer, event_id).await? {
            return Ok(answer.unwrap_or_default());
        }
        let answer = work(&store).await.map_err(InboxError::Work)?;
        store.finish(&self.consumer, event_id, Some(&answer)).await?;
        Ok(answer)
    }

    /// Runs `work` like [`answer_once`](Self::answer_once), in the caller's transaction.
    ///
    /// # Errors
    /// See [`InboxError`].
    pub async fn answer_once_in<S: InboxStore + ?Sized, E>(
        &self,
        mut store: Box<S>,
        event_id: &str,
        work: impl AsyncFnOnce(&mut S) -> Result<Vec<u8>, E>,
    ) -> Result<Vec<u8>, InboxError<E>> {
        if let Seen::Before(answer) = store.note(&self.consumer, event_id).await? {
            return Ok(answer.unwrap_or_default());
        }
        let answer = work(&mut store).await.map_err(InboxError::Work)?;
        store.finish(&self.consumer, event_id, Some(&answer)).await?;
        Ok(answer)
    }

    /// Deletes the ids of events processed more than `age` ago, in batches, and returns their number. Call this
    /// periodically.
    ///
    /// # Errors
    /// Fails if PostgreSQL rejects a statement. Earlier batches remain deleted.
    pub async fn purge(&self, client: &Client, age: Duration) -> Result<u64, OutboxError> {
        let delete = "delete from streams_inbox where (consumer, event_id) in (select consumer, event_id from streams_inbox \
                      where consumer = $1 and processed_at < now() - $2::bigint * interval '1 millisecond' \
                      order by processed_at limit $3 for update skip locked)";
        let age_ms = interval_ms(age);
        let mut deleted = 0;
        loop {
            let some = sql::execute(client, delete, &[&self.consumer, &age_ms, &MAX_DELETED_IDS]).await;
            match some.map_err(OutboxError::database("deleting old ids from the inbox"))? {
                0 => return Ok(deleted),
                some => deleted += some,
            }
        }
    }
}

async fn begin(client: &mut Client) -> Result<Box<Transaction<'_>>, OutboxError> {
    let begun = client.transaction().await;
    begun
        .map(Box::new)
        .map_err(OutboxError::database("beginning the transaction for an event"))
}

/// A blocking [`Inbox`] for synchronous code, such as the closures of a topology. It keeps one connection per
/// concurrent caller.
///
/// # Example
/// ```no_run
/// # fn run() -> Result<(), Box<dyn std::error::Error>> {
/// use streams_core::EventId;
/// use streams_outbox::{BlockingInbox, Database, Inbox};
/// let database = Database::new("host=localhost user=shop dbname=shop")?;
/// let inbox = BlockingInbox::new(Inbox::new("ledger"), database);
/// // in `map_values_with_id(move |account, cents, id| …)`:
/// # let (cents, id) = (1_250_i64, EventId::of("payments", 3, 1041));
/// let receipt = inbox.answer_once(&id, async |transaction| {
///     let row = transaction.query_one("insert into bookings (cents) values ($1) returning number::text", &[&cents]).await?;
///     row.try_get::<_, String>(0).map(String::into_bytes)
/// })?;
/// # drop(receipt);
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct BlockingInbox {
    inbox: Inbox,
    database: BlockingDatabase,
}

impl BlockingInbox {
    /// Creates an inbox that connects on first use. Each event times out after 30 s, or as set by
    /// [`BlockingDatabase::timeout`].
    #[must_use]
    pub fn new(inbox: Inbox, database: impl Into<BlockingDatabase>) -> Self {
        BlockingInbox {
            inbox,
            database: database.into(),
        }
    }

    /// Runs [`Inbox::process_once`] and blocks. Must not be called inside a tokio runtime.
    ///
    /// # Errors
    /// Fails like the async method. The next call reconnects.
    pub fn process_once<T, E>(
        &self,
        event_id: &impl Display,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<T, E>,
    ) -> Result<Once<T>, InboxError<E>> {
        let event_id = event_id.to_string();
        self.database.run(async |client| {
            let transaction = self.database.begin(client).await?;
            self.inbox
                .process_once_in(transaction, &event_id, async |transaction| work(transaction).await)
                .await
        })
    }

    /// Runs [`Inbox::answer_once`] and blocks. Must not be called inside a tokio runtime.
    ///
    /// # Errors
    /// Fails like the async method. The next call reconnects.
    pub fn answer_once<E>(
        &self,
        event_id: &impl Display,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<Vec<u8>, E>,
    ) -> Result<Vec<u8>, InboxError<E>> {
        let event_id = event_id.to_string();
        self.database.run(async |client| {
            let transaction = self.database.begin(client).await?;
            self.inbox
                .answer_once_in(transaction, &event_id, async |transaction| work(transaction).await)
                .await
        })
    }
}
