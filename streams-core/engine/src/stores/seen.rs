//! Stores whose rows mark records as seen. If a crash kept such a row and lost the record's results, the replayed record would
//! be dropped as its own duplicate. Under at-least-once, these rows are therefore logged once all other output is acknowledged.

use super::{Changelog, Layout, TypedStore};
use crate::Headers;
use crate::error::ProcessResult;
use crate::processor::TaskContext;

/// Declares that an operator drops the records that have a row in `store`. The rows must have no headers.
pub fn declare_seen_store<L: Layout, V>(store: &TypedStore<L, V>) {
    store.marks_seen.set(true);
}

/// A changelog record that waits for the other output of its commit epoch. The limit of the overlay bounds their number.
#[derive(Clone, Debug)]
pub(crate) struct SeenRow {
    pub(super) changelog: Changelog,
    pub(super) key: Box<[u8]>,
    pub(super) value: Option<Box<[u8]>>,
    pub(super) timestamp_ms: i64,
}

impl SeenRow {
    pub(crate) fn log(&self, cx: &mut TaskContext) -> ProcessResult {
        let value = self.value.as_deref();
        self.changelog
            .log(cx, &self.key, value, self.timestamp_ms, Headers::empty())
    }
}
