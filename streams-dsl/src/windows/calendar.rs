//! Days, weeks, months and years in a time zone.

use std::fmt;
use std::sync::{Mutex, PoisonError};

use streams_core::Window;
use streams_core::stores::calendar::{LockedCalendar, Unit};
use streams_core::stores::{WindowEnds, WindowRule};

use super::{UnknownZone, Zone};
use crate::internal::zone_rules;

/// Calendar days, weeks, months or years in a time zone.
///
/// A day starts at the first instant at which local time reaches midnight. It has 23 hours when clocks go forward and
/// 25 when they go back.
///
/// A zone is an IANA name, such as `Europe/Berlin` or `UTC`, or an offset such as `+05:30`. The time zone database is
/// compiled into the application, so every instance and every replay computes the same windows; updating it requires a
/// new build. `build()` reports an unknown zone. For a zone per key, see [`ZonedWindows`](crate::ZonedWindows).
///
/// ```
/// use streams_dsl::{Calendar, Window};
/// let berlin = Calendar::days("Europe/Berlin");
/// // 30 March 2025 has 23 hours: clocks went from 2:00 to 3:00.
/// let short = berlin.window_of(1_743_300_000_000);
/// assert_eq!(short, Window::new(1_743_289_200_000, 1_743_289_200_000 + 23 * 3_600_000));
/// ```
///
/// Not in Java, whose windows have a fixed size in milliseconds.
#[derive(Clone, Copy)]
pub struct Calendar(&'static Rules);

/// The rules for one zone and unit. They are interned and never freed, so that `Calendar` can be `Copy`.
struct Rules {
    unit: Unit,
    name: Box<str>,
    zone: Result<Zone, UnknownZone>,
}

static KNOWN: Mutex<Vec<&'static Rules>> = Mutex::new(Vec::new());

impl Calendar {
    /// Returns the calendar of days in `zone`.
    #[must_use]
    pub fn days(zone: &str) -> Self {
        Self::of(Unit::Day, zone)
    }

    /// Returns the calendar of weeks in `zone`. Weeks start on Monday (ISO 8601).
    #[must_use]
    pub fn weeks(zone: &str) -> Self {
        Self::of(Unit::Week, zone)
    }

    /// Returns the calendar of months in `zone`.
    #[must_use]
    pub fn months(zone: &str) -> Self {
        Self::of(Unit::Month, zone)
    }

    /// Returns the calendar of years in `zone`.
    #[must_use]
    pub fn years(zone: &str) -> Self {
        Self::of(Unit::Year, zone)
    }

    fn of(unit: Unit, name: &str) -> Self {
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(rules) = known.iter().find(|rules| rules.unit == unit && &*rules.name == name) {
            return Calendar(rules);
        }
        let rules: &'static Rules = Box::leak(Box::new(Rules {
            unit,
            name: name.into(),
            zone: name.parse(),
        }));
        known.push(rules);
        Calendar(rules)
    }

    /// Returns the day, week, month or year that contains an event time (ms since the Unix epoch).
    ///
    /// The end is exclusive. No window starts before the epoch, so the first one can be shorter. If the zone is
    /// unknown, the result is an empty window at that time; [`try_window_of`](Self::try_window_of) returns an error.
    #[must_use]
    pub fn window_of(self, timestamp_ms: i64) -> Window {
        self.0.window_of(timestamp_ms.max(0))
    }

    /// Returns the window like [`window_of`](Self::window_of).
    ///
    /// # Errors
    /// Fails if the zone is unknown.
    pub fn try_window_of(self, timestamp_ms: i64) -> Result<Window, UnknownZone> {
        self.0.zone.as_ref().map_err(Clone::clone)?;
        Ok(self.window_of(timestamp_ms))
    }

    /// Returns the rule that derives a window's end from its start.
    pub(crate) fn ends(self) -> WindowEnds {
        WindowEnds::Rule(self.0)
    }

    /// Returns an upper bound on a window's length. Clocks have been set back by up to a day.
    pub(crate) fn longest_ms(self) -> i64 {
        self.0.longest_ms()
    }

    /// Returns the minimum distance between window starts.
    pub(crate) fn min_step_ms(self) -> i64 {
        self.0.unit.min_step_ms()
    }

    /// Returns an error message if the zone is unknown.
    pub(crate) fn problem(self) -> Option<String> {
        self.0.zone.as_ref().err().map(ToString::to_string)
    }
}

impl fmt::Debug for Calendar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl PartialEq for Calendar {
    fn eq(&self, other: &Self) -> bool {
        self.0.unit == other.0.unit && self.0.name == other.0.name
    }
}

impl Eq for Calendar {}

impl fmt::Debug for Rules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Lockfiles hold this text.
        f.write_str(&LockedCalendar::name(self.unit, Some(&self.name)))
    }
}

impl Rules {
    fn window_of(&self, timestamp_ms: i64) -> Window {
        match &self.zone {
            Ok(zone) => self.unit.window_of(zone_rules(zone), timestamp_ms),
            Err(_) => Window::new(timestamp_ms, timestamp_ms),
        }
    }
}

impl WindowRule for Rules {
    fn end_ms(&self, start_ms: i64) -> i64 {
        self.window_of(start_ms.max(0)).end_ms
    }

    fn window_at(&self, time_ms: i64) -> Option<Window> {
        Some(self.window_of(time_ms.max(0)))
    }

