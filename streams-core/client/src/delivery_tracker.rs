//! Counting delivery reports by epoch.
//!
//! An epoch covers the records of one transaction. Reports of an aborted epoch never count: its records will not be visible,
//! and offsets acknowledged in it must not become a store's position.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::TopicPartition;
use crate::codec::OutputRange;
use crate::errors::{RecoveryAction, delivery_reaction};
use crate::ffi::error::{code, describe, name};
use crate::ffi::produce::Delivery;
use crate::processor::TOO_LARGE;
use crate::topics::limits::{INVALID_RECORD, INVALID_TIMESTAMP, fingerprint};

/// The number of failures per epoch that are kept with their messages. After that, only the first of each kind is kept.
pub const MAX_FAILURES_KEPT: usize = 64;

/// The slot limit. Slots index a per-epoch table, so they must be small and dense.
pub const MAX_SLOT: u32 = 1 << 20;

/// The number of finished epochs whose reports are kept. The oldest is evicted first.
const MAX_EPOCHS: usize = 16;

/// How many rejected records of an epoch are kept. The others are rejected again when the input is processed again.
pub const MAX_REJECTED_RECORDS: usize = 20_000;

/// Added to the message of a record that may be valid.
const MAY_BE_VALID: &str = " (this record or another one of its batch)";

/// The delivery results of one epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reports {
    /// How many records were acknowledged.
    pub acked: u64,
    /// How many records were rejected or otherwise failed.
    pub failed_total: u64,
    /// The first [`MAX_FAILURES_KEPT`] failures, plus the first of each further kind (topic, code, with or without a
    /// slot).
    pub failed: Vec<DeliveryFailure>,
    /// Each slot's highest offset, with its partition.
    highest: Vec<(i64, i32)>,
    /// The size of the acknowledged records' keys and values.
    pub acked_bytes: u64,
    /// The partitions that they were written to.
    pub partitions: BTreeSet<(usize, i32)>,
    /// Their offsets in each of those partitions.
    pub outputs: Vec<OutputRange>,
    /// Each partition's index in `outputs`.
    indexes: BTreeMap<(usize, i32), usize>,
    /// The last partition seen, with its index. Reports arrive in batches, so this saves most lookups.
    last_partition: Option<((usize, i32), usize)>,
    /// The records that may have caused the rejection of a batch.
    pub rejected: Vec<RejectedRecord>,
    /// For each topic, whether the first acknowledged batch of every partition had the broker's append time.
    pub restamped: BTreeMap<String, bool>,
    /// For each such topic, one of those append times, in milliseconds since the Unix epoch.
    pub append_times_ms: BTreeMap<String, i64>,
}

/// A record of a batch that a broker rejected for its content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RejectedRecord {
    /// The record's topic.
    pub topic: String,
    /// The name of the batch's error.
    pub code: &'static str,
    /// A hash that identifies the record.
    pub fingerprint: u64,
    /// The record's timestamp, in milliseconds since the Unix epoch.
    pub timestamp_ms: i64,
    /// Whether the topic is a changelog.
    pub is_changelog: bool,
    /// Whether this record is known to be a cause.
    pub is_invalid: bool,
}

impl RejectedRecord {
    fn of(delivery: &Delivery<'_>, slot: u32) -> Option<Self> {
        let batch = delivery.batch;
        let code = match batch.code {
            _ if delivery.code == code::INVALID_DIFFERENT_RECORD => return None,
            code::INVALID_TIMESTAMP => INVALID_TIMESTAMP,
            code::INVALID_RECORD => INVALID_RECORD,
            code::MSG_SIZE_TOO_LARGE | code::RECORD_LIST_TOO_LARGE => TOO_LARGE,
            _ => return None,
        };
        let record = &delivery.record;
        Some(RejectedRecord {
            topic: delivery.topic(),
            code,
            fingerprint: fingerprint(record.key(), record.value(), record.headers().map(|(_, value)| value)),
            timestamp_ms: delivery.failed_timestamp_ms,
            is_changelog: slot > 0,
            is_invalid: batch.records == 1 || batch.has_own_codes,
        })
    }

    /// Returns whether sending the record alone would show if it is invalid.
    pub fn is_suspect(&self) -> bool {
        !self.is_invalid && self.code != TOO_LARGE
    }
}

