//! Parses and formats times.

/// Parses a time argument: RFC 3339, or milliseconds since 1970.
pub(crate) fn time_ms(text: &str) -> Result<i64, String> {
    if let Ok(time_ms) = text.parse() {
        return Ok(time_ms);
    }
    let time: jiff::Timestamp = text
        .parse()
        .map_err(|error: jiff::Error| format!("{error}; expected a time such as 2026-12-01T00:00:00Z"))?;
    Ok(time.as_millisecond())
}

/// Formats a timestamp in UTC.
pub(crate) fn moment(time_ms: i64) -> String {
    jiff::Timestamp::from_millisecond(time_ms).map_or_else(|_| time_ms.to_string(), |time| time.to_string())
}

/// Formats a duration in the largest unit that gives a value of at least two.
pub(crate) fn span(span_ms: i64) -> String {
    let units = [(86_400_000, "days"), (3_600_000, "h"), (60_000, "min"), (1_000, "s")];
    let unit = units.iter().find(|(unit_ms, _)| span_ms >= 2 * unit_ms);
    unit.map_or_else(
        || format!("{span_ms} ms"),
        |(unit_ms, name)| format!("{} {name}", span_ms / unit_ms),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_milliseconds_or_rfc_3339() {
        assert_eq!(time_ms("1767225600000"), Ok(1_767_225_600_000));
        assert_eq!(time_ms("2026-01-01T00:00:00Z"), Ok(1_767_225_600_000));
        assert!(time_ms("yesterday").is_err());
        assert_eq!(moment(1_767_225_600_000), "2026-01-01T00:00:00Z");
    }

    #[test]
    fn a_span_is_told_in_the_unit_that_fits() {
        assert_eq!(
            [1_500, 90_000, 130_000, 7_200_000].map(span),
            ["1500 ms", "90 s", "2 min", "2 h"]
        );
    }
}
