//! A value together with its Avro type, and the errors of conversions.

use std::borrow::Cow;
use std::fmt::{self, Display};

use serde_json::Value as Json;

use super::schema::{Field, Kind, Logical, Schema, Type};
use crate::errors::without_data;

/// The maximum number of nested records, arrays and maps.
const MAX_DEPTH: usize = 128;

pub(super) struct Datum<'a> {
    pub(super) of: &'a Type,
    pub(super) value: Value<'a>,
}

pub(super) enum Value<'a> {
    Null,
    Boolean(bool),
    /// An `int` or a `long`.
    Integer(i64),
    Float(f32),
    Double(f64),
    /// `bytes` or `fixed`.
    Bytes(Cow<'a, [u8]>),
    /// A `string`, or the symbol of an enum.
    Text(Cow<'a, str>),
    Array(Vec<Datum<'a>>),
    Map(Vec<(Cow<'a, str>, Datum<'a>)>),
    /// An array or a map whose length was unknown when it was serialized. It is written in blocks that state their size.
    Streamed(Box<Value<'a>>),
    /// The index of the branch, and its value.
    Union(usize, Box<Datum<'a>>),
    /// The fields in the schema's order.
    Record(Vec<Datum<'a>>),
}

impl<'a> Datum<'a> {
    /// Returns the default value of a field.
    pub(super) fn default_of(field: &'a Field, schema: &'a Schema, depth: usize) -> Result<Self> {
        let default = field
            .default
            .as_ref()
            .ok_or("the value is missing and has no default")?;
        Datum::from_json(default, schema.get(field.of), schema, depth)
    }

    fn from_json(json: &'a Json, of: &'a Type, schema: &'a Schema, depth: usize) -> Result<Self> {
        const INVALID: &str = "the default does not match its type";
        let inner = |json, id| Datum::from_json(json, schema.get(id), schema, deeper(depth)?);
        let float = || json.as_f64().or_else(|| json.as_str()?.parse().ok()).ok_or(INVALID);
        let value = match (&of.kind, json) {
            (Kind::Null, Json::Null) => Value::Null,
            (Kind::Boolean, Json::Bool(value)) => Value::Boolean(*value),
            (Kind::Int | Kind::Long, _) => Value::Integer(json.as_i64().ok_or(INVALID)?),
            (Kind::Float, _) => Value::Float(float()? as f32),
            (Kind::Double, _) => Value::Double(float()?),
            (Kind::Bytes | Kind::Fixed(_), Json::String(text)) => {
                // Each code point up to 255 is one byte.
                let bytes: Option<Vec<u8>> = text.chars().map(|c| u8::try_from(c).ok()).collect();
                let uuid = uuid::Uuid::try_parse(text).ok().filter(|_| of.logical == Logical::Uuid);
                Value::Bytes(uuid.map(Vec::from).or(bytes).ok_or(INVALID)?.into())
            }
            (Kind::String | Kind::Enum { .. }, Json::String(text)) => Value::Text(text.into()),
            (Kind::Array(id), Json::Array(items)) => {
                Value::Array(items.iter().map(|item| inner(item, *id)).collect::<Result<_>>()?)
            }
            (Kind::Map(id), Json::Object(entries)) => {
                let entries = entries.iter().map(|(key, value)| Ok((key.into(), inner(value, *id)?)));
                Value::Map(entries.collect::<Result<_>>()?)
            }
            (Kind::Record(fields), Json::Object(values)) => {
                let values = fields.iter().map(|field| match values.get(&field.name) {
                    Some(value) => inner(value, field.of),
                    None => Datum::default_of(field, schema, deeper(depth)?),
                });
                Value::Record(values.collect::<Result<_>>()?)
            }
            (Kind::Union(_), _) => {
                let mut matching = schema.branches(of).enumerate().filter_map(|(index, branch)| {
                    Some(Value::Union(
                        index,
                        Datum::from_json(json, branch, schema, depth).ok()?.into(),
                    ))
                });
                matching.next().ok_or(INVALID)?
            }
            _ => return Err(INVALID.into()),
        };
        Ok(Datum { of, value })
    }
}

/// Returns the depth inside a record, array or map at `depth`.
pub(super) fn deeper(depth: usize) -> Result<usize> {
    match depth < MAX_DEPTH {
        true => Ok(depth + 1),
        false => Err(format!("the value is nested deeper than {MAX_DEPTH} levels").into()),
    }
}

pub(super) type Result<T = (), E = Error> = std::result::Result<T, E>;

/// A failure and the field where it occurred. It never contains data.
#[derive(Debug)]
pub(super) struct Error {
    message: String,
    /// Field names, from the innermost.
    path: Vec<String>,
}

impl Error {
    pub(super) fn in_field(mut self, name: &str) -> Self {
        // The innermost fields are enough to find the place in a recursive type.
        if self.path.len() < 8 {
            self.path.push(name.to_owned());
        }
        self
    }
}

impl From<String> for Error {
    fn from(message: String) -> Self {
        let path = Vec::new();
        Error { message, path }
    }
}

impl From<&str> for Error {
    fn from(message: &str) -> Self {
        message.to_owned().into()
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path: Vec<&str> = self.path.iter().rev().map(String::as_str).collect();
        match path.is_empty() {
            true => f.write_str(&self.message),
            false => write!(f, "{} (field `{}`)", self.message, path.join(".").escape_debug()),
        }
    }
}

impl std::error::Error for Error {}

impl serde::de::Error for Error {
    fn custom<T: Display>(message: T) -> Self {
        without_data(&message.to_string()).into()
    }
}

impl serde::ser::Error for Error {
    fn custom<T: Display>(_message: T) -> Self {
        "the value's `Serialize` implementation failed".into()
    }
}
