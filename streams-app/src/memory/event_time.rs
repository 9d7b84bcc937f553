//! Sorts the events of files by the times that the topology reads from them.

use std::sync::Arc;

use streams_core::fetch::{PartitionBatch, PartitionId};
use streams_core::processor::{ErrorHandlers, RowReader, SourceRow};
use streams_core::topology::NodeKind;
use streams_dsl::{BoxError, TaskId, TopicPartition, Topology};

use super::{Event, Files, formats};

/// Keeps the order of equal times. A record without a readable time stays behind its predecessor, and is reported when it is processed.
pub(super) fn sort(files: &mut Files, topology: &Topology) -> Result<(), BoxError> {
    let (now_ms, handlers) = (files.now_ms, ErrorHandlers::default());
    for topic in Vec::from_iter(files.partitions.keys().cloned()) {
        let Some(reader) = reader_of(topology, &topic) else {
            continue;
        };
        let mut time_ms = 0;
        files.sort(&topic, |event| {
            time_ms = time_of(event, &*reader, &handlers, now_ms).unwrap_or(time_ms);
            Ok(time_ms)
        })?;
    }
    Ok(())
}

fn reader_of(topology: &Topology, topic: &str) -> Option<Arc<dyn RowReader>> {
    let source = formats::source_of(topology, topic)?;
    match &source.kind {
        NodeKind::Source { factory, .. } => factory.rows(&source.name),
        _ => None,
    }
}

fn time_of(event: &Event, reader: &dyn RowReader, handlers: &ErrorHandlers, now_ms: i64) -> Option<i64> {
    let mut batch = PartitionBatch::new(PartitionId(0), 0);
    let headers = event.headers.iter().map(|it| (&*it.key, it.value.as_deref()));
    let (key, value) = (event.key.as_deref(), event.value.as_deref());
    batch
        .push(0, event.timestamp_ms.unwrap_or(now_ms), -1, key, value, headers)
        .then_some(())?;
    let row = SourceRow {
        task: TaskId::new(0, 0),
        topic_partition: &TopicPartition::new(&*event.topic, 0),
        record: &batch.get(0)?,
        partition_time_ms: None,
    };
    reader.event_time(&row, handlers).ok()?
}
