//! Distributed tracing: the W3C trace context in record headers, and the spans that a [`Tracer`] creates.
//!
//! The engine reports when spans start and how they end. The tracer handles clocks, ids, sampling and export;
//! `streams-opentelemetry` provides one. Without a tracer, `traceparent` passes through unchanged like any header.
//!
//! Kafka itself has no Java counterpart; OpenTelemetry's agent instruments Kafka Streams from outside.

mod context;
mod spans;

use std::fmt;
use std::sync::Arc;

use crate::TaskId;

pub use context::{TRACEPARENT, TRACESTATE, TraceContext};
pub(crate) use spans::{CommitSpan, MAX_LINKS, RECORD_TARGET, TaskTraces, wants_record_spans};

/// A factory for an application's spans; see [`StreamsConfig::tracer`](crate::config::StreamsConfig::tracer).
///
/// Stream threads call it between records: it must not block, and a panic ends the thread.
///
/// ```
/// use streams_core::config::StreamsConfig;
/// use streams_core::trace::{Span, SpanStart, Tracer};
/// struct Printing;
/// impl Tracer for Printing {
///     fn start(&self, start: &SpanStart<'_>) -> Option<Box<dyn Span>> {
///         println!("{:?}", start.operation);
///         None
///     }
/// }
/// let config = StreamsConfig::new("billing", "localhost:9092").tracer(Printing);
/// ```
pub trait Tracer: Send + Sync {
    /// Starts a span. With `None`, nothing is recorded and the record's headers are unchanged.
    fn start(&self, start: &SpanStart<'_>) -> Option<Box<dyn Span>>;
}

/// An active span. It ends when it is dropped, on the thread that started it.
pub trait Span {
    /// Returns the context by which children and links refer to it. Headers change only for a sampled span.
    fn context(&self) -> TraceContext;

    /// Labels the span with the record's [`event_id`](crate::processor::ErrorHandlers::event_id) and
    /// [`business_key`](crate::processor::ErrorHandlers::business_key).
    fn name_record(&mut self, event_id: Option<String>, business_key: Option<String>);

    /// Marks the span as failed. `kind` is from a fixed list, never an error message, which could quote the record.
    fn fail(&mut self, kind: &'static str);
}

/// The attributes of a new span.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct SpanStart<'a> {
    /// The traced operation.
    pub operation: Operation<'a>,
    /// The consumer group, which is `application.id`.
    pub group: &'a str,
    /// The parent span; `None` starts a new trace.
    pub parent: Option<TraceContext>,
    /// The header `tracestate` that came with the parent.
    pub trace_state: Option<&'a str>,
    /// The sampled records of a poll or commit. The first is the parent too, so that the span is sampled when one of them is.
    pub links: &'a [TraceContext],
}

/// The operation that a span covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation<'a> {
    /// A task receives a batch of fetched records.
    Poll {
        /// Their topic.
        topic: &'a str,
        /// Their partition.
        partition: i32,
        /// The number of records.
        records: usize,
    },
    /// A record goes through its sub-topology.
    Process {
        /// Its topic.
        topic: &'a str,
        /// Its partition.
        partition: i32,
        /// Its offset.
        offset: i64,
        /// The task.
        task: TaskId,
    },
    /// A sink serializes a record and queues it for sending. Its acknowledgement is awaited by the commit.
    Send {
        /// The destination topic.
        topic: &'a str,
    },
    /// Processed work is flushed, committed and applied to the stores.
    Commit,
}

/// The tracer of one application. A value equals only its own clones.
#[derive(Clone)]
pub struct Tracing {
    pub(crate) tracer: Arc<dyn Tracer>,
    pub(crate) group: Arc<str>,
}

impl PartialEq for Tracing {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.tracer, &other.tracer) && self.group == other.group
    }
}

impl fmt::Debug for Tracing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tracing")
            .field("group", &self.group)
            .finish_non_exhaustive()
    }
}
