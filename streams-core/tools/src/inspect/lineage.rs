//! Follows records through a topology: which input a replay needs, and what an output's records mean.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use streams_state::StoreKind;

use crate::Window;
use crate::stores::WindowEnds;
use crate::topology::timing::{Delay, Lookups, timing_of};
use crate::topology::{
    Emits, Holds, NodeDefinition, NodeKind, SourceTopic, StoreDefinition, StoreRole, Topology, WindowAdvance,
    cumulative_inputs, makes_table, nodes_of, required_history, written_topic,
};

/// The time of a replay that needs all records.
const BEGINNING: i64 = i64::MIN;

/// The paths of records through a topology, including those through its own topics.
pub struct Lineage<'t> {
    /// The analyzed topology.
    pub topology: &'t Topology,
    nodes: &'t [NodeDefinition],
    /// The nodes from which each node receives records. A source receives those of the sinks that write its topics.
    parents: Vec<Vec<usize>>,
    stores: Vec<StoreUse<'t>>,
}

struct StoreUse<'t> {
    name: &'t str,
    store: &'t StoreDefinition,
    writers: Vec<usize>,
    readers: Vec<usize>,
}

/// How the records of an output relate to each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ResultKind {
    /// Each record counts, as an event or a final result does.
    #[default]
    Events,
    /// A record replaces the earlier ones of its key and window.
    Updates,
}

/// The meaning of an output's records.
#[derive(Clone, Debug, Default)]
pub struct Results {
    /// Whether they replace each other.
    pub kind: ResultKind,
    /// Whether any of them are updates, which a cache can omit. They may be merged with events.
    pub has_updates: bool,
    /// The windows that they are the results of.
    pub windows: Option<Windows>,
    /// The store of those windows, if there is only one.
    pub store: Option<String>,
    /// Whether each of them stands for a record that was late or failed.
    pub are_dropped: bool,
}

/// The windows of an aggregation.
#[derive(Clone, Copy, Debug)]
pub struct Windows {
    advance: WindowAdvance,
    /// `None` for sessions.
    pub ends: Option<WindowEnds>,
}

impl Windows {
    /// Returns the window that contains a time, unless windows overlap or differ by key.
    #[must_use]
    pub fn at(&self, time_ms: i64) -> Option<Window> {
        match (self.advance, self.ends?) {
            (WindowAdvance::Every(advance_ms), WindowEnds::Size(size_ms)) if advance_ms == size_ms => {
                Some(Window::of_size(time_ms - time_ms.checked_rem_euclid(size_ms)?, size_ms))
            }
            (_, WindowEnds::Rule(rule)) => rule.window_at(time_ms),
            (_, WindowEnds::Size(_)) => None,
        }
    }

    /// Returns a time at or before the start of every window that contains `time_ms`.
    fn earliest_start_ms(&self, time_ms: i64) -> i64 {
        match (self.at(time_ms), self.ends) {
            (Some(window), _) => window.start_ms,
            (None, Some(ends)) => time_ms.saturating_sub(ends.longest_ms()),
            (None, None) => BEGINNING,
        }
    }

    fn is_like(&self, other: &Windows) -> bool {
        let facts = |it: &Windows| (it.advance, it.ends.map(WindowEnds::longest_ms), it.at(0));
        facts(self) == facts(other)
    }
}

impl Results {
    /// Combines two merged streams. Only if both are updates may a record hide an earlier one.
    fn merged(self, other: Results) -> Results {
        let is_alike = |windows: &Windows| other.windows.is_some_and(|other| windows.is_like(&other));
        Results {
            kind: if self.kind == other.kind {
                self.kind
            } else {
                ResultKind::Events
            },
            has_updates: self.has_updates || other.has_updates,
            windows: self.windows.filter(is_alike),
            are_dropped: self.are_dropped && other.are_dropped,
            store: self.store.filter(|store| other.store.as_ref() == Some(store)),
        }
    }
}

impl<'t> Lineage<'t> {
    /// Analyzes a topology, whose patterns must have their topics.
    #[must_use]
    pub fn of(topology: &'t Topology) -> Self {
        let nodes = nodes_of(topology);
        let mut parents = Vec::new();
        for node in nodes {
            let is_parent = |other: &NodeDefinition| {
                node.parents.contains(&other.name)
                    || written_topic(other).is_some_and(|topic| read(node).contains(topic))
            };
            parents.push(positions(nodes, is_parent));
        }
        let mut lineage = Lineage {
            topology,
            nodes,
            parents,
            stores: Vec::new(),
        };
        // Every instance loads its global stores completely.
        for (name, store) in topology.stores.iter().filter(|(_, store)| !store.global) {
            let users = positions(nodes, |node| node.stores.contains(name));
            let (mut readers, mut writers): (Vec<usize>, Vec<usize>) = users
                .into_iter()
                .partition(|user| matches!(lineage.lookups(*user), Lookups::Tables | Lookups::Windows));
            // The inputs of a cogroup all look up the store that they write, and have a common child.
            if let Some(first) = readers.first().copied().filter(|_| writers.is_empty()) {
                let is_sibling = |user: &usize| {
                    lineage
                        .parents
                        .iter()
                        .any(|of| of.contains(&first) && of.contains(user))
                };
                (writers, readers) = readers.into_iter().partition(|user| *user == first || is_sibling(user));
            }
            lineage.stores.push(StoreUse {
                name,
                store,
                writers,
                readers,
            });
        }
        lineage
    }

