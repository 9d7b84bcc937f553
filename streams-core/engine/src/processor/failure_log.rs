//! Logs a failed record with its position and event id. Its content is logged only if enabled.

use std::error::Error as StdError;
use std::fmt;

use super::{Decision, ErrorContext};
use crate::text::Abridged;
use crate::trace::TraceContext;

/// Of a key, a value or a header.
const MAX_SHOWN_BYTES: usize = 1_024;

pub(super) fn log(context: &ErrorContext, what: &str, error: &(dyn StdError + 'static), decision: Decision) {
    let result = match decision {
        Decision::Resume => "skipped",
        Decision::Fail => "stopped",
    };
    let [event_id, business_key] =
        [&context.event_id, &context.business_key].map(|id| id.as_ref().map(|id| Abridged(id).to_string()));
    tracing::warn!(
        topic = &*context.topic, partition = context.partition, offset = context.offset, task_id = %context.task,
        node = context.node.as_deref().unwrap_or_default(), event_id = event_id.as_deref(),
        business_key = business_key.as_deref(), trace_id = TraceContext::trace_id_of(&context.headers),
        content = content(context).map(tracing::field::display), error = %Abridged(with_causes(error)), result,
        "{what} failed"
    );
}

/// Returns the message of an error, followed by those of its causes that it does not include.
fn with_causes(error: &(dyn StdError + 'static)) -> String {
    let mut text = error.to_string();
    for cause in std::iter::successors(error.source(), |&cause| cause.source()).map(ToString::to_string) {
        if !text.contains(&cause) {
            text.extend([": ", &cause]);
        }
    }
    text
}

fn content(context: &ErrorContext) -> Option<String> {
    context.may_log_content.then(|| {
        let (key, value) = (
            shown(context.source_key.as_deref()),
            shown(context.source_value.as_deref()),
        );
        let headers = context.headers.iter();
        let headers = headers.map(|header| {
            format!(
                "{}: {}",
                shown(Some(header.key.as_bytes())),
                shown(header.value.as_deref())
            )
        });
        format!(
            "{{key: {key}, value: {value}, headers: [{}]}}",
            headers.collect::<Vec<_>>().join(", ")
        )
    })
}

/// Escapes the bytes, so that a record cannot forge a log line.
fn shown(bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else { return "null".to_owned() };
    match bytes.split_at_checked(MAX_SHOWN_BYTES) {
        Some((head, rest @ [_, ..])) => format!("\"{}\" and {} more bytes", head.escape_ascii(), rest.len()),
        _ => format!("\"{}\"", bytes.escape_ascii()),
    }
}

impl fmt::Debug for ErrorContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ErrorContext")
            .field("topic", &self.topic)
            .field("partition", &self.partition)
            .field("offset", &self.offset)
            .field("node", &self.node)
            .field("task", &self.task)
            .field("timestamp_ms", &self.timestamp_ms)
            .field("event_id", &self.event_id)
            .field("business_key", &self.business_key)
            .field("content", &content(self))
            .finish()
    }
}
