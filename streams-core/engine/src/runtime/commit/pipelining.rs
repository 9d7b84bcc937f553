//! Decides whether the next epoch may be processed concurrently with a commit. A commit consists of several calls, and
//! the thread receives one call's outcome and starts the next only between records. Records that take a large part of
//! the transaction timeout therefore keep the transaction open until the broker aborts it. After such a timeout, or
//! when such records are observed, the thread waits for each commit. Each time that pipelining was resumed too early,
//! it stays off for longer.

/// A record may take this fraction (1/n) of the transaction timeout, because a commit waits for three records and for
/// the broker.
const PART: i64 = 4;
/// The initial number of commits without a slow record after which pipelining resumes.
const FIRST_PAUSE: u32 = 8;
/// The most of them.
const MAX_PAUSE: u32 = 1_024;

/// Observations of how long records take to process. Times are in milliseconds.
#[derive(Debug, Default)]
pub(in crate::runtime) struct Pipelining {
    /// When processing of the current records started. Cleared at the next time update.
    since_ms: Option<i64>,
    /// The longest time without an update since the last commit.
    longest_ms: i64,
    /// Commits that are still waited for.
    pause: u32,
    /// The value of that count after the next timeout.
    next_pause: u32,
}

impl Pipelining {
    /// Records were processed, from this time on.
    pub(in crate::runtime) fn processed(&mut self, began_ms: i64) {
        self.since_ms.get_or_insert(began_ms);
    }

    /// Records a time update, which means that the current records are done.
    pub(in crate::runtime) fn on_time_update(&mut self, now_ms: i64) {
        if let Some(since_ms) = self.since_ms.take() {
            self.longest_ms = self.longest_ms.max(now_ms - since_ms);
        }
    }

    /// Returns whether records as slow as those observed may be processed concurrently with a commit.
    pub(in crate::runtime) fn may(&self, transaction_timeout_ms: i64) -> bool {
        self.pause == 0 && self.fits(transaction_timeout_ms)
    }

    fn fits(&self, transaction_timeout_ms: i64) -> bool {
        self.longest_ms <= transaction_timeout_ms / PART
    }

    /// Records a transaction timeout.
    pub(in crate::runtime) fn timed_out(&mut self) {
        self.next_pause = self.next_pause.saturating_mul(2).clamp(FIRST_PAUSE, MAX_PAUSE);
        self.pause = self.next_pause;
    }

    /// Records that an epoch was committed.
    pub(in crate::runtime) fn committed(&mut self, transaction_timeout_ms: i64) {
        if self.fits(transaction_timeout_ms) {
            self.pause = self.pause.saturating_sub(1);
        } else {
            self.pause = self.next_pause.max(FIRST_PAUSE);
        }
        self.longest_ms = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::Pipelining;

    const TIMEOUT_MS: i64 = 10_000;

    fn record(pipelining: &mut Pipelining, took_ms: i64) {
        pipelining.processed(1_000);
        pipelining.on_time_update(1_000 + took_ms);
    }

    /// Returns how many commits with such records it takes until pipelining resumes.
    fn commits_until_free(pipelining: &mut Pipelining, took_ms: i64) -> u32 {
        let mut commits = 0;
        while !pipelining.may(TIMEOUT_MS) {
            record(pipelining, took_ms);
            pipelining.committed(TIMEOUT_MS);
            commits += 1;
            assert!(commits < 10_000, "never");
        }
        commits
    }

    #[test]
    fn rule_1_11_slow_record_suspends_pipelining_before_a_timeout() {
        let mut pipelining = Pipelining::default();
        record(&mut pipelining, 2_500);
        assert!(pipelining.may(TIMEOUT_MS));
        record(&mut pipelining, 2_501);
        assert!(!pipelining.may(TIMEOUT_MS));
        pipelining.committed(TIMEOUT_MS);
        assert!(!pipelining.may(TIMEOUT_MS), "the next may be as slow");
        assert_eq!(commits_until_free(&mut pipelining, 10), 8);
    }

    #[test]
    fn rule_1_11_each_timeout_doubles_the_bounded_backoff() {
        let mut pipelining = Pipelining::default();
        let mut pauses = Vec::new();
        for _ in 0..9 {
            pipelining.timed_out();
            pauses.push(commits_until_free(&mut pipelining, 10));
        }
        assert_eq!(pauses, [8, 16, 32, 64, 128, 256, 512, 1_024, 1_024]);
    }

    #[test]
    fn time_update_without_a_record_does_not_suspend_pipelining() {
        let mut pipelining = Pipelining::default();
        pipelining.on_time_update(1_000_000);
        assert!(pipelining.may(TIMEOUT_MS));
    }
}
