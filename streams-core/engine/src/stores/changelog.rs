//! Writes a store's rows to its changelog.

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
