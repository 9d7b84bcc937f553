//! Shows a Protobuf message as JSON without its schema. Only the wire type of each field is known.

use serde_json::{Map, Value, json};

use crate::zigzag::read_unsigned;

/// Deeper messages are shown as bytes.
const MAX_DEPTH: usize = 32;

pub(crate) fn to_json(message: &impl prost::Message) -> Option<String> {
    Some(fields_of(&message.encode_to_vec(), MAX_DEPTH)?.to_string())
}

/// Returns the values by their field numbers, or `None` if the bytes are not a message.
fn fields_of(mut rest: &[u8], depth: usize) -> Option<Value> {
    let mut fields = Map::new();
    while !rest.is_empty() {
        let tag = read_unsigned(&mut rest).filter(|tag| tag >> 3 > 0)?;
        let value = match tag & 7 {
            0 => json!(read_unsigned(&mut rest)?.cast_signed()),
            // As a floating-point number, an integer of a usual size is subnormal or NaN.
            1 => match f64::from_le_bytes(rest.split_off(..8)?.try_into().ok()?) {
                number if number.is_normal() => json!(number),
                other => json!(other.to_bits().cast_signed()),
            },
            5 => match f32::from_le_bytes(rest.split_off(..4)?.try_into().ok()?) {
                number if number.is_normal() => json!(number),
                other => json!(other.to_bits().cast_signed()),
            },
            2 => {
                let length = usize::try_from(read_unsigned(&mut rest)?).ok()?;
                content_of(rest.split_off(..length)?, depth)
            }
            _ => return None,
        };
        match fields.entry((tag >> 3).to_string()).or_insert(Value::Null) {
            first @ Value::Null => *first = value,
            Value::Array(values) => values.push(value),
            first => *first = json!([first.take(), value]),
        }
    }
    Some(fields.into())
}

/// Returns text, a nested message, or else the bytes.
fn content_of(bytes: &[u8], depth: usize) -> Value {
    let text = str::from_utf8(bytes).ok();
    let is_printable = text.is_some_and(|text| !text.contains(char::is_control));
    let message = (depth.checked_sub(1).filter(|_| !is_printable)).and_then(|depth| fields_of(bytes, depth));
    message
        .or(text.map(Value::from))
        .unwrap_or_else(|| json!({ "bytes": bytes }))
}
