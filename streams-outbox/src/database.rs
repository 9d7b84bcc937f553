//! PostgreSQL connections and this crate's tables.

mod connection_string;
mod tls;

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use openssl::ssl::SslConnector;
use postgres_openssl::MakeTlsConnector;
use tokio_postgres::config::{Host, SslMode};
use tokio_postgres::error::SqlState;
use tokio_postgres::{Client, Config, NoTls};

use self::tls::Tls;
use crate::error::OutboxError;
use crate::sql;

const CONNECTING: &str = "connecting to PostgreSQL";

/// The default connection timeout, in seconds.
const CONNECT_LIMIT_S: u64 = 10;

/// The key of the advisory lock for migrations.
const MIGRATIONS_LOCK: i64 = 0x0073_7472_6d6f_7574;

/// The migrations, in order. Each is also a file in `migrations/`, for use with other migration tools.
pub const MIGRATIONS: &[(&str, &str)] = &[
    ("0001_outbox", include_str!("../migrations/0001_outbox.sql")),
    ("0002_inbox", include_str!("../migrations/0002_inbox.sql")),
    ("0003_attempt", include_str!("../migrations/0003_attempt.sql")),
    (SINK_TOPIC_ID, include_str!("../migrations/0004_sink_topic_id.sql")),
];

/// The only migration that the crate can work without.
const SINK_TOPIC_ID: &str = "0004_sink_topic_id";

/// Connection settings for PostgreSQL 12 or later.
///
/// # Example
/// ```no_run
/// # async fn run() -> Result<(), streams_outbox::OutboxError> {
/// use streams_outbox::Database;
/// let database = Database::new("host=db.internal user=shop dbname=shop")?;
/// database.migrate().await?;
/// # Ok(()) }
/// ```
///
/// # Differences from libpq
///
/// - `target_session_attrs`: `primary` means `read-write`, `standby` means `read-only`, and `prefer-standby` means
///   `any`.
/// - `service`, `require_auth`, `gssencmode=require`, `sslcertmode` other than `allow`, `requirepeer` on a Unix socket:
///   Rejected, also as a variable. To override the variable, set the parameter to `''`.
/// - Password files; `PGCLIENTENCODING`, `PGDATESTYLE`, `PGGEQO`, `PGTZ`: Not read.
///
/// # TLS
///
/// `sslmode` has libpq's meanings. The default, `prefer`, falls back to an unencrypted connection if the server has no
/// TLS or fails verification. `allow`, `prefer` and `require` verify the certificate authority only if the root
/// certificate file exists, and otherwise warn once.
///
/// In production, use `sslmode=verify-full` with `sslrootcert=FILE`, or `sslrootcert=system` for a public authority.
/// The default file is `~/.postgresql/root.crt`. `sslcert`, `sslkey` and `sslpassword` select a client certificate, and
/// `sslcrl` and `sslcrldir` the revocation lists.
///
/// # Connection poolers
///
/// The crate uses no named statements and changes no session settings, so it works behind PgBouncer in transaction mode
/// (tested with 1.18):
///
/// - In your own SQL, use the driver's `query_typed` and `execute_typed`. Its other methods use named statements, which
///   need PgBouncer 1.21 or later with `max_prepared_statements`.
/// - A crashed relay's claimed events wait until its lease expires, because the server does not see it disconnect.
/// - The server aborts the idle transactions of a frozen relay or `BlockingInbox`, but not those that you begin in
///   `BlockingDatabase::run`. Set `idle_in_transaction_session_timeout` on the role.
/// - Set the schema with `ALTER ROLE … SET search_path`, because PgBouncer rejects `options`.
#[derive(Clone)]
pub struct Database {
    config: Config,
    tls: Tls,
    custom_tls: Option<MakeTlsConnector>,
    /// Whether the server has rejected settings in the startup message, as connection poolers do.
    rejects_options: Arc<AtomicBool>,
}

impl std::fmt::Debug for Database {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Database")
            .field("config", &self.config)
            .finish_non_exhaustive()
    }
}

