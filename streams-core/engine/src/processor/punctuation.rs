//! Punctuations: user code that runs by stream time or by wall clock, between records.
//!
//! Java counterpart: `processor.internals.PunctuationQueue` and `PunctuationSchedule`.

use std::rc::Rc;
use std::sync::Arc;

use super::TaskContext;
use crate::error::ProcessResult;
use crate::order::Timeline;

/// The clock that triggers a punctuation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PunctuationType {
    /// The task's stream time: the highest event time read from its inputs.
    StreamTime,
    /// The system clock.
    WallClockTime,
}

/// The id of a schedule within its task.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PunctuatorId(pub(crate) u32);

pub(crate) type Callback = Rc<dyn Fn(&mut TaskContext, PunctuatorId, i64) -> ProcessResult>;

/// The next due time of each schedule, by name, in milliseconds of wall-clock or stream time.
pub(crate) type Schedules = Vec<(u32, i64)>;

struct Schedule {
    id: PunctuatorId,
    kind: PunctuationType,
    interval_ms: i64,
    next_ms: i64,
    callback: Callback,
    /// It fires only when requested by `wake_by`. Its owner derives that time from a store.
    is_alarm: bool,
    /// Even in arrival order, it fires before the record that makes it due.
    precedes_records: bool,
    /// Always the task's for the wall clock.
    timeline: Timeline,
}

impl Schedule {
    /// Moves a stream-time schedule to the first due time after `time_ms`. In event-time order, a task has run the
    /// earlier ones before it restarted, or had no records then.
    fn skip_past(&mut self, time_ms: i64) {
        if self.kind == PunctuationType::StreamTime && !self.is_alarm && time_ms >= self.next_ms.max(0) {
            let passed = time_ms.saturating_sub(self.next_ms) / self.interval_ms;
            let skipped_ms = passed.saturating_add(1).saturating_mul(self.interval_ms);
            self.next_ms = self.next_ms.saturating_add(skipped_ms);
        }
    }
}

/// One call of a punctuator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Punctuation {
    punctuator: (Owner, PunctuationType),
    time_ms: i64,
}

/// Identifies a punctuator across restarts of its task.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Owner {
    /// A processor. It may create schedules at any time, so their ids are not stable.
    Node(Arc<str>),
    /// A schedule of a built-in operator.
    Schedule(PunctuatorId),
}

/// The schedules of one task.
#[derive(Default)]
pub(crate) struct PunctuationQueue {
    schedules: Vec<Schedule>,
    made: u32,
    /// The punctuations of the current round. If the round has failed, the last one is the cause.
    running: Vec<Punctuation>,
    /// The latest successful punctuation of each punctuator.
    succeeded: Vec<Punctuation>,
    /// The schedule that was taken last, with its time.
    taken: Option<(PunctuatorId, i64)>,
    /// The alarms that are due again once the current round has ended.
    repeated: Vec<(PunctuatorId, i64)>,
    /// Whether any alarm [runs before records](Self::run_before_records).
    pub(crate) has_early_alarms: bool,
}

impl PunctuationQueue {
    /// Adds a schedule. Stream time starts at 0, so that the first record fires it; wall clock one interval from now.
    pub(crate) fn add(
        &mut self,
        kind: PunctuationType,
        interval_ms: i64,
        now_ms: i64,
        callback: Callback,
    ) -> PunctuatorId {
        let next_ms = match kind {
            PunctuationType::StreamTime => 0,
            PunctuationType::WallClockTime => now_ms.saturating_add(interval_ms.max(1)),
        };
        self.add_at(kind, next_ms, interval_ms, callback)
    }

    /// Adds a schedule that fires at a start time and at whole intervals after it. `time_ms` is the clock's current
    /// time; earlier times are skipped (KIP-1146).
    pub(crate) fn add_from(
        &mut self,
        kind: PunctuationType,
        (start_ms, interval_ms): (i64, i64),
        time_ms: i64,
        callback: Callback,
    ) -> PunctuatorId {
        let interval_ms = interval_ms.max(1);
        let behind_ms = time_ms.saturating_sub(start_ms).max(0);
        let passed = behind_ms / interval_ms + i64::from(behind_ms % interval_ms > 0);
        let next_ms = start_ms.saturating_add(passed.saturating_mul(interval_ms));
        self.add_at(kind, next_ms, interval_ms, callback)
    }

    fn add_at(&mut self, kind: PunctuationType, next_ms: i64, interval_ms: i64, callback: Callback) -> PunctuatorId {
        let id = PunctuatorId(self.made);
        self.made = self.made.wrapping_add(1);
        let interval_ms = interval_ms.max(1);
        self.schedules.push(Schedule {
            id,
            kind,
            interval_ms,
            next_ms,
            callback,
            is_alarm: false,
            precedes_records: false,
            timeline: Timeline::Task,
        });
        id
    }

