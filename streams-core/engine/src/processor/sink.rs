//! The sink node: serializes keys and values, and chooses the topic and partition.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use super::dropped::loss::{Failure, Loss, lose};
use super::dropped::released::RowBytes;
use super::node::{AnyNode, Downstream, NodeBuilder, NodeFactory};
use super::user::{ask_handler, guard_serde};
use super::{Decision, DropReason, ErrorStage, OutputTopic, RecordContext, TaskContext};
use crate::Record;
use crate::codec::SOURCE_TIME_HEADER;
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::{Direction, NodeMeter, TopicMeter, header_bytes};
use crate::murmur2::partition_for_key;
use crate::output::ANY_PARTITION;
use crate::serde::{Format, SerdeError, SharedSerde};
use crate::stores::key_check::{KeyCheck, rewrite_with};
use crate::topology::{SourceTopic, TopologyError};

/// Which partitions a record goes to. Java: the `Optional<Set<Integer>>` of `StreamPartitioner.partitions`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Partitions {
    /// By murmur2 of the key's bytes, as without a partitioner.
    Default,
    /// One specific partition.
    One(i32),
    /// One copy to each listed partition. An empty list drops and counts the record.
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
        let name = builder.name();
        let topics = Arc::clone(builder.context().topics());
        let target = match &self.target {
            SinkTarget::Chosen(chooser) => Target::Chosen(Arc::clone(chooser)),
            SinkTarget::Fixed(topic) => {
                let full: Arc<str> = if topic.internal {
                    topics.internal(&topic.name).into()
                } else {
                    Arc::clone(&topic.name)
                };
                let partitions = topics.partitions(&full);
                let output = builder.context().output_topic(&full);
                Target::Fixed(full, output, partitions)
            }
        };
        let is_ordered = matches!(&target, Target::Fixed(topic, ..) if builder.context().is_ordered_topic(topic));
        let timeline = builder.context().source.timeline_of(&name);
        // The store would reject an unstable key too, but only after it was committed to the wrong partition.
        let checks_keys = match &target {
            Target::Fixed(topic, _, Some(2..)) if self.partitioner.is_none() => {
                builder.context().stateful_topics.contains(topic)
            }
            _ => false,
        };
        let meters = &builder.context().meters;
        let meter = meters.node(&name);
        let written = match &target {
            Target::Fixed(topic, ..) => Some(meters.topic(&name, topic, Direction::Produced)),
            Target::Chosen(_) => None,
        };
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        let partitioner = self.partitioner.clone();
        Ok(AnyNode::new(Rc::new(Sink {
            name,
            is_internal: matches!(&self.target, SinkTarget::Fixed(topic) if topic.internal),
            is_ordered,
            timeline,
            target,
            key,
            value,
            partitioner,
            keys: checks_keys.then(KeyCheck::of::<K>),
            buffers: RefCell::default(),
            meter,
            written,
        })))
    }
}

/// The approximate memory of a record in a reorder buffer beyond its key, value and headers, in bytes.
const BUFFERED_OVERHEAD: u64 = 160;

enum Target<K, V> {
    /// The full name, its number in the outbox and, where it is known, the partition count.
    Fixed(Arc<str>, OutputTopic, Option<i32>),
    Chosen(Arc<TopicChooser<K, V>>),
}

#[derive(Default)]
struct Buffers {
    key: Vec<u8>,
    value: Vec<u8>,
}

struct Sink<K, V> {
    name: Arc<str>,
    is_internal: bool,
    /// Its records carry their source time.
    is_ordered: bool,
    timeline: crate::topology::Timeline,
    target: Target<K, V>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    partitioner: Option<SinkPartitioner<K, V>>,
    /// Set if the bytes of a key decide which stores receive its records.
    keys: Option<KeyCheck>,
    buffers: RefCell<Buffers>,
    meter: Rc<NodeMeter>,
    /// The meter of the fixed topic. The meter of a dynamically chosen topic is looked up.
    written: Option<Rc<TopicMeter>>,
}

