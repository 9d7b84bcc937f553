//! Distinguishes an unavailable database from a failure of the work, and reports it to the calling stream thread. The
//! work's error can be of any type, so the connection is examined instead.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use streams_core::external;
use tokio::time::{Instant, timeout};
use tokio_postgres::Client;

use crate::database::Database;
use crate::error::OutboxError;
use crate::sql;

const CHECKING: &str = "checking the connection to PostgreSQL";
/// The timeout of a check, in milliseconds.
const CHECK_LIMIT_MS: u64 = 5_000;
/// A second timeout within this time is attributed to the work, if the database responds.
const REPEATED_WITHIN: Duration = Duration::from_secs(600);

#[derive(Debug)]
pub(super) struct OutageDetector {
    database: Database,
    /// Whether a server has accepted writes. Only then is a read-only one a standby that awaits its promotion.
    was_writable: AtomicBool,
    last_timeout: Mutex<Option<Instant>>,
}

impl OutageDetector {
    pub(super) fn new(database: Database) -> Self {
        OutageDetector {
            database,
            was_writable: AtomicBool::new(false),
            last_timeout: Mutex::default(),
        }
    }

    pub(super) async fn connect(&self, idle_limit: Duration) -> Result<Client, OutboxError> {
        let client = self.database.connect_with_idle_limit(idle_limit).await?;
        if !self.was_writable.load(Ordering::Relaxed) && is_writable(&client).await? {
            self.was_writable.store(true, Ordering::Relaxed);
        }
        Ok(client)
    }

    pub(super) fn connect_failed(&self, error: &OutboxError) {
        if error.is_outage() {
            self.report(error.to_string());
        }
    }

    pub(super) async fn work_failed(&self, client: Client, has_timed_out: bool) {
        if external::cluster().is_none() {
            return;
        }
        let needs_writes = self.was_writable.load(Ordering::Relaxed);
        let reason = match has_timed_out {
            false => unavailable(is_writable(&client).await, needs_writes),
            // The connection may lead to a server that has been replaced. The retry uses a new one.
            true if self.is_first_timeout() => Some("PostgreSQL did not respond in time".to_owned()),
            true => unavailable(check(&self.database).await, needs_writes),
        };
        if let Some(reason) = reason {
            self.report(reason);
        }
    }

    fn is_first_timeout(&self) -> bool {
        let mut last = self.last_timeout.lock().unwrap_or_else(PoisonError::into_inner);
        last.replace(Instant::now())
            .is_none_or(|last| last.elapsed() > REPEATED_WITHIN)
    }

    fn report(&self, reason: String) {
        let (database, needs_writes) = (self.database.clone(), self.was_writable.load(Ordering::Relaxed));
        // Any other error, such as a rejected password, ends the wait, so that the next attempt reports it.
        let probe = move || {
            let runtime = streams_core::BlockingRuntime::new();
            let checked = runtime.map_err(|error| error.to_string())?.block_on(check(&database));
            unavailable(checked, needs_writes).map_or(Ok(()), Err)
        };
        external::report_outage(reason, Box::new(probe));
    }
}

/// Returns the reason if the result of [`is_writable`] shows an outage.
fn unavailable(writable: Result<bool, OutboxError>, needs_writes: bool) -> Option<String> {
    match writable {
        Ok(false) if needs_writes => Some("PostgreSQL has become read-only".to_owned()),
        Err(error) if error.is_outage() => Some(error.to_string()),
        _ => None,
    }
}

async fn check(database: &Database) -> Result<bool, OutboxError> {
    is_writable(&database.connect().await?).await
}

async fn is_writable(client: &Client) -> Result<bool, OutboxError> {
    let select = sql::query_one(client, "select current_setting('transaction_read_only') = 'off'", &[]);
    let (doing, limit) = (CHECKING, Duration::from_millis(CHECK_LIMIT_MS));
    let row = timeout(limit, select)
        .await
        .map_err(|_| OutboxError::DatabaseSlow { doing, limit })?;
    row.and_then(|row| row.try_get(0))
        .map_err(OutboxError::database(CHECKING))
}
