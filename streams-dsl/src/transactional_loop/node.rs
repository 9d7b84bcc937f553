//! The node that runs a loop's closure. Output waits in typed queues and reaches the sinks only if the closure
//! succeeds.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{AnyNode, Children, Downstream, NodeBuilder, in_generation, operator};

use super::{Declared, LoopTransaction, PROCESS};
use crate::{BoxError, EventId, NewRecord, ProcessResult, Record, TaskContext, TopologyError};

type Process<K, V> = dyn Fn(Record<'_, K, V>, &mut LoopTransaction<'_>) -> Result<(), BoxError> + Send + Sync;

/// Creates the queue for the sink with this name.
pub(super) type MakeQueue = fn(&NodeBuilder<'_>, &str) -> Result<Box<dyn AnyQueue>, TopologyError>;

pub(super) trait AnyQueue: Any {
    fn forward(&mut self, cx: &mut TaskContext) -> ProcessResult;
    fn clear(&mut self);
}

pub(super) struct Queue<K, V> {
    pub(super) records: Vec<NewRecord<K, V>>,
    sink: Children<K, V>,
}

pub(super) fn queue<K: 'static, V: 'static>(
    builder: &NodeBuilder<'_>,
    sink: &str,
) -> Result<Box<dyn AnyQueue>, TopologyError> {
    Ok(Box::new(Queue {
        records: Vec::new(),
        sink: builder.child::<K, V>(sink)?,
    }))
}

impl<K: 'static, V: 'static> AnyQueue for Queue<K, V> {
    fn forward(&mut self, cx: &mut TaskContext) -> ProcessResult {
        self.records.drain(..).try_for_each(|new| {
            let record = Record::new(&new.key, &new.value, new.timestamp_ms);
            self.sink.forward(cx, record.with_headers(&new.headers))
        })
    }

    fn clear(&mut self) {
        self.records.clear();
    }
}

pub(super) struct Body<K, V> {
    process: Arc<Process<K, V>>,
    /// The queues by topic.
    queues: RefCell<Vec<(Arc<str>, Box<dyn AnyQueue>)>>,
}

impl<K: 'static, V: 'static> Body<K, V> {
    pub(super) fn build(
        builder: &NodeBuilder<'_>,
        outputs: &[Declared],
        process: Arc<Process<K, V>>,
    ) -> Result<AnyNode, TopologyError> {
        let queue = |output: &Declared| Ok((Arc::clone(&output.topic), (output.queue)(builder, &output.node)?));
        let queues = RefCell::new(outputs.iter().map(queue).collect::<Result<_, TopologyError>>()?);
        Ok(AnyNode::new(Rc::new(Body { process, queues })))
    }
}

impl<K, V> Downstream<K, V> for Body<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let mut queues = self.queues.borrow_mut();
        // Discard the output of a previous call that failed.
        queues.iter_mut().for_each(|(_, queue)| queue.clear());
        let place = cx.record_context();
        let mut transaction = LoopTransaction {
            queues: &mut queues,
            event_id: in_generation(
                &EventId::of(Arc::clone(&place.topic), place.partition, place.offset),
                place.generation(),
            ),
            timestamp_ms: record.timestamp_ms,
            headers: record.headers,
            wants_commit: false,
            mistake: None,
        };
        let processed = operator::try_user(cx, PROCESS, || {
            (self.process)(record, &mut transaction)?;
            transaction.mistake.take().map_or(Ok(()), Err)
        })?;
        if processed.is_none() {
            return Ok(());
        }
        if transaction.wants_commit {
            cx.request_commit();
        }
        queues.iter_mut().try_for_each(|(_, queue)| queue.forward(cx))
    }
}
