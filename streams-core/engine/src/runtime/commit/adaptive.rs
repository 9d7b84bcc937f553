//! Spaces out adaptive commits, so that a trickle of records does not become a flood of transactions.
//!
//! A broker responds to a commit before it writes the markers, and until then rejects new transactions
//! (`CONCURRENT_TRANSACTIONS`). librdkafka retries only after 20 ms, so a short wait is faster. The shell determines
//! that wait by polling the coordinator; otherwise it is estimated. Only latency depends on it.

/// How long transaction markers take on a broker that is receiving a backlog.
pub(super) const BUSY_MARKERS_MS: i64 = 6;
/// The minimum time that markers take on an idle broker.
const QUIET_MARKERS_MS: i64 = 3;
/// How long to wait for a report on the markers.
pub const WATCHED_MARKERS_MS: i64 = 50;
/// Never more than a hundred commits a second.
const APART_MS: i64 = 10;

/// The known state of the last commit's markers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Markers {
    #[default]
    Unknown,
    /// The shell will report when they are written.
    Watched,
    /// Written this many milliseconds after the commit.
    Written { after_ms: i64 },
}

/// The recent commit history that the next commit's timing depends on. Times are in milliseconds.
#[derive(Debug, Default)]
pub(in crate::runtime) struct Pace {
    pub(in crate::runtime) took_ms: i64,
    before_took_ms: i64,
    markers: Markers,
}

impl Pace {
    pub(in crate::runtime) fn committed(&mut self, took_ms: i64) {
        (self.before_took_ms, self.took_ms) = (self.took_ms, took_ms);
        self.markers = Markers::Unknown;
    }

    pub(super) fn watched(&mut self) {
        self.markers = Markers::Watched;
    }

    /// Records the result of the watch; `None` means unknown. A result for an earlier commit is ignored.
    pub(in crate::runtime) fn on_markers(&mut self, written_after_ms: Option<i64>) {
        if self.markers == Markers::Watched {
            self.markers = written_after_ms.map_or(Markers::Unknown, |after_ms| Markers::Written {
                after_ms: after_ms.clamp(0, WATCHED_MARKERS_MS),
            });
        }
    }

    /// Returns the delay between the end of a commit and the start of the next transaction.
    pub(super) fn markers_ms(&self) -> i64 {
        match self.markers {
            // The markers take two sequential writes, and a commit four. One slow commit does not mean a slow broker,
            // so the records that waited for it should not wait again.
            Markers::Unknown => (self.took_ms.min(self.before_took_ms) / 2).max(QUIET_MARKERS_MS),
            Markers::Watched => WATCHED_MARKERS_MS,
            Markers::Written { after_ms } => after_ms,
        }
    }

    /// Returns the pause between the end of a commit and the start of the next. A slow broker gets fewer commits.
    ///
    /// A thread that blocks on its commits spends at least four fifths of its time processing. One that pipelines them
    /// loses nothing with a shorter pause: it waits for the markers, plus the millisecond after which librdkafka
    /// registers the transaction's partitions.
    pub(in crate::runtime) fn pause_ms(&self, pipelined: bool) -> i64 {
        match pipelined {
            true => (self.markers_ms() + 1).max(APART_MS - self.took_ms),
            false => (self.took_ms * 4).max(APART_MS),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(before_ms: i64, last_ms: i64) -> Pace {
        let mut pace = Pace::default();
        pace.committed(before_ms);
        pace.committed(last_ms);
        pace
    }

    #[test]
    fn commit_pause_follows_sustained_latency_not_one_slow_commit() {
        assert!((0..20).all(|took_ms| took_ms + after(0, took_ms).pause_ms(true) >= APART_MS));
        assert_eq!(after(4, 50).pause_ms(true), 4);
        assert_eq!(after(50, 50).pause_ms(true), 26);
        assert_eq!(after(4, 50).pause_ms(false), 200);
    }

    #[test]
    fn a_transaction_can_begin_before_its_commit_is_due() {
        let mut paces = (0..100).map(|took_ms| after(took_ms, took_ms));
        assert!(paces.all(|pace| pace.markers_ms() < pace.pause_ms(true)));
    }

    #[test]
    fn reported_marker_time_overrides_the_estimate_but_not_minimum_spacing() {
        for (took_ms, told, markers_ms, pause_ms) in [
            (30, Some(2), 2, 3),
            (30, Some(25), 25, 26),
            (30, None, 15, 16),
            (2, Some(0), 0, 8),
            // The clock was set.
            (30, Some(-3_600_000), 0, 1),
            (30, Some(3_600_000), 50, 51),
        ] {
            let mut pace = after(took_ms, took_ms);
            pace.watched();
            assert_eq!(pace.markers_ms(), WATCHED_MARKERS_MS, "news that never comes");
            pace.on_markers(told);
            assert_eq!((pace.markers_ms(), pace.pause_ms(true)), (markers_ms, pause_ms));
        }
    }

    #[test]
    fn marker_report_for_an_earlier_commit_is_ignored() {
        let mut pace = after(30, 30);
        pace.watched();
        pace.committed(30);
        pace.on_markers(Some(0));
        assert_eq!(pace.markers_ms(), 15);
    }
}
