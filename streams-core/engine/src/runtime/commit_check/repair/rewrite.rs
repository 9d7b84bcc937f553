//! What it means for a partition's readers that aborted records are appended to it.

use std::collections::{BTreeMap, BTreeSet};

use super::super::offsets::{Offset, Offsets};
use super::evidence::Tail;
use crate::TopicPartition;
use crate::codec::{Manifest, SOURCE_TIME_HEADER, SourceTime, pack, row_pack, task_progress};
use crate::fetch::{PartitionBatch, PartitionId};
use crate::log_record::{LogRecord, batch_of};
use crate::stores::versioned::REPAIRED_HEADER;

/// The keys of some records, and of the rows in those that are row packs.
#[derive(Default)]
pub(super) struct Rows(BTreeSet<Vec<u8>>);

impl Rows {
    pub(super) fn add(&mut self, record: &LogRecord) {
        self.0.extend(keys_of(record).into_iter().map(<[u8]>::to_vec));
    }

    pub(super) fn overlap(&self, record: &LogRecord) -> bool {
        keys_of(record).into_iter().any(|key| self.0.contains(key))
    }
}

fn is_row_pack(record: &LogRecord) -> bool {
    row_pack::is_pack(
        record
            .headers
            .iter()
            .map(|header| (&*header.key, header.value.as_deref())),
    )
}

fn keys_of(record: &LogRecord) -> Vec<&[u8]> {
    let mut keys = Vec::from_iter(record.key.as_deref());
    if let Some(value) = record.value.as_deref().filter(|_| is_row_pack(record)) {
        keys.extend(row_pack::rows(value).into_iter().flatten().map(|row| row.key));
    }
    keys
}

/// Adds the newer records of the same rows to a changelog's aborted records, in their original order.
///
/// A store then gets each row's writes in the order in which they were made, whatever its kind. Omitting the aborted records that
/// have a newer one would be wrong: a versioned store keeps both, and a pack's key is not that of its rows.
pub(super) fn replay_rows(records: &mut Vec<LogRecord>, tail: &Tail) {
    records.extend(tail.related.iter().cloned());
    records.sort_by_key(|record| record.offset);
    for record in records {
        // A pack is recognized by having no other header.
        if !is_row_pack(record) && record.headers.last(REPAIRED_HEADER).is_none() {
            record.headers.add(REPAIRED_HEADER, None);
        }
    }
}

/// Returns the aborted records whose key has no newer committed record.
pub(super) fn newest(aborted: &[LogRecord], tail: &Tail) -> Vec<LogRecord> {
    let latest = BTreeMap::from_iter(tail.related.iter().map(|record| (&record.key, record.offset)));
    let is_newest = |record: &&LogRecord| latest.get(&record.key).is_none_or(|later| *later < record.offset);
    aborted.iter().filter(is_newest).cloned().collect()
}

/// Returns whether a commit's aborted records have missed their place in a partition that the application reads.
pub(super) fn is_late(
    manifest: &Manifest,
    at: &TopicPartition,
    aborted: &[LogRecord],
    tail: &Tail,
    offsets: &Offsets,
) -> bool {
    let (reader, first) = (offsets.known.get(at), aborted.first().map(|record| record.offset));
    let Some(source_ms) = lowest_source_ms(aborted) else {
        return tail.last > first || reader.map(|reader| reader.offset) > first;
    };
    // The reader takes a writer's later records for a watermark.
    let mut marks = manifest.inputs.iter().filter_map(|input| offsets.marks(&input.at));
    let has_continued = marks.any(|marks| marks.commit > Some(manifest.position));
    let is_split = manifest.output(at).map(|output| output.last) > aborted.last().map(|record| record.offset);
    if has_continued || is_split || reader.is_some_and(|reader| has_passed(reader, source_ms)) {
        return true;
    }
    // An idle reader commits no progress, and the tasks downstream follow the watermarks of its writers instead.
    let mut others = offsets.known.iter().filter(|(other, _)| other.topic != at.topic);
    others.any(|(_, other)| may_depend_on(other, manifest) && has_passed(other, source_ms))
}

/// Returns whether an offset's task may have acted on the watermarks of a commit. The repair does not know the topology, so
/// every reader of an ordered topic counts, unless its last commit is known to be no later.
fn may_depend_on(reader: &Offset, manifest: &Manifest) -> bool {
    let Some(metadata) = &reader.metadata else {
        return false;
    };
    let commit = reader.marks.and_then(|marks| marks.commit);
    metadata.cursor(reader.offset).is_some() && commit.is_none_or(|position| position > manifest.position)
}

/// Returns whether an offset's timeline or task has passed a source time.
fn has_passed(reader: &Offset, source_ms: i64) -> bool {
    let Some(metadata) = &reader.metadata else {
        return false;
    };
    let mut both = metadata.progress().into_iter().chain(task_progress(metadata));
    both.any(|progress| progress.time_ms >= source_ms || progress.watermark_ms > source_ms)
}

/// Returns the lowest source time among the records of an ordered repartition topic.
fn lowest_source_ms(records: &[LogRecord]) -> Option<i64> {
    let batch = batch_of(PartitionId(0), 0, records);
    let mut unpacked = PartitionBatch::new(PartitionId(0), 0);
    for record in batch.iter().filter(pack::is_pack) {
        pack::unpack_into(&record, &mut unpacked).ok()?;
    }
    let mut times_ms = Vec::new();
    for mut record in batch.iter().chain(unpacked.iter()) {
        if let Some((_, Some(header))) = record.headers.find(|(name, _)| *name == SOURCE_TIME_HEADER) {
            times_ms.extend(SourceTime::decode(header).map(|source| source.time_ms));
        }
    }
    times_ms.into_iter().min()
}
