//! Window types and their closing rules. Each kind has one function that defines "closed", shared by aggregation,
//! emission, suppression, joins and expiry.

mod calendar;
mod calendar_windows;
pub(crate) mod finals;
mod fixed;
mod join;
pub(crate) mod readers;
mod session;
pub(crate) mod silent_inputs;
mod sliding;
mod time;
mod unlimited;
pub(crate) mod zone;
mod zoned;

use std::time::Duration;

use streams_core::Window;

pub use calendar::Calendar;
pub use calendar_windows::CalendarWindows;
pub(crate) use fixed::FixedWindows;
pub use join::JoinWindows;
pub use session::SessionWindows;
pub use sliding::SlidingWindows;
pub use time::TimeWindows;
pub use unlimited::UnlimitedWindows;
pub use zone::{UnknownZone, Zone};
pub use zoned::{Zoned, ZonedSerde, ZonedWindows};

/// One millisecond. Multiply for others: `5 * MINUTE`.
pub const MILLISECOND: Duration = Duration::from_millis(1);
/// One second.
pub const SECOND: Duration = Duration::from_secs(1);
/// One minute.
pub const MINUTE: Duration = Duration::from_secs(60);
/// One hour.
pub const HOUR: Duration = Duration::from_secs(3_600);
/// Twenty-four hours.
pub const DAY: Duration = Duration::from_secs(86_400);

/// Converts a duration to milliseconds, saturating at `i64::MAX`.
pub(crate) fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}

/// Returns the latest timestamp to which `reach_ms` can be added. A reach of millions of years stands for "unlimited", and
/// excludes no plausible timestamp.
pub(crate) fn latest_before_overflow(reach_ms: i64) -> i64 {
    (i64::MAX - reach_ms.max(0)).max(i64::MAX / 2)
}

/// Determines when windows close, from their end and the stream time (ms since the Unix epoch).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Closing {
    /// How long a window accepts records after its end: the grace period, plus the gap for sessions.
    pub(crate) lag_ms: i64,
    /// Whether the end itself is in the window (sessions, sliding windows).
    pub(crate) end_is_inside: bool,
    /// Whether windows stay open until the end of the day, month … in which they end.
    pub(crate) calendar: Option<Calendar>,
}

impl Closing {
    /// Returns the first stream time at which a window with this end is closed.
    pub(crate) fn due_ms(self, end_ms: i64) -> i64 {
        let close_ms = end_ms.saturating_add(i64::from(self.end_is_inside));
        let close_ms = match self.calendar {
            Some(calendar) if (1..i64::MAX).contains(&close_ms) => calendar.window_of(close_ms - 1).end_ms,
            Some(_) | None => close_ms,
        };
        close_ms.saturating_add(self.lag_ms)
    }

    /// Returns how far a result can be behind stream time when its window closes. `span_ms` is the longest window.
    pub(crate) fn delay_ms(self, span_ms: i64) -> i64 {
        self.max_lag_ms()
            .saturating_add(span_ms)
            .saturating_add(i64::from(self.end_is_inside))
    }

    /// Returns the close time. Windows that end before it are closed, as are those that end at it if the end is
    /// exclusive.
    pub(crate) fn close_time_ms(self, stream_time_ms: i64) -> i64 {
        let time_ms = stream_time_ms.saturating_sub(self.lag_ms);
        match self.calendar {
            Some(calendar) if time_ms >= 0 => calendar.window_of(time_ms).start_ms,
            Some(_) | None => time_ms,
        }
    }

    /// Returns the maximum time between a window's end and its close.
    pub(crate) fn max_lag_ms(self) -> i64 {
        let longest = self.calendar.map_or(0, Calendar::longest_ms);
        self.lag_ms.saturating_add(longest)
    }

    /// Windows that end at or before this time are closed.
    pub(crate) fn last_closed_end_ms(self, stream_time_ms: i64) -> i64 {
        self.last_closed_end_at(self.close_time_ms(stream_time_ms))
    }

    /// Like [`last_closed_end_ms`](Self::last_closed_end_ms), for a close time.
    pub(crate) fn last_closed_end_at(self, close_time_ms: i64) -> i64 {
        close_time_ms.saturating_sub(i64::from(self.end_is_inside))
    }

    /// Returns the rule under which the windows of two joined tables are both closed (`GraphGraceSearchUtil`).
    pub(crate) fn later(one: Option<Closing>, other: Option<Closing>) -> Option<Closing> {
        match (one, other) {
            (Some(one), Some(other)) => {
                let lag_ms = one.lag_ms.max(other.lag_ms);
                // With two calendars, wait until the end of one, and for the longest possible period of the other.
                let (calendar, more_ms) = match (one.calendar, other.calendar) {
                    (Some(one), Some(other)) if one != other => (Some(one), other.longest_ms()),
                    (one, other) => (one.or(other), 0),
                };
                Some(Closing {
                    lag_ms: lag_ms.saturating_add(more_ms),
                    end_is_inside: one.end_is_inside || other.end_is_inside,
                    calendar,
                })
            }
            (one, other) => one.or(other),
        }
    }

    /// Returns whether a window with this end is closed.
    pub(crate) fn is_closed(self, end_ms: i64, stream_time_ms: i64) -> bool {
        end_ms <= self.last_closed_end_ms(stream_time_ms)
    }
}

/// Windows that can be computed from a timestamp alone.
pub(crate) trait Enumerable: Copy + Send + Sync + 'static {
    /// Visits the windows that contain a time in ascending order of start, and stops at the first failure.
    fn try_each<E>(&self, timestamp_ms: i64, each: impl FnMut(Window) -> Result<(), E>) -> Result<(), E>;

    /// Returns the latest timestamp whose windows can be represented.
    fn latest_ms(&self) -> i64 {
        let last_start_ms = latest_before_overflow(self.size_ms());
        let advance_ms = self.advance_ms().max(1);
        (last_start_ms - last_start_ms % advance_ms).saturating_add(advance_ms - 1)
    }

    /// Returns the rule for when the windows close.
    fn closing(&self) -> Closing;

    /// Returns the window length; for calendar windows, the maximum.
    fn size_ms(&self) -> i64;

    /// Returns the distance between window starts; for calendar windows, the minimum.
    fn advance_ms(&self) -> i64;

    /// Returns the first and last start (ms) of the windows that end between two times, inclusive, or `None` if there
    /// are none.
    fn starts_of(&self, first_end_ms: i64, last_end_ms: i64) -> Option<(i64, i64)> {
        let (size_ms, advance_ms) = (self.size_ms(), self.advance_ms());
        let from_ms = first_end_ms.saturating_sub(size_ms).max(0);
        let to_ms = last_end_ms.saturating_sub(size_ms);
        (to_ms >= from_ms && to_ms / advance_ms * advance_ms >= from_ms).then_some((from_ms, to_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_window_is_closed_when_no_record_in_time_can_reach_it() {
        let ten = Duration::from_millis(10);
        let time = TimeWindows::of(ten).grace(Duration::from_millis(5)).closing();
        assert!(!time.is_closed(10, 14) && time.is_closed(10, 15));
        let sliding = SlidingWindows::of(ten).grace(Duration::from_millis(5)).closing();
        assert!(!sliding.is_closed(10, 15) && sliding.is_closed(10, 16));
        let session = SessionWindows::of(ten).grace(Duration::from_millis(5)).closing();
        assert!(!session.is_closed(10, 25) && session.is_closed(10, 26));
        let unlimited = UnlimitedWindows::new().closing();
        assert!(!unlimited.is_closed(i64::MAX, i64::MAX));
    }
}
