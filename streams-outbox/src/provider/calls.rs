//! Calls that are noted before they are made, and repeated under the same key until their end is known.

use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{Semaphore, watch};
use tokio::time::Instant;
use tokio_postgres::Client;

use super::json::{Fingerprint, read_answer, write_answer};
use super::{Breaker, BreakerSettings, BreakerState, Provider, ProviderError};
use crate::database::interval_ms;
use crate::error::OutboxError;

/// How many open calls one reconciliation looks at.
const MAX_RECONCILED: i64 = 1_000;
/// Bytes; well within what an index of PostgreSQL takes.
const LONGEST_KEY: usize = 1_024;

/// How a provider is called.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallSettings {
    /// How many calls may run at the same time; further ones wait.
    pub concurrency: usize,
    /// After so long without an answer a call's end is unknown.
    pub deadline: Duration,
    /// How often it is tried before the caller is told that it is unknown.
    pub tries: u32,
    /// The pause before the second try; doubled with each.
    pub pause: Duration,
    /// When the provider is left alone.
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

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CallError {
    /// The provider says no, and did nothing.
    #[error("the provider refuses: {0}")]
    Refused(String),
    /// The breaker is open. Nothing was sent: hold the input and give the same again.
    #[error("the provider is left alone for {retry_ms} ms; nothing was sent")]
    Paused {
        /// How long to wait, milliseconds.
        retry_ms: i64,
    },
    /// It may have happened. Call again with the same key, as often as it takes.
    #[error("whether it happened is not known after {tries} tries; call again with the same key ({last})")]
    Unknown {
        /// How often it was tried now.
        tries: u32,
        /// What the last try said.
        last: ProviderError,
    },
    /// The key belongs to another request.
    #[error(
        "the idempotency key `{0}` was used for another request: a key is made of what it is about, and of nothing else"
    )]
    KeyReused(String),
    /// The key can't be noted, so nothing was sent, and nothing ever will be.
    #[error("an idempotency key has at most {LONGEST_KEY} bytes and no NUL; nothing was sent")]
    BadKey,
    /// A request or an answer can't be written as JSON.
    #[error("no JSON: {0}")]
    Json(#[from] serde_json::Error),
    /// PostgreSQL failed. If that was behind the call, its end is not noted: call again with the same key.
    #[error(transparent)]
    Database(#[from] OutboxError),
}

/// Calls a provider, each idempotency key to one end.
///
/// The attempt is noted in PostgreSQL *before* it is made, by a statement of its own, and its end behind it. So after a crash at any
/// point the same record leads to the same key, and to the answer that the provider gave the first time. A transaction that is aborted
/// around a call changes nothing about it, because nothing of the call is in it.
///
/// While the provider fails the breaker is open, and calls answer [`CallError::Paused`] at once: [`breaker`](Self::breaker) tells a
/// loop when to pause its input, [`ready`](Self::ready) when to resume it; in a topology `ProviderMapper` does both.
/// Its state is the gauge `kafka_streams_provider_breaker` (0 closed, 1 half open, 2 open).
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
    /// Calls to `provider`, which is called `name` in the table of attempts and in metrics.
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

    /// The breaker's state, and its changes: pause the input when it opens, and resume it when [`ready`](Self::ready) returns. (Not when
    /// the state changes: it does so by the next call, which a paused input does not make.)
    #[must_use]
    pub fn breaker(&self) -> watch::Receiver<BreakerState> {
        self.state.subscribe()
    }

    /// Waits until a call may be made.
    pub async fn ready(&self) {
        loop {
            let wait_ms = self.breaker_locked().wait_ms(self.now_ms());
            match u64::try_from(wait_ms) {
                Ok(wait_ms) if wait_ms > 0 => tokio::time::sleep(Duration::from_millis(wait_ms)).await,
                _ => return,
            }
        }
    }

    /// The answer to this request: that of an earlier call with the key, or of one that is made now. `client` must not be in a
    /// transaction.
    ///
    /// # Errors
    /// See [`CallError`].
    pub async fn call(
        &self,
        client: &Client,
        idempotency_key: &str,
        request: &P::Request,
    ) -> Result<P::Answer, CallError> {
        if idempotency_key.len() > LONGEST_KEY || idempotency_key.contains('\0') {
            return Err(CallError::BadKey);
        }
        let digest = Fingerprint::of(request)?;
        if let Some(ended) = self.known(client, idempotency_key, &digest).await? {
            return ended;
        }
        // Fails only when it is closed, and nobody closes it.
        let _permit = self.permits.acquire().await;
        let (mut tries, mut last) = (0, None);
        loop {
            match (self.ask(), last.take()) {
                (Err(retry_ms), None) => return Err(CallError::Paused { retry_ms }),
                // Something was sent before it opened.
                (Err(_), Some(last)) => return Err(CallError::Unknown { tries, last }),
                _ => {}
            }
            let is_first = self.note(client, idempotency_key, &digest).await?;
            tries += 1;
            // Of an earlier try nobody knows the end: look before it is made again.
            let looked = if is_first {
                Ok(None)
            } else {
                self.look_up(idempotency_key).await
            };
            let answer = match looked {
                Ok(Some(answer)) => Ok(answer),
                Err(error) if !self.provider.knows_keys() => {
                    Err(ProviderError::Unknown(format!("looking it up: {error}")))
                }
                Ok(None) | Err(_) => self.within(self.provider.call(idempotency_key, request)).await,
            };
            self.tell(&answer);
            match answer {
                Ok(answer) => {
                    self.end(client, idempotency_key, "done", Some(write_answer(&answer)?), None)
                        .await?;
                    return Ok(answer);
                }
                Err(ProviderError::Refused(reason)) => {
                    // PostgreSQL takes no NUL in a text.
                    let reason = reason.replace('\0', " ");
                    self.end(client, idempotency_key, "refused", None, Some(&reason))
                        .await?;
                    return Err(CallError::Refused(reason));
                }
                Err(error) if tries >= self.settings.tries => return Err(CallError::Unknown { tries, last: error }),
                Err(error) => {
                    tracing::warn!(provider = self.name, idempotency_key, tries, %error, "the call is made again with its key");
                    let pause = self.settings.pause.saturating_mul(1 << (tries - 1).min(16));
                    tokio::time::sleep(pause).await;
                    last = Some(error);
                }
            }
        }
    }

    /// Asks the provider what became of calls whose end has not been known for `age`, and notes what it says. Answers how many ends are
    /// known now. For calls that nobody makes again; run it now and then.
    ///
    /// # Errors
    /// PostgreSQL refuses.
    pub async fn reconcile(&self, client: &Client, age: Duration) -> Result<usize, CallError> {
        // Those that are looked at go to the back, or calls that never happened would hide all others for ever.
        let open = "update streams_attempt set updated_at = now() where provider = $1 and idempotency_key in ( \
                    select idempotency_key from streams_attempt where provider = $1 and status = 'open' \
                    and updated_at < now() - $2::bigint * interval '1 millisecond' order by updated_at limit $3 \
                    for update skip locked) returning idempotency_key";
        let age_ms = interval_ms(age);
        let rows = client.query(open, &[&self.name, &age_ms, &MAX_RECONCILED]).await;
        let mut known = 0;
        for row in rows.map_err(OutboxError::database("reading open attempts"))? {
            let key: String = row.try_get(0).map_err(OutboxError::database("reading open attempts"))?;
            if let Ok(Some(answer)) = self.look_up(&key).await {
                self.end(client, &key, "done", Some(write_answer(&answer)?), None)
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
        called.unwrap_or_else(|_| Err(ProviderError::Unknown(format!("no answer within {limit:?}"))))
    }

    /// The end of an earlier call, if it is known.
    async fn known(
        &self,
        client: &Client,
        key: &str,
        digest: &Fingerprint,
    ) -> Result<Option<Result<P::Answer, CallError>>, CallError> {
        const READING: &str = "reading an attempt";
        let read = "select status, answer, coalesce(last_error, ''), request_digest in (sha256($3), sha256($4)) \
                    from streams_attempt where provider = $1 and idempotency_key = $2";
        let row = client
            .query_opt(read, &[&self.name, &key, &digest.current, &digest.with_nulls])
            .await;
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
            ("done", Some(answer)) => Ok(Some(Ok(read_answer(&answer)?))),
            ("refused", _) => Ok(Some(Err(CallError::Refused(error)))),
            _ => Ok(None),
        }
    }

    /// Notes that the call is made; whether it is the first with this key.
    async fn note(&self, client: &Client, key: &str, digest: &Fingerprint) -> Result<bool, CallError> {
        const NOTING: &str = "noting an attempt";
        let note = "insert into streams_attempt (provider, idempotency_key, request_digest) values ($1, $2, sha256($3)) \
                    on conflict (provider, idempotency_key) do update set attempts = streams_attempt.attempts + 1, updated_at = now() \
                    where streams_attempt.request_digest in (sha256($3), sha256($4)) returning attempts";
        let row = client
            .query_opt(note, &[&self.name, &key, &digest.current, &digest.with_nulls])
            .await;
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
        let ended = client.execute(end, &[&self.name, &key, &status, &answer, &error]).await;
        ended
            .map(|_| ())
            .map_err(OutboxError::database("noting the end of an attempt"))
    }

    fn breaker_locked(&self) -> MutexGuard<'_, Breaker> {
        self.breaker.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ask(&self) -> Result<(), i64> {
        let mut breaker = self.breaker_locked();
        let asked = breaker.ask(self.now_ms());
        self.publish(breaker.state());
        asked
    }

    fn tell(&self, answer: &Result<P::Answer, ProviderError>) {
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
            tracing::info!(provider = self.name, ?state, "the provider's breaker has changed");
        }
    }

    fn now_ms(&self) -> i64 {
        i64::try_from(self.began.elapsed().as_millis()).unwrap_or(i64::MAX)
    }
}
