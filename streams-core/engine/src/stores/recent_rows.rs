//! An in-memory index of a store's recent rows by key. It replaces a range scan per record in session windows,
//! sliding windows and stream-stream joins.

use rustc_hash::FxHashMap;

use crate::Window;

/// A key's memory cost in addition to its bytes: its table entry and two allocations.
const KEY_OVERHEAD_BYTES: usize = 144;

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

/// Lists every row whose time is after `complete_after_ms`, and the earlier rows of keys that have been scanned.
pub(super) struct RecentRows<T> {
    by_key: FxHashMap<Box<[u8]>, KeyRows<T>>,
    /// With `i64::MAX`, only scanned keys are listed.
    complete_after_ms: i64,
    latest_ms: i64,
    bytes: usize,
    /// Whether a row has been left out or dropped since the last [`take_omitted`](Self::take_omitted).
    has_omitted: bool,
}

struct KeyRows<T> {
    /// Sorted.
    rows: Vec<T>,
    /// The list has all of the key's rows from this time on.
    scanned_from_ms: Option<i64>,
}

impl<T> KeyRows<T> {
    fn is_scanned_at(&self, time_ms: i64) -> bool {
        self.scanned_from_ms.is_some_and(|from_ms| from_ms <= time_ms)
    }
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
            has_omitted: true,
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns a time that no row of the store is after.
    pub(super) fn latest_ms(&self) -> i64 {
        self.latest_ms.max(self.complete_after_ms)
    }

    /// Lists a row if the index covers its key and time.
    pub(super) fn insert(&mut self, key: &[u8], row: T) {
        let (time_ms, _) = row.order();
        self.latest_ms = self.latest_ms.max(time_ms);
        let is_recent = time_ms > self.complete_after_ms;
        match self.by_key.get_mut(key) {
            Some(list) if is_recent || list.is_scanned_at(time_ms) => {
                if let Err(at) = list.rows.binary_search_by_key(&row.order(), T::order) {
                    self.bytes += row.bytes();
                    list.rows.insert(at, row);
                }
            }
            None if is_recent => self.add_key(key, vec![row], None),
            _ => self.has_omitted = true,
        }
    }

    /// Lists the result of a scan: the key's stored rows from `from_ms` on, sorted. Rows that are listed already stay.
    pub(super) fn insert_scanned(&mut self, key: &[u8], from_ms: i64, rows: Vec<T>) {
        let Some(list) = self.by_key.get_mut(key) else {
            return self.add_key(key, rows, Some(from_ms));
        };
        list.scanned_from_ms = Some(from_ms);
        for row in rows {
            self.insert(key, row);
        }
    }

    fn add_key(&mut self, key: &[u8], rows: Vec<T>, scanned_from_ms: Option<i64>) {
        self.bytes += list_bytes(key, &rows);
        self.by_key.insert(key.into(), KeyRows { rows, scanned_from_ms });
    }

    /// Returns whether a row has been left out or dropped since the last call.
    pub(super) fn take_omitted(&mut self) -> bool {
        std::mem::take(&mut self.has_omitted)
    }

    pub(super) fn remove(&mut self, key: &[u8], row: &T) {
        if let Some(list) = self.by_key.get_mut(key)
            && let Ok(at) = list.rows.binary_search_by_key(&row.order(), T::order)
        {
            self.bytes -= list.rows.remove(at).bytes();
        }
    }

    /// Returns the rows of `key` from `from_ms` to `to_ms` (inclusive), or `None` if the store may have others.
    pub(super) fn find(&self, key: &[u8], from_ms: i64, to_ms: i64) -> Option<&[T]> {
        let list = self.by_key.get(key);
        if from_ms <= self.complete_after_ms && !list.is_some_and(|list| list.is_scanned_at(from_ms)) {
            return None;
        }
        let rows = list.map_or(&[][..], |list| &list.rows);
        let first = rows.partition_point(|row| row.order().0 < from_ms);
        let end = rows.partition_point(|row| row.order().0 <= to_ms);
        Some(rows.get(first..end).unwrap_or_default())
    }

    /// Drops the rows before `from_ms`.
    pub(super) fn keep_from(&mut self, from_ms: i64) {
        self.complete_after_ms = self.complete_after_ms.max(from_ms.saturating_sub(1));
        self.bytes = 0;
        self.has_omitted = true;
        self.by_key.retain(|key, KeyRows { rows, scanned_from_ms }| {
            rows.retain(|row| row.order().0 >= from_ms);
            *scanned_from_ms = scanned_from_ms.map(|scanned_ms| scanned_ms.max(from_ms));
            // A list that once was long must not keep that memory.
            rows.shrink_to(2 * rows.len());
            if !rows.is_empty() {
                self.bytes += list_bytes(key, rows);
            }
            !rows.is_empty()
        });
    }

    /// Frees all memory. Lookups scan the store until they have moved past the rows written so far.
    pub(super) fn clear(&mut self) {
        *self = Self::after(self.latest_ms());
    }
}

impl RecentRows<Window> {
    /// Returns whether the index covers the window's key and end, but does not list it.
    pub(super) fn rules_out(&self, key: &[u8], window: Window) -> bool {
        let listed = self.find(key, window.end_ms, window.end_ms);
        listed.is_some_and(|windows| !windows.contains(&window))
    }
}

fn list_bytes<T: RecentRow>(key: &[u8], rows: &[T]) -> usize {
    KEY_OVERHEAD_BYTES + key.len() + rows.iter().map(T::bytes).sum::<usize>()
}
