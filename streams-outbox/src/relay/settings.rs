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

/// The most events in one transaction, if nothing else is set.
const BATCH_ROWS: usize = 1_000;
/// The most bytes in one transaction, if nothing else is set.
const BATCH_BYTES: u64 = 8 << 20;
/// How long sent events are kept.
const RETENTION: Duration = Duration::from_secs(7 * 86_400);
/// After this time without a sign a relay whose connection is still there is taken for dead.
const LEASE: Duration = Duration::from_secs(60);
/// How long one call to Kafka may take.
const CALL_TIMEOUT: Duration = Duration::from_secs(30);

/// What a [`Relay`](super::Relay) needs to know.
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
    /// For the outbox in `database`, which is called `outbox` in Kafka: its relays have the transactional ids `<outbox>-outbox-<n>`
    /// and the topic `<outbox>-outbox-receipts`, which the first one makes. The name stays for the life of the outbox, and no other
    /// outbox on the cluster may have it.
    pub fn new(outbox: impl Into<String>, database: Database, bootstrap_servers: impl Into<String>) -> Self {
        let source = move |settings| PostgresSource::new(database.clone(), settings);
        Self::with_source(outbox, source, bootstrap_servers)
    }

    /// As [`new`](Self::new), for an outbox behind any [`OutboxSource`]; `source` makes one for each relay.
    ///
    /// # Example
    /// ```
    /// use streams_outbox::{Database, RelayConfig, relay::PostgresSource};
    /// let database = Database::new("host=localhost user=shop dbname=shop")?;
    /// let config = RelayConfig::with_source("shop", move |settings| PostgresSource::new(database.clone(), settings), "localhost:9092");
    /// # drop(config);
    /// # Ok::<(), streams_outbox::OutboxError>(())
    /// ```
    pub fn with_source<S: OutboxSource + 'static>(
        outbox: impl Into<String>,
        source: impl Fn(SourceSettings) -> S + Send + Sync + 'static,
        bootstrap_servers: impl Into<String>,
    ) -> Self {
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

    /// A property of librdkafka, for encryption, logins and the producer.
    #[must_use]
    pub fn property(mut self, name: impl Into<String>, value: impl Into<String>) -> Self {
        self.properties.push((name.into(), value.into()));
        self
    }

    /// What gets tokens for `sasl.mechanism=OAUTHBEARER`.
    #[must_use]
    pub fn tokens(mut self, tokens: OAuthBearerTokenCallback) -> Self {
        self.tokens = Some(tokens);
        self
    }

    /// The most events and bytes of one transaction (1,000 and 8 MiB). A single larger event has one of its own.
    #[must_use]
    pub fn batch(mut self, rows: usize, bytes: u64) -> Self {
        (self.batch_rows, self.batch_bytes) = (rows, bytes);
        self
    }

    /// How long sent events are kept (7 days). For so long a second event with the same id is not taken.
    #[must_use]
    pub fn retention(mut self, retention: Duration) -> Self {
        self.retention = retention;
        self
    }

    /// When an event is tried again that Kafka refuses, and when it is stuck.
    #[must_use]
    pub fn retry(mut self, retry: Retry) -> Self {
        self.retry = retry;
        self
    }

    /// How long a relay that hangs keeps its place (60 s). One that died, with its connection, is replaced at once. Taken too early
    /// nothing is sent twice; the relay only begins anew.
    #[must_use]
    pub fn lease(mut self, lease: Duration) -> Self {
        self.lease = lease;
        self
    }

    /// How long one call to Kafka may take (30 s), a commit among them. What has no answer by then is settled by a new producer.
    #[must_use]
    pub fn call_timeout(mut self, timeout: Duration) -> Self {
        self.call_timeout = timeout;
        self
    }

    /// Lets the relay go on with a database that was restored from an older state: what was sent since then, and stands as unsent in
    /// it, is sent a second time. Otherwise the relay stops and explains.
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
