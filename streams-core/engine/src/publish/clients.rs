//! Metrics from librdkafka's periodic statistics: the inputs' log end offsets and the brokers' responses.

use ::metrics::{Counter, Gauge};

use super::{ClientReport, Labels, LogEnds, float, millis};
use crate::metrics::{Metric, RecordingLevel, table};

impl LogEnds {
    /// Returns the number of readable offsets after `position`, and the number that an open transaction holds back.
    pub(crate) fn lags(self, position: i64) -> (u64, u64) {
        let offsets = |from: i64, to: i64| u64::try_from(to.saturating_sub(from)).unwrap_or(0);
        (offsets(position, self.readable), offsets(self.readable, self.end))
    }
}

/// A client's counters, each with the accessor for its total.
const TOTALS: [(Metric, fn(&ClientReport) -> u64); 7] = [
    (table::REQUEST_TIMEOUTS_TOTAL, |report| report.timeouts),
    (table::REQUEST_TOTAL, |report| report.requests),
    (table::REQUEST_RETRIES_TOTAL, |report| report.retries),
    (table::NETWORK_ERRORS_TOTAL, |report| report.network_errors),
    (table::CONNECTION_ATTEMPTS_TOTAL, |report| report.connection_attempts),
    (table::OUTGOING_BYTE_TOTAL, |report| report.outgoing_bytes),
    (table::INCOMING_BYTE_TOTAL, |report| report.incoming_bytes),
];

/// The requests of one client of a thread.
pub(super) struct RequestMetrics {
    latency: Gauge,
    throttle: Gauge,
    /// Each with the total of the last report.
    totals: [(Counter, u64); TOTALS.len()],
    client: String,
}

impl RequestMetrics {
    pub(super) fn new(thread: &Labels, client: &str) -> Self {
        let labels = thread.and("client", client);
        RequestMetrics {
            latency: labels.gauge(&table::REQUEST_LATENCY),
            throttle: labels.gauge(&table::THROTTLE_TIME_MAX),
            totals: TOTALS.map(|(metric, _)| (labels.counter(&metric), 0)),
            client: String::new(),
        }
    }

    pub(super) fn publish(&mut self, report: &ClientReport) {
        self.latency.set(report.request_ms.unwrap_or(0.0));
        self.throttle.set(millis(report.throttle_ms));
        // A recreated producer counts from zero. The totals of the same client decrease when it forgets a broker.
        let same = std::mem::replace(&mut self.client, report.client.clone()) == report.client;
        for ((counter, told), (_, of)) in self.totals.iter_mut().zip(TOTALS) {
            counter.increment(of(report).saturating_sub(if same { *told } else { 0 }));
            *told = of(report);
        }
    }
}

/// Metrics of waits for space in a producer's buffer. The producer publishes them itself, because its thread publishes
/// nothing while it waits.
#[derive(Clone, Debug)]
pub struct BufferMetrics {
    /// Whether the producer is waiting.
    pub waiting: Gauge,
    /// The total time of its waits, in nanoseconds.
    pub waited_ns: Counter,
}

impl BufferMetrics {
    /// Registers the metrics of a thread's producer.
    pub fn new(thread_id: &str) -> Self {
        let labels = Labels::new(RecordingLevel::Info, &[("thread_id", thread_id)]);
        BufferMetrics {
            waiting: labels.gauge(&table::WAITING_THREADS),
            waited_ns: labels.counter(&table::BUFFERPOOL_WAIT_TIME_TOTAL),
        }
    }

    /// Reports that nothing is waiting. Like every series of a live thread, this is published even if unchanged.
    pub fn idle(&self) {
        self.waiting.set(0.0);
        self.waited_ns.increment(0);
    }
}

impl Default for BufferMetrics {
    fn default() -> Self {
        BufferMetrics {
            waiting: Gauge::noop(),
            waited_ns: Counter::noop(),
        }
    }
}

/// A task's lag in one input.
pub(super) struct InputMetrics {
    lag: Gauge,
    held_back: Gauge,
}

impl InputMetrics {
    pub(super) fn new(task: &Labels, topic: &str) -> Self {
        let labels = task.and("topic", topic);
        InputMetrics {
            lag: labels.gauge(&table::RECORDS_LAG),
            held_back: labels.gauge(&table::LAST_STABLE_OFFSET_LAG),
        }
    }

    pub(super) fn publish(&self, position: i64, ends: LogEnds) {
        let (lag, held_back) = ends.lags(position);
        self.lag.set(float(lag));
        self.held_back.set(float(held_back));
    }

    /// Clears the metrics of a task that has left; its new owner reports them.
    pub(super) fn leave(&self) {
        self.lag.set(0.0);
        self.held_back.set(0.0);
    }
}
