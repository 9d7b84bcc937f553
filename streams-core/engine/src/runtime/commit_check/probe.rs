//! Finds out how transactions have ended in their partitions.
//!
//! A `read_committed` fetch lists the aborted transactions that overlap it. One fetch after a transaction's first records is
//! therefore enough, and it usually returns only a marker. Beyond the last stable offset, the marker itself is searched for.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use streams_core_group::__private::LogSlice;
use streams_core_record::__private::OutputRange;

use super::commit::{Commit, End};
use super::logs::{Missing, Reach, TransactionLogs};
use crate::TopicPartition;
use crate::membership::codec::fetch::{BatchHead, BatchKind};

/// Probes transactions, and remembers the topics that cannot be read.
#[derive(Debug, Default)]
pub struct Prober {
    /// Each such topic, with the reason.
    skipped: BTreeMap<String, String>,
}

/// One output of one commit, by their indexes.
type Part = (usize, usize);

impl Prober {
    /// Returns the topics that cannot be checked, each with the reason.
    #[must_use]
    pub fn skipped(&self) -> &BTreeMap<String, String> {
        &self.skipped
    }

    pub(super) fn skip(&mut self, topic: &str, missing: &Missing) {
        if let Missing::Refused(cause) = missing {
            self.skipped.insert(topic.to_owned(), cause.clone());
        }
    }

    /// Updates the ends that are open. Returns the cause if a broker has not answered.
    pub(super) fn probe(
        &mut self,
        commits: &mut [Commit],
        copy: &TopicPartition,
        logs: &mut dyn TransactionLogs,
    ) -> Option<String> {
        let mut unavailable = None;
        // The copy comes first, because its batches have the producer ids.
        for is_copy in [true, false] {
            for reach in [Reach::Stable, Reach::All] {
                let mut parts = self.open_parts(commits, copy, is_copy, reach);
                while !parts.is_empty() {
                    let offset_of =
                        |(at, parts): (&TopicPartition, &BTreeSet<(i64, Part)>)| Some((at.clone(), parts.first()?.0));
                    let from = BTreeMap::from_iter(parts.iter().filter_map(offset_of));
                    let mut answers = logs.fetch(&from, reach);
                    parts.retain(|at, parts| {
                        match answers.remove(at) {
                            Some(Ok(slice)) if reach == Reach::Stable => read_stable(&slice, parts, commits),
                            Some(Ok(slice)) => search(&slice, parts, commits),
                            Some(Err(Missing::Deleted)) => give_up(parts.pop_first(), commits),
                            Some(Err(refused @ Missing::Refused(_))) => {
                                self.skip(&at.topic, &refused);
                                give_up(std::mem::take(parts), commits);
                            }
                            Some(Err(Missing::Unavailable(cause))) => {
                                unavailable = Some(cause);
                                parts.clear();
                            }
                            None => parts.clear(),
                        }
                        !parts.is_empty()
                    });
                }
            }
        }
        unavailable
    }

    /// Returns the parts to probe in each partition, by the offset to fetch.
    fn open_parts(
        &self,
        commits: &mut [Commit],
        copy: &TopicPartition,
        is_copy: bool,
        reach: Reach,
    ) -> BTreeMap<TopicPartition, BTreeSet<(i64, Part)>> {
        let mut parts = BTreeMap::<_, BTreeSet<_>>::new();
        for (number, commit) in commits.iter_mut().enumerate() {
            let is_committed = commit.is_committed();
            let is_copy_open = commit.partitions(End::Open).any(|at| at == copy);
            // The producer of an open transaction may be dead, and its markers half a minute of records away.
            let searches = commit.is_urgent && (is_copy || is_committed || !is_copy_open);
            for (index, (output, (end, searched_to))) in
                commit.manifest.outputs.iter().zip(&mut commit.ends).enumerate()
            {
                if *end != End::Open || (output.at == *copy) != is_copy {
                    continue;
                }
                let is_anonymous = !is_copy && commit.producer_id.is_none();
                if self.skipped.contains_key(&*output.at.topic) || (is_anonymous && !is_copy_open) {
                    *end = End::Unknown;
                    continue;
                }
                let offset = match reach {
                    _ if is_anonymous => continue,
                    // Only the batch itself proves a commit, because compaction removes all traces of an abort. That does not
                    // matter once the transaction is known to be committed elsewhere.
                    Reach::Stable => output.run_end + i64::from(is_committed && !is_copy),
                    Reach::All if searches => *searched_to,
                    Reach::All => continue,
                };
                (parts.entry(output.at.clone()).or_default()).insert((offset, (number, index)));
            }
        }
        parts
    }
}

fn give_up(parts: impl IntoIterator<Item = (i64, Part)>, commits: &mut [Commit]) {
    for (_, part) in parts {
        update(commits, part, |_, _, _| End::Unknown);
    }
}

/// Sets the end of a part. `decide` gets its range, the producer id and the offset up to which a marker was searched for.
fn update(
    commits: &mut [Commit],
    (number, index): Part,
    decide: impl FnOnce(&OutputRange, &mut Option<i64>, &mut i64) -> End,
) -> End {
    let Some(commit) = commits.get_mut(number) else {
        return End::Unknown;
    };
    let Some((output, (end, searched_to))) = commit.manifest.outputs.get(index).zip(commit.ends.get_mut(index)) else {
        return End::Unknown;
    };
    *end = decide(output, &mut commit.producer_id, searched_to);
    *end
}

