//! An in-memory index of a store's recent rows by key. It replaces a range scan per record in session windows and
//! stream-stream joins.

use rustc_hash::FxHashMap;

use crate::Window;

/// A key's memory cost in addition to its bytes: its table entry and two allocations.
const KEY_OVERHEAD_BYTES: usize = 128;

/// An entry of the index.
pub(super) trait RecentRow: Sized {
    /// Returns the time by which the row expires, and a number that orders a key's rows of the same time.
    fn order(&self) -> (i64, i64);

    /// Returns the memory that the entry takes.
    fn bytes(&self) -> usize {
        size_of::<Self>()
    }
}

/// A session. The index may list sessions that no longer exist, so the caller must read each one's row.
impl RecentRow for Window {
    fn order(&self) -> (i64, i64) {
        (self.end_ms, self.start_ms)
    }
}

/// Lists every row whose time is after `complete_after_ms`.
pub(super) struct RecentRows<T> {
    /// Each list is sorted.
    by_key: FxHashMap<Box<[u8]>, Vec<T>>,
    /// `i64::MAX` disables the index.
    complete_after_ms: i64,
    latest_ms: i64,
    bytes: usize,
}

impl<T: RecentRow> Default for RecentRows<T> {
    fn default() -> Self {
        Self::after(i64::MAX)
    }
}

impl<T: RecentRow> RecentRows<T> {
    /// Creates the index of a store that has no row after `latest_ms`.
    pub(super) fn after(latest_ms: i64) -> Self {
        RecentRows {
            by_key: FxHashMap::default(),
            complete_after_ms: latest_ms,
            latest_ms,
            bytes: 0,
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns a time that no row of the store is after.
    pub(super) fn latest_ms(&self) -> i64 {
        self.latest_ms.max(self.complete_after_ms)
    }

    /// Lists a row, unless it is listed already.
    pub(super) fn insert(&mut self, key: &[u8], row: T) {
        let (time_ms, _) = row.order();
        if time_ms <= self.complete_after_ms {
            return;
        }
        self.latest_ms = self.latest_ms.max(time_ms);
        let Some(rows) = self.by_key.get_mut(key) else {
            self.bytes += KEY_OVERHEAD_BYTES + key.len() + row.bytes();
            self.by_key.insert(key.into(), vec![row]);
            return;
        };
        if let Err(at) = rows.binary_search_by_key(&row.order(), T::order) {
            self.bytes += row.bytes();
            rows.insert(at, row);
        }
    }

    pub(super) fn remove(&mut self, key: &[u8], row: &T) {
        if let Some(rows) = self.by_key.get_mut(key)
            && let Ok(at) = rows.binary_search_by_key(&row.order(), T::order)
        {
            self.bytes -= rows.remove(at).bytes();
        }
    }

    /// Returns the rows of `key` from `from_ms` to `to_ms` (inclusive), or `None` if the store may have others.
    pub(super) fn find(&self, key: &[u8], from_ms: i64, to_ms: i64) -> Option<&[T]> {
        (from_ms > self.complete_after_ms).then(|| {
            let rows = self.by_key.get(key).map_or(&[][..], Vec::as_slice);
            let first = rows.partition_point(|row| row.order().0 < from_ms);
            let end = rows.partition_point(|row| row.order().0 <= to_ms);
            rows.get(first..end).unwrap_or_default()
        })
    }

    /// Drops the rows before `from_ms`.
    pub(super) fn keep_from(&mut self, from_ms: i64) {
        self.complete_after_ms = self.complete_after_ms.max(from_ms.saturating_sub(1));
        self.bytes = 0;
        self.by_key.retain(|key, rows| {
            rows.retain(|row| row.order().0 >= from_ms);
            // A list that once was long must not keep that memory.
            rows.shrink_to(2 * rows.len());
            if !rows.is_empty() {
                self.bytes += KEY_OVERHEAD_BYTES + key.len() + rows.iter().map(T::bytes).sum::<usize>();
            }
            !rows.is_empty()
        });
    }

    /// Frees all memory. Lookups scan the store until they have moved past the rows written so far.
    pub(super) fn clear(&mut self) {
        *self = Self::after(self.latest_ms());
    }
}