impl<K: 'static, V: 'static> Downstream<K, V> for Sink<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match &self.target {
            Target::Fixed(topic, output, partitions) => self.write(cx, (topic, *output), *partitions, record),
            Target::Chosen(chooser) => {
                let mut context = cx.record_context().without_raw();
                context.timestamp_ms = record.timestamp_ms;
                context.headers = record.headers.clone();
                let topic = cx.call_user(&self.name, || chooser(record.key, record.value, &context))?;
                let Some(topic) = topic else { return Ok(()) };
                let partitions = cx.partitions(&topic);
                let output = cx.output_topic(&topic);
                self.write(cx, (&topic, output), partitions, record)
            }
        }
    }
}

impl<K: 'static, V: 'static> Sink<K, V> {
    fn write(
        &self,
        cx: &mut TaskContext,
        topic: (&str, OutputTopic),
        count: Option<i32>,
        record: Record<'_, K, V>,
    ) -> ProcessResult {
        let mut buffers = self.buffers.take();
        let result = match cx.traces.tracing {
            None => self.write_with(cx, topic, count, record, &mut buffers),
            Some(_) => cx.send_traced(topic.0, record.headers, |cx, headers| {
                self.write_with(cx, topic, count, record.with_headers(headers), &mut buffers)
            }),
        };
        *self.buffers.borrow_mut() = buffers;
        result
    }

    fn write_with(
        &self,
        cx: &mut TaskContext,
        (topic, output): (&str, OutputTopic),
        count: Option<i32>,
        record: Record<'_, K, V>,
        buffers: &mut Buffers,
    ) -> ProcessResult {
        buffers.key.clear();
        buffers.value.clear();
        let mut serialize = || guard_serde::<K, _>(|| self.key.serialize(topic, record.key, &mut buffers.key));
        let serialized = match &self.keys {
            Some(keys) => keys.observe(serialize),
            None => serialize(),
        };
        let key = match serialized {
            Ok(present) => present.then_some(&*buffers.key),
            Err(error) => return self.unwritable(cx, topic, "key", error),
        };
        if let (Some(keys), Some(key)) = (&self.keys, key) {
            // The type is at fault, not the record, so no handler may skip it.
            keys.verify(self.key.partition_bytes(key), || rewrite_with(&self.key, topic, key))
                .map_err(|source| self.serialize_error(cx, topic, "key", source))?;
        }
        let value = match guard_serde::<V, _>(|| match self.is_internal {
            true => self.value.serialize(topic, record.value, &mut buffers.value),
            false => self.value.serialize_output(topic, record.value, &mut buffers.value),
        }) {
            Ok(present) => present.then_some(&*buffers.value),
            Err(error) => return self.unwritable(cx, topic, "value", error),
        };
        let count = match count {
            None => self.request_count(cx, topic, key)?,
            known => known,
        };
        let by_key = match (key, count) {
            (Some(key), Some(count)) => partition_for_key(self.key.partition_bytes(key), count),
            _ => ANY_PARTITION,
        };
        let chosen = match (&self.partitioner, count) {
            (Some(partitioner), Some(count)) => {
                match cx.call_user(&self.name, || partitioner(topic, record.key, record.value, count))? {
                    Some(chosen) => chosen,
                    None => return Ok(()),
                }
            }
            _ => Partitions::Default,
        };
        let source_time = self.is_ordered.then(|| cx.source_time_header(self.timeline));
        let headers = || {
            let own = record
                .headers
                .iter()
                .map(|header| (&*header.key, header.value.as_deref()));
            own.chain(
                source_time
                    .as_ref()
                    .map(|value| (SOURCE_TIME_HEADER, Some(value.as_slice()))),
            )
        };
        let payload = key.map_or(0, <[u8]>::len) + value.map_or(0, <[u8]>::len) + header_bytes(record.headers);
        let copies = match &chosen {
            Partitions::Default | Partitions::One(_) => 1,
            Partitions::Each(partitions) => partitions.len() as u64,
        };
        self.count(cx, topic, copies, payload, record.timestamp_ms);
        if self.is_ordered {
            cx.source.written_bytes += copies * (payload as u64 + BUFFERED_OVERHEAD);
        } else {
            cx.source.has_results = true;
        }
        let timestamp_ms = match self.is_internal {
            true => record.timestamp_ms,
            false => cx.output_timestamp_ms(topic, record.timestamp_ms),
        };
        match chosen {
            Partitions::Default => cx.emit_on(output, by_key, timestamp_ms, key, value, headers()),
            Partitions::One(partition) => cx.emit_on(output, partition, timestamp_ms, key, value, headers()),
            Partitions::Each(partitions) if partitions.is_empty() => {
                let serialize = |_: &str| RowBytes::of(topic, &*self.key, record.key, &*self.value, Some(record.value));
                lose(
                    cx,
                    Loss::new(&self.name, DropReason::NoPartition).or_serialized(&serialize),
                )
            }
            Partitions::Each(partitions) => partitions
                .into_iter()
                .try_for_each(|partition| cx.emit_on(output, partition, timestamp_ms, key, value, headers())),
        }
    }

