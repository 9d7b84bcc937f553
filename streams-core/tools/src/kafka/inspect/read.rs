//! Reads records together with their transaction outcomes.

use std::collections::BTreeMap;

use super::{HEADS_MS, InspectError, Inspector};
use crate::TopicPartition;
use crate::codec::pack::{self, Address};
use crate::codec::row_pack;
use crate::fetch::{FetchedRecord, PartitionBatch, PartitionId};
use crate::inspect::{Audit, BlockingProducer, IdField, Ledger, LogEnds, RecordState};
use crate::kafka::admin::Isolation;
use crate::kafka::at_time::offsets_at;
use crate::kafka::group::{batch_heads, offsets_so_far, producers_of};

/// The size of the records that [`Inspector::read_after`] holds at a time.
const PAGE_BYTES: usize = 8 << 20;

/// Where to start reading in each partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadFrom {
    /// At the log start offset.
    Beginning,
    /// At this offset.
    Offset(i64),
    /// This many offsets before the end, including transaction markers.
    Last(i64),
    /// At the first record of this event time or later, milliseconds since the Unix epoch.
    Since(i64),
}

/// The part of a topic to read.
#[derive(Clone, Debug)]
pub struct ReadPart {
    /// The topic.
    pub topic: String,
    /// The partitions; empty = all.
    pub partitions: Vec<i32>,
    /// Where to start.
    pub from: ReadFrom,
    /// The maximum number of records per partition.
    pub limit: usize,
    /// Whether to include the records of aborted and open transactions.
    pub uncommitted: bool,
}

impl ReadPart {
    fn isolation(&self) -> Isolation {
        match self.uncommitted {
            true => Isolation::ReadUncommitted,
            false => Isolation::ReadCommitted,
        }
    }

    fn end_of(&self, ends: &LogEnds) -> i64 {
        match self.uncommitted {
            true => ends.high_watermark,
            false => ends.last_stable_offset,
        }
    }
}

/// The result of reading a partition.
#[derive(Clone, Debug)]
pub struct PartitionPart {
    /// The partition.
    pub partition: i32,
    /// Its offsets.
    pub ends: LogEnds,
    /// Producers with an open transaction; the first holds the last stable offset.
    pub held_by: Vec<BlockingProducer>,
    /// The records, in their order.
    pub records: Vec<ReadRecord>,
}

/// A record with its transaction outcome.
#[derive(Clone, Debug)]
pub struct ReadRecord {
    /// Its offset.
    pub offset: i64,
    /// Its time, milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// Its key.
    pub key: Option<Vec<u8>>,
    /// Its value.
    pub value: Option<Vec<u8>>,
    /// Its headers.
    pub headers: Vec<(String, Option<Vec<u8>>)>,
    /// Its transaction outcome.
    pub state: RecordState,
    /// Its producer id, if requested; -1 for a non-idempotent producer.
    pub producer_id: Option<i64>,
}

impl ReadRecord {
    /// Returns a copy of its headers.
    #[must_use]
    pub fn to_headers(&self) -> crate::Headers {
        let headers = self.headers.iter();
        headers.map(|(name, value)| (&**name, value.as_deref())).collect()
    }

    fn bytes(&self) -> usize {
        let values = self.headers.iter().map(|(_, value)| value);
        let parts = values.chain([&self.key, &self.value]).flatten();
        size_of::<Self>() + parts.map(Vec::len).sum::<usize>()
    }

    /// Returns the records or rows of a pack, or the record itself if it is none or a malformed one.
    pub(super) fn unpacked(record: &FetchedRecord<'_>) -> Vec<Self> {
        let mut batch = PartitionBatch::new(PartitionId(0), 0);
        let is_unpacked = pack::is_pack(record) && pack::unpack_into(record, &mut batch).is_ok();
        match is_unpacked.then_some(batch).or_else(|| row_pack::as_records(record)) {
            Some(batch) => batch.iter().map(|record| Self::of(&record)).collect(),
            None => vec![Self::of(record)],
        }
    }

