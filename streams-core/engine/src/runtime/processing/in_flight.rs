//! Limits at-least-once output to what the brokers acknowledge within a few seconds. Brokers enforce quotas by delaying,
//! and records that wait in the producer for `delivery.timeout.ms` make their whole epoch be processed and written again.

use crate::runtime::core::StreamThreadCore;

/// The bytes that may always be unacknowledged.
const MIN_BYTES: usize = 2 << 20;
/// The bytes acknowledged within about this time may be unacknowledged too, in milliseconds.
const RECENT_MS: u64 = 2_000;
/// How long a thread at the limit waits before it checks again, in milliseconds.
const CHECK_AGAIN_MS: i64 = 5;

/// The records that were sent and are not acknowledged yet.
#[derive(Debug, Default)]
pub(super) struct InFlight {
    records: usize,
    bytes: usize,
    /// The average size of the records that were sent last, before they were packed.
    record_bytes: usize,
    /// The acknowledged bytes, decaying over `RECENT_MS`.
    recent_bytes: usize,
    /// The time of the shell's last report. Without reports there is no limit.
    reported_ms: Option<i64>,
}

impl InFlight {
    fn sent(&mut self, records: usize, bytes: usize) {
        self.records = self.records.saturating_add(records);
        self.bytes = self.bytes.saturating_add(bytes);
    }

    fn report(&mut self, unacknowledged: usize, now_ms: i64) {
        let records = unacknowledged.min(self.records);
        let bytes = scaled(self.bytes, records as u64, self.records as u64);
        let elapsed_ms = now_ms.saturating_sub(self.reported_ms.replace(now_ms).unwrap_or(now_ms));
        let recent_bytes = self.recent_bytes.saturating_add(self.bytes - bytes);
        self.recent_bytes = scaled(recent_bytes, RECENT_MS, RECENT_MS + elapsed_ms.max(0).unsigned_abs());
        (self.records, self.bytes) = (records, bytes);
    }

    /// Returns how many more records fit in addition to `unsent_bytes` of output.
    fn room(&self, unsent_bytes: usize) -> usize {
        if self.reported_ms.is_none() {
            return usize::MAX;
        }
        let limit = MIN_BYTES.saturating_add(self.recent_bytes);
        let free_bytes = limit.saturating_sub(self.bytes.saturating_add(unsent_bytes));
        free_bytes.div_ceil(self.record_bytes.max(1))
    }
}

/// Returns `bytes * part / whole`, for `part <= whole`.
fn scaled(bytes: usize, part: u64, whole: u64) -> usize {
    usize::try_from(bytes as u128 * u128::from(part) / u128::from(whole.max(1))).unwrap_or(bytes)
}

impl StreamThreadCore {
    /// Reports how many records the producer has not delivered yet. Under at-least-once, a shell that calls this before
    /// each [`process`](Self::process) gets no more output than the brokers acknowledge within a few seconds.
    pub fn on_unacknowledged(&mut self, records: usize, now_ms: i64) {
        if self.is_at_least_once() {
            self.processing.in_flight.report(records, now_ms);
        }
    }

    /// Counts the output buffers as sent.
    pub(in crate::runtime) fn count_in_flight(&mut self) {
        let (records, bytes) = (self.outboxes().map(|outbox| outbox.len()).sum(), self.outbox_bytes());
        let unpacked: usize = self.running().map(|task| task.outbox().len()).sum();
        let in_flight = &mut self.processing.in_flight;
        in_flight.sent(records, bytes);
        in_flight.record_bytes = bytes.checked_div(unpacked).unwrap_or(in_flight.record_bytes);
    }

    /// Returns how many records may be processed before more output is acknowledged.
    pub(super) fn in_flight_room(&self) -> usize {
        match self.is_at_least_once() {
            true => self.processing.in_flight.room(self.outbox_bytes()),
            false => usize::MAX,
        }
    }

    /// Returns how long to wait for acknowledgements, in milliseconds, or `None` if records may be processed now.
    pub(super) fn in_flight_wait_ms(&self) -> Option<i64> {
        (self.in_flight_room() == 0).then_some(CHECK_AGAIN_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends records of 1 kB for a minute to brokers that acknowledge `per_ms` of them per millisecond. Returns how many
    /// were acknowledged, and the longest time that one waited, in milliseconds.
    fn run(per_ms: usize) -> (usize, usize) {
        let (mut in_flight, mut queued, mut acknowledged, mut longest_ms) = (InFlight::default(), 0_usize, 0, 0_usize);
        in_flight.record_bytes = 1_000;
        for now_ms in (0..60_000).step_by(10) {
            let delivered = queued.min(10 * per_ms);
            (queued, acknowledged) = (queued - delivered, acknowledged + delivered);
            in_flight.report(queued, now_ms);
            let records = in_flight.room(0);
            in_flight.sent(records, records * 1_000);
            queued += records;
            longest_ms = longest_ms.max(queued / per_ms);
        }
        (acknowledged, longest_ms)
    }

    #[test]
    fn rule_1_16_records_wait_only_seconds_and_the_brokers_stay_busy() {
        for per_ms in [1, 10, 1_000] {
            let (acknowledged, longest_ms) = run(per_ms);
            assert!(
                acknowledged > 59_000 * per_ms && longest_ms < 5_000,
                "{per_ms}: {acknowledged}, {longest_ms}"
            );
        }
    }
}
