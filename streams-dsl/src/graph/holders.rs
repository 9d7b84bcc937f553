//! Finds the operators that buffer records upstream of windows that close by the wall clock.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core::__private::{Buffer, Holder};
use streams_core::topology::SinkTopic;
use streams_state::StoreKind;

use super::{Graph, GraphNode, Kind, NodeId, Suppression};

/// The operators that buffer records upstream of a node, and their delays.
#[derive(Clone, Default)]
pub(crate) struct Upstream {
    /// The sum of the bounded delays on the slowest path.
    pub(crate) delay_ms: i64,
    /// How far behind the wall clock an upstream window can close.
    pub(crate) wall_lag_ms: i64,
    pub(crate) holders: BTreeMap<NodeId, Holder>,
}

impl Graph {
    pub(super) fn upstream_of(&self, id: NodeId) -> Upstream {
        let mut upstream = Upstream {
            delay_ms: self.input_delay_ms(id, &mut BTreeMap::new()),
            ..Upstream::default()
        };
        for ancestor in self.ancestors(id) {
            // Operators on a cycle would wait for each other.
            if let Some(node) = self.node(ancestor)
                && let Some(holder) = self.holder(node)
                && !self.ancestors(ancestor).contains(&id)
            {
                upstream.wall_lag_ms = upstream.wall_lag_ms.max(node.flags.wall_lag_ms.unwrap_or(0));
                upstream.holders.insert(ancestor, holder);
            }
        }
        upstream
    }

    fn holder(&self, node: &GraphNode) -> Option<Holder> {
        let processor = node.processor()?;
        let buffer = match &processor.store {
            None => Buffer::Unmatched,
            Some(store) if store.spec.kind == StoreKind::KeyValue && !store.factory.is_suppress_buffer() => {
                Buffer::JoinGrace
            }
            Some(_) => Buffer::Rows,
        };
        Some(Holder {
            clock: Arc::clone(processor.clocks.first().filter(|_| !node.flags.is_processor)?),
            delay_ms: bounded_delay_ms(node)?,
            step_ms: self.window_step_ms(node).unwrap_or(1),
            buffer,
        })
    }

    fn window_step_ms(&self, node: &GraphNode) -> Option<i64> {
        if node.flags.is_row_function || node.flags.suppression == Some(Suppression::WindowClose) {
            return self.window_step_ms(self.node(*node.parents.first()?)?);
        }
        node.flags.window_step_ms
    }

    fn input_delay_ms(&self, id: NodeId, known: &mut BTreeMap<NodeId, i64>) -> i64 {
        if let Some(delay_ms) = known.get(&id) {
            return *delay_ms;
        }
        // A cycle ends here.
        known.insert(id, 0);
        let mut delay_ms = 0;
        for feeder in self.feeders(id) {
            let own_ms = self.node(feeder).and_then(bounded_delay_ms).unwrap_or(0);
            delay_ms = delay_ms.max(self.input_delay_ms(feeder, known).saturating_add(own_ms));
        }
        known.insert(id, delay_ms);
        delay_ms
    }

    fn ancestors(&self, id: NodeId) -> BTreeSet<NodeId> {
        let (mut seen, mut pending) = (BTreeSet::new(), vec![id]);
        while let Some(next) = pending.pop() {
            pending.extend(self.feeders(next).into_iter().filter(|feeder| seen.insert(*feeder)));
        }
        seen
    }

    /// Returns the nodes whose output a node receives, directly or through a topic.
    fn feeders(&self, id: NodeId) -> Vec<NodeId> {
        let Some(node) = self.node(id) else { return Vec::new() };
        if node.flags.takes_dropped_records {
            return node.parents.iter().flat_map(|parent| self.feeders(*parent)).collect();
        }
        let mut feeders = node.parents.clone();
        for (at, other) in self.nodes.iter().enumerate() {
            if let Kind::Sink {
                topic: SinkTopic::Static(topic),
                ..
            } = &other.kind
                && !topic.internal
                && reads(node, &topic.name)
            {
                feeders.push(NodeId(at));
            }
        }
        feeders
    }
}

fn bounded_delay_ms(node: &GraphNode) -> Option<i64> {
    node.flags.delay_ms.filter(|delay_ms| (1..i64::MAX).contains(delay_ms))
}

fn reads(node: &GraphNode, topic: &str) -> bool {
    match &node.kind {
        Kind::Source(source) => match &source.pattern {
            Some(pattern) => pattern.matches(topic),
            None => source.topics.iter().any(|read| **read == *topic),
        },
        Kind::TableSource(table) => *table.topic == *topic,
        _ => false,
    }
}
