//! All state of one task: an overlay per store above one database, and the metadata that is written with it.

mod epoch;
mod expiring;
mod gathered;
mod key_layout;
mod memory_stores;
mod on_disk;
mod open;
pub(crate) mod read_ahead;
mod restore;
mod sessions;
mod sst_file;
mod versions;
mod view;
mod windows;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::bulk_rows::BulkRows;
use crate::durable::Database;
use crate::error::StateError;
use crate::expiring::RowFormat;
use crate::family::{Family, Published};
use crate::held::HeldOwner;
use crate::memory_disk::DiskTask;
use crate::metadata::{StoreMetadata, TaskMetadata};
use crate::overlay::Overlay;
use crate::query::{self, PageOf, StorePage, StoreQuery};
use crate::range::{Direction, KeyRange, RangeIter};
use crate::read_ahead::Base;
use crate::snapshot::{Place, Shape, StateReader, StateSnapshot};
use crate::spec::{StoreId, StoreSpec};
use crate::sst_writers::{Gathering, SstWriterPool};
use crate::store::KeyValueStore;

pub use expiring::ExpiringChange;
pub use memory_stores::MemoryStores;
pub use restore::RestoredRow;
pub use view::StoreView;

/// All state of one task.
///
/// Reads see the open epoch, then the frozen one, then the committed base. The state belongs to one thread; other
/// threads read what is committed through [`TaskState::reader`].
#[derive(Debug)]
pub struct TaskState {
    shape: Arc<Shape>,
    stores: Vec<Store>,
    published: Published,
    database: Option<Arc<Database>>,
    /// Tests only: in-memory rows that outlive this value.
    disk: Option<DiskTask>,
    metadata: TaskMetadata,
    /// Whether an epoch is frozen, even an empty one.
    frozen: bool,
    /// The latest time from which the histories of versioned stores count.
    history_from_ms: i64,
    /// The format of new rows in expiring stores.
    /// Only tests change it, to write the rows of earlier releases.
    pub(crate) row_format: RowFormat,
    set_aside: Option<PathBuf>,
    /// Whether the files were imported and have not been validated against the changelogs yet.
    brought: bool,
    /// The pool that writes the SST files of full restores.
    sst_writers: Arc<SstWriterPool>,
    /// The memory size at which a full restore writes its rows as a file. `None` uses the pool's size.
    bulk_bytes: Option<usize>,
    read_ahead: read_ahead::ReadAheadState,
    alive: Arc<()>,
    /// Snapshots held by readers, revoked when the task closes.
    held: HeldOwner,
    /// Keeps the task from being opened twice in this process. The database holds a separate reference.
    lease: Option<Arc<crate::directory::TaskLease>>,
}

#[derive(Debug)]
struct Store {
    overlay: Overlay<Base>,
    /// Buckets below this one were dropped already (window stores).
    expired_below: u64,
    /// All buckets below this one are empty, so the search for expired buckets can skip earlier deletions.
    rows_from: u64,
    /// Restores skip rows in buckets below this one.
    restored_from: u64,
    /// Whether a full restore is in progress.
    from_zero: bool,
    /// Rows of that restore that are in no file yet.
    bulk: BulkRows,
    /// The store's share of the memory for restores.
    gathering: Option<Gathering>,
    /// The latest file that is being written.
    writing: Option<sst_file::Writing>,
    /// The number of files written.
    files: u64,
    /// On an in-memory disk, the position of the rows that are in files.
    in_files: Option<StoreMetadata>,
    index: expiring::IndexProgress,
}

impl TaskState {
    /// Creates in-memory state, for the test driver and for tasks without persistent stores.
    ///
    /// # Errors
    /// [`StateError::InvalidSpec`] for an empty or duplicate store name, or invalid settings.
    pub fn in_memory(task: &str, specs: Vec<StoreSpec>) -> Result<Self, StateError> {
        check_specs(task, &specs)?;
        let published = Published::default();
        let mut stores = Vec::with_capacity(specs.len());
        let mut places = Vec::with_capacity(specs.len());
        for spec in specs {
            let family = published.add_store();
            places.push((spec, Place::Memory(family.number)));
            stores.push(Store::new(Family::Memory(family)));
        }
        let metadata = TaskMetadata::empty(stores.len());
        Ok(Self::assemble(task, stores, places, published, None, metadata))
    }

