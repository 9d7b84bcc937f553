//! Handlers for deserialization, processing and production errors, and dead-letter records (KIP-1033, KIP-1034).

use std::error::Error as StdError;
use std::sync::Arc;

use super::TaskContext;
use super::failure_log::log;
use super::user::ask_handler;
use crate::config::{OnError, StreamsConfig};
use crate::dead_letters::{DEAD_LETTER_HEADERS, DeadLetter, EVENT_ID_HEADER};
use crate::serde::SerdeError;
use crate::{Headers, TaskId};

/// Whether to continue after a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Drop the record where it failed, count it and continue. Its earlier effects remain.
    Resume,
    /// Abort the transaction and stop. The uncaught exception handler decides what happens next.
    Fail,
}

/// Whether to continue after a record could not be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProductionDecision {
    /// Drop the record, count it and continue.
    Resume,
    /// Stop.
    Fail,
    /// Abort the transaction and process its input again. Only for retriable failures.
    Retry,
}

/// An error handler's response.
#[derive(Clone, Debug)]
pub struct HandlerResponse<D = Decision> {
    /// Whether to continue.
    pub decision: D,
    /// Custom dead-letter records. `None` sends the default one. So does an empty list, and any
    /// list for a record without source bytes.
    pub dead_letters: Option<Vec<DeadLetter>>,
}

impl<D> From<D> for HandlerResponse<D> {
    fn from(decision: D) -> Self {
        HandlerResponse {
            decision,
            dead_letters: None,
        }
    }
}

/// The context of a failure. Source bytes are absent in a punctuation, after a cache or buffer, and for the result of a
/// closed window. `Debug` shows the key, value and headers only under `log.record.content`.
#[derive(Clone)]
pub struct ErrorContext {
    /// The source topic; empty in a punctuation.
    pub topic: Arc<str>,
    /// The source partition; -1 in a punctuation.
    pub partition: i32,
    /// The source offset; -1 in a punctuation.
    pub offset: i64,
    /// The headers of the source record.
    pub headers: Headers,
    /// The node, where there is one.
    pub node: Option<String>,
    /// The task.
    pub task: TaskId,
    /// Event time of the source record, milliseconds since the Unix epoch; punctuation time in a punctuation.
    pub timestamp_ms: i64,
    /// The source record's key bytes.
    pub source_key: Option<Vec<u8>>,
    /// The source record's value bytes.
    pub source_value: Option<Vec<u8>>,
    /// The application's id for the event ([`ErrorHandlers::event_id`]).
    pub event_id: Option<String>,
    /// The event's business key ([`ErrorHandlers::business_key`]).
    pub business_key: Option<String>,
    /// `log.record.content`: whether a handler may write key, value and headers to the log.
    pub may_log_content: bool,
}

/// A function that derives an id, such as an order number, from a record's bytes, headers or position.
pub type EventIdOf = Arc<dyn Fn(&ErrorContext) -> Option<String> + Send + Sync>;

