//! Decides whether a redriven copy is processed, and starts it on its route.
//!
//! A replay reads the original too, so it skips the copy. There are two exceptions. If it has lost the original again, the copy
//! makes up for that. And tables receive the copy if compaction may have removed the original for it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use super::super::loss::{Loss, lose};
use super::delivery::Delivery;
use super::hop::types_of;
use super::trace::{Capture, Start};
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::dead_letters::generation::with_generation;
use crate::dead_letters::passes::Passes;
use crate::dead_letters::route::{COPY_HEADER, End, LaterRecord, Resume, Route, Ticket};
use crate::dead_letters::{DeadLetter, DropReason, RedriveNotes, RedriveObstacle};
use crate::error::ProcessResult;
use crate::fetch::PartitionBatch;
use crate::murmur3::hash128;
use crate::processor::{TaskContext, operator};

/// The size of the losses that a task remembers for one input. Further ones need another redrive after a replay.
const MAX_REMEMBERED_BYTES: usize = 4 << 20;
/// A task remembers losses until it has read its backlog, and at least this long, because the test driver has no backlog.
const REMEMBER_MS: i64 = 60_000;
/// The operator in the dead letter of a copy that could not be delivered.
const OPERATOR: &str = "redrive";

/// One input partition of the task.
pub(super) struct Input {
    pub(super) passes: Passes,
    /// Its copies are never read together with their originals, because a replay writes the topic again.
    pub(super) is_repartition: bool,
    /// `None` once the task has caught up.
    memory: Option<Memory>,
    /// The offsets that the task had processed without a gap when it reached the last copy.
    gapless: Range<i64>,
}

/// The losses since the task's start, by offset.
struct Memory {
    started_ms: i64,
    losses: BTreeMap<i64, Vec<Remembered>>,
    bytes: usize,
}

struct Remembered {
    /// A hash of the record. Its offset can be that of another generation.
    content: [u8; 16],
    ticket: Ticket,
    letter_topic: Arc<str>,
}

/// What a task does with a copy.
enum Admission {
    Deliver(Box<Route>),
    /// It is in a repartition topic, where a replay does not find it.
    DeliverAndNote(Box<Ticket>),
    /// It makes up for the remembered loss with this offset and index.
    Replace(i64, usize),
    Skip,
    Malformed,
}

fn content_of(batch: &PartitionBatch, index: usize) -> [u8; 16] {
    let parts = [batch.key(index), batch.value(index)].map(|bytes| hash128(bytes.unwrap_or_default()));
    hash128(parts.as_flattened())
}

impl Input {
    pub(super) fn remember(
        &mut self,
        ticket: Ticket,
        letter: &DeadLetter,
        raw: (&PartitionBatch, usize),
        bytes: usize,
    ) {
        let Some(memory) = self
            .memory
            .as_mut()
            .filter(|it| it.bytes + bytes <= MAX_REMEMBERED_BYTES)
        else {
            return;
        };
        memory.bytes += bytes;
        memory.losses.entry(ticket.offset).or_default().push(Remembered {
            content: content_of(raw.0, raw.1),
            ticket,
            letter_topic: Arc::clone(&letter.topic),
        });
    }
}

fn ticket_of(batch: &PartitionBatch, index: usize) -> Option<Ticket> {
    let (_, value) = batch.headers(index).filter(|(name, _)| *name == COPY_HEADER).last()?;
    Ticket::decode(value?).ok()
}

/// Returns the later record with its key, if this is a copy and its redrive has found one.
pub(super) fn later_record(batch: &PartitionBatch, index: usize) -> Option<LaterRecord> {
    ticket_of(batch, index)?.later
}

impl TaskContext {
    pub(crate) fn add_routed_input(&mut self, topic: &Arc<str>, passes: Passes, is_repartition: bool) {
        let memory = (!is_repartition).then(|| Memory {
            started_ms: self.now_ms,
            losses: BTreeMap::new(),
            bytes: 0,
        });
        let input = Input {
            passes,
            is_repartition,
            memory,
            gapless: 0..0,
        };
        self.drops.routing.inputs.insert(Arc::clone(topic), input);
    }

    /// Notes that the task has processed the backlog of an input. A replay has then passed all earlier copies.
    pub(crate) fn note_caught_up(&mut self, topic: &str) {
        if let Some(input) = self.drops.routing.inputs.get_mut(topic) {
            input
                .memory
                .take_if(|memory| self.now_ms - memory.started_ms >= REMEMBER_MS);
        }
    }

    /// Adds what a redrive needs to know to the metadata of an input's offset.
    pub(crate) fn save_routing(&self, topic: &str, metadata: &mut CommitMetadata) {
        let routing = &self.drops.routing;
        if let Some(input) = routing.inputs.get(topic) {
            let awaits_copies = input.memory.as_ref().is_some_and(|memory| !memory.losses.is_empty());
            input.passes.save(awaits_copies, metadata);
        }
        for key in &routing.late_keys {
            metadata.set_if_they_fit(&[(key, 1)]);
        }
    }

