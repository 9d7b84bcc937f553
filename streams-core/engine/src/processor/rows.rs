//! Restores a table from a source topic that serves as its changelog, omitting the records that processing skipped.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use super::source::{invalid, named, place_of, read_guarded, unreadable};
use super::user::ask_handler;
use super::{Decision, ErrorContext, ErrorHandlers, RecordTimes, Timestamps, TryExtractor};
use crate::error::{Error, FailurePlace, ProcessResult, panic_message};
use crate::fetch::FetchedRecord;
use crate::serde::{SerdeError, SharedSerde};
use crate::{TaskId, TopicPartition};

/// A record of a source topic that a restore reads.
#[derive(Clone, Copy)]
pub struct SourceRow<'a> {
    /// The task being restored.
    pub task: TaskId,
    /// The record's partition.
    pub topic_partition: &'a TopicPartition,
    /// The record.
    pub record: &'a FetchedRecord<'a>,
    /// The partition's highest event time before this record (ms since the Unix epoch), or -1 if there is none. `None`
    /// if unknown because the restore did not start at the beginning of the topic.
    pub partition_time_ms: Option<i64>,
}

/// Accepts or skips the records of a source topic during a restore, as the source node did during processing. Shared
/// between threads, because restores run on a separate thread.
pub trait RowReader: Send + Sync {
    /// Returns the row's event time (ms since the Unix epoch), or `None` if processing skipped the record. Sends no
    /// dead-letter record and counts nothing, because processing already did.
    ///
    /// # Errors
    /// Fails where processing would stop: the handler returns `Fail`, or a negative timestamp is not allowed.
    fn event_time(&self, row: &SourceRow<'_>, handlers: &ErrorHandlers) -> ProcessResult<Option<i64>>;
}

/// A row's event time if it is valid, or the unreadable part of the row and its error.
type RowTime = Result<Option<i64>, (&'static str, SerdeError)>;

/// The rows of a [`TypedSource`](super::TypedSource).
pub(super) struct TypedRows<K, V> {
    pub(super) node: Arc<str>,
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
    pub(super) timestamps: Timestamps<K, V>,
    pub(super) try_extractor: Option<TryExtractor<K, V>>,
}

impl<K: 'static, V: 'static> RowReader for TypedRows<K, V> {
    fn event_time(&self, row: &SourceRow<'_>, handlers: &ErrorHandlers) -> ProcessResult<Option<i64>> {
        let record_ms = row.record.timestamp_ms;
        let time = match &self.timestamps {
            Timestamps::FailOnInvalid if record_ms < 0 => {
                return Err(invalid(&self.node, row.topic_partition, row.record));
            }
            Timestamps::SkipInvalid if record_ms < 0 => return Ok(None),
            Timestamps::PartitionTimeOnInvalid if record_ms < 0 => match row.partition_time_ms {
                Some(time) if time < 0 => return Ok(None),
                // A partition time existed when the record was processed. Keep the row even if its time is unknown.
                time => time.unwrap_or(-1),
            },
            // The wall-clock time of the original processing is unknown. Java also restores the record's own timestamp.
            Timestamps::FailOnInvalid
            | Timestamps::SkipInvalid
            | Timestamps::PartitionTimeOnInvalid
            | Timestamps::WallClock
            | Timestamps::Extracted(_) => record_ms,
        };
        row.read_by(&self.node, handlers, &|| self.read(row, time))
    }
}

impl<K: 'static, V: 'static> TypedRows<K, V> {
    fn read(&self, row: &SourceRow<'_>, time_ms: i64) -> RowTime {
        let topic = &*row.topic_partition.topic;
        let key = read_guarded(&self.key, topic, row.record.key);
        let key = key.map_err(|error| ("key", error))?;
        let value = read_guarded(&self.value, topic, row.record.value);
        let value = value.map_err(|error| ("value", error))?;
        let Timestamps::Extracted(extractor) = &self.timestamps else {
            return Ok(Some(time_ms));
        };
        let times = RecordTimes {
            record_ms: row.record.timestamp_ms,
            partition_ms: row.partition_time_ms.unwrap_or(-1),
            now_ms: row.record.timestamp_ms,
        };
        let time_ms = match &self.try_extractor {
            Some(extractor) => extractor(&key, &value, &row.record.headers.clone().collect(), times).ok(),
            None => Some(extractor(&key, &value, times)),
        };
        Ok(time_ms.filter(|time_ms| *time_ms >= 0))
    }
}

impl SourceRow<'_> {
    /// Calls `read`, and passes its failure to the handler.
    fn read_by(&self, node: &str, handlers: &ErrorHandlers, read: &dyn Fn() -> RowTime) -> ProcessResult<Option<i64>> {
        // Extractors are user code, and a restore thread must outlive their panics.
        let read = catch_unwind(AssertUnwindSafe(read));
        match read {
            Ok(Ok(time)) => Ok(time),
            Ok(Err((what, error))) => self.unreadable(node, handlers, what, error),
            Err(panic) => self.panicked(node, handlers, &panic_message(&*panic)),
        }
    }

    #[cold]
    fn unreadable(
        &self,
        node: &str,
        handlers: &ErrorHandlers,
        what: &'static str,
        error: SerdeError,
    ) -> ProcessResult<Option<i64>> {
        let place = place_of(self.topic_partition, self.record.offset);
        if let Some(stop) = Error::if_unavailable(self.task, place, &error) {
            return Err(stop);
        }
        let source = named(what, error);
        let ask = || {
            handlers
                .deserialization
                .handle(&self.context(node, handlers), what, &source)
                .decision
        };
        match ask_handler(ask, Decision::Fail) {
            Decision::Resume => Ok(None),
            Decision::Fail => Err(unreadable(self.topic_partition, self.record.offset, what, source)),
        }
    }

    #[cold]
    fn panicked(&self, node: &str, handlers: &ErrorHandlers, message: &str) -> ProcessResult<Option<i64>> {
        let error: crate::BoxError = message.into();
        let ask = || {
            handlers
                .processing
                .handle(&self.context(node, handlers), &*error)
                .decision
        };
        match ask_handler(ask, Decision::Fail) {
            Decision::Resume => Ok(None),
            Decision::Fail => Err(Box::new(Error::Processing {
                node: node.to_owned(),
                task: self.task,
                place: FailurePlace::Record {
                    topic_partition: self.topic_partition.clone(),
                    offset: self.record.offset,
                },
                message: message.to_owned(),
            })),
        }
    }

    fn context(&self, node: &str, handlers: &ErrorHandlers) -> ErrorContext {
        let mut context = ErrorContext {
            topic: Arc::clone(&self.topic_partition.topic),
            partition: self.topic_partition.partition,
            offset: self.record.offset,
            headers: self.record.headers.clone().collect(),
            node: Some(node.to_owned()),
            task: self.task,
            timestamp_ms: self.record.timestamp_ms,
            source_key: self.record.key.map(<[u8]>::to_vec),
            source_value: self.record.value.map(<[u8]>::to_vec),
            event_id: None,
            business_key: None,
            may_log_content: false,
        };
        handlers.name_event(&mut context);
        context
    }
}
