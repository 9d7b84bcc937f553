//! The rows of the stores `<name>-revisions`, and of those that remember joined or collected results.
//!
//! Format 1 is a head with the time at which a revision is due (`codec/revision.rs`), the current result, and the result last emitted
//! if a revision is waiting. A result is the byte 0 if there is none. Otherwise it is the byte 1, the timestamp (8 bytes), the value's
//! length (4 bytes) and the value. Numbers are big-endian.

use streams_core::codec::{decode_revision_head, encode_revision_head};
use streams_core::serde::{Serde, SerdeError, SharedSerde};
use streams_core::stores::ValueAndTimestamp;

/// A closed window that has received a late record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Row<A> {
    pub(super) current: Option<ValueAndTimestamp<A>>,
    pub(super) waiting: Option<Waiting<A>>,
}

/// A revision that has not been emitted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Waiting<A> {
    pub(super) due_ms: i64,
    pub(super) emitted: Option<ValueAndTimestamp<A>>,
}

pub(super) struct RowSerde<A>(pub(super) SharedSerde<A>);

impl<A: 'static> RowSerde<A> {
    fn write(&self, topic: &str, result: Option<&ValueAndTimestamp<A>>, out: &mut Vec<u8>) -> Result<(), SerdeError> {
        let mut value = Vec::new();
        match result {
            Some(result) if self.0.serialize(topic, &result.value, &mut value)? => {
                let length = u32::try_from(value.len()).map_err(|_| invalid("a result is longer than 4 GiB"))?;
                out.push(1);
                out.extend_from_slice(&result.timestamp_ms.to_be_bytes());
                out.extend_from_slice(&length.to_be_bytes());
                out.append(&mut value);
            }
            _ => out.push(0),
        }
        Ok(())
    }
}

impl<A: 'static> Serde<Row<A>> for RowSerde<A> {
    fn serialize(&self, topic: &str, row: &Row<A>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        encode_revision_head(row.waiting.as_ref().map(|waiting| waiting.due_ms), out);
        self.write(topic, row.current.as_ref(), out)?;
        if let Some(waiting) = &row.waiting {
            self.write(topic, waiting.emitted.as_ref(), out)?;
        }
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Row<A>, SerdeError> {
        read_row(bytes.unwrap_or_default(), |value| {
            self.0.deserialize(topic, Some(value))
        })
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let to_json = |value: &[u8]| {
            self.0
                .to_json(topic, value)
                .ok_or_else(|| invalid("a result has no JSON form"))
        };
        let text = |result: Option<ValueAndTimestamp<String>>| match result {
            Some(result) => format!(r#"{{"value":{},"timestamp_ms":{}}}"#, result.value, result.timestamp_ms),
            None => "null".to_owned(),
        };
        let row = read_row(bytes, to_json).ok()?;
        let current = text(row.current);
        Some(match row.waiting {
            Some(Waiting { due_ms, emitted }) => {
                format!(
                    r#"{{"current":{current},"emitted":{},"due_ms":{due_ms}}}"#,
                    text(emitted)
                )
            }
            None => format!(r#"{{"current":{current}}}"#),
        })
    }

    fn format(&self) -> String {
        format_of(&self.0.format())
    }

    fn older_formats(&self) -> Vec<String> {
        self.0.older_formats().iter().map(|older| format_of(older)).collect()
    }

    fn field_names(&self) -> Vec<String> {
        self.0.field_names()
    }
}

fn read_row<A>(bytes: &[u8], decode: impl Fn(&[u8]) -> Result<A, SerdeError>) -> Result<Row<A>, SerdeError> {
    let (due_ms, mut rest) = decode_revision_head(bytes).map_err(|error| invalid(&error.to_string()))?;
    let current = read_result(&mut rest, &decode)?;
    let mut waiting = None;
    if let Some(due_ms) = due_ms {
        let emitted = read_result(&mut rest, &decode)?;
        waiting = Some(Waiting { due_ms, emitted });
    }
    if !rest.is_empty() {
        return Err(invalid("the row has bytes after its results"));
    }
    Ok(Row { current, waiting })
}

fn read_result<A>(
    rest: &mut &[u8],
    decode: impl Fn(&[u8]) -> Result<A, SerdeError>,
) -> Result<Option<ValueAndTimestamp<A>>, SerdeError> {
    match take(rest)? {
        [0] => return Ok(None),
        [1] => {}
        _ => return Err(invalid("a result must start with 0 or 1")),
    }
    let timestamp_ms = i64::from_be_bytes(take(rest)?);
    let length = u32::from_be_bytes(take(rest)?) as usize;
    let value = decode(rest.split_off(..length).ok_or_else(too_short)?)?;
    Ok(Some(ValueAndTimestamp { value, timestamp_ms }))
}

fn format_of(result: &str) -> String {
    format!("revisions 1({result})")
}

fn take<const N: usize>(rest: &mut &[u8]) -> Result<[u8; N], SerdeError> {
    let (first, after) = rest.split_first_chunk().ok_or_else(too_short)?;
    *rest = after;
    Ok(*first)
}

fn too_short() -> SerdeError {
    invalid("the row is too short")
}

fn invalid(message: &str) -> SerdeError {
    SerdeError::Convert {
        type_name: "revised window",
        message: message.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use streams_core::serde::DefaultSerde;

    use super::*;

    #[test]
    fn a_cut_extended_or_newer_row_is_rejected() -> Result<(), SerdeError> {
        let serde = RowSerde(String::shared());
        let result = |value: &str, timestamp_ms| {
            let value = value.to_owned();
            Some(ValueAndTimestamp { value, timestamp_ms })
        };
        let (due_ms, emitted) = (60_000, result("", 1));
        let row = Row {
            current: result("new", 2),
            waiting: Some(Waiting { due_ms, emitted }),
        };
        let mut bytes = Vec::new();
        serde.serialize("t", &row, &mut bytes)?;
        assert_eq!(serde.deserialize("t", Some(&bytes))?, row);
        assert_eq!(
            serde.to_json("t", &bytes).as_deref(),
            Some(
                r#"{"current":{"value":"new","timestamp_ms":2},"emitted":{"value":"","timestamp_ms":1},"due_ms":60000}"#
            )
        );
        for length in 0..bytes.len() {
            assert!(serde.deserialize("t", bytes.get(..length)).is_err(), "{length}");
        }
        assert!(serde.deserialize("t", Some(&[&bytes[..], &[0]].concat())).is_err());
        bytes.splice(..1, [2]);
        assert!(serde.deserialize("t", Some(&bytes)).is_err());
        Ok(())
    }
}
