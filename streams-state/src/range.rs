//! Key ranges, and cursors that merge ordered rows from several layers.

use std::ops::Bound;

use crate::error::StateError;

/// Order of iteration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    /// Ascending by key bytes.
    Forward,
    /// Descending by key bytes.
    Reverse,
}

/// A half-open range of keys, `from` included, `until` excluded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRange {
    /// The first key of the range (empty: from the beginning).
    pub from: Vec<u8>,
    /// The first key after the range (`None`: unbounded).
    pub until: Option<Vec<u8>>,
}

impl KeyRange {
    /// Returns the range of all keys.
    #[must_use]
    pub fn all() -> Self {
        Self {
            from: Vec::new(),
            until: None,
        }
    }

    /// Creates a range from bounds. An inverted range is empty, not an error.
    #[must_use]
    pub fn new(lower: Bound<&[u8]>, upper: Bound<&[u8]>) -> Self {
        let from = match lower {
            Bound::Included(key) => key.to_vec(),
            Bound::Excluded(key) => successor(key),
            Bound::Unbounded => Vec::new(),
        };
        let until = match upper {
            Bound::Included(key) => Some(successor(key)),
            Bound::Excluded(key) => Some(key.to_vec()),
            Bound::Unbounded => None,
        };
        Self { from, until }
    }

    /// Returns the range of keys that start with `prefix`.
    #[must_use]
    pub fn prefix(prefix: &[u8]) -> Self {
        Self {
            from: prefix.to_vec(),
            until: prefix_end(prefix),
        }
    }

    /// Returns `true` if the range can contain no key.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.until.as_ref().is_some_and(|until| *until <= self.from)
    }

    pub(crate) fn contains(&self, key: &[u8]) -> bool {
        key >= self.from.as_slice() && self.until.as_ref().is_none_or(|until| key < until.as_slice())
    }

    /// Returns the part of the range that a scan passes before it finds its first row, if it finds one.
    pub(crate) fn before_first(mut self, first: Option<&[u8]>, direction: Direction) -> Self {
        match (first, direction) {
            (Some(key), Direction::Forward) => self.until = Some(key.to_vec()),
            (Some(key), Direction::Reverse) => self.from = successor(key),
            (None, _) => {}
        }
        self
    }

    /// Returns the part of the range at or above `bound`.
    pub(crate) fn at_least(&self, bound: Option<&[u8]>) -> Self {
        let mut range = self.clone();
        if let Some(bound) = bound
            && range.from.as_slice() < bound
        {
            range.from = bound.to_vec();
        }
        range
    }
}

/// Returns the smallest key greater than `key`.
pub(crate) fn successor(key: &[u8]) -> Vec<u8> {
    let mut next = Vec::with_capacity(key.len() + 1);
    next.extend_from_slice(key);
    next.push(0);
    next
}

/// Returns the smallest key greater than every key that starts with `prefix`, or `None` if there is none.
fn prefix_end(prefix: &[u8]) -> Option<Vec<u8>> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return Some(end);
        }
    }
    None
}

/// A row as one layer sees it: without a value it hides the rows of the layers below.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LayerRow<'a> {
    /// The key.
    pub key: &'a [u8],
    /// The value; `None` if this layer deletes the key.
    pub value: Option<&'a [u8]>,
}

/// An ordered cursor over one layer, within a range fixed at its creation. It owns its data, so later writes to the
/// store do not affect it.
pub trait Cursor: Send {
    /// Returns the current row, or `None` after the last one.
    fn current(&self) -> Option<LayerRow<'_>>;

    /// Advances by one row in the cursor's direction.
    ///
    /// # Errors
    /// The storage could not be read.
    fn advance(&mut self) -> Result<(), StateError>;

    /// Moves to the first row at or beyond `key` in the cursor's direction, within the cursor's range.
    ///
    /// # Errors
    /// The storage could not be read.
    fn seek(&mut self, key: &[u8]) -> Result<(), StateError>;
}

/// An iterator over a store's rows in key order, as of its creation.
///
/// As an [`Iterator`] it yields copies. [`RangeIter::next_row`] borrows the row instead.
pub struct RangeIter {
    /// Newest layer first.
    layers: Vec<Box<dyn Cursor>>,
    direction: Direction,
    /// The layer whose current row was returned last.
    handed_out: Option<usize>,
    failed: bool,
    tombstones_passed: usize,
}

impl RangeIter {
    /// Merges layers, the newest first; all of them must have the direction `direction`.
    #[must_use]
    pub fn merge(layers: Vec<Box<dyn Cursor>>, direction: Direction) -> Self {
        Self {
            layers,
            direction,
            handed_out: None,
            failed: false,
            tombstones_passed: 0,
        }
    }

