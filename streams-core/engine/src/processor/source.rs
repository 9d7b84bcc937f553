//! The source node: deserializes keys and values, extracts the event time and forwards the record.

use std::any::Any;
use std::cell::{Cell, LazyCell, RefCell};
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use super::dropped::loss::{Failure, Loss, lose};
use super::node::{Children, NodeBuilder, RawRecord, SourceFactory, SourceNode};
use super::rows::{RowReader, TypedRows};
use super::user::{ask_handler, guard_serde};
use super::{Decision, DropReason, ErrorStage, ReadAhead, TaskContext, Upcoming, lend, operator};
use crate::error::{BoxError, Error, FailurePlace, ProcessResult, TopologyError, catch_user};
use crate::fetch::FetchedRecord;
use crate::serde::{Format, SerdeError, SharedSerde};
use crate::stores::StoreSerdes;
use crate::{Headers, Record, TopicPartition};

/// The times from which a record's event time can be chosen, in milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordTimes {
    /// The timestamp that the record carries; negative when it has none.
    pub record_ms: i64,
    /// The highest event time seen in its partition; -1 before the first.
    pub partition_ms: i64,
    /// The wall clock.
    pub now_ms: i64,
}

type Extractor<K, V> = dyn Fn(&K, &V, RecordTimes) -> i64 + Send + Sync;
/// An extractor that can fail.
pub type TryExtractor<K, V> = Arc<dyn Fn(&K, &V, &Headers, RecordTimes) -> Result<i64, BoxError> + Send + Sync>;

/// How a source obtains event times. Java: `TimestampExtractor` and its built-in classes.
pub enum Timestamps<K, V> {
    /// The record's timestamp. A negative one stops the thread (`FailOnInvalidTimestamp`, the default).
    FailOnInvalid,
    /// The record's timestamp. A record with a negative one is dropped (`LogAndSkipOnInvalidTimestamp`).
    SkipInvalid,
    /// The record's timestamp or, if negative, the partition's highest (`UsePartitionTimeOnInvalidTimestamp`).
    PartitionTimeOnInvalid,
    /// The wall clock (`WallclockTimestampExtractor`).
    WallClock,
    /// A time extracted from the key or value. A negative result drops the record.
    Extracted(Arc<Extractor<K, V>>),
}

impl<K, V> Clone for Timestamps<K, V> {
    fn clone(&self) -> Self {
        match self {
            Timestamps::FailOnInvalid => Timestamps::FailOnInvalid,
            Timestamps::SkipInvalid => Timestamps::SkipInvalid,
            Timestamps::PartitionTimeOnInvalid => Timestamps::PartitionTimeOnInvalid,
            Timestamps::WallClock => Timestamps::WallClock,
            Timestamps::Extracted(extractor) => Timestamps::Extracted(Arc::clone(extractor)),
        }
    }
}

/// A factory for source nodes with keys `K` and values `V`.
pub struct TypedSource<K, V> {
    /// The key serde.
    pub key: SharedSerde<K>,
    /// The value serde.
    pub value: SharedSerde<V>,
    /// How event times are obtained.
    pub timestamps: Timestamps<K, V>,
}

impl<K: 'static, V: 'static> TypedSource<K, V> {
    fn node(&self, builder: &mut NodeBuilder<'_>) -> Result<Source<K, V>, TopologyError> {
        builder.context().add_serde(&self.key);
        builder.context().add_serde(&self.value);
        Ok(Source {
            name: builder.name(),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            timestamps: self.timestamps.clone(),
            try_extractor: None,
            is_effective: false,
            heads: RefCell::default(),
            spare: RefCell::default(),
            children: builder.children()?,
        })
    }

    fn typed_rows(&self, node: &Arc<str>) -> TypedRows<K, V> {
        TypedRows {
            node: Arc::clone(node),
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            timestamps: self.timestamps.clone(),
            try_extractor: None,
        }
    }
}

impl<K: 'static, V: 'static> SourceFactory for TypedSource<K, V> {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
        Ok(Rc::new(self.node(builder)?))
    }

    fn read_key(&self, topic: &str, key: &[u8]) -> Option<Box<dyn Any>> {
        Some(Box::new(self.key.deserialize(topic, Some(key)).ok()?))
    }

    fn partition_bytes<'k>(&self, key: &'k [u8]) -> &'k [u8] {
        self.key.partition_bytes(key)
    }

    fn formats(&self) -> Option<(Format, Format)> {
        Some((Format::of(&*self.key), Format::of(&*self.value)))
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        Some(StoreSerdes::of(&self.key, &self.value))
    }

    fn extracts_time(&self) -> bool {
        matches!(self.timestamps, Timestamps::Extracted(_))
    }

    fn rows(&self, node: &Arc<str>) -> Option<Arc<dyn RowReader>> {
        Some(Arc::new(self.typed_rows(node)))
    }
}

