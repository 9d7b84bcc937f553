//! JSON serialization with the `serde` crate.

use std::any::type_name;
use std::marker::PhantomData;

use ::serde::Serialize;
use ::serde::de::DeserializeOwned;
use serde_json::error::Category;

use super::primitives::{convert_error, null_of};
use super::round_trip::{Encoding, NamedFloats, Observed, Observer, with_frame_hint, write_checked, write_observed};
use super::{Serde, SerdeError};
use crate::text::without_byte_order_mark;

/// A compact JSON serde for any type that implements `Serialize` and `Deserialize`.
///
/// Floats round-trip exactly. NaN and the infinities are the strings `"NaN"`, `"Infinity"` and `"-Infinity"`, as in
/// Jackson. A value that would not round-trip, such as `Some(None)` or one nested deeper than 127 levels, fails to
/// serialize with an error that identifies the field. A leading byte order mark is ignored.
///
/// Keys must serialize deterministically, because their bytes decide the partition: a struct does, a `HashMap` does
/// not. Kafka itself has no Java counterpart, but its JSON serdes can read these bytes.
///
/// ```
/// use serde::{Deserialize, Serialize};
/// use streams_core::serde::{DefaultSerde, Json, Serde};
/// #[derive(Serialize, Deserialize, PartialEq, Debug)]
/// struct Usage { project: String, bytes: u64 }
/// impl DefaultSerde for Usage { type Serde = Json<Self>; }
///
/// let usage = Usage::shared().deserialize("usage", Some(br#"{"project":"a","bytes":7}"#))?;
/// assert_eq!(usage, Usage { project: "a".into(), bytes: 7 });
/// # Ok::<(), streams_core::SerdeError>(())
/// ```
///
/// # Round-trip checks
///
/// A serde rejects a value that it could not read back, and the error identifies the field. For an output topic, the
/// production handler decides. For a store, the thread stops with `Error::Serialize` before anything is committed.
/// `Json` rejects:
///
/// - `Some(None)`, `Some(())` and `Some(Value::Null)`.
/// - A field that `skip_serializing_if` omits, unless it has a default or is an `Option`.
/// - A flattened map's key that equals a field name.
///
/// For the values of an output topic, `Json` allows omitted fields and nested nulls, because other applications read
/// them.
///
/// The `serde` crate buffers flattened structs and untagged or internally tagged enums, and cannot read 128-bit
/// integers inside them. In JSON, the same applies to NaN, infinity and non-string map keys. Such values are rejected
/// only there.
///
/// `Json` reads a value back only if it contains one of the constructs above. It does not detect these mistakes:
///
/// - `skip_serializing` on a required field. Such a type is still usable as an output.
/// - `skip_serializing_if` without a default, in or next to a flattened struct.
/// - Untagged variants that have the same JSON.
pub struct Json<T>(PhantomData<fn() -> T>);

impl<T> Json<T> {
    /// Creates a JSON serde for `T`.
    #[must_use]
    pub fn new() -> Self {
        Json(PhantomData)
    }
}

impl<T> Default for Json<T> {
    fn default() -> Self {
        Json::new()
    }
}

impl<T> Clone for Json<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Json<T> {}

impl<T> std::fmt::Debug for Json<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Json<{}>", type_name::<T>())
    }
}

impl<T: Serialize + DeserializeOwned + 'static> Serde<T> for Json<T> {
    fn serialize(&self, _topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        to_json(value, out).map(|()| true)
    }

    fn serialize_output(&self, _topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        write_observed(
            value,
            out,
            || Observer::new::<T>(Encoding::Json).for_output(),
            write_json,
            from_json,
        )
        .map(|()| true)
    }

    fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        from_json(bytes.ok_or_else(null_of::<T>)?)
    }

    fn heap_bytes(&self, value: &T) -> Option<usize> {
        super::heap_size(value)
    }

    fn field_names(&self) -> Vec<String> {
        super::field_names::<T>()
    }

    fn format(&self) -> String {
        "json".to_owned()
    }
}

/// Appends `value` to `out` as [`Json`] does.
///
/// # Errors
/// Fails if the value has no JSON form or would not be read back.
pub fn to_json<T: Serialize + DeserializeOwned>(value: &T, out: &mut Vec<u8>) -> Result<(), SerdeError> {
    write_checked(value, out, Encoding::Json, write_json, from_json)
}

