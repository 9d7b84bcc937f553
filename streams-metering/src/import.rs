//! Puts the records of files into an order in which the pipeline bills all of them.
#![allow(clippy::missing_errors_doc, reason = "every error is a record that cannot be read")]

mod commands;
mod coverage;
mod marker;
mod sequence;
mod usage;
mod warnings;

use streams_dsl::Headers;

pub use self::commands::{CommandOrder, Placement, SortedCommands};
pub use self::coverage::Coverage;
pub use self::marker::{ImportMarker, MARKER_KEY};
pub use self::usage::{NewEvent, UsageOrder, UsagePlace};
use crate::Time;

/// The header with which an import keeps a record's own timestamp, which its topic would replace. The value is in RFC 3339.
pub const WRITTEN_HEADER: &str = "metering-written";
/// The cause in the message of a reject.
pub const UNSORTED: &str = "the history is not sorted by time";

/// A record of a file.
#[derive(Clone, Copy)]
pub struct FileRecord<'a> {
    /// Its value.
    pub value: Option<&'a [u8]>,
    /// Its headers.
    pub headers: &'a Headers,
    /// `None` if the file states none.
    pub timestamp: Option<Time>,
}

/// Returns when a record was first written, given its Kafka timestamp.
#[must_use]
pub fn written(headers: &Headers, timestamp: Time) -> Time {
    let stated = || {
        str::from_utf8(headers.last(WRITTEN_HEADER)?.value.as_deref()?)
            .ok()?
            .parse()
            .ok()
    };
    stated()
        .filter(|time| (Time(0)..timestamp).contains(time))
        .unwrap_or(timestamp)
}
