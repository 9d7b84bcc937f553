//! Settings of a relay.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use streams_core::config::OAuthBearerTokenCallback;
use streams_core::kafka::properties::ClientProperties;

use super::choose::Retry;
use super::rows::PostgresSource;
use super::source::{OutboxSource, SourceSettings};
use crate::database::{Database, interval_ms};

/// The default maximum number of events per transaction.
const BATCH_ROWS: usize = 1_000;
/// The default maximum number of bytes per transaction.
const BATCH_BYTES: u64 = 8 << 20;
/// The default retention of sent events.
const RETENTION: Duration = Duration::from_secs(7 * 86_400);
/// The default time after which an unresponsive but connected relay is considered dead.
const LEASE: Duration = Duration::from_secs(60);
/// The default timeout of a Kafka call.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);

/// The configuration of a [`Relay`](super::Relay).
///
/// # Example
/// ```
/// use std::time::Duration;
/// use streams_outbox::{Database, RelayConfig};
/// let database = Database::new("host=localhost user=shop dbname=shop")?;
/// let config = RelayConfig::new("shop", database, "localhost:9092").retention(Duration::from_secs(86_400));
/// # drop(config);
/// # Ok::<(), streams_outbox::OutboxError>(())
/// ```
#[derive(Clone, Debug)]
pub struct RelayConfig {
    pub(super) outbox: String,
    source: MakeSource,
    pub(super) properties: Vec<(String, String)>,
    pub(super) tokens: Option<OAuthBearerTokenCallback>,
    pub(super) batch_rows: usize,
    batch_bytes: u64,
    retention: Duration,
    pub(super) lease: Duration,
    call_timeout: Duration,
    retry: Retry,
    after_restore: bool,
}

#[derive(Clone)]
struct MakeSource(Arc<dyn Fn(SourceSettings) -> Box<dyn OutboxSource> + Send + Sync>);

impl fmt::Debug for MakeSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MakeSource").finish_non_exhaustive()
    }
}

impl RelayConfig {
    /// Creates a configuration for the outbox in `database`.
    ///
    /// `outbox` is its name in Kafka. The relays use the transactional ids `<outbox>-outbox-<n>` and the topic
    /// `<outbox>-outbox-receipts`, which the first relay creates. The name must never change and must be unique in the
    /// cluster.
    pub fn new(outbox: impl Into<String>, database: Database, bootstrap_servers: impl Into<String>) -> Self {
        let source = move |settings| PostgresSource::new(database.clone(), settings);
        relay_config_with_source(outbox, source, bootstrap_servers)
    }

    /// Sets a librdkafka property, such as for TLS, authentication or the producer.
    #[must_use]
    pub fn property(mut self, name: impl Into<String>, value: impl Into<String>) -> Self {
        self.properties.push((name.into(), value.into()));
        self
    }

    /// Sets the token callback for `sasl.mechanism=OAUTHBEARER`.
    #[must_use]
    pub fn tokens(mut self, tokens: OAuthBearerTokenCallback) -> Self {
        self.tokens = Some(tokens);
        self
    }

    /// Limits the events and bytes per transaction (defaults: 1,000 and 8 MiB). A larger event gets its own
    /// transaction.
    #[must_use]
    pub fn batch(mut self, rows: usize, bytes: u64) -> Self {
        (self.batch_rows, self.batch_bytes) = (rows, bytes);
        self
    }

    /// Sets how long sent events are kept, and so how long a duplicate id is rejected. Defaults to 7 days.
    #[must_use]
    pub fn retention(mut self, retention: Duration) -> Self {
        self.retention = retention;
        self
    }

    /// Sets the retry policy for events that Kafka rejects.
    #[must_use]
    pub fn retry(mut self, retry: Retry) -> Self {
        self.retry = retry;
        self
    }

    /// Sets how long a hung relay keeps its slot. Defaults to 60 s.
    ///
    /// A relay whose connection closed is replaced immediately. A premature takeover sends no duplicates; it only
    /// restarts the relay.
    #[must_use]
    pub fn lease(mut self, lease: Duration) -> Self {
        self.lease = lease;
        self
    }

    /// Sets the timeout of a Kafka call, including a commit. Defaults to 30 s. After a timeout, a new producer resolves
    /// the transaction.
    #[must_use]
    pub fn call_timeout(mut self, timeout: Duration) -> Self {
        self.call_timeout = timeout;
        self
    }

    /// Lets the relay continue with a database restored from an older state, instead of stopping with an error. Events
    /// that were already sent but are marked as unsent there are sent again.
    #[must_use]
    pub fn send_again_after_restore(mut self) -> Self {
        self.after_restore = true;
        self
    }

    pub(super) fn client(&self) -> ClientProperties {
        ClientProperties::new(self.properties.clone(), self.tokens.as_ref())
    }

    pub(super) fn call_ms(&self) -> u64 {
        u64::try_from(self.call_timeout.as_millis()).unwrap_or(u64::MAX)
    }

    pub(super) fn source(&self) -> Box<dyn OutboxSource> {
        (self.source.0)(SourceSettings {
            outbox: self.outbox.clone(),
            lease_ms: interval_ms(self.lease),
            retention_ms: interval_ms(self.retention),
            retry: self.retry,
            most_bytes: self.batch_bytes,
            after_restore: self.after_restore,
        })
    }
}

/// Creates a configuration like [`new`](RelayConfig::new), for any [`OutboxSource`]. `source` creates one per relay.
///
/// # Example
/// ```
/// use streams_outbox::Database;
/// use streams_outbox::internal::{PostgresSource, relay_config_with_source};
/// let database = Database::new("host=localhost user=shop dbname=shop")?;
/// let config = relay_config_with_source("shop", move |settings| PostgresSource::new(database.clone(), settings), "localhost:9092");
/// # drop(config);
/// # Ok::<(), streams_outbox::OutboxError>(())
/// ```
pub fn relay_config_with_source<S: OutboxSource + 'static>(
    outbox: impl Into<String>,
    source: impl Fn(SourceSettings) -> S + Send + Sync + 'static,
    bootstrap_servers: impl Into<String>,
) -> RelayConfig {
    RelayConfig {
        outbox: outbox.into(),
        source: MakeSource(Arc::new(move |settings| Box::new(source(settings)))),
        properties: vec![("bootstrap.servers".to_owned(), bootstrap_servers.into())],
        tokens: None,
        batch_rows: BATCH_ROWS,
        batch_bytes: BATCH_BYTES,
        retention: RETENTION,
        lease: LEASE,
        call_timeout: CALL_TIMEOUT,
        retry: Retry::default(),
        after_restore: false,
    }
}
