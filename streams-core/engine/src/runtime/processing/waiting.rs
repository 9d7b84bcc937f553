//! How long a thread may sleep when the core has no effect for it.

use crate::runtime::core::StreamThreadCore;

/// The longest sleep in milliseconds during a restore or a wait for the group, because neither wakes the thread.
const POLL_INTERVAL_MS: i64 = 5;

impl StreamThreadCore {
    /// Returns how long the shell may wait for records, in milliseconds and at most `most_ms`. It is zero while there
    /// is work, and never extends past the next send, commit or punctuation. `now_ms` is the wall clock. A new record
    /// or the completion of a commit call ends the wait.
    ///
    /// ```
    /// # use streams_core::runtime::StreamThreadCore;
    /// fn has_work(core: &StreamThreadCore, now_ms: i64) -> bool {
    ///     core.wait_ms(now_ms, 100) == 0
    /// }
    /// ```
    #[must_use]
    pub fn wait_ms(&self, now_ms: i64, most_ms: i64) -> i64 {
        let mut most_ms = most_ms.max(0);
        let is_held = self.waits_for_group(now_ms);
        if self.buffered() > 0 && !is_held && self.waits_until_ms(now_ms).is_none() {
            let held_ms = self
                .idle_ms(now_ms)
                .or_else(|| self.throttled_ms().max(self.in_flight_wait_ms()));
            most_ms = most_ms.min(held_ms.unwrap_or(0));
        }
        if is_held || !self.status_settled() {
            most_ms = most_ms.min(POLL_INTERVAL_MS);
        }
        let due_ms = self.next_deadline_ms(now_ms).unwrap_or(i64::MAX);
        // Work that is overdue during a hold must wait for the group too.
        let due_ms = if is_held && due_ms <= now_ms { i64::MAX } else { due_ms };
        due_ms.saturating_sub(now_ms).min(most_ms).max(0)
    }

    /// Returns when the next send, commit or punctuation is due if no records arrive (ms since the Unix epoch).
    pub(in crate::runtime) fn next_deadline_ms(&self, now_ms: i64) -> Option<i64> {
        if let Some(until_ms) = self.waits_until_ms(now_ms) {
            return Some(until_ms);
        }
        // No commit is due while one is in flight; its completion wakes the thread.
        let due = self.has_uncommitted() && !self.is_committing() && !self.membership.holds_commits(now_ms);
        let commit_ms = due.then(|| self.next_commit_ms(now_ms));
        // The broker should learn of the transaction before its commit is due, even if no record wakes the thread.
        let send_ms = (due && self.is_transactional()).then(|| self.next_send_ms());
        let send_ms = send_ms.flatten().filter(|send_ms| *send_ms > now_ms);
        let is_awaited =
            !self.has_uncommitted() && self.has_awaited_progress() && !self.membership.holds_commits(now_ms);
        let progress_ms = is_awaited.then(|| self.next_progress_commit_ms(now_ms));
        [
            commit_ms,
            send_ms,
            progress_ms,
            self.next_watermark_poll_ms(),
            self.next_wall_clock_ms(),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// Returns whether the queued records are blocked until the group responds or the wait times out.
    pub(in crate::runtime) fn waits_for_group(&self, now_ms: i64) -> bool {
        let needs_a_commit = self.commit_blocks_processing()
            || self.commit.epoch_size().room() == 0
            || (self.claims() && !self.has_claimed());
        self.is_rejoining()
            || self.is_full_and_held(now_ms)
            || (self.membership.holds_commits(now_ms) && needs_a_commit)
    }
}
