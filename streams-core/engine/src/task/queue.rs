//! The fetched but unprocessed records of one input partition, with the offset to commit.

use std::collections::VecDeque;
use std::rc::Rc;

use super::reorder::ReorderBuffer;
use crate::TopicPartition;
use crate::fetch::{PartitionBatch, PartitionId};
use crate::metrics::meters::{NodeMeter, TopicMeter};
use crate::order::FutureRows;
use crate::partitioning::PartitionCheck;
use crate::processor::{DUE_HEADER, Lookahead};

enum Element {
    Records(Rc<PartitionBatch>, usize),
    Eof(i64),
}

/// The next record of a queue: its run, and which one of it.
pub(crate) type Head<'q> = (&'q Rc<PartitionBatch>, usize);

/// The queue of one input partition.
pub(crate) struct PartitionQueue {
    pub(crate) topic_partition: TopicPartition,
    pub(crate) id: PartitionId,
    pub(super) lineage: super::lineage::Lineage,
    /// Which source node reads it.
    pub(crate) source: usize,
    /// The meters of the source node and of this topic.
    pub(crate) meters: (Rc<NodeMeter>, Rc<TopicMeter>),
    elements: VecDeque<Element>,
    buffered: usize,
    buffered_bytes: usize,
    next_offset: i64,
    /// The offsets that were processed since the last gap, which compaction or a transaction has left.
    pub(super) gapless: std::ops::Range<i64>,
    leader_epoch: i32,
    drained: bool,
    /// The offset at which the task first reached the end of the partition.
    pub(super) first_end: Option<i64>,
    /// The event time of the head, once the source node has extracted it.
    pub(crate) head_timestamp_ms: Option<i64>,
    /// In an ordered task, the time by which the head is ordered, once it is known.
    pub(super) head_source_ms: Option<i64>,
    /// The highest event time seen in the partition, or from the cut-over on its log time; -1 before the first record.
    pub(crate) partition_time_ms: i64,
    /// Event times advance the partition time and the task's stream time only this far.
    pub(super) max_event_time_ms: i64,
    /// For an input topic in log-time order: the cut-over.
    pub(super) log_time_from_ms: Option<i64>,
    /// The offset of the last commit known to have succeeded, with its metadata.
    pub(crate) committed: Option<i64>,
    /// Its start offset depends on the time (`auto.offset.reset` is `latest` or `by_duration`) and is not committed
    /// yet.
    pub(crate) start_is_uncommitted: bool,
    /// Under at-most-once, how many of the waiting records are claimed. `None` = no claim is needed.
    claimed: Option<usize>,
    /// Its records wait until they are due.
    delay: Option<Delay>,
    /// How many of the last waiting records are held back for [calls](crate::calls). `None` = no calls are made.
    unanswered: Option<usize>,
    /// The end offset of a bounded run. Records at or after it are not read.
    end_offset: i64,
    /// Checks that a joined topic's keys are in the right partition.
    pub(crate) partition_check: Option<PartitionCheck>,
    /// The task's other inputs wait for this one; see `Editor::load_first`.
    pub(crate) is_loaded_first: bool,
    /// Records from this offset on wait for the inputs that are loaded first.
    pub(crate) held_from: Option<i64>,
    /// It reads an input topic, and `max.time.ahead.ms` is set.
    pub(super) checks_future: bool,
    pub(super) future_rows: FutureRows,
    /// When the head applies, if it is a versioned table's row from the future.
    pub(super) head_valid_from_ms: Option<i64>,
    /// Its topic is also a table's changelog, so a restore reads every record of it.
    pub(super) is_changelog: bool,
    /// It reads a repartition topic, which can have packs.
    pub(super) is_repartition: bool,
    /// Sorts an ordered repartition topic. The queue then holds the released records, which are not in offset order.
    pub(super) reorder: Option<Box<ReorderBuffer>>,
    pub(super) lookahead: Lookahead,
}

/// The clock of a queue whose records wait, ms since the Unix epoch.
#[derive(Clone, Copy, Debug)]
struct Delay {
    now_ms: i64,
    /// When the head is due.
    head_ms: i64,
}

