//! What each node declares about time. Holds, timelines, lookup stages and the waits of wall-clock windows are derived from it.

pub(crate) mod delays;

use std::sync::Arc;

use super::{Editor, NodeDefinition, Topology};
use crate::order::UNBOUNDED;
use crate::processor::NodeFactory;

pub use crate::order::Upstream;

/// How a node treats time. It has no default, so that a new operator cannot be added without one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timing {
    /// How far the timestamps of its results can be behind its input.
    pub delay: Delay,
    /// What ends its windows or waiting times.
    pub closing: ClosingRule,
    /// The keys of its clocks in the offset metadata.
    pub clocks: Vec<Arc<str>>,
    /// How it uses the stores of other nodes.
    pub lookups: Lookups,
    /// The records that it holds back.
    pub buffer: Buffer,
    /// Whether final results downstream wait for other inputs too.
    pub results: Results,
    /// The clocks of the joins' inputs that must all emit a window before the node's store may forget it.
    pub awaited_clocks: Vec<Arc<str>>,
    /// The stores upstream that must forward every update at once, in any order of processing.
    pub immediate_stores: Vec<Arc<str>>,
    /// The versioned table that it writes.
    pub versions: Option<Versions>,
    /// Which of its records it passes on under their own keys.
    pub forwards: Forwards,
}

/// Whether a key's later record reaches a node's children whenever an earlier one does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Forwards {
    /// Each record has one result, with its key.
    All,
    /// It passes on some of the records unchanged.
    Selected,
    /// Its results can have other keys, or depend on other records.
    Anything,
}

/// How a node's windows become final results.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Results {
    /// By themselves, or not at all.
    Separate,
    /// Together with those of other nodes, in a join or cogroup. They follow the watermark even after a delay without a bound.
    Combined,
}

/// A table that can be read as of an earlier time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Versions {
    /// The table's store.
    pub store: Arc<str>,
    /// How far back it can be read, in milliseconds.
    pub history_ms: i64,
}

/// How far the timestamps that a node forwards can be behind those that it receives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delay {
    /// It forwards a record's results while it processes that record, and has no timers.
    None,
    /// It forwards from timers or later records, at most this many milliseconds behind. `i64::MAX` means without a bound.
    UpTo(i64),
    /// It retries records through topics, whose delays add up to this many milliseconds. It has no timers.
    Retries(i64),
    /// It runs a user's processor that has not declared a delay.
    Undeclared,
    /// It forwards the records that its parent drops. They can have any timestamp, and the parent's buffer does not hold them.
    DroppedRecords,
}

/// What advances the clock that ends a node's windows or waiting times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClosingRule {
    /// No record can be too late for the node.
    Never,
    /// Its records and the watermark.
    EventTime,
    /// Also the wall clock.
    WallClock {
        /// How far the node's clock stays behind the wall clock.
        lag_ms: i64,
    },
}

/// How a node uses the stores of other nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lookups {
    /// It uses only the stores of its own operator.
    None,
    /// It reads the rows of tables. At equal source times, their updates are processed before its input.
    Tables,
    /// It reads the rows of time windows, whose updates get no such precedence.
    Windows,
    /// It searches the records of the other side of a stream join. Both sides follow one timeline.
    Partner,
    /// It runs a user's code, which can read or write any connected store.
    Unknown,
}

/// The records that a node holds back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Buffer {
    /// It holds none.
    None,
    /// It holds records until they are due. The [`EventTimer`](crate::processor::EventTimer) of `clock` reports the earliest.
    Timed {
        /// The key of the clock.
        clock: Arc<str>,
        /// The distance between the times at which records can be due, or 1 if that varies.
        step_ms: i64,
    },
    /// It can forward any record at any time, and does not report which.
    Unknown,
}

impl Timing {
    /// Describes a node that has no clock and holds no record back.
    #[must_use]
    pub const fn immediate(lookups: Lookups) -> Self {
        Timing {
            delay: Delay::None,
            closing: ClosingRule::Never,
            clocks: Vec::new(),
            lookups,
            buffer: Buffer::None,
            results: Results::Separate,
            awaited_clocks: Vec::new(),
            immediate_stores: Vec::new(),
            versions: None,
            forwards: Forwards::Anything,
        }
    }

    /// Describes a node without stores.
    #[must_use]
    pub fn stateless(forwards: Forwards) -> Self {
        Timing {
            forwards,
            ..Timing::immediate(Lookups::None)
        }
    }

    /// Describes a node that holds no record back, but compares timestamps with these clocks.
    #[must_use]
    pub fn clocked(clocks: Vec<Arc<str>>, lookups: Lookups) -> Self {
        Timing {
            closing: ClosingRule::EventTime,
            clocks,
            ..Timing::immediate(lookups)
        }
    }

    /// Describes a node that holds records for up to `delay_ms` by one clock.
    #[must_use]
    pub fn buffering(clock: Arc<str>, delay_ms: i64, step_ms: i64, lookups: Lookups) -> Self {
        Timing {
            delay: Delay::UpTo(delay_ms),
            closing: ClosingRule::EventTime,
            clocks: vec![Arc::clone(&clock)],
            buffer: Buffer::Timed { clock, step_ms },
            ..Timing::immediate(lookups)
        }
    }

