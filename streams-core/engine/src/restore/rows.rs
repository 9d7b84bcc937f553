//! Which records of a source topic are rows, when it serves as a changelog.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use crate::TaskId;
use crate::error::ProcessResult;
use crate::fetch::FetchedRecord;
use crate::processor::{ErrorHandlers, RowReader, SourceRow};
use crate::restore::job::ChangelogRestore;

/// The partition time of a replay that did not start at the beginning of the topic.
const UNKNOWN: i64 = i64::MIN;

/// Reads a source topic's rows with the source node's serdes and the application's handlers, so that a record skipped
/// during processing is not restored as a row. Serves one replay of one partition.
#[derive(Clone)]
pub struct SourceRows {
    task: TaskId,
    reader: Arc<dyn RowReader>,
    handlers: Arc<ErrorHandlers>,
    partition_time_ms: Arc<AtomicI64>,
    /// `max.time.ahead.ms`.
    pub(crate) max_time_ahead_ms: i64,
}

impl SourceRows {
    /// Creates the reader for one replay. `whole` means that it starts at the beginning of the topic, so partition
    /// times are known.
    #[must_use]
    pub fn new(task: TaskId, reader: Arc<dyn RowReader>, handlers: Arc<ErrorHandlers>, whole: bool) -> Self {
        SourceRows {
            task,
            reader,
            handlers,
            partition_time_ms: Arc::new(AtomicI64::new(if whole { -1 } else { UNKNOWN })),
            max_time_ahead_ms: i64::MAX,
        }
    }

    /// Returns the event time of a row, or `None` if the record is not a row.
    pub(super) fn event_time(
        &self,
        changelog: &ChangelogRestore,
        record: &FetchedRecord<'_>,
    ) -> ProcessResult<Option<i64>> {
        let known_ms = self.partition_time_ms.load(Ordering::Relaxed);
        let row = SourceRow {
            task: self.task,
            topic_partition: &changelog.topic_partition,
            record,
            partition_time_ms: (known_ms != UNKNOWN).then_some(known_ms),
        };
        let record_ms = record.timestamp_ms;
        // A row with a future event time was stored with its Kafka timestamp when it was processed.
        let is_future = |time_ms: i64| record_ms >= 0 && time_ms.saturating_sub(record_ms) > self.max_time_ahead_ms;
        let time = self.reader.event_time(&row, &self.handlers)?;
        let time = time.map(|time_ms| if is_future(time_ms) { record_ms } else { time_ms });
        if let Some(time_ms) = time.filter(|time_ms| *time_ms >= 0) {
            self.partition_time_ms.fetch_max(time_ms, Ordering::Relaxed);
        }
        Ok(time)
    }
}

impl std::fmt::Debug for SourceRows {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SourceRows")
            .field("task", &self.task)
            .finish_non_exhaustive()
    }
}

impl PartialEq for SourceRows {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.reader, &other.reader)
    }
}

impl Eq for SourceRows {}
