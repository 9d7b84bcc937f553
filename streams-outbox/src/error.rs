//! Errors, grouped by the action that they require.

use std::time::Duration;

use streams_core::text::Printable;
use tokio_postgres::error::SqlState;

pub(crate) const CONNECTING: &str = "connecting to PostgreSQL";
pub(crate) const VERIFYING_BY_DEFAULT: &str = "connecting to a PostgreSQL host that is not local";

/// An error in the outbox, inbox or sink.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum OutboxError {
    /// A PostgreSQL request failed. If it was a commit, the outcome is unknown: retry with the same event id.
    #[error("{doing}: {}{}", describe(source), advice(doing, source))]
    Database {
        /// The operation that failed.
        doing: &'static str,
        /// The client or server error.
        #[source]
        source: tokio_postgres::Error,
    },
    /// A PostgreSQL request timed out.
    #[error("{doing}: PostgreSQL did not respond within {} s", limit.as_secs())]
    DatabaseSlow {
        /// The operation that timed out.
        doing: &'static str,
        /// The timeout.
        limit: Duration,
    },
    /// A custom [`OutboxSource`](crate::internal::OutboxSource) or [`InboxStore`](crate::InboxStore) failed. As with a PostgreSQL
    /// failure, the step may have taken effect, and retrying is safe.
    #[error("{doing}: {source}")]
    Store {
        /// The operation that failed.
        doing: &'static str,
        /// The store's error.
        #[source]
        source: streams_core::BoxError,
    },
    /// A setting is invalid, or the database user may not apply a migration.
    #[error("{0}")]
    Config(String),
    /// A Kafka request failed. The rows stay in the outbox, so nothing is lost.
    #[error("{doing}: {reason}")]
    Kafka {
        /// The operation that failed.
        doing: &'static str,
        /// The client's error message.
        reason: String,
    },
    /// The outbox was relayed under another name, so the relay cannot determine which rows were sent.
    #[error(
        "cannot relay this outbox as `{given}`: it was relayed as `{known}`, and the receipts of sent events are \
         stored under that name. Keep the old name, or stop all relays, check that `streams_outbox` has no claimed \
         rows, and empty `streams_outbox_slot`"
    )]
    Renamed {
        /// The previous name.
        known: String,
        /// The new name.
        given: String,
    },
    /// The receipts are missing, so the outcome of the last batch is unknown.
    #[error(
        "the receipts of slot {slot} are missing from {topic} (batch {batch} had one at offset {offset}); the topic \
         was deleted, or this is a different cluster. Check which claimed rows were sent by searching their topics for \
         the `event-id` header. Then stop all relays and empty `streams_outbox_slot`; claimed rows are sent again \
         unless you set them to `sent`"
    )]
    ReceiptsLost {
        /// The slot.
        slot: i32,
        /// The receipts topic.
        topic: String,
        /// The last batch that is known to be committed.
        batch: i64,
        /// The offset of that batch's receipt.
        offset: i64,
    },
    /// The database is behind Kafka, because a backup was restored or a lagging standby took over.
    #[error(
        "the database is behind Kafka: slot {slot} committed batch {committed}, but the last claimed batch is \
         {claimed}. The database was restored to an older state, so events marked as unsent may have been sent. \
         Compare them with their topics by the `event-id` header, or start the relay with `send_again_after_restore` \
         if the consumers deduplicate events"
    )]
    DatabaseIsOlder {
        /// The slot.
        slot: i32,
        /// The last batch committed in Kafka.
        committed: i64,
        /// The last batch claimed in the database.
        claimed: i64,
    },
    /// A [sink](crate::OffsetSink) would lose records, because its stored offsets do not match the topic. The topic was
    /// recreated, the database was restored to an earlier state, or the records are out of order.
    #[error("sink `{sink}` would lose records of {topic}: {reason}")]
    #[non_exhaustive]
    SinkMismatch {
        /// The sink's name.
        sink: String,
        /// The topic.
        topic: String,
        /// The cause and the remedy.
        reason: String,
    },
}

impl OutboxError {
    pub(crate) fn database(doing: &'static str) -> impl FnOnce(tokio_postgres::Error) -> Self {
        move |source| OutboxError::Database { doing, source }
    }

    /// Returns whether PostgreSQL is unreachable, shutting down or starting, as opposed to rejecting a login or a statement.
    pub(crate) fn is_outage(&self) -> bool {
        let OutboxError::Database { source, .. } = self else {
            return matches!(self, OutboxError::DatabaseSlow { .. });
        };
        if let Some(state) = source.code() {
            // Connection exceptions (class 08), and shutdowns and start-ups (57P).
            let code = state.code();
            return code.starts_with("08") || code.starts_with("57P") || *state == SqlState::TOO_MANY_CONNECTIONS;
        }
        let mut causes = std::iter::successors(std::error::Error::source(source), |&cause| cause.source());
        // A TLS handshake that ends without an error of OpenSSL's was cut off.
        let is_cut_off = |error: &openssl::ssl::Error| error.ssl_error().is_none();
        source.is_closed()
            || causes.any(|cause| cause.is::<std::io::Error>() || cause.downcast_ref().is_some_and(is_cut_off))
    }
}

/// Returns whether the error needs an operator's decision because retrying cannot help.
#[must_use]
pub fn needs_a_decision(error: &OutboxError) -> bool {
    match error {
        // Invalid data (class 22) and exceeded limits (class 54), such as a NUL or a very long event id.
        OutboxError::Database { source, .. } => source.code().is_some_and(|state| {
            state.code().starts_with("22") || state.code().starts_with("54") || *state == SqlState::CHECK_VIOLATION
        }),
        OutboxError::DatabaseSlow { .. } | OutboxError::Store { .. } | OutboxError::Kafka { .. } => false,
        _ => true,
    }
}

/// Formats an error with the server's message, which `tokio_postgres::Error` exposes only as its source.
pub(crate) fn describe(error: &tokio_postgres::Error) -> String {
    match error.as_db_error() {
        Some(error) => format!("{} ({})", Printable(error.message()), error.code().code()),
        None => {
            let source = std::error::Error::source(error);
            source.map_or(error.to_string(), |source| format!("{error}: {source}"))
        }
    }
}

/// Returns whether the server has no TLS, or the handshake failed. The driver does not expose the kind of an error.
pub(crate) fn is_about_tls(error: &tokio_postgres::Error) -> bool {
    error.to_string().contains("TLS")
}

fn advice(doing: &str, error: &tokio_postgres::Error) -> &'static str {
    match error.code() {
        None if doing == VERIFYING_BY_DEFAULT && is_about_tls(error) => {
            "; without an `sslmode`, such a host must have a valid certificate for its name. Set `sslrootcert` to the file of \
             its authority, or `sslmode=disable` if you trust the network"
        }
        Some(code)
            if *code == SqlState::INSUFFICIENT_PRIVILEGE && [CONNECTING, VERIFYING_BY_DEFAULT].contains(&doing) =>
        {
            "; grant CONNECT on the database to this user"
        }
        Some(code) if *code == SqlState::UNDEFINED_TABLE || *code == SqlState::UNDEFINED_COLUMN => {
            "; apply the migrations with `Database::migrate` or from `streams-outbox/migrations`"
        }
        Some(code) if *code == SqlState::INSUFFICIENT_PRIVILEGE => {
            "; grant SELECT, INSERT, UPDATE and DELETE on the tables `streams_…` to this user"
        }
        _ => "",
    }
}
