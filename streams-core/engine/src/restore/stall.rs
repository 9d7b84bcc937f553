//! Detects a replay that is stalled by another producer's open or hanging transaction.

use crate::restore::job::HANGING_MS;

/// How long a replay may make no progress before the cause is reported, in milliseconds.
const STALLED_MS: i64 = 5_000;

/// Tracks how long a replay has been stalled. Times are in milliseconds, from one clock.
///
/// ```
/// use streams_core::restore::{StallDetector, StallEvent};
/// let mut standstill = StallDetector::since(1_000);
/// assert_eq!(standstill.look(2_000), None);
/// assert_eq!(standstill.look(7_000), Some(StallEvent::Waits));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StallDetector {
    since_ms: i64,
    reported: bool,
    hanging: bool,
}

/// The events of a stalled replay. Each is reported once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StallEvent {
    /// It waits for an open transaction of another producer, which the broker ends at its timeout.
    Waits,
    /// It has waited for longer than any broker keeps a transaction open: the transaction hangs.
    Hangs,
}

impl StallDetector {
    /// Creates the detector for a replay that starts now.
    #[must_use]
    pub fn since(now_ms: i64) -> Self {
        StallDetector {
            since_ms: now_ms,
            reported: false,
            hanging: false,
        }
    }

    /// Records that the replay made progress.
    pub fn moved(&mut self, now_ms: i64) {
        *self = StallDetector::since(now_ms);
    }

    /// Returns the time since the last progress, in milliseconds.
    #[must_use]
    pub fn waited_ms(&self, now_ms: i64) -> i64 {
        now_ms - self.since_ms
    }

    /// Returns whether the replay is waiting for another producer's open transaction, meaning that it had made no
    /// progress for several seconds at the last check.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        self.reported
    }

    /// Returns whether the replay has waited longer than any broker keeps a transaction open.
    #[must_use]
    pub fn is_hanging(&self) -> bool {
        self.hanging
    }

    /// Returns the event to report now, if any.
    pub fn look(&mut self, now_ms: i64) -> Option<StallEvent> {
        let waited_ms = self.waited_ms(now_ms);
        if waited_ms >= HANGING_MS && !self.hanging {
            (self.reported, self.hanging) = (true, true);
            return Some(StallEvent::Hangs);
        }
        if waited_ms > STALLED_MS && !self.reported {
            self.reported = true;
            return Some(StallEvent::Waits);
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rule_5_1_blocked_restore_is_reported_once() {
        let mut standstill = StallDetector::since(0);
        let news: Vec<_> = (0..60).filter_map(|second| standstill.look(second * 1_000)).collect();
        assert_eq!(news, [StallEvent::Waits]);
        assert!(standstill.is_waiting() && !standstill.is_hanging());
        standstill.moved(60_000);
        assert!(!standstill.is_waiting());
    }

    #[test]
    fn rule_5_2_restore_stalled_for_15_minutes_counts_as_hanging() {
        let mut standstill = StallDetector::since(0);
        let minutes = |range: std::ops::Range<i64>| range.map(|minute| minute * 60_000);
        let news: Vec<_> = minutes(0..15).filter_map(|now_ms| standstill.look(now_ms)).collect();
        assert_eq!((news, standstill.is_hanging()), (vec![StallEvent::Waits], false));
        let news: Vec<_> = minutes(15..60).filter_map(|now_ms| standstill.look(now_ms)).collect();
        assert_eq!((news, standstill.is_hanging()), (vec![StallEvent::Hangs], true));
        standstill.moved(3_600_000);
        assert!(!standstill.is_hanging());
        assert_eq!(standstill.look(3_600_000 + 840_000), Some(StallEvent::Waits));
    }
}
