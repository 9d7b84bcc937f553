//! The async door of a topology: a client of another system as an object.

use std::sync::Arc;

use async_trait::async_trait;

use crate::BoxError;
use crate::calls::{Attempt, Call};

/// Makes a value of a record by asking another system: what `KStream::map_async_with` takes. It is object-safe, so a test can
/// put a stand-in where production has a client. One mapper serves all tasks at once.
///
/// ```
/// use streams_core::{BoxError, calls::Attempt, kafka::AsyncMapper};
/// struct Tax { percent: i64 }
/// #[async_trait::async_trait]
/// impl AsyncMapper<String, i64> for Tax {
///     type Output = i64;
///     async fn map(&self, _customer: String, cents: i64, _: Attempt) -> Result<i64, BoxError> {
///         Ok(cents * self.percent / 100)
///     }
/// }
/// let tax: std::sync::Arc<dyn AsyncMapper<String, i64, Output = i64>> = std::sync::Arc::new(Tax { percent: 19 });
/// # drop(tax);
/// ```
///
/// Not in Java.
#[async_trait]
pub trait AsyncMapper<K, V>: Send + Sync {
    /// The new value.
    type Output;

    /// One attempt at a record. Nulls come as `None`. It must not block, and may be dropped wherever it waits.
    ///
    /// # Errors
    /// [`PauseInput`](crate::calls::PauseInput) to be asked again later; any other counts as a failed attempt.
    async fn map(&self, key: K, value: V, attempt: Attempt) -> Result<Self::Output, BoxError>;
}

impl<K: Send + 'static, V: Send + 'static, A: 'static> dyn AsyncMapper<K, V, Output = A> {
    /// [`map`](AsyncMapper::map) as a call that owns all it needs.
    pub fn into_call(self: Arc<Self>, key: K, value: V, attempt: Attempt) -> Call<A> {
        Box::pin(async move { self.map(key, value, attempt).await })
    }
}
