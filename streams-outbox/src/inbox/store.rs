//! Storage for an inbox's ids.

use async_trait::async_trait;
use tokio_postgres::Transaction;

use crate::error::OutboxError;
use crate::sql;

/// Whether a store has seen an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Seen {
    /// The event is new, and this transaction now holds its id.
    Never,
    /// The event was already processed. Contains its result, if one was stored.
    Before(Option<Vec<u8>>),
}

/// An open database transaction that covers both the work and the ids of an [`Inbox`](crate::Inbox). Dropping it rolls
/// it back.
///
/// It is implemented for `tokio-postgres` transactions. Implement it for another driver or database and pass it to
/// [`Inbox::process_once_in`](crate::Inbox::process_once_in).
///
/// # Example
/// ```
/// use std::collections::HashMap;
/// use streams_outbox::{Inbox, InboxStore, Once, OutboxError, Seen};
///
/// #[derive(Default)]
/// struct Till { cents: i64, ids: HashMap<(String, String), Option<Vec<u8>>> }
/// struct Sale<'a> { till: &'a mut Till, cents: i64 }
///
/// #[async_trait::async_trait]
/// impl InboxStore for Sale<'_> {
///     async fn note(&mut self, consumer: &str, id: &str) -> Result<Seen, OutboxError> {
///         Ok(self.till.ids.get(&(consumer.into(), id.into())).cloned().map_or(Seen::Never, Seen::Before))
///     }
///     async fn finish(self: Box<Self>, consumer: &str, id: &str, answer: Option<&[u8]>) -> Result<(), OutboxError> {
///         self.till.ids.insert((consumer.into(), id.into()), answer.map(Vec::from));
///         self.till.cents += self.cents;
///         Ok(())
///     }
/// }
///
/// # #[tokio::main(flavor = "current_thread")] async fn main() -> Result<(), Box<dyn std::error::Error>> {
/// let (inbox, mut till) = (Inbox::new("till"), Till::default());
/// for expected in [Once::Now(()), Once::Before] {
///     let sale = Box::new(Sale { till: &mut till, cents: 0 });
///     let done = inbox.process_once_in(sale, "sale-1", async |sale| Ok::<_, OutboxError>(sale.cents += 250)).await?;
///     assert_eq!((done, till.cents), (expected, 250));
/// }
/// # Ok(()) }
/// ```
#[async_trait]
pub trait InboxStore: Send {
    /// Reserves the id for this transaction, unless it already exists. Must wait or fail while another open transaction
    /// holds it.
    ///
    /// # Errors
    /// Wrap other drivers' errors in [`OutboxError::Store`].
    async fn note(&mut self, consumer: &str, event_id: &str) -> Result<Seen, OutboxError>;

    /// Commits the work, the id and the result atomically. `Ok` must mean that they are durable.
    ///
    /// # Errors
    /// Fails if the commit fails or its outcome is unknown.
    async fn finish(self: Box<Self>, consumer: &str, event_id: &str, answer: Option<&[u8]>) -> Result<(), OutboxError>;
}

#[async_trait]
impl InboxStore for Transaction<'_> {
    async fn note(&mut self, consumer: &str, event_id: &str) -> Result<Seen, OutboxError> {
        const NOTING: &str = "recording an event in the inbox";
        // The update changes nothing but locks the row, so that a purge cannot delete the result before it is read.
        let note = "insert into streams_inbox (consumer, event_id) values ($1, $2) \
                    on conflict (consumer, event_id) do update set answer = null where false";
        let noted = sql::execute(self, note, &[&consumer, &event_id]).await;
        if noted.map_err(OutboxError::database(NOTING))? == 1 {
            return Ok(Seen::Never);
        }
        let answer = "select answer from streams_inbox where consumer = $1 and event_id = $2";
        let row = sql::query_one(self, answer, &[&consumer, &event_id]).await;
        let answer = row.and_then(|row| row.try_get(0));
        answer.map(Seen::Before).map_err(OutboxError::database(NOTING))
    }

    async fn finish(self: Box<Self>, consumer: &str, event_id: &str, answer: Option<&[u8]>) -> Result<(), OutboxError> {
        const COMMITTING: &str = "committing the transaction for an event";
        // Run this even without a result. If the work ignored a failed statement, COMMIT would roll back and report
        // success, whereas this statement fails.
        let keep =
            "update streams_inbox set answer = $3 where consumer = $1 and event_id = $2 and $3::bytea is not null";
        let kept = sql::execute_durably(&*self, keep, &[&consumer, &event_id, &answer]).await;
        kept.map_err(OutboxError::database(COMMITTING))?;
        self.commit().await.map_err(OutboxError::database(COMMITTING))
    }
}
