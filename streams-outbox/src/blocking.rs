//! Blocking access to PostgreSQL.

mod outage;

use std::cell::Cell;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use streams_core::BlockingRuntime;
use tokio::time::{Instant, timeout};
use tokio_postgres::{Client, Transaction};

use self::outage::OutageDetector;
use crate::database::{Database, idle_limit};
use crate::error::OutboxError;

/// The default timeout of one `run`, in milliseconds.
const WORK_LIMIT_MS: u64 = 30_000;

thread_local! {
    /// The [target](Database::target) of the `run` in progress, or 0.
    pub(crate) static TARGET: Cell<u64> = const { Cell::new(0) };
}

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
///
/// # When PostgreSQL is unavailable
///
/// In a topology, call the database through `BlockingDatabase` or `BlockingInbox`, and let your processor fail with
/// their error. If the server is down, starting, out of connections or has become read-only, no error handler is
/// called. Instead:
///
/// 1. The stream thread logs a warning and rolls back to its last commit.
/// 2. The sub-topology pauses. The others continue, and the application can still be closed.
/// 3. A background thread tries to connect, with pauses of up to 5 s, and logs once a minute. It has no time limit, so
///    alert on the lag.
/// 4. The sub-topology processes the uncommitted records again. A sink or inbox skips those that the database already
///    has.
///
/// If a processor's `init` needs the database, the thread is replaced every 5 s instead.
///
/// A rejected login or statement goes to the processing handler. So does a second timeout within ten minutes, if the
/// server responds to a new connection. Outside a topology, every error is returned to the caller. The relay and
/// `ProviderMapper` retry by themselves.
#[derive(Debug)]
pub struct BlockingDatabase {
    outages: OutageDetector,
    target: u64,
    timeout: Duration,
    idle: Mutex<Vec<Session>>,
}

/// A connection and the runtime that drives it during a call.
#[derive(Debug)]
struct Session {
    client: Option<Client>,
    runtime: BlockingRuntime,
}

impl BlockingDatabase {
    /// Creates a handle that connects on first use.
    #[must_use]
    pub fn new(database: Database) -> Self {
        BlockingDatabase {
            target: database.target(),
            outages: OutageDetector::new(database),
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

    /// Runs `work` on a connection and blocks until it completes.
    ///
    /// # Errors
    /// Returns the error of `work`, a connection error, or [`OutboxError::DatabaseSlow`] on timeout. After an error or
    /// a panic the connection is closed, which rolls back any open transaction. An in-flight commit may still have
    /// succeeded.
    ///
    /// In a topology, return the error from your processor. If PostgreSQL is unavailable, the stream thread then waits
    /// for it and processes the record again, without calling an error handler.
    pub fn run<T, E: From<OutboxError>>(&self, work: impl AsyncFnOnce(&mut Client) -> Result<T, E>) -> Result<T, E> {
        let Session { client, runtime } = self.session()?;
        let outer = TARGET.replace(self.target);
        let done = runtime.block_on(self.run_on(client, work));
        TARGET.set(outer);
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        // After a server restart all idle connections are dead, and each would cause another failure.
        let (done, client) = done.inspect_err(|_| idle.clear())?;
        idle.push(Session {
            client: Some(client),
            runtime,
        });
        Ok(done)
    }

    async fn run_on<T, E: From<OutboxError>>(
        &self,
        client: Option<Client>,
        work: impl AsyncFnOnce(&mut Client) -> Result<T, E>,
    ) -> Result<(T, Client), E> {
        let (began, limit) = (Instant::now(), self.timeout);
        let slow = |_| OutboxError::DatabaseSlow {
            doing: "running a database transaction",
            limit,
        };
        let mut client = match client.filter(|client| !client.is_closed()) {
            Some(client) => client,
            None => {
                let connected = timeout(limit, self.outages.connect(limit)).await.map_err(slow);
                let connected = connected.flatten();
                connected.inspect_err(|error| self.outages.connect_failed(error))?
            }
        };
        let done = timeout(limit.saturating_sub(began.elapsed()), work(&mut client)).await;
        // A dropped transaction has only queued its rollback. Let the connection run now, or its locks remain until
        // this session is used again.
        tokio::task::yield_now().await;
        match done.unwrap_or_else(|elapsed| Err(slow(elapsed).into())) {
            Ok(done) => Ok((done, client)),
            Err(error) => {
                self.outages.work_failed(client, began.elapsed() >= limit).await;
                Err(error)
            }
        }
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
        let runtime = BlockingRuntime::new();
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
