//! Key ranges that a scan has found empty.
//!
//! A deleted row leaves a tombstone, which every scan must pass until a compaction removes it. In a store that is used as a
//! queue, each scan would take longer than the last. Later scans therefore jump over these ranges.

use std::collections::BTreeMap;
use std::ops::Bound;

use crate::overlay::Change;
use crate::range::{KeyRange, successor};

/// The memory of one store's gaps.
const MAX_GAP_BYTES: usize = 1 << 20;
/// A gap's memory in addition to its first key. Its end is taken to be as long as that.
const GAP_OVERHEAD_BYTES: usize = 96;

/// Ranges without rows. They neither overlap nor touch.
#[derive(Debug, Default)]
pub(crate) struct Gaps {
    /// The first key of each, and the first key after it.
    ends: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    bytes: usize,
}

/// A range without rows.
#[derive(Clone, Copy)]
pub(crate) struct Gap<'g> {
    pub(crate) from: &'g [u8],
    pub(crate) until: Option<&'g [u8]>,
}

impl Gaps {
    pub(crate) fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    /// Returns the gap that contains `key`.
    pub(crate) fn around(&self, key: &[u8]) -> Option<Gap<'_>> {
        let gap = self.last(Bound::Included(key))?;
        gap.until.is_none_or(|until| key < until).then_some(gap)
    }

    /// Returns the gap that contains the last keys before `end`. `None` is the end of all keys.
    pub(crate) fn before(&self, end: Option<&[u8]>) -> Option<Gap<'_>> {
        let gap = self.last(end.map_or(Bound::Unbounded, Bound::Excluded))?;
        let reaches = gap.until.is_none_or(|until| end.is_some_and(|end| end <= until));
        reaches.then_some(gap)
    }

    fn last(&self, start: Bound<&[u8]>) -> Option<Gap<'_>> {
        let (from, until) = self.ends.range::<[u8], _>((Bound::Unbounded, start)).next_back()?;
        let until = until.as_deref();
        Some(Gap { from, until })
    }

    /// Returns `range` without the gaps at its two ends.
    pub(crate) fn trim(&self, range: &KeyRange) -> KeyRange {
        let from = self.around(&range.from).and_then(|gap| gap.until);
        let until = self.before(range.until.as_deref()).map(|gap| gap.from);
        KeyRange {
            from: from.unwrap_or(&range.from).to_vec(),
            until: until.or(range.until.as_deref()).map(<[u8]>::to_vec),
        }
    }

    /// Notes that a range has no rows.
    pub(crate) fn add(&mut self, range: KeyRange) {
        if range.is_empty() {
            return;
        }
        let KeyRange { mut from, mut until } = range;
        while let Some(gap) = self.last(until.as_deref().map_or(Bound::Unbounded, Bound::Included))
            && gap.until.is_none_or(|end| end >= from.as_slice())
        {
            let start = gap.from.to_vec();
            let end = self.remove(&start);
            until = until.zip(end).map(|(until, end)| until.max(end));
            from = from.min(start);
        }
        // The scans find those again that still matter.
        if self.bytes > MAX_GAP_BYTES {
            *self = Gaps::default();
        }
        self.insert(from, until);
    }

    /// Keeps the gaps true after a write.
    pub(crate) fn change(&mut self, change: Change<'_>) {
        match change {
            Change::Put(key, _) => self.split(key),
            Change::Delete(key) => {
                let after = successor(key);
                if self.before(Some(key)).is_some() || self.around(&after).is_some() {
                    self.add(KeyRange {
                        from: key.to_vec(),
                        until: Some(after),
                    });
                }
            }
            Change::DeleteBelow(_) => {}
        }
    }

    fn split(&mut self, key: &[u8]) {
        let Some(from) = self.around(key).map(|gap| gap.from.to_vec()) else {
            return;
        };
        let above = KeyRange {
            from: successor(key),
            until: self.remove(&from),
        };
        if from.as_slice() < key {
            self.insert(from, Some(key.to_vec()));
        }
        if !above.is_empty() && self.bytes < MAX_GAP_BYTES / 2 {
            self.insert(above.from, above.until);
        }
    }

    fn insert(&mut self, from: Vec<u8>, until: Option<Vec<u8>>) {
        self.bytes += bytes_of(&from);
        self.ends.insert(from, until);
    }

    /// Removes a gap, and returns its end.
    fn remove(&mut self, from: &[u8]) -> Option<Vec<u8>> {
        self.bytes -= bytes_of(from);
        self.ends.remove(from).flatten()
    }
}

fn bytes_of(from: &[u8]) -> usize {
    2 * from.len() + GAP_OVERHEAD_BYTES
}
