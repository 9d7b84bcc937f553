//! Explains a store's contents by replaying the inputs through the topology and reporting their effects on a key.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::codec::row_pack;
use crate::config::{ProcessingOrder, StreamsConfig, log_time_cutover_ms};
use crate::error::{Error, ProcessResult};
use crate::fetch::PartitionId;
use crate::processor::{ErrorHandlers, RowReader, SourceRow};
use crate::test_driver::{DriverOptions, LogRecord, TopologyTestDriver, batch_of, pipe_to, planned_topology};
use crate::topology::{NodeKind, Topology, TopologyLock, locked_stores, nodes_of};
use crate::{TaskId, TopicPartition};

/// The records that were read from a partition of an input.
#[derive(Clone, Debug)]
pub struct InputPartition {
    /// The partition.
    pub at: TopicPartition,
    /// Its records, in their order.
    pub records: Vec<LogRecord>,
    /// Whether its records are only looked up on the way to the store.
    pub is_table: bool,
    /// Whether the partition has further records.
    pub is_cut: bool,
}

/// A record of an input.
#[derive(Clone, Debug)]
pub struct InputRecord {
    /// Its partition.
    pub at: TopicPartition,
    /// Its event time, milliseconds since the Unix epoch.
    pub event_time_ms: i64,
    /// The record.
    pub record: LogRecord,
}

/// The records of all inputs, in the order of processing.
#[derive(Clone, Debug, Default)]
pub struct Merged {
    /// The records.
    pub records: Vec<InputRecord>,
    /// The partition at whose last record they end, because its next one was not read.
    pub cut_by: Option<TopicPartition>,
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
    /// Finds the event times of each input's records.
    readers: BTreeMap<Arc<str>, Arc<dyn RowReader>>,
    /// The records that were written from this time on are processed in log-time order.
    cutover_ms: Option<i64>,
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
            commit_each: false,
            ..DriverOptions::of(config)
        };
        // The records are fed in log-time order, but clocks must follow it too.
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
        let mut readers = BTreeMap::new();
        for node in nodes_of(topology) {
            if let NodeKind::Source { topics, factory, .. } = &node.kind
                && let Some(reader) = factory.rows(&node.name).filter(|_| factory.extracts_time())
            {
                readers.extend(
                    topics
                        .iter()
                        .map(|topic| (Arc::clone(&topic.name), Arc::clone(&reader))),
                );
            }
        }
        let is_log_time = config.processing_order == ProcessingOrder::LogTime;
        Ok(Explainer {
            outputs: outputs.collect(),
            driver,
            changelog,
            readers,
            cutover_ms: is_log_time.then(|| log_time_cutover_ms(config).unwrap_or(0)),
        })
    }

    /// Merges partitions as a task does: the oldest record first, and a table's before others of the same time. The result ends
    /// with the first partition that was cut, so that it has no gap.
    #[must_use]
    pub fn merge(&self, partitions: Vec<InputPartition>) -> Merged {
        let mut queues = Vec::from_iter(partitions.into_iter().map(|partition| self.queue_of(partition)));
        let mut merged = Merged::default();
        loop {
            if let Some(cut) = queues.iter().find(|queue| queue.is_cut && queue.records.is_empty()) {
                merged.cut_by = Some(cut.at.clone());
                return merged;
            }
            let heads = queues.iter_mut().filter(|queue| !queue.records.is_empty());
            let first =
                heads.min_by_key(|queue| (queue.records.front().map(|head| head.source_time_ms), !queue.is_table));
            match first.and_then(|queue| queue.records.pop_front()) {
                Some(head) => merged.records.push(head.input),
                None => return merged,
            }
        }
    }

    fn queue_of(&self, partition: InputPartition) -> Queue {
        let InputPartition {
            at,
            records,
            is_table,
            is_cut,
        } = partition;
        let (mut queued, mut highest_ms) = (VecDeque::new(), -1);
        for record in records {
            let written_ms = record.timestamp_ms;
            let event_time_ms = self.extracted_ms(&at, &record, highest_ms).unwrap_or(written_ms);
            highest_ms = highest_ms.max(event_time_ms);
            let source_time_ms = match self.cutover_ms {
                Some(cutover_ms) if written_ms >= cutover_ms => written_ms,
                // A row that takes effect later must not hold back the rows after it.
                _ if is_table => event_time_ms.min(written_ms),
                _ => event_time_ms,
            };
            let input = InputRecord {
                at: at.clone(),
                event_time_ms,
                record,
            };
            queued.push_back(Queued { source_time_ms, input });
        }
        Queue {
            at,
            records: queued,
            is_table,
            is_cut,
        }
    }

    /// Returns the time that the source's extractor finds. The replay reports a record for which that fails.
    fn extracted_ms(&self, at: &TopicPartition, record: &LogRecord, highest_ms: i64) -> Option<i64> {
        let reader = self.readers.get(&at.topic)?;
        let batch = batch_of(PartitionId(0), 0, std::slice::from_ref(record));
        let row = SourceRow {
            task: TaskId::new(0, at.partition),
            topic_partition: at,
            record: &batch.get(0)?,
            partition_time_ms: Some(highest_ms),
        };
        reader.event_time(&row, &ErrorHandlers::default()).ok()?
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
        pipe_to(&mut self.driver, &cause.at, &cause.record)?;
        let mut rows = Vec::new();
        while let Some(record) = self.driver.read_record(&self.changelog) {
            rows.extend(unpacked(record).into_iter().filter(&is_wanted));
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

struct Queue {
    at: TopicPartition,
    records: VecDeque<Queued>,
    is_table: bool,
    is_cut: bool,
}

struct Queued {
    source_time_ms: i64,
    input: InputRecord,
}

/// Returns the rows of a changelog record, which can be a pack of several.
fn unpacked(record: LogRecord) -> Vec<LogRecord> {
    let batch = batch_of(PartitionId(0), 0, std::slice::from_ref(&record));
    let Some(rows) = batch.get(0).and_then(|fetched| row_pack::as_records(&fetched)) else {
        return vec![record];
    };
    let rows = rows.iter().map(|row| LogRecord {
        offset: row.offset,
        timestamp_ms: row.timestamp_ms,
        key: row.key.map(<[u8]>::to_vec),
        value: row.value.map(<[u8]>::to_vec),
        headers: row.headers.collect(),
    });
    rows.collect()
}
