//! The source time of a task that processes in event-time or log-time order, and the clocks and timers that follow it.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use streams_core_record::__private::MetadataKey;

use super::{OperatorTime, TaskContext};
use crate::codec::SourceTime;
use crate::config::ProcessingOrder;
use crate::error::{Error, ProcessResult};
use crate::fetch::PartitionBatch;
use crate::processor::dropped::loss::{Counter, Failure};
use crate::processor::user::ask_handler;
use crate::processor::{Decision, DropReason, HandlerResponse, RecordContext};
use crate::serde::SerdeError;
use crate::topology::future_rows::FutureRows;
use crate::topology::{OrderPlan, Timeline, UNBOUNDED};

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
    #[doc(hidden)]
    fn fire_some(&self, cx: &mut TaskContext) -> ProcessResult<bool> {
        self.fire(cx).map(|()| false)
    }
}

pub(crate) struct SourceClock {
    /// `None` in arrival order.
    pub(crate) plan: Option<Arc<OrderPlan>>,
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
    /// See [`TaskContext::restamp_rejected_outputs`].
    restamps_outputs: bool,
    followers: Vec<Follower>,
}

/// A versioned table's row that applies more than `max.time.ahead.ms` after it was written.
#[derive(Clone, Copy)]
pub(crate) struct FutureRow {
    pub(crate) valid_from_ms: i64,
    /// The time that its partition has reached. The table's history counts from it.
    pub(crate) known_ms: i64,
}

