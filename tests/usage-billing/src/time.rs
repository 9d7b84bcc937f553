//! Converts between UTC dates and milliseconds since the Unix epoch.

use jiff::Timestamp;

/// Parses a time such as `2013-01-01T10:00:00Z` into milliseconds since the Unix epoch. Returns `None` if it has no
/// offset or does not exist.
pub fn parse_utc(text: &str) -> Option<i64> {
    text.parse().ok().map(Timestamp::as_millisecond)
}

/// Formats a time as `YYYY-MM-DD`.
pub fn date(time_ms: i64) -> String {
    format(time_ms, "%Y-%m-%d")
}

/// Formats a time as `YYYY-MM-DDTHH:MM:SSZ`.
pub fn format_utc(time_ms: i64) -> String {
    format(time_ms, "%Y-%m-%dT%H:%M:%SZ")
}

/// A time outside the calendar's range is written as a number.
fn format(time_ms: i64, pattern: &str) -> String {
    match Timestamp::from_millisecond(time_ms) {
        Ok(time) => time.strftime(pattern).to_string(),
        Err(_) => time_ms.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_read_and_print_the_same() {
        for text in [
            "1970-01-01T00:00:00Z",
            "2013-01-31T23:59:00Z",
            "2012-02-29T12:00:00Z",
            "2000-03-01T00:00:01Z",
            "2100-02-28T05:06:07Z",
        ] {
            assert_eq!(parse_utc(text).map(format_utc).as_deref(), Some(text));
        }
        assert_eq!(parse_utc("2013-01-01T10:00:00Z"), Some(1_357_034_400_000));
        assert_eq!(date(1_357_034_400_000), "2013-01-01");
    }

    #[test]
    fn a_day_that_does_not_exist_is_rejected() {
        for text in ["2013-02-31T10:00:00Z", "2013-02-29T10:00:00Z", "2013-04-31T10:00:00Z"] {
            assert_eq!(parse_utc(text), None, "{text}");
        }
    }

    #[test]
    fn other_forms_are_refused() {
        for text in [
            "",
            "NA",
            "2013-01-01 10:00:00",
            "2013-13-01T10:00:00Z",
            "2013-01-01T24:00:00Z",
            "2013-01-01T10:00:00+",
        ] {
            assert_eq!(parse_utc(text), None, "{text}");
        }
    }
}
