//! The place where savepoints are stored.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::BoxError;

/// A place for files. `streams_snapshots::savepoint_storage` opens a directory or object storage. Paths are separated by `/`.
#[allow(clippy::missing_errors_doc, reason = "the implementation decides")]
pub trait SavepointStorage: Send + Sync {
    /// Writes a file durably. A reader sees all of it or nothing.
    fn put(&self, path: &str, bytes: Vec<u8>) -> Result<(), BoxError>;

    /// Reads a file, if it exists.
    fn get(&self, path: &str) -> Result<Option<Vec<u8>>, BoxError>;

    /// Returns the names of the files and directories directly in a directory, which may not exist.
    fn list(&self, directory: &str) -> Result<Vec<String>, BoxError>;

    /// Deletes a file, or a directory with its files. It may not exist.
    fn delete(&self, path: &str) -> Result<(), BoxError>;
}

/// A storage for tests.
#[derive(Debug, Default)]
pub struct MemoryStorage(Mutex<BTreeMap<String, Vec<u8>>>);

impl MemoryStorage {
    /// Returns the files by path.
    pub fn files(&self) -> MutexGuard<'_, BTreeMap<String, Vec<u8>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl SavepointStorage for MemoryStorage {
    fn put(&self, path: &str, bytes: Vec<u8>) -> Result<(), BoxError> {
        self.files().insert(path.to_owned(), bytes);
        Ok(())
    }

    fn get(&self, path: &str) -> Result<Option<Vec<u8>>, BoxError> {
        Ok(self.files().get(path).cloned())
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, BoxError> {
        let mut names = BTreeSet::new();
        for path in self.files().keys() {
            if let Some(rest) = path.strip_prefix(&format!("{directory}/")) {
                names.extend(rest.split('/').next().map(str::to_owned));
            }
        }
        Ok(names.into_iter().collect())
    }

    fn delete(&self, path: &str) -> Result<(), BoxError> {
        let directory = format!("{path}/");
        self.files()
            .retain(|known, _| known != path && !known.starts_with(&directory));
        Ok(())
    }
}
