//! Admin requests for transactions: `ListTransactions` v0, `DescribeTransactions` v0, `DescribeProducers` v0 (KIP-664),
//! and `WriteTxnMarkers` v1, which ends a transaction that no coordinator knows.
//!
//! Source: `ListTransactionsRequest.json`, `DescribeTransactionsRequest.json`, `DescribeProducersRequest.json`,
//! `WriteTxnMarkersRequest.json` and their responses.

use super::Request;
use super::classic::{ClassicHeartbeatRequest, CodeResponse};
use super::offset_commit::CommittedTopic;
use super::structs::{TopicOf, TopicPartitions, wire_struct};
use super::wire::{Reader, Wire, WireError, Writer};

/// The only version of the first three.
pub const VERSION: i16 = 0;
/// The only version of [`WriteTxnMarkersRequest`] here, known to all brokers since 2.7.
pub const MARKERS_VERSION: i16 = 1;

/// The only version of [`WriteProbeRequest`], known to all brokers since 2.8.
pub const PROBE_VERSION: i16 = 3;
/// The lowest and highest supported versions of [`WriteProbeRequest`].
pub const PROBE_VERSIONS: (i16, i16) = (1, PROBE_VERSION);

/// An `AddOffsetsToTxn` request for a nonexistent producer. It changes nothing and is always rejected. The error code
/// reveals whether Write on the transactional id is missing, which brokers check first. Source:
/// `AddOffsetsToTxnRequest.json`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteProbeRequest {
    /// The transactional id.
    pub transactional_id: String,
    /// The group.
    pub group_id: String,
}

impl Request for WriteProbeRequest {
    type Response = CodeResponse;
    const API_KEY: i16 = 25;

    fn flexible(version: i16) -> bool {
        version >= 3
    }

    fn write(&self, _version: i16, out: &mut Writer) {
        out.string(&self.transactional_id);
        // Producer id and epoch.
        out.i64(-1);
        out.i16(-1);
        out.string(&self.group_id);
        out.no_tags();
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<CodeResponse, WireError> {
        // The two responses have the same layout.
        ClassicHeartbeatRequest::read_response(version, bytes)
    }
}

/// Requests the transactions that a broker coordinates.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListTransactionsRequest {
    /// Only those in one of these states, such as `Ongoing`; empty = all.
    pub states: Vec<String>,
    /// Only those of these producers; empty = all.
    pub producer_ids: Vec<i64>,
}

/// The transactions of a coordinator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListTransactionsResponse {
    /// The error code: 0 for success, 14 if the coordinator is still loading.
    pub error_code: i16,
    /// The transactions. A transactional id stays for a week after its last one.
    pub transactions: Vec<ListedTransaction>,
}

wire_struct! {
    /// A summary of a transaction.
    ListedTransaction {
        /// The transactional id.
        transactional_id: String => string by &,
        /// The id of its producer.
        producer_id: i64 => i64,
        /// Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort, PrepareEpochFence or Dead.
        state: String => string by &,
    }
}

impl Request for ListTransactionsRequest {
    type Response = ListTransactionsResponse;
    const API_KEY: i16 = 66;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.list(&self.states);
        out.list(&self.producer_ids);
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<ListTransactionsResponse, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let error_code = bytes.i16()?;
        let _unknown_states: Vec<String> = bytes.list()?;
        let transactions = bytes.list()?;
        bytes.skip_tags()?;
        Ok(ListTransactionsResponse {
            error_code,
            transactions,
        })
    }
}

/// Requests the details of transactions from their coordinator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DescribeTransactionsRequest {
    /// Their transactional ids.
    pub transactional_ids: Vec<String>,
}

wire_struct! {
    /// A transaction as its coordinator sees it.
    DescribedTransaction {
        /// The error code: 0 for success, 53 if a permission is missing, 105 if the id does not exist.
        error_code: i16 => i16,
        /// The transactional id.
        transactional_id: String => string by &,
        /// As in [`ListedTransaction::state`].
        state: String => string by &,
        /// The timeout after which the coordinator aborts it, in milliseconds.
        timeout_ms: i32 => i32,
        /// When it began, milliseconds since the Unix epoch; -1 when none is open.
        start_time_ms: i64 => i64,
        /// The id of its producer.
        producer_id: i64 => i64,
        /// The epoch of its producer.
        producer_epoch: i16 => i16,
        /// Its partitions; while it is being ended, those without a marker yet.
        topics: Vec<TopicPartitions> => list by &,
    }
}

impl Request for DescribeTransactionsRequest {
    type Response = Vec<DescribedTransaction>;
    const API_KEY: i16 = 65;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.list(&self.transactional_ids);
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let transactions = bytes.list()?;
        bytes.skip_tags()?;
        Ok(transactions)
    }
}

/// A request to the partitions' leader for their active producers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DescribeProducersRequest {
    /// The partitions.
    pub topics: Vec<TopicOf<i32>>,
}

/// The producers of a partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartitionProducers {
    /// The partition.
    pub partition: i32,
    /// The error code; 0 for success.
    pub error_code: i16,
    /// The broker's error message.
    pub error_message: Option<String>,
    /// The recently active producers, and all with an open transaction.
    pub producers: Vec<ActiveProducer>,
}