    /// Adds a schedule that fires once after each call of [`wake_by`](Self::wake_by).
    pub(crate) fn add_alarm(&mut self, kind: PunctuationType, callback: Callback) -> PunctuatorId {
        let id = self.add_at(kind, i64::MAX, i64::MAX, callback);
        self.schedules
            .last_mut()
            .into_iter()
            .for_each(|schedule| schedule.is_alarm = true);
        id
    }

    /// Makes an alarm of stream time fire before the record that makes it due, even in arrival order.
    pub(crate) fn run_before_records(&mut self, id: PunctuatorId) {
        for schedule in self.schedules.iter_mut().filter(|schedule| schedule.id == id) {
            (schedule.precedes_records, self.has_early_alarms) = (true, true);
        }
    }

    /// Makes an alarm fire at `time_ms` at the latest.
    pub(crate) fn wake_by(&mut self, id: PunctuatorId, time_ms: i64) {
        for schedule in self.schedules.iter_mut().filter(|schedule| schedule.id == id) {
            schedule.next_ms = schedule.next_ms.min(time_ms);
        }
    }

    pub(crate) fn cancel(&mut self, id: PunctuatorId) {
        self.schedules.retain(|schedule| schedule.id != id);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.schedules.is_empty()
    }

    /// Returns when the next wall-clock punctuation is due.
    pub(crate) fn next_wall_clock_ms(&self) -> Option<i64> {
        let wall = self
            .schedules
            .iter()
            .filter(|schedule| schedule.kind == PunctuationType::WallClockTime);
        wall.map(|schedule| schedule.next_ms)
            .min()
            .filter(|next_ms| *next_ms < i64::MAX)
    }

    fn on_stream_time(&self, timeline: Timeline) -> impl Iterator<Item = &Schedule> {
        self.schedules
            .iter()
            .filter(move |schedule| schedule.kind == PunctuationType::StreamTime && schedule.timeline == timeline)
    }

    pub(crate) fn next_stream_time_ms(&self, timeline: Timeline) -> Option<i64> {
        self.on_stream_time(timeline).map(|schedule| schedule.next_ms).min()
    }

    /// Returns when the first event-time timer of a timeline is due.
    pub(crate) fn next_alarm_ms(&self, timeline: Timeline) -> Option<i64> {
        let alarms = self.on_stream_time(timeline).filter(|schedule| schedule.is_alarm);
        alarms.map(|schedule| schedule.next_ms).min()
    }

    /// Starts a new stream-time schedule on a timeline that has reached `time_ms`.
    pub(crate) fn start(&mut self, id: PunctuatorId, timeline: Timeline, time_ms: i64) {
        for schedule in &mut self.schedules {
            if schedule.id == id && schedule.kind == PunctuationType::StreamTime {
                schedule.timeline = timeline;
                schedule.skip_past(time_ms);
            }
        }
    }

    /// Moves the schedules of a timeline past its first record.
    pub(crate) fn skip_past(&mut self, timeline: Timeline, time_ms: i64) {
        for schedule in self
            .schedules
            .iter_mut()
            .filter(|schedule| schedule.timeline == timeline)
        {
            schedule.skip_past(time_ms);
        }
    }

    /// Returns the earliest schedule that is due at `time_ms` and advances it. Missed intervals are skipped.
    pub(crate) fn take_due(
        &mut self,
        timeline: Timeline,
        kind: PunctuationType,
        time_ms: i64,
    ) -> Option<(PunctuatorId, Callback)> {
        self.take_due_if(time_ms, |schedule| {
            schedule.kind == kind && schedule.timeline == timeline
        })
    }

    /// Like [`take_due`](Self::take_due), among the alarms that [run before records](Self::run_before_records).
    pub(crate) fn take_due_before_record(&mut self, time_ms: i64) -> Option<(PunctuatorId, Callback)> {
        self.take_due_if(time_ms, |schedule| schedule.precedes_records)
    }

