//! Packs the records that a thread's tasks send to ordered repartition topics.
//!
//! The packs are derived from the tasks' output buffers for each send, and replace those buffers only during it. An abort
//! therefore has nothing more to discard, and no pack spans two transactions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::core::StreamThreadCore;
use super::step::Step;
use crate::TaskId;
use crate::codec::pack::{self, PackWriter};
use crate::error::{ProcessResult, bug};
use crate::order::OrderPlan;
use crate::output::{ANY_PARTITION, OutRecord, OutputBuffer};
use crate::task::Task;

/// The largest value of a pack. At about 100 records, the client's cost per record is a tenth.
const MAX_BYTES: usize = 16 << 10;
/// Covers a pack's header, and the headers of its record and batch in Kafka's format.
const OVERHEAD_BYTES: usize = 256;

#[derive(Default)]
pub(super) struct Packer {
    topics: BTreeSet<Arc<str>>,
    max_bytes: usize,
    /// The tasks whose whole output is in `packed`.
    tasks: BTreeSet<TaskId>,
    packed: OutputBuffer,
}

impl Packer {
    pub(super) fn new(order: Option<&OrderPlan>) -> Self {
        Packer {
            topics: order.map(|order| order.packed_topics.clone()).unwrap_or_default(),
            max_bytes: MAX_BYTES,
            ..Packer::default()
        }
    }

    /// Forgets the packs, and keeps at most `keep_bytes` of their memory.
    pub(super) fn clear(&mut self, keep_bytes: usize) {
        self.tasks.clear();
        self.packed.clear();
        self.packed.shrink(keep_bytes);
    }
}

/// The packs that are being filled, by topic and partition. Each has its first record, which is sent as it is if it stays alone.
struct OpenPacks<'a> {
    open: BTreeMap<(u32, i32), (PackWriter, Option<OutRecord<'a>>)>,
    out: &'a mut OutputBuffer,
}

impl<'a> OpenPacks<'a> {
    /// Adds a record whose topic is an index of the output. The records of each partition keep their order.
    fn add(&mut self, record: OutRecord<'a>, max_bytes: usize) -> ProcessResult {
        if record.partition == ANY_PARTITION {
            let of_topic = self.open.range_mut((record.topic, 0)..=(record.topic, i32::MAX));
            for (_, open) in of_topic {
                close(open, self.out)?;
            }
            return copy(&record, self.out);
        }
        let open = self.open.entry((record.topic, record.partition)).or_default();
        if !open.0.push(&record, max_bytes) {
            close(open, self.out)?;
            if !open.0.push(&record, max_bytes) {
                return copy(&record, self.out);
            }
        }
        open.1.get_or_insert(record);
        Ok(())
    }
}

