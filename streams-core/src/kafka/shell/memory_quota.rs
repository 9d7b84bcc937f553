//! Each stream thread's equal share of the instance's memory, updated when threads are added or removed.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use streams_state::MemoryBudget;

/// The minimum uncommitted bytes that a thread may hold. One large record must fit.
const MIN_UNCOMMITTED: usize = 1 << 20;

/// How many stream threads share the memory. Java: `KafkaStreams.resizeThreadCache`.
#[derive(Debug)]
pub(super) struct MemoryQuotas {
    threads: AtomicUsize,
    /// Whether queries have a cache of their own.
    has_query_cache: AtomicBool,
}

/// A stream thread's share, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Share {
    pub(super) cache_bytes: usize,
    pub(super) uncommitted_bytes: usize,
}

fn query_cache_bytes(memory: &MemoryBudget) -> u64 {
    memory.total() / 50
}

impl MemoryQuotas {
    pub(super) fn new(threads: usize) -> Self {
        MemoryQuotas {
            threads: threads.into(),
            has_query_cache: false.into(),
        }
    }

    pub(super) fn set_threads(&self, threads: usize) {
        self.threads.store(threads, Ordering::Relaxed);
    }

    /// Returns the number of threads that share the memory.
    pub(super) fn threads(&self) -> usize {
        self.threads.load(Ordering::Relaxed)
    }

    /// Takes memory for a cache of query results from the threads' caches, and returns its size.
    pub(super) fn reserve_query_cache(&self, memory: &MemoryBudget) -> usize {
        self.has_query_cache.store(true, Ordering::Relaxed);
        usize::try_from(query_cache_bytes(memory)).unwrap_or(usize::MAX)
    }

    /// Returns a thread's current share. Without threads, this is the entire budget, for the next thread to start.
    pub(super) fn of(&self, memory: &MemoryBudget) -> Share {
        let threads = self.threads().max(1);
        let lent = match self.has_query_cache.load(Ordering::Relaxed) {
            true => query_cache_bytes(memory).min(memory.caches() / 2),
            false => 0,
        };
        let share = |bytes: u64| usize::try_from(bytes).unwrap_or(usize::MAX) / threads;
        Share {
            cache_bytes: share(memory.caches() - lent),
            uncommitted_bytes: share(memory.overlay_limit()).max(MIN_UNCOMMITTED),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_cache_is_taken_from_the_threads_caches() {
        let (memory, shares) = (MemoryBudget::of(1 << 30), MemoryQuotas::new(1));
        let (before, lent) = (shares.of(&memory).cache_bytes, shares.reserve_query_cache(&memory));
        assert_eq!((lent >> 20, shares.of(&memory).cache_bytes + lent), (20, before));
    }

    #[test]
    fn thread_quotas_sum_to_the_budget_for_any_thread_count() {
        let memory = MemoryBudget::of(1 << 30).with_caches(100 << 20);
        let shares = MemoryQuotas::new(1);
        for threads in [1, 2, 4, 5] {
            shares.set_threads(threads);
            assert_eq!(shares.of(&memory).cache_bytes * threads, 100 << 20);
        }
        shares.set_threads(0);
        assert_eq!(shares.of(&memory).cache_bytes, 100 << 20);
        shares.set_threads(1_000_000);
        assert_eq!(shares.of(&memory).uncommitted_bytes, 1 << 20);
    }
}
