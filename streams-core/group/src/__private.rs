//! Items that are public only for the other crates of this workspace. They may change in any release.

pub use crate::membership::classic::deploy::claim::ShareClaim;
pub use crate::membership::classic::deploy::{GroupRecovery, ShareClaims, SharePlan, ShareStep};
pub use crate::membership::classic::inventory::{Inventory, OpenCopy, Positions, ProcessInventory};
pub use crate::membership::classic::matched::{MatchedTopics, set_matched_topics};
pub use crate::membership::classic::warm_ups::WarmUps;
pub use crate::membership::codec::empty_transaction::{
    AddOffsets, AddPartitions, EndTransaction, VERSION as EMPTY_TRANSACTION_VERSION,
};
pub use crate::membership::codec::list_offsets::high_watermarks::HighWatermarksRequest;
pub use crate::membership::codec::probe::{LogSlice, ProbeRequest};
pub use crate::membership::codec::requirements::{BASIC_REQUESTS, Requirement, TRANSACTION_REQUESTS, request_name};
pub use crate::membership::codec::warm_up::{Advice, Report, StateCopy, Target};

use crate::membership::codec::consumer_protocol::{self, Assignment, Subscription};
use crate::membership::codec::wire::WireError;

/// Decodes a subscription with its report.
pub fn read_subscription(bytes: &[u8]) -> Result<(Subscription, Option<Report>), WireError> {
    consumer_protocol::read_subscription(bytes)
}

/// Encodes what [`read_subscription`] returns.
pub fn write_subscription((subscription, report): &(Subscription, Option<Report>)) -> Vec<u8> {
    consumer_protocol::write_subscription(subscription, report.as_ref())
}

/// Decodes an assignment with its advice.
pub fn read_assignment(bytes: &[u8]) -> Result<(Assignment, Option<Advice>), WireError> {
    consumer_protocol::read_assignment(bytes)
}

/// Encodes what [`read_assignment`] returns.
pub fn write_assignment((assignment, advice): &(Assignment, Option<Advice>)) -> Vec<u8> {
    consumer_protocol::write_assignment(assignment, advice.as_ref())
}
