//! Gives each dead letter a route, and keeps a redriven copy on it, so that no branch counts a record twice.
//!
//! A dead letter waits until its input record is done, because only then is its path known. An ordinary record pays for one flag.

pub(crate) mod copies;
mod delivery;
pub(crate) mod graph;
pub(in crate::processor) mod hop;
pub(crate) mod repeats;
mod trace;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::copies::{Input, later_record};
use self::delivery::Delivery;
use self::graph::{Graph, Paths};
use self::repeats::Repeats;
use self::trace::{Start, Trace};
use super::released::Origin;
use crate::Window;
use crate::codec::MetadataKey;
use crate::dead_letters::route::{Bytes, COPY_HEADER, ROUTE_HEADER, Route, Row, Ticket, window_span, write_obstacle};
use crate::dead_letters::{DeadLetter, RedriveObstacle};
use crate::error::ProcessResult;
use crate::processor::{AnyNode, RecordContext, TaskContext, operator};

/// A task's state for routes.
#[derive(Default)]
pub(crate) struct Routing {
    /// Whether the current record is a copy, or has been lost somewhere.
    is_active: bool,
    /// Whether an input record is being processed.
    has_input: bool,
    pub(crate) graph: Graph,
    /// The task's nodes, by their index in the topology.
    nodes: BTreeMap<usize, AnyNode>,
    inputs: BTreeMap<Arc<str>, Input>,
    /// The metadata keys of the steps whose late records are read.
    late_keys: Vec<String>,
    delivery: Option<Delivery>,
    repeats: Repeats,
    traces: Vec<Trace>,
    /// The first trace that was started while the running node ran.
    first_trace: usize,
    waiting: Vec<Waiting>,
}

/// A dead letter that lacks its route.
struct Waiting {
    letter: DeadLetter,
    trace: Option<usize>,
    author: Author,
    /// The number of the `bad_records` stream that takes it, and its place there.
    outlet: Option<(usize, RecordContext)>,
}

/// Who has chosen the content of a dead letter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Author {
    Library,
    /// It may have removed confidential data, which the route must not bring back.
    Handler,
    /// The steps after a `bad_records` stream, which may remove such data too.
    BadRecords,
}

impl Routing {
    /// Registers a node. Its children must be registered already.
    pub(crate) fn add_node(&mut self, node: &AnyNode) {
        self.nodes.insert(node.number, node.clone());
        if let Some(step) = self.graph.step(node.number)
            && !self.late_children(node.number).is_empty()
        {
            for name in [Some(&step.name), step.named_store.as_ref()].into_iter().flatten() {
                if step.named_store.is_none() || !crate::topology::is_generated(name) {
                    self.late_keys.push(MetadataKey::ReadsLate.with(name));
                }
            }
        }
    }

    /// Returns the children that read a node's late records.
    fn late_children(&self, node: usize) -> Vec<AnyNode> {
        let children = self.graph.step(node).into_iter().flat_map(|step| &step.children);
        let late = children.filter(|child| self.graph.step(**child).is_some_and(|step| step.takes_late));
        let nodes = late.filter_map(|child| self.nodes.get(child));
        nodes.filter(|node| node.is_read).cloned().collect()
    }

    /// Returns the traces that were started while the running node ran.
    fn own_traces(&mut self) -> &mut [Trace] {
        self.traces.get_mut(self.first_trace..).unwrap_or_default()
    }

    /// Prevents the redrive of what the running node has lost itself.
    fn refuse_own(&mut self, obstacle: RedriveObstacle) {
        for trace in self.own_traces().iter_mut().filter(|trace| trace.is_own()) {
            trace.start = Start::Nowhere(obstacle);
        }
    }

    /// Notes how many results the running node has forwarded, if a redrive can repeat them only all together.
    #[cold]
    pub(in crate::processor) fn note_results(&mut self, count: usize) {
        if count > 0 {
            self.refuse_own(RedriveObstacle::PartlyProcessed);
        }
        if count > 1 {
            self.own_traces().iter_mut().for_each(Trace::separate);
        }
    }

    /// Returns whether these are all losses of the running node's parts, and each part has the same ones.
    pub(super) fn are_alike(&mut self, parts: &[Vec<usize>]) -> bool {
        let is_like = |a: &usize, b: &usize| match (self.traces.get(*a), self.traces.get(*b)) {
            (Some(a), Some(b)) => a.is_like(b),
            _ => false,
        };
        let are_alike = parts
            .array_windows()
            .all(|[a, b]| a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_like(a, b)));
        are_alike && parts.iter().map(Vec::len).sum::<usize>() == self.own_traces().len()
    }

    /// Makes the losses of the first part stand for those of all.
    pub(super) fn merge(&mut self, parts: &[Vec<usize>]) {
        let Some((first, others)) = parts.split_first() else {
            return;
        };
        for (into, from) in others.iter().flat_map(|other| first.iter().zip(other)) {
            if let (Some(from), Some(into)) = (self.traces.get(*from).cloned(), self.traces.get_mut(*into)) {
                into.absorb(from);
            }
        }
    }

    pub(super) fn can_redrive(&self, trace: usize) -> bool {
        (self.traces.get(trace)).is_some_and(|trace| !matches!(trace.start, Start::Nowhere(_)))
    }

    /// Returns the route of the copy that is being processed, and the ids that it has used.
    pub(super) fn passing_ids(&mut self) -> Option<(&Route, &mut Vec<String>)> {
        self.delivery.as_mut().map(|it| (&it.route, &mut it.used_ids))
    }
}

