//! PostgreSQL from code that is not async.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::runtime::Runtime;
use tokio_postgres::Client;

use crate::database::Database;
use crate::error::OutboxError;

/// How long one piece of work may take if nothing else is set, milliseconds.
const WORK_LIMIT_MS: u64 = 30_000;

/// A [`Database`] for the closures of a topology or a loop. It keeps one connection for each thread that is in it at the same time.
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

/// A connection, and the runtime that serves it while somebody waits in it.
#[derive(Debug)]
struct Session {
    client: Option<Client>,
    runtime: Runtime,
}

impl BlockingDatabase {
    /// Connects when it is needed.
    #[must_use]
    pub fn new(database: Database) -> Self {
        BlockingDatabase {
            database,
            timeout: Duration::from_millis(WORK_LIMIT_MS),
            idle: Mutex::default(),
        }
    }

    /// How long one [`run`](Self::run) may take, connecting included (30 s).
    #[must_use]
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Does the work on a connection and waits for it. Not to be called inside of a tokio runtime.
    ///
    /// # Errors
    /// The work's; no connection; [`OutboxError::DatabaseSlow`] after the timeout. The connection is closed then, as after a panic,
    /// which rolls back what it had open. A commit that was on its way may have succeeded.
    pub fn run<T, E: From<OutboxError>>(&self, work: impl AsyncFnOnce(&mut Client) -> Result<T, E>) -> Result<T, E> {
        let mut session = self.session()?;
        let work = async {
            let client = match session.client.take().filter(|client| !client.is_closed()) {
                Some(client) => client,
                None => {
                    let client = self.database.connect().await?;
                    let limited = crate::database::limit_silence(&client, self.timeout).await;
                    limited.map_err(OutboxError::database("connecting to PostgreSQL"))?;
                    client
                }
            };
            let done = work(session.client.insert(client)).await;
            // A transaction that was dropped has only queued its rollback. Unless the connection gets a turn now, the locks stay until
            // this session is used again.
            tokio::task::yield_now().await;
            done
        };
        let (doing, limit) = ("working in the database", self.timeout);
        let done = session
            .runtime
            .block_on(async { tokio::time::timeout(limit, work).await });
        if !matches!(done, Ok(Ok(_))) {
            // After a restart of the server all are dead, and each would find that out by a failure of its own.
            self.idle.lock().unwrap_or_else(PoisonError::into_inner).clear();
        }
        let done = done.map_err(|_| OutboxError::DatabaseSlow { doing, limit })??;
        self.idle.lock().unwrap_or_else(PoisonError::into_inner).push(session);
        Ok(done)
    }

    fn session(&self) -> Result<Session, OutboxError> {
        if let Some(session) = self.idle.lock().unwrap_or_else(PoisonError::into_inner).pop() {
            return Ok(session);
        }
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| OutboxError::Config(format!("no runtime for a connection: {error}")))?;
        Ok(Session { client: None, runtime })
    }
}

impl From<Database> for BlockingDatabase {
    fn from(database: Database) -> Self {
        Self::new(database)
    }
}

impl Drop for BlockingDatabase {
    /// The topology that owns this may be dropped in async code, where the plain drop of a runtime panics.
    fn drop(&mut self) {
        let idle = self.idle.get_mut().unwrap_or_else(PoisonError::into_inner);
        idle.drain(..).for_each(|session| session.runtime.shutdown_background());
    }
}
