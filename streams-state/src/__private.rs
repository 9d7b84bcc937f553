//! Items that are public only for the other crates of this workspace. They may change in any release.

pub use crate::directory::files::DEPLOYED_TOPOLOGY;
#[cfg(feature = "rocksdb")]
pub use crate::rocks::positions::stored_positions;

use crate::metadata::StoreMetadata;

/// Returns the first changelog offset that a store still needs. The marker of its own transaction is not needed.
#[must_use]
pub fn next_offset(metadata: &StoreMetadata) -> i64 {
    metadata.position + i64::from(metadata.own_commit)
}
