//! One RocksDB per task: a column family per store, the default family for the metadata.

mod bulk;
#[cfg(test)]
mod bulk_tests;
mod checkpoint;
#[cfg(test)]
mod checkpoint_tests;
mod conversion;
#[cfg(test)]
mod crash_tests;
mod error;
mod expiry;
#[cfg(test)]
mod filter_tests;
mod integrity;
#[cfg(test)]
mod integrity_tests;
mod iter;
mod offline;
mod open;
mod options;
pub(crate) mod positions;
mod reads;
mod restore_compaction;
mod skipping;
mod statistics;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod timed_tests;

use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use rocksdb::{ColumnFamily, DB, ReadOptions, Snapshot, WriteBatch};
use self_cell::self_cell;

use crate::codec::metadata::MetadataRow;
use crate::directory::TaskLease;
use crate::error::StateError;
use crate::overlay::{Change, CommittedStore};
use crate::range::{Cursor, Direction, KeyRange, RangeIter};
use crate::store::KeyValueStore;

use error::Scope;
use iter::{RocksCursor, Source};
pub use offline::{StoredRow, StoredStore, StoredTask};
pub(crate) use open::open;
pub(crate) use options::SharedMemory;
use reads::{MeasuredRead, Reader};

/// The families' handles, looked up once.
struct Families<'db> {
    metadata: &'db ColumnFamily,
    stores: Vec<&'db ColumnFamily>,
}

self_cell!(
    struct OpenDb {
        owner: DB,
        #[covariant]
        dependent: Families,
    }
);

/// A task's database. It closes when its last iterator or snapshot is dropped.
pub(crate) struct Database {
    /// Declared first, so that its thread releases the database before that closes.
    #[allow(dead_code, reason = "held for its `Drop`")]
    conversion: Option<conversion::Conversion>,
    db: Arc<OpenDb>,
    scope: Scope,
    /// The layout of each store's SST files.
    layouts: Vec<options::TableLayout>,
    /// The number of open tasks for which its options were chosen.
    open_tasks: usize,
    /// One for each store. Only those of expiring stores have an effect.
    expiries: Vec<expiry::Expiry>,
    read_options: ReadOptions,
    /// One for each store.
    read_counters: Vec<reads::ReadCounters>,
    /// The time of all threads in reads that missed the block cache.
    file_read_ns: AtomicU64,
    /// The options that it was opened with, if they keep statistics.
    statistics: Option<rocksdb::Options>,
    /// The number of live snapshots.
    snapshots: AtomicUsize,
    gaps: skipping::CommittedGaps,
    chain: Mutex<integrity::WriteChain>,
    /// Released after the database: fields are dropped in this order.
    lease: Arc<TaskLease>,
}

impl std::fmt::Debug for Database {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Database")
            .field("path", &self.scope.path)
            .finish_non_exhaustive()
    }
}

/// Changes that are written together.
pub(crate) struct Batch(WriteBatch);

impl Database {
    fn db(&self) -> &DB {
        self.db.borrow_owner()
    }

    fn metadata(&self) -> &ColumnFamily {
        self.db.borrow_dependent().metadata
    }

    fn family(&self, number: usize) -> Result<&ColumnFamily, StateError> {
        let unknown = || StateError::UnknownStore {
            task: self.scope.task.clone(),
            store: number.to_string(),
        };
        self.db
            .borrow_dependent()
            .stores
            .get(number)
            .copied()
            .ok_or_else(unknown)
    }

    pub(crate) fn path(&self) -> &Path {
        &self.scope.path
    }

    pub(crate) fn expire_packed_rows(&self, family: usize, time_ms: i64) {
        if let Some(expiry) = self.expiries.get(family) {
            expiry.advance(time_ms);
        }
    }

    pub(crate) fn batch(&self) -> Batch {
        Batch(WriteBatch::default())
    }

