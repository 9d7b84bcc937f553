//! The bridge between blocking stream threads and an asynchronous registry client.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::time::Duration;

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};

use super::{Cache, Reference, RegistryClient, RegistryError, Schema};

/// The timeout of one request.
pub(super) const ATTEMPT: Duration = Duration::from_secs(5);
/// The initial retry backoff. It doubles up to `LAST_PAUSE`.
const FIRST_PAUSE: Duration = Duration::from_millis(50);
const LAST_PAUSE: Duration = Duration::from_secs(2);
/// How long to wait for a new schema to replicate between registry nodes.
const REPLICATION: Duration = Duration::from_millis(500);
/// The maximum number of direct and indirect references of a schema.
const MAX_REFERENCES: usize = 1_000;

/// A blocking Schema Registry handle that creates serdes and retries while the registry is unreachable.
///
/// The client runs on a dedicated thread until the last clone and serde are dropped, so they work both inside and
/// outside an async runtime. The [module](super) has an example.
///
/// Java counterpart: `CachedSchemaRegistryClient`.
///
/// # Subjects and schemas
///
/// - **Writing** looks up the schema under the subject `TOPIC-value`, once per topic, and registers it unless you set
///   `auto_register_schemas(false)`. This includes changelogs and repartition topics, and some joins use a store or
///   operator name as the topic. To detect an incompatible schema at start-up, call the serde's `id_for(topic)`.
/// - **Reading** fetches the writer's schema once per topic and id. Avro resolves each record against yours. As in
///   Confluent's clients, the names and defaults of that schema are not validated.
/// - **Other types.** A record is a deserialization error if its Avro record, Protobuf message or JSON Schema `title` has
///   another name than yours. [`OneOf`](super::OneOf) reads several types. The rows of a store with its own changelog
///   are exempt, so renaming your type keeps them readable.
/// - **Logical types** that only one schema has are ignored. Times and timestamps are converted to your unit if that is
///   exact. Decimals must have the same scale.
/// - **References.** Create the serde with `Avro::schema_with` and `registry.avro_with_references`.
/// - **Contexts.** An ID is looked up together with the topic's subject, so the registry can find it in another
///   context, as after Schema Linking. `registry.context(".staging")` selects a context for reading and writing.
/// - **Confluent Cloud with OAuth** needs `HttpRegistry::header` for `target-sr-cluster` and
///   `Confluent-Identity-Pool-Id`.
/// - **Keys** need `.subject(SubjectNameStrategy::TopicKey)`. A new schema changes the key, which the lockfile does not
///   detect.
/// - **Custom clients.** For client certificates, expiring tokens or a registry with another API, implement the five
///   async methods of `RegistryClient`.
/// - **Not supported:** schema GUIDs, schema IDs in headers, and data contract rules.
///
/// The Avro serde is tested in both directions with Confluent's Python client 2.16.2, through Apicurio Registry 3.3.3.
/// Contexts, extra headers and Karapace's permissions are tested only against a mock. Confluent's own server is not
/// tested.
///
/// # Failures
///
/// - No connection, no response, status 5xx or 429, or a proxy's error page: Retried, then the thread fails.
/// - Authentication fails, or the schema is incompatible or not registered: The thread fails. The error gives the
///   subject, the rule and the remedy.
/// - The bytes lack the framing, or do not match the writer's schema or yours: A deserialization error.
/// - The registry reports neither the schema ID nor the topic's subject: The thread fails.
/// - The registry has the subject, and reports twice that the schema ID does not exist: A deserialization error.
///
/// An empty registry reports neither, and so does Karapace to a user who may not read the subject. If a topic has no
/// `TOPIC-value` subject, set its strategy with `.subject(…)`, or use `HttpRegistry::trust_not_found` to treat unknown
/// IDs as bad records. Another environment's registry can still make valid records look corrupt.
///
/// A custom serde gets the same outage handling by returning `SerdeError::Unavailable`.
#[derive(Clone)]
pub struct SchemaRegistry {
    client: Arc<dyn RegistryClient>,
    runtime: Handle,
    retry_for: Duration,
    auto_register: bool,
    context: Option<Arc<str>>,
    /// Ids that were still missing on a second lookup.
    unknown: Arc<Cache<u32, ()>>,
    /// The time and reason of the last request that exhausted its retries.
    given_up: Arc<Mutex<Option<(Instant, String)>>>,
    _alive: Arc<oneshot::Sender<()>>,
}

