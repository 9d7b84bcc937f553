//! A topology step that calls a provider and pauses the input while its breaker is open.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use streams_core::BoxError;
use streams_core::calls::{AsyncCalls, Attempt, PauseInput};
use streams_core::kafka::AsyncMapper;
use tokio::sync::Mutex;
use tokio_postgres::Client;

use super::{CallError, Calls, Provider};
use crate::{Database, OutboxError};

/// The longest delay before a paused input retries, because another partition's trial call may have closed the breaker.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The time that a call may spend outside the provider: in PostgreSQL and waiting for a permit.
const CALL_OVERHEAD: Duration = Duration::from_secs(30);

/// An adapter from [`Calls`] to `KStream::map_async_with`. It sends each record's value as the request, and emits the
/// provider's response, or `Err` with the reason for a rejection.
///
/// While the breaker is open, an outcome is unknown or PostgreSQL is failing, the input is [paused](PauseInput). It
/// resumes automatically with the same idempotency key. No transaction fails, and a payment that may have been made is
/// never dead-lettered. Only [`CallError::KeyReused`], `CallError::BadKey` and [`CallError::Json`] go to the processing
/// handler.
///
/// # Example
/// ```
/// use streams_outbox::{CallSettings, Calls, Database, Provider, ProviderError, ProviderMapper};
/// struct Payments;
/// #[async_trait::async_trait]
/// impl Provider for Payments {
///     type Request = i64;
///     type Answer = String;
///     async fn call(&self, idempotency_key: &str, cents: &i64) -> Result<String, ProviderError> {
///         Ok(format!("{cents} for {idempotency_key}"))
///     }
/// }
/// let calls = Calls::new("payments", Payments, CallSettings::default());
/// let database = Database::new("host=db.internal user=shop")?;
/// let pay = ProviderMapper::new(calls, database, |order: &String, _cents, _attempt| format!("order-{order}"));
/// // orders.map_async_with(pay.async_calls(), Arc::new(pay))
/// # Ok::<(), streams_outbox::OutboxError>(())
/// ```
pub struct ProviderMapper<K, P: Provider> {
    calls: Arc<Calls<P>>,
    database: Database,
    /// One connection serves all calls: their statements are pipelined.
    client: Mutex<Option<Arc<Client>>>,
    idempotency_key: Box<dyn Fn(&K, &P::Request, &Attempt) -> String + Send + Sync>,
}

impl<K, P: Provider> ProviderMapper<K, P> {
    /// Creates a mapper that records attempts in `database`, which must be [migrated](Database::migrate). It connects
    /// on the first call. `idempotency_key` must return the same key for every attempt at a record.
    pub fn new(
        calls: impl Into<Arc<Calls<P>>>,
        database: Database,
        idempotency_key: impl Fn(&K, &P::Request, &Attempt) -> String + Send + Sync + 'static,
    ) -> Self {
        ProviderMapper {
            calls: calls.into(),
            database,
            client: Mutex::default(),
            idempotency_key: Box::new(idempotency_key),
        }
    }

    /// Returns the settings for the step: the provider's name and concurrency, and a timeout longer than the mapper's
    /// own. With a shorter one, an unresponsive provider would fail records instead of opening the breaker.
    #[must_use]
    pub fn async_calls(&self) -> AsyncCalls {
        AsyncCalls::named(&self.calls.name)
            .concurrency(self.calls.settings.concurrency.max(1))
            .timeout(self.limit().saturating_add(CALL_OVERHEAD))
    }

    /// Returns the maximum duration of a call. Each attempt takes a lookup, a call and a doubling backoff.
    fn limit(&self) -> Duration {
        let (settings, tries) = (&self.calls.settings, self.calls.settings.tries.max(1));
        let pause = settings.pause.saturating_mul(1 << (tries - 1).min(16));
        let each = settings.deadline.saturating_mul(2).saturating_add(pause);
        each.saturating_mul(tries).saturating_add(CALL_OVERHEAD)
    }

    async fn client(&self) -> Result<Arc<Client>, OutboxError> {
        let mut kept = self.client.lock().await;
        if let Some(client) = kept.as_ref().filter(|client| !client.is_closed()) {
            return Ok(Arc::clone(client));
        }
        Ok(Arc::clone(kept.insert(Arc::new(self.database.connect().await?))))
    }

    /// Drops the connection, which may be silently dead or lead to a server that is now a standby.
    fn drop_connection(&self) {
        // A task that holds the lock for longer is already reconnecting.
        if let Ok(mut kept) = self.client.try_lock() {
            *kept = None;
        }
    }
}

#[async_trait]
impl<K: Send + 'static, P: Provider + 'static> AsyncMapper<K, P::Request> for ProviderMapper<K, P> {
    type Output = Result<P::Answer, String>;

    async fn map(&self, key: K, request: P::Request, attempt: Attempt) -> Result<Self::Output, BoxError> {
        let idempotency_key = (self.idempotency_key)(&key, &request, &attempt);
        let call = async {
            self.calls
                .call(&*self.client().await?, &idempotency_key, &request)
                .await
        };
        let error = match tokio::time::timeout(self.limit(), call).await {
            Ok(Ok(answer)) => return Ok(Ok(answer)),
            Ok(Err(error)) => error,
            Err(_) => {
                self.drop_connection();
                return Err(PauseInput::new(
                    RETRY_DELAY,
                    format!("the call did not finish within {:?}", self.limit()),
                )
                .into());
            }
        };
        let pause = match error {
            CallError::Refused(reason) => return Ok(Err(reason)),
            CallError::KeyReused(_) | CallError::BadKey | CallError::Json(_) => return Err(error.into()),
            CallError::Paused { retry_ms } => Duration::from_millis(retry_ms.unsigned_abs()).min(RETRY_DELAY),
            CallError::Unknown { .. } => self.calls.settings.pause,
            CallError::Database(_) => {
                self.drop_connection();
                RETRY_DELAY
            }
        };
        Err(PauseInput::new(pause, error.to_string()).into())
    }
}
