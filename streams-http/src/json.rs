//! Converts keys and values to JSON by format name ([`Serde::format`](streams_core::Serde::format)), so that a store
//! can be displayed without its types. Custom formats appear as `{"base64": …}`.

use serde_json::{Value, json};
use streams_core::serde::JsonForm;
use streams_core::serde::round_trip::{float_value, json_value};

use crate::wire::Bytes;

/// The prefix of raw bytes in a URL.
const RAW: &str = "base64:";

fn number<const N: usize, T: Into<Value>>(bytes: &[u8], read: fn([u8; N]) -> T) -> Option<Value> {
    bytes.try_into().ok().map(|bytes| read(bytes).into())
}

/// Converts bytes in `format` to JSON.
pub(crate) fn to_json(format: &str, bytes: &[u8]) -> Value {
    let value = match format {
        "string" | "uuid" => std::str::from_utf8(bytes).ok().map(Value::from),
        "json" => json_value(bytes),
        "long" => number(bytes, i64::from_be_bytes),
        "integer" => number(bytes, i32::from_be_bytes),
        "short" => number(bytes, i16::from_be_bytes),
        "double" => number(bytes, |bytes| float_value(f64::from_be_bytes(bytes))),
        "float" => number(bytes, |bytes| float_value(f32::from_be_bytes(bytes).into())),
        "boolean" => number(bytes, |[byte]: [u8; 1]| byte != 0),
        "void" => Some(Value::Null),
        _ => JsonForm::of(format).and_then(|form| json_value(form.to_json(bytes)?.as_bytes())),
    };
    value.unwrap_or_else(|| json!({ "base64": Bytes::text(bytes) }))
}

/// Serializes a key given in a URL.
pub(crate) fn key_bytes(format: &str, text: &str) -> Result<Vec<u8>, String> {
    if let Some(raw) = text.strip_prefix(RAW) {
        return Bytes::parse(raw).ok_or_else(|| format!("`{raw}` is not valid unpadded URL-safe base64"));
    }
    fn parse<T: std::str::FromStr, const N: usize>(text: &str, write: fn(T) -> [u8; N]) -> Option<Vec<u8>> {
        text.parse().ok().map(|value| write(value).to_vec())
    }
    let bytes = match format {
        "string" | "uuid" | "json" => Some(text.as_bytes().to_vec()),
        "long" => parse(text, i64::to_be_bytes),
        "integer" => parse(text, i32::to_be_bytes),
        "short" => parse(text, i16::to_be_bytes),
        "double" => parse(text, f64::to_be_bytes),
        "float" => parse(text, f32::to_be_bytes),
        "boolean" => parse(text, |value: bool| [u8::from(value)]),
        _ => JsonForm::of(format).and_then(|form| form.to_bytes(text)),
    };
    bytes.ok_or_else(|| format!("`{text}` is not a valid `{format}` key; to pass raw bytes, use {RAW}…"))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_key_in_an_address_is_the_key_in_the_answer() {
        let keys = [
            ("double", "inf", json!("Infinity")),
            ("float", "NaN", json!("NaN")),
            ("json", "18446744073709551617", json!("18446744073709551617")),
            ("string", "ann", json!("ann")),
            ("long", "-7", json!(-7)),
            ("uint64", "7", json!(7)),
            ("tuple(string+long)", "[\"ann\",7]", json!(["ann", 7])),
            ("integer", "7", json!(7)),
            ("double", "0.5", json!(0.5)),
            ("boolean", "true", json!(true)),
            ("json", "{\"a\":1}", json!({"a": 1})),
            ("avro 7f3a", "base64:AAE", json!({"base64": "AAE"})),
        ];
        for (format, text, value) in keys {
            assert_eq!(to_json(format, &key_bytes(format, text).unwrap()), value, "{format}");
        }
    }

    #[test]
    fn a_key_of_another_form_is_refused_with_the_right_one() {
        let error = key_bytes("long", "ann").unwrap_err();
        assert!(error.contains("`long`") && error.contains("base64:"), "{error}");
        assert!(key_bytes("string", "base64:***").is_err());
    }

    #[test]
    fn bytes_that_are_not_of_their_form_are_shown_as_they_are() {
        assert_eq!(to_json("long", b"ab"), json!({"base64": "YWI"}));
    }
}
