//! The committed base of one store: a family of the task's memory or of its database.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};

use crate::error::StateError;
use crate::memory::MemoryStore;
use crate::overlay::{Change, CommittedStore};
use crate::range::{Cursor, Direction, KeyRange};

/// The committed state outside the database: the in-memory stores and the task's position.
#[derive(Debug, Default)]
pub(crate) struct Committed {
    pub(crate) stores: Vec<MemoryStore>,
    pub(crate) input_offsets: Arc<BTreeMap<(String, i32), i64>>,
}

/// The committed state that other threads read. It has a single lock, so that a snapshot sees exactly one commit.
#[derive(Debug, Clone, Default)]
pub(crate) struct Published(Arc<RwLock<Committed>>);

impl Published {
    pub(crate) fn add_store(&self) -> MemoryFamily {
        let number = self.write(|committed| {
            committed.stores.push(MemoryStore::new());
            committed.stores.len() - 1
        });
        MemoryFamily {
            published: self.clone(),
            number,
        }
    }

    pub(crate) fn read<R>(&self, read: impl FnOnce(&Committed) -> R) -> R {
        read(&self.0.read().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn write<R>(&self, change: impl FnOnce(&mut Committed) -> R) -> R {
        change(&mut self.0.write().unwrap_or_else(PoisonError::into_inner))
    }
}

/// One in-memory store of a task.
#[derive(Debug, Clone)]
pub(crate) struct MemoryFamily {
    published: Published,
    pub(crate) number: usize,
}

impl MemoryFamily {
    fn with<R>(&self, read: impl FnOnce(&MemoryStore) -> R) -> Option<R> {
        self.published
            .read(|committed| committed.stores.get(self.number).map(read))
    }

    pub(crate) fn len(&self) -> usize {
        self.with(MemoryStore::len).unwrap_or_default()
    }
}

/// Where a store's committed rows are.
#[derive(Debug, Clone)]
pub(crate) enum Family {
    Memory(MemoryFamily),
    #[cfg(feature = "rocksdb")]
    Rocks(crate::rocks::RocksFamily),
}

/// Takes the value of each key of a lookup.
pub(crate) type EachValue<'a> = &'a mut dyn FnMut(Result<Option<&[u8]>, StateError>);

impl Family {
    /// Looks up sorted keys for reading ahead.
    pub(crate) fn get_sorted(&self, keys: &[&[u8]], read: EachValue<'_>) {
        match self {
            Self::Memory(family) => {
                family.with(|store| keys.iter().for_each(|key| read(Ok(store.value(key)))));
            }
            #[cfg(feature = "rocksdb")]
            Self::Rocks(family) => family.get_sorted(keys, read),
        }
    }

    /// Returns a cursor for reading ahead. No stream thread waits for its seeks.
    pub(crate) fn reader_cursor(&self, range: &KeyRange) -> Result<Box<dyn Cursor>, StateError> {
        match self {
            Self::Memory(_) => self.cursor(range, Direction::Forward),
            #[cfg(feature = "rocksdb")]
            Self::Rocks(family) => family.reader_cursor(range),
        }
    }

    /// Runs `wait`, and counts its duration as the stream thread's wait for the disk.
    pub(crate) fn measure_wait<R>(&self, wait: impl FnOnce() -> R) -> R {
        match self {
            Self::Memory(_) => wait(),
            #[cfg(feature = "rocksdb")]
            Self::Rocks(family) => family.measure_wait(wait),
        }
    }
}

impl CommittedStore for Family {
    fn get(&self, key: &[u8], read: &mut dyn FnMut(Option<&[u8]>)) -> Result<(), StateError> {
        match self {
            Self::Memory(family) => {
                family.with(|store| read(store.value(key)));
                Ok(())
            }
            #[cfg(feature = "rocksdb")]
            Self::Rocks(family) => family.get(key, read),
        }
    }

    fn cursor(&self, range: &KeyRange, direction: Direction) -> Result<Box<dyn Cursor>, StateError> {
        match self {
            Self::Memory(family) => {
                let cursor = family.with(|store| store.cursor_of(range, direction));
                Ok(Box::new(
                    cursor.unwrap_or_else(|| MemoryStore::new().cursor_of(range, direction)),
                ))
            }
            #[cfg(feature = "rocksdb")]
            Self::Rocks(family) => family.cursor(range, direction),
        }
    }

    fn write(&mut self, changes: &mut dyn FnMut(&mut dyn FnMut(Change<'_>))) -> Result<(), StateError> {
        match self {
            Self::Memory(family) => family
                .published
                .write(|committed| match committed.stores.get_mut(family.number) {
                    Some(store) => store.write(changes),
                    None => Ok(()),
                }),
            #[cfg(feature = "rocksdb")]
            Self::Rocks(family) => family.write(changes),
        }
    }
}
