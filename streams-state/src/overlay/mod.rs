//! The transaction overlay: an epoch's writes on top of a committed base.
//!
//! Reads see the open epoch, then the frozen one that is being committed, then the base. Nothing reaches the base
//! before the epoch's transaction is known to be committed, so dropping an epoch needs no undo.

mod arena;
mod index;
mod layer;
mod layers;

use std::ops::Bound;

use crate::error::StateError;
use crate::gaps::Gaps;
use crate::range::{Cursor, Direction, KeyRange, RangeIter};
use crate::read_ahead::Base;
use crate::store::KeyValueStore;

pub use layer::Change;
use layer::{Found, hash_key};
use layers::Layers;

/// A scan that passes this many of the epochs' deletions before its first row saves the next one from doing so.
const LONG_RUN: usize = 8;

/// The committed bytes under an overlay.
pub trait CommittedStore: Send {
    /// Passes the committed value of `key` to `read`, with at most one storage read.
    ///
    /// # Errors
    /// The storage could not be read.
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError>;

    /// Returns a cursor over a snapshot of the committed rows in `range`.
    ///
    /// # Errors
    /// The storage could not be read.
    fn cursor(&self, range: &KeyRange, direction: Direction) -> Result<Box<dyn Cursor>, StateError>;

    /// Writes changes atomically, in the given order.
    ///
    /// # Errors
    /// The storage could not be written. No change was applied.
    fn write(&mut self, changes: &mut dyn FnMut(&mut dyn FnMut(Change<'_>))) -> Result<(), StateError>;
}

/// A store whose writes stay in memory until their epoch is applied.
#[derive(Debug)]
pub struct Overlay<B> {
    base: B,
    open: Layers,
    frozen: Layers,
    writes: u64,
    /// Where scans have passed the epochs' deletions. They are forgotten when an epoch is released.
    gaps: Gaps,
}

impl<B: CommittedStore> Overlay<B> {
    /// Creates an empty overlay on top of `base`.
    #[must_use]
    pub fn new(base: B) -> Self {
        Self {
            base,
            open: Layers::default(),
            frozen: Layers::default(),
            writes: 0,
            gaps: Gaps::default(),
        }
    }

    /// Returns the committed base.
    pub fn base(&self) -> &B {
        &self.base
    }

    /// Closes the open epoch. Its writes are frozen until they are applied or dropped.
    ///
    /// # Errors
    /// [`StateError::EpochOrder`] if an epoch is already frozen.
    pub fn freeze(&mut self) -> Result<(), StateError> {
        if !self.frozen.is_empty() {
            let reason = "cannot freeze: the previous frozen epoch has not been applied or dropped";
            return Err(StateError::EpochOrder {
                task: String::new(),
                reason,
            });
        }
        self.frozen = std::mem::take(&mut self.open);
        Ok(())
    }

    /// Writes the frozen epoch to the base, then releases it. After an error, it is still frozen.
    ///
    /// # Errors
    /// The base could not be written.
    pub fn apply(&mut self) -> Result<(), StateError> {
        let frozen = &self.frozen;
        self.base.write(&mut |sink| frozen.changes(sink))?;
        self.release_frozen();
        Ok(())
    }

    /// Passes the frozen epoch's writes to `sink`, oldest first.
    pub(crate) fn frozen_changes(&self, sink: &mut dyn FnMut(Change<'_>)) {
        self.frozen.changes(sink);
    }

    pub(crate) fn release_frozen(&mut self) {
        self.frozen = Layers::default();
        self.gaps = Gaps::default();
    }

    /// Discards the open epoch's writes.
    pub fn drop_open(&mut self) {
        self.open = Layers::default();
        self.gaps = Gaps::default();
    }

    /// Discards the writes of both epochs.
    pub fn drop_all(&mut self) {
        self.drop_open();
        self.release_frozen();
    }

    /// Returns `true` if the open epoch has writes.
    #[must_use]
    pub fn is_dirty(&self) -> bool {
        !self.open.is_empty()
    }

    /// Returns `true` if the frozen epoch has writes.
    #[must_use]
    pub fn has_frozen(&self) -> bool {
        !self.frozen.is_empty()
    }

    /// Returns the memory that both epochs use, in bytes.
    #[must_use]
    pub fn bytes(&self) -> usize {
        self.open.bytes() + self.frozen.bytes()
    }

    /// Returns the number of rows in both epochs, including deletes.
    #[must_use]
    pub fn rows(&self) -> usize {
        self.open.rows() + self.frozen.rows()
    }

    /// Returns the smallest key that the frozen epoch wrote.
    pub(crate) fn frozen_min(&self) -> Option<&[u8]> {
        self.frozen.min_key()
    }

    /// Returns a snapshot of the rows in `range`, merged from both epochs and the base.
    ///
    /// # Errors
    /// The storage could not be read.
    pub fn range_of(&mut self, range: &KeyRange, direction: Direction) -> Result<RangeIter, StateError> {
        let trimmed = (!self.gaps.is_empty()).then(|| self.gaps.trim(range));
        let range = trimmed.as_ref().unwrap_or(range);
        if range.is_empty() {
            return Ok(RangeIter::merge(Vec::new(), direction));
        }
        let mut cursors: Vec<Box<dyn Cursor>> = Vec::with_capacity(3);
        let mut visible = range.clone();
        self.open.push_cursors(&mut visible, direction, &mut cursors);
        self.frozen.push_cursors(&mut visible, direction, &mut cursors);
        if !visible.is_empty() {
            cursors.push(self.base.cursor(&visible, direction)?);
        }
        let mut rows = RangeIter::merge(cursors, direction);
        rows.peek()?;
        if rows.tombstones_passed() >= LONG_RUN {
            let first = rows.peek()?.map(|(key, _)| key);
            self.gaps.add(range.clone().before_first(first, direction));
        }
        Ok(rows)
    }
}

impl<B> Overlay<B> {
    /// Returns the number of puts and deletes in all epochs, including dropped ones.
    pub(crate) fn writes(&self) -> u64 {
        self.writes
    }
}

impl Overlay<Base> {
    pub(crate) fn base_mut(&mut self) -> &mut Base {
        &mut self.base
    }

    /// Returns whether an epoch has written or deleted the key.
    pub(crate) fn hides(&self, key: &[u8]) -> bool {
        let hash = hash_key(key);
        self.open.get(hash, key) != Found::Nothing || self.frozen.get(hash, key) != Found::Nothing
    }

    /// Forgets the rows that were read ahead and that the frozen epoch has written.
    pub(crate) fn invalidate_frozen(&mut self) {
        if self.base.has_read_ahead() {
            self.frozen.changes(&mut |change| self.base.invalidate(change));
        }
    }
}

impl<B: CommittedStore> KeyValueStore for Overlay<B> {
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        if self.open.is_empty() && self.frozen.is_empty() {
            return self.base.get(key, read);
        }
        let hash = hash_key(key);
        for layers in [&self.open, &self.frozen] {
            match layers.get(hash, key) {
                Found::Value(value) => {
                    read(Some(value));
                    return Ok(());
                }
                Found::Deleted => {
                    read(None);
                    return Ok(());
                }
                Found::Nothing => {}
            }
        }
        self.base.get(key, read)
    }

    fn put(&mut self, key: &[u8], value: Option<&[u8]>) -> Result<(), StateError> {
        self.writes += 1;
        self.open.put(key, value);
        if !self.gaps.is_empty() {
            self.gaps
                .change(value.map_or(Change::Delete(key), |value| Change::Put(key, value)));
        }
        Ok(())
    }

    fn range(
        &mut self,
        lower: Bound<&[u8]>,
        upper: Bound<&[u8]>,
        direction: Direction,
    ) -> Result<RangeIter, StateError> {
        self.range_of(&KeyRange::new(lower, upper), direction)
    }

    fn delete_below(&mut self, bound: &[u8]) -> Result<(), StateError> {
        self.writes += 1;
        self.open.delete_below(bound);
        Ok(())
    }
}

#[cfg(test)]
mod tests;