wire_struct! {
    /// A producer as a partition knows it.
    ActiveProducer {
        /// Its id.
        producer_id: i64 => i64,
        /// Its epoch.
        producer_epoch: i32 => i32,
        /// The sequence number of its last record.
        last_sequence: i32 => i32,
        /// When it wrote last, milliseconds since the Unix epoch; -1 = unknown.
        last_timestamp_ms: i64 => i64,
        /// The epoch of the coordinator that wrote its last marker; -1 = none did.
        coordinator_epoch: i32 => i32,
        /// Where its open transaction begins in this partition; -1 = none is open.
        txn_start_offset: i64 => i64,
    }
}

impl Request for DescribeProducersRequest {
    type Response = Vec<TopicOf<PartitionProducers>>;
    const API_KEY: i16 = 61;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.list(&self.topics);
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let topics = bytes.list()?;
        bytes.skip_tags()?;
        Ok(topics)
    }
}

impl Wire for PartitionProducers {
    fn write(&self, out: &mut Writer) {
        out.i32(self.partition);
        out.i16(self.error_code);
        out.opt_string(self.error_message.as_deref());
        out.list(&self.producers);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let partition = Self {
            partition: bytes.i32()?,
            error_code: bytes.i16()?,
            error_message: bytes.opt_string()?,
            producers: bytes.list()?,
        };
        bytes.skip_tags()?;
        Ok(partition)
    }
}

/// A request to a partition's leader to write an abort marker, bypassing the coordinator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteTxnMarkersRequest {
    /// The producer whose transaction it is.
    pub producer_id: i64,
    /// Its epoch.
    pub producer_epoch: i16,
    /// At least the coordinator epoch that the partition knows.
    pub coordinator_epoch: i32,
    /// The partition.
    pub topic: TopicOf<i32>,
}

impl Request for WriteTxnMarkersRequest {
    /// An error code for the partition, 0 for success.
    type Response = Vec<CommittedTopic>;
    const API_KEY: i16 = 27;

    fn write(&self, _version: i16, out: &mut Writer) {
        // An array of one.
        out.uvarint(2);
        out.i64(self.producer_id);
        out.i16(self.producer_epoch);
        // An abort.
        out.bool(false);
        out.list(std::slice::from_ref(&self.topic));
        out.i32(self.coordinator_epoch);
        out.no_tags();
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        let markers: Vec<MarkerResult> = bytes.list()?;
        bytes.skip_tags()?;
        Ok(markers.into_iter().flat_map(|marker| marker.topics).collect())
    }
}

wire_struct! {
    /// The result of writing a marker.
    MarkerResult {
        /// The producer.
        producer_id: i64 => i64,
        /// An error code for each partition.
        topics: Vec<CommittedTopic> => list by &,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read<R: Request>(write: impl FnOnce(&mut Writer)) -> Result<R::Response, WireError> {
        let mut out = Writer::new();
        write(&mut out);
        let bytes = out.into_bytes();
        let mut bytes = Reader::new(&bytes);
        let response = R::read_response(VERSION, &mut bytes)?;
        bytes.end()?;
        Ok(response)
    }

    #[test]
    fn write_txn_markers_request_encodes_a_single_partition_abort() {
        let request = WriteTxnMarkersRequest {
            producer_id: 7,
            producer_epoch: 3,
            coordinator_epoch: 1,
            topic: TopicOf {
                name: "in".to_owned(),
                partitions: vec![2],
            },
        };
        let mut out = Writer::new();
        request.write(MARKERS_VERSION, &mut out);
        let expected = [
            &[2][..],
            &7_i64.to_be_bytes(),
            &[0, 3, 0],
            &[2, 3, b'i', b'n', 2, 0, 0, 0, 2, 0],
            &[0, 0, 0, 1, 0, 0],
        ];
        assert_eq!(out.into_bytes(), expected.concat());
    }

    #[test]
    fn open_transaction_decodes_with_its_partitions_and_producer() -> Result<(), WireError> {
        let described = DescribedTransaction {
            transactional_id: "billing-1".to_owned(),
            state: "Ongoing".to_owned(),
            timeout_ms: 10_000,
            start_time_ms: 5,
            producer_id: 7,
            topics: vec![TopicPartitions {
                topic: "in".to_owned(),
                partitions: vec![0, 2],
            }],
            ..DescribedTransaction::default()
        };
        let found = read::<DescribeTransactionsRequest>(|out| {
            out.i32(0);
            out.list(std::slice::from_ref(&described));
            out.no_tags();
        })?;
        assert_eq!(found, [described]);
        let producers = TopicOf {
            name: "in".to_owned(),
            partitions: vec![PartitionProducers {
                partition: 2,
                producers: vec![ActiveProducer {
                    producer_id: 7,
                    txn_start_offset: 41,
                    ..ActiveProducer::default()
                }],
                ..PartitionProducers::default()
            }],
        };
        let found = read::<DescribeProducersRequest>(|out| {
            out.i32(0);
            out.list(std::slice::from_ref(&producers));
            out.no_tags();
        })?;
        assert_eq!(found, [producers]);
        Ok(())
    }
}
