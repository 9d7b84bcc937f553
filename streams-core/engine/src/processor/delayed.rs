//! Sources whose records wait until they are due, used for retry topics.

use std::rc::Rc;

use super::{NodeBuilder, RawRecord, SourceFactory, SourceNode, TaskContext, TypedSource};
use crate::error::{ProcessResult, TopologyError};

/// The header with the due time of a [`DelayedSource`] record: wall-clock milliseconds since the Unix epoch, as a
/// decimal string. A record without it is due immediately.
pub const DUE_HEADER: &str = "__streams.retry.due";

/// A [`TypedSource`] whose records wait in their topic until they are due ([`DUE_HEADER`]). The task keeps processing
/// its other inputs. The committed offset stays before the waiting record, so the delay survives a crash. Records are
/// processed in offset order, so those of one partition should be due in that order.
///
/// Not in Java.
pub struct DelayedSource<K, V>(pub TypedSource<K, V>);

impl<K: 'static, V: 'static> SourceFactory for DelayedSource<K, V> {
    fn build(&self, builder: &mut NodeBuilder<'_>) -> Result<Rc<dyn SourceNode>, TopologyError> {
        Ok(Rc::new(Delayed(self.0.build(builder)?)))
    }

    fn is_delayed(&self) -> bool {
        true
    }
}

struct Delayed(Rc<dyn SourceNode>);

impl SourceNode for Delayed {
    fn waits_until_due(&self) -> bool {
        true
    }

    fn own_timestamp(&self, record_ms: i64) -> Option<i64> {
        self.0.own_timestamp(record_ms)
    }

    fn timestamp(
        &self,
        cx: &mut TaskContext,
        raw: RawRecord<'_>,
        partition_time_ms: i64,
    ) -> ProcessResult<Option<i64>> {
        self.0.timestamp(cx, raw, partition_time_ms)
    }

    fn process(&self, cx: &mut TaskContext, raw: RawRecord<'_>) -> ProcessResult {
        self.0.process(cx, raw)
    }
}