/// A record that was not delivered.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("failed to deliver a record to {}: {message} ({name})", crate::error::destination(topic, *partition))]
pub struct DeliveryFailure {
    /// The topic.
    pub topic: String,
    /// The partition; -1 when none was chosen yet.
    pub partition: i32,
    /// librdkafka's error number.
    pub code: i32,
    /// The number's name, such as `MSG_SIZE_TOO_LARGE`.
    pub name: String,
    /// The error's description.
    pub message: String,
    /// The record's slot.
    pub slot: u32,
}

impl DeliveryFailure {
    /// Returns the recovery action for this failure.
    #[must_use]
    pub fn reaction(&self) -> RecoveryAction {
        delivery_reaction(self.code)
    }

    /// Returns whether this record may be valid, because the broker may have rejected its batch for another record.
    pub fn is_bystander(&self) -> bool {
        self.code == code::INVALID_DIFFERENT_RECORD || self.message.ends_with(MAY_BE_VALID)
    }

    fn kind(&self) -> (i32, &str, bool, bool) {
        (self.code, &self.topic, self.slot > 0, self.is_bystander())
    }
}

impl Reports {
    /// Returns the first failure that was not caused by another record of the same batch.
    pub fn cause(&self) -> Option<&DeliveryFailure> {
        let own = self.failed.iter().find(|failure| !failure.is_bystander());
        own.or(self.failed.first())
    }

    /// Returns the highest acknowledged offset of a slot, or `None` if no record was acknowledged with an offset. An
    /// idempotent retry of a record that the broker already has is acknowledged without one.
    #[must_use]
    pub fn highest(&self, slot: u32) -> Option<i64> {
        self.position(slot).map(|(_, offset)| offset)
    }

    /// Returns the partition and the offset of [`highest`](Self::highest).
    #[must_use]
    pub fn position(&self, slot: u32) -> Option<(i32, i64)> {
        let (offset, partition) = *self.highest.get(slot as usize)?;
        (offset >= 0).then_some((partition, offset))
    }

    /// Returns all slots with an acknowledged offset, in ascending order.
    pub fn slots(&self) -> impl Iterator<Item = (u32, i64)> {
        (0u32..)
            .zip(&self.highest)
            .filter(|(_, (offset, _))| *offset >= 0)
            .map(|(slot, (offset, _))| (slot, *offset))
    }

    fn count(&mut self, slot: u32, delivery: &Delivery<'_>) {
        match delivery_reaction(delivery.code) {
            RecoveryAction::Ignore if delivery.code != 0 => {}
            RecoveryAction::Ignore => {
                self.acknowledge(slot, (delivery.offset, delivery.partition));
                self.acked_bytes += delivery.bytes();
                let index = match self.last_partition {
                    Some((partition, index)) if partition == delivery.partition_key() => index,
                    _ => self.enter_partition(delivery),
                };
                if let Some(output) = self.outputs.get_mut(index) {
                    output.add(delivery.offset);
                }
            }
            _ => {
                self.failed_total += 1;
                let mut message = describe(delivery.code);
                if let Some(rejected) = RejectedRecord::of(delivery, slot) {
                    if !rejected.is_invalid {
                        message += MAY_BE_VALID;
                    }
                    if self.rejected.len() < MAX_REJECTED_RECORDS {
                        self.rejected.push(rejected);
                    }
                }
                let failure = DeliveryFailure {
                    topic: delivery.topic(),
                    partition: delivery.partition,
                    code: delivery.code,
                    name: name(delivery.code),
                    message,
                    slot,
                };
                let kind = failure.kind();
                if self.failed.len() < MAX_FAILURES_KEPT || !self.failed.iter().rev().any(|kept| kept.kind() == kind) {
                    self.failed.push(failure);
                }
            }
        }
    }

    /// Returns the index of a record's partition, and notes what the first record of a partition shows.
    fn enter_partition(&mut self, delivery: &Delivery<'_>) -> usize {
        let partition = delivery.partition_key();
        let index = *self.indexes.entry(partition).or_insert(self.outputs.len());
        self.last_partition = Some((partition, index));
        if self.partitions.insert(partition) {
            let (topic, (timestamp_ms, is_append_time)) = (delivery.topic(), delivery.record.timestamp());
            (self.outputs).push(OutputRange::new(TopicPartition::new(&*topic, delivery.partition)));
            if is_append_time {
                self.append_times_ms.insert(topic.clone(), timestamp_ms);
            }
            *self.restamped.entry(topic).or_insert(true) &= is_append_time;
        }
        index
    }

