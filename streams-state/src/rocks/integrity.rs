//! Detects a database whose files are incomplete, but which RocksDB opens without an error.
//!
//! RocksDB takes any prefix of the MANIFEST for the whole, and replays whichever logs it finds. A store can then lack rows
//! although its position, from the newest log, is current. Two kinds of metadata rows reveal that:
//!
//! - Each write adds a row with its number, and removes that of the previous write. A missing log leaves two such rows.
//! - An open or an ingestion puts rows into files that no log covers. The MANIFEST's extent is recorded after each.

use std::path::Path;
use std::sync::{MutexGuard, PoisonError};

use super::{Batch, Database, options};
use crate::codec::metadata::MetadataRow;
use crate::error::StateError;

/// The numbers of a database's writes.
#[derive(Default)]
pub(super) struct WriteChain {
    /// The last write that succeeded.
    last: Option<u64>,
    /// A failed write may have reached the log, so its number is not used again.
    next: u64,
}

/// Returns the current MANIFEST's number in the upper 32 bits and its length in the lower ones, so that the value only
/// grows. Returns 0 if there is no MANIFEST.
pub(super) fn manifest_extent(folder: &Path) -> Result<u64, StateError> {
    let read = || {
        let current = std::fs::read(folder.join("CURRENT"))?;
        let current = String::from_utf8_lossy(&current);
        let name = current.trim_end();
        let Some(Ok(number)) = name.strip_prefix("MANIFEST-").map(str::parse::<u32>) else {
            return Ok(0);
        };
        let length = folder.join(name).metadata()?.len();
        Ok((u64::from(number) << 32) | length.min(u32::MAX.into()))
    };
    read().or_else(|error: std::io::Error| match error.kind() {
        std::io::ErrorKind::NotFound => Ok(0),
        _ => Err(StateError::io("read", folder, error)),
    })
}

impl Database {
    /// Returns what is missing from a database that has just been opened. `found_extent` is the [`manifest_extent`] from
    /// before the open. A database of an earlier release has none of the rows, and passes.
    pub(super) fn find_missing_part(&self, found_extent: u64) -> Result<Option<&'static str>, StateError> {
        let (mut recorded_extent, mut writes) = (None, Vec::new());
        self.metadata_rows(&mut |key, value| {
            match MetadataRow::decode(key, value) {
                Some(MetadataRow::ManifestExtent(extent)) => recorded_extent = Some(extent),
                Some(MetadataRow::Write(number)) => writes.push(number),
                _ => {}
            }
            Ok(())
        })?;
        if recorded_extent.is_some_and(|recorded| found_extent < recorded) {
            return Ok(Some(
                "its MANIFEST is incomplete, as in a copy of a directory that was in use",
            ));
        }
        // The first write records the extent.
        if writes.len() != usize::from(recorded_extent.is_some()) {
            return Ok(Some(
                "part of its write-ahead log (*.log) or MANIFEST is missing, as in a copy of a directory that was in use",
            ));
        }
        let last = writes.pop();
        *self.chain() = WriteChain {
            last,
            next: last.map_or(0, |last| last.wrapping_add(1)),
        };
        Ok(None)
    }

    /// Records the MANIFEST's extent.
    pub(super) fn record_manifest(&self) -> Result<(), StateError> {
        // Locked first, so that another thread's smaller extent cannot replace this one.
        let mut chain = self.chain();
        let mut batch = self.batch();
        self.add_row(&mut batch, &MetadataRow::ManifestExtent(manifest_extent(self.path())?));
        self.append(&mut chain, batch)
    }

    /// Writes a batch atomically. The write-ahead log is passed to the OS but not fsynced.
    pub(crate) fn write(&self, batch: Batch) -> Result<(), StateError> {
        self.append(&mut self.chain(), batch)
    }

    fn chain(&self) -> MutexGuard<'_, WriteChain> {
        self.chain.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn append(&self, chain: &mut WriteChain, mut batch: Batch) -> Result<(), StateError> {
        let number = chain.next;
        chain.next = number.wrapping_add(1);
        self.add_row(&mut batch, &MetadataRow::Write(number));
        if let Some(last) = chain.last {
            // Unlike a tombstone, this deletion vanishes together with its row at the next flush.
            batch
                .0
                .single_delete_cf(self.metadata(), MetadataRow::Write(last).key());
        }
        if let Err(error) = self.db().write_opt(batch.0, &options::write_options()) {
            // They already include the batch's deletions.
            self.gaps.clear();
            return Err(self.scope.error("write", error));
        }
        self.gaps.count_write();
        chain.last = Some(number);
        Ok(())
    }

    /// Makes all earlier writes durable, and their loss detectable. It must precede a change of the SST files that depends on
    /// them. The flush closes and syncs the current log, and RocksDB records the length of a closed log in the MANIFEST.
    pub(super) fn seal_log(&self) -> Result<(), StateError> {
        self.db()
            .flush_cf(self.metadata())
            .map_err(|error| self.scope.error("sync", error))
    }
}
