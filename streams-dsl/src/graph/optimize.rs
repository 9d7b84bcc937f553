//! Rewrites the recorded graph before it becomes a topology. Sources of the same topics are merged and, with
//! `merge.repartition.topics`, so are repartitions downstream of the same key-changing step.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core::topology::AutoOffsetReset;

use super::{Graph, Kind, Lookups, NodeId, OneStoreJoin, Processor, Repartition, Timing};

/// The graph in work.
pub(super) struct Optimizer {
    pub(super) graph: Graph,
    /// The replaced nodes, each with its replacement.
    pub(super) merged: BTreeMap<NodeId, NodeId>,
}

impl Optimizer {
    pub(super) fn new(graph: Graph) -> Self {
        Optimizer {
            graph,
            merged: BTreeMap::new(),
        }
    }

    /// Merges sources of the same set of topics into the first of them (`mergeDuplicateSourceNodes`).
    pub(super) fn merge_equal_sources(&mut self) {
        let mut first: BTreeMap<(bool, BTreeSet<String>), NodeId> = BTreeMap::new();
        for at in 0..self.graph.nodes.len() {
            let id = NodeId(at);
            let Some(Kind::Source(source)) = self.graph.node(id).map(|node| &node.kind) else {
                continue;
            };
            let topics = source.names().map(str::to_owned).collect();
            let topics = (source.pattern.is_some(), topics);
            let (types, reset) = (source.types, source.reset);
            match first.get(&topics).copied() {
                None => {
                    first.insert(topics, id);
                }
                Some(main) => {
                    self.check_types(main, types);
                    self.check_resets(main, reset);
                    self.replace(id, main);
                }
            }
        }
        let gone: Vec<NodeId> = self.merged.keys().copied().collect();
        for id in gone {
            self.remove(id);
        }
    }

