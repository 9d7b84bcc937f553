//! The per-task, single-threaded context of nodes: state, output buffer, clocks and the current record's origin.

pub(crate) mod clocks;
mod failures;
pub(crate) mod loans;
pub(crate) mod output;
mod problems;
pub(crate) mod progress;
pub(crate) mod remainders;
pub(crate) mod source_time;
mod spans;

use std::rc::Rc;
use std::sync::Arc;

use streams_state::TaskState;

use super::bad_records::BadRecords;
use super::dropped::DropLog;
use super::punctuation::Callback;
use super::{
    ErrorContext, ErrorHandlers, PunctuationQueue, PunctuationType, PunctuatorId, RecordContext, TaskCounters,
};
use crate::codec::RestoreMarks;
use crate::config::is_ordered;
use crate::error::{Error, FailurePlace, ProcessResult};
use crate::metrics::meters::TaskMeters;
use crate::order::Timeline;
use crate::output::OutputBuffer;
use crate::stores::GlobalStores;
use crate::stores::postponed::PostponedRows;
use crate::topics::Topics;
use crate::trace::TaskTraces;
use crate::{EventId, TaskId, TopicPartition};

use clocks::Clocks;
pub use clocks::OperatorTime;
pub use source_time::EventTimer;

/// A handle to a topic that a task writes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutputTopic(u32);

#[cfg(test)]
impl OutputTopic {
    /// Creates the topic handle with this number.
    pub(crate) fn numbered(number: u32) -> Self {
        OutputTopic(number)
    }
}

/// The context that a task shares with its nodes. No other thread can access it.
pub struct TaskContext {
    task: TaskId,
    handlers: Arc<ErrorHandlers>,
    topics: Arc<Topics>,
    globals: Arc<GlobalStores>,
    /// The repartition topics that a sub-topology with stores reads.
    pub(crate) stateful_topics: Vec<Arc<str>>,
    clocks: Clocks,
    pub(crate) now_ms: i64,
    pub(crate) stream_time_ms: i64,
    pub(crate) current: RecordContext,
    pub(crate) restore: Option<RestoreMarks>,
    pub(crate) state: TaskState,
    /// Empty except while a batch is read ahead.
    pub(crate) dependent_reads: Vec<super::read_ahead::DependentRead>,
    pub(crate) traces: TaskTraces,
    pub(crate) outbox: OutputBuffer,
    pub(crate) remainders: remainders::Remainders,
    pub(crate) postponed: PostponedRows,
    pub(crate) punctuations: PunctuationQueue,
    pub(crate) commit_requested: bool,
    /// The limits of each topic, by its number in the outbox.
    output_limits: Vec<output::OutputLimits>,
    /// Whether a changelog has rejected timestamps, so that input records are checked before they are processed.
    pub(crate) screens_input: bool,
    /// Whether a changelog record with an invalid timestamp was written, which will abort the commit epoch.
    has_invalid_row: bool,
    pub(crate) progress: progress::InputProgress,
    pub(crate) source: source_time::SourceClock,
    /// The error for a row that is in the store but that its changelog rejects. User code must not continue past it.
    unlogged: Option<Box<Error>>,
    pub(super) bad_records: BadRecords,
    /// The innermost value that is being forwarded by a node that can hand it over.
    loan: Option<loans::Loan>,
    pub(crate) drops: DropLog,
    problems: problems::Problems,
    /// Whether inner joins of streams count their records without a match, which costs time and memory.
    pub(crate) counts_unmatched: bool,
    /// The task's counters.
    pub counters: TaskCounters,
    /// The task's meters, shared with its nodes and stores.
    pub(crate) meters: Rc<TaskMeters>,
}

