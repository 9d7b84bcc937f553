//! Blocking access to PostgreSQL.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::runtime::Runtime;
use tokio_postgres::{Client, Transaction};

use crate::database::{Database, idle_limit};
use crate::error::OutboxError;

/// The default timeout of one `run`, in milliseconds.
const WORK_LIMIT_MS: u64 = 30_000;

/// A blocking [`Database`] handle for the closures of a topology or loop. It keeps one connection per concurrent
/// caller.
///
/// # Example
/// ```no_run
/// use streams_core::BoxError;
/// use streams_outbox::{BlockingDatabase, Database};
/// let database = BlockingDatabase::new(Database::new("host=localhost user=shop dbname=shop")?);
/// database.run(async |client| Ok::<_, BoxError>(client.execute("update orders set paid = true where id = 17", &[]).await?))?;
/// # Ok::<(), BoxError>(())
/// ```
#[derive(Debug)]
pub struct BlockingDatabase {
    database: Database,
    timeout: Duration,
    idle: Mutex<Vec<Session>>,
}

/// A connection and the runtime that drives it during a call.
#[derive(Debug)]
struct Session {
    client: Option<Client>,
    runtime: Runtime,
}

impl BlockingDatabase {
    /// Creates a handle that connects on first use.
    #[must_use]
    pub fn new(database: Database) -> Self {
        BlockingDatabase {
            database,
            timeout: Duration::from_millis(WORK_LIMIT_MS),
            idle: Mutex::default(),
        }
    }

    /// Sets the timeout of one [`run`](Self::run), including connecting. Defaults to 30 s.
    #[must_use]
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Runs `work` on a connection and blocks until it completes. Must not be called inside a tokio runtime.
    ///
    /// # Errors
    /// Returns the error of `work`, a connection error, or [`OutboxError::DatabaseSlow`] on timeout. After an error or
    /// a panic the connection is closed, which rolls back any open transaction. An in-flight commit may still have
    /// succeeded.
    pub fn run<T, E: From<OutboxError>>(&self, work: impl AsyncFnOnce(&mut Client) -> Result<T, E>) -> Result<T, E> {
        let mut session = self.session()?;
        let work = async {
            let client = match session.client.take().filter(|client| !client.is_closed()) {
                Some(client) => client,
                None => self.database.connect_with_idle_limit(self.timeout).await?,
            };
            let done = work(session.client.insert(client)).await;
            // A dropped transaction has only queued its rollback. Let the connection run now, or its locks remain until
            // this session is used again.
            tokio::task::yield_now().await;
            done
        };
        let (doing, limit) = ("running a database transaction", self.timeout);
        let done = session
            .runtime
            .block_on(async { tokio::time::timeout(limit, work).await });
        if !matches!(done, Ok(Ok(_))) {
            // After a server restart all idle connections are dead, and each would cause another failure.
            self.idle.lock().unwrap_or_else(PoisonError::into_inner).clear();
        }
        let done = done.map_err(|_| OutboxError::DatabaseSlow { doing, limit })??;
        self.idle.lock().unwrap_or_else(PoisonError::into_inner).push(session);
        Ok(done)
    }

    /// Begins a transaction that the server aborts if it stays idle for the timeout, also behind a pooler.
    pub(crate) async fn begin<'c>(&self, client: &'c mut Client) -> Result<Box<Transaction<'c>>, OutboxError> {
        let begin = async {
            let transaction = client.transaction().await?;
            transaction
                .batch_execute(&format!("set local {}", idle_limit(self.timeout)))
                .await?;
            Ok(Box::new(transaction))
        };
        begin.await.map_err(OutboxError::database("beginning a transaction"))
    }

    fn session(&self) -> Result<Session, OutboxError> {
        if let Some(session) = self.idle.lock().unwrap_or_else(PoisonError::into_inner).pop() {
            return Ok(session);
        }
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| {
            OutboxError::Config(format!(
                "failed to start the async runtime for a database connection: {error}"
            ))
        })?;
        Ok(Session { client: None, runtime })
    }
}

impl From<Database> for BlockingDatabase {
    fn from(database: Database) -> Self {
        Self::new(database)
    }
}

impl Drop for BlockingDatabase {
    /// The owning topology may be dropped in async code, where dropping a runtime normally panics.
    fn drop(&mut self) {
        let idle = self.idle.get_mut().unwrap_or_else(PoisonError::into_inner);
        idle.drain(..).for_each(|session| session.runtime.shutdown_background());
    }
}
