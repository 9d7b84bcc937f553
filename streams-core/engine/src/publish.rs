//! Publishes a core's counters through the `metrics` facade as differences since the last round, never per record.
//! Without a recorder, this costs a few no-ops.
//!
//! Live counters and gauges are updated every round, even if unchanged. Those of closed tasks are not, so a recorder
//! can distinguish them (the facade cannot remove a series). Their handles are also dropped, which is the signal that
//! the recorder of `streams-http` uses.

mod client;
mod clients;
pub(crate) mod commit_checks;
mod database;
mod global;
mod order;
pub(crate) mod savepoints;
mod standbys;
mod start_up;
mod stores;
mod task;
#[cfg(test)]
mod tests;
mod thread;
pub(crate) mod warm_ups;

use crate::metrics::float;
use ::metrics::{Counter, Gauge, Histogram, Label};

use crate::metrics::{Metric, RecordingLevel, Samples};

use crate::metrics::meters::TaskSight;
pub use crate::metrics::statistics::{ClientReport, LogEnds};
pub use client::{ClientMetrics, ReplicaMetrics, TopicReplicas};
pub use clients::BufferMetrics;
pub use commit_checks::CheckMetrics;
pub use global::GlobalMetrics;
pub use savepoints::SavepointMetrics;
pub use start_up::Phase;
pub use stores::store_restored;
pub use thread::ThreadMetrics;
pub use warm_ups::WarmUpMetrics;

/// The labels that identify a thread, task or instance, and the level at which it is measured.
#[derive(Clone)]
struct Labels {
    labels: Vec<Label>,
    level: RecordingLevel,
}

impl Labels {
    fn new(level: RecordingLevel, labels: &[(&'static str, &str)]) -> Self {
        let label = |(name, value): &(&'static str, &str)| Label::new(*name, (*value).to_owned());
        Labels {
            labels: labels.iter().map(label).collect(),
            level,
        }
    }

    fn counter(&self, metric: &Metric) -> Counter {
        if metric.level > self.level {
            return Counter::noop();
        }
        ::metrics::counter!(metric.published_name(), self.labels.clone())
    }

    fn gauge(&self, metric: &Metric) -> Gauge {
        if metric.level > self.level {
            return Gauge::noop();
        }
        ::metrics::gauge!(metric.published_name(), self.labels.clone())
    }

    fn histogram(&self, metric: &Metric) -> Histogram {
        if metric.level > self.level {
            return Histogram::noop();
        }
        ::metrics::histogram!(metric.published_name(), self.labels.clone())
    }

    fn and(&self, name: impl Into<std::borrow::Cow<'static, str>>, value: &str) -> Labels {
        let mut labels = self.labels.clone();
        labels.push(Label::new(name.into(), value.to_owned()));
        Labels {
            labels,
            level: self.level,
        }
    }
}

/// A counter and the total already reported to it.
struct Total {
    metric: Metric,
    counter: Counter,
    told: u64,
}

impl Total {
    fn new(labels: &Labels, metric: &Metric) -> Self {
        Total {
            metric: *metric,
            counter: labels.counter(metric),
            told: 0,
        }
    }

    /// Raises the counter to `total`, which never decreases. Also reports an increment of zero.
    fn reach(&mut self, total: u64) {
        self.counter.increment(total.saturating_sub(self.told));
        self.told = self.told.max(total);
    }

    /// Requests the handle from the recorder again, because it may have dropped the series.
    fn again(&mut self, labels: &Labels) {
        self.counter = labels.counter(&self.metric);
    }
}

/// Publishes a sample; `scale` converts its unit to the histogram's.
fn hand_over(samples: &Samples, histogram: &Histogram, scale: f64) {
    samples.take(|value| histogram.record(float(value) * scale));
}

#[allow(
    clippy::cast_precision_loss,
    reason = "a gauge is a double; beyond 2^53 it is only rounded"
)]
fn float_of(value: usize) -> f64 {
    float(u64::try_from(value).unwrap_or(u64::MAX))
}

fn millis(value_ms: i64) -> f64 {
    float(u64::try_from(value_ms).unwrap_or(0))
}
