//! Windows of stream–stream joins.

use std::time::Duration;

use streams_core::codec::JoinSide;
use streams_core::stores::CloseTimes;

use super::millis;

/// The time bounds of a stream-stream join.
///
/// A left record at `t` matches the right records with the same key from `t - before` to `t + after`, inclusive.
/// Equivalently, a right record at `t` matches the left records from `t - after` to `t + before`.
///
/// A record's window closes when the join's stream time (the highest event time of both streams) is more than `after`
/// (`before` for a right record) plus the grace period past it. No on-time match can arrive after that, so a left or
/// outer join emits the record if it is unmatched.
///
/// ```
/// use streams_dsl::{JoinWindows, MINUTE, SECOND};
/// let within_ten_minutes = JoinWindows::of(10 * MINUTE).grace(30 * SECOND);
/// let paid_after_order = JoinWindows::of(10 * MINUTE).before(0 * SECOND);
/// assert_eq!(within_ten_minutes.size_ms(), 1_200_000);
/// assert_eq!(paid_after_order.size_ms(), 600_000);
/// ```
///
/// Java counterpart: `JoinWindows`. `of` with a grace period of zero corresponds to `ofTimeDifferenceWithNoGrace`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JoinWindows {
    before_ms: i64,
    after_ms: i64,
    /// `None` until the program states it.
    grace_ms: Option<i64>,
}

impl JoinWindows {
    /// Creates windows that match records at most `difference` apart, in whole milliseconds. Also state a [`grace`](Self::grace)
    /// period, or the start is refused.
    #[must_use]
    pub fn of(difference: Duration) -> Self {
        JoinWindows {
            before_ms: millis(difference),
            after_ms: millis(difference),
            grace_ms: None,
        }
    }

    /// Sets how much earlier than the left record the right record may be.
    #[must_use]
    pub fn before(mut self, difference: Duration) -> Self {
        self.before_ms = millis(difference);
        self
    }

    /// Sets how much later than the left record the right record may be.
    #[must_use]
    pub fn after(mut self, difference: Duration) -> Self {
        self.after_ms = millis(difference);
        self
    }

    /// Requires the right record to be at least `difference` later than the left one, and at most
    /// [`after`](Self::after) later. Java: `before` with a negative duration.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (sent, opened) = (b.stream::<String, i64>("sent"), b.stream::<String, i64>("opened"));
    ///     let not_at_once = JoinWindows::of(HOUR).later_by_at_least(MINUTE).grace(Duration::ZERO);
    ///     sent.join(&opened, |_mail, sent, opened| sent + opened, not_at_once).to("read")
    /// })
    /// .pipe("sent", [("m1", 1, at(0)), ("m2", 2, at(0))])
    /// .pipe("opened", [("m1", 10, at(59_999)), ("m2", 20, at(60_000))])
    /// .gives("read", [("m2", 22, at(60_000))]);
    /// ```
    #[must_use]
    pub fn later_by_at_least(mut self, difference: Duration) -> Self {
        self.before_ms = millis(difference).saturating_neg();
        self
    }

    /// Requires the right record to be at least `difference` earlier than the left one, and at most
    /// [`before`](Self::before) earlier. Java: `after` with a negative duration.
    #[must_use]
    pub fn earlier_by_at_least(mut self, difference: Duration) -> Self {
        self.after_ms = millis(difference).saturating_neg();
        self
    }

