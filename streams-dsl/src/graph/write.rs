//! From the recorded steps to a topology, in Java's order (`InternalStreamsBuilder.buildAndOptimizeTopology`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_core::stores::expiry_store_name;
use streams_core::topology::timing::{Delay, Forwards, Versions, add_operator};
use streams_core::topology::{
    AutoOffsetReset, Editor, SinkTopic, SourceTopic, Topology, TopologyConfig, TopologyError,
};
use streams_core::topology::{Refusal, StoreDefinition, attach};
use streams_state::StoreKind;

use super::optimize::Optimizer;
use super::{Graph, GraphNode, Kind, Lookups, NodeId, Repartition, Suppression, TableSource, Timing};

impl Graph {
    /// Returns the topology, or all its problems. Works on a copy, so building twice gives the same result.
    pub(crate) fn build(&self, config: TopologyConfig) -> Result<Topology, TopologyError> {
        let optimization = config.optimization;
        let mut optimizer = Optimizer::new(self.clone());
        optimizer.merge_equal_sources();
        if optimization.merge_repartition_topics {
            optimizer.merge_repartitions();
        }
        // This runs afterwards, because the two sides of a repartitioned self join may only now have been merged.
        if optimization.single_store_self_join {
            optimizer.join_on_one_store();
        }
        let Optimizer { mut graph, merged } = optimizer;
        graph.add_expiries();
        graph.name_cogroup_topics(&merged);
        graph.register_readers();
        graph.watch_silent_inputs();
        graph.assign_roles();
        graph.declare_store_roles();
        let mut topology = Topology::new();
        Editor::of(&mut topology).built_with(config);
        graph.declare_final_results(&mut topology);
        graph.protect_grouped_tables(&mut topology);
        for store in std::mem::take(&mut graph.stores) {
            Editor::of(&mut topology).add_store(store.by(&config));
        }
        for id in graph.build_order() {
            graph.write(&mut topology, id, config);
        }
        for group in &graph.copartitions {
            Editor::of(&mut topology).copartition(graph.topics_of(group, &merged));
        }
        graph.write_joins(&mut topology, &merged);
        graph.refuse_unreachable_revisions();
        graph.refuse_open_choices(&mut topology);
        let mut findings = std::mem::take(&mut graph.findings);
        if config.explicit_names {
            findings.extend(super::explicit_names::unnamed(&topology));
        }
        match topology.validate() {
            Err(TopologyError::Several(more)) => findings.extend(more),
            Err(one) => findings.push(one),
            Ok(()) => {}
        }
        match findings.len() {
            0 => Ok(topology),
            1 => Err(findings.remove(0)),
            _ => Err(TopologyError::Several(findings)),
        }
    }

    fn refuse_open_choices(&self, topology: &mut Topology) {
        let mut messages = BTreeSet::from_iter(self.refusals.iter().cloned());
        for node in &self.nodes {
            if let Some(choice) = node.flags.open_choice {
                messages.insert(format!("{} {choice}", node.name));
            }
        }
        for message in messages {
            attach(topology, Arc::new(Refusal { message, only_in: None }));
        }
    }

    /// Returns the nodes by priority, each after all of its parents.
    fn build_order(&self) -> Vec<NodeId> {
        let mut order = Vec::new();
        let mut written = vec![false; self.nodes.len()];
        let is_written = |written: &[bool], id: &NodeId| written.get(id.0).copied().unwrap_or(true);
        loop {
            let ready = self.nodes.iter().enumerate().filter(|(at, node)| {
                !is_written(&written, &NodeId(*at)) && node.parents.iter().all(|parent| is_written(&written, parent))
            });
            let Some((at, _)) = ready.min_by_key(|(_, node)| node.priority) else {
                return order;
            };
            if let Some(done) = written.get_mut(at) {
                *done = true;
            }
            order.push(NodeId(at));
        }
    }

