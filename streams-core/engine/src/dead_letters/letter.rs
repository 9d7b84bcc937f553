//! A dead letter as it is written.

use std::sync::Arc;

use crate::Headers;

/// A record for a dead-letter topic, sent in the same transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeadLetter {
    /// The topic; it must exist.
    pub topic: Arc<str>,
    /// The key; `None` is null.
    pub key: Option<Vec<u8>>,
    /// The value; `None` is null.
    pub value: Option<Vec<u8>>,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The headers.
    pub headers: Headers,
}

/// The headers of a dead-letter record, in the order in which they are appended (KIP-1034, `ExceptionHandlerUtils`).
pub const DEAD_LETTER_HEADERS: [&str; 6] = [
    "__streams.errors.exception",
    "__streams.errors.message",
    "__streams.errors.stacktrace",
    "__streams.errors.topic",
    "__streams.errors.partition",
    "__streams.errors.offset",
];

/// The dead-letter header with the application's [event id](crate::processor::ErrorHandlers::event_id), if any. Not in KIP-1034.
pub const EVENT_ID_HEADER: &str = "__streams.errors.event.id";
