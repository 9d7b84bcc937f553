//! `ListOffsets` v4 and v5. librdkafka can request neither a leader's log end offset nor a partition that it does not know.
//!
//! Source: `ListOffsetsRequest.json`, `ListOffsetsResponse.json`, `ReplicaManager.fetchOffset`.

use super::Request;
use super::structs::{TopicOf, wire_struct};
use super::wire::{Reader, Wire, WireError, Writer};

pub use high_watermarks::HighWatermarksRequest;

/// The lowest and highest supported versions, which have the same layout.
pub const VERSIONS: (i16, i16) = (4, 5);

/// A consumer (-1) gets the high watermark, and a debugging tool (-2) gets a response from followers too. With any other id,
/// only the leader responds, with its log end offset. No broker has this id, and Describe on the topic is sufficient.
const REPLICA_ID: i32 = -3;
const CONSUMER_ID: i32 = -1;
const LATEST: i64 = -1;

/// Requests the log end offsets of partitions from their leader.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogEndsRequest {
    /// The partition numbers of each topic.
    pub topics: Vec<TopicOf<i32>>,
}

wire_struct! {
    /// The end of a partition's log.
    LogEnd {
        /// The partition number.
        partition: i32 => i32,
        /// The error code: 0 for success, 6 if another broker leads the partition.
        error_code: i16 => i16,
        /// Always -1.
        timestamp_ms: i64 => i64,
        /// The offset of the next record. It includes records that are not replicated yet.
        offset: i64 => i64,
        /// The leader epoch.
        leader_epoch: i32 => i32,
    }
}

impl Request for LogEndsRequest {
    type Response = Vec<TopicOf<LogEnd>>;
    const API_KEY: i16 = 2;

    fn flexible(_version: i16) -> bool {
        false
    }

    fn write(&self, _version: i16, out: &mut Writer) {
        self.write_as(REPLICA_ID, out);
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        bytes.list()
    }
}

impl LogEndsRequest {
    fn write_as(&self, replica_id: i32, out: &mut Writer) {
        out.i32(replica_id);
        // `read_uncommitted`.
        out.i8(0);
        out.length(self.topics.len());
        for topic in &self.topics {
            out.string(&topic.name);
            out.length(topic.partitions.len());
            for partition in &topic.partitions {
                out.i32(*partition);
                // The current leader epoch is unknown.
                out.i32(-1);
                out.i64(LATEST);
            }
        }
    }
}

pub(crate) mod high_watermarks {
    use super::{CONSUMER_ID, LogEndsRequest, Reader, Request, WireError, Writer};

    /// Requests the high watermarks of the same partitions instead.
    #[derive(Clone, Debug)]
    pub struct HighWatermarksRequest(pub LogEndsRequest);

    impl Request for HighWatermarksRequest {
        type Response = <LogEndsRequest as Request>::Response;
        const API_KEY: i16 = LogEndsRequest::API_KEY;

        fn flexible(version: i16) -> bool {
            LogEndsRequest::flexible(version)
        }

        fn write(&self, _version: i16, out: &mut Writer) {
            self.0.write_as(CONSUMER_ID, out);
        }

        fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
            LogEndsRequest::read_response(version, bytes)
        }
    }
}
