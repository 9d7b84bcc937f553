//! `delete` and `all` for the stores of processors.

use std::sync::Arc;

use streams_state::{Direction, VersionPut};

use super::key_range::RangePlan;
use super::{
    KeyValueStore, Layout, LruStore, Rows, SessionStore, TtlIter, TtlStore, TypedStore, ValueAndTimestamp,
    VersionedStore, WindowStore,
};
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::{OpenIterator, StoreOp};
use crate::processor::TaskContext;
use crate::{Record, Window, Windowed};

/// Returns a record with the time of the current input record, timer or punctuation. In `init`, that time is 0.
fn current(cx: &TaskContext) -> Record<'static, (), ()> {
    Record::new(&(), &(), cx.record_context().timestamp_ms.max(0))
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Deletes a row, if it exists. Java: `delete`, and `remove` for sessions.
    ///
    /// # Errors
    /// Fails if the store cannot be read or written.
    pub fn delete(&self, cx: &mut TaskContext, key: &L::Key) -> ProcessResult {
        self.put(cx, key, None, current(cx)).map(drop)
    }
}

impl<K: 'static, V: 'static> KeyValueStore<K, V> {
    /// Returns a snapshot of all rows, ordered by key bytes. Later writes do not affect it. Java: `all`.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn all(&self, cx: &mut TaskContext) -> ProcessResult<Rows<K, V>> {
        self.run(cx, RangePlan::ALL, StoreOp::All)
    }
}

impl<K: 'static, V: 'static> WindowStore<K, V> {
    /// Returns a snapshot of all rows, ordered by time bucket, key bytes and start. Java: `all`.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn all(
        &self,
        cx: &mut TaskContext,
    ) -> ProcessResult<impl Iterator<Item = ProcessResult<(Windowed<K>, ValueAndTimestamp<V>)>> + use<K, V>> {
        self.serialize_dirty(cx)?;
        let rows = cx
            .state
            .window_fetch_all(self.base.id, 0, i64::MAX - 1, Direction::Forward);
        let mut rows = rows.map_err(|source| Error::state(cx.task(), source))?;
        let (decoder, open) = (self.decoder(cx), OpenIterator::new(&self.base.meter));
        let (serde, ends) = (Arc::clone(self.layout.key_serde()), self.layout.ends);
        let mut next = move || {
            let _open = &open;
            let row = rows.next_row().map_err(|source| Error::state(decoder.task, source))?;
            let Some((row, value)) = row else { return Ok(None) };
            let key = Windowed::new(
                decoder.decode_key(&serde, row.key)?,
                ends.window_of_key(row.key, row.start_ms),
            );
            Ok(Some((key, decoder.decode(value)?)))
        };
        Ok(std::iter::from_fn(move || next().transpose()))
    }
}

impl<K: 'static, V: 'static> SessionStore<K, V> {
    /// Returns a snapshot of all sessions. Later writes do not affect it.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn all(
        &self,
        cx: &mut TaskContext,
    ) -> ProcessResult<impl Iterator<Item = ProcessResult<(Windowed<K>, V)>> + use<K, V>> {
        self.serialize_dirty(cx)?;
        let rows = cx.state.session_ended(self.base.id, 0, i64::MAX);
        let mut rows = rows.map_err(|source| Error::state(cx.task(), source))?;
        let (decoder, open) = (self.decoder(cx), OpenIterator::new(&self.base.meter));
        let serde = Arc::clone(self.layout.key_serde());
        let mut next = move || {
            let _open = &open;
            let row = rows.next_row().map_err(|source| Error::state(decoder.task, source))?;
            let Some((row, value)) = row else { return Ok(None) };
            let key = Windowed::new(
                decoder.decode_key(&serde, row.key)?,
                Window::new(row.start_ms, row.end_ms),
            );
            Ok(Some((key, decoder.decode(value)?.value)))
        };
        Ok(std::iter::from_fn(move || next().transpose()))
    }
}

impl<K: 'static, V: 'static> TtlStore<K, V> {
    /// Deletes a row, if it exists.
    ///
    /// # Errors
    /// Fails if the store cannot be read or written.
    pub fn delete(&self, cx: &mut TaskContext, key: &K) -> ProcessResult {
        self.put(cx, key, None, current(cx)).map(drop)
    }

    /// Returns a snapshot of all unexpired rows, ordered by key bytes.
    ///
    /// # Errors
    /// Fails if rows cannot be read.
    pub fn all(&self, cx: &mut TaskContext) -> ProcessResult<TtlIter<K, V>> {
        self.run(cx, RangePlan::ALL)
    }
}

impl<K: 'static, V: 'static> LruStore<K, V> {
    /// Deletes a row, if it exists. Java: `delete`.
    ///
    /// # Errors
    /// Fails if the store cannot be read or written.
    pub fn delete(&self, cx: &mut TaskContext, key: &K) -> ProcessResult {
        self.put(cx, key, None, current(cx)).map(drop)
    }
}

impl<K: 'static, V: 'static> VersionedStore<K, V> {
    /// Deletes a key from `from_ms` (ms since the Unix epoch) until its next version. Earlier versions remain. Java:
    /// `delete(key, timestamp)`.
    ///
    /// # Errors
    /// As [`put_at`](Self::put_at).
    pub fn delete(&self, cx: &mut TaskContext, key: &K, from_ms: i64) -> ProcessResult<VersionPut> {
        self.put_at(cx, key, None, from_ms)
    }
}
