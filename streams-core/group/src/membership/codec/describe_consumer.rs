//! ConsumerGroupDescribe v0: a group of the consumer protocol (KIP-848) and its members.
//!
//! Source: `ConsumerGroupDescribeRequest.json`, `ConsumerGroupDescribeResponse.json`.

use super::Request;
use super::structs::TopicPartitions;
use super::wire::{Reader, Wire, WireError, Writer};

/// The only version of this codec.
pub const VERSION: i16 = 0;

/// Requests the description of one group, without authorized operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribeConsumerRequest {
    /// The group.
    pub group_id: String,
}

/// A group of the consumer protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsumerGroupState {
    /// The error code; 69 if the group does not exist. On error, all fields but the id are empty.
    pub error_code: i16,
    /// The error message.
    pub error_message: Option<String>,
    /// The group.
    pub group_id: String,
    /// Empty, Assigning, Reconciling, Stable or Dead.
    pub state: String,
    /// Its epoch.
    pub epoch: i32,
    /// Its members.
    pub members: Vec<ConsumerMember>,
}

/// A member of such a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConsumerMember {
    /// Member id.
    pub member_id: String,
    /// Static identity.
    pub instance_id: Option<String>,
    /// The epoch that it has reached.
    pub epoch: i32,
    /// Client id.
    pub client_id: String,
    /// The client's host address.
    pub client_host: String,
    /// The partitions that it has.
    pub assignment: Vec<TopicPartitions>,
}

impl Request for DescribeConsumerRequest {
    /// One entry per requested group.
    type Response = Vec<ConsumerGroupState>;
    const API_KEY: i16 = 69;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.list(std::slice::from_ref(&self.group_id));
        out.bool(false);
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let groups = bytes.list()?;
        bytes.skip_tags()?;
        Ok(groups)
    }
}

impl Wire for ConsumerGroupState {
    fn write(&self, out: &mut Writer) {
        out.i16(self.error_code);
        out.opt_string(self.error_message.as_deref());
        out.string(&self.group_id);
        out.string(&self.state);
        out.i32(self.epoch);
        // The assignment's epoch and assignor.
        out.i32(self.epoch);
        out.string("uniform");
        out.list(&self.members);
        out.i32(i32::MIN);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut group = Self {
            error_code: bytes.i16()?,
            error_message: bytes.opt_string()?,
            group_id: bytes.string()?,
            state: bytes.string()?,
            epoch: bytes.i32()?,
            members: Vec::new(),
        };
        let _assignment_epoch = bytes.i32()?;
        let _assignor = bytes.string()?;
        group.members = bytes.list()?;
        let _authorized_operations = bytes.i32()?;
        bytes.skip_tags()?;
        Ok(group)
    }
}

impl Wire for ConsumerMember {
    fn write(&self, out: &mut Writer) {
        out.string(&self.member_id);
        out.opt_string(self.instance_id.as_deref());
        // No rack.
        out.opt_string(None);
        out.i32(self.epoch);
        out.string(&self.client_id);
        out.string(&self.client_host);
        // No subscription, by name or pattern.
        out.list::<String>(&[]);
        out.opt_string(None);
        write_assignment(&self.assignment, out);
        write_assignment(&self.assignment, out);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let (member_id, instance_id, _rack) = (bytes.string()?, bytes.opt_string()?, bytes.opt_string()?);
        let (epoch, client_id, client_host) = (bytes.i32()?, bytes.string()?, bytes.string()?);
        let _topics: Vec<String> = bytes.list()?;
        let _pattern = bytes.opt_string()?;
        let (assignment, _target) = (read_assignment(bytes)?, read_assignment(bytes)?);
        bytes.skip_tags()?;
        Ok(Self {
            member_id,
            instance_id,
            epoch,
            client_id,
            client_host,
            assignment,
        })
    }
}

/// A topic's partitions, preceded by the topic id.
struct WithId(TopicPartitions);

impl Wire for WithId {
    fn write(&self, out: &mut Writer) {
        out.raw(&[0; 16]);
        out.nested(&self.0);
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let _topic_id = bytes.take(16)?;
        bytes.nested().map(Self)
    }
}

fn write_assignment(topics: &[TopicPartitions], out: &mut Writer) {
    let topics: Vec<WithId> = topics.iter().cloned().map(WithId).collect();
    out.list(&topics);
    out.no_tags();
}

fn read_assignment(bytes: &mut Reader<'_>) -> Result<Vec<TopicPartitions>, WireError> {
    let topics: Vec<WithId> = bytes.list()?;
    bytes.skip_tags()?;
    Ok(topics.into_iter().map(|topic| topic.0).collect())
}