impl Default for SourceClock {
    fn default() -> Self {
        SourceClock {
            plan: None,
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

/// An operator clock that stays at most `hold_ms` behind source time.
struct Follower {
    timeline: Timeline,
    clock: OperatorTime,
    hold_ms: i64,
    timer: Option<Rc<dyn EventTimer>>,
    shorter: Option<ShorterHold>,
}

/// The hold of a changed topology, while results of the earlier one can still arrive.
#[derive(Clone, Copy)]
struct ShorterHold {
    hold_ms: i64,
    /// The source time from which it applies.
    from_ms: i64,
    /// The entry that commits that time.
    entry: OperatorTime,
}

impl Follower {
    /// Returns the source time at which the clock reaches `time_ms`.
    fn reaches_at_ms(&self, time_ms: i64) -> i64 {
        let at_ms = time_ms.saturating_add(self.hold_ms);
        match self.shorter {
            Some(shorter) => at_ms.min(time_ms.saturating_add(shorter.hold_ms).max(shorter.from_ms)),
            None => at_ms,
        }
    }
}

impl TaskContext {
    /// Returns the event time (ms since the Unix epoch) up to which the input of `node` is complete: later records are older
    /// only if they were out of order in their own source partition, or reached it after `max.input.delay.ms`. In log-time order,
    /// it is the log time up to which the input has been processed.
    ///
    /// Returns `None` in arrival order, before the task's first record, and downstream of a processor or a stream of late
    /// records, which can forward any timestamp.
    #[must_use]
    pub fn watermark_of(&self, node: &str) -> Option<i64> {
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
    #[doc(hidden)]
    pub fn processing_order(&self) -> ProcessingOrder {
        match (&self.source.plan, self.source.cutover_ms) {
            (None, _) => ProcessingOrder::Arrival,
            (Some(_), None) => ProcessingOrder::EventTime,
            (Some(_), Some(_)) => ProcessingOrder::LogTime,
        }
    }

    /// Advances `clock` with the watermark of `node`, and runs `timer` when it is due, even
    /// if no record arrives. Does nothing in arrival order, or if the node has no [watermark](Self::watermark_of).
    pub fn follow_watermark(&mut self, node: &str, clock: OperatorTime, timer: Option<Rc<dyn EventTimer>>) {
        self.progress.add_timer(clock, timer.as_ref());
        let Some(plan) = &self.source.plan else { return };
        let timeline = self.source.timeline_of(node);
        let (hold_ms, followers) = (plan.hold_ms(node), &mut self.source.followers);
        // The two sides of a join share one clock.
        match followers.iter_mut().find(|follower| follower.clock == clock) {
            Some(shared) => {
                (shared.hold_ms, shared.timer) = (hold_ms.max(shared.hold_ms), timer.or(shared.timer.take()))
            }
            // Nodes are built from the last to the first, and timers fire from the first to the last.
            None => followers.insert(
                0,
                Follower {
                    timeline,
                    clock,
                    hold_ms,
                    timer,
                    shorter: None,
                },
            ),
        }
    }

    /// Finds the clocks that were further behind source time than their hold, because a delay upstream has been shortened.
    /// They keep that distance until the results that were delayed for longer have arrived.
    pub(crate) fn keep_earlier_holds(&mut self) {
        let mut followers = std::mem::take(&mut self.source.followers);
        for follower in &mut followers {
            let (time_ms, clock_ms) = (self.source.time_of(follower.timeline), self.observed(follower.clock));
            if clock_ms >= 0 && time_ms.saturating_sub(clock_ms) > follower.hold_ms {
                self.lengthen_hold(follower, time_ms - clock_ms, time_ms);
            }
        }
        self.source.followers = followers;
    }

    /// Applies `hold_ms` from source time `time_ms` on, until the results from before this start have arrived.
    fn lengthen_hold(&mut self, follower: &mut Follower, hold_ms: i64, time_ms: i64) {
        /// Covers a rolling deploy.
        const MARGIN_MS: i64 = 3_600_000;
        let entry = self.operator_time(&self.entry_of(follower.clock, MetadataKey::EarlierHold.text()));
        if self.observed(entry) <= time_ms {
            // Adding the hold makes each operator wait for those upstream, which catch up when their own wait ends.
            let wait_ms = MARGIN_MS.saturating_add(follower.hold_ms);
            self.set_clock(entry, time_ms.max(self.now_ms).saturating_add(wait_ms));
        }
        follower.shorter = Some(ShorterHold {
            hold_ms: follower.hold_ms,
            from_ms: self.observed(entry),
            entry,
        });
        follower.hold_ms = hold_ms;
        self.set_hold(follower.clock, hold_ms);
    }

    /// Keeps timestamps after `latest_ms` from advancing the task's stream time. An operator calls this if it drops such records
    /// because their windows would overflow.
    pub fn limit_stream_time(&mut self, latest_ms: i64) {
        self.source.latest_ms = self.source.latest_ms.min(latest_ms);
    }

    /// Makes the task write an output with the current time if its topic does not accept its event time. This suits
    /// processors whose outputs state their times in their values. Internal topics are not affected.
    #[doc(hidden)]
    pub fn restamp_rejected_outputs(&mut self) {
        self.source.restamps_outputs = true;
    }

    /// Returns the timestamp with which a record is written to an output topic.
    #[inline]
    pub(crate) fn output_timestamp_ms(&self, topic: &str, timestamp_ms: i64) -> i64 {
        /// Covers the broker's clock and the time until the record reaches it.
        const MARGIN_MS: i64 = 60_000;
        if !self.source.restamps_outputs {
            return timestamp_ms;
        }
        let (limits, now_ms) = (self.topics().limits(topic, false), self.now_ms);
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

    /// Advances the source time of the task and of `timeline`, and the clocks that follow them.
    pub(crate) fn advance_source_time(&mut self, timeline: Timeline, time_ms: i64) {
        if self.source.time_ms < 0 && time_ms >= 0 {
            self.punctuations.skip_past(Timeline::Task, time_ms);
        }
        self.source.time_ms = time_ms.max(self.source.time_ms);
        if let Some(own_ms) = self.source.own_times_ms.get_mut(&timeline) {
            if *own_ms < 0 && time_ms >= 0 {
                self.punctuations.skip_past(timeline, time_ms);
            }
            *own_ms = time_ms.max(*own_ms);
        }
        self.stream_time_ms = self.stream_time_ms.max(self.log_time_ms().unwrap_or(-1));
        for at in 0..self.source.followers.len() {
            let Some(follower) = self.source.followers.get(at) else {
                break;
            };
            let (clock, time_ms) = (follower.clock, self.source.time_of(follower.timeline));
            let hold_ms = match follower.shorter {
                Some(shorter) if time_ms >= shorter.from_ms => self.shorten_hold(at, shorter),
                _ => follower.hold_ms,
            };
            self.observe(clock, time_ms.saturating_sub(hold_ms));
        }
    }

    /// Applies the shorter hold of the follower at an index, and returns it.
    #[cold]
    fn shorten_hold(&mut self, at: usize, shorter: ShorterHold) -> i64 {
        if let Some(follower) = self.source.followers.get_mut(at) {
            (follower.hold_ms, follower.shorter) = (shorter.hold_ms, None);
            let clock = follower.clock;
            self.set_hold(clock, shorter.hold_ms);
            self.set_clock(shorter.entry, -1);
        }
        shorter.hold_ms
    }

    /// Returns the timer at an index and the source time at which it is due, if it belongs to `timeline`.
    fn timer(&mut self, timeline: Timeline, at: usize) -> ProcessResult<Option<(i64, Rc<dyn EventTimer>)>> {
        let follower = self
            .source
            .followers
            .get(at)
            .filter(|follower| follower.timeline == timeline && follower.hold_ms != UNBOUNDED);
        let Some(timer) = follower.and_then(|follower| follower.timer.clone()) else {
            return Ok(None);
        };
        let (Some(due_ms), Some(follower)) = (timer.due_ms(self)?, self.source.followers.get(at)) else {
            return Ok(None);
        };
        Ok(Some((follower.reaches_at_ms(due_ms), timer)))
    }

    /// Returns the source time of the next timer or stream-time punctuation, or `i64::MAX`.
    pub(crate) fn next_timer_ms(&mut self, timeline: Timeline) -> ProcessResult<i64> {
        let time_ms = self.source.time_of(timeline);
        if time_ms < 0 {
            // Periodic schedules have not started. But history that is loaded first can set timers without advancing time.
            return Ok(self.punctuations.next_alarm_ms(timeline).unwrap_or(i64::MAX).max(0));
        }
        let mut next_ms = self.punctuations.next_stream_time_ms(timeline).unwrap_or(i64::MAX);
        for at in 0..self.source.followers.len() {
            next_ms = self
                .timer(timeline, at)?
                .map_or(next_ms, |(due_ms, _)| due_ms.min(next_ms));
        }
        Ok(next_ms.max(time_ms))
    }

    /// Fires the operators' timers that are due at the current source time.
    pub(crate) fn fire_timers(&mut self, timeline: Timeline) -> ProcessResult {
        let time_ms = self.source.time_of(timeline);
        for at in 0..self.source.followers.len() {
            let Some((_, timer)) = self.timer(timeline, at)?.filter(|(due_ms, _)| *due_ms <= time_ms) else {
                continue;
            };
            self.current = RecordContext::of_punctuation(time_ms);
            // A punctuation of this time must follow all results, and would not run again after a restart.
            let fired = match self.punctuations.is_empty() {
                true => timer.fire_some(self),
                false => timer.fire(self).map(|()| false),
            };
            let fired = fired.and_then(|has_more| self.forward_bad_records().map(|()| has_more));
            self.unlogged()?;
            if !fired? && self.timer(timeline, at)?.is_some_and(|(due_ms, _)| due_ms <= time_ms) {
                return Err(Error::bug(format!(
                    "a timer of task {} is still due after it fired",
                    self.task
                )));
            }
        }
        Ok(())
    }

    /// Returns whether an event time is more than `max.time.ahead.ms` after the time at which its record was written.
    #[inline]
    pub(crate) fn is_from_the_future(&self, event_ms: i64, written_ms: i64) -> bool {
        event_ms.saturating_sub(written_ms) > self.source.max_time_ahead_ms
    }

    /// Returns when an input record was written: its Kafka timestamp, or the present if a sender has set that timestamp ahead
    /// (in log-time order, far ahead). The present is the later of the wall clock and the brokers' clock.
    #[inline]
    pub(crate) fn written_ms(&self, batch: &PartitionBatch, index: usize) -> i64 {
        let record_ms = batch.timestamp_ms(index);
        let now_ms = self.now_ms.saturating_add(self.source.clock_skew_ms.max(0));
        let is_plausible = match self.source.cutover_ms {
            None => batch.has_broker_times || record_ms <= now_ms,
            Some(_) => batch.has_broker_times || !self.is_from_the_future(record_ms, now_ms),
        };
        if is_plausible && record_ms >= 0 {
            record_ms
        } else {
            now_ms
        }
    }

    /// Sends the current record to the bad-record stream or else the dead-letter topic, and counts it as dropped. The handler
    /// decides about a versioned table's row, because later results would be wrong without it.
    #[cold]
    pub(crate) fn reject_future_record(
        &mut self,
        source: Option<&str>,
        event_ms: i64,
        rows: FutureRows,
    ) -> ProcessResult {
        let message = format!(
            "the event time {event_ms} is more than max.time.ahead.ms ({}) after {}, the wall clock or the record's Kafka \
             timestamp; correct the sender's clock, or raise max.time.ahead.ms",
            self.source.max_time_ahead_ms, self.current.timestamp_ms
        );
        let failure = Failure {
            node: source,
            reason: DropReason::InvalidTimestamp,
            class: "InvalidTimestampException",
            message: &message,
        };
        if self.report_bad_record(failure)? {
            return Ok(());
        }
        self.note_failure(crate::processor::ErrorStage::Deserialization, None, &message);
        if self.divert_bad_record(failure, Counter::Dropped)? {
            return Ok(());
        }
        if rows != FutureRows::Unusable {
            return self.follow_handler(failure, &HandlerResponse::from(Decision::Resume));
        }
        let error = SerdeError::Convert {
            type_name: "a versioned table's row",
            message: format!(
                "{message}. To apply such rows when they are written, read the topic with `scheduled_table`"
            ),
        };
        let (handlers, context) = (Arc::clone(self.handlers()), self.error_context(source));
        let response = ask_handler(
            || handlers.deserialization.handle(&context, "value", &error),
            Decision::Fail.into(),
        );
        self.follow_handler(failure, &response)?;
        match response.decision {
            Decision::Resume => Ok(()),
            Decision::Fail => Err(self.failed_for_good(source.unwrap_or_default(), &error)),
        }
    }
}
