//! What happens between two nodes while a record is redriven, or after it was lost somewhere.

use std::cell::Cell;
use std::sync::Arc;

use super::super::loss::{Loss, lose};
use super::super::released::{Origin, RowBytes};
use super::super::serdes::{bytes_by_type, read_by_type};
use super::delivery::Visits;
use super::graph::Fills;
use super::trace::{Capture, Start};
use crate::dead_letters::DropReason;
use crate::dead_letters::route::{Bytes, COPY_HEADER, Row, Ticket};
use crate::error::ProcessResult;
use crate::processor::{AnyNode, Downstream, TaskContext};
use crate::{Headers, Record};

/// Passes a serialized record to a node. Returns `None` if it cannot be read.
pub(in crate::processor) type Inject = fn(&AnyNode, &mut TaskContext, &Row) -> Option<ProcessResult>;

/// The edge into a node.
pub(in crate::processor) struct Hop<K, V> {
    node: usize,
    serialize: fn(&TaskContext, Record<'_, K, V>) -> Option<RowBytes>,
    forward: fn(&AnyNode, &mut TaskContext, Record<'_, K, V>) -> Option<ProcessResult>,
}

/// The parts of a hop that depend on the record's types.
struct Typed<'a> {
    timestamp_ms: i64,
    process: &'a dyn Fn(&mut TaskContext) -> ProcessResult,
    forward_to: &'a dyn Fn(&AnyNode, &mut TaskContext) -> Option<ProcessResult>,
    serialize: &'a dyn Fn(&TaskContext) -> Option<RowBytes>,
}

impl<K: 'static, V: 'static> Hop<K, V> {
    pub(in crate::processor) fn new(node: usize) -> Self {
        Hop {
            node,
            serialize: bytes_by_type,
            forward,
        }
    }
}

impl<K, V> Hop<K, V> {
    /// Passes a record to the node, unless it is a copy with another route.
    #[cold]
    pub(in crate::processor) fn enter(
        &self,
        cx: &mut TaskContext,
        record: Record<'_, K, V>,
        node: &dyn Downstream<K, V>,
        reached: &Cell<u64>,
    ) -> ProcessResult {
        let marked = cx.mark_for_tables(self.node, record.headers);
        let record = record.with_headers(marked.as_ref().unwrap_or(record.headers));
        let typed = Typed {
            timestamp_ms: record.timestamp_ms,
            process: &|cx| {
                reached.set(reached.get().wrapping_add(1));
                node.process(cx, record)
            },
            forward_to: &|child, cx| (self.forward)(child, cx, record),
            serialize: &|cx| (self.serialize)(cx, record),
        };
        cx.enter_node(self.node, &typed)
    }

    /// Adds the node to the traces, all of which were started while it ran.
    #[cold]
    pub(in crate::processor) fn leave(&self, cx: &mut TaskContext, record: Record<'_, K, V>) {
        cx.leave_node(self.node, record.timestamp_ms, &|cx| (self.serialize)(cx, record));
    }
}

fn forward<K: 'static, V: 'static>(
    node: &AnyNode,
    cx: &mut TaskContext,
    record: Record<'_, K, V>,
) -> Option<ProcessResult> {
    Some(node.typed::<K, V>()?.process(cx, record))
}

/// See [`Inject`].
pub(in crate::processor) fn inject<K: 'static, V: 'static>(
    node: &AnyNode,
    cx: &mut TaskContext,
    row: &Row,
) -> Option<ProcessResult> {
    let (key, value) = (read_by_type::<K>(cx, &row.key)?, read_by_type::<V>(cx, &row.value)?);
    let headers = cx.current.headers.clone();
    forward(
        node,
        cx,
        Record::new(&key, &value, row.timestamp_ms).with_headers(&headers),
    )
}

/// Returns a checksum of the key and value types that a node receives.
pub(super) fn types_of(node: &AnyNode) -> u32 {
    crc32fast::hash(node.types.as_bytes())
}

impl TaskContext {
    /// Returns the headers by which the tables after a repartition topic recognize a copy, if `node` writes one for them.
    fn mark_for_tables(&self, node: usize, headers: &Headers) -> Option<Headers> {
        let routing = &self.drops.routing;
        let delivery = routing.delivery.as_ref()?;
        if routing.graph.step(node)?.fills != Some(Fills::Repartition) {
            return None;
        }
        let (mut ticket, mut headers) = (Ticket::default(), headers.clone());
        ticket.route.replaces_original = delivery.route.replaces_original;
        ticket.later = delivery.later_here(&routing.graph);
        headers.add(COPY_HEADER, Some(&ticket.encode()));
        Some(headers)
    }

