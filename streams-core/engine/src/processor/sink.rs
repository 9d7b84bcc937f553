//! The sink node: serializes keys and values, and chooses the topic and partition.

mod schema_headers;
mod writer;

use std::rc::Rc;
use std::sync::Arc;

use super::dropped::released::RowBytes;
use super::node::{AnyNode, Downstream, NodeBuilder, NodeFactory};
use super::user::{GuardedSerde, guard_serde};
use super::{RecordContext, TaskContext};
use crate::Record;
use crate::error::{ProcessResult, TopologyError};
use crate::serde::{Format, SerdeError, SharedSerde};
use crate::stores::StoreSerdes;
use crate::stores::key_check::{KeyCheck, rewrite_with};
use crate::topics::SourceTopic;
use schema_headers::SchemaHeaders;
use writer::{Destination, Outgoing, Writer};

/// Which partitions a record goes to. Java: the `Optional<Set<Integer>>` of `StreamPartitioner.partitions`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Partitions {
    /// By murmur2 of the key's bytes, as without a partitioner.
    Default,
    /// One specific partition.
    One(i32),
    /// One copy to each listed partition. An empty list drops the record.
    Each(Vec<i32>),
}

/// A custom partitioner, called with `(topic, key, value, partition count of the topic)`.
pub type SinkPartitioner<K, V> = Arc<dyn Fn(&str, &K, &V, i32) -> Partitions + Send + Sync>;

type TopicChooser<K, V> = dyn Fn(&K, &V, &RecordContext) -> String + Send + Sync;

/// Where a sink writes.
pub enum SinkTarget<K, V> {
    /// One topic.
    Fixed(SourceTopic),
    /// A topic chosen per record. The context is the source record's, with this record's event time and headers.
    Chosen(Arc<TopicChooser<K, V>>),
}

impl<K, V> Clone for SinkTarget<K, V> {
    fn clone(&self) -> Self {
        match self {
            SinkTarget::Fixed(topic) => SinkTarget::Fixed(topic.clone()),
            SinkTarget::Chosen(chooser) => SinkTarget::Chosen(Arc::clone(chooser)),
        }
    }
}

/// A factory for sink nodes with keys `K` and values `V`.
pub struct TypedSink<K, V> {
    /// The topic.
    pub target: SinkTarget<K, V>,
    /// The key serde.
    pub key: SharedSerde<K>,
    /// The value serde.
    pub value: SharedSerde<V>,
    /// The partitioner. `None` uses the key's murmur2 hash, and lets the client choose for a null key.
    pub partitioner: Option<SinkPartitioner<K, V>>,
}

impl<K: 'static, V: 'static> NodeFactory for TypedSink<K, V> {
    fn written(&self) -> Option<(Format, Format)> {
        Some((Format::of(&*self.key), Format::of(&*self.value)))
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        Some(StoreSerdes::of(&self.key, &self.value))
    }

    fn has_partitioner(&self) -> bool {
        self.partitioner.is_some()
    }

    fn sends_copies(&self, topic: &str, key: &[u8], value: Option<&[u8]>, count: i32) -> bool {
        let chosen = self.partitioner.as_ref().and_then(|partitioner| {
            let (key, value) = (
                self.key.deserialize(topic, Some(key)),
                self.value.deserialize(topic, value),
            );
            Some(partitioner(topic, &key.ok()?, &value.ok()?, count))
        });
        matches!(chosen, Some(Partitions::Each(partitions)) if partitions.len() > 1)
    }

    fn writing_to(&self, topic: &SourceTopic) -> Option<Arc<dyn NodeFactory>> {
        Some(Arc::new(TypedSink {
            target: SinkTarget::Fixed(topic.clone()),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            partitioner: self.partitioner.clone(),
        }))
    }

    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        builder.context().add_serde(&self.key);
        builder.context().add_serde(&self.value);
        let schema_headers = SchemaHeaders::new(&self.key.format(), &self.value.format());
        let writer = Writer::new(builder, self.partitioner.is_some(), schema_headers);
        let target = match &self.target {
            SinkTarget::Fixed(topic) => {
                Target::Fixed(writer.destination(builder.context(), topic, KeyCheck::of::<K>()))
            }
            SinkTarget::Chosen(chooser) => Target::Chosen(Arc::clone(chooser)),
        };
        Ok(AnyNode::new(Rc::new(Sink {
            writer,
            target,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            partitioner: self.partitioner.clone(),
        })))
    }
}

enum Target<K, V> {
    Fixed(Destination),
    Chosen(Arc<TopicChooser<K, V>>),
}

struct Sink<K, V> {
    writer: Writer,
    target: Target<K, V>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    partitioner: Option<SinkPartitioner<K, V>>,
}

impl<K: 'static, V: 'static> Downstream<K, V> for Sink<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let (key, value) = (record.key, record.value);
        let typed = TypedRecord { sink: self, key, value };
        let record = record.with_key(&()).with_value(&typed as &dyn Outgoing);
        match &self.target {
            Target::Fixed(to) => self.writer.write(cx, to, record),
            Target::Chosen(chooser) => self
                .writer
                .write_to_chosen(cx, &|context| chooser(key, value, context), record),
        }
    }
}

struct TypedRecord<'a, K, V> {
    sink: &'a Sink<K, V>,
    key: &'a K,
    value: &'a V,
}

impl<K: 'static, V: 'static> Outgoing for TypedRecord<'_, K, V> {
    fn write_key(&self, topic: &str, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.sink.key.serialize_guarded(topic, self.key, out)
    }

    fn write_value(&self, topic: &str, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        guard_serde::<V, _>(|| match &self.sink.target {
            Target::Fixed(to) if to.is_internal => self.sink.value.serialize(topic, self.value, out),
            _ => self.sink.value.serialize_output(topic, self.value, out),
        })
    }

    fn partition_bytes<'k>(&self, key: &'k [u8]) -> &'k [u8] {
        self.sink.key.partition_bytes(key)
    }

    fn rewrite_key(&self, topic: &str, key: &[u8]) -> Option<Vec<u8>> {
        rewrite_with(&self.sink.key, topic, key)
    }

    fn partitions(&self, topic: &str, count: i32) -> Partitions {
        match &self.sink.partitioner {
            Some(partitioner) => partitioner(topic, self.key, self.value, count),
            None => Partitions::Default,
        }
    }

    fn row_bytes(&self, topic: &str) -> Option<RowBytes> {
        RowBytes::of(topic, &*self.sink.key, self.key, &*self.sink.value, Some(self.value))
    }
}
