//! Records, table updates, and the ids of partitions and tasks.

use std::fmt;
use std::sync::Arc;

use crate::Headers;

/// A record as operators receive it. It borrows its contents, so forwarding copies nothing.
///
/// Time is event time in milliseconds since the Unix epoch. Null keys and values are `Option`s in `K` and `V`. Java
/// counterpart: `org.apache.kafka.streams.processor.api.Record`.
#[derive(Debug)]
pub struct Record<'a, K: ?Sized, V: ?Sized> {
    /// The key.
    pub key: &'a K,
    /// The value.
    pub value: &'a V,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The headers.
    pub headers: &'a Headers,
}

impl<K: ?Sized, V: ?Sized> Clone for Record<'_, K, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<K: ?Sized, V: ?Sized> Copy for Record<'_, K, V> {}

impl<'a, K: ?Sized, V: ?Sized> Record<'a, K, V> {
    /// Creates a record without headers.
    pub fn new(key: &'a K, value: &'a V, timestamp_ms: i64) -> Self {
        Record {
            key,
            value,
            timestamp_ms,
            headers: Headers::empty(),
        }
    }

    /// Returns the record with a different key.
    #[must_use]
    pub fn with_key<'b, K2: ?Sized>(self, key: &'b K2) -> Record<'b, K2, V>
    where
        'a: 'b,
    {
        Record {
            key,
            value: self.value,
            timestamp_ms: self.timestamp_ms,
            headers: self.headers,
        }
    }

    /// Returns the record with a different value.
    #[must_use]
    pub fn with_value<'b, V2: ?Sized>(self, value: &'b V2) -> Record<'b, K, V2>
    where
        'a: 'b,
    {
        Record {
            key: self.key,
            value,
            timestamp_ms: self.timestamp_ms,
            headers: self.headers,
        }
    }

    /// Returns the record with a different event time (ms since the Unix epoch).
    #[must_use]
    pub fn with_timestamp(self, timestamp_ms: i64) -> Self {
        Record { timestamp_ms, ..self }
    }

    /// Returns the record with different headers.
    #[must_use]
    pub fn with_headers<'b>(self, headers: &'b Headers) -> Record<'b, K, V>
    where
        'a: 'b,
    {
        Record {
            key: self.key,
            value: self.value,
            timestamp_ms: self.timestamp_ms,
            headers,
        }
    }
}

/// A table update: the new value and, if a downstream operator needs it, the old one. A new value of `None` is a
/// tombstone. Java counterpart: `kstream.internals.Change`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change<V> {
    /// The value after the update; `None` = deleted.
    pub new: Option<V>,
    /// The value before the update; `None` if absent or not requested.
    pub old: Option<V>,
    /// False only for an update of a versioned table that is older than the newest version.
    pub is_latest: bool,
}

impl<V> Change<V> {
    /// Creates an update of the latest version.
    pub fn new(new: Option<V>, old: Option<V>) -> Self {
        Change {
            new,
            old,
            is_latest: true,
        }
    }
}

/// A topic and a partition number.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct TopicPartition {
    /// The topic's full name.
    pub topic: Arc<str>,
    /// The partition number, from 0.
    pub partition: i32,
}

impl TopicPartition {
    /// Creates a topic-partition pair.
    pub fn new(topic: impl Into<Arc<str>>, partition: i32) -> Self {
        TopicPartition {
            topic: topic.into(),
            partition,
        }
    }
}

impl fmt::Display for TopicPartition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.topic, self.partition)
    }
}

/// The id of a task: one partition of one sub-topology. Displayed and ordered as `<subtopology>_<partition>`. Java
/// counterpart: `org.apache.kafka.streams.processor.TaskId`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct TaskId {
    /// The sub-topology's number.
    pub subtopology: u32,
    /// The partition number.
    pub partition: i32,
}

/// The task that updates the global stores, displayed as `global`. No sub-topology has its number.
pub const GLOBAL_TASK: TaskId = TaskId {
    subtopology: u32::MAX,
    partition: 0,
};

impl TaskId {
    /// Creates the id for a partition of a sub-topology.
    #[must_use]
    pub fn new(subtopology: u32, partition: i32) -> Self {
        TaskId { subtopology, partition }
    }

    /// Parses `<subtopology>_<partition>`. Returns `None` for anything else.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (subtopology, partition) = text.split_once('_')?;
        Some(TaskId {
            subtopology: subtopology.parse().ok()?,
            partition: partition.parse().ok()?,
        })
    }
}

impl fmt::Display for TaskId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == GLOBAL_TASK {
            return f.write_str("global");
        }
        write!(f, "{}_{}", self.subtopology, self.partition)
    }
}

/// An offset as it appears in a commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommittedOffset {
    /// The input partition.
    pub topic_partition: TopicPartition,
    /// The next offset to process.
    pub offset: i64,
    /// The leader epoch of the last processed record; -1 when unknown.
    pub leader_epoch: i32,
    /// The partition time and operator clocks, Base64-encoded (`TopicPartitionMetadata`).
    pub metadata: String,
}

/// A group's committed offset, with its leader epoch and metadata.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct GroupOffset {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The next offset to read.
    pub offset: i64,
    /// The leader epoch of the record before it; -1 = unknown.
    pub leader_epoch: i32,
    /// The commit metadata, which carries the stream times of the partition and its operators. May be empty.
    pub metadata: String,
}