    /// Adds a store's change to the batch. The column family always exists, because it is created with the store.
    pub(crate) fn add(&self, batch: &mut Batch, family: usize, change: Change<'_>) {
        self.gaps.change(family, change);
        let Ok(family) = self.family(family) else { return };
        match change {
            Change::Put(key, value) => batch.0.put_cf(family, key, value),
            Change::Delete(key) => batch.0.delete_cf(family, key),
            Change::DeleteBelow(bound) => batch.0.delete_range_cf(family, &[][..], bound),
        }
    }

    pub(crate) fn add_row(&self, batch: &mut Batch, row: &MetadataRow<'_>) {
        batch.0.put_cf(self.metadata(), row.key(), row.value());
    }

    pub(crate) fn remove_row(&self, batch: &mut Batch, row: &MetadataRow<'_>) {
        batch.0.delete_cf(self.metadata(), row.key());
    }

    /// Adds the deletion of all of a store's rows. Returns its last key, for [`reclaim`](Self::reclaim).
    pub(crate) fn clear(&self, batch: &mut Batch, family: usize) -> Result<Option<Vec<u8>>, StateError> {
        let last = self.last_key(family)?;
        if let Some(last) = &last {
            let end = [last, &[0][..]].concat();
            batch.0.delete_range_cf(self.family(family)?, &[][..], &end);
        }
        Ok(last)
    }

    /// Returns the store's last key, or `None` if it is empty.
    fn last_key(&self, family: usize) -> Result<Option<Vec<u8>>, StateError> {
        let mut options = ReadOptions::default();
        options.set_total_order_seek(true);
        let mut iterator = self.db().raw_iterator_cf_opt(self.family(family)?, options);
        iterator.seek_to_last();
        iterator.status().map_err(|error| self.scope.error("read", error))?;
        Ok(iterator.key().map(<[u8]>::to_vec))
    }

    /// Frees a cleared store's disk space immediately, if it has no readers. Best effort.
    ///
    /// Covers only keys up to `last`, the last key that was cleared. Beyond it, one file may hold the tombstone of a
    /// row in another. RocksDB does not drop files that it is compacting, so that row could reappear.
    pub(crate) fn reclaim(self: &Arc<Self>, family: usize, last: &[u8]) {
        if self.snapshots.load(Ordering::Acquire) > 0 {
            return;
        }
        // Dropping files is durable immediately, so the batch that cleared the store must be made durable first.
        let reclaimed = self.seal_log().and_then(|()| {
            self.db()
                .delete_file_in_range_cf(self.family(family)?, &[][..], last)
                .map_err(|error| self.scope.error("reclaim", error))
        });
        if let Err(error) = reclaimed {
            tracing::debug!(task = %self.scope.task, %error, "cannot free the space of a cleared store now; compaction will");
        }
    }

    /// Makes all earlier writes durable against a power failure.
    pub(crate) fn sync(&self) -> Result<(), StateError> {
        self.db()
            .flush_wal(true)
            .map_err(|error| self.scope.error("sync", error))
    }

    /// Visits the rows of the metadata family.
    pub(crate) fn metadata_rows(
        &self,
        visit: &mut dyn FnMut(&[u8], &[u8]) -> Result<(), StateError>,
    ) -> Result<(), StateError> {
        let mut iterator = self.db().raw_iterator_cf(self.metadata());
        iterator.seek_to_first();
        while let Some((key, value)) = iterator.item() {
            visit(key, value)?;
            iterator.next();
        }
        iterator.status().map_err(|error| self.scope.error("read", error))
    }

    pub(crate) fn snapshot(self: &Arc<Self>) -> DatabaseSnapshot {
        self.snapshots.fetch_add(1, Ordering::AcqRel);
        DatabaseSnapshot(SnapshotCell::new(Arc::clone(self), |database| database.db().snapshot()))
    }