    /// Requests the partition count if the sink needs it. The client knows every topic's count and partitions by the
    /// entire key; any other partitioning needs the count here.
    fn request_count(&self, cx: &TaskContext, topic: &str, key: Option<&[u8]>) -> ProcessResult<Option<i32>> {
        let by_part = key.is_some_and(|key| self.key.partition_bytes(key).len() != key.len());
        if self.partitioner.is_none() && !by_part {
            return Ok(None);
        }
        match cx.topics().request_partitions(topic)? {
            None if self.partitioner.is_some() => Err(Box::new(Error::Topics {
                message: format!(
                    "the partitioner of node {} in task {} needs the partition count of topic {topic}, which does not \
                     exist: create it, or correct its name in the topology",
                    self.name,
                    cx.task()
                ),
            })),
            count => Ok(count),
        }
    }

    fn count(&self, cx: &TaskContext, topic: &str, copies: u64, payload: usize, timestamp_ms: i64) {
        if copies == 0 {
            return;
        }
        match &self.written {
            Some(meter) => meter.count(copies, payload),
            None => cx
                .meters
                .topic(&self.name, topic, Direction::Produced)
                .count(copies, payload),
        }
        // A record with a future timestamp counts as zero latency.
        self.meter
            .e2e_ms
            .note(u64::try_from(cx.now_ms - timestamp_ms).unwrap_or(0));
    }

    #[cold]
    fn unwritable(&self, cx: &mut TaskContext, topic: &str, what: &'static str, source: SerdeError) -> ProcessResult {
        if let Some(stop) = Error::if_unavailable(cx.task(), cx.place(), &source) {
            return Err(stop);
        }
        cx.note_failure(ErrorStage::Production, Some(&self.name), &source);
        let handlers = Arc::clone(cx.handlers());
        let context = cx.error_context(Some(&self.name));
        let ask = || handlers.production.handle_serialization(&context, topic, &source);
        let response = ask_handler(ask, Decision::Fail.into());
        let failure = Failure {
            node: Some(&self.name),
            reason: DropReason::Unwritable,
            class: "SerializationException",
            message: &source.to_string(),
        };
        cx.follow_handler(failure, &response)?;
        match response.decision {
            Decision::Resume => Ok(()),
            Decision::Fail => Err(self.serialize_error(cx, topic, what, source)),
        }
    }

    fn serialize_error(&self, cx: &TaskContext, topic: &str, what: &'static str, source: SerdeError) -> Box<Error> {
        Box::new(Error::Serialize {
            what,
            node: self.name.to_string(),
            task: cx.task(),
            topic: topic.to_owned(),
            place: Some(cx.place()),
            source,
        })
    }
}
