//! The wire format: a zero byte, the schema id (4 bytes, big-endian) and the value. Protobuf adds message indexes
//! before the value.

use std::sync::Arc;

use streams_core::serde::SharedSerde;
use streams_core::{Serde, SerdeError};

use super::{Cache, Decoded, Frame, Likeness, Schema, SchemaRegistry};
use crate::errors::{append, convert, not_null};

const MAGIC: u8 = 0;

/// The subject under which a schema is registered. Java counterpart: `key.subject.name.strategy` and
/// `value.subject.name.strategy`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum SubjectNameStrategy {
    /// `TOPIC-value`: `TopicNameStrategy` for values.
    #[default]
    TopicValue,
    /// `TOPIC-key`: `TopicNameStrategy` for keys.
    TopicKey,
    /// The given full record name, regardless of the topic: `RecordNameStrategy`.
    RecordName(String),
    /// `TOPIC-NAME`, with the given full record name: `TopicRecordNameStrategy`.
    TopicRecordName(String),
}

impl SubjectNameStrategy {
    pub(crate) fn of(&self, topic: &str) -> String {
        match self {
            Self::TopicValue => format!("{topic}-value"),
            Self::TopicKey => format!("{topic}-key"),
            Self::RecordName(name) => name.clone(),
            Self::TopicRecordName(name) => format!("{topic}-{name}"),
        }
    }
}

/// A serde that prefixes each value with its schema id. Created by a [`SchemaRegistry`].
///
/// A serde and its clones query the registry once per topic written and once per topic and schema read. Null is
/// rejected; wrap the serde in `OptionSerde` to allow nulls, which have no prefix.
///
/// Every registry failure is a [`SerdeError::Unavailable`], which no handler can skip. The [module](super) has an
/// example.
pub struct Registered<T> {
    registry: SchemaRegistry,
    format: &'static str,
    subject: SubjectNameStrategy,
    /// The schema id by topic.
    ids: Arc<Cache<String, u32>>,
    read: Arc<Read<T>>,
    writing: Option<Arc<Writing<T>>>,
    /// Reads the records as JSON, if the serde has no schema of its own.
    shown_by: Option<SharedSerde<serde_json::Value>>,
}

type Read<T> = dyn Fn(&Frame<'_>) -> Result<Decoded<T>, SerdeError> + Send + Sync;

struct Writing<T> {
    schema: Schema,
    /// The Protobuf message indexes, written between the id and the value.
    indexes: Vec<u8>,
    serde: SharedSerde<T>,
}

impl<T: 'static> Registered<T> {
    /// Sets the subject name strategy, which defaults to `TOPIC-value`. A key serde must set it explicitly.
    #[must_use]
    pub fn subject(self, subject: SubjectNameStrategy) -> Self {
        Registered {
            subject,
            ids: Arc::default(),
            ..self
        }
    }

    /// Returns the schema id that this serde writes to `topic`, and registers the schema if necessary. Call this before
    /// startup to detect an incompatible schema early.
    ///
    /// # Errors
    /// Fails like [`SchemaRegistry::id`], or if the serde is read-only.
    pub fn id_for(&self, topic: &str) -> Result<u32, SerdeError> {
        let schema = &self.writer(topic)?.schema;
        Ok(self
            .ids
            .get_or(topic, || self.registry.id(&self.subject.of(topic), schema))?)
    }

    pub(crate) fn reading(
        registry: &SchemaRegistry,
        format: &'static str,
        read: impl Fn(&Frame<'_>) -> Result<Decoded<T>, SerdeError> + Send + Sync + 'static,
    ) -> Self {
        Registered {
            registry: registry.clone(),
            format,
            subject: SubjectNameStrategy::default(),
            ids: Arc::default(),
            read: Arc::new(read),
            writing: None,
            shown_by: None,
        }
    }

    pub(crate) fn writing(mut self, schema: Schema, indexes: Vec<u8>, serde: impl Serde<T>) -> Self {
        let serde = Arc::new(serde);
        self.writing = Some(Arc::new(Writing { schema, indexes, serde }));
        self
    }

    #[cfg(feature = "avro")]
    pub(crate) fn shown_by(mut self, serde: impl Serde<serde_json::Value>) -> Self {
        self.shown_by = Some(Arc::new(serde));
        self
    }

    /// Reads a record whose type matches at least as well as `tolerance`.
    pub(super) fn decode(
        &self,
        topic: &str,
        bytes: Option<&[u8]>,
        tolerance: Likeness,
    ) -> Result<Decoded<T>, SerdeError> {
        match not_null::<T>(bytes)?.split_first_chunk() {
            // Ids are positive Java ints. A registry rejects requests for larger ones, so garbage would stop the
            // thread.
            Some((&[MAGIC, a @ 0..0x80, b, c, d], bytes)) => (self.read)(&Frame {
                topic,
                subject: &self.subject,
                id: u32::from_be_bytes([a, b, c, d]),
                bytes,
                tolerance,
            }),
            Some((&[1, ..], rest)) if rest.len() >= 12 => Err(convert::<T>(
                "the bytes may begin with a schema GUID, which is not supported; configure the producer to write schema ids",
            )),
            _ => Err(convert::<T>(
                "the bytes do not start with a zero byte and a schema id; check that the producer uses the Schema Registry",
            )),
        }
    }

    fn writer(&self, topic: &str) -> Result<&Writing<T>, SerdeError> {
        self.writing.as_deref().ok_or_else(|| SerdeError::Unavailable {
            message: format!("cannot write to `{topic}`: the serde has no schema and is read-only; specify another serde for this topic"),
        })
    }
}

impl<T: 'static> Serde<T> for Registered<T> {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let (writer, id) = (self.writer(topic)?, self.id_for(topic)?);
        append(out, |out| {
            out.push(MAGIC);
            out.extend_from_slice(&id.to_be_bytes());
            out.extend_from_slice(&writer.indexes);
            writer.serde.serialize(topic, value, out)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        match self.decode(topic, bytes, Likeness::Unknown)? {
            Decoded::Value(value) => Ok(value),
            Decoded::Other(name) => Err(convert::<T>(format!(
                "the record has another type, `{}`; read a topic of several types with `OneOf`, or use the writer's name \
                 if the type is the same",
                name.escape_debug()
            ))),
        }
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        if let Some(reader) = &self.shown_by {
            return Some(reader.deserialize(topic, Some(bytes)).ok()?.to_string());
        }
        // The serde of the content reads only its own schema, and registers nothing.
        let (content, mut own) = (&self.writing.as_ref()?.serde, Vec::new());
        content
            .serialize(topic, &self.deserialize(topic, Some(bytes)).ok()?, &mut own)
            .ok()?;
        content.to_json(topic, &own)
    }

    fn format(&self) -> String {
        format!("registry({})", self.format)
    }

    fn field_names(&self) -> Vec<String> {
        let writing = self.writing.as_ref();
        writing.map_or_else(Vec::new, |writing| writing.serde.field_names())
    }
}

impl<T> Clone for Registered<T> {
    fn clone(&self) -> Self {
        Registered {
            registry: self.registry.clone(),
            format: self.format,
            subject: self.subject.clone(),
            ids: Arc::clone(&self.ids),
            read: Arc::clone(&self.read),
            writing: self.writing.clone(),
            shown_by: self.shown_by.clone(),
        }
    }
}

impl<T> std::fmt::Debug for Registered<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Registered({}, {:?})", self.format, self.subject)
    }
}
