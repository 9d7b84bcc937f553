//! Session lookups by key.

use streams_state::SessionIter;

use super::cache::Held;
use super::deferred::Deferral;
use super::flush::Row;
use super::layout::{SessionLayout, append_session};
use super::typed::TypedStore;
use super::undo::Backup;
use crate::error::{Error, ProcessResult, bug};
use crate::metrics::meters::StoreOp;
use crate::processor::GuardedSerde;
use crate::processor::TaskContext;
use crate::{Record, Window};

impl<K: 'static, V: 'static> TypedStore<SessionLayout<K>, V> {
    /// Returns a key's sessions that end at or after `from_end_ms` and start at or before `to_start_ms` (ms since the
    /// Unix epoch), ordered by end. A null key has none. Java: `findSessions`.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn find(
        &self,
        cx: &mut TaskContext,
        key: &K,
        from_end_ms: i64,
        to_start_ms: i64,
    ) -> ProcessResult<Vec<(Window, V)>> {
        let started = self.base.meter.start();
        let encoded = self.encode_with(cx, |topic, out| {
            self.layout.key_serde().serialize_guarded(topic, key, out)
        })?;
        let Some(mut key) = encoded else { return Ok(Vec::new()) };
        let found = if self.is_indexed(cx) {
            let windows = self.with_listed(cx, &key, from_end_ms, to_start_ms, |windows| {
                Vec::from_iter(windows.iter().copied().filter(|window| window.start_ms <= to_start_ms))
            })?;
            self.read_listed(cx, &mut key, windows)
        } else {
            self.read_stored_sessions(cx, &key, from_end_ms, to_start_ms)
        };
        *self.key_buffer.borrow_mut() = key;
        self.base.meter.done(StoreOp::Fetch, started);
        found
    }

    /// Passes the key's sessions that end at or after `from_end_ms` to `read`, from the index.
    fn with_listed<R>(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        from_end_ms: i64,
        to_start_ms: i64,
        read: impl FnOnce(&[Window]) -> R,
    ) -> ProcessResult<R> {
        if let Some(windows) = self.cache.borrow().sessions.find(key, from_end_ms, i64::MAX) {
            return Ok(read(windows));
        }
        self.index_key(cx, key, from_end_ms, to_start_ms)?;
        match self.cache.borrow().sessions.find(key, from_end_ms, i64::MAX) {
            Some(windows) => Ok(read(windows)),
            None => Err(bug("a scanned key is missing from the session index")),
        }
    }

    /// Adds the key's stored sessions to the index, and those that start by `to_start_ms` to the cache.
    ///
    /// A busy key must not be scanned for each record. Each extension of its session leaves a tombstone for the next scan to skip.
    fn index_key(&self, cx: &mut TaskContext, key: &[u8], from_end_ms: i64, to_start_ms: i64) -> ProcessResult {
        // The scan need not see the dirty sessions that the index lists.
        if self.cache.borrow_mut().sessions.take_omitted() {
            self.serialize_dirty(cx)?;
        }
        let meter = &self.base.meter;
        meter.lookups.set(meter.lookups.get() + 1);
        let mut rows = self.scan(cx, key, from_end_ms, i64::MAX)?;
        let (mut windows, mut identity) = (Vec::new(), key.to_vec());
        while let Some((session, bytes)) = rows.next_row().map_err(|source| Error::state(cx.task(), source))? {
            let window = Window::new(session.start_ms, session.end_ms);
            windows.push(window);
            identity.truncate(key.len());
            append_session(&mut identity, window);
            if window.start_ms <= to_start_ms && self.cache.borrow_mut().find(&identity).is_none() {
                let held = self.cached_form(cx, bytes)?;
                let heap_bytes = self.heap_bytes(&held, bytes.len());
                self.charging(&mut self.cache.borrow_mut(), |cache| {
                    cache.insert(&identity, held, heap_bytes)
                });
            }
        }
        self.charging(&mut self.cache.borrow_mut(), |cache| {
            cache.sessions.insert_scanned(key, from_end_ms, windows);
        });
        Ok(())
    }

    /// Reads the listed sessions through the cache, and removes those that do not exist from the index.
    fn read_listed(
        &self,
        cx: &TaskContext,
        key: &mut Vec<u8>,
        windows: Vec<Window>,
    ) -> ProcessResult<Vec<(Window, V)>> {
        let (key_len, mut found) = (key.len(), Vec::new());
        let mut bytes = self.value_buffer.take();
        for window in windows {
            append_session(key, window);
            let at = self.load(cx, key)?;
            key.truncate(key_len);
            let mut cache = self.cache.borrow_mut();
            // Values need not implement `Clone`, so the serde makes the copy.
            let row = cache.slot(at).map_or(Row::Absent, |slot| Row::from(&slot.held));
            if self.encode_row(cx, row, &mut bytes)? {
                found.push((window, self.decode_value(cx, &bytes)?.value));
            } else {
                self.charging(&mut cache, |cache| cache.sessions.remove(key, &window));
            }
        }
        self.value_buffer.replace(bytes);
        Ok(found)
    }

    /// Reads the sessions without the index and the cache.
    fn read_stored_sessions(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        from_end_ms: i64,
        to_start_ms: i64,
    ) -> ProcessResult<Vec<(Window, V)>> {
        self.serialize_dirty(cx)?;
        let mut rows = self.scan(cx, key, from_end_ms, to_start_ms)?;
        let mut found = Vec::new();
        while let Some((session, value)) = rows.next_row().map_err(|source| Error::state(cx.task(), source))? {
            let window = Window::new(session.start_ms, session.end_ms);
            found.push((window, self.decode_value(cx, value)?.value));
        }
        Ok(found)
    }

    fn scan(&self, cx: &mut TaskContext, key: &[u8], from_end_ms: i64, to_start_ms: i64) -> ProcessResult<SessionIter> {
        let (task, to_end_ms) = match self.own_writes.are_all(cx) {
            true => (cx.task(), self.cache.borrow().sessions.latest_ms()),
            false => (cx.task(), i64::MAX),
        };
        cx.state()
            .session_find_ending(self.base.id, key, from_end_ms..=to_end_ms, to_start_ms)
            .map_err(|source| Error::state(task, source))
    }
}