    /// Returns a property by its Kafka Streams metric name.
    pub(crate) fn property(&self, family: usize, name: &str) -> Option<u64> {
        if !crate::spec::PROPERTY_NAMES.contains(&name) {
            return None;
        }
        let family = self.family(family).ok()?;
        self.db()
            .property_int_value_cf(family, &format!("rocksdb.{name}"))
            .ok()?
    }

    fn get(&self, family: usize, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        let measured = MeasuredRead::start();
        let found = self
            .db()
            .get_pinned_cf_opt(&self.family(family)?, key, &self.read_options);
        measured.finish(self, family, Reader::StreamThread);
        let value = found.map_err(|error| self.scope.error("read", error))?;
        read(value.as_deref());
        Ok(())
    }
}

self_cell!(
    struct SnapshotCell {
        owner: Arc<Database>,
        #[covariant]
        dependent: Snapshot,
    }
);

/// The database at one moment.
pub(crate) struct DatabaseSnapshot(SnapshotCell);

impl std::fmt::Debug for DatabaseSnapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("DatabaseSnapshot").field(self.database()).finish()
    }
}

impl Drop for DatabaseSnapshot {
    fn drop(&mut self) {
        self.database().snapshots.fetch_sub(1, Ordering::AcqRel);
    }
}

impl DatabaseSnapshot {
    fn database(&self) -> &Database {
        self.0.borrow_owner()
    }

    pub(crate) fn get(&self, family: usize, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        let database = self.database();
        let measured = MeasuredRead::start();
        let found = self.0.borrow_dependent().get_pinned_cf(database.family(family)?, key);
        measured.finish(database, family, Reader::Other);
        let value = found.map_err(|error| database.scope.error("read", error))?;
        read(value.as_deref());
        Ok(())
    }

    pub(crate) fn cursor(
        self: &Arc<Self>,
        family: usize,
        range: &KeyRange,
        direction: Direction,
    ) -> Result<Box<dyn Cursor>, StateError> {
        Ok(Box::new(RocksCursor::new(
            Source::Snapshot(Arc::clone(self)),
            family,
            range,
            direction,
        )?))
    }
}

/// One store's family.
#[derive(Debug, Clone)]
pub(crate) struct RocksFamily {
    database: Arc<Database>,
    number: usize,
}

impl RocksFamily {
    pub(crate) fn new(database: Arc<Database>, number: usize) -> Self {
        Self { database, number }
    }
}

impl CommittedStore for RocksFamily {
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        self.database.get(self.number, key, read)
    }

    fn cursor(&self, range: &KeyRange, direction: Direction) -> Result<Box<dyn Cursor>, StateError> {
        skipping::SkippingCursor::open(self, range, direction)
    }

    fn write(&mut self, changes: &mut dyn FnMut(&mut dyn FnMut(Change<'_>))) -> Result<(), StateError> {
        let mut batch = self.database.batch();
        changes(&mut |change| self.database.add(&mut batch, self.number, change));
        self.database.write(batch)
    }
}

/// Writes without an overlay, so every write is a separate batch.
impl KeyValueStore for RocksFamily {
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        CommittedStore::get(self, key, read)
    }

    fn put(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError> {
        let change = value.map_or(Change::Delete(key), |value| Change::Put(key, value));
        CommittedStore::write(self, &mut |sink| sink(change))
    }

    fn range(
        &mut self,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        direction: Direction,
    ) -> Result<RangeIter, StateError> {
        let range = KeyRange::new(lower, upper);
        let cursors = if range.is_empty() {
            Vec::new()
        } else {
            vec![self.cursor(&range, direction)?]
        };
        Ok(RangeIter::merge(cursors, direction))
    }

    fn delete_below(&mut self, bound: &[u8]) -> Result<(), StateError> {
        CommittedStore::write(self, &mut |sink| sink(Change::DeleteBelow(bound)))
    }
}

/// An opened database, and where its predecessor was set aside if that could not be opened.
#[derive(Debug)]
pub(crate) struct Opened {
    pub(crate) database: Arc<Database>,
    pub(crate) set_aside: Option<PathBuf>,
}