    fn admit(&mut self, topic: &str, batch: &PartitionBatch, index: usize) -> Admission {
        // The global task has no dead letters, and its stores are restored from every record of their topics.
        let Some(input) = self.drops.routing.inputs.get(topic) else {
            return Admission::Deliver(Box::default());
        };
        let Some(ticket) = ticket_of(batch, index) else {
            return Admission::Malformed;
        };
        let application_id = operator::topics(self).application_id();
        // A task upstream has marked a row for the tables, and names no loss.
        if ticket.application.is_empty() {
            return Admission::Deliver(Box::new(ticket.route));
        }
        if input.is_repartition {
            return Admission::DeliverAndNote(Box::new(ticket));
        }
        if input.passes.has_lost(&ticket) || input.passes.has_skipped(&ticket, application_id) {
            return Admission::Deliver(Box::new(Route {
                is_last_row: ticket.is_row,
                ..ticket.route
            }));
        }
        if let Some(losses) = input
            .memory
            .as_ref()
            .and_then(|memory| memory.losses.get(&ticket.offset))
        {
            let content = content_of(batch, index);
            let same_record = losses.iter().enumerate().filter(|(_, lost)| lost.content == content);
            if let Some((at, _)) = same_record.min_by_key(|(_, lost)| lost.ticket.route != ticket.route) {
                return Admission::Replace(ticket.offset, at);
            }
        }
        let paths = self.paths_of(topic);
        let route = paths.and_then(|paths| paths.route_to_tables(&self.drops.routing.graph));
        match route {
            Some(route) if self.may_have_replaced(topic, ticket.offset) => Admission::Deliver(Box::new(route)),
            _ => Admission::Skip,
        }
    }

    /// Returns whether compaction may have removed the record at an earlier offset before the task read it.
    fn may_have_replaced(&self, topic: &str, offset: i64) -> bool {
        let input = self.drops.routing.inputs.get(topic);
        !input.is_some_and(|input| input.gapless.contains(&offset)) && !operator::topics(self).is_uncompacted(topic)
    }

    /// Returns whether a copy is skipped without being read. The task has processed all offsets in `gapless`.
    #[cold]
    pub(crate) fn skips_copy(
        &mut self,
        topic: &str,
        (batch, index): (&PartitionBatch, usize),
        gapless: Range<i64>,
    ) -> bool {
        if let Some(input) = self.drops.routing.inputs.get_mut(topic) {
            input.gapless = gapless;
        }
        matches!(self.admit(topic, batch, index), Admission::Skip)
    }

    /// Returns whether a copy will reach this child of its source.
    #[cold]
    pub(crate) fn routes_copy_to(
        &mut self,
        topic: &str,
        (batch, index): (&PartitionBatch, usize),
        child: &str,
    ) -> bool {
        let (route, paths) = match (self.admit(topic, batch, index), self.paths_of(topic)) {
            (Admission::Deliver(route), Some(paths)) => (*route, paths),
            (Admission::DeliverAndNote(ticket), Some(paths)) => (ticket.route, paths),
            _ => return false,
        };
        let graph = &self.drops.routing.graph;
        let delivery = Delivery::new(route, graph, &paths);
        let is_next = |node| delivery.path.is_empty() && delivery.next_nodes().contains(&node);
        delivery.route.is_everywhere() || graph.number_of(child).is_some_and(is_next)
    }

    /// Returns the route of the current record, which is a copy, or `None` if it cannot be read.
    pub(super) fn take_route(&mut self) -> ProcessResult<Option<Route>> {
        // The header must not reach an output.
        self.current.headers.remove(COPY_HEADER);
        let (topic, Some((batch, index))) = (Arc::clone(&self.current.topic), self.current.raw.clone()) else {
            return Ok(None);
        };
        match self.admit(&topic, &batch, index) {
            Admission::Deliver(route) => Ok(Some(*route)),
            Admission::DeliverAndNote(ticket) => {
                self.note_delivery(&ticket, &batch, index).map(|()| Some(ticket.route))
            }
            Admission::Replace(offset, at) => self.replace_loss(offset, at),
            // A skipped copy has left its queue before.
            Admission::Skip | Admission::Malformed => Ok(None),
        }
    }

    /// Marks a remembered loss as redriven, and returns its route.
    fn replace_loss(&mut self, offset: i64, at: usize) -> ProcessResult<Option<Route>> {
        let input = self.drops.routing.inputs.get_mut(&self.current.topic);
        let Some(memory) = input.and_then(|input| input.memory.as_mut()) else {
            return Ok(None);
        };
        let mut losses = memory.losses.remove(&offset).unwrap_or_default();
        let lost = losses.remove(at);
        if !losses.is_empty() {
            memory.losses.insert(offset, losses);
        }
        self.emit_dead_letter(&self.note_of(&lost.ticket, lost.letter_topic))?;
        Ok(Some(lost.ticket.route))
    }

