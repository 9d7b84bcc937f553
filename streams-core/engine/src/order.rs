//! What a task knows about the order of processing. `topology` derives these values from the timings of its nodes.

mod timelines;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(crate) use timelines::{MaxLeads, Timeline, Timelines};

/// A delay or hold without a known bound.
pub(crate) const UNBOUNDED: i64 = i64::MAX;

/// Source time never gets further ahead than this, so that it cannot overflow a window downstream.
pub(crate) const CENTURY_MS: i64 = 36_525 * 86_400_000;

/// How a topology is ordered. Topic names are full names.
#[derive(Debug, Default)]
pub(crate) struct OrderPlan {
    /// The repartition topics whose records carry their source time.
    pub(crate) ordered_topics: BTreeSet<Arc<str>>,
    /// Those of them whose records are [packed](crate::codec::pack).
    pub(crate) packed_topics: BTreeSet<Arc<str>>,
    /// The repartition topics on a cycle. Their records are processed on arrival, or their tasks would wait for each other.
    pub(crate) cyclic_topics: BTreeSet<Arc<str>>,
    /// By input topic. At equal source times lower stages go first, so that a table goes before the records that look it up.
    pub(crate) lookup_stages: BTreeMap<Arc<str>, i64>,
    /// The stores whose updates must be forwarded one by one, because a cache would flush them at arbitrary times.
    pub(crate) immediate_stores: BTreeSet<Arc<str>>,
    /// The sub-topologies with writers before their readers, each with the lowest id that is connected to it.
    pub(crate) subtopologies: Vec<(u32, u32)>,
    /// For each node, how far its input's timestamps can lag source time because upstream operators buffer records.
    pub(crate) holds: BTreeMap<Arc<str>, Hold>,
    /// The same by operator clock.
    pub(crate) clock_holds: BTreeMap<Arc<str>, Hold>,
    /// By operator clock: the delays that make up its hold, by their keys in the offset metadata.
    pub(crate) clock_delays: BTreeMap<Arc<str>, BTreeMap<String, i64>>,
    /// The windowed stores whose changelogs are purged by their tasks. Brokers would expire them by the wall clock, which on a
    /// backlog deletes the rows of open windows.
    pub(crate) purged_stores: BTreeSet<Arc<str>>,
    pub(crate) timelines: Timelines,
}

impl OrderPlan {
    pub(crate) fn hold_ms(&self, node: &str) -> i64 {
        let bounded = self.holds.get(node).filter(|hold| !hold.is_unbounded);
        bounded.map_or(UNBOUNDED, |hold| hold.declared_ms)
    }

    /// Returns the hold of a node as if the delays without a bound were 0.
    pub(crate) fn declared_hold_ms(&self, node: &str) -> i64 {
        self.holds.get(node).map_or(0, |hold| hold.declared_ms)
    }

    /// Returns the declared hold of an operator clock, and whether that is a bound. It is none for a clock that no node declares.
    pub(crate) fn clock_hold(&self, key: &str) -> (i64, bool) {
        let hold = self.clock_holds.get(key);
        hold.map_or((0, false), |hold| (hold.declared_ms, !hold.is_unbounded))
    }
}

/// The sum of the delays upstream of a node, on its slowest path.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Hold {
    /// The sum of the delays that have a bound.
    pub(crate) declared_ms: i64,
    pub(crate) is_unbounded: bool,
}

impl Hold {
    pub(crate) fn after(self, delay_ms: i64) -> Self {
        match delay_ms {
            UNBOUNDED => Hold {
                is_unbounded: true,
                ..self
            },
            _ => Hold {
                declared_ms: self.declared_ms.saturating_add(delay_ms),
                ..self
            },
        }
    }

    pub(crate) fn max(self, other: Self) -> Self {
        Hold {
            declared_ms: self.declared_ms.max(other.declared_ms),
            is_unbounded: self.is_unbounded || other.is_unbounded,
        }
    }
}

/// An operator that buffers records upstream of a window that closes by the wall clock.
#[derive(Clone, Debug)]
pub(crate) struct Holder {
    pub(crate) clock: Arc<str>,
    /// How far a result can be behind the time at which it is due.
    pub(crate) delay_ms: i64,
    /// The distance between the times at which results can be due.
    pub(crate) step_ms: i64,
}

/// What a window waits for before the wall clock closes it.
#[derive(Clone, Debug, Default)]
pub struct Upstream {
    /// The sum of the bounded delays on the slowest path.
    pub(crate) delay_ms: i64,
    /// How far behind the wall clock an upstream window can close.
    pub(crate) wall_lag_ms: i64,
    /// By node name.
    pub(crate) holders: BTreeMap<Arc<str>, Holder>,
}

/// What a source does with a record from the future.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum FutureRows {
    /// It drops the record, which would close windows early or replace a current row.
    #[default]
    Dropped,
    /// It passes the record to a versioned table as a row that applies later.
    Scheduled,
    /// The same, through a repartition topic.
    Repartitioned,
    /// The record is a versioned table's row, but another step would apply it at once. It counts as unreadable.
    Unusable,
}

impl FutureRows {
    pub(crate) fn are_accepted(self) -> bool {
        matches!(self, FutureRows::Scheduled | FutureRows::Repartitioned)
    }
}
