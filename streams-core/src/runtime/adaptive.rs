//! The distance between adaptive commits, so that a trickle of records does not become a flood of transactions.
//!
//! A broker answers a commit before it has written the markers, and refuses a transaction that begins until then
//! (`CONCURRENT_TRANSACTIONS`); librdkafka asks again only after 20 ms. So it is faster not to begin at once.

/// How long the markers take on a broker that is given a backlog.
pub(super) const BUSY_MARKERS_MS: i64 = 6;
/// How long they take at least on one that is not.
const QUIET_MARKERS_MS: i64 = 3;
/// Never more than a hundred commits a second.
const APART_MS: i64 = 10;

/// From the end of a commit to the begin of the next transaction, by how long the last two commits took: the markers are two writes
/// in a row, a commit is four. One slow commit is no slow broker, so the records that have waited for it do not wait again.
pub(super) fn markers_ms(before_ms: i64, last_ms: i64) -> i64 {
    (last_ms.min(before_ms) / 2).max(QUIET_MARKERS_MS)
}

/// From the end of a commit to the begin of the next: a broker that is slow gets fewer.
///
/// A thread that waits for its commits works four fifths of the time at least. One that goes on beside them loses nothing by a shorter
/// pause: it waits for the markers, and for the millisecond after which librdkafka names the transaction's partitions.
pub(super) fn pause_ms(before_ms: i64, last_ms: i64, pipelined: bool) -> i64 {
    match pipelined {
        true => (markers_ms(before_ms, last_ms) + 1).max(APART_MS - last_ms),
        false => (last_ms * 4).max(APART_MS),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slow_broker_gets_fewer_commits_and_one_slow_commit_holds_nothing_up() {
        assert!((0..20).all(|took_ms| took_ms + pause_ms(0, took_ms, true) >= APART_MS));
        assert_eq!(pause_ms(4, 50, true), 4);
        assert_eq!(pause_ms(50, 50, true), 26);
        assert_eq!(pause_ms(4, 50, false), 200);
    }

    #[test]
    fn a_transaction_can_begin_before_its_commit_is_due() {
        assert!((0..100).all(|took_ms| markers_ms(took_ms, took_ms) < pause_ms(took_ms, took_ms, true)));
    }
}
