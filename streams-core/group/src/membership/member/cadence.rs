//! Schedules the next heartbeat.
//!
//! A coordinator responds in about a millisecond and accepts heartbeats more often than its interval. It reports new or
//! revoked tasks only in responses, so the member polls often while the assignment is unsettled. The first tasks then
//! arrive after 0.3–3 s instead of 5 s (measured against a 4.4 broker).

use crate::java_hash::JavaHash;

/// The heartbeat interval while joining, while the group is not ready, and until the first tasks arrive.
const WAITING_MS: i64 = 100;
/// How long that interval applies. A spare member, or one with a missing topic, may wait indefinitely.
const WAITING_FOR_MS: i64 = 30_000;
/// The heartbeat interval after that.
const WAITING_LONG_MS: i64 = 1_000;
/// The heartbeat interval after the epoch changed or a commit was rejected.
const SETTLING_MS: i64 = 200;
/// How long that interval applies.
const SETTLING_FOR_MS: i64 = 10_000;
/// The backoff after the first failure. It doubles with each further one.
const BACKOFF_MS: i64 = 100;
/// The maximum backoff.
const BACKOFF_MAX_MS: i64 = 2_000;
/// The interval until the coordinator specifies one. This is its default.
const DEFAULT_INTERVAL_MS: i64 = 5_000;
/// How long requests must fail before that is reported.
const REPORT_AFTER_MS: i64 = 10_000;
/// The interval between such reports.
const REPORT_EVERY_MS: i64 = 30_000;

#[derive(Debug)]
pub(in crate::membership) struct Cadence {
    next_at_ms: i64,
    /// The interval that the coordinator requests.
    interval_ms: i64,
    /// The configured maximum interval.
    max_ms: i64,
    waiting_since_ms: Option<i64>,
    settling_until_ms: i64,
    failures: u32,
    failing_since_ms: Option<i64>,
    reported_at_ms: Option<i64>,
    /// Whether the stream thread has requested confirmation that this is still a member.
    asked: bool,
    /// Whether the heartbeat in flight was sent after that request.
    asking: bool,
    /// A jitter of 0–49 ms, for members of a group that all fail at the same time.
    spread_ms: i64,
}

impl Cadence {
    pub(in crate::membership) fn new(max_ms: Option<i64>, member_id: &str, now_ms: i64) -> Self {
        Self {
            next_at_ms: now_ms,
            interval_ms: DEFAULT_INTERVAL_MS,
            max_ms: max_ms.unwrap_or(i64::MAX),
            waiting_since_ms: Some(now_ms),
            settling_until_ms: now_ms,
            failures: 0,
            failing_since_ms: None,
            reported_at_ms: None,
            asked: false,
            asking: false,
            spread_ms: i64::from(member_id.java_hash().rem_euclid(50)),
        }
    }

    pub(in crate::membership) fn next_at_ms(&self) -> i64 {
        self.next_at_ms
    }

    /// Returns whether the last attempt succeeded.
    pub(in crate::membership) fn calm(&self) -> bool {
        self.failures == 0
    }

    /// Makes the next heartbeat due now.
    pub(in crate::membership) fn at_once(&mut self, now_ms: i64) {
        // Keep any backoff, so that a loading or unavailable coordinator is not polled in a busy loop.
        if self.calm() {
            self.next_at_ms = now_ms;
        }
    }

    /// Records that a heartbeat is being sent.
    pub(in crate::membership) fn sends(&mut self) {
        self.asking |= std::mem::take(&mut self.asked);
    }

    /// Records an accepted heartbeat and returns whether the stream thread is waiting for this confirmation. A
    /// heartbeat sent before its request does not count, because the process or the response may have been delayed for
    /// a long time.
    pub(in crate::membership) fn is_awaited(&mut self) -> bool {
        std::mem::take(&mut self.asking)
    }

    /// Requests immediate confirmation of the membership and speeds up the following heartbeats. Used after a commit
    /// was rejected or the thread stalled.
    pub(in crate::membership) fn hurry(&mut self, now_ms: i64) {
        self.asked = true;
        self.settling_until_ms = now_ms + SETTLING_FOR_MS;
        self.at_once(now_ms);
    }

    /// Restarts the schedule for a new join.
    pub(in crate::membership) fn restart(&mut self, now_ms: i64) {
        self.waiting_since_ms = Some(now_ms);
        self.at_once(now_ms);
    }

