//! In-place updates: the update borrows a cached value, which is restored if the update fails.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use super::cache::Held;
use super::journal::{Journal, LARGE_ROW_BYTES};
use super::layout::Layout;
use super::managed::ValueAndTimestamp;
use super::typed::{TypedStore, Update};
use crate::error::{ProcessResult, bug};
use crate::metrics::meters::StoreOp;
use crate::processor::TaskContext;
use crate::processor::context::loans::ValueId;
use crate::{Headers, Record};

/// What the next update of a store needs in case it fails.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Backup {
    /// The serialized row.
    #[default]
    Bytes,
    /// The same, or for a large row its [journal](super::journal).
    Journal {
        redo: usize,
        input: ValueId,
        input_bytes: Option<usize>,
    },
    /// Nothing, because it cannot fail.
    Unneeded,
    /// Nothing, and it ignores the old row too.
    Overwritten,
}

/// What restores a row that an update has not returned.
enum Undo {
    None,
    Bytes(Vec<u8>),
    Journal(Box<Journal>),
}

/// Runs one update of `store` that cannot fail, because its new row is already computed. The old row is then not serialized,
/// even if a handler may skip failures.
pub fn without_backup<L: Layout, V, R>(store: &TypedStore<L, V>, update: impl FnOnce() -> R) -> R {
    with_backup(store, Backup::Unneeded, update)
}

#[inline]
pub(super) fn with_backup<L: Layout, V, R>(store: &TypedStore<L, V>, backup: Backup, update: impl FnOnce() -> R) -> R {
    store.next_backup.set(backup);
    let result = update();
    // An update with a null key leaves it.
    store.next_backup.set(Backup::Bytes);
    result
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Updates the value in a cache slot.
    pub(super) fn update_cached<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        at: u32,
        record: Record<'_, KR, VR>,
        backup: Backup,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let meter = &self.base.meter;
        let (held, undo) = self.take_for_update(cx, at, backup)?;
        let before = match held {
            Held::Value(value, timestamp_ms) => Some(ValueAndTimestamp { value, timestamp_ms }),
            Held::Absent | Held::Out | Held::Bytes(..) | Held::Shared(..) => None,
        };
        let before_ms = before.as_ref().map(|before| before.timestamp_ms);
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
                if let Undo::Journal(journal) = undo {
                    self.charging(&mut self.cache.borrow_mut(), |cache| {
                        cache.replace_journal(at, Some(journal))
                    });
                }
                meter.done(StoreOp::Put, started);
                if self.caches_bytes.get() {
                    return self.share_change(cx, at, timestamp_ms, backup);
                }
                if let Some(deferral) = deferral {
                    self.notify_suppressor(cx, deferral, at, timestamp_ms)?;
                }
                Ok(Update::Deferred)
            }
            failed => {
                // The caller may also swallow an error or a panic.
                let undone = self.undo(cx, at, undo, before_ms);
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
        self.update_index(cx, &mut cache, at);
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
    /// and what restores a dirty value if the update might have to be undone.
    fn take_for_update(&self, cx: &mut TaskContext, at: u32, backup: Backup) -> ProcessResult<(Held<V>, Undo)> {
        let can_fail = match backup {
            // A store that forwards immediately acts like one without a cache, where any update can decline.
            Backup::Bytes => cx.may_resume() || self.caches_bytes.get(),
            Backup::Journal { .. } => cx.may_resume(),
            Backup::Unneeded | Backup::Overwritten => false,
        };
        let mut cache = self.cache.borrow_mut();
        let journal = self.extend_journal(cx, &mut cache, at, if can_fail { backup } else { Backup::Unneeded })?;
        let Some(slot) = cache.slot_mut(at) else {
            return Err(bug("a cache slot is missing"));
        };
        let dirty = slot.context.is_some();
        if !dirty {
            slot.existed = matches!(slot.held, Held::Value(..));
        }
        let keep_old = self.send_old.get() && (self.caches_bytes.get() || !slot.awaits_forwarding());
        let keep_undo = dirty && can_fail && journal.is_none();
        let mut bytes = None;
        if let (Held::Value(value, timestamp_ms), true) = (&slot.held, keep_old || keep_undo) {
            let mut out = Vec::with_capacity(32);
            self.encode_value(cx, value, *timestamp_ms, &mut out)?;
            bytes = Some(out);
        }
        if keep_old {
            slot.old = if keep_undo { bytes.clone() } else { bytes.take() };
        }
        let held = slot.held.take();
        // Without a serde that estimates it, this is the first that is known of a new row's size.
        if let Some(len @ LARGE_ROW_BYTES..) = bytes.as_ref().map(Vec::len) {
            self.charging(&mut cache, |cache| cache.raise_charge(at, len));
        }
        let undo = match (journal, bytes) {
            (Some(journal), _) => Undo::Journal(journal),
            (None, Some(bytes)) => Undo::Bytes(bytes),
            (None, None) => Undo::None,
        };
        Ok((held, undo))
    }

    /// Restores the slot after an update that did not return the row. `before_ms` is the row's time, if there was one.
    fn undo(&self, cx: &TaskContext, at: u32, undo: Undo, before_ms: Option<i64>) -> ProcessResult {
        let mut cache = self.cache.borrow_mut();
        let Some(slot) = cache.slot_mut(at) else { return Ok(()) };
        // A clean row is read again from the task's storage.
        if slot.context.is_none() {
            self.uncache(&mut cache, at);
            return Ok(());
        }
        let value = match undo {
            Undo::Bytes(bytes) => Some(self.decode_value(cx, &bytes)?.value),
            Undo::Journal(journal) => self.replay(cx, &slot.key, *journal)?,
            Undo::None => None,
        };
        slot.held = match (value, before_ms) {
            (Some(value), Some(before_ms)) => Held::Value(value, before_ms),
            (_, None) => Held::Absent,
            // The row stays borrowed, so that nothing reads or flushes it.
            (None, Some(_)) => return Err(self.base.row_not_returned(cx)),
        };
        Ok(())
    }
}