impl TaskContext {
    pub(crate) fn new(
        task: TaskId,
        handlers: Arc<ErrorHandlers>,
        topics: Arc<Topics>,
        globals: Arc<GlobalStores>,
        state: TaskState,
        now_ms: i64,
    ) -> Self {
        TaskContext {
            task,
            handlers,
            topics,
            globals,
            stateful_topics: Vec::new(),
            clocks: Clocks::default(),
            now_ms,
            stream_time_ms: -1,
            current: RecordContext::of_punctuation(-1),
            restore: None,
            state,
            dependent_reads: Vec::new(),
            traces: TaskTraces::default(),
            outbox: OutputBuffer::default(),
            remainders: remainders::Remainders::default(),
            postponed: PostponedRows::default(),
            punctuations: PunctuationQueue::default(),
            commit_requested: false,
            output_limits: Vec::new(),
            screens_input: false,
            has_invalid_row: false,
            progress: progress::InputProgress::default(),
            source: source_time::SourceClock::default(),
            unlogged: None,
            bad_records: BadRecords::default(),
            loan: None,
            drops: DropLog::default(),
            problems: problems::Problems::default(),
            counts_unmatched: false,
            counters: TaskCounters::default(),
            meters: Rc::default(),
        }
    }

    /// Returns the task id.
    #[must_use]
    pub fn task(&self) -> TaskId {
        self.task
    }

    pub(crate) fn set_handlers(&mut self, handlers: &Arc<ErrorHandlers>) {
        self.handlers = Arc::clone(handlers);
    }

    /// Returns the origin of the current record.
    #[must_use]
    pub fn record_context(&self) -> &RecordContext {
        &self.current
    }

    /// Returns the highest event time (ms since the Unix epoch) read from the task's inputs, or -1 before the first
    /// record. Java: `currentStreamTimeMs`.
    #[must_use]
    pub fn stream_time_ms(&self) -> i64 {
        self.clocks.stream_time_ms(self.stream_time_ms)
    }

    /// Returns the runtime's last wall-clock reading (ms since the Unix epoch). Java: `currentSystemTimeMs`.
    #[must_use]
    pub fn now_ms(&self) -> i64 {
        self.now_ms
    }

    /// Requests a commit after the current record. Java: `ProcessorContext.commit`.
    pub fn request_commit(&mut self) {
        self.commit_requested = true;
    }

    /// Returns the task's byte-level state for writing. A write is not logged to the changelog.
    ///
    /// A typed store sees the write, unless the row is in its record cache. From then on, that store reads the state for
    /// every other row, which is slower for windows, sessions and joins.
    pub fn state(&mut self) -> &mut TaskState {
        &mut self.state
    }

    /// Returns the task's byte-level state for reading.
    #[must_use]
    pub fn state_ref(&self) -> &TaskState {
        &self.state
    }

    // ---- punctuation

    /// Schedules `callback` every `interval_ms`; it runs between records and may forward and write.
    pub fn schedule(
        &mut self,
        kind: PunctuationType,
        interval_ms: i64,
        callback: impl Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult + 'static,
    ) -> PunctuatorId {
        self.schedule_on(Timeline::Task, kind, None, interval_ms, Rc::new(callback))
    }

    /// Like [`schedule`](Self::schedule), but aligned to `start_ms` (on that clock) plus multiples of the interval. A
    /// start in the past is advanced by whole intervals.
    pub fn schedule_from(
        &mut self,
        kind: PunctuationType,
        start_ms: i64,
        interval_ms: i64,
        callback: impl Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult + 'static,
    ) -> PunctuatorId {
        self.schedule_on(Timeline::Task, kind, Some(start_ms), interval_ms, Rc::new(callback))
    }

    pub(crate) fn schedule_on(
        &mut self,
        timeline: Timeline,
        kind: PunctuationType,
        start_ms: Option<i64>,
        interval_ms: i64,
        callback: Callback,
    ) -> PunctuatorId {
        let source_ms = self.source.time_of(timeline);
        let time_ms = match (kind, timeline) {
            (PunctuationType::StreamTime, Timeline::Task) => self.stream_time_ms,
            (PunctuationType::StreamTime, Timeline::Own(_)) => source_ms,
            (PunctuationType::WallClockTime, _) => self.now_ms,
        };
        let id = match start_ms {
            Some(start_ms) => self
                .punctuations
                .add_from(kind, (start_ms, interval_ms), time_ms, callback),
            None => self.punctuations.add(kind, interval_ms, self.now_ms, callback),
        };
        self.punctuations.start(id, timeline, source_ms);
        id
    }

