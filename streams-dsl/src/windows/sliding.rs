//! Sliding windows.

use std::time::Duration;

use super::{Closing, millis};

/// Fixed-size windows that slide over the records of a key: one for each distinct set of records within `difference` of
/// each other.
///
/// A record at `t` ends the window `[t - difference, t]`, inclusive, and starts one at `t + 1` if more records follow.
/// No window starts before the epoch, so early records share `[0, difference]`.
///
/// A window closes when the operator's stream time (the highest event time it has seen) is more than the grace period
/// past its end. A record is [dropped](crate#dropped-records) for each closed window, and still counts in the open
/// ones.
///
/// ```
/// use streams_dsl::{MINUTE, SlidingWindows};
/// let last_ten_minutes = SlidingWindows::of(10 * MINUTE).grace(MINUTE);
/// assert_eq!(last_ten_minutes.difference_ms(), 600_000);
/// ```
///
/// Java counterpart: `SlidingWindows`. `of` with a grace period of zero corresponds to `ofTimeDifferenceWithNoGrace`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlidingWindows {
    difference_ms: i64,
    /// `None` until the program states it.
    grace_ms: Option<i64>,
}

impl SlidingWindows {
    /// Creates windows of records at most `difference` apart, in whole milliseconds. Also state a [`grace`](Self::grace)
    /// period, or the start is refused.
    #[must_use]
    pub fn of(difference: Duration) -> Self {
        SlidingWindows {
            difference_ms: millis(difference),
            grace_ms: None,
        }
    }

    /// Sets how long after its end, in event time, a window accepts records.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = Some(millis(grace));
        self
    }

    /// Returns the time difference in milliseconds.
    #[must_use]
    pub fn difference_ms(&self) -> i64 {
        self.difference_ms
    }

    /// Returns the grace period in milliseconds.
    #[must_use]
    pub fn grace_ms(&self) -> i64 {
        self.grace_ms.unwrap_or(0)
    }

    /// Returns whether the program has yet to state how late a record may be.
    pub(crate) fn lacks_grace(&self) -> bool {
        self.grace_ms.is_none()
    }

    /// Returns the rule for closing windows. The window end is inclusive.
    pub(crate) fn closing(&self) -> Closing {
        Closing {
            lag_ms: self.grace_ms(),
            end_is_inside: true,
            calendar: None,
        }
    }
}
