//! ConsumerGroupHeartbeat v0 and v1: the one request by which members of a KIP-848 group join, stay, acknowledge and
//! leave.
//!
//! Source: `ConsumerGroupHeartbeatRequest.json`, `ConsumerGroupHeartbeatResponse.json`, KIP-848, KIP-1082.

use super::Request;
use super::wire::{Reader, Wire, WireError, Writer};

/// Highest version of this codec.
pub const HIGHEST_VERSION: i16 = 1;

/// A topic id, which changes when the topic is recreated.
pub type TopicId = [u8; 16];

/// A heartbeat. A null field is unchanged since the last one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsumerHeartbeatRequest {
    /// The group.
    pub group_id: String,
    /// The member.
    pub member_id: String,
    /// 0 joins, -1 leaves, -2 leaves temporarily. Otherwise, the last epoch received.
    pub member_epoch: i32,
    /// Static identity.
    pub instance_id: Option<String>,
    /// Rack, on join.
    pub rack_id: Option<String>,
    /// The time allowed for releasing revoked partitions, in milliseconds; -1 except on join.
    pub rebalance_timeout_ms: i32,
    /// Topics, on join.
    pub topics: Option<Vec<String>>,
    /// The coordinator's assignor, on join.
    pub assignor: Option<String>,
    /// The owned partitions: empty on join, and null if unchanged.
    pub owned: Option<Vec<IdPartitions>>,
}

/// The response to a heartbeat.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsumerHeartbeatResponse {
    /// The throttle time in milliseconds.
    pub throttle_time_ms: i32,
    /// Error code.
    pub error_code: i16,
    /// The error message.
    pub error_message: Option<String>,
    /// The member.
    pub member_id: Option<String>,
    /// Its epoch now.
    pub member_epoch: i32,
    /// Time to the next heartbeat, milliseconds.
    pub heartbeat_interval_ms: i32,
    /// The full assignment, or null if this heartbeat did not change it.
    pub assignment: Option<Vec<IdPartitions>>,
}

/// Partitions of a topic.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IdPartitions {
    /// The topic.
    pub topic_id: TopicId,
    /// Its partitions.
    pub partitions: Vec<i32>,
}

impl Request for ConsumerHeartbeatRequest {
    type Response = ConsumerHeartbeatResponse;
    const API_KEY: i16 = 68;

    fn write(&self, version: i16, out: &mut Writer) {
        out.string(&self.group_id);
        out.string(&self.member_id);
        out.i32(self.member_epoch);
        out.opt_string(self.instance_id.as_deref());
        out.opt_string(self.rack_id.as_deref());
        out.i32(self.rebalance_timeout_ms);
        out.opt_list(self.topics.as_deref());
        if version >= 1 {
            // No pattern.
            out.opt_string(None);
        }
        out.opt_string(self.assignor.as_deref());
        out.opt_list(self.owned.as_deref());
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<ConsumerHeartbeatResponse, WireError> {
        let response = ConsumerHeartbeatResponse {
            throttle_time_ms: bytes.i32()?,
            error_code: bytes.i16()?,
            error_message: bytes.opt_string()?,
            member_id: bytes.opt_string()?,
            member_epoch: bytes.i32()?,
            heartbeat_interval_ms: bytes.i32()?,
            assignment: bytes.opt_struct::<Assigned>()?.map(|assigned| assigned.0),
        };
        bytes.skip_tags()?;
        Ok(response)
    }
}

impl ConsumerHeartbeatResponse {
    /// Writes the body; tests need it.
    pub fn write(&self, out: &mut Writer) {
        out.i32(self.throttle_time_ms);
        out.i16(self.error_code);
        out.opt_string(self.error_message.as_deref());
        out.opt_string(self.member_id.as_deref());
        out.i32(self.member_epoch);
        out.i32(self.heartbeat_interval_ms);
        out.opt_struct(self.assignment.clone().map(Assigned).as_ref());
        out.no_tags();
    }
}

/// The struct that wraps the assigned partitions in the response.
struct Assigned(Vec<IdPartitions>);

impl Wire for Assigned {
    fn write(&self, out: &mut Writer) {
        out.list(&self.0);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let partitions = bytes.list()?;
        bytes.skip_tags()?;
        Ok(Self(partitions))
    }
}

impl Wire for IdPartitions {
    fn write(&self, out: &mut Writer) {
        out.raw(&self.topic_id);
        out.list(&self.partitions);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut topic_id = TopicId::default();
        let taken = bytes.take(topic_id.len())?;
        topic_id.copy_from_slice(taken);
        let partitions = bytes.list()?;
        bytes.skip_tags()?;
        Ok(Self { topic_id, partitions })
    }
}
