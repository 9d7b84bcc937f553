//! The operators' clocks and timers that follow source time.

use std::rc::Rc;

use super::EventTimer;
use crate::error::{ProcessResult, bug};
use crate::order::{CENTURY_MS, Timeline, UNBOUNDED};
use crate::processor::{OperatorTime, RecordContext, TaskContext, operator};

/// An operator clock that stays at most `hold_ms` behind source time.
pub(super) struct Follower {
    timeline: Timeline,
    pub(super) clock: OperatorTime,
    hold_ms: i64,
    timer: Option<Rc<dyn EventTimer>>,
}

/// The clock of an operator, and its timer if it holds records.
#[derive(Clone)]
pub(super) struct Operator {
    clock: OperatorTime,
    timer: Option<Rc<dyn EventTimer>>,
}

impl TaskContext {
    /// Makes each operator emit what it holds, from the first to the last.
    pub(crate) fn close_windows(&mut self) -> ProcessResult {
        let time_ms = self.stream_time_ms.max(self.source.time_ms).max(0);
        let mut reached = Vec::new();
        for Operator { clock, timer } in self.source.operators.clone().into_iter().rev() {
            reached.push((clock, operator::observed(self, clock)));
            operator::advance_clock(self, clock, time_ms.saturating_add(CENTURY_MS));
            if let Some(timer) = timer {
                self.current = RecordContext::of_punctuation(time_ms);
                let fired = timer.fire(self).and_then(|()| self.forward_bad_records());
                self.unlogged()?;
                fired?;
            }
        }
        // The next commit would otherwise expire every row.
        for (clock, time_ms) in reached.into_iter().rev() {
            self.set_clock(clock, time_ms);
        }
        Ok(())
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
        if !self.source.extra_holds.is_empty() {
            self.end_extra_holds();
        }
        for at in 0..self.source.followers.len() {
            let Some(follower) = self.source.followers.get(at) else {
                break;
            };
            let (clock, time_ms) = (follower.clock, self.source.time_of(follower.timeline));
            // `observe` applies an extra hold.
            operator::observe(self, clock, time_ms.saturating_sub(follower.hold_ms));
        }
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
        let due_ms = due_ms.saturating_add(follower.hold_ms);
        Ok(Some((self.source.with_extra_hold_ms(follower.clock, due_ms), timer)))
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
                return Err(bug(format!(
                    "a timer of task {} is still due after it fired",
                    self.task
                )));
            }
        }
        Ok(())
    }
}

/// Advances `clock` with the watermark of `node`, and runs `timer` when it is due, even
/// if no record arrives. Does nothing in arrival order, or if the node has no watermark.
pub fn follow_watermark(cx: &mut TaskContext, node: &str, clock: OperatorTime, timer: Option<Rc<dyn EventTimer>>) {
    cx.progress.add_timer(clock, timer.as_ref());
    cx.source.operators.push(Operator {
        clock,
        timer: timer.clone(),
    });
    let Some(plan) = &cx.source.plan else { return };
    let timeline = cx.source.timeline_of(node);
    let (hold_ms, followers) = (plan.hold_ms(node), &mut cx.source.followers);
    // The two sides of a join share one clock.
    match followers.iter_mut().find(|follower| follower.clock == clock) {
        Some(shared) => (shared.hold_ms, shared.timer) = (hold_ms.max(shared.hold_ms), timer.or(shared.timer.take())),
        // Nodes are built from the last to the first, and timers fire from the first to the last.
        None => followers.insert(
            0,
            Follower {
                timeline,
                clock,
                hold_ms,
                timer,
            },
        ),
    }
}
