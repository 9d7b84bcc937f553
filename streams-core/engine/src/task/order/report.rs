//! What an ordered task commits for the tasks downstream: its progress, and the state of each input.

use super::Order;
use crate::TopicPartition;
use crate::codec::{CommitMetadata, Pending, TaskProgress, Written};
use crate::processor::TaskContext;
use crate::task::queue::PartitionQueue;
use crate::task::{CommittedOffset, TaskInput};

/// The parts of a commit that other tasks wait for.
#[derive(Clone, Debug)]
pub(in crate::task) struct Reported {
    progress: TaskProgress,
    /// One for each queue.
    pending: Vec<Option<Pending>>,
}

impl Reported {
    pub(super) fn restore(progress: TaskProgress, inputs: &[TaskInput]) -> Self {
        let pending = |input: &TaskInput| input.metadata()?.pending(input.committed.as_ref()?.0);
        Reported {
            progress,
            pending: inputs.iter().map(pending).collect(),
        }
    }
}

impl Order {
    pub(super) fn progress(&self, cx: &TaskContext, queues: &[PartitionQueue]) -> TaskProgress {
        let time_ms = cx.source.time_ms;
        let next = || self.ranked(queues).map(|(_, _, queue)| queue.source_time_ms());
        let is_rejecting = self.is_rejecting();
        let watermarks = self.ranked(queues).map(|(at, _, queue)| {
            let polled = self.polled(at, queue).filter(|_| is_rejecting);
            polled
                .map_or(i64::MIN, |(watermark_ms, _)| watermark_ms)
                .max(queue.source_time_ms())
        });
        TaskProgress {
            time_ms,
            rank: self.rank,
            watermark_ms: watermarks.fold(self.timer_ms, i64::min).max(time_ms),
            timer_ms: self.timer_ms,
            highest_ms: next().fold(self.highest_ms.max(time_ms), i64::max),
            out_of_order: self.out_of_order,
        }
    }

    /// Returns the records of a queue that wait, if the task's readers could pass them. The watermark of a task with a single
    /// input topic already is the time of its next record.
    fn pending(&self, queues: &[PartitionQueue], queue: &PartitionQueue) -> Option<Pending> {
        match &queue.reorder {
            _ if !self.has_readers => None,
            Some(reorder) => reorder.pending(),
            None => (queues.len() > 1 && queue.head_source_ms.is_some()).then(|| Pending {
                read_to: queue.position(),
                time_ms: queue.source_time_ms(),
            }),
        }
    }

    pub(in crate::task) fn report(&self, cx: &TaskContext, queues: &[PartitionQueue]) -> Reported {
        Reported {
            progress: self.progress(cx, queues),
            pending: queues.iter().map(|queue| self.pending(queues, queue)).collect(),
        }
    }

    /// Returns whether the [report](Self::report) equals the committed one.
    pub(super) fn is_reported(&self, cx: &TaskContext, queues: &[PartitionQueue]) -> bool {
        self.committed.as_ref().is_some_and(|committed| {
            let pending = queues.iter().map(|queue| self.pending(queues, queue));
            committed.progress == self.progress(cx, queues) && pending.eq(committed.pending.iter().copied())
        })
    }

    /// Returns each input's committed offset and metadata, unless the group may have others.
    pub(in crate::task) fn committed_offsets<'a>(
        &'a self,
        queues: &'a [PartitionQueue],
    ) -> impl Iterator<Item = (&'a TopicPartition, &'a Option<(i64, String)>)> {
        let known = queues.iter().zip(&self.inputs);
        let known = known.filter(|(queue, _)| !queue.start_is_uncommitted);
        known.map(|(queue, input)| (&queue.topic_partition, &input.committed))
    }

    pub(in crate::task) fn committed(
        &mut self,
        report: Option<Reported>,
        queues: &[PartitionQueue],
        offsets: &[CommittedOffset],
    ) {
        for (queue, input) in queues.iter().zip(&mut self.inputs) {
            if let Some(new) = offsets.iter().find(|new| new.topic_partition == queue.topic_partition) {
                input.committed = Some((new.offset, new.metadata.clone()));
            }
        }
        self.highest_ms = report
            .as_ref()
            .map_or(self.highest_ms, |report| report.progress.highest_ms);
        self.committed = report;
    }

    /// Notes that the records below each position had been written by `now_ms`.
    pub(in crate::task) fn note_positions(&mut self, queues: &[PartitionQueue], now_ms: i64) {
        for (input, queue) in self
            .inputs
            .iter_mut()
            .zip(queues)
            .filter(|(_, queue)| queue.reorder.is_none())
        {
            let position = queue.position();
            if input.written.is_none_or(|(offset, _)| offset != position) {
                let is_history = input.is_new && queue.first_end.is_none_or(|end| position <= end);
                input.written = Some((
                    position,
                    Written {
                        by_ms: now_ms,
                        is_history,
                    },
                ));
            }
        }
    }

    /// Adds the state of one of the queues to the metadata of its position.
    pub(in crate::task) fn describe_input(
        &self,
        queues: &[PartitionQueue],
        queue: &PartitionQueue,
        metadata: &mut CommitMetadata,
    ) {
        if let Some(pending) = self.pending(queues, queue) {
            metadata.set_pending(pending, queue.position());
        }
        let input = self.inputs.iter().zip(queues).find(|(_, other)| other.id == queue.id);
        if let Some((_, written)) = input.and_then(|(input, _)| input.written) {
            metadata.set_written(written);
        }
    }
}
