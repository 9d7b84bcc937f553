//! The sizes of the files of a state directory or a broker.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

/// Returns the length of each file with this extension below `directory`. Ignores files that disappear during the walk.
pub(crate) fn lengths(directory: &Path, extension: &str) -> BTreeMap<PathBuf, u64> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        let Ok(metadata) = entry.metadata() else { continue };
        let path = entry.path();
        if metadata.is_dir() {
            found.extend(lengths(&path, extension));
        } else if path.extension().is_some_and(|own| own == extension) {
            found.insert(path, metadata.len());
        }
    }
    found
}

/// Returns the bytes in the data files of the tasks that have this store. The application must be stopped.
pub(crate) fn bytes_of_tasks_with(state: &Path, store: &str) -> Result<u64> {
    let mut bytes = 0;
    for (path, length) in lengths(state, "sst") {
        if has_store(path.parent().context("a file has no directory")?, store)? {
            bytes += length;
        }
    }
    ensure!(bytes > 0, "{} has no data files of {store}", state.display());
    Ok(bytes)
}

/// RocksDB lists a database's column families in its options files.
fn has_store(database: &Path, store: &str) -> Result<bool> {
    let family = format!("\"store-{store}\"");
    for entry in fs::read_dir(database)? {
        let entry = entry?;
        let is_options = entry.file_name().to_string_lossy().starts_with("OPTIONS-");
        if is_options && fs::read_to_string(entry.path())?.contains(&family) {
            return Ok(true);
        }
    }
    Ok(false)
}
