//! A store's committed rows, with those that were read before a record needs them.
//!
//! These rows are below the overlay, so a later write hides them. Only an apply can make one stale, and it removes the
//! keys that it writes. A reader fills a [`Job`] and never touches the index, so that removal also covers a read in
//! flight.

pub(crate) mod job;
pub(crate) mod pool;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use rustc_hash::{FxHashMap, FxHashSet};

use self::job::{Found, Job, Read};
use self::pool::{PoolUser, ReaderPool};
use crate::error::StateError;
use crate::family::Family;
use crate::overlay::{Change, CommittedStore};
use crate::range::{Cursor, Direction, KeyRange};

/// A store compares its reads with their uses after this many.
const SAMPLE_READS: usize = 512;
/// If most of them were unused, as behind a filter, it ignores this many requests.
const IGNORED_REQUESTS: usize = 64 * SAMPLE_READS;

/// The number of the requests that were submitted together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BatchId(pub(crate) u64);

/// The place of a read in its job.
#[derive(Debug)]
struct Slot {
    job: Arc<Job>,
    index: usize,
}

/// The rows below an overlay.
#[derive(Debug)]
pub(crate) struct Base {
    pub(crate) family: Family,
    /// The requests since the last submission.
    requested: Vec<Read>,
    rows: FxHashMap<Arc<[u8]>, Slot>,
    /// By first key. They do not overlap.
    ranges: BTreeMap<Arc<[u8]>, Slot>,
    jobs: Vec<(BatchId, Arc<Job>)>,
    /// Set while it has jobs.
    user: Option<PoolUser>,
    usage: Usage,
    /// Tests only: counts the reads that were not made ahead.
    pub(crate) direct_reads: Option<Arc<AtomicU64>>,
}

#[derive(Debug, Default)]
struct Usage {
    reads: usize,
    used: usize,
    requests_to_ignore: usize,
}

impl Base {
    pub(crate) fn new(family: Family) -> Self {
        Base {
            family,
            requested: Vec::new(),
            rows: FxHashMap::default(),
            ranges: BTreeMap::new(),
            jobs: Vec::new(),
            user: None,
            usage: Usage::default(),
            direct_reads: None,
        }
    }

    pub(crate) fn request(&mut self, read: Read) {
        if self.usage.requests_to_ignore > 0 {
            self.usage.requests_to_ignore -= 1;
        } else if !self.has(&read) {
            self.requested.push(read);
        }
    }

    fn has(&self, read: &Read) -> bool {
        let Some(until) = &read.until else {
            return self.rows.contains_key(&read.key);
        };
        self.last_range_ends_after(Bound::Excluded(until), &read.key).is_some()
    }

    /// Returns the last range that starts within `limit`, if it ends after `key`.
    fn last_range_ends_after(&self, limit: Bound<&[u8]>, key: &[u8]) -> Option<&Slot> {
        let (_, slot) = self.ranges.range::<[u8], _>((Bound::Unbounded, limit)).next_back()?;
        (slot.until() > key).then_some(slot)
    }

    fn range_with(&self, key: &[u8]) -> Option<&Slot> {
        self.last_range_ends_after(Bound::Included(key), key)
    }

    /// Turns the requests into jobs, and starts them.
    pub(crate) fn submit(&mut self, batch: BatchId, pool: &Arc<ReaderPool>) {
        let mut requested = std::mem::take(&mut self.requested);
        let mut seen = FxHashSet::with_capacity_and_hasher(requested.len(), rustc_hash::FxBuildHasher);
        requested.retain(|read| seen.insert((Arc::clone(&read.key), read.until.is_some())));
        let job_size = pool.arrange(&mut requested);
        let mut requested = requested.into_iter();
        while requested.len() > 0 {
            let reads = Vec::from_iter(requested.by_ref().take(job_size));
            let Some(job) = Job::new(reads, self.family.clone(), pool) else {
                return;
            };
            for (index, read) in job.reads().iter().enumerate() {
                if !self.has(read) {
                    let (key, job) = (Arc::clone(&read.key), Arc::clone(&job));
                    match read.until {
                        None => self.rows.insert(key, Slot { job, index }),
                        Some(_) => self.ranges.insert(key, Slot { job, index }),
                    };
                }
            }
            self.user.get_or_insert_with(|| pool.add_user());
            pool.start(&job);
            self.jobs.push((batch, job));
        }
    }

