//! Tells a join of final results which windows its inputs have emitted.

use std::any::Any;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Weak;

use streams_core::ProcessResult;
use streams_core::processor::TaskContext;

/// A join that emits a window once all its inputs have.
pub(crate) trait AwaitsFinals {
    /// Notes that an input has a result for `key`, whose window ends at `end_ms`.
    fn note(&self, cx: &mut TaskContext, key: &dyn Any, end_ms: i64) -> ProcessResult;

    /// Returns the first end after `end_ms` of a noted window.
    fn first_end_after_ms(&self, end_ms: i64) -> Option<i64>;

    /// Emits the windows that all inputs have emitted.
    fn release(&self, cx: &mut TaskContext) -> ProcessResult;
}

/// The progress of an operator that emits final results. A task's nodes share it under the key of the operator's clock.
#[derive(Default)]
pub(crate) struct Finals {
    /// Each join is before those that it reads.
    joins: RefCell<Vec<Weak<dyn AwaitsFinals>>>,
    emitted_end_ms: Cell<i64>,
}

impl Finals {
    /// Nodes are built from the last to the first, so this happens before the operator is built.
    pub(crate) fn add_join(&self, join: Weak<dyn AwaitsFinals>) {
        self.joins.borrow_mut().push(join);
    }

    pub(crate) fn has_joins(&self) -> bool {
        !self.joins.borrow().is_empty()
    }

    /// All windows that end at or before this time have been emitted.
    pub(crate) fn emitted_end_ms(&self) -> i64 {
        self.emitted_end_ms.get()
    }

    /// Sets what was emitted before the task started.
    pub(crate) fn resume(&self, emitted_end_ms: i64) {
        self.emitted_end_ms.set(emitted_end_ms);
    }

    pub(crate) fn note(&self, cx: &mut TaskContext, key: &dyn Any, end_ms: i64) -> ProcessResult {
        for join in self.joins.borrow().iter().filter_map(Weak::upgrade) {
            join.note(cx, key, end_ms)?;
        }
        Ok(())
    }

    /// Reports that all windows up to `end_ms` have been emitted.
    pub(crate) fn advance(&self, cx: &mut TaskContext, end_ms: i64) -> ProcessResult {
        self.emitted_end_ms.set(end_ms.max(self.emitted_end_ms.get()));
        for join in self.joins.borrow().iter().rev().filter_map(Weak::upgrade) {
            join.release(cx)?;
        }
        Ok(())
    }

    /// Returns the first end that the operator must close: that of its own first window, or of one that a join waits for.
    #[inline]
    pub(crate) fn first_end_ms(&self, own_end_ms: Option<i64>) -> Option<i64> {
        let mut first_ms = own_end_ms;
        for join in self.joins.borrow().iter().filter_map(Weak::upgrade) {
            if let Some(end_ms) = join.first_end_after_ms(self.emitted_end_ms.get()) {
                first_ms = Some(first_ms.map_or(end_ms, |first_ms| first_ms.min(end_ms)));
            }
        }
        first_ms
    }
}

type NoteWindows = dyn Fn(&mut TaskContext, i64, &dyn AwaitsFinals) -> ProcessResult;

/// Passes a join the windows of a store that end at or after a time. A task's nodes share it under the store's name.
#[derive(Default)]
pub(crate) struct StoredWindows(pub(crate) OnceCell<Box<NoteWindows>>);
