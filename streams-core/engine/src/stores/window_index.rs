//! Lists a key's windows from the cache's index, for sliding windows. A scan for each record would have to write all dirty rows
//! to the task's storage first.

use streams_state::Direction;

use super::recent_rows::RecentRows;
use super::{ValueAndTimestamp, WindowStore};
use crate::Window;
use crate::error::{Error, ProcessResult, bug};
use crate::metrics::meters::StoreOp;
use crate::processor::{GuardedSerde, TaskContext};

/// The windows of one key.
pub struct KeyWindows<'s, K: 'static, V> {
    store: &'s WindowStore<K, V>,
    /// The serialized key, and room for a start.
    identity: Vec<u8>,
    key_len: usize,
}

/// Makes the store's cache, if it has one, list each key's recent windows. Call it before the store is used.
pub fn index_windows<K: 'static, V>(store: &WindowStore<K, V>) {
    if store.options.caching && !store.has_index.replace(true) {
        store.cache.borrow_mut().sessions = RecentRows::after(store.cached_after_ms.get());
    }
}

impl<'s, K: 'static, V: 'static> KeyWindows<'s, K, V> {
    /// Selects a key that is not null.
    ///
    /// # Errors
    /// Fails if the key cannot be serialized.
    pub fn of(store: &'s WindowStore<K, V>, cx: &TaskContext, key: &K) -> ProcessResult<Self> {
        let mut identity = Vec::with_capacity(64);
        let serde = store.layout.key_serde();
        let written = serde.serialize_guarded(&store.base.topic, key, &mut identity);
        written.map_err(|source| store.base.unwritable(cx, "key", source))?;
        let key_len = identity.len();
        Ok(KeyWindows {
            store,
            identity,
            key_len,
        })
    }

    /// Returns the window starts from `from_ms` to `to_ms` (inclusive, ms since the Unix epoch), in order.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn starts(&mut self, cx: &mut TaskContext, from_ms: i64, to_ms: i64) -> ProcessResult<Vec<i64>> {
        self.identity.truncate(self.key_len);
        let (store, from_ms) = (self.store, from_ms.max(0));
        let started = store.base.meter.start();
        let starts = if store.is_indexed(cx) {
            self.listed_starts(cx, from_ms, to_ms)?
        } else {
            self.scan(cx, from_ms, to_ms)?
        };
        store.base.meter.done(StoreOp::Fetch, started);
        Ok(starts)
    }

    fn listed_starts(&self, cx: &mut TaskContext, from_ms: i64, to_ms: i64) -> ProcessResult<Vec<i64>> {
        let (store, key) = (self.store, self.identity.as_slice());
        if let Some(windows) = store.cache.borrow().sessions.find(key, from_ms, to_ms) {
            return Ok(Vec::from_iter(windows.iter().map(|window| window.start_ms)));
        }
        let latest_ms = store.cache.borrow().sessions.latest_ms();
        let mut starts = self.scan(cx, from_ms, to_ms.max(latest_ms))?;
        let windows = Vec::from_iter(starts.iter().map(|start_ms| Window::new(*start_ms, *start_ms)));
        store.charging(&mut store.cache.borrow_mut(), |cache| {
            cache.sessions.insert_scanned(key, from_ms, windows);
        });
        starts.retain(|start_ms| *start_ms <= to_ms);
        Ok(starts)
    }

    fn scan(&self, cx: &mut TaskContext, from_ms: i64, to_ms: i64) -> ProcessResult<Vec<i64>> {
        self.store.serialize_dirty(cx)?;
        let (task, id) = (cx.task(), self.store.base.id);
        let failed = |source| Error::state(task, source);
        let rows = (cx.state).window_fetch_key(id, &self.identity, from_ms, to_ms, Direction::Forward);
        let (mut rows, mut starts) = (rows.map_err(failed)?, Vec::new());
        while let Some((row, _)) = rows.next_row().map_err(failed)? {
            starts.push(row.start_ms);
        }
        Ok(starts)
    }

    /// Returns the event time of a window's last update.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn timestamp_ms(&mut self, cx: &TaskContext, start_ms: i64) -> ProcessResult<i64> {
        self.select(start_ms);
        Ok(self.store.row_time_ms(cx, &self.identity)?.unwrap_or(-1))
    }

    /// Returns a copy of a listed window's row. Values need not implement `Clone`, so the serde makes it.
    ///
    /// # Errors
    /// Fails if the row cannot be read.
    pub fn copy(&mut self, cx: &TaskContext, start_ms: i64) -> ProcessResult<ValueAndTimestamp<V>> {
        self.select(start_ms);
        let (store, mut bytes) = (self.store, Vec::new());
        let cached = match store
            .cache
            .borrow()
            .peek(&self.identity)
            .and_then(|slot| slot.held.value())
        {
            Some((value, time_ms)) => store.encode_value(cx, value, time_ms, &mut bytes)?,
            None => false,
        };
        if cached {
            return store.decode_value(cx, &bytes);
        }
        let row = store.read_bytes(cx, &self.identity, |this, cx, bytes| this.decode_value(cx, bytes))?;
        row.ok_or_else(|| bug(format!("store {}: a listed window has no row", store.name())))
    }

    fn select(&mut self, start_ms: i64) {
        self.identity.truncate(self.key_len);
        self.identity.extend_from_slice(&start_ms.to_be_bytes());
    }
}
