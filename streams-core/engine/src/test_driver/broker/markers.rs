//! Markers that are lost or wrong, and the in-memory broker's answers to the checks that find them.

use std::collections::BTreeMap;
use std::ops::Range;

use streams_core_group::__private::LogSlice;
use streams_core_record::__private::Manifest;

use super::{MemoryBroker, PendingOffsets, producer_of};
use crate::membership::codec::transactions::{ActiveProducer, DescribedTransaction};
use crate::runtime::commit_check::{Missing, Reach, TransactionLogs};
use crate::{GroupOffset, TopicPartition};

/// The end of one transaction in one partition.
#[derive(Clone, Debug)]
pub struct Marker {
    /// The producer.
    pub transactional_id: String,
    /// The partition; `None` stands for the group's offsets.
    pub at: Option<TopicPartition>,
    /// The coordinator's decision.
    pub commits: bool,
    pub(super) number: u64,
    pub(super) offsets: PendingOffsets,
}

/// The markers that were not written as decided.
#[derive(Debug, Default)]
pub(super) struct Faults {
    /// Their transactions are open until the producer's next marker in the same place.
    pub(super) lost: Vec<Marker>,
    /// Their transactions have ended the other way.
    wrong: Vec<Marker>,
}

/// What happens to a marker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkerFate {
    /// It is written as decided.
    Written,
    /// It is never written.
    Lost,
    /// One with the other outcome arrives first.
    Reversed,
}

impl MemoryBroker {
    pub(super) fn apply_marker(&mut self, marker: Marker, commits: bool) {
        self.end_lost(producer_of(marker.number), marker.at.as_ref(), commits);
        self.end_one(marker, commits);
    }

    fn end_lost(&mut self, producer_id: i64, at: Option<&TopicPartition>, commits: bool) {
        let is_joined = |lost: &mut Marker| producer_of(lost.number) == producer_id && lost.at.as_ref() == at;
        for lost in Vec::from_iter(self.faults.lost.extract_if(.., is_joined)) {
            self.end_one(lost, commits);
        }
    }

    fn end_one(&mut self, marker: Marker, commits: bool) {
        if marker.commits != commits {
            self.faults.wrong.push(marker.clone());
        }
        match marker.at.and_then(|at| self.log_mut(&at)) {
            Some(log) => log.end(marker.number, commits),
            None if commits => self.take_offsets(marker.offsets),
            None => {}
        }
    }
}

/// The transactions of an in-memory broker.
pub struct MemoryTransactions<'b>(pub &'b mut MemoryBroker);

impl MemoryTransactions<'_> {
    /// Like [`MemoryBroker::write_marker`], with a fate that depends on the marker.
    pub fn send_marker(&mut self, which: usize, fate: impl FnOnce(&Marker, &MemoryBroker) -> MarkerFate) -> bool {
        let Some(marker) = self.0.take_marker(which) else {
            return false;
        };
        let commits = marker.commits;
        match fate(&marker, self.0) {
            MarkerFate::Written => self.0.apply_marker(marker, commits),
            MarkerFate::Lost => self.0.faults.lost.push(marker),
            MarkerFate::Reversed => self.0.apply_marker(marker, !commits),
        }
        true
    }

    /// Returns the lost markers whose transactions are still open.
    #[must_use]
    pub fn lost(&self) -> &[Marker] {
        &self.0.faults.lost
    }

    /// Returns the markers whose transactions have ended the other way, unless later offsets have replaced theirs.
    pub fn wrong(&self) -> impl Iterator<Item = &Marker> {
        let is_current = |(at, (request, ..)): (&TopicPartition, &(u64, i64, String))| {
            self.0.committed.get(at).is_none_or(|(known, _)| known <= request)
        };
        let wrong = self.0.faults.wrong.iter();
        wrong.filter(move |marker| marker.at.is_some() || marker.offsets.iter().any(is_current))
    }

    /// Writes the lost markers, as an operator would.
    pub fn write_lost(&mut self) {
        for marker in std::mem::take(&mut self.0.faults.lost) {
            let commits = marker.commits;
            self.0.end_one(marker, commits);
        }
    }

    /// Makes it as if no commit had been aborted anywhere. Readers that have passed its records miss them.
    pub fn repair(&mut self) {
        for marker in Vec::from_iter(self.0.faults.wrong.extract_if(.., |marker| marker.commits)) {
            match marker.at.and_then(|at| self.0.log_mut(&at)) {
                Some(log) => log.commit_aborted(marker.number),
                None => self.0.take_offsets(marker.offsets),
            }
        }
    }
}

