//! Runs a task's work on a record inside its spans.
//!
//! A record's `traceparent` is replaced by its process span before any node sees it. So anything that preserves headers
//! also preserves the trace: caches, buffers, retry topics and dead-letter records.

use super::TaskContext;
use crate::Headers;
use crate::dead_letters::{ERROR_STAGES, ErrorStage};
use crate::error::ProcessResult;
use crate::processor::operator;
use crate::trace::{MAX_LINKS, Operation, RECORD_TARGET, Span, TRACEPARENT, TRACESTATE, TraceContext};

impl TaskContext {
    /// Processes the current record inside its spans: the tracer's and the log's.
    #[cold]
    pub(crate) fn process_traced(&mut self, process: impl FnOnce(&mut Self) -> ProcessResult) -> ProcessResult {
        let span = self.start_process_span();
        let _record = tracing::trace_span!(
            target: RECORD_TARGET,
            "record",
            topic = &*self.current.topic,
            partition = self.current.partition,
            offset = self.current.offset,
            trace_id = TraceContext::trace_id_of(&self.current.headers),
        )
        .entered();
        match span {
            Some(span) => self.within(span, process),
            None => process(self),
        }
    }

    fn start_process_span(&mut self) -> Option<Box<dyn Span>> {
        let operation = Operation::Process {
            topic: &self.current.topic,
            partition: self.current.partition,
            offset: self.current.offset,
            task: self.task(),
        };
        let mut span = self.traces.tracing.as_ref()?.of_one(operation, &self.current.headers)?;
        let context = span.context();
        if !context.is_sampled {
            return Some(span);
        }
        if operator::handlers(self).event_id.is_some() || operator::handlers(self).business_key.is_some() {
            let named = self.error_context(None);
            span.name_record(named.event_id, named.business_key);
        }
        context.write_to(&mut self.current.headers);
        if self.traces.uncommitted.len() < MAX_LINKS {
            self.traces.uncommitted.push(context);
        }
        Some(span)
    }

    /// Lets a sink write a record with these headers, inside a span if it belongs to a sampled trace.
    #[cold]
    pub(crate) fn send_traced(
        &mut self,
        topic: &str,
        headers: &Headers,
        send: impl FnOnce(&mut Self, &Headers) -> ProcessResult,
    ) -> ProcessResult {
        // A record that a processor created continues the trace of the current record.
        let carrier = match headers.last(TRACEPARENT) {
            Some(_) => headers,
            None => &self.current.headers,
        };
        let is_sampled = TraceContext::of(carrier).is_some_and(|parent| parent.is_sampled);
        let tracing = self.traces.tracing.as_ref().filter(|_| is_sampled);
        let span = tracing.and_then(|tracing| tracing.of_one(Operation::Send { topic }, carrier));
        let Some(span) = span.filter(|span| span.context().is_sampled) else {
            return send(self, headers);
        };
        let mut sent = headers.clone();
        span.context().write_to(&mut sent);
        if let (None, Some(state)) = (headers.last(TRACESTATE), carrier.last(TRACESTATE)) {
            sent.add(TRACESTATE, state.value.as_deref());
        }
        self.within(span, |cx| send(cx, &sent))
    }

    /// Runs `work` in the span. A failure that a handler skips is not an `Err`, so it is detected from the counters.
    fn within(&mut self, mut span: Box<dyn Span>, work: impl FnOnce(&mut Self) -> ProcessResult) -> ProcessResult {
        let before = self.counters.record_errors;
        let result = work(self);
        let has_grown =
            |stage: &ErrorStage| self.counters.record_errors.get(*stage as usize) != before.get(*stage as usize);
        match ERROR_STAGES.into_iter().find(has_grown) {
            Some(stage) => span.fail(stage.name()),
            None if result.is_err() => span.fail("stopped"),
            None => {}
        }
        result
    }
}