    fn take_due_if(&mut self, time_ms: i64, is_wanted: impl Fn(&Schedule) -> bool) -> Option<(PunctuatorId, Callback)> {
        let schedules = self.schedules.iter_mut();
        let due = schedules.filter(|schedule| is_wanted(schedule) && schedule.next_ms <= time_ms.min(i64::MAX - 1));
        let schedule = due.min_by_key(|schedule| schedule.next_ms)?;
        let mut next_ms = schedule.next_ms.saturating_add(schedule.interval_ms);
        if next_ms <= time_ms {
            let missed = (time_ms - schedule.next_ms) / schedule.interval_ms;
            next_ms = schedule
                .next_ms
                .saturating_add((missed + 1).saturating_mul(schedule.interval_ms));
        }
        schedule.next_ms = next_ms;
        self.taken = Some((schedule.id, time_ms));
        let punctuator = (Owner::Schedule(schedule.id), schedule.kind);
        self.running.push(Punctuation { punctuator, time_ms });
        Some((schedule.id, Rc::clone(&schedule.callback)))
    }

    /// Attributes the running punctuation to a processor.
    pub(crate) fn runs_in(&mut self, node: &Arc<str>) {
        if let Some(running) = self.running.last_mut() {
            running.punctuator.0 = Owner::Node(Arc::clone(node));
        }
    }

    /// Makes the running alarm fire again in the next round.
    pub(crate) fn repeat_running(&mut self) {
        self.repeated.extend(self.taken);
    }

    /// Ends a round in which all due punctuations succeeded.
    pub(crate) fn all_succeeded(&mut self) {
        while let Some((id, time_ms)) = self.repeated.pop() {
            self.wake_by(id, time_ms);
        }
        for punctuation in self.running.drain(..) {
            self.succeeded.retain(|earlier| match earlier.punctuator.0 {
                _ if earlier.punctuator == punctuation.punctuator => false,
                Owner::Schedule(id) => self.schedules.iter().any(|schedule| schedule.id == id),
                Owner::Node(_) => true,
            });
            self.succeeded.push(punctuation);
        }
    }

    /// Returns the punctuation that ended the last round with an error.
    pub(crate) fn failed(&self) -> Option<&Punctuation> {
        self.running.last()
    }

    /// Returns whether the punctuator of a failed punctuation has since succeeded. A success at an earlier time does not
    /// count: stream time repeats when aborted input is processed again.
    pub(crate) fn has_passed(&self, failed: &Punctuation) -> bool {
        let passes = |done: &Punctuation| done.punctuator == failed.punctuator && done.time_ms >= failed.time_ms;
        self.succeeded.iter().any(passes)
    }

    /// Returns the next time of every schedule, which a commit saves.
    pub(crate) fn next_times(&self) -> Schedules {
        let next = |schedule: &Schedule| (schedule.id.0, schedule.next_ms);
        self.schedules.iter().map(next).collect()
    }