impl SchemaRegistry {
    /// Creates a handle that uses `client`, without sending a request.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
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
            context: None,
            unknown: Arc::default(),
            given_up: Arc::default(),
            _alive: Arc::new(alive),
        })
    }

    /// Sets how long to retry while the registry is unreachable. Defaults to 30 s; zero disables retries.
    ///
    /// Retries block the stream thread, so keep this well below `max.poll.interval.ms`. Once they are exhausted,
    /// further requests fail immediately for up to two seconds.
    #[must_use]
    pub fn retry_for(mut self, time: Duration) -> Self {
        self.retry_for = time;
        self
    }

    /// Sets whether a schema that is new to its subject is registered (the default) or is an error
    /// (`auto.register.schemas`).
    #[must_use]
    pub fn auto_register_schemas(mut self, register: bool) -> Self {
        self.auto_register = register;
        self
    }

    /// Sets the schema context, such as `.staging`, of all subjects that do not specify one (`context.name.strategy`).
    #[must_use]
    pub fn context(mut self, name: &str) -> Self {
        self.context = Some(name.trim_start_matches('.'))
            .filter(|name| !name.is_empty())
            .map(Arc::from);
        self
    }

    fn qualified(&self, subject: &str) -> String {
        match &self.context {
            Some(context) if !subject.starts_with(":.") => format!(":.{context}:{subject}"),
            _ => subject.to_owned(),
        }
    }

    /// Returns the id to write for a schema.
    ///
    /// # Errors
    /// Fails if the registry stays unreachable or rejects the request, if the schema is incompatible, or if it is
    /// unregistered and auto-registration is off.
    pub fn id(&self, subject: &str, schema: &Schema) -> Result<u32, RegistryError> {
        let question = (self.qualified(subject), schema.clone(), self.auto_register);
        self.request(question, |client, (subject, schema, register)| async move {
            // Look up first, because that needs no write permission.
            match client.look_up(&subject, &schema).await? {
                Some(id) => Ok(id),
                None if register => client.register(&subject, &schema).await,
                None => Err(RegistryError::Refused(format!(
                    "the subject `{subject}` does not have this schema; register it, or enable `auto_register_schemas`"
                ))),
            }
        })
    }

    /// Returns the schema with this id, or `None` if the registry reported it missing twice, at least half a second
    /// apart.
    ///
    /// # Errors
    /// Fails if the registry stays unreachable or rejects the request.
    pub fn schema(&self, id: u32) -> Result<Option<Schema>, RegistryError> {
        self.find_schema(id, None)
    }

    /// Returns a schema like [`schema`](Self::schema), for a record of `subject` if that is known.
    pub(crate) fn find_schema(&self, id: u32, subject: Option<&str>) -> Result<Option<Schema>, RegistryError> {
        let first_time = self.unknown.get(&id).is_none();
        let subject = self.qualified(subject.unwrap_or_default());
        let schema = self.request(subject, move |client, subject| async move {
            let fetch = || match subject.is_empty() {
                true => client.schema_by_id(id),
                false => client.schema_by_subject_and_id(&subject, id),
            };
            match fetch().await {
                // A node that lacks a new schema may lack its subject too.
                Ok(None) | Err(RegistryError::Refused(_)) if first_time => {
                    sleep(REPLICATION).await;
                    fetch().await
                }
                response => response,
            }
        })?;
        if schema.is_none() {
            self.unknown.insert(id, ());
        }
        Ok(schema)
    }

    /// Returns a version of a subject, or `None` if it does not exist or may not be read.
    #[cfg(feature = "avro")]
    pub(crate) fn readable_version(&self, subject: &str, version: i32) -> Result<Option<Schema>, RegistryError> {
        self.request(self.qualified(subject), move |client, subject| async move {
            match client.schema_by_version(&subject, version).await {
                Err(RegistryError::Refused(_)) => Ok(None),
                response => response,
            }
        })
    }

    /// Returns the direct and indirect references of a schema, once per name.
    ///
    /// # Errors
    /// Fails if the registry stays unreachable, rejects the request or lacks a referenced schema.
    pub fn referenced_by(&self, schema: &Schema) -> Result<Vec<Schema>, RegistryError> {
        let (mut waiting, mut seen, mut found) = (schema.references.clone(), BTreeSet::new(), Vec::new());
        while let Some(Reference { name, subject, version }) = waiting.pop() {
            if !seen.insert(name) {
                continue;
            }
            if seen.len() > MAX_REFERENCES {
                return Err(RegistryError::Refused(format!(
                    "a schema has more than {MAX_REFERENCES} references"
                )));
            }
            let used = self.request(self.qualified(&subject), move |client, subject| async move {
                let used = client.schema_by_version(&subject, version).await?;
                used.ok_or_else(|| {
                    RegistryError::Refused(format!(
                        "version {version} of `{subject}` does not exist, but another schema refers to it"
                    ))
                })
            })?;
            waiting.extend(used.references.iter().cloned());
            found.push(used);
        }
        Ok(found)
    }

    fn request<Q, T, F>(
        &self,
        question: Q,
        attempt: impl Fn(Arc<dyn RegistryClient>, Q) -> F + Send + 'static,
    ) -> Result<T, RegistryError>
    where
        Q: Clone + Send + 'static,
        T: Send + 'static,
        F: Future<Output = Result<T, RegistryError>> + Send + 'static,
    {
        // A thread may deserialize several keys and values before it handles the first failure. Do not retry each in
        // full.
        let given_up = || self.given_up.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((when, reason)) = &*given_up()
            && when.elapsed() < self.retry_for.min(LAST_PAUSE)
        {
            return Err(RegistryError::Unreachable(reason.clone()));
        }
        // An attempt makes a few requests. A custom client may have no timeout of its own.
        let attempt_limit = 3 * ATTEMPT;
        let silent = || {
            Err(RegistryError::Unreachable(
                "the registry client did not return, or panicked".to_owned(),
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
                        tracing::warn!(reason, "the schema registry is unavailable; retrying");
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
