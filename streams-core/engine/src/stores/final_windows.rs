//! Shortcuts for a store of time windows that has only final results.
//!
//! A window whose rows are all in the cache is emitted from there. On a backlog, a window can also open, close and expire
//! between two flushes. Nothing needs its rows then, so they are neither stored nor logged.

use std::collections::BTreeMap;
use std::ops::Range;

use streams_state::sorted_by_key;

use super::cache::Held;
use super::layout::{Layout, WindowLayout};
use super::managed::ValueAndTimestamp;
use super::typed::TypedStore;
use super::window_rows::WindowRows;
use crate::Windowed;
use crate::error::{Error, ProcessResult, bug};
use crate::metrics::meters::StoreOp;
use crate::processor::{Lookahead, ReadAhead, TaskContext};

pub(super) struct FinalWindows {
    /// No row of a window with a later start has been written.
    written_until_ms: i64,
    /// The cache slots of the windows that await emission, by start. They are valid after the store's `cached_after_ms`. Empty if
    /// a `suppress` emits the results.
    slots: BTreeMap<i64, Vec<u32>>,
    /// Like `slots`, for the windows that have closed and not expired.
    closed: BTreeMap<i64, Vec<u32>>,
    /// The rows of earlier windows have expired and left the cache.
    expired_before_ms: i64,
}

impl FinalWindows {
    fn add_slot(&mut self, start_ms: i64, at: u32) {
        self.slots.entry(start_ms).or_default().push(at);
    }

    /// Closes the windows that start up to `to_ms`, and forgets those whose slots are no longer valid.
    fn close(&mut self, to_ms: i64, cached_after_ms: i64) {
        while let Some(window) = self.slots.first_entry().filter(|window| *window.key() <= to_ms) {
            let (start_ms, mut slots) = window.remove_entry();
            self.closed.entry(start_ms).or_default().append(&mut slots);
        }
        self.closed = self.closed.split_off(&cached_after_ms.saturating_add(1));
    }
}

/// Not generic, so that applications do not compile the sort again.
fn in_key_order<'k>(slots: &[u32], key_of: &dyn Fn(u32) -> &'k [u8]) -> Vec<u32> {
    sorted_by_key(slots.iter().copied(), key_of)
}

/// Turns the shortcuts on. Call it before the store is used. Unless a `suppress` reads the store, emit with [`ClosedWindows`].
pub fn expect_final_results<K: 'static, V: 'static>(store: &TypedStore<WindowLayout<K>, V>) {
    store.final_windows.replace(store.is_cached().then(|| FinalWindows {
        written_until_ms: -1,
        slots: BTreeMap::new(),
        closed: BTreeMap::new(),
        expired_before_ms: 0,
    }));
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Notes the slot of a new row in a window that is entirely in the cache.
    pub(super) fn note_new_row(&self, start_ms: i64, at: u32) {
        if let Some(windows) = &mut *self.final_windows.borrow_mut()
            && self.deferral.get().is_none()
        {
            windows.add_slot(start_ms, at);
        }
    }

    pub(super) fn note_written_row(&self, key: &[u8]) {
        if let Some(windows) = &mut *self.final_windows.borrow_mut()
            && let Some(start_ms) = self.layout.bucket_time_ms(key)
        {
            windows.written_until_ms = windows.written_until_ms.max(start_ms);
        }
    }

    /// Returns the starts of the windows that a flush can discard. None has a stored row, so a query never sees part of one.
    pub(super) fn discardable_starts(&self, cx: &mut TaskContext) -> Range<i64> {
        let windows = self.final_windows.borrow();
        let Some(windows) = windows.as_ref().filter(|_| self.own_writes.are_all(cx)) else {
            return 0..0;
        };
        let stored_until_ms = windows.written_until_ms.max(self.cached_after_ms.get());
        let live_from_ms = cx.outlived(|cx| self.live_from(cx)).unwrap_or(0);
        let first_open_ms = windows.slots.keys().next().copied().unwrap_or(i64::MAX);
        stored_until_ms.saturating_add(1)..live_from_ms.min(first_open_ms)
    }

    /// Returns the cache slots of the windows that expire now, or `None` if the whole cache must be searched for them.
    pub(super) fn take_expired_slots(&self, cx: &TaskContext, live_from_ms: i64) -> Option<Vec<u32>> {
        let mut windows = self.final_windows.borrow_mut();
        let windows = windows.as_mut().filter(|_| self.deferral.get().is_none())?;
        let from_ms = std::mem::replace(&mut windows.expired_before_ms, live_from_ms);
        let live = windows.closed.split_off(&live_from_ms);
        let expired = std::mem::replace(&mut windows.closed, live);
        self.has_cached_all_from(cx, from_ms)
            .then(|| expired.into_values().flatten().collect())
    }

    fn has_cached_all_from(&self, cx: &TaskContext, start_ms: i64) -> bool {
        start_ms > self.cached_after_ms.get() && self.own_writes.are_all(cx)
    }
}

