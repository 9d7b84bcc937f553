//! Compares a stream thread's clock, which never jumps, with the system clock, and reports a wrong one.

use super::StreamThread;
use crate::kafka::shell::conditions::ConditionKind;
use crate::kafka::shell::hooks::wall_clock;
use crate::runtime::{clock_skew_ms, on_system_clock};

impl StreamThread {
    pub(super) fn compare_clocks(&mut self) {
        // The thread may be suspended between two readings, which must not look like a step of the clock.
        let [before_ms, system_ms, after_ms] = [self.clock.now_ms(), wall_clock().now_ms(), self.clock.now_ms()];
        on_system_clock(&mut self.core, system_ms - system_ms.max(before_ms).min(after_ms));
    }

    pub(super) fn report_clock_skew(&self) {
        let skew_ms = clock_skew_ms(&self.core);
        if skew_ms == 0 {
            return;
        }
        let message = format!(
            "this instance's clock is {} s {} the brokers' clock or the corrected system clock. No record is dropped for \
             that, but results can be late, and wall-clock timers are off; synchronize the clocks and restart the instance",
            skew_ms.unsigned_abs() / 1_000,
            if skew_ms > 0 { "behind" } else { "ahead of" },
        );
        // Readers of a condition compare its time with the system clock.
        let now_ms = crate::kafka::shell::clock::Clock::new().now_ms();
        (self.uncaught.recent.conditions).raise(ConditionKind::WrongClock, &self.clients.group_id, &message, now_ms);
    }
}
