//! The monotonic wall clock passed to the core. It is initialized from the system clock.

use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// A clock in milliseconds since the Unix epoch, monotonic within the process.
#[derive(Clone, Copy, Debug)]
pub struct Clock {
    started: Instant,
    base_ms: i64,
}

#[allow(clippy::disallowed_methods, reason = "the shell is where time comes from")]
impl Clock {
    /// Creates a clock that starts at the system time.
    #[allow(clippy::new_without_default, reason = "reading the system clock is not a default")]
    pub fn new() -> Self {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or(Duration::ZERO);
        Clock {
            started: Instant::now(),
            base_ms: i64::try_from(since.as_millis()).unwrap_or(0),
        }
    }

    /// Returns a clock that is `by_ms` ahead of this one.
    #[must_use]
    pub fn shifted(mut self, by_ms: i64) -> Self {
        self.base_ms = self.base_ms.saturating_add(by_ms);
        self
    }

    /// Returns the nanoseconds since a fixed origin that all threads share.
    pub fn now_ns() -> u64 {
        static START: OnceLock<Instant> = OnceLock::new();
        u64::try_from(START.get_or_init(Instant::now).elapsed().as_nanos()).unwrap_or(u64::MAX)
    }

    /// Returns the time in milliseconds since the Unix epoch.
    pub fn now_ms(&self) -> i64 {
        self.base_ms + i64::try_from(self.started.elapsed().as_millis()).unwrap_or(0)
    }
}

/// A stopwatch.
#[derive(Clone, Copy, Debug)]
pub struct Watch(Instant);

#[allow(clippy::disallowed_methods, reason = "the shell is where time comes from")]
impl Watch {
    /// Starts a stopwatch.
    pub fn start() -> Self {
        Watch(Instant::now())
    }

    /// Returns the microseconds since the start.
    pub fn elapsed_us(self) -> u64 {
        u64::try_from(self.0.elapsed().as_micros()).unwrap_or(u64::MAX)
    }
}
