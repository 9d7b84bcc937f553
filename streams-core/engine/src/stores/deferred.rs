//! A store whose only reader is a `suppress`, in event-time or log-time order.
//!
//! There, results must not depend on when a cache is flushed, so a store normally forwards every update. But `suppress` keeps
//! only a key's last one. The store therefore reports just the time of each update, and `suppress` requests the rows before it
//! releases them. A flush forwards the rest, so committed state does not differ.

use std::cell::RefCell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Weak;

use super::cache::Held;
use super::layout::{Layout, session_of};
use super::pending::InWindows;
use super::typed::TypedStore;
use crate::error::{ProcessResult, bug};
use crate::processor::{TaskContext, operator};

/// The `suppress` that reads a store. It must release nothing while it receives a row.
pub trait Suppressor {
    /// Advances its clock by the event time of an update.
    fn observe(&self, cx: &mut TaskContext, timestamp_ms: i64);

    /// Releases the rows that are due.
    ///
    /// # Errors
    /// Returns any processing error.
    fn release(&self, cx: &mut TaskContext) -> ProcessResult;
}

/// The updates that a store has not yet forwarded to its [`Suppressor`].
pub trait DeferredRows<K> {
    /// Returns the earliest end of their windows.
    fn first_end_ms(&self) -> Option<i64>;

    /// Forwards those whose windows end at or before `last_end_ms`.
    ///
    /// # Errors
    /// Returns any processing error.
    fn forward_until(&self, cx: &mut TaskContext, last_end_ms: i64) -> ProcessResult;

    /// Forwards that of a key which is about to be released.
    ///
    /// # Errors
    /// Returns any processing error.
    fn forward_key(&self, cx: &mut TaskContext, key: &K) -> ProcessResult;
}

/// Returns the end of a row's window.
pub type WindowEnd<L> = fn(&L, &[u8]) -> i64;

/// The [`WindowEnd`] of window and session stores.
pub fn window_end_ms<K, L: InWindows<K>>(layout: &L, identity: &[u8]) -> i64 {
    layout.parts(identity).1.end_ms
}

/// Makes a store that forwards immediately cache its values instead, and returns whether it was such a store. Call it before
/// the store is used.
pub fn cache_values<L: Layout, V>(store: &TypedStore<L, V>) -> bool {
    store.caches_bytes.replace(false)
}

/// Like [`cache_values`], for a store that `suppressor` reads. `end_of` is `None` if that has a time limit.
pub fn defer<L: Layout, V>(
    store: &TypedStore<L, V>,
    suppressor: Weak<dyn Suppressor>,
    end_of: Option<WindowEnd<L>>,
) -> bool {
    let deferral = Deferral {
        suppressor,
        end_of,
        by_end: RefCell::default(),
    };
    cache_values(store) && store.deferral.set(deferral).is_ok()
}

pub(super) struct Deferral<L> {
    suppressor: Weak<dyn Suppressor>,
    end_of: Option<WindowEnd<L>>,
    /// The window end and the slot of each deferred row. Dirty entries stay in their slots until the next flush.
    by_end: RefCell<BinaryHeap<Reverse<(i64, u32)>>>,
}

impl<L> Deferral<L> {
    pub(super) fn has_time_limit(&self) -> bool {
        self.end_of.is_none()
    }

    pub(super) fn clear(&self) {
        self.by_end.borrow_mut().clear();
    }

    fn take_first(&self, last_end_ms: i64) -> Option<u32> {
        let mut by_end = self.by_end.borrow_mut();
        let Reverse((end_ms, at)) = *by_end.peek()?;
        if end_ms > last_end_ms {
            return None;
        }
        by_end.pop();
        Some(at)
    }
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Lists the window of a row that is being updated, unless it is listed.
    pub(super) fn list_deferred(&self, deferral: &Deferral<L>, at: u32) {
        if let Some(end_of) = deferral.end_of
            && let Some(slot) = self.cache.borrow().slot(at)
            && !slot.awaits_forwarding()
        {
            let end_ms = end_of(&self.layout, &slot.key);
            deferral.by_end.borrow_mut().push(Reverse((end_ms, at)));
        }
    }

    /// Reports an update. One that starts a time limit is forwarded now, because it determines the key's place in the buffer.
    pub(super) fn notify_suppressor(
        &self,
        cx: &mut TaskContext,
        deferral: &Deferral<L>,
        at: u32,
        mut timestamp_ms: i64,
    ) -> ProcessResult {
        let Some(suppressor) = deferral.suppressor.upgrade() else {
            return Err(bug("a store is updated after its `suppress` was dropped"));
        };
        let mut starts_limit = false;
        if let Some(slot) = self.cache.borrow_mut().slot_mut(at) {
            starts_limit = deferral.has_time_limit() && !std::mem::replace(&mut slot.suppressed.is_buffered, true);
            if self.layout.has_sessions() {
                timestamp_ms = session_of(&slot.key).end_ms;
            }
        }
        suppressor.observe(cx, timestamp_ms);
        if starts_limit {
            self.forward_slot(cx, at)?;
        }
        suppressor.release(cx)
    }

    /// Forwards a row's last update, if it has not been. The row stays dirty, and the next flush logs it.
    fn forward_slot(&self, cx: &mut TaskContext, at: u32) -> ProcessResult {
        let mut cache = self.cache.borrow_mut();
        let Some(slot) = cache.slot_mut(at).filter(|slot| slot.awaits_forwarding()) else {
            return Ok(());
        };
        slot.suppressed.is_forwarded = true;
        if matches!(slot.held, Held::Absent) && !slot.existed && !slot.suppressed.is_buffered {
            return Ok(());
        }
        let Some(context) = slot.context.clone() else {
            return Ok(());
        };
        let (held, old) = (slot.held.take(), slot.old.take());
        let mut key = self.key_buffer.take();
        key.clear();
        key.extend_from_slice(&slot.key);
        drop(cache);
        let held = operator::at_place(cx, context, |cx| self.forward(cx, &key, held, old.as_deref()))?;
        self.key_buffer.replace(key);
        if let Some(slot) = self.cache.borrow_mut().slot_mut(at) {
            slot.held = held;
        }
        Ok(())
    }
}

impl<L: Layout, V: 'static> DeferredRows<L::Key> for TypedStore<L, V> {
    fn first_end_ms(&self) -> Option<i64> {
        let Reverse((end_ms, _)) = *self.deferral.get()?.by_end.borrow().peek()?;
        Some(end_ms)
    }

    fn forward_until(&self, cx: &mut TaskContext, last_end_ms: i64) -> ProcessResult {
        let Some(deferral) = self.deferral.get() else {
            return Ok(());
        };
        while let Some(at) = deferral.take_first(last_end_ms) {
            self.forward_slot(cx, at)?;
        }
        Ok(())
    }

    fn forward_key(&self, cx: &mut TaskContext, key: &L::Key) -> ProcessResult {
        let Some(key) = self.encode(cx, key)? else {
            return Ok(());
        };
        let found = self.cache.borrow_mut().find(&key);
        self.key_buffer.replace(key);
        let Some(at) = found else { return Ok(()) };
        self.forward_slot(cx, at)?;
        if let Some(slot) = self.cache.borrow_mut().slot_mut(at) {
            slot.suppressed.is_buffered = false;
        }
        Ok(())
    }
}
