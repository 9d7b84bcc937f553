//! State snapshots in S3, Google Cloud Storage, Azure, a shared directory or any other [`object_store`] backend.
//!
//! An instance without local state loads the latest snapshot and replays only the tail of the changelogs.
//! [`savepoint_storage`] opens the same stores for savepoints.
//!
//! ```
//! # fn main() -> Result<(), streams_snapshots::SnapshotError> {
//! # let folder = tempfile::tempdir().unwrap();
//! use streams_snapshots::ObjectSnapshots;
//!
//! let snapshots = ObjectSnapshots::in_folder(folder.path())?.retain(3);
//! // streams.set_snapshot_store(snapshots)?; before streams.start()?
//! # drop(snapshots);
//! # Ok(()) }
//! ```
//!
//! # Storage layout
//!
//! ```text
//! <prefix>/<application.id>/<task>/snapshots/<changelogs>/<position>-<id>.json   what a snapshot is made of; written last
//! <prefix>/<application.id>/<task>/unfinished/<save or load>-<id>.json           a save or load in progress
//! <prefix>/<application.id>/<task>/files/<id of the upload>-<name>               the files, each once for all snapshots
//! <prefix>/<application.id>/<task>/damaged/<id of the upload>-<name>             which of them were found damaged
//! ```
//!
//! `<changelogs>` is the changelog's topic id (for several, a digest of all). `<position>` is the offset up to which
//! the snapshot has applied it (for several, the sum). Snapshots of a recreated topic are therefore kept apart from
//! earlier ones. The best snapshot is the one with the highest position among those of the most recently saved
//! changelogs, so a paused instance that lost its task cannot roll others back by saving stale state.
//!
//! # Garbage collection
//!
//! Any instance may save, load and delete at any time, without a lock. Safety depends only on object ages, measured by
//! the store's clock. Let *a* be the time limit of one save ([`attempt`](ObjectSnapshots::attempt)):
//!
//! - A save reuses the files of the newest snapshot at its start, and those of unfinished saves younger than 2 *a*.
//! - A snapshot is deleted when enough newer ones exist and one of them is at least 2 *a* old. The best one is kept.
//! - An unfinished entry is deleted after 4 *a*. A file is deleted when it is unreferenced and older than 4 *a*.
//!
//! A load writes an entry under `unfinished` and refreshes it every *a*. This protects its files from deletion, but
//! saves do not build on it.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod collect;
mod error;
mod files;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod load;
mod manifest;
mod place;
mod save;
mod savepoints;
mod stop;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use object_store::ObjectStore;
use object_store::local::LocalFileSystem;
use streams_core::snapshots::{LoadedSnapshot, SavedSnapshot, SnapshotStore, SnapshotWanted, TaskSnapshot, Transfer};
use streams_state::BoxError;

pub use error::SnapshotError;
use files::Hashes;
pub use object_store;
pub use savepoints::savepoint_storage;
use streams_core::BlockingRuntime;

/// The default number of snapshots to keep per task.
const RETAIN: usize = 2;
/// The default time limit of one save.
const ATTEMPT: Duration = Duration::from_secs(30 * 60);
/// The number of transfer threads.
const WORKERS: usize = 2;

/// A snapshot store backed by an object store.
pub struct ObjectSnapshots {
    store: Arc<dyn ObjectStore>,
    prefix: object_store::path::Path,
    /// The directory of `prefix`, if the store is a file system.
    directory: Option<PathBuf>,
    retain: usize,
    attempt: Duration,
    /// The *a* of the garbage collection rules.
    age: Duration,
    hashes: Hashes,
    runtime: BlockingRuntime,
}

/// Omits the store, whose output may contain credentials.
impl std::fmt::Debug for ObjectSnapshots {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ObjectSnapshots")
            .field("prefix", &self.prefix.to_string())
            .field("retain", &self.retain)
            .field("attempt", &self.attempt)
            .finish_non_exhaustive()
    }
}

/// Returns whether an option is meant for the store. `object_store` also accepts names such as `endpoint`, `token` and
/// `timeout`, which an application's environment may use for something else.
fn is_store_option(name: &str, value: &str) -> bool {
    let lower_case = name.to_ascii_lowercase();
    let is_variable = name != lower_case || std::env::var(name).is_ok_and(|variable| variable == value);
    !is_variable
        || ["aws_", "azure_", "google_"]
            .iter()
            .any(|prefix| lower_case.starts_with(prefix))
}

