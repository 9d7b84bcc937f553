//! The age of the newest savepoint.

use ::metrics::Gauge;

use super::client::labels;
use super::{Labels, millis};
use crate::metrics::{RecordingLevel, table};

/// The savepoint metrics of an instance.
pub struct SavepointMetrics {
    labels: Labels,
    age: Option<Gauge>,
}

impl SavepointMetrics {
    /// Creates the metrics, which are absent until there is a savepoint.
    #[must_use]
    pub fn new(level: RecordingLevel, client_id: &str, application_id: &str) -> Self {
        SavepointMetrics {
            labels: labels(level, client_id, application_id),
            age: None,
        }
    }

    /// Publishes the age of the newest savepoint.
    pub fn publish(&mut self, age_ms: i64) {
        let age = self
            .age
            .get_or_insert_with(|| self.labels.gauge(&table::SAVEPOINT_AGE_SECONDS));
        age.set(millis(age_ms.max(0)) / 1_000.0);
    }
}
