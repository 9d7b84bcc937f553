//! Sorts a repartition partition's records by source time, and releases them once no writer can send an earlier one.
//!
//! The buffer has no store or changelog: the topic is its log. A commit stores an offset at or below the lowest
//! unprocessed one, and a cursor that identifies the [`Processed`] records above it. A full buffer evicts its latest
//! records and rereads them later. It never pauses its partition, because the slowest writer's records may come last.

mod runs;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use self::runs::Runs;
use crate::TaskId;
use crate::codec::pack::Address;
use crate::codec::{Pending, Processed, SOURCE_TIME_HEADER, SourceTime};
use crate::error::{ProcessResult, bug};
use crate::fetch::{MAX_BATCH_BYTES, PartitionBatch, PartitionId};

/// Released records are copied into batches of this size, so that their memory is freed as they are processed.
const CHUNK_RECORDS: usize = 1_000;
/// The most polls that wait for the reader to reach their high watermark. A further poll replaces the newest.
const MAX_FENCES: usize = 256;
/// The memory of a buffered record's index entry.
const ENTRY_BYTES: usize = 64;

type Key = (SourceTime, Address);
type Stored = (Rc<PartitionBatch>, usize);

/// Below every key. Records without a header have it, so they are released on arrival.
const UNORDERED: SourceTime = SourceTime {
    time_ms: i64::MIN,
    writer: TaskId {
        subtopology: 0,
        partition: 0,
    },
};

/// The result of one progress poll for one input of a task.
#[derive(Clone, Debug)]
pub(crate) struct Polled {
    /// Records that were not in this input's log at the poll have at least this source time, if producers keep to the delay.
    pub(crate) watermark_ms: i64,
    /// The highest source time that any connected task has seen, or the log time that has elapsed. No timer fires beyond it.
    pub(crate) highest_ms: i64,
    /// The high watermark of each of the task's inputs. The poll says nothing about what precedes the records above them.
    pub(crate) ends: Rc<[i64]>,
    /// Set if the input has a timeline of its own, to which the times above then refer.
    pub(crate) outside: Option<OutsideView>,
}

/// A poll's result for an input, as the records and timers outside its timeline see it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OutsideView {
    /// The watermark without the results of the timeline's timers.
    pub(crate) watermark_ms: i64,
    pub(crate) highest_ms: i64,
    /// The timeline has processed all its input, and nothing may wait for it to get more.
    pub(crate) may_overtake: bool,
}

/// A poll whose watermarks hold once the partition is read up to `end`.
pub(crate) struct OrderFence {
    pub(crate) end: i64,
    pub(crate) writers: Rc<BTreeMap<TaskId, i64>>,
    pub(crate) polled: Polled,
}

/// A released record that is not processed yet.
struct Released {
    time_ms: i64,
    is_out_of_order: bool,
    /// The cursor once it is processed.
    cursor: Processed,
}

pub(crate) struct ReorderBuffer {
    records: Runs,
    /// The batches of those records, each with its lowest offset.
    batches: Vec<(Rc<PartitionBatch>, i64)>,
    /// The next offset to arrive.
    read_to: i64,
    /// The source time of each writer's latest record. A writer's times never decrease, so this is a watermark too.
    writers: BTreeMap<TaskId, i64>,
    /// The high watermark at the first poll. Later records were written by tasks that currently exist.
    live_from: i64,
    /// The high watermark at the last poll. A later record may have been written after an input gained a partition, whose
    /// writer is not known yet. Only a poll notices that, so such a record's time is not taken as a watermark.
    polled_to: i64,
    fences: VecDeque<OrderFence>,
    polled: Option<Polled>,
    /// The lowest key and the lowest offset among the forgotten records.
    forgotten: Option<(Key, i64)>,
    wants_rewind: bool,
    released: VecDeque<Released>,
    /// For each batch of released records: the number that are not processed, and its lowest offset.
    chunks: VecDeque<(usize, i64)>,
    released_to: Processed,
    processed_to: Processed,
}

