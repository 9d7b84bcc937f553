//! Writes a store's rows to its changelog.

use std::collections::BTreeMap;

use super::StoreBuilder;
use super::postponed::PostponedRow;
use crate::Headers;
use crate::error::ProcessResult;
use crate::processor::{OutputTopic, TaskContext};

/// The changelog to which a store writes.
#[derive(Clone, Debug)]
pub struct Changelog {
    /// The changelog topic's number in the task.
    pub(crate) topic: OutputTopic,
    /// The task's partition.
    pub(crate) partition: i32,
    /// The slot number under which acknowledged offsets are reported.
    pub(crate) slot: u32,
}

impl Changelog {
    /// Logs a put (or with `None` a delete) of a store key. Every record is a full put or delete of its key, so
    /// replaying too much is harmless.
    pub(crate) fn log(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let row = || PostponedRow {
            changelog: self.clone(),
            key: key.into(),
            value: value.map(Box::from),
            timestamp_ms,
            headers: headers.clone(),
        };
        if !cx.postponed.keep(self.slot, row) {
            return self.log_now(cx, key, value, timestamp_ms, headers);
        }
        // Check the topic's limits now, while the input record is known and its results are not sent.
        let mark = cx.outbox.mark();
        self.push(cx, key, value, timestamp_ms, headers)?;
        cx.outbox.truncate(mark);
        Ok(())
    }

    #[inline]
    pub(super) fn log_now(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        cx.counters.changelog_records += 1;
        self.push(cx, key, value, timestamp_ms, headers)
    }

    #[inline]
    fn push(
        &self,
        cx: &mut TaskContext,
        key: &[u8],
        value: Option<&[u8]>,
        timestamp_ms: i64,
        headers: &Headers,
    ) -> ProcessResult {
        let headers = headers.iter().map(|header| (&*header.key, header.value.as_deref()));
        let to = (self.topic, self.partition, self.slot);
        cx.log_row(to, timestamp_ms, key, value, headers)
    }
}

/// Deleted sessions by changelog key. Under at-least-once, they are logged after the sessions that replace them. A crash in
/// between would otherwise lose their committed records.
#[derive(Default)]
pub(super) struct Tombstones(BTreeMap<Vec<u8>, Tombstone>);

struct Tombstone {
    timestamp_ms: i64,
    headers: Headers,
}

impl Tombstones {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn insert(&mut self, key: &[u8], timestamp_ms: i64, headers: &Headers) {
        let headers = headers.clone();
        self.0.insert(key.to_vec(), Tombstone { timestamp_ms, headers });
    }

    pub(super) fn remove(&mut self, key: &[u8]) {
        self.0.remove(key);
    }

    pub(super) fn log(self, cx: &mut TaskContext, store: &StoreBuilder) -> ProcessResult {
        for (key, Tombstone { timestamp_ms, headers }) in self.0 {
            store.log(cx, &key, None, timestamp_ms, &headers)?;
        }
        Ok(())
    }
}
