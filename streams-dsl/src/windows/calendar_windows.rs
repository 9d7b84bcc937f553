//! Calendar windows: days, weeks, months or years.

use std::time::Duration;

use streams_core::Window;
use streams_core::serde::{TimeWindowed, with_window_ends};
use streams_core::stores::WindowEnds;

use super::{Calendar, Closing, Enumerable, millis};

/// Windows that follow the days, weeks, months or years of a time zone, and therefore vary in length.
///
/// A window closes when the operator's stream time (the highest event time it has seen) reaches its end plus the grace
/// period; [`close_with`](Self::close_with) extends this to the end of a longer calendar period. Late records, emission
/// on close, `suppress` and `late` work as for [`TimeWindows`](crate::TimeWindows).
///
/// Keys have the format of Java's time windows: the key's bytes and the window start (8 bytes, milliseconds since the
/// Unix epoch), followed in changelogs by four zero bytes. [`key_serde`](Self::key_serde) derives the end from the
/// start; the default serde of `Windowed<K>` reads an open end.
///
/// ```
/// use streams_dsl::{prelude::*, testing::*};
/// run(|b| {
///     b.stream::<String, i64>("usage")
///         .group_by_key()
///         .windowed_by(CalendarWindows::of(Calendar::days("Europe/Berlin")).grace(Duration::ZERO))
///         .emit_strategy(EmitStrategy::OnWindowClose)
///         .reduce(|_tenant, bytes, sum| sum + bytes, "daily-bytes")
///         .to_stream()
///         .to("daily")
/// })
/// // The first and last instants of 30 March 2025 (23 hours), then the next day.
/// .pipe("usage", [("a", 1, at(1_743_289_200_000)), ("a", 2, at(1_743_371_999_999)), ("a", 4, at(1_743_372_000_000))])
/// .gives("daily", [(window("a", 1_743_289_200_000), 3, at(1_743_371_999_999))]);
/// ```
///
/// Not in Java.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CalendarWindows {
    calendar: Calendar,
    /// `None` until the program states it.
    grace_ms: Option<i64>,
    closes: Option<Calendar>,
}

impl CalendarWindows {
    /// Creates windows that follow `calendar`. Also state a [`grace`](Self::grace)
    /// period, or the start is refused.
    #[must_use]
    pub fn of(calendar: Calendar) -> Self {
        CalendarWindows {
            calendar,
            grace_ms: None,
            closes: None,
        }
    }

    /// Sets how long, in event time, a window accepts records after its end or the end of its `close_with` period.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = Some(millis(grace));
        self
    }

    /// Keeps each window open until the end of the week, month or year in which it ends, plus the grace period.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// let days = CalendarWindows::of(Calendar::days("UTC")).close_with(Calendar::months("UTC"));
    /// run(|b| {
    ///     let daily = b.stream::<String, i64>("usage").group_by_key().windowed_by(days);
    ///     let bytes = daily.emit_strategy(EmitStrategy::OnWindowClose).reduce(|_, bytes, sum| sum + bytes, "daily-bytes");
    ///     bytes.to_stream().to("bills")
    /// })
    /// // 1 and 31 January 1970, one late record for the first day, then 1 February.
    /// .pipe("usage", [("a", 1, at(0)), ("a", 2, at(30 * 86_400_000)), ("a", 4, at(5)), ("a", 8, at(31 * 86_400_000))])
    /// .gives("bills", [(window("a", 0), 5, at(5)), (window("a", 30 * 86_400_000), 2, at(30 * 86_400_000))])
    /// .dropped(0);
    /// ```
    #[must_use]
    pub fn close_with(mut self, calendar: Calendar) -> Self {
        self.closes = Some(calendar);
        self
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

    /// Returns the window that contains an event time (ms since the Unix epoch).
    #[must_use]
    pub fn window_of(&self, timestamp_ms: i64) -> Window {
        self.calendar.window_of(timestamp_ms)
    }

    /// Returns a serde for windowed keys that restores each window's end.
    ///
    /// ```
    /// use streams_dsl::serdes::{Serde, Utf8};
    /// use streams_dsl::{Calendar, CalendarWindows, Windowed};
    /// let days = CalendarWindows::of(Calendar::days("Europe/Berlin"));
    /// let key = Windowed::new("ann".to_owned(), days.window_of(1_743_300_000_000));
    /// let mut bytes = Vec::new();
    /// days.key_serde(Utf8).serialize("daily", &key, &mut bytes)?;
    /// assert_eq!(bytes, [&b"ann"[..], &1_743_289_200_000_i64.to_be_bytes()].concat());
    /// let read: Windowed<String> = days.key_serde(Utf8).deserialize("daily", Some(&bytes))?;
    /// assert_eq!(read, key);
    /// # Ok::<(), streams_dsl::SerdeError>(())
    /// ```
    pub fn key_serde<S>(&self, key: S) -> TimeWindowed<S> {
        with_window_ends(key, self.ends())
    }

    pub(crate) fn ends(&self) -> WindowEnds {
        self.calendar.ends()
    }

    /// Returns the rule for closing windows.
    pub(crate) fn closing(&self) -> Closing {
        Closing {
            lag_ms: self.grace_ms(),
            end_is_inside: false,
            calendar: self.closes,
        }
    }

    /// Returns an error message if a zone is unknown.
    pub(crate) fn problem(&self) -> Option<String> {
        self.calendar
            .problem()
            .or_else(|| self.closes.and_then(Calendar::problem))
    }
}

