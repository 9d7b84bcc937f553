//! Finds out how transactions have ended in their partitions.
//!
//! A `read_committed` fetch lists the aborted transactions that overlap it. One fetch after a transaction's first records is
//! therefore enough, and it usually returns only a marker. Beyond the last stable offset, the marker itself is searched for.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::commit::{Commit, End, Part, Producer, Search, Unknown};
use super::logs::{Missing, Reach, TransactionLogs, fetch_one};
use super::refusals::{Refusals, Request};
use crate::TopicPartition;
use crate::membership::codec::fetch::{BatchHead, BatchKind};
use crate::membership::codec::probe::LogSlice;

/// One output of one commit, by their indexes, with the offset to fetch.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Target {
    offset: i64,
    commit: usize,
    output: usize,
}

/// The fields of a commit that belong to a target.
struct Probed<'c> {
    part: &'c mut Part,
    producer: &'c mut Option<Producer>,
}

impl Target {
    fn of(self, commits: &mut [Commit]) -> Option<Probed<'_>> {
        let commit = commits.get_mut(self.commit)?;
        Some(Probed {
            part: commit.parts.get_mut(self.output)?,
            producer: &mut commit.producer,
        })
    }
}

/// Updates the ends that are open.
///
/// # Errors
/// Fails if a broker has not responded. The other partitions are still updated.
pub(super) fn probe(
    commits: &mut [Commit],
    copy: &TopicPartition,
    refusals: &mut Refusals,
    logs: &mut dyn TransactionLogs,
) -> Result<(), Missing> {
    let mut result = Ok(());
    let mut probe_all = |commits: &mut [Commit], is_copy: bool| {
        for reach in [Reach::Stable, Reach::All] {
            let targets = open_targets(commits, copy, is_copy, reach);
            if let Err(missing) = probe_targets(targets, reach, commits, refusals, logs) {
                result = Err(missing);
            }
        }
    };
    // The copy comes first, because its batches identify the producers.
    probe_all(commits, true);
    if fall_back_to_manifests(commits, copy) {
        probe_all(commits, true);
    }
    probe_all(commits, false);
    result.and(discard_other_logs(commits, logs))
}

/// Lets a manifest stand for its transaction where compaction has removed the copies of the offsets. Returns whether any does.
fn fall_back_to_manifests(commits: &mut [Commit], copy: &TopicPartition) -> bool {
    let mut has_any = false;
    for commit in commits {
        for (output, part) in commit.manifest.outputs.iter().zip(&mut commit.parts) {
            if let (Some(offset), End::Unknown(Unknown::Deleted)) = (commit.manifest_offset, part.end)
                && output.at == *copy
                && part.probed != offset
            {
                (*part, has_any) = (Part::at(offset), true);
            }
        }
    }
    has_any
}

fn probe_targets(
    mut targets: BTreeMap<TopicPartition, BTreeSet<Target>>,
    reach: Reach,
    commits: &mut [Commit],
    refusals: &mut Refusals,
    logs: &mut dyn TransactionLogs,
) -> Result<(), Missing> {
    let mut result = Ok(());
    loop {
        let mut from = BTreeMap::new();
        for (at, left) in &mut targets {
            if refusals.contains(&Request::Fetch(Arc::clone(&at.topic))) {
                give_up(std::mem::take(left), Unknown::Unreadable, commits);
            }
            from.extend(left.first().map(|first| (at.clone(), first.offset)));
        }
        if from.is_empty() {
            return result;
        }
        let mut answers = logs.fetch(&from, reach);
        for (at, left) in &mut targets {
            match answers.remove(at) {
                Some(Ok(slice)) if reach == Reach::Stable => read_stable(&slice, left, commits),
                Some(Ok(slice)) => search(&slice, left, commits),
                Some(Err(Missing::Deleted)) => give_up(left.pop_first(), Unknown::Deleted, commits),
                Some(Err(refused @ Missing::Refused(_))) => {
                    refusals.note(Request::Fetch(Arc::clone(&at.topic)), &refused)
                }
                Some(Err(unavailable)) => {
                    result = Err(unavailable);
                    left.clear();
                }
                None => left.clear(),
            }
        }
    }
}

