//! Pairs the live results of an output with the recomputed ones.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};
use streams_core::inspect::ResultKind;

use super::doubts::{Doubt, Doubts, Evidence};

/// What identifies a result.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Slot {
    pub(super) window: Option<Span>,
    /// The key without its window, as JSON.
    pub(super) key: String,
    /// The timestamp of an event that belongs to no window.
    pub(super) time_ms: Option<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Span {
    pub(super) start_ms: i64,
    /// `None` if it is not known.
    pub(super) end_ms: Option<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Origin {
    Live,
    /// The application wrote it during the comparison, so it can result from input that was not recomputed.
    LiveAndNew,
    Recomputed,
}

/// An output record.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) slot: Slot,
    pub(super) origin: Origin,
    pub(super) time_ms: i64,
    /// As JSON. `None` deletes the result.
    pub(super) value: Option<String>,
    /// Whether it replaces the earlier records of its slot.
    pub(super) is_update: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Difference {
    pub(super) slot: Slot,
    pub(super) time_ms: i64,
    pub(super) live: Option<String>,
    pub(super) recomputed: Option<String>,
    /// Why it is not a correction.
    pub(super) doubt: Option<Doubt>,
}

/// The numbers of results.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct Counts {
    pub(super) equal: u64,
    pub(super) changed: u64,
    pub(super) only_live: u64,
    pub(super) only_recomputed: u64,
    /// They differ, but the live result need not be wrong.
    pub(super) unverified: u64,
}

impl Counts {
    pub(super) fn different(&self) -> u64 {
        self.changed + self.only_live + self.only_recomputed
    }
}

/// Which results of an output are compared.
#[derive(Clone, Debug)]
pub(super) struct Selection {
    pub(super) kind: ResultKind,
    /// The event times.
    pub(super) times: Range<i64>,
    /// The time of the savepoint from which the run starts.
    pub(super) saved_ms: Option<i64>,
    pub(super) doubts: Doubts,
}

impl Selection {
    /// Returns whether a slot can be in the range, before all of its records are known.
    pub(super) fn may_include(&self, slot: &Slot) -> bool {
        match (slot.window, slot.time_ms) {
            (Some(Span { start_ms, end_ms }), _) => {
                // A session of one record ends at its start.
                let last_ms = end_ms.map_or(start_ms, |end_ms| start_ms.max(end_ms.saturating_sub(1)));
                self.overlaps(start_ms, last_ms)
            }
            (None, Some(time_ms)) => self.times.contains(&time_ms),
            (None, None) => true,
        }
    }

    fn overlaps(&self, first_ms: i64, last_ms: i64) -> bool {
        first_ms < self.times.end && last_ms >= self.times.start
    }
}

/// The records of some slots. Each side's must be added in the order in which they were written.
#[derive(Default)]
pub(super) struct Slots(BTreeMap<Slot, Sides>);

#[derive(Default)]
struct Sides {
    live: Vec<Outcome>,
    recomputed: Vec<Outcome>,
    /// The lowest and the highest timestamp, including those of replaced records.
    times: Option<(i64, i64)>,
}

struct Outcome {
    value: Option<String>,
    time_ms: i64,
    is_new: bool,
}

impl Sides {
    fn add(&mut self, origin: Origin, outcome: Outcome) {
        let (first_ms, last_ms) = self.times.unwrap_or((i64::MAX, i64::MIN));
        self.times = Some((first_ms.min(outcome.time_ms), last_ms.max(outcome.time_ms)));
        self.side(origin).push(outcome);
    }

    fn side(&mut self, origin: Origin) -> &mut Vec<Outcome> {
        match origin {
            Origin::Live | Origin::LiveAndNew => &mut self.live,
            Origin::Recomputed => &mut self.recomputed,
        }
    }

    fn by_time(self) -> Vec<Sides> {
        let mut groups: BTreeMap<i64, Sides> = BTreeMap::new();
        for (origin, outcomes) in [(Origin::Live, self.live), (Origin::Recomputed, self.recomputed)] {
            for outcome in outcomes {
                groups.entry(outcome.time_ms).or_default().add(origin, outcome);
            }
        }
        groups.into_values().collect()
    }

