//! Finds a record whose own output takes longer than the transaction timeout. No smaller transaction can help then.

use std::collections::BTreeMap;

use crate::TaskId;
use crate::error::{Error, FailurePlace, ProcessResult};

/// How often a transaction may time out that has only one record, with much output.
const MAX_OVERRUNS: u32 = 5;
/// With less output than either of these, only an outage can explain the timeout, and the thread waits for its end.
const MANY_RECORDS: usize = 10_000;
const MANY_BYTES: usize = 16 << 20;

#[derive(Default)]
pub(in crate::runtime) struct Overruns {
    /// The record that was processed last, while transactions are limited.
    last_record: Option<(TaskId, FailurePlace)>,
    /// The output of the open transaction.
    records: usize,
    bytes: usize,
    /// For this many commits, a transaction has only one record.
    single_commits: usize,
    /// The number of timeouts by task and record. Other tasks' records can commit in between.
    counts: BTreeMap<(TaskId, String), u32>,
}

impl Overruns {
    pub(in crate::runtime) fn note_record(&mut self, task: TaskId, place: FailurePlace) {
        self.last_record = Some((task, place));
    }

    pub(super) fn begin_transaction(&mut self) {
        (self.records, self.bytes) = (0, 0);
    }

    pub(in crate::runtime) fn note_output(&mut self, records: usize, bytes: usize) {
        self.records += records;
        self.bytes += bytes;
    }

    /// Forgets the timeouts, because transactions have their usual size again.
    pub(super) fn clear(&mut self) {
        self.last_record = None;
        self.counts.clear();
    }

    /// Counts a commit, and returns whether the next transaction must still have only one record.
    pub(super) fn keeps_single(&mut self) -> bool {
        self.single_commits = self.single_commits.saturating_sub(1);
        self.single_commits > 0
    }

    /// Counts the timeout of a transaction with this number of input records, and fails if one of them will never commit.
    pub(super) fn count(&mut self, inputs: usize, tasks: usize, timeout_ms: i64) -> ProcessResult {
        let last_record = self.last_record.take();
        if inputs > 3 || (self.records < MANY_RECORDS && self.bytes < MANY_BYTES) {
            return Ok(());
        }
        // Otherwise another task's commit raises the limit, and the record never has a transaction of its own.
        self.single_commits = tasks + inputs;
        let Some((task, place)) = last_record.filter(|_| inputs == 1) else {
            return Ok(());
        };
        let count = self.counts.entry((task, place.to_string())).or_default();
        *count += 1;
        if *count < MAX_OVERRUNS {
            return Ok(());
        }
        Err(Box::new(Error::Processing {
            node: "(unknown)".to_owned(),
            task,
            place,
            message: format!(
                "a transaction with only this record has outlasted transaction.timeout.ms ({timeout_ms}) {count} times. The record \
                 has at least {} results with {} bytes. Raise transaction.timeout.ms, or check the brokers' quotas",
                self.records, self.bytes
            ),
        }))
    }
}
