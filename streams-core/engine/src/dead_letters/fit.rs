//! Adjusts a dead-letter record so that its topic accepts it.

use super::details::DETAIL_HEADERS;
use super::generation::{GENERATION_HEADER, RESTORE_HEADER};
use super::{DEAD_LETTER_HEADERS, DeadLetter, EVENT_ID_HEADER, ORIGINAL_TIMESTAMP_HEADER, TRUNCATED_HEADER, is_added};
use crate::codec::record_size::batch_bytes_of;
use crate::{Header, Headers};

/// The length to which the error message of an oversized dead letter is cut first.
const SHORT_MESSAGE_BYTES: usize = 256;

impl DeadLetter {
    /// Sets the dead letter's timestamp to the current time, and keeps its event time in a header.
    pub(crate) fn restamp(&mut self, now_ms: i64) {
        if self.timestamp_ms == now_ms {
            return;
        }
        let original = std::mem::replace(&mut self.timestamp_ms, now_ms).to_string();
        self.headers.add(ORIGINAL_TIMESTAMP_HEADER, Some(original.as_bytes()));
    }

    /// Shortens the dead letter to a batch of `max_bytes`, if possible. Its topic, partition and offset always stay.
    ///
    /// The error message is cut first, because a dead letter with a complete record can be redriven.
    pub(crate) fn shorten(&mut self, max_bytes: usize) {
        self.cut_descriptions(SHORT_MESSAGE_BYTES);
        if self.bytes() <= max_bytes {
            return;
        }
        let length = |field: &Option<Vec<u8>>| field.as_ref().map_or(0, Vec::len);
        let original = (length(&self.key) + length(&self.value)).to_string();
        self.headers.add(TRUNCATED_HEADER, Some(original.as_bytes()));
        if self.bytes_with(None, None) > max_bytes {
            let kept = |header: &&Header| {
                is_added(&header.key)
                    || DETAIL_HEADERS.contains(&&*header.key)
                    || [TRUNCATED_HEADER, GENERATION_HEADER, RESTORE_HEADER].contains(&&*header.key)
            };
            self.headers = pairs(self.headers.iter().filter(kept)).collect();
        }
        if self.bytes_with(None, None) > max_bytes {
            self.cut_descriptions(0);
        }
        let excess = self.bytes().saturating_sub(max_bytes);
        cut_end(&mut self.value, excess);
        let excess = self.bytes().saturating_sub(max_bytes);
        cut_end(&mut self.key, excess);
    }

    fn cut_descriptions(&mut self, max_bytes: usize) {
        let [_, message, stacktrace, ..] = DEAD_LETTER_HEADERS;
        let cut = pairs(self.headers.iter()).map(|(name, value)| match value {
            Some(value) if [message, stacktrace, EVENT_ID_HEADER].contains(&name) => {
                let start = value.get(..max_bytes).unwrap_or(value);
                let text = start.utf8_chunks().next().map_or("", |chunk| chunk.valid());
                (name, Some(text.as_bytes()))
            }
            value => (name, value),
        });
        self.headers = cut.collect::<Headers>();
    }

    fn bytes(&self) -> usize {
        self.bytes_with(self.key.as_deref(), self.value.as_deref())
    }

    fn bytes_with(&self, key: Option<&[u8]>, value: Option<&[u8]>) -> usize {
        batch_bytes_of(key, value, pairs(self.headers.iter()))
    }
}

fn pairs<'h>(headers: impl Iterator<Item = &'h Header>) -> impl Iterator<Item = (&'h str, Option<&'h [u8]>)> {
    headers.map(|header| (&*header.key, header.value.as_deref()))
}

fn cut_end(field: &mut Option<Vec<u8>>, bytes: usize) {
    if let Some(field) = field {
        field.truncate(field.len().saturating_sub(bytes));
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
    fn shortened_dead_letter_fits_and_has_no_partial_payload() {
        const SIZES: [usize; 4] = [0, 100, 900, 20_000];
        for max_bytes in [400, 1_000, 10_000] {
            for at in 0..256 {
                let sizes = [0, 2, 4, 6].map(|shift| *SIZES.get(at >> shift & 3).unwrap());
                let (whole, mut short) = (read(letter(sizes)), letter(sizes));
                short.shorten(max_bytes);
                assert!(short.bytes() <= max_bytes, "{sizes:?}: {} > {max_bytes}", short.bytes());
                let short = read(short);
                assert_eq!(short.origin(), whole.origin());
                assert!(whole.message.starts_with(&short.message));
                let is_whole = (&short.key, &short.value, &short.headers) == (&whole.key, &whole.value, &whole.headers);
                assert!(is_whole || (short.key, short.value) == (None, None), "{sizes:?}");
            }
        }
    }

    #[test]
    fn a_long_message_is_cut_before_the_record() {
        let mut short = letter([10, 400, 10, 20_000]);
        short.shorten(1_000);
        assert_eq!(read(short).value, Some(vec![3; 400]));
    }

    #[test]
    fn a_restamped_dead_letter_is_read_with_its_event_time() {
        let mut restamped = letter([1, 1, 1, 2]);
        restamped.restamp(99);
        assert_eq!(restamped.timestamp_ms, 99);
        assert_eq!(read(restamped), read(letter([1, 1, 1, 2])));
    }
}
