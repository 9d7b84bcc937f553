//! The records that an import writes to the accounts topic, before and after its history.

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use crate::Time;

/// The key of a marker's record.
pub const MARKER_KEY: &str = "metering-import";

/// How far an import has come. It is all in the record's value, because a copy of a topic may lose the headers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "metering_import")]
pub enum ImportMarker {
    /// Records follow.
    #[serde(rename = "started/1")]
    Started,
    /// All records are committed.
    #[serde(rename = "finished/1")]
    Finished {
        /// The highest timestamp in the input topics.
        last_written: Time,
        /// The cut-over, which is later.
        cutover: Time,
    },
}

impl ImportMarker {
    /// Returns the marker for history that ends at `last_written`. The cut-over is the next whole second.
    #[must_use]
    pub fn finished(last_written: Time) -> Self {
        let cutover = Time((last_written.0 / 1_000 + 1) * 1_000);
        ImportMarker::Finished { last_written, cutover }
    }

    /// Returns whether a record's value is a marker of any version.
    #[must_use]
    pub fn is_marker(json: &[u8]) -> bool {
        #[derive(Deserialize)]
        struct Fields {
            metering_import: Option<IgnoredAny>,
            action: Option<IgnoredAny>,
        }
        json.trim_ascii_start().starts_with(b"{")
            && serde_json::from_slice::<Fields>(json)
                .is_ok_and(|it| it.metering_import.is_some() && it.action.is_none())
    }

    /// Returns the marker in a record's value, if it has one of a known version.
    #[must_use]
    pub fn parse(json: &[u8]) -> Option<Self> {
        serde_json::from_slice(json).ok().filter(|_| Self::is_marker(json))
    }
}
