//! The rows that readers of committed state have looked up since the database's last write. A join with a global table would
//! otherwise take a snapshot and search RocksDB for every record.

use std::sync::{Arc, Mutex, PoisonError};

use rustc_hash::FxHashMap;

use crate::error::StateError;
use crate::snapshot::{Place, StateReader};
use crate::spec::StoreId;

/// The memory of the rows that a reader and its clones keep.
const MAX_RECENT_BYTES: usize = 4 << 20;
/// A row's memory in addition to its key and value.
const ROW_OVERHEAD_BYTES: usize = 96;

type Value = Option<Arc<[u8]>>;

#[derive(Debug, Default)]
pub(crate) struct RecentReads(Mutex<Rows>);

#[derive(Debug, Default)]
struct Rows {
    /// The store, and the database's number of writes before these rows were read.
    read_at: Option<(StoreId, u64)>,
    by_key: FxHashMap<Box<[u8]>, Value>,
    bytes: usize,
}

impl StateReader {
    /// Returns the committed value of a key, or `None` if the key or the store is absent.
    ///
    /// # Errors
    /// The task was closed, or the storage could not be read.
    pub fn get(&self, store: &str, key: &[u8]) -> Result<Value, StateError> {
        let Some(id) = self.shape.id(store) else {
            return Ok(None);
        };
        let is_on_disk = matches!(self.shape.store(id)?.1, Place::Durable(_)) && self.alive.strong_count() > 0;
        let database = self
            .database
            .as_ref()
            .filter(|_| is_on_disk)
            .and_then(std::sync::Weak::upgrade);
        let Some(read_at) = database.map(|database| (id, database.writes())) else {
            return self.read(id, key);
        };
        let lock = || self.recent.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut rows = lock();
        if rows.read_at != Some(read_at) || rows.bytes > MAX_RECENT_BYTES {
            rows.by_key.clear();
            (rows.read_at, rows.bytes) = (Some(read_at), 0);
        }
        if let Some(value) = rows.by_key.get(key) {
            return Ok(value.clone());
        }
        drop(rows);
        let (value, mut rows) = (self.read(id, key)?, lock());
        if rows.read_at == Some(read_at) {
            rows.bytes += ROW_OVERHEAD_BYTES + key.len() + value.as_deref().map_or(0, <[u8]>::len);
            rows.by_key.insert(key.into(), value.clone());
        }
        Ok(value)
    }

    fn read(&self, id: StoreId, key: &[u8]) -> Result<Value, StateError> {
        let mut value = None;
        self.snapshot()?
            .get(id, key, &mut |stored| value = stored.map(Arc::from))?;
        Ok(value)
    }
}
