//! Protobuf in the registry's wire format. Indexes after the schema id locate the message in the writer's file.

use streams_core::{Serde, SerdeError};

use super::proto_file::ProtoFile;
use super::{Decoded, Frame, Likeness, Registered, Schema, SchemaRegistry, SchemaType, Writers};
use crate::errors::convert;
use crate::{Protobuf, zigzag};

impl SchemaRegistry {
    /// Returns a Protobuf serde in the registry's wire format.
    ///
    /// `indexes` locates `T` in the file: `[0]` is the first message, `[1, 0]` the first one nested in the second.
    ///
    /// A record of another message is a deserialization error; [`OneOf`](super::OneOf) reads several. Messages are compared
    /// by name, and by package if both files declare one, so a writer's file may list them in another order.
    ///
    /// Java counterpart: `KafkaProtobufSerde` with `specific.protobuf.value.type`.
    #[must_use]
    pub fn protobuf<T: prost::Message + Default + 'static>(&self, schema: Schema, indexes: &[u16]) -> Registered<T> {
        let own = OwnMessage::new(self, &schema, indexes);
        let reading = Registered::reading(self, "protobuf", move |frame| {
            let Some((indexes, bytes)) = split_indexes(frame.bytes) else {
                return Err(convert::<T>(
                    "the Protobuf message indexes after the schema id are missing or invalid",
                ));
            };
            match own.other_name::<T>(frame, indexes)? {
                Some(name) => Ok(Decoded::Other(name)),
                None => Protobuf::new()
                    .deserialize(frame.topic, Some(bytes))
                    .map(Decoded::Value),
            }
        });
        // The common case, the first message, is encoded as an empty list.
        let indexes = if indexes == [0] { &[] } else { indexes };
        let mut written = Vec::new();
        for number in std::iter::once(indexes.len()).chain(indexes.iter().map(|index| usize::from(*index))) {
            zigzag::write(number as i64, &mut written);
        }
        reading.writing(schema, written, Protobuf::new())
    }
}

/// The message that a serde reads.
struct OwnMessage {
    indexes: Vec<i64>,
    package: String,
    /// `None` if the application's file has no message at the indexes.
    name: Option<String>,
    writers: Writers<ProtoFile>,
}

impl OwnMessage {
    fn new(registry: &SchemaRegistry, schema: &Schema, indexes: &[u16]) -> Self {
        let file = ProtoFile::parse(&schema.text);
        let mut indexes = Vec::from_iter(indexes.iter().map(|index| i64::from(*index)));
        if indexes.is_empty() {
            indexes.push(0);
        }
        OwnMessage {
            name: file.message(indexes.iter().copied()).map(str::to_owned),
            package: file.package,
            indexes,
            writers: Writers::new(registry, SchemaType::Protobuf),
        }
    }

    /// Returns the name of the record's message, if it is not this one.
    fn other_name<T>(&self, frame: &Frame<'_>, indexes: Indexes<'_>) -> Result<Option<String>, SerdeError> {
        if frame.is_own_row() {
            return Ok(None);
        }
        let Some(own) = &self.name else {
            let is_own = indexes.clone().eq(self.indexes.iter().copied());
            return Ok((!is_own).then(|| "(a message with other indexes)".to_owned()));
        };
        let file = self.writers.get::<T>(frame, |registry, schema| {
            let file = ProtoFile::parse(&schema.text);
            if file.has_messages() || schema.references.len() != 1 {
                return Ok(file);
            }
            // The indexes of a file that only re-exports another one refer to that.
            let imported = registry.referenced_by(&schema)?;
            Ok(imported.first().map_or(file, |schema| ProtoFile::parse(&schema.text)))
        })?;
        let Some(name) = file.message(indexes) else {
            return Err(convert::<T>(format!(
                "schema {} has no message at the record's indexes",
                frame.id
            )));
        };
        let likeness = if name != own {
            Likeness::Other
        } else if file.package == self.package {
            Likeness::Same
        } else if file.package.is_empty() || self.package.is_empty() {
            Likeness::Similar
        } else {
            Likeness::Other
        };
        let full_name = || format!("{}.{name}", file.package).trim_start_matches('.').to_owned();
        Ok((!frame.accepts(likeness)).then(full_name))
    }
}

/// Encoded message indexes.
#[derive(Clone)]
struct Indexes<'a>(&'a [u8]);

impl Iterator for Indexes<'_> {
    type Item = i64;

    fn next(&mut self) -> Option<i64> {
        zigzag::read(&mut self.0)
    }
}

/// Returns the indexes, and the bytes after them.
fn split_indexes(mut bytes: &[u8]) -> Option<(Indexes<'_>, &[u8])> {
    let count = u64::try_from(zigzag::read(&mut bytes)?).ok()?;
    if count == 0 {
        return Some((Indexes(&[0]), bytes));
    }
    let mut rest = bytes;
    for _ in 0..count {
        zigzag::read(&mut rest).filter(|index| *index >= 0)?;
    }
    Some((Indexes(bytes.get(..bytes.len() - rest.len())?), rest))
}
