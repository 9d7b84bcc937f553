//! The grace period of a join with a versioned table: records wait in a buffer for late updates (KIP-923).
//!
//! Java counterpart: `KStreamKTableJoinProcessor`, `RocksDBTimeOrderedKeyValueBuffer`.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::__private::{MetadataKey, RowBytes, forward_released};
use streams_core::codec::{BufferedValue, RecordContext as BufferedContext};
use streams_core::processor::{
    AnyNode, Downstream, EventTimer, NodeBuilder, OperatorTime, RecordContext, TaskContext, catch_user,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::KeyValueStore;
use streams_core::topology::{Placement, StoreDefinition, TopologyError};
use streams_core::{BoxError, ProcessResult, Record};
use streams_state::Direction;

use crate::stores::Stores;

/// Buffered records, keyed by `00 ++ time8 ++ key ++ sequence number4`, in Java's changelog format.
type Buffer = KeyValueStore<Vec<u8>, Vec<u8>>;

/// The grace period and the serdes of the buffered records.
pub(super) struct Grace<K, V> {
    pub(super) grace_ms: i64,
    pub(super) key: SharedSerde<K>,
    pub(super) value: SharedSerde<V>,
}

/// Returns the name of a join node's buffer store.
pub(super) fn buffer_name(node: &str) -> String {
    format!("{node}-Buffer")
}

/// Returns the buffer store's definition. As in Java, its rows have no timestamps.
pub(super) fn buffer<K: 'static>(name: &str, key: &SharedSerde<K>) -> StoreDefinition {
    let store = Stores::key_value::<Vec<u8>, Vec<u8>>(name).without_times();
    store
        .placed(Placement::Key(Placement::key_part(key, record_key)))
        .definition()
}

fn record_key(row: &[u8]) -> Option<&[u8]> {
    row.get(9..row.len().checked_sub(4)?)
}

/// Returns the metadata key of the highest buffered event time. The `~` prefix separates it from Java's entries.
pub(super) fn clock(buffer: &str) -> Arc<str> {
    MetadataKey::Clock.with(buffer).into()
}

impl<K: 'static, V: 'static> Grace<K, V> {
    /// Creates the node that buffers records upstream of `join`.
    pub(super) fn before(
        &self,
        builder: &mut NodeBuilder<'_>,
        buffer: &str,
        join: impl Downstream<K, V> + 'static,
    ) -> Result<AnyNode, TopologyError> {
        let name = builder.name();
        let time = builder.context().operator_time(&clock(buffer));
        let buffer = builder.store::<Buffer>(buffer)?;
        let node = GraceJoin {
            name,
            buffer,
            time,
            grace_ms: self.grace_ms,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            sequence: Cell::new(0),
            due_ms: Cell::new(i64::MIN),
            join,
        };
        let node = Rc::new(node);
        builder.context().follow_watermark(&node.name, time, Some(node.clone()));
        Ok(AnyNode::new::<K, V>(node))
    }
}

struct GraceJoin<K, V, J> {
    name: Arc<str>,
    buffer: Rc<Buffer>,
    /// The highest event time that was buffered.
    time: OperatorTime,
    grace_ms: i64,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    sequence: Cell<u32>,
    /// No buffered record is older than this.
    due_ms: Cell<i64>,
    join: J,
}

impl<K: 'static, V: 'static, J: Downstream<K, V>> Downstream<K, V> for GraceJoin<K, V, J> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let late = record.timestamp_ms < cx.observed(self.time).saturating_sub(self.grace_ms);
        // Waiting is pointless for nulls: the join drops a null value, and a null key never matches.
        if late || self.key.is_null(record.key) || self.value.is_null(record.value) {
            return self.join.process(cx, record);
        }
        let observed_ms = cx.observe(self.time, record.timestamp_ms);
        self.keep(cx, record)?;
        self.let_go(cx, observed_ms.saturating_sub(self.grace_ms))
    }
}

impl<K: 'static, V: 'static, J: Downstream<K, V>> EventTimer for GraceJoin<K, V, J> {
    fn due_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(Some(self.due_ms.get().max(0).saturating_add(self.grace_ms)))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        self.let_go(cx, cx.observed(self.time).saturating_sub(self.grace_ms))?;
        self.due_ms.set(self.first_held_ms(cx, 0)?.unwrap_or(i64::MAX));
        Ok(())
    }

    fn first_held_ms(&self, cx: &mut TaskContext, bound_ms: i64) -> ProcessResult<Option<i64>> {
        let mut lower = vec![0];
        lower.extend_from_slice(&bound_ms.max(0).to_be_bytes());
        let mut rows = self.buffer.range(cx, Some(&lower), None, Direction::Forward)?;
        let first = rows.next().transpose()?;
        let time = first.as_ref().and_then(|(key, _)| key.get(1..)?.first_chunk());
        Ok(time.map(|time| i64::from_be_bytes(*time)))
    }
}

