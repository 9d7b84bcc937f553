//! Billing periods: an anchor, a time zone and a length.

use std::ops::Range;

use jiff::Span;
use jiff::civil::DateTime;
use serde::{Deserialize, Serialize};
use streams_dsl::Zone;
use streams_dsl::internal::zone_rules;

use crate::error::{ensure, quoted};
use crate::{Error, Time};

const HOUR_MS: i64 = 3_600_000;
pub(crate) const DAY_MS: i64 = 24 * HOUR_MS;

/// Returns the number of local dates that a non-empty range touches, whatever their length in hours.
#[must_use]
pub fn local_days(range: &Range<Time>, zone: &Zone) -> i64 {
    let date = |time: Time| zone_rules(zone).to_datetime(time.timestamp()).date();
    date(range.end.just_before())
        .duration_since(date(range.start))
        .as_hours()
        / 24
        + 1
}

/// The unit of a period's length.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Unit {
    /// 60 minutes, whatever the local clock does.
    Hour,
    /// A local day, which has 23 or 25 hours when the clocks change.
    Day,
    /// Seven local days.
    Week,
    /// A calendar month.
    Month,
    /// Three calendar months.
    Quarter,
    /// Twelve calendar months.
    Year,
}

/// A sequence of billing periods. Boundary `n` is the anchor plus `n` times the length, in local time.
///
/// An anchor on the 31st is clamped in shorter months and returns to the 31st. A local time that a clock change skips
/// moves forward by the gap; one that occurs twice means its first occurrence.
///
/// ```
/// use streams_metering::{Schedule, Unit};
/// let monthly = Schedule::new("2026-01-31T00:00:00", "+05:30", 1, Unit::Month)?;
/// let period = monthly.period_of("2026-03-01T00:00:00Z".parse()?);
/// assert_eq!(period, "2026-02-28T00:00:00+05:30".parse()?.."2026-03-31T00:00:00+05:30".parse()?);
/// # Ok::<(), streams_metering::Error>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Fields", into = "Fields")]
pub struct Schedule {
    anchor: DateTime,
    zone: Zone,
    every: u16,
    unit: Unit,
}

/// The serialized form of a [`Schedule`].
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Fields {
    anchor: String,
    zone: String,
    #[serde(default = "one")]
    every: u16,
    unit: Unit,
}

fn one() -> u16 {
    1
}

impl TryFrom<Fields> for Schedule {
    type Error = Error;

    fn try_from(fields: Fields) -> Result<Self, Error> {
        Schedule::new(&fields.anchor, &fields.zone, fields.every, fields.unit)
    }
}

impl From<Schedule> for Fields {
    fn from(schedule: Schedule) -> Fields {
        Fields {
            anchor: schedule.anchor.to_string(),
            zone: schedule.zone.into(),
            every: schedule.every,
            unit: schedule.unit,
        }
    }
}

impl Schedule {
    /// Creates periods of `every` units. `anchor` is a local date, or a local date and time, in `zone`.
    ///
    /// # Errors
    /// Fails if the anchor has an offset or is invalid, if the zone is unknown, or if `every` is not 1 to 1,000.
    pub fn new(anchor: &str, zone: &str, every: u16, unit: Unit) -> Result<Self, Error> {
        ensure!((1..=1_000).contains(&every), "`every` is {every}; use 1 to 1000");
        // The parser would ignore an offset.
        let has_offset = anchor.get(10..).is_some_and(|time| time.contains(['+', '-', '[']));
        let local = anchor.parse::<DateTime>().ok();
        let local = local.filter(|local| !has_offset && (1900..9000).contains(&local.year()));
        let anchor = local.ok_or_else(|| {
            let anchor = quoted(anchor);
            Error(format!(
                "the anchor {anchor} is not a local time; write it without an offset, like 2026-01-31T00:00:00"
            ))
        })?;
        let zone = zone.parse::<Zone>().map_err(|error| Error(error.to_string()))?;
        Ok(Schedule {
            anchor,
            zone,
            every,
            unit,
        })
    }

    /// Returns the time zone.
    #[must_use]
    pub fn zone(&self) -> &Zone {
        &self.zone
    }

    fn checked_boundary(&self, index: i64) -> Option<Time> {
        let units = index.checked_mul(self.every.into())?;
        let (span, hours) = match self.unit {
            Unit::Hour => (Ok(Span::new()), units),
            Unit::Day => (Span::new().try_days(units), 0),
            Unit::Week => (Span::new().try_weeks(units), 0),
            Unit::Month => (Span::new().try_months(units), 0),
            Unit::Quarter => (Span::new().try_months(units.checked_mul(3)?), 0),
            Unit::Year => (Span::new().try_years(units), 0),
        };
        let local = self.anchor.checked_add(span.ok()?).ok()?;
        let start_ms = zone_rules(&self.zone).to_timestamp(local).ok()?.as_millisecond();
        start_ms.checked_add(hours.checked_mul(HOUR_MS)?).map(Time)
    }

    /// Returns the period that contains `time`.
    #[must_use]
    pub fn period_of(&self, time: Time) -> Range<Time> {
        self.locate(time).1
    }

    /// Returns the index and the range of the period that contains `time`.
    fn locate(&self, time: Time) -> (i64, Range<Time>) {
        let time = time.clamp(Time(0), Time::MAX.just_before());
        let mut index = (time.0 - period_boundary(self, 0).0) / self.typical_ms();
        let mut period = period_boundary(self, index)..period_boundary(self, index + 1);
        while period.start > time {
            index -= 1;
            period = period_boundary(self, index)..period.start;
        }
        while period.end <= time {
            index += 1;
            period = period.end..period_boundary(self, index + 1);
        }
        (index, period)
    }

    /// Returns the mean length of a period.
    pub(crate) fn typical_ms(&self) -> i64 {
        const YEAR_MS: i64 = 31_556_952_000;
        let unit_ms = match self.unit {
            Unit::Hour => HOUR_MS,
            Unit::Day => DAY_MS,
            Unit::Week => 7 * DAY_MS,
            Unit::Month => YEAR_MS / 12,
            Unit::Quarter => YEAR_MS / 4,
            Unit::Year => YEAR_MS,
        };
        unit_ms * i64::from(self.every)
    }
}

/// Returns the start of the period `index`. Period 0 starts at the anchor; earlier ones have negative indexes.
#[must_use]
pub fn period_boundary(schedule: &Schedule, index: i64) -> Time {
    let beyond = if index < 0 { Time(-Time::MAX.0) } else { Time::MAX };
    schedule.checked_boundary(index).unwrap_or(beyond).min(Time::MAX)
}

/// Returns the index of the period that contains `time`.
#[must_use]
pub fn period_index(schedule: &Schedule, time: Time) -> i64 {
    schedule.locate(time).0
}

/// Returns the local days of `part` and of the period in which it starts, to prorate by days.
#[must_use]
pub fn share_in_days(schedule: &Schedule, part: &Range<Time>) -> (i64, i64) {
    (
        local_days(part, &schedule.zone),
        local_days(&schedule.period_of(part.start), &schedule.zone),
    )
}
