//! Window stores of a task. Times are milliseconds of event time.

use std::ops::Bound;

use super::{StoreView, TaskState};
use crate::codec::window_key::{WindowKey, bucket_of};
use crate::error::StateError;
use crate::metadata::StoreMetadata;
use crate::range::Direction;
use crate::spec::StoreId;
use crate::store::{KeyValueStore, WindowStore, WindowStoreExt};
use crate::window::{WindowIter, WindowLayout, Windowed};

impl TaskState {
    /// Returns a view of a window store that implements [`WindowStore`].
    ///
    /// # Errors
    /// Unknown store, or not a window store.
    pub fn window(&mut self, id: StoreId) -> Result<Windowed<StoreView<'_>>, StateError> {
        let layout = self.shape.window(id)?;
        Ok(Windowed::new(self.view(id)?, layout))
    }

    /// Sets the value of `key` in the window that starts at `start_ms`, in the open epoch; `None` deletes it. With
    /// retained duplicates a row is added, and deletions are ignored (as in Java). Returns the row's sequence number,
    /// which belongs in its changelog key ([`crate::codec::window_key::WindowKey`]); `None` if nothing was written.
    ///
    /// # Errors
    /// Unknown store, not a window store, a negative start, or the storage could not be read.
    pub fn window_put(
        &mut self,
        id: StoreId,
        key: &[u8],
        start_ms: i64,
        value: Option<&[u8]>,
    ) -> Result<Option<u32>, StateError> {
        let written = self.window(id)?.put(key, start_ms, value);
        written.map_err(|error| match error {
            StateError::InvalidWindowKey { reason, .. } => {
                let store = self
                    .shape
                    .store(id)
                    .map(|(spec, _)| spec.name.clone())
                    .unwrap_or_default();
                StateError::InvalidWindowKey { store, reason }
            }
            other => other,
        })
    }

    /// Like [`TaskState::window_put`], for a caller that knows the row's sequence number, which saves a range scan.
    ///
    /// # Errors
    /// Unknown store, or not a window store.
    pub fn window_put_numbered(&mut self, id: StoreId, row: &WindowKey<'_>, value: &[u8]) -> Result<(), StateError> {
        let local_key = self.shape.window(id)?.local_key(row);
        self.view(id)?.put(&local_key, Some(value))
    }

    /// Returns the next sequence number for a key and start whose rows are numbered from 1 without gaps. It needs no scan.
    ///
    /// # Errors
    /// As [`TaskState::window_fetch`].
    pub fn next_window_sequence(&self, id: StoreId, key: &[u8], start_ms: i64) -> Result<u32, StateError> {
        let (layout, rows) = (self.shape.window(id)?, &self.store(id)?.overlay);
        // Doubles the number until it is free, and then bisects.
        let (mut taken, mut free) = (0_u32, u32::MAX);
        while free - taken > 1 {
            let sequence = taken + taken.clamp(1, (free - taken) / 2);
            let row = WindowKey {
                key,
                start_ms,
                sequence,
            };
            rows.get(&layout.local_key(&row), &mut |value| match value {
                Some(_) => taken = sequence,
                None => free = sequence,
            })?;
        }
        Ok(free)
    }

    /// Returns an upper bound of the stored window starts or session ends: the last millisecond of the newest time
    /// bucket, or -1 if the store is empty.
    ///
    /// # Errors
    /// Unknown store, neither a window nor a session store, or the storage could not be read.
    pub fn latest_window_ms(&mut self, id: StoreId) -> Result<i64, StateError> {
        let width_ms = self.shape.bucket_ms(id)?;
        let start_ms = self.newest_bucket(id)?.map(|bucket| bucket.saturating_mul(width_ms));
        Ok(start_ms.map_or(-1, |start_ms| start_ms.saturating_add(width_ms - 1)))
    }

    fn newest_bucket(&mut self, id: StoreId) -> Result<Option<i64>, StateError> {
        let mut rows = self
            .view(id)?
            .range(Bound::Unbounded, Bound::Unbounded, Direction::Reverse)?;
        let newest = rows.next_row()?.and_then(|(key, _)| key.first_chunk::<8>().copied());
        Ok(newest.map(|bucket| i64::try_from(u64::from_be_bytes(bucket)).unwrap_or(i64::MAX)))
    }

    /// Calls `read` once with the value of `key` in the window that starts at `start_ms`.
    ///
    /// # Errors
    /// Unknown store, not a window store, or the storage could not be read.
    pub fn window_fetch(
        &self,
        id: StoreId,
        key: &[u8],
        start_ms: i64,
        read: &mut dyn FnMut(Option<&[u8]>),
    ) -> Result<(), StateError> {
        let local = self.shape.window(id)?.row_key(key, start_ms);
        self.store(id)?.overlay.get(&local, read)
    }

    /// Returns a key's rows whose windows start from `from_ms` to `to_ms` (inclusive), ordered by time.
    ///
    /// # Errors
    /// As [`TaskState::window_fetch`].
    pub fn window_fetch_key(
        &mut self,
        id: StoreId,
        key: &[u8],
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<WindowIter, StateError> {
        self.window(id)?.fetch_key(key, from_ms, to_ms, direction)
    }

    /// Returns the rows in a key range whose windows start from `from_ms` to `to_ms` (inclusive), ordered by time
    /// bucket, key, start and sequence number.
    ///
    /// # Errors
    /// As [`TaskState::window_fetch`].
    pub fn window_fetch_range(
        &mut self,
        id: StoreId,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<WindowIter, StateError> {
        self.window(id)?.fetch_range(lower, upper, from_ms, to_ms, direction)
    }

    /// Returns the rows of all keys whose windows start from `from_ms` to `to_ms` (inclusive).
    ///
    /// # Errors
    /// As [`TaskState::window_fetch`].
    pub fn window_fetch_all(
        &mut self,
        id: StoreId,
        from_ms: i64,
        to_ms: i64,
        direction: Direction,
    ) -> Result<WindowIter, StateError> {
        self.window(id)?.fetch_all(from_ms, to_ms, direction)
    }

    /// Drops, in the open epoch, the buckets in which no window starts (or no session ends) at or after `live_from_ms`.
    /// Returns how many were not empty. The store never hides or drops a row itself: the caller knows what is closed
    /// *and* emitted for all its users. Buckets with rows in a frozen epoch wait for a later call.
    ///
    /// Costs nothing until another bucket expires.
    ///
    /// # Errors
    /// Unknown store, neither a window nor a session store, or the storage could not be read.
    pub fn expire_windows(&mut self, id: StoreId, live_from_ms: i64) -> Result<u64, StateError> {
        // The bucket is the key prefix in both window and session stores.
        let layout = WindowLayout {
            segment_interval_ms: self.shape.bucket_ms(id)?,
            retain_duplicates: false,
        };
        let store = self.store_mut(id)?;
        let held = store
            .overlay
            .frozen_min()
            .and_then(|key| key.first_chunk::<8>())
            .copied()
            .map(u64::from_be_bytes);
        let first_live = layout.first_live_bucket(live_from_ms).min(held.unwrap_or(u64::MAX));
        if first_live <= store.expired_below {
            return Ok(0);
        }
        let live_from_ms = i64::try_from(first_live)
            .unwrap_or(i64::MAX)
            .saturating_mul(layout.segment_interval_ms);
        let mut rows = Windowed::new(&mut store.overlay as &mut dyn KeyValueStore, layout);
        let buckets = rows.expire_from(store.rows_from, live_from_ms)?;
        store.expired_below = first_live;
        store.rows_from = first_live;
        Ok(buckets)
    }

    /// Like [`expire_windows`](Self::expire_windows) for a standby replica, which has no epochs: drops the buckets
    /// immediately, and stores `metadata`. Has no effect on a store without windows.
    ///
    /// # Errors
    /// Fails if the store has uncommitted writes, or on a storage error.
    pub fn expire_copied(&mut self, id: StoreId, live_from_ms: i64, metadata: StoreMetadata) -> Result<(), StateError> {
        let Ok(bucket_ms) = self.shape.bucket_ms(id) else {
            return Ok(());
        };
        if bucket_of(live_from_ms, bucket_ms) <= self.store(id)?.expired_below {
            return Ok(());
        }
        self.restore_gathered(id, metadata, |state| state.expire_windows(id, live_from_ms).map(drop))
    }
}
