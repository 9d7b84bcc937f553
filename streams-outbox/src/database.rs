//! Connections to PostgreSQL, and the tables that this crate needs there.

use std::time::Duration;

use openssl::ssl::{SslConnector, SslMethod};
use postgres_openssl::MakeTlsConnector;
use tokio_postgres::config::SslMode;
use tokio_postgres::{Client, Config, NoTls};

use crate::error::OutboxError;

/// How long a connection may take when the settings say nothing, seconds.
const CONNECT_LIMIT_S: u64 = 10;

/// Numbers of our advisory locks: the migrations.
const MIGRATIONS_LOCK: i64 = 0x0073_7472_6d6f_7574;

/// The migrations, in order. Each is a file in `migrations/`, for those who apply them with a tool of their own.
pub const MIGRATIONS: &[(&str, &str)] = &[
    ("0001_outbox", include_str!("../migrations/0001_outbox.sql")),
    ("0002_inbox", include_str!("../migrations/0002_inbox.sql")),
    ("0003_attempt", include_str!("../migrations/0003_attempt.sql")),
];

/// How to reach a PostgreSQL (12 or newer).
///
/// # Example
/// ```no_run
/// # async fn run() -> Result<(), streams_outbox::OutboxError> {
/// use streams_outbox::Database;
/// let database = Database::new("host=db.internal user=shop dbname=shop")?;
/// database.migrate().await?;
/// # Ok(()) }
/// ```
#[derive(Clone)]
pub struct Database {
    config: Config,
    tls: Option<MakeTlsConnector>,
}

impl std::fmt::Debug for Database {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Database")
            .field("config", &self.config)
            .finish_non_exhaustive()
    }
}

impl Database {
    /// By a connection string, as libpq has it: `host=… user=… dbname=…` or `postgresql://…`. The tables are those of the search
    /// path: `options='-c search_path=shop'` chooses a schema. `sslmode=require` encrypts, and trusts the system's authorities.
    ///
    /// # Errors
    /// A string that is none.
    pub fn new(connection: &str) -> Result<Self, OutboxError> {
        let config: Config = connection
            .parse()
            .map_err(OutboxError::database("reading the connection string"))?;
        Ok(Self::of(config))
    }

    /// By settings of the driver.
    #[must_use]
    pub fn of(mut config: Config) -> Self {
        if config.get_connect_timeout().is_none() {
            config.connect_timeout(Duration::from_secs(CONNECT_LIMIT_S));
        }
        Database { config, tls: None }
    }

    /// Encrypts connections, unless `sslmode=disable`; the connector decides which certificates are good.
    #[must_use]
    pub fn tls(mut self, connector: SslConnector) -> Self {
        self.tls = Some(MakeTlsConnector::new(connector));
        self
    }

    /// A new connection, served by the tokio runtime that this is called in.
    ///
    /// # Errors
    /// The server can't be reached, refuses, or is silent for twice the `connect_timeout`.
    pub async fn connect(&self) -> Result<Client, OutboxError> {
        // The driver's limit is for the socket to each host, not for the login behind it.
        let each = self.config.get_connect_timeout().copied().unwrap_or_default();
        let hosts = u32::try_from(self.config.get_hosts().len().max(1)).unwrap_or(u32::MAX);
        let (doing, limit) = ("connecting to PostgreSQL", each.saturating_mul(hosts.saturating_add(1)));
        let connected = tokio::time::timeout(limit, self.log_in()).await;
        connected.map_err(|_| OutboxError::DatabaseSlow { doing, limit })?
    }

    async fn log_in(&self) -> Result<Client, OutboxError> {
        let failed = OutboxError::database("connecting to PostgreSQL");
        let tls = match (&self.tls, self.config.get_ssl_mode()) {
            (None, SslMode::Require) => {
                let system = SslConnector::builder(SslMethod::tls());
                let system = system.map_err(|error| OutboxError::Config(format!("no encryption: {error}")))?;
                Some(MakeTlsConnector::new(system.build()))
            }
            (given, _) => given.clone(),
        };
        // The connection ends when its client is dropped; what ends it earlier is told to the client's next call.
        match tls {
            Some(tls) => {
                let (client, connection) = self.config.connect(tls).await.map_err(failed)?;
                tokio::spawn(connection);
                Ok(client)
            }
            None => {
                let (client, connection) = self.config.connect(NoTls).await.map_err(failed)?;
                tokio::spawn(connection);
                Ok(client)
            }
        }
    }

    /// Applies the [migrations](MIGRATIONS) that are missing, each in a transaction; several processes may do so at once.
    ///
    /// # Errors
    /// The server refuses one; those before it are applied.
    pub async fn migrate(&self) -> Result<(), OutboxError> {
        let mut client = self.connect().await?;
        for (name, sql) in MIGRATIONS {
            let failed = OutboxError::database("applying a migration");
            migrate(&mut client, name, sql).await.map_err(failed)?;
        }
        Ok(())
    }
}

async fn migrate(client: &mut Client, name: &str, sql: &str) -> Result<(), tokio_postgres::Error> {
    let transaction = client.transaction().await?;
    let lock = "select pg_advisory_xact_lock($1)";
    transaction.execute(lock, &[&MIGRATIONS_LOCK]).await?;
    let table = "create table if not exists streams_migration (name text primary key, applied_at timestamptz not null default now())";
    transaction.batch_execute(table).await?;
    let noted = "insert into streams_migration (name) values ($1) on conflict do nothing";
    if transaction.execute(noted, &[&name]).await? == 1 {
        transaction.batch_execute(sql).await?;
        tracing::info!(migration = name, "migration applied");
    }
    transaction.commit().await
}

/// Lets the server end a transaction whose client is silent for so long: one that is frozen or cut off would keep its locks, and
/// whoever takes over its work would wait for them.
pub(crate) async fn limit_silence(client: &Client, limit: Duration) -> Result<(), tokio_postgres::Error> {
    let limit_ms = interval_ms(limit).clamp(1, i32::MAX.into());
    client
        .batch_execute(&format!("set idle_in_transaction_session_timeout = {limit_ms}"))
        .await
}

/// A duration as statements take it, milliseconds. The server can't go back or forward for longer than a few thousand centuries.
pub(crate) fn interval_ms(duration: Duration) -> i64 {
    const CENTURY_MS: i64 = 36_525 * 86_400_000;
    i64::try_from(duration.as_millis())
        .unwrap_or(CENTURY_MS)
        .min(CENTURY_MS)
}
