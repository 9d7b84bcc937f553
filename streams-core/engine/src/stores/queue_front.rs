//! A copy of the next rows of a store that is read in key order, such as the buffer of a join. Without it, each record would
//! open a scan.

use std::collections::VecDeque;

use crate::error::ProcessResult;

/// One scan reads rows until it has this many bytes.
const FRONT_BYTES: usize = 32 << 10;

/// A row's key and value.
#[derive(Clone)]
pub struct QueuedRow {
    /// The stored key.
    pub key: Box<[u8]>,
    /// The stored value.
    pub value: Box<[u8]>,
}

/// Consecutive rows of a store. The caller must [report](Self::write) every write to it.
#[derive(Default)]
pub struct QueueFront {
    /// The store has no other row between this key and the last of `rows`.
    from: Vec<u8>,
    rows: VecDeque<QueuedRow>,
}

impl QueueFront {
    /// Returns the store's first row from `key` on. If that is not known, `scan` must return the rows from there.
    ///
    /// # Errors
    /// Fails if the rows cannot be read.
    pub fn first_from<I: Iterator<Item = ProcessResult<QueuedRow>>>(
        &mut self,
        key: &[u8],
        scan: impl FnOnce() -> ProcessResult<I>,
    ) -> ProcessResult<Option<&QueuedRow>> {
        if !self.covers(key) {
            self.rows.clear();
            key.clone_into(&mut self.from);
            let (mut rows, mut bytes) = (scan()?, 0);
            while bytes < FRONT_BYTES
                && let Some(row) = rows.next().transpose()?
            {
                bytes += size_of::<QueuedRow>() + row.key.len() + row.value.len();
                self.rows.push_back(row);
            }
        }
        Ok(self.rows.get(self.rows.partition_point(|row| *row.key < *key)))
    }

    /// Notes a write to the store. `None` deletes.
    pub fn write(&mut self, key: &[u8], value: Option<&[u8]>) {
        if !self.covers(key) {
            return;
        }
        let at = self.rows.partition_point(|row| *row.key < *key);
        let is_new = self.rows.get(at).is_none_or(|row| *row.key != *key);
        if !is_new {
            self.rows.remove(at);
        }
        if let Some(value) = value {
            let (key, value) = (key.into(), value.into());
            self.rows.insert(at, QueuedRow { key, value });
            if is_new {
                self.rows.pop_back();
            }
        }
    }

    fn covers(&self, key: &[u8]) -> bool {
        self.rows.back().is_some_and(|last| *key <= *last.key) && *self.from <= *key
    }
}