    fn check_types(&mut self, main: NodeId, other: (std::any::TypeId, &'static str)) {
        let Some(Kind::Source(source)) = self.graph.node(main).map(|node| &node.kind) else {
            return;
        };
        if source.types.0 != other.0 {
            let topics: Vec<&str> = source.names().collect();
            let sentence = format!(
                "topic {} is read as both {} and {}; read it once with one type, then map the records",
                topics.join(", "),
                source.types.1,
                other.1
            );
            self.graph.found(sentence);
        }
    }

    fn check_resets(&mut self, main: NodeId, other: AutoOffsetReset) {
        let Some(Kind::Source(source)) = self.graph.node(main).map(|node| &node.kind) else {
            return;
        };
        if source.reset != other {
            let topics: Vec<&str> = source.names().collect();
            let sentence = format!(
                "topic {} is read with conflicting offset reset policies, {:?} and {other:?}; use the same policy for \
                 both",
                topics.join(", "),
                source.reset
            );
            self.graph.found(sentence);
        }
    }

    /// Moves the children of `old` to `new`, keeping the order of their parents.
    fn replace(&mut self, old: NodeId, new: NodeId) {
        for node in &mut self.graph.nodes {
            for parent in &mut node.parents {
                if *parent == old {
                    *parent = new;
                }
            }
        }
        self.merged.insert(old, new);
    }

    /// Removes a node by making it its own parent, so that it is never ready to be written.
    fn remove(&mut self, id: NodeId) {
        if let Some(node) = self.graph.node_mut(id) {
            node.parents = vec![id];
        }
    }

    /// Joins of a stream with itself need one store only (`rewriteSingleStoreSelfJoin`).
    pub(super) fn join_on_one_store(&mut self) {
        let joins: Vec<(NodeId, Arc<OneStoreJoin>)> = self
            .graph
            .nodes
            .iter()
            .enumerate()
            .filter_map(|(at, node)| Some((NodeId(at), Arc::clone(node.one_store_join.as_ref()?))))
            .collect();
        for (merge, join) in joins {
            if !self.is_self_join(&join) {
                continue;
            }
            let [this, other] = join.windowed;
            if let Some(node) = self.graph.node_mut(merge) {
                node.parents = vec![this];
                let timing = Timing::immediate(Lookups::Partner);
                node.kind = Processor::using(Arc::clone(&join.factory), vec![Arc::clone(&join.store)], timing);
            }
            if let Some(Kind::Processor(storing)) = self.graph.node_mut(this).map(|node| &mut node.kind) {
                storing.factory = Arc::clone(&join.storing);
            }
            // The right side's late records are the left side's.
            self.replace(other, this);
            for gone in [other, join.joins[0], join.joins[1]] {
                self.remove(gone);
            }
            self.graph
                .stores
                .retain(|store| join.shared.as_deref() != Some(&*store.spec.name));
        }
    }

    /// Returns whether both sides read the same node (`InternalStreamsBuilder.rewriteSingleStoreSelfJoin`).
    fn is_self_join(&self, join: &OneStoreJoin) -> bool {
        let [left, right] = join.windowed.map(|side| {
            self.graph
                .node(side)
                .map(|node| node.parents.as_slice())
                .unwrap_or_default()
        });
        left.len() == 1 && left == right
    }

    /// Merges the repartitions downstream of each key-changing step into one directly after it, named like the first
    /// (`maybeOptimizeRepartitionOperations`).
    pub(super) fn merge_repartitions(&mut self) {
        for (changer, repartitions) in self.repartitions_by_changer() {
            let first = repartitions
                .first()
                .and_then(|id| self.graph.node(*id))
                .map(|node| node.kind.clone());
            let Some(Kind::Repartition(first)) = first else {
                continue;
            };
            self.merge_below(changer, *first, &repartitions);
        }
    }

    fn merge_below(&mut self, changer: NodeId, first: Repartition, repartitions: &[NodeId]) {
        let names = self.graph.names.repartition(&first.topic);
        let single = Repartition {
            topic: names.topic.into(),
            sink_name: names.sink.into(),
            filter: first.filter.map(|(_, make)| (names.filter.into(), make)),
            ..first
        };
        let below: Vec<NodeId> = repartitions
            .iter()
            .filter_map(|id| self.step_below(changer, *id))
            .collect();
        let merged = self
            .graph
            .add(names.source, &[changer], Kind::Repartition(Box::new(single)));
        let priority = self.graph.node(changer).map_or(0, |node| node.priority);
        if let Some(node) = self.graph.node_mut(merged) {
            node.priority = priority;
        }
        for id in below {
            if let Some(node) = self.graph.node_mut(id) {
                for parent in &mut node.parents {
                    if *parent == changer {
                        *parent = merged;
                    }
                }
            }
        }
        for id in repartitions {
            let above = self.graph.node(*id).and_then(|node| node.parents.first().copied());
            if let Some(above) = above {
                self.replace(*id, above);
            }
            self.merged.insert(*id, merged);
            self.remove(*id);
        }
    }

    /// Returns the optimizable repartitions by the key-changing step that they can move up to, both in call order.
    fn repartitions_by_changer(&self) -> BTreeMap<NodeId, Vec<NodeId>> {
        let mut found: BTreeMap<NodeId, Vec<NodeId>> = BTreeMap::new();
        for (at, node) in self.graph.nodes.iter().enumerate() {
            let optimizable = matches!(&node.kind, Kind::Repartition(repartition) if repartition.optimizable);
            if let Some(changer) = optimizable.then(|| self.changer_above(NodeId(at))).flatten() {
                found.entry(changer).or_default().push(NodeId(at));
            }
        }
        found
    }

    /// Returns the nearest upstream key-changing step, unless a value-changing step is in between. Downstream of a
    /// merge the keys come from several steps, so the merge itself counts as the key-changing step if every path up
    /// from it ends at one.
    fn changer_above(&self, id: NodeId) -> Option<NodeId> {
        let mut at = id;
        loop {
            let node = self.graph.node(at)?;
            let [parent] = node.parents.as_slice() else { return None };
            let above = self.graph.node(*parent)?;
            if above.flags.key_changing {
                return Some(*parent);
            }
            if above.flags.merge {
                let all_change = above.parents.iter().all(|way| self.is_or_follows_changer(*way));
                return all_change.then_some(*parent);
            }
            if above.flags.value_changing {
                return None;
            }
            at = *parent;
        }
    }

    fn is_or_follows_changer(&self, id: NodeId) -> bool {
        self.graph.node(id).is_some_and(|node| node.flags.key_changing) || self.changer_above(id).is_some()
    }

    /// Returns the child of `changer` on the path to `id`, which may be `id` itself.
    fn step_below(&self, changer: NodeId, id: NodeId) -> Option<NodeId> {
        let mut at = id;
        while let Some(node) = self.graph.node(at) {
            if node.parents.contains(&changer) {
                return Some(at);
            }
            at = *node.parents.first()?;
        }
        None
    }
}
