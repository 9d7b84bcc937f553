//! The order in which a suppression buffer releases its keys.
//!
//! Only the first keys need to be listed in memory. The rows of the others are in the store, which is sorted by key alone, so a
//! scan finds the next ones when the list runs out.

use std::collections::{BTreeSet, BinaryHeap};
use std::rc::Rc;

use rustc_hash::FxHashMap;

pub(super) type Key = Rc<[u8]>;
/// A buffer time and a key.
type Place = (i64, Key);

/// The memory of a listed key in addition to its bytes: its allocation, and its entries in the tree and the table.
const KEY_OVERHEAD_BYTES: usize = 176;

/// A buffered key, without its value.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) time_ms: i64,
    /// The size as Java counts it.
    pub(super) size: usize,
    /// The hash of the key's row in the task's state, if it has one.
    pub(super) stored: Option<u64>,
    /// Whether the changelog has a row for the key.
    pub(super) is_logged: bool,
    /// Whether the key may have a last released value. If not, an update need not read its row.
    pub(super) may_have_prior: bool,
}

#[derive(Default)]
pub(super) struct Listed {
    by_time: BTreeSet<Place>,
    pub(super) by_key: FxHashMap<Key, Entry>,
    /// No key that is not listed comes before this place. `None` if all are listed.
    pub(super) complete_until: Option<Place>,
    bytes: usize,
}

impl Listed {
    /// Lists a key, or replaces its entry by one with the same time.
    pub(super) fn insert(&mut self, key: Key, entry: Entry) {
        if self.by_key.insert(Rc::clone(&key), entry).is_none() {
            self.bytes += KEY_OVERHEAD_BYTES + key.len();
            self.by_time.insert((entry.time_ms, key));
        }
    }

    pub(super) fn first_time_ms(&self) -> Option<i64> {
        self.by_time.first().map(|(time_ms, _)| *time_ms)
    }

    pub(super) fn first_key(&self) -> Option<&Key> {
        self.by_time.first().map(|(_, key)| key)
    }

    pub(super) fn take_first(&mut self) -> Option<(Key, Entry)> {
        let (_, key) = self.by_time.pop_first()?;
        self.bytes -= KEY_OVERHEAD_BYTES + key.len();
        self.by_key.remove_entry(&key)
    }

    /// Returns where to scan from, if the buffer's first key may not be listed.
    pub(super) fn gap(&self) -> Option<Place> {
        let is_next = |until: &&Place| self.by_time.first().is_none_or(|first| first >= until);
        self.complete_until.as_ref().filter(is_next).cloned()
    }

    /// Forgets the last keys while they exceed `max_bytes`, but not the first. All rows must be stored and logged.
    pub(super) fn shrink(&mut self, max_bytes: usize) {
        while self.bytes > max_bytes
            && self.by_time.len() > 1
            && let Some(last) = self.by_time.pop_last()
        {
            self.bytes -= KEY_OVERHEAD_BYTES + last.1.len();
            self.by_key.remove(&last.1);
            self.complete_until = self.complete_until.take().into_iter().chain([last]).min();
        }
    }

    /// Lists the keys that a scan has found to be the next.
    pub(super) fn extend(&mut self, found: Earliest) {
        self.complete_until = found.left_out;
        for ((time_ms, key), size, hash) in found.kept {
            self.insert(key, Entry::of_row(time_ms, size, hash));
        }
    }
}

impl Entry {
    /// Returns the entry of a key that was not listed.
    pub(super) fn of_row(time_ms: i64, size: usize, hash: u64) -> Self {
        Entry {
            time_ms,
            size,
            stored: Some(hash),
            is_logged: true,
            may_have_prior: true,
        }
    }
}

/// Collects the first of the keys that a scan finds: as many as fit, and at least one.
pub(super) struct Earliest {
    /// Each with its size and the hash of its row.
    kept: BinaryHeap<(Place, usize, u64)>,
    /// The first of the others.
    left_out: Option<Place>,
    bytes: usize,
    max_bytes: usize,
}

impl Earliest {
    pub(super) fn new(max_bytes: usize) -> Self {
        Earliest {
            kept: BinaryHeap::new(),
            left_out: None,
            bytes: 0,
            max_bytes,
        }
    }

    /// Returns whether a key can be among the first.
    pub(super) fn wants(&self, time_ms: i64, key: &[u8]) -> bool {
        let is_before = |(other_ms, other): &Place| (time_ms, key) < (*other_ms, other);
        self.left_out.as_ref().is_none_or(is_before)
    }

    /// Adds a key that it [wants](Self::wants).
    pub(super) fn add(&mut self, key: &[u8], entry: Entry) {
        self.bytes += KEY_OVERHEAD_BYTES + key.len();
        self.kept
            .push(((entry.time_ms, key.into()), entry.size, entry.stored.unwrap_or(0)));
        while self.bytes > self.max_bytes
            && self.kept.len() > 1
            && let Some((last, ..)) = self.kept.pop()
        {
            self.bytes -= KEY_OVERHEAD_BYTES + last.1.len();
            self.left_out = Some(last);
        }
    }

    pub(super) fn is_full(&self) -> bool {
        self.left_out.is_some()
    }
}
