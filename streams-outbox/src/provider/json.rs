//! The stored forms of requests and responses.

use serde::Serialize;
use serde::de::{DeserializeOwned, Error as _};
use serde_json::{Error, Value};
use streams_core::serde::round_trip::{from_json, to_json};

/// The bytes whose digest identifies a request. Objects are sorted by key.
pub(super) struct Fingerprint {
    /// Without null fields, so that a release that adds an `Option` field still recognizes its earlier requests.
    pub(super) current: Vec<u8>,
    /// With null fields: existing rows may hold the digest of this form.
    pub(super) with_nulls: Vec<u8>,
}

impl Fingerprint {
    pub(super) fn of(request: &impl Serialize) -> Result<Self, Error> {
        let mut request = serde_json::to_value(request)?;
        let with_nulls = serde_json::to_vec(&request)?;
        remove_null_fields(&mut request);
        let current = serde_json::to_vec(&request)?;
        Ok(Fingerprint { current, with_nulls })
    }
}

fn remove_null_fields(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            // Another crate of the application may have turned on serde_json's `preserve_order`.
            fields.sort_keys();
            fields.values_mut().for_each(remove_null_fields);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_null_fields),
        _ => {}
    }
}

pub(super) fn write_response<T: Serialize + DeserializeOwned>(answer: &T) -> Result<String, Error> {
    let mut bytes = Vec::new();
    to_json(answer, &mut bytes).map_err(Error::custom)?;
    String::from_utf8(bytes).map_err(Error::custom)
}

pub(super) fn read_response<T: DeserializeOwned>(text: &str) -> Result<T, Error> {
    from_json(text.as_bytes()).map_err(Error::custom)
}