    /// Sets how late, in event time, a matching record may arrive.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = Some(millis(grace));
        self
    }

    /// Returns `before + after` in milliseconds. A required minimum distance counts as negative.
    #[must_use]
    pub fn size_ms(&self) -> i64 {
        self.before_ms.saturating_add(self.after_ms)
    }

    /// Returns the grace period in milliseconds.
    #[must_use]
    pub fn grace_ms(&self) -> i64 {
        self.grace_ms.unwrap_or(0)
    }

    /// Returns whether the program has yet to state how late a record may be.
    pub(crate) fn lacks_grace(&self) -> bool {
        self.grace_ms.is_none()
    }

    /// Returns how long a record can still be matched: `before + after + grace`, as in Java. With a required minimum
    /// distance, the earlier side's records are needed for longer (Java loses these matches).
    pub(crate) fn retention_ms(&self) -> i64 {
        let reach_ms = self.size_ms().max(self.before_ms).max(self.after_ms);
        reach_ms.saturating_add(self.grace_ms())
    }

    /// Returns whether two records with the same event time match.
    pub(crate) fn hold_equal_times(&self) -> bool {
        self.before_ms >= 0 && self.after_ms >= 0
    }

    /// Returns an error message if the bounds are invalid.
    pub(crate) fn problem(&self) -> Option<String> {
        (self.size_ms() < 0).then(|| {
            format!(
                "the join window is empty: it starts {} ms after a record and ends {} ms after it; its end must not \
                 be before its start",
                self.before_ms.saturating_neg(),
                self.after_ms
            )
        })
    }

    /// Returns the inclusive range of event times (ms) that match a record of `side`. The range can be empty and never
    /// starts before the epoch.
    pub(crate) fn match_range(&self, side: JoinSide, timestamp_ms: i64) -> (i64, i64) {
        let (back, ahead) = match side {
            JoinSide::Left => (self.before_ms, self.after_ms),
            JoinSide::Right => (self.after_ms, self.before_ms),
        };
        (
            timestamp_ms.saturating_sub(back).max(0),
            timestamp_ms.saturating_add(ahead),
        )
    }

    /// Returns each side's cutoff at a stream time: the windows of older records are closed. Immediate and deferred
    /// emission share this rule.
    pub(crate) fn close_times(&self, stream_time_ms: i64) -> CloseTimes {
        let graced = stream_time_ms.saturating_sub(self.grace_ms());
        CloseTimes {
            left_ms: graced.saturating_sub(self.after_ms),
            right_ms: graced.saturating_sub(self.before_ms),
        }
    }

    /// Returns the event time before which a record of `side` can have matches that the other side no longer keeps at its
    /// stream time. With a required minimum distance, that is not when the record's window closes.
    pub(crate) fn late_before_ms(&self, side: JoinSide, stream_time_ms: i64) -> i64 {
        let back_ms = match side {
            JoinSide::Left => self.before_ms,
            JoinSide::Right => self.after_ms,
        };
        stream_time_ms.saturating_sub(self.retention_ms().saturating_sub(back_ms))
    }

    /// Returns the first stream time at which a record's window is closed.
    pub(crate) fn due_ms(&self, side: JoinSide, timestamp_ms: i64) -> i64 {
        let reach_ms = match side {
            JoinSide::Left => self.after_ms,
            JoinSide::Right => self.before_ms,
        };
        timestamp_ms
            .saturating_add(reach_ms)
            .saturating_add(self.grace_ms())
            .saturating_add(1)
    }

    /// Returns whether a record's window is closed at a stream time.
    pub(crate) fn is_closed(&self, side: JoinSide, timestamp_ms: i64, stream_time_ms: i64) -> bool {
        let close = self.close_times(stream_time_ms);
        match side {
            JoinSide::Left => timestamp_ms < close.left_ms,
            JoinSide::Right => timestamp_ms < close.right_ms,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::MILLISECOND;

    fn windows() -> JoinWindows {
        JoinWindows::of(Duration::ZERO)
            .before(10 * MILLISECOND)
            .after(100 * MILLISECOND)
            .grace(5 * MILLISECOND)
    }

    #[test]
    fn two_records_find_each_other_from_both_sides_or_from_none() {
        let later = windows().later_by_at_least(20 * MILLISECOND);
        let earlier = windows().before(90 * MILLISECOND).earlier_by_at_least(20 * MILLISECOND);
        for windows in [windows(), later, earlier] {
            for (left, right) in (0..300)
                .step_by(7)
                .flat_map(|l| (0..300).step_by(3).map(move |r| (l, r)))
            {
                let (from, to) = windows.match_range(JoinSide::Left, left);
                let (back_from, back_to) = windows.match_range(JoinSide::Right, right);
                let meet = (from..=to).contains(&right);
                assert_eq!(meet, (back_from..=back_to).contains(&left), "{left} {right}");
                let distance = right - left;
                assert_eq!(
                    meet,
                    distance >= -windows.before_ms && distance <= windows.after_ms,
                    "{left} {right}"
                );
            }
        }
    }

    #[test]
    fn a_record_is_kept_as_long_as_a_partner_can_come() {
        let later = JoinWindows::of(100 * MILLISECOND)
            .later_by_at_least(80 * MILLISECOND)
            .grace(5 * MILLISECOND);
        assert_eq!((later.size_ms(), later.retention_ms()), (20, 105));
        assert_eq!(windows().retention_ms(), 115);
    }

    #[test]
    fn bounds_that_hold_nothing_are_found() {
        let windows = JoinWindows::of(10 * MILLISECOND);
        assert!(windows.later_by_at_least(11 * MILLISECOND).problem().is_some());
        assert_eq!(windows.later_by_at_least(10 * MILLISECOND).problem(), None);
    }

    #[test]
    fn a_record_is_closed_exactly_when_no_partner_in_time_can_come() {
        let windows = windows();
        // A match at the far end of the window, delayed by the full grace period, arrives at this stream time.
        assert!(!windows.is_closed(JoinSide::Left, 50, 50 + 100 + 5));
        assert!(windows.is_closed(JoinSide::Left, 50, 50 + 100 + 6));
        assert!(!windows.is_closed(JoinSide::Right, 50, 50 + 10 + 5));
        assert!(windows.is_closed(JoinSide::Right, 50, 50 + 10 + 6));
    }
}
