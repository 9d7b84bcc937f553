//! Inputs that have a part of the state: the source topic of a table, or a topic that the application also writes. A restore
//! cannot replace them, so it checks that they still agree with the savepoint.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::RestorePlan;
use crate::codec::SavedRecord;
use crate::fetch::{PartitionBatch, PartitionId};
use crate::processor::{ErrorHandlers, LogAndContinue, RowReader, SourceRow};
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;
use crate::savepoint::cluster::{SaveCluster, count};
use crate::savepoint::layout::Layout;
use crate::savepoint::table::Table;
use crate::savepoint::{OnProgress, Result, SavepointError, chunks};
use crate::topology::{NodeKind, nodes_of};
use crate::{TaskId, TopicPartition};

#[derive(Default)]
struct Content {
    table: Table,
    in_flight: i64,
}

/// What a savepoint has of such inputs, by the topic's position in the index and the partition.
pub(super) struct Contents(BTreeMap<(usize, i32), Content>);

impl Contents {
    /// Reads the whole savepoint, which also compares it with its checksums.
    pub(super) fn read(plan: &RestorePlan<'_>, progress: OnProgress<'_>) -> Result<Self> {
        let mut contents = BTreeMap::<_, Content>::new();
        chunks::read(
            plan.savepoints,
            plan.name,
            &plan.index,
            "checking",
            progress,
            |record| {
                if let Some(topic) = plan
                    .index
                    .topics
                    .get(record.topic)
                    .filter(|topic| !topic.role.is_internal())
                {
                    let content = contents.entry((record.topic, record.partition)).or_default();
                    if topic
                        .position(record.partition)
                        .is_some_and(|position| record.offset >= position.offset)
                    {
                        content.in_flight += 1;
                    } else if topic.role.store().is_some() {
                        content.table.update(record.key, record.value);
                    }
                }
                Ok(())
            },
        )?;
        Ok(Contents(contents))
    }

    /// Returns the blockers.
    pub(super) fn compare(mut self, plan: &RestorePlan<'_>, cluster: &mut dyn SaveCluster) -> Result<Vec<String>> {
        let mut blockers = Vec::new();
        for (number, (topic, route)) in plan.index.topics.iter().zip(&plan.routes).enumerate() {
            let name = &topic.name;
            let store = plan
                .target
                .topics
                .get(name)
                .and_then(|role| role.store())
                .and(topic.role.store());
            for at in topic.partitions() {
                let Some(start) = plan.starts.get(&at) else { continue };
                let saved = self.0.remove(&(number, at.partition)).unwrap_or_default();
                if let Some(store) = store {
                    let (rows, mut table) = (
                        Ranges::from([(at.clone(), start.log.start..start.offset)]),
                        Table::default(),
                    );
                    cluster.read(&rows, Reach::Stable, &mut |_, record| {
                        table.update(record.key, record.value);
                        Ok(())
                    })?;
                    if table != saved.table {
                        blockers.push(format!(
                            "the table {store} is loaded from {name}, which no longer has its rows as of the savepoint. Turn off \
                             reuse.ktable.source.topics; the restore then writes the saved rows to the table's own changelog"
                        ));
                    }
                }
                let unread = Ranges::from([(at, start.offset..start.log.end)]);
                let is_shared = topic.role.is_written() && route.in_flight.is_none();
                if is_shared && count(cluster, &unread, Reach::Stable)? != saved.in_flight {
                    blockers.push(format!(
                        "the application reads and writes {name}, which has changed since the savepoint, so records would be \
                         counted twice or lost. If nothing else writes to it, pass --own {name}"
                    ));
                }
            }
        }
        blockers.sort();
        blockers.dedup();
        Ok(blockers)
    }
}

/// Turns the records of a source topic into those of a changelog, as its source node would.
pub(super) struct TableRows {
    topic: Arc<str>,
    reader: Option<Arc<dyn RowReader>>,
    handlers: ErrorHandlers,
    max_time_ahead_ms: i64,
    partition_times_ms: BTreeMap<i32, i64>,
}

impl TableRows {
    pub(super) fn new(layout: &Layout, topic: &str) -> Self {
        let mut rows = TableRows {
            topic: topic.into(),
            reader: None,
            handlers: ErrorHandlers::default(),
            max_time_ahead_ms: layout.topology.time.max_time_ahead_ms,
            partition_times_ms: BTreeMap::new(),
        };
        // The application has passed these records, so it has skipped the unreadable ones.
        rows.handlers.deserialization = Arc::new(LogAndContinue);
        for node in nodes_of(&layout.topology) {
            if let NodeKind::Source { topics, factory, .. } = &node.kind
                && topics.iter().any(|source| *source.name == *topic)
            {
                rows.reader = factory.rows(&node.name);
            }
        }
        rows
    }

    /// Returns the changelog record, unless the source has skipped this one.
    pub(super) fn convert<'a>(&mut self, record: &SavedRecord<'a>) -> Result<Option<SavedRecord<'a>>> {
        let (mut batch, headers) = (PartitionBatch::new(PartitionId(0), 0), record.headers.iter().copied());
        let is_pushed = batch.push(
            record.offset,
            record.timestamp_ms,
            -1,
            record.key,
            record.value,
            headers,
        );
        let fetched = batch.get(0).filter(|_| is_pushed);
        let fetched = fetched.ok_or_else(|| SavepointError::cluster("a saved record is too large"))?;
        let partition_time_ms = self.partition_times_ms.entry(record.partition).or_insert(-1);
        let row = SourceRow {
            task: TaskId::new(0, record.partition),
            topic_partition: &TopicPartition::new(Arc::clone(&self.topic), record.partition),
            record: &fetched,
            partition_time_ms: Some(*partition_time_ms),
        };
        let time_ms = match &self.reader {
            _ if record.key.is_none() => None,
            Some(reader) => reader
                .event_time(&row, &self.handlers)
                .map_err(SavepointError::cluster)?,
            None => Some(record.timestamp_ms),
        };
        let Some(mut timestamp_ms) = time_ms else {
            return Ok(None);
        };
        if timestamp_ms.saturating_sub(record.timestamp_ms) > self.max_time_ahead_ms {
            timestamp_ms = record.timestamp_ms;
        }
        *partition_time_ms = timestamp_ms.max(*partition_time_ms);
        Ok(Some(SavedRecord {
            timestamp_ms,
            headers: Vec::new(),
            ..*record
        }))
    }
}