    fn enter_node(&mut self, node: usize, typed: &Typed<'_>) -> ProcessResult {
        let is_part = matches!(self.drops.origin, Origin::Part { .. });
        let routing = &mut self.drops.routing;
        let (mut visits, mut newer_table) = (Visits::default(), None);
        if let Some(delivery) = &mut routing.delivery {
            let table = routing.graph.step(node).filter(|step| step.fills == Some(Fills::Rows));
            if let Some(table) = table
                && delivery.later_here(&routing.graph).is_some()
            {
                newer_table = Some(Arc::clone(&table.name));
            }
            let Some(entered) = delivery.enter(&routing.graph, node, is_part) else {
                return Ok(());
            };
            visits = entered;
        }
        let outer = std::mem::replace(&mut routing.first_trace, routing.traces.len());
        // A window knows which of its windows lack the record. Another step would store it, or join it, a second time.
        let is_late = (routing.delivery.as_ref())
            .is_some_and(|it| it.is_at_target() && it.route.late.is_some() && it.route.windows.is_none());
        let processed = match newer_table {
            Some(table) => lose(self, Loss::new(&table, DropReason::Outdated)),
            None if is_late => self.forward_as_late(node, typed),
            None => (typed.process)(self),
        };
        if let Some(delivery) = &mut self.drops.routing.delivery {
            delivery.leave(visits);
        }
        self.leave_node(node, typed.timestamp_ms, typed.serialize);
        self.drops.routing.first_trace = outer;
        processed
    }

    /// Passes the record to the node's `late` streams only.
    fn forward_as_late(&mut self, node: usize, typed: &Typed<'_>) -> ProcessResult {
        let mut is_read = false;
        for child in self.drops.routing.late_children(node) {
            is_read |= (typed.forward_to)(&child, self).transpose()?.is_some();
        }
        if let Some(delivery) = self.drops.routing.delivery.as_mut().filter(|_| !is_read) {
            (delivery.has_arrived, delivery.is_diverted) = (false, true);
        }
        Ok(())
    }

    fn leave_node(&mut self, node: usize, timestamp_ms: i64, serialize: &dyn Fn(&TaskContext) -> Option<RowBytes>) {
        let routing = &mut self.drops.routing;
        let (rerun, mut can_start_higher) = (routing.graph.rerun(node), false);
        for trace in routing.own_traces() {
            trace.leave(node, rerun);
            can_start_higher |= trace.start == Start::AtSource;
        }
        // Serializing can register a schema, so it happens only where a redrive may need the result.
        if !can_start_higher || (self.drops.origin == Origin::Input && !routing.graph.follows_state(node)) {
            return;
        }
        let (Some(types), Some(bytes)) = (routing.nodes.get(&node).map(types_of), serialize(self)) else {
            return;
        };
        let row = Row {
            key: bytes.key.map(Bytes),
            value: bytes.value.map(Bytes),
            timestamp_ms,
        };
        for trace in self.drops.routing.own_traces() {
            if trace.start == Start::AtSource {
                trace.capture = Some(Capture {
                    depth: trace.returned.len(),
                    types,
                    rows: vec![row.clone()],
                });
            }
        }
    }
}