/// A [`TypedSource`] with further options for [`Timestamps::Extracted`].
pub struct ExtractingSource<K, V> {
    /// The source.
    pub source: TypedSource<K, V>,
    /// Replaces the extractor.
    pub try_extractor: Option<TryExtractor<K, V>>,
    /// The extracted time is when a record takes effect. If its Kafka timestamp is earlier, clocks follow that instead.
    pub is_effective: bool,
}

impl<K: 'static, V: 'static> SourceFactory for ExtractingSource<K, V> {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
        Ok(Rc::new(Source {
            try_extractor: self.try_extractor.clone(),
            is_effective: self.is_effective,
            ..self.source.node(builder)?
        }))
    }

    fn read_key(&self, topic: &str, key: &[u8]) -> Option<Box<dyn Any>> {
        self.source.read_key(topic, key)
    }

    fn partition_bytes<'k>(&self, key: &'k [u8]) -> &'k [u8] {
        self.source.partition_bytes(key)
    }

    fn formats(&self) -> Option<(Format, Format)> {
        self.source.formats()
    }

    fn serdes(&self) -> Option<StoreSerdes> {
        self.source.serdes()
    }

    fn extracts_time(&self) -> bool {
        self.try_extractor.is_some() || self.source.extracts_time()
    }

    fn rows(&self, node: &Arc<str>) -> Option<Arc<dyn RowReader>> {
        Some(Arc::new(TypedRows {
            try_extractor: self.try_extractor.clone(),
            ..self.source.typed_rows(node)
        }))
    }
}

/// A head record that was deserialized to find its event time, kept until it is processed.
struct DecodedHead<K, V> {
    topic_partition: TopicPartition,
    offset: i64,
    key: K,
    value: V,
    /// When it takes effect, if that is later than the time by which it is ordered.
    effective_ms: Option<i64>,
}

struct Source<K, V> {
    name: Arc<str>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    timestamps: Timestamps<K, V>,
    try_extractor: Option<TryExtractor<K, V>>,
    is_effective: bool,
    /// One entry for each input of the node at most.
    heads: RefCell<Vec<DecodedHead<K, V>>>,
    /// The previous record's key and value, whose memory the next record reuses.
    spare: RefCell<Option<(K, V)>>,
    children: Children<K, V>,
}

impl<K: 'static, V: 'static> SourceNode for Source<K, V> {
    fn own_timestamp(&self, record_ms: i64) -> Option<i64> {
        match &self.timestamps {
            Timestamps::FailOnInvalid | Timestamps::SkipInvalid | Timestamps::PartitionTimeOnInvalid => {
                (record_ms >= 0).then_some(record_ms)
            }
            Timestamps::WallClock | Timestamps::Extracted(_) => None,
        }
    }

    fn timestamp(
        &self,
        cx: &mut TaskContext,
        raw: RawRecord<'_>,
        partition_time_ms: i64,
    ) -> ProcessResult<Option<i64>> {
        let times = RecordTimes {
            record_ms: raw.record.timestamp_ms,
            partition_ms: partition_time_ms,
            now_ms: cx.now_ms(),
        };
        let valid = (times.record_ms >= 0).then_some(times.record_ms);
        match &self.timestamps {
            Timestamps::FailOnInvalid => match valid {
                Some(time) => Ok(Some(time)),
                None => Err(invalid(&self.name, raw.topic_partition, raw.record)),
            },
            Timestamps::SkipInvalid => usable(cx, &self.name, valid),
            Timestamps::PartitionTimeOnInvalid => usable(cx, &self.name, valid.or(Some(partition_time_ms))),
            Timestamps::WallClock => Ok(Some(times.now_ms)),
            Timestamps::Extracted(extractor) => {
                let Some((key, value)) = self.read(cx, raw)? else {
                    return Ok(None);
                };
                let extract = || match &self.try_extractor {
                    Some(extractor) => extractor(&key, &value, &raw.record.headers.clone().collect(), times),
                    None => Ok(extractor(&key, &value, times)),
                };
                let Some(time) = operator::try_user(cx, &self.name, extract)? else {
                    return Ok(None);
                };
                let Some(time) = usable(cx, &self.name, Some(time))? else {
                    return Ok(None);
                };
                let known_ms = valid.unwrap_or(times.now_ms);
                let effective_ms = (self.is_effective && time > known_ms).then_some(time);
                let (topic_partition, offset) = (raw.topic_partition.clone(), raw.record.offset);
                let mut heads = self.heads.borrow_mut();
                if let Some(at) = heads.iter().position(|entry| entry.topic_partition == topic_partition) {
                    heads.swap_remove(at);
                }
                heads.push(DecodedHead {
                    topic_partition,
                    offset,
                    key,
                    value,
                    effective_ms,
                });
                Ok(Some(effective_ms.map_or(time, |_| known_ms)))
            }
        }
    }

