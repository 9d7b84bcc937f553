//! The frame: a zero, the schema's id in four bytes, big-endian, and the value. For Protobuf the message's place in its file stands between.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::serde::{Json, SharedSerde};
use streams_core::{Serde, SerdeError};

use super::{Cache, Schema, SchemaRegistry};
use crate::errors::{append, convert, not_null};

const MAGIC: u8 = 0;

/// Under which subject a schema is registered. Java counterpart: `key.subject.name.strategy` and `value.subject.name.strategy`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum SubjectNameStrategy {
    /// `TOPIC-value`: `TopicNameStrategy` for values.
    #[default]
    TopicValue,
    /// `TOPIC-key`: `TopicNameStrategy` for keys.
    TopicKey,
    /// This full name of a record, whatever the topic: `RecordNameStrategy`.
    RecordName(String),
    /// `TOPIC-NAME`, with this full name of a record: `TopicRecordNameStrategy`.
    TopicRecordName(String),
}

impl SubjectNameStrategy {
    fn of(&self, topic: &str) -> String {
        match self {
            Self::TopicValue => format!("{topic}-value"),
            Self::TopicKey => format!("{topic}-key"),
            Self::RecordName(name) => name.clone(),
            Self::TopicRecordName(name) => format!("{topic}-{name}"),
        }
    }
}

/// A serde whose bytes begin with the id of their schema; a [`SchemaRegistry`] makes it. It and its clones ask once for each topic that they
/// write, and for Avro once for each schema that they read. A null is refused: `OptionSerde` around it takes nulls, which have no frame.
///
/// Whatever goes wrong with the registry is [`SerdeError::Unavailable`], which no handler can skip. The [module](super) has an example.
pub struct Registered<T> {
    registry: SchemaRegistry,
    format: &'static str,
    subject: SubjectNameStrategy,
    /// By topic.
    ids: Arc<Cache<String, u32>>,
    read: Arc<Read<T>>,
    writing: Option<Arc<Writing<T>>>,
}

/// Of topic, id and what follows the id.
type Read<T> = dyn Fn(&str, u32, &[u8]) -> Result<T, SerdeError> + Send + Sync;

struct Writing<T> {
    schema: Schema,
    /// Between the id and the value.
    indexes: Vec<u8>,
    serde: SharedSerde<T>,
}

impl SchemaRegistry {
    /// JSON in the registry's frame. Values are not validated against the schema, and reading needs no registry.
    ///
    /// Java counterpart: `KafkaJsonSchemaSerde`.
    #[must_use]
    pub fn json<T: Serialize + DeserializeOwned + 'static>(&self, schema: Schema) -> Registered<T> {
        let reading = Registered::reading(self, "json", |topic, _id, bytes| {
            Json::new().deserialize(topic, Some(bytes))
        });
        reading.writing(schema, Vec::new(), Json::new())
    }

    /// Protobuf in the registry's frame. `indexes` say which message of the file `T` is: `[0]` the first, `[1, 0]` the first inside the second.
    /// Reading needs no registry, and takes every record for a `T`.
    ///
    /// Java counterpart: `KafkaProtobufSerde` with `specific.protobuf.value.type`.
    #[cfg(feature = "protobuf")]
    #[must_use]
    pub fn protobuf<T: prost::Message + Default + 'static>(&self, schema: Schema, indexes: &[u16]) -> Registered<T> {
        let reading = Registered::reading(self, "protobuf", |topic, _id, mut bytes| {
            let mut next = || crate::zigzag::read(&mut bytes).filter(|number| *number >= 0);
            let skipped = next().and_then(|count| (0..count).try_for_each(|_| next().map(drop)));
            skipped.ok_or_else(|| convert::<T>("no message indexes follow the schema's id"))?;
            crate::Protobuf::new().deserialize(topic, Some(bytes))
        });
        // The first message, the usual case, is written as a list of none.
        let indexes = if indexes == [0] { &[] } else { indexes };
        let mut written = Vec::new();
        for number in std::iter::once(indexes.len()).chain(indexes.iter().map(|index| usize::from(*index))) {
            // Doubled, it is in zigzag form. A `Vec` always has room.
            let _ = prost::encode_length_delimiter(2 * number, &mut written);
        }
        reading.writing(schema, written, crate::Protobuf::new())
    }
}

impl<T: 'static> Registered<T> {
    /// Another subject than `TOPIC-value`. A serde does not know whether it is one of keys: say so here.
    #[must_use]
    pub fn subject(self, subject: SubjectNameStrategy) -> Self {
        Registered {
            subject,
            ids: Arc::default(),
            ..self
        }
    }

    /// The id that this serde writes to a topic, registered now if need be. Called before the start, it finds an incompatible schema before
    /// the first record does.
    ///
    /// # Errors
    /// Those of [`SchemaRegistry::id`]; a serde that only reads.
    pub fn id_for(&self, topic: &str) -> Result<u32, SerdeError> {
        let schema = &self.writer(topic)?.schema;
        Ok(self
            .ids
            .get_or(topic, || self.registry.id(&self.subject.of(topic), schema))?)
    }

    pub(crate) fn reading(
        registry: &SchemaRegistry,
        format: &'static str,
        read: impl Fn(&str, u32, &[u8]) -> Result<T, SerdeError> + Send + Sync + 'static,
    ) -> Self {
        Registered {
            registry: registry.clone(),
            format,
            subject: SubjectNameStrategy::default(),
            ids: Arc::default(),
            read: Arc::new(read),
            writing: None,
        }
    }

    pub(crate) fn writing(mut self, schema: Schema, indexes: Vec<u8>, serde: impl Serde<T>) -> Self {
        let serde = Arc::new(serde);
        self.writing = Some(Arc::new(Writing { schema, indexes, serde }));
        self
    }

    fn writer(&self, topic: &str) -> Result<&Writing<T>, SerdeError> {
        self.writing.as_deref().ok_or_else(|| SerdeError::Unavailable {
            message: format!("a serde without a schema of its own can't write to {topic}: name another one there"),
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
        match not_null::<T>(bytes)?.split_first_chunk() {
            // Ids are Java's positive ints. Asked for a larger one a registry refuses the question, and garbage would stop the thread.
            Some((&[MAGIC, a @ 0..0x80, b, c, d], value)) => {
                (self.read)(topic, u32::from_be_bytes([a, b, c, d]), value)
            }
            _ => Err(convert::<T>(
                "the bytes do not begin with a zero and the id of a schema",
            )),
        }
    }

    fn format(&self) -> String {
        format!("registry({})", self.format)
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
        }
    }
}

impl<T> std::fmt::Debug for Registered<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Registered({}, {:?})", self.format, self.subject)
    }
}
