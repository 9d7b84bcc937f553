//! Decides what a repair writes, and whether that is exact.

use std::collections::{BTreeMap, BTreeSet};

use streams_core_engine::__private::{Commit, End, LogCopy, Missing, Offsets, TransactionLogs, aborted_ranges};
use streams_core_record::__private::{CommitMarks, InputRange, OutputRange};

use super::report::{RepairError, RepairedCommit};
use crate::codec::offset_copy::{CopyReader, SavedOffset, SavedOffsets};
use crate::codec::{CommitMetadata, SOURCE_TIME_HEADER, SourceTime, pack};
use crate::fetch::{FetchedRecord, PartitionBatch, PartitionId};
use crate::kafka::admin::Isolation;
use crate::kafka::upgrade::Clients;
use crate::test_driver::LogRecord;
use crate::topology::is_repartition_name;
use crate::{Headers, TopicPartition};

/// The contents of the repairing transaction.
#[derive(Default)]
pub(super) struct Plan {
    pub(super) commits: Vec<RepairedCommit>,
    pub(super) records: Vec<(TopicPartition, LogRecord)>,
    /// The copy and the metadata of each offset to commit.
    pub(super) offsets: BTreeMap<TopicPartition, (SavedOffset, CommitMetadata)>,
    pub(super) inputs: BTreeMap<TopicPartition, InputRange>,
}

/// The aborted records of one commit in one partition.
struct Lost {
    records: Vec<LogRecord>,
    /// The lowest source time among them, in an ordered repartition topic.
    source_ms: Option<i64>,
    /// The number of the commit's records that the log no longer has.
    deleted: i64,
}

struct Planner<'a> {
    clients: &'a Clients,
    logs: &'a mut dyn TransactionLogs,
    /// The group's offsets with their metadata.
    group: BTreeMap<TopicPartition, (i64, CommitMetadata)>,
}

impl Plan {
    pub(super) fn new(
        clients: &Clients,
        copy: &LogCopy,
        (torn, offsets): (&[&Commit], &Offsets),
        logs: &mut dyn TransactionLogs,
    ) -> Result<Self, RepairError> {
        let group = logs.offsets()?.0.into_iter().map(|found| {
            let metadata = CommitMetadata::decode(&found.metadata).unwrap_or_default();
            (
                TopicPartition::new(found.topic, found.partition),
                (found.offset, metadata),
            )
        });
        let group = group.collect();
        let mut planner = Planner { clients, logs, group };
        let is_repeated = |commit: &Commit| {
            let mut marks = commit
                .manifest
                .inputs
                .iter()
                .filter_map(|input| offsets.marks(&input.at));
            !commit.has_succeeded && marks.any(|marks| marks.commit > commit.manifest.position)
        };
        let saved = planner.saved_offsets(copy, torn.iter().copied().filter(|commit| !is_repeated(commit)))?;
        let mut plan = Plan::default();
        for commit in torn {
            let inputs = &commit.manifest.inputs;
            let processed = inputs.iter().filter(|input| input.from < input.to);
            let line = |input: &InputRange| format!("{} from offset {} to {}", input.at, input.from, input.to - 1);
            let mut repaired = RepairedCommit {
                position: commit.manifest.position,
                transaction: commit.to_string(),
                steps: Vec::new(),
                problems: Vec::new(),
                input: processed.map(line).collect(),
            };
            // An offset that was set manually, or that is missing, is behind too.
            let is_behind = |input: &&InputRange| {
                offsets.end_of(repaired.position, input) == End::Aborted
                    || (offsets.marks(&input.at).is_none() && !planner.has_reached(input))
            };
            let behind = Vec::from_iter(inputs.iter().filter(is_behind));
            let is_saved = |input: &&InputRange| saved.get(&input.at).is_some_and(|saved| saved.offset >= input.to);
            if is_repeated(commit) {
                let problem = "its input was processed again, so the records that it has committed exist twice";
                repaired.problems.push(problem.to_owned());
            } else if !behind.iter().all(is_saved) {
                let problem = "the copy of its offsets is gone, so its input will be processed again";
                repaired.problems.push(problem.to_owned());
            } else {
                for (input, saved) in behind.iter().filter_map(|input| Some((input, saved.get(&input.at)?))) {
                    (repaired.steps).push(format!("commit offset {} of {}", saved.offset, input.at));
                    plan.offsets.insert(input.at.clone(), (saved.clone(), saved.metadata()));
                }
                for output in &commit.manifest.outputs {
                    if output.at != copy.at {
                        planner.rewrite(commit, output, &mut repaired, &mut plan.records)?;
                    }
                }
                if commit.partitions(End::Aborted).any(|at| *at == copy.at) {
                    repaired.steps.push("write the copy of the offsets again".to_owned());
                }
            }
            inputs
                .iter()
                .for_each(|input| plan.add_input(input, offsets, &planner.group));
            plan.commits.push(repaired);
        }
        match plan.commits.first().filter(|_| plan.offsets.is_empty()) {
            Some(commit) => Err(RepairError::NoOffsets(commit.transaction.clone())),
            None => Ok(plan),
        }
    }

