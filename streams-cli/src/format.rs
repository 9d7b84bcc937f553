//! Human-readable formats for keys and values.

use serde_json::{Value, json};
use streams_core::serde::round_trip::{float_value, json_value};
use streams_core::text::{Printable, is_printable_ascii};

/// The format of a key or value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Format {
    /// Text if possible, otherwise hex
    #[default]
    Auto,
    /// UTF-8 text
    String,
    /// A JSON document
    Json,
    /// A 32-bit number, as Java's Integer serde writes it
    I32,
    /// A 64-bit number, as Java's Long serde writes it
    I64,
    /// A 64-bit floating-point number
    F64,
    /// Hexadecimal digits
    Hex,
}

impl Format {
    /// Converts bytes to JSON. Bytes that do not match the format are shown in hex, with a `not` field.
    pub(crate) fn json(self, bytes: Option<&[u8]>) -> Value {
        let Some(bytes) = bytes else { return Value::Null };
        let text = || std::str::from_utf8(bytes).ok();
        let value = match self {
            Format::Auto => text()
                .filter(|text| is_readable(text))
                .map(|text| json!(text))
                .or_else(|| Some(json!(hex(bytes)))),
            Format::String => text().map(|text| json!(text)),
            Format::Json => json_value(bytes),
            Format::I32 => bytes.try_into().ok().map(|bytes| json!(i32::from_be_bytes(bytes))),
            Format::I64 => bytes.try_into().ok().map(|bytes| json!(i64::from_be_bytes(bytes))),
            Format::F64 => bytes
                .try_into()
                .ok()
                .map(|bytes| float_value(f64::from_be_bytes(bytes))),
            Format::Hex => Some(json!(hex(bytes))),
        };
        value.unwrap_or_else(|| json!({ "not": format!("{self:?}").to_lowercase(), "hex": hex(bytes) }))
    }

    /// Converts bytes to one line of display text. Null is shown as `null`.
    pub(crate) fn text(self, bytes: Option<&[u8]>) -> String {
        match self.json(bytes) {
            Value::String(text) => Printable(text).to_string(),
            other => Printable(other).to_string(),
        }
    }

    /// Parses user input into bytes.
    pub(crate) fn bytes(self, text: &str) -> Result<Vec<u8>, String> {
        let number = |error: &dyn std::fmt::Display| format!("`{text}`: {error}");
        match self {
            Format::Auto | Format::String | Format::Json => Ok(text.as_bytes().to_vec()),
            Format::I32 => text
                .parse::<i32>()
                .map(|it| it.to_be_bytes().to_vec())
                .map_err(|error| number(&error)),
            Format::I64 => text
                .parse::<i64>()
                .map(|it| it.to_be_bytes().to_vec())
                .map_err(|error| number(&error)),
            Format::F64 => text
                .parse::<f64>()
                .map(|it| it.to_be_bytes().to_vec())
                .map_err(|error| number(&error)),
            Format::Hex => from_hex(text)
                .ok_or_else(|| format!("invalid hex string `{text}`: expected two hexadecimal digits per byte")),
        }
    }
}

fn is_readable(text: &str) -> bool {
    is_printable_ascii(text) || !text.chars().any(|c| c.is_control() && !c.is_whitespace())
}

fn hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}

fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digits: Option<Vec<u8>> = text
        .chars()
        .map(|digit| u8::try_from(digit.to_digit(16)?).ok())
        .collect();
    let pairs = digits.filter(|digits| digits.len().is_multiple_of(2))?;
    Some(
        pairs
            .as_chunks::<2>()
            .0
            .iter()
            .map(|pair| pair.iter().fold(0, |byte, digit| byte << 4 | digit))
            .collect(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_are_read_as_what_they_are_said_to_be() {
        let five = 5_i64.to_be_bytes();
        assert_eq!(Format::I64.text(Some(&five)), "5");
        assert_eq!(Format::Auto.text(Some(&five)), "0000000000000005");
        assert_eq!(Format::Auto.text(Some(b"web")), "web");
        assert_eq!(Format::Json.text(Some(br#"{"a": 1}"#)), r#"{"a":1}"#);
        assert_eq!(Format::String.text(None), "null");
        assert_eq!(Format::I64.text(Some(b"web")), r#"{"hex":"776562","not":"i64"}"#);
    }

    #[test]
    fn numbers_are_not_rounded_or_shown_as_null() {
        assert_eq!(Format::F64.text(Some(&f64::NEG_INFINITY.to_be_bytes())), "-Infinity");
        let stored = "\u{feff}[0.21000000000000002,18446744073709551615,18446744073709551617]";
        let shown = r#"[0.21000000000000002,18446744073709551615,"18446744073709551617"]"#;
        assert_eq!(Format::Json.text(Some(stored.as_bytes())), shown);
    }

    #[test]
    fn a_typed_key_has_the_bytes_that_it_has_on_a_topic() {
        assert_eq!(Format::I64.bytes("5"), Ok(5_i64.to_be_bytes().to_vec()));
        assert_eq!(Format::Hex.bytes("0aff"), Ok(vec![10, 255]));
        assert!(Format::Hex.bytes("0af").is_err() && Format::I32.bytes("web").is_err());
    }
}
