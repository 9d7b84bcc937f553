//! Limits the records per epoch after a transaction or delivery timeout: the limit is halved and then grows slowly.
//! Otherwise slow user code or a low quota would cause the same timeout on the same records indefinitely. An outage of the
//! brokers times out epochs of any size, so the limit doubles while it is low and its epochs are quick.

/// A commit that reached the limit raises it by this fraction (1/n), and by at least one record.
const GROWTH: usize = 8;
/// An epoch is quick if it takes at most this fraction (1/n) of the transaction timeout.
const QUICK: i64 = 4;

/// The limit on an epoch's records; there is none until a transaction has timed out.
#[derive(Debug, Default)]
pub(in crate::runtime) struct EpochSize {
    limit: Option<usize>,
    /// The size at which the limit is lifted: the record count of an epoch that timed out.
    enough: usize,
    /// Records of the open epoch.
    records: usize,
    /// Records of the epoch that is being committed, if one is.
    closed: Option<usize>,
    /// Records of the discarded epoch, until processing resumes. Its timeout may be noticed only during the abort.
    discarded: usize,
}

impl EpochSize {
    /// Returns how many more records the open epoch may take.
    pub(in crate::runtime) fn room(&self) -> usize {
        self.limit
            .map_or(usize::MAX, |limit| limit.saturating_sub(self.records))
    }

    /// Returns the limit, if there is one.
    pub(in crate::runtime) fn limit(&self) -> Option<usize> {
        self.limit
    }

    /// Counts processed records and returns whether the epoch is full.
    pub(in crate::runtime) fn processed(&mut self, records: usize) -> bool {
        if records > 0 {
            self.discarded = 0;
        }
        self.records = self.records.saturating_add(records);
        records > 0 && self.room() == 0
    }

    /// Closes the epoch. Records processed from now on belong to the next one.
    pub(in crate::runtime) fn closed(&mut self) {
        self.closed = Some(std::mem::take(&mut self.records));
    }

    /// Handles a transaction timeout, which discards the uncommitted work. Returns the number of records in that
    /// transaction.
    pub(in crate::runtime) fn timed_out(&mut self) -> usize {
        self.dropped();
        let records = std::mem::take(&mut self.discarded).min(self.limit.unwrap_or(usize::MAX));
        self.enough = self.enough.max(records);
        // Only records lift a limit, so an idle thread would keep one that an outage has set.
        if self.enough > 0 {
            self.limit = Some((records / 2).max(1));
        }
        records
    }

    /// Handles the commit of the closed epoch, `took_ms` after the previous commit. If it was full, the limit grows.
    pub(in crate::runtime) fn committed(&mut self, took_ms: i64, timeout_ms: i64) {
        let records = self.closed.take().unwrap_or(0);
        if let Some(limit) = self.limit.filter(|limit| records >= *limit) {
            let mut grown = limit + (limit / GROWTH).max(1);
            if took_ms <= timeout_ms / QUICK {
                grown = grown.max(limit.saturating_mul(2).min(self.enough / 2));
            }
            self.limit = (grown <= self.enough).then_some(grown);
            if self.limit.is_none() {
                self.enough = 0;
            }
        }
    }

    pub(in crate::runtime) fn limit_to_one(&mut self) {
        self.limit = Some(1);
    }

    /// Handles uncommitted work being discarded.
    pub(in crate::runtime) fn dropped(&mut self) {
        let open = std::mem::take(&mut self.records);
        self.discarded = self.discarded.max(self.closed.take().unwrap_or(open));
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::EpochSize;

    #[test]
    fn rule_1_11_each_timeout_halves_the_epoch_down_to_one_record() {
        let mut size = EpochSize::default();
        assert_eq!(size.room(), usize::MAX);
        assert!(!size.processed(1_000));
        let mut limits = Vec::new();
        for _ in 0..12 {
            size.timed_out();
            let limit = size.room();
            limits.push(limit);
            assert!(size.processed(limit));
        }
        assert_eq!(limits, [500, 250, 125, 62, 31, 15, 7, 3, 1, 1, 1, 1]);
    }

    #[test]
    fn rule_1_11_timeout_without_records_sets_no_limit() {
        let mut size = EpochSize::default();
        size.closed();
        assert_eq!((size.timed_out(), size.limit()), (0, None));
    }

    #[test]
    fn rule_1_11_full_committed_epochs_restore_the_size_limit() {
        let mut size = EpochSize::default();
        size.processed(80);
        size.timed_out();
        let mut limits = Vec::new();
        while let Some(limit) = size.limit() {
            limits.push(limit);
            assert!(size.processed(limit));
            size.closed();
            size.committed(0, 10_000);
        }
        assert_eq!(limits, [40, 45, 50, 56, 63, 70, 78]);
        assert_eq!(size.room(), usize::MAX);
    }

    #[test]
    fn rule_1_11_only_quick_epochs_double_after_an_outage() {
        for (took_ms, expected) in [(2_500, [2, 4, 8, 16, 32, 40, 45]), (2_501, [2, 3, 4, 5, 6, 7, 8])] {
            let mut size = EpochSize::default();
            size.processed(80);
            size.timed_out();
            assert_eq!((size.timed_out(), size.limit()), (0, Some(1)));
            let limits = [(); 7].map(|()| {
                size.processed(size.room());
                size.closed();
                size.committed(took_ms, 10_000);
                size.room()
            });
            assert_eq!(limits, expected);
        }
    }

    #[test]
    fn rule_1_11_partial_epochs_do_not_raise_the_size_limit() {
        let mut size = EpochSize::default();
        size.processed(80);
        size.timed_out();
        for _ in 0..100 {
            size.processed(10);
            size.closed();
            size.committed(0, 10_000);
        }
        assert_eq!(size.limit(), Some(40));
        size.processed(10);
        size.dropped();
        assert_eq!(size.room(), 40);
    }

    #[test]
    fn rule_1_11_work_during_commit_counts_toward_next_epoch() {
        let mut size = EpochSize::default();
        size.processed(80);
        size.timed_out();
        size.processed(40);
        size.closed();
        assert_eq!(size.room(), 40);
        size.processed(10);
        size.committed(0, 10_000);
        assert_eq!((size.limit(), size.room()), (Some(45), 35));
        size.closed();
        size.processed(30);
        assert_eq!(size.timed_out(), 10);
        assert_eq!(size.room(), 5);
    }
}