    /// Returns the inputs that a replay must read from their start, because a row can be older than the records that use it.
    ///
    /// They feed a table, an aggregate that is looked up, or a processor's store. A total that one of them feeds gets all of its
    /// other inputs too, so that it is not the sum of two different ranges.
    #[must_use]
    pub fn table_inputs(&self) -> BTreeSet<Arc<str>> {
        let mut whole = self.inputs_of(&positions(self.nodes, makes_table));
        for used in self.stores.iter().filter(|used| self.is_looked_up(used)) {
            whole.extend(self.inputs_of(&used.writers));
        }
        let feeding = Vec::from_iter(self.stores.iter().map(|used| self.inputs_of(&used.writers)));
        while let Some(mixed) = feeding
            .iter()
            .find(|it| !it.is_disjoint(&whole) && !it.is_subset(&whole))
        {
            whole.extend(mixed.iter().cloned());
        }
        whole
    }

    /// Returns the event time from which each input is needed, so that all results from `from_ms` on are complete. An input
    /// that is not listed is needed from its start.
    #[must_use]
    pub fn needed_since(&self, from_ms: i64) -> BTreeMap<Arc<str>, i64> {
        if required_history(self.topology)
            .chain(cumulative_inputs(self.topology))
            .next()
            .is_some()
        {
            return BTreeMap::new();
        }
        // The time from which each node's output must be complete.
        let mut needed = vec![from_ms; self.nodes.len()];
        for round in 0.. {
            let before = needed.clone();
            for (node, parents) in self.parents.iter().enumerate().rev() {
                let output_ms = needed.get(node).copied().unwrap_or(BEGINNING);
                let stores = self.written_by(node);
                let input_ms = stores.map(|used| earliest_input_ms(used.store, output_ms)).min();
                let input_ms = input_ms.unwrap_or(output_ms);
                for parent in parents {
                    if let Some(needed_ms) = needed.get_mut(*parent).filter(|needed_ms| input_ms < **needed_ms) {
                        // Only a cycle takes more rounds than there are nodes.
                        *needed_ms = if round > self.nodes.len() { BEGINNING } else { input_ms };
                    }
                }
            }
            if needed == before {
                break;
            }
        }
        let (tables, mut since) = (self.table_inputs(), BTreeMap::new());
        for (node, needed_ms) in self.nodes.iter().zip(needed) {
            let inputs = external(node).filter(|topic| needed_ms > 0 && !tables.contains(topic));
            since.extend(inputs.map(|topic| (topic, needed_ms)));
        }
        since
    }

    /// Returns the inputs whose records flow into a store. That excludes the tables which they look up.
    #[must_use]
    pub fn inputs_of_store(&self, store: &str) -> BTreeSet<Arc<str>> {
        let used = self.stores.iter().find(|used| used.name == store);
        used.map(|used| self.inputs_of(&used.writers)).unwrap_or_default()
    }

    /// Returns the meaning of the records in an output topic.
    #[must_use]
    pub fn results_in(&self, topic: &str) -> Results {
        let is_sink = |node: &NodeDefinition| written_topic(node).is_some_and(|it| !it.internal && *it.name == *topic);
        self.results_of_all(&positions(self.nodes, is_sink), &mut Vec::new())
    }

    fn results_of_all(&self, nodes: &[usize], path: &mut Vec<usize>) -> Results {
        let mut all: Option<Results> = None;
        for node in nodes {
            // A retry returns to its own node.
            if !path.contains(node) {
                path.push(*node);
                let results = self.results_of(*node, path);
                path.pop();
                all = Some(match all {
                    Some(all) => all.merged(results),
                    None => results,
                });
            }
        }
        all.unwrap_or_default()
    }

