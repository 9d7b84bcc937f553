//! The paths through a task's nodes, and their names in a [`Route`].
//!
//! Generated node names shift when a topology is edited, and fixing a failure is such an edit. So a route names the stores and
//! topics at which its paths end.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::dead_letters::route::{End, LaterRecord, Nth, Route, Unrouted};
use crate::topology::is_generated;
use crate::topology::timing::Forwards;

/// The nodes from a source's child on, as indexes in the topology.
pub(super) type Path = Vec<usize>;

/// Each branch that is merged again multiplies the number of paths. A source with more than this has no routes.
const MAX_PATHS: usize = 100_000;

/// What it means to run a node again for a record that it has processed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rerun {
    /// It changes no store.
    Harmless,
    /// It discards the record, unless the route lists its id.
    Deduplicates,
    /// Its store would count the record twice.
    Counts,
}

/// A node of the topology.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) name: Arc<str>,
    /// Its first store, its topic, its own name, or else its [kind](kind_of).
    pub(crate) label: String,
    /// Its first store that the user has named.
    pub(crate) named_store: Option<Arc<str>>,
    pub(crate) parents: Vec<usize>,
    pub(crate) children: Vec<usize>,
    pub(crate) rerun: Rerun,
    pub(crate) has_store: bool,
    /// Whether it runs a user's processor, which can forward any number of records.
    pub(crate) is_processor: bool,
    /// Whether it receives its parent's late records.
    pub(crate) takes_late: bool,
    pub(crate) forwards: Forwards,
    /// Set if its records only become the rows of tables.
    pub(crate) fills: Option<Fills>,
}

/// How a step fills tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fills {
    /// It keeps the last row of each key.
    Rows,
    Versions,
    /// It writes them to a repartition topic.
    Repartition,
}

/// All nodes of the topology. Each task has a clone, which shares the steps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Graph {
    steps: Arc<[Step]>,
    shape: u32,
    deduplications: BTreeSet<usize>,
    paths: BTreeMap<usize, Arc<Paths>>,
}

/// Every path from one source to a node with a store or without children, depth first. It is empty if there are too many.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Paths(Vec<Path>);

/// Returns a generated name without its number, and any other name unchanged.
pub(crate) fn kind_of(name: &str) -> &str {
    match is_generated(name) {
        true => name.split(|c: char| c.is_ascii_digit()).next().unwrap_or(name),
        false => name,
    }
}

impl Graph {
    pub(crate) fn new(steps: Vec<Step>) -> Self {
        let mut shape = crc32fast::Hasher::new();
        for step in &steps {
            shape.update(format!("{} {:?}\n", step.name, step.parents).as_bytes());
        }
        Graph {
            steps: steps.into(),
            shape: shape.finalize(),
            ..Graph::default()
        }
    }

    pub(super) fn step(&self, node: usize) -> Option<&Step> {
        self.steps.get(node)
    }

    pub(super) fn number_of(&self, name: &str) -> Option<usize> {
        self.steps.iter().position(|step| &*step.name == name)
    }

    pub(super) fn shape(&self) -> u32 {
        self.shape
    }

    pub(super) fn rerun(&self, node: usize) -> Rerun {
        match self.deduplications.contains(&node) {
            true => Rerun::Deduplicates,
            false => self.step(node).map_or(Rerun::Counts, |step| step.rerun),
        }
    }

    pub(in crate::processor) fn declare_deduplication(&mut self, name: &str) {
        self.deduplications.extend(self.number_of(name));
    }

    fn label(&self, node: usize) -> &str {
        self.step(node).map_or("", |step| &step.label)
    }

    fn is_end(&self, node: usize) -> bool {
        self.step(node)
            .is_none_or(|step| step.has_store || step.children.is_empty())
    }