impl Database {
    /// Parses a libpq connection string: `host=… user=… dbname=…` or `postgresql://…`.
    ///
    /// Tables are found through the search path; use `options='-c search_path=shop'` to select a schema.
    /// As in libpq, `PG…` environment variables supply defaults, and `sslmode` defaults to `prefer`. To verify the
    /// server, set `sslmode=verify-full` and `sslrootcert`, which is a file or `system`.
    ///
    /// # Errors
    /// Fails if the string is invalid.
    pub fn new(connection: &str) -> Result<Self, OutboxError> {
        let (config, tls) = connection_string::parse(connection, |name| std::env::var(name).ok())?;
        Ok(Database {
            tls,
            ..Self::of(config)
        })
    }

    /// Creates settings from the driver's configuration. Its `SslMode::Require` verifies the server with the system's
    /// certificate authorities.
    #[must_use]
    pub fn of(mut config: Config) -> Self {
        if config.get_connect_timeout().is_none() {
            config.connect_timeout(Duration::from_secs(CONNECT_LIMIT_S));
        }
        Database {
            tls: Tls::of(config.get_ssl_mode()),
            config,
            custom_tls: None,
            rejects_options: Arc::default(),
        }
    }

    /// Uses this connector for TLS, in place of the connection string's certificates. It verifies the server in every
    /// `sslmode`.
    #[must_use]
    pub fn tls(mut self, connector: SslConnector) -> Self {
        self.custom_tls = Some(MakeTlsConnector::new(connector));
        self
    }

    /// Sets `application_name`, unless the connection string does.
    pub(crate) fn with_default_name(mut self, name: &str) -> Self {
        if self.config.get_application_name().is_none() {
            self.config.application_name(name);
        }
        self
    }

    /// Returns a hash of the settings that select the server, the database and the schema.
    pub(crate) fn target(&self) -> u64 {
        let config = &self.config;
        let server = (config.get_hosts(), config.get_hostaddrs(), config.get_ports());
        let target = format!(
            "{:?}",
            (server, config.get_dbname(), config.get_user(), config.get_options())
        );
        BuildHasherDefault::<DefaultHasher>::default().hash_one(target)
    }

    /// Opens a connection, driven by the current tokio runtime.
    ///
    /// # Errors
    /// Fails if the server is unreachable, rejects the connection or does not respond within one `connect_timeout` per
    /// host plus one more.
    pub async fn connect(&self) -> Result<Client, OutboxError> {
        // The driver's timeout covers the socket to each host, but not the login.
        let each = self.config.get_connect_timeout().copied().unwrap_or_default();
        let hosts = u32::try_from(self.config.get_hosts().len().max(1)).unwrap_or(u32::MAX);
        let (doing, limit) = (CONNECTING, each.saturating_mul(hosts.saturating_add(1)));
        let connected = tokio::time::timeout(limit, self.log_in()).await;
        connected.map_err(|_| OutboxError::DatabaseSlow { doing, limit })?
    }

    /// Opens a connection whose transactions the server aborts once they are idle for `limit`, unless it goes through a
    /// pooler. A `SET` would stay on the pooler's server connection and affect other clients.
    pub(crate) async fn connect_with_idle_limit(&self, limit: Duration) -> Result<Client, OutboxError> {
        if !self.rejects_options.load(Ordering::Relaxed) {
            let (mut limited, options) = (self.clone(), self.config.get_options().unwrap_or_default());
            limited.config.options(format!("{options} -c {}", idle_limit(limit)));
            match limited.connect().await {
                Err(OutboxError::Database { source, .. }) if is_rejected_startup(&source) => {}
                connected => return connected,
            }
        }
        let client = self.connect().await?;
        self.rejects_options.store(true, Ordering::Relaxed);
        Ok(client)
    }

    async fn log_in(&self) -> Result<Client, OutboxError> {
        let hosts = self.config.get_hosts();
        // libpq ignores `sslmode` on Unix sockets.
        let is_local = self.config.get_hostaddrs().is_empty() && !hosts.iter().any(|host| matches!(host, Host::Tcp(_)));
        let (first, second) = match self.tls.attempts() {
            _ if is_local => (SslMode::Disable, None),
            // A failed verification must not lead to plain text.
            (SslMode::Prefer, _) if self.custom_tls.is_some() => (SslMode::Prefer, None),
            attempts => attempts,
        };
        match (self.log_in_with(first).await, second) {
            (Err(error), Some(second)) if may_depend_on_tls(&error) => {
                self.log_in_with(second).await.map_err(|_| error)
            }
            (connected, _) => connected,
        }
    }