    fn results_of(&self, at: usize, path: &mut Vec<usize>) -> Results {
        let (Some(node), Some(parents)) = (self.nodes.get(at), self.parents.get(at)) else {
            return Results::default();
        };
        let (mut kind, are_dropped) = (None, timing_of(self.topology, node).delay == Delay::DroppedRecords);
        if makes_table(node) {
            kind = Some(ResultKind::Updates);
        } else if are_dropped {
            kind = Some(ResultKind::Events);
        }
        for used in self.written_by(at) {
            match (&used.store.role, used.store.spec.kind) {
                // A processor can forward anything.
                _ if self.lookups(at) == Lookups::Unknown => return Results::default(),
                (StoreRole::Buffer(Holds::IncompleteWindows), _) => return Results::default(),
                (StoreRole::Windows { emits, .. }, _) => {
                    return Results {
                        kind: match emits {
                            Emits::FinalResults => ResultKind::Events,
                            _ => ResultKind::Updates,
                        },
                        has_updates: !matches!(emits, Emits::FinalResults),
                        windows: windows_of(used.store),
                        store: Some(used.name.to_owned()),
                        are_dropped: false,
                    };
                }
                (
                    StoreRole::Suppressed {
                        holds: Holds::FinalResults,
                        ..
                    }
                    | StoreRole::RevisionsOf(_),
                    _,
                ) => {
                    kind = Some(ResultKind::Events);
                }
                (StoreRole::Rows, StoreKind::Window { .. }) => {}
                (StoreRole::Rows, _) if kind.is_none() => {
                    return Results {
                        kind: ResultKind::Updates,
                        has_updates: true,
                        ..Results::default()
                    };
                }
                _ => {}
            }
        }
        let upstream = self.results_of_all(parents, path);
        Results {
            kind: kind.unwrap_or(upstream.kind),
            has_updates: kind.map_or(upstream.has_updates, |kind| kind == ResultKind::Updates),
            are_dropped: are_dropped || upstream.are_dropped,
            ..upstream
        }
    }

    fn is_looked_up(&self, used: &StoreUse<'_>) -> bool {
        let is_processor = |writer: &usize| self.lookups(*writer) == Lookups::Unknown;
        if !matches!(
            used.store.spec.kind,
            StoreKind::Window { .. } | StoreKind::Session { .. }
        ) {
            return !used.readers.is_empty() || used.writers.iter().any(is_processor);
        }
        // The result of a window is joined with the same window, but an event can look up any earlier one.
        let is_event = |reader: &usize| self.results_of_all(&[*reader], &mut Vec::new()).windows.is_none();
        used.readers.iter().any(is_event)
    }

    fn written_by(&self, node: usize) -> impl Iterator<Item = &StoreUse<'t>> {
        self.stores.iter().filter(move |used| used.writers.contains(&node))
    }

    fn lookups(&self, node: usize) -> Lookups {
        let node = self.nodes.get(node);
        node.map_or(Lookups::Unknown, |node| timing_of(self.topology, node).lookups)
    }

    /// Returns the external topics whose records reach one of these nodes.
    fn inputs_of(&self, nodes: &[usize]) -> BTreeSet<Arc<str>> {
        let (mut reached, mut open) = (BTreeSet::new(), nodes.to_vec());
        while let Some(node) = open.pop() {
            if reached.insert(node) {
                open.extend(self.parents.get(node).into_iter().flatten());
            }
        }
        let reached = reached.into_iter().filter_map(|node| self.nodes.get(node));
        reached.flat_map(external).collect()
    }
}

/// Returns the earliest event time on which a store's results from `output_ms` on depend.
fn earliest_input_ms(store: &StoreDefinition, output_ms: i64) -> i64 {
    if output_ms <= 0 {
        return BEGINNING;
    }
    if let Some(windows) = windows_of(store) {
        return windows.earliest_start_ms(output_ms);
    }
    match (&store.role, store.spec.kind) {
        (StoreRole::Buffer(Holds::Timers | Holds::IncompleteWindows), _) => BEGINNING,
        (
            StoreRole::Buffer(_) | StoreRole::Suppressed { .. } | StoreRole::ItemsOf(_) | StoreRole::RevisionsOf(_),
            _,
        ) => output_ms,
        (_, StoreKind::Window { retention_ms, .. }) => output_ms.saturating_sub(retention_ms),
        _ => BEGINNING,
    }
}

fn windows_of(store: &StoreDefinition) -> Option<Windows> {
    let StoreRole::Windows { advance, .. } = store.role else {
        return None;
    };
    let ends = store.factory.serdes().and_then(|serdes| serdes.windows);
    Some(Windows { advance, ends })
}

fn positions(nodes: &[NodeDefinition], is_wanted: impl Fn(&NodeDefinition) -> bool) -> Vec<usize> {
    let wanted = nodes.iter().enumerate().filter(|(_, node)| is_wanted(node));
    wanted.map(|(at, _)| at).collect()
}

fn read(node: &NodeDefinition) -> &[SourceTopic] {
    match &node.kind {
        NodeKind::Source { topics, .. } => topics,
        _ => &[],
    }
}

fn external(node: &NodeDefinition) -> impl Iterator<Item = Arc<str>> {
    let topics = read(node).iter().filter(|topic| !topic.internal);
    topics.map(|topic| Arc::clone(&topic.name))
}
