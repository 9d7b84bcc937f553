//! Keeps a wrong host clock from dropping records.
//!
//! The wall clock decides whether a record is from the future, and how far time passes without input. The first uses the later of
//! the host's and the brokers' clock, and the second the earlier one, so neither clock alone can make a record invalid or late.
//!
//! A transaction measures the brokers' clock before it commits. If its records were processed with another difference, it is
//! aborted, and they are processed again.

use crate::runtime::core::StreamThreadCore;
use crate::runtime::slot::Slot;
use crate::runtime::status::meter::AbortReason;

/// A smaller change of the difference between the clocks is ignored, in milliseconds.
const TOLERANCE_MS: i64 = 1_000;

#[derive(Default)]
pub(super) struct ClockSkew {
    /// The brokers' clock minus the wall clock, as the tasks assume it.
    ms: i64,
    is_measured: bool,
    /// Whether the closed epoch was processed with another value.
    has_changed: bool,
}

/// Returns how many milliseconds the right time is ahead of the thread's wall clock, or 0 if they agree.
pub fn clock_skew_ms(core: &StreamThreadCore) -> i64 {
    core.processing.clock_skew.ms
}

/// Reports the system clock minus the thread's wall clock, which differ after the system clock was corrected. It stands in for
/// the brokers' clock until that is measured, which takes a copy of the offsets.
pub fn on_system_clock(core: &mut StreamThreadCore, offset_ms: i64) {
    if !core.processing.clock_skew.is_measured {
        core.set_clock_skew(if offset_ms.abs() > TOLERANCE_MS { offset_ms } else { 0 });
    }
}

impl StreamThreadCore {
    /// Takes the bounds of the brokers' clock minus the wall clock, which the closed epoch has measured.
    pub(super) fn measure_clock_skew(&mut self, lowest_ms: i64, highest_ms: i64) {
        let has_changed = self.set_clock_skew(lowest_ms.max(0).min(highest_ms));
        let skew = &mut self.processing.clock_skew;
        (skew.is_measured, skew.has_changed) = (true, has_changed);
    }

    /// Returns whether the value has changed.
    fn set_clock_skew(&mut self, skew_ms: i64) -> bool {
        if skew_ms.abs_diff(self.processing.clock_skew.ms) <= TOLERANCE_MS.unsigned_abs() {
            return false;
        }
        self.processing.clock_skew.ms = if skew_ms.abs() > TOLERANCE_MS { skew_ms } else { 0 };
        // Earlier polls have derived their watermarks from the old value.
        self.processing.polls = Default::default();
        for slot in self.tasks.values_mut() {
            if let Slot::Running(task) = slot {
                task.set_clock_skew(self.processing.clock_skew.ms);
            }
        }
        true
    }

    /// Aborts the flushed epoch if it was processed with a wrong clock, and returns whether it did.
    pub(in crate::runtime) fn abort_if_clock_was_wrong(&mut self) -> bool {
        let aborts = std::mem::take(&mut self.processing.clock_skew.has_changed) && self.commit.is_closed();
        if aborts {
            let skew_ms = self.processing.clock_skew.ms;
            tracing::info!(
                skew_ms,
                "the brokers' clock is not as assumed; reprocessing uncommitted records"
            );
            self.abort_and_rebuild(AbortReason::Refused);
        }
        aborts
    }
}
