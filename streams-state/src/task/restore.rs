//! Restores a store from its changelog, directly into the base.

use std::borrow::Cow;

use super::TaskState;
use super::key_layout::{Found, Layout};
use super::sst_file::{FEW, File, Unwritten};
use crate::codec::metadata::MetadataRow;
use crate::codec::window_key::bucket_of;
use crate::error::StateError;
use crate::metadata::StoreMetadata;
use crate::overlay::Change;
use crate::snapshot::Place;
use crate::spec::StoreId;

/// A changelog record to restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RestoredRow<'r> {
    /// The changelog key.
    pub key: &'r [u8],
    /// The record's timestamp (ms since the Unix epoch), if the store keeps it as a prefix of the value.
    pub time_ms: Option<i64>,
    /// The value; `None` deletes.
    pub value: Option<&'r [u8]>,
}

impl TaskState {
    /// Applies changelog records (key, and value or tombstone) in offset order, and stores the position after them, in
    /// one batch.
    ///
    /// # Errors
    /// Fails without applying anything if the store is unknown or has uncommitted writes, a window key is malformed, or
    /// the storage cannot be written.
    pub fn restore<'r>(
        &mut self,
        id: StoreId,
        records: impl IntoIterator<Item = (&'r [u8], Option<&'r [u8]>)>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        let row = |(key, value)| RestoredRow {
            key,
            time_ms: None,
            value,
        };
        self.restore_rows(id, records.into_iter().map(row), metadata)
    }

    /// Like [`restore`](Self::restore), for values with a timestamp prefix. A full restore allocates nothing per row.
    ///
    /// # Errors
    /// As [`restore`](Self::restore).
    pub fn restore_rows<'r>(
        &mut self,
        id: StoreId,
        records: impl IntoIterator<Item = RestoredRow<'r>>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        if self.is_versioned(id) || self.default_ttl_ms(id).is_some() {
            return match records.into_iter().next() {
                None if self.defers_index(id)? => self.restore_expiring(id, [], metadata),
                None => self.restore_gathered(id, metadata, |_| Ok(())),
                Some(_) => {
                    Err(self.out_of_order("cannot restore a versioned or expiring store from rows without timestamps"))
                }
            };
        }
        self.check_idle(id)?;
        self.check_disk()?;
        let (spec, place) = self.shape.store(id)?;
        // If the store already has rows, apply every record. A skipped deletion would leave its row there indefinitely.
        let store = self.store(id)?;
        let restored_from = if store.from_zero { store.restored_from } else { 0 };
        let (layout, place) = (Layout::of(spec.kind, restored_from), *place);
        let outlives = matches!(place, Place::Durable(_)) || (self.disk.is_some() && spec.persistent);
        if outlives && self.store(id)?.from_zero {
            return self.restore_in_bulk(id, place, layout, records, metadata);
        }
        let mut rows = Vec::new();
        for record in records {
            if let Some(key) = layout.local_key(&spec.name, record.key)? {
                rows.push((key, stored_value(&record)));
            }
        }
        let changes = rows.iter().map(|(key, value)| change_of(key, value.as_deref()));
        match (place, &self.database) {
            (Place::Durable(family), Some(database)) => {
                let mut batch = database.batch();
                changes.for_each(|change| database.add(&mut batch, family, change));
                database.add_row(&mut batch, &MetadataRow::Store(&spec.name, metadata));
                database.write(batch)?;
            }
            _ => self.change_memory(place, |store| changes.for_each(|change| store.change(change))),
        }
        self.metadata.set_store(id, Some(metadata));
        self.store_mut(id)?.rows_from = 0;
        self.save();
        Ok(())
    }

    /// Buffers the rows, and submits them to be written as a file once they use enough memory.
    pub(super) fn restore_in_bulk<'r>(
        &mut self,
        id: StoreId,
        place: Place,
        layout: Layout,
        records: impl IntoIterator<Item = RestoredRow<'r>>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        self.check_writes(id)?;
        let bulk = &mut self.store_mut(id)?.bulk;
        let before = bulk.len();
        for record in records {
            let time = record.time_ms.map(i64::to_be_bytes);
            let head = time.as_ref().map_or(&[][..], |time| &time[..]);
            let mut found = Found::Wrong;
            let key = |out: &mut Vec<u8>| {
                found = layout.write_local_key(record.key, out);
                found == Found::Live
            };
            if !bulk.add_with(key, record.value.map(|value| (head, value))) && found != Found::Dead {
                bulk.truncate(before);
                let (spec, _) = self.shape.store(id)?;
                return Err(layout.refused(&spec.name, record.key));
            }
        }
        let gathered = bulk.bytes();
        self.metadata.set_store(id, Some(metadata));
        if gathered >= self.file_bytes(id)? {
            self.write_bulk(id, place)?;
        }
        Ok(())
    }

    /// Makes restores skip the time buckets of a window or session store that [`expire_windows`](Self::expire_windows)
    /// would drop for `live_from_ms` (milliseconds of event time). 0 restores all of them. Has no effect on a store
    /// without buckets.
    ///
    /// # Errors
    /// Unknown store.
    pub fn restore_from(&mut self, id: StoreId, live_from_ms: i64) -> Result<(), StateError> {
        if let Ok(bucket_ms) = self.shape.bucket_ms(id) {
            self.store_mut(id)?.restored_from = bucket_of(live_from_ms, bucket_ms);
        }
        Ok(())
    }

    /// Returns the memory size of one file's rows.
    pub(super) fn file_bytes(&mut self, id: StoreId) -> Result<usize, StateError> {
        if let Some(bytes) = self.bulk_bytes {
            return Ok(bytes);
        }
        let sst_writers = std::sync::Arc::clone(&self.sst_writers);
        let store = self.store_mut(id)?;
        Ok(store
            .gathering
            .get_or_insert_with(|| sst_writers.gather())
            .file_bytes(store.files == 0))
    }

    /// Writes the buffered rows and then their position, possibly in the background. Rows that cannot be written stay
    /// buffered, because the in-memory position is already past them and a restore that continues with this state does
    /// not read them again.
    fn write_bulk(&mut self, id: StoreId, place: Place) -> Result<(), StateError> {
        let few_bytes = FEW.min(self.file_bytes(id)?);
        let Some(progress) = self.store_metadata(id).copied() else {
            return Ok(());
        };
        let (spec, _) = self.shape.store(id)?;
        let (name, sst_writers) = (spec.name.clone(), std::sync::Arc::clone(&self.sst_writers));
        let (Place::Durable(family), Some(database)) = (place, self.database.clone()) else {
            return self.write_bulk_to_memory(id, place, progress);
        };
        let store = self.store_mut(id)?;
        store.files += 1;
        let file = File {
            database,
            family,
            store: name,
            number: store.files,
            rows: store.bulk.take(),
            few_bytes,
            progress,
        };
        let before = store.writing.take();
        match store
            .gathering
            .get_or_insert_with(|| sst_writers.gather())
            .write(file, before)
        {
            Ok(writing) => {
                store.writing = writing;
                Ok(())
            }
            Err(unwritten) => Err(self.take_back(id, *unwritten)),
        }
    }

    fn write_bulk_to_memory(&mut self, id: StoreId, place: Place, progress: StoreMetadata) -> Result<(), StateError> {
        self.check_disk()?;
        let mut rows = self.store_mut(id)?.bulk.take();
        rows.sort();
        self.change_memory(place, |store| {
            rows.iter().for_each(|(key, value)| store.change(change_of(key, value)));
        });
        self.store_mut(id)?.in_files = Some(progress);
        self.save();
        Ok(())
    }

    /// Checks whether a background write has failed.
    fn check_writes(&mut self, id: StoreId) -> Result<(), StateError> {
        let store = self.store_mut(id)?;
        match store.writing.take() {
            Some(writing) if writing.is_done() => writing.wait().map_err(|unwritten| self.take_back(id, *unwritten)),
            going_on => {
                store.writing = going_on;
                Ok(())
            }
        }
    }

    fn wait_for_writing(&mut self, id: StoreId) -> Result<(), StateError> {
        match self.store_mut(id)?.writing.take() {
            Some(writing) => writing.wait().map_err(|unwritten| self.take_back(id, *unwritten)),
            None => Ok(()),
        }
    }

    #[cold]
    fn take_back(&mut self, id: StoreId, Unwritten { rows, error }: Unwritten) -> StateError {
        if rows.is_none() {
            // Rows were lost, so the restore must start over.
            self.metadata.set_store(id, None);
        }
        if let Ok(store) = self.store_mut(id) {
            match rows {
                Some(rows) => store.bulk.put_back(rows),
                None => store.bulk.clear(),
            }
        }
        error.unwrap_or_else(|| StateError::Storage {
            task: self.shape.task.clone(),
            action: "write an SST file",
            source: "the writer thread panicked".into(),
        })
    }

    /// Starts writing a full restore's remaining rows in the background. Returns `true` if all are written. This
    /// lets many stores write their last files concurrently; [`finish_full_restore`](Self::finish_full_restore) waits.
    ///
    /// # Errors
    /// Unknown store, or the storage could not be written. The rows then stay buffered.
    pub fn settle_full_restore(&mut self, id: StoreId) -> Result<bool, StateError> {
        self.write_buffered(id)?;
        if self.store(id)?.writing.is_some() {
            return Ok(false);
        }
        let has_more = self.buffer_index(id)?;
        self.write_buffered(id)?;
        Ok(!has_more)
    }

    fn write_buffered(&mut self, id: StoreId) -> Result<(), StateError> {
        self.check_writes(id)?;
        let place = self.shape.store(id)?.1;
        let store = self.store(id)?;
        if store.from_zero && store.bulk.len() > 0 {
            self.write_bulk(id, place)?;
        }
        Ok(())
    }

    /// Suspends a full restore and writes its buffered rows, so that the next one resumes after them, even after a
    /// restart. Does nothing if no full restore is in progress.
    ///
    /// # Errors
    /// Unknown store, or the storage could not be written. The rows since the last file must then be read again.
    pub fn keep_full_restore(&mut self, id: StoreId) -> Result<(), StateError> {
        self.write_buffered(id)?;
        self.wait_for_writing(id)
    }

    /// Starts a full restore: marks the store, empties it and clears its position in one batch. Until
    /// [`TaskState::finish_full_restore`], a restart that finds the mark starts over with an empty store. If rows have
    /// already reached the disk in files, it resumes after them instead, and [`TaskState::store_metadata`] reports
    /// their position.
    ///
    /// # Errors
    /// Fails if the store is unknown or has uncommitted writes, or the storage cannot be written.
    pub fn begin_full_restore(&mut self, id: StoreId) -> Result<(), StateError> {
        self.check_idle(id)?;
        self.check_disk()?;
        if let Some(writing) = self.store_mut(id)?.writing.take() {
            // This write belongs to an earlier restore, whose rows are no longer needed.
            let _ = writing.wait();
        }
        let (spec, place) = self.shape.store(id)?;
        if let (Place::Durable(family), Some(database)) = (place, &self.database) {
            let mut batch = database.batch();
            database.add_row(&mut batch, &MetadataRow::FromZero(&spec.name, None));
            database.remove_row(&mut batch, &MetadataRow::Store(&spec.name, NO_METADATA));
            let last = database.clear(&mut batch, *family)?;
            database.write(batch)?;
            if let Some(last) = last {
                database.reclaim(*family, &last);
            }
        }
        self.change_memory(*place, crate::memory::MemoryStore::clear);
        self.metadata.set_store(id, None);
        let store = self.store_mut(id)?;
        store.from_zero = true;
        store.expired_below = 0;
        store.index = super::expiring::IndexProgress::NotStarted;
        store.bulk.clear();
        (store.in_files, store.files) = (None, 0);
        store.rows_from = 0;
        self.save();
        Ok(())
    }

    /// Finishes a full restore: stores the position and removes the mark in one batch.
    ///
    /// # Errors
    /// Fails if no full restore was started, or the storage cannot be written.
    pub fn finish_full_restore(&mut self, id: StoreId, metadata: StoreMetadata) -> Result<(), StateError> {
        if !self.store(id)?.from_zero {
            return Err(self.out_of_order("cannot finish a full restore that was not started"));
        }
        while !self.settle_full_restore(id)? {
            self.wait_for_writing(id)?;
        }
        let (spec, place) = self.shape.store(id)?;
        if let (Place::Durable(family), Some(database)) = (place, &self.database) {
            let mut batch = database.batch();
            database.add_row(&mut batch, &MetadataRow::Store(&spec.name, metadata));
            database.remove_row(&mut batch, &MetadataRow::FromZero(&spec.name, None));
            database.write(batch)?;
            database.resume_compactions(*family);
        }
        self.metadata.set_store(id, Some(metadata));
        let store = self.store_mut(id)?;
        store.from_zero = false;
        store.bulk.clear();
        store.in_files = None;
        (store.gathering, store.files) = (None, 0);
        self.save();
        Ok(())
    }

    /// Returns `true` while a full restore is in progress.
    ///
    /// # Errors
    /// Unknown store.
    pub fn is_restoring_from_zero(&self, id: StoreId) -> Result<bool, StateError> {
        Ok(self.store(id)?.from_zero)
    }

    pub(super) fn change_memory(&self, place: Place, change: impl FnOnce(&mut crate::memory::MemoryStore)) {
        if let Place::Memory(number) = place {
            self.published.write(|committed| {
                if let Some(store) = committed.stores.get_mut(number) {
                    change(store);
                }
            });
        }
    }

    /// Prepares a store for writes that bypass its overlay.
    pub(super) fn check_idle(&mut self, id: StoreId) -> Result<(), StateError> {
        self.store_mut(id)?.overlay.base_mut().clear();
        let store = self.store(id)?;
        if store.overlay.is_dirty() || store.overlay.has_frozen() {
            return Err(
                self.out_of_order("cannot restore a store with uncommitted writes; apply or drop the epoch first")
            );
        }
        Ok(())
    }
}

/// A placeholder for deleting a metadata row, where only the key matters.
pub(super) const NO_METADATA: StoreMetadata = StoreMetadata {
    changelog_topic_id: None,
    position: 0,
    own_commit: false,
    applied_at_ms: 0,
};

fn change_of<'a>(key: &'a [u8], value: Option<&'a [u8]>) -> Change<'a> {
    value.map_or(Change::Delete(key), |value| Change::Put(key, value))
}

/// Returns a record's stored value, with its timestamp as a prefix if the store keeps timestamps.
fn stored_value<'r>(record: &RestoredRow<'r>) -> Option<Cow<'r, [u8]>> {
    let value = record.value?;
    Some(match record.time_ms {
        Some(time_ms) => Cow::Owned([&time_ms.to_be_bytes()[..], value].concat()),
        None => Cow::Borrowed(value),
    })
}