fn close((writer, first): &mut (PackWriter, Option<OutRecord<'_>>), out: &mut OutputBuffer) -> ProcessResult {
    match first.take() {
        None => {}
        Some(only) if writer.records() == 1 => copy(&only, out)?,
        Some(first) => {
            let value = Some(writer.value());
            let pushed = out.push(
                first.topic,
                first.partition,
                first.timestamp_ms,
                None,
                value,
                [pack::HEADER],
                0,
            );
            pushed.map_err(|error| bug(error.to_string()))?;
        }
    }
    writer.clear();
    Ok(())
}

fn copy(record: &OutRecord<'_>, out: &mut OutputBuffer) -> ProcessResult {
    let (key, value, headers) = (record.key, record.value, record.headers.clone());
    let pushed = out.push(
        record.topic,
        record.partition,
        record.timestamp_ms,
        key,
        value,
        headers,
        record.slot,
    );
    pushed.map_err(|error| bug(error.to_string()))
}

impl StreamThreadCore {
    /// Packs the records of all ordered topics, in packs of at most `max_bytes`. The simulator makes them small.
    pub fn pack_all(&mut self, max_bytes: usize) {
        self.packer.topics = self
            .order
            .iter()
            .flat_map(|order| order.ordered_topics.clone())
            .collect();
        self.packer.max_bytes = max_bytes;
    }

    /// Returns the largest pack that a topic accepts, or `None` if its records are sent one by one.
    fn pack_bytes(&self, topic: &str, now_ms: i64) -> Option<usize> {
        self.packer.topics.get(topic)?;
        let limits = self.topics.limits(topic, false);
        // A record that a broker has rejected is recognized only if it was sent alone.
        if limits.has_rejected(now_ms) || limits.violated_setting(now_ms, false, now_ms).is_some() {
            return None;
        }
        let max_bytes = limits.settings.max_bytes.unwrap_or(usize::MAX);
        let max_bytes = max_bytes.min(self.topics.producer_limits().max_bytes);
        Some(self.packer.max_bytes.min(max_bytes.saturating_sub(OVERHEAD_BYTES)))
    }

    /// Builds the packs for the send that is about to start.
    pub(super) fn pack(&mut self, now_ms: i64) -> ProcessResult {
        if self.packer.topics.is_empty() {
            return Ok(());
        }
        let (mut out, mut tasks) = (std::mem::take(&mut self.packer.packed), BTreeSet::new());
        out.clear();
        let mut packs = OpenPacks {
            open: BTreeMap::new(),
            out: &mut out,
        };
        for task in self.running().filter(|task| !task.outbox().is_empty()) {
            let names = task.outbox().topic_names();
            if !names.iter().any(|name| self.packer.topics.contains(name)) {
                continue;
            }
            tasks.insert(task.id());
            let topics = Vec::from_iter(
                names
                    .iter()
                    .map(|name| (packs.out.topic(name), self.pack_bytes(name, now_ms))),
            );
            for record in task.outbox().iter() {
                let found = topics.get(record.topic as usize);
                let &(topic, max_bytes) = found.ok_or_else(|| bug("an output record has no topic"))?;
                let record = OutRecord { topic, ..record };
                match max_bytes {
                    Some(max_bytes) => packs.add(record, max_bytes)?,
                    None => copy(&record, packs.out)?,
                }
            }
        }
        packs.open.values_mut().try_for_each(|open| close(open, packs.out))?;
        drop(packs);
        (self.packer.packed, self.packer.tasks) = (out, tasks);
        Ok(())
    }

    /// Returns every non-empty output buffer. The shell sends them and then calls [`outboxes_sent`](Self::outboxes_sent).
    pub fn outboxes(&self) -> impl Iterator<Item = &OutputBuffer> {
        let packer = (self.in_flight == Some(Step::Send)).then_some(&self.packer);
        let is_unpacked = move |task: &&Task| packer.is_none_or(|packer| !packer.tasks.contains(&task.id()));
        let own = self.running().filter(is_unpacked).map(Task::outbox);
        let packed = packer.map(|packer| &packer.packed);
        packed.into_iter().chain(own).filter(|outbox| !outbox.is_empty())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use proptest::prelude::*;

    use super::*;
    use crate::codec::{SOURCE_TIME_HEADER, SourceTime};
    use crate::fetch::{PartitionBatch, PartitionId};

    /// Returns the timestamps that a partition receives, if the client chooses it for every record without a partition.
    fn received(outbox: &OutputBuffer, partition: i32) -> Vec<i64> {
        let [mut sent, mut read] = [(); 2].map(|()| PartitionBatch::new(PartitionId(0), 0));
        for record in outbox
            .iter()
            .filter(|record| [partition, ANY_PARTITION].contains(&record.partition))
        {
            assert!(sent.push(0, record.timestamp_ms, -1, record.key, record.value, record.headers));
        }
        sent.iter()
            .for_each(|record| pack::unpack_into(&record, &mut read).unwrap());
        read.iter().map(|record| record.timestamp_ms).collect()
    }

    /// Each record has a partition, the size of its value, and whether it has a source time.
    fn outbox(records: &[(i32, usize, bool)]) -> OutputBuffer {
        let mut outbox = OutputBuffer::default();
        for (time_ms, &(partition, bytes, is_ordered)) in (0..).zip(records) {
            let writer = TaskId::new(0, 0);
            let time = SourceTime { time_ms, writer }.encode();
            let header = is_ordered.then_some((SOURCE_TIME_HEADER, Some(&time[..])));
            let pushed = outbox.push(0, partition, time_ms, Some(b"key"), Some(&vec![0; bytes]), header, 0);
            pushed.unwrap();
        }
        outbox
    }

    fn packed(outbox: &OutputBuffer, max_bytes: usize) -> OutputBuffer {
        let (open, mut out) = (BTreeMap::new(), OutputBuffer::default());
        let mut packs = OpenPacks { open, out: &mut out };
        outbox.iter().for_each(|record| packs.add(record, max_bytes).unwrap());
        packs.open.values_mut().for_each(|open| close(open, packs.out).unwrap());
        drop(packs);
        out
    }

    #[test]
    fn a_thousand_records_become_nine_and_no_larger() {
        let outbox = outbox(&[(0, 130, true); 1_000]);
        let packed = packed(&outbox, MAX_BYTES);
        assert_eq!(packed.len(), 9);
        assert!(packed.bytes() < outbox.bytes());
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::default() })]

        #[test]
        fn each_partition_keeps_its_order(
            records in prop::collection::vec((-1..3, 0..120_usize, prop::bool::weighted(0.9)), 0..60),
        ) {
            let outbox = outbox(&records);
            let packed = packed(&outbox, 100);
            prop_assert!(packed.iter().all(|record| record.key.is_some() || record.value.unwrap().len() <= 100));
            for partition in 0..3 {
                prop_assert_eq!(received(&packed, partition), received(&outbox, partition));
            }
        }
    }
}
