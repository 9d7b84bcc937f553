//! Writes a suppression buffer's values to the task's state and to the changelog.

use std::any::Any;
use std::rc::Rc;

use streams_state::sorted_by_key;

use super::{SuppressBuffer, hash};
use crate::Headers;
use crate::codec::{BufferedValue, SUPPRESS_VERSION_HEADER, SUPPRESS_VERSION_VALUE};
use crate::error::ProcessResult;
use crate::processor::TaskContext;
use crate::stores::ManagedStore;

impl<K: 'static, V: 'static> SuppressBuffer<K, V> {
    /// Moves the unwritten values to the task's state.
    pub(super) fn write_values(&self, cx: &mut TaskContext) -> ProcessResult {
        let mut index = self.index.borrow_mut();
        self.rows
            .base
            .budget
            .charge(std::mem::take(&mut index.unwritten_bytes), 0);
        let mut row = Vec::new();
        for (key, value) in std::mem::take(&mut index.unwritten) {
            self.write_value(cx, &key, &value, &mut row)?;
            if let Some(entry) = index.listed.by_key.get_mut(&key) {
                entry.stored = Some(hash(&row));
            }
        }
        Ok(())
    }

    /// Writes a value to the task's state, and leaves its stored form in `row`.
    fn write_value(&self, cx: &mut TaskContext, key: &[u8], value: &BufferedValue, row: &mut Vec<u8>) -> ProcessResult {
        row.clear();
        value.encode(row).map_err(|e| self.rows.corrupted(cx, e))?;
        self.own_writes
            .run(cx, |cx| self.rows.put(cx, key, Some(row.as_slice())))
    }
}

impl<K: 'static, V: 'static> ManagedStore for SuppressBuffer<K, V> {
    fn flush(&self, cx: &mut TaskContext) -> ProcessResult {
        self.accept_raw_writes(cx)?;
        let mut index = self.index.borrow_mut();
        self.rows
            .base
            .budget
            .charge(std::mem::take(&mut index.unwritten_bytes), 0);
        // Every unwritten key is dirty.
        let unwritten = std::mem::take(&mut index.unwritten);
        let dirty = Vec::from_iter(std::mem::take(&mut index.dirty));
        let key_of = |at: u32| dirty.get(at as usize).map_or(&[][..], |key| key);
        let order = sorted_by_key((0..).take(dirty.len()), key_of);
        let version: Headers = [(SUPPRESS_VERSION_HEADER, Some(&SUPPRESS_VERSION_VALUE[..]))]
            .into_iter()
            .collect();
        // Java sets no timestamp on these records, so they get the producer's.
        let now_ms = cx.now_ms();
        let mut row = Vec::new();
        for key in order.into_iter().map(key_of) {
            if let Some(value) = unwritten.get(key) {
                self.write_value(cx, key, value, &mut row)?;
            } else if let Some(stored) = self.rows.get(cx, key)? {
                row = stored;
            } else {
                self.rows.log(cx, key, None, now_ms, Headers::empty())?;
                continue;
            }
            self.rows.log(cx, key, Some(&row), now_ms, &version)?;
            if let Some(entry) = index.listed.by_key.get_mut(key) {
                (entry.stored, entry.is_logged) = (Some(hash(&row)), true);
            }
        }
        index.listed.shrink(self.rows.base.budget.listed_keys.share());
        Ok(())
    }

    fn is_dirty(&self) -> bool {
        !self.index.borrow().dirty.is_empty()
    }

    fn evict(&self, cx: &mut TaskContext) -> ProcessResult {
        self.accept_raw_writes(cx)?;
        self.write_values(cx)
    }

    fn cached_bytes(&self) -> usize {
        self.index.borrow().unwritten_bytes
    }

    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}
