//! The schemas that records were written with, and whether a serde is meant to read their type.

use std::sync::Arc;

use streams_core::SerdeError;
use streams_core::serde::store_read;

use super::{Cache, Schema, SchemaRegistry, SchemaType, SubjectNameStrategy};
use crate::errors::convert;

/// How well a record's type matches the one that a serde reads, from best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Likeness {
    /// The full names are equal.
    Same,
    /// The names are equal apart from a namespace, or through an alias.
    Similar,
    /// One of the types has no name.
    Unknown,
    Other,
}

/// A record in the registry's wire format.
pub(crate) struct Frame<'a> {
    pub(crate) topic: &'a str,
    pub(crate) subject: &'a SubjectNameStrategy,
    pub(crate) id: u32,
    /// The bytes after the id.
    pub(crate) bytes: &'a [u8],
    /// The worst match that is read.
    pub(crate) tolerance: Likeness,
}

impl Frame<'_> {
    pub(crate) fn accepts(&self, likeness: Likeness) -> bool {
        likeness <= self.tolerance || self.is_own_row()
    }

    /// Returns whether the application wrote the bytes with this serde. Their type may have had another name then.
    pub(crate) fn is_own_row(&self) -> bool {
        self.tolerance == Likeness::Unknown && store_read::is_active() && self.topic.ends_with("-changelog")
    }
}

/// The result of reading a valid frame.
pub(crate) enum Decoded<T> {
    Value(T),
    /// The record has the type of this name, which the serde does not read.
    Other(String),
}

/// The parsed schemas of the writers that one serde has seen.
pub(crate) struct Writers<W> {
    registry: SchemaRegistry,
    schema_type: SchemaType,
    /// By topic, because an id is unique only within a context.
    topics: Cache<String, Arc<Cache<u32, Arc<W>>>>,
}

impl<W> Writers<W> {
    pub(crate) fn new(registry: &SchemaRegistry, schema_type: SchemaType) -> Self {
        Writers {
            registry: registry.clone(),
            schema_type,
            topics: Cache::default(),
        }
    }

    /// Returns the writer of a record that is read as `T`. The first time, it fetches the schema and calls `parse`.
    pub(crate) fn get<T>(
        &self,
        frame: &Frame<'_>,
        parse: impl FnOnce(&SchemaRegistry, Schema) -> Result<W, SerdeError>,
    ) -> Result<Arc<W>, SerdeError> {
        let (id, topic) = (frame.id, frame.topic);
        let schemas = self.topics.get_or(topic, || Ok::<_, SerdeError>(Arc::default()))?;
        schemas.get_or(&id, || {
            let Some(schema) = self.registry.find_schema(id, Some(&frame.subject.of(topic)))? else {
                return Err(convert::<T>(format!("the registry has no schema {id}")));
            };
            if schema.schema_type != self.schema_type {
                let (found, wanted) = (schema.schema_type, self.schema_type);
                return Err(convert::<T>(format!("schema {id} is {found:?}, not {wanted:?}")));
            }
            parse(&self.registry, schema).map(Arc::new)
        })
    }
}
