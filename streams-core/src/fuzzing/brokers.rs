//! Broker responses about the cluster, its transactions and its logs.

use super::Target;
use super::group::{check_response, frame, list_of};
use crate::membership::codec::describe_consumer::{ConsumerGroupState, ConsumerMember, DescribeConsumerRequest};
use crate::membership::codec::fetch::{FetchRequest, batch_heads};
use crate::membership::codec::list_offsets::LogEndsRequest;
use crate::membership::codec::metadata::{Broker, MetadataRequest, NOT_ASKED, PartitionMetadata, TopicMetadata};
use crate::membership::codec::offset_commit::{CommittedPartition, CommittedTopic};
use crate::membership::codec::structs::{TopicOf, TopicPartitions};
use crate::membership::codec::transactions::{
    ActiveProducer, DescribeProducersRequest, DescribeTransactionsRequest, DescribedTransaction,
    ListTransactionsRequest, ListedTransaction, PartitionProducers, WriteTxnMarkersRequest,
};
use crate::membership::codec::wire::Writer;

pub(super) const TARGETS: &[Target] = &[
    Target {
        name: "metadata_v9",
        check: check_response::<MetadataRequest, 9>,
        seeds: metadata,
    },
    Target {
        name: "metadata_v8",
        check: check_response::<MetadataRequest, 8>,
        seeds: metadata_v8,
    },
    Target {
        name: "fetch_v11",
        check: check_response::<FetchRequest, 11>,
        seeds: fetch_v11,
    },
    Target {
        name: "list_offsets_v5",
        check: check_response::<LogEndsRequest, 5>,
        seeds: list_offsets,
    },
    Target {
        name: "consumer_group_v0",
        check: check_response::<DescribeConsumerRequest, 0>,
        seeds: consumer_group,
    },
    Target {
        name: "fetch_v12",
        check: check_response::<FetchRequest, 12>,
        seeds: fetch,
    },
    Target {
        name: "batch_heads",
        check: |bytes| {
            let _ = batch_heads(bytes);
            Ok(())
        },
        seeds: || vec![log()],
    },
    Target {
        name: "list_transactions_v0",
        check: check_response::<ListTransactionsRequest, 0>,
        seeds: list_transactions,
    },
    Target {
        name: "describe_transactions_v0",
        check: check_response::<DescribeTransactionsRequest, 0>,
        seeds: describe_transactions,
    },
    Target {
        name: "describe_producers_v0",
        check: check_response::<DescribeProducersRequest, 0>,
        seeds: describe_producers,
    },
    Target {
        name: "write_txn_markers_v1",
        check: check_response::<WriteTxnMarkersRequest, 1>,
        seeds: write_txn_markers,
    },
];

fn metadata() -> Vec<Vec<u8>> {
    let broker = Broker {
        id: 1,
        host: "localhost".to_owned(),
        port: 9_092,
        rack: None,
    };
    let topic = TopicMetadata {
        name: "usage".to_owned(),
        partitions: vec![PartitionMetadata {
            leader: 1,
            replicas: vec![1, 2],
            in_sync: vec![1],
            offline: vec![2],
            ..PartitionMetadata::default()
        }],
        operations: NOT_ASKED,
        ..TopicMetadata::default()
    };
    vec![frame(|out| {
        out.i32(0);
        out.list(&[broker]);
        out.opt_string(Some("cluster"));
        out.i32(1);
        out.list(&[topic]);
        out.i32(NOT_ASKED);
        out.no_tags();
    })]
}

/// One broker and no topic, with lengths of fixed width.
fn metadata_v8() -> Vec<Vec<u8>> {
    let mut out = Writer::new();
    // The correlation id, the throttle time, one broker and its id.
    [1, 0, 1, 1].into_iter().for_each(|number| out.i32(number));
    out.short_string("localhost");
    out.i32(9_092);
    out.short_string("rack");
    out.short_string("cluster");
    [1, 0, NOT_ASKED].into_iter().for_each(|number| out.i32(number));
    vec![out.into_bytes()]
}

