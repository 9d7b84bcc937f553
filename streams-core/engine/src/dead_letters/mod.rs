//! Parses and filters dead-letter records (KIP-1034), and tracks which were redriven (sent back to their topics).
//!
//! The handlers in [`processor`](crate::processor) write them as a [`DeadLetter`].

pub(crate) mod details;
mod filter;
mod fit;
pub(crate) mod generation;
mod letter;
mod notes;
mod obstacle;
pub(crate) mod passes;
mod reason;
pub(crate) mod redriven;
pub(crate) mod route;
mod sort;
mod tally;

pub use details::{DETAIL_HEADERS, DropDetails, dropped_records_topic};
pub use filter::{LetterFilter, filter_takes};
pub use generation::{GENERATION_HEADER, RESTORE_HEADER, place_in_generation};
pub use letter::{DEAD_LETTER_HEADERS, DeadLetter, EVENT_ID_HEADER};
pub use notes::{DELIVERY_HEADER, RedriveNotes, SCOPE_HEADER, is_note};
pub use obstacle::RedriveObstacle;
pub use passes::keep_released_losses;
pub use reason::{DROP_REASONS, DropReason, ERROR_STAGES, ErrorStage, null_or_outdated, null_reason};
pub use redriven::{REDRIVEN_HEADER, Redriven, RedrivenRuns};
pub use route::{COPY_HEADER, LaterRecord, ROUTE_HEADER, has_passed, is_copy, reencoded_route};
pub use sort::{CommittedInput, RedriveDecision, RedrivePlanner, RedrivenCopy};
pub use tally::LossTally;

use crate::processor::in_generation;
use crate::{EventId, Headers, TopicPartition};

/// The header of a dead-letter record that a release before 0.2.0 has truncated to fit its topic. Its value is the original
/// length of the key and value in bytes, as a decimal string. Not in KIP-1034.
pub const TRUNCATED_HEADER: &str = "__streams.errors.truncated";

/// The header with the original event time (Unix epoch milliseconds, as a decimal string) if the dead-letter topic does
/// not accept that time. The dead-letter record then has the time of the failure. Not in KIP-1034.
pub const ORIGINAL_TIMESTAMP_HEADER: &str = "__streams.errors.timestamp";

/// A failed record, parsed from its dead-letter record: its bytes, headers, position and error.
///
/// ```
/// use streams_core::dead_letters::FailedRecord;
/// use streams_core::Headers;
/// let mut headers = Headers::default();
/// headers.add("trace", Some(b"7f"));
/// for (name, value) in [("exception", "ProcessingException"), ("message", "no such account"), ("stacktrace", "orders-3 at offset 17"),
///     ("topic", "orders"), ("partition", "3"), ("offset", "17")] {
///     headers.add(&format!("__streams.errors.{name}"), Some(value.as_bytes()));
/// }
/// let failed = FailedRecord::of(Some(b"ann".to_vec()), None, 1_000, &headers).ok_or("no dead letter")?;
/// assert_eq!((failed.place.to_string(), failed.offset, &*failed.message), ("orders-3".to_owned(), 17, "no such account"));
/// assert_eq!(failed.headers.len(), 1);
/// # Ok::<(), &str>(())
/// ```
///
/// # What a record contains
///
/// A failed or dropped record has its key and value as they were last serialized. Only the first kind, and its parts, can be redriven:
///
/// | The record comes from | Its key and value |
/// |---|---|
/// | an input or a repartition topic | Those in that topic. |
/// | a closed window, `suppress`, a cache or a join's buffer | The row that was released. |
/// | `collect` | Each collected value, in a record of its own. |
/// | a join of final results | Each of the joined rows, in a record of its own. |
/// | a processor's timer, punctuation or store | The record, written with the serdes that the task's topics have for its types. Without them, a failure stops the application. |
///
/// A processor with a store can forward what it has kept there, such as the sum of ten earlier records. So only the value
/// that it was passed, with its timestamp, counts as its input. If the processor never holds a record back, declare
/// `Connect::with_max_delay(Duration::ZERO)`. Everything that it forwards for an input then has that input's bytes.
///
/// [`details`](Self::details) reads further headers, with the operator, the reason and the window.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailedRecord {
    /// The partition in which the record failed. If all [retries](crate::processor::DUE_HEADER) failed, this is in the
    /// last retry topic.
    pub place: TopicPartition,
    /// The record's offset in that partition.
    pub offset: i64,
    /// The exception's Java class name. This library's errors are named after Java's.
    pub exception: String,
    /// The error message.
    pub message: String,
    /// The location of the failure: a stack trace from Java, or the record's position from this library.
    pub stacktrace: String,
    /// The stage that failed; `None` if the exception does not identify it, as with Java's own classes.
    pub stage: Option<ErrorStage>,
    /// The application's id for the event, if any
    /// ([`ErrorHandlers::event_id`](crate::processor::ErrorHandlers::event_id)).
    pub event_id: Option<String>,
    /// The key's bytes; `None` for a null, a failure without bytes, or a [truncated](TRUNCATED_HEADER) record. They can be those
    /// of a [released row](DropDetails::released_by).
    pub key: Option<Vec<u8>>,
    /// The value's bytes; `None` in the same cases as the key.
    pub value: Option<Vec<u8>>,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The record's own headers, those that [`details`](Self::details) reads, and its route for a redrive.
    pub headers: Headers,
}

