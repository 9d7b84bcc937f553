//! The settings of calls: concurrency, timeout, retries and caching.

use std::sync::Arc;
use std::time::Duration;

use super::millis;
use crate::BoxError;
use crate::error::catch_user;

/// The settings of `map_async`. Limits apply per input partition, and times are wall-clock times.
///
/// ```
/// use std::time::Duration;
/// use streams_core::calls::AsyncCalls;
/// let calls = AsyncCalls::named("charge")
///     .concurrency(64)
///     .timeout(Duration::from_secs(2))
///     .retries([100, 1_000, 10_000].map(Duration::from_millis))
///     .retry_only_if(|error| !error.to_string().contains("invalid card"));
/// ```
///
/// Not in Java.
#[derive(Clone)]
pub struct AsyncCalls {
    name: String,
    pub(crate) concurrency: usize,
    pub(crate) look_ahead_records: usize,
    pub(crate) timeout: Duration,
    delays_ms: Vec<i64>,
    worth: Option<Arc<dyn Fn(&BoxError) -> bool + Send + Sync>>,
}

impl AsyncCalls {
    /// Creates default settings for the step `name`. Its topic, if any, is `<application.id>-<name>-repartition`.
    #[must_use]
    pub fn named(name: &str) -> Self {
        AsyncCalls {
            name: name.to_owned(),
            concurrency: 16,
            look_ahead_records: 1_000,
            timeout: Duration::from_secs(30),
            delays_ms: Vec::new(),
            worth: None,
        }
    }

    /// Sets the maximum number of concurrent calls. A call that awaits a retry keeps its slot, so a failing system
    /// receives fewer requests, not more. Default: 16.
    #[must_use]
    pub fn concurrency(mut self, calls: usize) -> Self {
        self.concurrency = calls;
        self
    }

    /// Sets how many unprocessed records may have calls. This bounds the results held in memory after a slow call,
    /// which a crash would lose. Only fetched records count (`buffered.records.per.partition`). Default: 1,000.
    #[must_use]
    pub fn look_ahead(mut self, records: usize) -> Self {
        self.look_ahead_records = records;
        self
    }

    /// Sets the timeout of one attempt, after which its future is dropped and it fails with
    /// [`CallTimedOut`](super::CallTimedOut). It may exceed `transaction.timeout.ms`. Default: 30 s.
    #[must_use]
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Sets one retry after each of `delays`. Attempts are counted in memory, so a restarted task starts again from the
    /// first. Default: none.
    #[must_use]
    pub fn retries(mut self, delays: impl IntoIterator<Item = Duration>) -> Self {
        self.delays_ms = delays.into_iter().map(millis).collect();
        self
    }

    /// Retries only the errors, including panics and timeouts, for which `worth` returns `true`.
    #[must_use]
    pub fn retry_only_if(mut self, worth: impl Fn(&BoxError) -> bool + Send + Sync + 'static) -> Self {
        self.worth = Some(Arc::new(worth));
        self
    }

    /// Returns the delay before a retry, given that `failed_before` earlier attempts failed. Returns `None` if this was
    /// the last attempt.
    pub(crate) fn delay_ms(&self, failed_before: usize, error: &BoxError) -> Option<i64> {
        let delay_ms = *self.delays_ms.get(failed_before)?;
        // If the predicate panics, the record is retried.
        let worth = self.worth.as_ref();
        let is_worth_it = worth.is_none_or(|worth| catch_user(|| worth(error)).unwrap_or(true));
        is_worth_it.then_some(delay_ms)
    }
}

/// Returns the step's name.
#[must_use]
pub fn name_of(calls: &AsyncCalls) -> &str {
    &calls.name
}

/// Returns why no call could ever complete with these settings, or `None` if they are valid.
#[must_use]
pub fn mistake_of(calls: &AsyncCalls) -> Option<String> {
    let zeros = [
        ("concurrency", calls.concurrency == 0),
        ("look_ahead", calls.look_ahead_records == 0),
        ("timeout", millis(calls.timeout) == 0),
    ];
    let (setting, _) = zeros.into_iter().find(|(_, is_zero)| *is_zero)?;
    Some(format!(
        "async calls `{}`: `{setting}` must be greater than 0",
        calls.name
    ))
}

impl From<&str> for AsyncCalls {
    fn from(name: &str) -> Self {
        AsyncCalls::named(name)
    }
}

/// The call and cache settings of `lookup_join`. A name or [`AsyncCalls`] converts to lookups without a cache.
///
/// ```
/// use std::time::Duration;
/// use streams_core::calls::{AsyncCalls, Lookups};
/// let lookups = Lookups::from(AsyncCalls::named("prices").concurrency(4)).cache(10_000, Duration::from_secs(60));
/// ```
///
/// Not in Java.
#[derive(Clone)]
pub struct Lookups {
    pub(crate) calls: AsyncCalls,
    pub(crate) cache_rows: usize,
    pub(crate) time_to_live_ms: i64,
}

impl Lookups {
    /// Caches the `rows` most recently used results per input partition, each for `time_to_live` of wall-clock time
    /// from its request. Missing rows are cached; errors are not. The cache is in memory and is dropped with its task.
    #[must_use]
    pub fn cache(mut self, rows: usize, time_to_live: Duration) -> Self {
        self.cache_rows = rows;
        self.time_to_live_ms = millis(time_to_live);
        self
    }

    /// Returns the call settings.
    #[must_use]
    pub fn calls(&self) -> &AsyncCalls {
        &self.calls
    }
}

impl From<AsyncCalls> for Lookups {
    fn from(calls: AsyncCalls) -> Self {
        Lookups {
            calls,
            cache_rows: 0,
            time_to_live_ms: 0,
        }
    }
}

impl From<&str> for Lookups {
    fn from(name: &str) -> Self {
        AsyncCalls::named(name).into()
    }
}
