//! Calls to somebody who has no transactions: a payment, a tax number, an e-mail.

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

/// What a call comes to when there is no answer to give.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProviderError {
    /// A clear no (a card is declined): it did not happen, and another try would meet the same.
    #[error("refused: {0}")]
    Refused(String),
    /// It surely did not happen (no connection, too many requests): try again.
    #[error("not done: {0}")]
    NotDone(String),
    /// It may have happened or not (no answer, a broken connection, an internal error). If in doubt it is this.
    #[error("unknown: {0}")]
    Unknown(String),
}

/// A provider that knows idempotency keys: a second call with a key that it has seen does nothing, and answers as the first.
///
/// One without them can't be called exactly once by anybody, unless it can be [asked](Self::look_up) before each further try: it
/// says so by [`knows_keys`](Self::knows_keys).
#[async_trait]
pub trait Provider: Send + Sync {
    /// What is asked for. A repeated call is recognized by the request's JSON, ignoring the order of object fields and fields that
    /// are null. The order of arrays counts, so use a `BTreeSet` and not a `HashSet`.
    type Request: Serialize + Send + Sync;
    /// What is answered; it is kept as JSON.
    type Answer: Serialize + DeserializeOwned + Send;

    /// Makes the call. There is a deadline around it.
    async fn call(&self, idempotency_key: &str, request: &Self::Request) -> Result<Self::Answer, ProviderError>;

    /// Looks what became of an earlier call: its answer, or `None` if it surely did not happen. The default does not know: then the
    /// call is made again with the same key.
    async fn look_up(&self, idempotency_key: &str) -> Result<Option<Self::Answer>, ProviderError> {
        let _ = idempotency_key;
        Err(ProviderError::Unknown("this provider can't be asked".to_owned()))
    }

    /// Whether a second call with one key is harmless (the default). If it is not, a call is made again only after
    /// [`look_up`](Self::look_up) has answered `None`. That can't protect against a first call that is still on its way.
    fn knows_keys(&self) -> bool {
        true
    }
}
