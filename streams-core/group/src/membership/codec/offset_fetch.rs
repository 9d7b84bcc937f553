//! OffsetFetch v7 and v8: the committed offsets of a group with their metadata, all or those of some partitions.
//!
//! Version 8 is the first with several groups in a request and the last without members; 10 has topic ids.
//!
//! Source: `OffsetFetchRequest.json`, `OffsetFetchResponse.json`, KIP-447 (stable offsets), KIP-709.

use super::Request;
use super::structs::TopicOf;
use super::wire::{Reader, Wire, WireError, Writer};

/// The highest supported version.
pub const VERSION: i16 = 8;
/// The lowest and highest supported versions.
pub const VERSIONS: (i16, i16) = (7, VERSION);

/// Requests the offsets of one group, without those of open transactions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OffsetFetchRequest {
    /// The group.
    pub group_id: String,
    /// The partitions; `None` = all that have an offset.
    pub topics: Option<Vec<FetchTopic>>,
    /// A partition whose offset an open transaction is about to change has an error, not the offset before it
    /// (KIP-447).
    pub require_stable: bool,
}

/// Partitions of a topic.
pub type FetchTopic = TopicOf<i32>;

/// The offsets of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FetchedGroup {
    /// The group; empty in version 7.
    pub group_id: String,
    /// The offsets, by topic.
    pub topics: Vec<FetchedTopic>,
    /// The error code for the entire group; 0 for success.
    pub error_code: i16,
}

/// Offsets of a topic.
pub type FetchedTopic = TopicOf<FetchedPartition>;

/// The committed offset of a partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FetchedPartition {
    /// The partition.
    pub partition: i32,
    /// The next offset to read; -1 = none is committed.
    pub offset: i64,
    /// The leader epoch committed with it; -1 = none.
    pub leader_epoch: i32,
    /// The metadata committed with it.
    pub metadata: Option<String>,
    /// The error code: 0 for success, 88 if a transaction that commits this offset is still open.
    pub error_code: i16,
}

impl Request for OffsetFetchRequest {
    /// One entry per requested group.
    type Response = Vec<FetchedGroup>;
    const API_KEY: i16 = 9;

    fn write(&self, version: i16, out: &mut Writer) {
        if version >= 8 {
            out.list(std::slice::from_ref(self));
        } else {
            out.string(&self.group_id);
            out.opt_list(self.topics.as_deref());
        }
        out.bool(self.require_stable);
        out.no_tags();
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<Vec<FetchedGroup>, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let groups = if version >= 8 {
            bytes.list()?
        } else {
            vec![FetchedGroup {
                group_id: String::new(),
                topics: bytes.list()?,
                error_code: bytes.i16()?,
            }]
        };
        bytes.skip_tags()?;
        Ok(groups)
    }
}

/// The group's element of the request.
impl Wire for OffsetFetchRequest {
    fn write(&self, out: &mut Writer) {
        out.string(&self.group_id);
        out.opt_list(self.topics.as_deref());
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let group = Self {
            group_id: bytes.string()?,
            topics: bytes.opt_list()?,
            // This field follows the groups.
            require_stable: true,
        };
        bytes.skip_tags()?;
        Ok(group)
    }
}

impl Wire for FetchedGroup {
    fn write(&self, out: &mut Writer) {
        out.string(&self.group_id);
        out.list(&self.topics);
        out.i16(self.error_code);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let group = Self {
            group_id: bytes.string()?,
            topics: bytes.list()?,
            error_code: bytes.i16()?,
        };
        bytes.skip_tags()?;
        Ok(group)
    }
}

impl Wire for FetchedPartition {
    fn write(&self, out: &mut Writer) {
        out.i32(self.partition);
        out.i64(self.offset);
        out.i32(self.leader_epoch);
        out.opt_string(self.metadata.as_deref());
        out.i16(self.error_code);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let partition = Self {
            partition: bytes.i32()?,
            offset: bytes.i64()?,
            leader_epoch: bytes.i32()?,
            metadata: bytes.opt_string()?,
            error_code: bytes.i16()?,
        };
        bytes.skip_tags()?;
        Ok(partition)
    }
}
