//! Repeats the redrives of repartitioned records in a reprocessing run, whose own repartition topics lack the copies.
//!
//! The live task notes its time when it processes such a copy. If the run loses that record too, it creates a copy itself, and
//! processes it after all input up to that time.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use crate::dead_letters::DELIVERY_HEADER;
use crate::dead_letters::route::{COPY_HEADER, Ticket};
use crate::error::ProcessResult;
use crate::fetch::PartitionBatch;
use crate::murmur3::hash128;
use crate::processor::TaskContext;

/// The copies that a task has created.
#[derive(Default)]
pub(super) struct Repeats {
    waiting: BTreeMap<Turn, Repeat>,
    /// Set while one of them is processed.
    running: Option<Turn>,
}

/// The time of the live delivery, and the loss that a copy makes up for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Turn {
    time_ms: i64,
    pass: i64,
    offset: i64,
    record_id: u64,
    index: u32,
}

/// A copy, as the only record of a batch.
pub(crate) struct Repeat {
    pub(crate) topic: Arc<str>,
    pub(crate) batch: Rc<PartitionBatch>,
}

impl Repeats {
    /// Returns the index of a loss of the current record. A created copy has its original's offset, so its losses must differ
    /// from the one that its note covers.
    pub(super) fn index_of(&self, index: u32) -> u32 {
        self.running.map_or(index, |turn| {
            crc32fast::hash([turn.index, index].map(u32::to_be_bytes).as_flattened())
        })
    }
}

/// Identifies a record in all runs. Its offset differs between them, and a fix can change its value.
fn record_id(batch: &PartitionBatch, index: usize) -> u64 {
    let key = u128::from_be_bytes(hash128(batch.key(index).unwrap_or_default()));
    key as u64 ^ batch.timestamp_ms(index).cast_unsigned()
}

impl TaskContext {
    /// Returns the time by which the task orders its input.
    pub(crate) fn input_time_ms(&self) -> i64 {
        match self.source.plan {
            Some(_) => self.source.time_ms,
            None => self.stream_time_ms,
        }
    }

    /// Writes the note that the task processes a copy from a repartition topic now.
    pub(super) fn note_delivery(&mut self, ticket: &Ticket, batch: &PartitionBatch, index: usize) -> ProcessResult {
        let Some(topic) = self.dead_letter_topic() else {
            return Ok(());
        };
        let delivery = format!("{}/{}", record_id(batch, index), self.input_time_ms());
        let mut note = self.note_of(ticket, topic);
        note.headers.add(DELIVERY_HEADER, Some(delivery.as_bytes()));
        self.emit_dead_letter(&note)
    }

    /// Creates a copy of the current record, if the live application has processed one.
    pub(super) fn plan_repeat(&mut self, ticket: &Ticket) {
        let (Some((batch, at)), repeats) = (&self.current.raw, &mut self.drops.routing.repeats) else {
            return;
        };
        let (record_id, after_ms) = (record_id(batch, *at), repeats.running.map_or(i64::MIN, |it| it.time_ms));
        let Some(time_ms) = self.drops.rules.replay.redrives.next_delivery_ms(record_id, after_ms) else {
            return;
        };
        let (mut copy, header) = (PartitionBatch::new(batch.partition, 0), ticket.encode());
        let own = batch.headers(*at).filter(|(name, _)| *name != COPY_HEADER);
        let headers = own.chain([(COPY_HEADER, Some(&*header))]);
        let (key, value) = (batch.key(*at), batch.value(*at));
        if copy.push(ticket.offset, batch.timestamp_ms(*at), -1, key, value, headers) {
            let turn = Turn {
                time_ms,
                pass: ticket.pass,
                offset: ticket.offset,
                record_id,
                index: ticket.index,
            };
            let (topic, batch) = (Arc::clone(&self.current.topic), Rc::new(copy));
            repeats.waiting.insert(turn, Repeat { topic, batch });
        }
    }

    /// Returns the earliest time of input that must follow a waiting copy.
    #[inline]
    pub(crate) fn repeat_due_ms(&self) -> Option<i64> {
        let (turn, _) = self.drops.routing.repeats.waiting.first_key_value()?;
        Some(turn.time_ms.saturating_add(1))
    }

    /// Passes the first waiting copy to `process`.
    pub(crate) fn with_next_repeat(
        &mut self,
        process: impl FnOnce(&mut Self, Repeat) -> ProcessResult,
    ) -> ProcessResult {
        let Some((turn, repeat)) = self.drops.routing.repeats.waiting.pop_first() else {
            return Ok(());
        };
        self.drops.routing.repeats.running = Some(turn);
        let processed = process(self, repeat);
        self.drops.routing.repeats.running = None;
        processed
    }
}
