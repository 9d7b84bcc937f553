//! `FindCoordinator` v3 and v4: finds the coordinator of a group or a transactional id.
//!
//! Source: `FindCoordinatorRequest.json`, `FindCoordinatorResponse.json`, KIP-699 (several keys per request, since
//! 3.0).

use super::Request;
use super::wire::{Reader, Wire, WireError, Writer};

/// The lowest and highest supported versions.
pub const VERSIONS: (i16, i16) = (3, 4);
/// Key type of groups.
const GROUP: i8 = 0;
/// Key type of transactional ids.
const TRANSACTION: i8 = 1;

/// Requests the coordinator of one group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FindCoordinatorRequest {
    /// The group.
    pub group_id: String,
}

/// Requests the coordinator of one transactional id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FindTransactionCoordinatorRequest {
    /// The id.
    pub transactional_id: String,
}

/// A coordinator, or why there is none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coordinator {
    /// The group or the transactional id.
    pub key: String,
    /// Broker id; -1 with an error.
    pub node_id: i32,
    /// Its host.
    pub host: String,
    /// Its port.
    pub port: i32,
    /// Error code.
    pub error_code: i16,
    /// The error message.
    pub error_message: Option<String>,
}

impl Request for FindCoordinatorRequest {
    /// One entry per requested group.
    type Response = Vec<Coordinator>;
    const API_KEY: i16 = 10;

    fn write(&self, version: i16, out: &mut Writer) {
        write_key(GROUP, &self.group_id, version, out);
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<Vec<Coordinator>, WireError> {
        let _throttle_time_ms = bytes.i32()?;
        if version < 4 {
            return read_v3(bytes).map(|coordinator| vec![coordinator]);
        }
        let coordinators = bytes.list()?;
        bytes.skip_tags()?;
        Ok(coordinators)
    }
}

impl Request for FindTransactionCoordinatorRequest {
    type Response = Vec<Coordinator>;
    const API_KEY: i16 = FindCoordinatorRequest::API_KEY;

    fn write(&self, version: i16, out: &mut Writer) {
        write_key(TRANSACTION, &self.transactional_id, version, out);
    }

    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<Vec<Coordinator>, WireError> {
        FindCoordinatorRequest::read_response(version, bytes)
    }
}

fn write_key(key_type: i8, key: &String, version: i16, out: &mut Writer) {
    if version < 4 {
        out.string(key);
        out.i8(key_type);
    } else {
        out.i8(key_type);
        out.list(std::slice::from_ref(key));
    }
    out.no_tags();
}

/// Reads a version 3 response, which concerns the one requested group and omits its key.
fn read_v3(bytes: &mut Reader<'_>) -> Result<Coordinator, WireError> {
    let (error_code, error_message) = (bytes.i16()?, bytes.opt_string()?);
    let coordinator = Coordinator {
        key: String::new(),
        node_id: bytes.i32()?,
        host: bytes.string()?,
        port: bytes.i32()?,
        error_code,
        error_message,
    };
    bytes.skip_tags()?;
    Ok(coordinator)
}

impl Wire for Coordinator {
    fn write(&self, out: &mut Writer) {
        out.string(&self.key);
        out.i32(self.node_id);
        out.string(&self.host);
        out.i32(self.port);
        out.i16(self.error_code);
        out.opt_string(self.error_message.as_deref());
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let coordinator = Self {
            key: bytes.string()?,
            node_id: bytes.i32()?,
            host: bytes.string()?,
            port: bytes.i32()?,
            error_code: bytes.i16()?,
            error_message: bytes.opt_string()?,
        };
        bytes.skip_tags()?;
        Ok(coordinator)
    }
}
