//! Exports and imports task state. An imported task directory appears atomically.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::files::{create_private_dir, names};
use super::task_folder::{COPY, INCOMING};
use super::{StateDirectory, TaskLease};
use crate::error::StateError;

/// The marker file of imported state that has not been validated against the changelogs yet.
const UNVALIDATED_FILE: &str = "brought-from-elsewhere";

/// A staging directory for importing the state of a task that has none locally. If the task is opened in the meantime,
/// the import is too late. When this is dropped, its files stay for the next attempt.
#[derive(Debug)]
pub struct IncomingState {
    folder: PathBuf,
    task: String,
    directory: Arc<StateDirectory>,
    /// The lease on the staging directory, not on the task.
    _lease: Arc<TaskLease>,
}

impl StateDirectory {
    /// Returns an unused path on the same file system to which a task's files can be copied.
    ///
    /// # Errors
    /// Fails if the leftovers of an earlier copy cannot be removed.
    pub fn place_for_copy(&self, task: &str) -> Result<PathBuf, StateError> {
        let folder = self.folder().join(format!("{task}{COPY}"));
        match std::fs::remove_dir_all(&folder) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(StateError::io("remove", &folder, error)),
            _ => Ok(folder),
        }
    }

    /// Returns a staging directory for imported state, or `None` if the task has local state.
    ///
    /// # Errors
    /// [`StateError::TaskBusy`] if the task is open or being imported; also if the directory cannot be created.
    pub fn incoming(self: &Arc<Self>, task: &str) -> Result<Option<IncomingState>, StateError> {
        let name = format!("{task}{INCOMING}");
        let lease = self.lease(&name)?;
        let of_task = self.lease(task)?;
        if self.has_files(task)? {
            return Ok(None);
        }
        drop(of_task);
        let folder = self.folder().join(name);
        create_private_dir(&folder)?;
        Ok(Some(IncomingState {
            folder,
            task: task.to_owned(),
            directory: Arc::clone(self),
            _lease: lease,
        }))
    }

    fn has_files(&self, task: &str) -> Result<bool, StateError> {
        let place = self.folder().join(task);
        Ok(place.is_dir() && !names(&place)?.is_empty())
    }
}

impl IncomingState {
    /// Returns the directory for the imported files.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Makes the complete files the task's state. They are marked as imported until
    /// [`TaskState::trust`](crate::TaskState::trust).
    ///
    /// # Errors
    /// [`StateError::TaskBusy`] if the task was opened or has state by now; the import is then removed. Also fails if
    /// the directory cannot be renamed.
    pub fn accept(self) -> Result<(), StateError> {
        let Ok(_lease) = self.directory.lease(&self.task) else {
            return self.too_late();
        };
        if self.directory.has_files(&self.task)? {
            return self.too_late();
        }
        let failed = |error| StateError::io("rename", &self.folder, error);
        std::fs::write(self.folder.join(UNVALIDATED_FILE), b"").map_err(failed)?;
        std::fs::File::open(&self.folder)
            .and_then(|folder| folder.sync_all())
            .map_err(failed)?;
        let place = self.directory.folder().join(&self.task);
        if place.is_dir() {
            std::fs::remove_dir(&place).map_err(failed)?;
        }
        std::fs::rename(&self.folder, &place).map_err(failed)
    }

    fn too_late(self) -> Result<(), StateError> {
        let task = self.task.clone();
        self.discard()?;
        Err(StateError::TaskBusy { task })
    }

    /// Deletes the imported files.
    ///
    /// # Errors
    /// Fails if the directory cannot be removed.
    pub fn discard(self) -> Result<(), StateError> {
        std::fs::remove_dir_all(&self.folder).map_err(|error| StateError::io("remove", &self.folder, error))
    }
}

/// Returns whether a task's state was imported and has not been validated yet.
#[cfg(feature = "rocksdb")]
pub(crate) fn is_from_copy(task: &Path) -> bool {
    task.join(UNVALIDATED_FILE).exists()
}

/// Marks imported state as validated.
#[cfg(feature = "rocksdb")]
pub(crate) fn trust_copy(task: &Path) -> Result<(), StateError> {
    let mark = task.join(UNVALIDATED_FILE);
    match std::fs::remove_file(&mark) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(StateError::io("remove", &mark, error)),
        _ => Ok(()),
    }
}
