//! Keeps a redriven copy on its route.

use super::graph::{Graph, Path, Paths, Rerun};
use crate::dead_letters::route::{End, LaterRecord, Route};

/// The copy that is being processed.
#[derive(Debug)]
pub(super) struct Delivery {
    pub(super) route: Route,
    pub(super) later: Option<LaterRecord>,
    /// The paths of the route. Everything after their last nodes receives the copy.
    pub(super) targets: Vec<Path>,
    /// The ends of the route that this topology has no safe path to.
    pub(super) missing: Vec<End>,
    /// The nodes that are running, or that a resumed record has passed.
    pub(super) path: Path,
    /// The length of `path` at the target that is running.
    target_depth: Option<usize>,
    /// The length of `path` at a step that has split the record, if the route cannot tell its parts apart.
    split_depth: Option<usize>,
    /// The ids that have passed a deduplication. Each passes once.
    pub(super) used_ids: Vec<String>,
    visits: Visits,
    pub(super) has_arrived: bool,
    /// Whether a node has passed the copy only to children that are not on the route.
    pub(super) is_diverted: bool,
}

/// How often the copy was offered to a node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Visits {
    admitted: usize,
    blocked: usize,
}

impl Delivery {
    /// Finds the route's paths in this topology.
    pub(super) fn new(route: Route, graph: &Graph, paths: &Paths) -> Self {
        let mut found = Vec::from_iter(route.ends.iter().map(|end| paths.find(graph, &route, end)));
        let mut start: &[usize] = &[];
        if let Some(resume) = &route.resume {
            let step = found
                .iter()
                .flatten()
                .find_map(|path| graph.find_step(&resume.after, path));
            match step {
                Some(step) => start = step,
                None => found.fill(None),
            }
        }
        let is_safe = |path: &Path| match path.strip_prefix(start).and_then(<[usize]>::split_last) {
            Some((_, between)) => between.iter().all(|node| graph.rerun(*node) != Rerun::Counts),
            None => false,
        };
        let (mut targets, mut missing) = (Vec::new(), Vec::new());
        for (end, path) in route.ends.iter().zip(found) {
            match path.filter(|path| is_safe(path)) {
                Some(path) => targets.push(path.clone()),
                None => missing.push(end.clone()),
            }
        }
        if let Some(letter) = &route.unrouted {
            targets.extend(paths.find_unrouted(graph, letter).filter(is_safe));
        }
        if route.is_everywhere() {
            targets.push(Path::new());
        }
        Delivery {
            target_depth: route.is_everywhere().then_some(0),
            path: start.to_vec(),
            route,
            later: None,
            targets,
            missing,
            split_depth: None,
            used_ids: Vec::new(),
            visits: Visits::default(),
            has_arrived: false,
            is_diverted: false,
        }
    }

    /// Returns whether the running node is the one that the route leads to.
    pub(super) fn is_at_target(&self) -> bool {
        self.target_depth == Some(self.path.len())
    }

    /// Returns the key's later record, if it has come as far as the copy.
    pub(super) fn later_here(&self, graph: &Graph) -> Option<LaterRecord> {
        self.later.filter(|later| graph.has_passed(*later, &self.path))
    }

    /// Returns the children of the running node that are on the route.
    pub(super) fn next_nodes(&self) -> Vec<usize> {
        let mut nodes = Vec::new();
        for target in &self.targets {
            if let Some([next, ..]) = target.strip_prefix(self.path.as_slice())
                && !nodes.contains(next)
            {
                nodes.push(*next);
            }
        }
        nodes
    }

    /// Enters a child of the running node, and returns the argument for [`leave`](Self::leave). Returns `None` if the child
    /// must not receive the copy. `is_part` tells whether it is one of several results.
    pub(super) fn enter(&mut self, graph: &Graph, node: usize, is_part: bool) -> Option<Visits> {
        if is_part && self.route.unrouted.is_some() {
            self.split_depth.get_or_insert(self.path.len());
        }
        self.path.push(node);
        if self.target_depth.is_none() {
            let is_on_route = self.targets.iter().any(|target| target.starts_with(&self.path));
            let is_target = self.targets.contains(&self.path);
            if !is_on_route || (is_target && self.may_repeat_a_part(graph)) {
                self.path.pop();
                self.visits.blocked += 1;
                return None;
            }
            if is_target {
                (self.target_depth, self.has_arrived) = (Some(self.path.len()), true);
            }
        }
        self.visits.admitted += 1;
        Some(self.visits)
    }

    /// A dead letter without a route has the whole record, even if only one of its parts was lost.
    fn may_repeat_a_part(&self, graph: &Graph) -> bool {
        let Some(depth) = self.split_depth else { return false };
        let since = self.path.get(depth..self.path.len() - 1).unwrap_or_default();
        !self.route.only_ids || since.iter().all(|node| graph.rerun(*node) != Rerun::Deduplicates)
    }

    pub(super) fn leave(&mut self, before: Visits) {
        self.is_diverted |= self.visits.admitted == before.admitted && self.visits.blocked > before.blocked;
        if self.is_at_target() {
            self.target_depth = None;
        }
        self.path.pop();
    }
}
