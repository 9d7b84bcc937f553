//! Invariants that an application defines and must satisfy in every run.

use std::collections::BTreeMap;
use std::sync::Arc;

use streams_core::test_driver::LogRecord;

use super::oracle::history;
use super::world::World;

/// An invariant: a function that inspects the topics and describes any violation.
pub(super) type Law = Arc<dyn Fn(&Logs) -> Result<(), String> + Send + Sync>;

/// The contents of the topics at the end of a run: every committed input and output record, including those that
/// retention deleted.
#[derive(Clone, Debug, Default)]
pub struct Logs {
    topics: BTreeMap<String, Vec<(i32, LogRecord)>>,
}

impl Logs {
    pub(super) fn of(world: &World<'_>) -> Self {
        let scenario = world.scenario;
        let names = scenario.sources.iter().chain(&scenario.outputs);
        Logs {
            topics: names.map(|topic| (topic.to_string(), history(world, topic))).collect(),
        }
    }

    /// Returns a topic's records with their partitions, ordered by partition.
    #[must_use]
    pub fn of_topic(&self, topic: &str) -> &[(i32, LogRecord)] {
        self.topics.get(topic).map(Vec::as_slice).unwrap_or_default()
    }
}
