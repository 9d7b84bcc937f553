//! Writes a copy of a task's offsets into the transaction that commits them, so that they survive the loss of the group.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Task, TaskInput};
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::codec::offset_copy::{CopyWriter, SavedOffset};
use crate::error::{ProcessResult, bug};
use crate::external::with_sink_marks;
use crate::processor::operator;
use crate::record::CommittedOffset;

/// The topic that receives the copies.
#[derive(Clone, Debug)]
pub(crate) struct CopyTopic {
    pub(crate) name: Arc<str>,
    /// Differs between topics of the same name.
    pub(crate) id: i64,
    /// The ids of the topics that the offsets refer to.
    pub(crate) input_ids: Arc<BTreeMap<String, i64>>,
}

pub(super) struct OffsetCopy {
    pub(super) topic: CopyTopic,
    /// Each partition's writer, with the last offset that it wrote.
    writers: BTreeMap<TopicPartition, (CopyWriter, Option<i64>)>,
    /// The changelog records of the open epoch by slot, except those that are still in the output buffer.
    rows: BTreeMap<u32, i64>,
}

impl Task {
    /// Turns the copy on. An offset that has no copy in this topic is committed again, even if no record arrives.
    pub(crate) fn copy_offsets_to(&mut self, topic: CopyTopic, inputs: &[TaskInput]) {
        for input in inputs {
            if input.committed.is_some() && !input.metadata().is_some_and(|metadata| metadata.is_copied_to(topic.id)) {
                self.commit_start_of(&input.topic_partition);
            }
        }
        self.offset_copy = Some(OffsetCopy {
            topic,
            writers: BTreeMap::new(),
            rows: BTreeMap::new(),
        });
    }

    /// Counts the changelog records in the output buffer for the open epoch, and marks them as counted.
    pub(super) fn count_rows(&mut self) {
        let first = std::mem::replace(&mut self.counted_outputs, self.cx.outbox.len());
        let Some(copy) = self.offset_copy.as_mut().filter(|_| !self.changelogs.is_empty()) else {
            return;
        };
        for record in self.cx.outbox.iter_from(first).filter(|record| record.slot > 0) {
            *copy.rows.entry(record.slot).or_default() += 1;
        }
    }

    /// Adds the copies of the closing epoch's offsets to the output buffer. An epoch that only advances the watermark
    /// needs none, because the task derives it again.
    pub(super) fn write_copies(&mut self, offsets: &[(CommittedOffset, CommitMetadata)]) -> ProcessResult {
        self.count_rows();
        let Some(copy) = &mut self.offset_copy else {
            return Ok(());
        };
        let rows = std::mem::take(&mut copy.rows);
        for (offset, metadata) in offsets {
            let (writer, last) = copy.writers.entry(offset.topic_partition.clone()).or_default();
            if last.replace(offset.offset) == Some(offset.offset) && !self.touched {
                continue;
            }
            let rows = self.cx.state.specs().filter_map(|(store, spec)| {
                let (_, slot) = self.changelogs.iter().find(|(logged, _)| *logged == store)?;
                Some((&*spec.name, rows.get(slot).copied().unwrap_or(0)))
            });
            let metadata = with_sink_marks(offset).unwrap_or_else(|| metadata.clone());
            let saved = SavedOffset::new(offset.offset, metadata, rows);
            let saved = saved.of_topic(copy.topic.input_ids.get(&*offset.topic_partition.topic).copied());
            let (key, value) = writer.encode(&offset.topic_partition, saved);
            operator::output_topic(&mut self.cx, &copy.topic.name);
            let (topic, outbox) = (self.cx.outbox.topic(&copy.topic.name), &mut self.cx.outbox);
            let pushed = outbox.push(topic, 0, self.cx.now_ms, Some(key.as_bytes()), Some(&value), [], 0);
            pushed.map_err(|error| bug(error.to_string()))?;
        }
        Ok(())
    }
}
