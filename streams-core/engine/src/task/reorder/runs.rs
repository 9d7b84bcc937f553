//! The records of a reorder buffer, as one sorted run for each writer. A writer's times do not decrease, so a new record is appended.

use std::collections::{BTreeMap, VecDeque};

use super::{Key, Stored};
use crate::TaskId;

#[derive(Default)]
pub(super) struct Runs {
    /// None is empty.
    by_writer: BTreeMap<TaskId, VecDeque<(Key, Stored)>>,
    first: Option<Key>,
    len: usize,
}

impl Runs {
    /// Adds a record, unless there is one with its key.
    pub(super) fn insert(&mut self, key: Key, record: Stored) {
        let run = self.by_writer.entry(key.0.writer).or_default();
        if run.back().is_none_or(|(last, _)| *last < key) {
            run.push_back((key, record));
        } else if let Err(at) = run.binary_search_by_key(&key, |(key, _)| *key) {
            run.insert(at, (key, record));
        } else {
            return;
        }
        self.first = Some(self.first.map_or(key, |first| first.min(key)));
        self.len += 1;
    }

    pub(super) fn first(&self) -> Option<Key> {
        self.first
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Removes and returns the records up to the first that `stays`, in order.
    pub(super) fn take_until(&mut self, stays: impl Fn(&Key) -> bool) -> Vec<(Key, Stored)> {
        if self.first.as_ref().is_none_or(&stays) {
            return Vec::new();
        }
        let mut end: Option<Key> = None;
        for run in self.by_writer.values() {
            let mut keys = run.iter().map(|(key, _)| *key);
            let last = keys.find(|key| stays(key) || end.is_some_and(|end| *key > end));
            end = end.into_iter().chain(last).min();
        }
        let mut taken = Vec::new();
        self.by_writer.retain(|_, run| {
            let count = run.partition_point(|(key, _)| end.is_none_or(|end| *key < end));
            taken.extend(run.drain(..count));
            if run.capacity() > 4 * run.len() && !run.is_empty() {
                run.shrink_to(2 * run.len());
            }
            !run.is_empty()
        });
        // This sort merges the runs.
        taken.sort_by_key(|(key, _)| *key);
        (self.first, self.len) = (end, self.len - taken.len());
        taken
    }
}