    fn assemble(
        task: &str,
        stores: Vec<Store>,
        places: Vec<(StoreSpec, Place)>,
        published: Published,
        database: Option<Arc<Database>>,
        metadata: TaskMetadata,
    ) -> Self {
        let shape = Arc::new(Shape {
            task: task.to_owned(),
            stores: places,
        });
        published.write(|committed| committed.input_offsets = Arc::new(metadata.input_offsets.clone()));
        Self {
            shape,
            stores,
            published,
            database,
            disk: None,
            metadata,
            frozen: false,
            history_from_ms: i64::MAX,
            row_format: RowFormat::Compact,
            set_aside: None,
            brought: false,
            sst_writers: Arc::default(),
            bulk_bytes: None,
            read_ahead: read_ahead::ReadAheadState::default(),
            alive: Arc::new(()),
            held: HeldOwner::default(),
            lease: None,
        }
    }

    /// Returns the task's name, for example `0_1`.
    #[must_use]
    pub fn task(&self) -> &str {
        &self.shape.task
    }

    /// Returns the id of the named store.
    #[must_use]
    pub fn store_id(&self, name: &str) -> Option<StoreId> {
        self.shape.id(name)
    }

    /// Returns the stores in id order. An on-disk window store reports the bucket width it was created with.
    pub fn specs(&self) -> impl Iterator<Item = (StoreId, &StoreSpec)> {
        (0_u32..)
            .map(StoreId)
            .zip(self.shape.stores.iter().map(|(spec, _)| spec))
    }

    /// Returns `true` if the store's committed rows survive the process.
    #[must_use]
    pub fn is_persistent(&self, id: StoreId) -> bool {
        matches!(self.shape.store(id), Ok((_, Place::Durable(_))))
    }

    /// Returns where an unopenable database was moved, if that made this task start empty.
    #[must_use]
    pub fn was_set_aside(&self) -> Option<&Path> {
        self.set_aside.as_deref()
    }

    /// Returns `true` if this state was imported ([`IncomingState`](crate::IncomingState)) and is not
    /// [trusted](Self::trust) yet. A mismatch with its changelogs is then not fatal.
    #[must_use]
    pub fn was_brought(&self) -> bool {
        self.brought
    }

    /// Marks imported state as the task's own, once it is known to match its changelogs.
    ///
    /// # Errors
    /// The mark could not be removed.
    pub fn trust(&mut self) -> Result<(), StateError> {
        #[cfg(feature = "rocksdb")]
        if let Some(database) = self.database.as_ref().filter(|_| self.brought) {
            crate::directory::trust_copy(database.path())?;
        }
        self.brought = false;
        Ok(())
    }

    /// Calls `read` once with the value of a key, or `None` if it is absent. Makes at most one storage read and no
    /// copy.
    ///
    /// # Errors
    /// Unknown store, a window store, or the storage could not be read.
    pub fn get(&self, id: StoreId, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        self.shape.key_value(id)?;
        self.store(id)?.overlay.get(key, read)
    }

    /// Returns a copy of the value of a key.
    ///
    /// # Errors
    /// As [`TaskState::get`].
    pub fn get_vec(&self, id: StoreId, key: &[u8]) -> Result<Option<Vec<u8>>, StateError> {
        let mut copy = None;
        self.get(id, key, &mut |value| copy = value.map(<[u8]>::to_vec))?;
        Ok(copy)
    }

