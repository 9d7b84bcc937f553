//! Session windows.

use std::time::Duration;

use super::{Closing, millis};

/// Windows that group the records of a key into sessions separated by a gap of inactivity.
///
/// A session spans the event times of its first and last records, inclusive. A record within the gap of several
/// sessions merges them.
///
/// A session closes when the operator's stream time (the highest event time it has seen) is more than gap plus grace
/// past its end. A record that would form an already closed session is [dropped](crate#dropped-records).
///
/// ```
/// use streams_dsl::{MINUTE, SessionWindows};
/// let visits = SessionWindows::of(30 * MINUTE).grace(5 * MINUTE);
/// assert_eq!(visits.gap_ms(), 1_800_000);
/// ```
///
/// Java counterpart: `SessionWindows`. `of` with a grace period of zero corresponds to `ofInactivityGapWithNoGrace`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionWindows {
    gap_ms: i64,
    /// `None` until the program states it.
    grace_ms: Option<i64>,
}

impl SessionWindows {
    /// Creates session windows with an inactivity gap of `gap`, in whole milliseconds. Also state a [`grace`](Self::grace)
    /// period, or the start is refused.
    #[must_use]
    pub fn of(gap: Duration) -> Self {
        SessionWindows {
            gap_ms: millis(gap),
            grace_ms: None,
        }
    }

    /// Sets how long after the gap, in event time, a session accepts records.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = Some(millis(grace));
        self
    }

    /// Returns the gap in milliseconds.
    #[must_use]
    pub fn gap_ms(&self) -> i64 {
        self.gap_ms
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

    /// Returns the rule for closing sessions: one stays open while another record could still extend it.
    pub(crate) fn closing(&self) -> Closing {
        Closing {
            lag_ms: self.gap_ms.saturating_add(self.grace_ms()),
            end_is_inside: true,
            calendar: None,
        }
    }

    /// Returns an error message if the gap is invalid.
    pub(crate) fn problem(&self) -> Option<String> {
        (self.gap_ms < 1).then(|| "the session gap must be at least 1 ms".to_owned())
    }
}
