//! Tells the joins and `suppress` steps downstream of an operator which windows it has closed and emitted.

use std::any::Any;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Weak;

use streams_core::ProcessResult;
use streams_core::processor::{EventTimer, OperatorTime, TaskContext, operator};

use super::Closing;

/// A join that emits a window once all its inputs have.
pub(crate) trait AwaitsFinals {
    /// Notes that an input has a result for `key`, whose window ends at `end_ms`.
    fn note(&self, cx: &mut TaskContext, key: &dyn Any, end_ms: i64) -> ProcessResult;

    /// Returns the first end after `end_ms` of a noted window.
    fn first_end_after_ms(&self, end_ms: i64) -> Option<i64>;

    /// Emits the windows that all inputs have emitted.
    fn release(&self, cx: &mut TaskContext) -> ProcessResult;
}

/// An operator's clock, and the rule by which it closes windows.
#[derive(Clone, Copy)]
pub(crate) struct WindowClock {
    pub(crate) time: OperatorTime,
    pub(crate) closing: Closing,
}

/// The progress of an operator that closes windows. A task's nodes share it under the key of the operator's clock.
#[derive(Default)]
pub(crate) struct Finals {
    pub(crate) clock: OnceCell<WindowClock>,
    /// The wall-clock time at which the last record arrived at an aggregation.
    pub(crate) last_record_ms: Cell<i64>,
    /// Emits the closed windows. It is missing if the operator emits every update.
    pub(crate) timer: OnceCell<Weak<dyn EventTimer>>,
    /// Each join is before those that it reads.
    joins: RefCell<Vec<Weak<dyn AwaitsFinals>>>,
    /// The `suppress` steps that wait for [`Finals::complete_end_ms`].
    suppressors: RefCell<Vec<Weak<dyn EventTimer>>>,
    emitted_end_ms: Cell<i64>,
    /// The last end of the emitted windows that the joins have handled too.
    joined_end_ms: Cell<i64>,
    /// The last end of the windows that are being emitted.
    emitting_end_ms: Cell<i64>,
    /// The first end of the windows that a shorter grace period closed at the start, until they are emitted.
    overdue_end_ms: Cell<Option<i64>>,
    /// Returns the end of a key's window. It is missing if the operator does not report its progress.
    window_end: OnceCell<Box<WindowEnd>>,
}

type WindowEnd = dyn Fn(&dyn Any) -> Option<i64>;

impl Finals {
    /// Nodes are built from the last to the first, so this happens before the operator is built.
    pub(crate) fn add_join(&self, join: Weak<dyn AwaitsFinals>) {
        self.joins.borrow_mut().push(join);
    }

    pub(crate) fn add_suppressor(&self, suppressor: Weak<dyn EventTimer>) {
        self.suppressors.borrow_mut().push(suppressor);
    }

    /// Returns the operator's stream time.
    pub(crate) fn time_ms(&self, cx: &TaskContext) -> i64 {
        self.clock.get().map_or(-1, |clock| operator::observed(cx, clock.time))
    }

    /// The operator forwards nothing more for the windows that end at or before this time.
    pub(crate) fn complete_end_ms(&self, cx: &TaskContext) -> i64 {
        match (self.timer.get(), self.clock.get()) {
            (None, Some(clock)) => clock.closing.last_closed_end_ms(operator::observed(cx, clock.time)),
            _ => self.joined_end_ms.get(),
        }
    }

    /// Advances the operator's stream time without a record, and emits the windows that this closes.
    pub(crate) fn close_until(&self, cx: &mut TaskContext, time_ms: i64) -> ProcessResult {
        if let Some(clock) = self.clock.get() {
            operator::advance_clock(cx, clock.time, time_ms);
        }
        match self.timer.get().and_then(Weak::upgrade) {
            Some(timer) => timer.fire(cx),
            None => self.release_suppressed(cx),
        }
    }

    /// Lets the `suppress` steps downstream emit the windows that are complete.
    #[inline]
    pub(crate) fn release_suppressed(&self, cx: &mut TaskContext) -> ProcessResult {
        for suppressor in self.suppressors.borrow().iter().filter_map(Weak::upgrade) {
            suppressor.fire(cx)?;
        }
        Ok(())
    }

    pub(crate) fn has_joins(&self) -> bool {
        !self.joins.borrow().is_empty()
    }

    /// All windows that end at or before this time have been emitted.
    pub(crate) fn emitted_end_ms(&self) -> i64 {
        self.emitted_end_ms.get()
    }

    /// Declares that the operator reports its progress, and that its keys have the type `K`.
    pub(crate) fn set_window_end<K: 'static>(&self, end_ms: impl Fn(&K) -> i64 + 'static) {
        self.window_end
            .get_or_init(|| Box::new(move |key| key.downcast_ref().map(&end_ms)));
    }

    /// Returns whether the operator has yet to start emitting the window of `key`.
    pub(crate) fn is_open(&self, key: &dyn Any) -> bool {
        let end_ms = self.window_end.get().and_then(|window_end| window_end(key));
        end_ms.is_some_and(|end_ms| end_ms > self.emitted_end_ms.get().max(self.emitting_end_ms.get()))
    }

    /// Reports that the windows up to `end_ms` are about to be emitted.
    pub(crate) fn start(&self, end_ms: i64) {
        self.emitting_end_ms.set(end_ms);
    }

    pub(crate) fn set_overdue(&self, end_ms: Option<i64>) {
        self.overdue_end_ms.set(end_ms);
    }

    /// Returns the first end of the closed windows that the operator, or a join of its results, has yet to emit.
    pub(crate) fn first_waiting_end_ms(&self) -> Option<i64> {
        let joins = self.joins.borrow();
        let waiting = joins.iter().filter_map(|join| join.upgrade()?.first_end_after_ms(-1));
        waiting.chain(self.overdue_end_ms.get()).min()
    }

    /// Sets what was emitted before the task started.
    pub(crate) fn resume(&self, emitted_end_ms: i64) {
        self.emitted_end_ms.set(emitted_end_ms);
        self.joined_end_ms.set(emitted_end_ms);
    }

    pub(crate) fn note(&self, cx: &mut TaskContext, key: &dyn Any, end_ms: i64) -> ProcessResult {
        for join in self.joins.borrow().iter().filter_map(Weak::upgrade) {
            join.note(cx, key, end_ms)?;
        }
        Ok(())
    }

    /// Reports that all windows up to `end_ms` have been emitted.
    pub(crate) fn advance(&self, cx: &mut TaskContext, end_ms: i64) -> ProcessResult {
        self.overdue_end_ms.set(None);
        self.emitted_end_ms.set(end_ms.max(self.emitted_end_ms.get()));
        for join in self.joins.borrow().iter().rev().filter_map(Weak::upgrade) {
            join.release(cx)?;
        }
        self.joined_end_ms.set(self.emitted_end_ms.get());
        self.release_suppressed(cx)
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