impl TransactionLogs for MemoryTransactions<'_> {
    fn fetch(
        &mut self,
        from: &BTreeMap<TopicPartition, i64>,
        reach: Reach,
    ) -> BTreeMap<TopicPartition, Result<LogSlice, Missing>> {
        let slice = |(at, offset): (&TopicPartition, &i64)| {
            let slice = self.0.log(at).and_then(|log| log.slice(*offset, reach, producer_of));
            (at.clone(), slice.ok_or(Missing::Deleted))
        };
        from.iter().map(slice).collect()
    }

    fn end_of(&mut self, at: &TopicPartition) -> Result<i64, Missing> {
        Ok(self.0.log(at).ok_or(Missing::Deleted)?.high_watermark())
    }

    fn manifests(&mut self, at: &TopicPartition, range: Range<i64>) -> Result<Vec<Manifest>, Missing> {
        let records = self.0.log(at).ok_or(Missing::Deleted)?.read_uncommitted(range);
        let manifests =
            records.map(|record| Manifest::decode(record.key.as_deref()?, record.value.as_deref()?).ok()?);
        Ok(manifests.flatten().collect())
    }

    fn offsets(&mut self) -> Result<(Vec<GroupOffset>, Vec<TopicPartition>), Missing> {
        let offsets = self
            .0
            .committed
            .iter()
            .map(|(at, (_, (offset, metadata)))| GroupOffset {
                topic: at.topic.to_string(),
                partition: at.partition,
                offset: *offset,
                leader_epoch: -1,
                metadata: metadata.clone(),
            });
        let pending = self.0.committed.keys().filter(|at| !self.0.is_stable(at));
        Ok((offsets.collect(), pending.cloned().collect()))
    }

    fn partitions(&mut self, topics: &[&str]) -> Result<Vec<TopicPartition>, Missing> {
        let partitions = topics.iter().flat_map(|topic| {
            (0..self.0.partitions(topic).unwrap_or(0)).map(|partition| TopicPartition::new(*topic, partition))
        });
        Ok(partitions.collect())
    }

    fn producers(
        &mut self,
        partitions: &[TopicPartition],
    ) -> BTreeMap<TopicPartition, Result<Vec<ActiveProducer>, Missing>> {
        let producers = partitions.iter().map(|at| {
            let open = self.0.log(at).into_iter().flat_map(|log| log.open_transactions());
            let open = open.map(|(number, txn_start_offset)| ActiveProducer {
                producer_id: producer_of(number),
                txn_start_offset,
                ..ActiveProducer::default()
            });
            (at.clone(), Ok(open.collect()))
        });
        producers.collect()
    }

    fn describe(&mut self, transactional_id: &str) -> Result<DescribedTransaction, Missing> {
        let producer = self.0.producers.get(transactional_id).ok_or(Missing::Deleted)?;
        let state = match (&producer.open, &producer.ending) {
            (_, Some((_, true))) => "PrepareCommit",
            (_, Some((_, false))) => "PrepareAbort",
            (Some(_), None) => "Ongoing",
            (None, None) => "Empty",
        };
        Ok(DescribedTransaction {
            transactional_id: transactional_id.to_owned(),
            state: state.to_owned(),
            producer_id: producer.id.into(),
            ..DescribedTransaction::default()
        })
    }

    fn write_markers(
        &mut self,
        producer: &DescribedTransaction,
        partitions: &[TopicPartition],
        commits: bool,
    ) -> Result<(), Missing> {
        let offsets = partitions.is_empty().then_some(None);
        for at in partitions.iter().map(Some).chain(offsets) {
            self.0.end_lost(producer.producer_id, at, commits);
        }
        Ok(())
    }
}
