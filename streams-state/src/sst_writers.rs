//! The memory and the writer threads that the full restores of a process share.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::budget::MemoryBudget;

/// The maximum and minimum memory for the rows of one file, within the process's limit. A few large files are better
/// than many small ones, because every lookup checks each file and all are compacted eventually.
const LARGEST: usize = 64 << 20;
const SMALLEST: usize = 128 << 10;
/// The maximum number of threads that write files concurrently.
const MAX_WRITERS: usize = 8;

/// The memory and writer threads that a process's full restores share.
#[derive(Debug)]
pub(crate) struct SstWriterPool {
    /// The memory limit for all rows that are not in files yet, in bytes.
    bytes: usize,
    /// The number of stores that are buffering rows.
    stores: AtomicUsize,
    writing: AtomicUsize,
    max_writers: usize,
}

/// A guard that is counted until it is dropped.
#[derive(Debug)]
pub(crate) struct Counted(Arc<SstWriterPool>, fn(&SstWriterPool) -> &AtomicUsize);

impl Drop for Counted {
    fn drop(&mut self) {
        (self.1)(&self.0).fetch_sub(1, Ordering::AcqRel);
    }
}

/// A store that is buffering rows.
#[derive(Debug)]
pub(crate) struct Gathering {
    counted: Counted,
    /// The number of stores that started buffering before it.
    turn: usize,
}

/// The pool for tasks without files, which writes nothing in the background.
impl Default for SstWriterPool {
    fn default() -> Self {
        SstWriterPool {
            bytes: usize::MAX,
            stores: AtomicUsize::new(0),
            writing: AtomicUsize::new(0),
            max_writers: 0,
        }
    }
}

impl SstWriterPool {
    #[cfg_attr(not(feature = "rocksdb"), allow(dead_code))]
    pub(crate) fn new(budget: &MemoryBudget) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        SstWriterPool {
            // Use the overlays' share, because restoring tasks have no overlays.
            bytes: usize::try_from(budget.overlays()).unwrap_or(usize::MAX),
            stores: AtomicUsize::new(0),
            writing: AtomicUsize::new(0),
            max_writers: cores.clamp(1, MAX_WRITERS),
        }
    }

    /// Registers another store that buffers rows.
    pub(crate) fn gather(self: &Arc<Self>) -> Gathering {
        Gathering {
            turn: self.stores.fetch_add(1, Ordering::AcqRel),
            counted: Counted(Arc::clone(self), |pool| &pool.stores),
        }
    }

    /// Reserves a writer slot, if one is free.
    fn place(self: &Arc<Self>) -> Option<Counted> {
        let one_more = |writing: usize| (writing < self.max_writers).then_some(writing + 1);
        let taken = self
            .writing
            .try_update(Ordering::AcqRel, Ordering::Acquire, one_more)
            .is_ok();
        taken.then(|| Counted(Arc::clone(self), |pool| &pool.writing))
    }
}

impl Gathering {
    /// Returns the memory size at which buffered rows are written as a file, allowing for the same amount being written
    /// concurrently. First files differ in size; otherwise stores that started together would all write at the same
    /// time, and none would read.
    pub(crate) fn file_bytes(&self, is_first: bool) -> usize {
        let pool = &self.counted.0;
        let stores = pool.stores.load(Ordering::Acquire).max(1);
        let quarters = if is_first { 4 - self.turn % 4 } else { 4 };
        (pool.bytes / stores / 2).clamp(SMALLEST, LARGEST) / 4 * quarters
    }

    /// Reserves a writer thread, if one is free.
    pub(crate) fn reserve(&self) -> Option<Counted> {
        self.counted.0.place()
    }
}