impl ReorderBuffer {
    pub(crate) fn new(start_offset: i64, cursor: Option<Processed>, writers: impl IntoIterator<Item = TaskId>) -> Self {
        let cursor = cursor.unwrap_or(Processed {
            last: Address::whole(start_offset - 1),
            key: (UNORDERED, Address::whole(0)),
        });
        ReorderBuffer {
            records: Runs::default(),
            batches: Vec::new(),
            read_to: start_offset,
            writers: writers.into_iter().map(|writer| (writer, i64::MIN)).collect(),
            live_from: i64::MAX,
            polled_to: start_offset,
            fences: VecDeque::new(),
            polled: None,
            forgotten: None,
            wants_rewind: false,
            released: VecDeque::new(),
            chunks: VecDeque::new(),
            released_to: cursor,
            processed_to: cursor,
        }
    }

    /// Takes a fetched batch, whose packs are unpacked, and returns the records that this releases, in order.
    pub(crate) fn accept(&mut self, batch: PartitionBatch, max_bytes: usize) -> ProcessResult<Vec<PartitionBatch>> {
        let (batch, mut ready) = (Rc::new(batch), Vec::new());
        for index in 0..batch.len() {
            let address @ Address { offset, .. } = Address::of(batch.offset(index));
            let header = batch
                .headers(index)
                .filter(|(name, _)| *name == SOURCE_TIME_HEADER)
                .last();
            let time = header.and_then(|(_, value)| SourceTime::decode(value?));
            time.into_iter().for_each(|time| self.note_writer(time, offset));
            self.read_to = offset + 1;
            let key = (time.unwrap_or(UNORDERED), address);
            if time.is_none() || key <= self.released_to.key {
                // A record up to the cursor's address was already released. A later one has missed its place in the order.
                if address > self.released_to.last {
                    self.released_to.last = address;
                    self.note_released(key, time.is_some());
                    ready.push((Rc::clone(&batch), index));
                }
            } else if self.forgotten.is_none_or(|(lowest, _)| key < lowest) {
                self.records.insert(key, (Rc::clone(&batch), index));
            }
        }
        self.batches.push((Rc::clone(&batch), offset_of(&batch, 0)));
        drop(batch);
        let released = self.release(ready)?;
        if self.bytes() > max_bytes {
            self.shrink(max_bytes / 2)?;
        }
        Ok(released)
    }

    /// A new partition brings a new writer. An unknown writer of older records belongs to an earlier version of the application,
    /// and must not be waited for.
    fn note_writer(&mut self, SourceTime { time_ms, writer }: SourceTime, offset: i64) {
        if let Some(known_ms) = self.writers.get_mut(&writer) {
            if offset < self.polled_to {
                *known_ms = time_ms;
            }
        } else if offset >= self.live_from {
            self.writers.insert(writer, time_ms);
        }
    }

    /// Notes that no record follows below `offset`.
    pub(crate) fn accept_eof(&mut self, offset: i64) -> ProcessResult<Vec<PartitionBatch>> {
        self.read_to = self.read_to.max(offset);
        self.release(Vec::new())
    }

    pub(crate) fn add_fence(&mut self, fence: OrderFence) -> ProcessResult<Vec<PartitionBatch>> {
        (self.live_from, self.polled_to) = (self.live_from.min(fence.end), fence.end);
        self.fences.truncate(MAX_FENCES - 1);
        // A new leader may lack records that an earlier poll's log end offset included, so that end may never be reached.
        while self.fences.back().is_some_and(|last| last.end >= fence.end) {
            self.fences.pop_back();
        }
        self.fences.push_back(fence);
        self.release(Vec::new())
    }

