//! Selects dead-letter records.

use super::FailedRecord;

/// A filter for dead-letter records. Without conditions, it matches all of them.
///
/// ```
/// use streams_core::dead_letters::LetterFilter;
/// let timeouts = LetterFilter::default().topic("orders").error("timed out").from_ms(1_700_000_000_000);
/// # let _ = timeouts;
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LetterFilter {
    topics: Vec<String>,
    error: Option<String>,
    from_ms: Option<i64>,
    to_ms: Option<i64>,
}

impl LetterFilter {
    /// Matches records that failed in `topic`. Repeated calls add more topics.
    #[must_use]
    pub fn topic(mut self, topic: impl Into<String>) -> Self {
        self.topics.push(topic.into());
        self
    }

    /// Matches records whose exception or message contains `text` literally.
    #[must_use]
    pub fn error(mut self, text: impl Into<String>) -> Self {
        self.error = Some(text.into());
        self
    }

    /// Matches records with an event time at or after `from_ms` (milliseconds since the Unix epoch).
    #[must_use]
    pub fn from_ms(mut self, from_ms: i64) -> Self {
        self.from_ms = Some(from_ms);
        self
    }

    /// Matches records with an event time before `to_ms` (milliseconds since the Unix epoch).
    #[must_use]
    pub fn to_ms(mut self, to_ms: i64) -> Self {
        self.to_ms = Some(to_ms);
        self
    }
}

/// Returns `true` if the record matches.
#[must_use]
pub fn filter_takes(filter: &LetterFilter, letter: &FailedRecord) -> bool {
    let topic = filter.topics.is_empty() || filter.topics.iter().any(|topic| **topic == *letter.place.topic);
    let says = |text: &String| letter.message.contains(text) || letter.exception.contains(text);
    topic
        && filter.error.as_ref().is_none_or(says)
        && filter.from_ms.is_none_or(|from_ms| letter.timestamp_ms >= from_ms)
        && filter.to_ms.is_none_or(|to_ms| letter.timestamp_ms < to_ms)
}

#[cfg(test)]
mod tests {
    use super::super::tests::letter;
    use super::*;

    #[test]
    fn every_condition_has_to_hold_and_of_several_topics_one() {
        let timeout = letter("orders", 0, 1, "the gateway timed out");
        let all = LetterFilter::default();
        assert!(filter_takes(&all, &timeout));
        let filter = all
            .topic("orders")
            .topic("refunds")
            .error("timed out")
            .from_ms(5)
            .to_ms(6);
        assert!(filter_takes(&filter, &timeout));
        assert!(filter_takes(&filter, &letter("refunds", 0, 1, "timed out")));
        assert!(!filter_takes(&filter, &letter("bills", 0, 1, "timed out")));
        assert!(!filter_takes(&filter, &letter("orders", 0, 1, "no such account")));
        assert!(!filter_takes(&filter.clone().from_ms(6), &timeout));
        assert!(!filter_takes(&filter.to_ms(5), &timeout));
    }
}