    fn of(record: &FetchedRecord<'_>) -> Self {
        let headers = record.headers.clone();
        ReadRecord {
            offset: record.offset,
            timestamp_ms: record.timestamp_ms,
            key: record.key.map(<[u8]>::to_vec),
            value: record.value.map(<[u8]>::to_vec),
            headers: headers
                .map(|(name, value)| (name.to_owned(), value.map(<[u8]>::to_vec)))
                .collect(),
            state: RecordState::Committed,
            producer_id: None,
        }
    }
}

/// The topics that an audit compares.
#[derive(Clone, Debug)]
pub struct AuditedTopics {
    /// The input topics.
    pub inputs: Vec<String>,
    /// The output topics.
    pub outputs: Vec<String>,
    /// The location of event ids in the inputs.
    pub input_id: IdField,
    /// The location of event ids in the outputs.
    pub output_id: IdField,
    /// Only events of this time or later, milliseconds since the Unix epoch.
    pub from_ms: Option<i64>,
    /// Only events before this time.
    pub to_ms: Option<i64>,
    /// Whether to expect one output per id, however often it occurs in the input.
    pub once: bool,
}

impl Inspector {
    /// Reads records of a topic with their transaction outcomes.
    ///
    /// # Errors
    /// [`InspectError::NoTopic`]; also if a broker request fails.
    pub fn read(&self, part: &ReadPart) -> Result<Vec<PartitionPart>, InspectError> {
        self.read_where(part, |_| true)
    }

    /// Like [`read`](Self::read), but returns only the records that `is_wanted` accepts.
    ///
    /// # Errors
    /// The same as for `read`.
    pub fn read_where(
        &self,
        part: &ReadPart,
        is_wanted: impl Fn(&ReadRecord) -> bool,
    ) -> Result<Vec<PartitionPart>, InspectError> {
        let mut partitions = self.existing(&part.topic)?;
        partitions.retain(|partition| part.partitions.is_empty() || part.partitions.contains(&partition.partition));
        let ends = self.ends(&partitions)?;
        let starts = self.starts(part.from, &ends)?;
        let until = Vec::from_iter(ends.iter().map(|(_, ends)| part.end_of(ends)));
        let is_before_start = |record: &ReadRecord| match part.from {
            ReadFrom::Offset(number) if Address::of(number).is_packed() => {
                Address::of(record.offset) < Address::of(number)
            }
            _ => false,
        };
        let mut read: BTreeMap<i32, Vec<ReadRecord>> = BTreeMap::new();
        if part.limit > 0 {
            self.clients
                .read_between(&starts, &until, part.isolation(), |partition, record| {
                    let records = read.entry(partition.partition).or_default();
                    let found = ReadRecord::unpacked(&record).into_iter();
                    records.extend(found.filter(|record| !is_before_start(record) && is_wanted(record)));
                    records.truncate(part.limit);
                    Ok(records.len() < part.limit)
                })?;
        }
        let mut parts = Vec::new();
        for (partition, ends) in ends {
            let mut records = read.remove(&partition.partition).unwrap_or_default();
            if part.uncommitted {
                self.resolve_outcomes(&partition, &mut records, &mut Ledger::default())?;
            }
            let held_by = match ends.last_stable_offset < ends.high_watermark {
                true => self.holders(&partition)?,
                false => Vec::new(),
            };
            parts.push(PartitionPart {
                partition: partition.partition,
                ends,
                held_by,
                records,
            });
        }
        Ok(parts)
    }

