//! How far each line is from the next step of its price: a package, a block or a tier.
//!
//! Until then a unit has a known price, so an event need not be bounded by the highest step.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::digest::{LineDigest, group_digest};
use crate::meter::{Aggregation, Reading};
use crate::{Decimal, Group, Time};

/// The most lines of a meter that are followed, because the account's row has them all.
const MAX_LINES: usize = 256;

/// The part of a price in which a line or a pool is.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Segment {
    /// The units that still fit; `None` if no step follows.
    pub(super) left: Option<Decimal>,
    pub(super) per_unit: Decimal,
    /// The most that rounding can add.
    pub(super) rounding: Decimal,
}

/// The segments of a meter's lines.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Segments {
    /// The times of the events that they apply to.
    range: Range<Time>,
    /// Each line's index in `segments`. The lines of a pool have the same.
    lines: BTreeMap<LineDigest, usize>,
    segments: Vec<Segment>,
}

impl Segments {
    pub(super) fn new(range: Range<Time>) -> Self {
        let (lines, segments) = Default::default();
        Segments { range, lines, segments }
    }

    /// Returns whether an event's effect on such a meter is known well enough.
    pub(super) fn can_follow(aggregation: Aggregation) -> bool {
        use Aggregation::{Count, Distinct, Max, Sum};
        matches!(aggregation, Count | Sum | Distinct | Max)
    }

    pub(super) fn add<'g>(&mut self, segment: Segment, lines: impl Iterator<Item = &'g Group>) {
        let (index, room) = (self.segments.len(), MAX_LINES.saturating_sub(self.lines.len()));
        self.lines
            .extend(lines.take(room).map(|group| (group_digest(&[], group), index)));
        self.segments.extend((room > 0).then_some(segment));
    }

    /// Advances a reading's line by `growth`, and returns the most that this can cost. Returns `None` if the line may leave its
    /// segment or has none. The other segments are then unknown too, because the line may be in a pool.
    pub(super) fn advance(&mut self, reading: &Reading, time: Time, growth: Option<&Decimal>) -> Option<Decimal> {
        (self.range.contains(&time) && !reading.value.is_negative()).then_some(())?;
        let index = self.lines.get(&group_digest(&[], &reading.group))?;
        let segment = self.segments.get_mut(*index)?;
        let growth = growth.cloned().unwrap_or_default();
        if let Some(left) = &mut segment.left {
            *left -= &growth;
            (!left.is_negative()).then_some(())?;
        }
        let cost = &segment.per_unit * &growth;
        Some(if cost.is_zero() {
            cost
        } else {
            &cost + &segment.rounding
        })
    }

    pub(super) fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    pub(super) fn heap_bytes(&self) -> usize {
        40 * self.lines.len() + size_of::<Segment>() * self.segments.capacity()
    }
}
