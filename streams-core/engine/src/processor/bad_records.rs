//! Routes records that fail to deserialize or process to other steps of the topology, in the same transaction.

use std::rc::Rc;
use std::sync::Arc;

use super::dropped::loss::{Counter, Failure};
use super::dropped::released::{RowBytes, forward_released};
use super::{Children, DeadLetter, ErrorStage, RecordContext, TaskContext, operator};
use crate::Record;
use crate::error::ProcessResult;

/// A serialized key or value from the source topic.
pub type RawBytes = Option<Vec<u8>>;

/// The destination of the bad records of a set of topics.
struct Outlet {
    topics: Box<[Arc<str>]>,
    children: Rc<Children<RawBytes, RawBytes>>,
}

/// A task's state for bad records.
#[derive(Default)]
pub(crate) struct BadRecords {
    outlets: Vec<Outlet>,
    /// Forwarded once the current record is done, because a failure may occur in the middle of a store update.
    waiting: Vec<(usize, RecordContext, DeadLetter)>,
    /// While set, steps downstream of a bad-record outlet fail as if there were no outlet.
    forwarding: bool,
    /// Whether the topology reports its bad records itself.
    are_reported: bool,
}

impl TaskContext {
    /// Passes the current record to the streams of bad records, and returns whether there are any. The failure is counted,
    /// unless the topology reports its bad records itself.
    pub(crate) fn route_failure(
        &mut self,
        failure: Failure<'_>,
        stage: ErrorStage,
        node: Option<&str>,
    ) -> ProcessResult<bool> {
        if self.bad_records.are_reported && self.divert_bad_record(failure, Counter::None)? {
            return Ok(true);
        }
        self.note_failure(stage, node, &failure.message);
        self.divert_bad_record(failure, Counter::Dropped)
    }

    /// Returns whether a failure can be skipped, by a handler or as a bad record.
    pub(crate) fn may_resume(&self) -> bool {
        operator::handlers(self).processing.may_resume() || !self.bad_records.outlets.is_empty()
    }

    /// Returns the numbers of the streams that accept the current record if it fails.
    pub(super) fn bad_record_outlets(&self) -> Vec<usize> {
        let mut outlets = Vec::new();
        for (at, outlet) in self.bad_records.outlets.iter().enumerate() {
            if !self.bad_records.forwarding && outlet.topics.contains(&self.current.topic) {
                outlets.push(at);
            }
        }
        outlets
    }

    /// Returns whether one of those streams is [read](Children::are_read).
    pub(super) fn reads_bad_records(&self) -> bool {
        let mut outlets = self.bad_records.outlets.iter();
        outlets.any(|outlet| outlet.topics.contains(&self.current.topic) && outlet.children.are_read())
    }

    /// Returns whether the topology reports its bad records itself, so that they need no routes.
    pub(super) fn reports_bad_records(&self) -> bool {
        self.bad_records.are_reported
    }

    pub(super) fn queue_bad_record(&mut self, outlet: usize, place: RecordContext, letter: DeadLetter) {
        self.bad_records.waiting.push((outlet, place, letter));
    }

    /// Runs `work` with failures going only to the handlers. The work results from bad records and would otherwise loop
    /// indefinitely.
    pub(crate) fn without_bad_records<R>(&mut self, work: impl FnOnce(&mut Self) -> R) -> R {
        let outer = std::mem::replace(&mut self.bad_records.forwarding, true);
        let result = work(self);
        self.bad_records.forwarding = outer;
        result
    }

    /// Returns whether bad records are waiting to be forwarded.
    pub(crate) fn has_bad_records(&self) -> bool {
        !self.bad_records.waiting.is_empty()
    }

    /// Forwards the recorded bad records, in the order in which they failed.
    pub(crate) fn forward_bad_records(&mut self) -> ProcessResult {
        if !self.has_bad_records() {
            return Ok(());
        }
        for (at, place, letter) in std::mem::take(&mut self.bad_records.waiting) {
            let Some(outlet) = self.bad_records.outlets.get(at) else {
                continue;
            };
            let children = Rc::clone(&outlet.children);
            let record = Record::new(&letter.key, &letter.value, letter.timestamp_ms).with_headers(&letter.headers);
            let row = |_: &mut Self| {
                Some(RowBytes {
                    key: letter.key.clone(),
                    value: letter.value.clone(),
                    window: None,
                })
            };
            let forward = |cx: &mut Self| operator::at_place(cx, place, |cx| children.forward(cx, record));
            self.without_bad_records(|cx| forward_released(cx, "bad_records", forward, row))?;
        }
        Ok(())
    }
}

/// Routes the records of `topics` that fail to deserialize or process to `children`, bypassing the handlers. They
/// have the dead-letter format of KIP-1034: the source record's bytes, with headers that describe the failure.
pub fn take_bad_records(
    cx: &mut TaskContext,
    topics: impl IntoIterator<Item = Arc<str>>,
    children: Children<RawBytes, RawBytes>,
) {
    cx.bad_records.outlets.push(Outlet {
        topics: topics.into_iter().collect(),
        children: Rc::new(children),
    });
}

/// Declares that the task reports its bad records itself, so that they count neither as failures nor as dropped.
pub fn report_own_bad_records(cx: &mut TaskContext) {
    cx.bad_records.are_reported = true;
}
