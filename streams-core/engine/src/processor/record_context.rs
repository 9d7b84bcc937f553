//! The origin of a record.

use std::rc::Rc;
use std::sync::Arc;

use crate::codec::RecordContext as StoredContext;
use crate::dead_letters::generation::with_generation;
use crate::fetch::PartitionBatch;
use crate::{EventId, Headers, Record, TopicPartition};

/// The origin of the current record.
#[derive(Clone, Debug)]
pub struct RecordContext {
    /// The topic; empty in a punctuation.
    pub topic: Arc<str>,
    /// The partition; -1 in a punctuation.
    pub partition: i32,
    /// The offset; -1 in a punctuation.
    pub offset: i64,
    /// Event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// The headers of the source record.
    pub headers: Headers,
    generation: i64,
    pub(super) raw: Option<(Rc<PartitionBatch>, usize)>,
    /// The index of the current result among those that the record has released. 0 is the record itself.
    pub(crate) part: u32,
    /// How many it has released so far.
    pub(super) released: u32,
    /// The id of the current result, if it is derived from the result and not from a record's position.
    pub(crate) result_id: Option<Rc<EventId>>,
}

/// Returns the origin that a buffer stores with `record`, for [`kept_context`].
///
/// A result with its own id has no position. Java's format has no field for that id, so it takes the place of the topic.
#[must_use]
pub fn stored_context<K, V>(context: &RecordContext, record: &Record<'_, K, V>) -> StoredContext {
    let (topic, partition, offset) = match &context.result_id {
        Some(id) => (id.to_string(), -1, -1),
        None => (
            with_generation(&context.topic, context.generation),
            context.partition,
            context.offset,
        ),
    };
    StoredContext {
        timestamp_ms: record.timestamp_ms,
        offset,
        topic,
        partition,
        headers: record.headers.clone(),
    }
}

impl RecordContext {
    /// Returns the [generation](crate::EventId::generation) of the offset.
    #[must_use]
    pub fn generation(&self) -> i64 {
        self.generation
    }

    /// Moves to a source record's position. Usually that is the next record of the same run, in which case no name or
    /// reference count changes.
    pub(crate) fn move_to_record(
        &mut self,
        at: &TopicPartition,
        generation: i64,
        batch: &Rc<PartitionBatch>,
        index: usize,
        timestamp_ms: i64,
    ) {
        if !Arc::ptr_eq(&self.topic, &at.topic) {
            self.topic = Arc::clone(&at.topic);
        }
        self.partition = at.partition;
        self.generation = generation;
        self.offset = batch.offset(index);
        (self.part, self.released) = (0, 0);
        self.result_id = None;
        self.timestamp_ms = timestamp_ms;
        let headers = batch.headers(index);
        if !(self.headers.is_empty() && headers.is_empty()) {
            self.headers = headers.collect();
        }
        match &mut self.raw {
            Some((held, at)) if Rc::ptr_eq(held, batch) => *at = index,
            raw => *raw = Some((Rc::clone(batch), index)),
        }
    }

    /// Returns the same context without the record's bytes, for entries that stay in a cache.
    pub(crate) fn without_raw(&self) -> Self {
        RecordContext {
            topic: Arc::clone(&self.topic),
            headers: self.headers.clone(),
            raw: None,
            result_id: self.result_id.clone(),
            ..*self
        }
    }

    /// Updates the context to a newer record with these times and headers. The topic is usually the same, in which case
    /// its name is not rewritten.
    pub(crate) fn move_to(&mut self, newer: &RecordContext, timestamp_ms: i64, headers: &Headers) {
        if !Arc::ptr_eq(&self.topic, &newer.topic) {
            self.topic = Arc::clone(&newer.topic);
        }
        self.partition = newer.partition;
        self.generation = newer.generation;
        self.offset = newer.offset;
        (self.part, self.released) = (newer.part, newer.released);
        self.result_id.clone_from(&newer.result_id);
        self.timestamp_ms = timestamp_ms;
        if !(self.headers.is_empty() && headers.is_empty()) {
            self.headers = headers.clone();
        }
    }

    pub(crate) fn of_punctuation(timestamp_ms: i64) -> Self {
        let headers = Headers::default();
        RecordContext {
            topic: Arc::from(""),
            partition: -1,
            offset: -1,
            generation: 0,
            timestamp_ms,
            headers,
            raw: None,
            part: 0,
            released: 0,
            result_id: None,
        }
    }
}

/// Creates the context for forwarding a buffered record. Its source bytes are no longer available.
/// The arguments are those that [`stored_context`] returned.
#[must_use]
pub fn kept_context(
    topic: Arc<str>,
    partition: i32,
    offset: i64,
    timestamp_ms: i64,
    headers: Headers,
) -> RecordContext {
    if offset < 0
        && !topic.is_empty()
        && let Ok(id) = topic.parse::<EventId>()
    {
        return RecordContext {
            headers,
            result_id: Some(Rc::new(id)),
            ..RecordContext::of_punctuation(timestamp_ms)
        };
    }
    let (topic, generation) = match topic.split_once('@').map(|(name, number)| (name, number.parse())) {
        Some((name, Ok(generation))) => (Arc::from(name), generation),
        _ => (topic, 0),
    };
    RecordContext {
        topic,
        generation,
        partition,
        offset,
        timestamp_ms,
        headers,
        raw: None,
        part: 0,
        released: 0,
        result_id: None,
    }
}

impl EventId {
    /// Returns the id of the current record, or `None` in a punctuation.
    #[must_use]
    pub fn of_record(context: &RecordContext) -> Option<EventId> {
        if let Some(id) = &context.result_id {
            return Some(EventId::clone(id));
        }
        if context.partition < 0 || context.offset < 0 {
            return None;
        }
        Some(EventId {
            topic: Arc::clone(&context.topic),
            partition: context.partition,
            generation: context.generation(),
            offset: context.offset,
            part: context.part,
        })
    }
}
