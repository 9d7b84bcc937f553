//! Deadlines of blocking calls.

use std::time::{Duration, Instant};

/// A point in time by which a call has to return.
#[derive(Clone, Copy, Debug)]
pub struct Deadline(Instant);

impl Deadline {
    #[allow(
        clippy::disallowed_methods,
        reason = "the shell bounds blocking calls by the monotonic clock"
    )]
    fn now() -> Instant {
        Instant::now()
    }

    /// Returns the deadline `timeout_ms` milliseconds from now.
    pub fn after_ms(timeout_ms: u64) -> Self {
        let now = Self::now();
        // A timeout that overflows the clock is treated as one year.
        Deadline(
            now.checked_add(Duration::from_millis(timeout_ms))
                .unwrap_or(now + Duration::from_secs(31_536_000)),
        )
    }

    /// Returns the remaining milliseconds, rounded up so that a wait never ends early, or 0 after the deadline.
    pub fn remaining_ms(self) -> u64 {
        let left = self.0.saturating_duration_since(Self::now());
        u64::try_from(left.as_micros().div_ceil(1_000)).unwrap_or(u64::MAX)
    }

    /// Returns the remaining time as a librdkafka timeout, capped at `slice_ms`.
    pub(crate) fn slice_ms(self, slice_ms: i32) -> i32 {
        i32::try_from(self.remaining_ms()).unwrap_or(i32::MAX).min(slice_ms)
    }

    /// Returns whether no time is left.
    pub fn has_passed(self) -> bool {
        self.remaining_ms() == 0
    }
}

/// Converts a timeout to librdkafka's `i32`. The result is never negative, which would mean no timeout.
pub(crate) fn native_ms(timeout_ms: u64) -> i32 {
    i32::try_from(timeout_ms).unwrap_or(i32::MAX)
}
