//! Connects [calls](crate::calls) to the queues whose records they are made for.

mod ahead;

use std::rc::Rc;
use std::sync::Arc;

use self::ahead::CallsAhead;
use super::Task;
use super::queue::PartitionQueue;
use crate::calls::{CallRunner, CallStep};
use crate::error::{Error, ProcessResult};
use crate::processor::SourceNode;
use crate::topology::{NodeKind, SubtopologyPlan, Topology, nodes_of};

/// The calls for one queue. A record needs the results of all steps downstream of its source.
pub(super) struct QueueCalls {
    queue: usize,
    steps: Vec<CallsAhead>,
}

/// Finds the queues of each step. From then on, their records wait for call results.
pub(super) fn connect(
    steps: &[Rc<CallStep>],
    (topology, plan): (&Topology, &SubtopologyPlan),
    sources: &[Rc<dyn SourceNode>],
    queues: &mut [PartitionQueue],
    runner: Option<&Arc<dyn CallRunner>>,
) -> ProcessResult<Vec<QueueCalls>> {
    let parents = steps.iter().map(|step| source_of(topology, step));
    let parents = parents.collect::<ProcessResult<Vec<usize>>>()?;
    let mut all = Vec::new();
    for (at, queue) in queues.iter_mut().enumerate() {
        let (input, source) = (
            &queue.topic_partition,
            sources.get(queue.source).ok_or_else(super::no_source)?,
        );
        let node = plan.source_topics.get(&input.topic);
        let behind = steps.iter().zip(&parents).filter(|(_, parent)| Some(*parent) == node);
        let ahead = |step| {
            CallsAhead::new(
                step,
                Rc::clone(source),
                input.clone(),
                queue.lineage.generation(),
                queue.partition_time_ms,
                runner.cloned(),
            )
        };
        let steps: Vec<_> = behind.map(|(step, _)| ahead(Rc::clone(step))).collect();
        if !steps.is_empty() {
            queue.mark_completed(0);
            all.push(QueueCalls { queue: at, steps });
        }
    }
    Ok(all)
}

/// Returns the index of the step's source in the topology. Only a manually built topology can fail here.
fn source_of(topology: &Topology, step: &CallStep) -> ProcessResult<usize> {
    let nodes = nodes_of(topology);
    let parents = nodes
        .iter()
        .find(|node| node.name == step.node)
        .map(|node| &*node.parents);
    let source = nodes.iter().position(|node| {
        matches!(node.kind, NodeKind::Source { .. }) && parents == Some(std::slice::from_ref(&node.name))
    });
    let message = match (source, step.mistake()) {
        (Some(source), None) => return Ok(source),
        (_, Some(mistake)) => mistake,
        (None, None) => format!("`{}` makes async calls, so its only parent must be a source", step.node),
    };
    Err(Box::new(Error::Config { message }))
}

impl Task {
    /// Collects results, starts calls, and notifies the queues which records may be processed.
    pub(super) fn advance_calls(&mut self) -> ProcessResult {
        for calls in &mut self.calls {
            let Some(queue) = self.queues.get_mut(calls.queue) else {
                continue;
            };
            // There is at least one step.
            let mut answered = usize::MAX;
            for step in &mut calls.steps {
                let known = step.passed(&mut self.cx, queue.head().map(|(batch, index)| batch.offset(index)));
                answered = answered.min(step.advance(&mut self.cx, queue.records_after(known))?);
            }
            queue.mark_completed(answered);
        }
        Ok(())
    }

    /// Returns whether the entire task is waiting for a call. Its other inputs must not run ahead in event time, unless
    /// `max.task.idle.ms` disables waiting.
    pub(super) fn waits_for_result(&self) -> bool {
        !self.calls.is_empty()
            && self.limits.max_idle_ms >= 0
            && self.queues.iter().any(PartitionQueue::waits_for_result)
    }

    /// Returns the wall-clock times at which calls have work due (ms since the Unix epoch).
    pub(super) fn calls_due_ms(&self) -> impl Iterator<Item = i64> {
        self.calls
            .iter()
            .flat_map(|calls| &calls.steps)
            .filter_map(CallsAhead::next_due_ms)
    }
}
