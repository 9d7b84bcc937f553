//! The savepoints of one application in their storage.
//!
//! ```text
//! <application.id>/<name>/000000.lz4   the chunks
//! <application.id>/<name>/index        written last, and deleted first
//! <application.id>/<name>/superseded   empty; see `SavepointKind::Superseded`
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::index::Index;
use super::{Progress, Result, SavepointError, chunks};
use crate::BoxError;

const INDEX: &str = "index";
const SUPERSEDED: &str = "superseded";
/// A name is the time at which saving began, in this format, then a dash and random digits.
const NAME_FORMAT: &str = "%Y%m%dT%H%M%SZ";
/// How long before the newest savepoint an incomplete one must have begun to count as abandoned, in milliseconds.
const ABANDONED_MS: i64 = 86_400_000;

/// A place for files. `streams_snapshots::savepoint_storage` opens a directory or object storage. Paths are separated by `/`.
#[allow(clippy::missing_errors_doc, reason = "the implementation decides")]
pub trait SavepointStorage: Send + Sync {
    /// Writes a file durably. A reader sees all of it or nothing.
    fn put(&self, path: &str, bytes: Vec<u8>) -> std::result::Result<(), BoxError>;

    /// Reads a file, if it exists.
    fn get(&self, path: &str) -> std::result::Result<Option<Vec<u8>>, BoxError>;

    /// Returns the names of the files and directories directly in a directory, which may not exist.
    fn list(&self, directory: &str) -> std::result::Result<Vec<String>, BoxError>;

    /// Deletes a file, or a directory with its files. It may not exist.
    fn delete(&self, path: &str) -> std::result::Result<(), BoxError>;
}

/// Why a savepoint was created.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum SavepointKind {
    /// It was requested.
    Regular,
    /// It has the state that a restore has replaced. It is never pruned.
    Replaced,
    /// It was regular until a restore went back to an earlier one, for example because it is from a bad release.
    Superseded,
}

/// A complete savepoint.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct SavepointInfo {
    /// Its name.
    pub name: String,
    /// It includes everything that was committed by this time, in milliseconds since the Unix epoch.
    pub time_ms: i64,
    /// Why it was created.
    pub kind: SavepointKind,
    /// The number of its records.
    pub records: u64,
    /// Its size in the storage.
    pub bytes: u64,
    /// A sentence for each thing that it does not contain.
    pub left_out: Vec<String>,
}

impl SavepointInfo {
    pub(super) fn of(name: &str, index: &Index) -> Self {
        SavepointInfo {
            name: name.to_owned(),
            time_ms: index.time_ms,
            kind: index.kind,
            records: index.chunks.iter().map(|chunk| chunk.records).sum(),
            bytes: index.chunks.iter().map(|chunk| chunk.bytes).sum(),
            left_out: index.left_out.clone(),
        }
    }
}

/// The savepoints of one application.
#[derive(Clone)]
pub struct Savepoints {
    storage: Arc<dyn SavepointStorage>,
    application_id: String,
}

impl std::fmt::Debug for Savepoints {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Savepoints({})", self.application_id)
    }
}

#[allow(clippy::missing_errors_doc, reason = "each fails if the storage does")]
impl Savepoints {
    /// Selects the savepoints that were created under this `application.id`.
    pub fn new(storage: Arc<dyn SavepointStorage>, application_id: impl Into<String>) -> Self {
        Savepoints {
            storage,
            application_id: application_id.into(),
        }
    }

    /// Returns the complete savepoints, oldest first. Only [`check`](Self::check) reads their records.
    pub fn list(&self) -> Result<Vec<SavepointInfo>> {
        let mut complete = Vec::new();
        for name in self.names()? {
            match self.index(&name) {
                Ok(mut index) => {
                    if self.get(&name, SUPERSEDED)?.is_some() {
                        index.kind = SavepointKind::Superseded;
                    }
                    complete.push(SavepointInfo::of(&name, &index));
                }
                Err(SavepointError::Damaged { .. } | SavepointError::NotFound(_)) => {}
                Err(error) => return Err(error),
            }
        }
        complete.sort_by_key(|info| info.time_ms);
        Ok(complete)
    }

    /// Returns the names of all savepoints, including incomplete and damaged ones.
    pub fn names(&self) -> Result<Vec<String>> {
        let mut names = self
            .storage
            .list(&self.application_id)
            .map_err(SavepointError::Storage)?;
        names.retain(|name| begun_ms(name).is_some());
        names.sort();
        Ok(names)
    }

    /// Returns the newest complete savepoint that is [regular](SavepointKind::Regular). Fails if a later one has a damaged index.
    pub fn newest(&self) -> Result<SavepointInfo> {
        let newest = self.regular()?.pop();
        for name in self.names()? {
            if begun_ms(&name) >= newest.as_ref().and_then(|newest| begun_ms(&newest.name))
                && self.get(&name, INDEX)?.is_some()
            {
                self.index(&name)?;
            }
        }
        newest.ok_or_else(|| SavepointError::NotFound(format!("of {}", self.application_id)))
    }

    /// Reads a whole savepoint, and compares it with its checksums.
    pub fn check(&self, name: &str, mut progress: impl FnMut(&Progress)) -> Result<SavepointInfo> {
        let index = self.index(name)?;
        chunks::read(self, name, &index, "checking", &mut progress, |_| Ok(()))?;
        Ok(SavepointInfo::of(name, &index))
    }