impl PartitionQueue {
    /// Creates an empty queue that starts at `start_offset`.
    pub(crate) fn new(
        topic_partition: TopicPartition,
        id: PartitionId,
        source: usize,
        start_offset: i64,
        meters: (Rc<NodeMeter>, Rc<TopicMeter>),
    ) -> Self {
        PartitionQueue {
            topic_partition,
            id,
            lineage: super::lineage::Lineage::default(),
            source,
            meters,
            elements: VecDeque::new(),
            buffered: 0,
            buffered_bytes: 0,
            next_offset: start_offset,
            gapless: start_offset..start_offset,
            leader_epoch: -1,
            drained: false,
            first_end: None,
            head_timestamp_ms: None,
            head_source_ms: None,
            partition_time_ms: -1,
            max_event_time_ms: i64::MAX,
            log_time_from_ms: None,
            committed: None,
            start_is_uncommitted: false,
            claimed: None,
            delay: None,
            unanswered: None,
            end_offset: i64::MAX,
            partition_check: None,
            is_loaded_first: false,
            held_from: None,
            checks_future: false,
            future_rows: FutureRows::Dropped,
            head_valid_from_ms: None,
            is_changelog: false,
            is_repartition: false,
            reorder: None,
            lookahead: Lookahead::default(),
        }
    }

    /// Makes each record wait until it is due ([`DUE_HEADER`]).
    pub(crate) fn wait_until_due(&mut self) {
        let now_ms = i64::MIN;
        self.delay = Some(Delay {
            now_ms,
            head_ms: now_ms,
        });
    }

    /// Updates the wall clock of a queue whose records wait until they are due.
    pub(crate) fn set_wall_clock(&mut self, now_ms: i64) {
        if let Some(delay) = &mut self.delay {
            delay.now_ms = now_ms;
        }
    }

    /// Returns whether its records wait for their due time or for a table. The task's other inputs do not wait for it then.
    pub(crate) fn is_delayed(&self) -> bool {
        self.delay.is_some() || self.waits_for_table()
    }

    pub(super) fn waits_for_table(&self) -> bool {
        self.held_from
            .is_some_and(|offset| self.buffered > 0 && self.position() >= offset)
    }

    /// Returns when the next record is due, if it has to wait (ms since the Unix epoch).
    pub(crate) fn held_until_ms(&self) -> Option<i64> {
        let delay = self
            .delay
            .filter(|delay| self.buffered > 0 && delay.head_ms > delay.now_ms)?;
        Some(delay.head_ms)
    }

    /// Marks the first `records` waiting records as having their call results. The others, and later arrivals, are
    /// treated as not yet fetched.
    pub(crate) fn mark_completed(&mut self, records: usize) {
        self.unanswered = Some(self.buffered.saturating_sub(records));
    }

    /// Returns whether the next record is still waiting for a call result.
    pub(crate) fn waits_for_result(&self) -> bool {
        self.buffered > 0 && self.unanswered == Some(self.buffered)
    }

