//! Reads the last records below a cut. In a repartition topic, they lie between those of transactions above it.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use crate::TopicPartition;
use crate::codec::offset_copy::{SavedOffset, SavedOffsets};
use crate::codec::{Manifest, OutputRange};
use crate::membership::codec::fetch::{BatchHead, BatchKind};
use crate::runtime::Ranges;
use crate::savepoint::cluster::SaveCluster;
use crate::savepoint::index::Role;
use crate::savepoint::save::follower::{Follower, overtaken};
use crate::savepoint::{Result, SavepointError};

/// What is left to read of one partition.
struct Tail<'s> {
    role: &'s Role,
    /// The offsets that the manifests list and that were not read yet, in order.
    owed: VecDeque<Range<i64>>,
    /// The end of the records that its reader has processed at the cut.
    processed_to: i64,
}

impl Tail<'_> {
    /// Returns whether a committed record is below the cut.
    fn take(&mut self, at: &TopicPartition, offset: i64) -> Result<bool> {
        if let Some(owed) = self.owed.front_mut().filter(|owed| owed.start <= offset) {
            if owed.start < offset {
                return Err(overtaken(at));
            }
            owed.start += 1;
            if owed.is_empty() {
                self.owed.pop_front();
            }
            return Ok(true);
        }
        match self.role {
            Role::Input { .. } => Ok(offset < self.processed_to),
            Role::Repartition if offset >= self.processed_to => Ok(false),
            _ => Err(SavepointError::NoCut(format!(
                "no manifest lists offset {offset} of {at}"
            ))),
        }
    }
}

pub(super) fn read(
    cluster: &mut dyn SaveCluster,
    follower: &mut Follower<'_>,
    manifests: &[Manifest],
    offsets: &SavedOffsets,
) -> Result<()> {
    let mut written = BTreeMap::<_, Vec<_>>::new();
    for output in manifests.iter().flat_map(|manifest| &manifest.outputs) {
        written.entry(&output.at).or_default().push(output);
    }
    let (mut tails, mut ranges) = (BTreeMap::new(), Ranges::new());
    for (at, log) in &follower.logs {
        let saved = offsets.get(at);
        if *log.role == Role::Repartition && saved.map_or(0, |saved| saved.offset) < log.read.start {
            return Err(overtaken(at));
        }
        let mut outputs = written.remove(at).unwrap_or_default();
        outputs.retain(|output| output.last >= log.read.end);
        let mut owed = offsets_of(at, &outputs, |range| {
            cluster.batches(at, range).map_err(SavepointError::missing)
        })?;
        for range in &mut owed {
            range.start = range.start.max(log.read.end);
        }
        owed.retain(|range| !range.is_empty());
        owed.sort_by_key(|range| range.start);
        let processed_to = saved.map_or(0, SavedOffset::processed_to);
        let end = owed.last().map_or(0, |range| range.end).max(processed_to);
        ranges.insert(at.clone(), log.read.end..end);
        let tail = Tail {
            role: log.role,
            owed: owed.into(),
            processed_to,
        };
        tails.insert(at.clone(), tail);
    }
    follower.read(cluster, &ranges, &mut |_| {}, |at, offset| match tails.get_mut(at) {
        Some(tail) => tail.take(at, offset),
        None => Ok(false),
    })?;
    match tails.iter().find(|(_, tail)| !tail.owed.is_empty()) {
        Some((at, _)) => Err(overtaken(at)),
        None => Ok(()),
    }
}

/// Returns the offsets of these transactions' records. Where producers alternate, the batches tell them apart.
fn offsets_of(
    at: &TopicPartition,
    outputs: &[&OutputRange],
    read_batches: impl FnOnce(Range<i64>) -> Result<Vec<BatchHead>>,
) -> Result<Vec<Range<i64>>> {
    let (mut offsets, mut interleaved) = (Vec::new(), Vec::new());
    for output in outputs {
        if output.last + 1 - output.first == output.records {
            offsets.push(output.first..output.last + 1);
        } else {
            interleaved.push(output);
        }
    }
    let Some(start) = interleaved.iter().map(|output| output.first).min() else {
        return Ok(offsets);
    };
    let end = interleaved.iter().map(|output| output.last + 1).fold(start, i64::max);
    let batches = read_batches(start..end)?;
    for output in interleaved {
        let first = batches.binary_search_by_key(&output.first, |batch| batch.first_offset);
        let (mut producer, mut records) = (None, 0);
        for batch in batches.iter().skip(first.map_err(|_| overtaken(at))?) {
            if batch.first_offset > output.last {
                break;
            }
            if *producer.get_or_insert(batch.producer_id) == batch.producer_id && batch.kind == BatchKind::Transactional
            {
                offsets.push(batch.first_offset..batch.last_offset + 1);
                records += batch.last_offset + 1 - batch.first_offset;
            }
        }
        if records != output.records {
            return Err(overtaken(at));
        }
    }
    Ok(offsets)
}
