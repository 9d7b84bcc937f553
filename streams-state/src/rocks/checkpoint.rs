//! Checkpoints: copies of a database that share its files.

use std::path::Path;

use rocksdb::DB;
use rocksdb::checkpoint::Checkpoint;

use super::Database;
use crate::codec::metadata::MetadataRow;
use crate::error::StateError;
use crate::metadata::StateMark;

impl Database {
    /// Copies the database into a directory that must not exist and must be on the same file system. SST files are
    /// hard-linked. Returns the stores' positions, or `None` if one of `stores` is being restored, which makes the copy
    /// useless. Stores that the task no longer has carry the same mark permanently and are ignored.
    pub(crate) fn checkpoint(&self, folder: &Path, stores: &[&str]) -> Result<Option<Vec<StateMark>>, StateError> {
        let failed = |error| self.scope.error("copy", error);
        let checkpoint = Checkpoint::new(self.db()).map_err(failed)?;
        checkpoint.create_checkpoint(folder).map_err(failed)?;
        // Read the positions from the copy, because the database may have advanced.
        let options = self.lease.directory().shared().database_options(1);
        let copy = DB::open_for_read_only(&options, folder, false).map_err(failed)?;
        let mut marks = Vec::new();
        let mut rows = copy.raw_iterator();
        rows.seek_to_first();
        while let Some((key, value)) = rows.item() {
            match MetadataRow::decode(key, value) {
                Some(MetadataRow::Store(store, metadata)) => marks.push(StateMark {
                    store: store.to_owned(),
                    metadata,
                }),
                Some(MetadataRow::FromZero(store, _)) if stores.contains(&store) => return Ok(None),
                _ => {}
            }
            rows.next();
        }
        rows.status().map_err(failed)?;
        drop(rows);
        drop(copy);
        // Remove the files that opening the copy created. They are not part of the state.
        for name in ["LOG", "LOCK"] {
            let _ = std::fs::remove_file(folder.join(name));
        }
        Ok(Some(marks))
    }
}
