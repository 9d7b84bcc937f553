//! The metrics of an instance.

use ::metrics::Gauge;

use super::{Labels, Total, float, float_of, millis};
use crate::metrics::{RecordingLevel, table};

/// The replication status of a topic's partitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TopicReplicas {
    /// Partitions that lack replicas in sync.
    pub under_replicated: usize,
    /// Partitions with too few in-sync replicas to accept writes. `None` if that cannot be queried.
    pub under_min_isr: Option<usize>,
}

/// The replicas of an application's topics. There is one series per topic.
pub struct ReplicaMetrics(Labels);

impl ReplicaMetrics {
    /// Creates the metrics of an instance.
    pub fn new(level: RecordingLevel, client_id: &str, application_id: &str) -> Self {
        ReplicaMetrics(labels(level, client_id, application_id))
    }

    /// Publishes the state of a topic's replicas.
    pub fn publish(&self, topic: &str, replicas: TopicReplicas) {
        let labels = self.0.and("topic", topic);
        let under = labels.gauge(&table::UNDER_REPLICATED_PARTITIONS);
        under.set(float_of(replicas.under_replicated));
        if let Some(partitions) = replicas.under_min_isr {
            labels.gauge(&table::UNDER_MIN_ISR_PARTITIONS).set(float_of(partitions));
        }
    }

    /// Publishes the number of inputs whose history is required, but from which the brokers can remove records.
    pub fn inputs_at_risk(&self, count: usize) {
        self.0.gauge(&table::INPUTS_AT_RISK).set(float_of(count));
    }

    /// Publishes the number of safeguards that the instance cannot apply.
    pub fn missing_safeguards(&self, count: usize) {
        self.0.gauge(&table::MISSING_SAFEGUARDS).set(float_of(count));
    }
}

pub(super) fn labels(level: RecordingLevel, client_id: &str, application_id: &str) -> Labels {
    Labels::new(level, &[("client_id", client_id), ("application_id", application_id)])
}

/// Which way a snapshot went.
const DIRECTIONS: [&str; 2] = ["saved", "loaded"];

/// The metrics of one instance.
pub struct ClientMetrics {
    labels: Labels,
    state: Gauge,
    alive: Gauge,
    failed: Total,
    set_aside: Total,
    snapshot_age: Gauge,
    snapshot_bytes: [Total; 2],
    snapshot_failures: [Total; 2],
}

impl ClientMetrics {
    /// Registers the metrics of an instance.
    pub fn new(level: RecordingLevel, client_id: &str, application_id: &str) -> Self {
        let labels = labels(level, client_id, application_id);
        labels.and("transaction", "").gauge(&table::TORN_COMMIT).set(0.0);
        ClientMetrics {
            state: labels.gauge(&table::CLIENT_STATE),
            alive: labels.gauge(&table::ALIVE_STREAM_THREADS),
            failed: Total::new(&labels, &table::FAILED_STREAM_THREADS),
            set_aside: Total::new(&labels, &table::STATE_SET_ASIDE_TOTAL),
            snapshot_age: labels.gauge(&table::SNAPSHOT_AGE_SECONDS),
            snapshot_bytes: DIRECTIONS
                .map(|way| Total::new(&labels.and("direction", way), &table::SNAPSHOT_BYTES_TOTAL)),
            snapshot_failures: DIRECTIONS
                .map(|way| Total::new(&labels.and("direction", way), &table::SNAPSHOT_FAILURES_TOTAL)),
            labels,
        }
    }

    /// Publishes the instance's state and counts.
    pub fn publish(&mut self, state: u8, alive_threads: usize, failed_threads: u64, set_aside: u64) {
        self.state.set(f64::from(state));
        self.alive.set(float_of(alive_threads));
        self.failed.reach(failed_threads);
        self.set_aside.reach(set_aside);
    }

    /// Publishes the age, in milliseconds, of the oldest of the running tasks' latest snapshots, and the totals for
    /// saves and loads.
    pub fn snapshots(&mut self, age_ms: Option<i64>, bytes: [u64; 2], failures: [u64; 2]) {
        self.snapshot_age
            .set(age_ms.map_or(-1.0, |age_ms| millis(age_ms) / 1_000.0));
        let of = |totals: &mut [Total; 2], now: [u64; 2]| {
            totals.iter_mut().zip(now).for_each(|(total, now)| total.reach(now));
        };
        of(&mut self.snapshot_bytes, bytes);
        of(&mut self.snapshot_failures, failures);
    }

    /// Publishes the seconds since a stream thread last polled. The thread cannot report this itself while it is
    /// blocked.
    pub fn silence(&self, thread_id: &str, seconds: f64) {
        let labels = Labels::new(self.labels.level, &[("thread_id", thread_id)]);
        labels.gauge(&table::LAST_POLL_SECONDS_AGO).set(seconds);
    }

    /// Publishes the torn commit that has stopped the instance.
    pub fn torn_commit(&self, transaction: &str) {
        let labels = self.labels.and("transaction", transaction);
        labels.gauge(&table::TORN_COMMIT).set(1.0);
    }

    /// Publishes the seconds since a broker last responded.
    pub fn broker_silence(&self, seconds: f64) {
        self.labels.gauge(&table::LAST_BROKER_RESPONSE_SECONDS_AGO).set(seconds);
    }

    /// The bytes in use and the limit, for each part.
    pub fn memory(&self, in_use: &[(&'static str, u64)], limits: &[(&'static str, u64)]) {
        for (metric, parts) in [(&table::MEMORY_BYTES, in_use), (&table::MEMORY_LIMIT_BYTES, limits)] {
            for (part, bytes) in parts {
                self.labels.and("part", part).gauge(metric).set(float(*bytes));
            }
        }
    }
}