    fn write(&self, topology: &mut Topology, id: NodeId, config: TopologyConfig) {
        let Some(node) = self.node(id) else { return };
        let parents: Vec<Arc<str>> = node.parents.iter().map(|parent| self.name(*parent)).collect();
        let parents: Vec<&str> = parents.iter().map(|name| &**name).collect();
        let name = &*node.name;
        match &node.kind {
            Kind::Source(source) => match &source.pattern {
                Some(pattern) => {
                    Editor::of(topology).add_pattern_source(
                        name,
                        pattern.clone(),
                        source.reset,
                        Arc::clone(&source.factory),
                    );
                }
                None => {
                    let topics = source.topics.iter().map(|topic| SourceTopic::external(topic)).collect();
                    Editor::of(topology).add_source(name, topics, source.reset, Arc::clone(&source.factory));
                }
            },
            Kind::Processor(processor) => {
                let factory = Arc::clone(&processor.factory);
                let own_store = processor.store.as_ref().filter(|_| processor.materialized);
                let timing = Timing {
                    versions: own_store.and_then(versions_of),
                    ..Timing::clone(&processor.timing)
                };
                add_operator(topology, name, &parents, factory, timing);
                if let Some(store) = own_store {
                    Editor::of(topology).add_store(store.clone().by(&config));
                    Editor::of(topology).connect_store(name, &store.spec.name);
                }
                for store in &processor.uses {
                    Editor::of(topology).connect_store(name, store);
                }
            }
            Kind::Sink { topic, factory } => {
                Editor::of(topology).add_sink(name, &parents, topic.clone(), Arc::clone(factory));
            }
            Kind::Repartition(repartition) => self.write_repartition(topology, id, node, repartition, &parents),
            Kind::RetryTier(tier) => {
                Editor::of(topology).repartition_topic(&tier.topic, None);
                let topics = vec![SourceTopic::internal(&tier.topic)];
                Editor::of(topology).add_source(name, topics, AutoOffsetReset::Earliest, Arc::clone(&tier.source));
            }
            Kind::TableSource(table) => write_table(topology, name, table, config),
            Kind::GlobalTable(table) => {
                let source = (&*table.source_name, Arc::clone(&table.source));
                let processor = (name, Arc::clone(&table.factory));
                Editor::of(topology).add_global_store(table.store.clone().by(&config), &table.topic, source, processor);
            }
        }
    }

    /// Writes the filter, sink and source. Null keys are filtered out unless a downstream step accepts them.
    fn write_repartition(
        &self,
        topology: &mut Topology,
        id: NodeId,
        node: &GraphNode,
        repartition: &Repartition,
        parents: &[&str],
    ) {
        let topic = SourceTopic::internal(&repartition.topic);
        Editor::of(topology).repartition_topic(&repartition.topic, repartition.partitions);
        let (sink, to) = (Arc::clone(&repartition.sink), SinkTopic::Static(topic.clone()));
        match &repartition.filter {
            Some((name, make)) => {
                let filter = make(self.takes_null_keys_below(id));
                add_operator(topology, name, parents, filter, Timing::stateless(Forwards::All));
                Editor::of(topology).add_sink(&repartition.sink_name, &[name], to, sink);
            }
            None => {
                Editor::of(topology).add_sink(&repartition.sink_name, parents, to, sink);
            }
        }
        let reset = AutoOffsetReset::Earliest;
        Editor::of(topology).add_source(&node.name, vec![topic], reset, Arc::clone(&repartition.source));
    }

    /// Returns the distance between the times at which the windows of a table close, or 1 if that varies.
    pub(crate) fn window_step_ms(&self, id: NodeId) -> i64 {
        let Some(node) = self.node(id) else { return 1 };
        let keeps_windows = node.flags.is_row_function || node.flags.suppression == Some(Suppression::WindowClose);
        match node.parents.first() {
            Some(parent) if keeps_windows => self.window_step_ms(*parent),
            _ => node.flags.windows.map_or(1, |windows| windows.step_ms),
        }
    }

