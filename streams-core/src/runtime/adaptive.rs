//! The distance between adaptive commits, so that a trickle of records does not become a flood of transactions.

/// How long the markers of a transaction take on a quiet broker, after it has answered the commit.
pub(super) const MARKERS_MS: i64 = 6;
/// Never more than a hundred commits a second.
const APART_MS: i64 = 10;

/// From the end of a commit to the begin of the next, by how long the last two took: a broker that is slow gets fewer.
///
/// A thread that waits for its commits works four fifths of the time at least. One that goes on beside them loses nothing by a shorter
/// pause; and one slow commit is no slow broker, so the records that have waited for it do not wait as long again.
pub(super) fn pause_ms(before_ms: i64, last_ms: i64, pipelined: bool) -> i64 {
    match pipelined {
        true => last_ms.min(before_ms).max(APART_MS - last_ms).max(MARKERS_MS),
        false => (last_ms * 4).max(APART_MS),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slow_broker_gets_fewer_commits_and_one_slow_commit_holds_nothing_up() {
        assert!((0..20).all(|took_ms| took_ms + pause_ms(0, took_ms, true) >= APART_MS));
        assert_eq!(pause_ms(4, 50, true), MARKERS_MS);
        assert_eq!(pause_ms(50, 50, true), 50);
        assert_eq!(pause_ms(4, 50, false), 200);
    }
}
