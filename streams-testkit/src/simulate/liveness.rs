//! The liveness oracle of event-time order: work that the inputs allow is done within a bounded time, without further input.
//!
//! The inputs allow the records and timers below the lowest source time that any input partition can still deliver. That is
//! the partition's highest timestamp or, once it is idle, the wall clock minus `max.input.delay.ms`.

use std::collections::BTreeMap;

use streams_core::TopicPartition;
use streams_core::codec::pack::{self, Address};
use streams_core::codec::{CommitMetadata, Processed, SOURCE_TIME_HEADER, SourceTime};
use streams_core::fetch::{FetchedRecord, PartitionBatch, PartitionId};
use streams_core::test_driver::LogRecord;

use super::world::World;

/// The state of the oracle.
#[derive(Default)]
pub(super) struct Liveness {
    /// Each input partition's high watermark, and when it was first seen.
    ends: BTreeMap<TopicPartition, (i64, i64)>,
    /// The earliest work that is allowed and not done, and since when it has been that while the application was healthy.
    overdue: Option<(String, i64)>,
}

impl World<'_> {
    /// Fails if the same work has been allowed for too long. Only a healthy application must make progress.
    pub(super) fn check_liveness(&mut self, is_healthy: bool) {
        let Some(bound_ms) = self.scenario.live_within_ms else {
            return;
        };
        for at in self.source_partitions() {
            let end = self.broker.log(&at).map_or(0, |log| log.high_watermark());
            let seen = self.liveness.ends.entry(at).or_insert((end, self.now_ms));
            if seen.0 != end {
                *seen = (end, self.now_ms);
            }
        }
        let work = is_healthy.then(|| self.allowed_work()).flatten();
        let earlier = self
            .liveness
            .overdue
            .take()
            .filter(|(known, _)| Some(known) == work.as_ref());
        self.liveness.overdue = earlier.or(work.map(|work| (work, self.now_ms)));
        if let Some((work, since_ms)) = &self.liveness.overdue
            && self.now_ms - since_ms > bound_ms
        {
            self.fail(format!(
                "stalled: the inputs have allowed {work} for {bound_ms} ms. {}",
                self.show()
            ));
        }
    }

    /// Describes the earliest record or timer that the inputs allow and that is not committed as processed.
    pub(super) fn allowed_work(&self) -> Option<String> {
        let (mut work, mut allowed_ms, mut highest_ms) = (Vec::new(), i64::MAX, -1);
        // The partitions that feed the windows commit a progress of their own.
        let (mut own_inputs, mut own_highest_ms) = (Vec::new(), -1);
        for at in self.source_partitions() {
            let (offset, text) = self.broker.committed(&at).cloned().unwrap_or_default();
            let metadata = CommitMetadata::decode(&text).unwrap_or_default();
            if metadata.entries.contains_key("@@time") {
                own_inputs.push(at.clone());
            }
            let timer_ms = metadata.progress().map(|progress| progress.timer_ms);
            work.extend(timer_ms.map(|due_ms| (due_ms, true, at.clone(), offset)));
            let records = self.broker.log(&at)?.read_committed(offset, usize::MAX).0;
            if self.scenario.plan.reads_repartition(&at.topic) {
                let records = unprocessed(&records, metadata.processed(offset));
                work.extend(records.map(|(time_ms, offset)| (time_ms, false, at.clone(), offset)));
                continue;
            }
            let mut time_ms = metadata.partition_time_ms.unwrap_or(-1);
            let latest_ms = self
                .now_ms
                .saturating_add(self.scenario.topology.time.max_time_ahead_ms);
            for record in records.iter().filter(|record| record.timestamp_ms <= latest_ms) {
                time_ms = time_ms.max(record.timestamp_ms);
                work.push((time_ms, false, at.clone(), record.offset));
            }
            highest_ms = highest_ms.max(time_ms);
            if own_inputs.contains(&at) {
                own_highest_ms = own_highest_ms.max(time_ms);
            }
            allowed_ms = allowed_ms.min(time_ms.max(self.idle_time_ms(&at)));
        }
        // No timer fires beyond the latest input.
        work.retain(|(time_ms, is_timer, at, _)| {
            let latest_ms = if own_inputs.contains(at) {
                own_highest_ms
            } else {
                highest_ms
            };
            *time_ms < allowed_ms && (!is_timer || *time_ms <= latest_ms)
        });
        work.into_iter()
            .min()
            .map(|(time_ms, is_timer, at, offset)| match is_timer {
                true => format!("the timer at {time_ms} of the task that reads {at}"),
                false => format!("the record {at}@{offset} with source time {time_ms}"),
            })
    }

    /// Returns the watermark that idleness gives a partition, by the slowest clock of the instances and the brokers.
    fn idle_time_ms(&self, at: &TopicPartition) -> i64 {
        let delay_ms = self.scenario.topology.time.max_input_delay_ms;
        let clocks = (0..self.instances.len()).map(|instance| self.clock_ms(instance));
        let since_ms = self
            .liveness
            .ends
            .get(at)
            .map_or(self.now_ms, |(_, since_ms)| *since_ms);
        match self.now_ms - since_ms >= delay_ms {
            true => clocks.fold(self.now_ms, i64::min).saturating_sub(delay_ms),
            false => i64::MIN,
        }
    }
}

/// Returns the source times and offsets of the repartition records that a cursor does not cover.
pub(super) fn unprocessed(records: &[LogRecord], cursor: Option<Processed>) -> impl Iterator<Item = (i64, i64)> {
    records
        .iter()
        .flat_map(source_times)
        .filter_map(move |(time, address)| {
            let is_processed = cursor
                .is_some_and(|cursor| address <= cursor.last && time.is_none_or(|time| (time, address) <= cursor.key));
            (!is_processed).then(|| (time.map_or(i64::MIN, |time| time.time_ms), address.offset))
        })
}

/// Returns the source time and address of a record, or of each record of a pack.
fn source_times(record: &LogRecord) -> Vec<(Option<SourceTime>, Address)> {
    let [mut fetched, mut batch] = [(); 2].map(|()| PartitionBatch::new(PartitionId(0), 0));
    let headers = record
        .headers
        .iter()
        .map(|header| (&*header.key, header.value.as_deref()));
    let _ = fetched.push(
        record.offset,
        0,
        -1,
        record.key.as_deref(),
        record.value.as_deref(),
        headers,
    );
    // The reader of a malformed pack fails the run.
    let _ = fetched
        .iter()
        .try_for_each(|record| pack::unpack_into(&record, &mut batch));
    let of = |record: FetchedRecord<'_>| {
        let header = record.headers.filter(|(name, _)| *name == SOURCE_TIME_HEADER).last();
        (
            header.and_then(|(_, value)| SourceTime::decode(value?)),
            Address::of(record.offset),
        )
    };
    batch.iter().map(of).collect()
}
