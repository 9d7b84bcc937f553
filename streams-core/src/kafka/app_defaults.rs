//! What `App` sets on an instance before it starts it. `streams trial` runs with the same.

use super::KafkaStreams;
use super::upgrade::Replacement;
use crate::config::GroupProtocol;
use crate::error::{BoxError, ProcessResult};

/// All results wait for a crashed instance's tasks until the group evicts it. Heartbeats have their own thread, so a backlog
/// or a restore does not delay them. Brokers allow 6 s by default.
pub const APP_SESSION_TIMEOUT_MS: i32 = 8_000;

/// Enables rolling deploys, unless the settings choose a group protocol without them.
///
/// # Errors
/// Fails like [`KafkaStreams::enable_rolling_deploys`].
pub fn prefer_rolling_deploys(streams: &KafkaStreams) -> ProcessResult {
    match streams.config().group_protocol {
        GroupProtocol::Auto | GroupProtocol::Classic => streams.enable_rolling_deploys(),
        _ => Ok(()),
    }
}

/// Returns the reason against a change of the topology, if there is one. An error means that it could not be checked.
pub type DeployCheck = Box<dyn Fn(&Replacement) -> Result<Option<String>, BoxError> + Send + Sync>;

/// Makes an instance with rolling deploys call `check` at its start, if its topology can replace another. Only the first call counts.
pub fn check_deploy(streams: &KafkaStreams, check: DeployCheck) {
    streams.set_deploy_check(check);
}

/// Makes a classic group replace this instance [`APP_SESSION_TIMEOUT_MS`] after a crash, if the settings and the brokers allow
/// that. Call it before the start.
pub fn prefer_short_session(streams: &KafkaStreams) {
    streams.prefer_session_timeout(APP_SESSION_TIMEOUT_MS);
}
