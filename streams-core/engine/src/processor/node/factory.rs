//! The factories that a topology stores, and the source nodes that tasks feed.

use std::any::Any;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use super::{AnyNode, NodeBuilder};
use crate::TopicPartition;
use crate::error::{ProcessResult, TopologyError};
use crate::fetch::FetchedRecord;
use crate::processor::{ReadAhead, RecordTimes, RowReader, TaskContext};
use crate::serde::Format;
use crate::stores::StoreSerdes;
use crate::topics::SourceTopic;

/// A factory for one node per task. It is shared by all threads; each node stays on the thread that built it.
pub trait NodeFactory: Send + Sync {
    /// Builds the node. Its children already exist.
    ///
    /// # Errors
    /// Fails if types or stores do not match.
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError>;

    /// Returns the key and value formats that a sink writes, or `None` if they are unknown or this is not a sink.
    fn written(&self) -> Option<(Format, Format)> {
        None
    }

    /// Returns a sink's serdes, or `None` if they are unknown or this is not a sink.
    fn serdes(&self) -> Option<StoreSerdes> {
        None
    }

    /// Returns whether the node treats its records as table rows.
    fn makes_table(&self) -> bool {
        false
    }

    /// Returns whether the node is a sink with a custom partitioner.
    fn has_partitioner(&self) -> bool {
        false
    }

    /// Returns whether the node is a sink that sends this serialized record to several of `count` partitions.
    fn sends_copies(&self, _topic: &str, _key: &[u8], _value: Option<&[u8]>, _count: i32) -> bool {
        false
    }

    /// Returns this sink redirected to another topic, or `None` if it is not a sink or cannot be redirected.
    fn writing_to(&self, _topic: &SourceTopic) -> Option<Arc<dyn NodeFactory>> {
        None
    }
}

impl<F> NodeFactory for F
where
    F: Fn(&mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> + Send + Sync,
{
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        self(builder)
    }
}

/// A fetched record before deserialization.
#[derive(Clone, Copy)]
pub struct RawRecord<'a> {
    /// The record's bytes, offset and timestamp.
    pub record: &'a FetchedRecord<'a>,
    /// The record's partition.
    pub topic_partition: &'a TopicPartition,
}

/// A node that deserializes fetched records and forwards them to its children.
pub trait SourceNode {
    /// Returns whether records wait in their topic until they are due ([`DUE_HEADER`](crate::processor::DUE_HEADER)).
    fn waits_until_due(&self) -> bool {
        false
    }

    /// Returns the event time (ms since the Unix epoch) if `record_ms` alone determines it. On `None`, the caller uses
    /// [`timestamp`](Self::timestamp). The two must agree.
    fn own_timestamp(&self, _record_ms: i64) -> Option<i64> {
        None
    }

    /// Returns the record's event time (ms since the Unix epoch), or `None` if the node dropped and
    /// [counted](TaskContext::drop_record) it. `partition_time_ms` is the partition's highest event time, or -1.
    ///
    /// # Errors
    /// Fails if there is no valid timestamp and the extractor's policy is to fail.
    fn timestamp(&self, cx: &mut TaskContext, raw: RawRecord<'_>, partition_time_ms: i64)
    -> ProcessResult<Option<i64>>;

    /// Returns the record as `(K, V)` with its event time before it is processed, for [calls](crate::calls), or `None`
    /// if it will not reach the children. Updates no counter and calls no handler.
    ///
    /// # Errors
    /// Returns the serdes' errors.
    fn preview(
        &self,
        _raw: RawRecord<'_>,
        _times: RecordTimes,
    ) -> Result<Option<(Box<dyn Any>, i64)>, crate::serde::SerdeError> {
        Ok(None)
    }

    /// Shows a queued record to the children's [`read_ahead`](super::Downstream::read_ahead). Breaks if a serde is
    /// unavailable, so that the next records do not wait for it too. Updates no counter and calls no handler.
    fn read_ahead(&self, _rows: &mut ReadAhead<'_>, _raw: RawRecord<'_>, _times: RecordTimes) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    /// Deserializes and forwards the record. `cx` carries its context and event time.
    ///
    /// # Errors
    /// As [`Downstream::process`](super::Downstream::process).
    fn process(&self, cx: &mut TaskContext, raw: RawRecord<'_>) -> ProcessResult;
}

/// A factory for one source node per task.
pub trait SourceFactory: Send + Sync {
    /// Builds the node. Its children already exist.
    ///
    /// # Errors
    /// Fails if the types do not match.
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError>;

    /// Returns the reader with which `node` restores a table that uses this topic as its changelog. With `None`, every
    /// record with a key is a row, at the record's own timestamp.
    fn rows(&self, _node: &Arc<str>) -> Option<Arc<dyn RowReader>> {
        None
    }

    /// Deserializes a key of the topic. Returns `None` if that is not possible.
    fn read_key(&self, _topic: &str, _key: &[u8]) -> Option<Box<dyn Any>> {
        None
    }

    /// Applies [`Serde::partition_bytes`](crate::Serde::partition_bytes) to a key of the topic.
    fn partition_bytes<'k>(&self, key: &'k [u8]) -> &'k [u8] {
        key
    }

    /// Returns the key and value formats that the source reads, or `None` if they are unknown.
    fn formats(&self) -> Option<(Format, Format)> {
        None
    }

    /// Returns the source's serdes, or `None` if they are unknown.
    fn serdes(&self) -> Option<StoreSerdes> {
        None
    }

    /// Returns whether the program's extractor finds the event time, so that the record's own timestamp is free for the broker.
    fn extracts_time(&self) -> bool {
        false
    }

    /// Returns whether its records wait until they are due, as retries do.
    fn is_delayed(&self) -> bool {
        false
    }
}

impl<F> SourceFactory for F
where
    F: Fn(&mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> + Send + Sync,
{
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
        self(builder)
    }
}