    fn longest_ms(&self) -> i64 {
        self.unit.longest_ms()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use jiff::Timestamp;
    use streams_core::stores::calendar::LAST_MS;

    use super::*;

    const HOUR_MS: i64 = 3_600_000;

    fn ms(text: &str) -> i64 {
        text.parse::<Timestamp>().unwrap().as_millisecond()
    }

    fn hours(calendar: Calendar, time: &str) -> i64 {
        let window = calendar.window_of(ms(time));
        (window.end_ms - window.start_ms) / HOUR_MS
    }

    #[test]
    fn days_have_23_and_25_hours_where_the_clocks_change() {
        let berlin = Calendar::days("Europe/Berlin");
        assert_eq!(hours(berlin, "2025-03-29T12:00:00Z"), 24);
        assert_eq!(hours(berlin, "2025-03-30T12:00:00Z"), 23);
        assert_eq!(hours(berlin, "2025-10-26T12:00:00Z"), 25);
        let new_york = Calendar::days("America/New_York");
        assert_eq!(hours(new_york, "2025-03-09T12:00:00Z"), 23);
        assert_eq!(hours(new_york, "2025-11-02T12:00:00Z"), 25);
        let kathmandu = Calendar::days("Asia/Kathmandu").window_of(ms("2025-01-01T18:15:00Z"));
        assert_eq!(
            kathmandu.start_ms,
            ms("2025-01-01T18:15:00Z"),
            "five hours and three quarters before UTC"
        );
    }

    #[test]
    fn months_weeks_and_years_begin_at_midnight_of_the_zone() {
        let window = Calendar::months("Europe/Berlin").window_of(ms("2025-03-15T00:00:00Z"));
        assert_eq!(
            window,
            Window::new(ms("2025-02-28T23:00:00Z"), ms("2025-03-31T22:00:00Z"))
        );
        let window = Calendar::weeks("Europe/Berlin").window_of(ms("2025-03-30T21:59:59Z"));
        assert_eq!(
            window,
            Window::new(ms("2025-03-23T23:00:00Z"), ms("2025-03-30T22:00:00Z"))
        );
        let window = Calendar::years("UTC").window_of(ms("2024-02-29T00:00:00Z"));
        assert_eq!(
            window,
            Window::new(ms("2024-01-01T00:00:00Z"), ms("2025-01-01T00:00:00Z"))
        );
    }

    #[test]
    fn a_date_that_a_zone_left_out_has_no_window() {
        // Samoa went from 29 to 31 December 2011.
        let apia = Calendar::days("Pacific/Apia");
        let before = apia.window_of(ms("2011-12-30T09:59:59Z"));
        let after = apia.window_of(ms("2011-12-30T10:00:00Z"));
        assert_eq!(
            (before.end_ms, after.start_ms),
            (ms("2011-12-30T10:00:00Z"), ms("2011-12-30T10:00:00Z"))
        );
        assert_eq!(after.end_ms - after.start_ms, 24 * HOUR_MS);
    }

    /// Zones whose clocks change at midnight, by half an hour or by several hours; some combine these.
    const ZONES: [&str; 12] = [
        "UTC",
        "Europe/Berlin",
        "America/New_York",
        "America/Sao_Paulo",
        "America/Havana",
        "Asia/Beirut",
        "Asia/Kathmandu",
        "Australia/Lord_Howe",
        "Pacific/Apia",
        "Pacific/Kiritimati",
        "Antarctica/Casey",
        "Africa/Cairo",
    ];

    #[test]
    fn every_time_is_in_exactly_one_window_and_windows_leave_no_gap() {
        for zone in ZONES {
            for calendar in [
                Calendar::days(zone),
                Calendar::weeks(zone),
                Calendar::months(zone),
                Calendar::years(zone),
            ] {
                assert_eq!(calendar.problem(), None);
                assert_eq!(calendar.window_of(0).start_ms, 0);
                let mut window = calendar.window_of(ms("1994-12-01T00:00:00Z"));
                while window.end_ms < ms("2026-01-01T00:00:00Z") {
                    let last = window.end_ms - 1;
                    let middle = window.start_ms + (window.end_ms - window.start_ms) / 2;
                    for time in [window.start_ms, middle, last] {
                        assert_eq!(calendar.window_of(time), window, "{calendar:?} {time}");
                    }
                    let length = window.end_ms - window.start_ms;
                    assert!(length <= calendar.longest_ms(), "{calendar:?} {window:?}");
                    assert!(length >= calendar.min_step_ms(), "{calendar:?} {window:?}");
                    let next = calendar.window_of(window.end_ms);
                    assert_eq!(next.start_ms, window.end_ms, "{calendar:?}");
                    window = next;
                }
            }
        }
    }

    #[test]
    fn the_ends_of_time_are_in_windows() {
        let days = Calendar::days("America/New_York");
        assert_eq!(days.window_of(-1), days.window_of(0));
        assert_eq!(days.window_of(i64::MAX), Window::new(LAST_MS, i64::MAX));
        let before = days.window_of(LAST_MS - 1);
        assert_eq!((before.end_ms, days.window_of(before.start_ms)), (LAST_MS, before));
    }

    #[test]
    fn an_unknown_zone_is_an_error_and_names_are_interned() {
        let problem = Calendar::days("Europe/Atlantis").problem().unwrap();
        assert!(problem.contains(r#"unknown time zone "Europe/Atlantis""#), "{problem}");
        assert!(Calendar::days("Europe/Atlantis").try_window_of(7).is_err());
        assert_eq!(Calendar::days("Europe/Atlantis").window_of(7), Window::new(7, 7));
        let india = Calendar::days("+05:30").try_window_of(ms("2025-01-02T00:00:00Z"));
        assert_eq!(india.unwrap().start_ms, ms("2025-01-01T18:30:00Z"));
        assert_eq!(Calendar::days("UTC"), Calendar::days("UTC"));
        assert_ne!(Calendar::days("UTC"), Calendar::months("UTC"));
        assert!(std::ptr::eq(Calendar::days("UTC").0, Calendar::days("UTC").0));
    }
}
