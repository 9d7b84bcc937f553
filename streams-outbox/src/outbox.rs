//! Outbox administration: status and stuck events.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use streams_core::text::Printable;
use tokio_postgres::Client;

use crate::database::{Database, interval_ms};
use crate::error::OutboxError;
use crate::relay::delete_sent;
use crate::sql;

/// The maximum number of stuck events listed in a status.
const MAX_STUCK_NAMED: i64 = 20;

/// An administrative handle to a database's outbox.
///
/// # Example
/// ```no_run
/// # async fn run() -> Result<(), streams_outbox::OutboxError> {
/// use streams_outbox::{Database, Outbox};
/// let outbox = Outbox::open(&Database::new("host=localhost user=shop dbname=shop")?).await?;
/// println!("{}", outbox.status().await?);
/// outbox.redrive(None).await?; // once Kafka accepts them
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct Outbox {
    client: Client,
}

/// An event that is no longer retried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StuckEvent {
    /// The event id.
    pub event_id: String,
    /// The destination topic.
    pub topic: String,
    /// The aggregate that it blocks, if any.
    pub aggregate: Option<String>,
    /// The last error from Kafka.
    pub error: String,
}

/// The status of an outbox.
#[derive(Clone, Debug, PartialEq)]
pub struct OutboxStatus {
    /// The number of events by state: `pending`, `claimed`, `waiting`, `stuck` and `sent`.
    pub events: BTreeMap<String, i64>,
    /// The age of the oldest unsent event in seconds, or `None` if all are sent.
    pub oldest_unsent_s: Option<f64>,
    /// The first stuck events.
    pub stuck: Vec<StuckEvent>,
    /// The number of relays that currently own a slot.
    pub relays: i64,
}

impl fmt::Display for OutboxStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (status, count) in &self.events {
            writeln!(f, "{status:<8} {count}")?;
        }
        match self.oldest_unsent_s {
            Some(age_s) => writeln!(f, "the oldest unsent event is {age_s:.0} s old")?,
            None => writeln!(f, "all events are sent")?,
        }
        for event in &self.stuck {
            let StuckEvent {
                event_id,
                topic,
                aggregate,
                error,
            } = event;
            let behind = aggregate
                .as_ref()
                .map_or(String::new(), |aggregate| format!(", blocking aggregate {aggregate}"));
            writeln!(
                f,
                "stuck: {}",
                Printable(format!("{event_id} for {topic}{behind}: {error}"))
            )?;
        }
        write!(f, "relays   {}", self.relays)
    }
}

impl Outbox {
    /// Connects to the database.
    ///
    /// # Errors
    /// Fails if the server is unreachable or rejects the connection.
    pub async fn open(database: &Database) -> Result<Self, OutboxError> {
        let client = database.connect().await?;
        Ok(Outbox { client })
    }

    /// Returns the outbox's status. This counts all rows, which is slow on a large outbox.
    ///
    /// # Errors
    /// Fails if the query fails.
    pub async fn status(&self) -> Result<OutboxStatus, OutboxError> {
        self.read_status()
            .await
            .map_err(OutboxError::database("reading the outbox's status"))
    }

    async fn read_status(&self) -> Result<OutboxStatus, tokio_postgres::Error> {
        let mut events = BTreeMap::new();
        for row in sql::query(
            &self.client,
            "select status, count(*) from streams_outbox group by status",
            &[],
        )
        .await?
        {
            events.insert(row.try_get(0)?, row.try_get(1)?);
        }
        let oldest =
            "select extract(epoch from now() - min(created_at))::float8 from streams_outbox where status <> 'sent'";
        let named = "select event_id, topic, aggregate, coalesce(last_error, '') from streams_outbox where status = 'stuck' order by seq limit $1";
        let mut stuck = Vec::new();
        for row in sql::query(&self.client, named, &[&MAX_STUCK_NAMED]).await? {
            stuck.push(StuckEvent {
                event_id: row.try_get(0)?,
                topic: row.try_get(1)?,
                aggregate: row.try_get(2)?,
                error: row.try_get(3)?,
            });
        }
        let relays = "select count(*) from streams_outbox_slot where lease_until > now() and backend in (select pid from pg_stat_activity)";
        Ok(OutboxStatus {
            events,
            oldest_unsent_s: sql::query_one(&self.client, oldest, &[]).await?.try_get(0)?,
            stuck,
            relays: sql::query_one(&self.client, relays, &[]).await?.try_get(0)?,
        })
    }

    /// Returns the number of stuck events, optionally only those with this id.
    ///
    /// # Errors
    /// Fails if the query fails.
    pub async fn count_stuck(&self, event_id: Option<&str>) -> Result<u64, OutboxError> {
        let stuck =
            "select count(*) from streams_outbox where status = 'stuck' and ($1::text is null or event_id = $1)";
        self.count(stuck, &event_id).await
    }

    /// Returns the number of events sent more than `age` ago, which [`purge`](Self::purge) would delete.
    ///
    /// # Errors
    /// Fails if the query fails.
    pub async fn count_sent(&self, age: Duration) -> Result<u64, OutboxError> {
        let sent = "select count(*) from streams_outbox \
                    where status = 'sent' and sent_at < now() - $1::bigint * interval '1 millisecond'";
        self.count(sent, &interval_ms(age)).await
    }

    async fn count(&self, statement: &str, of: &dyn sql::Parameter) -> Result<u64, OutboxError> {
        let counted = sql::query_one(&self.client, statement, &[of]).await;
        let counted = counted.and_then(|row| row.try_get::<_, i64>(0));
        let counted = counted.map_err(OutboxError::database("counting outbox events"))?;
        Ok(counted.unsigned_abs())
    }

    /// Requeues all stuck events, or only the one with this id, and returns their number.
    ///
    /// # Errors
    /// Fails if the statement fails.
    pub async fn redrive(&self, event_id: Option<&str>) -> Result<u64, OutboxError> {
        let again = "update streams_outbox set status = 'pending', attempts = 0 where status = 'stuck' and ($1::text is null or event_id = $1)";
        let again = sql::execute_durably(&self.client, again, &[&event_id]).await;
        again.map_err(OutboxError::database("redriving stuck events"))
    }

    /// Deletes a stuck event without sending it, which unblocks its aggregate. Returns `false` if no stuck event has
    /// this id.
    ///
    /// # Errors
    /// Fails if the statement fails.
    pub async fn discard(&self, event_id: &str) -> Result<bool, OutboxError> {
        let discard = "delete from streams_outbox where status = 'stuck' and event_id = $1";
        let discarded = sql::execute_durably(&self.client, discard, &[&event_id]).await;
        Ok(discarded.map_err(OutboxError::database("discarding a stuck event"))? == 1)
    }

    /// Deletes events sent more than `age` ago and returns their number. Relays do this automatically after their
    /// [retention](crate::RelayConfig::retention).
    ///
    /// # Errors
    /// Fails if a statement fails. Earlier batches remain deleted.
    pub async fn purge(&self, age: Duration) -> Result<u64, OutboxError> {
        let mut deleted = 0;
        loop {
            let purged = delete_sent(&self.client, interval_ms(age)).await;
            match purged.map_err(OutboxError::database("deleting sent events"))? {
                0 => return Ok(deleted),
                some => deleted += some,
            }
        }
    }
}
