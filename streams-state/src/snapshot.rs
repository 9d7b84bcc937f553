//! Reads committed state from any thread.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::path::Path;
use std::sync::{Arc, Weak};

use crate::durable::{Database, DatabaseSnapshot};
use crate::error::StateError;
use crate::family::Published;
use crate::held::{HeldSnapshot, HeldSnapshots};
use crate::memory::MemoryStore;
use crate::metadata::StateMark;
use crate::query::{self, PageOf, StorePage, StoreQuery};
use crate::range::{Direction, KeyRange, RangeIter};
use crate::session::SessionLayout;
use crate::spec::{StoreId, StoreKind, StoreSpec};
use crate::store::KeyValueStore;
use crate::versioned::{VersionLayout, VersionRow, Versioned};
use crate::window::{WindowIter, WindowLayout, WindowSlice};

/// Where a store's committed rows are, and how they are laid out.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Place {
    Memory(usize),
    #[cfg_attr(not(feature = "rocksdb"), allow(dead_code))]
    Durable(usize),
}

/// The immutable description of a task that readers need.
#[derive(Debug)]
pub(crate) struct Shape {
    pub(crate) task: String,
    pub(crate) stores: Vec<(StoreSpec, Place)>,
}

impl Shape {
    pub(crate) fn store(&self, id: StoreId) -> Result<&(StoreSpec, Place), StateError> {
        let unknown = || StateError::UnknownStore {
            task: self.task.clone(),
            store: id.index().to_string(),
        };
        self.stores.get(id.index()).ok_or_else(unknown)
    }

    pub(crate) fn id(&self, name: &str) -> Option<StoreId> {
        let number = self.stores.iter().position(|(spec, _)| spec.name == name)?;
        Some(StoreId(u32::try_from(number).ok()?))
    }

    pub(crate) fn window(&self, id: StoreId) -> Result<WindowLayout, StateError> {
        let (spec, _) = self.store(id)?;
        match spec.kind {
            StoreKind::Window {
                segment_interval_ms,
                retain_duplicates,
                ..
            } => Ok(WindowLayout {
                segment_interval_ms,
                retain_duplicates,
            }),
            other => Err(self.wrong_kind(spec, other.label(), "window")),
        }
    }

    pub(crate) fn versions(&self, id: StoreId) -> Result<VersionLayout, StateError> {
        let (spec, _) = self.store(id)?;
        match spec.kind {
            StoreKind::Versioned {
                history_retention_ms,
                segment_interval_ms,
            } => Ok(VersionLayout {
                history_retention_ms,
                segment_interval_ms,
            }),
            other => Err(self.wrong_kind(spec, other.label(), "versioned")),
        }
    }

    pub(crate) fn expiring(&self, id: StoreId) -> Result<(), StateError> {
        let (spec, _) = self.store(id)?;
        match spec.kind {
            StoreKind::Expiring { .. } => Ok(()),
            other => Err(self.wrong_kind(spec, other.label(), "expiring")),
        }
    }

    pub(crate) fn session(&self, id: StoreId) -> Result<SessionLayout, StateError> {
        let (spec, _) = self.store(id)?;
        match spec.kind {
            StoreKind::Session {
                segment_interval_ms, ..
            } => Ok(SessionLayout { segment_interval_ms }),
            other => Err(self.wrong_kind(spec, other.label(), "session")),
        }
    }

    /// Returns the bucket width of a window or session store.
    pub(crate) fn bucket_ms(&self, id: StoreId) -> Result<i64, StateError> {
        let (spec, _) = self.store(id)?;
        match spec.kind {
            StoreKind::Window {
                segment_interval_ms, ..
            }
            | StoreKind::Session {
                segment_interval_ms, ..
            } => Ok(segment_interval_ms),
            other => Err(self.wrong_kind(spec, other.label(), "window")),
        }
    }

    pub(crate) fn key_value(&self, id: StoreId) -> Result<(), StateError> {
        let (spec, _) = self.store(id)?;
        match spec.kind {
            StoreKind::KeyValue => Ok(()),
            other => Err(self.wrong_kind(spec, other.label(), "key-value")),
        }
    }

