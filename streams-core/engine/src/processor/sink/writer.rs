//! The part of a sink that does not depend on its types, so that applications do not compile it again.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use super::{Partitions, SchemaHeaders};
use crate::Record;
use crate::codec::SOURCE_TIME_HEADER;
use crate::error::{Error, ProcessResult};
use crate::metrics::meters::{Direction, NodeMeter, TopicMeter, header_bytes};
use crate::murmur2::partition_for_key;
use crate::output::ANY_PARTITION;
use crate::processor::dropped::loss::{Failure, Loss, lose};
use crate::processor::dropped::released::RowBytes;
use crate::processor::user::ask_handler;
use crate::processor::{
    Decision, DropReason, ErrorStage, NodeBuilder, OutputTopic, RecordContext, TaskContext, operator,
};
use crate::serde::SerdeError;
use crate::stores::key_check::KeyCheck;
use crate::topics::SourceTopic;

/// A record's key and value, with the serdes and functions of its sink.
pub(super) trait Outgoing {
    /// Returns `false` for null.
    fn write_key(&self, topic: &str, out: &mut Vec<u8>) -> Result<bool, SerdeError>;
    /// Returns `false` for null.
    fn write_value(&self, topic: &str, out: &mut Vec<u8>) -> Result<bool, SerdeError>;
    fn partition_bytes<'k>(&self, key: &'k [u8]) -> &'k [u8];
    fn rewrite_key(&self, topic: &str, key: &[u8]) -> Option<Vec<u8>>;
    /// Calls the user's partitioner.
    fn partitions(&self, topic: &str, count: i32) -> Partitions;
    fn row_bytes(&self, topic: &str) -> Option<RowBytes>;
}

type OutgoingRecord<'a> = Record<'a, (), dyn Outgoing + 'a>;

/// The approximate memory of a record in a reorder buffer beyond its key, value and headers, in bytes.
const BUFFERED_OVERHEAD: u64 = 160;

/// The topic that a record goes to.
pub(super) struct Destination {
    /// The full name.
    topic: String,
    output: OutputTopic,
    /// The partition count, where it is known.
    partitions: Option<i32>,
    pub(super) is_internal: bool,
    /// Its records carry their source time.
    is_ordered: bool,
    /// Set if the bytes of a key decide which stores receive its records.
    keys: Option<KeyCheck>,
    /// The meter of a fixed topic. That of a chosen topic is looked up.
    meter: Option<Rc<TopicMeter>>,
}

#[derive(Default)]
struct Buffers {
    key: Vec<u8>,
    value: Vec<u8>,
}

pub(super) struct Writer {
    name: Arc<str>,
    timeline: crate::order::Timeline,
    has_partitioner: bool,
    schema_headers: SchemaHeaders,
    buffers: RefCell<Buffers>,
    meter: Rc<NodeMeter>,
}

impl Writer {
    pub(super) fn new(builder: &mut NodeBuilder<'_>, has_partitioner: bool, schema_headers: SchemaHeaders) -> Self {
        let name = builder.name();
        let cx = builder.context();
        Writer {
            timeline: cx.source.timeline_of(&name),
            has_partitioner,
            schema_headers,
            buffers: RefCell::default(),
            meter: cx.meters.node(&name),
            name,
        }
    }

    /// Returns the destination of a sink that always writes to `fixed`.
    pub(super) fn destination(&self, cx: &mut TaskContext, fixed: &SourceTopic, keys: KeyCheck) -> Destination {
        let topic: Arc<str> = if fixed.internal {
            operator::topics(cx).internal(&fixed.name).into()
        } else {
            Arc::clone(&fixed.name)
        };
        let partitions = operator::topics(cx).partitions(&topic);
        // The store would reject an unstable key too, but only after it was committed to the wrong partition.
        let checks_keys =
            matches!(partitions, Some(2..)) && !self.has_partitioner && cx.stateful_topics.contains(&topic);
        Destination {
            output: operator::output_topic(cx, &topic),
            partitions,
            is_internal: fixed.internal,
            is_ordered: cx.is_ordered_topic(&topic),
            keys: checks_keys.then_some(keys),
            meter: Some(cx.meters.topic(&self.name, &topic, Direction::Produced)),
            topic: topic.to_string(),
        }
    }

    /// Writes the record to the topic that the user's function chooses.
    pub(super) fn write_to_chosen(
        &self,
        cx: &mut TaskContext,
        choose: &dyn Fn(&RecordContext) -> String,
        record: OutgoingRecord<'_>,
    ) -> ProcessResult {
        let mut context = cx.record_context().without_raw();
        context.timestamp_ms = record.timestamp_ms;
        context.headers = record.headers.clone();
        let Some(topic) = operator::call_user(cx, &self.name, || choose(&context))? else {
            return Ok(());
        };
        let to = Destination {
            partitions: cx.partitions(&topic),
            output: operator::output_topic(cx, &topic),
            is_internal: false,
            is_ordered: false,
            keys: None,
            meter: None,
            topic,
        };
        self.write(cx, &to, record)
    }

