//! Additions for window and session stores: updates that avoid building a windowed key, lookups by time, and expiry.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use super::cache::{Cache, Slot};
use super::layout::{Layout, WindowLayout};
use super::managed::ValueAndTimestamp;
use super::recent_rows::RecentRows;
use super::typed::{TypedStore, Update};
use crate::error::{Error, ProcessResult};
use crate::processor::{OperatorTime, TaskContext, operator};
use crate::{Record, Window};

/// The earliest time for which a user of the store needs rows.
pub(super) type LiveFrom = Rc<dyn Fn(&TaskContext) -> Option<i64>>;

/// How long a store keeps rows that no operator manages.
pub(super) struct Retention {
    retention_ms: i64,
    clock_key: Arc<str>,
    /// The latest window start or session end that was written. The task's stream time may be far ahead of it.
    clock: Cell<Option<OperatorTime>>,
}

impl<K: 'static, V: 'static> TypedStore<WindowLayout<K>, V> {
    /// Updates `key` in the window that starts at `window.start_ms`, like [`update`](Self::update).
    ///
    /// # Errors
    /// As [`update`](Self::update).
    pub fn update_window<KR: ?Sized, VR: ?Sized>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        window: Window,
        record: Record<'_, KR, VR>,
        change: impl FnOnce(
            &mut TaskContext,
            Option<ValueAndTimestamp<V>>,
        ) -> ProcessResult<Option<Option<ValueAndTimestamp<V>>>>,
    ) -> ProcessResult<Update<V>> {
        let encoded = self.encode_with(cx, |topic, out| {
            self.layout.encode_parts(topic, key, window.start_ms, out)
        })?;
        match encoded {
            Some(bytes) => self.update_encoded(cx, bytes, record, change),
            None => Ok(Update::NullKey),
        }
    }
}

