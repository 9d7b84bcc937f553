//! Lists task directories and removes those unused for `state.cleanup.delay.ms`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::StateDirectory;
use super::files::names;
use super::task_folder::{BROKEN, Content, INCOMING, REMOVED, TaskFolder, is_task_name};
use crate::error::StateError;

/// A task's directory on disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TaskDirectory {
    /// The task's name.
    pub task: String,
    /// The directory.
    pub path: PathBuf,
    /// Wall-clock time of the last change of any of its files, milliseconds since the Unix epoch.
    pub changed_at_ms: i64,
    /// The task is open in this process.
    pub open: bool,
    /// Whether this is an unopenable database that was set aside, or an incomplete download.
    pub set_aside: bool,
}

impl StateDirectory {
    /// Returns the task directories, sorted by name, including those set aside. A task's name must be
    /// `<subtopology>_<partition>` or `global`; other directories count as foreign.
    ///
    /// # Errors
    /// The directory could not be read.
    pub fn task_directories(&self) -> Result<Vec<TaskDirectory>, StateError> {
        let open = self.open_tasks().clone();
        let mut found = Vec::new();
        for name in names(&self.folder)? {
            let path = self.folder.join(&name);
            let Some(TaskFolder { task, content }) = TaskFolder::parse(&name) else {
                continue;
            };
            if !path.is_dir() || content == Content::Temporary {
                continue;
            }
            let (task, set_aside) = (task.to_owned(), content == Content::SetAside);
            let changed_at_ms = changed_at_ms(&path)?;
            found.push(TaskDirectory {
                open: !set_aside && open.contains(&task),
                task,
                path,
                changed_at_ms,
                set_aside,
            });
        }
        found.sort_by(|a, b| a.path.cmp(&b.path));
        Ok(found)
    }

    /// Removes the directories of closed tasks and set-aside databases that have not changed for `delay_ms`
    /// (`state.cleanup.delay.ms`). Returns the removed paths.
    ///
    /// # Errors
    /// Fails if a directory cannot be read or removed.
    pub fn clean_up(self: &Arc<Self>, now_ms: i64, delay_ms: i64) -> Result<Vec<PathBuf>, StateError> {
        let mut removed = Vec::new();
        for directory in self.task_directories()? {
            if directory.open || now_ms.saturating_sub(directory.changed_at_ms) <= delay_ms {
                continue;
            }
            // Skip a task that is being opened right now, and a directory into which state is being imported.
            let name = directory.path.file_name().unwrap_or_default().to_string_lossy();
            let held = if name.contains(INCOMING) {
                &*name
            } else {
                &directory.task
            };
            let Ok(_lease) = self.lease(held) else {
                continue;
            };
            remove(&directory.path)?;
            tracing::info!(path = %directory.path.display(), "removed state that was unused for longer than state.cleanup.delay.ms");
            removed.push(directory.path);
        }
        Ok(removed)
    }

    /// Removes one task's directory. Java: `KafkaStreams.cleanUp`.
    ///
    /// # Errors
    /// [`StateError::TaskBusy`] while the task is open; also if the directory cannot be removed.
    pub fn remove_task(self: &Arc<Self>, task: &str) -> Result<(), StateError> {
        let _lease = self.lease(task)?;
        let path = self.folder.join(task);
        if path.is_dir() { remove(&path) } else { Ok(()) }
    }
}

/// Returns the latest modification time of a directory and its files.
fn changed_at_ms(folder: &Path) -> Result<i64, StateError> {
    let mut newest = 0;
    let children = names(folder)?.into_iter().map(|name| folder.join(name));
    for path in children.chain([folder.to_path_buf()]) {
        let changed = match path.metadata().and_then(|metadata| metadata.modified()) {
            Ok(changed) => changed,
            // Background work of the database may remove a file at any time.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
            Err(error) => return Err(StateError::io("read", &path, error)),
        };
        let age = changed.duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        newest = newest.max(i64::try_from(age.as_millis()).unwrap_or(i64::MAX));
    }
    Ok(newest)
}

fn remove(path: &Path) -> Result<(), StateError> {
    let aside = rename_aside(path, REMOVED)?;
    std::fs::remove_dir_all(&aside).map_err(|error| StateError::io("remove", &aside, error))
}

/// Renames a directory to the first free name with this suffix and a number.
fn rename_aside(path: &Path, ending: &str) -> Result<PathBuf, StateError> {
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let free = (1_u32..)
        .map(|number| path.with_file_name(format!("{name}{ending}{number}")))
        .find(|path| !path.exists());
    let aside = free.unwrap_or_else(|| path.with_file_name(format!("{name}{ending}")));
    std::fs::rename(path, &aside).map_err(|error| StateError::io("rename", path, error))?;
    Ok(aside)
}

/// Sets aside a database that cannot be opened, without deleting anything.
#[cfg(feature = "rocksdb")]
pub(crate) fn set_aside(path: &Path) -> Result<PathBuf, StateError> {
    rename_aside(path, BROKEN)
}

/// Sets aside every task's state, and returns how many there were. Whatever deleted the format marker may have deleted any of
/// their files too.
pub(super) fn set_aside_all(folder: &Path) -> Result<u64, StateError> {
    let mut count = 0;
    for name in names(folder)? {
        if is_task_name(&name) {
            let aside = rename_aside(&folder.join(&name), BROKEN)?;
            tracing::warn!(
                task_id = name, path = %aside.display(),
                "files were deleted from the state directory; moved the task's state aside to restore it from its changelogs"
            );
            count += 1;
        }
    }
    Ok(count)
}

/// Finishes removals that a crash interrupted.
pub(super) fn remove_leftovers(folder: &Path) -> Result<(), StateError> {
    for name in names(folder)? {
        let path = folder.join(&name);
        if TaskFolder::parse(&name).is_some_and(|found| found.content == Content::Temporary) && path.is_dir() {
            std::fs::remove_dir_all(&path).map_err(|error| StateError::io("remove", &path, error))?;
        }
    }
    Ok(())
}