fn write_json<T: Serialize>(value: &Observed<'_, T>, out: &mut Vec<u8>) -> Result<(), SerdeError> {
    serde_json::to_writer(out, value).map_err(convert_error::<T>)
}

/// Reads a value as [`Json`] does.
///
/// # Errors
/// Fails if the bytes are not the JSON of a `T`.
pub fn from_json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, SerdeError> {
    let text = without_byte_order_mark(bytes);
    let leniently = || serde_json::from_slice(text).map(|NamedFloats(value)| value);
    // Validating once is cheaper than validating each string. Invalid UTF-8 is no error in a field that `T` ignores.
    let read = match str::from_utf8(text).map(serde_json::from_str) {
        Ok(Err(cause)) if cause.is_data() && has_float_name(text) => leniently(),
        Ok(read) => read,
        Err(_) => leniently(),
    };
    read.map_err(|cause| match bytes {
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => {
            convert_error::<T>("the text has a UTF-16 byte order mark, but JSON must be UTF-8")
        }
        _ => with_frame_hint(read_error::<T>(cause), bytes),
    })
}

fn has_float_name(text: &[u8]) -> bool {
    text.windows(4).any(|word| matches!(word, b"NaN\"" | b"ity\""))
}

/// Converts an error without the data that `serde_json` quotes (`invalid type: string "…"`), because errors end up in
/// logs. Keeps what was expected, and where.
fn read_error<T>(cause: serde_json::Error) -> SerdeError {
    let text = cause.to_string();
    // The names of missing fields come from the type, as does the text after the last "expected" in these two messages.
    // The data precedes it.
    let known = match text.split_once(':').map(|(kind, _)| kind) {
        Some("invalid type" | "invalid value") => text.rsplit_once(", expected ").map(|(_, expected)| expected),
        _ if text.starts_with("missing field ") => Some(text.as_str()),
        _ => None,
    };
    let place = format!(" at line {} column {}", cause.line(), cause.column());
    let what = match (cause.classify(), known) {
        (_, Some(known)) if known == text => known.trim_end_matches(&place).to_owned(),
        (_, Some(expected)) => format!("expected {}", expected.trim_end_matches(&place)),
        _ if text.starts_with("recursion limit exceeded") => {
            "the JSON is nested deeper than its depth limit allows (128 levels or more)".to_owned()
        }
        (Category::Eof, None) => "unexpected end of JSON input".to_owned(),
        (Category::Data, None) => "the JSON has another shape".to_owned(),
        (Category::Syntax | Category::Io, None) => "invalid JSON".to_owned(),
    };
    let hint = match text.starts_with("invalid type: null") && matches!(&*what, "expected f64" | "expected f32") {
        true => ", found null, which some writers use for NaN and infinity; make the field an `Option` to read it",
        false => "",
    };
    convert_error::<T>(format!("{what}{place}{hint}"))
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    #[derive(::serde::Serialize, ::serde::Deserialize, Debug)]
    #[serde(deny_unknown_fields)]
    struct Usage {
        project: i64,
    }

    fn error(text: &str) -> String {
        Json::<Usage>::new()
            .deserialize("t", Some(text.as_bytes()))
            .unwrap_err()
            .to_string()
    }

    #[test]
    fn invalid_utf8_fails_with_its_position_unless_it_is_ignored() {
        #[derive(::serde::Deserialize, Debug)]
        struct Named {
            name: String,
        }
        assert_eq!(
            from_json::<Named>(b"{\"name\":\"a\",\"note\":\"\xff\"}").unwrap().name,
            "a"
        );
        let error = from_json::<Named>(b"{\"name\":\"\xff\"}").unwrap_err().to_string();
        assert!(error.contains("invalid JSON at line 1 column 10"), "{error}");
    }

    #[test]
    fn an_error_says_what_was_expected_and_where_but_shows_no_data() {
        let cases = [
            (r#"{"project":"secret"}"#, "expected i64 at line 1 column 19"),
            (
                r#"{"project":"secret, expected secret"}"#,
                "expected i64 at line 1 column",
            ),
            (r#""secret""#, "expected struct Usage at line 1"),
            (r#"{"secret":1}"#, "another shape"),
            ("{}", "missing field `project`"),
            ("{secret", "invalid JSON"),
            (r#"{"secret"#, "unexpected end"),
        ];
        for (text, expected) in cases {
            let error = error(text);
            assert!(error.contains(expected) && !error.contains("secret"), "{text}: {error}");
        }
    }
}
