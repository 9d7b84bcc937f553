//! A task's expiring stores. Times are milliseconds of event time.
//!
//! Keeping the expiry index exact takes a read before each write. A full restore avoids those reads: it writes only the
//! rows, as files, and then builds the index from one scan.

use std::ops::Bound;

use super::key_layout::Layout;
use super::{RestoredRow, StoreView, TaskState};
use crate::error::StateError;
use crate::expiring::{Expiring, NEVER_MS, PACK, PACKED, ROW, index_key, pack_key, pack_time_ms, stored_time};
use crate::metadata::StoreMetadata;
use crate::overlay::Change;
use crate::range::Direction;
use crate::snapshot::Place;
use crate::spec::{StoreId, StoreKind};
use crate::store::KeyValueStore;

/// How far a full restore has built the expiry index.
#[derive(Debug, Default)]
pub(super) enum IndexProgress {
    /// Any entries are left over from an interrupted restore.
    #[default]
    NotStarted,
    /// The rows up to this stored key have their entries.
    After(Box<[u8]>),
    Complete,
}

/// A changelog record of an expiring store. A row is its key, value and expiry time.
#[derive(Debug)]
pub enum ExpiringChange<'r> {
    /// One row, or its tombstone.
    Row(&'r [u8], Option<&'r [u8]>, i64),
    /// A pack's key and its rows.
    Pack(&'r [u8], Vec<(&'r [u8], Vec<u8>, i64)>),
    /// The tombstone of a pack.
    PackExpired(&'r [u8]),
}