    fn release(&mut self, mut ready: Vec<Stored>) -> ProcessResult<Vec<PartitionBatch>> {
        // The cursor must not pass a record that has not been read again.
        if self.read_to > self.released_to.last.offset {
            let reached = self.fences.iter().take_while(|fence| fence.end <= self.read_to).count();
            let fence = self.fences.drain(..reached).next_back();
            if let Some(OrderFence { end, writers, polled }) = fence {
                let of_writer = |(writer, time_ms): (&TaskId, &i64)| {
                    writers.get(writer).map_or(*time_ms, |polled| *polled.max(time_ms))
                };
                let watermark_ms = self.writers.iter().map(of_writer).min().unwrap_or(i64::MAX);
                self.release_below(watermark_ms, end, &mut ready);
                self.polled = Some(Polled { watermark_ms, ..polled });
            }
            self.release_below(self.lowest_writer_ms(), i64::MAX, &mut ready);
        }
        let mut batches = Vec::new();
        for chunk in ready.chunks(CHUNK_RECORDS) {
            batches.extend(copy(chunk, false)?);
            let offsets = chunk.iter().map(|(batch, index)| offset_of(batch, *index));
            self.chunks.extend(offsets.min().map(|lowest| (chunk.len(), lowest)));
        }
        drop(ready);
        self.batches.retain(|(batch, _)| Rc::strong_count(batch) > 1);
        Ok(batches)
    }

    /// Releases the records before `watermark_ms`, up to the first whose offset is not below `end`.
    fn release_below(&mut self, watermark_ms: i64, end: i64, ready: &mut Vec<Stored>) {
        let stays = |(time, address): &Key| time.time_ms >= watermark_ms || address.offset >= end;
        for (key @ (_, address), record) in self.records.take_until(stays) {
            ready.push(record);
            self.released_to = Processed {
                last: self.released_to.last.max(address),
                key,
            };
            self.note_released(key, false);
        }
        let is_due = self.forgotten.is_some_and(|((time, _), _)| time.time_ms < watermark_ms);
        self.wants_rewind |= is_due && self.records.first().is_none();
    }

    fn note_released(&mut self, (time, _): Key, is_out_of_order: bool) {
        self.released.push_back(Released {
            time_ms: time.time_ms,
            is_out_of_order,
            cursor: self.released_to,
        });
    }

    /// Keeps the earliest records that fit into `keep_bytes`, at least one, in separate batches.
    fn shrink(&mut self, keep_bytes: usize) -> ProcessResult {
        let (mut kept, mut bytes) = (Vec::new(), 0);
        for (key, (batch, index)) in self.records.take_until(|_| false) {
            let parts = [batch.key(index), batch.value(index)].into_iter();
            let parts = parts.chain(batch.headers(index).map(|(_, value)| value));
            bytes += 2 * ENTRY_BYTES + parts.flatten().map(<[u8]>::len).sum::<usize>();
            if bytes <= keep_bytes || kept.is_empty() {
                kept.push((key, (batch, index)));
            } else {
                let (lowest, offset) = self.forgotten.unwrap_or((key, key.1.offset));
                self.forgotten = Some((lowest.min(key), offset.min(key.1.offset)));
            }
        }
        let (keys, stored): (Vec<Key>, Vec<Stored>) = kept.into_iter().unzip();
        let mut keys = keys.into_iter();
        self.batches.clear();
        for batch in copy(&stored, true)?.into_iter().map(Rc::new) {
            for (index, key) in (0..batch.len()).zip(keys.by_ref()) {
                self.records.insert(key, (Rc::clone(&batch), index));
            }
            let lowest = (0..batch.len()).map(|index| offset_of(&batch, index)).min();
            self.batches.extend(lowest.map(|lowest| (batch, lowest)));
        }
        Ok(())
    }

    /// Returns whether the forgotten records are next.
    pub(crate) fn wants_rewind(&self) -> bool {
        self.wants_rewind
    }

    /// Prepares to read the forgotten records again, and returns the offset to fetch from.
    pub(crate) fn rewind(&mut self) -> i64 {
        self.read_to = self.lowest_unreleased_offset();
        self.records = Runs::default();
        self.batches.clear();
        self.writers.values_mut().for_each(|time_ms| *time_ms = i64::MIN);
        (self.forgotten, self.polled, self.wants_rewind) = (None, None, false);
        self.read_to
    }

    /// Marks the first released record as processed.
    pub(crate) fn pop(&mut self) {
        if let (Some(record), Some((left, _))) = (self.released.pop_front(), self.chunks.front_mut()) {
            self.processed_to = record.cursor;
            *left -= 1;
            if *left == 0 {
                self.chunks.pop_front();
            }
        }
    }