/// Returns the end of the first window that has a row, starts at or after `from_ms`, and ends at or after `from_end_ms`.
///
/// # Errors
/// Fails if rows cannot be read.
pub fn first_window_end_ms<K: 'static, V: 'static>(
    store: &TypedStore<WindowLayout<K>, V>,
    cx: &mut TaskContext,
    from_ms: i64,
    from_end_ms: i64,
) -> ProcessResult<Option<i64>> {
    if store.has_cached_all_from(cx, from_ms.max(0))
        && let Some(windows) = &*store.final_windows.borrow()
    {
        let cache = store.cache.borrow();
        let has_row = |at: &u32| cache.slot(*at).is_some_and(|slot| !matches!(slot.held, Held::Absent));
        for (start_ms, slots) in windows.slots.range(from_ms..) {
            let end_ms = store.layout.window(&[], *start_ms).end_ms;
            if end_ms >= from_end_ms && slots.iter().any(has_row) {
                return Ok(Some(end_ms));
            }
        }
        return Ok(None);
    }
    let mut rows = store.fetch_all(cx, from_ms, i64::MAX - 1)?;
    while let Some((key, _)) = store.next_row(cx, &mut rows)? {
        if key.window.end_ms >= from_end_ms {
            return Ok(Some(key.window.end_ms));
        }
    }
    Ok(None)
}

/// A snapshot of the rows of closed windows, ordered by window and key bytes.
pub struct ClosedWindows {
    /// The next rows. Values need not implement `Clone`, so the serde makes the copies of those in the cache.
    copied: std::vec::IntoIter<CopiedRow>,
    bytes: Vec<u8>,
    /// The rows after those.
    stored: Option<WindowRows>,
    lookahead: Lookahead,
}

/// The most bytes of stored rows that are copied, so that the nodes downstream can read ahead for their keys.
const MAX_COPIED_BYTES: usize = 256 << 10;

struct CopiedRow {
    key: Range<usize>,
    value: Range<usize>,
}

impl ClosedWindows {
    /// Takes the windows that start from `from_ms` to `to_ms` (inclusive). Each window can be taken once.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn take<K: 'static, V: 'static>(
        store: &TypedStore<WindowLayout<K>, V>,
        cx: &mut TaskContext,
        from_ms: i64,
        to_ms: i64,
    ) -> ProcessResult<Self> {
        if let Some(windows) = &mut *store.final_windows.borrow_mut() {
            windows.close(to_ms, store.cached_after_ms.get());
        }
        let windows = store.final_windows.borrow();
        let Some(closed) = windows
            .as_ref()
            .filter(|_| store.has_cached_all_from(cx, from_ms.max(0)))
            .map(|windows| windows.closed.range(from_ms..))
        else {
            // A scan writes the dirty rows, which are noted there.
            drop(windows);
            return Ok(Self::of(
                Vec::new(),
                Vec::new(),
                Some(store.fetch_all(cx, from_ms, to_ms)?),
            ));
        };
        let started = store.base.meter.start();
        let cache = store.cache.borrow();
        let key_of = |at| cache.slot(at).map_or(&[][..], |slot| &slot.key);
        let (mut bytes, mut rows, mut value) = (Vec::new(), Vec::new(), Vec::new());
        for (_, slots) in closed.take_while(|(start_ms, _)| **start_ms <= to_ms) {
            for at in in_key_order(slots, &key_of) {
                let Some(slot) = cache.slot(at).filter(|slot| !matches!(slot.held, Held::Out)) else {
                    return Err(store.base.row_not_returned(cx));
                };
                if store.encode_row(cx, (&slot.held).into(), &mut value)? {
                    rows.push(CopiedRow {
                        key: append(&mut bytes, &slot.key),
                        value: append(&mut bytes, &value),
                    });
                }
            }
        }
        store.base.meter.done(StoreOp::Range, started);
        Ok(Self::of(rows, bytes, None))
    }

    fn of(copied: Vec<CopiedRow>, bytes: Vec<u8>, stored: Option<WindowRows>) -> Self {
        ClosedWindows {
            copied: copied.into_iter(),
            bytes,
            stored,
            lookahead: Lookahead::default(),
        }
    }

    /// Lets `request` add the rows that the next results will read downstream. Call it before each
    /// [`next_row`](Self::next_row).
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn read_ahead<K: 'static, V: 'static>(
        &mut self,
        store: &TypedStore<WindowLayout<K>, V>,
        cx: &mut TaskContext,
        request: &dyn Fn(&mut ReadAhead<'_>, &Windowed<K>),
    ) -> ProcessResult {
        if !cx.reads_ahead() {
            return Ok(());
        }
        if self.copied.len() == 0 {
            self.copy_stored(cx)?;
        }
        let Some(next) = self.lookahead.next_batch(cx, self.copied.len()) else {
            return Ok(());
        };
        for row in self.copied.as_slice().iter().take(next.end).skip(next.start) {
            let identity = self.bytes.get(row.key.clone()).unwrap_or_default();
            if let Ok(key) = store.layout.decode(&store.base.topic, identity) {
                request(&mut ReadAhead { cx }, &key);
            }
        }
        self.lookahead.submit(cx, &next);
        Ok(())
    }

    fn copy_stored(&mut self, cx: &TaskContext) -> ProcessResult {
        let Some(stored) = &mut self.stored else { return Ok(()) };
        let (bytes, mut copied) = (&mut self.bytes, Vec::new());
        bytes.clear();
        while bytes.len() < MAX_COPIED_BYTES
            && let Some((row, value)) = stored
                .rows
                .next_row()
                .map_err(|source| Error::state(cx.task(), source))?
        {
            let key = append(bytes, row.key).start..append(bytes, &row.start_ms.to_be_bytes()).end;
            let value = append(bytes, value);
            copied.push(CopiedRow { key, value });
        }
        self.copied = copied.into_iter();
        Ok(())
    }

    /// Reads the next row.
    ///
    /// # Errors
    /// Fails if it cannot be read.
    pub fn next_row<K: 'static, V: 'static>(
        &mut self,
        store: &TypedStore<WindowLayout<K>, V>,
        cx: &mut TaskContext,
    ) -> ProcessResult<Option<(Windowed<K>, ValueAndTimestamp<V>)>> {
        let Some(row) = self.copied.next() else {
            self.lookahead.finish(cx);
            return self.stored.as_mut().map_or(Ok(None), |rows| store.next_row(cx, rows));
        };
        self.lookahead.pop();
        let bytes = &self.bytes;
        let (Some(key), Some(value)) = (bytes.get(row.key), bytes.get(row.value)) else {
            return Err(bug("a copied row is outside its buffer"));
        };
        let key = store.layout.decode(&store.base.topic, key);
        let key = key.map_err(|source| store.unreadable(cx, &source))?;
        Ok(Some((key, store.decode_value(cx, value)?)))
    }
}