    /// Looks up the store that a query specifies.
    pub(crate) fn queried_store(&self, store: &str) -> Result<StoreId, StateError> {
        self.id(store).ok_or_else(|| StateError::UnknownStore {
            task: self.task.clone(),
            store: store.to_owned(),
        })
    }

    /// Creates the error for a query that this kind of store does not support.
    pub(crate) fn not_of_this_kind(&self, id: StoreId, query: &StoreQuery) -> StateError {
        match self.store(id) {
            Ok((spec, _)) => self.wrong_kind(spec, spec.kind.label(), query.kind()),
            Err(error) => error,
        }
    }

    fn wrong_kind(&self, spec: &StoreSpec, found: &'static str, wanted: &'static str) -> StateError {
        StateError::WrongKind {
            task: self.task.clone(),
            store: spec.name.clone(),
            found,
            wanted,
        }
    }
}

/// A handle with which any thread can snapshot a running task's committed state. It does not keep the state open.
#[derive(Debug, Clone)]
pub struct StateReader {
    pub(crate) shape: Arc<Shape>,
    pub(crate) published: Published,
    pub(crate) database: Option<Weak<Database>>,
    /// Only the task holds a strong reference, so this expires when the task closes.
    pub(crate) alive: Weak<()>,
    pub(crate) held: Arc<HeldSnapshots>,
    pub(crate) recent: Arc<crate::recent_reads::RecentReads>,
}

impl StateReader {
    /// Returns a snapshot of all stores at the latest commit.
    ///
    /// # Errors
    /// [`StateError::Closed`] when the task was closed.
    pub fn snapshot(&self) -> Result<StateSnapshot, StateError> {
        let closed = || StateError::Closed {
            task: self.shape.task.clone(),
        };
        if self.alive.strong_count() == 0 {
            return Err(closed());
        }
        let database = match &self.database {
            Some(database) => Some(database.upgrade().ok_or_else(closed)?),
            None => None,
        };
        // An apply holds this lock from writing its batch until it has updated the in-memory rows, so both parts are
        // from the same commit.
        Ok(self.published.read(|committed| StateSnapshot {
            shape: Arc::clone(&self.shape),
            memory: committed.stores.clone(),
            input_offsets: Arc::clone(&committed.input_offsets),
            database: database.as_ref().map(|database| Arc::new(database.snapshot())),
        }))
    }

    /// Returns `true` if any store of the task is on disk.
    #[must_use]
    pub fn is_on_disk(&self) -> bool {
        self.database.is_some()
    }

    /// Checkpoints the committed on-disk stores into `folder`, which must not exist and must be on the same file
    /// system. SST files are hard-linked. Returns the stores' positions. Returns `None` and leaves no directory if no
    /// store is on disk or one is being restored.
    ///
    /// # Errors
    /// [`StateError::Closed`] if the task was closed; also if the copy fails.
    pub fn copy_files(&self, folder: &Path) -> Result<Option<Vec<StateMark>>, StateError> {
        let Some(database) = &self.database else {
            return Ok(None);
        };
        let open = database.upgrade().filter(|_| self.alive.strong_count() > 0);
        let database = open.ok_or_else(|| StateError::Closed {
            task: self.shape.task.clone(),
        })?;
        let on_disk = self.shape.stores.iter().filter(|(spec, _)| spec.persistent);
        let on_disk: Vec<&str> = on_disk.map(|(spec, _)| spec.name.as_str()).collect();
        let marks = database.checkpoint(folder, &on_disk);
        if !matches!(marks, Ok(Some(_))) {
            // Best effort. The next copy removes any leftovers.
            let _ = std::fs::remove_dir_all(folder);
        }
        marks
    }

    /// Returns a snapshot to keep for several queries. It does not prevent the task from closing.
    ///
    /// # Errors
    /// As [`StateReader::snapshot`].
    pub fn hold(&self) -> Result<HeldSnapshot, StateError> {
        self.held.hold(&self.shape.task, self.snapshot()?)
    }
}