    /// Records a successful heartbeat. `waiting` means that the group is not ready, or no tasks have arrived since the
    /// join.
    pub(in crate::membership) fn succeeded(
        &mut self,
        now_ms: i64,
        interval_ms: i64,
        waiting: bool,
        epoch_changed: bool,
    ) {
        self.failures = 0;
        self.failing_since_ms = None;
        self.reported_at_ms = None;
        if interval_ms > 0 {
            self.interval_ms = interval_ms;
        }
        if epoch_changed {
            self.settling_until_ms = now_ms + SETTLING_FOR_MS;
        }
        if !waiting {
            self.waiting_since_ms = None;
        } else if self.waiting_since_ms.is_none() {
            self.waiting_since_ms = Some(now_ms);
        }
        self.next_at_ms = now_ms + self.pause_ms(now_ms);
    }

    fn pause_ms(&self, now_ms: i64) -> i64 {
        let steady = self.interval_ms.min(self.max_ms);
        let wanted = match self.waiting_since_ms {
            Some(since) if now_ms < since + WAITING_FOR_MS => WAITING_MS,
            _ if now_ms < self.settling_until_ms => SETTLING_MS,
            Some(_) => WAITING_LONG_MS,
            None => steady,
        };
        wanted.min(steady)
    }

    /// Records a failed attempt. The next one follows after a bounded exponential backoff.
    pub(in crate::membership) fn failed(&mut self, now_ms: i64) {
        self.asked |= std::mem::take(&mut self.asking);
        let doubled = BACKOFF_MS << self.failures.min(10);
        self.failures = self.failures.saturating_add(1);
        self.failing_since_ms.get_or_insert(now_ms);
        self.next_at_ms = now_ms + doubled.min(BACKOFF_MAX_MS) + self.spread_ms;
    }

    /// Delays the next heartbeat by the broker's throttle time.
    pub(in crate::membership) fn throttle(&mut self, now_ms: i64, throttle_ms: i64) {
        self.next_at_ms = self.next_at_ms.max(now_ms.saturating_add(throttle_ms));
    }

    /// Returns how long requests have been failing, if a report is due.
    pub(in crate::membership) fn failing_to_report(&mut self, now_ms: i64) -> Option<i64> {
        let failing_ms = now_ms - self.failing_since_ms?;
        let due = match self.reported_at_ms {
            None => failing_ms >= REPORT_AFTER_MS,
            Some(at) => now_ms - at >= REPORT_EVERY_MS,
        };
        if due {
            self.reported_at_ms = Some(now_ms);
        }
        due.then_some(failing_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the pause after a success at `now_ms`.
    fn pause(cadence: &mut Cadence, now_ms: i64, waiting: bool, epoch_changed: bool) -> i64 {
        cadence.succeeded(now_ms, 5_000, waiting, epoch_changed);
        cadence.next_at_ms() - now_ms
    }

    #[test]
    fn heartbeats_are_frequent_before_assignment_and_after_epoch_changes() {
        let mut cadence = Cadence::new(None, "m", 0);
        assert_eq!(cadence.next_at_ms(), 0);
        assert_eq!(pause(&mut cadence, 10, true, true), WAITING_MS);
        assert_eq!(pause(&mut cadence, 1_000, false, false), SETTLING_MS);
        assert_eq!(pause(&mut cadence, 10_010, false, false), 5_000);
    }

    #[test]
    fn unassigned_member_heartbeats_less_often_after_30_seconds() {
        let mut cadence = Cadence::new(None, "m", 0);
        assert_eq!(pause(&mut cadence, 29_999, true, false), WAITING_MS);
        assert_eq!(pause(&mut cadence, 30_000, true, false), WAITING_LONG_MS);
    }

    #[test]
    fn configured_maximum_bounds_the_heartbeat_interval() {
        let mut cadence = Cadence::new(Some(150), "m", 0);
        assert_eq!(pause(&mut cadence, 0, false, false), 150);
        assert_eq!(pause(&mut cadence, 0, false, true), 150);
        cadence.hurry(70);
        assert_eq!(cadence.next_at_ms(), 70);
    }

    #[test]
    fn failure_backoff_is_bounded_and_cannot_be_shortened() {
        let mut cadence = Cadence::new(None, "m", 0);
        let mut now = 0;
        let mut pauses = Vec::new();
        for _ in 0..8 {
            cadence.failed(now);
            cadence.hurry(now);
            pauses.push(cadence.next_at_ms() - now - cadence.spread_ms);
            now = cadence.next_at_ms();
        }
        assert_eq!(pauses, [100, 200, 400, 800, 1_600, 2_000, 2_000, 2_000]);
        assert_eq!(cadence.failing_to_report(9_999), None);
        assert_eq!(cadence.failing_to_report(10_000), Some(10_000));
        assert_eq!(cadence.failing_to_report(39_999), None);
        assert_eq!(cadence.failing_to_report(40_000), Some(40_000));
        cadence.succeeded(41_000, 5_000, false, false);
        assert_eq!(cadence.failing_to_report(90_000), None);
    }
}
