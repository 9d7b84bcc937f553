//! The bounds of days, weeks, months and years in a time zone.

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::fmt::temporal::DateTimeParser;
use jiff::tz::{TimeZone, TimeZoneDatabase};

use crate::Window;

const DAY_MS: i64 = 86_400_000;

/// The end of supported dates (1 January 9999, UTC). All later times form one window.
pub const LAST_MS: i64 = 253_370_764_800_000;

/// Returns the time zone with an IANA name or an offset such as `+05:30`, from the database that is compiled in.
#[must_use]
pub fn find_zone(name: &str) -> Option<TimeZone> {
    let database = TimeZoneDatabase::bundled();
    // The parser would also accept POSIX rules such as `UTC+3`, which mean the opposite of what they seem to.
    let rules = match name.starts_with(['+', '-']) {
        true => DateTimeParser::new().parse_time_zone_with(&database, name),
        false => database.get(name),
    };
    rules.ok().filter(|rules| !rules.is_unknown())
}

/// Splits a key of windows with a zone per key into the zone's name and the rest, at the first zero byte.
#[must_use]
pub fn split_zone(key: &[u8]) -> Option<(&str, &[u8])> {
    let mut parts = key.splitn(2, |byte| *byte == 0);
    Some((str::from_utf8(parts.next()?).ok()?, parts.next()?))
}

/// The calendar of a window store, as a lockfile names it.
#[derive(Clone, Debug)]
pub struct LockedCalendar {
    unit: Unit,
    zone: LockedZone,
}

#[derive(Clone, Debug)]
enum LockedZone {
    PerKey,
    Fixed(TimeZone),
    /// This release's database lacks the zone.
    Unknown,
}

impl LockedCalendar {
    /// Returns the name of a calendar in one zone, such as `Days of Europe/Berlin`, or with a zone per key.
    #[must_use]
    pub fn name(unit: Unit, zone: Option<&str>) -> String {
        match zone {
            Some(zone) => format!("{unit:?}s of {zone}"),
            None => format!("ZonePerKey({unit:?})"),
        }
    }

    /// Parses a [name](Self::name). Returns `None` for other text.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        for unit in [Unit::Day, Unit::Week, Unit::Month, Unit::Year] {
            if name == Self::name(unit, None) {
                let zone = LockedZone::PerKey;
                return Some(LockedCalendar { unit, zone });
            }
            if let Some(zone) = name.strip_prefix(&Self::name(unit, Some(""))) {
                let zone = find_zone(zone).map_or(LockedZone::Unknown, LockedZone::Fixed);
                return Some(LockedCalendar { unit, zone });
            }
        }
        None
    }

    /// Returns the window of a serialized key, unless its zone is unknown.
    #[must_use]
    pub fn window(&self, key: &[u8], start_ms: i64) -> Option<Window> {
        let start_ms = start_ms.max(0);
        match &self.zone {
            LockedZone::Fixed(zone) => Some(self.unit.window_of(zone, start_ms)),
            LockedZone::PerKey => Some(self.unit.window_of(&find_zone(split_zone(key)?.0)?, start_ms)),
            LockedZone::Unknown => None,
        }
    }
}

/// The length of a window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// From midnight.
    Day,
    /// From Monday.
    Week,
    /// From the first of the month.
    Month,
    /// From 1 January.
    Year,
}

impl Unit {
    /// Returns the minimum distance between window starts.
    #[must_use]
    pub fn min_step_ms(self) -> i64 {
        match self {
            Unit::Day => DAY_MS / 2,
            Unit::Week => 6 * DAY_MS,
            Unit::Month => 27 * DAY_MS,
            Unit::Year => 364 * DAY_MS,
        }
    }

    /// Returns an upper bound on a window's length.
    #[must_use]
    pub fn longest_ms(self) -> i64 {
        match self {
            Unit::Day => 2 * DAY_MS,
            Unit::Week => 8 * DAY_MS,
            Unit::Month => 32 * DAY_MS,
            Unit::Year => 367 * DAY_MS,
        }
    }

    /// Returns the window that contains a time in ms since the Unix epoch.
    #[must_use]
    pub fn window_of(self, zone: &TimeZone, timestamp_ms: i64) -> Window {
        let dates = self.dates_of(zone, timestamp_ms);
        let Some((start_ms, end_ms)) = dates.filter(|_| timestamp_ms < LAST_MS) else {
            return Window::new(LAST_MS, i64::MAX);
        };
        Window::new(start_ms.max(0), end_ms.min(LAST_MS))
    }

    /// Returns the window's start and end. The local date is only a first guess: if clocks changed around midnight, the
    /// instants decide, so that every time is in exactly one window.
    fn dates_of(self, zone: &TimeZone, timestamp_ms: i64) -> Option<(i64, i64)> {
        let begins = |date: Date| -> Option<i64> {
            let midnight = zone.to_timestamp(date.at(0, 0, 0, 0)).ok()?;
            Some(midnight.as_millisecond())
        };
        let local = zone.to_datetime(Timestamp::from_millisecond(timestamp_ms).ok()?);
        let mut date = self.first(local.date())?;
        if timestamp_ms < begins(date)? {
            date = self.first(date.yesterday().ok()?)?;
        }
        let mut next = self.next(date)?;
        while begins(next)? <= timestamp_ms {
            date = next;
            next = self.next(date)?;
        }
        Some((begins(date)?, begins(next)?))
    }

    /// Returns the first date of the window that contains `date`.
    fn first(self, date: Date) -> Option<Date> {
        match self {
            Unit::Day => Some(date),
            Unit::Week => {
                let back = i64::from(date.weekday().to_monday_zero_offset());
                date.checked_sub(jiff::Span::new().try_days(back).ok()?).ok()
            }
            Unit::Month => Some(date.first_of_month()),
            Unit::Year => Some(date.first_of_year()),
        }
    }

    /// Returns the first date of the window after the one that starts on `date`.
    fn next(self, date: Date) -> Option<Date> {
        let span = jiff::Span::new();
        let span = match self {
            Unit::Day => span.try_days(1),
            Unit::Week => span.try_weeks(1),
            Unit::Month => span.try_months(1),
            Unit::Year => span.try_years(1),
        };
        date.checked_add(span.ok()?).ok()
    }
}
