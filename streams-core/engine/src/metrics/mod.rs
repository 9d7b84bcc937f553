//! The names, units and labels of all metrics. The runtime publishes them through the `metrics` facade. The library
//! installs no recorder: install one before `KafkaStreams::start`, or the metrics are discarded.
//!
//! **Names** derive from Kafka Streams' JMX names: `kafka_streams_`, the group without `stream-` and `-metrics`, and
//! the metric's name, with underscores for hyphens. `commit-total` of `stream-thread-metrics` is
//! `kafka_streams_thread_commit_total`. Counters end in `_total`. A pair `x-avg`, `x-max` is one histogram `x`. Compute
//! an `x-rate` from the counter `x_total`. Ratios are gauges from 0 to 1.

pub mod activity;
mod counters;
mod describe;
mod docs;
pub mod drops;
pub mod failures;
pub mod meters;
mod problems;
mod samples;
mod severity;
pub mod statistics;
pub(crate) mod table;

#[cfg(test)]
mod tests;

pub use activity::{InputActivity, NodeActivity, StoreSize, TaskActivity, WatermarkActivity};
pub use counters::TaskCounters;
pub use describe::describe;
pub use docs::render_documentation;
pub use drops::DroppedRecords;
pub use failures::RecordFailure;
pub use problems::{Problem, ProblemCount, describe_problem, problem_count, sum_problems};
pub use samples::Samples;
pub use severity::Severity;
pub use table::*;

/// The level of detail of metrics (`metrics.recording.level`). Each level includes the lower ones. Java:
/// `Sensor.RecordingLevel`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum RecordingLevel {
    /// Metrics with negligible cost.
    #[default]
    Info,
    /// Adds metrics that read a clock for every record and store access.
    Debug,
    /// The same as `Debug`: no metric requires this level.
    Trace,
}

impl RecordingLevel {
    /// Returns Java's name for the level.
    #[must_use]
    pub(crate) fn name(self) -> &'static str {
        match self {
            RecordingLevel::Info => "INFO",
            RecordingLevel::Debug => "DEBUG",
            RecordingLevel::Trace => "TRACE",
        }
    }
}

/// Java's group of a metric, which also decides its labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    /// `stream-metrics`: the instance.
    Client,
    /// `stream-thread-metrics`.
    Thread,
    /// `stream-state-updater-metrics`: restores of a thread.
    StateUpdater,
    /// `stream-task-metrics`.
    Task,
    /// `stream-processor-node-metrics`.
    Node,
    /// `stream-topic-metrics`.
    Topic,
    /// `stream-state-metrics`: a store, including RocksDB's own statistics.
    State,
    /// `stream-record-cache-metrics`: the cache of a store.
    RecordCache,
}

impl Group {
    /// All groups, in the order of the documentation.
    pub const ALL: [Group; 8] = [
        Group::Client,
        Group::Thread,
        Group::StateUpdater,
        Group::Task,
        Group::Node,
        Group::Topic,
        Group::State,
        Group::RecordCache,
    ];

    /// Returns Java's name for the group.
    #[must_use]
    pub fn java(self) -> &'static str {
        match self {
            Group::Client => "stream-metrics",
            Group::Thread => "stream-thread-metrics",
            Group::StateUpdater => "stream-state-updater-metrics",
            Group::Task => "stream-task-metrics",
            Group::Node => "stream-processor-node-metrics",
            Group::Topic => "stream-topic-metrics",
            Group::State => "stream-state-metrics",
            Group::RecordCache => "stream-record-cache-metrics",
        }
    }

    /// Returns the labels common to the group's metrics. As in Java, the store label of `State` depends on the store's
    /// kind: `rocksdb_state_id`, `rocksdb_window_state_id`, `in_memory_state_id`, `in_memory_window_state_id`.
    #[must_use]
    pub fn labels(self) -> &'static [&'static str] {
        match self {
            Group::Client => &["client_id", "application_id"],
            Group::Thread | Group::StateUpdater => &["thread_id"],
            Group::Task => &["thread_id", "task_id"],
            Group::Node => &["thread_id", "task_id", "processor_node_id"],
            Group::Topic => &["thread_id", "task_id", "processor_node_id", "topic"],
            Group::State => &["thread_id", "task_id", "<scope>_state_id"],
            Group::RecordCache => &["thread_id", "task_id", "record_cache_id"],
        }
    }
}

/// The type of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Increases monotonically from 0 at process start.
    Counter,
    /// A current value.
    Gauge,
    /// A distribution.
    Histogram,
}

/// The unit of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A dimensionless count.
    Count,
    /// Records.
    Records,
    /// Seconds.
    Seconds,
    /// Milliseconds.
    Milliseconds,
    /// Nanoseconds.
    Nanoseconds,
    /// Bytes.
    Bytes,
    /// A ratio from 0 to 1.
    Ratio,
    /// A numeric state code.
    State,
}

/// The origin of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// Kafka Streams has a metric with this name.
    Java,
    /// Only this library has it.
    Ours,
}

/// A metric's definition. Its name is Java's, with hyphens and without `-avg` or `-max`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// Its group.
    pub group: Group,
    /// Java's name without `-avg`, `-max`.
    pub name: &'static str,
    /// Its type.
    pub kind: Kind,
    /// Its unit.
    pub unit: Unit,
    /// Its origin.
    pub origin: Origin,
    /// The lowest level at which it is recorded.
    pub level: RecordingLevel,
    /// A label in addition to the group's; empty if there is none.
    pub label: &'static str,
    /// A one-sentence description.
    pub help: &'static str,
}

impl Metric {
    /// Returns the name under which the metric is published.
    ///
    /// # Example
    /// ```
    /// assert_eq!(streams_core::metrics::COMMIT_TOTAL.published_name(), "kafka_streams_thread_commit_total");
    /// ```
    #[must_use]
    pub fn published_name(&self) -> String {
        let group = self
            .group
            .java()
            .trim_start_matches("stream-")
            .trim_end_matches("metrics");
        format!("kafka_streams_{group}{}", self.name).replace('-', "_")
    }
}

pub(crate) fn float(value: u64) -> f64 {
    value as f64
}
