//! Items that are public only for the other crates of this workspace. They may change in any release.

pub use crate::codec::commit_metadata::history::HistoryMark;
pub use crate::codec::commit_metadata::kind::MetadataKind;
pub use crate::codec::commit_metadata::marks::KeptMarks;
pub use crate::codec::commit_metadata::restored::{MOVED, RestoreMarks, UNFINISHED_RESTORE};
pub use crate::codec::manifest::{CommitMarks, InputRange, Manifest, OutputRange};
pub use crate::codec::savepoint::{ChunkDecoder, ChunkEncoder, SavedRecord};
