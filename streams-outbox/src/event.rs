//! Writing events.

use tokio_postgres::GenericClient;

use crate::error::OutboxError;
use crate::sql;

/// An event that is sent to Kafka if and only if the transaction that writes it commits.
///
/// The record has an `event-id` header, which consumers outside Kafka's transactions can use to detect duplicates
/// ([`Inbox`](crate::Inbox)).
///
/// # Example
/// ```no_run
/// # async fn pay(client: &mut tokio_postgres::Client) -> Result<(), Box<dyn std::error::Error>> {
/// use streams_outbox::OutboxEvent;
/// let transaction = client.transaction().await?;
/// transaction.execute("update orders set paid = true where id = $1", &[&17_i64]).await?;
/// OutboxEvent::new("order-17-paid", "order-events").aggregate("order-17").value(r#"{"paid":17}"#).append(&transaction).await?;
/// transaction.commit().await?;
/// # Ok(()) }
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutboxEvent {
    event_id: String,
    topic: String,
    aggregate: Option<String>,
    partition: Option<i32>,
    key: Option<Vec<u8>>,
    value: Option<Vec<u8>>,
    headers: Vec<(String, Option<Vec<u8>>)>,
    timestamp_ms: Option<i64>,
}

impl OutboxEvent {
    /// Creates an event for `topic` with a null key and value.
    ///
    /// Ids are unique in the outbox for as long as sent rows are retained. Use a deterministic id, such as
    /// `order-17-paid`, so that a repeated request does not write a second event.
    pub fn new(event_id: impl Into<String>, topic: impl Into<String>) -> Self {
        OutboxEvent {
            event_id: event_id.into(),
            topic: topic.into(),
            aggregate: None,
            partition: None,
            key: None,
            value: None,
            headers: Vec::new(),
            timestamp_ms: None,
        }
    }

    /// Sets the aggregate, the entity that the event is about.
    ///
    /// Events of one aggregate are sent in append order, each only after the earlier ones are committed to Kafka. The
    /// aggregate is also the key, unless one is [given](Self::key), so its events share a partition.
    ///
    /// Concurrent transactions on one aggregate are ordered only if one waits for the other: update or lock the
    /// aggregate's row before you append.
    #[must_use]
    pub fn aggregate(mut self, aggregate: impl Into<String>) -> Self {
        self.aggregate = Some(aggregate.into());
        self
    }

    /// Sets the record's key.
    #[must_use]
    pub fn key(mut self, key: impl Into<Vec<u8>>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Sets the record's value. Without one, the record is a tombstone.
    #[must_use]
    pub fn value(mut self, value: impl Into<Vec<u8>>) -> Self {
        self.value = Some(value.into());
        self
    }

    /// Adds a header.
    #[must_use]
    pub fn header(mut self, name: impl Into<String>, value: impl Into<Vec<u8>>) -> Self {
        self.headers.push((name.into(), Some(value.into())));
        self
    }

    /// Sets the partition. By default the key determines it, as in Kafka's Java clients.
    #[must_use]
    pub fn partition(mut self, partition: i32) -> Self {
        self.partition = Some(partition);
        self
    }

    /// Sets the event time, in milliseconds since the Unix epoch. Defaults to the start of the transaction.
    #[must_use]
    pub fn timestamp_ms(mut self, timestamp_ms: i64) -> Self {
        self.timestamp_ms = Some(timestamp_ms);
        self
    }

    /// Writes the event in `transaction`. Returns `false`, without writing, if the outbox already has an event with
    /// this id. The transaction's commit is then [durable](crate::Database#durability).
    ///
    /// # Errors
    /// Fails if PostgreSQL rejects the statement, which makes the transaction unusable.
    pub async fn append(&self, transaction: &impl GenericClient) -> Result<bool, OutboxError> {
        let (names, values): (Vec<&str>, Vec<Option<&[u8]>>) = self
            .headers
            .iter()
            .map(|(name, value)| (name.as_str(), value.as_deref()))
            .unzip();
        let key = self.key.as_deref().or(self.aggregate.as_deref().map(str::as_bytes));
        let insert = "insert into streams_outbox (event_id, topic, aggregate, partition, record_key, record_value, header_names, \
                   header_values, timestamp_ms) values ($1, $2, $3, $4, $5, $6, $7, $8, $9) on conflict (event_id) do nothing";
        let value = self.value.as_deref();
        let written = sql::execute_durably(
            transaction,
            insert,
            &[
                &self.event_id,
                &self.topic,
                &self.aggregate,
                &self.partition,
                &key,
                &value,
                &names,
                &values,
                &self.timestamp_ms,
            ],
        )
        .await;
        Ok(written.map_err(OutboxError::database("appending an event to the outbox"))? == 1)
    }
}
