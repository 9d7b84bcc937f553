//! The sizes of the files of a state directory or a broker.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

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
