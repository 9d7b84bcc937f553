//! Copies the logs of an application into chunks, and notices when cleaning has overtaken it.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::TopicPartition;
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;
use crate::savepoint::chunks::ChunkWriter;
use crate::savepoint::cluster::{ClusterGroup, ClusterTopic, Edge, SaveCluster, count, offset_in};
use crate::savepoint::index::{Chunk, Role, SavedTopic};
use crate::savepoint::{OnProgress, Progress, Result, SavepointError};

/// The number of records between two reports of progress.
const REPORT_EVERY: i64 = 4_096;
/// How often a read that has failed is continued, and the pause before that in milliseconds.
const RESUMPTIONS: usize = 2;
const PAUSE_MS: u32 = 1_000;

/// A partition whose records are saved.
pub(super) struct Log<'s> {
    /// The position of its topic in the index.
    topic: usize,
    pub(super) role: &'s Role,
    /// The offsets that were read without a gap.
    pub(super) read: Range<i64>,
    records: i64,
}

pub(super) struct Follower<'s> {
    pub(super) logs: BTreeMap<TopicPartition, Log<'s>>,
    chunks: ChunkWriter<'s>,
    started_ms: i64,
}

impl<'s> Follower<'s> {
    pub(super) fn new(topics: &'s [SavedTopic], chunks: ChunkWriter<'s>, started_ms: i64) -> Self {
        let mut logs = BTreeMap::new();
        for (number, topic) in topics.iter().enumerate() {
            for at in topic.partitions().filter(|_| topic.role != Role::PLAIN_INPUT) {
                let log = Log {
                    topic: number,
                    role: &topic.role,
                    read: 0..0,
                    records: 0,
                };
                logs.insert(at, log);
            }
        }
        Follower {
            logs,
            chunks,
            started_ms,
        }
    }

    fn partitions(&self) -> Vec<TopicPartition> {
        self.logs.keys().cloned().collect()
    }

    /// Reads all that the application has written so far, except the records in flight that `group` shows as processed.
    pub(super) fn catch_up(
        &mut self,
        cluster: &mut dyn SaveCluster,
        group: &ClusterGroup,
        progress: OnProgress<'_>,
    ) -> Result<()> {
        let ends = cluster.list(&self.partitions(), Edge::End)?;
        let starts = cluster.list(&self.partitions(), Edge::Start)?;
        let mut ranges = Ranges::new();
        for (at, log) in &mut self.logs {
            let committed = group.offsets.get(at).map_or(0, |committed| committed.offset);
            let (mut start, mut end) = (offset_in(&starts, at), offset_in(&ends, at));
            if log.role.store().is_none() {
                start = start.max(committed);
            } else if start > log.read.end && log.records > 0 {
                return Err(overtaken(at));
            }
            if !log.role.is_written() {
                end = end.min(committed);
            }
            if start > log.read.end {
                log.read = start..start;
            }
            ranges.insert(at.clone(), log.read.end..end);
        }
        for _ in 0..RESUMPTIONS {
            match self.read(cluster, &ranges, progress, |_, _| Ok(true)) {
                Err(SavepointError::Cluster(error)) => tracing::info!(%error, "a read has failed; continuing it"),
                result => return result,
            }
            cluster.pause(PAUSE_MS);
            for (range, log) in ranges.values_mut().zip(self.logs.values()) {
                range.start = log.read.end;
            }
        }
        self.read(cluster, &ranges, progress, |_, _| Ok(true))
    }

    /// Reads these ranges, and saves the records whose offsets `keeps` accepts.
    pub(super) fn read(
        &mut self,
        cluster: &mut dyn SaveCluster,
        ranges: &Ranges,
        progress: OnProgress<'_>,
        mut keeps: impl FnMut(&TopicPartition, i64) -> Result<bool>,
    ) -> Result<()> {
        let total = ranges
            .values()
            .map(|range| (range.end - range.start).max(0).unsigned_abs())
            .sum();
        let (step, mut done) = ("saving", 0);
        let result = cluster.read(ranges, Reach::Stable, &mut |at, record| {
            let Some(log) = self.logs.get_mut(at) else {
                return Ok(());
            };
            done += (record.offset + 1 - log.read.end).unsigned_abs();
            log.read.end = record.offset + 1;
            log.records += 1;
            if log.records % REPORT_EVERY == 0 {
                progress(&Progress { step, done, total });
            }
            if keeps(at, record.offset)? {
                self.chunks.push(log.topic, at.partition, record)?;
            }
            Ok(())
        });
        if let Err(SavepointError::Cluster(_)) = result {
            for (at, start) in cluster.list(&self.partitions(), Edge::Start)? {
                if self.logs.get(&at).is_some_and(|log| log.read.end < start) {
                    return Err(overtaken(&at));
                }
            }
        }
        result?;
        for (at, log) in &mut self.logs {
            log.read.end = log.read.end.max(ranges.get(at).map_or(0, |range| range.end));
        }
        progress(&Progress {
            step,
            done: total,
            total,
        });
        Ok(())
    }

    /// Returns whether an internal topic was written to since it was read.
    pub(super) fn has_grown(&self, cluster: &mut dyn SaveCluster) -> Result<bool> {
        let ends = cluster.list(&self.partitions(), Edge::End)?;
        let mut internal = self.logs.iter().filter(|(_, log)| log.role.is_internal());
        Ok(internal.any(|(at, log)| offset_in(&ends, at) > log.read.end))
    }

    /// Fails if a row may have been read and its tombstone missed. The cleaner removes the row first, and the tombstone
    /// `delete.retention.ms` later. So a slower reader is right only if all that it has read is still there.
    pub(super) fn finish(
        self,
        cluster: &mut dyn SaveCluster,
        topics: &BTreeMap<String, ClusterTopic>,
    ) -> Result<Vec<Chunk>> {
        let elapsed_ms = cluster.now_ms() - self.started_ms;
        let (mut doubtful, mut records) = (Ranges::new(), 0);
        for (at, log) in &self.logs {
            let is_slow =
                |topic: &ClusterTopic| topic.is_compacted() && elapsed_ms >= topic.tombstone_retention_ms() / 2;
            if log.role.store().is_some() && topics.get(&*at.topic).is_some_and(is_slow) {
                doubtful.insert(at.clone(), log.read.clone());
                records += log.records;
            }
        }
        if let Some(at) = doubtful.keys().next()
            && count(cluster, &doubtful, Reach::Stable).ok() != Some(records)
        {
            return Err(SavepointError::NoCut(format!(
                "saving took {elapsed_ms} ms, so compaction may have removed tombstones before they were read; raise \
                 delete.retention.ms of {} and the other changelogs",
                at.topic
            )));
        }
        self.chunks.finish()
    }
}

pub(super) fn overtaken(at: &TopicPartition) -> SavepointError {
    SavepointError::NoCut(format!("records of {at} were removed before they were read"))
}
