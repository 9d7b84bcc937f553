//! A task's output records, dead-letter records and changelog records, each checked against its topic's limits.

use std::borrow::Cow;
use std::sync::Arc;

use super::super::DeadLetter;
use super::super::rejected::Rejected;
use super::super::too_large::{Bound, TOO_LARGE, TooLarge};
use super::{OutputTopic, TaskContext};
use crate::TopicPartition;
use crate::codec::record_size;
use crate::error::{Error, ProcessResult};
use crate::murmur2::partition_for_key;
use crate::output::{ANY_PARTITION, OutRecord, OutboxMark};
use crate::topics::Topics;
use crate::topics::limits::{INVALID_TIMESTAMP, TopicLimits, fingerprint};
use crate::topics::retention::RetentionCheck;

/// The limits of a topic that a task writes to.
pub(super) struct OutputLimits {
    name: Arc<str>,
    topic: Arc<TopicLimits>,
    /// The largest uncompressed batch that is sent; `usize::MAX` if unknown.
    max_bytes: usize,
    bound: Bound,
    retention: RetentionCheck,
}

impl OutputLimits {
    fn new(topics: &Topics, name: Arc<str>, current: bool) -> Self {
        let (topic, producer) = (topics.limits(&name, current), topics.producer_limits());
        let (max_bytes, bound) = match topic.settings.max_bytes {
            Some(bytes) if !producer.compressed && bytes <= producer.max_bytes => (bytes, Bound::Topic),
            _ => (producer.max_bytes, Bound::Client),
        };
        OutputLimits {
            retention: match topics.limit_source() {
                Some(_) => RetentionCheck::due(topic.settings.retention_ms),
                None => RetentionCheck::NEVER,
            },
            name,
            topic,
            max_bytes,
            bound,
        }
    }

    fn destination(&self, partition: i32) -> TopicPartition {
        TopicPartition::new(Arc::clone(&self.name), partition)
    }

    fn too_large(&self, partition: i32, key: Option<&[u8]>, bytes: Option<usize>) -> Rejected {
        Rejected::TooLarge(TooLarge {
            topic_partition: self.destination(partition),
            bytes,
            max_bytes: self.max_bytes,
            bound: self.bound,
            key: TooLarge::digest(key),
        })
    }

    /// Returns why the topic does not accept the record.
    fn check(&self, record: &OutRecord<'_>, now_ms: i64) -> Option<Rejected> {
        let bytes = record_size::batch_bytes(record);
        if bytes > self.max_bytes {
            return Some(self.too_large(record.partition, record.key, Some(bytes)));
        }
        let timestamp_ms = record.timestamp_ms;
        let setting = self.topic.violated_setting(timestamp_ms, record.key.is_some(), now_ms);
        let violation = setting.or_else(|| {
            self.topic.has_rejected(now_ms).then_some(())?;
            let fingerprint = fingerprint(record.key, record.value, record.headers.clone().map(|(_, value)| value));
            self.topic.earlier_rejection(fingerprint, timestamp_ms, now_ms)
        })?;
        Some(Rejected::Invalid {
            topic_partition: self.destination(record.partition),
            timestamp_ms,
            violation,
        })
    }

    /// Checks a record's age against the topic's current retention. Returns a description if it has expired.
    #[cold]
    fn expiry(&mut self, topics: &Topics, timestamp_ms: i64, now_ms: i64) -> Option<String> {
        let age_ms = now_ms.saturating_sub(timestamp_ms);
        let retention = topics.limit_source()?.retention(&self.name, age_ms);
        self.retention = RetentionCheck::new(retention, now_ms);
        (age_ms > retention.max_age_ms()).then(|| retention.describe(&self.name, age_ms))
    }
}

impl TaskContext {
    fn partition_of(&self, topic: &str, key: Option<&[u8]>) -> i32 {
        match (key, self.topics.partitions(topic)) {
            (Some(key), Some(count)) => partition_for_key(key, count),
            _ => ANY_PARTITION,
        }
    }