/// Returns the outputs to probe, either in the copy or in each other partition.
fn open_targets(
    commits: &mut [Commit],
    copy: &TopicPartition,
    is_copy: bool,
    reach: Reach,
) -> BTreeMap<TopicPartition, BTreeSet<Target>> {
    let mut targets = BTreeMap::<_, BTreeSet<_>>::new();
    for (number, commit) in commits.iter_mut().enumerate() {
        let (is_committed, in_copy) = (commit.is_committed(), commit.end_in(copy));
        for (index, (output, part)) in commit.manifest.outputs.iter().zip(&mut commit.parts).enumerate() {
            if part.end != End::Open || (output.at == *copy) != is_copy {
                continue;
            }
            if !is_copy && commit.producer.is_none() {
                if in_copy != Some(End::Open) {
                    part.end = End::Unknown(Unknown::NoProducer);
                }
                continue;
            }
            // The producer of an open transaction may be dead, and its markers half a minute of records away.
            let has_ended = is_committed || in_copy != Some(End::Open);
            let offset = match reach {
                // Only the batch itself proves a commit, because compaction removes all traces of an abort. That does not
                // matter once the transaction is known to be committed elsewhere.
                Reach::Stable => part.probed + i64::from(is_committed && !is_copy),
                Reach::All if commit.search == Search::WholeLog && (is_copy || has_ended) => part.searched_to,
                Reach::All => continue,
            };
            let target = Target {
                offset,
                commit: number,
                output: index,
            };
            targets.entry(output.at.clone()).or_default().insert(target);
        }
    }
    targets
}

fn give_up(targets: impl IntoIterator<Item = Target>, reason: Unknown, commits: &mut [Commit]) {
    for target in targets {
        if let Some(probed) = target.of(commits) {
            probed.part.end = End::Unknown(reason);
        }
    }
}

/// Returns whether compaction has left only the header of a batch.
pub(super) fn is_emptied(batch: &BatchHead) -> bool {
    batch.timestamp_ms < 0
}

fn batch_at(slice: &LogSlice, offset: i64) -> Option<&BatchHead> {
    let mut batches = slice.log.batches.iter();
    batches.find(|batch| (batch.first_offset..=batch.last_offset).contains(&offset))
}

/// Returns the producer of the transactional batch at `offset`, if it is the expected one.
fn producer_at(slice: &LogSlice, offset: i64, expected: Option<Producer>) -> Result<Producer, Unknown> {
    let batch = batch_at(slice, offset).ok_or(Unknown::Deleted)?;
    let producer = expected.unwrap_or(Producer::of(batch));
    if producer.has_written(batch) {
        Ok(producer)
    } else {
        Err(Unknown::OtherLog)
    }
}

/// Returns whether the producer's record at `offset` is aborted. The slice must start no later than just after it.
pub(super) fn is_aborted(slice: &LogSlice, producer_id: i64, offset: i64) -> bool {
    let is_earlier_marker = |batch: &&BatchHead| {
        batch.producer_id == producer_id && matches!(batch.kind, BatchKind::Marker { .. }) && batch.last_offset < offset
    };
    let marker = slice.log.batches.iter().rfind(is_earlier_marker);
    let since = marker.map_or(i64::MIN, |marker| marker.last_offset);
    (slice.aborted.iter()).any(|(id, first)| *id == producer_id && (since..=offset).contains(first))
}

/// Returns the outcome that a batch of the slice states, if it is a marker.
pub(super) fn marker_end(slice: &LogSlice, batch: &BatchHead) -> Option<End> {
    let BatchKind::Marker { commits } = batch.kind else {
        return None;
    };
    if slice.empty_markers.contains(&batch.last_offset) {
        return Some(End::Unknown(Unknown::Deleted));
    }
    Some(if commits { End::Committed } else { End::Aborted })
}

