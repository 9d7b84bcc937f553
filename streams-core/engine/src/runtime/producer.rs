//! The state of a stream thread's producer and of its open transaction.

use super::AbortReason;

/// The longest time between two fences that count as consecutive, in milliseconds.
const DUEL_MS: i64 = 300_000;

#[derive(Default)]
pub(super) struct ProducerState {
    is_ready: bool,
    /// Its settings have changed: it is replaced when nothing is uncommitted.
    needs_renewal: bool,
    began_ms: Option<i64>,
    /// The open transaction has exceeded its timeout, and that has been counted.
    has_overrun: bool,
    /// Consecutive retries of one call.
    retries: u32,
    /// Producers that were abandoned since the last commit.
    abandoned: u32,
    /// Consecutive fences before the transaction's timeout, and the time of the last one.
    fences: u32,
    fenced_at_ms: i64,
    /// The reason for the next abort.
    pub(super) abort_reason: AbortReason,
}

impl ProducerState {
    pub(super) fn is_ready(&self) -> bool {
        self.is_ready
    }

    pub(super) fn set_ready(&mut self, is_ready: bool) {
        self.is_ready = is_ready;
    }

    pub(super) fn needs_renewal(&self) -> bool {
        self.needs_renewal
    }

    pub(super) fn set_needs_renewal(&mut self, needs_renewal: bool) {
        self.needs_renewal = needs_renewal;
    }

    /// Returns when the open transaction began.
    pub(super) fn began_ms(&self) -> Option<i64> {
        self.began_ms
    }

    pub(super) fn begin_transaction(&mut self, now_ms: i64) {
        self.began_ms = Some(now_ms);
        self.has_overrun = false;
    }

    pub(super) fn end_transaction(&mut self) {
        self.began_ms = None;
    }

    /// Ends the transaction after a commit, and returns when it began.
    pub(super) fn committed(&mut self) -> Option<i64> {
        self.abandoned = 0;
        self.began_ms.take()
    }

    /// Returns whether a transaction is open and younger than its timeout.
    pub(super) fn is_in_time(&self, now_ms: i64, timeout_ms: i64) -> bool {
        self.began_ms.is_some_and(|began_ms| now_ms - began_ms < timeout_ms)
    }

    /// Returns the age of a transaction that has exceeded its timeout, once per transaction.
    pub(super) fn take_overrun(&mut self, now_ms: i64, timeout_ms: i64) -> Option<i64> {
        let open_ms = now_ms - self.began_ms?;
        (open_ms >= timeout_ms && !std::mem::replace(&mut self.has_overrun, true)).then_some(open_ms)
    }

    pub(super) fn retries(&self) -> u32 {
        self.retries
    }

    pub(super) fn retry(&mut self) {
        self.retries += 1;
    }

    pub(super) fn call_succeeded(&mut self) {
        self.retries = 0;
    }

    /// Counts an abandoned producer, and returns the count since the last commit.
    pub(super) fn abandon(&mut self) -> u32 {
        self.abandoned += 1;
        self.abandoned
    }

    /// Records a fence before the transaction's timeout, and returns the number of consecutive ones.
    pub(super) fn record_fence(&mut self, now_ms: i64) -> u32 {
        let is_consecutive = now_ms - self.fenced_at_ms < DUEL_MS;
        self.fences = if is_consecutive { self.fences + 1 } else { 1 };
        self.fenced_at_ms = now_ms;
        self.fences
    }

    /// Records that the group no longer recognizes this member, which explains the fences so far.
    pub(super) fn evicted(&mut self) {
        self.fences = 0;
    }
}
