//! `Fetch` v11 and v12, for data that client libraries hide: batch headers, with their producers and transaction markers.
//! Records are not decompressed.
//!
//! Source: `FetchRequest.json`, `FetchResponse.json`.

use super::Request;
use super::batches::read_batches;
use super::probe::{ProbeRequest, read_fetch, write_fetch};
use super::structs::TopicOf;
use super::wire::{Reader, WireError, Writer};

/// The highest supported version, which is the last with topic names. Brokers support it since 2.7.
pub const VERSION: i16 = 12;
/// The lowest and highest supported versions.
pub const VERSIONS: (i16, i16) = (11, VERSION);

/// How long a broker may wait for records, in milliseconds. This codec only fetches offsets that have records.
const MAX_WAIT_MS: i32 = 500;

/// Requests batches from a partition's leader, up to the high watermark.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FetchRequest {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset to start at. The first batch is the one that contains it, so that batch may start earlier.
    pub offset: i64,
    /// The approximate response size. A larger first batch is still returned in full.
    pub max_bytes: i32,
}

/// A fetched range of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FetchedLog {
    /// The error code: 0 for success, 1 if the offset is out of range, 6 if another broker leads the partition.
    pub error_code: i16,
    /// The high watermark: the end of the records that all in-sync replicas have.
    pub high_watermark: i64,
    /// The last stable offset, below which every transaction is resolved.
    pub last_stable_offset: i64,
    /// The log start offset.
    pub start: i64,
    /// The batch headers.
    pub batches: Vec<BatchHead>,
}

/// The header of a record batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BatchHead {
    /// The offset of its first record. Compaction may have removed that one.
    pub first_offset: i64,
    /// The offset of its last record, removed or not.
    pub last_offset: i64,
    /// The time of its first remaining record in ms since the Unix epoch, or -1 if compaction has left none. A marker keeps its
    /// time. A compressed batch whose tombstones are due for deletion has the time of its latest record.
    pub timestamp_ms: i64,
    /// The producer id; -1 for a non-idempotent producer.
    pub producer_id: i64,
    /// That producer's epoch.
    pub producer_epoch: i16,
    /// The kind of batch.
    pub kind: BatchKind,
}

/// The kind of a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BatchKind {
    /// Non-transactional records.
    Plain,
    /// Records of a transaction.
    Transactional,
    /// The end of the producer's transaction. Any other control batch is a marker with the producer id -1, which ends nothing.
    Marker {
        /// Whether it is known to be committed. Compaction can erase the outcome, but only after all records of the
        /// transaction in this partition.
        commits: bool,
    },
}

impl Request for FetchRequest {
    type Response = FetchedLog;
    const API_KEY: i16 = 1;

    fn flexible(version: i16) -> bool {
        version >= 12
    }

    fn write(&self, version: i16, out: &mut Writer) {
        let request = ProbeRequest {
            topics: vec![TopicOf {
                name: self.topic.clone(),
                partitions: vec![(self.partition, self.offset)],
            }],
            is_committed: false,
            partition_bytes: self.max_bytes,
        };
        write_fetch(&request, (MAX_WAIT_MS, self.max_bytes), version, out);
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<FetchedLog, WireError> {
        let (error_code, topics) = read_fetch(bytes)?;
        let last = topics.into_iter().flat_map(|topic| topic.partitions).last();
        let mut log = match last {
            Some((_, slice)) => slice?.log,
            None => FetchedLog::default(),
        };
        if error_code != 0 {
            log.error_code = error_code;
        }
        Ok(log)
    }
}

/// Returns the batch headers in a range of a log. Omits the last batch if it is truncated.
///
/// # Errors
/// [`WireError`] if the bytes are not record batches.
pub fn batch_heads(log: &[u8]) -> Result<Vec<BatchHead>, WireError> {
    Ok(read_batches(log)?.heads)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a batch as a broker stores it.
    pub(super) fn batch(first_offset: i64, records: i32, producer_id: i64, attributes: i16, tail: &[u8]) -> Vec<u8> {
        let mut out = Writer::new();
        out.i32(0);
        out.i8(2);
        out.i32(0);
        out.i16(attributes);
        out.i32(records - 1);
        out.i64(1_000);
        out.i64(1_000);
        out.i64(producer_id);
        out.i16(4);
        out.i32(0);
        out.i32(records);
        out.raw(tail);
        let body = out.into_bytes();
        let mut out = Writer::new();
        out.i64(first_offset);
        out.i32(i32::try_from(body.len()).unwrap_or(0));
        out.raw(&body);
        out.into_bytes()
    }

    #[test]
    fn batch_heads_distinguish_plain_transactional_and_marker_batches() -> Result<(), WireError> {
        // Length, attributes, deltas of time and offset, length of the key, version, commit.
        let commit = [30, 0, 0, 0, 8, 0, 0, 0, 1, 12, 0, 0, 0, 0, 0, 0, 0];
        let log = [
            batch(10, 3, -1, 0, b"..."),
            batch(13, 2, 7, 0x10, b"compressed"),
            batch(15, 1, 7, 0x30, &commit),
            batch(16, 1, 7, 0x10, b"cut off"),
        ]
        .concat();
        let heads = batch_heads(log.get(..log.len() - 1).unwrap_or_default())?;
        let found: Vec<_> = heads
            .iter()
            .map(|head| (head.first_offset, head.last_offset, head.producer_id, head.kind))
            .collect();
        let expected = [
            (10, 12, -1, BatchKind::Plain),
            (13, 14, 7, BatchKind::Transactional),
            (15, 15, 7, BatchKind::Marker { commits: true }),
        ];
        assert_eq!(found, expected);
        Ok(())
    }

    #[test]
    fn a_marker_with_a_64_bit_time_delta_is_read() -> Result<(), WireError> {
        // The cleaner has set a delete horizon, from which the marker is -2^35 ms away.
        let commit = [
            40, 0, 0xff, 0xff, 0xff, 0xff, 0xff, 1, 0, 8, 0, 0, 0, 1, 12, 0, 0, 0, 0, 0, 0, 0,
        ];
        let heads = batch_heads(&batch(15, 1, 7, 0x70, &commit))?;
        assert_eq!(
            heads.first().map(|head| head.kind),
            Some(BatchKind::Marker { commits: true })
        );
        Ok(())
    }

    #[test]
    fn an_unreadable_partition_leaves_the_others_readable() -> Result<(), WireError> {
        let mut out = Writer::new();
        // The throttle time, the error code and the session.
        out.raw(&[0; 10]);
        out.length(1);
        out.string("topic");
        out.length(2);
        for log in [batch(3, 1, 7, 0x30, &[]), batch(5, 0, 7, 0x30, &[])] {
            // The partition, its error code and three offsets; then no aborted transactions and no replica.
            out.raw(&[0; 30]);
            out.length(0);
            out.i32(-1);
            out.length(log.len());
            out.raw(&log);
            out.no_tags();
        }
        out.no_tags();
        out.no_tags();
        let (_, topics) = read_fetch(&mut Reader::new(&out.into_bytes()))?;
        let slices = topics.into_iter().flat_map(|topic| topic.partitions);
        let empty_markers = slices.map(|(_, slice)| Some(slice.ok()?.empty_markers));
        assert_eq!(Vec::from_iter(empty_markers), [None, Some(vec![5])]);
        Ok(())
    }
}
