//! Separates the inputs of windows from the other inputs of their tasks, so that only its own inputs close a window.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{read_topics, written_topic};
use crate::order::{OrderPlan, Timeline, Timelines};
use crate::topology::timing::{Buffer, Lookups};
use crate::topology::{NodeDefinition, Topology, TopologyPlan};

/// Indexes into [`Flow::nodes`].
type Nodes = BTreeSet<usize>;

#[derive(Clone, Copy)]
struct Edge {
    from: usize,
    to: usize,
}

/// The way of the records through the topology. Each node comes after those that it receives records from.
struct Flow<'t> {
    topology: &'t Topology,
    plan: &'t TopologyPlan,
    order: &'t OrderPlan,
    nodes: Vec<&'t NodeDefinition>,
    /// From parents to children, sorted by child.
    local_edges: Vec<Edge>,
    /// The same, and from the sinks of ordered topics to their sources.
    edges: Vec<Edge>,
}

/// The nodes of all timelines.
#[derive(Default, PartialEq)]
struct Roles {
    members: Nodes,
    /// Their watermarks and timers follow the timeline. Those of the other members stay with the task.
    followers: Nodes,
    /// They run when a follower's timer fires, which can be long after the task has passed its time.
    deferred: Nodes,
}

impl Topology {
    pub(super) fn timelines(&self, plan: &TopologyPlan, order: &OrderPlan) -> Timelines {
        let flow = Flow::new(self, plan, order);
        let roles = flow.roles();
        let mut timelines = Timelines::default();
        for (number, part) in flow.parts(&roles).iter().enumerate() {
            if flow.has_other_inputs(part) {
                flow.add(Timeline::Own(number), part, &roles, &mut timelines);
            }
        }
        for (node, timing) in &self.timings {
            let timeline = timelines.of_node(node);
            for clock in &timing.clocks {
                timelines.clocks.insert(Arc::clone(clock), timeline);
            }
        }
        timelines
    }
}

impl<'t> Flow<'t> {
    fn new(topology: &'t Topology, plan: &'t TopologyPlan, order: &'t OrderPlan) -> Self {
        let nodes = topology.in_order(plan, &order.subtopologies);
        let (mut local_edges, mut edges) = (Vec::new(), Vec::new());
        for (to, node) in nodes.iter().enumerate() {
            let topics = Vec::from_iter(read_topics(node, plan).filter(|topic| order.ordered_topics.contains(topic)));
            for (from, earlier) in nodes.iter().enumerate().take(to) {
                if node.parents.contains(&earlier.name) {
                    local_edges.push(Edge { from, to });
                    edges.push(Edge { from, to });
                } else if written_topic(earlier, plan).is_some_and(|topic| topics.contains(&topic)) {
                    edges.push(Edge { from, to });
                }
            }
        }
        Flow {
            topology,
            plan,
            order,
            nodes,
            local_edges,
            edges,
        }
    }

    fn select(&self, is_chosen: impl Fn(&NodeDefinition) -> bool) -> Nodes {
        let chosen = self.nodes.iter().enumerate().filter(|(_, node)| is_chosen(node));
        chosen.map(|(at, _)| at).collect()
    }

