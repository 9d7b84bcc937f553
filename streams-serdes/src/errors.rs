//! Error construction and cleanup for this crate's serdes.

use std::any::type_name;

use streams_core::SerdeError;

pub(crate) fn convert<T>(message: impl ToString) -> SerdeError {
    SerdeError::Convert {
        type_name: type_name::<T>(),
        message: message.to_string(),
    }
}

pub(crate) fn not_null<T>(bytes: Option<&[u8]>) -> Result<&[u8], SerdeError> {
    bytes.ok_or(SerdeError::Null {
        what: "value",
        type_name: type_name::<T>(),
    })
}

/// Calls `write` to append a value. Restores `out` after a null or a failure.
pub(crate) fn append(
    out: &mut Vec<u8>,
    write: impl FnOnce(&mut Vec<u8>) -> Result<bool, SerdeError>,
) -> Result<bool, SerdeError> {
    let before = out.len();
    let written = write(out);
    if !matches!(written, Ok(true)) {
        out.truncate(before);
    }
    written
}

/// Removes the data that a `serde` error message quotes, because errors end up in logs.
#[cfg(any(feature = "avro", feature = "cbor", feature = "messagepack"))]
pub(crate) fn without_data(message: &str) -> String {
    let compares = ["invalid type: ", "invalid value: ", "invalid length "]
        .iter()
        .any(|start| message.starts_with(start));
    match message.rsplit_once(", expected ") {
        Some((_, expected)) if compares => format!("expected {expected}"),
        Some((_, expected)) if message.starts_with("unknown variant ") && !message.ends_with("no variants") => {
            format!("the enum has no variant of that name; expected {expected}")
        }
        _ if message.starts_with("missing field `") => message.to_owned(),
        _ => "the value does not match the type".to_owned(),
    }
}