impl TaskState {
    /// Returns a view of an expiring store.
    ///
    /// # Errors
    /// Unknown store, or not an expiring store.
    pub fn expiring(&mut self, id: StoreId) -> Result<Expiring<StoreView<'_>>, StateError> {
        self.shape.expiring(id)?;
        let is_compacted = matches!(self.shape.store(id)?.1, Place::Durable(_));
        let format = self.row_format;
        let mut rows = Expiring::new(self.view(id)?);
        rows.is_compacted = is_compacted;
        rows.format = format;
        Ok(rows)
    }

    /// Returns an expiring store's default time to live, or `None` for other kinds. Its changelog records have expiry
    /// times, so restore it with [`TaskState::restore_expiring`].
    #[must_use]
    pub fn default_ttl_ms(&self, id: StoreId) -> Option<i64> {
        match self.shape.store(id).ok()?.0.kind {
            StoreKind::Expiring { default_ttl_ms } => Some(default_ttl_ms),
            _ => None,
        }
    }

    /// Applies an expiring store's changelog records (key, value or tombstone, expiry time) in offset order, and stores
    /// the position after them. During a full restore, [`Expiring::dead`] is incomplete.
    ///
    /// # Errors
    /// Fails without applying anything if the store is unknown, of another kind or has uncommitted writes, or on a
    /// storage error.
    pub fn restore_expiring<'r>(
        &mut self,
        id: StoreId,
        records: impl IntoIterator<Item = (&'r [u8], Option<&'r [u8]>, i64)>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        let row = |(key, value, expires_ms)| ExpiringChange::Row(key, value, expires_ms);
        self.restore_expiring_changes(id, &Vec::from_iter(records.into_iter().map(row)), metadata)
    }

    /// Like [`restore_expiring`](Self::restore_expiring), for a changelog that can have packs.
    pub fn restore_expiring_changes(
        &mut self,
        id: StoreId,
        changes: &[ExpiringChange<'_>],
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        if self.defers_index(id)? {
            self.restore_expiring_in_bulk(id, changes, metadata)?;
        } else {
            self.restore_gathered(id, metadata, |state| {
                let mut rows = state.expiring(id)?;
                changes.iter().try_for_each(|change| match change {
                    ExpiringChange::Row(key, value, expires_ms) => rows.put(key, *value, *expires_ms),
                    ExpiringChange::Pack(pack, packed) => {
                        for (key, value, expires_ms) in packed {
                            rows.insert_packed(key, value, *expires_ms)?;
                        }
                        rows.put_pack(pack, packed.iter().map(|(key, ..)| *key))
                    }
                    ExpiringChange::PackExpired(pack) => rows.remove_pack(pack),
                })
            })?;
        }
        for change in changes {
            if let ExpiringChange::PackExpired(pack) = change {
                self.expire_packed_rows(id, pack_time_ms(pack));
            }
        }
        Ok(())
    }

    fn restore_expiring_in_bulk(
        &mut self,
        id: StoreId,
        changes: &[ExpiringChange<'_>],
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        self.check_idle(id)?;
        let (format, mut bytes) = (self.row_format, Vec::new());
        let mut append = |stored_ms: i64, value: &[u8]| {
            let start = bytes.len();
            format.append(stored_ms, value, &mut bytes);
            start..bytes.len()
        };
        let (place, store, mut rows) = (self.shape.store(id)?.1, self.store_mut(id)?, Vec::new());
        store.index = IndexProgress::NotStarted;
        for change in changes {
            match change {
                ExpiringChange::Row(key, value, expires_ms) => {
                    rows.push((*key, value.map(|value| append((*expires_ms).max(0), value))));
                }
                ExpiringChange::Pack(pack, packed) => {
                    store.bulk.add(&pack_key(pack), Some(&[]));
                    for (key, value, expires_ms) in packed {
                        rows.push((*key, Some(append((*expires_ms).max(0) | PACKED, value))));
                    }
                }
                ExpiringChange::PackExpired(pack) => store.bulk.add(&pack_key(pack), None),
            }
        }
        let records = rows.into_iter().map(|(key, range)| RestoredRow {
            key,
            time_ms: None,
            value: range.and_then(|range| bytes.get(range)),
        });
        self.restore_in_bulk(id, place, Layout::Expiring, records, metadata)
    }

    /// Lets compactions drop the packed rows that have expired by `time_ms`. That is not part of an epoch, so the time must be
    /// committed.
    pub fn expire_packed_rows(&self, id: StoreId, time_ms: i64) {
        if let (Ok((_, Place::Durable(family))), Some(database)) = (self.shape.store(id), &self.database) {
            database.expire_packed_rows(*family, time_ms);
        }
    }

    /// Returns whether the store is in a full restore that builds the expiry index at its end.
    pub(super) fn defers_index(&self, id: StoreId) -> Result<bool, StateError> {
        let is_durable = matches!(self.shape.store(id)?.1, Place::Durable(_));
        Ok(is_durable && self.default_ttl_ms(id).is_some() && self.store(id)?.from_zero)
    }

    /// Buffers the next file of index entries. Returns `false` if none are left. All rows must have been written.
    pub(super) fn buffer_index(&mut self, id: StoreId) -> Result<bool, StateError> {
        if !self.defers_index(id)? {
            return Ok(false);
        }
        let start = match &self.store(id)?.index {
            IndexProgress::Complete => return Ok(false),
            IndexProgress::After(key) => Bound::Excluded(key.clone()),
            IndexProgress::NotStarted => {
                self.delete_index(id)?;
                Bound::Included([ROW].into())
            }
        };
        let file_bytes = self.file_bytes(id)?;
        let start = start.as_ref().map(|key| &**key);
        let rows = self
            .view(id)?
            .range(start, Bound::Excluded(&[PACK]), Direction::Forward)?;
        let store = self.store_mut(id)?;
        for row in rows {
            let (stored_key, row) = row?;
            if let (Some(key), Some(expires_ms)) = (stored_key.get(1..), stored_time(&row))
                && expires_ms != NEVER_MS
                && expires_ms & PACKED == 0
            {
                store.bulk.add(&index_key(expires_ms, key), Some(&[]));
            }
            store.index = IndexProgress::After(stored_key);
            if store.bulk.bytes() >= file_bytes {
                return Ok(true);
            }
        }
        store.index = IndexProgress::Complete;
        Ok(store.bulk.len() > 0)
    }

    fn delete_index(&mut self, id: StoreId) -> Result<(), StateError> {
        let first = self.expiring(id)?.dead(NEVER_MS)?.next().transpose()?;
        let (Some(_), Place::Durable(family), Some(database)) = (first, self.shape.store(id)?.1, &self.database) else {
            return Ok(());
        };
        let mut batch = database.batch();
        database.add(&mut batch, family, Change::DeleteBelow(&[ROW]));
        database.write(batch)
    }
}