/// A snapshot of committed state. It pins the state's files, so drop it when the query is done.
#[derive(Debug, Clone)]
pub struct StateSnapshot {
    shape: Arc<Shape>,
    memory: Vec<MemoryStore>,
    input_offsets: Arc<BTreeMap<(String, i32), i64>>,
    database: Option<Arc<DatabaseSnapshot>>,
}

impl StateSnapshot {
    /// Returns the id of the named store.
    #[must_use]
    pub fn store_id(&self, name: &str) -> Option<StoreId> {
        self.shape.id(name)
    }

    /// Returns the snapshot's position: the next offset of each input, by topic and partition.
    #[must_use]
    pub fn input_offsets(&self) -> &BTreeMap<(String, i32), i64> {
        &self.input_offsets
    }

    pub(crate) fn input_offsets_shared(&self) -> Arc<BTreeMap<(String, i32), i64>> {
        Arc::clone(&self.input_offsets)
    }

    /// Returns one page of a query's result from committed state.
    ///
    /// ```
    /// use streams_state::{EpochMetadata, PageOf, StoreQuery, StoreSpec, TaskState};
    /// # fn main() -> Result<(), streams_state::StateError> {
    /// let mut state = TaskState::in_memory("0_0", vec![StoreSpec::key_value("counts")])?;
    /// let counts = state.store_id("counts").unwrap();
    /// state.put(counts, b"k", Some(b"1"))?;
    /// let question = StoreQuery::Get { key: b"k".to_vec() };
    /// assert!(state.snapshot()?.query("counts", &question, &PageOf::default())?.rows.is_empty()); // not committed
    /// state.freeze()?;
    /// state.apply(&EpochMetadata::default())?;
    /// assert_eq!(state.snapshot()?.query("counts", &question, &PageOf::default())?.rows[0].value, b"1");
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// # Errors
    /// Unknown store, a query for another kind of store, or the storage could not be read.
    pub fn query(&self, store: &str, query: &StoreQuery, of: &PageOf) -> Result<StorePage, StateError> {
        let id = self.shape.queried_store(store)?;
        let rows = ReadOnly { snapshot: self, id };
        let page = query::execute(rows, self.shape.store(id)?.0.kind, query, of)?;
        page.ok_or_else(|| self.shape.not_of_this_kind(id, query))
    }

    /// Passes a key's committed value in a key-value store to `read`.
    ///
    /// # Errors
    /// Unknown store, a window store, or the storage could not be read.
    pub fn get(&self, id: StoreId, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        self.shape.key_value(id)?;
        self.raw_get(id, key, read)
    }

    /// Returns a copy of a key's committed value in a key-value store.
    ///
    /// # Errors
    /// As [`StateSnapshot::get`].
    pub fn get_vec(&self, id: StoreId, key: &[u8]) -> Result<Option<Vec<u8>>, StateError> {
        let mut copy = None;
        self.get(id, key, &mut |value| copy = value.map(<[u8]>::to_vec))?;
        Ok(copy)
    }

    /// Returns the committed rows of a key-value store between two bounds.
    ///
    /// # Errors
    /// As [`StateSnapshot::get`].
    pub fn range(
        &self,
        id: StoreId,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        direction: Direction,
    ) -> Result<RangeIter, StateError> {
        self.shape.key_value(id)?;
        self.raw_range(id, &KeyRange::new(lower, upper), direction)
    }

    /// Returns the committed rows whose key starts with `prefix`.
    ///
    /// # Errors
    /// As [`StateSnapshot::get`].
    pub fn prefix(&self, id: StoreId, prefix: &[u8], direction: Direction) -> Result<RangeIter, StateError> {
        self.shape.key_value(id)?;
        self.raw_range(id, &KeyRange::prefix(prefix), direction)
    }

    /// Returns a copy of the committed value of `key` in the window that starts at `start_ms`.
    ///
    /// # Errors
    /// Unknown store, not a window store, or the storage could not be read.
    pub fn window_fetch(&self, id: StoreId, key: &[u8], start_ms: i64) -> Result<Option<Vec<u8>>, StateError> {
        let local = self.shape.window(id)?.row_key(key, start_ms);
        let mut copy = None;
        self.raw_get(id, &local, &mut |value| copy = value.map(<[u8]>::to_vec))?;
        Ok(copy)
    }

