//! Errors, by the decision that they force.

use std::time::Duration;

/// What can go wrong between PostgreSQL and Kafka.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum OutboxError {
    /// PostgreSQL refused, or did not answer. What a transaction did that was being committed is not known: do it again with the
    /// same event id.
    #[error("{doing}: {}{}", told(source), advice(source))]
    Database {
        /// What was being done.
        doing: &'static str,
        /// The client's or the server's words.
        #[source]
        source: tokio_postgres::Error,
    },
    /// PostgreSQL did not answer in time.
    #[error("{doing}: PostgreSQL has not answered within {} s", limit.as_secs())]
    DatabaseSlow {
        /// What was being done.
        doing: &'static str,
        /// How long was waited.
        limit: Duration,
    },
    /// An [`OutboxSource`](crate::OutboxSource) or an [`InboxStore`](crate::InboxStore) of the application's own failed. As after a
    /// failure of PostgreSQL, the step may have happened, and trying again is safe.
    #[error("{doing}: {source}")]
    Store {
        /// What was being done.
        doing: &'static str,
        /// The store's words.
        #[source]
        source: streams_core::BoxError,
    },
    /// A setting is wrong.
    #[error("{0}")]
    Config(String),
    /// Kafka refused, or did not answer. Nothing is lost: the rows stay.
    #[error("{doing}: {reason}")]
    Kafka {
        /// What was being done.
        doing: &'static str,
        /// The client's words.
        reason: String,
    },
    /// Rows were sent under another name: under this one nobody can tell which.
    #[error(
        "this outbox was relayed as `{known}` and shall now be relayed as `{given}`: what the relays of the old name have sent stands in \
         their receipts. Keep the name; or stop all relays, see that `streams_outbox` has no claimed rows, and empty `streams_outbox_slot`"
    )]
    Renamed {
        /// The name so far.
        known: String,
        /// The new one.
        given: String,
    },
    /// The receipts are gone, and with them what is known of the last batch.
    #[error(
        "the receipts of slot {slot} in {topic} are gone (batch {batch} had one at offset {offset}): was the topic deleted, or is this \
         another cluster? Whether the claimed rows were sent can only be seen in their topics, by the header `event-id`. Then empty \
         `streams_outbox_slot`, with all relays stopped: claimed rows are sent again unless they are set to `sent`"
    )]
    ReceiptsLost {
        /// The slot.
        slot: i32,
        /// The topic of the receipts.
        topic: String,
        /// The last batch that is known to be committed.
        batch: i64,
        /// Where its receipt was.
        offset: i64,
    },
    /// The database is older than what Kafka has: a backup was restored, or a standby took over that missed the last transactions.
    #[error(
        "Kafka has batch {committed} of slot {slot}, and the database has claimed no more than {claimed}: it was restored from an older \
         state, so events that are marked as unsent may have been sent. Compare them with their topics by the header `event-id`; or \
         start the relay with `send_again_after_restore`, if whoever reads them knows an event that comes twice"
    )]
    DatabaseIsOlder {
        /// The slot.
        slot: i32,
        /// The batch that Kafka has.
        committed: i64,
        /// The last one that the database knows.
        claimed: i64,
    },
}

impl OutboxError {
    pub(crate) fn database(doing: &'static str) -> impl FnOnce(tokio_postgres::Error) -> Self {
        move |source| OutboxError::Database { doing, source }
    }

    /// Whether trying again can't help: somebody has to decide.
    #[must_use]
    pub fn needs_a_decision(&self) -> bool {
        !matches!(
            self,
            OutboxError::Database { .. }
                | OutboxError::DatabaseSlow { .. }
                | OutboxError::Store { .. }
                | OutboxError::Kafka { .. }
        )
    }
}

/// `tokio_postgres::Error` shows the server's words in its source alone.
fn told(error: &tokio_postgres::Error) -> String {
    match error.as_db_error() {
        Some(error) => format!("{} ({})", error.message(), error.code().code()),
        None => {
            let source = std::error::Error::source(error);
            source.map_or(error.to_string(), |source| format!("{error}: {source}"))
        }
    }
}

fn advice(error: &tokio_postgres::Error) -> &'static str {
    use tokio_postgres::error::SqlState;
    match error.code() {
        Some(code) if *code == SqlState::UNDEFINED_TABLE || *code == SqlState::UNDEFINED_COLUMN => {
            "; apply the migrations: `Database::migrate`, or the files in `streams-outbox/migrations`"
        }
        Some(code) if *code == SqlState::INSUFFICIENT_PRIVILEGE => {
            "; grant SELECT, INSERT, UPDATE and DELETE on the tables `streams_…` to this user"
        }
        _ => "",
    }
}