impl<K: 'static, V: 'static, J: Downstream<K, V>> GraceJoin<K, V, J> {
    fn keep(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let Some((mut key, row)) = self.encode(cx, record)? else {
            return Ok(());
        };
        let sequence = self.next_sequence(cx, &key)?;
        key.extend_from_slice(&sequence.to_be_bytes());
        // Java sets no timestamp, so its producer uses the wall clock.
        let now = Record::new(&(), &(), cx.now_ms());
        self.buffer.put(cx, &key, Some(row), now)?;
        self.due_ms.set(self.due_ms.get().min(record.timestamp_ms));
        Ok(())
    }

    /// Returns the key without its sequence number, and the row, or `None` if the handler skipped a serialization
    /// failure.
    #[allow(clippy::type_complexity, reason = "one private answer")]
    fn encode(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult<Option<(Vec<u8>, Vec<u8>)>> {
        let context = cx.record_context();
        let context = BufferedContext {
            timestamp_ms: record.timestamp_ms,
            offset: context.offset,
            topic: streams_core::__private::stored_topic(context),
            partition: context.partition,
            headers: record.headers.clone(),
        };
        cx.try_user(&self.name, || {
            let mut key = vec![0];
            key.extend_from_slice(&record.timestamp_ms.to_be_bytes());
            self.key.serialize(&self.name, record.key, &mut key)?;
            let mut value = Vec::new();
            self.value.serialize(&self.name, record.value, &mut value)?;
            let buffered = BufferedValue {
                context,
                prior: None,
                old: None,
                new: Some(value),
                time_ms: 0,
            };
            let mut row = Vec::new();
            buffered.encode(&mut row)?;
            Ok((key, row))
        })
    }

    /// Returns a sequence number above those of all buffered records with the same time and key. Java resets the
    /// sequence on restart and overwrites records.
    fn next_sequence(&self, cx: &mut TaskContext, key: &[u8]) -> ProcessResult<u32> {
        let mut last = self.sequence.get();
        for row in self.buffer.prefix_scan(cx, key)? {
            let (found, _) = row?;
            if let (Some((of, sequence)), true) = (found.split_last_chunk::<4>(), found.len() == key.len() + 4) {
                last = last.max(if of == key { u32::from_be_bytes(*sequence) } else { 0 });
            }
        }
        let next = last.wrapping_add(1) & 0x7fff_ffff;
        self.sequence.set(next);
        Ok(next)
    }

    /// Joins the buffered records up to and including `until_ms`, ordered by time, key and arrival.
    fn let_go(&self, cx: &mut TaskContext, until_ms: i64) -> ProcessResult {
        if until_ms < self.due_ms.get().max(0) {
            return Ok(());
        }
        let mut upper = vec![0];
        upper.extend_from_slice(&until_ms.saturating_add(1).to_be_bytes());
        let rows = self.buffer.range(cx, None, Some(&upper), Direction::Forward)?;
        for row in rows {
            let (key, row) = row?;
            match catch_user(|| self.decode(&key, &row.value)).flatten() {
                Ok((typed, value, context)) => self.join_kept(cx, &typed, &value, context)?,
                Err(error) => self.report_unreadable(cx, &key, &row.value, error)?,
            }
            let now = Record::new(&(), &(), cx.now_ms());
            self.buffer.put(cx, &key, None, now)?;
        }
        self.due_ms.set(until_ms.saturating_add(1));
        Ok(())
    }

    fn join_kept(&self, cx: &mut TaskContext, key: &K, value: &V, context: BufferedContext) -> ProcessResult {
        let (timestamp_ms, headers) = (context.timestamp_ms, context.headers);
        let place = RecordContext::of_kept(
            context.topic.into(),
            context.partition,
            context.offset,
            timestamp_ms,
            headers.clone(),
        );
        let outer = cx.exchange_record_context(place);
        let record = Record {
            key,
            value,
            timestamp_ms,
            headers: &headers,
        };
        let bytes = |_: &mut TaskContext| RowBytes::of(&self.name, &*self.key, key, &*self.value, Some(value));
        let joined = forward_released(cx, self.buffer.name(), |cx| self.join.process(cx, record), bytes);
        if joined.is_ok() {
            cx.exchange_record_context(outer);
        }
        joined
    }

    /// Passes a buffered record to the handler, with its stored bytes.
    #[cold]
    fn report_unreadable(&self, cx: &mut TaskContext, key: &[u8], row: &[u8], error: BoxError) -> ProcessResult {
        let bytes = |_: &mut TaskContext| {
            Some(RowBytes {
                key: Some(record_key(key)?.to_vec()),
                value: BufferedValue::decode_grace(row).ok()?.new,
                window: None,
            })
        };
        forward_released(
            cx,
            self.buffer.name(),
            |cx| cx.user_code_failed(&self.name, error),
            bytes,
        )
    }

    fn decode(&self, key: &[u8], row: &[u8]) -> Result<(K, V, BufferedContext), BoxError> {
        let inner = record_key(key).ok_or("a buffered record has no key")?;
        let buffered = BufferedValue::decode_grace(row)?;
        let typed = self.key.deserialize(&self.name, Some(inner))?;
        let value = self.value.deserialize(&self.name, buffered.new.as_deref())?;
        Ok((typed, value, buffered.context))
    }
}

#[cfg(test)]
mod tests;