    async fn log_in_with(&self, mode: SslMode) -> Result<Client, OutboxError> {
        let (mut config, failed) = (self.config.clone(), OutboxError::database(CONNECTING));
        config.ssl_mode(mode);
        // The connection ends when its client is dropped. An earlier failure is reported by the client's next call.
        if mode == SslMode::Disable {
            let (client, connection) = config.connect(NoTls).await.map_err(failed)?;
            tokio::spawn(connection);
            return Ok(client);
        }
        let tls = self.custom_tls.clone().map_or_else(|| self.tls.connector(), Ok);
        let tls = tls.map_err(|reason| OutboxError::Config(format!("cannot set up TLS for PostgreSQL: {reason}")))?;
        let (client, connection) = config.connect(tls).await.map_err(failed)?;
        tokio::spawn(connection);
        Ok(client)
    }

    /// Applies the missing [migrations](MIGRATIONS), each in a transaction. Several processes may call this
    /// concurrently.
    ///
    /// # Errors
    /// Fails if the server rejects a migration. Earlier ones remain applied.
    pub async fn migrate(&self) -> Result<(), OutboxError> {
        let mut client = self.connect().await?;
        for (name, statements) in MIGRATIONS {
            match migrate(&mut client, name, statements).await {
                // Only the owner may alter a table, but any user could call this on a database that had the first three.
                Err(error) if *name == SINK_TOPIC_ID && error.code() == Some(&SqlState::INSUFFICIENT_PRIVILEGE) => {
                    tracing::warn!(
                        migration = name,
                        "skipped a migration; apply it as the owner of `streams_sink_offset`"
                    );
                }
                applied => applied.map_err(OutboxError::database("applying a migration"))?,
            }
        }
        Ok(())
    }
}

/// Returns whether the same login could succeed with TLS switched on or off.
fn may_depend_on_tls(error: &OutboxError) -> bool {
    let OutboxError::Database { source, .. } = error else {
        return true;
    };
    // The driver does not expose the kind of an error.
    source.code() == Some(&SqlState::INVALID_AUTHORIZATION_SPECIFICATION)
        || is_rejected_startup(source)
        || source.to_string().contains("TLS")
}

/// PgBouncer reports each rejection as a protocol violation.
fn is_rejected_startup(error: &tokio_postgres::Error) -> bool {
    let codes = [
        SqlState::PROTOCOL_VIOLATION,
        SqlState::FEATURE_NOT_SUPPORTED,
        SqlState::INTERNAL_ERROR,
    ];
    error.code().is_some_and(|code| codes.contains(code))
}

async fn migrate(client: &mut Client, name: &str, statements: &str) -> Result<(), tokio_postgres::Error> {
    let transaction = client.transaction().await?;
    let lock = "select pg_advisory_xact_lock($1)";
    sql::execute(&transaction, lock, &[&MIGRATIONS_LOCK]).await?;
    let table = "create table if not exists streams_migration (name text primary key, applied_at timestamptz not null default now())";
    transaction.batch_execute(table).await?;
    let noted = "insert into streams_migration (name) values ($1) on conflict do nothing";
    if sql::execute(&transaction, noted, &[&name]).await? == 1 {
        transaction.batch_execute(statements).await?;
        tracing::info!(migration = name, "migration applied");
    }
    transaction.commit().await
}

/// Returns the setting that makes the server abort a transaction that is idle for `limit`. Otherwise a frozen or
/// disconnected client would keep its locks and block its successor.
pub(crate) fn idle_limit(limit: Duration) -> String {
    let limit_ms = interval_ms(limit).clamp(1, i32::MAX.into());
    format!("idle_in_transaction_session_timeout={limit_ms}")
}

/// Converts a duration to milliseconds for SQL. It is capped, because the server's timestamps span only a few thousand
/// centuries.
pub(crate) fn interval_ms(duration: Duration) -> i64 {
    const CENTURY_MS: i64 = 36_525 * 86_400_000;
    i64::try_from(duration.as_millis())
        .unwrap_or(CENTURY_MS)
        .min(CENTURY_MS)
}
