//! Turns a JSON object into properties, in a form that does not depend on how the producer formats JSON.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fmt;

use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use crate::error::ensure;
use crate::event::MAX_DATA_BYTES;
use crate::{Decimal, Error};

/// An object that is nested more deeply is one property, as an array is.
const MAX_DEPTH: usize = 16;

/// Ambiguous properties, each with another value that it could have.
pub(super) type Doubts = Vec<(String, Option<String>)>;

pub(super) fn flatten(object: &str) -> Result<(BTreeMap<String, String>, Doubts), Error> {
    let mut properties = Properties::default();
    properties.add_all(object, "", 1)?;
    Ok((properties.values, properties.doubts))
}

#[derive(Default)]
struct Properties {
    values: BTreeMap<String, String>,
    doubts: Doubts,
    bytes: usize,
}

fn unreadable(error: &serde_json::Error) -> Error {
    Error(format!("cannot read `data`: {error}"))
}

impl Properties {
    fn add_all(&mut self, object: &str, prefix: &str, depth: usize) -> Result<(), Error> {
        let members = Members(&mut |name, value| self.add(prefix, name, value.get(), depth));
        let read = serde_json::Deserializer::from_str(object).deserialize_map(members);
        read.map_err(|error| unreadable(&error))?
    }

    fn add(&mut self, prefix: &str, mut name: String, json: &str, depth: usize) -> Result<(), Error> {
        name.insert_str(0, prefix);
        self.bytes += name.len();
        ensure!(
            self.bytes <= MAX_DATA_BYTES,
            "the dotted names of the properties have more than {MAX_DATA_BYTES} bytes; send fewer or shorter ones"
        );
        let text = match json.bytes().next() {
            Some(b'n') => return Ok(()),
            Some(b'{') if depth < MAX_DEPTH => return self.add_all(json, &(name + "."), depth + 1),
            Some(b'"') => {
                let Text(text, is_whole) = serde_json::from_str(json).map_err(|error| unreadable(&error))?;
                self.doubts.extend((!is_whole).then(|| (name.clone(), None)));
                text
            }
            Some(b'[' | b'{') => serde_json::from_str(json)
                .map_or_else(|_| json.to_owned(), |value: serde_json::Value| value.to_string()),
            _ if json.bytes().all(|byte| byte.is_ascii_digit()) => json.to_owned(),
            _ => json
                .parse::<Decimal>()
                .map_or_else(|_| json.to_owned(), |number| number.normalized().to_string()),
        };
        match self.values.entry(name) {
            Entry::Vacant(entry) => drop(entry.insert(text)),
            Entry::Occupied(mut entry) => self.doubts.push((entry.key().clone(), Some(entry.insert(text)))),
        }
        Ok(())
    }
}

/// A JSON string, and whether it is valid Unicode. JSON's grammar allows half of a surrogate pair, which is replaced.
struct Text(String, bool);

/// Passes the members of a JSON object to a function in their order, with repeated names, until it fails.
struct Members<'a>(&'a mut dyn FnMut(String, &RawValue) -> Result<(), Error>);

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_bytes(Text(String::new(), true))
    }
}

impl Visitor<'_> for Text {
    type Value = Text;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string")
    }

    fn visit_bytes<E: de::Error>(self, bytes: &[u8]) -> Result<Text, E> {
        Ok(match str::from_utf8(bytes) {
            Ok(text) => Text(text.to_owned(), true),
            Err(_) => Text(String::from_utf8_lossy(bytes).into_owned(), false),
        })
    }
}

impl<'de> Visitor<'de> for Members<'_> {
    type Value = Result<(), Error>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut result = Ok(());
        while let Some((Text(name, _), value)) = map.next_entry::<Text, &RawValue>()? {
            result = result.and_then(|()| self.0(name, value));
        }
        Ok(result)
    }
}
