//! The memory limit of a stream thread's caches.

use std::cell::Cell;
use std::cmp::Reverse;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::ManagedStore;

/// The byte budget shared by all caches of one stream thread. 0 disables caching.
#[derive(Debug, Default)]
pub struct CacheBudget {
    max_bytes: Cell<usize>,
    used_bytes: Cell<usize>,
    pub(super) listed_keys: Arc<ListedKeys>,
}

/// The memory that the suppression buffers of a thread share for their keys. They need it even without a cache.
#[derive(Debug)]
pub(super) struct ListedKeys {
    max_bytes: AtomicUsize,
    buffers: AtomicUsize,
}

impl Default for ListedKeys {
    fn default() -> Self {
        ListedKeys {
            max_bytes: usize::MAX.into(),
            buffers: 0.into(),
        }
    }
}

impl ListedKeys {
    pub(super) fn add_buffer(&self) {
        self.buffers.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn remove_buffer(&self) {
        self.buffers.fetch_sub(1, Ordering::Relaxed);
    }

    /// Returns the bytes for one buffer.
    pub(super) fn share(&self) -> usize {
        self.max_bytes.load(Ordering::Relaxed) / self.buffers.load(Ordering::Relaxed).max(1)
    }
}

impl CacheBudget {
    /// Creates a budget of `max_bytes`.
    #[must_use]
    pub fn new(max_bytes: usize) -> Rc<Self> {
        Rc::new(CacheBudget {
            max_bytes: Cell::new(max_bytes),
            ..CacheBudget::default()
        })
    }

    /// Returns a budget of 0 for the same thread.
    pub(crate) fn without_caching(&self) -> Rc<Self> {
        Rc::new(CacheBudget {
            listed_keys: Arc::clone(&self.listed_keys),
            ..CacheBudget::default()
        })
    }

    /// Limits the memory for the keys of suppression buffers.
    pub(crate) fn limit_listed_keys(&self, max_bytes: usize) {
        self.listed_keys.max_bytes.store(max_bytes, Ordering::Relaxed);
    }

    /// Returns the limit.
    #[must_use]
    pub fn max_bytes(&self) -> usize {
        self.max_bytes.get()
    }

    /// Sets the limit. Any excess is evicted when the next record is processed.
    pub fn set_max_bytes(&self, max_bytes: usize) {
        self.max_bytes.set(max_bytes);
    }

    /// Returns the bytes currently charged.
    #[must_use]
    pub fn used_bytes(&self) -> usize {
        self.used_bytes.get()
    }

    /// Returns `true` if the budget is exceeded.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.used_bytes.get() > self.max_bytes.get()
    }

    pub(crate) fn charge(&self, before: usize, after: usize) {
        self.used_bytes
            .set((self.used_bytes.get() + after).saturating_sub(before));
    }

    /// Keeps an eighth of the budget free. A task evicts only its own entries, so without this, one that finds the budget full
    /// would flush after every record for as long as it runs. Each cache can keep a share in proportion to its recent lookups.
    pub(crate) fn make_room<'s>(&self, stores: impl Iterator<Item = &'s dyn ManagedStore>) {
        let limit = self.max_bytes() - self.max_bytes() / 8;
        if self.used_bytes() <= limit {
            return;
        }
        let sized = stores.filter(|store| store.cached_bytes() > 0);
        let caches = Vec::from_iter(sized.map(|store| (store.age_lookups(), store)));
        // A cache that does not count its lookups has the average.
        let counted = Vec::from_iter(caches.iter().filter_map(|(lookups, _)| *lookups));
        let average = counted.iter().sum::<usize>() / counted.len().max(1);
        let total = (average + 1) * (caches.len() - counted.len()) + counted.iter().sum::<usize>() + counted.len();
        let mut shares = Vec::from_iter(caches.into_iter().map(|(lookups, store)| {
            let share = limit as u128 * (lookups.unwrap_or(average) + 1) as u128 / total as u128;
            (usize::try_from(share).unwrap_or(limit), store)
        }));
        shares.sort_by_key(|(share, store)| Reverse(store.cached_bytes().saturating_sub(*share)));
        for (share, store) in shares {
            let excess = self.used_bytes().saturating_sub(limit);
            store.trim(store.cached_bytes().saturating_sub(excess).max(share));
        }
    }
}
