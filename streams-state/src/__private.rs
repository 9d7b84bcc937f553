//! Items that are public only for the other crates of this workspace. They may change in any release.

pub use crate::directory::files::DEPLOYED_TOPOLOGY;
pub use crate::directory::restored::LastRestore;
pub use crate::memory_disk::PendingRead;
pub use crate::read_ahead::BatchId;
pub use crate::read_ahead::pool::reader_jobs;
#[cfg(feature = "rocksdb")]
pub use crate::rocks::positions::stored_positions;
pub use crate::sort::sorted_by_key;
pub use crate::task::read_ahead::ReadRequests;

use crate::metadata::StoreMetadata;

/// Returns the first changelog offset that a store still needs. The marker of its own transaction is not needed.
#[must_use]
pub fn next_offset(metadata: &StoreMetadata) -> i64 {
    metadata.position + i64::from(metadata.own_commit)
}

/// The reads of a store since its database was opened.
#[derive(Clone, Copy, Debug, Default)]
pub struct ReadCounts {
    /// The lookups and seeks that reached RocksDB.
    pub reads: u64,
    /// Those that read at least one block from a file.
    pub misses: u64,
    /// The size of those blocks in the files.
    pub miss_bytes: u64,
    /// How long the stream thread has waited for reads that took longer than the page cache needs.
    pub wait_ns: u64,
}

/// Returns a store's read counts, or `None` if it is in memory.
#[must_use]
pub fn read_counts(state: &crate::TaskState, id: crate::StoreId) -> Option<ReadCounts> {
    state.read_counts(id)
}

/// A changelog record of a versioned store. Times are event time, in milliseconds since the Unix epoch.
pub struct RestoredVersion<'r> {
    /// The key.
    pub key: &'r [u8],
    /// When the version became known.
    pub known_ms: i64,
    /// The start of its validity.
    pub from_ms: i64,
    /// The value; `None` is a tombstone.
    pub value: Option<&'r [u8]>,
    /// Whether the repair of a torn commit has written it again, after newer records.
    pub is_repaired: bool,
}

/// Like [`TaskState::restore_versions`](crate::TaskState::restore_versions), for records of which some may be repaired.
///
/// # Errors
/// As that method.
pub fn restore_versions(
    state: &mut crate::TaskState,
    id: crate::StoreId,
    records: Vec<RestoredVersion<'_>>,
    metadata: crate::StoreMetadata,
) -> Result<(), crate::StateError> {
    state.restore_version_records(id, records, metadata)
}
