//! Finds the time before which each ledger task has issued all its statements.
//!
//! A task's watermark stays at its last record or timer. If no input waits for the task, it is complete until its next timer.

use streams_core::kafka::inspect::InputWatermark;
use streams_dsl::BoxError;
use streams_metering::Time;
use streams_metering::inspect::LEDGER_INPUT;

use crate::committed::Committed;
use crate::replay::Watermarks;
use crate::service::{Service, now};

pub(super) struct Progress {
    pub(super) watermarks: Watermarks,
    /// The earliest time of a statement that each task may still issue.
    pub(super) next_statements: Watermarks,
}

struct Task {
    watermark: Time,
    has_lag: bool,
    /// `None` if the task has committed no progress.
    timer: Option<Time>,
}

impl Task {
    /// `next_input` is the earliest time of a record that is not in its topic yet.
    fn next_statement(&self, next_input: Time) -> Time {
        match self.timer {
            Some(timer) if !self.has_lag => timer.min(next_input).max(self.watermark),
            _ => self.watermark,
        }
    }
}

fn watermark_of(input: &InputWatermark) -> Time {
    Time(input.watermark_ms.unwrap_or(0))
}

impl Progress {
    pub(super) fn read(service: &Service<'_>, cutover: Option<Time>) -> Result<Self, BoxError> {
        let log_time = Time(now().0.saturating_sub(service.config.max_input_delay_ms));
        let (topic, inputs) = (service.topic(LEDGER_INPUT), service.inspector.watermarks()?);
        let (mut own, others): (Vec<_>, Vec<_>) = inputs.into_iter().partition(|input| input.topic == topic);
        own.sort_by_key(|input| input.partition);
        let watermarks = Watermarks(own.iter().map(watermark_of).collect()).require_any(service)?;
        let mut next_input = Time(watermarks.highest().0.saturating_add(1));
        if cutover.is_some_and(|cutover| cutover <= log_time) {
            next_input = next_input.max(log_time);
        }
        for input in others.iter().filter(|input| input.lag > 0) {
            next_input = next_input.min(watermark_of(input));
        }
        // The timers are read after the lag, so they include those that the processed records have set.
        let (committed, mut times) = (Committed::read(service.config)?, Vec::new());
        for input in own {
            let task = Task {
                watermark: watermark_of(&input),
                has_lag: input.lag > 0,
                timer: committed.next_timer(input.partition),
            };
            times.push(task.next_statement(next_input));
        }
        Ok(Progress {
            watermarks,
            next_statements: Watermarks(times),
        })
    }

    /// Keeps the earlier time of each task.
    pub(super) fn limit_to(&mut self, limits: &Watermarks) {
        for (time, limit) in self.next_statements.0.iter_mut().zip(&limits.0) {
            *time = Time::min(*time, *limit);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has_passed(has_lag: bool, timer: Option<i64>, next_input: i64) -> [bool; 4] {
        let task = Task {
            watermark: Time(10),
            has_lag,
            timer: timer.map(Time),
        };
        [9, 10, 19, 20].map(|time| Time(time) < task.next_statement(Time(next_input)))
    }

    #[test]
    fn a_quiet_task_is_complete_until_its_next_work() {
        assert_eq!(has_passed(false, Some(20), 30), [true, true, true, false]);
        assert_eq!(has_passed(false, Some(30), 20), [true, true, true, false]);
    }

    #[test]
    fn a_second_reading_only_lowers_progress() {
        let mut progress = Progress {
            watermarks: Watermarks(Vec::new()),
            next_statements: Watermarks(vec![Time(20), Time(20)]),
        };
        progress.limit_to(&Watermarks(vec![Time(10), Time(30)]));
        assert_eq!(progress.next_statements.0, [Time(10), Time(20)]);
    }

    #[test]
    fn a_task_can_stop_within_an_instant() {
        let only_earlier = [true, false, false, false];
        assert_eq!(has_passed(false, Some(10), 30), only_earlier);
        assert_eq!(has_passed(true, Some(30), 30), only_earlier);
        assert_eq!(has_passed(false, Some(30), 5), only_earlier);
        assert_eq!(has_passed(false, None, 30), only_earlier);
    }
}
