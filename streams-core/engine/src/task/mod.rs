//! A task: one partition of one sub-topology. It runs the records in its queues through its nodes and reports the
//! offsets to commit.

mod alignment;
mod calls;
mod choice;
mod drop_rules;
mod epoch;
mod expiry;
mod fences;
mod heads;
mod horizon;
mod instantiate;
mod kept_records;
mod lifetimes;
pub(crate) mod lineage;
mod offset_copy;
mod order;
mod processing;
mod punctuations;
mod purge;
mod queue;
mod read_ahead;
mod reorder;
mod status;
mod unpack;

use std::rc::Rc;

use crate::TaskId;
use crate::error::{Error, ProcessResult, bug};
use crate::fetch::{PartitionBatch, PartitionId};
use crate::processor::{Schedules, SourceNode, TaskContext, TaskCounters};
use crate::query::ServedTask;
use crate::stores::{CacheBudget, TaskStores};

use choice::{IdleClock, Ties};
use queue::PartitionQueue;

pub(crate) use drop_rules::route_graph;
pub(crate) use epoch::{Applied, TaskEpoch};
pub(crate) use fences::{Awaited, Fence, Snapshot};
pub(crate) use horizon::Horizon;
pub use instantiate::scope_of;
pub(crate) use instantiate::{TaskInput, TaskSeed, committed_stream_time};
pub(crate) use kept_records::KeptRecords;
pub(crate) use lifetimes::Lifetimes;
pub(crate) use offset_copy::CopyTopic;
pub(crate) use order::Watermarks;

/// How a task waits and buffers.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TaskLimits {
    /// `max.task.idle.ms`.
    pub(crate) max_idle_ms: i64,
    /// `buffered.records.per.partition`.
    pub(crate) buffered_per_partition: usize,
    /// [`RuntimeSettings::order_seed`](crate::runtime::RuntimeSettings::order_seed).
    pub(crate) order_seed: u64,
    /// Whether an input without records gets a committed offset too.
    pub(crate) names_every_input: bool,
}

/// A running task with its nodes, stores and queues. It never leaves the thread that created it.
pub(crate) struct Task {
    id: TaskId,
    /// The `task{task_id}` span, entered while the task works.
    span: tracing::Span,
    cx: TaskContext,
    sources: Vec<Rc<dyn SourceNode>>,
    queues: Vec<PartitionQueue>,
    /// Empty unless a step calls other systems.
    calls: Vec<calls::QueueCalls>,
    stores: TaskStores,
    budget: Rc<CacheBudget>,
    /// The logged stores, each with the slot number under which its acknowledged offsets are reported.
    changelogs: Vec<(streams_state::StoreId, u32)>,
    /// Stores whose changelog is a source topic. Their position is the input's position.
    source_changelogs: Vec<(streams_state::StoreId, std::sync::Arc<str>)>,
    close_hooks: Vec<Box<dyn FnOnce(&mut TaskContext)>>,
    idle: IdleClock,
    ties: Ties,
    fences: fences::Fences,
    /// `None` in arrival order.
    order: Option<order::Order>,
    purge: purge::ChangelogPurge,
    pub(crate) kept_records: KeptRecords,
    offset_copy: Option<offset_copy::OffsetCopy>,
    /// The number of records in the output buffer that the copy has counted.
    counted_outputs: usize,
    /// The event time up to which it may process.
    pub(crate) horizon: Horizon,
    limits: TaskLimits,
    /// Something was processed or punctuated since the last commit.
    touched: bool,
    /// Something is applied whose input offsets are not committed (at least once).
    ahead: bool,
    /// Punctuation schedules as of the last commit.
    committed_schedules: Schedules,
    /// Registers the task for queries until the task is dropped.
    served: Option<ServedTask>,
}

impl Task {
    /// Its name.
    pub(crate) fn id(&self) -> TaskId {
        self.id
    }

    /// Returns the task's counters.
    pub(crate) fn counters(&self) -> TaskCounters {
        self.cx.counters
    }

    /// Accepts a fetched batch. Rejects a batch of an unknown partition, which would be lost.
    pub(crate) fn accept(&mut self, batch: PartitionBatch, max_buffer_bytes: usize) -> ProcessResult {
        let tracing = self.cx.traces.tracing.clone();
        self.order
            .iter_mut()
            .for_each(|order| order.alignment.set_buffer_bytes(max_buffer_bytes));
        let task = self.id;
        let queue = self.queue_mut(batch.partition)?;
        let batch = unpack::unpacked(task, queue, batch)?;
        if let Some(tracing) = tracing {
            tracing.polled(&queue.topic_partition, &batch);
        }
        if let Some(check) = &mut queue.partition_check {
            check.check(&queue.topic_partition, &batch)?;
        }
        match &mut queue.reorder {
            None => queue.push_records(batch),
            Some(reorder) => {
                let released = reorder.accept(batch, max_buffer_bytes)?;
                queue.push_released(released);
                queue.set_drained(false);
            }
        }
        Ok(())
    }

    /// Accepts a partition EOF.
    pub(crate) fn accept_eof(&mut self, partition: PartitionId, offset: i64) -> ProcessResult {
        let queue = self.queue_mut(partition)?;
        queue.first_end.get_or_insert(offset);
        match &mut queue.reorder {
            None => queue.push_eof(offset),
            Some(reorder) => {
                let released = reorder.accept_eof(offset)?;
                queue.push_released(released);
                queue.set_drained(true);
            }
        }
        Ok(())
    }

    fn queue_mut(&mut self, partition: PartitionId) -> ProcessResult<&mut PartitionQueue> {
        let task = self.id;
        self.order.iter_mut().for_each(order::Order::unblock);
        let queue = self.queues.iter_mut().find(|queue| queue.id == partition);
        queue.ok_or_else(|| {
            bug(format!(
                "task {task} received records for a partition that it does not own"
            ))
        })
    }

    /// Returns the task's output buffer.
    pub(crate) fn outbox(&self) -> &crate::output::OutputBuffer {
        &self.cx.outbox
    }

    /// Returns whether a record has yet to produce the [rest of its output](crate::processor::operator::forward_later).
    #[inline]
    pub(crate) fn has_remainder(&self) -> bool {
        self.cx.has_remainder()
    }

    /// Clears the output buffer after it was passed to the client, keeping at most `keep_bytes` of its memory for
    /// reuse.
    pub(crate) fn outbox_sent(&mut self, keep_bytes: usize) {
        self.count_rows();
        self.counted_outputs = 0;
        self.cx.outbox.clear();
        self.cx.outbox.shrink(keep_bytes);
    }

    /// Returns the task's stream time, or -1 before its first record.
    pub(crate) fn stream_time_ms(&self) -> i64 {
        self.cx.stream_time_ms
    }

    /// Its typed stores and context, for the test driver.
    pub(crate) fn parts(&mut self) -> (&TaskStores, &mut TaskContext) {
        (&self.stores, &mut self.cx)
    }
}

#[cold]
fn no_record() -> Box<Error> {
    bug("a queue has a head without a record")
}

#[cold]
fn no_source() -> Box<Error> {
    bug("a queue belongs to a source that the task does not have")
}