    /// Returns whether a later record of a source makes an earlier one with its key obsolete.
    pub(super) fn reads_only_rows(&self, source: &str) -> bool {
        let source = self.number_of(source).and_then(|node| self.step(node));
        let children = source.into_iter().flat_map(|step| &step.children);
        let mut children = children
            .filter_map(|node| self.step(*node))
            .filter(|step| !step.takes_late)
            .peekable();
        children.peek().is_some() && children.all(|step| step.fills == Some(Fills::Rows))
    }

    /// Returns whether a node's records can become the rows of a table, under their own keys.
    pub(super) fn leads_to_rows(&self, node: usize) -> bool {
        let (mut pending, mut seen) = (vec![node], BTreeSet::new());
        while let Some(step) = pending.pop().and_then(|node| self.step(node)) {
            if matches!(step.fills, Some(Fills::Rows | Fills::Repartition)) {
                return true;
            }
            if step.forwards != Forwards::Anything {
                pending.extend(step.children.iter().filter(|child| seen.insert(**child)));
            }
        }
        false
    }

    /// Returns whether a key's later record has passed these nodes too.
    pub(super) fn has_passed(&self, later: LaterRecord, nodes: &[usize]) -> bool {
        nodes
            .iter()
            .all(|node| match self.step(*node).map(|step| step.forwards) {
                Some(Forwards::All) => true,
                // The table may keep one kind of the topic's records. It must not take back a key that the topic has deleted.
                Some(Forwards::Selected) => later == LaterRecord::Tombstone,
                Some(Forwards::Anything) | None => false,
            })
    }

    /// Returns whether a node upstream may be one that must not run again.
    pub(super) fn follows_state(&self, node: usize) -> bool {
        let (mut pending, mut seen) = (vec![node], BTreeSet::new());
        while let Some(step) = pending.pop().and_then(|node| self.step(node)) {
            pending.extend(step.parents.iter().filter(|parent| seen.insert(**parent)));
        }
        let is_processor = |node| self.step(node).is_some_and(|step| step.is_processor);
        (seen.into_iter()).any(|node| is_processor(node) || self.rerun(node) == Rerun::Counts)
    }

    pub(super) fn paths_from(&mut self, source: usize) -> Arc<Paths> {
        if let Some(paths) = self.paths.get(&source) {
            return Arc::clone(paths);
        }
        let mut paths = Vec::new();
        self.walk(source, &mut Vec::new(), &mut paths);
        if paths.len() > MAX_PATHS {
            paths.clear();
        }
        let paths = Arc::new(Paths(paths));
        self.paths.insert(source, Arc::clone(&paths));
        paths
    }

    fn walk(&self, node: usize, path: &mut Path, paths: &mut Vec<Path>) {
        for child in self.step(node).into_iter().flat_map(|step| &step.children) {
            if paths.len() > MAX_PATHS {
                return;
            }
            path.push(*child);
            if self.is_end(*child) {
                paths.push(path.clone());
            }
            self.walk(*child, path, paths);
            path.pop();
        }
    }

    fn via(&self, path: &[usize]) -> u32 {
        let labels = Vec::from_iter(path.iter().map(|node| self.label(*node)));
        crc32fast::hash(labels.join("\n").as_bytes())
    }

    /// Names the last node of `prefix` by its place among the nodes of `path` that have its label.
    pub(super) fn name_step(&self, prefix: &[usize], path: &[usize]) -> Option<Nth> {
        let (last, before) = prefix.split_last()?;
        let label = self.label(*last);
        let count = |nodes: &[usize]| nodes.iter().filter(|node| self.label(**node) == label).count();
        Some(Nth {
            label: label.to_owned(),
            nth: count(before),
            of: count(path),
        })
    }

    /// Returns `path` up to the node that [`name_step`](Self::name_step) has named.
    pub(super) fn find_step<'p>(&self, step: &Nth, path: &'p [usize]) -> Option<&'p [usize]> {
        let places = path
            .iter()
            .enumerate()
            .filter(|(_, node)| self.label(**node) == step.label);
        let places = Vec::from_iter(places.map(|(at, _)| at));
        let at = places.get(step.nth).filter(|_| places.len() == step.of)?;
        path.get(..=*at)
    }
}