    /// Describes a user's processor.
    #[must_use]
    pub fn of_processor(delay: Delay) -> Self {
        Timing {
            delay,
            buffer: Buffer::Unknown,
            ..Timing::immediate(Lookups::Unknown)
        }
    }

    /// Describes a node that forwards its parent's late or bad records.
    #[must_use]
    pub fn of_dropped_records() -> Self {
        Timing {
            delay: Delay::DroppedRecords,
            buffer: Buffer::Unknown,
            ..Timing::immediate(Lookups::None)
        }
    }
}

impl Delay {
    /// Returns the delay in milliseconds, or `i64::MAX` if it has no known bound.
    #[must_use]
    pub fn max_ms(self) -> i64 {
        match self {
            Delay::None => 0,
            Delay::UpTo(delay_ms) | Delay::Retries(delay_ms) => delay_ms,
            Delay::Undeclared | Delay::DroppedRecords => UNBOUNDED,
        }
    }
}

/// Adds a node that processes the records of `parents`, with its timing.
pub fn add_operator(
    topology: &mut Topology,
    name: &str,
    parents: &[&str],
    factory: Arc<dyn NodeFactory>,
    timing: Timing,
) {
    Editor::of(topology).add_processor(name, parents, factory);
    topology.timings.insert(name.into(), timing);
}

/// Returns what a node has declared.
#[must_use]
pub fn timing_of<'t>(topology: &'t Topology, node: &NodeDefinition) -> &'t Timing {
    topology.timing(node)
}

/// Returns the clocks that must all emit a window before `store` may forget it. See [`Timing::awaited_clocks`].
pub fn awaited_clocks<'t>(topology: &'t Topology, store: &'t str) -> impl Iterator<Item = &'t Arc<str>> {
    let users = topology.nodes.iter();
    let users = users.filter(move |node| node.stores.iter().any(|name| **name == *store));
    users.flat_map(|node| &topology.timing(node).awaited_clocks)
}

/// Declares that a failure in a node stops the application, because a grouped table would later subtract what it never added.
pub fn declare_unskippable(topology: &mut Topology, node: &str) {
    topology.unskippable.insert(node.into());
}

impl Topology {
    /// Declares that a node can forward timestamps up to `delay_ms` behind its own event time, because it buffers records.
    /// `i64::MAX` means that there is no bound. In event-time and log-time order, windows downstream close that much later.
    pub fn declare_delay(&mut self, node: &str, delay_ms: i64) -> &mut Self {
        let timing = self.timing_mut(node);
        timing.delay = Delay::UpTo(delay_ms);
        if timing.clocks.is_empty() {
            timing.buffer = Buffer::Unknown;
        }
        self
    }

    /// Declares that a node keeps a clock under `key` in the offset metadata.
    #[cfg(test)]
    pub(crate) fn declare_operator_clock(&mut self, node: &str, key: &str) -> &mut Self {
        let timing = self.timing_mut(node);
        timing.clocks.push(key.into());
        if timing.closing == ClosingRule::Never {
            timing.closing = ClosingRule::EventTime;
        }
        if timing.buffer == Buffer::Unknown {
            timing.buffer = Buffer::None;
        }
        self
    }

    fn timing_mut(&mut self, node: &str) -> &mut Timing {
        self.timings.entry(node.into()).or_insert_with(|| UNDECLARED.clone())
    }

    pub(crate) fn timing(&self, node: &NodeDefinition) -> &Timing {
        self.timings.get(&node.name).unwrap_or(&UNDECLARED)
    }

    /// Returns whether a node can forward records from a timer.
    pub(super) fn has_timers(&self, node: &NodeDefinition) -> bool {
        !matches!(self.timing(node).delay, Delay::None | Delay::Retries(_))
    }

    /// Returns whether a node writes its records to a topic or a store, or passes them to a user's processor.
    pub(crate) fn keeps_records(&self, node: &NodeDefinition) -> bool {
        match self.timing(node).lookups {
            // Sinks have this timing too.
            Lookups::Unknown => true,
            Lookups::None => !node.stores.is_empty(),
            Lookups::Tables | Lookups::Windows | Lookups::Partner => false,
        }
    }

    /// Returns whether a node's stores count as tables, which it writes or looks up.
    pub(super) fn uses_tables(&self, node: &NodeDefinition) -> bool {
        match self.timing(node).lookups {
            Lookups::None | Lookups::Tables | Lookups::Unknown => true,
            Lookups::Windows | Lookups::Partner => false,
        }
    }

    /// Returns whether a node needs every update of a store, so that its cache must not combine them.
    pub(crate) fn needs_every_update(&self, store: &Arc<str>) -> bool {
        let mut timings = self.timings.values();
        timings.any(|timing| timing.immediate_stores.contains(store))
    }

    /// Returns how far back a store can be read, if it is a versioned table's.
    pub(super) fn history_ms(&self, store: &str) -> Option<i64> {
        let mut tables = self.timings.values().filter_map(|timing| timing.versions.as_ref());
        Some(tables.find(|table| *table.store == *store)?.history_ms)
    }

    pub(crate) fn closes_by_wall_clock(&self) -> bool {
        let mut timings = self.timings.values();
        timings.any(|timing| matches!(timing.closing, ClosingRule::WallClock { .. }))
    }
}

/// The timing of sources and sinks, and of the nodes of [`Editor::add_processor`].
static UNDECLARED: Timing = Timing::immediate(Lookups::Unknown);
