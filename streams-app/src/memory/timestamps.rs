//! Reads the timestamps of `--events` files: RFC 3339, or milliseconds or seconds since 1970.

use std::cell::Cell;
use std::ops::Range;

use serde_json::value::RawValue;
use streams_core::text::parse_time;

use super::{formats, note};

/// As seconds, these are the years 1973 to 2286. As milliseconds, they are the first days and months of 1970, where examples
/// that count from 0 also are.
const AMBIGUOUS: Range<i64> = 100_000_000..10_000_000_000;
/// September 2001, in seconds.
const RECENT_SECONDS: i64 = 1_000_000_000;

/// Reads the timestamps of one run.
pub(super) struct Timestamps {
    /// The latest timestamp that `max.time.ahead.ms` allows.
    latest_ms: i64,
    /// Whether a number below [`AMBIGUOUS`] was read.
    counts_from_zero: Cell<bool>,
    has_seconds: Cell<bool>,
}

impl Timestamps {
    pub(super) fn until(latest_ms: i64) -> Self {
        Timestamps {
            latest_ms,
            counts_from_zero: Cell::new(false),
            has_seconds: Cell::new(false),
        }
    }

    /// Returns milliseconds since 1970.
    pub(super) fn read(&self, time: &RawValue) -> Result<i64, String> {
        let text = formats::unquoted(time);
        match self.number(&text).or_else(|| Some(parse_time(&text)?.as_millisecond())) {
            Some(ms) if ms > self.latest_ms => Err(format!(
                "the timestamp {time} is in the future; correct it or raise max.time.ahead.ms"
            )),
            Some(ms @ 0..) => Ok(ms),
            _ => Err(format!(
                "invalid timestamp {time}; use milliseconds or seconds since 1970, or a time with an offset such as \"2026-01-31T23:30:00Z\""
            )),
        }
    }

    fn number(&self, text: &str) -> Option<i64> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let whole: i64 = whole.parse().ok()?;
        if !fraction.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        if !(AMBIGUOUS.contains(&whole) && (!fraction.is_empty() || self.are_seconds(whole))) {
            self.counts_from_zero.update(|before| before || whole < AMBIGUOUS.start);
            return fraction.is_empty().then_some(whole);
        }
        let ms = whole * 1_000 + format!("{fraction:0<3.3}").parse::<i64>().ok()?;
        if !self.has_seconds.replace(true) {
            note(&format!(
                "reading timestamps such as {text} as seconds since 1970, which is {}; to mean milliseconds, write the date",
                formats::time(ms).trim_matches('"')
            ));
        }
        Some(ms)
    }

    /// Decides an ambiguous number by two of three signs.
    fn are_seconds(&self, number: i64) -> bool {
        let signs = [
            (RECENT_SECONDS..=self.latest_ms / 1_000).contains(&number),
            // Hand-written milliseconds are a whole second, or next to one.
            (number + 1) % 1_000 > 2,
            !self.counts_from_zero.get(),
        ];
        self.has_seconds.get() || signs.into_iter().filter(|sign| *sign).count() >= 2
    }
}

#[cfg(test)]
mod tests {
    use streams_dsl::BoxError;

    use super::*;

    const DAY_MS: i64 = 86_400_000;

    fn read(times: &str) -> Result<Vec<i64>, BoxError> {
        let timestamps = Timestamps::until(1_800_000_000_000);
        let times: Vec<&RawValue> = serde_json::from_str(times)?;
        Ok(times
            .iter()
            .map(|time| timestamps.read(time))
            .collect::<Result<_, _>>()?)
    }

    #[test]
    fn seconds_are_not_read_as_milliseconds() -> Result<(), BoxError> {
        let hour = 1_767_607_200_000;
        assert_eq!(
            read(r#"[1767607200, "1767607200", 1767607200.25, 1767607200.0009, 1767607200000]"#)?,
            [hour, hour, hour + 250, hour, hour]
        );
        assert_eq!(read("[1767600000]")?, [1_767_600_000_000]);
        assert_eq!(read("[0, 1767607200, 1767600000]")?, [0, hour, 1_767_600_000_000]);
        assert_eq!(read("[567993600]")?, [567_993_600_000]);
        assert!(read("[1867607200]").is_err_and(|error| error.to_string().contains("future")));
        Ok(())
    }

    #[test]
    fn times_that_count_from_zero_are_milliseconds() -> Result<(), BoxError> {
        for times in [
            &[
                0,
                1_000,
                3_600_000,
                2 * DAY_MS + 17,
                14 * DAY_MS - 1,
                14 * DAY_MS,
                31 * DAY_MS,
            ][..],
            &[2 * DAY_MS, 31 * DAY_MS],
        ] {
            assert_eq!(read(&format!("{times:?}"))?, times);
        }
        assert!(read("[1.5]").is_err());
        Ok(())
    }

    #[test]
    fn rfc_3339_has_any_precision_and_offsets_below_a_day() -> Result<(), BoxError> {
        assert_eq!(read(r#"["1970-01-01T01:00:00.123456789012+01:00"]"#)?, [123]);
        assert!(read(r#"["2026-01-05T10:00:00+25:00"]"#).is_err());
        Ok(())
    }
}
