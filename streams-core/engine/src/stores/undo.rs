//! In-place updates: the update borrows a cached value, which is restored if the update fails.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use super::cache::Held;
use super::layout::Layout;
use super::managed::ValueAndTimestamp;
use super::typed::{TypedStore, Update};
use crate::error::{ProcessResult, bug};
use crate::metrics::meters::StoreOp;
use crate::processor::TaskContext;
use crate::{Headers, Record};

/// Runs one update of `store` that cannot fail, because its new row is already computed. The old row is then not serialized,
/// even if a handler may skip failures.
pub fn without_backup<L: Layout, V, R>(store: &TypedStore<L, V>, update: impl FnOnce() -> R) -> R {
    store.cache.borrow_mut().skips_backup = true;
    let result = update();
    store.cache.borrow_mut().skips_backup = false;
    result
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Updates a row in the cache, and returns the key buffer to the store.
    pub(super) fn update_cached<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: Vec<u8>,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let meter = &self.base.meter;
        let started = meter.start();
        let at = self.load(cx, &key)?;
        *self.key_buffer.borrow_mut() = key;
        let (held, undo) = self.take_for_update(cx, at)?;
        meter.done(meter.read_op(), started);
        let before = match held {
            Held::Value(value, timestamp_ms) => Some(ValueAndTimestamp { value, timestamp_ms }),
            Held::Absent | Held::Out | Held::Bytes(..) => None,
        };
        let (had_row, deferral) = (before.is_some(), self.deferral.get());
        // An aggregation that forwards a deletion itself dates it no earlier than the row. A deferred one must equal that.
        let deletion_ms = match &before {
            Some(before) if deferral.is_some() => before.timestamp_ms.max(record.timestamp_ms),
            _ => record.timestamp_ms,
        };
        match catch_unwind(AssertUnwindSafe(|| change(cx, before))) {
            Ok(Ok(Some(after))) => {
                let started = meter.start();
                let (held, timestamp_ms) = match after {
                    Some(after) => (Held::Value(after.value, after.timestamp_ms), after.timestamp_ms),
                    None => (Held::Absent, deletion_ms),
                };
                if let Some(deferral) = deferral {
                    self.list_deferred(deferral, at);
                }
                self.put_back(cx, at, held, had_row, timestamp_ms, record.headers);
                meter.done(StoreOp::Put, started);
                if let Some(deferral) = deferral {
                    self.notify_suppressor(cx, deferral, at, timestamp_ms)?;
                }
                Ok(Update::Deferred)
            }
            failed => {
                // The caller may also swallow an error or a panic.
                let undone = self.undo(cx, at, undo, had_row);
                failed.unwrap_or_else(|panic| resume_unwind(panic))?;
                undone.map(|()| Update::Skipped)
            }
        }
    }

    /// Puts the result of an update into its slot.
    fn put_back(&self, cx: &TaskContext, at: u32, held: Held<V>, had_row: bool, timestamp_ms: i64, headers: &Headers) {
        let mut cache = self.cache.borrow_mut();
        let Some(slot) = cache.slot_mut(at) else { return };
        slot.held = held;
        let is_empty = matches!(slot.held, Held::Absent) && slot.old.is_none();
        if self.lists_sessions(cx) {
            self.charging(&mut cache, |cache| cache.update_session_index(at));
        }
        let mut updates = cache.mark_dirty(at, cx.record_context(), timestamp_ms, headers);
        if !std::mem::needs_drop::<V>() {
            return;
        }
        let moved = self.moved.take();
        if is_empty {
            return self.charging(&mut cache, |cache| cache.recharge(at, 0));
        }
        if let Some(moved) = moved {
            updates = self.charging(&mut cache, |cache| cache.adopt(at, moved));
        }
        // The flush measures the value. Until then, a new or growing one must count too.
        let is_new = !had_row && moved.is_none();
        if is_new || (updates >= 16 && updates.is_power_of_two()) {
            let bytes = cache.slot(at).map_or(0, |slot| self.heap_bytes(&slot.held, 0));
            self.charging(&mut cache, |cache| cache.raise_charge(at, bytes));
        }
    }

    /// Takes the value out of its slot for an in-place update. First saves the old bytes if old values are required,
    /// and the dirty value's bytes if a handler could resume and the update might have to be undone.
    fn take_for_update(&self, cx: &TaskContext, at: u32) -> ProcessResult<(Held<V>, Option<Vec<u8>>)> {
        let mut cache = self.cache.borrow_mut();
        let can_fail = !std::mem::take(&mut cache.skips_backup);
        let Some(slot) = cache.slot_mut(at) else {
            return Err(bug("a cache slot is missing"));
        };
        let dirty = slot.context.is_some();
        if !dirty {
            slot.existed = matches!(slot.held, Held::Value(..));
        }
        let keep_old = self.send_old.get() && !slot.awaits_forwarding();
        let keep_undo = dirty && can_fail && cx.may_resume();
        let mut bytes = None;
        if let (Held::Value(value, timestamp_ms), true) = (&slot.held, keep_old || keep_undo) {
            let mut out = Vec::with_capacity(32);
            self.encode_value(cx, value, *timestamp_ms, &mut out)?;
            bytes = Some(out);
        }
        if keep_old {
            slot.old = if keep_undo { bytes.clone() } else { bytes.take() };
        }
        Ok((slot.held.take(), bytes))
    }

    /// Restores the slot after an update that did not return the row.
    fn undo(&self, cx: &TaskContext, at: u32, undo: Option<Vec<u8>>, had_row: bool) -> ProcessResult {
        let mut cache = self.cache.borrow_mut();
        let Some(slot) = cache.slot_mut(at) else { return Ok(()) };
        match undo {
            Some(bytes) => {
                let before = self.decode_value(cx, &bytes)?;
                slot.held = Held::Value(before.value, before.timestamp_ms);
            }
            // The row stays borrowed, so that nothing reads or flushes it.
            None if slot.context.is_some() && had_row => return Err(self.base.row_not_returned(cx)),
            None if slot.context.is_some() => slot.held = Held::Absent,
            // A clean row is read again from the task's storage.
            None => self.uncache(&mut cache, at),
        }
        Ok(())
    }
}