/// One partition with one batch, with lengths of fixed width.
fn fetch_v11() -> Vec<Vec<u8>> {
    let mut out = Writer::new();
    // The correlation id, the throttle time, the error code, the session and one topic.
    [1, 0].into_iter().for_each(|number| out.i32(number));
    out.i16(0);
    [0, 1].into_iter().for_each(|number| out.i32(number));
    out.short_string("usage");
    [1, 0].into_iter().for_each(|number| out.i32(number));
    out.i16(0);
    [43, 41, 0].into_iter().for_each(|offset| out.i64(offset));
    let length = i32::try_from(log().len()).unwrap_or(0);
    [-1, -1, length].into_iter().for_each(|number| out.i32(number));
    out.raw(&log());
    vec![out.into_bytes()]
}

/// One partition, with lengths of fixed width.
fn list_offsets() -> Vec<Vec<u8>> {
    let mut out = Writer::new();
    // The correlation id, the throttle time and one topic.
    [1, 0, 1].into_iter().for_each(|number| out.i32(number));
    out.short_string("usage");
    [1, 0].into_iter().for_each(|number| out.i32(number));
    out.i16(0);
    [-1, 43].into_iter().for_each(|number| out.i64(number));
    out.i32(2);
    vec![out.into_bytes()]
}

fn consumer_group() -> Vec<Vec<u8>> {
    let member = ConsumerMember {
        member_id: "m1".to_owned(),
        client_id: "client".to_owned(),
        client_host: "/127.0.0.1".to_owned(),
        assignment: vec![TopicPartitions {
            topic: "usage".to_owned(),
            partitions: vec![0, 1],
        }],
        ..ConsumerMember::default()
    };
    list_of(ConsumerGroupState {
        group_id: "billing".to_owned(),
        state: "Stable".to_owned(),
        members: vec![member],
        ..ConsumerGroupState::default()
    })
}

/// A batch of two records in a transaction.
fn log() -> Vec<u8> {
    let mut batch = Writer::new();
    batch.i32(0);
    batch.i8(2);
    batch.i32(0);
    batch.i16(0x10);
    batch.i32(1);
    batch.i64(1_000);
    batch.i64(1_000);
    batch.i64(7);
    batch.i16(0);
    batch.i32(0);
    batch.i32(2);
    let batch = batch.into_bytes();
    let mut log = Writer::new();
    log.i64(41);
    log.i32(i32::try_from(batch.len()).unwrap_or(0));
    log.raw(&batch);
    log.into_bytes()
}

fn fetch() -> Vec<Vec<u8>> {
    vec![frame(|out| {
        out.i32(0);
        out.i16(0);
        out.i32(0);
        // One topic, one partition.
        out.uvarint(2);
        out.string("usage");
        out.uvarint(2);
        out.i32(0);
        out.i16(0);
        out.i64(43);
        out.i64(41);
        out.i64(0);
        // No list of aborted transactions, no other replica.
        out.uvarint(0);
        out.i32(-1);
        out.bytes(&log());
        out.no_tags();
        out.no_tags();
        out.no_tags();
    })]
}

fn list_transactions() -> Vec<Vec<u8>> {
    let transaction = ListedTransaction {
        transactional_id: "billing-1".to_owned(),
        producer_id: 7,
        state: "Ongoing".to_owned(),
    };
    vec![frame(|out| {
        out.i32(0);
        out.i16(0);
        out.list::<String>(&[]);
        out.list(&[transaction]);
        out.no_tags();
    })]
}

fn describe_transactions() -> Vec<Vec<u8>> {
    list_of(DescribedTransaction {
        transactional_id: "billing-1".to_owned(),
        state: "Ongoing".to_owned(),
        timeout_ms: 10_000,
        start_time_ms: 1_000,
        producer_id: 7,
        topics: vec![TopicPartitions {
            topic: "usage".to_owned(),
            partitions: vec![0, 3],
        }],
        ..DescribedTransaction::default()
    })
}

fn describe_producers() -> Vec<Vec<u8>> {
    let partition = PartitionProducers {
        partition: 3,
        producers: vec![ActiveProducer {
            producer_id: 7,
            txn_start_offset: 41,
            ..ActiveProducer::default()
        }],
        ..PartitionProducers::default()
    };
    list_of(TopicOf {
        name: "usage".to_owned(),
        partitions: vec![partition],
    })
}

fn write_txn_markers() -> Vec<Vec<u8>> {
    let topic = CommittedTopic {
        name: "usage".to_owned(),
        partitions: vec![CommittedPartition {
            partition: 3,
            error_code: 0,
        }],
    };
    vec![frame(|out| {
        // One marker.
        out.uvarint(2);
        out.i64(7);
        out.list(&[topic]);
        out.no_tags();
        out.no_tags();
    })]
}