    /// Adds the rows of an unused iterator whose range does not overlap this one's.
    pub(crate) fn add_disjoint(&mut self, other: RangeIter) {
        self.layers.extend(other.layers);
    }

    /// Returns the next row, borrowed until the next call.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn next_row(&mut self) -> Result<Option<(&[u8], &[u8])>, StateError> {
        self.pass()?;
        let Some(winner) = self.settle()? else { return Ok(None) };
        self.handed_out = Some(winner);
        Ok(self.row_of(winner))
    }

    /// Returns the row that [`RangeIter::next_row`] would return, without advancing.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn peek(&mut self) -> Result<Option<(&[u8], &[u8])>, StateError> {
        self.pass()?;
        let Some(winner) = self.settle()? else { return Ok(None) };
        Ok(self.row_of(winner))
    }

    /// Moves to the first row at or beyond `key` in the iterator's direction, within its range.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn seek(&mut self, key: &[u8]) -> Result<(), StateError> {
        self.handed_out = None;
        self.layers.iter_mut().try_for_each(|layer| layer.seek(key))
    }

    /// Moves to the first row strictly beyond `key` in the iterator's direction, to resume an earlier read.
    pub(crate) fn pass_to(&mut self, key: &[u8]) -> Result<(), StateError> {
        self.seek(key)?;
        if self.peek()?.is_some_and(|(found, _)| found == key) {
            self.next_row()?;
        }
        Ok(())
    }

    /// Returns the direction of iteration.
    #[must_use]
    pub fn direction(&self) -> Direction {
        self.direction
    }

    /// Returns how many of the layers' deletions it has passed.
    pub(crate) fn tombstones_passed(&self) -> usize {
        self.tombstones_passed
    }

    fn row_of(&self, layer: usize) -> Option<(&[u8], &[u8])> {
        let row = self.layers.get(layer)?.current()?;
        Some((row.key, row.value?))
    }

    /// Advances past the row that was returned last.
    fn pass(&mut self) -> Result<(), StateError> {
        match self.handed_out.take().and_then(|layer| self.layers.get_mut(layer)) {
            Some(layer) => layer.advance(),
            None => Ok(()),
        }
    }

    /// Finds the layer with the next visible row, moving the older layers past the rows that it hides.
    fn settle(&mut self) -> Result<Option<usize>, StateError> {
        loop {
            let Some(winner) = self.foremost() else { return Ok(None) };
            let (newer, older) = self.layers.split_at_mut(winner + 1);
            let Some(first) = newer.last_mut() else { return Ok(None) };
            let Some(row) = first.current() else { return Ok(None) };
            for layer in older {
                if layer.current().is_some_and(|hidden| hidden.key == row.key) {
                    layer.advance()?;
                }
            }
            if row.value.is_some() {
                return Ok(Some(winner));
            }
            first.advance()?;
            self.tombstones_passed += 1;
        }
    }

    /// Returns the layer with the next row. If several are at that key, the newest wins.
    fn foremost(&self) -> Option<usize> {
        let mut best: Option<(usize, &[u8])> = None;
        for (number, layer) in self.layers.iter().enumerate() {
            let Some(row) = layer.current() else { continue };
            let before = match (best, self.direction) {
                (None, _) => true,
                (Some((_, key)), Direction::Forward) => row.key < key,
                (Some((_, key)), Direction::Reverse) => row.key > key,
            };
            if before {
                best = Some((number, row.key));
            }
        }
        best.map(|(number, _)| number)
    }
}

impl std::fmt::Debug for RangeIter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RangeIter")
            .field("layers", &self.layers.len())
            .field("direction", &self.direction)
            .finish()
    }
}

impl Iterator for RangeIter {
    type Item = Result<(Box<[u8]>, Box<[u8]>), StateError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.failed {
            return None;
        }
        let result = self
            .next_row()
            .map(|row| row.map(|(key, value)| (key.into(), value.into())));
        self.failed = result.is_err();
        result.transpose()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_of_ff_bytes_reaches_to_the_end() {
        assert_eq!(KeyRange::prefix(&[1, 0xff]).until, Some(vec![2]));
        assert_eq!(KeyRange::prefix(&[0xff, 0xff]).until, None);
    }

    #[test]
    fn an_inverted_range_is_empty() {
        assert!(KeyRange::new(Bound::Included(b"b"), Bound::Excluded(b"a")).is_empty());
        assert!(KeyRange::new(Bound::Excluded(b"a"), Bound::Included(b"a")).is_empty());
        assert!(!KeyRange::new(Bound::Included(b"a"), Bound::Included(b"a")).is_empty());
    }
}
