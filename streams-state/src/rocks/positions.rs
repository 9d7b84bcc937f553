//! Reads the changelog positions of a task's state without opening its stores.

use std::collections::BTreeMap;
use std::path::Path;

use rocksdb::{DB, DEFAULT_COLUMN_FAMILY_NAME, IteratorMode};

use super::offline::{LogDirectory, read_only_options};
use crate::codec::metadata::MetadataRow;
use crate::error::BoxError;
use crate::metadata::StoreMetadata;

/// Returns the offset from which each store in a task's directory would resume. It locks and writes nothing.
///
/// # Errors
/// Fails if the directory has no readable database.
pub fn stored_positions(path: &Path) -> Result<BTreeMap<String, i64>, BoxError> {
    let log = LogDirectory::new();
    let options = read_only_options(&log);
    let db = DB::open_cf_for_read_only(&options, path, [DEFAULT_COLUMN_FAMILY_NAME], false)?;
    let (mut positions, mut restoring) = (BTreeMap::new(), BTreeMap::new());
    for row in db.iterator(IteratorMode::Start) {
        let (key, value) = row?;
        match MetadataRow::decode(&key, &value) {
            Some(MetadataRow::Store(store, metadata)) => positions.insert(store.to_owned(), metadata.next_offset()),
            Some(MetadataRow::FromZero(store, progress)) => restoring.insert(
                store.to_owned(),
                progress.as_ref().map_or(0, StoreMetadata::next_offset),
            ),
            _ => None,
        };
    }
    // A full restore has replaced the rows that an earlier position describes.
    positions.append(&mut restoring);
    Ok(positions)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::super::tests::directory;
    use super::*;
    use crate::{StoreMetadata, StoreSpec, TaskState};

    #[test]
    fn positions_are_read_from_closed_state() {
        let home = tempfile::tempdir().unwrap();
        let directory = directory(home.path());
        let specs = ["committed", "followed", "cleared"].map(StoreSpec::key_value);
        let mut state = TaskState::open(&directory, "0_0", specs.into()).unwrap();
        for (name, position, own_commit) in [("committed", 7, true), ("followed", 9, false), ("cleared", 5, false)] {
            let metadata = StoreMetadata {
                changelog_topic_id: None,
                position,
                own_commit,
                applied_at_ms: 0,
            };
            state.restore(state.store_id(name).unwrap(), [], metadata).unwrap();
        }
        state.begin_full_restore(state.store_id("cleared").unwrap()).unwrap();
        state.close().unwrap();
        let positions = stored_positions(&directory.folder().join("0_0")).unwrap();
        let expected = [("cleared", 0), ("committed", 8), ("followed", 9)];
        assert_eq!(positions, expected.map(|(name, at)| (name.to_owned(), at)).into());
        assert!(stored_positions(&directory.folder().join("0_1")).is_err());
    }
}