    /// Continues a [`read`](Self::read) in one partition. Passes up to `limit` more records to `visit`, in pages, until it
    /// returns `false`.
    ///
    /// # Errors
    /// The same as for `read`.
    pub fn read_after(
        &self,
        part: &ReadPart,
        read: &PartitionPart,
        mut limit: usize,
        mut visit: impl FnMut(&[ReadRecord]) -> bool,
    ) -> Result<(), InspectError> {
        let Some(last) = read.records.last().filter(|_| limit > 0) else {
            return Ok(());
        };
        // The rows of a pack have one offset.
        let mut repeated = read.records.iter().filter(|it| it.offset == last.offset).count();
        let (last, partition) = (
            Address::of(last.offset),
            TopicPartition::new(&*part.topic, read.partition),
        );
        let mut ledger = Ledger::default();
        let mut hand_over = |mut page: Vec<ReadRecord>| -> Result<bool, InspectError> {
            if part.uncommitted {
                self.resolve_outcomes(&partition, &mut page, &mut ledger)?;
            }
            Ok(page.is_empty() || visit(&page))
        };
        let (mut page, mut bytes, mut is_wanted) = (Vec::new(), 0, Ok(true));
        let (from, until) = ([(partition.clone(), last.offset)], [part.end_of(&read.ends)]);
        self.clients
            .read_between(&from, &until, part.isolation(), |_, record| {
                for record in ReadRecord::unpacked(&record) {
                    if Address::of(record.offset) == last && repeated > 0 {
                        repeated -= 1;
                    } else if Address::of(record.offset) >= last && limit > 0 {
                        (bytes, limit) = (bytes + record.bytes(), limit - 1);
                        page.push(record);
                    }
                }
                if bytes >= PAGE_BYTES {
                    (is_wanted, bytes) = (hand_over(std::mem::take(&mut page)), 0);
                }
                Ok(limit > 0 && matches!(is_wanted, Ok(true)))
            })?;
        is_wanted?;
        hand_over(page).map(drop)
    }

    /// Returns a topic's partition count.
    ///
    /// # Errors
    /// The same as for [`read`](Self::read).
    pub fn partitions(&self, topic: &str) -> Result<i32, InspectError> {
        Ok(self.existing(topic)?.len() as i32)
    }

    /// Passes the committed records in ranges of offsets to `visit` with their partitions, without keeping them. `range` gets
    /// each partition and the offsets that it has.
    ///
    /// # Errors
    /// The same as for [`read`](Self::read).
    pub fn scan(
        &self,
        topic: &str,
        mut range: impl FnMut(i32, std::ops::Range<i64>) -> std::ops::Range<i64>,
        mut visit: impl FnMut(i32, ReadRecord),
    ) -> Result<(), InspectError> {
        let (mut starts, mut until) = (Vec::new(), Vec::new());
        for (at, ends) in self.ends(&self.existing(topic)?)? {
            let wanted = range(at.partition, ends.start..ends.last_stable_offset);
            starts.push((at, wanted.start.max(ends.start)));
            until.push(wanted.end.min(ends.last_stable_offset));
        }
        let read = self
            .clients
            .read_between(&starts, &until, Isolation::ReadCommitted, |at, record| {
                let records = ReadRecord::unpacked(&record).into_iter();
                records.for_each(|record| visit(at.partition, record));
                Ok(true)
            });
        Ok(read?)
    }

    /// Counts events by id, up to the current ends of the topics. Input after the group's committed offsets, if it has
    /// any, is not expected in the output yet.
    ///
    /// # Errors
    /// [`InspectError::NoTopic`]; also if a broker request fails or a transaction stays open in one of the topics.
    pub fn audit(&self, topics: &AuditedTopics) -> Result<Audit, InspectError> {
        let mut audit = match topics.once {
            true => Audit::default().once(),
            false => Audit::default(),
        };
        // The order matters. The output of the committed input is below the output end offsets, which are requested
        // next, and the input of that output is below the input end offsets, which are requested last.
        let committed = offsets_so_far(&self.clients.target)?;
        let outputs = (&*topics.outputs, &topics.output_id, Isolation::ReadUncommitted);
        self.each_id(outputs, topics, |_, _, id| match id {
            Some(id) => audit.output(id),
            None => audit.output_without_id(),
        })?;
        let next: BTreeMap<(&str, i32), i64> = committed
            .iter()
            .map(|offset| ((&*offset.topic, offset.partition), offset.offset))
            .collect();
        let is_read = |topic: &str| committed.iter().any(|offset| offset.topic == topic);
        let inputs = (&*topics.inputs, &topics.input_id, Isolation::ReadCommitted);
        self.each_id(inputs, topics, |partition, offset, id| match id {
            Some(id) => {
                let next = next.get(&(&*partition.topic, partition.partition));
                let is_processed = next.map_or_else(|| !is_read(&partition.topic), |next| offset < *next);
                audit.input(id, is_processed);
            }
            None => audit.input_without_id(),
        })?;
        Ok(audit)
    }

