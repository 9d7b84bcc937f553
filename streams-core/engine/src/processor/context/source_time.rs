//! The source time of a task that processes in event-time or log-time order.

mod extra_holds;
pub(crate) mod followers;
pub(crate) mod future;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::extra_holds::ExtraHold;
use self::followers::Follower;
use self::future::FutureRow;
use super::TaskContext;
use crate::codec::SourceTime;
use crate::config::ProcessingOrder;
use crate::error::ProcessResult;
use crate::order::{OrderPlan, Timeline};
use crate::processor::operator;

/// An operator that emits results when its event time reaches a certain point, such as the end of a window.
pub trait EventTimer {
    /// Returns a lower bound for the operator time at which something is due. It is called before every record.
    ///
    /// # Errors
    /// Fails if the operator's state cannot be read.
    fn due_ms(&self, cx: &mut TaskContext) -> ProcessResult<Option<i64>>;

    /// Emits everything that is due at the operator's clock. Afterwards, [`due_ms`](Self::due_ms) must be later than that.
    ///
    /// # Errors
    /// Fails if a downstream node fails.
    fn fire(&self, cx: &mut TaskContext) -> ProcessResult;

    /// Returns the earliest timestamp that the operator holds, or `None` if it is empty. `bound_ms` is a lower bound for it:
    /// [`due_ms`](Self::due_ms) minus the operator's delay. Windows downstream do not close past it by the wall clock.
    ///
    /// # Errors
    /// Fails if the operator's state cannot be read.
    fn first_held_ms(&self, _cx: &mut TaskContext, bound_ms: i64) -> ProcessResult<Option<i64>> {
        Ok(Some(bound_ms))
    }

    /// Emits the first results that are due, and returns whether more are. The task can commit before it emits those.
    ///
    /// # Errors
    /// Fails if a downstream node fails.
    fn fire_some(&self, cx: &mut TaskContext) -> ProcessResult<bool> {
        self.fire(cx).map(|()| false)
    }
}

pub(crate) struct SourceClock {
    /// `None` in arrival order.
    pub(crate) plan: Option<Arc<OrderPlan>>,
    /// Whether a run over files is closing its windows. Their results have no place in source time.
    pub(crate) has_input_ended: bool,
    /// The clocks and timers of the operators, from the last to the first. It is filled in every order.
    operators: Vec<followers::Operator>,
    /// In log-time order, the source time from which it is log time.
    pub(crate) cutover_ms: Option<i64>,
    pub(crate) max_time_ahead_ms: i64,
    /// The brokers' clock minus the wall clock.
    pub(crate) clock_skew_ms: i64,
    /// The source time of the current record or timer; -1 before the first. It never decreases.
    pub(crate) time_ms: i64,
    /// The same for each other timeline of which the task has an input.
    pub(crate) own_times_ms: BTreeMap<Timeline, i64>,
    /// The task's records with a later timestamp do not advance stream time; see `limit_stream_time`.
    pub(crate) latest_ms: i64,
    /// While a row of a scheduled table is processed: the time at which it takes effect, if that is after its timestamp.
    pub(crate) effective_ms: Option<i64>,
    /// Set while a record from the future is processed for a versioned table.
    pub(crate) future_row: Option<FutureRow>,
    /// The memory that the task's records in ordered topics take in reorder buffers, summed over its life.
    pub(crate) written_bytes: u64,
    /// The open epoch has output for a topic that is not ordered.
    pub(crate) has_results: bool,
    /// See [`restamp_rejected_outputs`].
    restamps_outputs: bool,
    followers: Vec<Follower>,
    extra_holds: Vec<ExtraHold>,
}

impl Default for SourceClock {
    fn default() -> Self {
        SourceClock {
            plan: None,
            has_input_ended: false,
            operators: Vec::new(),
            cutover_ms: None,
            max_time_ahead_ms: i64::MAX,
            clock_skew_ms: 0,
            time_ms: -1,
            own_times_ms: BTreeMap::new(),
            latest_ms: i64::MAX,
            effective_ms: None,
            future_row: None,
            written_bytes: 0,
            has_results: false,
            restamps_outputs: false,
            followers: Vec::new(),
            extra_holds: Vec::new(),
        }
    }
}

