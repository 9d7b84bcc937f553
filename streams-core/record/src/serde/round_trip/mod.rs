//! Ensures that a serde built on the `serde` crate writes only what it can read back. Shared with the other crates of this
//! workspace; not part of the public API.
//!
//! A value is written through an adapter that notices the few constructs that may not survive (see `Hazard`). JSON is parsed
//! again only if the adapter saw one; binary formats, whose failures have more causes, also read back each new shape (see `shapes`).

mod hazards;
mod reader;
mod shapes;
pub(crate) mod trace;
mod writer;

use ::serde::Serialize;

use super::SerdeError;
pub use super::json::{from_json, to_json};
pub use super::json_value::{float_value, json_value};
use super::primitives::convert_error;
pub(super) use hazards::Observer;
use hazards::{Check, Finding, Findings};
pub(super) use reader::NamedFloats;
pub use reader::{Unreserved, read_limited};
pub use trace::{reorder_hash_maps, trace_collections};
pub use writer::Observed;

/// The depth at which writing stops, so that a value that no format can read does not overflow the stack either.
const MAX_WRITE_DEPTH: u16 = 160;

/// Returns a value as JSON text, or `None` if JSON would lose a part of it.
pub fn json_of<T: Serialize + ::serde::de::DeserializeOwned>(value: &T) -> Option<String> {
    let mut json = Vec::new();
    to_json(value, &mut json).ok()?;
    String::from_utf8(json).ok()
}

/// The kind of format that a value is written in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// JSON: non-finite floats become strings, and only values with a hazard are read back.
    Json,
    /// A binary format that finds fields by their names. Each shape is read back once for each [`reader_id`].
    Named(u64),
    /// The same for a format without names, where any value with an omitted field is read back too.
    Positional(u64),
}

/// Returns a hash of everything besides the value that determines whether its bytes can be read: the serde's type and settings.
#[inline]
pub fn reader_id(parts: impl std::hash::Hash) -> u64 {
    std::hash::BuildHasher::hash_one(&rustc_hash::FxBuildHasher, parts)
}

/// Appends `value` to `out` with `write`, provided that `read` gets it back.
///
/// # Errors
/// Returns the error of `write`, or one that names the field that would not survive a round trip. `out` is unchanged
/// then.
pub fn write_checked<T: Serialize>(
    value: &T,
    out: &mut Vec<u8>,
    encoding: Encoding,
    write: impl Fn(&Observed<'_, T>, &mut Vec<u8>) -> Result<(), SerdeError>,
    read: impl FnOnce(&[u8]) -> Result<T, SerdeError>,
) -> Result<(), SerdeError> {
    write_observed(value, out, || Observer::new::<T>(encoding), write, read)
}

pub(super) fn write_observed<T: Serialize>(
    value: &T,
    out: &mut Vec<u8>,
    new_observer: impl Fn() -> Observer,
    write: impl Fn(&Observed<'_, T>, &mut Vec<u8>) -> Result<(), SerdeError>,
    read: impl FnOnce(&[u8]) -> Result<T, SerdeError>,
) -> Result<(), SerdeError> {
    // Even without collections, the trace must show that the value was observed.
    trace::note(true);
    let start = out.len();
    let observer = new_observer();
    let encoding = observer.encoding;
    let mut result = write(&Observed::new(value, &observer), out);
    if observer.too_deep.get() {
        let message = format!("the value is nested deeper than {MAX_WRITE_DEPTH} levels, and could not be read back");
        result = Err(convert_error::<T>(message));
    } else if result.is_ok() && observer.needs_read_back() {
        let bytes = out.get(start..).unwrap_or_default();
        let back = match observer.check.get() {
            Check::New => shapes::survey(observer.reader(), || {
                let observer = new_observer();
                observer.check.set(Check::Survey);
                trace::untraced(|| write(&Observed::new(value, &observer), &mut Vec::new()))?;
                read(bytes)
            }),
            _ => read(bytes),
        };
        if back.is_err() || observer.saw_hazard.get() {
            let findings = |value: &T| {
                let observer = new_observer().recording();
                // If this fails, findings are missing, and the comparison reports that.
                let _ = write(&Observed::new(value, &observer), &mut Vec::new());
                observer.into_findings()
            };
            result = compare(&findings(value), back.map(|back| findings(&back)), encoding).map_err(convert_error::<T>);
        }
    }
    if result.is_err() {
        out.truncate(start);
    }
    result
}

/// Compares the hazards of a value with those of the value that was read back.
#[cold]
fn compare(written: &Findings, back: Result<Findings, SerdeError>, encoding: Encoding) -> Result<(), String> {
    let (causes, failure): (Vec<_>, _) = match back {
        Ok(back) => {
            let lost = written
                .iter()
                .filter(|(finding, count)| finding.is_lost(**count, &back));
            (lost.map(|(finding, _)| finding).collect(), None)
        }
        Err(error) => {
            let failure = match error {
                SerdeError::Convert { message, .. } => message,
                other => other.to_string(),
            };
            let causes = written.keys().filter(|finding| finding.may_cause(&failure, encoding));
            (causes.collect(), Some(failure))
        }
    };
    // A JSON type that is unreadable whatever its value (`skip_serializing`, a one-way `rename`) may still be an output.
    if causes.is_empty() && (failure.is_none() || encoding == Encoding::Json) {
        written.keys().for_each(Finding::remember_as_safe);
        return Ok(());
    }
    let mut message = "the value could not be deserialized after serialization".to_owned();
    message.extend(failure.map(|failure| format!(" ({failure})")));
    for (separator, cause) in [": ", "; or ", "; or "].into_iter().zip(causes) {
        message.extend([separator, &cause.explain(encoding)]);
    }
    Err(message)
}

/// Adds a hint to the error for `bytes` if they look like a record of the Schema Registry.
#[cold]
#[must_use]
pub fn with_frame_hint(error: SerdeError, bytes: &[u8]) -> SerdeError {
    match (error, bytes) {
        // A zero and a positive 32-bit schema id, or a one and a 16-byte schema GUID.
        (SerdeError::Convert { type_name, message }, [magic @ (0 | 1), first, _, _, _, rest @ ..])
            if *magic == 0 && *first < 0x80 || *magic == 1 && rest.len() > 12 =>
        {
            let hint = match magic {
                0 => "a schema id; read them with a serde from `SchemaRegistry` in `streams-serdes`",
                _ => "a schema GUID, which is not supported",
            };
            let message = format!("{message}; the bytes may be a Schema Registry frame with {hint}");
            SerdeError::Convert { type_name, message }
        }
        (error, _) => error,
    }
}
