//! OpenTelemetry spans for polling, processing, sending and committing, named after the messaging semantic conventions.
//!
//! This crate depends only on the OpenTelemetry API. The application's provider handles sampling, batching and export.
//! The guide's chapter "Logs and traces" shows how to set up OTLP.
//!
//! # Spans
//!
//! - `poll TOPIC`, of kind client, is the moment when a task receives fetched records. It links to the sampled records,
//!   and the first of them is its parent.
//! - `process TOPIC`, of kind consumer, covers a record's path through its sub-topology. Its parent is the record's
//!   `traceparent`.
//! - `send TOPIC`, of kind producer, covers serializing and enqueuing an output record. It becomes that record's
//!   `traceparent`. Its parent is the process span of the input record.
//! - `commit`, of kind client, covers waiting for acknowledgements, committing and writing the stores. It links to the
//!   sampled process spans, and the first of them is its parent.
//!
//! Spans have these attributes, and never contain record contents or error messages:
//!
//! - The OpenTelemetry messaging conventions: `messaging.system`, `.operation.name`, `.operation.type`,
//!   `.destination.name`, `.destination.partition.id`, `.consumer.group.name`, `.kafka.offset` and
//!   `.batch.message_count`.
//! - The event ID as `messaging.message.id`, plus `kafka.streams.business_key` and `kafka.streams.task.id`.
//! - On failure, `error.type`: `deserialization`, `processing`, `production`, `stopped`, or `unconfirmed` for a commit
//!   that was aborted or whose response was lost.
//!
//! Traces have these limits:
//!
//! - **Spans are not transactional.** A record that is reprocessed after an abort has a second span, to which the
//!   committed output refers.
//! - **A result continues one trace**, that of the record whose headers it inherits. For an aggregate, this is the last
//!   record that updated it; for a join, the record that triggered the result. Retries and dead-letter records continue
//!   their record's trace.
//! - **Only sampled records are modified.** A sampled record without a trace context gains a 68-byte header. An
//!   unsampled record without a context is sampled again after each repartition topic, so a trace may start there.
//! - **Some work has no spans:** punctuations, changelogs, restores and global tables.
//!
//! `DriverOptions::of(&config)` also passes the tracer to the test driver.
#![forbid(unsafe_code)]

use opentelemetry::global::BoxedTracer;
use opentelemetry::trace::{
    Link, SpanBuilder, SpanContext, SpanKind, Status, TraceContextExt as _, TraceFlags, Tracer as _, TracerProvider,
};
use opentelemetry::{Context, ContextGuard, InstrumentationScope, KeyValue};
use streams_core::trace::{Operation, Span, SpanStart, TraceContext, Tracer};

/// An adapter that reports an application's spans to an OpenTelemetry provider.
///
/// While a record is processed, its span is the current context, so spans started by closures and processors are its
/// children.
///
/// ```
/// use opentelemetry_sdk::trace::{Sampler, SdkTracerProvider};
/// use streams_core::config::StreamsConfig;
/// use streams_opentelemetry::OpenTelemetry;
///
/// let sampler = Sampler::ParentBased(Box::new(Sampler::TraceIdRatioBased(0.001)));
/// let provider = SdkTracerProvider::builder().with_sampler(sampler).build();
/// let config = StreamsConfig::new("billing", "localhost:9092").tracer(OpenTelemetry::new(&provider));
/// ```
///
/// Java counterpart: the Kafka Streams instrumentation of OpenTelemetry's agent.
#[derive(Debug)]
pub struct OpenTelemetry(BoxedTracer);

impl OpenTelemetry {
    /// Creates an adapter with a tracer from `provider`. Use a batching exporter: a simple one exports on the stream
    /// threads.
    pub fn new<P>(provider: &P) -> Self
    where
        P: TracerProvider<Tracer: opentelemetry::trace::Tracer<Span: Send + Sync + 'static> + Send + Sync + 'static>,
    {
        let scope = InstrumentationScope::builder(env!("CARGO_PKG_NAME")).with_version(env!("CARGO_PKG_VERSION"));
        Self(BoxedTracer::new(Box::new(provider.tracer_with_scope(scope.build()))))
    }
}

