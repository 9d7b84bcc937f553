//! A process's state directory, `<state.dir>/<application.id>/rust-v1/`: a lock, a format marker, the identity file and
//! one directory per task. Files of Kafka Streams for Java next to it are never read or changed.

mod cleanup;
pub(crate) mod files;
pub(crate) mod identity;
mod incoming;
mod input_history;
pub(crate) mod restored;
mod task_folder;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use crate::budget::MemoryBudget;
use crate::error::StateError;
#[cfg(feature = "rocksdb")]
use crate::read_ahead::pool::ReaderPool;

pub use cleanup::TaskDirectory;
#[cfg(feature = "rocksdb")]
pub(crate) use cleanup::set_aside;
pub use files::FORMAT as STATE_FORMAT;
use identity::IdentityFile;
pub use identity::{IdentityOrigin, ProcessIdentity};
pub use incoming::IncomingState;
#[cfg(feature = "rocksdb")]
pub(crate) use incoming::{is_from_copy, trust_copy};
pub use input_history::InputHistory;

/// The name of this library's subdirectory in the application's directory. The number is the format version.
pub(crate) const DIRECTORY: &str = "rust-v1";

/// The location and memory budget of a process's state.
#[derive(Debug, Clone)]
pub struct StateDirectoryConfig {
    /// `state.dir`.
    pub state_dir: PathBuf,
    /// `application.id`.
    pub application_id: String,
    /// `process.id`: an external identity, such as the pod's name, for deployments without a volume. Must be unique in
    /// the application.
    pub process_id: Option<String>,
    /// The memory budget.
    pub memory: MemoryBudget,
    /// Whether RocksDB keeps [statistics](crate::TaskState::statistics), which slows every access. Default: `false`.
    pub statistics: bool,
}

impl StateDirectoryConfig {
    /// Creates a configuration with a generated identity and the default memory budget.
    pub fn new(state_dir: impl Into<PathBuf>, application_id: impl Into<String>) -> Self {
        Self {
            state_dir: state_dir.into(),
            application_id: application_id.into(),
            process_id: None,
            memory: MemoryBudget::detect(),
            statistics: false,
        }
    }
}

/// A process's state directory. It stays locked until the last reference is dropped; each open task holds one.
///
/// Java counterpart: `StateDirectory`.
#[derive(Debug)]
pub struct StateDirectory {
    folder: PathBuf,
    memory: MemoryBudget,
    warnings: Vec<String>,
    identity: ProcessIdentity,
    identity_file: Mutex<IdentityFile>,
    open_tasks: Mutex<BTreeSet<String>>,
    set_aside: AtomicU64,
    /// The pool that writes the SST files of full restores.
    #[cfg(feature = "rocksdb")]
    sst_writers: Arc<crate::sst_writers::SstWriterPool>,
    #[cfg(feature = "rocksdb")]
    readers: Arc<ReaderPool>,
    #[cfg(feature = "rocksdb")]
    shared: crate::rocks::SharedMemory,
    /// Unlocks when it is dropped.
    _lock: files::DirectoryLock,
}

impl StateDirectory {
    /// Locks the application's directory, creating it if needed, and loads or creates the process's identity.
    ///
    /// # Errors
    /// Fails if the directory is locked, foreign, newer or Java's, the disk is full, or access is denied. At most empty
    /// directories and the lock file are then created.
    pub fn open(config: StateDirectoryConfig) -> Result<Arc<Self>, StateError> {
        files::reject_java_directory(&config.state_dir)?;
        files::check_application_id(&config.application_id)?;
        let folder = config.state_dir.join(&config.application_id).join(DIRECTORY);
        files::check_format_file(&folder)?;
        files::create_private_dir(&folder)?;
        let lock = files::lock(&folder)?;
        // Check again, now that the lock excludes other writers.
        let mut set_aside = 0;
        if !files::check_format_file(&folder)? {
            set_aside = cleanup::set_aside_all(&folder)?;
            files::write_format_file(&folder)?;
        }
        cleanup::remove_leftovers(&folder)?;
        // Write the history first, because an identity without a history indicates a run whose commits are unknown.
        if !IdentityFile::exists(&folder) && !folder.join(input_history::NAME).exists() {
            InputHistory::default().store(&folder)?;
        }
        let (identity_file, origin) = IdentityFile::load_or_create(&folder, config.process_id.as_deref())?;
        let identity = ProcessIdentity {
            process_id: identity_file.process_id().to_owned(),
            origin,
        };
        let mut warnings: Vec<String> = files::temp_dir_warning(&config.state_dir).into_iter().collect();
        warnings.extend(identity.warning(&folder));
        for warning in &warnings {
            tracing::warn!(state_dir = %config.state_dir.display(), "{warning}");
        }
        Ok(Arc::new(Self {
            folder,
            #[cfg(feature = "rocksdb")]
            sst_writers: Arc::new(crate::sst_writers::SstWriterPool::new(&config.memory)),
            #[cfg(feature = "rocksdb")]
            readers: Arc::new(ReaderPool::new(&config.memory)),
            #[cfg(feature = "rocksdb")]
            shared: crate::rocks::SharedMemory::new(&config.memory, config.statistics),
            memory: config.memory,
            warnings,
            identity,
            identity_file: Mutex::new(identity_file),
            open_tasks: Mutex::default(),
            set_aside: AtomicU64::new(set_aside),
            _lock: lock,
        }))
    }