impl Paths {
    /// Returns the paths that continue `path` to the first end at or after its last node.
    pub(super) fn first_ends<'p>(&'p self, path: &[usize]) -> Vec<&'p Path> {
        let mut ends: Vec<&Path> = Vec::new();
        for longer in &self.0 {
            if longer.starts_with(path) && ends.last().is_none_or(|last| !longer.starts_with(last)) {
                ends.push(longer);
            }
        }
        ends
    }

    fn with_label<'p>(&'p self, graph: &Graph, label: &str) -> Vec<&'p Path> {
        let ends_there = |path: &&Path| path.last().is_some_and(|node| graph.label(*node) == label);
        self.0.iter().filter(ends_there).collect()
    }

    pub(super) fn name(&self, graph: &Graph, path: &Path) -> Option<End> {
        let label = graph.label(*path.last()?);
        let (alike, via) = (self.with_label(graph, label), graph.via(path));
        let is_unique = alike.iter().filter(|other| graph.via(other) == via).count() == 1;
        Some(End {
            at: Nth {
                label: label.to_owned(),
                nth: alike.iter().position(|other| *other == path)?,
                of: alike.len(),
            },
            via: is_unique.then_some(via),
            path: self.0.iter().position(|other| other == path)?,
        })
    }

    /// Returns the path that an end of `route` names, unless it is gone or cannot be told from another.
    pub(super) fn find(&self, graph: &Graph, route: &Route, end: &End) -> Option<&Path> {
        let alike = self.with_label(graph, &end.at.label);
        let same = Vec::from_iter(alike.iter().filter(|path| Some(graph.via(path)) == end.via));
        match same.as_slice() {
            [only] => Some(**only),
            _ if alike.len() == end.at.of => alike.get(end.at.nth).copied(),
            // Only the topic has changed, as in a reprocessing run.
            _ if alike.is_empty() && route.shape == graph.shape => self.0.get(end.path),
            _ => None,
        }
    }

    /// Returns the path to the step that lost a record without a route, if only one branch can have lost it.
    pub(super) fn find_unrouted(&self, graph: &Graph, letter: &Unrouted) -> Option<Path> {
        let operator = letter.operator.as_deref().unwrap_or_default();
        let (mut candidates, mut has_name) = (BTreeSet::new(), false);
        for path in &self.0 {
            for (at, node) in path.iter().enumerate() {
                let step = graph.step(*node)?;
                let is_named = &*step.name == operator || step.named_store.as_deref() == Some(operator);
                if is_named || kind_of(&step.name) == kind_of(operator) {
                    candidates.insert(path.get(..=at)?);
                    has_name |= is_named;
                }
            }
        }
        if let Some(last) = candidates.last() {
            // A generated name may now belong to another step of its kind.
            let ends = self.first_ends(last);
            let is_certain = has_name || ends == self.first_ends(&[]);
            let are_alike = candidates.iter().all(|other| self.first_ends(other) == ends);
            return (is_certain && are_alike).then(|| last.to_vec());
        }
        // Without branches, the record went missing from all results.
        let longest = self.0.last()?;
        let can_rerun = |node: &usize| letter.lists_ids || graph.rerun(*node) != Rerun::Deduplicates;
        let is_chain = self.0.iter().all(|path| longest.starts_with(path));
        (is_chain && longest.iter().all(can_rerun)).then(|| longest.clone())
    }

    /// Returns a route to the tables that the source fills, if there are any.
    pub(super) fn route_to_tables(&self, graph: &Graph) -> Option<Route> {
        let mut ends = Vec::new();
        for path in self.first_ends(&[]) {
            if path
                .iter()
                .any(|node| graph.step(*node).is_some_and(|step| step.fills.is_some()))
            {
                ends.push(self.name(graph, path)?);
            }
        }
        (!ends.is_empty()).then(|| Route {
            ends,
            shape: graph.shape,
            replaces_original: true,
            ..Route::default()
        })
    }
}