impl<L: Layout, V: 'static> TypedStore<L, V> {
    /// Makes rows expire `retention_ms` behind the latest window start or session end written to the store. That time
    /// is committed under `clock_key`, like an operator's clock. Java: `observedStreamTime` of the segmented stores.
    #[must_use]
    pub fn expiring(mut self, retention_ms: i64, clock_key: Arc<str>) -> Self {
        self.retention = Some(Retention {
            retention_ms,
            clock_key,
            clock: Cell::new(None),
        });
        self
    }

    pub(super) fn open_retention(&self, cx: &mut TaskContext) {
        let Some(retention) = &self.retention else { return };
        let (clock, retention_ms) = (
            operator::operator_time(cx, &retention.clock_key),
            retention.retention_ms,
        );
        retention.clock.set(Some(clock));
        self.keep_from(move |cx| Some(operator::observed(cx, clock).saturating_sub(retention_ms)));
    }

    /// Finds the time after which the store has no rows yet. If that fails, every cache miss reads the storage and
    /// reports the error.
    pub(super) fn open_cache(&self, cx: &mut TaskContext) {
        self.own_writes.open(cx);
        if self.options.caching
            && let Ok(latest_ms) = cx.state().latest_window_ms(self.base.id)
        {
            self.cached_after_ms.set(latest_ms);
            if self.layout.has_sessions() {
                self.cache.borrow_mut().sessions = RecentRows::after(latest_ms);
            }
        }
    }

    /// Frees the session index if the caches are full and it takes more than half of this store's share.
    pub(super) fn shrink_session_index(&self) {
        let mut cache = self.cache.borrow_mut();
        if self.base.budget.is_over() && cache.sessions.bytes() > cache.charged() / 2 {
            self.charging(&mut cache, |cache| cache.sessions.clear());
        }
    }

    /// Returns whether a row that the cache does not have is known to be absent from the storage too.
    pub(super) fn is_known_absent(&self, cx: &TaskContext, key: &[u8], time_ms: i64) -> bool {
        if !self.own_writes.are_all(cx) {
            return false;
        }
        time_ms > self.cached_after_ms.get()
            || (self.has_index.get()
                && (self.layout.index_entry(key))
                    .is_some_and(|(key, window)| self.cache.borrow().sessions.rules_out(key, window)))
    }

    /// Returns whether the cache's index of windows follows the store's rows.
    pub(super) fn is_indexed(&self, cx: &TaskContext) -> bool {
        self.has_index.get() && self.own_writes.are_all(cx)
    }

    /// Updates that index after a write to a slot.
    #[inline]
    pub(super) fn update_index(&self, cx: &TaskContext, cache: &mut Cache<V>, at: u32) {
        if self.is_indexed(cx) {
            let is_null = |value: &V| self.value_serde.is_null(value);
            self.charging(cache, |cache| cache.update_index(at, &self.layout, is_null));
        }
    }

    /// Records a write of the row with this identity.
    pub(super) fn observe_row(&self, cx: &mut TaskContext, key: &[u8]) {
        if let Some(clock) = self.retention.as_ref().and_then(|retention| retention.clock.get())
            && let Some(time_ms) = self.layout.bucket_time_ms(key)
        {
            operator::observe(cx, clock, time_ms);
        }
    }

    /// Drops, in the open epoch, each time bucket whose window starts or session ends are all before `live_from_ms` (ms
    /// since the Unix epoch). Returns the number of non-empty buckets dropped. Call it after a flush, when no such
    /// window is dirty, as [`keep_from`](Self::keep_from) does. Costs nothing until another bucket expires.
    ///
    /// # Errors
    /// Fails if the task's state cannot be read.
    pub fn expire(&self, cx: &mut TaskContext, live_from_ms: i64) -> ProcessResult<u64> {
        let task = cx.task();
        let buckets = self
            .own_writes
            .run(cx, |cx| cx.state().expire_windows(self.base.id, live_from_ms))
            .map_err(|source| Error::state(task, source))?;
        if buckets > 0 {
            // These are never read again, and would fill the cache and its index.
            let slots = self.take_expired_slots(cx, live_from_ms);
            let is_expired = |key: &[u8]| self.layout.bucket_time_ms(key).is_some_and(|time| time < live_from_ms);
            self.charging(&mut self.cache.borrow_mut(), |cache| {
                match slots {
                    Some(slots) => forget_slots(cache, &slots, is_expired),
                    None => cache.forget(is_expired),
                }
                cache.sessions.keep_from(live_from_ms);
            });
            self.cached_after_ms
                .set(self.cached_after_ms.get().max(live_from_ms - 1));
        }
        Ok(buckets)
    }

    /// Registers a user of the store that needs the rows from the time that `live_from_ms` returns (`None` if not yet
    /// known). After each flush, when nothing is dirty, the rows that no user needs expire.
    pub fn keep_from(&self, live_from_ms: impl Fn(&TaskContext) -> Option<i64> + 'static) {
        self.users.borrow_mut().push(Rc::new(live_from_ms));
    }

    /// Returns the earliest time for which any user of the store needs rows.
    pub(super) fn live_from(&self, cx: &TaskContext) -> Option<i64> {
        self.users.borrow().iter().filter_map(|user| user(cx)).min()
    }

    pub(super) fn expire_unneeded(&self, cx: &mut TaskContext) -> ProcessResult {
        let live_from_ms = cx.outlived(|cx| self.live_from(cx));
        match live_from_ms {
            Some(time) if time > 0 => self.expire(cx, time).map(|_| ()),
            _ => Ok(()),
        }
    }
}

/// Like [`Cache::forget`], among some slots.
fn forget_slots<V>(cache: &mut Cache<V>, slots: &[u32], is_expired: impl Fn(&[u8]) -> bool) {
    // A free slot has no key.
    let goes = |slot: &Slot<V>| !slot.key.is_empty() && slot.context.is_none() && is_expired(&slot.key);
    for at in slots {
        if cache.slot(*at).is_some_and(goes) {
            cache.remove(*at);
        }
    }
}