    /// Removes the pairs of equal results, and returns their number.
    fn remove_equal(&mut self) -> u64 {
        let mut unpaired: BTreeMap<Option<String>, Vec<Outcome>> = BTreeMap::new();
        for outcome in std::mem::take(&mut self.recomputed) {
            unpaired.entry(outcome.value.clone()).or_default().push(outcome);
        }
        let mut equal = 0;
        self.live.retain(|live| {
            let is_paired = unpaired.get_mut(&live.value).and_then(Vec::pop).is_some();
            equal += u64::from(is_paired && live.value.is_some());
            !is_paired
        });
        self.recomputed = unpaired.into_values().flatten().collect();
        for side in [&mut self.live, &mut self.recomputed] {
            side.sort_by_key(|outcome| outcome.time_ms);
        }
        equal
    }
}

impl Slots {
    pub(super) fn add(&mut self, entry: Entry) {
        let sides = self.0.entry(entry.slot).or_default();
        if entry.is_update {
            sides.side(entry.origin).clear();
        }
        let outcome = Outcome {
            value: entry.value,
            time_ms: entry.time_ms,
            is_new: entry.origin == Origin::LiveAndNew,
        };
        sides.add(entry.origin, outcome);
    }

    /// Returns the differences, ordered by window and key, and adds all results to `counts`.
    pub(super) fn compare(self, selection: &Selection, counts: &mut Counts) -> Vec<Difference> {
        let mut differences = Vec::new();
        for (slot, sides) in self.0 {
            // Without a known window, a key with one result stands for its window, and several are told apart by their times.
            let is_ambiguous = slot.window.is_none() && sides.live.len().max(sides.recomputed.len()) > 1;
            for sides in if is_ambiguous { sides.by_time() } else { vec![sides] } {
                let is_in_range = sides
                    .times
                    .is_some_and(|(first_ms, last_ms)| selection.overlaps(first_ms, last_ms));
                if slot.window.is_some() || is_in_range {
                    compare_slot(&slot, sides, selection, counts, &mut differences);
                }
            }
        }
        differences
    }
}

fn compare_slot(
    slot: &Slot,
    mut sides: Sides,
    selection: &Selection,
    counts: &mut Counts,
    found: &mut Vec<Difference>,
) {
    // A run does not emit the rows of its savepoint again.
    let is_saved = |outcome: &Outcome| selection.saved_ms.is_some_and(|saved_ms| outcome.time_ms < saved_ms);
    if selection.kind == ResultKind::Updates && sides.recomputed.is_empty() && sides.live.iter().all(is_saved) {
        return;
    }
    // A total that is too low passes the right value when later input is added.
    let is_later = |live: &Outcome| live.is_new && sides.recomputed.iter().all(|it| it.time_ms < live.time_ms);
    if selection.kind == ResultKind::Events || !sides.live.iter().any(is_later) {
        counts.equal += sides.remove_equal();
    }
    let (first_ms, last_ms) = match slot.window {
        Some(Span { start_ms, end_ms }) => {
            let last_ms = end_ms.map_or(i64::MAX, |end_ms| start_ms.max(end_ms.saturating_sub(1)));
            (
                start_ms,
                last_ms.max(sides.times.map_or(last_ms, |(_, latest_ms)| latest_ms)),
            )
        }
        // A lost record can be later than the last update, and timestamps of 0 stand for unknown ones.
        None => match sides.times {
            Some((first_ms, _)) if slot.time_ms.is_none() || first_ms == 0 => (first_ms, i64::MAX),
            times => times.unwrap_or((i64::MIN, i64::MAX)),
        },
    };
    let doubt = selection.doubts.about(Evidence {
        first_ms,
        last_ms,
        lacks_live: sides.live.len() < sides.recomputed.len(),
        is_new: sides.live.iter().any(|live| live.is_new),
    });
    let (mut lives, mut recomputeds) = (sides.live.into_iter(), sides.recomputed.into_iter());
    loop {
        let (live, recomputed) = (lives.next(), recomputeds.next());
        let Some(time_ms) = recomputed.as_ref().or(live.as_ref()).map(|outcome| outcome.time_ms) else {
            return;
        };
        let (live, recomputed) = (live.and_then(|it| it.value), recomputed.and_then(|it| it.value));
        *match (&live, &recomputed) {
            (None, None) => continue,
            _ if doubt.is_some() => &mut counts.unverified,
            (Some(_), Some(_)) => &mut counts.changed,
            (Some(_), None) => &mut counts.only_live,
            (None, Some(_)) => &mut counts.only_recomputed,
        } += 1;
        found.push(Difference {
            slot: slot.clone(),
            time_ms,
            live,
            recomputed,
            doubt,
        });
    }
}

#[cfg(test)]
mod tests;
