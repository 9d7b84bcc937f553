//! What a thread knows about log time: the instant from which it applies, and the brokers' clock.

use crate::config::ProcessingOrder;
use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::task::Task;

/// The brokers' clock is measured again while its uncertainty exceeds this many milliseconds.
const MAX_UNCERTAINTY_MS: i64 = 250;
/// The shortest time from a commit to one that only measures the brokers' clock.
const MEASURE_EVERY_MS: i64 = 1_000;

#[derive(Default)]
pub(super) struct LogClock {
    /// The time that a test driver has declared as passed.
    passed_ms: Option<i64>,
    /// The cut-over that the application has stored.
    stored_cutover_ms: Option<i64>,
    /// The log time at which the input of a bounded run ends.
    end_ms: Option<i64>,
    /// The brokers' clock minus the wall clock, once it is measured.
    offset: Option<Offset>,
    /// The wall clock when the last epoch was closed.
    closed_ms: i64,
}

/// The bounds of the brokers' clock minus the wall clock. Time passes by the lower one, so it never passes too early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Offset {
    lowest_ms: i64,
    highest_ms: i64,
}

impl Offset {
    /// Returns the bounds that both measurements allow, or the new ones if a clock has moved in between.
    fn narrowed(self, new: Offset) -> Offset {
        let both = Offset {
            lowest_ms: self.lowest_ms.max(new.lowest_ms),
            highest_ms: self.highest_ms.min(new.highest_ms),
        };
        if both.lowest_ms <= both.highest_ms { both } else { new }
    }
}

impl StreamThreadCore {
    /// Sets the cut-over that the application has stored, for the tasks that start from now on. `log.time.cutover` takes
    /// precedence.
    pub fn set_stored_cutover(&mut self, cutover_ms: Option<i64>) {
        self.processing.log_clock.stored_cutover_ms = cutover_ms;
    }

    /// Sets the log time up to which a bounded run has all records. Its timers fire up to that time.
    pub fn set_end_time(&mut self, end_ms: Option<i64>) {
        self.processing.log_clock.end_ms = end_ms;
    }

    /// Reports the `LogAppendTime` that a broker gave to a [copy of the offsets](crate::codec::offset_copy) of the last closed
    /// epoch. `now_ms` is the wall clock after the delivery report arrived.
    pub fn on_broker_time(&mut self, broker_ms: i64, now_ms: i64) {
        let clock = &mut self.processing.log_clock;
        let measured = Offset {
            lowest_ms: broker_ms - now_ms,
            highest_ms: broker_ms - clock.closed_ms,
        };
        let offset = clock.offset.map_or(measured, |known| known.narrowed(measured));
        clock.offset = Some(offset);
        self.measure_clock_skew(offset.lowest_ms, offset.highest_ms);
    }

    /// Requests a commit if only slow ones have measured the brokers' clock, and a record or timer could be late for that reason.
    pub(super) fn refine_broker_time(&mut self, now_ms: i64) {
        let clock = &self.processing.log_clock;
        let is_due = |offset: &Offset| {
            offset.highest_ms - offset.lowest_ms > MAX_UNCERTAINTY_MS && now_ms - clock.closed_ms >= MEASURE_EVERY_MS
        };
        let Some(offset) = clock.offset.filter(is_due).filter(|_| !self.has_uncommitted()) else {
            return;
        };
        // The measurement should be done by the time the timer is due.
        let soon_ms = (now_ms + offset.highest_ms).saturating_sub(self.topology.time.max_input_delay_ms);
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                task.touch_if_waiting(soon_ms.saturating_add(2 * MEASURE_EVERY_MS));
            }
        }
    }

    pub(in crate::runtime) fn note_closed_epoch(&mut self, now_ms: i64) {
        self.processing.log_clock.closed_ms = now_ms;
    }

    /// Returns the instant from which source time is log time, or `None` in another order.
    pub(crate) fn cutover_ms(&self) -> Option<i64> {
        let cutover_ms = (self.topology.time.cutover_ms).or(self.processing.log_clock.stored_cutover_ms);
        (self.topology.time.order == ProcessingOrder::LogTime).then(|| cutover_ms.unwrap_or(0))
    }

    /// Returns whether a task should commit as soon as it starts, to measure the brokers' clock.
    pub(in crate::runtime) fn needs_broker_time(&self) -> bool {
        self.cutover_ms().is_some() && self.processing.log_clock.offset.is_none()
    }

    /// Returns the log time before which every record had been written when a poll started. Returns `None` in another order, and
    /// until the commit that measures the brokers' clock has ended.
    pub(super) fn written_until_ms(&self, started_ms: i64) -> Option<i64> {
        self.cutover_ms()?;
        let offset_ms = match self.processing.log_clock.offset {
            None if self.running().any(Task::has_uncommitted_start) => return None,
            offset => offset.map_or(0, |offset| offset.lowest_ms),
        };
        Some((started_ms + offset_ms).saturating_sub(self.topology.time.max_input_delay_ms.max(0)))
    }

    /// Returns the log time up to which timers fire without input, given the result of [`written_until_ms`](Self::written_until_ms).
    pub(super) fn elapsed_ms(&self, written_until_ms: Option<i64>) -> Option<i64> {
        let elapsed_ms = match self.settings.ends {
            Some(_) => self.processing.log_clock.end_ms,
            None => written_until_ms,
        };
        let elapsed_ms =
            elapsed_ms.filter(|time_ms| self.cutover_ms().is_some_and(|cutover_ms| *time_ms >= cutover_ms));
        elapsed_ms.max(self.processing.log_clock.passed_ms)
    }

    /// Lets timers fire up to a time that no record has reached, whatever the order and the cut-over are.
    pub(crate) fn pass_time_to(&mut self, time_ms: Option<i64>) {
        self.processing.log_clock.passed_ms = time_ms;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measurements_narrow_the_offset_until_a_clock_moves() {
        let offset = |lowest_ms, highest_ms| Offset { lowest_ms, highest_ms };
        let known = offset(-30_090, -29_990).narrowed(offset(-30_010, -29_900));
        assert_eq!(known, offset(-30_010, -29_990));
        assert_eq!(known.narrowed(offset(-60_000, 0)), known);
        assert_eq!(known.narrowed(offset(-40, 5)), offset(-40, 5));
    }
}
