//! Provider calls that are recorded first and retried with the same key until their outcome is known.

use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use streams_core::text::Abridged;
use tokio::sync::{Semaphore, watch};
use tokio::time::Instant;
use tokio_postgres::Client;

use super::json::{Fingerprint, read_response, write_response};
use super::{Breaker, BreakerSettings, BreakerState, Provider, ProviderError};
use crate::database::interval_ms;
use crate::error::OutboxError;
use crate::sql;

/// The maximum number of open calls checked per reconciliation.
const MAX_RECONCILED: i64 = 1_000;
/// The maximum key length in bytes, well within PostgreSQL's index limit.
const MAX_KEY_BYTES: usize = 1_024;

/// Settings for calls to a provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallSettings {
    /// The maximum number of concurrent calls. Others wait.
    pub concurrency: usize,
    /// The timeout of a call, after which its outcome is unknown.
    pub deadline: Duration,
    /// The number of attempts before the outcome is reported as unknown.
    pub tries: u32,
    /// The backoff before the second attempt. It doubles for each further one.
    pub pause: Duration,
    /// The circuit breaker's settings.
    pub breaker: BreakerSettings,
}

impl Default for CallSettings {
    fn default() -> Self {
        CallSettings {
            concurrency: 16,
            deadline: Duration::from_secs(10),
            tries: 3,
            pause: Duration::from_millis(100),
            breaker: BreakerSettings::default(),
        }
    }
}

/// The error of a provider call.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CallError {
    /// The provider rejected the request and did nothing.
    #[error("the provider rejected the request: {0}")]
    Refused(String),
    /// The breaker is open and nothing was sent. Pause the input and retry the same request.
    #[error("the provider's circuit breaker is open for {retry_ms} ms; nothing was sent")]
    Paused {
        /// How long to wait, in milliseconds.
        retry_ms: i64,
    },
    /// The call may have taken effect. Retry with the same key until the outcome is known.
    #[error(
        "the outcome of the call is unknown after {tries} attempts ({last}); call again with the same idempotency key"
    )]
    Unknown {
        /// The number of attempts in this call.
        tries: u32,
        /// The error of the last attempt.
        last: ProviderError,
    },
    /// The key was already used for a different request.
    #[error(
        "idempotency key `{0}` was already used for a different request; derive each key only from the operation that \
         it identifies"
    )]
    KeyReused(String),
    /// The key cannot be stored, so nothing was sent. Retrying does not help.
    #[error("invalid idempotency key: it must be at most {MAX_KEY_BYTES} bytes and contain no NUL; nothing was sent")]
    BadKey,
    /// A request or response cannot be converted to JSON.
    #[error("failed to convert a request or response to or from JSON: {0}")]
    Json(#[from] serde_json::Error),
    /// PostgreSQL failed, possibly before the call's outcome was recorded. Retry with the same key.
    #[error(transparent)]
    Database(#[from] OutboxError),
}

/// A provider client that gives each idempotency key exactly one outcome.
///
/// Each attempt is committed to PostgreSQL *before* the call, and its outcome afterwards. After a crash at any point,
/// the same record leads to the same key and to the provider's first response. The call is not part of any surrounding
/// transaction, so an abort does not affect it.
///
/// While the provider is failing, the circuit breaker is open and calls return [`CallError::Paused`] immediately. A
/// loop can use [`breaker`](Self::breaker) to pause its input and [`ready`](Self::ready) to resume it; in a topology,
/// `ProviderMapper` does both. The gauge `kafka_streams_provider_breaker` reports the state (0 closed, 1 half open, 2
/// open).
///
/// Do not fail the Kafka transaction while the breaker is open, because its successful work would be repeated too.
///
/// # Example
/// ```no_run
/// use async_trait::async_trait;
/// use streams_outbox::{CallSettings, Calls, Provider, ProviderError};
///
/// struct Payments;
/// #[async_trait]
/// impl Provider for Payments {
///     type Request = u64; // cents
///     type Answer = String; // the receipt
///     async fn call(&self, idempotency_key: &str, cents: &u64) -> Result<String, ProviderError> {
///         Ok(format!("{cents} for {idempotency_key}")) // POST /charges with the header Idempotency-Key
///     }
/// }
///
/// # async fn run(client: &tokio_postgres::Client) -> Result<(), streams_outbox::CallError> {
/// let payments = Calls::new("payments", Payments, CallSettings::default());
/// let receipt = payments.call(client, "order-17", &1_250).await?;
/// # drop(receipt);
/// # Ok(()) }
/// ```
pub struct Calls<P> {
    pub(super) name: String,
    provider: P,
    pub(super) settings: CallSettings,
    permits: Semaphore,
    breaker: Mutex<Breaker>,
    state: watch::Sender<BreakerState>,
    began: Instant,
}

impl<P> fmt::Debug for Calls<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Calls")
            .field("name", &self.name)
            .field("settings", &self.settings)
            .finish_non_exhaustive()
    }
}

