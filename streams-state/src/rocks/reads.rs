//! Counts and times each store's reads. RocksDB's statistics cost more, and cover only whole databases.
#![allow(
    clippy::disallowed_methods,
    reason = "a read's duration decides only when and on which thread later reads are made"
)]

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use rocksdb::{PerfContext, PerfMetric};

use super::iter::{RocksCursor, Source};
use super::{Database, RocksFamily};
use crate::ReadCounts;
use crate::error::StateError;
use crate::family::EachValue;
use crate::range::{Cursor, Direction, KeyRange};
use crate::read_ahead::pool::Speed;

/// A read from the page cache ends within this time, and [`FAST_BLOCK`] for each block.
const FAST_READ: Duration = Duration::from_micros(200);
const FAST_BLOCK: Duration = Duration::from_micros(50);
/// A read is very slow if it takes this long.
const VERY_SLOW_READ: Duration = Duration::from_millis(25);

thread_local! {
    /// The counters that RocksDB keeps for each thread at its default perf level.
    static CONTEXT: PerfContext = PerfContext::default();
}

/// The blocks that this thread has read from files.
#[derive(Clone, Copy, Default)]
struct Blocks {
    count: u64,
    bytes: u64,
}

impl Blocks {
    fn so_far() -> Self {
        let read = |context: &PerfContext| Blocks {
            count: context.metric(PerfMetric::BlockReadCount),
            bytes: context.metric(PerfMetric::BlockReadByte),
        };
        CONTEXT.try_with(read).unwrap_or_default()
    }
}

/// Returns the number of tombstones that this thread's iterators have passed.
pub(super) fn tombstones_passed() -> u64 {
    let read = |context: &PerfContext| context.metric(PerfMetric::InternalDeleteSkippedCount);
    CONTEXT.try_with(read).unwrap_or_default()
}

#[derive(Default)]
pub(super) struct ReadCounters {
    reads: AtomicU64,
    misses: AtomicU64,
    miss_bytes: AtomicU64,
    wait_ns: AtomicU64,
}

/// The origin of a read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reader {
    StreamThread,
    /// A query, or a job that reads ahead.
    Other,
}

/// Lookups or a seek in progress on this thread.
pub(super) struct MeasuredRead {
    reads: u64,
    before: Blocks,
    started: Instant,
}

impl MeasuredRead {
    pub(super) fn start() -> Self {
        Self {
            reads: 1,
            before: Blocks::so_far(),
            started: Instant::now(),
        }
    }

    pub(super) fn finish(self, database: &Database, family: usize, reader: Reader) {
        let Some(counters) = database.read_counters.get(family) else {
            return;
        };
        counters.reads.fetch_add(self.reads, Ordering::Relaxed);
        let after = Blocks::so_far();
        let bytes = after.bytes.saturating_sub(self.before.bytes);
        if bytes == 0 {
            return;
        }
        let (took, blocks) = (self.started.elapsed(), after.count.saturating_sub(self.before.count));
        counters
            .misses
            .fetch_add(blocks.clamp(1, self.reads), Ordering::Relaxed);
        counters.miss_bytes.fetch_add(bytes, Ordering::Relaxed);
        add_time(&database.file_read_ns, took);
        let speed = if took >= VERY_SLOW_READ {
            Speed::VerySlow
        } else if took > FAST_READ + FAST_BLOCK.saturating_mul(u32::try_from(blocks).unwrap_or(u32::MAX)) {
            Speed::Slow
        } else {
            Speed::Fast
        };
        database.lease.directory().readers().note_speed(speed);
        if reader == Reader::StreamThread && speed != Speed::Fast {
            add_time(&counters.wait_ns, took);
        }
    }
}

fn add_time(total_ns: &AtomicU64, time: Duration) {
    total_ns.fetch_add(u64::try_from(time.as_nanos()).unwrap_or(0), Ordering::Relaxed);
}

impl Database {
    pub(crate) fn read_counts(&self, family: usize) -> Option<ReadCounts> {
        let counters = self.read_counters.get(family)?;
        Some(ReadCounts {
            reads: counters.reads.load(Ordering::Relaxed),
            misses: counters.misses.load(Ordering::Relaxed),
            miss_bytes: counters.miss_bytes.load(Ordering::Relaxed),
            wait_ns: counters.wait_ns.load(Ordering::Relaxed),
        })
    }

    pub(crate) fn file_read_ns(&self) -> u64 {
        self.file_read_ns.load(Ordering::Relaxed)
    }
}

impl RocksFamily {
    pub(crate) fn get_sorted(&self, keys: &[&[u8]], read: EachValue<'_>) {
        let database = &*self.database;
        let (Ok(family), [_, ..]) = (database.family(self.number), keys) else {
            return;
        };
        let measured = MeasuredRead {
            reads: keys.len() as u64,
            ..MeasuredRead::start()
        };
        let (db, options) = (database.db(), &database.read_options);
        // MultiGet saves CPU time, which matters little on a slow disk. Its buffers would cost memory in every reader thread.
        let values = if database.lease.directory().readers().is_slow() {
            Vec::from_iter(keys.iter().map(|key| db.get_pinned_cf_opt(&family, key, options)))
        } else {
            db.batched_multi_get_cf_opt(&family, keys, true, options)
        };
        measured.finish(database, self.number, Reader::Other);
        for value in values {
            match value {
                Ok(value) => read(Ok(value.as_deref())),
                Err(error) => read(Err(database.scope.error("read", error))),
            }
        }
    }

    pub(crate) fn reader_cursor(&self, range: &KeyRange) -> Result<Box<dyn Cursor>, StateError> {
        let source = Source::Live(Arc::clone(&self.database), Reader::Other);
        let cursor = RocksCursor::new(source, self.number, range, Direction::Forward)?;
        Ok(Box::new(cursor))
    }

    pub(crate) fn measure_wait<R>(&self, wait: impl FnOnce() -> R) -> R {
        let (started, result) = (Instant::now(), wait());
        if let Some(counters) = self.database.read_counters.get(self.number) {
            add_time(&counters.wait_ns, started.elapsed());
        }
        result
    }
}