    /// Returns the longest span of the windows in a node's keys: those of the nearest aggregation on each path to it.
    pub(crate) fn window_span_ms(&self, id: NodeId) -> i64 {
        let (mut seen, mut pending, mut span_ms) = (vec![id], vec![id], 0);
        while let Some(node) = pending.pop().and_then(|id| self.node(id)) {
            if let Some(windows) = node.flags.windows {
                span_ms = windows.span_ms.max(span_ms);
                continue;
            }
            pending.extend(node.parents.iter().filter(|parent| !seen.contains(parent)));
            seen.extend(&node.parents);
        }
        span_ms
    }

    pub(super) fn children(&self, id: NodeId) -> impl Iterator<Item = NodeId> {
        self.nodes
            .iter()
            .enumerate()
            .filter(move |(_, node)| node.parents.contains(&id))
            .map(|(at, _)| NodeId(at))
    }

    fn takes_null_keys_below(&self, id: NodeId) -> bool {
        let mut seen = vec![id];
        let mut at = 0;
        while let Some(node) = seen.get(at).copied() {
            at += 1;
            for child in self.children(node) {
                if self.node(child).is_some_and(|child| child.flags.takes_null_keys) {
                    return true;
                }
                if !seen.contains(&child) {
                    seen.push(child);
                }
            }
        }
        false
    }

    /// Returns the distinct topics that a group of sources reads.
    pub(super) fn topics_of(&self, sources: &[NodeId], merged: &BTreeMap<NodeId, NodeId>) -> Vec<SourceTopic> {
        let mut topics = Vec::new();
        for id in sources {
            let Some(node) = self.node(*merged.get(id).unwrap_or(id)) else {
                continue;
            };
            let read = match &node.kind {
                Kind::Source(source) => source.names().map(SourceTopic::external).collect(),
                Kind::TableSource(table) => vec![SourceTopic::external(&table.topic)],
                Kind::Repartition(repartition) => vec![SourceTopic::internal(&repartition.topic)],
                Kind::RetryTier(tier) => vec![SourceTopic::internal(&tier.topic)],
                Kind::Processor(_) | Kind::Sink { .. } | Kind::GlobalTable(_) => Vec::new(),
            };
            for topic in read {
                if !topics.contains(&topic) {
                    topics.push(topic);
                }
            }
        }
        topics
    }
}

fn versions_of(table: &StoreDefinition) -> Option<Versions> {
    match table.spec.kind {
        StoreKind::Versioned {
            history_retention_ms, ..
        } => Some(Versions {
            store: table.spec.name.as_str().into(),
            history_ms: history_retention_ms,
        }),
        _ => None,
    }
}

fn write_table(topology: &mut Topology, name: &str, table: &TableSource, config: TopologyConfig) {
    let topics = vec![SourceTopic::external(&table.topic)];
    Editor::of(topology).add_source(&table.source_name, topics, table.reset, Arc::clone(&table.source));
    let mut timing = Timing::immediate(Lookups::None);
    if table.materialized {
        timing.versions = versions_of(&table.store);
    }
    let expires = table.store.factory.ttl_ms().is_some();
    if expires {
        timing.delay = Delay::UpTo(0);
    }
    add_operator(
        topology,
        name,
        &[&table.source_name],
        Arc::clone(&table.factory),
        timing,
    );
    if !table.materialized {
        return;
    }
    let mut store = table.store.clone().by(&config);
    // The source topic has no tombstones for expired rows.
    if config.optimization.reuse_source_topics && !table.is_scheduled && !expires {
        store.changelog = store.changelog.map(|changelog| changelog.in_source_topic(&table.topic));
    }
    let store_name = store.spec.name.clone();
    Editor::of(topology).add_store(store);
    Editor::of(topology).connect_store(name, &store_name);
    if expires {
        Editor::of(topology).connect_store(name, &expiry_store_name(&store_name));
    }
}
