//! The description of a record that is larger than its topic or the producer accepts.

use std::fmt;

use crate::TopicPartition;
use crate::murmur2::murmur2;

/// librdkafka's name for the error.
pub const TOO_LARGE: &str = "MSG_SIZE_TOO_LARGE";

/// Whose bound a record is above.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bound {
    /// The topic's limit.
    Topic,
    /// This client's limit.
    Client,
}

/// A record that was not written.
#[derive(Debug)]
pub struct TooLarge {
    /// The record's destination.
    pub topic_partition: TopicPartition,
    /// The size in bytes of a batch with only this record; `None` if a field exceeds Kafka's maximum length.
    pub bytes: Option<usize>,
    /// The maximum batch size in bytes.
    pub max_bytes: usize,
    /// The source of the limit.
    pub bound: Bound,
    /// Length and murmur2 of the key's bytes; `None` = a null key.
    pub key: Option<(usize, i32)>,
}

impl TooLarge {
    /// Returns a key's length and hash, which identify it without revealing its content.
    pub fn digest(key: Option<&[u8]>) -> Option<(usize, i32)> {
        key.map(|key| (key.len(), murmur2(key)))
    }
}

impl fmt::Display for TooLarge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (topic, max_bytes) = (&self.topic_partition.topic, self.max_bytes);
        match self.bytes {
            Some(bytes) => write!(f, "its size is {bytes} bytes as a single-record batch, but ")?,
            None => f.write_str("one of its fields exceeds Kafka's limit of 2147483647 bytes")?,
        }
        match self.bound {
            _ if self.bytes.is_none() => {}
            Bound::Topic => write!(f, "topic {topic} accepts at most {max_bytes} (max.message.bytes)")?,
            Bound::Client => write!(f, "this client accepts at most {max_bytes} (producer.max.request.size)")?,
        }
        match self.key {
            Some((length, hash)) => write!(f, "; its key has {length} bytes and murmur2 hash {hash}"),
            None => f.write_str("; its key is null"),
        }
    }
}
