//! Adjusts a dead-letter record so that its topic accepts it.

use super::route::{ROUTE_HEADER, write_obstacle};
use super::{DEAD_LETTER_HEADERS, DeadLetter, EVENT_ID_HEADER, ORIGINAL_TIMESTAMP_HEADER, RedriveObstacle};
use crate::Headers;

/// The length to which the error message of an oversized dead letter is cut.
const SHORT_MESSAGE_BYTES: usize = 256;
/// An oversized dead letter loses a longer route, which contains records.
const SHORT_ROUTE_BYTES: usize = 4_096;

impl DeadLetter {
    /// Sets the dead letter's timestamp to the current time, and keeps its event time in a header.
    pub(crate) fn restamp(&mut self, now_ms: i64) {
        if self.timestamp_ms == now_ms {
            return;
        }
        let original = std::mem::replace(&mut self.timestamp_ms, now_ms).to_string();
        self.headers.add(ORIGINAL_TIMESTAMP_HEADER, Some(original.as_bytes()));
    }

    /// Shortens the description of the error, and removes a long route. The record itself is never cut.
    pub(crate) fn shorten_message(&mut self) {
        let [_, message, stacktrace, ..] = DEAD_LETTER_HEADERS;
        let mut headers = Headers::default();
        for header in &self.headers {
            let mut value = header.value.as_deref();
            if [message, stacktrace, EVENT_ID_HEADER].contains(&&*header.key)
                && let Some(start) = value.and_then(|value| value.get(..SHORT_MESSAGE_BYTES))
            {
                value = start.utf8_chunks().next().map(|chunk| chunk.valid().as_bytes());
            }
            headers.add(&header.key, value);
        }
        let route = headers.last(ROUTE_HEADER).and_then(|header| header.value.as_deref());
        if route.is_some_and(|route| route.len() > SHORT_ROUTE_BYTES) {
            write_obstacle(&mut headers, RedriveObstacle::TooLarge);
        }
        self.headers = headers;
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::super::FailedRecord;
    use super::super::tests::headers;
    use super::*;

    fn letter([key, value, header, message]: [usize; 4]) -> DeadLetter {
        let mut headers = headers("in", 3, 17, &"é".repeat(message / 2));
        headers.add("own", Some(&vec![1; header]));
        DeadLetter {
            topic: "dead".into(),
            key: Some(vec![2; key]),
            value: Some(vec![3; value]),
            timestamp_ms: 5,
            headers,
        }
    }

    fn read(letter: DeadLetter) -> FailedRecord {
        FailedRecord::of(letter.key, letter.value, letter.timestamp_ms, &letter.headers).unwrap()
    }

    #[test]
    fn only_the_message_is_cut() {
        let mut short = letter([20_000; 4]);
        short.shorten_message();
        let (short, whole) = (read(short), read(letter([20_000; 4])));
        assert_eq!(short.message, "é".repeat(SHORT_MESSAGE_BYTES / 2));
        assert_eq!(
            (short.key, short.value, short.headers),
            (whole.key, whole.value, whole.headers)
        );
    }

    #[test]
    fn a_restamped_dead_letter_is_read_with_its_event_time() {
        let mut restamped = letter([1, 1, 1, 2]);
        restamped.restamp(99);
        assert_eq!(restamped.timestamp_ms, 99);
        assert_eq!(read(restamped), read(letter([1, 1, 1, 2])));
    }
}
