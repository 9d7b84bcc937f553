//! Finds the input after a savepoint that compaction has removed. Its offsets have neither a record nor a transaction marker.

use std::collections::BTreeSet;
use std::ops::Range;

use super::RestorePlan;
use super::inputs::Start;
use crate::TopicPartition;
use crate::membership::codec::fetch::BatchKind;
use crate::runtime::Ranges;
use crate::runtime::commit_check::Reach;
use crate::savepoint::anchor::{Anchor, Digest};
use crate::savepoint::cluster::{ClusterTopic, SaveCluster, count};
use crate::savepoint::{Result, SavepointError};

/// Which offsets the brokers assign.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Offsets {
    /// Each belongs to a record or a marker.
    Dense,
    /// Each transaction also starts with one that no fetch returns.
    WithFences,
}

impl RestorePlan<'_> {
    pub(super) fn find_compacted(&mut self, cluster: &mut dyn SaveCluster) -> Result<()> {
        let is_redpanda = self
            .target
            .cluster
            .as_ref()
            .is_some_and(|id| id.starts_with("redpanda."));
        let offsets = if is_redpanda {
            Offsets::WithFences
        } else {
            Offsets::Dense
        };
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
                    Some(anchor) if start.is_renumbered && !is_chosen => {
                        removed_in_mirror(cluster, at, start, anchor, offsets)?
                    }
                    _ => empty_offsets(cluster, at, start.offset..start.log.end, offsets)?,
                };
            }
            if removed > 0 {
                self.evidence.compacted.insert(name.clone(), removed);
            }
        }
        Ok(())
    }
}

fn empty_offsets(
    cluster: &mut dyn SaveCluster,
    at: &TopicPartition,
    range: Range<i64>,
    offsets: Offsets,
) -> Result<i64> {
    let records = count(cluster, &Ranges::from([(at.clone(), range.clone())]), Reach::All)?;
    let mut others = range.end - range.start - records;
    if others == 0 {
        return Ok(0);
    }
    let (mut next, mut gaps, mut open) = (range.start, 0, BTreeSet::new());
    for batch in cluster.batches(at, range).map_err(SavepointError::cluster)? {
        gaps += (batch.first_offset - next).max(0);
        next = batch.last_offset + 1;
        if matches!(batch.kind, BatchKind::Marker { .. }) {
            open.remove(&batch.producer_id);
            others -= 1;
        }
        let starts_transaction = batch.kind == BatchKind::Transactional && open.insert(batch.producer_id);
        if starts_transaction && offsets == Offsets::WithFences && gaps > 0 {
            gaps -= 1;
            others -= 1;
        }
    }
    Ok(others)
}

/// In a mirror, the position can lie anywhere in a gap. The anchor shows how many of the gap's records were processed.
fn removed_in_mirror(
    cluster: &mut dyn SaveCluster,
    at: &TopicPartition,
    start: &Start,
    anchor: &Anchor,
    offsets: Offsets,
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
    let later = empty_offsets(cluster, at, gap.end..start.log.end, offsets)?;
    let removed = later + (empty_offsets(cluster, at, gap, offsets)? - processed as i64).max(0);
    // A record that was removed before it was copied leaves no gap.
    let lacks_next = anchor.next.is_some() && next.is_some() && next != anchor.next;
    Ok(removed.max(i64::from(lacks_next)))
}
