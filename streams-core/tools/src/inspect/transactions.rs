//! Transactions, as coordinators and partitions see them.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::TopicPartition;
use crate::membership::codec::structs::TopicPartitions;
use crate::membership::codec::transactions::{ActiveProducer, DescribedTransaction, ListedTransaction};

/// A transaction, as its coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TransactionReport {
    /// The transactional id.
    pub transactional_id: String,
    /// The id of its producer.
    pub producer_id: i64,
    /// The epoch of its producer.
    pub producer_epoch: i16,
    /// The state, such as `Ongoing`, `PrepareCommit`, `PrepareAbort` or `CompleteCommit`.
    pub state: String,
    /// How long it has been open, in milliseconds; `None` if it is not open.
    pub age_ms: Option<i64>,
    /// The timeout after which the coordinator aborts it, in milliseconds.
    pub timeout_ms: i32,
    /// The broker that coordinates it.
    pub coordinator: i32,
    /// Its partitions; while it is being ended, those without a marker yet.
    pub partitions: Vec<String>,
}

impl TransactionReport {
    /// Creates a report from a coordinator's response. `now_ms` is in milliseconds since the Unix epoch.
    #[must_use]
    pub fn of(told: &DescribedTransaction, coordinator: i32, now_ms: i64) -> Self {
        let partitions = |of: &TopicPartitions| -> Vec<String> {
            let name = |partition: &i32| TopicPartition::new(&*of.topic, *partition).to_string();
            of.partitions.iter().map(name).collect()
        };
        TransactionReport {
            transactional_id: told.transactional_id.clone(),
            producer_id: told.producer_id,
            producer_epoch: told.producer_epoch,
            state: told.state.clone(),
            age_ms: (told.start_time_ms >= 0).then(|| (now_ms - told.start_time_ms).max(0)),
            timeout_ms: told.timeout_ms,
            coordinator,
            partitions: told.topics.iter().flat_map(partitions).collect(),
        }
    }
}

/// A producer whose open transaction blocks a partition's `read_committed` consumers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BlockingProducer {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The transaction's first offset.
    pub start_offset: i64,
    /// The producer's id.
    pub producer_id: i64,
    /// The producer's epoch.
    pub producer_epoch: i32,
    /// The epoch of the coordinator that the partition knows.
    pub coordinator_epoch: i32,
    /// Its last record's timestamp in the partition (Unix epoch ms, possibly event time); -1 if unknown.
    pub last_write_ms: i64,
    /// Its transactional id. `None` if no coordinator has the transaction open: it is hanging and will never end.
    pub transactional_id: Option<String>,
}

impl BlockingProducer {
    /// Returns the producers with an open transaction in a partition, earliest first. `open` lists the transactions
    /// that coordinators have open.
    #[must_use]
    pub fn all_of(partition: &TopicPartition, producers: &[ActiveProducer], open: &[ListedTransaction]) -> Vec<Self> {
        let ids: BTreeMap<i64, &str> = open
            .iter()
            .map(|transaction| (transaction.producer_id, &*transaction.transactional_id))
            .collect();
        let with_one = producers.iter().filter(|producer| producer.txn_start_offset >= 0);
        let mut holders: Vec<BlockingProducer> = with_one
            .map(|producer| BlockingProducer {
                topic: partition.topic.to_string(),
                partition: partition.partition,
                start_offset: producer.txn_start_offset,
                producer_id: producer.producer_id,
                producer_epoch: producer.producer_epoch,
                coordinator_epoch: producer.coordinator_epoch,
                last_write_ms: producer.last_timestamp_ms,
                transactional_id: ids.get(&producer.producer_id).map(|id| (*id).to_owned()),
            })
            .collect();
        holders.sort_by_key(|holder| holder.start_offset);
        holders
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blockers_sort_oldest_first_and_orphans_have_no_transactional_id() {
        let producer = |producer_id, txn_start_offset| ActiveProducer {
            producer_id,
            txn_start_offset,
            ..ActiveProducer::default()
        };
        let open = ListedTransaction {
            transactional_id: "billing-1".to_owned(),
            producer_id: 7,
            state: "Ongoing".to_owned(),
        };
        let producers = [producer(7, 30), producer(8, -1), producer(9, 20)];
        let holders = BlockingProducer::all_of(&TopicPartition::new("in", 2), &producers, &[open]);
        let found: Vec<_> = holders
            .iter()
            .map(|holder| (holder.producer_id, holder.transactional_id.as_deref()))
            .collect();
        assert_eq!(found, [(9, None), (7, Some("billing-1"))]);
    }
}
