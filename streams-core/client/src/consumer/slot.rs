//! One assigned partition, with its queue and the delivery of its contents.

use super::{AssignedPartition, MAX_BATCH_RECORDS};
use crate::errors::fetch_error_kind;
use crate::fetch::{FetchError, FetchErrorKind, Fetched, PartitionBatch, PartitionId};
use crate::ffi::consume::{MessageBuffer, MessageRef, SignalledQueue};
use crate::ffi::error::{code, describe};

/// An assigned partition and its queue.
pub(super) struct Slot {
    pub(super) partition: AssignedPartition,
    pub(super) queue: SignalledQueue,
    pub(super) paused: bool,
    pub(super) with_headers: bool,
}

impl Slot {
    /// Reads up to `max` messages and appends them to `out` as runs of records, separated by marks and errors.
    pub(super) fn read(&self, buffer: &mut MessageBuffer, max: usize, out: &mut Vec<Fetched>) -> usize {
        let max = max.min(MAX_BATCH_RECORDS);
        let messages = self.queue.take(buffer, max);
        if messages.len() == max {
            self.queue.signal().keep(); // there may be more
        }
        let (id, incarnation) = (self.partition.id, self.partition.incarnation);
        let bytes = messages
            .iter()
            .map(|message| length(message.key()) + length(message.value()))
            .sum();
        let mut run = PartitionBatch::with_capacity(id, incarnation, messages.len(), bytes);
        let mut records = 0;
        for message in messages.iter() {
            match message.code() {
                code::NO_ERROR if message.offset() >= self.partition.start_offset => {
                    records += 1;
                    let timestamp = message.timestamp();
                    // A batch has one timestamp type, so that a record's log time does not depend on its neighbours.
                    if run.has_broker_times != timestamp.1 {
                        hand_out(&mut run, out);
                    }
                    if !append(&mut run, &message, timestamp, self.with_headers) {
                        hand_out(&mut run, out);
                        if !append(&mut run, &message, timestamp, self.with_headers) {
                            out.push(Fetched::Error(unreadable(self, &message)));
                        }
                    }
                }
                // A record below the start offset can only be left over from an earlier assignment.
                code::NO_ERROR => {}
                code::PARTITION_EOF => {
                    hand_out(&mut run, out);
                    out.push(Fetched::Eof {
                        partition: id,
                        incarnation,
                        offset: message.offset(),
                    });
                }
                _ => {
                    hand_out(&mut run, out);
                    out.push(Fetched::Error(fetch_error(Some((id, incarnation)), &message)));
                }
            }
        }
        hand_out(&mut run, out);
        records
    }
}

fn length(bytes: Option<&[u8]>) -> usize {
    bytes.map_or(0, <[u8]>::len)
}

fn append(
    run: &mut PartitionBatch,
    message: &MessageRef<'_>,
    (timestamp_ms, is_append_time): (i64, bool),
    with_headers: bool,
) -> bool {
    let (offset, leader_epoch) = (message.offset(), message.leader_epoch());
    run.has_broker_times = is_append_time;
    run.push_named(
        offset,
        timestamp_ms,
        leader_epoch,
        message.key(),
        message.value(),
        with_headers.then(|| message.headers()).into_iter().flatten(),
    )
}

/// Moves the run's records to `out` and leaves an empty run.
fn hand_out(run: &mut PartitionBatch, out: &mut Vec<Fetched>) {
    if !run.is_empty() {
        let empty = PartitionBatch::new(run.partition, run.incarnation);
        out.push(Fetched::Records(std::mem::replace(run, empty)));
    }
}

pub(super) fn fetch_error(partition: Option<(PartitionId, u64)>, message: &MessageRef<'_>) -> FetchError {
    let kind = fetch_error_kind(message.code(), message.offset());
    FetchError {
        partition,
        kind,
        message: message.error_text(),
    }
}

/// Creates the error for a record that Kafka accepted but that is too large to represent (2 GiB of headers).
fn unreadable(slot: &Slot, message: &MessageRef<'_>) -> FetchError {
    let partition = &slot.partition;
    FetchError {
        partition: Some((partition.id, partition.incarnation)),
        kind: FetchErrorKind::Unreadable {
            offset: message.offset(),
        },
        message: format!(
            "{} ({}-{} at offset {})",
            describe(code::MSG_SIZE_TOO_LARGE),
            partition.topic,
            partition.partition,
            message.offset()
        ),
    }
}
