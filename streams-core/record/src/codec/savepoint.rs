//! The records in a chunk of a savepoint, before compression. Each has:
//!
//! | field | encoding |
//! |---|---|
//! | topic, partition | two varints; the topic is a position in the savepoint's index |
//! | offset, timestamp | two varints: the differences from the previous record, or from 0 |
//! | key, value | each a varint length, or -1 for null, and the bytes |
//! | headers | a count, then each name and value like a key |

use super::io::{CodecError, Reader, invalid, put_field, put_length, put_varint, put_varlong};
use crate::fetch::FetchedRecord;

const WHAT: &str = "chunk of a savepoint";

/// A record of a savepoint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SavedRecord<'a> {
    /// The position of its topic in the index.
    pub topic: usize,
    /// Its partition.
    pub partition: i32,
    /// Its offset when it was saved.
    pub offset: i64,
    /// In milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The key.
    pub key: Option<&'a [u8]>,
    /// The value.
    pub value: Option<&'a [u8]>,
    /// The name and the value of each header.
    pub headers: Vec<(&'a str, Option<&'a [u8]>)>,
}

/// Builds a chunk.
#[derive(Debug, Default)]
pub struct ChunkEncoder {
    bytes: Vec<u8>,
    offset: i64,
    timestamp_ms: i64,
}

impl ChunkEncoder {
    /// Appends a record.
    pub fn push(&mut self, topic: usize, partition: i32, record: &FetchedRecord<'_>) {
        let out = &mut self.bytes;
        put_length(topic, out);
        put_varint(partition, out);
        put_varlong(record.offset.wrapping_sub(self.offset), out);
        put_varlong(record.timestamp_ms.wrapping_sub(self.timestamp_ms), out);
        put_field(record.key, out);
        put_field(record.value, out);
        put_length(record.headers.clone().count(), out);
        for (name, value) in record.headers.clone() {
            put_field(Some(name.as_bytes()), out);
            put_field(value, out);
        }
        (self.offset, self.timestamp_ms) = (record.offset, record.timestamp_ms);
    }

    /// Returns the chunk.
    #[must_use]
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Starts the next chunk.
    pub fn clear(&mut self) {
        self.bytes.clear();
        (self.offset, self.timestamp_ms) = (0, 0);
    }
}

/// Reads a chunk.
pub struct ChunkDecoder<'a> {
    reader: Reader<'a>,
    record: SavedRecord<'a>,
}

impl<'a> ChunkDecoder<'a> {
    /// Starts at the first record.
    #[must_use]
    pub fn new(chunk: &'a [u8]) -> Self {
        ChunkDecoder {
            reader: Reader::new(WHAT, chunk),
            record: SavedRecord::default(),
        }
    }

    /// Returns the next record, or `None` at the end.
    ///
    /// # Errors
    /// Fails if the chunk is malformed.
    pub fn next_record(&mut self) -> Result<Option<&SavedRecord<'a>>, CodecError> {
        let ChunkDecoder { reader, record } = self;
        if reader.is_empty() {
            return Ok(None);
        }
        let topic = reader.varint()?;
        record.topic = usize::try_from(topic).map_err(|_| invalid(WHAT, "a topic's number is negative"))?;
        record.partition = reader.varint()?;
        record.offset = record.offset.wrapping_add(reader.varlong()?);
        record.timestamp_ms = record.timestamp_ms.wrapping_add(reader.varlong()?);
        record.key = reader.field()?;
        record.value = reader.field()?;
        record.headers.clear();
        for _ in 0..reader.varint()? {
            let length = reader.varint()?;
            let name = reader.utf8(reader.length(length)?)?;
            record.headers.push((name, reader.field()?));
        }
        Ok(Some(record))
    }
}
