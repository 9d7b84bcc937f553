//! A cache of registry responses. They are immutable, so they never expire.

use std::borrow::Borrow;
use std::collections::BTreeMap;
use std::sync::{PoisonError, RwLock};

/// The maximum number of schemas or topic ids that one serde caches.
const MAX_CACHED: usize = 1_000;

pub(crate) struct Cache<K, V>(RwLock<BTreeMap<K, V>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Cache(RwLock::default())
    }
}

impl<K: Ord, V: Clone> Cache<K, V> {
    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.0.read().unwrap_or_else(PoisonError::into_inner).get(key).cloned()
    }

    pub(crate) fn insert(&self, key: K, value: V) {
        let mut known = self.0.write().unwrap_or_else(PoisonError::into_inner);
        if known.len() >= MAX_CACHED {
            // The lowest id is the oldest.
            known.pop_first();
        }
        known.insert(key, value);
    }

    /// Returns the cached value or fetches it. `fetch` runs without a lock, so cache hits continue during a registry
    /// outage. Failures are not cached.
    pub(crate) fn get_or<Q, E>(&self, key: &Q, fetch: impl FnOnce() -> Result<V, E>) -> Result<V, E>
    where
        Q: Ord + ToOwned<Owned = K> + ?Sized,
        K: Borrow<Q>,
    {
        match self.get(key) {
            Some(value) => Ok(value),
            None => fetch().inspect(|value| self.insert(key.to_owned(), value.clone())),
        }
    }
}
