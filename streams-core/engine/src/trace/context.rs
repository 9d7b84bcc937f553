//! The header `traceparent`. Source: W3C Trace Context, section 3.2.

use std::fmt;

use crate::Headers;

/// The header that identifies a record's trace and the span that wrote it.
pub const TRACEPARENT: &str = "traceparent";
/// The header with vendor-specific trace data. It is passed on unchanged.
pub const TRACESTATE: &str = "tracestate";

/// A span within a trace. It is displayed as the value of the header `traceparent`.
///
/// ```
/// use streams_core::trace::TraceContext;
/// let header = "00-000000000000000000000000000000ab-00000000000000cd-01";
/// let context = TraceContext { trace_id: 0xab, span_id: 0xcd, is_sampled: true };
/// assert_eq!(TraceContext::parse(header.as_bytes()), Some(context));
/// assert_eq!(context.to_string(), header);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceContext {
    /// The trace; not 0.
    pub trace_id: u128,
    /// The span; not 0.
    pub span_id: u64,
    /// Whether the span is recorded.
    pub is_sampled: bool,
}

impl TraceContext {
    /// Returns a record's trace context, or `None` if its last `traceparent` is missing, null or malformed.
    #[must_use]
    pub fn of(headers: &Headers) -> Option<Self> {
        Self::parse(headers.last(TRACEPARENT)?.value.as_deref()?)
    }

    /// Parses a header value. Returns `None` if it is malformed.
    #[must_use]
    pub fn parse(value: &[u8]) -> Option<Self> {
        let mut fields = value.trim_ascii().split(|byte| *byte == b'-');
        let mut next = |digits| hex(fields.next()?, digits);
        let (version, trace_id, span_id, flags) = (next(2)?, next(32)?, next(16)?, next(2)?);
        // Later versions may append fields; ff is reserved.
        let is_known = version != 0xff && (version > 0 || fields.next().is_none());
        (is_known && trace_id != 0 && span_id != 0).then_some(TraceContext {
            trace_id,
            span_id: u64::try_from(span_id).ok()?,
            is_sampled: flags & 1 == 1,
        })
    }

    /// Replaces any `traceparent` in `headers` with this context.
    pub fn write_to(self, headers: &mut Headers) {
        headers.remove(TRACEPARENT);
        headers.add(TRACEPARENT, Some(self.to_string().as_bytes()));
    }

    /// Returns a record's trace id as it appears in logs: 32 hexadecimal digits.
    #[must_use]
    pub fn trace_id_of(headers: &Headers) -> Option<String> {
        Self::of(headers).map(|context| format!("{:032x}", context.trace_id))
    }
}

impl fmt::Display for TraceContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let flags = u8::from(self.is_sampled);
        write!(f, "00-{:032x}-{:016x}-{flags:02x}", self.trace_id, self.span_id)
    }
}

/// Parses exactly `digits` lowercase hex digits.
fn hex(field: &[u8], digits: usize) -> Option<u128> {
    if field.len() != digits || field.iter().any(u8::is_ascii_uppercase) {
        return None;
    }
    let append = |number: u128, byte: &u8| Some(number << 4 | u128::from(char::from(*byte).to_digit(16)?));
    field.iter().try_fold(0, append)
}