    /// Sets the value of a key in the open epoch; `None` deletes it.
    ///
    /// # Errors
    /// Unknown store, or a window store.
    pub fn put(&mut self, id: StoreId, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError> {
        self.shape.key_value(id)?;
        self.store_mut(id)?.overlay.put(key, value)
    }

    /// Returns a snapshot of the rows between two bounds. Later writes, applies and drops do not affect it.
    ///
    /// # Errors
    /// As [`TaskState::get`].
    pub fn range(
        &mut self,
        id: StoreId,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        direction: Direction,
    ) -> Result<RangeIter, StateError> {
        self.shape.key_value(id)?;
        self.store_mut(id)?.overlay.range(lower, upper, direction)
    }

    /// Returns a snapshot of the rows whose key starts with `prefix`.
    ///
    /// # Errors
    /// As [`TaskState::get`].
    pub fn prefix(&mut self, id: StoreId, prefix: &[u8], direction: Direction) -> Result<RangeIter, StateError> {
        self.shape.key_value(id)?;
        self.store_mut(id)?
            .overlay
            .range_of(&KeyRange::prefix(prefix), direction)
    }

    /// Returns the number of writes to a store since the task was opened, or 0 for an unknown store.
    #[must_use]
    pub fn write_count(&self, id: StoreId) -> u64 {
        self.store(id).map_or(0, |store| store.overlay.writes())
    }

    /// Returns a view of a store that implements [`KeyValueStore`]. For a window store, it exposes the local rows.
    ///
    /// # Errors
    /// Unknown store.
    pub fn view(&mut self, id: StoreId) -> Result<StoreView<'_>, StateError> {
        let store = self.store_mut(id)?;
        Ok(StoreView {
            overlay: &mut store.overlay,
            rows_from: &mut store.rows_from,
        })
    }

    /// Returns the store's changelog position, or `None` if unknown (a new store, or an in-memory one after a start).
    #[must_use]
    pub fn store_metadata(&self, id: StoreId) -> Option<&StoreMetadata> {
        self.metadata.stores.get(id.index())?.as_ref()
    }

    /// Returns the next offset of each input at the last apply, by topic and partition.
    #[must_use]
    pub fn input_offsets(&self) -> &BTreeMap<(String, i32), i64> {
        &self.metadata.input_offsets
    }

    /// Returns the operator times at the last apply, by name, in milliseconds of event time.
    #[must_use]
    pub fn operator_times(&self) -> &BTreeMap<String, i64> {
        &self.metadata.operator_times
    }

    /// Returns a snapshot of the committed state.
    ///
    /// # Errors
    /// Never for an open task; the signature is that of [`StateReader::snapshot`].
    pub fn snapshot(&self) -> Result<StateSnapshot, StateError> {
        self.reader().snapshot()
    }

    /// Returns a handle with which other threads can take snapshots.
    #[must_use]
    pub fn reader(&self) -> StateReader {
        StateReader {
            shape: Arc::clone(&self.shape),
            published: self.published.clone(),
            database: self.database.as_ref().map(Arc::downgrade),
            alive: Arc::downgrade(&self.alive),
            held: Arc::clone(&self.held.0),
            recent: Arc::default(),
        }
    }

    /// Returns one page of a query's result from the current state, including the open epoch.
    ///
    /// # Errors
    /// Unknown store, a query for another kind of store, or the storage could not be read.
    pub fn query(&mut self, store: &str, query: &StoreQuery, of: &PageOf) -> Result<StorePage, StateError> {
        let id = self.shape.queried_store(store)?;
        let kind = self.shape.store(id)?.0.kind;
        let page = query::execute(self.view(id)?, kind, query, of)?;
        page.ok_or_else(|| self.shape.not_of_this_kind(id, query))
    }

    /// Estimates a store's rows: the committed count (exact in memory, RocksDB's estimate on disk) plus the epochs'.
    ///
    /// # Errors
    /// Unknown store.
    pub fn approximate_num_entries(&self, id: StoreId) -> Result<u64, StateError> {
        let store = self.store(id)?;
        let committed = match &store.overlay.base().family {
            Family::Memory(family) => family.len() as u64,
            #[cfg(feature = "rocksdb")]
            Family::Rocks(_) => self.property(id, "estimate-num-keys").unwrap_or_default(),
        };
        Ok(committed + store.overlay.rows() as u64)
    }

    /// Returns a RocksDB property by its Kafka Streams metric name, such as `estimate-num-keys` or
    /// `size-all-mem-tables`. `None` for in-memory stores and unknown names.
    #[must_use]
    pub fn property(&self, id: StoreId, name: &str) -> Option<u64> {
        match (self.shape.store(id).ok()?.1, &self.database) {
            (Place::Durable(family), Some(database)) => database.property(family, name),
            _ => None,
        }
    }