    fn acknowledge(&mut self, slot: u32, position: (i64, i32)) {
        self.acked += 1;
        if slot == 0 || slot > MAX_SLOT {
            return;
        }
        let index = slot as usize;
        if self.highest.len() <= index {
            self.highest.resize(index + 1, (-1, -1));
        }
        if let Some(highest) = self.highest.get_mut(index) {
            *highest = position.max(*highest);
        }
    }
}

/// The delivery reports of recent epochs.
#[derive(Debug, Default)]
pub(crate) struct DeliveryTracker {
    epochs: VecDeque<(u32, Reports)>,
    /// Reports of epochs below this one are dropped.
    first_valid: u32,
}

impl DeliveryTracker {
    pub(crate) fn count(&mut self, delivery: &Delivery<'_>) {
        let (epoch, slot) = unpack(delivery.opaque);
        if let Some(reports) = self.reports(epoch) {
            reports.count(slot, delivery);
        }
    }

    /// Discards the reports up to and including `epoch`, including those that arrive later.
    pub(crate) fn drop_through(&mut self, epoch: u32) {
        self.first_valid = self.first_valid.max(epoch.saturating_add(1));
        self.epochs.retain(|(known, _)| *known > epoch);
    }

    /// Returns the reports received for an epoch.
    pub(crate) fn get(&self, epoch: u32) -> Reports {
        let found = self.epochs.iter().find(|(known, _)| *known == epoch);
        found.map(|(_, reports)| reports.clone()).unwrap_or_default()
    }

    fn reports(&mut self, epoch: u32) -> Option<&mut Reports> {
        if epoch < self.first_valid {
            return None;
        }
        let known = self.epochs.iter().rposition(|(known, _)| *known == epoch);
        let index = known.unwrap_or_else(|| {
            if self.epochs.len() == MAX_EPOCHS {
                self.epochs.pop_front();
            }
            self.epochs.push_back((epoch, Reports::default()));
            self.epochs.len() - 1
        });
        self.epochs.get_mut(index).map(|(_, reports)| reports)
    }
}

/// Packs an epoch and a slot into a record's opaque value.
pub(crate) fn pack(epoch: u32, slot: u32) -> u64 {
    (u64::from(epoch) << 32) | u64::from(slot)
}

fn unpack(opaque: u64) -> (u32, u32) {
    ((opaque >> 32) as u32, opaque as u32)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn epoch_and_slot_survive_packing() {
        for pair in [(0, 0), (1, 2), (u32::MAX, 7), (7, u32::MAX)] {
            assert_eq!(unpack(pack(pair.0, pair.1)), pair);
        }
    }

    #[test]
    fn the_highest_offset_per_slot_counts_and_slot_zero_is_only_counted() {
        let mut reports = Reports::default();
        for (slot, offset) in [(2, 10), (2, 12), (2, 11), (0, 99), (5, 0), (3, -1)] {
            reports.acknowledge(slot, (offset, 0));
        }
        assert_eq!(reports.acked, 6);
        assert_eq!(reports.slots().collect::<Vec<_>>(), [(2, 12), (5, 0)]);
        assert_eq!(
            (reports.highest(0), reports.highest(3), reports.highest(77)),
            (None, None, None)
        );
    }

    #[test]
    fn rule_2_1_delivery_reports_of_aborted_epochs_are_dropped() {
        let mut tally = DeliveryTracker::default();
        tally.reports(3).unwrap().acknowledge(1, (5, 0));
        tally.drop_through(3);
        assert_eq!(tally.get(3), Reports::default());
        assert!(tally.reports(3).is_none() && tally.reports(2).is_none());
        assert!(tally.reports(4).is_some());
    }

    #[test]
    fn only_the_latest_epochs_are_kept() {
        let mut tally = DeliveryTracker::default();
        for epoch in 0..100 {
            tally.reports(epoch).unwrap().acknowledge(0, (1, 0));
        }
        assert_eq!(tally.epochs.len(), MAX_EPOCHS);
        assert_eq!((tally.get(99).acked, tally.get(0).acked), (1, 0));
    }
}
