//! Instants that read and write as RFC 3339.

use std::fmt;
use std::str::FromStr;

use jiff::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use streams_core::text::parse_time;
use streams_dsl::internal::zone_rules;

use crate::Error;
use crate::error::{ensure, quoted};
use crate::rules::Rules;

/// An instant, in milliseconds since the Unix epoch. Its text is RFC 3339: it is read with any offset and written in UTC.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Time(pub i64);

impl Time {
    /// The start of the year 9999. Later period boundaries are clamped to it.
    pub(crate) const MAX: Time = Time(253_370_764_800_000);

    /// Parses RFC 3339, and also returns the nanoseconds below a millisecond. The earlier rules reject more than nine
    /// fractional digits, and accept offsets of 24 and 25 hours.
    pub(crate) fn parse_exactly(text: &str, rules: Rules) -> Result<(Time, u32), Error> {
        let time = match rules {
            Rules::Earlier => text.trim().parse::<Timestamp>().ok(),
            Rules::Current => parse_time(text.trim()),
        };
        let time = time.ok_or_else(|| {
            let text = quoted(text);
            Error(format!(
                "{text} is not an RFC 3339 time; write it with an offset, like 2026-01-31T12:00:00Z"
            ))
        })?;
        Ok((
            Time(time.as_millisecond()),
            time.subsec_nanosecond().unsigned_abs() % 1_000_000,
        ))
    }

    pub(crate) fn plus(self, ms: i64) -> Time {
        Time(self.0.saturating_add(ms).min(Time::MAX.0))
    }

    /// Returns the previous millisecond.
    pub(crate) fn just_before(self) -> Time {
        self.plus(-1)
    }

    /// Returns the next millisecond.
    pub(crate) fn just_after(self) -> Time {
        self.plus(1)
    }

    pub(crate) fn timestamp(self) -> Timestamp {
        Timestamp::from_millisecond(self.0.min(Time::MAX.0)).unwrap_or(Timestamp::MIN)
    }

    pub(crate) fn check(self, what: &str) -> Result<(), Error> {
        ensure!(
            (0..Time::MAX.0).contains(&self.0),
            "{what} is {self}; use a time from 1970 to 9998"
        );
        Ok(())
    }
}

/// Returns the local date in `zone`, as `2026-01-31`.
#[must_use]
pub fn date_in(time: Time, zone: &crate::Zone) -> String {
    zone_rules(zone).to_datetime(time.timestamp()).date().to_string()
}

impl FromStr for Time {
    type Err = Error;

    /// Parses RFC 3339 with up to nine fractional digits. Those below a millisecond are cut off.
    fn from_str(text: &str) -> Result<Self, Error> {
        // An application's own event type parses its times here, and a replay must accept the same events.
        Time::parse_exactly(text, Rules::Earlier).map(|(time, _)| time)
    }
}

impl fmt::Display for Time {
    /// Writes a fixed number of digits, so that the text sorts like the time.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:.3}", self.timestamp())
    }
}

impl fmt::Debug for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for Time {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match serializer.is_human_readable() {
            true => serializer.collect_str(self),
            false => serializer.serialize_i64(self.0),
        }
    }
}

impl<'de> Deserialize<'de> for Time {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match deserializer.is_human_readable() {
            true => String::deserialize(deserializer)?.parse().map_err(de::Error::custom),
            false => i64::deserialize(deserializer).map(Time),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_below_a_nanosecond_are_cut_and_an_offset_is_below_a_day() {
        let time = Time::parse_exactly("1970-01-01T00:00:01.123456789012Z", Rules::Current);
        assert_eq!(time.ok(), Some((Time(1_123), 456_789)));
        assert!(Time::parse_exactly("2026-01-31T12:00:00+25:00", Rules::Current).is_err());
    }
}
