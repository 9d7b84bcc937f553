//! Work in a database that is done once for each event, however often the event comes.

mod store;

use std::fmt::Display;
use std::time::Duration;

use tokio_postgres::{Client, Transaction};

pub use self::store::{InboxStore, Seen};
use crate::blocking::BlockingDatabase;
use crate::database::interval_ms;
use crate::error::OutboxError;

/// How many ids are deleted at once.
const MAX_DELETED_IDS: i64 = 5_000;

/// What became of an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Once<T> {
    /// The work was done now, and gave this.
    Now(T),
    /// It had been done before; nothing was done now.
    Before,
}

/// Does work in PostgreSQL once for each event: the event's id is written in the transaction of the work, so both are there or none.
///
/// The id has to be the same whenever the event comes: the header `event-id` of an [outbox](crate::OutboxEvent), or the place of
/// the record in its topic ([`EventId`](streams_core::EventId)). Ids are forgotten after a time that you [choose](Self::purge); an
/// event that comes again after that **is processed again**. So keep them for longer than anything can come back: longer than the
/// topic keeps its records, than a group may stand still, than the oldest offsets that you would go back to.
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

/// Why work was not done. The event can be given again: nothing of it is there.
#[derive(Debug, thiserror::Error)]
pub enum InboxError<E> {
    /// The work failed; its transaction is rolled back.
    #[error("{0}")]
    Work(E),
    /// PostgreSQL failed. If that was in the commit, the work may be done: give the event again, and the inbox knows.
    #[error(transparent)]
    Database(#[from] OutboxError),
}

impl Inbox {
    /// The inbox of a consumer; each consumer of a database has its own ids.
    pub fn new(consumer: impl Into<String>) -> Self {
        Inbox {
            consumer: consumer.into(),
        }
    }

    /// Does the work, unless it was done for this event before. Of two that try at the same time one waits for the other.
    ///
    /// # Errors
    /// See [`InboxError`].
    pub async fn process_once<T, E>(
        &self,
        client: &mut Client,
        event_id: &str,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<T, E>,
    ) -> Result<Once<T>, InboxError<E>> {
        // Not by `process_once_in`: with a closure around `work` the compiler can't prove that this future is `Send`.
        let mut store = begin(client).await?;
        if let Seen::Before(_) = store.note(&self.consumer, event_id).await? {
            return Ok(Once::Before);
        }
        let given = work(&store).await.map_err(InboxError::Work)?;
        store.finish(&self.consumer, event_id, None).await?;
        Ok(Once::Now(given))
    }

    /// As [`process_once`](Self::process_once), in a transaction that the caller has begun: one of another isolation level, driver or
    /// database. [`InboxStore`] has an example.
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

    /// Does the work once, and gives what it gave then every time. For a step in the middle of a topology: when its transaction is
    /// aborted and the record comes again, the work is not done again, and what follows still gets its result.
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

    /// As [`answer_once`](Self::answer_once), in a transaction that the caller has begun.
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

    /// Forgets the ids of events that were processed longer ago than `age`, in batches, and says how many. Run it now and then.
    ///
    /// # Errors
    /// PostgreSQL refuses; what was deleted before is.
    pub async fn purge(&self, client: &Client, age: Duration) -> Result<u64, OutboxError> {
        let delete = "delete from streams_inbox where (consumer, event_id) in (select consumer, event_id from streams_inbox \
                      where consumer = $1 and processed_at < now() - $2::bigint * interval '1 millisecond' \
                      order by processed_at limit $3 for update skip locked)";
        let age_ms = interval_ms(age);
        let mut deleted = 0;
        loop {
            let some = client
                .execute(delete, &[&self.consumer, &age_ms, &MAX_DELETED_IDS])
                .await;
            match some.map_err(OutboxError::database("deleting old ids of the inbox"))? {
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
        .map_err(OutboxError::database("beginning the work for an event"))
}

/// An [`Inbox`] for code that is not async, such as the closures of a topology: it has its own connections, one for each thread that
/// is in it at the same time.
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
    /// Connects when it is needed. An event may take 30 s, or what [`BlockingDatabase::timeout`] says.
    #[must_use]
    pub fn new(inbox: Inbox, database: impl Into<BlockingDatabase>) -> Self {
        BlockingInbox {
            inbox,
            database: database.into(),
        }
    }

    /// As [`Inbox::process_once`]. Not to be called inside of a tokio runtime.
    ///
    /// # Errors
    /// As there; the next call makes a new connection.
    pub fn process_once<T, E>(
        &self,
        event_id: &impl Display,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<T, E>,
    ) -> Result<Once<T>, InboxError<E>> {
        let event_id = event_id.to_string();
        self.database
            .run(async |client| self.inbox.process_once(client, &event_id, work).await)
    }

    /// As [`Inbox::answer_once`]. Not to be called inside of a tokio runtime.
    ///
    /// # Errors
    /// As there; the next call makes a new connection.
    pub fn answer_once<E>(
        &self,
        event_id: &impl Display,
        work: impl AsyncFnOnce(&Transaction<'_>) -> Result<Vec<u8>, E>,
    ) -> Result<Vec<u8>, InboxError<E>> {
        let event_id = event_id.to_string();
        self.database
            .run(async |client| self.inbox.answer_once(client, &event_id, work).await)
    }
}
