//! Items that are public only for the other crates of this workspace. They may change in any release.

use std::sync::mpsc::Receiver;

use streams_core_group::__private::WarmUps;

pub use crate::group::log_ends::EndsReader;
use crate::group::{CommandSender, MembershipConfig, StreamsMembership};
use crate::membership::{MembershipError, MembershipEvent};

/// Like [`StreamsMembership::start`], for a member that takes part in the warm-ups of a classic group.
pub fn start_membership(
    config: MembershipConfig,
    warm_ups: WarmUps,
) -> Result<(Receiver<MembershipEvent>, CommandSender), MembershipError> {
    StreamsMembership::start_with(config, Some(warm_ups))
}
