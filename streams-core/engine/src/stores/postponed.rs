//! Changelog records that wait for their results under at-least-once.
//!
//! A row can keep a replay from producing a result again: the id of a seen record, the tombstone of a buffered one, or a table's new
//! value. If a crash kept the row and lost the result, the result would be gone. All stores are therefore logged during the commit,
//! once the other output is acknowledged. A result can be a row of another store, so they take turns, downstream first.

use std::collections::VecDeque;
use std::sync::Arc;

use super::Changelog;
use crate::Headers;
use crate::error::ProcessResult;
use crate::processor::TaskContext;

/// A task's batch ends at this size, so that it does not expire in the producer under a quota.
const BATCH_BYTES: usize = 2 << 20;

/// Orders two stores of one node: under at-least-once, `store` is logged after `results`, which holds its results.
pub fn log_store_after(cx: &mut TaskContext, store: &str, results: &str) {
    if let (Some(own), Some(other)) = (cx.postponed.index_of(store), cx.postponed.index_of(results))
        && other < own
    {
        cx.postponed.stores.swap(own, other);
    }
}

#[derive(Clone, Debug)]
pub(crate) struct PostponedRow {
    pub(super) changelog: Changelog,
    pub(super) key: Box<[u8]>,
    pub(super) value: Option<Box<[u8]>>,
    pub(super) timestamp_ms: i64,
    pub(super) headers: Headers,
}

impl PostponedRow {
    pub(crate) fn log(&self, cx: &mut TaskContext) -> ProcessResult {
        let value = self.value.as_deref();
        self.changelog
            .log_now(cx, &self.key, value, self.timestamp_ms, &self.headers)
    }

    fn bytes(&self) -> usize {
        let mut bytes = size_of::<Self>() + self.key.len() + self.value.as_deref().map_or(0, <[u8]>::len);
        for header in self.headers.iter() {
            bytes += header.key.len() + header.value.as_deref().map_or(0, <[u8]>::len);
        }
        bytes
    }
}

/// Each batch may be sent once the one before it is acknowledged.
pub(crate) type Batches = VecDeque<Vec<PostponedRow>>;

struct LoggedStore {
    name: Arc<str>,
    slot: u32,
    rows: Vec<PostponedRow>,
}

/// The postponed rows of a task's open commit epoch.
#[derive(Default)]
pub(crate) struct PostponedRows {
    /// All stores with a changelog, in topological order. Empty under the other guarantees.
    stores: Vec<LoggedStore>,
    bytes: usize,
}

impl PostponedRows {
    pub(crate) fn add_store(&mut self, name: Arc<str>, slot: u32) {
        let rows = Vec::new();
        self.stores.push(LoggedStore { name, slot, rows });
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.stores.iter().position(|store| &*store.name == name)
    }

    /// Keeps the row if the changelog with this slot is postponed, and returns whether it is.
    #[inline]
    pub(super) fn keep(&mut self, slot: u32, row: impl FnOnce() -> PostponedRow) -> bool {
        let Some(store) = self.stores.iter_mut().find(|store| store.slot == slot) else {
            return false;
        };
        let row = row();
        self.bytes += row.bytes();
        store.rows.push(row);
        true
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn take_batches(&mut self) -> Batches {
        self.bytes = 0;
        let mut batches = Batches::new();
        for store in self.stores.iter_mut().rev() {
            let (mut batch, mut bytes) = (Vec::new(), 0);
            for row in std::mem::take(&mut store.rows) {
                bytes += row.bytes();
                batch.push(row);
                if bytes >= BATCH_BYTES {
                    batches.push_back(std::mem::take(&mut batch));
                    bytes = 0;
                }
            }
            if !batch.is_empty() {
                batches.push_back(batch);
            }
        }
        batches
    }
}
