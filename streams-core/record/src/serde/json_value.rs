//! Stored bytes as a JSON value, for tools that display data without knowing its type.

use serde_json::Value;

use crate::text::without_byte_order_mark;

/// Returns the string that stands for NaN or an infinity in JSON, as in Jackson.
pub(super) fn non_finite_name(value: f64) -> &'static str {
    match value {
        f64::INFINITY => "Infinity",
        f64::NEG_INFINITY => "-Infinity",
        _ => "NaN",
    }
}

/// Returns a float as a JSON number, or as the string `NaN`, `Infinity` or `-Infinity`.
#[must_use]
pub fn float_value(value: f64) -> Value {
    serde_json::Number::from_f64(value).map_or_else(|| non_finite_name(value).into(), Value::Number)
}

/// Parses JSON of any shape. An integer beyond 64 bits becomes a string of its digits, since a [`Value`] would round it.
#[must_use]
pub fn json_value(bytes: &[u8]) -> Option<Value> {
    let mut rest = std::str::from_utf8(without_byte_order_mark(bytes)).ok()?;
    let mut quoted = String::with_capacity(rest.len());
    while let Some(first) = rest.chars().next() {
        let length = match first {
            '"' => string_length(rest)?,
            '-' | '0'..='9' => rest
                .find(|c| !matches!(c, '0'..='9' | '-' | '+' | '.' | 'e' | 'E'))
                .unwrap_or(rest.len()),
            other => other.len_utf8(),
        };
        let (token, after) = rest.split_at_checked(length)?;
        let digits = token.strip_prefix('-').unwrap_or(token);
        let is_integer = digits.len() > 18 && digits.bytes().all(|byte| byte.is_ascii_digit());
        match is_integer && token.parse::<i64>().is_err() && token.parse::<u64>().is_err() {
            true => quoted.extend(["\"", token, "\""]),
            false => quoted.push_str(token),
        }
        rest = after;
    }
    serde_json::from_str(&quoted).ok()
}

/// Returns the length of the JSON string at the start of `text`, with its quotes.
fn string_length(text: &str) -> Option<usize> {
    let mut is_escaped = true;
    let end = text.bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    });
    Some(end? + 1)
}