impl SourceClock {
    #[inline]
    pub(crate) fn time_of(&self, timeline: Timeline) -> i64 {
        self.own_times_ms.get(&timeline).copied().unwrap_or(self.time_ms)
    }

    /// Returns the timeline that a node follows in this task.
    pub(crate) fn timeline_of(&self, node: &str) -> Timeline {
        let planned = self.plan.as_ref().map(|plan| plan.timelines.of_node(node));
        planned
            .filter(|timeline| self.own_times_ms.contains_key(timeline))
            .unwrap_or_default()
    }

    /// Returns how far an event time can advance a clock while source time is not log time. Records that are loaded first
    /// advance none, and other history stops at the cut-over.
    #[inline]
    pub(crate) fn history_limit_ms(&self) -> i64 {
        match self.cutover_ms {
            None => i64::MAX,
            Some(_) if self.time_ms < 0 => -1,
            Some(cutover_ms) => cutover_ms - 1,
        }
    }
}

impl TaskContext {
    /// Returns the [watermark](crate::processor::ProcessorContext::watermark_ms) of `node`.
    #[must_use]
    pub(crate) fn watermark_of(&self, node: &str) -> Option<i64> {
        let time_ms = self
            .source
            .time_of(self.source.timeline_of(node))
            .saturating_sub(self.source.plan.as_ref()?.hold_ms(node));
        (time_ms >= 0).then_some(time_ms)
    }

    /// Returns when the input record that is being processed was written, or when the running timer was due (ms since the Unix
    /// epoch). Returns `None` unless `processing.order` is `log_time` and the cut-over has passed.
    #[must_use]
    #[inline]
    pub fn log_time_ms(&self) -> Option<i64> {
        (self.source.time_ms >= self.source.cutover_ms?).then_some(self.source.time_ms)
    }

    /// Returns `processing.order`.
    #[must_use]
    pub fn processing_order(&self) -> ProcessingOrder {
        match (&self.source.plan, self.source.cutover_ms) {
            (None, _) => ProcessingOrder::Arrival,
            (Some(_), None) => ProcessingOrder::EventTime,
            (Some(_), Some(_)) => ProcessingOrder::LogTime,
        }
    }

    /// Returns the timestamp with which a record is written to an output topic.
    #[inline]
    pub(crate) fn output_timestamp_ms(&self, topic: &str, timestamp_ms: i64) -> i64 {
        /// Covers the broker's clock and the time until the record reaches it.
        const MARGIN_MS: i64 = 60_000;
        if !self.source.restamps_outputs {
            return timestamp_ms;
        }
        let (limits, now_ms) = (operator::topics(self).limits(topic, false), self.now_ms);
        let distance_ms = timestamp_ms.saturating_sub(now_ms).saturating_abs();
        let limit = limits.settings.towards(timestamp_ms, now_ms);
        // Without the permission to read the limits, only a rejection reveals them.
        match limit.is_some_and(|limit| distance_ms > limit.ms.saturating_sub(MARGIN_MS)) || limits.has_rejected(now_ms)
        {
            true => now_ms,
            false => timestamp_ms,
        }
    }

    pub(crate) fn is_ordered_topic(&self, topic: &str) -> bool {
        self.source
            .plan
            .as_ref()
            .is_some_and(|plan| plan.ordered_topics.contains(topic))
    }

    /// Returns the value of the source-time header for a record that is written now.
    pub(crate) fn source_time_header(&self, timeline: Timeline) -> [u8; 17] {
        SourceTime {
            time_ms: self.source.time_of(timeline),
            writer: self.task,
        }
        .encode()
    }
}

/// Keeps timestamps after `latest_ms` from advancing the task's stream time. An operator calls this if it drops such records
/// because their windows would overflow.
pub fn limit_stream_time(cx: &mut TaskContext, latest_ms: i64) {
    cx.source.latest_ms = cx.source.latest_ms.min(latest_ms);
}

/// Makes the task write an output with the current time if its topic does not accept its event time. This suits
/// processors whose outputs state their times in their values. Internal topics are not affected.
pub fn restamp_rejected_outputs(cx: &mut TaskContext) {
    cx.source.restamps_outputs = true;
}