impl Tracer for OpenTelemetry {
    fn start(&self, start: &SpanStart<'_>) -> Option<Box<dyn Span>> {
        // Do not use the current context: a cache can send one record while another is being processed.
        let parent = match start.parent {
            Some(parent) => Context::new().with_remote_span_context(span_context(parent, start.trace_state)),
            None => Context::new(),
        };
        let context = parent.with_span(self.0.build_with_context(described(start), &parent));
        // Attach unsampled spans too, or the application's spans would start new traces.
        let is_current = matches!(start.operation, Operation::Process { .. });
        let _current = is_current.then(|| context.clone().attach());
        Some(Box::new(Started { context, _current }))
    }
}

fn described(start: &SpanStart<'_>) -> SpanBuilder {
    let text = |key: &'static str, value: &dyn ToString| KeyValue::new(key, value.to_string());
    let mut attributes = vec![KeyValue::new("messaging.system", "kafka")];
    let (name, operation_type, kind, topic) = match start.operation {
        Operation::Poll {
            topic,
            partition,
            records,
        } => {
            attributes.extend([
                text("messaging.destination.partition.id", &partition),
                KeyValue::new(
                    "messaging.batch.message_count",
                    i64::try_from(records).unwrap_or(i64::MAX),
                ),
            ]);
            ("poll", "receive", SpanKind::Client, Some(topic))
        }
        Operation::Process {
            topic,
            partition,
            offset,
            task,
        } => {
            attributes.extend([
                text("messaging.destination.partition.id", &partition),
                KeyValue::new("messaging.kafka.offset", offset),
                text("kafka.streams.task.id", &task),
            ]);
            ("process", "process", SpanKind::Consumer, Some(topic))
        }
        Operation::Send { topic } => ("send", "send", SpanKind::Producer, Some(topic)),
        Operation::Commit => ("commit", "settle", SpanKind::Client, None),
    };
    attributes.extend([
        KeyValue::new("messaging.operation.name", name),
        KeyValue::new("messaging.operation.type", operation_type),
    ]);
    attributes.extend(topic.map(|topic| text("messaging.destination.name", &topic)));
    if kind != SpanKind::Producer {
        attributes.push(text("messaging.consumer.group.name", &start.group));
    }
    let links = start
        .links
        .iter()
        .map(|link| Link::with_context(span_context(*link, None)));
    SpanBuilder::from_name(topic.map_or_else(|| name.to_owned(), |topic| format!("{name} {topic}")))
        .with_kind(kind)
        .with_attributes(attributes)
        .with_links(links.collect())
}

fn span_context(context: TraceContext, state: Option<&str>) -> SpanContext {
    let flags = TraceFlags::default().with_sampled(context.is_sampled);
    let state = state.and_then(|state| state.parse().ok()).unwrap_or_default();
    SpanContext::new(context.trace_id.into(), context.span_id.into(), flags, true, state)
}

struct Started {
    context: Context,
    _current: Option<ContextGuard>,
}

impl Span for Started {
    fn context(&self) -> TraceContext {
        let span = self.context.span();
        let context = span.span_context();
        TraceContext {
            trace_id: u128::from_be_bytes(context.trace_id().to_bytes()),
            span_id: u64::from_be_bytes(context.span_id().to_bytes()),
            is_sampled: context.is_valid() && context.is_sampled(),
        }
    }

    fn name_record(&mut self, event_id: Option<String>, business_key: Option<String>) {
        let span = self.context.span();
        span.set_attributes(event_id.map(|id| KeyValue::new("messaging.message.id", id)));
        span.set_attributes(business_key.map(|key| KeyValue::new("kafka.streams.business_key", key)));
    }

    fn fail(&mut self, kind: &'static str) {
        let span = self.context.span();
        span.set_attribute(KeyValue::new("error.type", kind));
        span.set_status(Status::error(kind));
    }
}

impl Drop for Started {
    /// Ends the span explicitly, because user code may hold a clone of the context.
    fn drop(&mut self) {
        self.context.span().end();
    }
}