impl ObjectSnapshots {
    /// Creates a snapshot store under `prefix` in any object store. An empty prefix is the root.
    ///
    /// # Errors
    /// Fails if `prefix` is not a valid path or the threads cannot be started.
    pub fn new(store: Arc<dyn ObjectStore>, prefix: &str) -> Result<Self, SnapshotError> {
        let prefix =
            object_store::path::Path::parse(prefix).map_err(|error| SnapshotError::Address(error.to_string()))?;
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(WORKERS)
            .thread_name("snapshots")
            .enable_all()
            .build();
        Ok(ObjectSnapshots {
            store,
            prefix,
            directory: None,
            retain: RETAIN,
            attempt: ATTEMPT,
            age: ATTEMPT,
            hashes: Hashes::default(),
            runtime: runtime.map_err(SnapshotError::Threads)?.into(),
        })
    }

    /// Creates a snapshot store in a directory that all hosts mount. Creates the directory if necessary.
    ///
    /// # Errors
    /// Fails if the directory cannot be created.
    pub fn in_folder(folder: impl AsRef<Path>) -> Result<Self, SnapshotError> {
        let folder = folder.as_ref();
        std::fs::create_dir_all(folder).map_err(|error| SnapshotError::file("create", folder, error))?;
        let store = LocalFileSystem::new_with_prefix(folder).map_err(SnapshotError::store)?;
        Ok(ObjectSnapshots {
            directory: Some(folder.to_owned()),
            ..Self::new(Arc::new(store), "")?
        })
    }

    /// Creates a snapshot store from a URL: `file:///…`, `s3://bucket/prefix` (feature `s3`), or any other scheme that
    /// [`object_store`] supports in this build.
    ///
    /// `options` uses that crate's option names. You can pass the entire environment: of environment variables and
    /// other upper-case names, only those that start with `AWS_` count (`AZURE_` and `GOOGLE_` for those stores).
    ///
    /// # Errors
    /// Fails if the URL or an option is invalid, or if this build does not support the store.
    pub fn from_url(url: &str, options: impl IntoIterator<Item = (String, String)>) -> Result<Self, SnapshotError> {
        let parsed = url::Url::parse(url).map_err(|error| SnapshotError::Address(error.to_string()))?;
        let options = options
            .into_iter()
            .filter(|(name, value)| is_store_option(name, value))
            .map(|(name, value)| (name.to_ascii_lowercase(), value));
        let (store, prefix) = object_store::parse_url_opts(&parsed, options).map_err(SnapshotError::store)?;
        Ok(ObjectSnapshots {
            directory: parsed.to_file_path().ok().filter(|_| parsed.scheme() == "file"),
            ..Self::new(Arc::from(store), prefix.as_ref())?
        })
    }

    /// Sets how many snapshots to keep per task regardless of age, at least 1. Defaults to 2, so that a corrupt
    /// snapshot has a fallback.
    #[must_use]
    pub fn retain(mut self, snapshots: usize) -> Self {
        self.retain = snapshots.max(1);
        self
    }

    /// Sets the time limit of one save, at least one second. Defaults to 30 minutes.
    ///
    /// The next attempt reuses the files already uploaded. Unreferenced files are kept for up to four times this limit.
    #[must_use]
    pub fn attempt(mut self, longest: Duration) -> Self {
        self.attempt = longest.max(Duration::from_secs(1));
        self.age = self.attempt;
        self
    }

    fn run<T>(
        &self,
        work: impl Future<Output = Result<T, SnapshotError>>,
        transfer: Transfer<'_>,
    ) -> Result<T, BoxError> {
        self.runtime
            .block_on(stop::unless_stopped(work, transfer))
            .map_err(Into::into)
    }
}

impl SnapshotStore for ObjectSnapshots {
    fn save(&self, snapshot: TaskSnapshot<'_>, transfer: Transfer<'_>) -> Result<SavedSnapshot, BoxError> {
        self.run(self.save_all(snapshot, transfer), transfer)
    }

    fn load(
        &self,
        wanted: &SnapshotWanted,
        into: &Path,
        transfer: Transfer<'_>,
    ) -> Result<Option<LoadedSnapshot>, BoxError> {
        self.run(self.load_best(wanted, into, transfer), transfer)
    }
}
