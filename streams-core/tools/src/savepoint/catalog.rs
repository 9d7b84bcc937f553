//! The savepoints of one application in their storage.
//!
//! ```text
//! <application.id>/<name>/000000.lz4   the chunks
//! <application.id>/<name>/index        written last, and deleted first
//! <application.id>/<name>/superseded   empty; see `SavepointKind::Superseded`
//! <application.id>/<name>/pinned       empty; see `Savepoints::pin`
//! ```

pub(crate) mod prune;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
pub use prune::Keep;
use serde::{Deserialize, Serialize};

use super::index::Index;
use super::layout::Layout;
use super::{Progress, Result, SavepointError, SavepointStorage, chunks};
use crate::codec::MOVED;

const INDEX: &str = "index";
const SUPERSEDED: &str = "superseded";
const PINNED: &str = "pinned";
/// A name is the time at which saving began, in this format, then a dash and random digits.
const NAME_FORMAT: &str = "%Y%m%dT%H%M%SZ";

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
    /// The id of the cluster on which it was created. Release 0.1.4 has not recorded it.
    pub cluster: Option<String>,
    /// Whether it is from another cluster than the [selected one](Savepoints::on_cluster).
    pub is_foreign: bool,
    /// Whether it is [pinned](Savepoints::pin).
    pub is_pinned: bool,
    /// Whether the application had already been retired, so that its state is older than `time_ms`.
    pub is_retired: bool,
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
            cluster: index.cluster.clone(),
            is_foreign: false,
            is_pinned: false,
            is_retired: index.metadata().any(|metadata| metadata.successor() == Some(MOVED)),
        }
    }
}

