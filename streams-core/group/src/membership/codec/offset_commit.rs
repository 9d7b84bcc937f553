//! `OffsetCommit` v8 and v9: non-transactional commits with the member's identity.
//!
//! librdkafka cannot commit for a streams group member: it sends an empty member id and is rejected. Version 9 is the
//! lowest that brokers accept from such a member and the highest with topic names (10 has topic ids). Version 8 has the
//! same layout and serves classic groups on brokers before 3.6.
//!
//! Source: `OffsetCommitRequest.json`, `OffsetCommitResponse.json`, KIP-848.

use super::Request;
use super::structs::TopicOf;
use super::wire::{Reader, Wire, WireError, Writer};

/// The version that members with an epoch need.
pub const VERSION: i16 = 9;
/// The lowest version of this codec, for members of classic groups.
pub const CLASSIC_VERSION: i16 = 8;

/// Commits offsets of several topics.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OffsetCommitRequest {
    /// The group.
    pub group_id: String,
    /// Epoch of the member.
    pub member_epoch: i32,
    /// The member.
    pub member_id: String,
    /// Static identity; null for dynamic members.
    pub instance_id: Option<String>,
    /// The offsets.
    pub topics: Vec<CommitTopic>,
}

/// Offsets of a topic.
pub type CommitTopic = TopicOf<CommitPartition>;

/// The offset of a partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommitPartition {
    /// The partition.
    pub partition: i32,
    /// The next offset to read.
    pub offset: i64,
    /// Leader epoch of the last record read; -1 when unknown.
    pub leader_epoch: i32,
    /// Metadata, at most 4096 bytes by the broker's default.
    pub metadata: Option<String>,
}

/// Result for a topic: an error code for each partition, 0 for success.
pub type CommittedTopic = TopicOf<CommittedPartition>;

/// Result for a partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CommittedPartition {
    /// The partition.
    pub partition: i32,
    /// The error code: 0 for success, 113 if the member epoch is stale, 25 if the member is unknown.
    pub error_code: i16,
}

impl Request for OffsetCommitRequest {
    type Response = Vec<CommittedTopic>;
    const API_KEY: i16 = 8;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.string(&self.group_id);
        out.i32(self.member_epoch);
        out.string(&self.member_id);
        out.opt_string(self.instance_id.as_deref());
        out.list(&self.topics);
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Vec<CommittedTopic>, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let topics = bytes.list()?;
        bytes.skip_tags()?;
        Ok(topics)
    }
}

impl Wire for CommitPartition {
    fn write(&self, out: &mut Writer) {
        out.i32(self.partition);
        out.i64(self.offset);
        out.i32(self.leader_epoch);
        out.opt_string(self.metadata.as_deref());
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let partition = Self {
            partition: bytes.i32()?,
            offset: bytes.i64()?,
            leader_epoch: bytes.i32()?,
            metadata: bytes.opt_string()?,
        };
        bytes.skip_tags()?;
        Ok(partition)
    }
}

impl Wire for CommittedPartition {
    fn write(&self, out: &mut Writer) {
        out.i32(self.partition);
        out.i16(self.error_code);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let partition = Self {
            partition: bytes.i32()?,
            error_code: bytes.i16()?,
        };
        bytes.skip_tags()?;
        Ok(partition)
    }
}
