//! A stretch of an account's event time, and what is known of its facts without reading them.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::rating::FactKind;
use crate::{Counts, Time};

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Slice {
    pub(super) id: u32,
    pub(super) range: Range<Time>,
    pub(super) coverage: Coverage,
    /// Its facts are totals, which cannot be split.
    pub(super) is_indivisible: bool,
    /// The account's number of statements when it last rejected events that had waited for a subscription.
    pub(super) rejected_at: Option<u32>,
    /// The times of its facts.
    pub(super) times: Range<Time>,
    /// Outside periods, when its last event arrived or its period was cancelled.
    pub(super) waits_since: Time,
    pub(super) facts: u32,
    pub(super) pages: u32,
    /// The facts and the pages that the stored tallies contain.
    pub(super) folded: (u32, u32),
    /// Outside periods, `billed` counts the pending events.
    pub(super) counts: Counts,
    /// The facts after its pages. None is folded.
    #[serde(with = "serde_bytes")]
    pub(super) tail: Vec<u8>,
}

/// What the contract says about a slice's time.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Coverage {
    /// Whether it is in a period.
    pub(crate) is_covered: bool,
    /// A checksum of the charges that are in force.
    pub(crate) charges: [u8; 4],
}

impl Slice {
    pub(crate) fn range(&self) -> &Range<Time> {
        &self.range
    }

    /// Returns the times of its facts.
    pub(crate) fn times(&self) -> &Range<Time> {
        &self.times
    }

    /// Returns the time of its first fact, or else the start of its range.
    pub(crate) fn start(&self) -> Time {
        if self.facts > 0 {
            self.times.start
        } else {
            self.range.start
        }
    }

    pub(crate) fn coverage(&self) -> Coverage {
        self.coverage
    }

    pub(crate) fn is_covered(&self) -> bool {
        self.coverage.is_covered
    }

    pub(crate) fn is_indivisible(&self) -> bool {
        self.is_indivisible
    }

    /// Returns the account's number of statements when the slice's pending events were last rejected.
    pub(crate) fn rejected_at(&self) -> Option<u32> {
        self.rejected_at
    }

    pub(crate) fn facts(&self) -> u32 {
        self.facts
    }

    /// Returns the number of facts that the stored tallies lack.
    pub(crate) fn unfolded(&self) -> u32 {
        self.facts - self.folded.0
    }

    /// Returns the number of events that are billed or pending.
    pub(crate) fn events(&self) -> u64 {
        self.counts.billed
    }

    /// Returns when its pending events are rejected. By then their ids are forgotten, so they can be sent again.
    pub(crate) fn pending_until(&self, horizon_ms: i64) -> Option<Time> {
        let since = self.waits_since.max(self.times.end.just_before());
        (!self.is_covered() && self.counts.billed > 0).then(|| since.plus(horizon_ms))
    }

    /// Returns the counts as an account shows them.
    pub(crate) fn outcomes(&self) -> Counts {
        let mut counts = self.counts;
        if !self.is_covered() {
            counts.pending = std::mem::take(&mut counts.billed);
        }
        counts
    }

    pub(super) fn note(&mut self, kind: &FactKind, time: Time) {
        let first = if self.facts == 0 {
            time
        } else {
            self.times.start.min(time)
        };
        (self.times, self.facts) = (first..self.times.end.max(time.just_after()), self.facts + 1);
        let counts = &mut self.counts;
        match kind {
            FactKind::Added => (counts.received, counts.billed) = (counts.received + 1, counts.billed + 1),
            FactKind::Voided => (counts.billed, counts.voided) = (counts.billed.saturating_sub(1), counts.voided + 1),
            FactKind::Unbilled | FactKind::Opening { .. } => {}
        }
    }
}
