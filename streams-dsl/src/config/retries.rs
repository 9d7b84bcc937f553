//! Settings for retrying a failed step.

use std::sync::Arc;
use std::time::Duration;

use streams_core::BoxError;

/// A predicate that selects the errors to retry.
type Worth = Arc<dyn Fn(&BoxError) -> bool + Send + Sync>;

/// The retry policy of [`map_values_with_retries`](crate::KStream::map_values_with_retries): one tier per retry, each
/// with a delay.
///
/// ```
/// use streams_dsl::{MINUTE, Retries, SECOND};
/// let retries = Retries::named("charge", [10 * SECOND, MINUTE, 10 * MINUTE]);
/// // Retrying cannot fix an invalid card.
/// let retries = retries.only_if(|error| !error.to_string().contains("invalid card"));
/// # let _ = retries;
/// ```
///
/// Not in Java.
#[derive(Clone)]
pub struct Retries {
    pub(crate) name: String,
    pub(crate) delays_ms: Vec<i64>,
    pub(crate) worth: Option<Worth>,
}

impl Retries {
    /// Creates a policy with one tier per delay, in order.
    ///
    /// `name` names the step and its topics, `<application.id>-<name>-retry-<1, 2, …>-repartition`. Do not change the
    /// name, and do not remove a tier while records wait in it.
    #[must_use]
    pub fn named(name: &str, delays: impl IntoIterator<Item = Duration>) -> Self {
        let delays = delays.into_iter();
        Retries {
            name: name.to_owned(),
            delays_ms: delays
                .map(|delay| i64::try_from(delay.as_millis()).unwrap_or(i64::MAX))
                .collect(),
            worth: None,
        }
    }

    /// Retries only the errors for which `worth` returns `true`; a panic is passed as an error with its message. Other
    /// errors go directly to the processing handler.
    #[must_use]
    pub fn only_if(mut self, worth: impl Fn(&BoxError) -> bool + Send + Sync + 'static) -> Self {
        self.worth = Some(Arc::new(worth));
        self
    }
}
