//! The location of an event id in a record.

use std::str::FromStr;

use serde_json::Value;

use crate::fetch::FetchedRecord;

/// The location of an event id in a record: `key`, `value`, `header:NAME`, or a field path in a JSON value, such as
/// `order.id`. Paths traverse arrays: `items.id` yields the ids of all items.
///
/// # Example
/// ```
/// use streams_core::fetch::{PartitionBatch, PartitionId};
/// use streams_core::inspect::IdField;
/// let mut batch = PartitionBatch::new(PartitionId(0), 0);
/// assert!(batch.push(0, 0, 0, Some(b"k"), Some(br#"{"items":[{"id":7},{"id":"b"}]}"#), [("e", Some(&b"x"[..]))]));
/// let record = batch.get(0).ok_or("it was pushed")?;
/// let ids = |field: &str| field.parse::<IdField>().map(|field| field.ids_of(&record));
/// assert_eq!(ids("items.id")?, ["7", "b"]);
/// assert_eq!((ids("key")?, ids("header:e")?), (vec!["k".to_owned()], vec!["x".to_owned()]));
/// assert!(ids("name")?.is_empty() && "".parse::<IdField>().is_err());
/// # Ok::<(), String>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IdField {
    /// The key.
    Key,
    /// The entire value.
    Value,
    /// A header of this name.
    Header(String),
    /// A field in a JSON value, by its path.
    Json(Vec<String>),
}

impl FromStr for IdField {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if let Some(name) = text.strip_prefix("header:") {
            return Ok(IdField::Header(name.to_owned()));
        }
        match text {
            "key" => Ok(IdField::Key),
            "value" => Ok(IdField::Value),
            path if path.split('.').all(|name| !name.is_empty()) => {
                Ok(IdField::Json(path.split('.').map(str::to_owned).collect()))
            }
            _ => Err(
                "expected key, value, header:NAME, or the path of a field in the JSON value, such as \
                 order.id"
                    .to_owned(),
            ),
        }
    }
}

impl IdField {
    /// Returns the ids in a record. Empty if the field is absent.
    #[must_use]
    pub fn ids_of(&self, record: &FetchedRecord<'_>) -> Vec<String> {
        self.ids_in(record.key, record.value, record.headers.clone())
    }

    /// Like [`ids_of`](Self::ids_of), for a separate key, value and headers.
    #[must_use]
    pub fn ids_in<'r>(
        &self,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'r str, Option<&'r [u8]>)>,
    ) -> Vec<String> {
        match self {
            IdField::Key => key.map(text).into_iter().collect(),
            IdField::Value => value.map(text).into_iter().collect(),
            IdField::Header(name) => {
                let named = headers.into_iter().filter(|(header, _)| header == name);
                named.filter_map(|(_, value)| value.map(text)).collect()
            }
            IdField::Json(path) => {
                let value = value.and_then(crate::serde::round_trip::json_value);
                let mut ids = Vec::new();
                if let Some(value) = &value {
                    collect(value, path, &mut ids);
                }
                ids
            }
        }
    }
}

/// Converts bytes to a string, using hexadecimal if they are not valid UTF-8.
fn text(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        Ok(text) => text.to_owned(),
        Err(_) => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
    }
}

fn collect(value: &Value, path: &[String], ids: &mut Vec<String>) {
    match (value, path) {
        (Value::Array(items), _) => items.iter().for_each(|item| collect(item, path, ids)),
        (Value::Object(fields), [name, rest @ ..]) => {
            if let Some(field) = fields.get(name) {
                collect(field, rest, ids);
            }
        }
        (Value::String(id), []) => ids.push(id.clone()),
        (Value::Number(id), []) => ids.push(id.to_string()),
        _ => {}
    }
}
