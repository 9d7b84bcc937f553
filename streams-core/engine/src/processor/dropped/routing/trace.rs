//! Finds the path of a lost record. Ordinary records keep no path, so it is collected while the calls of the nodes return.

use super::delivery::Delivery;
use super::graph::{Graph, Path, Paths, Rerun};
use crate::dead_letters::RedriveObstacle;
use crate::dead_letters::route::{Resume, Route, Row};

/// One loss of the current input record.
#[derive(Clone, Debug, Default)]
pub(super) struct Trace {
    /// The nodes that have returned, from the one that lost the record upwards.
    pub(super) returned: Vec<usize>,
    /// The ids, the windows and the lateness. If it has ends, it is complete.
    pub(super) route: Route,
    pub(super) start: Start,
    /// The record as the highest of those nodes received it that has serdes for it.
    pub(super) capture: Option<Capture>,
    /// Whether one of those nodes is a deduplication.
    is_deduplicated: bool,
}

/// Where a redriven record starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Start {
    #[default]
    AtSource,
    AtCapture,
    Nowhere(RedriveObstacle),
}

#[derive(Clone, Debug)]
pub(super) struct Capture {
    /// The length of [`Trace::returned`] with the node that received the rows.
    pub(super) depth: usize,
    pub(super) types: u32,
    pub(super) rows: Vec<Row>,
}

impl Trace {
    pub(super) fn new(route: Route) -> Self {
        Trace {
            route,
            ..Trace::default()
        }
    }

    /// Returns whether the running node has lost the record itself.
    pub(super) fn is_own(&self) -> bool {
        self.returned.is_empty()
    }

    /// Adds a node that returns.
    pub(super) fn leave(&mut self, node: usize, rerun: Rerun) {
        match rerun {
            _ if self.is_own() => {}
            Rerun::Harmless => {}
            Rerun::Deduplicates => self.is_deduplicated = true,
            Rerun::Counts => self.start_at_capture(),
        }
        self.returned.push(node);
    }

    fn start_at_capture(&mut self) {
        if self.start == Start::AtSource {
            self.start = match self.capture {
                Some(_) => Start::AtCapture,
                None => Start::Nowhere(RedriveObstacle::NoSerde),
            };
        }
    }

    /// Notes that the running node has produced other results, which a redrive must not repeat.
    pub(super) fn separate(&mut self) {
        if self.capture.is_none() && self.is_deduplicated {
            self.route.only_ids = true;
        } else {
            self.start_at_capture();
        }
    }

    pub(super) fn is_like(&self, other: &Trace) -> bool {
        let depth = |trace: &Trace| trace.capture.as_ref().map(|capture| capture.depth);
        (&self.returned, self.start, depth(self)) == (&other.returned, other.start, depth(other))
            && self.route.windows == other.route.windows
    }

    /// Makes this loss stand for that of another part too.
    pub(super) fn absorb(&mut self, other: Trace) {
        if let (Some(capture), Some(more)) = (&mut self.capture, other.capture) {
            capture.rows.extend(more.rows);
        }
        for id in other.route.ids {
            if !self.route.ids.contains(&id) {
                self.route.ids.push(id);
            }
        }
        self.route.only_ids |= other.route.only_ids;
    }

    /// Returns the route, after all nodes have returned. `delivery` is set if the record is a copy.
    pub(super) fn route(
        &self,
        graph: &Graph,
        paths: &Paths,
        delivery: Option<&Delivery>,
    ) -> Result<Route, RedriveObstacle> {
        if let Start::Nowhere(obstacle) = self.start {
            return Err(obstacle);
        }
        if !self.route.is_everywhere() {
            return Ok(self.route.clone());
        }
        if self.is_own() {
            return Ok(delivery.map(|delivery| delivery.route.clone()).unwrap_or_default());
        }
        let path = Path::from_iter(self.returned.iter().rev().copied());
        let mut route = self.route.clone();
        let mut ends = paths.first_ends(&path);
        if let Some(delivery) = delivery {
            let earlier = &delivery.route;
            if !delivery.targets.iter().any(|target| path.starts_with(target)) {
                // The copy was lost on its way. The other branches after that step have the record.
                if earlier.unrouted.is_some() {
                    return Ok(earlier.clone());
                }
                ends = Vec::from_iter(delivery.targets.iter().filter(|target| target.starts_with(&path)));
                (route.windows, route.late) = (earlier.windows, earlier.late.clone());
            } else if delivery.targets.contains(&path) {
                route.windows = route.windows.or(earlier.windows);
            }
            // A deduplication that the copy has passed is listed with this part's id.
            let is_ahead = |id: &&String| !self.route.lists_ids_of(id.split('/').next().unwrap_or_default());
            route.ids.extend(earlier.ids.iter().filter(is_ahead).cloned());
            route.only_ids |= earlier.only_ids;
        }
        route.shape = graph.shape();
        route.ends = Vec::from_iter(ends.iter().filter_map(|end| paths.name(graph, end)));
        let first = ends.first().ok_or(RedriveObstacle::TooLarge)?;
        if let (Start::AtCapture, Some(capture)) = (self.start, &self.capture) {
            let before = path.get(..path.len().saturating_sub(capture.depth)).unwrap_or_default();
            route.resume = Some(Resume {
                after: graph.name_step(before, first).ok_or(RedriveObstacle::NoSerde)?,
                types: capture.types,
                rows: capture.rows.clone(),
            });
        }
        Ok(route)
    }
}
