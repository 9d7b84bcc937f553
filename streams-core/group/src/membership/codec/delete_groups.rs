//! `DeleteGroups` v2: deletes a group of any type, with its offsets.
//!
//! Source: `DeleteGroupsRequest.json`, `DeleteGroupsResponse.json`, KIP-229.

use super::Request;
use super::wire::{Reader, Wire, WireError, Writer};

/// The only version of this codec.
pub const VERSION: i16 = 2;

/// A request to delete one group. It is rejected if the group has members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeleteGroupsRequest {
    /// The group.
    pub group_id: String,
}

/// The result of deleting a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeletedGroup {
    /// The group.
    pub group_id: String,
    /// The error code: 0 for success, 68 if the group has members, 69 if it does not exist.
    pub error_code: i16,
}

impl Request for DeleteGroupsRequest {
    /// One entry per requested group.
    type Response = Vec<DeletedGroup>;
    const API_KEY: i16 = 42;

    fn write(&self, _version: i16, out: &mut Writer) {
        out.list(std::slice::from_ref(&self.group_id));
        out.no_tags();
    }

    fn read_response(_version: i16, bytes: &mut Reader<'_>) -> Result<Vec<DeletedGroup>, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        let groups = bytes.list()?;
        bytes.skip_tags()?;
        Ok(groups)
    }
}

impl Wire for DeletedGroup {
    fn write(&self, out: &mut Writer) {
        out.string(&self.group_id);
        out.i16(self.error_code);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let group = Self {
            group_id: bytes.string()?,
            error_code: bytes.i16()?,
        };
        bytes.skip_tags()?;
        Ok(group)
    }
}
