//! Session lookups by key.

use super::flush::Row;
use super::layout::{SessionLayout, append_session};
use super::typed::TypedStore;
use crate::Window;
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::StoreOp;
use crate::processor::GuardedSerde;
use crate::processor::TaskContext;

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
        let has_started = |window: &Window| window.start_ms <= to_start_ms;
        let started_of = |windows: &[Window]| windows.iter().copied().filter(has_started).collect();
        let listed = self
            .cache
            .borrow()
            .sessions
            .find(&key, from_end_ms, i64::MAX)
            .filter(|_| self.own_writes.are_all(cx))
            .map(started_of);
        let found = match listed {
            Some(windows) => self.read_listed(cx, &mut key, windows),
            None => self.scan(cx, &key, from_end_ms, to_start_ms),
        };
        *self.key_buffer.borrow_mut() = key;
        self.base.meter.done(StoreOp::Fetch, started);
        found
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

    fn scan(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        from_end_ms: i64,
        to_start_ms: i64,
    ) -> ProcessResult<Vec<(Window, V)>> {
        self.serialize_dirty(cx)?;
        let (task, to_end_ms) = match self.own_writes.are_all(cx) {
            true => (cx.task(), self.cache.borrow().sessions.latest_ms()),
            false => (cx.task(), i64::MAX),
        };
        let mut rows = cx
            .state()
            .session_find_ending(self.base.id, key, from_end_ms..=to_end_ms, to_start_ms)
            .map_err(|source| Error::state(task, source))?;
        let mut found = Vec::new();
        while let Some((session, value)) = rows.next_row().map_err(|source| Error::state(task, source))? {
            let window = Window::new(session.start_ms, session.end_ms);
            found.push((window, self.decode_value(cx, value)?.value));
        }
        Ok(found)
    }
}