    /// Returns `true` if the application has a state directory of this library. Creates and locks nothing.
    #[must_use]
    pub fn exists(config: &StateDirectoryConfig) -> bool {
        config.state_dir.join(&config.application_id).join(DIRECTORY).is_dir()
    }

    /// Returns `<state.dir>/<application.id>/rust-v1`.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Returns the memory budget.
    #[must_use]
    pub fn memory(&self) -> &MemoryBudget {
        &self.memory
    }

    /// Returns the bytes that the block cache and all memtables use now, by name, for metrics.
    #[must_use]
    pub fn memory_in_use(&self) -> Vec<(&'static str, u64)> {
        #[cfg(feature = "rocksdb")]
        let in_use = self.shared.in_use();
        #[cfg(not(feature = "rocksdb"))]
        let in_use = Vec::new();
        in_use
    }

    #[cfg(feature = "rocksdb")]
    pub(crate) fn readers(&self) -> &Arc<ReaderPool> {
        &self.readers
    }

    /// Returns the warnings logged at open, such as a temporary directory or a replaced identity.
    #[must_use]
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }

    /// Returns this process's identity in its group.
    #[must_use]
    pub fn identity(&self) -> &ProcessIdentity {
        &self.identity
    }

    /// Returns the member id of a stream thread (numbered from 1), creating and storing it on the first call. Reuse it
    /// only under exactly-once, where the transactional id fences a second process; otherwise request a [new
    /// one](Self::renew_member_id).
    ///
    /// # Errors
    /// The identity file could not be written.
    pub fn member_id(&self, thread: usize) -> Result<String, StateError> {
        self.identity_file().member_id(&self.folder, thread)
    }

    /// Stores a new member id for the thread and returns it with the previous one. The previous id belongs to a process
    /// that has exited, since this process holds the directory lock. Without exactly-once, no transactional id fences a
    /// second process with the same identity, so ids are not reused. The caller can remove the old member from its
    /// group immediately instead of waiting for its session timeout.
    ///
    /// # Errors
    /// The identity file could not be written.
    pub fn renew_member_id(&self, thread: usize) -> Result<(String, Option<String>), StateError> {
        self.identity_file().renew(&self.folder, thread)
    }

    /// Returns a new, unique member id without storing it.
    #[must_use]
    pub fn fresh_member_id() -> String {
        identity::fresh_id()
    }

    /// Returns the stored members of threads that no longer exist, given that the process now has threads 1 to
    /// `threads`. The caller must fence them, remove them from their group and then [forget](Self::forget_member) them.
    #[must_use]
    pub fn surplus_members(&self, threads: usize) -> Vec<(usize, String)> {
        self.identity_file().surplus(threads)
    }

    /// Removes a member from the identity file.
    ///
    /// # Errors
    /// The identity file could not be written.
    pub fn forget_member(&self, thread: usize) -> Result<(), StateError> {
        self.identity_file().forget(&self.folder, thread)
    }

    /// Returns the number of unopenable databases that were set aside since the start.
    #[must_use]
    pub fn set_aside_total(&self) -> u64 {
        self.set_aside.load(Ordering::Relaxed)
    }

    #[cfg(feature = "rocksdb")]
    pub(crate) fn count_set_aside(&self) {
        self.set_aside.fetch_add(1, Ordering::Relaxed);
    }

    #[cfg(feature = "rocksdb")]
    pub(crate) fn open_task_count(&self) -> usize {
        self.open_tasks().len()
    }

    #[cfg(feature = "rocksdb")]
    pub(crate) fn sst_writers(&self) -> &Arc<crate::sst_writers::SstWriterPool> {
        &self.sst_writers
    }

    #[cfg(feature = "rocksdb")]
    pub(crate) fn shared(&self) -> &crate::rocks::SharedMemory {
        &self.shared
    }

    /// Leases a task to a single owner in this process, so that a previous owner cannot write to its stores.
    pub(crate) fn lease(self: &Arc<Self>, task: &str) -> Result<Arc<TaskLease>, StateError> {
        if !self.open_tasks().insert(task.to_owned()) {
            return Err(StateError::TaskBusy { task: task.to_owned() });
        }
        Ok(Arc::new(TaskLease {
            directory: Arc::clone(self),
            task: task.to_owned(),
        }))
    }

    fn open_tasks(&self) -> std::sync::MutexGuard<'_, BTreeSet<String>> {
        self.open_tasks.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn identity_file(&self) -> std::sync::MutexGuard<'_, IdentityFile> {
        self.identity_file.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Prevents a task from being opened twice in a process. Held by the task's state and by its database, which a query
/// may keep open a little longer.
#[derive(Debug)]
pub(crate) struct TaskLease {
    directory: Arc<StateDirectory>,
    task: String,
}

impl TaskLease {
    #[cfg(feature = "rocksdb")]
    pub(crate) fn directory(&self) -> &StateDirectory {
        &self.directory
    }
}

impl Drop for TaskLease {
    fn drop(&mut self) {
        self.directory.open_tasks().remove(&self.task);
    }
}

#[cfg(test)]
mod tests;
