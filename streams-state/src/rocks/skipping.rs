//! The stream thread's cursor over a column family, which passes a long run of tombstones only once.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::iter::{RocksCursor, Source};
use super::reads::{Reader, tombstones_passed};
use super::{Database, RocksFamily};
use crate::error::StateError;
use crate::gaps::Gaps;
use crate::memory::MemoryStore;
use crate::overlay::Change;
use crate::range::{Cursor, Direction, KeyRange, LayerRow, successor};

/// Passing this many tombstones takes longer than a seek.
const LONG_RUN: u64 = 32;

/// The gaps in the committed rows of a database's stores.
pub(super) struct CommittedGaps {
    stores: Vec<StoreGaps>,
    /// The number of writes. A cursor from before the last one has other rows, so it neither uses nor adds gaps.
    writes: AtomicU64,
}

#[derive(Default)]
struct StoreGaps {
    gaps: Mutex<Gaps>,
    /// Most stores never have a gap, and need no lock.
    is_used: AtomicBool,
}

impl StoreGaps {
    fn lock(&self) -> MutexGuard<'_, Gaps> {
        self.gaps.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl CommittedGaps {
    pub(super) fn new(stores: usize) -> Self {
        CommittedGaps {
            stores: Vec::from_iter((0..stores).map(|_| StoreGaps::default())),
            writes: AtomicU64::new(0),
        }
    }

    fn of(&self, family: usize) -> Option<MutexGuard<'_, Gaps>> {
        let store = self.stores.get(family)?;
        store.is_used.load(Ordering::Acquire).then(|| store.lock())
    }

    /// Notes a change that the next batch will write.
    pub(super) fn change(&self, family: usize, change: Change<'_>) {
        if let Some(mut gaps) = self.of(family) {
            gaps.change(change);
        }
    }

    pub(super) fn count_write(&self) {
        self.writes.fetch_add(1, Ordering::AcqRel);
    }

    /// Forgets all gaps, after a write whose changes are unknown.
    pub(super) fn clear(&self) {
        self.count_write();
        for store in &self.stores {
            *store.lock() = Gaps::default();
        }
    }
}

impl Database {
    /// Returns a number that changes with each write.
    pub(crate) fn writes(&self) -> u64 {
        self.gaps.writes.load(Ordering::Acquire)
    }
}

pub(super) struct SkippingCursor {
    cursor: RocksCursor,
    database: Arc<Database>,
    family: usize,
    range: KeyRange,
    direction: Direction,
    /// The database's number of writes when the cursor was created.
    writes: u64,
    /// Where the current move began: its first key going forward, or the first key after it in reverse.
    edge: Vec<u8>,
    /// The thread's count of tombstones after the last move.
    passed: u64,
}

impl SkippingCursor {
    pub(super) fn open(
        RocksFamily { database, number }: &RocksFamily,
        range: &KeyRange,
        direction: Direction,
    ) -> Result<Box<dyn Cursor>, StateError> {
        let (writes, passed) = (database.writes(), tombstones_passed());
        let range = match database.gaps.of(*number) {
            Some(gaps) => gaps.trim(range),
            None => range.clone(),
        };
        if range.is_empty() {
            return Ok(Box::new(MemoryStore::new().cursor_of(&KeyRange::all(), direction)));
        }
        let source = Source::Live(Arc::clone(database), Reader::StreamThread);
        let mut cursor = SkippingCursor {
            cursor: RocksCursor::new(source, *number, &range, direction)?,
            database: Arc::clone(database),
            family: *number,
            range,
            direction,
            writes,
            edge: Vec::new(),
            passed,
        };
        if cursor.has_passed_many() {
            cursor.add_gap(None);
        }
        Ok(Box::new(cursor))
    }

    fn is_current(&self) -> bool {
        self.database.writes() == self.writes
    }

    /// Returns the far end of the gap in which the current move begins.
    fn beyond_gap(&self) -> Option<Vec<u8>> {
        let gaps = self.database.gaps.of(self.family).filter(|_| self.is_current())?;
        let key = match self.direction {
            Direction::Forward => gaps.around(&self.edge)?.until?,
            Direction::Reverse => gaps.before(Some(&self.edge))?.from,
        };
        Some(key.to_vec())
    }

    fn has_passed_many(&mut self) -> bool {
        let before = std::mem::replace(&mut self.passed, tombstones_passed());
        self.passed.saturating_sub(before) >= LONG_RUN
    }

    /// Adds the gap between `edge`, or the start of the scan, and the current row.
    #[cold]
    fn add_gap(&self, edge: Option<&[u8]>) {
        let Some(store) = self.database.gaps.stores.get(self.family) else {
            return;
        };
        let mut searched = self.range.clone();
        match (self.direction, edge) {
            (Direction::Forward, _) => searched = searched.at_least(edge),
            (Direction::Reverse, Some(edge)) if searched.until.as_deref().is_none_or(|until| edge < until) => {
                searched.until = Some(edge.to_vec());
            }
            (Direction::Reverse, _) => {}
        }
        let gap = searched.before_first(self.cursor.current().map(|row| row.key), self.direction);
        let mut gaps = store.lock();
        if self.is_current() {
            store.is_used.store(true, Ordering::Release);
            gaps.add(gap);
        }
    }

    /// Makes a move that begins at `self.edge`. `key` is its target, unless it is a step to the next row.
    fn move_to(&mut self, key: Option<&[u8]>) -> Result<(), StateError> {
        match self.beyond_gap().as_deref().or(key) {
            Some(key) => self.cursor.seek(key)?,
            None => self.cursor.advance()?,
        }
        if self.has_passed_many() {
            self.add_gap(Some(&self.edge));
        }
        Ok(())
    }
}

impl Cursor for SkippingCursor {
    fn current(&self) -> Option<LayerRow<'_>> {
        self.cursor.current()
    }

    fn advance(&mut self) -> Result<(), StateError> {
        let Some(row) = self.cursor.current() else {
            return Ok(());
        };
        self.edge.clear();
        self.edge.extend_from_slice(row.key);
        if self.direction == Direction::Forward {
            self.edge.push(0);
        }
        self.move_to(None)
    }

    fn seek(&mut self, key: &[u8]) -> Result<(), StateError> {
        self.edge = match self.direction {
            Direction::Forward => key.to_vec(),
            Direction::Reverse => successor(key),
        };
        self.move_to(Some(key))
    }
}

#[cfg(test)]
mod tests;