    /// Returns the savepoints that [`prune`](Self::prune) would remove.
    pub fn prunable(&self, keep: usize) -> Result<Vec<String>> {
        let regular = self.regular()?;
        let [newest_ms, oldest_kept_ms] =
            [1, keep.max(1)].map(|count| regular.iter().nth_back(count - 1).map_or(0, |info| info.time_ms));
        let mut names = Vec::new();
        for info in self.list()? {
            if info.time_ms < oldest_kept_ms && info.kind != SavepointKind::Replaced {
                names.push(info.name);
            }
        }
        for name in self.names()? {
            if begun_ms(&name) < Some(newest_ms - ABANDONED_MS) && self.get(&name, INDEX)?.is_none() {
                names.push(name);
            }
        }
        Ok(names)
    }

    /// Keeps the newest `keep` regular savepoints, at least one, and removes the older ones. Also removes incomplete ones that began a
    /// day before the newest. Nothing is removed unless the newest passes its [`check`](Self::check). Returns the removed names.
    pub fn prune(&self, keep: usize, progress: impl FnMut(&Progress)) -> Result<Vec<String>> {
        let names = self.prunable(keep)?;
        if !names.is_empty() {
            self.check(&self.newest()?.name, progress)?;
        }
        for name in &names {
            self.discard(name)?;
        }
        Ok(names)
    }

    /// Removes a savepoint.
    pub fn remove(&self, name: &str) -> Result<()> {
        self.require(name)?;
        self.discard(name)
    }

    /// Records that the application goes back to this savepoint, so that no later one is restored by default.
    pub(super) fn supersede_after(&self, name: &str, time_ms: i64) -> Result<()> {
        for later in self.regular()?.iter().filter(|info| info.time_ms > time_ms) {
            self.put(&later.name, SUPERSEDED, Vec::new())?;
        }
        let own_mark = format!("{}/{SUPERSEDED}", self.directory(name));
        self.storage.delete(&own_mark).map_err(SavepointError::Storage)
    }

    pub(super) fn discard(&self, name: &str) -> Result<()> {
        let directory = self.directory(name);
        for path in [format!("{directory}/{INDEX}"), directory] {
            self.storage.delete(&path).map_err(SavepointError::Storage)?;
        }
        Ok(())
    }

    fn regular(&self) -> Result<Vec<SavepointInfo>> {
        let mut all = self.list()?;
        all.retain(|info| info.kind == SavepointKind::Regular);
        Ok(all)
    }

    fn require(&self, name: &str) -> Result<()> {
        if self.names()?.iter().any(|known| known == name) {
            return Ok(());
        }
        Err(SavepointError::NotFound(format!("{name} of {}", self.application_id)))
    }

    /// Returns the savepoints of another application in the same storage.
    pub(super) fn of(&self, application_id: &str) -> Self {
        Savepoints::new(Arc::clone(&self.storage), application_id)
    }

    pub(super) fn index(&self, name: &str) -> Result<Index> {
        if begun_ms(name).is_some()
            && let Some(bytes) = self.get(name, INDEX)?
        {
            return Index::decode(&bytes).map_err(|reason| SavepointError::damaged(name, reason));
        }
        self.require(name)?;
        Err(SavepointError::damaged(name, "it is incomplete"))
    }

    /// Completes a savepoint.
    pub(super) fn put_index(&self, name: &str, index: &Index) -> Result<()> {
        let files = self
            .storage
            .list(&self.directory(name))
            .map_err(SavepointError::Storage)?;
        if files.len() < index.chunks.len() {
            return Err(SavepointError::damaged(name, "it was removed while it was written"));
        }
        let bytes = index.encode().map_err(|error| SavepointError::Storage(error.into()))?;
        self.put(name, INDEX, bytes)
    }

    pub(super) fn get(&self, name: &str, file: &str) -> Result<Option<Vec<u8>>> {
        let path = format!("{}/{file}", self.directory(name));
        self.storage.get(&path).map_err(SavepointError::Storage)
    }

    pub(super) fn put(&self, name: &str, file: &str, bytes: Vec<u8>) -> Result<()> {
        let path = format!("{}/{file}", self.directory(name));
        self.storage.put(&path, bytes).map_err(SavepointError::Storage)
    }

    fn directory(&self, name: &str) -> String {
        format!("{}/{name}", self.application_id)
    }
}

pub(super) fn new_name(now_ms: i64) -> String {
    let time = Timestamp::from_millisecond(now_ms).unwrap_or_default();
    let (random, ..) = uuid::Uuid::new_v4().as_fields();
    format!("{}-{random:08x}", time.strftime(NAME_FORMAT))
}

/// Returns the time in a savepoint's name, or `None` for any other text.
fn begun_ms(name: &str) -> Option<i64> {
    let (time, random) = name.split_once('-')?;
    u32::from_str_radix(random, 16).ok()?;
    Some(time.parse::<Timestamp>().ok()?.as_millisecond())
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
    fn put(&self, path: &str, bytes: Vec<u8>) -> std::result::Result<(), BoxError> {
        self.files().insert(path.to_owned(), bytes);
        Ok(())
    }

    fn get(&self, path: &str) -> std::result::Result<Option<Vec<u8>>, BoxError> {
        Ok(self.files().get(path).cloned())
    }

    fn list(&self, directory: &str) -> std::result::Result<Vec<String>, BoxError> {
        let mut names = BTreeSet::new();
        for path in self.files().keys() {
            if let Some(rest) = path.strip_prefix(&format!("{directory}/")) {
                names.extend(rest.split('/').next().map(str::to_owned));
            }
        }
        Ok(names.into_iter().collect())
    }

    fn delete(&self, path: &str) -> std::result::Result<(), BoxError> {
        let directory = format!("{path}/");
        self.files()
            .retain(|known, _| known != path && !known.starts_with(&directory));
        Ok(())
    }
}
