//! Errors of local state, classified by the recovery that they require.

use std::path::{Path, PathBuf};

/// A boxed source error.
pub type BoxError = Box<dyn std::error::Error + Send + Sync + 'static>;

/// An error of the state layer. Nothing on disk was changed by a call that returned one of the directory errors.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StateError {
    /// Another process holds the application directory: stop, or use another `state.dir`.
    #[error(
        "{} is in use by {holder}; give each process its own state.dir, or stop the other process",
        path.display()
    )]
    Locked {
        /// The lock file.
        path: PathBuf,
        /// The holder's process id and host, according to the lock file.
        holder: String,
    },
    /// The task is open already in this process (or a query still pins it): release it first.
    #[error("the state of task {task} is still open in this process; close it and its queries before reopening it")]
    TaskBusy {
        /// The task.
        task: String,
    },
    /// The directory holds something that this library did not write: use another `state.dir`.
    #[error("{} contains {found}, which this library did not write; choose another state.dir, or move it elsewhere", path.display())]
    Foreign {
        /// The directory or file.
        path: PathBuf,
        /// What was found there.
        found: String,
    },
    /// Written by a newer version: upgrade, or use another `state.dir`.
    #[error(
        "{} has state format {found}, but this version supports formats up to {known}; run the newer version, or move \
         the directory elsewhere to restore the state from the changelogs",
        path.display()
    )]
    NewerFormat {
        /// The marker file or database.
        path: PathBuf,
        /// The format found.
        found: u32,
        /// The newest format this version knows.
        known: u32,
    },
    /// `state.dir` points into an application directory of Kafka Streams for Java.
    #[error(
        "{} is a state directory of Kafka Streams for Java ({found}), which cannot be shared; set state.dir to its \
         parent or to another directory",
        path.display()
    )]
    JavaDirectory {
        /// The directory.
        path: PathBuf,
        /// The file or directory that identifies it as Java's.
        found: String,
    },
    /// The file system is full. Free space and restart; nothing is lost, because the changelog's tail is replayed.
    #[error("no space left for {}; free some space or move state.dir to a larger volume, then restart", path.display())]
    DiskFull {
        /// The file or directory that was written.
        path: PathBuf,
        /// The cause.
        #[source]
        source: BoxError,
    },
    /// The process may not read or write there.
    #[error("permission denied for {}; it must be readable and writable by this user", path.display())]
    Permission {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        #[source]
        source: BoxError,
    },
    /// Another failure of the file system.
    #[error("cannot {action} {}: {source}", path.display())]
    Io {
        /// The operation that failed.
        action: &'static str,
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        #[source]
        source: BoxError,
    },
    /// The storage engine failed. Close the task, reopen it and replay the changelog's tail.
    #[error(
        "storage of task {task} failed to {action}: {source}; close and reopen the task, then replay the changelog's tail"
    )]
    Storage {
        /// The task.
        task: String,
        /// The operation that failed.
        action: &'static str,
        /// The cause.
        #[source]
        source: BoxError,
    },
    /// The storage engine found corrupt data. Stop the task; its next open sets the files aside, and it is restored.
    #[error("the state of task {task} in {} is corrupt: {source}; the next start will move it aside and restore it", path.display())]
    Corrupt {
        /// The task.
        task: String,
        /// The task's directory.
        path: PathBuf,
        /// The cause.
        #[source]
        source: BoxError,
    },
    /// A row of the metadata family or a window row cannot be read.
    #[error("task {task} has an unreadable {what}; move its directory {} elsewhere to restore it from the changelogs", path.display())]
    Unreadable {
        /// The task.
        task: String,
        /// What could not be read.
        what: String,
        /// The task's directory; empty for in-memory state.
        path: PathBuf,
    },
    /// No such store in this task: a bug in the caller.
    #[error("task {task} has no store {store}")]
    UnknownStore {
        /// The task.
        task: String,
        /// The store's name or number.
        store: String,
    },
    /// The store's kind differs from the one that the call or the files require.
    #[error(
        "store {store} of task {task} is a {found} store, not a {wanted} store: rename the store, or remove its state"
    )]
    WrongKind {
        /// The task.
        task: String,
        /// The store.
        store: String,
        /// Its actual kind.
        found: &'static str,
        /// The requested kind.
        wanted: &'static str,
    },
    /// A store's settings are invalid.
    #[error("store {store}: {reason}")]
    InvalidSpec {
        /// The store, or the task when the task's name is the problem.
        store: String,
        /// The problem and its remedy.
        reason: String,
    },
    /// A window key that no window store can hold.
    #[error("store {store}: {reason}")]
    InvalidWindowKey {
        /// The store; empty when the layer does not know it.
        store: String,
        /// What is wrong.
        reason: String,
    },
    /// The task's state was closed. Send queries to its new owner.
    #[error("the state of task {task} is closed on this instance; the task may have moved, so retry the query")]
    Closed {
        /// The task.
        task: String,
    },
    /// Calls were made in an order that epochs do not allow: a bug in the caller.
    #[error("task {task}: {reason}")]
    EpochOrder {
        /// The task.
        task: String,
        /// The call that was out of order.
        reason: &'static str,
    },
}

impl StateError {
    /// Classifies a file system error as a full disk, denied access or another failure.
    pub(crate) fn io(action: &'static str, path: &Path, source: std::io::Error) -> Self {
        let path = path.to_path_buf();
        match source.kind() {
            std::io::ErrorKind::StorageFull | std::io::ErrorKind::QuotaExceeded => Self::DiskFull {
                path,
                source: source.into(),
            },
            std::io::ErrorKind::PermissionDenied | std::io::ErrorKind::ReadOnlyFilesystem => Self::Permission {
                path,
                source: source.into(),
            },
            _ => Self::Io {
                action,
                path,
                source: source.into(),
            },
        }
    }

    /// Returns `true` if the disk is full, so that a retry may succeed after space is freed.
    #[must_use]
    pub fn is_disk_full(&self) -> bool {
        matches!(self, Self::DiskFull { .. })
    }
}