    /// Waits for a requested row. Returns whether it can now be read without the disk.
    pub(crate) fn wait_for(&self, key: &[u8]) -> bool {
        let slot = self.rows.get(key);
        slot.is_some_and(|slot| slot.job.take(slot.index, &self.family).is_some())
    }

    /// Frees the rows of a batch whose records have been processed.
    pub(crate) fn release(&mut self, batch: BatchId) {
        let jobs = Vec::from_iter(self.jobs.extract_if(.., |(id, _)| *id == batch));
        // The readers take the first jobs first.
        for (_, job) in jobs.into_iter().rev() {
            job.cancel();
            let is_own = |slot: &Slot| Arc::ptr_eq(&slot.job, &job);
            for Read { key, until } in job.reads() {
                match until {
                    None if self.rows.get(key).is_some_and(is_own) => self.rows.remove(key),
                    Some(_) if self.ranges.get(key).is_some_and(is_own) => self.ranges.remove(key),
                    _ => None,
                };
            }
            self.usage.add(&job);
        }
        if self.jobs.is_empty() {
            self.user = None;
        }
    }

    /// Forgets the rows that a change of the committed state makes stale.
    pub(crate) fn invalidate(&mut self, change: Change<'_>) {
        match change {
            Change::Put(key, _) | Change::Delete(key) => {
                self.rows.remove(key);
                if let Some(read) = self.range_with(key).and_then(Slot::read) {
                    let first = Arc::clone(&read.key);
                    self.ranges.remove(&first);
                }
            }
            Change::DeleteBelow(bound) => {
                self.rows.retain(|key, _| **key >= *bound);
                self.ranges.retain(|first, _| **first >= *bound);
            }
        }
    }

    /// Returns the committed rows, for a read that was not made ahead.
    fn direct(&self) -> &Family {
        if let Some(reads) = &self.direct_reads {
            reads.fetch_add(1, Ordering::Relaxed);
        }
        &self.family
    }

    pub(crate) fn has_read_ahead(&self) -> bool {
        !self.jobs.is_empty()
    }

    /// Forgets all rows. It waits for the reads in flight, so that no reader keeps the database open.
    pub(crate) fn clear(&mut self) {
        for (_, job) in self.jobs.drain(..).rev() {
            job.cancel();
        }
        self.requested = Vec::new();
        self.rows = FxHashMap::default();
        self.ranges.clear();
        self.user = None;
    }
}

impl Drop for Base {
    fn drop(&mut self) {
        self.clear();
    }
}

impl Usage {
    fn add(&mut self, job: &Job) {
        self.reads += job.reads().len();
        self.used += job.uses();
        if self.reads >= SAMPLE_READS {
            if 2 * self.used < self.reads {
                self.requests_to_ignore = IGNORED_REQUESTS;
            }
            (self.reads, self.used) = (0, 0);
        }
    }
}

impl Slot {
    fn read(&self) -> Option<&Read> {
        self.job.reads().get(self.index)
    }

    fn until(&self) -> &[u8] {
        self.read().and_then(|read| read.until.as_deref()).unwrap_or_default()
    }
}

impl CommittedStore for Base {
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        if !self.has_read_ahead() {
            return self.direct().get(key, read);
        }
        let slot = self.rows.get(key).or_else(|| self.range_with(key));
        match slot.and_then(|slot| slot.job.take(slot.index, &self.family)) {
            Some(Found::Row(value)) => read(value.as_deref()),
            Some(Found::Rows(rows)) => read(rows.value(key)),
            None => return self.direct().get(key, read),
        }
        Ok(())
    }

    fn cursor(&self, range: &KeyRange, direction: Direction) -> Result<Box<dyn Cursor>, StateError> {
        if let Some(slot) = self.range_with(&range.from)
            && range.until.as_deref().is_some_and(|until| until <= slot.until())
            && let Some(Found::Rows(rows)) = slot.job.take(slot.index, &self.family)
        {
            return rows.cursor(range, direction);
        }
        self.direct().cursor(range, direction)
    }

    fn write(&mut self, changes: &mut dyn FnMut(&mut dyn FnMut(Change<'_>))) -> Result<(), StateError> {
        self.clear();
        self.family.write(changes)
    }
}
