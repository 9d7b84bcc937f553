//! The metadata of a bounded run's stored end offset: a description of the range, and the log time at which it ends.

const SEPARATOR: &str = "; log time ";

/// Returns the metadata.
#[must_use]
pub fn encode(request: String, end_ms: Option<i64>) -> String {
    match end_ms {
        Some(end_ms) => format!("{request}{SEPARATOR}{end_ms}"),
        None => request,
    }
}

/// Returns the description of the range and the end time.
#[must_use]
pub fn decode(metadata: &str) -> (&str, Option<i64>) {
    let parts = metadata.split_once(SEPARATOR);
    parts.map_or((metadata, None), |(request, end_ms)| (request, end_ms.parse().ok()))
}
