//! In-place updates: the update borrows a cached value, which is restored if the update fails.

use super::cache::Held;
use super::layout::Layout;
use super::typed::TypedStore;
use crate::error::{Error, ProcessResult};
use crate::processor::TaskContext;

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Takes the value out of its slot for an in-place update. First saves the old bytes if old values are required,
    /// and the dirty value's bytes if a handler could resume and the update might have to be undone.
    pub(super) fn take_for_update(&self, cx: &TaskContext, at: u32) -> ProcessResult<(Held<V>, Option<Vec<u8>>)> {
        let mut cache = self.cache.borrow_mut();
        let Some(slot) = cache.slot_mut(at) else {
            return Err(Error::bug("a cache slot is missing"));
        };
        let dirty = slot.context.is_some();
        if !dirty {
            slot.existed = matches!(slot.held, Held::Value(..));
        }
        let keep_old = self.send_old.get() && !dirty;
        let keep_undo = dirty && cx.may_resume();
        let mut bytes = None;
        if let (Held::Value(value, timestamp_ms), true) = (&slot.held, keep_old || keep_undo) {
            let mut out = Vec::new();
            self.encode_value(cx, value, *timestamp_ms, &mut out)?;
            bytes = Some(out);
        }
        if keep_old {
            slot.old = bytes.clone().map(Vec::into_boxed_slice);
        }
        Ok((slot.held.take(), bytes.filter(|_| keep_undo)))
    }

    /// Restores the slot after an update that did not return the row.
    pub(super) fn undo(&self, cx: &TaskContext, at: u32, undo: Option<Vec<u8>>, had_row: bool) -> ProcessResult {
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