    /// Returns the waiting records after the first `skipped`.
    pub(crate) fn records_after(&self, mut skipped: usize) -> impl Iterator<Item = Head<'_>> {
        let runs = self.elements.iter().filter_map(|element| match element {
            Element::Records(batch, index) => Some((batch, *index)),
            Element::Eof(_) => None,
        });
        runs.flat_map(move |(batch, first)| {
            let here = skipped.min(batch.len() - first);
            skipped -= here;
            (first + here..batch.len()).map(move |index| (batch, index))
        })
    }

    /// Updates the queue after its head has changed.
    fn refresh_head(&mut self) {
        if self.delay.is_none() {
            return;
        }
        let head_ms = self.head().map_or(i64::MIN, |(batch, index)| due_ms(batch, index));
        if let Some(delay) = &mut self.delay {
            delay.head_ms = head_ms;
        }
    }

    /// Returns how many of the first waiting records are due, up to `most`.
    fn due(&self, most: usize) -> usize {
        let Some(Delay { now_ms, .. }) = self.delay else {
            return most;
        };
        let dues = self.records_after(0).map(|(batch, index)| due_ms(batch, index));
        dues.take(most).take_while(|due_ms| *due_ms <= now_ms).count()
    }

    /// Limits reading to the records below this offset. Once they are processed, the position is this offset, or the
    /// queue's start offset if that is later.
    pub(crate) fn end_at(&mut self, offset: i64) {
        self.end_offset = offset;
        self.drained |= self.next_offset >= offset;
    }

    /// Returns whether all records below the [end](Self::end_at) are processed, so that no more will arrive.
    pub(crate) fn has_ended(&self) -> bool {
        self.buffered == 0 && self.next_offset >= self.end_offset
    }

    /// Creates a queue whose source has no meters.
    #[cfg(test)]
    pub(crate) fn unmetered(topic_partition: TopicPartition, id: PartitionId, start_offset: i64) -> Self {
        use crate::metrics::meters::{Direction, TaskMeters};
        let meters = TaskMeters::default();
        let meters = (
            meters.node("source"),
            meters.topic("source", &topic_partition.topic, Direction::Consumed),
        );
        PartitionQueue::new(topic_partition, id, 0, start_offset, meters)
    }

    /// Appends a fetched batch.
    pub(crate) fn push_records(&mut self, mut batch: PartitionBatch) {
        let ends = batch.cut_at(self.end_offset);
        if !batch.is_empty() {
            self.buffered += batch.len();
            self.unanswered = self.unanswered.map(|records| records + batch.len());
            self.buffered_bytes += batch.heap_bytes();
            self.drained = false;
            let is_head = self.elements.is_empty();
            self.elements.push_back(Element::Records(Rc::new(batch), 0));
            if is_head {
                self.refresh_head();
            }
        }
        if ends {
            self.push_eof(self.end_offset);
        }
    }

    pub(super) fn push_released(&mut self, batches: Vec<PartitionBatch>) {
        let is_drained = self.drained;
        batches.into_iter().for_each(|batch| self.push_records(batch));
        self.drained = is_drained;
    }

    /// Notes whether the last fetch reached the end of a reordered partition.
    pub(super) fn set_drained(&mut self, is_drained: bool) {
        self.drained = is_drained;
    }

    /// Returns whether records wait in the reorder buffer.
    pub(super) fn is_reordering(&self) -> bool {
        self.reorder.as_ref().is_some_and(|reorder| reorder.is_waiting())
    }

    /// Returns the source time of the head, or a lower bound for that of the next record.
    pub(super) fn source_time_ms(&self) -> i64 {
        match &self.reorder {
            Some(reorder) => reorder.next_time_ms(),
            None => self.partition_time_ms.max(self.head_source_ms.unwrap_or(-1)),
        }
    }

    /// Appends an end-of-partition mark. It becomes the position only after every earlier record was processed, so that
    /// a commit never skips buffered records.
    pub(crate) fn push_eof(&mut self, offset: i64) {
        self.elements.push_back(Element::Eof(offset.min(self.end_offset)));
        self.pass_marks();
    }

    /// Returns the number of waiting records.
    pub(crate) fn buffered(&self) -> usize {
        self.buffered
    }

    /// Requires from now on that a record is [claimed](Self::claim) before it is processed.
    pub(crate) fn claim_first(&mut self) {
        self.claimed = Some(0);
    }

    /// Returns how many of the waiting records may be processed.
    pub(crate) fn ready(&self) -> usize {
        self.claimed.unwrap_or_else(|| self.workable())
    }

    /// Returns how many waiting records could be processed now if they were claimed.
    pub(crate) fn workable(&self) -> usize {
        match self.held_until_ms() {
            Some(_) => 0,
            None if self.waits_for_table() => 0,
            None => self.buffered - self.unanswered.unwrap_or(0),
        }
    }

    /// Returns the offset that a claim of up to `most` waiting records would commit, which is the position after them.
    /// Returns `None` if that is already committed.
    pub(crate) fn claimable(&self, most: usize) -> Option<i64> {
        let most = self.held_from.filter(|_| self.buffered > 0).map_or(most, |held| {
            let records = self.records_after(0).take(most);
            records.take_while(|(batch, index)| batch.offset(*index) < held).count()
        });
        let most = match self.unanswered {
            Some(1..) => self.due(most).min(self.workable()),
            _ => self.due(most),
        };
        if most == 0 {
            return None;
        }
        let mut left = most;
        let mut behind = self.next_offset;
        for element in &self.elements {
            match element {
                Element::Records(batch, index) => {
                    let waiting = batch.len() - *index;
                    if waiting > left {
                        let next = batch.offset(index + left);
                        return (self.committed != Some(next)).then_some(next);
                    }
                    left -= waiting;
                    behind = batch.offset(batch.len() - 1) + 1;
                }
                Element::Eof(offset) => behind = behind.max(*offset),
            }
        }
        (self.committed != Some(behind)).then_some(behind)
    }

    /// Records that this thread has committed `offset`, so the waiting records below it may be processed.
    pub(crate) fn claim(&mut self, offset: i64) {
        let below = |element: &Element| match element {
            Element::Records(batch, index) => (*index..batch.len())
                .take_while(|at| batch.offset(*at) < offset)
                .count(),
            Element::Eof(_) => 0,
        };
        self.claimed = Some(self.elements.iter().map(below).sum());
        self.committed = Some(offset);
    }

    /// Returns the memory of the batches that are not fully processed, including the reorder buffer.
    pub(crate) fn bytes(&self) -> usize {
        self.buffered_bytes + self.reorder.as_ref().map_or(0, |reorder| reorder.bytes())
    }

    /// Returns whether all records available from the broker are processed.
    pub(crate) fn is_drained(&self) -> bool {
        self.drained && self.buffered == 0 && !self.is_reordering()
    }

    /// Returns the next record.
    pub(crate) fn head(&self) -> Option<Head<'_>> {
        match self.elements.front() {
            Some(Element::Records(batch, index)) => Some((batch, *index)),
            _ => None,
        }
    }

    /// Removes the next record, which from now on counts as processed.
    pub(crate) fn pop(&mut self) {
        if let Some(Element::Records(batch, index)) = self.elements.front_mut() {
            let offset = batch.offset(*index);
            if offset != self.gapless.end {
                self.gapless.start = offset;
            }
            (self.next_offset, self.gapless.end) = (offset + 1, offset + 1);
            self.leader_epoch = batch.leader_epoch(*index);
            *index += 1;
            self.buffered -= 1;
            self.lookahead.pop();
            if let Some(claimed) = &mut self.claimed {
                *claimed = claimed.saturating_sub(1);
            }
            (self.head_timestamp_ms, self.head_source_ms) = (None, None);
            if let Some(reorder) = &mut self.reorder {
                reorder.pop();
                // The committed offset need not follow this record.
                self.leader_epoch = -1;
            }
            if *index >= batch.len() {
                self.buffered_bytes -= batch.heap_bytes();
                self.elements.pop_front();
            }
            self.pass_marks();
            self.refresh_head();
        }
    }

    fn pass_marks(&mut self) {
        while let Some(Element::Eof(offset)) = self.elements.front() {
            self.next_offset = self.next_offset.max(*offset);
            self.drained = true;
            self.elements.pop_front();
        }
    }

    /// Returns the offset to commit: the head's offset, or else the position after the processed records and any
    /// transaction markers passed. It is never beyond an unprocessed record.
    pub(crate) fn position(&self) -> i64 {
        if let Some(reorder) = &self.reorder {
            return reorder.position();
        }
        match self.elements.front() {
            Some(Element::Records(batch, index)) => batch.offset(*index),
            _ => self.next_offset,
        }
    }

    /// Returns whether the position has passed transaction markers or compacted records since the last commit. Progress
    /// polls read a missing commit as offset 0, so that position needs no commit unless `has_to_be_named` is set.
    pub(crate) fn has_passed_markers(&self, has_to_be_named: bool) -> bool {
        match self.committed {
            _ if self.start_is_uncommitted => true,
            Some(offset) => self.position() > offset,
            None => has_to_be_named || self.position() > 0,
        }
    }

    /// Returns the leader epoch of the last processed record, or -1 if unknown.
    pub(crate) fn leader_epoch(&self) -> i32 {
        self.leader_epoch
    }
}

/// Returns when a record is due. A record without a due time is due immediately.
fn due_ms(batch: &PartitionBatch, index: usize) -> i64 {
    let mut headers = batch.headers(index);
    let value = headers
        .find_map(|(name, value)| (name == DUE_HEADER).then_some(value))
        .flatten();
    let text = value.and_then(|value| std::str::from_utf8(value).ok());
    text.and_then(|text| text.parse().ok()).unwrap_or(i64::MIN)
}

#[cfg(test)]
mod tests;
