//! The three Kubernetes probes, backed by any number of health sources.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use axum::Router;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::routing::get;
use streams_core::BoxError;

use crate::auth;
use crate::exposure::Guard;

/// The default timeout of a health check.
pub(crate) const CHECK_LIMIT_MS: u64 = 5_000;

/// A contributor to a server's health probes, such as an instance or a database that the application needs.
///
/// Every method passes by default. The methods run on the server's runtime for each probe and each status page refresh,
/// so they should be cheap and must not block. A check fails if it panics or [takes too
/// long](crate::StateServer::check_timeout).
///
/// Register it with `health_source("ledger", check)`. A probe passes when all sources pass.
///
/// ```
/// use streams_core::BoxError;
/// use streams_http::{HealthSource, StateServer, async_trait};
///
/// struct Ledger;
///
/// #[async_trait]
/// impl HealthSource for Ledger {
///     async fn ready(&self) -> Result<(), BoxError> {
///         tokio::net::TcpStream::connect("localhost:5432").await?;
///         Ok(())
///     }
/// }
///
/// let server = StateServer::new().health_source("ledger", Ledger).listen_on_loopback(0)?;
/// # Ok::<(), BoxError>(())
/// ```
///
/// Kafka Streams has no counterpart; Spring's is `HealthIndicator`.
#[async_trait]
pub trait HealthSource: Send + Sync {
    /// Checks `/started`, which delays the other two probes until it first passes.
    ///
    /// # Errors
    /// Returns what startup is still waiting for.
    async fn started(&self) -> Result<(), BoxError> {
        Ok(())
    }

    /// Checks `/live`. A failure gets the process killed, so do not fail for another system's outage.
    ///
    /// # Errors
    /// Returns a problem that only a restart can fix.
    async fn live(&self) -> Result<(), BoxError> {
        Ok(())
    }

    /// Checks `/ready`. A failure diverts requests and pauses a rolling upgrade, but does not stop processing.
    ///
    /// # Errors
    /// Returns the reason why the source is not ready.
    async fn ready(&self) -> Result<(), BoxError> {
        Ok(())
    }
}

#[cfg(feature = "kafka")]
#[async_trait]
impl HealthSource for streams_core::kafka::Health {
    async fn started(&self) -> Result<(), BoxError> {
        let health = self.clone();
        holds(move || health.has_started(), "the instance is still starting").await
    }

    async fn live(&self) -> Result<(), BoxError> {
        let health = self.clone();
        holds(move || health.is_live(), "the instance has stopped").await
    }

    async fn ready(&self) -> Result<(), BoxError> {
        let health = self.clone();
        holds(
            move || health.is_ready(),
            "some tasks are not running or still warming up, a stream thread is stuck, or a hanging transaction blocks an input",
        )
        .await
    }
}

/// A health source backed by two closures that may block.
pub(crate) struct Closures {
    pub(crate) live: Arc<dyn Fn() -> bool + Send + Sync>,
    pub(crate) ready: Arc<dyn Fn() -> bool + Send + Sync>,
}

#[async_trait]
impl HealthSource for Closures {
    async fn live(&self) -> Result<(), BoxError> {
        let live = Arc::clone(&self.live);
        holds(move || live(), "not live").await
    }

    async fn ready(&self) -> Result<(), BoxError> {
        let ready = Arc::clone(&self.ready);
        holds(move || ready(), "not ready").await
    }
}

/// Evaluates `condition` on a blocking thread, because inspecting an instance's threads takes their locks.
async fn holds(condition: impl FnOnce() -> bool + Send + 'static, otherwise: &str) -> Result<(), BoxError> {
    match tokio::task::spawn_blocking(condition).await? {
        true => Ok(()),
        false => Err(otherwise.into()),
    }
}

#[derive(Clone, Copy)]
pub(crate) enum Probe {
    Started,
    Live,
    Ready,
}

/// Named health sources.
#[derive(Clone)]
pub(crate) struct Checks {
    pub(crate) sources: Vec<(String, Arc<dyn HealthSource>)>,
    pub(crate) timeout: Duration,
}

impl Checks {
    /// Returns `NAME: REASON` for each failing source. Checks run concurrently in separate tasks, which contain panics.
    pub(crate) async fn failures(&self, probe: Probe) -> Vec<String> {
        let asked = self.sources.iter().map(|(name, source)| {
            let source = Arc::clone(source);
            let check = async move {
                match probe {
                    Probe::Started => source.started().await,
                    Probe::Live => source.live().await,
                    Probe::Ready => source.ready().await,
                }
            };
            (name, tokio::spawn(tokio::time::timeout(self.timeout, check)))
        });
        let asked: Vec<_> = asked.collect();
        let mut failures = Vec::new();
        for (name, answer) in asked {
            failures.push(match answer.await {
                Ok(Ok(Ok(()))) => continue,
                Ok(Ok(Err(reason))) => format!("{name}: {reason}"),
                Ok(Err(_)) => format!("{name}: no response within {} ms", self.timeout.as_millis()),
                Err(_) => format!("{name}: the check panicked"),
            });
        }
        failures
    }
}

/// Returns the probe routes. The reasons for a failure are data, because they may include hosts, users and records.
pub(crate) fn router(checks: &Checks, tokens: Option<&auth::Tokens>, guard: &Guard) -> Router {
    let answer = |probe| {
        let (checks, tokens, guard) = (checks.clone(), tokens.cloned(), guard.clone());
        get(move |uri: Uri, headers: HeaderMap| async move {
            let failures = checks.failures(probe).await;
            let may_read = |scopes: auth::Scopes| scopes.has_any(&[crate::Scope::Read, crate::Scope::Operate]);
            let is_served = guard.refusal(&uri, &headers).is_none();
            match is_served && tokens.is_none_or(|tokens| tokens.scopes(&headers).is_some_and(may_read)) {
                _ if failures.is_empty() => (StatusCode::OK, "yes\n".to_owned()),
                true => (
                    StatusCode::SERVICE_UNAVAILABLE,
                    format!("no\n{}\n", failures.join("\n")),
                ),
                false => (StatusCode::SERVICE_UNAVAILABLE, "no\n".to_owned()),
            }
        })
    };
    Router::new()
        .route("/started", answer(Probe::Started))
        .route("/live", answer(Probe::Live))
        .route("/ready", answer(Probe::Ready))
}
