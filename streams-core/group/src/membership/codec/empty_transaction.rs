//! `AddPartitionsToTxn` v3, `AddOffsetsToTxn` v3 and `EndTxn` v3. Together they make a transaction without records, whose markers end
//! what the same producer has left open. Unlike `WriteTxnMarkers`, they need no permission on the cluster.
//!
//! Source: `AddPartitionsToTxnRequest.json`, `AddOffsetsToTxnRequest.json`, `EndTxnRequest.json` and their responses.

use super::Request;
use super::classic::CodeResponse;
use super::offset_commit::{CommittedTopic, OffsetCommitRequest};
use super::structs::TopicOf;
use super::transactions::{DescribedTransaction, WriteProbeRequest};
use super::wire::{Reader, WireError, Writer};

/// The only version of the three requests, known to all brokers since 2.8.
pub const VERSION: i16 = 3;

/// Adds partitions to the transaction of this producer.
#[derive(Debug)]
pub struct AddPartitions<'a>(pub &'a DescribedTransaction, pub Vec<TopicOf<i32>>);

/// Adds the partition that holds a group's offsets.
#[derive(Debug)]
pub struct AddOffsets<'a>(pub &'a DescribedTransaction, pub &'a str);

/// Commits the transaction, or aborts it.
#[derive(Debug)]
pub struct EndTransaction<'a>(pub &'a DescribedTransaction, pub bool);

fn write_producer(producer: &DescribedTransaction, out: &mut Writer) {
    out.string(&producer.transactional_id);
    out.i64(producer.producer_id);
    out.i16(producer.producer_epoch);
}

impl Request for AddPartitions<'_> {
    type Response = Vec<CommittedTopic>;
    const API_KEY: i16 = 24;

    fn write(&self, _version: i16, out: &mut Writer) {
        write_producer(self.0, out);
        out.list(&self.1);
        out.no_tags();
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        // The two responses have the same layout.
        OffsetCommitRequest::read_response(version, bytes)
    }
}

impl Request for AddOffsets<'_> {
    type Response = CodeResponse;
    const API_KEY: i16 = WriteProbeRequest::API_KEY;

    fn write(&self, _version: i16, out: &mut Writer) {
        write_producer(self.0, out);
        out.string(self.1);
        out.no_tags();
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<CodeResponse, WireError> {
        WriteProbeRequest::read_response(version, bytes)
    }
}

impl Request for EndTransaction<'_> {
    type Response = CodeResponse;
    const API_KEY: i16 = 26;

    fn write(&self, _version: i16, out: &mut Writer) {
        write_producer(self.0, out);
        out.bool(self.1);
        out.no_tags();
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<CodeResponse, WireError> {
        WriteProbeRequest::read_response(version, bytes)
    }
}