impl Enumerable for CalendarWindows {
    fn try_each<E>(&self, timestamp_ms: i64, mut each: impl FnMut(Window) -> Result<(), E>) -> Result<(), E> {
        each(self.window_of(timestamp_ms))
    }

    fn closing(&self) -> Closing {
        self.closing()
    }

    fn size_ms(&self) -> i64 {
        self.calendar.longest_ms()
    }

    fn latest_ms(&self) -> i64 {
        streams_core::stores::calendar::LAST_MS - 1
    }

    fn advance_ms(&self) -> i64 {
        self.calendar.min_step_ms()
    }

    fn starts_of(&self, first_end_ms: i64, last_end_ms: i64) -> Option<(i64, i64)> {
        // The first window ends at the first boundary from `first_end_ms`, the last at the last boundary up to
        // `last_end_ms`.
        let first = self.window_of(first_end_ms.saturating_sub(1));
        let last_ends_ms = self.window_of(last_end_ms).start_ms;
        let last = self.window_of(last_ends_ms.saturating_sub(1));
        (first.end_ms <= last_ends_ms && last_ends_ms > 0).then_some((first.start_ms, last.start_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{DAY, HOUR};

    const DAY_MS: i64 = 86_400_000;

    #[test]
    fn range_of_window_ends_maps_to_range_of_starts() {
        let windows = CalendarWindows::of(Calendar::days("UTC"));
        assert_eq!(windows.starts_of(0, DAY_MS - 1), None);
        assert_eq!(windows.starts_of(0, DAY_MS), Some((0, 0)));
        assert_eq!(windows.starts_of(DAY_MS, DAY_MS), Some((0, 0)));
        assert_eq!(windows.starts_of(DAY_MS + 1, 2 * DAY_MS - 1), None);
        assert_eq!(windows.starts_of(DAY_MS + 1, 3 * DAY_MS), Some((DAY_MS, 2 * DAY_MS)));
    }

    #[test]
    fn window_closes_after_its_month_and_the_grace_period() {
        let month_end = 31 * DAY_MS;
        let days = CalendarWindows::of(Calendar::days("UTC")).close_with(Calendar::months("UTC"));
        let closing = days.grace(2 * HOUR).closing();
        let grace_ms = 2 * 3_600_000;
        for end_ms in [DAY_MS, 30 * DAY_MS, month_end] {
            assert!(!closing.is_closed(end_ms, month_end + grace_ms - 1), "{end_ms}");
            assert!(closing.is_closed(end_ms, month_end + grace_ms), "{end_ms}");
        }
        assert!(!closing.is_closed(month_end + DAY_MS, month_end + grace_ms + 10 * DAY_MS));
        assert!(closing.max_lag_ms() >= month_end + grace_ms);
    }

    #[test]
    fn hours_close_with_the_day_too() {
        let hours = crate::TimeWindows::of(HOUR)
            .close_with(Calendar::days("UTC"))
            .grace(DAY);
        let closing = hours.closing();
        assert!(!closing.is_closed(3_600_000, 2 * DAY_MS - 1));
        assert!(closing.is_closed(3_600_000, 2 * DAY_MS));
        let wrong = crate::TimeWindows::of(HOUR).close_with(Calendar::days("Nowhere"));
        assert!(wrong.problem().is_some());
    }

    #[test]
    fn combined_closing_waits_for_both_calendars() {
        let closing = |zone| {
            CalendarWindows::of(Calendar::days("UTC"))
                .close_with(Calendar::months(zone))
                .closing()
        };
        let (one, other) = (closing("Pacific/Apia"), closing("America/New_York"));
        let both = Closing::later(Some(one), Some(other));
        let Some(both) = both else {
            return assert!(both.is_some());
        };
        for time in (0..200 * DAY_MS).step_by(7_200_000) {
            let end = both.last_closed_end_ms(time);
            assert!(
                end <= one.last_closed_end_ms(time) && end <= other.last_closed_end_ms(time),
                "{time}"
            );
        }
    }
}
