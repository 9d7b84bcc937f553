//! The grace period of a join with a versioned table: records wait in a buffer for late updates (KIP-923).
//!
//! Java counterpart: `KStreamKTableJoinProcessor`, `RocksDBTimeOrderedKeyValueBuffer`.

mod buffer;

use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::{BufferedValue, MetadataKey, RecordContext as BufferedContext};
use streams_core::error::catch_user;
use streams_core::processor::{
    AnyNode, Downstream, EventTimer, NodeBuilder, OperatorTime, RowBytes, TaskContext, forward_released, kept_context,
    operator, stored_context,
};
use streams_core::serde::SharedSerde;
use streams_core::topology::{Placement, StoreDefinition, TopologyError};
use streams_core::{BoxError, ProcessResult, Record};

use buffer::{Buffer, definition, record_key};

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
    definition(name, Placement::Key(Placement::key_part(key, record_key)))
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
        let time = operator::operator_time(builder.context(), &clock(buffer));
        let node = GraceJoin {
            name,
            buffer: Buffer::open(builder, buffer)?,
            time,
            grace_ms: self.grace_ms,
            key: Arc::clone(&self.key),
            value: Arc::clone(&self.value),
            join,
        };
        let node = Rc::new(node);
        operator::follow_watermark(builder.context(), &node.name, time, Some(node.clone()));
        Ok(AnyNode::new::<K, V>(node))
    }
}

struct GraceJoin<K, V, J> {
    name: Arc<str>,
    buffer: Buffer,
    /// The highest event time that was buffered.
    time: OperatorTime,
    grace_ms: i64,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    join: J,
}

impl<K: 'static, V: 'static, J: Downstream<K, V>> Downstream<K, V> for GraceJoin<K, V, J> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let late = record.timestamp_ms < operator::observed(cx, self.time).saturating_sub(self.grace_ms);
        // Waiting is pointless for nulls: the join drops a null value, and a null key never matches.
        if late || self.key.is_null(record.key) || self.value.is_null(record.value) {
            return self.join.process(cx, record);
        }
        let observed_ms = operator::observe(cx, self.time, record.timestamp_ms);
        self.keep(cx, record)?;
        self.let_go(cx, observed_ms.saturating_sub(self.grace_ms))
    }
}

impl<K: 'static, V: 'static, J: Downstream<K, V>> EventTimer for GraceJoin<K, V, J> {
    fn due_ms(&self, _: &mut TaskContext) -> ProcessResult<Option<i64>> {
        Ok(Some(self.buffer.due_ms.get().max(0).saturating_add(self.grace_ms)))
    }

    fn fire(&self, cx: &mut TaskContext) -> ProcessResult {
        self.let_go(cx, operator::observed(cx, self.time).saturating_sub(self.grace_ms))?;
        self.buffer.due_ms.set(self.first_held_ms(cx, 0)?.unwrap_or(i64::MAX));
        Ok(())
    }

    fn first_held_ms(&self, cx: &mut TaskContext, bound_ms: i64) -> ProcessResult<Option<i64>> {
        self.buffer.first_ms(cx, bound_ms)
    }
}

impl<K: 'static, V: 'static, J: Downstream<K, V>> GraceJoin<K, V, J> {
    fn keep(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match self.encode(cx, record)? {
            Some((key, row)) => self.buffer.push(cx, key, row, record.timestamp_ms),
            None => Ok(()),
        }
    }

    /// Returns the key without its sequence number, and the row, or `None` if the handler skipped a serialization
    /// failure.
    #[allow(clippy::type_complexity, reason = "one private answer")]
    fn encode(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult<Option<(Vec<u8>, Vec<u8>)>> {
        let context = stored_context(cx.record_context(), &record);
        operator::try_user(cx, &self.name, || {
            let mut key = Vec::with_capacity(64);
            key.push(0);
            key.extend_from_slice(&record.timestamp_ms.to_be_bytes());
            self.key.serialize(&self.name, record.key, &mut key)?;
            let mut value = Vec::with_capacity(256);
            self.value.serialize(&self.name, record.value, &mut value)?;
            let mut row = Vec::with_capacity(value.len() + 128);
            let buffered = BufferedValue {
                context,
                prior: None,
                old: None,
                new: Some(value),
                time_ms: 0,
            };
            buffered.encode(&mut row)?;
            Ok((key, row))
        })
    }

    /// Joins the buffered records up to and including `until_ms`, ordered by time, key and arrival.
    fn let_go(&self, cx: &mut TaskContext, until_ms: i64) -> ProcessResult {
        self.buffer.drain(
            cx,
            until_ms,
            &|cx, key, row| match catch_user(|| self.decode(key, row)).flatten() {
                Ok((typed, value, context)) => self.join_kept(cx, &typed, &value, context),
                Err(error) => self.buffer.report_unreadable(cx, &self.name, key, row, error),
            },
        )
    }

    fn join_kept(&self, cx: &mut TaskContext, key: &K, value: &V, context: BufferedContext) -> ProcessResult {
        let (timestamp_ms, headers) = (context.timestamp_ms, context.headers);
        let place = kept_context(
            context.topic.into(),
            context.partition,
            context.offset,
            timestamp_ms,
            headers.clone(),
        );
        let outer = operator::exchange_record_context(cx, place);
        let record = Record {
            key,
            value,
            timestamp_ms,
            headers: &headers,
        };
        let bytes = |_: &mut TaskContext| RowBytes::of(&self.name, &*self.key, key, &*self.value, Some(value));
        let joined = forward_released(cx, self.buffer.rows.name(), |cx| self.join.process(cx, record), bytes);
        if joined.is_ok() {
            operator::exchange_record_context(cx, outer);
        }
        joined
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
