//! `Fetch` v11 and v12 for many partitions at once, with the aborted transactions that overlap the returned batches.
//!
//! Source: `FetchRequest.json`, `FetchResponse.json`, `LocalLog.addAbortedTransactions`.

use super::Request;
use super::batches::read_batches;
use super::fetch::{FetchRequest, FetchedLog};
use super::structs::TopicOf;
use super::wire::{Reader, WireError, Writer};

/// Requests batch headers from the leader of these partitions, without waiting for records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProbeRequest {
    /// Each partition's number and the offset to start at.
    pub topics: Vec<TopicOf<(i32, i64)>>,
    /// Whether to stop at the last stable offset, and to list the aborted transactions.
    pub is_committed: bool,
    /// The bytes per partition. Only the first partition with records gets a larger first batch; the others get nothing then.
    pub partition_bytes: i32,
}

/// A part of a partition's log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogSlice {
    /// The batches and the ends of the log.
    pub log: FetchedLog,
    /// The producer id and the first offset of each aborted transaction that overlaps the batches.
    pub aborted: Vec<(i64, i64)>,
    /// The offsets of the markers whose outcome is unknown. They are also among the batches.
    pub empty_markers: Vec<i64>,
}

impl Request for ProbeRequest {
    /// It is empty if the broker throttles this client. A partition has an error if its batches cannot be parsed.
    type Response = Vec<TopicOf<(i32, Result<LogSlice, WireError>)>>;
    const API_KEY: i16 = FetchRequest::API_KEY;

    fn flexible(version: i16) -> bool {
        FetchRequest::flexible(version)
    }

    fn write(&self, version: i16, out: &mut Writer) {
        write_fetch(self, (0, i32::MAX), version, out);
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        Ok(read_fetch(bytes)?.1)
    }
}

pub(super) fn write_fetch(request: &ProbeRequest, (wait_ms, max_bytes): (i32, i32), version: i16, out: &mut Writer) {
    // A consumer.
    out.i32(-1);
    out.i32(wait_ms);
    out.i32(1);
    out.i32(max_bytes);
    out.i8(request.is_committed.into());
    // No session.
    out.i32(0);
    out.i32(-1);
    out.length(request.topics.len());
    for topic in &request.topics {
        out.string(&topic.name);
        out.length(topic.partitions.len());
        for (partition, offset) in &topic.partitions {
            out.i32(*partition);
            // The current leader epoch and the last fetched epoch are unknown. The log start offset is only for followers.
            out.i32(-1);
            out.i64(*offset);
            if version >= 12 {
                out.i32(-1);
            }
            out.i64(-1);
            out.i32(request.partition_bytes);
            out.no_tags();
        }
        out.no_tags();
    }
    // Nothing to forget, no rack.
    out.length(0);
    out.string("");
    out.no_tags();
}

/// Returns the response's error code and its partitions.
pub(super) fn read_fetch(bytes: &mut Reader<'_>) -> Result<(i16, <ProbeRequest as Request>::Response), WireError> {
    let _throttle_time_ms = bytes.i32()?;
    let error_code = bytes.i16()?;
    let _session = bytes.i32()?;
    let mut topics = Vec::new();
    for _ in 0..bytes.length("array length")?.unwrap_or(0) {
        let name = bytes.string()?;
        let partitions = (0..bytes.length("array length")?.unwrap_or(0)).map(|_| read_partition(bytes));
        let partitions = partitions.collect::<Result<_, _>>()?;
        topics.push(TopicOf { name, partitions });
        bytes.skip_tags()?;
    }
    bytes.skip_tags()?;
    Ok((error_code, topics))
}

fn read_partition(bytes: &mut Reader<'_>) -> Result<(i32, Result<LogSlice, WireError>), WireError> {
    let partition = bytes.i32()?;
    let mut log = FetchedLog {
        error_code: bytes.i16()?,
        high_watermark: bytes.i64()?,
        last_stable_offset: bytes.i64()?,
        start: bytes.i64()?,
        batches: Vec::new(),
    };
    let mut aborted = Vec::new();
    for _ in 0..bytes.length("array length")?.unwrap_or(0) {
        aborted.push((bytes.i64()?, bytes.i64()?));
        bytes.skip_tags()?;
    }
    let _preferred_replica = bytes.i32()?;
    let records = bytes.length("records length")?.unwrap_or(0);
    let slice = read_batches(bytes.take(records)?).map(|batches| {
        log.batches = batches.heads;
        LogSlice {
            log,
            aborted,
            empty_markers: batches.empty_markers,
        }
    });
    bytes.skip_tags()?;
    Ok((partition, slice))
}
