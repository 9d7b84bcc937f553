//! Detects a record of another type than the struct that reads it, without a reader schema.
//!
//! A struct need not be named after its record. So another name counts only if the topic also has a record of the struct's name.

use std::cell::Cell;

use serde::de::DeserializeOwned;
use serde_json::Value as Json;
use streams_core::SerdeError;

use super::probe::{Content, Probe};
use super::schema::{Kind, Type, is_spelled_like, unqualified};
use crate::registry::{Frame, Likeness, SchemaRegistry};

/// The number of a subject's versions that are searched.
const MAX_VERSIONS: i32 = 100;

/// Returns how well `T` matches the root of a writer's schema.
pub(super) fn likeness<T: DeserializeOwned>(
    registry: &SchemaRegistry,
    frame: &Frame<'_>,
    written: &Type,
) -> Result<Likeness, SerdeError> {
    let found = &Cell::new(Content::Other);
    drop(T::deserialize(Probe { variant: "", found }));
    let (Content::Struct(name, _), Kind::Record(_)) = (found.get(), &written.kind) else {
        return Ok(Likeness::Unknown);
    };
    if written.name_distance(name).is_some() {
        return Ok(Likeness::Similar);
    }
    // The subjects of `TopicRecordNameStrategy` and `RecordNameStrategy`.
    let full_name = [written.name.strip_suffix(written.label()).unwrap_or_default(), name].concat();
    for subject in [format!("{}-{full_name}", frame.topic), full_name] {
        if registry.readable_version(&subject, -1)?.is_some() {
            return Ok(Likeness::Other);
        }
    }
    let subject = frame.subject.of(frame.topic);
    for version in std::iter::once(-1).chain(1..=MAX_VERSIONS) {
        let Some(schema) = registry.readable_version(&subject, version)? else {
            break;
        };
        if has_type(&serde_json::from_str(&schema.text).unwrap_or_default(), name) {
            return Ok(Likeness::Other);
        }
    }
    Ok(Likeness::Unknown)
}

/// Returns whether a schema is the named type, or a union with it.
fn has_type(schema: &Json, name: &str) -> bool {
    if let Json::Array(branches) = schema {
        return branches.iter().any(|branch| has_type(branch, name));
    }
    let own = schema.get("name").unwrap_or(schema).as_str();
    own.is_some_and(|own| is_spelled_like(unqualified(own), name))
}