/// The savepoints of one application.
#[derive(Clone)]
pub struct Savepoints {
    storage: Arc<dyn SavepointStorage>,
    application_id: String,
    cluster: Option<String>,
    /// Ids of that cluster's topics. They identify its savepoints of release 0.1.4.
    pub(crate) topic_ids: BTreeSet<[u8; 16]>,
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
            cluster: None,
            topic_ids: BTreeSet::new(),
        }
    }

    /// Selects the cluster whose savepoints are pruned, and are preferred by [`newest`](Self::newest). Without it, pruning applies
    /// to the cluster that has saved last.
    #[must_use]
    pub fn on_cluster(&self, cluster_id: impl Into<String>) -> Self {
        Savepoints {
            cluster: Some(cluster_id.into()),
            ..Savepoints::new(Arc::clone(&self.storage), &self.application_id)
        }
    }

    /// Returns the complete savepoints, oldest first. Only [`check`](Self::check) reads their records.
    pub fn list(&self) -> Result<Vec<SavepointInfo>> {
        let (indexes, cluster) = (self.indexes()?, self.cluster.as_deref());
        let (mut own_topics, mut complete) = (self.topic_ids.clone(), Vec::new());
        for index in indexes
            .values()
            .filter(|index| index.is_foreign(cluster) == Some(false))
        {
            own_topics.extend(index.topic_ids());
        }
        for (name, mut index) in indexes {
            if self.get(&name, SUPERSEDED)?.is_some() {
                index.kind = SavepointKind::Superseded;
            }
            let topics = index.topic_ids();
            let has_other_topics = cluster.is_some() && !topics.is_empty() && topics.is_disjoint(&own_topics);
            complete.push(SavepointInfo {
                is_foreign: index.is_foreign(cluster).unwrap_or(has_other_topics),
                is_pinned: self.get(&name, PINNED)?.is_some(),
                ..SavepointInfo::of(&name, &index)
            });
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

    /// Returns the newest complete savepoint that is [regular](SavepointKind::Regular). It takes one of another cluster, or of
    /// a retired application, only if there is no other. Fails if a later one has a damaged index.
    pub fn newest(&self) -> Result<SavepointInfo> {
        let newest = self
            .regular()?
            .into_iter()
            .max_by_key(|info| (!info.is_foreign, !info.is_retired));
        self.require_indexes_from(newest.as_ref())?;
        newest.ok_or_else(|| SavepointError::NotFound(format!("of {}", self.application_id)))
    }

    /// Fails if this savepoint or a later one has a damaged index.
    fn require_indexes_from(&self, first: Option<&SavepointInfo>) -> Result<()> {
        for name in self.names()? {
            if begun_ms(&name) >= first.and_then(|first| begun_ms(&first.name)) && self.get(&name, INDEX)?.is_some() {
                self.index(&name)?;
            }
        }
        Ok(())
    }

    /// Reads a whole savepoint, and compares it with its checksums.
    pub fn check(&self, name: &str, mut progress: impl FnMut(&Progress)) -> Result<SavepointInfo> {
        let index = self.index(name)?;
        chunks::read(self, name, &index, "checking", &mut progress, |_| Ok(()))?;
        Ok(SavepointInfo::of(name, &index))
    }

    /// Removes a savepoint. Fails if it is pinned.
    pub fn remove(&self, name: &str) -> Result<()> {
        self.require(name)?;
        if self.get(name, PINNED)?.is_some() {
            return Err(SavepointError::Refused(format!(
                "{name} is pinned; run `streams savepoint unpin {name}` first"
            )));
        }
        self.discard(name)
    }

    /// Keeps a savepoint from being pruned or removed.
    pub fn pin(&self, name: &str) -> Result<()> {
        self.index(name)?;
        self.put(name, PINNED, Vec::new())
    }

    /// Undoes [`pin`](Self::pin).
    pub fn unpin(&self, name: &str) -> Result<()> {
        self.require(name)?;
        self.delete(name, PINNED)
    }

    /// Records that the application goes back to this savepoint, so that no later one of its cluster is restored by default.
    pub(super) fn supersede_after(&self, name: &str, time_ms: i64) -> Result<()> {
        for info in self.list()?.iter().filter(|info| !info.is_foreign) {
            if info.name == name {
                self.delete(name, SUPERSEDED)?;
            } else if is_regular(&info) && info.time_ms > time_ms {
                self.put(&info.name, SUPERSEDED, Vec::new())?;
            }
        }
        Ok(())
    }

    /// Writes and deletes a file of this size. If it stays, it is pruned like an incomplete savepoint.
    pub(super) fn probe(&self, now_ms: i64, bytes: usize) -> Result<()> {
        let name = new_name(now_ms);
        let written = self.put(&name, "probe", vec![0; bytes]);
        // A restore works without the permission to delete.
        let _ = self.discard(&name);
        written
    }

    fn delete(&self, name: &str, file: &str) -> Result<()> {
        let path = format!("{}/{file}", self.directory(name));
        self.storage.delete(&path).map_err(SavepointError::Storage)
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
    pub(super) fn of(&self, application: &Layout) -> Self {
        Savepoints {
            cluster: application.cluster.clone(),
            ..Savepoints::new(Arc::clone(&self.storage), &application.application_id)
        }
    }

    /// Returns the indexes of the complete savepoints, by name.
    pub(super) fn indexes(&self) -> Result<BTreeMap<String, Index>> {
        let mut indexes = BTreeMap::new();
        for name in self.names()? {
            match self.index(&name) {
                Ok(index) => drop(indexes.insert(name, index)),
                Err(SavepointError::Damaged { .. } | SavepointError::NotFound(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(indexes)
    }

    /// Returns the topics of the savepoints that lack their cluster's id.
    #[cfg(feature = "kafka")]
    pub(crate) fn topics_without_cluster(&self) -> Result<BTreeSet<String>> {
        let indexes = self.indexes()?.into_values().filter(|index| index.cluster.is_none());
        Ok(indexes.flat_map(|index| index.topics).map(|topic| topic.name).collect())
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

fn is_regular(info: &&SavepointInfo) -> bool {
    info.kind == SavepointKind::Regular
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
