//! Entries of the offset metadata that the restore of a savepoint writes.
//!
//! | name | value | meaning |
//! |---|---|---|
//! | `restored:` | time | the application's state was last replaced at this time |
//! | `restored-from:` | time | that state was saved at this time |
//! | `generation:` | time | the partition's offsets are unrelated to those from before the restore at this time |
//! | `retired:<unfinished restore>` | 0 | a restore has begun, and no instance may start |
//! | `retired:<moved>` | 0 | the application continues elsewhere, from a savepoint |
//!
//! Earlier releases take the last two for the mark of `streams reshard`, so they do not start either.

use super::CommitMetadata;
use super::keys::MetadataKey;

/// The successor of an application that is being restored. No application id has these characters.
pub const UNFINISHED_RESTORE: &str = "<unfinished restore>";
/// The successor of an application that `streams savepoint create --retire` has retired.
pub const MOVED: &str = "<moved>";

const RESTORED: &str = MetadataKey::Restored.text();
const RESTORED_FROM: &str = MetadataKey::RestoredFrom.text();
const GENERATION: &str = MetadataKey::Generation.text();

/// The last restore of an application. Times are in milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestoreMarks {
    /// The time of the restore. It identifies the restore, and grows with each one.
    pub restored_ms: i64,
    /// The time of the savepoint.
    pub saved_ms: i64,
    /// The time of the last restore that gave this partition other offsets, or 0.
    pub generation: i64,
}

impl RestoreMarks {
    /// Reads the marks, if the metadata has them.
    #[must_use]
    pub fn of(metadata: &CommitMetadata) -> Option<Self> {
        let entry = |name: &str| metadata.entries.get(name).copied();
        Some(RestoreMarks {
            restored_ms: entry(RESTORED)?,
            saved_ms: entry(RESTORED_FROM)?,
            generation: entry(GENERATION).unwrap_or(0),
        })
    }

    /// Adds the marks, or replaces them.
    pub fn add_to(self, metadata: &mut CommitMetadata) {
        metadata.entries.insert(RESTORED.into(), self.restored_ms);
        metadata.entries.insert(RESTORED_FROM.into(), self.saved_ms);
        match self.generation {
            0 => metadata.entries.remove(GENERATION),
            generation => metadata.entries.insert(GENERATION.into(), generation),
        };
    }
}
