//! Tumbling and hopping windows.

use std::time::Duration;

use streams_core::Window;

use super::{Calendar, Closing, Enumerable, millis};

/// Fixed-size windows aligned to the Unix epoch: tumbling by default, or hopping with
/// [`advance_by`](TimeWindows::advance_by). The start is inclusive and the end exclusive.
///
/// A window closes when the operator's stream time (the highest event time it has seen) reaches its end plus the grace
/// period. Records for a closed window are [dropped](crate#dropped-records).
///
/// A record is [dropped](crate#dropped-records), without advancing stream time, if its window would overflow an `i64`
/// or is a calendar window in the year 9999 or later.
///
/// A windowed result's key, `Windowed<K>`, is serialized as in Java: the key's bytes followed by the window start, or
/// by end and start for sessions. Only the inner key determines the partition.
///
/// ```
/// use streams_dsl::{HOUR, MINUTE, TimeWindows};
/// let hourly = TimeWindows::of(HOUR).grace(5 * MINUTE);
/// let sliding_hour = TimeWindows::of(HOUR).advance_by(10 * MINUTE);
/// assert_eq!(hourly.windows_of(3_600_000).map(|w| w.start_ms).collect::<Vec<_>>(), [3_600_000]);
/// assert_eq!(sliding_hour.windows_of(3_600_000).count(), 6);
/// ```
///
/// Java counterpart: `TimeWindows`. `of` with a grace period of zero corresponds to `ofSizeWithNoGrace`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimeWindows {
    size_ms: i64,
    advance_ms: i64,
    /// `None` until the program states it.
    grace_ms: Option<i64>,
    closes: Option<Calendar>,
}

impl TimeWindows {
    /// Creates tumbling windows of `size`, in whole milliseconds. Also state a [`grace`](Self::grace)
    /// period, or the start is refused.
    #[must_use]
    pub fn of(size: Duration) -> Self {
        TimeWindows {
            size_ms: millis(size),
            advance_ms: millis(size),
            grace_ms: None,
            closes: None,
        }
    }

    /// Makes the windows hopping: one starts every `advance`, which must not exceed the size.
    #[must_use]
    pub fn advance_by(mut self, advance: Duration) -> Self {
        self.advance_ms = millis(advance);
        self
    }

    /// Sets how long after its end, in event time, a window accepts records.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = Some(millis(grace));
        self
    }

    /// Keeps each window open until the end of the day, week, month or year in which it ends, plus the grace period.
    /// Use this to accept records until an accounting period closes.
    ///
    /// `OnWindowClose`, `suppress`, `late` and the store's retention all use this closing time.
    ///
    /// ```
    /// use streams_dsl::{Calendar, DAY, HOUR, TimeWindows};
    /// // Hourly windows that accept records until the 3rd of the next month, Berlin time.
    /// let hourly = TimeWindows::of(HOUR).close_with(Calendar::months("Europe/Berlin")).grace(2 * DAY);
    /// assert_eq!(hourly.grace_ms(), 2 * 86_400_000);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn close_with(mut self, calendar: Calendar) -> Self {
        self.closes = Some(calendar);
        self
    }

    /// Returns the window size in milliseconds.
    #[must_use]
    pub fn size_ms(&self) -> i64 {
        self.size_ms
    }

    /// Returns the grace period in milliseconds.
    #[must_use]
    pub fn grace_ms(&self) -> i64 {
        self.grace_ms.unwrap_or(0)
    }

    /// Returns whether the program has yet to state how late a record may be.
    pub(crate) fn lacks_grace(&self) -> bool {
        self.grace_ms.is_none() && self.closes.is_none()
    }

    /// Returns the windows that contain an event time (ms since the Unix epoch), by ascending start. No window starts
    /// before the epoch.
    pub fn windows_of(&self, timestamp_ms: i64) -> impl Iterator<Item = Window> + use<> {
        let (size_ms, advance_ms) = (self.size_ms.max(1), self.advance_ms.max(1));
        let first = timestamp_ms.saturating_sub(size_ms).saturating_add(advance_ms).max(0) / advance_ms * advance_ms;
        let starts = std::iter::successors(Some(first), move |start| start.checked_add(advance_ms));
        starts
            .take_while(move |start| *start <= timestamp_ms)
            .map(move |start| Window::of_size(start, size_ms))
    }

    /// Returns the rule for closing windows, which aggregation, emission, suppression and expiry share.
    pub(crate) fn closing(&self) -> Closing {
        Closing {
            lag_ms: self.grace_ms(),
            end_is_inside: false,
            calendar: self.closes,
        }
    }

    /// Returns an error message if the size, advance or zone is invalid.
    pub(crate) fn problem(&self) -> Option<String> {
        if let Some(problem) = self.closes.and_then(Calendar::problem) {
            return Some(problem);
        }
        if self.size_ms < 1 {
            return Some("the window size must be at least 1 ms".to_owned());
        }
        let advance = self.advance_ms;
        let fits = (1..=self.size_ms).contains(&advance);
        (!fits).then(|| {
            format!(
                "the window advance must be between 1 ms and the window size ({} ms), got {advance} ms",
                self.size_ms
            )
        })
    }
}

impl Enumerable for TimeWindows {
    fn try_each<E>(&self, timestamp_ms: i64, each: impl FnMut(Window) -> Result<(), E>) -> Result<(), E> {
        self.windows_of(timestamp_ms).try_for_each(each)
    }

    fn closing(&self) -> Closing {
        self.closing()
    }

    fn size_ms(&self) -> i64 {
        self.size_ms
    }

    fn advance_ms(&self) -> i64 {
        self.advance_ms
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{HOUR, MILLISECOND, SECOND};

    fn starts(windows: TimeWindows, time: i64) -> Vec<i64> {
        windows.windows_of(time).map(|window| window.start_ms).collect()
    }

    #[test]
    fn hopping_windows_are_aligned_to_the_epoch_and_never_start_before_it() {
        let windows = TimeWindows::of(10 * MILLISECOND).advance_by(5 * MILLISECOND);
        assert_eq!(starts(windows, 3), [0]);
        assert_eq!(starts(windows, 7), [0, 5]);
        assert_eq!(starts(windows, 10), [5, 10]);
    }

    #[test]
    fn a_time_at_the_boundary_is_in_the_later_tumbling_window() {
        let windows = TimeWindows::of(10 * MILLISECOND);
        assert_eq!((starts(windows, 9), starts(windows, 10)), (vec![0], vec![10]));
    }

    #[test]
    fn an_advance_that_does_not_divide_the_size_leaves_no_gap() {
        let windows = TimeWindows::of(10 * MILLISECOND).advance_by(4 * MILLISECOND);
        for time in 0..100 {
            let expected: Vec<i64> = (0..=time).filter(|start| start % 4 == 0 && time < start + 10).collect();
            assert_eq!(starts(windows, time), expected, "{time}");
        }
    }

    #[test]
    fn impossible_sizes_are_found() {
        assert!(TimeWindows::of(Duration::ZERO).problem().is_some());
        assert!(TimeWindows::of(SECOND).advance_by(2 * SECOND).problem().is_some());
        assert_eq!(TimeWindows::of(SECOND).advance_by(SECOND).problem(), None);
    }

    #[test]
    fn the_last_possible_time_is_in_a_window() {
        assert_eq!(TimeWindows::of(HOUR).windows_of(i64::MAX).count(), 1);
    }
}
