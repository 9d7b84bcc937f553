//! Calls to non-transactional services, such as payments, tax numbers or e-mail.

mod breaker;
mod calls;
mod json;
#[cfg(feature = "kafka")]
mod mapper;

pub use breaker::{Breaker, BreakerSettings, BreakerState};
pub use calls::{CallError, CallSettings, Calls};
#[cfg(feature = "kafka")]
pub use mapper::ProviderMapper;

use async_trait::async_trait;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The failure of a single provider call.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProviderError {
    /// A definite rejection, such as a declined card. The call had no effect, and a retry would fail too.
    #[error("rejected: {0}")]
    Refused(String),
    /// The call definitely had no effect and can be retried, as after a failed connection or rate limiting.
    #[error("not executed: {0}")]
    NotDone(String),
    /// The call may have taken effect, as after a timeout, a broken connection or an internal error. Use this if in
    /// doubt.
    #[error("outcome unknown: {0}")]
    Unknown(String),
}

/// An external service that supports idempotency keys: repeating a key has no effect and returns the first response.
///
/// A service without them can be called exactly once only if it can be [asked](Self::look_up) for the outcome before
/// each retry. Declare this with [`knows_keys`](Self::knows_keys).
#[async_trait]
pub trait Provider: Send + Sync {
    /// The request type. A repeated call is recognized by the request's JSON, ignoring field order and null fields.
    /// Array order matters, so use a `BTreeSet` rather than a `HashSet`.
    type Request: Serialize + Send + Sync;
    /// The response type, which is stored as JSON.
    type Answer: Serialize + DeserializeOwned + Send;

    /// Calls the service. The caller applies a timeout.
    async fn call(&self, idempotency_key: &str, request: &Self::Request) -> Result<Self::Answer, ProviderError>;

    /// Returns the response to an earlier call, or `None` if it definitely had no effect. The default reports the
    /// outcome as unknown, so the call is repeated with the same key.
    async fn look_up(&self, idempotency_key: &str) -> Result<Option<Self::Answer>, ProviderError> {
        let _ = idempotency_key;
        Err(ProviderError::Unknown(
            "this provider does not support lookups".to_owned(),
        ))
    }

    /// Returns whether repeating a key is harmless. Defaults to `true`.
    ///
    /// If `false`, a call is repeated only after [`look_up`](Self::look_up) returns `None`. That does not protect
    /// against a first call that is still in flight. While the provider is unreachable, the outcome stays unknown.
    fn knows_keys(&self) -> bool {
        true
    }
}