    fn preview(&self, raw: RawRecord<'_>, times: RecordTimes) -> Result<Option<(Box<dyn Any>, i64)>, SerdeError> {
        let topic = &*raw.topic_partition.topic;
        let key = self.key.deserialize(topic, raw.record.key)?;
        let value = self.value.deserialize(topic, raw.record.value)?;
        let time_ms = self.time_ahead(raw, times, &key, || Some(&value));
        Ok((time_ms >= 0).then(|| (Box::new((key, value)) as Box<dyn Any>, time_ms)))
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, raw: RawRecord<'_>, times: RecordTimes) -> ControlFlow<()> {
        let (topic, flow) = (&*raw.topic_partition.topic, Cell::new(ControlFlow::Continue(())));
        let note = |error: &SerdeError| {
            if matches!(error, SerdeError::Unavailable { .. }) {
                flow.set(ControlFlow::Break(()));
            }
        };
        let value = LazyCell::new(|| {
            let value = read_guarded(&self.value, topic, raw.record.value);
            value.inspect_err(note).ok()
        });
        if let Ok(key) = read_guarded(&self.key, topic, raw.record.key).inspect_err(note)
            && let Ok(time_ms @ 0..) = catch_user(|| self.time_ahead(raw, times, &key, || value.as_ref()))
        {
            self.children
                .read_ahead(rows, Upcoming::of_record(&key, &value, time_ms));
        }
        flow.get()
    }

    fn process(&self, cx: &mut TaskContext, raw: RawRecord<'_>) -> ProcessResult {
        let read = match self.take_head(raw) {
            Some(read) => Some(read),
            None => self.read(cx, raw)?.map(|(key, value)| (key, value, None)),
        };
        let Some((key, value, effective_ms)) = read else {
            return Ok(());
        };
        let (timestamp_ms, headers) = (cx.record_context().timestamp_ms, cx.record_context().headers.clone());
        cx.source.effective_ms = effective_ms;
        let forwarded = lend(cx, value, |cx, value| {
            let record = Record::new(&key, value, timestamp_ms).with_headers(&headers);
            self.children.forward(cx, record)
        });
        cx.source.effective_ms = None;
        *self.spare.borrow_mut() = forwarded?.map(|value| (key, value));
        Ok(())
    }
}

impl<K: 'static, V: 'static> Source<K, V> {
    /// Returns the event time of a record that is not the head yet. It is negative if the record has no valid one.
    fn time_ahead<'v>(
        &self,
        raw: RawRecord<'_>,
        times: RecordTimes,
        key: &K,
        value: impl FnOnce() -> Option<&'v V>,
    ) -> i64 {
        match &self.timestamps {
            Timestamps::PartitionTimeOnInvalid if times.record_ms < 0 => times.partition_ms,
            Timestamps::FailOnInvalid | Timestamps::SkipInvalid | Timestamps::PartitionTimeOnInvalid => times.record_ms,
            Timestamps::WallClock => times.now_ms,
            Timestamps::Extracted(extractor) => match (value(), &self.try_extractor) {
                (None, _) => -1,
                (Some(value), None) => extractor(key, value, times),
                (Some(value), Some(extractor)) => {
                    extractor(key, value, &raw.record.headers.clone().collect(), times).unwrap_or(-1)
                }
            },
        }
    }

    fn take_head(&self, raw: RawRecord<'_>) -> Option<(K, V, Option<i64>)> {
        if !matches!(self.timestamps, Timestamps::Extracted(_)) {
            return None;
        }
        let mut entries = self.heads.borrow_mut();
        let is_it = |entry: &DecodedHead<K, V>| {
            entry.offset == raw.record.offset && entry.topic_partition == *raw.topic_partition
        };
        let entry = entries.iter().position(is_it).map(|at| entries.swap_remove(at))?;
        Some((entry.key, entry.value, entry.effective_ms))
    }

    /// Deserializes the key and value. Returns `None`, and counts the record, if that fails and the handler skips it.
    fn read(&self, cx: &mut TaskContext, raw: RawRecord<'_>) -> ProcessResult<Option<(K, V)>> {
        let topic = &*raw.topic_partition.topic;
        let (key, value) = (raw.record.key, raw.record.value);
        let (read_key, read_value) = match self.spare.take() {
            Some((spare_key, spare_value)) => (
                read_into(&self.key, topic, key, spare_key),
                read_into(&self.value, topic, value, spare_value),
            ),
            None => (
                read_guarded(&self.key, topic, key),
                read_guarded(&self.value, topic, value),
            ),
        };
        match (read_key, read_value) {
            (Ok(key), Ok(value)) => Ok(Some((key, value))),
            (Err(error), _) => handle_unreadable(cx, &self.name, raw, "key", error).map(|()| None),
            (Ok(_), Err(error)) => handle_unreadable(cx, &self.name, raw, "value", error).map(|()| None),
        }
    }
}

