//! Starts and ends spans.

use super::{Operation, Span, SpanStart, TRACEPARENT, TRACESTATE, TraceContext, Tracing};
use crate::fetch::PartitionBatch;
use crate::{Headers, TopicPartition};

/// Links of one span; OpenTelemetry's SDKs keep no more by default.
pub(crate) const MAX_LINKS: usize = 128;
/// The target of the log's span `record`.
pub(crate) const RECORD_TARGET: &str = "streams_core::record";

/// Returns whether the log subscriber wants a span for each record.
pub(crate) fn wants_record_spans() -> bool {
    tracing::span_enabled!(target: RECORD_TARGET, tracing::Level::TRACE)
}

/// A task's tracing state.
#[derive(Default)]
pub(crate) struct TaskTraces {
    pub(crate) tracing: Option<Tracing>,
    /// Sampled process spans that no commit has linked yet.
    pub(crate) uncommitted: Vec<TraceContext>,
}

/// The span of a commit. It ends as a failure unless it is confirmed, however the epoch is abandoned.
pub(crate) struct CommitSpan(Option<Box<dyn Span>>);

impl CommitSpan {
    pub(crate) fn confirm(&mut self) {
        self.0 = None;
    }
}

impl Drop for CommitSpan {
    fn drop(&mut self) {
        if let Some(span) = &mut self.0 {
            span.fail("unconfirmed");
        }
    }
}

impl Tracing {
    /// Records the arrival of a batch. librdkafka prefetched it on its own threads, so there is no wait to measure.
    pub(crate) fn polled(&self, from: &TopicPartition, batch: &PartitionBatch) {
        let contexts = (0..batch.len()).filter_map(|index| {
            let (_, value) = batch.headers(index).filter(|(name, _)| *name == TRACEPARENT).last()?;
            TraceContext::parse(value?).filter(|context| context.is_sampled)
        });
        let operation = Operation::Poll {
            topic: &from.topic,
            partition: from.partition,
            records: batch.len(),
        };
        drop(self.of_many(operation, contexts));
    }

    pub(crate) fn commit(&self, processed: Vec<TraceContext>) -> CommitSpan {
        CommitSpan(self.of_many(Operation::Commit, processed.into_iter()))
    }

    fn of_many(&self, operation: Operation<'_>, records: impl Iterator<Item = TraceContext>) -> Option<Box<dyn Span>> {
        let links: Vec<TraceContext> = records.take(MAX_LINKS).collect();
        self.tracer.start(&SpanStart {
            operation,
            group: &self.group,
            parent: links.first().copied(),
            trace_state: None,
            links: &links,
        })
    }

    pub(crate) fn of_one(&self, operation: Operation<'_>, headers: &Headers) -> Option<Box<dyn Span>> {
        let state = headers.last(TRACESTATE).and_then(|header| header.value.as_deref());
        self.tracer.start(&SpanStart {
            operation,
            group: &self.group,
            parent: TraceContext::of(headers),
            trace_state: state.and_then(|state| std::str::from_utf8(state).ok()),
            links: &[],
        })
    }
}
