//! Explains a store's contents by replaying the inputs through the topology and reporting their effects on a key.

use std::collections::{BTreeMap, VecDeque};

use crate::config::{ProcessingOrder, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::headers::Headers;
use crate::test_driver::{DriverOptions, LogRecord, TopologyTestDriver, planned_topology};
use crate::topology::{Topology, TopologyLock, locked_stores};

/// A record of an input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputRecord {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset.
    pub offset: i64,
    /// Its event time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// Its key.
    pub key: Option<Vec<u8>>,
    /// Its value.
    pub value: Option<Vec<u8>>,
    /// Its headers.
    pub headers: Vec<(String, Option<Vec<u8>>)>,
}

/// The changes that one record caused.
#[derive(Clone, Debug)]
pub struct Effect {
    /// The record.
    pub cause: InputRecord,
    /// The store's changelog records. A null value is a delete.
    pub rows: Vec<LogRecord>,
    /// The resulting output records, each with its topic.
    pub outputs: Vec<(String, LogRecord)>,
}

/// A tool that replays inputs through a topology on the test driver and reports which ones change a store.
///
/// Closures run as they do in the application, including those that call external systems.
pub struct Explainer {
    driver: TopologyTestDriver,
    changelog: String,
    outputs: Vec<String>,
}

impl std::fmt::Debug for Explainer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Explainer")
            .field("changelog", &self.changelog)
            .finish_non_exhaustive()
    }
}

impl Explainer {
    /// Creates an explainer for `store`. `partitions` has the inputs' partition counts, as stream time is per task.
    ///
    /// # Errors
    /// Fails if the topology cannot run, or the store does not exist or has no changelog.
    pub fn new(
        topology: &Topology,
        config: &StreamsConfig,
        store: &str,
        partitions: BTreeMap<String, i32>,
    ) -> ProcessResult<Self> {
        let stores = locked_stores(
            &TopologyLock::of(topology).map_err(Error::from)?,
            &config.application_id,
        );
        let found = stores.iter().find(|known| known.name == store);
        let changelog = found.and_then(|store| store.changelog.clone()).ok_or_else(|| {
            let names: Vec<&str> = stores.iter().map(|store| &*store.name).collect();
            let message = format!(
                "no store named `{store}` has a changelog; the stores are {}",
                names.join(", ")
            );
            Box::new(Error::Topics { message })
        })?;
        let options = DriverOptions {
            partitions,
            ..DriverOptions::of(config)
        };
        // The records are fed in the order of their timestamps, which is already log-time order, but clocks must follow it too.
        let topology = match config.processing_order {
            ProcessingOrder::LogTime => &topology.clone().with_time_settings(config),
            _ => topology,
        };
        let driver = TopologyTestDriver::new(topology, options)?;
        let plan = planned_topology(&driver);
        let written = plan
            .subtopologies
            .iter()
            .flat_map(|subtopology| &subtopology.sink_topics);
        let outputs = written
            .filter(|topic| !plan.reads_repartition(topic))
            .map(|topic| topic.to_string());
        Ok(Explainer {
            outputs: outputs.collect(),
            driver,
            changelog,
        })
    }

    /// Processes a record. Returns `None` if it changed no row that `is_wanted` accepts.
    ///
    /// # Errors
    /// Fails if the topology fails on the record, as the application would.
    pub fn feed(
        &mut self,
        cause: InputRecord,
        is_wanted: impl Fn(&LogRecord) -> bool,
    ) -> ProcessResult<Option<Effect>> {
        let headers = cause.headers.iter().map(|(name, value)| (&**name, value.as_deref()));
        let headers: Headers = headers.collect();
        let (key, value) = (cause.key.as_deref(), cause.value.as_deref());
        self.driver
            .pipe(&cause.topic, key, value, cause.timestamp_ms, &headers)?;
        let mut rows = Vec::new();
        while let Some(row) = self.driver.read_record(&self.changelog) {
            if is_wanted(&row) {
                rows.push(row);
            }
        }
        let mut outputs = Vec::new();
        for topic in &self.outputs {
            while let Some(record) = self.driver.read_record(topic) {
                outputs.push((topic.clone(), record));
            }
        }
        Ok((!rows.is_empty()).then_some(Effect { cause, rows, outputs }))
    }
}

/// Merges partitions in the order in which a task processes them: the earliest event time first, preserving each
/// partition's order.
#[must_use]
pub fn in_task_order(partitions: Vec<Vec<InputRecord>>) -> Vec<InputRecord> {
    let mut queues: Vec<VecDeque<InputRecord>> = partitions.into_iter().map(VecDeque::from).collect();
    let mut ordered = Vec::new();
    loop {
        let heads = queues.iter_mut().filter(|queue| !queue.is_empty());
        let first = heads.min_by_key(|queue| queue.front().map_or(i64::MAX, |record| record.timestamp_ms));
        match first.and_then(VecDeque::pop_front) {
            Some(record) => ordered.push(record),
            None => return ordered,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_merge_by_event_time_and_keep_partition_order() {
        let record = |partition, timestamp_ms| InputRecord {
            topic: "in".to_owned(),
            partition,
            offset: 0,
            timestamp_ms,
            key: None,
            value: None,
            headers: Vec::new(),
        };
        let ordered = in_task_order(vec![vec![record(0, 5), record(0, 1)], vec![record(1, 2), record(1, 9)]]);
        let found: Vec<_> = ordered
            .iter()
            .map(|record| (record.partition, record.timestamp_ms))
            .collect();
        assert_eq!(found, [(1, 2), (0, 5), (0, 1), (1, 9)]);
    }
}