    /// Returns a store's read counts, or `None` if it is in memory.
    #[must_use]
    pub fn read_counts(&self, id: StoreId) -> Option<crate::ReadCounts> {
        match (self.shape.store(id).ok()?.1, &self.database) {
            (Place::Durable(family), Some(database)) => database.read_counts(family),
            _ => None,
        }
    }

    /// Returns RocksDB's statistics for all stores together, by their Kafka Streams metric names (KIP-471). Empty
    /// without a database, or unless [the directory](crate::StateDirectoryConfig::statistics) enables them.
    #[must_use]
    pub fn statistics(&self) -> Vec<(&'static str, crate::Statistic)> {
        self.database
            .iter()
            .flat_map(|database| database.statistics())
            .collect()
    }

    /// Closes the state and discards unapplied epochs. [Held](StateReader::hold) snapshots are revoked; other snapshots
    /// keep the files open.
    ///
    /// # Errors
    /// [`StateError::TaskBusy`] if a snapshot or iterator still pins the files. The task cannot be reopened until that
    /// is dropped.
    pub fn close(self) -> Result<(), StateError> {
        let Self {
            shape,
            database,
            stores,
            lease,
            held,
            alive,
            ..
        } = self;
        drop((alive, held));
        #[cfg(feature = "rocksdb")]
        if let Some(database) = &database {
            database.sync()?;
        }
        drop((stores, lease));
        match database.and_then(Arc::into_inner) {
            // `into_inner` gives the database to the last owner only.
            None if shape.stores.iter().any(|(_, place)| matches!(place, Place::Durable(_))) => {
                Err(StateError::TaskBusy {
                    task: shape.task.clone(),
                })
            }
            _ => Ok(()),
        }
    }

    #[cfg(all(test, feature = "rocksdb"))]
    pub(crate) fn set_bulk_bytes(&mut self, bytes: usize) {
        self.bulk_bytes = Some(bytes);
    }

    #[cfg(all(test, feature = "rocksdb"))]
    pub(crate) fn database(&self) -> Option<&Database> {
        self.database.as_deref()
    }

    fn store(&self, id: StoreId) -> Result<&Store, StateError> {
        self.stores.get(id.index()).ok_or_else(|| unknown(&self.shape, id))
    }

    fn store_mut(&mut self, id: StoreId) -> Result<&mut Store, StateError> {
        self.stores.get_mut(id.index()).ok_or_else(|| unknown(&self.shape, id))
    }

    fn out_of_order(&self, reason: &'static str) -> StateError {
        StateError::EpochOrder {
            task: self.shape.task.clone(),
            reason,
        }
    }
}

impl Store {
    fn new(family: Family) -> Self {
        Self {
            overlay: Overlay::new(Base::new(family)),
            expired_below: 0,
            rows_from: 0,
            restored_from: 0,
            from_zero: false,
            index: expiring::IndexProgress::default(),
            bulk: BulkRows::default(),
            gathering: None,
            writing: None,
            files: 0,
            in_files: None,
        }
    }
}

fn unknown(shape: &Shape, id: StoreId) -> StateError {
    StateError::UnknownStore {
        task: shape.task.clone(),
        store: id.index().to_string(),
    }
}

/// Checks that the task's name is a valid directory name and that store names are unique.
fn check_specs(task: &str, specs: &[StoreSpec]) -> Result<(), StateError> {
    let safe = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-');
    if task.is_empty() || !task.chars().all(safe) {
        let reason = "a task name must contain only letters, digits, '_' and '-'".to_owned();
        return Err(StateError::InvalidSpec {
            store: task.to_owned(),
            reason,
        });
    }
    let mut names = BTreeSet::new();
    for spec in specs {
        spec.check()?;
        if !names.insert(spec.name.as_str()) {
            let reason = "the task has two stores with this name; rename one".to_owned();
            return Err(StateError::InvalidSpec {
                store: spec.name.clone(),
                reason,
            });
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