    fn definitions(&self, nodes: &Nodes) -> Vec<&'t NodeDefinition> {
        nodes.iter().filter_map(|at| self.nodes.get(*at).copied()).collect()
    }

    fn topics_read_by(&self, nodes: &Nodes) -> BTreeSet<Arc<str>> {
        let nodes = self.definitions(nodes).into_iter();
        nodes.flat_map(|node| read_topics(node, self.plan)).collect()
    }

    fn has_clock(&self, node: &NodeDefinition) -> bool {
        !self.topology.timing(node).clocks.is_empty()
    }

    fn is_processor(&self, node: &NodeDefinition) -> bool {
        self.topology.timing(node).buffer == Buffer::Unknown
    }

    fn roles(&self) -> Roles {
        let operators = self.select(|node| self.has_clock(node));
        let delaying = self.select(|node| self.topology.has_timers(node));
        let is_ordered = |topic: Arc<str>| self.order.ordered_topics.contains(&topic);
        let sinks = self.select(|node| written_topic(node, self.plan).is_some_and(is_ordered));
        let order_sensitive = &sinks | &self.select(|node| self.topology.has_timers(node) || !node.stores.is_empty());
        let mut roles = Roles::default();
        loop {
            let mut followers = &operators | &(&roles.deferred & &order_sensitive);
            let mut members = followers.clone();
            for edge in self.store_edges(&roles) {
                members.insert(edge.to);
            }
            let members = with_ancestors(members, &self.edges);
            // A topic's source times must all come from one timeline.
            followers.extend(with_ancestors(&members & &sinks, &self.local_edges));
            let deferred = with_descendants(&followers & &delaying, &self.edges);
            let next = Roles {
                members,
                followers,
                deferred,
            };
            if next == roles {
                return roles;
            }
            roles = next;
        }
    }

    /// Returns edges from the owner of a store to the users that must share its timeline: the sides of a stream join or cogroup,
    /// and the readers of deferred results. Those readers could otherwise only wait for as long as the owner's input is quiet.
    fn store_edges(&self, roles: &Roles) -> Vec<Edge> {
        let operators = self.select(|node| self.has_clock(node));
        let mut edges = Vec::new();
        for name in self.topology.stores.keys() {
            let users = self.select(|node| node.stores.contains(name));
            let Some(owner) = self.owner_of(name) else { continue };
            let is_partner = |user: &&NodeDefinition| self.topology.timing(user).lookups == Lookups::Partner;
            let is_join = self.definitions(&users).iter().any(is_partner);
            if is_join || roles.deferred.contains(&owner) {
                edges.extend(users.iter().map(|user| Edge { from: owner, to: *user }));
            } else if operators.contains(&owner) {
                edges.extend(
                    users
                        .intersection(&operators)
                        .map(|user| Edge { from: owner, to: *user }),
                );
            }
        }
        edges
    }

    /// Splits the members into connected parts.
    fn parts(&self, roles: &Roles) -> Vec<Nodes> {
        let mut parts = Vec::from_iter(roles.members.iter().map(|member| Nodes::from([*member])));
        for edge in self.edges.iter().chain(&self.store_edges(roles)) {
            if roles.members.contains(&edge.to) {
                let touched = parts.extract_if(.., |part| part.contains(&edge.from) || part.contains(&edge.to));
                let joined = touched.flatten().collect();
                parts.push(joined);
            }
        }
        parts
    }

    /// Returns whether the tasks that are connected to a part read an input topic that does not belong to it.
    fn has_other_inputs(&self, part: &Nodes) -> bool {
        let own = self.topics_read_by(part);
        let mut groups: BTreeMap<u32, BTreeSet<Arc<str>>> = BTreeMap::new();
        for (id, group) in &self.order.subtopologies {
            let Some(sub) = self.plan.subtopology(*id) else {
                continue;
            };
            let inputs = sub.source_topics.keys().filter(|topic| !sub.reads_repartition(topic));
            groups.entry(*group).or_default().extend(inputs.cloned());
        }
        groups
            .values()
            .any(|inputs| !inputs.is_disjoint(&own) && !inputs.is_subset(&own))
    }

    fn add(&self, timeline: Timeline, part: &Nodes, roles: &Roles, timelines: &mut Timelines) {
        for topic in self.topics_read_by(part).difference(&self.order.cyclic_topics) {
            timelines.topics.insert(Arc::clone(topic), timeline);
        }
        for node in self.definitions(&(part & &roles.followers)) {
            timelines.nodes.insert(Arc::clone(&node.name), timeline);
        }
        let deferred = part & &roles.deferred;
        for node in self.definitions(&deferred) {
            timelines.result_topics.extend(written_topic(node, self.plan));
            for store in &node.stores {
                let lead_ms = self.max_lead_ms(node, store);
                let writers = with_ancestors(self.writers_of(store), &self.local_edges);
                for topic in self.topics_read_by(&(&writers - part)) {
                    let leads = timelines.max_leads.entry(topic).or_default();
                    let known_ms = leads.entry(timeline).or_insert(lead_ms);
                    *known_ms = lead_ms.min(*known_ms);
                }
            }
        }
    }

    /// Returns the nodes that may write a store: its first operator, which owns it, or else its processors.
    fn writers_of(&self, store: &Arc<str>) -> Nodes {
        match self.owner_of(store) {
            Some(owner) => Nodes::from([owner]),
            None => self.select(|node| node.stores.contains(store)),
        }
    }

    /// Returns the first user of a store that is not a processor. Nothing shows whether a processor writes or only reads.
    fn owner_of(&self, store: &Arc<str>) -> Option<usize> {
        self.nodes
            .iter()
            .position(|node| node.stores.contains(store) && !self.is_processor(node))
    }

    /// Returns how long after a record was due at `reader` the store can still give the row of that record's time.
    fn max_lead_ms(&self, reader: &NodeDefinition, store: &str) -> i64 {
        let Some(history_ms) = self.topology.history_ms(store) else {
            return 0;
        };
        // A processor may read the latest version.
        if self.is_processor(reader) {
            return 0;
        }
        let own_delay_ms = self.topology.timing(reader).delay.max_ms();
        let age_ms = self.order.declared_hold_ms(&reader.name).saturating_add(own_delay_ms);
        history_ms.saturating_sub(age_ms).max(0)
    }
}

fn with_ancestors(mut nodes: Nodes, edges: &[Edge]) -> Nodes {
    for edge in edges.iter().rev() {
        if nodes.contains(&edge.to) {
            nodes.insert(edge.from);
        }
    }
    nodes
}

fn with_descendants(mut nodes: Nodes, edges: &[Edge]) -> Nodes {
    for edge in edges {
        if nodes.contains(&edge.from) {
            nodes.insert(edge.to);
        }
    }
    nodes
}
