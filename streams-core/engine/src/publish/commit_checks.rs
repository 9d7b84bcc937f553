//! The metrics that show whether a thread's commits are checked.

use ::metrics::Gauge;

use super::{Labels, float_of, millis};
use crate::metrics::{RecordingLevel, table};
use crate::runtime::commit_check::CheckStatus;

/// The commit checks of a thread.
pub struct CheckMetrics {
    age: Gauge,
    topics: Gauge,
}

impl CheckMetrics {
    /// Registers the thread's metrics.
    #[must_use]
    pub fn new(level: RecordingLevel, thread_id: &str) -> Self {
        let thread = Labels::new(level, &[("thread_id", thread_id)]);
        CheckMetrics {
            age: thread.gauge(&table::UNCHECKED_COMMIT_AGE),
            topics: thread.gauge(&table::UNCHECKED_TOPICS),
        }
    }

    /// Publishes the current status.
    pub fn publish(&self, status: &CheckStatus) {
        self.age.set(millis(status.oldest_ms) / 1_000.0);
        self.topics.set(float_of(status.skipped.len()));
    }
}
