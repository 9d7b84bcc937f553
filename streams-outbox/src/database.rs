//! PostgreSQL connections and this crate's tables.

mod connection_string;
mod migrations;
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

pub use self::migrations::MIGRATIONS;
use self::tls::Tls;
use crate::error::{CONNECTING, OutboxError, VERIFYING_BY_DEFAULT, is_about_tls};

/// The default connection timeout, in seconds.
const CONNECT_LIMIT_S: u64 = 10;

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
/// - `sslmode`: The default is [`verify-full`](Self#tls) for a host that is not local.
/// - Password files; `PGCLIENTENCODING`, `PGDATESTYLE`, `PGGEQO`, `PGTZ`: Not read.
///
/// # TLS
///
/// Without an `sslmode`, **a host that is not local is verified**, as with `verify-full`. The authority is in
/// `sslrootcert`, or else in `~/.postgresql/root.crt` if that exists, or else one of the system's. The default is `prefer`
/// only if every `host` and `hostaddr` is a Unix socket, `localhost` or a loopback address.
///
/// An explicit `sslmode` has libpq's meaning. `prefer` falls back to an unencrypted connection if the server has no TLS or
/// fails verification. `allow`, `prefer` and `require` verify the certificate authority only if the root certificate file
/// exists; otherwise `require` warns once. `sslcert`, `sslkey` and `sslpassword` select a client certificate, and `sslcrl`
/// and `sslcrldir` the revocation lists.
///
/// # Durability
///
/// A transaction that has a write of the outbox, inbox, sink or provider calls commits with `synchronous_commit=on`, or
/// `remote_apply` if that is set. Your other transactions keep the server's setting.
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
    /// As in libpq, `PG…` environment variables supply defaults. Without an `sslmode`, a host that is not local is
    /// [verified](Self#tls).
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
    /// certificate authorities. So does its default, `SslMode::Prefer`, for a host that is not local.
    #[must_use]
    pub fn of(mut config: Config) -> Self {
        if config.get_connect_timeout().is_none() {
            config.connect_timeout(Duration::from_secs(CONNECT_LIMIT_S));
        }
        Database {
            tls: Tls::of(&config),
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
        let doing = if self.tls.verifies_by_default() {
            VERIFYING_BY_DEFAULT
        } else {
            CONNECTING
        };
        let (mut config, failed) = (self.config.clone(), OutboxError::database(doing));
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
    /// concurrently. It needs no privilege if all are applied, also by another tool.
    ///
    /// # Errors
    /// Fails if the server rejects a migration, as it does unless the user has CREATE on the schema and owns the existing
    /// tables. Earlier ones remain applied.
    pub async fn migrate(&self) -> Result<(), OutboxError> {
        migrations::apply_missing(&mut self.connect().await?).await
    }
}

/// Returns whether the same login could succeed with TLS switched on or off.
fn may_depend_on_tls(error: &OutboxError) -> bool {
    let OutboxError::Database { source, .. } = error else {
        return true;
    };
    source.code() == Some(&SqlState::INVALID_AUTHORIZATION_SPECIFICATION)
        || is_rejected_startup(source)
        || is_about_tls(source)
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
