//! The route of a lost record: the stores and topics that lack it. A dead letter has it, and a redriven copy follows it.
//!
//! Both headers are JSON, and a stored format. Unknown fields are rejected, because ignoring one could widen a route.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};

use super::{FailedRecord, RedriveObstacle};
use crate::{Headers, Window};

/// The header of a dead letter that says where its record is missing, or why it cannot be redriven.
pub const ROUTE_HEADER: &str = "__streams.errors.route";
/// The header of a redriven copy. It says where the copy goes, and which loss it makes up for.
pub const COPY_HEADER: &str = "__streams.redrive";

/// Returns whether these are the headers of a redriven copy.
#[inline]
pub fn is_copy<'a>(mut headers: impl Iterator<Item = (&'a str, Option<&'a [u8]>)>) -> bool {
    headers.any(|(name, _)| name == COPY_HEADER)
}

/// The values of [`ROUTE_HEADER`] for a record without a route.
const OBSTACLES: [(&str, RedriveObstacle); 3] = [
    ("partial", RedriveObstacle::PartlyProcessed),
    ("no-serde", RedriveObstacle::NoSerde),
    ("too-large", RedriveObstacle::TooLarge),
];

/// One loss of one record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Ticket {
    pub(crate) application: String,
    /// The [pass](super::passes) that lost the record.
    pub(crate) pass: i64,
    /// How many dead letters that pass had written before, or the offset for a dead letter without a route.
    pub(crate) number: i64,
    /// The offset of the lost record.
    pub(crate) offset: i64,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) generation: i64,
    /// Distinguishes the losses of one record.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) index: u32,
    pub(crate) route: Route,
    /// The input record, if the dead letter has only a part of it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) input: Option<Row>,
    /// Whether only tables lack the record, so that a later one with its key makes it obsolete.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_row: bool,
    /// Whether a table with the record's key lacks it, so that a redrive must look for a later record.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) fills_table: bool,
    /// What a redrive has found. Those tables skip the copy.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) later: Option<LaterRecord>,
    /// Set in a copy if the record has an earlier one, from another pass that lost it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_second_copy: bool,
}

/// What follows a lost record in its topic, with the same key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LaterRecord {
    /// Only records with a value.
    Value,
    /// At least one without.
    Tombstone,
}

/// Where a record is missing. The default is everywhere, for a record that its source could not read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Route {
    /// The first stores and sinks at or after the step that lost the record. Their names outlast edits of the topology.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) ends: Vec<End>,
    /// A checksum of the topology's node names and edges.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) shape: u32,
    /// Set instead of `ends` for a dead letter without a route.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) unrouted: Option<Unrouted>,
    /// Set if the steps before the loss must not run again.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) resume: Option<Resume>,
    /// `<store>/<hash>` of each id that a deduplication has recorded, and must let through again.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) ids: Vec<String>,
    /// Whether those deduplications discard all other ids, which belong to other parts of the record.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) only_ids: bool,
    /// The start and end of the first and of the last window that lack the record. `None` means all.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) windows: Option<[(i64, i64); 2]>,
    /// The step for which the record was late.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) late: Option<String>,
    /// Set by a task whose tables get a copy only because its original may be gone.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) replaces_original: bool,
    /// Set by a task for a row that the redrive has found to be the last of its key.
    #[serde(skip)]
    pub(crate) is_last_row: bool,
}

/// One path from a source to a store, a sink or a step without children.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct End {
    pub(crate) at: Nth,
    /// A checksum of the path's labels, unless another path has the same.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) via: Option<u32>,
    /// Its index among all paths of the source, which holds while the shape is unchanged.
    pub(crate) path: usize,
}

/// One of several paths or steps with the same label.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Nth {
    pub(crate) label: String,
    pub(crate) nth: usize,
    pub(crate) of: usize,
}

/// What a dead letter of Java, of a handler or of a release before 0.2.0 tells about its loss.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Unrouted {
    pub(crate) operator: Option<String>,
    /// Whether it lists the deduplications that the record had passed.
    pub(crate) lists_ids: bool,
}

/// The results of a step, which continue to its children.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Resume {
    pub(crate) after: Nth,
    /// A checksum of the names of the key and value types.
    pub(crate) types: u32,
    pub(crate) rows: Vec<Row>,
}

/// A serialized record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Row {
    pub(crate) key: Option<Bytes>,
    pub(crate) value: Option<Bytes>,
    pub(crate) timestamp_ms: i64,
}

/// Bytes that are written as base64.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Bytes(pub(crate) Vec<u8>);

impl TryFrom<String> for Bytes {
    type Error = base64::DecodeError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        STANDARD.decode(text).map(Bytes)
    }
}

impl From<Bytes> for String {
    fn from(bytes: Bytes) -> Self {
        STANDARD.encode(bytes.0)
    }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Route {
    pub(crate) fn is_everywhere(&self) -> bool {
        self.ends.is_empty() && self.unrouted.is_none()
    }

    pub(crate) fn lists_ids_of(&self, store: &str) -> bool {
        self.ids.iter().any(|id| id.split('/').next() == Some(store))
    }
}

/// Returns the form in which a route stores these windows.
pub(crate) fn window_span(first: Window, last: Window) -> [(i64, i64); 2] {
    [first, last].map(|window| (window.start_ms, window.end_ms))
}

impl Ticket {
    pub(crate) fn encode(&self) -> Vec<u8> {
        // No field can fail to serialize.
        serde_json::to_vec(self).unwrap_or_default()
    }

    pub(crate) fn decode(value: &[u8]) -> Result<Self, RedriveObstacle> {
        match OBSTACLES.iter().find(|(word, _)| word.as_bytes() == value) {
            Some((_, obstacle)) => Err(*obstacle),
            None => serde_json::from_slice(value).map_err(|_| RedriveObstacle::UnreadableRoute),
        }
    }

    /// Reads the header with this name, if there is one.
    pub(crate) fn of(headers: &Headers, name: &str) -> Option<Result<Self, RedriveObstacle>> {
        Some(Self::decode(headers.last(name)?.value.as_deref().unwrap_or_default()))
    }

    /// Returns the value of [`SCOPE_HEADER`](super::notes::SCOPE_HEADER) in a note that covers this loss.
    pub(crate) fn scope(&self) -> String {
        format!("{}/{}/{}", self.pass, self.index, self.application)
    }

    /// Returns whether the dead letter has no route, and so does not name its application or its pass.
    pub(super) fn is_guessed(&self) -> bool {
        self.pass < 0
    }
}

/// Marks a dead letter whose record cannot be redriven.
pub(crate) fn write_obstacle(headers: &mut Headers, obstacle: RedriveObstacle) {
    let word = OBSTACLES.iter().find(|(_, known)| *known == obstacle);
    headers.remove(ROUTE_HEADER);
    headers.add(ROUTE_HEADER, word.map(|(word, _)| word.as_bytes()));
}

/// Returns whether a dead letter's record has passed the deduplication with this store, which then lets it through again.
#[must_use]
pub fn has_passed(letter: &FailedRecord, store: &str) -> bool {
    let ticket = Ticket::of(&letter.headers, ROUTE_HEADER).and_then(Result::ok);
    ticket.is_some_and(|ticket| ticket.route.lists_ids_of(store))
}

/// Parses the value of a [`ROUTE_HEADER`] or a [`COPY_HEADER`], and encodes it again. Returns `None` if it has no route.
#[must_use]
pub fn reencoded_route(value: &[u8]) -> Option<Vec<u8>> {
    Ticket::decode(value).ok().map(|ticket| ticket.encode())
}