impl TaskContext {
    /// Returns whether the hops between nodes must be followed.
    #[inline]
    pub(in crate::processor) fn is_routing(&self) -> bool {
        self.drops.routing.is_active
    }

    /// Runs `process` for the current input record, and writes its dead letters.
    #[inline]
    pub(crate) fn route_input(&mut self, mut process: impl FnMut(&mut Self) -> ProcessResult) -> ProcessResult {
        self.drops.routing.has_input = true;
        let processed = match self.current.headers.last(COPY_HEADER) {
            None => process(self),
            Some(_) => self.deliver(&mut process),
        };
        self.drops.routing.has_input = false;
        if self.is_routing() {
            if processed.is_err() {
                // The traces are incomplete, and the record will be processed again.
                self.drops.routing.traces.clear();
            }
            let written = self.write_waiting();
            return processed.and(written);
        }
        processed
    }

    fn paths_of(&mut self, topic: &str) -> Option<Arc<Paths>> {
        let source = self.drops.rules.sources.get(topic)?;
        let graph = &mut self.drops.routing.graph;
        Some(graph.paths_from(graph.number_of(source)?))
    }

    /// Starts to follow a loss of the current input record. `route` has what `node` knows about it.
    pub(super) fn start_trace(&mut self, node: Option<&str>, route: Route) -> ProcessResult<Option<usize>> {
        if self.current.raw.is_none() || !self.drops.routing.inputs.contains_key(&self.current.topic) {
            return Ok(None);
        }
        let mut trace = Trace::new(route);
        let graph = &self.drops.routing.graph;
        let step = node.and_then(|node| graph.step(graph.number_of(node)?));
        if step.is_some_and(|step| step.is_processor) {
            // A user's processor has no closed windows, and may accept the record after a change.
            trace.route.late = None;
        }
        if !self.drops.routing.has_input {
            // Either the record's time is being read, or the rest of its output is being sent.
            let source = self.drops.rules.source_of(&self.current.topic);
            if self.drops.origin != Origin::Input || node.is_some_and(|node| Some(node) != source.as_deref()) {
                trace.start = Start::Nowhere(RedriveObstacle::PartlyProcessed);
            } else if self.current.headers.last(COPY_HEADER).is_some() {
                match self.take_route()? {
                    Some(route) => trace.route = route,
                    None => trace.start = Start::Nowhere(RedriveObstacle::UnreadableRoute),
                }
            }
        }
        let routing = &mut self.drops.routing;
        routing.is_active |= routing.has_input;
        routing.traces.push(trace);
        Ok(Some(routing.traces.len() - 1))
    }

    /// Writes dead letters, in order, as soon as the routes of their traces are known.
    pub(super) fn emit_routed(
        &mut self,
        letters: impl IntoIterator<Item = (DeadLetter, Option<usize>)>,
        author: Author,
    ) -> ProcessResult {
        for (letter, trace) in letters {
            self.counters.produced_records += 1;
            self.drops.routing.waiting.push(Waiting {
                letter,
                trace,
                author,
                outlet: None,
            });
        }
        self.write_unless_routing()
    }

    /// Like [`emit_routed`](Self::emit_routed), for a record of a `bad_records` stream.
    pub(super) fn queue_routed(
        &mut self,
        letter: DeadLetter,
        trace: usize,
        outlet: (usize, RecordContext),
    ) -> ProcessResult {
        self.drops.routing.waiting.push(Waiting {
            letter,
            trace: Some(trace),
            author: Author::BadRecords,
            outlet: Some(outlet),
        });
        self.write_unless_routing()
    }

    fn write_unless_routing(&mut self) -> ProcessResult {
        match self.is_routing() {
            true => Ok(()),
            false => self.write_waiting(),
        }
    }

    #[cold]
    fn write_waiting(&mut self) -> ProcessResult {
        let paths = self.paths_of(&Arc::clone(&self.current.topic));
        let routing = &mut self.drops.routing;
        (routing.is_active, routing.first_trace) = (false, 0);
        let (traces, delivery) = (std::mem::take(&mut routing.traces), routing.delivery.take());
        let mut routes = Vec::new();
        for Waiting {
            mut letter,
            trace,
            author,
            outlet,
        } in std::mem::take(&mut routing.waiting)
        {
            let Some(trace) = trace else {
                self.emit_dead_letter(&letter)?;
                continue;
            };
            let route = match (traces.get(trace), &paths) {
                (Some(trace), Some(paths)) => trace.route(&self.drops.routing.graph, paths, delivery.as_ref()),
                _ => Err(RedriveObstacle::PartlyProcessed),
            };
            let added = route.and_then(|route| {
                // Losses with one route are redriven together, but two equal parts are two records.
                let loss = (route.resume.as_ref().map(|_| trace), route.clone());
                let index = routes.iter().position(|known| *known == loss).unwrap_or(routes.len());
                if index == routes.len() {
                    routes.push(loss);
                }
                let node = traces.get(trace).and_then(|trace| trace.returned.first().copied());
                self.add_ticket(&mut letter, author, index, node, route)
            });
            if let Some((outlet, place)) = outlet {
                self.queue_bad_record(outlet, place, letter);
                continue;
            }
            if let Err(obstacle) = added {
                write_obstacle(&mut letter.headers, obstacle);
            }
            self.emit_dead_letter(&letter)?;
        }
        self.drops.routing.repeats.answers.clear();
        Ok(())
    }