    /// Writes a dead letter. If its topic does not accept it or would delete it at once, its message is shortened or
    /// it is given the current time. No handler can skip it.
    pub(in crate::processor) fn emit_dead_letter(&mut self, letter: &DeadLetter) -> ProcessResult {
        let output = output_topic(self, &letter.topic);
        let mut letter = Cow::Borrowed(letter);
        if let Some(limits) = self.output_limits.get_mut(output.0 as usize)
            && !limits.retention.covers(letter.timestamp_ms, self.now_ms)
            && limits.expiry(&self.topics, letter.timestamp_ms, self.now_ms).is_some()
        {
            letter.to_mut().restamp(self.now_ms);
        }
        // The size and the timestamp can each need a change.
        let mut changes = 0..2;
        loop {
            let headers = letter.headers.iter();
            let headers = headers.map(|header| (&*header.key, header.value.as_deref()));
            let (key, value) = (letter.key.as_deref(), letter.value.as_deref());
            let partition = self.partition_of(&letter.topic, key);
            let Err(rejected) = self.push(output.0, partition, letter.timestamp_ms, key, value, headers, 0) else {
                return Ok(());
            };
            match (rejected.code(), changes.next()) {
                (TOO_LARGE, Some(_)) => letter.to_mut().shorten_message(),
                (INVALID_TIMESTAMP, Some(_)) => letter.to_mut().restamp(self.now_ms),
                _ => return Err(rejected.as_dead_letter(&self.place())),
            }
        }
    }

    /// Writes a record for one partition of a topic.
    #[cfg(test)]
    pub(crate) fn emit_to<'h>(
        &mut self,
        topic: &str,
        partition: i32,
        timestamp_ms: i64,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
    ) -> ProcessResult {
        let output = output_topic(self, topic);
        emit_on(self, output, partition, timestamp_ms, key, value, headers)
    }

    /// Reports the record after `mark` if it has expired. If that must stop the thread, removes it and fails in a way that
    /// neither a handler nor user code can skip.
    #[cold]
    fn check_retention(&mut self, topic: OutputTopic, timestamp_ms: i64, mark: OutboxMark) -> ProcessResult {
        let (Some(limits), Some(source)) = (self.output_limits.get_mut(topic.0 as usize), self.topics.limit_source())
        else {
            return Ok(());
        };
        let Some(description) = limits.expiry(&self.topics, timestamp_ms, self.now_ms) else {
            return Ok(());
        };
        if source.allows_expired(&limits.name, &description) {
            limits.retention.mute();
            return Ok(());
        }
        self.outbox.truncate(mark);
        let message = format!(
            "{description}, and restart. The record was produced from {} and was not written, because \
             stop.on.expired.output is true",
            self.place()
        );
        self.unlogged.get_or_insert_with(|| {
            Box::new(Error::Topics {
                message: message.clone(),
            })
        });
        Err(Box::new(Error::Topics { message }))
    }

    /// Writes a changelog record. An oversized record stops the thread even if user code handles the error, because the
    /// store already has the row and must not get ahead of its changelog.
    pub(crate) fn log_row<'h>(
        &mut self,
        (topic, partition, slot): (OutputTopic, i32, u32),
        timestamp_ms: i64,
        key: &[u8],
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
    ) -> ProcessResult {
        let pushed = self.push(topic.0, partition, timestamp_ms, Some(key), value, headers, slot);
        pushed.map_err(|rejected| {
            let place = self.place();
            self.unlogged.get_or_insert_with(|| rejected.as_row(&place));
            rejected.as_row(&place)
        })
    }

    /// Returns whether the current input record is processed. If a changelog of the task has rejected its event time, it goes
    /// to the production handler instead, before it changes a store or stream time.
    #[cold]
    pub(crate) fn admits_input(&mut self) -> ProcessResult<bool> {
        let (timestamp_ms, now_ms) = (self.current.timestamp_ms, self.now_ms);
        self.screens_input = self
            .output_limits
            .iter()
            .any(|limits| limits.topic.has_rejected(now_ms));
        let rejected = self.output_limits.iter_mut().find_map(|limits| {
            limits.topic.rejected_row(timestamp_ms, now_ms)?;
            *limits = OutputLimits::new(&self.topics, Arc::clone(&limits.name), true);
            Some(Rejected::Invalid {
                violation: limits.topic.rejected_row(timestamp_ms, now_ms)?,
                topic_partition: limits.destination(self.task.partition),
                timestamp_ms,
            })
        });
        rejected.map_or(Ok(true), |rejected| self.handle_rejected(&rejected).map(|()| false))
    }

    /// Stops the thread after the current record, whatever user code does in the meantime.
    pub(crate) fn stop_after_record(&mut self, error: Box<Error>) {
        self.unlogged.get_or_insert(error);
    }

    /// Fails if a row could not be written to its changelog, or an expired record must stop the thread.
    pub(crate) fn unlogged(&mut self) -> ProcessResult {
        self.unlogged.take().map_or(Ok(()), Err)
    }

    #[allow(clippy::too_many_arguments, reason = "a record has this many parts")]
    #[inline]
    fn push<'h>(
        &mut self,
        topic: u32,
        partition: i32,
        timestamp_ms: i64,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
        slot: u32,
    ) -> Result<(), Box<Rejected>> {
        let mark = self.outbox.mark();
        let pushed = self
            .outbox
            .push(topic, partition, timestamp_ms, key, value, headers, slot);
        let is_accepted = |limits: &OutputLimits| {
            record_size::at_most(self.outbox.bytes_since(mark)) <= limits.max_bytes
                && !limits.topic.has_rejected(self.now_ms)
                && limits
                    .topic
                    .violated_setting(timestamp_ms, key.is_some(), self.now_ms)
                    .is_none()
        };
        if pushed.is_ok() && self.output_limits.get(topic as usize).is_none_or(is_accepted) {
            return Ok(());
        }
        self.check_last(pushed.is_ok(), mark, (topic, partition, key))
    }

    /// Checks the record that was pushed last, and removes it if it cannot be sent.
    #[cold]
    fn check_last(
        &mut self,
        pushed: bool,
        mark: OutboxMark,
        (topic, partition, key): (u32, i32, Option<&[u8]>),
    ) -> Result<(), Box<Rejected>> {
        let (Some(limits), Some(record)) = (
            self.output_limits.get_mut(topic as usize),
            self.outbox.last().filter(|_| pushed),
        ) else {
            // A field is longer than Kafka's own limit.
            let name = self.outbox.topic_names().get(topic as usize).cloned();
            let limits = OutputLimits::new(&self.topics, name.unwrap_or_default(), false);
            return Err(Box::new(limits.too_large(partition, key, None)));
        };
        if limits.check(&record, self.now_ms).is_none() {
            return Ok(());
        }
        *limits = OutputLimits::new(&self.topics, Arc::clone(&limits.name), true);
        let Some(rejected) = limits.check(&record, self.now_ms) else {
            return Ok(());
        };
        if rejected.code() == INVALID_TIMESTAMP && (record.slot > 0 || self.has_invalid_row) {
            // The store has the row, and only an abort removes it, so the broker must reject it. Outputs get their
            // timestamps from such rows; downstream of a cache the handler would be passed the wrong input record.
            if record.slot > 0 {
                self.topics.note_invalid_row(&limits.name, record.timestamp_ms);
            }
            self.has_invalid_row = true;
            return Ok(());
        }
        self.outbox.truncate(mark);
        Err(Box::new(rejected))
    }
}

