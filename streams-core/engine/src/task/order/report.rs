//! What an ordered task commits for the tasks downstream: its progress, and the state of each input.

use super::{Input, Order, TimelineState};
use crate::TopicPartition;
use crate::codec::{CommitMetadata, Pending, TaskProgress, Written, set_task_progress};
use crate::order::Timeline;
use crate::processor::TaskContext;
use crate::record::CommittedOffset;
use crate::task::TaskInput;
use crate::task::queue::PartitionQueue;

/// The parts of a commit that other tasks wait for.
#[derive(Clone, Debug)]
pub(in crate::task) struct Reported {
    /// One for each timeline.
    progress: Vec<TaskProgress>,
    /// One for each queue.
    pending: Vec<Option<Pending>>,
}

impl Reported {
    pub(super) fn restore(progress: Vec<TaskProgress>, inputs: &[TaskInput]) -> Self {
        let pending = |input: &TaskInput| input.metadata()?.pending(input.committed.as_ref()?.0);
        Reported {
            progress,
            pending: inputs.iter().map(pending).collect(),
        }
    }
}

impl Order {
    /// Adds the progress of a queue's timeline to the metadata of its offset, and the task's if that is another.
    pub(in crate::task) fn add_progress(
        &self,
        cx: &TaskContext,
        queues: &[PartitionQueue],
        queue: &PartitionQueue,
        metadata: &mut CommitMetadata,
    ) {
        let Some(input) = self.input_of(queues, queue) else {
            return;
        };
        for state in &self.timelines {
            if state.id == input.timeline {
                metadata.set_progress(self.progress(state, cx, queues));
            } else if state.id == Timeline::Task {
                set_task_progress(metadata, self.progress(state, cx, queues));
            }
        }
    }

    fn input_of(&self, queues: &[PartitionQueue], queue: &PartitionQueue) -> Option<&Input> {
        self.inputs.get(queues.iter().position(|other| other.id == queue.id)?)
    }

    fn progress(&self, state: &TimelineState, cx: &TaskContext, queues: &[PartitionQueue]) -> TaskProgress {
        let time_ms = cx.source.time_of(state.id);
        let next = || {
            self.inputs_of(state.id, queues)
                .map(|(_, queue)| queue.source_time_ms())
        };
        let is_rejecting = self.is_rejecting();
        let watermarks = self.inputs_of(state.id, queues).map(|(at, queue)| {
            let polled = self.polled(at, queue).filter(|_| is_rejecting);
            polled
                .map_or(i64::MIN, |(watermark_ms, _)| watermark_ms)
                .max(queue.source_time_ms())
        });
        TaskProgress {
            time_ms,
            rank: self.rank,
            watermark_ms: watermarks.fold(state.timer_ms, i64::min).max(time_ms),
            timer_ms: state.timer_ms,
            highest_ms: next().fold(state.highest_ms.max(time_ms), i64::max),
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
            progress: self
                .timelines
                .iter()
                .map(|state| self.progress(state, cx, queues))
                .collect(),
            pending: queues.iter().map(|queue| self.pending(queues, queue)).collect(),
        }
    }

    /// Returns whether the [report](Self::report) equals the committed one.
    pub(super) fn is_reported(&self, cx: &TaskContext, queues: &[PartitionQueue]) -> bool {
        self.committed.as_ref().is_some_and(|committed| {
            let pending = queues.iter().map(|queue| self.pending(queues, queue));
            let progress = self.timelines.iter().map(|state| self.progress(state, cx, queues));
            progress.eq(committed.progress.iter().copied()) && pending.eq(committed.pending.iter().copied())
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
        for (state, progress) in self
            .timelines
            .iter_mut()
            .zip(report.iter().flat_map(|report| &report.progress))
        {
            state.highest_ms = progress.highest_ms;
        }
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
        if let Some((_, written)) = self.input_of(queues, queue).and_then(|input| input.written) {
            metadata.set_written(written);
        }
    }
}
