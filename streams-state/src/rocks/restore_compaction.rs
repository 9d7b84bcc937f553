//! Postpones compactions during a full restore, which would otherwise rewrite the rows again after every few files.

use super::Database;
use super::options::LEVEL_0_FILES;

/// The size of the restored rows that are compacted together, unless that takes fewer or more files than below.
const BATCH_BYTES: u64 = 512 << 20;
const MIN_FILES: u64 = 12;
/// The filters of level 0 stay in the block cache, and those of more files could fill it.
const MAX_FILES: u64 = 64;
/// RocksDB's numbers of files in level 0 at which it slows down and stops writers.
const SLOWDOWN_FILES: u64 = 20;
const STOP_FILES: u64 = 36;

/// When level 0 of a store is compacted: at either of the first two limits.
struct Level0 {
    files: u64,
    bytes: u64,
    /// The number of files that do not count against the writers.
    tolerated_files: u64,
}

impl Database {
    /// Lets a store collect many files of about `file_bytes` before it compacts them.
    pub(crate) fn postpone_compactions(&self, family: usize, file_bytes: usize) {
        let file_bytes = (file_bytes as u64).max(1);
        let files = (BATCH_BYTES / file_bytes).clamp(MIN_FILES, MAX_FILES);
        let level_0 = Level0 {
            files,
            bytes: (files * file_bytes).max(self.level_base_bytes(family)),
            // Further files arrive while these are compacted.
            tolerated_files: 2 * files,
        };
        self.set_level_0(family, &level_0);
    }

    /// Restores the usual limits. The files that have piled up do not stall writers.
    pub(crate) fn resume_compactions(&self, family: usize) {
        let level_0 = Level0 {
            files: LEVEL_0_FILES,
            bytes: self.level_base_bytes(family),
            tolerated_files: self.files_in_level_0(family),
        };
        self.set_level_0(family, &level_0);
    }

    /// Keeps the files of a restore from stalling writers, if the database was closed before they were compacted.
    pub(super) fn tolerate_restored_files(&self) {
        for family in 0..self.layouts.len() {
            if self.files_in_level_0(family) >= SLOWDOWN_FILES {
                self.resume_compactions(family);
            }
        }
    }

    pub(super) fn files_in_level_0(&self, family: usize) -> u64 {
        let Ok(family) = self.family(family) else { return 0 };
        let files = self.db().property_int_value_cf(family, "rocksdb.num-files-at-level0");
        files.ok().flatten().unwrap_or(0)
    }

    fn level_base_bytes(&self, family: usize) -> u64 {
        let layout = self.layouts.get(family).copied().unwrap_or_default();
        self.lease
            .directory()
            .shared()
            .level_base_bytes(self.open_tasks, layout)
    }

    /// A failure only costs time.
    fn set_level_0(&self, family: usize, level_0: &Level0) {
        let Ok(family) = self.family(family) else { return };
        let (files, bytes) = (level_0.files.to_string(), level_0.bytes.to_string());
        let slowdown = (SLOWDOWN_FILES + level_0.tolerated_files).to_string();
        let stop = (STOP_FILES + level_0.tolerated_files).to_string();
        let options = [
            ("level0_file_num_compaction_trigger", &*files),
            ("max_bytes_for_level_base", &*bytes),
            ("level0_slowdown_writes_trigger", &*slowdown),
            ("level0_stop_writes_trigger", &*stop),
        ];
        if let Err(error) = self.db().set_options_cf(family, &options) {
            tracing::debug!(task = %self.scope.task, %error, "cannot change the compaction triggers for a restore");
        }
    }
}
