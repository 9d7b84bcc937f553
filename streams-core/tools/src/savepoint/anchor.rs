//! Identifies a position in an input by the records around it, so that it can be found in a copy with other offsets.

mod search;

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

pub(super) use search::{Miss, Search, Target};
use serde::{Deserialize, Serialize};

use super::Result;
use super::cluster::{Edge, Offsets, SaveCluster, offset_in};
use crate::TopicPartition;
use crate::fetch::FetchedRecord;
use crate::murmur3::hash128;
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;

/// An anchor has this many records, if they exist.
const MIN_RECORDS: usize = 16;
/// It has more until their timestamps differ, because equal records can share a timestamp.
const MAX_ANCHOR_RECORDS: usize = 20_000;
/// How many offsets are read at first, and the factor by which that grows.
const SPAN: i64 = 32;

/// What a faithful copy keeps of a record. Some mirrors add headers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Digest {
    #[serde(rename = "t")]
    pub(super) timestamp_ms: i64,
    #[serde(rename = "k")]
    pub(super) key: u64,
    #[serde(rename = "v")]
    pub(super) value: u64,
}

pub(super) fn hash(bytes: Option<&[u8]>) -> u64 {
    bytes.map_or(u64::MAX, |bytes| u128::from_be_bytes(hash128(bytes)) as u64)
}

impl Digest {
    pub(super) fn of(record: &FetchedRecord<'_>) -> Self {
        Digest {
            timestamp_ms: record.timestamp_ms,
            key: hash(record.key),
            value: hash(record.value),
        }
    }
}

/// Returns the offsets to read for an anchor, unless the log starts after `offset`.
pub(super) fn range_around(offset: i64, span: i64, log: Range<i64>) -> Option<Range<i64>> {
    let end = offset.saturating_add(span).min(log.end).max(offset);
    (log.start <= offset).then_some((offset - span).max(log.start)..end)
}

/// The committed records around an offset.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Anchor {
    /// The last ones below it.
    pub(super) before: VecDeque<Digest>,
    /// Whether retention had removed the start of the partition.
    pub(super) is_trimmed: bool,
    /// The first one from it on, if there was any.
    pub(super) next: Option<Digest>,
    /// Whether an equal record follows it soon.
    pub(super) is_next_repeated: bool,
}

impl Anchor {
    /// Reads the anchors of these offsets. One that retention has passed gets none, because the first record left is not its next.
    pub(super) fn read(cluster: &mut dyn SaveCluster, offsets: &Offsets) -> Result<BTreeMap<TopicPartition, Anchor>> {
        let (mut anchors, mut open, mut span) = (BTreeMap::new(), Vec::from_iter(offsets.keys().cloned()), SPAN);
        while !open.is_empty() {
            let (ends, starts) = (cluster.list(&open, Edge::Stable)?, cluster.list(&open, Edge::Start)?);
            let mut ranges = Ranges::new();
            for at in open.drain(..) {
                let (offset, start) = (offset_in(offsets, &at), offset_in(&starts, &at));
                let Some(range) = range_around(offset, span, start..offset_in(&ends, &at)) else {
                    anchors.remove(&at);
                    continue;
                };
                let anchor = Anchor {
                    is_trimmed: start > 0,
                    ..Anchor::default()
                };
                anchors.insert(at.clone(), anchor);
                ranges.insert(at, range);
            }
            cluster.read(&ranges, Reach::Stable, &mut |at, record| {
                match anchors.get_mut(at) {
                    Some(anchor) if record.offset < offset_in(offsets, at) => anchor.push(Digest::of(record)),
                    Some(anchor) => anchor.push_later(Digest::of(record)),
                    None => {}
                }
                Ok(())
            })?;
            for (at, range) in ranges {
                let Some(anchor) = anchors.get(&at) else { continue };
                let needs_earlier = !anchor.is_distinctive_from(0) && range.start > offset_in(&starts, &at);
                if needs_earlier || (anchor.next.is_none() && range.end < offset_in(&ends, &at)) {
                    open.push(at);
                }
            }
            span = span.saturating_mul(SPAN);
        }
        Ok(anchors)
    }

    /// Adds the next record below the offset, and forgets those that are no longer needed.
    pub(super) fn push(&mut self, record: Digest) {
        self.before.push_back(record);
        while self.is_distinctive_from(1) {
            self.before.pop_front();
        }
    }

    /// Adds the next record from the offset on.
    pub(super) fn push_later(&mut self, record: Digest) {
        self.is_next_repeated |= self.next == Some(record);
        self.next.get_or_insert(record);
    }

    fn is_distinctive_from(&self, first: usize) -> bool {
        let length = self.before.len().saturating_sub(first);
        let [first_ms, last_ms] = [self.before.get(first), self.before.back()].map(|it| Some(it?.timestamp_ms));
        length >= MAX_ANCHOR_RECORDS || (length >= MIN_RECORDS && first_ms != last_ms)
    }

    /// Returns where a search must start.
    pub(super) fn search_from(&self) -> Edge {
        match self.before.iter().map(|record| record.timestamp_ms).min() {
            Some(time_ms) if time_ms > 0 => Edge::Time(time_ms),
            _ => Edge::Start,
        }
    }
}