    /// Resets the schedules to the last commit after an abort has rebuilt the nodes. A punctuation whose work was
    /// aborted must run again, and one whose work was committed must not. Schedules keep their ids because `init`
    /// creates them in the same order. Those created or cancelled later are left unchanged.
    pub(crate) fn reset_to(&mut self, committed: &Schedules) {
        for schedule in self.schedules.iter_mut().filter(|schedule| !schedule.is_alarm) {
            let Some((_, next_ms)) = committed.iter().find(|(id, _)| *id == schedule.id.0) else {
                continue;
            };
            schedule.next_ms = match schedule.kind {
                PunctuationType::WallClockTime => schedule.next_ms.min(*next_ms),
                PunctuationType::StreamTime => schedule.next_ms.max(*next_ms),
            };
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn callback() -> Callback {
        Rc::new(|_, _, _| Ok(()))
    }

    #[test]
    fn stream_time_fires_with_the_first_record_and_does_not_catch_up() {
        let mut queue = PunctuationQueue::default();
        queue.add(PunctuationType::StreamTime, 100, 0, callback());
        assert!(
            queue
                .take_due(Timeline::Task, PunctuationType::StreamTime, 1_000)
                .is_some()
        );
        assert!(
            queue
                .take_due(Timeline::Task, PunctuationType::StreamTime, 1_000)
                .is_none()
        );
        assert_eq!(queue.next_times(), [(0, 1_100)]);
    }

    #[test]
    fn wall_clock_punctuation_first_fires_after_one_interval() {
        let mut queue = PunctuationQueue::default();
        queue.add(PunctuationType::WallClockTime, 100, 1_000, callback());
        assert!(
            queue
                .take_due(Timeline::Task, PunctuationType::WallClockTime, 1_099)
                .is_none()
        );
        assert!(
            queue
                .take_due(Timeline::Task, PunctuationType::WallClockTime, 1_100)
                .is_some()
        );
        assert_eq!(queue.next_wall_clock_ms(), Some(1_200));
    }

    #[test]
    fn an_anchored_schedule_fires_at_its_start_and_whole_intervals_after_it() {
        let next = |start_ms, time_ms| {
            let mut queue = PunctuationQueue::default();
            queue.add_from(PunctuationType::WallClockTime, (start_ms, 100), time_ms, callback());
            queue.next_wall_clock_ms().unwrap()
        };
        assert_eq!(next(1_030, 500), 1_030);
        assert_eq!(next(1_030, 1_030), 1_030);
        assert_eq!(next(1_030, 1_031), 1_130);
        assert_eq!(next(30, 1_030), 1_030);
        assert_eq!(next(30, -1), 30);
    }

    #[test]
    fn abort_rewinds_wall_clock_schedules() {
        let mut queue = PunctuationQueue::default();
        queue.add(PunctuationType::WallClockTime, 3_600_000, 0, callback());
        let committed = queue.next_times();
        queue
            .take_due(Timeline::Task, PunctuationType::WallClockTime, 3_600_000)
            .unwrap();
        let mut rebuilt = PunctuationQueue::default();
        rebuilt.add(PunctuationType::WallClockTime, 3_600_000, 3_600_001, callback());
        rebuilt.reset_to(&committed);
        assert!(
            rebuilt
                .take_due(Timeline::Task, PunctuationType::WallClockTime, 3_600_002)
                .is_some()
        );
    }

    #[test]
    fn rule_1_3_abort_does_not_refire_committed_stream_time_punctuation() {
        let mut queue = PunctuationQueue::default();
        queue.add(PunctuationType::StreamTime, 100, 0, callback());
        queue
            .take_due(Timeline::Task, PunctuationType::StreamTime, 1_000)
            .unwrap();
        let committed = queue.next_times();
        let mut rebuilt = PunctuationQueue::default();
        rebuilt.add(PunctuationType::StreamTime, 100, 0, callback());
        rebuilt.reset_to(&committed);
        assert!(
            rebuilt
                .take_due(Timeline::Task, PunctuationType::StreamTime, 1_050)
                .is_none()
        );
        assert!(
            rebuilt
                .take_due(Timeline::Task, PunctuationType::StreamTime, 1_100)
                .is_some()
        );
    }

    #[test]
    fn rule_1_3_cancelled_schedule_does_not_shift_the_next_one() {
        let mut queue = PunctuationQueue::default();
        let first = queue.add(PunctuationType::WallClockTime, 50, 0, callback());
        queue.add(PunctuationType::WallClockTime, 3_600_000, 0, callback());
        queue.cancel(first);
        let committed = queue.next_times();
        let mut rebuilt = PunctuationQueue::default();
        rebuilt.add(PunctuationType::WallClockTime, 50, 3_599_999, callback());
        rebuilt.add(PunctuationType::WallClockTime, 3_600_000, 3_599_999, callback());
        rebuilt.reset_to(&committed);
        assert_eq!(rebuilt.next_times(), [(0, 3_600_049), (1, 3_600_000)]);
    }

    #[test]
    fn only_the_same_punctuator_catching_up_clears_a_failure() {
        let run = |node: &str, time_ms, succeeds| {
            let mut queue = PunctuationQueue::default();
            queue.add(PunctuationType::StreamTime, 100, 0, callback());
            queue
                .take_due(Timeline::Task, PunctuationType::StreamTime, time_ms)
                .unwrap();
            queue.runs_in(&node.into());
            if succeeds {
                queue.all_succeeded();
            }
            queue
        };
        let failed = run("bill", 200, false).failed().cloned().unwrap();
        assert!(run("bill", 200, true).has_passed(&failed) && run("bill", 300, true).has_passed(&failed));
        assert_eq!(run("bill", 200, true).failed(), None);
        assert!(!run("bill", 200, false).has_passed(&failed));
        assert!(!run("bill", 100, true).has_passed(&failed));
        assert!(!run("other", 300, true).has_passed(&failed));
    }

    #[test]
    fn a_punctuation_at_the_end_of_time_fires_once() {
        let mut queue = PunctuationQueue::default();
        queue.add(PunctuationType::StreamTime, 100, 0, callback());
        let mut fire = || {
            queue
                .take_due(Timeline::Task, PunctuationType::StreamTime, i64::MAX)
                .is_some()
        };
        assert_eq!([fire(), fire()], [true, false]);
    }

    #[test]
    fn a_cancelled_schedule_never_fires() {
        let mut queue = PunctuationQueue::default();
        let id = queue.add(PunctuationType::StreamTime, 1, 0, callback());
        queue.cancel(id);
        assert!(queue.is_empty());
        assert!(
            queue
                .take_due(Timeline::Task, PunctuationType::StreamTime, i64::MAX)
                .is_none()
        );
    }
}