pub(super) fn read_guarded<T: 'static>(
    serde: &SharedSerde<T>,
    topic: &str,
    bytes: Option<&[u8]>,
) -> Result<T, SerdeError> {
    guard_serde::<T, _>(|| serde.deserialize(topic, bytes))
}

/// Reuses the memory of `spare`.
fn read_into<T: 'static>(
    serde: &SharedSerde<T>,
    topic: &str,
    bytes: Option<&[u8]>,
    mut spare: T,
) -> Result<T, SerdeError> {
    guard_serde::<T, _>(|| serde.deserialize_into(topic, bytes, &mut spare))?;
    Ok(spare)
}

#[cold]
fn handle_unreadable(
    cx: &mut TaskContext,
    node: &str,
    raw: RawRecord<'_>,
    what: &'static str,
    error: SerdeError,
) -> ProcessResult {
    let place = place_of(raw.topic_partition, raw.record.offset);
    if let Some(stop) = Error::if_unavailable(cx.task(), place, &error) {
        return Err(stop);
    }
    let source = named(what, error);
    let message = source.to_string();
    let failure = Failure {
        node: Some(node),
        reason: DropReason::Unreadable,
        class: "DeserializationException",
        message: &message,
    };
    if cx.route_failure(failure, ErrorStage::Deserialization, Some(node))? {
        return Ok(());
    }
    let handlers = Arc::clone(operator::handlers(cx));
    let context = cx.error_context(Some(node));
    let ask = || handlers.deserialization.handle(&context, what, &source);
    let response = ask_handler(ask, Decision::Fail.into());
    cx.follow_handler(failure, &response)?;
    match response.decision {
        Decision::Resume => Ok(()),
        Decision::Fail => Err(unreadable(raw.topic_partition, raw.record.offset, what, source)),
    }
}

/// Returns the event time if it is valid. A record without a valid one is dropped.
fn usable(cx: &mut TaskContext, node: &str, time_ms: Option<i64>) -> ProcessResult<Option<i64>> {
    let usable = time_ms.filter(|time_ms| *time_ms >= 0);
    if usable.is_none() {
        lose(cx, Loss::new(node, DropReason::InvalidTimestamp))?;
    }
    Ok(usable)
}

pub(super) fn place_of(at: &TopicPartition, offset: i64) -> FailurePlace {
    let topic_partition = at.clone();
    FailurePlace::Record {
        topic_partition,
        offset,
    }
}

/// Adds the affected part of the record to the error.
pub(super) fn named(what: &'static str, error: SerdeError) -> SerdeError {
    match error {
        SerdeError::Null { type_name, .. } => SerdeError::Null { what, type_name },
        other => other,
    }
}

#[cold]
pub(super) fn unreadable(at: &TopicPartition, offset: i64, what: &'static str, source: SerdeError) -> Box<Error> {
    Box::new(Error::Deserialize {
        what,
        topic_partition: at.clone(),
        offset,
        source,
    })
}

#[cold]
pub(super) fn invalid(node: &str, at: &TopicPartition, record: &FetchedRecord<'_>) -> Box<Error> {
    let message = format!(
        "source {node} read the invalid timestamp {}; to continue, use another timestamp policy (skip, partition \
         time, or a custom extractor)",
        record.timestamp_ms
    );
    Box::new(Error::Timestamp {
        topic_partition: at.clone(),
        offset: record.offset,
        message,
    })
}
