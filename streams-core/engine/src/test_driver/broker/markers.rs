//! Markers that are lost or wrong, and the in-memory broker's answers to the checks that find them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::{MemoryBroker, PendingOffsets, producer_of};
use crate::codec::offset_copy::short_id;
use crate::fetch::{FetchedRecord, PartitionId};
use crate::membership::codec::probe::LogSlice;
use crate::membership::codec::transactions::{ActiveProducer, DescribedTransaction};
use crate::runtime::commit_check::{Decision, GroupState, Missing, Reach, TopicIds, TransactionLogs};
use crate::test_driver::{Log, batch_of};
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

impl Marker {
    /// Returns whether it decides an offset of one of these partitions.
    #[must_use]
    pub fn has_offset_of(&self, partitions: &[TopicPartition]) -> bool {
        self.at.is_none() && partitions.iter().any(|at| self.offsets.contains_key(at))
    }

    /// Returns whether its transaction has records below the start of `log`, which may be another partition's.
    #[must_use]
    pub fn is_purged_in(&self, log: &Log) -> bool {
        log.has_purged(self.number)
    }
}

/// The markers that were not written as decided, and the other faults that the checks meet.
#[derive(Debug, Default)]
pub(super) struct Faults {
    /// Their transactions are open until the producer's next marker in the same place.
    pub(super) lost: Vec<Marker>,
    /// Their transactions have ended the other way.
    wrong: Vec<Marker>,
    /// The topics that may not be read.
    denied: BTreeSet<String>,
    /// Whether the partitions' leaders do not respond.
    is_down: bool,
    /// How often each topic was deleted and created again.
    recreated: BTreeMap<String, i64>,
    /// The sum of all pauses.
    waited_ms: i64,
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
    /// The id of each topic that was never recreated.
    pub const TOPIC_ID: [u8; 16] = [1; 16];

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

    /// Aborts the transactions that have lost an abort marker, as `streams txn abort` does.
    pub fn abort_lost(&mut self) {
        for marker in Vec::from_iter(self.0.faults.lost.extract_if(.., |marker| !marker.commits)) {
            self.0.end_one(marker, false);
        }
    }

    /// Forgets which commits were torn, after a repair. The logs do not change.
    pub fn forget_torn(&mut self) {
        self.0.faults.wrong.clear();
    }

    /// Sets the topics that the checks may not read.
    pub fn deny_read<'t>(&mut self, topics: impl IntoIterator<Item = &'t str>) {
        self.0.faults.denied = topics.into_iter().map(str::to_owned).collect();
    }

    /// Sets whether the partitions' leaders fail to respond to the checks.
    pub fn set_down(&mut self, is_down: bool) {
        self.0.faults.is_down = is_down;
    }

    /// Deletes a topic, and creates it again.
    pub fn recreate(&mut self, topic: &str) {
        if let Some(logs) = self.0.topics.get_mut(topic) {
            logs.fill(Log::default());
            *self.0.faults.recreated.entry(topic.to_owned()).or_default() += 1;
        }
    }

    fn readable(&self, at: &TopicPartition) -> Result<&Log, Missing> {
        if self.0.faults.is_down {
            return Err(Missing::Unavailable(format!("{at} currently has no leader")));
        }
        if self.0.faults.denied.contains(&*at.topic) {
            return Err(Missing::Refused("TOPIC_AUTHORIZATION_FAILED".to_owned()));
        }
        self.0.log(at).ok_or(Missing::Deleted)
    }

    fn epoch_of(&self, transaction: u64) -> i16 {
        let session = self.0.epochs.range(..=transaction).next_back();
        session.and_then(|(_, epoch)| i16::try_from(*epoch).ok()).unwrap_or(0)
    }
}

impl TransactionLogs for MemoryTransactions<'_> {
    fn fetch(
        &mut self,
        from: &BTreeMap<TopicPartition, i64>,
        reach: Reach,
    ) -> BTreeMap<TopicPartition, Result<LogSlice, Missing>> {
        let mut answers = BTreeMap::new();
        for (at, offset) in from {
            let epoch_of = |transaction| self.epoch_of(transaction);
            let slice = |log: &Log| log.slice(*offset, reach, producer_of, epoch_of).ok_or(Missing::Deleted);
            answers.insert(at.clone(), self.readable(at).and_then(slice));
        }
        answers
    }

    fn start_of(&mut self, at: &TopicPartition) -> Result<i64, Missing> {
        Ok(self.0.log(at).ok_or(Missing::Deleted)?.log_start())
    }

    fn end_of(&mut self, at: &TopicPartition) -> Result<i64, Missing> {
        Ok(self.0.log(at).ok_or(Missing::Deleted)?.high_watermark())
    }

    fn read(
        &mut self,
        at: &TopicPartition,
        range: Range<i64>,
        reach: Reach,
        visit: &mut dyn FnMut(&FetchedRecord<'_>),
    ) -> Result<(), Missing> {
        let records = Vec::from_iter(self.readable(at)?.records(range, reach).cloned());
        for record in batch_of(PartitionId(0), 0, &records).iter() {
            visit(&record);
        }
        Ok(())
    }

    fn offsets(&mut self) -> Result<GroupState, Missing> {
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
        Ok(GroupState {
            committed: offsets.collect(),
            pending: pending.cloned().collect(),
        })
    }

    fn pending_among(&mut self, partitions: &[TopicPartition]) -> Result<Vec<TopicPartition>, Missing> {
        Ok(partitions.iter().filter(|at| !self.0.is_stable(at)).cloned().collect())
    }

    fn topic_ids(&mut self, topics: &[&str]) -> Result<TopicIds, Missing> {
        let mut ids = TopicIds::new();
        for topic in topics.iter().filter(|topic| self.0.topics.contains_key(**topic)) {
            let recreated = self.0.faults.recreated.get(*topic).copied().unwrap_or(0);
            ids.insert((*topic).to_owned(), short_id(Self::TOPIC_ID) + recreated);
        }
        Ok(ids)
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
            (at.clone(), self.readable(at).map(|_| open.collect()))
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
        decision: Decision,
    ) -> Result<(), Missing> {
        let offsets = partitions.is_empty().then_some(None);
        for at in partitions.iter().map(Some).chain(offsets) {
            self.0.end_lost(producer.producer_id, at, decision == Decision::Commit);
        }
        Ok(())
    }

    fn now_ms(&self) -> i64 {
        self.0.faults.waited_ms
    }

    fn pause(&mut self, ms: u32) {
        self.0.faults.waited_ms += i64::from(ms);
        while self.0.write_marker(0) {}
    }
}
