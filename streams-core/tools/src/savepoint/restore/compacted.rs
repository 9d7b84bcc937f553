//! Finds the input after a savepoint that compaction has removed. Its offsets have neither a record nor a transaction marker.

use std::ops::Range;

use streams_core_engine::__private::Reach;

use super::RestorePlan;
use super::inputs::Start;
use crate::TopicPartition;
use crate::membership::codec::fetch::BatchKind;
use crate::runtime::Ranges;
use crate::savepoint::anchor::{Anchor, Digest};
use crate::savepoint::cluster::{ClusterTopic, SaveCluster, count};
use crate::savepoint::{Result, SavepointError};

impl RestorePlan<'_> {
    pub(super) fn find_compacted(&mut self, cluster: &mut dyn SaveCluster) -> Result<()> {
        for saved in self.index.inputs() {
            let name = &saved.name;
            if !saved.is_compacted && !self.input(name).is_some_and(ClusterTopic::is_compacted) {
                continue;
            }
            let mut removed = 0;
            for (at, start) in self.starts.iter().filter(|(at, _)| *at.topic == **name) {
                let is_chosen = self.options.offsets.contains_key(at) || self.options.inputs.contains_key(name);
                let anchor = saved
                    .position(at.partition)
                    .and_then(|position| position.anchor.as_ref());
                removed += match anchor {
                    Some(anchor) if start.is_renumbered && !is_chosen => removed_in_mirror(cluster, at, start, anchor)?,
                    _ => empty_offsets(cluster, at, start.offset..start.log.end)?,
                };
            }
            if removed > 0 {
                self.evidence.compacted.insert(name.clone(), removed);
            }
        }
        Ok(())
    }
}

fn empty_offsets(cluster: &mut dyn SaveCluster, at: &TopicPartition, range: Range<i64>) -> Result<i64> {
    let records = count(cluster, &Ranges::from([(at.clone(), range.clone())]), Reach::All)?;
    let others = range.end - range.start - records;
    if others == 0 {
        return Ok(0);
    }
    let batches = cluster.batches(at, range).map_err(SavepointError::cluster)?;
    let markers = batches
        .iter()
        .filter(|batch| matches!(batch.kind, BatchKind::Marker { .. }));
    Ok(others - markers.count() as i64)
}

/// In a mirror, the position can lie anywhere in a gap. The anchor shows how many of the gap's records were processed.
fn removed_in_mirror(
    cluster: &mut dyn SaveCluster,
    at: &TopicPartition,
    start: &Start,
    anchor: &Anchor,
) -> Result<i64> {
    let (mut gap, mut last, mut next) = (start.log.clone(), None, None);
    cluster.read(
        &Ranges::from([(at.clone(), start.log.clone())]),
        Reach::Stable,
        &mut |_, record| {
            if record.offset < start.offset {
                (gap.start, last) = (record.offset + 1, Some(Digest::of(record)));
            } else if next.is_none() {
                (gap.end, next) = (record.offset, Some(Digest::of(record)));
            }
            Ok(())
        },
    )?;
    let processed = anchor
        .before
        .iter()
        .rev()
        .take_while(|saved| Some(**saved) != last)
        .count();
    let later = empty_offsets(cluster, at, gap.end..start.log.end)?;
    let removed = later + (empty_offsets(cluster, at, gap)? - processed as i64).max(0);
    // A record that was removed before it was copied leaves no gap.
    let lacks_next = anchor.next.is_some() && next.is_some() && next != anchor.next;
    Ok(removed.max(i64::from(lacks_next)))
}