    /// Returns the note that a loss in the current record's partition is redriven.
    pub(super) fn note_of(&self, ticket: &Ticket, topic: Arc<str>) -> DeadLetter {
        let place = TopicPartition::new(
            with_generation(&self.current.topic, ticket.generation),
            self.current.partition,
        );
        let mut notes = RedriveNotes::default();
        notes.insert(&ticket.scope(), &place, ticket.offset);
        DeadLetter {
            topic,
            key: None,
            value: None,
            timestamp_ms: self.now_ms,
            headers: notes.records().pop().unwrap_or_default(),
        }
    }

    /// Processes the current record, which is a copy. `process` runs its source.
    #[cold]
    pub(super) fn deliver(&mut self, process: &mut dyn FnMut(&mut Self) -> ProcessResult) -> ProcessResult {
        let Some(route) = self.take_route()? else {
            let cause = "its header __streams.redrive is malformed, or from a later release";
            lose(self, Loss::new(OPERATOR, DropReason::Unreadable).because(cause))?;
            self.drops.routing.refuse_own(RedriveObstacle::UnreadableRoute);
            return Ok(());
        };
        let Some(paths) = self.paths_of(&Arc::clone(&self.current.topic)) else {
            return process(self);
        };
        let mut delivery = Delivery::new(route.clone(), &self.drops.routing.graph, &paths);
        delivery.later = self
            .current
            .raw
            .as_ref()
            .and_then(|(batch, at)| later_record(batch, *at));
        let (has_targets, missing) = (!delivery.targets.is_empty(), delivery.missing.clone());
        (self.drops.routing.delivery, self.drops.routing.is_active) = (Some(delivery), true);
        if !has_targets {
            return self.return_copy(route);
        }
        match &route.resume {
            Some(resume) => self.resume(&route, resume)?,
            None => process(self)?,
        }
        let routing = &self.drops.routing;
        let is_diverted = (routing.delivery.as_ref()).is_some_and(|it| it.is_diverted && !it.has_arrived);
        if is_diverted && routing.traces.is_empty() {
            return self.return_copy(route);
        }
        if missing.is_empty() {
            return Ok(());
        }
        self.return_copy(Route { ends: missing, ..route })
    }

    /// Passes the results that a step had produced to its children on the route.
    fn resume(&mut self, route: &Route, resume: &Resume) -> ProcessResult {
        let Some(delivery) = &self.drops.routing.delivery else {
            return Ok(());
        };
        let (passed, children) = (delivery.path.clone(), delivery.next_nodes());
        for child in children {
            let Some(node) = self.drops.routing.nodes.get(&child).cloned() else {
                continue;
            };
            let mut unread = Vec::new();
            for row in &resume.rows {
                let first = self.drops.routing.traces.len();
                self.drops.routing.first_trace = first;
                let is_same_type = types_of(&node) == resume.types;
                match is_same_type.then(|| (node.inject)(&node, self, row)).flatten() {
                    Some(processed) => processed?,
                    None => unread.push(row.clone()),
                }
                for trace in self.drops.routing.traces.iter_mut().skip(first) {
                    if trace.start == Start::AtSource {
                        let (depth, types, rows) = (trace.returned.len(), resume.types, vec![row.clone()]);
                        (trace.start, trace.capture) = (Start::AtCapture, Some(Capture { depth, types, rows }));
                    }
                    trace.returned.extend(passed.iter().rev());
                }
            }
            if !unread.is_empty() {
                let ends = self.ends_through(route, &passed, child);
                let resume = Some(Resume {
                    rows: unread,
                    ..resume.clone()
                });
                self.return_copy(Route {
                    ends,
                    resume,
                    ..route.clone()
                })?;
            }
        }
        Ok(())
    }

    /// Returns the ends of the delivery's route whose paths continue from `passed` to `child`.
    fn ends_through(&self, route: &Route, passed: &[usize], child: usize) -> Vec<End> {
        let Some(delivery) = &self.drops.routing.delivery else {
            return Vec::new();
        };
        let found = route.ends.iter().filter(|end| !delivery.missing.contains(end));
        let through = found
            .zip(&delivery.targets)
            .filter(|(_, path)| path.get(passed.len()) == Some(&child));
        through.map(|(end, _)| end.clone()).collect()
    }

    /// Writes the copy as a dead letter with this route, so that it can be redriven to a later topology.
    fn return_copy(&mut self, route: Route) -> ProcessResult {
        let cause = match &route.unrouted {
            Some(_) => "its dead letter has no route, and another branch, store or part may already have it".to_owned(),
            None => {
                let ends = Vec::from_iter(route.ends.iter().map(|end| &*end.at.label));
                format!(
                    "this topology has no safe way to {}, where it is missing",
                    ends.join(", ")
                )
            }
        };
        self.drops.routing.first_trace = self.drops.routing.traces.len();
        lose(self, Loss::new(OPERATOR, DropReason::Failed).because(&cause))?;
        for trace in self.drops.routing.own_traces() {
            trace.route = route.clone();
        }
        Ok(())
    }
}