/// Deletes and returns the session that [`find`](TypedStore::find) would return for the record's key, if it is the only one.
/// This saves a copy of its value, which the caller must write back with its next update.
///
/// Returns `None` if `find` must be used: also if the deletion could be emitted, or might have to be undone.
///
/// # Errors
/// Fails if the row cannot be read.
pub fn take_only_session<K: 'static, V: 'static, VR>(
    store: &TypedStore<SessionLayout<K>, V>,
    cx: &mut TaskContext,
    record: Record<'_, K, VR>,
    from_end_ms: i64,
    to_start_ms: i64,
) -> ProcessResult<Option<(Window, V)>> {
    let has_time_limit = store.deferral.get().is_some_and(Deferral::has_time_limit);
    if !store.is_cached() || has_time_limit || cx.may_resume() || !store.own_writes.are_all(cx) {
        return Ok(None);
    }
    let started = store.base.meter.start();
    let encoded = store.encode_with(cx, |topic, out| {
        store.layout.key_serde().serialize_guarded(topic, record.key, out)
    })?;
    let Some(mut key) = encoded else { return Ok(None) };
    let only = store.with_listed(cx, &key, from_end_ms, to_start_ms, |windows| match windows {
        [only] if only.start_ms <= to_start_ms => Some(*only),
        _ => None,
    })?;
    let Some(window) = only else {
        store.key_buffer.replace(key);
        return Ok(None);
    };
    append_session(&mut key, window);
    let at = store.load(cx, &key)?;
    let measure = match store.cache.borrow().slot(at) {
        Some(slot) if matches!(slot.held, Held::Value(..)) => slot.measure(),
        _ => return Ok(None),
    };
    store.base.meter.done(StoreOp::Fetch, started);
    let mut taken = None;
    store.key_buffer.replace(key);
    store.update_cached(cx, at, record, Backup::Unneeded, |_, row| {
        taken = row;
        Ok(Some(None))
    })?;
    store.moved.set(Some(measure));
    Ok(taken.map(|row| (window, row.value)))
}
