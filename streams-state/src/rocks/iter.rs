//! A RocksDB iterator that owns its source. It sees the state as of its creation.

use std::sync::Arc;

use rocksdb::{DB, DBRawIteratorWithThreadMode, ReadOptions};
use self_cell::self_cell;

use super::reads::{MeasuredRead, Reader};
use super::{Database, DatabaseSnapshot};
use crate::buckets::filter_prefix;
use crate::error::StateError;
use crate::range::{Cursor, Direction, KeyRange, LayerRow};

/// The source that an iterator reads and keeps open.
pub(super) enum Source {
    Live(Arc<Database>, Reader),
    Snapshot(Arc<DatabaseSnapshot>),
}

impl Source {
    fn database(&self) -> &Database {
        match self {
            Self::Live(database, _) => database,
            Self::Snapshot(snapshot) => snapshot.database(),
        }
    }

    fn iterator(&self, family: usize, options: ReadOptions) -> Result<RawIterator<'_>, StateError> {
        let handle = self.database().family(family)?;
        Ok(match self {
            Self::Live(database, _) => database.db().raw_iterator_cf_opt(handle, options),
            Self::Snapshot(snapshot) => snapshot.0.borrow_dependent().raw_iterator_cf_opt(handle, options),
        })
    }
}

type RawIterator<'db> = DBRawIteratorWithThreadMode<'db, DB>;

self_cell!(
    struct OwnedIterator {
        owner: Source,
        #[covariant]
        dependent: RawIterator,
    }
);

/// An ordered cursor over a column family.
pub(super) struct RocksCursor {
    iterator: OwnedIterator,
    family: usize,
    direction: Direction,
}

impl RocksCursor {
    pub(super) fn new(
        source: Source,
        family: usize,
        range: &KeyRange,
        direction: Direction,
    ) -> Result<Self, StateError> {
        let mut options = ReadOptions::default();
        // Only a range within one prefix can use the prefix filters.
        let prefix = filter_prefix(&range.from).zip(range.until.as_ref());
        options.set_total_order_seek(!prefix.is_some_and(|(prefix, until)| until.starts_with(prefix)));
        if !range.from.is_empty() {
            options.set_iterate_lower_bound(range.from.clone());
        }
        if let Some(until) = &range.until {
            options.set_iterate_upper_bound(until.clone());
        }
        let iterator = OwnedIterator::try_new(source, |source| source.iterator(family, options))?;
        let mut cursor = Self {
            iterator,
            family,
            direction,
        };
        cursor.measured_seek(|iterator, direction| match direction {
            Direction::Forward => iterator.seek_to_first(),
            Direction::Reverse => iterator.seek_to_last(),
        })?;
        Ok(cursor)
    }

    fn measured_seek(&mut self, seek: impl FnOnce(&mut RawIterator<'_>, Direction)) -> Result<(), StateError> {
        let measured = MeasuredRead::start();
        self.step(seek)?;
        match self.iterator.borrow_owner() {
            Source::Live(database, reader) => measured.finish(database, self.family, *reader),
            Source::Snapshot(snapshot) => measured.finish(snapshot.database(), self.family, Reader::Other),
        }
        Ok(())
    }

    fn step(&mut self, step: impl FnOnce(&mut RawIterator<'_>, Direction)) -> Result<(), StateError> {
        let direction = self.direction;
        self.iterator.with_dependent_mut(|source, iterator| {
            step(iterator, direction);
            if iterator.valid() {
                return Ok(());
            }
            iterator
                .status()
                .map_err(|error| source.database().scope.error("read", error))
        })
    }
}

impl Cursor for RocksCursor {
    fn current(&self) -> Option<LayerRow<'_>> {
        let (key, value) = self.iterator.borrow_dependent().item()?;
        Some(LayerRow {
            key,
            value: Some(value),
        })
    }

    fn advance(&mut self) -> Result<(), StateError> {
        self.step(|iterator, direction| match direction {
            // RocksDB does not allow advancing an invalid iterator.
            _ if !iterator.valid() => {}
            Direction::Forward => iterator.next(),
            Direction::Reverse => iterator.prev(),
        })
    }

    fn seek(&mut self, key: &[u8]) -> Result<(), StateError> {
        self.measured_seek(|iterator, direction| match direction {
            Direction::Forward => iterator.seek(key),
            Direction::Reverse => iterator.seek_for_prev(key),
        })
    }
}