/// Returns a handle to an output topic. Look it up once and reuse it for every record.
pub fn output_topic(cx: &mut TaskContext, topic: &str) -> OutputTopic {
    let number = cx.outbox.topic(topic);
    if cx.output_limits.len() == number as usize {
        let limits = OutputLimits::new(&cx.topics, topic.into(), false);
        cx.screens_input |= limits.topic.has_rejected(cx.now_ms) && !limits.topic.rejected.row_times.is_empty();
        cx.output_limits.push(limits);
    }
    OutputTopic(number)
}

/// Writes a record of bytes to a topic, given its [handle](output_topic).
///
/// # Errors
/// Fails if the topic does not accept the record and the production handler returns `Fail`, or if the record is older
/// than the topic's retention and `stop.on.expired.output` is set.
#[inline]
pub fn emit_on<'h>(
    cx: &mut TaskContext,
    topic: OutputTopic,
    partition: i32,
    timestamp_ms: i64,
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    headers: impl IntoIterator<Item = (&'h str, Option<&'h [u8]>)>,
) -> ProcessResult {
    let mark = cx.outbox.mark();
    match cx.push(topic.0, partition, timestamp_ms, key, value, headers, 0) {
        Ok(()) => {
            cx.counters.produced_records += 1;
            match cx.output_limits.get(topic.0 as usize) {
                Some(limits) if !limits.retention.covers(timestamp_ms, cx.now_ms) => {
                    cx.check_retention(topic, timestamp_ms, mark)
                }
                _ => Ok(()),
            }
        }
        Err(rejected) => cx.handle_rejected(&rejected),
    }
}