    /// Returns whether the first released record arrived after later ones had been released.
    pub(crate) fn head_is_out_of_order(&self) -> bool {
        self.released.front().is_some_and(|record| record.is_out_of_order)
    }

    /// Returns the source time of the first released record, or else a lower bound that does not depend on any poll.
    pub(crate) fn next_time_ms(&self) -> i64 {
        let bound_ms = || {
            self.lowest_writer_ms()
                .min(self.lowest_unreleased_ms())
                .max(self.released_to.key.0.time_ms)
        };
        self.released.front().map_or_else(bound_ms, |record| record.time_ms)
    }

    /// Returns the records that are read and not processed, if there are any.
    pub(crate) fn pending(&self) -> Option<Pending> {
        let released_ms = self.released.front().map_or(i64::MAX, |record| record.time_ms);
        (self.is_waiting() || !self.released.is_empty()).then(|| Pending {
            read_to: self.read_to,
            time_ms: released_ms.min(self.lowest_unreleased_ms()),
        })
    }

    /// Returns the last poll whose fence has been reached.
    pub(crate) fn polled(&self) -> Option<(i64, &Polled)> {
        let polled = self.polled.as_ref()?;
        Some((polled.watermark_ms.min(self.lowest_unreleased_ms()), polled))
    }

    fn lowest_writer_ms(&self) -> i64 {
        self.writers.values().copied().min().unwrap_or(i64::MIN)
    }

    fn lowest_unreleased_ms(&self) -> i64 {
        let first = self.records.first().or(self.forgotten.map(|(key, _)| key));
        first.map_or(i64::MAX, |(time, _)| time.time_ms)
    }

    fn lowest_unreleased_offset(&self) -> i64 {
        let buffered = self.batches.iter().map(|(_, lowest)| *lowest);
        buffered
            .chain(self.forgotten.map(|(_, offset)| offset))
            .fold(self.read_to, i64::min)
    }

    /// Returns the offset to commit: every record below it is processed.
    pub(crate) fn position(&self) -> i64 {
        let released = self.chunks.iter().map(|(_, lowest)| *lowest);
        released.fold(self.lowest_unreleased_offset(), i64::min)
    }

    pub(crate) fn cursor(&self) -> Processed {
        self.processed_to
    }

    /// Returns whether records wait to be released.
    pub(crate) fn is_waiting(&self) -> bool {
        self.records.first().is_some() || self.forgotten.is_some()
    }

    pub(crate) fn bytes(&self) -> usize {
        let batches: usize = self.batches.iter().map(|(batch, _)| batch.heap_bytes()).sum();
        batches + self.records.len() * ENTRY_BYTES
    }
}

/// Returns the offset from which a record can be fetched.
pub(super) fn offset_of(batch: &PartitionBatch, index: usize) -> i64 {
    Address::of(batch.offset(index)).offset
}

/// Copies records into new batches, with or without their source-time header.
fn copy(records: &[Stored], keeps_header: bool) -> ProcessResult<Vec<PartitionBatch>> {
    let parts = records
        .iter()
        .flat_map(|(batch, index)| [batch.key(*index), batch.value(*index)]);
    let bytes = parts.flatten().map(<[u8]>::len).sum::<usize>().min(MAX_BATCH_BYTES);
    let mut batches = vec![PartitionBatch::with_capacity(PartitionId(0), 0, records.len(), bytes)];
    for record in records.iter().filter_map(|(batch, index)| batch.get(*index)) {
        let push = |batch: &mut PartitionBatch| {
            let headers = record.headers.clone();
            let headers = headers.filter(|(name, _)| keeps_header || *name != SOURCE_TIME_HEADER);
            batch.push(
                record.offset,
                record.timestamp_ms,
                record.leader_epoch,
                record.key,
                record.value,
                headers,
            )
        };
        if !batches.last_mut().is_some_and(push) {
            batches.push(PartitionBatch::new(PartitionId(0), 0));
            if !batches.last_mut().is_some_and(push) {
                return Err(bug("a fetched record does not fit into an empty batch"));
            }
        }
    }
    Ok(batches)
}
