//! Takes a task's requests to read ahead, while its reads from files cost enough to make that worthwhile.

use std::ops::RangeInclusive;
use std::sync::Arc;

use super::TaskState;
use super::key_layout::{Found, Layout};
use crate::buckets::MAX_BUCKETS;
use crate::codec::window_key::bucket_of;
use crate::range::KeyRange;
use crate::read_ahead::BatchId;
use crate::read_ahead::job::Read;
use crate::read_ahead::pool::ReaderPool;
use crate::spec::{StoreId, StoreKind};
use crate::versioned::layout::latest_key;

/// Reading ahead decodes a key twice and copies its row, so it starts when reads from files cost a record this much.
const MIN_COST_NS: u64 = 2_000;
/// It takes at least this much time in such reads to decide.
const MIN_SAMPLE_NS: u64 = 2_000_000;
/// It stops after this many cheaper records. They are more than a batch, whose cost arrives together.
const SAMPLE_RECORDS: u64 = 8_192;
/// The largest time with a leading zero. A range that ends there stays within the prefix that the filters know.
const LATEST_MS: i64 = i64::MAX >> 7;

#[derive(Debug, Default)]
pub(super) struct ReadAheadState {
    /// `None` if no store is on a disk.
    pub(super) pool: Option<Arc<ReaderPool>>,
    is_on: bool,
    /// The records since the last decision, and the database's time in reads from files at that decision.
    records: u64,
    file_read_ns: u64,
    last_batch: u64,
}

impl TaskState {
    /// Forgets all rows that were read ahead.
    pub(super) fn clear_read_ahead(&mut self) {
        for store in &mut self.stores {
            store.overlay.base_mut().clear();
        }
    }
}

/// A task's requests to read rows ahead. A request changes no result, and can be ignored.
pub struct ReadRequests<'a>(pub &'a mut TaskState);

impl ReadRequests<'_> {
    /// Counts a record, timer or row that is about to be processed. Returns whether to read ahead.
    #[inline]
    pub fn note_record(&mut self) -> bool {
        self.0.read_ahead.pool.is_some() && self.decide()
    }

    fn decide(&mut self) -> bool {
        let state = &mut self.0.read_ahead;
        let Some(database) = &self.0.database else {
            state.is_on = true;
            return true;
        };
        state.records += 1;
        let file_read_ns = database.file_read_ns();
        let is_costly = file_read_ns - state.file_read_ns >= MIN_SAMPLE_NS.max(state.records * MIN_COST_NS);
        if is_costly || state.records >= SAMPLE_RECORDS {
            (state.records, state.file_read_ns) = (0, file_read_ns);
            if std::mem::replace(&mut state.is_on, is_costly) && !is_costly {
                self.0.clear_read_ahead();
            }
        }
        self.0.read_ahead.is_on
    }

    /// Returns how many records to read ahead, or 0.
    #[must_use]
    #[inline]
    pub fn depth(&self) -> usize {
        match &self.0.read_ahead.pool {
            Some(pool) if self.0.read_ahead.is_on => pool.depth(),
            _ => 0,
        }
    }

    /// Returns whether reads from files take longer than the page cache needs.
    #[must_use]
    pub fn is_disk_slow(&self) -> bool {
        self.0.read_ahead.pool.as_ref().is_some_and(|pool| pool.is_slow())
    }

    /// Requests the row with this changelog key. In a versioned store, that is the latest version.
    pub fn row(&mut self, id: StoreId, key: &[u8]) {
        let key = match self.kind_on_disk(id) {
            None => return,
            Some(StoreKind::KeyValue) => key.into(),
            Some(StoreKind::Versioned { .. }) => latest_key(key).into(),
            Some(kind) => {
                let mut local_key = Vec::with_capacity(key.len() + 8);
                if Layout::of(kind, 0).write_local_key(key, &mut local_key) != Found::Live {
                    return;
                }
                local_key.into()
            }
        };
        self.request(id, Read { key, until: None });
    }

    /// Requests a key's windows that start in a range of event time, or its sessions that end in it.
    pub fn rows_of_key(&mut self, id: StoreId, key: &[u8], times_ms: RangeInclusive<i64>) {
        let Some(
            StoreKind::Window {
                segment_interval_ms, ..
            }
            | StoreKind::Session {
                segment_interval_ms, ..
            },
        ) = self.kind_on_disk(id)
        else {
            return;
        };
        let (from_ms, to_ms) = (*times_ms.start().max(&0), *times_ms.end());
        let [first, last] = [from_ms, to_ms].map(|time_ms| bucket_of(time_ms, segment_interval_ms));
        if to_ms < from_ms || last - first >= MAX_BUCKETS {
            return;
        }
        for bucket in first..=last {
            // The range has the whole bucket's rows of the key, so that it also serves the key's other records.
            let bound = |time_ms: i64| [&bucket.to_be_bytes(), key, &time_ms.to_be_bytes()].concat();
            self.range(id, bound(0), bound(LATEST_MS));
        }
    }

    /// Requests the rows of a key-value store whose keys start with `prefix`.
    pub fn prefix(&mut self, id: StoreId, prefix: &[u8]) {
        if self.kind_on_disk(id) == Some(StoreKind::KeyValue)
            && let KeyRange {
                from,
                until: Some(until),
            } = KeyRange::prefix(prefix)
        {
            self.range(id, from, until);
        }
    }

    /// Scans cannot share their work as lookups do, so only a slow disk makes this worthwhile.
    fn range(&mut self, id: StoreId, from: Vec<u8>, until: Vec<u8>) {
        if from < until && self.is_disk_slow() {
            let (key, until) = (from.into(), Some(until.into()));
            self.request(id, Read { key, until });
        }
    }

    fn kind_on_disk(&self, id: StoreId) -> Option<StoreKind> {
        let (spec, _) = self.0.shape.store(id).ok()?;
        spec.persistent.then_some(spec.kind)
    }

    fn request(&mut self, id: StoreId, read: Read) {
        if let Ok(store) = self.0.store_mut(id)
            && (read.until.is_some() || !store.overlay.hides(&read.key))
        {
            store.overlay.base_mut().request(read);
        }
    }

    /// Starts the reads that were requested since the last call.
    pub fn submit(&mut self) -> BatchId {
        let state = &mut self.0.read_ahead;
        state.last_batch += 1;
        let batch = BatchId(state.last_batch);
        if let Some(pool) = &state.pool {
            for store in &mut self.0.stores {
                store.overlay.base_mut().submit(batch, pool);
            }
        }
        batch
    }

    /// Waits for a requested row of a key-value store. Returns `false` if reading it would still need the disk, because
    /// its request was ignored or has failed.
    pub fn wait_for_row(&mut self, id: StoreId, key: &[u8]) -> bool {
        let store = self.0.store_mut(id);
        store.is_ok_and(|store| store.overlay.hides(key) || store.overlay.base_mut().wait_for(key))
    }

    /// Frees the rows of a batch whose records have been processed.
    pub fn release(&mut self, batch: BatchId) {
        for store in &mut self.0.stores {
            store.overlay.base_mut().release(batch);
        }
    }
}