    /// Returns the committed rows in a key range whose windows start from `from_ms` to `to_ms` (inclusive).
    ///
    /// # Errors
    /// As [`StateSnapshot::window_fetch`].
    pub fn window_fetch_range(
        &self,
        id: StoreId,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<WindowIter, StateError> {
        let layout = self.shape.window(id)?;
        let slice = WindowSlice::new(lower, upper, from_ms, to_ms);
        let rows = self.raw_range(id, &slice.local_range(&layout), direction)?;
        Ok(WindowIter::new(rows, slice))
    }

    /// Returns the committed version valid at `as_of_ms` (`i64::MAX` for the latest), like [`Versioned::get_as_of`].
    ///
    /// # Errors
    /// Unknown store, not a versioned store, or the storage could not be read.
    pub fn version_as_of(&self, id: StoreId, key: &[u8], as_of_ms: i64) -> Result<Option<VersionRow>, StateError> {
        self.version_rows(id)?.get_as_of(key, as_of_ms)
    }

    /// Returns the committed versions of a key, like [`Versioned::versions`].
    ///
    /// # Errors
    /// As [`StateSnapshot::version_as_of`].
    pub fn versions(
        &self,
        id: StoreId,
        key: &[u8],
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<Vec<VersionRow>, StateError> {
        self.version_rows(id)?.versions(key, from_ms, to_ms, direction)
    }

    fn version_rows(&self, id: StoreId) -> Result<Versioned<ReadOnly<'_>>, StateError> {
        let layout = self.shape.versions(id)?;
        Ok(Versioned::new(ReadOnly { snapshot: self, id }, layout))
    }

    fn raw_get(&self, id: StoreId, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        match (self.shape.store(id)?.1, &self.database) {
            (Place::Durable(family), Some(database)) => database.get(family, key, read),
            (Place::Memory(number), _) => {
                read(self.memory.get(number).and_then(|store| store.value(key)));
                Ok(())
            }
            (Place::Durable(_), None) => Err(StateError::Closed {
                task: self.shape.task.clone(),
            }),
        }
    }

    fn raw_range(&self, id: StoreId, range: &KeyRange, direction: Direction) -> Result<RangeIter, StateError> {
        let place = self.shape.store(id)?.1;
        if range.is_empty() {
            return Ok(RangeIter::merge(Vec::new(), direction));
        }
        let cursor = match (place, &self.database) {
            (Place::Durable(family), Some(database)) => database.cursor(family, range, direction)?,
            (Place::Memory(number), _) => match self.memory.get(number) {
                Some(store) => Box::new(store.cursor_of(range, direction)),
                None => return Ok(RangeIter::merge(Vec::new(), direction)),
            },
            (Place::Durable(_), None) => {
                return Err(StateError::Closed {
                    task: self.shape.task.clone(),
                });
            }
        };
        Ok(RangeIter::merge(vec![cursor], direction))
    }
}

/// The local rows of a snapshot's store, for code that is written against [`KeyValueStore`].
struct ReadOnly<'a> {
    snapshot: &'a StateSnapshot,
    id: StoreId,
}

impl ReadOnly<'_> {
    fn read_only_error(&self) -> StateError {
        StateError::EpochOrder {
            task: self.snapshot.shape.task.clone(),
            reason: "cannot write to a read-only snapshot",
        }
    }
}

impl KeyValueStore for ReadOnly<'_> {
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        self.snapshot.raw_get(self.id, key, read)
    }

    fn put(&mut self, _: &[u8], _: Option<&[u8]>) -> Result<(), StateError> {
        Err(self.read_only_error())
    }

    fn range(
        &mut self,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        direction: Direction,
    ) -> Result<RangeIter, StateError> {
        self.snapshot
            .raw_range(self.id, &KeyRange::new(lower, upper), direction)
    }

    fn delete_below(&mut self, _: &[u8]) -> Result<(), StateError> {
        Err(self.read_only_error())
    }
}