/// A handler for keys and values that fail to deserialize. Java: `DeserializationExceptionHandler`.
pub trait DeserializationHandler: Send + Sync {
    /// Handles one record. `what` is `key` or `value`.
    fn handle(&self, context: &ErrorContext, what: &'static str, error: &SerdeError) -> HandlerResponse;
}

/// A handler for errors and panics in user code. Java: `ProcessingExceptionHandler` (KIP-1033).
pub trait ProcessingHandler: Send + Sync {
    /// Handles the failure of one record or punctuation. A punctuation has no record to keep, so it cannot be skipped.
    fn handle(&self, context: &ErrorContext, error: &(dyn StdError + Send + Sync + 'static)) -> HandlerResponse;

    /// Returns whether `handle` may return `Resume`. If so, in-place aggregate updates keep the old value.
    fn may_resume(&self) -> bool {
        true
    }
}

/// A handler for records that cannot be serialized or sent. Java: `ProductionExceptionHandler`.
///
/// # Records that a topic does not accept
///
/// - A record is too large for `max.message.bytes` or `producer.max.request.size`. The error code is
///   `MSG_SIZE_TOO_LARGE`, and the drop reason is `too-large`.
/// - Its timestamp is outside `message.timestamp.before.max.ms` or `message.timestamp.after.max.ms`. The latter is one
///   hour by default since Kafka 4.0. The code is `INVALID_TIMESTAMP`, and the reason is `invalid-timestamp`.
/// - It has a null key, and the topic is compacted. The code is `INVALID_RECORD`, and the reason is `null-key`.
/// - It fails another broker validation. The code is `INVALID_RECORD`, and the reason is `unwritable`.
///
/// Tasks check each record before sending, and a raised limit needs no restart. They leave the check to the broker when
/// the application lacks DescribeConfigs permission, the batch is compressed, or the timestamp is within a minute of
/// the limit. A rejection aborts the transaction, and the record goes to the handler when the input is processed again.
/// Under at-least-once, that duplicates the uncommitted output. Under at-most-once, the rejected batch is lost; it is
/// counted but not dead-lettered.
///
/// If a changelog rejects a timestamp, the input record with that timestamp goes to the handler before it changes a
/// store or stream time. After three such rejections, each within a minute of the last, the affected tasks do this for
/// every input record outside the limit. A row that is too large for its changelog stops the thread.
///
/// Timestamp 0 is written as 1 to every topic, because librdkafka interprets 0 as the current time.
pub trait ProductionHandler: Send + Sync {
    /// Handles a key or value that fails to serialize.
    fn handle_serialization(&self, context: &ErrorContext, topic: &str, error: &SerdeError) -> HandlerResponse;

    /// Handles a failed send. `retriable` is true if a retry may succeed. Authorization failures and invalid topic
    /// names stop the thread without calling this.
    ///
    /// For a record that its topic does not accept (`MSG_SIZE_TOO_LARGE`, `INVALID_TIMESTAMP`, `INVALID_RECORD`),
    /// `message` includes the topic's setting and the input topic, partition and offset, and `Resume` skips only that
    /// record.
    fn handle_send(&self, topic: &str, code: &str, message: &str, retriable: bool) -> ProductionDecision;
}

/// A handler that logs and stops. Java: `LogAndFailExceptionHandler`, `DefaultProductionExceptionHandler`.
#[derive(Clone, Copy, Debug, Default)]
pub struct LogAndFail;

/// A handler that logs and continues. Java: `LogAndContinueExceptionHandler`.
#[derive(Clone, Copy, Debug, Default)]
pub struct LogAndContinue;

impl DeserializationHandler for LogAndFail {
    fn handle(&self, context: &ErrorContext, what: &'static str, error: &SerdeError) -> HandlerResponse {
        log(context, what, error, Decision::Fail);
        Decision::Fail.into()
    }
}

impl DeserializationHandler for LogAndContinue {
    fn handle(&self, context: &ErrorContext, what: &'static str, error: &SerdeError) -> HandlerResponse {
        log(context, what, error, Decision::Resume);
        Decision::Resume.into()
    }
}

impl ProcessingHandler for LogAndFail {
    fn handle(&self, context: &ErrorContext, error: &(dyn StdError + Send + Sync + 'static)) -> HandlerResponse {
        log(context, "processing", error, Decision::Fail);
        Decision::Fail.into()
    }

    fn may_resume(&self) -> bool {
        false
    }
}

impl ProcessingHandler for LogAndContinue {
    fn handle(&self, context: &ErrorContext, error: &(dyn StdError + Send + Sync + 'static)) -> HandlerResponse {
        log(context, "processing", error, Decision::Resume);
        Decision::Resume.into()
    }
}

impl ProductionHandler for LogAndFail {
    fn handle_serialization(&self, context: &ErrorContext, topic: &str, error: &SerdeError) -> HandlerResponse {
        log(
            context,
            &format!("serialization for topic {topic}"),
            error,
            Decision::Fail,
        );
        Decision::Fail.into()
    }

    fn handle_send(&self, topic: &str, code: &str, message: &str, retriable: bool) -> ProductionDecision {
        tracing::warn!(topic, code, message, retriable, "failed to send a record");
        if retriable {
            ProductionDecision::Retry
        } else {
            ProductionDecision::Fail
        }
    }
}

impl ProductionHandler for LogAndContinue {
    fn handle_serialization(&self, context: &ErrorContext, topic: &str, error: &SerdeError) -> HandlerResponse {
        log(
            context,
            &format!("serialization for topic {topic}"),
            error,
            Decision::Resume,
        );
        Decision::Resume.into()
    }

    fn handle_send(&self, topic: &str, code: &str, message: &str, retriable: bool) -> ProductionDecision {
        tracing::warn!(topic, code, message, retriable, "failed to send a record");
        if retriable {
            ProductionDecision::Retry
        } else {
            ProductionDecision::Resume
        }
    }
}

/// An application's error handlers and dead-letter topic.
///
/// # Dead letters
///
/// An application that cannot write to its dead-letter topic stops. The closure `ErrorHandlers::event_id` adds a
/// business ID to the header `__streams.errors.event.id`.
///
/// - **Retention.** As in Java, a dead-letter record keeps its original timestamp, by which brokers expire it. Set the
///   topic's `retention.ms` to -1, or at least to the age of your oldest input plus your time to react.
///   `message.timestamp.type=LogAppendTime` also works, but redriven records then have the time of their failure.
/// - **Global tables** write no dead-letter records, because every instance reads their records, and again at each
///   restore. The handlers still apply, and a skipped record is counted and logged.
/// - **Size.** A record is never cut. If its dead letter exceeds the topic's limit even with a shortened error message,
///   the thread stops. The start raises a `max.message.bytes` that the topic inherits from the brokers to 64 KiB above
///   that of the application's other topics.
/// - **Timestamps.** A record whose timestamp the topic rejects, or that is already older than its retention, gets the
///   current time. `FailedRecord` and redrives use the original, from the header `__streams.errors.timestamp`.
/// - **Other rejections** stop the thread: for example, a null key for a compacted dead-letter topic.
///
/// # Panics
///
/// A panic goes to its stage's handler, like a returned error. Aggregators, joiners, partitioners, topic name and
/// timestamp extractors, and punctuations count as processing. A panic in one of these places is an exception:
///
/// - A store's serde: The thread fails, even if a processor accessed the store.
/// - A processor's or transformer's `init`: The thread fails.
/// - An error handler: It counts as `Fail`.
/// - The uncaught exception handler: The client stops.
/// - A state listener or restore listener: The panic is logged and the instance continues.
/// - A serde during a query: Only the calling thread panics.
///
/// # Errors that no handler can skip
///
/// - A failure of a store's disk or serde ends the thread without calling a handler, because the next record would hit
///   the same disk or row. It does so even if the processor wraps or ignores the error, or panics.
/// - An unavailable PostgreSQL pauses the sub-topology, and a sink that would lose records ends the thread. Neither
///   calls a handler.
/// - A full `suppress` buffer that is configured to shut down ends the thread. So does a missing Write permission on a
///   topic, under every guarantee.
#[derive(Clone)]
pub struct ErrorHandlers {
    /// The handler for keys and values that fail to deserialize.
    pub deserialization: Arc<dyn DeserializationHandler>,
    /// The handler for failures in user code.
    pub processing: Arc<dyn ProcessingHandler>,
    /// The handler for records that cannot be serialized or sent.
    pub production: Arc<dyn ProductionHandler>,
    /// `errors.dead.letter.queue.topic.name`.
    pub dead_letter_topic: Option<Arc<str>>,
    /// Derives an id for a failed record, shown in the log, [`ErrorContext::event_id`] and the [`EVENT_ID_HEADER`] of
    /// dead-letter records. A tracer also labels sampled records with it. It must be safe to log.
    ///
    /// ```
    /// use std::sync::Arc;
    /// use streams_core::processor::ErrorHandlers;
    /// let mut handlers = ErrorHandlers::default();
    /// handlers.event_id = Some(Arc::new(|record| {
    ///     let order = record.headers.last("order-id")?.value.clone()?;
    ///     Some(String::from_utf8_lossy(&order).into_owned())
    /// }));
    /// ```
    pub event_id: Option<EventIdOf>,
    /// Derives the subject of an event, such as a customer or an account, for logs and traces. It is called whenever
    /// [`event_id`](Self::event_id) is.
    pub business_key: Option<EventIdOf>,
    /// `log.record.content`: whether the log shows key, value and headers of records that fail.
    pub log_record_content: bool,
}

impl Default for ErrorHandlers {
    fn default() -> Self {
        ErrorHandlers {
            deserialization: Arc::new(LogAndFail),
            processing: Arc::new(LogAndFail),
            production: Arc::new(LogAndFail),
            dead_letter_topic: None,
            event_id: None,
            business_key: None,
            log_record_content: false,
        }
    }
}

impl ErrorHandlers {
    /// Creates the handlers that `config` specifies (`deserialization.exception.handler`,
    /// `processing.exception.handler`, `production.exception.handler`), with its dead-letter topic.
    ///
    /// ```
    /// use streams_core::{config::{OnError, StreamsConfig}, processor::ErrorHandlers};
    /// let config = StreamsConfig::new("billing", "localhost:9092").errors_dead_letter_queue_topic_name("billing.dlq");
    /// assert_eq!(ErrorHandlers::of(&config).dead_letter_topic.as_deref(), Some("billing.dlq"));
    /// ```
    #[must_use]
    pub fn of(config: &StreamsConfig) -> Self {
        let mut handlers = ErrorHandlers::default();
        if config.deserialization_exception_handler == OnError::Continue {
            handlers.deserialization = Arc::new(LogAndContinue);
        }
        if config.processing_exception_handler == OnError::Continue {
            handlers.processing = Arc::new(LogAndContinue);
        }
        if config.production_exception_handler == OnError::Continue {
            handlers.production = Arc::new(LogAndContinue);
        }
        handlers.log_record_content = config.log_record_content;
        handlers.dead_letter_topic = Some(config.effective_dead_letter_topic().into());
        handlers
    }
}

impl ErrorHandlers {
    /// Adds the application's name for this record's event. The event has no name if the closure panics.
    pub(super) fn name_event(&self, context: &mut ErrorContext) {
        if let Some(name) = &self.event_id {
            context.event_id = ask_handler(|| name(context), None);
        }
        if let Some(name) = &self.business_key {
            context.business_key = ask_handler(|| name(context), None);
        }
        context.may_log_content = self.log_record_content;
    }
}

impl TaskContext {
    pub(super) fn default_dead_letter(&self, topic: Arc<str>, class: &str, message: &str) -> DeadLetter {
        let context = self.error_context(None);
        let mut headers = context.headers;
        let (partition, offset) = (context.partition.to_string(), context.offset.to_string());
        let place = self.place().to_string();
        let values = [class, message, &*place, &*context.topic, &*partition, &*offset];
        for (key, value) in DEAD_LETTER_HEADERS.iter().zip(values) {
            headers.add(key, Some(value.as_bytes()));
        }
        if let Some(event_id) = &context.event_id {
            headers.add(EVENT_ID_HEADER, Some(event_id.as_bytes()));
        }
        DeadLetter {
            topic,
            key: context.source_key,
            value: context.source_value,
            timestamp_ms: context.timestamp_ms,
            headers,
        }
    }
}