    /// Visits the ids in committed records, up to the current end offset under this isolation level. Waits for
    /// transactions that are open before that offset.
    fn each_id(
        &self,
        (names, field, end): (&[String], &IdField, Isolation),
        topics: &AuditedTopics,
        mut take: impl FnMut(&TopicPartition, i64, Option<&str>),
    ) -> Result<(), InspectError> {
        let times = topics.from_ms.unwrap_or(i64::MIN)..topics.to_ms.unwrap_or(i64::MAX);
        let from = topics.from_ms.map_or(ReadFrom::Beginning, ReadFrom::Since);
        let mut partitions = Vec::new();
        for name in names {
            partitions.extend(self.existing(name)?);
        }
        let ends = self.ends(&partitions)?;
        let starts = self.starts(from, &ends)?;
        let until = ends.iter().map(|(_, ends)| match end {
            Isolation::ReadUncommitted => ends.high_watermark,
            Isolation::ReadCommitted => ends.last_stable_offset,
        });
        let (until, isolation) = (until.collect::<Vec<_>>(), Isolation::ReadCommitted);
        self.clients
            .read_between(&starts, &until, isolation, |partition, record| {
                if times.contains(&record.timestamp_ms) {
                    let ids = field.ids_of(&record);
                    ids.iter().for_each(|id| take(partition, record.offset, Some(id)));
                    if ids.is_empty() {
                        take(partition, record.offset, None);
                    }
                }
                Ok(true)
            })?;
        Ok(())
    }

    pub(super) fn existing(&self, topic: &str) -> Result<Vec<TopicPartition>, InspectError> {
        let partitions = self.clients.partitions_of(std::iter::once(topic))?;
        match partitions.is_empty() {
            true => Err(InspectError::NoTopic(topic.to_owned())),
            false => Ok(partitions),
        }
    }

    pub(super) fn starts(
        &self,
        from: ReadFrom,
        ends: &[(TopicPartition, LogEnds)],
    ) -> Result<Vec<(TopicPartition, i64)>, InspectError> {
        if let ReadFrom::Since(time_ms) = from {
            let partitions: Vec<TopicPartition> = ends.iter().map(|(partition, _)| partition.clone()).collect();
            let ends = ends.iter().map(|(at, ends)| (at.clone(), ends.high_watermark));
            return Ok(offsets_at(time_ms, ends, |which| {
                self.clients.offsets(&partitions, which)
            })?);
        }
        let start = |ends: &LogEnds| match from {
            ReadFrom::Offset(offset) => Address::of(offset).offset.clamp(ends.start, ends.high_watermark),
            ReadFrom::Last(count) => (ends.high_watermark - count).max(ends.start),
            ReadFrom::Beginning | ReadFrom::Since(_) => ends.start,
        };
        Ok(ends
            .iter()
            .map(|(partition, ends)| (partition.clone(), start(ends)))
            .collect())
    }

    /// Determines the transaction outcome of the records that were read. `ledger` is empty, or that of earlier records.
    fn resolve_outcomes(
        &self,
        partition: &TopicPartition,
        records: &mut [ReadRecord],
        ledger: &mut Ledger,
    ) -> Result<(), InspectError> {
        let (Some(first), Some(last)) = (records.first(), records.last()) else {
            return Ok(());
        };
        let [first, last] = [first, last].map(|record| Address::of(record.offset).offset);
        // The search for a long transaction's marker has passed its later records too.
        if !ledger.is_settled() || ledger.look(last).is_none() {
            let target = &self.clients.target;
            let producers = producers_of(target, partition)?;
            let open = producers.iter().filter(|producer| producer.txn_start_offset >= 0);
            *ledger = Ledger::new(open.map(|producer| (producer.producer_id, producer.txn_start_offset)));
            let is_complete = batch_heads(target, partition, first, HEADS_MS, |batch| {
                ledger.take(batch);
                batch.last_offset < last || !ledger.is_settled()
            })?;
            if is_complete {
                ledger.end_of_log();
            }
        }
        for record in records {
            let found = ledger.look(Address::of(record.offset).offset);
            record.state = found.map_or(RecordState::Unknown, |(state, _)| state);
            record.producer_id = found.map(|(_, producer_id)| producer_id);
        }
        Ok(())
    }
}
