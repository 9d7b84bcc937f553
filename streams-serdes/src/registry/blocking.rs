//! The door between stream threads, which block, and a client, which is asynchronous.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::Duration;

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};

use super::{Cache, Reference, RegistryClient, RegistryError, Schema};

/// How long one request may take.
pub(super) const ATTEMPT: Duration = Duration::from_secs(5);
/// The pause after the first failure; it doubles up to the last.
const FIRST_PAUSE: Duration = Duration::from_millis(50);
const LAST_PAUSE: Duration = Duration::from_secs(2);
/// The time that a node of the registry is given to hear of a schema that another one has just taken.
const REPLICATION: Duration = Duration::from_millis(500);
/// Schemas that one schema may use, directly or not.
const MOST_REFERENCES: usize = 1_000;

/// A registry for serdes: its calls block, and ask again while the registry is unreachable. The client runs on a thread of its own, which ends with
/// the last clone and serde; so they can be used inside a runtime and outside. The [module](super) has an example.
///
/// Java counterpart: `CachedSchemaRegistryClient`.
#[derive(Clone)]
pub struct SchemaRegistry {
    client: Arc<dyn RegistryClient>,
    runtime: Handle,
    retry_for: Duration,
    auto_register: bool,
    /// Ids that were not there at a second look either.
    unknown: Arc<Cache<u32, ()>>,
    /// When a question was last given up, and why.
    given_up: Arc<Mutex<Option<(Instant, String)>>>,
    _alive: Arc<oneshot::Sender<()>>,
}

impl SchemaRegistry {
    /// Over this client. Nothing is asked yet.
    ///
    /// # Errors
    /// When the system gives no thread.
    pub fn new(client: impl RegistryClient) -> Result<Self, RegistryError> {
        let failed = |error: std::io::Error| RegistryError::Setup(error.to_string());
        let runtime = Builder::new_current_thread().enable_all().build().map_err(failed)?;
        let (handle, (alive, dropped)) = (runtime.handle().clone(), oneshot::channel());
        let thread = std::thread::Builder::new().name("schema-registry".to_owned());
        thread.spawn(move || runtime.block_on(dropped)).map_err(failed)?;
        Ok(SchemaRegistry {
            client: Arc::new(client),
            runtime: handle,
            retry_for: Duration::from_secs(30),
            auto_register: true,
            unknown: Arc::default(),
            given_up: Arc::default(),
            _alive: Arc::new(alive),
        })
    }

    /// For how long a question is asked again while the registry is unreachable; zero = it is asked once. The stream thread stands still
    /// meanwhile, so keep it well below `max.poll.interval.ms`. When it is over, further questions fail at once for up to
    /// two seconds. Default: 30 s.
    #[must_use]
    pub fn retry_for(mut self, time: Duration) -> Self {
        self.retry_for = time;
        self
    }

    /// `auto.register.schemas`: whether a schema that its subject does not have yet is registered, or is an error. Default: registered.
    #[must_use]
    pub fn auto_register_schemas(mut self, register: bool) -> Self {
        self.auto_register = register;
        self
    }

    /// The id that records of this schema are written with.
    ///
    /// # Errors
    /// The registry stays unreachable or refuses; the schema is not compatible, or is not registered and may not be.
    pub fn id(&self, subject: &str, schema: &Schema) -> Result<u32, RegistryError> {
        let question = (subject.to_owned(), schema.clone(), self.auto_register);
        self.ask(question, |client, (subject, schema, register)| async move {
            // Looking first needs no permission to write.
            match client.look_up(&subject, &schema).await? {
                Some(id) => Ok(id),
                None if register => client.register(&subject, &schema).await,
                None => Err(RegistryError::Refused(format!(
                    "the subject `{subject}` does not have this schema: register it, or switch `auto_register_schemas` on"
                ))),
            }
        })
    }

    /// The schema of an id; `None` = the registry says that it has none, and said so half a second or more before.
    ///
    /// # Errors
    /// The registry stays unreachable or refuses.
    pub fn schema(&self, id: u32) -> Result<Option<Schema>, RegistryError> {
        let first_time = self.unknown.get(&id).is_none();
        let schema = self.ask((), move |client, ()| async move {
            match client.schema_by_id(id).await? {
                None if first_time => {
                    sleep(REPLICATION).await;
                    client.schema_by_id(id).await
                }
                answer => Ok(answer),
            }
        })?;
        if schema.is_none() {
            self.unknown.insert(id, ());
        }
        Ok(schema)
    }

    /// The schemas that one uses, directly or not; each name once.
    ///
    /// # Errors
    /// The registry stays unreachable, refuses, or lacks one of them.
    pub fn referenced_by(&self, schema: &Schema) -> Result<Vec<Schema>, RegistryError> {
        let (mut waiting, mut seen, mut found) = (schema.references.clone(), BTreeSet::new(), Vec::new());
        while let Some(Reference { name, subject, version }) = waiting.pop() {
            if !seen.insert(name) {
                continue;
            }
            if seen.len() > MOST_REFERENCES {
                return Err(RegistryError::Refused(format!(
                    "a schema uses more than {MOST_REFERENCES} others"
                )));
            }
            let used = self.ask(subject, move |client, subject| async move {
                let used = client.schema_by_version(&subject, version).await?;
                used.ok_or_else(|| {
                    RegistryError::Refused(format!(
                        "it lacks version {version} of `{subject}`, which another schema uses"
                    ))
                })
            })?;
            waiting.extend(used.references.iter().cloned());
            found.push(used);
        }
        Ok(found)
    }

    fn ask<Q, T, F>(
        &self,
        question: Q,
        attempt: impl Fn(Arc<dyn RegistryClient>, Q) -> F + Send + 'static,
    ) -> Result<T, RegistryError>
    where
        Q: Clone + Send + 'static,
        T: Send + 'static,
        F: Future<Output = Result<T, RegistryError>> + Send + 'static,
    {
        // A thread may read several keys and values before it acts on the first failure: they must not each take the whole time.
        let given_up = || self.given_up.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((when, reason)) = &*given_up()
            && when.elapsed() < self.retry_for.min(LAST_PAUSE)
        {
            return Err(RegistryError::Unreachable(reason.clone()));
        }
        // An attempt is three requests at most; a client of the application's may have no bound of its own.
        let attempt_limit = 3 * ATTEMPT;
        let silent = || {
            Err(RegistryError::Unreachable(
                "its client hangs, or has panicked".to_owned(),
            ))
        };
        let (client, retry_for) = (Arc::clone(&self.client), self.retry_for);
        let (answer, answered) = mpsc::sync_channel(1);
        self.runtime.spawn(async move {
            let (began, mut pause) = (Instant::now(), FIRST_PAUSE);
            loop {
                let asked = timeout(attempt_limit, attempt(Arc::clone(&client), question.clone()));
                match asked.await.unwrap_or_else(|_| silent()) {
                    Err(RegistryError::Unreachable(reason)) if began.elapsed() + pause < retry_for => {
                        tracing::warn!(reason, "the schema registry does not answer; it is asked again");
                    }
                    result => return drop(answer.send(result)),
                }
                sleep(pause).await;
                pause = (2 * pause).min(LAST_PAUSE);
            }
        });
        let limit = retry_for.saturating_add(attempt_limit + ATTEMPT);
        let result = answered.recv_timeout(limit).unwrap_or_else(|_| silent());
        if let Err(RegistryError::Unreachable(reason)) = &result {
            *given_up() = Some((Instant::now(), reason.clone()));
        }
        result
    }
}

impl std::fmt::Debug for SchemaRegistry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SchemaRegistry").finish_non_exhaustive()
    }
}
