//! A few reads that one thread makes together. The first thread that needs the results makes them.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use super::pool::ReaderPool;
use crate::family::Family;
use crate::memory::MemoryStore;
use crate::overlay::Change;
use crate::range::KeyRange;

/// The memory of a read or a row besides its bytes: its index entry, its result and their allocations.
const OVERHEAD_BYTES: usize = 160;
/// A larger range is not kept. Its first blocks are in the block cache by then.
const MAX_RANGE_BYTES: usize = 32 << 10;

/// One row, or a range of rows.
#[derive(Debug)]
pub(crate) struct Read {
    /// The row's key, or the first of the range.
    pub(crate) key: Arc<[u8]>,
    /// The first key after the range.
    pub(crate) until: Option<Box<[u8]>>,
}

#[derive(Debug)]
pub(crate) enum Found {
    /// The value, or `None` if the row is absent.
    Row(Option<Box<[u8]>>),
    Rows(MemoryStore),
}

#[derive(Debug)]
pub(crate) struct Job {
    /// Single rows come first. Both parts are sorted.
    reads: Vec<Read>,
    /// `None` once the job has started or was cancelled.
    family: Mutex<Option<Family>>,
    /// `None` for a read that has failed or does not fit. The stream thread repeats it, and reports any error.
    results: OnceLock<Vec<Option<Found>>>,
    uses: AtomicUsize,
    /// Its share of the pool's memory.
    bytes: AtomicUsize,
    pool: Arc<ReaderPool>,
}

impl Job {
    /// Returns `None` if the pool's memory is used up.
    pub(super) fn new(mut reads: Vec<Read>, family: Family, pool: &Arc<ReaderPool>) -> Option<Arc<Self>> {
        reads.sort_unstable_by(|a, b| (a.until.is_some(), &a.key).cmp(&(b.until.is_some(), &b.key)));
        let mut bytes = 0;
        for read in &reads {
            bytes += OVERHEAD_BYTES + read.key.len() + read.until.as_deref().map_or(0, <[u8]>::len);
        }
        let job = Job {
            reads,
            family: Mutex::new(Some(family)),
            results: OnceLock::new(),
            uses: AtomicUsize::new(0),
            bytes: AtomicUsize::new(0),
            pool: Arc::clone(pool),
        };
        job.reserve(bytes).then(|| Arc::new(job))
    }

    pub(super) fn reads(&self) -> &[Read] {
        &self.reads
    }

    /// Returns how many results were used, counting each read about once.
    pub(super) fn uses(&self) -> usize {
        self.uses.load(Ordering::Relaxed).min(self.reads.len())
    }

    /// Makes the reads, or waits for the thread that is making them.
    pub(crate) fn run(&self) -> &[Option<Found>] {
        self.results.get_or_init(|| match self.take_family() {
            Some(family) => self.read_from(&family),
            None => Vec::new(),
        })
    }

    /// Leaves the job without results, or waits for the thread that is making its reads.
    pub(crate) fn cancel(&self) {
        self.results.get_or_init(|| {
            self.take_family();
            Vec::new()
        });
    }

    /// Returns one result for the stream thread, whose wait counts for `family`.
    pub(super) fn take(&self, index: usize, family: &Family) -> Option<&Found> {
        self.uses.fetch_add(1, Ordering::Relaxed);
        let results = match self.results.get() {
            Some(results) => results,
            None => family.measure_wait(|| self.run()),
        };
        results.get(index)?.as_ref()
    }

    fn take_family(&self) -> Option<Family> {
        self.family.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    fn reserve(&self, bytes: usize) -> bool {
        let fits = self.pool.reserve(bytes);
        if fits {
            self.bytes.fetch_add(bytes, Ordering::Relaxed);
        }
        fits
    }

    fn read_from(&self, family: &Family) -> Vec<Option<Found>> {
        let rows = self.reads.iter().filter(|read| read.until.is_none());
        let keys = Vec::from_iter(rows.map(|read| &*read.key));
        let mut results = Vec::with_capacity(self.reads.len());
        family.get_sorted(&keys, &mut |value| {
            let value = value.ok().filter(|value| self.reserve(value.map_or(0, <[u8]>::len)));
            results.push(value.map(|value| Found::Row(value.map(Box::from))));
        });
        results.resize_with(keys.len(), || None);
        for read in self.reads.iter().skip(keys.len()) {
            results.push(self.read_range(family, read).map(Found::Rows));
        }
        results
    }

    fn read_range(&self, family: &Family, read: &Read) -> Option<MemoryStore> {
        let range = KeyRange {
            from: read.key.to_vec(),
            until: read.until.as_deref().map(<[u8]>::to_vec),
        };
        let (mut cursor, mut rows, mut bytes) = (family.reader_cursor(&range).ok()?, MemoryStore::new(), 0);
        while let Some(row) = cursor.current() {
            let value = row.value?;
            bytes += OVERHEAD_BYTES + row.key.len() + value.len();
            if bytes > MAX_RANGE_BYTES {
                return None;
            }
            rows.change(Change::Put(row.key, value));
            cursor.advance().ok()?;
        }
        self.reserve(bytes).then_some(rows)
    }
}

impl Drop for Job {
    fn drop(&mut self) {
        self.pool.free(*self.bytes.get_mut());
    }
}