    /// Includes an input in the repair. Its offset is committed even if it stays the same, because it must name the repair.
    fn add_input(
        &mut self,
        input: &InputRange,
        offsets: &Offsets,
        group: &BTreeMap<TopicPartition, (i64, CommitMetadata)>,
    ) {
        if let Some((offset, metadata)) = group.get(&input.at) {
            let mut copied = metadata.clone();
            CommitMarks::remove_from(&mut copied);
            let unchanged = || (SavedOffset::new(*offset, copied, []), metadata.clone());
            self.offsets.entry(input.at.clone()).or_insert_with(unchanged);
        }
        let previous = offsets.marks(&input.at).map_or(-1, |marks| marks.commit);
        let known = self.inputs.entry(input.at.clone()).or_insert_with(|| input.clone());
        (known.to, known.previous) = (input.to, previous);
    }
}

impl Planner<'_> {
    fn has_reached(&self, input: &InputRange) -> bool {
        self.group.get(&input.at).is_some_and(|(offset, _)| *offset >= input.to)
    }

    /// Returns the copy of the offsets as it would be if these transactions had committed there.
    fn saved_offsets<'c>(
        &mut self,
        copy: &LogCopy,
        commits: impl Iterator<Item = &'c Commit>,
    ) -> Result<SavedOffsets, RepairError> {
        let mut aborted = BTreeMap::new();
        for commit in commits {
            for output in commit.manifest.outputs.iter().filter(|output| output.at == copy.at) {
                let records = self.lost(commit, output)?.records.into_iter();
                aborted.extend(records.map(|record| (record.offset, record)));
            }
        }
        let mut reader = CopyReader::default();
        let mut result = Ok(());
        let mut add = |offset: i64, committed: Option<[Option<&[u8]>; 2]>| {
            let later = aborted.split_off(&offset);
            let earlier = std::mem::replace(&mut aborted, later);
            let earlier = earlier
                .values()
                .map(|record| [record.key.as_deref(), record.value.as_deref()]);
            for [key, value] in earlier.chain(committed) {
                if let Err(error) = reader.read(key.unwrap_or_default(), value.unwrap_or_default()) {
                    result = Err(error);
                }
            }
        };
        let from = self.clients.behind(&[&copy.at.topic], &[])?;
        self.clients.read(&from, |_, record| {
            add(record.offset, Some([record.key, record.value]));
            Ok(())
        })?;
        add(i64::MAX, None);
        Ok(result.and_then(|()| reader.finish())?)
    }

    fn lost(&mut self, commit: &Commit, output: &OutputRange) -> Result<Lost, RepairError> {
        let found = commit.producer_id.map(|id| aborted_ranges(output, id, self.logs));
        let (ranges, committed) = match found {
            None | Some(Err(Missing::Deleted)) => (Vec::new(), 0),
            Some(found) => found?,
        };
        let (mut records, mut times_ms) = (Vec::new(), Vec::new());
        if let Some((first, last)) = ranges.first().zip(ranges.last()) {
            let (from, end) = ([(output.at.clone(), *first.start())], [last.end() + 1]);
            self.clients
                .read_between(&from, &end, Isolation::ReadUncommitted, |_, record| {
                    let next = ranges.partition_point(|range| *range.end() < record.offset);
                    if ranges.get(next).is_some_and(|range| range.contains(&record.offset)) {
                        times_ms.extend(lowest_source_ms(&record));
                        records.push(LogRecord {
                            offset: record.offset,
                            timestamp_ms: record.timestamp_ms,
                            key: record.key.map(<[u8]>::to_vec),
                            value: record.value.map(<[u8]>::to_vec),
                            headers: record.headers.collect::<Headers>(),
                        });
                    }
                    Ok(true)
                })?;
        }
        Ok(Lost {
            deleted: output.records - committed - i64::try_from(records.len()).unwrap_or(0),
            source_ms: times_ms.into_iter().min(),
            records,
        })
    }

    /// Adds a commit's aborted records of one partition to `records`.
    fn rewrite(
        &mut self,
        commit: &Commit,
        output: &OutputRange,
        repaired: &mut RepairedCommit,
        records: &mut Vec<(TopicPartition, LogRecord)>,
    ) -> Result<(), RepairError> {
        let at = &output.at;
        let is_committed = commit.partitions(End::Committed).any(|committed| committed == at);
        let mut lost = match self.lost(commit, output) {
            Err(RepairError::Unread(Missing::Refused(_))) => {
                (repaired.problems).push(format!("{at} may not be read, so its records may be missing"));
                return Ok(());
            }
            lost => lost?,
        };
        if lost.deleted > 0 && !is_committed {
            let problem = format!("{} of its records in {at} are already deleted", lost.deleted);
            repaired.problems.push(problem);
        }
        let Some(first) = lost.records.first().map(|record| record.offset) else {
            return Ok(());
        };
        let mut order = "";
        if is_repartition_name(&self.clients.config.application_id, &at.topic) {
            if self.is_late(commit, at, first, lost.source_ms) {
                let problem =
                    format!("the reader of {at} has moved on, so these records arrive late and may be dropped");
                repaired.problems.push(problem);
            }
        } else {
            let latest = self.latest_offsets(at, &lost.records)?;
            let is_latest = |record: &LogRecord| latest.get(&record.key).is_none_or(|later| *later < record.offset);
            if self.is_compacted(&at.topic) {
                lost.records.retain(is_latest);
            } else if !lost.records.iter().all(is_latest) {
                order = ", after newer records with the same keys";
            }
        }
        (repaired.steps).push(format!("write {} records to {at} again{order}", lost.records.len()));
        records.extend(lost.records.into_iter().map(|record| (at.clone(), record)));
        Ok(())
    }

    /// Returns whether records that are now appended to a repartition topic have missed their place.
    fn is_late(&self, commit: &Commit, at: &TopicPartition, first: i64, source_ms: Option<i64>) -> bool {
        let reader = self.group.get(at);
        let Some(source_ms) = source_ms else {
            return reader.is_some_and(|(offset, _)| *offset > first);
        };
        // The reader takes a writer's later records for a watermark.
        let has_continued = |input: &InputRange| {
            let marks = self
                .group
                .get(&input.at)
                .and_then(|(_, metadata)| CommitMarks::of(metadata));
            marks.is_some_and(|marks| marks.commit > commit.manifest.position)
        };
        let progress = reader.and_then(|(_, metadata)| metadata.progress());
        commit.manifest.inputs.iter().any(has_continued)
            || progress.is_some_and(|progress| progress.time_ms >= source_ms || progress.watermark_ms > source_ms)
    }

    fn is_compacted(&self, topic: &str) -> bool {
        let configs = self.clients.admin.describe_configs(topic, self.clients.timeout_ms);
        let policy = configs.ok().and_then(|mut configs| configs.remove("cleanup.policy"));
        policy.is_some_and(|policy| policy.value.is_some_and(|value| value.contains("compact")))
            || (topic.starts_with(&self.clients.config.application_id) && topic.ends_with("-changelog"))
    }

    /// Returns the offset of the last committed record of each of these records' keys that has a later one.
    fn latest_offsets(
        &self,
        at: &TopicPartition,
        records: &[LogRecord],
    ) -> Result<BTreeMap<Option<Vec<u8>>, i64>, RepairError> {
        let keys = BTreeSet::from_iter(records.iter().filter_map(|record| record.key.as_deref()));
        let mut latest = BTreeMap::new();
        let from = Vec::from_iter(records.first().map(|first| (at.clone(), first.offset)));
        self.clients.read(&from, |_, record| {
            if let Some(key) = record.key.filter(|key| keys.contains(key)) {
                latest.insert(Some(key.to_vec()), record.offset);
            }
            Ok(())
        })?;
        Ok(latest)
    }
}

fn lowest_source_ms(record: &FetchedRecord<'_>) -> Option<i64> {
    let of = |record: &FetchedRecord<'_>| {
        let header = record.headers.clone().find(|(name, _)| *name == SOURCE_TIME_HEADER);
        Some(SourceTime::decode(header?.1?)?.time_ms)
    };
    if !pack::is_pack(record) {
        return of(record);
    }
    let mut batch = PartitionBatch::new(PartitionId(0), 0);
    pack::unpack_into(record, &mut batch).ok()?;
    batch.iter().filter_map(|record| of(&record)).min()
}
