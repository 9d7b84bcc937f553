//! Counts each store's reads and block cache misses. RocksDB's statistics cost more, and cover only whole databases.

use std::sync::atomic::{AtomicU64, Ordering};

use rocksdb::{PerfContext, PerfMetric};

use super::Database;
use crate::__private::ReadCounts;

thread_local! {
    /// The counters that RocksDB keeps for each thread at its default perf level.
    static CONTEXT: PerfContext = PerfContext::default();
}

/// Returns the size of all blocks that this thread has read from files.
fn block_read_bytes() -> u64 {
    CONTEXT
        .try_with(|context| context.metric(PerfMetric::BlockReadByte))
        .unwrap_or(0)
}

#[derive(Default)]
pub(super) struct ReadCounters {
    reads: AtomicU64,
    misses: AtomicU64,
    miss_bytes: AtomicU64,
}

/// A lookup or seek in progress on this thread.
pub(super) struct MeasuredRead {
    bytes_before: u64,
}

impl MeasuredRead {
    pub(super) fn start() -> Self {
        Self {
            bytes_before: block_read_bytes(),
        }
    }

    pub(super) fn finish(self, database: &Database, family: usize) {
        let Some(counters) = database.read_counters.get(family) else {
            return;
        };
        counters.reads.fetch_add(1, Ordering::Relaxed);
        let bytes = block_read_bytes().saturating_sub(self.bytes_before);
        if bytes > 0 {
            counters.misses.fetch_add(1, Ordering::Relaxed);
            counters.miss_bytes.fetch_add(bytes, Ordering::Relaxed);
        }
    }
}

impl Database {
    pub(crate) fn read_counts(&self, family: usize) -> Option<ReadCounts> {
        let counters = self.read_counters.get(family)?;
        Some(ReadCounts {
            reads: counters.reads.load(Ordering::Relaxed),
            misses: counters.misses.load(Ordering::Relaxed),
            miss_bytes: counters.miss_bytes.load(Ordering::Relaxed),
        })
    }
}
