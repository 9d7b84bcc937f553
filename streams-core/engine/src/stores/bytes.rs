//! The base of stores other than the cached [`TypedStore`](super::TypedStore): serde calls with store errors, and rows
//! written directly to the task's state and the changelog.

use crate::processor::GuardedSerde;
use std::cell::Cell;
use std::ops::Bound;
use streams_state::{Direction, RangeIter, StateError};

use super::decode::unreadable;
use super::managed::StoreBuilder;
use super::queue_front::QueuedRow;
use crate::Headers;
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::{OpenIterator, StoreOp};
use crate::processor::TaskContext;
use crate::serde::{Serde, SerdeError};

/// A store's place in its task.
pub(super) struct ByteRows {
    pub(super) base: StoreBuilder,
    /// Keys and values grow here, and then need one allocation.
    buffer: Cell<Vec<u8>>,
}

impl ByteRows {
    pub(super) fn new(base: StoreBuilder) -> Self {
        let buffer = Cell::default();
        ByteRows { base, buffer }
    }

    /// Serializes a key or value. Returns `None` for null.
    pub(super) fn encode<T: 'static>(
        &self,
        cx: &TaskContext,
        what: &'static str,
        serde: &dyn Serde<T>,
        value: &T,
    ) -> ProcessResult<Option<Vec<u8>>> {
        let mut out = self.buffer.take();
        out.clear();
        let written = serde.serialize_guarded(&self.base.topic, value, &mut out);
        let is_present = written.map_err(|source| self.base.unwritable(cx, what, source))?;
        let bytes = is_present.then(|| out.clone());
        self.buffer.set(out);
        Ok(bytes)
    }

    pub(super) fn decode<T: 'static>(&self, cx: &TaskContext, serde: &dyn Serde<T>, bytes: &[u8]) -> ProcessResult<T> {
        serde
            .deserialize_guarded(&self.base.topic, Some(bytes))
            .map_err(|source| self.unreadable(cx, &source))
    }

    pub(super) fn unreadable(&self, cx: &TaskContext, source: &SerdeError) -> Box<Error> {
        unreadable(cx.task(), &self.base.name, source)
    }

    /// Returns the error for bytes that match no layout of this store.
    pub(super) fn corrupted(&self, cx: &TaskContext, reason: impl std::fmt::Display) -> Box<Error> {
        let (task, store, reason) = (cx.task(), self.base.name.to_string(), reason.to_string());
        Error::TaskCorrupted { task, store, reason }.noted()
    }

    /// Maps an error of the task's byte store.
    pub(super) fn state<T>(&self, cx: &TaskContext, result: Result<T, StateError>) -> ProcessResult<T> {
        result.map_err(|source| Error::state(cx.task(), source))
    }

    pub(super) fn get(&self, cx: &TaskContext, key: &[u8]) -> ProcessResult<Option<Vec<u8>>> {
        self.timed(StoreOp::Get, || {
            self.state(cx, cx.state_ref().get_vec(self.base.id, key))
        })
    }

    /// Sets a row in the task's byte store; `None` deletes it.
    pub(super) fn put(&self, cx: &mut TaskContext, key: &[u8], value: Option<&[u8]>) -> ProcessResult {
        let started = self.base.meter.start();
        let written = cx.state().put(self.base.id, key, value);
        self.base.meter.done(StoreOp::Put, started);
        self.state(cx, written)
    }

    /// Logs a row.
    pub(super) fn log(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        self.base.log(cx, key, value, timestamp_ms, headers)
    }

    /// Rows of a range of keys, as they are now.
    pub(super) fn range(
        &self,
        cx: &mut TaskContext,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        direction: Direction,
    ) -> ProcessResult<OpenRows> {
        let started = self.base.meter.start();
        let rows = cx.state().range(self.base.id, lower, upper, direction);
        self.base.meter.done(StoreOp::Range, started);
        let rows = self.state(cx, rows)?;
        Ok(OpenRows {
            rows,
            _open: OpenIterator::new(&self.base.meter),
        })
    }

    /// Returns the rows from `lower` on, for a [`QueueFront`](super::QueueFront).
    pub(super) fn queued(
        &self,
        cx: &mut TaskContext,
        lower: &[u8],
        upper: Bound<&[u8]>,
    ) -> ProcessResult<impl Iterator<Item = ProcessResult<QueuedRow>> + use<>> {
        let task = cx.task();
        let rows = self.range(cx, Bound::Included(lower), upper, Direction::Forward)?;
        Ok(rows.map(move |row| match row {
            Ok((key, value)) => Ok(QueuedRow { key, value }),
            Err(source) => Err(Error::state(task, source)),
        }))
    }

    /// Runs `work` and records how long it took.
    pub(super) fn timed<R>(&self, op: StoreOp, work: impl FnOnce() -> R) -> R {
        let started = self.base.meter.start();
        let result = work();
        self.base.meter.done(op, started);
        result
    }
}

/// An iterator over rows. It counts as open until it is dropped.
pub(super) struct OpenRows {
    rows: RangeIter,
    _open: OpenIterator,
}

impl OpenRows {
    /// Returns the next row without copying it.
    pub(super) fn next_row(&mut self) -> Result<Option<(&[u8], &[u8])>, StateError> {
        self.rows.next_row()
    }
}

impl Iterator for OpenRows {
    type Item = <RangeIter as Iterator>::Item;

    fn next(&mut self) -> Option<Self::Item> {
        self.rows.next()
    }
}
