//! Versioned stores of a task. Times are milliseconds of event time.

use super::{StoreView, TaskState};
use crate::RestoredVersion;
use crate::error::StateError;
use crate::metadata::StoreMetadata;
use crate::range::Direction;
use crate::spec::{StoreId, StoreKind};
use crate::versioned::{Version, VersionPut, VersionRow, Versioned};

impl TaskState {
    /// Returns a view of a versioned store.
    ///
    /// # Errors
    /// Unknown store, or not a versioned store.
    pub fn versioned(&mut self, id: StoreId) -> Result<Versioned<StoreView<'_>>, StateError> {
        let layout = self.shape.versions(id)?;
        let latest_ms = self.history_from_ms;
        Ok(Versioned::new(self.view(id)?, layout).counted_from(latest_ms))
    }

    /// Caps the time from which histories count at `stream_time_ms` (event time). Later records may be reprocessed over
    /// the rows that they wrote, and must find the same versions as before. By default, or with `i64::MAX`, histories
    /// count from the highest time written.
    pub fn count_histories_from(&mut self, stream_time_ms: i64) {
        self.history_from_ms = stream_time_ms;
    }

    /// Returns `true` for a versioned store. Its changelog records are versions, so restore it with
    /// [`TaskState::restore_versions`].
    #[must_use]
    pub fn is_versioned(&self, id: StoreId) -> bool {
        matches!(self.shape.store(id), Ok((spec, _)) if matches!(spec.kind, StoreKind::Versioned { .. }))
    }

    /// Adds a version in the open epoch, as [`Versioned::put`].
    ///
    /// # Errors
    /// Unknown store, not a versioned store, a negative time, or the storage could not be read.
    pub fn version_put(
        &mut self,
        id: StoreId,
        key: &[u8],
        from_ms: i64,
        value: Option<&[u8]>,
    ) -> Result<VersionPut, StateError> {
        let put = self.versioned(id)?.put(key, from_ms, value);
        put.map_err(|error| match error {
            StateError::InvalidWindowKey { reason, .. } => StateError::InvalidWindowKey {
                store: self
                    .shape
                    .store(id)
                    .map(|(spec, _)| spec.name.clone())
                    .unwrap_or_default(),
                reason,
            },
            other => other,
        })
    }

    /// Calls `read` once with the latest version of a key, like [`Versioned::get`].
    ///
    /// # Errors
    /// As [`TaskState::version_put`].
    pub fn version_get(
        &mut self,
        id: StoreId,
        key: &[u8],
        read: &mut dyn FnMut(Option<Version<'_>>),
    ) -> Result<(), StateError> {
        self.versioned(id)?.get(key, read)
    }

    /// Returns the version of a key that was valid at `as_of_ms`, like [`Versioned::get_as_of`].
    ///
    /// # Errors
    /// As [`TaskState::version_put`].
    pub fn version_as_of(&mut self, id: StoreId, key: &[u8], as_of_ms: i64) -> Result<Option<VersionRow>, StateError> {
        self.versioned(id)?.get_as_of(key, as_of_ms)
    }

    /// Returns the versions of a key between two times, like [`Versioned::versions`].
    ///
    /// # Errors
    /// As [`TaskState::version_put`].
    pub fn versions(
        &mut self,
        id: StoreId,
        key: &[u8],
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<Vec<VersionRow>, StateError> {
        self.versioned(id)?.versions(key, from_ms, to_ms, direction)
    }

    /// Drops versions older than the store's history, in the open epoch. Buckets with rows in a frozen epoch wait for a
    /// later call. Costs nothing until another bucket expires.
    ///
    /// # Errors
    /// As [`TaskState::version_put`].
    pub fn expire_versions(&mut self, id: StoreId) -> Result<(), StateError> {
        let layout = self.shape.versions(id)?;
        let observed_ms = self.versioned(id)?.observed_ms()?;
        let latest_ms = observed_ms.min(self.history_from_ms);
        let live_from_ms = latest_ms.saturating_sub(layout.history_retention_ms);
        let first_live = layout.first_live_bucket(live_from_ms);
        let store = self.store_mut(id)?;
        if first_live <= store.expired_below {
            return Ok(());
        }
        let held = store.overlay.frozen_min().and_then(|key| key.first_chunk::<8>());
        if held.is_some_and(|held| u64::from_be_bytes(*held) < first_live) {
            return Ok(());
        }
        store.expired_below = first_live;
        self.versioned(id)?.expire(live_from_ms)
    }

    /// Applies a versioned store's changelog records (key, version start, value or tombstone) in offset order, and
    /// stores the position after them, in one batch. As in Java, versions older than the history are skipped.
    ///
    /// # Errors
    /// Fails without applying anything if the store is unknown, not versioned or has uncommitted writes, or on a
    /// storage error.
    pub fn restore_versions<'r>(
        &mut self,
        id: StoreId,
        records: impl IntoIterator<Item = (&'r [u8], i64, Option<&'r [u8]>)>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        let records = records
            .into_iter()
            .map(|(key, from_ms, value)| (key, (from_ms, from_ms), value));
        self.restore_scheduled_versions(id, records, metadata)
    }

    /// Like [`restore_versions`](Self::restore_versions), with the two times of [`Versioned::put_scheduled`].
    ///
    /// # Errors
    /// As [`restore_versions`](Self::restore_versions).
    pub fn restore_scheduled_versions<'r>(
        &mut self,
        id: StoreId,
        records: impl IntoIterator<Item = (&'r [u8], (i64, i64), Option<&'r [u8]>)>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        let versions = records
            .into_iter()
            .map(|(key, (known_ms, from_ms), value)| RestoredVersion {
                key,
                known_ms,
                from_ms,
                value,
                is_repaired: false,
            });
        self.restore_version_records(id, versions, metadata)
    }

    /// Like [`restore_versions`](Self::restore_versions), for records of which some may be repaired.
    ///
    /// # Errors
    /// As [`restore_versions`](Self::restore_versions).
    pub fn restore_version_records<'r>(
        &mut self,
        id: StoreId,
        records: impl IntoIterator<Item = RestoredVersion<'r>>,
        metadata: StoreMetadata,
    ) -> Result<(), StateError> {
        self.restore_gathered(id, metadata, |state| {
            let has_own_changelog = state.shape.store(id)?.0.has_own_changelog;
            let (mut versions, mut has_old_rows) = (state.versioned(id)?, false);
            for record in records {
                has_old_rows |= versions.restore(&record, record.is_repaired || has_own_changelog)?;
            }
            if has_old_rows {
                // Expired buckets can have rows again.
                state.store_mut(id)?.expired_below = 0;
            }
            state.expire_versions(id)
        })
    }
}