fn append(buffer: &mut Vec<u8>, bytes: &[u8]) -> Range<usize> {
    let start = buffer.len();
    buffer.extend_from_slice(bytes);
    start..buffer.len()
}

#[cfg(test)]
mod tests {
    use streams_state::StoreSpec;

    use super::*;
    use crate::serde::DefaultSerde;
    use crate::stores::tests::{builder, context};
    use crate::stores::{ManagedStore, StoreOptions, WindowStore};
    use crate::{Record, Window};

    /// The width of the store's time buckets.
    const SIZE_MS: i64 = 60_000;

    /// Returns a store with three keys in each of five windows. Four are closed, and all are committed.
    fn filled() -> ProcessResult<(WindowStore<i64, i64>, TaskContext)> {
        let mut cx = context(StoreSpec::window("s", SIZE_MS, false));
        let options = StoreOptions {
            caching: true,
            timestamped: true,
        };
        let layout = WindowLayout::new(i64::shared(), SIZE_MS);
        let store = WindowStore::new(builder(&cx, 1 << 20, None), layout, i64::shared(), options);
        store.open(&mut cx);
        expect_final_results(&store);
        for row in 0..15 {
            let key = Windowed::new(row % 3, Window::of_size(row / 3 * SIZE_MS, SIZE_MS));
            store.put(&mut cx, &key, Some(row), Record::new(&(), &(), 0))?;
        }
        ClosedWindows::take(&store, &mut cx, 0, 3 * SIZE_MS)?;
        store.flush(&mut cx)?;
        Ok((store, cx))
    }

    #[test]
    fn an_expiry_visits_only_the_slots_that_expire() -> ProcessResult {
        let (store, mut cx) = filled()?;
        let row_bytes = store.cached_bytes() / 15;
        store.expire(&mut cx, SIZE_MS)?;
        assert_eq!(store.cached_bytes(), 12 * row_bytes);
        let slots = store.take_expired_slots(&cx, 3 * SIZE_MS);
        assert_eq!(slots.map(|slots| slots.len()), Some(6));
        Ok(())
    }

    #[test]
    fn rows_that_were_evicted_and_read_again_expire_from_the_cache() -> ProcessResult {
        let (store, mut cx) = filled()?;
        let row_bytes = store.cached_bytes() / 15;
        store.trim(11 * row_bytes);
        store.get(&mut cx, &Windowed::new(0, Window::of_size(0, SIZE_MS)))?;
        store.expire(&mut cx, 2 * SIZE_MS)?;
        assert_eq!(store.cached_bytes(), 9 * row_bytes);
        Ok(())
    }
}