    /// `node` has lost the record, unless the source has.
    fn add_ticket(
        &mut self,
        letter: &mut DeadLetter,
        author: Author,
        index: usize,
        node: Option<usize>,
        route: Route,
    ) -> Result<(), RedriveObstacle> {
        let application = operator::topics(self).application_id().to_owned();
        let source = self.drops.rules.sources.get(&self.current.topic);
        let graph = &self.drops.routing.graph;
        let is_row = route.is_everywhere() && source.is_some_and(|it| graph.reads_only_rows(it));
        let node = node.or_else(|| graph.number_of(source?));
        let fills_table = node.is_some_and(|node| graph.leads_to_rows(node));
        let input = self.drops.routing.inputs.get_mut(&self.current.topic);
        let (Some(input), Some((batch, at))) = (input, &self.current.raw) else {
            return Err(RedriveObstacle::PartlyProcessed);
        };
        let (key, value) = (batch.key(*at), batch.value(*at));
        let is_input = (letter.key.as_deref(), letter.value.as_deref()) == (key, value);
        match author {
            Author::Handler if !is_input && route.resume.is_some() => return Err(RedriveObstacle::NoSerde),
            Author::BadRecords if !is_input || route.resume.is_some() => return Err(RedriveObstacle::NoSerde),
            _ => {}
        }
        let mut ticket = Ticket {
            application,
            pass: input.passes.current(),
            number: input.passes.count_loss(),
            offset: self.current.offset,
            generation: self.current.generation(),
            index: (self.drops.routing.repeats).index_of(u32::try_from(index).unwrap_or(u32::MAX)),
            route,
            is_row,
            fills_table,
            // A copy that is lost again is behind that record in its topic.
            later: later_record(batch, *at),
            is_second_copy: false,
            input: (author == Author::Library && !is_input).then(|| Row {
                key: key.map(|bytes| Bytes(bytes.to_vec())),
                value: value.map(|bytes| Bytes(bytes.to_vec())),
                timestamp_ms: letter.timestamp_ms,
            }),
        };
        let header = ticket.encode();
        letter.headers.remove(COPY_HEADER);
        letter.headers.remove(ROUTE_HEADER);
        letter.headers.add(ROUTE_HEADER, Some(&header));
        ticket.input = None;
        match author {
            // The task does not know the topic in which a note would have to follow the record.
            Author::BadRecords => {}
            _ if input.is_repartition => self.plan_repeat(&ticket),
            _ => input.remember(ticket, letter, (&**batch, *at), header.len()),
        }
        Ok(())
    }
}

/// Returns the first and the last window of the running node that lack the current record, if it is redriven to only those.
#[inline]
#[must_use]
pub fn owed_windows(cx: &TaskContext) -> Option<[Window; 2]> {
    let delivery = cx.drops.routing.delivery.as_ref().filter(|it| it.is_at_target())?;
    let windows = delivery.route.windows?;
    Some(windows.map(|(start_ms, end_ms)| Window { start_ms, end_ms }))
}

/// Returns `false` if the current record is redriven, and this window of the running node already has it.
#[inline]
#[must_use]
pub fn is_owed(cx: &TaskContext, window: Window) -> bool {
    owed_windows(cx).is_none_or(|[first, last]| (first..=last).contains(&window))
}

/// Returns the time from which a table's row makes the current record obsolete, if that is a copy with this timestamp.
#[inline]
#[must_use]
pub fn obsolete_from_ms(cx: &TaskContext, timestamp_ms: i64) -> Option<i64> {
    let route = &cx.drops.routing.delivery.as_ref()?.route;
    // A row of the same time can be the original.
    (!route.is_last_row).then(|| timestamp_ms.saturating_add(i64::from(!route.replaces_original)))
}

/// Must follow the update of each of a record's windows. If that failed, a redrive sends the record only to this window.
#[inline]
pub fn name_lost_window(cx: &mut TaskContext, window: Window) {
    if cx.is_routing() {
        for trace in cx.drops.routing.own_traces().iter_mut().filter(|trace| trace.is_own()) {
            trace.route.windows.get_or_insert(window_span(window, window));
        }
    }
}

/// Prevents the redrive of what the running node has lost so far, because the node has counted that record elsewhere.
#[inline]
pub fn forbid_redrive(cx: &mut TaskContext) {
    if cx.is_routing() {
        cx.drops.routing.refuse_own(RedriveObstacle::PartlyProcessed);
    }
}
