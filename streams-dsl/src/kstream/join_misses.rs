//! Counts the records that an inner join of streams leaves out, for a run over files.

use std::cell::RefCell;
use std::collections::BTreeMap;

use streams_core::codec::JoinSide;
use streams_core::processor::TaskContext;

/// The records of one key, side and time.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) time_ms: i64,
    pub(super) side: JoinSide,
    pub(super) key: Vec<u8>,
}

/// The numbers of records that have no match yet, and can still get one. Both sides of a join share it.
#[derive(Default)]
pub(super) struct Misses(RefCell<BTreeMap<Place, u64>>);

impl Misses {
    /// Counts a record without a match. Records from before `keep_from_ms` can get none any more.
    pub(super) fn add(&self, cx: &mut TaskContext, place: Place, keep_from_ms: i64) {
        let mut waiting = self.0.borrow_mut();
        *waiting.entry(place).or_default() += 1;
        cx.counters.unmatched_records += 1;
        while let Some(first) = waiting.first_entry()
            && first.key().time_ms < keep_from_ms
        {
            first.remove();
        }
    }

    /// Stops counting records that have now found a match.
    pub(super) fn remove(&self, cx: &mut TaskContext, place: &Place) {
        cx.counters.unmatched_records -= self.0.borrow_mut().remove(place).unwrap_or(0);
    }
}
