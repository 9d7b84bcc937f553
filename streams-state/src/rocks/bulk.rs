//! Ingests SST files for full restores, bypassing the write-ahead log and memtables.

use std::path::{Path, PathBuf};

use rocksdb::{IngestExternalFileOptions, SstFileWriter};

use super::Database;
use crate::bulk_rows::BulkRows;
use crate::error::StateError;

/// The directory in which files are written before they are ingested.
const DIRECTORY: &str = "ingest";

impl Database {
    /// Writes sorted rows to a file for [`ingest`](Self::ingest). `None` deletes.
    pub(crate) fn make_file(&self, family: usize, number: u64, rows: &BulkRows) -> Result<PathBuf, StateError> {
        let folder = self.path().join(DIRECTORY);
        let file = folder.join(format!("{family}-{number}.sst"));
        std::fs::create_dir_all(&folder).map_err(|error| StateError::io("create", &folder, error))?;
        let failed = |error| self.scope.error("write an SST file", error);
        let layout = self.layouts.get(family).copied().unwrap_or_default();
        let options = self.lease.directory().shared().family_options(1, layout);
        let mut writer = SstFileWriter::create(&options);
        writer.open(&file).map_err(failed)?;
        for (key, value) in rows.iter() {
            match value {
                Some(value) => writer.put(key, value),
                None => writer.delete(key),
            }
            .map_err(failed)?;
        }
        writer.finish().map_err(failed)?;
        Ok(file)
    }

    /// Ingests a file whose rows take precedence over all existing rows of the store. On return, the file and all
    /// earlier writes are durable, so the mark that a restore has started always reaches the disk before the restored
    /// rows.
    pub(crate) fn ingest(&self, family: usize, file: &Path) -> Result<(), StateError> {
        self.seal_log()?;
        let mut how = IngestExternalFileOptions::default();
        how.set_move_files(true);
        let ingested = self
            .db()
            .ingest_external_file_cf_opts(self.family(family)?, &how, vec![file]);
        self.gaps.clear();
        ingested.map_err(|error| self.scope.error("ingest an SST file", error))?;
        self.record_manifest()
    }
}

/// Removes the files that a killed process left before it could ingest them.
pub(super) fn remove_left_over(database: &Path) -> Result<(), StateError> {
    let folder = database.join(DIRECTORY);
    match std::fs::remove_dir_all(&folder) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(StateError::io("remove", &folder, error)),
        _ => Ok(()),
    }
}
