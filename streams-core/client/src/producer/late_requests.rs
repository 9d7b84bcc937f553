//! Detects requests that can still reach a broker after their transaction has ended.
//!
//! librdkafka retries a request whose connection breaks or times out, but the original may only be delayed. Because
//! librdkafka predates KIP-890, all transactions of a producer have one epoch, and a broker applies the original to
//! whichever is open. A late `EndTxn` ends that transaction halfway, and a late `TxnOffsetCommit` replaces its offsets. A
//! late `Produce` adds its records, unless its retry was written, which is certain only after a commit. Other late
//! requests can at worst fence the producer.
//!
//! A new epoch makes the brokers reject all three. Before Kafka 3.7, a partition's leader may not know that epoch until
//! the new producer has written to it.

use std::sync::atomic::{AtomicBool, Ordering};

const PRODUCE: i16 = 0;
const END_TXN: i16 = 26;
pub(super) const TXN_OFFSET_COMMIT: i16 = 28;

/// Watches the requests of one producer.
#[derive(Debug, Default)]
pub(crate) struct LateRequests {
    /// Whether the latest `EndTxn` or `TxnOffsetCommit` has no response. Only one is in flight at a time.
    pending: AtomicBool,
    /// Whether a `Produce` since the last commit has ended without a response.
    produce_failed: AtomicBool,
    /// Whether an earlier request can still take effect.
    abandoned: AtomicBool,
}

impl LateRequests {
    /// Records a request that was written to its socket.
    pub(crate) fn sent(&self, key: i16) {
        if is_commit_request(key) && self.pending.swap(true, Ordering::SeqCst) {
            self.abandoned.store(true, Ordering::SeqCst);
        }
    }

    /// Records a broker's response, whatever its error code.
    pub(crate) fn on_response(&self, key: i16) {
        if is_commit_request(key) {
            self.pending.store(false, Ordering::SeqCst);
        }
    }

    /// Records a request that has timed out or lost its connection.
    pub(crate) fn failed(&self, key: i16) {
        if key == PRODUCE {
            self.produce_failed.store(true, Ordering::SeqCst);
        }
    }

    /// Records a commit.
    pub(super) fn committed(&self) {
        self.produce_failed.store(false, Ordering::SeqCst);
    }

    /// Returns whether records could join the next transaction if the open one is aborted.
    pub(super) fn may_have_records(&self) -> bool {
        self.produce_failed.load(Ordering::SeqCst)
    }

    /// Returns whether an `EndTxn` or a `TxnOffsetCommit` could alter the next transaction.
    pub(super) fn are_possible(&self) -> bool {
        self.pending.load(Ordering::SeqCst) || self.abandoned.load(Ordering::SeqCst)
    }
}

fn is_commit_request(key: i16) -> bool {
    matches!(key, END_TXN | TXN_OFFSET_COMMIT)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answered_requests_cannot_be_late() {
        let requests = LateRequests::default();
        for key in [TXN_OFFSET_COMMIT, END_TXN, END_TXN] {
            requests.sent(PRODUCE);
            requests.sent(key);
            requests.on_response(PRODUCE);
            assert!(requests.are_possible());
            requests.on_response(key);
            assert!(!requests.are_possible());
        }
    }

    #[test]
    fn a_later_response_does_not_cover_an_abandoned_request() {
        for abandoned in [TXN_OFFSET_COMMIT, END_TXN] {
            let requests = LateRequests::default();
            requests.sent(abandoned);
            requests.sent(END_TXN);
            requests.on_response(END_TXN);
            assert!(requests.are_possible());
        }
    }

    #[test]
    fn a_failed_produce_matters_only_after_an_abort() {
        let requests = LateRequests::default();
        requests.failed(PRODUCE);
        requests.committed();
        assert!(!requests.may_have_records());
        requests.failed(PRODUCE);
        assert!(!requests.are_possible());
        assert!(requests.may_have_records());
    }
}
