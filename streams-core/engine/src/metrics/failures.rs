//! The latest failures, kept so that an operator need not search the log for them.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::dead_letters::ErrorStage;
use crate::{TaskId, TopicPartition};

/// The number of failures kept per kind. The oldest is evicted first.
const KEPT_FAILURES: usize = 50;
/// A record that failed without ending its thread. After an aborted transaction it fails, and is listed, again.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RecordFailure {
    /// Wall clock, milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The task.
    pub task: TaskId,
    /// The stage at which it failed.
    pub stage: ErrorStage,
    /// The node; `None` for an output that was too large.
    pub node: Option<String>,
    /// Partition and offset of the input record; `None` in a punctuation.
    pub record: Option<(TopicPartition, i64)>,
    /// The error message from the serde or user code, which may quote the record.
    pub message: String,
    /// The topic of its dead-letter record, if any; the last one if a handler created several.
    pub dead_letter_topic: Option<Arc<str>>,
}

/// The latest of something, oldest first.
#[derive(Debug)]
pub struct Latest<T>(pub VecDeque<T>);

impl<T> Default for Latest<T> {
    fn default() -> Self {
        Latest(VecDeque::new())
    }
}

impl<T> Latest<T> {
    /// Adds an item, and drops the oldest one if the list is full.
    pub fn push(&mut self, item: T) {
        if self.0.len() == KEPT_FAILURES {
            self.0.pop_front();
        }
        self.0.push_back(item);
    }
}
