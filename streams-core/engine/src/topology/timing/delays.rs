//! Sums the declared delays upstream of each node.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Buffer, ClosingRule, Delay, Results};
use crate::codec::MetadataKey;
use crate::config::ProcessingOrder;
use crate::order::{Hold, Holder, UNBOUNDED, Upstream};
use crate::topology::{NodeDefinition, NodeKind, SinkTopic, SourceTopic, Topology};

/// The clock that delays are measured against.
#[derive(Clone, Copy)]
pub(crate) enum Reference<'a> {
    /// Source time, which passes only through ordered repartition topics.
    SourceTime {
        /// The repartition topics that are not ordered.
        cyclic: &'a BTreeSet<SourceTopic>,
    },
    /// The wall clock, for which a delay counts across every topic.
    WallClock,
}

/// Follows the records upstream, and remembers the sums.
pub(crate) struct Delays<'t> {
    topology: &'t Topology,
    reference: Reference<'t>,
    known: BTreeMap<&'t str, Hold>,
}

impl<'t> Delays<'t> {
    pub(crate) fn new(topology: &'t Topology, reference: Reference<'t>) -> Self {
        Delays {
            topology,
            reference,
            known: BTreeMap::new(),
        }
    }

    /// Returns how far the timestamps of a node's input can be behind the reference.
    pub(crate) fn hold(&mut self, node: &'t NodeDefinition) -> Hold {
        if let Some(hold) = self.known.get(&*node.name) {
            return *hold;
        }
        // A cycle ends here.
        self.known.insert(&node.name, Hold::default());
        let mut hold = Hold {
            declared_ms: 0,
            is_unbounded: self.reads_cycle(node),
        };
        for feeder in self.feeders(node) {
            let delay_ms = self.topology.timing(feeder).delay.max_ms();
            hold = hold.max(self.hold(feeder).after(delay_ms));
        }
        self.known.insert(&node.name, hold);
        hold
    }

    /// Returns the bounded delays upstream of a node, by their keys in the offset metadata.
    pub(crate) fn entries(&self, node: &'t NodeDefinition) -> BTreeMap<String, i64> {
        let mut entries = BTreeMap::new();
        for ancestor in self.ancestors(node).into_values() {
            let delay_ms = match self.topology.timing(ancestor).delay {
                Delay::UpTo(delay_ms) | Delay::Retries(delay_ms) if delay_ms != UNBOUNDED => delay_ms,
                _ => continue,
            };
            // A deploy can renumber nodes, but not stores.
            let key = MetadataKey::UpstreamDelay.with(ancestor.stores.first().unwrap_or(&ancestor.name));
            let sum_ms: &mut i64 = entries.entry(key).or_default();
            *sum_ms = sum_ms.saturating_add(delay_ms);
        }
        entries
    }

    /// Returns the nodes whose records can reach `node`, by name.
    pub(crate) fn ancestors(&self, node: &'t NodeDefinition) -> BTreeMap<&'t str, &'t NodeDefinition> {
        let (mut seen, mut pending) = (BTreeMap::new(), vec![node]);
        while let Some(next) = pending.pop() {
            for feeder in self.feeders(next) {
                if seen.insert(&*feeder.name, feeder).is_none() {
                    pending.push(feeder);
                }
            }
        }
        seen
    }

    /// Returns the nodes whose output a node receives, directly or through a topic.
    fn feeders(&self, node: &NodeDefinition) -> Vec<&'t NodeDefinition> {
        // The hold of dropped records has no bound in any case. A wall-clock window need not wait for their parent.
        let skips_parents =
            matches!(self.reference, Reference::WallClock) && self.topology.timing(node).delay == Delay::DroppedRecords;
        let mut feeders = Vec::new();
        for other in &self.topology.nodes {
            if !node.parents.contains(&other.name) && !self.is_linked_by_topic(other, node) {
                continue;
            }
            if skips_parents {
                feeders.extend(self.feeders(other));
            } else {
                feeders.push(other);
            }
        }
        feeders
    }

    fn is_linked_by_topic(&self, sink: &NodeDefinition, source: &NodeDefinition) -> bool {
        let NodeKind::Source { topics, pattern, .. } = &source.kind else {
            return false;
        };
        let NodeKind::Sink {
            topic: SinkTopic::Static(topic),
            ..
        } = &sink.kind
        else {
            return false;
        };
        if source.reads_retries() {
            return false;
        }
        match (self.reference, pattern) {
            (Reference::SourceTime { cyclic }, _) => {
                topic.internal && topics.contains(topic) && !cyclic.contains(topic)
            }
            (Reference::WallClock, Some(pattern)) => !topic.internal && pattern.matches(&topic.name),
            (Reference::WallClock, None) => topics.contains(topic),
        }
    }

    /// Returns whether a node reads a cycle whose delay is unknown. A retry step declares that of its topics.
    fn reads_cycle(&self, node: &NodeDefinition) -> bool {
        match (self.reference, &node.kind) {
            (Reference::SourceTime { cyclic }, NodeKind::Source { topics, .. }) => {
                !node.reads_retries() && topics.iter().any(|topic| cyclic.contains(topic))
            }
            _ => false,
        }
    }
}

impl NodeDefinition {
    pub(in crate::topology) fn reads_retries(&self) -> bool {
        matches!(&self.kind, NodeKind::Source { factory, .. } if factory.is_delayed())
    }
}

impl Topology {
    /// Returns what each window that closes by the wall clock waits for, by node name.
    pub(crate) fn wall_clock_waits(&self) -> BTreeMap<Arc<str>, Upstream> {
        let mut waits = BTreeMap::new();
        for node in &self.nodes {
            let closes_when_silent =
                self.time.order == ProcessingOrder::Arrival && self.timing(node).results == Results::Combined;
            if closes_when_silent || matches!(self.timing(node).closing, ClosingRule::WallClock { .. }) {
                waits.insert(Arc::clone(&node.name), self.upstream_of(node));
            }
        }
        waits
    }

    fn upstream_of(&self, window: &NodeDefinition) -> Upstream {
        let mut delays = Delays::new(self, Reference::WallClock);
        let mut upstream = Upstream {
            delay_ms: delays.hold(window).declared_ms,
            ..Upstream::default()
        };
        for node in delays.ancestors(window).into_values() {
            let timing = self.timing(node);
            let Buffer::Timed { clock, step_ms } = &timing.buffer else {
                continue;
            };
            let delay_ms = timing.delay.max_ms();
            // Operators on a cycle would wait for each other.
            if !(1..UNBOUNDED).contains(&delay_ms) || delays.ancestors(node).contains_key(&*window.name) {
                continue;
            }
            if let ClosingRule::WallClock { lag_ms } = timing.closing {
                upstream.wall_lag_ms = upstream.wall_lag_ms.max(lag_ms);
            }
            let holder = Holder {
                clock: Arc::clone(clock),
                delay_ms,
                step_ms: *step_ms,
            };
            upstream.holders.insert(Arc::clone(&node.name), holder);
        }
        upstream
    }
}
