//! Items that are public only for the other crates of this workspace. They may change in any release.

pub use crate::codec::commit_metadata::history_mark::HistoryMark;
pub use crate::codec::commit_metadata::keys::MetadataKey;
pub use crate::codec::commit_metadata::kind::MetadataKind;
pub use crate::codec::commit_metadata::marks::KeptMarks;
pub use crate::codec::commit_metadata::restored::{MOVED, RestoreMarks, UNFINISHED_RESTORE};
pub use crate::codec::manifest::{CommitMarks, InputRange, Manifest, OutputRange};
pub use crate::codec::savepoint::{ChunkDecoder, ChunkEncoder, SavedRecord};
pub use crate::codec::source_time::{set_task_progress, task_progress};
pub use crate::log_record::{LogRecord, batch_of};
pub use crate::serde::defaults::as_json::JsonForm;
pub use crate::serde::round_trip::trace::{reorder_hash_maps, trace_collections};
