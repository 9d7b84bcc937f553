//! An in-memory index of a cached session store's recent sessions by key. It replaces a range scan per record.

use rustc_hash::FxHashMap;

use crate::Window;
use crate::codec::SessionKey;

/// A key's memory cost in addition to its bytes: its table entry and two allocations.
const KEY_OVERHEAD_BYTES: usize = 128;

/// Lists every session that ends after `complete_after_ms`. It may also list sessions that no longer exist, so the
/// caller must read each one's row.
pub(super) struct SessionIndex {
    /// Each list is ordered by end, then start.
    by_key: FxHashMap<Box<[u8]>, Vec<Window>>,
    /// `i64::MAX` disables the index.
    complete_after_ms: i64,
    latest_end_ms: i64,
    bytes: usize,
}

impl Default for SessionIndex {
    fn default() -> Self {
        Self::after(i64::MAX)
    }
}

fn order(window: &Window) -> (i64, i64) {
    (window.end_ms, window.start_ms)
}

impl SessionIndex {
    /// Creates the index of a store that has no session ending after `latest_end_ms`.
    pub(super) fn after(latest_end_ms: i64) -> Self {
        SessionIndex {
            by_key: FxHashMap::default(),
            complete_after_ms: latest_end_ms,
            latest_end_ms,
            bytes: 0,
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Lists a session that may be about to be written.
    pub(super) fn insert(&mut self, session: SessionKey<'_>) {
        if session.end_ms <= self.complete_after_ms {
            return;
        }
        self.latest_end_ms = self.latest_end_ms.max(session.end_ms);
        let window = Window::new(session.start_ms, session.end_ms);
        let Some(windows) = self.by_key.get_mut(session.key) else {
            self.by_key.insert(session.key.into(), vec![window]);
            self.bytes += KEY_OVERHEAD_BYTES + session.key.len() + size_of::<Window>();
            return;
        };
        if let Err(at) = windows.binary_search_by_key(&order(&window), order) {
            windows.insert(at, window);
            self.bytes += size_of::<Window>();
        }
    }

    /// Removes a session that is known not to exist.
    pub(super) fn remove(&mut self, key: &[u8], window: Window) {
        if let Some(windows) = self.by_key.get_mut(key)
            && let Ok(at) = windows.binary_search_by_key(&order(&window), order)
        {
            windows.remove(at);
            self.bytes -= size_of::<Window>();
        }
    }

    /// Returns the listed sessions of `key` that end at or after `from_end_ms` and start at or before `to_start_ms`, or
    /// `None` if the store may have others.
    pub(super) fn find(&self, key: &[u8], from_end_ms: i64, to_start_ms: i64) -> Option<Vec<Window>> {
        (from_end_ms > self.complete_after_ms).then(|| {
            let windows = self.by_key.get(key).map_or(&[][..], Vec::as_slice);
            let first = windows.partition_point(|window| window.end_ms < from_end_ms);
            let recent = windows.iter().skip(first).copied();
            recent.filter(|window| window.start_ms <= to_start_ms).collect()
        })
    }

    /// Drops the sessions that end before `from_end_ms`.
    pub(super) fn keep_from(&mut self, from_end_ms: i64) {
        self.complete_after_ms = self.complete_after_ms.max(from_end_ms.saturating_sub(1));
        self.bytes = 0;
        self.by_key.retain(|key, windows| {
            windows.retain(|window| window.end_ms >= from_end_ms);
            if !windows.is_empty() {
                self.bytes += KEY_OVERHEAD_BYTES + key.len() + size_of_val(windows.as_slice());
            }
            !windows.is_empty()
        });
    }

    /// Frees all memory. Lookups scan the store until they have moved past the sessions written so far.
    pub(super) fn clear(&mut self) {
        *self = Self::after(self.latest_end_ms.max(self.complete_after_ms));
    }
}