impl<P: Provider> Calls<P> {
    /// Creates a client for `provider`. `name` identifies it in the attempts table and in metrics.
    pub fn new(name: impl Into<String>, provider: P, settings: CallSettings) -> Self {
        Calls {
            name: name.into(),
            provider,
            settings,
            permits: Semaphore::new(settings.concurrency.max(1)),
            breaker: Mutex::new(Breaker::new(settings.breaker)),
            state: watch::Sender::new(BreakerState::Closed),
            began: Instant::now(),
        }
    }

    /// Subscribes to the breaker's state. Pause the input when it opens, and resume when [`ready`](Self::ready)
    /// returns.
    ///
    /// Do not wait for a state change to resume: only a call changes the state, and a paused input makes none.
    #[must_use]
    pub fn breaker(&self) -> watch::Receiver<BreakerState> {
        self.state.subscribe()
    }

    /// Waits until the breaker allows a call.
    pub async fn ready(&self) {
        loop {
            let wait_ms = self.breaker_locked().wait_ms(self.now_ms());
            match u64::try_from(wait_ms) {
                Ok(wait_ms) if wait_ms > 0 => tokio::time::sleep(Duration::from_millis(wait_ms)).await,
                _ => return,
            }
        }
    }

    /// Returns the stored response for this key, or else calls the provider. `client` must not be in a transaction.
    ///
    /// # Errors
    /// See [`CallError`].
    pub async fn call(
        &self,
        client: &Client,
        idempotency_key: &str,
        request: &P::Request,
    ) -> Result<P::Answer, CallError> {
        if idempotency_key.len() > MAX_KEY_BYTES || idempotency_key.contains('\0') {
            return Err(CallError::BadKey);
        }
        let digest = Fingerprint::of(request)?;
        if let Some(ended) = self.known(client, idempotency_key, &digest).await? {
            return ended;
        }
        // This fails only if the semaphore is closed, which never happens.
        let _permit = self.permits.acquire().await;
        let (mut tries, mut last) = (0, None);
        loop {
            match (self.check_breaker(), last.take()) {
                (Err(retry_ms), None) => return Err(CallError::Paused { retry_ms }),
                // An attempt was sent before the breaker opened.
                (Err(_), Some(last)) => return Err(CallError::Unknown { tries, last }),
                _ => {}
            }
            let is_first = self.note(client, idempotency_key, &digest).await?;
            tries += 1;
            // The outcome of an earlier attempt is unknown, so look it up before retrying.
            let looked = if is_first {
                Ok(None)
            } else {
                self.look_up(idempotency_key).await
            };
            let answer = match looked {
                Ok(Some(answer)) => Ok(answer),
                Err(error) if !self.provider.knows_keys() => {
                    Err(ProviderError::Unknown(format!("the lookup failed: {error}")))
                }
                Ok(None) | Err(_) => self.within(self.provider.call(idempotency_key, request)).await,
            };
            self.record_outcome(&answer);
            match answer {
                Ok(answer) => {
                    self.end(client, idempotency_key, "done", Some(write_response(&answer)?), None)
                        .await?;
                    return Ok(answer);
                }
                Err(ProviderError::Refused(reason)) => {
                    // PostgreSQL rejects NUL in text.
                    let reason = reason.replace('\0', " ");
                    self.end(client, idempotency_key, "refused", None, Some(&reason))
                        .await?;
                    return Err(CallError::Refused(reason));
                }
                Err(error) if tries >= self.settings.tries => return Err(CallError::Unknown { tries, last: error }),
                Err(error) => {
                    tracing::warn!(
                        provider = self.name, idempotency_key, tries, error = %Abridged(&error),
                        "the call failed; retrying with the same idempotency key"
                    );
                    let pause = self.settings.pause.saturating_mul(1 << (tries - 1).min(16));
                    tokio::time::sleep(pause).await;
                    last = Some(error);
                }
            }
        }
    }

    /// Looks up the calls whose outcome has been unknown for `age`, records the results and returns how many were
    /// resolved. Call this periodically for calls that are never retried.
    ///
    /// # Errors
    /// Fails if a PostgreSQL statement fails.
    pub async fn reconcile(&self, client: &Client, age: Duration) -> Result<usize, CallError> {
        // Move checked calls to the back, or those that never happened would starve all others.
        let open = "update streams_attempt set updated_at = now() where provider = $1 and idempotency_key in ( \
                    select idempotency_key from streams_attempt where provider = $1 and status = 'open' \
                    and updated_at < now() - $2::bigint * interval '1 millisecond' order by updated_at limit $3 \
                    for update skip locked) returning idempotency_key";
        let age_ms = interval_ms(age);
        let rows = sql::query(client, open, &[&self.name, &age_ms, &MAX_RECONCILED]).await;
        let mut known = 0;
        for row in rows.map_err(OutboxError::database("reading open attempts"))? {
            let key: String = row.try_get(0).map_err(OutboxError::database("reading open attempts"))?;
            if let Ok(Some(answer)) = self.look_up(&key).await {
                self.end(client, &key, "done", Some(write_response(&answer)?), None)
                    .await?;
                known += 1;
            }
        }
        Ok(known)
    }

