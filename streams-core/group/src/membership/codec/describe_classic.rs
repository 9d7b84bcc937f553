//! DescribeGroups v5: a group of the classic protocol and its members.
//!
//! Source: `DescribeGroupsRequest.json`, `DescribeGroupsResponse.json`.

use super::Request;
use super::wire::{Reader, Wire, WireError, Writer};

/// The only version of this codec.
pub const VERSION: i16 = 5;

/// Requests the description of one group, without authorized operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribeClassicRequest {
    /// The group.
    pub group_id: String,
}

/// A group of the classic protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClassicGroup {
    /// Error code; everything but the id is then empty.
    pub error_code: i16,
    /// The group.
    pub group_id: String,
    /// Empty, PreparingRebalance, CompletingRebalance or Stable; Dead when there is no classic group of this id.
    pub state: String,
    /// The members.
    pub members: Vec<ClassicMember>,
}

/// A member of such a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClassicMember {
    /// Member id.
    pub member_id: String,
    /// Static identity.
    pub instance_id: Option<String>,
    /// Client id.
    pub client_id: String,
    /// The client's host address.
    pub client_host: String,
    /// Its assignment, in the encoding of its protocol.
    pub assignment: Vec<u8>,
}

impl Request for DescribeClassicRequest {
    /// One entry per requested group.
    type Response = Vec<ClassicGroup>;
    const API_KEY: i16 = 15;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.list(std::slice::from_ref(&self.group_id));
        out.bool(false);
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Vec<ClassicGroup>, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let groups = bytes.list()?;
        bytes.skip_tags()?;
        Ok(groups)
    }
}

impl Wire for ClassicGroup {
    fn write(&self, out: &mut Writer) {
        out.i16(self.error_code);
        out.string(&self.group_id);
        out.string(&self.state);
        // Protocol type and the protocol chosen.
        out.string("consumer");
        out.string("");
        out.list(&self.members);
        out.i32(i32::MIN);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut group = Self {
            error_code: bytes.i16()?,
            group_id: bytes.string()?,
            state: bytes.string()?,
            ..Self::default()
        };
        let _protocol_type = bytes.string()?;
        let _protocol_data = bytes.string()?;
        group.members = bytes.list()?;
        let _authorized_operations = bytes.i32()?;
        bytes.skip_tags()?;
        Ok(group)
    }
}

impl Wire for ClassicMember {
    fn write(&self, out: &mut Writer) {
        out.string(&self.member_id);
        out.opt_string(self.instance_id.as_deref());
        out.string(&self.client_id);
        out.string(&self.client_host);
        // No subscription.
        out.bytes(&[]);
        out.bytes(&self.assignment);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let mut member = Self {
            member_id: bytes.string()?,
            instance_id: bytes.opt_string()?,
            client_id: bytes.string()?,
            client_host: bytes.string()?,
            assignment: Vec::new(),
        };
        let _subscription = bytes.bytes()?;
        member.assignment = bytes.bytes()?;
        bytes.skip_tags()?;
        Ok(member)
    }
}