    pub(super) fn write(&self, cx: &mut TaskContext, to: &Destination, record: OutgoingRecord<'_>) -> ProcessResult {
        let mut buffers = self.buffers.take();
        let result = match cx.traces.tracing {
            None => self.write_with(cx, to, record, &mut buffers),
            Some(_) => cx.send_traced(&to.topic, record.headers, |cx, headers| {
                self.write_with(cx, to, record.with_headers(headers), &mut buffers)
            }),
        };
        *self.buffers.borrow_mut() = buffers;
        result
    }

    fn write_with(
        &self,
        cx: &mut TaskContext,
        to: &Destination,
        record: OutgoingRecord<'_>,
        buffers: &mut Buffers,
    ) -> ProcessResult {
        let (topic, output) = (&*to.topic, to.output);
        buffers.key.clear();
        buffers.value.clear();
        let mut serialize = || record.value.write_key(topic, &mut buffers.key);
        let serialized = match &to.keys {
            Some(keys) => keys.observe(serialize),
            None => serialize(),
        };
        let key = match serialized {
            Ok(present) => present.then_some(&*buffers.key),
            Err(error) => return self.unwritable(cx, topic, "key", error),
        };
        if let (Some(keys), Some(key)) = (&to.keys, key) {
            // The type is at fault, not the record, so no handler may skip it.
            keys.verify(record.value.partition_bytes(key), || {
                record.value.rewrite_key(topic, key)
            })
            .map_err(|source| self.serialize_error(cx, topic, "key", source))?;
        }
        let value = match record.value.write_value(topic, &mut buffers.value) {
            Ok(present) => present.then_some(&*buffers.value),
            Err(error) => return self.unwritable(cx, topic, "value", error),
        };
        let count = match to.partitions {
            None => self.request_count(cx, topic, key, record.value)?,
            known => known,
        };
        let by_key = match (key, count) {
            (Some(key), Some(count)) => partition_for_key(record.value.partition_bytes(key), count),
            _ => ANY_PARTITION,
        };
        let chosen = match count {
            Some(count) if self.has_partitioner => {
                match operator::call_user(cx, &self.name, || record.value.partitions(topic, count))? {
                    Some(chosen) => chosen,
                    None => return Ok(()),
                }
            }
            _ => Partitions::Default,
        };
        let source_time = to.is_ordered.then(|| cx.source_time_header(self.timeline));
        let fresh;
        let mut own_headers = record.headers;
        if !own_headers.is_empty() {
            fresh = self
                .schema_headers
                .without_stale(own_headers, cx.record_context(), key, value);
            own_headers = fresh.as_ref().unwrap_or(own_headers);
        }
        let headers = || {
            let own = own_headers.iter().map(|header| (&*header.key, header.value.as_deref()));
            own.chain(
                source_time
                    .as_ref()
                    .map(|value| (SOURCE_TIME_HEADER, Some(value.as_slice()))),
            )
        };
        let payload = key.map_or(0, <[u8]>::len) + value.map_or(0, <[u8]>::len) + header_bytes(own_headers);
        let copies = match &chosen {
            Partitions::Default | Partitions::One(_) => 1,
            Partitions::Each(partitions) => partitions.len() as u64,
        };
        self.count(cx, to, copies, payload, record.timestamp_ms);
        if to.is_ordered {
            cx.source.written_bytes += copies * (payload as u64 + BUFFERED_OVERHEAD);
        } else {
            cx.source.has_results = true;
        }
        let timestamp_ms = match to.is_internal {
            true => record.timestamp_ms,
            false => cx.output_timestamp_ms(topic, record.timestamp_ms),
        };
        match chosen {
            Partitions::Default => operator::emit_on(cx, output, by_key, timestamp_ms, key, value, headers()),
            Partitions::One(partition) => operator::emit_on(cx, output, partition, timestamp_ms, key, value, headers()),
            Partitions::Each(partitions) if partitions.is_empty() => {
                let serialize = |_: &str| record.value.row_bytes(topic);
                lose(
                    cx,
                    Loss::new(&self.name, DropReason::NoPartition).or_serialized(&serialize),
                )
            }
            Partitions::Each(partitions) => partitions.into_iter().try_for_each(|partition| {
                operator::emit_on(cx, output, partition, timestamp_ms, key, value, headers())
            }),
        }
    }

    /// Requests the partition count if the sink needs it. The client knows every topic's count and partitions by the
    /// entire key; any other partitioning needs the count here.
    fn request_count(
        &self,
        cx: &TaskContext,
        topic: &str,
        key: Option<&[u8]>,
        record: &dyn Outgoing,
    ) -> ProcessResult<Option<i32>> {
        let by_part = key.is_some_and(|key| record.partition_bytes(key).len() != key.len());
        if !self.has_partitioner && !by_part {
            return Ok(None);
        }
        match operator::topics(cx).request_partitions(topic)? {
            None if self.has_partitioner => Err(Box::new(Error::Topics {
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

    fn count(&self, cx: &TaskContext, to: &Destination, copies: u64, payload: usize, timestamp_ms: i64) {
        if copies == 0 {
            return;
        }
        match &to.meter {
            Some(meter) => meter.count(copies, payload),
            None => cx
                .meters
                .topic(&self.name, &to.topic, Direction::Produced)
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
        let handlers = Arc::clone(operator::handlers(cx));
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
