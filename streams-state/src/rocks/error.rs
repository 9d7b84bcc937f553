//! Classifies RocksDB's errors.

use std::path::PathBuf;

use rocksdb::{Error, ErrorKind};

use crate::error::StateError;

/// Which database an error belongs to.
#[derive(Debug, Clone)]
pub(super) struct Scope {
    pub(super) task: String,
    pub(super) path: PathBuf,
}

/// The marker file of a database that was found corrupt during a read. The next open sets the directory aside.
pub(super) const CORRUPT: &str = "found-corrupt";

impl Scope {
    /// Classifies and [notes](crate::note_failure) a read or write error of an open database.
    pub(super) fn error(&self, action: &'static str, error: Error) -> StateError {
        let error = self.classify(action, error);
        crate::note_failure(error.to_string());
        error
    }

    fn classify(&self, action: &'static str, error: Error) -> StateError {
        let path = self.path.clone();
        let text = error.as_ref();
        if is_full(text) {
            return StateError::DiskFull {
                path,
                source: error.into(),
            };
        }
        if is_forbidden(text) {
            return StateError::Permission {
                path,
                source: error.into(),
            };
        }
        if error.kind() == ErrorKind::Corruption {
            // If this fails, the next start encounters the same error and tries again.
            let noted = std::fs::write(self.path.join(CORRUPT), format!("{error}\n"));
            tracing::error!(task = %self.task, path = %path.display(), %error, noted = noted.is_ok(),
                "local state is corrupt; the next start moves it aside and restores it from the changelogs");
            return StateError::Corrupt {
                task: self.task.clone(),
                path,
                source: error.into(),
            };
        }
        StateError::Storage {
            task: self.task.clone(),
            action,
            source: error.into(),
        }
    }
}

/// Why a database could not be opened.
pub(super) enum OpenError {
    /// Its files are corrupt or incomplete, so it must be set aside.
    Broken(String),
    /// Any other error. Nothing is changed.
    Refused(StateError),
}

impl Scope {
    pub(super) fn open_error(&self, error: Error) -> OpenError {
        let path = self.path.clone();
        let text = error.as_ref().to_owned();
        if is_full(&text) {
            return OpenError::Refused(StateError::DiskFull {
                path,
                source: error.into(),
            });
        }
        if is_forbidden(&text) {
            return OpenError::Refused(StateError::Permission {
                path,
                source: error.into(),
            });
        }
        // This process holds the directory lock, so the holder of RocksDB's lock bypassed it (a tool, or a restored
        // lock).
        if text.contains("lock hold by") || text.contains("While lock file") {
            return OpenError::Refused(StateError::Locked {
                path,
                holder: "another process (RocksDB's LOCK)".to_owned(),
            });
        }
        let missing = error.kind() == ErrorKind::IOError && text.contains("No such file or directory");
        if missing || error.kind() == ErrorKind::Corruption {
            return OpenError::Broken(text);
        }
        OpenError::Refused(StateError::Storage {
            task: self.task.clone(),
            action: "open",
            source: error.into(),
        })
    }
}

pub(super) fn is_full(text: &str) -> bool {
    text.contains("No space left on device") || text.contains("Disk quota exceeded")
}

pub(super) fn is_forbidden(text: &str) -> bool {
    ["Permission denied", "Operation not permitted", "Read-only file system"]
        .iter()
        .any(|cause| text.contains(cause))
}