/// Returns the producer of the transactional batch at `offset`, if it is the expected one.
fn producer_at(batches: &[BatchHead], offset: i64, expected: Option<i64>) -> Option<i64> {
    let mut batches = batches.iter();
    let batch = batches.find(|batch| (batch.first_offset..=batch.last_offset).contains(&offset))?;
    let is_expected = batch.kind == BatchKind::Transactional && expected.is_none_or(|id| id == batch.producer_id);
    is_expected.then_some(batch.producer_id)
}

/// Returns whether the producer's record at `offset` is aborted. The slice must start no later than just after it.
fn is_aborted(slice: &LogSlice, producer_id: i64, offset: i64) -> bool {
    let is_earlier_marker = |batch: &&BatchHead| {
        batch.producer_id == producer_id && matches!(batch.kind, BatchKind::Marker { .. }) && batch.last_offset < offset
    };
    let marker = slice.log.batches.iter().rfind(is_earlier_marker);
    let since = marker.map_or(i64::MIN, |marker| marker.last_offset);
    (slice.aborted.iter()).any(|(id, first)| *id == producer_id && (since..=offset).contains(first))
}

/// Decides the parts that a `read_committed` fetch covers, and removes them.
fn read_stable(slice: &LogSlice, parts: &mut BTreeSet<(i64, Part)>, commits: &mut [Commit]) {
    let stable_end = slice.log.last_stable_offset;
    let Some(last) = slice.log.batches.last().map(|batch| batch.last_offset) else {
        let is_held_back = stable_end < slice.log.high_watermark;
        if let Some((offset, part)) = parts.pop_first() {
            // Compaction has left nothing, or the log was truncated before the marker.
            update(commits, part, |output, _, _| {
                match offset < stable_end || (output.run_end < stable_end && !is_held_back) {
                    true => End::Unknown,
                    false => End::Open,
                }
            });
        }
        return parts.retain(|(offset, _)| *offset < stable_end || !is_held_back);
    };
    let last = parts.first().map_or(last, |(first, _)| last.max(*first));
    while let Some((offset, part)) = parts.first().copied().filter(|(offset, _)| *offset <= last) {
        parts.pop_first();
        update(commits, part, |output, producer_id, _| {
            let found = match offset == output.run_end {
                true => producer_at(&slice.log.batches, offset, *producer_id),
                false => *producer_id,
            };
            *producer_id = producer_id.or(found);
            match found {
                None => End::Unknown,
                Some(id) if is_aborted(slice, id, output.run_end) => End::Aborted,
                Some(_) => End::Committed,
            }
        });
    }
}

/// Searches a `read_uncommitted` fetch for markers. Parts that have none stay, unless the log ends here.
fn search(slice: &LogSlice, parts: &mut BTreeSet<(i64, Part)>, commits: &mut [Commit]) {
    let batches = &slice.log.batches;
    let (Some(last), Some((first, _))) = (batches.last(), parts.first().copied()) else {
        return parts.clear();
    };
    let next = last.last_offset.max(first) + 1;
    while let Some((offset, part)) = parts.first().copied().filter(|(offset, _)| *offset < next) {
        parts.pop_first();
        let end = update(commits, part, |output, producer_id, searched_to| {
            if offset == output.run_end {
                let Some(id) = producer_at(batches, offset, *producer_id) else {
                    return End::Unknown;
                };
                *producer_id = Some(id);
            }
            *searched_to = next;
            let own = batches.iter().filter(|batch| Some(batch.producer_id) == *producer_id);
            let mut later = own.filter(|batch| batch.last_offset > output.run_end);
            let marker = later.find_map(|batch| match batch.kind {
                BatchKind::Marker { commits: true } => Some(End::Committed),
                BatchKind::Marker { commits: false } => Some(End::Aborted),
                _ => None,
            });
            marker.unwrap_or(End::Open)
        });
        if end == End::Open && next < slice.log.high_watermark {
            parts.insert((next, part));
        }
    }
}

/// Passes each slice of a partition from `from` on to `visit`, until `to` is reached or nothing more is returned.
pub(super) fn walk(
    at: &TopicPartition,
    (mut from, to): (i64, i64),
    reach: Reach,
    logs: &mut dyn TransactionLogs,
    mut visit: impl FnMut(&LogSlice),
) -> Result<(), Missing> {
    while from <= to {
        let answer = logs.fetch(&BTreeMap::from([(at.clone(), from)]), reach).remove(at);
        let slice = answer.unwrap_or_else(|| Err(Missing::Unavailable(format!("no response for {at}"))))?;
        let Some(last) = slice.log.batches.last() else { break };
        visit(&slice);
        from = last.last_offset.max(from) + 1;
    }
    Ok(())
}

/// Returns the offsets of a producer's aborted batches in an output, and how many offsets its committed batches have. A marker in
/// the middle of a transaction leaves some of each.
///
/// # Errors
/// Fails if the records are deleted or cannot be read.
pub fn aborted_ranges(
    output: &OutputRange,
    producer_id: i64,
    logs: &mut dyn TransactionLogs,
) -> Result<(Vec<RangeInclusive<i64>>, i64), Missing> {
    let (mut aborted, mut committed) = (Vec::new(), 0);
    walk(&output.at, (output.first, output.last), Reach::Stable, logs, |slice| {
        let own = slice.log.batches.iter().filter(|batch| {
            batch.producer_id == producer_id
                && batch.kind == BatchKind::Transactional
                && (output.first..=output.last).contains(&batch.last_offset)
        });
        for batch in own {
            match is_aborted(slice, producer_id, batch.last_offset) {
                true => aborted.push(batch.first_offset..=batch.last_offset),
                false => committed += batch.last_offset - batch.first_offset + 1,
            }
        }
    })?;
    Ok((aborted, committed))
}
