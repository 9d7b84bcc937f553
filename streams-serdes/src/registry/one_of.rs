//! Several event types in one topic.

use std::collections::BTreeSet;
use std::sync::Arc;

use streams_core::serde::{fields_inside, short_type_name};
use streams_core::{Serde, SerdeError};

use super::{Decoded, Likeness, Registered};
use crate::errors::convert;

/// A serde for a topic with several event types, which are the variants of the enum `E`.
///
/// Each type has its own serde from a [`SchemaRegistry`](super::SchemaRegistry), and all have the same format. A record is
/// read by the serde whose Protobuf message, Avro record or JSON Schema `title` has the name of the record's type. A record
/// of any other type is a deserialization error. The guide's chapter "Formats and versions" has an example.
///
/// A value is written by the first serde whose `content` returns something. A subject rejects a schema that is incompatible with its
/// last one. So unless all types are in one `.proto` file, give each serde the subject
/// [`TopicRecordName`](super::SubjectNameStrategy::TopicRecordName).
///
/// Java counterpart: `derive.type` or `specific.avro.reader`, with `TopicRecordNameStrategy`.
pub struct OneOf<E> {
    variants: Vec<Arc<dyn EventType<E>>>,
}

impl<E: 'static> OneOf<E> {
    /// Creates a serde without any types.
    #[must_use]
    pub fn new() -> Self {
        OneOf { variants: Vec::new() }
    }

    /// Adds a type. `wrap` creates its variant, and `content` returns the content of that variant and `None` for the others.
    #[must_use]
    pub fn variant<T: 'static>(
        mut self,
        serde: Registered<T>,
        wrap: fn(T) -> E,
        content: fn(&E) -> Option<&T>,
    ) -> Self {
        self.variants.push(Arc::new(Variant { serde, wrap, content }));
        self
    }
}

impl<E: 'static> Serde<E> for OneOf<E> {
    fn serialize(&self, topic: &str, value: &E, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        for variant in &self.variants {
            if let Some(written) = variant.write(topic, value, out) {
                return written;
            }
        }
        Err(convert::<E>(
            "the value's variant has no serde; add it with `OneOf::variant`",
        ))
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<E, SerdeError> {
        let mut other = String::new();
        // Types of one name in two namespaces each get their own records.
        for tolerance in [Likeness::Same, Likeness::Similar] {
            for variant in &self.variants {
                match variant.read(topic, bytes, tolerance)? {
                    Decoded::Value(value) => return Ok(value),
                    Decoded::Other(name) => other = name,
                }
            }
        }
        Err(convert::<E>(format!(
            "the record's type `{}` has no variant; add one with `OneOf::variant`",
            other.escape_debug()
        )))
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        for tolerance in [Likeness::Same, Likeness::Similar] {
            for variant in &self.variants {
                if let Decoded::Value(_) = variant.read(topic, Some(bytes), tolerance).ok()? {
                    return variant.to_json(topic, bytes);
                }
            }
        }
        None
    }

    fn format(&self) -> String {
        let formats = BTreeSet::from_iter(self.variants.iter().map(|variant| variant.format()));
        Vec::from_iter(formats).join(" or ")
    }

    fn field_names(&self) -> Vec<String> {
        self.variants.iter().flat_map(|variant| variant.field_names()).collect()
    }
}

/// A [`Variant`] without the type of its content.
trait EventType<E>: Send + Sync {
    fn read(&self, topic: &str, bytes: Option<&[u8]>, tolerance: Likeness) -> Result<Decoded<E>, SerdeError>;
    /// Returns `None` for another variant.
    fn write(&self, topic: &str, value: &E, out: &mut Vec<u8>) -> Option<Result<bool, SerdeError>>;
    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String>;
    fn format(&self) -> String;
    fn field_names(&self) -> Vec<String>;
}

struct Variant<T, E> {
    serde: Registered<T>,
    wrap: fn(T) -> E,
    content: fn(&E) -> Option<&T>,
}

impl<T: 'static, E> EventType<E> for Variant<T, E> {
    fn read(&self, topic: &str, bytes: Option<&[u8]>, tolerance: Likeness) -> Result<Decoded<E>, SerdeError> {
        Ok(match self.serde.decode(topic, bytes, tolerance)? {
            Decoded::Value(value) => Decoded::Value((self.wrap)(value)),
            Decoded::Other(name) => Decoded::Other(name),
        })
    }

    fn write(&self, topic: &str, value: &E, out: &mut Vec<u8>) -> Option<Result<bool, SerdeError>> {
        (self.content)(value).map(|content| self.serde.serialize(topic, content, out))
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        self.serde.to_json(topic, bytes)
    }

    fn format(&self) -> String {
        self.serde.format()
    }

    fn field_names(&self) -> Vec<String> {
        fields_inside(&short_type_name::<T>().replace(',', "_"), &self.serde.field_names())
    }
}

impl<E: 'static> Default for OneOf<E> {
    fn default() -> Self {
        Self::new()
    }
}

impl<E> Clone for OneOf<E> {
    fn clone(&self) -> Self {
        OneOf {
            variants: self.variants.clone(),
        }
    }
}

impl<E> std::fmt::Debug for OneOf<E> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "OneOf({} types)", self.variants.len())
    }
}