impl FailedRecord {
    /// Parses a dead-letter record, or returns `None` if it lacks the headers. The last of duplicate headers wins, so a
    /// redriven record that failed again reports its latest failure.
    #[must_use]
    pub fn of(key: Option<Vec<u8>>, value: Option<Vec<u8>>, timestamp_ms: i64, headers: &Headers) -> Option<Self> {
        let text = |name: &str| {
            let value = headers.last(name)?.value.as_deref().unwrap_or_default();
            Some(String::from_utf8_lossy(value).into_owned())
        };
        let [exception, message, stacktrace, topic, partition, offset] = DEAD_LETTER_HEADERS.map(text);
        let exception = exception.unwrap_or_default();
        // A part of a record must not be redriven or deserialized as if it were the record.
        let is_whole = headers.last(TRUNCATED_HEADER).is_none();
        let original_ms = text(ORIGINAL_TIMESTAMP_HEADER).and_then(|text| text.parse().ok());
        Some(FailedRecord {
            place: TopicPartition::new(topic?, partition?.parse().ok()?),
            offset: offset?.parse().ok()?,
            stage: stage_of(&exception),
            exception,
            message: message.unwrap_or_default(),
            stacktrace: stacktrace.unwrap_or_default(),
            event_id: text(EVENT_ID_HEADER),
            key: key.filter(|_| is_whole),
            value: value.filter(|_| is_whole),
            timestamp_ms: original_ms.unwrap_or(timestamp_ms),
            headers: own_headers(headers),
        })
    }

    /// Returns the id of the original record, which is the same for all of its dead-letter records.
    #[must_use]
    pub fn origin(&self) -> EventId {
        in_generation(
            &EventId::of(
                std::sync::Arc::clone(&self.place.topic),
                self.place.partition,
                self.offset,
            ),
            generation::generation_of(self).unwrap_or(0),
        )
    }
}

/// Returns the stage for an exception class that this library writes.
fn stage_of(exception: &str) -> Option<ErrorStage> {
    match exception {
        "DeserializationException" => Some(ErrorStage::Deserialization),
        "ProcessingException" => Some(ErrorStage::Processing),
        "SerializationException"
        | "RecordTooLargeException"
        | "InvalidTimestampException"
        | "InvalidRecordException" => Some(ErrorStage::Production),
        _ => None,
    }
}

/// Returns whether a header describes the failure and is not part of the failed record.
fn is_added(name: &str) -> bool {
    DEAD_LETTER_HEADERS.contains(&name) || name == EVENT_ID_HEADER || name == ORIGINAL_TIMESTAMP_HEADER
}

/// Returns the headers without those that a dead letter adds.
fn own_headers(headers: &Headers) -> Headers {
    let own = headers.iter().filter(|header| !is_added(&header.key));
    own.map(|header| (&*header.key, header.value.as_deref())).collect()
}

#[cfg(test)]
pub(crate) mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    pub(crate) fn letter(topic: &str, partition: i32, offset: i64, message: &str) -> FailedRecord {
        FailedRecord::of(
            None,
            Some(b"v".to_vec()),
            5,
            &headers(topic, partition, offset, message),
        )
        .unwrap()
    }

    pub(super) fn headers(topic: &str, partition: i32, offset: i64, message: &str) -> Headers {
        let (partition, offset) = (partition.to_string(), offset.to_string());
        let values = ["ProcessingException", message, "there", topic, &*partition, &*offset];
        let named = DEAD_LETTER_HEADERS.iter().zip(values);
        named.map(|(name, value)| (*name, Some(value.as_bytes()))).collect()
    }

    #[test]
    fn twice_failed_record_reports_last_failure_and_keeps_its_headers() {
        let mut twice = Headers::default();
        twice.add("trace", Some(b"1"));
        for one in [headers("in", 0, 3, "first"), headers("in", 1, 9, "second")] {
            for header in &one {
                twice.add(&header.key, header.value.as_deref());
            }
        }
        let read = FailedRecord::of(None, None, 0, &twice).unwrap();
        assert_eq!(
            (read.origin().to_string(), &*read.message),
            ("in-1@9".to_owned(), "second")
        );
        assert_eq!(read.stage, Some(ErrorStage::Processing));
        assert_eq!(read.headers, [("trace", Some(&b"1"[..]))].into_iter().collect());
    }

    #[test]
    fn record_without_valid_origin_headers_is_not_a_dead_letter() {
        assert_eq!(FailedRecord::of(None, None, 0, Headers::empty()), None);
        let mut broken = headers("in", 0, 3, "x");
        broken.add("__streams.errors.offset", Some(b"three"));
        assert_eq!(FailedRecord::of(None, None, 0, &broken), None);
    }
}
