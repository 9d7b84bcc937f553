//! Calls to external systems, made ahead of processing. This is the basis of `map_async` and `lookup_join`.
//!
//! A calling step directly follows a source. Calls are made for the records in the task's queue, and the rest of the
//! runtime treats a record without a result as not yet fetched. It has affected no store, clock or output, and the
//! committed offset stays before it. So commits, aborts and rebalances never wait for a call.
//!
//! A call is a [`Future`]. A running instance executes it with a [`CallRunner`]. The test driver and the simulator poll
//! it inline whenever its task runs, and time it with the clock passed to the core.
//!
//! Not in Java (KIP-408 proposes it).

pub(crate) mod cache;
pub(crate) mod running;
mod settings;
pub(crate) mod step;

use std::any::Any;
use std::fmt::Debug;
use std::pin::Pin;
use std::task::Waker;
use std::time::Duration;

use crate::{BoxError, EventId};

pub use settings::{AsyncCalls, Lookups, mistake_of, name_of};
pub(crate) use step::CallStep;

/// A call in flight. Dropping it cancels the call.
pub type Call<A = Box<dyn Any + Send>> = Pin<Box<dyn Future<Output = Result<A, BoxError>> + Send>>;

/// An executor that runs a stream thread's calls concurrently with it.
pub trait CallRunner: Debug + Send + Sync {
    /// Starts the call that `make` creates. The returned future yields its result, or [`CallTimedOut`] after `timeout`.
    fn start(&self, make: Box<dyn FnOnce() -> Call + '_>, timeout: Duration) -> Call;

    /// Returns a waker that interrupts the stream thread's wait for records.
    fn waker(&self) -> &Waker;
}

/// One attempt to process a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// The record's id, the same in every attempt. Pass it to the external system as an idempotency key, in case a
    /// response is lost. In `map_values_with_retries`, records derived from one input (`flat_map`) share this id, so
    /// include their part.
    pub event_id: EventId,
    /// The attempt number, starting at 1.
    pub number: u32,
}

/// An error with which a call pauses its input, for example on an open circuit breaker or a rate limit.
///
/// The step starts no call in this partition until the pause ends, then repeats the same call. A pause never uses up a
/// retry or reaches a handler. Commits and rebalances continue, and the lag grows. Return this error directly, not as
/// the source of another error.
///
/// ```
/// use std::time::Duration;
/// use streams_core::{BoxError, calls::PauseInput};
/// let error: BoxError = PauseInput::new(Duration::from_secs(2), "too many requests").into();
/// assert_eq!(error.to_string(), "the input is paused for 2000 ms: too many requests");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the input is paused for {pause_ms} ms: {reason}")]
pub struct PauseInput {
    pub(crate) pause_ms: i64,
    pub(crate) reason: String,
}

impl PauseInput {
    /// Creates a wall-clock pause of at least 1 ms. `reason` is logged.
    pub fn new(pause: Duration, reason: impl Into<String>) -> Self {
        PauseInput {
            pause_ms: millis(pause).max(1),
            reason: reason.into(),
        }
    }
}

/// The error of an attempt that did not complete within [`AsyncCalls::timeout`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the call timed out after {timeout:?} (`AsyncCalls::timeout`); it may still have taken effect")]
pub struct CallTimedOut {
    /// The timeout that elapsed.
    pub timeout: Duration,
}

fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}