    async fn look_up(&self, idempotency_key: &str) -> Result<Option<P::Answer>, ProviderError> {
        self.within(self.provider.look_up(idempotency_key)).await
    }

    async fn within<T>(&self, call: impl Future<Output = Result<T, ProviderError>>) -> Result<T, ProviderError> {
        let limit = self.settings.deadline;
        let called = tokio::time::timeout(limit, call).await;
        called.unwrap_or_else(|_| Err(ProviderError::Unknown(format!("no response within {limit:?}"))))
    }

    /// Returns the recorded outcome of an earlier call, if any.
    async fn known(
        &self,
        client: &Client,
        key: &str,
        digest: &Fingerprint,
    ) -> Result<Option<Result<P::Answer, CallError>>, CallError> {
        const READING: &str = "reading an attempt";
        let read = "select status, answer, coalesce(last_error, ''), request_digest in (sha256($3), sha256($4)) \
                    from streams_attempt where provider = $1 and idempotency_key = $2";
        let row = sql::query_opt(client, read, &[&self.name, &key, &digest.current, &digest.with_nulls]).await;
        let Some(row) = row.map_err(OutboxError::database(READING))? else {
            return Ok(None);
        };
        let parts = || Ok((row.try_get(0)?, row.try_get(1)?, row.try_get(2)?, row.try_get(3)?));
        let (status, answer, error, is_same): (String, Option<String>, String, bool) =
            parts().map_err(OutboxError::database(READING))?;
        if !is_same {
            return Err(CallError::KeyReused(key.to_owned()));
        }
        match (status.as_str(), answer) {
            ("done", Some(answer)) => Ok(Some(Ok(read_response(&answer)?))),
            ("refused", _) => Ok(Some(Err(CallError::Refused(error)))),
            _ => Ok(None),
        }
    }

    /// Records an attempt. Returns whether it is the first with this key.
    async fn note(&self, client: &Client, key: &str, digest: &Fingerprint) -> Result<bool, CallError> {
        const NOTING: &str = "recording an attempt";
        let note = format!(
            "insert into streams_attempt (provider, idempotency_key, request_digest) values ($1, $2, sha256($3)) \
             on conflict (provider, idempotency_key) do update set attempts = streams_attempt.attempts + 1, updated_at = now() \
             where streams_attempt.request_digest in (sha256($3), sha256($4)) returning attempts, {}",
            sql::MAKE_DURABLE
        );
        let row = sql::query_opt(client, &note, &[&self.name, &key, &digest.current, &digest.with_nulls]).await;
        let row = row.map_err(OutboxError::database(NOTING))?;
        // Another request may have taken the key since it was read.
        let row = row.ok_or_else(|| CallError::KeyReused(key.to_owned()))?;
        let attempts: i32 = row.try_get(0).map_err(OutboxError::database(NOTING))?;
        Ok(attempts == 1)
    }

    async fn end(
        &self,
        client: &Client,
        key: &str,
        status: &str,
        answer: Option<String>,
        error: Option<&str>,
    ) -> Result<(), OutboxError> {
        let end = "update streams_attempt set status = $3, answer = $4, last_error = $5, updated_at = now() \
                   where provider = $1 and idempotency_key = $2 and status = 'open'";
        let ended = sql::execute_durably(client, end, &[&self.name, &key, &status, &answer, &error]).await;
        ended
            .map(|_| ())
            .map_err(OutboxError::database("recording the result of an attempt"))
    }

    fn breaker_locked(&self) -> MutexGuard<'_, Breaker> {
        self.breaker.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn check_breaker(&self) -> Result<(), i64> {
        let mut breaker = self.breaker_locked();
        let asked = breaker.ask(self.now_ms());
        self.publish(breaker.state());
        asked
    }

    fn record_outcome(&self, answer: &Result<P::Answer, ProviderError>) {
        let mut breaker = self.breaker_locked();
        match answer {
            Ok(_) | Err(ProviderError::Refused(_)) => breaker.succeeded(),
            Err(ProviderError::NotDone(_) | ProviderError::Unknown(_)) => breaker.failed(self.now_ms()),
        }
        self.publish(breaker.state());
    }

    fn publish(&self, state: BreakerState) {
        let number = match state {
            BreakerState::Closed => 0.0,
            BreakerState::HalfOpen => 1.0,
            BreakerState::Open => 2.0,
        };
        metrics::gauge!("kafka_streams_provider_breaker", "provider" => self.name.clone()).set(number);
        let changed = self
            .state
            .send_if_modified(|known| std::mem::replace(known, state) != state);
        if changed {
            tracing::info!(
                provider = self.name,
                ?state,
                "the provider's circuit breaker changed state"
            );
        }
    }

    fn now_ms(&self) -> i64 {
        i64::try_from(self.began.elapsed().as_millis()).unwrap_or(i64::MAX)
    }
}
