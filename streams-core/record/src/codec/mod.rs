//! Byte layouts of topics and stores, as pure functions over bytes. No decoder panics on any input.
//!
//! The layouts shared with Kafka Streams (Java) are compared with bytes that its classes wrote (`golden_tests.rs`). In them,
//! integers are big-endian, and a "varint" is Kafka's zig-zag LEB128 (`ByteUtils.writeVarint`). Encoders append to
//! `out`; an encoder that fails may leave a part of its output there.

mod buffer;
mod change;
pub(crate) mod commit_metadata;
pub mod drain_request;
pub mod end_offset;
mod foreign_key;
#[cfg(test)]
mod golden_tests;
mod headers;
mod io;
mod join;
mod list;
pub(crate) mod manifest;
pub mod offset_copy;
pub mod pack;
mod position;
#[cfg(test)]
mod property_tests;
pub mod record_size;
mod revision;
pub mod row_pack;
pub(crate) mod savepoint;
pub(crate) mod source_time;
mod value;

pub use buffer::{BufferedValue, RecordContext, SUPPRESS_VERSION_HEADER, SUPPRESS_VERSION_VALUE};
pub use change::{ChangeBytes, decode_change, encode_change};
pub use commit_metadata::CommitMetadata;
pub use commit_metadata::accepted::AcceptedMarks;
pub use commit_metadata::history_mark::HistoryMark;
pub use commit_metadata::keys::MetadataKey;
pub use commit_metadata::kind::MetadataKind;
pub use commit_metadata::marks::KeptMarks;
pub use commit_metadata::reports;
pub use commit_metadata::restored::{MOVED, RestoreMarks, UNFINISHED_RESTORE};
pub use foreign_key::{
    Instruction, Subscription, SubscriptionResponse, combined_key, combined_key_prefix, split_combined_key,
};
pub use headers::{decode_headers, encode_headers};
pub use io::CodecError;
pub use join::{JoinSide, TimestampedSideKey, decode_side_value, encode_side_value};
pub use list::{ListEncoding, decode_list, encode_list};
pub use manifest::{CommitMarks, InputRange, Manifest, OutputRange};
pub use position::{Position, advance_position, first_missing};
pub use revision::{decode_revision_head, encode_revision_head};
pub use savepoint::{ChunkDecoder, ChunkEncoder, SavedRecord};
pub use source_time::{Cursor, SOURCE_TIME_HEADER, SourceTime, TaskProgress, set_task_progress, task_progress};
pub use source_time::{Pending, Processed, Written};
pub use streams_state::codec::{session_key::SessionKey, window_key::WindowKey};
pub use value::{
    decode_headers_session, decode_headers_value, decode_timestamped, encode_headers_session, encode_headers_value,
    encode_timestamped,
};