    /// Cancels a schedule. Unknown or already cancelled ids are ignored.
    pub fn cancel(&mut self, id: PunctuatorId) {
        self.punctuations.cancel(id);
    }

    /// Returns the partition count of a topic, if known.
    #[must_use]
    pub fn partitions(&self, topic: &str) -> Option<i32> {
        self.topics.partitions(topic)
    }

    /// Returns the global stores.
    #[must_use]
    pub(crate) fn globals(&self) -> &GlobalStores {
        &self.globals
    }

    // ---- failures

    /// Returns the context that error handlers receive for a failure at this point.
    #[must_use]
    pub(crate) fn error_context(&self, node: Option<&str>) -> ErrorContext {
        let raw = self.current.raw.as_ref();
        let mut context = ErrorContext {
            topic: Arc::clone(&self.current.topic),
            partition: self.current.partition,
            offset: self.current.offset,
            headers: self.headers_of_failed_record(),
            node: node.map(str::to_owned),
            task: self.task,
            timestamp_ms: self.current.timestamp_ms,
            source_key: raw.and_then(|(batch, index)| batch.key(*index)).map(<[u8]>::to_vec),
            source_value: raw.and_then(|(batch, index)| batch.value(*index)).map(<[u8]>::to_vec),
            event_id: None,
            business_key: None,
            may_log_content: false,
        };
        self.handlers.name_event(&mut context);
        context
    }

    /// Returns the record or punctuation being processed.
    #[must_use]
    pub(crate) fn place(&self) -> FailurePlace {
        if self.current.partition < 0 {
            return FailurePlace::Punctuation {
                time_ms: self.current.timestamp_ms,
            };
        }
        FailurePlace::Record {
            topic_partition: TopicPartition::new(Arc::clone(&self.current.topic), self.current.partition),
            offset: self.current.offset,
        }
    }
}

/// Returns whether an inner join of streams must keep `unmatched_records` up to date.
#[must_use]
#[inline]
pub fn counts_unmatched(cx: &TaskContext) -> bool {
    cx.counts_unmatched
}

/// Returns the application's error handlers.
#[must_use]
pub fn handlers(cx: &TaskContext) -> &Arc<ErrorHandlers> {
    &cx.handlers
}

/// Makes a buffered record the current one. Returns the previous context, which the caller must restore afterwards.
pub fn exchange_record_context(cx: &mut TaskContext, context: RecordContext) -> RecordContext {
    std::mem::replace(&mut cx.current, context)
}

/// Runs `work` with `place`, the context of a buffered record, as the current context.
pub fn at_place<R>(cx: &mut TaskContext, place: RecordContext, work: impl FnOnce(&mut TaskContext) -> R) -> R {
    let outer = std::mem::replace(&mut cx.current, place);
    let result = work(cx);
    cx.current = outer;
    result
}

/// Runs `work` for a result whose window has closed. If a record closed it, a failure reports that record's position
/// but not its bytes, because redriving it would count it twice.
///
/// In arrival order, the result's [id](EventId) is the next part of that record's. Otherwise, and if no record closed the
/// window, it is derived from `identity`: bytes that distinguish the result from all others of the store's `changelog`.
pub fn for_released<R>(
    cx: &mut TaskContext,
    changelog: &Arc<str>,
    identity: impl FnOnce() -> Option<Vec<u8>>,
    work: impl FnOnce(&mut TaskContext) -> R,
) -> R {
    let outer = (cx.current.raw.take(), cx.current.part, cx.current.result_id.take());
    cx.current.released = cx.current.released.saturating_add(1);
    cx.current.part = cx.current.released;
    if (is_ordered(cx.processing_order()) || cx.current.offset < 0)
        && let Some(identity) = identity()
    {
        let id = EventId::of_result(changelog, cx.task.partition, &identity);
        cx.current.result_id = Some(Rc::new(id));
    }
    let result = work(cx);
    (cx.current.raw, cx.current.part, cx.current.result_id) = outer;
    result
}

/// Returns the application's topics, with their full names and partition counts.
#[must_use]
pub fn topics(cx: &TaskContext) -> &Arc<Topics> {
    &cx.topics
}