/// Decides the targets that a `read_committed` fetch covers, and removes them.
fn read_stable(slice: &LogSlice, targets: &mut BTreeSet<Target>, commits: &mut [Commit]) {
    let Some(first) = targets.first().copied() else { return };
    let Some(last) = slice.log.batches.last() else {
        let stable_end = slice.log.last_stable_offset;
        let is_held_back = stable_end < slice.log.high_watermark;
        targets.pop_first();
        // Compaction has left nothing, or the log was truncated before the marker.
        if let Some(Probed { part, .. }) = first.of(commits)
            && (first.offset < stable_end || (part.probed < stable_end && !is_held_back))
        {
            part.end = End::Unknown(Unknown::Deleted);
        }
        return targets.retain(|target| target.offset < stable_end || !is_held_back);
    };
    let (last, mut again) = (last.last_offset.max(first.offset), Vec::new());
    while let Some(target) = targets.first().copied().filter(|target| target.offset <= last) {
        targets.pop_first();
        let Some(Probed { part, producer }) = target.of(commits) else {
            continue;
        };
        let found = match *producer {
            Some(known) if target.offset > part.probed => Ok(known),
            expected => producer_at(slice, part.probed, expected),
        };
        *producer = producer.or(found.ok());
        part.end = match found {
            Err(reason) => End::Unknown(reason),
            Ok(found) if is_aborted(slice, found.id, part.probed) => End::Aborted,
            // On Redpanda, the next offset can be the invisible start of another transaction.
            Ok(_) if target.offset > part.probed && batch_at(slice, target.offset).is_none() => {
                let offset = part.probed;
                again.push(Target { offset, ..target });
                End::Open
            }
            Ok(_) if batch_at(slice, target.offset).is_none_or(is_emptied) => End::Unknown(Unknown::Deleted),
            Ok(_) => End::Committed,
        };
    }
    targets.extend(again);
}

/// Searches a `read_uncommitted` fetch for markers. Targets that have none stay, unless the log ends here.
fn search(slice: &LogSlice, targets: &mut BTreeSet<Target>, commits: &mut [Commit]) {
    let (Some(last), Some(first)) = (slice.log.batches.last(), targets.first()) else {
        return targets.clear();
    };
    let next = last.last_offset.max(first.offset) + 1;
    while let Some(target) = targets.first().copied().filter(|target| target.offset < next) {
        targets.pop_first();
        let Some(Probed { part, producer }) = target.of(commits) else {
            continue;
        };
        if target.offset == part.probed {
            match producer_at(slice, target.offset, *producer) {
                Ok(found) => *producer = Some(found),
                Err(reason) => {
                    part.end = End::Unknown(reason);
                    continue;
                }
            }
        }
        part.searched_to = next;
        let id = producer.map(|producer| producer.id);
        let is_later = |batch: &&BatchHead| Some(batch.producer_id) == id && batch.last_offset > part.probed;
        let mut later = slice.log.batches.iter().filter(is_later);
        part.end = later.find_map(|batch| marker_end(slice, batch)).unwrap_or(End::Open);
        if part.end == End::Open && next < slice.log.high_watermark {
            targets.insert(Target { offset: next, ..target });
        }
    }
}

/// Discards what was found in another log than the one that a transaction has written to: a topic that was deleted and created
/// again reuses its offsets. This takes more requests, so it is done only for the commits that would stop or delay a task.
fn discard_other_logs(commits: &mut [Commit], logs: &mut dyn TransactionLogs) -> Result<(), Missing> {
    let is_suspect = |commit: &&mut Commit| commit.is_torn() || (commit.search == Search::WholeLog && commit.is_open());
    let suspects = Vec::from_iter(commits.iter_mut().filter(is_suspect));
    if suspects.is_empty() {
        return Ok(());
    }
    let outputs = suspects.iter().flat_map(|commit| &commit.manifest.outputs);
    let topics = BTreeSet::from_iter(outputs.map(|output| &*output.at.topic));
    let (ids, mut result) = (logs.topic_ids(&Vec::from_iter(topics)), Ok(()));
    for commit in suspects {
        for (output, part) in commit.manifest.outputs.iter().zip(&mut commit.parts) {
            let is_other = match &ids {
                _ if matches!(part.end, End::Unknown(_)) => continue,
                Err(missing) => Err(missing.clone()),
                Ok(ids) if output.is_of_another_topic(ids.get(&*output.at.topic).copied()) => Ok(true),
                // A manifest of 0.1.3 has no topic ids, but a restart changes the producer's epoch.
                Ok(_) if part.end == End::Aborted => fetch_one(logs, &output.at, part.probed, Reach::Stable)
                    .map(|slice| producer_at(&slice, part.probed, commit.producer) == Err(Unknown::OtherLog)),
                Ok(_) => Ok(false),
            };
            match is_other {
                Ok(true) => part.end = End::Unknown(Unknown::OtherLog),
                Err(unavailable @ Missing::Unavailable(_)) => {
                    (*part, result) = (Part::at(part.probed), Err(unavailable))
                }
                Ok(false) | Err(_) => {}
            }
        }
    }
    result
}
