//! Caches the latest version of the keys that joins look up. A write removes it, so no entry is ever dirty.

use super::VersionedStore;
use crate::error::{Error, ProcessResult, catch_user};
use crate::metrics::meters::StoreOp;
use crate::processor::TaskContext;
use crate::stores::cache::{Cache, Held};

impl<K: 'static, V: 'static> VersionedStore<K, V> {
    /// Passes the value that was valid at `as_of_ms`, and the start of its validity, to `read`.
    pub(in crate::stores) fn read_as_of<R>(
        &self,
        cx: &mut TaskContext,
        key: &K,
        as_of_ms: i64,
        read: impl FnOnce(Option<(&V, i64)>) -> R,
    ) -> ProcessResult<R> {
        let Some(key) = self.base.encode_key(cx, &self.key, key)? else {
            return Ok(read(None));
        };
        let (meter, task) = (&self.base.meter, cx.task());
        let started = meter.start();
        let found = self.cache.borrow_mut().find(&key);
        if let Some(at) = found
            && self.own_writes.are_all(cx)
            && let Some(latest) = self.cache.borrow().slot(at).and_then(|slot| slot.held.value())
            && latest.1 <= as_of_ms
        {
            meter.done(StoreOp::Get, started);
            return Ok(read(Some(latest)));
        }
        let stored = cx.state().version_as_of(self.base.id, &key, as_of_ms);
        let stored = stored.map_err(|source| Error::state(task, source))?;
        meter.done(StoreOp::Get, started);
        let Some(stored) = stored else { return Ok(read(None)) };
        let version = self.decode(cx, &stored)?;
        let result = read(Some((&version.value, version.from_ms)));
        if version.to_ms.is_none() && found.is_none() && self.base.budget.max_bytes() > 0 {
            let estimate = catch_user(|| self.value.heap_bytes(&version.value));
            let bytes = estimate.ok().flatten().unwrap_or(4 * stored.value.len());
            self.charging(|cache| {
                cache.insert(&key, Held::Value(version.value, version.from_ms), bytes);
            });
        }
        Ok(result)
    }

    pub(super) fn forget_latest(&self, key: &[u8]) {
        let found = self.cache.borrow_mut().find(key);
        if let Some(at) = found {
            self.charging(|cache| cache.remove(at));
        }
    }

    /// Evicts the least recently used versions.
    pub(super) fn forget_while(&self, is_full: impl Fn(&Cache<V>) -> bool) {
        loop {
            let cache = self.cache.borrow();
            let Some(at) = cache.oldest_clean().filter(|_| is_full(&cache)) else {
                return;
            };
            drop(cache);
            self.charging(|cache| cache.remove(at));
        }
    }

    fn charging(&self, change: impl FnOnce(&mut Cache<V>)) {
        let mut cache = self.cache.borrow_mut();
        let before = cache.charged();
        change(&mut cache);
        self.base.budget.charge(before, cache.charged());
    }
}

impl<K, V> Drop for VersionedStore<K, V> {
    fn drop(&mut self) {
        self.base.budget.charge(self.cache.borrow().charged(), 0);
    }
}
